# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module `cordon` against the model: faults, kills, and what a move makes of a cordon."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.lock import take_lock
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.snapshots import take_snapshot
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.timeline import Timeline
from ansible_collections.redis_ha.sentinel.plugins.module_utils._cordon.main import cordon
from ansible_collections.redis_ha.sentinel.plugins.module_utils._cordon.plan import CordonRequest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import RefusedError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.request import Request
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.context import Run, Shared
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.main import fail_over
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.commands import PROBED_COMMANDS
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.markers import CORDON_PRIORITY, OVERRIDE_PRIORITY
from unit.builders import L2, NAME, OM, S2, R, S
from unit.fake_connection import FakeClock, FakePool
from unit.faults import Fault, Killed
from unit.runs import killed, run
from unit.world import World

CORDONED = CORDON_PRIORITY + 100
SET = "CONFIG SET replica-priority 2"
"""Only the real order begins so, and not the one that is tried before."""


def set_state(world: World, *nodes: Address, check_mode: bool = False, **options: Any) -> dict[str, Any]:
    world.killed = False
    pool = FakePool(world)
    try:
        return cordon(
            pool,
            CordonRequest(tuple(it.host for it in nodes), master_name=NAME, **options),
            FakeClock(world),
            check_mode,
        )
    finally:
        pool.close()


def priorities(world: World, address: Address) -> tuple[int, int]:
    """What a node has, and what its file has."""
    node = world.nodes[address]
    return int(node.settings["replica-priority"]), int(node.rewritten["replica-priority"])


def shown(world: World, address: Address) -> set[int]:
    return {sentinel.seen[address].priority for sentinel in world.sentinels.values()}


@pytest.mark.parametrize("priority", [1, 100, 147_483_647])
def test_cordon_is_saved_seen_by_sentinels_idempotent_and_reversible(priority: int) -> None:
    world = World(priorities={R: priority})
    for cordoned, wanted in ((True, CORDON_PRIORITY + priority), (False, priority)):
        assert set_state(world, R, cordoned=cordoned)["changed"]
        assert (priorities(world, R), shown(world, R)) == ((wanted, wanted), {wanted})
        assert not set_state(world, R, cordoned=cordoned)["changed"]
    assert priorities(world, S) == (100, 100)
    assert world.nodes[R].rewrites == 2, "a run that reports no change leaves the file alone"


def test_check_mode_reports_diff_without_changing_priority() -> None:
    world = World()
    result = set_state(world, R, Address("typo", 1), check_mode=True)
    assert result["msg"] == f"Nodes on {R.host}, typo: 1 to be cordoned; no server of {NAME} is on typo."
    assert result["diff"]["before"] == {str(R): {"cordoned": False, "priority": 100}}
    assert result["diff"]["after"] == {str(R): {"cordoned": True, "priority": 100}}
    assert (result["changed"], result["unknown_hosts"], priorities(world, R)) == (True, ["typo"], (100, 100))


def test_cordon_leaves_replica_priority_0_unchanged() -> None:
    world = World(priorities={R: 0})
    result = set_state(world, R)
    assert (result["changed"], result["error"], priorities(world, R)) == (False, None, (0, 0))
    assert result["notes"] == [f"{R} keeps its replica-priority 0: Sentinel never promotes it"]
    assert not set_state(world, R, cordoned=False)["changed"]


def test_cordon_fails_without_change_if_replica_priority_would_overflow() -> None:
    world = World(priorities={R: 147_483_648})
    result = set_state(world, R)
    assert (result["changed"], result["error"]) == (False, "cordon_incomplete")
    assert "lower it to at most 147483647" in result["msg"]


def test_cordon_replaces_priority_override_left_by_interrupted_switchover() -> None:
    world = World(priorities={R: 7})
    world.nodes[R].settings["replica-priority"] = str(OVERRIDE_PRIORITY + 7)
    assert not set_state(world, R, cordoned=False)["changed"]
    assert priorities(world, R) == (OVERRIDE_PRIORITY + 7, 7), "it is for the repair, and stays out of the file"
    set_state(world, R)
    set_state(world, R, cordoned=False)
    assert priorities(world, R) == (7, 7)


@pytest.mark.parametrize("kind", ["kill_before", "kill_after"])
def test_rerun_completes_killed_cordon_run(kind: str) -> None:
    world = World()
    world.faults.append(Fault(kind, SET, R))
    with pytest.raises(Killed):
        set_state(world, R, S)
    assert set_state(world, R, S)["error"] is None
    assert [(priorities(world, it), shown(world, it)) for it in (R, S)] == [((CORDONED, CORDONED), {CORDONED})] * 2


@pytest.mark.parametrize(
    ("kind", "word", "cordoned", "changed"),
    [
        ("die_before", "CONFIG GET replica-priority", False, False),
        ("refuse", SET, False, False),
        ("die_after", SET, None, True),
    ],
)
def test_a_node_that_fails_does_not_stop_the_others(kind: str, word: str, cordoned: bool | None, changed: bool) -> None:
    world = World()
    world.faults.append(Fault(kind, word, R, alone=word != SET))
    result = set_state(world, R, S)
    failed, other = result["nodes"]
    assert (result["error"], failed["cordoned"], failed["changed"]) == ("cordon_incomplete", cordoned, changed)
    assert f"1 cordoned, 1 {'not confirmed' if changed else 'unchanged'}." in result["msg"]
    assert f"Problems: {R}: {failed['problem']}" in result["msg"]
    assert (other["problem"], priorities(world, S)) == (None, (CORDONED, CORDONED))


def test_a_node_that_is_down_fails_the_task() -> None:
    world = World()
    world.nodes[R].alive = False
    result = set_state(world, R, S)
    assert (result["failed"], result["changed"], result["nodes"][0]["cordoned"]) == (True, True, None)
    assert f"{R}: it does not answer" in result["msg"]


def test_cordon_succeeds_despite_dead_master_and_dead_sentinel() -> None:
    world = World(down_after_ms=60_000)
    world.nodes[OM].alive = world.sentinels[L2].alive = False
    result = set_state(world, R)
    assert (result["error"], priorities(world, R)) == (None, (CORDONED, CORDONED))
    assert result["notes"] == [f"did not wait for the Sentinels that could not be queried: {L2}"]


def test_result_notes_priority_not_saved_to_config_file() -> None:
    world = World()
    assert set_state(world, R, rewrite_config=False)["notes"][0].startswith("rewrite_config is false")
    world = World()
    world.faults.append(Fault("refuse", "CONFIG REWRITE", R, skip=1))
    result = set_state(world, R)
    assert (result["error"], priorities(world, R)) == (None, (CORDONED, 100))
    assert result["notes"][0].startswith(
        f"the replica-priority of {R} is not saved, so a restart can undo the change: CONFIG REWRITE failed"
    )


@pytest.mark.parametrize("cordoned", [True, False])
def test_rerun_saves_priority_set_earlier_without_config_rewrite(cordoned: bool) -> None:
    world = World()
    set_state(world, R, cordoned=not cordoned)
    set_state(world, R, cordoned=cordoned, rewrite_config=False)
    assert not set_state(world, R, cordoned=cordoned, rewrite_config=False)["changed"]
    runs = [set_state(world, R, cordoned=cordoned, check_mode=check_mode) for check_mode in (True, False, False)]
    assert [result["changed"] for result in runs] == [True, True, False]
    assert priorities(world, R) == ((CORDONED, CORDONED) if cordoned else (100, 100))
    assert world.nodes[R].rewritten["cluster-migration-barrier"] == "1"


def test_lifting_unsaved_cordon_restores_all_settings_without_config_rewrite() -> None:
    world = World()
    before = dict(world.nodes[R].settings)
    for cordoned in (True, False):
        set_state(world, R, cordoned=cordoned, rewrite_config=False)
    assert (world.nodes[R].settings, world.nodes[R].rewrites) == (before, 0)


@pytest.mark.parametrize("was_saved", [False, True])
def test_rerun_after_unsaved_uncordon_reports_change_only_if_cordon_is_in_config_file(was_saved: bool) -> None:
    world = World()
    for cordoned in (True, False):
        world.faults[:] = [] if cordoned and was_saved else [Fault("refuse", "CONFIG REWRITE", R, skip=1)]
        set_state(world, R, cordoned=cordoned)
    assert priorities(world, R) == (100, CORDONED if was_saved else 100)
    runs = [set_state(world, R, cordoned=False, check_mode=check_mode) for check_mode in (True, False)]
    assert ([result["changed"] for result in runs], priorities(world, R)) == ([was_saved] * 2, (100, 100))


def test_cordon_fails_if_sentinels_do_not_see_new_priority_in_time() -> None:
    result = set_state(World(), R, timeout_s=0.01)
    assert (result["error"], result["changed"]) == ("cordon_incomplete", True)
    assert "do not report this node's new replica-priority after 0.01 s" in result["msg"]


def test_cordon_changes_nothing_while_another_run_holds_lock() -> None:
    world = World()
    assert take_lock(FakePool(world).lock(OM)) is None
    assert f"{R}: another run, from 10.9.9.9:1, is changing {NAME}" in set_state(world, R)["msg"]
    assert priorities(world, R) == (100, 100)
    assert set_state(world, R, cordoned=False)["error"] is None, "there is nothing to change"


def test_cordon_changes_nothing_if_master_dies_during_locking() -> None:
    world = World()
    world.faults.append(Fault("die_before", "CLIENT ID", OM, alone=True))
    assert f"its master {OM} could not be locked" in set_state(world, R)["msg"]
    assert priorities(world, R) == (100, 100)


def test_cordon_changes_nothing_during_failover() -> None:
    world = World()
    world.start_failover(world.sentinels[L2])
    assert f"a failover of {NAME} is in progress" in set_state(world, R)["msg"]
    assert priorities(world, R) == (100, 100)


def test_cordon_changes_nothing_while_interrupted_switchover_leaves_no_master() -> None:
    world = World()
    world.faults.append(Fault("kill_before", "SENTINEL FAILOVER mymaster"))
    killed(world, target=R)
    assert "or may have been interrupted" in set_state(world, R)["msg"]
    assert priorities(world, R) == (100, 100)


def test_hosts_without_a_server_are_refused() -> None:
    with pytest.raises(RefusedError, match=r"hosts: no server of .+ is on typo"):
        set_state(World(), Address("typo", 1))


# ---- moves -----------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    "options", [{}, {"promotion": "sentinel"}, {"promotion": "sentinel", "target": S}, {"prefer": (R.host,)}]
)
def test_switchover_skips_cordoned_replica_and_keeps_its_priority(options: dict[str, Any]) -> None:
    world = World(replicas=(R, S, S2), priorities={R: 1})
    set_state(world, R)
    result = run(world, **options)
    assert (result["outcome"], result["new_master"]["host"], result["repaired"]) == ("switched", S.host, [])
    assert str(R) in result["plan"]["siblings"], "Sentinel may still need it, so it must have every write"
    assert str(R) not in result["plan"]["steering"]
    assert priorities(world, R) == (CORDON_PRIORITY + 1,) * 2


@pytest.mark.parametrize("cordoned", [R, S], ids=["the target", "a replica whose priority would be raised"])
def test_drain_refuses_if_replica_was_cordoned_after_planning(cordoned: Address) -> None:
    world = World()
    pool, clock = FakePool(world), FakeClock(world)
    shared = Shared(snapshot=take_snapshot(pool, NAME, PROBED_COMMANDS))
    set_state(world, cordoned)
    request = Request(NAME, target=R, promotion="sentinel", in_drain=True)
    result = fail_over(Run(pool, request, clock, Timeline(clock), shared=shared))
    assert (result["outcome"], result["error"]) == ("refused", "target_cordoned")
    assert priorities(world, cordoned) == (CORDONED, CORDONED)


def test_a_cordoned_target_is_refused() -> None:
    world = World()
    set_state(world, R)
    result = run(world, target=R)
    assert (result["outcome"], result["error"]) == ("refused", "target_cordoned")
    assert "state=absent" in result["remedy"]


def test_cordoning_every_replica_is_noted_and_blocks_switchover() -> None:
    world = World()
    assert set_state(world, R)["notes"] == []
    assert set_state(world, S)["notes"][0].startswith(
        f"{NAME} has no reachable, uncordoned replica to promote (cordoned: {R}, {S})"
    )
    result = run(world)
    assert (result["outcome"], result["error"]) == ("refused", "no_suitable_replica")
    assert f"{R} cannot be promoted: it is cordoned" in result["msg"]


def test_cordoned_master_cannot_be_target_after_demotion() -> None:
    world = World()
    assert set_state(world, OM)["notes"][0].startswith(f"{OM} stays the master")
    assert run(world, target=R)["repaired"] == []
    world.advance(15)
    assert run(world, target=OM)["error"] == "target_cordoned"
