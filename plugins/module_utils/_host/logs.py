# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which lines of a log explain why a server is not back.

Pure. This module is private to the collection redis_ha.sentinel.
"""

import re
from datetime import datetime, timezone
from typing import Iterable, Iterator, List, NamedTuple, Optional, Sequence, Tuple

from .secrets import without_secrets

_SHOWN_LINES, _SHOWN_CHARACTERS = 6, 300
_ROUTINE = re.compile(
    r"^(Starting|Started|Stopping|Stopped|Failed to start) |Deactivated successfully|Succeeded|Consumed|Scheduled restart"
    r"|repeated too quickly|Failed with result|FATAL CONFIG FILE ERROR|^(?!-tls-)[-+ _.|(`]|^[0-9a-f]*$"
    r"|Please report the crash|If a (Redis )?module was involved|Suspect RAM error|Some other issues could be"
    r"|^[0-9-]* [0-9:.]* .* (container|image) |oO0Oo|version=|Configuration loaded|Server initialized"
    r"|[Ss]upervis(ed|ion) |requested shutdown|ready to exit|Sentinel ID is|Connection with .* lost|signal-handler"
    r"|WARNING.*(overcommit|Transparent|TCP backlog|authentication)|Warning: no config"
    r"|CONFIG REWRITE executed with success|modifier in the user description|off-CPU"
    r"|^pam_\w+\(|^\S+ exited with code|Aborting on container exit|implies --abort|^Attaching to "
    r"|^(Creating|Recreating|Removing) (network |\S+ +\.\.\.)"
)
"""The lines of an ordinary start or stop, which explain nothing."""
_TROUBLE = re.compile("[Ee]rror|[Uu]nable to|ERR|NOAUTH|WRONGPASS")
_CONNECTION = re.compile(r" \(addr=\S* laddr=\S*\)$")
"""Makes each failed TLS handshake a line of its own, so that these would displace their cause."""
_HEADLINE = re.compile("crashed by signal|Guru Meditation|==> .* is not true")
_COLOUR, _OF_COMPOSE = re.compile(r"\x1b\[[\d;]*[A-Za-z]"), re.compile(r"^[\w.-]+[_-]\d+ +\| {0,2}")
"""In the foreground, Compose begins each line with its container's name."""
_LEGACY = re.compile(r"\d+:[MSCX] (\d+ \w+ \d+ \S+|\S+) (.) (.*)")
# Valkey's json and logfmt. A long line has been cut, so no parser would take it.
_STRUCTURED = re.compile(r"""\{?"?pid\W.*?timestamp\W+([^"]+)\W+level\W+(\w+)\W+message"?[:=]"(.*?)("\}?)?$""")
_MONTHS = ("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec")
_ZONE_STEP_S, _MAX_ZONE_S, _WRITE_DELAY_S = 900, 14 * 3600, 120


class _Entry(NamedTuple):
    stamp: str
    is_warning: bool
    text: str


def _entry(line: str) -> Optional[_Entry]:
    """Read a line that a server has logged, in any of its formats."""
    found = _LEGACY.match(line)
    if found:
        return _Entry(found.group(1), found.group(2) == "#", found.group(3))
    found = _STRUCTURED.match(line)
    return found and _Entry(found.group(1), found.group(2) == "warning", re.sub(r'\\(["\\/])', r"\1", found.group(3)))


def _time_s(stamp: str) -> Tuple[float, bool]:
    """Return the time of a line, and whether its zone is known. Otherwise it is read as UTC. A bad stamp gives 0."""
    iso = re.match(r"(\d+)-(\d+)-(\d+)T(\d+):(\d+):(\d+)[\d.]*([+-])(\d\d):?(\d\d)", stamp)
    try:
        if iso:
            zone_s = int(iso.group(7) + "60") * (60 * int(iso.group(8)) + int(iso.group(9)))
            return _utc_s(*iso.groups()[:6]) - zone_s, True
        if stamp.isdigit():
            return int(stamp) / 1000, True
        day, month, year, hour, minute, second = re.split("[ :.]", stamp)[:6]
        return _utc_s(year, str(_MONTHS.index(month) + 1), day, hour, minute, second), False
    except ValueError:
        return 0.0, True


def _utc_s(*parts: str) -> float:
    year, month, day, hour, minute, second = map(int, parts)
    return datetime(year, month, day, hour, minute, second, tzinfo=timezone.utc).timestamp()


def _explains(entry: _Entry) -> bool:
    return bool(entry.is_warning or _TROUBLE.search(entry.text)) and not _ROUTINE.search(entry.text)


def of_output(lines: Sequence[str]) -> Iterator[str]:
    """Yield the server's warnings and errors in a journal or a container's output, and the unusual lines of others."""
    for line in _without_crash_reports([_OF_COMPOSE.sub("", _COLOUR.sub("", printed)) for printed in lines]):
        entry = _entry(line)
        if entry and _explains(entry):
            yield entry.text
        elif not (entry or _ROUTINE.search(line)):
            yield re.sub(r"^\S*\.service: ", "", line)


def of_file(lines: Sequence[str], since_s: float, written_s: float, zone_s: int) -> Iterator[str]:
    """Yield the warnings and errors that a server has written to its log file since a moment.

    A server may have another time zone than its host. Its last line shows which, because the file was ``written_s``
    then. If the two times do not fit any zone, ``zone_s`` counts.
    """
    last = next(filter(None, map(_entry, reversed(lines))), None)
    ahead_s = _time_s(last.stamp if last else "")[0] - written_s
    nearest_s = round(ahead_s / _ZONE_STEP_S) * _ZONE_STEP_S
    if abs(nearest_s) <= _MAX_ZONE_S and abs(ahead_s - nearest_s) <= _WRITE_DELAY_S:
        zone_s = nearest_s
    for entry in filter(None, map(_entry, _without_crash_reports(lines))):
        time_s, has_zone = _time_s(entry.stamp)
        if time_s - (0 if has_zone else zone_s) >= since_s and _explains(entry):
            yield entry.text


def _without_crash_reports(lines: Sequence[str]) -> Iterator[str]:
    """A crash report has the clients' commands, so only its headline is kept. The lines may begin in the middle of one."""
    is_report = "REPORT END" in next((line for line in lines if "BUG REPORT " in line), "")
    for line in lines:
        is_report = is_report or "BUG REPORT START" in line
        if not is_report or _HEADLINE.search(line):
            yield line
        # A report may break off, and the next start has the banner.
        is_report = is_report and not ("BUG REPORT END" in line or "oO0Oo" in line)


def to_show(lines: Iterable[str]) -> List[str]:
    """Return the last distinct lines, without secrets. A unit that is restarted again and again repeats itself."""
    shown: List[str] = []
    for line in dict.fromkeys(_CONNECTION.sub("", logged) for logged in reversed(list(lines))):
        safe = without_secrets(line)[:_SHOWN_CHARACTERS]
        if safe and safe not in shown:
            shown.insert(0, safe)
        if len(shown) == _SHOWN_LINES:
            break
    return shown
