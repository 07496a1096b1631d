# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads what servers run, so that their hosts can compare it with their files. See _host/pending_or_unsaved.py.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from contextlib import closing
from typing import Any

from .._host.directives import Line, login_with, values_of
from .._host.saved_values import Node
from .._host.sentinel_file import ADDRESS, EPOCH, MY_ID, SETTABLE
from .._model.address import Address
from .._model.errors import ServerError
from .._model.hold import is_held
from .._model.identity import own_nodes
from .._model.profile import parse_commands
from .._model.settings_table import canonical_name
from .._model.snapshot import NodeView, Snapshot
from .._model.versions import rewrites_without_escaping
from .pool import ConnectionPool
from .users import read_users

_SETS_SETTINGS = frozenset({"config|set", "config|resetstat"})
_SETS_USERS = _SETS_SETTINGS | {"acl|setuser", "acl|deluser", "acl|load"}


def read_running(
    pool: ConnectionPool, snapshots: Collection[Snapshot], servers: Collection[str], salt: str
) -> dict[str, Any]:
    """Return the values of those ``servers`` that tell them, and of the nodes that share a master with one, by address.

    Without ``servers``, return those of all nodes.
    """
    groups = (own_nodes(snapshot) for snapshot in snapshots)
    nodes = {node.address: node for group in groups for node in group if node.reachable and _has_any(group, servers)}
    answers = pool.gather(nodes, lambda address: _of_node(pool, nodes[address], salt))
    found = {
        str(address): answer for address, answer in answers.items() if answer and not isinstance(answer, ServerError)
    }
    sentinels = {
        view.address for snapshot in snapshots for view in snapshot.monitoring_sentinels if str(view.address) in servers
    }
    answers = pool.gather(sentinels, lambda address: _of_sentinel(pool, address))
    return found | {str(address): answer for address, answer in answers.items() if not isinstance(answer, ServerError)}


def _has_any(nodes: Iterable[NodeView], servers: Collection[str]) -> bool:
    return not servers or any(str(node.address) in servers for node in nodes)


def _pairs(reply: Any) -> dict[str, Any]:
    return dict(zip(map(str, reply[::2]), reply[1::2]))


def _of_node(pool: ConnectionPool, node: NodeView, salt: str) -> dict[str, Any]:
    questions: list[tuple[object, ...]] = [("CONFIG", "GET", "*"), ("MODULE", "LIST"), ("INFO", "commandstats")]
    with closing(pool.node(node.address)) as client:
        settings, modules, statistics = client.query_many(questions, keep_errors=True)
        users = read_users(client, node)
    if not isinstance(settings, list):
        return {}
    named = {canonical_name(name): str(value or "") for name, value in _pairs(settings).items()}
    ours = ("replicaof", "masteruser") if is_held(node) else ("replicaof",)
    lines: list[Line] = [(name, [value]) for name, value in named.items() if name not in ours]
    rows = (user.split() for user in users or ())
    lines += [("user", words[1:]) for words in rows if words[0] == "user"]
    loaded = map(_pairs, modules) if isinstance(modules, list) else ()
    lines += [("loadmodule", [module["path"], *module["args"]]) for module in loaded if module.get("path")]
    calls = parse_commands(str(statistics))
    # Before Redis 7.0, the statistics do not tell CONFIG SET from CONFIG GET.
    counts_subcommands = "config|get" in calls
    return Node(
        run_id=node.info.get("run_id", ""),
        # The controller adds the salt, which must be in no result.
        salt="",
        values=values_of(lines, salt),
        version=node.version[:2],
        may_have_set=bool(calls & _SETS_SETTINGS) or not counts_subcommands,
        may_have_set_users=bool(calls & _SETS_USERS) or not counts_subcommands,
        is_valkey=node.product == "valkey",
        has_deleted_user="acl|deluser" in calls,
        may_spoil_passwords=rewrites_without_escaping(node),
        login_by_requirepass=login_with(named.get("requirepass", ""), salt),
        host=values_of([("replica-announce-ip", [node.address.host])], salt)["replica-announce-ip"],
    )._asdict()


def _of_sentinel(pool: ConnectionPool, address: Address) -> dict[str, Any]:
    questions: list[tuple[object, ...]] = [("SENTINEL", "MASTERS"), ("SENTINEL", "MYID")]
    masters, my_id = pool.sentinel(address).query_many(questions, keep_errors=True)
    if not isinstance(masters, list):
        return {}
    # Redis 6.0 lacks that command, and an ACL may deny it.
    running = {MY_ID: my_id} if isinstance(my_id, str) else {}
    for master in map(_pairs, masters):
        name = master["name"]
        running.update({f"{name} {option}": str(master[option]) for option in (*SETTABLE, EPOCH)})
        # During its failover, a Sentinel saves the new master, and still reports the old one here.
        if "failover_in_progress" not in master["flags"]:
            running[f"{name} {ADDRESS}"] = f"{master['ip']} {master['port']}"
    return running
