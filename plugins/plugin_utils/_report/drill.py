# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The report on a drill: the automatic failover, with a switchover of the same master beside it.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from ...module_utils._model.entry_kinds import EntryKind
from ...module_utils._model.outcome import Outcome
from .._common.text import clean
from .._records.drill import PARTS, Drill, DrillEvent
from .._records.parser import parse
from .facts import Fact
from .parse import ParsedRun
from .summary import Todo
from .wording import ATTENTION, BAD, GOOD, NEUTRAL, duration

NONE_NEEDED = "none is needed"
AUTOMATIC_ONLY_PHASES = ("detected", "agreed", "elected")
"""Parts of an automatic failover that a switchover does not need."""


@dataclass(frozen=True)
class Part:
    """One row of the timing table: a phase, and when it ended in the automatic failover and in the switchover.

    Times of the drill count from the last answer of the old master, times of the switchover from the start of the write
    pause.
    """

    label: str
    automatic: str
    planned: str


@dataclass(frozen=True)
class DrillPage:
    """The values that the template of the drill report shows.

    Attributes:
        tone: ``good``, ``attention`` or ``bad``.
    """

    tone: str
    word: str
    symbol: str
    headline: str
    drill: Drill
    parts: tuple[Part, ...]
    facts: tuple[Fact, ...]
    todos: tuple[Todo, ...]
    timeline: tuple[DrillEvent, ...]


def read_drill(result: Mapping[str, Any], run: ParsedRun) -> DrillPage:
    """Build the values of the drill report from the role's result.

    Args:
        result: The ``drill_result`` of the role drill.
        run: The switchover that gave the master back. If there was none, its outcome is ``not_run``.
    """
    drill = parse(Drill, result, clean, msg=clean(result.get("msg"), 1200))
    stays_away = drill.given_back is False
    if not drill.proven:
        tone = BAD
    elif stays_away:
        tone = ATTENTION
    else:
        tone = GOOD
    return DrillPage(
        tone=tone,
        word="Proven" if drill.proven else "Not proven",
        symbol="incomplete" if not drill.proven or stays_away else "switched",
        headline=_headline(run.name or "the master", drill),
        drill=drill,
        parts=_timing_rows(drill, run),
        facts=_key_figures(drill),
        todos=_todos(drill.msg, stays_away, drill.old_master),
        timeline=tuple(event for event in drill.timeline if event.at_ms is not None),
    )


def _headline(subject: str, drill: Drill) -> str:
    if not drill.proven and drill.new_master:
        return f"The drill of {subject} failed after the failover from {drill.old_master} to {drill.new_master}."
    if not drill.proven:
        return f"The drill of {subject} has not shown that Sentinel moves the master by itself."
    pause = f" The write pause was {duration(drill.write_gap_ms)}." if drill.write_gap_ms is not None else ""
    return f"Sentinel moved {subject} by itself from {drill.old_master} to {drill.new_master}.{pause}"


def _timing_rows(drill: Drill, run: ParsedRun) -> tuple[Part, ...]:
    planned = _switchover_timings_ms(run)
    rows = [
        Part(label, _duration_or_default(drill.figures_ms.get(part), "not seen"), _switchover_cell(part, planned))
        for part, label in PARTS
        if drill.figures_ms
    ]
    gap = _duration_or_default(drill.write_gap_ms, "not seen")
    return (*rows, Part("clients can write again", gap, _duration_or_default(drill.planned.write_gap_ms, "")))


def _switchover_cell(part: str, planned_ms: Mapping[str, float]) -> str:
    if not planned_ms:
        return ""
    return NONE_NEEDED if part in AUTOMATIC_ONLY_PHASES else _duration_or_default(planned_ms.get(part), "")


def _duration_or_default(ms: float | None, otherwise: str) -> str:
    return otherwise if ms is None else duration(ms)


def _switchover_timings_ms(run: ParsedRun) -> dict[str, float]:
    """Return when each phase of the switchover ended, in ms since writes were paused; empty if nothing switched."""
    fenced = next((entry.at_ms for entry in run.entries(EntryKind.FENCE_RAISED)), None)
    if run.outcome != Outcome.SWITCHED or fenced is None:
        return {}
    found = {
        "promoted": [entry.at_ms for entry in run.entries(EntryKind.PROMOTED)],
        "followed": [entry.at_ms for entry in run.entries(EntryKind.FOLLOWING)],
    }
    planned = {part: max(moments) - fenced for part, moments in found.items() if moments}
    return planned | ({"named": run.write_gap_ms} if run.write_gap_ms is not None else {})


def _key_figures(drill: Drill) -> tuple[Fact, ...]:
    automatic_ms, planned_ms = drill.write_gap_ms, drill.planned.write_gap_ms
    facts = []
    if automatic_ms is not None:
        since = "from the last answer of the old master until the Sentinels reported the new one and it accepted writes"
        facts.append(Fact("Automatic failover: write pause", duration(automatic_ms), since, NEUTRAL))
    if planned_ms is not None:
        facts.append(Fact("Switchover: write pause", duration(planned_ms), drill.planned.what, NEUTRAL))
    missing = drill.missing_bytes
    if missing is not None:
        lost = "nothing was seen" if not missing else f"at least {missing} bytes of the replication stream"
        proof = "" if missing else "a loss cannot be ruled out in an automatic failover"
        facts.append(Fact("Automatic failover: lost", lost, proof, ATTENTION if missing else NEUTRAL))
    if planned_ms is not None:
        tone = GOOD if drill.planned.lossless else ATTENTION
        facts.append(Fact("Switchover: lost", "nothing" if drill.planned.lossless else "not ruled out", "", tone))
    return tuple(facts)


def _todos(message: str, stays_away: bool, old: str) -> tuple[Todo, ...]:
    found = [Todo(message, "")] if message else []
    if stays_away:
        found.append(
            Todo(f"The failback to {old} was not confirmed.", "Run the status playbook, and fail back if needed.")
        )
    return tuple(found)
