# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds what is sure to keep a node from starting with its files. Redis has no option to test a file.

The server reads the text from its input, and ends before it opens a port, writes a file, loads a module or reads data.
What it would find only later is tested here, where that is simple. A check that cannot run finds nothing.

This module is private to the collection redis_ha.sentinel.
"""

import os
import re
from typing import Callable, Iterator, List, NamedTuple, Optional, Sequence, Tuple

from .._model.settings_table import canonical_name
from .config import Files, Place, is_pattern, last_value
from .directives import DISABLED, END_OF_INCLUDE, Line
from .launch import Launch
from .machine import Answer, Machine
from .saved_values import Node, known_directives
from .secrets import safe_directive, without_secrets
from .units import Units

_TIMEOUT_S = 10
_WITH_PATH = ("include", "logfile", "dir")
"""While it parses these, the server would read a further file, create one, or look for a folder."""
_BAD_LAST_LINE = "port none"
"""The server ends at the first bad line. If that is this one, it has accepted all others."""
_NO_START = ("port 0", "aclfile /dev/null/none")
"""With these, a server that has accepted its text ends before it reads any data."""
_OF_A_MODULE = re.compile(r".*\..*|(search|json|bf|cf|ts|vset)-.*")
_TLS_FILES = ("tls-cert-file", "tls-key-file", "tls-ca-cert-file", "tls-client-cert-file", "tls-client-key-file")


class _Directive(NamedTuple):
    name: str
    words: List[str]
    place: Place

    def fault(self, reason: str) -> str:
        """Say why the server would end at this line. Any word of it may be a password."""
        name = safe_directive(f"{self.place.typed.lower().expandtabs()} ")
        line = f"line {self.place.number} ({name})" if name else f"line {self.place.number}"
        return f"{self.place.path}, {line}: {reason}"


def start_fault(machine: Machine, units: Units, launch: Launch, files: Files, node: Node) -> str:
    """Return why the node would not start from these files; empty if nothing shows that."""
    if not (launch.program and launch.has_command_line and files.paths[0] in launch.command):
        return ""
    check = _Check(machine, launch, files, node)
    # Such a unit may make a folder or a file before it starts the server, or run it as another user.
    may_prepare = units[launch.unit].get("ExecStartPre") or units.is_edited(launch.unit)
    if may_prepare:
        return check.rejected_line()
    return check.rejected_line() or next(check.faults_of_paths(), "")


class _Check:
    def __init__(self, machine: Machine, launch: Launch, files: Files, node: Node) -> None:
        self.machine, self.launch, self.files, self.node = machine, launch, files, node
        self.as_node = machine.as_user_of(launch.pid)
        self.directives = [
            _Directive(*line, place)
            for line, place in zip(files.lines, files.places)
            if line != END_OF_INCLUDE and not line[0].startswith(DISABLED)
        ]

    def _run(self, *words: str, text: str = "") -> Answer:
        return self.machine.run(*self.as_node, *words, timeout_s=_TIMEOUT_S, data=text.encode())

    def _last(self, name: str) -> Optional[_Directive]:
        """Return the line that decides a setting, if it has one value that is not empty."""
        last = next((directive for directive in reversed(self.directives) if directive.name == name), None)
        is_effective = last and len(last.words) == 1 and last.words[0] and name not in self.launch.options
        return last if is_effective else None

    def rejected_line(self) -> str:
        """Return the first line that the server rejects, with its reason."""
        parsed = [directive for directive in self.directives if not _is_only_a_path(directive)]
        text = "\n".join([*map(self._as_typed, parsed), _BAD_LAST_LINE])
        said = self._run(self.launch.program, "-", text=text).error
        error = re.search(r"at line (\d+)\n>>> .*\n(.*)", said)
        if not error:
            return ""
        if int(error[1]) <= len(parsed):
            return parsed[int(error[1]) - 1].fault(f'the server says "{without_secrets(error[2])}"')
        return self._unknown_name() or self._users_in_two_places()

    def _as_typed(self, directive: _Directive) -> str:
        if directive.place.path not in self.files.acl_paths:
            return directive.place.typed
        # An aclfile has no quotes, so any that it has are part of a word.
        escaped = (word.replace("\\", "\\\\").replace('"', '\\"') for word in directive.words)
        return " ".join(["user", *(f'"{word}"' for word in escaped)])

    def _unknown_name(self) -> str:
        """Redis 8 accepts any name at first, because a module may know it. So let it go on, with only such lines."""
        known = {*known_directives(self.node), "include", "replicaof"}
        doubted = [directive for directive in self.directives if directive.name not in known]
        modules = [line for line in self.files.lines if line[0] == "loadmodule"]
        if modules or "loadmodule" in self.launch.options or "loadmodule" in self.node.values:
            # A module does not report every setting, and one that is not loaded yet may have any.
            doubted = [directive for directive in doubted if not _OF_A_MODULE.fullmatch(directive.name)]
            doubted = doubted if self._has_loaded(modules) else []
        if not doubted:
            return ""
        text = "\n".join([*(directive.place.typed for directive in doubted), *_NO_START])
        logged = self._run(self.launch.program, "-", text=text).out
        unknown = re.findall(r"# (?:>>> '|Unused Module Configuration: )([^\s']+)", logged)
        unknown = [canonical_name(name.lower()) for name in unknown]
        found = next((directive for directive in doubted if directive.name in unknown), None)
        return found.fault("the server has no such setting") if found else ""

    def _has_loaded(self, modules: Sequence[Line]) -> bool:
        mapped = self.machine.read(f"/proc/{self.launch.pid}/maps")
        return all(words and self.machine.real_path(words[0]) in mapped for _name, words in modules)

    def _users_in_two_places(self) -> str:
        users = (directive for directive in self.directives if directive.name == "user")
        in_config = next((user for user in users if user.place.path not in self.files.acl_paths), None)
        if in_config and self._last("aclfile"):
            return in_config.fault("the server allows no user here beside an aclfile")
        return ""

    def faults_of_paths(self) -> Iterator[str]:
        """Yield each file or folder that the node needs at its start, and that is missing or closed to its user."""
        main_file = self.files.paths[0]
        if self._fails("-r", main_file):
            yield f"{main_file}: the node's user may not read it"
        for directive, fault in self._needed_paths():
            path = directive.words[0]
            # Where a relative path begins depends on the unit.
            reason = fault(path) if os.path.isabs(path) else ""
            if reason:
                yield directive.fault(reason)

    def _needed_paths(self) -> Iterator[Tuple[_Directive, Callable[[str], str]]]:
        for directive in (directive for directive in self.directives if directive.words):
            if directive.name in ("include", "loadmodule") and not is_pattern(directive.words[0]):
                yield directive, self._unreadable
            elif directive.name == "dir":
                yield directive, self._closed_folder
        tests = {"aclfile": self._unreadable, "logfile": self._unwritable, "unixsocket": self._uncreatable}
        tests.update(dict.fromkeys(self._tls_files(), self._unreadable))
        for last in filter(None, map(self._last, tests)):
            yield last, tests[last.name]

    def _tls_files(self) -> Sequence[str]:
        has_port = self._last("tls-port") and last_value(self.files.lines, "tls-port") != "0"
        return _TLS_FILES if has_port else ()

    def _unreadable(self, path: str) -> str:
        return "that file is missing, or the node's user may not read it" if self._fails("-r", path) else ""

    def _closed_folder(self, path: str) -> str:
        return "that folder is missing, or the node's user may not enter it" if self._fails("-x", f"{path}/") else ""

    def _unwritable(self, path: str) -> str:
        if path.startswith(("/dev/", "/proc/")):
            return ""
        if not self.machine.may(path):
            return self._uncreatable(path)
        return "the node's user may not write to that file" if self._fails("-w", path) else ""

    def _uncreatable(self, path: str) -> str:
        folder = f"{os.path.dirname(path)}/"
        return "its folder is missing, or the node's user may not write to it" if self._fails("-w", folder) else ""

    def _fails(self, test: str, path: str) -> bool:
        """Test a path as the node's user. Its unit may have mounts of its own, so the test must fail among those too."""
        in_unit = f"/proc/{self.launch.pid}/root{path}"
        if self.machine.may(in_unit) and not self.machine.may(path):
            return False
        answer = self._run("test", test, path)
        return answer.status == 1 and not answer.error


def _is_only_a_path(directive: _Directive) -> bool:
    """Return whether to keep a line from the server. With another number of words, the server only rejects the line."""
    return directive.name in _WITH_PATH and len(directive.words) == 1
