# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds out who is who in a snapshot. A run id identifies a server, and a replid identifies a deployment.

Sentinel lists servers by address, under one name of the master. Its tables may lack a server, or list a wrong one. What the servers say of
themselves shows that: another replid, a hidden replica, a Sentinel that watches under another name.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from .address import Address
from .hold import is_held
from .replies import MasterEntry, Replication
from .snapshot import NodeView, SentinelView, Snapshot, once_per_snapshot

NO_REPLID = "0" * 40
"""``master_replid2`` of a server without an earlier replid."""

ID_DIGITS = 8
"""How many digits of its run id a Sentinel shows in the name of a connection."""


# ---- one server, several addresses ------------------------------------------------------------------------------------


def one_server_once(nodes: Iterable[NodeView]) -> tuple[tuple[NodeView, ...], dict[Address, Address]]:
    """Return each server once, and for each second address at which a server answered, its first address.

    Nodes with the same run id are one server. A server makes up a new run id at each start.
    """
    first: dict[str, NodeView] = {}
    duplicate_addresses: dict[Address, Address] = {}
    for node in nodes:
        known = first.setdefault(node.run_id or str(node.address), node)
        if known is not node:
            duplicate_addresses[node.address] = known.address
    return tuple(first.values()), duplicate_addresses


@dataclass(frozen=True)
class DuplicateAddresses:
    """One server that a Sentinel lists at several addresses."""

    sentinel: Address
    addresses: tuple[Address, ...]


def duplicate_addresses(snapshot: Snapshot) -> list[DuplicateAddresses]:
    """Servers that a Sentinel takes for several. It has several rows with the same run id, and sees more than one of them up."""
    found = []
    for view in snapshot.monitoring_sentinels:
        rows: dict[str, list[Address]] = {}
        if view.master is not None and view.master.run_id:
            rows[view.master.run_id] = [view.master.address]
        for entry in view.replicas:
            if entry.run_id and not entry.down:
                rows.setdefault(entry.run_id, []).append(entry.address)
        found += [
            DuplicateAddresses(view.address, tuple(addresses)) for addresses in rows.values() if len(set(addresses)) > 1
        ]
    return found


# ---- one deployment, one replid --------------------------------------------------------------------------------------


@once_per_snapshot
def foreign_nodes(snapshot: Snapshot) -> tuple[NodeView, ...]:
    """Nodes that our Sentinels list, but that belong to another deployment.

    A node belongs to this deployment if it follows another node of it, at whatever address, or shares its replid. That may be an
    earlier part of the replid, if the node is a master that came back or a replica that lost its link. An empty node that has neither a link to
    a master nor replicas counts as ours: nothing shows where it belongs, and it has nothing to lose. So does one that ``recover`` holds.
    """
    ours, live, past = _known_by_following(snapshot)
    return tuple(node for node in snapshot.nodes if _is_foreign(snapshot, node, ours, live, past))


def _known_by_following(snapshot: Snapshot) -> tuple[set[Address], set[str], set[str]]:
    """Return the masters that the Sentinels report with all direct and indirect followers, their present replids, and the earlier ones."""
    roots = {snapshot.identity(address) for view in snapshot.monitoring_sentinels for address in _named(view)}
    ours = roots | _split_off(snapshot, roots)
    followers = {
        snapshot.identity(node.address): snapshot.identity(node.replication.master)
        for node in snapshot.nodes
        if node.replication is not None and node.replication.master is not None
    }
    while more := {node for node, leader in followers.items() if leader in ours and node not in ours}:
        ours |= more
    members = {
        snapshot.identity(node.address): node.replication
        for node in snapshot.nodes
        if node.replication is not None and snapshot.identity(node.address) in ours
    }
    # Right after a failover some followers still have the old replid.
    named = {identity for identity in members if identity in roots} or members.keys()
    live = {members[identity].replid for identity in named}
    past = {replid for it in members.values() for replid in (it.replid, it.replid2)}
    return ours, live, past - live - {NO_REPLID, ""}


def _split_off(snapshot: Snapshot, roots: set[Address]) -> set[Address]:
    """Listed nodes that have stopped following: those that follow themselves, and masters that go on from the history of a reported master.

    A master with replicas that no Sentinel of ours lists was split off to be another deployment.
    """
    links = {snapshot.identity(node.address): node.replication for node in snapshot.nodes if node.replication}
    family = [
        it for node, it in links.items() if node in roots or (it.master and snapshot.identity(it.master) in roots)
    ]
    history = {replid for it in family for replid in (it.replid, it.replid2)} - {NO_REPLID, ""}
    return {
        node
        for node, it in links.items()
        if snapshot.same(it.master, node)
        or (
            it.is_master
            and it.replid2 in history
            and all(snapshot.node(one.address) for one in it.attached if one.address.port)
        )
    }


def _named(view: SentinelView) -> list[Address]:
    return [address for address in (view.current, view.master.address if view.master else None) if address is not None]


def _is_foreign(snapshot: Snapshot, node: NodeView, ours: set[Address], live: set[str], past: set[str]) -> bool:
    replication = node.replication
    if snapshot.identity(node.address) in ours or is_held(node):
        return False
    if replication is None:
        return _follows_a_stranger(snapshot, node, ours)
    if not live:
        return False
    if node.info.get("loading", "0") != "0" or replication.replid in live:
        return False
    follows = not replication.is_master and replication.link_up
    if replication.replid in past and (not follows or may_follow_our_node(snapshot, node)):
        return False
    return follows or holds_data(node) or bool(replication.attached)


def _follows_a_stranger(snapshot: Snapshot, node: NodeView, ours: set[Address]) -> bool:
    """Whether a node that cannot be asked follows a master of another deployment. Every Sentinel that lists the node must say so, and see it up."""
    rows = [entry for _view, entry in snapshot.rows(node.address)]
    if any(is_unresolved(snapshot, row.master) for row in rows) and _count_unreachable(snapshot) > 1:
        # The name may belong to one of our nodes that cannot be queried either.
        return False
    if _replicas_share_one_master(snapshot):
        return False
    return bool(rows) and all(
        row.is_linked and row.master.port and snapshot.identity(row.master) not in ours for row in rows
    )


def may_follow_our_node(snapshot: Snapshot, node: NodeView) -> bool:
    """Whether a replica follows a name that does not resolve here, and nothing rules out that it is one of our nodes.

    If its link is up and all our nodes answer, the one that it follows would list it.
    """
    link = node.replication
    if link is None or not is_unresolved(snapshot, link.master):
        return False
    return not link.link_up or _count_unreachable(snapshot) > 0


@once_per_snapshot
def _count_unreachable(snapshot: Snapshot) -> int:
    return sum(not node.reachable for node in snapshot.nodes)


@once_per_snapshot
def _replicas_share_one_master(snapshot: Snapshot) -> bool:
    """Whether there are several replicas, and all follow one address. It may be a proxy in front of the master."""
    rows = [row for view in snapshot.sentinels for row in view.replicas]
    return len({row.address for row in rows}) > 1 and len({row.master for row in rows}) == 1


def holds_data(node: NodeView) -> bool:
    """Whether a node says that it has keys."""
    return any(re.fullmatch(r"db\d+", name) for name in node.info)


def is_foreign(snapshot: Snapshot, address: Address) -> bool:
    """Whether the node at an address belongs to another deployment."""
    return snapshot.identity(address) in _foreign_identities(snapshot)


@once_per_snapshot
def _foreign_identities(snapshot: Snapshot) -> frozenset[Address]:
    return frozenset(snapshot.identity(node.address) for node in foreign_nodes(snapshot))


@once_per_snapshot
def own_nodes(snapshot: Snapshot) -> tuple[NodeView, ...]:
    """The nodes of this deployment: those that may be told anything."""
    foreign = {node.address for node in foreign_nodes(snapshot)}
    return tuple(node for node in snapshot.nodes if node.address not in foreign)


def written_apart(master: Replication | None, other: Replication) -> int | None:
    """How many bytes ``other``, a second master, has written since ``master`` took over its replid; ``None`` if that is not known."""
    if master is None or other.replid != master.replid2 or master.second_offset < 0:
        return None
    return max(0, other.offset - (master.second_offset - 1))


def has_copied(old_master: Replication, backlog_first_offset: int = 1) -> bool:
    """Whether a demoted master has had a full synchronization. Then its offset no longer shows where it had ended.

    A full synchronization makes a node forget its earlier replid, and begins its backlog anew. Otherwise the beginning moves only in a full backlog.

    Args:
        old_master: What it says now.
        backlog_first_offset: Where its backlog began before. If that is not known, a backlog that was enlarged lately looks like a copy, too.
    """
    begins_later = old_master.backlog_first_offset > backlog_first_offset
    # If the replica was promoted after the copy, there is an earlier replid again. The backlog holds nothing of it.
    has_forgotten = old_master.replid2 == NO_REPLID or old_master.backlog_first_offset >= old_master.second_offset
    return has_forgotten and begins_later and old_master.backlog_bytes < old_master.backlog_size


# ---- replicas that Sentinel does not show -----------------------------------------------------------------------------


@once_per_snapshot
def unlisted_replicas(snapshot: Snapshot) -> tuple[NodeView, ...]:
    """Replicas that are attached to the master and that no Sentinel lists. They are new, or have ``replica-announced no``.

    Sentinel knows replicas with ``replica-announced no``, and may promote them.
    """
    master = snapshot.node(snapshot.master_address)
    if master is None or master.replication is None:
        return ()
    rows = [entry for view in snapshot.monitoring_sentinels for entry in view.replicas]
    listed = {snapshot.identity(entry.address) for entry in rows}
    ids = {entry.run_id for entry in rows if entry.run_id}
    # A program that only reads the stream of changes attaches with port 0.
    shown = {snapshot.identity(it.address) for it in master.replication.attached if it.address.port}
    only_shown, only_listed = shown - listed, listed - shown
    found = tuple(
        node for node in snapshot.nodes if snapshot.identity(node.address) in only_shown and node.run_id not in ids
    )
    names = [node for node in found if not node.reachable and is_name(node.address)]
    followers = [node for node in snapshot.nodes if snapshot.identity(node.address) in only_listed]
    if len(names) > sum(_follows(snapshot, node, master.address) for node in followers):
        return found
    # The master shows some replicas by names that cannot be resolved here. Sentinel lists the same replicas by address.
    return tuple(node for node in found if node not in names)


def is_name(address: Address) -> bool:
    """Whether a host is given by its name, not by an IP address."""
    return ":" not in address.host and not re.fullmatch(r"[\d.]+", address.host)


def is_unresolved(snapshot: Snapshot, address: Address | None) -> bool:
    """Whether an address has a host name that this host cannot resolve, and that was matched to no node."""
    return address is not None and is_name(snapshot.identity(address)) and snapshot.node(address) is None


def _follows(snapshot: Snapshot, node: NodeView, master: Address) -> bool:
    """Whether a node is attached to the master. A host name that the node follows is taken for the master's: it may not resolve here."""
    replication = node.replication
    if replication is None or replication.is_master or not replication.link_up or replication.master is None:
        return False
    return snapshot.same(replication.master, master) or is_name(replication.master)


def known_replicas(snapshot: Snapshot, without: Sequence[Address]) -> tuple[Address, ...]:
    """Every replica of this deployment that a Sentinel lists or that only the master shows, except ``without`` and those that are held."""
    known: dict[Address, Address] = {}
    for view in snapshot.monitoring_sentinels:
        for entry in view.replicas:
            known.setdefault(snapshot.identity(entry.address), entry.address)
    for node in unlisted_replicas(snapshot):
        if node.reachable:
            known.setdefault(snapshot.identity(node.address), node.address)
    apart = (*foreign_nodes(snapshot), *filter(is_held, snapshot.nodes))
    left_out = {snapshot.identity(address) for address in (*without, *(node.address for node in apart))}
    return tuple(sorted(address for identity, address in known.items() if identity not in left_out))


# ---- other names, and unknown Sentinels -------------------------------------------------------------------------------


@dataclass(frozen=True, order=True)
class OtherName:
    """A name other than the requested one, under which a Sentinel watches a server of this deployment.

    Attributes:
        name: The other name; empty if it could not be read. The requested name stands here if no other Sentinel knows this one.
        sentinel: The address of the Sentinel, or the beginning of its run id.
        server: The address of the server.
    """

    name: str
    sentinel: str
    server: Address


def other_names(snapshot: Snapshot) -> list[OtherName]:
    """Every other name of a server of this deployment, from the tables of the Sentinels and from the hellos on the nodes."""
    found = {
        OtherName(entry.name, str(view.address), server.address)
        for view in snapshot.reachable_sentinels
        for entry in view.masters
        if entry.name != snapshot.master_name and (server := _server_of(snapshot, entry)) is not None
    }
    return sorted(found | _hellos_on_nodes(snapshot))


def _server_of(snapshot: Snapshot, entry: MasterEntry) -> NodeView | None:
    servers = _own_servers(snapshot)
    return servers.get(entry.run_id) or servers.get(snapshot.identity(entry.address))


@once_per_snapshot
def _own_servers(snapshot: Snapshot) -> dict[Address | str, NodeView]:
    """The nodes of this deployment, by their run ids and by their identities."""
    nodes = reversed(own_nodes(snapshot))
    return {key: node for node in nodes for key in (node.run_id, snapshot.identity(node.address)) if key}


def _hellos_on_nodes(snapshot: Snapshot) -> set[OtherName]:
    known = _known_ids(snapshot)
    found = set()
    for address, strangers in unexplained_watchers(snapshot).items():
        said = snapshot.hellos.get(address)
        if said is None:
            found |= {OtherName("", f"{beginning}...", address) for beginning in strangers}
            continue
        for hello in said:
            unknown = hello.run_id[:ID_DIGITS] not in known and not _is_asked(snapshot, hello.sentinel)
            if hello.master_name != snapshot.master_name or unknown:
                found.add(OtherName(hello.master_name, str(hello.sentinel), address))
    return found


def _is_asked(snapshot: Snapshot, address: Address) -> bool:
    return any(snapshot.same(view.address, address) for view in snapshot.sentinels)


def _known_ids(snapshot: Snapshot) -> set[str]:
    """The beginnings of the run ids of all Sentinels that we know."""
    ids = {view.run_id for view in snapshot.sentinels} | {
        entry.run_id for view in snapshot.sentinels for entry in view.peers
    }
    return {run_id[:ID_DIGITS] for run_id in ids if run_id}


def unexplained_watchers(snapshot: Snapshot) -> dict[Address, set[str]]:
    """Sentinels that watch a node of this deployment and are unknown, or watch it under more names than they tell.

    Returns:
        For each such node: the beginnings of the run ids of these Sentinels.
    """
    known = _known_ids(snapshot)
    # A Sentinel of Redis 6.0 does not tell its run id. If it is the only Sentinel, no other one tells it either.
    nameless = sum(_id_of(snapshot, view) == "" for view in snapshot.sentinels)
    found = {}
    for node in own_nodes(snapshot):
        watchers = node.watchers or {}
        expected = _subscriptions(snapshot, node)
        strange = {
            beginning
            for beginning, count in watchers.items()
            if beginning in known and count > expected.get(beginning, 1)
        }
        unknown = watchers.keys() - known
        if len(unknown) > nameless or any(watchers[beginning] > expected.get("", 1) for beginning in unknown):
            strange |= unknown
        if strange:
            found[node.address] = strange
    return found


def _subscriptions(snapshot: Snapshot, node: NodeView) -> dict[str, int]:
    """How many subscriptions each Sentinel should have on a node: one for each other name, and one for each address at which it lists the node.

    The keys are the beginnings of their run ids. The key of a Sentinel without a known run id is empty.
    """
    return {beginning: names + max(1, rows[node.run_id]) for beginning, names, rows in _watching(snapshot)}


@once_per_snapshot
def _watching(snapshot: Snapshot) -> list[tuple[str, int, Counter[str]]]:
    """For each Sentinel: the beginning of its run id, how many other names it has for these servers, and how often it lists each run id."""
    found = []
    for view in snapshot.reachable_sentinels:
        names = {
            entry.name
            for entry in view.masters
            if entry.name != snapshot.master_name and _server_of(snapshot, entry) is not None
        }
        rows = Counter(row.run_id for row in (view.master, *view.replicas) if row is not None)
        found.append((_id_of(snapshot, view)[:ID_DIGITS], len(names), rows))
    return found


def _id_of(snapshot: Snapshot, view: SentinelView) -> str:
    """The run id of a Sentinel, as it tells it itself or as another Sentinel lists it; empty if neither does."""
    if view.run_id:
        return view.run_id
    rows = (entry for other in snapshot.sentinels for entry in other.peers)
    return next((entry.run_id for entry in rows if snapshot.same(entry.address, view.address)), "")


def equal_ids(snapshot: Snapshot) -> dict[str, tuple[Address, ...]]:
    """Run ids that several Sentinels share because a configuration file was copied, each with the addresses of these Sentinels."""
    asked: dict[str, set[Address]] = {}
    heard: dict[str, set[Address]] = {}
    for view in snapshot.reachable_sentinels:
        if view.run_id:
            asked.setdefault(view.run_id, set()).add(snapshot.identity(view.address))
    for said in snapshot.hellos.values():
        for hello in said:
            heard.setdefault(hello.run_id, set()).add(snapshot.identity(hello.sentinel))
    # A Sentinel may be asked at another address than the one that it announces, so the two kinds of addresses are not mixed.
    found = [*asked.items(), *heard.items()]
    return {run_id: tuple(sorted(addresses)) for run_id, addresses in found if len(addresses) > 1}
