# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether every replica follows the new master, directly and without lag.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.address import Address
from .._model.error_table import ERRORS
from .._model.replies import Replication
from .._model.snapshot import NodeView, lag_bytes
from .context import CheckContext
from .result import CRITICAL, Check, finding, ok
from .spec import CheckSpec

_SENTINEL_WILL = (
    "Sentinel makes it follow the master within failover-timeout. By hand, if no write that only it has is needed: REPLICAOF the master, "
    "then CONFIG REWRITE on it."
)


@CheckSpec(
    "replica_follows",
    "One for each replica: it follows the master directly, its link is up, and it keeps up.",
    after=230,
    statuses=(CRITICAL,),
    may_recover=True,
)
def check_replica_follows(context: CheckContext) -> list[Check]:
    master = context.master
    address = context.snapshot.master_address
    if address is None:
        return []
    checks = []
    for node in context.nodes:
        if context.snapshot.same(node.address, address):
            continue
        reason, remedy = _not_following(context, node, master)
        if reason:
            checks.append(finding(CRITICAL, f"{node.address} {reason}", remedy))
        else:
            lag = lag_bytes(context.snapshot, node.replication) if node.replication else None
            behind = "" if lag is None else f", {lag} bytes behind"
            checks.append(ok(f"{node.address} follows {address}, link up{behind}"))
    return checks


def _not_following(context: CheckContext, node: NodeView, master: NodeView | None) -> tuple[str, str]:
    """Why a node does not follow as it should, and what to do; two empty texts if it does."""
    replication = node.replication
    if replication is None:
        return "says nothing of its replication", "Look at it with INFO replication."
    if replication.is_master:
        return "says that it is a master", _SENTINEL_WILL
    if not context.snapshot.same(replication.master, context.snapshot.master_address):
        chained = any(
            context.snapshot.same(replication.master, other.address) for other in context.nodes if not other.is_master
        )
        kind = "is chained: it" if chained else "does not follow the master: it"
        return f"{kind} follows {replication.master}", _SENTINEL_WILL
    if node.info.get("loading", "0") != "0":
        return "is loading its data", ERRORS["target_loading"].remedy
    if replication.sync_in_progress:
        left = f", {replication.sync_left_bytes} bytes left" if replication.sync_left_bytes >= 0 else ""
        return f"is in the middle of a full synchronisation{left}", ERRORS["target_syncing"].remedy
    if not replication.link_up:
        since = f" for {replication.link_down_s} s" if replication.link_down_s >= 0 else ""
        return f"has no link to the master{since}", ERRORS["target_link_down"].remedy
    if master is None or master.replication is None:
        return "", ""
    return _out_of_step(context, node.address, replication, master.replication)


def _out_of_step(context: CheckContext, address: Address, replica: Replication, master: Replication) -> tuple[str, str]:
    if stale := replica.why_link_is_stale(master):
        return f"calls its link up, but {stale}", ERRORS["target_link_down"].remedy
    later = context.probes.later.get(address)
    if later is not None and later.applied_offset < master.offset and later.applied_offset <= replica.applied_offset:
        return (
            f"stands still at offset {later.applied_offset}, the master was at {master.offset}",
            "Look for a pause (CLIENT UNPAUSE) or a command that blocks it, and at its log.",
        )
    lag = lag_bytes(context.snapshot, replica)
    if lag is not None and lag > context.thresholds.max_lag_bytes:
        return (
            f"is {lag} bytes behind the master, {context.thresholds.max_lag_bytes} are allowed",
            "Wait until it has caught up, or raise max_lag_bytes.",
        )
    return "", ""


@CheckSpec(
    "no_chain",
    "No replica that Sentinel knows follows another, and none follows the old master. Any other chain counts as wanted.",
    after=240,
    statuses=(CRITICAL,),
    may_recover=True,
)
def check_no_chain(context: CheckContext) -> list[Check]:
    """A replica that Sentinel does not list may be part of a cascade that somebody wants, so it does not count. It counts behind the old master,
    because it was attached to the master directly.
    """
    chains = [
        (node, attached.address)
        for node in context.nodes
        if not node.is_master and node.replication is not None
        for attached in node.replication.attached
        if attached.address.port and not context.snapshot.same(attached.address, context.snapshot.master_address)
        if _is_listed(context, attached.address) or context.snapshot.same(node.address, context.old_master)
    ]
    if not chains:
        return [ok("every replica follows the master itself, not another replica")]
    return [
        finding(
            CRITICAL,
            f"{follower} is chained behind the replica {node.address}",
            _SENTINEL_WILL,
        )
        for node, follower in chains
    ]


def _is_listed(context: CheckContext, address: Address) -> bool:
    return any(
        context.snapshot.same(row.address, address)
        for view in context.snapshot.monitoring_sentinels
        for row in view.replicas
    )
