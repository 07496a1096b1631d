# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whole runs in deployments where the hello cannot be published, or somebody else is at work at the same time."""

from __future__ import annotations

import contextlib
from collections.abc import Callable
from functools import partial
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from unit.builders import L0, L1, L2, NAME, OM, R, S
from unit.faults import Fault, Killed, text
from unit.runs import assert_never_split, assert_truthful, killed, masters, named, run
from unit.world import World

from lab.machine_load import HOST_TOO_SLOW

NOPERM = "NOPERM No permissions to access a channel"
HELLO = "PUBLISH __sentinel__:hello 10.0.0."
TRIGGER = f"SENTINEL FAILOVER {NAME}"
NEW_MASTER_HELLO = f",{NAME},{R.host},{R.port},"
"""Part of each hello that says that R is the master."""
PROMOTE = "REPLICAOF NO ONE"
NEXT_HELLO_S = 2.2
"""A Sentinel tells the others what it knows every two seconds, so this is long enough for the next hello."""


def assert_moved(world: World, result: dict[str, Any], by: str) -> None:
    assert (result["outcome"], result["lossless"], result["promotion"]) == ("switched", True, by), result
    assert_truthful(world, result)
    assert_never_split(world)
    assert world.lost() == 0


# ---- the hello cannot be published ------------------------------------------------------------------------------------


def forbid_publish(world: World) -> None:
    for sentinel in world.sentinels.values():
        sentinel.refuses_hello = NOPERM


def show_script(world: World) -> None:
    world.sentinels[L2].script = "/usr/local/bin/tell-the-clients"


@pytest.mark.parametrize("hurt", [forbid_publish, show_script], ids=["no publish", "client-reconfig-script"])
def test_sentinel_promotes_when_publish_is_denied_or_reconfig_script_is_set(hurt: Callable[[World], None]) -> None:
    world = World(1)
    hurt(world)
    result = run(world)
    assert result["write_gap_ms"] <= 1600
    assert not [commands for _s, _to, commands in world.exchanges if any(HELLO in text(one) for one in commands)]
    assert_moved(world, result, "sentinel")


@pytest.mark.parametrize("check_mode", [True, False])
@pytest.mark.parametrize(("hurt", "reason"), [(forbid_publish, "NOPERM"), (show_script, "client-reconfig-script")])
def test_one_note_says_why_sentinel_promotes(hurt: Callable[[World], None], reason: str, check_mode: bool) -> None:
    world = World(1)
    hurt(world)
    (note,) = run(world, check_mode=check_mode)["notes"]
    assert note.startswith("Sentinel promotes, which lengthens the write pause: ")
    assert reason in note


def test_promotion_is_left_to_sentinel_in_single_sentinel_deployment() -> None:
    world = World(1, sentinels=(L0,), quorum=1)
    assert_moved(world, run(world), "sentinel")


def test_explicit_promotion_by_module_works_despite_client_reconfig_script() -> None:
    world = World(1)
    show_script(world)
    assert_moved(world, run(world, promotion="program"), "program")


@pytest.mark.parametrize("closed", [L0, L1, L2])
def test_promotion_is_left_to_sentinel_if_any_sentinel_denies_hello(closed: Address) -> None:
    """A Sentinel that cannot be told would not know that the epoch is taken."""
    world = World(1)
    world.sentinels[closed].refuses_hello = NOPERM
    result = run(world)
    assert result["write_gap_ms"] <= 1600
    assert not world.sent(NEW_MASTER_HELLO)
    assert_moved(world, result, "sentinel")


# ---- Sentinels in a bad state --------------------------------------------------------------------------------------


@pytest.mark.parametrize("low", [L0, L1])
def test_switchover_is_refused_until_sentinel_with_stale_epoch_catches_up(low: Address) -> None:
    world = World(1)
    for address, sentinel in world.sentinels.items():
        if address != low:
            sentinel.current_epoch = sentinel.config_epoch = 5
    result = run(world)
    assert (result["outcome"], result["error"]) == ("refused", "sentinels_disagree")
    assert world.writes_refused_s == 0
    world.advance(NEXT_HELLO_S)
    assert_moved(world, run(world), "program")


def test_other_sentinels_get_no_hello_while_leader_is_frozen() -> None:
    world = World(1)

    def stand_still() -> None:
        world.sentinels[L0].frozen = True
        world.at(world.now_s + 8.0, world.sentinels[L0].thaw)

    world.faults.append(Fault("run", NEW_MASTER_HELLO, L0, action=stand_still))
    result = run(world)
    assert set(world.sent(NEW_MASTER_HELLO)) <= {L0}, "nobody else is told before the leader has given in"
    assert len(world.sent(TRIGGER)) == 1
    assert_moved(world, result, "sentinel")


@pytest.mark.parametrize(
    ("fault", "reason"),
    [
        (
            Fault("stall", TRIGGER, L0, delay_s=0.15),
            "this host was not ready to promote within 100 ms of sending SENTINEL FAILOVER",
        ),
        (Fault("lose_before", "INFO server", R, alone=True, times=2), f"{R} could not be queried before its promotion"),
        (
            Fault("lose_before", NEW_MASTER_HELLO, L0),
            f"Sentinel {L0} did not confirm the announcement of the new master",
        ),
    ],
    ids=["slow", "silent replica", "lost hello"],
)
def test_result_explains_why_promotion_was_left_to_sentinel(fault: Fault, reason: str) -> None:
    world = World(1)
    world.faults.append(fault)
    result = run(world)
    assert result["promotion_reason"] == f"the promotion was left to Sentinel: {reason}"
    # Tests on real servers recognise these words. If this machine was too slow, they move the master once more.
    assert bool(HOST_TOO_SLOW.match(result["promotion_reason"])) == ("queried" not in reason)
    assert_moved(world, result, "sentinel")


@pytest.mark.parametrize("other", [L1, L2])
@pytest.mark.parametrize("comes_back", [True, False], ids=["it comes back during the run", "it stays silent"])
def test_non_leader_sentinel_freezing_during_hello_loses_no_writes(other: Address, comes_back: bool) -> None:
    world = World(1)
    world.faults.append(Fault("freeze", NEW_MASTER_HELLO, other, delay_s=8.0 if comes_back else 15.0))
    result = run(world)
    if comes_back:
        assert (result["outcome"], result["error"], result["lossless"]) == ("switched", None, True)
        assert 7900 < result["write_gap_ms"] < 8500
        assert_truthful(world, result)
    else:
        assert (result["outcome"], result["error"], result["lossless"]) == ("incomplete", "left_to_do", True)
        assert result["msg"].count(str(other)) == 1
    world.advance(10.0)
    assert named(world) == {R}
    assert_never_split(world)
    assert world.lost() == 0


def announced_by_name(*who_cannot: Address) -> World:
    """R announces a name, which some Sentinels cannot resolve."""
    world = World(1)
    name = Address("replica.example", R.port)
    world.announced[name] = R
    for address, sentinel in world.sentinels.items():
        sentinel.spelling[R] = name
        if address in who_cannot:
            sentinel.cannot_resolve.add(name.host)
    return world


def test_hello_and_result_use_announced_hostname_of_new_master() -> None:
    world = announced_by_name()
    result = run(world)
    assert (result["outcome"], result["new_master"]["host"]) == ("switched", "replica.example")
    assert set(world.sent(f"{NAME},replica.example,")) == {L0, L1, L2}
    assert named(world) == {R}
    assert world.lost() == 0


def test_switchover_is_incomplete_if_one_sentinel_cannot_resolve_new_master() -> None:
    world = announced_by_name(L1)
    began_s = world.now_s
    result = run(world)
    assert (result["outcome"], result["error"], result["lossless"]) == ("incomplete", "left_to_do", True)
    assert result["msg"].count(f"Sentinel {L1}") == 1
    assert "cannot resolve replica.example" in result["msg"]
    assert world.now_s - began_s < 3, "nobody waits for what never comes"
    world.advance(60.0)
    assert len(masters(world)) == 1
    assert not world.violations
    assert world.lost() == 0


def test_switchover_is_slow_but_lossless_if_leader_cannot_resolve_new_master() -> None:
    world = announced_by_name(L0)
    result = run(world)
    assert (result["outcome"], result["error"], result["lossless"]) == ("switched", None, True)
    assert result["write_gap_ms"] > 30_000
    assert any(
        f"Sentinel {L0} was not yet seen to have announced replica.example:6379" in note for note in result["notes"]
    )
    assert named(world) == {R}
    world.advance(60.0)
    assert len(masters(world)) == 1
    assert not world.violations
    assert world.lost() == 0


FIVE = (L0, L1, L2, Address("10.0.0.4", 26379), Address("10.0.0.5", 26379))


def die(world: World, address: Address) -> None:
    world.sentinels[address].alive = False


def stand_still(world: World, address: Address) -> None:
    world.sentinels[address].frozen = True


def cut_off(world: World, address: Address) -> None:
    world.cut_off.add(address)


@pytest.mark.parametrize("hurt", [die, stand_still, cut_off])
def test_switchover_with_two_of_five_sentinels_unreachable_needs_min_sentinels(
    hurt: Callable[[World, Address], None],
) -> None:
    world = World(1, sentinels=FIVE, quorum=3)
    for address in FIVE[3:]:
        hurt(world, address)
    assert run(world)["error"] == "sentinels_missing"
    assert world.writes_refused_s == 0
    result = run(world, min_sentinels=3)
    assert (result["outcome"], result["lossless"], result["promotion"]) == ("switched", True, "program")
    world.advance(NEXT_HELLO_S)
    assert named(world) == {R}
    assert_never_split(world)
    assert world.lost() == 0


@pytest.mark.parametrize("moment", ["before", "after"])
def test_switchover_uses_correct_epoch_during_failover_of_another_master(moment: str) -> None:
    world = World(1)
    leader = world.sentinels[L0]

    def other_master() -> None:
        if moment == "before":
            leader.begin_other("other")
        else:
            world.at(world.now_s + 0.0001, lambda: leader.begin_other("other"))

    world.faults.append(Fault("run", TRIGGER, L0, action=other_master))
    assert_moved(world, run(world), "program")
    assert {sentinel.config_epoch for sentinel in world.sentinels.values()} == {3 if moment == "before" else 2}


# ---- an operator's own SENTINEL FAILOVER, at any moment ------------------------------------------------------------

LENGTH = 125
"""More messages than a whole run sends."""


def message(world: World, word: str, receiver: Address) -> int:
    """The number of the first message with this word to a server."""
    return next(
        number
        for number, (_s, to, commands) in enumerate(world.exchanges)
        if to == receiver and any(word in text(one) for one in commands)
    )


def healthy_run() -> World:
    world = World(1)
    run(world)
    return world


PATTERN = healthy_run()
DEMOTED = message(PATTERN, "REPLICAOF 10.0.0.", OM)
LAST_POLL_BEFORE = max(number for number in range(DEMOTED) if PATTERN.exchanges[number][1] == L2)
"""The message to L2 in the last poll before the demotion. L1 has answered by then, so this look does not see a failover that L1 begins now."""
LEADER_TOLD = message(PATTERN, NEW_MASTER_HELLO, L0)
OTHERS_TOLD = message(PATTERN, NEW_MASTER_HELLO, L1)


def prefer(world: World, leader: Address, replica: Address) -> None:
    """Let a Sentinel choose this replica, by the priorities that it was told last."""
    for address, seen in world.sentinels[leader].seen.items():
        seen.priority, seen.at_s = (1 if address == replica else 100), world.now_s


def fail_over_to(replica: Address, world: World) -> None:
    """Let an operator tell L1 to fail over, and let L1 choose this replica."""
    prefer(world, L1, replica)
    world.start_failover(world.sentinels[L1])


def rival_at(number: int, ours: Address, theirs: Address, seed: int = 1) -> World:
    """Let an operator tell L1 to fail over right before a message of the run."""
    world = World(seed)

    def trigger() -> None:
        prefer(world, L0, ours)
        fail_over_to(theirs, world)

    world.faults.append(Fault("run", "", skip=number, action=trigger))
    return world


@pytest.mark.parametrize(("ours", "theirs"), [(R, R), (S, S), (R, S), (S, R)])
def test_hello_overrides_manual_failover_started_after_last_poll(ours: Address, theirs: Address) -> None:
    for number in range(LEADER_TOLD, OTHERS_TOLD + 1):
        world = rival_at(number, ours, theirs, seed=number)
        result = run(world)
        assert (result["outcome"], result["new_master"], result["lossless"]) == ("switched", R.as_result(), True), (
            number
        )
        assert_never_split(world)
        assert named(world) == {R}
        assert world.lost() == 0


@pytest.mark.parametrize("ahead", [0, 1, 7])
def test_all_sentinels_learn_new_epoch_before_new_master_is_announced(ahead: int) -> None:
    """This holds even if the leader has led failovers of other masters that no other Sentinel has heard of."""
    world = World(1)
    world.sentinels[L0].current_epoch += ahead
    known: list[set[int]] = []
    epochs = world.sentinels.values()
    world.faults.append(
        Fault("run", NEW_MASTER_HELLO, L0, action=lambda: known.append({one.current_epoch for one in epochs}))
    )
    run(world)
    assert known == [{2 + ahead}]


@pytest.mark.parametrize("preferred", [R, S])
def test_switchover_joins_manual_failover_started_between_polls(preferred: Address) -> None:
    for number in range(LAST_POLL_BEFORE, LEADER_TOLD):
        world = rival_at(number, preferred, preferred, seed=number)
        result = run(world)
        assert (result["outcome"], result["lossless"]) == ("switched", True), (number, result)
        assert_never_split(world)
        assert named(world) == set(masters(world)) == {Address(**result["new_master"])}
        assert world.lost() == 0


def stalled_after_the_demotion(meanwhile: Callable[[World], None]) -> World:
    """Let something happen right after the demotion, and let this host stall for 1.5 s before it looks at the Sentinels again."""
    world = World(1)

    def disturb() -> None:
        meanwhile(world)
        world.advance(1.5)

    def let_the_last_poll_grow_old() -> None:
        world.advance(0.07)
        world.faults.append(Fault("run", "INFO replication", OM, action=disturb))

    world.faults.append(Fault("run", "", skip=DEMOTED + 1, action=let_the_last_poll_grow_old))
    return world


@pytest.mark.parametrize("theirs", [R, S])
def test_switchover_joins_manual_failover_that_already_promoted_replica(theirs: Address) -> None:
    """The offset of the old master goes on, because it gets the writes of the new master. It has taken none itself."""
    world = stalled_after_the_demotion(partial(fail_over_to, theirs))
    result = run(world)
    assert not world.sent(TRIGGER)
    assert result["new_master"] == theirs.as_result()
    assert_moved(world, result, "sentinel")


def promote_by_hand(world: World) -> None:
    world.promote(world.nodes[R])
    world.nodes[R].has_writers = True


def give_back_for_a_moment(world: World) -> None:
    world.promote(world.nodes[OM])
    world.advance(0.2)
    world.follow(world.nodes[OM], R)
    fail_over_to(R, world)


@pytest.mark.parametrize("meanwhile", [promote_by_hand, give_back_for_a_moment])
def test_unexplained_offset_growth_on_demoted_master_stops_switchover(meanwhile: Callable[[World], None]) -> None:
    world = stalled_after_the_demotion(meanwhile)
    result = run(world)
    assert (result["outcome"], result["error"], result["lossless"]) == ("unknown", "promotion_in_doubt", None)
    assert f"the offset of {OM} has grown to" in result["msg"]
    assert not world.sent(TRIGGER)


def test_writes_lost_to_concurrent_failover_are_never_reported_as_lossless() -> None:
    """The second failover makes another replica the master while R is one already. What clients wrote to R meanwhile is lost."""
    with_loss = 0
    for number in range(DEMOTED + 1, LEADER_TOLD):
        for seed in range(1, 5):
            world = rival_at(number, R, S, seed=seed)
            result = run(world)
            world.advance(20.0)
            assert result["lossless"] is not True or world.lost() == 0, (number, seed, result)
            with_loss += world.lost() > 0
    assert with_loss


@pytest.mark.parametrize("theirs", [R, S])
def test_run_triggers_no_failover_if_manual_failover_starts_before_demotion(theirs: Address) -> None:
    for number in range(0, LAST_POLL_BEFORE, 3):
        world = rival_at(number, R, theirs)
        result = run(world)
        assert not world.sent(TRIGGER), number
        assert result["lossless"] is not True or result["outcome"] == "switched"
        world.advance(20.0)
        assert (named(world), masters(world)) == ({theirs}, [theirs]), number


@pytest.mark.parametrize(
    ("kind", "word", "server"),
    [
        ("hang_before", "SENTINEL MASTER", L1),
        ("hang_before", "ROLE", OM),
        ("hang_before", "INFO server", S),
        ("lose_before", "REPLICAOF", OM),
        ("lose_after", "REPLICAOF", OM),
    ],
)
def test_master_replaced_by_manual_failover_is_demoted_despite_one_failed_command(
    kind: str, word: str, server: Address
) -> None:
    """Sentinel would leave two masters for ten seconds."""
    world = rival_at(LAST_POLL_BEFORE - 3, R, S)
    fault = Fault(kind, word, server, skip=1 if server == L1 else 0)
    world.faults.append(Fault("run", "CLIENT UNPAUSE", OM, alone=True, action=lambda: world.faults.append(fault)))
    result = run(world)
    assert fault.struck
    assert (result["error"], masters(world), world.nodes[OM].rewritten_master) == ("rival_won", [S], S)


def test_run_does_not_wait_for_dead_leader_of_concurrent_failover() -> None:
    world = rival_at(LAST_POLL_BEFORE - 3, R, S)
    dies = Fault("die_before", "SENTINEL MASTER", L1, skip=1)
    world.faults.append(Fault("run", "CLIENT UNPAUSE", OM, alone=True, action=lambda: world.faults.append(dies)))
    began_s = world.now_s
    assert run(world)["error"] == "rival_failover"
    assert world.now_s - began_s < 1.0


@pytest.mark.parametrize("preferred", [R, S])
@pytest.mark.parametrize("word", [PROMOTE, NEW_MASTER_HELLO])
def test_stalled_run_and_concurrent_failover_to_same_replica_lose_no_writes(word: str, preferred: Address) -> None:
    """The module stalls right before it promotes or tells the leader, until both leaders have gone on by themselves."""
    for delay_s in (0.06, 0.15, 0.4, 1.5):
        world = rival_at(DEMOTED + 1, preferred, preferred)
        world.faults.append(Fault("stall", word, R if word == PROMOTE else L0, delay_s=delay_s, alone=word == PROMOTE))
        result = run(world)
        assert (result["outcome"], result["error"]) == ("switched", None), (delay_s, result)
        assert_never_split(world)
        assert named(world) == set(masters(world)), delay_s
        assert world.lost() == 0


TAKEN = f",4,{NAME},"
"""Part of each hello with epoch 4. The two leaders share epoch 3, and the module brings them together with the next one."""


def two_leaders(seed: int = 1) -> World:
    """Two Sentinels lead failovers of one epoch to two replicas.

    They get the same epoch because the leader's is higher than the one that the others were taught before.
    """
    world = rival_at(DEMOTED + 1, R, S, seed)
    world.sentinels[L0].current_epoch += 1
    return world


def test_same_epoch_failovers_that_demote_each_others_master_are_reconciled() -> None:
    """Each leader has made the other one's choice a replica of its own. No node is a master, until Sentinel fails over again half a minute later."""
    world = two_leaders()
    result = run(world)
    assert (result["outcome"], result["lossless"], named(world), masters(world)) == ("switched", False, {R}, [R])
    assert_truthful(world, result)
    assert "reported two masters" in result["lossless_reason"]
    assert f"reports {S}" in str(result["notes"])
    assert result["timeline"][-1]["at_ms"] < 3000
    again = next(index for index, it in enumerate(world.exchanges) if it[1] == R and "NO ONE" in text(it[2][-1]))
    assert any(it[1] == R and "CONFIG REWRITE" in text(it[2][-1]) for it in world.exchanges[again:])


def test_conflicting_failovers_are_reconciled_even_if_one_sentinel_denies_hello() -> None:
    world = two_leaders()
    world.faults.append(Fault("refuse", f"{TAKEN}{R.host},{R.port},4", L1, error="NOPERM no permission"))
    result = run(world)
    assert (result["outcome"], result["lossless"], named(world), masters(world)) == ("switched", False, {R}, [R])
    assert_truthful(world, result)


def test_reconciling_conflicting_failovers_keeps_only_remaining_master() -> None:
    """The other replica follows the only master by now, so the writes that it alone had are gone anyway."""
    world = two_leaders()
    world.faults.append(Fault("run", TAKEN, L2, action=lambda: world.promote(world.nodes[S])))
    result = run(world)
    assert (result["outcome"], result["lossless"]) == ("switched", False)
    assert (result["new_master"], named(world), masters(world)) == (S.as_result(), {S}, [S])
    assert_truthful(world, result)
    assert {node.master for node in world.nodes.values()} == {None, S}


def test_run_switches_again_to_target_if_conflicting_failover_left_other_master() -> None:
    world = two_leaders()
    world.faults.append(Fault("run", TAKEN, L2, action=lambda: world.promote(world.nodes[S])))
    result = run(world, target=R)
    assert (result["outcome"], result["lossless"]) == ("switched", False)
    assert_truthful(world, result)
    assert (result["new_master"], named(world), masters(world)) == (R.as_result(), {R}, [R])


def test_master_demoted_while_reconciling_failovers_is_promoted_again() -> None:
    """Until it is told, a leader that has promoted still makes other nodes follow its own choice."""
    world = two_leaders()

    def lead_away() -> None:
        world.follow(world.nodes[S], R)

    world.faults.append(Fault("run", TAKEN, L2, action=lambda: world.promote(world.nodes[S])))
    led_away = Fault("run", f"{TAKEN}{S.host},{S.port},4", L0, action=lead_away)
    world.faults.append(led_away)
    result = run(world)
    assert led_away.struck
    assert (result["outcome"], result["new_master"], masters(world)) == ("switched", S.as_result(), [S])
    assert_truthful(world, result)


def test_reconciling_failovers_promotes_no_node_while_possible_master_is_unreachable() -> None:
    world = two_leaders()

    def hide() -> None:
        world.promote(world.nodes[S])
        world.cut_off.add(S)

    world.faults.append(Fault("run", TAKEN, L2, action=hide))
    result = run(world, timeout_s=5.0)
    assert (result["outcome"], result["error"], result["lossless"]) == ("unknown", "sentinels_split", False)
    assert f"{S} did not report its role" in result["msg"]
    assert masters(world) == [S]


def test_reconciling_failovers_recognizes_one_node_under_two_addresses() -> None:
    world = two_leaders()
    announced = Address("10.9.9.3", 6379)
    world.announced[announced] = S
    world.sentinels[L1].spelling[S] = announced
    world.faults.append(Fault("run", TAKEN, L2, action=lambda: world.promote(world.nodes[S])))
    result = run(world)
    assert (result["outcome"], masters(world)) == ("switched", [S])


def assert_the_winner_decides_the_result(world: World, result: dict[str, Any]) -> None:
    """The seed decides whether the run's replica R or the operator's S is the master in the end. Each has one right result."""
    (winner,) = masters(world)
    assert (result["outcome"], result["error"]) == {R: ("switched", None), S: ("incomplete", "moved_on")}[winner]
    assert (result["new_master"], result["lossless"]) == (winner.as_result(), False)


@pytest.mark.parametrize("late_s", [0.15, 0.3, 0.4])
@pytest.mark.parametrize("seed", range(1, 9))
def test_concurrent_failover_with_higher_epoch_ends_with_one_master(seed: int, late_s: float) -> None:
    world = rival_at(DEMOTED + 1, R, S, seed)
    world.sentinels[L1].current_epoch += 3
    world.faults.append(Fault("stall", TRIGGER, L0, delay_s=late_s))
    result = run(world)
    assert result["timeline"][-1]["at_ms"] < 10_000
    assert_the_winner_decides_the_result(world, result)


def test_lost_replicaof_no_one_is_retried_when_promoting_new_master_again() -> None:
    """The leaders close the connections of each node that they give an order."""
    world = World(1)
    lost = Fault("lose_before", PROMOTE, R, alone=True)

    def lead_away() -> None:
        world.follow(world.nodes[R], S)
        world.faults.append(lost)

    world.faults.append(Fault("run", "CLIENT KILL TYPE normal", OM, action=lead_away))
    began_s = world.now_s
    result = run(world)
    assert lost.struck
    assert (result["outcome"], result["lossless"], masters(world)) == ("switched", False, [R])
    assert world.now_s - began_s < 5.0


def test_switchover_is_incomplete_if_demoted_new_master_cannot_be_promoted_again() -> None:
    world = two_leaders()
    refuse = Fault("refuse", PROMOTE, R, error="NOPERM no permission", times=999)
    world.faults.append(Fault("run", TAKEN, L2, action=lambda: world.faults.append(refuse)))
    result = run(world, timeout_s=5.0)
    assert (result["outcome"], result["error"], result["lossless"]) == ("incomplete", "left_to_do", False)
    assert f"{R}: it is a replica of {S}" in result["msg"]
    assert "did not confirm that it is a master again (no permission)" in str(result["notes"])


@pytest.mark.parametrize("seed", range(1, 13))
@pytest.mark.parametrize("late_s", [0.15, 0.4])
def test_conflicting_failovers_during_stalled_run_end_with_one_master(late_s: float, seed: int) -> None:
    """All Sentinels report the node that is the master in the end, whichever it is. They do so at once, not half a minute later."""
    world = rival_at(DEMOTED + 1, R, S, seed)
    world.sentinels[L0].current_epoch += 1
    world.faults.append(Fault("stall", TRIGGER, L0, delay_s=late_s))
    result = run(world)
    assert_the_winner_decides_the_result(world, result)
    assert_truthful(world, result)
    assert named(world) == set(masters(world)) == {Address(**result["new_master"])}


def stuck(world: World) -> None:
    """Let a Sentinel begin a failover and never go on."""
    sentinel = world.sentinels[L2]
    world.start_failover(sentinel)
    vars(sentinel)["tick"] = lambda: None


@pytest.mark.parametrize(
    ("trouble", "why"),
    [
        (
            lambda world: world.faults.append(Fault("lose_before", "SENTINEL MASTER", L0, times=999)),
            "epoch 4, which not every Sentinel has confirmed",
        ),
        (lambda world: world.cut_off.add(L2), "epoch 4, which not every Sentinel has confirmed"),
        (stuck, f"Sentinel {L2} leads a failover"),
        (lambda world: world.cut_off.add(R), f"{R} did not report its role"),
        (lambda world: world.promote(world.nodes[OM]), f"{R} is a replica, and these nodes are masters: {OM}"),
    ],
    ids=["silent", "not reached", "leads", "lost", "the old master is one"],
)
def test_irreconcilable_failovers_report_sentinels_split_with_reason(
    trouble: Callable[[World], object], why: str
) -> None:
    """The result names the split, the reason why it stays, and what heals it."""
    world = two_leaders()
    world.faults.append(Fault("run", TAKEN, L2, action=lambda: trouble(world)))
    result = run(world, timeout_s=5.0)
    assert (result["outcome"], result["error"], result["lossless"]) == ("unknown", "sentinels_split", False)
    assert f"reports {S}" in result["msg"]
    assert why in result["msg"]
    assert result["remedy"]


def test_plain_strategy_reports_conflicting_failovers_without_reconciling() -> None:
    """Nobody knows which of the two replicas has more."""
    world = World(2)
    world.nodes[OM].alive = False
    world.advance(3.0)

    def rival() -> None:
        prefer(world, L1, R)
        prefer(world, L2, S)
        world.start_failover(world.sentinels[L2])

    world.faults.append(Fault("run", TRIGGER, L1, action=rival))
    result = run(world, strategy="plain", accept_loss=True)
    assert (result["outcome"], result["error"], result["lossless"]) == ("unknown", "sentinels_split", False)
    assert "it is not known which of the two nodes has more writes" in result["msg"]
    assert named(world) == {R, S}


@pytest.mark.parametrize("delay_s", [0.2, 0.45, 0.52])
@pytest.mark.parametrize("promotion", ["auto", "sentinel"])
def test_switchover_aborts_before_demotion_if_sentinel_becomes_unreachable(promotion: str, delay_s: float) -> None:
    """Nobody can see the operator's failover. Beside the module's own failover of the same epoch, it would make a second master."""
    world = World(2)

    def rival() -> None:
        prefer(world, L2, S)
        world.start_failover(world.sentinels[L2])

    def fall_silent() -> None:
        world.cut_off.add(L2)
        world.at(world.now_s + delay_s, rival)

    world.faults.append(Fault("run", "CLIENT PAUSE 1250", OM, action=fall_silent))
    result = run(world, target=R, promotion=promotion)
    assert (result["outcome"], result["error"], result["lossless"]) == ("aborted", "sentinels_missing", None)
    assert f"Sentinel {L2} has stopped answering" in result["msg"]
    assert not world.sent("REPLICAOF 10.", OM)
    assert not world.sent(TRIGGER)
    world.advance(30.0)
    assert named(world) == set(masters(world)) == {S}


@pytest.mark.parametrize("seed", [0, 1, 4, 5])
def test_resumed_switchover_reports_second_master_promoted_by_manual_failover(seed: int) -> None:
    """The operator's failover has a lower epoch than the run's. Its Sentinel leads clients to another replica until it hears of the run's."""
    world = World(seed)
    world.faults.append(Fault("kill_after", "REPLICAOF 10.0.0.", OM))
    killed(world, target=R)

    def rival() -> None:
        world.sentinels[L1].current_epoch += 1
        prefer(world, L1, R)
        prefer(world, L2, S)
        world.start_failover(world.sentinels[L2])

    world.faults.append(Fault("run", TRIGGER, L1, action=rival))
    result = run(world, target=R, promotion="sentinel")
    assert (result["outcome"], result["new_master"]) == ("switched", R.as_result())
    assert world.violations, "both took writes"
    assert result["lossless"] is False
    assert f"{S} was a master too" in result["lossless_reason"]


# ---- killed at any message -----------------------------------------------------------------------------------------
# A kill after a message leaves the servers as a kill before the next one does. So only one of the two is tried.


def test_deployment_recovers_unaided_without_loss_after_kill_at_any_command() -> None:
    for number in range(LENGTH):
        world = World(number)
        fault = Fault("kill_before", "", skip=number)
        world.faults.append(fault)
        with contextlib.suppress(Killed):
            run(world)
        assert_never_split(world)
        assert named(world) == set(masters(world)), number
        assert world.lost() == 0, number
        if not fault.struck:
            break
    else:
        pytest.fail("a run sends more messages than were tried")


def run_again_after_a_kill(number: int, preferred: Address = R) -> float:
    """Kill a run and run again, with a leader that prefers this replica. Return how long the second run took, in seconds."""
    world = World(1)
    prefer(world, L0, preferred)
    world.faults.append(Fault("kill_before", "", skip=number))
    killed(world)
    world.advance(0.1)
    began_s = world.now_s
    # The move was made, and only the other replica still has to follow.
    only_restores = named(world) == set(masters(world)) == {R} and world.nodes[S].master == OM
    result = run(world, expected_master=OM) if masters(world) == [OM] else run(world)
    assert result["outcome"] == ("unchanged" if only_restores else "switched"), (number, result)
    assert_truthful(world, result)
    assert named(world) == set(masters(world))
    assert not world.violations
    assert world.lost() == 0
    return world.now_s - began_s


OTHER_FOLLOWS = message(PATTERN, "REPLICAOF 10.0.0.2 6379", S)


@pytest.mark.parametrize("preferred", [R, S])
def test_rerun_completes_switchover_killed_at_any_command(preferred: Address) -> None:
    for number in range(len(PATTERN.exchanges)):
        assert run_again_after_a_kill(number, preferred) <= 5.0, number


def test_rerun_promptly_repoints_replica_missed_by_killed_run() -> None:
    assert run_again_after_a_kill(OTHER_FOLLOWS) <= 5.0


@pytest.mark.parametrize(("rewrite_config", "saved"), [(True, R), (False, OM)])
def test_kill_cannot_separate_repointing_replica_from_its_config_rewrite(rewrite_config: bool, saved: Address) -> None:
    """The next run would find nothing to repair, and cannot read the file."""
    world = World(1)
    world.faults.append(Fault("kill_after", f"REPLICAOF {R.host}", S))
    killed(world, rewrite_config=rewrite_config)
    assert (world.nodes[S].master, world.nodes[S].rewritten_master) == (R, saved)


@pytest.mark.parametrize("rewrite_config", [True, False])
@pytest.mark.parametrize("kind", ["lose_after", "hang_after"])
def test_replicaof_is_not_repeated_blindly_if_its_reply_is_lost(kind: str, rewrite_config: bool) -> None:
    """Sentinel closes the connections of a replica that it promotes, and a second REPLICAOF would demote it."""
    world, order = World(1), f"REPLICAOF {R.host} {R.port}"
    world.faults.append(Fault(kind, order, S))
    assert_moved(world, run(world, rewrite_config=rewrite_config), "program")
    assert [text(it) for _s, to, commands in world.exchanges if to == S for it in commands].count(order) == 1


def test_a_lost_reply_to_replicaof_is_noted_as_unconfirmed() -> None:
    world = World(1)
    world.faults.append(Fault("lose_after", f"REPLICAOF {R.host}", S))
    notes = run(world)["notes"]
    assert world.nodes[S].master == R
    assert any(note.startswith(f"{S} did not confirm that it follows {R} (") for note in notes)


@pytest.mark.parametrize("seed", range(20))
def test_two_random_faults_cause_no_split_brain_or_data_loss(seed: int) -> None:
    """The faults are drawn at random, but they are the same in each run of the test."""
    world = World(seed)
    draw = world.random
    kinds = ("refuse", "lose_before", "lose_after", "hang_before", "hang_after", "stall", "kill_before", "kill_after")
    for _number in range(2):
        skip = draw.randint(DEMOTED - 10, len(PATTERN.exchanges) - 1)
        world.faults.append(Fault(draw.choice(kinds), "", skip=skip, delay_s=draw.choice((0.05, 0.2, 1.5))))
    with contextlib.suppress(Killed):
        assert_truthful(world, run(world))
    assert_never_split(world)
    assert named(world) == set(masters(world))
    assert world.lost() == 0
