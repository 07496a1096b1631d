# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Risks that outlast a switchover or a cordon: the run removes them, or says how to."""

from __future__ import annotations

import re
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.notes import warnings_of

from lab import Deployment
from lab.faults.broken_deployments import write_keys
from lab.faults.command_proxy import CommandFaultProxy
from lab.faults.outages import deployment_with_default_timers, module_arguments, shorten_down_after
from lab.faults.unwritable_config import unwritable_files
from lab.runners.modules import RunningModule, run_module
from lab.servers.queries import config_get, info, keys_of, reported_master


def warnings(result: dict[str, Any]) -> str:
    return " ".join(warnings_of(result))


@pytest.mark.timeout(300)
def test_coordinated_switchover_without_password_warns_and_explains_unblocking_sentinel() -> None:
    login = ["requirepass secret", "masterauth secret"]
    with deployment_with_default_timers(
        "valkey-9.1",
        node_config=login,
        node_auth=(None, "secret"),
        sentinel_master_config=["sentinel auth-pass {name} secret"],
    ) as deployment:
        a = deployment.master()
        assert "rejected" not in warnings(
            run_module("failover", **module_arguments(deployment, redis_password="secret", check_mode=True))
        )
        a.command("CONFIG", "SET", "masterauth", "")
        planned = run_module("failover", **module_arguments(deployment, strategy="coordinated", check_mode=True))
        assert (planned["outcome"], planned["strategy"]) == ("planned", "coordinated"), planned
        failed = run_module("failover", **module_arguments(deployment, strategy="coordinated"))
        for result in (planned, failed):
            assert re.search("without checking that node's masterauth, .* Set redis_password", warnings(result)), result
        assert failed["failed"]
        assert "no automatic failover of mymaster for 360 s" in warnings(failed), failed

        a.kill()
        shorten_down_after(deployment)
        deployment.wait_for(
            lambda: any("Next failover delay" in it.log_text() for it in deployment.sentinels),
            60,
            "Sentinel to postpone",
        )
        (command,) = re.findall(r"SENTINEL SET [^,.]+", warnings(failed))
        for sentinel in deployment.sentinels:
            sentinel.command(*command.split())
        deployment.wait_for(lambda: reported_master(deployment.sentinels[0]) != a.address, 150, "Sentinel's failover")


def leave_second_choice_behind(deployment: Deployment) -> set[str]:
    """Cut off the replica that Sentinel ranks between the best one and the master. Return the keys that it misses."""
    a, b, c = deployment.nodes()
    c.command("CONFIG", "SET", "masterauth", "wrong")
    c.command("CLIENT", "KILL", "TYPE", "master")
    return write_keys(deployment, a, "missed", [b])


def ranked(place: Any) -> list[str]:
    return [f"replica-priority {(100, 10, 50)[place.index]}"]


@pytest.mark.timeout(300)
@pytest.mark.timed
def test_after_a_killed_switchover_sentinel_does_not_promote_a_stale_second_choice() -> None:
    with deployment_with_default_timers(
        node_config=ranked, down_after_ms=10_000, failover_timeout_ms=15_000
    ) as deployment:
        _a, _b, c = deployment.nodes()
        keys = leave_second_choice_behind(deployment)
        with (
            CommandFaultProxy(deployment.addresses, "NO ONE") as wire,
            RunningModule("failover", **module_arguments(deployment, address_map=wire.address_map)) as running,
        ):
            running.process.communicate(timeout=120)
        assert wire.struck
        (master,) = deployment.wait_for(
            lambda: [it for it in deployment.nodes() if info(it)["role"] == "master"], 180, "Sentinel's failover"
        )
        assert master is not c
        assert keys_of(master) == keys


@pytest.mark.parametrize("may_set", [True, False])
def test_stale_non_target_replica_does_not_block_switchover_and_keeps_its_priority(may_set: bool) -> None:
    with deployment_with_default_timers(node_config=ranked) as deployment:
        _a, b, c = deployment.nodes()
        leave_second_choice_behind(deployment)
        if not may_set:
            c.command("ACL", "SETUSER", "default", "-config|set")
        result = run_module("failover", **module_arguments(deployment, timeout=15))
        assert (deployment.master(), result["lossless"], config_get(c, "replica-priority")) == (b, True, "50"), result
        assert (c.address in result["plan"]["steering"]) == may_set


def test_rerun_saves_cordon_or_uncordon_after_failed_config_rewrite() -> None:
    with deployment_with_default_timers(replicas=1, sentinels=1, host=["127.0.0.11", "127.0.0.12"]) as deployment:
        replica = deployment.nodes()[1]
        for state, priority in (("present", "2000000100"), ("absent", "100")):
            options = module_arguments(deployment, hosts=[replica.host], state=state)
            with unwritable_files(deployment):
                failed = [run_module("cordon", **options) for _run in range(2)]
            assert [it["changed"] for it in failed] == [True, False], failed
            assert all("and run this again" in it["notes"][-1] for it in failed), failed
            assert [run_module("cordon", **options)["changed"] for _run in range(2)] == [True, False]
            replica.restart()
            assert [config_get(replica, it) for it in ("replica-priority", "cluster-migration-barrier")] == [
                priority,
                "1",
            ]
            deployment.wait_for(lambda: info(replica)["master_link_status"] == "up", 30, "the link")


def test_the_plan_warns_that_node_redis_can_apply_writes_twice() -> None:
    with (
        deployment_with_default_timers("valkey-9.1", replicas=1, sentinels=1) as deployment,
        deployment.master().client() as client,
    ):
        for library in ("go-redis", "node-redis"):
            client.execute_command("CLIENT", "SETINFO", "LIB-NAME", library)
            client.set("key", 1)
            planned = run_module("failover", **module_arguments(deployment, check_mode=True))
            assert planned["outcome"] == "planned", planned
            assert ("can apply pipelined writes twice" in warnings(planned)) == (library == "node-redis")


def test_refusal_of_target_names_missing_redis_password_as_cause() -> None:
    with Deployment(
        "valkey-9.1",
        down_after_ms=30_000,
        node_config=("requirepass of-the-nodes", "masterauth of-the-nodes"),
        sentinel_master_config=("sentinel auth-pass {name} of-the-nodes",),
        node_auth=(None, "of-the-nodes"),
    ) as deployment:
        target = deployment.replicas()[0].address
        given = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", "target": target}
        refused = run_module("failover", **given, strategy="coordinated")
        assert (refused["error"], refused["msg"].count("for a password")) == ("target_not_steerable", 1)
        assert refused["remedy"] == "Export REDIS_PASSWORD, or set redis_password."
        assert run_module("failover", **given, redis_password="of-the-nodes")["outcome"] == "switched"
