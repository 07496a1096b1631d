# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which lines of a log explain why a server is not back.

Pure. This module is private to the collection redis_ha.sentinel.
"""

import re
import time
from typing import Iterable, Iterator, List, Optional

from .secrets import without_secrets

_SHOWN_LINES, _SHOWN_CHARACTERS = 6, 300
_ROUTINE = (
    r"^(Starting|Started|Stopping|Stopped|Failed to start) |Deactivated successfully|Succeeded|Consumed|Scheduled restart"
    r"|repeated too quickly|Failed with result|FATAL CONFIG FILE ERROR|^[-+ _.|(`]|^[0-9a-f]*$"
    r"|^[0-9-]* [0-9:.]* .* (container|image) |oO0Oo|version=|Configuration loaded|Server initialized"
    r"|[Ss]upervis(ed|ion) |requested shutdown|ready to exit|Sentinel ID is|Connection with .* lost|signal-handler"
    r"|WARNING.*(overcommit|Transparent|TCP backlog|authentication)|Warning: no config"
    r"|CONFIG REWRITE executed with success|modifier in the user description"
)
"""The lines of an ordinary start or stop, which explain nothing."""


def relevant(lines: Iterable[str], since_s: Optional[float] = None) -> Iterator[str]:
    """Yield the warnings and errors among a server's lines. ``since_s`` is given for a log file.

    Other lines count only outside a log file, where they are from the server's start or from systemd.
    """
    for line in _without_crash_reports(lines):
        entry = re.match(r"\d+:[MSCX] (\d+ \w+ \d+ [\d:]+)\S* (.) (.*)", line)
        if entry and since_s and time.mktime(time.strptime(entry.group(1), "%d %b %Y %H:%M:%S")) < int(since_s):
            continue
        if entry and (entry.group(2) == "#" or re.search("[Ee]rror|[Uu]nable to|ERR|NOAUTH|WRONGPASS", line)):
            yield from [entry.group(3)] * (not re.search(_ROUTINE, entry.group(3)))
        elif not (entry or since_s or re.search(_ROUTINE, line)):
            yield re.sub(r"^\S*\.service: ", "", line)


def _without_crash_reports(lines: Iterable[str]) -> Iterator[str]:
    """A crash report has the clients' commands, so only its headline is kept."""
    is_report = False
    for line in lines:
        is_report = "BUG REPORT START" in line or (is_report and not re.search("BUG REPORT END|oO0Oo", line))
        if not is_report or re.search("crashed by signal|Guru Meditation|==> .* is not true", line):
            yield line


def to_show(lines: Iterable[str]) -> List[str]:
    """Return the last distinct lines, without secrets. A unit that is restarted again and again repeats itself."""
    shown: List[str] = []
    for line in reversed(list(lines)):
        safe = without_secrets(line)[:_SHOWN_CHARACTERS]
        if safe and safe not in shown:
            shown.insert(0, safe)
        if len(shown) == _SHOWN_LINES:
            break
    return shown
