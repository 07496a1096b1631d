# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Makes a job of an AWX workflow follow the plan that an earlier dry run exported and the operator approved.

AWX passes a job's artifacts to later jobs as extra variables, but survey answers override them. So the plan is stored
under a name that no survey asks for.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any, NamedTuple

from ...module_utils._input.times import in_utc, time_s
from ...module_utils._model.formats import PLAN_FORMAT, FormatError, require_format
from .inventory import CONTROLLER
from .resolver import OptionError, Resolver

PLAN_PREFIX = "redis_ha_plan_of_"
BOUND_ROLES = {
    **dict.fromkeys(("failover", "drain", "rolling", "drill", "recover"), ("master_name", "hosts")),
    "cordon": ("master_name", "hosts", "state"),
    "forget": ("master_name", "servers"),
    "move_back": ("targets", "state_file"),
    "replace_host": ("old",),
}
"""Role -> the options that identify its plan among several in one workflow.

Their hash is part of the artifact's name.
"""
_VARIABLE_SET_ONLY_IN_FLEET_RUNS = "__fleet_guard"
_RESULT_OF_A_WINDOW = "__window_end"
_OPTIONS_FROZEN_BY_APPROVAL = (
    "target",
    "targets",
    "avoid",
    "master_names",
    "expected_master",
    "strategy",
    "accept_loss",
)
"""The options that must not change between the plan and the run. Their digest is stored, so this list is fixed."""
_RELAUNCH_WORKFLOW_MESSAGE = "launch the workflow again, and approve its new plan"


class PlannedMove(NamedTuple):
    """Where a master was when the plan was made, and where it is to be afterwards."""

    name: str
    master: str
    target: str


@dataclass(frozen=True)
class ApprovedPlan:
    """The plan of a dry run, parsed from its AWX artifact.

    Attributes:
        request: A hash of the dry run's options.
        not_after: The dry run's deadline in UTC; empty if there is none.
        changes: What the run may do, as ``_roles/changes.py`` lists it. ``None`` in a plan without a format number.
    """

    request: str
    not_after: str
    moves: tuple[PlannedMove, ...]
    changes: list[str] | None


def bind(
    resolver: Resolver, role: str, options: Mapping[str, Any], check_mode: bool, run_once: bool
) -> dict[str, dict[str, Any]]:
    """Restrict a role's options to the plan that a dry run made earlier in the AWX workflow, if there is such a plan.

    Return a dictionary with the resulting ``options`` and with ``approval``. In ``approval``, ``is_dry_run`` says
    whether this run only plans, and ``is_needed`` whether the ``approve`` tasks of the role window must run.
    ``is_per_host`` means that the job makes several plans, which the role exports in a separate task.

    If there is a plan, ``approval`` also has the allowed ``changes``, ``masters`` (the address at which each master
    must be) and the ``target`` of a failover. The other keys are for :func:`artifacts`.

    Raises :class:`OptionError` if this run differs from the approved one.
    """
    is_dry_run = check_mode or bool(options.get("plan_only"))
    in_fleet = _inventory_hostname_if_fleet_run(resolver)
    is_per_host = role == "failover" and not (run_once or in_fleet) and _is_first_window_of_workflow_job(resolver)
    host = str(resolver.variables.all["inventory_hostname"]) if is_per_host else in_fleet
    launch = _awx_launch_parameters_digest(resolver, role, host)
    name = _plan_artifact_name(resolver, role, options, host)
    name = name if is_dry_run else _find_plan_artifact(resolver, name, launch)
    plan = (
        _parse_plan(name, resolver.variables.value(name))
        if name in resolver.variables.extra and not is_dry_run
        else None
    )
    approval: dict[str, Any] = {
        "artifact": name,
        "launch": launch,
        "request": _options_digest(options),
        "is_dry_run": is_dry_run,
        "is_per_host": is_per_host,
        "is_needed": not is_dry_run and bool(plan or options["confirm"]),
        "uses_exported_master": role == "failover" and _is_expected_master_from_earlier_job(resolver, options),
    }
    if plan is None:
        return {"options": dict(options), "approval": approval}
    approval |= {"masters": {move.name: move.master for move in plan.moves}, "changes": plan.changes}
    if role == "failover" and plan.moves:
        approval["target"] = plan.moves[0].target
    return {"options": _apply_approved_plan(role, options, plan), "approval": approval}


def _apply_approved_plan(role: str, options: Mapping[str, Any], plan: ApprovedPlan) -> dict[str, Any]:
    # The dry run of a workflow has exported the master that it found as expected_master.
    is_exported = any(move.master == options.get("expected_master") for move in plan.moves)
    if plan.request not in (
        _options_digest(options),
        is_exported and _options_digest({**options, "expected_master": ""}),
    ):
        raise OptionError(f"the options have changed since the approved plan was made: {_RELAUNCH_WORKFLOW_MESSAGE}")
    bound = dict(options)
    if plan.not_after:
        # A deadline that the inventory has gained since then still counts.
        bound["not_after"] = min(plan.not_after, options["not_after"] or plan.not_after)
    if role == "drain":
        bound["targets"] = {move.name: move.target for move in plan.moves}
    elif role == "failover" and plan.moves:
        bound["expected_master"] = plan.moves[0].master
    return bound


def _inventory_hostname_if_fleet_run(resolver: Resolver) -> str:
    variables = resolver.variables.all
    return str(variables.get("inventory_hostname")) if _VARIABLE_SET_ONLY_IN_FLEET_RUNS in variables else ""


def _is_first_window_of_workflow_job(resolver: Resolver) -> bool:
    """Return whether this is a job of an AWX workflow in which none of our maintenance roles has finished yet.

    A second role in the job may find the master where the first one moved it. The dry run moved nothing, so holding the
    second role to its plan would stop the job halfway.
    """
    variables = resolver.variables.all
    if not variables.get("awx_workflow_job_id"):
        return False
    hosts = (CONTROLLER, *variables["groups"]["all"])
    return not any(_RESULT_OF_A_WINDOW in variables["hostvars"].raw_get(host) for host in hosts)


def _plan_artifact_name(resolver: Resolver, role: str, options: Mapping[str, Any], host: str) -> str:
    is_fleet = bool(_inventory_hostname_if_fleet_run(resolver))
    subject = (host, resolver.find("redis_ha_sentinels").value, *map(options.get, BOUND_ROLES[role]))
    prefix = f"{PLAN_PREFIX}fleet_" if is_fleet else PLAN_PREFIX
    return f"{prefix}{role}_{_short_sha256(subject)}"


def _awx_launch_parameters_digest(resolver: Resolver, role: str, host: str) -> str:
    """Hash the job's launch parameters: playbook, inventory id, limit, and the variables that select servers.

    It finds the approved plan when an edit of the inventory has changed the artifact's name.
    """
    variables = resolver.variables
    subject = ("redis_ha_sentinels", "redis_ha_master_name", *(f"{role}_{option}" for option in BOUND_ROLES[role]))
    names = [name for variable in subject for name in resolver.names(variable)]
    given = {
        name: variables.raw(name) for name in names if name in variables.extra or variables.is_set_by_the_play(name)
    }
    playbook = resolver.playbook or variables.all.get("awx_job_template_id")
    scope = map(variables.all.get, ("awx_inventory_id", "ansible_limit"))
    return f"sha256:{_short_sha256((host, playbook, *scope, given))}"


def _find_plan_artifact(resolver: Resolver, name: str, launch: str) -> str:
    """Return the name of the AWX artifact that holds this run's approved plan, or ``name`` if there is none.

    An artifact called ``name`` is preferred; otherwise one whose dry run had the same ``launch`` hash is used. Raises
    :class:`OptionError` if a fleet has plans, but none for this deployment.
    """
    variables = resolver.variables
    if name in variables.extra:
        return name
    prefix = name[: name.rindex("_") + 1]
    plans = {other: variables.value(other) for other in sorted(variables.extra) if other.startswith(prefix)}
    if (deployment := _inventory_hostname_if_fleet_run(resolver)) and any(plans.values()):
        raise OptionError(f"{deployment} is not in the approved plan: {_RELAUNCH_WORKFLOW_MESSAGE}")
    launched_alike = (
        other for other, plan in plans.items() if isinstance(plan, Mapping) and plan.get("launch") == launch
    )
    return next(launched_alike, name)


def _is_expected_master_from_earlier_job(resolver: Resolver, options: Mapping[str, Any]) -> bool:
    """Return whether ``expected_master`` is the artifact of an earlier pre-check or dry run."""
    precheck = resolver.variables.value("redis_ha_precheck")
    return isinstance(precheck, Mapping) and precheck.get("master") == options["expected_master"]


def _parse_plan(name: str, artifact: Any) -> ApprovedPlan | None:
    """Parse a plan artifact; ``None`` if it is empty, as it is after the plan was carried out.

    From ansible-core 2.19 on, AWX's variables arrive as if they had no quotes: an empty text is null, a time is a
    datetime, and a name may be a number.
    """
    if not artifact:
        return None
    try:
        require_format(artifact, PLAN_FORMAT)
        moves = tuple(PlannedMove(*(str(move[key]) for key in PlannedMove._fields)) for move in artifact["moves"])
        not_after = in_utc(time_s(artifact["not_after"]) or 0.0) if artifact["not_after"] else ""
        changes = list(map(str, artifact["changes"])) if "format" in artifact else None
        return ApprovedPlan(str(artifact["request"]), not_after, moves, changes)
    except FormatError as error:
        raise OptionError(f"the approved plan {error}") from None
    except (AttributeError, KeyError, TypeError):
        raise OptionError(
            f"{name} does not contain the plan of a dry run: remove it from the extra variables"
        ) from None


def _options_digest(options: Mapping[str, Any]) -> str:
    return f"sha256:{_short_sha256(map(options.get, _OPTIONS_FROZEN_BY_APPROVAL))}"


def _short_sha256(values: Iterable[object]) -> str:
    return hashlib.sha256(json.dumps(list(values), default=str).encode()).hexdigest()[:16]


def artifacts(
    guard: Mapping[str, Any], moves: Iterable[PlannedMove], has_failed: bool, changes: Iterable[str] = ()
) -> dict[str, Any]:
    """Return the AWX artifacts by which a role publishes or clears its plan; empty if the role failed.

    A dry run exports its plan. The run that carries it out exports an empty plan, and clears an ``expected_master``
    exported by an earlier job, so that later jobs such as a failback are not bound by them. ``guard`` is the result of
    the role's first task.
    """
    approval = guard.get("approval")
    if not approval or has_failed:
        return {}
    if not approval["is_dry_run"]:
        cleared: dict[str, Any] = {"expected_master": ""} if approval["uses_exported_master"] else {}
        return {**cleared, approval["artifact"]: {}} if "masters" in approval else cleared
    plan = {
        "format": PLAN_FORMAT,
        "launch": approval["launch"],
        "request": approval["request"],
        "not_after": guard["options"].get("not_after", ""),
        "moves": [move._asdict() for move in moves],
        "changes": list(changes),
    }
    return {approval["artifact"]: plan}
