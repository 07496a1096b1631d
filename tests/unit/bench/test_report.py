# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The benchmark gives every case its turns, and its tables say what was measured."""

from __future__ import annotations

import math
from collections import Counter
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from bench.cases import CASES, Turn, schedule
from bench.measure import Move, session
from bench.report import BEGIN, END, Record, aims, filled_in, tables
from bench.tables import percentile

CASE = {case.name: case for case in CASES}
PAGE = Path(__file__).parents[3] / "docs/internals/benchmarks.md"


def moves(name: str, *pauses_ms: float, baseline: bool = False, **more: Any) -> list[Move]:
    return [Move(Turn(CASE[name], baseline), "server", pause_s=it / 1000, acknowledged=500, **more) for it in pauses_ms]


def record(*made: Move) -> Record:
    return Record(session("abc1234", ["make", "bench"]) | {"processor": "Z80"}, "1234abc", made)


def row(text: str, title: str) -> list[str]:
    rows = [[cell.strip() for cell in line.split("|")[1:-1]] for line in text.splitlines()]
    (found,) = (cells[1:] for cells in rows if cells[:1] == [title])
    return found


@pytest.mark.parametrize(("count", "expected"), [(1, 1), (50, 50), (99, 99), (100, 99), (200, 198)], ids=str)
def test_percentile_is_the_nearest_rank(count: int, expected: int) -> None:
    assert percentile(list(range(count, 0, -1)), 99) == expected


def test_schedule_has_configured_run_count_for_each_case_and_code_version() -> None:
    wanted = {Turn(case): case.runs for case in CASES} | {
        Turn(case, True): case.runs for case in CASES if case.compared
    }
    assert Counter(schedule(CASES)) == wanted


def test_schedule_interleaves_cases_and_code_versions() -> None:
    turns = [(turn.case.name, turn.baseline) for turn in schedule([CASE["direct"], CASE["cluster"]])]
    new, old, cluster = ("direct", False), ("direct", True), ("cluster", False)
    assert turns[:6] == [new, cluster, old, old, cluster, new]


def test_schedule_interleaves_sentinel_and_cluster_cases_with_one_cluster_per_case() -> None:
    names = ["ioredis", "lettuce", "cluster-ioredis", "cluster-lettuce"]
    own = [turn.case.name for turn in schedule([CASE[name] for name in names]) if not turn.baseline]
    assert sorted(own[:4]) == sorted(own[4:8]) == sorted(names)
    assert len({Turn(case).stage for case in CASES if case.strategy == "cluster"}) == 3


@pytest.mark.parametrize("name", [case.name for case in CASES if case.strategy != "fenced"])
def test_a_command_is_compared_with_the_module_on_the_same_server_and_library(name: str) -> None:
    case, ours = CASE[name], CASE[CASE[name].against]
    assert (ours.strategy, ours.server, ours.library) == ("fenced", case.server, case.library)


def test_cluster_failover_is_compared_only_with_same_client_library() -> None:
    clusters = (*moves("direct", 10), *moves("cluster-ioredis", 50), *moves("cluster-lettuce", 60))
    titles = ("`CLUSTER FAILOVER`, ioredis", "`CLUSTER FAILOVER`, Lettuce")
    text = tables(record(*clusters, *moves("ioredis", 200), *moves("lettuce", 150)))
    assert [row(text, title)[-1] for title in titles] == ["4", "2.5"]
    assert [row(tables(record(*clusters)), title)[-1] for title in titles] == ["", ""]


def test_benchmark_ratios_are_computed_from_medians() -> None:
    made = record(
        *moves("direct", 10, 12, 90, took_s=0.6, peak_mb=44, errors=4, result={"write_gap_ms": 6}),
        *moves("direct", 20, 24, 25, baseline=True, took_s=0.5, peak_mb=44),
        *moves("cluster", 40, 56),
    )
    text = tables(made)
    assert row(text, "no proxy") == [
        "server",
        "3",
        "12.0 ms",
        "90.0 ms",
        "0 of 1,500",
        "4",
        "0",
        "6.0 ms",
        "24.0 ms",
        "0.50",
    ]
    assert row(text, CASE["cluster"].title)[-1] == "0.25"
    assert row(text, "time of the module's process") == ["0.60 s", "0.50 s", "1.20"]
    assert aims(made) == [
        "pause against the baseline: 0.500, limit 1.0: reached",
        "pause against a cluster: 0.250, limit 0.4: reached",
        "reported pause against the felt one: 0.500, limit 0.8 to 1.2: MISSED",
        "time of the module: 1.200, limit 1.1: MISSED",
        "memory of the module: 1.000, limit 1.1: reached",
    ]


def test_table_shows_lost_writes_and_leaves_failed_measurements_blank() -> None:
    text = tables(
        record(Move(Turn(CASE["proxy-1"]), "server", "not measured: not ready"), *moves("plain", 11_000, lost=450))
    )
    assert row(text, "round trip 1 ms")[1:4] == ["1", "", ""]
    assert "- proxy-1: not measured: not ready" in text
    assert row(text, "`SENTINEL FAILOVER`")[2:5] == ["11.00 s", "11.00 s", "450 of 500"]


def test_table_shows_client_that_never_recovered_behind_haproxy() -> None:
    text = tables(replace(record(), haproxy_s=[1.2, 1.4, math.inf]))
    assert row(text, "behind HAProxy") == ["1.40 s", "no end", "2 of 3"]


def test_only_the_tables_of_the_page_are_replaced() -> None:
    page = PAGE.read_text()
    first = filled_in(page, record(*moves("direct", 77.7)))
    second = filled_in(first, record(*moves("direct", 88.8)))
    assert "cores of Z80" in second
    assert ("77.7 ms" in first, "77.7 ms" in second, "88.8 ms" in second) == (True, False, True)
    assert (second.partition(BEGIN)[0], second.partition(END)[2]) == (page.partition(BEGIN)[0], page.partition(END)[2])


def test_benchmark_page_omits_baseline_comparison():
    page = filled_in(BEGIN + END, record(*moves("direct", 12), *moves("direct", 24, baseline=True)))
    assert row(page, "no proxy") == ["server", "1", "12.0 ms", "12.0 ms", "0 of 500", "0", "0", ""]
    assert "baseline" not in page
