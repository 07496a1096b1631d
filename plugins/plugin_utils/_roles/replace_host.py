# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""What the replacement of a host comes to: its plan in words, the steps that were taken, and its verdict.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from .._common.results import Result
from .window import failure_of


def outcome(results: Mapping[str, Result], options: Result, check_mode: bool) -> dict[str, Any]:
    """Sum up the results of the role's tasks so far.

    Args:
        results: ``plan``, ``finished``, ``attached``, ``compared``, ``drained``, ``detached``, ``forgotten`` and ``failure``. One that has not run is empty.
        options: The options of the role.
        check_mode: Whether the role only plans.
    """
    plan, drains = results["plan"], (results["finished"], results["drained"])
    planned = _planned_steps(plan, options)
    taken = [*(results["attached"].get("results") or ()), *drains, results["detached"], results["forgotten"]]
    changed = any(it.get("changed") for it in taken)
    failure = failure_of(results["failure"])
    keeps_sentinel = bool(plan.get("sentinel_runs")) and not options["stop_sentinel_tasks"]
    notes = [*plan.get("notes", ()), *(note for it in (results["compared"], *taken) for note in it.get("notes") or ())]
    artifact = {
        "changed": changed,
        "replaced": not (failure or keeps_sentinel or (check_mode and planned)),
        "nodes": list(plan.get("nodes", ())),
        "sentinels_left": list(plan["sentinels"]) if keeps_sentinel else [],
        "error": next((it["error"] for it in (plan, results["compared"], *taken) if it.get("error")), None),
    }
    nodes = plan.get("nodes", ())
    return {
        "planned": [{"name": it["master_name"], "old_master": it["old"]} for it in nodes if it["is_master"]],
        "has_work": bool(planned),
        "plan": [*planned, *plan.get("notes", ())] or [str(plan.get("msg", ""))],
        "window": {
            "summary": _summary(plan, options, keeps_sentinel, _state(failure, check_mode, planned, changed)),
            "steps": list(dict.fromkeys([*(planned if check_mode else _steps_taken(results)), *notes])),
            "changed": changed,
            "is_unfinished": keeps_sentinel,
            "has_plan": bool(planned),
            "results": list(drains),
            "failure": failure,
            # The masters cannot go back to nodes that are detached.
            "is_one_way": bool(results["detached"].get("changed")),
            "artifact": artifact,
        },
    }


def _planned_steps(plan: Result, options: Result) -> list[str]:
    nodes, sentinels = plan.get("nodes", ()), ", ".join(plan.get("sentinels", ()))
    steps = [f"{name}: finish the move of an interrupted run." for name in plan.get("unfinished", ())]
    steps += [f"{it['master_name']}: attach {it['new']}, and compare it with the master." for it in nodes]
    if masters := ", ".join(it["master_name"] for it in nodes if it["is_master"]):
        stay = (
            f", but not to {', '.join(plan['avoid'])}: older nodes could not copy from there" if plan["avoid"] else ""
        )
        steps.append(f"Move {masters} off {options['old']}{stay}.")
    if nodes:
        steps.append(f"Detach {', '.join(it['old'] for it in nodes)}, and update the Sentinels' lists.")
    if sentinels and not plan["sentinel_runs"]:
        steps.append(f"Forget the Sentinel {sentinels}.")
    elif sentinels and options["stop_sentinel_tasks"]:
        steps.append(f"Stop the Sentinel {sentinels} with {options['stop_sentinel_tasks']}, and forget it.")
    return steps


def _steps_taken(results: Mapping[str, Result]) -> list[str]:
    """The messages of the steps that have succeeded."""
    compared = results["compared"]
    comparison = {**compared, "msg": "Each new server passed the comparison with its master."} if compared else {}
    steps = [results["finished"], *(results["attached"].get("results") or ()), comparison]
    steps += [results[name] for name in ("drained", "detached", "forgotten")]
    return [str(it["msg"]) for it in steps if it.get("msg") and not it.get("failed") and not it.get("skipped")]


def _state(failure: str, check_mode: bool, planned: list[str], changed: bool) -> str:
    if failure:
        return "stopped" if changed else "refused"
    if not planned:
        return "unchanged"
    return "planned" if check_mode else "done"


def _summary(plan: Result, options: Result, keeps_sentinel: bool, state: str) -> str:
    old, new = options["old"], options["new"]
    if state in ("stopped", "refused"):
        return f"{old} is not replaced{' yet; a second run goes on from here' if state == 'stopped' else ''}."
    if not keeps_sentinel:
        verb = {"planned": "would be replaced", "done": "is replaced"}.get(state)
        return f"{old} {verb} by {new}." if verb else f"No Sentinel lists a server on {old}."
    nodes = "would be left" if state == "planned" else "is left"
    return (
        f"No node {nodes} on {old}, but its Sentinel {', '.join(plan['sentinels'])} still runs and counts."
        " Stop it, and run again, so that the others forget it."
    )
