# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""`lossless` counts every master that the run has seen, whoever demotes it."""

from __future__ import annotations

import pytest
from unit.builders import L0, NAME, OM, R, S
from unit.faults import Fault
from unit.runs import assert_truthful, killed, kinds, masters, prefer, run
from unit.world import World

TRIGGER = f"SENTINEL FAILOVER {NAME}"
NEW_MASTER_HELLO = f",{NAME},{R.host},{R.port},"


def promoted_by_a_dead_leader(seed: int) -> World:
    """The module is killed after its trigger, and the leader just after it has promoted S instead of the target."""
    world = World(seed)
    world.faults += [Fault("run", "REPLICAOF 10.", OM, action=lambda: prefer(world, S)), Fault("kill_after", TRIGGER)]
    killed(world, target=R)
    while not world.nodes[S].is_master:
        world.advance(0.001)
    leader = world.sentinels[L0]
    # It starts again, and knows nothing of its failover.
    leader.state, leader.promoted, leader.forced = "", None, False
    world.advance(0.5)
    prefer(world, R)
    return world


@pytest.mark.parametrize("seed", range(4))
@pytest.mark.parametrize("promotion", ["auto", "sentinel"])
def test_writes_to_a_master_that_sentinel_demotes_are_reported(promotion: str, seed: int) -> None:
    world = promoted_by_a_dead_leader(seed)
    world.faults.append(Fault("refuse", NEW_MASTER_HELLO, times=9))
    result = run(world, target=R, promotion=promotion)
    assert (result["plan"]["action"], result["promotion"], masters(world)) == ("finish", "sentinel", [R])
    assert world.lost() > 0
    assert result["lossless"] is False
    assert result["lossless_reason"].startswith(f"{S} was a ")
    assert_truthful(world, result)


def test_writes_to_the_planned_replica_are_reported_if_sentinel_passes_it_over() -> None:
    world = World()
    world.faults.append(Fault("kill_before", TRIGGER))
    killed(world, target=R)
    world.promote(world.nodes[R])
    world.advance(0.5)
    world.faults += [Fault("run", TRIGGER, action=lambda: prefer(world, S))]
    result = run(world, promotion="sentinel")
    assert (masters(world), result["lossless"]) == ([S], False)
    assert world.lost() > 0


@pytest.mark.parametrize("takes_writes", [True, False])
def test_a_master_that_the_run_demotes_counts_only_if_it_took_writes(takes_writes: bool) -> None:
    world = World(proxy=False)
    world.faults.append(Fault("kill_before", TRIGGER))
    killed(world, target=R)
    world.promote(world.nodes[S])
    world.nodes[S].has_writers = takes_writes
    world.advance(0.5)
    result = run(world, target=R)
    assert "stray_demoted" in kinds(result)
    assert (result["lossless"], world.lost() == 0) == (not takes_writes, not takes_writes)


def test_a_master_that_comes_and_goes_during_the_run_is_reported() -> None:
    """The run sees it, but an operator demotes it before the run can. No Sentinel ever notices."""
    world = World()
    stray = world.nodes[S]

    def promote() -> None:
        world.promote(stray)
        world.advance(0.01)
        world.faults.append(Fault("run", "INFO replication", S, skip=1, action=lambda: world.follow(stray, R)))

    world.faults.append(Fault("run", "CLIENT KILL TYPE normal", OM, action=promote))
    result = run(world, target=R)
    assert "stray_demoted" not in kinds(result)
    assert world.lost() > 0
    assert (result["outcome"], result["lossless"]) == ("switched", False)
    assert result["lossless_reason"].startswith(f"{S} was a master too")
