# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The step ``catch_up``: waits behind the fence until every candidate has all acknowledged writes.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..._checks.sentinels import sentinels_wanted
from ..._client.pool import Message
from ..._model.address import Address
from ..._model.errors import FailoverError, ServerError, failure
from ..._model.replies import Replication, parse_info, parse_replication
from ..._model.steps import CATCH_UP
from ..._plan.plan import Plan
from ..commands.disconnect_clients import FencedClients
from ..commands.fence import Fence, lift_fence
from ..context import Run, each
from ..faults.concurrent_failover import yield_to_concurrent_failover
from ..queries.nodes import FAST_ANSWER_S, NOT_ASKED, wait_applied, why_behind
from ..queries.sentinels import (
    concurrent_failovers,
    poll_and_query,
    poll_messages,
    poll_sentinels,
    sentinels_in_words,
    sentinels_missing,
)
from ..values import EarlyRelease, SentinelPoll


def catch_up(run: Run, plan: Plan, fence: Fence, clients: FencedClients) -> tuple[SentinelPoll, EarlyRelease]:
    """Wait until every replica that may be promoted has reached the offset at which writes were stopped.

    Returns:
        A poll of the Sentinels that shows no other failover, and the client connections to close with the demotion.
    """
    with run.step(CATCH_UP):
        deadline_s = fence.raised_at_s + plan.fence_budget_ms / 1000
        wait_s = plan.release.poll_ms / 1000
        while True:
            if wait_s:
                run.clock.sleep(wait_s)
            poll, late, listed = _poll_and_ask_candidates(run, plan, fence, clients.client_list_request())
            _abort_if_competing_failover(run, plan, fence, poll)
            wait_s = 0.0 if late else clients.wait_left_s(listed)
            if wait_s:
                continue
            if not late:
                return poll, clients.early_release(listed)
            try:
                behind = wait_applied(run, tuple(late), fence.position, deadline_s, fence.renew_if_due)
            except ServerError as error:
                raise failure("fence_lost", f"the extension of the write pause was not confirmed: {error}") from error
            if behind:
                reasons = {address: late[address] if why == NOT_ASKED else why for address, why in behind.items()}
                raise _not_caught_up(run, plan, fence, reasons)


def _poll_and_ask_candidates(
    run: Run, plan: Plan, fence: Fence, listing: Message[str] | None
) -> tuple[SentinelPoll, dict[Address, str], str | ServerError]:
    """Query the Sentinels, the offsets of the promotable replicas, and the master's clients in one round trip.

    Store the ``run_id`` of each replica that has caught up, so that a later restart is detected.

    Returns:
        The Sentinels' replies; the replicas that have not caught up, each with the reason; and the master's reply to
        ``listing``, the optional ``CLIENT LIST`` request.
    """

    def question(address: Address) -> Message[Replication]:
        def parse(replies: list[Any]) -> Replication:
            answer = parse_replication(parse_info(replies[1]))
            if answer.has_applied(fence.position):
                run.run_ids[address] = parse_info(replies[0]).get("run_id", "")
            return answer

        commands: list[tuple[object, ...]] = [("INFO", "server"), ("INFO", "replication")]
        return Message(run.pool.node(address), commands, parse, min(FAST_ANSWER_S, plan.fence_budget_ms / 2000))

    questions: dict[Address, Message[Any]] = {plan.old_master: listing} if listing else {}
    questions.update({address: question(address) for address in (plan.replica_to_promote, *plan.other_candidates)})
    poll, answers = poll_and_query(run, poll_messages(run, run.sentinels), questions)
    listed = answers.pop(plan.old_master, "")
    return (
        poll,
        {address: why for address, answer in answers.items() if (why := why_behind(answer, fence.position))},
        listed,
    )


def _not_caught_up(run: Run, plan: Plan, fence: Fence, behind: Mapping[Address, str]) -> FailoverError:
    """Resume writes after the replicas failed to catch up in time, and return the error to raise.

    The error names the lagging replicas. If another failover has started meanwhile, wait for it and report that
    instead.
    """
    pause_ms = lift_fence(run, fence)
    if found := concurrent_failovers(run, poll_sentinels(run), plan.old_master):
        begun = f"during the wait for the replicas, {sentinels_in_words(found)}"
        return yield_to_concurrent_failover(run, plan.old_master, begun)
    return failure(
        "catch_up_timeout",
        f"not every replica was seen to catch up within {plan.fence_budget_ms} ms: {each(behind)}",
        {
            "wanted_offset": fence.position.offset,
            "behind": {str(address): text for address, text in behind.items()},
            "stood_ms": pause_ms,
        },
        stood_ms=pause_ms,
    )


def _abort_if_competing_failover(run: Run, plan: Plan, fence: Fence, poll: SentinelPoll) -> None:
    """Resume writes and abort if a Sentinel has started a competing failover, or too few answer to rule that out.

    Raises:
        AbortedError: The competing failover promoted no replica, or too few Sentinels answer.
        IncompleteError: The competing failover has replaced the master.
    """
    if found := concurrent_failovers(run, poll, plan.old_master):
        lift_fence(run, fence)
        raise yield_to_concurrent_failover(
            run, plan.old_master, f"right before the demotion, {sentinels_in_words(found)}"
        )
    if len(poll.replies) < sentinels_wanted(run.snapshot, run.request.min_sentinels):
        lift_fence(run, fence)
        raise sentinels_missing(poll)
