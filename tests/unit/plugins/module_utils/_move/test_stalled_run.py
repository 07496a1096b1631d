# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Much can happen before a move is given up, if this host stalls: Sentinel may fail over, and a node may restart."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.markers import FENCE_MIN_REPLICAS
from unit.builders import L0, L1, L2, NAME, OM, R, S
from unit.faults import Fault
from unit.runs import kinds, masters, named, run, world_with_quick_copies
from unit.world import World

DEMOTE = "REPLICAOF 10."
ROLL_BACK = "REPLICAOF NO ONE"
UNTIL_SENTINEL_HAS_PROMOTED_S = 60.0


def after_the_demotion(world: World, *faults: Fault) -> None:
    world.faults.append(Fault("run", DEMOTE, OM, action=lambda: world.faults.extend(faults)))


def world_that_refuses_the_trigger() -> World:
    world = World(1)
    world.faults.append(Fault("refuse", f"SENTINEL FAILOVER {NAME}", times=99))
    return world


def test_no_rollback_if_sentinel_promoted_while_run_was_stalled() -> None:
    world = World(1)
    # A plain stall would let the time pass only after the answers, because the nodes are asked in parallel.
    after_the_demotion(
        world, Fault("run", "INFO", R, action=lambda: world._advance(world.now_s + UNTIL_SENTINEL_HAS_PROMOTED_S))
    )
    result = run(world, target=R)
    assert (result["outcome"], result["error"], result["lossless"]) == ("unknown", "promotion_in_doubt", None)
    assert "rolled_back" not in kinds(result)
    assert (len(masters(world)), world.lost()) == (1, 0)


def test_loss_is_reported_if_sentinel_promoted_replica_lacking_late_writes() -> None:
    world = world_with_quick_copies()

    def be_late_twice() -> None:
        world.advance(1.5)
        world.faults.append(Fault("stall", "ROLE", OM, delay_s=UNTIL_SENTINEL_HAS_PROMOTED_S))

    world.faults.append(Fault("run", DEMOTE, OM, action=be_late_twice))
    result = run(world, target=R)
    assert world.lost() > 0
    assert (result["error"], result["lossless"], len(masters(world))) == ("promotion_in_doubt", False, 1)
    assert "its last writes may be missing" in result["lossless_reason"]


@pytest.mark.parametrize("kind", ["lose_before", "lose_after", "hang_before", "hang_after"])
def test_rollback_survives_single_connection_failure(kind: str) -> None:
    world = world_that_refuses_the_trigger()
    fault = Fault(kind, ROLL_BACK, OM)
    after_the_demotion(world, fault)
    result = run(world)
    assert fault.struck
    assert (result["outcome"], result["error"]) == ("aborted", "trigger_refused")
    assert (masters(world), world.lost()) == ([OM], 0)


def test_a_roll_back_is_not_repeated_if_the_old_master_has_restarted_without_its_data() -> None:
    world = world_that_refuses_the_trigger()
    empty = [("history-x", 0.0)]
    after_the_demotion(world, Fault("run", ROLL_BACK, OM, action=lambda: world.restart(world.nodes[OM], R, empty)))
    result = run(world)
    assert (result["outcome"], result["error"]) == ("unknown", "roll_back_failed")
    assert masters(world) == []


def test_master_frozen_during_demotion_and_replaced_by_sentinel_is_demoted() -> None:
    """Its machine is frozen for longer than the run asks what became of the demotion. It goes on while the run tries to lift the fence."""
    world = World(1, modern=False, down_after_ms=2000)
    old_master = world.nodes[OM]

    def freeze() -> None:
        old_master.alive = False
        world.at(world.now_s + 5.5, lambda: setattr(old_master, "alive", True))

    world.faults.append(Fault("run", DEMOTE, OM, action=freeze))
    result = run(world)
    assert (result["error"], result["lossless"]) == ("promotion_in_doubt", False)
    assert masters(world) in ([R], [S])


def test_fence_settings_persisted_by_sentinel_are_removed_from_config_file() -> None:
    """An operator fails over while this host stalls under the fence of Redis 6.0. Sentinel demotes the old master, and writes its file."""
    world = World(1, modern=False)
    in_file = []

    def stand_still() -> None:
        world.start_failover(world.sentinels[L1])
        world._advance(world.now_s + 25.0)
        in_file.append(int(world.nodes[OM].rewritten["min-replicas-to-write"]))

    stall = Fault("run", "INFO replication", R, action=stand_still)
    world.faults.append(Fault("run", "INFO persistence", OM, action=lambda: world.faults.append(stall)))
    assert run(world)["failed"]
    assert in_file == [FENCE_MIN_REPLICAS + 1]
    assert world.nodes[OM].rewritten["min-replicas-to-write"] == "1"


def test_a_roll_back_that_arrives_after_a_failover_is_taken_back() -> None:
    world = world_that_refuses_the_trigger()
    after_the_demotion(world, Fault("stall", ROLL_BACK, OM, delay_s=UNTIL_SENTINEL_HAS_PROMOTED_S))
    result = run(world)
    assert (result["error"], result["lossless"]) == ("promotion_in_doubt", False)
    (master,) = masters(world)
    assert f"{OM} was a second master; this run made it follow {master}" in result["notes"]
    assert world.nodes[OM].rewritten_master == master
    assert world.sent("CLIENT KILL TYPE normal")[-1] == OM


def test_failure_to_disconnect_clients_of_replaced_master_is_reported() -> None:
    world = world_that_refuses_the_trigger()
    after_the_demotion(
        world,
        Fault("stall", ROLL_BACK, OM, delay_s=UNTIL_SENTINEL_HAS_PROMOTED_S),
        Fault("refuse", "CLIENT KILL", OM),
    )
    result = run(world)
    assert any(note.startswith(f"{OM}: send CONFIG REWRITE, CLIENT KILL") for note in result["notes"])


def test_replaced_master_keeps_clients_until_all_sentinels_report_new_master() -> None:
    world = World(1)
    still_named = []

    def note() -> None:
        still_named.append(OM in named(world))

    def fail_over() -> None:
        world.start_failover(world.sentinels[L1])
        world.faults += [Fault("run", message, OM, action=note) for message in (DEMOTE, "CLIENT KILL")]

    world.faults.append(Fault("run", "CLIENT PAUSE 1250", OM, action=fail_over))
    run(world)
    assert still_named == [True, False]


def test_failure_to_undo_late_rollback_is_reported() -> None:
    world = world_that_refuses_the_trigger()
    after_the_demotion(
        world, Fault("stall", ROLL_BACK, OM, delay_s=UNTIL_SENTINEL_HAS_PROMOTED_S), Fault("refuse", DEMOTE, OM)
    )
    result = run(world)
    assert (result["outcome"], result["lossless"]) == ("unknown", False)
    assert any("did not confirm that it follows" in note for note in result["notes"])


def test_replication_link_predating_promotion_does_not_count_as_connected() -> None:
    """The old master connects to its replica. Then the network between them is cut, so it still calls the link up."""
    world = World(1)

    def cut() -> None:
        world.nodes[OM].linked = world.nodes[OM].stuck = True

    after_the_demotion(world, Fault("run", "REPLICAOF NO ONE", R, action=cut))
    result = run(world, target=R, timeout_s=5.0)
    assert (result["outcome"], result["error"], result["lossless"]) == ("incomplete", "left_to_do", True)
    assert f"{OM}: it reports its link to {R} as up, but its replication id differs" in result["msg"]


def test_loss_is_reported_if_old_master_restarted_before_rollback() -> None:
    world = world_that_refuses_the_trigger()
    after_the_demotion(
        world, Fault("run", "ROLE", OM, action=lambda: world.restart(world.nodes[OM], None, [("history-x", 0.0)]))
    )
    result = run(world)
    assert (result["error"], result["lossless"]) == ("writes_lost", False)
    assert "it has restarted" in result["msg"]


def test_unresponsive_sentinel_does_not_delay_urgent_rollback() -> None:
    world = world_with_quick_copies(0.05)

    def be_late() -> None:
        world.advance(1.5)
        world.faults.append(Fault("hang_before", "SENTINEL MASTER", L2))

    world.faults.append(Fault("run", DEMOTE, OM, action=be_late))
    result = run(world, target=R)
    assert "rolled_back" in kinds(result)
    assert (result["outcome"], world.lost()) == ("switched", 0)


def test_failed_sentinel_election_does_not_prevent_rollback() -> None:
    world = World(1, quorum=1)
    world.faults.append(Fault("refuse", f"SENTINEL FAILOVER {NAME}", times=99))

    def begin_an_election() -> None:
        world.sentinels[L1].tilt = world.sentinels[L2].tilt = True
        world.sentinels[L0].begin(forced=False)
        world.advance(1.0)

    after_the_demotion(world, Fault("run", "ROLE", OM, action=begin_an_election))
    assert (run(world)["error"], masters(world)) == ("trigger_refused", [OM])


@pytest.mark.parametrize(
    ("modern", "message"), [(True, "SENTINEL MASTER"), (True, "INFO replication"), (False, "SENTINEL MASTER")]
)
def test_a_master_that_was_replaced_under_its_fence_is_demoted(modern: bool, message: str) -> None:
    """The module runs on the machine of the master, and that machine is frozen."""
    world = World(1, modern=modern)

    def freeze() -> None:
        world.nodes[OM].alive = False
        world._advance(world.now_s + 9.0)
        world.nodes[OM].alive = True

    frozen = Fault("run", message, action=freeze)
    fence = "CLIENT PAUSE 1250" if modern else "INFO persistence"
    world.faults.append(Fault("run", fence, OM, action=lambda: world.faults.append(frozen)))
    result = run(world)
    assert (result["error"], result["lossless"]) == ("rival_won", False)
    assert masters(world) in ([R], [S])
    assert [world.nodes[OM].rewritten_master] == masters(world)


@pytest.mark.parametrize("promotion", ["program", "sentinel"])
def test_failover_command_arriving_after_automatic_failover_leaves_one_master(promotion: str) -> None:
    world = World(1)
    world.faults.append(Fault("stall", f"SENTINEL FAILOVER {NAME}", delay_s=UNTIL_SENTINEL_HAS_PROMOTED_S))
    result = run(world, promotion=promotion)
    assert (result["error"], result["lossless"]) == ("moved_on", False)
    assert [address.as_result() for address in masters(world)] == [result["new_master"]]


def test_advice_for_replaced_master_omits_config_rewrite_if_rewrite_config_is_false() -> None:
    world = world_that_refuses_the_trigger()
    after_the_demotion(
        world,
        Fault("stall", ROLL_BACK, OM, delay_s=UNTIL_SENTINEL_HAS_PROMOTED_S),
        Fault("refuse", "CLIENT KILL", OM),
    )
    assert any(note.startswith(f"{OM}: send CLIENT KILL") for note in run(world, rewrite_config=False)["notes"])
