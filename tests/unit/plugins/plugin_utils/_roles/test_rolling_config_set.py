# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which edits restart_if_needed applies with CONFIG SET, in which order, and what it says about them."""

import json
from types import SimpleNamespace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.parser import parse
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.changes import planned_changes
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.file_answers import (
    Answer,
    FileDifference,
    NodeFile,
)
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.history import table
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.changed_settings import (
    changed_settings,
    sentences,
)
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.config_set import (
    NodeEdits,
    apply_edits,
    needs_restart,
)
from unit.plugins.plugin_utils._roles.test_rolling import differing
from unit.plugins.plugin_utils._roles.test_rolling_if_needed import BOTH, CURRENT, FILE, MASTER, REPLICA, planned, site


@pytest.mark.parametrize(
    ("name", "runs", "saved", "restarts"),
    [
        ("timeout", "0", "30", False),
        ("maxmemory", "100", "200", False),
        ("maxmemory", "100", "0", False),
        ("maxmemory", "200", "100", True),
        ("maxmemory", "0", "100", True),
        ("maxmemory-clients", "5%", "9%", True),
        ("maxmemory-policy", "noeviction", "allkeys-lru", True),
        ("maxclients", "100", "200", True),
        ("notify-keyspace-events", '""', "Ex", False),
        ("notify-keyspace-events", "Ex", "AE", False),
        ("notify-keyspace-events", "Ex", "AEn", True),
        ("notify-keyspace-events", "Egx", "Ex", True),
        ("save", "60 1", "900 1", False),
        ("save", "60 1", '""', True),
        ("save", '""', "60 1", True),
        ("hash-max-listpack-entries", "128", "512", False),
        ("hash-max-listpack-entries", "128", "0", True),
        ("client-output-buffer-limit pubsub", "0 0 0", "1048576 0 0", False),
        ("client-output-buffer-limit normal", "0 0 0", "1048576 1024 5", True),
        ("repl-backlog-size", "1048576", "16384", False),
        ("repl-backlog-size", "1048576", "1024", True),
        ("hz", "", "", True),
        ("hz", "10", "", True),
    ],
)
def test_only_a_listed_setting_in_its_harmless_direction_needs_no_restart(name, runs, saved, restarts):
    assert needs_restart(FileDifference(name, "pending", runs, saved)) == restarts


def edited(*kinds, **more):
    return planned("pending", *kinds, **{"has_command_line": True, **more})


def test_plan_shows_the_edit_restarts_no_host_and_is_part_of_an_approval():
    found = edited()
    assert (found["order"], found["keeps_state_file"], found["state"].get("skipped")) == ([], True, None)
    assert found["lines"] == [f"{BOTH}: needs no restart, because CONFIG SET will change hz 10 -> 11"]
    assert found["summary"].startswith("No restart is needed.")
    assert planned_changes({"role": "rolling", "guard": {"options": {}}, "plan": found}) == [
        f"set hz to 11 on {REPLICA}"
    ]


@pytest.mark.parametrize(
    "found",
    [
        edited(knows_every_edit=False),
        edited(has_command_line=False),
        edited(facts="current 11\nstale 22\n"),
        edited(facts=f"{CURRENT}edited b\n"),
        edited(own={"has_before_tasks": True}),
        edited(own={"has_after_tasks": True}),
        edited(said=f"kept {FILE}\ncopied {FILE}"),
        edited(given={"health": [{"item": "shop", "checks": [], "without_config_set": [REPLICA]}]}),
        edited(given={"state": planned("pending")["state"]}),
    ],
)
def test_any_doubt_restarts_as_before(found):
    assert (found["to_set"], found["order"]) == ([], [BOTH])


def test_edited_line_whose_setting_was_also_changed_at_run_time_needs_no_restart_unless_it_drops_a_limit():
    assert planned("unknown", has_command_line=True)["lines"] == edited()["lines"]
    assert [needs_restart(FileDifference("maxmemory", "unknown", "150", saved)) for saved in ("200", "0")] == [
        False,
        True,
    ]


def test_plan_says_that_a_missing_note_makes_it_restart():
    assert edited(knows_every_edit=False)["lines"][0].endswith("no note since its node's start rules out others")


def test_deadline_applies_and_what_only_a_restart_needs_does_not():
    assert "past not_after" in edited(given={"not_after": "2020-01-01T00:00:00Z"})["refusal"]
    assert edited(given={"min_replicas": 9})["refusal"] == ""


EDITS = (
    FileDifference("busy-reply-threshold", "pending", "5", "6"),
    FileDifference("client-output-buffer-limit pubsub", "pending", "0 0 0", "9 0 0"),
)
NODES = [
    NodeEdits(NodeFile(host, FILE, 1, address=node), EDITS)
    for host, node in (("redis-1", MASTER), ("redis-3", REPLICA))
]


def applied(sent=None, reached=(MASTER, REPLICA), left=(), **seen):
    masters, calls = site(), {}
    masters["shop"]["nodes"][2]["version"] = "6.2.6"
    running = {
        node: {"values": {edit.name: edit.saved if node in reached else edit.runs for edit in EDITS}}
        for node in (MASTER, REPLICA)
    }

    def run_module(name, arguments):
        calls[name] = arguments
        return {"masters": masters, "_running": running} if name == "topology_info" else sent or {"settled": True}

    answers = [parse(Answer, differing("redis-1")), parse(Answer, differing("redis-3", *left, **seen))]
    hosts = SimpleNamespace(look=lambda *_files, writes_note: answers if writes_note else [])
    return (*apply_edits(NODES, run_module, hosts), calls["wait_for_servers"]["_config_set"])


def test_replicas_come_first_each_in_the_words_of_its_version():
    settings, failure, commands = applied()
    assert [tuple(command.values()) for command in commands] == [
        (REPLICA, "lua-time-limit", "6"),
        (REPLICA, "client-output-buffer-limit", "pubsub 9 0 0"),
        (MASTER, "busy-reply-threshold", "6"),
        (MASTER, "client-output-buffer-limit", "pubsub 9 0 0"),
    ]
    assert (failure, settings[MASTER]["busy-reply-threshold"]) == ("", {"before": "5", "after": "6"})


def test_rejected_value_fails_with_the_reason_and_with_what_has_changed():
    settings, failure, _commands = applied({"failed": True, "msg": "ERR too large"}, reached=[REPLICA])
    assert (list(settings), failure.startswith("CONFIG SET has failed: ERR too large.")) == ([REPLICA], True)


@pytest.mark.parametrize(
    ("more", "said"),
    [
        ({"left": [("busy-reply-threshold", "unsaved", "6", "5")]}, "would still change busy-reply-threshold"),
        ({"left": [("hz", "pending", "10", "20")]}, "would still change hz"),
        ({"left": [("hz", "unsaved", "10", "20")]}, ""),
        ({"fault": "python3 is missing"}, "cannot verify"),
    ],
)
def test_run_fails_unless_each_node_runs_its_file_in_the_end(more, said):
    failure = applied(**more)[1]
    assert (said in failure, bool(failure)) == (True, bool(said))


def test_changed_settings_have_no_secret_and_only_what_the_node_runs():
    rows = [
        ("masterauth", "", ""),
        ("hz", "10", "20"),
        ("timeout", "0", "5"),
        ("save", "60 1", '""'),
        ("user a", "1 password", "1 password"),
    ]
    differences = {MASTER: [FileDifference(name, "pending", runs, saved) for name, runs, saved in rows], REPLICA: []}
    values = {"masterauth": "#hash", "hz": "30", "timeout": "0", "save": "", "user a": "on #hash"}
    settings = changed_settings(differences, {MASTER: {"values": values}})
    assert sentences(settings, has_restarted=True) == [
        f'Changed, on {MASTER}: masterauth, hz 10 -> 30, save 60 1 -> "", user a.'
    ]
    assert "hash" not in str(settings)
    header, row = table(json.dumps({"outcome": "done", "settings": settings}))
    assert (header.endswith("SETTINGS"), row.endswith("masterauth, hz, save, user a")) == (True, True)
