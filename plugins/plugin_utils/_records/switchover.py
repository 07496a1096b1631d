# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The results of the modules failover and drain. The modules document each field.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from .._common.results import Result
from .._common.text import address
from .health import Check
from .move import Move
from .parser import HostPort, parse
from .task import TaskResult


@dataclass(frozen=True)
class MovePlan:
    """The key ``plan`` of a result: the action, strategy and steps that the module has chosen."""

    action: str = ""
    strategy: str = ""
    new_master: HostPort = ""
    siblings: tuple[str, ...] = ()
    lagging: tuple[str, ...] = ()
    leaders: tuple[str, ...] = ()
    repairs: tuple[str, ...] = ()
    steps: tuple[str, ...] = ()
    notes: tuple[str, ...] = ()
    fence: str = ""
    expected_write_stop_ms: float | None = None
    worst_case_write_stop_ms: float | None = None
    write_stop_if_killed_ms: float | None = None


@dataclass(frozen=True)
class Replica:
    """The state of one replica after a switchover, as the module failover reports it."""

    host: str
    port: str
    following: bool
    detail: str
    resync: str
    excused: bool

    @property
    def address(self) -> str:
        return address(vars(self)) if self.host and self.port else ""


@dataclass(frozen=True)
class Findings:
    """The details of a failed switchover (result key ``seen``): failed checks, and nodes where CONFIG REWRITE fails."""

    reasons: tuple[Check, ...] = ()
    unwritable: tuple[str, ...] = ()


@dataclass(frozen=True)
class Switchover(Move):
    """The result of the module failover.

    It is falsy if the module has not run; ``outcome`` is empty if the module was killed.
    """

    raw: Result = field(default_factory=dict)
    failed: bool = False
    phase: str = ""
    fenced_at: str = ""
    plan: MovePlan = MovePlan()
    seen: Findings = Findings()
    request: Result = field(default_factory=dict)
    replicas: tuple[Replica, ...] = ()

    def __bool__(self) -> bool:
        return bool(self.raw)

    def updated(self, **changes: Any) -> Switchover:
        """Return a copy of this result with ``changes`` applied to both its fields and ``raw``."""
        return parse(Switchover, {**self.raw, **changes})

    @property
    def has_unknown_outcome(self) -> bool:
        """Whether the module ran but its outcome is unknown: it was killed, was disconnected, or could not tell."""
        return bool(self) and self.outcome in ("", "unknown")

    @property
    def awaits_replicas(self) -> bool:
        """Whether the master moved but the module then timed out, usually waiting for a replica to resync.

        False if a configuration file could not be rewritten: waiting does not fix that, and the post-check would miss
        it.
        """
        return self.outcome == "incomplete" and self.error == "left_to_do" and not self.seen.unwritable


@dataclass(frozen=True)
class Drain(TaskResult):
    """The result of the module drain."""

    masters: tuple[Move, ...]
    plan: tuple[Result, ...]
    hosts: tuple[Result, ...]
    unknown_hosts: tuple[str, ...]
    counts: Mapping[str, int]

    @property
    def headline(self) -> str:
        """The first sentence of the message, which counts the outcomes."""
        return self.msg.partition(". ")[0].rstrip(".") + "."

    def moves_with_outcome(self, *outcomes: str) -> list[Move]:
        return [move for move in self.masters if move.outcome in outcomes]

    @property
    def has_failed(self) -> bool:
        """Whether the drain failed or returned no result.

        The key ``failed`` cannot tell, because it is not kept with the result.
        """
        return "masters" not in self.raw or bool(self.error)
