# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which masters the role move_back moves, and where to.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from .._common.host_match import LookUp, as_listed, host_part, no_dns, resolved_hosts
from .._common.results import Result, without_deprecated
from .._common.spelling import misspelt_host
from .._records.health import MasterView
from .._records.move import with_failback_waivers
from .._records.parser import parse
from .rolling.groups import RefusalError
from .rolling.state_file import StateFileError, explain, read_record


def plan_failback(seen: Result, look_up: LookUp = no_dns) -> dict[str, Any]:
    """Plan a failback: find the masters that are not on their target, and the ``drain`` calls that move them there.

    Each host gets a separate call, because a host that one master leaves may be the target of another. Masters that
    only move to another port of the same host are listed in ``within_hosts``.

    Args:
        seen: ``targets`` (name -> ``host:port``), ``state`` (text of a state file, for a run without targets),
            ``state_path``, ``masters`` of topology_info, ``hosts`` (inventory host -> its addresses), ``inventory``
            (all hosts).
        look_up: Asks DNS.
    """
    nothing: dict[str, Any] = {"refusal": "", "drains": [], "within_hosts": [], "planned": [], "lines": []}
    waivers: list[str] = []
    masters = seen.get("masters") or {}
    wanted = {
        name: _as_listed(str(target), _nodes(masters.get(name) or {}), seen.get("hosts") or {}, look_up)
        for name, target in (seen.get("targets") or {}).items()
    }
    try:
        if not wanted:
            record = read_record(seen.get("state"))
            wanted, waivers = dict(record.masters), with_failback_waivers((), record.moves)
        if not wanted:
            raise StateFileError(
                "Set move_back_targets to the node for each master, "
                "or move_back_state_file to the state file of a rolling maintenance."
            )
        for name, address in wanted.items():
            _refuse_unknown_target(name, str(address), masters, seen.get("inventory") or ())
    except RefusalError as refusal:
        return {**nothing, "refusal": f"{explain(refusal, seen.get('state_path', ''))} No master was moved back."}
    away = {name: str(target) for name, target in wanted.items() if masters[name]["master"] != target}
    planned = [
        {
            "name": name,
            "old_master": masters[name]["master"],
            "planned_master": target,
            "server_versions": parse(MasterView, masters[name]).server_versions,
        }
        for name, target in away.items()
    ]
    within = [move for move in planned if host_part(str(move["old_master"])) == host_part(move["planned_master"])]
    left_by: dict[str, dict[str, str]] = {}
    for name in sorted(move["name"] for move in planned if move not in within):
        left_by.setdefault(host_part(str(masters[name]["master"])), {})[name] = away[name]
    return {
        "refusal": "",
        "waivers": waivers,
        "drains": [{"host": host, "targets": targets} for host, targets in sorted(left_by.items())],
        "within_hosts": within,
        "planned": planned,
        "lines": [f"{name}: {masters[name]['master']} to {target}" for name, target in sorted(away.items())]
        or ["every master is already on its target"],
    }


def with_failures_marked(drains: Result) -> dict[str, Any]:
    """Return the loop result of the drains as it would be without the task's ``failed_when``."""
    results = [{**drain, "failed": True} if drain.get("error") else drain for drain in drains.get("results", ())]
    failed = {"failed": True, "msg": "One or more items failed", "results": results}
    own = dict(without_deprecated(drains))
    return own | failed if any(drain.get("error") for drain in results) else own


def with_moves_within_hosts(drains: Result, within: Result) -> dict[str, Any]:
    """Merge the loop results of the drains and of the same-host switchovers into one Ansible loop result."""
    # Unlike the rows of a drain, the result of failover does not name its master.
    named = ({"name": result["item"]["name"], **result} for result in within["results"])
    results = [*drains.get("results", ()), *named]
    changed = any(result.get("changed") for result in results)
    return {"changed": changed, "failed": bool(within.get("failed")), "msg": within.get("msg", ""), "results": results}


def _nodes(master: Result) -> list[str]:
    return [row["address"] for row in master.get("nodes") or ()]


def _as_listed(target: str, nodes: Sequence[str], hosts: Mapping[str, Sequence[str]], look_up: LookUp) -> str:
    """Return a target as Sentinel lists it. DNS is asked only if the inventory alone matches no node."""
    found = as_listed(target, nodes, hosts)
    return found if found in nodes else as_listed(target, nodes, resolved_hosts(hosts, nodes, look_up))


def _refuse_unknown_target(name: str, address: str, masters: Mapping[str, Result], inventory: Sequence[str]) -> None:
    """Refuse a master, or a target for it, that the Sentinels do not know.

    Raises:
        RefusalError: The master is unknown, the Sentinels do not agree on it, or it has no node at this address.
    """
    if name not in masters:
        raise RefusalError(f"No reachable Sentinel knows a master called {name}.")
    if not masters[name].get("master"):
        raise RefusalError(f"The Sentinels do not report one master of {name}.")
    if address not in _nodes(masters[name]):
        cause = misspelt_host(address.rpartition(":")[0], inventory)
        raise RefusalError(f"{cause} The Sentinels list no node {address} for {name}.".lstrip())
