# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Makes a replica the master: the program promotes it and carries the news to the Sentinels, or Sentinel does both in its own time.

docs/failover.md says why the first way is safe. The leader is the only Sentinel that could promote another replica, and it gives in to a newer
configuration. So no other Sentinel is told before the leader has given in, and only if a recent look at all Sentinels has shown no other failover.
If the replica is a master already, there is nothing to promote. Then no Sentinel leads, and all are told.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace

from ..._model.address import Address
from ..._model.errors import LinkError, ReplyError
from ..._model.hello import FIRST_ORDER_MS, PROGRAM, Route, epoch_of, routes
from ..._model.steps import ANNOUNCE, PROMOTE, PROMOTED
from ..._plan.plan import Plan
from ..context import Run
from ..queries import SENTINEL_ANSWER_S, has_restarted, role
from .announce import (
    Promotion,
    Taught,
    look_around,
    other_sentinels,
    poll_objections,
    publish_hello,
    reserve_epoch,
    tell_all,
)
from .demote import Demotion
from .promote_by_sentinel import by_sentinel, without_a_leader
from .trigger import LedFailover, trigger_failover

LATEST_PROMOTION_MS = FIRST_ORDER_MS - 4.0
"""The latest time after the trigger for the program to promote. Soon after, the leader may order the promotion of another replica."""
EPOCH_WAIT_S = 0.05


def by_program(
    run: Run,
    plan: Plan,
    leaders: Sequence[Address],
    demotion: Demotion,
    taught: Taught | None = None,
) -> Promotion:
    """Trigger the failover, promote the replica, and carry the news. If that is no longer certainly safe, leave the rest to Sentinel.

    Args:
        run: The run.
        plan: What to do.
        leaders: The Sentinels that may lead, the best first.
        demotion: The demotion of the old master.
        taught: The epoch of which the other Sentinels know already that it is taken.

    Raises:
        AbortedError: No Sentinel took the order. The old master is the master again.
        UnknownOutcomeError: It is not known how the failover ends, or somebody has made the old master a master again.
    """
    led = trigger_failover(run, plan, leaders, demotion.seen, demotion)
    if led is None:
        return without_a_leader(run, plan, (), demotion)
    epoch = _epoch(run, led) if led.ours else None
    if epoch is None:
        begun = f"Sentinel {led.leader} leads a failover that may not be of this run"
        late = f"Sentinel {led.leader} did not say its epoch within {EPOCH_WAIT_S * 1000:g} ms"
        _leave_to_sentinel(run, late if led.ours else begun)
        return by_sentinel(run, plan, leaders, None, demotion, led)
    ways = routes(run.snapshot, plan.replica_to_promote, led.leader)
    to_teach = {} if _is_taught(taught, led, epoch) else other_sentinels(ways, led.leader)
    with run.step(PROMOTE):
        promoted, all_taught = _promote_and_teach(run, plan, led, epoch, to_teach)
    if promoted is True and all_taught:
        with run.step(ANNOUNCE):
            promotion = _announce(run, plan, led, epoch, ways)
        if promotion is not None:
            return promotion
    known = replace(demotion, candidate_is_master=demotion.candidate_is_master or promoted is not False)
    return by_sentinel(run, plan, leaders, None, known, led)


def _leave_to_sentinel(run: Run, reason: str) -> None:
    """Record why the program leaves the promotion, or the news, to Sentinel."""
    run.record.promotion_reason = f"it was left to Sentinel: {reason}"


def _epoch(run: Run, led: LedFailover) -> int | None:
    """The epoch that the leader has just drawn, read off its events. ``None`` if the events do not come in time."""
    deadline_s = led.sent_at_s + EPOCH_WAIT_S
    while True:
        epoch = epoch_of(run.timeline.events_of(led.leader, led.sent_at_s), run.request.master_name)
        left_s = deadline_s - run.clock.now_s()
        if epoch is not None or left_s <= 0:
            return epoch
        run.timeline.wait_for_news(left_s)


def _is_taught(taught: Taught | None, led: LedFailover, epoch: int) -> bool:
    return taught is not None and taught.leader == led.leader and epoch <= taught.epoch


def _promote_and_teach(
    run: Run, plan: Plan, led: LedFailover, epoch: int, ways: Mapping[Address, Route | str]
) -> tuple[bool | None, bool]:
    """Promote the candidate. At the same time, tell the Sentinels in ``ways`` that the epoch is taken.

    Returns:
        Whether the candidate is a master now (``None`` if that is not known), and whether every Sentinel has read that the epoch is taken.
    """
    done = run.fleet.gather(
        [plan.replica_to_promote, *ways],
        lambda address: (
            reserve_epoch(run, address, ways[address], epoch) if address in ways else _promote(run, plan, led)
        ),
    )
    untaught = [str(address) for address in ways if done[address] is not True]
    promoted = done[plan.replica_to_promote]
    if promoted is True and untaught:
        _leave_to_sentinel(run, f"Sentinel {', '.join(untaught)} did not hear that the epoch is taken")
    return (promoted if isinstance(promoted, bool) else None), not untaught


def _promote(run: Run, plan: Plan, led: LedFailover) -> bool | None:
    """Promote the candidate, if there is still time. Return whether it is a master now, or ``None`` if that is not known."""
    if (run.clock.now_s() - led.sent_at_s) * 1000 > LATEST_PROMOTION_MS:
        run.note("this host was too slow to promote in time; Sentinel did")
        _leave_to_sentinel(run, f"this host did not promote within {LATEST_PROMOTION_MS:g} ms of the trigger")
        return False
    candidate = plan.replica_to_promote
    try:
        run.fleet.node(candidate).order("REPLICAOF", "NO", "ONE", timeout_s=SENTINEL_ANSWER_S)
    except ReplyError as error:
        run.note(f"{candidate} refused to be promoted by the program ({error.message}); Sentinel did")
        _leave_to_sentinel(run, f"{candidate} refused to be promoted by the program")
        return False
    except LinkError as error:
        if role(run, candidate) != "master" or has_restarted(run, candidate):
            run.note(
                f"the connection to {candidate} was lost during its promotion ({error.message}); Sentinel decides which replica becomes the master"
            )
            _leave_to_sentinel(run, f"the connection to {candidate} was lost during its promotion")
            return None if error.sent else False
    run.timeline.add(PROMOTED, candidate, f"{candidate} is a master")
    return True


def _announce(
    run: Run, plan: Plan, led: LedFailover, epoch: int, ways: Mapping[Address, Route | str]
) -> Promotion | None:
    """Tell the leader of the new master. Once the leader has given in, tell all other Sentinels.

    By now every other Sentinel knows that the epoch is taken. So the look at all Sentinels shows every failover that began before, and a failover
    that begins later gets a higher epoch.

    Returns:
        ``None`` if the leader has not given in. Then no other Sentinel was told.
    """
    obstacle = _obstacle(run, plan, led, epoch)
    if not obstacle and not publish_hello(run, ways[led.leader], led.leader, epoch, plan.replica_to_promote):
        obstacle = f"Sentinel {led.leader} did not take the news over"
    if obstacle:
        _leave_to_sentinel(run, obstacle)
        return None
    told = tell_all(run, other_sentinels(ways, led.leader), epoch, plan.replica_to_promote)
    return Promotion(plan.replica_to_promote, PROGRAM, led.leader, epoch, (led.leader, *told))


def _obstacle(run: Run, plan: Plan, led: LedFailover, epoch: int) -> str:
    """Why no Sentinel may be told of the new master. Empty if the leader may be told now.

    The search ends after a second: by then the leader has seen the promotion by itself.
    """
    return look_around(run, lambda seen: poll_objections(run, plan, led.leader, epoch, seen), led.sent_at_s)
