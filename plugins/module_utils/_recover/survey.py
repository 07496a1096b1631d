# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Discovers and queries the data nodes of a broken deployment.

It starts from the nodes that the Sentinels list or the user names, and follows their ``INFO replication``.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import replace

from .._client.loopback import locate_linked
from .._client.pool import ConnectionPool
from .._client.snapshots import snapshot_of, take_snapshot
from .._client.views import ask_node, ask_sentinel, ask_settings, error_fields, master_count
from .._model.address import CLOSED_PORT, Address
from .._model.errors import ServerError
from .._model.identity import is_name
from .._model.limits import require_few_servers
from .._model.profile import Profile, parse_commands
from .._model.replies import parse_info, parse_master_entry
from .._model.snapshot import NodeView, SentinelView, Snapshot
from .._state.commands import PROBED_COMMANDS
from .._state.node_history import ROLE_COMMANDS, WRITING_COMMANDS, replication_of
from .._state.node_state import is_loading
from .choice import RecoverRequest
from .members import master_address_of
from .plan import no_sentinel
from .settings import SETTINGS


def survey(pool: ConnectionPool, request: RecoverRequest) -> tuple[Snapshot, list[Address]]:
    """Discover and query all Sentinels and nodes. Return the snapshot, and the node addresses that the user gave.

    Raises:
        RefusedError: No Sentinel knows the master. Not raised if all Sentinels are down and the ``nodes`` option has an
            address with a port.
    """
    given = [*request.nodes, *([request.target] if request.target else [])]
    listed = take_snapshot(
        pool, request.master_name, PROBED_COMMANDS, hosts=[place.host for place in given], listen=False
    )
    reported = _reference_address(listed, request)
    # A host on which the Sentinels list a node needs no guess at its port.
    given = [
        place
        for place in given
        if place.port or not any(listed.on_host(node.address, (place.host,)) for node in listed.nodes)
    ]
    named = [_normalize_address(pool, reported, place) for place in given]
    nodes, asked = (
        list(listed.nodes),
        {pool.endpoint(place) for node in listed.nodes for place in listed.aliases(node.address)},
    )
    while True:
        leads = (_normalize_address(pool, reported, place) for place in _replication_peers(pool, nodes))
        further = {pool.endpoint(place): place for place in (*leads, *named) if pool.endpoint(place) not in asked}
        if not further:
            break
        asked |= further.keys()
        require_few_servers(request.master_name, replicas=len(asked) - 1)
        answers = pool.gather(further.values(), lambda address: ask_node(pool.node(address)))
        nodes += [_node_view(address, answer) for address, answer in answers.items()]
    answering = {node.address: node for node in nodes if node.reachable}
    read = pool.gather(answering, lambda address: _with_details(pool, answering[address]))
    nodes = [_node_view(node.address, read.get(node.address, node)) for node in nodes]
    also = [*named, *([request.target] if request.target else [])]
    sentinels = listed.sentinels if len(nodes) == len(listed.nodes) else _with_all_masters(pool, listed)
    whole = snapshot_of(pool, request.master_name, sentinels, nodes, also, listed.hosts)
    return replace(whole, identities={**whole.identities, **listed.identities}, info_cache=listed.info_cache), named


def _reference_address(listed: Snapshot, request: RecoverRequest) -> Address:
    """Return the address that gives other nodes their default port, and shows whether to use host names or IPs.

    That is the master that a Sentinel reports or, if all Sentinels are down, the first address with a port in the
    ``nodes`` option.
    """
    addresses = [view.master.address for view in listed.monitoring_sentinels if view.master]
    if all(view.error_code == "unreachable" for view in listed.sentinels):
        addresses = [address for address in request.nodes if address.port]
    if not addresses:
        raise no_sentinel(listed)
    return addresses[0]


def _with_all_masters(pool: ConnectionPool, listed: Snapshot) -> tuple[SentinelView, ...]:
    """Return the state of each Sentinel in ``listed``, with its ``SENTINEL MASTERS`` reply if it monitors several.

    The full list shows whether a newly discovered node belongs to another master name.

    Raises:
        ServerError: A Sentinel does not list its masters.
    """
    views = []
    for view in listed.sentinels:
        is_shared = view.reachable and master_count(parse_info(pool.sentinel(view.address).query("INFO"))) > 1
        rows = pool.sentinel(view.address).query("SENTINEL", "MASTERS") if is_shared else ()
        views.append(replace(view, masters=tuple(map(parse_master_entry, rows))))
    return tuple(views)


def _normalize_address(pool: ConnectionPool, reported: Address, address: Address) -> Address:
    """Return ``address`` in the same form as ``reported``, the master's address according to Sentinel.

    A missing port becomes the master's port. A host name is resolved if ``reported`` is an IP address, because such a
    Sentinel may not accept host names.
    """
    return Address(address.host if is_name(reported) else pool.resolve(address.host), address.port or reported.port)


def _replication_peers(pool: ConnectionPool, nodes: Iterable[NodeView]) -> list[Address]:
    """Return the addresses of the masters and replicas in these nodes' ``INFO replication``."""
    found = []
    for node in nodes:
        attached = [place.address for place in node.replication.attached] if node.replication else []
        links = [
            address
            for address in (master_address_of(node), *attached)
            if address is not None and address.port > CLOSED_PORT
        ]
        locate_linked(pool, node.address, links)
        found += links
    return found


def _node_view(address: Address, answer: NodeView | ServerError) -> NodeView:
    return NodeView(address, *error_fields(answer)) if isinstance(answer, ServerError) else answer


def _with_details(pool: ConnectionPool, node: NodeView) -> NodeView:
    """Return ``node`` with its settings and command statistics filled in.

    An ordinary snapshot omits them for nodes that are loading or seem to belong to another deployment.
    """
    return _with_settings(pool, node if node.profile else ask_settings(pool.node(node.address), node, PROBED_COMMANDS))


def _with_settings(pool: ConnectionPool, node: NodeView) -> NodeView:
    """Return ``node`` with the settings that a recovery needs, and the commands from ``INFO commandstats``.

    For a replica that has been connected since it last was a master, only role changes such as ``REPLICAOF`` are
    listed, because its write commands came from replication and not from clients.
    """
    client, own = pool.node(node.address), replication_of(node)
    statistics = client.query("INFO", "commandstats")
    commands, calls = parse_commands(statistics), re.findall(r"cmdstat_(\S+):calls=(\d+)", statistics)
    write_count = sum(int(count) for name, count in calls if name.lower() in WRITING_COMMANDS)
    if not node.is_master and (own.link_up or 0 <= own.link_down_s <= (node.uptime_s or 0)):
        commands &= ROLE_COMMANDS
    node = replace(node, profile=replace(node.profile or Profile(), commands=commands, write_count=write_count))
    with suppress(ServerError):
        replies = client.query_many([("CONFIG", "GET", name) for name in ("masterauth", *SETTINGS)])
        values = {reply[0]: reply[1] or "" for reply in replies if reply}
        has_password = bool(values.pop("masterauth", ""))
        return replace(node, config={**node.config, **values}, master_auth_set=has_password)
    return node


def any_finished_loading(pool: ConnectionPool, nodes: Iterable[NodeView]) -> bool:
    """Return whether any of these nodes has finished loading its dataset, or has stopped answering."""
    answers = pool.gather([node.address for node in nodes], lambda address: ask_node(pool.node(address)))
    return any(isinstance(answer, ServerError) or not is_loading(answer) for answer in answers.values())


def refresh_snapshot(
    pool: ConnectionPool, snapshot: Snapshot, nodes: Sequence[NodeView]
) -> tuple[Snapshot, list[NodeView]]:
    """Query these nodes and the reachable Sentinels again. Return the new snapshot and the nodes' new views."""
    before = {node.address: node for node in nodes}

    def ask(address: Address) -> NodeView | SentinelView:
        if address not in before:
            return ask_sentinel(pool.sentinel(address), [snapshot.master_name])[snapshot.master_name]
        known = _with_settings(pool, before[address])
        now = ask_node(pool.node(address))
        known = replace(known, answered_ms=now.answered_ms)
        return replace(known, run_id=now.run_id, role=now.role, replication=now.replication, info=now.info)

    answers = pool.gather([*before, *(view.address for view in snapshot.monitoring_sentinels)], ask)
    sentinels = tuple(
        SentinelView(view.address, *error_fields(answer)) if isinstance(answer, ServerError) else answer
        for view in snapshot.sentinels
        if not isinstance(answer := answers.get(view.address, view), NodeView)
    )
    fresh = [
        _node_view(address, answer) for address in before if not isinstance(answer := answers[address], SentinelView)
    ]
    others = [node for node in snapshot.nodes if node.address not in before]
    now = snapshot_of(pool, snapshot.master_name, sentinels, [*fresh, *others], (), snapshot.hosts)
    return replace(now, identities={**now.identities, **snapshot.identities}, info_cache=snapshot.info_cache), fresh
