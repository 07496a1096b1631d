# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Switchovers from a far or stalled controller. Real servers."""

from __future__ import annotations

from typing import Any

import pytest

from lab import Deployment
from lab.faults.interrupted_run import run_failover_with_hooks
from lab.faults.latency import LatencyProxy
from lab.faults.stall import stall_after
from lab.runners.modules import run_in_subprocess, run_module
from lab.servers.deployment import ServerPlacement

HOSTS = ("127.0.0.2", "127.0.0.3", "127.0.0.4")
STALL = stall_after("SENTINEL FAILOVER mymaster", 0.3)


def options(deployment: Deployment, **more: Any) -> dict[str, Any]:
    return {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", **more}


def first_replica_preferred(place: ServerPlacement) -> list[str]:
    return [f"replica-priority {1 if place.index == 1 else 100}"]


@pytest.mark.timed
@pytest.mark.parametrize("only_one_sentinel", [False, True])
def test_far_module_promotes_and_forecasts_its_pause(only_one_sentinel: bool) -> None:
    with Deployment(down_after_ms=10_000) as deployment:
        far = deployment.sentinel_addresses[-1:] if only_one_sentinel else None
        with LatencyProxy(deployment.addresses, 55, far) as proxy:
            planned = run_module("failover", check_mode=True, **options(deployment, address_map=proxy.address_map))
            result = run_in_subprocess("failover", **options(deployment, address_map=proxy.address_map))
    assert (result["promotion"], result["lossless"]) == ("program", True), result["promotion_reason"]
    assert 0.5 < planned["plan"]["expected_write_stop_ms"] / result["write_gap_ms"] < 2
    assert any("near the servers" in note for note in planned["notes"])


@pytest.mark.timed
def test_far_module_reopens_the_connections_that_timed_out_while_it_waited_for_sentinel() -> None:
    with (
        Deployment(node_config=["timeout 2"], down_after_ms=10_000) as deployment,
        LatencyProxy(deployment.addresses, 60) as proxy,
    ):
        result = run_in_subprocess("failover", **options(deployment, address_map=proxy.address_map))
    assert (result["outcome"], result["lossless"]) == ("switched", True), result


@pytest.mark.timed
def test_far_drain_promotes_although_the_masters_share_their_epochs() -> None:
    with (
        Deployment(masters=("a", "b", "c"), replicas=1, host=HOSTS, down_after_ms=10_000) as deployment,
        LatencyProxy(deployment.addresses, 55) as proxy,
    ):
        for host in HOSTS[:2]:
            deployment.wait_ready()
            result = run_in_subprocess(
                "drain", sentinels=deployment.sentinel_addresses, hosts=[host], address_map=proxy.address_map
            )
            moved = [(it["promotion"], it["lossless"]) for it in result["masters"] if it["outcome"] != "unchanged"]
            assert set(moved) == {("program", True)}, result


@pytest.mark.ci
def test_stall_does_not_promote_a_replica_without_persistence() -> None:
    def lines(place: ServerPlacement) -> list[str]:
        return ["replica-priority 1" if place.index == 1 else "appendonly yes"]

    with Deployment(node_config=lines, down_after_ms=30_000) as deployment:
        deployment.ask_every_second()
        _master, volatile, durable = deployment.nodes()
        result = run_in_subprocess("failover", environment=STALL, **options(deployment))
        assert (result["outcome"], result["promotion"]) == ("switched", "sentinel"), result
        assert deployment.master() is durable
        assert "replica-priority 1\n" in volatile.config_path.read_text()


def test_run_that_rewrites_no_file_warns_if_sentinel_has_saved_a_raised_priority() -> None:
    with Deployment("redis-7.0", down_after_ms=30_000) as deployment:
        deployment.ask_every_second()
        _master, other, target = deployment.nodes()
        asked = options(deployment, target=target.address, promotion="sentinel", rewrite_config=False)
        result = run_module("failover", **asked)
        assert result["outcome"] == "switched", result
        assert "replica-priority 1000000100\n" in other.config_path.read_text()
        assert any(f"file of {other.address}" in it and "change it to 100." in it for it in result["notes"]), result


def test_headline_names_both_pauses_if_sentinel_promotes_on_an_avoided_host() -> None:
    with Deployment(node_config=first_replica_preferred, host=HOSTS, down_after_ms=10_000) as deployment:
        deployment.ask_every_second()
        master, avoided, other = deployment.nodes()
        result = run_in_subprocess(
            "failover", environment=STALL, **options(deployment, avoid=[master.host, avoided.host])
        )
        assert deployment.master() is other
    assert f"writes paused twice, for up to {result['write_gap_ms']:g} ms each" in result["msg"]


@pytest.mark.timed
@pytest.mark.parametrize("moment", ["announced", "promote"])
def test_result_is_true_after_a_stall_until_sentinel_is_about_to_fail_over(moment: str) -> None:
    """Sentinel asks for the role 20 s and 30 s after it first saw a replica, and calls that down after 25 s."""
    with Deployment(down_after_ms=5000) as deployment:
        target = deployment.replicas()[0]

        def rows() -> list[dict[str, str]]:
            replies = (it.command("SENTINEL", "MASTER", "mymaster") for it in deployment.sentinels)
            return [dict(zip(it[::2], it[1::2], strict=True)) for it in replies]

        def is_overdue() -> bool:
            return sum(it["role-reported"] == "slave" and int(it["role-reported-time"]) > 21_000 for it in rows()) >= 2

        def stall(_run: object) -> None:
            deployment.wait_for(is_overdue, 60, "a quorum to have seen a replica for 21 s")

        def has_seen_a_master() -> bool:
            # A Sentinel that has just taken up a new master may not be connected to it yet.
            return all(it["role-reported"] == "master" and "disconnected" not in it["flags"] for it in rows())

        result = run_failover_with_hooks({moment: stall}, options(deployment, target=target.address))
        assert result["promotion"] == "program", result["promotion_reason"]
        deployment.wait_for(has_seen_a_master, 60, "a fresh INFO")
        seen = {(it["flags"], int(it["port"])) for it in rows()}
    has_stayed = seen == {("master", target.port)}
    assert has_stayed or not result["lossless"], seen
    # After its last check, the run can only report the failover.
    assert has_stayed or moment == "promote", seen


@pytest.mark.timed
def test_replica_that_restarts_as_an_empty_master_is_demoted_before_another_is_promoted() -> None:
    with Deployment(node_config=["repl-diskless-sync-delay 0"], down_after_ms=30_000) as deployment:
        old, target, other = deployment.nodes()
        old.command("SET", "kept", 1)
        old.command("CONFIG", "SET", "repl-diskless-sync", "yes", "repl-diskless-sync-delay", 60)
        roles = []

        def restart_empty(_run: object) -> None:
            lines = target.config_path.read_text().splitlines(keepends=True)
            target.config_path.write_text("".join(it for it in lines if not it.startswith("replicaof")))
            target.come_back_empty()
            deployment.wait_for(lambda: old.log_text().count("Finished with success"), 30, "a full sync")

        hooks = {"announced": restart_empty, "promoted": lambda _run: roles.append(target.command("ROLE")[0])}
        result = run_failover_with_hooks(hooks, options(deployment, target=target.address))
        assert (roles, result["lossless"]) == (["slave"], False), result["promotion_reason"]
        assert other.command("GET", "kept") == "1"


@pytest.mark.timed
@pytest.mark.parametrize("replicas", [1, 2])
def test_far_run_keeps_the_leader_from_promoting_a_target_that_has_restarted_empty(replicas: int) -> None:
    with (
        Deployment(replicas=replicas, node_config=["repl-diskless-sync-delay 0"], down_after_ms=10_000) as deployment,
        LatencyProxy(deployment.addresses, 40) as proxy,
    ):
        old, target, *_others = deployment.nodes()
        old.command("SET", "kept", 1)

        def restart_empty(_run: object) -> None:
            target.come_back_empty()
            with target.client() as client:
                deployment.wait_for(lambda: len(client.client_list("pubsub")) == 3, 10, "the Sentinels' links")

        asked = options(deployment, target=target.address, address_map=proxy.address_map)
        result = run_failover_with_hooks({"trigger": restart_empty}, asked)
        assert result["outcome"] == ("aborted" if replicas == 1 else "switched"), result
        assert deployment.master().command("GET", "kept") == "1"
        assert not any("+failover-state-wait-promotion" in it.log_text() for it in deployment.sentinels)
