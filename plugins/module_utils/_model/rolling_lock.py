# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The lock of a rolling maintenance: a connection to each node, whose client name says which nodes are being maintained.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable

from .replies import OWN_NAME_PREFIX, ClientRow

PREFIX = f"{OWN_NAME_PREFIX}rolling/"
FREE_AFTER_S = 15
"""A connection that is idle for so long holds no lock. That of a dead host may stay open for good."""


def lock_name(run: str, turn: int, maintained: Iterable[str]) -> str:
    """Return the client name of a run's lock. The highest ``turn`` counts, because older connections may linger."""
    return f"{PREFIX}{run}/{turn:020}/{','.join(maintained)}"


def holders(rows: Iterable[ClientRow]) -> dict[str, ClientRow]:
    """Return the newest connection of each run that holds the lock, from a node's ``CLIENT LIST``."""
    alive = (row for row in rows if row.name.startswith(PREFIX) and row.idle_s < FREE_AFTER_S)
    return {row.name.split("/")[1]: row for row in sorted(alive, key=lambda row: row.name)}


def maintained_nodes(rows: Iterable[ClientRow]) -> frozenset[str]:
    """Return the addresses of the nodes that a rolling maintenance may take down at any moment."""
    return frozenset(node for row in holders(rows).values() for node in row.name.rpartition("/")[2].split(",") if node)
