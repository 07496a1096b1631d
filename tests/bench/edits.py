# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Times an idle restart_if_needed, a harmless edit, and a restart with an edit, on three real hosts. It needs root."""

from __future__ import annotations

import argparse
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

IDLE_RUNS = 3


def measure(collections: Path, masters: int) -> dict[str, float]:
    """Return the seconds of each case, on hosts of their own, because a run leaves notes."""
    names = {f"m{number}": 6400 + number for number in range(masters)}
    nodes = (
        Service(f"redis-server@{name}", port, f"/etc/redis/redis-{name}.conf", name) for name, port in names.items()
    )
    layout = replace(INSTANCES, nodes=tuple(nodes))
    with Workspace() as workspace, Site(workspace, layout, node_config=["maxmemory 100mb"]) as site:

        def seconds(maintenance: str, limit_mb: int = 0) -> float:
            for host in site.hosts if limit_mb else ():
                host.run(f"sed -i 's/^maxmemory .*/maxmemory {limit_mb}mb/' /etc/redis/redis-m*.conf")
            site.wait_until_healthy()
            run = site.run(PLAYBOOK, {"rolling_maintenance_tasks": maintenance}, collections=collections)
            if not run.succeeded:
                raise LabError(f"the run has failed: {run.message}")
            return run.seconds

        # The first run logs in, and leaves the notes.
        seconds("restart_if_needed")
        return {
            "idle restart_if_needed": statistics.median(seconds("restart_if_needed") for _run in range(IDLE_RUNS)),
            "restart_if_needed, higher maxmemory": seconds("restart_if_needed", 200),
            "restart, higher maxmemory": seconds("restart", 300),
        }


def main(words: Sequence[str]) -> int:
    parser = argparse.ArgumentParser(prog="python -m bench.edits", description=__doc__)
    parser.add_argument("--masters", type=int, default=1, help="1 by default")
    parser.add_argument("--baseline", metavar="COMMIT", help="also measure this commit, and print the ratios")
    asked = parser.parse_args(words)
    results = []
    for commit in (None, asked.baseline) if asked.baseline else (None,):
        with collections_folder(commit, FOLDERS) as (collections, _name):
            results.append(measure(collections, asked.masters))
    for case, now_s in results[0].items():
        ratios = [f"; {now_s / then[case]:.2f} of the baseline's {then[case]:.1f} s" for then in results[1:]]
        print(f"{case}: {now_s:.1f} s{''.join(ratios)}")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
