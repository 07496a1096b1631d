# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The steps from the demotion to the new master, by the module or by Sentinel.

The module needs three round trips: the trigger, the hello to the leader, the promotion. No replica is promoted while a
Sentinel could still promote another one. Only the leader could, and it ends its failover when it accepts the hello. So
the promotion waits for that, and goes out together with the hellos to the other Sentinels. docs/internals/protocol.md
has the reason for each guard.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.errors import failure
from ..._model.hello import Route, routes_to
from ..._model.replies import Replication
from ..._model.strategy import PromotedBy, Strategy
from ..._plan.plan import Plan
from ..commands.hello import other_sentinels
from ..commands.make_master import make_master
from ..context import Run
from ..faults.announced_not_promoted import withdraw_demoted
from ..faults.crash import demote_if_restarted, has_certainly_crashed, has_restarted_as_master, keep_data, stays_demoted
from ..faults.nobody_promotes import has_lost_data, roll_back_if_safe
from ..faults.restart_fence import restart_fences_lifted_afterwards
from ..queries.crashes import has_crashed, has_restarted
from ..queries.nodes import FAST_ANSWER_S, replications
from ..steps.agree import wait_for_leaders_hello
from ..steps.announce import announce_master, announce_to_leader, check_during_trigger, has_stalled
from ..steps.promote_by_module import promote_after_checks, promote_candidate
from ..steps.promote_by_sentinel import wait_for_promotion
from ..steps.reserve_epoch import reserve_next_epoch
from ..steps.trigger import trigger_failover
from ..values import Demotion, LedFailover, Promotion, ReservedEpoch, SentinelPoll, TriggerChecks

TRIGGER_ATTEMPTS = 3


def promote(
    run: Run, plan: Plan, leaders: Sequence[Address], demotion: Demotion, reserved: ReservedEpoch | None = None
) -> Promotion:
    if plan.promotion == PromotedBy.MODULE:
        return by_module(run, plan, leaders, demotion, reserved)
    return by_sentinel(run, plan, leaders, demotion.poll, demotion)


def by_module(
    run: Run,
    plan: Plan,
    leaders: Sequence[Address],
    demotion: Demotion,
    reserved: ReservedEpoch | None = None,
) -> Promotion:
    """Start a Sentinel failover, end it early by announcing the new master, and promote the replica directly.

    If that is no longer certainly safe, leave the rest to Sentinel.

    Args:
        run: The run.
        plan: The plan of the switchover.
        leaders: The Sentinels to try ``SENTINEL FAILOVER`` on, in order.
        demotion: The demotion of the old master.
        reserved: The epoch that the other Sentinels were already told not to use, if any.

    Raises:
        AbortedError: No replica became a master. The old master is the master again.
        UnknownOutcomeError: It is not known how the failover ends, or somebody has made the old master a master again.
    """
    checks = TriggerChecks(demotion.poll)
    led = trigger_failover(
        run, plan, leaders, demotion.poll, demotion, lambda leader: check_during_trigger(run, plan, leader, checks)
    )
    if led is None:
        return recover_from_failed_promotion(run, plan, (), demotion)
    if checks.must_stop_leader:
        led = replace(led, stand_in=_stand_in(run, plan, demotion, led.leader))
    announced = plan.promoting(led.stand_in)
    routes = routes_to(run.snapshot, announced.replica_to_promote, led.leader)
    led, obstacle = announce_to_leader(run, announced, led, routes, checks, reserved)
    if checks.must_stop_leader:
        keep_data(run, plan.old_master)
        if not obstacle:
            demote_if_restarted(run, plan.replica_to_promote, led.stand_in or plan.old_master)
    if obstacle or led.hello_epoch is None:
        run.record.explain_promotion(f"the promotion was left to Sentinel: {obstacle}")
        if run.round_trips.is_distant:
            run.note(f"the write pause may exceed its forecast, because the run had to wait for Sentinel: {obstacle}")
        return by_sentinel(run, plan, leaders, None, demotion, led)
    if checks.ineligible or checks.has_rival or has_stalled(run, led):
        promotion = promote_after_checks(run, announced, demotion, led.leader, led.hello_epoch)
    else:
        others = other_sentinels(routes, led.leader)
        promotion = promote_candidate(run, plan, demotion, led.leader, led.hello_epoch, others)
    # If nobody has sent the replica its promotion, the trigger has had no effect.
    triggered = () if run.announced_not_promoted else (led.leader,)
    return promotion or recover_from_failed_promotion(run, plan, triggered, demotion)


def _stand_in(run: Run, plan: Plan, demotion: Demotion, leader: Address) -> Address | None:
    """Return the best other replica that has every write, to take the place of one that seems to have crashed.

    Without such a replica, the hello names the crashed replica, and is then withdrawn. That is worse: if the crashed
    replica has restarted as a master, clients write to it meanwhile.
    """
    if demotion.candidate_is_master:
        return None
    ranked = (
        replica
        for replica, _priority in sorted(plan.priorities, key=lambda replica_and_priority: replica_and_priority[1])
        if replica != plan.replica_to_promote
    )
    complete = (replica for replica in ranked if replica in demotion.caught_up)
    return next(
        (replica for replica in complete if isinstance(routes_to(run.snapshot, replica, leader)[leader], Route)), None
    )


def by_sentinel(
    run: Run,
    plan: Plan,
    leaders: Sequence[Address],
    poll: SentinelPoll | None,
    demotion: Demotion | None = None,
    led: LedFailover | None = None,
) -> Promotion:
    """Trigger a Sentinel failover, and wait for the new master.

    With the ``fenced`` strategy, which has already demoted the old master, retry if Sentinel aborts the failover.

    Args:
        run: The run.
        plan: The plan of the switchover.
        leaders: The Sentinels to try ``SENTINEL FAILOVER`` on, in order.
        poll: The last poll of all Sentinels.
        demotion: The demotion of the old master, or ``None`` if it was not demoted. If the replica to promote was
            already a master (``candidate_is_master``), its role proves nothing, so wait until a Sentinel reports a new
            master.
        led: The failover that is already in progress, if there is one.

    Raises:
        AbortedError: No Sentinel promotes. The old master is the master, or the master again.
        UnknownOutcomeError: It is not known how the failover ends, or somebody has made the old master a master again.
    """
    run.pool.release_events()
    run.end_held_pause()
    caught_up = demotion.caught_up if demotion is not None else ()
    triggered: list[Address] = []
    with restart_fences_lifted_afterwards(run):
        for _attempt in range(TRIGGER_ATTEMPTS):
            led = led or trigger_failover(run, plan, leaders, poll, demotion)
            if led is None:
                break
            triggered.append(led.leader)
            promotion = wait_for_promotion(run, plan, led, demotion)
            if promotion is not None and wait_for_leaders_hello(run, plan, led, promotion, demotion):
                if stays_demoted(run, promotion.master):
                    withdraw_demoted(run, plan, promotion.master)
                    break
                return promotion
            if plan.strategy != Strategy.FENCED or any(has_crashed(run, replica) for replica in caught_up):
                # Either the old master is still a master, and nothing is urgent. Or a replica may have lost its data,
                # and Sentinel could choose it.
                break
            led, poll = None, None
        return recover_from_failed_promotion(run, plan, triggered, demotion)


def by_hello(run: Run, plan: Plan, demotion: Demotion) -> Promotion | None:
    """Announce an already promoted replica to every Sentinel with a hello message, without ``SENTINEL FAILOVER``.

    No failover runs, so Sentinel cannot promote another replica. The Sentinels are first told that the next epoch is in
    use, so that any new failover gets a higher one and wins. They are then checked for failovers that began earlier.
    All must answer, because an unreachable Sentinel could be running a failover with the same epoch.

    Returns:
        The promotion, or ``None`` if announcing is unsafe or no Sentinel accepts the new master.

    Raises:
        UnknownOutcomeError: Somebody has made the old master a master again, or it did not report its role.
    """
    candidate = plan.replica_to_promote
    routes = routes_to(run.snapshot, candidate)
    if len(routes) < len(run.snapshot.present_sentinels):
        return None
    epoch = reserve_next_epoch(run, routes)
    return None if epoch is None else announce_master(run, plan, demotion, routes, epoch)


def recover_from_failed_promotion(
    run: Run, plan: Plan, triggered: Sequence[Address], demotion: Demotion | None
) -> Promotion:
    """Recover after no Sentinel has promoted a replica: usually, roll back if that is safe, and raise an error.

    If the old master has lost its data by resyncing from a restarted replica, promote an intact replica instead, and
    return that promotion.
    """
    run.pool.release_events()
    was_master = demotion is not None and demotion.candidate_is_master
    is_fenced = plan.strategy == Strategy.FENCED
    dead = is_fenced and (bool(triggered) or was_master) and has_certainly_crashed(run, plan)
    while True:
        if demotion is not None and has_lost_data(run, plan, demotion):
            return _promote_another_replica(run, plan, demotion)
        error = roll_back_if_safe(run, plan, triggered, was_master and not dead, dead)
        # A replica whose file names no master looks promoted after a restart. That must not prevent the rollback.
        if dead or not is_fenced or error.code != "promotion_in_doubt" or not has_restarted_as_master(run, plan):
            raise error
        dead = True


def _promote_another_replica(run: Run, plan: Plan, demotion: Demotion) -> Promotion:
    """Promote another replica that still has every acknowledged write, and tell the Sentinels.

    Raises:
        UnknownOutcomeError: There is none, or the Sentinels could not be told.
    """
    copied = f"{plan.old_master} seems to have lost writes in a full resync from a replica that has restarted"
    answers = replications(run, demotion.caught_up, FAST_ANSWER_S)
    kept = [
        address for address, reply in answers.items() if isinstance(reply, Replication) and reply.holds(demotion.final)
    ]
    have = [address for address in kept if has_restarted(run, address) is False]
    if not have:
        run.record.may_have_lost(f"{copied}, and no other replica was seen to have those writes: all data may be lost")
        raise failure("promotion_in_doubt", run.record.loss)
    demote_if_restarted(run, plan.replica_to_promote, have[0])
    make_master(run, have[0])
    run.timeline.add(EntryKind.PROMOTED, have[0], f"{have[0]} is a master")
    promotion = by_hello(run, replace(plan, new_master=have[0]), replace(demotion, candidate_is_master=True))
    if promotion is None:
        raise failure(
            "promotion_in_doubt",
            f"{copied}. {have[0]} has every write and is a master now, but no Sentinel was seen to accept it as the"
            " master",
        )
    run.note(f"{copied}. So {have[0]}, which still had every write, became the master")
    return promotion
