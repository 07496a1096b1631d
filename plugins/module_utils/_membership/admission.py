# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""Decides whether a server may become a replica of a master. A full synchronisation deletes all that it holds.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._checks.result import joined
from .._model.errors import failure
from .._model.identity import holds_data
from .._model.snapshot import NodeView, Snapshot


def is_member(snapshot: Snapshot, node: NodeView) -> bool:
    """Whether a node is the master, or was told to follow it."""
    master = snapshot.master_address
    return snapshot.same(node.address, master) or (node.role is not None and snapshot.same(node.role.master, master))


def require_compatible(master: NodeView, node: NodeView, speaks_tls: bool) -> None:
    """Refuse a server that could never copy the master.

    Raises:
        RefusedError: It is too old, is part of a cluster, or would not speak TLS to the master.
    """
    if node.older_than(master):
        raise failure(
            "replica_incompatible",
            f"{node.address} runs {node.product} {node.dotted_version}, and cannot read all that {master.product} {master.dotted_version} sends",
            remedy="Run a version on it that is at least as new as the master's. Valkey reads the data of Redis up to 7.2.",
        )
    if node.info.get("cluster_enabled") == "1":
        remedy = "Start it with cluster-enabled no."
        raise failure("replica_incompatible", f"{node.address} is a node of a cluster", remedy=remedy)
    if speaks_tls and node.setting("tls-replication") == "no":
        remedy = "Set tls-replication yes on it."
        raise failure("replica_incompatible", f"{node.address} would not speak TLS to its master", remedy=remedy)


def what_is_at_stake(snapshot: Snapshot, master: NodeView, node: NodeView) -> list[str]:
    """The reasons to think that a server is in use elsewhere, or has data of its own."""
    replication = node.replication
    if replication is None or master.replication is None:
        return []
    # A replica of ours that was detached, or that follows another replica, has nothing that the master lacks.
    has_only_our_data = not replication.is_master and replication.read_only and _is_behind(master, node)
    found = []
    if (holds_data(node) or node.info.get("loading", "0") != "0") and not has_only_our_data:
        found.append("it holds data")
    if replication.attached:
        found.append(f"it has replicas ({joined(it.address for it in replication.attached)})")
    if replication.master is not None and not has_only_our_data:
        found.append(f"it follows {replication.master}")
    if node.watchers and not snapshot.rows(node.address):
        found.append("Sentinels monitor it for another master")
    return found


def _is_behind(master: NodeView, node: NodeView) -> bool:
    ours, its = master.replication, node.replication
    if ours is None or its is None:
        return False
    return its.replid == ours.replid or ours.continues(its.position)
