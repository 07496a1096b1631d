# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides which connections of a replica are closed when it is promoted, or pointed to another master.

Sentinel closes all of them, and libraries rely on that: StackExchange.Redis asks a node for its role when it connects,
and then only once a minute. ``_client/promotion_order.py`` carries it out. Pure. This module is private to the
collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence

from .libraries import ACTIVE_S, library_of
from .refusals import MAY_WRITE, writers
from .release import ClosingCost, may_split_transaction
from .replies import BLOCKING_READS, ClientRow

BATCH_MS = 4
"""How long closing connections may keep a new master from serving writes, at a time."""
LARGEST_BATCH = 100
"""``ClosingCost`` leaves out the work for each socket, which dominates where one command closes many."""


def batch_size(cost: ClosingCost) -> int:
    """Return how many client connections to close at a time, so that closing blocks the server only briefly."""
    return max(1, min(LARGEST_BATCH, cost.most_within(BATCH_MS)))


def closed_with_promotion(rows: Sequence[ClientRow], most: int) -> list[ClientRow]:
    """Select up to ``most`` application connections to close in the same transaction that promotes a replica.

    If there are more, idle ones are left for later, to keep the write pause short. Clients whose library caches the
    node's role come first, idle or not.
    """
    closable = [row for row in rows if _is_safe_to_close(row)]
    if len(closable) <= most:
        return closable
    urgent = [row for row in closable if library_of(row).remembers_role or row.idle_s <= ACTIVE_S]
    return sorted(urgent, key=lambda row: not library_of(row).remembers_role)[:most]


def closed_after_promotion(rows: Iterable[ClientRow], ids: Collection[int]) -> list[ClientRow]:
    """Select the connections in ``ids`` that still need closing on the new master, the most urgent first.

    ``rows`` is its current ``CLIENT LIST``. A client that writes is skipped, since it already knows that the node is a
    master. Closing it could discard the reply to a write, which it would then send a second time.
    """
    left = [row for row in rows if row.id in ids and _is_safe_to_close(row) and not _may_have_written(row)]
    return sorted(left, key=lambda row: (not library_of(row).remembers_role, row.idle_s))


def _is_safe_to_close(row: ClientRow) -> bool:
    """Return whether a connection can be closed without leaving a write unanswered or breaking up a transaction.

    Even a replica can have pending writes: during a rollback, they still wait for the write pause to end.
    """
    has_write_pending = (row.is_waiting and not row.is_blocked) or (row.has_output and _may_have_written(row))
    return not has_write_pending and not may_split_transaction(row)


def _may_have_written(row: ClientRow) -> bool:
    return bool(writers([row], MAY_WRITE))


def blocking_readers(rows: Iterable[ClientRow]) -> list[ClientRow]:
    """Return the clients that use blocking reads, to close before a replica is pointed to another master.

    ``REPLICAOF`` would fail their reads with ``-UNBLOCKED``. Clients between two reads are included, as happens on a
    busy stream. Reads on a replica consume nothing, so a lost reply can be read again.
    """
    readers = [row for row in rows if row.command in BLOCKING_READS and row.is_application]
    return sorted(readers, key=lambda row: not row.is_waiting)
