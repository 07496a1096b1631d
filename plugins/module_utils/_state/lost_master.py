# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Measures which writes of a lost master its replicas have missed, and says when ``failover`` must not replace it.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.address import Address
from .._model.errors import ErrorKind
from .._model.identity import own_nodes
from .._model.replies import MasterEntry
from .._model.request import Request
from .._model.snapshot import NodeView, Snapshot
from .._model.wording import joined, with_verb
from .eligibility import assess_replicas
from .node_state import DEAD_AFTER_MS, REPLICATION_PING_S, is_loading, is_unlinked_since_start

DEFAULT_REPL_TIMEOUT_S = 60
NO_ANSWER = (ErrorKind.NO_REPLY, ErrorKind.NO_CONTACT, ErrorKind.NO_ROUTE)
"""The connection errors of a master that is stalled, cut off or switched off. Sentinel needs time to notice those."""


def entries_seen_down(snapshot: Snapshot, master: Address) -> list[MasterEntry]:
    """Return the master's entry of each Sentinel that sees it down."""
    entries = filter(None, (view.master for view in snapshot.sentinels))
    return [entry for entry in entries if "s_down" in entry.flags and snapshot.same(entry.address, master)]


def master_silent_ms(snapshot: Snapshot, master: Address, replica: NodeView) -> int | None:
    """Return for how long the master had not answered any Sentinel at the moment when ``replica`` was queried.

    Return ``None`` if no Sentinel has had an answer since it started: then nothing dates the master's last answer.
    """
    # The nodes are asked after the Sentinels: seconds later, if one of those has timed out.
    return min(
        (
            view.master.last_ok_ping_ms + replica.answered_ms - view.answered_ms
            for view in snapshot.sentinels
            if view.master and view.master.has_answered and snapshot.same(view.master.address, master)
        ),
        default=None,
    )


def cut_off_before_s(snapshot: Snapshot, master: Address, replica: NodeView) -> int:
    """Return for how many seconds a replica's link had already been closed when its master last answered Sentinel.

    Return 0 if the difference is too small to measure, or unknown.
    """
    silent_ms, closed_s = master_silent_ms(snapshot, master, replica), closed_link_s(replica)
    earlier_ms = 0 if silent_ms is None or closed_s is None else 1000 * closed_s - silent_ms
    return earlier_ms // 1000 if earlier_ms > DEAD_AFTER_MS else 0


def missed_s(snapshot: Snapshot, master: Address, replica: NodeView) -> int:
    """Return how many of the master's last seconds a replica may have missed; 0 if that is too little to measure.

    A link whose packets are dropped says ``up`` until ``repl-timeout``, so the last traffic counts. An idle link has
    none for up to one replication ping.
    """
    silent_ms = master_silent_ms(snapshot, master, replica)
    earlier_s = 0 if silent_ms is None else _without_traffic_s(replica, silent_ms) - silent_ms // 1000
    return max(cut_off_before_s(snapshot, master, replica), earlier_s if earlier_s > REPLICATION_PING_S else 0)


def closed_link_s(replica: NodeView) -> int | None:
    """Return for how long a replica's link has been closed; ``None`` if it is up, or if there has never been one."""
    own = replica.replication
    # A replica that never had a link reports -1, or the time since 1970.
    if own is None or own.link_up or not 0 <= own.link_down_s <= (replica.uptime_s or 0) + 1:
        return None
    return own.link_down_s


def _without_traffic_s(replica: NodeView, silent_ms: int) -> int:
    """Return for how long a replica has had no traffic from its master, or 0 if it does not show that.

    A closed link no longer reports its last traffic. But if it has outlasted the master, and the replica gets no answer
    from the master's host, it has presumably run into ``repl-timeout``.
    """
    closed_s = closed_link_s(replica)
    if closed_s is None:
        last_io = replica.info.get("master_last_io_seconds_ago", "")
        return int(last_io) if last_io.isdecimal() else 0
    gets_no_answer = replica.role is not None and replica.role.link == "connecting"
    if gets_no_answer and 1000 * closed_s + DEAD_AFTER_MS < silent_ms:
        timeout = replica.setting("repl-timeout")
        return closed_s + (int(timeout) if timeout.isdecimal() else DEFAULT_REPL_TIMEOUT_S)
    return 0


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
    return node is not None and node.error_kind in NO_ANSWER and not entries_seen_down(snapshot, node.address)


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
    earlier_s = min(cut_off_before_s(snapshot, master.address, node) for node in candidates)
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
