# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""An edit of a node's file that waits for a restart survives every run that reports no change."""

from __future__ import annotations

from typing import Any

import pytest

from lab import Deployment
from lab.faults.command_proxy import CommandFaultProxy
from lab.faults.unwritable_config import unwritable_files
from lab.runners.modules import RunningModule, run_module
from lab.runners.remedies import follow_remedy
from lab.servers.binaries import specs_to_test

HOSTS = ("127.0.0.2", "127.0.0.3", "127.0.0.4")
SERVERS = specs_to_test("redis-6.0", "redis-6.2", "redis-7.0", "redis-8.2", "valkey-9.1")


def ask(deployment: Deployment, module: str = "failover", **options: Any) -> dict[str, Any]:
    name = {} if module == "drain" else {"master_name": "mymaster"}
    return run_module(module, sentinels=deployment.sentinel_addresses, **name, **options)


def files(deployment: Deployment) -> list[str]:
    return [node.config_path.read_text() for node in deployment.nodes()]


def edit(deployment: Deployment) -> list[str]:
    for node in deployment.nodes():
        node.config_path.write_text(node.config_path.read_text() + "maxmemory 123456789\n")
    return files(deployment)


def are_roles_saved(deployment: Deployment) -> bool:
    master = deployment.master()
    wanted = [[] if node is master else [f"replicaof {master.host} {master.port}"] for node in deployment.nodes()]
    return [
        [line.replace('"', "") for line in text.splitlines() if line.startswith("replicaof ")]
        for text in files(deployment)
    ] == wanted


@pytest.mark.parametrize("server", SERVERS)
@pytest.mark.ci
def test_runs_reporting_no_change_keep_manual_config_file_edits(server: str) -> None:
    with Deployment(server, host=HOSTS) as deployment:
        old = deployment.master()
        assert ask(deployment, avoid=[old.host])["outcome"] == "switched"
        deployment.wait_ready()
        edited = edit(deployment)
        results = [
            ask(deployment, avoid=[old.host]),
            ask(deployment, target=deployment.master().address),
            ask(deployment, expected_master=old.address),
            ask(deployment, "drain", hosts=[old.host]),
            ask(deployment, "replica", address=old.address),
            ask(deployment, "recover"),
            ask(deployment, "forget"),
            ask(deployment, "health_check"),
        ]
        assert [result["changed"] for result in results] == [False] * len(results), results
        assert files(deployment) == edited
        saved = ask(deployment, avoid=[old.host], save_roles=True)
        assert (saved["outcome"], saved["changed"]) == ("unchanged", True)
        assert all(text not in edited for text in files(deployment))


@pytest.mark.parametrize("server", ["redis-7.0", "redis-8.2"])
def test_rerun_saves_unsaved_replication_roles_and_reports_changed_once(server: str) -> None:
    with Deployment(server, host=HOSTS) as deployment:
        with unwritable_files(deployment):
            assert ask(deployment, avoid=[HOSTS[0]])["error"] == "left_to_do"
        assert ask(deployment, avoid=[HOSTS[0]], check_mode=True)["changed"]
        assert not are_roles_saved(deployment)
        assert [ask(deployment, avoid=[HOSTS[0]])["changed"] for _run in range(2)] == [True, False]
        assert are_roles_saved(deployment)


@pytest.mark.timed
def test_rerun_of_drain_killed_at_promotion_saves_new_roles_to_config_files() -> None:
    with Deployment("redis-7.0", replicas=1, host=HOSTS) as deployment:
        (replica,) = deployment.replicas()
        options = {"sentinels": deployment.sentinel_addresses, "hosts": [HOSTS[0]]}
        with (
            CommandFaultProxy(deployment.addresses, "REPLICAOF NO ONE", delivered=True) as tripwire,
            RunningModule("drain", **options, address_map=tripwire.address_map, promotion="program") as killed,
        ):
            killed.process.communicate(timeout=60)
        deployment.wait_ready()
        assert (deployment.master(), are_roles_saved(deployment)) == (replica, False)
        assert not run_module("drain", **options, rewrite_config=False)["changed"]
        assert [run_module("drain", **options)["changed"] for _run in range(2)] == [True, False]
        assert are_roles_saved(deployment)


def test_remedy_for_failed_config_rewrite_saves_roles_on_redis_6_0() -> None:
    with Deployment("redis-6.0", host=HOSTS) as deployment:
        with unwritable_files(deployment):
            result = ask(deployment)
        assert not are_roles_saved(deployment)
        follow_remedy(result["remedy"], *deployment.nodes())
        assert are_roles_saved(deployment)
