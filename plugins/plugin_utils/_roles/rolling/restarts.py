# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The steps that judge the nodes' restarts: beforehand if the plan could not, and afterwards by the real values.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace

from ....module_utils._host.directives import USER
from ....module_utils._model.usage import Usage
from ..._common.results import Result
from ..._records.health import Health
from ..file_answers import start_faults
from ..kinds import kind_of
from .forecast import Observed, Turns, checks_start, forecast, touched_nodes
from .groups import MasterGroup, Node
from .harms import Harm, NodeRestart, advice, causes, harms_of, unwaived, usage_by_master
from .reachable_files import files_of
from .turn import Turn


def stop_for_foreseen_harm(turn: Turn) -> None:
    """Judge the restarts that the plan could not: after the user's first tasks, or once a stopped node runs again."""
    batch, record = turn.batch, turn.record
    # The first tasks of a later host may still change its files.
    ready = batch.hosts if turn.options["before_tasks"] else record.hosts
    hosts = [host for host in batch.unjudged if host in ready and host not in record.done]
    if turn.plan.is_down or not hosts:
        return
    topology = turn.topology(_running=[])
    groups = [group for group in turn.groups(topology) if group.on(hosts)]
    files = files_of((node for group in groups for node in group.nodes), hosts)
    answers = turn.files.look(files, topology.running, writes_note=False)
    touched = touched_nodes(answers) if checks_start(kind_of(record.maintenance)) else []
    faults = start_faults(turn.files, [file for file in files if file.address in touched], topology.running)
    health = turn.check_health([group.name for group in groups], "before", patience_s=0, with_probes=False)
    seen = Observed(groups, answers, topology.running, usage_by_master(health), faults)
    turns = Turns(hosts, hosts, with_after_tasks=hosts if turn.options["after_tasks"] else ())
    turn.stop_if("look", " ".join(forecast(seen, turns, batch.waivers).refusals))


def harm_done(
    turn: Turn, groups: Sequence[MasterGroup], health: Iterable[Health], connected: Mapping[str, Collection[str]]
) -> str:
    """Return why the run must stop for what the nodes of the batch have dropped; empty if it need not.

    ``connected`` has the users that were logged in to each node or to its master during the turn.
    """
    running, usages = turn.seen.running if turn.seen else {}, usage_by_master(health)
    harms: list[Harm] = []
    for group in groups:
        for node in group.on(turn.batch.hosts):
            usage = usages.get(group.name, Usage())
            usage = replace(usage, connected_users=(*usage.connected_users, *connected.get(node.address, ())))
            harms += harms_of(_real_restart(turn, running, group, node, usage))
    harms = unwaived(harms, turn.batch.waivers)
    return " ".join([*causes(harms), advice(harms)]) if harms else ""


def _real_restart(turn: Turn, running: Result, group: MasterGroup, node: Node, usage: Usage) -> NodeRestart:
    after, master = (running.get(address, {}).get("values", {}) for address in (node.address, group.master))
    before, differences = dict(after), []
    for difference in turn.record.differences.get(node.address, ()):
        name = difference.name
        if name.startswith(USER):
            # The state file has no hash of a password, so the master's login stands for the node's old one.
            before[name] = master.get(name, "")
        elif after.get(name) == difference.saved.strip('"'):
            before[name] = difference.runs.strip('"')
        else:
            # The maintenance or a command line has set another value than the file had.
            continue
        differences.append(difference)
    if turn.record.masters.get(group.name) == node.address:
        # This node was the master until the run's switchover, so its old values stand for the master's.
        master = {**master, **{difference.name: before[difference.name] for difference in differences}}
    return NodeRestart(node.host, node.address, differences, before, after, master, usage, is_done=True)
