# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The failover in a model of a deployment: every step, and everything that can go wrong in it.

Whatever goes wrong, there are never two masters that take writes, no acknowledged write is lost, no fence is left, and the
result says what is true in the model.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.lock import LOCK_NAME
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.timeline import Timeline, TimelineEntry
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.entry_kinds import EntryKind
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import UnknownOutcomeError, failure
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.request import Request
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.commands.replica_priority import (
    priority_overrides,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.context import Run
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.main import fail_over
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.steps.find_demotion import _has_everything
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.plan import PriorityOverride
from unit.builders import L0, L1, L2, NAME, OM, S2, R, S, replication
from unit.fake_connection import FakeClock, FakePool
from unit.fake_sentinel import FakeSentinel
from unit.faults import Fault, Killed
from unit.runs import assert_never_split, assert_truthful, attempt, killed, late, masters, prefer, run
from unit.world import World

LEASE_MS = 1250
PAUSE = f"CLIENT PAUSE {LEASE_MS}"
FENCE = "CONFIG SET min-replicas-to-write 2000"
DEMOTE = "REPLICAOF 10.0.0."
TRIGGER = f"SENTINEL FAILOVER {NAME}"


# ---- nothing goes wrong --------------------------------------------------------------------------------------------


@pytest.mark.parametrize("modern", [True, False], ids=["pause", "min_replicas"])
@pytest.mark.parametrize("seed", range(8))
def test_a_healthy_deployment_is_switched_without_loss(seed: int, modern: bool) -> None:
    world = World(seed, modern=modern)
    result = run(world)
    assert (result["outcome"], result["error"], result["lossless"]) == ("switched", None, True)
    assert result["old_master"] == OM.as_result()
    assert result["new_master"] == R.as_result()
    assert 0 < result["write_gap_ms"] <= 60
    assert result["promotion"] == "program"
    assert result["leader"] == str(L0), "clients ask the first Sentinel that was given, so it hears first"
    assert [row["resync"] for row in result["replicas"]] == ["partial", "partial"]
    assert len(world.sent(TRIGGER)) == 1
    assert world.nodes[R].sync_full == 0
    assert_truthful(world, result)
    assert_never_split(world)
    assert world.lost() == 0


def test_reported_write_gap_matches_simulated_write_outage() -> None:
    world = World(3)
    result = run(world)
    assert result["write_gap_ms"] == pytest.approx(world.writes_refused_s * 1000, abs=10)


@pytest.mark.parametrize(("node", "rewrite_s", "added_ms"), [(R, 0.4, 400), (R, 0.05, 0), (OM, 0.4, 0)])
def test_write_gap_includes_only_a_slow_rewrite_of_the_new_master(
    node: Address, rewrite_s: float, added_ms: int
) -> None:
    world = World(3)
    world.faults.append(Fault("split", "CONFIG REWRITE", node, alone=True, delay_s=rewrite_s))
    result = run(world)
    assert (result["outcome"], result["new_master"]) == ("switched", R.as_result())
    assert result["write_gap_ms"] == pytest.approx(run(World(3))["write_gap_ms"] + added_ms, abs=5)


@pytest.mark.parametrize("target", [R, S])
def test_the_named_target_is_promoted_and_the_priorities_are_restored(target: Address) -> None:
    world = World(2)
    result = run(world, target=target)
    assert (result["outcome"], result["lossless"], result["new_master"]) == ("switched", True, target.as_result())
    for node in world.nodes.values():
        assert node.settings["replica-priority"] == node.rewritten["replica-priority"] == "100"
    assert_never_split(world)


def test_check_mode_plans_switchover_without_changing_servers() -> None:
    world = World(1)
    result = run(world, check_mode=True)
    assert (result["outcome"], result["changed"], result.get("failed", False)) == ("planned", True, False)
    assert masters(world) == [OM]
    assert not world.demotions
    assert not world.failovers
    for node in world.nodes.values():
        assert node.settings == node.rewritten
        assert node.pause_until_s == 0


def test_the_target_that_is_master_already_is_left_alone() -> None:
    world = World(1)
    result = run(world, target=OM)
    assert (result["outcome"], result["changed"], result["lossless"]) == ("unchanged", False, None)
    assert masters(world) == [OM]


def test_no_op_run_warns_of_split_brain_right_after_sentinel_failover() -> None:
    """Sentinel leaves the old master writable for about ten seconds."""
    world = World(1)
    prefer(world, R)
    world.start_failover(world.sentinels[L1])
    world.advance(4.0)
    result = run(world, target=R)
    assert (result["outcome"], masters(world)) == ("unchanged", [OM, R])
    assert "warning: Two nodes are masters" in result["notes"][-1]


def test_no_op_run_warns_of_unreachable_master() -> None:
    world = World(1)
    world.nodes[OM].alive = False
    result = run(world, target=OM)
    assert result["outcome"] == "unchanged"
    assert result["notes"][-1] == (
        f"warning: The master {OM} cannot be reached from here (Connection refused), but Sentinel 10.0.0.1:26379 reaches it."
    )


def test_promotion_by_sentinel_is_lossless() -> None:
    world = World(5)
    result = run(world, promotion="sentinel")
    assert (result["outcome"], result["lossless"], result["promotion"]) == ("switched", True, "sentinel")
    assert result["leader"] != str(L0), "it shows the old master until its failover is over, and clients ask it first"
    assert 100 <= result["write_gap_ms"] < 1700
    assert world.lost() == 0


@pytest.mark.parametrize("modern", [True, False], ids=["pause", "min_replicas"])
def test_coordinated_strategy_lowers_and_restores_failover_timeout(modern: bool) -> None:
    world = World(1, modern=modern)
    for sentinel in world.sentinels.values():
        sentinel.coordinated = True
    result = run(world, strategy="coordinated")
    assert (result["outcome"], result["strategy"]) == ("switched", "coordinated")
    assert [sentinel.failover_timeout_ms for sentinel in world.sentinels.values()] == [60_000] * 3
    assert any("failover-timeout 10001" in " ".join(map(str, c)) for _t, _a, cs in world.exchanges for c in cs)
    assert world.lost() == 0
    assert_never_split(world)


@pytest.mark.parametrize("refused", [False, True])
def test_rerun_restores_or_reports_failover_timeout_lowered_by_killed_run(refused: bool) -> None:
    world = World(1)
    for sentinel in world.sentinels.values():
        sentinel.coordinated = True
    world.faults.append(Fault("kill_after", f"{TRIGGER} COORDINATED"))
    killed(world, strategy="coordinated", target=R)
    world.advance(20.0)
    assert sorted(sentinel.failover_timeout_ms for sentinel in world.sentinels.values()) == [10_001, 60_000, 60_000]
    if refused:
        world.faults.append(Fault("refuse", "SENTINEL SET", error="NOPERM no permission"))
    result = run(world, target=R)
    assert result["outcome"] == "unchanged"
    assert any("failover-timeout 60000" in text for text in (result["notes"] if refused else result["repaired"]))
    left = [10_001] if refused else []
    assert [it.failover_timeout_ms for it in world.sentinels.values() if it.failover_timeout_ms != 60_000] == left


@pytest.mark.parametrize("seed", range(3))
def test_coordinated_switchover_succeeds_when_only_sentinels_are_reachable(seed: int) -> None:
    """After a coordinated failover, the Sentinels show what the nodes do."""
    world = World(seed)
    for sentinel in world.sentinels.values():
        sentinel.coordinated = True
    world.cut_off |= {OM, R, S}
    assert (run(world)["error"], world.sent(TRIGGER)) == ("node_unreachable", [])
    result = run(world, strategy="coordinated")
    assert (result["outcome"], result["strategy"], result["lossless"]) == ("switched", "coordinated", False)
    assert [row["following"] for row in result["replicas"]] == [True, True]
    assert world.lost() == 0
    assert_never_split(world)


@pytest.mark.parametrize(("strategy", "error"), [("coordinated", "master_silent"), ("auto", "node_unreachable")])
def test_a_master_that_has_just_died_is_left_to_sentinel(strategy: str, error: str) -> None:
    """It cannot hand over. After a failover that comes to nothing, the Sentinels would leave the dead master where it is for minutes."""
    world = World(1)
    for sentinel in world.sentinels.values():
        sentinel.coordinated = True
    world.nodes[OM].alive = False
    result = run(world, strategy=strategy)
    assert (result["outcome"], result["error"], result["changed"]) == ("refused", error, False)
    assert not world.sent(TRIGGER)
    world.advance(10.0)
    assert masters(world) != []


def failing_handover(reaches_master: bool) -> World:
    """A deployment in which a Sentinel takes the order for a coordinated failover, and no replica is promoted."""
    world = World(1)
    for sentinel in world.sentinels.values():
        sentinel.coordinated = sentinel.powerless = True
    world.cut_off |= set() if reaches_master else {OM}
    return world


@pytest.mark.parametrize("reaches_master", [True, False])
def test_failed_coordinated_failover_is_reported_aborted_if_master_kept_role(reaches_master: bool) -> None:
    world = failing_handover(reaches_master)
    result = run(world, strategy="coordinated")
    assert (result["outcome"], result["error"], result["changed"]) == ("aborted", "trigger_refused", False)
    assert masters(world) == [OM]


@pytest.mark.parametrize("case", ["seen as a replica", "reported as a replica", "unheard", "no node answers"])
def test_failed_coordinated_failover_is_reported_unknown_if_master_may_be_demoted(case: str) -> None:
    world = failing_handover(reaches_master=case == "seen as a replica")
    world.cut_off |= {R, S} if case == "no node answers" else set()

    def demote() -> None:
        if case == "unheard":
            # The Sentinels go on showing the role that they heard last.
            world.nodes[OM].alive = False
            world.down_after_ms = 600_000
        else:
            world.follow(world.nodes[OM], R)

    world.faults.append(Fault("run", f"{TRIGGER} COORDINATED", action=demote))
    result = run(world, strategy="coordinated")
    assert (result["outcome"], result["error"], result["changed"]) == ("unknown", "promotion_in_doubt", True)
    assert f"not known whether {OM} is still a master" in result["msg"]
    assert "FAILOVER ABORT" in result["remedy"]
    assert "nothing was moved" not in (result["msg"] + result["lossless_reason"]).lower()


def test_aborted_run_reports_failover_timeout_left_lowered() -> None:
    world = World(1)
    for sentinel in world.sentinels.values():
        sentinel.coordinated = True
    world.faults += [
        Fault("refuse", f"{TRIGGER} COORDINATED", error="NOGOODPRIMARY Primary does not support FAILOVER command"),
        Fault("refuse", "failover-timeout 60000", times=9),
    ]
    result = run(world, strategy="coordinated")
    assert (result["outcome"], result["error"], result["leader"]) == ("aborted", "trigger_refused", None)
    assert any("set failover-timeout 60000" in note for note in result["notes"])
    assert result["changed"]


@pytest.mark.parametrize("promotion", ["program", "sentinel"])
def test_switchover_is_lossless_when_dead_replica_returns_after_planning(promotion: str) -> None:
    """When the plan is made, every Sentinel sees S down. Right after that each of them could choose S instead of the target."""
    world = World(1)
    world.nodes[S].alive = False

    def come_back(entry: TimelineEntry) -> None:
        if (entry.kind, entry.step) == (EntryKind.STEP_BEGINS, "probe"):
            world.nodes[S].alive = True

    clock, pool = FakeClock(world), FakePool(world)
    request = Request(NAME, target=R, promotion=promotion)
    result = fail_over(Run(pool, request, clock, Timeline(clock, come_back)))
    assert (result["outcome"], result["error"], result["lossless"]) == ("switched", None, True), result["msg"]
    assert result["plan"]["siblings"] == [], "it was not in the plan"
    assert masters(world) == [R]
    assert world.nodes[S].settings["replica-priority"] == "100"
    assert world.lost() == 0


def test_cancelled_run_reports_replica_priority_left_overridden() -> None:
    world = World(1)
    cut: list[bool] = []

    def cut_off() -> None:
        cut.append(True)
        world.cut_off.add(S)

    world.faults.append(
        Fault("run", "CONFIG SET replica-priority 1000000100", S, action=lambda: world.at(world.now_s + 0.01, cut_off))
    )
    clock, pool = FakeClock(world), FakePool(world)
    request = Request(NAME, target=R, promotion="sentinel")
    result = fail_over(Run(pool, request, clock, Timeline(clock), lambda: bool(cut)))
    assert (result["outcome"], result["error"], masters(world)) == ("refused", "interrupted", [OM])
    assert world.nodes[S].settings["replica-priority"] == "1000000100"
    assert any(f"{S}: set replica-priority back to 100" in note for note in result["notes"])
    assert result["changed"]


def test_denied_priority_override_is_not_reported_as_change() -> None:
    world = World(1)
    refused = Fault("refuse", "CONFIG SET replica-priority", S, skip=1, times=9, error="NOPERM none")
    world.faults.append(refused)
    result = run(world, target=R, promotion="sentinel")
    assert (result["outcome"], result["error"], result["changed"]) == ("refused", "steering_failed", False)
    assert not any("set replica-priority back" in note for note in result["notes"])


def test_plain_strategy_reports_possible_data_loss() -> None:
    world = World(1)
    result = run(world, strategy="plain", accept_loss=True)
    assert (result["changed"], result["lossless"]) == (True, False)
    assert "until Sentinel demotes it" in result["lossless_reason"]
    assert world.violations, "the old master goes on taking writes"


# ---- what goes wrong in one step -----------------------------------------------------------------------------------

KINDS = (
    "refuse",
    "lose_before",
    "lose_after",
    "hang_before",
    "hang_after",
    "die_before",
    "die_after",
    "kill_before",
    "kill_after",
    "stall",
)
HELLO = "PUBLISH __sentinel__:hello 10.0.0."
BY_SENTINEL: dict[str, Any] = {"promotion": "sentinel"}
OVERRIDDEN: dict[str, Any] = {"promotion": "sentinel", "target": R}


@dataclass(frozen=True)
class Exchange:
    """The exchange that a fault strikes."""

    word: str
    server: Address | None
    modern: bool = True
    alone: bool = False
    """Whether the command is sent alone. The snapshot sends it together with others, or tries it in MULTI and discards it."""
    skip: int = 0
    request: Mapping[str, Any] = field(default_factory=dict)


STEPS = {
    "lock": Exchange("CLIENT SETNAME redis", OM),
    "lock list": Exchange("CLIENT LIST", OM, alone=True),
    "recheck": Exchange("ROLE", OM, alone=True),
    "recheck look": Exchange("SENTINEL MASTER ", L2, skip=2),
    "fence": Exchange(PAUSE, OM),
    "fence settings": Exchange(FENCE, OM, modern=False),
    "catch up": Exchange("INFO replication", R, alone=True),
    "last look": Exchange("SENTINEL MASTER ", L2, skip=3),
    "demote": Exchange(DEMOTE, OM),
    "demote 6.0": Exchange(DEMOTE, OM, modern=False),
    "trigger": Exchange(TRIGGER, None),
    "trigger 6.0": Exchange(TRIGGER, None, modern=False),
    "promote": Exchange("REPLICAOF NO ONE", R, alone=True),
    "announce": Exchange(HELLO, L0),
    "teach": Exchange(HELLO, L1),
    "announce others": Exchange(HELLO, L1, skip=1),
    "follow": Exchange("REPLICAOF 10.0.0.", S),
    "rewrite": Exchange("CONFIG REWRITE", R, alone=True),
    "disconnect": Exchange("CONFIG REWRITE", OM, alone=True),
    "kill": Exchange("CLIENT KILL TYPE normal", OM),
    "settle": Exchange("SENTINEL MASTER ", L2, skip=5),
    "trigger by sentinel": Exchange(TRIGGER, None, request=BY_SENTINEL),
    "promote by sentinel": Exchange("ROLE", R, alone=True, request=BY_SENTINEL),
    "agree": Exchange("GET-MASTER", L1, alone=True, request=BY_SENTINEL),
    "steer": Exchange("CONFIG SET replica-priority 1000", S, request=OVERRIDDEN),
    "unsteer": Exchange("CONFIG SET replica-priority 100", S, request=OVERRIDDEN),
}


def faulty(step: str, kind: str, seed: int = 1) -> tuple[World, Fault]:
    exchange = STEPS[step]
    world = World(seed, modern=exchange.modern)
    fault = Fault(kind, exchange.word, exchange.server, alone=exchange.alone, skip=exchange.skip, delay_s=4.0)
    world.faults.append(fault)
    return world, fault


@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.parametrize("step", STEPS)
def test_single_fault_in_any_step_causes_no_split_brain_or_avoidable_loss(step: str, kind: str) -> None:
    world, fault = faulty(step, kind)
    try:
        result = run(world, **STEPS[step].request)
    except Killed:
        result = None
    assert fault.struck == 1
    if result is not None:
        assert_truthful(world, result)
    # Sentinel heals whatever is left, even after the module was killed, without a loss and without two masters.
    died = kind.startswith("die")
    assert_never_split(world)
    if not died:
        assert world.lost() == 0


@pytest.mark.parametrize("kind", ["kill_before", "kill_after"])
@pytest.mark.parametrize(
    "step",
    [
        *("lock", "fence", "fence settings", "demote", "demote 6.0", "trigger", "trigger 6.0", "promote", "announce"),
        *("announce others", "follow", "rewrite", "disconnect", "kill", "trigger by sentinel", "steer", "unsteer"),
    ],
)
def test_rerun_completes_switchover_killed_in_any_step(step: str, kind: str) -> None:
    world, _fault = faulty(step, kind)
    killed(world, **STEPS[step].request)
    world.advance(0.5)
    result = run(world, expected_master=OM) if masters(world) == [OM] else run(world)
    assert result["outcome"] in ("switched", "unchanged")
    assert_truthful(world, result)
    assert_never_split(world)
    assert world.lost() == 0
    for node in world.nodes.values():
        assert node.settings["min-replicas-to-write"] == "1"
        assert node.settings["replica-priority"] == "100"


def test_sentinel_recovers_unaided_if_run_is_killed_right_after_demotion() -> None:
    world, _fault = faulty("trigger", "kill_before")
    killed(world)
    assert masters(world) == []
    began_s = world.now_s
    while not masters(world):
        world.advance(1.0)
    assert world.now_s - began_s <= 45
    assert world.lost() == 0


def test_run_joins_external_failover_already_in_progress() -> None:
    world = World(1)
    world.start_failover(world.sentinels[L1])
    result = run(world)
    assert (result["outcome"], result["plan"]["action"], result["lossless"]) == ("switched", "join", False)
    assert not world.sent(TRIGGER)


def test_joined_failover_stops_waiting_early_for_dead_old_master() -> None:
    world = World(1)
    world.start_failover(world.sentinels[L1])
    world.nodes[OM].alive = False
    began_s = world.now_s
    result = run(world)
    assert (result["outcome"], result["error"]) == ("incomplete", "left_to_do")
    assert f"{OM}: it cannot be queried from here, and the Sentinels see it down" in result["msg"]
    assert world.now_s - began_s < 10.0


# ---- faults with their outcomes ------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("step", "kind", "outcome", "error"),
    [
        ("fence", "refuse", "aborted", "fence_failed"),
        ("fence", "die_before", "aborted", "fence_failed"),
        ("fence settings", "refuse", "aborted", "fence_failed"),
        ("demote", "refuse", "aborted", "demotion_refused"),
        ("demote", "lose_before", "aborted", "demotion_lost"),
        ("demote", "hang_before", "switched", None),
        ("demote", "lose_after", "switched", None),
        ("demote", "hang_after", "switched", None),
        ("demote", "die_before", "unknown", "demotion_in_doubt"),
        ("demote 6.0", "refuse", "aborted", "demotion_refused"),
        ("demote 6.0", "lose_after", "switched", None),
        ("trigger", "refuse", "switched", None),
        ("trigger", "lose_before", "switched", None),
        ("trigger", "lose_after", "switched", None),
        ("trigger", "hang_after", "switched", None),
        ("trigger", "die_before", "incomplete", "left_to_do"),
        ("promote", "refuse", "switched", None),
        ("promote", "lose_before", "switched", None),
        ("promote", "lose_after", "switched", None),
        ("announce", "refuse", "switched", None),
        ("announce", "lose_before", "switched", None),
        ("announce", "lose_after", "switched", None),
        ("teach", "refuse", "switched", None),
        ("teach", "die_before", "aborted", "sentinels_missing"),
        ("announce others", "refuse", "switched", None),
        ("announce others", "die_before", "incomplete", "left_to_do"),
        ("last look", "die_before", "aborted", "sentinels_missing"),
        ("disconnect", "refuse", "incomplete", "left_to_do"),
        ("steer", "refuse", "refused", "steering_failed"),
        ("lock", "refuse", "refused", None),
    ],
)
def test_fault_in_step_gives_expected_outcome_and_error_code(
    step: str, kind: str, outcome: str, error: str | None
) -> None:
    world, fault = faulty(step, kind)
    if step == "lock":
        fault.error = "NOPERM this user has no permissions to run the 'client|setname' command"
    result = run(world, **STEPS[step].request)
    assert fault.struck == 1
    assert result["outcome"] == outcome, result
    if error is not None or outcome == "switched":
        assert result["error"] == error
    if result.get("failed"):
        assert result["msg"]
        assert result["remedy"]


@pytest.mark.parametrize("kind", ["lose_after", "hang_after"])
def test_sentinel_failover_is_not_resent_after_lost_reply(kind: str) -> None:
    world, _fault = faulty("trigger", kind)
    result = run(world)
    assert (result["outcome"], result["lossless"]) == ("switched", True)
    assert len(world.sent(TRIGGER)) == 1


def test_demotion_is_rolled_back_if_every_sentinel_refuses_failover() -> None:
    world = World(1)
    world.faults.append(Fault("refuse", TRIGGER, times=9, error="NOGOODSLAVE No suitable replica to promote"))
    result = run(world)
    assert (result["outcome"], result["error"]) == ("aborted", "trigger_refused")
    assert "NOGOODSLAVE" in result["msg"]
    assert masters(world) == [OM]
    assert set(world.sent(TRIGGER)) == {L0, L1, L2}
    assert_never_split(world)
    assert world.lost() == 0


def test_first_sentinel_leads_when_other_sentinels_would_refuse_failover() -> None:
    world = World(1)
    world.faults += [Fault("refuse", TRIGGER, server, times=9, error="NOGOODSLAVE none") for server in (L1, L2)]
    result = run(world)
    assert (result["outcome"], result["leader"]) == ("switched", str(L0))


AFTER_THE_TRIGGER = pytest.mark.parametrize(
    ("after_s", "promotion"), [(0.0, "program"), (0.001, "sentinel"), (0.1, "sentinel"), (0.4, "sentinel")]
)


@AFTER_THE_TRIGGER
def test_leader_dying_after_accepting_failover_loses_no_writes(after_s: float, promotion: str) -> None:
    """The leader dies before it has ordered the promotion or has told the others. Only if it had ordered none, another Sentinel is told to lead."""
    world = World(1)
    died: list[Address] = []

    def die(leader: Address) -> None:
        if not died:
            died.append(leader)
            world.at(world.now_s + after_s, lambda: setattr(world.sentinels[leader], "alive", False))

    def die_later(leader: Address) -> Callable[[], None]:
        return lambda: die(leader)

    world.faults += [Fault("run", TRIGGER, leader, action=die_later(leader)) for leader in (L0, L1, L2)]
    result = run(world, promotion=promotion)
    assert len(died) == 1
    assert (result["outcome"], result["lossless"]) == ("incomplete", True), "the dead Sentinel is left to do"
    assert len(world.sent(TRIGGER)) == (2 if 0 < after_s < 0.4 else 1)
    assert str(died[0]) in result["msg"]
    assert world.writes_refused_s < 6
    assert_truthful(world, result)
    assert_never_split(world)
    assert world.lost() == 0


@AFTER_THE_TRIGGER
def test_no_second_failover_is_triggered_when_leader_becomes_unreachable(after_s: float, promotion: str) -> None:
    """Some Sentinels may know already that R is the master. If one of them were triggered, it would move the master away from R."""
    world = World(1)
    lose_when_told(world, lambda leader: (leader,), after_s)
    result = run(world, promotion=promotion)
    assert (result["outcome"], result["error"], result["lossless"]) == ("incomplete", "left_to_do", True)
    assert len(world.sent(TRIGGER)) == 1
    assert_truthful(world, result)
    assert_never_split(world)
    assert world.lost() == 0


@pytest.mark.parametrize("promotion", ["program", "sentinel"])
def test_sentinel_confirms_promotion_when_target_becomes_unreachable(promotion: str) -> None:
    world = World(1)
    world.faults.append(Fault("run", TRIGGER, action=lambda: world.cut_off.add(R)))
    result = run(world, promotion=promotion)
    assert (result["outcome"], result["new_master"], result["lossless"]) == ("switched", R.as_result(), True)
    assert result["promotion"] == "sentinel"
    assert_truthful(world, result)
    assert world.lost() == 0


@pytest.mark.parametrize(
    ("after_s", "promotion"), [(0.0, "program"), (0.001, "sentinel"), (0.3, "sentinel"), (0.6, "sentinel")]
)
def test_no_second_failover_is_triggered_when_leader_and_target_become_unreachable(
    after_s: float, promotion: str
) -> None:
    """The other Sentinels report R as soon as the leader has told them. If one of them were triggered, it would move the master away from R."""
    world = World(1)
    lose_when_told(world, lambda leader: (leader, R), after_s)
    result = run(world, promotion=promotion)
    assert (result["outcome"], result["new_master"], result["lossless"]) == ("incomplete", R.as_result(), True)
    assert len(world.sent(TRIGGER)) == 1
    assert_truthful(world, result)
    assert_never_split(world)
    assert world.lost() == 0


def lose_when_told(world: World, whom: Callable[[Address], tuple[Address, ...]], after_s: float) -> None:
    """Cut the module off from some servers once a Sentinel was told to fail over."""

    def lose(leader: Address) -> Callable[[], None]:
        def cut() -> None:
            world.cut_off.update(whom(leader))

        return lambda: world.at(world.now_s + max(after_s, world.latency_s), cut)

    world.faults += [Fault("run", TRIGGER, leader, action=lose(leader)) for leader in (L0, L1, L2)]


def test_concurrent_failover_during_stalled_catch_up_leaves_one_master() -> None:
    world = World(1)

    def stick() -> None:
        world.nodes[R].stuck = True
        world.at(world.now_s + 0.3, lambda: world.start_failover(world.sentinels[L1]))

    world.faults.append(Fault("run", PAUSE, OM, action=stick))
    result = run(world)
    assert (result["error"], result["lossless"]) == ("rival_won", False)
    assert len(masters(world)) == 1


def test_master_is_not_demoted_while_any_promotable_replica_lags() -> None:
    world = World(1)

    def fall_behind() -> None:
        world.nodes[S].stuck = True
        world.advance(0.01)
        prefer(world, S)

    world.faults.append(Fault("run", PAUSE, OM, action=fall_behind))
    result = run(world, promotion="sentinel", catch_up_timeout_s=0.5)
    assert world.lost() == 0
    assert (result["outcome"], result["error"]) == ("aborted", "catch_up_timeout")
    assert list(result["seen"]["behind"]) == [str(S)]
    assert not world.sent(DEMOTE)


def test_script_write_bypassing_fence_is_detected_despite_rdb_save() -> None:
    """The save resets the counter of changes, so it is 0 both before and after the write."""
    world = World(1, modern=False)
    world.bytes_per_s = 0
    om = world.nodes[OM]
    om.changes = 0

    def evaluate_and_save() -> None:
        om.set_offset(om.offset + 500)
        om.saved_at_s += 1
        world.acknowledged[om.replid] = om.offset

    world.faults.append(Fault("run", DEMOTE, OM, action=evaluate_and_save))
    result = run(world)
    assert world.lost() == 0
    assert any(line["kind"] == "rolled_back" for line in result["timeline"])


def test_catch_up_timeout_aborts_switchover_and_resumes_writes() -> None:
    world = World(1)

    def stick() -> None:
        world.nodes[R].stuck = True

    world.faults.append(Fault("run", PAUSE, OM, action=stick))
    result = run(world, catch_up_timeout_s=0.5)
    assert (result["outcome"], result["error"]) == ("aborted", "catch_up_timeout")
    assert result["seen"]["behind"]
    assert 0.5 <= world.writes_refused_s <= 0.6, "the bound, and 100 ms at most"
    assert masters(world) == [OM]
    assert world.nodes[OM].pause_until_s <= world.now_s
    assert_never_split(world)


def test_a_target_that_lags_is_refused_before_writes_stop() -> None:
    world = World(1)
    world.nodes[R].delay_s = 2.0
    result = run(world, target=R)
    assert (result["outcome"], result["error"]) == ("refused", "target_lagging")
    assert world.writes_refused_s == 0
    assert not world.sent(PAUSE)


@pytest.mark.parametrize("promotion", ["auto", "sentinel"])
def test_lagging_auto_selected_replica_is_replaced_by_another(promotion: str) -> None:
    """It looks fit at first, as a replica does on which somebody has just paused writes."""
    world = World(1)
    world.nodes[R].delay_s = 2.0
    result = run(world, catch_up_timeout_s=0.5, promotion=promotion)
    assert (result["outcome"], result["new_master"], result["lossless"]) == ("switched", S.as_result(), True)
    assert any(note.startswith(f"{S} is chosen in place of {R}") for note in result["notes"])
    assert world.writes_refused_s < 2
    assert_never_split(world)
    assert world.lost() == 0


def test_refusal_names_sentinel_that_dies_during_priority_override() -> None:
    """The run waits until every Sentinel shows that it would not choose the replica that lags."""
    world = World(1)
    world.nodes[S].delay_s = 3.0
    world.faults.append(
        Fault("run", "replica-priority", S, action=lambda: setattr(world.sentinels[L2], "alive", False))
    )
    result = run(world, target=R)
    assert (result["outcome"], result["error"]) == ("refused", "sentinels_missing")
    assert str(L2) in result["msg"]


def test_refusal_names_best_replica_when_all_replicas_lag() -> None:
    world = World(1)
    world.nodes[R].delay_s = world.nodes[S].delay_s = 2.0
    result = run(world, catch_up_timeout_s=0.5)
    assert (result["outcome"], result["error"]) == ("refused", "target_lagging")
    assert str(R) in result["msg"]
    assert world.writes_refused_s == 0


def test_switchover_does_not_wait_for_lagging_non_target_replica() -> None:
    world = World(1)
    world.nodes[S].delay_s = 3.0
    result = run(world, target=R)
    assert (result["outcome"], result["new_master"], result["lossless"]) == ("switched", R.as_result(), True)
    assert any(str(S) in note and "was not seen to catch up" in note for note in result["notes"])
    assert world.writes_refused_s < 0.4
    assert world.lost() == 0


def test_writes_after_unnoticed_pause_expiry_are_not_lost() -> None:
    """The module stalls between the fence and the demotion until the lease is over."""
    world = World(1)
    world.faults.append(Fault("stall", DEMOTE, OM, delay_s=2.0))
    result = run(world)
    assert (result["outcome"], result["lossless"]) == ("switched", True)
    assert world.lost() == 0


@pytest.mark.parametrize("times", [1, 9])
def test_demotion_is_rolled_back_if_replica_lacks_late_writes(times: int) -> None:
    world = World(1)

    def fall_behind() -> None:
        world.nodes[R].stuck = True
        world.advance(2.0)
        world.at(world.now_s + 0.3, lambda: setattr(world.nodes[R], "stuck", False))

    world.faults.append(Fault("run", DEMOTE, OM, times=times, action=fall_behind))
    result = run(world)
    assert (result["outcome"], result["error"]) == (("switched", None) if times == 1 else ("aborted", "late_writes"))
    if times == 1:
        assert result["write_gap_ms"] > 2000, "the first of the two stops was the longer one"
        at_ms = {line["kind"]: line["at_ms"] for line in result["timeline"]}
        assert at_ms["agreed"] - at_ms["fence_raised"] < 60, "writes do not wait until R has caught up again"
    assert any(line["kind"] == "rolled_back" for line in result["timeline"])
    assert_truthful(world, result)
    assert_never_split(world)
    assert world.lost() == 0


def test_target_cut_off_at_demotion_is_reported_unreachable_not_lagging() -> None:
    world = World(1)

    def lose() -> None:
        world.cut_off.add(R)
        world.advance(2.0)

    world.faults.append(Fault("run", DEMOTE, OM, action=lose))
    result = run(world, target=R)
    assert (result["outcome"], result["error"]) == ("aborted", "node_unreachable")
    assert str(R) in result["msg"]
    assert masters(world) == [OM]
    assert world.lost() == 0


def test_replication_ping_during_write_pause_causes_no_rollback() -> None:
    world = World(1)
    om = world.nodes[OM]
    world.faults.append(Fault("run", DEMOTE, OM, action=lambda: om.set_offset(om.offset + 14)))
    result = run(world)
    assert (result["outcome"], result["lossless"]) == ("switched", True)
    assert not any(line["kind"] == "rolled_back" for line in result["timeline"])


@pytest.mark.parametrize("times", [1, 9])
def test_script_write_bypassing_redis_6_0_fence_is_preserved_by_rollback(times: int) -> None:
    """On 6.0, min-replicas-to-write does not refuse EVAL, so its write is acknowledged. And a master of 6.0 drops its replicas when it is demoted."""
    world = World(1, modern=False)
    om = world.nodes[OM]

    def evaluate() -> None:
        om.set_offset(om.offset + 500)
        om.changes += 1
        world.acknowledged[om.replid] = om.offset

    world.faults.append(Fault("run", DEMOTE, OM, times=times, action=evaluate))
    result = run(world)
    assert any(line["kind"] == "rolled_back" for line in result["timeline"])
    assert result["outcome"] == ("switched" if times == 1 else "aborted")
    assert_truthful(world, result)
    assert_never_split(world)
    assert world.lost() == 0


@pytest.mark.parametrize(
    ("word", "server", "skip", "rolled_back"),
    [("SENTINEL MASTER ", L2, 2, False), (DEMOTE, OM, 0, True)],
    ids=["before the last look", "right before the demotion"],
)
def test_script_write_bypassing_fence_survives_promotion_of_slower_replica(
    word: str, server: Address, skip: int, rolled_back: bool
) -> None:
    """R gets the write at once. S, which Sentinel promotes, gets it later, and a master of 6.0 drops its replicas when it is demoted."""
    world = World(1, modern=False)
    world.nodes[S].delay_s = 0.02
    om = world.nodes[OM]

    def evaluate() -> None:
        om.set_offset(om.offset + 500)
        om.path.append((world.now_s, om.offset))
        om.changes += 1
        world.acknowledged[om.replid] = om.offset
        world.advance(0.005)
        prefer(world, S)

    world.faults.append(Fault("run", word, server, skip=skip, action=evaluate))
    result = run(world, promotion="sentinel")
    assert (result["outcome"], result["new_master"], result["lossless"]) == ("switched", S.as_result(), True)
    assert any(line["kind"] == "rolled_back" for line in result["timeline"]) is rolled_back
    assert_never_split(world)
    assert world.lost() == 0


def test_replication_ping_during_redis_6_0_fence_causes_no_rollback() -> None:
    world = World(1, modern=False)
    om = world.nodes[OM]
    world.faults.append(Fault("run", DEMOTE, OM, action=lambda: om.set_offset(om.offset + 14)))
    result = run(world)
    assert (result["outcome"], result["lossless"]) == ("switched", True)
    assert not any(line["kind"] == "rolled_back" for line in result["timeline"])


BEFORE_THE_FENCE = {
    "lock": ("CLIENT SETNAME redis", OM),
    "probe": ("INFO replication", OM),
    "recheck": ("ROLE", OM),
}


def before_the_fence(world: World, step: str, action: Callable[[], None]) -> None:
    """Call ``action`` when the module sends the first command of a step."""
    word, server = BEFORE_THE_FENCE[step]
    world.faults.append(Fault("run", word, server, alone=True, action=action))


@pytest.mark.parametrize("step", BEFORE_THE_FENCE)
def test_switchover_is_refused_if_sentinel_failover_starts_before_write_pause(step: str) -> None:
    world = World(1)
    before_the_fence(world, step, lambda: world.start_failover(world.sentinels[L0]))
    result = run(world)
    assert (result["outcome"], result["error"]) == ("refused", "failover_started")
    assert not world.sent(PAUSE)
    assert not world.sent(TRIGGER)


def test_sentinel_failover_during_write_pause_leaves_no_second_master() -> None:
    """Sentinel would leave the old master writable until it demotes it."""
    world = World(1)
    world.faults.append(Fault("run", PAUSE, OM, action=lambda: world.start_failover(world.sentinels[L1])))
    result = run(world, target=S)
    assert (result["outcome"], result["error"], result["lossless"]) == ("incomplete", "rival_won", False)
    assert str(L1) in result["msg"]
    assert not world.sent(TRIGGER)
    assert world.nodes[OM].pause_until_s <= world.now_s
    assert masters(world) in ([R], [S])
    assert_truthful(world, result)
    assert {node.settings["replica-priority"] for node in world.nodes.values()} == {"100"}


def test_failed_sentinel_election_during_pause_aborts_switchover_and_resumes_writes() -> None:
    world = World(1, quorum=1)

    def begin_an_election() -> None:
        world.sentinels[L0].tilt = world.sentinels[L2].tilt = True
        world.sentinels[L1].begin(forced=False)

    world.faults.append(Fault("run", PAUSE, OM, action=begin_an_election))
    result = run(world)
    assert (result["outcome"], result["error"], masters(world)) == ("aborted", "rival_failover", [OM])
    assert str(L1) in result["msg"]
    assert not world.sent(TRIGGER)
    assert world.nodes[OM].pause_until_s <= world.now_s
    assert world.writes_refused_s < 0.1


def test_switchover_is_refused_if_tilt_begins_just_before_write_pause() -> None:
    world = World(1)
    before_the_fence(world, "recheck", lambda: setattr(world.sentinels[L0], "tilt", True))
    result = run(world)
    assert (result["outcome"], result["error"], result["phase"]) == ("refused", "tilt", "recheck")
    assert world.writes_refused_s == 0


def test_switchover_is_refused_while_another_run_holds_lock() -> None:
    world = World(1)
    world.nodes[OM].strangers.append((3, LOCK_NAME))
    result = run(world)
    assert (result["outcome"], result["error"]) == ("refused", "another_run")
    assert f"its connection to {OM} comes from 10.9.9.9:1 and is 7 s old" in result["msg"]
    assert f"send CLIENT KILL ID 3 to {OM}." in result["remedy"]
    assert not world.sent(PAUSE)


def test_earlier_run_wins_lock_over_later_run() -> None:
    world = World(1)
    world.nodes[OM].strangers.append((10**6, LOCK_NAME))
    assert run(world)["outcome"] == "switched"


def test_cancelled_run_stops_before_pausing_writes() -> None:
    world = World(1)
    clock = FakeClock(world)
    result = fail_over(Run(FakePool(world), Request(NAME, target=R), clock, Timeline(clock), lambda: True))
    assert (result["outcome"], result["error"]) == ("refused", "interrupted")
    assert world.writes_refused_s == 0
    assert world.nodes[S].settings["replica-priority"] == "100"


def with_master_called_dead() -> World:
    """The master is dead, and every Sentinel says so. None moves it yet, because an earlier failover has failed."""
    world = World(1)
    world.nodes[OM].alive = False
    for sentinel in world.sentinels.values():
        sentinel.started_s = world.now_s
    world.advance(world.down_after_ms / 1000 + 1)
    return world


def test_dead_master_gets_plain_failover_not_reported_as_lossless() -> None:
    world = with_master_called_dead()
    result = run(world)
    assert (result["strategy"], result["lossless"]) == ("plain", False)
    assert masters(world) in ([R], [S])
    assert "could not be queried" in result["lossless_reason"]


@pytest.mark.parametrize("leftover", ["steering", "fence"])
def test_rerun_restores_priority_and_min_replicas_left_by_killed_run(leftover: str) -> None:
    world = World(1)
    if leftover == "steering":
        world.nodes[S].settings["replica-priority"] = "1000000100"
    else:
        world.nodes[OM].settings.update({"min-replicas-to-write": "2000000001", "min-replicas-max-lag": "1000000007"})
    result = run(world)
    assert result["repaired"]
    assert result["outcome"] == ("unchanged" if leftover == "steering" else "switched")
    assert world.nodes[OM].settings["min-replicas-to-write"] == "1"
    assert world.nodes[OM].settings["min-replicas-max-lag"] == "7"
    assert world.nodes[S].settings["replica-priority"] == "100"
    assert world.nodes[S].rewritten["replica-priority"] == "100"


# ---- cases that the model has found --------------------------------------------------------------------------------


def test_rerun_promotes_target_of_killed_run_over_preferred_lagging_replica() -> None:
    """If the priorities were restored before the trigger, Sentinel could choose a replica that lags, and lose acknowledged writes."""
    world = World(1, priorities={R: 50, S: 100})
    world.nodes[R].stuck = True
    world.faults.append(Fault("kill_after", DEMOTE, OM))
    killed(world, target=S)
    assert world.nodes[OM].master == S
    result = run(world)
    # R lags and never catches up. The result names it.
    assert (result["outcome"], result["plan"]["action"]) == ("incomplete", "finish")
    assert str(R) in result["msg"]
    assert world.lost() == 0
    assert (result["new_master"], result["lossless"]) == (S.as_result(), True)


def test_rerun_promotes_target_of_killed_run_when_priorities_are_equal() -> None:
    world, _fault = faulty("trigger", "kill_before")
    killed(world)
    result = run(world)
    assert (result["outcome"], result["plan"]["action"]) == ("switched", "finish")
    assert (result["new_master"], result["lossless"]) == (R.as_result(), True)
    assert any("; the plan is to finish " in note for note in result["notes"])


@pytest.mark.parametrize("seed", range(4))
def test_leftover_priority_override_does_not_prevent_promotion_of_best_replica(seed: int) -> None:
    """If the priority of R is restored, but the leader has not seen that yet, Sentinel promotes the other replica."""
    world = World(seed, priorities={R: 1_000_000_100, S: 200})
    for sentinel in world.sentinels.values():
        sentinel.seen[R].at_s = sentinel.seen[S].at_s = world.now_s - 0.1 * (seed + 1)
    result = run(world, expected_master=OM)
    assert (result["outcome"], result["new_master"], result["lossless"]) == ("switched", R.as_result(), True)


def test_failover_command_pending_on_frozen_sentinel_causes_no_split_brain() -> None:
    """The leader stalls for 8 s with the trigger in its socket, and no other Sentinel takes it."""
    world = World(1)
    world.faults.append(Fault("freeze", TRIGGER, delay_s=8.0))
    world.faults.append(Fault("refuse", TRIGGER, times=9, error="NOGOODSLAVE No suitable replica to promote"))
    result = run(world)
    world.advance(60.0)
    assert not world.violations, result["msg"]
    assert world.lost() == 0


@pytest.mark.parametrize("kind", ["refuse", "hang_before", "die_before"])
def test_master_failing_during_probe_is_refused_as_node_unreachable(kind: str) -> None:
    world = World(1)
    world.faults.append(Fault(kind, "INFO replication", OM, alone=True))
    result = run(world)
    assert (result["outcome"], result["error"], result["phase"]) == ("refused", "node_unreachable", "probe")


@pytest.mark.parametrize("kind", ["refuse", "lose_before", "hang_before"])
def test_timeline_reports_pause_expiry_when_client_unpause_fails(kind: str) -> None:
    world = World(1)
    began_s = world.now_s
    stuck = Fault("run", PAUSE, OM, action=lambda: setattr(world.nodes[R], "stuck", True))
    world.faults += [stuck, Fault(kind, "CLIENT UNPAUSE", OM, alone=True, times=2)]
    result = run(world)
    assert all(fault.struck for fault in world.faults)
    assert (result["outcome"], result["error"]) == ("aborted", "catch_up_timeout")
    (lifted_ms,) = [line["at_ms"] for line in result["timeline"] if line["kind"] == "fence_lifted"]
    assert began_s + lifted_ms / 1000 == pytest.approx(world.nodes[OM].pause_until_s, abs=0.002)
    assert_truthful(world, result)


def test_failure_after_pausing_writes_is_reported_as_aborted_not_refused() -> None:
    """R dies at the demotion. OM is made a master again, and the next attempt ends because R does not answer."""
    world = World(1)
    world.faults.append(Fault("run", DEMOTE, OM, action=lambda: setattr(world.nodes[R], "alive", False)))
    result = run(world)
    assert masters(world) == [OM]
    assert world.writes_refused_s > 0
    assert result["outcome"] == "aborted"
    assert "is steered" not in result["msg"], "R is down; steering has nothing to do with it"


def test_failed_repair_is_reported_as_refused_without_change() -> None:
    world = World(1)
    world.nodes[S].settings["replica-priority"] = "1000000100"
    world.faults.append(Fault("refuse", "CONFIG SET replica-priority 100", S, skip=1, times=9))
    result = run(world)
    assert (result["error"], masters(world)) == ("repair_failed", [OM])
    assert (result["outcome"], result["changed"]) == ("refused", False)


@pytest.mark.parametrize("down_after_ms", [1000, 2000, 5000, 20000])
def test_write_pause_never_exceeds_half_of_down_after_milliseconds(down_after_ms: int) -> None:
    """If the module is killed after its last renewal, Sentinel must not take the pause that is left for a dead master."""
    world = World(1, down_after_ms=down_after_ms)

    def stick() -> None:
        world.nodes[R].stuck = True
        world.at(world.now_s + 0.001, lambda: fenced_at_s.append(world.now_s))

    fenced_at_s: list[float] = []
    lease_ms = min(2000, down_after_ms // 4)
    world.faults.append(Fault("run", f"CLIENT PAUSE {lease_ms}", OM, action=stick))
    asked_until_s = [0.0]
    for step_ms in range(0, 30_000, 20):
        world.at(
            1000.0 + step_ms / 1000,
            lambda: asked_until_s.append(world.nodes[OM].pause_until_s),
        )
    result = run(world, catch_up_timeout_s=60.0)
    assert result["error"] == "catch_up_timeout"
    assert max(asked_until_s) - fenced_at_s[0] <= down_after_ms / 2000 + 0.002


def test_switchover_is_refused_if_another_run_takes_lock_after_disconnect() -> None:
    """The server closes the connection that holds the lock, and another run takes the lock meanwhile. That run goes on, so this one must not."""
    world = World(1)
    old = world.nodes[OM]

    def come_between() -> None:
        world.kill_clients(old)
        old.strangers.append((next(world._ids), LOCK_NAME))

    before_the_fence(world, "probe", come_between)
    result = run(world)
    assert (result["outcome"], result["error"]) == ("refused", "another_run")


# ---- cases found by reading the code -------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("lost", "error"), [(L0, "sentinels_missing"), (L2, "sentinels_missing"), (R, "node_unreachable")]
)
def test_server_unreachable_at_final_check_stops_run_before_write_pause(lost: Address, error: str) -> None:
    world = World(1)
    before_the_fence(world, "recheck", lambda: world.cut_off.add(lost))
    result = run(world)
    assert (result["outcome"], result["error"], result["phase"]) == ("refused", error, "recheck")
    assert str(lost) in result["msg"]
    assert world.writes_refused_s == 0
    assert world.nodes[S].settings["replica-priority"] == "100"


def test_switchover_stays_lossless_when_sentinel_beyond_min_sentinels_drops_out() -> None:
    world = World(1)
    before_the_fence(world, "probe", lambda: world.cut_off.add(L0))
    result = run(world, min_sentinels=2)
    assert result["lossless"]
    assert world.lost() == 0


def test_plain_failover_is_refused_if_another_failover_starts_first() -> None:
    """A leader that reports the new master already would take a later trigger as an order to move away from it, though it is healthy."""
    world = with_master_called_dead()
    world.faults.append(
        Fault("run", "CONFIG SET replica-priority", S, action=lambda: world.start_failover(world.sentinels[L2]))
    )
    result = run(world, strategy="plain", target=R)
    assert (result["outcome"], result["error"]) == ("refused", "failover_started")
    assert not world.sent(TRIGGER)


def test_rerun_rolls_back_killed_switchover_if_target_lacks_writes() -> None:
    world = World(1)
    om = world.nodes[OM]
    world.faults.append(Fault("kill_after", DEMOTE, OM))
    killed(world, target=R)
    assert om.master == R
    world.nodes[R].stuck = True
    om.set_offset(om.offset + 500)
    world.acknowledged[om.replid] = om.offset
    result = run(world)
    assert (result["outcome"], result["error"]) == ("aborted", "late_writes")
    assert om.is_master
    assert not world.sent(TRIGGER)
    world.nodes[R].stuck = False
    world.advance(5.0)
    assert run(world, expected_master=OM)["lossless"]
    assert world.lost() == 0


def test_priority_override_is_kept_while_demotion_outcome_is_unknown() -> None:
    """Sentinel heals this by itself. Without the raised priority number it could choose another replica than the one that has everything."""
    world = World(1)
    world.faults += [
        Fault("run", PAUSE, OM, action=lambda: world.at(world.now_s + 0.1, lambda: world.cut_off.add(OM))),
        Fault("hang_after", DEMOTE, OM),
    ]
    result = run(world, promotion="sentinel", target=R)
    assert (result["outcome"], result["error"]) == ("unknown", "demotion_in_doubt")
    assert world.nodes[OM].master == R
    assert world.nodes[S].settings["replica-priority"] == "1000000100"
    assert any("has not restored replica-priority" in note for note in result["notes"])
    world.cut_off.clear()
    world.advance(3.0)
    result = run(world)
    assert result["outcome"] == "switched"
    assert world.nodes[S].settings["replica-priority"] == "100"
    assert world.lost() == 0


@pytest.mark.parametrize("seed", range(4))
def test_master_unknown_to_sentinels_is_demoted_in_favor_of_sentinel_choice(seed: int) -> None:
    """If the run took that master for the new one, it would demote the one that every Sentinel reports."""
    world = World(seed, priorities={R: 100, S: 50}, proxy=False)
    world.faults.append(Fault("kill_after", DEMOTE, OM))
    killed(world, target=R)
    world.promote(world.nodes[R])
    world.sentinels[L0].alive = False
    result = run(world, promotion="sentinel", min_sentinels=2)
    assert result["plan"]["action"] == "finish"
    assert result["new_master"] == S.as_result()
    assert {world.sentinels[address].named for address in (L1, L2)} == {S}
    assert masters(world) == [S]
    assert_truthful(world, result)
    assert_never_split(world)
    assert world.lost() == 0


def test_no_rollback_once_sentinel_reports_another_master() -> None:
    """Every trigger is refused. Between the last poll and the end of the run, an operator's failover has begun and ended."""
    world = World(1, priorities={R: 100, S: 50})

    def overtake() -> None:
        world.sentinels[L2].refuses = "NOGOODSLAVE No suitable replica to promote"
        world.start_failover(world.sentinels[L0])
        world.advance(4.0)

    world.faults += [
        Fault("refuse", TRIGGER, L0, error="NOGOODSLAVE No suitable replica to promote"),
        Fault("refuse", TRIGGER, L1, error="NOGOODSLAVE No suitable replica to promote"),
        Fault("run", TRIGGER, L2, action=overtake),
    ]
    result = run(world, target=R)
    assert masters(world) == [S]
    assert (result["outcome"], result["error"]) == ("unknown", "promotion_in_doubt")
    assert f"reports {S}" in result["msg"]
    assert_never_split(world)
    assert world.lost() == 0


def test_priorities_are_restored_on_unknown_outcome_after_promotion() -> None:
    """Split Sentinels stop the next run, too, before it could restore the priorities."""
    world = World(1)
    clock = FakeClock(world)
    moved = Run(FakePool(world), Request(NAME), clock, Timeline(clock))

    def end_in_doubt() -> None:
        with priority_overrides(moved) as raised:
            raised.raise_all((PriorityOverride(S, 100),))
            world.nodes[S].rewritten["replica-priority"] = "1000000100"
            moved.record.moved_to(R)
            raise failure("promotion_in_doubt", "nobody knows")

    with pytest.raises(UnknownOutcomeError):
        end_in_doubt()
    assert world.sent("CONFIG SET replica-priority 1000000100") == [S]
    assert world.nodes[S].settings["replica-priority"] == world.nodes[S].rewritten["replica-priority"] == "100"


def test_old_master_clients_are_disconnected_before_full_resync_of_replica() -> None:
    """Some clients stay at the old master, which refuses them, until their connection is closed. The full synchronization may take minutes."""
    world = World(1)
    straggler = world.nodes[S]
    straggler.data = [("history-of-its-own", 5.0)]
    straggler.linked, straggler.stuck = False, True
    world.faults.append(Fault("run", "REPLICAOF 10.0.0.", S, action=lambda: setattr(straggler, "stuck", False)))
    result = run(world, timeout_s=30.0)
    assert (result["outcome"], result["lossless"]) == ("switched", True)
    sent = [address for _at_s, address, commands in world.exchanges if ends_a_wait(commands)]
    assert sent == [OM, S]


def test_waits_for_all_replicas_share_one_timeout() -> None:
    """Replicas get their full synchronization one after the other. If each of the four had the whole timeout, it would take five times as long."""
    slow = (S, S2, Address("10.0.0.5", 6379), Address("10.0.0.6", 6379))
    world = World(1, replicas=(R, *slow))
    for address in slow:
        straggler = world.nodes[address]
        straggler.data = [("history-of-its-own", 5.0)]
        straggler.linked, straggler.stuck = False, True
    result = run(world, timeout_s=20.0)
    assert (result["outcome"], result["lossless"]) == ("incomplete", True)
    assert all(str(address) in result["msg"] for address in slow)
    assert 20_000 <= result["phases_ms"]["follow"] + result["phases_ms"]["settle"] < 25_000
    assert [world.nodes[address].master for address in slow] == [R] * len(slow)


def test_a_long_wait_for_a_replica_asks_the_sentinels_about_ten_times_a_second() -> None:
    world = World(1)
    world.faults.append(Fault("refuse", "REPLICAOF 10.", S, times=99))
    result = run(world, timeout_s=20.0)
    assert result["phases_ms"]["settle"] > 19_000
    assert 200 < len(world.sent("GET-MASTER-ADDR-BY-NAME", L0)) < 300


def ends_a_wait(commands: list[Any]) -> bool:
    words = [" ".join(map(str, command)) for command in commands]
    return words[0].startswith("CLIENT KILL TYPE normal") or words[0] == f"REPLICAOF {R.host} {R.port}"


def strangers_come(world: World, master: Address | None) -> None:
    """Let a server of another deployment answer at the address of S."""
    stranger = world.nodes[S]
    stranger.alive = True
    stranger.master = stranger.shown_master = master
    stranger.data = [("history-of-another-deployment", 77.0)]
    stranger.stuck, stranger.linked = True, master is not None


@pytest.mark.parametrize("theirs", [None, Address("10.9.9.9", 6379)], ids=["a master", "a replica of theirs"])
def test_foreign_server_at_address_of_dead_replica_is_not_reconfigured(
    theirs: Address | None,
) -> None:
    """The address was given to somebody else. If that server was made a replica of this master, its data would be thrown away."""
    world = World(1)
    world.nodes[S].alive = False
    world.advance(40.0)
    world.faults.append(Fault("run", PAUSE, OM, action=lambda: strangers_come(world, theirs)))
    result = run(world, timeout_s=5.0)
    assert result["lossless"]
    assert not world.sent("REPLICAOF", S)
    assert not world.sent("CONFIG", S)
    assert any(str(S) in note for note in result["notes"])


def test_master_promoted_by_later_failover_is_not_demoted() -> None:
    """This host stalls after the hello and before the replicas are told. Meanwhile an operator fails over again."""
    world = World(1, priorities={R: 100, S: 50})

    def overtake() -> None:
        world.at(world.now_s + 0.001, lambda: world.start_failover(world.sentinels[L1]))
        world.advance(4.0)

    world.faults.append(Fault("run", HELLO, L2, skip=1, action=overtake))
    result = run(world, target=R)
    assert world.sentinels[L1].named == S
    assert world.nodes[S].is_master
    assert not world.sent("REPLICAOF 10.", S)
    assert (result["outcome"], result["error"]) == ("incomplete", "moved_on")


def test_repointing_replicas_stops_if_later_failover_replaces_new_master() -> None:
    """What the run knows of the next replica is minutes old by then."""
    world = World(1, replicas=(R, S, S2), priorities={R: 100, S: 200, S2: 50})
    for address in (S, S2):
        world.nodes[address].data = [("history-of-its-own", 5.0)]
        world.nodes[address].linked, world.nodes[address].stuck = False, True

    def move_on() -> None:
        world.nodes[S].stuck = world.nodes[S2].stuck = False
        world.at(world.now_s + 0.05, lambda: world.start_failover(world.sentinels[L1]))
        world.advance(4.0)

    world.faults.append(Fault("run", "REPLICAOF 10.0.0.", skip=1, action=move_on))
    result = run(world, target=R, timeout_s=30.0)
    assert R not in {sentinel.named for sentinel in world.sentinels.values()}
    assert len(world.sent("REPLICAOF 10.", S) + world.sent("REPLICAOF 10.", S2)) == 1
    assert (result["outcome"], result["error"]) == ("incomplete", "moved_on")


def test_run_does_not_wait_for_resync_from_new_master_demoted_by_another_failover() -> None:
    """Two leaders have made each of two replicas follow the other. No copy can come, and no node takes writes."""
    world = World(1)

    def lead_each_to_the_other() -> None:
        world.promote(world.nodes[S])
        world.follow(world.nodes[S], R)
        world.follow(world.nodes[R], S)

    world.faults.append(Fault("run", HELLO, L2, skip=1, action=lead_each_to_the_other))
    result = run(world, target=R)
    assert (result["outcome"], result["lossless"], masters(world)) == ("switched", False, [R])
    assert world.writes_refused_s < 1


def test_run_does_not_wait_for_resync_of_replica_promoted_meanwhile() -> None:
    world = World(1)
    world.nodes[S].data = [("history-of-its-own", 5.0)]
    world.nodes[S].linked, world.nodes[S].stuck = False, True

    def fail_over_again() -> None:
        prefer(world, S)
        world.start_failover(world.sentinels[L1])

    world.faults.append(Fault("run", f"REPLICAOF {R.host}", S, action=fail_over_again))
    result = run(world, target=R)
    assert (result["error"], masters(world)) == ("moved_on", [S])
    assert result["phases_ms"]["follow"] < 1000


def moved_on_to_s(then: Callable[[World], object]) -> World:
    """A model in which a later failover replaces the new master before the run has settled. `then` is called when every Sentinel reports S."""
    world = World(1)

    def overtake() -> None:
        prefer(world, S)
        world.start_failover(world.sentinels[L1])
        world.advance(4.0)
        then(world)

    world.faults.append(Fault("run", "CLIENT KILL TYPE normal", OM, action=overtake))
    return world


def test_master_replaced_by_later_failover_is_demoted_despite_brief_timeout() -> None:
    world = moved_on_to_s(lambda it: it.faults.append(Fault("hang_before", "ROLE", R, times=2)))
    result = run(world, target=R)
    assert (result["error"], masters(world)) == ("moved_on", [S])


def test_demoted_winner_of_later_failover_is_promoted_again_despite_brief_timeout() -> None:
    def demote_both(world: World) -> None:
        world.follow(world.nodes[S], R)
        world.follow(world.nodes[R], S)
        world.faults.append(Fault("hang_before", "ROLE", S, times=2))

    world = moved_on_to_s(demote_both)
    result = run(world, target=R)
    assert (result["error"], masters(world)) == ("moved_on", [S])


@pytest.mark.parametrize(
    ("then", "told"),
    [
        (lambda world: world.follow(world.nodes[S], R), f"{S} is a replica, so clients"),
        (lambda world: world.faults.append(Fault("refuse", "REPLICAOF", R)), f"{R} is still a master, too"),
        (lambda world: world.cut_off.add(R), f"{R} does not answer, and may still be a master"),
        (lambda world: world.cut_off.add(S), f"{S} did not report whether it is a master"),
    ],
    ids=["the named node is a replica", "two masters", "the replaced one is silent", "the named one is silent"],
)
def test_result_reports_wrong_or_unknown_roles_left_by_later_failover(
    then: Callable[[World], object], told: str
) -> None:
    result = run(moved_on_to_s(then), target=R)
    assert result["error"] == "moved_on"
    assert told in result["msg"]
    assert f"the master is {S} by now" not in result["notes"]


def test_replaced_master_is_not_demoted_if_its_successor_restarted_empty() -> None:
    world = moved_on_to_s(lambda it: it.restart(it.nodes[S], None, [("history-of-a-restart", 0.0)]))
    result = run(world, target=R)
    assert (result["error"], masters(world)) == ("moved_on", [R, S])
    assert any(f"{S} has restarted" in note for note in result["notes"])


def test_result_reports_latest_master_after_third_failover() -> None:
    def back_to_r(world: World) -> None:
        world.faults.append(Fault("hang_before", "ROLE", R, times=99))
        prefer(world, R)
        world.start_failover(world.sentinels[L2])

    world = moved_on_to_s(back_to_r)
    result = run(world, target=R)
    assert {sentinel.named for sentinel in world.sentinels.values()} == {R}
    assert (result["error"], result["new_master"]) == ("moved_on", R.as_result())


def test_repointing_old_master_to_sentinel_choice_is_retried_after_lost_commands() -> None:
    """The first two orders fail. No leader tells the old master, and Sentinel corrects it only after failover-timeout."""
    world = World(1)
    late(world)
    world.faults.append(Fault("lose_before", f"REPLICAOF {S.host}", OM, times=2))
    result = run(world)
    assert (result["outcome"], masters(world), world.nodes[OM].master) == ("switched", [S], S)


def test_replicas_are_not_repointed_to_outdated_master_when_sentinels_time_out() -> None:
    silence = [Fault("hang_before", "SENTINEL MASTER", sentinel) for sentinel in (L0, L1, L2)]
    world = moved_on_to_s(lambda it: it.faults.extend(silence))
    result = run(world, target=R)
    assert all(fault.struck for fault in silence)
    assert (result["error"], masters(world), world.nodes[OM].master) == ("moved_on", [S], S)


def test_rollback_succeeds_after_old_master_closed_connection() -> None:
    """A server closes idle connections (``timeout``), and the connections of a node whose role Sentinel changes."""
    world = World(1, sentinels=(L0, L1))

    def refuse_and_close() -> None:
        world.sentinels[L1].refuses = "NOGOODSLAVE No suitable replica to promote"
        world.kill_clients(world.nodes[OM])

    world.faults += [
        Fault("refuse", TRIGGER, L0, error="NOGOODSLAVE No suitable replica to promote"),
        Fault("run", TRIGGER, L1, action=refuse_and_close),
    ]
    result = run(world)
    assert (result["outcome"], result["error"]) == ("aborted", "trigger_refused")
    assert masters(world) == [OM]
    assert len(world.sent("REPLICAOF NO ONE", OM)) == 2, "once to try whether it is permitted, once to do it"


def test_higher_epoch_failover_is_reported_and_not_undone() -> None:
    """An operator tells a Sentinel to fail over that has a higher epoch and has not heard of the run. In the end all report another replica."""
    world = World(1, priorities={R: 100, S: 50})
    rival = world.sentinels[L2]

    def overtake() -> None:
        rival.drops_hellos, rival.current_epoch = True, 5
        rival.seen[S].priority, world.nodes[S].settings["replica-priority"] = 1, "1"
        world.at(world.now_s + 0.5, lambda: world.start_failover(rival))

    world.faults.append(Fault("run", TRIGGER, L0, action=overtake))
    result = run(world, target=R, promotion="sentinel")
    assert {sentinel.named for sentinel in world.sentinels.values()} == {S}
    assert world.nodes[S].is_master
    assert (result["outcome"], result["error"], result["lossless"]) == ("incomplete", "moved_on", False)
    assert result["new_master"] == S.as_result()
    assert not world.sent("REPLICAOF 10.", S)


@pytest.mark.parametrize(
    ("link", "everything"),
    [
        ({"replid2": "a" * 40, "second_offset": 1001}, True),
        ({"replid2": "a" * 40, "second_offset": 1002}, False),
        ({"replid2": "0" * 40, "second_offset": -1}, False),
    ],
    ids=["went on where it ended", "had more", "got a copy of everything"],
)
def test_already_demoted_master_proves_no_loss_only_by_matching_replid2_and_offset(
    link: dict[str, Any], everything: bool
) -> None:
    """Somebody who moved the master by hand may have lost writes. After a full synchronization of the old master, nobody can see that."""
    new = replication(role="master", master=None, replid="b" * 40, replid2="a" * 40, second_offset=1001, offset=2000)
    old = replication(master=R, replid="b" * 40, offset=2000, **link)
    assert _has_everything(new, old) is everything


def test_repair_is_incomplete_if_config_rewrite_fails() -> None:
    world = World(1)
    world.nodes[S].settings["replica-priority"] = "1000000100"
    world.faults.append(
        Fault("refuse", "CONFIG REWRITE", S, alone=True, error="ERR Rewriting config file: No space left on device")
    )
    result = run(world)
    assert (result["outcome"], result["error"], result["changed"]) == ("incomplete", "left_to_do", True)
    assert "No space left" in result["msg"]


def test_catch_up_check_rejects_offsets_of_different_replid() -> None:
    """The master has restarted empty right before the fence. The offsets of the replicas are higher, but belong to another replid."""
    world = World(1)
    om = world.nodes[OM]

    def restart() -> None:
        for replica in (R, S):
            world.nodes[replica].stuck = True
        om.data = [("history-of-a-restart", 1000.0)]

    before_the_fence(world, "recheck", restart)
    result = run(world)
    assert (result["outcome"], result["error"]) == ("aborted", "catch_up_timeout")
    assert "its replication id differs" in result["msg"]
    assert om.is_master


def test_switchover_notes_existing_write_pause_of_another_client() -> None:
    world = World(1)
    world.nodes[OM].held.append("publish")
    result = run(world)
    assert result["outcome"] == "switched"
    assert any("seem to be paused already" in note for note in result["notes"])


def test_disconnect_grace_period_applies_only_to_newly_connected_applications() -> None:
    """A client that came during the run may be about to write. It must get its -READONLY first. Older clients know already. Sentinels reconnect."""
    took_ms = {}
    for who, newcomer in (("before", (1, "")), ("sentinel", (999, "sentinel-0a1b2c3d-cmd")), ("during", (999, ""))):
        world = World(1)
        world.nodes[OM].newcomers.append(newcomer)
        took_ms[who] = run(world)["phases_ms"]["disconnect"]
    assert max(took_ms["before"], took_ms["sentinel"]) < 30 < 60 < took_ms["during"]


# ---- an interrupted run had demoted a master that has more than the replica --------------------------------------------


def killed_with_writes_behind_its_fence() -> World:
    """A script writes behind the fence of 6.0, and the run is killed before it can make the old master a master again."""
    world = World(1, modern=False)
    om = world.nodes[OM]

    def write() -> None:
        om.set_offset(om.offset + 500)
        world.acknowledged[om.replid] = om.offset

    world.faults.append(Fault("run", DEMOTE, OM, action=write))
    world.faults.append(Fault("kill_before", "INFO persistence", OM, skip=1))
    killed(world, target=R)
    world.faults.clear()
    assert masters(world) == []
    assert om.offset > world.nodes[R].offset
    return world


def test_rerun_preserves_unreplicated_writes_despite_stale_sentinel_entry() -> None:
    world = killed_with_writes_behind_its_fence()
    gone = Address(L2.host, 0)
    world.sentinels[gone] = FakeSentinel(world, gone, OM, [])
    world.sentinels[gone].alive = False
    for sentinel in world.sentinels.values():
        sentinel.peers["an old run id"] = gone
    assert run(world, target=R, min_sentinels=3)["error"] == "late_writes"
    assert masters(world) == [OM]
    assert world.lost() == 0


@pytest.mark.parametrize("times", [0, 1, 3])
def test_rerun_preserves_unreplicated_writes_despite_slow_sentinel_replies(times: int) -> None:
    world = killed_with_writes_behind_its_fence()
    world.faults.append(Fault("hang_before", "GET-MASTER-ADDR-BY-NAME", L2, skip=1, times=times))
    result = run(world, target=R)
    assert (result["outcome"], result["error"]) == ("aborted", "late_writes")
    assert masters(world) == [OM]
    assert not world.sent(TRIGGER)
    assert_never_split(world)
    assert world.lost() == 0


def test_rollback_by_rerun_is_reported_as_change() -> None:
    """Before the run there was no master."""
    world = killed_with_writes_behind_its_fence()
    result = run(world, target=R)
    assert (result["outcome"], result["changed"]) == ("aborted", True)
    assert result["repaired"] == [f"{OM} was made the master again"]
    assert result["new_master"] == OM.as_result()


@pytest.mark.parametrize("request_of", [{}, {"min_sentinels": 2}], ids=["falls silent", "was silent before"])
def test_rerun_reports_unreplicated_writes_and_promotes_nothing_if_sentinel_is_unreachable(
    request_of: dict[str, Any],
) -> None:
    world = killed_with_writes_behind_its_fence()
    if request_of:
        world.sentinels[L2].alive = False
    else:
        world.faults.append(Fault("run", "INFO replication", OM, alone=True, action=lambda: world.cut_off.add(L2)))
    result = run(world, target=R, **request_of)
    assert (result["outcome"], result["error"], result["changed"]) == ("unknown", "writes_missing", True)
    assert f"{R} was not seen to reach the offset of the demoted master {OM}" in result["msg"]
    assert f"Sentinel {L2}" in result["msg"]
    assert masters(world) == []
    assert not world.sent(TRIGGER)
    world.cut_off.clear()
    world.sentinels[L2].alive = True
    assert run(world, target=R)["error"] == "late_writes"
    assert_never_split(world)
    assert world.lost() == 0


def test_rerun_triggers_no_failover_once_sentinel_has_started_its_own() -> None:
    """That Sentinel's failover takes its own course. If the run triggered it again after it had given up, the run itself would lose the writes."""
    world = killed_with_writes_behind_its_fence()

    def begin() -> None:
        world.start_failover(world.sentinels[L1])
        world.sentinels[L1].tilt = True

    world.faults.append(Fault("run", "INFO replication", OM, alone=True, action=begin))
    result = run(world, target=R)
    assert (result["outcome"], result["error"]) == ("unknown", "promotion_in_doubt")
    assert f"Sentinel {L1} has a failover in progress" in result["msg"]
    give_up(world.sentinels[L1])
    assert not world.sent(TRIGGER)
    assert run(world, target=R)["error"] == "late_writes"
    assert world.lost() == 0


@pytest.mark.parametrize("request_of", [{"target": OM}, {"avoid": (R.host,)}], ids=["target", "avoid"])
def test_master_demoted_by_killed_run_is_not_reported_as_current_master(request_of: dict[str, Any]) -> None:
    """The replica that the old master follows has died. The move cannot be finished, and the master is not where it was asked for."""
    world = World(1)
    world.faults.append(Fault("kill_after", DEMOTE, OM))
    killed(world, target=R)
    world.nodes[R].alive = False
    result = run(world, **request_of)
    assert masters(world) == []
    assert (result["outcome"], result["error"], result["new_master"]) == ("refused", "master_is_replica", None)
    assert f"which is a replica of {R}" in result["msg"]


# ---- a Sentinel comes back and has not heard yet -----------------------------------------------------------------------


def world_with_a_sentinel_that_is_back(behind: Address = L2) -> World:
    """A world in which a move to R ended long ago. One Sentinel was down meanwhile, and reports the old master until the next hello."""
    world = World(1)
    sentinel = world.sentinels[behind]
    sentinel.alive = False
    run(world, target=R, min_sentinels=2)
    world.advance(30.0)
    world.exchanges.clear()
    sentinel.alive, sentinel.master_alive_at_s = True, world.now_s
    world.at(world.now_s + 0.05, sentinel.tick)
    assert {sentinel.named for sentinel in world.sentinels.values()} == {OM, R}
    return world


def disconnected(world: World) -> list[Address]:
    """The nodes whose clients were disconnected. A node where the module only tried whether it may do that does not count."""
    kills = [
        (address, commands)
        for _at_s, address, commands in world.exchanges
        if ("CLIENT", "KILL", "TYPE", "normal") in commands
    ]
    return [address for address, commands in kills if ("DISCARD",) not in commands]


def test_switchover_succeeds_when_returning_sentinel_still_reports_previous_master() -> None:
    """If the run took this for the rest of the earlier move, it would report success, with the master on the node that is to be taken down."""
    world = world_with_a_sentinel_that_is_back()
    result = run(world, expected_master=R)
    assert (result["outcome"], result["lossless"], result["old_master"]) == ("switched", True, R.as_result())
    assert masters(world) != [R]
    assert disconnected(world) == [R], "who reads at the old master of before stays there"
    assert f"expected_master={masters(world)[0]}" in result["way_back"]
    assert_never_split(world)
    assert world.lost() == 0


@pytest.mark.parametrize("request_of", [{}, {"avoid": (R.host,)}, {"target": OM}])
def test_expected_master_mismatch_is_refused_while_one_sentinel_is_outdated(request_of: dict[str, Any]) -> None:
    world = world_with_a_sentinel_that_is_back()
    result = run(world, expected_master=S, **request_of)
    assert (result["outcome"], result["error"]) == ("refused", "expected_master_mismatch")
    assert f"the master is {R}, not {S} as expected" in result["msg"]
    assert not world.sent(HELLO)
    assert not disconnected(world)
    assert masters(world) == [R]


def test_wait_for_outdated_sentinel_times_out_with_sentinels_disagree() -> None:
    world = world_with_a_sentinel_that_is_back()
    world.sentinels[L2].drops_hellos = True
    began_s = world.now_s
    result = run(world, expected_master=R)
    assert (result["outcome"], result["error"]) == ("refused", "sentinels_disagree")
    assert world.now_s - began_s < 10


def test_rerun_completes_partly_announced_switchover_despite_outdated_expected_master() -> None:
    """A run finishes another one's move, moves the master on to its own target, and is killed there: the master is not the expected one any more."""
    world = World(1)
    world.faults.append(Fault("kill_after", "REPLICAOF 10.", OM))
    killed(world, target=S, expected_master=OM)
    world.faults.append(Fault("kill_before", HELLO, L1, skip=3))
    killed(world, target=R, expected_master=OM)
    assert {sentinel.named for sentinel in world.sentinels.values()} == {S, R}
    result = run(world, target=R, expected_master=OM)
    assert (result["outcome"], masters(world)) == ("switched", [R])
    assert world.lost() == 0


# ---- a failover that was joined comes to nothing -----------------------------------------------------------------------


def killed_with_a_stuck_leader(world: World, kind: str, word: str, server: Address | None = None) -> FakeSentinel:
    """Kill a run, and let a Sentinel in TILT lead a failover."""
    world.faults.append(Fault(kind, word, server))
    killed(world, target=R)
    leading = [sentinel for sentinel in world.sentinels.values() if sentinel.in_progress]
    leader = leading[0] if leading else world.sentinels[L1]
    if not leading:
        world.start_failover(leader)
    leader.tilt = True
    return leader


def restart(world: World, leader: FakeSentinel) -> None:
    """Let a Sentinel forget its failover."""
    leader.state, leader.promoted, leader.tilt = "", None, False


def test_rerun_completes_switchover_if_joined_failover_ends_without_master() -> None:
    world = World(1)
    leader = killed_with_a_stuck_leader(world, "kill_after", TRIGGER)
    world.at(world.now_s + 3.0, lambda: restart(world, leader))
    result = run(world, target=R)
    assert (result["outcome"], result["error"], result["lossless"]) == ("switched", None, True)
    assert (result["old_master"], result["new_master"]) == (OM.as_result(), R.as_result())
    assert_truthful(world, result)
    assert_never_split(world)
    assert world.lost() == 0


def test_result_names_no_master_if_joined_failover_fails_and_target_is_dead() -> None:
    world = World(1)
    leader = killed_with_a_stuck_leader(world, "kill_after", TRIGGER)
    world.nodes[R].alive = False
    world.at(world.now_s + 3.0, lambda: restart(world, leader))
    result = run(world, target=R)
    assert (result["outcome"], result["error"], result["new_master"]) == ("unknown", "promotion_in_doubt", None)
    assert f"without moving {OM}, which is a replica; this run cannot finish the switchover" in result["msg"]


def test_run_aborts_if_joined_failover_ends_with_master_unchanged() -> None:
    world = World(1)
    leader = world.sentinels[L1]
    world.start_failover(leader)
    leader.tilt = True
    world.at(world.now_s + 3.0, lambda: restart(world, leader))
    result = run(world, target=R)
    assert (result["outcome"], result["error"], result["new_master"]) == (
        "aborted",
        "joined_failover_failed",
        OM.as_result(),
    )
    assert_truthful(world, result)


def test_leftover_redis_6_0_fence_is_lifted_after_joined_failover_fails() -> None:
    """Neither the killed run nor the failover has moved anything. So nobody but this run would ever lift the fence."""
    world = World(1, modern=False)
    leader = killed_with_a_stuck_leader(world, "kill_after", FENCE, OM)
    assert world.nodes[OM].fenced
    world.at(world.now_s + 3.0, lambda: restart(world, leader))
    result = run(world, target=R)
    assert (result["outcome"], result["error"], result["changed"]) == ("aborted", "joined_failover_failed", True)
    assert not world.nodes[OM].fenced
    assert result["repaired"] == [f"restore on {OM}: min-replicas-to-write 1, min-replicas-max-lag 7"]


def test_leftover_fence_is_kept_and_reported_while_joined_failover_runs() -> None:
    """If the fence was lifted before the failover ends, clients could write what Sentinel throws away."""
    world = World(1, modern=False)
    killed_with_a_stuck_leader(world, "kill_after", FENCE, OM)
    result = run(world, target=R, timeout_s=5.0)
    assert (result["outcome"], result["error"]) == ("unknown", "joined_failover_unfinished")
    assert f"{OM} refuses writes until the settings left by an interrupted run are restored" in result["msg"]
    assert world.nodes[OM].fenced


# ---- somebody makes the old master a master again --------------------------------------------------------------------


def give_back(world: World) -> None:
    """Let an operator who sees no master make the old one a master again. Clients write there again."""
    world.promote(world.nodes[OM])
    world.nodes[OM].has_writers = True


def run_with_a_stuck_leader(world: World, end_tilt: Callable[[FakeSentinel], None], **request: Any) -> dict[str, Any]:
    """Run with a leader that goes into TILT right after its trigger. After 8 s the old master is a master again. After 10 s the TILT ends.

    It refuses hellos, so the run cannot go on in its place.
    """
    for sentinel in world.sentinels.values():
        sentinel.refuses_hello = "NOPERM No permissions to access a channel"
    clock, pool = FakeClock(world), FakePool(world)
    stuck: list[FakeSentinel] = []

    def stick(entry: TimelineEntry) -> None:
        if entry.kind == "triggered" and not stuck:
            stuck.extend(sentinel for sentinel in world.sentinels.values() if sentinel.in_progress)
            stuck[0].tilt = True
            world.at(world.now_s + 8.0, lambda: give_back(world))
            world.at(world.now_s + 10.0, lambda: end_tilt(stuck[0]))

    wanted = Request(NAME, target=R, promotion="sentinel", timeout_s=45.0, **request)
    result = fail_over(Run(pool, wanted, clock, Timeline(clock, stick)))
    pool.close()
    assert len(stuck) == 1
    return result


def give_up(leader: FakeSentinel) -> None:
    leader.tilt = False
    leader._abort("-failover-abort-slave-timeout")


def go_on(leader: FakeSentinel) -> None:
    leader.tilt = False


def test_failover_is_not_retried_after_operator_promotes_old_master_again() -> None:
    """A second failover promotes first. What the old master acknowledges until Sentinel demotes it would be thrown away."""
    world = World(1)
    result = run_with_a_stuck_leader(world, give_up)
    assert (result["outcome"], result["error"], result["lossless"]) == ("unknown", "promotion_in_doubt", None)
    assert f"{OM} is a master again, perhaps after" in result["msg"]
    assert len(world.sent(TRIGGER)) == 1
    assert masters(world) == [OM]
    assert_never_split(world)
    assert world.lost() == 0
    assert run(world, target=R)["lossless"]


def test_switchover_is_not_lossless_if_operator_promoted_old_master_meanwhile() -> None:
    """The leader goes on after all. The run had proved nothing about the writes that the leader throws away then, because they came later."""
    world = World(1)
    result = run_with_a_stuck_leader(world, go_on)
    assert (result["outcome"], result["new_master"], result["lossless"]) == ("switched", R.as_result(), False)
    assert str(OM) in result["lossless_reason"]
    assert world.lost() > 0, "not by this run"


def test_lost_writes_are_reported_when_run_demotes_manually_restored_master() -> None:
    """Sentinel promotes S. The old master followed R, so the run has to tell it to follow S."""
    world = World(1)

    def interfere() -> None:
        prefer(world, S)
        world.at(world.now_s + 0.01, lambda: give_back(world))

    world.faults.append(Fault("run", TRIGGER, action=interfere))
    result = run(world, promotion="sentinel")
    assert (result["outcome"], result["new_master"], result["lossless"]) == ("switched", S.as_result(), False)
    assert result["lossless_reason"].startswith(f"{OM} was a second master, and its offset grew by ")
    assert world.lost() > 0, "not by this run"


def test_lost_writes_are_reported_when_sentinel_demotes_manually_restored_master() -> None:
    """A Sentinel that does not hear of the new master is waited for. Meanwhile another Sentinel finds two masters."""
    world = World(1)
    world.sentinels[L2].drops_hellos = True
    # If it kept dropping hellos, it would make the new master a replica of the old one.
    world.at(world.now_s + 30.0, lambda: setattr(world.sentinels[L2], "drops_hellos", False))
    result = run_with_a_stuck_leader(world, go_on)
    assert (result["outcome"], result["new_master"], result["lossless"]) == ("switched", R.as_result(), False)
    assert "stray_demoted" not in [entry["kind"] for entry in result["timeline"]]
    assert str(OM) in result["lossless_reason"]
    assert world.lost() > 0, "not by this run"


@pytest.mark.parametrize("promotion", ["program", "sentinel"])
def test_stalled_run_triggers_no_failover_after_operator_restores_old_master(promotion: str) -> None:
    """This host stalls between the demotion and the trigger, until somebody loses patience and makes the old master a master again."""
    world = World(1)

    def stand_still() -> None:
        world.at(world.now_s + 4.0, lambda: give_back(world))
        world.advance(4.5)

    after_the_demotion(world, stand_still)
    result = run(world, target=R, promotion=promotion)
    assert (result["outcome"], result["error"]) == ("unknown", "promotion_in_doubt")
    assert not world.sent(TRIGGER)
    assert_never_split(world)
    assert world.lost() == 0


def after_the_demotion(world: World, action: Callable[[], None]) -> None:
    """Call ``action`` when the answers to the demotion are on their way."""
    looks = Fault("run", "INFO replication", R, alone=True, action=lambda: world.at(world.now_s, action))
    world.faults.append(Fault("run", DEMOTE, OM, action=lambda: world.faults.append(looks)))


def test_no_failover_is_triggered_if_demoted_master_briefly_took_writes_again() -> None:
    world = World(1)

    def stand_still() -> None:
        world.nodes[R].stuck = True
        world.at(world.now_s + 1.0, lambda: give_back(world))
        world.at(world.now_s + 1.5, lambda: world.follow(world.nodes[OM], R))
        world.advance(2.0)

    after_the_demotion(world, stand_still)
    result = run(world, target=R)
    assert (result["outcome"], result["error"]) == ("unknown", "promotion_in_doubt")
    assert "may have been a master again" in result["msg"]
    assert not world.sent(TRIGGER)
    again = run(world, target=R)
    assert (again["outcome"], again["error"]) == ("aborted", "late_writes"), "it has what nobody else has"
    assert world.lost() == 0


def test_no_failover_is_triggered_after_long_stall_if_old_master_is_unreachable() -> None:
    world = World(1)

    def stand_still() -> None:
        world.advance(4.0)
        world.cut_off.add(OM)

    after_the_demotion(world, stand_still)
    result = run(world, target=R)
    assert (result["outcome"], result["error"]) == ("unknown", "promotion_in_doubt")
    assert f"{OM} did not report whether it is still a replica" in result["msg"]
    assert not world.sent(TRIGGER)
    world.cut_off.clear()
    assert run(world, target=R)["lossless"]
    assert_never_split(world)
    assert world.lost() == 0


def test_promotion_proceeds_if_old_master_becomes_unreachable_right_after_demotion() -> None:
    world = World(1)

    def stand_still() -> None:
        world.advance(0.2)
        world.cut_off.add(OM)

    after_the_demotion(world, stand_still)
    result = run(world, target=R)
    assert len(world.sent(TRIGGER)) == 1
    assert (result["outcome"], result["error"], result["lossless"]) == ("incomplete", "left_to_do", True)
    assert masters(world) == [R]
    assert world.lost() == 0


# ---- the module has a fault ---------------------------------------------------------------------------------------


MODULES = "ansible_collections.redis_ha.sentinel.plugins.module_utils._move"


def fault(*_: object) -> None:
    raise ZeroDivisionError("division by zero")


@pytest.mark.parametrize(
    ("where", "outcome"),
    [
        ("single_move.move", "refused"),
        ("strategies.completion.agree", "unknown"),
        ("strategies.completion.settle", "unknown"),
    ],
)
def test_internal_exception_is_reported_and_rerun_completes_switchover(
    where: str, outcome: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    world = World(0)
    with monkeypatch.context() as patched:
        patched.setattr(f"{MODULES}.{where}", fault)
        result = attempt(world)
    assert (result["outcome"], result["error"], result["failed"]) == (outcome, "program_failed", True)
    assert result["msg"].startswith("ZeroDivisionError in fault, test_failover.py line "), result["msg"]
    assert result["timeline"], "what was done up to there is told"
    assert_truthful(world, result)
    again = run(world, avoid=(OM.host,))
    assert again["outcome"] in ("switched", "unchanged"), again["msg"]
    assert_never_split(world)
    assert masters(world) != [OM]
    assert world.lost() == 0


def test_internal_exception_after_plain_failover_started_gives_unknown_outcome(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(f"{MODULES}.strategies.trigger_and_promote.wait_for_promotion", fault)
    result = attempt(World(0), strategy="plain", accept_loss=True)
    assert (result["outcome"], result["error"], result["changed"]) == ("unknown", "program_failed", True)


def test_internal_exception_while_resuming_killed_run_gives_unknown_outcome(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    world = World(0)
    world.faults.append(Fault("kill_before", TRIGGER))
    killed(world)
    with monkeypatch.context() as patched:
        patched.setattr(f"{MODULES}.strategies.completion.agree", fault)
        result = attempt(world)
    assert (result["outcome"], result["error"]) == ("unknown", "program_failed")


def far_away(round_trip_s: float) -> World:
    world = World(1)
    world.latency_s = round_trip_s
    return world


@pytest.mark.parametrize(("round_trip_s", "promotion"), [(0.085, "program"), (0.095, "sentinel")])
def test_promotion_is_left_to_sentinel_when_latency_is_high(round_trip_s: float, promotion: str) -> None:
    world = far_away(round_trip_s)
    prefer(world, S)
    result = run(world, target=R)
    assert (result["outcome"], result["promotion"], result["lossless"]) == ("switched", promotion, True)
    assert masters(world) == [R]
    assert not [note for note in result["notes"] if "made a second move" in note], "writes are paused once"
    assert ("this host's latency is too high" in result["promotion_reason"]) == (promotion == "sentinel")


def test_explicit_promotion_by_module_is_honored_despite_high_latency() -> None:
    assert run(far_away(0.095), check_mode=True, promotion="program")["promotion"] == "program"


@pytest.mark.parametrize("lost_orders", [0, 1])
def test_module_promotes_replica_if_sentinel_lacks_permission(lost_orders: int) -> None:
    """The nodes refuse the orders of the Sentinels, who do not notice that. They would wait until failover-timeout is over."""
    world = World(1)
    world.faults.append(Fault("lose_before", "REPLICAOF NO ONE", R, alone=True, times=lost_orders))
    for sentinel in world.sentinels.values():
        sentinel.powerless = True
    result = run(world, target=R, promotion="sentinel")
    assert (result["outcome"], result["lossless"]) == ("switched", True), result
    assert any("so this run did. Check that the Sentinels" in note for note in result["notes"])
    assert world.nodes[R].rewritten_master is None, "it stays a master after a restart"
    assert masters(world) == [R]
    assert world.writes_refused_s < 6 + 3 * lost_orders
    assert world.lost() == 0


def test_module_does_not_promote_in_place_of_sentinel_while_old_master_is_unreachable() -> None:
    world = World(1)
    for sentinel in world.sentinels.values():
        sentinel.powerless = True

    def give_back_unseen() -> None:
        world.promote(world.nodes[OM])
        world.cut_off.add(OM)

    world.faults.append(Fault("run", TRIGGER, action=give_back_unseen))
    result = run(world, target=R, promotion="sentinel", timeout_s=12.0)
    assert (result["error"], masters(world)) == ("promotion_timeout", [OM])


def test_switchover_reaches_target_despite_high_latency_and_denied_priority_override() -> None:
    """Sentinel could not be made to choose the target. The module may come too late, and then it is moved again."""
    world = far_away(0.095)
    world.faults.append(Fault("refuse", "CONFIG SET replica-priority", error="NOPERM no permission", times=99))
    result = run(world, target=R)
    assert (result["outcome"], result["lossless"], masters(world)) == ("switched", True, [R]), result
    assert any("this host's latency is too high" in note for note in result["notes"])
