# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compares the servers of a host with their files, and keeps a note of the last known state beside each redis.conf.

Only names, and values that cannot be secret, leave the host. The controller's ``FileComparison`` explains the answer.

This module is private to the collection redis_ha.sentinel.
"""

import os
import re
from typing import Any, Dict, List, Mapping, NamedTuple, Optional, Sequence, Tuple

from .config import Files, last_value, read_files, with_real_dir
from .directives import RULES, USER, Line, Values, fingerprint, login_with, parse, values_of
from .launch import Launch, find_launch
from .left_copy import RESUME, SIGNATURE, circumstances, has_same_comments, judge
from .machine import Machine
from .note import Note
from .pending_or_unsaved import OVERRIDDEN, UNSAVED, DifferenceRow, State, compare, is_of_user, learned, state_of
from .processes import Processes
from .save_lines import joined_text, with_one_save_line
from .saved_values import Node, saved_values, sets_default_user, values_after_restart
from .sentinel_file import compare_sentinel
from .start_check import start_fault
from .units import Units

COMPARE, CHECK_START, JOIN_SAVE_LINES = "compare", "check_start", "join_save_lines"
"""What the controller may ask about a node's files."""
_RESERVED_FILES = 32
"""A node keeps this many file descriptors for itself."""


def compare_files(machine: Machine, questions: Sequence[Mapping[str, Any]]) -> Dict[str, Dict[str, Any]]:
    """Return the answer about each server, by its address. ``HostFiles.compare`` on the controller asks the questions."""
    processes, units = Processes(machine), Units(machine)
    units.load(filter(None, (server.unit for server in processes.servers.values())))
    answers: Dict[str, Dict[str, Any]] = {}
    for asked in questions:
        try:
            answers[asked["address"]] = _answer(machine, processes, units, asked)
        except ProcessLookupError:
            answers[asked["address"]] = {"fault": "the server's process has just ended"}
    return answers


def _answer(machine: Machine, processes: Processes, units: Units, asked: Mapping[str, Any]) -> Dict[str, Any]:
    launch = find_launch(machine, processes, units, asked["pid"], asked["container"])
    if not (launch.pid and machine.may(asked["file"], os.R_OK)):
        return {"fault": "the server's process or its file is out of reach"}
    if asked["is_sentinel"]:
        return compare_sentinel(machine, launch, asked)
    node_files = _NodeFiles(machine, asked["file"], launch, Node(**asked["running"]))
    if asked["action"] == CHECK_START:
        return {"start_fault": start_fault(machine, units, launch, node_files.read(asked["file"]), node_files.node)}
    if asked["action"] == JOIN_SAVE_LINES:
        return {"fault": node_files.join_save_lines()}
    return node_files.answer(asked)


class _Result(NamedTuple):
    """A comparison's ``differences``, the files' ``saved`` values and their state ``now``, and what is ``known`` after it."""

    differences: List[DifferenceRow]
    saved: Values
    now: State
    known: State


def _is_as_known(files: Files, result: _Result) -> bool:
    """Return whether redis.conf is in its last known state. The users of an aclfile are not part of it."""
    has_known_users = bool(files.acl_paths) or result.known.users == result.now.users
    return has_known_users and not result.known.is_partial and result.known.settings == result.now.settings


def _has_unsaved_line(files: Files, differences: Sequence[DifferenceRow]) -> bool:
    """Return whether a rewrite would save an unsaved value. It saves no user of an aclfile."""
    names = [difference.name for difference in differences if difference.kind == UNSAVED]
    return any(not (files.acl_paths and is_of_user(name)) for name in names)


def _saved_master(lines: Sequence[Line]) -> str:
    words = next((words for name, words in reversed(lines) if name == "replicaof"), [])
    is_address = len(words) == 2 and words[1].isdecimal()
    return ":".join(words) if is_address else ""


def _ignores_requirepass(lines: Sequence[Line], changed: Sequence[str]) -> bool:
    return sets_default_user(lines) and "requirepass" in changed and f"{USER}default" not in changed


def _without_users(values: Values) -> Values:
    return {name: value for name, value in values.items() if not is_of_user(name)}


def _new_values(result: _Result) -> Values:
    """Return the values that a restart would change. A user's rules stay here, because they may hold a mistyped password."""
    names = (difference.name for difference in result.differences if difference.kind != OVERRIDDEN)
    known = (name for name in names if name in result.saved or name.startswith(USER))
    return {name: result.saved.get(name, "") for name in known if not name.startswith(RULES)}


class _NodeFiles:
    """A node's redis.conf, with its copy and its note."""

    def __init__(self, machine: Machine, file: str, launch: Launch, node: Node) -> None:
        self.node = node._replace(is_in_container=bool(launch.root))
        limit = re.search(r"Max open files +(\d+)", machine.read(f"/proc/{launch.pid}/limits"))
        if limit:
            self.node = self.node._replace(most_clients=str(int(limit[1]) - _RESERVED_FILES))
        self.machine, self.file, self.launch = machine, file, launch
        self.copy, self.folder = f"{file}.redis_ha_copy", machine.link(f"/proc/{launch.pid}/cwd") or "/"
        self.note = Note(machine, file, self.node)
        self.salt = self.note.salt

    def read(self, source: str) -> Files:
        """Read the file or its copy, with all that it includes."""
        return read_files(self.machine, source, lambda path: self.launch.root + path, self.folder)

    def answer(self, asked: Mapping[str, Any]) -> Dict[str, Any]:
        """Return the fields of the controller's ``FileComparison``, and write the note if that is asked for."""
        verdict = self._judge_copy() if asked["has_left_copy"] else ""
        is_of_copy = asked["of_copy"] or verdict == RESUME
        source = self.copy if is_of_copy else self.file
        files = self.read(source)
        if not all(self.machine.may(path, os.R_OK) for path in (*files.paths, *files.acl_paths)):
            return {"verdict": verdict, "fault": "an included file or its aclfile cannot be read"}
        joined = with_one_save_line(files, self.node)
        files = files._replace(lines=self._resolved(joined or files.lines), places=[])
        result = self._compare(files, self._rewritten_lines() if is_of_copy else [])
        changed = [difference.name for difference in result.differences]
        shadowed = self._shadowed(source, files, changed)
        has_unsaved = _has_unsaved_line(files, result.differences)
        changed_s = self._vouched_s(files, has_unsaved)
        may_be_edited_back = has_unsaved and changed_s is None
        if asked["writes_note"]:
            included = sorted({*shadowed, *self._settings_of(files.included)})
            self.note.write(result.known, self._circumstances_of_copy(source), included, changed_s)
        return {
            "verdict": verdict,
            "differences": [difference._asdict() for difference in result.differences],
            "new_values": _new_values(result),
            "new_master_login": self._new_master_login(files.lines, changed),
            "save_line": self._save_line if joined else "",
            "knows_every_edit": result.known.is_whole,
            "is_unedited": _is_as_known(files, result) and not may_be_edited_back,
            "has_started_from_files": self._are_old([*files.paths, *files.acl_paths, *self.launch.unit_files]),
            "saved_master": _saved_master(files.lines),
            "has_included_role": any(name == "replicaof" for name, _words in files.included),
            "ignores_requirepass": _ignores_requirepass(files.lines, changed),
            "may_rewrite": self._may_rewrite(result.saved, files),
            "has_aclfile": bool(files.acl_paths),
            "has_command_line": self.launch.has_command_line,
            "shadowed": shadowed,
        }

    def join_save_lines(self) -> str:
        """Make one line of those that a rewrite has split. Return why that has failed; empty if it has not."""
        if not with_one_save_line(self.read(self.file), self.node):
            return ""
        try:
            self.machine.edit(self.file, lambda text: joined_text(text, self._save_line), f"{self.file}.redis_ha_new")
        except OSError as error:
            return str(error.strerror)
        return ""

    @property
    def _save_line(self) -> str:
        return f"save {self.node.values['save']}"

    def _new_master_login(self, lines: Sequence[Line], changed: Sequence[str]) -> Dict[str, str]:
        """Return how the node would log in to its master, if a restart changes that and its files alone decide it."""
        names = {"masterauth", "masteruser"}
        if names.isdisjoint(changed) or not names.isdisjoint(self.launch.options):
            return {}
        login = login_with(last_value(lines, "masterauth"), self.node.salt)
        return {"user": last_value(lines, "masteruser"), "password": login.split()[-1]}

    def _compare(self, files: Files, rewritten: Sequence[Line]) -> _Result:
        lines, options = files.lines, self.launch.options
        now = state_of(lines, options, self.node, self.salt)
        known = self._known(files, now)
        differences = compare(lines, options, self.node, known, rewritten)
        saved = values_after_restart(lines, options, self.node)
        return _Result(differences, saved, now, learned(known, now, saved, self.node, differences, bool(rewritten)))

    def _rewritten_lines(self) -> List[Line]:
        """Return the lines of the file if the node has rewritten it since it was copied."""
        text = self.machine.read(self.file)
        return [] if text == self.machine.read(self.copy) else parse(text)

    def _resolved(self, lines: Sequence[Line]) -> List[Line]:
        return with_real_dir(self.machine, lines, self.folder, self.node.is_in_container)

    def _known(self, files: Files, now: State) -> State:
        """Return the last known state: the files themselves if the node has started from them, or else the note's."""
        known = self.note.state(now)
        if self._are_old(files.acl_paths or files.paths):
            known = known._replace(users=now.users)
        if self._are_old([*files.paths, *self.launch.unit_files]):
            known = known._replace(settings=now.settings, is_partial=False, knows_renames=True)
        return known

    def _are_old(self, paths: Sequence[str]) -> bool:
        """Return whether the node has started from these files. A node never starts from a killed run's copy."""
        started_s = self.machine.started_s(self.launch.pid)
        return self.copy not in paths and all(self.machine.changed_s(path) <= started_s for path in paths)

    def _vouched_s(self, files: Files, has_unsaved: bool) -> Optional[float]:
        """Return the ctime of the files; ``None`` if an unsaved value may have been saved and then edited out again.

        That edit leaves the files as the note has them, so only their time shows it. A copy inherits the answer.
        """
        if self.copy in files.paths:
            return self.note.changed_s
        changed_s = max(map(self.machine.changed_s, files.paths))
        is_untouched = changed_s == self.note.changed_s or changed_s <= self.machine.started_s(self.launch.pid)
        return changed_s if is_untouched or not has_unsaved else None

    def _alone(self, path: str) -> Tuple[Values, Node]:
        """Return the values of a file without those that it includes, and the values that a rewrite puts into it."""
        lines, node = self._resolved(parse(self.machine.read(path))), self.node
        values = saved_values(lines, node, node.salt)
        if any(name == "aclfile" for name, _words in lines):
            return _without_users(values), node._replace(values=_without_users(node.values))
        return values, node

    def _judge_copy(self) -> str:
        copy = self.machine.read(self.copy)
        may_be_rewrite = has_same_comments(copy, self.machine.read(self.file))
        then = self.note.copy if self.note.copy.get("text") == fingerprint(self.salt, copy) else {}
        return judge(self._alone(self.copy)[0], *self._alone(self.file), may_be_rewrite, then, self.salt)

    def _circumstances_of_copy(self, source: str) -> Mapping[str, Any]:
        if source == self.copy:
            return self.note.copy
        text = fingerprint(self.salt, self.machine.read(source))
        return {"text": text, **circumstances(*self._alone(source), self.salt)}

    def _may_rewrite(self, saved: Values, files: Files) -> bool:
        """A rewrite copies each user and module into the main file, and a node does not start with the same one twice."""
        is_included = any(name in ("user", "loadmodule") for name, _words in files.included)
        has_saved_modules = self.node.values.get("loadmodule") in (None, saved.get("loadmodule"))
        return has_saved_modules and not (is_included or self.node.may_spoil_passwords)

    def _settings_of(self, lines: Sequence[Line]) -> List[str]:
        return [name for name in values_of(lines, "") if name in self.node.values and not is_of_user(name)]

    def _shadowed(self, source: str, files: Files, changed: Sequence[str]) -> List[str]:
        """Return the settings whose edit in an included file has no effect, because a rewrite has saved the old value."""
        _head, signature, tail = self.machine.read(source).partition(SIGNATURE)
        appended, included, last = (values_of(lines, "") for lines in (parse(tail), files.included, files.lines))
        overridden = (name for name in self._settings_of(files.included) if included[name] != last[name])
        edited = [name for name in overridden if included[name] != appended.get(name, included[name])]
        deleted = set(self.note.included if signature else ()).intersection(last) - {*included, *changed}
        return sorted({*edited, *deleted})
