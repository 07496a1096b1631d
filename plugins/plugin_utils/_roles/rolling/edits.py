# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Pending edits of the nodes' files: the calls of roles/rolling/files/pending_edits.sh, and what it has answered.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import shlex
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import Any

from ....module_utils._model.abridged import abridged
from ..._common.results import NOT_KNOWN_WHY
from ..._records.parser import Message
from .order import MasterGroup, Node


@dataclass(frozen=True)
class Call:
    """One call of the script."""

    host: str
    arguments: str


@dataclass(frozen=True)
class Answer:
    """The result of a call. It has no ``rc`` if Ansible could not reach the host, or not become root there."""

    item: Call
    rc: int | None
    stdout: str
    stderr: str
    msg: Message

    @property
    def where(self) -> str:
        """The host, for a message. An answer without one is that of all calls together."""
        return self.item.host or "all hosts"

    def files(self, word: str) -> list[str]:
        """The files of which the script has said this word."""
        return [line.partition(" ")[2] for line in self.stdout.splitlines() if line.startswith(f"{word} ")]

    def pairs(self, word: str) -> list[tuple[str, str]]:
        """The same for a line with a second word before the file: that word, and the file."""
        return [rest.partition(" ")[::2] for rest in self.files(word)]

    @property
    def failure(self) -> str:
        said = [line for line in f"{self.stdout}\n{self.stderr}".splitlines() if not line.startswith("written ")]
        return "" if self.rc == 0 else " ".join(" ".join(said).split()) or self.msg.strip() or NOT_KNOWN_WHY


def calls(
    action: str, nodes: Iterable[Node], hosts: Collection[str], with_role: Collection[str] = ()
) -> list[dict[str, str]]:
    """One call for each of the hosts that has some of the nodes. The files on the hosts ``with_role`` get the role that their nodes have now."""
    words: dict[str, list[str]] = {}
    for node in nodes:
        if node.host in hosts and node.config_file:
            host, _colon, port = node.follows.rpartition(":")
            master = f"{host.strip('[]')} {port}" if host and node.host in with_role else ""
            words.setdefault(node.host, [action]).extend([node.config_file, str(node.process_id), master])
    return [{"host": host, "action": action, "arguments": shlex.join(them)} for host, them in words.items()]


def failures(answers: Iterable[Answer]) -> str:
    return "; ".join(f"{answer.where}: {answer.failure}" for answer in answers if answer.failure)


def checksums(answers: Iterable[Answer]) -> dict[str, str]:
    """``HOST:FILE`` -> the checksum of the settings in that file and in those that it includes."""
    return {f"{answer.item.host}:{file}": checksum for answer in answers for checksum, file in answer.pairs("kept")}


def survey(answers: Sequence[Answer], hosts: Sequence[str]) -> tuple[dict[str, Any], list[str]]:
    """What the plan has found on the hosts, and its lines for that."""
    out_of_reach = {answer.item.host for answer in answers if answer.failure or not answer.pairs("kept")}
    return {
        "hosts": [host for host in hosts if out_of_reach.isdisjoint((host, ""))],
        "are_copied": any(answer.files("copied") for answer in answers),
    }, [f"{answer.where}: {line}" for answer in answers for line in _findings(answer)]


def _findings(answer: Answer) -> Iterator[str]:
    if kept := [file for _checksum, file in answer.pairs("kept")]:
        yield f"keeps any pending edits of {', '.join(kept)}"
    for file in kept:
        if names := [name for name, where in answer.pairs("overridden") if where == file]:
            yield (
                f"the included files have no effect on {', '.join(names)}, which an earlier rewrite has saved at the end of {file}. "
                "Delete those lines there."
            )
    if answer.failure or answer.files("unreachable"):
        why = answer.failure or f"{', '.join(answer.files('unreachable'))} is in a container, or cannot be replaced"
        yield f"cannot keep pending edits, so a move erases them: {why}"


def left_out(groups: Iterable[MasterGroup], hosts: Sequence[str], moving: Sequence[str]) -> list[str]:
    """The plan's lines for the hosts that are not among ``hosts``, and whose files are rewritten when the masters leave ``moving``."""
    files: dict[str, list[str]] = {}
    for node in (node for group in groups if group.master_on(moving) for node in group.nodes):
        if node.host not in hosts and node.config_file:
            files.setdefault(node.host, []).append(node.config_file)
    return [
        f"{host}: is not in rolling_hosts, so a move erases any pending edits of {abridged(names)}"
        for host, names in files.items()
    ]
