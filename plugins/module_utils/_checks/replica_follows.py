# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks whether every replica follows the new master, directly and without lag.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.address import Address
from .._model.condition import Condition
from .._model.finding import CRITICAL, Check, finding, ok
from .._model.hold import is_held
from .._state.node_remedies import node_remedy, when_repointed
from .._state.node_state import NodeState, node_state
from .context import CheckContext
from .spec import CheckSpec


@CheckSpec(
    "replica_follows",
    "Each replica is in sync, and follows the master directly.",
    after=230,
    statuses=(CRITICAL,),
    may_recover=True,
)
def check_replica_follows(context: CheckContext) -> list[Check]:
    snapshot = context.snapshot
    if snapshot.master_address is None:
        return []
    states = [
        node_state(snapshot, node.address, context.thresholds.max_lag_bytes, context.probes.later.get(node.address))
        for node in context.nodes
        if not snapshot.same(node.address, snapshot.master_address) and not is_held(node)
    ]
    return [
        ok(f"{state.address} {state.cause}")
        if state.in_sync
        else finding(CRITICAL, f"{state.address} {state.cause}", node_remedy(snapshot, state))
        for state in states
    ]


@CheckSpec(
    "no_chain",
    "No replica replicates from the old master, and none that Sentinel knows replicates from another replica. Other "
    "chains are assumed to be deliberate. Sentinel is left to repoint unreachable replicas.",
    after=240,
    statuses=(CRITICAL,),
    may_recover=True,
)
def check_no_chain(context: CheckContext) -> list[Check]:
    """Check that no replica replicates from another replica.

    A replica that Sentinel does not list may be part of a deliberate chain, and is ignored. It is still reported if it
    follows the old master, because then the switchover created the chain.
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
        return [ok("no replica that Sentinel lists was seen to follow another replica")]
    return [_chained(context, follower, node.address) for node, follower in chains]


def _chained(context: CheckContext, follower: Address, replica: Address) -> Check:
    snapshot, detail = context.snapshot, f"{follower} is chained behind the replica {replica}"
    if _is_listed(context, follower) and node_state(snapshot, follower).condition == Condition.UNREACHABLE:
        return ok(
            f"{detail} and cannot be reached from here; if Sentinel can reach it, Sentinel repoints it"
            f" {when_repointed(snapshot)}"
        )
    return finding(CRITICAL, detail, node_remedy(snapshot, NodeState(follower, Condition.FOLLOWS_ANOTHER, "")))


def _is_listed(context: CheckContext, address: Address) -> bool:
    return any(
        context.snapshot.same(row.address, address)
        for view in context.snapshot.monitoring_sentinels
        for row in view.replicas
    )
