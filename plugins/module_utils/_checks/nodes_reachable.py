# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks that every node is reachable after a switchover.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.condition import Condition
from .._model.finding import WARNING, Check, finding, ok
from .._model.wording import counted
from .._state.access import may_be_master, node_check
from .._state.node_state import node_state
from .context import CheckContext
from .spec import CheckSpec


@CheckSpec(
    "nodes_reachable",
    "Every node is reachable. A replica that is in sync and has priority 0 is exempt. A node that was already "
    "unreachable in the baseline is only a warning, and passes if it is a replica that the other servers can reach.",
    after=150,
    may_recover=True,
)
def check_nodes_reachable(context: CheckContext) -> list[Check]:
    checks = []
    for node in context.snapshot.nodes:
        if not node.reachable:
            before = context.before(node.address)
            check = node_check(context.snapshot, node)
            state = node_state(context.snapshot, node.address, context.thresholds.max_lag_bytes)
            was_silent = before is not None and not before.reachable
            is_heard = state.condition == Condition.UNREACHABLE and not may_be_master(context.snapshot, node.address)
            if state.in_sync or (was_silent and is_heard):
                checks.append(ok(f"{node.address} {state.cause}"))
            elif was_silent:
                checks.append(finding(WARNING, f"{check.detail} (as in the baseline)", check.remedy))
            else:
                checks.append(check)
    return checks or [ok(f"all {counted(len(context.snapshot.nodes), 'node')} answer")]
