# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Lists and closes a node's client connections, and points a node to a master without crashing its blocked clients.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable

from .._model.address import Address
from .._model.errors import ReplyError
from .._model.release import ClosingCost, blocked_workers
from .._model.replica_clients import blocking_readers
from .._model.replies import ClientRow, parse_client_list
from .connection import Client

UNUSED_CLIENT_ID = 2**63 - 1
"""A client id that no connection has. Killing it tests the permission for ``CLIENT KILL``."""
CLOSING_BUDGET_MS = 500
"""How long closing blocked clients may delay a demotion that is made without a write pause."""
CLIENT_LIST_TIMEOUT_S = 3.0
"""The timeout of ``CLIENT LIST`` outside the write pause. A busy node may have thousands of connections."""


def other_connections(client: Client, timeout_s: float) -> tuple[int, list[ClientRow]]:
    """Return the ``CLIENT ID`` of ``client``, and the ``CLIENT LIST`` rows of all other connections to its node.

    Raises:
        ServerError: The node cannot be asked.
    """
    own, listing = client.query_many([("CLIENT", "ID"), ("CLIENT", "LIST")], timeout_s=timeout_s)
    return own, [row for row in parse_client_list(listing) if row.id != own]


def kill_commands(rows: Iterable[ClientRow], in_one_command: bool = False) -> list[tuple[object, ...]]:
    """Return the ``CLIENT KILL`` commands for these connections.

    They succeed even if a connection has closed already.

    ``in_one_command`` puts all ids into a single command, which not every server version accepts.
    """
    ids = sorted(row.id for row in rows)
    if in_one_command and ids:
        return [("CLIENT", "KILL", "ID", *ids)]
    return [("CLIENT", "KILL", "ID", connection_id) for connection_id in ids]


def kill_blocked_commands(client: Client, is_master: bool) -> list[tuple[object, ...]]:
    """Return the ``CLIENT KILL`` commands for clients in a blocking read, to send right before ``REPLICAOF``.

    Empty if the node would deny them, so that they cannot abort a transaction.

    Raises:
        LinkError: The node cannot be asked.
    """
    try:
        rows = parse_client_list(client.query("CLIENT", "LIST"))
        blocked = blocked_workers(rows) if is_master else blocking_readers(rows)
        workers = blocked[: ClosingCost(len(rows)).most_within(CLOSING_BUDGET_MS)]
        if workers:
            client.query("CLIENT", "KILL", "ID", UNUSED_CLIENT_ID)
    except ReplyError:
        return []
    return kill_commands(workers)


def commands_to_follow(client: Client, master: Address, is_master: bool) -> list[tuple[object, ...]]:
    """Return the commands that repoint a node: ``CLIENT KILL`` for clients in blocking reads, then ``REPLICAOF``.

    Raises:
        LinkError: The node cannot be asked.
    """
    return [*kill_blocked_commands(client, is_master), ("REPLICAOF", master.host, master.port)]


def point_to(client: Client, master: Address, is_master: bool) -> None:
    """Disconnect a node's clients in blocking reads and send ``REPLICAOF``, in one pipeline that is never retried.

    Writes need not be paused first, even if the node ``is_master``: a job that a worker pops in between still exists on
    the master from which the node is about to resync.

    Raises:
        ServerError: The command failed, or it is unknown whether it ran.
    """
    client.execute_many_once(commands_to_follow(client, master, is_master))
