# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The strategy ``plain``: ``SENTINEL FAILOVER`` without a fence.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._plan.plan import Plan
from ..commands.replica_priority import priority_overrides
from ..context import Run
from ..steps.override_priorities import override_priorities
from ..steps.recheck import refuse_if_disturbed
from .completion import complete, establish
from .trigger_and_promote import by_sentinel


def plain(run: Run, plan: Plan) -> None:
    """Fail over with a bare ``SENTINEL FAILOVER``. Writes are not stopped, so this suits a master that is down."""
    run.record.deny_lossless(
        "SENTINEL FAILOVER alone leaves the old master writable until Sentinel demotes it"
        if plan.master_reachable
        else "the old master could not be queried; any write that it had acknowledged and not replicated is lost"
    )
    with priority_overrides(run) as raised:
        plan, leaders = override_priorities(run, plan, raised)
        poll = refuse_if_disturbed(run, plan, leaders[0])
        promotion = by_sentinel(run, plan, leaders, poll)
        promotion = establish(run, promotion, None)
        complete(run, plan, promotion, None, raised)
