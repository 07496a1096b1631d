# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The nodes that ``recover`` holds. Every other module shows them, and neither promotes them nor ends their hold.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable

from .._model.hold import is_held, is_kept
from .._model.snapshot import NodeView, Snapshot
from .node_remedies import hold_remedy
from .node_state import hold_cause
from .result import WARNING, Check, finding, ok, refusal, refuse
from .spec import CheckSpec


@CheckSpec(
    "no_hold",
    "`recover` holds no node. A kept one only warns.",
    before=145,
    after=155,
    codes=("node_held",),
).of_snapshot
def check_no_hold(snapshot: Snapshot) -> list[Check]:
    found = [(node, _refusal(snapshot, node)) for node in snapshot.nodes if is_held(node)]
    checks = [finding(WARNING, check.detail, check.remedy) if is_kept(node) else check for node, check in found]
    return checks or [ok("no node is held")]


def require_no_hold(snapshot: Snapshot, nodes: Iterable[NodeView]) -> None:
    """Refuse to touch these nodes if one of them is held.

    Raises:
        RefusedError: One is.
    """
    if held := [_refusal(snapshot, node) for node in nodes if is_held(node)]:
        raise refuse(held)


def _refusal(snapshot: Snapshot, node: NodeView) -> Check:
    return refusal("node_held", f"{node.address} {hold_cause(node)}", hold_remedy(snapshot))
