# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The step ``promote``, done by Sentinel: waits until the leader has promoted a replica or has given up.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import dataclass, replace

from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.errors import failure
from ..._model.steps import PROMOTE
from ..._model.strategy import PromotedBy
from ..._plan.plan import Plan
from ..context import Run
from ..faults.announced_not_promoted import after_late_hello, has_ended_by_hello
from ..faults.crash import demote_if_restarted, keep_data_if_crashed, stays_demoted
from ..faults.cut_off import raise_if_cut_off
from ..faults.restart_fence import fence_if_restarted
from ..faults.stalled_leader import (
    announce_for_leader,
    end_failover_in_tilt,
    end_for_crashed_replica,
    has_forgotten_failover,
    promote_for_leader,
)
from ..queries.crashes import has_restarted, has_sentinel_crashed
from ..queries.nodes import replica_roles, role
from ..queries.sentinels import (
    LEADER_SILENCE_S,
    PROMOTION_POLL_S,
    SENTINEL_POLL_S,
    chosen_replica,
    concurrent_failovers,
    poll_sentinels,
)
from ..values import Demotion, LedFailover, Promotion, SentinelPoll

HELLO_POLL_S = 0.05
"""How often a leader is polled that may accept a hello at any moment. From then on nobody but this run promotes."""


@dataclass
class _PromotionWait:
    """The state of the loop that waits for Sentinel to promote a replica.

    Attributes:
        led: The failover.
        helps_at_s: When the module next tries the promotion itself in case Sentinel is stuck, in monotonic seconds.
        helped: Whether the module has promoted the replica that way.
        is_over: Whether the wait is over.
        promotion: The new master, if the wait is over and there is one.
    """

    led: LedFailover
    helps_at_s: float
    helped: bool = False
    is_over: bool = False
    promotion: Promotion | None = None


def wait_for_promotion(run: Run, plan: Plan, led: LedFailover, demotion: Demotion | None) -> Promotion | None:
    """Wait until the Sentinel failover ``led`` has produced a new master, and return that promotion.

    Return ``None`` if the failover was certainly aborted, either by Sentinel or by this run.
    """
    # In these cases it is not enough that the replica is a master: the leader may not continue with it.
    by_polls = led.hello_epoch is not None or (demotion is not None and demotion.candidate_is_master)
    watch = _PromotionWait(led, run.clock.now_s() + LEADER_SILENCE_S)
    poll_at_s = run.clock.now_s() + (0.0 if by_polls else 2 * SENTINEL_POLL_S)
    answered = is_heard = True
    with run.step(PROMOTE):
        for wait in run.polling_loop(PROMOTION_POLL_S, run.request.timeout_s, strict=True):
            now = role(run, plan.replica_to_promote)
            if now == "master" and not by_polls and not has_restarted(run, plan.replica_to_promote):
                return _promoted(run, plan.replica_to_promote, led, watch.helped)
            # A restart can be so quick that no query fails.
            restarted = demotion is not None and _fence_restarted(run, plan, led, now)
            may_have_crashed = restarted or (answered and now is None)
            if run.clock.now_s() >= poll_at_s or may_have_crashed:
                poll_at_s = run.clock.now_s() + (SENTINEL_POLL_S if led.hello_epoch is None else HELLO_POLL_S)
                poll = _poll_during_promotion(run, plan, guard=may_have_crashed and demotion is not None)
                is_heard = bool(poll.replies)
                _act_on(run, plan, watch, poll, demotion)
                if watch.is_over:
                    return watch.promotion
            answered = now is not None
            wait.pending = (
                f"the failover is left to Sentinel {led.leader}, and no new master is confirmed yet"
                if is_heard
                else "no Sentinel answers this host"
            )
    raise_if_cut_off(run, plan, is_demoted=demotion is not None)
    raise failure(
        "promotion_timeout",
        f"no new master was confirmed within {run.request.timeout_s:g} s, and the failover of Sentinel {led.leader}"
        " or another one may still be running",
    )


def _fence_restarted(run: Run, plan: Plan, led: LedFailover, planned_role: str | None) -> bool:
    """Block writes on the replica that Sentinel is promoting if it has just restarted. Return whether it has.

    ``planned_role`` is the role of the planned replica, or ``None`` if it is unreachable and is not to be queried
    again. If it has restarted as a master and Sentinel promotes another replica, it is demoted.
    """
    chosen = chosen_replica(run, led) or plan.replica_to_promote
    is_planned = run.same_now(chosen, plan.replica_to_promote)
    if planned_role == "master" and not is_planned and keep_data_if_crashed(run, plan):
        demote_if_restarted(run, plan.replica_to_promote, chosen)
    return (planned_role is not None or not is_planned) and fence_if_restarted(run, chosen)


def _act_on(run: Run, plan: Plan, watch: _PromotionWait, poll: SentinelPoll, demotion: Demotion | None) -> None:
    """Handle one poll of the Sentinels while waiting for Sentinel to promote a replica.

    If the failover has ended, store the outcome in ``watch``. If the leading Sentinel is stuck, promote or announce the
    replica in its place.
    """
    led = watch.led
    announced = plan.promoting(led.stand_in)
    if demotion is not None and led.hello_epoch is not None and has_ended_by_hello(run, announced, led, poll):
        watch.is_over, watch.promotion = True, after_late_hello(run, announced, demotion, led, led.hello_epoch)
    elif (winner := _winner(run, plan, poll)) is not None:
        watch.is_over, watch.promotion = True, _promoted(run, winner, led, watch.helped)
    elif _gave_up(run, plan, led, poll) or end_for_crashed_replica(run, plan, led, poll, demotion):
        watch.is_over = True
    elif demotion is None:
        return
    elif led.leader in poll.unreachable or has_forgotten_failover(run, plan, led, poll):
        announce_for_leader(run, plan, led)
    elif (epoch := end_failover_in_tilt(run, plan, led, poll)) is not None:
        watch.led = replace(led, hello_epoch=epoch, stand_in=None)
    elif run.clock.now_s() >= watch.helps_at_s:
        watch.helps_at_s = run.clock.now_s() + LEADER_SILENCE_S
        watch.helped = watch.helped or promote_for_leader(run, plan, led, poll, demotion)


def _poll_during_promotion(run: Run, plan: Plan, guard: bool) -> SentinelPoll:
    """Query the Sentinels' state while waiting for one of them to promote a replica.

    If ``guard`` is true and the replica to promote has crashed, first stop the old master from replicating from it.
    Otherwise the replica could restart empty and wipe the old master by a resync, while a slow Sentinel delays us.
    """
    if guard:
        keep_data_if_crashed(run, plan)
    return poll_sentinels(run, tilt=True)


def _promoted(run: Run, master: Address, led: LedFailover, for_leader: bool) -> Promotion:
    if not stays_demoted(run, master):
        run.timeline.add(EntryKind.PROMOTED, master, f"{master} is a master")
    return Promotion(master, PromotedBy.SENTINEL, led.leader, for_leader=for_leader)


def _winner(run: Run, plan: Plan, poll: SentinelPoll) -> Address | None:
    """Return the replica that a Sentinel reports as the new master, or ``None`` if there is none yet.

    This works even if the module cannot reach the replica. The Sentinel running the failover reports the new master
    first, and then tells its peers.
    """
    named = [
        reply.reported
        for reply in poll.replies.values()
        if reply.reported and not run.same_now(reply.reported, plan.old_master)
    ]
    if any(run.same_now(name, plan.replica_to_promote) for name in named):
        return plan.replica_to_promote
    roles = [(name, role(run, name)) for name in named]
    if master := next((name for name, node_role in roles if node_role == "master"), None):
        return master
    # A reported node that cannot be asked from here is the master if no Sentinel says otherwise. A reported node that
    # is a replica was demoted by a second failover.
    agreed = bool(named) and len(named) == len(poll.replies) and all(run.same_now(named[0], name) for name in named)
    nobody_else = all(node_role is None for _name, node_role in roles) or not (poll.unreachable or poll.undecided())
    return named[0] if agreed and nobody_else else None


def _gave_up(run: Run, plan: Plan, led: LedFailover, poll: SentinelPoll) -> bool:
    """Return whether the Sentinel running the failover ``led`` has certainly abandoned it without promoting a replica.

    The evidence is a ``-failover-abort`` event, or that no replica is a master 3 s after ``SENTINEL FAILOVER``. Return
    ``False`` while any Sentinel runs a failover or reports another master. Also return ``False`` if our Sentinel is
    unreachable but has not crashed, because it may still act.
    """
    if concurrent_failovers(run, poll, plan.old_master):
        return False
    if led.leader not in poll.replies and not has_sentinel_crashed(run, led.leader):
        return False
    aborted = run.timeline.events(led.sent_at_s, "-failover-abort", run.request.master_name)
    if aborted:
        run.record.note_failed_promotion(f"Sentinel {aborted[0][0]} aborted the failover: {aborted[0][1].channel}")
        return True
    waited = run.clock.now_s() > led.sent_at_s + LEADER_SILENCE_S
    roles = replica_roles(run, plan) if waited else {}
    return roles.get(plan.replica_to_promote) == "replica" and "master" not in roles.values()
