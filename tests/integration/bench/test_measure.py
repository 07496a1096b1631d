# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The benchmark measures real moves, writes its page, and leaves nothing behind."""

from __future__ import annotations

import json
import shutil
import subprocess
import sys
import time
from dataclasses import replace
from pathlib import Path

import pytest

from bench.cases import CASES, Turn
from bench.measure import moves
from lab import Deployment, LabError, find_server
from lab.checkout import CHECKOUT, COLLECTIONS
from lab.clients.application import Application
from lab.clients.libraries import CLUSTER_CLIENTS
from lab.runners.make import REAL, checkout_for_make, environment_of_make
from lab.runners.manual_pages import documented_command
from lab.servers.cluster import Cluster
from lab.servers.deployment import TEMPORARY_VARIABLES

CASE = {case.name: case for case in CASES}


def test_documented_bench_command_measures_switchovers_and_updates_docs_page(tmp_path: Path) -> None:
    server = find_server("redis-7.0")
    checkout, temporary = checkout_for_make(tmp_path, REAL), tmp_path / "temporary"
    temporary.mkdir()
    page, out = tmp_path / "page.md", tmp_path / "moves.jsonl"
    shutil.copy(CHECKOUT / "docs/internals/benchmarks.md", page)
    command = documented_command("make bench BENCH_ARGS='--page docs/internals/benchmarks.md'")
    # The working tree stands in for the baseline, which a shallow clone lacks.
    briefly = command.replace(
        "docs/internals/benchmarks.md", f"{page} --cases proxy-1 --runs 1 --baseline= --out {out}"
    )

    environment = {**environment_of_make(), **dict.fromkeys(TEMPORARY_VARIABLES, str(temporary))}
    subprocess.run(["bash", "-c", briefly], cwd=checkout, env=environment, check=True)

    made = [json.loads(line) for line in out.read_text().splitlines()]
    assert [(move["turn"]["baseline"], move["failure"], move["lost"]) for move in made] == [
        (False, "", 0),
        (True, "", 0),
    ]
    # Fence, demotion and promotion each need the answer to the one before.
    assert all(move["pause_s"] > 0.002 and move["acknowledged"] and move["peak_mb"] > 20 for move in made)
    assert f"| round trip 1 ms | {server.name} |" in page.read_text()
    assert list(temporary.iterdir()) == []


@pytest.mark.parametrize(
    "name", ["failover-to", "cluster", "ad-hoc", "idle", "blocked", "ioredis", "cluster-ioredis", "cluster-lettuce"]
)
def test_benchmark_case_measures_write_pause_and_loses_no_writes(name: str) -> None:
    case = replace(CASE[name], server=find_server().name, idle_clients=min(CASE[name].idle_clients, 50))
    (move,) = moves([Turn(case)], COLLECTIONS, COLLECTIONS)
    assert (move.failure, move.lost) == ("", 0)
    assert move.acknowledged
    assert move.pause_s


def test_cluster_benchmark_client_writes_to_measured_shard_and_detects_lost_writes() -> None:
    with Cluster(find_server()) as cluster, Application(CLUSTER_CLIENTS["ioredis"], cluster, ["single"]) as application:
        began_s = time.time()
        application.go()
        application.wait_for_writes(10, began_s, 60)
        application.rest()
        assert cluster.master().command("DEL", application.works[0].writers[0].key) == 1
        (tally,) = application.tallies([began_s], 60)["single"]
    assert tally.lost >= 10


def test_benchmark_records_failures_and_stops_after_three_in_a_row(monkeypatch: pytest.MonkeyPatch) -> None:
    def never_ready(_deployment: Deployment, _timeout_s: float) -> None:
        raise LabError("not ready")

    monkeypatch.setattr(Deployment, "wait_ready", never_ready)
    made = moves([Turn(replace(CASE["direct"], server=find_server().name))] * 10, COLLECTIONS, COLLECTIONS)
    assert [next(made).failure for _move in range(3)] == ["not measured: not ready"] * 3
    with pytest.raises(LabError, match="3 moves in a row"):
        next(made)


def test_benchmark_suggests_unshallow_fetch_when_baseline_commit_is_missing(tmp_path: Path) -> None:
    words = ["-m", "bench", "--baseline", "0000000", "--out", str(tmp_path / "out")]
    done = subprocess.run([sys.executable, *words], cwd=CHECKOUT / "tests", capture_output=True, text=True, check=False)
    assert done.returncode == 2
    assert "no commit 0000000; if it is shallow, run `git fetch --unshallow`" in done.stderr
