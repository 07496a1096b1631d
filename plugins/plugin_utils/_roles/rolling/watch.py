# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a rolling maintenance asks of the watcher of restarting nodes (module_utils/_restart), and tells of its findings.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ....module_utils._model.refusals import REFUSED_CLIENTS
from ..._common.results import Result
from .groups import Node
from .reachable_files import Edits

_LINES = {
    "demoted": "{} came back as a second master, and was demoted before it took a write.",
    "unseen": "Warning: the run could not watch {} come back. Writes that it took as a second master, if any, are lost.",
}
_DOUBTS = {"second_masters": ("held", "written"), "unwatched": ("unseen",), "lost_masters": ("was_master",)}


def request(
    by_master: Mapping[str, Sequence[Node]], edits: Edits, rewrite_config: bool, waivers: Sequence[str]
) -> dict[str, Any]:
    """Return the option ``_watch`` that starts the watcher for these nodes."""

    def is_in(files: Mapping[str, Sequence[str]], node: Node) -> bool:
        return node.config_file in files.get(node.host, ())

    nodes = [node for of_master in by_master.values() for node in of_master]
    gated = [node for node in nodes if REFUSED_CLIENTS not in waivers and not is_in(edits.lent, node)]
    return {
        "nodes": {name: [node.address for node in of_master] for name, of_master in by_master.items()},
        "gated": [node.address for node in gated],
        "unsaved": [
            node.address for node in gated if not (node.config_file and rewrite_config) or is_in(edits.read_only, node)
        ],
        "roleless": [node.address for node in gated if is_in(edits.roleless, node)],
    }


def refusal(started: Result) -> str:
    """Return why the nodes must not restart, from the result of the watcher's start; empty if they may."""
    if names := started.get("masters"):
        return f"the master of {', '.join(names)} has moved to this host since it was drained"
    if started.get("is_unlocked"):
        return "the run has lost its lock, and CLIENT LIST does not show it although it was taken again"
    endangered = started.get("endangered", {})
    if not endangered:
        return ""
    causes = (f"{node} does not save its role, and {clients}" for node, clients in endangered.items())
    return "; ".join(causes) + (
        ". If it restarts as a second master, their writes can be lost. Point these clients to the master, or stop "
        f"them. Until then, the failback gives them their master back. To restart anyway, add {REFUSED_CLIENTS} to waivers."
    )


def lines(wait: Result) -> list[str]:
    """Return a line for each node that was not seen to come back as a replica, unless the run fails for it."""
    return [_LINES[found].format(node) for node, found in wait.get("returns", {}).items() if found in _LINES]


def doubts(wait: Result) -> dict[str, list[str]]:
    """Return the nodes that may have lost writes, by the key under which a visit in the state file records them."""
    found = {
        key: [node for node, kind in wait.get("returns", {}).items() if kind in kinds] for key, kinds in _DOUBTS.items()
    }
    found["second_masters"] += wait.get("second_masters") or ()
    return {key: nodes for key, nodes in found.items() if nodes}


def lost_masters(nodes: Iterable[str]) -> str:
    """Say that these nodes lost the role of a master; nothing if there are none."""
    return " ".join(
        f"{node} became a master during its maintenance, and restarted or lost that role without a switchover, so acknowledged "
        "writes may be lost."
        for node in nodes
    )
