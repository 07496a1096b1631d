# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds out whether nodes can log in to each other, and which commands a user may send, without running them.

Nothing here changes a role, a setting or a key. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import os
from collections.abc import Iterable, Mapping, Sequence
from functools import partial
from typing import Any

from .._model.address import Address, parse_address
from .._model.errors import AuthError, LinkError, ReplyError
from .._model.hold import is_held
from .._model.identity import own_nodes
from .._model.snapshot import Snapshot
from .._state.commands import DeniedCommands, is_reachable
from .options import Access
from .pool import ConnectionPool

UNLINKED_VARIABLE = "REDIS_HA_UNLINKED"
"""The environment variable in which a wait names to its next poll the replicas that have long had no link."""
REPLICATION_COMMANDS: dict[str, tuple[object, ...]] = {
    "PSYNC": ("PSYNC", "?", "-1"),
    "REPLCONF": ("REPLCONF", "ack", "0"),
}
"""The commands that a replica sends to its master after the login."""

COORDINATED_COMMANDS: dict[str, tuple[object, ...]] = {
    "FAILOVER": ("FAILOVER", "ABORT"),
    "CLIENT PAUSE": ("CLIENT", "PAUSE", "1", "WRITE"),
    "CLIENT UNPAUSE": ("CLIENT", "UNPAUSE"),
}
"""The further commands that Sentinel sends to the nodes in a ``COORDINATED`` failover."""


def possible_links(snapshot: Snapshot, promoted: Address | None) -> tuple[list[Address], list[Address]]:
    """Return two lists: the nodes that may have to replicate from a new master, and the replicas that may be promoted.

    Args:
        snapshot: The state of the deployment.
        promoted: The replica that a move would promote. It counts as a possible master, even if it cannot be asked.
    """
    reachable = [node for node in own_nodes(snapshot) if node.reachable and not is_held(node)]
    leaders = [
        node.address
        for node in reachable
        if not node.is_master and node.replication is not None and node.replication.priority != 0
    ]
    if promoted is not None and promoted not in leaders:
        leaders.append(promoted)
    return [node.address for node in reachable], leaders


def try_logins(
    pool: ConnectionPool, nodes: Iterable[Address], leaders: Sequence[Address]
) -> dict[tuple[Address, Address], str | None]:
    """Test whether each of ``nodes`` could log in as a replica to each possible new master in ``leaders``.

    Each node's ``masteruser`` and ``masterauth`` are read from it, and the login is tried from this host. They are not
    stored.

    Returns:
        For each pair of a node and a leader: empty if the node could log in, else the reason. ``None`` if this cannot
        be found out from here.
    """
    questions: list[tuple[object, ...]] = [("CONFIG", "GET", "masteruser"), ("CONFIG", "GET", "masterauth")]
    settings = pool.gather(nodes, lambda address: pool.node(address).query_many(questions))
    followers_by_access: dict[Access, list[Address]] = {}
    logins: dict[tuple[Address, Address], str | None] = {}
    for follower, answer in settings.items():
        if isinstance(answer, Exception):
            logins.update({(follower, leader): None for leader in leaders if leader != follower})
        else:
            followers_by_access.setdefault(_replica_access(pool, answer), []).append(follower)
    for access, followers in followers_by_access.items():
        wanted = [leader for leader in leaders if any(follower != leader for follower in followers)]
        answers = _log_in(pool, access, wanted)
        logins.update(
            {(follower, leader): answers[leader] for follower in followers for leader in wanted if follower != leader}
        )
    return logins


def with_login_errors(pool: ConnectionPool, master: Address | None, samples: Mapping[str, Any]) -> dict[str, Any]:
    """Add to a poll's samples the login error of each replica in ``UNLINKED_VARIABLE`` that still has no link."""
    unlinked = [
        parse_address(server) for server in os.environ.get(UNLINKED_VARIABLE, "").split() if samples.get(server) == ""
    ]
    errors = try_logins(pool, unlinked, [master] if master else [])
    return {**samples, **{str(node): error for (node, _master), error in errors.items() if error}}


def _replica_access(pool: ConnectionPool, settings: list[Any]) -> Access:
    username, password = (str(reply[1]) if len(reply) == 2 and reply[1] else None for reply in settings)
    return Access(username if password else None, password, pool.options.node_access.tls)


def _log_in(pool: ConnectionPool, access: Access, leaders: list[Address]) -> dict[Address, str | None]:
    replica = pool.with_node_access(access)
    try:
        answers = replica.gather(leaders, lambda address: replica.node(address).query("PING"))
    finally:
        replica.close()
    results: dict[Address, str | None] = {}
    for leader, answer in answers.items():
        if isinstance(answer, AuthError):
            results[leader] = answer.message
        elif isinstance(answer, LinkError):
            results[leader] = None
        else:
            # Any other error came after the login, so the login works.
            results[leader] = _may_replicate(pool, leader, access)
    return results


def _may_replicate(pool: ConnectionPool, leader: Address, access: Access) -> str:
    user = access.username or "default"
    try:
        refused = dry_run(pool, leader, user, REPLICATION_COMMANDS)
    except LinkError:
        return ""
    return DeniedCommands(f"user {user} may not send {', '.join(refused)} there") if refused else ""


def coordination_refused(
    pool: ConnectionPool, snapshot: Snapshot, nodes: Iterable[Address]
) -> dict[tuple[Address, str], tuple[str, ...]]:
    """Return the commands of a ``COORDINATED`` failover that ACLs deny to Sentinel, by node and Sentinel's user.

    Nodes that deny nothing, or whose ACLs cannot be tested, are left out.
    """
    master = snapshot.node(snapshot.master_address)
    clients = master.profile.clients if master is not None and master.profile is not None else None
    asked = [address for address in nodes if is_reachable(snapshot, address)]
    refused = {}
    for user in sorted(clients.of_sentinels) if clients else ():
        answers = pool.gather(asked, partial(dry_run, pool, user=user, commands=COORDINATED_COMMANDS))
        refused.update(
            {(address, user): answer for address, answer in answers.items() if answer and isinstance(answer, tuple)}
        )
    return refused


def full_sync_refused(
    pool: ConnectionPool, snapshot: Snapshot, leaders: Iterable[Address]
) -> dict[Address, tuple[str, ...]]:
    """Return, for each possible master in ``leaders``, the replication users to whom its ACLs deny ``SYNC``.

    Valkey's dual-channel replication needs that command for a full resync. Only nodes that use it are tested.
    """
    dual = [node for node in own_nodes(snapshot) if node.setting("dual-channel-replication-enabled") == "yes"]
    users = sorted({node.setting("masteruser") or "default" for node in dual})
    answers = pool.gather(
        [address for address in leaders if any(snapshot.same(address, node.address) for node in dual)],
        lambda address: tuple(user for user in users if dry_run(pool, address, user, {"SYNC": ("SYNC",)})),
    )
    return {address: answer for address, answer in answers.items() if answer and isinstance(answer, tuple)}


def dry_run(
    pool: ConnectionPool, address: Address, user: str, commands: Mapping[str, tuple[object, ...]]
) -> tuple[str, ...] | None:
    """Test commands with ``ACL DRYRUN``, and return the names of those that ``user`` may not run.

    Return ``None`` if the test is not possible: before Redis 7.0, or without permission for ``ACL DRYRUN``.
    """
    questions: list[tuple[object, ...]] = [("ACL", "DRYRUN", user, *command) for command in commands.values()]
    answers = pool.node(address).query_many(questions, keep_errors=True)
    if any(isinstance(answer, ReplyError) and not _is_unknown_command(answer) for answer in answers):
        return None
    return tuple(
        name for name, answer in zip(commands, answers) if not isinstance(answer, ReplyError) and str(answer) != "OK"
    )


def _is_unknown_command(error: ReplyError) -> bool:
    """Return whether ``ACL DRYRUN`` failed because the server does not know the tested command, which was renamed.

    That does not count as a denial, since Sentinel may be configured with the new name.
    """
    return error.message.startswith("Command ")
