# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The lines that tell a person what a drain has done, and whether the role goes on or has failed."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._drain.result import headline
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._action.progress import DrainFormatter
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.parser import parse
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.switchover import Drain
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.drain import flow
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._terminal.moves import drain_lines

A, B = "192.0.2.21", "192.0.2.22"


def master(name: str, outcome: str, **changes: Any) -> dict[str, Any]:
    moved = outcome == "switched"
    fields: dict[str, Any] = {
        "name": name,
        "outcome": outcome,
        "changed": moved,
        "msg": None,
        "remedy": None,
        "old_master": f"{A}:6379",
        "new_master": f"{B if moved else A}:6379",
        "planned_master": f"{B}:6379",
        "lossless": True if moved else None,
        "lossless_reason": "",
        "write_gap_ms": 12.5 if moved else None,
        "repaired": [],
    }
    return {**fields, **changes}


def result(*masters: dict[str, Any], **changes: Any) -> dict[str, Any]:
    hosts = [{"host": A, "masters": 2, "masters_planned": 0}, {"host": B, "masters": 0, "masters_planned": 2}]
    fields = {
        "masters": list(masters),
        "hosts": hosts,
        "msg": f"Masters on {A}: told. More of it.",
        "unknown_hosts": [],
    }
    return {**fields, **changes}


REFUSED = master("b", "refused", msg="It lags. Wait.", remedy="Wait.")


def test_drain_output_begins_with_the_whole_headline_of_the_module() -> None:
    said = headline({"switched": 2, "refused": 1}, [A, B])
    assert drain_lines(parse(Drain, result(REFUSED, msg=f"{said} More of it.")))[0] == said


def test_drain_output_lists_switched_and_refused_masters() -> None:
    assert drain_lines(
        parse(Drain, result(master("a", "switched"), REFUSED, master("c", "unchanged"), unknown_hosts=["db-9"]))
    ) == [
        f"Masters on {A}: told.",
        f"a  {A}:6379 -> {B}:6379  write pause 12.5 ms, nothing lost",
        "b  REFUSED  It lags.",
        "  What to do: Wait.",
        f"{A}: 2 -> 1 masters, 0 were planned",
        f"{B}: 0 -> 1 masters, 2 were planned",
        "No server of the selected masters was found on db-9.",
    ]


def test_drain_that_moved_no_master_does_not_show_the_host_as_empty() -> None:
    lines = drain_lines(parse(Drain, result(REFUSED, master("a", "unknown", new_master=None))))
    assert lines[-2:] == [f"{A}: 2 -> 2 masters, 0 were planned", f"{B}: 0 -> 0 masters, 2 were planned"]


def test_drain_that_went_as_planned_does_not_repeat_the_counts_of_the_plan() -> None:
    assert drain_lines(parse(Drain, result(master("a", "switched"), master("c", "unchanged")))) == [
        f"Masters on {A}: told.",
        f"a  {A}:6379 -> {B}:6379  write pause 12.5 ms, nothing lost",
    ]


def test_drain_output_counts_masters_on_ipv6_hosts() -> None:
    moved = master("a", "switched", old_master="[FD00::1]:6379", new_master="[fd00::2]:6379")
    hosts = [
        {"host": "FD00::1", "masters": 1, "masters_planned": 0},
        {"host": "fd00::2", "masters": 0, "masters_planned": 1},
    ]
    assert drain_lines(parse(Drain, result(moved, hosts=hosts)))[-2:] == [
        "FD00::1: 1 -> 0 masters",
        "fd00::2: 0 -> 1 masters",
    ]


def test_drain_plan_shows_target_of_each_master() -> None:
    assert drain_lines(parse(Drain, result(master("a", "planned"), master("b", "planned")))) == [
        f"Masters on {A}: told.",
        f"a  {A}:6379 -> {B}:6379",
        f"b  {A}:6379 -> {B}:6379",
        f"{A}: 2 -> 0 masters",
        f"{B}: 0 -> 2 masters",
    ]


def test_drain_plan_shows_wait_or_repair_action_for_master_without_target() -> None:
    joined, repaired = (master(name, "planned", planned_master=None) for name in ("a", "b"))
    rows = [{"name": "a", "action": "join"}, {"name": "b", "action": "repair"}]
    assert drain_lines(parse(Drain, result(joined, repaired, plan=rows)))[1:3] == [
        f"a  {A}:6379 -> wait for the failover in progress",
        f"b  {A}:6379 -> restore leftover settings",
    ]


def test_drain_output_flags_possible_data_loss() -> None:
    lost = master("a", "switched", lossless=False, lossless_reason="it was down", write_gap_ms=None)
    assert f"a  {A}:6379 -> {B}:6379  LOSS POSSIBLE: it was down" in drain_lines(parse(Drain, result(lost)))


def test_drain_output_lists_restored_settings() -> None:
    assert "a: restored: a priority" in drain_lines(
        parse(Drain, result(master("a", "unchanged", repaired=["a priority"])))
    )


def test_drain_without_master_results_leaves_its_message_to_the_final_error() -> None:
    refused = {"msg": "No server is on x. Name it."}
    assert (drain_lines(parse(Drain, refused)), flow(refused)["failure"]) == ([], refused["msg"])


PLANNED = result(master("a", "planned"))
ONE_REFUSED = result(REFUSED, error="masters_left", msg="b is left.", remedy="Fix it.")
BROKEN: dict[str, Any] = {"masters": [], "error": "hosts_unknown", "msg": "Nobody is there.", "remedy": "Name it."}
MOVED = result(master("a", "switched"))
NOTHING_LEFT = result(master("a", "unchanged"))


@pytest.mark.parametrize(
    ("plan", "stop_on_failure", "stop"),
    [(PLANNED, True, False), (ONE_REFUSED, False, False), (ONE_REFUSED, True, True), (BROKEN, False, True)],
)
def test_drain_stops_on_planning_error_or_on_refusal_with_stop_on_failure(
    plan: dict[str, Any], stop_on_failure: bool, stop: bool
) -> None:
    assert flow(plan, stop_on_failure=stop_on_failure)["stop"] is stop


RUN_AGAIN = "Run it again to finish any half-done switchover, and to move the other masters."


@pytest.mark.parametrize(
    ("plan", "moved", "after", "failure"),
    [
        (PLANNED, {}, {}, ""),
        (PLANNED, MOVED, NOTHING_LEFT, ""),
        (BROKEN, {}, {}, "Nobody is there. Name it."),
        (ONE_REFUSED, {}, {}, "b is left. b: It lags. Wait."),
        # The master that was refused at first was moved after all.
        (ONE_REFUSED, MOVED, NOTHING_LEFT, ""),
        (PLANNED, {"changed": False}, {}, f"The drain ended without a result (no message was returned). {RUN_AGAIN}"),
        (
            PLANNED,
            {"msg": "MODULE FAILURE\nsee."},
            {},
            f"The drain ended without a result (MODULE FAILURE). {RUN_AGAIN}",
        ),
        (
            PLANNED,
            MOVED,
            PLANNED,
            "These masters are still, or again, on the hosts to drain: a. Check with topology_info and run again.",
        ),
        # Sentinel has moved it back, and no replica is left that could take over.
        (
            PLANNED,
            MOVED,
            result(master("a", "refused"), error="masters_left"),
            "These masters are still, or again, on the hosts to drain: a. Check with topology_info and run again.",
        ),
        # A master on another host that cannot be moved now is in nobody's way.
        (PLANNED, MOVED, result(master("a", "refused", old_master=f"{B}:6379"), error="masters_left"), ""),
        (PLANNED, MOVED, BROKEN, "The post-check failed: Nobody is there."),
    ],
)
def test_drain_fails_unless_all_masters_are_confirmed_off_drained_hosts(
    plan: dict[str, Any], moved: dict[str, Any], after: dict[str, Any], failure: str
) -> None:
    assert flow(plan, moved, after)["failure"] == failure


def test_drain_artifact_lists_switched_and_remaining_masters() -> None:
    result_keys = result(
        master("a", "switched"), REFUSED, changed=True, counts={"switched": 1, "refused": 1}, error="masters_left"
    )
    assert flow(PLANNED, result_keys)["summary"] == {
        "changed": True,
        "counts": {"switched": 1, "refused": 1},
        "left": ["b"],
        "not_asked_for": [],
        "error": "masters_left",
        "moved": {"a": {"old_master": f"{A}:6379", "new_master": f"{B}:6379"}},
    }


def test_partial_drain_lists_unselected_masters_remaining_on_hosts() -> None:
    everything = result(master("a", "planned"), master("b", "refused"), master("c", "unchanged"))
    assert flow(result(master("a", "planned")), all_masters=everything)["summary"]["not_asked_for"] == ["b"]


def test_drain_progress_line_shows_time_counter_and_switchover_result() -> None:
    formatter = DrainFormatter()
    entries = [
        {"at_ms": 812.3, "count": 1, "of": 2, "master": master("a", "switched")},
        {"at_ms": 2034.0, "count": 2, "of": 2, "master": {**REFUSED, "msg": "It lags.\x1b[2J Wait."}},
    ]
    assert [formatter.line(entry) for entry in entries] == [
        f"    0.812 s  1 of 2      a  {A}:6379 -> {B}:6379  write pause 12.5 ms, nothing lost",
        "    2.034 s  2 of 2      b  REFUSED  It lags.\\x1b[2J",
    ]
    assert formatter.step == "2 of 2"


def test_drain_differing_from_approved_plan_exports_error_code():
    found = flow({"masters": []}, cause="Not the plan.", error="expected_master_mismatch")
    assert (found["failure"], found["summary"]["error"]) == ("Not the plan.", "expected_master_mismatch")


@pytest.mark.parametrize(("commands", "end"), [([], "Wait."), (["Wait."], "Run again.")])
def test_drain_failure_message_has_each_remedy_unless_it_has_a_command(commands, end) -> None:
    refused = {**REFUSED, "remedy_commands": commands}
    left = result(master("a", "switched"), refused, msg="1 refused. b: It lags. Wait.", error="masters_left")
    assert flow(PLANNED, {**left, "remedy": "Run again."})["failure"] == f"1 refused. b: It lags. {end}"


@pytest.mark.parametrize(("error", "times"), [("node_auth", 1), ("node_unreachable", 12)])
def test_masters_share_one_refusal_only_if_their_nodes_refuse_the_same_login(error, times) -> None:
    rows = (master(f"m{it}", "refused", error=error, msg=f"node {A}:{it}: no. Fix.", remedy="Fix.") for it in range(12))
    plan = result(*rows, error="masters_left")
    for text in (flow(plan)["failure"], " ".join(drain_lines(parse(Drain, plan)))):
        assert (text.count(": no."), "m11" in text) == (times, True)


@pytest.mark.parametrize("message", ["No answer. Check the port.", "No answer. Check the port. It ran on a."])
def test_drain_failure_message_does_not_repeat_remedy(message: str) -> None:
    assert flow({"msg": message, "remedy": "Check the port.", "error": "sentinel_unreachable"})["failure"] == message
