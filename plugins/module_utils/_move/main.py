# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Carries out one run, from the first question to the result.

The one rule: the old master stops being a master before the new one becomes one. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import os
import traceback
from collections.abc import Mapping
from dataclasses import replace
from functools import partial
from typing import Any, Callable

from .._model.address import Address
from .._model.entry_kinds import EntryKind
from .._model.errors import FailoverError, RefusedError, ServerError, failure
from .._model.identity import other_names
from .._model.outcome import Outcome
from .._model.request import way_back
from .._model.snapshot import Snapshot, runs_older_version
from .._model.steps import DISCOVER
from .._model.steps import FINISH as FINISH_STEP
from .._model.strategy import PromotedBy, Strategy
from .._plan.decide import decide
from .._plan.plan import Action, Plan
from .._plan.recovery import begun_by_a_run
from .context import Run, Wait
from .faults.concurrent_failover import decided_look
from .join import join
from .outage import notice_stuck_leader
from .result import Record, failed_result, result_of, result_of_both_moves
from .resume import finish
from .steps.discover import ask_everybody, prepare
from .steps.lock import lock
from .steps.repair import complete_role_changes, repair
from .steps.settle import moved_on_since
from .strategies import coordinated, fenced, plain

GO_ON_WAIT_S = 15.0
"""Sentinel looks at a replica every ten seconds. If the link of the replica was down, Sentinel sees it up only at the next look."""
GO_ON_POLL_S = 0.5

MOVED_SINCE = ("master_changed", "expected_master_mismatch", "failover_started")
"""Errors of a second move right after the first. They may mean that somebody else has moved the master in between."""


def fail_over(run: Run, check_mode: bool = False) -> dict[str, Any]:
    """Do what the request asks for, or in check mode only plan it.

    If Sentinel promoted another replica than the one that was asked for, and all else is well, the master is moved on from there. This happens
    once, by a complete second move.

    Args:
        run: The services and the request.
        check_mode: Whether to change nothing.

    Returns:
        The result as the module returns it.
    """
    result = _result_of_move(run, lambda: prepare(run, listen=not check_mode), check_mode)
    return _go_on(run, result) if _is_to_go_on(run, result) else result


def _result_of_move(run: Run, planned: Callable[[], Plan], check_mode: bool = False) -> dict[str, Any]:
    """Make a plan with ``planned``, carry it out, and return the result. Every error becomes a result."""
    run.record.started_at = run.timeline.utc_at()
    try:
        plan = planned()
        if check_mode:
            would_change = plan.action != Action.NOTHING or bool(plan.repairs)
            return _result(run, Outcome.PLANNED if would_change else Outcome.UNCHANGED, would_change)
        _carry_out(run, plan)
        return _outcome(run)
    except FailoverError as error:
        return _failed(run, error)
    except ServerError as error:
        return _failed(run, failure("contact_lost_halfway" if _halfway(run) else "contact_lost", str(error)))
    except Exception as error:  # noqa: BLE001 - a fault must not hide what became of the deployment, nor of the other masters of a drain
        return _failed(run, failure("program_failed_halfway" if _halfway(run) else "program_failed", _fault(error)))


def _halfway(run: Run) -> bool:
    """Whether a move has begun: writes were stopped, a Sentinel was told to fail over, or a replica was promoted."""
    record = run.record
    tried = record.fenced_at_s is not None or record.leader is not None or record.moved
    # If this run finishes an interrupted one, that run had stopped the writes.
    return tried or FINISH_STEP.name in record.steps_ms


def _fault(error: Exception) -> str:
    """The text of an unexpected exception, with the place in the program where it was raised."""
    last = traceback.extract_tb(error.__traceback__)[-1]
    return f"{type(error).__name__} in {last.name}, {os.path.basename(last.filename)} line {last.lineno}: {error}"


def _carry_out(run: Run, plan: Plan) -> None:
    node = run.snapshot.node(plan.old_master)
    if (plan.action != Action.NOTHING or plan.repairs) and node is not None and node.reachable:
        lock(run, plan)
    # A failover with a timeout that an interrupted run has lowered would soon be given up.
    repair(run, [it for it in plan.repairs if it.on_sentinel])
    plan = replace(plan, repairs=tuple(it for it in plan.repairs if not it.on_sentinel))
    if plan.action == Action.JOIN:
        join(run, plan)
        return
    if plan.action != Action.FINISH:
        # If an interrupted run is finished, the priorities that it raised must stay until Sentinel has chosen.
        repair(run, plan.repairs)
    if plan.action in (Action.NOTHING, Action.REPAIR):
        run.record.new_master = plan.old_master
        complete_role_changes(run)
        return
    move(run, plan)


def _outcome(run: Run) -> dict[str, Any]:
    record = run.record
    if record.restarted:
        return _failed(
            run, failure("new_master_restarted_and_copied", record.lossless_reason, master=record.new_master)
        )
    misplaced = _why_misplaced(run)
    if misplaced or record.left:
        left = "; left to do: " + "; ".join(record.left) if record.left else ""
        where = f"the master is {record.new_master}{misplaced}{left}"
        return _failed(run, failure("master_elsewhere" if misplaced else "left_to_do", where))
    if record.moved:
        return _result(run, Outcome.SWITCHED, True)
    return _result(run, Outcome.UNCHANGED, bool(record.repaired))


def _why_misplaced(run: Run) -> str:
    """What is wrong with the place of a master that was moved, in words that follow its address. Empty if nothing is wrong."""
    master, request = run.record.new_master, run.request
    if not run.record.moved or master is None:
        return ""
    if _target_is_avoided(run):
        return f", and {request.target} is on a host to leave: name a target on another host"
    if request.target is not None and not run.same_now(request.target, master):
        return f", not {request.target}"
    if run.snapshot.on_host(master, request.avoid):
        return ", on a host to leave"
    if request.target is None and run.same_now(request.expected_master, master):
        # An interrupted run, or somebody else, was about to make this node the master, and the caller wants the master moved away from it.
        return ", which it should have left"
    return ""


def _target_is_avoided(run: Run) -> bool:
    """Whether the target is on a host to leave. A new move is refused then, but a move that was begun before is still finished."""
    target = run.request.target
    return target is not None and run.snapshot.on_host(target, run.request.avoid)


# ---- where Sentinel promoted another replica -------------------------------------------------------------------------


def _is_to_go_on(run: Run, ended: Mapping[str, Any]) -> bool:
    """Whether a move of this program has ended well, but at another node than was asked for.

    If somebody else began the failover and this run joined it, the master stays where that failover led it.
    """
    record = run.record
    if ended["error"] != "master_elsewhere" or record.left or record.plan is None:
        return False
    if _target_is_avoided(run) or other_names(run.snapshot):
        return False
    if record.plan.action == Action.JOIN:
        return begun_by_a_run(run.snapshot)
    return record.plan.action in (Action.MOVE, Action.FINISH) and record.plan.strategy == Strategy.FENCED


def _go_on(run: Run, ended: dict[str, Any]) -> dict[str, Any]:
    """Move the master on to where the caller wants it. Return one result for both moves."""
    here, request = run.record.new_master, run.request
    run.timeline.add(
        EntryKind.GOES_ON, here, f"{here} became the master, but another node was asked for: the master is moved on"
    )
    further = replace(
        run,
        request=replace(
            request,
            expected_master=here,
            # With a target, ``avoid`` is dropped: otherwise a master that is on none of these hosts would stay where it is.
            avoid=() if request.target else request.avoid,
            # If the master dies now, Sentinel fails over by itself. This run must not do it in a way that may lose writes.
            strategy=Strategy.FENCED,
            promotion=PromotedBy.SENTINEL if _was_too_slow(run.record) else request.promotion,
        ),
        snapshot=Snapshot("", (), ()),
        record=Record(asked=run.record.asked),
        stranded=None,
        shared=replace(run.shared, snapshot=None),
        run_ids={},
        named_in_vain=None,
    )
    second = _result_of_move(further, lambda: _decided_anew(further))
    if _was_too_slow(run.record):
        # The plan of the second move would say that the caller had asked for that.
        second["promotion_reason"] = "Sentinel was faster than this host in the first move, so it made the second one"
    moved_since = None
    if here is not None and second["error"] in MOVED_SINCE:
        # A failover without a fence leaves two masters, unless this run demotes the one that it replaces.
        decided_look(run, here)
        moved_since = moved_on_since(run, here)
    both = result_of_both_moves(ended if moved_since is None else _failed(run, moved_since), second)
    if further.record.moved:
        both["way_back"] = _way_back(run, further.record.new_master)
    return both


def _was_too_slow(record: Record) -> bool:
    """Whether the program was to promote, and Sentinel did.

    This host would probably be too slow for the next move, too. Sentinel is slower, but it promotes the target for certain: the priorities of all
    other replicas are raised first.
    """
    return (
        record.plan is not None
        and record.plan.promotion == PromotedBy.MODULE
        and record.promotion == PromotedBy.SENTINEL
    )


def _decided_anew(run: Run) -> Plan:
    """The plan of a second move right after the first. The Sentinels may not know the replicas of the new master yet, so they are waited for.

    Raises:
        RefusedError: Something still speaks against the move after ``GO_ON_WAIT_S``.
    """
    deadline_s = run.clock.now_s() + GO_ON_WAIT_S
    wait = Wait(run)
    with run.step(DISCOVER):
        while (refused := _objection(run)) is not None:
            run.stop_if_requested()
            if run.clock.now_s() >= deadline_s or refused.code in MOVED_SINCE:
                raise refused
            wait.tell(partial(str, refused))
            run.clock.sleep(GO_ON_POLL_S)
    return prepare(run, listen=True)


def _objection(run: Run) -> FailoverError | None:
    """What speaks against a move now. If nothing does, return ``None``, and keep the snapshot for the plan."""
    snapshot = ask_everybody(run)
    try:
        plan = decide(snapshot, run.request, run.deaf or ())
    except RefusedError as refused:
        return refused
    if plan.action != Action.MOVE:
        return failure("master_changed", f"{snapshot.master_address} is not to be moved ({plan.action})")
    run.shared = replace(run.shared, snapshot=snapshot)
    return None


def _end(run: Run) -> list[dict[str, Any]]:
    record = run.record
    record.ended_at = run.timeline.utc_at(run.clock.now_s())
    if record.moved:
        record.way_back = _way_back(run, record.new_master)
    return run.timeline.as_result()


def _way_back(run: Run, new_master: Address | None) -> str | None:
    """The command that moves the master back to where it was. ``None`` if it is there, if one of the two places is not known, or if writes could be lost."""
    old_master = run.record.old_master
    if old_master is None or new_master is None or run.same_now(old_master, new_master):
        return None
    if runs_older_version(run.snapshot, old_master, new_master):
        return None
    return way_back(run.request, run.pool.options.sentinels, old_master, new_master)


def _result(run: Run, outcome: Outcome, changed: bool) -> dict[str, Any]:
    timeline = _end(run)
    return result_of(run.record, timeline, outcome, changed)


def _failed(run: Run, error: FailoverError) -> dict[str, Any]:
    timeline = _end(run)
    if run.record.plan is None:
        notice_stuck_leader(run)
    if error.code == "new_master_restarted":
        # On the way back, the old master would first copy the new one.
        run.record.way_back = None
    return failed_result(run.record, timeline, error)


def move(run: Run, plan: Plan) -> None:
    """Carry out a plan that moves the master, or finishes a move.

    Raises:
        FailoverError: It did not end well; the error says how it ended.
    """
    if plan.action == Action.FINISH:
        finish(run, plan)
    elif plan.strategy == Strategy.FENCED:
        fenced(run, plan)
    elif plan.strategy == Strategy.COORDINATED:
        coordinated(run, plan)
    else:
        plain(run, plan)
