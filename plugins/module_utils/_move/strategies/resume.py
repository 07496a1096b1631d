# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Resumes the move of an interrupted run.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import replace

from ..._model.strategy import PromotedBy
from ..._plan.plan import Plan
from ..context import Run
from ..queries.latency import measure_sentinels_once
from ..queries.sentinels import poll_sentinels
from ..steps.announce import announce_to_the_rest
from ..steps.find_demotion import find_demotion
from ..steps.override_priorities import would_choose_acceptable_replica
from ..steps.promote_by_module import resume_promotion
from ..steps.repair import repair
from ..steps.reserve_epoch import spare_epoch
from ..steps.restore_role import restore_role
from ..values import Demotion, Promotion
from .completion import complete, establish
from .trigger_and_promote import by_hello, promote, recover_from_failed_promotion


def finish(run: Run, plan: Plan) -> None:
    """Complete a switchover that an earlier run left unfinished after demoting the old master."""
    # The interrupted run had stopped the writes.
    run.record.move_begun()
    if plan.new_master == plan.old_master:
        raise restore_role(run, plan)
    if plan.promotion == PromotedBy.MODULE and plan.epoch is None:
        run.round_trips = measure_sentinels_once(run)
        run.spare_epoch = spare_epoch(run, plan.leaders[0]) if _has_single_choice(run, plan) else None
    demotion = find_demotion(run, plan)
    promotion = establish(run, _finish_promotion(run, plan, demotion), demotion)
    complete(run, plan, promotion, demotion)
    repair(run, plan.repairs)


def _has_single_choice(run: Run, plan: Plan) -> bool:
    """Return whether the leader can only choose the planned replica, as after a run that has raised priorities."""
    leaders = (view for view in run.snapshot.sentinels if view.address == plan.leaders[0])
    return any(would_choose_acceptable_replica(run, plan, leader.address, leader.replicas) for leader in leaders)


def _finish_promotion(run: Run, plan: Plan, demotion: Demotion) -> Promotion:
    if plan.epoch is not None and not plan.promoted:
        promotion = resume_promotion(run, plan, demotion, plan.epoch)
        return promotion or recover_from_failed_promotion(run, plan, plan.leaders[:1], demotion)
    if plan.epoch is not None:
        return announce_to_the_rest(run, plan, plan.epoch)
    if demotion.candidate_is_master and plan.promotion == PromotedBy.MODULE:
        announced = by_hello(run, plan, demotion)
        if announced is not None:
            return announced
        # A new poll is needed: somebody may have begun a failover meanwhile, and a trigger at the same time could get
        # the same epoch.
        demotion = replace(demotion, poll=poll_sentinels(run))
    # The priorities that the interrupted run has raised stay raised until the end of this run.
    return promote(run, plan, plan.leaders, demotion)
