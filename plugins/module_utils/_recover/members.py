# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides which of the discovered nodes belong to the deployment that is being recovered.

An unrelated replication id does not make a node foreign: after a power cut every node may have one. Nodes that share a
replication history or a live link form a group, and a group is excluded only on evidence that it belongs to another
deployment.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import dataclass

from .._model.address import CLOSED_PORT, Address
from .._model.hold import is_held
from .._model.identity import ID_DIGITS, is_foreign
from .._model.snapshot import NodeView, Snapshot
from .._state.deployment_state import Situation, deployment_state
from .._state.markers import own_priority
from .._state.node_history import has_taken_writes, replication_of
from .._state.node_state import is_loading
from .history import Histories
from .settings import is_marked_for_overwrite


@dataclass(frozen=True)
class Stranger:
    """Why a node is not part of this deployment."""

    why: str
    has_unknown_sentinels: bool = False


@dataclass(frozen=True)
class Members:
    """The discovered nodes, classified by whether they belong to this deployment and whether they answer.

    Attributes:
        answering: The nodes of this deployment that answer.
        silent: Those that do not.
        strangers: The nodes that were removed or belong to another deployment, each with the reason.
        doubtful: Masters with an unrelated history beside a working master. They count as part of this deployment only
            if the user names them in the options.
    """

    answering: tuple[NodeView, ...]
    silent: tuple[NodeView, ...]
    strangers: dict[Address, Stranger]
    doubtful: tuple[Address, ...]


def master_address_of(node: NodeView) -> Address | None:
    """Return the address of a replica's master; ``None`` for a master, and for a node that does not answer."""
    return node.replication.master if node.replication else None


def is_linked(node: NodeView) -> bool:
    return node.replication is not None and node.replication.link_up


def follows_itself(snapshot: Snapshot, node: NodeView) -> bool:
    """Return whether a node is detached: a replica of its own address, or of a closed port.

    ``recover`` detaches a node so that it keeps its data, refuses writes and syncs from no master.
    """
    master = master_address_of(node)
    return master is not None and (snapshot.same(master, node.address) or master.port == CLOSED_PORT)


def follows(snapshot: Snapshot, node: NodeView, master: NodeView) -> bool:
    return snapshot.same(master_address_of(node), master.address)


def is_downstream_of(snapshot: Snapshot, master: NodeView, node: NodeView) -> bool:
    """Return whether ``node`` is a replica of the running ``master``, directly or through another replica."""
    is_chained = is_linked(node) and replication_of(node).replid == replication_of(master).replid
    return master.is_master and (follows(snapshot, node, master) or is_chained)


def is_loading_full_sync(node: NodeView) -> bool:
    """Return whether a replica is loading the RDB of a full sync. Its previous data can no longer be saved."""
    return node.info.get("async_loading") == "1" or (is_loading(node) and replication_of(node).sync_in_progress)


def has_fully_resynced(before: NodeView, now: NodeView) -> bool:
    """Return whether a replica has done a full sync between two polls.

    That gives it a new replication id, and clears ``master_replid2``.
    """
    own = replication_of(now)
    has_new_history = own.backlog_active and own.second_offset <= 0 and own.replid != replication_of(before).replid
    return now.run_id == before.run_id and not now.is_master and (is_loading_full_sync(now) or has_new_history)


def is_agreed_master(snapshot: Snapshot, node: NodeView) -> bool:
    """Return whether a node is a master that all reachable Sentinels report, with no failover in progress."""
    views = snapshot.monitoring_sentinels
    return bool(node.is_master and views) and all(
        snapshot.same(view.current, node.address) and view.master and not view.master.failover_in_progress
        for view in views
    )


def is_reported(snapshot: Snapshot, node: NodeView) -> bool:
    """Return whether at least one Sentinel reports this node as the master."""
    return any(snapshot.same(view.current, node.address) for view in snapshot.monitoring_sentinels)


def members_of(snapshot: Snapshot, named: Collection[Address]) -> Members:
    """Classify a snapshot's nodes as answering, unreachable or foreign.

    ``named`` are the addresses that the user gave.
    """
    given = {snapshot.identity(address) for address in named}
    listed = {node.address for node in snapshot.nodes if is_reported(snapshot, node) or snapshot.rows(node.address)}
    known = listed | {node.address for node in snapshot.nodes if snapshot.identity(node.address) in given}
    strangers: dict[Address, Stranger] = {}
    for group in replication_groups(snapshot, snapshot.nodes):
        if stranger := _why_foreign(snapshot, group, listed, known):
            strangers.update({node.address: stranger for node in group})
    for node in snapshot.nodes:
        is_detached = follows_itself(snapshot, node) and own_priority(node) == 0 and not is_held(node)
        if is_detached and node.address not in listed:
            strangers[node.address] = Stranger(
                "it seems to have been removed: it is a replica of itself with priority 0, and no reachable Sentinel"
                " lists it"
            )
    ours = [node for node in snapshot.nodes if node.address not in strangers]
    answering = tuple(node for node in ours if node.reachable)
    silent = tuple(
        node
        for node in ours
        if not node.reachable
        and (
            node.address in known or any(snapshot.same(master_address_of(member), node.address) for member in answering)
        )
    )
    return Members(answering, silent, strangers, _possibly_foreign_masters(snapshot, answering, given))


def _possibly_foreign_masters(
    snapshot: Snapshot, answering: Iterable[NodeView], given: Collection[Address]
) -> tuple[Address, ...]:
    master = snapshot.node(snapshot.master_address)
    if deployment_state(snapshot).situation != Situation.WORKING or master is None or master.was_never_followed:
        return ()
    unnamed = [member for member in answering if member.is_master and snapshot.identity(member.address) not in given]
    return tuple(
        member.address
        for member in unnamed
        if is_foreign(snapshot, member.address) and not is_marked_for_overwrite(member)
        if has_taken_writes(member) or not snapshot.rows(member.address)
    )


def replication_groups(
    snapshot: Snapshot, nodes: Collection[NodeView], by_replicaof: bool = False
) -> list[list[NodeView]]:
    """Group the nodes that share a replication history or a live replication link.

    With ``by_replicaof``, a link that is down also joins two nodes, and so does a common master.
    """
    histories = Histories(node for node in nodes if node.reachable)

    def belong_together(one: NodeView, other: NodeView) -> bool:
        pairs = ((one, other), (other, one))
        if any((by_replicaof or is_linked(node)) and follows(snapshot, node, master) for node, master in pairs):
            return True
        if by_replicaof and snapshot.same(master_address_of(one), master_address_of(other)):
            return True
        return one.reachable and other.reachable and histories.are_related(one, other)

    groups: list[list[NodeView]] = []
    for node in nodes:
        joined = [group for group in groups if any(belong_together(node, member) for member in group)]
        groups = [group for group in groups if group not in joined] + [
            [*(member for old in joined for member in old), node]
        ]
    return groups


def _why_foreign(
    snapshot: Snapshot, group: list[NodeView], listed: Collection[Address], known: Collection[Address]
) -> Stranger | None:
    if stranger := next(filter(None, (_why_monitored_elsewhere(snapshot, node) for node in group)), None):
        return stranger
    watched = [node.address for node in group if node.watchers and node.info.get("replica_announced") != "0"]
    if watched and not any(node.address in listed for node in group):
        return Stranger(f"Sentinels monitor {watched[0]}, but apparently under another name")
    if len(group) == 1 or any(is_reported(snapshot, node) for node in group):
        return None
    heads = [node.address for node in group if not node.reachable or replication_of(node).is_master]
    if heads and not any(address in known for address in heads):
        return Stranger(
            f"the master {heads[0]} is neither listed by a reachable Sentinel nor given in the option nodes"
        )
    return None


def _why_monitored_elsewhere(snapshot: Snapshot, node: NodeView) -> Stranger | None:
    for view in snapshot.reachable_sentinels:
        for entry in view.masters:
            is_there = snapshot.same(entry.address, node.address) or snapshot.same(
                entry.address, master_address_of(node)
            )
            if entry.name != snapshot.master_name and is_there:
                return Stranger(f"{entry.address} is monitored under the name {entry.name}")
    run_ids = {view.run_id for view in snapshot.reachable_sentinels}
    run_ids |= {peer.run_id for view in snapshot.sentinels for peer in view.peers}
    unknown = (node.watchers or {}).keys() - {run_id[:ID_DIGITS] for run_id in run_ids}
    # A Sentinel of Redis 6.0 does not tell its run id, and may have no peer that does.
    if len(unknown) > sum(not view.run_id and not snapshot.listed(view) for view in snapshot.reachable_sentinels):
        sentinels = "Sentinels that neither the option sentinels nor any reachable Sentinel lists"
        return Stranger(f"{node.address} is monitored by {sentinels}", has_unknown_sentinels=True)
    return None
