# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The step ``trigger``: makes one Sentinel the leader of a failover, with ``SENTINEL FAILOVER``.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Callable

from ..._client.connection import raise_first_error
from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.errors import LinkError, ReplyError, ServerError
from ..._model.steps import TRIGGER
from ..._model.strategy import PromotedBy, Strategy
from ..._plan.plan import Plan
from ..context import Run
from ..queries.nodes import role
from ..queries.old_master import require_no_own_writes, require_replica
from ..queries.sentinels import (
    LEADER_SILENCE_S,
    SENTINEL_ANSWER_S,
    SENTINEL_POLL_S,
    TRIGGER_ANSWER_S,
    concurrent_failovers,
    is_fresh,
    poll_sentinels,
)
from ..values import Demotion, LedFailover, SentinelPoll


def _fresh_poll(run: Run, plan: Plan, poll: SentinelPoll | None, demotion: Demotion | None) -> SentinelPoll:
    """Return ``poll`` if it is recent enough to act on, or else poll the Sentinels again.

    Before a new poll, the old master is asked whether it is still a replica.

    Raises:
        UnknownOutcomeError: The old master is a master again, or did not report its role.
    """
    # The poll and the demotion take a round trip each. If the module promotes, it polls again with the trigger.
    if poll is not None and is_fresh(run, poll, round_trips=2 if plan.promotion == PromotedBy.MODULE else 0):
        return poll
    if demotion is None:
        return poll_sentinels(run)
    old_master = require_replica(run, plan, demotion)
    poll = poll_sentinels(run)
    # If the candidate is a master already, its writes move the offset of the old master, too.
    if old_master is not None and not demotion.candidate_is_master:
        require_no_own_writes(run, plan, demotion, old_master, poll)
    return poll


def trigger_failover(
    run: Run,
    plan: Plan,
    leaders: Sequence[Address],
    poll: SentinelPoll | None,
    demotion: Demotion | None,
    meanwhile: Callable[[Address], None] = lambda _leader: None,
) -> LedFailover | None:
    """Send ``SENTINEL FAILOVER`` to each of ``leaders`` in turn until one accepts, and return that failover.

    A failover that somebody else has started is returned instead, if one is found. Return ``None`` if certainly no
    Sentinel has accepted.

    ``meanwhile`` is called with each Sentinel's address while the command is in flight, and must not query that
    Sentinel.
    """
    led = _trigger(run, plan, leaders, poll, demotion, meanwhile)
    if led is not None:
        run.record.move_begun(led.leader)
    return led


def _trigger(
    run: Run,
    plan: Plan,
    leaders: Sequence[Address],
    poll: SentinelPoll | None,
    demotion: Demotion | None,
    meanwhile: Callable[[Address], None],
) -> LedFailover | None:
    words = ("COORDINATED",) if plan.strategy == Strategy.COORDINATED else ()
    with run.step(TRIGGER):
        for leader in leaders:
            poll = _fresh_poll(run, plan, poll, demotion)
            if (concurrent := _concurrent_failover(run, plan, poll)) is not None:
                return concurrent
            sent_at_s, connection_id = run.clock.now_s(), run.pool.sentinel(leader).connection_id
            try:
                command = ("SENTINEL", "FAILOVER", run.request.master_name, *words)
                receive = run.pool.sentinel(leader).send([command], TRIGGER_ANSWER_S, once=True)
                meanwhile(leader)
                raise_first_error(receive())
            except ReplyError as error:
                run.timeline.add(EntryKind.TRIGGER_REFUSED, leader, f"{error.prefix} {error.message}")
                if error.prefix == "INPROG":
                    return LedFailover(leader, sent_at_s, ours=False)
                run.record.note_failed_promotion(
                    f"Sentinel {leader} refused the failover: {error.prefix} {error.message}"
                )
                continue
            except LinkError as error:
                run.timeline.add(
                    EntryKind.TRIGGER_IN_DOUBT if error.sent else EntryKind.TRIGGER_NOT_REACHED, leader, error.message
                )
                if error.sent and not _certainly_not_taken(run, plan, leader, connection_id):
                    return LedFailover(leader, sent_at_s, ours=False)
                poll = None
                continue
            run.record.move_begun(leader)
            run.timeline.add(EntryKind.TRIGGERED, leader, f"Sentinel {leader} leads the failover", at_s=sent_at_s)
            return LedFailover(leader, sent_at_s)
    return None


def _concurrent_failover(run: Run, plan: Plan, poll: SentinelPoll) -> LedFailover | None:
    """Return a failover that somebody else has started or finished, or ``None`` if ``poll`` shows none.

    Triggering a second one would replace the master that the first has promoted.
    """
    found = concurrent_failovers(run, poll, plan.old_master)
    for address, text in found.items():
        run.timeline.add(EntryKind.CONCURRENT_FAILOVER_SEEN, address, text)
    first = next(iter(found), None)
    return None if first is None else LedFailover(first, run.clock.now_s(), ours=False)


def _is_revoked(run: Run, leader: Address, connection_id: int | None) -> bool:
    """Cancel a delayed ``SENTINEL FAILOVER`` by killing its connection on the Sentinel. Return whether that worked."""
    if connection_id is None:
        return False
    try:
        run.pool.sentinel(leader).query("CLIENT", "KILL", "ID", connection_id, timeout_s=SENTINEL_ANSWER_S)
    except ServerError:
        return False
    return True


def _certainly_not_taken(run: Run, plan: Plan, leader: Address, connection_id: int | None) -> bool:
    """Return whether a ``SENTINEL FAILOVER`` that got no reply has certainly not run, and never will.

    This tries to kill the command's connection, and then checks that no failover has started. If the connection cannot
    be killed, the Sentinel must answer and stay idle for 3 s. An unreachable Sentinel may still receive the command.
    """
    revoked = False
    for _waited_s in run.polling_loop(SENTINEL_POLL_S, LEADER_SILENCE_S):
        revoked = revoked or _is_revoked(run, leader, connection_id)
        poll = poll_sentinels(run)
        reply = poll.replies.get(leader)
        begun = reply is not None and reply.entry.failover_in_progress
        if begun or concurrent_failovers(run, poll, plan.old_master) or role(run, plan.replica_to_promote) == "master":
            return False
        if revoked and reply is not None:
            break
    return reply is not None
