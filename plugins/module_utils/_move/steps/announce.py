# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The step ``announce``: tells the Sentinels of the new master with a hello message, if that is safe.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import Any

from ..._client.pool import Message
from ..._model.address import Address
from ..._model.hello import LATEST_HELLO_MS, Routes, epoch_of, routes_to
from ..._model.replies import parse_master_entry
from ..._model.steps import ANNOUNCE
from ..._model.strategy import PromotedBy
from ..._plan.plan import Plan
from ..commands.hello import (
    accepted_by,
    hellos,
    other_sentinels,
    poll_objections,
    publish_hello,
    reservations,
    reserve_epoch,
)
from ..context import Run
from ..faults.crash import check_for_crash, message_to_nodes, why_ineligible
from ..queries.nodes import role
from ..queries.old_master import require_replica
from ..queries.sentinels import leader_events, poll_and_query, poll_messages, poll_sentinels
from ..values import Demotion, LedFailover, Promotion, ReservedEpoch, SentinelReply, TriggerChecks

EVENT_WAIT_MS = 50.0
"""How long an event of the leader may take, in addition to a round trip."""
BEFORE_ORDER = ("wait_start", "select_slave", "send_slaveof_noone")
"""The states of a failover whose leader has ordered no promotion yet."""


def check_during_trigger(run: Run, plan: Plan, leader: Address, checks: TriggerChecks) -> None:
    """Poll the Sentinels other than ``leader``, and check that the replica to promote has not restarted.

    This runs while ``SENTINEL FAILOVER`` is in flight, and stores its findings in ``checks``. A distant host also
    reserves its spare epoch now, because it has no time for another round trip before the hello.
    """
    replica = plan.replica_to_promote
    if run.spare_epoch is None:
        messages = poll_messages(run, (address for address in run.sentinels if address != leader))
    else:
        messages = reservations(run, other_sentinels(routes_to(run.snapshot, replica, leader), leader), run.spare_epoch)
    checks.poll, answers = poll_and_query(run, messages, message_to_nodes(run, plan, checks, once=True))
    if replica in answers:
        check_for_crash(run, plan, checks, answers[replica])


def announce_to_leader(
    run: Run, plan: Plan, led: LedFailover, routes: Routes, checks: TriggerChecks, reserved: ReservedEpoch | None
) -> tuple[LedFailover, str]:
    """Announce the planned master to the Sentinel running the failover ``led``, so that it stops without promoting.

    The module can then promote the replica itself, which is faster. Return the updated ``led``, and the reason why the
    leader may promote, or an empty string if it is proven to have stopped without an order.

    ``checks`` has the results of the safety checks, and is updated. ``reserved`` is the epoch that the other Sentinels
    already know to be in use, if any.
    """
    with run.step(ANNOUNCE):
        if not led.ours:
            return led, (
                f"Sentinel {led.leader} did not confirm a SENTINEL FAILOVER from this run; somebody else may have"
                " started a failover"
            )
        _wait_for_event(run, led, led.sent_at_s, lambda: _epoch(run, led))
        if (epoch := _epoch(run, led)) is None:
            return led, f"Sentinel {led.leader} did not report its epoch within {_event_wait_ms(run):.0f} ms"
        ahead = reserved.epoch if reserved is not None and reserved.leader == led.leader else 0
        is_reserved = epoch <= max(ahead, run.spare_epoch or 0)
        poll = checks.poll if is_reserved else reserve_epoch(run, other_sentinels(routes, led.leader), epoch)
        ineligible = "" if checks.must_stop_leader else checks.ineligible
        if obstacle := poll_objections(run, plan, led.leader, epoch, poll) or ineligible:
            return led, obstacle
        if _since_trigger_ms(run, led) > LATEST_HELLO_MS:
            # A late hello makes the leader forget a replica that it has promoted. Only this run could correct that, so
            # writes would be lost if it died.
            return led, (
                f"this host was not ready to promote within {LATEST_HELLO_MS:g} ms of sending SENTINEL FAILOVER"
            )
        return _end_failover(
            run, plan, replace(led, hello_epoch=epoch), {led.leader: routes[led.leader]}, epoch, checks
        )


def _end_failover(
    run: Run, plan: Plan, led: LedFailover, route: Routes, epoch: int, checks: TriggerChecks
) -> tuple[LedFailover, str]:
    """Send the leader the hello between two polls, and repeat the ``checks``. Return as ``announce_to_leader``."""
    replica, hello = plan.replica_to_promote, hellos(run, route, epoch)[led.leader]
    state_before = ""

    def parse(replies: list[Any]) -> SentinelReply:
        nonlocal state_before
        state_before = parse_master_entry(replies[0]).failover_state
        return hello.parse(replies[1:])

    commands = [("SENTINEL", "MASTER", run.request.master_name), *hello.commands]
    messages: dict[Address, Message[Any]] = {
        led.leader: replace(hello, commands=commands, parse=parse),
        **message_to_nodes(run, plan, checks),
    }
    # From far away, a failover that began just after the last poll could promote before this run's hello ends it.
    others = [sentinel for sentinel in run.sentinels if sentinel != led.leader and run.round_trips.is_distant]
    answers = run.pool.exchange({**messages, **poll_messages(run, others)})
    checks.has_rival = any(
        isinstance(answer, SentinelReply) and answer.entry.failover_in_progress for answer in map(answers.get, others)
    )
    if replica in answers:
        checks.ineligible = why_ineligible(run, replica, answers[replica])
    if not accepted_by(run, route, answers, epoch, replica):
        return led, f"Sentinel {led.leader} did not confirm the announcement of the new master"
    led = replace(led, accepted=True)
    # A leader accepts a hello even after it has ordered the promotion of another replica.
    if state_before in BEFORE_ORDER and _events_show_no_order(run, led):
        return led, ""
    return led, (
        f"Sentinel {led.leader} accepted the announcement of the new master, but may already have begun to promote a"
        " replica"
    )


def _events_show_no_order(run: Run, led: LedFailover) -> bool:
    """Return whether the leader's events reach up to the hello, and have no order to promote.

    The first poll is no proof by itself: the network may split the write, and the leader may act in between.
    """
    is_complete = _wait_for_event(run, led, run.clock.now_s(), lambda: leader_events(run, led, "+switch-master"))
    return is_complete and not leader_events(run, led, "+failover-state-wait-promotion")


def has_stalled(run: Run, led: LedFailover) -> bool:
    """Return whether more time has passed since the trigger than distance explains, so that the checks are outdated."""
    return _since_trigger_ms(run, led) > LATEST_HELLO_MS + run.allowance_ms(2)


def _since_trigger_ms(run: Run, led: LedFailover) -> float:
    return 1000 * (run.clock.now_s() - led.sent_at_s)


def _epoch(run: Run, led: LedFailover) -> int | None:
    """Return the epoch of the failover that has just started, if the leading Sentinel's events show it."""
    return epoch_of(run.timeline.events_of(led.leader, led.sent_at_s), run.request.master_name)


def _event_wait_ms(run: Run) -> float:
    return EVENT_WAIT_MS + run.allowance_ms(1)


def _wait_for_event(run: Run, led: LedFailover, since_s: float, has_come: Callable[[], object]) -> bool:
    """Read the leader's events until ``has_come``. Return whether that was in time, counted from ``since_s``."""
    deadline_s = since_s + _event_wait_ms(run) / 1000
    run.pool.read_events(led.leader, 0)
    while not has_come():
        left_s = deadline_s - run.clock.now_s()
        if left_s <= 0:
            return False
        if not run.pool.read_events(led.leader, left_s):
            run.timeline.wait_for_event(left_s)
    return True


def announce_master(run: Run, plan: Plan, demotion: Demotion, routes: Routes, epoch: int) -> Promotion | None:
    """Announce an already promoted replica to the Sentinels, with an ``epoch`` that they were told not to use.

    Return ``None`` if that is unsafe, for example during a competing failover, or if no Sentinel accepts it.

    Raises:
        UnknownOutcomeError: Somebody has made the old master a master again, or it did not report its role.
    """
    candidate = plan.replica_to_promote
    with run.step(ANNOUNCE):
        require_replica(run, plan, demotion)
        if role(run, candidate) != "master" or poll_objections(run, plan, None, epoch, poll_sentinels(run)):
            return None
        accepted = publish_hello(run, routes, epoch, candidate)
        return Promotion(candidate, PromotedBy.MODULE, None, epoch, accepted) if accepted else None


def announce_to_the_rest(run: Run, plan: Plan, epoch: int) -> Promotion:
    """Announce the new master to the Sentinels that an interrupted run did not notify, using the same epoch.

    Otherwise they would take up to two seconds to hear it from their peers.
    """
    with run.step(ANNOUNCE):
        aware = plan.leaders[0]
        routes = {
            address: route
            for address, route in routes_to(run.snapshot, plan.replica_to_promote, aware).items()
            if not run.same_now(_current(run, address), plan.new_master)
        }
        accepted = publish_hello(run, routes, epoch, plan.replica_to_promote)
        named = tuple(address for address in run.sentinels if address not in routes)
        return Promotion(plan.replica_to_promote, PromotedBy.MODULE, aware, epoch, (*named, *accepted))


def _current(run: Run, sentinel: Address) -> Address | None:
    """Return the master that a Sentinel reported when the run began."""
    return next(view.current for view in run.snapshot.monitoring_sentinels if view.address == sentinel)
