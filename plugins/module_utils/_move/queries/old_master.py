# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks that the demoted master has stayed a replica, before a run promotes.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._model.errors import FailoverError, ServerError, failure
from ..._model.replies import Replication
from ..._plan.plan import Plan
from ..context import Run
from ..values import Demotion, SentinelPoll
from .nodes import FAST_ANSWER_S, replication, replications
from .sentinels import concurrent_failovers

STANDS_S = 3.0
"""How long after the demotion an old master that does not answer is taken for a replica.

The lock keeps other runs away from it, and no person is as quick. Waiting for its answer would leave writes stopped
until Sentinel promotes by itself, half a minute later.
"""


def require_replica(run: Run, plan: Plan, demotion: Demotion) -> Replication | None:
    """Check that the old master is still a replica. If it takes writes, a failover to another node would lose them.

    Returns:
        Its ``INFO replication``, or ``None`` if it is unreachable but was demoted at most ``STANDS_S`` ago.

    Raises:
        UnknownOutcomeError: The old master was promoted again, or is unreachable and was demoted longer ago than that.
    """
    old_master = plan.old_master
    surely_stands = run.clock.now_s() - demotion.poll.sent_at_s <= STANDS_S
    try:
        now = replication(run, old_master, FAST_ANSWER_S if surely_stands else None)
    except ServerError as error:
        if surely_stands:
            return None
        raise not_triggered(f"{old_master} did not report whether it is still a replica ({error.message})") from error
    if now.is_master:
        raise not_triggered(
            f"{old_master} is a master again, perhaps after a restart or another client's REPLICAOF NO ONE"
        )
    return now


def require_no_own_writes(
    run: Run, plan: Plan, demotion: Demotion, old_master: Replication, poll: SentinelPoll
) -> None:
    """Check that the old master has accepted no client writes since its demotion.

    For example, somebody promotes it, clients write, and it is demoted again. A failover would now lose those writes.

    Its offset may only have grown by replicating from the new master of a failover that ``poll`` shows. Every promotion
    creates a replication id, so that is proven if the old master has the new master's id, and its previous id is the
    one that ended with the demotion.

    Raises:
        UnknownOutcomeError: The old master's offset has grown for any other reason.
    """
    if old_master.offset <= demotion.final.offset:
        return
    answers = replications(run, demotion.caught_up, FAST_ANSWER_S).values()
    of_masters = [answer.replid for answer in answers if isinstance(answer, Replication) and answer.is_master]
    only_followed = old_master.replid in of_masters and old_master.continues(demotion.final)
    if not (only_followed and concurrent_failovers(run, poll, plan.old_master)):
        why = "it may have been a master again, or another node may have been promoted"
        raise not_triggered(
            f"the offset of {plan.old_master} has grown to {old_master.position} since its demotion: {why}"
        )


def not_triggered(why: str) -> FailoverError:
    return failure("promotion_in_doubt", f"{why}; this run therefore gave up the switchover")
