# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The ways to move a master, one function each. Read them together with the table in docs/failover.md.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import functools
from collections.abc import Sequence
from contextlib import AbstractContextManager, nullcontext
from dataclasses import replace

from .._checks.required import assess_replicas
from .._model.errors import FailoverError, LinkError, RefusedError, ReplyError, failure
from .._model.hello import PROGRAM, routes
from .._model.identity import has_copied
from .._model.replies import Address, Position, Replication, parse_info
from .._model.request import COORDINATED, FENCED
from .._model.steps import ANNOUNCE, JOIN
from .._model.steps import FINISH as FINISH_STEP
from .._plan.plan import FINISH, Plan
from .._plan.recovery import COORDINATED_MS, is_fence
from .context import Run, Wait, each
from .faults.crash import spare_last_copy
from .faults.failover_timeout import lowered_failover_timeout
from .faults.rollback import roll_back
from .queries import FAST_ANSWER_S, Look, applied, look, replication, rivals, role, sentinels_in_words, wait_applied
from .steps.agree import agree, record_promotion
from .steps.demote import LATE_BYTES_WAIT_S, Demotion, stop_and_demote
from .steps.discover import (
    Raised,
    lock,
    lock_new_master,
    prepare,
    probe,
    raised_priorities,
    recheck,
    refuse_if_disturbed,
    repair,
    steer,
)
from .steps.follow import disconnect_clients, follow, follow_in_turn
from .steps.promote import (
    LEADER_SILENCE_S,
    LOOK_AROUND_S,
    Promotion,
    Taught,
    by_news,
    by_program,
    by_sentinel,
    teach_ahead,
    tell_all,
)
from .steps.settle import settle

HEARD_WAIT_S = 3.0
"""A Sentinel that hears a master gets an answer every second (``SENTINEL_PING_PERIOD``)."""
HEARD_POLL_S = 0.1
JOIN_POLL_S = 0.05


def move(run: Run, plan: Plan) -> None:
    """Carry out a plan that moves the master, or finishes a move.

    Raises:
        FailoverError: It did not end well; the error says how it ended.
    """
    if plan.action == FINISH:
        finish(run, plan)
    elif plan.strategy == FENCED:
        fenced(run, plan)
    elif plan.strategy == COORDINATED:
        coordinated(run, plan)
    else:
        plain(run, plan)


def fenced(run: Run, plan: Plan) -> None:
    """Move the master with the strategy ``fenced``: the old master stops being a master before the new one becomes one."""
    with raised_priorities(run) as raised:
        plan, leaders = steer(run, probe(run, plan), raised)
        with _write_stop(run, plan):
            seen = recheck(run, plan, leaders[0])
            taught = _teach_ahead(run, plan, leaders[0], seen)
            attempt = 1
            while (demotion := stop_and_demote(run, plan, attempt)) is None:
                attempt += 1
                # After a roll-back the replicas may need a second to connect again. If one lags now, the plan may name another replica to promote.
                plan, leaders = steer(run, probe(run, plan), raised)
                recheck(run, plan, leaders[0])
            promotion = _promote(run, plan, leaders, demotion, taught)
            promotion = _establish(run, promotion, demotion)
        _complete(run, plan, promotion, demotion, raised)


def _write_stop(run: Run, plan: Plan) -> AbstractContextManager[object]:
    """The context that lets one run at a time stop writes. If Sentinel promotes, its timers set the pace, so runs need not wait for each other."""
    return run.shared.write_stop() if plan.promotion == PROGRAM else nullcontext()


def _teach_ahead(run: Run, plan: Plan, leader: Address, seen: Look) -> Taught | None:
    """Tell the other Sentinels that the next epoch is taken, unless other masters are moved at the same time.

    Their failovers raise the epoch of the leader all the time, so a guess would soon be too low.
    """
    return teach_ahead(run, plan, leader, seen) if plan.promotion == PROGRAM and run.shared.is_alone else None


def _promote(
    run: Run, plan: Plan, leaders: Sequence[Address], demotion: Demotion, taught: Taught | None = None
) -> Promotion:
    if plan.promotion == PROGRAM:
        return by_program(run, plan, leaders, demotion, taught)
    return by_sentinel(run, plan, leaders, demotion.seen, demotion)


def _establish(run: Run, promotion: Promotion, demotion: Demotion | None) -> Promotion:
    record_promotion(run, promotion, demotion)
    return agree(run, promotion)


def _complete(
    run: Run, plan: Plan, promotion: Promotion, demotion: Demotion | None, raised: Raised | None = None
) -> None:
    if demotion is not None and (promotion.by != PROGRAM or plan.action == FINISH):
        spare_last_copy(run, plan, promotion.master, demotion.final)
    lock_new_master(run, promotion.master)
    deadline_s = run.clock.now_s() + run.request.timeout_s
    if promotion.by == PROGRAM or demotion is not None:
        costly = follow(run, plan, promotion)
        disconnect_clients(run, plan, promotion.master)
        follow_in_turn(run, plan, costly, promotion.master, deadline_s)
    settle(run, plan, raised, deadline_s)


def coordinated(run: Run, plan: Plan) -> None:
    """Move the master with the strategy ``coordinated``, Valkey 9's own way: the servers hand over to each other."""
    run.record.lossless_reason = "the servers handed over at equal offsets by themselves; this run did not read them"
    with raised_priorities(run) as raised:
        plan, (leader, *_others) = steer(run, plan, raised)
        seen = _look_while_heard(run, plan, leader)
        usual_ms = seen.said[leader].entry.failover_timeout_ms
        with lowered_failover_timeout(run, leader, usual_ms, COORDINATED_MS):
            promotion = by_sentinel(run, plan, (leader,), seen)
            promotion = _establish(run, promotion, None)
        lock_new_master(run, promotion.master)
        settle(run, plan, raised)


def _look_while_heard(run: Run, plan: Plan, leader: Address) -> Look:
    """Wait until the leader has heard the master again. This program may not reach it, or may have waited for the Sentinels for half a minute.

    A master that has just died cannot hand over. The failover would come to nothing, and then the Sentinels begin none by themselves for twice
    ``failover-timeout``. So the try would keep them from moving the dead master for six minutes, unless the setting is lower.

    Returns:
        What the Sentinels said.

    Raises:
        RefusedError: The leader does not hear the master, or something else has changed.
    """
    began_s = run.clock.now_s()
    while True:
        seen = refuse_if_disturbed(run, plan, leader)
        heard_ms = seen.said[leader].entry.last_ok_ping_ms
        if heard_ms < 1000 * (seen.sent_at_s - began_s):
            return seen
        if run.clock.now_s() > began_s + HEARD_WAIT_S:
            raise failure(
                "master_silent",
                f"Sentinel {leader} last heard {plan.old_master} {heard_ms} ms ago",
            )
        run.clock.sleep(HEARD_POLL_S)


def plain(run: Run, plan: Plan) -> None:
    """Move the master with the strategy ``plain``, ``SENTINEL FAILOVER`` alone. It is right when the master is down."""
    run.record.lossless_reason = (
        "SENTINEL FAILOVER alone leaves the old master writable until Sentinel demotes it, about eleven seconds later"
        if plan.master_reachable
        else "the old master could not be asked; what it had acknowledged and not replicated is lost"
    )
    with raised_priorities(run) as raised:
        plan, leaders = steer(run, plan, raised)
        seen = refuse_if_disturbed(run, plan, leaders[0])
        promotion = by_sentinel(run, plan, leaders, seen)
        promotion = _establish(run, promotion, None)
        _complete(run, plan, promotion, None, raised)


# ---- what somebody else began ----------------------------------------------------------------------------------------


def finish(run: Run, plan: Plan) -> None:
    """Go on where an interrupted run stopped: the old master is a replica of the candidate, and not every Sentinel names the candidate."""
    with run.step(FINISH_STEP):
        demotion = _demotion_found(run, plan)
    promotion = _establish(run, _finished(run, plan, demotion), demotion)
    _complete(run, plan, promotion, demotion)
    repair(run, plan.repairs)


def _finished(run: Run, plan: Plan, demotion: Demotion) -> Promotion:
    if plan.epoch is not None:
        return _spread(run, plan, plan.epoch)
    if demotion.candidate_is_master and plan.promotion == PROGRAM:
        told = by_news(run, plan, demotion)
        if told is not None:
            return told
        # A new look is needed: somebody may have begun a failover meanwhile, and a trigger at the same time could get the same epoch.
        demotion = replace(demotion, seen=look(run))
    # The priorities that the interrupted run has raised stay raised until the end of this run.
    return _promote(run, plan, plan.leaders, demotion)


def _spread(run: Run, plan: Plan, epoch: int) -> Promotion:
    """Some Sentinels name the candidate already: tell the others now, with the same epoch. By themselves they hear it within two seconds."""
    with run.step(ANNOUNCE):
        aware = plan.leaders[0]
        ways = {
            address: way
            for address, way in routes(run.snapshot, plan.replica_to_promote, aware).items()
            if not run.same_now(_current(run, address), plan.new_master)
        }
        told = tell_all(run, ways, epoch, plan.replica_to_promote)
        named = tuple(address for address in run.sentinels if address not in ways)
        return Promotion(plan.replica_to_promote, PROGRAM, aware, epoch, (*named, *told))


def _current(run: Run, sentinel: Address) -> Address | None:
    """The master that a Sentinel named when the run began."""
    return next(view.current for view in run.snapshot.informed_sentinels if view.address == sentinel)


def _demotion_found(run: Run, plan: Plan) -> Demotion:
    """The demotion that an earlier run has made, after a check that the candidate has every acknowledged write.

    Raises:
        AbortedError: The candidate lacks writes, and the old master is the master again.
        UnknownOutcomeError: The candidate lacks writes, and a Sentinel may be about to promote it.
        RefusedError: A node cannot be asked.
    """
    candidate = plan.replica_to_promote
    seen = look(run)
    try:
        final = replication(run, plan.old_master)
        found = replication(run, candidate)
        if not found.is_master and not found.has_applied(final.position):
            wait_applied(run, (candidate,), final.position, run.clock.now_s() + LATE_BYTES_WAIT_S)
            found = replication(run, candidate)
    except (LinkError, ReplyError) as error:
        raise failure("node_unreachable", str(error)) from error
    if _has_everything(found, final):
        return _demotion_in_step(run, plan, seen, final, found)
    if not found.is_master:
        # An old master that has come back without its data has no offset to speak of.
        has_the_data = final.offset > found.applied_offset and _started_later(run, candidate, plan.old_master)
        if not _continues(final, found) and not has_the_data:
            # The candidate may have much more than the old master, which would then overwrite it.
            raise failure(
                "master_changed",
                f"{plan.old_master} is a replica of {candidate} and has another history of writes; it may have restarted without its data",
            )
        raise _returned_to_old_master(run, plan, candidate, final.position)
    return Demotion(final.position, (), "", seen, candidate_is_master=True)


def _demotion_in_step(run: Run, plan: Plan, seen: Look, final: Replication, found: Replication) -> Demotion:
    """The demotion, if the candidate has all that the old master has now. That is a proof only if the old master has kept all that it had."""
    candidate = plan.replica_to_promote
    if why := _why_end_is_unknown(run, plan, final):
        run.note(f"{plan.old_master} does not show where it had ended as a master: {why}")
    if behind := _preferred_and_behind(run, plan, found, final.position):
        raise _returned_to_old_master(run, plan, behind, final.position)
    if why:
        return Demotion(final.position, (), "", seen, found.is_master)
    proof = f"{candidate} has everything up to offset {final.offset}, where {plan.old_master} ended"
    return Demotion(final.position, (candidate,), proof, seen, found.is_master)


def _why_end_is_unknown(run: Run, plan: Plan, old_master: Replication) -> str:
    """Why the old master may have acknowledged more than it has now. Empty if nothing points to that."""
    if has_copied(old_master):
        return f"its backlog suggests that it has copied {plan.replica_to_promote} since, or restarted"
    try:
        calls = parse_info(run.fleet.node(plan.old_master).ask("INFO", "commandstats"))
    except (LinkError, ReplyError) as error:
        return error.message
    # A node that was started as a replica serves the other replicas, too. Only the count of commands shows that nobody has demoted it.
    was_demoted = any(f"cmdstat_{command}" in calls for command in ("replicaof", "slaveof", "failover"))
    known = run.snapshot.node(plan.old_master)
    if not was_demoted or (known is not None and known.was_never_followed):
        return "it has restarted, or its statistics were reset"
    return ""


def _continues(old_master: Replication, candidate: Replication) -> bool:
    """Whether the history of the old master goes on where that of the candidate ends."""
    if old_master.replid == candidate.replid:
        return True
    return old_master.replid2 == candidate.replid and candidate.applied_offset < old_master.second_offset


def _started_later(run: Run, candidate: Address, old_master: Address) -> bool:
    """Whether the candidate has run for a shorter time than the old master."""
    one, other = run.snapshot.node(candidate), run.snapshot.node(old_master)
    if one is None or other is None or one.uptime_s is None or other.uptime_s is None:
        return False
    return one.uptime_s < other.uptime_s


def _preferred_and_behind(run: Run, plan: Plan, candidate: Replication, final: Position) -> Address | None:
    """A replica that lacks acknowledged writes, and that Sentinel would promote before the candidate. ``None`` if there is none, or if this run promotes.

    The interrupted run had seen to it that Sentinel chooses the candidate. A replica that was away then may have come back since.
    """
    if plan.promotion == PROGRAM or candidate.is_master:
        return None
    electable = [it.address for it in assess_replicas(run.snapshot, run.request.max_lag_bytes) if it.electable]
    others = [address for address in plan.others if any(run.snapshot.same(address, it) for it in electable)]
    answers = applied(run, others, FAST_ANSWER_S)
    preferred = [
        address
        for address, it in answers.items()
        if isinstance(it, Replication) and not it.is_master and 0 < it.priority <= candidate.priority
    ]
    return next(iter(wait_applied(run, preferred, final, run.clock.now_s() + LATE_BYTES_WAIT_S)), None)


def _has_everything(candidate: Replication, old_master: Replication) -> bool:
    if not candidate.is_master:
        return candidate.has_applied(old_master.position)
    if old_master.replid == candidate.replid:
        # The old master follows the candidate already. Both must have left the same earlier history, and the old master no later than the candidate.
        # After a full copy the old master knows no earlier history, so nothing can be shown.
        return old_master.replid2 == candidate.replid2 and -1 < old_master.second_offset <= candidate.second_offset
    # The offset of the candidate also counts its writes as a master. What it had before them ends at its second offset.
    return candidate.continues(old_master.position)


def _returned_to_old_master(run: Run, plan: Plan, lacking: Address, final: Position) -> FailoverError:
    """A replica lacks acknowledged writes: make the old master the master again, if certainly no Sentinel promotes that replica.

    A Sentinel that does not answer may be about to promote it. No Sentinel is told to, because then the writes would be lost.

    Returns:
        The error that says what became of the old master.
    """
    missing = f"{lacking} lacks writes that {plan.old_master} had acknowledged before an interrupted run demoted {plan.old_master}"
    everyone = [view.address for view in run.snapshot.present_sentinels]
    deadline_s = run.clock.now_s() + LEADER_SILENCE_S
    wait = Wait(run)
    while True:
        seen = look(run, of=everyone)
        if found := rivals(run, seen, plan.old_master):
            run.record.loss = f"{missing}, and {sentinels_in_words(found)}"
            return failure("promotion_in_doubt", run.record.loss)
        if not seen.silent:
            roll_back(run, plan, seen, final)
            run.record.new_master = plan.old_master
            run.record.repaired.append(f"{plan.old_master} made the master again")
            return failure("late_writes", f"{missing}; {plan.old_master} is the master again")
        if run.clock.now_s() >= deadline_s:
            return failure(
                "writes_missing",
                f"{missing}, and it is not known whether a Sentinel promotes {lacking}: {each(seen.silent, 'Sentinel ')}",
                old_master=plan.old_master,
                if_left_alone=plan.if_left_alone,
            )
        wait.tell(functools.partial(each, seen.silent, "Sentinel "))
        run.clock.sleep(LOOK_AROUND_S)


def join(run: Run, plan: Plan) -> None:
    """Wait for the end of a failover that somebody else began. If it fails and leaves no master, finish the move.

    Raises:
        AbortedError: The failover ended without moving the master.
        UnknownOutcomeError: The failover has not ended in time, or there is no master and the move cannot be finished.
    """
    run.record.leader = plan.leaders[0]
    run.record.lossless_reason = (
        f"a failover that this run did not begin (Sentinel {plan.leaders[0]} led it) was joined"
    )
    with run.step(JOIN):
        new_master = _joined_master(run, plan)
    if new_master is None or run.same_now(new_master, plan.old_master):
        _finish_failed_failover(run, plan)
        return
    run.record.new_master, run.record.moved = new_master, True
    old = run.snapshot.node(plan.old_master)
    if old is not None and old.replication is not None and not old.is_master:
        # An interrupted run has demoted it, and may have kept it from copying a replica that has restarted.
        spare_last_copy(run, plan, new_master, old.replication.position)
    lock_new_master(run, new_master)
    settle(run, replace(plan, new_master=new_master))
    repair(run, plan.repairs)


def _joined_master(run: Run, plan: Plan) -> Address | None:
    deadline_s = run.clock.now_s() + run.request.timeout_s
    wait = Wait(run)
    while run.clock.now_s() < deadline_s:
        seen = look(run)
        names = {run.snapshot.identity(said.named) if said.named else None for said in seen.said.values()}
        if not seen.silent and not seen.in_progress() and len(names) == 1:
            named = names.pop()
            known = {run.snapshot.identity(address): address for address in (*plan.others, plan.old_master)}
            return known.get(named, named) if named else None
        wait.tell(lambda: f"the failover led by Sentinel {plan.leaders[0]} goes on")
        run.clock.sleep(JOIN_POLL_S)
    fences = [it.address for it in plan.repairs if is_fence(it)]
    fenced = [f"{address} refuses writes until what an interrupted run left is put back" for address in fences]
    late = f"the failover led by Sentinel {plan.leaders[0]} has not ended within {run.request.timeout_s:g} s"
    raise failure("joined_failover_unfinished", "; ".join([late, *fenced]))


def _finish_failed_failover(run: Run, plan: Plan) -> None:
    """Finish the move if a joined failover has ended without a new master, and the old master is a replica.

    That happens if an interrupted run began the failover: it had demoted the old master before.

    Raises:
        AbortedError: The old master is still the master.
        UnknownOutcomeError: The old master is a replica or does not answer, and there is no move that can be finished.
    """
    ended = f"the failover that was in progress ended without moving {plan.old_master}"
    now = role(run, plan.old_master)
    if now == "master":
        run.record.new_master = plan.old_master
        # An interrupted run may have left a fence on the old master. Without it the old master takes writes again.
        repair(run, plan.repairs)
        raise failure("joined_failover_failed", ended)
    no_master = f"{ended}, which {'is a replica' if now else 'does not answer'}"
    run.shared = replace(run.shared, snapshot=None)
    try:
        left = prepare(run, listen=True)
    except RefusedError as refused:
        raise failure("promotion_in_doubt", f"{no_master}; it cannot be finished: {refused.message}") from refused
    if left.action != FINISH:
        run.record.new_master = None
        raise failure("promotion_in_doubt", no_master)
    lock(run, left)
    finish(run, left)
