# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Makes the old master a replica: fence, catch up, demote, and roll back if that fails.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any, Union

from ..._checks.sentinels import sentinels_wanted
from ..._client.pool import Message
from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.errors import AbortedError, FailoverError, LinkError, ReplyError, ServerError, failure
from ..._model.identity import has_copied
from ..._model.replies import Position, Replication, parse_info, parse_replication
from ..._model.steps import CATCH_UP, DEMOTE, FENCE
from ..._model.strategy import PromotedBy
from ..._plan.fence import FenceKind
from ..._plan.plan import Plan
from ..config_files import rewrite
from ..context import Run, Wait, each
from ..faults.concurrent_failover import give_way, give_way_to_rival, successor
from ..faults.rollback import roll_back, writes_lost
from ..queries import (
    FAST_ANSWER_S,
    NOT_ASKED,
    Look,
    applied,
    has_restarted,
    look,
    look_and_ask,
    polls,
    replication,
    rivals,
    role,
    sentinels_in_words,
    sentinels_missing,
    wait_applied,
    why_behind,
)
from .fence import Fence, LapsedError, fence_of

LATE_BYTES_WAIT_S = 0.05
DOUBT_WAIT_S = 3.0
"""How long the old master is asked whether it is still a master, if the connection was lost during the demotion."""
DOUBT_POLL_S = 0.05
ATTEMPTS = 3
"""How often the fence is raised at most, if writes come after it."""

Answers = Mapping[Address, Union[Replication, ServerError]]


@dataclass(frozen=True)
class Demotion:
    """The state after the demotion: the old master is a replica of the replica to promote.

    Attributes:
        final: The last position that the old master reached as a master.
        holders: Candidates that were seen to have every acknowledged write. Whichever of them is promoted, nothing is lost.
        proof: Why no acknowledged write can be missing there, in words.
        seen: The last look at the Sentinels before the demotion.
        candidate_is_master: Whether the replica to promote is a master already. Perhaps no Sentinel knows it.
    """

    final: Position
    holders: tuple[Address, ...]
    proof: str
    seen: Look
    candidate_is_master: bool = False


def stop_and_demote(run: Run, plan: Plan, attempt: int) -> Demotion | None:
    """Stop writes, wait until the candidates have caught up, and make the old master a replica of the replica to promote.

    Args:
        run: The run.
        plan: What to do.
        attempt: The number of this attempt, from 1 to ``ATTEMPTS``.

    Returns:
        ``None`` if a further attempt is to be made, because writes may have come after the fence. The old master is the master then.

    Raises:
        AbortedError: Nothing was moved; the old master is the master.
        UnknownOutcomeError: It is not known whether the old master is still a master, or Sentinel has replaced it.
        IncompleteError: The old master is the master again, and may have lost writes. Or somebody else has moved the master.
    """
    fence = fence_of(run.pool.node(plan.old_master), run.pool.spare(plan.old_master), plan, run.clock)
    began_s = run.clock.now_s()
    try:
        _raise(run, plan, fence)
        demotion = _demote(run, plan, fence, _catch_up(run, plan, fence))
    except FailoverError as error:
        fence.lift_if_up()
        if plan.fence == FenceKind.MIN_REPLICAS and error.code != "fence_left":
            _take_fence_out_of_file(run, plan)
        if isinstance(error, AbortedError) or error.code == "demotion_in_doubt":
            _give_way_after_a_stall(run, plan, began_s)
        raise
    except BaseException:
        fence.lift_if_up()
        raise
    finally:
        fence.close()
    if demotion is not None:
        return demotion
    _give_way_after_a_stall(run, plan, began_s)
    if attempt < ATTEMPTS:
        return None
    if not fence.demoted:
        raise failure(
            "fence_lapsed",
            f"the pause of writes on {plan.old_master} (lease {plan.lease_ms} ms) ran out before the demotion, in the last of {ATTEMPTS} attempts",
        )
    scripts = " (before Redis 6.2.6 scripts write on behind the fence)" if plan.fence == FenceKind.MIN_REPLICAS else ""
    raise failure(
        "late_writes",
        f"in the last of {ATTEMPTS} attempts, {plan.old_master} had acknowledged writes that its replicas had not received{scripts}; "
        f"{plan.old_master} is the master again",
    )


def _take_fence_out_of_file(run: Run, plan: Plan) -> None:
    """Rewrite the file of the old master if Sentinel has demoted it. Sentinel may have saved the fence there, and a restart would bring it back."""
    if role(run, plan.old_master) != "replica" or successor(run, plan.old_master, look(run)) is None:
        return
    try:
        rewrite(run, run.pool.node(plan.old_master))
    except LinkError as error:
        run.left(f"{plan.old_master}: CONFIG REWRITE ({error.message}); its file may still have the fence")


def _give_way_after_a_stall(run: Run, plan: Plan, began_s: float) -> None:
    """If an attempt took longer than down-after-milliseconds, the old master may have stood still, too. Then Sentinel may have replaced it."""
    if 1000 * (run.clock.now_s() - began_s) > plan.down_after_ms and role(run, plan.old_master) == "master":
        give_way(run, plan.old_master)


def _raise(run: Run, plan: Plan, fence: Fence) -> None:
    with run.step(FENCE):
        if plan.promotion == PromotedBy.MODULE:
            run.pool.hold_events()
        try:
            fence.raise_up()
        except ServerError as error:
            raise failure("fence_failed", f"writes could not be stopped: {error}") from error
        run.record.fenced_at_s = fence.raised_at_s
        run.record.fenced_at = run.timeline.utc_at(fence.raised_at_s)
        run.timeline.add(
            EntryKind.FENCE_RAISED,
            fence.address,
            f"{fence.address} acknowledges no more writes; its offset is {fence.position}",
            at_s=fence.raised_at_s,
        )


def _catch_up(run: Run, plan: Plan, fence: Fence) -> Look:
    """Wait until every candidate has applied the position of the fence. Return a look at the Sentinels that shows no other failover."""
    with run.step(CATCH_UP):
        deadline_s = fence.raised_at_s + plan.fence_budget_ms / 1000
        while True:
            seen, late = _poll_and_ask_candidates(run, plan, fence)
            _require_calm(run, plan, fence, seen)
            if not late:
                return seen
            try:
                behind = wait_applied(run, tuple(late), fence.position, deadline_s, fence.renew_if_due)
            except ServerError as error:
                raise failure("fence_lost", f"the fence could not be renewed: {error}") from error
            if behind:
                reasons = {address: late[address] if why == NOT_ASKED else why for address, why in behind.items()}
                raise _not_caught_up(run, plan, fence, reasons)


def _poll_and_ask_candidates(run: Run, plan: Plan, fence: Fence) -> tuple[Look, dict[Address, str]]:
    """One round trip. Return the look, and the candidates that lack something, each with the reason. Note the process of each of the others."""

    def question(address: Address) -> Message[Replication]:
        def parse(replies: list[Any]) -> Replication:
            answer = parse_replication(parse_info(replies[1]))
            if answer.has_applied(fence.position):
                run.run_ids[address] = parse_info(replies[0]).get("run_id", "")
            return answer

        commands: list[tuple[object, ...]] = [("INFO", "server"), ("INFO", "replication")]
        return Message(run.pool.node(address), commands, parse, min(FAST_ANSWER_S, plan.fence_budget_ms / 2000))

    questions = {address: question(address) for address in (plan.replica_to_promote, *plan.other_candidates)}
    seen, answers = look_and_ask(run, polls(run, run.sentinels), questions)
    return seen, {address: why for address, it in answers.items() if (why := why_behind(it, fence.position))}


def _not_caught_up(run: Run, plan: Plan, fence: Fence, behind: Mapping[Address, str]) -> FailoverError:
    """Let writes go on. Return the error that names the candidates that are behind."""
    stood_ms = _lift(run, fence)
    return failure(
        "catch_up_timeout",
        f"not caught up within {plan.fence_budget_ms} ms: {each(behind)}",
        {
            "wanted_offset": fence.position.offset,
            "behind": {str(address): text for address, text in behind.items()},
            "stood_ms": stood_ms,
        },
        stood_ms=stood_ms,
    )


def _lift(run: Run, fence: Fence) -> int:
    """Let writes go on. Return for how many milliseconds they stood still."""
    goes_on_at_s = fence.lift_if_up()
    stood_ms = round((goes_on_at_s - fence.raised_at_s) * 1000)
    text = f"{fence.address} takes writes again after {stood_ms} ms"
    run.timeline.add(EntryKind.FENCE_LIFTED, fence.address, text, at_s=goes_on_at_s)
    return stood_ms


def _demote(run: Run, plan: Plan, fence: Fence, seen: Look) -> Demotion | None:
    """Make the old master a replica.

    Returns:
        ``None`` if the old master may have acknowledged more than a candidate has. Then it is still the master, or the master again.
    """
    with run.step(DEMOTE):
        try:
            final, answers = _demote_once(run, plan, fence, seen)
        except LapsedError:
            # A master that is demoted ahead of its replica asks that replica for a full copy. The copy would overwrite the late writes.
            _record_stop(run, _lift(run, fence), "the pause ran out before the demotion")
            return None
        behind = _behind(run, plan, fence, final, answers)
        # Behind a fence that stood, what came after the fence's position is no write. A candidate that no longer answers does not show that it has more.
        if behind and not (fence.held and _all_have_applied(run, plan, behind, fence.position)):
            run.timeline.add(
                EntryKind.LATE_WRITES, plan.old_master, f"{plan.old_master} ended at {final}; {each(behind)}"
            )
            roll_back(run, plan, seen, fence.position if fence.held else final)
            _record_stop(run, round((run.clock.now_s() - fence.raised_at_s) * 1000, 1), "the attempt was rolled back")
            return None
        if plan.replica_to_promote not in behind:
            proof = (
                f"{plan.replica_to_promote} had applied offset {final}, "
                f"the last that {plan.old_master} reached when it stopped being a master"
            )
        else:
            # The fence stood until the transaction that demoted, and no client wrote meanwhile. So what came after the fence's offset is no write.
            proof = (
                f"{plan.replica_to_promote} had applied offset {fence.position}, "
                f"after which {plan.old_master} acknowledged no write"
            )
            run.note(
                f"{plan.old_master} ended at offset {final} by itself (expired keys or a ping) and may resynchronise in full"
            )
        run.timeline.add(
            EntryKind.DEMOTED,
            plan.old_master,
            f"{plan.old_master} is a replica of {plan.replica_to_promote}; final offset {final}",
        )
        return Demotion(final, (plan.replica_to_promote, *plan.other_candidates), proof, seen)


def _record_stop(run: Run, stood_ms: float, until: str) -> None:
    """Record the write stop of an attempt that moved nothing."""
    run.record.earlier_stop_ms = max(run.record.earlier_stop_ms, stood_ms)
    run.note(f"writes stood still for up to {stood_ms:g} ms, until {until}")


def _all_have_applied(run: Run, plan: Plan, behind: Iterable[Address], wanted: Position) -> bool:
    """Whether the replica to promote shows now that it has applied a position, and no sibling shows that it has not.

    Every sibling was seen to have applied it before. One that no longer answers holds nobody up.
    """
    answers = applied(run, tuple({plan.replica_to_promote, *behind}), FAST_ANSWER_S)
    shown = {address: it.has_applied(wanted) for address, it in answers.items() if isinstance(it, Replication)}
    return shown.get(plan.replica_to_promote, False) and all(shown.values())


def _behind(run: Run, plan: Plan, fence: Fence, final: Position, answers: Answers) -> dict[Address, str]:
    """The candidates that lack something up to the last position, each with the reason. Sentinel could promote any of them.

    All were seen to have reached the fence's position. They are asked again only if the old master went on from there. Otherwise ``answers`` is
    enough, which the replica to promote gave during the demotion.
    """
    if final != fence.position or not answers:
        other_candidates = () if final == fence.position else plan.other_candidates
        answers = applied(run, (plan.replica_to_promote, *other_candidates), FAST_ANSWER_S)
    late = {address: why for address, it in answers.items() if (why := why_behind(it, final))}
    followed = answers[plan.replica_to_promote]
    if fence.has_ended_early(final) or (isinstance(followed, Replication) and followed.replid != final.replid):
        # The old master is asking for a full copy by now. A small one comes within 50 ms (seen on Redis 8.2), so there is no time to wait.
        return late
    return wait_applied(run, tuple(late), final, run.clock.now_s() + LATE_BYTES_WAIT_S)


def _require_calm(run: Run, plan: Plan, fence: Fence, seen: Look) -> None:
    """See that no Sentinel has begun a failover, which would collide with this one. A Sentinel that has fallen silent may have.

    Raises:
        AbortedError: A Sentinel has begun one and promoted no replica, or too few answer. Writes go on.
        IncompleteError: A Sentinel has made one.
    """
    if found := rivals(run, seen, plan.old_master):
        _lift(run, fence)
        raise give_way_to_rival(run, plan.old_master, f"right before the demotion, {sentinels_in_words(found)}")
    if len(seen.said) < sentinels_wanted(run.snapshot, run.request.min_sentinels):
        _lift(run, fence)
        raise sentinels_missing(seen)


def _demote_once(run: Run, plan: Plan, fence: Fence, seen: Look) -> tuple[Position, Answers]:
    """Demote. Return the last position of the old master, and what the replica to promote said in the same round trip."""
    answers: dict[Address, Replication | ServerError] = {}

    def ask_replica() -> None:
        answers.update(applied(run, (plan.replica_to_promote,), FAST_ANSWER_S))

    try:
        if plan.fence == FenceKind.MIN_REPLICAS:
            # Pings and expired keys still move the offset. Demoted ahead of the candidate, the old master would have to resynchronise in full.
            reached = replication(run, plan.old_master).position
            wait_applied(
                run, (plan.replica_to_promote, *plan.other_candidates), reached, run.clock.now_s() + LATE_BYTES_WAIT_S
            )
        return fence.demote(plan.replica_to_promote, run.request.rewrite_config, ask_replica), answers
    except ReplyError as error:
        if fence.demoted:
            raise _in_doubt(
                plan,
                f"{plan.old_master} had stopped being a master before it was made a replica of {plan.replica_to_promote}: {error}",
            ) from error
        raise failure("demotion_refused", str(error)) from error
    except LinkError as error:
        if not error.sent and not fence.demoted:
            raise failure("demotion_not_sent", str(error)) from error
        return _position_after_doubt(run, plan, fence, seen, error), {}


def _position_after_doubt(run: Run, plan: Plan, fence: Fence, seen: Look, doubt: LinkError) -> Position:
    """Find out what became of a demotion that got no answer. Return the last position of the old master, if it was demoted.

    Raises:
        LapsedError: The demotion was held up for as long as the lease lasted, and is revoked.
        AbortedError: It was lost, and can no longer arrive.
        UnknownOutcomeError: It is not known what became of it.
    """
    run.timeline.add(EntryKind.DEMOTION_IN_DOUBT, plan.old_master, str(doubt))
    held_up = not fence.stands
    found = _look_after_doubt(run, plan, fence, doubt)
    if found.is_master:
        restarted = has_restarted(run, plan.old_master)
        if held_up and restarted is False:
            raise LapsedError from doubt
        if restarted:
            run.record.loss = f"{plan.old_master} has restarted, perhaps without its last writes"
        why = f"; {run.record.loss}" if restarted else ""
        raise failure("demotion_lost", f"{doubt}{why}") from doubt
    if not run.same_now(found.master, plan.replica_to_promote):
        raise _in_doubt(
            plan,
            f"the connection to {plan.old_master} was lost during its demotion, and {plan.old_master} now follows {found.master}",
        ) from doubt
    fence.forget()
    _require_no_copy(run, plan, found, seen)
    return found.position


def _in_doubt(plan: Plan, message: str) -> FailoverError:
    return failure("demotion_in_doubt", message, if_left_alone=plan.if_left_alone)


def _look_after_doubt(run: Run, plan: Plan, fence: Fence, doubt: LinkError) -> Replication:
    """Revoke the demotion, and then ask the old master what it is. Without that, the answer of a master would hold only for the moment."""
    deadline_s = run.clock.now_s() + DOUBT_WAIT_S
    wait = Wait(run)
    while True:
        try:
            fence.revoke()
            return replication(run, plan.old_master, timeout_s=0.5)
        except ServerError as error:
            if run.clock.now_s() >= deadline_s:
                raise _in_doubt(
                    plan,
                    f"the connection to {plan.old_master} was lost during its demotion ({doubt.message}); it is not known whether {plan.old_master} is "
                    "still a master, or will stay one",
                ) from error
            wait.tell(lambda: f"{plan.old_master} does not say whether it is still a master")
            run.clock.sleep(DOUBT_POLL_S)


def _require_no_copy(run: Run, plan: Plan, now: Replication, seen: Look) -> None:
    """After a demotion without an answer, see that the offset of the old master is still its own. Otherwise roll back.

    Raises:
        IncompleteError: It has copied the replica.
    """
    before = run.snapshot.node(plan.old_master)
    if (
        before is not None
        and before.replication is not None
        and has_copied(now, before.replication.backlog_first_offset)
    ):
        copied = f"has copied {plan.replica_to_promote}, and may have lost writes after offset {now.position}"
        # That is so even if the roll-back fails.
        run.record.loss = f"{plan.old_master} {copied}"
        roll_back(run, plan, seen)
        raise writes_lost(run, plan, f"it {copied}")
