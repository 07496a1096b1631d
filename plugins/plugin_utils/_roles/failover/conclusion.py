# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The result of the role failover, however it has ended.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from ....module_utils._model.error_table import ERRORS
from ....module_utils._model.no_log import is_masked
from ....module_utils._model.notes import warning
from ..._common.results import NOT_KNOWN_WHY, Result
from ..._records.switchover import Switchover
from ..._records.task import TaskResult
from .results import DONE, EMPTY_RESULT, TaskResults

CRASH: dict[str, Any] = {
    "changed": True,
    "outcome": "unknown",
    "phase": "failover",
    "error": "module_failed",
    "remedy": ERRORS["module_failed"].remedy,
}
"""The result of a run in which the module ended without a result."""

FOLLOWING_CHECKS = ("replica_in_sync", "replica_follows")
"""The checks that fail if a replica does not follow: that of the wait, and that of the post-check."""


@dataclass(frozen=True)
class Conclusion:
    """The final result of the role failover, and the details of its failure.

    Attributes:
        result: The outcome of the whole run, in the form of the module's result.
        failure: What has failed: ``stage``, ``task``, ``msg``; empty if nothing did.
    """

    result: dict[str, Any]
    failure: dict[str, str]


def conclude(results: TaskResults, failed: bool) -> Conclusion:
    """Build the final result of the role from the results of its tasks.

    Args:
        results: The results of the role's tasks.
        failed: Whether a task has failed. If none has, the result of the module decides.
    """
    result = results.move
    if not failed and (result.outcome in DONE or results.postcheck_started):
        if result.awaits_replicas:
            result = result.updated(**_late_sync_overrides(results))
        return Conclusion({**EMPTY_RESULT, **result.raw, "failed": False}, {})
    stage = stage_of(results)
    messages = _failure_messages(results, result, failed)
    started = results.plan if stage in ("plan", "confirm", "before") else result
    concluded = {
        **EMPTY_RESULT,
        **started.raw,
        "failed": True,
        "msg": messages[-1],
        **_failure_overrides(stage, results, result),
    }
    task = results.error.task if failed else "Move"
    return Conclusion(concluded, {"stage": stage, "task": task, "msg": "\n".join(dict.fromkeys(messages))})


def stage_of(results: TaskResults) -> str:
    """Return the name of the stage in which the role failed.

    It is ``precheck``, ``plan``, ``confirm``, ``before``, ``failover``, ``postcheck`` or ``after``.
    """
    if results.hook_failed:
        return "after"
    if results.move:
        return "postcheck" if results.postcheck_started else "failover"
    if not results.plan:
        return "precheck"
    if results.plan.outcome not in DONE:
        return "plan"
    return "confirm" if results.confirm and not results.confirmed else "before"


def _failure_messages(results: TaskResults, result: Switchover, failed: bool) -> list[str]:
    # The module's message about what is left comes first, then the message of the check after the move.
    message = [result.msg] if result.msg and (result.awaits_replicas or not failed) else []
    if failed or not message:
        message.append(_message_of(results.error.cause, results))
    return [text.strip() for text in message]


def _message_of(cause: TaskResult, results: TaskResults) -> str:
    text = cause.msg or NOT_KNOWN_WHY
    if results.hook_failed:
        return f"The outcome of the switchover is {results.move.outcome}; failover_after_tasks have failed: {text}"
    return text


def _failure_overrides(stage: str, results: TaskResults, result: Switchover) -> dict[str, Any]:
    """Return the keys, such as ``error`` and ``remedy``, to set in the role's result after a failure in ``stage``.

    If the failover module itself failed and reported an outcome, nothing is overridden.
    """
    return {
        "precheck": _refusal_result(
            "precheck",
            results.error.cause.error or "precheck_failed",
            results.error.cause.remedy or "Fix the failed checks, or waive them by name in precheck_waivers.",
        ),
        "plan": {} if results.plan.outcome else {**CRASH, "changed": False, "outcome": "refused", "phase": "plan"},
        "confirm": _refusal_result("confirm", "not_confirmed", "Run it again and type yes, or run it without confirm."),
        "before": _refusal_result(
            "before",
            _unusable_hook_error(results) or "vetoed",
            "Correct the task file or its path, and run again."
            if _unusable_hook_error(results)
            else "Check the output of failover_before_tasks, and run again.",
        ),
        "failover": {} if result.outcome else CRASH,
        "postcheck": {
            "outcome": "incomplete" if result.outcome == "switched" else result.outcome or "unknown",
            "phase": "postcheck",
            "error": result.error or "postcheck_failed",
            "remedy": "Fix the reported problems, then rerun the post-check. If a replica is only slow, wait for it.",
        },
        "after": {
            "phase": "after",
            "error": "after_tasks_failed",
            "remedy": (
                "Do not repeat the switchover. Check the output of failover_after_tasks, "
                "and complete those tasks by hand."
            ),
        },
    }[stage]


def _unusable_hook_error(results: TaskResults) -> str:
    """Return ``option_invalid`` if a hook's task file is missing or malformed; empty after any other failure."""
    return "option_invalid" if results.error.cause.error == "option_invalid" else ""


def _refusal_result(phase: str, error: str, remedy: str) -> dict[str, Any]:
    return {"changed": False, "outcome": "refused", "phase": phase, "error": error, "remedy": remedy}


def _late_sync_overrides(results: TaskResults) -> dict[str, Any]:
    """Return the result keys that change the outcome from ``incomplete`` to ``switched`` after replicas synced late.

    This applies when the failover module timed out but the post-check then passed.

    If the post-check passed only because of waivers, the result names the replicas that are still missing.
    """
    result = results.move
    failed = [row["name"] for row in results.wait.raw.get("unsettled") or ()]
    failed += [check.name for check in results.postcheck.problems if check.name in FOLLOWING_CHECKS]
    in_doubt = any(name in FOLLOWING_CHECKS for name in failed)
    in_sync = {node.address for node in results.postcheck.snapshot.nodes if node.in_sync}
    replicas, missing = [], []
    for row, replica in zip(result.raw.get("replicas", ()), result.replicas):
        if replica.excused or replica.following:
            replicas.append(row)
        elif in_doubt and replica.address not in in_sync:
            replicas.append(row)
            missing.append(replica.address)
        else:
            replicas.append({**row, "following": True, "detail": "follows after a delay"})
    msg = f"The master is {result.new_master}, and the replicas have followed after a delay."
    note = f"the module ended with steps left: {result.msg}"
    if failed:
        waived = ", ".join(dict.fromkeys(failed))
        unseen = f" Not seen to follow it: {', '.join(missing)}." if missing else ""
        msg = f"The master is {result.new_master}.{unseen} These checks failed, but are waived: {waived}."
        note = warning(f"{note} The post-check passed only because of the waiver of {waived}")
    else:
        note = f"{note} The post-check passed later"
    return {
        "outcome": "switched",
        "msg": msg,
        "error": None,
        "remedy": None,
        "seen": {},
        "replicas": replicas,
        "repaired": [*result.repaired, *results.finish.repaired],
        "notes": [*result.notes, note],
    }


def without_masked_failback(result: Result) -> dict[str, Any]:
    """Return the result keys that drop the failback command if ``no_log`` has masked a part of it; otherwise empty."""
    if not is_masked(result.get("way_back")):
        return {}
    note = "the failback command is not shown, because Ansible masks a part of it that looks like a password"
    return {"way_back": None, "notes": [*result.get("notes", ()), note]}
