# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Lists what keeps nodes from being promoted until somebody repairs them, or waives a check.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import asdict
from typing import Any

from .._checks.context import CheckContext
from .._checks.min_replicas import too_few_after, would_refuse_writes
from .._checks.replica_difference import Weight, as_check
from .._checks.takeover.data import SKIPPED_WRITES
from .._checks.takeover.replica_comparison import compare, foresee_failback
from .._checks.takeover.usage import usage_of
from .._model.finding import CRITICAL, refusal
from .._model.hints import ACCEPT_LOSS
from .._plan.candidate import HARMS_AS_MASTER
from .._state.commands import is_out_of_memory
from .._state.eligibility import assess_for_switchover, assess_replicas, reason_remedy


def list_promotion_blockers(context: CheckContext) -> list[dict[str, str]]:
    """Return a row for each lasting problem that prevents a replica's promotion, such as a too small ``maxmemory``.

    Lag and broken links are left out because they are temporary. So are the operator's deliberate exclusions from
    promotion: a cordon, or ``replica-priority 0``.
    """
    snapshot, max_lag_bytes = context.snapshot, context.thresholds.max_lag_bytes
    rows = []
    for replica in assess_for_switchover(snapshot, max_lag_bytes):
        if replica.priority == 0:
            continue
        address = replica.address
        checks = [
            refusal(code, f"{address}: {text}", reason_remedy(snapshot, address, code, max_lag_bytes))
            for code, text in replica.own_reasons
            if code in HARMS_AS_MASTER
        ]
        checks += compare(snapshot, address).obstacles()
        if short := too_few_after(snapshot, address):
            checks.append(would_refuse_writes(snapshot, [short]))
        rows += [
            {
                "address": str(address),
                "error": check.name,
                "detail": check.detail,
                "remedy": check.remedy,
                "waived_by": check.waived_by,
            }
            for check in checks
        ]
    return rows


def list_blocking_settings(context: CheckContext) -> dict[str, list[str]]:
    """Return for each replica the critical differences from its master, by the names that the checks give them."""
    replicas = assess_replicas(context.snapshot, context.thresholds.max_lag_bytes)
    comparisons = (compare(context.snapshot, replica.address) for replica in replicas)
    return {str(found.address): [row.setting for row in found.at_least(Weight.CRITICAL)] for found in comparisons}


def masters_usage(context: CheckContext) -> dict[str, Any]:
    """Return the fields of the master's ``Usage``; none if it has not answered."""
    master = context.master
    return asdict(usage_of(master, master.profile)) if master and master.profile else {}


def list_nodes_without_config_set(context: CheckContext) -> list[str]:
    """Return the nodes that refuse us ``CONFIG SET``. A full node refuses only the transaction that tests that."""
    refusing = (node for node in context.nodes if "CONFIG SET" in node.refused)
    return [str(node.address) for node in refusing if not is_out_of_memory([node.refused["CONFIG SET"]])]


def list_skipped_writes(context: CheckContext) -> list[dict[str, str]]:
    """Return a row like those of ``list_promotion_blockers`` for each replica that has skipped writes of its master."""
    return [
        {
            "address": str(replica.address),
            "error": row.check,
            "detail": f"{as_check(replica.address, [row], CRITICAL).detail}. A restart would only hide that",
            "remedy": f"{row.remedy} {ACCEPT_LOSS}",
        }
        for replica in assess_replicas(context.snapshot, context.thresholds.max_lag_bytes)
        for row in compare(context.snapshot, replica.address).at_least(Weight.LOSS)
        if replica.priority != 0 and row.setting in SKIPPED_WRITES
    ]


def list_failback_waivers(context: CheckContext) -> list[str]:
    """Return the waivers for a failback to the present master, whichever replica takes over from it."""
    snapshot = context.snapshot
    heirs = (
        replica.address
        for replica in assess_replicas(snapshot, context.thresholds.max_lag_bytes)
        if replica.priority != 0
    )
    return sorted(
        {name for heir in heirs for name in foresee_failback(snapshot, snapshot.master_address, heir).waivers}
    )
