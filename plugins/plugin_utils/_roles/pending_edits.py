# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Builds the calls of roles/window/files/redis_ha_pending_edits.sh, and parses their output.

A pending edit is a change to redis.conf that the server has not loaded yet. A switchover runs CONFIG REWRITE, which
would erase it, so the script copies the file first and restores it afterwards. roles/window/tasks/redis_ha_edits.yml
makes the calls.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import functools
import shlex
from collections.abc import Iterable
from dataclasses import dataclass, replace

from ...module_utils._model.abridged import abridged
from .._common.results import NOT_KNOWN_WHY
from .._records.parser import Message, parse_lines


@dataclass(frozen=True)
class NodeFile:
    """A node's redis.conf, at ``path`` on the inventory's ``host``.

    Attributes:
        pid: The process of the node, as the node reports it.
        in_container: ``ENGINE/NAME PATH``, if the node runs in a container and sees the file there as ``PATH``.
        master: The address to write into the file as ``replicaof``. If it is empty, the file keeps the saved role.
        address: The node's own address, where its container has yet to be found.
    """

    host: str
    path: str
    pid: int
    in_container: str = ""
    master: str = ""
    address: str = ""


@dataclass(frozen=True)
class Call:
    """The host and arguments for one run of the script that protects redis.conf edits from CONFIG REWRITE."""

    host: str
    action: str
    arguments: str


@dataclass(frozen=True)
class Files:
    """The paths that the script has printed. In ``kept`` each follows its checksum, and in ``overridden`` a setting.

    ``can_save`` and ``cannot_save`` have the files of the nodes that may, or may not, write to their ``dir``.
    ``unedited`` has those that have not changed since their nodes started.
    """

    kept: tuple[str, ...]
    overridden: tuple[str, ...]
    copied: tuple[str, ...]
    read_only: tuple[str, ...]
    lendable: tuple[str, ...]
    lent: tuple[str, ...]
    roleless: tuple[str, ...]
    unreachable: tuple[str, ...]
    can_save: tuple[str, ...]
    cannot_save: tuple[str, ...]
    unedited: tuple[str, ...]


@dataclass(frozen=True)
class Answer:
    """The result on one host of the script that protects redis.conf edits from CONFIG REWRITE.

    ``rc`` is ``None`` if the host was unreachable or become failed. ``has_own_tasks`` says that the user's tasks
    maintain the host. They may compare the file with their own, and restart the node for our lines, so none is lent.
    """

    item: Call
    rc: int | None
    stdout: str
    stderr: str
    msg: Message
    has_own_tasks: bool = False

    @property
    def where(self) -> str:
        """Return the host's name for a message, or ``all hosts`` if the whole loop failed."""
        return self.item.host or "all hosts"

    @functools.cached_property
    def files(self) -> Files:
        files = parse_lines(Files, self.stdout)
        return replace(files, lendable=()) if self.has_own_tasks else files

    @property
    def checksums(self) -> dict[str, str]:
        """The files whose edits can be kept, each with the checksum of its settings."""
        return {file: checksum for checksum, _space, file in (it.partition(" ") for it in self.files.kept)}

    @property
    def failure(self) -> str:
        said = [
            line for line in f"{self.stdout}\n{self.stderr}".splitlines() if not line.startswith(("written ", "lent "))
        ]
        return "" if self.rc == 0 else " ".join(" ".join(said).split()) or self.msg.strip() or NOT_KNOWN_WHY


def script_calls(action: str, files: Iterable[NodeFile]) -> list[dict[str, str]]:
    """Build one call of the script for each host that has some of the ``files``.

    ``action`` is ``look`` (inspect the files), ``copy`` (back them up), ``put_back`` (restore them), or ``set_role``
    (both, if nothing happens between). In a user's own play it is ``keep``, and afterwards ``put_back_mode`` for the
    unedited files and ``put_back_edits`` for the others. These leave the rewritten content if it has erased no edit.
    """
    words: dict[str, list[str]] = {}
    for file in files:
        host, _colon, port = file.master.rpartition(":")
        master = f"{host.strip('[]')} {port}" if host else ""
        words.setdefault(file.host, [action]).extend([file.path, file.in_container or str(file.pid), master])
    return [
        {"host": host, "action": action, "arguments": shlex.join(them), "files": abridged(them[1::3])}
        for host, them in words.items()
    ]


def failures(answers: Iterable[Answer]) -> str:
    """Say which files could not be copied or restored. A look that has failed leaves nothing to mend."""
    return "; ".join(f"{it.where}: {it.failure}" for it in answers if it.failure and it.item.action != "look")
