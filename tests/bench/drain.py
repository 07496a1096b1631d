# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""`python -m bench.drain`: measures how long it takes to move all masters off a host, and what their writers notice (with PYTHONPATH=tests).

Every master and every replica is a server process of its own, on one of two loopback addresses that stand for hosts. Each master has a writer
meanwhile. The whole command is measured, including the start of Python. With `--killed`, the module is killed at messages spread over its run, and
run again. With `--loop`, SENTINEL FAILOVER moves the masters one after the other instead, as a loop in a shell does.

With `--far-ms`, one Sentinel is that far away, and each master has a second replica, whose priority the drain has to raise. With `--baseline`, the
drains alternate with those of another commit.
"""

from __future__ import annotations

import argparse
import os
import signal
import statistics
import sys
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any

from bench.light_writers import KEY, LightWriters, Written
from bench.measure import collections_folder
from bench.scale import LIGHT
from bench.strategies import measured_run
from lab import Deployment
from lab.faults.command_proxy import CommandFaultProxy
from lab.faults.latency import LatencyProxy
from lab.machine_load import CpuUsage
from lab.runners.modules import RunningModule, run_in_subprocess
from lab.servers.process import Process

HOSTS = ("127.0.0.2", "127.0.0.3", "127.0.0.4")
"""The masters begin on the first host, and their replicas on the second. Each host has a Sentinel."""
AFTER_S = 0.5
"""How many seconds the writers go on after a drain. So a gap that is not over at its end is seen, too."""
BEFORE_S = 1.0
"""How many seconds the writers write before a drain. That shows how much of the processors they and the servers need by themselves."""
LOOP_WAIT_S = 60.0


@dataclass(frozen=True)
class Drained:
    """One drain: seconds of the whole command, its result, what became of the writes, and in words what the processors did before and during it."""

    seconds: float
    result: dict[str, Any]
    gaps_s: Sequence[float]
    acknowledged: int
    lost: int
    processors_before: str
    processors_during: str

    def __str__(self) -> str:
        gaps_ms = sorted(1000 * gap for gap in self.gaps_s)
        reported = [it["write_gap_ms"] for it in self.result["masters"] if it["write_gap_ms"] is not None]
        said_ms = f"{statistics.median(reported):.0f}/{max(reported):.0f}" if reported else "-"
        return (
            f"{self.seconds:6.2f} s  {self.result['peak_mb']:.0f} MB  {self.result.get('counts')}  lost {self.lost} of {self.acknowledged}  "
            f"gap median {statistics.median(gaps_ms):.0f} ms, "
            f"99 of 100 {percentile(gaps_ms, 99):.0f} ms, longest {gaps_ms[-1]:.0f} ms (by the module, median/longest: {said_ms} ms)  "
            f"{self.processors_during}; before it, by servers and writers alone: {self.processors_before}"
        )


def percentile(ordered: Sequence[float], percent: int) -> float:
    """Return the smallest value that at least this percentage of the values do not exceed."""
    return ordered[-(-len(ordered) * percent // 100) - 1]


@contextmanager
def deployment_of(server: str, masters: int, replicas: int = 1) -> Iterator[Deployment]:
    """Run masters on the first host, and their replicas on the others, until the `with` block ends."""
    names = [f"cache-{number:03}" for number in range(masters)]
    deployment = Deployment(
        server, masters=names, replicas=replicas, sentinels=3, down_after_ms=30000, node_config=LIGHT, host=HOSTS
    )
    deployment.start(timeout_s=300.0)
    try:
        yield deployment
    finally:
        deployment.stop()


def full_host(deployment: Deployment) -> str:
    """Return the host that the masters are on."""
    return deployment.master(deployment.master_names[0]).host


def lost_writes(deployment: Deployment, written: Mapping[str, Written]) -> int:
    """Return how many acknowledged writes the masters lack. Then delete all writes, so that the next count begins at 0."""
    lost = 0
    for name in deployment.master_names:
        with deployment.master(name).client() as client:
            lost += written[name].lost(client)
            client.delete(KEY)
    return lost


def drained(deployment: Deployment, collections: Path, far_ms: int, pause_ms: float, max_parallel: int) -> Drained:
    """Drain the host of the masters once, under write load."""
    sentinels = deployment.sentinel_addresses
    options = {"sentinels": sentinels, "hosts": [full_host(deployment)], "max_parallel": max_parallel}
    with (
        LightWriters(sentinels, deployment.master_names, pause_ms) as writers,
        LatencyProxy(sentinels[-1:] if far_ms else [], far_ms) as proxy,
    ):
        writers_began = CpuUsage.now()
        time.sleep(BEFORE_S)
        drain_began = CpuUsage.now()
        result = measured_run("drain", options | {"address_map": proxy.address_map}, collections, timeout_s=900.0)
        during = CpuUsage.now().since(drain_began)
        time.sleep(AFTER_S)
        written = writers.end()
    gaps = [it.longest_gap_s() for it in written.values()]
    acknowledged = sum(len(it.acknowledged) for it in written.values())
    before = drain_began.since(writers_began)
    return Drained(result["took_s"], result, gaps, acknowledged, lost_writes(deployment, written), before, during)


# ---- a drain that is killed ------------------------------------------------------------------------------------------


def killed(deployment: Deployment, at: int | None, when: str, pause_ms: float) -> tuple[int, list[str]]:
    """Kill a drain at a message, and run it again. Return how many messages the first run had, and what went wrong."""
    host = full_host(deployment)
    arguments: dict[str, Any] = {"sentinels": deployment.sentinel_addresses, "hosts": [host]}
    planned = {
        row["name"]: row["planned_master"]
        for row in run_in_subprocess("drain", check_mode=True, **arguments)["masters"]
    }
    with LightWriters(deployment.sentinel_addresses, deployment.master_names, pause_ms) as writers:
        code, messages = _killed_run(deployment, arguments, at, when)
        result = run_in_subprocess("drain", timeout_s=300.0, **arguments)
        time.sleep(AFTER_S)
        written = writers.end(timeout_s=120.0)
    wrong = [f"ended with {code}"] * (code != (0 if at is None else -signal.SIGKILL))
    wrong += [f"again: {result['msg']}"] * bool(result.get("failed"))
    lost = lost_writes(deployment, written)
    wrong += [f"{lost} lost"] * bool(lost)
    for name, address in planned.items():
        there = deployment.master(name).address
        wrong += [f"{name} is on {there}, not on {address}"] * (there != address)
    deployment.wait_ready(60.0)
    return messages, wrong


def _killed_run(deployment: Deployment, arguments: Mapping[str, Any], at: int | None, when: str) -> tuple[int, int]:
    with (
        CommandFaultProxy(deployment.addresses, at, delivered=when == "after") as wire,
        RunningModule("drain", address_map=wire.address_map, **arguments) as running,
    ):
        running.process.communicate(timeout=300.0)
        return running.process.returncode, wire.orders


def kill_often(deployment: Deployment, moments: int, pause_ms: float) -> int:
    """Kill a drain at this number of messages, spread over its run. Return how many trials went wrong."""
    count, wrong = killed(deployment, None, "before", pause_ms)
    print(f"not killed: {count} messages  {wrong or 'all well'}", flush=True)
    bad = int(bool(wrong))
    for moment in range(moments):
        # A run may send fewer messages than the first one did. Then it ends before it is killed, which is reported.
        at, when = 1 + moment * (count - 1) // moments, ("before", "after")[moment % 2]
        _count, wrong = killed(deployment, at, when, pause_ms)
        bad += bool(wrong)
        print(f"killed {when} message {at}: {wrong or 'all well'}  load {os.getloadavg()[0]:.1f}", flush=True)
    print(f"killed at {moments} moments and run again: {bad} went wrong", flush=True)
    return bad


# ---- for comparison: a loop ------------------------------------------------------------------------------------------


def loop(deployment: Deployment, masters: int, until: str, pause_ms: float) -> str:
    """Move some masters one after the other by SENTINEL FAILOVER. Return in words how long each took, and how many writes were lost."""
    names = deployment.master_names[:masters]
    sentinel = deployment.sentinels[0]
    with LightWriters(deployment.sentinel_addresses, deployment.master_names, pause_ms) as writers:
        time.sleep(AFTER_S)
        began_s = time.monotonic()
        for name in names:
            old = deployment.master(name)
            sentinel.command("SENTINEL", "FAILOVER", name)
            _wait(partial(_names_another, sentinel, name, old))
            if until == "replica":
                _wait(partial(_is_replica, old))
        seconds = (time.monotonic() - began_s) / masters
        deployment.wait_ready(120.0)
        written = writers.end(timeout_s=120.0)
    lost = lost_writes(deployment, written)
    return (
        f"SENTINEL FAILOVER, until {'the old master is a replica' if until == 'replica' else 'the Sentinel reports a new master'}: "
        f"{seconds:.2f} s a master, {lost} acknowledged writes lost"
    )


def _names_another(sentinel: Process, name: str, old: Process) -> bool:
    return tuple(sentinel.command("SENTINEL", "GET-MASTER-ADDR-BY-NAME", name)) != (old.host, str(old.port))


def _is_replica(node: Process) -> bool:
    return bool(node.command("ROLE")[0] == "slave")


def _wait(is_so: Callable[[], bool]) -> None:
    deadline_s = time.monotonic() + LOOP_WAIT_S
    while not is_so():
        if time.monotonic() > deadline_s:
            raise RuntimeError(f"the master did not move within {LOOP_WAIT_S:g} s")
        time.sleep(0.05)


# ---- command ---------------------------------------------------------------------------------------------------------


def main(words: Sequence[str]) -> int:
    """Start the servers, measure, and print a line for each run."""
    options = _parser().parse_args(words)
    bad = 0
    for masters in options.masters:
        if not options.killed and not options.loop:
            bad += sum(_measure(masters, far_ms, options) for far_ms in options.far_ms)
            continue
        with deployment_of(options.server, masters) as deployment:
            if options.killed:
                bad += kill_often(deployment, options.killed, options.pause_ms)
            else:
                for until in ("named", "replica"):
                    print(loop(deployment, options.loop, until, options.pause_ms), flush=True)
    return 1 if bad else 0


def _measure(masters: int, far_ms: int, options: argparse.Namespace) -> int:
    """Print each drain of one setting, and the medians. Return how many drains failed or lost a write."""
    setting = f"{masters} masters, {options.max_parallel} at once" + f", a Sentinel at {far_ms} ms" * bool(far_ms)
    commits = {"working tree": None} | ({options.baseline: options.baseline} if options.baseline else {})
    runs: dict[str, list[Drained]] = {name: [] for name in commits}
    with ExitStack() as copies, ExitStack() as servers:
        folders = {name: copies.enter_context(collections_folder(commit))[0] for name, commit in commits.items()}
        deployment = None
        for number in range(options.runs):
            for name in reversed(commits) if number % 2 else commits:
                # A drain shifts the moments at which Sentinel reads the priorities, which would change the next one's waits.
                if deployment is None or far_ms:
                    servers.close()
                    deployment = servers.enter_context(deployment_of(options.server, masters, 2 if far_ms else 1))
                runs[name].append(drained(deployment, folders[name], far_ms, options.pause_ms, options.max_parallel))
                print(f"{setting}, {name}: {runs[name][-1]}", flush=True)
    ours, *baselines = map(_medians, runs.values())
    print(f"{setting}, medians of {options.runs} runs:")
    for figure, value in ours.items():
        compared = "".join(f", baseline {it[figure]:.1f}, ratio {value / it[figure]:.2f}" for it in baselines)
        print(f"  {figure}: {value:.1f}{compared}", flush=True)
    return sum(bool(run.lost or run.result.get("failed")) for them in runs.values() for run in them)


def _medians(runs: Sequence[Drained]) -> dict[str, float]:
    return {
        "time, s": statistics.median(run.seconds for run in runs),
        "median pause, ms": 1000 * statistics.median(gap for run in runs for gap in run.gaps_s),
        "longest pause, ms": 1000 * statistics.median(max(run.gaps_s) for run in runs),
        "peak memory, MB": statistics.median(run.result["peak_mb"] for run in runs),
    }


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="bench.drain", description="Moves all masters off a host.")
    parser.add_argument("--server", default="redis-7.0", help="as in `python -m lab servers` (%(default)s)")
    parser.add_argument("--masters", type=_numbers, default=[50, 100], help="(50,100)")
    parser.add_argument("--far-ms", type=_numbers, default=[0], help="round trips to one Sentinel, such as 25,60 (0)")
    parser.add_argument("--baseline", metavar="COMMIT", help="compare with this commit (no comparison)")
    parser.add_argument("--max-parallel", type=int, default=4, help="(%(default)s)")
    parser.add_argument("--runs", type=int, default=5, help="(%(default)s)")
    # With 10 ms, the writers of a hundred masters and the servers take half of two cores. Then their load would be measured, not the drain.
    parser.add_argument("--pause-ms", type=float, default=20.0, help="between the writes to a master (%(default)s)")
    parser.add_argument("--killed", type=int, default=0, metavar="MOMENTS", help="kill it at so many messages instead")
    parser.add_argument("--loop", type=int, default=0, metavar="MASTERS", help="SENTINEL FAILOVER for so many instead")
    return parser


def _numbers(text: str) -> list[int]:
    return [int(number) for number in text.split(",")]


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
