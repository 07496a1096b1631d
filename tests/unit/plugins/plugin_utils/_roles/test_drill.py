# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The drill: whether it may begin, what its result holds, and what is said of it."""

from __future__ import annotations

import json
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._common.host_match import host_addresses, host_of
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.drill import Drill
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.move import read_moves
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.parser import parse
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.drill import DrillPage, read_drill
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.main import report
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.parse import read_run
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.wording import duration
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.commands import origins
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.drill import (
    DrillRun,
    conclude,
    drill_lines,
    flow,
    plan_lines,
    refusal,
)
from unit.plugins.plugin_utils._roles.shorthand import answered
from unit.report_runs import SWITCHED

OLD, NEW = "192.0.2.21:6379", "192.0.2.22:6379"
SENTINELS = [
    {"address": "192.0.2.11:26379", "error": None, "down_after_ms": 5000},
    {"address": "192.0.2.12:26379", "error": "timed out", "down_after_ms": None},
]


def seen(**more: Any) -> dict[str, Any]:
    return {
        "master_name": "shop",
        "allowed": True,
        "expected_master": OLD,
        "host": "",
        "hosts": {"redis-1": ["192.0.2.21", "redis-1"]},
        "stop_command": "stop it",
        "start_command": "start it",
        "precheck": {"snapshot": {"master": OLD, "sentinels": SENTINELS}},
        **more,
    }


def watched(**more: Any) -> dict[str, Any]:
    return {
        "new_master": {"host": "192.0.2.22", "port": 6379},
        "figures_ms": {"detected": 5100.4, "named": 6400.0},
        "write_gap_ms": 6400.0,
        "missing_bytes": 0,
        **more,
    }


BACK = {
    "outcome": "switched",
    "new_master": {"host": "192.0.2.21", "port": 6379},
    "write_gap_ms": 12.1,
    "lossless": True,
}


@pytest.mark.parametrize(
    ("more", "reason"),
    [
        ({}, ""),
        ({"precheck": {}}, ""),
        ({"expected_master": "redis-1:6379"}, ""),
        ({"expected_master": "db.example.com:6379"}, f"If it is, set expected_master to {OLD}. If not, find out"),
        ({"precheck": {"snapshot": {"master": "db.example.com:6379"}}}, f"does not show whether that is {OLD}"),
        ({"expected_master": "redis-1:6380"}, "not redis-1:6380 as expected"),
        (
            {"allowed": False},
            "Set drill: true (drill_allowed in a role or a survey) if this deployment may be disrupted",
        ),
        ({"expected_master": ""}, "Set expected_master, so that the drill stops the right server"),
        ({"precheck": {"snapshot": {"master": NEW}}}, f"The master is {NEW}, not {OLD} as expected"),
        ({"hosts": {"redis-9": ["redis-9"]}}, "No host of the inventory is known to have the address"),
        ({"hosts": {}, "host": "redis-1"}, ""),
    ],
)
def test_drill_is_refused_without_opt_in_matching_expected_master_or_known_host(
    more: dict[str, Any], reason: str
) -> None:
    found = refusal(parse(DrillRun, seen(**more)))
    assert reason in found
    assert bool(found) is bool(reason)


def test_drill_plan_shows_host_stop_and_start_commands_and_expected_downtime() -> None:
    told = "\n".join(plan_lines(parse(DrillRun, seen())))
    assert f"{OLD}, on redis-1: stop it" in told
    assert "start it, even if the drill fails" in told
    assert "pause for 6 to 9 s" in told


FREEZE, THAW = "systemctl kill --signal=SIGSTOP", "systemctl kill --signal=SIGCONT"
IN_STORE = "within 70 store\nsystemd yes\nservice store\nunit store store\nmain store 70\n"
OWN_STORE = f"{IN_STORE}own 70 store\n"
DEFAULT_UNIT = "systemd yes\nservice redis-server\nunit redis-server redis-server\n"
SET_STOP, SET_START = f"-e \"drill_stop_command='{FREEZE} store'\"", f"-e \"drill_start_command='{THAW} store'\""
SET_BOTH = f"The master runs in the unit store, so set: {SET_STOP} {SET_START}"
NO_VALUES = "Set drill_stop_command and drill_start_command to act on the master alone, which reports the PID 70."


def looked(facts: str, pid: int | None = 70, **more: Any) -> dict[str, Any]:
    nodes = [{"address": NEW, "process_id": 80}, {"address": OLD, "process_id": pid}]
    given = {
        "stop_command": f"{FREEZE} redis-server",
        "start_command": f"{THAW} redis-server",
        "precheck": {"snapshot": {"master": OLD, "nodes": nodes}},
        "trial": answered(facts),
    }
    return flow(seen(**given | more))


def warnings_of(found: dict[str, Any]) -> list[str]:
    return [line for line in found["plan"] if line.startswith("warning")]


@pytest.mark.parametrize(
    ("facts", "cause", "remedy"),
    [
        (OWN_STORE, "the unit redis-server is not running", SET_BOTH),
        (f"{OWN_STORE}{DEFAULT_UNIT}stopped redis-server", "the unit redis-server is not running", SET_BOTH),
        (f"{OWN_STORE}{DEFAULT_UNIT}main redis-server 9", "runs another server than the master", SET_BOTH),
        (f"{OWN_STORE}{DEFAULT_UNIT}", "the unit redis-server does not run the master", SET_BOTH),
        (IN_STORE, "the unit redis-server is not running", NO_VALUES),
        (f"{DEFAULT_UNIT}main redis-server 9", "runs another server than the master", NO_VALUES),
        ("service redis-server", "systemctl does not work", NO_VALUES),
    ],
    ids=["no such unit", "stopped", "another server", "no server", "shared unit", "in a container", "no systemd"],
)
def test_plan_warns_if_the_default_commands_miss_the_master(facts: str, cause: str, remedy: str) -> None:
    found = looked(facts)
    (warning,) = warnings_of(found)
    assert warning.endswith(f"{cause}. {remedy}")
    assert found["refusal"] == ""


@pytest.mark.parametrize(
    ("start_command", "state"),
    [(f"{THAW} other", "stopped other"), ("systemctl start other", "main other 9")],
    ids=["a signal to a stopped unit", "the start of another server"],
)
def test_only_the_start_of_a_stopped_unit_passes_for_a_helper(start_command: str, state: str) -> None:
    found = looked(f"{OWN_STORE}service other\n{state}", stop_command=f"{FREEZE} store", start_command=start_command)
    (warning,) = warnings_of(found)
    assert "drill_start_command=" in warning


@pytest.mark.parametrize(
    ("facts", "more", "is_refused"),
    [
        (OWN_STORE, {}, True),
        ("", {}, True),
        (OWN_STORE, {"stop_command": f"{FREEZE} store", "start_command": "systemctl restart redis-server"}, True),
        (OWN_STORE, {"stop_command": f"{FREEZE} store", "start_command": "systemctl start redis-server"}, False),
        ("within 70 redis-server\n", {}, False),
        ("", {"pid": None}, False),
    ],
    ids=["own unit", "no unit", "a restart", "a start does no harm", "it also runs the master", "no PID"],
)
def test_drill_refuses_to_disrupt_another_server(facts: str, more: dict[str, Any], is_refused: bool) -> None:
    refusal = looked(f"{facts}{DEFAULT_UNIT}other redis-server 9", **more)["refusal"]
    assert (bool(refusal), "redis-server runs another server than the master" in refusal) == (is_refused, is_refused)


def test_remedy_covers_both_commands_if_they_stop_and_start_an_unused_unit() -> None:
    commands = {"stop_command": "systemctl stop redis-server", "start_command": "systemctl start redis-server"}
    (warning,) = warnings_of(looked(f"{OWN_STORE}{DEFAULT_UNIT}stopped redis-server", **commands))
    assert "'systemctl stop store'" in warning
    assert "'systemctl start store'" in warning


@pytest.mark.parametrize(
    ("facts", "more"),
    [
        (f"within 70 redis-server\n{DEFAULT_UNIT}main redis-server 70", {}),
        (f"{OWN_STORE}service redis-server\nunit redis-server store", {}),
        (DEFAULT_UNIT, {}),
        (f"{DEFAULT_UNIT}main redis-server 70", {}),
        (f"{DEFAULT_UNIT}main redis-server 70", {"pid": None}),
        (OWN_STORE, {"stop_command": "docker pause redis", "start_command": "docker unpause redis"}),
        (
            f"{OWN_STORE}service all.target",
            {"stop_command": "systemctl stop all.target", "start_command": "systemctl start all.target"},
        ),
        (
            f"{OWN_STORE}service thaw\nstopped thaw",
            {"stop_command": f"{FREEZE} store", "start_command": "systemctl start thaw"},
        ),
    ],
    ids=["Debian", "alias", "unit of a container", "no cgroup", "no PID", "other commands", "target", "helper"],
)
def test_plan_is_quiet_if_the_commands_may_reach_the_master(facts: str, more: dict[str, Any]) -> None:
    assert warnings_of(looked(facts, **more)) == []


def test_plan_corrects_only_the_command_that_misses_the_master() -> None:
    (warning,) = warnings_of(looked(OWN_STORE, stop_command=f"{FREEZE} store"))
    assert warning.endswith(f"so set: {SET_START}")


def test_plan_does_not_judge_the_units_if_the_host_could_not_be_asked() -> None:
    (warning,) = warnings_of(looked("", trial={"module_stderr": "sudo: a password is required"}))
    assert warning.endswith("fails on redis-1 (sudo: a password is required). Check become and Python there.")


@pytest.mark.parametrize("check_mode", [False, True])
def test_only_a_dry_run_refuses_an_unreachable_host_or_asks_it_without_a_unit(check_mode: bool) -> None:
    lost = looked("", trial={"unreachable": True, "msg": "no route"}, check_mode=check_mode)
    assert (bool(lost["refusal"]), warnings_of(lost)) == (check_mode, [])
    assert lost["questions"] == {"pids": ["70"], "services": ["redis-server"]}
    assert bool(flow(seen(check_mode=check_mode))["questions"]) is check_mode


@pytest.mark.parametrize(
    ("stop", "error", "still_stopped"),
    [
        ({"failed": True}, "master_not_stopped", ""),
        ({"rc": 0}, "master_not_stopped", "Whatever the stop command has reached"),
        ({"failed": True}, "watch_timeout", f"The master {OLD}"),
    ],
)
def test_master_that_kept_answering_is_not_called_stopped(stop: dict[str, Any], error: str, still_stopped: str) -> None:
    steps = {"stop": stop, "start": {"failed": True}, "watch": {"failed": True, "error": error, "msg": "it failed."}}
    message = looked(OWN_STORE, failed=True, **steps)["result"]["msg"]
    assert (f"{still_stopped} may still be stopped" in message) is bool(still_stopped)
    assert message.endswith(SET_BOTH)
    started = looked(OWN_STORE, failed=True, **steps | {"start": {"rc": 0}})["result"]["msg"]
    assert started.endswith(SET_BOTH) is (error == "master_not_stopped")


def test_failed_drill_shows_what_the_start_command_has_printed() -> None:
    start = {"failed": True, "stderr": "Unit reddis.service not found."}
    result = conclude(parse(DrillRun, seen(failed=True, cause={"msg": "rc 5."}, stop={"rc": 0}, start=start)))
    assert "The start command failed: Unit reddis.service not found. The master" in result["msg"]


def test_drill_result_compares_automatic_failover_with_failback_write_pause() -> None:
    result = conclude(parse(DrillRun, seen(watch=watched(), stop={"rc": 0}, start={"rc": 0}, back=BACK)))
    assert (result["proven"], result["given_back"], result["error"], result["msg"]) == (True, True, None, "")
    assert result["planned"] == {"what": "the move back", "write_gap_ms": 12.1, "lossless": True}
    told = drill_lines(parse(Drill, result))
    assert told[0] == f"shop: Sentinel moved the master by itself from {OLD} to {NEW}"
    assert any(line.endswith("6,400 ms") for line in told)
    assert any(line.endswith("12 ms, nothing lost") for line in told)
    assert told[-1].strip() == f"the master is on {OLD} again"


def test_drill_without_failback_compares_with_latest_switchover_in_history() -> None:
    moves = [
        {"master_name": "shop", "outcome": "switched", "write_gap_ms": 9, "ended_at": "Monday"},
        {"master_name": "shop", "outcome": "switched", "write_gap_ms": 11, "ended_at": "Tuesday", "new_master": OLD},
        {"master_name": "shop", "outcome": "switched", "write_gap_ms": 12, "new_master": "198.51.100.1:6379"},
        {"master_name": "shop", "outcome": "switched", "role": "recover", "new_master": OLD},
        {"master_name": "shop", "outcome": "refused", "ended_at": "Wednesday"},
        {"master_name": "cart", "outcome": "switched", "write_gap_ms": 13, "ended_at": "Thursday"},
    ]
    history = "\n".join([*map(json.dumps, moves), "not JSON"])
    found = flow(seen(history=history))["result"]["planned"]
    assert found is not None
    assert (found["what"], found["write_gap_ms"]) == ("the move of Tuesday", 11)
    assert flow(seen())["result"]["planned"] is None


def test_drill_output_shows_lost_replication_bytes() -> None:
    told = "\n".join(drill_lines(parse(Drill, conclude(parse(DrillRun, seen(watch=watched(missing_bytes=812)))))))
    assert "at least 812 bytes of the replication stream" in told


@pytest.mark.parametrize(
    ("start", "left"),
    # With ignore_unreachable, Ansible does not call a task failed whose host it could not reach.
    [({"rc": 0}, False), ({"failed": True}, True), ({"unreachable": True}, True), ({}, True)],
    ids=["started", "could not be started", "host could not be reached", "not come to"],
)
def test_failed_drill_shows_start_command_if_master_may_still_be_stopped(start: dict[str, Any], left: bool) -> None:
    result = conclude(
        parse(DrillRun, seen(failed=True, cause={"msg": "the watch failed."}, stop={"rc": 0}, start=start))
    )
    assert result["msg"].startswith("the watch failed.")
    assert ("run start it on redis-1" in result["msg"]) is left
    assert (result["proven"], result["error"]) == (False, "drill_failed")


@pytest.mark.parametrize(
    ("stop", "watch", "in_doubt"),
    [
        ({"rc": 0}, {"unreachable": True}, True),
        ({"unreachable": True}, {"failed": True, "finished": 0}, True),
        ({"rc": 0}, watched(), False),
        ({"rc": 0}, {"failed": True, "error": "not_stopped"}, False),
        ({"skipped": True}, {"unreachable": True}, False),
    ],
)
def test_drill_warns_master_may_have_moved_if_monitoring_was_lost_after_stop(stop, watch, in_doubt):
    run = seen(failed=True, cause={"msg": "no route to host."}, stop=stop, start={"rc": 0}, watch=watch)
    assert ("may have moved" in conclude(parse(DrillRun, run))["msg"]) is in_doubt


@pytest.mark.parametrize(
    ("steps", "cause"),
    [
        ({"stop": {"rc": 0}, "watch": watched(), "other_steps": [{"failed": 0}, {"skipped": True}]}, ""),
        ({"stop": {"unreachable": True, "msg": "no route"}, "watch": {"failed": True, "msg": "no stop"}}, "no route"),
        ({"start": {"unreachable": True, "msg": "no route"}, "watch": watched()}, "no route"),
        ({"watch": {"failed": True, "msg": "no vote"}, "other_steps": [{"failed": True, "msg": "timeout"}]}, "no vote"),
        ({"watch": {"failed": 1, "msg": "crashed"}}, "crashed"),
        ({"watch": {"failed": True}, "other_steps": [{"failed": True, "msg": "timeout"}]}, "timeout"),
    ],
)
def test_drill_failure_cause_prefers_unreachable_host_then_watch_failover_error(steps, cause):
    assert flow(seen(**steps))["step_failure"] == cause


def test_a_drill_that_failed_without_a_cause_still_has_a_message():
    lost = {"unreachable": True, "msg": "no route to host"}

    def failure(**steps):
        return conclude(parse(DrillRun, seen(failed=True, **steps)))["msg"]

    assert failure(stop=lost, start={"rc": 0, "msg": ""}, watch=watched()) == "no route to host"
    assert failure(stop={"rc": 0}, start=lost).startswith("no route to host")
    assert flow(seen(failed=True))["window"]["failure"]


def test_drill_failure_message_mentions_unreachable_host_exactly_once() -> None:
    lost = {"unreachable": True, "msg": "no route to host"}
    for cause in ({}, lost, {"msg": "the check failed."}):
        assert (
            conclude(parse(DrillRun, seen(failed=True, cause=cause, stop={"rc": 0}, start=lost)))["msg"].count(
                "no route to host"
            )
            == 1
        )


@pytest.mark.parametrize(
    ("more", "said"),
    [
        ({}, True),
        ({"give_back": False}, False),
        ({"watch": watched(new_master=None)}, False),
        ({"back": {"failed": True, "outcome": "refused"}}, False),
    ],
    ids=["the check afterwards failed", "not to be moved back", "never moved", "the move back says it itself"],
)
def test_failed_drill_names_current_master_if_failback_was_skipped(more: dict[str, Any], said: bool) -> None:
    given = seen(failed=True, cause={"msg": "1 check failed."}, stop={"rc": 0}, start={"rc": 0}, give_back=True)
    message = conclude(parse(DrillRun, {**given, "watch": watched(), **more}))["msg"]
    assert message.startswith("1 check failed.")
    assert (f"The master failed over to {NEW} and was not moved back." in message) is said


def test_drill_host_is_required_if_two_inventory_hosts_share_master_address() -> None:
    hosts = {"redis-1": ["192.0.2.21", "redis-1"], "cache-1": ["192.0.2.21", "cache-1"]}
    assert refusal(parse(DrillRun, seen(hosts=hosts))) == (
        f"The inventory hosts redis-1 and cache-1 have the address of {OLD}. Name the right one in drill_host. Nothing was done."
    )
    assert refusal(parse(DrillRun, seen(hosts=hosts, host="cache-1"))) == ""


def test_refused_drill_reports_unchanged() -> None:
    result = flow(seen(allowed=False, failed=True, cause={"msg": "no"}))["result"]
    assert (result["changed"], result["proven"], result["msg"]) == (False, False, "no")


def test_server_is_matched_by_inventory_name_ansible_host_or_redis_ha_address() -> None:
    hosts = host_addresses(
        {
            "redis-1": {"ansible_host": "192.0.2.21"},
            "redis-2": {"ansible_host": "10.0.0.2", "redis_ha_address": "192.0.2.22, 2001:db8::22"},
            "redis-3.example": {},
        }
    )
    assert host_of("192.0.2.21:6379", hosts) == "redis-1"
    assert host_of("192.0.2.22:6379", hosts) == "redis-2"
    assert host_of("[2001:DB8::22]:6379", hosts) == "redis-2"
    assert host_of("redis-3.example:6379", hosts) == "redis-3.example"
    assert host_of("192.0.2.2:6379", hosts) == ""


# ---- the report ----------------------------------------------------------------------------------------------------


def drilled(**more: Any) -> dict[str, Any]:
    figures = {
        "detected": 5100.4,
        "agreed": 5150.0,
        "elected": 5200.0,
        "promoted": 5400.0,
        "named": 6400.0,
        "followed": None,
    }
    watch = watched(figures_ms=figures, timeline=[{"at_ms": 5100.4, "who": "sentinel s:1", "what": "+sdown <b>"}])
    return conclude(parse(DrillRun, seen(watch=watch, stop={"rc": 0}, start={"rc": 0}, back=BACK, **more)))


def parts(page: DrillPage) -> dict[str, tuple[str, str]]:
    return {part.label: (part.automatic, part.planned) for part in page.parts}


def test_drill_report_compares_each_failover_phase_with_planned_switchover() -> None:
    page = read_drill(drilled(), read_run(SWITCHED, master_name="orders"))
    assert (page.tone, page.word) == ("good", "Proven")
    assert page.headline == f"Sentinel moved orders by itself from {OLD} to {NEW}. The write pause was 6.40 s."
    found = parts(page)
    assert found["the first Sentinel marks the master as down"] == ("5.10 s", "none is needed")
    assert found["a replica is promoted"][0] == "5.40 s"
    assert found["a replica is promoted"][1].endswith(" ms")
    assert found["the Sentinels report it"] == ("6.40 s", duration(SWITCHED["write_gap_ms"]))
    assert found["the other replicas follow it"][0] == "not seen"
    assert found["clients can write again"] == ("6.40 s", "12 ms")
    assert [(fact.label, fact.value) for fact in page.facts] == [
        ("Automatic failover: write pause", "6.40 s"),
        ("Switchover: write pause", "12 ms"),
        ("Automatic failover: lost", "nothing was seen"),
        ("Switchover: lost", "nothing"),
    ]


def test_drill_report_without_failback_uses_write_pause_from_history() -> None:
    move = {"master_name": "shop", "outcome": "switched", "write_gap_ms": 11, "lossless": True, "ended_at": "Tuesday"}
    result = conclude(parse(DrillRun, seen(watch=watched(), stop={"rc": 0}, start={"rc": 0}, history=json.dumps(move))))
    page = read_drill(result, read_run({}, master_name="shop"))
    assert page.drill.planned.what == "the move of Tuesday"
    assert parts(page)["the Sentinels report it"] == ("6.40 s", "")
    assert parts(page)["clients can write again"] == ("6.40 s", "11 ms")


def test_report_of_drill_that_fails_after_failover_names_new_master() -> None:
    page = read_drill({**drilled(), "proven": False}, read_run({}, master_name="shop"))
    assert page.headline == f"The drill of shop failed after the failover from {OLD} to {NEW}."


def test_report_of_failed_drill_shows_not_proven_and_next_step() -> None:
    result = conclude(
        parse(DrillRun, seen(failed=True, cause={"msg": "the watch failed."}, stop={"rc": 0}, start={"failed": True}))
    )
    page = read_drill(result, read_run({}, master_name="shop"))
    assert (page.tone, page.word, page.parts[-1].automatic) == ("bad", "Not proven", "not seen")
    assert "run start it on redis-1" in page.todos[0].what
    elsewhere = read_drill({**drilled(), "given_back": False}, read_run({}, master_name="shop"))
    assert elsewhere.tone == "attention"
    assert elsewhere.todos[0].what == f"The failback to {OLD} was not confirmed."


@pytest.mark.parametrize("result", [{}, SWITCHED, {"outcome": "refused"}])
@pytest.mark.parametrize("drill", [drilled(), {"proven": "yes", "timeline": 7, "planned": [], "figures_ms": []}])
def test_drill_report_renders_from_incomplete_data_and_escapes_markup(drill: dict[str, Any], result: Any) -> None:
    health = {"checks": [{"name": "quorum", "status": "critical", "detail": "<i>", "remedy": "Fix | it."}]}
    made = report(result, health, health, "<shop>", drill=drill)
    assert "<title>" in made["html"]
    assert "<shop>" not in made["html"] + made["markdown"]
    assert "<i>" not in made["html"]
    assert "+sdown <b>" not in made["html"]
    assert made["headline"].startswith(("Sentinel moved <shop>", "The drill of <shop>"))


@pytest.mark.parametrize("failed", [False, True])
@pytest.mark.parametrize(("version", "is_offered"), [("7.0.15", True), ("6.2.0", True), (None, True), ("8.0.2", False)])
def test_no_failback_to_an_older_version_is_offered(version: str | None, is_offered: bool, failed: bool) -> None:
    nodes = [{"address": at, "product": "redis", "version": runs} for at, runs in ((OLD, "7.0.1"), (NEW, version))]
    precheck = {"snapshot": {"master": OLD, "nodes": nodes}}
    found = flow(seen(precheck=precheck, stop={"changed": True}, watch=watched(), give_back=True, failed=failed))
    assert origins(read_moves(found["window"]["results"])) == ({"shop": (OLD, NEW)} if is_offered else {})
    assert ("run the failback command" in found["result"]["msg"]) == (failed and is_offered)
