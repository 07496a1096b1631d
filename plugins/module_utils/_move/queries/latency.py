# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Measures round trips, to find out whether this host is near enough to promote and to fence.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence

from ..._model.address import Address
from ..._model.errors import failure
from ..._model.hello import POLL_FRESH_MS
from ..._model.replies import Replication
from ..._plan.fence import SURE_PART_OF_LEASE
from ..._plan.plan import Plan
from ..context import Run
from .nodes import FAST_ANSWER_S, replications
from .sentinels import SENTINEL_ANSWER_S, poll_sentinels

PROMOTION_BUDGET_MS = 120.0
"""How long the promotion by the module may take (see :func:`is_near`).

About then the leader orders the promotion of another replica.
"""
MEASUREMENTS = 5


def is_near(run: Run, plan: Plan) -> bool:
    """Return whether latency is low enough for the module to promote the replica before Sentinel promotes one.

    The round trips from ``SENTINEL FAILOVER`` to announcing the new master must fit into ``PROMOTION_BUDGET_MS``, so
    the same number of harmless queries is timed. A busy host can cause one slow reply, so the best of a few attempts
    counts.
    """
    for _attempt in range(MEASUREMENTS):
        began_s = run.clock.now_s()
        poll_sentinels(run, of=plan.leaders[:1])
        leader_s = run.clock.now_s() - began_s
        replications(run, (plan.replica_to_promote,), FAST_ANSWER_S)
        asked_s = run.clock.now_s()
        poll_sentinels(run)
        ended_s = run.clock.now_s()
        needed_ms = 1000 * (ended_s - began_s + leader_s / 2)
        if 1000 * (ended_s - asked_s) < POLL_FRESH_MS and needed_ms <= PROMOTION_BUDGET_MS:
            return True
    return False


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
    raise failure(
        "too_far",
        f"this host needs {1000 * needed_s:.0f} ms from pausing writes to the demotion,"
        f" and the write pause allows {1000 * has_s:.0f} ms"
        f" (round trips: master {1000 * master_s:.0f} ms, replicas {1000 * replicas_s:.0f} ms,"
        f" Sentinels {1000 * sentinels_s:.0f} ms;"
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
    return run.clock.now_s() - began_s if all(isinstance(it, Replication) for it in answers) else None
