# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compares the servers of a host with their files, and keeps a note of the last known state beside each redis.conf.

Only names, and values that cannot be secret, leave the host. The controller's ``Comparison`` explains the answer.

This module is private to the collection redis_ha.sentinel.
"""

import json
import os
import re
from typing import Any, Dict, List, Mapping, NamedTuple, Optional, Sequence, Tuple

from .._model.settings_table import canonical_name
from .comparison import (
    UNSAVED,
    Difference,
    Node,
    State,
    compare,
    is_of_user,
    learned,
    saved_values,
    sentinel_edits,
    sets_default_user,
    state_of,
    values_after_restart,
)
from .config import Files, read_files
from .containers import inspect
from .directives import USER, Line, Values, fingerprint, parse, values_of
from .left_copy import RESUME, SIGNATURE, circumstances, has_same_comments, judge
from .machine import Machine
from .processes import Processes
from .units import Units

NOTE_FORMAT = 1
_RESERVED_FILES = 32
"""A node keeps this many file descriptors for itself."""


class Launch(NamedTuple):
    """How a server was started.

    Attributes:
        root: Where the host has the server's root folder; empty if that is its own.
        command: Its command line, from its unit or container. The server has overwritten the one in /proc.
        unit_files: The files of its unit that have a command line.
    """

    pid: str
    root: str = ""
    command: str = ""
    unit_files: Sequence[str] = ()

    @property
    def options(self) -> List[str]:
        return [canonical_name(it.lower()) for it in re.findall(r"(?<!\S)--([\w-]+)", self.command)]

    @property
    def has_command_line(self) -> bool:
        """Whether ``command`` shows every option. A wrapper or a variable may add some."""
        return ".conf" in self.command and "$" not in self.command


def compare_files(machine: Machine, questions: Sequence[Mapping[str, Any]]) -> Dict[str, Dict[str, Any]]:
    """Return the comparison of each server, by its address. ``HostFiles.compare`` on the controller asks the questions."""
    processes, units = Processes(machine), Units(machine)
    units.load(filter(None, (it.unit for it in processes.servers.values())))
    found: Dict[str, Dict[str, Any]] = {}
    for asked in questions:
        launch = _launch(machine, processes, units, asked)
        if not (launch.pid and machine.may(asked["file"], os.R_OK)):
            found[asked["address"]] = {"fault": "the server's process or its file is out of reach"}
        elif asked["is_sentinel"]:
            edits = sentinel_edits(parse(machine.read(asked["file"])), asked["running"])
            found[asked["address"]] = {"differences": [it._asdict() for it in edits]}
        else:
            found[asked["address"]] = _NodeFiles(machine, asked["file"], launch, Node(**asked["running"])).answer(asked)
    return found


def _launch(machine: Machine, processes: Processes, units: Units, asked: Mapping[str, Any]) -> Launch:
    if asked["container"]:
        for it in inspect(machine, *asked["container"].split("/", 1)) or ():
            servers = (server.pid for server in processes.below(str(it["State"]["Pid"])))
            pids = [
                pid for pid in servers if pid in processes.servers and processes.servers[pid].own_pid == asked["pid"]
            ]
            return Launch(pids[0], f"/proc/{pids[0]}/root", " ".join(it["Args"])) if pids else Launch("")
    process = processes.by_pid.get(asked["pid"])
    # If a server runs in a container, the PID that it reports may be another process on the host.
    if asked["container"] or not (process and re.search("redis|valkey", " ".join(process.words))):
        return Launch("")
    unit = units[process.unit] if process.unit else {}
    if unit.get("MainPID") != process.pid:
        return Launch(process.pid)
    paths = f"{unit.get('FragmentPath', '')} {unit.get('DropInPaths', '')}".split()
    return Launch(process.pid, "", unit.get("ExecStart", ""), [it for it in paths if "ExecStart=" in machine.read(it)])


class _Result(NamedTuple):
    """A comparison's ``differences``, the files' ``saved`` values and their state ``now``, and what is ``known`` after it."""

    differences: List[Difference]
    saved: Values
    now: State
    known: State


def _is_as_known(files: Files, result: _Result) -> bool:
    """Return whether redis.conf is in its last known state. The users of an aclfile are not part of it."""
    has_known_users = bool(files.acl_paths) or result.known.users == result.now.users
    return has_known_users and not result.known.is_partial and result.known.settings == result.now.settings


def _has_unsaved_line(files: Files, differences: Sequence[Difference]) -> bool:
    """Return whether a rewrite would save an unsaved value. It saves no user of an aclfile."""
    names = [difference.name for difference in differences if difference.kind == UNSAVED]
    return any(not (files.acl_paths and is_of_user(name)) for name in names)


def _saved_master(lines: Sequence[Line]) -> str:
    words = next((words for name, words in reversed(lines) if name == "replicaof"), [])
    is_address = len(words) == 2 and words[1].isdecimal()
    return ":".join(words) if is_address else ""


def _ignores_requirepass(lines: Sequence[Line], changed: Sequence[str]) -> bool:
    return sets_default_user(lines) and "requirepass" in changed and f"{USER}default" not in changed


class _NodeFiles:
    """A node's redis.conf, with its copy and its note."""

    def __init__(self, machine: Machine, file: str, launch: Launch, node: Node) -> None:
        limit = re.search(r"Max open files +(\d+)", machine.read(f"/proc/{launch.pid}/limits"))
        self.node = node._replace(most_clients=str(int(limit[1]) - _RESERVED_FILES)) if limit else node
        self.machine, self.file, self.launch = machine, file, launch
        self.copy, self.folder = f"{file}.redis_ha_copy", machine.link(f"/proc/{launch.pid}/cwd") or "/"
        try:
            note = json.loads(machine.read(f"{file}.redis_ha_note"))
        except ValueError:
            note = None
        self.note = note if isinstance(note, dict) and note.get("format") == NOTE_FORMAT else {}
        self.noted = self.note if self.note.get("run_id") == node.run_id else {}
        self.salt = self.note.get("salt") or os.urandom(16).hex()

    def answer(self, asked: Mapping[str, Any]) -> Dict[str, Any]:
        """Return the fields of the controller's ``Comparison``, and write the note if that is asked for."""
        verdict = self._judge_copy() if asked["has_left_copy"] else ""
        is_of_copy = asked["of_copy"] or verdict == RESUME
        source = self.copy if is_of_copy else self.file
        files = read_files(self.machine, source, lambda path: self.launch.root + path, self.folder)
        if not all(self.machine.may(path, os.R_OK) for path in (*files.paths, *files.acl_paths)):
            return {"verdict": verdict, "fault": "an included file or its aclfile cannot be read"}
        files = files._replace(lines=self._resolved(files.lines))
        result = self._compare(files, self._rewritten_lines() if is_of_copy else [])
        changed = [difference.name for difference in result.differences]
        shadowed = self._shadowed(source, files, changed)
        has_unsaved = _has_unsaved_line(files, result.differences)
        changed_s = self._vouched_s(files, has_unsaved)
        may_be_edited_back = has_unsaved and changed_s is None
        if asked["writes_note"]:
            self._write_note(result.known, source, sorted({*shadowed, *self._settings_of(files.included)}), changed_s)
        return {
            "verdict": verdict,
            "differences": [difference._asdict() for difference in result.differences],
            "knows_every_edit": result.known.is_whole,
            "is_unedited": _is_as_known(files, result) and not may_be_edited_back,
            "saved_master": _saved_master(files.lines),
            "has_included_role": any(name == "replicaof" for name, _words in files.included),
            "ignores_requirepass": _ignores_requirepass(files.lines, changed),
            "may_rewrite": self._may_rewrite(result.saved, files),
            "has_aclfile": bool(files.acl_paths),
            "has_command_line": self.launch.has_command_line,
            "shadowed": shadowed,
        }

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
        """Spell ``dir`` as the node reports it."""
        real = os.path.normpath if self.launch.root else self.machine.real_path
        return [(name, [real(os.path.join(self.folder, *it))] if name == "dir" else it) for name, it in lines]

    def _known(self, files: Files, now: State) -> State:
        """Return the last known state: the files themselves if the node has started from them, or else the note's."""
        started_s, noted = self.machine.started_s(self.launch.pid), self.noted

        def are_old(paths: Sequence[str]) -> bool:
            # A node may have restarted since a killed run, but never from its copy.
            return self.copy not in paths and all(self.machine.changed_s(it) <= started_s for it in paths)

        users = now.users if are_old(files.acl_paths or files.paths) else noted.get("users")
        if are_old([*files.paths, *self.launch.unit_files]):
            return State(self.salt, now.settings, users)
        return State(self.salt, noted.get("settings"), users, bool(noted.get("is_partial")))

    def _vouched_s(self, files: Files, has_unsaved: bool) -> Optional[float]:
        """Return the ctime of the files; ``None`` if an unsaved value may have been saved and then edited out again.

        That edit leaves the files as the note has them, so only their time shows it. A copy inherits the answer.
        """
        noted: Optional[float] = self.noted.get("changed_s")
        if self.copy in files.paths:
            return noted
        changed_s = max(map(self.machine.changed_s, files.paths))
        is_untouched = changed_s == noted or changed_s <= self.machine.started_s(self.launch.pid)
        return changed_s if is_untouched or not has_unsaved else None

    def _alone(self, path: str) -> Tuple[Values, Node]:
        """Return the values of a file without those that it includes, and the values that a rewrite puts into it."""
        lines, node = self._resolved(parse(self.machine.read(path))), self.node
        values = saved_values(lines, node, node.salt)
        if any(name == "aclfile" for name, _words in lines):
            values, running = ({k: it for k, it in them.items() if not is_of_user(k)} for them in (values, node.values))
            node = node._replace(values=running)
        return values, node

    def _judge_copy(self) -> str:
        copy, then = self.machine.read(self.copy), self.note.get("copy", {})
        may_be_rewrite = has_same_comments(copy, self.machine.read(self.file))
        then = then if then.get("text") == fingerprint(self.salt, copy) else {}
        return judge(self._alone(self.copy)[0], *self._alone(self.file), may_be_rewrite, then, self.salt)

    def _write_note(self, state: State, source: str, included: Sequence[str], changed_s: Optional[float]) -> None:
        copy = self.note.get("copy", {})
        if source == self.file:
            text = fingerprint(self.salt, self.machine.read(source))
            copy = {"text": text, **circumstances(*self._alone(source), self.salt)}
        note = {"format": NOTE_FORMAT, "run_id": self.node.run_id, **state._asdict(), "copy": copy}
        note.update(included=included, changed_s=changed_s)
        if note != self.note:
            self.machine.try_to_write(f"{self.file}.redis_ha_note", json.dumps(note), f"{self.file}.redis_ha_new")

    def _may_rewrite(self, saved: Values, files: Files) -> bool:
        """A rewrite copies each user and module into the main file, and a node does not start with the same one twice."""
        is_included = any(name in ("user", "loadmodule") for name, _words in files.included)
        return not is_included and self.node.values.get("loadmodule") in (None, saved.get("loadmodule"))

    def _settings_of(self, lines: Sequence[Line]) -> List[str]:
        return [it for it in values_of(lines, "") if it in self.node.values and not is_of_user(it)]

    def _shadowed(self, source: str, files: Files, changed: Sequence[str]) -> List[str]:
        """Return the settings whose edit in an included file has no effect, because a rewrite has saved the old value."""
        _head, signature, tail = self.machine.read(source).partition(SIGNATURE)
        appended, included, last = (values_of(it, "") for it in (parse(tail), files.included, files.lines))
        edited = [
            it
            for it in self._settings_of(files.included)
            if included[it] not in (appended.get(it, included[it]), last[it])
        ]
        deleted = set(self.noted.get("included", ()) if signature else ()).intersection(last) - {*included, *changed}
        return sorted({*edited, *deleted})
