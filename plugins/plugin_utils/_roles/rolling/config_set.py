# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Applies edits with ``CONFIG SET``, if none of those that make a host due needs a restart.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ....module_utils._host.pending_or_unsaved import PENDING, UNKNOWN
from ....module_utils._model.abridged import abridged, grouped
from ....module_utils._model.settings_table import RESTARTS_ONLY_IF, name_in_version
from ..._common.results import Result
from ..._records.health import Topology
from ..._records.parser import parse
from ..._records.task import TaskResult
from ..difference_text import listed
from ..file_answers import Answer, FileComparison, FileDifference, Hosts, NodeFile
from .changed_settings import Settings, changed_settings
from .due import edits_alone
from .plan_input import PlanInput


@dataclass(frozen=True)
class NodeEdits:
    """The pending ``edits`` of a node's ``file`` that the plan applies without a restart."""

    file: NodeFile
    edits: tuple[FileDifference, ...]


def edits_without_restart(inputs: PlanInput, due: Sequence[str]) -> dict[str, tuple[FileDifference, ...]]:
    """Return the edits of the nodes on the ``due`` hosts, by address; nothing if any of those hosts needs a restart."""
    found: dict[str, FileComparison] = {}
    for host in due:
        look = inputs.looks.get(host)
        # The user's tasks expect a host's turn.
        if not (look and look.kind.compares) or look.has_before_tasks or look.has_after_tasks:
            return {}
        comparisons = edits_alone(look, inputs.answers, host)
        if not (comparisons and all(seen.has_command_line for seen in comparisons.values())):
            return {}
        found |= comparisons
    edits = {node: rows for node, seen in found.items() if (rows := _edits_of(seen))}
    is_refused = any(node in edits for health in inputs.health for node in health.raw.get("without_config_set", ()))
    # Only a host's turn puts back the copy that a killed run has left.
    has_copy = any(answer.files.copied for answer in inputs.answers)
    if is_refused or has_copy or any(needs_restart(row) for rows in edits.values() for row in rows):
        return {}
    return edits


def _edits_of(comparison: FileComparison) -> tuple[FileDifference, ...]:
    return tuple(difference for difference in comparison.differences if difference.kind in (PENDING, UNKNOWN))


def needs_restart(edit: FileDifference) -> bool:
    restarts_if = RESTARTS_ONLY_IF.get(edit.name.partition(" ")[0])
    # A value that is hidden, or a default that is not known, is empty.
    if not (restarts_if and edit.runs and edit.saved):
        return True
    if (edit.name, edit.kind, edit.saved) == ("maxmemory", UNKNOWN, "0"):
        # That would drop a limit which somebody has set at run time, and only the plan of a restart judges that.
        return True
    return restarts_if(edit.runs.strip('"'), edit.saved.strip('"'))


def edit_lines(nodes: Sequence[NodeEdits]) -> list[str]:
    """Return the plan's lines. Hosts that are alike share one."""
    return [f"{hosts}: needs no restart, because CONFIG SET will change {edits}" for edits, hosts in _by_edits(nodes)]


def edit_summary(nodes: Sequence[NodeEdits]) -> str:
    """Return the headline of a dry run."""
    changes = "; ".join(f"{edits} on {hosts}" for edits, hosts in _by_edits(nodes))
    return changes and f"No restart is needed. With CONFIG SET, a real run would change {changes}."


def _by_edits(nodes: Sequence[NodeEdits]) -> list[tuple[str, str]]:
    hosts_by_edits = grouped(dict.fromkeys((node.file.host, _listed(node.edits)) for node in nodes))
    return [(edits, abridged(hosts)) for edits, hosts in hosts_by_edits.items()]


def _listed(edits: Sequence[FileDifference]) -> str:
    """List the edits without their kinds, because each of these lines is known to be edited."""
    return listed(replace(edit, kind=PENDING) for edit in edits)


def apply_edits(
    nodes: Sequence[NodeEdits], run_module: Callable[[str, Mapping[str, Any]], Result], hosts: Hosts
) -> tuple[Settings, str]:
    """Send the edits, and compare the nodes with their files again. Return what has changed, and why that has failed."""
    asked = {"_running": [node.file.address for node in nodes]}
    # The lock may have lapsed, and the roles may have changed, while the plan was waiting for its approval.
    before = parse(Topology, run_module("topology_info", {"_lock": {"maintained": []}}))
    if failure := before.failure(final_key="masters"):
        return {}, f"{failure.rstrip('.')}. Nothing was done."
    sent = parse(TaskResult, run_module("wait_for_servers", {"_config_set": _commands(nodes, before)}))
    after = parse(Topology, run_module("topology_info", asked))
    # The note must follow, so that the next edit of these lines is known to be one.
    answers = hosts.look([node.file for node in nodes], after.running, writes_note=True)
    changed = changed_settings({node.file.address: node.edits for node in nodes}, after.running)
    if failure := sent.failure(final_key="settled"):
        return changed, (
            f"CONFIG SET has failed: {failure.rstrip('.')}. No server was restarted. If the node has rejected the "
            "value, it would not start with that line either, so correct the line on every host. Then run again."
        )
    return changed, _remaining_differences(nodes, answers)


def _commands(nodes: Sequence[NodeEdits], topology: Topology) -> list[dict[str, str]]:
    """Replicas come first, so that a failover never lands on a lower limit than the master has."""
    rows = {row.address: row for view in topology.masters.values() for row in view.nodes}
    masters = {view.master for view in topology.masters.values()}
    commands = []
    for node in sorted(nodes, key=lambda node: node.file.address in masters):
        row = rows.get(node.file.address)
        is_before_7_0 = row is not None and row.version.startswith("6.")
        for edit in node.edits:
            # Each class of clients has an output buffer limit of its own.
            name, _space, client_class = edit.name.partition(" ")
            value = " ".join([client_class, edit.saved.strip('"')]).strip()
            commands.append({"node": node.file.address, "name": name_in_version(name, is_before_7_0), "value": value})
    return commands


def _remaining_differences(nodes: Sequence[NodeEdits], answers: Sequence[Answer]) -> str:
    """Return an error message unless every node now runs what its files say."""
    comparisons = {address: seen for answer in answers for address, seen in answer.comparisons.items()}
    found = []
    for node in nodes:
        seen = comparisons.get(node.file.address, FileComparison("its host has not answered"))
        names = {edit.name for edit in node.edits}
        left = [row for row in seen.differences if row.name in names or row.kind in (PENDING, UNKNOWN)]
        if seen.fault:
            found.append((node.file.host, f"the run cannot verify the result, because {seen.fault}"))
        elif left:
            found.append((node.file.host, f"a restart would still change {listed(left)}"))
    causes = [f"On {abridged(hosts)}, {cause}." for cause, hosts in grouped(dict.fromkeys(found)).items()]
    if not causes:
        return ""
    return " ".join(
        ["CONFIG SET was sent.", *causes, "Write the files again if a failover has rewritten them, and rerun."]
    )
