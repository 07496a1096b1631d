# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The strategy ``fenced``. Read it together with the table in docs/internals/protocol.md.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace

from ..._model.address import Address
from ..._model.strategy import PromotedBy
from ..._plan.plan import Plan
from ..commands.replica_priority import priority_overrides
from ..context import Run
from ..steps.override_priorities import override_priorities
from ..steps.probe import probe, replicas_in_sync
from ..steps.recheck import recheck
from ..steps.reserve_epoch import reserve_ahead, spare_epoch
from ..values import ReservedEpoch, SentinelPoll
from .completion import complete, establish
from .demotion import stop_and_demote
from .trigger_and_promote import promote


def fenced(run: Run, plan: Plan) -> None:
    """Run a ``fenced`` switchover: stop writes, let the replicas catch up, demote the master, and only then promote."""
    with priority_overrides(run) as raised:
        plan, leaders = override_priorities(run, probe(run, plan), raised, replicas_in_sync, run.shared.step_aside)
        with _write_pause(run, plan):
            # The spare epoch lets a far host send its hello. If that is late, it must name the leader's own choice.
            if plan.promotion == PromotedBy.MODULE and not plan.any_candidate:
                run.spare_epoch = spare_epoch(run, leaders[0])
            poll = recheck(run, plan, leaders[0])
            reserved = _reserve_if_alone(run, plan, leaders[0], poll)
            attempt = 1
            while (demotion := stop_and_demote(run, plan, attempt)) is None:
                attempt += 1
                plan = replace(plan, release=plan.release.for_next_attempt())
                # After a roll-back the replicas may need a second to connect again. If one lags now, the plan may name
                # another replica to promote.
                plan, leaders = override_priorities(run, probe(run, plan), raised, replicas_in_sync)
                run.spare_epoch = None if plan.any_candidate else run.spare_epoch
                recheck(run, plan, leaders[0])
            promotion = promote(run, plan, leaders, demotion, reserved)
            promotion = establish(run, promotion, demotion)
        complete(run, plan, promotion, demotion, raised)


@contextmanager
def _write_pause(run: Run, plan: Plan) -> Iterator[None]:
    """Let parallel switchovers pause writes one at a time, and end any remaining pause when the block exits.

    If Sentinel promotes, its timers set the pace, so runs need not wait for each other.
    """
    if plan.promotion != PromotedBy.MODULE:
        yield
        return
    with run.shared.write_pause():
        try:
            yield
        finally:
            if run.end_held_pause():
                run.record.held_pause_ended(run.clock.now_s())
            run.pool.release_events()


def _reserve_if_alone(run: Run, plan: Plan, leader: Address, poll: SentinelPoll) -> ReservedEpoch | None:
    """Tell all Sentinels but ``leader``, which will run our failover, not to use the next epoch for their own.

    Return that epoch, or ``None`` if this fails or is skipped. It is skipped if Sentinel does the promotion, or if
    other masters are switched over in parallel: their failovers keep raising the epoch, so ours would soon be too low.
    """
    return (
        reserve_ahead(run, plan, leader, poll) if plan.promotion == PromotedBy.MODULE and run.shared.is_alone else None
    )
