# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Times an idle restart_if_needed, a harmless edit, and a restart with an edit, on three real hosts. It needs root."""

from __future__ import annotations

import argparse
import contextlib
import itertools
import statistics
import sys
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from bench.measure import collections_folder
from bench.rolling import FOLDERS, PLAYBOOK
from lab.errors import LabError
from lab.hosts.layouts import INSTANCES, Service
from lab.hosts.site import Site
from lab.runners.playbooks import Workspace

Times = dict[str, list[list[float]]]
"""For each case and each version, the seconds of its runs."""
CASES = {
    "idle restart_if_needed": ("restart_if_needed", False),
    "restart_if_needed, higher maxmemory": ("restart_if_needed", True),
    "restart, higher maxmemory": ("restart", True),
}


def measure(versions: Sequence[Path], masters: int, runs: int) -> Times:
    """Time each case. The versions take turns on the same hosts, because a machine's speed drifts."""
    names = {f"m{number}": 6400 + number for number in range(masters)}
    nodes = (
        Service(f"redis-server@{name}", port, f"/etc/redis/redis-{name}.conf", name) for name, port in names.items()
    )
    layout = replace(INSTANCES, nodes=tuple(nodes))
    with Workspace() as workspace, Site(workspace, layout, node_config=["maxmemory 100mb"]) as site:
        limits_mb = itertools.count(101)

        def seconds(collections: Path, maintenance: str, has_edit: bool) -> float:
            if has_edit:
                edit = f"sed -i 's/^maxmemory .*/maxmemory {next(limits_mb)}mb/' /etc/redis/redis-m*.conf"
                for host in site.hosts:
                    host.run(edit)
            site.wait_until_healthy()
            run = site.run(PLAYBOOK, {"rolling_maintenance_tasks": maintenance}, collections=collections)
            if not run.succeeded:
                raise LabError(f"the run has failed: {run.message}")
            return run.seconds

        # The first run logs in, leaves the notes, and compiles the plugins.
        for collections in versions:
            seconds(collections, "restart_if_needed", has_edit=False)
        times: Times = {case: [[] for _version in versions] for case in CASES}
        for case, (maintenance, has_edit) in CASES.items():
            turns = list(zip(versions, times[case], strict=True))
            for collections, taken_s in turns * (runs if has_edit else 3 * runs):
                taken_s.append(seconds(collections, maintenance, has_edit))
        return times


def main(words: Sequence[str]) -> int:
    parser = argparse.ArgumentParser(prog="python -m bench.edits", description=__doc__)
    parser.add_argument("--masters", type=int, default=1, help="1 by default")
    parser.add_argument("--baseline", metavar="COMMIT", help="also measure this commit, and print the ratios")
    parser.add_argument("--runs", type=int, default=1, help="of each edit; three times as many are idle")
    asked = parser.parse_args(words)
    commits = (None, asked.baseline) if asked.baseline else (None,)
    with contextlib.ExitStack() as stack:
        versions = [stack.enter_context(collections_folder(commit, FOLDERS))[0] for commit in commits]
        times = measure(versions, asked.masters, asked.runs)
    for case, by_version in times.items():
        now_s, *baseline = map(statistics.median, by_version)
        ratios = [f"; {now_s / then_s:.2f} of the baseline's {then_s:.1f} s" for then_s in baseline]
        print(f"{case}: {now_s:.1f} s{''.join(ratios)}")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
