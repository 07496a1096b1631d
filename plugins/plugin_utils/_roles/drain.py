# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the role drain goes on, and whether it has failed.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from .._common.host_match import host_part
from .._common.results import NOT_KNOWN_WHY, Result

NOT_CONFIRMED = "not_confirmed"


def flow(
    plan: Result,
    moved: Result | None = None,
    after: Result | None = None,
    stop_on_failure: bool = False,
    cause: str = "",
    all_masters: Result | None = None,
    approval: Result | None = None,
) -> dict[str, Any]:
    """Whether to stop, why the role has failed, and the summary for the next job.

    ``all_masters`` is a plan without ``master_names``, if these limit the drain. ``approval`` is from the result of the role's first task.
    """
    stay = not_asked_for(plan, all_masters or {})
    if not must_stop(plan, stop_on_failure) and (failure := not_approved(plan, approval or {})):
        return {"stop": True, "failure": failure, "summary": drain_summary({"error": "expected_master_mismatch"}, stay)}
    if cause and not moved and not must_stop(plan, stop_on_failure):
        # Between the plan and the move, only the question to a person can fail.
        return {"stop": False, "failure": cause, "summary": drain_summary({"error": NOT_CONFIRMED}, stay)}
    return {
        "stop": must_stop(plan, stop_on_failure),
        "failure": drain_failure(plan, moved or {}, after or {}) or cause,
        "summary": drain_summary(moved or plan, stay),
        "postscript": f"These masters were not selected, and stay on the hosts: {', '.join(stay)}." if stay else "",
    }


def not_approved(plan: Result, approval: Result) -> str:
    """Why this is not the plan of an earlier dry run in the same workflow; empty if it is, or if there was none."""
    planned = {row["name"]: row["old_master"] for row in plan["masters"] if row["outcome"] == "planned"}
    approved = approval.get("masters", planned)
    others = sorted(name for name in {*planned, *approved} if planned.get(name) != approved.get(name))
    return (
        f"These masters have moved since the approved plan was made, or cannot go where it says: {', '.join(others)}. Nothing was changed. "
        "Launch the workflow again, and approve its new plan."
    ) * bool(others)


def not_asked_for(plan: Result, all_masters: Result) -> list[str]:
    """The masters that stay on the hosts because ``master_names`` leaves them out."""
    asked_for = {row["name"] for row in plan.get("masters", [])}
    on_the_hosts = (row for row in all_masters.get("masters", []) if row["outcome"] != "unchanged")
    return [str(row["name"]) for row in on_the_hosts if row["name"] not in asked_for]


def drain_failure(plan: Result, moved: Result, after: Result) -> str:
    """Why the role fails; empty if it does not.

    Args:
        plan: The result of the module in check mode, before the move.
        moved: The result of the move; empty if nothing was to be moved.
        after: The result of the module in check mode, after the move; empty if the role did not look again.
    """
    last = moved or plan
    if moved and "masters" not in moved and not moved.get("error"):
        # The module was killed or lost its connection. Ansible's message does not say what to do next, so this one does.
        said = str(moved.get("msg") or NOT_KNOWN_WHY).strip().partition("\n")[0].rstrip(".")
        return f"The drain ended without a result ({said}). Run it again: the run finishes what was begun, and moves the rest."
    if _has_failed(last):
        return f"{last.get('msg', 'The module ended without a result.')} {last.get('remedy') or ''}".strip()
    left_hosts = {host_part(str(row["old_master"])) for row in moved.get("masters", []) if row["outcome"] == "switched"}
    left = [
        str(row["name"])
        for row in after.get("masters", [])
        # A refused master counts only if it is on a host that others have left. On another host it is in nobody's way.
        if row["outcome"] == "planned"
        or (row["outcome"] == "refused" and host_part(str(row["old_master"] or "")) in left_hosts)
    ]
    if left:
        return f"These masters are still, or again, on the hosts to drain: {', '.join(left)}. Check with topology_info and run again."
    if after and _has_failed(after) and after.get("error") != "masters_left":
        return f"The post-check failed: {after.get('msg', 'no result')}"
    return ""


def must_stop(plan: Result, stop_on_failure: bool) -> bool:
    """Whether the role must stop before it moves a master: the plan failed, or one master cannot be moved and ``stop_on_failure`` is set."""
    return _has_failed(plan) and (stop_on_failure or plan.get("error") != "masters_left")


def _has_failed(result: Result) -> bool:
    """Whether a drain failed or returned no result. The key ``failed`` cannot tell, because it is not kept with the result."""
    return "masters" not in result or bool(result.get("error"))


def drain_summary(result: Result, stay: Sequence[str] = ()) -> dict[str, Any]:
    """The result that the next node of a workflow gets."""
    failed = [
        master for master in result.get("masters", []) if master["outcome"] not in ("switched", "unchanged", "planned")
    ]
    return {
        "changed": bool(result.get("changed")),
        "counts": dict(result.get("counts", {})),
        "left": [str(master["name"]) for master in failed],
        "not_asked_for": list(stay),
        "error": result.get("error"),
        "moved": {
            str(master["name"]): {"old_master": master["old_master"], "new_master": master["new_master"]}
            for master in result.get("masters", [])
            if master["outcome"] == "switched"
        },
    }
