# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs the checks of one phase, as ``health_check`` and ``status_info`` report them.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from typing import Any

from .._checks.context import AFTER, CheckContext, Forecast, Thresholds
from .._checks.diagnosis import diagnosed_checks
from .._checks.permissions import FOR_COORDINATED, sentinel_user_check
from .._checks.registry import CHECKS, in_phase
from .._checks.replication_login import failed_logins
from .._model.errors import RefusedError
from .._model.finding import CRITICAL, OK, WARNING, Check, refuse
from .._model.request import Request
from .._model.snapshot import Snapshot, once_per_snapshot
from .._model.strategy import Strategy
from .._plan.clients import client_groups, rows_of
from .._plan.decide import decide
from .._plan.plan import Action, Plan


def examine(context: CheckContext, phase: str) -> list[Check]:
    """The findings of a phase, led by the state of the deployment if that is not one working master."""
    return diagnosed_checks(context.snapshot, findings(context, phase))


def findings(context: CheckContext, phase: str) -> list[Check]:
    """The findings of every check of a phase, ``before`` or ``after``. Each has the name of its check, so that a role can waive it."""
    found: list[Check] = []
    forecast = Forecast() if phase == AFTER else _forecast(context)
    context = replace(context, phase=phase, forecast=forecast, earlier=found)
    for spec, function in in_phase(phase):
        found += [replace(check, name=spec.name) for check in function(context)]
    return found if phase == AFTER else [_softened(check, context) for check in found]


def planned(context: CheckContext) -> Plan | RefusedError:
    """What the failover module would do if it were asked to move this master, without further wishes."""
    snapshot, limits = context.snapshot, context.thresholds
    plans = _plans(snapshot)
    if limits not in plans:
        request = Request(snapshot.master_name, min_sentinels=limits.min_sentinels, max_lag_bytes=limits.max_lag_bytes)
        try:
            plans[limits] = decide(snapshot, request)
        except RefusedError as refused:
            plans[limits] = refused
    return plans[limits]


@once_per_snapshot
def _plans(_snapshot: Snapshot) -> dict[Thresholds, Plan | RefusedError]:
    """The plans that were made of a snapshot. The probes and the checks need the same one, and have different contexts."""
    return {}


def after_probes(plan: Plan | RefusedError, context: CheckContext) -> Plan | RefusedError:
    """The plan, unless a move would be refused for what it tries before it begins: logins, and the permissions of Sentinel's user."""
    if not isinstance(plan, Plan) or plan.action != Action.MOVE or plan.strategy == Strategy.PLAIN:
        return plan
    followers, target = (plan.old_master, *plan.other_candidates), plan.replica_to_promote
    logins = {(it, target): context.probes.logins.get((it, target)) for it in followers}
    failed = failed_logins(context.snapshot, logins) or [
        sentinel_user_check(address, user, commands, FOR_COORDINATED)
        for (address, user), commands in context.probes.coordination_refused.items()
        if plan.strategy == Strategy.COORDINATED and address in (plan.old_master, target)
    ]
    return refuse(failed) if failed else plan


def connected_clients(context: CheckContext) -> list[dict[str, Any]]:
    """Who is connected to the master, and what they would see of a move."""
    plan = planned(context)
    groups = plan.clients if isinstance(plan, Plan) and plan.clients else client_groups(rows_of(context.master), None)
    return [group.as_result() for group in groups]


def _forecast(context: CheckContext) -> Forecast:
    plan = planned(context)
    if isinstance(plan, RefusedError):
        return Forecast(reasons=plan.seen["reasons"])
    if plan.action == Action.MOVE:
        is_stopped = isinstance(after_probes(plan, context), RefusedError)
        return Forecast(f"move it to {plan.new_master}, {plan.strategy}", plan.strategy, stopped_by_probes=is_stopped)
    return Forecast(f"{plan.action} first: {'; '.join(plan.notes)}", plan.strategy)


def _softened(check: Check, context: CheckContext) -> Check:
    """A critical finding as a warning, if it would not stop the module: that needs no fence, or joins the failover in progress."""
    spec = CHECKS[check.name]
    if check.status == CRITICAL and spec.only_for_fence and context.forecast.would:
        return replace(check, status=WARNING, detail=f"{check.detail} (not needed for the move)")
    if check.status == CRITICAL and spec.disturbed_by_failover and context.failover_leaders:
        return replace(check, status=WARNING, detail=f"{check.detail} (a failover is in progress)")
    return check


def is_healthy(checks: Iterable[Check]) -> bool:
    """Whether no check is critical."""
    return all(check.status != CRITICAL for check in checks)


def may_recover(checks: Iterable[Check]) -> bool:
    """Whether a check that is not ok may become ok within seconds: a Sentinel reconnects after a failover, or a replica is about to follow."""
    return any(check.status != OK and CHECKS[check.name].may_recover for check in checks)
