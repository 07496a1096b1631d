# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The step ``demote``: makes the old master a replica, and rolls back if a candidate lacks acknowledged writes.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Union

from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.errors import LinkError, ReplyError, ServerError, failure
from ..._model.notes import warning
from ..._model.replies import Position, Replication
from ..._model.steps import DEMOTE
from ..._plan.fence import FenceKind
from ..._plan.plan import Plan
from ..._state.saving import is_slow_to_rewrite
from ..commands.config_files import may_save
from ..commands.fence import Fence, LeaseExpiredError, lift_fence
from ..context import Run, each
from ..faults.demotion_in_doubt import demotion_in_doubt, position_after_doubt
from ..faults.rollback import roll_back
from ..queries.crashes import has_restarted
from ..queries.nodes import FAST_ANSWER_S, LATE_BYTES_WAIT_S, replication, replications, wait_applied, why_behind
from ..values import Demotion, EarlyRelease, SentinelPoll

Answers = Mapping[Address, Union[Replication, ServerError]]


def demote(run: Run, plan: Plan, fence: Fence, poll: SentinelPoll, release: EarlyRelease) -> Demotion | None:
    """Make the old master a replica, closing the client connections in ``release`` in the same transaction.

    Returns:
        The completed demotion, or ``None`` if the old master may have acknowledged writes that a promotable replica
        lacks. In that case the demotion was skipped or rolled back.
    """
    with run.step(DEMOTE):
        try:
            final, answers = _demote_once(run, plan, fence, poll, release)
        except LeaseExpiredError:
            # A master that is demoted ahead of its replica asks that replica for a full copy. The copy would overwrite
            # the late writes.
            _record_pause(
                run,
                lift_fence(run, fence),
                "the attempt was given up, because CLIENT PAUSE could have expired before the demotion",
            )
            return None
        if final is None or (_has_fallen_back(fence, final) and has_restarted(run, plan.old_master)):
            return _after_restart(run, plan, fence, poll)
        behind = _behind(run, plan, fence, final, answers)
        # If the fence held, any later bytes are not client writes. A candidate that no longer answers cannot prove that
        # it has caught up.
        if behind and not (fence.held and _all_have_applied(run, plan, behind, fence.position)):
            run.timeline.add(
                EntryKind.LATE_WRITES, plan.old_master, f"{plan.old_master} ended at offset {final}; {each(behind)}"
            )
            roll_back(run, plan, poll, fence.position if fence.held else final)
            _record_pause(
                run,
                round((run.clock.now_s() - fence.raised_at_s) * 1000, 1),
                "the attempt was rolled back, because a replica was not seen to have the last writes",
            )
            return None
        if plan.replica_to_promote not in behind:
            proof = (
                f"{plan.replica_to_promote} had applied offset {final}, "
                f"the last that {plan.old_master} reached when it stopped being a master"
            )
        else:
            # The fence stood until the transaction that demoted, and no client wrote meanwhile. So what came after the
            # fence's offset is no write.
            proof = (
                f"{plan.replica_to_promote} had applied offset {fence.position}, "
                f"after which {plan.old_master} acknowledged no write"
            )
            run.note(
                f"{plan.old_master} may need a full resync: its offset grew to {final} without any client write,"
                " probably through expired keys or a ping"
            )
        if release.workers_left:
            effect = f"up to {release.workers_left} blocking reads may have failed with UNBLOCKED"
            run.note(
                warning(f"{effect}: their connections could not be closed in time. Check that the workers still run")
            )
        closed = f"; connections closed: {release.closed}" if release.closed else ""
        run.timeline.add(
            EntryKind.DEMOTED,
            plan.old_master,
            f"{plan.old_master} is a replica of {plan.replica_to_promote}; final offset {final}{closed}",
        )
        return Demotion(final, (plan.replica_to_promote, *plan.other_candidates), proof, poll)


def _has_fallen_back(fence: Fence, final: Position) -> bool:
    """Return whether the master's offset fell or its replication id changed during the pause, as in a restart."""
    return final.replid != fence.position.replid or final.offset < fence.position.offset


def _after_restart(run: Run, plan: Plan, fence: Fence, poll: SentinelPoll) -> Demotion:
    """Record that the old master restarted during its demotion, and return a ``Demotion`` so that the run continues.

    The replicas had caught up when writes stopped. A rollback would make them resync from the restarted node's older
    data.
    """
    why = run.record.may_have_lost(
        f"{plan.old_master} has restarted during its demotion: any write that it acknowledged after offset"
        f" {fence.position} may be lost"
    )
    run.timeline.add(EntryKind.DEMOTED, plan.old_master, why)
    return Demotion(fence.position, (plan.replica_to_promote, *plan.other_candidates), "", poll)


def _record_pause(run: Run, pause_ms: float, until: str) -> None:
    """Record and report the write pause of an aborted attempt. ``until`` describes the event that ended it."""
    run.record.add_aborted_pause(pause_ms)
    run.note(f"writes were paused for up to {pause_ms:g} ms, until {until}")


def _all_have_applied(run: Run, plan: Plan, behind: Iterable[Address], wanted: Position) -> bool:
    """Return whether the replica to promote, and all reachable replicas in ``behind``, have reached offset ``wanted``.

    The other replicas were seen at that offset earlier, so one that has become unreachable is ignored.
    """
    answers = replications(run, tuple({plan.replica_to_promote, *behind}), FAST_ANSWER_S)
    shown = {
        address: answer.has_applied(wanted) for address, answer in answers.items() if isinstance(answer, Replication)
    }
    return shown.get(plan.replica_to_promote, False) and all(shown.values())


def _behind(run: Run, plan: Plan, fence: Fence, final: Position, answers: Answers) -> dict[Address, str]:
    """Return the promotable replicas that have not reached the old master's ``final`` offset, each with the reason.

    All of them had reached the offset at which writes stopped, so they are queried again only if ``final`` differs from
    that. Otherwise ``answers`` is enough: the ``INFO replication`` that the chosen replica gave during the demotion.
    """
    if final != fence.position or not answers:
        other_candidates = () if final == fence.position else plan.other_candidates
        answers = replications(run, (plan.replica_to_promote, *other_candidates), FAST_ANSWER_S)
    late = {address: why for address, answer in answers.items() if (why := why_behind(answer, final))}
    followed = answers[plan.replica_to_promote]
    if fence.has_expired_early(final) or (isinstance(followed, Replication) and followed.replid != final.replid):
        # The old master is asking for a full copy by now. A small one comes at once, so there is no time to wait.
        return late
    return wait_applied(run, tuple(late), final, run.clock.now_s() + LATE_BYTES_WAIT_S)


def _demote_once(
    run: Run, plan: Plan, fence: Fence, poll: SentinelPoll, release: EarlyRelease
) -> tuple[Position | None, Answers]:
    """Send the transaction that demotes the old master and closes the client connections in ``release``.

    Return the old master's final replication id and offset (``None`` if it has restarted since), and the ``INFO
    replication`` that the replica to promote gave in the same round trip.
    """
    answers: dict[Address, Replication | ServerError] = {}

    def ask_replica() -> None:
        answers.update(replications(run, (plan.replica_to_promote,), FAST_ANSWER_S))

    try:
        if plan.fence == FenceKind.MIN_REPLICAS:
            # Pings and expired keys still move the offset. Demoted ahead of the candidate, the old master would have to
            # resynchronize in full.
            reached = replication(run, plan.old_master).position
            wait_applied(
                run, (plan.replica_to_promote, *plan.other_candidates), reached, run.clock.now_s() + LATE_BYTES_WAIT_S
            )
        new_master = run.snapshot.address_to_send(plan.replica_to_promote)
        # A slow rewrite would outlast the fence, and leave the demotion in doubt. A later step saves the role.
        saves = may_save(run, plan.old_master) and not is_slow_to_rewrite(run.snapshot.node(plan.old_master))
        return fence.demote(new_master, saves, release, ask_replica), answers
    except ReplyError as error:
        if fence.demoted:
            raise demotion_in_doubt(
                plan,
                f"{plan.old_master} was made a replica of {plan.replica_to_promote}, but its final offset as a master"
                f" is unknown: {error}",
            ) from error
        raise failure("demotion_refused", str(error)) from error
    except LinkError as error:
        if not error.sent and not fence.demoted:
            raise failure("demotion_not_sent", str(error)) from error
        return position_after_doubt(run, plan, fence, poll, error), {}
