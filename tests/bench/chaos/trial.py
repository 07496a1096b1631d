# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""One trial: a run with faults, then the same command until it succeeds, all under write load."""

from __future__ import annotations

import json
import shutil
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from bench.chaos import oracle
from bench.chaos.faults import Saboteur
from bench.chaos.oracle import NEVER_EXCUSED, NOT_TRIED, STUCK, UNTRUE, Finding
from bench.chaos.plans import Fault, Plan
from bench.chaos.servers import Servers, saved_master, servers_of
from bench.chaos.writers import Writers, held_by
from bench.strategies import MASTER
from lab import LabError
from lab.faults.latency import LatencyProxy
from lab.machine_load import slowdown_factor
from lab.runners.modules import RunningModule

KILLED = "killed"
_DONE = ("switched", "unchanged")
_ATTEMPTS = 4
_TIMEOUT_S = 45
"""The module's option. It outlasts a TILT."""
_RUN_S = 4 * _TIMEOUT_S
_HEAL_S = 75.0
"""Sentinel alone needs `down-after-milliseconds` and half a minute, and one more `failover-timeout` if a vote is split."""
_RETRY_S = 4.0
_POLL_S = 0.25


@dataclass
class Verdict:
    """How a trial ended.

    Attributes:
        single: Whether the whole promise holds for what has happened.
        fired: The faults that have struck.
        outcomes: How each run of the module ended.
        seen: Everything that the oracle has found.
        died_with_a_master: How many writes are gone that only a dying master had.
        promotion: Who has promoted, as the first run says. On a busy machine that is often Sentinel, and the usual path is not tried.
        orders: How many orders the first run has sent.
    """

    plan: Plan
    single: bool
    fired: list[str] = field(default_factory=list)
    outcomes: list[str] = field(default_factory=list)
    seen: list[Finding] = field(default_factory=list)
    acknowledged: int = 0
    died_with_a_master: int = 0
    longest_pause_s: float = 0.0
    promotion: str | None = None
    orders: int = 0

    @property
    def findings(self) -> list[Finding]:
        """What contradicts the promise."""
        return [finding for finding in self.seen if self.single or finding.kind in NEVER_EXCUSED]


def try_plan(plan: Plan, collections: Path, evidence: Path) -> Verdict:
    """Make a trial. If the run ends before any fault strikes, make it again with an earlier moment.

    Args:
        plan: What to do.
        collections: The folder with the collection to try.
        evidence: Gets a folder with messages, results, logs and files if something is found.
    """
    for _attempt in range(_ATTEMPTS):
        try:
            verdict = _attempt_once(plan, collections, evidence / plan.name)
        except LabError as error:
            verdict = Verdict(plan, plan.single, outcomes=[str(error)])
            continue
        if verdict.fired or verdict.findings:
            return verdict
        plan = plan.within(verdict.orders) if verdict.orders else plan
    verdict.seen.append(Finding(NOT_TRIED, f"no fault has struck in {_ATTEMPTS} attempts"))
    return verdict


def _attempt_once(plan: Plan, collections: Path, evidence: Path) -> Verdict:
    with servers_of(plan) as servers:
        nodes = [node.address for node in servers.nodes]
        far = [servers.by_name[plan.far].address] if plan.far else None
        with (
            LatencyProxy([process.address for process in servers.by_name.values()], plan.round_trip_ms, far) as proxy,
            Writers(nodes, servers.deployment.sentinel_addresses) as writers,
        ):
            trial = _Trial(plan, servers, proxy, writers, collections)
            trial.disturb_and_repair()
        trial.sum_up()
        if trial.verdict.seen:
            trial.keep(evidence)
        return trial.verdict


class _Trial:
    def __init__(self, plan: Plan, servers: Servers, proxy: LatencyProxy, writers: Writers, collections: Path) -> None:
        self.verdict = Verdict(plan, plan.single)
        self._plan, self._servers, self._proxy, self._writers = plan, servers, proxy, writers
        self._collections = collections
        self._target = servers.by_name["target"].address
        self._runs: list[oracle.Run] = []
        self._log: list[tuple[float, str]] = []
        self._died_with: set[int] = set()

    def disturb_and_repair(self) -> None:
        if not self._writes_go_on():
            raise LabError("no write was acknowledged before the run")
        first = self._run(self._plan.faults)
        self.verdict.fired = [self._servers.with_names(fired) for fired in first.fired]
        self.verdict.promotion = self._runs[0].result.get("promotion") if self._runs else None
        self.verdict.orders, self._died_with = first.orders, first.died_with
        self.verdict.single &= not first.unsaved
        self._leave_it_to_sentinel()
        self._bring_back_the_dead()
        if self._repeat_the_command():
            self.verdict.seen += self._servers.left_over(self._target)
        if not self._writes_go_on():
            self._find(STUCK, f"in the end writes do not go on: {self._servers.look()}")

    def sum_up(self) -> None:
        """Judge, now that the writers have ended."""
        writes, verdict = self._writers.writes, self.verdict
        master = self._servers.look().agreed
        held = held_by(master) if master else None
        if held is None:
            self._find(STUCK, "there is no master from which the writes could be read back")
        else:
            verdict.seen += oracle.lost(writes, held | self._died_with)
            verdict.died_with_a_master = len(self._died_with - held)
        verdict.seen += oracle.two_masters(writes)
        verdict.seen += [finding for run in self._runs for finding in oracle.untrue(run, writes)]
        verdict.seen = [Finding(kind, self._servers.with_names(detail)) for kind, detail in verdict.seen]
        verdict.acknowledged, verdict.longest_pause_s = len(writes), round(oracle.longest_pause_s(writes), 3)

    def keep(self, folder: Path) -> None:
        """Keep what is needed to find the cause."""
        shutil.rmtree(folder, ignore_errors=True)
        shutil.copytree(self._servers.deployment.folder, folder, ignore=shutil.ignore_patterns("*.data", "*.tmp*"))
        streaks: dict[int, list[oracle.Write]] = {}
        for write in self._writers.writes:
            streaks.setdefault(write.streak, []).append(write)
        log = list(self._log)
        for first, last in ((writes[0], writes[-1]) for writes in streaks.values() if writes[0].direct):
            log += [(first.acknowledged_s, f"{first.node} takes writes"), (last.sent_s, f"last write to {last.node}")]
        to_wall_s = time.time() - time.monotonic()
        lines = [f"{_clock(at_s + to_wall_s)} {what}" for at_s, what in sorted(log)]
        ports = [f"{name} has port {process.port}" for name, process in self._servers.by_name.items()]
        (folder / "messages.txt").write_text(self._servers.with_names("\n".join([*ports, *lines, ""])))
        results = json.dumps([run.result for run in self._runs], indent=1)
        (folder / "results.json").write_text(self._servers.with_names(results))

    def _run(self, faults: tuple[Fault, ...]) -> Saboteur:
        """Run the module once, and note what was so when it ended."""
        saboteur = self._proxy.tap = Saboteur(faults, self._servers, self._proxy, self._writers)
        before, began_s = self._servers.look(), time.monotonic()
        try:
            result = self._result(saboteur)
            at_end = self._servers.look()
            claimed = oracle.new_master_of(result or {})
            held = held_by(claimed) if claimed in at_end.follows else None
        finally:
            saboteur.end()
        self._proxy.close_links()
        ended = KILLED if result is None else " ".join(filter(None, (result.get("outcome"), result.get("error"))))
        self.verdict.outcomes.append(ended)
        self._log += [(began_s, "RUN"), *saboteur.log, (time.monotonic(), f"ENDED {ended}")]
        if result is not None:
            # What an earlier run has set going may still change roles.
            meddled = saboteur.meddled or (not faults and (ended not in _DONE or not self.verdict.single))
            looks = before, at_end, self._servers.look()
            self._runs.append(
                oracle.Run(result, self._target, began_s, *looks, held, saboteur.looked_s, saboteur.died_s, meddled)
            )
        return saboteur

    def _result(self, saboteur: Saboteur) -> dict[str, Any] | None:
        options = {
            "sentinels": self._servers.deployment.sentinel_addresses,
            "address_map": self._proxy.address_map,
            "master_name": MASTER,
            "target": self._target,
            "promotion": self._plan.promotion,
            "timeout": _TIMEOUT_S,
        }
        with RunningModule("failover", collections=self._collections, **options) as running:
            saboteur.pid.set_result(running.process.pid)
            try:
                return running.result(_RUN_S * slowdown_factor())
            except LabError as error:
                if not saboteur.killed:
                    self._find(UNTRUE, str(error))
                return None

    def _leave_it_to_sentinel(self) -> None:
        if not self._plan.unattended and all(node.alive for node in self._servers.nodes):
            return
        # A fence by settings has no lease. It stands until the next run.
        if any("min-replicas" in setting for setting in self._servers.changed_settings()):
            return
        if not self._writes_go_on():
            self._find(STUCK, f"Sentinel alone brings about no master: {self._servers.look()}")

    def _bring_back_the_dead(self) -> None:
        """Start what is dead, as a careful operator does: a replaced master comes back as a replica."""
        masters = self._servers.look().masters
        for process in self._servers.by_name.values():
            if not process.alive:
                if process.role == "node" and masters and not saved_master(process):
                    with process.config_path.open("a") as file:
                        file.write(f"\nreplicaof {masters[0].replace(':', ' ')}\n")
                process.start()
                self._proxy.admit(process.address)

    def _repeat_the_command(self) -> bool:
        """Run the module until it succeeds. Return whether it did."""
        deadline_s = time.monotonic() + _HEAL_S * slowdown_factor()
        while True:
            self._run(())
            if self.verdict.outcomes[-1] in _DONE:
                return True
            if time.monotonic() > deadline_s:
                self._find(STUCK, f"the same command still ends with {self.verdict.outcomes[-1]}")
                return False
            time.sleep(_RETRY_S)
            _comes(lambda: not self._servers.in_tilt())

    def _writes_go_on(self) -> bool:
        since_s = time.monotonic()
        return _comes(lambda: self._writers.both_kinds_wrote(since_s) and self._servers.look().agreed)

    def _find(self, kind: str, detail: str) -> None:
        self.verdict.seen.append(Finding(kind, detail))


def _comes(condition: Callable[[], object]) -> bool:
    began_s = time.monotonic()
    while not condition():
        if time.monotonic() - began_s > _HEAL_S * slowdown_factor():
            return False
        time.sleep(_POLL_S)
    return True


def _clock(wall_s: float) -> str:
    """Return a time as the servers' logs have it."""
    return f"{time.strftime('%H:%M:%S', time.localtime(wall_s))}.{int(wall_s % 1 * 1000):03}"
