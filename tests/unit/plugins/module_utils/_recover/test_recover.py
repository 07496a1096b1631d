# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whole recoveries in the model. tests/integration/modules/test_recover.py runs the same mishaps on real servers."""

from __future__ import annotations

import contextlib
import copy
import functools
import re
from collections import Counter

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.answers import OF_RECOVER
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import ReplyError
from unit.faults import Killed
from unit.recovery_model import NODES, NOWHERE, SENTINELS, USUAL, Model, Node, Sentinel, sentinel_id

from lab.faults.random_outages import inject_random_faults, recover_and_verify
from lab.runners.remedies import message_words_without_commands, offers_accept_loss_without_warning, printed_commands

A, B, C = map(str, NODES)
HELD = {**USUAL, "masteruser": "redis_ha.sentinel:hold:1::", "masterauth": "redis_ha.sentinel:hold"}
BARRED = {**HELD, "masteruser": "redis_ha.sentinel:hold:1:100u:", "replica-priority": "0"}


def broken(seed):
    model = Model(modern=seed % 3 != 0)
    inject_random_faults(model, seed)
    return model


def ending(result):
    return result["outcome"], result["error"], result["changed"]


def dead_master(modern=True):
    """A is dead. C has both writes, and B only the first, which A has also saved."""
    model = Model(modern)
    model.write(0, "first")
    model.save(0)
    model.follow(1, None)
    model.write(0, "second")
    model.kill(0, replicas_wait=True)
    return model


def loading_master(modern=True):
    model = dead_master(modern)
    model.start(0, True, "snapshot", loading_s=5)
    return model


def empty_second_master():
    model = Model()
    model.write(0, "first")
    model.kill(1)
    model.start(1, True, "empty")
    return model


def once(model, word, action):
    """Do something right before the first order with this word."""

    def strike(_address, command):
        if word in command:
            model.before_order = lambda _address, _command: None
            action()

    model.before_order = strike


@pytest.mark.parametrize("seeds", [range(100), pytest.param(range(100, 1000), marks=pytest.mark.nightly)], ids=str)
def test_no_write_is_discarded_without_accept_loss_and_one_master_remains(seeds):
    ends = Counter(recover_and_verify(broken(seed), seed) for seed in seeds)
    assert ends["switched"] > len(seeds) / 3, "refusing everything would discard nothing, too"
    assert ends["target_needed"] > len(seeds) / 10


# With seed 125, all nodes follow an unreachable server that Sentinel does not know.
@pytest.mark.parametrize("seeds", [[*range(4), 125], pytest.param(range(4, 150), marks=pytest.mark.nightly)], ids=str)
def test_rerun_after_kill_at_any_command_ends_with_same_master_and_data(seeds):
    for model in (loading_master(), *map(broken, seeds)):
        options = {"nodes": NODES}
        if model.recover(check_mode=True, **options).get("failed"):
            options |= {"target": model.address((model.masters() or list(model.keys()))[0]), "accept_loss": True}
        whole = copy.deepcopy(model)
        whole.recover(**options)
        for number in range(len(whole.orders)):
            killed = copy.deepcopy(model)
            killed.kill_the_module_at(number)
            with contextlib.suppress(Killed):
                killed.recover(**options)
            assert len(killed.masters()) <= max(1, len(model.masters())) + (model.node(0).loads_until_s > model.time_s)
            if killed.node(0).settings["replica-priority"] != "100":
                killed.sleep(10)
            result = killed.recover(**options)
            killed.sleep(1)
            assert not result.get("failed"), (whole.orders[: number + 1], result)
            assert (killed.masters(), killed.keys(), killed.reported()) == (
                whole.masters(),
                whole.keys(),
                whole.reported(),
            )
            assert all(node.settings == USUAL for node in killed.nodes.values())


def test_recovery_detaches_replicas_then_promotes_then_announces_then_repoints():
    model = loading_master()
    result = model.recover()
    steps = [order.replace(".0.0.", ".") for order in model.orders if "REPLICAOF" in order or "PUBLISH" in order]
    assert [" ".join(step.split()[:3]) for step in steps] == [
        *("10.2:6379 REPLICAOF 10.2", "10.3:6379 REPLICAOF 10.3", "10.3:6379 REPLICAOF NO"),
        *(f"10.{number}:26379 PUBLISH __sentinel__:hello" for number in (1, 2, 3)),
        *("10.2:6379 REPLICAOF 10.3", "10.1:6379 REPLICAOF 10.1", "10.1:6379 REPLICAOF 10.3"),
    ]
    assert [(row["role"], row["covered"]) for row in result["nodes"][:3]] == [
        ("loading", False),
        ("replica", True),
        ("replica", True),
    ]
    assert (result["notes"], result["held"]) == ([], [])
    assert [node.file for node in model.nodes.values()] == [(NODES[2], USUAL), (NODES[2], USUAL), (None, USUAL)]
    assert result["lossless"] is False


def test_a_write_that_the_restarted_master_accepted_is_kept():
    model = loading_master(modern=False)
    model.events.append((model.time_s + 5, lambda: model.write(0, "late")))
    result = model.recover()
    assert (result["outcome"], result["kept"], result["held"]) == ("incomplete", [A], [A])
    model.sleep(60)
    assert (model.masters(), model.keys()[0]) == ([2], {"first", "late"})


@pytest.mark.parametrize("accept_loss", [False, True])
def test_extra_writes_on_restarted_master_are_kept_unless_accept_loss(accept_loss):
    model = Model()
    model.write(0, "first")
    model.node(1).alive = model.node(2).alive = False
    model.write(0, "saved, not replicated")
    model.save(0)
    model.node(1).alive = model.node(2).alive = True
    model.kill(0, replicas_wait=True)
    model.start(0, True, "snapshot", loading_s=5)
    result = model.recover(target=B, accept_loss=accept_loss)
    assert (result["outcome"], result["discarded"]) == (("switched", [A]) if accept_loss else ("incomplete", []))
    assert ("saved, not replicated" in model.keys()[0]) is not accept_loss
    assert model.masters() == [1]
    if not accept_loss:
        assert f"target={B} accept_loss=true" in result["remedy"]
        assert model.recover(target=B, accept_loss=True)["discarded"] == [A]


def test_recovery_after_power_cut_waits_for_loading_node_before_choosing():
    model = loading_master()
    for node in (1, 2):
        model.save(node)
        model.kill(node)
        model.start(node, False, "snapshot")
        model.node(node).master = NODES[0]
    result = model.recover(check_mode=True)
    assert (*ending(result), result["endangered"], model.orders) == ("refused", "target_needed", False, [B, C], [])
    assert model.recover(target=A, check_mode=True)["error"] == "target_unfit"
    assert model.recover()["new_master"] == NODES[2].as_result()
    assert list(model.keys().values()) == [{"first", "second"}] * 3


def test_master_without_backlog_is_reported_as_possibly_having_own_writes():
    model = dead_master()
    model.save(1)
    model.kill(1)
    model.start(1, False, "snapshot")
    model.promote(1)
    model.write(1, "not counted")
    assert "no replication backlog, so its offset may not count" in model.recover(target=C)["msg"]


def test_writable_replica_is_reported_as_possibly_having_own_writes():
    model = dead_master()
    model.node(1).settings["replica-read-only"] = "no"
    assert "replica-read-only no" in model.recover(target=C)["msg"]


def test_promoting_empty_node_is_refused_without_accept_loss():
    model = dead_master()
    for node in (1, 2):
        model.kill(node)
        model.start(node, False, "empty")
    assert ending(model.recover()) == ("refused", "loss_not_accepted", False)
    model.start(0, False, "snapshot")
    assert model.recover(target=B)["error"] == "loss_not_accepted"
    assert model.recover(accept_loss=True)["new_master"] == NODES[0].as_result()


def test_promoting_priority_0_replica_needs_target_but_not_accept_loss():
    model = dead_master()
    model.node(2).settings["replica-priority"] = "0"
    result = model.recover()
    assert (result["error"], f"target={C}" in result["remedy"]) == ("target_needed", True)
    assert "accept_loss" not in result["remedy"]
    assert model.recover(target=NODES[2].host)["outcome"] == "switched"
    assert model.recover()["outcome"] == "unchanged"
    assert model.recover(target="10.0.0.77")["error"] == "target_unfit"


def test_write_to_second_master_just_before_fence_is_kept():
    model = empty_second_master()
    once(model, "CONFIG SET", lambda: model.write(1, "late"))
    assert ending(model.recover()) == ("refused", "target_needed", True)
    assert (model.masters(), model.keys()[1]) == ([0, 1], {"late"})
    assert [node.settings for node in model.nodes.values()] == [USUAL, BARRED, USUAL]


def test_write_bypassing_fence_aborts_recovery_and_is_kept():
    model = empty_second_master()
    once(model, "REPLICAOF", lambda: model.write(1, "late"))
    assert ending(model.recover()) == ("aborted", "target_needed", True)
    assert (model.masters(), model.keys()[1]) == ([0, 1], {"late"})
    assert [node.settings for node in model.nodes.values()] == [USUAL, BARRED, USUAL]


def test_write_just_before_fence_can_change_chosen_master():
    model = Model()
    model.write(0, "first")
    for node in range(3):
        model.save(node)
        model.kill(node)
    for node in range(3):
        model.start(node, True, "snapshot")
    assert model.recover(check_mode=True)["new_master"] == NODES[0].as_result()
    once(model, "CONFIG SET", lambda: model.write(1, "late"))
    assert model.recover()["new_master"] == NODES[1].as_result()
    assert list(model.keys().values()) == [{"first", "late"}] * 3


def test_a_node_that_dies_before_the_promotion_stops_the_run():
    model = dead_master()
    once(model, "REPLICAOF", lambda: model.kill(2))
    assert ending(model.recover()) == ("aborted", "contact_lost", True)
    assert model.masters() == []


def test_replicas_do_not_resync_from_new_master_that_restarted_empty():
    model = dead_master()
    once(model, "PUBLISH", lambda: (model.kill(2), model.start(2, True, "empty")))
    result = model.recover()
    assert (*ending(result), result["lossless"]) == ("incomplete", "recovery_unfinished", True, False)
    assert model.keys()[1] == {"first"}
    assert model.recover()["new_master"] == NODES[1].as_result()


def test_replica_promoted_manually_during_recovery_is_demoted_but_keeps_writes():
    model = dead_master()
    once(model, "PUBLISH", lambda: (model.promote(1), model.write(1, "late")))
    assert model.recover()["outcome"] == "incomplete"
    assert (model.masters(), model.keys()[1]) == ([2], {"first", "late"})


def test_recovery_refuses_to_replace_master_that_other_servers_still_reach():
    model = Model()
    model.cut_off.add(NODES[0])
    assert ending(model.recover(target=B, accept_loss=True)) == ("refused", "master_heard", False)
    assert model.orders == []


def test_recovery_with_sentinel_minority_needs_min_sentinels_and_accept_loss():
    model = dead_master()
    model.sentinels[SENTINELS[0]].alive = model.sentinels[SENTINELS[1]].alive = False
    for options in ({}, {"accept_loss": True}, {"min_sentinels": 1}, {"min_sentinels": 2, "accept_loss": True}):
        assert ending(model.recover(**options)) == ("refused", "sentinels_missing", False)
    result = model.recover(min_sentinels=1, accept_loss=True)
    assert (result["outcome"], result["lossless"]) == ("switched", False)
    assert {row["address"] for row in result["silent"]} == {A, str(NOWHERE)}


def test_recovery_waits_for_running_failover_and_refuses_on_timeout():
    model = dead_master()
    leader = model.sentinels[SENTINELS[0]]
    leader.failover_state = "wait_promotion"
    assert ending(model.recover()) == ("refused", "failover_started", False)
    model.events.append((model.time_s + 3, lambda: setattr(leader, "failover_state", "")))
    assert model.recover()["outcome"] == "switched"


def test_recovery_aborts_when_sentinel_starts_failover():
    model = dead_master()
    once(model, "REPLICAOF", lambda: setattr(model.sentinels[SENTINELS[0]], "failover_state", "select_slave"))
    assert ending(model.recover()) == ("aborted", "failover_started", True)
    assert model.masters() == []


@pytest.mark.parametrize("ends", [True, False])
def test_master_promoted_by_sentinel_during_recovery_is_kept_without_hold(ends):
    model = dead_master()
    leader = model.sentinels[SENTINELS[0]]

    def finish():
        leader.failover_state = ""
        for sentinel in model.sentinels.values():
            sentinel.master, sentinel.replicas = NODES[2], NODES[:2]

    def promote():
        model.promote(2)
        model.write(2, "third")
        model.events += [(model.time_s + 1, finish)] * ends

    once(
        model,
        "REPLICAOF",
        lambda: (setattr(leader, "failover_state", "wait_promotion"), model.events.append((0, promote))),
    )
    result = model.recover()
    assert (result["error"], result["held"], model.masters()) == (None if ends else "failover_started", [], [2])


def test_sentinel_stuck_on_dead_new_master_is_repointed_to_old_master():
    model = Model()
    model.write(0, "first")
    model.kill(1)
    leader = model.sentinels[SENTINELS[0]]
    leader.failover_state, leader.promoted = "reconf_slaves", NODES[1]
    assert model.recover()["outcome"] == "switched"
    assert (model.reported(), leader.failover_state) == ({A}, "")


@pytest.mark.parametrize("count", [1, 3])
def test_reset_sentinels_learn_real_master_without_gaining_phantom_peers(count):
    model = Model()
    model.write(0, "first")
    model.promote(1)
    model.follow(0, 1)
    model.follow(2, 1)
    model.sentinels = dict(list(model.sentinels.items())[:count])
    for sentinel in model.sentinels.values():
        sentinel.replicas, sentinel.peers = [], []
    result = model.recover()
    assert (result["lossless"], model.reported()) == (True, {B})
    assert all(set(it.peers) <= model.sentinels.keys() - {address} for address, it in model.sentinels.items())
    assert f"{A} CLIENT KILL TYPE normal" in model.orders


def test_nodes_option_finds_replicas_unknown_to_sentinel_by_host():
    model = dead_master()
    for sentinel in model.sentinels.values():
        sentinel.replicas = []
    assert model.recover()["error"] == "no_node"
    assert model.recover(nodes=[it.host for it in NODES])["new_master"] == NODES[2].as_result()


@pytest.mark.parametrize("sign", ["another name", "other Sentinels", "our Sentinels", "removed"])
def test_foreign_or_removed_node_is_never_reconfigured(sign):
    model, address = dead_master(), Address("10.0.0.4", 6379)
    stranger = model.nodes[address] = Node("f" * 40, "e" * 40, keys={"theirs"})
    if sign == "another name":
        model.sentinels[SENTINELS[0]].other_master = address
    elif sign == "other Sentinels":
        stranger.clients = "id=9 name=sentinel-abcdef12-pubsub flags=P"
    elif sign == "our Sentinels":
        stranger.clients = f"id=9 name=sentinel-{sentinel_id(SENTINELS[0])[:8]}-pubsub flags=P"
    else:
        stranger.master, stranger.settings["replica-priority"] = address, "0"
    result = model.recover(nodes=(address,), target=C, accept_loss=True)
    assert (result["outcome"], result["discarded"]) == ("switched", [])
    assert result["notes"][0].startswith(f"{address} is left alone")
    assert not [order for order in model.orders if order.startswith(str(address))]


def test_unrelated_server_at_replica_address_is_refused_as_foreign_unless_in_nodes():
    model = empty_second_master()
    model.write(1, "theirs")
    assert ending(model.recover(accept_loss=True, target=A)) == ("refused", "foreign_node", True)
    assert model.recover(nodes=(NODES[1],))["error"] == "target_needed"


@pytest.mark.parametrize(
    ("command", "error"),
    [("REPLICAOF", "node_not_permitted"), ("ROLE", "node_not_permitted"), ("PUBLISH", "sentinel_not_permitted")],
)
def test_a_missing_permission_is_found_before_any_role_changes(command, error):
    model = dead_master()
    model.refused.add(command)
    assert ending(model.recover()) == ("refused", error, False)
    assert not [order for order in model.orders if "REPLICAOF" in order]


def test_recovery_needs_no_config_rewrite_with_rewrite_config_false():
    model = dead_master()
    model.refused.add("CONFIG REWRITE")
    assert model.recover(rewrite_config=False)["outcome"] == "switched"


def test_recovery_is_incomplete_if_config_rewrite_and_sentinel_notification_fail():
    model = dead_master()
    once(model, "NO ONE", lambda: (model.refused.add("CONFIG REWRITE"), model.cut_off.add(SENTINELS[0])))
    result = model.recover()
    assert ending(result) == ("incomplete", "recovery_unfinished", True)
    assert f"{B} could not save its role" in result["msg"]
    assert f"Sentinel {SENTINELS[0]} did not confirm the new master" in result["msg"]


def test_recovery_refuses_if_master_loads_past_timeout_and_rerun_succeeds():
    model = dead_master()
    model.start(0, True, "append-only", loading_s=30)
    result = model.recover()
    assert (*ending(result), result["held"]) == ("refused", "target_needed", True, [])
    assert [node.settings for node in model.nodes.values()] == [USUAL] * 3
    model.sleep(30)
    assert model.recover(target=A, accept_loss=True)["outcome"] == "switched"
    assert list(model.keys().values()) == [{"first", "second"}] * 3


@pytest.mark.parametrize(("word", "outcome"), [("PUBLISH", "incomplete"), ("CLIENT KILL TYPE pubsub", "switched")])
def test_replica_becoming_unreachable_leaves_recovery_incomplete_unless_already_repointed(word, outcome):
    model = dead_master()
    fall_silent = functools.partial(model.cut_off.add, NODES[1])
    once(model, word, fall_silent if word == "PUBLISH" else lambda: model.events.append((0, fall_silent)))
    result = model.recover()
    assert result["outcome"] == outcome
    assert B in " ".join([result["msg"], *result["notes"]])


def test_recovery_is_refused_while_another_run_holds_lock():
    model = dead_master()
    model.node(2).clients = "id=1 addr=10.9.9.9:1 name=redis_ha.sentinel:failover age=3"
    result = model.recover()
    assert ending(result) == ("refused", "another_run", False)
    assert f"CLIENT KILL ID 1 to {C}." in result["remedy"], "on another node that id is somebody else's"


def split_brain():
    """A and its replica C have one write of their own, and the second master B has ten."""
    model = Model()
    model.write(0, "first")
    model.promote(1)
    model.write(0, "a")
    for number in range(10):
        model.write(1, f"b{number}")
    return model


def restart_as_replica(model, node, source="append-only", loading_s=0):
    model.kill(node)
    model.start(node, False, source, loading_s)
    model.node(node).master = NODES[0]


def empty_master_and_loading_replicas(modern=True, loading_s=5):
    model = Model(modern)
    model.write(0, "first")
    model.kill(0)
    model.start(0, True, "empty")
    for node in (1, 2):
        restart_as_replica(model, node, loading_s=loading_s)
    return model


@pytest.mark.parametrize("login", [{}, {"masteruser": "replica", "masterauth": "secret"}])
def test_held_node_keeps_data_despite_replicaof_and_release_restores_credentials(login):
    model = split_brain()
    model.node(1).settings |= login
    keys = model.keys()
    result = model.recover(accept_loss=True)
    assert (*ending(result), result["held"], result["suggested_target"]) == ("refused", "target_needed", True, [B], B)
    assert model.node(1).file[1] == model.node(1).settings
    model.follow(1, 0)
    assert (ending(model.recover()), model.keys()) == (("refused", "target_needed", False), keys)
    assert ending(model.recover(target=A)) == ("refused", "loss_not_accepted", False)
    assert model.recover(target=A, accept_loss=True)["discarded"] == [B]
    assert model.node(1).file == (NODES[0], {**USUAL, **login})


def test_keep_diverged_overrides_accept_loss_and_allows_changing_target_later():
    model = split_brain()
    keys = model.keys()
    assert model.recover(keep_diverged=True)["error"] == "target_needed"
    for target, kept in ((B, [A, C]), (A, [B])):
        result = model.recover(target=target, keep_diverged=True, accept_loss=True)
        assert (result["outcome"], result["kept"], result["held"], result["discarded"]) == ("switched", kept, kept, [])
        assert [row["address"] for row in result["nodes"] if "target" in row["detail"]] == [target]
        model.sleep(60)
        assert (model.keys(), model.reported()) == (keys, {target})
        assert [str(at) for at, node in model.nodes.items() if node.settings["replica-priority"] == "0"] == kept
        assert ending(model.recover(accept_loss=True)) == ("unchanged", None, False)


def test_a_kept_node_neither_wins_nor_blocks_the_next_recovery():
    model = split_brain()
    model.recover(target=A, keep_diverged=True)
    model.kill(0, replicas_wait=True)
    result = model.recover()
    assert (result["outcome"], result["kept"], model.masters()) == ("switched", [B], [2])
    assert result["certainty"] == "unknown"
    model.kill(2, replicas_wait=True)
    assert model.recover()["error"] == "target_needed"


def test_keep_diverged_preserves_data_after_kill_at_any_command():
    whole, options = split_brain(), {"target": B, "keep_diverged": True}
    whole.recover(**options)
    for number in range(len(whole.orders)):
        model = split_brain()
        model.kill_the_module_at(number)
        with contextlib.suppress(Killed):
            model.recover(**options)
        model.sleep(60)
        assert model.recover(**options)["held"] == [A, C]
        assert model.keys() == split_brain().keys()
        assert [node.settings for node in model.nodes.values()] == [node.settings for node in whole.nodes.values()]


def test_diverged_node_that_cannot_be_protected_is_reported_and_not_demoted():
    model = split_brain()
    once(model, "masteruser", lambda: model.refused.add("CONFIG SET"))
    result = model.recover(target=A, keep_diverged=True)
    assert (result["outcome"], result["endangered"], model.masters()) == ("refused", [B], [0, 1])


def test_no_target_is_suggested_when_acl_denies_key_comparison():
    model = split_brain()
    model.refused.add("EVAL")
    result = model.recover()
    assert (result["certainty"], result["suggested_target"], result["held"]) == ("unknown", None, [B])


@pytest.mark.parametrize("options", [{"check_mode": True}, {"target": "10.0.0.77:6379"}, {"target": C}])
def test_check_mode_and_invalid_target_send_no_write_commands(options):
    model = split_brain()
    assert (model.recover(**options)["outcome"], model.orders) == ("refused", [])


def test_recovery_refuses_hold_marker_written_by_newer_release():
    model = split_brain()
    model.node(1).settings["masteruser"] = "redis_ha.sentinel:hold:2:new"
    assert (model.recover(target=A, accept_loss=True)["error"], model.orders) == ("node_held", [])


@pytest.mark.parametrize("modern", [False, True])
@pytest.mark.parametrize("options", [{}, {"target": B}, {"target": A, "keep_diverged": True}], ids=str)
def test_loading_replicas_do_not_resync_from_empty_master(modern, options):
    model = empty_master_and_loading_replicas(modern)
    result = model.recover(**options)
    model.sleep(60)
    assert (result["outcome"], model.keys()[1], model.keys()[2]) == ("switched", {"first"}, {"first"})
    assert model.node(0).settings == USUAL


@pytest.mark.parametrize("modern", [False, True])
def test_timeout_on_loading_replicas_keeps_holds_but_unblocks_master_writes(modern):
    model, fences = empty_master_and_loading_replicas(modern, loading_s=30), []
    model.events.append((model.time_s + 1, lambda: fences.append(model.node(0).settings["min-replicas-to-write"])))
    assert model.recover()["held"] == ([B, C] if modern else [A])
    assert (fences, model.node(0).settings["min-replicas-to-write"]) == (["2000000000"], "0")
    model.sleep(60)
    assert model.recover()["outcome"] == "switched"
    assert [(node.keys, node.settings) for node in model.nodes.values()] == [({"first"}, USUAL)] * 3


def test_refused_recovery_lifts_leftover_fence_from_only_master():
    model = split_brain()
    model.follow(1, None)
    model.node(0).settings |= {"min-replicas-to-write": "2000000000", "min-replicas-max-lag": "1000000010"}
    assert (model.recover()["error"], model.node(0).settings) == ("target_needed", USUAL)


def test_node_overwritten_before_hold_took_effect_is_reported():
    model = split_brain()
    restart_as_replica(model, 1)
    model.node(1).commands.add("slaveof")
    once(model, "masteruser", lambda: model.sleep(1))
    result = model.recover()
    assert [note.split()[:2] for note in result["notes"]] == [["warning:", B]]
    assert B in result["lossless_reason"]
    assert [row["covered"] for row in result["nodes"]] == [True, False, True]


@pytest.mark.parametrize("doubt", [None, "repointed", "held", "master booted first", "master booted later"])
def test_disconnected_replica_is_held_unless_clearly_in_ordinary_resync(doubt):
    model = Model()
    model.write(0, "first")
    restart_as_replica(model, 1)
    model.time_s += 10
    model.node(0).keys = model.node(2).keys = {"later"}
    model.node(1).commands |= {"slaveof"} if doubt == "repointed" else set()
    model.node(1).settings |= HELD if doubt == "held" else {}
    model.node(0).served = 1 if doubt == "master booted first" else 5
    model.node(0).started_s = model.time_s if doubt == "master booted later" else 0
    result = model.recover()
    assert (result["outcome"], result["held"]) == (("refused", [B]) if doubt else ("unchanged", []))


@pytest.mark.parametrize("command", ["del", "ltrim", "bzpopmin", "zremrangebyscore", "expire"])
def test_master_emptied_by_client_deletions_is_not_mistaken_for_restarted(command):
    model = Model()
    model.write(0, "first")
    model.kill(1)
    model.start(1, False, "append-only")
    model.node(0).keys = model.node(2).keys = set()
    model.node(0).commands.add(command)
    model.save(0)
    result = model.recover(accept_loss=True)
    assert (result["error"], result["suggested_target"]) == ("target_needed", None)


def test_write_after_key_comparison_invalidates_proof_of_equal_data():
    model = Model()
    model.write(0, "first")
    for node in range(3):
        model.kill(node)
        model.start(node, True, "append-only")
    once(model, "min-replicas", lambda: (model.write(0, "a"), model.write(1, "b")))
    assert (model.recover()["error"], model.keys()[1]) == ("target_needed", {"first", "b"})


@pytest.mark.parametrize(
    ("stall_s", "end"), [(8, ("unchanged", None, False)), (60, ("refused", "master_heard", False))]
)
def test_recovery_waits_for_stalled_master_and_never_replaces_it(stall_s, end):
    model = Model()
    model.write(0, "first")
    model.stalled.add(NODES[0])
    model.events.append((model.time_s + stall_s, model.stalled.clear))
    assert ending(model.recover()) == end


def test_promoting_restarted_replica_needs_accept_loss_while_other_nodes_are_down():
    model = dead_master()
    model.kill(2)
    restart_as_replica(model, 1)
    assert model.recover(target=B, keep_diverged=True)["error"] == "loss_not_accepted"
    assert model.recover(accept_loss=True)["outcome"] == "switched"


@pytest.mark.parametrize(("replica_is_older", "waits"), [(True, False), (False, True)])
def test_promoted_replica_beats_loading_master_only_with_longer_uptime(replica_is_older, waits):
    model = loading_master()
    model.promote(2)
    model.node(2).started_s = 0 if replica_is_older else model.time_s
    assert model.recover(check_mode=True)["error"] == ("target_needed" if waits else None)


@pytest.mark.parametrize("role", ["master", "replica"])
def test_discard_marker_is_ignored_on_node_not_replicating_from_itself(role):
    model = split_brain()
    model.kill(1)
    model.start(1, role == "master", "append-only")
    model.node(1).settings |= {"min-replicas-to-write": "2000000000", "replica-priority": "1000000100"}
    assert model.recover()["error"] == "target_needed"


def test_plan_only_holds_no_replica_and_approved_plan_fails_if_its_target_dies():
    model = dead_master()
    planned = model.recover(plan_only=True)
    assert (*ending(planned), planned["held"], model.masters()) == ("planned", None, False, [], [])
    model.kill(2)
    assert (model.recover(approved=(C,))["error"], model.masters()) == ("plan_changed", [])


def test_recovery_refuses_to_discard_nodes_missing_from_approved_plan():
    model = split_brain()
    assert model.recover(target=B, accept_loss=True, approved=(B, A))["error"] == "plan_changed"
    assert model.recover(target=B, accept_loss=True, approved=(B, A, C))["discarded"] == [A, C]


def test_message_starts_with_unmet_min_replicas_to_write_when_nodes_are_held():
    model = split_brain()
    model.node(0).settings["min-replicas-to-write"] = "2"
    for options in ({}, {"target": A, "keep_diverged": True}, {}):
        result = model.recover(**options)
        assert result["failed"]
        assert "min-replicas-to-write" in result["msg"].split(". ")[0]
        # While another node is the better choice, opening this master is the last way on.
        assert (
            result["remedy"].commands[-1 if result["suggested_target"] else 0].line
            == "redis-cli -h 10.0.0.1 -p 6379 CONFIG SET min-replicas-to-write 1"
        )


def test_only_related_nodes_are_held_when_no_sentinel_is_reachable():
    model = split_brain()
    model.cut_off.update(SENTINELS)
    assert ending(model.recover()) == ("refused", "sentinel_unreachable", False)
    assert "nodes=" in model.recover()["remedy"]
    model.nodes[NOWHERE] = Node("f" * 40, "e" * 40, keys={"theirs"})
    for nodes, error in (((*NODES, NOWHERE), "foreign_node"), (NODES, "sentinel_unreachable")):
        result = model.recover(nodes=nodes)
        assert (result["error"], result["held"]) == (error, [A, B])


def test_a_failover_that_would_overwrite_the_newer_replica_is_not_waited_for():
    model = dead_master()
    model.promote(1)
    model.node(2).master = NODES[1]
    leader = model.sentinels[SENTINELS[0]]
    leader.failover_state, leader.promoted = "reconf_slaves", NODES[1]
    assert model.recover(check_mode=True)["endangered"] == [C]
    assert model.recover()["outcome"] == "switched"
    assert list(model.keys().values()) == [{"first", "second"}] * 2


def test_cancelled_recovery_keeps_replicas_held_and_unblocks_master_writes():
    model = empty_master_and_loading_replicas()
    model.is_cancelled = True
    result = model.recover()
    assert (result["error"], result["held"], model.node(0).settings) == ("interrupted", [B, C], USUAL)


def test_sentinel_cannot_overwrite_target_after_recovery_is_killed():
    model = split_brain()
    model.kill_the_module_at(4)
    with pytest.raises(Killed):
        model.recover(target=B, accept_loss=True)
    model.follow(1, 0)
    assert model.keys() == split_brain().keys()


def kill_at(model, word, **options):
    """Run a recovery, and kill it right before the first order with this word."""

    def kill():
        raise Killed

    once(model, word, kill)
    with pytest.raises(Killed):
        model.recover(**options)


@pytest.mark.parametrize("options", [{}, {"target": B, "accept_loss": True}], ids=str)
@pytest.mark.parametrize("mode", [{}, {"check_mode": True}, {"plan_only": True}], ids=str)
def test_rerun_reports_nodes_discarded_by_killed_run_with_certainty_unknown(options, mode):
    model = split_brain()
    model.follow(1, None)
    kill_at(model, "PUBLISH", target=B, accept_loss=True)
    before = model.keys()
    result = model.recover(**options, **mode)
    assert (result["outcome"], result["held"]) == (("planned", [B]) if mode else ("switched", []))
    assert model.keys() == (before if mode else dict.fromkeys(range(3), before[1]))
    assert ("a" in before[0] - before[1], result["certainty"], result["discarded"]) == (True, "unknown", [A, C])
    assert f"the data of {A}, {C} are overwritten, as an interrupted run decided" in result["lossless_reason"]
    assert result["lossless_reason"] in result["msg"]
    assert [row["address"] for row in result["nodes"] if row["covered"]] == [B]
    assert not re.search("restarted|best choice|accept_loss", " ".join([result["msg"], *result["table"]]))


def test_rerun_reports_nothing_discarded_if_new_master_provably_has_all_writes():
    model = dead_master()
    model.promote(2)
    model.write(2, "third")
    model.follow(2, None)
    kill_at(model, "NO ONE")
    assert model.node(1).settings["replica-priority"] == "1000000100"
    result = model.recover()
    assert (result["outcome"], result["certainty"], result["discarded"]) == ("switched", "proved", [])
    assert [row["covered"] for row in result["nodes"][:2]] == [True, True]
    assert "restarted" not in result["msg"]


def test_keep_diverged_preserves_node_that_killed_run_marked_for_discard():
    model = split_brain()
    model.kill(1)
    model.start(1, False, "append-only")
    model.follow(1, 1)
    model.node(1).settings |= {"min-replicas-to-write": "2000000000", "replica-priority": "1000000100"}
    assert model.recover(target=A, keep_diverged=True)["kept"] == [B]
    assert model.keys() == split_brain().keys()


def test_keep_diverged_never_marks_node_for_discard():
    model = split_brain()
    model.follow(1, None)
    model.recover(target=B, keep_diverged=True)
    assert not [order for order in model.orders if "replica-priority 1000000100" in order]


def test_plan_only_releases_no_held_replica_while_master_is_dead():
    model = dead_master()
    model.node(1).settings |= HELD
    assert model.recover(plan_only=True)["held"] == [B]
    assert model.node(1).settings == BARRED


def test_refused_recovery_releases_held_replica_without_unique_writes():
    model = split_brain()
    model.node(2).settings |= HELD
    assert model.recover()["held"] == [B]


def test_a_master_that_loads_is_held_before_another_is_promoted():
    model, users = loading_master(), []
    once(model, "NO ONE", lambda: users.append(model.node(0).settings["masteruser"]))
    model.recover()
    assert users == [BARRED["masteruser"]]


def test_last_write_before_demotion_of_restarted_master_is_kept():
    model = loading_master()
    model.events.append((model.time_s + 5, lambda: once(model, "REPLICAOF", lambda: model.write(0, "by a script"))))
    assert (model.recover()["kept"], model.keys()[0]) == ([A], {"first", "by a script"})


def test_stale_replica_needs_accept_loss_when_only_other_replica_is_empty():
    model = dead_master()
    model.node(2).keys = set()
    restart_as_replica(model, 1)
    assert model.recover()["error"] == "loss_not_accepted"


def test_working_restarted_master_needs_no_accept_loss_despite_unreachable_node():
    model = dead_master()
    model.kill(2)
    model.kill(1)
    model.start(0, True, "append-only")
    model.start(1, False, "empty")
    assert model.recover()["outcome"] == "switched"


@pytest.mark.parametrize(
    ("commands", "suggested", "offered"), [({"slaveof"}, B, [B]), ({"slaveof", "del"}, None, [A, B])]
)
def test_node_with_more_keys_is_not_suggested_if_other_master_ran_deletions(commands, suggested, offered):
    model = split_brain()
    model.node(0).commands |= commands
    result = model.recover()
    assert (result["suggested_target"], re.findall(r"target=(\S+)", result["remedy"])) == (suggested, offered)


@pytest.mark.parametrize("replicas_needed", ["0", "1"])
def test_result_explains_safe_start_of_dead_nodes_after_sentinel_promoted_stale_replica(replicas_needed):
    model = dead_master()
    model.kill(2)
    restart_as_replica(model, 1)
    model.promote(1)
    model.node(1).settings["min-replicas-to-write"] = replicas_needed
    for sentinel in model.sentinels.values():
        sentinel.master, sentinel.replicas = NODES[1], [NODES[0], NODES[2]]
    result = model.recover()
    assert (result["certainty"], [row["address"] for row in result["silent"]]) == ("unknown", [A, C])
    assert HELD["masteruser"] in result["msg"]
    assert result["notes"][0].startswith("warning")


def restarted_master_in_use(keys, command, source="append-only", before=("first",)):
    """A has restarted from its files and taken a write. Its replicas have not copied it yet."""
    model = Model(modern=False)
    for key in before:
        model.write(0, key)
    model.kill(0, replicas_wait=True)
    model.start(0, True, source)
    model.node(0).keys, model.node(0).commands = set(keys), {command}
    return model


def test_only_one_of_two_replicas_is_held_when_restarted_master_takes_writes():
    model = restarted_master_in_use({"first", "new"}, "set", "snapshot")
    model.refused.add("EVAL")
    result = model.recover()
    model.sleep(1)
    assert (result["held"], result["endangered"]) == ([B], [])
    assert re.findall(r"target=(\S+) keep_diverged", result["remedy"]) == [A, B]
    assert (model.keys()[1], model.node(1).settings, model.keys()[2]) == ({"first"}, BARRED, {"first", "new"})
    assert ending(model.recover()) == ("refused", "target_needed", False)
    model.recover(target=A, accept_loss=True)
    assert model.node(1).settings == USUAL


def test_replicas_held_while_master_took_writes_need_accept_loss_for_promotion():
    model = restarted_master_in_use({"new"}, "set", "empty", before="abc")
    result = model.recover(keep_diverged=True)
    assert (model.node(1).settings, model.node(2).settings) == (BARRED, BARRED)
    assert result["msg"].startswith(f"{A} has no replica")
    model.sleep(10)
    model.kill(0, replicas_wait=True)
    assert model.recover()["error"] == model.recover(target=B)["error"] == "loss_not_accepted"
    assert model.recover(accept_loss=True)["outcome"] == "switched"
    assert (model.node(1).settings, model.node(2).settings) == (USUAL, USUAL)


@pytest.mark.parametrize(
    ("left", "command", "changes", "is_rescued"),
    [
        (5, "set", 0, False),
        (4, "set", 50, True),
        (1, "del", 9, False),
        (1, "del", 3, True),
        (0, "get", 0, True),
        (0, "get", 20, False),
    ],
)
def test_master_restarted_from_aof_is_left_alone_unless_most_keys_are_lost(left, command, changes, is_rescued):
    model = restarted_master_in_use("0123456789"[:left], command, before="0123456789")
    model.node(0).changes = changes
    result = model.recover()
    assert (result["outcome"] != "unchanged", bool(model.orders)) == (is_rescued, is_rescued)
    model.sleep(1)
    assert (len(model.keys()[1]) == 10) is is_rescued


@pytest.mark.parametrize("loading_s", [5, 30])
@pytest.mark.parametrize("modern", [False, True])
def test_master_loading_aof_is_not_fenced_and_no_node_stays_held(modern, loading_s):
    model = Model(modern)
    model.write(0, "first")
    model.kill(0, replicas_wait=True)
    model.start(0, True, "append-only", loading_s)
    result = model.recover()
    assert (result["outcome"], result["held"], [node.settings for node in model.nodes.values()]) == (
        "unchanged",
        [],
        [USUAL] * 3,
    )
    assert not [order for order in model.orders if "min-replicas" in order]


@pytest.mark.parametrize("has_written", [False, True])
def test_an_old_master_that_returns_is_held_only_for_writes_of_its_own(has_written):
    model = Model()
    model.write(0, "first")
    model.kill(0)
    model.promote(1)
    model.follow(2, 1)
    model.write(1, "second")
    for sentinel in model.sentinels.values():
        sentinel.master, sentinel.replicas, sentinel.epoch = NODES[1], [NODES[0], NODES[2]], 1
    model.start(0, True, "append-only")
    if has_written:
        model.write(0, "own")
    result = model.recover()
    assert (result["held"], result["changed"], bool(result["error"])) == ([A] * has_written, has_written, has_written)
    assert re.findall(r"target=(\S+) keep_diverged", result["msg"]) == [B, A] * has_written


@pytest.mark.parametrize(("deleted", "held"), [("ab", [B]), ("", [])], ids=["deletions", "pings"])
def test_replica_ahead_of_restarted_master_is_held_for_deletions_but_not_pings(deleted, held):
    model = Model()
    for key in "abcde":
        model.write(0, key)
    model.save(0)
    model.node(0).keys -= set(deleted)
    model.publish(0)
    model.kill(0, replicas_wait=True)
    model.start(0, True, "snapshot")
    model.node(0).keys |= set("vwxyz")
    model.node(0).commands, model.node(0).changes = {"mset"}, 5
    model.node(0).offset += 100
    result = model.recover()
    model.sleep(1)
    assert (result["held"], result["suggested_target"]) == (held, None)
    assert re.findall(r"target=(\S+) keep_diverged", result["msg"]) == [A, B] * len(held)
    assert model.keys()[1] == set("cde" if held else "abcdevwxyz")


def test_previously_held_replica_stays_held_with_priority_0_after_master_aof_restart():
    model = restarted_master_in_use({"first", "new"}, "set")
    model.node(1).settings |= HELD
    result = model.recover()
    assert (result["error"], model.node(1).settings, model.node(2).settings) == ("target_needed", BARRED, USUAL)


@pytest.mark.parametrize(
    ("keys", "keep_diverged", "held"),
    [({"first", "b"}, False, []), ({"first"}, False, []), ({"first", "b"}, True, [B, C]), ({"first"}, True, [B, C])],
)
def test_replicas_of_dead_master_stay_held_only_with_keep_diverged(keys, keep_diverged, held):
    model = restarted_replicas(keys)
    result = model.recover(keep_diverged=keep_diverged)
    is_stuck = keep_diverged and "b" in keys
    assert (result["held"], result["msg"].startswith("Sentinel can promote no replica")) == (held, is_stuck)


def restarted_replicas(keys_of_b):
    model = dead_master()
    for node in (1, 2):
        restart_as_replica(model, node)
    model.node(1).keys = keys_of_b
    return model


def test_keep_diverged_keeps_the_best_replica_promotable_and_safe_from_an_empty_master():
    model = restarted_replicas({"first"})
    assert model.recover(check_mode=True, keep_diverged=True)["endangered"] == [B, C]
    for is_first in (True, False):
        result = model.recover(keep_diverged=True)
        assert (ending(result), result["endangered"]) == (("refused", "target_needed", is_first), [])
        assert (model.node(1).settings, model.node(2).file[1]) == (BARRED, HELD)
        assert any(f"{C} is blocked from replicating, but Sentinel may promote it" in note for note in result["notes"])
    model.start(0, True, "empty")
    model.sleep(1)
    assert model.keys()[2] == {"first", "second"}
    assert model.recover(target=C, accept_loss=True)["outcome"] == "switched"
    assert [(node.keys, node.settings) for node in model.nodes.values()] == [({"first", "second"}, USUAL)] * 3


def test_rerun_releases_held_replica_after_sentinel_promotes_it():
    model = restarted_replicas({"first"})
    model.recover(keep_diverged=True)
    model.promote(2)
    for sentinel in model.sentinels.values():
        sentinel.master, sentinel.replicas, sentinel.epoch = NODES[2], NODES[:2], 1
    assert model.recover(target=C, keep_diverged=True)["held"] == [B]
    assert model.node(2).settings == USUAL


@pytest.mark.parametrize("check_mode", [False, True])
def test_keep_diverged_reports_last_replica_as_endangered_instead_of_holding_it(check_mode):
    model = dead_master()
    model.kill(2)
    restart_as_replica(model, 1)
    result = model.recover(check_mode, keep_diverged=True)
    assert (result["error"], result["held"], result["endangered"]) == ("loss_not_accepted", [], [B])
    assert "To protect these nodes" not in result["msg"]


@pytest.mark.parametrize("mishap", ["dead master", "two masters"])
def test_rerun_completes_killed_recovery_in_single_sentinel_deployment(mishap):
    model = dead_master() if mishap == "dead master" else split_brain()
    model.sentinels = {SENTINELS[0]: Sentinel()}
    options = {"target": C if mishap == "dead master" else B, "accept_loss": True}
    whole = copy.deepcopy(model)
    assert whole.recover(**options)["outcome"] == "switched"
    for number in range(len(whole.orders)):
        killed = copy.deepcopy(model)
        killed.kill_the_module_at(number)
        with pytest.raises(Killed):
            killed.recover(**options)
        assert not killed.recover(**options).get("failed"), whole.orders[number]
        assert [(node.master, node.keys, node.settings) for node in killed.nodes.values()] == [
            (node.master, node.keys, USUAL) for node in whole.nodes.values()
        ], whole.orders[number]


def test_second_master_is_held_while_replica_of_dead_master_stays_promotable():
    model = split_brain()
    model.kill(0, replicas_wait=True)
    result = model.recover()
    assert (result["error"], result["held"]) == ("target_needed", [B])
    assert result["msg"].startswith(f"{C} has no replica to fail over to if promoted. ")


def test_aborted_recovery_reattaches_one_replica_and_holds_the_other():
    model = restarted_master_in_use((), "get", "empty", before="abc")
    once(model, "min-replicas", lambda: model.write(0, "late"))
    result = model.recover()
    assert (result["outcome"], result["held"], result["msg"].startswith(f"{A} restarted")) == ("aborted", [B], True)
    assert (model.node(2).master, model.keys()[2], model.keys()[1]) == (NODES[0], {"late"}, set("abc"))


@pytest.mark.parametrize("fault", ["a node dies", "the Sentinels fall silent"])
def test_aborted_recovery_repoints_replica_to_its_unreachable_master(fault):
    model = Model()
    model.write(0, "first")
    model.kill(0, replicas_wait=True)
    once(model, "REPLICAOF", lambda: model.kill(2) if fault == "a node dies" else model.cut_off.update(SENTINELS))
    result = model.recover(target=B)
    assert (result["outcome"], result["held"], model.node(1).file) == ("aborted", [], (NODES[0], USUAL))
    model.start(0, True, "append-only")
    model.write(0, "after its return")
    assert model.keys()[1] == {"first", "after its return"}


def test_aborted_recovery_leaves_replica_detached_during_sentinel_failover():
    model = dead_master()
    once(model, "REPLICAOF", lambda: setattr(model.sentinels[SENTINELS[0]], "failover_state", "wait_promotion"))
    assert (model.recover()["outcome"], model.node(2).master) == ("aborted", NODES[2])


def test_suggested_command_completes_killed_recovery_whose_target_was_demoted():
    model = Model()
    model.write(0, "first")
    model.promote(1)
    options = {"target": B, "accept_loss": True}
    kill_at(model, "REPLICAOF", **options)
    model.follow(1, 0)
    assert ending(model.recover(check_mode=True, **options)) == ("refused", "target_unfit", False)
    assert model.node(0).settings != USUAL
    result = model.recover(**options)
    assert (*ending(result), model.node(0).settings) == ("refused", "target_unfit", True, USUAL)
    assert re.search(r"sentinel\.recover -a 'sentinels=\S+ master_name=mymaster'$", result["remedy"])
    assert (model.recover()["outcome"], model.masters()) == ("switched", [0])
    assert [node.settings for node in model.nodes.values()] == [USUAL] * 3
    result = model.recover(**options)
    assert (*ending(result), "sentinel.recover" in result["remedy"]) == ("refused", "target_unfit", False, False)


def test_aborted_recovery_disconnects_blocked_readers_before_reattaching_replica():
    model = restarted_master_in_use((), "get", "empty", before="abc")

    def write_and_block():
        model.write(0, "late")
        model.node(2).clients = "id=77 addr=10.9.9.9:1 flags=b cmd=xread"

    once(model, "min-replicas", write_and_block)
    assert model.recover()["outcome"] == "aborted"
    led_back = model.orders.index(f"{C} REPLICAOF {NODES[0].host} {NODES[0].port}")
    assert model.orders[led_back - 1] == f"{C} CLIENT KILL ID 77"


def test_a_promotion_that_fails_inside_its_transaction_is_not_announced(monkeypatch):
    model = dead_master()
    model.node(2).clients = "id=77 addr=10.9.9.9:1 flags=N cmd=get"
    answers = {"REPLICAOF NO ONE": "QUEUED", "EXEC": [ReplyError(C, "ERR", "not now"), 1]}
    usual = model.answer
    monkeypatch.setattr(model, "answer", lambda address, words: answers.get(" ".join(words)) or usual(address, words))
    result = model.recover(target=C)
    assert (result["error"], "not now" in result["msg"], model.reported()) == ("recovery_unfinished", True, {A})


def two_nodes(model):
    del model.nodes[NODES[2]]
    for sentinel in model.sentinels.values():
        sentinel.replicas = [NODES[1]]
    return model


@pytest.mark.parametrize(
    ("lacks_a_key", "keep_diverged", "held"), [(False, False, []), (False, True, [B]), (True, False, [B])]
)
def test_only_replica_is_held_only_for_keys_missing_on_master_or_keep_diverged(lacks_a_key, keep_diverged, held):
    model = two_nodes(restarted_master_in_use({"new"}, "set", "snapshot", before="a"))
    model.node(0).keys, model.node(0).settings["save"] = {"new", "other"}, "3600 1"
    model.refused |= set() if lacks_a_key else {"EVAL"}
    result = model.recover(keep_diverged=keep_diverged)
    assert (result["held"], result["msg"].startswith(f"{A} has no replica")) == (held, bool(held))
    assert (result["outcome"], f"{A} restarted 0 s ago" in result["msg"]) == ("refused" if held else "unchanged", True)


def test_incomplete_recovery_message_starts_with_master_having_no_replica():
    model = two_nodes(dead_master())
    once(model, "PUBLISH", lambda: (model.start(0, True, "snapshot"), model.write(0, "late")))
    result = model.recover()
    assert (result["outcome"], result["held"]) == ("incomplete", [A])
    assert result["msg"].startswith(f"{B} has no replica to fail over to. ")


def test_refusals_are_short_keep_held_nodes_unpromotable_and_suggest_working_commands():
    refusals = 0
    for seed in range(150):
        model = broken(seed)
        result = model.recover()
        held = [model.nodes[NODES[(A, B, C).index(address)]] for address in result["held"]]
        assert [node.settings["replica-priority"] for node in held] == ["0"] * len(held), seed
        if not result.get("failed"):
            continue
        refusals += 1
        assert len(message_words_without_commands(result)) <= 70, result["msg"]
        assert not offers_accept_loss_without_warning(result["msg"]), result["msg"]
        for _command in range(2):
            for _module, printed in printed_commands(result["msg"])[:1]:
                flags = {name: printed.get(name) == "true" for name in ("accept_loss", "keep_diverged")}
                named = {"target": printed["target"]} if "target" in printed else {}
                result = model.recover(nodes=filter(None, printed.get("nodes", "").split(",")), **named, **flags)
        assert (result["error"], result["held"], len(model.masters())) == (None, [], 1), (seed, result["msg"])
    assert refusals > 20


def test_a_fence_that_stays_on_an_unreachable_master_is_reported():
    model = empty_master_and_loading_replicas(loading_s=30)
    model.events.append((model.time_s + 1, lambda: model.cut_off.add(NODES[0])))
    result = model.recover()
    assert model.node(0).settings["min-replicas-to-write"] == "2000000000"
    assert any(f"{A} may still refuse writes" in note for note in result["notes"])


@pytest.mark.parametrize("command", ["ROLE", "REPLICAOF"])
def test_permission_denied_on_every_node_is_reported_once(command):
    model = dead_master()
    model.refused.add(command)
    message = model.recover()["msg"]
    assert (message.count("NOPERM"), B in message, C in message) == (1, True, True)


def test_remedy_suggests_most_complete_node_before_requested_stale_target():
    refused = dead_master().recover(target=B)
    assert re.findall(r"target=(\S+)", refused["remedy"]) == [C, B]


def test_a_brief_refusal_repeats_its_cause_in_the_notes():
    refused = split_brain().recover()
    *notes, cause = OF_RECOVER.shortened(refused)["notes"]
    assert (notes, f"{cause} {refused['remedy']}") == (refused["notes"], refused["msg"])
