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
class Request:
    """The role's options that constrain the old and the new master."""

    raw: Result
    target: str
    avoid: Names
    expected_master: str


@dataclass(frozen=True)
class TaskResults:
    """The results that a run of the role has so far. What has not run yet is empty.

    Attributes:
        confirm: Whether the role asks a person before the move.
        answer: What that person has typed.
        plan: What the module returned in check mode, before the move.
        first: What the module returned in a first run whose end is not known.
        move: What the module returned in its last run.
        place: What the module returned in check mode after its second run, when it was asked for ``target`` and ``avoid`` again.
        finish: What the module returned when it was called to restore what was left.
        look: The topology snapshot taken if the pre-check is off. ``look_after`` is the same for the post-check.
        look_now: The snapshot before the second run.
        error: The task that failed before the window was closed.
        hook_error: The task that failed in a hook after that.
    """

    master_name: str
    check_mode: bool
    request: Request
    confirm: bool
    answer: Result
    plan: Switchover
    first: Switchover
    move: Switchover
    place: Switchover
    finish: Switchover
    precheck: Health
    precheck_waivers: Names
    want_postcheck: bool
    postcheck: Health
    postcheck_waivers: Names
    wait: TaskResult
    marker: Result
    look: Health
    look_now: Health
    look_after: Health
    error: Failure
    hook_error: Failure

    @property
    def confirmed(self) -> bool:
        return str(self.answer.get("user_input", "")).strip().lower() == "yes"

    @property
    def before(self) -> Health:
        return self.precheck or self.look

    @property
    def has_retried(self) -> bool:
        return bool(self.first and self.move)

    @property
    def postcheck_started(self) -> bool:
        """Whether the post-check was begun."""
        return bool(self.wait or self.postcheck)

    @property
    def hook_failed(self) -> bool:
        """Whether ``failover_after_tasks`` have failed."""
        return self.hook_error.hook == "after_tasks"
