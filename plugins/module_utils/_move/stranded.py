# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Disconnects "stranded" clients, which reconnect to a demoted master and keep writing or publishing there.

A proxy, a virtual address or a DNS name leads to the old master until it has followed the move. A client that
reconnects meanwhile is stranded if it connects anew only when its connection closes. This module is private to the
collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from typing import Callable

from .._client.clients import kill_commands, other_connections
from .._client.clock import Clock
from .._client.connection import Client
from .._client.polling import polling_loop
from .._model.address import Address
from .._model.errors import ServerError
from .._model.notes import warning
from .._model.refusals import (
    MAY_WRITE,
    PUBLISHING,
    Refusals,
    active_clients,
    clients_in_words,
    senders,
    writers,
)
from .._model.replies import ClientRow
from .._model.wording import joined
from .._plan.clients import group_key
from .arrivals import Arrivals
from .publishers import ANSWER_S, Publishers, read_refusals

LONGEST_S = 15.0
"""The maximum time spent disconnecting stranded clients. keepalived needs up to ten seconds to move an address."""
COMES_BACK_S = 0.5
"""How long a client whose connection was closed may take to show up again, if nothing points to a proxy."""
QUIET_S = 1.5
"""How long no write must be rejected before the stranded clients count as gone.

Many clients wait for a second before they reconnect.
"""
POLL_S = 0.1
SLOW_POLL_AFTER_S, SLOW_POLL_S = 7.0, 0.5
"""With its default counts, HAProxy needs up to six intervals to mark a node down.

A client that is still there after that may know no other address.
"""
RARE_PUBLISHER_S = 5
"""A client that publishes at least this often is waited for. It reconnects only with its next message."""
MAX_UNEXPLAINED_POLLS = 3
"""After this many polls with rejected writes but no identifiable writer, all active connections are closed.

``CLIENT LIST`` shows only the last command of a connection, and that may be a read.
"""

Connect = Callable[[Address], Client]


def time_to_wait_s(rows: Sequence[ClientRow], now: Refusals, before: Refusals) -> float:
    """Return how long to watch for clients reconnecting to a demoted master, or 0 if none is expected to.

    A Sentinel-aware client moves to the new master after one rejected write. So clients are expected to reconnect if
    they have stayed despite rejected writes, or if a proxy runs health checks against this node.

    Args:
        rows: The demoted master's ``CLIENT LIST``, taken before its clients are disconnected.
        now: The demoted master's current counters of rejected commands.
        before: The same counters when the run began.
    """
    refused = [name for name, count in now.commands.items() if count and name in MAY_WRITE]
    active = active_clients(rows)
    count = now.since(before).writes
    # Each client that leaves by itself was refused once, and has opened a connection to be refused again.
    has_stayed = bool(active) and (count or 0) > max(0, now.connections - before.connections)
    writes = bool(writers(active, refused))
    if now.quits and (writes or (count and active)):
        return QUIET_S
    return COMES_BACK_S if has_stayed or (writes and count != 0) else 0.0


class Stranded:
    """Watches a demoted master, and disconnects clients that keep trying to write to it.

    Args:
        address: The demoted master.
        clock: The clock.
        refusals: That node's counters of rejected commands when all its connections were closed.
        wait_s: How long to wait for the first client to come back.
        longest_s: When to give up, counted from now.
        accepted: Commands that belong on the master although a replica accepts them, such as ``PUBLISH``. No counter
            tells them from replicated ones, so each poll lists the connections if any are given.
        publishers: Finds the publishers that this list does not show.
        arrivals: The old master's writers. The watch lasts ``COMES_BACK_S`` at least, or until they are on the new one.

    Attributes:
        closed: How many connections it has closed.
    """

    def __init__(
        self,
        address: Address,
        clock: Clock,
        refusals: Refusals,
        wait_s: float,
        longest_s: float,
        accepted: Collection[str] = (),
        publishers: Publishers | None = None,
        arrivals: Arrivals | None = None,
    ) -> None:
        self.address = address
        self._clock = clock
        self._refusals = refusals
        self._began_s = self._refused_at_s = self._polled_at_s = clock.now_s()
        self._poll_at_s = self._began_s + POLL_S
        self._quiet_at_s = self._began_s + wait_s
        self._latest_s = self._began_s + min(longest_s, LONGEST_S)
        self.closed = self._unexplained = self._polls_with_refusals = 0
        self._last: Sequence[ClientRow] = ()
        self._last_of_group: dict[tuple[str, str, str], tuple[float, ClientRow]] = {}
        self._accepted, self._publishers, self._arrivals = accepted, publishers, arrivals
        self._accepted_at_s: dict[str, float] = {}
        self._is_refusing = self._is_master = self._is_over = self._awaits_publishers = False

    @property
    def expects_return(self) -> bool:
        """Return whether there is a sign that a client will reconnect to the demoted master."""
        return not self._is_over and (self._polled_at_s < self._quiet_at_s or self._awaits_publishers)

    @property
    def is_pending(self) -> bool:
        """Return whether polling should continue, because a client may still reconnect to the demoted master."""
        is_early = not self._is_over and self._polled_at_s < self._began_s + COMES_BACK_S
        return self.expects_return or (is_early and self._arrivals is not None and self._arrivals.are_awaited)

    @property
    def _has_seen_clients(self) -> bool:
        """Return whether clients have come back. A single refused write may be that of a client on its way out."""
        return bool(self.closed) or self._polls_with_refusals > 1

    @property
    def still_refused(self) -> tuple[ClientRow, ...]:
        """Return the clients that had to be disconnected recently, as one connection per host, user and library."""
        recent = (row for at_s, row in self._last_of_group.values() if self._polled_at_s < at_s + QUIET_S)
        return tuple(recent) if self._is_refusing else ()

    def look_for_arrivals(self, node: Connect, is_last: bool = False) -> None:
        """Look for the writers on the new master, if that can end the wait or if this ``is_last`` chance to see them."""
        arrivals = self._arrivals
        if arrivals is not None and (is_last or (arrivals.is_cheap and self.is_pending and not self.expects_return)):
            arrivals.look(node(arrivals.master))

    def poll_if_due(self, node: Connect) -> None:
        """Disconnect clients that wrote or published since the last poll, if the next poll is due.

        It never waits, and raises no error.
        """
        now_s = self._clock.now_s()
        if self._is_over or now_s < self._poll_at_s:
            return
        self._polled_at_s = now_s
        try:
            self._poll(node)
        except ServerError:
            # The run reports a node that does not answer. It refuses nobody meanwhile.
            self._is_refusing = False
        self._awaits_publishers = (
            self._publishers is not None
            # A second more, because CLIENT LIST rounds idle times, and the client needs time to connect.
            and self._quiet_at_s <= now_s < self._refused_at_s + RARE_PUBLISHER_S + 1
            and self._publishers.may_be_missing(node(self._publishers.master), now_s)
        )
        is_slow = self._awaits_publishers or now_s - self._began_s >= SLOW_POLL_AFTER_S
        self._poll_at_s = now_s + (SLOW_POLL_S if is_slow else POLL_S)
        self._is_over = self._is_master or now_s >= self._latest_s

    def wait(self, node: Connect, stop_requested: Callable[[], bool], meanwhile: Callable[[], None]) -> str:
        """Keep disconnecting clients until the demoted master rejects no more writes, or time runs out.

        ``meanwhile`` is called before each sleep. Return a note for the user, or an empty string if no client
        reconnected and no writer is missing.
        """
        for sleeps, _unused in enumerate(polling_loop(self._clock, self._until_next_poll_s, before_sleep=meanwhile)):
            if sleeps:
                self.poll_if_due(node)
                self.look_for_arrivals(node)
            if not self.is_pending or stop_requested():
                break
        self.look_for_arrivals(node, is_last=True)
        return self._note(node)

    def _until_next_poll_s(self, _waited_s: float) -> float:
        return max(0.001, self._poll_at_s - self._clock.now_s())

    def _poll(self, node: Connect) -> None:
        client = node(self.address)
        now, is_master = read_refusals(client)
        new, self._refusals = now.since(self._refusals), now
        if is_master:
            self._is_master = True
            return
        if new.writes == 0:
            self._unexplained = 0
        listed = other_connections(client, ANSWER_S)[1] if new.writes != 0 or self._accepted else []
        unrefused = senders(listed, self._accepted)
        self._accepted_at_s.update({row.command.upper(): self._polled_at_s for row in unrefused})
        unrefused += self._hidden_publishers(node, listed)
        rows = list(dict.fromkeys([*(self._refused(listed, new) if new.writes != 0 else ()), *unrefused]))
        if rows:
            client.query_many(kill_commands(rows), ANSWER_S, keep_errors=True)
            self.closed += len(rows)
            self._last = rows
            self._last_of_group.update({group_key(row): (self._polled_at_s, row) for row in rows})
        self._polls_with_refusals += bool(new.writes)
        # A client that connects for each write is seldom listed, so only the counter shows that it has not left.
        if rows or self._unexplained or (new.writes and self._has_seen_clients):
            self._refused_at_s = self._clock.now_s()
            self._quiet_at_s = self._refused_at_s + QUIET_S
        self._is_refusing = self._has_seen_clients and self._polled_at_s < self._quiet_at_s

    def _hidden_publishers(self, node: Connect, listed: list[ClientRow]) -> list[ClientRow]:
        """Return all active connections if somebody publishes whom the last commands do not show."""
        if (publishers := self._publishers) is None:
            return []
        if senders(listed, PUBLISHING):
            publishers.count_anew()
            return []
        if not publishers.are_at_replica(node(self.address), node(publishers.master), self._polled_at_s):
            return []
        self._accepted_at_s["PUBLISH"] = self._polled_at_s
        # This spares the Sentinels that may not name their connections.
        return active_clients(senders(listed, {row.command for row in listed}))

    def _refused(self, rows: Sequence[ClientRow], new: Refusals) -> list[ClientRow]:
        found = writers(rows, new.commands)
        # A client that connects for each request is refused once for each connection, and needs no help.
        is_unexplained = not found and (new.writes or 0) > new.connections
        self._unexplained = self._unexplained + 1 if is_unexplained else 0
        if self._unexplained < MAX_UNEXPLAINED_POLLS:
            return found
        self._unexplained = 0
        return active_clients(rows)

    def _note(self, node: Connect) -> str:
        if self._is_master:
            return f"{self.address} was a master again while its clients were being disconnected"
        advice = self._arrivals.advice(node(self.address)) if self._arrivals is not None else ""
        if not self._has_seen_clients:
            return advice
        took_s = self._refused_at_s - self._began_s
        if self._is_refusing:
            return self._note_of_those_who_stay(took_s)
        if self._awaits_publishers and self._accepted_at_s:
            return warning(
                f"publishers still came back to {self.address} after {took_s:.1f} s ({clients_in_words(self._last)}),"
                " and not all were seen on the new master. Subscribers on the new master miss what is published on a"
                " replica.",
                "Check that these clients connect to the new master.",
            )
        effect, missed = "could not write", ""
        if self._accepted_at_s:
            effect = "kept using it"
            missed = (
                f" What they sent with {joined(sorted(self._accepted_at_s))} meanwhile did not reach the new master."
            )
        closed = f" ({clients_in_words(self._last)}); their connections were closed again" if self.closed else ""
        return (
            f"clients came back to {self.address} and {effect} for {took_s:.1f} s{closed}.{missed} Possible causes: a proxy or virtual address that had not"
            " switched yet, or a library that reconnects without asking Sentinel (docs/reference/clients.md)"
        ) + (advice and f". {advice}")

    def _note_of_those_who_stay(self, took_s: float) -> str:
        advice = "closing their connections did not help; point these clients to the new master"
        commands = sorted(name for name, at_s in self._accepted_at_s.items() if self._polled_at_s < at_s + QUIET_S)
        who = clients_in_words(self._last)
        if not commands:
            seen = f" (last closed: {who}): closing their connections did not help" if self.closed else ""
            return warning(
                f"{self.address} still refused writes after {took_s:.1f} s{seen}.",
                "Point these clients, or their proxy or virtual address, to the new master. Or run the failback.",
            )
        # These clients get no error, so nobody else will tell the operator.
        return warning(
            f"clients still sent {joined(commands)} to {self.address} after {took_s:.1f} s (last closed: {who}). A"
            f" replica accepts such commands but does not pass them on to its master: {advice}"
        )
