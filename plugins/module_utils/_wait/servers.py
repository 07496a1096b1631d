# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds the nodes and Sentinels that are not yet up, in sync, and seen by every Sentinel after maintenance.

Pure: no sockets, no clock. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from .._checks.sentinel_links import locked_out, login_remedy
from .._model.abridged import abridged
from .._model.address import Address
from .._model.condition import Condition
from .._model.errors import ErrorKind, LinkError
from .._model.replies import MasterEntry, PeerEntry
from .._model.restart_loops import IS_LOOPING, RUN_IDS, RestartLoops
from .._model.snapshot import SentinelView, Snapshot, once_per_snapshot
from .._state.access import STALLED_SENTINEL
from .._state.next_commands import how_to_repoint
from .._state.node_remedies import node_remedy
from .._state.node_state import CALLED_DOWN, node_state
from .._state.node_state import SILENT as SILENT_NODE
from .deadline import Deadline, Verdict, wait_failure_result
from .replicas import ACCESS_REMEDY, MONITOR_REMEDY, unsettled_master

ERRORS: dict[str, str] = {Verdict.STALLED: "servers_stalled", Verdict.TIMED_OUT: "servers_timeout"}

MAX_SHOWN = 3
"""The maximum number of unmet conditions shown in one progress line."""
_UNSEEN = "is a Sentinel that does not see"
_SEEING = (_UNSEEN, "is a Sentinel that cannot log in")
_SECONDS = re.compile(r", and no Sentinel that answers has reached it for \d+ s|[\d.]+ m?s\b")

SILENT = f"{ACCESS_REMEDY} If maintenance tasks have run on its host, check those first."
WAIT_REMEDY = "Wait. If that does not help, read the logs of that server and of the master."
AGREEMENT_REMEDY = "The Sentinels normally agree within 30 s. If they do not, check with topology_info."


@dataclass(frozen=True)
class Expected:
    """The nodes and Sentinels of one master that ``wait_for_servers`` waits for, for example after a reboot."""

    nodes: tuple[Address, ...] = ()
    sentinels: tuple[Address, ...] = ()


@dataclass(frozen=True)
class Missing:
    """One unmet condition of the wait, such as a replica that is not in sync, with advice in case it persists.

    ``master_name`` or ``server`` is empty if it does not apply. ``is_silent`` means that the server is unreachable.
    """

    master_name: str
    server: str
    detail: str
    remedy: str
    is_silent: bool = False

    def as_result(self) -> dict[str, Any]:
        return {
            "master_name": self.master_name or None,
            "server": self.server or None,
            "detail": self.detail,
            "remedy": self.remedy,
            "silent": self.is_silent,
        }

    @property
    def sentence(self) -> str:
        where = f"{self.master_name}: " if self.master_name else ""
        return where + (f"{self.server} {self.detail}" if self.server else self.detail)


def everything(snapshot: Snapshot) -> Expected:
    """Return all nodes and Sentinels in the snapshot as the servers to wait for."""
    return Expected(
        tuple(node.address for node in snapshot.nodes), tuple(view.address for view in snapshot.present_sentinels)
    )


def no_sentinel(error: LinkError) -> Missing:
    """Return the unmet condition to report when no Sentinel is reachable. ``error`` comes from one of them."""
    detail = f"is a Sentinel that cannot be queried ({error.message})"
    return Missing("", error.address, detail, _silent_sentinel_remedy(error.kind), True)


def _silent_sentinel_remedy(kind: ErrorKind) -> str:
    return STALLED_SENTINEL if kind == ErrorKind.NO_REPLY else SILENT


def missing(snapshot: Snapshot, expected: Expected, max_lag_bytes: int) -> list[Missing]:
    """Return the reasons why one master's expected servers are not ready yet; an empty list if all are.

    Args:
        snapshot: The state of all Sentinels and nodes.
        expected: The servers that have to be back.
        max_lag_bytes: How far behind the master a replica may be.
    """
    name = snapshot.master_name
    rows = [
        Missing(name, "", check.detail, check.remedy)
        for check in unsettled_master(snapshot, _unexpected(snapshot, expected))
    ]
    for address in expected.nodes:
        rows += _node_problems(snapshot, address, max_lag_bytes)
    for address in expected.sentinels:
        detail, remedy = _sentinel_problem(snapshot, expected, address)
        if detail:
            rows.append(Missing(name, str(address), detail, remedy, remedy in (SILENT, STALLED_SENTINEL)))
    return rows


def _unexpected(snapshot: Snapshot, expected: Expected) -> list[Address]:
    return [node.address for node in snapshot.nodes if not _among(snapshot, node.address, expected.nodes)]


def _node_problems(snapshot: Snapshot, address: Address, max_lag_bytes: int) -> list[Missing]:
    """Return the reason why a node is not ready, or an empty list if it is the master or a replica in sync."""
    name = snapshot.master_name
    if snapshot.node(address) is None:
        return [Missing(name, str(address), "is listed by no reachable Sentinel", WAIT_REMEDY)]
    state = node_state(snapshot, address, max_lag_bytes)
    if state.in_sync or state.condition in (Condition.MASTER, Condition.CANNOT_SAVE):
        return []
    return [Missing(name, str(address), state.cause, node_remedy(snapshot, state), state.condition in SILENT_NODE)]


def _sentinel_problem(snapshot: Snapshot, expected: Expected, address: Address) -> tuple[str, str]:
    """Return the reason why a Sentinel is not ready, and a remedy; two empty strings if it is ready."""
    asked = [view for view in snapshot.sentinels if snapshot.same(view.address, address)]
    announcing = [view for view in snapshot.sentinels if snapshot.same(_announced(snapshot)[view.address], address)]
    view = next(iter(asked or announcing), None)
    if view is None:
        return "is a Sentinel that no reachable Sentinel lists", WAIT_REMEDY
    if not view.reachable:
        return f"is a Sentinel that cannot be queried ({view.error})", _silent_sentinel_remedy(view.error_kind)
    if view.master is None:
        return "is a Sentinel that does not know this master", MONITOR_REMEDY
    if view.master.failover_in_progress:
        return "is a Sentinel that is still running a failover", AGREEMENT_REMEDY
    if refusing := [node.address for node in snapshot.nodes if view.address in locked_out(snapshot, node.address)]:
        return f"is a Sentinel that cannot log in to {', '.join(map(str, refusing))}", login_remedy(snapshot)
    return _sentinel_link_problem(snapshot, expected, view, view.master)


def _sentinel_link_problem(
    snapshot: Snapshot, expected: Expected, view: SentinelView, master: MasterEntry
) -> tuple[str, str]:
    if master.flags & CALLED_DOWN:
        return "is a Sentinel that sees the master down", AGREEMENT_REMEDY
    if "disconnected" in master.flags:
        return "is a Sentinel that has no connection to the master yet", WAIT_REMEDY
    unseen = _unseen_by(snapshot, view, expected)
    if unseen:
        return f"{_UNSEEN} {', '.join(map(str, unseen))} up yet", WAIT_REMEDY
    return ("", "") if view.quorum_ok else (f"is a Sentinel without a quorum: {view.quorum_detail}", AGREEMENT_REMEDY)


def _unseen_by(snapshot: Snapshot, view: SentinelView, expected: Expected) -> list[Address]:
    """Return the expected servers that a Sentinel does not list, or does not see up."""
    up = [entry.address for entry in view.replicas if entry.is_linked]
    others = [entry.address for entry in view.peers if not entry.down and _is_current(snapshot, entry)]
    others += [asked for asked, announced in _announced(snapshot).items() if _among(snapshot, announced, others)]
    others += [view.address, _announced(snapshot)[view.address]]
    # No Sentinel ever lists a replica with ``replica-announced no``.
    up += [node.address for node in snapshot.nodes if node.info.get("replica_announced") == "0"]
    replicas = [address for address in expected.nodes if not snapshot.same(address, snapshot.master_address)]
    return [address for address in replicas if not _among(snapshot, address, up)] + [
        address for address in expected.sentinels if not _among(snapshot, address, others)
    ]


def _is_current(snapshot: Snapshot, entry: PeerEntry) -> bool:
    """Return whether a peer's entry is about the Sentinel that now runs at its address.

    A Sentinel whose file was reset has a new id. Redis 6.0 does not tell the id, so with that version the entry must
    have had a hello since the Sentinel started.
    """
    view = next(
        (
            sentinel
            for sentinel in snapshot.sentinels
            if sentinel.reachable and snapshot.same(sentinel.address, entry.address)
        ),
        None,
    )
    if view is not None and view.run_id:
        return entry.run_id == view.run_id
    return view is None or view.uptime_s is None or entry.last_hello_ms <= 1000 * view.uptime_s


def lasting_disagreement(snapshot: Snapshot) -> dict[str, Any]:
    """Return a failed result if some Sentinels report another node than the only master, and always will.

    A Sentinel changes its mind only for a higher epoch.
    """
    views, masters = snapshot.monitoring_sentinels, [node.address for node in snapshot.nodes if node.is_master]
    entries = [view.master for view in views if view.master]
    if (
        len(masters) != 1
        or len({entry.config_epoch for entry in entries}) != 1
        or any(entry.failover_in_progress for entry in entries)
    ):
        return {}
    replicas = [node.address for node in snapshot.nodes if node.role and not node.is_master]
    wrong = [view for view in views if view.current and _among(snapshot, view.current, replicas)]
    if len(wrong) in (0, len(views)):
        return {}
    told = (f"Sentinel {view.address} reports {view.current}, from its file {view.config_file}" for view in wrong)
    remedy = (
        "If a start script or a template puts that address there, change it to keep the file. Then, for each such Sentinel, "
        f"{how_to_repoint(snapshot.master_name, snapshot.for_other_hosts(masters[0]))}."
    )
    cause = (
        f"{'; '.join(told)}. The master is {masters[0]}, but Sentinels that disagree within one epoch never converge."
    )
    return {"failed": True, "error": "sentinels_disagree", "msg": f"{cause} {remedy}", "remedy": remedy}


@once_per_snapshot
def _announced(snapshot: Snapshot) -> dict[Address, Address]:
    """Map the address at which each Sentinel was queried, such as a loopback address, to the one that it announces.

    An address maps to itself if the announced one is unknown.
    """
    return {
        view.address: snapshot.listed(view) or _listed_without_run_id(snapshot, view) or view.address
        for view in snapshot.sentinels
    }


def _listed_without_run_id(snapshot: Snapshot, view: SentinelView) -> Address | None:
    """Find, by elimination, the announced address of a Sentinel that does not report its run id (Redis 6.0).

    Every listed address was queried, so one that has no view in the snapshot is an alias of a Sentinel that had already
    answered. No Sentinel lists itself, which rules out the peers of this one. Return ``None`` unless exactly one
    address remains.
    """
    if view.run_id or view.master is None:
        return None
    taken = [*(other.address for other in snapshot.sentinels), *(entry.address for entry in view.peers)]
    run_ids = {other.run_id for other in snapshot.sentinels if other.run_id}
    left = {
        snapshot.identity(entry.address)
        for other in snapshot.sentinels
        for entry in other.peers
        if entry.run_id not in run_ids and not _among(snapshot, entry.address, taken)
    }
    return left.pop() if len(left) == 1 else None


def _among(snapshot: Snapshot, address: Address, others: Iterable[Address]) -> bool:
    return any(snapshot.same(address, other) for other in others)


def progress_token(snapshots: Mapping[str, Snapshot], rows: Sequence[Missing]) -> str:
    """Return a string that changes only when an awaited server makes progress. It is used to detect a stall."""
    # Only nodes that are still awaited enter the token, so no lag is tolerated here.
    nodes = {
        (name, str(node.address)): node_state(snapshot, node.address, 0).progress
        for name, snapshot in snapshots.items()
        for node in snapshot.nodes
    }
    # How the Sentinels see a node that is not back may flicker for ever.
    stuck = {row.master_name for row in rows if (row.master_name, row.server) in nodes}
    rows = [row for row in rows if row.master_name not in stuck or not row.detail.startswith(_SEEING)]
    return " | ".join(
        f"{row.master_name} {row.server} {nodes.get((row.master_name, row.server), row.server and row.detail)}"
        for row in rows
    )


def run_ids(snapshots: Mapping[str, Snapshot], rows: Sequence[Missing]) -> dict[str, Any]:
    """Return the key ``RUN_IDS`` of a poll, if it awaits a node."""
    awaited = {row.server for row in rows}
    found = {str(node.address): node.run_id for snapshot in snapshots.values() for node in snapshot.nodes}
    return {RUN_IDS: {node: found[node] for node in awaited & set(found)}} if awaited & set(found) else {}


# ---- deadline and progress lines ----


class ServersWait(Deadline):
    """The wait of ``wait_for_servers``. Its line has only what has changed, and is otherwise a short sign of life."""

    report_interval_s = 10.0

    def __init__(self, timeout_s: float, stall_timeout_s: float, report_interval_s: float | None = None) -> None:
        super().__init__(timeout_s, stall_timeout_s, report_interval_s)
        self._told: set[str] = set()
        self._last_line_s = 0.0
        self._loops = RestartLoops()

    def assess(self, now_s: float, result: Mapping[str, Any]) -> tuple[Verdict, list[str]]:
        verdict, lines = super().assess(now_s, result)
        self._loops.note(result.get(RUN_IDS, {}))
        return Verdict.STALLED if verdict == Verdict.WAIT and self._loops.advice else verdict, lines

    def with_advice(self, failure: Mapping[str, Any]) -> dict[str, Any]:
        if not (advice := " ".join(self._loops.advice)):
            return super().with_advice(failure)
        return {**failure, "msg": advice, "remedy": advice, IS_LOOPING: True}

    def _lines(self, now_s: float, result: Mapping[str, Any]) -> list[str]:
        rows = result["missing"]
        if not rows:
            return ["everything is back"]
        # While a server is away, the Sentinels that do not see it are no news.
        rows = [row for row in rows if _UNSEEN not in row["detail"]] or rows
        news = [row for row in rows if self._is_news(row, now_s)]
        if not news and now_s - self._last_line_s < 3 * self.report_interval_s:
            return []
        self._last_line_s = now_s
        awaited = abridged(dict.fromkeys(row["server"] or row["master_name"] for row in rows))
        return [f"waiting: {short(news)}" if news else f"still waiting for {awaited}"]

    def _is_news(self, row: Mapping[str, Any], now_s: float) -> bool:
        """Return whether a row says something new. A count of seconds does not, and other numbers do at intervals."""
        subject, text = f"{row['master_name']} {row['server']}", _SECONDS.sub("", row["detail"])
        if f"{subject} {text}" in self._told:
            return False
        if is_due := self._is_due(subject, re.sub(r"[\d.,]+", "", text), now_s, self.report_interval_s):
            self._told.add(f"{subject} {text}")
        return is_due


def short(rows: Iterable[Mapping[str, Any]]) -> str:
    """Summarize in one line the main conditions that ``wait_for_servers`` still awaits (its result key ``missing``)."""
    texts = [
        Missing(row["master_name"] or "", row["server"] or "", row["detail"], "").sentence for row in causes_first(rows)
    ]
    return abridged(texts, MAX_SHOWN, "; ")


def causes_first(rows: Iterable[Mapping[str, Any]]) -> list[Mapping[str, Any]]:
    """Sort a wait's unmet conditions by likely root cause: deployment-wide problems, unreachable servers, the rest.

    Within each group, every server appears once before any is repeated for another master.
    """
    named: Counter[str] = Counter()
    ranked = []
    for row in rows:
        ranked.append(((bool(row["server"]), not row.get("silent")), named[row["server"] or ""], row))
        named[row["server"] or ""] += bool(row["server"])
    return [row for _late, _times, row in sorted(ranked, key=lambda ranked_row: ranked_row[:2])]


def gave_up(verdict: str, result: Mapping[str, Any], waited_s: float) -> dict[str, Any]:
    """Return ``failed``, ``msg``, ``error`` and ``remedy`` for a wait that ended with servers still not ready.

    ``verdict`` is ``stalled`` or ``timed_out``, and ``result`` is the result of the last poll.
    """
    missing_rows = causes_first(result["missing"])
    if missing_rows and not missing_rows[0]["server"]:
        first = missing_rows[0]
        return wait_failure_result(
            verdict, ERRORS, "", [first["remedy"]], waited_s, state=f"{first['master_name']}: {first['detail']}"
        )
    return wait_failure_result(verdict, ERRORS, short(missing_rows), (row["remedy"] for row in missing_rows), waited_s)
