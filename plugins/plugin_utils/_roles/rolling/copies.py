# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The steps that copy redis.conf, and restore it.

A step that may rewrite redis.conf must come between a ``copy_to_...`` step, which backs the file up, and a ``put_back``
step, which restores the user's edits.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import functools
from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import Any, Callable

from ..._records.health import Topology
from ..file_answers import failures
from .groups import MasterGroup, Node
from .reachable_files import files_of
from .restarts import stop_for_foreseen_harm
from .sentinel_edits import files_of_sentinels, judge_before_restart
from .state_file import with_differences
from .turn import Turn


def copy_to_finish(turn: Turn) -> None:
    """Back up the files of all nodes, because an interrupted switchover may concern any of them."""
    _copy(turn, lambda group: group.nodes, servers=())


def copy_without_hook(turn: Turn) -> None:
    """Do ``copy_to_drain`` now, unless the user's first tasks come between."""
    if not turn.options["before_tasks"]:
        copy_to_drain(turn)


def copy_to_drain(turn: Turn) -> None:
    """Back up the files that the cordon or the switchovers will rewrite."""
    hosts = turn.batch.hosts
    if not (turn.plan.touched and turn.batch.edits.hosts):
        _look_at_sentinels(turn)
    if turn.plan.touched:
        stop_for_foreseen_harm(turn)
        groups = _copy(
            turn,
            lambda group: group.nodes if group.master_on(hosts) else group.on(hosts),
            turn.batch.servers,
            is_before_restart=True,
        )
        if not turn.options["cordon"] and not any(group.master_on(hosts) for group in groups):
            # Nothing will rewrite these files. They only need the nodes' roles, which this task has just asked for.
            _restore(turn, functools.partial(_needs_role, turn))


def put_back(turn: Turn) -> None:
    """Restore the files that were backed up."""
    _restore(turn)


def put_back_with_role(turn: Turn) -> None:
    """Restore the files that were backed up, with an up-to-date ``replicaof`` on the hosts of the batch.

    The nodes on those hosts restart next, and an edited file may name a stale role even if nothing has rewritten it.
    """
    if copied := turn.progress.copied:
        follows = {node.address: node.follows for group in turn.groups(_topology(turn)) for node in group.nodes}
        turn.progress.copied = tuple(replace(node, follows=follows.get(node.address, "")) for node in copied)
        _restore(turn, functools.partial(_needs_role, turn))


def copy_to_uncordon(turn: Turn) -> None:
    """Back up the files that lifting the cordon will rewrite."""
    if turn.plan.touched and turn.has_cleanup():
        _copy(turn, lambda group: group.on(turn.batch.hosts), turn.batch.servers)


def _look_at_sentinels(turn: Turn) -> None:
    """Judge the Sentinels' files on hosts that have no redis.conf to copy."""
    batch = turn.batch
    if set(batch.servers).isdisjoint(batch.edits.sentinels):
        return
    topology = _topology(turn, _running=list(batch.servers))
    files = files_of_sentinels(turn, turn.groups(topology))
    answers = turn.files.look(files, topology.running, writes_note=False)
    judge_before_restart(turn, files, answers, topology.running)


def _copy(
    turn: Turn,
    rewritten: Callable[[MasterGroup], Iterable[Node]],
    servers: Sequence[str],
    is_before_restart: bool = False,
) -> list[MasterGroup]:
    """Back up redis.conf, so that CONFIG REWRITE cannot erase the user's edits, and note what a restart would drop.

    ``rewritten`` selects the affected nodes of each master. If ``servers`` has any addresses, those nodes share a
    master with one of them. Return the masters, or an empty list if no host's files are accessible.
    """
    batch, hosts = turn.batch, turn.batch.edits.hosts
    if not hosts:
        return []
    topology = _topology(turn, _running=list(servers))
    groups = turn.groups(topology)
    nodes = [node for group in groups for node in rewritten(group) if node.host in hosts and node.config_file]
    turn.progress.copied = tuple(nodes)
    sentinels = files_of_sentinels(turn, groups)
    if not is_before_restart:
        sentinels = [replace(file, began_at="") for file in sentinels]
    answers = turn.files.copy([*files_of(nodes, hosts), *sentinels], topology.running)
    turn.record = with_differences(turn.record, answers, batch.hosts)
    comparisons = {address: seen for answer in answers for address, seen in answer.comparisons.items()}
    own = {
        node: comparisons[node.address] for node in nodes if node.host in batch.hosts and node.address in comparisons
    }
    turn.progress.without_aof = tuple(node.address for node, seen in own.items() if seen.turns_on_aof)
    writable = (node for node in own if node.config_file not in batch.edits.read_only.get(node.host, ()))
    turn.progress.save_lines = {node.address: own[node].save_line for node in writable if own[node].save_line}
    turn.stop_if("edits", failures(answers))
    if is_before_restart:
        judge_before_restart(turn, sentinels, answers, topology.running)
    return groups


def _restore(turn: Turn, with_role: Callable[[Node], bool] | None = None) -> None:
    files, turn.progress.copied = files_of(turn.progress.copied, turn.batch.edits.hosts, with_role), ()
    if answers := turn.files.run_script(dict.fromkeys(files, "put_back")):
        turn.progress.lent = tuple(f"{answer.item.host}:{file}" for answer in answers for file in answer.files.lent)
    turn.stop_if("edits", failures(answers))


def _needs_role(turn: Turn, node: Node) -> bool:
    """Return whether to write a node's role into its file. A file that is only lent the role always gets it."""
    edits = turn.batch.edits
    is_lent, is_read_only = (node.config_file in files.get(node.host, ()) for files in (edits.lent, edits.read_only))
    return node.host in turn.batch.hosts and (is_lent or (turn.options["rewrite_config"] and not is_read_only))


def _topology(turn: Turn, **arguments: Any) -> Topology:
    topology = turn.seen or turn.topology(**arguments)
    turn.stop_if("edits", topology.failure(final_key="masters"))
    return topology
