# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""Decides whether a server may become a replica of a master. A full synchronization deletes all that it holds.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._checks.replica_difference import Pair, Weight
from .._checks.takeover.data import databases_beyond
from .._checks.takeover.modules import compare_modules
from .._model.errors import failure
from .._model.identity import holds_data
from .._model.snapshot import NodeView, Snapshot
from .._model.versions import can_copy, has_expiring_fields, unknown_format
from .._model.wording import joined
from .._state.node_state import is_loading


def is_member(snapshot: Snapshot, node: NodeView) -> bool:
    """Return whether a node is the master or is configured as its replica, even if the link is down."""
    master = snapshot.master_address
    return snapshot.same(node.address, master) or (node.role is not None and snapshot.same(node.role.master, master))


def require_compatible(master: NodeView, node: NodeView, speaks_tls: bool) -> None:
    """Fail if ``node`` could never replicate from ``master``.

    Raises:
        RefusedError: It is too old, has too few databases, is part of a cluster, or would not use TLS for the master.
    """
    # An older release of the same product may load the data, and then silently skip commands that it does not know.
    if can_copy(node, master) is False or (node.product == master.product and node.older_than(master)):
        holding = " and has hash fields with a TTL" if has_expiring_fields(master) else ""
        raise failure(
            "replica_incompatible",
            f"{node.address} runs {node.program}, which cannot safely replicate a master that runs"
            f" {master.program}{holding}",
            remedy=(
                f"Run {master.program} or later on the new replica. docs/reference/compatibility.md says which version"
                " can replicate which."
            ),
        )
    if beyond := databases_beyond(master, node.setting("databases")):
        raise failure(
            "replica_incompatible",
            f"{node.address} has {node.setting('databases')} databases, and would exit when it loads the master's"
            f" database {max(beyond)}",
            remedy=(
                f"Set databases {master.setting('databases') or max(beyond) + 1} in its configuration file, and"
                " restart it."
            ),
        )
    if node.info.get("cluster_enabled") == "1":
        remedy = "Start it with cluster-enabled no."
        raise failure("replica_incompatible", f"{node.address} is a Redis Cluster node", remedy=remedy)
    if speaks_tls and node.setting("tls-replication") == "no":
        remedy = "Set tls-replication yes on the new replica."
        raise failure(
            "replica_incompatible", f"{node.address} would not use TLS to connect to its master", remedy=remedy
        )


def risks(master: NodeView, node: NodeView) -> list[str]:
    """Return warnings about differences that may break replication: older version, fewer databases, missing modules."""
    found = [unknown_format(master.program, str(node.address))] if can_copy(node, master) is None else []
    if node.older_than(master):
        found.append(
            f"{node.address} runs {node.program} and the master runs {master.program}: the replica skips any command"
            " that it does not know"
        )
    ours, its = master.setting("databases"), node.setting("databases")
    if ours.isdecimal() and its.isdecimal() and int(its) < int(ours):
        found.append(
            f"{node.address} has {its} databases and the master has {ours}: the replica cannot store keys of"
            f" database {its} or higher"
        )
    return [*found, *filter(None, [missing_modules(master, node, Weight.HARMFUL)])]


def missing_modules(master: NodeView, node: NodeView, at_least: Weight) -> str:
    """Say which of the master's modules ``node`` lacks, or return "". A module seen in use weighs ``CRITICAL``."""
    if master.profile is None or node.profile is None:
        return ""
    differences = compare_modules(Pair(master, node, master.profile, node.profile))
    missing = joined(difference.setting for difference in differences if difference.weight >= at_least)
    return missing and f"{node.address} lacks the master's {missing}: it cannot load keys of such a module"


def reasons_not_to_overwrite(snapshot: Snapshot, master: NodeView, node: NodeView) -> list[str]:
    """Return the reasons not to erase ``node`` by a full resync: signs that it is in use or has data of its own."""
    replication = node.replication
    if replication is None or master.replication is None:
        return []
    # A replica of ours that was detached, or that follows another replica, has nothing that the master lacks.
    has_only_our_data = not replication.is_master and replication.read_only and _is_behind(master, node)
    found = []
    if (holds_data(node) or is_loading(node)) and not has_only_our_data:
        found.append("it is loading data" if is_loading(node) else "it holds data")
    if replication.attached:
        found.append(f"it has replicas ({joined(replica.address for replica in replication.attached)})")
    if replication.master is not None and not has_only_our_data:
        found.append(f"it follows {replication.master}")
    if node.watchers and not snapshot.rows(node.address):
        found.append("Sentinels are connected to it, but do not list it for this master")
    return found


def _is_behind(master: NodeView, node: NodeView) -> bool:
    ours, its = master.replication, node.replication
    if ours is None or its is None:
        return False
    return its.replid == ours.replid or ours.continues(its.position)
