# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The report on a drill: the automatic failover, with a switchover of the same master beside it.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ...module_utils._model.entry_kinds import EntryKind
from ...module_utils._model.outcome import Outcome
from .._common.text import clean
from .._records.move import read_number
from .._terminal.drill import PARTS
from .facts import Fact
from .parse import ParsedRun
from .summary import Todo
from .wording import ATTENTION, BAD, GOOD, NEUTRAL, duration

NONE_NEEDED = "none is needed"
UNNEEDED = ("detected", "agreed", "elected")
"""Parts of an automatic failover that a switchover does not need."""


@dataclass(frozen=True)
class Part:
    """One part of a failover, and when it was over.

    Times of the drill count from the last answer of the old master, times of the switchover from the start of the write pause.
    """

    label: str
    automatic: str
    planned: str


@dataclass(frozen=True)
class DrillEvent:
    """One line of what the Sentinels and the nodes said."""

    at_ms: float
    who: str
    what: str


@dataclass(frozen=True)
class DrillPage:
    """Everything that the page on a drill says.

    Attributes:
        tone: ``good``, ``attention`` or ``bad``.
        beside: The name of the switchover that stands beside the drill; empty if there is none.
    """

    tone: str
    word: str
    symbol: str
    headline: str
    old_master: str
    new_master: str
    stopped_at: str
    beside: str
    parts: tuple[Part, ...]
    facts: tuple[Fact, ...]
    todos: tuple[Todo, ...]
    timeline: tuple[DrillEvent, ...]


def read_drill(drill: Mapping[str, Any], run: ParsedRun) -> DrillPage:
    """Read from the result of a drill what its page shows.

    Args:
        drill: The ``drill_result`` of the role drill.
        run: The switchover that gave the master back. If there was none, its outcome is ``not_run``.
    """
    old, new = clean(drill.get("old_master"), 260), clean(drill.get("new_master"), 260)
    proven = drill.get("proven") is True
    planned = drill.get("planned")
    beside: Mapping[str, Any] = planned if isinstance(planned, Mapping) else {}
    automatic_ms, planned_ms = read_number(drill.get("write_gap_ms")), read_number(beside.get("write_gap_ms"))
    message = clean(drill.get("msg"), 1200)
    what = clean(beside.get("what"), 120)
    stays_away = drill.get("given_back") is False
    return DrillPage(
        tone=BAD if not proven else ATTENTION if stays_away else GOOD,
        word="Proven" if proven else "Not proven",
        symbol="incomplete" if not proven or stays_away else "switched",
        headline=_headline(run.master_name, old, new, automatic_ms, proven),
        old_master=old,
        new_master=new,
        stopped_at=clean(drill.get("stopped_at"), 60),
        beside=what,
        parts=_parts(drill, run, planned_ms),
        facts=_facts(drill, automatic_ms, planned_ms, what, beside.get("lossless")),
        todos=_todos(message, stays_away, old),
        timeline=_timeline(drill.get("timeline")),
    )


def _headline(name: str, old: str, new: str, gap_ms: float | None, proven: bool) -> str:
    subject = name or "the master"
    if not proven:
        return f"The drill of {subject} has not shown that Sentinel moves the master by itself."
    pause = f" The write pause was {duration(gap_ms)}." if gap_ms is not None else ""
    return f"Sentinel moved {subject} by itself from {old} to {new}.{pause}"


def _parts(drill: Mapping[str, Any], run: ParsedRun, planned_ms: float | None) -> tuple[Part, ...]:
    figures = drill.get("figures_ms")
    automatic: Mapping[str, Any] = figures if isinstance(figures, Mapping) else {}
    planned = _planned_ms(run)
    rows = [
        Part(label, _said(read_number(automatic.get(part)), "not seen"), _planned(part, planned))
        for part, label in PARTS
        if automatic
    ]
    gap = _said(read_number(drill.get("write_gap_ms")), "not seen")
    return (*rows, Part("clients can write again", gap, _said(planned_ms, "")))


def _planned(part: str, planned_ms: Mapping[str, float]) -> str:
    if not planned_ms:
        return ""
    return NONE_NEEDED if part in UNNEEDED else _said(planned_ms.get(part), "")


def _said(ms: float | None, otherwise: str) -> str:
    return otherwise if ms is None else duration(ms)


def _planned_ms(run: ParsedRun) -> dict[str, float]:
    """When each part of the switchover was over, in milliseconds from the start of the write pause; empty if there was no such move."""
    fenced = next((entry.at_ms for entry in run.entries(EntryKind.FENCE_RAISED)), None)
    if run.outcome != Outcome.SWITCHED or fenced is None:
        return {}
    found = {
        "promoted": [it.at_ms for it in run.entries(EntryKind.PROMOTED)],
        "followed": [it.at_ms for it in run.entries(EntryKind.FOLLOWING)],
    }
    planned = {part: max(moments) - fenced for part, moments in found.items() if moments}
    return planned | ({"named": run.write_gap_ms} if run.write_gap_ms is not None else {})


def _facts(
    drill: Mapping[str, Any], automatic_ms: float | None, planned_ms: float | None, what: str, lossless: Any
) -> tuple[Fact, ...]:
    facts = []
    if automatic_ms is not None:
        since = "from the last answer of the old master until every Sentinel reported the new one"
        facts.append(Fact("Automatic failover: write pause", duration(automatic_ms), since, NEUTRAL))
    if planned_ms is not None:
        facts.append(Fact("Switchover: write pause", duration(planned_ms), what, NEUTRAL))
    missing = drill.get("missing_bytes")
    if missing is not None and not isinstance(missing, bool):
        lost = "nothing was seen" if not missing else f"at least {clean(missing, 20)} bytes of the replication stream"
        proof = "" if missing else "an automatic failover proves no more than that"
        facts.append(Fact("Automatic failover: lost", lost, proof, ATTENTION if missing else NEUTRAL))
    if planned_ms is not None:
        tone = GOOD if lossless is True else ATTENTION
        facts.append(Fact("Switchover: lost", "nothing" if lossless is True else "not ruled out", "", tone))
    return tuple(facts)


def _todos(message: str, stays_away: bool, old: str) -> tuple[Todo, ...]:
    found = [Todo(message, "")] if message else []
    if stays_away:
        found.append(Todo(f"The master is not on {old} again.", "Move it back if it should be there."))
    return tuple(found)


def _timeline(value: Any) -> tuple[DrillEvent, ...]:
    rows: Sequence[Any] = value if isinstance(value, (list, tuple)) else ()
    found = [(read_number(row.get("at_ms")), row) for row in rows if isinstance(row, Mapping)]
    return tuple(
        DrillEvent(at_ms, clean(row.get("who"), 260), clean(row.get("what")))
        for at_ms, row in found
        if at_ms is not None
    )
