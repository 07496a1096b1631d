# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The second move of a run, if Sentinel has promoted another replica than the target.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from .._model.entry_kinds import EntryKind
from .._model.errors import FailoverError, RefusedError, failure
from .._model.identity import other_names
from .._model.snapshot import Snapshot
from .._model.steps import DISCOVER
from .._model.strategy import PromotedBy, Strategy
from .._plan.decide import decide
from .._plan.plan import Action, Plan
from .._plan.unfinished import begun_by_a_run
from .context import Run
from .faults.concurrent_failover import poll_until_decided
from .faults.later_failover import moved_on_since
from .record import Record
from .result import result_of_both_moves
from .single_move import failback_of, perform_move, result_of_error, target_is_avoided
from .steps.discover import snapshot_when_reconnected, take_new_snapshot
from .strategies.preparation import prepare

SECOND_MOVE_WAIT_S = 15.0
"""Sentinel polls a replica every ten seconds.

If the link of the replica was down, Sentinel sees it up only at the next poll.
"""
SECOND_MOVE_POLL_S = 0.5

MOVED_SINCE = ("master_changed", "expected_master_mismatch", "failover_started")
"""Errors of a second move right after the first. They may mean that somebody else has moved the master in between."""


def needs_second_move(run: Run, ended: Mapping[str, Any]) -> bool:
    """Return whether a second switchover is needed, because the first (result ``ended``) promoted the wrong replica.

    Return ``False`` if this run only waited for somebody else's failover: that failover's choice is left in place.
    """
    record = run.record
    if ended["error"] != "master_elsewhere" or record.left or record.plan is None:
        return False
    if target_is_avoided(run) or other_names(run.snapshot):
        return False
    if record.plan.action == Action.JOIN:
        return begun_by_a_run(run.snapshot)
    return record.plan.action in (Action.MOVE, Action.FINISH) and record.plan.strategy == Strategy.FENCED


def move_to_target(run: Run, ended: dict[str, Any]) -> dict[str, Any]:
    """Run a second switchover to the requested node, and merge its result with ``ended``, the result of the first."""
    here, request = run.record.new_master, run.request
    run.timeline.add(
        EntryKind.GOES_ON,
        here,
        f"the master is now {here}, which is not what was requested, so it is moved again",
    )
    further = replace(
        run,
        request=replace(
            request,
            expected_master=here,
            # With a target, ``avoid`` is dropped: otherwise a master that is on none of these hosts would stay where it
            # is.
            avoid=() if request.target else request.avoid,
            # If the master dies now, Sentinel fails over by itself. This run must not do it in a way that may lose
            # writes.
            strategy=Strategy.FENCED,
            promotion=PromotedBy.SENTINEL if _was_too_slow(run.record) else request.promotion,
        ),
        snapshot=Snapshot("", (), ()),
        record=Record(asked=run.record.asked),
        stranded=None,
        shared=replace(run.shared, snapshot=None, step_aside=None),
        # A restart between the two moves must not pass for the state in which the second one begins.
        run_ids={here: run.run_id_of(here)} if here is not None and run.run_id_of(here) else {},
        announced_not_promoted=None,
        demoted_after_restart=(),
    )
    second = perform_move(further, lambda: _decided_anew(further))
    if _was_too_slow(run.record):
        # The plan of the second move would say that the caller had asked for that.
        second["promotion_reason"] = "Sentinel promoted another replica first, so a second switchover was needed"
    moved_since = None
    if here is not None and second["error"] in MOVED_SINCE:
        # A failover without a fence leaves two masters, unless this run demotes the one that it replaces.
        poll_until_decided(run, here)
        moved_since = moved_on_since(run, here)
    both = result_of_both_moves(ended if moved_since is None else result_of_error(run, moved_since), second)
    if further.record.moved:
        both["way_back"] = failback_of(run, further.record.new_master)
    return both


def _was_too_slow(record: Record) -> bool:
    """Return whether the module planned to promote the replica itself, but Sentinel got there first.

    The module would probably lose that race again in the next move. Sentinel takes longer, but promotes the target for
    certain: the priorities of all other replicas are raised first.
    """
    return (
        record.plan is not None
        and record.plan.promotion == PromotedBy.MODULE
        and record.promotion == PromotedBy.SENTINEL
    )


def _decided_anew(run: Run) -> Plan:
    """Plan the second switchover, waiting if necessary until the Sentinels know the new master's replicas.

    Raises:
        RefusedError: The switchover is still refused after ``SECOND_MOVE_WAIT_S``.
    """
    with run.step(DISCOVER):
        for wait in run.polling_loop(SECOND_MOVE_POLL_S, SECOND_MOVE_WAIT_S):
            if (refused := _refusal(run)) is None:
                break
            run.stop_if_requested()
            if refused.code in MOVED_SINCE:
                break
            wait.pending = str(refused)
    if refused is not None:
        raise refused
    return prepare(run, listen=True)


def _refusal(run: Run) -> FailoverError | None:
    """Take a new snapshot, and return the error that prevents a switchover right now.

    If there is none, return ``None`` and keep the snapshot in ``run.shared`` for planning.
    """
    snapshot = snapshot_when_reconnected(run, take_new_snapshot(run))
    try:
        plan = decide(snapshot, run.request, run.unsubscribed or ())
    except RefusedError as refused:
        return refused
    if plan.action != Action.MOVE:
        return failure(
            "master_changed",
            f"the deployment has changed since the first switchover: Sentinel reports {snapshot.master_address} as the"
            f" master, and the plan's action is now '{plan.action}' instead of '{Action.MOVE}'",
        )
    run.shared = replace(run.shared, snapshot=snapshot)
    return None
