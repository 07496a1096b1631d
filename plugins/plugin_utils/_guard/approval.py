# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The plan that a dry run exports, and that binds a later job of the same AWX workflow: what was approved is what runs.

AWX passes the artifacts of a job to later jobs as extra variables, but the answers of a survey beat them. So the plan has a name that no survey
asks for. Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any, NamedTuple

from ...module_utils._input.times import in_utc, time_s
from .resolver import OptionError, Resolver

PLAN_PREFIX = "redis_ha_plan_of_"
BOUND_ROLES = ("failover", "drain", "rolling")
_IN_A_FLEET = "__fleet_guard"
_SUBJECT = ("master_name", "hosts")
"""The options that tell a plan from those of other nodes in the same workflow."""
_REQUEST = ("target", "targets", "avoid", "master_names", "expected_master", "strategy", "accept_loss")
"""The options that must not change between the plan and the run."""
_LAUNCH_AGAIN = "launch the workflow again, and approve its new plan"


class PlannedMove(NamedTuple):
    """Where a master was when the plan was made, and where it is to be afterwards."""

    name: str
    master: str
    target: str


@dataclass(frozen=True)
class Plan:
    """A plan as the next job gets it. ``not_after`` is a time in UTC, or empty."""

    request: str
    not_after: str
    moves: tuple[PlannedMove, ...]


def bind(resolver: Resolver, role: str, options: Mapping[str, Any], check_mode: bool) -> dict[str, dict[str, Any]]:
    """The ``options`` of a role, bound to the plan of an earlier dry run if there is one, and the ``approval`` for its tasks.

    ``approval`` has ``artifact`` and ``request`` for :func:`artifacts`. With a plan it also has ``masters``, which says where each master must be,
    and the ``target`` of a failover.

    Raises:
        OptionError: The run is not the one that was approved.
    """
    variables = resolver.variables
    deployment = str(variables.all.get("inventory_hostname")) if _IN_A_FLEET in variables.all else ""
    prefix = f"{PLAN_PREFIX}{'fleet_' * bool(deployment)}{role}_"
    subject = (deployment, resolver.find("redis_ha_sentinels").value, *map(options.get, _SUBJECT))
    approval = {"artifact": prefix + _digest(subject), "request": _request(options)}
    plan = None if check_mode else _approved(resolver, approval["artifact"], prefix, deployment)
    if plan is None:
        return {"options": dict(options), "approval": approval}
    # The dry run of a workflow has exported the master that it found as expected_master.
    is_exported = any(move.master == options.get("expected_master") for move in plan.moves)
    if plan.request not in (approval["request"], is_exported and _request({**options, "expected_master": ""})):
        raise OptionError(f"the options have changed since the approved plan was made: {_LAUNCH_AGAIN}")
    # A deadline that the inventory has gained since then still counts.
    bound = {**options, "not_after": min(filter(None, (plan.not_after, options["not_after"])), default="")}
    found: dict[str, Any] = {**approval, "masters": {move.name: move.master for move in plan.moves}}
    if role == "drain":
        bound["targets"] = {move.name: move.target for move in plan.moves}
    elif role == "failover" and plan.moves:
        bound["expected_master"], found["target"] = plan.moves[0].master, plan.moves[0].target
    return {"options": bound, "approval": found}


def _approved(resolver: Resolver, name: str, prefix: str, deployment: str) -> Plan | None:
    variables = resolver.variables
    if name in variables.extra:
        return _read(name, variables.value(name))
    if deployment and any(other.startswith(prefix) and variables.value(other) for other in variables.extra):
        raise OptionError(f"{deployment} is not in the approved plan: {_LAUNCH_AGAIN}")
    return None


def _read(name: str, artifact: Any) -> Plan | None:
    """Read an artifact; ``None`` if a run has used it up.

    From ansible-core 2.19 on, AWX's variables arrive as if they had no quotes: an empty text is null, a time is a datetime, and a name may be a number.
    """
    if not artifact:
        return None
    try:
        moves = tuple(PlannedMove(*(str(move[key]) for key in PlannedMove._fields)) for move in artifact["moves"])
        not_after = in_utc(time_s(artifact["not_after"]) or 0.0) if artifact["not_after"] else ""
        return Plan(str(artifact["request"]), not_after, moves)
    except (KeyError, TypeError):
        raise OptionError(f"{name} is not the plan of a dry run: leave it out") from None


def _request(options: Mapping[str, Any]) -> str:
    return f"sha256:{_digest(map(options.get, _REQUEST))}"


def _digest(values: Iterable[object]) -> str:
    return hashlib.sha256(json.dumps(list(values), default=str).encode()).hexdigest()[:16]


def artifacts(guard: Mapping[str, Any], moves: Iterable[PlannedMove], has_failed: bool) -> dict[str, Any]:
    """What a role exports at its end. ``guard`` is the result of its first task.

    A dry run exports its plan. The run that was bound to it exports an empty one, so that a later node, such as a failback, is free.
    """
    approval = guard.get("approval", {})
    if "masters" in approval and not has_failed:
        return {approval["artifact"]: {}}
    if not approval or not guard["check_mode"] or has_failed:
        return {}
    plan = {"request": approval["request"], "not_after": guard["options"]["not_after"]}
    return {approval["artifact"]: {**plan, "moves": [move._asdict() for move in moves]}}
