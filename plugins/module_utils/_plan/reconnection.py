# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds out whether a move should wait a moment, because Sentinels are reconnecting to a healthy replica.

Every move closes the Sentinels' connections to the old master, and Sentinel reconnects at most once a second
(``sentinelReconnectInstance``). Until then it would not promote that node, so a failback in the next task would be
refused. A move to another replica would not reckon with that node, and Sentinel could choose it a moment later.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.replies import NEVER_MS, ReplicaEntry
from .._model.request import Request
from .._model.snapshot import NodeView, Snapshot
from .._state.eligibility import NEVER_LINKED_MS

RECONNECT_WAIT_S = 2.5
"""Two attempts of a Sentinel to reconnect, and time for its first INFO."""
RECONNECT_POLL_S = 0.2


def awaits_reconnection(snapshot: Snapshot, request: Request) -> bool:
    """Return whether a new switchover should wait because a Sentinel's view of a reachable replica is out of date.

    That is so while the Sentinel reconnects to the replica, or has not yet seen its replication link come up.
    """
    return _begins_switchover(snapshot, request) and any(
        _is_reconnecting(entry) or _has_missed_first_link(entry, node)
        for node in snapshot.nodes
        if node.reachable and not node.is_master
        for _view, entry in snapshot.rows(node.address)
    )


def _begins_switchover(snapshot: Snapshot, request: Request) -> bool:
    """Return whether the request would start a new switchover away from a healthy master.

    Only such a run may be delayed. One that finds no master, or a failover in progress, must act at once.
    """
    master = snapshot.node(snapshot.master_address)
    if master is None or not master.is_master or snapshot.same(request.target, master.address):
        return False
    if any(view.master and view.master.failover_in_progress for view in snapshot.sentinels):
        return False
    is_expected = request.expected_master is None or snapshot.same(request.expected_master, master.address)
    return is_expected and (not request.avoid or snapshot.on_host(master.address, request.avoid))


def _is_reconnecting(entry: ReplicaEntry) -> bool:
    has_just_answered = "s_down" not in entry.flags and entry.last_ok_ping_ms < 1000 * RECONNECT_WAIT_S
    return has_just_answered and ("disconnected" in entry.flags or entry.info_age_ms >= NEVER_MS)


def _has_missed_first_link(entry: ReplicaEntry, node: NodeView) -> bool:
    """Return whether a Sentinel's ``entry`` says that ``node`` never reached its master, although the link is now up.

    A freshly demoted Redis 6.0 reports its replication link as down since 1970 until it first connects.
    Sentinel asks such a replica again every second.
    """
    is_linked = node.replication is not None and node.replication.link_up
    return is_linked and not entry.down and entry.link_down_ms >= NEVER_LINKED_MS
