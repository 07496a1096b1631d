# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""`python -m bench.recover`: the time from the start of the module `recover` to the first write, against a whole switchover (with PYTHONPATH=tests)."""

from __future__ import annotations

import argparse
import statistics
import time

import redis

from lab import Deployment
from lab.broken import NAME, STATES, patient_deployment
from lab.errors import LabError
from lab.modules import RunningModule, run_in_subprocess

MEASURED = ("all_follow_a_dead_address", "master_and_two_sentinels_are_dead", "master_came_back_empty_as_a_replica")
"""States in which no node takes writes, and dead servers refuse connections."""


def switchover_s(deployment: Deployment) -> float:
    began_s = time.monotonic()
    result = run_in_subprocess("failover", sentinels=deployment.sentinel_addresses, master_name=NAME)
    if result["outcome"] != "switched":
        raise LabError(result["msg"])
    return time.monotonic() - began_s


def first_write_s(deployment: Deployment, state: str) -> float:
    """The time until the new master has taken a write, and a Sentinel leads clients to it."""
    broken = STATES[state](deployment)
    options = {"sentinels": deployment.sentinel_addresses, "master_name": NAME, **broken.options}
    began_s = time.monotonic()
    with (
        RunningModule("recover", **options) as running,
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
    parser.add_argument("--runs", type=int, default=3)
    options = parser.parse_args()
    for state in MEASURED:
        pairs = []
        for _run in range(options.runs):
            with Deployment(options.server) as healthy, patient_deployment(options.server) as sick:
                pairs.append((first_write_s(sick, state), switchover_s(healthy)))
        recovery_s, move_s = map(statistics.median, zip(*pairs, strict=True))
        print(f"{state}: first write {recovery_s:.2f} s, switchover {move_s:.2f} s, ratio {recovery_s / move_s:.2f}")


if __name__ == "__main__":
    main()
