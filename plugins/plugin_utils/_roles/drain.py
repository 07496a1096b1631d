# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides whether the role drain continues after its plan, and builds its error message and its artifact.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from .._common.host_match import host_part
from .._common.results import Result
from .._records.move import failure_texts
from .._records.parser import parse
from .._records.switchover import Drain

NOT_CONFIRMED = "not_confirmed"


def flow(
    plan_result: Result,
    move_result: Result | None = None,
    after_result: Result | None = None,
    stop_on_failure: bool = False,
    cause: str = "",
    all_masters: Result | None = None,
    error: str = "",
) -> dict[str, Any]:
    """Evaluate a drain so far: whether to ``stop`` before moving, any ``failure``, and the ``summary`` for AWX.

    ``all_masters`` is a plan made without ``master_names``, if that option limits the drain. ``cause`` and ``error``
    are the message and the error code of a failed task.

    A drain moves all masters off some hosts. The three results are those of the module drain: the dry run, the real
    run, and a second dry run that verifies the outcome.
    """
    plan, moved, after = parse(Drain, plan_result), parse(Drain, move_result), parse(Drain, after_result)
    stay = unselected_masters(plan, parse(Drain, all_masters))
    if cause and not moved and not must_stop(plan, stop_on_failure):
        # Between the plan and the move, only the approval can fail.
        return {
            "stop": False,
            "failure": cause,
            "summary": drain_summary(parse(Drain, {"error": error or NOT_CONFIRMED}), stay),
        }
    return {
        "stop": must_stop(plan, stop_on_failure),
        "failure": drain_failure(plan, moved, after) or cause,
        "summary": drain_summary(moved or plan, stay),
        "postscript": f"These masters were not selected, and may still be on the hosts: {', '.join(stay)}."
        if stay
        else "",
    }


def unselected_masters(plan: Drain, all_masters: Drain) -> list[str]:
    """Return the masters that stay on the hosts because ``master_names`` leaves them out."""
    asked_for = {move.name for move in plan.masters}
    on_the_hosts = (move for move in all_masters.masters if move.outcome != "unchanged")
    return [move.name for move in on_the_hosts if move.name not in asked_for]


def drain_failure(plan: Drain, moved: Drain, after: Drain) -> str:
    """Return the error message of the role drain, or an empty string on success.

    Args:
        plan: The result of the module in check mode, before the move.
        moved: The result of the move; empty if nothing was to be moved.
        after: The result of the module in check mode, after the move; empty if the role did not look again.
    """
    last = moved or plan
    if moved and "masters" not in moved.raw and not moved.error:
        # The module was killed or lost its connection. Ansible's message does not say what to do next, so this one
        # does.
        reason = moved.reason.strip().partition("\n")[0].rstrip(".")
        return (
            f"The drain ended without a result ({reason}). Run it again to finish any half-done switchover, and to "
            "move the other masters."
        )
    if last.has_failed:
        return _failure_message(last)
    left_hosts = {host_part(move.old_master) for move in moved.masters if move.outcome == "switched"}
    left = [
        move.name
        for move in after.masters
        # A refused master counts only on a host that other masters have left. Elsewhere it is in nobody's way.
        if move.outcome == "planned" or (move.outcome == "refused" and host_part(move.old_master) in left_hosts)
    ]
    if left:
        return (
            f"These masters are still, or again, on the hosts to drain: {', '.join(left)}. "
            "Check with topology_info and run again."
        )
    if after and after.has_failed and after.error != "masters_left":
        return f"The post-check failed: {after.msg or 'no result'}"
    return ""


def _failure_message(result: Drain) -> str:
    """Return the error of a failed drain, without the remedies that the role has printed below each master."""
    failed = [move for move in result.masters if move.needs_attention and move.outcome != "not_begun"]
    if not failed:
        message = result.msg.strip() or "The module ended without a result."
        return message if result.remedy in message else f"{message} {result.remedy}"
    is_whole = all(move.is_plain_refusal for move in failed)
    remedy = "" if is_whole else result.remedy
    return " ".join([result.headline, *failure_texts(failed), remedy]).strip()


def must_stop(plan: Drain, stop_on_failure: bool) -> bool:
    """Return whether to stop after the drain's dry run (``plan``), before any master is moved off the hosts.

    A failed dry run stops the role. If the only problem is that some masters cannot be moved, ``stop_on_failure``
    decides.
    """
    return plan.has_failed and (stop_on_failure or plan.error != "masters_left")


def drain_summary(result: Drain, stay: Sequence[str] = ()) -> dict[str, Any]:
    """Return the artifact that a drain exports to the next job of an AWX workflow.

    The artifact lists the masters that moved off the hosts and those that did not. ``stay`` names the masters that the
    user did not select.
    """
    return {
        "changed": result.changed,
        "counts": dict(result.counts),
        "left": [master.name for master in result.masters if master.needs_attention],
        "not_asked_for": list(stay),
        "error": result.error or None,
        "moved": {
            master.name: {"old_master": master.old_master, "new_master": master.new_master}
            for master in result.moves_with_outcome("switched")
        },
    }
