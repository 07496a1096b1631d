# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The calls of roles/window/files/redis_ha_pending_edits.sh, and what the hosts answer about the nodes' files.

A pending edit is a change to redis.conf that the server has not loaded yet. A switchover runs CONFIG REWRITE, which
would erase it, so the script copies the file first and restores it afterwards. _action/host_files.py makes the calls.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import functools
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Protocol

from ...module_utils._host.pending_or_unsaved import OVERRIDDEN
from ...module_utils._input.secrets import printable
from .._common.results import NOT_KNOWN_WHY, Result
from .._records.parser import Message, parse_lines

NO_MASTER = "none"
"""The role of a master, whose file has no ``replicaof``."""


@dataclass(frozen=True)
class NodeFile:
    """A node's redis.conf, or a Sentinel's file, at ``path`` on the inventory's ``host``.

    Attributes:
        pid: The process of the node, as the node reports it.
        in_container: ``ENGINE/NAME PATH``, if the node runs in a container and sees the file there as ``PATH``.
        master: The address to write into the file as ``replicaof``, or ``NO_MASTER``. If empty, the saved role stays.
        address: The server's own address.
        began_at: For a Sentinel, the start of the maintenance for which its lines are noted. If empty, they are not.
    """

    host: str
    path: str
    pid: int
    in_container: str = ""
    master: str = ""
    address: str = ""
    is_sentinel: bool = False
    began_at: str = ""


@dataclass(frozen=True)
class Call:
    """The host on which the script has run, and its action for the first file."""

    host: str
    action: str


@dataclass(frozen=True)
class Files:
    """The paths that the script has printed.

    ``kept`` has the files that it can copy, and ``left`` those that a node has rewritten since a killed run copied them.
    ``can_save`` and ``cannot_save`` have the files of the nodes that may, or may not, write to their ``dir``.
    ``unedited`` has those that have not changed since their nodes started.
    """

    kept: tuple[str, ...]
    copied: tuple[str, ...]
    left: tuple[str, ...]
    read_only: tuple[str, ...]
    lendable: tuple[str, ...]
    lent: tuple[str, ...]
    roleless: tuple[str, ...]
    unreachable: tuple[str, ...]
    can_save: tuple[str, ...]
    cannot_save: tuple[str, ...]
    unedited: tuple[str, ...]
    written: tuple[str, ...]


@dataclass(frozen=True)
class FileDifference:
    """A setting that a restart would change. module_utils/_host/pending_or_unsaved.py has the fields and the kinds."""

    name: str
    kind: str
    runs: str
    saved: str


@dataclass(frozen=True)
class FileComparison:
    """How a server differs from its files.

    Attributes:
        fault: Why they were not compared.
        new_values: The value that each setting or login which differs has after a restart; a secret as a salted hash.
        new_master_login: The ``user`` and the hashed ``password`` for its master, if a restart changes them.
        save_line: The one line that must replace the ``save`` lines of its redis.conf before a restart, if any must.
        has_started_from_files: Whether nothing has touched its files since it started.
        start_fault: Why it would not start from its files. Only the action ``CHECK_START`` tells that.
        is_unedited: Whether the node's redis.conf is known to have no pending edit.
        knows_every_edit: Whether the last known state is whole, so that even a deleted line is among the differences.
        saved_master: The ``host:port`` of its last ``replicaof``. With ``has_included_role``, an included file has one.
        ignores_requirepass: Whether that setting differs, but another line decides the login of the user default.
        may_rewrite: Whether nothing shows that the node could not start from a rewrite of that file.
        has_command_line: Whether its unit or container shows all options that override the file.
        shadowed: The settings of included files that an earlier rewrite has overridden in the main file.
        verdict: The script's action for the copy that a killed run has left.
        is_overwritten: Whether a sentinel.conf has lost what its Sentinel saved there: its id, a master or an epoch.
        erased: The directives of a sentinel.conf that have changed since this maintenance last looked at it.
    """

    fault: str = ""
    is_sentinel: bool = False
    differences: tuple[FileDifference, ...] = ()
    new_values: Mapping[str, str] = field(default_factory=dict)
    new_master_login: Mapping[str, str] = field(default_factory=dict)
    save_line: str = ""
    has_started_from_files: bool = False
    start_fault: str = ""
    is_unedited: bool = False
    knows_every_edit: bool = False
    saved_master: str = ""
    has_included_role: bool = False
    ignores_requirepass: bool = False
    may_rewrite: bool = False
    has_aclfile: bool = False
    has_command_line: bool = False
    shadowed: tuple[str, ...] = ()
    verdict: str = ""
    is_overwritten: bool = False
    erased: tuple[str, ...] = ()

    @property
    def turns_on_aof(self) -> bool:
        return any(
            (difference.name, difference.saved) == ("appendonly", "yes") and difference.kind != OVERRIDDEN
            for difference in self.differences
        )


@dataclass(frozen=True)
class Answer:
    """The result of the script on one host, and the ``comparisons`` of its servers, by address.

    ``rc`` is ``None`` if the host was unreachable or become failed. ``has_own_tasks`` says that the user's tasks
    maintain the host. Those tasks may compare the file with their own copy, and restart the node because of our lines.
    So no file on such a host is lent a role.
    """

    item: Call
    rc: int | None
    stdout: str
    stderr: str
    msg: Message
    has_own_tasks: bool = False
    comparisons: Mapping[str, FileComparison] = field(default_factory=dict)

    @functools.cached_property
    def files(self) -> Files:
        files = parse_lines(Files, self.stdout)
        return replace(files, lendable=()) if self.has_own_tasks else files

    def has_seen(self, file: NodeFile) -> bool:
        """Return whether the host has answered, and the script has not missed this file."""
        return not self.failure and (file.path not in self.files.unreachable or file.path in self.files.read_only)

    def may_replace(self, path: str) -> bool:
        """Return whether both the run and the node may replace a file."""
        return path in self.files.kept and path not in self.files.read_only

    def comparison(self, file: NodeFile) -> FileComparison:
        return self.comparisons.get(file.address, FileComparison())

    @property
    def failure(self) -> str:
        lines = f"{self.stdout}\n{self.stderr}".splitlines()
        said = " ".join(line for line in lines if line.partition(" ")[0] not in Files.__annotations__)
        if "No space left on device" in said:
            said += ". Free some space on the disk that has that file"
        return "" if self.rc == 0 else " ".join(said.split()) or self.msg.strip() or NOT_KNOWN_WHY


class Hosts(Protocol):
    """What _action/host_files.py does on the hosts. ``running`` is the key ``_running`` of topology_info."""

    def look(self, files: Sequence[NodeFile], running: Result, writes_note: bool = False) -> list[Answer]:
        """Look at the files, and compare them with what their servers run."""

    def copy(self, files: Sequence[NodeFile], running: Result) -> list[Answer]:
        """Copy the files, and compare them."""

    def compare(self, files: Iterable[NodeFile], running: Result, writes_note: bool) -> dict[str, FileComparison]:
        """Compare each file with what its server runs, and return the answers by address."""

    def check_start(self, files: Iterable[NodeFile], running: Result) -> dict[str, FileComparison]:
        """Let each node's program parse its file."""

    def join_save_lines(self, files: Iterable[NodeFile], running: Result) -> dict[str, FileComparison]:
        """Make one line of the ``save`` lines in each file."""

    def run_script(self, actions: Mapping[NodeFile, str]) -> list[Answer]:
        """Run an action of the script for each file."""


def start_faults(hosts: Hosts, files: Iterable[NodeFile], running: Result) -> dict[str, str]:
    """Return the nodes that would not start from their ``files``, each with the reason, by address."""
    answers = hosts.check_start(files, running)
    return {address: printable(answer.start_fault) for address, answer in answers.items() if answer.start_fault}


def script_arguments(actions: Mapping[NodeFile, str]) -> dict[str, list[str]]:
    """Return the arguments of the script for each host that has a node's file. The script lists its actions."""
    words: dict[str, list[str]] = {}
    for file, action in actions.items():
        host, _colon, port = file.master.rpartition(":")
        master = f"{host.strip('[]')} {port}" if host else file.master
        if not file.is_sentinel:
            words.setdefault(file.host, []).extend([action, file.path, file.in_container or str(file.pid), master])
    return words


def failures(answers: Iterable[Answer]) -> str:
    """Say which files could not be copied or restored."""
    return "; ".join(f"{answer.item.host}: {answer.failure}" for answer in answers if answer.failure)
