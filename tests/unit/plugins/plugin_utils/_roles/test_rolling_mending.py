# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a rolling maintenance does and says about wrong files, and about the lines that a Sentinel has erased."""

from __future__ import annotations

from dataclasses import asdict
from types import SimpleNamespace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.file_answers import FileComparison, NodeFile
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.mending import WrongFiles, mend
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.window import judge, read_window
from unit.plugins.plugin_utils._roles.test_rolling import Visit, at, differing, with_files
from unit.plugins.plugin_utils._roles.test_rolling_if_needed import FILE, MASTER, REPLICA, planned
from unit.plugins.plugin_utils._roles.test_rolling_readiness import NODE
from unit.plugins.plugin_utils._roles.test_rolling_sentinel_edits import EDIT

SENTINEL = "192.0.2.1:26379"
STEPS = ("check", "copy_without_hook")


@pytest.mark.parametrize(
    ("seen", "remedy"),
    [
        ({"host": NODE, "saved_master": REPLICA}, "Delete the line 'replicaof 192.0.2.3 6379'."),
        ({"saved_master": ""}, "Add the line 'replicaof 192.0.2.1 6379'."),
        ({"saved_master": "::1:6379"}, "Replace the line 'replicaof ::1 6379' with 'replicaof 192.0.2.1 6379'."),
    ],
)
def test_refusal_names_a_file_with_the_wrong_role(seen, remedy):
    refusal = planned(given={"not_after": "2020"}, **seen)["refusal"]
    assert refusal.endswith(f"{FILE} would restart the node in another role than it has. {remedy}")


@pytest.mark.parametrize(
    ("overwritten", "failed", "is_named"), [(1, ["redis-2"], True), (1, [], False), (0, ["redis-2"], False)]
)
def test_refusal_for_a_wrong_file_names_the_hosts_at_which_it_could_not_look(overwritten, failed, is_named):
    file = NodeFile("redis-1", "/s.conf", 1, address=SENTINEL, is_sentinel=True)
    said = WrongFiles([], [file] * overwritten).in_refusal(failed)
    assert ("The run could not look at redis-2. Check the same files there." in said) == is_named


def test_plan_of_a_real_run_leaves_a_file_that_it_corrects_to_the_summary():
    found = planned(saved_master="")
    assert ([file["master"] for file in found["to_mend"]], len(found["lines"])) == ([MASTER], 1)
    assert found["notes"] == found["until_mended"] != []


@pytest.mark.parametrize(
    ("after", "order", "note", "is_refused"),
    [
        (FileComparison(), ["redis-1"], "The Sentinel has saved that file again", False),
        (FileComparison(is_overwritten=True), [], "has not mended it: the file has not changed", False),
        (FileComparison("python3 is missing"), [], "has not mended it: python3 is missing", False),
        (FileComparison(is_overwritten=True), ["redis-1"], "", True),
    ],
)
def test_sentinel_that_has_not_saved_its_file_is_not_restarted(after, order, note, is_refused):
    file = NodeFile("redis-1", "/s.conf", 1, address=SENTINEL, is_sentinel=True)
    given = {"to_mend": [asdict(file)], "sentinels": [], "notes": ["old"], "until_mended": ["old"], "order": order}
    hosts = SimpleNamespace(compare=lambda *_arguments, **_more: {SENTINEL: after})
    found = mend(given, lambda _name, _arguments: {"masters": {}, "settled": True}, hosts)
    assert [note in text for text in found["notes"]] == ([True] if note else [])
    assert ("restarts no such Sentinel" in found["refusal"]) == is_refused


def turn(answer, maintenance="restart", steps=STEPS, differences=None, **options):
    seen = at(
        ["redis-1"], topology={"masters": with_files()}, edits={"hosts": ["redis-1"]}, on_hosts={"copy": [answer]}
    )
    visit = Visit(seen, steps=(), **options)
    record = visit.steps.record.as_result()
    visit.steps.progress.state = {**record, "maintenance": maintenance, "differences": differences or {}}
    for step in steps:
        visit.run(step)
    return visit


@pytest.mark.parametrize(
    ("maintenance", "after_tasks", "is_sure"),
    [("restart", "", True), ("reboot", "", True), ("restart", "a.yml", False), ("own.yml", "", False)],
)
def test_changed_line_only_warns_if_the_users_tasks_may_have_changed_it(maintenance, after_tasks, is_sure):
    answer = differing("redis-1", server=SENTINEL, is_sentinel=True, erased=["user"])
    visit = turn(answer, maintenance, after_tasks=after_tasks)
    assert visit.steps.record.erased == ({SENTINEL: ("user",)} if is_sure else {})
    assert any("user in sentinel.conf has changed" in line for line in visit.lines) != is_sure


def test_edit_that_a_sentinel_has_erased_without_a_switchover_is_still_restored():
    planned_edits = {SENTINEL: [dict(zip(("name", "kind", "runs", "saved"), EDIT, strict=True))]}
    visit = turn(differing("redis-1", server=SENTINEL, is_sentinel=True), differences=planned_edits)
    assert [edit.name for edit in visit.steps.record.differences[SENTINEL]] == ["shop quorum"]


def test_switchover_is_told_the_edits_of_the_master():
    edits = [("maxmemory", "pending"), ("rules of user app", "unknown"), ("hz", "unsaved")]
    visit = turn(differing("redis-1", *edits), steps=(*STEPS, "drain"))
    assert visit.arguments["drain"]["_edited"] == ["maxmemory", "user app"]


@pytest.mark.parametrize(
    ("more", "restarted", "said"),
    [
        ({"units": {SENTINEL: "a"}}, True, "restart only that Sentinel, with `systemctl restart a`."),
        ({"units": {SENTINEL: "podman/a"}}, True, "restart only that Sentinel, with `podman restart a`."),
        ({}, False, ""),
        ({"ended_at": ""}, True, ""),
    ],
)
def test_run_fails_at_its_end_for_a_sentinel_that_has_restarted_without_its_edit(more, restarted, said):
    servers = [{"address": SENTINEL, "host": "redis-1", "restarted": restarted}]
    state = {"ended_at": "2026", "servers": servers, "erased": {SENTINEL: ["user"]}, **more}
    failure = read_window({"role": "rolling", "state": state}).failure
    assert (said in failure, bool(failure)) == (True, bool(said))


@pytest.mark.parametrize("check_mode", [False, True])
def test_dry_run_calls_no_host_up_to_date(check_mode):
    headline = judge(read_window({"role": "rolling", "state": {"skipped": ["redis-1"]}}, "", check_mode)).headline
    assert ("on disk" in headline, "Up to date" in headline) == (check_mode, not check_mode)
