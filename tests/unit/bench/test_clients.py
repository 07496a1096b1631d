# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""How `make clients` counts what an application has seen, and how it shows that."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import asdict
from pathlib import Path
from typing import Any

import pytest

from bench.clients import Code, _parser, in_turn
from bench.clients_table import harm, report
from lab.clients.libraries import LIBRARIES, find_library
from lab.clients.runtimes import RUNTIMES
from lab.clients.tally import LoggedCall, SwitchoverImpact, impact_per_switchover
from lab.clients.works import WorkloadIntensity, workload_by_name


def counted(
    name: str, lines: Sequence[str], stored: str = "", moves_ms: Sequence[float] = (100,)
) -> list[SwitchoverImpact]:
    """Count lines of the form `NUMBER BEGAN ENDED STATUS TEXT`. A line that begins with `!` is a failed pop."""
    work = workload_by_name(find_library("redis-py"), name, WorkloadIntensity(pipeline_writes=2))
    key = work.writers[0].key
    printed = [key + "!" * line.startswith("!") + "\t" + line.lstrip("!").replace(" ", "\t") for line in lines]
    calls = [call for call in map(LoggedCall.parse, printed) if call]
    assert len(calls) == len(lines)
    return impact_per_switchover(work, calls, {key: stored.split()}, moves_ms)


@pytest.mark.parametrize(
    ("work", "end", "stored", "lost_doubled_split"),
    [
        ("single", "ok", "7.0", (0, 0, 0)),
        ("single", "ok", "", (1, 0, 0)),
        ("single", "ok", "7.0 7.0", (0, 1, 0)),
        ("single", "error closed", "", (0, 0, 0)),
        ("single", "error closed", "7.0", (0, 0, 0)),
        ("pipeline", "ok", "7.0", (1, 0, 0)),
        ("pipeline", "ok", "7.0 7.0 7.1", (0, 1, 0)),
        ("pipeline", "error READONLY", "7.0", (0, 0, 0)),
        ("transaction", "ok", "7.0 7.1 7.2", (0, 0, 0)),
        ("transaction", "ok", "7.0 7.1 7.2 7.0 7.1 7.2", (0, 1, 0)),
        ("transaction", "error closed", "7.1 7.2", (0, 0, 1)),
        ("transaction", "error ERR EXEC without MULTI", "7.0 7.1 7.2", (0, 0, 1)),
        ("transaction", "error ERR EXEC without MULTI", "", (0, 0, 0)),
    ],
)
def test_lost_duplicated_and_partial_writes_are_counted_from_data_on_master(
    work: str, end: str, stored: str, lost_doubled_split: tuple[int, int, int]
) -> None:
    (found,) = counted(work, [f"7 110 140 {end}"], stored)
    assert (found.lost, found.doubled, found.split) == lost_doubled_split
    assert (found.acknowledged, len(found.errors), found.longest_ms) == (end == "ok", end != "ok", 30)


def test_write_gap_includes_failed_calls_but_not_idle_time() -> None:
    lines = [
        "0 100 101 ok",
        "1 110 111 error no",
        "2 120 121 error no",
        "3 130 150 ok",
        "4 900 901 ok",
        "5 1000 1002 error no",
    ]
    assert [it.gap_ms for it in counted("single", [*lines, "6 1060 1070 error no"], moves_ms=(100, 950))] == [40, 70]


def test_client_call_is_attributed_to_switchover_by_end_time() -> None:
    lines = ["0 10 20 error early", "1 90 110 error first", "2 190 210 error second"]
    assert [it.errors for it in counted("single", lines, moves_ms=(100, 200))] == [["first"], ["second"]]


def test_queue_element_counts_as_lost_only_if_neither_popped_nor_still_queued() -> None:
    sent = [f"{number} 110 111 ok" for number in range(4)]
    got = ["0 100 150 got 0.0", "1 150 160 got 1.0", "2 160 170 got 1.0"]
    (found,) = counted("blocking", [*sent, *got, "4 110 111 error READONLY", "!3 100 120 error UNBLOCKED"], "2.0")
    assert (found.lost, found.doubled, found.errors, found.longest_ms) == (1, 1, ["UNBLOCKED"], 50)


def test_library_log_line_is_not_parsed_as_client_call() -> None:
    assert LoggedCall.parse("INFO: Sidekiq connecting to Redis") is None


def test_client_library_workloads_use_distinct_keys() -> None:
    keys = [
        lane.key
        for it in LIBRARIES
        for work in it.works
        for lane in workload_by_name(it, work, WorkloadIntensity()).writers
    ]
    assert len(keys) == len(set(keys))
    assert {library.runtime for library in LIBRARIES} == set(RUNTIMES)


def test_compared_code_versions_alternate_in_running_first() -> None:
    codes = [Code(name, Path(), {}) for name in "ab"]
    assert "".join(code.name for code in in_turn(codes, 3)) == "abbaab"


def test_the_command_line_has_groups_and_options_of_the_module() -> None:
    asked = _parser().parse_args(["--only", "jedis+lettuce,rq", "--option", "timeout=5", "--option", "promotion=auto"])
    assert [[library.name for library in group] for group in asked.only] == [["jedis", "lettuce"], ["rq"]]
    assert dict(asked.option) == {"timeout": 5, "promotion": "auto"}


@pytest.mark.parametrize("words", ["--only=jedi", "--works=all", "--option=timeout", "--moves=0"])
def test_invalid_command_line_value_is_named_in_error(words: str, capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit):
        _parser().parse_args([words])
    assert words.partition("=")[2] in capsys.readouterr().err.splitlines()[-1]


def line(*, baseline: bool = False, **figures: Any) -> dict[str, Any]:
    return {
        "server": "redis-8.2",
        "library": "jedis",
        "version": "8",
        "shown": ["jedis 8"],
        "work": "pool",
        "code": "old" if baseline else "new",
        "baseline": baseline,
        "trouble": None,
        "move": {"outcome": "switched", "promotion": "program"},
        **asdict(SwitchoverImpact(connections=2)),
        **figures,
    }


def test_report_row_shows_errors_per_connection_and_differing_baseline_values() -> None:
    lines = [line(errors=["closed"] * count, longest_ms=count) for count in (0, 2, 10)]
    lines.append(line(baseline=True, errors=["closed"] * 2, split=1, trouble={"kind": "exit", "said": "a\nb\n"}))
    said = list(report(lines, texts=True))
    (row,) = (text for text in said if text.startswith("| jedis"))
    cells = [cell.strip() for cell in row.strip("|").split("|")]
    assert cells == ["jedis 8", "pool", "1", "2 (1)", "0", "0", "0 (1)", "0", "0 (1)", "0", "10 (0)", "0", "0"]
    assert {"jedis pool new: 12 x closed", "jedis pool old: 1 x exit: b"} <= set(said)


def test_benchmark_fails_on_lost_write_client_exit_or_failed_measurement() -> None:
    exited = {"work": "idle", "trouble": {"kind": "exit", "said": ""}}
    failure = {"server": "redis-8.2", "library": "jedis", "failure": "no master"}
    assert not harm([line(errors=["closed"]), line(baseline=True, **exited), line(work="busy", lost=1)])
    assert all(harm([it]) for it in (line(lost=1), line(**exited), failure))
    assert "Not measured: jedis on redis-8.2: no master" in report([failure])


def test_lock_workload_counts_interruptions_and_no_lost_writes() -> None:
    work = workload_by_name(find_library("redisson"), "lock", WorkloadIntensity())
    key = work.writers[0].key
    (found,) = impact_per_switchover(
        work, [LoggedCall(key, 1, 110, 130, "ok"), LoggedCall(key, 2, 140, 160, "stopped", "held")], {}, [100]
    )
    assert (found.acknowledged, found.lost, found.errors, found.stops) == (1, 0, [], ["held"])
