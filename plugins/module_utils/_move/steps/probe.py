# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The step ``probe``: finds out, before writes stop, whether the candidate keeps up with the master.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import replace

from ..._model.address import Address
from ..._model.errors import RefusedError, ServerError, failure
from ..._model.replies import Replication
from ..._model.steps import PROBE
from ..._model.strategy import PromotedBy
from ..._plan.decide import decide
from ..._plan.plan import Plan
from ..._plan.priorities import without_lagging
from ..context import Run
from ..queries.crashes import checked_master, has_restarted, record_restart
from ..queries.latency import adapt_plan
from ..queries.logins import check_logins
from ..queries.nodes import replication, wait_applied


def probe(run: Run, plan: Plan) -> Plan:
    """Check, before writes are stopped, that the replica to promote can catch up with the master's current offset.

    If it cannot, choose another replica, unless the user named this one.

    Returns:
        The updated plan, in which replicas that did not catch up are no longer waited for during the write pause.

    Raises:
        RefusedError: No eligible replica catches up, a node is unreachable, or the master has restarted or is no longer
            a master.
    """
    with run.step(PROBE):
        while True:
            try:
                return replicas_in_sync(run, plan)
            except RefusedError as refused:
                other = _plan_with_another(run, plan, refused) if refused.code == "target_lagging" else None
                if other is None:
                    raise
                plan = other


def _plan_with_another(run: Run, plan: Plan, refused: RefusedError) -> Plan | None:
    """Plan again with another replica, because the chosen one cannot catch up, and update ``run`` to match.

    Return ``None`` if no other replica is suitable, or if the user named the target.
    """
    if run.request.target is not None and not run.request.is_proposal:
        return None
    behind = refused.seen["behind"]
    stuck = {
        replica: behind[str(replica)]
        for replica in (plan.replica_to_promote, *plan.other_candidates)
        if str(replica) in behind
    }
    snapshot = replace(run.snapshot, stuck={**run.snapshot.stuck, **stuck})
    # Where this host is too far away to promote, it still is.
    promotion = PromotedBy.SENTINEL if plan.promotion == PromotedBy.SENTINEL else run.request.promotion
    request = replace(run.request, target=None, promotion=promotion)
    try:
        other = decide(snapshot, request, run.unsubscribed or ())
        check_logins(run, other)
    except RefusedError:
        return None  # The error that is known already names the replica that would suit best.
    if other.strategy != plan.strategy:
        return None
    if promotion == PromotedBy.SENTINEL:
        # The new plan would say that the caller had asked for that.
        other = replace(other, promotion_reason=plan.promotion_reason)
    run.snapshot, run.request = snapshot, request
    other = adapt_plan(run, other)
    run.note(f"{other.new_master} is chosen in place of {plan.new_master}: {refused.message}")
    run.record.planned(other)
    return other


def replicas_in_sync(run: Run, plan: Plan) -> Plan:
    master = _required_answer(run, plan.old_master)
    if not master.is_master:
        raise failure("master_changed", f"{plan.old_master} is no longer a master")
    planned = run.snapshot.node(plan.old_master)
    if planned is not None and planned.replication is not None and planned.replication.replid != master.replid:
        # Do not wait until the replicas have copied a master that has restarted. A rollback changes the id, too.
        checked_master(run, plan.old_master)
    wanted = master.position
    deadline_s = run.clock.now_s() + run.request.catch_up_timeout_s
    behind = wait_applied(run, (plan.replica_to_promote, *plan.other_candidates), wanted, deadline_s)
    if plan.replica_to_promote in behind:
        _required_answer(run, plan.replica_to_promote)
        # The replica is not to blame if the master has restarted meanwhile.
        if has_restarted(run, plan.old_master):
            raise failure("master_changed", record_restart(run, plan.old_master))
        raise failure(
            "target_not_catching_up",
            f"{plan.replica_to_promote} was not seen to reach the master's offset {wanted} within "
            f"{run.request.catch_up_timeout_s:g} s ({behind[plan.replica_to_promote]}); writes were not paused during"
            " this wait",
            {
                "wanted_offset": wanted.offset,
                "behind": {str(address): text for address, text in behind.items()},
            },
        )
    for address, text in behind.items():
        run.note(f"{address} was not seen to catch up and is not waited for ({text})")
    return without_lagging(plan, behind)


def _required_answer(run: Run, address: Address) -> Replication:
    try:
        return replication(run, address)
    except ServerError as error:
        raise failure("node_unreachable", str(error)) from error
