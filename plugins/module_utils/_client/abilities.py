# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads what some servers can do, so that a rolling maintenance can compare that before and after their host's turn.

The answers go into the state file, so they are only names: never a password, or a hash of one.
plugin_utils/_roles/rolling/losses.py decides which differences matter.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from contextlib import closing
from typing import Any, NamedTuple

from .._checks.replica_difference import shown
from .._model.address import Address
from .._model.errors import ReplyError, ServerError
from .._model.failover_commands import FAILOVER_COMMANDS
from .._model.identity import own_nodes
from .._model.profile import User, count_calls, parse_commands, parse_users
from .._model.replies import ClientRow, parse_client_list
from .._model.snapshot import NodeView, SentinelView, Snapshot
from .._state.markers import wanted_replicas
from .known_commands import OF_THE_SERVERS
from .pool import ConnectionPool
from .users import read_users

Abilities = dict[str, list[str]]
"""What one server has, as names by their kind. A kind is missing if the server does not tell."""

WORKING_DOWN_AFTER_MS = range(100, 300_001)
"""Sentinel's timer ticks every 100 ms. With more than five minutes, a failover comes too late to count as one."""
WORKING_FAILOVER_TIMEOUT_MS = 1000
"""Sentinel needs up to a second to see a promotion, and gives up a failover that takes longer than its timeout."""
_USES_OF_A_SENTINEL = (
    ("GET-MASTER-ADDR-BY-NAME", "any"),
    ("MASTERS",),
    ("IS-MASTER-DOWN-BY-ADDR", "192.0.2.1", 6379, 0, "*"),
)
"""Clients find the master with one of the first two, and peers ask for votes. They are only for ``ACL DRYRUN``."""


class _Use(NamedTuple):
    """A node's calls of each command, its application connections, and whether the node may have run ``CONFIG SET``."""

    calls: Counter[str]
    clients: Sequence[ClientRow]
    may_have_set: bool


def read_abilities(pool: ConnectionPool, snapshots: Mapping[str, Snapshot], servers: Collection[str]) -> dict[str, Any]:
    """Return the ``abilities`` of the ``servers`` by address, and the ``calls`` of each command by master.

    The calls are those on the master's other nodes, because a restart resets a node's statistics.
    """
    names = [
        name
        for name, snapshot in snapshots.items()
        if any(str(node.address) in servers for node in own_nodes(snapshot))
    ]
    abilities, calls = _of_sentinels(pool, snapshots.values(), servers), {}
    for name, answer in pool.gather(names, lambda name: _of_nodes(pool, snapshots[name], servers)).items():
        if not isinstance(answer, ServerError):
            abilities.update(answer[0])
            calls[name] = answer[1]
    printable = {
        server: {kind: list(map(shown, names)) for kind, names in by_kind.items()}
        for server, by_kind in abilities.items()
    }
    return {"abilities": printable, "calls": calls}


def _of_nodes(
    pool: ConnectionPool, snapshot: Snapshot, servers: Collection[str]
) -> tuple[dict[str, Abilities], dict[str, int]]:
    nodes = [node for node in own_nodes(snapshot) if node.reachable]
    own = [node for node in nodes if str(node.address) in servers]
    uses = {node.address: _use(pool, node.address, node in own or node.is_master) for node in nodes}
    calls = sum((uses[node.address].calls for node in nodes if node not in own), Counter[str]())
    called = {name: count for name, count in calls.items() if name not in OF_THE_SERVERS}
    # The master's clients come to a replica when it takes over.
    clients = [row for use in uses.values() for row in use.clients]
    of_fellows = {"settings_at_run_time": [str(address) for address, use in uses.items() if use.may_have_set]}
    further = (
        row.local_host
        for address, use in uses.items()
        for row in use.clients
        if row.local_host not in ("", address.host)
    )
    of_fellows["used_addresses"] = sorted(set(further))
    found = {str(node.address): {**_of_node(pool, node, called, clients), **of_fellows} for node in own}
    # A node that replaces a dead master has neither that one nor itself as a replica.
    left = max(0, len(own_nodes(snapshot)) - 2)
    for node in own:
        takes_writes = wanted_replicas(node) <= left
        found[str(node.address)]["writes_after_failover"] = ["writes_after_failover"] if takes_writes else []
    return found, called


def _use(pool: ConnectionPool, address: Address, with_clients: bool) -> _Use:
    questions: list[tuple[object, ...]] = [("INFO", "commandstats")]
    if with_clients:
        questions += [("CLIENT", "ID"), ("CLIENT", "LIST")]
    with closing(pool.node(address)) as client:
        replies = client.query_many(questions, keep_errors=True)
    statistics, own_id, listed = (*replies, None, None)[:3]
    rows = parse_client_list(listed) if isinstance(listed, str) else ()
    clients = [row for row in rows if row.is_application and row.id != own_id]
    # Before Redis 7.0, all subcommands count as one.
    return _Use(count_calls(str(statistics)), clients, bool({"config|set", "config"} & parse_commands(str(statistics))))


def _of_node(pool: ConnectionPool, node: NodeView, called: Iterable[str], clients: Sequence[ClientRow]) -> Abilities:
    renamed = pool.options.renamed_commands
    commands = {name: renamed.get(name.upper(), name) for name in (*FAILOVER_COMMANDS, *called)}
    with closing(pool.node(node.address)) as client:
        settings = [("CONFIG", "GET", name) for name in ("unixsocket", "bind")]
        questions: list[tuple[object, ...]] = [*settings, ("COMMAND", "INFO", *commands.values())]
        socket, bind, rows = client.query_many(questions, keep_errors=True)
        users = read_users(client, node)
    found = {
        "appendonly": ["appendonly"] if node.info.get("aof_enabled") == "1" else [],
        "config_file": ["config_file"] if node.info.get("config_file") else [],
        "priority": ["priority"] if node.number("replica-priority") != 0 else [],
        "connected_users": sorted({row.user for row in clients}),
        "socket_users": sorted({row.user for row in clients if "U" in row.flags}),
    }
    if "save" in node.config:
        found["save"] = ["save"] if node.config["save"] else []
    if isinstance(socket, list):
        found["unixsocket"] = [str(path) for path in socket[1:] if path]
    if isinstance(bind, list):
        # Replication shows that the node's own address works. Before Redis 6.2, no address means all.
        bound = (bind_host.lstrip("-") for bind_host in " ".join(map(str, bind[1:])).split() or ("*", "::*"))
        found["bind"] = [host for host in bound if host != node.address.host]
    if users is not None:
        found["users"] = sorted(_enabled(users))
    if isinstance(rows, list):
        found["commands"] = sorted(name for name, row in zip(commands, rows) if row)
    return found


def _enabled(reply: Iterable[object]) -> dict[str, User]:
    return {name: user for name, user in parse_users(reply, fingerprint=str).items() if user.enabled}


def _of_sentinels(
    pool: ConnectionPool, snapshots: Iterable[Snapshot], servers: Collection[str]
) -> dict[str, Abilities]:
    views: dict[Address, list[tuple[SentinelView, int]]] = {}
    for snapshot in snapshots:
        for view in snapshot.monitoring_sentinels:
            views.setdefault(view.address, []).append((view, len(snapshot.present_sentinels)))
    own = [address for address in views if str(address) in servers]
    lists = pool.gather(views if own else (), lambda address: pool.sentinel(address).query("ACL", "LIST"))
    users = {address: _enabled(reply) for address, reply in lists.items() if isinstance(reply, list)}
    peers = [peer_users for address, peer_users in users.items() if address not in own]
    # Sentinels of Redis 6.0 have no users.
    users |= {address: {} for address in own if views[address][0][0].version < (6, 2, 0)}
    logins = pool.gather(
        (address for address in own if address in users), lambda address: _logins(pool, address, users[address], peers)
    )
    known = {address: answer for address, answer in logins.items() if not isinstance(answer, ServerError)}
    return {str(address): {**_settings(views[address]), **known.get(address, {})} for address in own}


def _settings(views: Sequence[tuple[SentinelView, int]]) -> Abilities:
    """Return the masters for which a Sentinel has each ability.

    ``views`` has a pair for each master: this Sentinel's view, and the number of Sentinels that watch the master.
    """
    entries = [(view.master, count) for view, count in views if view.master]
    return {
        "client-reconfig-script": [master.name for master, _count in entries if master.client_reconfig_script],
        "notification-script": [master.name for master, _count in entries if master.notification_script],
        "quorum": [master.name for master, count in entries if master.quorum < count or count < 3],
        "timeouts": [
            master.name
            for master, _count in entries
            if master.down_after_ms in WORKING_DOWN_AFTER_MS
            and master.failover_timeout_ms >= WORKING_FAILOVER_TIMEOUT_MS
        ],
    }


def _logins(
    pool: ConnectionPool, address: Address, users: Mapping[str, User], peers: Sequence[Mapping[str, User]]
) -> Abilities:
    """Return a Sentinel's users, the users that share a password with ``peers``, and the users with SENTINEL rights."""

    def shares_a_password(name: str) -> bool:
        ours, others = users[name].passwords, [peer[name].passwords for peer in peers if name in peer]
        # AUTH with a password alone is an error where the user default has none.
        is_open = ours is None and name != "default"
        return is_open or not others or any(ours == theirs or (ours and theirs and ours & theirs) for theirs in others)

    def dry_runs(name: str) -> list[Any]:
        questions = [("ACL", "DRYRUN", name, "SENTINEL", *arguments) for arguments in _USES_OF_A_SENTINEL]
        return pool.sentinel(address).query_many(list(questions), keep_errors=True)

    found = {"sentinel_users": sorted(users), "sentinel_passwords": sorted(filter(shares_a_password, users))}
    replies = {name: dry_runs(name) for name in users}
    # Redis 6.2 has no ACL DRYRUN.
    if not any(isinstance(reply, ReplyError) for user_replies in replies.values() for reply in user_replies):
        found["sentinel_rights"] = sorted(name for name, user_replies in replies.items() if "OK" in user_replies)
    return found
