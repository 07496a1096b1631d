# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The steps that plan a batch, cordon its hosts, and move the masters off them.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from ....module_utils._host.directives import RULES, USER
from ....module_utils._host.pending_or_unsaved import PENDING, UNKNOWN, is_of_user
from ..._common.results import Result
from ..._records.health import Health, Topology
from ..._records.move import Move, read_move
from ..._records.parser import parse
from ..._records.switchover import Drain
from .batch import plan_takedown
from .before_and_after import take_stock
from .moves import finishing_drains, with_results
from .obstacles import too_late
from .state_file import Record
from .turn import Turn
from .waits import await_aof


def finish(turn: Turn) -> None:
    """Finish the switchovers that an interrupted run left half done."""
    record = turn.record
    drains = [
        _drain(turn, hosts=[options["host"]], master_names=options["master_names"], prefer=options["prefer"])
        for options in finishing_drains(record.pending)
    ]
    rows = [move for drain in drains for move in drain.masters]
    turn.record = with_results(record, record.pending, rows, f"{turn.batch.attempt_id} finished", is_later=True)
    turn.note_failure("drain", "; ".join(filter(None, map(_drain_failures, drains))))


def check(turn: Turn) -> None:
    """Check that the hosts can be taken down, make the plan for them, and print which masters will move."""
    servers = list(turn.batch.servers)
    topology = turn.topology(_lock={"maintained": servers}, _abilities=servers, _running=servers)
    _make_plan(turn, topology)
    warnings = take_stock(turn, topology)
    if await_aof(turn, topology, "look"):
        # The servers may have changed during the wait, and not_after may have passed.
        topology, turn.progress.batch = turn.topology(_running=servers), replace(turn.batch, began_at=turn.now())
        _make_plan(turn, topology)
    if turn.plan.moves:
        _make_plan(turn, topology, turn.check_health([move.name for move in turn.plan.moves], "before"))
    record = turn.record
    turn.progress.is_cordoned = turn.plan.has_cordon and turn.owns_cordon()
    lines = [f"{', '.join(turn.batch.hosts)}: {len(record.done)} of {len(record.hosts)} hosts are done"]
    for move in turn.plan.moves:
        lines.append(f"  {move.name} leaves {' for '.join(filter(None, (move.old_master, move.planned_master)))}")
    turn.show([*lines, *warnings])


def drain(turn: Turn) -> None:
    """Move every master off the hosts, and write the state file before and after.

    With the option ``cordon``, the nodes on these hosts are first marked so that Sentinel promotes them last.
    """
    plan, hosts = turn.plan, turn.batch.hosts
    # Stopped servers can be neither cordoned nor drained again.
    is_drained = plan.is_down or not plan.touched or _has_nothing_to_drain(turn)
    # A later run finishes the pending switchovers if this one is interrupted.
    turn.save(replace(turn.record, in_hand=hosts, servers=plan.servers, is_drained=is_drained, pending=plan.moves))
    if not is_drained:
        turn.stop_if("cordon", turn.cordon("present") if turn.options["cordon"] else "")
        # Include masters on other hosts: Sentinel may have moved one here since the snapshot.
        arguments = {"hosts": list(plan.avoid), "master_names": list(plan.touched), "targets": plan.targets}
        drain = _drain(turn, **arguments, _edited=_edited_settings(turn))
        failure = _drain_failures(drain)
        rows = drain.masters if "masters" in drain.raw else turn.shown_moves
        turn.record = replace(_with_moves(turn, rows), is_drained=not failure)
        turn.note_failure(
            "drain", failure and ". ".join(sentence.rstrip(".") for sentence in (failure, *plan.obstacles))
        )
    turn.save(turn.record)
    turn.stop_if(turn.progress.stage, turn.progress.failure)


def uncordon(turn: Turn) -> None:
    """Lift the cordon, if this maintenance has set it."""
    if turn.owns_cordon() and turn.plan.leave:
        turn.note_failure("uncordon", turn.cordon("absent"))
        if not turn.progress.failure:
            turn.save_cordoned(())


def with_shown_move(turn: Turn, row: Result) -> dict[str, Any]:
    """Note the result of a switchover while its drain is still running, and return the state that includes it."""
    turn.shown_moves += [move for move in [read_move(row)] if move.outcome == "switched"]
    return _with_moves(turn, turn.shown_moves).as_result()


def _edited_settings(turn: Turn) -> list[str]:
    """Return the edits that wait for the restart of the masters that leave, named as the pre-check names them."""
    differences = (row for move in turn.plan.moves for row in turn.record.differences.get(move.old_master, ()))
    names = set()
    for name in (row.name for row in differences if row.kind in (PENDING, UNKNOWN)):
        if is_of_user(name):
            names.add(name.replace(RULES, USER, 1))
        else:
            # Each class of clients has an output buffer limit of its own.
            names.add(name.partition(" ")[0])
    return sorted(names)


def _has_nothing_to_drain(turn: Turn) -> bool:
    """Return whether a drain would only repeat what ``check`` has seen a moment ago, and save no role.

    If Sentinel promotes a node on the hosts meanwhile, the start of the watcher stops the run.
    """
    plan, batch = turn.plan, turn.batch
    has_work = plan.moves or turn.options["cordon"] or turn.options["before_tasks"] or turn.progress.is_resumed
    has_roles = set(batch.hosts) <= set(batch.edits.hosts)
    return not has_work and has_roles and plan.avoid == plan.leave and set(plan.touched) <= set(batch.sound)


def _make_plan(turn: Turn, topology: Topology, prechecks: Sequence[Health] = ()) -> None:
    turn.stop_if("late", too_late(turn.batch.not_after, turn.batch.began_at))
    turn.stop_if("look", topology.failure(final_key="masters"))
    turn.progress.plan = plan_takedown(turn.batch, turn.record, topology.masters, prechecks)
    turn.stop_if("look", turn.plan.refusal)


def _with_moves(turn: Turn, rows: Sequence[Move]) -> Record:
    return with_results(turn.record, turn.plan.moves, rows, turn.batch.attempt_id, is_later=False)


def _drain(turn: Turn, **arguments: Any) -> Drain:
    arguments = {**turn.move_options, **turn.role_options("max_parallel"), **arguments}
    turn.seen = None
    return parse(Drain, turn.run_module("drain", arguments))


def _drain_failures(drain: Drain) -> str:
    """Return a message that names the masters which could not be moved, and why; empty on success."""
    left = [f"{move.name}: {move.outcome}: {move.msg}" for move in drain.masters if move.needs_attention]
    return "; ".join(left) or drain.failure(final_key="masters")
