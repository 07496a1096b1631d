# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""One move: carries out a plan with its strategy, and turns every ending into a result.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import os
import traceback
from dataclasses import replace
from typing import Any, Callable

from .._checks.takeover.replica_comparison import foresee_failback
from .._model.address import Address
from .._model.errors import FailoverError, ServerError, failure
from .._model.outcome import Outcome
from .._model.request import failback, understood
from .._model.strategy import Strategy
from .._plan.plan import Action, Plan
from .._state.node_state import is_loading
from .context import Run
from .queries.lossless import notice_other_masters, notice_unflagged_writes
from .queries.outage import notice_stuck_leader
from .result import failed_result, result_of
from .steps.lock import lock
from .steps.repair import complete_role_changes, repair, would_save_roles
from .strategies.coordinated import coordinated
from .strategies.fenced import fenced
from .strategies.join import join
from .strategies.plain import plain
from .strategies.preparation import plan_after_first_aof
from .strategies.resume import finish


def perform_move(run: Run, planned: Callable[[], Plan], check_mode: bool = False) -> dict[str, Any]:
    """Call ``planned`` to get a plan, carry it out, and return the module's result. Errors are returned, not raised."""
    run.record.start(run.timeline.utc_at(), understood(run.request))
    try:
        plan = planned()
        if check_mode:
            would_change = plan.action != Action.NOTHING or bool(plan.repairs)
            outcome = Outcome.PLANNED if would_change else Outcome.UNCHANGED
            return _result(run, outcome, would_change or would_save_roles(run))
        _carry_out(run, plan)
        return _outcome(run)
    except FailoverError as error:
        return result_of_error(run, error)
    except ServerError as error:
        return result_of_error(
            run, failure("contact_lost_halfway" if run.record.has_begun else "contact_lost", str(error))
        )
    except Exception as error:  # noqa: BLE001 - a bug must not hide the outcome, also for other masters of a drain
        return result_of_error(
            run, failure("program_failed_halfway" if run.record.has_begun else "program_failed", _fault(error))
        )


def _fault(error: Exception) -> str:
    """Return the text of an unexpected exception, with the place in the module where it was raised."""
    last = traceback.extract_tb(error.__traceback__)[-1]
    return f"{type(error).__name__} in {last.name}, {os.path.basename(last.filename)} line {last.lineno}: {error}"


def _carry_out(run: Run, plan: Plan) -> None:
    node = run.snapshot.node(plan.old_master)
    if (plan.action != Action.NOTHING or plan.repairs) and node is not None and node.reachable and not is_loading(node):
        lock(run, plan)
    # Repair the Sentinels first. With a timeout that an interrupted run has lowered, they would soon give up a
    # failover.
    repair(run, [planned_repair for planned_repair in plan.repairs if planned_repair.on_sentinel])
    plan = replace(
        plan, repairs=tuple(planned_repair for planned_repair in plan.repairs if not planned_repair.on_sentinel)
    )
    if plan.action == Action.JOIN:
        join(run, plan)
        return
    if plan.action != Action.FINISH:
        # If an interrupted run is finished, the priorities that it raised must stay until Sentinel has chosen.
        repair(run, plan.repairs)
    if plan.action in (Action.NOTHING, Action.REPAIR):
        run.record.master_is(plan.old_master)
        complete_role_changes(run)
    elif plan.awaits_aof:
        _carry_out(run, plan_after_first_aof(run, plan))
    else:
        move(run, plan)


def move(run: Run, plan: Plan) -> None:
    """Run the switchover with the strategy in ``plan``, or finish an interrupted switchover if ``plan`` says so.

    Raises:
        FailoverError: The switchover failed; the error describes the outcome.
    """
    try:
        if plan.action == Action.FINISH:
            finish(run, plan)
        elif plan.strategy == Strategy.FENCED:
            fenced(run, plan)
        elif plan.strategy == Strategy.COORDINATED:
            coordinated(run, plan)
        else:
            plain(run, plan)
    finally:
        notice_unflagged_writes(run, plan.old_master)


def _outcome(run: Run) -> dict[str, Any]:
    record = run.record
    if record.restarted:
        return result_of_error(
            run, failure("new_master_restarted_and_copied", record.lossless_reason, master=record.new_master)
        )
    record.accept_read_only_files()
    misplaced = _why_misplaced(run)
    if misplaced or record.left:
        left = "; left to do: " + "; ".join(record.left_summary) if record.left else ""
        code = "new_master_unseen" if record.unseen_remedy else "left_to_do"
        where = f"the master is {record.new_master}{misplaced}{left}"
        return result_of_error(run, failure("master_elsewhere" if misplaced else code, where))
    if record.moved:
        return _result(run, Outcome.SWITCHED, True)
    return _result(run, Outcome.UNCHANGED, bool(record.repaired))


def _why_misplaced(run: Run) -> str:
    """Explain how the new master conflicts with ``target``, ``avoid`` or ``expected_master``.

    The text is appended to "the master is HOST:PORT". It is empty if there is no conflict or the master did not move.
    """
    master, request = run.record.new_master, run.request
    if not run.record.moved or master is None:
        return ""
    if target_is_avoided(run):
        return f", and {request.target} is on a host to avoid: name a target on another host"
    if request.target is not None and not run.same_now(request.target, master):
        return f", not {request.target}"
    if run.snapshot.on_host(master, request.avoid):
        return ", on a host to avoid"
    if request.target is None and run.same_now(request.expected_master, master):
        # An interrupted run, or somebody else, was about to make this node the master, and the caller wants the master
        # moved away from it.
        return ", although expected_master asked for a switchover away from that node"
    return ""


def target_is_avoided(run: Run) -> bool:
    """Return whether the node in the ``target`` option is on a host listed in the ``avoid`` option.

    That conflict rules out a new switchover, but an interrupted switchover is still finished.
    """
    target = run.request.target
    return target is not None and run.snapshot.on_host(target, run.request.avoid)


def _end(run: Run, may_fail_back: bool = True) -> list[dict[str, Any]]:
    notice_other_masters(run)
    record, ended_at = run.record, run.timeline.utc_at(run.clock.now_s())
    record.end(ended_at, failback_of(run, record.new_master) if record.moved and may_fail_back else None)
    if record.failback and record.can_rewrite_no_file:
        run.note(
            "the failback command has rewrite_config=false, because no node was seen to rewrite its configuration file;"
            " remove that option if you edit the files or make them writable"
        )
    return run.timeline.as_result()


def failback_of(run: Run, new_master: Address | None) -> str | None:
    """Return the command line with which the user can fail back to the old master.

    Return ``None`` if the master did not change, if either master is unknown, or if a failback would be refused or
    could lose writes, as to an older version. The command waives the differences that the old master had
    all along.

    If no node could rewrite its file, the failback does not try to: the files still have the roles that it restores.
    If one could, that file has to be rewritten again.
    """
    old_master = run.record.old_master
    if old_master is None or new_master is None or run.same_now(old_master, new_master):
        return None
    needs = foresee_failback(run.snapshot, old_master, new_master)
    if needs.obstacle:
        run.note(needs.obstacle)
        return None
    options = run.pool.options
    request = replace(run.request, waivers=tuple(dict.fromkeys((*run.request.waivers, *needs.waivers))))
    if run.record.can_rewrite_no_file:
        request = replace(request, rewrite_config=False)
    return failback(request, old_master, new_master, {"sentinels": options.sentinels, **options.as_options()})


def _result(run: Run, outcome: Outcome, changed: bool) -> dict[str, Any]:
    timeline = _end(run)
    return result_of(run.record, timeline, outcome, changed)


def result_of_error(run: Run, error: FailoverError) -> dict[str, Any]:
    run.record.accept_read_only_files()
    if not run.record.moved and any(
        run.same_now(run.record.new_master, demoted) for demoted in run.demoted_after_restart
    ):
        run.record.master_is(None)
    # In a failback, the old master would first copy a new one that has restarted.
    timeline = _end(run, may_fail_back=error.code != "new_master_restarted")
    if run.record.plan is None:
        notice_stuck_leader(run)
    return failed_result(run.record, timeline, error)
