# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads durations and deadlines.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from datetime import datetime, timezone

from .lists import InputError, trimmed

MAX_BARE_SECONDS = 86_400
"""A larger number without a unit is more likely a date or a Unix time than a duration."""
FORMS = "write a time with its zone such as 2026-01-31T02:00:00Z, a duration such as 10m or 2h, or up to 86400 seconds"

_UNITS_S = {
    **dict.fromkeys(("s", "sec", "secs", "second", "seconds"), 1),
    **dict.fromkeys(("m", "min", "mins", "minute", "minutes"), 60),
    **dict.fromkeys(("h", "hr", "hrs", "hour", "hours"), 3600),
    **dict.fromkeys(("d", "day", "days"), 86_400),
}
_NUMBER = r"[0-9]+(?:\.[0-9]+)?"
_PART = re.compile(rf"({_NUMBER}) ?([a-z]+) ?")


def duration_s(text: str) -> float | None:
    """Read ``90``, ``90s``, ``10m`` or ``1h30m`` as seconds; ``None`` if the text has another form.

    Raises:
        InputError: A number without a unit looks like a date or a time of day.
    """
    if re.fullmatch(_NUMBER, text):
        if re.match("0[0-9]", text):
            raise InputError(f"a number with a leading zero may be a time of day: {FORMS}")
        if float(text) > MAX_BARE_SECONDS:
            raise InputError(f"a number above {MAX_BARE_SECONDS} may be a date or a Unix time: {FORMS}")
        return float(text)
    parts = _PART.findall(text.lower())
    if not parts or _PART.sub("", text.lower()) or any(unit not in _UNITS_S for _number, unit in parts):
        return None
    return sum(float(number) * _UNITS_S[unit] for number, unit in parts)


def deadline_s(value: object, now_s: float) -> float | None:
    """Read a time, or a duration that begins at ``now_s``. Return seconds since 1970; ``None`` if the value is blank.

    Raises:
        InputError: The value is neither, or could mean several times.
    """
    text = trimmed(value)
    if not text:
        return None
    seconds = duration_s(text)
    try:
        moment_s = _time_s(text) if seconds is None else now_s + seconds
        in_utc(moment_s)
    except (OverflowError, OSError, ValueError) as error:
        if isinstance(error, InputError):
            raise
        raise InputError(f"it can be read as neither a time with its date nor a duration: {FORMS}") from error
    return moment_s


def _time_s(text: str) -> float:
    # Before Python 3.11, fromisoformat knows neither Z nor a zone without a colon.
    zoned = re.sub(r"(:\d\d) ?([+-]\d\d):?(\d\d)\Z", r"\1\2:\3", re.sub(r" ?(Z|UTC|GMT)\Z", "+00:00", text.upper()))
    moment = datetime.fromisoformat(zoned)
    if moment.tzinfo is None:
        raise InputError("it has no time zone: write it in UTC, with Z at its end, such as 2026-01-31T02:00:00Z")
    return moment.timestamp()


def time_s(stored: object) -> float | None:
    """Parse a timestamp from one of the collection's files as Unix time. Return ``None`` if it is invalid."""
    try:
        return _time_s(trimmed(stored))
    except (ValueError, OverflowError):
        return None


def in_utc(moment_s: float) -> str:
    """Format a Unix time as UTC in whole seconds, such as ``2026-01-31T02:00:00Z``, which ``deadline_s`` accepts."""
    return datetime.fromtimestamp(moment_s, timezone.utc).isoformat(timespec="seconds").replace("+00:00", "Z")
