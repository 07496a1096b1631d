# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Render a report as one HTML page that loads nothing else, and as one Markdown page.

Every value from a result is escaped, even if a template does not ask for it. In HTML, Jinja2 does that. In Markdown, every expression goes
through `escape_markdown`, unless a filter has already made it safe. Pure, except that it reads the templates.
This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import base64
import hashlib
import re
from dataclasses import dataclass
from functools import lru_cache
from pathlib import Path
from typing import Any

import jinja2

from ...module_utils._model.entry_kinds import EntryKind
from .lanes import STATES, Lane, Trace, trace
from .parse import PLANNED, Entry, Run
from .sequence import NOTE, REPLY, Conversation, converse
from .sequence_svg import draw_conversation
from .states import Course, course
from .summary import count, duration, in_words
from .timeline_svg import NARROW, WIDE, draw, moment

TEMPLATES = Path(__file__).resolve().parents[3] / "roles" / "report" / "templates"
COLLECTION = "redis_ha.sentinel"


@dataclass(frozen=True)
class Pages:
    """A report in both formats."""

    headline: str
    html: str
    markdown: str


class Safe(str):
    """Markdown that is already escaped."""


def render(run: Run, title: str = "", made_at: str = "") -> Pages:
    """Make both pages.

    Args:
        run: The run.
        title: The title; if empty, it is made of the master's name.
        made_at: The time at which the report was made, as text for a person.
    """
    traced = trace(run)
    words = in_words(run, traced)
    conversation = converse(run, traced) if traced else None
    context: dict[str, Any] = {
        "run": run,
        "words": words,
        "title": title or f"Failover of {run.master_name or 'a master'}",
        "made_at": made_at,
        "trace": traced,
        "pictures": [draw(traced, measures) for measures in (WIDE, NARROW)] if traced else [],
        "conversation": conversation,
        "diagram": draw_conversation(conversation) if conversation and conversation.messages else None,
        "course": course(run, traced) if traced else None,
        "planned": run.outcome == PLANNED,
    }
    return fill("report", words.headline, context)


def fill(template: str, headline: str, context: dict[str, Any]) -> Pages:
    """Fill the HTML template and the Markdown template of one name: `report`, `drill` or `fleet`."""
    style = (TEMPLATES / "report.css").read_text(encoding="utf-8")
    whole = {
        **context,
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
    """A coordinate with one decimal at most."""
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
        lane_in_words=lane_in_words,
        moments=moments,
        event_lines=event_lines,
        mermaid_sequence=mermaid_sequence,
        mermaid_states=mermaid_states,
        count=count,
    )
    return environment


_MARKS = re.compile(r"([\\`*\[\]#~|$]|(?<![^\W_])_|_(?![^\W_]))")
"""Characters with a meaning in Markdown. An underscore within a word has none, so it is not among them."""
_ENTITIES = {"&": "&amp;", "<": "&lt;", ">": "&gt;", "@": "&#64;"}
_HTML_MARKS = re.compile("[&<>@]")
_WWW = re.compile(r"(?i)\bwww\.")
_LINE_MARK = re.compile(r"^(\s*)([-+=]|\d+(?=[.)](?:\s|$)))")
"""At the start of a line, these characters would begin a list or draw a rule."""


def escape_markdown(value: object) -> str:
    """Escape a text for a paragraph, a list or a table cell: it cannot become markup, HTML, a link or a mention."""
    if value is None:
        return ""
    text = _MARKS.sub(lambda found: f"\\{found[0]}", str(value))
    text = _HTML_MARKS.sub(lambda found: _ENTITIES[found[0]], text).replace("://", ":&#47;/")
    text = _WWW.sub(lambda found: f"{found[0][:3]}&#46;", text)
    return _LINE_MARK.sub(lambda found: f"{found[1]}{_defused(found[2])}", text)


def _defused(mark: str) -> str:
    return f"&#{ord(mark[0])};{mark[1:]}"


def code(value: object) -> Safe:
    """Format a text as inline code, also within a table cell. An empty text stays empty."""
    text = str(value).replace("|", "¦").strip()
    if not text:
        return Safe("")
    fence = "`" * (max((len(run) for run in re.findall("`+", text)), default=0) + 1)
    pad = " " if "`" in text else ""
    return Safe(f"{fence}{pad}{text}{pad}{fence}")


def block(value: str, language: str = "") -> Safe:
    """Lines as a block of code."""
    fence = "`" * max(3, max((len(run) for run in re.findall("`+", value)), default=0) + 1)
    return Safe(f"{fence}{language}\n{value.rstrip()}\n{fence}")


def what_happened(it: Entry) -> str:
    """The kind of an entry as text for a person; for an entry of a Sentinel, the name of its event."""
    if it.sentinel:
        return it.kind
    return f"step {it.step.replace('_', ' ')}" if it.kind == EntryKind.STEP_BEGINS else it.kind.replace("_", " ")


def event_lines(timeline: tuple[Entry, ...]) -> Safe:
    """The timeline as a block of code, one line for each event."""
    lines = [
        "  ".join(
            filter(
                None,
                (
                    f"{it.at_ms:10.1f} ms",
                    f"Sentinel {it.sentinel}" if it.sentinel else "this run",
                    what_happened(it),
                    "" if it.sentinel else it.subject,
                    it.detail,
                ),
            )
        )
        for it in timeline
    ]
    return block("\n".join(lines), "text")


def lane_in_words(lane: Lane, traced: Trace) -> str:
    """The states of a server in the order of time, as one line."""
    parts = []
    for number, segment in enumerate(lane.segments):
        since = f"{moment(segment.start_ms - traced.zero_ms)}: " if number else ""
        parts.append(f"{since}{STATES[segment.state][0]}")
    return " → ".join(parts)


def moments(traced: Trace) -> str:
    """All named moments and their times, as one line."""
    return ", ".join(f"{mark.label} {moment(mark.at_ms - traced.zero_ms)}" for mark in traced.marks)


_PLAIN = re.compile(r"[^A-Za-z0-9 .,:/()+\u2026\u2192\u2212-]")


def _mermaid_text(value: str) -> str:
    """Escape a text for Mermaid: a character that may have a meaning there is written as its character code."""
    text = _PLAIN.sub(lambda found: f"#{ord(found[0])};", value)
    # The word "end" closes a block in Mermaid, so its first letter is written as a character code.
    return re.sub(r"(?i)\b(end)\b", lambda found: f"#{ord(found[0][0])};{found[0][1:]}", text) or "-"


def mermaid_sequence(conversation: Conversation) -> Safe:
    """The conversation as a Mermaid sequence diagram, in a block of code."""
    numbers = {it.key: f"p{number}" for number, it in enumerate(conversation.participants)}
    lines = ["sequenceDiagram"]
    for it in conversation.participants:
        called = _mermaid_text(it.role) + (f"<br/>{_mermaid_text(it.name)}" if it.name else "")
        lines.append(f"    participant {numbers[it.key]} as {called}")
    for message in conversation.messages:
        text = f"{_mermaid_text(conversation.when(message))}: {_mermaid_text(message.full_text)}"
        source, target = numbers[message.source], numbers[message.target]
        if message.kind == NOTE:
            lines.append(f"    Note over {source}: {text}")
        else:
            arrow = "-->>" if message.kind == REPLY else "->>"
            lines.append(f"    {source}{arrow}{target}: {text}")
    return block("\n".join(lines), "mermaid")


def mermaid_states(gone: Course) -> Safe:
    """The course of the deployment as a Mermaid state diagram, in a block of code."""
    lines = ["stateDiagram-v2"]
    for state in gone.outer_states:
        lines.append(f'    state "{_mermaid_text(f"{state.title}: {state.detail}")}" as {state.key}')
    lines.append("    state Promoting {")
    for state in gone.inner_states:
        lines.append(f'        state "{_mermaid_text(f"{state.title}: {state.detail}")}" as {state.key}')
    lines.append(f"        [*] --> {gone.inner_states[0].key}")
    lines += [f"        {_mermaid_step(step.source, step.target, step.text)}" for step in gone.inner_steps]
    lines += ["    }", "    [*] --> Ready"]
    inner = set(gone.inner_steps)
    lines += [f"    {_mermaid_step(step.source, step.target, step.text)}" for step in gone.steps if step not in inner]
    return block("\n".join(lines), "mermaid")


def _mermaid_step(source: str, target: str, text: str) -> str:
    return f"{source} --> {target}" + (f": {_mermaid_text(text)}" if text else "")
