# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Writes the entries of the timeline to a file while the run goes on, so that another program can show them live.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import json
import os
import queue
import threading
from typing import Any, Callable, Protocol

ENTRIES_FILE = "REDIS_HA_ENTRIES_FILE"
"""The environment variable that names the file. The reader creates the file; the module only appends to it."""
WRITE_EVERY_S = 0.2
LONGEST_LAST_WRITE_S = 1.0


class Reportable(Protocol):
    """An item for the progress file: a timeline entry, or one finished switchover of the module ``drain``."""

    def as_result(self) -> dict[str, Any]:
        """Return the entry as plain data."""


class EntriesFile:
    """Appends entries to a file, one JSON object per line.

    A separate thread writes five times a second. So a slow disk does not delay the run, least of all while writes are
    stopped.

    Args:
        path: The file, which must exist. ``None`` if nobody reads the entries.
        mask: Takes the secrets out of an entry.
    """

    def __init__(self, path: str | None, mask: Callable[[Any], Any] = lambda entry: entry) -> None:
        self._mask = mask
        self.failure = ""
        self._path = path
        self._entries: queue.SimpleQueue[Reportable] = queue.SimpleQueue()
        self._closed = threading.Event()
        self._writer = threading.Thread(target=self._write_until_closed, daemon=True)

    def __enter__(self) -> EntriesFile:
        if self._path:
            self._writer.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._closed.set()
        if self._writer.is_alive():
            self._writer.join(LONGEST_LAST_WRITE_S)

    def put(self, entry: Reportable) -> None:
        """Queue an entry for the writer thread. This neither waits nor fails."""
        if self._path:
            self._entries.put(entry)

    def _write_until_closed(self) -> None:
        try:
            # The file is not created here: the module may run as another user, and the reader could not read that
            # user's file.
            file = os.open(str(self._path), os.O_WRONLY | os.O_APPEND | os.O_NOFOLLOW)
            try:
                closed = False
                while not closed:
                    closed = self._closed.wait(WRITE_EVERY_S)
                    self._write_all(file)
            finally:
                os.close(file)
        except OSError as error:
            self.failure = f"live progress could not be shown: {error}"

    def _write_all(self, file: int) -> None:
        lines = []
        while not self._entries.empty():
            lines.append(json.dumps(self._mask(self._entries.get().as_result())) + "\n")
        data = "".join(lines).encode()
        while data:
            data = data[os.write(file, data) :]
