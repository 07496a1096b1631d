# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds the files that name another role than their nodes have. A reboot would start those nodes in that role.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace

from ....module_utils._input.secrets import printable
from ....module_utils._model.abridged import abridged, grouped
from ..._common.host_match import host_of
from ..file_answers import NO_MASTER, Answer, NodeFile
from .groups import MasterGroup, Node
from .reachable_files import files_of

_HARM = "would restart the node in another role than it has"


@dataclass(frozen=True)
class WrongRole:
    """A ``file``, with its node's role as ``master``, whose last ``replicaof`` is ``saved``; empty if it has none."""

    file: NodeFile
    saved: str
    may_be_included: bool
    can_be_corrected: bool

    @property
    def remedy(self) -> str:
        place = " there or in an included file" if self.may_be_included else ""
        if self.file.master == NO_MASTER:
            return f"Delete the line '{_line(self.saved)}'{place}."
        if self.saved:
            return f"Replace the line '{_line(self.saved)}'{place} with '{_line(self.file.master)}'."
        return f"Add the line '{_line(self.file.master)}'."


def wrong_roles(
    groups: Iterable[MasterGroup], answers: Sequence[Answer], hosts: Mapping[str, Iterable[str]], may_write: bool
) -> list[WrongRole]:
    """Return the files that name another role than their nodes have."""
    by_host = {answer.item.host: answer for answer in answers}
    found = []
    nodes = [(group, node) for group in groups for node in group.on(by_host)]
    for group, node in nodes:
        answer = by_host[node.host]
        seen = answer.comparisons.get(node.address)
        # The file of an interrupted run gets its role when that run is resumed.
        if not seen or seen.fault or answer.files.copied or not _is_wrong(seen.saved_master, node, group, hosts):
            continue
        can_be_corrected = may_write and answer.may_replace(node.config_file) and not seen.has_included_role
        for file in files_of([node], [node.host]):
            with_role = replace(file, master=node.follows or NO_MASTER)
            found.append(WrongRole(with_role, seen.saved_master, seen.has_included_role, can_be_corrected))
    return found


def to_correct(roles: Iterable[WrongRole]) -> list[str]:
    """Tell of the files in a dry run."""
    return _said((role.file.host, f"{role.file.path} {_HARM}, so a real run corrects its replicaof.") for role in roles)


def left_wrong(roles: Iterable[WrongRole]) -> list[str]:
    """Tell of the files that the run does not correct."""
    return _said((role.file.host, f"{role.file.path} {_HARM}. {role.remedy}") for role in roles)


def corrected(files: Iterable[NodeFile]) -> list[str]:
    harm = "which would have restarted the node in another role than it has"
    return _said((file.host, f"the run has corrected replicaof in {file.path}, {harm}.") for file in files)


def _said(texts: Iterable[tuple[str, str]]) -> list[str]:
    return [f"On {abridged(hosts)}, {text}" for text, hosts in grouped(texts).items()]


def _line(master: str) -> str:
    host, _colon, port = master.rpartition(":")
    return printable(f"replicaof {host.strip('[]')} {port}")


def _is_wrong(saved: str, node: Node, group: MasterGroup, hosts: Mapping[str, Iterable[str]]) -> bool:
    def place(address: str) -> tuple[str, str]:
        return host_of(address, hosts) or address, address.rpartition(":")[2]

    # While the node and the Sentinels disagree, nobody knows which role is the right one.
    if not group.master or (node.address == group.master) == bool(node.follows):
        return False
    return place(saved) not in map(place, (node.follows, group.master)) if node.follows else bool(saved)
