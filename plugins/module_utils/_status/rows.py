# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Builds the result of ``status_info``: one row per master, from its checks and its switchover plan.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

from .._checks.context import CheckContext
from .._checks.diagnosis import diagnose, state_result
from .._checks.fit_replicas import assess
from .._checks.registry import CHECKS
from .._health.main import after_probes
from .._info.output import deployment_view
from .._model.command_line import Remedy
from .._model.errors import RefusedError
from .._model.finding import CRITICAL, OK, WARNING, Check, critical
from .._model.hold import is_held
from .._model.identity import known_replicas, own_nodes
from .._model.request import Request
from .._model.snapshot import Snapshot
from .._model.wording import counted
from .._plan.plan import Action, Plan
from .._state.deployment_state import Situation, deployment_state
from .._state.markers import is_cordoned
from .._state.next_commands import failover_command
from .._state.node_state import node_state
from .._state.restarted_master import may_have_restarted_cleanly, why_restart_lost_writes

WORST_FIRST = (CRITICAL, WARNING, OK)
FAILS = {"never": (), CRITICAL: (CRITICAL,), WARNING: (CRITICAL, WARNING)}
"""The value of ``fail_on`` -> the states that fail."""

MAX_DETAILED = 5
"""How many unhealthy masters get ``details`` in the result.

One dead Sentinel makes all masters unhealthy, and its finding says enough.
"""


class Examined(NamedTuple):
    """The result of checking one master: its observed state, the findings, and a switchover plan or its refusal."""

    situation: CheckContext
    checks: Sequence[Check]
    plan: Plan | RefusedError

    @property
    def findings(self) -> list[Check]:
        """Return the checks that are not ok, the worst first."""
        return sorted(
            (check for check in self.checks if check.status != OK), key=lambda check: WORST_FIRST.index(check.status)
        )

    @property
    def status(self) -> str:
        return next((check.status for check in self.findings), OK)


def with_outage(snapshot: Snapshot, checks: Sequence[Check]) -> list[Check]:
    """Return the checks, adding a critical finding if applications cannot write and no check is critical yet.

    This is needed because the pre-switchover checks only warn of an outage that a switchover would repair.
    """
    found, situation = diagnose(snapshot), deployment_state(snapshot).situation
    if found is None or situation == Situation.MASTER_UNREACHABLE or critical(checks):
        return list(checks)
    name = "master_writable" if situation == Situation.REFUSING_WRITES else "one_master"
    finish = Remedy(
        "If a switchover was interrupted, finish it with:", failover_command(snapshot, Request(snapshot.master_name))
    )
    return [
        Check(name, CRITICAL, found.headline, found.remedy or finish),
        *(check for check in checks if check.name != name),
    ]


def with_restart(snapshot: Snapshot, checks: Sequence[Check]) -> list[Check]:
    """Return the checks, with a warning if the master lost writes in a restart and the replicas resynced from it.

    That does not prevent a switchover, and no other check would reveal the loss.
    """
    master = snapshot.node(snapshot.master_address)
    if master is None or not master.is_master or may_have_restarted_cleanly(master):
        return list(checks)
    why = why_restart_lost_writes(snapshot, master)
    remedy = "If data are missing, restore them from a backup. To prevent this, see docs/runbooks/master-down.md."
    return [
        Check(check.name, WARNING, why, remedy) if why and (check.name, check.status) == ("master_role", OK) else check
        for check in checks
    ]


def status_result(examined: Mapping[str, Examined], is_named: bool, fail_on: str) -> dict[str, Any]:
    """Build the result of ``status_info`` from the findings about each master.

    ``is_named`` says that the user asked for one master by name. ``fail_on`` is the severity at which the task fails.
    """
    unwell = [name for status in (CRITICAL, WARNING) for name, master in examined.items() if master.status == status]
    # A master that takes no writes comes before one that only could not be moved.
    unwell.sort(key=lambda name: (examined[name].status != CRITICAL, not diagnose(examined[name].situation.snapshot)))
    detailed = list(examined) if is_named else unwell[:MAX_DETAILED]
    masters = {
        name: {**_row(master), "details": _details(master) if name in detailed else None}
        for name, master in examined.items()
    }
    counts = Counter(master.status for master in examined.values())
    by_status = ", ".join(f"{counts[status]} {status}" for status in WORST_FIRST if counts[status])
    headline = (
        f"{counted(len(examined), 'master')}: {by_status}" if examined else "The reachable Sentinels monitor no master"
    )
    if cordoned := sum(len(row["cordoned"]) for row in masters.values()):
        headline += f"; {counted(cordoned, 'node')} cordoned"
    if unwell:
        worst = examined[unwell[0]].findings[0]
        headline = _with_the_worst(headline, unwell[0], masters[unwell[0]]["state"], worst)
    # Monitoring must not call Sentinels well that have lost their configuration.
    status = next((candidate for candidate in WORST_FIRST if counts[candidate]), CRITICAL)
    result = {"changed": False, "status": str(status), "masters": masters, "msg": f"{headline}."}
    if status not in FAILS[fail_on] or _has_only_advice(examined):
        return result
    remedy = "Check the addresses in the option sentinels. If they are right, add your masters with SENTINEL MONITOR."
    if unwell:
        remedy = masters[unwell[0]]["state"]["remedy"] or worst.remedy
    return {**result, "failed": True, "error": "not_well", "remedy": remedy}


def _has_only_advice(examined: Mapping[str, Examined]) -> bool:
    """Return whether there are findings, and all come from advisory checks, which never fail the task."""
    found = {check.name for master in examined.values() for check in master.findings}
    return bool(found) and found <= {name for name, spec in CHECKS.items() if spec.is_advisory}


def _with_the_worst(counts: str, name: str, state: Mapping[str, str], worst: Check) -> str:
    if state["detail"]:
        return f"{state['detail']}. {counts}; the worst is {name}"
    return f"{counts}; the worst is {name}, {worst.name}: {worst.detail.rstrip('.')}"


def _row(examined: Examined) -> dict[str, Any]:
    snapshot = examined.situation.snapshot
    master = snapshot.master_address
    held = [node.address for node in snapshot.nodes if is_held(node) and not snapshot.same(node.address, master)]
    replicas = (*known_replicas(snapshot, [master] if master else []), *held)
    states = [node_state(snapshot, replica, examined.situation.thresholds.max_lag_bytes) for replica in replicas]
    plan = after_probes(examined.plan, examined.situation)
    return {
        "status": str(examined.status),
        "state": state_result(snapshot),
        "master": str(master) if master else None,
        "replicas": len(replicas),
        "replicas_in_sync": sum(state.in_sync for state in states),
        "largest_lag_bytes": max((state.lag_bytes for state in states if state.lag_bytes is not None), default=None),
        "sentinels": len(snapshot.sentinels),
        "sentinels_agreeing": _count_agreeing_sentinels(snapshot),
        "would_promote": str(plan.new_master) if isinstance(plan, Plan) and plan.action == Action.MOVE else None,
        "cordoned": [str(node.address) for node in own_nodes(snapshot) if is_cordoned(snapshot, node.address)],
        "findings": [check.as_row() for check in examined.findings],
    }


def _count_agreeing_sentinels(snapshot: Snapshot) -> int:
    """Return the size of the largest group of Sentinels that agree on the master's address."""
    named = Counter(snapshot.identity(view.current) for view in snapshot.monitoring_sentinels if view.current)
    return max(named.values(), default=0)


def _details(examined: Examined) -> dict[str, Any]:
    plan = after_probes(examined.plan, examined.situation)
    return {
        "topology": deployment_view(examined.situation.snapshot),
        "checks": [check.as_row() for check in examined.checks],
        "plan": plan.as_result() if isinstance(plan, Plan) else None,
        "refusal": None if isinstance(plan, Plan) else plan.sentence,
        "refusal_cause": None if isinstance(plan, Plan) else plan.message,
        "candidates": [
            {
                "address": str(replica.address),
                "eligible": replica.eligible,
                "objections": [text for _code, text in (*replica.reasons, *replica.reservations)],
            }
            for replica in assess(examined.situation)
        ],
    }
