# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The clock of a run, and times as text.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import datetime
import threading
import time


class Clock:
    """The source of time and of sleeping, which tests replace with a fake."""

    def now_s(self) -> float:
        """Return the monotonic time in seconds."""
        return time.monotonic()

    def wall_s(self) -> float:
        """Return the Unix time in seconds."""
        return time.time()

    def sleep(self, seconds: float) -> None:
        time.sleep(seconds)

    def wait_for(self, come: threading.Event, seconds: float) -> bool:
        """Wait until ``come`` is set, at most ``seconds``. Return whether it is set."""
        return come.wait(seconds)


def utc(wall_s: float) -> str:
    """Format a Unix time as UTC with milliseconds, for example ``2026-01-31T02:00:00.000Z``."""
    moment = datetime.datetime.fromtimestamp(wall_s, datetime.timezone.utc)
    return moment.strftime("%Y-%m-%dT%H:%M:%S.") + f"{moment.microsecond // 1000:03d}Z"
