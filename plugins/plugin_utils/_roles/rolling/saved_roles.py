# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds the files that name another role than their nodes have. A reboot would start those nodes in that role.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace

from ....module_utils._model.abridged import abridged, grouped
from ..._common.host_match import host_of
from ..pending_edits import NO_MASTER, Answer, NodeFile
from .edits import files_of
from .groups import MasterGroup, Node


def wrong_roles(
    groups: Iterable[MasterGroup], answers: Sequence[Answer], hosts: Mapping[str, Iterable[str]], may_write: bool
) -> tuple[list[NodeFile], list[str]]:
    """Return the files to correct, each with its node's role, and what to tell of them and of those that cannot be."""
    by_host = {it.item.host: it for it in answers}
    files, said = [], []
    for group, node in ((it, row) for it in groups for row in it.nodes if row.host in by_host):
        answer = by_host[node.host]
        seen = answer.comparisons.get(node.address)
        # The file of an interrupted run gets its role when that run is resumed.
        if not seen or seen.fault or answer.files.copied or not _is_wrong(seen.saved_master, node, group, hosts):
            continue
        wrong = f"{node.config_file} would restart the node in another role than it has"
        if may_write and answer.may_replace(node.config_file) and not seen.has_included_role:
            files += [replace(it, master=node.follows or NO_MASTER) for it in files_of([node], [node.host])]
            said += [(node.host, f"{wrong}, so a real run corrects its replicaof.")]
        else:
            said += [(node.host, f"{wrong}. Correct its replicaof, also in any included file.")]
    return files, [f"On {abridged(them)}, {text}" for text, them in grouped(said).items()]


def _is_wrong(saved: str, node: Node, group: MasterGroup, hosts: Mapping[str, Iterable[str]]) -> bool:
    def place(address: str) -> tuple[str, str]:
        return host_of(address, hosts) or address, address.rpartition(":")[2]

    # While the node and the Sentinels disagree, nobody knows which role is the right one.
    if not group.master or (node.address == group.master) == bool(node.follows):
        return False
    return place(saved) not in map(place, (node.follows, group.master)) if node.follows else bool(saved)
