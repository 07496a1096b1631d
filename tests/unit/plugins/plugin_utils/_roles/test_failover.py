# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the role failover does next, and what its result is, in tables over what the role has seen."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import ERRORS
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan import plan as _plan
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.move import read_move
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.parser import parse
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.switchover import Switchover
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.failover.flow import after_move, flow
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.failover.results import EMPTY_RESULT
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.failover.retry import finish
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.history import summary
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._terminal.moves import failover_lines

OLD, NEW = {"host": "192.0.2.21", "port": 6379}, {"host": "192.0.2.22", "port": 6379}
OLD_TEXT, NEW_TEXT = "192.0.2.21:6379", "192.0.2.22:6379"
BEFORE = {"snapshot": {"master": OLD_TEXT}, "checks": []}
SWITCHED = {
    "changed": True,
    "outcome": "switched",
    "error": None,
    "old_master": OLD,
    "new_master": NEW,
    "lossless": True,
    "replicas": [],
    "repaired": [],
    "notes": [],
}
LATE = {
    **SWITCHED,
    "outcome": "incomplete",
    "error": "left_to_do",
    "remedy": "Wait.",
    "msg": "left to do: 192.0.2.23:6379",
    "replicas": [
        {"host": "192.0.2.23", "port": 6379, "excused": False, "following": False, "detail": "link down"},
        {"host": "fd00::4", "port": 6379, "excused": True, "following": False, "detail": "down before"},
    ],
}
ELSEWHERE = {
    **SWITCHED,
    "outcome": "incomplete",
    "error": "master_elsewhere",
    "remedy": "Run again.",
    "msg": "the master is 192.0.2.22:6379, not 192.0.2.23:6379",
}
REFUSED = {
    "changed": False,
    "outcome": "refused",
    "error": "target_lagging",
    "remedy": "Wait.",
    "msg": "it lags",
    "old_master": OLD,
    "new_master": None,
}
REFUSED_MOVE = {**REFUSED, "plan": {"action": "move"}}
"""A refusal right before writes stop. The run had found a master that could be moved, and no trace of another run."""
PLANNED = {**SWITCHED, "changed": False, "outcome": "planned", "lossless": None}
KILLED = {"changed": False, "failed": False, "rc": -9, "msg": "MODULE FAILURE\nSee stdout/stderr", "module_stdout": ""}
LOST = {"unreachable": True, "msg": "Failed to connect to the host via ssh"}
UNKNOWN = {
    **SWITCHED,
    "outcome": "unknown",
    "error": "outcome_unknown",
    "msg": "no Sentinel answers",
    "remedy": "Look.",
}
SKIPPED = {"changed": False, "skipped": True}


def run(failed: bool = False, cause: Any = None, **seen: Any) -> dict[str, Any]:
    """What the role makes of its results. With `first`, the module has run twice, and `calls` has the options of each further run."""
    before, move, calls = seen.pop("precheck", BEFORE), seen.get("move", {}), []

    def again(changes: Any, only_plans: bool) -> dict[str, Any]:
        calls.append({**request, **changes})  # pylint: disable=used-before-assignment
        return seen.get("place", {}) if only_plans else seen["move"]

    if "first" in seen:
        request = seen.get("request", {"target": "", "avoid": []})
        now = seen.get("look_now", {"snapshot": {"master": NEW_TEXT}} if "place" in seen else {})
        move = finish(seen["first"], request, before, lambda: now, again)
    found = flow({**seen, "before": before, "move": move, "error": {"cause": cause} if failed else {}})
    after = after_move(move, seen.get("want_postcheck", True), seen.get("check_mode", False))
    return {**found, **after, "result": found["window"]["result"], "calls": calls}


def second_request(**seen: Any) -> dict[str, Any]:
    asked = run(first=KILLED, move=SWITCHED, **seen)["calls"][0]
    assert asked.pop("save_roles") is True, "the first run may have changed a role, and not saved it"
    return asked


# ---- what comes next -------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("seen", "stages"),
    [
        ({"move": SWITCHED}, ["afterwards"]),
        ({"move": {**SWITCHED, "outcome": "unchanged"}}, ["wait", "afterwards"]),
        ({"move": LATE}, ["wait", "afterwards"]),
        ({"move": LATE, "want_postcheck": False}, ["see"]),
        ({"move": SWITCHED, "want_postcheck": False}, []),
        ({"move": {**LATE, "error": "priorities_left"}}, ["see"]),
        ({"move": REFUSED}, []),
        ({"move": {**REFUSED, "outcome": "aborted"}}, []),
        ({"move": PLANNED, "check_mode": True}, []),
        ({"move": KILLED, "check_mode": True}, []),
        ({"first": KILLED, "move": SWITCHED}, ["wait", "afterwards"]),
        ({"first": KILLED, "move": KILLED}, ["see"]),
        ({"first": UNKNOWN, "move": UNKNOWN}, ["see"]),
        ({"first": KILLED, "move": REFUSED}, ["see"]),
        ({"first": KILLED, "move": REFUSED_MOVE}, []),
    ],
)
def test_switchover_outcome_decides_whether_wait_snapshot_and_postcheck_run(
    seen: dict[str, Any], stages: list[str]
) -> None:
    found = run(**seen)
    files = {"wait": "wait_for_replicas", "see": "snapshot_after", "afterwards": "postcheck"}
    assert [step for step in files.values() if found[step]] == [files[stage] for stage in stages]
    assert found["is_unfinished"] is (stages not in ([], ["afterwards"]))


@pytest.mark.parametrize(("move", "expected"), [(LATE, True), (SWITCHED, False), (REFUSED, False)])
def test_settings_restore_step_runs_only_if_replicas_were_late_to_follow(move: dict[str, Any], expected: bool) -> None:
    assert run(move=move)["restores"] is expected


@pytest.mark.parametrize(
    ("request_", "now", "expected"),
    [
        ({"target": "", "avoid": []}, OLD_TEXT, {"target": "", "avoid": [], "expected_master": OLD_TEXT}),
        ({"target": "", "avoid": ["a"]}, "", {"target": "", "avoid": ["a"], "expected_master": OLD_TEXT}),
        ({"target": NEW_TEXT}, OLD_TEXT, {"target": NEW_TEXT, "expected_master": OLD_TEXT}),
        ({"target": ""}, NEW_TEXT, {"target": NEW_TEXT, "expected_master": NEW_TEXT, "avoid": []}),
    ],
    ids=["not moved", "no Sentinel answers", "not moved, target", "moved"],
)
def test_retry_after_killed_module_pins_master_to_prevent_second_switchover(
    request_: dict[str, Any], now: str, expected: dict[str, Any]
) -> None:
    assert second_request(request=request_, look_now={"snapshot": {"master": now}}) == expected


@pytest.mark.parametrize(
    ("request_", "now", "expected"),
    [
        ({"target": "a:1"}, NEW_TEXT, True),
        ({"avoid": ["a"]}, NEW_TEXT, True),
        ({"target": "", "avoid": [], "expected_master": OLD_TEXT}, NEW_TEXT, False),
        ({"target": "a:1"}, OLD_TEXT, False),
        ({"target": "a:1"}, "", False),
    ],
    ids=["target", "avoid", "anywhere", "not moved", "no Sentinel answers"],
)
def test_retry_verifies_target_and_avoid_if_killed_module_already_switched_master(
    request_: dict[str, Any], now: str, expected: bool
) -> None:
    calls = run(first=KILLED, move=SWITCHED, request=request_, look_now={"snapshot": {"master": now}})["calls"]
    assert calls[1:] == [{**request_, "expected_master": "", "prefer": [], "not_after": ""}] * expected


UNCHANGED = {**SWITCHED, "changed": False, "outcome": "unchanged", "old_master": NEW}
WOULD_MOVE = {**PLANNED, "plan": {"action": "move"}}


@pytest.mark.parametrize(
    ("request_", "second", "place", "told"),
    [
        ({"target": "a:1"}, UNCHANGED, WOULD_MOVE, "to move to a:1"),
        ({"avoid": "a, b"}, UNCHANGED, WOULD_MOVE, "to leave a, b"),
        ({"target": "a:1", "avoid": ["b"]}, SWITCHED, WOULD_MOVE, "to move to a:1 and to leave b"),
        ({"target": "a:1"}, LATE, WOULD_MOVE, "to move to a:1; left to do: 192.0.2.23:6379"),
        ({"target": "a:1"}, UNCHANGED, REFUSED, "to move to a:1; a check of that request has failed: it lags"),
        ({"target": "a:1"}, UNCHANGED, LOST, f"to move to a:1; a check of that request has failed: {LOST['msg']}"),
    ],
    ids=["target", "avoid", "both", "late replicas", "refused", "host lost"],
)
def test_interrupted_switchover_is_incomplete_unless_master_is_confirmed_as_requested(
    request_: dict[str, Any], second: dict[str, Any], place: dict[str, Any], told: str
) -> None:
    found = run(first=KILLED, move=second, place=place, request=request_)
    result = found["result"]
    assert (result["outcome"], result["error"], result["failed"]) == ("incomplete", "master_elsewhere", True)
    assert (
        result["msg"]
        == f"the first run ended without a known outcome; the master is {NEW_TEXT}, but the request was {told}"
    )
    assert result["remedy"] == ERRORS["master_elsewhere"].remedy
    assert (result["changed"], found["snapshot_after"]) == (True, True)


@pytest.mark.parametrize("action", [_plan.Action.NOTHING, _plan.Action.REPAIR])
def test_interrupted_switchover_succeeds_if_master_is_on_requested_target(action: str) -> None:
    found = run(first=KILLED, move=UNCHANGED, place={**PLANNED, "plan": {"action": action}}, request={"target": "a:1"})
    assert (found["result"]["outcome"], found["result"]["failed"]) == ("switched", False)


def test_unknown_outcome_of_retry_takes_precedence_over_wrong_target_error() -> None:
    found = run(first=KILLED, move=UNKNOWN, place=WOULD_MOVE, request={"target": "a:1"})["result"]
    assert (found["outcome"], found["error"]) == ("unknown", "outcome_unknown")


MASK = "********:6379"
RUN_ID, OTHER_ID = "a1" * 20, "b2" * 20


def masked(master_id: str, **other: Any) -> dict[str, Any]:
    """What the role sees if Ansible masks every address, for example because the password is also the host name."""
    roles = {RUN_ID: "replica", OTHER_ID: "replica", master_id: "master"}
    nodes = [{"address": MASK, "role": role, "run_id": run_id} for run_id, role in roles.items()]
    return {"snapshot": {"master": MASK, "nodes": nodes, **other}, "checks": []}


@pytest.mark.parametrize(
    ("now", "expected"),
    [
        (masked(RUN_ID), {"target": "", "expected_master": f"{RUN_ID}:6379"}),
        (
            masked(OTHER_ID),
            {"target": f"{OTHER_ID}:6379", "expected_master": f"{OTHER_ID}:6379", "avoid": []},
        ),
        ({"snapshot": {"master": NEW_TEXT}}, {"target": NEW_TEXT, "expected_master": NEW_TEXT, "avoid": []}),
        # In the middle of a move, no node says that it is the master.
        (masked("", nodes=[]), {"target": "", "expected_master": f"{RUN_ID}:6379"}),
    ],
    ids=["not moved", "moved", "to one that is not masked", "half done"],
)
def test_retry_identifies_master_by_run_id_if_ansible_masks_addresses(
    now: dict[str, Any], expected: dict[str, Any]
) -> None:
    assert second_request(precheck=masked(RUN_ID), request={"target": ""}, look_now=now) == expected


@pytest.mark.parametrize("asked", ["", f"{OTHER_ID}:6379"], ids=["not moved", "moved"])
def test_switchover_by_killed_module_is_reported_despite_masked_addresses(asked: str) -> None:
    nowhere = {"host": "********", "port": 6379}
    second = {**SWITCHED, "outcome": "unchanged", "new_master": nowhere, "request": {"target": asked}}
    found = run(precheck=masked(RUN_ID), first=KILLED, move=second)
    assert found["result"]["outcome"] == ("switched" if asked else "unchanged")
    assert found["result"]["old_master"] == (nowhere if asked else OLD)


def test_settings_restore_is_skipped_if_new_master_address_is_masked() -> None:
    late = {**LATE, "new_master": {"host": "********", "port": 6379}}
    assert run(move=late, wait={"settled": True})["restores"] is False


def test_failback_command_with_masked_address_is_omitted() -> None:
    found = run(move={**SWITCHED, "way_back": f"ansible localhost -a target={MASK}"})["result"]
    assert found["way_back"] is None
    assert "the failback command is not shown" in found["notes"][-1]
    assert run(move={**SWITCHED, "way_back": "ansible"})["result"]["way_back"] == "ansible"


def test_retry_without_precheck_pins_given_expected_master_or_current_master() -> None:
    found = second_request(precheck={}, request={"target": "", "expected_master": OLD_TEXT}, look_now={})
    assert found["expected_master"] == OLD_TEXT
    assert second_request(precheck={}, look_now={"snapshot": {"master": NEW_TEXT}}) == {
        "target": "",
        "avoid": [],
        "expected_master": NEW_TEXT,
    }


def test_failed_postcheck_fails_run_and_lists_failed_checks() -> None:
    checks = [{"name": "no_pause", "status": "critical", "detail": "paused", "remedy": "Wait."}]
    seen = {"move": SWITCHED, "master_name": "shop", "postcheck": {"checks": checks}, "marker": {"error": None}}
    found = run(**seen)
    assert (found["result"]["outcome"], found["result"]["error"]) == ("incomplete", "postcheck_failed")
    assert found["window"]["failure"] == "shop failed the post-check: paused (check no_pause).\nWait."
    assert run(**seen, postcheck_waivers=["no_pause"])["window"]["checks"][-1] == "ok       1 check passed"
    assert "The post-check gave no result: Failed to connect" in run(move=SWITCHED, postcheck=LOST)["window"]["failure"]


def test_failing_failure_hook_does_not_hide_original_error() -> None:
    found = run(move=REFUSED, hook_error={"hook": "failure_tasks", "cause": {"msg": "no pager"}})
    assert found["result"]["error"] == "target_lagging"
    assert found["hook_failure"] == "Besides, failover_failure_tasks have failed: no pager"


# ---- the result of the role --------------------------------------------------------------------------------------------


CAUSE = {"msg": "it is bad"}


@pytest.mark.parametrize(
    ("seen", "outcome", "error", "stage", "told"),
    [
        ({"move": {}, "failed": True, "cause": CAUSE}, "refused", "precheck_failed", "precheck", "it is bad"),
        ({"move": {}, "failed": True}, "refused", "precheck_failed", "precheck", "no message was returned"),
        (
            {"move": {}, "failed": True, "cause": {**CAUSE, "error": "no_quorum", "remedy": "Start it."}},
            "refused",
            "no_quorum",
            "precheck",
            "it is bad",
        ),
        (
            {"move": {}, "plan": REFUSED, "failed": True, "cause": {"msg": "it lags"}},
            "refused",
            "target_lagging",
            "plan",
            "it lags",
        ),
        (
            {
                "move": {},
                "plan": PLANNED,
                "confirm": True,
                "answer": {"user_input": "no"},
                "failed": True,
                "cause": CAUSE,
            },
            "refused",
            "not_confirmed",
            "confirm",
            "it is bad",
        ),
        (
            {"move": {}, "plan": PLANNED, "confirm": True, "failed": True, "cause": CAUSE},
            "refused",
            "not_confirmed",
            "confirm",
            "it is bad",
        ),
        (
            {
                "move": {},
                "plan": PLANNED,
                "confirm": True,
                "answer": {"user_input": " Yes"},
                "failed": True,
                "cause": CAUSE,
            },
            "refused",
            "vetoed",
            "before",
            "it is bad",
        ),
        ({"move": {}, "plan": PLANNED, "failed": True, "cause": CAUSE}, "refused", "vetoed", "before", "it is bad"),
        ({"move": REFUSED}, "refused", "target_lagging", "failover", "it lags"),
        ({"move": LATE, "want_postcheck": False}, "incomplete", "left_to_do", "failover", LATE["msg"]),
        ({"move": ELSEWHERE}, "incomplete", "master_elsewhere", "failover", ELSEWHERE["msg"]),
        (
            {"move": SWITCHED, "postcheck": {"checks": []}, "failed": True, "cause": CAUSE},
            "incomplete",
            "postcheck_failed",
            "postcheck",
            "it is bad",
        ),
        (
            {"move": LATE, "wait": {"settled": False}, "failed": True, "cause": CAUSE},
            "incomplete",
            "left_to_do",
            "postcheck",
            f"{LATE['msg']}\nit is bad",
        ),
        (
            {"move": {**SWITCHED, "outcome": "unchanged"}, "wait": {"settled": True}, "failed": True, "cause": CAUSE},
            "unchanged",
            "postcheck_failed",
            "postcheck",
            "it is bad",
        ),
        (
            {"move": SWITCHED, "postcheck": {"checks": []}, "hook_error": {"hook": "after_tasks", "cause": CAUSE}},
            "switched",
            "after_tasks_failed",
            "after",
            "The outcome of the switchover is switched; failover_after_tasks have failed: it is bad",
        ),
        ({"first": KILLED, "move": KILLED}, "unknown", "module_failed", "failover", KILLED["msg"]),
        (
            {"first": KILLED, "move": REFUSED},
            "unknown",
            "target_lagging",
            "failover",
            "the first run ended without a known outcome (MODULE FAILURE), "
            "and a second run, which was to finish the switchover, was refused: it lags",
        ),
        ({"first": KILLED, "move": REFUSED_MOVE}, "refused", "target_lagging", "failover", "it lags"),
        ({"first": UNKNOWN, "move": UNKNOWN}, "unknown", "outcome_unknown", "failover", "no Sentinel answers"),
        ({"move": LOST, "check_mode": True}, "unknown", "module_failed", "failover", LOST["msg"]),
    ],
)
def test_failure_at_each_stage_sets_matching_outcome_error_and_message(
    seen: dict[str, Any], outcome: str, error: str, stage: str, told: str
) -> None:
    result = run(**seen)["result"]
    assert (result["outcome"], result["error"], result["failure"]["stage"]) == (outcome, error, stage)
    assert result["failure"]["msg"] == told
    assert result["failed"] is True
    assert set(EMPTY_RESULT) <= set(result), "every key of the module is there"
    assert result["changed"] is (stage in ("failover", "postcheck", "after") and outcome != "refused")


def test_switched_unchanged_and_planned_results_have_no_failure() -> None:
    for move in (SWITCHED, {**SWITCHED, "outcome": "unchanged"}):
        result = run(move=move)["result"]
        assert (result["failure"], result["failed"], result["outcome"]) == ({}, False, move["outcome"])
    assert run(move=PLANNED, check_mode=True)["result"]["failure"] == {}


def test_incomplete_switchover_becomes_switched_once_late_replicas_follow() -> None:
    found = run(move=LATE, wait={"settled": True}, postcheck={"checks": []}, finish={"repaired": ["put back"]})
    result = found["result"]
    assert (result["outcome"], result["error"], result["failure"]) == ("switched", None, {})
    assert [row["following"] for row in result["replicas"]] == [True, False], "what was down before is not waited for"
    assert result["repaired"] == ["put back"]
    assert result["notes"][-1].endswith("The post-check passed later")
    assert found["excused"] == ["[fd00::4]:6379"]


def failed_check(name: str) -> dict[str, str]:
    return {"name": name, "status": "critical", "detail": "it is not so", "remedy": ""}


def late_with_waivers(move: dict[str, Any], unsettled: str, postcheck: dict[str, Any]) -> dict[str, Any]:
    registered = {
        "master_name": "mymaster",
        "move": move,
        "wait": {"settled": False, "unsettled": [failed_check(unsettled)]},
        "postcheck": postcheck,
        "postcheck_waivers": [unsettled, "replica_follows"],
    }
    result: dict[str, Any] = flow(registered)["window"]["result"]
    assert (result["outcome"], result["failed"], result["error"]) == ("switched", False, None)
    return result


def test_stuck_replica_is_reported_as_not_following_despite_waiver() -> None:
    stuck = LATE["replicas"][0]
    move = {**LATE, "replicas": [stuck, {**stuck, "port": 6380}, {**stuck, "port": 6381, "following": True}]}
    nodes = [{"address": "192.0.2.23:6379", "in_sync": False}, {"address": "192.0.2.23:6380", "in_sync": True}]
    postcheck = {"checks": [failed_check("replica_follows")], "snapshot": {"nodes": nodes}}
    result = late_with_waivers(move, "replica_in_sync", postcheck)
    assert [row["following"] for row in result["replicas"]] == [False, True, True]
    assert result["replicas"][0] == stuck
    assert result["msg"].endswith(
        "Not seen to follow it: 192.0.2.23:6379. These checks failed, but are waived: replica_in_sync, replica_follows."
    )
    assert result["notes"][-1].startswith("warning: ")


def test_result_notes_when_success_depends_on_sentinel_agrees_waiver() -> None:
    result = late_with_waivers(LATE, "sentinel_agrees", {"checks": []})
    assert result["replicas"][0]["following"] is True
    assert result["notes"][-1].endswith("only because of the waiver of sentinel_agrees")


def test_retry_result_replaces_killed_module_result_with_note() -> None:
    result = run(first=KILLED, move=SWITCHED, wait={"settled": True}, postcheck={"checks": []})["result"]
    assert (result["outcome"], result["lossless"], result["failure"]) == ("switched", True, {})
    assert result["notes"] == [
        "the first run ended without a known outcome (MODULE FAILURE); this is the result of the second run"
    ]


def test_retry_result_keeps_data_loss_reported_by_first_attempt() -> None:
    first = {**SWITCHED, "failed": True, "outcome": "unknown", "lossless": False, "lossless_reason": "it was copied"}
    result = run(first=first, move=SWITCHED, wait={"settled": True}, postcheck={"checks": []})["result"]
    assert (result["outcome"], result["lossless"], result["lossless_reason"]) == ("switched", False, "it was copied")


def test_switchover_completed_by_killed_module_is_not_reported_as_lossless() -> None:
    unchanged = {**SWITCHED, "changed": False, "outcome": "unchanged", "old_master": NEW, "lossless": None}
    result = run(first=KILLED, move=unchanged, wait={"settled": True}, postcheck={"checks": []})["result"]
    assert (result["outcome"], result["changed"], result["lossless"]) == ("switched", True, False)
    assert (result["old_master"], result["new_master"]) == (OLD, NEW)
    assert "left no proof" in result["lossless_reason"]


def test_switchover_by_killed_module_is_incomplete_if_config_is_unwritable() -> None:
    seen = {"unwritable": [OLD_TEXT]}
    unchanged = {**SWITCHED, "changed": False, "outcome": "unchanged", "old_master": NEW, "seen": seen}
    result = run(first=KILLED, move=unchanged)["result"]
    assert (result["outcome"], result["error"], result["failed"]) == ("incomplete", "left_to_do", True)
    assert result["seen"] == {"unwritable": [OLD_TEXT]}


@pytest.mark.parametrize(("move", "compares"), [(SWITCHED, True), (LATE, True), (REFUSED, False)])
def test_postcheck_baseline_comparison_is_enabled_only_after_master_changed(
    move: dict[str, Any], compares: bool
) -> None:
    assert run(move=move)["has_moved"] is compares


def test_skipped_postcheck_yields_empty_health_result() -> None:
    found = run(move=SWITCHED, finish=SKIPPED, wait=SKIPPED, postcheck=SKIPPED)
    assert found["window"]["before"] == BEFORE
    assert found["window"]["after"] == {}


def test_a_check_that_was_waived_is_shown_as_that_and_not_as_failed() -> None:
    def health(**status: str) -> dict[str, Any]:
        return {
            "checks": [{"name": name, "status": value, "detail": "", "remedy": ""} for name, value in status.items()]
        }

    before = health(fit_replicas="critical", quorum="critical", no_tilt="warning")
    after = health(no_pause="critical", fit_replicas="critical")
    waivers = {"precheck_waivers": "fit_replicas, no_tilt", "postcheck_waivers": ["no_pause"]}
    found = run(precheck=before, move=SWITCHED, postcheck=after, **waivers)
    assert found["window"]["before"] == health(fit_replicas="waived", quorum="critical", no_tilt="warning")
    assert found["window"]["after"] == health(no_pause="waived", fit_replicas="critical")


# ---- what is said and exported ----------------------------------------------------------------------------------------


def test_exported_summary_has_only_scalar_values_except_report_files() -> None:
    handed = summary(read_move({**EMPTY_RESULT, **SWITCHED, "write_gap_ms": 11.5}, "mymaster"), {"html": "/r.html"})
    assert (handed["old_master"], handed["new_master"]) == (OLD_TEXT, NEW_TEXT)
    assert handed["write_gap_ms"] == 11.5
    assert all(not isinstance(value, (list, dict)) for key, value in handed.items() if key != "report_files")
    assert summary(read_move(EMPTY_RESULT, "mymaster"), {})["new_master"] is None


def test_output_starts_with_headline_followed_by_data_loss_warning() -> None:
    result = {
        **EMPTY_RESULT,
        **SWITCHED,
        "lossless": False,
        "lossless_reason": "plain loses writes",
        "write_gap_ms": 12.0,
        "started_at": "2026-10-05T03:12:45Z",
        "fenced_at": "2026-10-05T03:12:46Z",
        "notes": ["look here"],
        "way_back": "ansible-playbook redis_ha.sentinel.failover -e target=192.0.2.21:6379",
    }
    assert failover_lines(parse(Switchover, result), "mymaster", "It was moved.") == [
        "It was moved.",
        "loss      NOT RULED OUT: plain loses writes",
        "writes    paused for 12 ms",
        "when      started 2026-10-05T03:12:45Z, writes paused 2026-10-05T03:12:46Z",
        "note      look here",
    ]
    assert (
        failover_lines(parse(Switchover, result), "mymaster", "")[0] == f"mymaster: switched: {OLD_TEXT} to {NEW_TEXT}"
    )


def test_plan_output_shows_steps_and_worst_case_write_pause() -> None:
    plan = {"steps": ["fence", "demote the old master"], "worst_case_write_stop_ms": 1100.0}
    lines = failover_lines(parse(Switchover, {**EMPTY_RESULT, **PLANNED, "plan": plan}), "mymaster", "A plan.")
    assert lines == [
        "A plan.",
        "plan      fence",
        "plan      demote the old master",
        "plan      writes pause for 1100 ms at most, unless the run is killed",
    ]


@pytest.mark.parametrize(
    ("outcome", "has_precheck", "waivers", "warns"),
    [
        ("unchanged", True, [], True),
        ("unchanged", True, ["takeover_users"], False),
        ("unchanged", False, [], False),
        ("switched", True, [], False),
    ],
)
def test_master_that_stays_is_told_if_it_could_not_move(outcome, has_precheck, waivers, warns):
    before = {**BEFORE, "checks": [failed_check("takeover_users")]}
    seen = {"before": before, "has_precheck": has_precheck, "precheck_waivers": waivers}
    notes = flow({**seen, "move": {**SWITCHED, "outcome": outcome}})["window"]["result"]["notes"]
    assert any("a switchover would be refused" in note for note in notes) == warns
