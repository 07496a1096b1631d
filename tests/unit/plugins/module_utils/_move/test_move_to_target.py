# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""If Sentinel promotes another replica than was asked for, the run moves the master on from there, once. If it may not, it says so."""

from __future__ import annotations

from collections.abc import Callable, Collection
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.timeline import Timeline, TimelineEntry
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.request import Request
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import Snapshot
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move import move_to_target
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.context import Run
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.main import fail_over
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.move_to_target import SECOND_MOVE_WAIT_S
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.decide import decide
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.plan import Plan
from unit.answers import SentinelAnswers
from unit.builders import L0, L1, NAME, OM, S2, R, S
from unit.fake_connection import FakeClock, FakePool
from unit.faults import Fault, text
from unit.runs import LONG_ENOUGH_S, assert_never_split, assert_truthful, attempt, killed, late, masters, prefer, run
from unit.world import World

TRIGGER = f"SENTINEL FAILOVER {NAME}"
DEMOTE = "REPLICAOF 10."
PROMOTE = "REPLICAOF NO ONE"


def named(world: World) -> set[Address | None]:
    return {sentinel.named for sentinel in world.sentinels.values()}


def wait_until(world: World, come: Callable[[], bool]) -> None:
    """Let time pass until the condition is true."""
    deadline_s = world.now_s + 60.0
    while not come():
        assert world.now_s < deadline_s
        world.advance(0.005)


def steps(result: dict[str, Any]) -> list[str]:
    return [entry["step"] for entry in result["timeline"] if entry["kind"] == "step_begins"]


def test_second_switchover_reaches_target_if_sentinel_promoted_another_replica() -> None:
    world = World(1)
    late(world)
    result = run(world, target=R, expected_master=OM)
    assert (result["outcome"], result["error"], result["lossless"]) == ("switched", None, True)
    assert (result["old_master"], result["new_master"]) == (OM.as_result(), R.as_result())
    assert result["diff"] == {"before": {"master": str(OM)}, "after": {"master": str(R)}}
    assert named(world) == set(masters(world)) == {R}
    assert (world.lost(), len(world.sent(TRIGGER))) == (0, 2)
    assert_truthful(world, result)
    assert_never_split(world)


def test_result_reports_both_switchovers_and_longer_write_gap() -> None:
    world = World(1)
    late(world)
    result = run(world, target=R)
    assert f"Sentinel promoted {S} instead of {R}" in result["notes"]
    assert [note for note in result["notes"] if "writes were paused twice" in note]
    assert steps(result).count("fence") == 2
    assert [entry["subject"] for entry in result["timeline"] if entry["kind"] == "goes_on"] == [str(S)]
    assert result["plan"]["new_master"] == R.as_result()
    assert f"target={OM} expected_master={R}" in result["way_back"]
    gaps_ms = [float(word) for note in result["notes"] if "twice" in note for word in note.split() if word[0].isdigit()]
    assert len(gaps_ms) == 2
    assert result["write_gap_ms"] == max(gaps_ms)
    assert all(str(address) in result["lossless_reason"] for address in (S, R))


def test_second_switchover_lets_sentinel_promote_if_module_was_too_slow() -> None:
    """A host that is too slow each time would otherwise leave the master in the wrong place, and a rolling maintenance would stop there."""
    world = World(1)
    late(world)
    world.faults.append(Fault("stall", TRIGGER, times=9, delay_s=0.15))
    # Sentinel would choose another replica each time.
    world.nodes[R].settings["replica-priority"] = "200"
    result = run(world, target=R)
    assert (result["outcome"], result["new_master"], result["lossless"]) == ("switched", R.as_result(), True)
    assert result["promotion"] == "sentinel"
    assert result["promotion_reason"].startswith("Sentinel promoted another replica first"), "nobody has asked for that"
    assert world.lost() == 0
    assert {str(address): node.settings["replica-priority"] for address, node in world.nodes.items()} == {
        str(OM): "100",
        str(R): "200",
        str(S): "100",
    }
    assert_truthful(world, result)
    assert_never_split(world)


def test_replica_chosen_by_sentinel_stays_master_when_no_target_is_given() -> None:
    world = World(1)
    late(world)
    result = run(world)
    assert (result["outcome"], result["new_master"]) == ("switched", S.as_result())
    assert len(world.sent(TRIGGER)) == 1


def test_resumed_switchover_ending_on_avoided_host_switches_again() -> None:
    world = World(1)
    world.faults.append(Fault("kill_after", DEMOTE, OM))
    killed(world, target=R)
    result = run(world, avoid=(R.host,))
    assert (result["outcome"], result["old_master"], result["lossless"]) == ("switched", OM.as_result(), True)
    assert masters(world)[0] != R
    assert world.lost() == 0


def test_resumed_switchover_is_incomplete_if_all_hosts_are_avoided() -> None:
    world = World(1)
    world.faults.append(Fault("kill_after", DEMOTE, OM))
    killed(world, target=R)
    result = run(world, avoid=(R.host, OM.host, S.host))
    assert (result["outcome"], result["error"]) == ("incomplete", "master_elsewhere")
    assert f"the master is {R}, on a host to avoid" in result["msg"]
    assert masters(world) == [R]


def test_second_switchover_waits_until_sentinel_lists_replicas() -> None:
    world = World(1)
    late(world)
    world.faults.append(
        Fault("refuse", "SENTINEL REPLICAS", L0, skip=8, times=3, error="ERR No such master with that name")
    )
    result = run(world, target=R)
    assert (result["outcome"], result["new_master"]) == ("switched", R.as_result())


@pytest.mark.parametrize("how", ["dead", "silent"])
def test_interim_master_is_kept_if_target_becomes_unreachable(how: str) -> None:
    world = World(1)

    def fall() -> None:
        if how == "dead":
            world.nodes[R].alive = False
        else:
            world.cut_off.add(R)

    late(world, then=lambda: world.at(world.now_s + 1.6, fall))
    began_s = world.now_s
    result = run(world, target=R)
    assert (result["outcome"], result["new_master"], result["lossless"]) == ("incomplete", S.as_result(), True)
    assert named(world) == {S}
    assert world.lost() == 0
    assert world.now_s - began_s < 45 + SECOND_MOVE_WAIT_S + 10


def test_second_switchover_uses_fenced_strategy_even_with_accept_loss(monkeypatch: pytest.MonkeyPatch) -> None:
    """If the master dies before it is moved on, Sentinel recovers from that. Nobody has asked for a failover that may lose writes."""
    asked: list[Request] = []

    def decided(snapshot: Snapshot, request: Request, unsubscribed: Collection[Address]) -> Plan:
        asked.append(request)
        return decide(snapshot, request, unsubscribed)

    monkeypatch.setattr(move_to_target, "decide", decided)
    world = World(1)
    late(world)
    run(world, target=R, avoid=(OM.host,), accept_loss=True)
    assert [(it.strategy, it.target, it.avoid, it.expected_master) for it in asked] == [("fenced", R, (), S)]


def test_refused_second_switchover_is_reported_with_reason() -> None:
    world = World(1)
    late(world)
    world.faults.append(Fault("refuse", "CLIENT LIST", S, times=999, error="NOPERM none"))
    result = run(world, target=R)
    assert (result["outcome"], result["error"], result["lossless"]) == ("incomplete", "master_elsewhere", True)
    assert result["new_master"] == S.as_result()
    assert f"the master is {S}, not {R}" in result["msg"]
    assert [
        note
        for note in result["notes"]
        if note.startswith("the second switchover, to the requested node, was not made: ") and "NOPERM" in note
    ]
    assert steps(result).count("fence") == 1
    assert_never_split(world)


def run_told(
    world: World,
    on_entry: Callable[[TimelineEntry], None],
    stop_requested: Callable[[], bool] = lambda: False,
    **request: Any,
) -> dict[str, Any]:
    """Run the module, and hand on each entry of its timeline."""
    clock, pool = FakeClock(world), FakePool(world)
    wanted = Request(NAME, **{"timeout_s": LONG_ENOUGH_S, **request})
    try:
        return fail_over(Run(pool, wanted, clock, Timeline(clock, on_entry), stop_requested))
    finally:
        world.listeners.clear()
        pool.close()


def test_second_switchover_waits_for_sentinels_to_reconnect_to_old_master(monkeypatch: pytest.MonkeyPatch) -> None:
    """Until then it seems that Sentinel could not choose that node, so the move would neither wait for it nor raise its priority."""
    world, back_at_s = World(1), [0.0]
    late(world)
    row_of = SentinelAnswers._replica_row

    def shown(answers: SentinelAnswers, address: Address) -> list[str]:
        fields = row_of(answers, address)
        if address == OM and world.now_s < back_at_s[0]:
            fields[fields.index("flags") + 1] = "slave,disconnected"
        return fields

    def disconnect(entry: TimelineEntry) -> None:
        if entry.kind == "goes_on":
            back_at_s[0] = world.now_s + 0.9

    monkeypatch.setattr(SentinelAnswers, "_replica_row", shown)
    result = run_told(world, disconnect, target=R)
    assert (result["outcome"], result["new_master"], result["lossless"]) == ("switched", R.as_result(), True)
    assert [entry["subject"] for entry in result["timeline"] if entry["kind"] == "priority_raised"] == [str(OM)]


def test_cancelled_second_switchover_reports_leftover_priority_override() -> None:
    world = World(1)
    cut: list[bool] = []

    def cut_off() -> None:
        cut.append(True)
        world.cut_off.add(OM)

    raised = Fault(
        "run", "CONFIG SET replica-priority 1000000100", OM, action=lambda: world.at(world.now_s + 0.01, cut_off)
    )
    world.faults += [Fault("run", DEMOTE, OM, action=lambda: prefer(world, S)), raised]
    result = run_told(world, lambda _entry: None, lambda: bool(cut), target=R, promotion="sentinel")
    assert (result["outcome"], result["new_master"]) == ("incomplete", S.as_result())
    assert world.nodes[OM].settings["replica-priority"] == "1000000100"
    assert "the second switchover, to the requested node, was not made: the run was cancelled" in result["notes"]
    assert [note for note in result["notes"] if note.startswith(f"{OM}: set replica-priority back to 100")]


def test_write_gap_includes_pause_of_aborted_second_switchover() -> None:
    world = World(1)
    late(world)

    def stick(entry: TimelineEntry) -> None:
        if entry.kind == "step_begins" and entry.step == "fence" and not world.nodes[OM].is_master:
            world.nodes[R].stuck = True

    result = run_told(world, stick, target=R, catch_up_timeout_s=2.0)
    assert (result["outcome"], result["new_master"]) == ("incomplete", S.as_result())
    assert 1900 < result["write_gap_ms"] < 2100
    assert [note for note in result["notes"] if "writes were paused twice: 11" in note and " ms and 20" in note]


@pytest.mark.parametrize("kind", ["unknown", "aborted"])
def test_write_gap_is_none_if_duration_of_second_pause_is_unknown(kind: str) -> None:
    world = World(1)
    late(world)
    lost = Fault("hang_before", DEMOTE, S) if kind == "unknown" else Fault("refuse", DEMOTE, S, error="ERR no")

    def lose(entry: TimelineEntry) -> None:
        if entry.kind == "goes_on":
            world.faults.append(lost)
        if kind == "unknown" and lost.struck:
            world.cut_off.add(S)

    result = run_told(world, lose, target=R)
    assert lost.struck
    assert result["outcome"] == ("unknown" if kind == "unknown" else "incomplete")
    assert result["write_gap_ms"] is None
    assert [note for note in result["notes"] if note.endswith("ms and an unknown time")]


def test_write_gap_is_none_if_first_switchover_resumed_killed_run() -> None:
    world = World(1)
    world.faults.append(Fault("kill_after", DEMOTE, OM))
    killed(world, target=S)
    world.advance(10.0)
    result = run(world, target=R)
    assert (result["outcome"], result["write_gap_ms"]) == ("switched", None)
    assert result["fenced_at"] is not None
    assert [note for note in result["notes"] if "writes were paused twice: an unknown time and " in note]


def test_manual_failover_before_second_switchover_is_reported() -> None:
    world = World(1)
    late(world)

    def operator() -> None:
        prefer(world, OM)
        world.start_failover(world.sentinels[L1])

    def wait(entry: TimelineEntry) -> None:
        if entry.kind == "goes_on":
            shown = Fault("refuse", "SENTINEL REPLICAS", L0, times=6, error="ERR No such master with that name")
            world.faults.append(shown)
            world.at(world.now_s + 0.5, operator)

    result = run_told(world, wait, target=R)
    assert named(world) == {OM}
    assert (result["outcome"], result["error"], result["lossless"]) == ("incomplete", "moved_on", False)
    assert (result["new_master"], result["diff"]["after"]["master"]) == (OM.as_result(), str(OM))
    assert f"the master was moved to {S}, and another failover has since chosen {OM}" in result["msg"]
    assert result["way_back"] is None


def test_internal_exception_in_second_switchover_asks_for_bug_report(monkeypatch: pytest.MonkeyPatch) -> None:
    def fault(*_: object) -> None:
        raise KeyError("a fault")

    monkeypatch.setattr(move_to_target, "_refusal", fault)
    world = World(1)
    late(world)
    result = attempt(world, target=R)
    assert (result["outcome"], result["new_master"]) == ("incomplete", S.as_result())
    assert [note for note in result["notes"] if "KeyError in fault" in note and "please report it" in note]


def test_no_third_switchover_if_second_also_misses_target() -> None:
    world = World(1)
    late(world)
    world.faults.append(Fault("run", DEMOTE, S, action=lambda: prefer(world, OM)))
    world.faults.append(Fault("stall", TRIGGER, delay_s=0.15))
    result = run(world, target=R)
    assert (result["outcome"], result["new_master"], result["old_master"]) == (
        "incomplete",
        OM.as_result(),
        OM.as_result(),
    )
    assert result["way_back"] is None, "it is back already"
    assert len(world.sent(TRIGGER)) == 2
    assert world.lost() == 0


def test_possible_loss_in_first_switchover_is_still_reported_after_second() -> None:
    """R was a master, too, when Sentinel reported another replica. Nobody can show what a proxy has written to R."""
    world = World(2, priorities={R: 100, S: 50}, proxy=False)
    world.faults.append(Fault("kill_after", DEMOTE, OM))
    killed(world, target=R)
    world.promote(world.nodes[R])
    result = run(world, target=R, promotion="sentinel")
    assert (result["outcome"], result["new_master"], result["lossless"]) == ("switched", R.as_result(), False)
    assert f"Sentinel chose {S}" in result["lossless_reason"]
    assert_never_split(world)


def test_plain_failover_that_misses_target_gets_no_second_switchover() -> None:
    """A failover without a fence may have lost writes. A second one might lose more."""
    world = World(1)
    world.faults.append(Fault("run", TRIGGER, L0, action=lambda: prefer(world, S)))
    result = run(world, target=R, strategy="plain", accept_loss=True)
    assert (result["outcome"], result["new_master"]) == ("incomplete", S.as_result())
    assert len(world.sent(TRIGGER)) == 1


def test_no_second_switchover_to_target_on_avoided_host() -> None:
    """The run first finishes what an interrupted run began, whatever is asked for."""
    world = World(1)
    world.faults.append(Fault("kill_after", DEMOTE, OM))
    killed(world, target=S)
    result = run(world, target=R, avoid=(R.host,))
    assert (result["outcome"], result["error"], result["new_master"]) == (
        "incomplete",
        "master_elsewhere",
        S.as_result(),
    )
    assert f"{R} is on a host to avoid: name a target on another host" in result["msg"]
    assert masters(world) == [S]


def test_second_switchover_is_abandoned_promptly_if_master_has_two_names() -> None:
    """A master with two names is never moved, and the second name does not go away by itself."""
    world = World(1)
    world.faults.append(Fault("kill_after", DEMOTE, OM))
    killed(world, target=S)
    for sentinel in world.sentinels.values():
        sentinel.other_names = ("another",)
    began_s = world.now_s
    result = run(world, target=R)
    assert (result["plan"]["action"], result["outcome"], result["new_master"]) == (
        "finish",
        "incomplete",
        S.as_result(),
    )
    assert f"the master is {S}, not {R}" in result["msg"]
    assert world.now_s - began_s < SECOND_MOVE_WAIT_S


def test_no_second_switchover_after_joining_external_failover() -> None:
    world = World(1)
    for seen in world.sentinels[L1].seen.values():
        seen.at_s = world.now_s
    world.sentinels[L1].seen[S].priority = 1
    world.start_failover(world.sentinels[L1])
    result = run(world, target=R)
    assert (result["outcome"], result["new_master"]) == ("incomplete", S.as_result())
    assert not world.sent(TRIGGER)


def test_no_second_switchover_after_external_coordinated_failover() -> None:
    """A coordinated failover makes the old master a replica first, as the module does. So it looks like an interrupted run."""
    world = World(1)
    prefer(world, S)
    leader = world.sentinels[L1]
    leader.begin(forced=True)
    leader.hands_over = True
    wait_until(world, lambda: leader.state == "wait_promotion")
    assert not world.nodes[OM].is_master
    result = run(world, target=R)
    assert (result["plan"]["action"], result["outcome"], result["new_master"]) == (
        "join",
        "incomplete",
        S.as_result(),
    )
    assert f"the master is {S}, not {R}" in result["msg"]
    assert not world.sent(TRIGGER)


def test_no_second_switchover_after_external_failover_that_already_demoted_master() -> None:
    """The leader waits for a slow full synchronization. Another Sentinel reports the new master already, and has made the old one a replica."""
    world = World(1, replicas=(R, S, S2))
    prefer(world, S)
    slow = world.nodes[S2]
    slow.stuck, slow.linked = True, False
    world.start_failover(world.sentinels[L1])
    wait_until(world, lambda: not world.nodes[OM].is_master)
    assert world.sentinels[L1].state == "reconf_slaves"
    world.at(world.now_s + 5.0, lambda: setattr(slow, "stuck", False))
    result = run(world, target=R)
    assert (result["plan"]["action"], result["outcome"], result["new_master"]) == (
        "join",
        "incomplete",
        S.as_result(),
    )
    assert not world.sent(TRIGGER)


def test_second_switchover_follows_joined_failover_started_by_killed_run() -> None:
    """The old master follows R, as the interrupted run wanted. Sentinel would have made it follow the replica that it promoted."""
    world = World(1)
    world.faults.append(Fault("run", DEMOTE, OM, action=lambda: prefer(world, S)))
    world.faults.append(Fault("kill_after", TRIGGER))
    killed(world, target=R)
    wait_until(world, lambda: world.sentinels[L0].state == "reconf_slaves")
    result = run(world, target=R)
    assert (result["plan"]["action"], result["outcome"], result["new_master"]) == ("join", "switched", R.as_result())
    assert world.lost() == 0
    assert_never_split(world)


def test_run_refuses_to_join_failover_of_another_live_run() -> None:
    """Two live runs would undo each other's work: each would move the master on from where the other has moved it."""
    world = World(1)
    second: list[dict[str, Any]] = []

    def begin() -> None:
        heard = list(world.listeners)
        second.append(attempt(world, target=R, expected_master=OM))
        world.listeners[:] = heard

    waiting = Fault("run", "ROLE", S, alone=True, skip=3, times=0, action=begin)
    world.faults.append(waiting)
    clock, pool = FakeClock(world), FakePool(world)
    timeline = Timeline(clock, lambda entry: setattr(waiting, "times", 1) if entry.kind == "triggered" else None)
    first = fail_over(Run(pool, Request(NAME, target=S, promotion="sentinel", timeout_s=45.0), clock, timeline))
    pool.close()
    (result,) = second
    assert (result["outcome"], result["error"], result["plan"]["action"]) == ("refused", "another_run", "join")
    assert (result["changed"], result["repaired"]) == (False, [])
    assert (first["outcome"], first["new_master"], first["lossless"]) == ("switched", S.as_result(), True)
    assert f"Sentinel promoted {R} instead of {S}" not in first["notes"]
    assert (len(world.sent(TRIGGER)), masters(world), world.lost()) == (1, [S], 0)


def test_second_run_is_refused_while_first_run_still_waits_for_full_resync() -> None:
    """The first run still waits for a full synchronization. The priority that it has raised was not left by an interrupted run."""
    world = World(1, replicas=(R, S, S2))
    slow = world.nodes[S2]
    slow.data = [("history-of-its-own", 5.0)]
    slow.linked, slow.stuck = False, True
    second: list[dict[str, Any]] = []

    def begin() -> None:
        heard = list(world.listeners)
        world.at(world.now_s + 3.0, lambda: setattr(slow, "stuck", False))
        second.append(attempt(world, target=S))
        world.listeners[:] = heard

    copying = Fault("run", "INFO replication", S2, alone=True, skip=130, action=begin)
    world.faults.append(copying)
    first = run(world, target=R)
    (result,) = second
    assert (result["outcome"], result["error"]) == ("refused", "another_run")
    assert (result["changed"], result["repaired"]) == (False, [])
    assert (first["outcome"], first["new_master"], first["lossless"]) == ("switched", R.as_result(), True)
    assert masters(world) == [R]


def test_pending_replica_repair_does_not_undo_joined_failover() -> None:
    """The interrupted run moved the master to R, and S still follows the old one. Then an operator moves it to S: nobody may tell S to follow R."""
    world = World(1)
    world.faults.append(Fault("kill_before", f"REPLICAOF {R.host}", S))
    killed(world, target=R, expected_master=OM)
    world.advance(15.0)
    assert (masters(world), world.nodes[S].master) == ([R], OM)
    prefer(world, S)
    world.start_failover(world.sentinels[L1])
    result = run(world, target=R)
    assert (result["outcome"], result["new_master"]) == ("incomplete", S.as_result())
    assert masters(world) == [S]
    assert not [repair for repair in result["repaired"] if "follow" in repair]
    assert_truthful(world, result)


def test_cancelled_run_skips_second_switchover() -> None:
    world = World(1)
    asked: list[bool] = []
    late(world, then=lambda: asked.append(True))
    clock, pool = FakeClock(world), FakePool(world)
    result = fail_over(Run(pool, Request(NAME, target=R), clock, Timeline(clock), lambda: bool(asked)))
    pool.close()
    assert (result["outcome"], result["new_master"]) == ("incomplete", S.as_result())
    assert "the second switchover, to the requested node, was not made: the run was cancelled" in result["notes"]


def test_rerun_completes_interrupted_switchover_then_switches_to_new_target() -> None:
    world = World(1)
    world.faults.append(Fault("kill_after", DEMOTE, OM))
    killed(world, target=S)
    result = run(world, target=R)
    assert (result["outcome"], result["old_master"], result["new_master"]) == (
        "switched",
        OM.as_result(),
        R.as_result(),
    )
    assert result["lossless"]
    assert world.lost() == 0
    assert_never_split(world)


def test_resumed_switchover_ending_on_expected_master_switches_again() -> None:
    """Otherwise a playbook would take down the node that an interrupted run has made the master."""
    world = World(1)
    world.faults.append(Fault("kill_after", DEMOTE, OM))
    killed(world, target=R)
    result = run(world, expected_master=R)
    assert (result["outcome"], result["lossless"]) == ("switched", True)
    assert masters(world) != [R]
    assert result["new_master"] == masters(world)[0].as_result()
    assert world.lost() == 0
    assert_never_split(world)


def moved_on() -> World:
    world = World(1)
    late(world)
    run(world, target=R)
    return world


def moments() -> list[int]:
    """The messages before which a run is killed: all from the trigger on, without questions that only repeat one of the last dozen."""
    sent = [(server, [text(command) for command in commands]) for _at_s, server, commands in moved_on().exchanges]
    triggered = next(number for number, (_server, commands) in enumerate(sent) if TRIGGER in commands)
    return [number for number in range(triggered, len(sent) - 2) if sent[number] not in sent[number - 12 : number]]


@pytest.mark.parametrize("number", moments())
def test_reruns_reach_target_after_kill_at_any_command(number: int) -> None:
    world = World(1)
    late(world)
    world.faults.append(Fault("kill_before", "", skip=number))
    killed(world, target=R)
    world.advance(number % 7)
    result = run(world, target=R)
    if result["outcome"] == "incomplete":
        # The old master already follows the promoted replica, as after a failover by Sentinel. Nobody can tell any more who began this one.
        assert result["plan"]["action"] == "join"
        assert f"the master is {S}, not {R}" in result["msg"]
        result = run(world, target=R)
    assert result["outcome"] in ("switched", "unchanged"), result["msg"]
    assert masters(world) == [R]
    assert world.lost() == 0
    assert_never_split(world)


def test_loss_in_rollback_of_second_switchover_is_reported() -> None:
    world = World(1)
    late(world)
    promote = world.promote

    def promote_and_crash(node: Any) -> None:
        promote(node)
        if node.address == R:
            world.at(world.now_s + 0.05, lambda: setattr(node, "alive", False))

    world.promote = promote_and_crash
    result = run(world, target=R)
    assert world.lost() > 0
    assert (result["error"], result["lossless"]) == ("master_elsewhere", False)
