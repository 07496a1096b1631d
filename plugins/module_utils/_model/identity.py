# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Works out which addresses are the same server (by run id), and which servers belong together (by replication id).

Sentinel lists servers by address, under one name of the master. Its tables may lack a server, or list a wrong one. What
the servers say of themselves shows that: another replid, a hidden replica, a Sentinel that watches under another name.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from .address import CLOSED_PORT, Address
from .hold import is_held
from .replies import MasterEntry, Replication
from .snapshot import NodeView, SentinelView, Snapshot, once_per_snapshot

NO_REPLID = "0" * 40
"""``master_replid2`` of a server without an earlier replid."""

ID_DIGITS = 8
"""How many digits of its run id a Sentinel shows in the name of a connection."""


# ---- one server, several addresses
# ------------------------------------------------------------------------------------


def one_server_once(nodes: Iterable[NodeView]) -> tuple[tuple[NodeView, ...], dict[Address, Address]]:
    """Remove duplicates from nodes that answered at several addresses.

    Return the unique nodes, and a map from each duplicate address to that node's first address.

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
    """Find the servers that a Sentinel counts twice: it sees the same run id up at more than one address."""
    return [
        DuplicateAddresses(view.address, tuple(addresses))
        for view in snapshot.monitoring_sentinels
        for addresses in _addresses_by_run_id(view).values()
        if len(set(addresses)) > 1
    ]


def _addresses_by_run_id(view: SentinelView) -> dict[str, list[Address]]:
    rows: dict[str, list[Address]] = {}
    if view.master is not None and view.master.run_id:
        rows[view.master.run_id] = [view.master.address]
    for entry in view.replicas:
        if entry.run_id and not entry.down:
            rows.setdefault(entry.run_id, []).append(entry.address)
    return rows


def listed_addresses(snapshot: Snapshot, view: SentinelView, node: NodeView) -> set[Address]:
    """Return every address at which a Sentinel lists a node, as its master or as a replica.

    A Sentinel that has just changed its master knows no run ids yet, so the addresses count too.
    """
    aliases = (address for address in view.listed_nodes if snapshot.same(address, node.address))
    return {*aliases, *_addresses_by_run_id(view).get(node.run_id, ())}


# ---- one deployment, one replid --------------------------------------------------------------------------------------


@once_per_snapshot
def foreign_nodes(snapshot: Snapshot) -> tuple[NodeView, ...]:
    """Return the nodes that our Sentinels list, but that belong to another deployment.

    A node is ours if it replicates from one of our nodes, at whatever address, or shares our replication id. A previous
    replication id is enough for a master that came back or a replica that lost its link.

    An empty node with neither a master link nor replicas counts as ours: nothing shows where it belongs, and it has
    nothing to lose. So does a node whose replication ``recover`` has blocked.
    """
    ours, live, past = _members_and_replids(snapshot)
    return tuple(node for node in snapshot.nodes if _is_foreign(snapshot, node, ours, live, past))


def _members_and_replids(snapshot: Snapshot) -> tuple[set[Address], set[str], set[str]]:
    """Return the addresses of this deployment's nodes, their current replication ids, and their previous ones.

    The nodes are the masters that the Sentinels report, the nodes that have detached from them, and all their direct
    and chained replicas.
    """
    roots = {
        snapshot.identity(address) for view in snapshot.monitoring_sentinels for address in _reported_masters(view)
    }
    ours = roots | _detached_members(snapshot, roots)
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
    past = {replid for replication in members.values() for replid in (replication.replid, replication.replid2)}
    return ours, live, past - live - {NO_REPLID, ""}


def node_meant(snapshot: Snapshot, replica: Address, master: Address) -> Address:
    """Return the node that ``replica`` follows, given its ``replicaof`` address.

    ``CLOSED_PORT`` on the replica's own host stands for the replica itself.
    """
    is_own = master.port == CLOSED_PORT and snapshot.same(Address(master.host, replica.port), replica)
    return replica if is_own else master


def is_own_replica(snapshot: Snapshot, replica: Address, master: Address | None) -> bool:
    """Return whether a node with the ``replicaof`` address ``master`` was made a replica of itself."""
    return master is not None and snapshot.same(node_meant(snapshot, replica, master), replica)


def _detached_members(snapshot: Snapshot, roots: set[Address]) -> set[Address]:
    """Return the nodes that belong to this deployment although they no longer replicate from its master.

    These are replicas of themselves, and masters that continue the replication history of one of ``roots``, the masters
    that the Sentinels report. A master with replicas that our Sentinels do not list is left out: it has become another
    deployment.
    """
    links = {snapshot.identity(node.address): node.replication for node in snapshot.nodes if node.replication}
    family = [
        link
        for node, link in links.items()
        if node in roots or (link.master and snapshot.identity(link.master) in roots)
    ]
    history = {replid for link in family for replid in (link.replid, link.replid2)} - {NO_REPLID, ""}
    return {
        snapshot.identity(node.address)
        for node in snapshot.nodes
        if (replication := node.replication) is not None
        if is_own_replica(snapshot, node.address, replication.master)
        or (
            replication.is_master
            and replication.replid2 in history
            and all(snapshot.node(line.address) for line in replication.attached if line.address.port)
        )
    }


def _reported_masters(view: SentinelView) -> list[Address]:
    return [address for address in (view.current, view.master.address if view.master else None) if address is not None]


def _is_foreign(snapshot: Snapshot, node: NodeView, ours: set[Address], live: set[str], past: set[str]) -> bool:
    replication = node.replication
    if snapshot.identity(node.address) in ours or is_held(node):
        return False
    if replication is None:
        return _follows_foreign_master(snapshot, node, ours)
    if not live:
        return False
    if node.info.get("loading", "0") != "0" or replication.replid in live:
        return False
    follows = not replication.is_master and replication.link_up
    if replication.replid in past and (not follows or may_follow_our_node(snapshot, node)):
        return False
    return follows or holds_data(node) or bool(replication.attached)


def _follows_foreign_master(snapshot: Snapshot, node: NodeView, ours: set[Address]) -> bool:
    """Return whether a node that we cannot query replicates from a master of another deployment.

    Every Sentinel that lists the node must report that, and see the node up.

    ``ours`` has the resolved addresses of this deployment's nodes.
    """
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
    """Return whether a replica's master has a host name that does not resolve here, but could be one of our nodes.

    That is ruled out if the replica's link is up and all our nodes answer, because one of them would then list it.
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
    """Return whether there are several replicas, and all use the same master address, which may be a proxy's."""
    rows = [row for view in snapshot.sentinels for row in view.replicas]
    return len({row.address for row in rows}) > 1 and len({row.master for row in rows}) == 1


def holds_data(node: NodeView) -> bool:
    """Return whether a node says that it has keys."""
    return any(re.fullmatch(r"db\d+", name) for name in node.info)


def is_foreign(snapshot: Snapshot, address: Address) -> bool:
    """Return whether the node at an address belongs to another deployment."""
    return snapshot.identity(address) in _foreign_identities(snapshot)


@once_per_snapshot
def _foreign_identities(snapshot: Snapshot) -> frozenset[Address]:
    return frozenset(snapshot.identity(node.address) for node in foreign_nodes(snapshot))


@once_per_snapshot
def own_nodes(snapshot: Snapshot) -> tuple[NodeView, ...]:
    """Return the nodes that belong to this deployment. The collection must not change any others."""
    foreign = {node.address for node in foreign_nodes(snapshot)}
    return tuple(node for node in snapshot.nodes if node.address not in foreign)


def written_apart(master: Replication | None, other: Replication) -> int | None:
    """Return how many bytes a former master, ``other``, has written since its replica ``master`` was promoted.

    These are the split-brain writes that ``master`` lacks. Return ``None`` if the offsets cannot be compared.
    """
    if master is None or other.replid != master.replid2 or master.second_offset < 0:
        return None
    return max(0, other.offset - (master.second_offset - 1))


def has_copied(old_master: Replication, backlog_first_offset: int = 1) -> bool:
    """Return whether a demoted master has done a full resync, so that its offset no longer shows its own last write.

    A full resync clears the node's previous replication id and restarts its backlog. Without one, the start of the
    backlog only advances when the backlog is full.

    Args:
        old_master: The node's current ``INFO replication``.
        backlog_first_offset: Where its backlog began before. If that is not known, a backlog that was enlarged lately
            is mistaken for a full resync.
    """
    begins_later = old_master.backlog_first_offset > backlog_first_offset
    # If the replica was promoted after the copy, there is an earlier replid again. The backlog holds nothing of it.
    has_forgotten = old_master.replid2 == NO_REPLID or old_master.backlog_first_offset >= old_master.second_offset
    return has_forgotten and begins_later and old_master.backlog_bytes < old_master.backlog_size


# ---- replicas that Sentinel does not show
# -----------------------------------------------------------------------------


@once_per_snapshot
def unlisted_replicas(snapshot: Snapshot) -> tuple[NodeView, ...]:
    """Return the replicas that are attached to the master and that no Sentinel lists.

    They are new, or have ``replica-announced no``. Sentinel hides the latter from ``SENTINEL REPLICAS``, but may
    still promote them.
    """
    master = snapshot.node(snapshot.master_address)
    if master is None or master.replication is None:
        return ()
    rows = [entry for view in snapshot.monitoring_sentinels for entry in view.replicas]
    listed = {snapshot.identity(entry.address) for entry in rows}
    ids = {entry.run_id for entry in rows if entry.run_id}
    # A program that only reads the stream of changes attaches with port 0.
    shown = {snapshot.identity(line.address) for line in master.replication.attached if line.address.port}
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
    """Return whether a host is given by its name, not by an IP address."""
    return ":" not in address.host and not re.fullmatch(r"[\d.]+", address.host)


def is_unresolved(snapshot: Snapshot, address: Address | None) -> bool:
    """Return whether an address has a host name that this host cannot resolve, and that was matched to no node."""
    return address is not None and is_name(snapshot.identity(address)) and snapshot.node(address) is None


def _follows(snapshot: Snapshot, node: NodeView, master: Address) -> bool:
    """Return whether a node has a working replication link to the master.

    If the node gives its master by host name, that is assumed to be the master's, since it may not resolve here.
    """
    replication = node.replication
    if replication is None or replication.is_master or not replication.link_up or replication.master is None:
        return False
    return snapshot.same(replication.master, master) or is_name(replication.master)


def known_replicas(snapshot: Snapshot, without: Sequence[Address]) -> tuple[Address, ...]:
    """Return the addresses of this deployment's replicas, whether a Sentinel lists them or only the master does.

    Leave out the replicas in ``without``, and those whose replication the module ``recover`` has blocked to protect
    their data.
    """
    known: dict[Address, Address] = {}
    for view in snapshot.monitoring_sentinels:
        for entry in view.replicas:
            known.setdefault(snapshot.identity(entry.address), snapshot.address_to_send(entry.address))
    for node in unlisted_replicas(snapshot):
        if node.reachable:
            known.setdefault(snapshot.identity(node.address), node.address)
    apart = (*foreign_nodes(snapshot), *filter(is_held, snapshot.nodes))
    left_out = {snapshot.identity(address) for address in (*without, *(node.address for node in apart))}
    return tuple(sorted(address for identity, address in known.items() if identity not in left_out))


# ---- other names, and unknown Sentinels
# -------------------------------------------------------------------------------


@dataclass(frozen=True, order=True)
class OtherName:
    """A record that a Sentinel also monitors one of this deployment's nodes under a different master name.

    Attributes:
        name: The other name; empty if it could not be read. The requested name stands here if no other Sentinel knows
            this one.
        sentinel: The address of the Sentinel, or the beginning of its run id.
        server: The address of the server.
    """

    name: str
    sentinel: str
    server: Address


def other_names(snapshot: Snapshot) -> list[OtherName]:
    """Return the other master names under which Sentinels monitor this deployment's nodes.

    They come from ``SENTINEL MASTERS``, and from the hello messages that were received on the nodes.
    """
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
    """Return this deployment's nodes, indexed both by run id and by resolved address."""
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
    """Return the run id prefixes (the first eight digits) of all Sentinels that were queried or that a peer lists."""
    ids = {view.run_id for view in snapshot.sentinels} | {
        entry.run_id for view in snapshot.sentinels for entry in view.peers
    }
    return {run_id[:ID_DIGITS] for run_id in ids if run_id}


def unexplained_watchers(snapshot: Snapshot) -> dict[Address, set[str]]:
    """Find Sentinels that are subscribed to our nodes, but are unknown or have more subscriptions than expected.

    Either suggests that the node is also monitored under another master name, or by another group of Sentinels.

    Returns:
        The run id prefixes of these Sentinels, by the address of the node.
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
    """Return how many pub/sub connections each Sentinel should have to a node, by the Sentinel's run id prefix.

    A Sentinel has one for each address at which it lists the node, and one for each additional master name. The key is
    an empty string for a Sentinel whose run id is unknown.
    """
    return {beginning: names + max(1, rows[node.run_id]) for beginning, names, rows in _monitoring_summary(snapshot)}


@once_per_snapshot
def _monitoring_summary(snapshot: Snapshot) -> list[tuple[str, int, Counter[str]]]:
    """Summarize how each reachable Sentinel monitors this deployment's nodes.

    Each tuple has the Sentinel's run id prefix, the number of other master names that it uses for these nodes, and how
    often it lists each node's run id.
    """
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
    """Return a Sentinel's run id as reported by itself or by a peer, or an empty string if neither reports it."""
    if view.run_id:
        return view.run_id
    rows = (entry for other in snapshot.sentinels for entry in other.peers)
    return next((entry.run_id for entry in rows if snapshot.same(entry.address, view.address)), "")


def equal_ids(snapshot: Snapshot) -> dict[str, tuple[Address, ...]]:
    """Map each run id that several Sentinels share to their addresses. The cause is a copied ``sentinel.conf``."""
    asked: dict[str, set[Address]] = {}
    heard: dict[str, set[Address]] = {}
    for view in snapshot.reachable_sentinels:
        if view.run_id:
            asked.setdefault(view.run_id, set()).add(snapshot.identity(view.address))
    for said in snapshot.hellos.values():
        for hello in said:
            heard.setdefault(hello.run_id, set()).add(snapshot.identity(hello.sentinel))
    # A Sentinel may be asked at another address than the one that it announces, so the two kinds of addresses are not
    # mixed.
    found = [*asked.items(), *heard.items()]
    return {run_id: tuple(sorted(addresses)) for run_id, addresses in found if len(addresses) > 1}
