# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The step ``plan``: decides what to do, and checks what the snapshot does not show.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._model.steps import PLAN
from ..._model.strategy import Strategy
from ..._plan.decide import decide
from ..._plan.fence import FenceKind
from ..._plan.plan import Action, Plan
from ..context import Run
from ..queries.latency import adapt_plan, measure_round_trips, refuse_if_too_far, warn_of_slow_replicas
from ..queries.logins import check_logins


def make_plan(run: Run, began_s: float) -> Plan:
    """Build and record the plan, and check replication logins and latency against the live servers.

    ``began_s`` is when the discovery began, in monotonic seconds.

    Raises:
        RefusedError: A check has failed. Every reason is named.
    """
    with run.step(PLAN):
        plan = decide(run.snapshot, run.request, run.unsubscribed or ())
        if plan.action == Action.MOVE and plan.strategy == Strategy.FENCED:
            run.round_trips = measure_round_trips(run, plan)
            plan = warn_of_slow_replicas(adapt_plan(run, plan), run.round_trips)
        if plan.action == Action.MOVE and plan.strategy != Strategy.PLAIN:
            check_logins(run, plan)
        if plan.action == Action.MOVE and plan.fence == FenceKind.PAUSE:
            refuse_if_too_far(run, plan, run.clock.now_s() - began_s)
    run.record.planned(plan)
    return plan
