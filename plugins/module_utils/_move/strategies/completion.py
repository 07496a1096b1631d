# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The steps after the promotion: agree, follow, disconnect, settle.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._model.strategy import PromotedBy
from ..._plan.plan import Action, Plan
from ..commands.disconnect_clients import record_client_arrivals
from ..commands.hello import forget_second_rows
from ..commands.replica_priority import PriorityOverrides
from ..context import Run
from ..faults.crash import spare_last_copy
from ..queries.lossless import record_promotion
from ..steps.agree import agree
from ..steps.follow import follow, follow_in_turn
from ..steps.lock import lock_new_master
from ..steps.release_old_master import disconnect_clients
from ..steps.settle import settle
from ..values import Demotion, Promotion


def establish(run: Run, promotion: Promotion, demotion: Demotion | None) -> Promotion:
    """Record the promotion, and wait until the Sentinels agree on the new master."""
    record_promotion(run, promotion, demotion)
    return agree(run, promotion)


def complete(
    run: Run, plan: Plan, promotion: Promotion, demotion: Demotion | None, raised: PriorityOverrides | None = None
) -> None:
    """Bring the other nodes and the clients over to the new master, and wait until they have settled."""
    if demotion is not None and (promotion.by != PromotedBy.MODULE or plan.action == Action.FINISH):
        spare_last_copy(run, plan, promotion.master, demotion.final)
    lock_new_master(run, promotion.master)
    forget_second_rows(run, promotion.master)
    deadline_s = run.clock.now_s() + run.request.timeout_s
    if promotion.by == PromotedBy.MODULE or demotion is not None:
        costly = follow(run, plan, promotion)
        disconnect_clients(run, plan, promotion.master)
        follow_in_turn(run, plan, costly, promotion.master, deadline_s)
    settle(run, plan, raised, deadline_s)
    record_client_arrivals(run, plan.old_master, run.record.new_master or promotion.master)
