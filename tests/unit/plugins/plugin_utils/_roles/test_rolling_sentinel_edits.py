# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the plan says that a restart will change, and what the run does about a dropped value or an erased edit."""

from __future__ import annotations

import json

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.parser import parse
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.difference_text import only_in_memory
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.file_answers import Answer, FileDifference
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.blocked_replicas import (
    Blocker,
    with_edited_users,
)
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.plan import plan
from unit.plugins.plugin_utils._roles.test_rolling import asked, differing, with_files
from unit.plugins.plugin_utils._roles.test_rolling_losses import MASTER, NODE, SENTINEL, planned, seen, visit

MB = 2**20
LIMIT = ("maxmemory", "unsaved", str(200 * MB), str(20 * MB))
POLICY = ("maxmemory-policy", "unsaved", "noeviction", "allkeys-lru")
EDIT = ("shop quorum", "pending", "2", "1")
STEPS = ("check", "copy_without_hook", "drain", "prove", "restore_sentinel_edits", "check_takeover", "release")


def lines(*answers, **more):
    return [it for it in plan(asked(with_files(), answers=answers, **more))["lines"] if not it.startswith(" ")]


def test_plan_has_no_line_without_a_difference_and_one_for_hosts_that_are_alike():
    assert lines(differing("redis-1"), differing("redis-2")) == []
    edits = [("maxmemory", "pending", str(100 * MB), str(200 * MB)), ("requirepass", "pending")]
    assert lines(*(differing(f"redis-{it}", *edits) for it in "123")) == [
        "redis-1, redis-2, redis-3: a restart will change maxmemory 100mb -> 200mb, requirepass"
    ]


@pytest.mark.parametrize(
    ("difference", "more", "said"),
    [
        (LIMIT, {}, "maxmemory 200mb -> 20mb (unsaved). To keep an unsaved value, first put it into redis.conf"),
        (
            ("user app", "unknown", "1 password", "absent"),
            {},
            "user app 1 password -> absent (pending or unsaved). To keep an unsaved value, first put it into redis.conf. "
            "A user's line from ACL LIST must replace its old line, and belongs in the aclfile if there is one",
        ),
        (("hz", "pending", "20"), {}, "hz 20 -> its default"),
        (("user old", "pending", "1 password", "absent"), {}, "user old 1 password -> absent"),
        (
            ("hz", "pending", "10", "20"),
            {"has_command_line": False},
            "hz 10 -> 20, except for what a command line sets",
        ),
        (
            ("hz", "overridden", "10", "20"),
            {},
            "the command line overrides hz, so the value in redis.conf has no effect",
        ),
    ],
)
def test_wording_of_a_difference(difference, more, said):
    (line,) = lines(differing("redis-2", difference, **more))
    assert line.endswith(said)


def test_plan_says_once_what_it_could_not_compare():
    assert lines(*(differing(f"redis-{it}", fault="python3 is missing") for it in "12")) == [
        "redis-1, redis-2: the run cannot tell what a restart will change, because python3 is missing"
    ]


def test_plan_names_the_edit_of_a_sentinel_that_it_does_not_restart():
    (line,) = lines(differing("redis-2", EDIT, server=SENTINEL, is_sentinel=True), wanted="redis-1")
    assert (
        line
        == "redis-2: the next switchover or failover erases shop quorum 2 -> 1 from sentinel.conf. Use SENTINEL SET"
    )


def restart(differences, values, of_master=(), state=None, server=NODE, health=None, **more):
    usual = {"maxmemory": "0", "maxmemory-policy": "noeviction", "user default": "on nopass"}
    ran = {row[0]: row[2] for row in differences if row[2:]}
    of_nodes = {NODE: {**usual, **values}, MASTER: {**usual, **values, **ran, **dict(of_master)}}
    after = {**seen(), "_running": {**{node: {"values": runs} for node, runs in of_nodes.items()}, SENTINEL: values}}
    after["masters"]["shop"]["sentinels"][1]["process_run_id"] = "new"
    before = seen()
    before["masters"]["shop"]["sentinels"][1]["process_run_id"] = "old"
    answers = {"copy": [differing("redis-2", *differences, server=server, is_sentinel=server == SENTINEL)]}
    given = {"edits": {"hosts": ["redis-2"]}, "servers": [NODE, SENTINEL], "on_hosts": answers, **more}
    return visit(before, after, state, steps=STEPS, health=health, **given)


@pytest.mark.parametrize(
    ("difference", "values", "waivers", "is_stopped"),
    [
        (LIMIT, {"maxmemory": LIMIT[3]}, "", True),
        (LIMIT, {"maxmemory": LIMIT[3]}, "takeover_settings", False),
        pytest.param(LIMIT, {"maxmemory": "5"}, "", False, id="the maintenance has set a third value"),
        pytest.param(("maxmemory", "unknown", *LIMIT[2:]), {"maxmemory": LIMIT[3]}, "", True, id="may be an edit"),
        pytest.param(("maxmemory", "pending", *LIMIT[2:]), {"maxmemory": LIMIT[3]}, "", False, id="is an edit"),
        pytest.param(("maxmemory", "unsaved", "5", "0"), {"maxmemory": "0"}, "", False, id="a higher limit"),
        pytest.param(("hz", "unsaved", "20", "10"), {"hz": "10"}, "", False, id="only tuning"),
        (POLICY, {"maxmemory-policy": POLICY[3], "maxmemory": "0"}, "", False),
        (POLICY, {"maxmemory-policy": POLICY[3], "maxmemory": "5"}, "", True),
        (("notify-keyspace-events", "unsaved", "Ex", '""'), {"notify-keyspace-events": ""}, "", False),
    ],
)
def test_restart_that_harmfully_drops_an_unsaved_value_stops_the_run(difference, values, waivers, is_stopped):
    done = restart([difference], values, waivers=waivers)
    assert ("add these lines" in done.stopped["msg"], "cordon" in done.calls) == (is_stopped, is_stopped)
    assert ("differences" in done.state) == is_stopped


@pytest.mark.parametrize(("first_master", "is_stopped"), [(NODE, True), (MASTER, False)])
def test_value_that_only_one_node_had_counts_if_that_node_was_the_master(first_master, is_stopped):
    state = {**planned(), "masters": {"shop": first_master}}
    done = restart([LIMIT], {"maxmemory": LIMIT[3]}, {"maxmemory": LIMIT[3]}, state=state)
    assert ("'maxmemory 200mb'" in done.stopped["msg"]) == is_stopped


@pytest.mark.parametrize(
    ("name", "kind", "is_stopped"),
    [("maxmemory", "unknown", True), ("maxmemory", "pending", False), ("slowlog-max-len", "unsaved", False)],
)
def test_good_replica_elsewhere_does_not_excuse_one_that_an_unsaved_value_may_have_blocked(name, kind, is_stopped):
    blocker = {"address": NODE, "error": "takeover_data", "detail": "too small", "remedy": "Raise it."}
    health = {"checks": [], "snapshot": seen()["masters"]["shop"], "promotion_blockers": [blocker]}
    health["blocking_settings"] = {NODE: ["used memory"]}
    done = restart([(name, kind, *LIMIT[2:])], {}, state={**planned(), "done": ["redis-3"]}, health=health)
    assert ("which each node needs in its files" in done.stopped["msg"], done.stopped["stage"] == "") == (
        is_stopped,
        not is_stopped,
    )


def test_resumed_run_stops_again_until_the_node_has_the_value():
    stopped = restart([LIMIT], {"maxmemory": LIMIT[3]})
    assert "'maxmemory 200mb'" in stopped.stopped["msg"]
    state = planned(state=json.dumps(stopped.state))
    assert restart([], {"maxmemory": LIMIT[3]}, {"maxmemory": LIMIT[2]}, state=state).stopped["stage"] == "takeover"
    assert restart([], {"maxmemory": LIMIT[2]}, state=state).state["done"] == ["redis-2"]


@pytest.mark.parametrize(
    ("name", "kind", "login", "is_stopped"),
    [
        ("app", "unsaved", "on #old", True),
        ("app", "unsaved", "", True),
        ("app", "unsaved", "on #new #more", False),
        ("app", "pending", "on #old", False),
        ("old", "unsaved", "", False),
    ],
)
def test_waiver_does_not_cover_the_unsaved_login_of_a_user_who_is_logged_in(name, kind, login, is_stopped):
    user = f"user {name}"
    done = restart([(user, kind)], {user: login}, {user: "on #new"}, waivers="takeover_users")
    assert (f"logged in as {name} could not log in again" in done.stopped["msg"]) == is_stopped


@pytest.mark.parametrize(("runs", "is_sent"), [("2", True), ("1", False), ("3", False)])
def test_restarted_sentinel_gets_its_erased_edit_unless_it_has_another_value_by_now(runs, is_sent):
    done = restart([EDIT], {"shop quorum": runs}, server=SENTINEL)
    sent = {"_sentinel_set": {SENTINEL: [["shop", "quorum", "1"]]}}
    assert (done.arguments.get("wait_for_servers") == sent, done.state["done"]) == (is_sent, ["redis-2"])


def test_sentinel_is_judged_with_the_edit_that_it_was_sent():
    calls = restart([EDIT], {"shop quorum": "2"}, server=SENTINEL).calls
    assert calls[-calls[::-1].index("wait_for_servers")] == "topology_info"


def test_run_prints_the_sentinel_set_that_it_could_not_send():
    done = restart([EDIT], {"shop quorum": "2"}, server=SENTINEL, wait_for_servers={"failed": True, "msg": "NOPERM"})
    assert "Send it SENTINEL SET shop quorum 1. NOPERM" in done.stopped["msg"]


@pytest.mark.parametrize(
    ("differences", "more", "command"),
    [
        ([LIMIT], {"may_rewrite": True}, "CONFIG REWRITE"),
        ([("user app", "unknown")], {"may_rewrite": True}, "CONFIG REWRITE"),
        ([LIMIT], {"may_rewrite": False}, ""),
        ([LIMIT, ("hz", "pending")], {"may_rewrite": True}, ""),
        ([("user a", "unsaved"), ("hz", "pending")], {"has_aclfile": True}, "ACL SAVE"),
    ],
)
def test_own_play_advises_no_command_that_erases_an_edit_or_keeps_the_node_from_starting(differences, more, command):
    (said,) = only_in_memory("/a", parse(Answer, differing("redis-2", *differences, **more)).comparisons[NODE])
    assert [it for it in ("CONFIG REWRITE", "ACL SAVE") if it in said] == [command] * bool(command)


@pytest.mark.parametrize("is_seen", [True, False])
def test_own_play_allows_for_a_command_line_that_it_has_not_seen(is_seen):
    found = parse(Answer, differing("redis-2", LIMIT, has_command_line=is_seen)).comparisons[NODE]
    assert ["except for what a command line sets" in it for it in only_in_memory("/a", found)] == [not is_seen]


@pytest.mark.parametrize(
    ("error", "kinds", "is_edit"),
    [
        ("takeover_users", ["pending"], True),
        ("takeover_users", ["pending", "unsaved"], False),
        ("takeover_users", [], False),
        ("takeover_memory", ["pending"], False),
    ],
)
def test_advice_for_a_user_does_not_undo_an_edit(error, kinds, is_edit):
    differences = [
        FileDifference("hz", "unsaved", "", ""),
        *(FileDifference("rules of user ro", it, "", "") for it in kinds),
    ]
    remedy = with_edited_users(Blocker(NODE, error, "", "ACL SETUSER"), differences).remedy
    assert ("If you meant it, add takeover_users" in remedy, "ACL SETUSER" in remedy) == (is_edit, not is_edit)
