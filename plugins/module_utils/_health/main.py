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
from .._model.command_line import Remedy
from .._model.errors import RefusedError
from .._model.finding import CRITICAL, OK, WARNING, Check, critical, not_known, refuse
from .._model.hints import GO_UNCHECKED
from .._model.move_options import AUTO
from .._model.request import Request
from .._model.snapshot import Snapshot, once_per_snapshot
from .._model.strategy import Strategy
from .._plan.clients import client_groups, rows_of
from .._plan.decide import decide
from .._plan.plan import Action, Plan

_FIRST_STEPS = {Action.JOIN: "wait for a failover", Action.FINISH: "finish a switchover"}
_NEED_NO_NODE = {
    *("sentinels_reachable", "sentinels_agree", "sentinel_settings", "sentinel_votes", "sentinel_permissions"),
    *("sentinel_ids", "sentinel_placement", "known_sentinels", "known_replicas", "master_seen", "quorum"),
    *("no_tilt", "no_failover", "pause_budget", "move_possible"),
}
"""The checks that the Sentinels' replies decide. The others find no fault in nodes that they could not query."""


def examine(context: CheckContext, phase: str) -> list[Check]:
    """Run the health checks for the phase ``before`` or ``after`` a switchover, and return their findings.

    If the deployment does not have exactly one working master, that diagnosis comes first.
    """
    checks = diagnosed_checks(context.snapshot, findings(context, phase))
    plan, first = None if phase == AFTER else planned(context), next(iter(critical(checks)), None)
    if first is None or not (isinstance(plan, RefusedError) and GO_UNCHECKED in plan.remedy):
        return checks
    return [replace(check, remedy=Remedy(check.remedy, GO_UNCHECKED)) if check is first else check for check in checks]


def findings(context: CheckContext, phase: str) -> list[Check]:
    """Run every check of the phase ``before`` or ``after`` a switchover, and return the findings.

    Each finding is named after its check, so that a role can ignore the checks that the operator has waived by name.
    """
    found: list[Check] = []
    forecast = Forecast() if phase == AFTER else _forecast(context)
    context = replace(context, phase=phase, forecast=forecast, earlier=found)
    for spec, function in in_phase(phase):
        found += [replace(check, name=spec.name) for check in function(context)]
    if not any(node.reachable for node in context.snapshot.nodes):
        why = not_known("no node could be queried").detail
        found = [
            replace(check, detail=why) if check.status == OK and check.name not in _NEED_NO_NODE else check
            for check in found
        ]
    return found if phase == AFTER else [_downgrade_if_harmless(check, context) for check in found]


def planned(context: CheckContext) -> Plan | RefusedError:
    """Return the switchover plan that ``failover`` would make without a target, or the error that it would raise."""
    snapshot, limits = context.snapshot, context.thresholds
    plans = _plans(snapshot)
    if limits not in plans:
        request = Request(
            snapshot.master_name,
            min_sentinels=limits.min_sentinels,
            max_lag_bytes=limits.max_lag_bytes,
            # The loss of a plain failover is for the switchover to weigh, which knows ``accept_loss``.
            strategy=AUTO if limits.strategy == Strategy.PLAIN else limits.strategy,
        )
        try:
            plans[limits] = decide(snapshot, request)
        except RefusedError as refused:
            plans[limits] = refused
    return plans[limits]


@once_per_snapshot
def _plans(_snapshot: Snapshot) -> dict[Thresholds, Plan | RefusedError]:
    """Return the snapshot's cache of switchover plans by health check thresholds, which starts empty.

    The live tests and the health checks need the same plan, and the cache saves computing it twice.
    """
    return {}


def after_probes(plan: Plan | RefusedError, context: CheckContext) -> Plan | RefusedError:
    """Return the plan unchanged, or a ``RefusedError`` if the live tests show that the switchover would be refused.

    Those tests cover the nodes' logins to the new master, and the permissions of Sentinel's user.
    """
    if not isinstance(plan, Plan) or plan.action != Action.MOVE or plan.strategy == Strategy.PLAIN:
        return plan
    followers, target = (plan.old_master, *plan.other_candidates), plan.replica_to_promote
    logins = {(follower, target): context.probes.logins.get((follower, target)) for follower in followers}
    failed = failed_logins(context.snapshot, logins) or [
        sentinel_user_check(address, user, commands, FOR_COORDINATED)
        for (address, user), commands in context.probes.coordination_refused.items()
        if plan.strategy == Strategy.COORDINATED and address in (plan.old_master, target)
    ]
    return refuse(failed) if failed else plan


def connected_clients(context: CheckContext) -> list[dict[str, Any]]:
    """Return the master's clients in groups, each with the effect that a switchover would have on it."""
    plan = planned(context)
    groups = plan.clients if isinstance(plan, Plan) and plan.clients else client_groups(rows_of(context.master), None)
    return [group.as_result() for group in groups]


def _forecast(context: CheckContext) -> Forecast:
    plan = planned(context)
    if isinstance(plan, RefusedError):
        return Forecast(reasons=plan.seen["reasons"])
    if plan.action == Action.MOVE:
        is_stopped = isinstance(after_probes(plan, context), RefusedError)
        would = f"move the master to {plan.new_master}, with strategy {plan.strategy}"
        if plan.awaits_aof:
            would += ", once that node has written its append-only file"
        return Forecast(would, plan.strategy, stopped_by_probes=is_stopped)
    would = f"{_FIRST_STEPS.get(plan.action, 'make repairs')} first: {'; '.join(plan.notes)}"
    return Forecast(would, plan.strategy, is_preliminary=True)


def _downgrade_if_harmless(check: Check, context: CheckContext) -> Check:
    """Downgrade a critical finding to a warning if it would not stop a switchover. Return other findings unchanged.

    There are two cases. The check is only about stopping writes on the master, and the switchover would go ahead
    anyway. Or a failover in progress disturbs the check, and the module would wait for that failover to end.
    """
    spec = CHECKS[check.name]
    if check.status == CRITICAL and spec.only_for_fence and context.forecast.would:
        effect = "this does not prevent a switchover"
        if context.forecast.is_preliminary:
            effect = "this may prevent a later switchover"
        elif any(not node.reachable and node.address in check.servers for node in context.snapshot.nodes):
            effect = "a switchover can begin, but its post-check and the failback may fail"
        return replace(check, status=WARNING, detail=f"{check.detail} ({effect})")
    if check.status == CRITICAL and spec.disturbed_by_failover and context.failover_leaders:
        return replace(check, status=WARNING, detail=f"{check.detail} (a failover is in progress)")
    return check


def is_healthy(checks: Iterable[Check]) -> bool:
    """Return whether no check is critical."""
    return all(check.status != CRITICAL for check in checks)


def may_recover(checks: Iterable[Check]) -> bool:
    """Return whether any failing check may pass by itself within seconds, so that a retry is worthwhile.

    For example, a Sentinel is reconnecting after a failover, or a replica is about to connect to the new master.
    """
    return any(check.status != OK and CHECKS[check.name].may_recover for check in checks)
