# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a rolling maintenance says and does when a server does not come back."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.parser import parse
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.look import Look
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.turn import StopError
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.why import question, read_why
from unit.plugins.plugin_utils._roles import shorthand
from unit.plugins.plugin_utils._roles.test_rolling import Visit, answer, at, visit_with_files
from unit.plugins.plugin_utils._roles.test_rolling_readiness import BOTH, NODE, REBOOT, has, look_at, planned, units

ADDRESS = "192.0.2.1:6379"
LOOK = parse(Look, look_at(NODE, {"server": {"config_file": "/etc/a.conf"}}, units("store")))
FAILED = "state failed/failed\nresult exit-code\nsaid Bad directive\n"
STALLED = {"failed": True, "settled": False, "error": "servers_stalled", "msg": "Start it.", "waited_ms": 21000.0}


def why(seen):
    return read_why(LOOK, [shorthand.seen(seen)], "1")


@pytest.mark.parametrize(
    ("seen", "cause", "has_given_up", "is_starting"),
    [
        (FAILED, "is down: store has failed (exit-code).\nIts log says:\n    Bad directive", True, False),
        ("state failed/failed\nresult timeout", "raise TimeoutStartSec", True, False),
        ("state inactive/dead\nresult success\nskipped yes", "a condition of that unit is not met", True, False),
        ("state inactive/dead\nresult success", "is down: store is stopped.", False, False),
        ("state failed/failed\nresult exit-code\njob yes", "is down", False, True),
        ("state activating/auto-restart\nresult signal", "(signal), and is being started again.", False, True),
        ("state activating/start\nresult success", "systemd is still starting store.", False, True),
        ("state failed/failed\nresult exit-code\nlistens yes", "Another process listens on the port", True, False),
        ("state inactive/dead\nlistens yes", "", False, False),
        ("state active/running\nlistens yes", "", False, False),
        ("state active/running\nsaid a {{ b }}", "has logged errors:\n    a { { b }}", False, False),
        ("said -tls-identity-mismatch master mymaster", "`sentinel tls-verify-hostnames no`", False, False),
        ("said Sentinel config dir /etc/valkey is not writable", "from Valkey 9.2 on a Sentinel then", False, False),
        ("loses_password yes", "ignores its requirepass", False, False),
    ],
)
def test_host_tells_the_cause(seen, cause, has_given_up, is_starting):
    found = why(seen)
    assert [cause in it for it in found.causes] == [True] * bool(cause)
    assert (found.given_up, found.is_starting) == ((ADDRESS,) * has_given_up, is_starting)


def test_host_gets_each_servers_port_unit_and_file():
    server = {"port": "6379", "unit": "store", "container": "", "file": "/etc/a.conf", "mounts": {}}
    assert question(LOOK, 2.5) == {"age_s": 3, "servers": [server]}


def late(*waits, is_silent=True):
    first = {**STALLED, "missing": [{"server": ADDRESS, "silent": is_silent}]}
    seen = at(["redis-1"], wait_for_servers=[first, *waits])
    return Visit(seen, ("check", "drain", "verify"), stall_timeout=300, timeout=3600)


def test_wait_ends_when_systemd_has_given_up_and_the_cause_replaces_its_guesses():
    visit = late()
    assert (visit.stopped["stage"], visit.arguments["wait_for_servers"]["stall_timeout"]) == ("", 20)
    visit.steps.whys = [why(FAILED)]
    with pytest.raises(StopError):
        visit.run("verify_again")
    message = visit.steps.record_stop()["msg"]
    assert f"while waiting for its servers: {ADDRESS} is down: store has failed" in message
    assert ("Start it" in message, message.endswith("The run has left its cordon, which resuming removes.")) == (
        False,
        True,
    )


@pytest.mark.parametrize(("seen", "is_silent"), [(FAILED, False), ("state inactive/dead", True)])
def test_wait_goes_on_if_the_server_answers_or_may_still_be_started(seen, is_silent):
    visit = late({"settled": True}, is_silent=is_silent)
    visit.steps.whys = [why(seen)]
    visit.run("verify_again")
    asked = visit.arguments["wait_for_servers"]
    assert (asked["stall_timeout"], asked["timeout"], visit.steps.progress.down_since_s) == (280, 3579, 0)


def test_log_of_a_running_server_comes_before_the_guesses():
    visit = late(STALLED)
    visit.steps.whys = [why("state active/running\nlistens yes\nsaid unsupported certificate")]
    with pytest.raises(StopError):
        visit.run("verify_again")
    assert "errors:\n    unsupported certificate\nStart it. Done: none." in visit.steps.record_stop()["msg"]


def test_server_that_is_down_does_not_hide_the_message_about_a_held_node():
    held = {"failed": True, "settled": False, "msg": "It is held.", "returns": {"192.0.2.1:6380": "held"}}
    visit = Visit(at(["redis-1"], wait_for_servers=held), ("check", "drain", "verify"))
    visit.steps.whys = [why(FAILED)]
    assert "Bad directive\nIt is held. Done: none." in visit.steps.record_stop()["msg"]


def test_stop_names_the_role_that_it_has_left_in_a_file():
    visit = visit_with_files("redis-1")
    visit.files.answers["put_back"] = [answer("redis-1", "lent /etc/a.conf")]
    for step in ("copy_to_drain", "put_back_with_role"):
        visit.run(step)
    visit.steps.note_hosts((), {"redis-1": {"maintenance": "broken"}})
    assert "left two lines with the node's role at the end of redis-1:/etc/a.conf," in visit.steps.record_stop()["msg"]


@pytest.mark.parametrize(
    ("own", "seen", "more", "said"),
    [
        (REBOOT, units("a", more="disabled a static"), {}, "systemctl add-wants multi-user.target a."),
        (REBOOT, units("a", more="disabled a generated"), {}, "WantedBy=multi-user.target"),
        (REBOOT, has(more="by_hand 11"), {}, "the server on port 6379 may not start after the reboot"),
        (REBOOT, has("redis-server", more="by_hand 11\nstopped redis-server"), {}, ""),
        ({}, units("a"), {"state_path": "/runner/.state", "job_folders": ["/tmp", "/runner"]}, "AWX may delete"),
        ({}, units("a"), {"state_path": "/runners/state", "job_folders": ["/runner"]}, ""),
        ({"is_job": True, "has_before_tasks": True}, {"fault": "become", "msg": "no"}, {}, "machine credential"),
    ],
)
def test_warnings_of_the_plan(own, seen, more, said):
    assert [said in note for note in planned(NODE, own, seen, **more)["notes"]] == [True] * bool(said)


@pytest.mark.parametrize(("changed", "reloads"), [("a", True), ("other", False)])
def test_plan_says_that_systemd_is_reloaded(changed, reloads):
    lines = planned(BOTH, {}, units("a", "b", more=f"changed {changed}"))["lines"]
    assert any("; reloads systemd; restarts a, b" in line for line in lines) == reloads
