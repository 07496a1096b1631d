# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whole recoveries in the model, with what the Sentinels remember of a master, and with masters that load."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.info_cache import with_info_caches
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import ErrorKind, LinkError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.info_cache import parse_cached_info
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.reply_forms import why_garbled
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.summary import refused_writes
from unit.builders import master_entry, master_node, snapshot
from unit.recovery_model import NAME, NODES, USUAL, Model

from lab.runners.remedies import printed_commands

A, B, C = map(str, NODES)
COMMAND = ("SENTINEL", "INFO-CACHE", NAME)


def reply_of(**fields):
    usual = {"run_id": "id", "role": "master", "master_repl_offset": 7, "aof_enabled": 1}
    return [NAME, [[500, "".join(f"{name}:{value}\r\n" for name, value in (usual | fields).items())], [0, None]]]


def dead_master(ahead=0):
    model = Model()
    model.write(0, "first")
    master = model.node(0)
    model.info_cache = reply_of(
        run_id=master.run_id, master_replid=master.replid, master_repl_offset=master.offset + ahead
    )
    model.kill(0, replicas_wait=True)
    return model


@pytest.mark.parametrize("reply", [[], [NAME, [[0, None]]], reply_of(run_id="former"), [NAME, [[5, "run_id:id"]]]])
def test_empty_or_foreign_cache_is_well_formed_and_ignored(reply):
    assert (why_garbled(COMMAND, reply), parse_cached_info(reply, master_entry(run_id="id"), 0)) == ("", None)


@pytest.mark.parametrize(
    "reply",
    [
        "OK",
        None,
        [NAME],
        [NAME, []],
        [NAME, [7]],
        [NAME, [["old", ""]]],
        [NAME, [[0, 7]]],
        reply_of(master_repl_offset="1x"),
    ],
)
def test_malformed_cache_is_recognized(reply):
    assert why_garbled(COMMAND, reply).startswith("its reply to SENTINEL INFO-CACHE has")


@pytest.mark.parametrize(
    ("fields", "has_aof"),
    [
        ({}, True),
        ({"aof_enabled": 0}, False),
        ({"aof_enabled": 0, "loading": 1}, None),
        ({"aof_rewrite_in_progress": 1}, False),
        ({"role": "slave"}, None),
    ],
)
def test_cache_shows_append_only_file_only_of_settled_master(fields, has_aof):
    info = parse_cached_info(reply_of(**fields), master_entry(run_id="id"), 2000)
    assert (info.has_aof, info.taken_ms, info.position.offset) == (has_aof, 1500, 7)


def test_cache_of_reachable_master_needs_no_connection():
    assert with_info_caches(None, {NAME: snapshot()}) == {NAME: snapshot()}


def test_recover_refuses_lagging_replica_until_target_is_given():
    model = dead_master(ahead=90)
    for node in model.nodes.values():
        node.appendonly = "yes"
    refused = model.recover()
    assert (refused["error"], "90 bytes behind" in refused["msg"], model.orders) == ("loss_not_accepted", True, [])
    assert f"{B} was at least 90 bytes behind" in model.recover(target=B)["lossless_reason"]


def test_recover_promotes_and_names_permission_when_cache_is_denied():
    model = dead_master(ahead=90)
    model.refused.add("SENTINEL INFO-CACHE")
    result = model.recover()
    assert (result["outcome"], "+sentinel|info-cache" in str(result["notes"])) == ("switched", True)


@pytest.mark.parametrize(("garbling", "outcome"), [(NODES, "refused"), (NODES[:1], "switched")])
def test_malformed_cache_is_named_once_and_refuses_only_without_another(garbling, outcome):
    model = dead_master()
    answer = model.answer

    def garble(address, words):
        if "INFO-CACHE" in words and address.host in [it.host for it in garbling]:
            raise LinkError(str(address), why_garbled(COMMAND, "OK"), kind=ErrorKind.OTHER_SERVICE)
        return answer(address, words)

    model.answer = garble
    result = model.recover()
    assert (result["outcome"], result["changed"]) == (outcome, outcome == "switched")
    assert str([result["msg"], result["notes"]]).count("unexpected format") == 1


def restarting_master(restarts_s, loading_s):
    model = dead_master()
    model.start(0, True, "append-only", loading_s)
    model.events = [(model.time_s + it, lambda: model.start(0, True, "append-only", loading_s)) for it in restarts_s]
    return model


@pytest.mark.parametrize("restarts_s", [(3,), (3, 6), (3, 6, 9)])
def test_recover_waits_for_master_that_loads_in_the_end_and_warns_of_repeated_restarts(restarts_s):
    result = restarting_master(restarts_s, 5).recover()
    assert (result["outcome"], result["error"], result["held"]) == ("unchanged", None, [])
    assert ["restarted repeatedly" in str(result[it]) for it in ("notes", "progress")] == [len(restarts_s) > 1] * 2
    assert "accept_loss" not in str(result)


@pytest.mark.parametrize("left_s", [0, 1])
def test_recover_refuses_crash_loop_if_timeout_comes_between_two_starts(left_s):
    model = restarting_master((3, 6), 600)
    model.events.append((model.time_s + model.timeout_s - left_s, lambda: model.kill(0, replicas_wait=True)))
    result = model.recover()
    assert (result["error"], len(printed_commands(result["msg"]))) == ("loss_not_accepted", 1), result
    assert left_s or "2 times during this run" in result["msg"]


@pytest.mark.parametrize(
    ("restarts_s", "loading_s", "is_loop"), [(range(3, 600, 3), 5, True), ((3,), 600, False), ((3,), 5, False)]
)
def test_recover_refuses_crash_loop_but_waits_out_one_restart(restarts_s, loading_s, is_loop):
    model = restarting_master(restarts_s, loading_s)
    result = model.recover()
    assert ("times during this run" in result["msg"], len(printed_commands(result["msg"]))) == (is_loop, is_loop)
    assert bool(result.get("failed")) == is_loop
    warnings = [note for note in result["notes"] if "may keep crashing" in note]
    assert [len(printed_commands(it)) for it in warnings] == [1] * (loading_s > model.timeout_s)


def dying_master(deaths, behind_bytes=90):
    """The master dies 3 s into each of its first starts, and is started again 5 s later. The next start loads."""
    model = restarting_master(range(8, 8 * deaths + 1, 8), 5)
    model.timeout_s = 120

    def die():
        model.kill(0, replicas_wait=True)
        replica = model.node(1)
        model.info_cache = reply_of(
            run_id=model.node(0).run_id, master_replid=replica.replid, master_repl_offset=replica.offset + behind_bytes
        )

    model.events += [(model.time_s + 8 * it + 3, die) for it in range(deaths)]
    return model


def test_recover_gives_up_on_master_that_dies_in_its_third_start():
    model = dying_master(20)
    began_s, result = model.time_s, model.recover()
    assert (result["error"], model.time_s - began_s < 24) == ("loss_not_accepted", True), result
    assert ("2 times during this run" in result["msg"], "keep it stopped" in result["remedy"]) == (True, True)
    model.events.clear()
    assert model.recover(target=B, accept_loss=True, keep_diverged=True)["outcome"] == "switched"


@pytest.mark.parametrize(
    ("behind_bytes", "options"), [(0, {}), (90, {"accept_loss": True})], ids=["a current replica", "consent"]
)
def test_master_that_dies_in_its_third_start_is_replaced_if_the_outage_rule_allows_it(behind_bytes, options):
    model = dying_master(3, behind_bytes)
    # Only the last death lasts: the run sees the first two as restarts.
    model.events = [(model.time_s + it, lambda: model.start(0, True, "append-only", 600)) for it in (1, 2)] + [
        (model.time_s + 3, model.events[-1][1])
    ]
    assert model.recover(**options)["outcome"] == "switched"


def test_recover_waits_for_third_start_that_loads():
    result = dying_master(2).recover()
    assert (result["outcome"], result["error"], result["held"]) == ("unchanged", None, [])


def test_replica_is_held_although_sentinel_remembers_an_append_only_file():
    """If it came from CONFIG SET, the master returns empty."""
    model, users = dead_master(ahead=90), []
    model.events = [(model.time_s + 3, lambda: users.append(model.node(1).settings["masteruser"]))]
    model.recover()
    assert users[0].startswith("redis_ha.sentinel:hold")


def held_master(loading_s, is_newest=True):
    """A is started as a held replica. Either its snapshot or the replicas have the last write."""
    model = Model()
    model.write(0, "first")
    model.save(0)
    for replica in (1, 2) if is_newest else ():
        model.follow(replica, None)
    model.write(0, "last")
    if is_newest:
        model.save(0)
    model.kill(0)
    model.start(0, False, "snapshot", loading_s)
    model.node(0).settings |= {"masteruser": "redis_ha.sentinel:hold:1::", "masterauth": "redis_ha.sentinel:hold"}
    return model


@pytest.mark.parametrize(
    ("loading_s", "is_newest", "options", "priority"),
    [(60, True, {}, "0"), (5, True, {}, "0"), (5, False, {}, "100"), (60, True, {"target": B}, "100")],
    ids=["still loading", "newest", "older", "another target"],
)
def test_plan_bars_replicas_only_while_held_master_may_be_best(loading_s, is_newest, options, priority):
    model = held_master(loading_s, is_newest)
    model.recover(plan_only=True, **options)
    assert [model.node(it).settings["replica-priority"] for it in (1, 2)] == [priority] * 2
    model.sleep(60)
    assert model.recover()["outcome"] == "switched"
    assert all((node.keys, node.settings) == ({"first", "last"}, USUAL) for node in model.nodes.values())


@pytest.mark.parametrize(
    ("fields", "is_full"),
    [
        ({}, True),
        ({"maxmemory": "0"}, False),
        ({"mem_not_counted_for_evict": "10"}, False),
        ({"maxmemory_policy": "allkeys-lru"}, False),
        ({"maxmemory_policy": "volatile-lru", "db0": "keys=5,expires=0,avg_ttl=0"}, True),
        ({"maxmemory_policy": "volatile-lru", "db0": "keys=5,expires=2,avg_ttl=9"}, False),
    ],
)
def test_master_above_maxmemory_is_named_only_if_it_cannot_evict(fields, is_full):
    info = {"maxmemory": "100", "used_memory": "110", "maxmemory_policy": "noeviction", **fields}
    assert ("above its maxmemory" in refused_writes(master_node(info=info))) == is_full
