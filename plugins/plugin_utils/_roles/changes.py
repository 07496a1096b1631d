# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The changes that a role plans, and whether they are the ones that the operator has approved.

A change is a short text, such as ``forget 192.0.2.21:6379``. AWX stores these texts between two jobs, so their wording is part of
``PLAN_FORMAT``. Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, Callable

from .._common.results import Result
from .._common.text import address
from .._records.move import Move, read_moves

_BINDING_OPTIONS = ("maintenance_tasks", "stop_sentinel_tasks", "give_back", "move_accept_loss")
"""Options that make a run do more, although its plan names the same servers."""


def _planned_moves(plan: Result) -> list[Move]:
    return [move for move in read_moves([plan]) if move.outcome == "planned"]


def _moves_away(masters: Mapping[str, str]) -> Iterator[str]:
    return (f"move {name} from {master}" for name, master in masters.items())


def _drain(plan: Result) -> Iterator[str]:
    return _moves_away({move.name: move.old_master for move in _planned_moves(plan)})


def _move_back(plan: Result) -> Iterator[str]:
    return (f"move {move['name']} from {move['old_master']} to {move['planned_master']}" for move in plan["planned"])


def _rolling(plan: Result) -> Iterator[str]:
    return (f"maintain {host}" for host in plan["order"])


def _cordon(plan: Result) -> Iterator[str]:
    return (f"{'cordon' if node['cordoned'] else 'uncordon'} {node['address']}" for node in plan["nodes"])


def _forget(plan: Result) -> Iterator[str]:
    return (f"forget {entry['address']}" for entry in plan["forgotten"])


def _replace_host(plan: Result) -> Iterator[str]:
    yield from (f"replace {node['old']} with {node['new']}" for node in plan["nodes"])
    yield from _moves_away({node["master_name"]: node["old"] for node in plan["nodes"] if node["is_master"]})
    yield from (f"forget {sentinel}" for sentinel in plan["sentinels"])


def _recover(plan: Result) -> Iterator[str]:
    for master in plan["planned"]:
        yield f"make {address(master['new_master'])} the master of {master['name']}"
        yield from (f"overwrite {node}" for node in master["discarded"])
        yield from (f"keep {node} held" for node in master["kept"])


_CHANGES: dict[str, Callable[[Result], Iterator[str]]] = {
    "cordon": _cordon,
    "drain": _drain,
    "forget": _forget,
    "move_back": _move_back,
    "recover": _recover,
    "replace_host": _replace_host,
    "rolling": _rolling,
}
"""The roles failover and drill are not here: their modules enforce the plan, through ``expected_master`` and ``target``."""


def planned_changes(window: Result) -> list[str]:
    """What a run would do. ``window`` has its ``role``, its ``guard`` and its ``plan``."""
    if window["role"] not in _CHANGES:
        return []
    options = window["guard"]["options"]
    settings = (f"use {name}={options[name]}" for name in _BINDING_OPTIONS if options.get(name))
    return list(dict.fromkeys([*_CHANGES[window["role"]](window["plan"]), *settings]))


def pinned_moves(plan: Result) -> dict[str, Any]:
    """The ``masters`` and ``targets`` that hold the module failover or drain to its plan, by the name of each master.

    Without a fence, Sentinel chooses the replica, and a target may be refused.
    """
    moves = [move for move in _planned_moves(plan) if move.destination not in ("", move.old_master)]
    return {
        "masters": {move.name: move.old_master for move in moves},
        "targets": {move.name: move.destination for move in moves if move.strategy == "fenced"},
    }


def review(window: Result, confirmed: Result) -> dict[str, Any]:
    """Compare the plan of a run with the approved one. A run may do less, as after an interruption, but nothing else.

    Args:
        window: As for :func:`planned_changes`.
        confirmed: What this function returned before the operator typed yes. If empty, the plan of an earlier job counts.

    Returns:
        The ``changes``, the ``targets`` of a drain, and the ``refusal`` with its ``error``; ``refusal`` is empty if the run may go on.
    """
    changes, is_drain = planned_changes(window), window["role"] == "drain"
    approved = confirmed["changes"] if confirmed else _approved_changes(window["guard"]["approval"], is_drain)
    differences = []
    if approved is not None:
        differences = [f"it would {change}" for change in changes if change not in approved]
        # A master that has dropped out of a drain may be one that cannot leave the host.
        differences += [f"it would not {change}" for change in approved if is_drain and change not in changes]
    return {
        "changes": changes,
        "targets": pinned_moves(window["plan"])["targets"] if is_drain else {},
        "refusal": f"The run differs from the approved plan: {'; '.join(differences)}." if differences else "",
        "error": "expected_master_mismatch" if is_drain else "plan_changed",
    }


def _approved_changes(approval: Result, is_drain: bool) -> list[str] | None:
    """The changes of an earlier job's plan; ``None`` if none are known. A plan without a format number has only its moves."""
    if is_drain and "masters" in approval:
        return list(_moves_away(approval["masters"]))
    return approval.get("changes")
