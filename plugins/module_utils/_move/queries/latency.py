# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Measures round trips, and adapts the plan to them: this host may be too far away to promote or to fence.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import replace

from ..._model.address import Address
from ..._model.errors import RefusedError, ServerError, failure
from ..._model.hello import LATEST_HELLO_MS
from ..._model.move_options import AUTO
from ..._model.notes import warning
from ..._model.replies import Replication
from ..._model.strategy import PromotedBy
from ..._plan.decide import decide
from ..._plan.fence import SURE_PART_OF_LEASE
from ..._plan.plan import Plan
from ..._plan.priorities import with_single_choice, within_deadline
from ..._plan.write_pause import RoundTrips, with_distance
from ..context import Run
from .nodes import FAST_ANSWER_S, replications
from .sentinels import SENTINEL_ANSWER_S, poll_sentinels

FARTHEST_MS = LATEST_HELLO_MS - 10.0
"""The longest round trip at which the module promotes. The rest is for its own work, and for the Sentinels' disks."""
FARTHEST_UNSTEERED_MS = 35.0
"""The same if Sentinel could choose another replica, so that a late hello can do harm."""
NEGLIGIBLE_MS = 3.0
MEASUREMENTS = 5
USUAL_MEASUREMENTS = 3


def farthest_ms(plan: Plan) -> float:
    """Return the longest round trip at which the module promotes the replica of this plan."""
    return FARTHEST_UNSTEERED_MS if plan.any_candidate else FARTHEST_MS


def measure_round_trips(run: Run, plan: Plan) -> RoundTrips:
    """Time harmless queries. A busy host can cause slow replies, so the best of a few attempts counts."""
    queries = (
        lambda: _ask_briefly(run, plan.old_master),
        lambda: _ask_briefly(run, plan.replica_to_promote),
        lambda: poll_sentinels(run),
        lambda: run.pool.gather(plan.other_candidates, lambda candidate: _ask_briefly(run, candidate)),
    )
    tries = []
    for attempt in range(1, MEASUREMENTS + 1):
        tries.append([_took_ms(run, query) for query in queries])
        best = RoundTrips(*map(min, zip(*tries)))
        if max(best) < NEGLIGIBLE_MS or (attempt >= USUAL_MEASUREMENTS and best.trigger_ms <= FARTHEST_MS):
            break
    return best


def adapt_plan(run: Run, plan: Plan) -> Plan:
    """Fit a fenced plan to the measured round trips and to ``not_after``: its priorities, promoter and forecast."""
    plan = with_single_choice(run.snapshot, plan) if run.round_trips.is_distant else plan
    adapted = _by_sentinel_if_far(run, _within_deadline(run, plan))
    return with_distance(adapted, run.round_trips, adapted.promotion != plan.promotion)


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


def warn_of_slow_replicas(plan: Plan, trips: RoundTrips) -> Plan:
    """Return ``plan``, with a warning if the replica to promote never answered as quickly as the write pause needs."""
    if round(trips.new_master_ms) < 1000 * FAST_ANSWER_S:
        return plan
    text = warning(
        f"{plan.replica_to_promote} did not answer this host within {1000 * FAST_ANSWER_S:g} ms, so a switchover from"
        " here is likely to be refused as if that replica lagged. This host may be too far away, or the replica busy.",
        "Run the module on a host near the servers.",
    )
    return replace(plan, notes=(*plan.notes, text))


def measure_sentinels_once(run: Run) -> RoundTrips:
    """Time one poll. This is for a run that must hurry, because writes are stopped already."""
    return RoundTrips(sentinels_ms=_took_ms(run, lambda: poll_sentinels(run)))


def _ask_briefly(run: Run, node: Address) -> None:
    # A later step names a node that does not answer.
    with suppress(ServerError):
        run.pool.node(node).query("INFO", "cpu", timeout_s=FAST_ANSWER_S)


def _took_ms(run: Run, query: Callable[[], object]) -> float:
    began_s = run.clock.now_s()
    query()
    return 1000 * (run.clock.now_s() - began_s)


def refuse_if_too_far(run: Run, plan: Plan, planned_in_s: float) -> None:
    """Refuse the switchover if latency is so high that ``CLIENT PAUSE`` would expire before the demotion.

    Up to four round trips must fit into the pause, or every attempt would stop writes and then fail. The fastest of a
    few measurements counts, since the host may be busy. Nothing is measured if discovery and planning, which took
    ``planned_in_s``, would themselves have fitted into the pause.

    Raises:
        RefusedError: The pause is too short.
    """
    has_s = SURE_PART_OF_LEASE * plan.lease_ms / 1000
    if planned_in_s < has_s:
        return
    tries = []
    for _attempt in range(MEASUREMENTS):
        if (trips_s := _round_trips_s(run, plan)) is None:
            return  # A later step names the silent master.
        tries.append(trips_s)
        master_s, replicas_s, sentinels_s = map(min, zip(*tries))
        needed_s = 2 * master_s + replicas_s + sentinels_s
        if needed_s < has_s:
            return
    replicas, sentinels = (
        f"{1000 * trip_s:.0f} ms" if trip_s else "not measured" for trip_s in (replicas_s, sentinels_s)
    )
    raise failure(
        "too_far",
        f"this host needs {1000 * needed_s:.0f} ms from pausing writes to the demotion,"
        f" and the write pause allows {1000 * has_s:.0f} ms"
        f" (round trips: master {1000 * master_s:.0f} ms, replicas {replicas}, Sentinels {sentinels};"
        f" down-after-milliseconds is {plan.down_after_ms})",
    )


def _round_trips_s(run: Run, plan: Plan) -> list[float] | None:
    """Measure the round-trip times to the master, the replicas that may be promoted, and the Sentinels, in that order.

    Return ``None`` if the master is unreachable. It gets the full connect timeout, so that a slow master is still
    measured. If a replica or Sentinel is unreachable, the time of its group is 0, because a timeout says nothing about
    latency, and the master alone may be too slow.
    """
    master_s = _nodes_trip_s(run, (plan.old_master,), run.pool.options.connect_timeout_s)
    if master_s is None:
        return None
    replicas_s = _nodes_trip_s(run, (plan.replica_to_promote, *plan.other_candidates), SENTINEL_ANSWER_S)
    poll = poll_sentinels(run)
    return [master_s, replicas_s or 0.0, 0.0 if poll.unreachable else run.clock.now_s() - poll.sent_at_s]


def _nodes_trip_s(run: Run, nodes: Sequence[Address], timeout_s: float) -> float | None:
    """Measure the time to query these nodes in parallel. Return ``None`` if any query fails."""
    began_s = run.clock.now_s()
    answers = replications(run, nodes, timeout_s).values()
    return run.clock.now_s() - began_s if all(isinstance(answer, Replication) for answer in answers) else None
