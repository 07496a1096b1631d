# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The ways to move a master, one function each. Read them together with the table in docs/protocol.md.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import contextmanager

from .._model.address import Address
from .._model.errors import failure
from .._model.strategy import PromotedBy
from .._plan.plan import Action, Plan
from .._plan.recovery import COORDINATED_MS
from .context import Run
from .faults.crash import spare_last_copy
from .faults.failover_timeout import lowered_failover_timeout
from .queries import Look
from .steps.agree import agree, record_promotion
from .steps.announce import Promotion, Taught, teach_ahead
from .steps.demote import Demotion, stop_and_demote
from .steps.follow import disconnect_clients, follow, follow_in_turn
from .steps.lock import lock_new_master
from .steps.priorities import Raised, raised_priorities, steer
from .steps.probe import probe
from .steps.promote import by_program
from .steps.promote_by_sentinel import by_sentinel
from .steps.recheck import recheck, refuse_if_disturbed
from .steps.settle import settle

HEARD_WAIT_S = 3.0
"""A Sentinel that hears a master gets an answer every second (``SENTINEL_PING_PERIOD``)."""
HEARD_POLL_S = 0.1


def fenced(run: Run, plan: Plan) -> None:
    """Move the master with the strategy ``fenced``: the old master stops being a master before the new one becomes one."""
    with raised_priorities(run) as raised:
        plan, leaders = steer(run, probe(run, plan), raised)
        with _write_stop(run, plan):
            seen = recheck(run, plan, leaders[0])
            taught = _teach_ahead(run, plan, leaders[0], seen)
            attempt = 1
            while (demotion := stop_and_demote(run, plan, attempt)) is None:
                attempt += 1
                # After a roll-back the replicas may need a second to connect again. If one lags now, the plan may name another replica to promote.
                plan, leaders = steer(run, probe(run, plan), raised)
                recheck(run, plan, leaders[0])
            promotion = promote(run, plan, leaders, demotion, taught)
            promotion = establish(run, promotion, demotion)
        complete(run, plan, promotion, demotion, raised)


@contextmanager
def _write_stop(run: Run, plan: Plan) -> Iterator[None]:
    """Let one run at a time stop writes. If Sentinel promotes, its timers set the pace, so runs need not wait for each other."""
    if plan.promotion != PromotedBy.MODULE:
        yield
        return
    with run.shared.write_stop():
        try:
            yield
        finally:
            run.pool.release_events()


def _teach_ahead(run: Run, plan: Plan, leader: Address, seen: Look) -> Taught | None:
    """Tell the other Sentinels that the next epoch is taken, unless other masters are moved at the same time.

    Their failovers raise the epoch of the leader all the time, so a guess would soon be too low.
    """
    return teach_ahead(run, plan, leader, seen) if plan.promotion == PromotedBy.MODULE and run.shared.is_alone else None


def promote(
    run: Run, plan: Plan, leaders: Sequence[Address], demotion: Demotion, taught: Taught | None = None
) -> Promotion:
    if plan.promotion == PromotedBy.MODULE:
        return by_program(run, plan, leaders, demotion, taught)
    return by_sentinel(run, plan, leaders, demotion.seen, demotion)


def establish(run: Run, promotion: Promotion, demotion: Demotion | None) -> Promotion:
    record_promotion(run, promotion, demotion)
    return agree(run, promotion)


def complete(
    run: Run, plan: Plan, promotion: Promotion, demotion: Demotion | None, raised: Raised | None = None
) -> None:
    if demotion is not None and (promotion.by != PromotedBy.MODULE or plan.action == Action.FINISH):
        spare_last_copy(run, plan, promotion.master, demotion.final)
    lock_new_master(run, promotion.master)
    deadline_s = run.clock.now_s() + run.request.timeout_s
    if promotion.by == PromotedBy.MODULE or demotion is not None:
        costly = follow(run, plan, promotion)
        disconnect_clients(run, plan, promotion.master)
        follow_in_turn(run, plan, costly, promotion.master, deadline_s)
    settle(run, plan, raised, deadline_s)


def coordinated(run: Run, plan: Plan) -> None:
    """Move the master with the strategy ``coordinated``, Valkey 9's own way: the servers hand over to each other."""
    run.record.lossless_reason = "the servers handed over at equal offsets by themselves; this run did not read them"
    with raised_priorities(run) as raised:
        plan, (leader, *_others) = steer(run, plan, raised)
        seen = _look_while_heard(run, plan, leader)
        usual_ms = seen.said[leader].entry.failover_timeout_ms
        with lowered_failover_timeout(run, leader, usual_ms, COORDINATED_MS):
            promotion = by_sentinel(run, plan, (leader,), seen)
            promotion = establish(run, promotion, None)
        lock_new_master(run, promotion.master)
        settle(run, plan, raised)


def _look_while_heard(run: Run, plan: Plan, leader: Address) -> Look:
    """Wait until the leader has heard the master again. This program may not reach it, or may have waited for the Sentinels for half a minute.

    A master that has just died cannot hand over. The failover would come to nothing, and then the Sentinels begin none by themselves for twice
    ``failover-timeout``. So the try would keep them from moving the dead master for six minutes, unless the setting is lower.

    Returns:
        What the Sentinels said.

    Raises:
        RefusedError: The leader does not hear the master, or something else has changed.
    """
    began_s = run.clock.now_s()
    while True:
        seen = refuse_if_disturbed(run, plan, leader)
        heard_ms = seen.said[leader].entry.last_ok_ping_ms
        if heard_ms < 1000 * (seen.sent_at_s - began_s):
            return seen
        if run.clock.now_s() > began_s + HEARD_WAIT_S:
            raise failure(
                "master_silent",
                f"Sentinel {leader} last heard {plan.old_master} {heard_ms} ms ago",
            )
        run.clock.sleep(HEARD_POLL_S)


def plain(run: Run, plan: Plan) -> None:
    """Move the master with the strategy ``plain``, ``SENTINEL FAILOVER`` alone. It is right when the master is down."""
    run.record.lossless_reason = (
        "SENTINEL FAILOVER alone leaves the old master writable until Sentinel demotes it, about eleven seconds later"
        if plan.master_reachable
        else "the old master could not be asked; what it had acknowledged and not replicated is lost"
    )
    with raised_priorities(run) as raised:
        plan, leaders = steer(run, plan, raised)
        seen = refuse_if_disturbed(run, plan, leaders[0])
        promotion = by_sentinel(run, plan, leaders, seen)
        promotion = establish(run, promotion, None)
        complete(run, plan, promotion, None, raised)
