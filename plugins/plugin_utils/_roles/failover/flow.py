# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the tasks of the role failover need to know: what the result of the module calls for, and with which values.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from ....module_utils._model.no_log import is_masked
from ..._common.results import NOT_KNOWN_WHY, Result, unless_skipped, waive
from ..._common.text import address, listed
from ..checks import postcheck, waivers_for_a_move
from .conclusion import conclude, message_of, without_masked_way_back
from .results import DONE, is_interrupted, is_late, read_results
from .retry import is_location_in_doubt, module_result, second_request

MOVED = frozenset({"switched", "incomplete"})

AFTER_THE_MOVE = ("retry", "wait_for_replicas", "snapshot_after", "postcheck")
"""What may follow the move."""


def flow(seen: Result) -> dict[str, Any]:
    """Everything that the tasks of the role need to know, derived from what they have seen so far."""
    results = read_results(seen)
    now = module_result(results)
    needed = [] if seen.get("check_mode") else _needed(now, bool(results.retry), bool(seen.get("want_postcheck")))
    checked = _postcheck(seen)
    error, hook_error = seen.get("error") or {}, seen.get("hook_error") or {}
    if checked["failure"] and not error:
        error = {"cause": {"msg": checked["failure"]}, "task": "Run the post-check"}
    is_after = hook_error.get("hook") == "after_tasks"
    error = hook_error if is_after else error
    results = replace(results, cause=error.get("cause") or {}, task=str(error.get("task") or ""), hook_failed=is_after)
    concluded = conclude(results, bool(error))
    result = {**concluded.result, **without_masked_way_back(concluded.result), "failure": concluded.failure}
    before = waive(results.before, waivers_for_a_move(results.before, listed(seen.get("precheck_waivers"))))
    health_now = unless_skipped(seen.get("look_now"))
    return {
        "needs": {step: step in needed for step in AFTER_THE_MOVE},
        "is_unfinished": bool(set(needed) - {"postcheck"}),
        "confirmed": results.confirmed,
        "plan_refused": "" if results.plan.get("outcome") in DONE else message_of(results.plan, results),
        "second_request": second_request(results.request, results.before, health_now),
        "place_in_doubt": is_location_in_doubt(results.request, results.before, health_now),
        "put_back": _needs_restore(now, bool((seen.get("wait") or {}).get("settled"))),
        "baseline": (results.before.get("snapshot") or {}) if now.get("outcome") in MOVED else {},
        "excused": _excused(now),
        "new_master": address(now.get("new_master")),
        "result": result,
        "seen_before": before,
        "hook_failure": concluded.failure["msg"] if is_after else _second_failure(hook_error),
        "window": {
            "result": result,
            "before": before,
            "after": waive(results.after, seen.get("postcheck_waivers")),
            "checks": checked["lines"],
            "failure": concluded.failure.get("msg", ""),
        },
    }


def _second_failure(hook_error: Result) -> str:
    message = (hook_error.get("cause") or {}).get("msg") or NOT_KNOWN_WHY
    return f"Besides, failover_failure_tasks have failed: {message}" if hook_error else ""


def _postcheck(seen: Result) -> dict[str, Any]:
    health = unless_skipped(seen.get("postcheck"))
    if not health:
        return {"lines": [], "failure": ""}
    options = {"master_name": seen.get("master_name"), "waivers": listed(seen.get("postcheck_waivers"))}
    return postcheck(health, options, seen.get("wait") or {}, seen.get("marker") or {}, is_brief=True)


def _needed(now: Result, ran_again: bool, wants_postcheck: bool) -> list[str]:
    """What the result of the module calls for, of ``AFTER_THE_MOVE``.

    Args:
        now: The result of the module.
        ran_again: Whether the module has run twice. It never runs a third time.
        wants_postcheck: Whether the checks after the move are wanted.
    """
    if is_interrupted(now) and not ran_again:
        return ["retry"]
    if wants_postcheck and (now.get("outcome") in DONE or is_late(now)):
        # If the module returned "switched", it has just seen every replica follow. Then there is nothing to wait for.
        seen_followed = now["outcome"] == "switched" and not ran_again
        return ["postcheck"] if seen_followed else ["wait_for_replicas", "postcheck"]
    return ["snapshot_after"] if now.get("outcome", "unknown") in ("incomplete", "unknown") else []


def _needs_restore(result: Result, settled: bool) -> bool:
    """Whether to run the module again, because replicas that came late may have settings that it could not restore before.

    The module needs the address of the new master for that, so Ansible must not have masked it.
    """
    named = not is_masked(address(result.get("new_master")))
    return bool(result.get("outcome") == "incomplete" and settled and named)


def _excused(result: Result) -> list[str]:
    """The replicas that were down before the move and were not waited for, as ``host:port``."""
    return [address(row) for row in result.get("replicas") or () if row.get("excused")]
