# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A replica is a master already and has taken writes since, but no Sentinel knows it.

A failover under another name has made it a master, or a run that was killed.
"""

from __future__ import annotations

import contextlib
import itertools
from collections.abc import Callable
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.lanes import trace
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.parse import read_run
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.states import state_diagram
from unit.builders import L0, L1, L2, NAME, OM, R, S
from unit.faults import Fault, Killed
from unit.runs import assert_never_split, assert_truthful, masters, run
from unit.world import World

TRIGGER = f"SENTINEL FAILOVER {NAME}"
HELLO = "PUBLISH __sentinel__:hello 10.0.0."
NEW_MASTER_HELLO = f",{NAME},{R.host},{R.port},"
"""Part of each hello that says that R is the master."""


def promoted_already(seed: int = 1) -> World:
    """A world in which R is a master already. By itself, Sentinel would choose the other replica."""
    world = World(seed, priorities={R: 100, S: 50})
    world.promote(world.nodes[R])
    for address in (OM, S):
        world.follow(world.nodes[address], R)
    world.nodes[R].has_writers = True
    world.advance(0.3)
    return world


def assert_told(world: World, result: dict[str, Any]) -> None:
    """Check that R is the master for all servers, and has every write."""
    assert (result["plan"]["action"], result["outcome"], result["promotion"]) == ("finish", "switched", "program"), (
        result
    )
    assert result["new_master"] == R.as_result()
    assert {sentinel.named for sentinel in world.sentinels.values() if sentinel.awake} == {R}
    assert masters(world) == [R]
    assert_truthful(world, result)
    assert_never_split(world)
    assert world.lost() == 0


@pytest.mark.parametrize("seed", range(4))
def test_already_promoted_replica_is_announced_to_sentinels_without_failover(seed: int) -> None:
    """A Sentinel that led a failover might promote the other replica, and the writes since then would be lost."""
    world = promoted_already(seed)
    result = run(world)
    assert not world.sent(TRIGGER)
    assert result["leader"] is None
    assert result["plan"]["steps"][0] == f"tell the Sentinels that {R} is the master, and wait until all report it"
    assert_told(world, result)


@pytest.mark.parametrize("word", [HELLO, NEW_MASTER_HELLO], ids=["before all know of the epoch", "before it is told"])
def test_stall_while_announcing_promoted_replica_loses_no_writes(word: str) -> None:
    world = promoted_already()
    world.faults.append(Fault("stall", word, delay_s=2.0))
    result = run(world)
    assert not world.sent(TRIGGER)
    assert_told(world, result)


def test_sentinel_that_rejects_hello_learns_new_master_from_peers() -> None:
    world = promoted_already()
    world.faults.append(Fault("refuse", NEW_MASTER_HELLO, L2))
    result = run(world)
    assert not world.sent(TRIGGER)
    assert_told(world, result)


def refuse_to_hear(world: World) -> None:
    world.faults.append(Fault("refuse", HELLO, L1))


def refuse_the_hello(world: World) -> None:
    world.faults.append(Fault("refuse", NEW_MASTER_HELLO, times=3))


@pytest.mark.parametrize("hurt", [refuse_to_hear, refuse_the_hello])
def test_resume_falls_back_to_sentinel_failover_if_hellos_are_rejected(hurt: Callable[[World], None]) -> None:
    world = promoted_already()
    hurt(world)
    result = run(world)
    assert world.sent(TRIGGER) == [L0]
    assert result["leader"] == str(L0)
    assert_told(world, result)


def test_resume_falls_back_to_sentinel_failover_if_one_sentinel_is_down() -> None:
    """The silent Sentinel may be in the middle of a failover of the next epoch."""
    world = promoted_already()
    world.sentinels[L2].alive = False
    result = run(world, min_sentinels=2)
    assert len(world.sent(TRIGGER)) == 1
    assert result["new_master"] == R.as_result()
    assert world.lost() == 0


def failover_before_the_reservation(world: World) -> Fault:
    return Fault("run", HELLO, L0, action=lambda: world.start_failover(world.sentinels[L1]))


def failover_after_the_reservation(world: World) -> Fault:
    return Fault("run", "SENTINEL MASTER", L0, skip=3, action=lambda: world.start_failover(world.sentinels[L1]))


@pytest.mark.parametrize("concurrent", [failover_before_the_reservation, failover_after_the_reservation])
@pytest.mark.parametrize("seed", range(4))
def test_resume_triggers_no_failover_when_external_failover_starts(
    concurrent: Callable[[World], Fault], seed: int
) -> None:
    """Sentinel decides which replica that failover promotes. The result says how it ended."""
    world = promoted_already(seed)
    world.faults.append(concurrent(world))
    result = run(world)
    assert any(entry["kind"] == "rival_seen" for entry in result["timeline"])
    assert not world.sent(TRIGGER)
    assert len(masters(world)) == 1
    assert_truthful(world, result)


def test_resume_triggers_no_failover_if_only_hello_replies_are_lost() -> None:
    world = promoted_already()
    world.faults += [Fault("lose_after", NEW_MASTER_HELLO, sentinel) for sentinel in (L0, L1, L2)]
    result = run(world)
    assert not world.sent(TRIGGER)
    assert result["new_master"] == R.as_result()
    assert_truthful(world, result)
    assert world.lost() == 0


def test_resume_announces_nothing_if_operator_restored_old_master() -> None:
    world = promoted_already()
    world.faults.append(Fault("run", HELLO, L0, action=lambda: world.promote(world.nodes[OM])))
    result = run(world)
    assert (result["outcome"], result["error"]) == ("unknown", "promotion_in_doubt"), result
    assert f"{OM} is a master again, perhaps after" in result["msg"]
    assert not [commands for _s, _to, commands in world.exchanges if NEW_MASTER_HELLO in str(commands)]
    assert not world.sent(TRIGGER)


def test_replica_promoted_after_planning_is_announced_without_failover() -> None:
    world = promoted_already()
    world.nodes[R].has_writers = False
    world.follow(world.nodes[R], OM)
    world.follow(world.nodes[S], OM)
    world.advance(1.0)

    def promote() -> None:
        world.promote(world.nodes[R])
        world.nodes[R].has_writers = True

    world.faults.append(Fault("run", "CLIENT SETNAME", OM, action=promote))
    result = run(world)
    assert result["plan"]["steps"][0].startswith("send SENTINEL FAILOVER")
    assert not world.sent(TRIGGER)
    assert_told(world, result)


@pytest.mark.parametrize("seed", range(4))
def test_resume_needs_no_failover_despite_slow_sentinel_polls(seed: int) -> None:
    world = promoted_already(seed)
    slow = Fault("stall", "GET-MASTER-ADDR", L0, delay_s=0.07, times=25)
    world.faults.append(Fault("run", HELLO, L0, action=lambda: world.faults.append(slow)))
    result = run(world)
    assert not world.sent(TRIGGER)
    assert_told(world, result)


def test_resume_reports_possible_loss_if_old_master_had_extra_writes() -> None:
    world = promoted_already()
    ((history, upto), *_since) = world.nodes[OM].data
    world.nodes[OM].data = [(history, upto + 5000)]
    world.nodes[OM].stuck, world.nodes[OM].linked = True, False
    result = run(world, timeout_s=10)
    why = f"{R} was not seen to have everything that the old master acknowledged"
    assert (result["lossless"], result["lossless_reason"]) == (False, why)


def test_report_shows_new_master_even_if_resumed_switchover_is_incomplete() -> None:
    world = promoted_already()
    world.faults.append(Fault("refuse", "CONFIG REWRITE", R, times=9))
    result = run(world, timeout_s=10)
    assert result["outcome"] == "incomplete"
    shown = read_run(result)
    assert (shown.moved, shown.master_after) == (True, str(R))
    traced = trace(shown)
    assert traced is not None
    assert [state.title for state in state_diagram(shown, traced).states] == [
        "Ready",
        "Promoted before",
        "Ready, work left",
    ]


def test_resume_and_join_plans_list_no_replica_repointing_among_repairs() -> None:
    """That repair is refused if the roles have changed. These runs repair last, when a refusal would hide that the master has moved."""
    repoints: dict[str, bool] = {}
    for message in itertools.count():
        world = World()
        fault = Fault("kill_before", "", skip=message)
        world.faults.append(fault)
        with contextlib.suppress(Killed):
            run(world)
        if not fault.struck:
            break
        if plan := run(world, check_mode=True)["plan"]:
            action = plan["action"]
            repoints[action] = repoints.get(action, False) or any(" follow " in it for it in plan["repairs"])
    assert (repoints["finish"], repoints["join"], repoints["repair"]) == (False, False, True)
