# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finishes a run of the module failover whose outcome is not known.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any, Callable

from ....module_utils._model.error_table import ERRORS
from ....module_utils._model.no_log import is_masked
from ....module_utils._model.notes import UNWRITABLE_REMEDY
from ..._common.results import NOT_KNOWN_WHY, Result
from ..._common.text import address_parts
from ..._records.health import Health
from ..._records.parser import Names, parse
from ..._records.switchover import Switchover
from .results import DONE, EMPTY_RESULT, RETRIED

WRONG_MASTER_OVERRIDES: dict[str, Any] = {
    "outcome": "incomplete",
    "error": "master_elsewhere",
    "remedy": ERRORS["master_elsewhere"].remedy,
}
"""The result keys to override if the new master violates ``target`` or ``avoid``."""

ACTIONS_WITHOUT_MOVE = frozenset({"nothing", "repair"})
"""The actions of a plan in which the master stays where it is."""


@dataclass(frozen=True)
class Request:
    """The switchover options that say where the master must be beforehand, and where it may move."""

    target: str
    avoid: Names
    expected_master: str


def finish(
    first: Result, asked: Result, before: Result, look: Callable[[], Result], move: Callable[[Result, bool], Result]
) -> dict[str, Any]:
    """Rerun the failover module to finish an interrupted switchover, and return the merged result of both runs.

    If the first run was killed after the promotion, a plain rerun would move the master a second time. So the rerun is
    pinned to the master that the Sentinels report now.

    Args:
        first: The result of the first run.
        asked: Its options.
        before: What health_check saw before it.
        look: Runs health_check.
        move: Runs the module with some options changed; with ``True``, in check mode.
    """
    interrupted, seen, request = parse(Switchover, first), parse(Health, before), parse(Request, asked)
    old = _master_reported_by_sentinels(seen) or request.expected_master
    now = _master_reported_by_sentinels(parse(Health, look()))
    has_moved = bool(old and now and now != old)
    # If the module is asked for the current master, it moves nothing and restores what is left.
    changes = {"target": now, "expected_master": now, "avoid": []} if has_moved else {"expected_master": old or now}
    result = _merged(interrupted, parse(Switchover, move({**changes, "save_roles": True}, False)), seen)
    if has_moved and (request.target or request.avoid) and (result.outcome in DONE or result.awaits_replicas):
        # Only the module knows all names of a server and of a host.
        place = parse(Switchover, move({"expected_master": "", "prefer": [], "not_after": ""}, True))
        result = result.updated(**_result_keys_if_target_unverified(request, place, result))
    if interrupted.lossless is False:
        # The second run cannot rule out a write loss that the first run has already reported.
        result = result.updated(lossless=False, lossless_reason=interrupted.lossless_reason)
    return {**result.raw, RETRIED: True}


def _master_reported_by_sentinels(health: Health) -> str:
    """Return the master's ``host:port`` according to Sentinel, or ``RUN_ID:port`` if ``no_log`` has masked it."""
    reported = health.snapshot.master
    if not is_masked(reported):
        return reported
    masters = [node for node in health.snapshot.nodes if node.role == "master" and node.address == reported]
    ids = [node.run_id for node in masters if node.run_id and not is_masked(node.run_id)]
    return f"{ids[0]}:{reported.rpartition(':')[2]}" if len(ids) == 1 else ""


def _merged(interrupted: Switchover, second: Switchover, before: Health) -> Switchover:
    if not second.outcome:
        return interrupted.updated(**second.raw)
    first = (interrupted.msg or NOT_KNOWN_WHY).strip().partition("\n")[0]
    note = f"the first run ended without a known outcome ({first}); this is the result of the second run"
    retry = parse(Switchover, {**EMPTY_RESULT, **second.raw, "notes": [*second.notes, note]})
    if retry.outcome == "refused" and retry.plan.action != "move":
        # A plan for a move shows that the first run had left nothing half done. Without it, nobody knows what the first
        # run has done.
        return retry.updated(
            changed=True,
            outcome="unknown",
            msg=(
                f"the first run ended without a known outcome ({first}), and a second run, which was to finish the "
                f"switchover, was refused: {retry.msg}"
            ),
            lossless_reason="it is not known what the first run has done",
        )
    old, new = _master_reported_by_sentinels(before), retry.new_master
    if is_masked(new):
        # If the master was moved already, the second run was given the current master as its target.
        new = str(retry.request.get("target") or "")
    if retry.outcome == "unchanged" and old and new and old != new:
        moved = retry.updated(
            changed=True,
            outcome="switched",
            msg=(
                f"The first run ended without a known outcome, and the master has moved from {before.snapshot.master} "
                f"to {retry.new_master}."
            ),
            old_master=address_parts(before.snapshot.master),
            interrupted=True,
            lossless=False,
            lossless_reason=(
                "the first run ended without a known outcome, and left no proof that the new master has every write"
            ),
        )
        return moved.updated(**_result_keys_if_config_rewrite_failed(moved))
    return retry


def _result_keys_if_config_rewrite_failed(retry: Switchover) -> dict[str, Any]:
    """Return the result keys that mark the move ``incomplete`` if a node could not save its role; otherwise empty."""
    if not retry.seen.unwritable:
        return {}
    return {
        "outcome": "incomplete",
        "error": "left_to_do",
        "msg": (
            f"{retry.msg} CONFIG REWRITE failed or got no reply on {', '.join(retry.seen.unwritable)}. "
            f"{UNWRITABLE_REMEDY}"
        ),
        "remedy": UNWRITABLE_REMEDY,
    }


def _result_keys_if_target_unverified(request: Request, place: Switchover, result: Switchover) -> dict[str, Any]:
    """Return result keys that mark a retried switchover ``incomplete`` if the master may not be where the user asked.

    ``result`` is the retry's result, and ``place`` is a later dry run with the original ``target`` and ``avoid``. If
    that dry run finds nothing to move, the request is satisfied and no keys are returned.
    """
    if place.plan.action in ACTIONS_WITHOUT_MOVE:
        return {}
    hosts = ", ".join(request.avoid)
    asked = " and ".join(
        filter(None, (request.target and f"to move to {request.target}", hosts and f"to leave {hosts}"))
    )
    message = [
        f"the first run ended without a known outcome; the master is {result.new_master}, but the request was {asked}"
    ]
    if place.outcome not in DONE:
        message.append(f"a check of that request has failed: {place.msg or NOT_KNOWN_WHY}")
    if result.awaits_replicas:
        message.append(result.msg)
    return {**WRONG_MASTER_OVERRIDES, "msg": "; ".join(message)}
