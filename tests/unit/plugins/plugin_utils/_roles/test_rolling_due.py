# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A host is maintained if it is not yet as asked, and only then."""

from __future__ import annotations

import json

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.parser import parse
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.history import table
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.due import with_due_hosts
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.look import Look, questions
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.plan import plan
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.state_file import Record
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.window import judge, read_window, run_keys
from unit.plugins.plugin_utils._roles.test_rolling import asked, master
from unit.plugins.plugin_utils._roles.test_rolling_packages import OWNED
from unit.plugins.plugin_utils._roles.test_rolling_readiness import BOTH, NODE, SITE, look_at, planned, units

CURRENT = "current 11\ncurrent 22\n"
ASKED = {"maintenance": "upgrade", "has_default_packages": True, "has_asked_packages": True, "has_updates": False}
NEW, REPLACED = (
    "a package is missing or has a newer version",
    "a server runs a program or library that has been replaced",
)
FINISHED = {"done": (BOTH,), "checksums": {f"{BOTH}:/": "1"}}


def look(host=BOTH, facts=CURRENT, **own):
    return look_at(host, {**ASKED, "checksum": "1", **own}, units("a", "b", more=OWNED + facts))


STOPPED = look(server={"pid": 0})
STOPPED["facts"]["process"] = []


@pytest.mark.parametrize(
    ("stored", "seen", "ends", "line"),
    [
        ({}, look(), "skipped", "is left alone, because the package manager offers nothing newer"),
        ({}, look(has_updates=True), "due", f"is due, because {NEW}"),
        ({}, look(facts="current 11\nstale 22\n"), "due", f"is due, because {REPLACED}"),
        ({}, look(facts=f"{CURRENT}outdated a\n"), "due", f"is due, because {REPLACED}"),
        ({}, look(facts=f"{CURRENT}stale 33\n"), "skipped", "is left alone"),
        ({}, look(facts="current 11\n"), "due", "is due, because the run cannot tell"),
        ({}, look(has_updates=None), "due", "is due, because the run cannot tell"),
        (
            {},
            STOPPED,
            "skipped",
            "is left alone, because the package manager offers nothing newer, but a server is stopped",
        ),
        ({}, look(server={"pid": 0}, facts="process 11 11\n"), "due", "is due, because the run cannot tell"),
        ({}, look(server={"pid": 0}, facts="process 11 11\nstale 11\n"), "due", f"is due, because {REPLACED}"),
        (FINISHED, STOPPED, "done", ""),
        ({}, look(has_asked_packages=False), "due", ""),
        ({"in_hand": (BOTH,)}, look(), "due", ""),
        ({"hosts": (), "skipped": (BOTH,)}, look(has_updates=True), "due", "is due"),
        ({"hosts": (), "skipped": (BOTH,)}, look(has_asked_packages=False), "due", ""),
        (FINISHED, look(), "done", ""),
        (FINISHED, look(has_updates=None), "done", ""),
        (FINISHED, look(has_updates=True), "due", f"is maintained again, because {NEW}"),
        (FINISHED, look(checksum="2"), "done", ""),
        (FINISHED, look(checksum="2", has_updates=None), "due", "again, because rolling_packages has changed"),
        (FINISHED, look(checksum="2", has_asked_packages=False), "due", "again, because rolling_packages has changed"),
    ],
)
def test_upgrade_maintains_only_a_host_that_is_due(stored, seen, ends, line):
    record = Record(**{"maintenance": "upgrade", "hosts": (BOTH,), **stored})
    record, lines = with_due_hosts(record, {BOTH: parse(Look, seen)}, (), keeps_done=False)
    assert (record.hosts, record.done, record.skipped) == tuple(
        (BOTH,) * it for it in (ends != "skipped", ends == "done", ends == "skipped")
    )
    assert [line in it for it in lines] == [True] * bool(line)


@pytest.mark.parametrize(
    ("digests", "keeps_done", "is_repeated"),
    [({BOTH: "s:1"}, False, False), ({BOTH: "s:0"}, False, True), ({BOTH: "s:0"}, True, False), ({}, False, False)],
    ids=["the same", "changed", "with new hosts", "of an earlier release"],
)
def test_finished_host_is_repeated_if_the_variables_of_its_tasks_have_changed(digests, keeps_done, is_repeated):
    looks = {BOTH: parse(Look, {"maintenance": "/a.yml", "digest": "s:1"})}
    record, lines = with_due_hosts(Record("/a.yml", (BOTH,), (BOTH,), digests=digests), looks, (), keeps_done)
    assert (
        lines
        == [f"{BOTH}: is maintained again, because the variables or files of its tasks have changed"] * is_repeated
    )
    assert (bool(record.done), record.digests[BOTH]) == (not is_repeated, "s:0" if keeps_done else "s:1")


@pytest.mark.parametrize(("definition", "is_repeated"), [("1", False), ("2", True)])
def test_resumed_restart_repeats_a_finished_host_only_if_its_unit_has_changed(definition, is_repeated):
    def run(checksum, **more):
        return planned(BOTH, {}, units("a", "b", more=f"definition a {checksum}"), **more)

    lines = run(definition, state=run("1")["state"] | {"done": [BOTH]})["lines"]
    again = f"{BOTH}: is maintained again, because its configuration has changed"
    assert (again in lines, f"done before: {BOTH}" in lines) == (is_repeated, not is_repeated)


def test_master_stays_if_its_host_is_up_to_date_and_the_stopped_run_resumes_with_the_same_hosts():
    given = {"maintenance": "upgrade", "wanted": [NODE, BOTH]}
    found = plan(asked(SITE, looks={NODE: look(NODE), BOTH: look(has_updates=True)}, **given))
    assert (found["refusal"], found["order"], found["hosts"]) == ("", [BOTH], [BOTH])
    resumed = plan(asked(SITE, state=found["state"], **given))
    assert (resumed["refusal"], set(resumed["wanted"])) == ("", {NODE, BOTH})
    assert resumed["lines"][0].startswith("resumes")


def test_host_with_a_stopped_server_is_due_if_another_host_has_to_go_down():
    looks = {BOTH: parse(Look, STOPPED), NODE: parse(Look, look(NODE, has_updates=True))}
    record, lines = with_due_hosts(Record("upgrade", (BOTH, NODE)), looks, (), keeps_done=False)
    assert (record.hosts, lines[0]) == ((BOTH, NODE), f"{BOTH}: is due, because a server is stopped")


@pytest.mark.parametrize(
    ("stored", "has_updates", "is_kept"),
    [
        ({"done": (BOTH,), "ended_at": "1"}, False, True),
        ({"done": (BOTH,), "ended_at": "1"}, True, False),
        ({"hosts": (), "skipped": (BOTH,), "ended_at": "1"}, False, False),
        ({}, False, False),
    ],
    ids=["an idle run", "a run with work", "after an idle run", "the end of an unfinished run"],
)
def test_idle_run_keeps_the_record_of_the_last_maintenance(stored, has_updates, is_kept):
    given = {"maintenance": "upgrade", "wanted": [BOTH]}
    state = plan(asked(SITE, **given))["state"] | {
        key: list(it) if key != "ended_at" else it for key, it in stored.items()
    }
    found = plan(asked(SITE, state=state, looks={BOTH: look(has_updates=has_updates)}, **given))
    assert (found["refusal"], found["keeps_state_file"]) == ("", is_kept)


@pytest.mark.parametrize("state", ["dead", "unreachable"])
def test_idle_run_names_a_stopped_server_on_any_host_and_stays_unchanged(state):
    site = {"shop": master(6379, (1, 2, 3), (3, 4, 5), error="Connection refused", state=state)}
    found = plan(asked(site, looks={NODE: look(NODE)}, maintenance="upgrade", wanted=[NODE]))
    verdict = judge(read_window({"role": "rolling", "state": found["state"]}))
    assert (verdict.outcome, found["state"]["down_servers"]) == ("unchanged", ["192.0.2.3:6379"])
    assert "Stopped or unreachable, and left so: 192.0.2.3:6379." in verdict.sentences
    assert table(json.dumps({"outcome": "unchanged", **run_keys(verdict.window, ())}))[1].endswith("192.0.2.3:6379")


def test_update_that_dnf_passes_over_is_named_also_on_a_host_that_is_left_alone():
    found = plan(
        asked(SITE, looks={BOTH: look(upgrade_doubts=["dnf has more."])}, maintenance="upgrade", wanted=[BOTH])
    )
    assert (found["order"], f"On {BOTH}, dnf has more." in found["notes"]) == ([], True)


def test_run_with_nothing_to_install_is_unchanged():
    found = plan(asked(SITE, looks={BOTH: look()}, maintenance="upgrade", wanted=[BOTH]))
    verdict = judge(read_window({"role": "rolling", "state": found["state"]}))
    assert (found["order"], verdict.outcome) == ([], "unchanged")
    assert (
        verdict.headline
        == f"Left alone, because the package manager offers nothing newer: {BOTH}. No master was moved."
    )


@pytest.mark.parametrize("has_begun", [False, True])
def test_upgrade_that_would_fail_is_refused_unless_a_stopped_run_has_left_a_host_unfinished(has_begun):
    given = {"maintenance": "upgrade", "wanted": [NODE, BOTH]}
    state = {**plan(asked(SITE, **given))["state"], "in_hand": [NODE] * has_begun}
    found = plan(asked(SITE, looks={BOTH: look(has_updates=None, upgrade_failure="404.")}, state=state, **given))
    said = f"On {BOTH}, the upgrade cannot be done: 404."
    assert (said in found["refusal"], said in found["notes"]) == (not has_begun, has_begun)


@pytest.mark.parametrize(
    ("server", "owners"),
    [({"pid": 0}, ["redis-server", "redis-sentinel"]), ({"pid": 0, "package": "a"}, ["a"]), ({}, [])],
)
def test_stopped_server_whose_package_no_run_has_noted_has_that_of_its_service(server, owners):
    stopped = parse(Look, look_at(BOTH, {**ASKED, "server": server}, {}))
    assert questions(stopped, stopped)["owners"] == owners


@pytest.mark.parametrize("watched_by", [(1,), (1, 2), (1, 4, 5)])
def test_waiver_quorum_lets_one_sentinel_at_a_time_go_down(watched_by):
    site = {"shop": master(6379, (1, 2, 3), watched_by, quorum=len(watched_by))}
    assert plan(asked(site, serial=3))["refusal"]
    waived = plan(asked(site, serial=3, waivers=["quorum"]))
    assert (waived["refusal"], "redis-1" in waived["order"]) == ("", True)
    assert all(len({f"redis-{it}" for it in watched_by} & set(batch)) <= 1 for batch in waived["batches"])


def test_summary_names_an_image_only_where_it_was_seen_to_change():
    rows = [{"address": f"{host}:{port}", "host": host} for host in "abc" for port in (1, 2)]
    state = {"hosts": list("abc"), "servers": rows, "old_images": {it["address"]: "redis:7 (1)" for it in rows}}
    state["images"] = {"a:1": "redis:8 (2)", "a:2": "redis:8 (2)", "b:1": "redis:7 (1)"}
    sentences = judge(read_window({"role": "rolling", "state": state})).sentences
    assert [it for it in sentences if "image" in it] == ["On a: the image is now redis:8 (2), instead of redis:7 (1)."]
