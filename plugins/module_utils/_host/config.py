# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The configuration files of a server, as its host has them.

This module is private to the collection redis_ha.sentinel.
"""

import os
from typing import Callable, List, Mapping, NamedTuple, Optional, Sequence

from .directives import END_OF_INCLUDE, Line, numbered_lines
from .machine import Machine

_MAX_DEPTH = 8
"""A file may include itself."""


class Place(NamedTuple):
    """Where a directive stands, and its line as it is typed. The typed line may have a password."""

    path: str
    number: int
    typed: str


class Files(NamedTuple):
    """The ``lines`` of a server's files, in the order in which it reads them.

    Attributes:
        places: The place of each line.
        included: The lines that come from included files. They are in ``lines`` too.
        paths: The main file, the included files, and the folder of each included pattern.
        acl_paths: The aclfile, if the server has one.
    """

    lines: List[Line]
    places: List[Place]
    included: List[Line]
    paths: List[str]
    acl_paths: List[str]

    def add(self, line: Line, place: Place) -> None:
        self.lines.append(line)
        self.places.append(place)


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
        locate: Returns where the host has a path of the server; empty if the host lacks that path.
        folder: The server's working folder, unless a line sets another.
    """
    found = Files([], [], [], [], [])

    def read(path: str, depth: int) -> None:
        nonlocal folder
        found.paths.append(path)
        for number, typed, (name, words) in numbered_lines(machine.read(path)):
            found.add((name, words), Place(path, number, typed))
            if depth:
                found.included.append((name, words))
            if name == "dir" and words:
                folder = folder_after(folder, words[0])
            elif name == "include" and words and depth < _MAX_DEPTH:
                for included in _matches(machine, locate(os.path.join(folder, words[0])), found):
                    read(included, depth + 1)
                found.add(END_OF_INCLUDE, Place(path, number, ""))

    read(file, 0)
    aclfile = last_value(found.lines, "aclfile")
    if aclfile:
        _read_users(machine, locate(os.path.join(folder, aclfile)), found)
    return found


def with_real_dir(machine: Machine, lines: Sequence[Line], folder: str, is_in_container: bool) -> List[Line]:
    """Spell ``dir`` as a server reports and rewrites it, whose working folder is ``folder``."""
    real_path = os.path.normpath if is_in_container else machine.real_path
    return [
        (name, [real_path(folder_after(folder, " ".join(words)))] if name == "dir" else words) for name, words in lines
    ]


def folder_after(folder: str, named: str) -> str:
    """Return the working folder after a line ``dir``. A running server has changed to a relative one already."""
    relative = os.path.normpath(named)
    has_changed_to_it = relative.startswith("..") or folder.endswith(f"/{relative}")
    return folder if has_changed_to_it else os.path.join(folder, named)


def is_pattern(path: str) -> bool:
    return bool(set(path) & set("*?["))


def _matches(machine: Machine, path: str, found: Files) -> List[str]:
    if not is_pattern(path):
        return [path]
    # Only the folder shows that a file of a pattern has been deleted.
    found.paths.extend(machine.find(os.path.dirname(path)))
    return machine.find(path)


def _read_users(machine: Machine, path: str, found: Files) -> None:
    found.acl_paths.append(path)
    for number, typed in enumerate(machine.read(path).splitlines(), 1):
        # An aclfile has no quotes.
        words = typed.split()
        if words[:1] == ["user"]:
            found.add(("user", words[1:]), Place(path, number, typed))


def last_value(lines: Sequence[Line], name: str) -> str:
    """Return the first argument of a directive's last line; empty if there is none. It may be a password."""
    return next((words[0] for directive, words in reversed(lines) if directive == name and words), "")
