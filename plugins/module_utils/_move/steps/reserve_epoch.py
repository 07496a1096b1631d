# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The step ``teach``: reserves the next epoch on the Sentinels, so that a concurrent failover gets a higher one.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._model.address import Address
from ..._model.hello import Routes, routes
from ..._model.steps import RESERVE_EPOCH
from ..._plan.plan import Plan
from ..commands.hello import other_sentinels, teach_all
from ..context import Run
from ..queries.sentinels import look
from ..values import Look, Taught


def teach_ahead(run: Run, plan: Plan, leader: Address, seen: Look) -> Taught | None:
    """Tell every Sentinel but the leader that the next epoch is taken. This happens before writes stop, because each Sentinel writes its file for it.

    The next epoch is a guess, and nothing depends on it. The leader draws its own epoch. If that is higher, the others are told it later.

    Args:
        run: The run.
        plan: What to do.
        leader: The Sentinel that will lead.
        seen: A recent look at all Sentinels.

    Returns:
        What the Sentinels know now. ``None`` if one of them has not read it.
    """
    epoch = 1 + max(said.entry.config_epoch for said in seen.said.values())
    ways = other_sentinels(routes(run.snapshot, plan.replica_to_promote, leader), leader)
    with run.step(RESERVE_EPOCH):
        return Taught(leader, epoch) if teach_all(run, ways, epoch) else None


def reserve_next_epoch(run: Run, ways: Routes) -> int | None:
    """Reserve the next epoch on these Sentinels, for a hello without a leader. ``None`` if one of them has not read it."""
    with run.step(RESERVE_EPOCH):
        epoch = 1 + max((said.entry.config_epoch for said in look(run).said.values()), default=0)
        return epoch if teach_all(run, ways, epoch) else None
