# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides when a switchover disconnects each client of the old master, and how long their writes stay paused.

``_move/commands/disconnect_clients.py`` carries it out. Pure. This module is private to the collection
redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace

from .libraries import ACTIVE_S, UNKNOWN, Closed, library_of
from .notes import warning
from .replies import BLOCKING_READS, ClientRow

READ_TIME_MS = 50
"""How long writes stay paused before active connections are closed, so that clients can read pending replies.

A busy client may not have read the replies to its last writes. If it sends to a closed connection first, it loses them,
and resends these writes.
"""
READ_POLL_MS = 5
"""How often the connections are listed in that time, if it may end early.

A client that does not await its replies shows it by then.
"""
SLOW_CATCH_UP_MS = 3
"""A catch-up this long predicts a slow switchover, so writes stay paused until the Sentinels report the new master.

Otherwise a client that reconnects after ``-READONLY`` would be sent to the old master again.
"""

# Measured on loopback with 9,000 connections.
LIST_ROW_MS = 0.015
KILL_COMMAND_MS = 0.02
KILL_SCAN_MS = 0.000_009
"""The time that one ``CLIENT KILL`` takes for each open connection, since it scans them all."""

LEASE_SHARE_FOR_ALL = 1 / 4
"""The share of the ``CLIENT PAUSE`` timeout (the lease) that may be spent on closing connections.

The rest is the margin for a busy host.
"""
LEASE_SHARE_FOR_SOME = 1 / 16
"""The smaller share of the ``CLIENT PAUSE`` timeout that is spent if there are too many connections to close all.

A partial result is not worth a long pause for every writer.
"""
ALWAYS_CLOSABLE_CONNECTIONS = 200
"""This many connections can always be closed before the write pause expires."""


@dataclass(frozen=True)
class ClosingCost:
    """Estimates the time that ``CLIENT LIST`` and ``CLIENT KILL`` take for selected connections of a node.

    Attributes:
        connections: How many connections the node has.
        in_one_command: Whether its ``CLIENT KILL`` takes many ids.
    """

    connections: int = 0
    in_one_command: bool = False

    @property
    def each_ms(self) -> float:
        return LIST_ROW_MS + (0 if self.in_one_command else KILL_COMMAND_MS + KILL_SCAN_MS * self.connections)

    def most_within(self, budget_ms: float) -> int:
        return int(budget_ms / self.each_ms)


NO_CONNECTIONS = ClosingCost()


@dataclass(frozen=True)
class Release:
    """The plan for disconnecting the old master's clients.

    By default all are closed last, once the Sentinels report the new master.

    Attributes:
        closes_blocked: Whether the demotion closes the connections that wait in a blocking read.
        closes_resenders: Whether it also closes those whose library then resends its writes.
        may_end_wait: Whether the delay that lets those clients read their pending replies may end early, once each has
            sent a new write that the pause blocks.
        most_closed: The largest number of connections to close with the demotion.
        workers_left: How many blocked connections exceed that limit, when the plan is made.
        resenders_left: How many active connections whose library resends writes exceed that limit.
        cost: The estimated time to close connections on this master.
        holds_after_ms: If writes have been paused this long by the time of the demotion, they stay paused until the
            Sentinels report the new master. ``None`` if they never do.
    """

    closes_blocked: bool = False
    closes_resenders: bool = False
    may_end_wait: bool = False
    most_closed: int = 0
    workers_left: int = 0
    resenders_left: int = 0
    cost: ClosingCost = NO_CONNECTIONS
    holds_after_ms: int | None = None

    @property
    def wait_ms(self) -> int:
        """Return the longest time that the master's demotion is delayed so that clients can read pending replies."""
        return READ_TIME_MS if self.closes_resenders else 0

    @property
    def poll_ms(self) -> int:
        """Return how long to sleep before each ``CLIENT LIST`` that checks whether paused clients can be closed yet."""
        return min(self.wait_ms, READ_POLL_MS) if self.may_end_wait else self.wait_ms

    def has_waited_enough(self, rows: Iterable[ClientRow]) -> bool:
        """Return whether the clients to be disconnected have read their pending replies, so that the wait can end.

        A client shows this by sending one more write, which the write pause blocks, and nothing after it. Closing
        earlier could discard the reply to an ``INCR``, which the library would then send a second time.
        """
        in_use = [row for row in rows if may_close_early(row) and row.idle_s <= ACTIVE_S and not row.is_blocked]
        return (
            bool(in_use)
            and self.may_end_wait
            and all(
                library_of(row).closed == Closed.IF_WAITING and row.is_waiting and not row.has_input for row in in_use
            )
        )

    def holds_pause(self, fenced_for_ms: float) -> bool:
        """Return whether writes stay paused after the demotion, until the Sentinels report the new master.

        ``fenced_for_ms`` is how long writes to the old master have been stopped so far.
        """
        return self.holds_after_ms is not None and fenced_for_ms >= self.holds_after_ms

    def for_next_attempt(self) -> Release:
        """Return a plan that disconnects fewer clients, to retry a switchover whose ``CLIENT PAUSE`` expired too early.

        On a busy host, disconnecting the clients may be what used up the pause.
        """
        return replace(
            self,
            closes_resenders=False,
            most_closed=max(self.most_closed // 8, min(self.most_closed, ALWAYS_CLOSABLE_CONNECTIONS)),
        )

    def to_list(self, rows: Sequence[ClientRow]) -> list[ClientRow]:
        """Return the old master's connections that may need closing when it is demoted, at most ``most_closed``.

        ``rows`` is its ``CLIENT LIST`` from before the write pause. The selected connections are listed again during
        the pause, for the final choice.
        """
        return _closable_connections(rows, self.closes_resenders)[: self.most_closed]

    def to_close(self, rows: Sequence[ClientRow]) -> list[ClientRow]:
        """Return the connections to close when the old master is demoted, at most ``most_closed``.

        ``rows`` is its ``CLIENT LIST`` from during the write pause. Clients in a blocking read come first. If
        ``closes_resenders`` is set, clients that can safely resend their writes follow.
        """
        resenders = filter(_can_close_without_duplicate_write, rows) if self.closes_resenders else ()
        return [*blocked_workers(rows), *sorted(resenders, key=lambda row: row.idle_s)][: self.most_closed]


def plan_release(rows: Sequence[ClientRow], cost: ClosingCost, lease_ms: int, pause_ms: int, is_quick: bool) -> Release:
    """Decide which clients are disconnected with the master's demotion, within the time that the write pause allows.

    Args:
        rows: The connections of applications.
        cost: The estimated time to close connections on this master.
        lease_ms: The timeout of ``CLIENT PAUSE``. It also limits the closing if ``min-replicas-to-write`` stops the
            writes instead.
        pause_ms: How long writes can be paused without a renewal. 0 if writes are rejected instead of paused.
        is_quick: Whether the module promotes. If Sentinel does, writes would wait for over a second.
    """
    in_use = [row for row in rows if may_close_early(row) and row.idle_s <= ACTIVE_S and not _uses_blocking_reads(row)]
    resenders = len(in_use)
    # Spring's stream listener connects anew for each poll. The wait for resenders lets it arrive, so that it is closed
    # and not refused.
    listens = any(row.command == "xreadgroup" and library_of(row).closed == Closed.IF_WAITING for row in rows)
    workers = sum(map(_uses_blocking_reads, rows))
    most_closed = cost.most_within(LEASE_SHARE_FOR_ALL * lease_ms)
    closes_resenders = (resenders > 0 or listens) and pause_ms >= 4 * READ_TIME_MS and workers < most_closed
    needed = workers + (resenders if closes_resenders else 0)
    if len(_closable_connections(rows, closes_resenders)) > most_closed:
        fitting = max(count for count in (0, workers, needed) if count <= most_closed)
        most_closed = min(most_closed, fitting + cost.most_within(LEASE_SHARE_FOR_SOME * lease_ms))
    return Release(
        closes_blocked=True,
        closes_resenders=closes_resenders,
        may_end_wait=not listens and all(library_of(row).closed == Closed.IF_WAITING for row in in_use),
        most_closed=most_closed,
        workers_left=max(0, sum(row.is_blocked for row in rows) - most_closed),
        resenders_left=max(0, needed - most_closed) if closes_resenders else 0,
        cost=cost,
        holds_after_ms=_min_catch_up_to_extend_pause_ms(rows) if is_quick and pause_ms > 0 else None,
    )


def _min_catch_up_to_extend_pause_ms(rows: Sequence[ClientRow]) -> int | None:
    """Return how long the replica's catch-up must take before the write pause is extended past the demotion.

    An extended pause lasts until the Sentinels report the new master. The answer depends on the client libraries in
    ``rows``: 0 means always extend, and ``None`` never, as when one library would not tolerate the wait.
    """
    libraries = {library_of(row) for row in rows}
    # The pause is the whole server's.
    if not libraries or not all(library.may_wait for library in libraries):
        return None
    return SLOW_CATCH_UP_MS if all(library.reconnects_if_refused for library in libraries) else 0


def release_warnings(release: Release) -> list[str]:
    """Return a warning if the write pause is too short to disconnect all the old master's affected clients.

    Clients left connected get ``UNBLOCKED`` or ``READONLY`` errors. ``release`` is the plan for disconnecting them. The
    list is empty if the time is enough.
    """
    limit = (
        f"the write pause leaves time to close only {release.most_closed} of the master's {release.cost.connections} "
        "connections"
    )
    if release.workers_left:
        effect = (
            f"about {release.workers_left} blocking reads may fail with UNBLOCKED, an error that makes Celery and RQ "
            "workers exit"
        )
        return [warning(f"{limit}: {effect}. Stop such workers for the switchover, or let a supervisor restart them")]
    if release.resenders_left:
        return [
            warning(
                f"{limit}: about {release.resenders_left} connections would be closed only after the switchover, and "
                "may get READONLY errors until then"
            )
        ]
    return []


def _uses_blocking_reads(row: ClientRow) -> bool:
    return row.command in BLOCKING_READS


def _closable_connections(rows: Sequence[ClientRow], with_resenders: bool) -> list[ClientRow]:
    """Return the connections that may be closed when the master is demoted, the most urgent first.

    Job workers in a blocking read come first, then other workers, then the most recently used connections.
    ``with_resenders`` adds clients whose library resends unanswered writes.
    """
    found = [
        row for row in rows if row.is_waiting or _uses_blocking_reads(row) or (with_resenders and may_close_early(row))
    ]
    return sorted(found, key=lambda row: (not _uses_blocking_reads(row), not row.is_waiting, row.idle_s))


def blocked_workers(rows: Iterable[ClientRow]) -> list[ClientRow]:
    """Return the application connections in a blocking read such as ``BLPOP``, to close before demoting a master.

    ``REPLICAOF`` answers them with ``-UNBLOCKED``, on which workers of Celery and RQ exit. After a closed connection
    they reconnect. Unsent output may be a job that was popped, so such a connection is left open.
    """
    return [row for row in rows if row.is_blocked and row.is_application and not row.has_output]


def may_split_transaction(row: ClientRow) -> bool:
    """Return whether closing a connection could break up a transaction.

    That can happen if it is inside ``MULTI``, and its library may resend the rest as single commands.
    """
    library = library_of(row)
    return row.is_in_transaction and row.is_application and (library is UNKNOWN or library.closed == Closed.IF_WAITING)


def may_close_early(row: ClientRow) -> bool:
    """Return whether a client resends unanswered writes, and so may be disconnected as soon as the master is demoted.

    Subscribers and connections that are not an application's are excluded.
    """
    return library_of(row).closed != Closed.LAST and row.is_application and not row.is_subscriber


def _can_close_without_duplicate_write(row: ClientRow) -> bool:
    """Return whether closing this connection during the write pause cannot make its client apply a write twice."""
    return (
        may_close_early(row)
        and not (row.is_blocked or row.is_in_transaction or row.has_output or row.command in ("wait", "waitaof"))
        and (row.is_waiting or library_of(row).closed == Closed.WITH_DEMOTION)
    )
