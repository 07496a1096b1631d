# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Asks every Sentinel and every node, and returns one snapshot with all their answers.

The Sentinels may list a node of another deployment. Such a node is only asked what it is. This module is private to the collection
redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any, Callable

from .._checks.access import IS_A_DATA_NODE
from .._checks.limits import require_few_servers
from .._model.address import Address
from .._model.errors import LinkError, ReplyError, ServerError
from .._model.identity import ID_DIGITS, foreign_nodes, one_server_once, unexplained_watchers
from .._model.replies import (
    HELLO_CHANNEL,
    HELLO_PROBE,
    Hello,
    parse_hello,
    parse_info,
    parse_master_entry,
    parse_peer_entries,
    parse_replica_entries,
    parse_replication,
    parse_role,
    parse_version,
    parse_watchers,
)
from .._model.snapshot import NodeView, SentinelView, Snapshot
from .connection import Client
from .pool import ConnectionPool
from .profile import profile_of, profile_questions

QUESTIONS = ("MASTER", "GET-MASTER-ADDR-BY-NAME", "REPLICAS", "SENTINELS", "CKQUORUM")
"""The subcommands of SENTINEL that are asked about each master."""

CONFIG_READ = (
    "min-replicas-to-write",
    "min-replicas-max-lag",
    "replica-priority",
    "replica-read-only",
    "maxmemory",
    "save",
    "stop-writes-on-bgsave-error",
    "masteruser",
)
"""The settings whose values are part of a snapshot. None of them is a secret."""

NO_SUCH_MASTER = "redis_ha.sentinel:no-such-master"
"""A master name that no deployment has. A failover of it does nothing, and its error shows what the Sentinel permits and knows."""

PROBES: list[tuple[object, ...]] = [
    ("SENTINEL", "FAILOVER", NO_SUCH_MASTER),
    ("SENTINEL", "FAILOVER", NO_SUCH_MASTER, "COORDINATED"),
    HELLO_PROBE,
]
"""Harmless commands. Their replies show whether a Sentinel permits a failover and a hello, and whether it knows COORDINATED."""

HELLO_WAIT_S = 2.5
"""Every Sentinel publishes a hello on each node every 2 s, one for each master name (``sentinel_publish_period``, plus its ticks)."""


def text_and_code(error: ServerError) -> tuple[str, str]:
    """The text and the code of an error, as a snapshot carries them."""
    if isinstance(error, ReplyError):
        return f"{error.prefix} {error.message}", "not_permitted" if error.prefix == "NOPERM" else "error_reply"
    return error.message, error.code if isinstance(error, LinkError) else LinkError.code


def ask_sentinel(client: Client, master_name: str, probe: bool = False) -> SentinelView:
    """Everything that one Sentinel says about a master.

    Args:
        client: The Sentinel's client.
        master_name: The name of the master.
        probe: Also send ``PROBES``, to find out what the Sentinel permits and knows.

    Raises:
        LinkError: The Sentinel cannot be asked.
        ReplyError: The Sentinel does not permit the questions.
    """
    questions: list[tuple[object, ...]] = [
        ("INFO",),
        ("SENTINEL", "MYID"),
        *(("SENTINEL", question, master_name) for question in QUESTIONS),
    ]
    if probe:
        questions += PROBES
    info_reply, my_id, *replies = client.query_many(questions, keep_errors=True)
    own = sentinel_of(client.address, info_reply, my_id)
    fields, probes = about_master(replies[: len(QUESTIONS)]), replies[len(QUESTIONS) :]
    # The other masters are asked for only if INFO says that there are any.
    several = parse_info(info_reply)["sentinel_masters"] not in ("0", "1")
    masters = client.query_many([("SENTINEL", "MASTERS")], keep_errors=True)[0] if several else []
    return replace(
        own,
        **fields,
        **permitted(probes),
        masters=() if isinstance(masters, ReplyError) else tuple(parse_master_entry(row) for row in masters),
    )


def permitted(probes: Sequence[Any]) -> dict[str, Any]:
    """The fields of a ``SentinelView`` that say what the Sentinel permits and knows, from its replies to ``PROBES``. Empty without replies."""
    if not probes:
        return {}
    failover, coordinated, hello = probes
    return {
        "failover_refused": _probe_refusal(failover),
        "hello_refused": _probe_refusal(hello),
        "coordinated": isinstance(coordinated, ReplyError) and "No such master" in coordinated.message,
    }


def sentinel_of(address: Address, info_reply: Any, my_id: Any) -> SentinelView:
    """The general part of a ``SentinelView``, from the replies to INFO and SENTINEL MYID.

    Raises:
        LinkError: The server is a data node, not a Sentinel.
        ReplyError: The Sentinel does not permit INFO.
    """
    if isinstance(info_reply, ReplyError):
        raise info_reply
    info = parse_info(info_reply)
    if "sentinel_masters" not in info:
        raise LinkError(str(address), IS_A_DATA_NODE, sent=False)
    return SentinelView(
        address=address,
        version=parse_version(info.get("valkey_version") or info.get("redis_version", "")),
        run_id="" if isinstance(my_id, ReplyError) else str(my_id),
        process_id=info.get("run_id", ""),
        tilt=info.get("sentinel_tilt", "0") != "0",
        tilt_total=int(info.get("sentinel_total_tilt", -1)),
    )


def about_master(replies: Sequence[Any]) -> dict[str, Any]:
    """The fields of a ``SentinelView`` that are about one master, from the replies to ``QUESTIONS``.

    Raises:
        ReplyError: One of the questions is not permitted.
    """
    for reply in replies:
        expected = isinstance(reply, ReplyError) and (reply.prefix == "NOQUORUM" or "No such master" in reply.message)
        if isinstance(reply, ReplyError) and not expected:
            raise reply
    master, current, replicas, peers, quorum = replies
    known = not isinstance(master, ReplyError)
    return {
        "master": parse_master_entry(master) if known else None,
        "current": Address(str(current[0]), int(current[1])) if known and current else None,
        "replicas": () if isinstance(replicas, ReplyError) else parse_replica_entries(replicas),
        "peers": () if isinstance(peers, ReplyError) else parse_peer_entries(peers),
        "quorum_ok": known and not isinstance(quorum, ReplyError),
        "quorum_detail": quorum.message if isinstance(quorum, ReplyError) else str(quorum),
    }


def _probe_refusal(answer: Any) -> str:
    if isinstance(answer, ReplyError) and "No such master" not in answer.message:
        return f"{answer.prefix} {answer.message}"
    return ""


def ask_node(client: Client) -> NodeView:
    """What one data node is: its role, its replid, and its replicas.

    Raises:
        LinkError: The node cannot be asked.
        ReplyError: The node does not permit INFO or ROLE.
    """
    info_reply, role = client.query_many([("INFO",), ("ROLE",)], keep_errors=True)
    for reply in (info_reply, role):
        if isinstance(reply, ReplyError):
            raise reply
    info = parse_info(info_reply)
    if "sentinel_masters" in info:
        raise LinkError(str(client.address), "this is a Sentinel, not a data node", sent=False)
    return node_of(client.address, info, role)


def node_of(address: Address, info: Mapping[str, str], role: Any) -> NodeView:
    """The ``NodeView`` of a data node, from INFO and the reply to ROLE."""
    return NodeView(
        address=address,
        product="valkey" if "valkey_version" in info else "redis",
        version=parse_version(info.get("valkey_version") or info.get("redis_version", "")),
        compatible_version=parse_version(info.get("redis_version", "")),
        run_id=info.get("run_id", ""),
        role=parse_role(role),
        replication=parse_replication(info),
        info=info,
    )


def ask_settings(client: Client, view: NodeView, probe: Mapping[str, tuple[object, ...]] | None = None) -> NodeView:
    """Add to the view of a node its settings, the Sentinels that watch it, and what it permits. Only for nodes of this deployment.

    Args:
        client: The node's client.
        view: What the node has said so far.
        probe: Commands to try in MULTI without running them, by the name under which a refusal is reported. If given, a move may follow, so the
            profile of the node is read, too.

    Raises:
        LinkError: The node cannot be asked.
    """
    if view.info.get("loading", "0") != "0":
        # A node that loads its data refuses most other commands, and redis-py then closes the connection.
        return view
    questions: list[tuple[object, ...]] = [
        ("CLIENT", "HELP"),
        ("MODULE", "LIST"),
        ("CLIENT", "LIST", "TYPE", "PUBSUB"),
        ("CONFIG", "GET", "masterauth"),
        ("CONFIG", "GET", "requirepass"),
    ]
    questions += [("CONFIG", "GET", name) for name in CONFIG_READ]
    replies = client.query_many(questions + (profile_questions(view.is_master) if probe else []), keep_errors=True)
    client_help, modules, subscribers, master_auth, own_password, *settings = replies[: len(questions)]
    return replace(
        view,
        config={
            name: str(reply[1])
            for name, reply in zip(CONFIG_READ, settings)
            if not isinstance(reply, ReplyError) and len(reply) == 2
        },
        master_auth_set=_is_set(master_auth),
        password_set=_is_set(own_password),
        modules=None if isinstance(modules, ReplyError) else tuple(_module_name(module) for module in modules),
        refused=_refused(client, probe) if probe else {},
        write_pause=_has_write_pause(client_help, view.compatible_version),
        watchers=None if isinstance(subscribers, ReplyError) else parse_watchers(subscribers),
        profile=profile_of(replies[len(questions) :], modules) if probe else None,
    )


def _is_set(setting: Any) -> bool | None:
    """Whether a secret is set, from the reply to CONFIG GET. The secret itself is not kept. ``None`` if the node refuses to tell."""
    return None if isinstance(setting, ReplyError) else bool(len(setting) == 2 and setting[1])


def _module_name(module: Any) -> str:
    fields = dict(zip(module[::2], module[1::2]))
    return str(fields.get("name", ""))


def _has_write_pause(client_help: Any, version: tuple[int, int, int]) -> bool:
    """Whether ``CLIENT PAUSE ms WRITE`` and ``CLIENT UNPAUSE`` can be trusted.

    Version 6.0 has neither command. Versions 6.2.0 to 6.2.5 do not reset the end of a pause, so after a FAILOVER the next pause
    never ends (redis issue 9467). For other versions the help text of CLIENT decides, so that unknown versions are judged by what
    they can do.
    """
    if (6, 2, 0) <= version < (6, 2, 6):
        return False
    if isinstance(client_help, ReplyError):
        return version >= (6, 2, 6)
    return any("UNPAUSE" in str(line).upper() for line in client_help)


def _refused(client: Client, probe: Mapping[str, tuple[object, ...]]) -> dict[str, str]:
    return {name: f"{refusal.prefix} {refusal.message}" for name, refusal in client.refusals(probe).items()}


def take_snapshot(
    pool: ConnectionPool,
    master_name: str,
    probe: Mapping[str, tuple[object, ...]] | None = None,
    also: Iterable[Address] = (),
    hosts: Iterable[str] = (),
    listen: bool | None = None,
) -> Snapshot:
    """Ask the given Sentinels, all other Sentinels that they list, and all their nodes, including replicas that only the master shows.

    Args:
        pool: The clients.
        master_name: The name of the master.
        probe: Commands to try on each node without running them, by name. If given, the Sentinels are probed, too.
        also: Further addresses to resolve: those that the user named. Their host may be the run id of a server.
        hosts: Host names to resolve.
        listen: Whether to listen for hellos, up to 2.5 s, on nodes with ``unexplained_watchers``. ``None`` means: if ``probe`` is given.

    Raises:
        RefusedError: More servers are listed than the limits allow.
    """
    sentinels = _ask_all_sentinels(pool, master_name, probe is not None)
    answered = _ask_all_nodes(pool, master_name, sentinels)
    resolved = {host: pool.resolve(pool.options.reachable_host(host)) for host in hosts}
    snapshot = _with_settings(pool, snapshot_of(pool, master_name, sentinels, answered, also, resolved), probe)
    return with_hellos(pool, snapshot) if listen or (listen is None and probe is not None) else snapshot


def snapshot_of(
    pool: ConnectionPool,
    master_name: str,
    sentinels: tuple[SentinelView, ...],
    answered: Sequence[NodeView],
    also: Iterable[Address],
    hosts: Mapping[str, str],
) -> Snapshot:
    """What these Sentinels and nodes said, as one snapshot. Every address in it, and those in ``also``, are resolved."""
    nodes, duplicate_addresses = one_server_once(answered)
    by_run_id = {node.run_id: node.address for node in nodes if node.run_id}
    merged = {pool.endpoint(second): pool.endpoint(first) for second, first in duplicate_addresses.items()}
    endpoints = {
        address: pool.endpoint(by_run_id.get(address.host, address))
        for address in {*also, *_addresses(sentinels, answered)}
    }
    return Snapshot(
        master_name=master_name,
        sentinels=sentinels,
        nodes=tuple(sorted(nodes, key=lambda node: node.address)),
        identities={address: merged.get(endpoint, endpoint) for address, endpoint in endpoints.items()},
        hosts=hosts,
    )


def _ask_all_nodes(pool: ConnectionPool, master_name: str, sentinels: Iterable[SentinelView]) -> list[NodeView]:
    """Ask the nodes that the Sentinels list, and the replicas attached to the master. Sentinel may know a replica and not list it."""
    seen: dict[Address, Address] = {}
    for view in sentinels:
        for address in (view.current, *(entry.address for entry in view.replicas)):
            if address is not None:
                seen.setdefault(pool.endpoint(address), address)
    require_few_servers(master_name, replicas=len(seen) - 1)
    nodes = _ask_each(pool, seen.values(), lambda address: ask_node(pool.node(address)))
    named = {pool.endpoint(view.current) for view in sentinels if view.current is not None}
    attached = {
        pool.endpoint(replica.address): replica.address
        for node in nodes
        if node.replication is not None and node.replication.is_master and pool.endpoint(node.address) in named
        for replica in node.replication.attached
        # A program that only reads the stream of changes attaches with port 0.
        if replica.address.port
    }
    unlisted = [address for endpoint, address in attached.items() if endpoint not in seen]
    require_few_servers(master_name, replicas=len(seen) + len(unlisted) - 1)
    return nodes + _ask_each(pool, unlisted, lambda address: ask_node(pool.node(address)))


def _ask_each(pool: ConnectionPool, addresses: Iterable[Address], ask: Callable[[Address], NodeView]) -> list[NodeView]:
    answers = pool.gather(addresses, ask)
    return [
        _unasked_node(address, answer) if isinstance(answer, ServerError) else answer
        for address, answer in answers.items()
    ]


def _addresses(sentinels: Iterable[SentinelView], nodes: Iterable[NodeView]) -> set[Address]:
    """Every address that a Sentinel or a node mentions."""
    found = {node.address for node in nodes}
    for view in sentinels:
        found |= {view.address, *(entry.address for entry in view.replicas), *(entry.address for entry in view.peers)}
        found |= {entry.master for entry in view.replicas if entry.master.port}
        found |= {entry.address for entry in view.masters}
        found |= {view.current} if view.current else set()
    for node in nodes:
        if node.replication is not None:
            found |= {attached.address for attached in node.replication.attached}
            found |= {node.replication.master} if node.replication.master else set()
    return found


def _with_settings(
    pool: ConnectionPool, snapshot: Snapshot, probe: Mapping[str, tuple[object, ...]] | None
) -> Snapshot:
    """The snapshot with the further answers of ``ask_settings``, for the nodes of this deployment."""
    foreign = {node.address for node in foreign_nodes(snapshot)}
    views = {node.address: node for node in snapshot.nodes if node.reachable and node.address not in foreign}
    asked = _ask_each(pool, views, lambda address: ask_settings(pool.node(address), views[address], probe))
    known = {node.address: node for node in asked}
    return replace(snapshot, nodes=tuple(known.get(node.address, node) for node in snapshot.nodes))


def with_hellos(pool: ConnectionPool, snapshot: Snapshot) -> Snapshot:
    """The snapshot with the hellos heard on nodes with ``unexplained_watchers``. Listening takes seconds, and is seldom needed."""
    strange = unexplained_watchers(snapshot)
    if not strange:
        return snapshot
    heard = pool.gather(strange, lambda address: _hear(pool, snapshot, address, strange[address]))
    hellos = {address: answer for address, answer in heard.items() if not isinstance(answer, ServerError)}
    everything = {address for said in hellos.values() for hello in said for address in (hello.sentinel, hello.master)}
    identities = {**{address: pool.endpoint(address) for address in everything}, **snapshot.identities}
    return replace(snapshot, hellos=hellos, identities=identities)


def _hear(pool: ConnectionPool, snapshot: Snapshot, address: Address, strangers: set[str]) -> tuple[Hello, ...]:
    """The hellos heard on a node until every Sentinel in ``strangers`` has named another master, or the time is up."""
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


def _unasked_node(address: Address, failure: ServerError) -> NodeView:
    error, code = text_and_code(failure)
    return NodeView(address, error=error, error_code=code)


def _ask_all_sentinels(pool: ConnectionPool, master_name: str, probe: bool) -> tuple[SentinelView, ...]:
    """Ask the given Sentinels and all that they list. A Sentinel that answers at several addresses appears once, by the first of them."""
    views: dict[Address, SentinelView] = {}
    asked: set[Address] = set()
    frontier = {pool.endpoint(address): address for address in reversed(pool.options.sentinels)}
    frontier = dict(reversed(frontier.items()))
    while frontier:
        asked_now = frontier
        asked |= asked_now.keys()
        require_few_servers(master_name, sentinels=len(asked))
        answers = pool.gather(
            asked_now.values(), lambda address: ask_sentinel(pool.sentinel(address), master_name, probe)
        )
        for endpoint, address in asked_now.items():
            answer = answers[address]
            if isinstance(answer, ServerError):
                error, code = text_and_code(answer)
                views[endpoint] = SentinelView(address, error=error, error_code=code)
            elif not answer.process_id or answer.process_id not in {view.process_id for view in views.values()}:
                views[endpoint] = answer
        known = {view.run_id for view in views.values() if view.run_id}
        frontier = {}
        for view in list(views.values()):
            for peer in view.peers:
                if peer.run_id not in known and pool.endpoint(peer.address) not in asked:
                    frontier[pool.endpoint(peer.address)] = peer.address
    return tuple(views.values())
