# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Print the progress of a module while it runs, from the file to which it appends its entries.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import json
import threading
import time
from pathlib import Path
from typing import Any, Callable

from .progress import ProgressFormatter

POLL_S = 0.25

LONGEST_SILENCE_S = 2.5


class GrowingFile:
    """A file that another process appends to, with one JSON object per line."""

    def __init__(self, path: Path) -> None:
        self._path = path
        self._read_bytes = 0

    def new_entries(self) -> list[dict[str, Any]]:
        """The objects of all lines that were completed since the last call.

        Raises:
            OSError, ValueError: The file cannot be read, or a line is not JSON.
        """
        with self._path.open("rb") as file:
            file.seek(self._read_bytes)
            whole, newline, _begun = file.read().rpartition(b"\n")
        self._read_bytes += len(whole) + len(newline)
        return [json.loads(line) for line in whole.splitlines()]


class ProgressPrinter:
    """Shows what a run does, in a thread of its own, while the caller waits for the run. An error in here never ends the run.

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
        self._began_s = self._shown_s = time.monotonic()
        self._thread = threading.Thread(target=self._poll_until_over, daemon=True)

    def __enter__(self) -> ProgressPrinter:
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._over.set()
        self._thread.join()

    def _poll_until_over(self) -> None:
        while not self._over.wait(POLL_S):
            self.poll()
        self._show_new_entries()

    def poll(self) -> None:
        """Show the new entries. If nothing was shown for a while, say that the run is still running."""
        self._show_new_entries()
        self._break_silence()

    def _show_new_entries(self) -> None:
        try:
            for entry in self._file.new_entries() if self._file else ():
                if not self._formatter.step:
                    self._began_s = time.monotonic() - entry["at_ms"] / 1000
                if (line := self._formatter.line(entry)) is not None:
                    self._say(line)
        except (OSError, ValueError, LookupError, TypeError) as error:
            self._file = None
            self._say(f"Live progress cannot be shown: {error}")

    def _break_silence(self) -> None:
        now_s = time.monotonic()
        if now_s - self._shown_s >= LONGEST_SILENCE_S:
            step = self._formatter.step
            doing = f"{step:<10}  still running" if step else f"running on {self._where}"
            self._say(f"{f'{now_s - self._began_s:.1f} s':>11}  {doing}")

    def _say(self, line: str) -> None:
        self._shown_s = time.monotonic()
        self._show(line)
