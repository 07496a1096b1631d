# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Raises ``replica-priority`` for a time, so that Sentinel would choose the same replica, and restores it.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace

from ..._checks.eligibility import sentinel_reasons
from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.errors import AbortedError, LinkError, RefusedError, ReplyError, ServerError, failure
from ..._model.replies import ReplicaEntry
from ..._model.steps import STEER
from ..._model.strategy import Strategy
from ..._plan.plan import Plan, PriorityOverride
from ..config_files import rewrite
from ..context import Run, Wait
from ..queries import look, replicas_shown, sentinels_missing
from .probe import replicas_in_sync

STEERING_WAIT_S = 32.0
"""Three INFO periods of Sentinel (10 s each, plus its ticks)."""
STEERING_POLL_S = 0.04


@contextmanager
def raised_priorities(run: Run) -> Iterator[Raised]:
    """Put the raised priorities back if the ``with`` block ends with an error, unless Sentinel may still have to choose by them.

    If the run ends in doubt and no replica is promoted, Sentinel may still choose. Then the priorities stay, and the next run puts them back.
    After a move without an error, the step ``settle`` has already put them back.
    """
    raised = Raised(run)
    try:
        yield raised
    except (RefusedError, AbortedError):
        raised.lower()
        raised.rewrite()
        raise
    except BaseException:
        if run.record.moved:
            raised.lower()
            raised.rewrite()
        else:
            raised.leave()
        raise


class Raised:
    """Replicas whose ``replica-priority`` number this run has raised, so that Sentinel does not choose them."""

    def __init__(self, run: Run) -> None:
        self._run = run
        self._raised: list[PriorityOverride] = []
        self._lowered: list[Address] = []

    def raise_all(self, steering: Sequence[PriorityOverride]) -> None:
        """Raise the priorities of these replicas.

        Raises:
            RefusedError: A priority could not be raised.
        """
        for steer in steering:
            self._raised.append(steer)
            try:
                self._run.pool.node(steer.address).execute_once("CONFIG", "SET", "replica-priority", steer.raised)
            except ServerError as error:
                if isinstance(error, ReplyError):
                    self._raised.remove(steer)  # The node has refused, so its priority is not raised.
                raise failure(
                    "steering_failed", f"{steer.address}: its replica-priority could not be raised: {error.message}"
                ) from error
            self._run.timeline.add(EntryKind.PRIORITY_RAISED, steer.address, f"replica-priority {steer.raised}")

    def lower(self) -> None:
        """Put the priorities back. :meth:`rewrite` writes the files later, when Sentinel has reconfigured the nodes and written them, too."""
        raised, self._raised = self._raised, []
        for steer in raised:
            try:
                self._run.pool.node(steer.address).query("CONFIG", "SET", "replica-priority", steer.priority)
            except ServerError as error:
                self._run.record.altered = True
                self._run.left_or_noted(
                    f"{steer.address}: set replica-priority back to {steer.priority} ({error.message}); the next run does it"
                )
                continue
            self._lowered.append(steer.address)
            self._run.timeline.add(EntryKind.PRIORITY_RESTORED, steer.address, f"replica-priority {steer.priority}")

    def rewrite(self) -> None:
        """Write the configuration files of the nodes whose priorities were put back."""
        lowered, self._lowered = self._lowered, []
        for address in lowered:
            try:
                rewrite(self._run, self._run.pool.node(address))
            except LinkError as error:
                self._run.left_or_noted(
                    f"{address}: CONFIG REWRITE ({error.message}); its file may have the raised replica-priority"
                )

    def leave(self) -> None:
        """Leave the priorities raised, and add a note about it."""
        if self._raised:
            raised = ", ".join(str(steer.address) for steer in self._raised)
            self._run.note(
                f"replica-priority of {raised} stays raised, so that Sentinel chooses {self._run.record.new_master}; the next run puts it back"
            )


def steer(run: Run, plan: Plan, raised: Raised) -> tuple[Plan, tuple[Address, ...]]:
    """Raise the priorities that the plan names, and wait until the Sentinels show them.

    Returns:
        The plan, with the replicas that Sentinel could not choose when it was made and could choose since. And the Sentinels that may lead: those in
        ``plan.leaders`` that would choose a replica that will do.

    Raises:
        RefusedError: No such Sentinel was found in time.
    """
    if not plan.priority_overrides and plan.strategy != Strategy.FENCED:
        return plan, plan.leaders
    if not plan.priority_overrides and (fit := _fit_leaders(run, plan)):
        return plan, fit
    with run.step(STEER):
        raised.raise_all(plan.priority_overrides)
        wanted, deadline_s = plan.replica_to_promote, run.clock.now_s() + STEERING_WAIT_S
        wait = Wait(run)
        while True:
            run.stop_if_requested()
            if fit := _fit_leaders(run, plan):
                return plan, fit
            plan = _with_returned(run, plan, raised)
            if run.clock.now_s() >= deadline_s:
                seen = look(run)
                if seen.silent:
                    raise sentinels_missing(seen)
                raise failure(
                    "steering_not_shown",
                    f"no Sentinel showed within {STEERING_WAIT_S:g} s that {wanted} is up and preferred to "
                    + (", ".join(map(str, (*plan.other_candidates, *plan.lagging))) or "no other"),
                )
            wait.tell(lambda: f"no Sentinel shows yet that {wanted} is up and preferred")
            run.clock.sleep(STEERING_POLL_S)


def _fit_leaders(run: Run, plan: Plan) -> tuple[Address, ...]:
    """The Sentinels in ``plan.leaders`` that would choose well. If a replica lags, none if any Sentinel would not."""
    asked = run.sentinels if plan.lagging else plan.leaders
    shown = replicas_shown(run, asked)
    showing = {address for address, entries in shown.items() if chooses_well(run, plan, address, entries)}
    if plan.lagging and len(showing) < len(run.sentinels):
        return ()
    return tuple(leader for leader in plan.leaders if leader in showing)


def _with_returned(run: Run, plan: Plan, raised: Raised) -> Plan:
    """The plan with the replicas that no Sentinel could choose when it was made, and that one could prefer now. They have to catch up, too.

    Raises:
        RefusedError: The replica to promote, or the master, is no longer fit.
    """
    returned = _returned(run, plan) if plan.strategy == Strategy.FENCED else {}
    if not returned:
        return plan
    further = replace(
        plan,
        other_candidates=(*plan.other_candidates, *returned),
        priorities=(*plan.priorities, *returned.items()),
        priority_overrides=(
            *plan.priority_overrides,
            *(() if plan.any_candidate else (PriorityOverride(*it) for it in returned.items())),
        ),
    )
    further = replicas_in_sync(run, further)
    raised.raise_all(further.priority_overrides[len(plan.priority_overrides) :])
    return further


def _returned(run: Run, plan: Plan) -> dict[Address, int]:
    """The ``replica-priority`` of each replica that is not in the plan, and that a Sentinel could prefer to the replica to promote."""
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


def chooses_well(run: Run, plan: Plan, sentinel: Address, entries: tuple[ReplicaEntry, ...]) -> bool:
    """Whether a Sentinel that shows these replicas would choose the replica to promote, or a sibling if the plan allows any candidate."""
    snapshot = run.snapshot
    candidate = next((entry for entry in entries if snapshot.same(entry.address, plan.new_master)), None)
    if candidate is None or candidate.down:
        return False
    good = (plan.replica_to_promote, *(plan.other_candidates if plan.any_candidate else ()))
    return not any(
        entry.priority <= candidate.priority
        and not any(snapshot.same(entry.address, address) for address in good)
        # The row is judged anew: a replica that was down when the run began may be up again.
        and not sentinel_reasons(sentinel, entry, snapshot.link_down_limit_ms)
        for entry in entries
    )
