# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""Builds the plan, the list of completed steps and the summary of the role replace_host.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Any

from .._common.results import Result, unless_skipped
from .._records.parser import parse
from .._records.task import TaskResult
from .window import failure_of


@dataclass(frozen=True)
class Replacement(TaskResult):
    """The work that remains to replace an old host with a new one, as the module replace_host_info reports it."""

    nodes: tuple[Result, ...]
    sentinels: tuple[str, ...]
    sentinel_runs: bool
    unfinished: tuple[str, ...]
    avoid: tuple[str, ...]
    server_versions: Mapping[str, str]


def outcome(results: Mapping[str, Result], options: Result, check_mode: bool) -> dict[str, Any]:
    """Build the plan of the role replace_host, and the data for its final report, from the task results so far.

    Args:
        results: ``plan``, ``finished``, ``attached``, ``compared``, ``drained``, ``detached``, ``forgotten`` and
            ``failure``. One that has not run is empty. ``task_file`` has ``notes`` on the user's task file.
        options: The options of the role.
        check_mode: Whether the role only plans.
    """
    plan = parse(Replacement, results["plan"])
    tasks = {name: parse(TaskResult, unless_skipped(result)) for name, result in results.items()}
    planned = _planned_steps(plan, options)
    taken = [*tasks["attached"].results, *(tasks[name] for name in ("finished", "drained", "detached", "forgotten"))]
    changed = any(task.changed for task in taken)
    failure = failure_of(results["failure"])
    keeps_sentinel = plan.sentinel_runs and not options["stop_sentinel_tasks"]
    foreseen = [*plan.notes, *parse(TaskResult, results.get("task_file")).notes]
    notes = [*foreseen, *(note for task in (tasks["compared"], *taken) for note in task.notes)]
    artifact = {
        "changed": changed,
        "replaced": not (failure or keeps_sentinel or (check_mode and planned)),
        "nodes": list(plan.nodes),
        "sentinels_left": list(plan.sentinels) if keeps_sentinel else [],
        "error": next((task.error for task in (plan, tasks["compared"], *taken) if task.error), None),
    }
    versions = parse(Replacement, results["compared"]).server_versions
    return {
        "planned": [
            {"name": node["master_name"], "old_master": node["old"], "server_versions": versions}
            for node in plan.nodes
            if node["is_master"]
        ],
        "has_work": bool(planned),
        "plan": [*planned, *foreseen] or [plan.msg],
        "window": {
            "summary": _summary(plan, options, keeps_sentinel, _overall_outcome(failure, check_mode, planned, changed)),
            "steps": list(dict.fromkeys([*(planned if check_mode else _steps_taken(tasks)), *notes])),
            "changed": changed,
            "is_unfinished": keeps_sentinel,
            "has_plan": bool(planned),
            "results": [results["finished"], results["drained"]],
            "failure": failure,
            # The masters cannot go back to nodes that are detached.
            "is_one_way": tasks["detached"].changed,
            "artifact": artifact,
        },
    }


def _planned_steps(plan: Replacement, options: Result) -> list[str]:
    nodes, sentinels = plan.nodes, ", ".join(plan.sentinels)
    steps = [f"{name}: complete an unfinished switchover." for name in plan.unfinished]
    steps += [f"{node['master_name']}: attach {node['new']}, and compare it with the master." for node in nodes]
    if masters := ", ".join(node["master_name"] for node in nodes if node["is_master"]):
        stay = (
            f", but not to {', '.join(plan.avoid)}: nodes with an older version could not safely replicate from there"
            if plan.avoid
            else ""
        )
        steps.append(f"Move {masters} off {options['old']}{stay}.")
    if nodes:
        steps.append(f"Detach {', '.join(node['old'] for node in nodes)}, and update the Sentinels' lists.")
    if sentinels and not plan.sentinel_runs:
        steps.append(f"Forget the Sentinel {sentinels}.")
    elif sentinels and options["stop_sentinel_tasks"]:
        steps.append(f"Stop the Sentinel {sentinels} with {options['stop_sentinel_tasks']}, and forget it.")
    return steps


def _steps_taken(tasks: Mapping[str, TaskResult]) -> list[str]:
    """Return the messages of the steps that have succeeded."""
    comparison = replace(
        tasks["compared"], msg="Each new server passed the comparison with its master, apart from any waivers."
    )
    steps = [tasks["finished"], *tasks["attached"].results, comparison]
    steps += [tasks[name] for name in ("drained", "detached", "forgotten")]
    return [step.msg for step in steps if step and step.msg and not step.failed]


def _overall_outcome(failure: str, check_mode: bool, planned: list[str], changed: bool) -> str:
    if failure:
        return "stopped" if changed else "refused"
    if not planned:
        return "unchanged"
    return "planned" if check_mode else "done"


def _summary(plan: Replacement, options: Result, keeps_sentinel: bool, state: str) -> str:
    old, new = options["old"], options["new"]
    if state in ("stopped", "refused"):
        return f"{old} is not replaced{' yet; a second run goes on from here' if state == 'stopped' else ''}."
    if not keeps_sentinel:
        verb = {"planned": "would be replaced", "done": "is replaced"}.get(state)
        return f"{old} {verb} by {new}." if verb else f"No reachable Sentinel lists a server on {old}."
    nodes = "would be left" if state == "planned" else "is left"
    return (
        f"No node {nodes} attached on {old}, but its Sentinel {', '.join(plan.sentinels)} still runs and counts "
        "towards the majority. Stop that Sentinel, and run again, so that the other Sentinels forget it."
    )
