# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""`python -m bench.rolling`: maintains a fleet host by host, and restarts every server, under write load (with PYTHONPATH=tests).

Five loopback addresses stand for hosts. Each has a Sentinel, and some of the masters and replicas. Every master has two replicas. The whole playbook
is measured. How many nodes of a master were away at once is observed, not computed. A node is away from the moment before it is stopped until it is
in sync again. With `--baseline`, another commit takes turns with the working tree. Before each run, the dry run and the status are timed.
"""

from __future__ import annotations

import argparse
import os
import statistics
import sys
import tempfile
from collections.abc import Sequence
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

from bench.drain import lost_writes, percentile
from bench.light_writers import LightWriters
from bench.measure import collections_folder
from bench.scale import LIGHT
from lab import Deployment
from lab.runners.modules import PYTHON
from lab.runners.playbooks import Workspace
from lab.sites.host_maintenance import RESTART, DowntimeTracker, Restarter, shorten_sentinel_info_period

PLAYBOOK = "redis_ha.sentinel.rolling_maintenance"
FOLDERS = ("meta", "playbooks", "plugins", "roles")
HOSTS = tuple(f"127.0.0.{number}" for number in range(1, 6))
INVENTORY = "".join(
    f"redis-{number} ansible_host={host} ansible_connection=local ansible_python_interpreter={PYTHON}\n"
    for number, host in enumerate(HOSTS, 1)
)


@dataclass(frozen=True)
class Rolled:
    """One maintenance: how long it took, and what became of masters, servers and writes.

    Attributes:
        message: The message with which the playbook failed; empty if it did not fail.
        most_away: The highest number of nodes of one master that were away at once.
        restarted: How many servers were restarted, and how many there are.
        back: How many masters are where they were before, and how many there are.
        gaps_s: The longest time without an acknowledgement, for each master.
    """

    seconds: float
    dry_run_s: float
    status_s: float
    message: str
    most_away: int
    restarted: tuple[int, int]
    back: tuple[int, int]
    gaps_s: Sequence[float]
    acknowledged: int
    lost: int
    load: float

    @property
    def good(self) -> bool:
        return (
            not self.message
            and self.most_away == 1
            and not self.lost
            and self.restarted[0] == self.restarted[1]
            and self.back[0] == self.back[1]
        )

    def __str__(self) -> str:
        gaps_ms = sorted(1000 * gap for gap in self.gaps_s)
        return (
            f"{self.seconds:6.1f} s  dry run {self.dry_run_s:.1f} s  status {self.status_s:.1f} s  "
            f"restarted {self.restarted[0]} of {self.restarted[1]} servers  most nodes of a master away at once {self.most_away}  "
            f"lost {self.lost} of {self.acknowledged}  masters back in their places {self.back[0]} of {self.back[1]}  "
            f"longest gap of a master: median {percentile(gaps_ms, 50):.0f} ms, longest {gaps_ms[-1]:.0f} ms  load {self.load:.1f}"
            + (f"  FAILED: {self.message}" if self.message else "")
        )


def rolled(deployment: Deployment, workspace: Workspace, collections: Path, pause_ms: float) -> Rolled:
    """Maintain every host once, and move the masters back to their hosts."""
    names = deployment.master_names
    before = {name: deployment.master(name).address for name in names}
    pids = {process.address: process.pid for process in deployment.processes}
    load = os.getloadavg()[0]
    with (
        tempfile.TemporaryDirectory() as folder,
        DowntimeTracker(deployment) as away,
        Restarter(deployment, away) as restarter,
        LightWriters(deployment.sentinel_addresses, names, pause_ms) as writers,
    ):
        given = {
            "sentinels": deployment.sentinel_addresses[0],
            "rolling_maintenance_tasks": str(RESTART),
            "rolling_state_file": str(Path(folder) / "state.json"),
            "rolling_poll_interval": 0.5,
            "rolling_give_back": True,
            "restarter": restarter.url,
        }
        hosts = "".join(INVENTORY.splitlines(keepends=True)[: len(deployment.sentinels)])
        where = {"inventory": hosts, "environment": {"ANSIBLE_COLLECTIONS_PATH": str(collections)}}
        status = workspace.run("redis_ha.sentinel.status", {"sentinels": given["sentinels"]}, **where)
        dry_run, run = (workspace.run(PLAYBOOK, given, check=check, **where) for check in (True, False))
        written = writers.end(timeout_s=120.0)
    deployment.wait_ready(120.0)
    now = {name: deployment.master(name).address for name in names}
    return Rolled(
        run.seconds,
        dry_run.seconds,
        status.seconds,
        " ".join(it.message for it in (status, dry_run, run) if not it.succeeded),
        max(away.most.values(), default=0),
        (sum(process.pid != pids[process.address] for process in deployment.processes), len(pids)),
        (sum(now[name] == before[name] for name in names), len(names)),
        [it.longest_gap_s() for it in written.values()],
        sum(len(it.acknowledged) for it in written.values()),
        lost_writes(deployment, written),
        load,
    )


def main(words: Sequence[str]) -> int:
    """Start the servers, maintain their hosts, and print a line for each run."""
    options = _parser().parse_args(words)
    deployment = Deployment(
        options.server,
        masters=[f"cache-{number:03}" for number in range(options.masters)],
        replicas=2,
        sentinels=options.hosts,
        host=HOSTS[: options.hosts],
        mixed=True,
        down_after_ms=30_000,
        node_config=LIGHT,
    )
    deployment.start(timeout_s=300.0)
    runs: dict[str | None, list[Rolled]] = {commit: [] for commit in (None, options.baseline)}
    with ExitStack() as stack:
        stack.callback(deployment.stop)
        shorten_sentinel_info_period(deployment.sentinels)
        workspace = stack.enter_context(Workspace())
        copies = {commit: stack.enter_context(collections_folder(commit, FOLDERS)) for commit in runs}
        for number in range(options.runs):
            for commit in reversed(runs) if number % 2 else runs:
                folder, name = copies[commit]
                runs[commit].append(rolled(deployment, workspace, folder, options.pause_ms))
                print(f"{options.hosts} hosts, {options.masters} masters, {name}: {runs[commit][-1]}", flush=True)
    for commit, them in runs.items():
        dry = statistics.median(it.dry_run_s / it.status_s for it in them)
        ours = statistics.median(own.seconds / it.seconds for own, it in zip(runs[None], them, strict=True))
        print(f"{copies[commit][1]}: dry run / status {dry:.2f}" + f"; working tree / this {ours:.2f}" * bool(commit))
    return 0 if all(it.good for them in runs.values() for it in them) else 1


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="bench.rolling", description="Maintains a fleet host by host.")
    parser.add_argument("--server", default="redis-7.0", help="as in `python -m lab servers` (%(default)s)")
    parser.add_argument("--masters", type=int, default=10, help="each with two replicas (%(default)s)")
    parser.add_argument("--hosts", type=int, choices=(3, 4, 5), default=5, help="(%(default)s)")
    parser.add_argument("--baseline", metavar="COMMIT", help="compare with this commit (no comparison)")
    parser.add_argument("--runs", type=int, default=2, help="(%(default)s)")
    parser.add_argument("--pause-ms", type=float, default=10.0, help="between the writes to a master (%(default)s)")
    return parser


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
