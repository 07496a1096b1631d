# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds the hosts that ``--limit`` leaves out, but whose nodes a module promotes or demotes.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import contextlib
from collections.abc import Collection, Mapping
from typing import Any

from ansible.errors import AnsibleError

from ...module_utils._model.notes import warning
from .._common.dns import look_up
from .._common.host_match import beyond_limit, host_of, resolved_hosts
from .._guard.delegates import ON_THE_CONTROLLER
from .._guard.inventory import Inventory
from .._guard.selection import SELECTION
from .._records.move import read_move


def with_limit_warning(
    result: dict[str, Any], task_vars: Mapping[str, Any], templar: Any
) -> tuple[dict[str, Any], str]:
    """Return the result of a playbook's switchover, drain or recovery with the warning as a note, and that warning.

    The warning is empty unless the master moves from or to a host that the limit leaves out.
    """
    limit = task_vars.get(ON_THE_CONTROLLER) and task_vars.get(SELECTION, {}).get("limit")
    if not limit:
        return result, ""
    rows = result.get("masters", [result])
    owners = hosts_of({node for row in rows for node in _changing_nodes(row)}, limit, task_vars, templar)
    outside = {node: host for node, host in owners.items() if host not in limit}
    if not outside:
        return result, ""
    text = beyond_limit(sorted(set(outside.values())))
    rows = [
        {**row, "notes": [*row.get("notes", ()), str(warning(text))]} if outside.keys() & _changing_nodes(row) else row
        for row in rows
    ]
    return {**result, "masters": rows} if "masters" in result else rows[0], text


def _changing_nodes(row: Mapping[str, Any]) -> set[str]:
    move = read_move(row)
    new = move.planned_master or move.new_master if move.outcome == "planned" else move.new_master
    return {move.old_master, new} - {""} if new and new != move.old_master else set()


def hosts_of(nodes: set[str], limit: Collection[str], task_vars: Mapping[str, Any], templar: Any) -> dict[str, str]:
    """Map nodes to their inventory hosts, and leave out those that have none.

    Reading a large inventory takes seconds, so this begins with the limit and goes on to ever larger groups around it.
    """
    inventory, own = Inventory(task_vars), next(iter(limit))
    around = sorted((hosts for hosts in task_vars["groups"].values() if own in hosts), key=len)
    found: dict[str, str] = {}
    seen: dict[str, list[str]] = {}
    for members in (limit, *around):
        if not (left := nodes - found.keys()):
            break
        hosts = {host: addresses_of(inventory, host, templar) for host in members if host not in seen}
        seen |= hosts
        unmatched = [node for node in left if not host_of(node, hosts)]
        # If DNS does not know the selected host, the inventory has aliases, and each further name may cost seconds.
        resolved = resolved_hosts(hosts, unmatched, look_up) if unmatched and look_up(seen[own][:1]) else {}
        found |= {node: host for node in left if (host := host_of(node, hosts) or host_of(node, resolved))}
    return found


def addresses_of(inventory: Inventory, host: str, templar: Any) -> list[str]:
    """Return the addresses and the name of an inventory host; none if its variables cannot be read."""
    # Another environment may have a vault whose password this run lacks. The master has already moved by now.
    with contextlib.suppress(AnsibleError):
        return [*inventory.addresses(host, templar), host]
    return []
