# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The result of the module ``cordon``.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from .._model.abridged import abridged
from .._model.errors import failure
from .._state.markers import is_cordon, plain_priority
from .plan import CordonPlan, CordonRequest, NodeChange

MAX_NAMED = 5
"""The maximum number of failed nodes named in the message. The result key ``nodes`` lists all."""


def nothing_cordoned() -> dict[str, Any]:
    """Return the empty result for a run that failed before it had a plan."""
    return {"nodes": [], "unknown_hosts": [], "notes": [], "error": None, "remedy": None}


def cordon_result(done: CordonPlan, request: CordonRequest, notes: Sequence[str], check_mode: bool) -> dict[str, Any]:
    """Build the module's result from the changes that were made, or planned in check mode."""
    unsaved = [
        f"the replica-priority of {change.address} is not saved, so a restart can undo the change: {change.not_saved}"
        for change in done.changes
        if change.not_saved
    ]
    result = {
        **nothing_cordoned(),
        "changed": any(change.changed for change in done.changes),
        "msg": _headline(done, request, check_mode),
        "nodes": [_node(change) for change in done.changes],
        "unknown_hosts": list(done.unknown_hosts),
        "notes": [*notes, *unsaved],
        "diff": {
            "before": {str(change.address): _state(change.before) for change in done.changes},
            "after": {str(change.address): _state(change.after) for change in done.changes},
        },
    }
    left = [f"{change.address}: {change.problem}" for change in done.changes if change.problem]
    if not left:
        return result
    error = failure("cordon_incomplete", f"{result['msg']} Problems: {abridged(left, MAX_NAMED, '; ')}")
    return {**result, "failed": True, "msg": error.sentence, "error": error.code, "remedy": error.remedy}


def _headline(done: CordonPlan, request: CordonRequest, check_mode: bool) -> str:
    verb = "cordoned" if request.cordoned else "uncordoned"
    counts = {
        f"to be {verb}" if check_mode else verb: sum(
            change.changed and change.after is not None for change in done.changes
        ),
        "not confirmed": sum(change.changed and change.after is None for change in done.changes),
        "unchanged": sum(not change.changed for change in done.changes),
    }
    counted = ", ".join(f"{count} {what}" for what, count in counts.items() if count) or "none"
    of_master = f" of {request.master_name}" if request.master_name else ""
    unknown = f"; no server{of_master} is on {', '.join(done.unknown_hosts)}" if done.unknown_hosts else ""
    return f"Nodes on {', '.join(request.hosts)}: {counted}{unknown}."


def _node(change: NodeChange) -> dict[str, Any]:
    return {
        "address": str(change.address),
        "master_name": change.master_name,
        **_state(change.after),
        "changed": change.changed,
        "problem": change.problem or None,
    }


def _state(priority: int | None) -> dict[str, Any]:
    if priority is None:
        return {"cordoned": None, "priority": None}
    return {"cordoned": is_cordon(priority), "priority": plain_priority(priority)}
