# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reports each replica's sync progress from a snapshot, and decides how long to wait for it.

Pure: no sockets, no clock. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from .._checks.diagnosis import diagnose
from .._model.address import Address
from .._model.condition import DENIES_ACCESS, Condition
from .._model.errors import ErrorKind
from .._model.finding import CRITICAL, Check
from .._model.hold import is_held_as_diverged
from .._model.identity import own_nodes
from .._model.snapshot import SentinelView, Snapshot
from .._state.access import STALLED_SENTINEL, successor_of_busy
from .._state.deployment_state import Situation, deployment_state
from .._state.node_remedies import node_remedy
from .._state.node_state import SILENT, WITHOUT_LINK, NodeState, node_state
from .deadline import ATTEMPTS, Deadline, Verdict, wait_failure_result

IN_SYNC = "in_sync"
UNREACHABLE = "unreachable"
MASTER_SETTLED = "master_settled"

_STATES = {
    Condition.BEHIND: "catching_up",
    Condition.SYNCING: "full_sync",
    Condition.CANNOT_LOG_IN: "link_down",
    Condition.CANNOT_READ_FORMAT: "link_down",
    Condition.SECOND_MASTER: "is_master",
    **dict.fromkeys(SILENT, UNREACHABLE),
}
"""The conditions that have another name in the result."""

AGREED = "agreed"
NAMES_ANOTHER = "names_another"
FAILOVER_IN_PROGRESS = "failover_in_progress"

ACCESS_REMEDY = "Check that this Sentinel runs, is reachable, and accepts the login."
MONITOR_REMEDY = "Add the master to that Sentinel (SENTINEL MONITOR)."

ERRORS: dict[str, str] = {Verdict.STALLED: "replicas_stalled", Verdict.TIMED_OUT: "replicas_timeout"}


@dataclass(frozen=True)
class Follower:
    """A replica's sync state, with advice in case it is stuck. An ``excused`` replica is reported but not awaited."""

    node: NodeState
    remedy: str = ""
    excused: bool = False

    @property
    def state(self) -> str:
        return IN_SYNC if self.node.in_sync else _STATES.get(self.node.condition, str(self.node.condition))

    def as_result(self) -> dict[str, Any]:
        """Return this replica's entry for the result key ``replicas``."""
        received, total = self.node.received_bytes, self.node.total_bytes
        return {
            **self.node.address.as_result(),
            "state": self.state,
            "detail": self.node.cause,
            "in_sync": self.node.in_sync,
            "received_bytes": received,
            "total_bytes": total,
            "percent": round(min(100.0, 100.0 * received / total), 1) if received is not None and total else None,
            "lag_bytes": self.node.lag_bytes,
            "excused": self.excused,
            "remedy": self.remedy or None,
        }


@dataclass(frozen=True)
class Progress:
    """The sync state of all replicas and Sentinels of one master. ``unsettled`` lists the checks that still fail."""

    master: Address | None
    followers: tuple[Follower, ...]
    sentinels: tuple[dict[str, Any], ...]
    unsettled: tuple[Check, ...] = ()
    attempts: Mapping[str, Any] = field(default_factory=dict)

    @property
    def settled(self) -> bool:
        return not self.unsettled

    def as_result(self) -> dict[str, Any]:
        """Return the result of one poll. Its ``mark`` is a string that changes whenever there is progress."""
        return {
            "settled": self.settled,
            "master": self.master.as_result() if self.master else None,
            "replicas": [follower.as_result() for follower in self.followers],
            "sentinels": list(self.sentinels),
            "unsettled": [check.as_result() for check in self.unsettled],
            **({ATTEMPTS: self.attempts} if self.attempts else {}),
            "mark": "|".join(
                [
                    str(self.master),
                    *(f"{follower.node.address} {follower.node.progress}" for follower in self.followers),
                    *(f"{row['host']}:{row['port']} {row['detail']}" for row in self.sentinels),
                ]
            ),
        }


def replication_progress(snapshot: Snapshot, max_lag_bytes: int, excused: Collection[Address] = ()) -> Progress:
    """Return each replica's sync progress, and whether each Sentinel agrees on the master.

    Args:
        snapshot: The state of all Sentinels and nodes.
        max_lag_bytes: How far behind the master a replica may be and still count as in sync.
        excused: Replicas that are reported and not waited for.
    """
    address = snapshot.master_address
    unsettled = unsettled_master(snapshot, excused)
    sentinels = tuple(_sentinel_row(snapshot, view) for view in snapshot.present_sentinels)
    unsettled += [
        Check("sentinel_agrees", CRITICAL, f"Sentinel {view.address}: {row['detail']}", row["remedy"])
        for view, row in zip(snapshot.present_sentinels, sentinels)
        if row["state"] in (NAMES_ANOTHER, FAILOVER_IN_PROGRESS)
    ]
    followers: list[Follower] = []
    if address is not None:
        pardoned = {snapshot.identity(excused_node) for excused_node in excused}
        for node in own_nodes(snapshot):
            if not snapshot.same(node.address, address):
                needs_operator = is_held_as_diverged(node) or successor_of_busy(snapshot, node) is not None
                is_excused = snapshot.identity(node.address) in pardoned or needs_operator
                state = node_state(snapshot, node.address, max_lag_bytes)
                followers.append(Follower(state, "" if state.in_sync else node_remedy(snapshot, state), is_excused))
    unsettled += [
        Check("replica_in_sync", CRITICAL, f"replica {follower.node.address} {follower.node.cause}", follower.remedy)
        for follower in followers
        if not follower.node.in_sync and not follower.excused
    ]
    awaited = [follower.node.address for follower in followers if not follower.excused]
    return Progress(address, tuple(followers), sentinels, tuple(unsettled), attempts(snapshot, awaited))


def attempts(snapshot: Snapshot, awaited: Iterable[Address]) -> dict[str, Any]:
    """Return a sample of each awaited replica without a link, which a wait compares with its earlier ones.

    In a full resync, the sample has four numbers: the master's full resyncs so far, the resyncs that are running,
    whether the replica loads, and the bytes that it has received. If the master does not serve the replica, the sample
    is ``""``, which stands for the error of a later test login. Otherwise the sample is ``[]``.
    """
    master = snapshot.node(snapshot.master_address)
    if master is None or master.replication is None:
        return {}
    served = {
        snapshot.identity(replica.address) for replica in master.replication.attached if replica.state != "online"
    }
    found: dict[str, Any] = {}
    for address in awaited:
        node, state = snapshot.node(address), node_state(snapshot, address)
        is_resyncing = node is not None and node.replication is not None and node.replication.sync_in_progress
        if is_resyncing and (state.received_bytes or state.condition == Condition.WAITING_FOR_SNAPSHOT):
            position = (int(state.condition == Condition.LOADING), state.received_bytes or 0)
            found[str(address)] = [master.sync_counters[0], len(served), *position]
        elif state.condition in WITHOUT_LINK:
            found[str(address)] = [] if snapshot.identity(address) in served else ""
    return found


def unsettled_master(snapshot: Snapshot, excused: Collection[Address] = ()) -> list[Check]:
    """Return a failed check unless the Sentinels agree on one reachable master, and no other node is a master.

    The list is empty if all is well. A second master that is in ``excused`` is ignored.
    """
    state, named = deployment_state(snapshot), snapshot.master_address
    masters = [
        master
        for master in state.masters
        if snapshot.same(master, named) or not any(snapshot.same(master, address) for address in excused)
    ]
    if len(masters) == 1 and snapshot.same(masters[0], named):
        return []
    found = diagnose(snapshot)
    if found is not None and found.remedy:
        remedy = found.remedy
    elif state.situation == Situation.UNKNOWN:
        remedy = "Name a Sentinel that answers and watches this master: check sentinels and master_name."
    elif state.situation == Situation.FAILING_OVER or named is None:
        remedy = "Wait: Sentinels normally agree by themselves when they can reach each other and the master."
    else:
        remedy = node_remedy(snapshot, node_state(snapshot, named))
    return [Check(MASTER_SETTLED, CRITICAL, state.headline, remedy)]


def _sentinel_row(snapshot: Snapshot, view: SentinelView) -> dict[str, Any]:
    state, detail, remedy = AGREED, f"reports {view.current}", ""
    if not view.reachable:
        state, detail = UNREACHABLE, view.error
        remedy = STALLED_SENTINEL if view.error_kind == ErrorKind.NO_REPLY else ACCESS_REMEDY
    elif view.master is None or view.current is None:
        state, detail, remedy = NAMES_ANOTHER, "does not know this master", MONITOR_REMEDY
    elif view.master.failover_in_progress:
        state, detail = FAILOVER_IN_PROGRESS, f"its failover has not finished ({view.master.failover_state})"
        remedy = (
            "Wait: a failover ends when every replica is reconfigured, or when failover-timeout expires."
            " It does not end while the new master is down."
        )
    elif snapshot.master_address is None or not snapshot.same(view.current, snapshot.master_address):
        state = NAMES_ANOTHER
        remedy = "Sentinels normally agree within seconds when they can reach each other and the master."
    return {**view.address.as_result(), "state": state, "detail": detail, "remedy": remedy or None}


class ReplicasWait(Deadline):
    """The wait of ``wait_for_replicas``. It shows a line for each replica."""

    report_interval_s = 2.0

    def _lines(self, now_s: float, result: Mapping[str, Any]) -> list[str]:
        rows = [
            (str(Address(row["host"], row["port"])), str(row["state"]), str(row["detail"]))
            for row in result["replicas"]
        ]
        rows += [("", "unsettled", row["detail"]) for row in result["unsettled"] if row["name"] != "replica_in_sync"]
        if denied := next((row for row in result["unsettled"] if DENIES_ACCESS in row["detail"]), None):
            # Waiting rarely mends a login, so the operator gets the remedy at once, and only once.
            rows = [row for row in rows if DENIES_ACCESS not in row[2]]
            rows.append(("", "unsettled", f"{denied['detail']}. {denied['remedy']}"))
        lines = []
        for who, state, detail in rows:
            interval_s = float("inf") if state == IN_SYNC or DENIES_ACCESS in detail else self.report_interval_s
            if self._is_due(who or detail, state, now_s, interval_s):
                lines.append(f"{who:<22} {state:<20} {detail}")
        return lines


def gave_up(verdict: str, result: Mapping[str, Any], waited_s: float) -> dict[str, Any]:
    """Return ``failed``, ``msg``, ``error`` and ``remedy`` for a wait that ended with replicas still out of sync.

    ``verdict`` is ``stalled`` or ``timed_out``, and ``result`` is the result of the last poll.
    """
    rows = result["unsettled"]
    if rows and rows[0]["name"] == MASTER_SETTLED:
        return wait_failure_result(verdict, ERRORS, "", [rows[0]["remedy"]], waited_s, state=rows[0]["detail"])
    return wait_failure_result(
        verdict, ERRORS, "; ".join(row["detail"] for row in rows), (row["remedy"] for row in rows), waited_s
    )


def unknown_master_result(result: Mapping[str, Any]) -> dict[str, Any]:
    """Return the failure keys of the result for when no reachable Sentinel monitors the master."""
    row = result["unsettled"][0]
    asked = "; ".join(
        f"Sentinel {Address(sentinel['host'], sentinel['port'])}: {sentinel['detail']}"
        for sentinel in result["sentinels"]
    )
    return {
        "failed": True,
        "msg": f"{row['detail']} ({asked}). {row['remedy']}",
        "error": "master_unknown",
        "remedy": row["remedy"],
    }
