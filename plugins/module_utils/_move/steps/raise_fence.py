# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The step ``fence``: stops writes on the old master.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._model.entry_kinds import EntryKind
from ..._model.errors import ServerError, failure
from ..._model.steps import FENCE
from ..._model.strategy import PromotedBy
from ..._plan.plan import Plan
from ..commands.fence import Fence, lift_fence
from ..context import Run


def raise_fence(run: Run, plan: Plan, fence: Fence) -> None:
    """Stop writes on the old master, and check that its replication id has not changed since the last check.

    If the master has just restarted empty, for example, replicas would catch up with it and still lack earlier writes.

    Raises:
        FailoverError: Writes could not be stopped, or the replication id has changed.
    """
    with run.step(FENCE):
        if plan.promotion == PromotedBy.MODULE:
            run.pool.hold_events()
        try:
            fence.raise_up()
        except ServerError as error:
            raise failure("fence_failed", f"the write pause was not confirmed: {error}") from error
        run.record.fenced(fence.raised_at_s, run.timeline.utc_at(fence.raised_at_s))
        run.timeline.add(
            EntryKind.FENCE_RAISED,
            fence.address,
            f"{fence.address} acknowledges no more writes; its offset is {fence.position}",
            at_s=fence.raised_at_s,
        )
        if fence.position.replid != run.checked_replid:
            pause_ms = lift_fence(run, fence)
            why = (
                f"{fence.address} has a new replication id: it probably has restarted or been a replica, and may lack its"
                " last writes"
            )
            raise failure("master_changed", run.record.may_have_lost(why), {"stood_ms": pause_ms})
