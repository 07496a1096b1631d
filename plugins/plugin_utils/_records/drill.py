# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Dataclasses for the results of the role drill and the module watch_failover.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

from .parser import HostPort
from .task import TaskResult

PARTS = (
    ("detected", "the first Sentinel marks the master as down"),
    ("agreed", "the Sentinels agree on that"),
    ("elected", "a Sentinel is elected to lead"),
    ("promoted", "a replica is promoted"),
    ("named", "the Sentinels report it"),
    ("followed", "the other replicas follow it"),
)
"""The phases of an automatic failover that watch_failover times, each with its label."""


@dataclass(frozen=True)
class DrillEvent:
    """One event in the timeline of a drill, reported by a Sentinel or a node."""

    at_ms: float | None
    who: str
    what: str


@dataclass(frozen=True)
class DrillComparison:
    """The planned switchover whose write pause a drill is compared with.

    ``what`` is its label, and empty if there is none.
    """

    what: str
    write_gap_ms: float | None
    lossless: bool | None


@dataclass(frozen=True)
class Drill(TaskResult):
    """The result of a drill, which stops a master to time Sentinel's failover.

    ``given_back`` is ``None`` if no failback was tried.
    """

    master_name: str
    proven: bool
    old_master: HostPort
    new_master: HostPort
    stopped_at: str
    figures_ms: Mapping[str, float | None]
    write_gap_ms: float | None
    missing_bytes: int | None
    timeline: tuple[DrillEvent, ...]
    given_back: bool | None
    planned: DrillComparison
