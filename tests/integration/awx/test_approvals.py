# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What was approved is what runs, whether an approval node of AWX has waited or the prompt of `confirm`."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from integration.roles.test_rolling_keeps import site_of

from lab import Deployment, Process
from lab.awx.jobs import WORKFLOWS, Workflow, api_launch_variables
from lab.releases.records import HOSTS, inventory_for_examples
from lab.runners.modules import run_module
from lab.runners.playbooks import PlaybookRun, Workspace
from lab.runners.prompt import paused_at_confirmation
from lab.runners.remedies import strip_slow_save_warnings
from lab.servers.replica_priority import priorities_seen_by_sentinels


@pytest.fixture
def deployment() -> Iterator[Deployment]:
    with Deployment(host=HOSTS, down_after_ms=5000) as started:
        started.ask_every_second()
        yield started


def plan_of(run: PlaybookRun) -> dict[str, Any]:
    assert run.succeeded, run.stdout
    plan: dict[str, Any]
    (plan,) = (artifact for name, artifact in run.artifacts.items() if name.startswith("redis_ha_plan_of_"))
    return plan


def listed(sentinel: Process) -> dict[str, bool]:
    """Whether the Sentinel sees each of its replicas down."""
    with sentinel.client() as client:
        return {row["name"]: row["is_sdown"] for row in client.sentinel_slaves("mymaster")}


def let_die(deployment: Deployment, replica: Process) -> None:
    replica.kill()
    asked: dict[str, Any] = {"sentinels": deployment.sentinel_addresses, "dead_for": 1, "check_mode": True}
    deployment.wait_for(
        lambda: all(listed(sentinel)[replica.address] for sentinel in deployment.sentinels), 60, "s_down"
    )
    deployment.wait_for(
        lambda: replica.address in str(run_module("forget", **asked)["forgotten"]), 60, "dead_for to pass"
    )


def test_forget_refuses_when_another_replica_dies_during_confirmation_prompt(
    deployment: Deployment, workspace: Workspace
) -> None:
    """The role gets its variables as parameters, which must also reach its second plan."""
    first, second = deployment.replicas()
    let_die(deployment, first)
    given = {"redis_ha_sentinels": deployment.sentinel_addresses, "forget_dead_for": 1, "forget_confirm": True}
    play = {"hosts": "localhost", "gather_facts": False, "roles": [{"role": "redis_ha.sentinel.forget", **given}]}
    (workspace.folder / "play.yml").write_text(json.dumps([play]))
    with paused_at_confirmation(workspace, "play.yml", {}) as run:
        let_die(deployment, second)
    assert (run.status, f"forget {second.address}" in run.after) == (2, True), run.after
    assert set(listed(deployment.sentinels[0])) == {first.address, second.address}


def test_rolling_maintenance_refuses_host_added_after_approved_plan(
    deployment: Deployment, workspace: Workspace, tmp_path: Path
) -> None:
    (tmp_path / "tasks.yml").write_text(json.dumps([{"name": "Own task", "ansible.builtin.debug": {}}]))
    workflow = Workflow(
        "Sentinel rolling maintenance window",
        workspace,
        {},
        sentinels=deployment.sentinel_addresses[0],
        rolling_maintenance_tasks=str(tmp_path / "tasks.yml"),
        rolling_state_file=str(tmp_path / "state.json"),
        rolling_hosts="due",
    )
    first, second = deployment.replicas()
    approved = f"{inventory_for_examples(workspace)}[due]\n{first.host}\n"
    assert f"maintain {first.host}" in plan_of(*workflow.run("plan", approved))["changes"]
    (refused,) = workflow.run("maintenance", f"{approved}{second.host}\n")
    assert f"maintain {second.host}" in refused.message
    assert (refused.results("Own task"), (tmp_path / "state.json").exists()) == ([], False)
    (run,) = workflow.run("maintenance", approved)
    assert (plan_of(run), len(run.results("Own task"))) == ({}, 1)


def test_failback_job_restores_old_master_despite_inherited_survey_answers(
    deployment: Deployment, workspace: Workspace
) -> None:
    master, target = deployment.master(), deployment.replicas()[0]
    answers = {
        "master_name": "mymaster",
        "target": target.address,
        "expected_master": master.address,
        "sentinels": deployment.sentinel_addresses[0],
    }
    workflow = Workflow("Sentinel maintenance window", workspace, {}, **answers)
    assert plan_of(*workflow.run("precheck"))
    workflow.run("failover")
    assert deployment.master() is target
    deployment.wait_ready()
    run = workspace.run(
        "move_back.yml",
        {**api_launch_variables("move_back"), **workflow.artifacts, **api_launch_variables("workflow", **answers)},
    )
    assert (run.succeeded, "WARNING" in strip_slow_save_warnings(run.stdout)) == (True, False), run.stdout
    assert "possible secrets" not in run.stdout
    assert deployment.master() is master


def test_job_takes_master_from_limit_group_and_suggests_limit_when_missing(
    deployment: Deployment, workspace: Workspace
) -> None:
    group = f"[shop]\nredis-1\n[shop:vars]\nredis_ha_sentinels={deployment.sentinel_addresses[0]}\nredis_ha_master_name=mymaster\n"
    refusal = workspace.run("precheck.yml", api_launch_variables("precheck"), inventory=group).message
    assert ("set redis_ha_master_name" in refusal, "as with --limit shop." in refusal) == (True, True), refusal
    assert 'answer the question "Name of the master"' in refusal
    assert workspace.run(
        "precheck.yml", api_launch_variables("precheck"), inventory=group, options="--limit shop"
    ).succeeded


@pytest.mark.parametrize("playbook", ["failover", "drain"])
def test_confirmed_replica_is_promoted_even_if_priorities_change_during_prompt(
    playbook: str, deployment: Deployment, workspace: Workspace
) -> None:
    def prefer(replica: Process, value: int) -> None:
        replica.command("CONFIG", "SET", "replica-priority", value)
        deployment.wait_for(lambda: priorities_seen_by_sentinels(deployment, replica) == {value}, 30, "the priority")

    confirmed, other = deployment.replicas()
    prefer(confirmed, 50)
    asked = {"drain_hosts": deployment.master().host} if playbook == "drain" else {"master_name": "mymaster"}
    with paused_at_confirmation(
        workspace, f"redis_ha.sentinel.{playbook}", {"sentinels": deployment.sentinel_addresses, **asked}
    ) as run:
        prefer(other, 10)
    assert (run.status, deployment.master()) == (0, confirmed), run.after


@pytest.mark.parametrize("playbook", ["failover", "drain"])
def test_playbook_refuses_when_master_changes_during_confirmation_prompt(
    playbook: str, deployment: Deployment, workspace: Workspace
) -> None:
    confirmed, other = deployment.replicas()
    connection: dict[str, Any] = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster"}
    history = workspace.folder / "history"
    asked = {
        "failover": {"prefer": confirmed.host, "history_file": str(history)},
        "drain": {"drain_hosts": f"{deployment.master().host},{other.host}"},
    }[playbook]
    with paused_at_confirmation(workspace, f"redis_ha.sentinel.{playbook}", {**connection, **asked}) as run:
        assert run_module("failover", **connection, target=other.address)["outcome"] == "switched"
        deployment.wait_ready()
    assert (run.status, deployment.master()) == (2, other), run.after
    if playbook == "failover":
        assert json.loads(history.read_text())["error"] == "expected_master_mismatch"
    else:
        assert f"move mymaster from {other.address}" in run.after


def test_the_everyday_workflow_finishes_a_job_that_left_no_master(workspace: Workspace) -> None:
    """The job was cancelled after the demotion. Sentinel would need minutes to promote a replica."""
    with Deployment(host=HOSTS, down_after_ms=300_000) as three:
        three.ask_every_second()
        planned = three.replicas()[0]
        three.master().command("REPLICAOF", planned.host, planned.port)
        answers = {"sentinels": three.sentinel_addresses[0], "master_name": "mymaster", "target": planned.address}
        workflow = Workflow("Sentinel switchover", workspace, {}, **answers, failover_save_roles="true")
        for node in ("precheck", "failover"):
            (run,) = workflow.run(node)
            assert run.succeeded, run.stdout
        assert three.master() is planned


def test_printed_survey_answers_undo_failback_between_nodes_on_same_host(workspace: Workspace) -> None:
    with Deployment(down_after_ms=30_000) as one_host:
        one_host.ask_every_second()
        master, replica = one_host.master(), one_host.replicas()[0]
        answers = {"sentinels": one_host.sentinel_addresses[0], "move_back_targets": f"mymaster={replica.address}"}
        run = workspace.run("move_back.yml", api_launch_variables("move_back", **answers))
        assert one_host.master() is replica, run.stdout
        (printed,) = re.findall(r"launch Sentinel move back with ([^\"\r\n]*)", run.stdout)
        one_host.wait_ready()
        run = workspace.run(
            "move_back.yml", api_launch_variables("move_back", **dict(it.split("=", 1) for it in printed.split()))
        )
        assert (run.succeeded, one_host.master()) == (True, master), run.stdout


def test_failback_of_a_rolling_job_is_a_workflow_on_the_same_inventory_and_its_artifact_is_true(workspace, tmp_path):
    with site_of(workspace, tmp_path) as site:
        master, given = site.nodes[0], {"rolling_hosts": "redis-1", "awx_job_id": 7}
        run = site.roll(**given)
        artifact = run.artifacts["redis_ha_rolling"]
        assert (artifact["failed"], artifact["changed"]) == (False, True), run.stdout
        assert "Warning: AWX may delete the state file" in run.stdout
        (name, printed) = re.findall(r"failback  In AWX, launch (.*) with ([^\"\r\n]*)", run.stdout)[0]
        assert "awx_setup_hosts_inventory" in WORKFLOWS[name]["inventory"]
        workflow = Workflow(name, workspace, {}, **dict(it.split("=", 1) for it in printed.split()))
        for node in ("plan", "failback"):
            (job,) = workflow.run(node)
            assert job.succeeded, job.stdout
        assert site.deployment.master() is master
        again = site.roll(rolling_give_back=True, **given)
        assert (again.succeeded, "failback  " in again.stdout) == (True, False), again.stdout
