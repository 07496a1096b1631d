# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds out under the fence which connections the demotion closes, and afterwards who has reached the new master.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence

from ..._client.client_list import other_connections
from ..._client.pool import Message
from ..._model.address import Address
from ..._model.errors import ServerError
from ..._model.libraries import blocked_workers, may_close_early, resenders
from ..._model.replies import BLOCKING_READS, ClientRow, parse_client_list
from ..._plan.clients import with_arrivals
from ..._plan.plan import Plan
from ..context import Run
from .nodes import FAST_ANSWER_S

Rows = Sequence[ClientRow]


def listing_under_fence(run: Run, plan: Plan, blocked_clients: int) -> Message[str] | None:
    """The question for the connections that the demotion may close. ``None`` if there are none.

    To list thousands of connections would lengthen the write pause. So it asks for those that mattered right before the fence.
    """
    workers = [row.id for row in run.clients if row.is_waiting or row.command in BLOCKING_READS]
    ids = workers + [row.id for row in run.clients if plan.release.closes_resenders and may_close_early(row)]
    if not plan.release.closes_blocked or not (ids or blocked_clients):
        return None
    node = run.snapshot.node(plan.old_master)
    by_id = len(workers) >= blocked_clients and node is not None and node.compatible_version >= (6, 2, 0)
    return _listing(run, plan.old_master, ("ID", *dict.fromkeys(ids)) if by_id else ())


def connections_to_close(run: Run, plan: Plan, listing: str | ServerError, blocked_clients: int) -> Rows:
    """The connections that the demotion closes. None if the node does not tell.

    Args:
        run: The run.
        plan: The plan.
        listing: The answer to :func:`listing_under_fence`.
        blocked_clients: How many were blocked at the fence. If the answer has fewer, all connections are listed.
    """
    if isinstance(listing, ServerError) or not plan.release.closes_blocked:
        return ()
    listed = parse_client_list(listing)
    # After an attempt in vain, the lease may have no room for a further round trip.
    if sum(row.is_blocked for row in listed) < blocked_clients and not run.record.earlier_pause_ms:
        everybody = run.pool.exchange({plan.old_master: _listing(run, plan.old_master)})[plan.old_master]
        listed = listed if isinstance(everybody, ServerError) else parse_client_list(everybody)
    return [*blocked_workers(listed), *(resenders(listed) if plan.release.closes_resenders else ())]


def notice_arrivals(run: Run, master: Address) -> None:
    """Record which of the old master's client hosts have a connection to the new one by now."""
    if not run.record.clients:
        return
    try:
        _own, rows = other_connections(run.pool.node(master), FAST_ANSWER_S)
    except ServerError as error:
        run.note(f"it is not known which clients have reached {master}: {error.message}")
        return
    hosts = {row.host for row in rows if row.is_application}
    run.record.clients_seen(with_arrivals(run.record.clients, hosts))


def _listing(run: Run, master: Address, only: tuple[object, ...] = ()) -> Message[str]:
    command = ("CLIENT", "LIST", *only)
    return Message(run.pool.node(master), [command], lambda replies: str(replies[0]), FAST_ANSWER_S)
