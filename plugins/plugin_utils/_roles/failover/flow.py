# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the role failover does after the move, and what it reports at its end.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from ....module_utils._model.no_log import is_masked
from ....module_utils._model.notes import warning, warnings_of
from ..._common.results import Result, is_deferred, waive
from ..._records.health import WARNING, Check
from ..._records.parser import parse
from ..._records.switchover import Switchover
from ..checks import postcheck, precheck, waived_for_a_move, waivers_for_a_move
from .conclusion import conclude, without_masked_failback
from .results import DONE, RETRIED, Failure, TaskResults


def after_move(move: Result, wants_postcheck: bool, check_mode: bool) -> dict[str, Any]:
    """Decide from the failover module's result which tasks run next, such as the wait and the post-check."""
    now = parse(Switchover, move)
    checks = bool(wants_postcheck and not check_mode and (now.outcome in DONE or now.awaits_replicas))
    # If the module has returned "switched" at once, it has just seen every replica follow.
    waits = checks and (now.outcome != "switched" or RETRIED in move)
    looks = not (checks or check_mode) and now.outcome in ("", "incomplete", "unknown")
    return {
        "wait_for_replicas": waits,
        # The module restores the settings of replicas that have come late. It needs an address that Ansible has not
        # masked.
        "restores": now.outcome == "incomplete" and not is_masked(now.new_master),
        "postcheck": checks,
        "snapshot_after": looks,
        "is_unfinished": waits or looks,
        "has_moved": now.outcome in ("switched", "incomplete"),
        "excused": [replica.address for replica in now.replicas if replica.excused],
        "new_master": now.new_master,
    }


def flow(registered: Result) -> dict[str, Any]:
    """Build the role's final result from its registered task results.

    Return ``window``, the input of the action ``close_window``, and ``hook_failure``, the message of a failed hook.
    """
    results = parse(TaskResults, registered)
    checked = _postcheck_verdict(results)
    if results.hook_failed:
        results = replace(results, error=results.hook_error)
    elif is_deferred(results.error.cause.raw):
        results = replace(results, error=_rebuild_deferred_error(results))
    elif checked["failure"] and not results.error.raw:
        error = {"cause": {"msg": checked["failure"]}, "task": "Run the post-check"}
        results = replace(results, error=parse(Failure, error))
    concluded = conclude(results, bool(results.error.raw))
    result = {**concluded.result, **without_masked_failback(concluded.result), "failure": concluded.failure}
    result.pop(RETRIED, None)
    if result["outcome"] == "unchanged" and results.has_precheck:
        result["notes"] = [*result["notes"], *_left_to_the_module(results)]
    return {
        "hook_failure": concluded.failure["msg"] if results.hook_failed else _failure_hook_message(results.hook_error),
        "window": {
            "result": result,
            "before": waived_for_a_move(results.before, results.precheck_waivers),
            "after": waive((results.postcheck or results.look_after).raw, results.postcheck_waivers),
            "checks": checked["lines"],
            "shown_notes": [*(check.detail for check in _precheck_warnings(results)), *_module_warnings(results)],
            "failure": concluded.failure.get("msg", ""),
        },
    }


def _left_to_the_module(results: TaskResults) -> list[str]:
    """Return a warning for each failure of the pre-check that did not count, because the master has stayed."""
    failed = results.before.unwaived(waivers_for_a_move(results.before, results.precheck_waivers))
    return [str(warning(f"a switchover would be refused: {check.detail} (check {check.name})")) for check in failed]


def _module_warnings(results: TaskResults) -> list[str]:
    """Return the notes of the switchover that Ansible has shown as warnings."""
    return [str(warning(text)) for text in warnings_of(results.move.raw)]


def _rebuild_deferred_error(results: TaskResults) -> Failure:
    """Rebuild the full error of a failed dry run or pre-check, including the advice on how to fix it.

    The task that failed omitted both, so that only the last task prints them.
    """
    cause = results.plan.raw or results.before.raw
    if not results.plan and "checks" in cause:
        options = {"master_name": results.master_name, "waivers": results.precheck_waivers}
        cause = {"msg": precheck(cause, options, before_a_move=True, is_verbose=results.is_verbose)["failure"]}
    return parse(Failure, {"cause": cause, "task": results.error.task})


def _failure_hook_message(hook_error: Failure) -> str:
    return f"Besides, failover_failure_tasks have failed: {hook_error.cause.reason}" if hook_error.raw else ""


def _postcheck_verdict(results: TaskResults) -> dict[str, Any]:
    if not results.postcheck:
        return {"lines": [], "failure": ""}
    options = {"master_name": results.master_name, "waivers": results.postcheck_waivers}
    health = results.postcheck.raw
    if "checks" in health and not results.is_verbose:
        warned = {check.name for check in _precheck_warnings(results)}
        news = [
            check for check in health["checks"] if not (check["status"] == WARNING and check.get("caused_by") in warned)
        ]
        health = {**health, "checks": news}
    return postcheck(health, options, results.wait.raw, results.marker, results.is_verbose)


def _precheck_warnings(results: TaskResults) -> tuple[Check, ...]:
    """Return the warnings that the pre-check has printed. The summary does not repeat them."""
    return results.before.of_status(WARNING) if results.has_precheck else ()
