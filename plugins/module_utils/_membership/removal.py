# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""Decides which running replicas to remove, and checks that the master keeps enough others.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence

from .._model.condition import Condition
from .._model.errors import failure
from .._model.finding import refuse
from .._model.identity import own_nodes
from .._model.snapshot import NodeView, Snapshot
from .._model.wording import counted, joined
from .._state.markers import wanted_replicas
from .._state.node_state import SILENT, node_state
from .stable_master import is_linked, unreachable_check
from .stale_entries import Selection, is_attached


def leaving_nodes(snapshot: Snapshot, selection: Selection) -> list[NodeView]:
    """Return the selected nodes that are running, and so must be detached before the Sentinels can forget them.

    Raises:
        RefusedError: One of them is the master, has replicas, or is attached and cannot be asked.
    """
    name = snapshot.master_name
    selected = [node for node in own_nodes(snapshot) if selection.names(snapshot, node.address)]
    for node in selected:
        if any(snapshot.same(node.address, view.current) for view in snapshot.monitoring_sentinels):
            raise failure("server_in_use", f"{node.address} is the master of {name}", remedy="Move the master first.")
        if node.replication is not None and node.replication.attached:
            followers = joined(replica.address for replica in node.replication.attached)
            remedy = "Attach those replicas to the master first, with the module replica."
            raise failure("server_in_use", f"{node.address} has replicas of its own: {followers}", remedy=remedy)
        # A node that rejects our login is still running, and would reconnect to the master.
        state = node_state(snapshot, node.address)
        if state.condition == Condition.NO_ACCESS or (
            state.condition in SILENT and is_attached(snapshot, node.address)
        ):
            raise refuse([unreachable_check(snapshot, state)])
    return [node for node in selected if node.reachable]


def require_enough_replicas(snapshot: Snapshot, leaving: Sequence[NodeView], min_replicas: int) -> None:
    """Refuse a removal after which the master could not be failed over, or would refuse writes.

    Raises:
        RefusedError: Too few replicas would be left.
    """
    master = snapshot.node(snapshot.master_address)
    if master is None or not any(is_attached(snapshot, node.address) for node in leaving):
        return
    gone = {node.address for node in leaving}
    others = [node for node in own_nodes(snapshot) if node is not master and node.address not in gone]
    staying = [node for node in others if is_linked(snapshot, node.address)]
    promotable = sum(node.replication is not None and node.replication.priority != 0 for node in staying)
    without = f"without {joined(sorted(gone))}, {snapshot.master_name} would have"
    causes = "".join(
        f"; {node.address} {node_state(snapshot, node.address).cause}" for node in others if node not in staying
    )
    if promotable < min_replicas:
        text = (
            f"{without} {counted(promotable, 'promotable replica')} in sync, and min_replicas is {min_replicas}{causes}"
        )
        raise failure("too_few_replicas", text)
    if len(staying) < wanted_replicas(master):
        text = (
            f"{without} {counted(len(staying), 'replica')} in sync, and min-replicas-to-write is"
            f" {wanted_replicas(master)}{causes}"
        )
        raise failure("too_few_replicas", text, remedy="Attach another replica first, or lower min-replicas-to-write.")
