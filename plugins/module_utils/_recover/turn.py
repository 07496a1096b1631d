# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides whether to replace an unreachable master now, or to wait for Sentinel or for the master's return.

A master refuses connections while its host boots or its service restarts. It may then return with every write,
including those that promoting a replica would have lost.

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

MAX_RESTART_S = 30
"""How long a master that refuses connections gets to restart, if Sentinel will not replace it within ``timeout``."""
PROMOTION_RESERVE_S = 30
"""How much of ``timeout`` is kept for the recovery itself, when the run waits for the master as long as it can."""
REACTION_S = 3
"""The time that a run needs to notice that the master is back, and to keep the replicas from resyncing."""


def silent_master(snapshot: Snapshot, members: Members) -> NodeView | None:
    """Return the master reported by a Sentinel if it is unreachable, or else ``None``."""
    return next((node for node in members.silent if is_reported(snapshot, node)), None)


def refuses_connections(node: NodeView) -> bool:
    """Return whether connecting to an unreachable node fails outright, as on a closed port, instead of timing out."""
    return node.error_kind not in (ErrorKind.NO_REPLY, ErrorKind.NO_CONTACT)


def can_elect_leader(snapshot: Snapshot) -> bool:
    """Return whether enough Sentinels answer, and vote for each other, to authorize a failover."""
    return can_sentinels_elect(snapshot) and not prevents_failover(snapshot)


def cut_off_master(snapshot: Snapshot, members: Members) -> NodeView | None:
    """Return the master if it times out while the Sentinels cannot elect a leader.

    It may be behind a network partition, and still serve the clients on its side. Sentinel will not replace it, so
    their writes are safe unless this run promotes another node.
    """
    master = silent_master(snapshot, members)
    return None if master is None or refuses_connections(master) or can_elect_leader(snapshot) else master


def is_sentinels_turn(snapshot: Snapshot, replica: NodeView, refused_s: float, time_left_s: float) -> bool:
    """Return whether to wait for Sentinel's failover, or the master's return, instead of promoting ``replica`` now.

    Args:
        snapshot: The current state.
        replica: The node that the run would promote.
        refused_s: For how long the master has refused connections. Negative if it times out instead.
        time_left_s: What remains of the run's ``timeout``.
    """
    if time_left_s > PROMOTION_RESERVE_S and is_too_stale_for_sentinel(snapshot, replica):
        return True
    if refused_s >= 0 and not can_elect_leader(snapshot):
        return refused_s < MAX_RESTART_S
    entries = [view.master for view in snapshot.monitoring_sentinels if view.master]
    if all(entry.down_for_ms >= OVERDUE_MS for entry in entries):
        return False
    if not _can_sentinel_act(snapshot):
        # Only the master has the writes that this replica has missed, so it gets the time for a restart all the same.
        return bool(cut_off_before_s(snapshot, replica)) and refused_s < MAX_RESTART_S
    return refused_s < MAX_RESTART_S or any(_will_act_in_time(entry, time_left_s) for entry in entries)


def is_too_stale_for_sentinel(snapshot: Snapshot, replica: NodeView) -> bool:
    """Return whether ``replica`` lost its link before the master died, and Sentinel will not fail over.

    If nobody acts, the master returns with every write that the replica has missed. Promoting it gives those up.
    """
    return bool(cut_off_before_s(snapshot, replica)) and not _can_sentinel_act(snapshot)


def may_copy_old_data_at_once(replica: NodeView) -> bool:
    """Return whether the master could restart with old data and overwrite ``replica`` before the run can react.

    With an append-only file, the master returns with current data. With a delay before full resyncs, the run has time
    to react. The master is unreachable, so it is assumed to have the same settings as the replica.
    """
    is_delayed = replica.config.get(DISKLESS) == "yes" and (replica.number(SYNC_DELAY) or 0) >= REACTION_S
    return not (is_delayed or has_append_only_file(replica))


def needs_hold_meanwhile(replica: NodeView) -> bool:
    """Return whether ``replica`` must be kept from resyncing while the run waits for its unreachable master.

    That is needed only if the master could restart with old data and overwrite the replica at once. It is avoided
    otherwise, because a killed run would leave the replica unable to sync.
    """
    return may_copy_old_data_at_once(replica) and not (is_held(replica) or is_linked(replica))


def _can_sentinel_act(snapshot: Snapshot) -> bool:
    if not can_elect_leader(snapshot) or stuck_leader_in(snapshot):
        return False
    return any(replica.electable for replica in assess_replicas(snapshot, DEFAULT_MAX_LAG_BYTES))


def _will_act_in_time(entry: MasterEntry, time_left_s: float) -> bool:
    """Return whether a Sentinel is about to fail over, or will start early enough to finish within ``time_left_s``."""
    if "s_down" in entry.flags:
        return entry.down_for_ms < OVERDUE_MS
    until_down_ms = entry.down_after_ms - entry.last_ok_ping_ms
    return until_down_ms < max(OVERDUE_MS, 1000 * time_left_s - OVERDUE_MS)
