# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides what happens to the clients of the old master: which connections the demotion closes, and whether the pause outlasts it.

``_move/commands/disconnect_clients.py`` carries it out. Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace

from .libraries import ACTIVE_S, UNKNOWN, Closed, library_of
from .notes import warning
from .replies import BLOCKING_READS, ClientRow

READ_TIME_MS = 50
"""How long writes are paused before a connection in use is closed with the demotion.

A busy client may not have read the replies to its last writes. If it sends to a closed connection first, it loses them, and resends these writes.
"""
SLOW_CATCH_UP_MS = 3
"""If the demotion comes this long after the fence, the rest of the move is slow too, and a client that reconnects would be refused again."""

# Measured on loopback with 9,000 connections.
LIST_ROW_MS = 0.015
KILL_COMMAND_MS = 0.02
KILL_SCAN_MS = 0.000_009
"""Each ``CLIENT KILL`` scans all connections, and needs this long for each."""

LEASE_SHARE_FOR_ALL = 1 / 4
"""The share of the lease that may be spent on closing connections. The rest is the margin for a busy host."""
LEASE_SHARE_FOR_SOME = 1 / 16
"""The same if not all can be closed. A long pause for every writer is not worth it then."""
ALWAYS_IN_TIME = 200
"""So few connections are closed too quickly to make a lease run out."""


@dataclass(frozen=True)
class ClosingCost:
    """What it costs to list and close chosen connections of a node.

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
    """How the clients of the old master are released. By default all are closed last, once the Sentinels report the new master.

    Attributes:
        closes_blocked: Whether the demotion closes the connections that wait in a blocking read.
        closes_resenders: Whether it also closes those whose library then resends its writes.
        most_closed: How many connections it closes at most.
        workers_left: How many blocked connections exceed that limit, when the plan is made.
        resenders_left: How many connections in use of resending libraries exceed it.
        cost: What closing costs on this master.
        holds_after_ms: If the fence has stood this long by the demotion, waiting writes wait on until the Sentinels report the new master.
            ``None`` if they never do.
    """

    closes_blocked: bool = False
    closes_resenders: bool = False
    most_closed: int = 0
    workers_left: int = 0
    resenders_left: int = 0
    cost: ClosingCost = NO_CONNECTIONS
    holds_after_ms: int | None = None

    @property
    def wait_ms(self) -> int:
        """How long the fence stands at least."""
        return READ_TIME_MS if self.closes_resenders else 0

    def holds_pause(self, fenced_for_ms: float) -> bool:
        return self.holds_after_ms is not None and fenced_for_ms >= self.holds_after_ms

    def for_next_attempt(self) -> Release:
        """With less work under the fence: on a busy host, the time given to clients may be why the lease ran out."""
        return replace(
            self, closes_resenders=False, most_closed=max(self.most_closed // 8, min(self.most_closed, ALWAYS_IN_TIME))
        )

    def to_list(self, rows: Sequence[ClientRow]) -> list[ClientRow]:
        """Of the connections before the fence, those that the demotion may close. They are listed again under the fence."""
        return _candidates(rows, self.closes_resenders)[: self.most_closed]

    def to_close(self, rows: Sequence[ClientRow]) -> list[ClientRow]:
        """Of the connections under the fence, those that the demotion closes."""
        resenders = filter(_resends_safely, rows) if self.closes_resenders else ()
        return [*blocked_workers(rows), *sorted(resenders, key=lambda row: row.idle_s)][: self.most_closed]


def plan_release(rows: Sequence[ClientRow], cost: ClosingCost, lease_ms: int, pause_ms: int, is_quick: bool) -> Release:
    """Decide how the clients of a fenced master are released.

    Args:
        rows: The connections of applications.
        cost: What it costs to close some of them.
        lease_ms: The lease of the pause. It also bounds the work behind a fence by settings.
        pause_ms: How long writes can be paused without a renewal. 0 if the fence refuses them.
        is_quick: Whether the module promotes. If Sentinel does, writes would wait for over a second.
    """
    resenders = sum(may_close_early(row) and row.idle_s <= ACTIVE_S and not _is_worker(row) for row in rows)
    # Spring's stream listener connects anew for each poll. The wait for resenders lets it arrive, so that it is closed and not refused.
    listens = any(row.command == "xreadgroup" and library_of(row).closed == Closed.IF_WAITING for row in rows)
    workers = sum(map(_is_worker, rows))
    most_closed = cost.most_within(LEASE_SHARE_FOR_ALL * lease_ms)
    closes_resenders = (resenders > 0 or listens) and pause_ms >= 4 * READ_TIME_MS and workers < most_closed
    needed = workers + (resenders if closes_resenders else 0)
    if len(_candidates(rows, closes_resenders)) > most_closed:
        fitting = max(count for count in (0, workers, needed) if count <= most_closed)
        most_closed = min(most_closed, fitting + cost.most_within(LEASE_SHARE_FOR_SOME * lease_ms))
    return Release(
        closes_blocked=True,
        closes_resenders=closes_resenders,
        most_closed=most_closed,
        workers_left=max(0, sum(row.is_blocked for row in rows) - most_closed),
        resenders_left=max(0, needed - most_closed) if closes_resenders else 0,
        cost=cost,
        holds_after_ms=_holds_after_ms(rows) if is_quick and pause_ms > 0 else None,
    )


def _holds_after_ms(rows: Sequence[ClientRow]) -> int | None:
    libraries = {library_of(row) for row in rows}
    # The pause is the whole server's.
    if not libraries or not all(library.may_wait for library in libraries):
        return None
    return SLOW_CATCH_UP_MS if all(library.reconnects_if_refused for library in libraries) else 0


def release_warnings(release: Release) -> list[str]:
    """A warning for the plan if the demotion cannot close all connections that need it."""
    limit = f"the write pause leaves time to close only {release.most_closed} of the master's {release.cost.connections} connections"
    if release.workers_left:
        effect = f"about {release.workers_left} blocking reads will fail with UNBLOCKED, on which workers of Celery and RQ exit"
        return [warning(f"{limit}: {effect}. Stop the workers for the move, or let a supervisor restart them")]
    if release.resenders_left:
        return [warning(f"{limit}: about {release.resenders_left} that would resend their writes will get READONLY")]
    return []


def _is_worker(row: ClientRow) -> bool:
    return row.command in BLOCKING_READS


def _candidates(rows: Sequence[ClientRow], with_resenders: bool) -> list[ClientRow]:
    """The connections that a demotion may close, the most urgent first: blocked workers, other workers, and the most recently used."""
    found = [row for row in rows if row.is_waiting or _is_worker(row) or (with_resenders and may_close_early(row))]
    return sorted(found, key=lambda row: (not _is_worker(row), not row.is_waiting, row.idle_s))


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


def _resends_safely(row: ClientRow) -> bool:
    """Whether a connection, listed under a pause, resends only writes that have not run if it is closed now."""
    return (
        may_close_early(row)
        and not (row.is_blocked or row.is_in_transaction or row.has_output or row.command in ("wait", "waitaof"))
        and (row.is_waiting or library_of(row).closed == Closed.WITH_DEMOTION)
    )
