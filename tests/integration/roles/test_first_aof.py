# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A replica that still writes its first append-only file after a full resync is neither restarted nor preferred."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest

from lab import Deployment, Process
from lab.faults.aof_rewrites import LINK_AGE_S, is_writing, routine_rewrites, with_aof, writing_its_first_file
from lab.releases.records import inventory_for_examples
from lab.runners.modules import run_module
from lab.runners.playbooks import PlaybookRun, Workspace
from lab.servers.binaries import MAIN_SPECS, specs_to_test
from lab.sites.host_maintenance import RESTART, DowntimeTracker, Restarter

pytestmark = pytest.mark.timeout(900)


@pytest.mark.parametrize(
    "server",
    specs_to_test(*MAIN_SPECS),
)
@pytest.mark.timed
def test_switchover_avoids_or_awaits_replica_still_writing_first_aof(server: str) -> None:
    with with_aof(server) as three:

        def failover(**options: Any) -> dict[str, Any]:
            return run_module("failover", sentinels=three.sentinel_addresses, master_name="mymaster", **options)

        first, other = sorted(three.replicas(), key=lambda it: it.command("INFO")["run_id"])
        with writing_its_first_file(three, first):
            named = failover(target=first.address, check_mode=True)
            assert f"waits up to 120 s for the append-only file of {first.address}" in str(named["notes"])
            moved = failover()
            assert (moved["outcome"], three.master()) == ("switched", other), moved["msg"]
            assert f"preferred to {first.address}, which is writing its append-only file" in str(moved["notes"])
        three.wait_for(lambda: not is_writing(first), 60, "the file")
        assert "append-only" not in str(failover(target=first.address, check_mode=True)["notes"])


@pytest.mark.parametrize("server", specs_to_test(*MAIN_SPECS))
def test_plan_awaits_a_first_rewrite_on_an_old_link_but_not_a_routine_one(server: str) -> None:
    with with_aof(server) as three:
        first, routine = three.replicas()

        def waits(node: Process) -> bool:
            asked = {"sentinels": three.sentinel_addresses, "master_name": "mymaster", "target": node.address}
            planned = run_module("failover", **asked, check_mode=True)
            assert not planned.get("failed"), planned["msg"]
            return "for the append-only file" in str(planned["notes"])

        with routine_rewrites(three, routine, 600):
            assert (waits(routine), is_writing(routine)) == (False, True)
        with writing_its_first_file(three, first):
            three.wait_for(
                lambda: first.command("INFO")["aof_current_rewrite_time_sec"] > LINK_AGE_S, 60, "an old link"
            )
            assert waits(first)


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
    with with_aof() as three, ThreadPoolExecutor() as pool:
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
