# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A replica that still writes its first append-only file after a full resync is neither restarted nor preferred."""

from __future__ import annotations

import os
import re
import signal
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest

from lab import Deployment, Process
from lab.faults.aof_rewrites import LINK_AGE_S, routine_rewrites
from lab.releases.records import HOSTS, inventory_for_examples
from lab.runners.modules import run_module
from lab.runners.playbooks import PlaybookRun, Workspace
from lab.servers.binaries import MAIN_SPECS, specs_to_test
from lab.sites.host_maintenance import RESTART, DowntimeTracker, Restarter, shorten_sentinel_info_period

pytestmark = pytest.mark.timeout(900)
KEYS = 1000


def started(server: str = "redis-7.0") -> Deployment:
    # Valkey 9.1 would keep a snapshot that it has received on disk as the new file.
    lines = ["appendonly yes", "repl-diskless-load swapdb"]
    return Deployment(server, host=HOSTS, down_after_ms=30_000, node_config=lines)


def is_writing(node: Process) -> bool:
    info = node.command("INFO")
    return bool(info["aof_rewrite_in_progress"] or info["aof_rewrite_scheduled"])


@contextmanager
def writing_its_first_file(deployment: Deployment, node: Process) -> Iterator[None]:
    """Give a replica a full resync, after which it needs a second for each key of its file, until the block ends."""
    shorten_sentinel_info_period(deployment.sentinels)
    master = deployment.master()
    master.command("MSET", *(word for number in range(KEYS) for word in (f"key:{number}", 1)))
    deployment.wait_for(lambda: not any(map(is_writing, deployment.nodes())), 60, "the files of the start")
    node.command("CONFIG", "SET", "rdb-key-save-delay", 1_000_000)
    node.command("REPLICAOF", "NO", "ONE")
    node.command("SET", "diverged", 1)
    node.command("REPLICAOF", master.host, master.port)
    deployment.wait_for(lambda: node.command("INFO")["aof_rewrite_in_progress"], 60, "the full resync")
    try:
        deployment.wait_ready()
        yield
    finally:
        # The node then begins again, without the delay.
        node.command("CONFIG", "SET", "rdb-key-save-delay", 0)
        os.kill(int(re.findall(r"rewriting started by pid (\d+)", node.log_text())[-1]), signal.SIGUSR1)


@pytest.mark.parametrize(
    "server",
    specs_to_test(*MAIN_SPECS),
)
@pytest.mark.timed
def test_switchover_avoids_or_warns_about_replica_still_writing_first_aof(server: str) -> None:
    with started(server) as three:

        def failover(**options: Any) -> dict[str, Any]:
            return run_module("failover", sentinels=three.sentinel_addresses, master_name="mymaster", **options)

        first, other = sorted(three.replicas(), key=lambda it: it.command("INFO")["run_id"])
        with writing_its_first_file(three, first):
            named = failover(target=first.address, check_mode=True)
            assert f"warning: {first.address} is still writing its append-only file" in str(named["notes"])
            moved = failover()
            assert (moved["outcome"], three.master()) == ("switched", other), moved["msg"]
            assert f"preferred to {first.address}, which is writing its append-only file" in str(moved["notes"])
        three.wait_for(lambda: not is_writing(first), 60, "the file")
        assert "append-only" not in str(failover(target=first.address, check_mode=True)["notes"])


@pytest.mark.parametrize("server", specs_to_test(*MAIN_SPECS))
def test_plan_warns_of_a_first_rewrite_on_an_old_link_but_not_of_a_routine_one(server: str) -> None:
    with started(server) as three:
        first, routine = three.replicas()

        def warns(node: Process) -> bool:
            asked = {"sentinels": three.sentinel_addresses, "master_name": "mymaster", "target": node.address}
            planned = run_module("failover", **asked, check_mode=True)
            assert not planned.get("failed"), planned["msg"]
            return "is still writing its append-only file" in str(planned["notes"])

        with routine_rewrites(three, routine, 600):
            assert (warns(routine), is_writing(routine)) == (False, True)
        with writing_its_first_file(three, first):
            three.wait_for(
                lambda: first.command("INFO")["aof_current_rewrite_time_sec"] > LINK_AGE_S, 60, "an old link"
            )
            assert warns(first)


def restart(workspace: Workspace, folder: Path, three: Deployment, node: Process, **more: Any) -> PlaybookRun:
    with DowntimeTracker(three) as away, Restarter(three, away) as restarter:
        given = {
            "sentinels": three.sentinel_addresses,
            "rolling_hosts": node.host,
            "rolling_maintenance_tasks": str(RESTART),
            "rolling_state_file": str(folder / "state.json"),
            "rolling_poll_interval": 0.5,
            "restarter": restarter.url,
            "ansible_become": False,
        }
        return workspace.run("rolling_maintenance.yml", {**given, **more}, inventory=inventory_for_examples(workspace))


def test_rolling_maintenance_does_not_restart_node_until_first_aof_is_written(
    workspace: Workspace, tmp_path: Path
) -> None:
    with started() as three, ThreadPoolExecutor() as pool:
        node = three.replicas()[0]
        process_id = node.pid

        def looks() -> int:
            return int(node.command("INFO", "commandstats").get("cmdstat_module|list", {"calls": 0})["calls"])

        with writing_its_first_file(three, node):
            stopped = restart(workspace, tmp_path, three, node, rolling_timeout=1)
            assert (stopped.succeeded, node.pid) == (False, process_id), stopped.stdout
            assert f"the append-only file of {node.address} was not seen to be complete" in stopped.message
            assert "in the checks before its maintenance" in stopped.message
            # The second run has begun to wait when it has looked more often than the whole first run.
            enough = 2 * looks() + 2
            running = pool.submit(restart, workspace, tmp_path, three, node)
            three.wait_for(lambda: looks() >= enough or running.done(), 300, "the run to wait")
            assert node.pid == process_id
        resumed = running.result()
        assert resumed.succeeded, resumed.stdout
        assert f"waits for the append-only file of {node.address}" in resumed.stdout
        assert (node.pid != process_id, node.command("DBSIZE")) == (True, three.master().command("DBSIZE"))
