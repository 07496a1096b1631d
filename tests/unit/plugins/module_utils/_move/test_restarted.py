# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A new master that crashes and comes back as a replica, with old data or none, never overwrites the data of the others."""

from __future__ import annotations

import itertools
from types import SimpleNamespace
from typing import Any, cast

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.context import Run
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.queries.settling import NodeStates, notice_silence
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.values import SentinelPoll, SentinelReply
from unit.builders import L0, L2, NAME, OM, R, S, master_entry
from unit.faults import Fault, text
from unit.runs import assert_never_split, killed, masters, named, prefer, run
from unit.world import World

OLD = [("history-0", 300_000.0)]
"""Data that were saved long before the node became the master."""
NOTHING = [("history-x", 0.0)]
TRIGGER = f"SENTINEL FAILOVER {NAME}"
LAST_MOMENTS_BYTES = 20_000
"""What clients write in a fifth of a second. Replication is asynchronous, so a crash may cost that much."""


def held_by_the_master(world: World) -> dict[str, float]:
    (master,) = masters(world)
    return dict(world.nodes[master].data)


@pytest.mark.parametrize(
    "request_of", [{}, {"target": R}, {"target": OM}, {"avoid": (R.host,)}, {"expected_master": R}]
)
@pytest.mark.parametrize("saved", [OLD, NOTHING], ids=["old", "nothing"])
@pytest.mark.parametrize("modern", [True, False])
def test_master_restarted_as_stale_replica_is_left_to_sentinel_failover(
    modern: bool, saved: list[tuple[str, float]], request_of: dict[str, Any]
) -> None:
    world = World(modern=modern)
    assert run(world)["outcome"] == "switched"
    world.advance(60)
    acknowledged = dict(world.acknowledged)
    world.restart(world.nodes[R], OM, saved)
    world.advance(1)

    result = run(world, **request_of)
    assert (result["outcome"], result["error"], result["changed"]) == ("refused", "master_is_replica", False)
    assert "may have come back without its data" in result["msg"]
    assert masters(world) == []
    assert_never_split(world)
    held = held_by_the_master(world)
    assert all(held.get(history, 0.0) >= upto - LAST_MOMENTS_BYTES for history, upto in acknowledged.items())


def test_master_restart_is_detected_by_replid_when_uptime_looks_normal() -> None:
    world = World()
    assert run(world)["outcome"] == "switched"
    world.advance(60)
    world.restart(world.nodes[R], OM, OLD)
    # The server tells a time that fits a master that was demoted.
    world.nodes[R].started_at_s = 0.0
    result = run(world)
    assert (result["outcome"], result["error"]) == ("refused", "master_changed")
    assert "has a different replication id" in result["msg"]
    assert masters(world) == []


@pytest.mark.parametrize("saved", [OLD, NOTHING], ids=["old", "nothing"])
@pytest.mark.parametrize("word", ["CONFIG REWRITE", "CLIENT KILL TYPE normal"])
def test_a_new_master_that_restarts_during_the_run_is_not_made_a_master_again(
    word: str, saved: list[tuple[str, float]]
) -> None:
    world = World()

    def crash() -> None:
        world.nodes[R].alive = False
        world.kill_clients(world.nodes[R])
        world.at(world.now_s + 2.0, lambda: world.restart(world.nodes[R], OM, saved))

    world.faults.append(
        Fault("run", word, R if word == "CONFIG REWRITE" else OM, alone=word == "CONFIG REWRITE", action=crash)
    )
    result = run(world)
    assert (result["outcome"], result["lossless"]) == ("incomplete", False)
    assert "another failover has chosen" in result["lossless_reason"]
    assert_never_split(world)
    held = held_by_the_master(world)
    assert held["history-0"] >= world.acknowledged["history-0"] - LAST_MOMENTS_BYTES


def test_a_run_fails_if_the_new_master_came_back_with_old_data() -> None:
    world = World()
    world.faults.append(Fault("run", f"REPLICAOF {R.host}", S, action=lambda: world.restart(world.nodes[R], None, OLD)))
    result = run(world)
    assert world.lost() > 0
    assert (result["outcome"], result["error"], result["lossless"]) == ("incomplete", "new_master_restarted", False)
    assert f"{R} has restarted during this run" in result["lossless_reason"]
    assert "backup" in result["remedy"]


def test_plain_failover_is_incomplete_if_new_master_restarts() -> None:
    world = World()
    world.faults.append(
        Fault(
            "run", TRIGGER, action=lambda: world.at(world.now_s + 5, lambda: world.restart(world.nodes[R], None, OLD))
        )
    )
    result = run(world, strategy="plain", accept_loss=True, target=R)
    assert (result["outcome"], result["error"]) == ("incomplete", "new_master_restarted")


@pytest.mark.parametrize("promotion", ["sentinel", "auto"])
def test_rerun_loses_no_writes_when_stale_preferred_replica_has_returned(promotion: str) -> None:
    world = World(modern=False, priorities={R: 100, S: 50})
    world.nodes[S].alive = False
    world.advance(20)
    world.faults.append(Fault("kill_before", f"SENTINEL FAILOVER {NAME}"))
    killed(world, target=R, promotion=promotion)
    world.faults.clear()
    world.nodes[S].alive = True
    world.advance(12)
    prefer(world, S)
    result = run(world, target=R, promotion=promotion)
    assert world.lost() == 0, result


@pytest.mark.parametrize("modern", [True, False])
def test_demotion_is_rolled_back_if_only_replica_dies_before_promotion(modern: bool) -> None:
    world = World(replicas=(R,), modern=modern)
    world.nodes[OM].settings["min-replicas-to-write"] = "0"

    def die() -> None:
        world.nodes[R].alive = False
        world.kill_clients(world.nodes[R])

    world.faults.append(Fault("run", TRIGGER, action=die))
    for sentinel in world.sentinels.values():
        sentinel.refuses = "NOGOODSLAVE No suitable replica to promote"
    result = run(world)
    assert (result["outcome"], result["error"]) == ("aborted", "trigger_refused")
    assert masters(world) == [OM]


@pytest.mark.parametrize("promotion", ["program", "sentinel"])
@pytest.mark.parametrize("modern", [True, False])
def test_demotion_is_rolled_back_if_only_replica_dies_during_promotion(modern: bool, promotion: str) -> None:
    """It comes back empty. Sentinel would promote it, because there is no other replica."""
    world = World(replicas=(R,), modern=modern)

    def die() -> None:
        world.nodes[R].alive = False
        world.kill_clients(world.nodes[R])
        world.at(world.now_s + 12.0, lambda: world.restart(world.nodes[R], OM, NOTHING))

    world.faults.append(
        Fault("run", "REPLICAOF NO ONE", R, alone=True, action=die)
        if promotion == "program"
        else Fault("run", TRIGGER, action=lambda: world.at(world.now_s + 0.05, die))
    )
    result = run(world, promotion=promotion)
    assert (result["outcome"], result["error"]) == ("aborted", "trigger_refused")
    assert f"{OM} is the master again" in result["msg"]
    assert_never_split(world)
    assert masters(world) == [OM]
    assert world.lost() == 0


def world_whose_replica_dies(
    state: str, back: tuple[float, Address | None] | None, replicas: tuple[Address, ...] = (R,), *then: Fault
) -> World:
    """A model whose replica dies when a failover reaches a state.

    Args:
        state: The state of the failover.
        back: After how many seconds the replica comes back empty, and which node it follows then. ``None`` if it stays dead.
        replicas: All replicas.
        then: Faults that strike only after its death.
    """
    # What direct clients write to a master that dies, or comes back empty, cannot be saved.
    world = World(replicas=replicas, proxy=False)
    world.nodes[OM].settings["min-replicas-to-write"] = "0"

    def die_once_it_is_waited_for() -> None:
        if not any(sentinel.state == state for sentinel in world.sentinels.values()):
            world.at(world.now_s + 0.002, die_once_it_is_waited_for)
            return
        world.nodes[R].alive = False
        world.kill_clients(world.nodes[R])
        # The old master may close the connection of the module at any time, too.
        world.kill_clients(world.nodes[OM])
        world.faults.extend(then)
        if back is not None:
            after_s, master = back
            world.at(world.now_s + after_s, lambda: world.restart(world.nodes[R], master, NOTHING))

    world.faults.append(Fault("run", TRIGGER, action=die_once_it_is_waited_for))
    return world


@pytest.mark.parametrize("replicas", [(R,), (R, S)], ids=["one replica", "two replicas"])
@pytest.mark.parametrize("back", [None, (0.1, OM), (0.1, None), (2.0, OM), (2.0, None)])
@pytest.mark.parametrize("state", ["send_slaveof_noone", "wait_promotion"])
def test_target_dying_during_promotion_by_sentinel_causes_lossless_rollback(
    state: str, back: tuple[float, Address | None] | None, replicas: tuple[Address, ...]
) -> None:
    """It may come back empty, as a replica or as a master. By itself the leader would wait for failover-timeout, and take what comes back."""
    world = world_whose_replica_dies(state, back, replicas)
    result = run(world, promotion="sentinel", target=R)
    assert (result["outcome"], result["error"]) == ("aborted", "trigger_refused")
    assert f"{OM} is the master again" in result["msg"]
    assert world.writes_refused_s < 3
    assert [sentinel.failover_timeout_ms for sentinel in world.sentinels.values()] == [60_000] * 3
    world.advance(60)
    assert_never_split(world)
    assert masters(world) == [OM]
    assert world.lost() == 0


@pytest.mark.parametrize(
    ("state", "fault", "back"),
    [
        ("wait_promotion", Fault("lose_before", f"REPLICAOF {OM.host}", OM), (0.1, None)),
        ("send_slaveof_noone", Fault("hang_before", "SENTINEL MASTER", L2), (0.1, OM)),
        ("wait_promotion", Fault("hang_before", "SENTINEL REPLICAS"), None),
        ("wait_promotion", Fault("hang_before", "SENTINEL REPLICAS"), (2.0, None)),
    ],
    ids=[
        "the order that protects the old master is lost",
        "a Sentinel is slow to say what it does",
        "a Sentinel is slow to call the replica down",
        "the replica comes back as a master meanwhile",
    ],
)
def test_rollback_after_target_death_is_lossless_despite_one_failed_command(
    state: str, fault: Fault, back: tuple[float, Address | None] | None
) -> None:
    world = world_whose_replica_dies(state, back, (R,), fault)
    result = run(world, promotion="sentinel")
    assert fault.struck
    assert (result["outcome"], result["error"]) == ("aborted", "trigger_refused")
    assert masters(world) == [OM]
    assert_never_split(world)
    assert world.lost() == 0


def test_old_master_keeps_its_data_if_sentinel_promotes_empty_replica() -> None:
    slow_leader = Fault("hang_before", "SENTINEL SET")
    world = world_whose_replica_dies("send_slaveof_noone", (0.1, OM), (R,), slow_leader)
    result = run(world, promotion="sentinel")
    assert (result["outcome"], result["error"], result["lossless"]) == ("incomplete", "new_master_restarted", False)
    assert (result["new_master"], result["way_back"]) == (R.as_result(), None)
    assert f"{OM} still has its data, and was made a replica of itself" in result["msg"]
    second = run(world, target=R)
    assert not second["repaired"], "a second run leaves it alone, too"
    assert any(
        note.startswith(f"warning: {OM} follows itself, and has data that the master") for note in second["notes"]
    )
    assert run(world)["error"] == "last_copy", "no move overwrites it"
    world.advance(5)
    assert dict(world.nodes[OM].data)["history-0"] == world.acknowledged["history-0"]


def test_joined_failover_to_empty_replica_keeps_data_on_old_master() -> None:
    world = world_whose_replica_dies("send_slaveof_noone", (0.1, OM), (R,), Fault("kill_before", "SENTINEL SET"))
    killed(world, promotion="sentinel")
    world.faults.clear()
    world.advance(0.2)
    result = run(world)
    assert (result["plan"]["action"], result["error"]) == ("join", "new_master_restarted"), result
    world.advance(5)
    assert dict(world.nodes[OM].data)["history-0"] == world.acknowledged["history-0"]


@pytest.mark.parametrize("saved", [OLD, NOTHING], ids=["old", "nothing"])
def test_old_master_keeps_its_data_if_sentinel_promotes_returning_stale_replica(
    saved: list[tuple[str, float]],
) -> None:
    """The Sentinels have not missed it yet, and the run cannot raise its priority. It is promoted before it has caught up."""
    world = World()
    world.nodes[R].alive = False
    world.nodes[R].stuck = saved == OLD
    world.at(world.now_s + 0.1, lambda: world.restart(world.nodes[R], OM, saved))
    result = run(world, promotion="sentinel")
    assert (result["error"], result["new_master"]) == ("new_master_restarted", R.as_result())
    assert f"{OM} still has its data, and was made a replica of itself" in result["msg"]
    world.advance(5)
    assert dict(world.nodes[OM].data)["history-0"] == world.acknowledged["history-0"]


def test_run_fails_if_target_resynced_from_old_master_that_restarted_empty() -> None:
    world = World()
    world.faults.append(Fault("run", TRIGGER, action=lambda: world.restart(world.nodes[OM], None, NOTHING)))
    result = run(world)
    assert "history-0" not in held_by_the_master(world)
    assert (result["outcome"], result["error"], result["lossless"]) == ("incomplete", "new_master_restarted", False)
    assert f"does not continue the replication history of {OM}" in result["lossless_reason"]


@pytest.mark.parametrize(("kill", "action"), [("kill_before", "finish"), ("kill_after", "join")])
def test_rerun_fails_if_old_master_resynced_from_empty_target(kill: str, action: str) -> None:
    """The run has never seen the data. It sees only that the new master has taken nothing over."""
    world = World(replicas=(R,))
    world.faults.append(Fault(kill, TRIGGER))
    killed(world)
    world.restart(world.nodes[R], None, NOTHING)
    world.advance(0.05)
    result = run(world)
    assert "history-0" not in held_by_the_master(world)
    assert (result["plan"]["action"], result["error"], result["lossless"]) == (action, "new_master_restarted", False)


def test_joined_failover_detects_restart_of_initially_unreachable_new_master() -> None:
    world = world_whose_replica_dies("wait_promotion", (0.7, None), (R, S), Fault("kill_before", "", skip=1))
    killed(world, promotion="sentinel", target=R)
    world.faults.clear()
    result = run(world)
    assert "history-0" not in held_by_the_master(world)
    assert (result["plan"]["action"], result["error"]) == ("join", "new_master_restarted")


def test_rerun_finishes_announcing_new_master_that_has_since_restarted() -> None:
    """The move may be long over. A master that has loaded its append-only file shows no earlier replid either, so that is no sign of a loss."""
    world = World(replicas=(R,))
    world.faults.append(Fault("kill_after", f",{NAME},{R.host},{R.port},"))
    killed(world)
    world.restart(world.nodes[R], None, NOTHING)
    world.advance(0.01)
    result = run(world, target=R)
    assert (result["plan"]["action"], result["outcome"], result["lossless"]) == ("finish", "switched", False)


def test_result_warns_that_unreachable_old_master_may_resync_from_empty_master() -> None:
    faults = (Fault("hang_before", "SENTINEL SET"), Fault("hang_before", "INFO replication", OM, times=99))
    world = world_whose_replica_dies("send_slaveof_noone", (0.1, OM), (R,), *faults)
    result = run(world, promotion="sentinel")
    assert result["error"] == "new_master_restarted"
    assert f"{OM} may lose its own data in a full resync at any moment" in result["msg"]


def test_manually_restored_old_master_stays_master_after_target_dies() -> None:
    world = world_whose_replica_dies("wait_promotion", None)
    world.faults.append(Fault("refuse", "SENTINEL SET", error="NOPERM no permission", times=999))
    world.at(world.now_s + 2.0, lambda: world.promote(world.nodes[OM]))
    run(world, promotion="sentinel", timeout_s=4)
    assert masters(world) == [OM]


def test_loss_is_reported_if_demoted_master_resyncs_from_empty_target() -> None:
    world = World()
    world.faults.append(Fault("run", "REPLICAOF 10.", OM, action=lambda: world.restart(world.nodes[R], None, NOTHING)))
    result = run(world, target=R)
    assert (result["error"], result["lossless"]) == ("writes_lost", False)


def test_a_replica_that_came_back_as_an_empty_master_is_not_taken_for_promoted() -> None:
    world = World(proxy=False)
    world.faults.append(Fault("run", TRIGGER, action=lambda: world.restart(world.nodes[R], None, NOTHING)))
    result = run(world)
    assert result["new_master"] == S.as_result(), result
    world.advance(60)
    assert world.lost() == 0


def far_world(round_trip_s: float = 0.04, **options: Any) -> World:
    world = World(proxy=False, **options)
    world.distance_s = dict.fromkeys((*world.nodes, *world.sentinels), round_trip_s)
    return world


def restart_empty_at_the_trigger(world: World, down_s: float, follows: Address | None = OM) -> None:
    def die() -> None:
        world.nodes[R].alive = False
        world.kill_clients(world.nodes[R])
        world.at(world.now_s + down_s, lambda: world.restart(world.nodes[R], follows, NOTHING))

    world.faults.append(Fault("run", TRIGGER, action=die))


@pytest.mark.parametrize("down_s", [0.0, 0.03, 0.08])
def test_far_run_rolls_back_if_its_only_replica_comes_back_empty_during_the_trigger(down_s: float) -> None:
    world = far_world(replicas=(R,))
    restart_empty_at_the_trigger(world, down_s)
    result = run(world, target=R)
    assert (result["outcome"], masters(world), world.lost()) == ("aborted", [OM], 0), result
    assert not world.nodes[R].was_promoted


@pytest.mark.parametrize("follows", [OM, None], ids=["as a replica", "as a master"])
@pytest.mark.parametrize(("round_trip_s", "down_s"), [(0.01, 0.0), (0.04, 0.0), (0.04, 0.08), (0.08, 0.05)])
def test_far_run_promotes_another_replica_if_target_comes_back_empty_during_the_trigger(
    round_trip_s: float, down_s: float, follows: Address | None
) -> None:
    world = far_world(round_trip_s)
    restart_empty_at_the_trigger(world, down_s, follows)
    result = run(world, target=R)
    assert (result["outcome"], masters(world), world.lost()) == ("switched", [R], 0), result
    assert result["lossless"] is (follows is not None)
    assert f"this run promoted {S} instead of {R}" in result["notes"]
    assert_never_split(world)


@pytest.mark.parametrize(("replicas", "master"), [((R,), OM), ((R, S), S)], ids=["one replica", "two replicas"])
def test_far_run_points_a_target_that_came_back_as_a_master_to_the_node_that_will_have_the_data(replicas, master):
    world = far_world(replicas=replicas)
    restart_empty_at_the_trigger(world, 0.0, None)
    run(world, target=R)
    sent = [(server, text(it)) for _at_s, server, commands in world.exchanges for it in commands]
    later = sent[[it for _server, it in sent].index(f"SENTINEL FAILOVER {NAME}") :]
    orders = [it for server, it in later if server == R and it.startswith("REPLICAOF")]
    assert orders[0] == f"REPLICAOF {master.host} {master.port}"


@pytest.mark.parametrize("is_crash", [True, False], ids=["crash", "false alarm"])
@pytest.mark.parametrize("late_s", [0.15, 0.4])
def test_late_hello_that_names_a_stand_in_leaves_one_master_with_the_data(late_s: float, is_crash: bool) -> None:
    world = far_world()
    if is_crash:
        restart_empty_at_the_trigger(world, 0.0)
    else:
        close = Fault("lose_before", "INFO server", R)
        world.faults.append(Fault("run", TRIGGER, action=lambda: world.faults.append(close)))
    world.faults.append(Fault("stall", f",{NAME},{S.host},{S.port},", L0, delay_s=late_s))
    result = run(world, target=R)
    assert result["outcome"] in ("switched", "aborted"), result
    assert named(world) == set(masters(world))
    assert held_by_the_master(world)["history-0"] == world.acknowledged["history-0"]
    assert world.lost() == 0 or (is_crash and result["lossless"] is False)


@pytest.mark.parametrize("replicas", [(R,), (R, S)], ids=["one replica", "two replicas"])
def test_far_run_reaches_target_that_only_closed_its_connection_during_the_trigger(replicas) -> None:
    world = far_world(replicas=replicas)
    close = Fault("lose_before", "INFO server", R)
    world.faults.append(Fault("run", TRIGGER, action=lambda: world.faults.append(close)))
    result = run(world, target=R)
    assert (result["outcome"], result["lossless"], masters(world), world.lost()) == ("switched", True, [R], 0)
    assert (world.nodes[OM].master, world.nodes[OM].rewritten_master) == (R, R)


@pytest.mark.parametrize(("closes", "promotion"), [(1, "program"), (2, "sentinel")])
def test_old_master_follows_target_that_only_closed_its_connection_during_the_trigger(
    closes: int, promotion: str
) -> None:
    world = World()
    close = Fault("lose_before", "INFO server", R, times=closes)
    world.faults.append(Fault("run", TRIGGER, action=lambda: world.faults.append(close)))
    result = run(world, target=R)
    assert (result["outcome"], result["lossless"], result["promotion"]) == ("switched", True, promotion)
    assert (world.nodes[OM].master, world.nodes[OM].rewritten_master, world.nodes[R].sync_full) == (R, R, 0)


def test_loss_through_chained_resync_from_empty_target_is_never_reported_as_lossless() -> None:
    def restarted(promotion: str, after_s: float) -> tuple[int, bool]:
        world = World()
        world.copy_of_replica_s = 0.0

        def restart_soon() -> None:
            world.at(world.now_s + after_s, lambda: world.restart(world.nodes[R], None, NOTHING))

        world.faults.append(Fault("run", TRIGGER, action=restart_soon))
        result = run(world, promotion=promotion)
        # A claim covers the run, not a restart after its end. Without the claim, there may be no master yet.
        if not result["lossless"]:
            world.advance(60)
        return world.lost(), result["lossless"]

    ends = [
        restarted(promotion, after_s)
        for promotion in ("program", "sentinel")
        for after_s in (0.0, 0.05, 0.1, 0.15, 0.2, 0.3)
    ]
    assert {bool(lossless) for lost, lossless in ends if lost} == {False}, ends


def kill_leader(world: World) -> None:
    next(it for it in world.sentinels.values() if it.state).alive = False


def test_where_the_leader_dies_before_the_hello_the_replica_is_promoted_at_once() -> None:
    world = World()
    world.faults.append(Fault("run", f",{NAME},{R.host},{R.port},", action=lambda: kill_leader(world)))
    result = run(world)
    assert (result["outcome"], result["error"], result["lossless"]) == ("incomplete", "left_to_do", True)
    assert world.writes_refused_s < 1
    assert_never_split(world)
    assert masters(world) == [R]
    assert world.lost() == 0


def test_another_sentinel_takes_over_if_leader_dies_before_promotion() -> None:
    world = World()
    die_soon = Fault("run", TRIGGER, action=lambda: world.at(world.now_s + 0.05, lambda: kill_leader(world)))
    world.faults.append(die_soon)
    result = run(world, promotion="sentinel")
    assert (result["outcome"], result["error"], result["lossless"]) == ("incomplete", "left_to_do", True)
    assert world.writes_refused_s < 6
    assert_never_split(world)
    assert world.lost() == 0


@pytest.mark.parametrize("state", ["wait_promotion", "reconf_slaves"])
def test_run_announces_new_master_if_leader_dies_after_promotion(state: str) -> None:
    """By themselves they would fail over after half a minute, perhaps to another replica."""
    world = World()

    def die_once_the_replica_is_a_master() -> None:
        leader = next((it for it in world.sentinels.values() if it.state == state), None)
        if leader is None or not world.nodes[R].is_master:
            world.at(world.now_s + 0.002, die_once_the_replica_is_a_master)
        else:
            leader.alive = False

    world.faults.append(Fault("run", TRIGGER, action=die_once_the_replica_is_a_master))
    result = run(world, promotion="sentinel", target=R)
    assert (result["outcome"], result["error"], result["lossless"]) == ("incomplete", "left_to_do", True)
    assert any("stopped responding; this run announced the new master" in note for note in result["notes"])
    assert world.writes_refused_s < 4
    assert_never_split(world)
    assert masters(world) == [R]
    assert world.lost() == 0


@pytest.mark.parametrize("down_s", [0.0, 0.1])
@pytest.mark.parametrize("chosen", [R, S], ids=["the planned replica", "another replica"])
def test_run_announces_new_master_if_leader_restarts_and_forgets_promotion(chosen: Address, down_s: float) -> None:
    """It answers again too soon to count as dead."""
    world = World()

    def restart_once_the_replica_is_a_master() -> None:
        leader = next((it for it in world.sentinels.values() if it.state == "wait_promotion"), None)
        if leader is None or not world.nodes[chosen].is_master:
            world.at(world.now_s + 0.002, restart_once_the_replica_is_a_master)
        else:
            leader.state, leader.promoted, leader.alive = "", None, not down_s
            world.at(world.now_s + down_s, lambda: setattr(leader, "alive", True))

    def on_trigger() -> None:
        prefer(world, chosen)
        restart_once_the_replica_is_a_master()

    world.faults.append(Fault("run", TRIGGER, action=on_trigger))
    result = run(world, promotion="sentinel")
    assert (result["outcome"], result["lossless"]) == ("switched", True)
    assert any("this run announced the new master" in note for note in result["notes"])
    world.advance(60)
    assert_never_split(world)
    assert masters(world) == [chosen]
    assert world.lost() == 0


@pytest.mark.parametrize("replicas", [(R,), (R, S)], ids=["one replica", "two replicas"])
def test_intact_replica_is_promoted_if_old_master_resynced_from_empty_target(
    replicas: tuple[Address, ...],
) -> None:
    """The replica came back as a master too quickly for the run to notice."""
    # What direct clients write to a master that dies, or comes back empty, cannot be saved.
    world = World(replicas=replicas, proxy=False)
    world.nodes[OM].settings["min-replicas-to-write"] = "0"

    def restart_once_it_is_a_master() -> None:
        if world.nodes[R].is_master:
            world.restart(world.nodes[R], None, NOTHING)
        else:
            world.at(world.now_s + 0.001, restart_once_it_is_a_master)

    world.faults.append(Fault("run", TRIGGER, action=restart_once_it_is_a_master))
    result = run(world, promotion="sentinel", target=R)
    if len(replicas) == 1:
        assert (result["failed"], result["lossless"]) == (True, False)
        return
    assert any(f"So {S}, which still had every write, became the master" in note for note in result["notes"])
    assert result["outcome"] == "switched", "the master was moved on from there to its target"
    assert result["lossless"] is False, "direct clients may have written to the empty master"
    assert_never_split(world)
    assert masters(world) == [R]
    assert world.lost() == 0


def test_old_master_keeps_data_if_acl_prevents_aborting_failover_to_empty_replica() -> None:
    world = World(replicas=(R,), proxy=False)
    world.nodes[OM].settings["min-replicas-to-write"] = "0"
    world.faults.append(Fault("refuse", "SENTINEL SET", error="NOPERM no permission", times=999))

    def restart_once_it_is_waited_for() -> None:
        if any(sentinel.state == "wait_promotion" for sentinel in world.sentinels.values()):
            world.restart(world.nodes[R], OM, NOTHING)
        else:
            world.at(world.now_s + 0.002, restart_once_it_is_waited_for)

    world.faults.append(Fault("run", TRIGGER, action=restart_once_it_is_waited_for))
    result = run(world, promotion="sentinel", timeout_s=20)
    assert (result["outcome"], result["error"]) == ("unknown", "promotion_timeout")
    assert len([note for note in result["notes"] if "NOPERM" in note]) == 1
    assert dict(world.nodes[OM].data) == world.acknowledged


@pytest.mark.parametrize("promoted", [R, S], ids=["the one that it follows", "another one"])
def test_manual_promotion_after_master_crash_is_not_reported_as_lossless(promoted: Address) -> None:
    """The master has lost its last writes, so the offset with which it came back is not where it had ended."""
    world = World(3, down_after_ms=30_000)
    world.nodes[R].delay_s = world.nodes[S].delay_s = 0.2
    world.advance(5)
    crashed = world.nodes[OM]
    saved = [("history-0", crashed.offset - 50_000)]
    crashed.alive = False
    world.kill_clients(crashed)
    world.advance(5)
    world.promote(world.nodes[promoted])
    world.restart(crashed, R, saved)
    world.advance(2)
    result = run(world, timeout_s=5)
    assert result["lossless"] is not True, result


def test_rerun_restores_demoted_master_if_target_restarted_empty() -> None:
    world = World(replicas=(R,))
    world.faults.append(Fault("kill_before", TRIGGER))
    killed(world)
    world.restart(world.nodes[R], OM, NOTHING)
    world.advance(1)
    result = run(world)
    assert (result["outcome"], result["error"]) == ("aborted", "late_writes")
    assert masters(world) == [OM]
    assert world.lost() == 0


def test_downgrade_switchover_needs_accept_loss_and_upgrade_offers_no_failback() -> None:
    """Redis 7.0 sends `SET ... PXAT` to its replicas. Redis 6.0 does not know it, skips it, and counts it all the same."""
    world = World()
    world.nodes[R].modern = False
    assert run(world, target=R)["error"] == "takeover_data"
    there = run(world, target=R, accept_loss=True)
    assert (there["outcome"], there["lossless"]) == ("switched", False)
    assert "6.0.16" in there["lossless_reason"]
    world.advance(60)
    back = run(world, target=OM)
    assert (back["outcome"], back["lossless"], back["way_back"]) == ("switched", True, None)


@pytest.mark.parametrize(
    ("row", "heard"),
    [
        ({"last_ok_ping_ms": 900}, True),
        ({"last_ok_ping_ms": 1100}, False),
        ({"last_ok_ping_ms": 900, "last_ping_sent_ms": 900}, False),
        ({"last_ok_ping_ms": 0}, False),
        ({"last_ok_ping_ms": 900, "address": OM}, False),
    ],
    ids=["heard", "heard before", "its ping has no answer", "just taken up", "still about the old master"],
)
def test_unreachable_new_master_counts_as_alive_only_after_fresh_sentinel_ping(
    row: dict[str, Any], heard: bool
) -> None:
    """It may have died right after the last thing that could be seen. Its replicas and the Sentinels notice that only some seconds later."""
    run_of = SimpleNamespace(clock=SimpleNamespace(now_s=lambda: 11.0), same_now=lambda one, other: one == other)
    entry = master_entry(**{"address": R, **row})
    seen = SentinelPoll(11.0, {L0: SentinelReply(entry, R)}, {})
    waiting = NodeStates((), (R,), (), silent_since_s=10.0)
    notice_silence(cast(Run, run_of), R, waiting, seen)
    assert (R in waiting.unsettled(R)) is not heard


def test_master_restarted_empty_is_not_promoted_even_if_its_replica_also_restarted() -> None:
    world = World(replicas=(R,))
    assert run(world)["outcome"] == "switched"
    world.advance(60)
    held = list(world.nodes[OM].data)
    world.restart(world.nodes[R], OM, NOTHING)
    world.advance(2)
    world.restart(world.nodes[OM], R, held)
    world.advance(1)
    result = run(world)
    assert result["outcome"] == "refused"
    assert masters(world) == []


RESTART_S = 0.3
"""No server is back sooner."""
EVERY_NTH_MESSAGE = 3


def run_with_restart(world: World, address: Address, message: int, saved: list[tuple[str, float]] | None) -> Fault:
    """Run the module. Before its nth message, a node crashes. The node comes back with its configuration file and with the data that it had saved."""
    node = world.nodes[address]

    def crash() -> None:
        node.alive = False
        world.kill_clients(node)
        data = saved or list(node.data)
        if saved and node.is_master:
            # It comes back before any Sentinel misses it, and its replicas copy its old data. That would happen without the module, too.
            world.acknowledged.clear()
        world.at(world.now_s + RESTART_S, lambda: world.restart(node, node.rewritten_master, data))

    fault = Fault("run", "", skip=message, action=crash)
    world.faults.append(fault)
    result = run(world)
    if result["lossless"] and masters(world):
        assert world.lost() == 0, (message, result)
    return fault


@pytest.mark.parametrize(("modern", "saved"), [(True, OLD), (False, None)], ids=["old data", "all data, 6.0"])
@pytest.mark.parametrize("address", [OM, R, S], ids=["master", "target", "sibling"])
def test_node_restart_at_any_point_leaves_one_master_with_data(
    address: Address, modern: bool, saved: list[tuple[str, float]] | None
) -> None:
    for message in itertools.count(0, EVERY_NTH_MESSAGE):
        world = World(modern=modern)
        fault = run_with_restart(world, address, message, saved)
        if not fault.struck:
            assert message > 70
            break
        assert_never_split(world)
        assert world.lost() <= LAST_MOMENTS_BYTES, message


def test_no_rollback_while_stalled_target_may_still_execute_promotion() -> None:
    """The order to promote it waits in its socket. If the old master became a master again, two masters would take writes."""
    world = World(replicas=(R,))
    for sentinel in world.sentinels.values():
        sentinel.failover_timeout_ms = 10_000

    def stand_still() -> None:
        world.cut_off.add(R)
        for sentinel in world.sentinels.values():
            sentinel.refuses = "NOGOODSLAVE No suitable replica to promote"

    world.faults.append(Fault("run", "REPLICAOF NO ONE", R, alone=True, action=stand_still))
    result = run(world, timeout_s=20.0)
    assert (result["outcome"], result["error"]) == ("unknown", "promotion_timeout")
    assert OM not in masters(world)


@pytest.mark.parametrize("modern", [True, False])
@pytest.mark.parametrize(
    ("after_s", "was_master"), [(0.2, False), (0.267, True), (0.3, True)], ids=["before", "unseen", "seen"]
)
def test_target_crash_after_promotion_by_sentinel_is_reported_as_possible_loss(
    after_s: float, was_master: bool, modern: bool
) -> None:
    world = World(modern=modern)

    def crash() -> None:
        world.nodes[R].alive = False
        world.kill_clients(world.nodes[R])

    world.faults.append(Fault("run", TRIGGER, None, action=lambda: world.at(world.now_s + after_s, crash)))
    result = run(world, promotion="sentinel")
    assert (result["outcome"], masters(world)) == ("aborted", [OM])
    assert (world.lost() > 0) is was_master
    assert result["lossless"] is (False if was_master else None)
    assert ("may be lost" in result["msg"]) is was_master


@pytest.mark.parametrize("promotion", ["auto", "sentinel"])
@pytest.mark.parametrize("replicas", [(R,), (R, S)], ids=["one replica", "two replicas"])
def test_run_rolls_back_if_every_sentinel_refuses_and_target_came_back_as_an_empty_master(
    replicas: tuple[Address, ...], promotion: str
) -> None:
    """A read-only file without replicaof makes it a master, although nobody has promoted it."""
    world = World(replicas=replicas, proxy=False)

    def restart() -> None:
        world.restart(world.nodes[R], None, NOTHING)
        # A real replica takes up to a second to connect again.
        world.nodes[OM].stuck = True

    world.faults.append(Fault("run", f"REPLICAOF {R.host}", OM, action=lambda: world.at(world.now_s + 0.0003, restart)))
    world.faults.append(Fault("refuse", TRIGGER, times=9, error="NOGOODSLAVE No suitable replica to promote"))
    result = run(world, target=R, promotion=promotion)
    assert (result["outcome"], result["lossless"], masters(world)) == ("aborted", False, [OM]), result
    assert_never_split(world)
    assert held_by_the_master(world)["history-0"] == world.acknowledged["history-0"]


def test_rerun_does_not_claim_that_the_old_master_has_its_data_after_it_has_resynced() -> None:
    world = World(replicas=(R,), proxy=False)
    world.faults.append(Fault("kill_before", TRIGGER))
    killed(world, target=R)
    world.faults.clear()
    world.restart(world.nodes[R], None, NOTHING)
    world.distance_s = dict.fromkeys((*world.nodes, *world.sentinels), 0.1)
    result = run(world, target=R)
    assert "history-0" not in dict(world.nodes[OM].data)
    assert (result["error"], result["lossless"]) == ("new_master_restarted", False)
    assert "still has its data" not in result["msg"]
    assert "backup" in result["remedy"]
