# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides how long a run waits for an unreachable master to return, or for Sentinel to replace it.

A master refuses connections while its host boots or its service restarts. It may then return with writes
that promoting a replica would have lost. Whether it may be replaced at all is decided in
``_state/outage.py``.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from typing import NamedTuple

from .._model.hold import is_held
from .._model.replies import MasterEntry
from .._model.snapshot import NodeView, Snapshot
from .._state.node_history import has_append_only_file
from .._state.outage import OVERDUE_MS, Outage
from .members import is_linked
from .settings import DISKLESS, SYNC_DELAY

MAX_RESTART_S = 30
"""How long a master that refuses connections gets to restart, if Sentinel will not replace it within ``timeout``."""
MAX_RESERVE_S = 30
"""How much of ``timeout`` is kept for the recovery itself, when the run waits for the master. At most half is."""
REACTION_S = 3
"""The time that a run needs to notice that the master is back, and to keep the replicas from resyncing."""


class Wait(NamedTuple):
    """Why a run waits, and for how many more seconds at most. None are left if Sentinel outlasts ``timeout``."""

    why: str
    left_s: float


def wait_for(snapshot: Snapshot, outage: Outage, refused_s: float, time_left_s: float, timeout_s: float) -> Wait | None:
    """Return the wait that can still help in this outage, or ``None`` if it is time to promote or to refuse.

    Args:
        snapshot: The current state.
        outage: What is known about the master and the replicas.
        refused_s: For how long connections to the master have failed at once. Negative if they get no answer instead.
        time_left_s: What remains of the run's ``timeout``.
        timeout_s: The whole ``timeout``.
    """
    if snapshot.info_cache.is_unreadable:
        return None
    absent = f"the master {outage.master.address} may only be restarting"
    restart_left_s = MAX_RESTART_S - refused_s
    if not outage.why_not_replaced:
        stale = outage.why_stale_successor and f". Sentinel may promote a stale replica: {outage.why_stale_successor}"
        why = f"{absent}, and Sentinel's own failover is still expected{stale}"
        entries = (view.master for view in snapshot.monitoring_sentinels if view.master)
        if outage.why_stale or any(_will_act_in_time(entry, time_left_s) for entry in entries):
            return Wait(why, time_left_s)
        return Wait(why, min(restart_left_s, time_left_s)) if restart_left_s > 0 else None
    spare_s = time_left_s - min(MAX_RESERVE_S, timeout_s / 2)
    if outage.why_stale:
        return Wait(f"{absent}, and {outage.why_stale}", spare_s) if spare_s > 0 else None
    left_s = min(restart_left_s, spare_s)
    if left_s <= 0:
        return None
    if outage.tilt:
        # TILT usually ends by itself. Without Sentinel's verdict, a master that gives no answer cannot be replaced.
        return Wait(f"{absent}, and Sentinel cannot replace it while {outage.tilt}", left_s)
    needs_time = refused_s >= 0 and (outage.why_not_gone or not outage.can_elect)
    return Wait(f"{absent}, so it gets time to come back", left_s) if needs_time else None


def may_copy_old_data_at_once(replica: NodeView, has_aof: bool | None) -> bool:
    """Return whether the master could restart with old data and overwrite ``replica`` before the run can react.

    With an append-only file, the master returns with recent data, and the resync costs what it would without the run.
    With a delay before full resyncs, the run has time to react. The master is assumed to have the replica's settings.
    ``has_aof``, which Sentinel remembers, can only add doubt: a file that the master alone had may come from a
    ``CONFIG SET``, which a restart undoes.
    """
    is_delayed = replica.config.get(DISKLESS) == "yes" and (replica.number(SYNC_DELAY) or 0) >= REACTION_S
    return not (is_delayed or (has_append_only_file(replica) and has_aof is not False))


def needs_hold_meanwhile(replica: NodeView, outage: Outage) -> bool:
    """Return whether ``replica`` must be kept from resyncing while the run waits for its unreachable master.

    That is needed only if the master could restart with old data and overwrite the replica at once. It is avoided
    otherwise, because a killed run would leave the replica unable to sync.
    """
    return may_copy_old_data_at_once(replica, outage.has_aof) and not (is_held(replica) or is_linked(replica))


def _will_act_in_time(entry: MasterEntry, time_left_s: float) -> bool:
    """Return whether a Sentinel is about to fail over, or will start early enough to finish within ``time_left_s``."""
    if "s_down" in entry.flags:
        return entry.down_for_ms < OVERDUE_MS
    until_down_ms = entry.down_after_ms - entry.last_ok_ping_ms
    return until_down_ms < max(OVERDUE_MS, 1000 * time_left_s - OVERDUE_MS)
