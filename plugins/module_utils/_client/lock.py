# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The lock against concurrent runs on one master: a connection to that master with a well-known client name.

It ends with the connection, so a killed run leaves none. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable

from .._model.replies import OWN_NAME_PREFIX, ClientRow, parse_client_list
from .connection import Client

LOCK_NAME = f"{OWN_NAME_PREFIX}failover"


def take_lock(client: Client) -> ClientRow | None:
    """Claim the lock against concurrent runs, by giving this connection to the master the lock's client name.

    Return ``None`` on success, or the connection of the run that already holds the lock.

    Raises:
        ServerError: The master cannot be asked.
    """
    client.set_name(LOCK_NAME)
    own_id = int(client.query("CLIENT", "ID"))
    return earlier_holder(parse_client_list(client.query("CLIENT", "LIST")), own_id)


def earlier_holder(rows: Iterable[ClientRow], own_id: int) -> ClientRow | None:
    """Return the connection of another run that holds the lock, or ``None``.

    The holder is the oldest connection named ``LOCK_NAME``. It must be older than ours, ``own_id``.
    """
    return min((row for row in rows if row.name == LOCK_NAME and row.id < own_id), key=lambda row: row.id, default=None)
