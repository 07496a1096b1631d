# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A run promotes a node that the Sentinels have seen as a replica for so long that they are about to replace it."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.timeline import Timeline
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.request import Request
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.context import Run
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.faults.no_master import make_master_again
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.strategies.preparation import prepare
from unit.builders import L0, L2, NAME, OM, R, S
from unit.fake_connection import FakeClock, FakePool
from unit.faults import Fault
from unit.runs import masters, named, run
from unit.world import World

HELLO = "PUBLISH __sentinel__:hello 10.0.0."
DETOUR_HELLO = f",{NAME},{R.host},{R.port},"
OVERDUE_S = 22.0
"""With down-after at 5 s, a Sentinel calls its master down 25 s after it saw the role, and asks next after 30 s."""


def follows_itself(world: World) -> None:
    world.nodes[OM].settings["min-replicas-to-write"] = "1000001"
    world.advance(0.1)
    world.nodes[OM].settings["min-replicas-to-write"] = "1"
    world.follow(world.nodes[OM], OM)


def has_no_good_replica(world: World) -> None:
    follows_itself(world)
    world.follow(world.nodes[OM], R)
    for sentinel in world.sentinels.values():
        sentinel.refuses = "NOGOODSLAVE No suitable replica to promote"


def is_ahead_of_its_replica(world: World) -> None:
    world.copy_of_replica_s, world.nodes[R].stuck = 1000.0, True
    world.advance(0.1)
    has_no_good_replica(world)


def demoted(fault: Callable[[World], None], since_s: float, seed: int = 1, **more: Any) -> World:
    """Return a world whose Sentinels have all seen the master as a replica for this long."""
    world = World(seed, **more)
    fault(world)
    for sentinel in world.sentinels.values():
        sentinel.master_info_at_s = world.now_s - 10
    world.advance(since_s)
    return world


def assert_stays_master(world: World) -> None:
    world.advance(40.0)
    assert (masters(world), named(world), world.lost(), world.violations) == ([OM], {OM}, 0, [])


def has_detour(result: dict[str, Any]) -> bool:
    return any("briefly announces" in note for note in result["notes"])


@pytest.mark.parametrize("since_s", [1, 11, 13, 19.9, 20.5, 24.5])
@pytest.mark.parametrize(
    ("fault", "error"),
    [
        (follows_itself, "trigger_refused"),
        (has_no_good_replica, "trigger_refused"),
        (is_ahead_of_its_replica, "late_writes"),
    ],
)
def test_restored_master_is_not_replaced(fault: Callable[[World], None], error: str, since_s: float) -> None:
    world = demoted(fault, since_s)
    result = run(world)
    assert (result["outcome"], result["error"]) == ("aborted", error)
    assert has_detour(result) == bool(world.sent(HELLO)) == (since_s > 12)
    assert_stays_master(world)


@pytest.mark.parametrize("seed", range(3))
@pytest.mark.parametrize("since_s", [24.9, 25.0, 25.1, 25.2, 25.4])
def test_run_that_meets_sentinels_failover_loses_nothing(since_s: float, seed: int) -> None:
    world = demoted(follows_itself, since_s, seed)
    run(world)
    world.advance(40.0)
    assert (named(world), world.lost()) == (set(masters(world)), 0)


@pytest.mark.parametrize("since_s", range(16, 37, 2))
def test_nothing_is_lost_if_the_sentinels_ask_at_different_times(since_s: int) -> None:
    world = World(since_s)
    follows_itself(world)
    world.advance(since_s)
    run(world)
    world.advance(40.0)
    assert (named(world), world.lost()) == (set(masters(world)), 0)


def test_master_stays_a_replica_if_the_timers_cannot_be_reset() -> None:
    world = demoted(follows_itself, OVERDUE_S)
    world.faults.append(Fault("refuse", HELLO, times=100))
    result = run(world)
    assert (result["error"], masters(world)) == ("promotion_in_doubt", [])
    assert "run recover" in result["remedy"]
    world.advance(40.0)
    assert (named(world), world.lost()) == (set(masters(world)), 0)


def test_one_sentinel_that_keeps_its_timer_is_no_quorum() -> None:
    world = demoted(follows_itself, OVERDUE_S)
    world.faults.append(Fault("refuse", DETOUR_HELLO, L2))
    assert run(world)["outcome"] == "aborted"
    assert_stays_master(world)


@pytest.mark.parametrize(("is_silent", "expected"), [(False, False), (True, True)])
def test_one_overdue_sentinel_counts_only_if_a_silent_one_may_agree(is_silent: bool, expected: bool) -> None:
    world = demoted(follows_itself, 5.0)
    world.sentinels[L0].master_role_since_s -= 10
    world.cut_off = {L2} if is_silent else set()
    result = run(world, min_sentinels=2)
    assert (result["outcome"], has_detour(result)) == ("aborted", expected)


def test_dead_replica_serves_as_the_detour_if_there_is_no_other() -> None:
    world = demoted(follows_itself, OVERDUE_S)
    world.nodes[R].alive = world.nodes[S].alive = False
    assert has_detour(run(world))
    assert_stays_master(world)


def test_replica_that_is_promoted_during_the_detour_stops_the_rollback() -> None:
    world = demoted(follows_itself, OVERDUE_S)
    world.faults.append(Fault("run", DETOUR_HELLO, L0, action=lambda: world.promote(world.nodes[S])))
    assert (run(world)["error"], masters(world)) == ("promotion_in_doubt", [S])


def test_stall_before_the_promotion_is_made_up_for_after_it() -> None:
    world = demoted(follows_itself, 1.0)
    world.faults.append(Fault("stall", "REPLICAOF NO ONE", OM, delay_s=OVERDUE_S - 1))
    assert has_detour(run(world))
    assert_stays_master(world)


def test_master_that_a_rival_has_demoted_is_not_replaced_after_its_promotion() -> None:
    world = demoted(follows_itself, OVERDUE_S)
    clock = FakeClock(world)
    started = Run(FakePool(world), Request(NAME), clock, Timeline(clock))
    prepare(started, listen=False)
    assert make_master_again(started, OM) == ""
    assert_stays_master(world)


def test_no_failover_is_begun_for_a_master_that_is_also_listed_as_a_replica() -> None:
    world = demoted(follows_itself, 1.0)
    for sentinel in world.sentinels.values():
        sentinel.refresh_info(OM)
    result = run(world)
    assert result["plan"]["steps"] == [f"make {OM} the master again"]
    assert (result["outcome"], result["changed"], masters(world)) == ("aborted", True, [OM])
    assert not world.failovers
    assert world.sent(f"SENTINEL RESET {NAME}") == list(world.sentinels)


def test_master_that_has_restarted_with_less_than_its_replicas_is_left_to_sentinel() -> None:
    world = demoted(follows_itself, 1.0)
    world.restart(world.nodes[OM], OM, [("empty", 0.0)])
    world.advance(5.0)
    assert (run(world)["outcome"], masters(world)) == ("refused", [])
    world.advance(40.0)
    assert world.lost() == 0
