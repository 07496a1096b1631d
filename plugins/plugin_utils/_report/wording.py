# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The tones (severity levels) of a report, and the formatting of durations and counts.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

GOOD = "good"

NEUTRAL = "neutral"

ATTENTION = "attention"

BAD = "bad"


def duration(ms: float | None) -> str:
    """Format milliseconds in a suitable unit, such as ``12 ms`` or ``1.50 s``. ``None`` gives ``not known``."""
    if ms is None:
        return "not known"
    if ms < 9.95:
        return f"{ms:.1f} ms"
    if ms < 999.5:
        return f"{ms:.0f} ms"
    if ms < 9_995:
        return f"{ms / 1000:.2f} s"
    if ms < 59_950:
        return f"{ms / 1000:.1f} s"
    minutes, seconds = divmod(round(ms / 1000), 60)
    return f"{minutes} min {seconds} s"


def count(number: int, one: str, many: str = "") -> str:
    """Format a number with the singular or plural of its noun, such as ``2 replicas``."""
    return f"{number} {one if number == 1 else many or one + 's'}"
