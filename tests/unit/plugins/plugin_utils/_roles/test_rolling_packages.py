# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What an upgrade installs, and what its plan and its summary say of that."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.parser import parse
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling import packages
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.look import (
    Look,
    questions,
    restarted_since,
)
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.plan import plan
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.restart import restart_unit
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.window import judge, read_window
from unit.plugins.plugin_utils._roles.shorthand import answered
from unit.plugins.plugin_utils._roles.test_rolling import asked
from unit.plugins.plugin_utils._roles.test_rolling_readiness import BOTH, OWN_PACKAGES, SITE, look_at, planned, units

OWNED = "owner 11 store-tools\nowner 22 store-tools\nown_package store\nown_package store-tools\n"
VERSIONS = "installed store 1\ninstalled store-tools 1\n"
NEWER = "available store 2\navailable store-tools 2\n"
HOST = units("a", "b", more=OWNED + VERSIONS + NEWER)


@pytest.mark.parametrize(
    ("named", "own", "others"),
    [
        (None, ["store", "store-tools"], []),
        ([], [], []),
        (["store", "store-exporter", "libssl3"], ["store"], ["store-exporter", "libssl3"]),
        (["*"], ["store", "store-tools"], ["*"]),
        (["store=2*", "store-tools.x86_64"], ["store=2*", "store-tools.x86_64"], []),
        (["store", "/tmp/agent.rpm"], ["store"], ["/tmp/agent.rpm"]),
        (["/tmp/compat-2.rpm", "/tmp/store-2.rpm"], ["/tmp/store-2.rpm", "/tmp/compat-2.rpm"], []),
    ],
)
def test_servers_packages_are_those_that_the_host_names(named, own, others):
    look = parse(Look, {"packages": named, "has_default_packages": named is None, **answered(OWNED)})
    assert packages.installs(look) == (own, others)


@pytest.mark.parametrize(
    ("own", "seen", "work"),
    [
        (OWN_PACKAGES, HOST, "upgrades store, store-tools from 1 to 2; restarts a, b"),
        (
            {"maintenance": "upgrade", "packages": "store,lib*"},
            units("a", "b", more=OWNED + VERSIONS),
            "upgrades store (1, nothing newer in the host's present lists, which the run refreshes), and lib*; restarts a, b",
        ),
        ({"maintenance": "reboot"}, units("a", "b"), "reboots the host"),
        ({"maintenance": "patch.yml"}, {}, "runs the tasks in patch.yml"),
    ],
)
def test_plan_and_its_headline_name_the_maintenance_and_the_failback(own, seen, work):
    found = planned(BOTH, own, seen, give_back=True)
    assert f"  2. redis-3: has no master now; {work}" in found["lines"]
    assert f"On each, it {work.replace('; ', ' and ')}." in found["summary"]
    assert "moves back" in found["summary"]
    assert any("moves back" in line for line in found["lines"])
    assert "moves back" not in planned(BOTH, own, seen)["summary"]


def test_resumed_run_keeps_the_old_versions_and_asks_for_the_package_of_a_stopped_server():
    state = planned(BOTH, OWN_PACKAGES, HOST)["state"] | {"in_hand": [BOTH]}
    again = planned(BOTH, OWN_PACKAGES, units("a", "b", more=OWNED + "installed store 2"), state=state)
    assert again["state"]["packages"] == {BOTH: {"store": "1", "store-tools": "1"}}
    look = parse(Look, {**OWN_PACKAGES, "servers": again["servers"][BOTH]})
    assert questions(look, parse(Look, {}))["owners"] == ["store-tools"]


@pytest.mark.parametrize(("checksum", "is_repeated"), [("1", False), ("2", True), ("", False)])
@pytest.mark.parametrize(("maintenance", "what"), [("upgrade", "rolling_packages"), ("own.yml", "the task file")])
def test_changed_maintenance_repeats_a_finished_host(maintenance, what, checksum, is_repeated):
    def run(checksum, **more):
        look = look_at(BOTH, {"maintenance": maintenance, "checksum": checksum, "packages": "store"}, HOST)
        return plan(asked(SITE, maintenance=maintenance, looks={BOTH: look}, **more))

    found = run(checksum, state=run("1")["state"] | {"done": [BOTH]})
    assert (BOTH in found["order"]) == is_repeated
    assert (f"{BOTH}: is maintained again, because {what} has changed" in found["lines"]) == is_repeated


@pytest.mark.parametrize(
    ("now", "line"),
    [
        ("installed store 2\ninstalled agent 5", "h: store 2 was installed, instead of 1; agent 5 was installed"),
        ("installed store 1", "h: nothing new was installed for store (1)"),
        (
            "installed store 1\navailable store 2",
            "h: nothing new was installed for store (1); still not installed: store 2",
        ),
    ],
)
def test_host_says_at_once_what_it_has_installed(now, line):
    assert packages.installed_line("h", {"store": "1"}, parse(Look, answered(now))) == [line]


@pytest.mark.parametrize(
    ("maintenance", "build", "warns"), [("upgrade", "y", True), ("upgrade", "x", False), ("restart", "y", False)]
)
def test_summary_says_what_was_installed_where_and_warns_of_different_builds(maintenance, build, warns):
    builds = {"a": "x", "b": "x", "c": build}
    state = {
        "maintenance": maintenance,
        "hosts": list(builds),
        "done": list(builds),
        "servers": [{"address": it, "host": it, "version": "7", "build_id": builds[it]} for it in builds],
        "packages": {host: {"store": "1"} for host in builds},
        "installed": {"a": {"store": "2"}, "b": {"store": "2"}, "c": {"store": "1"}},
    }
    headline = judge(read_window({"role": "rolling", "state": state})).headline
    assert "On a, b: store 2 was installed, instead of 1. On c: nothing new was installed for store (1)." in headline
    assert ("different builds: 7 (build x) on a, b; 7 (build y) on c." in headline) == warns
    assert ("different versions of store." in headline) == (maintenance == "upgrade" and not warns)


def test_only_a_new_process_counts_as_restarted():
    before = parse(Look, answered("server a\nmain a 1\nserver b\nmain b 2"))
    now = parse(Look, answered("server a\nmain a 1\nserver b\nmain b 3\nserver c\nmain c 4"))
    assert (restarted_since(before, now), restarted_since(parse(Look, {}), now)) == (["b", "c"], [])


@pytest.mark.parametrize(("timeout_s", "actions"), [(60, ["aof", "aof", "restart"]), (0, ["aof"])])
def test_new_server_is_not_signalled_until_it_has_written_its_append_only_file(timeout_s, actions):
    answers, calls = iter(["state active", "done", "done"]), []
    why = restart_unit("a", timeout_s, lambda it: calls.append(it) or next(answers), print, lambda: 0.0, is_new=True)
    assert (calls, "was not restarted" in why) == (actions, not timeout_s)
