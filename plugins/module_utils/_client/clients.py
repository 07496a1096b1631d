# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Lists and closes a node's client connections, and demotes a master without crashing its blocked workers.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable

from .._model.address import Address
from .._model.errors import ReplyError
from .._model.release import ClosingCost, blocked_workers
from .._model.replies import ClientRow, parse_client_list
from .connection import Client

NOBODY = 2**63 - 1
"""The id of no connection. To close it shows whether the node permits closing."""
CLOSING_BUDGET_MS = 500
"""How long closing workers may delay a demotion that has no lease."""


def other_connections(client: Client, timeout_s: float) -> tuple[int, list[ClientRow]]:
    """The id of this connection, and all other connections of the node.

    Raises:
        ServerError: The node cannot be asked.
    """
    own, listing = client.query_many([("CLIENT", "ID"), ("CLIENT", "LIST")], timeout_s=timeout_s)
    return own, [row for row in parse_client_list(listing) if row.id != own]


def closing(rows: Iterable[ClientRow], in_one_command: bool = False) -> list[tuple[object, ...]]:
    """The commands that close these connections. One that is gone by then is no error."""
    ids = sorted(row.id for row in rows)
    if in_one_command and ids:
        return [("CLIENT", "KILL", "ID", *ids)]
    return [("CLIENT", "KILL", "ID", connection_id) for connection_id in ids]


def closing_blocked_workers(client: Client) -> list[tuple[object, ...]]:
    """The commands to send right before ``REPLICAOF``. None if the node would refuse them, so they cannot abort a transaction.

    Raises:
        LinkError: The node cannot be asked.
    """
    try:
        rows = parse_client_list(client.query("CLIENT", "LIST"))
        workers = blocked_workers(rows)[: ClosingCost(len(rows)).most_within(CLOSING_BUDGET_MS)]
        if workers:
            client.query("CLIENT", "KILL", "ID", NOBODY)
    except ReplyError:
        return []
    return closing(workers)


def demote_node(client: Client, master: Address) -> None:
    """Make a master follow another one, and close its blocked workers in the same write. ``REPLICAOF`` is sent once.

    This needs no fence: a job that the node hands out meanwhile is still on the master that it is about to copy.

    Raises:
        ServerError: The demotion has failed, or is in doubt.
    """
    client.execute_many_once([*closing_blocked_workers(client), ("REPLICAOF", master.host, master.port)])
