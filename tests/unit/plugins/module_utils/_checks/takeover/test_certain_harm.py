# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which differences in memory, events, commands, users and saving are certain to do harm, and which waiver accepts them."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.replica_difference import Weight
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.takeover.replica_comparison import compare
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.profile import profile_of
from ansible_collections.redis_ha.sentinel.plugins.module_utils._health.blockers import list_promotion_blockers
from ansible_collections.redis_ha.sentinel.plugins.module_utils._health.main import examine
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.command_line import Remedy
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.profile import count_calls
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.health import Health
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.parser import parse
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.checks import precheck
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.blocked_replicas import read_blockers
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._terminal.checks import remedy_lines
from unit.builders import R, S, master_node, replica_node
from unit.situations import before

SLIGHT, HARMFUL, CRITICAL, LOSS = Weight
VOLATILE = {"maxmemory_policy": "volatile-lru"}


def told(node, settings=None, user="", clients="", info=None, **in_profile):
    words = [word for pair in {"port": "6379", **(settings or {})}.items() for word in pair]
    profile = profile_of([words, 1, clients, ""], [], [f"user agent {user}"] if user else [])
    info = {**node.info, **{name: str(value) for name, value in (info or {}).items()}}
    return replace(node, info=info, profile=replace(profile, **in_profile))


def context(master, replica):
    return before(nodes=[told(master_node(), **master), *(told(replica_node(it), **replica) for it in (R, S))])


def differences(master, replica):
    return compare(context(master, replica).snapshot, R).differences


def weights(master, replica):
    return [it.weight for it in differences(master, replica)]


@pytest.mark.parametrize(
    ("on_master", "on_replica", "more", "expected"),
    [
        (500, 1900, {}, [LOSS]),
        (500, 1010, {}, [LOSS]),
        (500, 990, {}, []),
        (1000, 1004, {}, []),
        (990, 1090, {}, []),
        (1000, 1200, {}, [LOSS]),
        (1500, 1500, {}, []),
        (500, 1900, {"maxmemory": 0}, []),
        (500, 1900, {"mem_clients_normal": 1000}, []),
        (500, 1900, {"mem_not_counted_for_evict": 1000}, []),
        (500, 1900, {"lazyfree_pending_objects": 5}, []),
        (500, 1900, {"maxmemory_policy": "noeviction"}, [CRITICAL]),
    ],
)
def test_replica_above_its_own_limit_needs_consent_but_that_of_a_full_cache_does_not(
    on_master, on_replica, more, expected
):
    cache = {"maxmemory": 1000, "maxmemory_policy": "allkeys-lru"}
    master, replica = {**cache, "used_memory": on_master}, {**cache, "used_memory": on_replica, **more}
    assert weights({"info": master}, {"info": replica}) == expected


@pytest.mark.parametrize(
    ("on_master", "on_replica", "entries", "expected"),
    [
        ({}, {}, "128", HARMFUL),
        ({"evicted_keys": 0}, {}, "128", LOSS),
        ({"used_memory": 500}, {}, "128", LOSS),
        ({}, {"maxmemory": 1001}, "128", LOSS),
        ({}, {"maxmemory_policy": "allkeys-lfu"}, "128", LOSS),
        ({}, {}, "0", LOSS),
        (VOLATILE, {**VOLATILE, "db0": "keys=100,expires=90"}, "128", HARMFUL),
        (VOLATILE, {**VOLATILE, "db0": "keys=100,expires=10"}, "128", LOSS),
    ],
)
def test_larger_copy_of_a_cache_only_warns_if_the_master_evicts_and_both_are_set_up_alike(
    on_master, on_replica, entries, expected
):
    cache = {"maxmemory": 1000, "maxmemory_policy": "allkeys-lru", "db0": "keys=100,expires=100"}
    master = {"info": {**cache, "used_memory": 1000, "evicted_keys": 7, **on_master}}
    replica = {"info": {**cache, "used_memory": 1250, **on_replica}}
    master["settings"], replica["settings"] = ({"hash-max-listpack-entries": it} for it in ("128", entries))
    (found,) = (it for it in differences(master, replica) if it.setting == "used memory")
    assert (found.weight, "would evict about 20% of its data" in found.consequence) == (expected, expected == HARMFUL)


@pytest.mark.parametrize(
    ("master", "replica", "channel", "weight"),
    [
        ("gxE", "", "__keyevent@0__:expired", CRITICAL),
        ("gxE", "xE", "__keyevent@0__:expired", HARMFUL),
        ("gxE", "xE", "__keyevent@0__:del", CRITICAL),
        ("AKE", "AE", "__keyspace@0__:key", CRITICAL),
        ("AKE", "AE", "__keyevent@0__:lpush", HARMFUL),
        ("AE", "xE", "__keyevent@0__:lpush", CRITICAL),
        ("xE", "", "__keyspace@0__:key", HARMFUL),
        ("xE", "AE", "__keyevent@0__:expired", SLIGHT),
        ("gxE", "", None, HARMFUL),
    ],
)
def test_fewer_keyspace_events_are_critical_only_if_a_subscriber_would_miss_some(master, replica, channel, weight):
    ours, theirs = ({"settings": {"notify-keyspace-events": it}} for it in (master, replica))
    assert weights({**ours, "keyspace_channels": (channel,) if channel else ()}, theirs) == [weight]


def test_calls_of_subcommands_count_for_their_command():
    text = (
        "cmdstat_get:calls=3,usec=1\r\ncmdstat_script|load:calls=2,usec=1\r\ncmdstat_script|exists:calls=5,usec=1\r\n"
    )
    assert count_calls(text) == {"get": 3, "script": 7}


@pytest.mark.parametrize(
    ("rules", "clients", "settings", "weight"),
    [
        ("resetchannels -@all +info", "", {}, SLIGHT),
        ("&* -@all +info", "", {}, SLIGHT),
        ("~* -@all +info +config|get", "", {}, SLIGHT),
        ("resetchannels +@all", "", {}, SLIGHT),
        ("-@all +info", "id=9 addr=127.0.0.1:5 name= flags=N db=0 user=agent", {}, SLIGHT),
        ("-@all +info", "id=9 addr=10.0.0.1:5 name= flags=N db=0 user=agent", {}, SLIGHT),
        ("-@all +info", "id=9 addr=10.0.0.9:5 name= flags=N db=0 user=agent", {}, CRITICAL),
        ("-@all +info", "id=9 addr=127.0.0.1:5 name=sentinel-0123abcd-cmd flags=N db=0 user=agent", {}, CRITICAL),
        ("-@all +psync", "", {"masteruser": "agent"}, CRITICAL),
        ("&news -@all +publish", "", {}, CRITICAL),
        ("-@all +publish", "", {}, CRITICAL),
        ("~app:* -@all +get", "", {}, CRITICAL),
        ("-@all (~app:* +get)", "", {}, CRITICAL),
    ],
)
def test_other_password_only_warns_for_a_user_who_reaches_no_data_and_would_not_follow(
    rules, clients, settings, weight
):
    master = {"user": f"on #a {rules}", "clients": clients, "settings": settings}
    (found,) = differences(master, {"user": f"on #b {rules}", "settings": settings})
    assert (found.weight, "change nothing" in found.remedy) == (weight, weight == SLIGHT)


@pytest.mark.parametrize(("maxclients", "passes"), [("10000", True), ("1", False)])
def test_waiver_persistence_covers_the_masters_saving_and_nothing_else(maxclients, passes):
    master = {
        "settings": {"save": "60 1", "appendonly": "no", "hz": "10", "maxclients": "10000"},
        "info": {"connected_clients": 5},
    }
    seen = context(master, {"settings": {"save": "", "appendonly": "no", "hz": "20", "maxclients": maxclients}})
    result = {
        "checks": [it.as_row() for it in examine(seen, "before")],
        "promotion_blockers": list_promotion_blockers(seen),
    }
    options = {"master_name": "m", "waivers": ["persistence"]}
    assert compare(seen.snapshot, R).obstacles()
    assert precheck(result, {**options, "waivers": []})["failure"]
    assert {
        "module": not compare(seen.snapshot, R).obstacles(["persistence"]),
        "pre-check": not precheck(result, options)["failure"],
        "fleet": not parse(Health, result).unwaived(["persistence"]),
        "rolling": not read_blockers([parse(Health, result)], ["persistence"]),
    } == dict.fromkeys(("module", "pre-check", "fleet", "rolling"), passes)
    assert "unused" not in " ".join(precheck(result, options)["lines"])


def test_remedy_gives_the_replica_the_masters_memory_limit():
    (found,) = differences({"settings": {"maxmemory": "1000"}}, {"settings": {"maxmemory": "0"}})
    assert found.remedy == f"On {R}: CONFIG SET maxmemory 1000, and CONFIG REWRITE."


def test_advice_after_a_value_to_fill_in_begins_a_line():
    lines = remedy_lines(Remedy(Remedy("Set address_map=db1:6379=HOST:PORT"), "Or wait.", "Then rerun."), ())
    assert [it.strip() for it in lines] == ["What to do: Set address_map=db1:6379=HOST:PORT", "Or wait. Then rerun."]


@pytest.mark.parametrize(
    ("denied", "called", "weight"),
    [
        ("-flushall -keys", {"info", "set"}, SLIGHT),
        ("-flushall -keys", {"info", "keys"}, CRITICAL),
        ("-flushall", set(), CRITICAL),
        ("-flushall -set", {"info"}, CRITICAL),
    ],
)
def test_usual_hardening_of_a_user_only_warns_if_the_master_has_not_run_those_commands(denied, called, weight):
    master = {"user": "on #a ~* +@all -@admin", "commands": frozenset(called)}
    (found,) = differences(master, {"user": f"on #a ~* +@all -@admin {denied}"})
    assert (found.weight, "nobody has called" in found.consequence) == (weight, weight == SLIGHT)
