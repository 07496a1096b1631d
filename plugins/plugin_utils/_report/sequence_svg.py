# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The position of everything in the sequence diagram.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import dataclass

from .sequence import NOTE, Message, SequenceDiagram
from .timeline_svg import CHARACTER_PX, short_names, shorten
from .wording import duration

WIDTH = 960
TIME_WIDTH = 84.0
HEAD_HEIGHT = 44.0
ROW = 30.0
GAP_ROW = 24.0
PRINTED = 1.1
"""How much wider text is on paper than on the screen."""
LONG_SILENCE_MS = 400.0


@dataclass(frozen=True)
class Column:
    """The label and position of one participant in the SVG sequence diagram."""

    x: float
    role: str
    name: str
    full_name: str
    key: str


@dataclass(frozen=True)
class Arrow:
    """The position of one message in the SVG sequence diagram. For a note, ``x`` and ``end_x`` bound its box."""

    y: float
    x: float
    end_x: float
    kind: str
    when: str
    text: str
    text_x: float
    text_width: float
    sentence: str


@dataclass(frozen=True)
class Silence:
    """A gap in the sequence diagram that marks a long time without messages."""

    y: float
    label: str

    @property
    def width(self) -> float:
        """Return the width of the label with the space around it."""
        return (len(self.label) + 4) * CHARACTER_PX * PRINTED


@dataclass(frozen=True)
class SequenceSvg:
    """The computed layout of the sequence diagram, from which the template draws the SVG."""

    width: int
    height: float
    column_width: float
    columns: tuple[Column, ...]
    arrows: tuple[Arrow, ...]
    silences: tuple[Silence, ...]


def draw_sequence(sequence: SequenceDiagram) -> SequenceSvg:
    """Compute the SVG layout of a sequence diagram: the coordinates of every column, arrow and note."""
    participants = sequence.participants
    spacing = (WIDTH - TIME_WIDTH) / max(1, len(participants))
    names = short_names(participant.name for participant in participants if ":" in participant.name)
    columns = {
        participant.key: Column(
            TIME_WIDTH + spacing * (number + 0.5),
            participant.role,
            shorten(names.get(participant.name, participant.name), int(spacing / 7)),
            participant.name,
            participant.key,
        )
        for number, participant in enumerate(participants)
    }
    arrows, silences = [], []
    y = HEAD_HEIGHT + 4
    last_ms: float | None = None
    for message in sequence.messages:
        if last_ms is not None and message.at_ms - last_ms > LONG_SILENCE_MS:
            silences.append(Silence(y + 6, f"{duration(message.at_ms - last_ms)} later"))
            y += GAP_ROW
        last_ms = message.at_ms
        y += ROW
        arrows.append(_arrow(sequence, columns, message, y))
    return SequenceSvg(WIDTH, y + 16, spacing, tuple(columns.values()), tuple(arrows), tuple(silences))


def _arrow(sequence: SequenceDiagram, columns: dict[str, Column], message: Message, y: float) -> Arrow:
    x, end_x = columns[message.source].x, columns[message.target].x
    text = shorten(message.full_text, 70)
    width = len(text) * CHARACTER_PX
    if message.kind == NOTE:
        half = width / 2 + 8
        middle = min(max(x, TIME_WIDTH + half), WIDTH - half)
        x, end_x = middle - half, middle + half
    middle = (x + end_x) / 2
    text_x = min(max(middle, TIME_WIDTH + width / 2), WIDTH - width / 2 - 2)
    sentence = f"{sequence.between(message)}: {message.full_text}"
    return Arrow(y, x, end_x, message.kind, sequence.when(message), text, text_x, width * PRINTED, sentence)
