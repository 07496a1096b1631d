# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""Removes replicas: takes them off their masters, and lets the Sentinels forget them.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from contextlib import suppress

from .._client.connection import KILL_CLIENTS
from .._client.job import Job
from .._client.snapshots import with_settings
from .._client.views import ask_node_and_settings
from .._model.address import Address
from .._model.errors import ServerError
from .._model.snapshot import NodeView, Snapshot
from .._model.wording import joined, with_verb
from .follow_itself import follow_itself
from .forget import prepare, reset_until_forgotten, survey
from .named_node import require_commands, with_node
from .removal import leaving_nodes, require_enough_replicas
from .stable_master import diagnosing
from .stale_entries import ResetPlan, Selection, plan_reset

COMMANDS = ("REPLICAOF", "CONFIG GET", "CONFIG SET", "CLIENT KILL")
"""What a removal sends to the node."""


def detach(job: Job, master_name: str, selection: Selection, min_replicas: int) -> str:
    """Remove the selected replicas of one master, or of all masters if the name is empty. Return ``msg``."""

    def plan() -> list[ResetPlan]:
        snapshots = survey(job, master_name, selection.hosts)
        return [found for snapshot in snapshots if (found := _plan(job, snapshot, selection, min_replicas))]

    plans = plan()
    if not plans:
        of_master = f" of {master_name}" if master_name else ""
        return f"No replica{of_master} was found at {joined(sorted(selection.hosts or map(str, selection.servers)))}."
    leaving = [node for reset in plans for node in map(reset.snapshot.node, reset.leaving) if node is not None]
    for node in leaving:
        require_commands(job, node, COMMANDS)
    prepare(job, plans)
    job.require_writable(leaving)
    for node in leaving:
        _detach_replica(job, node)
    try:
        reset_until_forgotten(job, plans, plan)
    finally:
        _close_connections(job, () if job.check_mode else leaving)
    removed = {entry.address for reset in plans for entry in reset.entries} | {node.address for node in leaving}
    subject = f"{joined(sorted(removed))} would be" if job.check_mode else with_verb(sorted(removed), "is", "are")
    return f"{subject} removed from the deployment."


def _plan(job: Job, snapshot: Snapshot, selection: Selection, min_replicas: int) -> ResetPlan | None:
    snapshot = _with_unlisted_followers(job, snapshot, selection.servers)
    if not any(selection.names(snapshot, node.address) for node in snapshot.nodes):
        return None
    snapshot = with_settings(job.pool, {"": snapshot})[""]
    with diagnosing(snapshot):
        leaving = leaving_nodes(snapshot, selection)
        plan = plan_reset(snapshot, selection, [node.address for node in leaving])
        require_enough_replicas(snapshot, leaving, min_replicas)
    return plan


def _with_unlisted_followers(job: Job, snapshot: Snapshot, addresses: Iterable[Address]) -> Snapshot:
    """Return the snapshot plus the first node in ``addresses`` that it lacks and whose ``replicaof`` is the master.

    If a replica never connected, neither the master nor any Sentinel knows it, so it has to be queried directly.
    """
    for address in sorted(given for given in addresses if snapshot.node(given) is None):
        with suppress(ServerError):
            node = ask_node_and_settings(job.pool.node(address))
            extended = with_node(job, snapshot, node)
            if node.role is not None and extended.same(node.role.master, extended.master_address):
                return extended
    return snapshot


def _detach_replica(job: Job, node: NodeView) -> None:
    """Detach a replica from its master, keeping its data.

    Its priority is set to 0 first, so that Sentinel cannot promote it even if this run is killed.
    """
    address, followed = node.address, node.role.master if node.role else None
    job.record(f"{address} replica-priority", node.config.get("replica-priority", "unknown"), 0)
    job.record(f"{address} follows", followed or "nobody", "itself")
    if node.config.get("replica-read-only", "yes") != "yes":
        job.note(
            f"{address} has replica-read-only no, so it still accepts writes from clients that connect to it directly"
        )
    if not job.check_mode:
        job.pool.node(address).query("CONFIG", "SET", "replica-priority", 0)
        follow_itself(job, address)
        job.say("detach", f"{address} is detached: it keeps its data, no longer replicates, and has priority 0")


def _close_connections(job: Job, nodes: Sequence[NodeView]) -> None:
    """Disconnect the clients of the removed replicas, which would otherwise go on reading stale data.

    Sentinel no longer lists these nodes, so the clients reconnect elsewhere.
    """
    for node in nodes:
        with suppress(ServerError):
            job.pool.node(node.address).query_many([*KILL_CLIENTS])
