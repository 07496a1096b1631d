# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The step ``repair``: restores the settings that an interrupted run has left.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ..._client.config_file import read_role_changes
from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.errors import ServerError, failure
from ..._model.identity import own_nodes
from ..._model.replies import parse_role
from ..._model.role_changes import RoleChanges, would_save
from ..._model.steps import REPAIR
from ..._plan.plan import Repair
from ..._state.commands import may_rewrite
from ..commands.config_files import rewrite, try_to_save_roles
from ..commands.disconnect_clients import watch_old_master
from ..context import Run


def repair(run: Run, repairs: Sequence[Repair]) -> None:
    """Restore the settings left by an interrupted run.

    Raises:
        RefusedError, IncompleteError: A node refuses the repair, or somebody has moved the master since the snapshot.
    """
    if not repairs:
        return
    with run.step(REPAIR):
        for planned_repair in repairs:
            if planned_repair.on_sentinel:
                _repair_sentinel(run, planned_repair)
                continue
            client = run.pool.node(planned_repair.address)
            try:
                if planned_repair.follow is not None:
                    _refuse_if_moved(run, planned_repair.address, planned_repair.follow)
                    master = run.snapshot.address_to_send(planned_repair.follow)
                    client.execute_once("REPLICAOF", master.host, master.port)
                else:
                    client.transact(*(("CONFIG", "SET", name, value) for name, value in planned_repair.settings))
                run.record.add_repair(str(planned_repair))
                run.timeline.add(EntryKind.REPAIRED, planned_repair.address, str(planned_repair))
                rewrite(run, client)
            except ServerError as error:
                raise failure(
                    "repair_left" if run.record.moved else "repair_failed",
                    f"the repair '{planned_repair}' was not confirmed as complete: {error.message}",
                ) from error


def complete_role_changes(run: Run) -> None:
    """Clean up after earlier role changes, in a run that does not move the master.

    Save unsaved roles with ``CONFIG REWRITE``, and disconnect clients that still write to a demoted master. An earlier
    run may have been killed before it did so.
    """
    changes = _role_changes(run)
    try_to_save_roles(run, _roles_in_doubt(run, changes))
    for node in own_nodes(run.snapshot):
        if node.address in changes and changes[node.address].by_clients and not node.is_master:
            _send_stranded_away(run, node.address)


def would_save_roles(run: Run) -> bool:
    """Return, for check mode, whether an otherwise idle run would send ``CONFIG REWRITE``.

    Add a note naming the nodes.
    """
    addresses = [
        address for address in _roles_in_doubt(run, _role_changes(run)) if may_rewrite(run.snapshot.node(address))
    ]
    if addresses:
        run.note(would_save(addresses))
    return bool(addresses)


def _role_changes(run: Run) -> dict[Address, RoleChanges]:
    nodes = [node.address for node in own_nodes(run.snapshot) if node.reachable]
    answers = run.pool.gather(nodes, lambda address: read_role_changes(run.pool.node(address)))
    return {address: answer for address, answer in answers.items() if isinstance(answer, RoleChanges)}


def _roles_in_doubt(run: Run, changes: Mapping[Address, RoleChanges]) -> list[Address]:
    """Return the nodes whose role seems to have changed without a ``CONFIG REWRITE``.

    Other nodes' files are left alone, because a rewrite could undo a manual edit that is waiting for a restart.
    """
    if not run.request.rewrite_config:
        return []
    was_interrupted = _may_have_been_interrupted(run)
    return [address for address, node in changes.items() if (node.has_changed if was_interrupted else node.is_unsaved)]


def _may_have_been_interrupted(run: Run) -> bool:
    return run.request.save_roles or bool(run.record.repaired)


def _send_stranded_away(run: Run, replica: Address) -> None:
    # A client may publish to a replica's own subscribers on purpose. A run with nothing to do must not disturb it.
    watch_old_master(run, replica, with_publishers=_may_have_been_interrupted(run))
    stranded, run.stranded = run.stranded, None
    if stranded is None:
        return
    if note := stranded.wait(run.pool.node, run.stop_requested, lambda: None):
        run.note(note)
    if stranded.closed:
        run.record.add_repair(f"{replica}: the connections of clients that still used it as the master were closed")


def _repair_sentinel(run: Run, repair: Repair) -> None:
    """Restore the Sentinel settings that an interrupted run left changed.

    A failure only adds a note for the user, because a switchover can go ahead without this repair.
    """
    try:
        for name, value in repair.settings:
            run.pool.sentinel(repair.address).execute_once("SENTINEL", "SET", run.request.master_name, name, value)
    except ServerError as error:
        run.note(f"the repair '{repair}' was not confirmed as complete: {error.message}")
        return
    run.record.add_repair(str(repair))
    run.timeline.add(EntryKind.REPAIRED, repair.address, str(repair))


def _refuse_if_moved(run: Run, replica: Address, master: Address) -> None:
    """Check that ``replica`` and ``master`` still have those roles, before ``REPLICAOF`` is sent.

    A drain plans all its switchovers up front, so its view may be stale. If ``replica`` has been promoted since,
    ``REPLICAOF`` would discard the writes that it has accepted.

    Raises:
        RefusedError: The roles have changed.
        ServerError: One of the two nodes cannot be queried.
    """
    roles = {address: parse_role(run.pool.node(address).query("ROLE")) for address in (replica, master)}
    if roles[replica].is_master:
        raise failure("master_changed", f"{replica} has become a master")
    if not roles[master].is_master:
        raise failure("master_changed", f"{master} is no longer a master")
