# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Render a report as one HTML page that loads nothing else, and as one Markdown page.

Every value from a result is escaped, even if a template does not ask for it. In HTML, Jinja2 does that. In Markdown,
every expression goes through `escape_markdown`, unless a filter has already made it safe. Pure, except that it reads
the templates. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import base64
import hashlib
from dataclasses import dataclass
from functools import lru_cache
from pathlib import Path
from typing import Any

import jinja2

from ...module_utils._model.entry_kinds import EntryKind
from ...module_utils._model.outcome import Outcome
from .._terminal.clients import client_table
from .._terminal.host_names import NO_NAMES, HostNames
from .lanes import STATES, Lane, Trace, trace
from .markdown import Safe, block, code, escape_markdown
from .mermaid import mermaid_sequence, mermaid_states
from .parse import ParsedEntry, ParsedRun
from .request import request_sentence
from .sequence import sequence_diagram
from .sequence_svg import draw_sequence
from .states import state_diagram
from .summary import summarize
from .timeline_svg import NARROW, WIDE, draw, moment
from .wording import count, duration

TEMPLATES = Path(__file__).resolve().parents[3] / "roles" / "report" / "templates"
COLLECTION = "redis_ha.sentinel"


@dataclass(frozen=True)
class Pages:
    """A report in both formats."""

    headline: str
    html: str
    markdown: str


def render(run: ParsedRun, title: str = "", made_at: str = "", names: HostNames = NO_NAMES) -> Pages:
    """Render the report on one switchover as HTML and as Markdown.

    Args:
        run: The run.
        title: The title; if empty, it is made of the master's name.
        made_at: The time at which the report was made, as text for a person.
        names: The inventory's names, which the pages show beside addresses.
    """
    traced = trace(run)
    summary = summarize(run, traced)
    sequence = sequence_diagram(run, traced) if traced else None
    context: dict[str, Any] = {
        "run": run,
        "summary": summary,
        "request": request_sentence(run, names),
        "clients": client_table(run.clients),
        "title": title or f"Failover of {run.name or 'a master'}",
        "made_at": made_at,
        "trace": traced,
        "timelines": [draw(traced, measures) for measures in (WIDE, NARROW)] if traced else [],
        "sequence": sequence,
        "diagram": draw_sequence(sequence) if sequence and sequence.messages else None,
        "state_diagram": state_diagram(run, traced) if traced else None,
        "planned": run.outcome == Outcome.PLANNED,
    }
    return fill("report", summary.headline, context, names)


def fill(template: str, headline: str, context: dict[str, Any], names: HostNames) -> Pages:
    """Render the HTML and Markdown versions of ``template`` (report, drill or fleet) with the variables in ``context``.

    ``names`` supplies the inventory hostnames that are shown beside addresses.
    """
    style = (TEMPLATES / "report.css").read_text(encoding="utf-8")
    whole = {
        **context,
        "named": names.in_text,
        "style": style,
        "style_hash": base64.b64encode(hashlib.sha256(style.encode()).digest()).decode(),
        "collection": COLLECTION,
    }
    return Pages(
        headline=headline,
        html=_html().get_template(f"{template}.html.j2").render(whole),
        markdown=_markdown().get_template(f"{template}.md.j2").render(whole),
    )


# ---- HTML ------------------------------------------------------------------------------------------------------------


@lru_cache(maxsize=1)
def _html() -> jinja2.Environment:
    environment = jinja2.Environment(
        autoescape=True,
        loader=jinja2.FileSystemLoader(str(TEMPLATES)),
        trim_blocks=True,
        lstrip_blocks=True,
        undefined=jinja2.StrictUndefined,
    )
    environment.filters.update(px=_px, duration=duration, count=count, what_happened=what_happened)
    return environment


def _px(value: float) -> str:
    """Format an SVG coordinate with at most one decimal."""
    return f"{value:.1f}".rstrip("0").rstrip(".")


# ---- Markdown --------------------------------------------------------------------------------------------------------


@lru_cache(maxsize=1)
def _markdown() -> jinja2.Environment:
    environment = jinja2.Environment(
        autoescape=False,  # it escapes for HTML; finalize escapes for Markdown
        finalize=lambda value: value if isinstance(value, Safe) else escape_markdown(value),
        loader=jinja2.FileSystemLoader(str(TEMPLATES)),
        trim_blocks=True,
        lstrip_blocks=True,
        undefined=jinja2.StrictUndefined,
    )
    environment.filters.update(
        code=code,
        block=block,
        duration=duration,
        lane_text=lane_text,
        moments=moments,
        event_lines=event_lines,
        mermaid_sequence=mermaid_sequence,
        mermaid_states=mermaid_states,
        count=count,
    )
    return environment


def what_happened(entry: ParsedEntry) -> str:
    """Return the display label of a timeline entry, such as ``step catch up`` or ``+switch-master``."""
    if entry.sentinel:
        return entry.kind
    return (
        f"step {entry.step.replace('_', ' ')}" if entry.kind == EntryKind.STEP_BEGINS else entry.kind.replace("_", " ")
    )


def event_lines(timeline: tuple[ParsedEntry, ...]) -> Safe:
    """Return the timeline as a block of code, one line for each event."""
    lines = [
        "  ".join(
            filter(
                None,
                (
                    f"{entry.at_ms:10.1f} ms",
                    f"Sentinel {entry.sentinel}" if entry.sentinel else "this run",
                    what_happened(entry),
                    "" if entry.sentinel else entry.subject,
                    entry.detail,
                ),
            )
        )
        for entry in timeline
    ]
    return block("\n".join(lines), "text")


def lane_text(lane: Lane, traced: Trace) -> str:
    """Format one row of the timeline chart as a line of text: a server's states, with the time of each change."""
    parts = []
    for number, segment in enumerate(lane.segments):
        since = f"{moment(segment.start_ms - traced.zero_ms)}: " if number else ""
        parts.append(f"{since}{STATES[segment.state][0]}")
    return " → ".join(parts)


def moments(traced: Trace) -> str:
    """List the key moments of a run, such as the promotion, with their times on one line."""
    return ", ".join(f"{mark.label} {moment(mark.at_ms - traced.zero_ms)}" for mark in traced.marks)
