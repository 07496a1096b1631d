# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The steps that ask for copies of redis.conf, and for their return.

A step that may rewrite redis.conf must come between a ``copy_to_...`` step, which backs the file up, and a ``put_back``
step, which restores the user's edits.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import functools
from collections.abc import Iterable
from dataclasses import replace
from typing import Callable

from ..._common.results import Result
from ..._records.parser import parse
from ..pending_edits import Answer, failures
from .edits import calls
from .groups import MasterGroup, Node
from .turn import Turn


def copy_to_finish(turn: Turn) -> None:
    """Back up the files of all nodes, because an interrupted switchover may concern any of them."""
    _copy(turn, lambda group: group.nodes)


def copy_without_hook(turn: Turn) -> None:
    """Do ``copy_to_drain`` now, unless the user's first tasks come between."""
    if not turn.options["before_tasks"]:
        copy_to_drain(turn)


def copy_to_drain(turn: Turn) -> None:
    """Back up the files that the cordon or the switchovers will rewrite."""
    hosts = turn.batch.hosts
    if turn.plan.touched:
        groups = _copy(turn, lambda group: group.nodes if group.master_on(hosts) else group.on(hosts))
        if not turn.options["cordon"] and not any(group.master_on(hosts) for group in groups):
            # Nothing will rewrite these files. They only need their roles, which one call writes.
            _call_for_copied(turn, "set_role", functools.partial(_needs_role, turn))


def put_back(turn: Turn) -> None:
    """Restore the files that were backed up."""
    _call_for_copied(turn, "put_back")


def put_back_with_role(turn: Turn) -> None:
    """Restore the files that were backed up, with an up-to-date ``replicaof`` on the hosts of the batch.

    The nodes on those hosts restart next, and an edited file may name a stale role even if nothing has rewritten it.
    """
    if copied := turn.progress.copied:
        follows = {node.address: node.follows for group in _groups_for_edits(turn) for node in group.nodes}
        turn.progress.copied = tuple(replace(node, follows=follows.get(node.address, "")) for node in copied)
        _call_for_copied(turn, "put_back", functools.partial(_needs_role, turn))


def copy_to_uncordon(turn: Turn) -> None:
    """Back up the files that lifting the cordon will rewrite."""
    if turn.plan.touched and turn.has_cleanup():
        _copy(turn, lambda group: group.on(turn.batch.hosts))


def receive(turn: Turn, results: Iterable[Result]) -> None:
    """Take the ``results`` of the calls. Raise ``StopError`` if a backup or restore of redis.conf has failed."""
    turn.progress.calls, turn.answers = (), [parse(Answer, result) for result in results]
    if restored := [it for it in turn.answers if it.item.action in ("put_back", "set_role")]:
        turn.progress.lent = tuple(f"{it.item.host}:{file}" for it in restored for file in it.files.lent)
    turn.stop_if("edits", failures(turn.answers))


def _copy(turn: Turn, rewritten: Callable[[MasterGroup], Iterable[Node]]) -> list[MasterGroup]:
    """Queue backups of redis.conf for the role to make, so that CONFIG REWRITE cannot erase the user's edits.

    ``rewritten`` selects the affected nodes of each master. Return the current topology, or an empty list if no
    host's files are accessible.
    """
    hosts = turn.batch.edits.hosts
    groups = _groups_for_edits(turn) if hosts else []
    nodes = [node for group in groups for node in rewritten(group) if node.host in hosts and node.config_file]
    turn.progress.calls += tuple(calls("copy", nodes, hosts))
    turn.progress.copied = tuple(nodes)
    return groups


def _call_for_copied(turn: Turn, action: str, with_role: Callable[[Node], bool] | None = None) -> None:
    turn.progress.calls = tuple(calls(action, turn.progress.copied, turn.batch.edits.hosts, with_role))
    turn.progress.copied = ()


def _needs_role(turn: Turn, node: Node) -> bool:
    """Return whether to write a node's role into its file. A read-only file only borrows it, so it always may."""
    edits = turn.batch.edits
    is_lent, is_read_only = (node.config_file in it.get(node.host, ()) for it in (edits.lent, edits.read_only))
    return node.host in turn.batch.hosts and (is_lent or (turn.options["rewrite_config"] and not is_read_only))


def _groups_for_edits(turn: Turn) -> list[MasterGroup]:
    topology = turn.seen or turn.topology()
    turn.stop_if("edits", topology.failure(final_key="masters"))
    return turn.groups(topology)
