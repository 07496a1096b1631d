# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The lock that keeps two runs from changing the nodes of one master at the same time: a named connection to that master.

It ends with the connection, so a killed run leaves none. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable

from .._model.replies import OWN_NAME_PREFIX, ClientRow, parse_client_list
from .connection import Client

LOCK_NAME = f"{OWN_NAME_PREFIX}failover"


def take_lock(client: Client) -> ClientRow | None:
    """Take the lock with this connection. Return the connection of a run that has it already, if there is one.

    Raises:
        ServerError: The master cannot be asked.
    """
    client.set_name(LOCK_NAME)
    own_id = int(client.query("CLIENT", "ID"))
    return earlier_holder(parse_client_list(client.query("CLIENT", "LIST")), own_id)


def earlier_holder(rows: Iterable[ClientRow], own_id: int) -> ClientRow | None:
    """The oldest connection with the name of the lock, if it is older than ours."""
    return min((row for row in rows if row.name == LOCK_NAME and row.id < own_id), key=lambda row: row.id, default=None)
