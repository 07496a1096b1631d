# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The step ``teach``: reserves the next epoch on the Sentinels, so that a concurrent failover gets a higher one.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.errors import ServerError
from ..._model.hello import Routes, routes_to
from ..._model.replies import parse_master_entry
from ..._model.steps import RESERVE_EPOCH
from ..._plan.plan import Plan
from ..._plan.write_pause import with_slow_disk
from ..commands.hello import other_sentinels, reserve_on_all
from ..context import Run
from ..queries.sentinels import SENTINEL_ANSWER_S, poll_sentinels
from ..values import ReservedEpoch, SentinelPoll


def reserve_ahead(run: Run, plan: Plan, leader: Address, poll: SentinelPoll) -> ReservedEpoch | None:
    """Tell all Sentinels but ``leader`` that the next epoch is in use, so that a competing failover gets a higher one.

    Each Sentinel saves the epoch to disk, which can be slow, so this is done before writes stop. The epoch is only a
    guess at the one that ``leader`` will use. If the real one is higher, the other Sentinels are told again later.

    Args:
        run: The run.
        plan: The plan of the switchover.
        leader: The Sentinel that will get ``SENTINEL FAILOVER``.
        poll: A poll of all Sentinels that has just ended.

    Returns:
        The reserved epoch, or ``None`` if a Sentinel did not confirm it.
    """
    epoch = 1 + max(reply.entry.config_epoch for reply in poll.replies.values())
    routes = other_sentinels(routes_to(run.snapshot, plan.replica_to_promote, leader), leader)
    with run.step(RESERVE_EPOCH):
        began_s = run.clock.now_s()
        is_reserved = reserve_on_all(run, routes, epoch)
        # A poll is the same round trip, without the file.
        saving_s = (run.clock.now_s() - began_s) - (began_s - poll.sent_at_s)
        if (slow := with_slow_disk(run.record.plan or plan, round(1000 * saving_s))) is not None:
            run.record.planned(slow)
            run.timeline.add(EntryKind.SLOW_DISK, detail=slow.notes[-1])
        return ReservedEpoch(leader, epoch) if is_reserved else None


def spare_epoch(run: Run, leader: Address) -> int | None:
    """Return an epoch that ``leader`` is unlikely to exceed, or ``None`` if there is time to wait for the real one.

    All masters share one counter of epochs, so the next epoch follows the highest epoch of any master. The leader takes
    one more epoch if it has heard of a reservation, by this run or the previous run.
    """
    if not run.round_trips.is_distant:
        return None
    try:
        rows = run.pool.sentinel(leader).query("SENTINEL", "MASTERS", timeout_s=SENTINEL_ANSWER_S)
    except ServerError:
        rows = []
    entries = [
        *map(parse_master_entry, rows),
        *(view.master for view in run.snapshot.monitoring_sentinels if view.master),
    ]
    return 2 + max(entry.config_epoch for entry in entries)


def reserve_next_epoch(run: Run, routes: Routes) -> int | None:
    """Tell the Sentinels in ``routes`` that the next epoch is in use, so that no failover of theirs takes it.

    The module can then announce a master with that epoch, without running a failover.

    Return the epoch, or ``None`` if a Sentinel did not confirm it.
    """
    with run.step(RESERVE_EPOCH):
        epoch = 1 + max((reply.entry.config_epoch for reply in poll_sentinels(run).replies.values()), default=0)
        return epoch if reserve_on_all(run, routes, epoch) else None
