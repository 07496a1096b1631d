# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Joins a failover that somebody else has begun.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import replace

from ..._model.errors import RefusedError, failure
from ..._plan.plan import Action, Plan
from ..context import Run
from ..faults.crash import spare_last_copy
from ..queries.nodes import role
from ..steps.lock import lock, lock_new_master
from ..steps.repair import repair
from ..steps.settle import settle
from ..steps.wait_for_failover import wait_for_failover
from .preparation import prepare
from .resume import finish


def join(run: Run, plan: Plan) -> None:
    """Wait for a failover that is already in progress. If it fails and leaves no master, finish the move.

    Raises:
        AbortedError: The failover ended without moving the master.
        UnknownOutcomeError: The failover has not ended in time, or there is no master and the move cannot be finished.
    """
    run.record.move_begun(plan.leaders[0])
    run.record.deny_lossless(
        f"this run only waited for a failover that it did not begin (led by Sentinel {plan.leaders[0]}), so it cannot"
        " tell whether writes were lost"
    )
    new_master = wait_for_failover(run, plan)
    if new_master is None or run.same_now(new_master, plan.old_master):
        _finish_failed_failover(run, plan)
        return
    run.record.moved_to(new_master)
    old = run.snapshot.node(plan.old_master)
    if old is not None and old.replication is not None and not old.is_master:
        # An interrupted run has demoted it, and may have kept it from copying a replica that has restarted.
        spare_last_copy(run, plan, new_master, old.replication.position)
    lock_new_master(run, new_master)
    settle(run, replace(plan, new_master=new_master))
    repair(run, plan.repairs)


def _finish_failed_failover(run: Run, plan: Plan) -> None:
    """Complete the switchover after the Sentinel failover that this run waited for has ended with no master at all.

    That happens if an interrupted run demoted the old master, and then began a failover that failed.

    Raises:
        AbortedError: The old master is still the master.
        UnknownOutcomeError: The old master is a replica or does not answer, and there is no move that can be finished.
    """
    ended = f"the failover that was in progress ended without moving {plan.old_master}"
    now = role(run, plan.old_master)
    if now == "master":
        run.record.master_is(plan.old_master)
        # An interrupted run may have left a fence on the old master. Without it the old master takes writes again.
        repair(run, plan.repairs)
        raise failure("joined_failover_failed", ended)
    no_master = f"{ended}, which {'is a replica' if now else 'did not report its role'}"
    run.shared = replace(run.shared, snapshot=None)
    try:
        left = prepare(run, listen=True)
    except RefusedError as refused:
        raise failure(
            "promotion_in_doubt", f"{no_master}; this run cannot finish the switchover: {refused.message}"
        ) from refused
    if left.action != Action.FINISH:
        run.record.master_is(None)
        raise failure("promotion_in_doubt", no_master)
    lock(run, left)
    finish(run, left)
