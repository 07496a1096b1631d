# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A run restores a master that has become a replica, just before Sentinel would replace it. No write is lost."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from bench.demoted_master import LightWriter, demote, lasting_master, master_rows
from lab import Deployment, Process
from lab.runners.modules import run_module

LAST_LOOK_MS = 20_000
"""When a Sentinel asks for the role for the last time before it calls the master down, if down-after is below 10 s."""


def failover(deployment: Deployment, **more: Any) -> dict[str, Any]:
    return run_module("failover", sentinels=deployment.sentinel_addresses, master_name="mymaster", **more)


def wait_for_last_look(deployment: Deployment) -> None:
    def has_looked(row: dict[str, str]) -> bool:
        looked_after_ms = int(row["role-reported-time"]) - int(row["info-refresh"])
        return row["role-reported"] == "slave" and looked_after_ms > LAST_LOOK_MS - 1000

    deployment.wait_for(lambda: all(map(has_looked, master_rows(deployment))), 40, "the Sentinels' last look")


def restore_late(deployment: Deployment, followed: Process) -> dict[str, Any]:
    """Demote the master, run the module at the worst time, and check that the master is back for good."""
    master, writer = deployment.master(), LightWriter(deployment)
    demote(deployment, followed, writer)
    with writer:
        wait_for_last_look(deployment)
        result = failover(deployment)
        last = deployment.wait_for(lambda: lasting_master(deployment), 60, "a master that stays")
        deployment.wait_for(lambda: len(writer.acknowledged) > 1, 10, "a write")
    assert writer.missing_on(last) == 0
    assert (last, result["outcome"]) == (master, "aborted"), result["msg"]
    return result


def test_master_that_follows_itself_keeps_its_writes_and_its_script_ends_at_the_master(tmp_path: Path) -> None:
    """The script is slower for a replica, so that call would finish last if the run did not wait for it."""
    script, calls, first_port = tmp_path / "script", tmp_path / "calls", tmp_path / "port"
    script.write_text(f'#!/bin/sh\n[ "$7" = "$(cat {first_port})" ] || sleep 1\necho "$7" >> {calls}\n')
    script.chmod(0o755)
    with Deployment(sentinel_master_config=[f"sentinel client-reconfig-script {{name}} {script}"]) as deployment:
        master = deployment.master()
        first_port.write_text(str(master.port))
        result = restore_late(deployment, master)
        assert calls.read_text().split()[3:] == [str(master.port)] * 3
        assert "Run again" in result["remedy"]
        deployment.wait_ready()
        assert failover(deployment)["outcome"] == "switched"


def test_interrupted_switchover_without_a_good_replica_ends_with_a_master_that_stays() -> None:
    """Before Redis 7.0 the demotion closes the replicas' links. After ten times down-after, Sentinel promotes none."""
    with Deployment("redis-6.2", down_after_ms=2000) as deployment:
        assert restore_late(deployment, deployment.replicas()[0])["error"] in ("trigger_refused", "late_writes")


def test_master_that_sentinel_has_made_its_own_replica_is_restored_without_a_failover() -> None:
    with Deployment() as deployment:
        master = deployment.master()
        for sentinel in deployment.sentinels:
            sentinel.stop()
            with sentinel.config_path.open("a") as file:
                file.write(f"sentinel known-replica mymaster {master.host} {master.port}\n")
            sentinel.start()
        deployment.wait_for(lambda: deployment.roles()[master] == "slave", 30, "Sentinel to convert its second row")
        result = failover(deployment)
        assert not any("+try-failover" in sentinel.log_text() for sentinel in deployment.sentinels)
        assert (result["outcome"], deployment.master()) == ("aborted", master), result["msg"]
        # This includes that no Sentinel lists a third replica, which it would convert again.
        deployment.wait_ready()


def test_master_that_restarts_empty_as_its_own_replica_is_left_to_sentinel() -> None:
    with Deployment() as deployment:
        master, writer = deployment.master(), LightWriter(deployment)
        demote(deployment, master, writer)
        master.command("CONFIG", "REWRITE")
        master.stop()
        for dump in deployment.folder.glob(f"{master.name}.data/*.rdb"):
            dump.unlink()
        master.start()
        deployment.wait_for(lambda: all(row["flags"] == "master" for row in master_rows(deployment)), 10, "its return")
        result = failover(deployment)
        assert result["outcome"] == "refused", result["msg"]
        last = deployment.wait_for(lambda: lasting_master(deployment), 60, "Sentinel's failover")
        assert (len(writer.acknowledged), writer.missing_on(last)) == (1, 0)
