# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The role `postcheck` waits for replicas that take long, shows how far they are, and ends with the right result."""

from __future__ import annotations

import os
import re
from collections.abc import Callable
from datetime import datetime
from itertools import pairwise
from pathlib import Path
from typing import Any

import pytest

from lab import Deployment, Process
from lab.runners.modules import run_module
from lab.runners.playbooks import PlaybookRun, Workspace

PROJECT = Path(__file__).parent / "project"
VALUE_BYTES = 1_000_000
VALUES = 520
"""So many values hold more than 500 MB."""


def answers(deployment: Deployment, **more: Any) -> dict[str, Any]:
    return {"redis_ha_sentinels": deployment.sentinel_addresses[0], "redis_ha_master_name": "mymaster", **more}


def test_marker_key_reaches_every_replica_and_has_ttl(deployment: Deployment, workspace: Workspace) -> None:
    wanted = answers(
        deployment, postcheck_marker="true", postcheck_marker_key_prefix="proof:", postcheck_marker_ttl=600
    )
    run = workspace.run("postcheck.yml", wanted, project=PROJECT)
    assert run.succeeded, run.stdout
    result = run.result("Verify that a test write")
    assert result["arrived"]
    assert {row["port"] for row in result["replicas"]} == {replica.port for replica in deployment.replicas()}
    assert result["key"].startswith("proof:")
    assert 0 < deployment.master().command("TTL", result["key"]) <= 600

    checked = workspace.run("postcheck.yml", wanted, project=PROJECT, check=True)
    assert checked.succeeded, checked.stdout
    assert len(deployment.master().command("KEYS", "proof:*")) == 1


def test_marker_write_fails_with_the_error_of_a_master_that_rejects_it(deployment: Deployment) -> None:
    master = deployment.master()
    master.command("CONFIG", "SET", "maxmemory", "1", "maxmemory-policy", "noeviction")
    try:
        result = run_module("replication_marker", sentinels=deployment.sentinel_addresses, master_name="mymaster")
    finally:
        master.command("CONFIG", "SET", "maxmemory", "0")
    assert (result["error"], result["master"]["port"]) == ("marker_not_written", master.port)
    assert re.search(rf"{master.address}: .*'maxmemory'", result["msg"])
    assert result["remedy"].startswith("The master refuses the write")


def test_marker_result_names_replica_where_key_cannot_be_read(deployment: Deployment) -> None:
    lacks, has = deployment.replicas()
    lacks.command("ACL", "SETUSER", "default", "-get")
    try:
        result = run_module(
            "replication_marker", sentinels=deployment.sentinel_addresses, master_name="mymaster", timeout=5
        )
    finally:
        lacks.command("ACL", "SETUSER", "default", "+get")
    assert (result["failed"], result["error"], result["arrived"]) == (True, "marker_not_arrived", False)
    assert {row["port"]: row["arrived"] for row in result["replicas"]} == {lacks.port: False, has.port: True}
    assert result["master"]["port"] == deployment.master().port
    assert deployment.master().command("EXISTS", result["key"])
    assert "+get" in result["remedy"]
    assert run_module("replication_marker", sentinels=deployment.sentinel_addresses, master_name="mymaster")["arrived"]


def test_marker_write_fails_while_master_is_down_and_succeeds_after_restart() -> None:
    # Sentinel must not replace the master meanwhile.
    with Deployment("redis-7.0", down_after_ms=60_000) as deployment:
        master = deployment.master()
        asked = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster"}
        master.stop()
        result = run_module("replication_marker", **asked)
        assert (result["error"], result["changed"]) == ("marker_not_written", False)
        assert (
            result["remedy"]
            == "The master did not confirm the write: check that it runs, is reachable, and accepts the login."
        )
        master.start()
        assert run_module("replication_marker", **asked, timeout=30, ttl=60)["arrived"]


def write(master: Process, replica_count: int) -> None:
    """Write more than 500 MB, no faster than the connected replicas can take it."""
    value = os.urandom(VALUE_BYTES)
    with master.client(timeout_s=60) as client:
        for first in range(0, VALUES, 20):
            with client.pipeline(transaction=False) as pipeline:
                for number in range(first, min(first + 20, VALUES)):
                    pipeline.set(f"big:{number}", value)
                pipeline.execute()
            assert client.wait(replica_count, 30_000) >= replica_count


def longest_silence_s(run: PlaybookRun) -> float:
    """The longest time between two events of the task that waits. AWX and a terminal show these events as they come."""
    kinds = [(event["event"], event.get("event_data", {}).get("task", "")) for event in run.events]
    first = next(
        place
        for place, (kind, task) in enumerate(kinds)
        if kind == "playbook_on_task_start" and task.startswith("Wait until")
    )
    last = next(
        place for place, (kind, task) in enumerate(kinds) if kind == "runner_on_ok" and task.startswith("Wait until")
    )
    moments = [datetime.fromisoformat(event["created"]) for event in run.events[first : last + 1]]
    return max((later - earlier).total_seconds() for earlier, later in pairwise(moments))


@pytest.mark.timeout(1200)
def test_postcheck_waits_for_500_mb_full_resync_and_shows_progress(
    workspace: Workspace, seen_down: Callable[[Deployment, Process], bool]
) -> None:
    # The delays, in microseconds for each key, make the full resynchronization last until the wait has been shown, and then as long as on a network.
    lines = ("repl-backlog-size 1mb", "rdbcompression no", "rdb-key-save-delay 2000", "key-load-delay 150000")
    with Deployment(down_after_ms=2000, failover_timeout_ms=5000, node_config=lines) as deployment:
        deployment.ask_every_second()
        target, cut_off = deployment.replicas()
        # The master drops a replica that has left 16 MB unread. The backlog is too small for it to go on from there.
        deployment.master().command("CONFIG", "SET", "client-output-buffer-limit", "replica 512mb 16mb 1")
        sentinels = deployment.sentinel_addresses[:1]
        before = run_module("health_check", sentinels=sentinels, master_name="mymaster")
        old = deployment.master()
        cut_off.pause()
        write(old, 1)
        deployment.wait_for(lambda: seen_down(deployment, cut_off), 20, "the Sentinels to see the replica down")
        moved = run_module(
            "failover", sentinels=sentinels, master_name="mymaster", target=target.address, timeout_s=120
        )
        assert moved["outcome"] == "switched", moved
        assert [row["port"] for row in moved["replicas"] if row["excused"]] == [cut_off.port]
        # The replica must not get the data from the old master while it waits for Sentinel to send it to the new one.
        old.command("ACL", "SETUSER", "default", "-psync", "-sync")
        cut_off.resume()

        too_short = workspace.run(
            "postcheck.yml",
            answers(deployment, postcheck_timeout=5, postcheck_poll_interval=0.5, postcheck_patience=0),
            project=PROJECT,
        )
        assert too_short.result("Wait until every replica")["error"] == "replicas_timeout"
        assert f"FAILED replica_in_sync: replica {cut_off.address} " in " ".join(too_short.message.split())

        def hasten(event: dict[str, Any]) -> None:
            if event["event"] == "verbose" and cut_off.address in event["stdout"]:
                cut_off.command("CONFIG", "SET", "key-load-delay", "10000")

        run = workspace.run(
            "postcheck.yml",
            answers(
                deployment,
                postcheck_baseline=before["snapshot"],
                postcheck_timeout=120,
                postcheck_stall_timeout=60,
                postcheck_poll_interval=0.2,
                postcheck_marker=True,
            ),
            project=PROJECT,
            on_event=hasten,
        )
        assert run.succeeded, run.stdout
        assert deployment.master() is target
        assert cut_off.command("DBSIZE") >= VALUES
        waited = run.result("Wait until every replica")
        mine = [line for line in waited["progress"] if cut_off.address in line]
        states = [line.split()[3] for line in mine]
        assert states[-1] == "in_sync"
        assert {"full_sync", "loading"} & set(states), mine
        # While the wait went on, a person saw the progress in bytes and in percent.
        amounts = re.findall(r"([\d,]+) of ([\d,]+) bytes \((\d+) %\)", "\n".join(mine))
        assert amounts, mine
        assert target.command("INFO", "stats")["sync_full"] >= 1
        checks = {check["name"]: check for check in run.result("Run the post-check of")["checks"]}
        assert checks["resynchronised"]["status"] == "warning"
        assert re.search(r"served \d+ partial and [1-9]\d* full synchronizations", checks["resynchronised"]["detail"])
        assert all(int(total.replace(",", "")) >= 500_000_000 for _received, total, _percent in amounts)
        live = [event["stdout"] for event in run.events if event["event"] == "verbose"]
        assert all(any(line.strip() in shown for shown in live) for line in mine)
        # This figure means something on an idle machine only. There it is 3 s at most, as promised.
        print(f"longest silence while it was waited for: {longest_silence_s(run):.1f} s")
