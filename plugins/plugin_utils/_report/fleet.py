# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Summarizes a fleet run, which covers many deployments.

Pure: results of the roles go in, text for a person comes out. This module is private to the collection
redis_ha.sentinel.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from .._common.results import NOT_KNOWN_WHY, Result
from .._common.text import clean
from .._records.move import NOTHING_LEFT, Move, cost, loss_warning, read_move
from .._roles.fleet import LONGEST_MESSAGE
from .wording import ATTENTION, BAD, GOOD, NEUTRAL, count, duration


@dataclass(frozen=True)
class Deployment:
    """The result of one Sentinel deployment in a run over many deployments (a fleet).

    Attributes:
        name: The inventory host that stands for the deployment.
        begun: Whether it has exported an entry. It may also have run without exporting one.
        failure: Why it has failed; empty if it has not.
        masters: Its masters. Those that a drain left unchanged are not among them.
        report: The file with its own report; empty if there is none.
    """

    name: str
    begun: bool = True
    failure: str = ""
    masters: tuple[Move, ...] = ()
    report: str = ""

    @property
    def tone(self) -> str:
        if any(master.may_have_lost for master in self.masters):
            return BAD
        return (
            ATTENTION
            if not self.begun or self.failure or any(master.needs_attention for master in self.masters)
            else GOOD
        )


@dataclass(frozen=True)
class FleetSummary:
    """The banner of a fleet report. ``tone`` sets its colour: ``good``, ``neutral``, ``attention`` or ``bad``."""

    tone: str
    word: str
    symbol: str
    headline: str


def read(entries: Iterable[Any], expected: Sequence[str] = ()) -> list[Deployment]:
    """Parse the result of each deployment: first the ``expected`` ones in their order, then any others by name.

    Args:
        entries: The entries that the deployments exported. Anything else in the list is ignored.
        expected: The names of all deployments of the run. One without an entry is shown with no result.
    """
    exported = [entry for entry in entries if isinstance(entry, Mapping) and entry.get("deployment")]
    found = {clean(entry["deployment"], 120): _deployment(entry) for entry in exported}
    names = dict.fromkeys([*(clean(name, 120) for name in expected), *sorted(found)])
    return [found.get(name, Deployment(name, begun=False)) for name in names]


def _deployment(entry: Result) -> Deployment:
    rows = [row for row in entry.get("masters") or () if isinstance(row, Mapping)]
    return Deployment(
        name=clean(entry["deployment"], 120),
        failure=clean(entry.get("failure"), LONGEST_MESSAGE),
        masters=tuple(sanitize_move(read_move(row)) for row in rows),
        report=clean(entry.get("report")),
    )


def sanitize_move(move: Move) -> Move:
    """Return a copy of the move with each displayed string reduced to one printable line of limited length."""
    return replace(
        move,
        name=clean(move.name, 120),
        outcome=clean(move.outcome, 40),
        old_master=clean(move.old_master, 260),
        new_master=clean(move.destination, 260),
        msg=clean(move.msg, LONGEST_MESSAGE),
        remedy=clean(move.remedy),
    )


def summarize(deployments: Sequence[Deployment]) -> FleetSummary:
    """Build the banner of the report on many deployments. A possible loss of writes is mentioned first."""
    masters = [master for deployment in deployments for master in deployment.masters]
    tone = _tone(deployments, masters)
    planned = any(master.outcome == "planned" for master in masters)
    word = {
        BAD: "Writes may be lost",
        ATTENTION: "Incomplete",
        NEUTRAL: "Planned" if planned else "Nothing to do",
        GOOD: "All done",
    }
    symbol = {BAD: "incomplete", ATTENTION: "incomplete", NEUTRAL: "planned" if planned else "unchanged"}
    return FleetSummary(tone, word[tone], symbol.get(tone, "switched"), " ".join(_sentences(deployments, masters)))


def _tone(deployments: Sequence[Deployment], masters: Sequence[Move]) -> str:
    tones = {deployment.tone for deployment in deployments}
    if BAD in tones:
        return BAD
    if ATTENTION in tones or not deployments:
        return ATTENTION
    return GOOD if any(master.outcome in ("switched", "fit") for master in masters) else NEUTRAL


def _sentences(deployments: Sequence[Deployment], masters: Sequence[Move]) -> list[str]:
    lost = [
        f"{deployment.name} ({master.name})"
        for deployment in deployments
        for master in deployment.masters
        if master.may_have_lost
    ]
    failed = [deployment.name for deployment in deployments if deployment.failure]
    waiting = [deployment.name for deployment in deployments if not deployment.begun]
    is_open_ended = any(deployment.failure and not deployment.masters for deployment in deployments)
    outcomes = ", ".join(f"{number} {outcome.replace('_', ' ')}" for outcome, number in _counted(masters))
    sentences = [
        loss_warning(lost),
        (
            f"{count(len(deployments), 'deployment')}, "
            f"{count(len(masters), 'master')}{f': {outcomes}' if outcomes else ''}."
        ),
        f"Failed: {', '.join(failed)}." if failed else "",
        f"No result, perhaps not begun: {', '.join(waiting)}." if waiting else "",
        *cost(masters, is_open_ended or bool(waiting)),
    ]
    return [sentence for sentence in sentences if sentence]


def _counted(masters: Sequence[Move]) -> list[tuple[str, int]]:
    """Return the number of masters for each outcome. Outcomes that leave nothing to do come first."""
    counts = Counter(master.outcome for master in masters)
    order = {outcome: place for place, outcome in enumerate(NOTHING_LEFT)}
    return sorted(counts.items(), key=lambda pair: (order.get(pair[0], len(order)), pair[0]))


def lines(deployments: Sequence[Deployment]) -> list[str]:
    """Format a fleet run for the terminal: the headline, then each master's outcome and any error."""
    found = [summarize(deployments).headline]
    width = max((len(deployment.name) for deployment in deployments), default=0)
    for deployment in deployments:
        rows = [_line(master) for master in deployment.masters]
        if deployment.failure and not any(master.msg for master in deployment.masters):
            rows.append(f"FAILED: {deployment.failure}")
        if not deployment.begun:
            rows.append("no result")
        found += [f"{deployment.name.ljust(width)}  {row}" for row in rows or ["nothing to do"]]
    return found


def _line(master: Move) -> str:
    way = f"{master.name}  {master.old_master or '?'}" + (
        f" -> {master.new_master}" if master.new_master and master.new_master != master.old_master else ""
    )
    if master.outcome == "switched":
        gap = "" if master.write_gap_ms is None else f"  write pause {duration(master.write_gap_ms)}"
        return f"{way}{gap}  {'nothing lost' if master.lossless else 'LOSS NOT RULED OUT'}"
    said = f": {master.msg or NOT_KNOWN_WHY}" if master.needs_attention else ""
    return f"{way}  {master.outcome.replace('_', ' ')}{said}"
