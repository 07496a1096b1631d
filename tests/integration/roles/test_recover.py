# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The playbook `recover` finds the masters that need it, takes nodes from a group of the inventory, and leaves report and history."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path

import pytest

from lab import Deployment
from lab.faults.broken_deployments import deployment_with_passive_sentinels, write_keys
from lab.runners.playbooks import Workspace
from lab.servers.queries import NAME, keys_of, reported_master

HOSTS = ("127.0.0.2", "127.0.0.3", "127.0.0.4")


@pytest.fixture
def deployment() -> Iterator[Deployment]:
    """The first master is dead, and the Sentinels have forgotten its replica. The second one is healthy."""
    with deployment_with_passive_sentinels(masters=(NAME, "other"), replicas=1, host=HOSTS) as running:
        master, replica = running.nodes()
        write_keys(running, master, "key", [replica])
        master.kill()
        for sentinel in running.sentinels:
            sentinel.command("SENTINEL", "RESET", NAME)
        yield running


@pytest.mark.smoke
def test_recover_playbook_repairs_only_broken_master_and_writes_report_and_history(
    deployment: Deployment, workspace: Workspace, tmp_path: Path
) -> None:
    dead, replica = deployment.nodes()
    inventory = "localhost ansible_connection=local\n[redis]\n" + "".join(
        f"redis-{number} ansible_host={host}\n" for number, host in enumerate(HOSTS[:2])
    )
    variables = {
        "sentinels": ",".join(deployment.sentinel_addresses),
        "nodes": f"redis:{replica.port}",
        "history_file": str(tmp_path / "history"),
        "report_directory": str(tmp_path),
    }
    # After their reset, the Sentinels cannot show that the replica is current.
    run = workspace.run("recover.yml", {**variables, "accept_loss": True}, inventory=inventory)
    assert run.succeeded, run.stdout
    assert (deployment.master(), len(keys_of(replica))) == (replica, 20)
    assert {reported_master(it) for it in deployment.sentinels} == {replica.address}
    assert run.artifacts["redis_ha_recover"]["masters"][NAME]["outcome"] == "switched"
    (line,) = map(json.loads, (tmp_path / "history").read_text().splitlines())
    assert (line["outcome"], line["lossless"]) == ("switched", False)
    report = Path(run.artifacts["redis_ha_recover"]["report_files"]["markdown"]).read_text()
    assert "writes may be lost" in report
    assert f"{dead.address} (redis-0) does not answer. Before it starts" in report.replace("\\", "")
    assert "failback" not in run.stdout


def test_recover_promotes_nothing_when_refused_or_in_check_mode(
    deployment: Deployment, workspace: Workspace, tmp_path: Path
) -> None:
    replica = deployment.nodes()[1]
    variables = {"sentinels": ",".join(deployment.sentinel_addresses), "report_directory": str(tmp_path)}
    refused = workspace.run("recover.yml", variables)
    assert "no node of mymaster answers" in refused.message
    before_the_error = refused.stdout.rpartition("TASK [")[0]
    assert (before_the_error.count("set nodes"), refused.message.count("set nodes")) == (0, 1)
    named = {**variables, "master_name": NAME, "nodes": replica.address, "target": replica.address}
    planned = workspace.run("recover.yml", named, check=True)
    assert planned.succeeded, planned.stdout
    assert planned.artifacts["redis_ha_recover"]["masters"][NAME]["outcome"] == "planned"
    assert replica.command("ROLE")[0] == "slave"


@pytest.mark.parametrize("role", ["recover", "move_back"])
def test_recover_and_failback_roles_support_one_deployment_per_host(role, workspace, tmp_path):
    with (
        deployment_with_passive_sentinels(replicas=1, host=HOSTS) as one,
        deployment_with_passive_sentinels(replicas=1, host=HOSTS) as two,
    ):
        hosts = {}
        for name, it in (("one", one), ("two", two)):
            master, replica = it.nodes()
            write_keys(it, master, "key", [replica])
            hosts[name] = {"redis_ha_sentinels": it.sentinel_addresses}
            if role == "recover":
                master.kill()
                hosts[name]["recover_target"] = replica.address
            else:
                hosts[name]["move_back_targets"] = {NAME: replica.address}
        play = {"hosts": "all", "gather_facts": False, "roles": [f"redis_ha.sentinel.{role}"]}
        (tmp_path / "play.yml").write_text(json.dumps([play]))
        inventory = json.dumps({"all": {"hosts": hosts, "vars": {"redis_ha_run_once": False}}})
        run = workspace.run("play.yml", {}, project=tmp_path, inventory=inventory)
        assert run.succeeded, run.stdout
        for it in (one, two):
            assert {reported_master(sentinel) for sentinel in it.sentinels} == {it.nodes()[1].address}
