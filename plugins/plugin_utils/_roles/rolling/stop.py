# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a rolling maintenance records and says when it stops at a batch.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from ..._common.results import Result
from ..._records.parser import parse
from ..._records.task import TaskResult
from ..window import failure_of, hook_cause
from . import held
from .groups import RefusalError
from .state_file import Record, explain
from .turn import Turn

STAGES = {
    "late": "at the end of the maintenance window",
    "look": "in the checks before its maintenance",
    "lost": "because a host became unreachable or left the play",
    "before": "in rolling_before_tasks",
    "edits": "while preserving pending edits of configuration files",
    "cordon": "while trying to cordon it",
    "drain": "while trying to drain it",
    "watch": "just before its maintenance",
    "maintenance": "during the maintenance itself",
    "wait": "while waiting for its servers",
    "postcheck": "in the post-check",
    "after": "in rolling_after_tasks",
    "takeover": "after its maintenance",
    "uncordon": "while trying to lift its cordon",
    "done": "once it was done",
    "state": "while recording its progress",
}
"""Stage at which the maintenance of a host can stop -> how the message names it."""


def save_held(turn: Turn) -> None:
    """Let each node that is held for its writes save its data. The run may have stopped before it could wait."""
    progress = turn.progress
    if progress.watcher and progress.down_since_s:
        known = progress.doubts.get("second_masters", [])
        asked = {**turn.role_options("timeout"), "_holds": {"file": progress.watcher["file"], "known": known}}
        progress.held = tuple(
            parse(held.Held, row) for row in turn.run_module("wait_for_servers", asked).get("held", ())
        )


def record_stop(turn: Turn) -> dict[str, Any]:
    """Write to the state file where the run has stopped, and return the role's result.

    The result has a stage and a message only if a step has failed or a node is held.
    """
    if turn.progress.held and not turn.progress.stage:
        # Only the message says where that node's writes are.
        turn.note_failure("maintenance", "A task has failed, as shown above")
    stage, message = turn.progress.stage, ""
    try:
        record = turn.with_dependents(turn.record)
    except RefusalError as refusal:
        message = explain(refusal, turn.batch.state_path)
        return {"state": {}, "done": [], "left": [], "stage": "look", "msg": message}
    left = [host for host in record.hosts if host not in record.done]
    if turn.progress.held:
        _end_holds(turn)
    if stage:
        if _has_touched_hosts(stage, record):
            record = turn.with_visit(record, f"stopped {STAGES[stage]}")
        # If this fails too, the error to report is still the one that came before.
        turn.store(record.as_result())
        message = _stop_message(turn, stage, record, left)
    where = {"stopped_at": list(turn.batch.hosts), "stage": stage}
    return {"state": record.as_result(), "done": list(record.done), "left": left, **where, "msg": message}


def _has_touched_hosts(stage: str, record: Record) -> bool:
    """Return whether a run that stops at ``stage`` has begun the hosts of the batch, and has not finished them."""
    if stage == "state":
        return bool(record.in_hand)
    return stage not in ("late", "look", "done")


def _stop_message(turn: Turn, stage: str, record: Record, left: Sequence[str]) -> str:
    done_hosts = ", ".join(record.done) or "none"
    left_hosts = ", ".join(left) or "none"
    remedy = "Rerun in the next window" if stage == "late" else "Fix the error and rerun"
    place = "" if stage == "done" else " at this host"
    return (
        f"Stopped at {', '.join(turn.batch.hosts)}, {STAGES[stage]}: {_cause(turn)}"
        f"Done: {done_hosts}. Left: {left_hosts}. {remedy} to resume{place}."
        f"{_left_behind(turn)}{_stopped_units(record)}"
    )


def _end_holds(turn: Turn) -> None:
    """Release each held node whose host has a copy of its data. Add what became of every held node to the failure."""
    progress = turn.progress
    nodes = held.with_copies(progress.held, [node for why in turn.whys for node in why.held])
    if run_ids := {node.node: node.run_id for node in nodes if node.copy}:
        asked = {**turn.role_options("rewrite_config"), "_holds": {"run_ids": run_ids}}
        ended = turn.run_module("wait_for_servers", asked)
        faults = ended.get("faults") or dict.fromkeys(run_ids, parse(TaskResult, ended).reason)
        unsaved = ended.get("unsaved") or {}
        nodes = [
            replace(node, fault=faults.get(node.node, node.fault), unsaved=unsaved.get(node.node, "")) for node in nodes
        ]
    is_outdated = progress.failure.startswith(tuple(node.cause for node in nodes))
    earlier = "" if is_outdated else f"{progress.failure.strip().rstrip('.')}. "
    progress.failure = earlier + held.message(nodes)
    second_masters = sorted({*progress.doubts.get("second_masters", ()), *(node.node for node in nodes)})
    dumps = [node.copy for node in nodes if node.copy]
    progress.doubts = {**progress.doubts, "second_masters": second_masters, "dumps": dumps}


def _cause(turn: Turn) -> str:
    """Say why the run has stopped. What the hosts have shown comes before what the wait could only guess."""
    causes = "".join(f"{cause}\n" for why in turn.whys for cause in why.causes)
    is_explained = turn.progress.stage == "wait" and any(why.down for why in turn.whys)
    # If a node has taken writes as a second master, the wait's message is no guess, and says how to keep them.
    if "second_masters" in turn.progress.doubts:
        if not is_explained:
            # The log of a held node shows only the hold, as a refused login.
            causes = ""
    elif is_explained:
        return causes
    return f"{causes}{turn.progress.failure.strip().rstrip('.')}. "


def _left_behind(turn: Turn) -> str:
    left = []
    # A stop for a harmed replica has told of its cordon already.
    if turn.progress.is_cordoned and turn.progress.stage != "takeover":
        left.append("its cordon")
    left += [f"two lines with the node's role at the end of {file}" for file in turn.progress.lent]
    return f" The run has left {' and '.join(left)}, which resuming removes." if left else ""


def _stopped_units(record: Record) -> str:
    units = ", ".join(f"{unit} on {host}" for host, of_host in record.dependents.items() for unit in of_host)
    return units and f" systemd may have stopped {units} too, which resuming starts."


def hook_failure(failed: Result, stage: str, has_no_log: object) -> dict[str, Any]:
    """Return ``{stage: message}`` for a failed task of the user. The message is hidden if the task has ``no_log``."""
    return {stage: failure_of(hook_cause(failed, has_no_log) or {"failed": True})}
