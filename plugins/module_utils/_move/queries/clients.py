# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds out under the fence which connections the demotion closes.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence

from ..._client.pool import Message
from ..._model.address import Address
from ..._model.errors import ServerError
from ..._model.replies import BLOCKING_READS, ClientRow, parse_client_list
from ..context import Run
from .nodes import FAST_ANSWER_S

Rows = Sequence[ClientRow]


def listing_under_fence(run: Run, master: Address, blocked_clients: int) -> Message[Rows] | None:
    """The question for the connections that the demotion may close. ``None`` if there are none.

    To list thousands of connections would lengthen the write pause. So it asks for those that mattered right before the fence.
    """
    ids = [row.id for row in run.clients if row.is_waiting or row.command in BLOCKING_READS]
    if not ids and not blocked_clients:
        return None
    node = run.snapshot.node(master)
    by_id = len(ids) >= blocked_clients and node is not None and node.compatible_version >= (6, 2, 0)
    return _listing(run, master, ("ID", *ids) if by_id else ())


def with_every_blocked_client(run: Run, master: Address, listed: Rows | ServerError, blocked_clients: int) -> Rows:
    """The answer to :func:`listing_under_fence`, or all connections if somebody else was blocked at the fence. No rows if the node does not tell."""
    if isinstance(listed, ServerError):
        return ()
    if sum(row.is_blocked for row in listed) >= blocked_clients:
        return listed
    everybody = run.pool.exchange({master: _listing(run, master, ())})[master]
    return listed if isinstance(everybody, ServerError) else everybody


def _listing(run: Run, master: Address, only: tuple[object, ...]) -> Message[Rows]:
    command = ("CLIENT", "LIST", *only)
    return Message(run.pool.node(master), [command], lambda replies: parse_client_list(replies[0]), FAST_ANSWER_S)
