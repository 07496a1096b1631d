# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The report on a run that may move many masters: a drain, a move back, a rolling maintenance.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass
from typing import Any

from ...module_utils._input.times import time_s
from .._common.text import clean
from .._records.move import Move, shared_notes
from .._roles.fleet import LONGEST_MESSAGE
from .._roles.window import Verdict
from .._terminal.clients import client_table
from .._terminal.host_names import NO_NAMES, HostNames
from .fleet import FleetSummary, sanitize_move
from .parse import command
from .render import fill
from .wording import ATTENTION, BAD, GOOD, NEUTRAL

LONGEST_HEADLINE = 100_000
THINNEST_BAR_PERCENT = 1.0

_WORDS = {
    "done": (GOOD, "All done", "switched"),
    "planned": (NEUTRAL, "Planned", "planned"),
    "unchanged": (NEUTRAL, "Nothing to do", "unchanged"),
    "refused": (ATTENTION, "Refused", "refused"),
    "stopped": (ATTENTION, "Incomplete", "incomplete"),
}


@dataclass(frozen=True)
class Visit:
    """A bar in the chart of a rolling maintenance, for one set of hosts that were taken down together.

    ``took_ms`` is ``None`` if the duration is unknown.
    """

    hosts: str
    outcome: str
    began_at: str = ""
    took_ms: float | None = None
    from_percent: float = 0.0
    percent: float = 0.0

    @property
    def word(self) -> str:
        """Return the outcome of these hosts' maintenance, with any "stopped ..." text shortened to ``stopped``."""
        return "stopped" if self.outcome.startswith("stopped") else self.outcome

    @property
    def status(self) -> str:
        return {"done": "ok", "not begun": "other"}.get(self.outcome, "warning")


def visits(rows: Sequence[Mapping[str, Any]]) -> list[Visit]:
    """Convert the start and end times of the hosts' maintenance into chart bars, scaled to the total duration."""
    spans = [(time_s(row.get("began_at")), time_s(row.get("ended_at"))) for row in rows]
    known = [moment for span in spans for moment in span if moment is not None]
    first_s, whole_s = min(known, default=0.0), max(max(known, default=0.0) - min(known, default=0.0), 1.0)
    found = []
    for row, (began_s, ended_s) in zip(rows, spans):
        names = (clean(", ".join(row["hosts"]), 400), clean(row["outcome"], 80), clean(row.get("began_at"), 40))
        if began_s is None or ended_s is None:
            found.append(Visit(*names))
            continue
        percent = max(100 * (ended_s - began_s) / whole_s, THINNEST_BAR_PERCENT)
        start = min(100 * (began_s - first_s) / whole_s, 100 - percent)
        found.append(Visit(*names, 1000 * (ended_s - began_s), round(start, 1), round(percent, 1)))
    return found


def _todo_rows(failure: str, masters: Sequence[Move]) -> list[tuple[str, str]]:
    """Return (problem, remedy) pairs for the report's to-do list.

    The role's ``failure`` comes first, unless it only repeats the message of a master.
    """
    if not failure:
        return [(f"{move.name}:", move.remedy) for move in masters if move.remedy and not move.needs_attention]
    # A rolling maintenance that was resumed may have a later row for the same master.
    left = [master for master in {move.name: move for move in masters}.values() if master.needs_attention]
    rows = [(f"{move.name}: {move.msg.removesuffix(move.remedy)}", move.remedy) for move in left]
    is_repeated = any(move.msg and (move.msg in failure or f"{move.name}: {move.problem}" in failure) for move in left)
    return rows if is_repeated else [(failure, ""), *rows]


def moves_report(
    verdict: Verdict,
    title: str = "",
    made_at: str = "",
    operator: str = "",
    job: str = "",
    host: str = "",
    names: HostNames = NO_NAMES,
) -> dict[str, str]:
    """Render the report on a run with several masters. Return its ``html``, ``markdown`` and ``headline``.

    Args:
        verdict: The overall result of the role's run.
        host: The host that stands for the deployment; empty unless it is one of a fleet.
    """
    masters = [sanitize_move(move) for move in verdict.moves]
    lost = any(master.may_have_lost for master in masters)
    tone, word, symbol = (BAD, "Writes may be lost", "incomplete") if lost else _WORDS[verdict.outcome]
    if verdict.outcome == "planned" and verdict.window.planned_loss:
        tone, word = BAD, "Planned, may lose writes"
    summary = FleetSummary(tone, word, symbol, clean(verdict.headline, LONGEST_HEADLINE))
    failure = clean(verdict.window.failure, LONGEST_MESSAGE)
    about = (("Deployment", clean(host, 120)), ("Run by", clean(operator, 120)), ("Job", clean(job, 200)))
    context = {
        "page": summary,
        "title": clean(title, 200) or verdict.window.title,
        "made_at": clean(made_at, 60),
        "left": _todo_rows(failure, masters),
        "masters": masters,
        "visits": visits(verdict.visits),
        "clients": client_table(row for move in verdict.moves for row in move.clients),
        "steps": [clean(step, LONGEST_MESSAGE) for step in verdict.window.steps],
        "notes": [clean(note, LONGEST_MESSAGE) for note in shared_notes(verdict.moves)],
        "failback": command(verdict.failback),
        "about": [(label, value) for label, value in about if value],
    }
    return asdict(fill("moves", summary.headline, context, names))
