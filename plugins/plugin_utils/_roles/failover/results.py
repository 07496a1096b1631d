# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the tasks of the role failover have returned so far.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from ..._common.results import Result
from ..._records.health import Health
from ..._records.parser import Names
from ..._records.switchover import Switchover
from ..._records.task import TaskResult

DONE = frozenset({"switched", "unchanged", "planned"})
"""Outcomes of a module that did not fail."""

RETRIED = "ran_twice"
"""The key by which the result of the move tells the role that the module has run twice."""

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
class Failure:
    """A task that has failed: its result, its name, and the hook that it belongs to."""

    raw: Result
    cause: TaskResult
    task: str
    hook: str


@dataclass(frozen=True)
class TaskResults:
    """The registered results of the tasks of the role failover. A task that has not run yet has an empty result.

    Attributes:
        confirm: Whether the role asks a person before the move.
        answer: What that person has typed.
        plan: What the module returned in check mode, before the move.
        move: What the module returned.
        finish: The result of the extra module run that restores settings left over from the switchover.
        before: The pre-check, or the snapshot in its place. ``look_after`` is the snapshot in place of the post-check.
        error: The task that failed before the role wrote its summary and report.
        hook_error: The task that failed in a hook after that.
    """

    master_name: str
    is_verbose: bool
    has_precheck: bool
    confirm: bool
    answer: Result
    plan: Switchover
    move: Switchover
    finish: Switchover
    before: Health
    precheck_waivers: Names
    postcheck: Health
    postcheck_waivers: Names
    wait: TaskResult
    marker: Result
    look_after: Health
    error: Failure
    hook_error: Failure

    @property
    def confirmed(self) -> bool:
        return str(self.answer.get("user_input", "")).strip().lower() == "yes"

    @property
    def postcheck_started(self) -> bool:
        """Return whether the post-check was begun."""
        return bool(self.wait or self.postcheck)

    @property
    def hook_failed(self) -> bool:
        """Return whether ``failover_after_tasks`` have failed."""
        return self.hook_error.hook == "after_tasks"
