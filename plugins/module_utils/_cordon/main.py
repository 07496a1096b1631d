# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Cordons the nodes on some hosts, or lifts their cordon, and waits until the Sentinels know it.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from .._client.clock import Clock
from .._client.config_file import has_no_file, rewrite_config
from .._client.connection import Client
from .._client.lock import take_lock
from .._client.polling import polling_loop
from .._client.pool import ConnectionPool
from .._client.snapshots import ask_sentinels, take_snapshots, watched_masters, with_settings
from .._info.output import require_master
from .._model.address import Address
from .._model.errors import LinkError, ServerError
from .._model.notes import IF_LOADMODULE, rewrite_left_out
from .._model.replies import parse_role
from .._model.snapshot import SentinelView, Snapshot
from .._model.wording import joined, with_verb
from .._state.commands import PROBED_COMMANDS, is_reachable
from .._state.markers import is_cordon
from .._state.saving import is_broken_by_rewrite
from .plan import UNSAVED, UNSAVED_SETTING, CordonRequest, NodeChange, change_from, nodes_on, plan_cordon, plan_notes
from .result import cordon_result

POLL_S = 0.25
"""Sentinel reads the priority of a replica with its next INFO, which it sends every ten seconds."""


def cordon(pool: ConnectionPool, request: CordonRequest, clock: Clock, check_mode: bool = False) -> dict[str, Any]:
    """Cordon or uncordon the nodes on the requested hosts, and return the module's result.

    A cordoned replica is Sentinel's last choice for promotion. Check mode only plans the changes.

    Raises:
        RefusedError: A precondition of the whole run failed. Nothing was changed.
    """
    snapshots = _snapshots(pool, request)
    plan = plan_cordon(snapshots, request)
    by_master: dict[str, list[NodeChange]] = {}
    for change in plan.changes:
        by_master.setdefault(change.master_name, []).append(change)
    if check_mode:
        by_master = {
            name: [
                _plan_pending_rewrite(
                    pool.node(node_change.address), node_change, _for_node(snapshots[name], node_change, request)
                )
                for node_change in master_changes
            ]
            for name, master_changes in by_master.items()
        }
    else:
        by_master = {
            name: _change_nodes(pool, snapshots[name], master_changes, request)
            for name, master_changes in by_master.items()
        }
    changes = [change for master_changes in by_master.values() for change in master_changes]
    notes = [
        note
        for name, master_changes in by_master.items()
        for note in plan_notes(snapshots[name], master_changes, request)
    ]
    if changes and not request.rewrite_config:
        notes.append("rewrite_config is false: this run saves no replica-priority, so a restart can undo the change")
    else:
        notes += [
            rewrite_left_out(node_change.address)
            for node_change in changes
            if _for_node(snapshots[node_change.master_name], node_change, request) != request
        ]
    if silent := sorted(
        {view.address for name in by_master for view in snapshots[name].sentinels if not view.reachable}
    ):
        notes.append(f"did not wait for the Sentinels that could not be queried: {joined(silent)}")
    if not check_mode:
        changes = _wait_for_sentinels(pool, snapshots, changes, request.timeout_s, clock)
    return cordon_result(replace(plan, changes=tuple(changes)), request, notes, check_mode)


def _for_node(snapshot: Snapshot, change: NodeChange, request: CordonRequest) -> CordonRequest:
    """Return the request without ``rewrite_config`` if the node could not start after a rewrite."""
    return replace(request, rewrite_config=False) if is_broken_by_rewrite(snapshot.node(change.address)) else request


def _snapshots(pool: ConnectionPool, request: CordonRequest) -> dict[str, Snapshot]:
    """Query the Sentinels and nodes of each requested master, and return the snapshots by master name.

    If a master has a node on the requested hosts, its snapshot also includes settings and command permissions.
    """
    names = [request.master_name] if request.master_name else watched_masters(pool)
    snapshots = take_snapshots(pool, names, settings=False, hosts=request.hosts)
    for snapshot in snapshots.values():
        require_master(snapshot)
    concerned = {
        name: master_snapshot for name, master_snapshot in snapshots.items() if nodes_on(master_snapshot, request)
    }
    return {**snapshots, **with_settings(pool, concerned, PROBED_COMMANDS)}


def _change_nodes(
    pool: ConnectionPool, snapshot: Snapshot, changes: list[NodeChange], request: CordonRequest
) -> list[NodeChange]:
    """Apply the priority changes to one master's nodes, and return what happened to each.

    This takes the switchover lock, because a concurrent switchover would restore the old priorities when it ends.
    """
    if all(change.is_skipped for change in changes):
        return changes
    try:
        if why := _lock(pool, snapshot):
            return [change if change.is_skipped else change.skipped(why) for change in changes]
        return [
            change
            if change.is_skipped
            else _change_node(pool.node(change.address), change, _for_node(snapshot, change, request))
            for change in changes
        ]
    finally:
        # This releases the lock, which ends with its connection.
        pool.close_nodes()


def _lock(pool: ConnectionPool, snapshot: Snapshot) -> str:
    """Lock the master against other runs. Return an empty string on success, or else the reason for the failure.

    A master that is unreachable is not locked, which counts as success. A switchover does the same.
    """
    master = snapshot.master_address
    if master is None or not is_reachable(snapshot, master):
        return ""
    try:
        holder = take_lock(pool.lock(master))
        is_master = parse_role(pool.lock(master).query("ROLE")).is_master
    except ServerError as error:
        return f"its master {master} could not be locked against other runs ({error.message})"
    if holder is not None:
        return f"another run, from {holder.address}, is changing {snapshot.master_name}"
    return "" if is_master else f"{master} is no longer the master of {snapshot.master_name}"


def _change_node(client: Client, planned: NodeChange, request: CordonRequest) -> NodeChange:
    try:
        # Another run may have changed it between the snapshot and the lock.
        priority = int(client.query("CONFIG", "GET", "replica-priority")[1])
        barrier = _read_migration_barrier(client)
    except ServerError as error:
        return planned.skipped(error.message)
    change = change_from(planned.master_name, planned.address, priority, request).saving(barrier, request)
    if change.is_skipped or not change.changed:
        return change
    settings = [("CONFIG", "SET", *setting) for setting in change.settings(barrier, request)]
    try:
        if not request.rewrite_config:
            for setting in settings:
                client.execute_once(*setting)
        elif refusal := rewrite_config(client, *settings):
            return _mark_as_unsaved(client, change, barrier, refusal)
    except ServerError as error:
        in_doubt = isinstance(error, LinkError)
        return replace(change.skipped(error.message), after=None if in_doubt else change.before)
    return change


def _mark_as_unsaved(client: Client, change: NodeChange, barrier: int | None, refusal: ServerError) -> NodeChange:
    """Flag on the node that ``CONFIG REWRITE`` failed with ``refusal``, so that the next run tries to save again.

    The flag is a large number added to ``cluster-migration-barrier``, a setting that is unused outside Redis Cluster.
    ``barrier`` is its current value. No flag is set if that is ``None``, if the node has no configuration file,
    or if the change lifts a cordon that never got into the file.

    Return ``change`` with the failure and its remedy filled in.
    """
    remedy = f"Add --replica-priority {change.after} to the command that starts the node, replacing any other value"
    if not has_no_file(refusal):
        remedy = "Let the node write to its configuration file and directory, and send it CONFIG REWRITE"
        is_file_right_again = (barrier or 0) >= UNSAVED and is_cordon(change.before) and not is_cordon(change.after)
        if barrier is not None and not is_file_right_again:
            client.query("CONFIG", "SET", UNSAVED_SETTING, barrier % UNSAVED + UNSAVED)
            remedy = "Let the node write to its configuration file and directory, and run this again"
        remedy += f". {IF_LOADMODULE}"
    return replace(change, not_saved=f"CONFIG REWRITE failed ({refusal.message}). {remedy}", is_saved_late=False)


def _read_migration_barrier(client: Client) -> int | None:
    """Return the node's ``cluster-migration-barrier``, or ``None`` if it has no such setting.

    The setting is unused outside Redis Cluster, so this module borrows it as a flag: a very large value means that
    ``replica-priority`` was changed but not saved. A flag is needed because Redis cannot show its configuration file.
    """
    reply = client.query("CONFIG", "GET", UNSAVED_SETTING)
    return int(reply[1]) if reply else None


def _plan_pending_rewrite(client: Client, planned: NodeChange, request: CordonRequest) -> NodeChange:
    try:
        return planned if planned.is_skipped else planned.saving(_read_migration_barrier(client), request)
    except ServerError:
        return planned


def _wait_for_sentinels(
    pool: ConnectionPool, snapshots: Mapping[str, Snapshot], changes: list[NodeChange], timeout_s: float, clock: Clock
) -> list[NodeChange]:
    """Wait until every reachable Sentinel has seen the new priorities.

    Return ``changes``, with ``problem`` set for each node whose priority was not seen in time.
    """
    behind: dict[NodeChange, list[Address]] = {change: [] for change in changes if change.after and not change.problem}
    for _waited_s in polling_loop(clock, POLL_S, timeout_s):
        views = ask_sentinels(pool, {change.master_name for change in behind})
        behind = {
            change: found
            for change in behind
            if (found := _sentinels_with_old_priority(snapshots[change.master_name], views[change.master_name], change))
        }
        if not behind:
            break
    return [
        replace(
            change,
            problem=f"{with_verb(behind[change], 'does', 'do', 'Sentinel')} not report this node's new replica-priority"
            f" after {timeout_s:g} s",
        )
        if change in behind
        else change
        for change in changes
    ]


def _sentinels_with_old_priority(
    snapshot: Snapshot, views: Sequence[SentinelView], change: NodeChange
) -> list[Address]:
    """Return the Sentinels that have not yet noticed the new ``replica-priority`` of the node in ``change``.

    A Sentinel that sees the node down is left out: it will not promote the node, and rereads the priority on its
    return.
    """
    rows = ((view.address, view.replica(snapshot.aliases(change.address))) for view in views)
    return [
        sentinel
        for sentinel, row in rows
        if row and not row.down and is_cordon(row.priority) != is_cordon(change.after)
    ]
