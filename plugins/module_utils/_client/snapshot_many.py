# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Takes the snapshots of many masters at once. Each Sentinel is asked over one connection, and each node once.

The snapshot of each master is the same that ``_topology.take_snapshot`` returns. This module is private to the collection
redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Callable

from .._checks.access import access_check
from .._checks.limits import require_few_masters, require_few_servers
from .._checks.result import refuse
from .._model.address import Address, parse_address
from .._model.errors import LinkError, ReplyError, ServerError
from .._model.identity import own_nodes
from .._model.replies import MasterEntry, parse_master_entry
from .._model.snapshot import Host, NodeView, SentinelView, Snapshot
from .connection import Client
from .pool import ConnectionPool
from .snapshot_one import (
    PROBES,
    QUESTIONS,
    about_master,
    ask_node,
    ask_settings,
    permitted,
    sentinel_of,
    snapshot_of,
    text_and_code,
)

MASTERS_AT_ONCE = 50
"""How many masters one exchange with a Sentinel covers. A Sentinel does nothing else during an exchange, so each is kept short."""

Failure = ServerError


def watched_masters(pool: ConnectionPool) -> list[str]:
    """The names of all masters that the named Sentinels watch.

    Raises:
        RefusedError: None of these Sentinels can be asked.
    """
    try:
        return _names(pool, pool.options.sentinels)
    except LinkError as error:
        raise refuse([access_check("sentinel", parse_address(error.address), error.message, error.code)]) from error
    except ReplyError as error:
        if "unknown command" in error.message.lower():
            check = access_check(
                "sentinel", parse_address(error.address), "this is a data node, not a Sentinel", "unreachable"
            )
        else:
            code = "not_permitted" if error.prefix == "NOPERM" else "unreachable"
            check = access_check("sentinel", parse_address(error.address), f"{error.prefix} {error.message}", code)
        raise refuse([check]) from error


def _names(pool: ConnectionPool, sentinels: Iterable[Address]) -> list[str]:
    """The names of all masters that these Sentinels watch.

    Raises:
        ServerError: No Sentinel has answered; this is the error of the first.
    """
    answers = pool.gather(sentinels, lambda address: pool.sentinel(address).query("SENTINEL", "MASTERS"))
    names: set[str] = set()
    failure: ServerError | None = None
    answered = False
    for answer in answers.values():
        if isinstance(answer, ServerError):
            failure = failure or answer
        else:
            answered = True
            names.update(parse_master_entry(row).name for row in answer)
    if failure is not None and not answered:
        raise failure
    return sorted(names)


def take_snapshots(
    pool: ConnectionPool,
    master_names: Iterable[str],
    settings: bool = True,
    probe: bool = False,
    hosts: Iterable[str] = (),
    targets: Mapping[str, Address] | None = None,
) -> dict[str, Snapshot]:
    """Take a snapshot of each master. All Sentinels and nodes are asked once for all masters.

    Args:
        pool: The clients.
        master_names: The names of the masters.
        settings: Also ask the nodes of each deployment for their settings.
        probe: Also find out, by harmless commands, what the Sentinels permit, and which masters each of them watches.
        hosts: Host names to resolve.
        targets: A further address to resolve for each of these masters: where the user wants it.

    Raises:
        RefusedError: There are more masters or servers than the limits allow.
    """
    resolved = {host: pool.resolve(pool.options.reachable_host(host)) for host in hosts}
    views = ask_sentinels(pool, master_names, probe)
    members = {name: _named_addresses(of_master) for name, of_master in views.items()}
    asked: dict[Address, NodeView] = {}
    _ask_those_not_asked(pool, asked, members)
    for name, of_master in views.items():
        members[name] += _attached(pool, of_master, asked)
    _ask_those_not_asked(pool, asked, members)
    watched = Watched(pool, views.values())
    snapshots = {}
    for name, of_master in views.items():
        answered = {endpoint: asked[endpoint] for endpoint in _endpoints(pool, members[name])}
        sentinels = watched.of_these_servers(of_master, answered)
        also = [targets[name]] if targets and name in targets else []
        snapshot = snapshot_of(pool, name, sentinels, list(answered.values()), also, resolved)
        snapshots[name] = replace(snapshot, master_hosts=watched.hosts)
    return with_settings(pool, snapshots) if settings else snapshots


class Watched:
    """An index of the masters that the Sentinels watch. It finds the names under which they watch the servers of one deployment.

    Comparing each deployment with every name would instead take four times as long for twice as many masters.

    Attributes:
        hosts: The host of each master, by the name of the master.
    """

    def __init__(self, pool: ConnectionPool, views: Iterable[Iterable[SentinelView]]) -> None:
        self.hosts: dict[str, Host] = {}
        self._by_server: dict[int, dict[Address | str, list[MasterEntry]]] = {}
        for view in (view for of_master in views for view in of_master):
            # All views of one Sentinel share the same ``masters``, so each table is indexed once.
            if id(view.masters) not in self._by_server:
                self._by_server[id(view.masters)] = self._index(pool, view.masters)

    def _index(self, pool: ConnectionPool, masters: Iterable[MasterEntry]) -> dict[Address | str, list[MasterEntry]]:
        found: dict[Address | str, list[MasterEntry]] = {}
        for entry in masters:
            endpoint = pool.endpoint(entry.address)
            self.hosts.setdefault(entry.name, Host(endpoint.host, entry.address.host))
            for server in (endpoint, entry.run_id):
                if server:
                    found.setdefault(server, []).append(entry)
        return found

    def of_these_servers(
        self, views: Iterable[SentinelView], answered: Mapping[Address, NodeView]
    ) -> tuple[SentinelView, ...]:
        """The views, each reduced to the masters that are one of these servers."""
        servers: list[Address | str] = [*answered, *(node.run_id for node in answered.values())]
        return tuple(replace(view, masters=self._of(view, servers)) if view.masters else view for view in views)

    def _of(self, view: SentinelView, servers: Iterable[Address | str]) -> tuple[MasterEntry, ...]:
        table = self._by_server[id(view.masters)]
        return tuple({entry.name: entry for server in servers for entry in table.get(server, ())}.values())


def ask_sentinels(
    pool: ConnectionPool, master_names: Iterable[str], probe: bool = False
) -> dict[str, tuple[SentinelView, ...]]:
    """What every Sentinel says about each of these masters.

    The given Sentinels are asked about all masters, and every other Sentinel about the masters for which it is listed. A Sentinel that answers
    at several addresses appears once, by the first of them.

    Args:
        pool: The clients.
        master_names: The names of the masters.
        probe: Also find out, by harmless commands, what the Sentinels permit, and which masters each of them watches.
    """
    views: dict[str, list[SentinelView]] = {name: [] for name in master_names}
    require_few_masters(len(views))
    asked: dict[str, set[Address]] = {name: set() for name in views}
    to_ask = {address: list(views) for address in _first_of_each(pool, pool.options.sentinels)}
    while views and to_ask:
        for address, answer in _ask_in_parallel(pool, to_ask, probe).items():
            for name in to_ask[address]:
                asked[name].add(pool.endpoint(address))
                _add_view(views[name], _view_of(address, answer, name))
        to_ask = {}
        for name, of_master in views.items():
            unasked = _unasked_peers(pool, of_master, asked[name])
            require_few_servers(name, sentinels=len(asked[name]) + len(unasked))
            for address in unasked:
                to_ask.setdefault(address, []).append(name)
    return {name: tuple(of_master) for name, of_master in views.items()}


def _ask_in_parallel(
    pool: ConnectionPool, to_ask: Mapping[Address, Sequence[str]], probe: bool
) -> dict[Address, dict[str, SentinelView] | ServerError]:
    return pool.gather(to_ask, lambda address: ask_about(pool.sentinel(address), to_ask[address], probe))


def _first_of_each(pool: ConnectionPool, addresses: Iterable[Address]) -> list[Address]:
    found: dict[Address, Address] = {}
    for address in addresses:
        found.setdefault(pool.endpoint(address), address)
    return list(found.values())


def _view_of(address: Address, answer: Mapping[str, SentinelView] | ServerError, master_name: str) -> SentinelView:
    if isinstance(answer, Failure):
        error, code = text_and_code(answer)
        return SentinelView(address, error=error, error_code=code)
    return answer[master_name]


def _add_view(views: list[SentinelView], view: SentinelView) -> None:
    if not view.process_id or all(view.process_id != known.process_id for known in views):
        views.append(view)


def _unasked_peers(pool: ConnectionPool, views: Sequence[SentinelView], asked: set[Address]) -> list[Address]:
    known = {view.run_id for view in views if view.run_id}
    peers = (entry for view in views for entry in view.peers if entry.run_id not in known)
    return _first_of_each(pool, (entry.address for entry in peers if pool.endpoint(entry.address) not in asked))


def ask_about(client: Client, master_names: Sequence[str], probe: bool = False) -> dict[str, SentinelView]:
    """Everything that one Sentinel says about these masters.

    Args:
        client: The Sentinel's client.
        master_names: The names of the masters.
        probe: Also find out, by harmless commands, what the Sentinel permits, and which masters it watches.

    Raises:
        LinkError: The Sentinel cannot be asked.
        ReplyError: The Sentinel does not permit the questions.
    """
    own = _own_view(client, probe)
    views = {}
    for first in range(0, len(master_names), MASTERS_AT_ONCE):
        names = master_names[first : first + MASTERS_AT_ONCE]
        questions: list[tuple[object, ...]] = [("SENTINEL", question, name) for name in names for question in QUESTIONS]
        replies = client.query_many(questions, keep_errors=True)
        for position, name in enumerate(names):
            here = position * len(QUESTIONS)
            views[name] = replace(own, **about_master(replies[here : here + len(QUESTIONS)]))
    return views


def _own_view(client: Client, probe: bool) -> SentinelView:
    """The part of a Sentinel's view that is the same for every master."""
    questions: list[tuple[object, ...]] = [("INFO",), ("SENTINEL", "MYID")]
    if not probe:
        return sentinel_of(client.address, *client.query_many(questions, keep_errors=True))
    questions += [("SENTINEL", "MASTERS"), *PROBES]
    info_reply, my_id, masters, *probes = client.query_many(questions, keep_errors=True)
    return replace(
        sentinel_of(client.address, info_reply, my_id),
        **permitted(probes),
        masters=() if isinstance(masters, ReplyError) else tuple(parse_master_entry(row) for row in masters),
    )


def _named_addresses(views: Iterable[SentinelView]) -> list[Address]:
    """The nodes of one master that its Sentinels list. For each Sentinel, the master comes first."""
    found: dict[Address, None] = {}
    for view in views:
        if view.current is not None:
            found.setdefault(view.current)
        for entry in view.replicas:
            found.setdefault(entry.address)
    return list(found)


def _endpoints(pool: ConnectionPool, addresses: Iterable[Address]) -> list[Address]:
    return list(dict.fromkeys(pool.endpoint(address) for address in addresses))


def _resolve(pool: ConnectionPool, hosts: Iterable[str]) -> None:
    """Resolve hosts in parallel, because a name server may be slow. The pool remembers the results."""
    pool.gather({pool.options.reachable(Address(host, 1)).host for host in hosts}, pool.resolve)


def _ask_those_not_asked(
    pool: ConnectionPool, asked: dict[Address, NodeView], members: Mapping[str, Sequence[Address]]
) -> None:
    """Ask the members that were not asked yet, and add their answers to ``asked``, by the address at which each node is reached."""
    for name, of_master in members.items():
        require_few_servers(name, replicas=len(set(of_master)) - 1)
    addresses = [address for of_master in members.values() for address in of_master]
    _resolve(pool, {address.host for address in addresses})
    seen: dict[Address, Address] = {}
    for address in addresses:
        if pool.endpoint(address) not in asked:
            seen.setdefault(pool.endpoint(address), address)
    for address, answer in _ask_nodes(pool, seen.values(), ask_node).items():
        if isinstance(answer, Failure):
            error, code = text_and_code(answer)
            asked[pool.endpoint(address)] = NodeView(address, error=error, error_code=code)
        else:
            asked[pool.endpoint(address)] = answer


def _ask_nodes(
    pool: ConnectionPool, addresses: Iterable[Address], ask: Callable[[Client], NodeView]
) -> dict[Address, NodeView | ServerError]:
    """The answer of each node.

    Each connection is closed at once. A thousand nodes would otherwise need more open connections than a process may have.
    """

    def ask_and_close(address: Address) -> NodeView:
        client = pool.node(address)
        try:
            return ask(client)
        finally:
            client.close()

    return pool.gather(addresses, ask_and_close)


def _attached(pool: ConnectionPool, views: Iterable[SentinelView], asked: Mapping[Address, NodeView]) -> list[Address]:
    """The replicas that are attached to the master. Sentinel may know some of them and not list them."""
    masters = {pool.endpoint(view.current) for view in views if view.current is not None}
    replications = (asked[endpoint].replication for endpoint in masters)
    return [
        replica.address
        for replication in replications
        if replication is not None and replication.is_master
        for replica in replication.attached
        # A program that only reads the stream of changes attaches with port 0.
        if replica.address.port
    ]


def with_settings(
    pool: ConnectionPool, snapshots: Mapping[str, Snapshot], probe: Mapping[str, tuple[object, ...]] | None = None
) -> dict[str, Snapshot]:
    """The snapshots with the further answers of ``ask_settings``, for the nodes of each deployment. All nodes are asked in parallel.

    Args:
        pool: The clients.
        snapshots: The snapshot of each master, by the name of the master.
        probe: Commands to try on each of these nodes without running them, by name.
    """
    own = {node.address: node for snapshot in snapshots.values() for node in own_nodes(snapshot) if node.reachable}
    answers = _ask_nodes(pool, own, lambda client: ask_settings(client, own[client.address], probe))
    for address, answer in answers.items():
        if isinstance(answer, Failure):
            error, code = text_and_code(answer)
            own[address] = NodeView(address, error=error, error_code=code)
        else:
            own[address] = answer
    return {
        name: replace(snapshot, nodes=tuple(own.get(node.address, node) for node in snapshot.nodes))
        for name, snapshot in snapshots.items()
    }
