# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Detects when a master that has died or restarted may cost more writes than ordinary replication lag.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.address import Address
from .._model.errors import ErrorKind
from .._model.identity import own_nodes
from .._model.request import Request
from .._model.snapshot import NodeView, Snapshot
from .._model.wording import joined, with_verb
from .eligibility import assess_replicas
from .node_state import DEAD_AFTER_MS, is_loading, is_unlinked_since_start

OVERDUE_MS = 10_000
"""A failover is overdue once the master has been down this long. An election normally takes about two seconds."""


def can_sentinels_elect(snapshot: Snapshot) -> bool:
    """Return whether enough Sentinels answer, and reach each other, for quorum and majority."""
    views = snapshot.monitoring_sentinels
    has_quorum = any(view.quorum_ok and view.master and view.master.quorum <= len(views) for view in views)
    return has_quorum and 2 * len(views) > len(snapshot.sentinels)


def cut_off_before_s(snapshot: Snapshot, replica: NodeView) -> int:
    """Return for how many seconds a replica had already been disconnected when its master last answered Sentinel.

    Return 0 if the replica was still connected then. Sentinel's view of the link may be ten seconds old, so the
    replica's own counter is also used.
    """
    earlier_ms = max(_cut_off_by_sentinels_ms(snapshot, replica), _cut_off_by_own_count_ms(snapshot, replica))
    return earlier_ms // 1000 if earlier_ms > DEAD_AFTER_MS else 0


def _cut_off_by_sentinels_ms(snapshot: Snapshot, replica: NodeView) -> int:
    return min(
        (
            row.link_down_ms + row.info_age_ms - view.master.last_ok_ping_ms
            for view, row in snapshot.rows(replica.address)
            if view.master and view.master.has_answered and _is_since_start(replica, row.link_down_ms)
        ),
        default=0,
    )


def _cut_off_by_own_count_ms(snapshot: Snapshot, replica: NodeView) -> int:
    own = replica.replication
    if own is None or own.link_up or not _is_since_start(replica, 1000 * own.link_down_s):
        return 0
    # The nodes are asked after the Sentinels: seconds later, if one of those has timed out.
    silences_ms = [
        view.master.last_ok_ping_ms + max(0, replica.answered_ms - view.answered_ms)
        for view in snapshot.monitoring_sentinels
        if view.master and view.master.has_answered
    ]
    return 1000 * own.link_down_s - min(silences_ms) if silences_ms else 0


def _is_since_start(replica: NodeView, link_down_ms: int) -> bool:
    """Return whether ``link_down_ms``, the reported downtime of a replication link, fits in the replica's uptime.

    Any other value is not a real downtime: a replica that never had a link reports -1, or the time since 1970.
    """
    return 0 < link_down_ms <= 1000 * ((replica.uptime_s or 0) + 1)


def is_stalled(snapshot: Snapshot, address: Address | None) -> bool:
    """Return whether a master accepts connections but does not reply, while no Sentinel sees it down.

    Such a master may resume and accept writes at any moment.
    """
    node = snapshot.node(address)
    return node is not None and node.error_kind == ErrorKind.NO_REPLY and may_still_take_writes(snapshot, address)


def may_still_take_writes(snapshot: Snapshot, address: Address | None) -> bool:
    """Return whether an unreachable master may only be stalled or cut off, and no Sentinel sees it down.

    Promoting a replica now could cause a split brain. A master that refuses connections cannot accept writes.
    """
    node = snapshot.node(address)
    entries = [view.master for view in snapshot.monitoring_sentinels if view.master]
    is_down = any("s_down" in entry.flags and snapshot.same(entry.address, address) for entry in entries)
    return node is not None and node.error_kind in (ErrorKind.NO_REPLY, ErrorKind.NO_CONTACT) and not is_down


def why_replicas_may_be_older(snapshot: Snapshot, request: Request) -> str:
    """Explain why a failover could promote a replica with older data than another node has on disk.

    For example, a replica boots from yesterday's RDB file while the master is still down. Promoting it would discard
    today's writes. Return an empty string if only ordinary replication lag would be lost.
    """
    master = snapshot.node(snapshot.master_address)
    if master is None or (master.reachable and not is_loading(master)):
        return ""
    if master.config.get("appendonly") == "yes":
        return f"{master.address} loads an append-only file, which may have writes that no replica has"
    candidates = _promotion_candidates(snapshot, request)
    if not candidates:
        return ""
    addresses = [node.address for node in candidates]
    others = [it.address for it in own_nodes(snapshot) if it not in candidates]
    if all(map(is_unlinked_since_start, candidates)):
        who = with_verb(addresses, "has", "have")
        return f"{who} had no link to the master since starting, so newer data may be on {joined(others)}"
    earlier_s = min(cut_off_before_s(snapshot, node) for node in candidates)
    if earlier_s and not (master.reachable or snapshot.master_is_down):
        who = with_verb(addresses, "lost its", "lost their")
        return f"{who} link {earlier_s} s before the master fell silent, and the master may only be restarting"
    return ""


def _promotion_candidates(snapshot: Snapshot, request: Request) -> list[NodeView]:
    """Return the eligible replicas with the best priority, or all reachable replicas if none is eligible.

    Sentinel would choose among these by offset.
    """
    answering = [
        (replica, node)
        for replica in assess_replicas(snapshot, request.max_lag_bytes)
        if (node := snapshot.node(replica.address))
        and node.reachable
        and not snapshot.on_host(node.address, request.avoid)
        if request.target is None or snapshot.same(request.target, node.address)
    ]
    best = min((replica.priority for replica, _node in answering if replica.eligible), default=None)
    return [node for replica, node in answering if best is None or (replica.eligible and replica.priority == best)]
