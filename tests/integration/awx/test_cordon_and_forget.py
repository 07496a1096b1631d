# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The playbooks `cordon` and `forget`, launched with the answers of their surveys."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from lab import Deployment
from lab.awx.jobs import api_launch_variables
from lab.runners.playbooks import PlaybookRun, Workspace
from lab.servers.replica_priority import priority, reset_priorities

HOSTS = ("127.0.0.2", "127.0.0.3", "127.0.0.4")
HOST = HOSTS[2]
CORDONED = 2_000_000_100
INVENTORY = f"localhost ansible_connection=local redis_ha_master_name=shop\nredis-c ansible_host={HOST}\n"
"""The name of one master is there for other playbooks."""


@pytest.fixture(scope="module")
def servers() -> Iterator[Deployment]:
    with Deployment(masters=("shop", "mail"), host=HOSTS, down_after_ms=10_000) as running:
        running.ask_every_second()
        yield running


@pytest.fixture
def deployment(servers: Deployment) -> Deployment:
    reset_priorities(servers)
    return servers


def job(workspace: Workspace, deployment: Deployment, name: str, check: bool = False, **answers: Any) -> PlaybookRun:
    variables = api_launch_variables(name, sentinels=deployment.sentinel_addresses[0], **answers)
    return workspace.run(f"{name}.yml", variables, inventory=INVENTORY, check=check)


def priorities(deployment: Deployment) -> list[int]:
    return [priority(node) for name in ("shop", "mail") for node in deployment.nodes(name) if node.host == HOST]


@pytest.mark.ci
def test_cordon_job_cordons_all_nodes_of_host_and_writes_report_and_history(
    deployment: Deployment, workspace: Workspace, tmp_path: Path
) -> None:
    history = tmp_path / "history.jsonl"
    run = job(workspace, deployment, "cordon", cordon_hosts="redis-c", master_name="", history_file=str(history))
    assert run.succeeded, run.stdout
    assert priorities(deployment) == [CORDONED, CORDONED]
    told = run.artifacts["redis_ha_cordon"]
    assert (told["changed"], told["error"], [node["cordoned"] for node in told["nodes"]]) == (True, None, [True, True])
    assert "2 cordoned" in Path(told["report_files"]["markdown"]).read_text()
    line = json.loads(history.read_text())
    assert (line["role"], line["outcome"], line["by"]) == ("cordon", "done", "operator")


def test_cordon_notes_appear_in_job_output_and_report(deployment, workspace):
    master = deployment.master("shop")
    run = job(workspace, deployment, "cordon", cordon_hosts=master.host, master_name="shop")
    assert run.succeeded, run.stdout
    assert f"Note: {master.address} stays the master of shop" in run.stdout
    assert "stays the master of shop" in Path(run.artifacts["redis_ha_cordon"]["report_files"]["markdown"]).read_text()


def test_cordon_changes_nothing_in_check_mode_or_without_confirmation(
    deployment: Deployment, workspace: Workspace
) -> None:
    planned = job(workspace, deployment, "cordon", check=True, cordon_hosts=HOST)
    assert planned.succeeded, planned.stdout
    assert "2 to be cordoned" in planned.stdout
    asked = {"sentinels": deployment.sentinel_addresses, "cordon_hosts": HOST, "confirm": True}
    unconfirmed = workspace.run("cordon.yml", asked)
    assert "2 to be cordoned" in unconfirmed.stdout
    assert (unconfirmed.status, unconfirmed.artifacts["redis_ha_cordon"]["changed"]) == ("failed", False)
    assert priorities(deployment) == [100, 100]


@pytest.mark.ci
def test_forget_job_removes_dead_replica_from_sentinel(workspace: Workspace) -> None:
    with Deployment(sentinels=1, down_after_ms=2000) as deployment:
        deployment.ask_every_second()
        (sentinel,), (kept, gone) = deployment.sentinels, deployment.replicas()

        def listed() -> dict[str, bool]:
            with sentinel.client() as client:
                return {row["name"]: row["is_sdown"] for row in client.sentinel_slaves("mymaster")}

        gone.stop()
        deployment.wait_for(lambda: listed()[gone.address], 30, "Sentinel to see the replica down")
        run = job(workspace, deployment, "forget", forget_servers=gone.address)
        assert run.succeeded, run.stdout
        assert set(listed()) == {kept.address}
    assert [it["address"] for it in run.artifacts["redis_ha_forget"]["forgotten"]] == [gone.address]
