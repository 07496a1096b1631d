# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Many moves at once: how many run in parallel, in which order, when no further one begins, and which events each gets."""

from __future__ import annotations

import threading
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from functools import partial
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.clock import Clock
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.options import ConnectionOptions
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.pool import ConnectionPool
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.snapshots import take_snapshot
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.timeline import Timeline
from ansible_collections.redis_ha.sentinel.plugins.module_utils._drain import main as drain_main
from ansible_collections.redis_ha.sentinel.plugins.module_utils._drain.main import (
    EVENTS_LOST_CHANNEL,
    Events,
    Moves,
    drain,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._drain.placement import DrainPlan, DrainRequest, Row
from ansible_collections.redis_ha.sentinel.plugins.module_utils._drain.result import Ended, drain_result
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.entry_kinds import EntryKind
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import LinkError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import Event
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.request import Request
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.context import Run, Shared
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.main import fail_over
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.plan import Action, Plan
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.commands import PROBED_COMMANDS
from unit.builders import L0, L2, NAME, OM, R, S
from unit.fake_connection import FakeClock, FakePool
from unit.faults import Fault
from unit.runs import assert_never_split, late, masters, prefer, run
from unit.world import World

LONG_S = 20.0


class ScriptedMoves(Moves):
    """Moves no master. A test sets how each move ends and how long it takes. The moves that begin and end are recorded."""

    outcomes: dict[str, str]
    begun: list[str]
    ended: list[Ended]
    running: set[str]
    at_once: list[int]
    """For each move that begins, how many are under way then, with this one."""
    meet: threading.Barrier | None = None
    lasts_s = 0.0
    recheck_ms = 1.0

    def _move(self, pool: ConnectionPool, row: Row) -> dict[str, Any]:
        self.begun.append(row.name)
        self.running.add(row.name)
        self.at_once.append(len(self.running))
        if self.meet is not None:
            self.meet.wait()
        time.sleep(self.lasts_s)
        self.running.remove(row.name)
        outcome = self.outcomes.get(row.name, "switched")
        return {
            "outcome": outcome,
            "error": None,
            "failed": outcome != "switched",
            "phases_ms": {"recheck": self.recheck_ms},
        }


def moves(stop_requested: Callable[[], bool] = lambda: False, **request: Any) -> ScriptedMoves:
    pool = ConnectionPool(ConnectionOptions(()))
    ended: list[Ended] = []
    wanted = DrainRequest(("10.0.0.1",), Request(""), **request)
    made = ScriptedMoves(pool, wanted, Clock(), stop_requested, {}, 0.0, began_s=0.0, on_ended=ended.append)
    made.outcomes, made.begun, made.ended, made.running, made.at_once = {}, [], ended, set(), []
    return made


def rows(count: int) -> list[Row]:
    return [Row(f"m-{number}", Request(f"m-{number}"), Plan(Action.MOVE, OM)) for number in range(count)]


def test_drain_runs_max_parallel_switchovers_concurrently() -> None:
    """Each move waits for three others. If fewer than four ran at once, none would ever end."""
    made = moves(max_parallel=4)
    made.meet = threading.Barrier(4, timeout=LONG_S)
    assert len(made.make(rows(8))) == 8


def test_drain_never_exceeds_max_parallel() -> None:
    """Each of the many moves lasts long enough for a third one to begin beside it, if it could."""
    made = moves(max_parallel=2)
    made.lasts_s = 0.001
    made.make(rows(60))
    assert max(made.at_once) <= 2


def test_drain_becomes_serial_when_servers_reply_slowly() -> None:
    """The first two moves may begin in parallel. All others begin after the first one has ended, and that one was slow."""
    made = moves(max_parallel=2)
    made.lasts_s, made.recheck_ms = 0.001, 500.0
    made.make(rows(60))
    assert set(made.at_once[2:]) == {1}


def test_serial_drain_keeps_planned_order() -> None:
    made = moves(max_parallel=1)
    made.make(rows(5))
    assert made.begun == [f"m-{number}" for number in range(5)]


def test_drain_continues_after_failed_switchover() -> None:
    made = moves(max_parallel=1)
    made.outcomes = {"m-1": "aborted"}
    assert len(made.make(rows(4))) == 4


def test_progress_is_reported_once_per_finished_switchover_with_total() -> None:
    made = moves(max_parallel=2)
    made.make(rows(3))
    assert [(ended.count, ended.of) for ended in made.ended] == [(1, 3), (2, 3), (3, 3)]
    assert {ended.row.name for ended in made.ended} == {"m-0", "m-1", "m-2"}


def test_stop_on_failure_starts_no_switchover_after_first_failure() -> None:
    made = moves(max_parallel=1, stop_on_failure=True)
    made.outcomes = {"m-1": "aborted"}
    assert list(made.make(rows(4))) == ["m-0", "m-1"]


def test_stop_request_is_checked_before_each_switchover() -> None:
    made: ScriptedMoves = moves(lambda: len(made.begun) >= 2, max_parallel=1)
    assert list(made.make(rows(4))) == ["m-0", "m-1"]


def test_empty_drain_plan_returns_no_results() -> None:
    assert moves().make([]) == {}


@pytest.mark.parametrize(("max_parallel", "prepared"), [(1, 1), (2, 16), (4, 16), (20, 20)])
def test_waits_for_sentinel_overlap_and_switchovers_keep_to_max_parallel(
    monkeypatch: pytest.MonkeyPatch, max_parallel: int, prepared: int
) -> None:
    all_wait = threading.Barrier(prepared, timeout=LONG_S)
    begun, switching, counts = set(), set(), []

    def waiting_move(run: Run) -> dict[str, Any]:
        begun.add(name := run.request.master_name)
        with run.shared.step_aside():
            all_wait.wait()
        switching.add(name)
        time.sleep(0.001)
        counts.append((len(begun), len(switching)))
        switching.remove(name)
        begun.remove(name)
        return {"outcome": "switched", "error": None, "phases_ms": {}}

    monkeypatch.setattr(drain_main, "fail_over", waiting_move)
    monkeypatch.setattr(ScriptedMoves, "_move", Moves._move)
    made, to_do = moves(max_parallel=max_parallel), rows(3 * prepared)
    made.snapshots = dict.fromkeys(row.name for row in to_do)
    assert len(made.make(to_do)) == len(to_do)
    most_begun, most_switching = map(max, zip(*counts, strict=True))
    assert most_begun == prepared
    assert most_switching <= max_parallel


# ---- one of the moves ------------------------------------------------------------------------------------------------


def test_switchover_reuses_snapshot_and_holds_shared_pause_lock_until_sentinels_agree() -> None:
    """A move holds the shared write pause from the last poll before the fence until every Sentinel reports the new master."""
    world = World()
    pool, clock = FakePool(world), FakeClock(world)
    snapshot = take_snapshot(pool, NAME, PROBED_COMMANDS)
    timeline = Timeline(clock)
    kinds: dict[str, list[str]] = {}

    @contextmanager
    def write_pause() -> Iterator[None]:
        kinds["before"] = [entry["kind"] for entry in timeline.as_result()]
        yield
        kinds["after"] = [entry["kind"] for entry in timeline.as_result()]

    run = Run(pool, Request(NAME), clock, timeline, shared=Shared(snapshot, write_pause=write_pause))
    try:
        result = fail_over(run)
    finally:
        pool.close()
    assert result["outcome"] == "switched"
    assert run.snapshot is snapshot
    held = kinds["after"][len(kinds["before"]) :]
    assert EntryKind.FENCE_RAISED not in kinds["before"]
    assert EntryKind.FENCE_RAISED in held
    assert EntryKind.AGREED in held
    assert EntryKind.DISCONNECTED not in held


def test_promotion_by_sentinel_does_not_take_shared_pause_lock() -> None:
    world = World()
    pool, clock = FakePool(world), FakeClock(world)

    def write_pause() -> AbstractContextManager[object]:
        raise AssertionError("it takes more than a second, and is Sentinel's own time")

    request = Request(NAME, promotion="sentinel")
    run = Run(pool, request, clock, Timeline(clock), shared=Shared(write_pause=write_pause))
    try:
        assert fail_over(run)["outcome"] == "switched"
    finally:
        pool.close()


# ---- events ----------------------------------------------------------------------------------------------------------


class Stations(ConnectionPool):
    """Sentinels that send the events that a test chooses."""

    def __init__(self, *unsubscribed: Address) -> None:
        super().__init__(ConnectionOptions(()))
        self.unsubscribed = unsubscribed
        self.on_event: list[Callable[[Address, float, Event], None]] = []

    def listen(self, address: Address, on_event: Callable[[Address, float, Event], None]) -> None:
        if address in self.unsubscribed:
            raise LinkError(str(address), "subscribing to its events failed: no")
        self.on_event.append(on_event)

    def send(self, channel: str, master_name: str) -> None:
        self.on_event[-1](L0, 1.0, Event(channel, "", master_name, None))


def hear(channels: list[str], _address: Address, _at_s: float, event: Event) -> None:
    channels.append(event.channel)


def test_switchover_receives_only_global_events_and_events_of_own_master() -> None:
    pool = Stations()
    events, heard = Events(pool), dict[str, list[str]]()
    for name in ("m-0", "m-1"):
        heard[name] = []
        events.subscribe(name, L0, partial(hear, heard[name]))
    pool.send("+new-epoch", "")
    pool.send("+try-failover", "m-0")
    pool.send("+try-failover", "m-7")
    events.leave("m-0")
    pool.send("+switch-master", "m-0")
    assert heard == {"m-0": ["+new-epoch", "+try-failover"], "m-1": ["+new-epoch"]}


def test_sentinel_subscription_is_shared_and_reopened_after_disconnect() -> None:
    pool = Stations()
    events = Events(pool)
    for name in ("m-0", "m-1"):
        events.subscribe(name, L0, lambda *_event: None)
    assert len(pool.on_event) == 1
    pool.send(EVENTS_LOST_CHANNEL, "")
    events.subscribe("m-2", L0, lambda *_event: None)
    assert len(pool.on_event) == 2


def test_failed_sentinel_subscription_raises_for_every_switchover() -> None:
    events = Events(Stations(L0))
    for name in ("m-0", "m-1"):
        with pytest.raises(LinkError, match="subscribing to its events failed"):
            events.subscribe(name, L0, lambda *_event: None)


# ---- a whole drain ---------------------------------------------------------------------------------------------------


class DrainedPool(FakePool):
    """The clients of a drain. Each thread has its own clients, on the same model."""

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.others: list[FakePool] = []

    def another(self) -> FakePool:
        self.others.append(FakePool(self._world))
        return self.others[-1]


def drained(
    world: World, hosts: tuple[str, ...], check_mode: bool = False, **request: Any
) -> tuple[DrainPlan, dict[str, dict[str, Any]], list[Ended]]:
    """Drain hosts of the model, one move at a time, because the model knows no threads."""
    pool, ended = DrainedPool(world), list[Ended]()
    wanted = DrainRequest(hosts, Request(""), (NAME,), max_parallel=1, **request)
    try:
        plan, results = drain(pool, wanted, FakeClock(world), check_mode, on_ended=ended.append)
    finally:
        pool.close()
    assert not [client for other in pool.others for client in other._fakes.values() if client._connection is not None]
    return plan, results, ended


def assert_untouched(world: World) -> None:
    assert (world.failovers, world.demotions, masters(world)) == ([], [], [OM])
    assert world.nodes[OM].pause_until_s == 0.0
    assert all(node.settings == node.rewritten for node in world.nodes.values())


def test_drain_moves_master_off_host_without_data_loss() -> None:
    world = World()
    plan, results, ended = drained(world, (OM.host,))
    assert [(row.name, row.action) for row in plan.rows] == [(NAME, Action.MOVE)]
    assert (results[NAME]["outcome"], results[NAME]["lossless"]) == ("switched", True)
    assert masters(world) == [R]
    assert world.lost() == 0
    (told,) = [one.as_result() for one in ended]
    assert (told["count"], told["of"], told["master"]["outcome"]) == (1, 1, "switched")
    assert told["at_ms"] >= results[NAME]["write_gap_ms"]
    assert_never_split(world)


def test_drain_falls_back_to_another_replica_if_planned_target_lags() -> None:
    """The drain has chosen it to spread the masters. The caller has not."""
    world = World()
    world.nodes[R].delay_s = 2.0
    _plan, results, _ended = drained(world, (OM.host,))
    assert (results[NAME]["outcome"], results[NAME]["lossless"], masters(world)) == ("switched", True, [S])
    assert world.lost() == 0


def test_drain_switches_again_to_planned_target_if_sentinel_promoted_another_replica() -> None:
    world = World()
    late(world)
    _plan, results, ended = drained(world, (OM.host,))
    assert (results[NAME]["outcome"], results[NAME]["new_master"]) == ("switched", R.as_result())
    assert (results[NAME]["lossless"], world.lost(), masters(world)) == (True, 0, [R])
    assert len(ended) == 1
    assert_never_split(world)


def with_far_sentinel() -> World:
    world = World(1)
    world.distance_s = {L2: 0.06}
    return world


@pytest.mark.parametrize("far", [(L2,), (OM,), (R,), (S,), (L2, OM, R, S)])
@pytest.mark.parametrize(("stall_s", "at_once"), [(0.0, 3), (0.1, 1)])
def test_drain_slows_down_for_load_but_not_for_distance(
    monkeypatch: pytest.MonkeyPatch, far: tuple[Address, ...], stall_s: float, at_once: int
) -> None:
    world, pace, paces = World(1), drain_main.pace, set()
    world.distance_s = dict.fromkeys(far, 0.06)
    world.faults.append(Fault("stall", "ROLE", OM, alone=True, delay_s=stall_s, times=9))
    monkeypatch.setattr(drain_main, "pace", lambda _now, _most, busy_ms: paces.add(pace(2, 4, busy_ms)) or 1)
    drained(world, (OM.host,))
    assert paces - {2} == {at_once}


def before_next_turn(monkeypatch: pytest.MonkeyPatch, world: World, action: Callable[[Moves], object]) -> None:
    """Stand in for what other masters do while this one has raised a priority and waits for its turn."""
    take_turn = Moves._take_turn

    def delayed(self: Moves) -> None:
        if world.nodes[S].settings["replica-priority"] != "100":
            action(self)
        take_turn(self)

    monkeypatch.setattr(Moves, "_take_turn", delayed)


def test_stop_on_failure_calls_off_a_waiting_switchover_and_restores_priorities(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    world = with_far_sentinel()
    before_next_turn(monkeypatch, world, lambda made: made._failed.set())
    _plan, results, ended = drained(world, (OM.host,), stop_on_failure=True)
    assert (results, ended) == ({}, [])
    assert_untouched(world)


@pytest.mark.parametrize(("priority", "master"), [("100", R), ("0", None)])
def test_switchover_is_checked_again_if_its_turn_comes_late(
    monkeypatch: pytest.MonkeyPatch, priority: str, master: Address | None
) -> None:
    world = with_far_sentinel()

    def long_wait(_made: Moves) -> None:
        world.nodes[R].settings["replica-priority"] = priority
        world.advance(60.0)

    before_next_turn(monkeypatch, world, long_wait)
    _plan, results, _ended = drained(world, (OM.host,), targets={NAME: R})
    assert (results[NAME]["error"], masters(world)) == ((None, [R]) if master else ("target_never_promoted", [OM]))
    assert (world.nodes[S].settings["replica-priority"], world.lost()) == ("100", 0)


def test_switchover_keeps_its_turn_once_it_has_paused_writes(monkeypatch: pytest.MonkeyPatch) -> None:
    """It holds the shared write pause. The masters that took its turn would wait for that forever."""
    world, turns = with_far_sentinel(), []
    before_next_turn(monkeypatch, world, turns.append)
    world.faults.append(Fault("stall", "REPLICAOF 10.", OM, delay_s=2.0))
    _plan, results, _ended = drained(world, (OM.host,))
    assert [it["kind"] for it in results[NAME]["timeline"]].count(EntryKind.FENCE_RAISED) == 2
    assert (results[NAME]["outcome"], len(turns)) == ("switched", 1)


@pytest.mark.parametrize("check_mode", [True, False])
def test_drain_notes_once_why_sentinel_promotes(check_mode: bool) -> None:
    world = World()
    world.sentinels[L2].script = "/usr/local/bin/tell-the-clients"
    plan, results, _ended = drained(world, (OM.host,), check_mode)
    (master,) = drain_result(plan, DrainRequest((OM.host,), Request("")), results, check_mode)["masters"]
    assert sum("client-reconfig-script" in note for note in master["notes"]) == 1


def test_check_mode_plans_drain_without_changes() -> None:
    world = World()
    plan, results, ended = drained(world, (OM.host,), check_mode=True)
    assert [(row.action, row.plan and row.plan.new_master) for row in plan.rows] == [(Action.MOVE, R)]
    assert (results, ended) == ({}, [])
    assert_untouched(world)


def test_stop_on_failure_changes_nothing_when_plan_refuses_master() -> None:
    world = World()
    world.nodes[R].alive = world.nodes[S].alive = False
    world.advance(30.0)
    plan, results, _ended = drained(world, (OM.host,), stop_on_failure=True)
    assert [row.action for row in plan.rows] == ["refused"]
    assert results == {}
    assert_untouched(world)


def test_drain_leaves_master_on_other_host_in_place() -> None:
    world = World()
    plan, results, _ended = drained(world, (R.host,))
    assert [row.is_to_do for row in plan.rows] == [False]
    assert results == {}
    assert masters(world) == [OM]


def test_drain_saves_roles_left_unsaved_by_earlier_run_only_once() -> None:
    world = World(1)
    run(world, target=R, rewrite_config=False)
    told = []
    for check_mode in (True, False, True, False):
        plan, results, _ended = drained(world, (OM.host,), check_mode)
        result = drain_result(plan, DrainRequest((OM.host,), Request("")), results, check_mode)
        told.append((result["changed"], result["counts"]))
    assert told == [(changed, {"unchanged": 1}) for changed in (True, True, False, False)]
    assert [node.rewritten_master for node in world.nodes.values()] == [R, None, R]


@pytest.mark.parametrize(("since_s", "outcome"), [(0.0, "switched"), (15.0, "unchanged")], ids=["begins", "has ended"])
def test_drain_triggers_no_failover_if_operator_started_one_after_planning(since_s: float, outcome: str) -> None:
    world = World()

    def operator() -> None:
        world.start_failover(world.sentinels[L0])
        world.advance(since_s)

    world.faults.append(Fault("run", "CLIENT SETNAME", action=operator))
    _plan, results, ended = drained(world, (OM.host,))
    assert (results[NAME]["outcome"], results[NAME]["error"]) == (outcome, None), results
    assert len(ended) == 1
    assert masters(world) != [OM]
    assert not world.sent(f"SENTINEL FAILOVER {NAME}"), "theirs is the only one"


def test_drain_does_not_repoint_replica_promoted_after_planning() -> None:
    """An interrupted run had not told S whom to follow. If S was told now, it would become a replica of its own replica."""
    world = World()
    straggler = world.nodes[S]
    straggler.master = straggler.shown_master = R
    world.nodes[R].feeds = True

    def operator() -> None:
        prefer(world, S)
        world.start_failover(world.sentinels[L0])
        world.advance(15.0)

    told = Fault("run", "REPLICAOF 10.", S)
    world.faults += [Fault("run", "CLIENT SETNAME", action=operator), told]
    _plan, results, _ended = drained(world, (OM.host,))
    assert told.struck == 0
    assert (results[NAME]["outcome"], results[NAME]["new_master"], masters(world)) == ("unchanged", S.as_result(), [S])


def test_drain_reports_repairs_even_if_operator_failed_over_meanwhile() -> None:
    world = World()
    world.nodes[S].settings["replica-priority"] = "1000000100"

    def operator() -> None:
        world.start_failover(world.sentinels[L0])
        world.advance(15.0)

    world.faults.append(Fault("run", "INFO replication", OM, alone=True, action=operator))
    _plan, results, ended = drained(world, (OM.host,))
    assert (results[NAME]["outcome"], results[NAME]["error"], masters(world)) == ("unchanged", None, [R])
    assert world.nodes[S].settings["replica-priority"] == "100"
    assert results[NAME]["repaired"] == [f"restore on {S}: replica-priority 100"]
    assert results[NAME]["changed"]
    assert ended[0].as_result()["master"]["changed"]
