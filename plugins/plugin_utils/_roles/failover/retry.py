# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The second run of the module, after a first one whose end is not known: what it is asked for, and what its result means.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ....module_utils._model.error_table import ERRORS
from ....module_utils._model.no_log import is_masked
from ....module_utils._model.notes import ROLE_NOT_SAVED, UNWRITABLE_REMEDY, warnings_of
from ..._common.results import NOT_KNOWN_WHY, Result
from ..._common.text import address, address_parts, listed
from .results import DONE, EMPTY_RESULT, TaskResults, is_interrupted, is_late

ELSEWHERE: dict[str, Any] = {
    "outcome": "incomplete",
    "error": "master_elsewhere",
    "remedy": ERRORS["master_elsewhere"].remedy,
}
"""What changes in a result if the master is not where the caller wants it."""

STAYS = frozenset({"nothing", "repair"})
"""The actions of a plan in which the master stays where it is."""


def second_request(request: Mapping[str, Any], before: Result, now: Result) -> dict[str, Any]:
    """The options for the second run of the module, which finishes what the first one began and never moves the master again.

    Args:
        request: ``target``, ``avoid`` and ``expected_master`` as the caller gave them.
        before: What health_check saw before the move.
        now: What health_check sees now.
    """
    if moved_to := _moved_to(request, before, now):
        # If the module is asked for the current master, it moves nothing and restores what is left.
        return {"target": moved_to, "expected_master": moved_to, "avoid": []}
    return {**request, "expected_master": _master_before(request, before) or _reported_master(now)}


def is_location_in_doubt(request: Mapping[str, Any], before: Result, now: Result) -> bool:
    """Whether the caller has said where the master should be, and the second run is not told. The arguments are those of ``second_request``."""
    return bool((request.get("target") or request.get("avoid")) and _moved_to(request, before, now))


def _master_before(request: Mapping[str, Any], before: Result) -> str:
    return _reported_master(before) or str(request.get("expected_master") or "")


def _moved_to(request: Mapping[str, Any], before: Result, now: Result) -> str:
    """The address of the master if it was moved before the second run; otherwise empty."""
    was, named = _master_before(request, before), _reported_master(now)
    return named if was and named != was else ""


def _reported_master(health: Result) -> str:
    """The address of the master that the Sentinels report. If Ansible has masked it, the run id of the master stands for the host."""
    snapshot = health.get("snapshot") or {}
    named = str(snapshot.get("master") or "")
    if not is_masked(named):
        return named
    masters = [
        node for node in snapshot.get("nodes") or () if node.get("role") == "master" and node["address"] == named
    ]
    ids = [str(node["run_id"]) for node in masters if node.get("run_id") and not is_masked(node["run_id"])]
    return f"{ids[0]}:{named.rpartition(':')[2]}" if len(ids) == 1 else ""


def module_result(results: TaskResults) -> dict[str, Any]:
    """The result of the module. If it has run twice, this is the second result, with a note about the first run."""
    if not is_interrupted(results.move) or not results.retry:
        return _without_sentence(results.move)
    result = _after_second_run(results)
    if results.location_check and (result.get("outcome") in DONE or is_late(result)):
        result.update(_misplaced(results, result))
    if results.move.get("lossless") is False:
        # The second run sees only what is left. It cannot take back what the first one has seen.
        result.update(lossless=False, lossless_reason=results.move["lossless_reason"])
    return result


def _without_sentence(result: Result) -> dict[str, Any]:
    """The role's ``msg`` says what went wrong. What the module says of a run that ended well may be untrue of the role as a whole."""
    is_well = result.get("outcome") in DONE and not result.get("error")
    return {key: value for key, value in result.items() if key != "msg" or not is_well}


def _after_second_run(results: TaskResults) -> dict[str, Any]:
    first = str(results.move.get("msg") or NOT_KNOWN_WHY).strip().partition("\n")[0]
    note = f"the first run ended without a known outcome ({first}); this is the result of the second run"
    retry = (
        {**EMPTY_RESULT, **_without_sentence(results.retry)} if results.retry.get("outcome") else dict(results.retry)
    )
    if not retry.get("outcome"):
        return {**results.move, **retry}
    retry["notes"] = [*retry.get("notes", ()), note]
    if retry["outcome"] == "refused" and (retry.get("plan") or {}).get("action") != "move":
        # A plan for a move shows that the first run had left nothing half done. Without it, nobody knows what the first run has done.
        message = f"the run was interrupted ({first}), and a second run, which was to finish the move, was refused: {retry.get('msg')}"
        return {
            **retry,
            "changed": True,
            "outcome": "unknown",
            "msg": message,
            "lossless_reason": "it is not known what the first run has done",
        }
    old, new = _reported_master(results.before), address(retry.get("new_master"))
    if is_masked(new):
        # If the master was moved already, the second run was given the current master as its target.
        new = str((retry.get("request") or {}).get("target") or "")
    if retry["outcome"] == "unchanged" and old and new and old != new:
        retry.update(
            changed=True,
            outcome="switched",
            old_master=address_parts(str(results.before["snapshot"]["master"])),
            interrupted=True,
            lossless=False,
            lossless_reason="the run that moved the master ended without a result, and left no proof; the post-check compares with the earlier snapshot",
        )
        retry.update(_unsaved(retry))
    return retry


def _unsaved(retry: Result) -> dict[str, Any]:
    """What changes in the result if a node cannot save the role that the first run gave it. The second run has moved nothing, and only warns."""
    unsaved = [text for text in warnings_of(retry) if ROLE_NOT_SAVED in text]
    if not unsaved:
        return {}
    return {
        "outcome": "incomplete",
        "error": "left_to_do",
        "msg": f"{'; '.join(unsaved)}.",
        "remedy": UNWRITABLE_REMEDY,
        "seen": {"unwritable": sorted(text.partition(" ")[0] for text in unsaved)},
    }


def _misplaced(results: TaskResults, result: Result) -> dict[str, Any]:
    """What changes in the result of the second run, unless the module has seen the master where the caller wants it."""
    action = (results.location_check.get("plan") or {}).get("action")
    if action in STAYS:
        return {}
    hosts = ", ".join(listed(results.request.get("avoid")))
    asked = " and ".join(filter(None, (results.request.get("target"), hosts and f"to leave {hosts}")))
    message = [
        f"the run was interrupted; the master is {address(result.get('new_master'))}, but the request was {asked}"
    ]
    if results.location_check.get("outcome") not in DONE:
        message.append(f"a check of that request has failed: {results.location_check.get('msg') or NOT_KNOWN_WHY}")
    if is_late(result):
        message.append(str(result.get("msg")))
    return {**ELSEWHERE, "msg": "; ".join(message)}
