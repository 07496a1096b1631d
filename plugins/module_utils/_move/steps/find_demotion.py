# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The step ``finish``: checks that an interrupted run's candidate has every acknowledged write, or rolls back.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._model.address import Address
from ..._model.errors import FailoverError, ServerError, failure
from ..._model.identity import has_copied
from ..._model.replies import Position, Replication, parse_info
from ..._model.steps import FINISH
from ..._model.strategy import PromotedBy
from ..._plan.plan import Plan
from ..._state.eligibility import assess_replicas
from ..context import Run, each
from ..faults.rollback import roll_back
from ..queries.nodes import FAST_ANSWER_S, LATE_BYTES_WAIT_S, replication, replications, wait_applied
from ..queries.sentinels import (
    LEADER_SILENCE_S,
    SENTINEL_POLL_S,
    concurrent_failovers,
    note_connection_ids,
    poll_sentinels,
    sentinels_in_words,
)
from ..values import Demotion, SentinelPoll


def find_demotion(run: Run, plan: Plan) -> Demotion:
    """Reconstruct an interrupted run's demotion, and check that the replica to promote has every acknowledged write.

    Raises:
        AbortedError: That replica lacks writes, so the old master was promoted again.
        UnknownOutcomeError: That replica lacks writes, and a Sentinel may be about to promote it.
        RefusedError: A node cannot be queried.
    """
    with run.step(FINISH):
        note_connection_ids(run, plan.leaders)
        return _demotion(run, plan)


def _demotion(run: Run, plan: Plan) -> Demotion:
    candidate = plan.replica_to_promote
    poll = poll_sentinels(run)
    try:
        final = replication(run, plan.old_master)
        found = replication(run, candidate)
        if not found.is_master and not found.has_applied(final.position):
            wait_applied(run, (candidate,), final.position, run.clock.now_s() + LATE_BYTES_WAIT_S)
            found = replication(run, candidate)
    except ServerError as error:
        raise failure("node_unreachable", str(error)) from error
    if _has_everything(found, final):
        return _demotion_in_sync(run, plan, poll, final, found)
    if not found.is_master:
        # An old master that has come back without its data has no offset to speak of.
        has_the_data = final.offset > found.applied_offset and _started_later(run, candidate, plan.old_master)
        if not _continues(final, found) and not has_the_data:
            # The candidate may have much more than the old master, which would then overwrite it.
            raise failure(
                "master_changed",
                f"{plan.old_master} is a replica of {candidate} and has a different replication id; it may have"
                " restarted without its data",
            )
        raise _roll_back_for_lagging(run, plan, candidate, final.position)
    return Demotion(final.position, (), "", poll, candidate_is_master=True)


def _demotion_in_sync(run: Run, plan: Plan, poll: SentinelPoll, final: Replication, found: Replication) -> Demotion:
    """Build the ``Demotion`` for a resumed run whose replica (``found``) has caught up with the old master (``final``).

    It proves that nothing was lost only if the old master has not restarted or fully resynced since. Roll back and
    raise if Sentinel would prefer another replica that lags.
    """
    candidate = plan.replica_to_promote
    if why := _why_end_is_unknown(run, plan, final):
        run.note(f"the final offset that {plan.old_master} had as the master cannot be verified: {why}")
    if behind := _preferred_and_behind(run, plan, found, final.position):
        raise _roll_back_for_lagging(run, plan, behind, final.position)
    if why:
        return Demotion(final.position, (), "", poll, found.is_master)
    proof = f"{candidate} has everything up to offset {final.offset}, the last that {plan.old_master} reached"
    return Demotion(final.position, (candidate,), proof, poll, found.is_master)


def _why_end_is_unknown(run: Run, plan: Plan, old_master: Replication) -> str:
    """Explain why the old master's offset may no longer cover all writes that it acknowledged, as after a restart.

    Return an empty string if there is no sign of that.
    """
    if has_copied(old_master):
        return f"its backlog suggests that it has since done a full resync from {plan.replica_to_promote}, or restarted"
    try:
        calls = parse_info(run.pool.node(plan.old_master).query("INFO", "commandstats"))
    except ServerError as error:
        return error.message
    # A node that was started as a replica serves the other replicas, too. Only the count of commands shows that nobody
    # has demoted it.
    was_demoted = any(f"cmdstat_{command}" in calls for command in ("replicaof", "slaveof", "failover"))
    known = run.snapshot.node(plan.old_master)
    if not was_demoted or (known is not None and known.was_never_followed):
        return "its statistics suggest that it has restarted, or that they were reset"
    return ""


def _continues(old_master: Replication, candidate: Replication) -> bool:
    """Return whether the replica to promote (``candidate``) is on the same replication history as the old master.

    It is if their replication ids match, or if the replica has the old master's previous id and is not past its end.
    """
    if old_master.replid == candidate.replid:
        return True
    return old_master.replid2 == candidate.replid and candidate.applied_offset < old_master.second_offset


def _started_later(run: Run, candidate: Address, old_master: Address) -> bool:
    """Return whether the replica to promote (``candidate``) is known to have a lower uptime than the old master."""
    one, other = run.snapshot.node(candidate), run.snapshot.node(old_master)
    if one is None or other is None or one.uptime_s is None or other.uptime_s is None:
        return False
    return one.uptime_s < other.uptime_s


def _preferred_and_behind(run: Run, plan: Plan, candidate: Replication, final: Position) -> Address | None:
    """Find a replica that lacks acknowledged writes, but that Sentinel may prefer to the planned one (``candidate``).

    ``final`` is the old master's last offset. Such a replica may have been down when the interrupted run adjusted the
    priorities, and have come back since. Return ``None`` if there is none, or if the module does the promotion itself.
    """
    if plan.promotion == PromotedBy.MODULE or candidate.is_master:
        return None
    electable = [
        replica.address for replica in assess_replicas(run.snapshot, run.request.max_lag_bytes) if replica.electable
    ]
    others = [address for address in plan.others if any(run.snapshot.same(address, replica) for replica in electable)]
    answers = replications(run, others, FAST_ANSWER_S)
    preferred = [
        address
        for address, answer in answers.items()
        if isinstance(answer, Replication) and not answer.is_master and 0 < answer.priority <= candidate.priority
    ]
    return next(iter(wait_applied(run, preferred, final, run.clock.now_s() + LATE_BYTES_WAIT_S)), None)


def _has_everything(candidate: Replication, old_master: Replication) -> bool:
    if not candidate.is_master:
        return candidate.has_applied(old_master.position)
    if old_master.replid == candidate.replid:
        # The old master follows the candidate already. Both must have left the same earlier replid, and the old master
        # no later than the candidate.
        # After a full copy the old master knows no earlier replid, so nothing can be shown.
        return old_master.replid2 == candidate.replid2 and -1 < old_master.second_offset <= candidate.second_offset
    # The offset of the candidate also counts its writes as a master. What it had before them ends at its second offset.
    return candidate.continues(old_master.position)


def _roll_back_for_lagging(run: Run, plan: Plan, lacking: Address, final: Position) -> FailoverError:
    """Promote the old master again because the replica ``lacking`` misses acknowledged writes.

    This is done only if every Sentinel answers and none shows a failover, since an unreachable one may be about to
    promote that replica. The run never triggers a failover here, because that would lose the writes.

    Returns:
        The error that says what became of the old master.
    """
    missing = (
        f"{lacking} was not seen to reach the offset of the demoted master {plan.old_master}, so it may lack"
        " acknowledged writes"
    )
    everyone = [view.address for view in run.snapshot.present_sentinels]
    for wait in run.polling_loop(SENTINEL_POLL_S, LEADER_SILENCE_S):
        poll = poll_sentinels(run, of=everyone)
        if found := concurrent_failovers(run, poll, plan.old_master):
            run.record.may_have_lost(f"{missing}, and {sentinels_in_words(found)}")
            return failure("promotion_in_doubt", run.record.loss)
        if not poll.unreachable:
            roll_back(run, plan, poll, final)
            run.record.master_is(plan.old_master)
            run.record.add_repair(f"{plan.old_master} was made the master again")
            return failure("late_writes", f"{missing}; {plan.old_master} is the master again")
        wait.pending = each(poll.unreachable, "Sentinel ")
    return failure(
        "writes_missing",
        f"{missing}, and it is not known whether a Sentinel is promoting {lacking}:"
        f" {each(poll.unreachable, 'Sentinel ')}",
        old_master=plan.old_master,
        if_left_alone=plan.if_left_alone,
    )
