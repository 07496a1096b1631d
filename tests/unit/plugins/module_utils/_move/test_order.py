# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The order of the critical section, with direct clients and a leader that would promote another replica: never two masters, and few round trips."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterable
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.timeline import Timeline, TimelineEntry
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.request import Request
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.context import Run
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.main import fail_over
from unit.builders import L0, L1, L2, NAME, OM, R, S
from unit.fake_connection import FakeClock, FakePool
from unit.faults import Fault, Killed, text
from unit.runs import assert_never_split, assert_truthful, killed, late, masters, named, prefer, run
from unit.world import World

PAUSE = "CLIENT PAUSE 1250"
DEMOTE = "REPLICAOF 10."
TRIGGER = f"SENTINEL FAILOVER {NAME}"
HELLO = f",{NAME},{R.host},{R.port},"
PROMOTE = "REPLICAOF NO ONE"
ROUND_TRIP_S = 0.01


def contested(seed: int = 1, **options: Any) -> World:
    """A deployment whose Sentinels would promote S. The runs here are told to promote R."""
    world = World(seed, priorities={R: 110, S: 100}, **options)
    prefer(world, S)
    return world


def number_of(world: World, word: str, server: Address) -> int:
    """The number of the first message with this word to a server. Commands that are only tried do not count."""
    return next(
        number
        for number, (_at_s, to, commands) in enumerate(world.exchanges)
        if to == server and ("DISCARD",) not in commands and any(word in text(it) for it in commands)
    )


def critical_section(world: World, fence: str = PAUSE) -> range:
    """Move the master. Return the numbers of the messages from the fence to the last Sentinel."""
    assert run(world, target=R)["promotion"] == "program"
    return range(number_of(world, fence, OM), number_of(world, HELLO, L2) + 1)


def in_sequence(world: World, numbers: Iterable[int]) -> int:
    """In how many round trips these messages were sent."""
    return len({world.exchanges[number][0] for number in numbers})


@pytest.mark.parametrize(("ahead", "round_trips"), [(0, 6), (3, 7)], ids=["usual", "shared epochs"])
def test_write_pause_spans_expected_number_of_round_trips(ahead: int, round_trips: int) -> None:
    world = contested()
    world.latency_s = ROUND_TRIP_S
    world.sentinels[L0].current_epoch += ahead
    assert in_sequence(world, critical_section(world)) == round_trips
    # Writes stop with the first message, and go on with the last.
    assert world.writes_refused_s == pytest.approx((round_trips - 1) * ROUND_TRIP_S)


def test_no_threads_are_used_during_write_pause(monkeypatch: pytest.MonkeyPatch) -> None:
    world, in_threads = contested(), []
    gather = FakePool.gather

    def noted(pool: FakePool, keys: Iterable[Any], ask: Callable[[Any], Any]) -> dict[Any, Any]:
        before = len(world.exchanges)
        answers = gather(pool, keys, ask)
        in_threads.extend(range(before, len(world.exchanges)))
        return answers

    monkeypatch.setattr(FakePool, "gather", noted)
    section = critical_section(world)
    assert in_threads
    assert not set(section) & set(in_threads)


def test_kill_leaves_no_master_only_just_before_failover_command_or_promotion() -> None:
    pattern, stranded = contested(), []
    for number in critical_section(pattern):
        world = contested()
        world.faults.append(Fault("kill_before", "", skip=number))
        killed(world, target=R)
        world.advance(3.0)
        # A kill before the first message of a round trip stands for the whole wait before it.
        if not masters(world) and pattern.exchanges[number][0] > pattern.exchanges[number - 1][0]:
            stranded.append(text(pattern.exchanges[number][2][0]))
    assert stranded == [TRIGGER, PROMOTE]


FAULTS = [
    *((kind, 0.0) for kind in ("refuse", "lose_before", "lose_after", "hang_before", "hang_after")),
    *((kind, 0.0) for kind in ("die_before", "die_after", "kill_after")),
    *((kind, delay_s) for kind in ("stall", "late", "freeze") for delay_s in (0.3, 2.4)),
]
FAULTS_OF_THE_FENCE = [("hang_before", 0.0), ("lose_after", 0.0), ("late", 2.4)]
"""The fence by settings differs only until the demotion."""


@pytest.mark.parametrize(
    ("modern", "kind", "delay_s"), [*((True, *it) for it in FAULTS), *((False, *it) for it in FAULTS_OF_THE_FENCE)]
)
def test_single_fault_during_write_pause_causes_no_split_brain_or_avoidable_loss(
    modern: bool, kind: str, delay_s: float
) -> None:
    for number in critical_section(contested(modern=modern), PAUSE if modern else "min-replicas-to-write 2000"):
        world = contested(modern=modern)
        world.faults.append(Fault(kind, "", skip=number, delay_s=delay_s))
        with contextlib.suppress(Killed):
            result = run(world, target=R)
            assert result["lossless"] is not True or not masters(world) or world.lost() == 0, (number, result["msg"])
            if not kind.startswith("die"):
                assert_truthful(world, result)
        assert_never_split(world)
        # What only a dying master had is lost, with or without a move.
        assert world.lost() <= (100 if kind.startswith("die") else 0), number


# ---- killed between the hello and the promotion ----------------------------------------------------------------------


@pytest.mark.parametrize("request_of", [{"target": R}, {"expected_master": OM}, {"avoid": (OM.host,)}])
@pytest.mark.parametrize("replicas", [(R,), (R, S)], ids=["one replica", "two replicas"])
@pytest.mark.parametrize("after_s", [0.0, 3.0, 15.0], ids=["the leader knows", "all know", "all see a replica"])
@pytest.mark.parametrize("modern", [True, False], ids=["7.0", "6.0"])
def test_rerun_immediately_promotes_replica_already_announced_to_sentinels(
    modern: bool, after_s: float, replicas: tuple[Address, ...], request_of: dict[str, Any]
) -> None:
    world = World(1, replicas=replicas, modern=modern)
    world.faults.append(Fault("kill_before", PROMOTE, R, alone=True))
    killed(world, target=R)
    world.advance(after_s)
    assert (masters(world), named(world)) == ([], {R} if after_s else {OM, R})
    refused_s = world.writes_refused_s
    result = run(world, **request_of)
    assert (result["outcome"], result["plan"]["action"], result["lossless"]) == ("switched", "finish", True), result
    assert (result["old_master"], result["new_master"]) == (OM.as_result(), R.as_result())
    assert world.writes_refused_s - refused_s < 0.1
    assert len(world.sent(TRIGGER)) == 1
    assert [node.rewritten_master for node in world.nodes.values()] == [node.master for node in world.nodes.values()]
    assert_truthful(world, result)
    assert_never_split(world)
    assert world.lost() == 0


def test_the_next_run_keeps_a_replica_that_has_become_a_master_meanwhile() -> None:
    world = contested()
    world.faults.append(Fault("kill_before", PROMOTE, R, alone=True))
    killed(world, target=R)
    world.promote(world.nodes[S])
    result = run(world, expected_master=OM)
    assert (result["outcome"], masters(world), named(world)) == ("switched", [S], {S})
    assert_never_split(world)
    assert world.lost() == 0


# ---- messages that are held up ---------------------------------------------------------------------------------------


@pytest.mark.parametrize("delay_s", [0.11, 0.2, 0.3, 1.0, 1.9])
@pytest.mark.parametrize("kind", ["stall", "late"])
def test_delayed_hello_to_leader_still_ends_on_target_without_loss(kind: str, delay_s: float) -> None:
    for seed in range(2):
        world = contested(seed)
        world.faults.append(Fault(kind, HELLO, L0, delay_s=delay_s))
        result = run(world, target=R)
        assert (result["outcome"], result["lossless"], masters(world)) == ("switched", True, [R]), result
        assert world.writes_refused_s < 5
        assert_never_split(world)
        assert world.lost() == 0


@pytest.mark.parametrize(("modern", "word"), [(True, DEMOTE), (False, DEMOTE), (False, "min-replicas-to-write 2000")])
def test_delayed_transaction_does_not_execute_after_run_aborts(modern: bool, word: str) -> None:
    world = World(1, modern=modern)
    world.faults.append(Fault("late", word, OM, delay_s=8.0, times=3))
    result = run(world)
    assert result["outcome"] == "aborted"
    world.advance(10.0)
    assert (masters(world), world.demotions, world.nodes[OM].fenced) == ([OM], [], False)


def test_delayed_demotion_is_cancelled_and_retried_before_pause_expires() -> None:
    world = World(1)
    world.faults.append(Fault("late", DEMOTE, OM, delay_s=1.5))
    result = run(world)
    assert (result["outcome"], result["lossless"], len(world.demotions)) == ("switched", True, 1)
    assert world.writes_refused_s < 1.25


@pytest.mark.parametrize("promotion", ["program", "sentinel"])
def test_delayed_failover_command_is_cancelled_before_trying_another_sentinel(promotion: str) -> None:
    world = contested()
    world.faults.append(Fault("late", TRIGGER, delay_s=9.0))
    result = run(world, promotion=promotion)
    assert (result["outcome"], result["lossless"]) == ("switched", True)
    assert result["write_gap_ms"] < 4000
    assert_never_split(world)
    assert len(world.failovers) == 1


@pytest.mark.parametrize("step", ["discover", "recheck"])
def test_external_failover_before_second_switchover_leaves_one_master(step: str) -> None:
    world = World(1)
    late(world)

    def interfere() -> None:
        prefer(world, R)
        world.start_failover(world.sentinels[L2])

    word = "CKQUORUM" if step == "discover" else "ROLE"
    rival = Fault("run", word, alone=step == "recheck", action=interfere)
    clock, pool = FakeClock(world), FakePool(world)
    moves_on = []

    def arm(entry: TimelineEntry) -> None:
        moves_on.append(entry.kind == "goes_on")
        if any(moves_on) and (entry.kind, entry.step) == ("step_begins", step) and rival not in world.faults:
            world.faults.append(rival)

    result = fail_over(Run(pool, Request(NAME, target=R), clock, Timeline(clock, arm)))
    assert (result["error"], result["lossless"], masters(world)) == ("moved_on", False, [R])


def test_outcome_is_unknown_if_delayed_demotion_cannot_be_cancelled() -> None:
    world = World(1)
    world.faults += [Fault("late", DEMOTE, OM, delay_s=8.0), Fault("refuse", "CLIENT KILL ID", OM, times=999)]
    result = run(world)
    assert (result["outcome"], result["error"]) == ("unknown", "demotion_in_doubt")


@pytest.mark.parametrize("promotion", ["program", "sentinel"])
@pytest.mark.parametrize("after_s", [0.0, 0.0001, 0.0003, 0.1, 0.2, 0.4])
def test_leader_stalling_into_tilt_keeps_write_gap_below_five_seconds(after_s: float, promotion: str) -> None:
    world = contested()

    def stand_still() -> None:
        leader = world.sentinels[L0 if promotion == "program" else L1]
        leader.frozen = leader.tilt = True
        world.at(world.now_s + 2.5, leader.thaw)

    world.faults.append(Fault("run", TRIGGER, action=lambda: world.at(world.now_s + after_s, stand_still)))
    result = run(world, promotion=promotion)
    assert (result["outcome"], result["lossless"]) == ("switched", True), result
    assert (result["write_gap_ms"] or 0) < 5000
    assert_never_split(world)
    assert world.lost() == 0


def test_module_promotes_if_leader_accepts_hello_late_and_then_freezes() -> None:
    # With this seed, no Sentinel's own hello tells the leader of the reserved epoch before the trigger.
    world = contested(seed=2)

    def fall_silent() -> None:
        world.at(world.now_s, lambda: setattr(world.sentinels[L0], "frozen", True))

    world.latency_s = 0.051
    world.faults.append(Fault("run", HELLO, L0, action=fall_silent))
    result = run(world, target=R, promotion="program")
    assert (result["promotion"], result["lossless"], masters(world)) == ("program", True, [R])
    assert world.writes_refused_s < 3


# ---- the replica fails when the leader reports it already --------------------------------------------------------------


@pytest.mark.parametrize("kind", ["refuse", "die_before"])
def test_failed_promotion_rolls_back_to_old_master(kind: str) -> None:
    world = contested()
    world.faults.append(Fault(kind, PROMOTE, R, alone=True, times=9))
    result = run(world, target=R)
    assert (result["outcome"], masters(world), named(world)) == ("aborted", [OM], {OM})
    assert world.nodes[OM].rewritten_master is None
    assert world.writes_refused_s < 1
    assert_never_split(world)
    assert world.lost() == 0


def test_no_other_node_is_promoted_if_target_becomes_unreachable_during_promotion() -> None:
    world = contested()
    world.faults.append(Fault("run", PROMOTE, R, alone=True, action=lambda: world.cut_off.add(R)))
    result = run(world, target=R)
    assert (result["outcome"], result["error"]) == ("unknown", "promotion_in_doubt")
    assert [to for _s, to, commands in world.exchanges if commands == [("REPLICAOF", "NO", "ONE")]] == [R]
    assert_never_split(world)
    assert world.lost() == 0


@pytest.mark.parametrize("promotion", ["program", "sentinel"])
@pytest.mark.parametrize("restarted", [R, S])
def test_switchover_is_lossless_if_replica_restarts_and_resyncs_during_pause(
    restarted: Address, promotion: str
) -> None:
    world = World(1)
    node = world.nodes[restarted]
    world.faults.append(Fault("run", PAUSE, OM, action=lambda: world.restart(node, OM, [("history-x", 0.0)])))
    result = run(world, target=R, promotion=promotion)
    assert (result["outcome"], result["lossless"], result["promotion"]) == ("switched", True, promotion), result
    assert_never_split(world)
    assert world.lost() == 0


def test_replica_promoted_after_restart_with_full_data_stays_master() -> None:
    world = World(1, replicas=(R,))
    node = world.nodes[R]
    world.faults.append(Fault("run", TRIGGER, action=lambda: world.restart(node, OM, list(node.data))))
    result = run(world)
    assert (result["error"], result["lossless"], masters(world)) == ("new_master_restarted", False, [R])
    assert_never_split(world)
    assert world.lost() == 0


def test_loss_is_reported_if_target_restarts_as_empty_master() -> None:
    world = World(1, replicas=(R,))

    def restart() -> None:
        world.follow(world.nodes[OM], OM)
        world.restart(world.nodes[R], None, [("history-x", 0.0)])

    world.faults.append(Fault("run", TRIGGER, action=restart))
    result = run(world)
    assert world.lost() > 0
    assert result["lossless"] is False


def test_possible_loss_is_reported_if_master_restarts_during_write_pause() -> None:
    world = World(1)
    saved = [("history-0", 300_000.0)]
    world.faults.append(Fault("run", DEMOTE, OM, action=lambda: world.restart(world.nodes[OM], None, saved)))
    result = run(world)
    assert (result["outcome"], result["error"], result["lossless"]) == ("aborted", "demotion_lost", False)


def test_promotion_event_for_another_replica_is_reported_as_possible_loss() -> None:
    """Another failover has made that replica follow the new master, so no look of the run shows it as a master."""
    world = World(1)

    def promote_for_a_moment() -> None:
        world.sentinels[L1]._publish_replica("+failover-state-wait-promotion", S)

    world.faults.append(Fault("run", "CLIENT KILL TYPE normal", OM, action=promote_for_a_moment))
    result = run(world, target=R)
    assert (result["outcome"], result["lossless"]) == ("switched", False)
    assert f"{S} was a master too" in result["lossless_reason"]


# ---- the files -------------------------------------------------------------------------------------------------------


def test_the_role_of_the_old_master_is_saved_with_its_demotion() -> None:
    world = World(1)
    world.faults.append(Fault("kill_after", DEMOTE, OM))
    killed(world, target=R)
    assert world.nodes[OM].rewritten_master == R


@pytest.mark.parametrize("refusals", [0, 9], ids=["moved", "rolled back"])
def test_no_config_rewrite_is_sent_with_rewrite_config_false(refusals: int) -> None:
    world = World(1)
    world.faults.append(Fault("refuse", TRIGGER, times=refusals))
    result = run(world, rewrite_config=False)
    assert result["outcome"] == ("aborted" if refusals else "switched")
    assert not [it for _s, _to, it in world.exchanges if ("CONFIG", "REWRITE") in it and ("DISCARD",) not in it]
