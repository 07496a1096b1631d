# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""`python -m bench.sweep`: a run at each second after the master has become a replica (with PYTHONPATH=tests).

Sentinel replaces such a master 20 to 30 s after down-after-milliseconds, and sees a promotion up to 10 s late.
The seed of a trial is the second at which its module starts. In a control, none does.
"""

from __future__ import annotations

import argparse
import importlib
import itertools
import json
import sys
import time
from collections import Counter
from dataclasses import asdict, dataclass, replace

import redis

from bench.campaign import add_options, in_parallel
from bench.demoted_master import LightWriter, demote, lasting_master
from lab import Deployment, LabError
from lab.checkout import CHECKOUT
from lab.runners.modules import MODULES, run_module

SERVERS = ("redis-6.2", "redis-7.0", "valkey-9.1")
CASES = ("itself:failover", "replica:failover", "itself:recover", "replica:drain")
"""Whom the master follows, and the module that runs."""
CONTROL = "control"
CONTROLS = 3
"""For each server and fault. A control has no start, so it serves every second."""
FAILED_OVER_S = 33
"""How long after down-after-milliseconds Sentinel has replaced the master, if its first election succeeds."""
FAILOVER_TIMEOUT_S = 10


@dataclass(frozen=True)
class Trial:
    """One run or control. `lost` counts the acknowledged writes that the last master lacks, or else every node."""

    server: str
    down_after_ms: int
    follows: str
    module: str
    second: int
    outcome: str = ""
    has_master: bool = False
    acknowledged: int = 0
    lost: int = 0

    @property
    def fault(self) -> tuple[str, int, str]:
        return self.server, self.down_after_ms, self.follows


def play(trial: Trial) -> Trial:
    """Make one trial on a new deployment. One that cannot be played counts as ending without a master."""
    try:
        return _play(trial)
    except (LabError, redis.RedisError) as error:
        return replace(trial, outcome=f"not played: {error}")


def _play(trial: Trial) -> Trial:
    timers = {"down_after_ms": trial.down_after_ms, "failover_timeout_ms": 1000 * FAILOVER_TIMEOUT_S}
    with Deployment(trial.server, host=("127.0.0.1", "127.0.0.2", "127.0.0.3"), **timers) as deployment:
        master, replica, _other = deployment.nodes()
        writer = LightWriter(deployment)
        demote(deployment, master if trial.follows == "itself" else replica, writer)
        # After a tie, the Sentinels wait for twice the failover-timeout. There is time for two more elections.
        deadline_s = time.monotonic() + trial.down_after_ms / 1000 + FAILED_OVER_S + 5 * FAILOVER_TIMEOUT_S
        with writer:
            if trial.module != CONTROL:
                time.sleep(trial.second)
                options = {"hosts": [master.host]} if trial.module == "drain" else {"master_name": "mymaster"}
                if trial.module == "failover":
                    options["expected_master"] = master.address
                result = run_module(trial.module, sentinels=deployment.sentinel_addresses, timeout_s=300, **options)
                trial = replace(trial, outcome=result.get("error") or ("changed" if result["changed"] else "unchanged"))
            while not (last := lasting_master(deployment)) and time.monotonic() < deadline_s:
                time.sleep(1)
        lost = writer.missing_on(*([last] if last else deployment.nodes()))
        return replace(trial, has_master=bool(last), acknowledged=len(writer.acknowledged), lost=lost)


def _trials(options: argparse.Namespace) -> list[Trial]:
    trials = []
    for server, down_after_ms, case in itertools.product(options.servers, options.down_after, options.cases):
        follows, module = case.split(":")
        seconds = [it for it in options.seeds if it <= down_after_ms / 1000 + FAILED_OVER_S]
        trials += [Trial(server, down_after_ms, follows, CONTROL, number) for number in range(CONTROLS)]
        trials += [Trial(server, down_after_ms, follows, module, second) for second in seconds]
    # The seconds around Sentinel's failover come first, because they tell most.
    return sorted(dict.fromkeys(trials), key=lambda it: it.down_after_ms / 1000 - it.second)


def main() -> int:
    """Print a row for each case, and each run that did worse than the best of its controls. Fail if there is one."""
    parser = argparse.ArgumentParser(description=__doc__)
    add_options(parser, seeds="0-63", servers=SERVERS, jobs=28, out=CHECKOUT / ".cache/sweep")
    parser.add_argument("--cases", nargs="+", default=CASES, help="(%(default)s)")
    parser.add_argument("--down-after", nargs="+", type=int, default=(2000, 30_000), help="in ms (%(default)s)")
    options = parser.parse_args()
    options.out.mkdir(parents=True, exist_ok=True)
    # A worker that had to load a module would start its first run seconds late.
    for case in options.cases:
        importlib.import_module(f"{MODULES}.{case.split(':')[1]}")
    done = []
    with (options.out / "verdicts.jsonl").open("w") as file:
        for trial in in_parallel(play, _trials(options), options.jobs):
            print(json.dumps(asdict(trial)), file=file, flush=True)
            done.append(trial)
    controls = {it.fault: [c for c in done if c.module == CONTROL and c.fault == it.fault] for it in done}
    runs = [it for it in done if it.module != CONTROL]
    lossy = [it for it in runs if it.lost > min(c.lost for c in controls[it.fault])]
    stuck = [it for it in runs if not it.has_master and any(c.has_master for c in controls[it.fault])]
    print("| the master follows | module | trials | outcomes | lose writes | end without a master |")
    print("|---|---|---:|---|---:|---:|")
    for case in sorted({(it.follows, it.module) for it in done}):
        them = [it for it in done if (it.follows, it.module) == case]
        outcomes = ", ".join(f"{n} {name}" for name, n in Counter(it.outcome for it in them).most_common() if name)
        counts = sum(it.lost > 0 for it in them), sum(not it.has_master for it in them)
        print("|", " | ".join(map(str, (*case, len(them), outcomes, *counts))), "|")
    print(f"{len(lossy)} runs lose more writes than a control; {len(stuck)} leave no master where a control has one")
    print(*lossy, *stuck, sep="\n")
    return bool(lossy or stuck)


if __name__ == "__main__":
    sys.exit(main())
