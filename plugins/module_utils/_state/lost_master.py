# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Measures which writes of a lost master its replicas have missed, and says when ``failover`` must not replace it.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence

from .._model.address import Address
from .._model.errors import ErrorKind
from .._model.identity import own_nodes
from .._model.info_cache import INFO_PERIOD_MS
from .._model.replies import MasterEntry
from .._model.request import Request
from .._model.snapshot import NodeView, Snapshot
from .._model.wording import joined, with_verb
from .eligibility import assess_replicas
from .node_history import replication_of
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

    Return 0 if the difference is too small to measure, or unknown. Time in which the master only loaded counts too:
    its restart has erased the offset that Sentinel remembered, so the replica may have been lagging.
    """
    silent_ms, closed_s = master_silent_ms(snapshot, master, replica), closed_link_s(replica)
    earlier_ms = 0 if silent_ms is None or closed_s is None else 1000 * closed_s - silent_ms
    return earlier_ms // 1000 if earlier_ms > DEAD_AFTER_MS else 0


def missed_s(snapshot: Snapshot, master: Address, replica: NodeView) -> int:
    """Return how many of the master's last seconds a replica may have missed; 0 if that is too little to measure.

    A link whose packets are dropped says ``up`` until ``repl-timeout``, so the last traffic counts. An idle link has
    none for up to one replication ping.
    """
    if closed_link_s(replica) is not None:
        return cut_off_before_s(snapshot, master, replica) or presumed_gap_s(snapshot, master, replica)
    silent_ms, last_io = master_silent_ms(snapshot, master, replica), replica.info.get("master_last_io_seconds_ago", "")
    return _gap_s(int(last_io), silent_ms) if silent_ms is not None and last_io.isdecimal() else 0


def presumed_gap_s(snapshot: Snapshot, master: Address, replica: NodeView) -> int:
    """Guess how many seconds a replica has missed whose link closed only after the master's last answer.

    If it gets no answer from the master's host, the link may have run into ``repl-timeout``. But a master that saves
    before its host goes off looks the same, so this guess is made only without a recent offset of the master.
    """
    silent_ms, closed_s = master_silent_ms(snapshot, master, replica), closed_link_s(replica)
    if silent_ms is None or closed_s is None or 1000 * closed_s + DEAD_AFTER_MS >= silent_ms:
        return 0
    recent_ms = replica.answered_ms - silent_ms - INFO_PERIOD_MS - DEAD_AFTER_MS
    recent = (info for info in snapshot.cached_infos(master) if info.taken_ms >= recent_ms)
    is_measured = any(info.position.replid == replication_of(replica).replid for info in recent)
    if is_measured or replica.role is None or replica.role.link != "connecting":
        return 0
    timeout = replica.setting("repl-timeout")
    return _gap_s(closed_s + (int(timeout) if timeout.isdecimal() else DEFAULT_REPL_TIMEOUT_S), silent_ms)


def _gap_s(without_traffic_s: int, silent_ms: int) -> int:
    earlier_s = without_traffic_s - silent_ms // 1000
    return earlier_s if earlier_s > REPLICATION_PING_S else 0


def missing_bytes(snapshot: Snapshot, master: Address, node: NodeView) -> int:
    """Return how far a node is below the offset at which Sentinel last saw the master; 0 if it is not, or is unrelated.

    For a node that has been promoted since, the offset of that promotion counts.
    """
    own = replication_of(node)
    reached = {own.replid2: own.began_at_offset, own.replid: own.offset}
    positions = (info.position for info in snapshot.cached_infos(master))
    return max(
        [0, *(position.offset - reached[position.replid] for position in positions if position.replid in reached)]
    )


def why_behind(snapshot: Snapshot, master: Address, nodes: Sequence[NodeView]) -> str:
    """Say how much even the best of ``nodes`` lacks of the master. Return an empty string unless all are behind."""
    least = min(missing_bytes(snapshot, master, node) for node in nodes)
    who = with_verb([node.address for node in nodes], "is", "are")
    return f"{who} at least {least:,} bytes behind the master" if least else ""


def had_append_only_file(snapshot: Snapshot, master: Address) -> bool | None:
    """Return whether Sentinel last saw an unreachable master with a complete append-only file; ``None`` if unknown."""
    return next((info.has_aof for info in snapshot.cached_infos(master)), None)


def closed_link_s(replica: NodeView) -> int | None:
    """Return for how long a replica's link has been closed; ``None`` if it is up, or if there has never been one."""
    own = replica.replication
    # A replica that never had a link reports -1, or the time since 1970.
    if own is None or own.link_up or not 0 <= own.link_down_s <= (replica.uptime_s or 0) + 1:
        return None
    return own.link_down_s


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
    today's writes. Return an empty string if nothing shows such a risk.
    """
    master = snapshot.node(snapshot.master_address)
    if master is None or (master.reachable and not is_loading(master)):
        return ""
    if master.config.get("appendonly") == "yes":
        return f"{master.address} is loading with appendonly yes, and may have writes that no replica has"
    candidates = _promotion_candidates(snapshot, request)
    if not candidates:
        return ""
    addresses = [node.address for node in candidates]
    others = [node.address for node in own_nodes(snapshot) if node not in candidates]
    if all(map(is_unlinked_since_start, candidates)):
        who = with_verb(addresses, "has", "have")
        return f"{who} had no link to the master since starting, so newer data may be on {joined(others)}"
    if master.reachable or snapshot.master_is_down:
        return ""
    if earlier_s := min(cut_off_before_s(snapshot, master.address, node) for node in candidates):
        who = with_verb(addresses, "lost its", "lost their")
        return f"{who} link {earlier_s} s before the master stopped answering, and the master may only be restarting"
    return why_behind(snapshot, master.address, candidates)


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
