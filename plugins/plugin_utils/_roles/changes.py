# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The changes that a role plans, and whether they are the ones that the operator has approved.

A change is a short text, such as ``forget 192.0.2.21:6379``. AWX stores these texts between two jobs, so their wording
is part of ``PLAN_FORMAT``. Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, Callable

from .._common.results import Result
from .._common.text import address
from .._records.move import Move, read_moves
from .recover import nodes_over_write_limit, write_limits

_WRITE_LIMIT = "lose no more writes than "
"""The prefix of an entry that caps the approved write loss. Unlike a change, it need not be in the approved plan."""
_OPTIONS_NEEDING_APPROVAL = ("maintenance_tasks", "stop_sentinel_tasks", "give_back", "move_accept_loss")
"""Options that are part of an approved plan, because they change what a run does to the same servers."""


def _planned_moves(plan: Result) -> list[Move]:
    return [move for move in read_moves([plan]) if move.outcome == "planned"]


def _describe_moves(masters: Mapping[str, str]) -> Iterator[str]:
    return (f"move {name} from {master}" for name, master in masters.items())


def _describe_drain_plan(plan: Result) -> Iterator[str]:
    return _describe_moves({move.name: move.old_master for move in _planned_moves(plan)})


def _describe_move_back_plan(plan: Result) -> Iterator[str]:
    return (f"move {move['name']} from {move['old_master']} to {move['planned_master']}" for move in plan["planned"])


def _describe_rolling_plan(plan: Result) -> Iterator[str]:
    yield from (f"maintain {host}" for host in plan["order"])
    for node in plan.get("to_set", ()):
        yield from (f"set {edit['name']} to {edit['saved']} on {node['file']['address']}" for edit in node["edits"])


def _describe_cordon_plan(plan: Result) -> Iterator[str]:
    return (f"{'cordon' if node['cordoned'] else 'uncordon'} {node['address']}" for node in plan["nodes"])


def _describe_forget_plan(plan: Result) -> Iterator[str]:
    return (f"forget {entry['address']}" for entry in plan["forgotten"])


def _describe_replace_host_plan(plan: Result) -> Iterator[str]:
    yield from (f"replace {node['old']} with {node['new']}" for node in plan["nodes"])
    yield from _describe_moves({node["master_name"]: node["old"] for node in plan["nodes"] if node["is_master"]})
    yield from (f"forget {sentinel}" for sentinel in plan["sentinels"])


def _describe_recover_plan(plan: Result) -> Iterator[str]:
    for master in plan["planned"]:
        yield f"make {address(master['new_master'])} the master of {master['name']}"
        yield from (f"overwrite {node}" for node in master["discarded"])
        yield from (_WRITE_LIMIT + limit for limit in write_limits(master))
        yield from (f"keep {node} held" for node in master["kept"])


_PLAN_DESCRIBER_BY_ROLE: dict[str, Callable[[Result], Iterator[str]]] = {
    "cordon": _describe_cordon_plan,
    "drain": _describe_drain_plan,
    "forget": _describe_forget_plan,
    "move_back": _describe_move_back_plan,
    "recover": _describe_recover_plan,
    "replace_host": _describe_replace_host_plan,
    "rolling": _describe_rolling_plan,
}
"""Role -> the function that lists its planned changes.

failover and drill need none: ``expected_master`` and ``target`` enforce their plan.
"""


def planned_changes(window: Result) -> list[str]:
    """Return the changes that a role plans, one string each, for comparing with an approved plan.

    ``window`` describes the run: the name of the ``role``, its validated options (in ``guard``), and its dry run's
    ``plan``.
    """
    if window["role"] not in _PLAN_DESCRIBER_BY_ROLE:
        return []
    options = window["guard"]["options"]
    settings = (f"use {name}={options[name]}" for name in _OPTIONS_NEEDING_APPROVAL if options.get(name))
    return list(dict.fromkeys([*_PLAN_DESCRIBER_BY_ROLE[window["role"]](window["plan"]), *settings]))


def pinned_moves(plan: Result) -> dict[str, Any]:
    """Return each master's current and planned address (``masters``, ``targets``), to make a run follow its dry run.

    Only the strategy ``fenced``, which pauses writes and promotes a chosen replica, gets a target. With the other
    strategies Sentinel chooses the replica, and a target may be refused.
    """
    moves = [move for move in _planned_moves(plan) if move.destination not in ("", move.old_master)]
    return {
        "masters": {move.name: move.old_master for move in moves},
        "targets": {move.name: move.destination for move in moves if move.strategy == "fenced"},
    }


def review(window: Result, confirmed: Result) -> dict[str, Any]:
    """Compare the plan of a run with the approved one. A run may do less, as after an interruption, but nothing else.

    Args:
        window: The run's role, validated options and plan, as for :func:`planned_changes`.
        confirmed: What this function returned before the operator typed yes. If empty, the plan of an earlier job
            counts.

    Returns:
        The ``changes``, the ``targets`` of a drain, and the ``refusal`` with its ``error``; ``refusal`` is empty if the
        run may go on.
    """
    changes, is_drain = planned_changes(window), window["role"] == "drain"
    approved = confirmed["changes"] if confirmed else _approved_changes(window["guard"]["approval"], is_drain)
    differences = []
    if approved is not None:
        differences = [
            f"it would {change}" for change in changes if change not in approved and not change.startswith(_WRITE_LIMIT)
        ]
        differences += _beyond_write_limits(window, approved)
        # A master that has dropped out of a drain may be one that cannot leave the host.
        differences += [f"it would not {change}" for change in approved if is_drain and change not in changes]
    return {
        "changes": changes,
        "targets": pinned_moves(window["plan"])["targets"] if is_drain else {},
        "refusal": f"The run differs from the approved plan: {'; '.join(differences)}." if differences else "",
        "error": "expected_master_mismatch" if is_drain else "plan_changed",
    }


def _beyond_write_limits(window: Result, approved: list[str]) -> list[str]:
    limits = [change.removeprefix(_WRITE_LIMIT) for change in approved if change.startswith(_WRITE_LIMIT)]
    plans = window["plan"]["planned"] if limits else ()
    return [
        f"it would overwrite more writes on {node} than were approved"
        for plan in plans
        for node in nodes_over_write_limit(plan, limits)
    ]


def _approved_changes(approval: Result, is_drain: bool) -> list[str] | None:
    """Return the changes approved in an earlier AWX job; ``None`` if none are known.

    Plans of older releases list only moves.
    """
    if is_drain and "masters" in approval:
        return list(_describe_moves(approval["masters"]))
    return approval.get("changes")
