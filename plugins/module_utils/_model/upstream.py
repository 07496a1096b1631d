# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Works out which node each replica replicates from, using what the servers report rather than this host's DNS.

A replica shows its master as it was configured: ``replicaof redis-master 6379``. Such a name often resolves only
inside a container network, or leads to a service address that no Sentinel lists.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from dataclasses import replace

from .address import CLOSED_PORT, Address
from .identity import NO_REPLID, holds_data, is_name, is_unresolved
from .replies import AttachedReplica, ReplicaEntry
from .snapshot import NodeView, Snapshot, once_per_snapshot


def with_upstreams(snapshot: Snapshot) -> Snapshot:
    """Return the snapshot with each replica's ``replicaof`` address matched to a known node, where possible."""
    for find in (_find_by_listing, _find_by_announced_names, _find_by_sentinels):
        if upstreams := find(snapshot):
            snapshot = _apply(snapshot, upstreams)
    return snapshot


def _configured_master(snapshot: Snapshot, node: NodeView) -> Address | None:
    """Return the address that a node replicates from. The Sentinels answer for a node that cannot be queried."""
    if node.replication is not None:
        return node.replication.master
    return next((row.master for _view, row in snapshot.rows(node.address) if row.master.port and not row.down), None)


@once_per_snapshot
def _unlisted_masters(snapshot: Snapshot) -> list[tuple[NodeView, Address]]:
    """Return (replica, its ``replicaof`` address) wherever that is not the address of a node in the snapshot.

    For example, the replica uses a host name, while Sentinel lists the master by IP address.
    """
    listed = {node.address for node in snapshot.nodes}
    links = ((node, _configured_master(snapshot, node)) for node in snapshot.nodes)
    return [(node, master) for node, master in links if master and master.port > CLOSED_PORT and master not in listed]


def _unmatched(snapshot: Snapshot) -> list[tuple[NodeView, Address]]:
    return [(node, master) for node, master in _unlisted_masters(snapshot) if snapshot.node(master) is None]


@once_per_snapshot
def _replica_lines(snapshot: Snapshot) -> dict[Address, list[tuple[NodeView, AttachedReplica]]]:
    """Map each replica's resolved address to the (node, ``slaveN:`` line) pairs in which a node's INFO lists it."""
    lines: dict[Address, list[tuple[NodeView, AttachedReplica]]] = {}
    for node in snapshot.nodes:
        for line in node.replication.attached if node.replication else ():
            lines.setdefault(snapshot.identity(line.address), []).append((node, line))
    return lines


def _may_feed(upstream: NodeView, line: AttachedReplica, replica: NodeView) -> bool:
    """Return whether ``replica`` can really be replicating from ``upstream``, whose INFO lists it in ``line``.

    A ``slaveN:`` line can outlive its connection, so it is compared with the replica's own INFO.
    """
    if upstream is replica or upstream.replication is None:
        return False
    link = replica.replication
    if link is None:
        return True
    if link.link_up:
        return link.replid == upstream.replication.replid
    # A replica gets its master's replication id only at the end of a full resync.
    return link.sync_in_progress or line.state != "online"


def _find_by_listing(snapshot: Snapshot) -> dict[Address, Address]:
    """Map each replica to the node that it replicates from, if exactly one node's INFO lists it as a replica."""
    found = {}
    for replica, master in _unlisted_masters(snapshot):
        lines = _replica_lines(snapshot).get(snapshot.identity(replica.address), ())
        upstreams = {node.address for node, line in lines if _may_feed(node, line, replica)}
        resolved = snapshot.node(master)
        # This host may resolve a name differently than the replica does, but only a node that answers can show that.
        if len(upstreams) == 1 and (resolved is None or (is_name(master) and resolved.reachable)):
            found[replica.address] = upstreams.pop()
    return found


def _find_by_announced_names(snapshot: Snapshot) -> dict[Address, Address]:
    """Map replicas to their master when its INFO lists them by host names that this host cannot resolve.

    Such names come from ``replica-announce-ip``, so ``slaveN:`` lines are matched by port and replication state
    instead. Exactly one node must have a matching line, and that node needs a line for each replica mapped to it.
    """
    unmatched = _unmatched(snapshot)
    if not unmatched:
        return {}
    named = [listing for name, lines in _replica_lines(snapshot).items() if is_name(name) for listing in lines]
    named = [(node, line) for node, line in named if not snapshot.rows(line.address)]
    found = {}
    for replica, _master in unmatched:
        upstreams = {
            node.address
            for node, line in named
            if line.address.port == replica.address.port and _may_feed(node, line, replica)
        }
        if len(upstreams) == 1:
            found[replica.address] = upstreams.pop()
    overbooked = Counter(found.values()) - Counter(node.address for node, _line in named)
    return {replica: upstream for replica, upstream in found.items() if upstream not in overbooked}


def _find_by_sentinels(snapshot: Snapshot) -> dict[Address, Address]:
    """Map replicas that no node's INFO lists to the master that the Sentinels report, where that is plausible.

    This is needed if the master is down, has restarted or rejects their login. Sentinel learned of these replicas from
    the master. So an unresolvable ``replicaof`` host is assumed to be the master, unless the port, the state of the
    link or the replication id contradicts that.
    """
    master = snapshot.node(snapshot.master_address)
    unmatched = _unmatched(snapshot)
    if master is None or not unmatched:
        return {}
    if _may_mean_a_former_master(snapshot, master):
        return {}
    replicas = [node for node, name in unmatched if _may_name_the_master(snapshot, node, name, master)]
    replicas = _with_plausible_link(replicas, master)
    replicas = _with_plausible_history(snapshot, replicas, master)
    if not _seem_to_have_one_master(snapshot, replicas):
        return {}
    return {node.address: master.address for node in replicas}


def _may_name_the_master(snapshot: Snapshot, replica: NodeView, name: Address, master: NodeView) -> bool:
    """Return whether Sentinel lists a replica whose ``replicaof`` has an unresolved host and the master's port."""
    return is_unresolved(snapshot, name) and name.port == master.address.port and bool(snapshot.rows(replica.address))


def _with_plausible_link(replicas: list[NodeView], master: NodeView) -> list[NodeView]:
    """Leave out the replicas whose link is up, if that link must lead to another node than ``master``."""
    unlinked = [node for node in replicas if node.replication is not None and not node.replication.link_up]
    if master.reachable:
        # A master that answers would list a linked replica.
        return unlinked
    if unlinked and not _have_one_history(replicas):
        # If the master has died, a link that is still up leads elsewhere.
        return unlinked
    return replicas


def _with_plausible_history(snapshot: Snapshot, replicas: list[NodeView], master: NodeView) -> list[NodeView]:
    """Keep the replicas that share a history with the master or its known replicas; all, if none can be compared."""
    known = [node for node in snapshot.nodes if snapshot.same(_configured_master(snapshot, node), master.address)]
    if not master.was_never_followed:
        known.append(master)
    if not known:
        return replicas
    return [node for node in replicas if any(_have_one_history([node, member]) for member in known)]


def _seem_to_have_one_master(snapshot: Snapshot, replicas: list[NodeView]) -> bool:
    if _have_one_history(replicas):
        return True
    # Replicas that restarted from append-only files share no history, but still use the same name.
    names = {_configured_master(snapshot, node) for node in replicas}
    return len(names) == 1


def _may_mean_a_former_master(snapshot: Snapshot, master: NodeView) -> bool:
    """Return whether a replica's unresolvable master name could refer to a former master.

    That is possible if there was a failover and another node is down: a restarted replica may still use its name.
    """
    return any(
        row.down and row.address.port == master.address.port
        for view in snapshot.monitoring_sentinels
        if view.master is not None and view.master.config_epoch > 0
        for row in view.replicas
    )


def _have_one_history(nodes: list[NodeView]) -> bool:
    """Return whether these nodes share a replication id. An empty replica without a link has no history to compare."""
    histories = [
        {link.replid, link.replid2} - {NO_REPLID, ""}
        for node in nodes
        if (link := node.replication) is not None and (link.is_master or link.link_up or holds_data(node))
    ]
    return not histories or bool(set.intersection(*histories))


def _apply(snapshot: Snapshot, upstreams: Mapping[Address, Address]) -> Snapshot:
    """Return the snapshot updated with ``upstreams``, which maps replicas to the nodes they really replicate from.

    A replica's ``replicaof`` address usually becomes an alias of that node, so messages still show what the user wrote.
    If one such address leads replicas to different nodes, it is replaced with each node's own address instead.
    """
    users: dict[Address, dict[Address, Address | None]] = {}
    for node, name in _unlisted_masters(snapshot):
        if node.address in upstreams or (node.replication is not None and node.replication.link_up):
            users.setdefault(name, {})[node.address] = upstreams.get(node.address)
    uses = Counter(name for _node, name in _unlisted_masters(snapshot))
    aliases, reported = {}, snapshot.master_address
    for name, of_name in users.items():
        # If the reported master was demoted, a switchover connects to the address that it follows.
        is_needed = any(snapshot.same(replica, reported) for replica in of_name)
        is_alias = len(set(of_name.values())) == 1 and snapshot.node(name) is None and not is_needed
        # A chained replica does not show where the same name leads a replica that has lost its link.
        is_alias = is_alias and (len(of_name) == uses[name] or snapshot.same(next(iter(of_name.values())), reported))
        for replica, upstream in of_name.items():
            if upstream is not None and is_alias:
                aliases[name] = snapshot.identity(upstream)
            elif upstream is not None and not snapshot.same(name, upstream):
                snapshot = _replace_master(snapshot, replica, name, upstream)
    return replace(snapshot, identities={**snapshot.identities, **aliases})


def _replace_master(snapshot: Snapshot, replica: Address, name: Address, upstream: Address) -> Snapshot:
    """Return the snapshot with the master address of ``replica`` changed from ``name`` to ``upstream``.

    The address is changed both in the replica's own replies and in the Sentinels' entries for the replica.
    """

    def in_node(node: NodeView) -> NodeView:
        if node.address != replica or node.replication is None or node.role is None or node.role.master != name:
            return node
        role = replace(node.role, master=upstream)
        return replace(node, role=role, replication=replace(node.replication, master=upstream))

    def in_row(row: ReplicaEntry) -> ReplicaEntry:
        return replace(row, master=upstream) if row.master == name and snapshot.same(row.address, replica) else row

    return replace(
        snapshot,
        nodes=tuple(map(in_node, snapshot.nodes)),
        sentinels=tuple(replace(view, replicas=tuple(map(in_row, view.replicas))) for view in snapshot.sentinels),
    )
