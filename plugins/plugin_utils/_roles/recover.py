# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Selects the masters that the role recover works on, and builds its messages and its result.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any

from ...module_utils._model.refusals import REFUSED_CLIENTS
from .._common.results import Result
from .._common.text import address
from .._records.move import failure_texts, read_move
from .commands import advice_of, workflow_advice
from .window import failure_of, labelled

_ANSIBLE_RESULT_KEYS = ("item", "ansible_loop_var", "invocation", "diff")


def flow(seen: Result) -> dict[str, Any]:
    """Compute the variables of the role recover: the masters to recover, their plans, and the data for the report.

    Args:
        seen: The role's ``options``; the ``status`` of all masters, unless one is named; the results of the loops
            ``plans`` and ``runs``; the ``failure`` of a task; ``check_mode``; ``is_job``, which is true in AWX;
            ``may_wait``, which is true in a real run that needs no approval.
    """
    options, status = seen["options"], seen.get("status") or {}
    masters = status.get("masters") or {}
    unhealthy = _unhealthy_masters(masters)
    # With several healthy masters, a named node could belong to any. So it is examined, but not held or recovered.
    only_examines = bool(options["nodes"]) and len(masters) > 1 and not unhealthy
    plans = _loop_results_by_master(seen.get("plans"))
    rows = list({**plans, **_loop_results_by_master(seen.get("runs"))}.values())
    planned = _planned(plans.values())
    refusal = _missing_master_name_error(options, masters, rows if only_examines else [])
    is_dry_run = seen.get("check_mode") or only_examines
    waiting = [name for name, row in plans.items() if seen.get("may_wait") and _may_end_by_waiting(options, row)]
    return {
        "refusal": refusal,
        "names": _masters_to_plan(options, list(masters), unhealthy),
        "only_examines": only_examines,
        "lines": [] if status.get("error") else _all_plan_lines(plans.values(), waiting),
        "planned": planned,
        "to_run": [*(row["name"] for row in planned), *waiting],
        "approved": _approvals(planned),
        "holds": _holds_after_plan_message(rows),
        "result": {row["name"]: _with_true_status(row, plans.get(row["name"], {})) for row in rows},
        "window": {
            **_window_summary(seen, rows, refusal),
            "notes": _skipped_masters_notes(options, masters, unhealthy),
            "changed": not is_dry_run and _has_changes([*plans.values(), *rows]),
        },
    }


def _with_true_status(row: Result, plan: Result) -> dict[str, Any]:
    """A plan may hold nodes too, and its task is told not to fail."""
    return {**row, "failed": bool(row.get("error") or row.get("failed")), "changed": _has_changes([row, plan])}


def _unhealthy_masters(masters: Result) -> list[str]:
    """Return the names of the masters whose status is not ``ok``.

    Warnings count too, because replicas that an interrupted recovery has detached cause only a warning. Clients
    that write to a replica do not count, because they are no fault of the servers.
    """
    return [
        name
        for name, master in masters.items()
        if any(finding["name"] != REFUSED_CLIENTS for finding in master["findings"])
    ]


def _planned(rows: Iterable[Result]) -> list[Result]:
    return [row for row in rows if row.get("outcome") == "planned"]


def _may_end_by_waiting(options: Result, plan: Result) -> bool:
    """Return whether a plan refused to replace an unreachable master, for which the real run would wait first.

    Unless the best of the other nodes is ``proved``, the real run would refuse at once too.
    """
    is_refused = plan.get("error") in ("loss_not_accepted", "master_heard") and plan.get("certainty") == "proved"
    return is_refused and not (options["target"] or options["accept_loss"])


def _has_changes(rows: Iterable[Result]) -> bool:
    return any(row.get("changed") for row in rows)


def _all_plan_lines(plans: Iterable[Result], waiting: Sequence[str]) -> list[str]:
    return [line for row in plans for line in _plan_lines(row, row["name"] in waiting)] or [
        "No master was found that needs a recovery."
    ]


def _approvals(planned: Sequence[Result]) -> dict[str, list[str]]:
    """Return the module's option ``_approved`` for each master, which binds the real run to the plan that was shown."""
    return {row["name"]: [address(row["new_master"]), *row["discarded"], *write_limits(row)] for row in planned}


def _holds_after_plan_message(rows: Sequence[Result]) -> str:
    released = (
        "While planning, this run let a blocked node replicate or accept writes again." if _has_changes(rows) else ""
    )
    return _held_nodes_message(rows) or released


def _window_summary(seen: Result, rows: Sequence[Result], refusal: str) -> dict[str, Any]:
    """Summarize a recovery for the action ``close_window``, which writes the final summary, report and history.

    ``seen`` has the role's options and task results, and ``rows`` the module's result for each master. ``refusal`` says
    why the role did not start, or is empty.
    """
    # The plan of the workflow is followed by its approval, not by another launch.
    is_job = bool(seen.get("is_job")) and not seen["options"].get("plan_only")
    return {
        "results": [{**row, **_remedy_of(row, is_job), "notes": _notes_with_unreachable_nodes(row)} for row in rows],
        "failure": refusal or _failure_message(seen, rows),
        "planned_loss": " ".join(_write_loss_warning(row) for row in _planned(rows) if row.get("lossless_reason")),
        "postscript": _held_nodes_message(rows),
        "steps": [f"{row['name']}: {line}" for row in rows for line in row.get("progress") or ()],
        "is_one_way": True,
    }


def write_limits(plan: Result) -> list[str]:
    """Return ``ADDRESS=COUNT`` with the write count of each idle node that a recovery plan would overwrite.

    The approval covers only these writes. If a client writes to such a node while the plan awaits approval, the count
    rises, and the recovery is refused instead of discarding the new data.
    """
    counts = _write_counts(plan)
    return [f"{node}={count}" for node, count in counts.items() if node not in plan.get("growing", ())]


def nodes_over_write_limit(plan: Result, limits: Sequence[str]) -> list[str]:
    """Return the nodes to be overwritten that have accepted more writes than the approved ``ADDRESS=COUNT`` limits."""
    counts = _write_counts(plan)
    return [
        node for node, _sign, count in (limit.partition("=") for limit in limits) if counts.get(node, 0) > int(count)
    ]


def _write_counts(plan: Result) -> dict[str, int]:
    return {row["address"]: row["write_count"] for row in plan.get("nodes", ()) if row["address"] in plan["discarded"]}


def _remedy_of(row: Result, is_job: bool) -> dict[str, Any]:
    """Return ``{"remedy": advice for the operator}`` for ``row``, the result of one master's recovery.

    Even a successful recovery has advice if some nodes are kept from replicating to preserve their data. In an AWX job
    (``is_job``), that advice also names the workflow to launch.
    """
    in_awx = workflow_advice(row.get("recovery_answers") or ()) if is_job and not row.get("error") else ""
    return {"remedy": f"{advice_of(row)} {in_awx}".strip() or None}


def _masters_to_plan(options: Result, masters: list[str], unhealthy: list[str]) -> list[str]:
    """Return the names of the masters to plan a recovery for: ``master_name`` if set, otherwise the unhealthy ones.

    If all look healthy but ``target`` or ``nodes`` is set, all are returned: Sentinel cannot see a split brain with an
    unlisted node.
    """
    if options["master_name"]:
        return [options["master_name"]]
    return unhealthy or (masters if options["target"] or options["nodes"] else [])


def _missing_master_name_error(options: Result, masters: Result, examined: Sequence[Result]) -> str:
    """Return the error message if ``target`` or ``nodes`` is ambiguous without ``master_name``; otherwise empty."""
    if options["target"] and len(masters) > 1:
        return "The option target needs master_name, because the Sentinels monitor several masters."
    if names := ", ".join(row["name"] for row in examined if row.get("outcome") != "unchanged"):
        return (
            f"Set master_name: every master looks healthy, but the nodes you named suggest a problem with {names}. "
            "Nothing was changed, and no node was protected from a resync."
        )
    return ""


def _skipped_masters_notes(options: Result, masters: Result, unhealthy: list[str]) -> list[str]:
    if not (options["nodes"] and 0 < len(unhealthy) < len(masters)):
        return []
    return [f"the named nodes were examined only for {', '.join(unhealthy)}. For another master, set master_name"]


def _plan_lines(row: Result, is_waiting: bool) -> list[str]:
    """Return the terminal lines for one master's plan.

    If the master needs no recovery, its notes are shown here, because the final summary does not repeat them.
    """
    if is_waiting:
        return [f"{row['name']} cannot be recovered yet, so the run first gives its master time to return."]
    notes = row.get("notes") or () if row.get("outcome") == "unchanged" else ()
    summary = (
        f"{row['name']} is not recovered. The end of the run says why." if row.get("error") else read_move(row).problem
    )
    return [summary, *(labelled("note", note) for note in notes)]


def _write_loss_warning(row: Result) -> str:
    return (
        f"The plan for {row['name']} may lose writes: "
        f"with {address(row['new_master'])} as the master, {row['lossless_reason']}."
    )


def _held_nodes_message(rows: Sequence[Result]) -> str:
    held = ", ".join(node for row in rows for node in row.get("held") or ())
    return f"These nodes keep their data and do not replicate, until recover releases them: {held}." if held else ""


def _advice_after_refusal(row: Result, is_in_workflow: bool) -> str:
    """Say what to launch in AWX after a master's recovery was refused.

    This ends the job's output, away from the remedy and its conditions. So answers that give up data get a warning.
    """
    recoveries = row.get("recovery_answers") or ()
    advice = workflow_advice(recoveries, is_in_workflow)
    if not any(answers.get("target") or answers.get("accept_loss") == "true" for answers in recoveries):
        return advice
    return f'First read "What to do" above, because the following answers can lose writes. {advice}'


def _failure_message(seen: Result, rows: Sequence[Result]) -> str:
    """Join the errors of all masters, and of any other failed task; empty on success."""
    failures = failure_texts(read_move(row) for row in rows if row.get("error") or "outcome" not in row)
    is_in_workflow = bool(seen["options"].get("plan_only"))
    if is_in_workflow or seen.get("is_job"):
        failures += [_advice_after_refusal(row, is_in_workflow) for row in rows if row.get("error")]
    cause = seen.get("failure") or {}
    if not (failures and "results" in cause):
        failures.append(failure_of(cause))
    if seen["options"]["nodes"] and (seen.get("status") or {}).get("error") == "sentinel_unreachable":
        failures.insert(
            0, "To compare the nodes and protect their data while no Sentinel is reachable, set master_name."
        )
    return " ".join(filter(None, failures))


def _loop_results_by_master(loop: Result | None) -> dict[str, dict[str, Any]]:
    results = (result for result in (loop or {}).get("results") or () if not result.get("skipped"))
    return {
        result["item"]: {
            "name": result["item"],
            **{key: value for key, value in result.items() if key not in _ANSIBLE_RESULT_KEYS},
        }
        for result in results
    }


def _notes_with_unreachable_nodes(row: Result) -> list[str]:
    silent = row.get("silent") or ()
    return [*(row.get("notes") or ()), *(f"{node['address']} does not answer. {node['advice']}" for node in silent)]
