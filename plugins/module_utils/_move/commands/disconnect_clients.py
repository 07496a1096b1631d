# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Disconnects the old master's clients: some with the demotion, the rest after the promotion.

``_model/release.py`` decides which.

Some libraries look for the new master only when their connection is closed. This module is private to the collection
redis_ha.sentinel.
"""

from __future__ import annotations

import contextlib
from collections.abc import Sequence

from ..._client.clients import CLIENT_LIST_TIMEOUT_S, kill_commands, other_connections
from ..._client.connection import KILL_CLIENTS, SHORTEST_WAIT_S, Client
from ..._client.lock import LOCK_NAME
from ..._client.pool import Message
from ..._model.address import Address
from ..._model.errors import ServerError
from ..._model.libraries import ACTIVE_S, library_of, with_libraries
from ..._model.refusals import PUBLISHING, Refusals, active_clients, parse_refusals, senders, writers
from ..._model.release import may_split_transaction
from ..._model.replies import ClientRow, parse_client_list
from ..._plan.clients import with_arrivals
from ..._plan.plan import Plan
from ..._state.commands import CLOSING_COMMANDS, may
from ..arrivals import Arrivals
from ..context import Run, Wait
from ..publishers import ANSWER_S, Publishers, may_hide_publishers, read_refusals
from ..queries.nodes import FAST_ANSWER_S
from ..stranded import COMES_BACK_S, QUIET_S, RARE_PUBLISHER_S, Stranded, time_to_wait_s
from ..values import EarlyRelease
from .fence import Fence

DISCONNECT_POLL_S = 0.003
MAX_DISCONNECT_WAIT_S = 0.06
"""How long, at most, the connections of the old master stay open once every Sentinel reports the new master.

A client that asked a Sentinel right before that moment may be about to send a write to the old master, on a new
connection. It must get its -READONLY before the connection is closed. Otherwise it cannot know what became of the
write.
"""
NEW_CONNECTION_AGE_S = 1
QUIET_POLLS = 3
FEW_CONNECTIONS = 100
"""Up to this many connections, ``CLIENT LIST`` runs unfiltered during the write pause, and so finds new ones."""


class FencedClients:
    """Works out, while writes on the master are stopped, which clients to disconnect as the master is demoted.

    Create this object before stopping writes. It picks the connection ids for ``CLIENT LIST`` in advance, because
    listing thousands of connections would lengthen the write pause.
    """

    def __init__(self, run: Run, plan: Plan, fence: Fence) -> None:
        self._run, self._release, self._fence = run, plan.release, fence
        rows = plan.release.to_list(with_libraries(run.clients, run.request.client_libraries))
        self._ids = sorted(row.id for row in rows)
        node = run.snapshot.node(fence.address)
        self._may_list_by_id = node is not None and node.compatible_version >= (6, 2, 0)

    def client_list_request(self) -> Message[str] | None:
        """Return the ``CLIENT LIST`` to send while writes are paused.

        Return ``None`` if no connection can need closing.
        """
        if not self._release.closes_blocked or not (self._ids or self._fence.blocked_clients):
            return None
        return (
            self._client_list_command("ID", *self._ids)
            if self._should_filter_client_list_by_id
            else self._client_list_command()
        )

    def wait_left_s(self, listing: str | ServerError) -> float:
        """Return how long to sleep before the next ``CLIENT LIST``, so that clients can read their pending replies.

        Return 0 if the master can be demoted now. ``listing`` is the reply to the last ``CLIENT LIST``.
        """
        release = self._release
        left_s = self._fence.raised_at_s + release.wait_ms / 1000 - self._run.clock.now_s()
        if left_s < SHORTEST_WAIT_S or (
            isinstance(listing, str) and release.has_waited_enough(self._parse_client_list_reply(listing))
        ):
            return 0.0
        return min(left_s, release.poll_ms / 1000)

    def early_release(self, listing: str | ServerError) -> EarlyRelease:
        """Build the ``CLIENT KILL`` commands to send in the transaction that demotes the master.

        ``listing`` is the master's reply to ``CLIENT LIST``. If that is an error, no connection is closed.
        """
        release, fence = self._release, self._fence
        rows = (
            []
            if isinstance(listing, ServerError)
            else self._relist_if_blocked_clients_missing(self._parse_client_list_reply(listing))
        )
        to_close = release.to_close(rows)
        is_cut = isinstance(listing, ServerError) or 0 < release.most_closed < fence.blocked_clients
        return EarlyRelease(
            commands=tuple(kill_commands(to_close, release.cost.in_one_command)),
            closed=len(to_close),
            workers_left=fence.blocked_clients - len(to_close) if is_cut and not release.workers_left else 0,
            holds_pause=release.holds_pause(1000 * (self._run.clock.now_s() - fence.raised_at_s)),
        )

    @property
    def _should_filter_client_list_by_id(self) -> bool:
        knows_enough = len(self._ids) >= min(self._fence.blocked_clients, self._release.most_closed)
        return self._may_list_by_id and knows_enough and len(self._run.clients) > FEW_CONNECTIONS

    def _relist_if_blocked_clients_missing(self, rows: Sequence[ClientRow]) -> Sequence[ClientRow]:
        """Return ``rows``, or a full ``CLIENT LIST`` if the master has more blocked clients than ``rows`` shows."""
        is_missing = sum(row.is_blocked for row in rows) < self._fence.blocked_clients <= self._release.most_closed
        # On a retry, the pause may be too short for another round trip.
        if not (is_missing and self._should_filter_client_list_by_id) or self._run.record.earlier_pause_ms:
            return rows
        (listing,) = self._run.pool.exchange({self._fence.address: self._client_list_command()}).values()
        return rows if isinstance(listing, ServerError) else self._parse_client_list_reply(listing)

    def _parse_client_list_reply(self, listing: str) -> Sequence[ClientRow]:
        if self._release.closes_resenders:
            return with_libraries(parse_client_list(listing), self._run.request.client_libraries)
        # Parsing takes longer than listing, and a connection without flags is not blocked.
        return parse_client_list("\n".join(line for line in listing.splitlines() if " flags=N " not in line))

    def _client_list_command(self, *filters: object) -> Message[str]:
        client = self._run.pool.node(self._fence.address)
        return Message(client, [("CLIENT", "LIST", *filters)], lambda replies: str(replies[0]), FAST_ANSWER_S)


def close_connections(run: Run, client: Client) -> None:
    """Close the connections of all clients of a demoted master, as Sentinel does.

    Call this when the Sentinels report the new master.

    Raises:
        LinkError: The node cannot be queried.
        ReplyError: The node refuses.
    """
    rows = _wait_until_safe_to_close(run, client)
    client.execute_many_once([*KILL_CLIENTS])
    if run.same_now(client.address, run.record.old_master):
        _watch_for_reconnects(run, client, rows)


def _watch_for_reconnects(run: Run, client: Client, rows: Sequence[ClientRow], with_publishers: bool = True) -> None:
    """Start watching for clients that reconnect to the old master.

    ``rows`` are its connections before they were closed.
    """
    known = run.snapshot.node(client.address)
    try:
        refusals, _is_master = read_refusals(client)
    except ServerError as error:
        run.note(f"it is not known whether clients have stayed at {client.address}: {error.message}")
        return
    wait_s = time_to_wait_s(rows, refusals, parse_refusals(known.info if known else {}))
    # Those that the demotion has closed may be on their way back, and not in ``rows``.
    before = with_libraries(run.clients, run.request.client_libraries)
    # A client-reconfig-script moves an address, and a client that connects to it for each write is in no list.
    has_script = any(view.master and view.master.client_reconfig_script for view in run.snapshot.sentinels)
    if has_script or any(library_of(row).stays_if for row in active_clients(before)):
        wait_s = max(wait_s, COMES_BACK_S)
    accepted = {*(PUBLISHING if with_publishers else ()), *(known.unflagged_writes if known else ())}
    sending = [*senders(rows, accepted), *senders(run.clients, accepted)]
    publishers = _publishers(run, client.address, rows, refusals) if with_publishers else None
    # They get no error that would make them leave, so nothing shows beforehand whether they ask Sentinel.
    if publishers or any(row.idle_s <= ACTIVE_S for row in sending):
        wait_s = QUIET_S
    watched = accepted if sending or publishers else ()
    master = run.record.new_master
    by_library = _show_libraries_alike(run, client.address, master)
    arrivals = Arrivals(master, run.clients, run.request.client_libraries, by_library) if master else None
    run.stranded = Stranded(
        client.address, run.clock, refusals, wait_s, run.request.timeout_s, watched, publishers, arrivals
    )


def _publishers(run: Run, old_master: Address, rows: Sequence[ClientRow], counters: Refusals) -> Publishers | None:
    """Return the watch for the old master's publishers, or ``None`` if there is no sign of any."""
    seen = max(
        sum(row.idle_s <= RARE_PUBLISHER_S for row in senders(listing, PUBLISHING)) for listing in (rows, run.clients)
    )
    may_be_hidden = active_clients([*rows, *run.clients]) and may_hide_publishers(run.snapshot, old_master, counters)
    master = run.record.new_master
    return Publishers(master, len(run.snapshot.sentinels), seen) if master and (seen or may_be_hidden) else None


def watch_old_master(run: Run, old_master: Address, with_publishers: bool = True) -> None:
    """Start watching for clients that reconnect to the old master after Sentinel has disconnected them.

    Does nothing without the permission to list and kill clients.
    """
    if run.stranded is None and may(run.snapshot.node(old_master), CLOSING_COMMANDS):
        client = run.pool.node(old_master)
        # The run reports a node that does not answer.
        with contextlib.suppress(ServerError):
            _watch_for_reconnects(run, client, other_connections(client, ANSWER_S)[1], with_publishers)


def disconnect_stranded_if_due(run: Run) -> None:
    """Disconnect clients that still write to the old master, if the next poll is due.

    Call this in every wait loop after the switchover.
    """
    if run.stranded is not None:
        run.stranded.poll_if_due(run.pool.node)


def wait_until_clients_left(run: Run) -> bool:
    """Keep disconnecting clients that write to the old master until none reconnects. Return whether this run waited."""
    stranded = run.stranded
    if stranded is None:
        return False
    stranded.look_for_arrivals(run.pool.node)
    is_pending = stranded.is_pending
    if is_pending and run.shared.take_over is not None:
        run.stranded, run.refused_clients = None, None if stranded.expects_return else ()
        run.shared.take_over(stranded)
        return False
    report = Wait(run, f"watching for clients that come back to the old master {stranded.address}").report
    if note := stranded.wait(run.pool.node, run.stop_requested, report):
        run.note(note)
    run.stranded, run.refused_clients = None, stranded.still_refused
    return is_pending


def record_client_arrivals(run: Run, old_master: Address, master: Address) -> None:
    """Record which clients have moved to the new ``master``, and which still try to write to ``old_master``."""
    if not run.record.clients or run.refused_clients is None:
        return
    try:
        own_id, rows = other_connections(run.pool.node(master), FAST_ANSWER_S)
        stayed = other_connections(run.pool.node(old_master), FAST_ANSWER_S)[1]
    except ServerError as error:
        run.note(f"it is not known which clients have reached {master}: {error}")
        return
    # The ids of connections grow, and the run's own is as old as the run at most.
    arrived = [row for row in rows if row.id > own_id]
    refused = [*run.refused_clients, *writers(stayed), *senders(stayed, PUBLISHING)]
    new, old, stuck = (with_libraries(found, run.request.client_libraries) for found in (arrived, stayed, refused))
    by_library = _show_libraries_alike(run, old_master, master)
    run.record.clients_seen(with_arrivals(run.record.clients, new, old, stuck, by_library))


def _show_libraries_alike(run: Run, *masters: Address | None) -> bool:
    return len({node.shows_libraries for node in map(run.snapshot.node, masters) if node}) == 1


def _wait_until_safe_to_close(run: Run, client: Client) -> list[ClientRow]:
    """Wait briefly until no new clients connect to the old master, and disconnecting would cut no transaction short.

    This gives clients whose writes are rejected time to disconnect and ask a Sentinel for the new master. A connection
    counts as new only if its id is higher than that of the module's own connection.

    Returns:
        The old master's remaining client connections.
    """
    deadline_s = run.clock.now_s() + MAX_DISCONNECT_WAIT_S
    quiet_polls = 0
    for _wait in run.polling_loop(DISCONNECT_POLL_S, deadline_s=deadline_s):
        own_id, rows = other_connections(client, CLIENT_LIST_TIMEOUT_S)
        quiet_polls = 0 if any(_is_new_client(row, own_id) for row in rows) else quiet_polls + 1
        if quiet_polls >= QUIET_POLLS and not any(map(may_split_transaction, rows)):
            break
    return rows


def _is_new_client(row: ClientRow, own_id: int) -> bool:
    """Return whether an application opened this connection just now, and after our own (id ``own_id``)."""
    ordinary = row.is_ordinary and not row.is_sentinel and row.name != LOCK_NAME
    return ordinary and row.id > own_id and row.age_s <= NEW_CONNECTION_AGE_S
