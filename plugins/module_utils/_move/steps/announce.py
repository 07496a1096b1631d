# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The step ``announce``: tells the Sentinels of the new master with a hello message, if that is safe.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import dataclass, replace

from ..._client.pool import Message
from ..._model.address import Address
from ..._model.errors import ServerError
from ..._model.hello import FIRST_ORDER_MS, Routes, epoch_of, routes_to
from ..._model.replies import parse_info
from ..._model.steps import ANNOUNCE
from ..._model.strategy import PromotedBy
from ..._plan.plan import Plan
from ..commands.hello import other_sentinels, poll_objections, publish_hello, reserve_epoch
from ..context import Run
from ..queries.nodes import FAST_ANSWER_S, role
from ..queries.old_master import require_replica
from ..queries.sentinels import poll_and_query, poll_messages, poll_sentinels
from ..values import Demotion, LedFailover, Promotion, ReservedEpoch, SentinelPoll

LATEST_PROMOTION_MS = FIRST_ORDER_MS - 4.0
"""A leader that has accepted the hello within this time of the trigger has ordered no promotion."""
EPOCH_WAIT_S = 0.05


@dataclass
class TriggerChecks:
    """The results of the safety checks that run while ``SENTINEL FAILOVER`` is in flight.

    Attributes:
        poll: The state of all Sentinels except the one that got the command.
        ineligible: Why the chosen replica must not be promoted. Empty if it is reachable and has not restarted.
    """

    poll: SentinelPoll
    ineligible: str = ""


def check_during_trigger(run: Run, plan: Plan, leader: Address, checks: TriggerChecks) -> None:
    """Poll the Sentinels other than ``leader``, and check that the replica to promote has not restarted.

    This runs while ``SENTINEL FAILOVER`` is in flight, and stores its findings in ``checks``.
    """
    replica = plan.replica_to_promote
    question = Message(
        run.pool.node(replica), [("INFO", "server")], lambda it: parse_info(it[0]).get("run_id"), FAST_ANSWER_S
    )
    others = [address for address in run.sentinels if address != leader]
    checks.poll, answers = poll_and_query(run, poll_messages(run, others), {replica: question})
    run_id = answers[replica]
    if isinstance(run_id, ServerError):
        checks.ineligible = f"{replica} could not be queried before its promotion"
    else:
        checks.ineligible = f"{replica} has restarted" if run_id != run.run_id_of(replica) else ""


def announce_to_leader(
    run: Run, plan: Plan, led: LedFailover, routes: Routes, checks: TriggerChecks, reserved: ReservedEpoch | None
) -> tuple[LedFailover, str]:
    """Announce the planned master to the Sentinel running the failover ``led``, so that it stops without promoting.

    The module can then promote the replica itself, which is faster. Return the updated ``led``, and the reason why the
    module must not do so, or an empty string if it may.

    ``checks`` has the results of the safety checks so far. ``reserved`` is the epoch that the other Sentinels already
    know to be in use, if any.
    """
    with run.step(ANNOUNCE):
        if not led.ours:
            return led, f"Sentinel {led.leader} leads a failover that somebody else may have started"
        epoch = _epoch(run, led)
        if epoch is None:
            return led, f"Sentinel {led.leader} did not report its epoch within {EPOCH_WAIT_S * 1000:g} ms"
        is_reserved = reserved is not None and reserved.leader == led.leader and epoch <= reserved.epoch
        poll = checks.poll if is_reserved else reserve_epoch(run, other_sentinels(routes, led.leader), epoch)
        if obstacle := poll_objections(run, plan, led.leader, epoch, poll) or checks.ineligible or _too_late(run, led):
            return led, obstacle
        led = replace(led, hello_epoch=epoch)
        if not publish_hello(run, {led.leader: routes[led.leader]}, epoch, plan.replica_to_promote):
            return led, f"Sentinel {led.leader} did not accept the announcement of the new master"
        # A leader accepts a hello even after it has ordered the promotion of another replica.
        return replace(led, accepted=True), _too_late(run, led)


def _too_late(run: Run, led: LedFailover) -> str:
    late = (run.clock.now_s() - led.sent_at_s) * 1000 > LATEST_PROMOTION_MS
    return f"this host did not promote within {LATEST_PROMOTION_MS:g} ms of the trigger" if late else ""


def _epoch(run: Run, led: LedFailover) -> int | None:
    """Return the epoch of the failover that has just started, taken from the leading Sentinel's events.

    Return ``None`` if the events do not come in time.
    """
    deadline_s = led.sent_at_s + EPOCH_WAIT_S
    run.pool.read_events(led.leader, 0)
    while True:
        epoch = epoch_of(run.timeline.events_of(led.leader, led.sent_at_s), run.request.master_name)
        left_s = deadline_s - run.clock.now_s()
        if epoch is not None or left_s <= 0:
            return epoch
        if not run.pool.read_events(led.leader, left_s):
            run.timeline.wait_for_event(left_s)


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
