# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The configuration files of a server, as its host has them.

This module is private to the collection redis_ha.sentinel.
"""

import os
from typing import Callable, List, Mapping, NamedTuple, Optional, Sequence

from .directives import END_OF_INCLUDE, Line, parse
from .machine import Machine

_MAX_DEPTH = 8
"""A file may include itself."""


class Files(NamedTuple):
    """The ``lines`` of a server's files, in the order in which it reads them.

    ``included`` has those from included files once more. ``paths`` has the files, and ``acl_paths`` that of the users.
    """

    lines: List[Line]
    included: List[Line]
    paths: List[str]
    acl_paths: List[str]


def source_of(path: str, mounts: Optional[Mapping[str, str]]) -> str:
    """Return where the host has a file of a server; empty if it is in none of the ``mounts`` of its container."""
    if mounts is None:
        return path
    for place, source in sorted(mounts.items(), reverse=True):
        if path and f"{os.path.normpath(path)}/".startswith(f"{place.rstrip('/')}/"):
            return source and os.path.normpath(os.path.join(source, os.path.relpath(path, place)))
    return ""


def read_files(machine: Machine, file: str, locate: Callable[[str], str], folder: str = "/") -> Files:
    """Read a file of the host and all that it includes, and then the users' file.

    Args:
        machine: The host.
        file: The main file, as the host has it.
        locate: Returns where the host has a path of the server; empty if it has not.
        folder: The server's working folder, unless a line sets another.
    """
    found = Files([], [], [], [])

    def read(path: str, depth: int) -> None:
        nonlocal folder
        found.paths.append(path)
        for name, words in parse(machine.read(path)):
            found.lines.append((name, words))
            found.included.extend([(name, words)] if depth else [])
            if name == "dir" and words:
                folder = os.path.join(folder, words[0])
            elif name == "include" and words and depth < _MAX_DEPTH:
                pattern = locate(os.path.join(folder, words[0]))
                is_pattern = bool(set(pattern) & set("*?["))
                # Only the folder shows that a file of a pattern has been deleted.
                found.paths.extend(machine.find(os.path.dirname(pattern)) if is_pattern else [])
                for it in machine.find(pattern) if is_pattern else [pattern]:
                    read(it, depth + 1)
                found.lines.append(END_OF_INCLUDE)

    read(file, 0)
    users = last_value(found.lines, "aclfile")
    found.acl_paths.extend([locate(os.path.join(folder, users))] if users else [])
    # That file has no quotes.
    rows = (line.split() for path in found.acl_paths for line in machine.read(path).splitlines())
    found.lines.extend(("user", words[1:]) for words in rows if words[:1] == ["user"])
    return found


def last_value(lines: Sequence[Line], name: str) -> str:
    """Return the first argument of a directive's last line; empty if there is none. It may be a password."""
    return next((words[0] for it, words in reversed(lines) if it == name and words), "")
