# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which restarts the plan refuses. In each table, one condition decides one row."""

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.plan import plan
from unit.plugins.plugin_utils._roles.test_rolling import asked
from unit.plugins.plugin_utils._roles.test_rolling_if_needed import FILE, site

ADDRESSES = {f"redis-{number}": f"192.0.2.{number}:6379" for number in (1, 2, 3)}
USUAL = {
    "maxmemory": "0",
    "maxmemory-policy": "noeviction",
    "appendonly": "no",
    "save": "60 1",
    "shutdown-timeout": "10",
    "user default": "on nopass",
}
CACHE = {"maxmemory": "100", "maxmemory-policy": "allkeys-lru"}


def planned(
    *changes,
    on=tuple(ADDRESSES),
    runs=None,
    usage=None,
    look=None,
    seen=None,
    said=f"kept {FILE}",
    has_deleted_user=False,
    with_note=(),
    **given,
):
    """The plan of a restart. On the hosts `on`, each change has a name, a kind, the running and the saved value."""
    running, answers = {}, []
    for host, address in ADDRESSES.items():
        own = changes if host in on else ()
        values = {**USUAL, **(runs or {}), **{name: saved for name, _kind, _runs, saved in changes}}
        values |= {name: value for name, _kind, value, _saved in own}
        running[address] = {"values": values, "host": address.partition(":")[0], "has_deleted_user": has_deleted_user}

        rows = [{"name": name, "kind": kind, "runs": old or '""', "saved": new or '""'} for name, kind, old, new in own]
        rows = [{**row, "kind": "pending"} for row in rows] if host in with_note else rows
        comparison = {"differences": rows, "new_values": {row[0]: row[3] for row in own}, "has_command_line": True}
        comparison["saved_master"] = "" if host == "redis-1" else ADDRESSES["redis-1"]
        comparison |= (seen or {}) if host in on else {}
        answers.append({"item": {"host": host}, "rc": 0, "stdout": said, "comparisons": {address: comparison}})
    looks = {host: {"maintenance": "restart", "has_default_services": True, **(look or {})} for host in ADDRESSES}
    health = [{"item": "shop", "checks": [], "usage": {"used_memory_bytes": 50, **(usage or {})}}]
    more = {"wanted": list(ADDRESSES), "looks": looks, "answers": answers, "running": running, "health": health}
    return plan(asked(site(), **{**more, **given}))


LIMIT = ("maxmemory", "unsaved", "100", "60")
EVENTS = ("notify-keyspace-events", "unsaved", "Ex", "")
PROTECTED = ("protected-mode", "unsaved", "no", "yes")
STOPS_WRITES = ("stop-writes-on-bgsave-error", "unsaved", "no", "yes")
NEW_USER, REVOKED = ("user app", "unsaved", "on #a", ""), ("user app", "unsaved", "", "on #a")
CASES = {
    "a lower limit": (LIMIT, {}, "keys would be evicted"),
    "a lower limit on the master alone": (LIMIT, {"on": ["redis-1"]}, "On redis-1, "),
    "a lower limit on a replica alone": (LIMIT, {"on": ["redis-2"]}, ""),
    "a lower limit outside the run": (LIMIT, {"on": ["redis-1"], "wanted": ["redis-2"]}, ""),
    "a lower limit that may be an edit": (("maxmemory", "unknown", "100", "60"), {}, "cannot tell your edit"),
    "a lower limit that is an edit": (("maxmemory", "pending", "100", "60"), {}, ""),
    "a higher limit": (("maxmemory", "unsaved", "60", "100"), {}, ""),
    "a first limit that may be an edit": (("maxmemory", "unknown", "0", "60"), {}, ""),
    "a first limit below the data": (("maxmemory", "unknown", "0", "40"), {}, "'maxmemory 0'"),
    "a limit that was lifted": (("maxmemory", "unsaved", "0", "60"), {}, "'maxmemory 0'"),
    "the limit of a cache": (("maxmemory", "unsaved", "100", "0"), {"runs": CACHE}, "grow without a limit"),
    "the limit of a store": (("maxmemory", "unsaved", "100", "0"), {}, ""),
    "a policy that begins to evict": (
        ("maxmemory-policy", "unsaved", "noeviction", "volatile-lru"),
        {"runs": CACHE},
        "never evicts",
    ),
    "a policy that evicts more": (
        ("maxmemory-policy", "unsaved", "volatile-lru", "allkeys-lru"),
        {"runs": CACHE},
        "never evicts",
    ),
    "a policy that stops": (
        ("maxmemory-policy", "unsaved", "allkeys-lru", "noeviction"),
        {"runs": CACHE},
        "could be refused",
    ),
    "a policy of the same kind": (("maxmemory-policy", "unsaved", "allkeys-lfu", "allkeys-lru"), {"runs": CACHE}, ""),
    "a policy without a limit": (("maxmemory-policy", "unsaved", "noeviction", "allkeys-lru"), {}, ""),
    "a replica that would evict": (("replica-ignore-maxmemory", "unsaved", "yes", "no"), {"runs": CACHE}, "can evict"),
    "the only append-only file": (("appendonly", "unknown", "yes", "no"), {"on": ["redis-2"]}, "'appendonly yes'"),
    "a new append-only file": (("appendonly", "unsaved", "no", "yes"), {}, ""),
    "the snapshots": (("save", "unsaved", "60 1", ""), {}, "'save 60 1'"),
    "the snapshots beside an append-only file": (("save", "unsaved", "60 1", ""), {"runs": {"appendonly": "yes"}}, ""),
    "events without a subscriber": (EVENTS, {}, ""),
    "events with a subscriber": (
        EVENTS,
        {"usage": {"keyspace_channels": ["__keyevent@0__:expired"]}},
        "has subscribed",
    ),
    "events with a pattern": (EVENTS, {"usage": {"has_pattern_subscriber": True}}, "may be for such events"),
    "events that may be an edit": ((EVENTS[0], "unknown", "Ex", ""), {"usage": {"has_pattern_subscriber": True}}, ""),
    "a port with clients": (("port", "unsaved", "6379", "0"), {"usage": {"ports": ["6379"]}}, "that port"),
    "too few clients": (("maxclients", "unsaved", "90", "10"), {"usage": {"connections": 11}}, "has 11 connections"),
    "enough clients": (("maxclients", "unsaved", "90", "10"), {"usage": {"connections": 10}}, ""),
    "protected mode": (PROTECTED, {}, "has no password"),
    "protected mode beside a password": (PROTECTED, {"runs": {"user default": "on #a"}}, ""),
    "failing saves": (STOPS_WRITES, {"usage": {"has_failed_save": True}}, "last save has failed"),
    "working saves": (STOPS_WRITES, {}, ""),
    "a timeout": (("timeout", "unsaved", "0", "300"), {}, ""),
    "a user in use": (NEW_USER, {"usage": {"connected_users": ["app"], "agents": ["app"]}}, "logged in as app"),
    "a user that connects for each request": (NEW_USER, {}, "would no longer work"),
    "an agent": (NEW_USER, {"usage": {"agents": ["app"]}}, ""),
    "a user on one replica": (NEW_USER, {"on": ["redis-2"]}, ""),
    "a deleted user": (("user app", "pending", "on #a", ""), {}, ""),
    "a revoked user": (REVOKED, {}, "Give each node's files"),
    "a revoked user of an aclfile": (REVOKED, {"seen": {"has_aclfile": True}}, "send each node ACL SAVE"),
    "a revoked password": (("user app", "unsaved", "on #b", "on #a #b"), {}, "was revoked"),
    "a user whose line may be new": (("user app", "unknown", "", "on #a"), {}, ""),
    "a user that may be new after a deletion": (
        ("user app", "unknown", "", "on #a"),
        {"has_deleted_user": True},
        "may have been revoked",
    ),
    "a user that another node knows to be new after a deletion": (
        ("user app", "unknown", "", "on #a"),
        {"has_deleted_user": True, "with_note": ["redis-2"]},
        "",
    ),
    "a user that was revoked, although another node's line is new": (
        REVOKED,
        {"with_note": ["redis-2"]},
        "was revoked",
    ),
    "a lower limit that only another node knows as an edit": (
        ("maxmemory", "unknown", "100", "60"),
        {"with_note": ["redis-2"]},
        "cannot tell your edit",
    ),
    "a user that is off, and whose line may be new": (
        ("user app", "unknown", "off #a", "on #a"),
        {},
        "may have been revoked",
    ),
    "a password that may be new after a deletion": (
        ("user app", "unknown", "on #a", "on #a #b"),
        {"has_deleted_user": True},
        "",
    ),
    "a user that stays off": (("user app", "unsaved", "", "off #a"), {}, ""),
    "the address of the master": (("replica-announce-ip", "pending", "", "192.0.2.1"), {}, "as 192.0.2.1:6379"),
    "one address for all": (("replica-announce-ip", "pending", "", "#hash"), {}, "same address and port"),
    "an address of its own": (("replica-announce-ip", "pending", "", "192.0.2.2"), {"on": ["redis-2"]}, ""),
}


@pytest.mark.parametrize("case", CASES)
def test_restart_is_refused_only_for_harm(case):
    change, more, said = CASES[case]
    refusal = planned(change, **more)["refusal"]
    assert (said in refusal, bool(refusal)) == (True, bool(said))
    if said:
        waiver = refusal.rpartition(", add ")[2].split()[0]
        assert planned(change, waivers=[waiver], **more)["refusal"] == ""


@pytest.mark.parametrize(
    ("user", "password", "runs", "is_refused"),
    [
        ("", "#new", {"user default": "on #old"}, True),
        ("", "#new", {"user default": "on #new #old"}, False),
        ("", "#new", {}, True),
        ("default", "#new", {}, False),
        ("", "nopass", {}, False),
        ("", "nopass", {"user default": "on #old"}, True),
        ("", "nopass", {"user default": "on #old", "tls-auth-clients-user": "cn"}, False),
        ("sync", "#new", {"user sync": "on #new"}, False),
        ("sync", "#new", {"user sync": "off #new"}, True),
        ("sync", "#new", {}, True),
        ("", "#new", {"user default": "on #ne********"}, False),
    ],
)
@pytest.mark.parametrize("host", ["redis-1", "redis-2"])
def test_masterauth_that_the_next_master_rejects_is_refused(host, user, password, runs, is_refused):
    found = planned(on=[host], runs=runs, seen={"new_master_login": {"user": user, "password": password}})
    assert (f"On {host}, a restart would cut the node off" in found["refusal"]) == is_refused


def test_one_refusal_lists_every_cause_and_every_line():
    found = planned(LIMIT, ("appendonly", "unsaved", "yes", "no"), NEW_USER, start_faults={ADDRESSES["redis-2"]: "why"})
    *causes, advice = found["refusal"].splitlines()
    assert (len(causes), "'maxmemory 100', 'appendonly yes'." in advice) == (4, True)
    assert advice.endswith("add takeover_settings and takeover_users and broken_config to waivers. Nothing was done.")


@pytest.mark.parametrize(
    "more",
    [
        {"seen": {"has_command_line": False}},
        {"look": {"maintenance": "own.yml"}},
        {"look": {"has_before_tasks": True}},
        {"look": {"has_after_tasks": True}},
    ],
)
def test_plan_only_warns_if_it_cannot_predict_the_values(more):
    found = planned(LIMIT, **more)
    assert (found["refusal"], "This is not certain" in found["summary"]) == ("", True)
    assert found["unjudged"] == (list(ADDRESSES) if more == {"look": {"has_before_tasks": True}} else [])


@pytest.mark.parametrize(
    ("name", "value", "waivers", "is_told"),
    [
        ("maxmemory", "10********4", [], True),
        ("maxmemory", "10********4", ["takeover_settings"], False),
        ("user app", "on no********", [], True),
        ("user app", "on no********", ["takeover_users"], False),
        ("masteruser", "********", [], False),
        ("dir", "/var/lib/********", [], False),
        ("maxmemory", "1024", [], False),
    ],
)
def test_plan_names_a_value_that_matters_and_that_it_cannot_read(name, value, waivers, is_told):
    found = planned(runs={name: value}, waivers=waivers)
    assert (found["refusal"], f"cannot tell whether a restart keeps {name}," in found["summary"]) == ("", is_told)


def test_restart_of_only_the_sentinels_drops_nothing():
    look = {"has_default_services": False, "services": ["watch"], "servers": []}
    assert "would change" not in planned(LIMIT, look=look)["refusal"]


def test_no_refusal_keeps_a_node_down():
    state = {**planned()["state"], "in_hand": ["redis-2"], "is_drained": True}
    masters = site()
    assert planned(LIMIT, state=state)["refusal"]
    masters["shop"]["nodes"][1] |= {"state": "dead", "in_sync": False}
    resumed = plan(
        {
            **asked(masters, wanted=list(ADDRESSES), state=state),
            "looks": {host: {"maintenance": "restart"} for host in ADDRESSES},
            "start_faults": {ADDRESSES["redis-3"]: "why"},
        }
    )
    assert (resumed["refusal"], resumed["unjudged"]) == ("", list(ADDRESSES))


@pytest.mark.parametrize(("maintenance", "count"), [("restart", 3), ("reboot", 3), ("upgrade", 0), ("own.yml", 0)])
def test_only_a_changed_file_is_parsed_and_only_for_a_plain_restart(maintenance, count):
    assert len(planned(look={"maintenance": maintenance})["to_parse"]) == count
    assert planned(look={"maintenance": maintenance}, seen={"has_started_from_files": True})["to_parse"] == []


def test_file_that_does_not_start_only_warns_on_a_host_that_stays():
    found = planned(wanted=["redis-2"], start_faults={ADDRESSES["redis-3"]: "why"})
    assert (found["refusal"], "On redis-3, the node would not start: why." in found["summary"]) == ("", True)


@pytest.mark.parametrize(("said", "is_refused"), [(f"kept {FILE}", False), (f"kept {FILE}\nread_only {FILE}", True)])
def test_split_save_lines_are_refused_if_the_run_cannot_join_them(said, is_refused):
    assert ("'save 9 1 8 2'" in planned(seen={"save_line": "save 9 1 8 2"}, said=said)["refusal"]) == is_refused
