# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Prints the progress of a running module: reads the entries that it appends to a file, and formats them as lines.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import json
import threading
import time
from collections.abc import Mapping
from pathlib import Path
from typing import Any, Callable, Protocol

from ...module_utils._model.command_line import COMMANDS
from ...module_utils._model.entry_kinds import ENTRY_KINDS, WHO_MODULE, EntryKind
from ...module_utils._model.steps import REPORTED_WAIT, STEPS
from .._common.results import options_of_failback
from .._common.text import escaped
from .._records.move import read_move
from .._terminal.moves import master_lines

PURPOSES = {step.name: step.purpose for step in STEPS}


NEVER_SHOWN = frozenset({EntryKind.PRIORITY_RESTORED, EntryKind.DISCONNECTED, EntryKind.ANNOUNCED, EntryKind.FOLLOWING})
"""Progress events that are never printed, because the step's heading or a line about all servers covers them.
"""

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

_ENTRY_KINDS_SHOWING_TIME_SINCE_FENCE = (
    EntryKind.FENCE_LIFTED,
    EntryKind.DEMOTED,
    EntryKind.ROLLED_BACK,
    EntryKind.PROMOTED,
    EntryKind.AGREED,
)
_ENTRY_KINDS_PRINTED_VERBATIM = (
    *_ENTRY_KINDS_SHOWING_TIME_SINCE_FENCE,
    EntryKind.FENCE_RAISED,
    EntryKind.LATE_WRITES,
    EntryKind.TRIGGERED,
    EntryKind.STRAY_DEMOTED,
    EntryKind.MOVED_ON,
    EntryKind.GOES_ON,
)
"""Kinds whose detail is already a sentence about the subject."""

POLL_S = 0.25

MAX_SILENCE_S = 2.5
LONG_STEP_S = 10.0
"""After this long without news, "still running" is printed at growing intervals, so that the news stay on screen."""


class MoveFormatter:
    """Formats the progress events of one switchover as terminal lines, in the order in which they arrive.

    ``record`` gets the address of a promoted node before its line is printed.
    """

    def __init__(
        self, is_brief: bool = False, with_steps: bool = True, record: Callable[[str], None] | None = None
    ) -> None:
        self.step, self._record = "", record
        self._hidden: frozenset[str] = frozenset()
        if is_brief:
            self._hidden = USUAL
        elif not with_steps:
            self._hidden = frozenset({EntryKind.STEP_BEGINS})
        self._fenced_ms: float | None = None

    def line(self, entry: Mapping[str, Any]) -> str | None:
        """Format one progress event of a switchover as a line; return ``None`` if the event is hidden."""
        kind = entry["kind"]
        if entry["who"] != WHO_MODULE or kind not in ENTRY_KINDS or kind in NEVER_SHOWN:
            return None
        self.step = entry["step"]
        if kind == EntryKind.FENCE_RAISED:
            self._fenced_ms = entry["at_ms"]
        if kind == EntryKind.PROMOTED and self._record:
            self._record(entry["subject"])
        if kind in self._hidden:
            return None
        return escaped(f"{entry['at_ms'] / 1000:9.3f} s  {self.step:<10}  {self._describe_entry(entry)}")

    def _describe_entry(self, entry: Mapping[str, Any]) -> str:
        kind, detail = entry["kind"], entry["detail"]
        if kind == EntryKind.STEP_BEGINS:
            return PURPOSES.get(entry["step"], "")
        if kind == EntryKind.WAITING:
            return f"still waiting: {detail}"
        said = ENTRY_KINDS[kind].format(subject=entry["subject"] or "a server")
        if kind in _ENTRY_KINDS_PRINTED_VERBATIM:
            text: str = detail
        elif detail:
            text = f"{said}: {detail}"
        else:
            text = said
        if kind in _ENTRY_KINDS_SHOWING_TIME_SINCE_FENCE and self._fenced_ms is not None:
            text += f", {entry['at_ms'] - self._fenced_ms:.1f} ms after writes were stopped"
        return text


class DrainFormatter:
    """Formats one terminal line for each finished switchover while the masters are moved off a host.

    ``record`` gets the result of each switchover before its line is printed.
    """

    def __init__(self, record: Callable[[Mapping[str, Any]], None] | None = None) -> None:
        self.step, self._record = "", record

    def line(self, entry: Mapping[str, Any]) -> str:
        """Format the progress line for one finished switchover. Any remedy is printed at the end of the drain."""
        if self._record:
            back = [
                options_of_failback(command)
                for command in entry["master"].get(COMMANDS, ())
                if command.get("is_failback")
            ]
            self._record({**entry["master"], "way_back_options": back[0]} if back else entry["master"])
        self.step = f"{entry['count']} of {entry['of']}"
        return escaped(
            f"{entry['at_ms'] / 1000:9.3f} s  {self.step:<10}  {master_lines(read_move(entry['master']))[0]}"
        )


class LineFormatter:
    """Formats a module's progress messages for the terminal, each prefixed with its time and step."""

    step = ""

    def line(self, entry: Mapping[str, Any]) -> str:
        self.step = entry["step"]
        return f"{entry['at_ms'] / 1000:9.1f} s  {self.step:<10}  {entry['text']}"


class ProgressFormatter(Protocol):
    """Formats a running module's progress events as terminal lines.

    ``step`` is the current step, or empty before the first event.
    """

    step: str

    def line(self, entry: Mapping[str, Any]) -> str | None:
        """Format one progress event as a line; return ``None`` if the event is hidden."""


class GrowingFile:
    """A file that another process appends to, with one JSON object per line."""

    def __init__(self, path: Path) -> None:
        self._path = path
        self._read_bytes = 0

    def new_entries(self) -> list[dict[str, Any]]:
        """Parse and return the complete JSON lines that were appended since the last call.

        Raises:
            OSError, ValueError: The file cannot be read, or a line is not JSON.
        """
        with self._path.open("rb") as file:
            file.seek(self._read_bytes)
            whole, newline, _begun = file.read().rpartition(b"\n")
        self._read_bytes += len(whole) + len(newline)
        return [json.loads(line) for line in whole.splitlines()]


class ProgressPrinter:
    """Prints a module's progress from a background thread while the caller waits for the module.

    An error while printing never stops the module.

    Args:
        show: Shows a line on the terminal.
        where: The host that the run is on.
        path: The file that the module writes to; ``None`` if it cannot be read from here.
        formatter: Turns the entries into lines.
    """

    def __init__(
        self, show: Callable[[str], None], where: str, path: Path | None, formatter: ProgressFormatter
    ) -> None:
        self._show = show
        self._where = where
        self._file = GrowingFile(path) if path else None
        self._formatter = formatter
        self._over = threading.Event()
        self._began_s = self._shown_s = self._news_s = time.monotonic()

    def __enter__(self) -> ProgressPrinter:
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    def start(self) -> None:
        self._over.clear()
        self._thread = threading.Thread(target=self._poll_until_run_ends, daemon=True)
        self._thread.start()

    def stop(self) -> None:
        self._over.set()
        self._thread.join()

    def _poll_until_run_ends(self) -> None:
        while not self._over.wait(POLL_S):
            self.poll()
        self._show_new_entries()

    def poll(self) -> None:
        """Print new progress events, or a "still running" line if nothing was printed for a while."""
        self._show_new_entries()
        self._print_heartbeat_if_due()

    def _show_new_entries(self) -> None:
        try:
            for entry in self._file.new_entries() if self._file else ():
                if not self._formatter.step:
                    self._began_s = time.monotonic() - entry["at_ms"] / 1000
                if (line := self._formatter.line(entry)) is not None:
                    self._print_line(line)
                    self._news_s = self._shown_s
        except (OSError, ValueError, LookupError, TypeError) as error:
            self._file = None
            self._print_line(f"Live progress cannot be shown: {error}")

    def _print_heartbeat_if_due(self) -> None:
        now_s, step, without_news_s = time.monotonic(), self._formatter.step, self._shown_s - self._news_s
        interval_s = MAX_SILENCE_S if without_news_s < LONG_STEP_S else without_news_s
        if now_s - self._shown_s >= interval_s and step != REPORTED_WAIT:
            doing = f"{step:<10}  still running" if step else f"running on {self._where}"
            self._print_line(f"{f'{now_s - self._began_s:.1f} s':>11}  {doing}")

    def _print_line(self, line: str) -> None:
        self._shown_s = time.monotonic()
        self._show(line)
