# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""`python -m bench.recover`: the time from the start of the module `recover` to the first write (with PYTHONPATH=tests).

It is compared with that of an earlier release, in turns, and with a whole switchover.
"""

from __future__ import annotations

import argparse
import statistics
import time
from pathlib import Path

import redis

from bench.measure import collections_folder
from lab import Deployment
from lab.errors import LabError
from lab.faults.broken_deployments import STATES, ExpectedRecovery, deployment_with_passive_sentinels, write_keys
from lab.runners.modules import RunningModule, run_in_subprocess
from lab.servers.queries import NAME

MEASURED = ("all_follow_a_dead_address", "master_and_two_sentinels_are_dead", "master_came_back_empty_as_a_replica")
"""States in which no node takes writes, and dead servers refuse connections."""
WITHOUT_CONSENT = "master_and_its_sentinel_are_dead"
"""The replicas are current and the quorum is lost. The run gets no target, so it first gives the master time to return."""


def master_and_its_sentinel_are_dead(deployment: Deployment) -> ExpectedRecovery:
    a, b, c = deployment.nodes()
    c.command("CONFIG", "SET", "replica-priority", 200)
    keys = write_keys(deployment, a, "key", [b, c])
    deployment.sentinels[2].kill()
    a.kill()
    return ExpectedRecovery(b, keys)


def switchover_s(deployment: Deployment) -> float:
    began_s = time.monotonic()
    result = run_in_subprocess("failover", sentinels=deployment.sentinel_addresses, master_name=NAME)
    if result["outcome"] != "switched":
        raise LabError(result["msg"])
    return time.monotonic() - began_s


def first_write_s(deployment: Deployment, state: str, collections: Path) -> float:
    """The time until the new master has taken a write, and a Sentinel leads clients to it."""
    broken = {**STATES, WITHOUT_CONSENT: master_and_its_sentinel_are_dead}[state](deployment)
    options = {"sentinels": deployment.sentinel_addresses, "master_name": NAME, **broken.options}
    # With a target, the run does not first give a dead master 30 s to restart.
    options |= {} if state == WITHOUT_CONSENT else {"target": broken.master.address}
    began_s = time.monotonic()
    with (
        RunningModule("recover", collections=collections, **options) as running,
        broken.master.client() as node,
        deployment.sentinels[0].client() as sentinel,
    ):
        while time.monotonic() - began_s < 60:
            try:
                if sentinel.sentinel_get_master_addr_by_name(NAME) == (broken.master.host, broken.master.port):
                    node.set("first", 1)
                    return time.monotonic() - began_s
            except redis.ReadOnlyError:
                pass
            time.sleep(0.005)
        raise LabError(running.result()["msg"])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--server", default="redis-7.0")
    parser.add_argument("--runs", type=int, default=15)
    parser.add_argument("--against", default="4227e575", metavar="COMMIT")
    parser.add_argument("--without-consent", action="store_true", help="a dead master and no target; 30 s for each run")
    options = parser.parse_args()
    with Deployment(options.server) as healthy:
        print(f"a switchover: {switchover_s(healthy):.2f} s")
    with collections_folder(None) as (tree, _name), collections_folder(options.against) as (release, name):
        for state in (WITHOUT_CONSENT,) if options.without_consent else MEASURED:
            times_s: dict[Path, list[float]] = {tree: [], release: []}
            for collections in [tree, release] * options.runs:
                with deployment_with_passive_sentinels(
                    options.server, quorum=3 if options.without_consent else None
                ) as sick:
                    times_s[collections].append(first_write_s(sick, state, collections))
            now_s, before_s = map(statistics.median, times_s.values())
            print(f"{state}: first write {now_s:.2f} s, with {name} {before_s:.2f} s, ratio {now_s / before_s:.2f}")


if __name__ == "__main__":
    main()
