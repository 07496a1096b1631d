# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The step ``steer``: overrides priorities, and waits until a Sentinel would choose the planned replica.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from typing import Callable

from ..._model.address import Address
from ..._model.errors import failure
from ..._model.notes import warning
from ..._model.replies import ReplicaEntry
from ..._model.steps import STEER
from ..._model.strategy import Strategy
from ..._plan.plan import Plan
from ..._plan.priorities import with_rejoined
from ..._state.eligibility import sentinel_reasons
from ..commands.replica_priority import PriorityOverrides
from ..context import Run, StepAside
from ..queries.nodes import replications
from ..queries.sentinels import poll_sentinels, replicas_shown, sentinels_missing

OVERRIDE_WAIT_S = 32.0
"""Three INFO periods of Sentinel (10 s each, plus its ticks)."""
OPTIONAL_WAIT_S = 12.0
"""One such period, after which the run goes on without the overrides that are optional."""
OVERRIDE_POLL_S = 0.04
ASIDE_POLL_S = 0.5
"""Many runs of a drain poll at once, and must not slow down the one that has paused writes."""

InSync = Callable[[Run, Plan], Plan]
"""Waits for the candidates of a plan, and returns the plan without those that lag."""


def override_priorities(
    run: Run, plan: Plan, raised: PriorityOverrides, in_sync: InSync | None = None, step_aside: StepAside | None = None
) -> tuple[Plan, tuple[Address, ...]]:
    """Raise ``replica-priority`` on the replicas that must not be promoted, and wait until Sentinel has noticed.

    Args:
        run: The run.
        plan: The plan of the switchover.
        raised: Makes the priority changes, and remembers them so that they can be undone.
        in_sync: Called to wait until replicas that come back online meanwhile have caught up. Only the ``fenced``
            strategy, which stops writes first, needs this.
        step_aside: Lets a drain go on with other masters, so that their waits overlap.

    Returns:
        The plan, extended by any replicas that have become electable since it was made, and those Sentinels in
        ``plan.leaders`` that would now choose an acceptable replica.

    Raises:
        RefusedError: No such Sentinel was found in time.
    """
    if not plan.priority_overrides and plan.strategy != Strategy.FENCED:
        return plan, plan.leaders
    if not plan.priority_overrides and (eligible := _eligible_leaders(run, plan)):
        return plan, eligible
    with run.step(STEER):
        raised.raise_all(plan.priority_overrides)
        if step_aside is not None:
            with step_aside():
                plan, _leaders = _wait_until_shown(run, plan, raised, in_sync, ASIDE_POLL_S)
        # A run that has waited for its turn asks again: another replica may have come back since.
        return _wait_until_shown(run, plan, raised, in_sync, OVERRIDE_POLL_S)


def _wait_until_shown(
    run: Run, plan: Plan, raised: PriorityOverrides, in_sync: InSync | None, poll_s: float
) -> tuple[Plan, tuple[Address, ...]]:
    wanted = plan.replica_to_promote
    for wait in run.polling_loop(poll_s, OVERRIDE_WAIT_S):
        run.stop_if_requested()
        plan = _without_optional_overrides(run, plan) if wait.waited_s > OPTIONAL_WAIT_S else plan
        if eligible := _eligible_leaders(run, plan):
            _reconnect_candidates(run, plan)
            return plan, eligible
        plan = plan if in_sync is None else _admit_rejoined(run, plan, raised, in_sync)
        wait.pending = f"the Sentinels do not all show yet that {wanted} is up and preferred"
    poll = poll_sentinels(run)
    if poll.unreachable:
        raise sentinels_missing(poll)
    raise failure(
        "steering_not_shown",
        f"the Sentinels did not all show within {OVERRIDE_WAIT_S:g} s that {wanted} is up and preferred to "
        + (", ".join(map(str, (*plan.other_candidates, *plan.lagging))) or "every other replica"),
    )


def _reconnect_candidates(run: Run, plan: Plan) -> None:
    """Reopen the connections that a node's ``timeout`` has closed meanwhile. The next steps have no time for that."""
    replications(run, (plan.replica_to_promote, *plan.other_candidates), run.pool.options.connect_timeout_s)


def _without_optional_overrides(run: Run, plan: Plan) -> Plan:
    """Return a plan that no longer waits for Sentinel to show its optional overrides, and warn if it had any."""
    if not (optional := plan.optional_overrides):
        return plan
    run.note(
        warning(
            f"the Sentinels did not all show within {OPTIONAL_WAIT_S:g} s that {plan.replica_to_promote} is up and"
            f" preferred, so they may choose another replica, such as {optional[0].address}.",
            "Check in the result which replica has become the master.",
        )
    )
    return plan.without_optional_overrides()


def _eligible_leaders(run: Run, plan: Plan) -> tuple[Address, ...]:
    """Return the Sentinels in ``plan.leaders`` that, if told to fail over now, would pick a replica the plan allows.

    A lagging replica must not be promoted, not even by somebody else's failover. So while any Sentinel would still
    pick that replica, the result is empty.
    """
    asked = run.sentinels if plan.lagging else plan.leaders
    shown = replicas_shown(run, asked)
    showing = {
        address for address, entries in shown.items() if would_choose_acceptable_replica(run, plan, address, entries)
    }
    if plan.lagging and len(showing) < len(run.sentinels):
        return ()
    return tuple(leader for leader in plan.leaders if leader in showing)


def _admit_rejoined(run: Run, plan: Plan, raised: PriorityOverrides, in_sync: InSync) -> Plan:
    """Return ``plan`` extended by replicas that have come back online since planning, and that Sentinel could prefer.

    Call ``in_sync`` to wait until they have caught up. Where Sentinel must not pick them, raise their
    ``replica-priority``, and track that change in ``raised``.

    Raises:
        RefusedError: The replica to promote, or the master, is no longer eligible.
    """
    rejoined = _rejoined(run, plan)
    if not rejoined:
        return plan
    further = in_sync(run, with_rejoined(plan, rejoined))
    raised.raise_all([override for override in further.priority_overrides if override not in plan.priority_overrides])
    return further


def _rejoined(run: Run, plan: Plan) -> dict[Address, int]:
    """Return the replicas outside the plan that Sentinel could now prefer, each with its ``replica-priority``."""
    snapshot = run.snapshot
    planned = (plan.replica_to_promote, *plan.other_candidates, *plan.lagging)
    most = dict(plan.priorities)[plan.replica_to_promote]
    return {
        entry.address: entry.priority
        for sentinel, entries in replicas_shown(run, plan.leaders).items()
        for entry in entries
        if entry.priority <= most
        and not any(snapshot.same(entry.address, address) for address in planned)
        and not sentinel_reasons(sentinel, entry, snapshot.link_down_limit_ms)
    }


def would_choose_acceptable_replica(run: Run, plan: Plan, sentinel: Address, entries: tuple[ReplicaEntry, ...]) -> bool:
    """Return whether a Sentinel whose ``SENTINEL REPLICAS`` reply is ``entries`` would promote an acceptable replica.

    The planned replica is acceptable. With ``plan.any_candidate``, so is every replica that the run waits for to catch
    up, unless its priority is raised.
    """
    snapshot = run.snapshot
    candidate = next((entry for entry in entries if snapshot.same(entry.address, plan.new_master)), None)
    if candidate is None or candidate.down:
        return False
    others = set(plan.other_candidates) - {override.address for override in plan.optional_overrides}
    good = (plan.replica_to_promote, *(others if plan.any_candidate else ()))
    return not any(
        entry.priority <= candidate.priority
        and not any(snapshot.same(entry.address, address) for address in good)
        # The row is judged anew: a replica that was down when the run began may be up again.
        and not sentinel_reasons(sentinel, entry, snapshot.link_down_limit_ms)
        for entry in entries
    )
