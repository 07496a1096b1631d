# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""How a check is declared: ``@CheckSpec(...)`` on its function says all that the modules, the roles and docs/reference/checks.md know of it.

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
"""A check returns several findings if it looks at each replica or finds several faults, and none if there is nothing to look at."""
OfSnapshot = Callable[[Snapshot], list[Check]]


class Required(Enum):
    """Which runs of ``failover`` and ``drain`` a critical finding refuses."""

    ALWAYS = auto()
    """Every run, even one that leaves the master where it is."""
    TO_MOVE = auto()
    """Every run that would move the master."""
    FOR_NO_LOSS = auto()
    """The same, unless the master is down or the strategy is ``plain``."""


@dataclass(frozen=True)
class CheckSpec:
    """One check. Use it as a decorator, or its method ``of_snapshot``. Then run ``make generate``.

    Attributes:
        name: Its name in results and waivers, whatever its status.
        text: What it checks, and its limits, in Markdown.
        before: Its place among the checks before a move, the lowest first; 0 if it does not run then. ``move_possible`` must stay the last.
        after: The same after a move.
        statuses: What it can be besides ``ok``.
        codes: The error codes that refuse a move for what this check finds. ``move_possible`` does not repeat them.
        required: Which runs make this check themselves, with nothing but a snapshot. Its critical findings must then be made by ``refusal``.
        refuses_at: Its place among the reasons of a refusal, if that is not ``before``.
        warns_in_move: Whether the plan of a move repeats its warnings, unless it is waived. It must need nothing but a snapshot.
        waivable_in_move: Whether the move itself honours a waiver. The roles' pre-check and post-check do so for every check.
        may_recover: Whether it may become ``ok`` by itself within seconds, so that it is retried.
        disturbed_by_failover: Whether it may fail only because a failover is in progress.
        only_for_fence: Whether a move without a fence does not need it.
        is_advisory: Whether ``fail_on`` ignores it. A new warning must not fail a job that passed before an upgrade.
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
        """Declare a function as this check.

        Raises:
            ValueError: Another check has this name.
        """
        if self.name in DECLARED:
            raise ValueError(f"two checks are named {self.name}")
        DECLARED[self.name] = Declared(self, function)
        return function

    def of_snapshot(self, function: OfSnapshot) -> OfSnapshot:
        """Declare a function that needs only the snapshot as this check."""
        self(lambda context: function(context.snapshot))
        return function


class Declared(NamedTuple):
    spec: CheckSpec
    function: OfContext


DECLARED: dict[str, Declared] = {}
"""The checks of the files that are loaded, by name. ``registry.py`` loads all."""
