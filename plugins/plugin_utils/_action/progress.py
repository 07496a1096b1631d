# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Turn the entries that a module writes while it runs into lines for the terminal.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Protocol

from ...module_utils._model.entry_kinds import ENTRY_KINDS, WHO_MODULE, EntryKind
from ...module_utils._model.steps import STEPS
from .._common.text import escaped
from .._records.move import read_move
from .._terminal.moves import master_lines

PURPOSES = {step.name: step.purpose for step in STEPS}


NEVER_SHOWN = frozenset({EntryKind.PRIORITY_RESTORED, EntryKind.DISCONNECTED, EntryKind.ANNOUNCED, EntryKind.FOLLOWING})
"""Kinds of entries that another line covers: the purpose of their step, or the line that says that all servers agree or follow."""

USUAL = frozenset(
    {
        EntryKind.STEP_BEGINS,
        EntryKind.PRIORITY_RAISED,
        EntryKind.FENCE_RAISED,
        EntryKind.FENCE_LIFTED,
        EntryKind.DEMOTED,
        EntryKind.TRIGGERED,
        EntryKind.PROMOTED,
        EntryKind.AGREED,
        EntryKind.SETTLED,
    }
)
"""Kinds of entries that every move has. With the option ``brief`` they are not shown."""

_AFTER_THE_FENCE = (
    EntryKind.FENCE_LIFTED,
    EntryKind.DEMOTED,
    EntryKind.ROLLED_BACK,
    EntryKind.PROMOTED,
    EntryKind.AGREED,
)
_SENTENCES = (
    *_AFTER_THE_FENCE,
    EntryKind.FENCE_RAISED,
    EntryKind.LATE_WRITES,
    EntryKind.TRIGGERED,
    EntryKind.STRAY_DEMOTED,
    EntryKind.MOVED_ON,
    EntryKind.GOES_ON,
)
"""Kinds whose detail is already a sentence about the subject."""


class MoveFormatter:
    """Turns the entries of one run into lines, in the order in which they arrive."""

    def __init__(self, is_brief: bool = False, with_steps: bool = True) -> None:
        self.step = ""
        self._hidden = USUAL if is_brief else frozenset(() if with_steps else (EntryKind.STEP_BEGINS,))
        self._fenced_ms: float | None = None

    def line(self, entry: Mapping[str, Any]) -> str | None:
        """The line for an entry that the module wrote; ``None`` if the entry is not shown."""
        kind = entry["kind"]
        if entry["who"] != WHO_MODULE or kind not in ENTRY_KINDS or kind in NEVER_SHOWN:
            return None
        self.step = entry["step"]
        if kind == EntryKind.FENCE_RAISED:
            self._fenced_ms = entry["at_ms"]
        if kind in self._hidden:
            return None
        return escaped(f"{entry['at_ms'] / 1000:9.3f} s  {self.step:<10}  {self._text(entry)}")

    def _text(self, entry: Mapping[str, Any]) -> str:
        kind, detail = entry["kind"], entry["detail"]
        if kind == EntryKind.STEP_BEGINS:
            return PURPOSES.get(entry["step"], "")
        if kind == EntryKind.WAITING:
            return f"still waiting: {detail}"
        said = ENTRY_KINDS[kind].replace("the subject", entry["subject"] or "a server", 1)
        text = detail if kind in _SENTENCES else f"{said}: {detail}" if detail else said
        if kind in _AFTER_THE_FENCE and self._fenced_ms is not None:
            text += f", {entry['at_ms'] - self._fenced_ms:.1f} ms after writes were stopped"
        return text


class DrainFormatter:
    """Turns the moves of a drain into lines, each as soon as it has ended."""

    def __init__(self) -> None:
        self.step = ""

    def line(self, entry: Mapping[str, Any]) -> str:
        """The line for a move that has ended. What to do about it is shown at the end of the drain."""
        self.step = f"{entry['count']} of {entry['of']}"
        return escaped(
            f"{entry['at_ms'] / 1000:9.3f} s  {self.step:<10}  {master_lines(read_move(entry['master']))[0]}"
        )


class ProgressFormatter(Protocol):
    """Turns the entries of a module into lines. ``step`` is the step that the run is in, and empty before the first entry."""

    step: str

    def line(self, entry: Mapping[str, Any]) -> str | None:
        """The line for an entry; ``None`` if the entry is not shown."""
