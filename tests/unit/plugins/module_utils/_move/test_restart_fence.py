# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A replica that restarts between the trigger and its promotion takes no write that a rollback would lose."""

import pytest
from unit.builders import NAME, OM, R, S
from unit.faults import Fault
from unit.runs import assert_never_split, killed, masters, run
from unit.world import World

TRIGGER = f"SENTINEL FAILOVER {NAME}"
FENCE = "CONFIG SET min-replicas-to-write 2000000001"
LIFT = "CONFIG SET min-replicas-to-write 1"


def restarting(seed=1, **options):
    """A deployment whose replica R comes back with old data, too quickly for any question to fail."""
    world = World(seed, priorities={R: 50, S: 100}, **options)
    world.faults.append(Fault("run", TRIGGER, action=lambda: world.restart(world.nodes[R], OM, [("history-x", 0.0)])))
    return world


def fence_of(settings):
    return settings["min-replicas-to-write"], settings["min-replicas-max-lag"]


@pytest.mark.parametrize("promotion", ["program", "sentinel"])
@pytest.mark.parametrize("replicas", [(R,), (R, S)], ids=["one replica", "two"])
@pytest.mark.parametrize("modern", [True, False], ids=["7.0", "6.0"])
def test_rollback_after_target_restart_loses_no_writes_and_leaves_no_fence(promotion, replicas, modern):
    rollbacks = 0
    for seed in range(12):
        world = restarting(seed, replicas=replicas, modern=modern)
        world.nodes[R].rewritten["min-replicas-to-write"] = "0"
        result = run(world, target=R, promotion=promotion)
        assert_never_split(world)
        assert fence_of(world.nodes[R].settings) == fence_of(world.nodes[R].rewritten) == ("0", "7")
        if masters(world) == [OM]:
            rollbacks += 1
            assert world.lost() == 0, (seed, result["msg"])
    assert rollbacks


@pytest.mark.parametrize("command", ["CONFIG GET", "CONFIG SET"])
def test_lost_writes_are_reported_if_acl_prevents_fencing_restarted_target(command):
    world = restarting(replicas=(R,))
    denied = Fault("refuse", f"{command} min-replicas", R, error="NOPERM no permission", times=9)
    world.faults.append(denied)
    result = run(world)
    assert (result["outcome"], masters(world)) == ("aborted", [OM])
    assert (world.lost() > 0, result["lossless"]) == (True, False)
    assert result["lossless_reason"] in result["msg"]
    assert any(note.startswith(f"{R} has restarted") and "no permission" in note for note in result["notes"])
    assert fence_of(world.nodes[R].settings) == ("1", "7")
    assert "min-replicas-to-write" not in result["msg"], "nothing is left to restore"


def test_result_names_settings_to_restore_if_fence_cannot_be_lifted():
    world = restarting(replicas=(R,))
    world.faults.append(Fault("refuse", LIFT, R, error="ERR no", times=9))
    result = run(world)
    assert f"set min-replicas-to-write 1, min-replicas-max-lag 7 on {R}" in f"{result['msg']} {result['notes']}"
    assert result["changed"]


def test_rerun_lifts_fence_left_on_restarted_target_by_killed_run():
    world = restarting(replicas=(R,))
    world.faults.append(Fault("kill_after", FENCE, R))
    killed(world)
    assert world.nodes[R].settings["min-replicas-to-write"] == "2000000001"
    world.advance(400.0)
    run(world, target=R, accept_loss=True)
    assert fence_of(world.nodes[R].settings) == ("1", "7")
