# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the guides say about backups, expiry times, the quorum and automatic failover holds on real servers."""

from __future__ import annotations

from typing import Any

import pytest

from lab import Deployment
from lab.runners.modules import run_module


@pytest.mark.parametrize("server", ["redis-7.0", "valkey-8.1"])
def test_switchover_during_bgsave_keeps_snapshots_and_locks_without_a_full_resync(server: str) -> None:
    with Deployment(server, down_after_ms=30_000) as deployment:
        old = deployment.master()
        old.command("MSET", *(word for number in range(600) for word in (f"key:{number}", 1)))
        old.command("SET", "lock", "ann", "NX", "EX", 3600)
        expiry_ms = old.command("PEXPIRETIME", "lock")
        deployment.wait_for(lambda: all(it.command("EXISTS", "lock") for it in deployment.nodes()), 60, "the keys")
        for node in deployment.nodes():
            node.command("CONFIG", "SET", "rdb-key-save-delay", 500_000)
            node.command("BGSAVE")
        moved = run_module("failover", sentinels=deployment.sentinel_addresses, master_name="mymaster")
        assert (moved["outcome"], moved["lossless"]) == ("switched", True), moved["msg"]
        new = deployment.master()
        assert (new.command("PEXPIRETIME", "lock"), new.command("INFO")["sync_full"]) == (expiry_ms, 0)
        assert all(node.command("INFO")["rdb_bgsave_in_progress"] for node in deployment.nodes())


def test_status_warns_until_every_sentinel_has_the_new_quorum() -> None:
    with Deployment(sentinels=5, quorum=2, down_after_ms=30_000) as deployment:

        def warns() -> bool:
            row = run_module("status_info", sentinels=deployment.sentinel_addresses)["masters"]["mymaster"]
            return any("quorum" in finding["detail"] for finding in row["findings"])

        for sentinel in deployment.sentinels:
            sentinel.command("SENTINEL", "SET", "mymaster", "quorum", 3)
            assert warns() is (sentinel is not deployment.sentinels[-1])


def switch_over(deployment: Deployment, **options: Any) -> dict[str, Any]:
    return run_module("failover", sentinels=deployment.sentinel_addresses, master_name="mymaster", **options)


def wait_for_event(deployment: Deployment, event: str) -> None:
    deployment.wait_for(lambda: any(event in it.log_text() for it in deployment.sentinels), 120, event)


def wait_for_priority(deployment: Deployment, priority: int) -> None:
    def shown() -> set[int]:
        with deployment.sentinels[0].client() as client:
            return {row["slave-priority"] for row in client.sentinel_slaves("mymaster")}

    deployment.wait_for(lambda: shown() == {priority}, 60, "the priorities")


def test_disabled_config_stops_both_a_switchover_and_sentinel() -> None:
    with Deployment("redis-7.0", failover_timeout_ms=10_000, node_config=['rename-command CONFIG ""']) as deployment:
        old = deployment.master()
        moved = switch_over(deployment)
        assert (moved["outcome"], moved["error"], moved["changed"]) == ("refused", "command_unavailable", False)
        old.kill()
        wait_for_event(deployment, "-failover-abort-slave-timeout")
        assert "master" not in deployment.roles().values()


def test_disabled_config_leaves_a_coordinated_switchover_incomplete() -> None:
    with Deployment("valkey-9.1", down_after_ms=30_000, node_config=['rename-command CONFIG ""']) as deployment:
        old = deployment.master()
        moved = switch_over(deployment, timeout=40)
        assert (moved["strategy"], moved["outcome"]) == ("coordinated", "incomplete"), moved["msg"]
        assert old.port in [it.command("INFO")["master_port"] for it in deployment.replicas()]


def test_priority_0_on_every_node_suspends_automatic_failover_until_it_is_restored() -> None:
    with Deployment(sentinels=1, failover_timeout_ms=10_000) as deployment:
        old, replicas = deployment.master(), deployment.replicas()
        for node in deployment.nodes():
            node.command("CONFIG", "SET", "replica-priority", 0)
        wait_for_priority(deployment, 0)
        assert run_module("status_info", sentinels=deployment.sentinel_addresses)["status"] == "critical"
        assert switch_over(deployment)["error"] == "no_suitable_replica"
        old.pause()
        wait_for_event(deployment, "-failover-abort-no-good-slave")
        assert [it.command("INFO")["role"] for it in replicas] == ["slave", "slave"]
        for node in replicas:
            node.command("CONFIG", "SET", "replica-priority", 100)
        wait_for_event(deployment, "+promoted-slave")


def test_cordon_of_every_node_does_not_suspend_automatic_failover() -> None:
    with Deployment(sentinels=1) as deployment:
        run_module("cordon", sentinels=deployment.sentinel_addresses, hosts=["127.0.0.1"])
        wait_for_priority(deployment, 2_000_000_100)
        deployment.master().pause()
        wait_for_event(deployment, "+promoted-slave")
