# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Replicas that are loading, or that only the controller cannot reach, do not spoil a move or a wait."""

from __future__ import annotations

from typing import Any

import pytest

from lab import Deployment
from lab.faults import node_faults
from lab.runners.modules import RunningModule, run_module
from lab.servers.deployment import ServerPlacement


def named(deployment: Deployment) -> dict[str, Any]:
    return {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster"}


def test_replica_unreachable_only_from_controller_does_not_block_switchover() -> None:
    def priorities(place: ServerPlacement) -> list[str]:
        return [f"replica-priority {0 if place.index == 3 else 100}"]

    with Deployment("redis-7.0", replicas=3, node_config=priorities, down_after_ms=30_000) as deployment:
        deployment.ask_every_second()
        remote = deployment.nodes()[3]
        with node_faults.unreachable_for_module(remote) as address_map:
            asked = {**named(deployment), "address_map": address_map}
            deployment.wait_for(lambda: run_module("status_info", **asked)["status"] == "ok", 30, "a green status")
            before = run_module("health_check", **asked)
            result = run_module("failover", **asked)
            assert (result["outcome"], result["lossless"]) == ("switched", True), result["msg"]
            (row,) = (it for it in result["replicas"] if it["port"] == remote.port)
            # If Sentinel has promoted, it has told the replica itself.
            assert row["following"] or row["excused"]
            assert row["following"] or any(
                "Sentinel should repoint it about 60 s after" in it for it in result["notes"]
            )
            excused = [remote.address] if row["excused"] else []
            deployment.wait_for(
                lambda: run_module("wait_for_replicas", **asked, excused=excused)["settled"], 30, "the end"
            )
            after = run_module("health_check", **asked, phase="after", baseline=before["snapshot"], patience=30)
            assert [it for it in after["checks"] if it["status"] != "ok"] == []
        deployment.master().command("SET", "after", "1")
        deployment.wait_for(lambda: remote.command("EXISTS", "after"), 30, "the write on the remote replica")


@pytest.mark.timed
def test_loading_replica_shows_progress_and_is_repointed_once_loaded() -> None:
    with Deployment("redis-7.0", down_after_ms=30_000, failover_timeout_ms=600_000) as deployment:
        _old, new, late = deployment.nodes()
        node_faults.fill_with_keys(deployment)
        node_faults.save_snapshot(late)
        late.command("CONFIG", "SET", "replica-priority", "0")
        late.command("CONFIG", "REWRITE")
        node_faults.restart_and_load_slowly(deployment, late)

        def mark() -> str:
            return str(run_module("wait_for_servers", sentinels=deployment.sentinel_addresses)["mark"].split(" | ")[0])

        first = mark()
        assert f"{late.address} loading" in first
        deployment.wait_for(lambda: mark() != first, 30, "progress of the loading")
        with RunningModule("failover", **named(deployment), target=new.address, timeout=100) as running:
            deployment.wait_for(lambda: new.command("ROLE")[0] == "master", 60, "the promotion")
            polls = late.client().info("stats")["total_commands_processed"]
            deployment.wait_for(
                lambda: late.client().info("stats")["total_commands_processed"] > polls + 60, 60, "the module's wait"
            )
            node_faults.finish_loading(late)
            result = running.result()
        assert result["outcome"] == "switched", result["msg"]
        assert late.client().info("replication")["master_port"] == new.port
