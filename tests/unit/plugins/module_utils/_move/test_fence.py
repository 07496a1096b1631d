# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Both kinds of fence in the model: writes stop, the offset is the one of this instant, and writes continue again."""

from __future__ import annotations

import re

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import (
    ReplyError,
    ServerError,
    UnknownOutcomeError,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.commands.fence import Fence, fence_of
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.values import EarlyRelease
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.fence import FenceKind
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.plan import Action, Plan
from unit.builders import OM, R
from unit.fake_connection import FakeClock, FakePool
from unit.faults import Fault
from unit.world import World

MODERN = pytest.mark.parametrize("modern", [True, False], ids=["pause", "min_replicas"])


def fenced(modern: bool, lease_ms: int = 300, budget_ms: int = 1000, down_after_ms: int = 0) -> tuple[World, Fence]:
    world = World(1, modern=modern)
    kind = FenceKind.PAUSE if modern else FenceKind.MIN_REPLICAS
    plan = Plan(
        Action.MOVE,
        OM,
        new_master=R,
        fence=kind,
        lease_ms=lease_ms,
        fence_budget_ms=budget_ms,
        down_after_ms=down_after_ms or 2 * budget_ms,
    )
    pool = FakePool(world)
    return world, fence_of(pool.node(OM), pool.spare(OM), plan, FakeClock(world))


def written(world: World, seconds: float) -> float:
    """How many bytes OM acknowledges in this time."""
    before = world.acknowledged.get("history-0", 0.0)
    world.advance(seconds)
    return world.acknowledged["history-0"] - before


@MODERN
def test_fence_stops_writes_at_reported_offset(modern: bool) -> None:
    world, fence = fenced(modern)
    assert written(world, 0.1) > 0
    fence.raise_up()
    assert written(world, 0.2) == 0
    assert fence.position.offset == int(world.acknowledged["history-0"])
    assert fence.raised_at_s == pytest.approx(world.now_s - 0.2)


@MODERN
def test_lifting_fence_resumes_writes_and_restores_settings(modern: bool) -> None:
    world, fence = fenced(modern)
    fence.raise_up()
    fence.lift()
    assert written(world, 0.1) > 0
    assert (world.nodes[OM].settings["min-replicas-to-write"], world.nodes[OM].settings["min-replicas-max-lag"]) == (
        "1",
        "7",
    )
    sent = len(world.exchanges)
    fence.lift_if_up()
    assert len(world.exchanges) == sent, "it is not up any more"


def test_min_replicas_fence_encodes_original_setting_values() -> None:
    world, fence = fenced(modern=False)
    fence.raise_up()
    settings = world.nodes[OM].settings
    assert (settings["min-replicas-to-write"], settings["min-replicas-max-lag"]) == ("2000000001", "1000000007")


@MODERN
def test_demotion_also_lifts_fence_and_saves_role(modern: bool) -> None:
    world, fence = fenced(modern)
    fence.raise_up()
    world.advance(0.05)
    final = fence.demote(R, save_role=True, release=EarlyRelease(), meanwhile=lambda: None)
    om = world.nodes[OM]
    assert om.master == om.rewritten_master == R
    assert om.rewritten["min-replicas-to-write"] == "1"
    assert final.offset == int(om.offset)
    assert om.pause_until_s <= world.now_s
    assert om.settings["min-replicas-to-write"] == "1"
    sent = len(world.exchanges)
    fence.lift_if_up()
    assert len(world.exchanges) == sent


def test_write_pause_expires_without_renewal() -> None:
    world, fence = fenced(modern=True, lease_ms=300)
    fence.raise_up()
    assert written(world, 0.29) == 0
    assert written(world, 0.1) > 0


def test_renewed_write_pause_keeps_blocking_writes() -> None:
    world, fence = fenced(modern=True, lease_ms=300, budget_ms=2000)
    fence.raise_up()
    for _number in range(90):
        assert written(world, 0.01) == 0
        fence.renew_if_due()
    renewals = len(world.sent("CLIENT PAUSE")) - 1
    assert 7 <= renewals <= 9, "each third of a lease, not each time"


def test_write_pause_is_not_renewed_beyond_time_budget() -> None:
    world, fence = fenced(modern=True, lease_ms=300, budget_ms=400)
    fence.raise_up()
    for _number in range(90):
        world.advance(0.01)
        fence.renew_if_due()
    assert world.now_s > world.nodes[OM].pause_until_s
    assert len(world.sent("CLIENT PAUSE")) <= 4


@pytest.mark.parametrize(
    ("budget_ms", "down_after_ms", "after_s", "is_renewed"),
    [(1000, 2000, 0.2, True), (1000, 2000, 0.29, False), (150, 2000, 0.2, False), (1000, 300, 0.2, False)],
    ids=["due", "it may have expired", "the time to catch up is over", "Sentinel would see the master down"],
)
def test_each_limit_alone_prevents_a_renewal(
    budget_ms: int, down_after_ms: int, after_s: float, is_renewed: bool
) -> None:
    world, fence = fenced(modern=True, budget_ms=budget_ms, down_after_ms=down_after_ms)
    fence.raise_up()
    world.advance(after_s)
    fence.renew_if_due()
    assert len(world.sent("CLIENT PAUSE")) == 1 + is_renewed


@pytest.mark.parametrize(
    ("writes", "has_counter", "held"),
    [(0, True, True), (1, True, False), (0, False, False)],
    ids=["no write", "a script has written", "INFO has no counter"],
)
def test_only_an_unchanged_counter_proves_that_min_replicas_fence_held(
    monkeypatch: pytest.MonkeyPatch, writes: int, has_counter: bool, held: bool
) -> None:
    if not has_counter:
        monkeypatch.setattr(f"{Fence.__module__}.CHANGES", ("not_in_info", "rdb_last_save_time"))
    world, fence = fenced(modern=False)
    fence.raise_up()
    world.nodes[OM].changes += writes
    fence.demote(R, save_role=True, release=EarlyRelease(), meanwhile=lambda: None)
    assert fence.held is held


def test_min_replicas_fence_needs_no_renewal() -> None:
    world, fence = fenced(modern=False)
    fence.raise_up()
    sent = len(world.exchanges)
    world.advance(5.0)
    fence.renew_if_due()
    assert len(world.exchanges) == sent
    assert written(world, 0.1) == 0


@MODERN
def test_a_node_that_is_a_replica_cannot_be_fenced(modern: bool) -> None:
    world, fence = fenced(modern)
    world.follow(world.nodes[OM], R)
    with pytest.raises(ReplyError, match="stopped being a master"):
        fence.raise_up()


@pytest.mark.parametrize("kind", ["refuse", "lose_before", "lose_after", "hang_before", "hang_after", "die_before"])
@MODERN
def test_writes_resume_after_failed_attempt_to_fence(modern: bool, kind: str) -> None:
    world, fence = fenced(modern)
    world.faults.append(Fault(kind, "CLIENT PAUSE" if modern else "CONFIG SET min-replicas-to-write", OM))
    with pytest.raises(ServerError):
        fence.raise_up()
    if kind == "die_before":
        return
    fence.lift_if_up()
    assert written(world, 0.5) > 0
    assert world.nodes[OM].settings["min-replicas-to-write"] == "1"


@pytest.mark.parametrize("kind", ["refuse", "lose_before", "hang_before"])
def test_restoring_min_replicas_settings_is_retried_after_failure(kind: str) -> None:
    world, fence = fenced(modern=False)
    fence.raise_up()
    fault = Fault(kind, "CONFIG SET min-replicas-to-write", OM)
    world.faults.append(fault)
    assert fence.lift_if_up() == world.now_s
    assert fault.struck
    assert written(world, 0.5) > 0


def test_failure_to_restore_min_replicas_settings_raises_fence_left() -> None:
    world, fence = fenced(modern=False)
    fence.raise_up()
    world.nodes[OM].alive = False
    with pytest.raises(UnknownOutcomeError) as caught:
        fence.lift_if_up()
    assert caught.value.code == "fence_left"
    assert "min-replicas-to-write 1" in caught.value.remedy
    world.nodes[OM].alive = True
    fence.lift_if_up()
    assert world.nodes[OM].fenced, "the error stays true"
    commands = re.findall(r"CONFIG SET \S+ \d+", caught.value.remedy)
    assert len(commands) == 2
    for command in commands:
        FakePool(world).node(OM).query(*command.split())
    assert not world.nodes[OM].fenced


def test_writes_resume_even_if_client_unpause_is_lost() -> None:
    world, fence = fenced(modern=True)
    fence.raise_up()
    world.faults.append(Fault("lose_before", "CLIENT UNPAUSE", OM))
    fence.lift_if_up()
    world.advance(0.35)
    assert written(world, 0.1) > 0
