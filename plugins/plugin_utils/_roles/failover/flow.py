# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Computes the conditions and arguments of the tasks of the role failover from the results registered so far.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from ....module_utils._model.no_log import is_masked
from ..._common.results import Result, waive
from ..._records.parser import parse
from ..._records.switchover import Switchover
from ..checks import postcheck, waived_for_a_move
from .conclusion import conclude, message_of, without_masked_failback
from .results import DONE, Failure, TaskResults
from .retry import module_result, must_verify_target, second_request

MOVED = frozenset({"switched", "incomplete"})

FOLLOW_UP_STEPS = ("retry", "wait_for_replicas", "snapshot_after", "postcheck")
"""The optional steps that the role may run after the module failover."""


def flow(registered: Result) -> dict[str, Any]:
    """The variables that drive the role's tasks: which steps to run next, their arguments, and the role's result so far."""
    results = parse(TaskResults, registered)
    now = module_result(results)
    needed = [] if results.check_mode else _required_follow_ups(now, results.has_retried, results.want_postcheck)
    checked = _postcheck_verdict(results)
    if results.hook_failed:
        results = replace(results, error=results.hook_error)
    elif checked["failure"] and not results.error.raw:
        error = {"cause": {"msg": checked["failure"]}, "task": "Run the post-check"}
        results = replace(results, error=parse(Failure, error))
    concluded = conclude(results, bool(results.error.raw))
    result = {**concluded.result, **without_masked_failback(concluded.result), "failure": concluded.failure}
    before = waived_for_a_move(results.before, results.precheck_waivers)
    return {
        "needs": {step: step in needed for step in FOLLOW_UP_STEPS},
        "is_unfinished": bool(set(needed) - {"postcheck"}),
        "confirmed": results.confirmed,
        "plan_refused": "" if results.plan.outcome in DONE else message_of(results.plan, results),
        "second_request": second_request(results),
        "place_in_doubt": must_verify_target(results),
        "put_back": _needs_restore(now, bool(results.wait.raw.get("settled"))),
        "baseline": results.before.snapshot.raw if now.outcome in MOVED else {},
        "excused": [replica.address for replica in now.replicas if replica.excused],
        "new_master": now.new_master,
        "result": result,
        "seen_before": before,
        "hook_failure": concluded.failure["msg"] if results.hook_failed else _failure_hook_message(results.hook_error),
        "window": {
            "result": result,
            "before": before,
            "after": waive((results.postcheck or results.look_after).raw, results.postcheck_waivers),
            "checks": checked["lines"],
            "failure": concluded.failure.get("msg", ""),
        },
    }


def _failure_hook_message(hook_error: Failure) -> str:
    return f"Besides, failover_failure_tasks have failed: {hook_error.cause.reason}" if hook_error.raw else ""


def _postcheck_verdict(results: TaskResults) -> dict[str, Any]:
    if not results.postcheck:
        return {"lines": [], "failure": ""}
    options = {"master_name": results.master_name, "waivers": results.postcheck_waivers}
    return postcheck(results.postcheck.raw, options, results.wait.raw, results.marker, is_brief=True)


def _required_follow_ups(now: Switchover, ran_again: bool, wants_postcheck: bool) -> list[str]:
    """The steps of ``FOLLOW_UP_STEPS`` that must run after this result of the module.

    Args:
        now: The result of the module.
        ran_again: Whether the module has run twice. It never runs a third time.
        wants_postcheck: Whether the checks after the move are wanted.
    """
    if now.has_unknown_outcome and not ran_again:
        return ["retry"]
    if wants_postcheck and (now.outcome in DONE or now.awaits_replicas):
        # If the module returned "switched", it has just seen every replica follow. Then there is nothing to wait for.
        seen_followed = now.outcome == "switched" and not ran_again
        return ["postcheck"] if seen_followed else ["wait_for_replicas", "postcheck"]
    return ["snapshot_after"] if now.outcome in ("", "incomplete", "unknown") else []


def _needs_restore(result: Switchover, settled: bool) -> bool:
    """Whether to rerun the module to restore the settings of replicas that caught up only after it had timed out.

    The module needs the address of the new master for that, so Ansible must not have masked it.
    """
    named = not is_masked(result.new_master)
    return bool(result.outcome == "incomplete" and settled and named)
