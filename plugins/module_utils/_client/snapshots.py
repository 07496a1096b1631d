# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Asks every Sentinel and every node, and returns a snapshot for each master.

Each server is asked once, however many masters it serves.

The Sentinels may list a node of another deployment. Such a node is only asked what it is, and whether it is held. This
module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Callable

from .._model.address import Address
from .._model.errors import ErrorKind, ReplyError, ServerError
from .._model.finding import refuse
from .._model.identity import ID_DIGITS, is_name, one_server_once, own_nodes, unexplained_watchers
from .._model.limits import require_few_masters, require_few_named_sentinels, require_few_servers
from .._model.replies import HELLO_CHANNEL, Hello, MasterEntry, parse_hello, parse_info, parse_master_entry
from .._model.snapshot import Host, NodeView, SentinelView, Snapshot
from .._model.upstream import with_upstreams
from .._state.access import access_check
from .connection import Client
from .error_translation import ClosedError
from .info_cache import with_info_caches
from .known_commands import missing_on_replicas
from .loopback import locate_linked, locate_listed, real_addresses_first, unlocated_peers
from .pool import ConnectionPool
from .views import ask_node_and_hold, ask_sentinel, ask_settings, error_fields, master_count, not_a_sentinel

HELLO_WAIT_S = 2.5
"""Long enough to get a hello from every Sentinel.

Each publishes one per master name on each node every 2 s (``sentinel_publish_period``, plus its timer ticks).
"""

Probe = Mapping[str, tuple[object, ...]]
"""Commands to try on a node without running them, by name."""


def take_snapshot(
    pool: ConnectionPool,
    master_name: str,
    probe: Probe | None = None,
    also: Iterable[Address] = (),
    hosts: Iterable[str] = (),
    listen: bool | None = None,
) -> Snapshot:
    """Query all Sentinels and nodes of one master. The connections stay open, for a switchover to reuse.

    Args:
        pool: The clients.
        master_name: The name of the master.
        probe: Commands to try on each node without running them, by name. If given, even empty, the Sentinels are
            probed, too.
        also: Further addresses to resolve: those that the user named. Their host may be the run id of a server.
        hosts: Host names to resolve.
        listen: Whether to listen up to 2.5 s for Sentinel hello messages on nodes with unexpected Sentinel connections,
            to learn who else monitors them. ``None`` listens only if ``probe`` is given.

    Raises:
        RefusedError: More servers are listed than the limits allow.
    """
    views = ask_sentinels(pool, [master_name], probe is not None, other_masters=True)
    snapshots = _with_nodes(pool, views, {master_name: also}, hosts, keep_open=True)
    snapshot = with_settings(pool, snapshots, probe, keep_open=True)[master_name]
    return with_hellos(pool, snapshot) if listen or (listen is None and probe is not None) else snapshot


def take_snapshots(
    pool: ConnectionPool,
    master_names: Iterable[str],
    settings: bool = True,
    probe: bool = False,
    hosts: Iterable[str] = (),
    targets: Mapping[str, Address] | None = None,
) -> dict[str, Snapshot]:
    """Query the Sentinels and nodes of several masters, and return a snapshot per master.

    Close the node connections.

    Args:
        pool: The clients.
        master_names: The names of the masters.
        settings: Also ask the nodes of each deployment for their settings.
        probe: Also find out, by harmless commands, what the Sentinels permit, and which masters each of them watches.
        hosts: Host names to resolve.
        targets: The replica that the user wants promoted, by master name. These addresses are resolved too.

    Raises:
        RefusedError: There are more masters or servers than the limits allow.
    """
    views = ask_sentinels(pool, master_names, probe, other_masters=probe)
    also = {name: [target] for name, target in (targets or {}).items()}
    snapshots = _with_nodes(pool, views, also, hosts, keep_open=False)
    return with_settings(pool, snapshots) if settings else snapshots


# ---- the Sentinels
# ----------------------------------------------------------------------------------------------------


def watched_masters(pool: ConnectionPool) -> list[str]:
    """Return the names of all masters that the Sentinels in the option ``sentinels`` monitor.

    Raises:
        RefusedError: None of these Sentinels can be asked, or one has too many masters to list.
    """
    answers = pool.gather(pool.options.sentinels, lambda address: _master_names(pool.sentinel(address)))
    failures = {address: answer for address, answer in answers.items() if isinstance(answer, ServerError)}
    if failures and len(failures) == len(answers):
        address, error = next(iter(failures.items()))
        is_data_node = isinstance(error, ReplyError) and "unknown command" in error.message.lower()
        view = _unreachable_sentinel_view(pool, address, not_a_sentinel(address) if is_data_node else error)
        raise refuse([access_check(view)]) from error
    return sorted({name for answer in answers.values() if not isinstance(answer, ServerError) for name in answer})


def _master_names(client: Client) -> list[str]:
    try:
        return [parse_master_entry(row).name for row in client.query("SENTINEL", "MASTERS")]
    except ClosedError:
        # The list may be longer than a reply may be. INFO has the number.
        with suppress(ServerError):
            require_few_masters(master_count(parse_info(client.query("INFO"))))
        raise


def ask_sentinels(
    pool: ConnectionPool, master_names: Iterable[str], probe: bool = False, other_masters: bool = False
) -> dict[str, tuple[SentinelView, ...]]:
    """Discover and query all Sentinels of these masters, and return their replies by master name.

    The given Sentinels are asked about all masters, and every other Sentinel about the masters for which it is listed.
    A Sentinel that answers at several addresses appears once, by the first of them.

    Args:
        pool: The clients.
        master_names: The names of the masters.
        probe: Also find out, by harmless commands, what the Sentinels permit.
        other_masters: Also ask each Sentinel for all masters that it watches.

    Raises:
        RefusedError: There are more masters or Sentinels than the limits allow.
    """
    views: dict[str, list[SentinelView]] = {name: [] for name in master_names}
    require_few_masters(len(views))
    asked: dict[str, set[Address]] = {name: set() for name in views}
    to_ask = {address: list(views) for address in _unique_by_endpoint(pool, pool.options.sentinels)}
    require_few_named_sentinels(len(to_ask))

    def ask(address: Address) -> dict[str, SentinelView]:
        return ask_sentinel(pool.sentinel(address), to_ask[address], probe, other_masters)

    while views and to_ask:
        for address, answer in pool.gather(to_ask, ask).items():
            for name in to_ask[address]:
                asked[name].add(pool.endpoint(address))
                _add_view(views[name], _view_of(pool, address, answer, name))
        to_ask = {}
        for name, of_master in views.items():
            locate_listed(pool, of_master)
            unasked = _unasked_peers(pool, of_master, asked[name])
            require_few_servers(name, sentinels=len(asked[name]) + len(unasked))
            for address in unasked:
                to_ask.setdefault(address, []).append(name)
    return {name: (*of_master, *unlocated_peers(pool, of_master)) for name, of_master in views.items()}


def _unique_by_endpoint(pool: ConnectionPool, addresses: Iterable[Address]) -> list[Address]:
    found: dict[Address, Address] = {}
    for address in addresses:
        found.setdefault(pool.endpoint(address), address)
    return list(found.values())


def _unreachable_sentinel_view(pool: ConnectionPool, address: Address, error: ServerError) -> SentinelView:
    """Return a ``SentinelView`` that records why the Sentinel at ``address`` could not be queried.

    If the user named no Sentinel and the default address is unreachable, the error is marked as such. The advice is
    then to set the option ``sentinels``, not to start a Sentinel there.
    """
    text, code, kind = error_fields(error)
    is_default = pool.options.is_default and address in pool.options.sentinels and code == "unreachable"
    if is_default and kind != ErrorKind.NOT_A_SENTINEL:
        text = f"{text.rstrip('.')}; no Sentinel was given, and this is the default address"
        kind = ErrorKind.DEFAULT_ADDRESS
    return SentinelView(address, text, code, kind)


def _view_of(
    pool: ConnectionPool, address: Address, answer: Mapping[str, SentinelView] | ServerError, master_name: str
) -> SentinelView:
    return _unreachable_sentinel_view(pool, address, answer) if isinstance(answer, ServerError) else answer[master_name]


def _add_view(views: list[SentinelView], view: SentinelView) -> None:
    if not view.process_id or all(view.process_id != known.process_id for known in views):
        views.append(view)


def _unasked_peers(pool: ConnectionPool, views: Sequence[SentinelView], asked: set[Address]) -> list[Address]:
    known = {view.run_id for view in views if view.run_id}
    peers = (entry for view in views for entry in view.peers if entry.run_id not in known)
    return _unique_by_endpoint(pool, (entry.address for entry in peers if pool.endpoint(entry.address) not in asked))


class Watched:
    """An index of the masters that the Sentinels watch.

    It finds the names under which they watch the servers of one deployment.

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
        """Return the Sentinels' replies with each list of monitored masters cut down to one deployment's nodes.

        ``answered`` has those nodes by resolved address. An entry matches by address or by run id.
        """
        servers: list[Address | str] = [*answered, *(node.run_id for node in answered.values())]
        return tuple(replace(view, masters=self._of(view, servers)) if view.masters else view for view in views)

    def _of(self, view: SentinelView, servers: Iterable[Address | str]) -> tuple[MasterEntry, ...]:
        table = self._by_server[id(view.masters)]
        return tuple({entry.name: entry for server in servers for entry in table.get(server, ())}.values())


# ---- the nodes
# --------------------------------------------------------------------------------------------------------


def _with_nodes(
    pool: ConnectionPool,
    views: Mapping[str, Sequence[SentinelView]],
    also: Mapping[str, Iterable[Address]],
    hosts: Iterable[str],
    keep_open: bool,
) -> dict[str, Snapshot]:
    """Query the nodes that the Sentinels list, then replicas that only a master lists. Return a snapshot per master.

    ``views`` has the Sentinels' replies, and ``also`` further addresses to resolve, both by master name. ``hosts`` are
    host names to resolve. ``keep_open`` leaves the connections to the nodes open.
    """
    resolved = {host: pool.ip_addresses(pool.options.reachable_host(host)) for host in hosts}
    members = {name: real_addresses_first(pool, _named_addresses(of_master)) for name, of_master in views.items()}
    asked: dict[Address, NodeView] = {}
    reported = {view.current for of_master in views.values() for view in of_master}

    def ask(client: Client) -> NodeView:
        return ask_node_and_hold(client, client.address in reported)

    _ask_new_nodes(pool, asked, members, ask, keep_open)
    for name, of_master in views.items():
        members[name] += _attached(pool, of_master, asked)
    _ask_new_nodes(pool, asked, members, ask, keep_open)
    watched = Watched(pool, views.values())
    snapshots = {}
    for name, of_master in views.items():
        answered = {endpoint: asked[endpoint] for endpoint in map(pool.endpoint, members[name])}
        answered.update(_by_announced_name(pool, of_master, answered, keep_open))
        sentinels = watched.of_these_servers(of_master, answered)
        snapshot = snapshot_of(pool, name, sentinels, list(answered.values()), also.get(name, ()), resolved)
        snapshots[name] = _without_unlisted_sentinels(replace(snapshot, master_hosts=watched.hosts))
    return with_info_caches(pool, snapshots)


def _named_addresses(views: Iterable[SentinelView]) -> list[Address]:
    """Return the nodes of one master that its Sentinels list. For each Sentinel, the master comes first."""
    found: dict[Address, None] = {}
    for view in views:
        if view.current is not None:
            found.setdefault(view.current)
        for entry in view.replicas:
            found.setdefault(entry.address)
    return list(found)


def _attached(pool: ConnectionPool, views: Iterable[SentinelView], asked: Mapping[Address, NodeView]) -> list[Address]:
    """Return the replicas in the master's INFO, including any that ``SENTINEL REPLICAS`` does not show.

    ``views`` are the Sentinels' replies, and ``asked`` has the replies of the nodes queried so far.
    """
    masters = {pool.endpoint(view.current) for view in views if view.current is not None}
    found = []
    for master in (asked[endpoint] for endpoint in masters):
        if master.replication is not None and master.replication.is_master:
            # A program that only reads the stream of changes attaches with port 0.
            attached = [replica.address for replica in master.replication.attached if replica.address.port]
            locate_linked(pool, master.address, attached)
            found += [pool.loopbacks.get(address, address) for address in attached]
    return found


def _by_announced_name(
    pool: ConnectionPool, views: Iterable[SentinelView], answered: Mapping[Address, NodeView], keep_open: bool
) -> dict[Address, NodeView]:
    """Map unresolvable host names in the master's INFO to the replicas that use them as ``replica-announce-ip``.

    Sentinel lists such a replica by IP address, so its reply is already in ``answered``. That reply is returned under
    the host name, so that the name does not count as another, unreachable node.
    """
    listed = set(map(pool.endpoint, _named_addresses(views)))
    names = {address for address, node in answered.items() if is_name(address) and not node.reachable} - listed
    if not names:
        return {}
    replids = {node.replication.replid for node in answered.values() if node.replication and node.is_master}
    replicas = {
        node.address: node
        for node in answered.values()
        if (link := node.replication) and not link.is_master and (link.replid in replids or link.sync_in_progress)
    }

    def ask(client: Client) -> NodeView:
        host = "".join(client.query("CONFIG", "GET", "replica-announce-ip")[1:])
        return replace(replicas[client.address], address=Address(host.lower(), client.address.port))

    return {node.address: node for node in _ask_nodes(pool, replicas, ask, keep_open) if node.address in names}


def _ask_new_nodes(
    pool: ConnectionPool,
    asked: dict[Address, NodeView],
    members: Mapping[str, Sequence[Address]],
    ask: Callable[[Client], NodeView],
    keep_open: bool,
) -> None:
    """Call ``ask`` on each node that has not been queried yet, and store the reply in ``asked`` by resolved address.

    ``members`` has the node addresses by master name. ``keep_open`` leaves the connections open.
    """
    for name, of_master in members.items():
        require_few_servers(name, replicas=len(set(of_master)) - 1)
    addresses = [address for of_master in members.values() for address in of_master]
    # In parallel, because a name server may be slow. The pool remembers the results.
    pool.gather({address.host for address in map(pool.options.reachable, addresses) if is_name(address)}, pool.resolve)
    new = [address for address in _unique_by_endpoint(pool, addresses) if pool.endpoint(address) not in asked]
    asked.update({pool.endpoint(node.address): node for node in _ask_nodes(pool, new, ask, keep_open)})


def _ask_nodes(
    pool: ConnectionPool, addresses: Iterable[Address], ask: Callable[[Client], NodeView], keep_open: bool
) -> list[NodeView]:
    """Call ``ask`` on each node in parallel, and return the views. A failed query gives a view with ``error`` set.

    Without ``keep_open`` each connection is closed at once, since a thousand nodes would exceed the open file limit.
    """

    def ask_one(address: Address) -> NodeView:
        client = pool.node(address)
        try:
            return ask(client)
        finally:
            if not keep_open:
                client.close()

    return [
        NodeView(address, *error_fields(answer)) if isinstance(answer, ServerError) else answer
        for address, answer in pool.gather(addresses, ask_one).items()
    ]


def with_settings(
    pool: ConnectionPool, snapshots: Mapping[str, Snapshot], probe: Probe | None = None, keep_open: bool = False
) -> dict[str, Snapshot]:
    """Read the settings of each deployment's reachable nodes in parallel, and return the snapshots with them added.

    Args:
        pool: The clients.
        snapshots: The snapshot of each master, by the name of the master.
        probe: Commands to try on each of these nodes without running them, by name.
        keep_open: Leave the connections to the nodes open.
    """
    own = {node.address: node for snapshot in snapshots.values() for node in own_nodes(snapshot) if node.reachable}
    asked = _ask_nodes(pool, own, lambda client: ask_settings(client, own[client.address], probe), keep_open)
    known = {node.address: node for node in asked}
    if probe:
        known.update(_with_missing_commands(pool, snapshots.values(), known, keep_open))
    return {
        name: replace(snapshot, nodes=tuple(known.get(node.address, node) for node in snapshot.nodes))
        for name, snapshot in snapshots.items()
    }


def _with_missing_commands(
    pool: ConnectionPool, snapshots: Iterable[Snapshot], known: Mapping[Address, NodeView], keep_open: bool
) -> dict[Address, NodeView]:
    """Return the replicas that lack commands which their masters have run, with those commands in their profiles."""
    # Two names may monitor the same nodes, and a client must stay in one thread.
    left = dict(known)
    groups = [
        [left.pop(node.address) for node in own_nodes(snapshot) if node.address in left] for snapshot in snapshots
    ]

    def compare(index: int) -> dict[Address, NodeView]:
        nodes = {node.address: (node, node.profile) for node in groups[index] if node.profile}
        masters = [(address, profile) for address, (node, profile) in nodes.items() if node.is_master]
        replicas = [pool.node(address) for address, (node, _profile) in nodes.items() if not node.is_master]
        found = {
            address: replace(nodes[address][0], profile=replace(nodes[address][1], missing_commands=missing))
            for master, of_master in masters[:1]
            for address, missing in missing_on_replicas(replicas, pool.node(master), of_master).items()
            if missing
        }
        for address in () if keep_open else nodes:
            pool.node(address).close()
        return found

    answers = pool.gather(range(len(groups)), compare).values()
    return {
        address: node for answer in answers if not isinstance(answer, ServerError) for address, node in answer.items()
    }


def with_hellos(pool: ConnectionPool, snapshot: Snapshot) -> Snapshot:
    """Listen for hello messages on nodes with unexpected Sentinel connections, and return the snapshot with them.

    They show who else monitors the node. Listening takes seconds, but is seldom needed.
    """
    strange = unexplained_watchers(snapshot)
    if not strange:
        return snapshot
    heard = pool.gather(strange, lambda address: _collect_hellos(pool, snapshot, address, strange[address]))
    hellos = {address: answer for address, answer in heard.items() if not isinstance(answer, ServerError)}
    everything = {address for said in hellos.values() for hello in said for address in (hello.sentinel, hello.master)}
    identities = {**{address: pool.endpoint(address) for address in everything}, **snapshot.identities}
    return replace(snapshot, hellos=hellos, identities=identities)


def _collect_hellos(
    pool: ConnectionPool, snapshot: Snapshot, address: Address, strangers: set[str]
) -> tuple[Hello, ...]:
    """Collect the Sentinel hello messages on a node for up to ``HELLO_WAIT_S``.

    Stop early once every Sentinel in ``strangers``, a set of run id prefixes, has announced another master name.
    """
    hellos: set[Hello] = set()

    def is_explained(text: str) -> bool:
        hello = parse_hello(text)
        if hello is not None:
            hellos.add(hello)
            if hello.master_name != snapshot.master_name:
                strangers.discard(hello.run_id[:ID_DIGITS])
        return not strangers

    pool.hear(address, HELLO_CHANNEL, HELLO_WAIT_S, is_explained)
    return tuple(sorted(hellos))


# ---- who is who
# -------------------------------------------------------------------------------------------------------


def snapshot_of(
    pool: ConnectionPool,
    master_name: str,
    sentinels: tuple[SentinelView, ...],
    answered: Sequence[NodeView],
    also: Iterable[Address],
    hosts: Mapping[str, tuple[str, ...]],
) -> Snapshot:
    """Build a snapshot from the replies of Sentinels and nodes, resolving every address in them and in ``also``.

    ``answered`` has the nodes' replies, ``also`` the addresses that the user named, and ``hosts`` the IP addresses of
    each host that the user named.
    """
    nodes, duplicate_addresses = one_server_once(answered)
    by_run_id = {node.run_id: node.address for node in nodes if node.run_id}
    merged = {pool.endpoint(second): pool.endpoint(first) for second, first in duplicate_addresses.items()}
    resolved = {
        address: pool.endpoints(by_run_id.get(address.host, address))
        for address in {*also, *_addresses(sentinels, answered)}
    }
    # A name with several IP addresses means the one that has a node.
    of_nodes = {pool.endpoint(node.address) for node in answered}
    endpoints = {
        address: next(filter(of_nodes.__contains__, resolved_to), resolved_to[0])
        for address, resolved_to in resolved.items()
    }
    snapshot = Snapshot(
        master_name=master_name,
        sentinels=sentinels,
        nodes=tuple(sorted(nodes, key=lambda node: node.address)),
        identities={address: merged.get(endpoint, endpoint) for address, endpoint in endpoints.items()},
        hosts=hosts,
        ip_addresses={
            address: tuple(endpoint.host for endpoint in resolved_to)
            for address, resolved_to in resolved.items()
            if len(resolved_to) > 1
        },
        connection=pool.options.as_options(),
        remote_loopbacks=frozenset(address for address in endpoints if pool.loopbacks.get(address, address) != address),
    )
    return with_upstreams(snapshot)


def _without_unlisted_sentinels(snapshot: Snapshot) -> Snapshot:
    """Return the snapshot with stale entries of the option ``sentinels`` moved to ``unlisted_sentinels``.

    An entry is stale if it is unreachable and no Sentinel lists it, for example after its host was replaced.
    """
    silent = [
        view
        for view in snapshot.sentinels
        if view.error_code == "unreachable" and view.error_kind != ErrorKind.NOT_A_SENTINEL
    ]
    unlisted = tuple(view for view in silent if snapshot.listed(view) is None)
    # A Sentinel that was reset while it is cut off lists no other. So only a majority can tell.
    if not unlisted or 2 * len(snapshot.monitoring_sentinels) <= len(snapshot.sentinels):
        return snapshot
    counted = tuple(view for view in snapshot.sentinels if view not in unlisted)
    return replace(snapshot, sentinels=counted, unlisted_sentinels=unlisted)


def _addresses(sentinels: Iterable[SentinelView], nodes: Iterable[NodeView]) -> set[Address]:
    """Return every address that a Sentinel or a node mentions."""
    found = {node.address for node in nodes}
    for view in sentinels:
        found |= {view.address, *(entry.address for entry in view.replicas), *(entry.address for entry in view.peers)}
        found |= {entry.master for entry in view.replicas if entry.master.port}
        found |= {entry.address for entry in view.masters}
        if view.current:
            found.add(view.current)
    for node in nodes:
        if node.replication is not None:
            found |= {attached.address for attached in node.replication.attached}
            if node.replication.master:
                found.add(node.replication.master)
    return found
