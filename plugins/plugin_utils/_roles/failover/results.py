# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the tasks of the role failover have returned so far.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ..._common.results import Result, unless_skipped

DONE = frozenset({"switched", "unchanged", "planned"})
"""Outcomes of a module that did not fail."""

EMPTY_RESULT: dict[str, Any] = {
    "changed": False,
    "outcome": "refused",
    "phase": "check",
    "error": None,
    "remedy": None,
    "seen": {},
    "strategy": None,
    "promotion": None,
    "promotion_reason": None,
    "old_master": None,
    "new_master": None,
    "leader": None,
    "plan": None,
    "lossless": None,
    "lossless_reason": "nothing was moved",
    "write_gap_ms": None,
    "agree_ms": None,
    "started_at": None,
    "fenced_at": None,
    "ended_at": None,
    "phases_ms": {},
    "timeline": [],
    "replicas": [],
    "clients": [],
    "repaired": [],
    "notes": [],
    "server_versions": {},
    "request": {},
    "way_back": None,
    "understood": None,
}
"""Every key of the module's result, for a run that ended before the module was called."""


@dataclass(frozen=True)
class TaskResults:
    """The results that a run of the role has so far. What has not run yet is empty.

    Attributes:
        request: ``target``, ``avoid`` and ``expected_master`` as the caller gave them.
        confirm: Whether the role asks a person before the move.
        confirmed: Whether a person has typed yes.
        checked_after: Whether the checks afterwards were begun.
        plan: What the module returned in check mode, before the move.
        move: What the module returned.
        retry: What the module returned in its second run. There is one if it is not known how the first one ended.
        location_check: What the module returned in check mode after its second run, when it was asked for ``target`` and ``avoid`` again.
        restore: What the module returned when it was called to restore what was left.
        before: What health_check returned before the move.
        after: What health_check returned after the move.
        cause: The result of the task that failed.
        task: The name of that task.
        hook_failed: Whether that task is one of the hooks after the move.
    """

    request: Result = field(default_factory=dict)
    confirm: bool = False
    confirmed: bool = False
    checked_after: bool = False
    plan: Result = field(default_factory=dict)
    move: Result = field(default_factory=dict)
    retry: Result = field(default_factory=dict)
    location_check: Result = field(default_factory=dict)
    restore: Result = field(default_factory=dict)
    before: Result = field(default_factory=dict)
    after: Result = field(default_factory=dict)
    cause: Result = field(default_factory=dict)
    task: str = ""
    hook_failed: bool = False


def read_results(variables: Mapping[str, Any]) -> TaskResults:
    """Read the input of the filter. A task that was skipped counts as one that has not run."""

    def result(name: str) -> Result:
        return unless_skipped(variables.get(name))

    first, move = result("first"), result("move")
    return TaskResults(
        request=result("request"),
        confirm=bool(variables.get("confirm")),
        confirmed=str(result("answer").get("user_input", "")).strip().lower() == "yes",
        checked_after=bool(result("wait") or result("postcheck")),
        plan=result("plan"),
        move=first or move,
        retry=move if first else {},
        location_check=result("place"),
        restore=result("finish"),
        before=result("precheck") or result("look"),
        after=result("postcheck") or result("look_after"),
    )


def is_interrupted(move: Result) -> bool:
    """Whether it is not known how the module ended: it was killed, lost its connection, or could not find out itself."""
    ran = bool(move) and not move.get("skipped")
    return ran and move.get("outcome", "unknown") == "unknown"


def is_late(move: Result) -> bool:
    """Whether the master was moved and the module has left something to do, usually a replica that is still on its way.

    A file that cannot be written is not late: time does not fix it, and the check afterwards does not see it.
    """
    is_left = move.get("outcome") == "incomplete" and move.get("error") == "left_to_do"
    return is_left and not (move.get("seen") or {}).get("unwritable")
