# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Builds the complete commands that remedies suggest. Secrets appear by name, never by value.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence

from .._model.address import Address
from .._model.command_line import Remedy
from .._model.request import Request, command
from .._model.snapshot import Snapshot


def failover_command(snapshot: Snapshot, request: Request, strategy: str = "") -> str:
    """Return the ``failover`` command to suggest for ``request``, using only the reachable Sentinels."""
    answering = [view.address for view in snapshot.reachable_sentinels]
    return _command(
        snapshot,
        "failover",
        answering,
        expected_master=snapshot.master_address,
        strategy=strategy,
        min_sentinels=len(answering) if len(answering) < len(snapshot.sentinels) else None,
        target=request.target,
        avoid=request.avoid,
        waivers=request.waivers,
        rewrite_config="" if request.rewrite_config else "false",
    )


def recover_command(snapshot: Snapshot, answering: Sequence[Address] = (), **options: object) -> str:
    """Return the ``recover`` command to suggest in a remedy.

    Unless ``options`` say otherwise, the command accepts no data loss, so it first shows what would be lost. Pass
    ``answering`` if you have a newer list of reachable Sentinels than the snapshot.
    """
    sentinels = answering or [view.address for view in snapshot.monitoring_sentinels]
    words = [_command(snapshot, "recover", sentinels, **options)]
    listed = any(view.replicas for view in snapshot.monitoring_sentinels)
    if not listed and not any(node.reachable for node in snapshot.nodes):
        words.append("The Sentinels list no replica, so add nodes=HOST:PORT,... with every data node.")
    if 2 * len(sentinels) <= len(snapshot.sentinels):
        words.append(
            "No majority of the Sentinels answers for this master, so recover may refuse to promote a node. It then"
            " prints the command that goes on without the missing Sentinels."
        )
    return Remedy(*words)


def forget_command(snapshot: Snapshot) -> str:
    """Return the ``forget`` command that removes the second address of each server that the Sentinels list twice."""
    return _command(snapshot, "forget", [view.address for view in snapshot.monitoring_sentinels])


def how_to_repoint(master_name: str, master: Address) -> str:
    """Return the steps that give a Sentinel another master address. Unlike ``SENTINEL REMOVE``, they keep its settings."""
    return (
        f"stop it, put {master.host} {master.port} into the `sentinel monitor` line of {master_name} in its file, delete"
        " that master's `sentinel known-replica` lines, and start it"
    )


def instead_of_announcing(snapshot: Snapshot, master: Address) -> str:
    """Return the remedy if Sentinel monitors a loopback address that the master must not announce, or else nothing."""
    wanted = snapshot.for_other_hosts(master)
    if wanted == master:
        return ""
    return (
        f"Other hosts cannot use {master}. For each Sentinel that monitors it, one at a time:"
        f" {how_to_repoint(snapshot.master_name, wanted)}."
    )


def _command(snapshot: Snapshot, module: str, sentinels: Sequence[Address], **options: object) -> str:
    return command(module, sentinels, snapshot.master_name, **options, **snapshot.connection)
