# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The check for nodes whose replication ``recover`` has blocked to protect their data (a hold).

Other modules report such nodes, and never promote or release them.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable

from .._model.finding import WARNING, Check, finding, ok, refusal, refuse
from .._model.hold import is_held, is_held_as_diverged
from .._model.snapshot import NodeView, Snapshot
from .._state.node_remedies import hold_remedy
from .._state.node_state import hold_cause
from .spec import CheckSpec


@CheckSpec(
    "no_hold",
    "No node is on hold, which is how `recover` stops a node from replicating. A node that you kept with "
    "`keep_diverged` is only a warning.",
    before=145,
    after=155,
    codes=("node_held",),
).of_snapshot
def check_no_hold(snapshot: Snapshot) -> list[Check]:
    found = [(node, _failed_check_for_held_node(snapshot, node)) for node in snapshot.nodes if is_held(node)]
    checks = [
        finding(WARNING, check.detail, check.remedy) if is_held_as_diverged(node) else check for node, check in found
    ]
    return checks or [ok("no node was seen to be on hold (its replication blocked by recover)")]


def require_no_hold(snapshot: Snapshot, nodes: Iterable[NodeView]) -> None:
    """Fail if the ``recover`` module has blocked any of these nodes from resyncing, to protect the node's data.

    Raises:
        RefusedError: A node is blocked.
    """
    if held := [_failed_check_for_held_node(snapshot, node) for node in nodes if is_held(node)]:
        raise refuse(held)


def _failed_check_for_held_node(snapshot: Snapshot, node: NodeView) -> Check:
    return refusal("node_held", f"{node.address} {hold_cause(node)}", hold_remedy(snapshot))
