# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a report says is true for every outcome, and never more than is known."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.steps import STEPS
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._common.results import waive
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.facts import Fact
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.lanes import trace
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.parse import read_run
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.summary import Summary, summarize
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.wording import duration
from unit.report_runs import (
    ABORTED,
    COORDINATED,
    EVERY_KIND,
    INCOMPLETE,
    JOINED,
    NEW,
    NOT_RUN,
    OLD,
    OTHER,
    PLAIN,
    PLANNED,
    REFUSED,
    SWITCHED,
    UNCHANGED,
    Result,
    checks,
    no_plan,
    plan,
    replica,
)


def summary(result: Result, before: Any = None, after: Any = None, **more: Any) -> Summary:
    more.setdefault("master_name", "orders")
    run = read_run(result, before, after, **more)
    return summarize(run, trace(run))


def fact(said: Summary, label: str) -> Fact:
    return next(it for it in said.facts if it.label == label)


HEADLINES = {
    "switched": (
        "good",
        f"orders was moved from {OLD} to {NEW}. No acknowledged write was lost; the write pause was 12 ms.",
    ),
    "plain": (
        "bad",
        f"Acknowledged writes may be lost: {OLD} remained a master for about 10.1 s after {NEW} had become the master, "
        f"and any writes that the old master accepted in that time are lost with its resync. orders was moved from {OLD} to {NEW}.",
    ),
    "coordinated": (
        "attention",
        "With the strategy coordinated, it is not proven that no write was lost. "
        f"orders was moved from {OLD} to {NEW}.",
    ),
    "joined": (
        "bad",
        f"Acknowledged writes may be lost: {OLD} remained a master for about 10.1 s after {NEW} had become the master, "
        f"and any writes that the old master accepted in that time are lost with its resync. "
        f"orders was moved from {OLD} to {NEW} by a failover that was already in progress.",
    ),
    "incomplete": ("bad", f"orders was moved from {OLD} to {NEW}, and something is left to do."),
    "aborted": ("attention", f"Moving orders from {OLD} to {NEW} was attempted and aborted; it was not moved."),
    "unheard": ("bad", f"orders was moved from {OLD} to {NEW}, and something is left to do."),
    "rolled_back": ("attention", f"Moving orders from {OLD} to {NEW} was attempted and aborted; it was not moved."),
    "in_doubt": ("bad", "It is not known whether orders was moved. The switchover may still complete."),
    "planned": (
        "neutral",
        f"Dry run, nothing was changed. A run would move orders from {OLD} to {NEW}; "
        "the write pause would be about 15 ms.",
    ),
    "refused": (
        "attention",
        "orders was not moved; the run was refused: 192.0.2.99:6379 is not a replica of orders; "
        f"its replicas are {NEW}, {OTHER}.",
    ),
    "unchanged": ("neutral", f"There was nothing to do: orders was not moved, its master is {OLD}."),
    "repaired": (
        "neutral",
        f"orders was not moved, its master is {OLD}. Only repairs were made.",
    ),
    "module_broke": ("bad", "It is not known whether orders was moved. The switchover may still complete."),
    "not_run": ("neutral", "No failover of orders was run."),
}


@pytest.mark.parametrize("kind", EVERY_KIND)
def test_every_outcome_has_expected_headline_and_severity(kind: str) -> None:
    said = summary(EVERY_KIND[kind])
    assert (said.tone, said.headline) == HEADLINES[kind]


def test_success_icon_is_not_used_after_data_loss_or_failed_postcheck() -> None:
    """A reader who does not see colours still sees whether a switch went well."""
    assert summary(SWITCHED).symbol == "switched"
    assert summary(PLAIN).symbol != "switched"
    assert summary(SWITCHED, None, checks("quorum")).symbol != "switched"


def test_failed_postcheck_turns_success_headline_into_warning() -> None:
    said = summary(SWITCHED, checks(), checks("replica_fit", "quorum"))
    assert said.tone == "attention"
    assert said.headline.endswith("The post-check found 2 problems.")
    assert [todo.remedy for todo in said.todos] == ["Fix quorum.", "Fix replica_fit."]


def test_a_check_that_was_waived_is_no_problem_and_is_counted_as_waived() -> None:
    said = summary(SWITCHED, checks(), waive(checks("quorum"), "quorum"))
    assert (said.tone, said.todos) == ("good", ())
    assert "problem" not in said.headline
    assert ("Checks after", "1 waived", "5 of 6 passed") in [(it.label, it.value, it.explanation) for it in said.facts]


def test_postcheck_that_could_not_run_turns_headline_into_warning() -> None:
    said = summary(SWITCHED, checks(), {"failed": True, "msg": "no Sentinel answers"})
    assert said.tone == "attention"
    assert "gave no result" in said.headline
    assert "no Sentinel answers" in said.todos[0].what


def test_passed_postcheck_lowers_severity_of_incomplete_switchover() -> None:
    said = summary(INCOMPLETE, checks(), checks())
    assert (said.tone, said.word) == ("attention", "Incomplete")
    assert said.headline.endswith("The post-check passed.")


def test_headline_about_unwritable_files_includes_step_for_loadmodule() -> None:
    said = summary({**INCOMPLETE, "seen": {"unwritable": [OLD]}})
    assert "make it writable. If a node is started with --loadmodule" in said.headline


def test_possible_data_loss_leads_headline_with_highest_severity() -> None:
    for result in (PLAIN, JOINED, {**SWITCHED, "lossless": False}, {**SWITCHED, "lossless": None}):
        said = summary(result, checks(), checks())
        assert (said.tone, said.word) == ("bad", "Switched, writes may be lost")
        assert said.headline.startswith("Acknowledged writes may be lost")
        assert fact(said, "Acknowledged writes lost").tone == "bad"


def test_possible_data_loss_also_leads_headline_of_incomplete_switchover() -> None:
    said = summary({**INCOMPLETE, "lossless": False}, checks(), checks())
    assert said.tone == "bad"
    assert said.headline.startswith("Acknowledged writes may be lost. orders was moved")


def test_full_resyncs_count_as_discarded_writes_only_if_old_master_was_alive() -> None:
    assert summary(PLAIN).writes_discarded
    assert (
        fact(summary(PLAIN), "Replicas").explanation
        == "2 full resynchronizations: any writes that only those nodes had were discarded"
    )
    assert not summary(SWITCHED).writes_discarded
    dead = {**PLAIN, "timeline": [], "replicas": [replica(OTHER, "full"), replica(OLD, following=False, excused=True)]}
    assert not summary(dead).writes_discarded


def test_coordinated_strategy_is_reported_as_loss_not_ruled_out() -> None:
    assert fact(summary(COORDINATED), "Acknowledged writes lost").value == "not ruled out"
    assert summary(COORDINATED).word == "Switched, loss not ruled out"


def test_headline_omits_write_pause_when_not_measured() -> None:
    finished = {**SWITCHED, "write_gap_ms": None, "plan": plan(action="finish")}
    assert summary(finished).headline.endswith("No acknowledged write was lost.")


@pytest.mark.parametrize(
    ("the_plan", "tone", "said"),
    [
        (plan(strategy="plain", expected_write_stop_ms=11000), "attention", "acknowledged writes may be lost"),
        (plan(action="finish"), "attention", "which completes an unfinished switchover"),
        (no_plan("join"), "attention", "is in progress already"),
        (no_plan("repair"), "neutral", "would only make repairs"),
        (no_plan("nothing", repairs=["x"]), "neutral", "would only make repairs"),
    ],
)
def test_dry_run_headline_describes_planned_action(the_plan: dict[str, Any], tone: str, said: str) -> None:
    planned = summary({**PLANNED, "plan": the_plan})
    assert planned.tone == tone
    assert said in planned.headline
    assert planned.headline.startswith("Dry run, nothing was changed.")


def test_multiple_refusal_reasons_are_counted_in_headline_and_get_own_remedies() -> None:
    reasons = REFUSED["seen"]["reasons"] + [{"name": "tilt", "detail": "in TILT", "remedy": "Wait 30 s."}]
    said = summary({**REFUSED, "seen": {"reasons": reasons}})
    assert said.headline == "orders was not moved; the run was refused, for 2 reasons."
    assert [todo.remedy for todo in said.todos][1] == "Wait 30 s."


def test_dry_run_headline_says_when_only_roles_would_be_saved() -> None:
    said = summary(
        {**UNCHANGED, "changed": True, "notes": [f"{OLD} would be told to save its role with CONFIG REWRITE"]}
    )
    assert said.headline == "Dry run, nothing was changed. A run would only save the roles of orders."


def test_refusal_headline_mentions_settings_restored_beforehand() -> None:
    said = summary({**REFUSED, "repaired": ["put back on x: replica-priority 100"]})
    assert said.headline == "orders was not moved; the run was refused after it had made repairs."


def test_headline_of_skipped_failover_gives_precheck_or_task_failure_as_reason() -> None:
    said = summary(NOT_RUN, checks("quorum"), master_name="orders")
    assert said.headline == "orders was not touched: the pre-check found 1 problem."
    assert [todo.remedy for todo in said.todos] == ["Fix quorum."]
    vetoed = summary(NOT_RUN, checks(), master_name="orders", failure="the freeze has begun")
    assert vetoed.headline == "orders was not touched: the freeze has begun."


def test_failed_precheck_is_summarized_as_not_attempted_with_remedies() -> None:
    told = "orders is not ready for a switchover: 1 of 6 checks failed. quorum: Fix quorum."
    stopped = {**REFUSED, "error": "precheck_failed", "msg": told, "seen": {}, "remedy": "Fix what has failed."}
    said = summary(stopped, checks("quorum"), failure=told)
    assert said.headline == "orders was not moved; the run was refused: the pre-check found 1 problem."
    assert said.why == ""
    assert [todo.remedy for todo in said.todos] == ["Fix quorum.", "Fix what has failed."]


def test_hook_veto_reason_appears_in_headline_unless_too_long() -> None:
    vetoed = {**REFUSED, "error": "vetoed", "msg": "the freeze has begun", "seen": {}, "remedy": "Run it again."}
    said = summary(vetoed, checks("quorum"), failure="the freeze has begun")
    assert said.headline == "orders was not moved; the run was refused: the freeze has begun."
    long = summary({**vetoed, "msg": "the freeze has begun " * 20}, checks())
    assert long.headline == "orders was not moved; the run was refused."
    assert long.why.startswith("the freeze has begun the freeze")


def test_failed_postcheck_is_summarized_with_problem_count_and_remedies() -> None:
    told = "2 checks failed: one, and the other"
    unsettled = {**INCOMPLETE, "error": "postcheck_failed", "msg": told, "remedy": "Run the checks again."}
    said = summary(unsettled, checks(), checks("quorum"), failure=told)
    assert said.headline.endswith("and something is left to do. The post-check found 1 problem.")
    assert [(todo.what, todo.remedy) for todo in said.todos] == [
        ("quorum was looked at", "Fix quorum."),
        ("", "Run the checks again."),
    ]
    unchanged = summary(UNCHANGED, checks(), checks("quorum"), failure=told)
    assert unchanged.headline.endswith("The post-check found 1 problem.")


def test_hook_failure_after_successful_switchover_appears_in_headline() -> None:
    said = summary(SWITCHED, failure="the monitoring could not be told")
    assert said.tone == "attention"
    assert said.headline.endswith("Another task failed.")
    assert said.why == "the monitoring could not be told"


def test_summary_shows_resulting_master_not_moved_or_unknown_by_outcome() -> None:
    after = {kind: summary(result).master_after for kind, result in EVERY_KIND.items()}
    assert after["switched"] == after["incomplete"] == after["planned"] == NEW
    assert after["unchanged"] == after["repaired"] == OLD
    assert after["aborted"] == after["refused"] == "not moved by this run"
    assert after["in_doubt"] == after["module_broke"] == "not known"


def test_aborted_and_incomplete_runs_list_next_steps_but_successful_runs_do_not() -> None:
    aborted = summary(ABORTED)
    assert aborted.why == f"not caught up within 1000 ms: {OTHER}: the reply timed out."
    assert aborted.todos[0].remedy.startswith("Nothing was moved")
    incomplete = summary(INCOMPLETE)
    assert "left to do" in incomplete.todos[0].what
    assert summary(SWITCHED).todos == summary(UNCHANGED).todos == ()


def test_switchover_summary_lists_data_loss_write_pause_replicas_and_checks() -> None:
    said = summary(SWITCHED, checks(warned=("quorum",)), checks())
    assert [(it.label, it.value, it.tone) for it in said.facts] == [
        ("Acknowledged writes lost", "none", "good"),
        ("Write pause", "12 ms", "neutral"),
        ("Replicas", "2 of 2 follow", "good"),
        ("Checks before", "1 warning", "attention"),
        ("Checks after", "all 6 passed", "good"),
    ]
    assert fact(said, "Acknowledged writes lost").explanation == SWITCHED["lossless_reason"]
    assert fact(said, "Write pause").explanation == (
        "from 2026-11-27 01:02:04.492 UTC until the Sentinels reported the new master and it took writes"
    )


def test_lost_writes_are_quantified_by_split_brain_duration() -> None:
    for result in (PLAIN, JOINED):
        assert (
            fact(summary(result), "Acknowledged writes lost").value == "any that the old master accepted during 10.1 s"
        )


def test_report_step_descriptions_match_step_definitions() -> None:
    named = {step.name.replace("_", " "): step for step in STEPS}
    taken = summary(SWITCHED).steps
    assert [step.name for step in taken] == [name.replace("_", " ") for name in SWITCHED["phases_ms"]]
    for step in taken:
        known = named[step.name]
        assert (step.purpose, step.clients or "none") == (known.purpose, known.effect)
    assert all(not step.clients for step in summary({**SWITCHED, "strategy": "plain"}).steps)


def test_summary_groups_servers_by_version_when_versions_differ() -> None:
    details = {detail.label: detail.value for detail in summary(COORDINATED).about}
    assert details["Servers"].startswith(f"valkey 9.1.1: {OTHER}; valkey 9.1.2: {OLD}, {NEW}")
    assert details["Promoted by"] == "Sentinel: the strategy is coordinated"


def test_write_pause_is_reported_for_aborted_switchover() -> None:
    assert fact(summary(ABORTED), "Write pause").value == "1.00 s"
    assert fact(summary(EVERY_KIND["in_doubt"]), "Write pause").value == "not known"


def test_replica_down_before_switchover_is_flagged_in_summary() -> None:
    down = {**SWITCHED, "replicas": [replica(OTHER, "unknown", following=False, excused=True), replica(OLD)]}
    told = fact(summary(down), "Replicas")
    assert (told.value, told.explanation, told.tone) == (
        "1 of 2 follow",
        "1 partial resynchronization, 1 not waited for",
        "attention",
    )


@pytest.mark.parametrize(
    ("ms", "text"),
    [
        (0.04, "0.0 ms"),
        (3.14, "3.1 ms"),
        (9.96, "10 ms"),
        (170.5, "170 ms"),
        (999.6, "1.00 s"),
        (9_994, "9.99 s"),
        (12_345, "12.3 s"),
        (59_960, "1 min 0 s"),
        (125_000, "2 min 5 s"),
        (None, "not known"),
    ],
)
def test_durations_are_formatted_in_milliseconds_seconds_or_minutes(ms: float | None, text: str) -> None:
    assert duration(ms) == text


@pytest.mark.parametrize(("if_killed_ms", "longest"), [(35_000, "up to 35.0 s"), (None, "until the next run")])
def test_dry_run_summary_shows_worst_case_write_pause_if_run_is_killed(if_killed_ms: int | None, longest: str) -> None:
    planned = {**PLANNED, "plan": {**PLANNED["plan"], "write_stop_if_killed_ms": if_killed_ms}}
    told = fact(summary(planned), "Expected write pause")
    assert told.explanation.endswith(f"; {longest} if the run is killed at the worst moment")


def test_save_advice_after_new_master_restart_precedes_postcheck_remedies() -> None:
    result = {**INCOMPLETE, "error": "new_master_restarted", "remedy": "Send SAVE."}
    said = summary(result, after=checks("quorum"))
    assert [todo.remedy for todo in said.todos] == ["Send SAVE.", "Fix quorum."]
