# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The configuration files of a server, as its host has them.

This module is private to the collection redis_ha.sentinel.
"""

import os
import re
from typing import Dict, Mapping, Optional

from .machine import Machine

_MAX_DEPTH = 8
"""A file may include itself."""


def source_of(path: str, mounts: Optional[Mapping[str, str]]) -> str:
    """Return where the host has a file of a server; empty if it is in none of the ``mounts`` of its container."""
    if mounts is None:
        return path
    for place, source in sorted(mounts.items(), reverse=True):
        if path and f"{os.path.normpath(path)}/".startswith(f"{place.rstrip('/')}/"):
            return source and os.path.normpath(os.path.join(source, os.path.relpath(path, place)))
    return ""


def read_settings(machine: Machine, file: str, mounts: Optional[Mapping[str, str]]) -> Dict[str, str]:
    """Return the last value of each directive in a file and in those that it includes. It has the passwords too."""
    found = {"dir": "/"}

    def read(pattern: str, depth: int) -> None:
        for path in machine.find(source_of(pattern, mounts)) if depth < _MAX_DEPTH else ():
            for name, quoted in re.findall(r"^[ \t]*([\w-]+)[ \t]+(.*)", machine.read(path), re.M):
                value = found[name.lower()] = quoted.strip().strip("\"'")
                if name.lower() == "include":
                    read(os.path.join(found["dir"], value), depth + 1)

    read(file, 0)
    return found
