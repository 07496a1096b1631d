# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Switchovers from a far or stalled host, with direct clients and a leader that would promote another replica."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Iterable

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.lock import LOCK_NAME
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.timeline import Timeline
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.request import Request
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.context import Run, Shared
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.main import fail_over
from unit.builders import L0, L1, L2, NAME, OM, S2, R, S
from unit.fake_connection import FakeClock, FakePool
from unit.faults import Fault, Killed, text
from unit.runs import assert_never_split, assert_truthful, killed, kinds, masters, named, prefer, run
from unit.world import World

DEMOTE = "REPLICAOF 10."
TRIGGER = f"SENTINEL FAILOVER {NAME}"
HELLO = f",{NAME},{R.host},{R.port},"
PROMOTE = "REPLICAOF NO ONE"


def at_distance(round_trip_s: float, far: Iterable[Address] = (), seed: int = 1) -> World:
    world = World(seed, priorities={R: 110, S: 100})
    prefer(world, S)
    world.distance_s = dict.fromkeys(far or (*world.nodes, *world.sentinels), round_trip_s)
    return world


def unsteered(seed: int = 1) -> World:
    """At 80 ms, with a user that cannot keep Sentinel from the other replica. With a target, the module still promotes."""
    world = at_distance(0.08, seed=seed)
    world.faults.append(Fault("refuse", "CONFIG SET replica-priority", S, error="NOPERM no permission", times=99))
    return world


def delay_hello_and_drop_link(world: World) -> None:
    world.faults.append(Fault("split", HELLO, L0, delay_s=0.5))
    world.faults.append(
        Fault(
            "run", TRIGGER, action=lambda: world.at(world.now_s + 0.4, lambda: world.cut_off.update(world.distance_s))
        )
    )


def assert_unharmed(world: World) -> None:
    assert_never_split(world)
    assert world.lost() == 0


@pytest.mark.parametrize(("round_trip_s", "far"), [(0.04, ()), (0.08, ()), (0.08, (L0,)), (0.08, (L2,))])
def test_far_module_promotes_in_six_round_trips_each_time(round_trip_s: float, far: tuple[Address, ...]) -> None:
    world = at_distance(round_trip_s, far)
    for target in (R, OM, R, OM):
        result = run(world, target=target)
        assert (result["promotion"], result["lossless"], masters(world)) == ("program", True, [target]), result
        assert result["write_gap_ms"] < 6500 * round_trip_s
        assert_unharmed(world)


def test_fence_by_settings_keeps_its_connections_at_a_distance() -> None:
    world = World(1, modern=False)
    world.distance_s = dict.fromkeys((*world.nodes, *world.sentinels), 0.15)
    seen = []
    for word in ("min-replicas-to-write 2000", DEMOTE):
        world.faults.append(Fault("run", word, OM, action=lambda: seen.append(list(world.nodes[R].connections))))
    assert run(world, target=R)["outcome"] == "switched"
    at_fence, at_demotion = seen
    assert at_fence == at_demotion != []


@pytest.mark.parametrize("round_trip_s", [0.03, 0.08])
def test_link_that_delays_the_hello_and_then_drops_loses_nothing(round_trip_s: float) -> None:
    world = at_distance(round_trip_s)
    delay_hello_and_drop_link(world)
    assert run(world, target=R, timeout_s=5.0)["failed"]
    world.advance(45.0)
    assert_unharmed(world)


def test_far_module_leaves_the_promotion_to_a_sentinel_that_it_cannot_steer() -> None:
    world = unsteered()
    world.nodes[R].settings["replica-priority"] = "100"
    world.advance(11.0)
    assert run(world, check_mode=True)["promotion"] == "sentinel"


def test_far_module_warns_if_it_must_promote_without_steering() -> None:
    notes = run(unsteered(), check_mode=True, target=R)["notes"]
    assert [it.startswith("warning: ") for it in notes if "writes can be lost" in it] == [True]


def test_far_module_promotes_when_it_resumes() -> None:
    world = at_distance(0.08)
    world.faults.append(Fault("kill_after", DEMOTE, OM))
    killed(world, target=R)
    world.advance(3.0)
    result = run(world, target=R)
    assert (result["plan"]["action"], result["promotion"], result["lossless"]) == ("finish", "program", True)
    assert_unharmed(world)


@pytest.mark.parametrize("is_resumed", [False, True])
def test_spare_epoch_is_not_used_if_sentinel_can_choose_another_replica(is_resumed: bool) -> None:
    world = unsteered()
    if is_resumed:
        world.faults.append(Fault("kill_after", DEMOTE, OM))
        killed(world, target=R)
        world.advance(3.0)
    else:
        world.sentinels[L0].current_epoch += 1
    delay_hello_and_drop_link(world)
    assert run(world, target=R, timeout_s=5.0)["failed"]
    world.advance(45.0)
    assert (masters(world), world.sent(HELLO)) == ([S], [])
    assert_unharmed(world)


def test_hello_is_not_sent_if_an_unforeseen_epoch_makes_it_late() -> None:
    world = at_distance(0.08)
    world.sentinels[L0].current_epoch += 5
    result = run(world, target=R)
    assert (result["lossless"], masters(world), world.sent(HELLO)) == (True, [R], [])
    assert any("may exceed its forecast" in note for note in result["notes"])
    assert_unharmed(world)


@pytest.mark.parametrize(
    ("kind", "head"), [("kill_after", 0), ("lose_after", 0), ("stall_after", 0), ("late", 0), ("split", 1)]
)
def test_one_fault_after_the_demotion_loses_nothing_at_a_distance(kind: str, head: int) -> None:
    # At this distance, the phase of Sentinel's timer decides whether the module or Sentinel promotes.
    for seed in range(1, 20):
        pattern = unsteered(seed)
        run(pattern, target=R)
        sent = ["; ".join(map(text, commands)) for _at_s, _to, commands in pattern.exchanges]
        if PROMOTE in sent:
            break
    for number in range(sent.index(TRIGGER), sent.index(PROMOTE) + 3):
        world = unsteered(seed)
        world.faults.insert(0, Fault(kind, "", skip=number, delay_s=0.3, head=head))
        with contextlib.suppress(Killed):
            assert_truthful(world, run(world, target=R))
        assert_unharmed(world)


@pytest.mark.parametrize("has_events", [True, False])
def test_order_between_first_poll_and_hello_is_noticed(has_events: bool) -> None:
    """The delay is too short to look like a stall."""
    second_switchovers = 0
    for seed in range(6):
        world = unsteered(seed)
        world.faults.append(Fault("split", HELLO, L0, head=1, delay_s=0.095))
        if not has_events:
            world.faults.append(
                Fault("run", TRIGGER, action=lambda it=world: it.at(it.now_s + 0.09, it.listeners.clear))
            )
        second_switchovers += "goes_on" in kinds(run(world, target=R))
        assert_unharmed(world)
    assert second_switchovers


@pytest.mark.parametrize("after_s", [0.001, 0.04, 0.081, 0.12])
def test_failover_that_begins_between_trigger_and_promotion_loses_nothing(after_s: float) -> None:
    world = unsteered()

    def begin_soon() -> None:
        world.at(world.now_s + after_s, lambda: world.start_failover(world.sentinels[L1]))

    world.faults.append(Fault("run", TRIGGER, action=begin_soon))
    run(world, target=R)
    assert_unharmed(world)


@pytest.mark.parametrize("round_trip_s", [0.0, 0.08])
def test_hello_is_withdrawn_if_the_replica_is_cut_off_before_its_promotion(round_trip_s: float) -> None:
    world = at_distance(round_trip_s)
    world.faults.append(Fault("run", HELLO, L0, action=lambda: world.cut_off.add(R)))
    result = run(world, target=R)
    assert (result["outcome"], masters(world), named(world)) == ("aborted", [OM], {OM}), result
    assert world.writes_refused_s < 8
    assert_unharmed(world)


@pytest.mark.parametrize(
    ("round_trip_s", "far", "has_note"),
    [(0.01, (), False), (0.02, (), True), (0.08, (), True), (0.08, (L2,), True), (0.15, (), True), (0.15, (S,), True)],
)
def test_forecast_counts_the_round_trips(round_trip_s: float, far: tuple[Address, ...], has_note: bool) -> None:
    world = at_distance(round_trip_s, far)
    planned, gap_ms = run(world, check_mode=True, target=R), run(world, target=R)["write_gap_ms"]
    assert gap_ms / 2 < planned["plan"]["expected_write_stop_ms"] < 2 * gap_ms
    assert any("near the servers" in note for note in planned["notes"]) == has_note


def test_very_distant_replica_is_told_to_follow() -> None:
    world = at_distance(0.3, (S,))
    assert (run(world, target=R)["outcome"], world.nodes[S].master) == ("switched", R)


def test_dry_run_warns_if_the_replica_is_too_far_for_a_switchover() -> None:
    world = at_distance(0.3, (R,))
    assert any("likely to be refused" in note for note in run(world, check_mode=True, target=R)["notes"])
    assert run(world, target=R)["outcome"] == "refused"


@pytest.mark.parametrize("word", [HELLO, PROMOTE])
def test_run_that_loses_its_network_says_so_and_the_next_one_gets_past_its_lock(word: str) -> None:
    world = at_distance(0.04)
    world.faults.append(
        Fault("run", word, alone=word == PROMOTE, action=lambda: world.cut_off.update(world.distance_s))
    )
    result = run(world, target=R, timeout_s=5.0)
    assert f"may have lost its network; {OM} was demoted" in result["msg"]
    assert result["remedy"].startswith("Restore this host's connection")
    world.cut_off.clear()
    if word == PROMOTE:
        FakePool(world).lock(OM).set_name(LOCK_NAME)
        (command,) = re.findall(f"send (CLIENT KILL ID [0-9]+) to {OM}", run(world, target=R)["msg"])
        FakePool(world).node(OM).query(*command.split())
    assert run(world, target=R)["outcome"] == ("switched" if word == PROMOTE else "unchanged")
    assert_unharmed(world)


def without_fsync_on_the_preferred_replica() -> World:
    world = at_distance(0.0)
    for address in (OM, R, S):
        world.nodes[address].settings.update(appendonly="yes", appendfsync="no" if address == S else "always")
    world.faults.append(Fault("stall_after", TRIGGER, delay_s=0.3))
    return world


def test_stall_does_not_promote_a_replica_that_flushes_its_append_only_file_less_often() -> None:
    world = without_fsync_on_the_preferred_replica()
    result = run(world)
    assert (result["outcome"], result["promotion"], masters(world)) == ("switched", "sentinel", [R])
    assert world.nodes[S].settings["replica-priority"] == "100"
    assert not [note for note in result["notes"] if note.startswith("warning")]


def test_harmful_replica_still_rescues_the_data_if_the_target_restarts_empty() -> None:
    world = without_fsync_on_the_preferred_replica()

    def restart() -> None:
        world.restart(world.nodes[R], None, [("history-x", 0.0)])
        world.nodes[S].stuck = True

    world.faults[:] = [Fault("run", HELLO, action=restart)]
    result = run(world, timeout_s=5.0)
    assert any(f"{S}, which still had every write, became the master" in note for note in result["notes"])


@pytest.mark.parametrize("is_far", [True, False], ids=["far", "harmful replica"])
@pytest.mark.parametrize("lags", [False, True])
def test_failed_priority_change_refuses_the_switchover_only_if_that_replica_lags(is_far: bool, lags: bool) -> None:
    world = at_distance(0.03) if is_far else without_fsync_on_the_preferred_replica()
    world.faults[:] = [Fault("refuse", "CONFIG SET replica-priority", S, alone=True, error="BUSY a script", times=9)]
    world.nodes[S].stuck = lags
    result = run(world, target=R)
    if lags:
        assert (result["error"], masters(world)) == ("steering_failed", [OM])
    else:
        assert (result["outcome"], masters(world)) == ("switched", [R])
        assert any(f"may choose another replica, such as {S}" in note for note in result["notes"])
    assert_unharmed(world)


@pytest.mark.parametrize("is_far", [True, False], ids=["far", "harmful replica"])
@pytest.mark.parametrize(("left_s", "is_steered"), [(3.0, False), (40.0, True)])
def test_optional_priority_change_does_not_miss_the_deadline(is_far: bool, left_s: float, is_steered: bool) -> None:
    world = at_distance(0.03) if is_far else without_fsync_on_the_preferred_replica()
    world.faults.clear()
    result = run(world, target=R, not_after="02:00", not_after_s=FakeClock(world).wall_s() + left_s)
    assert (result["outcome"], masters(world), bool(result["plan"]["steering"])) == ("switched", [R], is_steered)
    assert any("set a later not_after" in note for note in result["notes"]) != is_steered
    assert_unharmed(world)


@pytest.mark.parametrize(("masters_left", "is_steered"), [(1, True), (19, False)])
def test_drain_keeps_time_before_the_deadline_for_its_other_masters(masters_left: int, is_steered: bool) -> None:
    world = at_distance(0.03)
    clock = FakeClock(world)
    request = Request(NAME, target=R, not_after="02:00", not_after_s=clock.wall_s() + 40.0)
    result = fail_over(Run(FakePool(world), request, clock, Timeline(clock), shared=Shared(masters_left=masters_left)))
    assert (result["outcome"], bool(result["plan"]["steering"])) == ("switched", is_steered)


def test_far_module_leaves_the_promotion_to_sentinel_close_to_the_deadline() -> None:
    world = World(1)
    world.distance_s = dict.fromkeys((*world.nodes, *world.sentinels), 0.06)
    result = run(world, not_after="02:00", not_after_s=FakeClock(world).wall_s() + 5.0)
    assert (result["outcome"], result["promotion"], result["plan"]["steering"]) == ("switched", "sentinel", {})
    assert_unharmed(world)


def with_three_replicas(round_trip_s: float) -> World:
    """R is chosen first. If it gets stuck, it recovers in time to follow the new master."""
    world = World(1, replicas=(R, S, S2), priorities={R: 50, S: 100, S2: 100})
    world.faults.append(Fault("run", TRIGGER, action=lambda: setattr(world.nodes[R], "stuck", False)))
    world.distance_s = dict.fromkeys((*world.nodes, *world.sentinels), round_trip_s)
    return world


@pytest.mark.parametrize(
    ("round_trip_s", "left_s", "promotion", "raised"),
    [
        (0.03, 25.0, "program", {R}),
        (0.06, 90.0, "program", {R, S2}),
        (0.06, 45.0, "sentinel", {R}),
        (0.15, 90.0, "sentinel", {R}),
    ],
)
def test_plan_after_a_stuck_replica_heeds_deadline_and_distance(
    round_trip_s: float, left_s: float, promotion: str, raised: set[Address]
) -> None:
    world = with_three_replicas(round_trip_s)
    world.faults.append(
        Fault("run", f"CLIENT SETNAME {LOCK_NAME}", action=lambda: setattr(world.nodes[R], "stuck", True))
    )
    # With 45 s left, the deadline comes near only while the run waits for that replica.
    timeout_s = 15.0 if left_s > 30 else 1.0
    result = run(world, catch_up_timeout_s=timeout_s, not_after="02:00", not_after_s=FakeClock(world).wall_s() + left_s)
    assert any(f"in place of {R}" in note for note in result["notes"])
    assert (result["outcome"], result["promotion"]) == ("switched", promotion)
    assert set(result["plan"]["steering"]) == set(map(str, raised))
    assert ("latency is too high" in result["promotion_reason"]) == (promotion == "sentinel")
    assert_unharmed(world)


def test_spare_epoch_is_dropped_if_a_second_attempt_leaves_sentinel_a_choice() -> None:
    world = with_three_replicas(0.03)
    clock, spare_epochs = FakeClock(world), []
    request = Request(NAME, not_after="02:00", not_after_s=clock.wall_s() + 25.0)
    running = Run(FakePool(world), request, clock, Timeline(clock))

    def get_stuck() -> None:
        spare_epochs.append(running.spare_epoch)
        world.nodes[R].stuck = True
        world.advance(2.0)

    world.faults.append(Fault("run", DEMOTE, OM, action=get_stuck))
    result = fail_over(running)
    assert (result["outcome"], running.record.plan.any_candidate) == ("switched", True), result["msg"]
    assert (bool(spare_epochs[0]), running.spare_epoch) == (True, None)
    assert_unharmed(world)


def test_priority_that_cannot_be_restored_at_first_is_restored_at_the_end() -> None:
    world = without_fsync_on_the_preferred_replica()
    refusal = Fault("refuse", "CONFIG SET replica-priority", S, error="LOADING the dataset")
    world.faults[:] = [Fault("run", TRIGGER, action=lambda: world.faults.append(refusal))]
    assert (run(world)["outcome"], world.nodes[S].settings["replica-priority"]) == ("switched", "100")


def test_run_warns_if_sentinel_cannot_be_kept_from_a_harmful_replica() -> None:
    for priority, master in (("100", S), ("111", R)):
        world = without_fsync_on_the_preferred_replica()
        world.faults.append(Fault("refuse", "CONFIG SET", S, error="NOPERM no permission", times=99))
        world.nodes[S].settings["replica-priority"] = priority
        world.advance(11.0)
        result = run(world)
        assert (result["outcome"], masters(world)) == ("switched", [master])
        warnings = [note for note in result["notes"] if note.startswith("warning")]
        assert [f"give {S} a replica-priority above 110" in it for it in warnings] == [True] * (master == S)


@pytest.mark.parametrize("stall_s", [22.0, 26.0, 30.0, 34.0])
@pytest.mark.parametrize("kind", ["stall_after", "kill_after"])
def test_promotion_long_after_the_hello_is_not_undone_by_sentinel(kind: str, stall_s: float) -> None:
    world = at_distance(0.0)
    world.faults.append(Fault(kind, HELLO, L0, delay_s=stall_s))
    if kind == "kill_after":
        killed(world, target=R)
        world.advance(stall_s)
    run(world, target=R)
    assert_unharmed(world)


@pytest.mark.parametrize("stall_s", [22.0, 26.0, 30.0, 34.0])
def test_result_is_true_if_the_promotion_itself_is_held_up(stall_s: float) -> None:
    world = at_distance(0.0)
    world.faults.append(Fault("stall", PROMOTE, R, alone=True, delay_s=stall_s))
    result = run(world, target=R)
    world.advance(45.0)
    assert not (result["lossless"] and world.lost())


@pytest.mark.parametrize("word", [HELLO, PROMOTE])
def test_replica_that_restarts_as_an_empty_master_is_demoted_before_another_is_promoted(word: str) -> None:
    world = at_distance(0.0)

    def restart() -> None:
        world.restart(world.nodes[R], None, [("history-x", 0.0)])
        # A full sync takes time, so the other replica keeps its data.
        world.nodes[S].stuck = True

    world.faults.append(Fault("run", word, alone=word == PROMOTE, action=restart))
    result = run(world, target=R, timeout_s=5.0)
    assert (result["lossless"], world.violations) == (False, [])
    assert any(f"{S}, which still had every write, became the master" in note for note in result["notes"])


@pytest.mark.parametrize("round_trip_s", [0.0, 0.08])
def test_writes_to_a_restarted_replica_are_reported_if_sentinel_promotes_another(round_trip_s: float) -> None:
    world = at_distance(round_trip_s)
    world.faults.append(Fault("run", TRIGGER, action=lambda: world.restart(world.nodes[R], None, [("history-x", 0.0)])))
    result = run(world, target=R)
    # If every node has copied the empty one, the run promotes none of them, and Sentinel fails over later.
    assert any(node.master is None for node in world.nodes.values()) or "all data may be lost" in result["msg"]
    world.advance(60)
    assert world.lost() > 0
    assert result["lossless"] is False
