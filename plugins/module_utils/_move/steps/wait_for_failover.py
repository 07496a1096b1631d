# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The step ``join``: waits for the end of a failover that somebody else has begun.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._model.address import Address
from ..._model.errors import failure
from ..._model.steps import JOIN
from ..._plan.plan import Plan
from ..._plan.unfinished import is_fence
from ..context import Run
from ..queries.outage import notice_stuck_leader
from ..queries.sentinels import poll_sentinels

JOIN_POLL_S = 0.05


def wait_for_failover(run: Run, plan: Plan) -> Address | None:
    """Wait until no Sentinel leads a failover, and all report one master. Return that master.

    Raises:
        UnknownOutcomeError: The failover has not ended in time, or cannot end.
    """
    with run.step(JOIN):
        return _agreed_master(run, plan)


def _agreed_master(run: Run, plan: Plan) -> Address | None:
    for wait in run.polling_loop(JOIN_POLL_S, run.request.timeout_s, strict=True):
        poll = poll_sentinels(run)
        # An identity is the address at which this host reaches a node. Identities only serve to compare nodes, and must
        # not be sent to a server or put into a result.
        names = {
            run.snapshot.identity(reply.reported) if reply.reported else None: reply.reported
            for reply in poll.replies.values()
        }
        if not poll.unreachable and not poll.in_progress() and len(names) == 1:
            (named,) = names.values()
            return next((node for node in (*plan.others, plan.old_master) if run.snapshot.same(node, named)), named)
        if notice_stuck_leader(run, poll):
            raise failure("joined_failover_unfinished", f"the failover led by Sentinel {plan.leaders[0]} is stuck")
        wait.pending = (
            f"the failover led by Sentinel {plan.leaders[0]} is still in progress, or not every Sentinel has confirmed"
            " its result"
        )
    fences = [repair.address for repair in plan.repairs if is_fence(repair)]
    fenced = [
        f"{address} refuses writes until the settings left by an interrupted run are restored" for address in fences
    ]
    late = (
        f"the failover led by Sentinel {plan.leaders[0]} has not ended within {run.request.timeout_s:g} s, or not"
        " every Sentinel has confirmed its result"
    )
    raise failure("joined_failover_unfinished", "; ".join([late, *fenced]))
