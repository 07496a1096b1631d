# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Retries the module failover after a run with an unknown outcome: builds the retry's options, and merges both results.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from typing import Any

from ....module_utils._model.error_table import ERRORS
from ....module_utils._model.no_log import is_masked
from ....module_utils._model.notes import ROLE_NOT_SAVED, UNWRITABLE_REMEDY, warnings_of
from ..._common.results import NOT_KNOWN_WHY, Result
from ..._common.text import address_parts
from ..._records.health import Health
from ..._records.parser import parse
from ..._records.switchover import Switchover
from .results import DONE, EMPTY_RESULT, TaskResults

WRONG_MASTER_OVERRIDES: dict[str, Any] = {
    "outcome": "incomplete",
    "error": "master_elsewhere",
    "remedy": ERRORS["master_elsewhere"].remedy,
}
"""The result keys to override if the new master violates ``target`` or ``avoid``."""

ACTIONS_WITHOUT_MOVE = frozenset({"nothing", "repair"})
"""The actions of a plan in which the master stays where it is."""


def second_request(results: TaskResults) -> dict[str, Any]:
    """The options for the second run of the module, which finishes what the first one began and never moves the master again."""
    if moved_to := _new_master_before_retry(results):
        # If the module is asked for the current master, it moves nothing and restores what is left.
        return {"target": moved_to, "expected_master": moved_to, "avoid": []}
    return {
        **results.request.raw,
        "expected_master": _master_address_before_move(results) or _master_reported_by_sentinels(results.look_now),
    }


def must_verify_target(results: TaskResults) -> bool:
    """Whether the interrupted run has moved the master, so that ``target`` and ``avoid`` must be verified separately from the retry."""
    return bool((results.request.target or results.request.avoid) and _new_master_before_retry(results))


def _master_address_before_move(results: TaskResults) -> str:
    return _master_reported_by_sentinels(results.before) or results.request.expected_master


def _new_master_before_retry(results: TaskResults) -> str:
    """The address of the master if it was moved before the second run; otherwise empty."""
    before, now = _master_address_before_move(results), _master_reported_by_sentinels(results.look_now)
    return now if before and now != before else ""


def _master_reported_by_sentinels(health: Health) -> str:
    """The ``host:port`` of the master that the Sentinels report, or ``RUN_ID:port`` if ``no_log`` has masked the address."""
    reported = health.snapshot.master
    if not is_masked(reported):
        return reported
    masters = [node for node in health.snapshot.nodes if node.role == "master" and node.address == reported]
    ids = [node.run_id for node in masters if node.run_id and not is_masked(node.run_id)]
    return f"{ids[0]}:{reported.rpartition(':')[2]}" if len(ids) == 1 else ""


def module_result(results: TaskResults) -> Switchover:
    """The result of the module. If it has run twice, this is the second result, with a note about the first run."""
    if not results.first.has_unknown_outcome or not results.has_retried:
        return parse(Switchover, _without_success_message(results.first or results.move))
    result = _merge_retry_result(results)
    if results.place and (result.outcome in DONE or result.awaits_replicas):
        result = result.updated(**_result_keys_if_target_unverified(results, result))
    if results.first.lossless is False:
        # The second run sees only what is left. It cannot take back what the first one has seen.
        return result.updated(lossless=False, lossless_reason=results.first.lossless_reason)
    return result


def _without_success_message(result: Switchover) -> dict[str, Any]:
    """The module's result, without ``msg`` if it succeeded. The role's ``msg`` is only for errors, and a later task may still fail."""
    has_succeeded = result.outcome in DONE and not result.error
    return {key: value for key, value in result.raw.items() if key != "msg" or not has_succeeded}


def _merge_retry_result(results: TaskResults) -> Switchover:
    if not results.move.outcome:
        return results.first.updated(**results.move.raw)
    first = (results.first.msg or NOT_KNOWN_WHY).strip().partition("\n")[0]
    note = f"the first run ended without a known outcome ({first}); this is the result of the second run"
    notes = [*results.move.notes, note]
    retry = parse(Switchover, {**EMPTY_RESULT, **_without_success_message(results.move), "notes": notes})
    if retry.outcome == "refused" and retry.plan.action != "move":
        # A plan for a move shows that the first run had left nothing half done. Without it, nobody knows what the first run has done.
        return retry.updated(
            changed=True,
            outcome="unknown",
            msg=f"the run was interrupted ({first}), and a second run, which was to finish the move, was refused: {retry.msg}",
            lossless_reason="it is not known what the first run has done",
        )
    old, new = _master_reported_by_sentinels(results.before), retry.new_master
    if is_masked(new):
        # If the master was moved already, the second run was given the current master as its target.
        new = str(retry.request.get("target") or "")
    if retry.outcome == "unchanged" and old and new and old != new:
        moved = retry.updated(
            changed=True,
            outcome="switched",
            old_master=address_parts(results.before.snapshot.master),
            interrupted=True,
            lossless=False,
            lossless_reason="the run that moved the master ended without a result, and left no proof; the post-check compares with the earlier snapshot",
        )
        return moved.updated(**_result_keys_if_config_rewrite_failed(moved.raw))
    return retry


def _result_keys_if_config_rewrite_failed(retry: Result) -> dict[str, Any]:
    """The result keys that mark the move ``incomplete`` if the retry warns that CONFIG REWRITE fails on a node; otherwise empty."""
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


def _result_keys_if_target_unverified(results: TaskResults, result: Switchover) -> dict[str, Any]:
    """The result keys that mark the retry ``incomplete`` unless the master was verified to satisfy ``target`` and ``avoid``."""
    if results.place.plan.action in ACTIONS_WITHOUT_MOVE:
        return {}
    hosts = ", ".join(results.request.avoid)
    asked = " and ".join(filter(None, (results.request.target, hosts and f"to leave {hosts}")))
    message = [f"the run was interrupted; the master is {result.new_master}, but the request was {asked}"]
    if results.place.outcome not in DONE:
        message.append(f"a check of that request has failed: {results.place.msg or NOT_KNOWN_WHY}")
    if result.awaits_replicas:
        message.append(result.msg)
    return {**WRONG_MASTER_OVERRIDES, "msg": "; ".join(message)}
