# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a replica may replace a silent master yet, or Sentinel has the first turn.

A host that boots refuses connections, and so does a service that restarts. Such a master returns with every write.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._checks.sentinel_votes import prevents_failover
from .._model.errors import ErrorKind
from .._model.hold import is_held
from .._model.replies import MasterEntry
from .._model.snapshot import NodeView, Snapshot
from .._state.eligibility import assess_replicas
from .._state.lost_master import OVERDUE_MS, can_sentinels_elect, cut_off_before_s
from .._state.node_history import has_append_only_file
from .._state.node_state import DEFAULT_MAX_LAG_BYTES
from .._state.stuck_leader import stuck_leader_in
from .members import Members, is_linked, is_reported
from .settings import DISKLESS, SYNC_DELAY

LONGEST_RESTART_S = 30
"""How long a master that refuses connections gets to restart, if Sentinel will not replace it within ``timeout``."""
REACTION_S = 3
"""Within this time the run sees that the master is back, and holds the replicas."""


def silent_master(snapshot: Snapshot, members: Members) -> NodeView | None:
    """The node that a Sentinel reports as the master, and that does not answer."""
    return next((node for node in members.silent if is_reported(snapshot, node)), None)


def refuses_connections(node: NodeView) -> bool:
    """Whether the host of a silent node answers in its place."""
    return node.error_kind not in (ErrorKind.NO_REPLY, ErrorKind.NO_CONTACT)


def can_elect_leader(snapshot: Snapshot) -> bool:
    """Whether enough Sentinels answer, and vote for each other, to authorize a failover."""
    return can_sentinels_elect(snapshot) and not prevents_failover(snapshot)


def cut_off_master(snapshot: Snapshot, members: Members) -> NodeView | None:
    """Return the master if it times out while the Sentinels cannot elect a leader.

    It may be behind a network partition, and still serve the clients on its side. Sentinel will not replace it, so
    their writes are safe unless this run promotes another node.
    """
    master = silent_master(snapshot, members)
    return None if master is None or refuses_connections(master) or can_elect_leader(snapshot) else master


def is_sentinels_turn(snapshot: Snapshot, replica: NodeView, refused_s: float, time_left_s: float) -> bool:
    """Whether to wait before ``replica`` replaces the unreachable master.

    Args:
        snapshot: The current state.
        replica: The node that the run would promote.
        refused_s: For how long the master has refused connections. Negative if it times out instead.
        time_left_s: What remains of the run's ``timeout``.
    """
    if refused_s >= 0 and not can_elect_leader(snapshot):
        return refused_s < LONGEST_RESTART_S
    entries = [view.master for view in snapshot.monitoring_sentinels if view.master]
    if all(entry.down_for_ms >= OVERDUE_MS for entry in entries):
        return False
    if not _can_sentinel_act(snapshot):
        # Only the master has the writes that this replica has missed, so it gets the time for a restart all the same.
        return bool(cut_off_before_s(snapshot, replica)) and refused_s < LONGEST_RESTART_S
    return refused_s < LONGEST_RESTART_S or any(_will_act_in_time(entry, time_left_s) for entry in entries)


def may_copy_old_data_at_once(replica: NodeView) -> bool:
    """Whether the master may return without its latest data, and be copied before the run can react.

    An append-only file rules out the former, and a delayed full resync the latter. The master is unreachable, so the
    replica's settings stand for its own.
    """
    is_delayed = replica.config.get(DISKLESS) == "yes" and (replica.number(SYNC_DELAY) or 0) >= REACTION_S
    return not (is_delayed or has_append_only_file(replica))


def needs_hold_meanwhile(replica: NodeView) -> bool:
    """Whether to hold a replica during the wait. A killed run leaves this hold behind, so it is not made without need."""
    return may_copy_old_data_at_once(replica) and not (is_held(replica) or is_linked(replica))


def _can_sentinel_act(snapshot: Snapshot) -> bool:
    if not can_elect_leader(snapshot) or stuck_leader_in(snapshot):
        return False
    return any(replica.electable for replica in assess_replicas(snapshot, DEFAULT_MAX_LAG_BYTES))


def _will_act_in_time(entry: MasterEntry, time_left_s: float) -> bool:
    """Whether a Sentinel is about to fail over, or will begin early enough to finish before the run times out."""
    if "s_down" in entry.flags:
        return entry.down_for_ms < OVERDUE_MS
    until_down_ms = entry.down_after_ms - entry.last_ok_ping_ms
    return until_down_ms < max(OVERDUE_MS, 1000 * time_left_s - OVERDUE_MS)
