# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The step ``plan``: decides what to do, and checks what the snapshot does not show.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import replace

from ..._model.errors import RefusedError
from ..._model.move_options import AUTO
from ..._model.notes import warning
from ..._model.steps import PLAN
from ..._model.strategy import PromotedBy, Strategy
from ..._plan.decide import decide
from ..._plan.fence import FenceKind
from ..._plan.plan import Action, Plan
from ..._plan.priorities import with_single_choice, within_deadline
from ..._plan.write_pause import with_distance
from ..context import Run
from ..queries.latency import farthest_ms, measure_round_trips, refuse_if_too_far, warn_of_slow_replicas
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
            plan = with_single_choice(run.snapshot, plan) if run.round_trips.is_distant else plan
            adapted = _by_sentinel_if_far(run, _within_deadline(run, plan))
            plan = with_distance(adapted, run.round_trips, adapted.promotion != plan.promotion)
            plan = warn_of_slow_replicas(plan, run.round_trips)
        if plan.action == Action.MOVE and plan.strategy != Strategy.PLAIN:
            check_logins(run, plan)
        if plan.action == Action.MOVE and plan.fence == FenceKind.PAUSE:
            refuse_if_too_far(run, plan, run.clock.now_s() - began_s)
    run.record.planned(plan)
    return plan


def _within_deadline(run: Run, plan: Plan) -> Plan:
    return within_deadline(plan, run.request.not_after_s, run.clock.wall_s(), run.shared.masters_left)


def _by_sentinel_if_far(run: Run, plan: Plan) -> Plan:
    """Return ``plan``, changed to leave the promotion to Sentinel if this host's network latency is too high.

    The module can promote the replica itself only if it gets there before Sentinel's own failover does.
    """
    is_near = run.round_trips.trigger_ms <= farthest_ms(plan)
    if plan.promotion != PromotedBy.MODULE or run.request.promotion != AUTO or is_near:
        return plan
    why = (
        f"this host's latency is too high: a round trip takes {run.round_trips.trigger_ms:.0f} ms,"
        f" and the module promotes the replica itself only up to {farthest_ms(plan):g} ms"
        + (" if it cannot use replica-priority to make Sentinel choose the same replica" if plan.any_candidate else "")
    )
    try:
        other = decide(run.snapshot, replace(run.request, promotion=PromotedBy.SENTINEL), run.unsubscribed or ())
    except RefusedError as refused:
        run.note(
            warning(
                f"{why}. The module tries to promote anyway, because the promotion cannot be left to Sentinel:"
                f" {refused.message}.",
                "If this host's link fails just then, writes can be lost: run the module on a host near the servers.",
            )
        )
        return plan
    return replace(_within_deadline(run, other), promotion_reason=why) if other.strategy == plan.strategy else plan
