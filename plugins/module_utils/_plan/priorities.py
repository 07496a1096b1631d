# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides which replicas get a raised ``replica-priority``, so that Sentinel does not promote them.

That is a must for a replica that may lack writes, or if Sentinel promotes and one replica is wanted. Otherwise it is a
precaution, which a run may give up. The step ``steer`` carries it out.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import replace

from .._model.address import Address
from .._model.notes import warning
from .._model.snapshot import Snapshot
from .._model.strategy import PromotedBy, Strategy
from .._model.wording import joined
from .._state.commands import SETTING_COMMANDS, may
from .._state.markers import OVERRIDE_PRIORITY
from .candidate import Move
from .plan import Plan, PriorityOverride

NEAR_DEADLINE_S = 30.0
"""Sentinel needs 10 s to see a raised priority. The rest is for replicas to catch up."""
FURTHER_MASTER_S = 3.0
"""The time that a drain keeps for each master that it has yet to move."""


def _against_rivals(move: Move) -> tuple[PriorityOverride, ...]:
    """Return the ``replica-priority`` increases on other replicas that make Sentinel promote the target."""
    return tuple(
        PriorityOverride(replica.address, replica.priority) for replica in move.outranking if not replica.hidden
    )


def unsteerable_rivals(move: Move) -> list[Address]:
    nodes = ((override.address, move.snapshot.node(override.address)) for override in _against_rivals(move))
    return [address for address, node in nodes if not may(node, SETTING_COMMANDS)]


def unfenced_overrides(move: Move, strategy: Strategy) -> tuple[PriorityOverride, ...]:
    # With plain the master may be dead. Then the state of a link says little, and Sentinel's choice by offset loses the
    # least.
    risks_unfit = bool(move.harmful_rivals) or (strategy == Strategy.COORDINATED and move.risks_ineligible)
    return _against_rivals(move) if (move.wanted or risks_unfit) and not unsteerable_rivals(move) else ()


def any_candidate_will_do(move: Move) -> bool:
    """Return whether it is acceptable for Sentinel to choose any caught-up replica, not just the planned one.

    It is if the module does the promotion itself, or if no particular replica is wanted.
    """
    return move.promoter.by == PromotedBy.MODULE or not move.wanted


def fenced_overrides(move: Move) -> tuple[PriorityOverride, ...]:
    """Return the ``replica-priority`` changes that keep Sentinel from choosing a wrong replica in a fenced switchover.

    "Fenced" means that the module stops writes first. The changes cover the lagging replicas, or all competing
    replicas if Sentinel must choose one in particular.
    """
    will_do = any_candidate_will_do(move)
    return tuple(override for override in _against_rivals(move) if override.address in move.lagging or not will_do)


def with_single_choice(snapshot: Snapshot, plan: Plan) -> Plan:
    """Return a fenced plan in which Sentinel, too, can choose only the planned replica, if priorities can ensure that.

    A long link may hold the hello up until the leader has promoted, and then drop. If the hello names another replica
    than the leader chose, nobody corrects that, and the writes to the promoted one are lost.
    """
    priorities = dict(plan.priorities)
    rivals = [
        candidate for candidate in plan.other_candidates if priorities[candidate] <= priorities[plan.replica_to_promote]
    ]
    can_steer = all(any(snapshot.rows(rival)) and may(snapshot.node(rival), SETTING_COMMANDS) for rival in rivals)
    if plan.promotion != PromotedBy.MODULE or not can_steer:
        return plan
    return replace(steered_away_from(plan, rivals), any_candidate=False)


def steered_away_from(plan: Plan, replicas: Collection[Address]) -> Plan:
    """Return a plan that also tries to raise the priority of those ``replicas`` that are among its candidates."""
    raised = {override.address for override in plan.priority_overrides}
    more = (
        PriorityOverride(address, priority, is_precaution=True)
        for address, priority in plan.priorities
        if address in replicas and address in plan.other_candidates and address not in raised
    )
    return replace(plan, priority_overrides=(*plan.priority_overrides, *more))


def precautionary_overrides(move: Move) -> list[PriorityOverride]:
    """Return the priorities to raise on lagging replicas that Sentinel already ranks behind the replica to promote.

    If the run is killed after it has announced the new master but before it has promoted it, Sentinel chooses among the
    other nodes. A lagging replica must then rank behind the old master, which has every write.
    """
    return [
        PriorityOverride(replica.address, replica.priority, is_precaution=True)
        for replica in move.electable
        if replica.address in move.lagging and move.target.priority < replica.priority < OVERRIDE_PRIORITY
        if not replica.hidden and may(move.snapshot.node(replica.address), SETTING_COMMANDS)
    ]


def within_deadline(plan: Plan, deadline_s: float | None, now_s: float, masters_left: int) -> Plan:
    """Return ``plan``, without its optional overrides if waiting for them could make the run miss ``not_after``."""
    near_s = NEAR_DEADLINE_S + FURTHER_MASTER_S * masters_left
    if not plan.optional_overrides or deadline_s is None or deadline_s - now_s > near_s:
        return plan
    text = warning(
        f"not_after is at most {near_s:g} s away, so the run does not take the time to rank"
        f" {joined(override.address for override in plan.optional_overrides)} last with replica-priority. Sentinel"
        f" may therefore choose another replica than {plan.replica_to_promote}.",
        "Check in the result which replica has become the master. To keep this precaution, set a later not_after.",
    )
    return replace(plan.without_optional_overrides(), notes=(*plan.notes, text))


def without_lagging(plan: Plan, lagging: Collection[Address]) -> Plan:
    """Return a copy of the plan in which the ``lagging`` replicas are no longer waited for.

    The new plan also raises their ``replica-priority`` if Sentinel could choose them.
    """
    priorities = dict(plan.priorities)
    target_priority = priorities[plan.replica_to_promote]
    # Raising the priority of a candidate was only a precaution. Now that the candidate lags, it may be required.
    kept = [
        override
        for override in plan.priority_overrides
        if not (override in plan.optional_overrides and override.address in lagging)
    ]
    raised = {override.address for override in kept}
    more = tuple(
        PriorityOverride(address, priorities[address], is_precaution=priorities[address] > target_priority)
        for address in plan.other_candidates
        if address in lagging
        and address not in raised
        and 0 < priorities[address] <= max(target_priority, OVERRIDE_PRIORITY - 1)
    )
    return replace(
        plan,
        other_candidates=tuple(address for address in plan.other_candidates if address not in lagging),
        lagging=(*plan.lagging, *(address for address in plan.other_candidates if address in lagging)),
        priority_overrides=(*kept, *more),
    )


def with_rejoined(plan: Plan, rejoined: Mapping[Address, int]) -> Plan:
    """Return ``plan`` with the ``rejoined`` replicas as further candidates.

    ``rejoined`` maps each replica to its priority. The plan raises these priorities, unless any candidate will do.
    """
    return replace(
        plan,
        other_candidates=(*plan.other_candidates, *rejoined),
        priorities=(*plan.priorities, *rejoined.items()),
        priority_overrides=(
            *plan.priority_overrides,
            *(
                ()
                if plan.any_candidate
                else (PriorityOverride(*address_and_priority) for address_and_priority in rejoined.items())
            ),
        ),
    )
