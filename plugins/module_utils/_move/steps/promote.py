# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Makes a replica the master: the program promotes it and carries the news to the Sentinels, or Sentinel does both in its own time.

docs/failover.md says why the first way is safe. The leader is the only Sentinel that could promote another replica, and it gives in to a newer
configuration. So no other Sentinel is told before the leader has given in, and only if a recent look at all Sentinels has shown no other failover.
If the replica is a master already, there is nothing to promote. Then no Sentinel leads, and all are told.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace

from ..._model.errors import FailoverError, LinkError, ReplyError, failure
from ..._model.hello import FIRST_ORDER_MS, LOOK_IS_GOOD_MS, PROGRAM, SENTINEL, Route, epoch_of, routes
from ..._model.replies import Address, Replication
from ..._model.request import COORDINATED, FENCED
from ..._model.steps import (
    AGREE,
    ANNOUNCE,
    ANNOUNCE_FAILED,
    ANNOUNCED,
    PROMOTE,
    PROMOTED,
    RIVAL_SEEN,
    TEACH,
    TRIGGER,
    TRIGGER_IN_DOUBT,
    TRIGGER_NOT_REACHED,
    TRIGGER_REFUSED,
    TRIGGERED,
)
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
from ..queries import (
    FAST_ANSWER_S,
    SENTINEL_ANSWER_S,
    Look,
    applied,
    has_restarted,
    is_young,
    look,
    look_questions,
    named_master,
    parse_said,
    replication,
    rivals,
    role,
)
from .demote import Demotion

LATEST_PROMOTION_MS = FIRST_ORDER_MS - 4.0
"""The latest time after the trigger for the program to promote. Soon after, the leader may order the promotion of another replica."""
EPOCH_WAIT_S = 0.05
MOST_LOOKING_S = 1.0
"""How long the program tries to get a recent look. Within a second the leader sees the promotion by itself, in its next INFO."""
TRIGGER_ANSWER_S = 2.0
POLL_S = 0.004
LOOK_AROUND_S = 0.25
LEADER_SILENCE_S = 3.0
"""A leader that is alive orders the promotion within 0.3 s. After ten times as long without an action it will not act any more."""
PROMOTING = ("send_slaveof_noone", "wait_promotion")
"""The states of a failover whose leader has chosen a replica, and has not seen it as a master yet."""
SILENT_S = 1.0
"""After this time without an answer, the leader may be dead. One that is alive has told the others by then."""
STANDS_S = 3.0
"""How long after the demotion an old master that does not answer is taken for a replica. The lock keeps other runs away from it, and no person is
as quick. Waiting for its answer would leave writes stopped until Sentinel promotes by itself, half a minute later."""
ATTEMPTS = 3


@dataclass(frozen=True)
class LedFailover:
    """A Sentinel leads a failover.

    Attributes:
        leader: The Sentinel.
        sent_at_s: When the order to fail over was sent to it, in monotonic seconds.
        ours: Whether it is certain that this order began the failover. If not, somebody else may have begun it.
    """

    leader: Address
    sent_at_s: float
    ours: bool = True


@dataclass(frozen=True)
class Taught:
    """Every Sentinel but the leader knows that an epoch is taken. A failover that one of them begins from now on gets a higher epoch.

    Attributes:
        leader: The Sentinel that was not told.
        epoch: The epoch that is taken.
    """

    leader: Address
    epoch: int


@dataclass(frozen=True)
class Promotion:
    """There is a new master.

    Attributes:
        master: Its address.
        by: Who promoted it: ``program`` or ``sentinel``.
        leader: The Sentinel that led the failover. ``None`` if no Sentinel did.
        epoch: The configuration epoch of the news that the program carried.
        named_by: The Sentinels that were seen to name the new master.
        beside: The replica that the program, or an earlier run, had promoted, if a Sentinel then chose another one.
        for_leader: Whether the leader did not manage to promote its choice, and the program did it instead.
    """

    master: Address
    by: str
    leader: Address | None
    epoch: int | None = None
    named_by: tuple[Address, ...] = ()
    beside: Address | None = None
    for_leader: bool = False


# ---- the program promotes --------------------------------------------------------------------------------------------


def teach_ahead(run: Run, plan: Plan, leader: Address, seen: Look) -> Taught | None:
    """Tell every Sentinel but the leader that the next epoch is taken. This happens before writes stop, because each Sentinel writes its file for it.

    The next epoch is a guess, and nothing depends on it. The leader draws its own epoch. If that is higher, the others are told it later.

    Args:
        run: The run.
        plan: What to do.
        leader: The Sentinel that will lead.
        seen: A recent look at all Sentinels.

    Returns:
        What the Sentinels know now. ``None`` if one of them has not read it.
    """
    epoch = 1 + max(said.entry.config_epoch for said in seen.said.values())
    ways = _others(routes(run.snapshot, plan.replica_to_promote, leader), leader)
    with run.step(TEACH):
        return Taught(leader, epoch) if teach_all(run, ways, epoch) else None


def teach_all(run: Run, ways: Mapping[Address, Route | str], epoch: int) -> bool:
    """Tell Sentinels, side by side, that an epoch is taken. Return whether every one has read it."""
    read = run.fleet.gather(ways, lambda address: _teach(run, address, ways[address], epoch))
    return all(it is True for it in read.values())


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
    led = _trigger(run, plan, leaders, demotion.seen, demotion)
    if led is None:
        return _without_a_leader(run, plan, (), demotion)
    epoch = _epoch(run, led) if led.ours else None
    if epoch is None:
        begun = f"Sentinel {led.leader} leads a failover that may not be of this run"
        late = f"Sentinel {led.leader} did not say its epoch within {EPOCH_WAIT_S * 1000:g} ms"
        _leave_to_sentinel(run, late if led.ours else begun)
        return by_sentinel(run, plan, leaders, None, demotion, led)
    ways = routes(run.snapshot, plan.replica_to_promote, led.leader)
    to_teach = {} if _is_taught(taught, led, epoch) else _others(ways, led.leader)
    with run.step(PROMOTE):
        promoted, all_taught = _promote_and_teach(run, plan, led, epoch, to_teach)
    if promoted is True and all_taught:
        with run.step(ANNOUNCE):
            promotion = _announce(run, plan, led, epoch, ways)
        if promotion is not None:
            return promotion
    known = replace(demotion, candidate_is_master=demotion.candidate_is_master or promoted is not False)
    return by_sentinel(run, plan, leaders, None, known, led)


def by_news(run: Run, plan: Plan, demotion: Demotion) -> Promotion | None:
    """Tell every Sentinel of a candidate that is a master already. No Sentinel leads a failover, so none can promote another replica.

    First every Sentinel is told that the next epoch is taken. Then comes a look at all Sentinels. It shows every failover that began before.
    A failover that begins later gets a higher epoch, and wins. A silent Sentinel may lead a failover of the same epoch, so every one must answer.

    Returns:
        ``None`` if something speaks against telling them, or if no Sentinel names the new master afterwards.

    Raises:
        UnknownOutcomeError: Somebody has made the old master a master again, or it does not say what it is.
    """
    candidate = plan.replica_to_promote
    ways = routes(run.snapshot, candidate)
    if len(ways) < len(run.snapshot.present_sentinels):
        return None
    with run.step(TEACH):
        epoch = 1 + max((said.entry.config_epoch for said in look(run).said.values()), default=0)
        if not teach_all(run, ways, epoch):
            return None
    with run.step(ANNOUNCE):
        _require_replica(run, plan, demotion)
        if role(run, candidate) != "master" or _objections(run, plan, None, epoch, look(run)):
            return None
        told = tell_all(run, ways, epoch, candidate)
        return Promotion(candidate, PROGRAM, None, epoch, told) if told else None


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


def _others(ways: Mapping[Address, Route | str], leader: Address) -> dict[Address, Route | str]:
    """The routes to all Sentinels but the leader."""
    return {address: way for address, way in ways.items() if address != leader}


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
        lambda address: _teach(run, address, ways[address], epoch) if address in ways else _promote(run, plan, led),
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


def _teach(run: Run, sentinel: Address, way: Route | str, epoch: int) -> bool:
    """Tell a Sentinel that an epoch is taken. Return whether it has read that."""
    try:
        if isinstance(way, Route):
            question = way.epoch_alone(run.request.master_name, epoch)
            run.fleet.sentinel(sentinel).order(*question, timeout_s=SENTINEL_ANSWER_S)
            return True
        said = way
    except (LinkError, ReplyError) as error:
        said = error.message
    run.timeline.add(ANNOUNCE_FAILED, sentinel, said)
    return False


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
    if not obstacle and not _tell(run, ways[led.leader], led.leader, epoch, plan.replica_to_promote):
        obstacle = f"Sentinel {led.leader} did not take the news over"
    if obstacle:
        _leave_to_sentinel(run, obstacle)
        return None
    told = tell_all(run, _others(ways, led.leader), epoch, plan.replica_to_promote)
    return Promotion(plan.replica_to_promote, PROGRAM, led.leader, epoch, (led.leader, *told))


def _obstacle(run: Run, plan: Plan, led: LedFailover, epoch: int) -> str:
    """Why no Sentinel may be told of the new master. Empty if the leader may be told now.

    The search ends after a second: by then the leader has seen the promotion by itself.
    """
    return look_around(run, lambda seen: _objections(run, plan, led.leader, epoch, seen), led.sent_at_s)


def look_around(run: Run, found: Callable[[Look], str], since_s: float) -> str:
    """Look at every Sentinel before an action. Return what speaks against the action, or an empty text.

    On a busy host a look may take longer than it stays valid. Then the look is repeated, for a second at most.

    Args:
        run: The run.
        found: Returns what in a look speaks against the action, or an empty text.
        since_s: When that second began, in monotonic seconds.
    """
    while True:
        seen = look(run)
        if words := found(seen):
            return words
        if is_young(run, seen):
            return ""
        if run.clock.now_s() - since_s > MOST_LOOKING_S:
            return f"each look at all Sentinels took longer than {LOOK_IS_GOOD_MS:g} ms"


def _objections(run: Run, plan: Plan, leader: Address | None, epoch: int, seen: Look) -> str:
    """What in a look forbids telling any Sentinel of the new master. Empty if nothing does."""
    found = rivals(run, seen, plan.old_master, leader)
    for address, text in found.items():
        run.timeline.add(RIVAL_SEEN, address, text)
    words = [f"Sentinel {address} {text}" for address, text in found.items()]
    words += [f"Sentinel {address} does not answer" for address in seen.silent]
    if epoch <= max((said.entry.config_epoch for said in seen.said.values()), default=0):
        words.append(f"a Sentinel has an epoch that is not lower than {epoch}")
    return "; ".join(words)


def tell_all(run: Run, ways: Mapping[Address, Route | str], epoch: int, master: Address) -> tuple[Address, ...]:
    """Tell Sentinels, side by side, that a node is the master since an epoch. Return the Sentinels that name it now.

    The other Sentinels hear it from these within two seconds.
    """
    told = run.fleet.gather(ways, lambda address: _tell(run, ways[address], address, epoch, master))
    return tuple(address for address, heard in told.items() if heard is True)


def _tell(run: Run, way: Route | str, sentinel: Address, epoch: int, master: Address) -> bool:
    """Tell one Sentinel of the new master. Return whether it now names that master and leads no failover."""
    if isinstance(way, str):
        run.timeline.add(ANNOUNCE_FAILED, sentinel, way)
        return False
    questions = [way.news(run.request.master_name, epoch), *look_questions(run)]
    try:
        heard, *replies = run.fleet.sentinel(sentinel).order_many(questions, timeout_s=TRIGGER_ANSWER_S)
        said = parse_said(replies)
    except (LinkError, ReplyError) as error:
        run.timeline.add(ANNOUNCE_FAILED, sentinel, error.message)
        return False
    if run.same_now(said.named, master) and not said.entry.failover_in_progress:
        run.timeline.add(ANNOUNCED, sentinel, f"Sentinel {sentinel} names {said.named} since epoch {epoch}")
        return True
    # The reply to PUBLISH only says that the message was read. What counts is the master that the Sentinel names.
    run.timeline.add(ANNOUNCE_FAILED, sentinel, f"it read the news ({heard}) and names {said.named}")
    return False


def _recent_look(run: Run, plan: Plan, seen: Look | None, demotion: Demotion | None) -> Look:
    """A look that is recent enough to act on: ``seen``, or a new one. Before a new look, the old master is asked whether it is still a replica.

    Raises:
        UnknownOutcomeError: The old master is a master again, or does not say what it is.
    """
    if seen is not None and is_young(run, seen):
        return seen
    if demotion is None:
        return look(run)
    old_master = _require_replica(run, plan, demotion)
    seen = look(run)
    # If the candidate is a master already, its writes move the offset of the old master, too.
    if old_master is not None and not demotion.candidate_is_master:
        _require_no_own_writes(run, plan, demotion, old_master, seen)
    return seen


def _require_replica(run: Run, plan: Plan, demotion: Demotion) -> Replication | None:
    """See that the old master is still a replica. If it takes writes, a failover to another node would lose them.

    Returns:
        What it says. ``None`` if it does not answer, and the demotion is at most ``STANDS_S`` ago.

    Raises:
        UnknownOutcomeError: Somebody has made it a master since, or it does not answer and the demotion is longer ago.
    """
    old_master = plan.old_master
    surely_stands = run.clock.now_s() - demotion.seen.sent_at_s <= STANDS_S
    try:
        now = replication(run, old_master, FAST_ANSWER_S if surely_stands else None)
    except (LinkError, ReplyError) as error:
        if surely_stands:
            return None
        raise _nobody_told(f"{old_master} does not say whether it is still a replica ({error.message})") from error
    if now.is_master:
        raise _nobody_told(f"somebody has made {old_master} a master again")
    return now


def _require_no_own_writes(run: Run, plan: Plan, demotion: Demotion, old_master: Replication, seen: Look) -> None:
    """See that the old master has got nothing since its demotion, except from the new master of a failover that the look shows.

    A node draws a new replication id each time that it is promoted. So a master that has the present id of the old master has begun that history.
    If the history before it is the one that ended with the demotion, the old master has begun none of its own.

    Raises:
        UnknownOutcomeError: Its offset has gone on for another reason.
    """
    if old_master.offset <= demotion.final.offset:
        return
    answers = applied(run, demotion.holders, FAST_ANSWER_S).values()
    of_masters = [it.replid for it in answers if isinstance(it, Replication) and it.is_master]
    only_followed = old_master.replid in of_masters and old_master.continues(demotion.final)
    if not (only_followed and rivals(run, seen, plan.old_master)):
        why = "has been a master again since it was demoted, or somebody has promoted another node"
        raise _nobody_told(f"{plan.old_master} {why}: it went on to {old_master.position}")


def _nobody_told(why: str) -> FailoverError:
    return failure("promotion_in_doubt", f"{why}; no Sentinel was told to fail over after that")


# ---- trigger ---------------------------------------------------------------------------------------------------------


def _trigger(
    run: Run, plan: Plan, leaders: Sequence[Address], seen: Look | None, demotion: Demotion | None
) -> LedFailover | None:
    """Tell Sentinels to fail over, one after the other, until one takes the order. ``None`` if certainly none of them has taken it."""
    led = _tell_to_fail_over(run, plan, leaders, seen, demotion)
    if led is not None:
        run.record.leader = led.leader
    return led


def _tell_to_fail_over(
    run: Run, plan: Plan, leaders: Sequence[Address], seen: Look | None, demotion: Demotion | None
) -> LedFailover | None:
    words = ("COORDINATED",) if plan.strategy == COORDINATED else ()
    with run.step(TRIGGER):
        for leader in leaders:
            seen = _recent_look(run, plan, seen, demotion)
            if (rival := _rival(run, plan, seen)) is not None:
                return rival
            sent_at_s = run.clock.now_s()
            try:
                run.fleet.sentinel(leader).order(
                    "SENTINEL", "FAILOVER", run.request.master_name, *words, timeout_s=TRIGGER_ANSWER_S
                )
            except ReplyError as error:
                run.timeline.add(TRIGGER_REFUSED, leader, f"{error.prefix} {error.message}")
                if error.prefix == "INPROG":
                    return LedFailover(leader, sent_at_s, ours=False)
                run.note(f"Sentinel {leader} refused the failover: {error.prefix} {error.message}")
                continue
            except LinkError as error:
                run.timeline.add(TRIGGER_IN_DOUBT if error.sent else TRIGGER_NOT_REACHED, leader, error.message)
                if error.sent and not _certainly_not_taken(run, plan, leader):
                    return LedFailover(leader, sent_at_s, ours=False)
                seen = None
                continue
            run.record.leader = leader
            run.timeline.add(TRIGGERED, leader, f"Sentinel {leader} leads the failover", at_s=sent_at_s)
            return LedFailover(leader, sent_at_s)
    return None


def _rival(run: Run, plan: Plan, seen: Look) -> LedFailover | None:
    """A failover that somebody else has begun, or has finished. A second one would lead away from its new master. ``None`` if there is none."""
    found = rivals(run, seen, plan.old_master)
    for address, text in found.items():
        run.timeline.add(RIVAL_SEEN, address, text)
    first = next(iter(found), None)
    return None if first is None else LedFailover(first, run.clock.now_s(), ours=False)


def _certainly_not_taken(run: Run, plan: Plan, leader: Address) -> bool:
    """Whether an order whose answer was lost has no effect, now or later. That is so if the Sentinel answers, and does nothing for 3 s.

    A Sentinel that does not answer may still receive the order.
    """
    deadline_s = run.clock.now_s() + LEADER_SILENCE_S
    while True:
        seen = look(run)
        said = seen.said.get(leader)
        begun = said is not None and said.entry.failover_in_progress
        if begun or rivals(run, seen, plan.old_master) or role(run, plan.replica_to_promote) == "master":
            return False
        if run.clock.now_s() >= deadline_s:
            return said is not None
        run.clock.sleep(LOOK_AROUND_S)


# ---- Sentinel promotes -----------------------------------------------------------------------------------------------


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
        demotion: The demotion of the old master. ``None`` if the old master was not demoted. If the candidate is a master already and perhaps no
            Sentinel knows it (``candidate_is_master``), only the master that a Sentinel names counts.
        led: The failover that is already in progress, if there is one.

    Raises:
        AbortedError: No Sentinel promotes. The old master is the master, or the master again.
        UnknownOutcomeError: It is not known how the failover ends, or somebody has made the old master a master again.
    """
    candidate_is_master = demotion is not None and demotion.candidate_is_master
    holders = demotion.holders if demotion is not None else ()
    told: list[Address] = []
    for _attempt in range(ATTEMPTS):
        led = led or _trigger(run, plan, leaders, seen, demotion)
        if led is None:
            break
        told.append(led.leader)
        promotion = _wait_for_promotion(run, plan, led, demotion)
        if promotion is not None and _leader_spreads(run, plan, led, promotion, demotion):
            beside = candidate_is_master and not run.same_now(promotion.master, plan.replica_to_promote)
            return replace(promotion, beside=plan.replica_to_promote) if beside else promotion
        if plan.strategy != FENCED or any(has_ended(run, holder) for holder in holders):
            # Either the old master is still a master, and nothing is urgent. Or a replica may have lost its data, and Sentinel could choose it.
            break
        led, seen = None, None
    return _without_a_leader(run, plan, told, demotion)


def _without_a_leader(run: Run, plan: Plan, told: Sequence[Address], demotion: Demotion | None) -> Promotion:
    """No Sentinel promotes. Promote another replica if the old master has lost its data. Otherwise raise the error of :func:`_rolled_back`."""
    was_master = demotion is not None and demotion.candidate_is_master
    dead = plan.strategy == FENCED and (bool(told) or was_master) and is_gone(run, plan)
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
    run.fleet.node(have[0]).order("REPLICAOF", "NO", "ONE")
    run.timeline.add(PROMOTED, have[0], f"{have[0]} is a master")
    promotion = by_news(run, replace(plan, new_master=have[0]), replace(demotion, candidate_is_master=True))
    if promotion is None:
        raise failure(
            "promotion_in_doubt", f"{copied}. {have[0]} has every write and is a master now, and no Sentinel knows it"
        )
    run.note(f"{copied}. So {have[0]}, which still had every write, became the master")
    return promotion


def _wait_for_promotion(run: Run, plan: Plan, led: LedFailover, demotion: Demotion | None) -> Promotion | None:
    """Wait until there is a new master. ``None`` if the leader has certainly given up, perhaps because this run made it."""
    candidate_is_master = demotion is not None and demotion.candidate_is_master
    helps_at_s, helped = run.clock.now_s() + LEADER_SILENCE_S, False
    deadline_s = run.clock.now_s() + run.request.timeout_s
    look_around_s = run.clock.now_s() + (0.0 if candidate_is_master else 2 * LOOK_AROUND_S)
    wait = Wait(run)
    answered = True
    with run.step(PROMOTE):
        while run.clock.now_s() < deadline_s:
            now = role(run, plan.replica_to_promote)
            if now == "master" and not candidate_is_master and not has_restarted(run, plan.replica_to_promote):
                return _promoted(run, plan.replica_to_promote, led, helped)
            fell_silent = answered and now is None
            if run.clock.now_s() >= look_around_s or fell_silent:
                look_around_s = run.clock.now_s() + LOOK_AROUND_S
                seen = _look_during_promotion(run, plan, guard=fell_silent and demotion is not None)
                winner = _winner(run, plan, seen)
                if winner is not None:
                    return _promoted(run, winner, led, helped)
                if _gave_up(run, plan, led, seen) or _end_for_dead_replica(run, plan, led, seen, demotion):
                    return None
                if demotion is not None and led.leader in seen.silent:
                    _tell_for_leader(run, plan, led)
                elif run.clock.now_s() >= helps_at_s:
                    helps_at_s = run.clock.now_s() + LEADER_SILENCE_S
                    helped = helped or _promote_for(run, plan, led, seen, demotion)
            answered = now is not None
            wait.tell(lambda: f"Sentinel {led.leader} leads the failover, and nobody names a new master yet")
            run.clock.sleep(POLL_S)
    raise failure(
        "promotion_timeout",
        f"no Sentinel named a new master within {run.request.timeout_s:g} s, and Sentinel {led.leader} has not given up",
    )


def _look_during_promotion(run: Run, plan: Plan, guard: bool) -> Look:
    """Look at the Sentinels. With ``guard``, first protect the old master: a slow Sentinel would leave it time to copy a replica that has restarted."""
    if guard:
        keep_data_if_ended(run, plan)
    return look(run)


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
    if demotion is None:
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
    ways = _others(routes(run.snapshot, master, led.leader), led.leader)
    if teach_all(run, ways, epoch) and not _objections(run, plan, None, epoch, look(run, of=ways)):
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
    if role(run, plan.old_master) != "replica" and not refuses_connection(run.fleet.node(plan.old_master)):
        return False  # Somebody may have made it a master again.
    try:
        run.fleet.node(chosen).order("REPLICAOF", "NO", "ONE")
    except (LinkError, ReplyError) as error:
        run.note(
            f"Sentinel {led.leader} did not manage to promote {chosen}, and neither did this run ({error.message})"
        )
        return False
    run.note(
        f"Sentinel {led.leader} did not manage to promote {chosen}, so this run did: look at the permissions of the Sentinels on it"
    )
    return True


def _promoted(run: Run, master: Address, led: LedFailover, for_leader: bool) -> Promotion:
    run.timeline.add(PROMOTED, master, f"{master} is a master")
    return Promotion(master, SENTINEL, led.leader, for_leader=for_leader)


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


# ---- nobody promotes -------------------------------------------------------------------------------------------------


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
        replica = plan.strategy == FENCED and role(run, plan.old_master) == "replica"
        stays = f"; {plan.old_master} stays a replica" if replica else ""
        return failure("promotion_in_doubt", "; ".join([*said, *promoted]) + stays)
    detail = "; ".join(note for note in run.record.notes if "Sentinel" in note) or "no Sentinel could be reached"
    if plan.strategy != FENCED:
        return failure("trigger_refused", detail)
    roll_back(run, plan, seen)
    if dead:
        demote_if_restarted(run, plan.replica_to_promote, plan.old_master)
    return failure("trigger_refused", f"{detail}; {plan.old_master} is the master again")


def _roles(run: Run, plan: Plan) -> dict[Address, str | None]:
    """What the replica to promote and the other replicas are by now. ``None`` for one that does not answer."""
    others = [address for address in plan.others if not run.same_now(address, plan.old_master)]
    roles = run.fleet.gather([plan.replica_to_promote, *others], lambda address: role(run, address))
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


def names_everywhere(run: Run, master: Address, sentinels: Sequence[Address]) -> dict[Address, str]:
    """The Sentinels, of those given, that do not name ``master``, each with what it says instead."""
    answers = run.fleet.gather(sentinels, lambda address: named_master(run, address))
    found = {}
    for address, answer in answers.items():
        if isinstance(answer, (LinkError, ReplyError)):
            found[address] = answer.message
        elif not run.same_now(answer, master):
            found[address] = f"it names {answer}"
    return found
