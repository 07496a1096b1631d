# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The usual way from the demotion to the new master, in three round trips: the trigger, the hello to the leader, the promotion.

No replica is promoted while a Sentinel could still promote another one. Only the leader could, and it ends its failover when it accepts the hello.
So the promotion waits for that, and goes out together with the hellos to the other Sentinels. docs/protocol.md has the reason for each guard.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any

from ..._client.pool import Message
from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.errors import ServerError
from ..._model.hello import FIRST_ORDER_MS, Routes, epoch_of, routes
from ..._model.replies import parse_info
from ..._model.steps import ANNOUNCE, PROMOTE
from ..._model.strategy import PromotedBy
from ..._plan.plan import Plan
from ..context import Run
from ..queries import FAST_ANSWER_S, SENTINEL_ANSWER_S, Look, look_and_ask, polls
from .announce import Promotion, Taught, accepted_by, hellos, other_sentinels, poll_objections, reserve_epoch, tell_all
from .demote import Demotion
from .promote_announced import promote_announced
from .promote_by_sentinel import by_sentinel, without_a_leader
from .trigger import LedFailover, trigger_failover

LATEST_PROMOTION_MS = FIRST_ORDER_MS - 4.0
"""A leader that has accepted the hello within this time of the trigger has ordered no promotion."""
EPOCH_WAIT_S = 0.05


@dataclass
class _Checks:
    """What was asked in the round trip of the trigger.

    Attributes:
        seen: The poll of all Sentinels but the leader.
        unfit: Why the replica must not be promoted. Empty if it answers, and is still the process that has caught up.
    """

    seen: Look
    unfit: str = ""


def by_program(
    run: Run,
    plan: Plan,
    leaders: Sequence[Address],
    demotion: Demotion,
    taught: Taught | None = None,
) -> Promotion:
    """Trigger the failover, end it with a hello, and promote the replica. If that is no longer certainly safe, leave the rest to Sentinel.

    Args:
        run: The run.
        plan: What to do.
        leaders: The Sentinels that may lead, the best first.
        demotion: The demotion of the old master.
        taught: The epoch of which the other Sentinels know already that it is taken.

    Raises:
        AbortedError: No replica became a master. The old master is the master again.
        UnknownOutcomeError: It is not known how the failover ends, or somebody has made the old master a master again.
    """
    checks = _Checks(demotion.seen)
    led = trigger_failover(run, plan, leaders, demotion.seen, demotion, lambda it: _check(run, plan, it, checks))
    if led is None:
        return without_a_leader(run, plan, (), demotion)
    ways = routes(run.snapshot, plan.replica_to_promote, led.leader)
    with run.step(ANNOUNCE):
        led, obstacle = _end_failover(run, plan, led, ways, checks, taught)
    if obstacle or led.hello_epoch is None:
        run.record.promotion_reason = f"it was left to Sentinel: {obstacle}"
        return by_sentinel(run, plan, leaders, None, demotion, led)
    with run.step(PROMOTE):
        promotion = _promote(run, plan, led.leader, led.hello_epoch, other_sentinels(ways, led.leader))
        promotion = promotion or promote_announced(run, plan, demotion, led.leader, led.hello_epoch, tried=True)
    return promotion or without_a_leader(run, plan, (led.leader,), demotion)


def _check(run: Run, plan: Plan, leader: Address, checks: _Checks) -> None:
    """Poll the other Sentinels, and ask the replica which process it is."""
    replica = plan.replica_to_promote
    question = Message(
        run.pool.node(replica), [("INFO", "server")], lambda it: parse_info(it[0]).get("run_id"), FAST_ANSWER_S
    )
    others = [address for address in run.sentinels if address != leader]
    checks.seen, answers = look_and_ask(run, polls(run, others), {replica: question})
    run_id = answers[replica]
    if isinstance(run_id, ServerError):
        checks.unfit = f"{replica} could not be asked before its promotion"
    else:
        checks.unfit = f"{replica} has restarted" if run_id != run.run_id_of(replica) else ""


def _end_failover(
    run: Run, plan: Plan, led: LedFailover, ways: Routes, checks: _Checks, taught: Taught | None
) -> tuple[LedFailover, str]:
    """Publish the hello to the leader. Return the failover, and why the replica must not be promoted now; an empty text if it may."""
    if not led.ours:
        return led, f"Sentinel {led.leader} leads a failover that may not be of this run"
    epoch = _epoch(run, led)
    if epoch is None:
        return led, f"Sentinel {led.leader} did not say its epoch within {EPOCH_WAIT_S * 1000:g} ms"
    is_reserved = taught is not None and taught.leader == led.leader and epoch <= taught.epoch
    seen = checks.seen if is_reserved else reserve_epoch(run, other_sentinels(ways, led.leader), epoch)
    if obstacle := poll_objections(run, plan, led.leader, epoch, seen) or checks.unfit or _too_late(run, led):
        return led, obstacle
    led = replace(led, hello_epoch=epoch)
    if not tell_all(run, {led.leader: ways[led.leader]}, epoch, plan.replica_to_promote):
        return led, f"Sentinel {led.leader} did not take the news over"
    # A leader accepts a hello even after it has ordered the promotion of another replica.
    return replace(led, accepted=True), _too_late(run, led)


def _too_late(run: Run, led: LedFailover) -> str:
    late = (run.clock.now_s() - led.sent_at_s) * 1000 > LATEST_PROMOTION_MS
    return f"this host did not promote within {LATEST_PROMOTION_MS:g} ms of the trigger" if late else ""


def _epoch(run: Run, led: LedFailover) -> int | None:
    """The epoch that the leader has just drawn, read off its events. ``None`` if the events do not come in time."""
    deadline_s = led.sent_at_s + EPOCH_WAIT_S
    run.pool.read_events(led.leader, 0)
    while True:
        epoch = epoch_of(run.timeline.events_of(led.leader, led.sent_at_s), run.request.master_name)
        left_s = deadline_s - run.clock.now_s()
        if epoch is not None or left_s <= 0:
            return epoch
        if not run.pool.read_events(led.leader, left_s):
            run.timeline.wait_for_news(left_s)


def _promote(run: Run, plan: Plan, leader: Address, epoch: int, ways: Routes) -> Promotion | None:
    """Promote the replica, and tell the other Sentinels in the same round trip. ``None`` if the replica has not confirmed it."""
    replica = plan.replica_to_promote

    def promoted(_replies: object) -> None:
        run.timeline.add(EntryKind.PROMOTED, replica, f"{replica} is a master")

    order = Message(run.pool.node(replica), [("REPLICAOF", "NO", "ONE")], promoted, SENTINEL_ANSWER_S, once=True)
    messages: dict[Address, Message[Any]] = {replica: order, **hellos(run, ways, epoch)}
    answers = run.pool.exchange(messages)
    told = accepted_by(run, ways, answers, epoch, replica)
    if isinstance(failed := answers[replica], ServerError):
        run.note(f"{replica} did not confirm its promotion: {failed.message}")
        return None
    return Promotion(replica, PromotedBy.MODULE, leader, epoch, (leader, *told))
