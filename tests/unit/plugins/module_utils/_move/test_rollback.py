# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""When no Sentinel promotes, the old master may be made the master again, but only if no other node can be the master."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.timeline import Timeline
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.request import Request
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.context import Run
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.faults.nobody_promotes import roll_back_if_safe
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.strategies.preparation import prepare
from unit.builders import L1, NAME, OM, S
from unit.fake_connection import FakeClock, FakePool
from unit.faults import text
from unit.world import World


def nothing(_world: World) -> None:
    """Change nothing: all is as it was before the run."""


def another_is_named(world: World) -> None:
    world.sentinels[L1].master = S


def somebody_fails_over(world: World) -> None:
    world.start_failover(world.sentinels[L1])


@pytest.mark.parametrize(
    ("meanwhile", "candidate_was_master", "error"),
    [
        (nothing, False, "trigger_refused"),
        # Another node has won, and the promoted replica is a replica again. What clients wrote to the winner would be lost.
        (nothing, True, "promotion_in_doubt"),
        (another_is_named, False, "promotion_in_doubt"),
        (somebody_fails_over, False, "promotion_in_doubt"),
    ],
)
def test_rollback_restores_old_master_only_if_no_other_node_can_be_master(
    meanwhile: Callable[[World], None], candidate_was_master: bool, error: str
) -> None:
    world = World(1)
    clock, pool = FakeClock(world), FakePool(world)
    run = Run(pool, Request(NAME), clock, Timeline(clock))
    plan = prepare(run, listen=False)
    meanwhile(world)
    before = len(world.exchanges)
    assert roll_back_if_safe(run, plan, (), candidate_was_master, dead=False).code == error
    sent = [text(command) for _at_s, to, commands in world.exchanges[before:] for command in commands if to == OM]
    assert ("REPLICAOF NO ONE" in sent) == (error == "trigger_refused")
