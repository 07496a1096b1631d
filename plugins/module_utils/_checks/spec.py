# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The ``@CheckSpec(...)`` decorator, which declares a check to the modules, the roles and docs/reference/checks.md.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import dataclass
from enum import Enum, auto
from typing import Callable, NamedTuple

from .._model.finding import CRITICAL, WARNING, Check, Status
from .._model.snapshot import Snapshot
from .context import CheckContext

OfContext = Callable[[CheckContext], list[Check]]
"""A check function. It returns a finding per replica or fault, or an empty list if the check does not apply."""
OfSnapshot = Callable[[Snapshot], list[Check]]


class Required(Enum):
    """Which runs of ``failover`` and ``drain`` refuse to start if the check is critical."""

    ALWAYS = auto()
    """Every run, even one that leaves the master where it is."""
    TO_MOVE = auto()
    """Every run that would move the master."""
    FOR_NO_LOSS = auto()
    """Every run that would move the master, unless the master is down or the strategy is ``plain``."""


@dataclass(frozen=True)
class CheckSpec:
    """The declaration of a check. Decorate a function with it, or with ``of_snapshot``, and run ``make generate``.

    Attributes:
        name: Its name in results and waivers, whatever its status.
        text: What it checks, and its limits, in Markdown.
        before: Its place among the checks before a switchover, the lowest first; 0 if it does not run then.
            ``move_possible`` must stay the last.
        after: Its place among the checks after a switchover; 0 if it does not run then.
        statuses: The statuses that it can report besides ``ok``.
        codes: The error codes with which a switchover reports the same problems. ``move_possible`` does not repeat
            them.
        required: Which switchovers run this check themselves, using only a snapshot. Its critical findings must then be
            made by ``refusal``.
        refuses_at: Its place among the reasons of a refusal, if that is not ``before``.
        warns_in_move: Whether the plan of a switchover repeats its warnings, unless it is waived. It must need nothing
            but a snapshot.
        waivable_in_move: Whether the switchover itself honours a waiver. The roles' pre-check and post-check do so for
            every check.
        may_recover: Whether it may become ``ok`` by itself within seconds, so that it is retried.
        disturbed_by_failover: Whether it may fail only because a failover is in progress.
        only_for_fence: Whether it matters only to switchovers that block writes on the old master (a fence).
        is_advisory: Whether ``fail_on`` ignores it.
    """

    name: str
    text: str
    before: int = 0
    after: int = 0
    statuses: tuple[Status, ...] = (WARNING, CRITICAL)
    codes: tuple[str, ...] = ()
    required: Required | None = None
    refuses_at: int = 0
    warns_in_move: bool = False
    waivable_in_move: bool = False
    may_recover: bool = False
    disturbed_by_failover: bool = False
    only_for_fence: bool = False
    is_advisory: bool = False

    def __call__(self, function: OfContext) -> OfContext:
        """Register the decorated function as the implementation of this check.

        Raises:
            ValueError: Another check has this name.
        """
        if self.name in DECLARED:
            raise ValueError(f"two checks are named {self.name}")
        DECLARED[self.name] = Declared(self, function)
        return function

    def of_snapshot(self, function: OfSnapshot) -> OfSnapshot:
        """Register the decorated function, which takes only a snapshot, as the implementation of this check."""
        self(lambda context: function(context.snapshot))
        return function


class Declared(NamedTuple):
    spec: CheckSpec
    function: OfContext


DECLARED: dict[str, Declared] = {}
"""The checks of the files that are loaded, by name. ``registry.py`` loads all."""
