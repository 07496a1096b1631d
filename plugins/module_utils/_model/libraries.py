# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What is known of client libraries, and which connections a demotion closes. docs/clients.md has the measurements.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from .replies import ClientRow
from .text_enum import TextEnum

ACTIVE_S = 1
"""A connection that was idle for no longer than this is in use."""
READ_TIME_MS = 50
"""How long writes are paused before a connection in use is closed with the demotion.

A busy client may not have read the replies to its last writes. If it sends to a closed connection first, it loses them, and resends these writes.
"""


class Closed(TextEnum):
    """When the connections of a library are closed. A blocked worker is closed with the demotion, whatever its library."""

    WITH_DEMOTION = "with_demotion"
    IF_WAITING = "if_waiting"
    LAST = "last"


@dataclass(frozen=True)
class Library:
    """How a library behaves at its default settings.

    Attributes:
        sees: What the application sees if its connections are closed last, once the Sentinels report the new master.
        closed: A library that resends what was not answered, and that keeps a connection after ``-READONLY``, sees no error if it is closed earlier.
            ``IF_WAITING`` is for one that resends a transaction without its ``MULTI``: a connection whose command waits cannot begin one.
        may_wait: Whether its writes may wait until the Sentinels report the new master. A library that closes busy connections itself on that
            news would resend a pipeline of which a part has run.
    """

    sees: str
    closed: Closed = Closed.LAST
    may_wait: bool = False


_ERRORS = "errors until its connections are closed"
_ONE_ERROR = "about one error for each connection in use"
_FEW_ERRORS = "a few errors for each connection in use"
_RETRIES = "usually no error for single commands: the library retries"
UNKNOWN = Library("depends on the library: see docs/clients.md")
LIBRARIES = {
    "ioredis": Library(_ERRORS, Closed.WITH_DEMOTION, may_wait=True),
    "lettuce": Library(_ERRORS, Closed.IF_WAITING, may_wait=True),
    "redis-py": Library(_ONE_ERROR, may_wait=True),
    "valkey-py": Library(_ONE_ERROR, may_wait=True),
    "jedis": Library(_FEW_ERRORS, may_wait=True),
    "go-redis": Library(_RETRIES),
    "node-redis": Library(_RETRIES),
}
"""By ``lib-name``, in lower case."""


def library_name(row: ClientRow) -> str:
    """The name of a connection's library, without what a framework adds in brackets."""
    return row.library.partition("(")[0]


def library_of(row: ClientRow) -> Library:
    return LIBRARIES.get(library_name(row).lower(), UNKNOWN)


def blocked_workers(rows: Iterable[ClientRow]) -> list[ClientRow]:
    """The connections to close before a master is demoted.

    ``REPLICAOF`` answers them with ``-UNBLOCKED``, on which workers of Celery and RQ exit. After a closed connection they reconnect.
    Unsent output may be a job that was popped, so such a connection is left open.
    """
    return [row for row in rows if row.is_blocked and row.is_application and not row.has_output]


def may_split_transaction(row: ClientRow) -> bool:
    """Whether a connection is inside ``MULTI``, and its library may resend the rest of the transaction as single commands."""
    library = library_of(row)
    return row.is_in_transaction and row.is_application and (library is UNKNOWN or library.closed == Closed.IF_WAITING)


def may_close_early(row: ClientRow) -> bool:
    """Whether the demotion may close this connection, depending on what it is doing then."""
    return library_of(row).closed != Closed.LAST and row.is_application and not row.is_subscriber


def resenders(rows: Iterable[ClientRow]) -> list[ClientRow]:
    """The connections that resend their writes to the new master if the demotion closes them. ``rows`` are listed under a pause."""
    return [
        row
        for row in rows
        if may_close_early(row)
        and not (row.is_blocked or row.is_in_transaction or row.has_output or row.command in ("wait", "waitaof"))
        and (row.is_waiting or library_of(row).closed == Closed.WITH_DEMOTION)
    ]
