# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The pause ends before the demotion, and the replica lacks the writes that came since.

A master that is demoted then asks its replica for a full copy, which overwrites these writes. Seen on Redis 7.0 and 8.2.
"""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.parser import parse
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.switchover import Switchover
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.parse import read_run
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.render import render
from unit.builders import L0, L1, NAME, OM, R, S
from unit.fake_connection import FakeConnection
from unit.faults import Command, Fault
from unit.runs import assert_never_split, assert_truthful, killed, kinds, masters, run, world_with_quick_copies
from unit.world import World

PAUSE = "CLIENT PAUSE"
DEMOTE = "REPLICAOF 10."
PAST_THE_LEASE_S = 1.5


def stall_at_the_last_poll(world: World, times: int) -> None:
    def arm() -> None:
        world.faults.append(Fault("stall", "GET-MASTER-ADDR-BY-NAME", L0, delay_s=PAST_THE_LEASE_S))

    world.faults.append(Fault("run", f"{PAUSE} 1250", OM, times=times, action=arm))


def test_writes_are_paused_again_before_demotion_if_first_pause_expired() -> None:
    world = world_with_quick_copies()
    stall_at_the_last_poll(world, times=1)
    result = run(world)
    assert (result["outcome"], result["lossless"]) == ("switched", True)
    assert (kinds(result).count("fence_raised"), len(world.demotions)) == (2, 1)
    assert result["write_gap_ms"] > 1250
    assert_truthful(world, result)
    assert_never_split(world)


def test_retry_after_expired_pause_promotes_another_replica_if_first_choice_lags() -> None:
    world = World(1)

    def fall_behind() -> None:
        world.nodes[R].stuck = True
        world.advance(PAST_THE_LEASE_S)

    world.faults.append(Fault("run", DEMOTE, OM, action=fall_behind))
    result = run(world, timeout_s=20)
    assert (result["new_master"], result["lossless"]) == (S.as_result(), True)
    assert_truthful(world, result)


def test_switchover_aborts_without_demotion_if_pause_expires_on_every_attempt() -> None:
    world = world_with_quick_copies()
    stall_at_the_last_poll(world, times=9)
    result = run(world)
    assert (result["outcome"], result["error"]) == ("aborted", "fence_lapsed")
    assert not world.demotions
    assert_truthful(world, result)


@pytest.mark.parametrize("check_mode", [False, True])
def test_latency_too_high_for_write_pause_is_refused_before_pausing(check_mode: bool) -> None:
    world = World(1)
    world.latency_s = 0.3
    result = run(world, check_mode)
    assert (result["outcome"], result["error"], result["fenced_at"]) == ("refused", "too_far", None)
    assert "needs 1200 ms from pausing writes to the demotion, and the write pause allows 1125 ms" in result["msg"]


def answer_slowly(monkeypatch: pytest.MonkeyPatch, world: World, delay_s: float) -> None:
    """Let each answer of the master take this long, while the other servers are quick."""
    send = FakeConnection.send_packed_command

    def slowly(self: FakeConnection, commands: list[Command], check_health: bool = True) -> None:
        world.latency_s = delay_s if self._address == OM else 0.001
        send(self, commands, check_health)

    monkeypatch.setattr(FakeConnection, "send_packed_command", slowly)


@pytest.mark.parametrize("delay_s", [0.95, 2.5])
def test_consistently_slow_master_is_refused_without_changes(monkeypatch: pytest.MonkeyPatch, delay_s: float) -> None:
    world = World(1, bytes_per_s=100, down_after_ms=30_000)
    settings = [dict(node.settings) for node in world.nodes.values()]
    answer_slowly(monkeypatch, world, delay_s)
    result = run(world, target=R)
    assert (result["outcome"], result["error"], result["changed"]) == ("refused", "too_far", False)
    assert (masters(world), result["fenced_at"], len(world.demotions)) == ([OM], None, 0)
    assert [node.settings for node in world.nodes.values()] == settings


def test_latency_check_ignores_single_slow_master_reply(monkeypatch: pytest.MonkeyPatch) -> None:
    world = World(1)
    slow = Fault("run", "INFO replication", OM, alone=True, action=lambda: setattr(world, "latency_s", 0.95))
    world.faults += [Fault("stall", "CKQUORUM", delay_s=PAST_THE_LEASE_S), slow]
    answer_slowly(monkeypatch, world, 0.001)
    assert (run(world, target=R)["outcome"], slow.struck) == ("switched", 1)


def test_latency_check_ignores_several_slow_replies_in_check_mode() -> None:
    world = World(1)
    slow = Fault("stall", "INFO replication", OM, alone=True, times=4, delay_s=PAST_THE_LEASE_S)
    world.faults += [Fault("stall", "CKQUORUM", delay_s=PAST_THE_LEASE_S), slow]
    assert (run(world, check_mode=True)["outcome"], slow.struck) == ("planned", 4)


def test_pause_expiring_during_multi_postpones_demotion_to_next_attempt() -> None:
    world = world_with_quick_copies()
    # Without the second connection, the transaction is opened under the fence.
    no_spare = Fault("lose_before", "MULTI", OM)
    world.faults.append(Fault("run", f",{NAME},", L1, action=lambda: world.faults.append(no_spare)))
    stall = Fault("stall", "MULTI", OM, delay_s=PAST_THE_LEASE_S)
    world.faults.append(Fault("run", f"{PAUSE} 1250", OM, action=lambda: world.faults.append(stall)))
    result = run(world, target=R)
    assert (result["outcome"], stall.struck, len(world.demotions), world.lost()) == ("switched", 1, 1, 0)
    assert "fence_lifted" in kinds(result)


def test_pause_expiry_is_detected_despite_late_renewal() -> None:
    world = world_with_quick_copies()
    world.nodes[R].delay_s = 0.6
    world.advance(1.0)
    late = Fault("stall", PAUSE, OM, alone=True, delay_s=0.9)
    world.faults.append(late)
    result = run(world, target=R, catch_up_timeout_s=2.0)
    assert (result["outcome"], result["lossless"], late.struck) == ("switched", True, 1)
    assert "fence_lifted" in kinds(result)
    assert_truthful(world, result)


def test_late_demotion_is_rolled_back_before_full_resync_overwrites_writes() -> None:
    world = world_with_quick_copies(0.02)
    world.faults.append(Fault("stall", DEMOTE, OM, delay_s=PAST_THE_LEASE_S))
    result = run(world)
    assert (result["outcome"], result["lossless"]) == ("switched", True)
    assert "rolled_back" in kinds(result)
    assert_truthful(world, result)


def test_full_resync_before_rollback_is_reported_as_data_loss() -> None:
    world = world_with_quick_copies()
    world.faults.append(Fault("stall", DEMOTE, OM, delay_s=PAST_THE_LEASE_S))
    result = run(world)
    assert world.lost() > 0
    assert (result["outcome"], result["error"], result["lossless"]) == ("incomplete", "writes_lost", False)
    assert not parse(Switchover, result).has_unknown_outcome, (
        "the role would run the module again, and show only the second result"
    )
    assert_truthful(world, result)
    pages = render(read_run(result, {}, {}))
    for page in (pages.html, pages.markdown):
        assert "its replication history no longer includes" in page
        assert "Acknowledged writes may be lost." in page


def test_possible_loss_is_reported_if_master_is_unreachable_after_rollback() -> None:
    world = world_with_quick_copies(5.0)
    world.faults.append(Fault("stall", DEMOTE, OM, delay_s=PAST_THE_LEASE_S))
    silence = Fault("hang_before", "INFO", OM, times=9)
    world.faults.append(Fault("run", "REPLICAOF NO ONE", OM, alone=True, action=lambda: world.faults.append(silence)))
    result = run(world)
    assert (result["error"], result["lossless"]) == ("writes_lost", False)
    assert "not known whether" in result["msg"]


def test_rollback_fails_and_reports_loss_if_master_is_loading_full_resync() -> None:
    world = world_with_quick_copies()
    world.faults.append(Fault("stall", DEMOTE, OM, delay_s=PAST_THE_LEASE_S))
    world.faults.append(Fault("refuse", "REPLICAOF NO ONE", OM, alone=True, error="LOADING Redis is loading"))
    result = run(world)
    assert (result["error"], result["lossless"]) == ("roll_back_failed", False)
    assert "writes that only it had may be lost" in result["msg"]
    assert "writes that only it had may be lost" in result["lossless_reason"]
    assert run(world)["lossless"] is False


@pytest.mark.parametrize(("fault", "promoted"), [("hang_after", False), ("kill_after", False), ("kill_after", True)])
def test_equal_offsets_after_full_resync_are_not_taken_as_proof_of_no_loss(fault: str, promoted: bool) -> None:
    """No run has read the answer to the demotion. After the copy both nodes have the same offset."""
    world = world_with_quick_copies()

    def end_the_pause() -> None:
        world.nodes[OM].pause_until_s = 0.0

    looked = Fault("run", "GET-MASTER-ADDR-BY-NAME", L0, action=end_the_pause)
    world.faults.append(Fault("run", f"{PAUSE} 1250", OM, action=lambda: world.faults.append(looked)))
    world.faults.append(Fault(fault, DEMOTE, OM))
    if fault == "kill_after":
        killed(world, target=R)
        world.advance(1.0)
    if promoted:
        world.promote(world.nodes[R])
        world.nodes[OM].data = list(world.nodes[R].data)
    result = run(world, target=R)
    assert world.lost() > 0
    assert result["lossless"] is False
    assert f"done a full resync from {R}" in " ".join([result["lossless_reason"], *result["notes"]])
    assert [address.as_result() for address in masters(world)] == [result["new_master"]]
