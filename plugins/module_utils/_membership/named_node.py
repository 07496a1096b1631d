# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""Asks a node that the operator has named, and that the Sentinels may not know.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from .._client.job import Job
from .._client.snapshots import snapshot_of
from .._model.finding import refuse
from .._model.snapshot import NodeView, Snapshot
from .._state.commands import PROBED_COMMANDS, command_checks
from .._state.node_state import is_loading


def with_node(job: Job, snapshot: Snapshot, node: NodeView) -> Snapshot:
    """Return the snapshot with ``node`` added. If its run id is already there, its address becomes an alias."""
    others = [
        other
        for other in snapshot.nodes
        if other.reachable or job.pool.endpoint(other.address) != job.pool.endpoint(node.address)
    ]
    now = snapshot_of(job.pool, snapshot.master_name, snapshot.sentinels, [*others, node], (), snapshot.hosts)
    # Only the first queries showed which further addresses lead to the other nodes.
    merged = {
        alias: identity
        for alias, identity in snapshot.identities.items()
        if snapshot.node(alias) and not now.node(alias)
    }
    return replace(now, identities={**now.identities, **merged})


def require_commands(job: Job, node: NodeView, names: Sequence[str]) -> None:
    """Check that a node permits these commands, and ``CONFIG REWRITE`` if the job needs it, without running them.

    Raises:
        RefusedError: The node refuses one of them.
        ServerError: The node cannot be queried.
    """
    if is_loading(node):
        # It refuses nearly everything until it has loaded its data.
        return
    wanted = [*names, *(["CONFIG REWRITE"] if job.rewrite_config else [])]
    refusals = job.pool.node(node.address).refusals({name: PROBED_COMMANDS[name] for name in wanted})
    refused = {name: f"{error.prefix} {error.message}" for name, error in refusals.items()}
    if failed := command_checks(replace(node, refused=refused), wanted, "the replica"):
        raise refuse(failed)
