# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""On which side a node and its file differ. In each table, the files are written as people type them."""

from __future__ import annotations

import hashlib
import json

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host import left_copy
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host.directives import (
    END_OF_INCLUDE,
    login_with,
    parse,
    values_of,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host.pending_or_unsaved import (
    State,
    compare,
    learned,
    state_of,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host.saved_values import (
    OTHER_LINES,
    Node,
    saved_values,
    typed_defaults,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host.sentinel_file import (
    overrides_requirepass,
    sentinel_edits,
)

STOCK = """maxmemory 0;maxmemory-policy noeviction;timeout 0;hz 10;save 3600 1 300 100 60 10000;requirepass "";loglevel notice;daemonize no
notify-keyspace-events "";hash-max-listpack-entries 512;search-timeout 500;replica-priority 100;min-replicas-to-write 0;maxclients 10000
dbfilename dump.rdb;acl-pubsub-default resetchannels;latency-tracking-info-percentiles 50 99 99.9;unixsocketperm 0
client-output-buffer-limit normal 0 0 0 slave 268435456 67108864 60 pubsub 33554432 8388608 60
oom-score-adj no;server-cpulist "";repl-backlog-size 1048576;protected-mode yes
user default on nopass sanitize-payload ~* &* +@all"""
SECRET = hashlib.sha256("gänse füßchen".encode()).hexdigest()
WITH_SECRET = f'requirepass "gänse füßchen";user default on #{SECRET} ~* &* +@all'


def lines(text):
    return parse(text.replace(";", "\n"))


def node(runs="", may_have_set=True, **more):
    values = {**values_of(lines(STOCK), "salt"), **values_of(lines(runs), "salt")}
    return Node("id", "salt", values, (7, 0), may_have_set, may_have_set, **more)


def kinds(then, now, runs, options=(), rewritten="", **more):
    """`then` is the file in its last known state, or `None`."""
    running = node(runs, **more)
    known = State("note") if then is None else state_of(lines(then), options, running, "note")
    return {it.name: it.kind for it in compare(lines(now), options, running, known, lines(rewritten))}


@pytest.mark.parametrize(
    ("typed", "runs"),
    [
        ("", ""),
        ("  MaxMemory\t100MB\r", "maxmemory 104857600"),
        ("maxmemory '1g'", "maxmemory 1000000000"),
        ("maxmemory 1gb;# maxmemory 3gb;maxmemory 2k", "maxmemory 2000"),
        ('maxmemory-policy "AllKeys-LRU"', "maxmemory-policy allkeys-lru"),
        ("hash-max-ziplist-entries 64;slave-priority 7", "hash-max-listpack-entries 64;replica-priority 7"),
        ("save 900 1;save 300 10", "save 900 1 300 10"),
        ('save 900 1;save "";save 60 5', "save 60 5"),
        ('save ""', 'save ""'),
        ("client-output-buffer-limit Replica 1gb 0 0", "client-output-buffer-limit slave 1073741824 0 0"),
        ("notify-keyspace-events xE", "notify-keyspace-events Ex"),
        ("notify-keyspace-events KEg$lshzxetd", "notify-keyspace-events AKE"),
        ("unixsocketperm 0770", "unixsocketperm 770"),
        ("latency-tracking-info-percentiles 50.000000 99.900000", "latency-tracking-info-percentiles 50 99.9"),
        ('requirepass "gänse füßchen"', WITH_SECRET),
        (r'requirepass "g\xc3\xa4nse f\xc3\xbc\xc3\x9fchen"', WITH_SECRET),
        ("user app ON allkeys '>gänse füßchen' +GET +set", f"user app on #{SECRET} ~* resetchannels -@all +set +get"),
        ("user app on >old reset on nopass +get allcommands", "user app on nopass resetchannels +@all"),
        ("user app on nopass ~* +@read +@write", "user app on nopass ~* resetchannels -@all +@string +@hash +del"),
        ("replicaof 192.0.2.1 6379", ""),
        ("replica-priority 50", "replica-priority 2000000050;min-replicas-to-write 2000000000"),
        ("daemonize yes", ""),
        ('user app on >"gänse füßchen"', f"user app on #{SECRET}"),
        (f"user app on >old '>gänse füßchen' <old >x !{hashlib.sha256(b'x').hexdigest()}", f"user app on #{SECRET}"),
        ("hz 1000", "hz 500"),
        ("oom-score-adj Relative", "oom-score-adj yes"),
        ("notify-keyspace-events KEAn", "notify-keyspace-events AKE"),
        ("server_cpulist 0-3", "server-cpulist 0-3"),
        ("rename-command KEYS '';no-such-thing 1", ""),
    ],
)
def test_file_from_which_the_node_has_started_has_no_difference(typed, runs):
    assert (kinds(typed, typed, runs), kinds(None, typed, runs)) == ({}, {})


@pytest.mark.parametrize(
    ("then", "now", "runs", "found"),
    [
        ("hz 10", "hz 10", "hz 20", {"hz": "unsaved"}),
        ("", "", "maxmemory 5", {"maxmemory": "unsaved"}),
        ("", "", "user app on nopass", {"user app": "unsaved"}),
        ("user a on >1", "user a on >1", "user a on >1 >2", {"user a": "unsaved"}),
        ("user a on >1 +get", "user a on >1 +get", "user a on >1 +get +set", {"rules of user a": "unsaved"}),
        ("hz 10", "hz 20", "", {"hz": "pending"}),
        ("hz 20", "", "hz 20", {"hz": "pending"}),
        ("", "user a on >1", "", {"user a": "pending"}),
        ("user a on >1 +@read", "user a on >1 +@write", "user a on >1 +@string", {"rules of user a": "pending"}),
        ("", "rename-command KEYS ''", "", {"rename-command": "pending"}),
        ("", "hunter2 x", "", {OTHER_LINES: "pending"}),
        ("dbfilename dump.rdb", "dbfilename Dump.rdb", "", {"dbfilename": "unknown"}),
        ("hz 10", "hz 20", "hz 20", {}),
        ("hz 10", "hz 20", "hz 30", {"hz": "unknown"}),
        (None, "hz 20", "", {"hz": "unknown"}),
        (None, "", "maxmemory 5", {"maxmemory": "unknown"}),
        ("hz 10;timeout 0", "timeout 5;hz 10", "hz 20", {"hz": "unsaved", "timeout": "pending"}),
        pytest.param(
            "",
            "user default on nopass ~* &* +@all;save 3600 1;save 300 100;save 60 10000",
            "",
            {},
            id="a rewrite adds lines",
        ),
        pytest.param(
            "user default on nopass ~* &* +@all;save 3600 1;save 300 100;save 60 10000",
            "",
            "",
            {},
            id="a template takes them out",
        ),
        pytest.param("list-max-ziplist-value 64", "# ??? list-max-ziplist-value 64", "", {}, id="an obsolete line"),
        pytest.param("hz 10", "hz 10", "hz ********", {}, id="Ansible has masked the value"),
    ],
)
def test_side_of_a_difference(then, now, runs, found):
    running = node(runs)
    running.values.update({"hz": "********"} if "*" in runs else {})
    known = State("note") if then is None else state_of(lines(then), (), running, "note")
    assert {it.name: it.kind for it in compare(lines(now), (), running, known)} == found


@pytest.mark.parametrize(
    ("file", "runs", "rewritten", "is_whole"),
    [
        ("hz 10", "", "", False),
        ("hz 10", "", "hz 10", True),
        ("hz 10;rename-command KEYS ''", "", "hz 10;rename-command KEYS ''", True),
        pytest.param("hz 10", "loglevel debug", "hz 10;loglevel debug", False, id="a deleted line"),
        pytest.param("hz 10;from-the-future 1", "", "hz 10;# ??? from-the-future 1", False, id="an erased line"),
        ("hz 10;timeout 5", "", "hz 10;timeout 0", False),
    ],
)
def test_newer_file_is_known_in_the_lines_that_the_node_runs_and_as_a_whole_only_by_a_rewrite(
    file, runs, rewritten, is_whole
):
    running = node(runs)
    found = compare(lines(file), (), running, State("note"), lines(rewritten))
    now, saved = state_of(lines(file), (), running, "note"), saved_values(lines(file), running, "salt")
    known = learned(State("note"), now, saved, running, found, bool(rewritten))
    later = {it.name: it.kind for it in compare(lines(file), (), node("hz 20;user app on"), known)}
    assert not known.is_whole, "no rewrite shows a rename-command that was added or deleted"
    assert (not known.is_partial, later["hz"], later["user app"]) == (is_whole, "unsaved", "unsaved")
    assert later.get("timeout", "unknown") == "unknown"


def test_nothing_is_unsaved_on_a_node_that_has_never_run_config_set():
    assert kinds("hz 10", "hz 10", "hz 20", may_have_set=False) == {}
    assert kinds(None, "hz 10", "hz 20", may_have_set=False) == {"hz": "pending"}


def test_command_line_overrides_the_file_and_only_an_edit_of_that_line_is_named():
    assert kinds("hz 10", "hz 10", "hz 20", options=["hz"]) == {}
    assert kinds("hz 10", "hz 15", "hz 20", options=["hz"]) == {"hz": "overridden"}
    with_option = state_of(lines("hz 10"), ["hz"], node("hz 20"), "note")
    assert [it.kind for it in compare(lines("hz 10"), (), node("hz 20"), with_option)] in (["pending"], ["unknown"])


def test_command_line_makes_no_difference_where_the_file_says_nothing_or_a_package_always_overrides_it():
    assert kinds(None, "", "maxmemory 5", options=["maxmemory"]) == {}
    assert kinds("daemonize no", "daemonize yes", "", options=["daemonize"]) == {}


OTHER_DEFAULT, SAME_DEFAULT = (f"user default on '>{it}' ~* &* +@all" for it in ("other", "gänse füßchen"))
OPEN_DEFAULT = "user default on nopass ~* &* +@all"


@pytest.mark.parametrize(
    ("then", "now", "runs", "kind"),
    [
        ("", "", "", None),
        (None, "", "", None),
        (OTHER_DEFAULT, OTHER_DEFAULT, "", "unsaved"),
        pytest.param("", "", OTHER_DEFAULT, "unsaved", id="ACL SETUSER has changed the password"),
        pytest.param(OTHER_DEFAULT, "", OTHER_DEFAULT, "unknown", id="a line with another password is deleted"),
        pytest.param(OPEN_DEFAULT, "", OPEN_DEFAULT, "pending", id="a line without a password is deleted"),
        pytest.param(SAME_DEFAULT, "", "", None, id="a template takes out the line of a rewrite"),
    ],
)
def test_password_on_the_command_line_is_that_of_the_user_default_unless_the_file_has_that_user(then, now, runs, kind):
    login = login_with("gänse füßchen", "salt")
    found = kinds(then, now, f"{WITH_SECRET};{runs}", ["requirepass"], login_by_requirepass=login)
    assert found == ({"user default": kind} if kind else {})


@pytest.mark.parametrize(
    ("reported", "saved"),
    [("", "9 1 8 2 7 3 6 4"), ("acl-pubsub-default", "8 2 7 3 6 4"), ("shutdown-timeout", "6 4")],
    ids=["6.0", "6.2", "7.0"],
)
def test_lines_of_save_around_an_include_add_up_as_in_the_version_of_the_node(reported, saved):
    running = node()._replace(values={"save": "", reported: ""})
    read = [*lines("save 9 1;include more.conf;save 8 2"), END_OF_INCLUDE, *lines("save 7 3;save 6 4")]
    assert saved_values(read, running, "salt")["save"] == saved


def test_maxclients_that_the_system_has_lowered_is_no_unsaved_value():
    assert kinds("", "", "maxclients 4064", most_clients="4064") == {}
    assert kinds("", "", "maxclients 4064", most_clients="10000") == {"maxclients": "unsaved"}
    assert kinds("", "", "maxclients 20000", most_clients="20000") == {"maxclients": "unsaved"}


def test_rewrite_shows_an_unsaved_value_whose_default_is_not_known():
    line = "search-timeout 9"
    assert (kinds("", "", line), kinds("", "", line, rewritten=line)) == ({}, {"search-timeout": "unsaved"})


@pytest.mark.parametrize(
    "typed",
    [
        "requirepass {}",
        "maxmemory {}",
        "timeout 5 requirepass {}",
        "{}",
        "{} x",
        "user a on {}",
        "user >{}",
        "loglevel x {}",
    ],
)
@pytest.mark.parametrize("password", ["Zq8vK2mPx7", "correct-horse"])
def test_password_on_any_line_reaches_neither_the_result_nor_the_note(typed, password):
    file, running = lines(typed.format(password)), node()
    found = compare(file, (), running, state_of([], (), running, "note"))
    assert found
    assert password[:6].lower() not in json.dumps([found, state_of(file, (), running, "note")]).lower()


def test_values_are_shown_and_a_user_by_the_number_of_its_passwords():
    found = compare(lines("maxmemory 1k;user a on >1"), (), node("user a on >1 >2;user b off"), State("note"))
    shown = [("maxmemory", "0", "1000"), ("user a", "2 passwords", "1 password"), ("user b", "off", "absent")]
    assert [(it.name, it.runs, it.saved) for it in found] == shown


def test_pending_edits_of_a_sentinel_include_a_deleted_line_and_the_quorum():
    file = lines("sentinel monitor shop 192.0.2.1 6379 3;SENTINEL Down-After-Milliseconds shop 7000;sentinel myid a")
    running = {
        "shop quorum": "2",
        "shop down-after-milliseconds": "7000",
        "shop failover-timeout": "9",
        "cart quorum": "2",
    }
    found = [(it.name, it.saved) for it in sentinel_edits(file, running)]
    assert found == [("shop quorum", "3"), ("shop failover-timeout", "180000")]


@pytest.mark.parametrize(
    ("copy", "file", "runs_now", "verdict"),
    [
        ("hz 20", "hz 10", "", "resume"),
        ("user a on >1", "", "", "resume"),
        ("hz 20", "hz 10;timeout 5", "", "set_aside"),
        ("hz 20", "hz 10;timeout 5", "timeout 5", "set_aside"),
        ("hz 20;search-timeout 500", "hz 10", "", "set_aside"),
        ("hz 20;loglevel debug", "hz 10", "loglevel debug", "set_aside"),
        ("hz 20", "hz 10;rename-command KEYS ''", "", "set_aside"),
        ("hz 20", "hz 10;user a on >1", "user a on >1", "set_aside"),
        ("hz 20", "hz 30", "", "renew"),
        ("hz 10", "hz 10;timeout 5", "", "renew"),
    ],
)
def test_copy_of_a_killed_run_is_restored_only_if_nothing_but_a_rewrite_has_followed(copy, file, runs_now, verdict):
    copied, saved = (saved_values(lines(it), node(), "salt") for it in (copy, file))
    then = left_copy.circumstances(copied, node(), "note")
    assert left_copy.judge(copied, saved, node(runs_now), True, then, "note") == verdict


@pytest.mark.parametrize(
    ("template", "rewritten", "more"),
    [
        ("user a on >1 +@all -@dangerous +info", "user a on >1 +@all -@admin -keys", {}),
        ("maxclients 20000", "maxclients 4064", {"most_clients": "4064"}),
        ("repl-backlog-size 1kb", "repl-backlog-size 16384", {"may_have_set": False}),
    ],
)
def test_neither_the_wording_of_the_template_nor_that_of_a_rewrite_is_an_edit(template, rewritten, more):
    running = node(rewritten, **more)
    known = state_of(lines(template), (), running, "note")
    for text in (template, rewritten, template):
        assert compare(lines(text), (), running, known) == []
        now, saved = state_of(lines(text), (), running, "note"), saved_values(lines(text), running, "salt")
        known = learned(known, now, saved, running, [], False)
    assert [row.kind for row in compare(lines(f"{template}0"), (), running, known)] == ["pending"]


def test_protected_mode_has_no_known_default_in_a_container():
    assert kinds("", "", "protected-mode no") == {"protected-mode": "unsaved"}
    assert kinds("", "", "protected-mode no", is_in_container=True) == {}


@pytest.mark.parametrize(
    ("version", "name", "default"),
    [
        (("redis", 6, 0), "save", ""),
        (("redis", 8, 4), "bind", "* -::*"),
        (("valkey", 7, 2), "bind", "* -::*"),
        (("valkey", 8, 0), "lazyfree-lazy-expire", None),
        (("valkey", 10, 0), "lazyfree-lazy-expire", "yes"),
    ],
)
def test_default_of_a_version_that_was_not_tested(version, name, default):
    assert typed_defaults(version).get(name) == default


@pytest.mark.parametrize(
    ("text", "is_overridden"),
    [
        ("requirepass new", False),
        ("user default on nopass", False),
        ("requirepass new;user default on nopass", True),
        ("requirepass new;user default on >old", True),
        ("requirepass new;user default on >old >new", False),
        ("requirepass new;user default off", False),
    ],
)
def test_password_of_a_sentinel_that_its_user_default_overrides(text, is_overridden):
    assert overrides_requirepass(lines(text)) == is_overridden
