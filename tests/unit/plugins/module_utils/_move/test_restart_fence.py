# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A replica that restarts between the trigger and its promotion takes no write that a rollback would lose."""

import pytest
from unit.builders import NAME, OM, R, S
from unit.faults import Fault
from unit.runs import assert_never_split, killed, kinds, masters, named, prefer, run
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


def stall_until_the_leader_has_seen(world, replica):
    """Hold up the run's demotion of a restarted replica until a Sentinel reports that replica as the master."""

    def stall():
        for sentinel in world.sentinels.values():
            if sentinel.in_progress:
                sentinel.seen[replica].at_s -= 1.0  # Its next INFO is due.
        world.advance(0.25)
        assert replica in named(world)

    world.faults.append(Fault("run", f"REPLICAOF {OM.host}", replica, action=stall))


def assert_rolled_back(world, result):
    assert (result["outcome"], result["error"]) == ("aborted", "trigger_refused"), result["msg"]
    assert f"pointed the Sentinels back to {OM}" in result["msg"]
    assert (masters(world), named(world), result["new_master"]) == ([OM], {OM}, OM.as_result())
    assert {node.master for node in world.nodes.values()} == {None, OM}
    assert world.writes_refused_s < 10
    assert_never_split(world)
    assert (masters(world), named(world), world.lost()) == ([OM], {OM}, 0)
    assert run(world, target=R)["outcome"] == "switched"


@pytest.mark.parametrize("promotion", ["program", "sentinel"])
@pytest.mark.parametrize("replicas", [(R,), (R, S)], ids=["one replica", "two"])
def test_run_rolls_back_if_the_leader_reports_the_target_that_the_run_has_demoted(promotion, replicas):
    world = restarting(replicas=replicas)
    stall_until_the_leader_has_seen(world, R)
    result = run(world, target=R, promotion=promotion)
    assert_rolled_back(world, result)
    assert "promoted" not in kinds(result)


def test_run_rolls_back_if_the_leader_reports_another_replica_that_the_run_has_demoted():
    world = World()

    def restart():
        prefer(world, S)
        world.restart(world.nodes[S], OM, [("history-x", 0.0)])

    world.faults.append(Fault("run", TRIGGER, action=restart))
    stall_until_the_leader_has_seen(world, S)
    assert_rolled_back(world, run(world, promotion="sentinel"))


def test_rollback_ends_the_failover_of_a_leader_that_still_repoints_replicas():
    world = restarting()

    def keep_the_leader_busy():
        world.nodes[S].stuck = True
        world.at(world.now_s + 10, lambda: setattr(world.nodes[S], "stuck", False))
        for sentinel in world.sentinels.values():
            sentinel.failover_timeout_ms = 60_000

    world.faults.append(Fault("run", "SENTINEL SET", action=lambda: world.at(world.now_s + 0.01, keep_the_leader_busy)))
    stall_until_the_leader_has_seen(world, R)
    assert_rolled_back(world, run(world, target=R))


def test_demoted_target_is_not_reported_as_the_master_if_the_sentinels_cannot_be_pointed_back():
    world = restarting()
    stall_until_the_leader_has_seen(world, R)
    for sentinel in world.sentinels.values():
        sentinel.refuses_hello = "NOPERM no permission"
    result = run(world, target=R, promotion="sentinel")
    assert (result["outcome"], result["error"], result["new_master"]) == ("unknown", "promotion_in_doubt", None)
    assert dict(world.nodes[OM].data) == world.acknowledged


def test_target_that_the_leader_promotes_after_its_demotion_stays_the_master_if_all_have_copied_it():
    world = World(priorities={R: 50, S: 100})
    world.faults.append(Fault("run", TRIGGER, action=lambda: world.restart(world.nodes[R], None, [("history-x", 0.0)])))
    result = run(world, promotion="sentinel")
    assert world.sent(f"REPLICAOF {OM.host}", R)
    assert (result["error"], result["new_master"], masters(world)) == ("new_master_restarted", R.as_result(), [R])
