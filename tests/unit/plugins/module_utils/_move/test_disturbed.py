# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whole runs in the model with rare disturbances. No write is lost, the run undoes what it must, and the result tells it."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.entry_kinds import EntryKind
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import LinkError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import Event
from unit.builders import L0, L1, L2, NAME, OM, R, S
from unit.fake_connection import FakePool
from unit.faults import Fault
from unit.runs import assert_never_split, assert_truthful, kinds, masters, run
from unit.world import World

HELLO = "PUBLISH __sentinel__:hello 10.0.0."
TRIGGER = f"SENTINEL FAILOVER {NAME}"


# ---- replicas --------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize("modern", [True, False], ids=["7.0", "6.0"])
@pytest.mark.parametrize("written_bytes", [0, 500])
def test_manually_promoted_second_master_is_demoted_and_lost_bytes_are_reported(
    written_bytes: int, modern: bool
) -> None:
    """Somebody has promoted a replica by hand, while the Sentinels learned that another one is the master."""
    world = World(1, modern=modern, proxy=False)

    def promoted_by_hand() -> None:
        world.promote(world.nodes[S])
        world.nodes[S].set_offset(world.nodes[S].offset + written_bytes)

    world.faults.append(Fault("run", HELLO, L2, skip=1, action=promoted_by_hand))
    result = run(world)
    assert masters(world) == [R]
    assert EntryKind.STRAY_DEMOTED in kinds(result)
    assert result["lossless"] is (written_bytes == 0)
    assert (f"grew by {written_bytes} bytes" in result["lossless_reason"]) is (written_bytes > 0)


def test_a_second_master_that_had_the_replid_of_the_new_master_already_is_no_stranger() -> None:
    """It has got that replid through the demoted master. After its own promotion it remembers none that the run had seen at its beginning."""
    world = World(1)

    def promoted_late() -> None:
        world.nodes[S].data = list(world.nodes[R].data)
        world.promote(world.nodes[S])

    world.faults.append(Fault("run", HELLO, L2, skip=1, action=promoted_late))
    result = run(world)
    assert EntryKind.STRAY_DEMOTED in kinds(result)
    assert masters(world) == [R]
    assert result["timeline"][-1]["at_ms"] < 5000, "Sentinel would need ten seconds"


def without_replid(world: World, address: Address) -> None:
    """Let a replica need a full synchronization, which does not come as long as the replica is stuck."""
    world.nodes[address].data = [("history-of-its-own", 5.0)]
    world.nodes[address].linked, world.nodes[address].stuck = False, True


def test_switchover_is_incomplete_if_full_resync_times_out() -> None:
    world = World(1)
    without_replid(world, S)
    result = run(world, timeout_s=8.0)
    assert (result["outcome"], result["error"], result["lossless"]) == ("incomplete", "left_to_do", True)
    assert str(S) in result["msg"]
    assert [
        entry["detail"]
        for entry in result["timeline"]
        if entry["kind"] == EntryKind.WAITING and str(S) in entry["detail"]
    ]
    assert masters(world) == [R]
    assert world.lost() == 0


@pytest.mark.parametrize("when", ["before it is told", "while it gets its copy"])
def test_switchover_is_incomplete_if_replica_dies_before_full_resync_ends(when: str) -> None:
    world = World(1)
    without_replid(world, S)
    kind = "die_before" if when == "before it is told" else "die_after"
    world.faults.append(Fault(kind, f"REPLICAOF {R.host}", S))
    result = run(world, timeout_s=8.0)
    assert not world.nodes[S].alive
    assert masters(world) == [R]
    assert (result["outcome"], result["lossless"]) == ("incomplete", True)
    assert str(S) in result["msg"]


# ---- Sentinels -------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize("deaf", [L0, L2], ids=["the first one", "another"])
def test_failed_sentinel_subscription_is_noted_and_switchover_continues(
    deaf: Address, monkeypatch: pytest.MonkeyPatch
) -> None:
    listen = FakePool.listen

    def refuse(pool: FakePool, address: Address, on_event: Callable[[Address, float, Event], None]) -> None:
        if address == deaf:
            raise LinkError(str(address), "subscribing to its events failed: NOPERM")
        listen(pool, address, on_event)

    monkeypatch.setattr(FakePool, "listen", refuse)
    world = World(1)
    result = run(world)
    assert (result["outcome"], result["lossless"]) == ("switched", True)
    assert (
        f"{deaf}: subscribing to its events failed: NOPERM; the run continues without that Sentinel's events"
        in result["notes"]
    )
    assert EntryKind.EVENTS_LOST in kinds(result)
    assert result["leader"] != str(deaf), "without its events nobody knows the epoch that it takes"
    assert_never_split(world)


@pytest.mark.parametrize(
    ("kind", "code"), [("refuse", "sentinel_not_permitted"), ("lose_before", "sentinel_unreachable")]
)
def test_coordinated_switchover_is_refused_if_failover_timeout_cannot_be_lowered(kind, code) -> None:
    world = World(1)
    for sentinel in world.sentinels.values():
        sentinel.coordinated = True
    world.faults.append(Fault(kind, "failover-timeout 10001", error="NOPERM no permission"))
    result = run(world, strategy="coordinated")
    assert (result["outcome"], result["error"]) == ("refused", code)
    assert not world.sent(TRIGGER)
    assert [sentinel.failover_timeout_ms for sentinel in world.sentinels.values()] == [60_000] * 3


def test_coordinated_switchover_keeps_already_low_failover_timeout() -> None:
    world = World(1)
    for sentinel in world.sentinels.values():
        sentinel.coordinated, sentinel.failover_timeout_ms = True, 9_000
    assert run(world, strategy="coordinated")["outcome"] == "switched"
    assert not world.sent("SENTINEL SET")


# ---- failovers of others ---------------------------------------------------------------------------------------------


@pytest.mark.parametrize("refused", [False, True], ids=["", "it refuses"])
def test_run_tries_to_promote_new_master_again_after_second_failover_demotes_it(refused: bool) -> None:
    """Two leaders chose two replicas, and each has made the other's choice a replica. All Sentinels agree on a master that takes no writes."""
    world = World(1)

    def lead_each_to_the_other() -> None:
        world.follow(world.nodes[R], S)
        world.follow(world.nodes[S], R)
        if refused:
            world.faults.append(Fault("refuse", "REPLICAOF NO ONE", R, error="NOPERM no permission", times=999))

    world.faults.append(Fault("run", "CONFIG REWRITE", OM, alone=True, action=lead_each_to_the_other))
    result = run(world, timeout_s=5.0)
    assert result["lossless"] is False
    assert f"{R} has become a replica of {S}" in result["lossless_reason"]
    if refused:
        assert (result["outcome"], result["error"]) == ("incomplete", "left_to_do")
        assert f"{R}: it is a replica of {S}" in result["msg"]
        assert str(result["notes"]).count("did not confirm that it is a master again (no permission)") == 1
        return
    assert (result["outcome"], masters(world)) == ("switched", [R])
    assert world.lost() == 0


def test_switchover_is_incomplete_if_config_rewrite_fails_after_second_promotion() -> None:
    world = World(1)

    def lead_each_to_the_other() -> None:
        world.follow(world.nodes[R], S)
        world.follow(world.nodes[S], R)
        world.faults.append(Fault("lose_before", "CONFIG REWRITE", R, times=9))

    world.faults.append(Fault("run", "CONFIG REWRITE", OM, alone=True, action=lead_each_to_the_other))
    result = run(world, timeout_s=5.0)
    assert (result["outcome"], result["error"], masters(world)) == ("incomplete", "left_to_do", [R])
    assert f"{R}: CONFIG REWRITE" in result["msg"]
    assert "did not confirm that it is a master again" not in str(result["notes"])


@pytest.mark.parametrize("answers", [True, False])
def test_demoted_new_master_is_not_promoted_again_while_another_master_may_exist(answers: bool) -> None:
    """The module may not reach the other master, and clients may write to it all the same."""
    world = World(1)

    def hand_over_to_s() -> None:
        world.promote(world.nodes[S])
        world.follow(world.nodes[R], S)
        if not answers:
            world.cut_off.add(S)

    world.faults.append(Fault("run", "CONFIG REWRITE", OM, alone=True, action=hand_over_to_s))
    result = run(world, timeout_s=5.0)
    assert (result["outcome"], result["error"]) == ("incomplete", "left_to_do")
    assert f"{R}: it is a replica of {S}" in result["msg"]
    assert (result["lossless"], masters(world)) == (False, [S])


def test_target_of_later_failover_is_not_promoted_while_its_master_is_unreachable() -> None:
    """Every Sentinel reports S by now. Its leader has not promoted it, and clients of R go on writing."""
    world = World(1)

    def move_on() -> None:
        for sentinel in world.sentinels.values():
            sentinel.config_epoch += 1
            sentinel._reset_to(S)
        world.cut_off.add(R)

    world.faults.append(Fault("run", "CONFIG REWRITE", OM, alone=True, action=move_on))
    result = run(world, timeout_s=5.0)
    assert (result["outcome"], result["error"], result["new_master"]) == ("incomplete", "moved_on", S.as_result())
    assert (result["lossless"], masters(world)) == (False, [R])


def mislead(world: World) -> None:
    """Let a Sentinel hear late of a second failover that has the same epoch as the run's."""
    sentinel = world.sentinels[L2]
    epoch = sentinel.config_epoch
    sentinel.config_epoch -= 1
    sentinel.hear(f"{L1.host},{L1.port},sentinel-{L1},{epoch},{NAME},{S.host},{S.port},{epoch}")
    assert sentinel.named == S


@pytest.mark.parametrize("masters_are", ["R", "R and S", "none"])
def test_sentinels_that_disagree_late_in_switchover_are_reconciled(masters_are: str) -> None:
    world = World(1)

    def disturb() -> None:
        mislead(world)
        if masters_are == "R and S":
            world.promote(world.nodes[S])
        elif masters_are == "none":
            world.follow(world.nodes[R], S)
            world.follow(world.nodes[S], R)

    world.faults.append(Fault("run", "CONFIG REWRITE", OM, alone=True, action=disturb))
    result = run(world)
    assert (result["outcome"], result["lossless"]) == ("switched", False)
    assert_truthful(world, result)
    assert {sentinel.named for sentinel in world.sentinels.values()} == set(masters(world)) == {R}


def test_replica_is_repointed_to_surviving_master_after_sentinels_are_reconciled() -> None:
    """Sentinels that were brought together have ended their failovers before every replica was told whom to follow."""
    third = Address("10.0.0.4", 6379)
    world = World(1, replicas=(R, S, third))

    def disturb() -> None:
        mislead(world)
        world.follow(world.nodes[third], S)

    world.faults.append(Fault("run", "CONFIG REWRITE", OM, alone=True, action=disturb))
    result = run(world, promotion="sentinel", target=R)
    assert (result["outcome"], masters(world)) == ("switched", [R])
    assert world.nodes[third].master == R


def test_late_sentinel_disagreement_is_resolved_in_favor_of_only_actual_master() -> None:
    world = World(1)

    def disturb() -> None:
        mislead(world)
        world.promote(world.nodes[S])
        world.follow(world.nodes[R], S)

    world.faults.append(Fault("run", "CONFIG REWRITE", OM, alone=True, action=disturb))
    result = run(world)
    assert (result["outcome"], result["lossless"]) == ("switched", False)
    assert (result["new_master"], masters(world)) == (S.as_result(), [S])
    assert_truthful(world, result)
    assert world.nodes[OM].master == S


def test_unresolvable_late_sentinel_disagreement_is_reported_as_sentinels_split() -> None:
    world = World(1)

    def disturb() -> None:
        mislead(world)
        world.faults.append(Fault("refuse", HELLO, L1, error="NOPERM no permission", times=999))

    world.faults.append(Fault("run", "CONFIG REWRITE", OM, alone=True, action=disturb))
    result = run(world, timeout_s=15.0)
    assert (result["outcome"], result["error"], result["lossless"]) == ("unknown", "sentinels_split", False)
    assert f"Sentinel {L2} reports {S}" in result["msg"]
    assert "which not every Sentinel has confirmed" in result["msg"]


def test_wait_for_stuck_external_failover_times_out(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    world = World(1)
    sentinel = world.sentinels[L1]
    world.start_failover(sentinel)
    monkeypatch.setattr(sentinel, "tick", lambda: None)
    result = run(world, timeout_s=6.0)
    assert (result["outcome"], result["error"]) == ("unknown", "joined_failover_unfinished")
    assert str(L1) in result["msg"]
    assert not world.sent(TRIGGER)


def test_run_aborts_unchanged_when_joined_failover_is_abandoned() -> None:
    world = World(1)
    world.start_failover(world.sentinels[L1])

    def gives_up() -> None:
        world.sentinels[L1].state = ""

    world.faults.append(Fault("run", "GET-MASTER-ADDR-BY-NAME", L1, skip=1, action=gives_up))
    result = run(world)
    assert (result["outcome"], result["error"], result["changed"]) == ("aborted", "joined_failover_failed", False)
    assert masters(world) == [OM]
    assert not world.sent(TRIGGER)
