# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Asks a node who else is connected to it.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.replies import ClientRow, parse_client_list
from .connection import Client


def other_connections(client: Client, timeout_s: float) -> tuple[int, list[ClientRow]]:
    """The id of this connection, and all other connections of the node.

    Raises:
        ServerError: The node cannot be asked.
    """
    own, listing = client.query_many([("CLIENT", "ID"), ("CLIENT", "LIST")], timeout_s=timeout_s)
    return own, [row for row in parse_client_list(listing) if row.id != own]
