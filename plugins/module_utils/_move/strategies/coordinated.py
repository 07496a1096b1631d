# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The strategy ``coordinated`` of Valkey 9.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._model.address import Address
from ..._model.errors import failure
from ..._plan.plan import Plan
from ..._plan.unfinished import COORDINATED_MS
from ..commands.failover_timeout import lowered_failover_timeout
from ..commands.replica_priority import priority_overrides
from ..context import Run
from ..steps.lock import lock_new_master
from ..steps.override_priorities import override_priorities
from ..steps.recheck import refuse_if_disturbed
from ..steps.settle import settle
from ..values import SentinelPoll
from .completion import establish
from .promotion import by_sentinel

HEARD_WAIT_S = 3.0
"""A Sentinel that hears a master gets an answer every second (``SENTINEL_PING_PERIOD``)."""
HEARD_POLL_S = 0.1


def coordinated(run: Run, plan: Plan) -> None:
    """Move the master with the strategy ``coordinated``, which Valkey 9 has: the servers hand over to each other."""
    run.record.deny_lossless("the servers handed over at equal offsets (COORDINATED); this run could not verify that")
    with priority_overrides(run) as raised:
        plan, (leader, *_others) = override_priorities(run, plan, raised)
        poll = _wait_until_heard(run, plan, leader)
        usual_ms = poll.replies[leader].entry.failover_timeout_ms
        with lowered_failover_timeout(run, leader, usual_ms, COORDINATED_MS):
            promotion = by_sentinel(run, plan, (leader,), poll)
            promotion = establish(run, promotion, None)
        lock_new_master(run, promotion.master)
        settle(run, plan, raised)


def _wait_until_heard(run: Run, plan: Plan, leader: Address) -> SentinelPoll:
    """Wait until the leader has heard the master again. The module may not reach it, or may have waited for the Sentinels for half a minute.

    A master that has just died cannot hand over. The failover would come to nothing, and then the Sentinels begin none by themselves for twice
    ``failover-timeout``. So the try would keep them from moving the dead master for six minutes, unless the setting is lower.

    Returns:
        What the Sentinels said.

    Raises:
        RefusedError: The leader does not hear the master, or something else has changed.
    """
    began_s = run.clock.now_s()
    for _waited_s in run.polling_loop(HEARD_POLL_S, HEARD_WAIT_S):
        poll = refuse_if_disturbed(run, plan, leader)
        heard_ms = poll.replies[leader].entry.last_ok_ping_ms
        if heard_ms < 1000 * (poll.sent_at_s - began_s):
            return poll
    raise failure("master_silent", f"Sentinel {leader} last heard {plan.old_master} {heard_ms} ms ago")
