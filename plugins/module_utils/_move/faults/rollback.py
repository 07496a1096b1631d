# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Makes a demoted master the master again, and finds out whether that has cost writes.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._model.entry_kinds import EntryKind
from ..._model.errors import FailoverError, LinkError, ServerError, failure
from ..._model.replies import Position, Replication
from ..._plan.plan import Plan
from ..commands.config_files import save_role
from ..commands.make_master import close_the_rest, order_for, send
from ..context import Run
from ..queries.crashes import has_restarted
from ..queries.nodes import FAST_ANSWER_S, replication, replications
from ..queries.sentinels import concurrent_failovers, is_fresh, poll_sentinels, sentinels_in_words
from ..values import SentinelPoll
from .concurrent_failover import poll_until_decided, successor, yield_if_replaced
from .overdue_master import is_overdue, reset_role_timers


def roll_back(run: Run, plan: Plan, poll: SentinelPoll, at_risk: Position | None = None) -> None:
    """Undo the demotion by promoting the old master again.

    Call this only if no ``SENTINEL FAILOVER`` was sent, or no Sentinel can still act on that command.

    This host or the old master may stall at any moment, and Sentinel may fail over meanwhile. So if ``poll`` is stale,
    the Sentinels are queried again before and after the promotion.

    Args:
        run: The run.
        plan: The move that is given up.
        poll: The last poll of the Sentinels. It showed no failover.
        at_risk: The replication offset of the old master's last acknowledged write, if a replica may not have reached
            it.

    Raises:
        UnknownOutcomeError: The old master could not be reached or has refused, or a Sentinel has failed over or is
            about to.
        IncompleteError: The old master is the master again, and may have lost writes.
    """
    try:
        poll = _promote_with_one_retry(run, plan, poll, at_risk)
    except ServerError as error:
        raise _failed(run, plan, error, at_risk) from error
    run.timeline.add(EntryKind.ROLLED_BACK, plan.old_master, f"{plan.old_master} is the master again")
    may_be_replaced = not is_fresh(run, poll)
    # The demotion has saved the role of a replica.
    save_role(run, plan.old_master)
    if may_be_replaced:
        if is_overdue(run, poll := poll_sentinels(run)):
            reset_role_timers(run, plan.old_master, poll)
        yield_if_replaced(run, plan.old_master)
    close_the_rest(run, plan.old_master)
    if why := _why_not_kept(run, plan, at_risk):
        raise writes_lost(run, plan, why)


def _promote_with_one_retry(run: Run, plan: Plan, poll: SentinelPoll, at_risk: Position | None) -> SentinelPoll:
    """Promote the old master again for a rollback, and return the last poll of the Sentinels.

    After a connection error, retry once if the node has not restarted and is still a replica.

    ``at_risk`` is the offset of the old master's last acknowledged write, if a replica may not have reached it.
    """
    try:
        return _promote_old_master(run, plan, poll, at_risk)
    except LinkError:
        if has_restarted(run, plan.old_master) is not False:
            raise
    if replication(run, plan.old_master).is_master:
        return poll
    return _promote_old_master(run, plan, poll, at_risk)


def _promote_old_master(run: Run, plan: Plan, poll: SentinelPoll, at_risk: Position | None) -> SentinelPoll:
    """Promote the old master again, unless a Sentinel has failed over in the meantime.

    Return the last poll of the Sentinels.

    ``at_risk`` is the offset of the old master's last acknowledged write, if a replica may not have reached it. Some
    queries are then skipped, to finish before a full resync erases that write.
    """
    # The node may have closed the connection. A query reconnects, but the promotion would not.
    run.pool.node(plan.old_master).query("ROLE")
    # If writes are at risk, a copy is on its way, and there is no time to list connections. A run that resumes a move
    # has no earlier listing.
    order = order_for(run, plan.old_master, run.clients if at_risk is not None and run.clients else None)
    if not _is_poll_recent_enough(run, plan, poll, at_risk):
        poll = _poll_without_failover(run, plan, at_risk)
    while is_overdue(run, poll):
        reset_role_timers(run, plan.old_master, poll)
        poll = _poll_without_failover(run, plan, at_risk)
    send(run, order)
    return poll


def writes_lost(run: Run, plan: Plan, why: str) -> FailoverError:
    """Record that the old master is the master again and may have lost writes. Return the error that says so."""
    run.record.master_is(plan.old_master)
    run.record.may_have_lost(f"{plan.old_master} is the master again, but {why}")
    return failure("writes_lost", run.record.loss)


def _failed(run: Run, plan: Plan, error: ServerError, at_risk: Position | None) -> FailoverError:
    message = f"{plan.old_master} did not confirm that it is a master again: {error.message}"
    if "is loading" in error.message:
        message = run.record.may_have_lost(
            f"{message}; it is loading data after a full resync or a restart, so writes that only it had may be lost"
        )
    elif at_risk is not None:
        message = run.record.may_have_lost(f"{message}; if it does a full resync, writes that only it has are lost")
    return failure("roll_back_failed", message, if_left_alone=plan.if_left_alone)


def _is_poll_recent_enough(run: Run, plan: Plan, poll: SentinelPoll, at_risk: Position | None) -> bool:
    """Return whether ``poll`` is recent enough to roll back without polling the Sentinels again.

    If ``at_risk`` is set, a full resync is about to erase writes that only the old master has, and waiting for one slow
    Sentinel could lose them. Any poll younger than down-after is then accepted, because no Sentinel can have marked the
    old master as down since.
    """
    age_ms = 1000 * (run.clock.now_s() - poll.sent_at_s)
    return is_fresh(run, poll) or (at_risk is not None and age_ms < plan.down_after_ms)


def _poll_without_failover(run: Run, plan: Plan, at_risk: Position | None) -> SentinelPoll:
    poll = poll_until_decided(run, plan.old_master)
    found = concurrent_failovers(run, poll, plan.old_master)
    if not found:
        return poll
    message = f"{sentinels_in_words(found)}; {plan.old_master} stays a replica"
    if at_risk is not None:
        other = successor(run, plan.old_master, poll)
        chosen = (other,) if other is not None else (plan.replica_to_promote, *plan.other_candidates)
        answers = replications(run, chosen, FAST_ANSWER_S)
        lacking = [
            str(node)
            for node, answer in answers.items()
            if not (isinstance(answer, Replication) and answer.holds(at_risk))
        ]
        if lacking:
            message = run.record.may_have_lost(f"{message}, and its last writes may be missing on {', '.join(lacking)}")
    raise failure("promotion_in_doubt", message)


def _why_not_kept(run: Run, plan: Plan, at_risk: Position | None) -> str:
    """Explain why the old master may lack acknowledged writes after a rollback, or return an empty string.

    While it was a replica, it may have restarted, or resynced from a node that had not reached the offset ``at_risk``.
    """
    if at_risk is None:
        return "it has restarted, perhaps without its last writes" if has_restarted(run, plan.old_master) else ""
    try:
        if replication(run, plan.old_master).continues(at_risk):
            return ""
    except ServerError as error:
        return f"it is not known whether it has kept its last writes ({error.message})"
    return (
        f"its replication history no longer includes offset {at_risk}: it may have lost writes in a full resync from"
        f" {plan.replica_to_promote}, or in a restart"
    )
