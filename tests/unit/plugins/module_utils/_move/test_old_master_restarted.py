# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""An old master that restarts from its snapshot during a run never passes for unharmed, and the run spreads its old data to nobody."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move import move_to_target
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.context import Run
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.result import tried_again
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.plan import Plan
from unit.builders import OM, R, S
from unit.faults import Fault, text
from unit.runs import assert_never_split, assert_truthful, kinds, late, masters, run, world_with_quick_copies
from unit.world import World

MODERN = pytest.mark.parametrize("modern", [True, False], ids=["pause", "min_replicas"])
DEMOTE = f"REPLICAOF {R.host}"


def restart(world: World, address: Address = OM, then_s: float = 0.0) -> None:
    """Let a node start again from its files. Within ``then_s`` its replicas may copy it."""
    node = world.nodes[address]
    world.restart(node, node.rewritten_master, [("history-0", 300_000.0)])
    world.advance(then_s)


def messages_to_the_old_master(modern: bool) -> list[str]:
    """What an undisturbed run sends to it."""
    world = World(1, modern=modern)
    run(world, target=R)
    return [" ".join(map(text, commands)) for _at_s, address, commands in world.exchanges if address == OM]


def first_with(messages: list[str], word: str) -> int:
    return next(number for number, message in enumerate(messages) if word in message)


@MODERN
@pytest.mark.parametrize("then_s", [0.0, 3.0], ids=["not copied yet", "copied"])
def test_master_restart_before_demotion_stops_switchover_and_is_reported(modern: bool, then_s: float) -> None:
    messages = messages_to_the_old_master(modern)
    numbers = range(messages.index("INFO replication"), first_with(messages, DEMOTE) + 1)
    assert len(numbers) > 6
    for number in numbers:
        world = World(1, modern=modern)
        world.faults.append(Fault("run", "", OM, skip=number, action=lambda it=world: restart(it, OM, then_s)))
        result = run(world, target=R)
        assert (result["outcome"] in ("refused", "aborted"), result["lossless"]) == (True, False), messages[number]
        assert "has restarted" in result["msg"]
        assert not world.demotions
        assert world.nodes[OM].pause_until_s <= world.now_s
        assert_truthful(world, result)


@MODERN
def test_master_restart_right_after_demotion_does_not_spread_stale_data(modern: bool) -> None:
    world = World(1, modern=modern)
    # The answer of the demotion is lost, or the last position is not read yet.
    word, address = ("INFO replication", R) if modern else ("INFO persistence", OM)
    then = Fault("run", word, address, action=lambda: restart(world))
    world.faults.append(Fault("run", DEMOTE, OM, action=lambda: world.faults.append(then)))
    result = run(world, target=R)
    assert (result["outcome"], result["lossless"]) == ("switched", False)
    assert f"{OM} has restarted during its demotion" in result["lossless_reason"]
    assert_never_split(world)
    assert (masters(world), world.lost()) == ([R], 0)


@pytest.mark.parametrize("restarts", [False, True])
def test_retry_distinguishes_master_restart_from_replid_change_by_rollback(restarts: bool) -> None:
    world = world_with_quick_copies(0.05)

    def be_late() -> None:
        world.advance(1.5)
        if restarts:
            world.faults.append(Fault("run", "MULTI", OM, skip=1, action=lambda: restart(world, OM, 3.0)))

    world.faults.append(Fault("run", DEMOTE, OM, action=be_late))
    result = run(world, target=R)
    assert "rolled_back" in kinds(result)
    expected = ("aborted", "master_changed", False) if restarts else ("switched", None, True)
    assert (result["outcome"], result["error"], result["lossless"]) == expected
    assert ("has a new replication id" in result["lossless_reason"]) is restarts


def test_successful_retry_still_reports_loss_from_first_attempt() -> None:
    world = World(1)
    world.faults.append(Fault("run", "ROLE", OM, alone=True, action=lambda: restart(world, OM, 15.0)))
    first, second = run(world, target=R), run(world, target=R)
    assert (first["error"], second["lossless"]) == ("master_changed", True)
    both = tried_again(first, second)
    assert (both["outcome"], both["lossless"]) == ("switched", False)
    assert f"{OM} has restarted" in both["lossless_reason"]


def test_master_restart_between_two_switchovers_is_reported(monkeypatch: pytest.MonkeyPatch) -> None:
    world = World(1)
    late(world)
    decide = move_to_target._decided_anew

    def restart_and_decide(further: Run) -> Plan:
        restart(world, S, 15.0)
        return decide(further)

    monkeypatch.setattr(move_to_target, "_decided_anew", restart_and_decide)
    result = run(world, target=R)
    assert (result["error"], result["lossless"]) == ("master_elsewhere", False)
    assert f"{S} has restarted" in result["lossless_reason"]
