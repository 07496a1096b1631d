# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A maintenance that keeps a node from saving its data stops at the first host."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.plan import plan
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.turn import StopError
from unit.plugins.plugin_utils._roles.test_rolling import Visit, answer, asked, at, with_files

NODE, FILE = "192.0.2.2:6379", "/etc/my redis.conf"
ON, OFF = {"appendonly": True, "save": True}, {"appendonly": False, "save": False}


def planned(settings, folder="", state=""):
    health = [{"item": "shop", "checks": [], "saving": {NODE: settings}}]
    return plan(asked(with_files(), health=health, answers=[answer("redis-2", f"{folder} {FILE}")], state=state))[
        "state"
    ]


def visit(state, settings, checks=(), host="redis-2", **more):
    masters = with_files()
    health = {"checks": list(checks), "saving": {NODE: settings}, "snapshot": masters["shop"]}
    seen = at([host], topology={"masters": masters}, state=state, before=health, **more)
    return Visit(seen, ("check", "check_takeover"), cordon=False)


@pytest.mark.parametrize(
    ("before", "after", "waivers", "lost"),
    [
        (ON, ON, "", ""),
        (OFF, OFF, "", ""),
        (OFF, ON, "", ""),
        (ON, {**ON, "appendonly": False}, "", "appendonly"),
        ({**OFF, "save": True}, OFF, "", "save"),
        (ON, {**ON, "save": False}, "", ""),
        ({**OFF, "save": True}, {**OFF, "appendonly": True}, "", ""),
        (ON, {"appendonly": True}, "", ""),
        (ON, OFF, "takeover_settings", ""),
    ],
)
def test_stops_and_cordons_if_the_restart_has_turned_persistence_off(before, after, waivers, lost):
    done = visit(planned(before), after, waivers=waivers)
    assert (done.stopped["stage"], "cordon" in done.calls) == ("takeover" * bool(lost), bool(lost))
    assert (f"{lost} was on before, and is now off on {NODE}" in done.stopped["msg"]) == bool(lost)


def test_resumed_run_remembers_what_the_node_had_before_the_first_attempt():
    resumed = planned(OFF, "cannot_save", {**planned(ON, "can_save"), "in_hand": ["redis-2"]})
    assert list(resumed["saving"][NODE]) == ["appendonly", "save", "dir"]
    assert "saving" not in planned(OFF, "cannot_save", planned(ON, "can_save")), "the host was not begun"


@pytest.mark.parametrize(
    ("before", "after", "waivers", "stops"),
    [
        ("can_save", "can_save", "", False),
        ("can_save", "cannot_save", "", True),
        ("can_save", "cannot_save", "dir_writable", False),
        ("can_save", "", "", False),
        ("cannot_save", "cannot_save", "", False),
        ("", "cannot_save", "", False),
    ],
)
def test_stops_if_a_node_may_no_longer_write_to_its_dir(before, after, waivers, stops):
    steps = visit(planned(ON, before), ON, waivers=waivers).steps
    assert [call["action"] for call in steps.progress.calls] == ["look"] * (before == "can_save")
    steps.receive(
        [{"item": {"host": "redis-2", "action": "look"}, "stdout": f"{after} {FILE}", "rc": 0 if after else None}]
    )
    if stops:
        with pytest.raises(StopError, match=f"the dir of {NODE} is no longer writable"):
            steps.run("check_folders")
    else:
        steps.run("check_folders")
        assert not steps.progress.failure


@pytest.mark.parametrize(("done", "is_told"), [([], True), (["redis-3"], False)])
def test_other_dropped_settings_are_told_after_the_first_node(done, is_told):
    rows = [{"setting": "maxmemory", "master": "1000", "replica": "0"}]
    checks = [{"name": "takeover_settings", "servers": [NODE], "differences": rows}]
    lines = visit({**planned(ON), "done": done}, ON, checks).lines
    assert (f"{NODE} now has maxmemory 0 instead of 1000" in lines[-1]) == is_told
