# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Lets the leader promote a replica in its own time, and watches it.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.errors import FailoverError, ServerError, failure
from ..._model.hello import epoch_of, routes
from ..._model.replies import Replication
from ..._model.steps import AGREE, PROMOTE
from ..._model.strategy import PromotedBy, Strategy
from ..._plan.plan import Plan
from ..context import Run, Wait
from ..faults.crash import (
    demote_if_restarted,
    has_ended,
    has_sentinel_ended,
    is_gone,
    keep_data_if_ended,
    make_leader_give_up,
    refuses_connection,
)
from ..faults.rollback import roll_back
from ..queries import FAST_ANSWER_S, Look, applied, has_restarted, look, rivals, role
from .announce import Promotion, by_news, other_sentinels, poll_objections, teach_all, tell_all
from .demote import Demotion
from .promote_announced import after_late_hello, end_failover_in_tilt, has_ended_by_hello
from .trigger import LEADER_SILENCE_S, LOOK_AROUND_S, LedFailover, trigger_failover

POLL_S = 0.004
HELLO_POLL_S = 0.05
"""How often a leader is polled that may accept a hello at any moment. From then on nobody but this run promotes."""
PROMOTING = ("send_slaveof_noone", "wait_promotion")
"""The states of a failover whose leader has chosen a replica, and has not seen it as a master yet."""
SILENT_S = 1.0
"""After this time without an answer, the leader may be dead. One that is alive has told the others by then."""
ATTEMPTS = 3


def by_sentinel(
    run: Run,
    plan: Plan,
    leaders: Sequence[Address],
    seen: Look | None,
    demotion: Demotion | None = None,
    led: LedFailover | None = None,
) -> Promotion:
    """Let a Sentinel promote, and wait for the new master. If the Sentinel gives up, tell one again.

    Args:
        run: The run.
        plan: What to do.
        leaders: The Sentinels that may lead, the best first.
        seen: The last look at all Sentinels.
        demotion: The demotion of the old master. ``None`` if the old master was not demoted. If the run found the candidate as a master that no
            Sentinel knows (``candidate_is_master``), only the master that a Sentinel names counts.
        led: The failover that is already in progress, if there is one.

    Raises:
        AbortedError: No Sentinel promotes. The old master is the master, or the master again.
        UnknownOutcomeError: It is not known how the failover ends, or somebody has made the old master a master again.
    """
    run.pool.release_events()
    candidate_is_master = demotion is not None and demotion.candidate_is_master
    holders = demotion.holders if demotion is not None else ()
    told: list[Address] = []
    for _attempt in range(ATTEMPTS):
        led = led or trigger_failover(run, plan, leaders, seen, demotion)
        if led is None:
            break
        told.append(led.leader)
        promotion = _wait_for_promotion(run, plan, led, demotion)
        if promotion is not None and _leader_spreads(run, plan, led, promotion, demotion):
            beside = candidate_is_master and not run.same_now(promotion.master, plan.replica_to_promote)
            return replace(promotion, beside=plan.replica_to_promote) if beside else promotion
        if plan.strategy != Strategy.FENCED or any(has_ended(run, holder) for holder in holders):
            # Either the old master is still a master, and nothing is urgent. Or a replica may have lost its data, and Sentinel could choose it.
            break
        led, seen = None, None
    return without_a_leader(run, plan, told, demotion)


def without_a_leader(run: Run, plan: Plan, told: Sequence[Address], demotion: Demotion | None) -> Promotion:
    """No Sentinel promotes. Promote another replica if the old master has lost its data. Otherwise raise the error of :func:`_rolled_back`."""
    run.pool.release_events()
    was_master = demotion is not None and demotion.candidate_is_master
    dead = plan.strategy == Strategy.FENCED and (bool(told) or was_master) and is_gone(run, plan)
    if demotion is not None and _has_lost_data(run, plan, demotion):
        return _by_another_holder(run, plan, demotion)
    raise _rolled_back(run, plan, told, was_master and not dead, dead)


def _has_lost_data(run: Run, plan: Plan, demotion: Demotion) -> bool:
    """Whether the old master has copied what a replica had after a restart. Then it must not become the master again."""
    said = applied(run, (plan.old_master,), FAST_ANSWER_S)[plan.old_master]
    replaced = isinstance(said, Replication) and not said.is_master and not said.holds(demotion.final)
    return replaced and any(has_restarted(run, holder) for holder in demotion.holders)


def _by_another_holder(run: Run, plan: Plan, demotion: Demotion) -> Promotion:
    """Promote another replica that still has every acknowledged write, and tell the Sentinels.

    Raises:
        UnknownOutcomeError: There is none, or the Sentinels could not be told.
    """
    copied = f"{plan.old_master} has copied what {plan.replica_to_promote} had after a restart"
    answers = applied(run, demotion.holders, FAST_ANSWER_S)
    kept = [it for it, said in answers.items() if isinstance(said, Replication) and said.holds(demotion.final)]
    have = [address for address in kept if has_restarted(run, address) is False]
    if not have:
        run.record.loss = (
            f"{copied}, and no other replica was seen to have the writes before that: all data may be lost"
        )
        raise failure("promotion_in_doubt", run.record.loss)
    run.pool.node(have[0]).execute_once("REPLICAOF", "NO", "ONE")
    run.timeline.add(EntryKind.PROMOTED, have[0], f"{have[0]} is a master")
    promotion = by_news(run, replace(plan, new_master=have[0]), replace(demotion, candidate_is_master=True))
    if promotion is None:
        raise failure(
            "promotion_in_doubt", f"{copied}. {have[0]} has every write and is a master now, and no Sentinel knows it"
        )
    run.note(f"{copied}. So {have[0]}, which still had every write, became the master")
    return promotion


@dataclass
class _Watch:
    """The wait for a leader's promotion.

    Attributes:
        led: The failover.
        helps_at_s: When the module next tries to promote in the leader's place, in monotonic seconds.
        helped: Whether it has done so.
        is_over: Whether the wait is over.
        promotion: The new master, if the wait is over and there is one.
    """

    led: LedFailover
    helps_at_s: float
    helped: bool = False
    is_over: bool = False
    promotion: Promotion | None = None


def _wait_for_promotion(run: Run, plan: Plan, led: LedFailover, demotion: Demotion | None) -> Promotion | None:
    """Wait until there is a new master. ``None`` if the leader has certainly given up, perhaps because this run made it."""
    # In these cases it is not enough that the replica is a master: the leader may not go on with it.
    by_polls = led.hello_epoch is not None or (demotion is not None and demotion.candidate_is_master)
    watch = _Watch(led, run.clock.now_s() + LEADER_SILENCE_S)
    deadline_s = run.clock.now_s() + run.request.timeout_s
    look_around_s = run.clock.now_s() + (0.0 if by_polls else 2 * LOOK_AROUND_S)
    wait = Wait(run)
    answered = True
    with run.step(PROMOTE):
        while run.clock.now_s() < deadline_s:
            now = role(run, plan.replica_to_promote)
            if now == "master" and not by_polls and not has_restarted(run, plan.replica_to_promote):
                return _promoted(run, plan.replica_to_promote, led, watch.helped)
            fell_silent = answered and now is None
            if run.clock.now_s() >= look_around_s or fell_silent:
                look_around_s = run.clock.now_s() + (LOOK_AROUND_S if led.hello_epoch is None else HELLO_POLL_S)
                seen = _look_during_promotion(run, plan, guard=fell_silent and demotion is not None)
                _act_on(run, plan, watch, seen, demotion)
                if watch.is_over:
                    return watch.promotion
            answered = now is not None
            wait.tell(lambda: f"Sentinel {led.leader} leads the failover, and nobody names a new master yet")
            run.clock.sleep(POLL_S)
    raise failure(
        "promotion_timeout",
        f"no Sentinel named a new master within {run.request.timeout_s:g} s, and Sentinel {led.leader} has not given up",
    )


def _act_on(run: Run, plan: Plan, watch: _Watch, seen: Look, demotion: Demotion | None) -> None:
    """End the wait if a look shows how the failover has ended. Otherwise help a leader that does not get on."""
    led = watch.led
    if demotion is not None and led.hello_epoch is not None and has_ended_by_hello(run, plan, led, seen):
        watch.is_over, watch.promotion = True, after_late_hello(run, plan, demotion, led, led.hello_epoch)
    elif (winner := _winner(run, plan, seen)) is not None:
        watch.is_over, watch.promotion = True, _promoted(run, winner, led, watch.helped)
    elif _gave_up(run, plan, led, seen) or _end_for_dead_replica(run, plan, led, seen, demotion):
        watch.is_over = True
    elif demotion is None:
        return
    elif led.leader in seen.silent:
        _tell_for_leader(run, plan, led)
    elif (epoch := end_failover_in_tilt(run, plan, led, seen)) is not None:
        watch.led = replace(led, hello_epoch=epoch)
    elif run.clock.now_s() >= watch.helps_at_s:
        watch.helps_at_s = run.clock.now_s() + LEADER_SILENCE_S
        watch.helped = watch.helped or _promote_for(run, plan, led, seen, demotion)


def _look_during_promotion(run: Run, plan: Plan, guard: bool) -> Look:
    """Look at the Sentinels. With ``guard``, first protect the old master: a slow Sentinel would leave it time to copy a replica that has restarted."""
    if guard:
        keep_data_if_ended(run, plan)
    return look(run, tilt=True)


def _chosen(run: Run, led: LedFailover) -> Address | None:
    """The replica that the leader promotes, read off its events."""
    events = run.timeline.events(led.sent_at_s, "+selected-slave", run.request.master_name)
    return next((event.instance for sentinel, event in reversed(events) if sentinel == led.leader), None)


def _end_for_dead_replica(run: Run, plan: Plan, led: LedFailover, seen: Look, demotion: Demotion | None) -> bool:
    """If the process of the replica has ended that the leader promotes, make the leader give up. Return whether it has."""
    said = seen.said.get(led.leader)
    if demotion is None or said is None or said.entry.failover_state not in PROMOTING:
        return False
    replica = _chosen(run, led) or plan.replica_to_promote
    if not has_ended(run, replica):
        return False
    return make_leader_give_up(run, plan, replica, led.leader, said.entry.failover_timeout_ms)


def _leader_spreads(run: Run, plan: Plan, led: LedFailover, promotion: Promotion, demotion: Demotion | None) -> bool:
    """Wait until the leader has seen the promotion and has told another Sentinel, which takes it up to a second.

    If the process of the new master ends before the leader has seen it, the leader is made to give up. If the leader falls silent, the others are
    told in its place.

    Returns:
        ``False`` if the leader has given up.
    """
    if demotion is None or promotion.named_by:
        return True
    heard_s = run.clock.now_s()
    deadline_s = heard_s + LEADER_SILENCE_S
    with run.step(AGREE):
        while run.clock.now_s() < deadline_s:
            seen = look(run)
            if _has_spread(run, led.leader, promotion.master, seen):
                return True
            said = seen.said.get(led.leader)
            if said is not None:
                heard_s = seen.sent_at_s
                if role(run, promotion.master) is None and _end_for_dead_replica(run, plan, led, seen, demotion):
                    return False
            elif run.clock.now_s() - heard_s > SILENT_S:
                _tell_for_leader(run, plan, led)
                return True
            run.clock.sleep(POLL_S)
    run.note(f"{LEADER_SILENCE_S:g} s after the promotion, Sentinel {led.leader} had told nobody of {promotion.master}")
    return True


def _has_spread(run: Run, leader: Address, master: Address, seen: Look) -> bool:
    """Whether a Sentinel has heard of the new master from the leader. If no other one answers, whether the leader knows the new master itself."""
    others = [said for address, said in seen.said.items() if address != leader]
    return any(run.same_now(said.named, master) for said in others or seen.said.values())


def _tell_for_leader(run: Run, plan: Plan, led: LedFailover) -> None:
    """Tell the other Sentinels what the leader would have told them. By themselves they would begin a failover of their own after half a minute.

    They are told nothing if there is no new master yet, if the leader has chosen another replica or may still choose one, or if any of them speaks
    against it.
    """
    masters = [address for address, it in _roles(run, plan).items() if it == "master"]
    epoch = epoch_of(run.timeline.events_of(led.leader, led.sent_at_s), run.request.master_name)
    chosen = _chosen(run, led)
    # A leader says which replica it has chosen, 0.1 s before it orders its promotion.
    if len(masters) != 1 or epoch is None:
        return
    (master,) = masters
    if not run.same_now(chosen, master) and (chosen is not None or not has_sentinel_ended(run, led.leader)):
        return
    ways = other_sentinels(routes(run.snapshot, master, led.leader), led.leader)
    if teach_all(run, ways, epoch) and not poll_objections(run, plan, None, epoch, look(run, of=ways)):
        told = tell_all(run, ways, epoch, master)
        run.note(
            f"Sentinel {led.leader} led the failover and fell silent; this run told {', '.join(map(str, told)) or 'no other'} of {master}"
        )


def _promote_for(run: Run, plan: Plan, led: LedFailover, seen: Look, demotion: Demotion | None) -> bool:
    """Promote the replica that the leader has chosen, if the leader has not managed to, and the replica has every acknowledged write.

    A Sentinel that lacks a permission on the node does not notice that its order was refused. It would wait until ``failover-timeout`` is over.
    It accepts the promotion whoever made it (``sentinelRefreshInstanceInfo``).

    Returns:
        Whether the replica was promoted.
    """
    said = seen.said.get(led.leader)
    chosen = _chosen(run, led)
    if said is None or said.entry.failover_state != "wait_promotion" or chosen is None:
        return False
    holders = demotion.holders if demotion is not None else ()
    if not any(run.same_now(chosen, holder) for holder in holders) or role(run, chosen) != "replica":
        return False
    if has_restarted(run, chosen) is not False:
        return False  # It may have lost its data.
    if role(run, plan.old_master) != "replica" and not refuses_connection(run.pool.node(plan.old_master)):
        return False  # Somebody may have made it a master again.
    try:
        run.pool.node(chosen).execute_once("REPLICAOF", "NO", "ONE")
    except ServerError as error:
        run.note(
            f"Sentinel {led.leader} did not manage to promote {chosen}, and neither did this run ({error.message})"
        )
        return False
    run.note(
        f"Sentinel {led.leader} did not manage to promote {chosen}, so this run did: look at the permissions of the Sentinels on it"
    )
    return True


def _promoted(run: Run, master: Address, led: LedFailover, for_leader: bool) -> Promotion:
    run.timeline.add(EntryKind.PROMOTED, master, f"{master} is a master")
    return Promotion(master, PromotedBy.SENTINEL, led.leader, for_leader=for_leader)


def _winner(run: Run, plan: Plan, seen: Look) -> Address | None:
    """The replica that a Sentinel names as the new master. ``None`` if there is none yet.

    The leader names it once it has seen the promotion, even if this program cannot reach the replica. The other Sentinels name it once the leader
    has told them.
    """
    named = [said.named for said in seen.said.values() if said.named and not run.same_now(said.named, plan.old_master)]
    if any(run.same_now(name, plan.replica_to_promote) for name in named):
        return plan.replica_to_promote
    roles = [(name, role(run, name)) for name in named]
    if master := next((name for name, it in roles if it == "master"), None):
        return master
    # A named node that cannot be asked from here is the master if no Sentinel says otherwise. One that is a replica was demoted by a second failover.
    agreed = bool(named) and len(named) == len(seen.said) and all(run.same_now(named[0], name) for name in named)
    nobody_else = all(it is None for _name, it in roles) or not (seen.silent or seen.undecided())
    return named[0] if agreed and nobody_else else None


def _gave_up(run: Run, plan: Plan, led: LedFailover, seen: Look) -> bool:
    """Whether the leader has certainly given up.

    A silent leader may still act, unless its process has ended. No Sentinel may lead a failover or name another master. Besides, an event must say
    that the failover was aborted, or the candidate must still be a replica 3 s after the trigger.
    """
    if rivals(run, seen, plan.old_master):
        return False
    if led.leader not in seen.said and not has_sentinel_ended(run, led.leader):
        return False
    aborted = run.timeline.events(led.sent_at_s, "-failover-abort", run.request.master_name)
    if aborted:
        run.note(f"Sentinel {aborted[0][0]}: {aborted[0][1].channel}")
        return True
    waited = run.clock.now_s() > led.sent_at_s + LEADER_SILENCE_S
    roles = _roles(run, plan) if waited else {}
    return roles.get(plan.replica_to_promote) == "replica" and "master" not in roles.values()


def _rolled_back(
    run: Run, plan: Plan, told: Sequence[Address], candidate_was_master: bool, dead: bool
) -> FailoverError:
    """No Sentinel promotes: make the old master a master again, if that is provably safe. Return the error that says what became of it.

    If the candidate was ever a master, the old master stays a replica, even if somebody has made the candidate a replica since. The old master
    also stays a replica if a Sentinel names another master, or leads a failover. A candidate that has died since this run began (``dead``) does not
    count, even if it has come back as a master: no Sentinel has led a client to it.
    """
    seen = look(run)
    may_act = rivals(run, seen, plan.old_master)
    # A silent Sentinel that this run has not told does not count: if it leads somebody else's failover, that loses no more than without this run.
    # If the old master stayed a replica because of it, no node would take writes for half a minute.
    silent = [address for address in told if address in seen.silent and not has_sentinel_ended(run, address)]
    may_act.update(dict.fromkeys(silent, "does not answer"))
    promoted = _promoted_ones(run, plan, bool(told) or candidate_was_master, dead)
    if candidate_was_master and not promoted:
        promoted = [f"{plan.replica_to_promote} was a master"]
    if may_act or promoted:
        said = [f"Sentinel {address} {text}" for address, text in may_act.items()]
        replica = plan.strategy == Strategy.FENCED and role(run, plan.old_master) == "replica"
        stays = f"; {plan.old_master} stays a replica" if replica else ""
        return failure("promotion_in_doubt", "; ".join([*said, *promoted]) + stays)
    detail = "; ".join(note for note in run.record.notes if "Sentinel" in note) or "no Sentinel could be reached"
    if plan.strategy != Strategy.FENCED:
        return failure("trigger_refused", detail)
    roll_back(run, plan, seen)
    if dead:
        demote_if_restarted(run, plan.replica_to_promote, plan.old_master)
    return failure("trigger_refused", f"{detail}; {plan.old_master} is the master again")


def _roles(run: Run, plan: Plan) -> dict[Address, str | None]:
    """What the replica to promote and the other replicas are by now. ``None`` for one that does not answer."""
    others = [address for address in plan.others if not run.same_now(address, plan.old_master)]
    roles = run.pool.gather([plan.replica_to_promote, *others], lambda address: role(run, address))
    return {address: it if isinstance(it, str) else None for address, it in roles.items()}


def _promoted_ones(run: Run, plan: Plan, may_be_silent: bool, dead: bool) -> list[str]:
    """The replicas that are masters by now, each as a text.

    The replica to promote counts also if it does not answer, where it may be a master. It never counts if it is ``dead``.
    """
    roles = _roles(run, plan)
    if dead:
        del roles[plan.replica_to_promote]
    found = [f"{address} is a master" for address, it in roles.items() if it == "master"]
    if may_be_silent and not dead and roles[plan.replica_to_promote] is None:
        found.append(f"{plan.replica_to_promote} does not answer and may be one")
    return found
