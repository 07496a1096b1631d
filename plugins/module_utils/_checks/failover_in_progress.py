# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks whether a Sentinel or a node is in the middle of a failover.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.finding import CRITICAL, WARNING, Check, Status, critical, finding, ok
from .._state.stuck_leader import stuck_leader_in
from .context import BEFORE, CheckContext
from .spec import CheckSpec


@CheckSpec(
    "no_failover",
    "No failover is in progress. Before a switchover this is usually just a warning, because the module waits for "
    "that failover.",
    before=80,
    after=80,
    may_recover=True,
)
def check_no_failover(context: CheckContext) -> list[Check]:
    if context.phase == BEFORE:
        return _led_by_a_sentinel(
            context,
            WARNING,
            "redis_ha.sentinel.failover waits for this failover. Or check again once the failover has finished.",
        )
    hanging = [
        finding(
            CRITICAL,
            f"{node.address} is running the command FAILOVER: {node.replication.failover_state}",
            "Wait for it to end, or end it with FAILOVER ABORT on that node.",
        )
        for node in context.nodes
        if node.replication is not None and node.replication.failover_state != "no-failover"
    ]
    remedy = (
        "Wait until the failover has finished. Sentinel ends it once the replicas follow the new master, or when a"
        " step exceeds failover-timeout."
    )
    checks = [*_led_by_a_sentinel(context, CRITICAL, remedy), *hanging]
    return critical(checks) or checks


def _led_by_a_sentinel(context: CheckContext, status: Status, remedy: str) -> list[Check]:
    if not context.failover_leaders:
        return [ok("no Sentinel reports a failover in progress")]
    if stuck := stuck_leader_in(context.snapshot):
        return [stuck]
    text = "; ".join(
        f"Sentinel {view.address} leads a failover ({view.master.failover_state or 'in progress'})"
        for view in context.failover_leaders
        if view.master
    )
    return [finding(status, text, remedy)]
