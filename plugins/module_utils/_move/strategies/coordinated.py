# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The strategy ``coordinated`` of Valkey 9.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import math

from ..._model.address import Address
from ..._model.command_line import Remedy
from ..._model.errors import AbortedError, FailoverError, UnknownOutcomeError, failure
from ..._model.notes import warning
from ..._plan.plan import Plan
from ..._plan.unfinished import COORDINATED_MS
from ..commands.failover_timeout import lowered_failover_timeout
from ..commands.replica_priority import priority_overrides
from ..context import Run
from ..queries.nodes import role
from ..queries.sentinels import SENTINEL_POLL_S, poll_sentinels
from ..steps.lock import lock_new_master
from ..steps.override_priorities import override_priorities
from ..steps.recheck import refuse_if_disturbed
from ..steps.settle import settle
from ..values import Promotion, SentinelPoll
from .completion import establish
from .trigger_and_promote import by_sentinel

HEARD_WAIT_S = 3.0
"""A Sentinel that hears a master gets an answer every second (``SENTINEL_PING_PERIOD``)."""
HEARD_POLL_S = 0.1
SHORT_TIMEOUT_MS = 10_000
"""The ``failover-timeout`` that is suggested after a failed handover.

A lower one would also cut Sentinel's elections short.
"""
ROLE_WAIT_S = 11.0
"""A Sentinel asks a master for its role every ten seconds (``SENTINEL_INFO_PERIOD``)."""


def coordinated(run: Run, plan: Plan) -> None:
    """Switch over with Valkey 9's ``SENTINEL FAILOVER ... COORDINATED``, in which master and replica swap roles."""
    run.record.deny_lossless(
        "with COORDINATED, the servers are meant to hand over at equal offsets; this run could not verify that"
    )
    with priority_overrides(run) as raised:
        plan, (leader, *_others) = override_priorities(run, plan, raised)
        poll = _wait_until_heard(run, plan, leader)
        usual_ms = poll.replies[leader].entry.failover_timeout_ms
        with lowered_failover_timeout(run, leader, usual_ms, COORDINATED_MS):
            promotion = _hand_over(run, plan, leader, poll)
            promotion = establish(run, promotion, None)
        lock_new_master(run, promotion.master)
        settle(run, plan, raised)


def _hand_over(run: Run, plan: Plan, leader: Address, poll: SentinelPoll) -> Promotion:
    """Send ``SENTINEL FAILOVER ... COORDINATED`` to the Sentinel ``leader``, and wait for the new master.

    A master that cannot connect to the replica stays demoted, even after Sentinel has aborted the failover.

    Raises:
        AbortedError: Sentinel did not accept the command, or the failover failed and the old master kept its role.
        UnknownOutcomeError: There may be no master.
    """
    try:
        return by_sentinel(run, plan, (leader,), poll)
    except AbortedError as error:
        _warn_of_postponed_failovers(run, poll)
        if run.record.leader is None or _is_still_master(run, plan.old_master):
            raise
        raise _in_doubt(run, plan, failure("promotion_in_doubt", error.message)) from error
    except UnknownOutcomeError as error:
        _warn_of_postponed_failovers(run, poll)
        raise _in_doubt(run, plan, error) from error


def _warn_of_postponed_failovers(run: Run, poll: SentinelPoll) -> None:
    """Warn the user how long a failed coordinated failover blocks automatic failovers, and how to shorten that time.

    Every Sentinel that has voted waits for twice ``failover-timeout``. It uses the current value of that setting, so
    the wait comes back if the setting is restored too early.
    """
    if run.record.leader is None:
        return
    usual_ms = max(reply.entry.failover_timeout_ms for reply in poll.replies.values())
    blocked_s = math.ceil(2 * usual_ms / 1000)
    remedy = "A successful switchover allows automatic failovers again."
    if usual_ms > SHORT_TIMEOUT_MS:
        remedy += (
            f" To allow them after {2 * SHORT_TIMEOUT_MS // 1000} s,"
            f" send every Sentinel SENTINEL SET {run.request.master_name}"
            f" failover-timeout {SHORT_TIMEOUT_MS}. Wait {blocked_s} s before you set it back to {usual_ms},"
            " or they are blocked again."
        )
    text = f"after a failed handover, Sentinel may start no automatic failover of {run.request.master_name}"
    run.note(warning(f"{text} for {blocked_s} s (twice failover-timeout), even if the master dies.", remedy))


def _is_still_master(run: Run, master: Address) -> bool:
    """Return whether the node is confirmed to be a master still, directly or by a Sentinel's next ``INFO``.

    Older information from a Sentinel does not count, because a Sentinel that has lost contact keeps showing the last
    role.
    """
    began_s = run.clock.now_s()
    for wait in run.polling_loop(SENTINEL_POLL_S, ROLE_WAIT_S):
        if (said := role(run, master)) is not None:
            return said == "master"
        poll = poll_sentinels(run)
        entries = [reply.entry for reply in poll.replies.values()]
        if any(entry.role_reported != "master" or not run.same_now(entry.address, master) for entry in entries):
            return False
        if any(entry.info_age_ms < 1000 * (poll.sent_at_s - began_s) for entry in entries):
            return True
        wait.pending = f"the failover was given up, and no Sentinel has yet confirmed that {master} is still a master"
    return False


def _in_doubt(run: Run, plan: Plan, error: FailoverError) -> UnknownOutcomeError:
    """Extend ``error`` to say that there may be no master, and how to get one back with ``FAILOVER ABORT``."""
    doubt = run.record.may_have_lost(
        f"it is not known whether {plan.old_master} is still a master, or whether there is any master"
    )
    way_back = (
        f"If no node is a master, and INFO replication on {plan.old_master} still shows failover-in-progress after a"
        " short wait, send it FAILOVER ABORT: that makes it the master again. Look in its log for the reason why it"
        " could not hand over."
    )
    remedy = Remedy(way_back, error.remedy)
    return UnknownOutcomeError(error.code, f"{error.message}; {doubt}", remedy, error.phase, error.seen)


def _wait_until_heard(run: Run, plan: Plan, leader: Address) -> SentinelPoll:
    """Wait until the Sentinel ``leader`` gets a new ``PING`` reply from the master, which proves the master alive.

    The module may be unable to reach the master itself, or its information may be half a minute old. A coordinated
    failover of a dead master would fail, and then block automatic failovers for twice ``failover-timeout`` (six minutes
    by default).

    Returns:
        What the Sentinels said.

    Raises:
        RefusedError: ``leader`` gets no reply from the master, or another last-minute check fails.
    """
    began_s = run.clock.now_s()
    for _waited_s in run.polling_loop(HEARD_POLL_S, HEARD_WAIT_S):
        poll = refuse_if_disturbed(run, plan, leader)
        heard_ms = poll.replies[leader].entry.last_ok_ping_ms
        if heard_ms < 1000 * (poll.sent_at_s - began_s):
            return poll
    raise failure(
        "master_silent", f"Sentinel {leader} last got a valid PING reply from {plan.old_master} {heard_ms} ms ago"
    )
