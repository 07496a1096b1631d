# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The playbook `recover` holds before it asks or refuses, shows the comparison, and makes only the approved recovery."""

from __future__ import annotations

import json
import re
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest

from lab import Deployment, Process
from lab.awx.jobs import Workflow
from lab.faults.broken_deployments import deployment_with_passive_sentinels, point_at_dead_master, write_keys
from lab.faults.node_faults import allow_sentinel_role_changes
from lab.faults.outages import (
    APPEND_ONLY,
    assert_fully_recovered,
    cut_replication_link,
    deployment_with_default_timers,
)
from lab.releases.records import HOSTS
from lab.runners.modules import RunningModule, run_module
from lab.runners.playbooks import PlaybookRun, Workspace
from lab.runners.prompt import paused_at_confirmation
from lab.servers.queries import NAME, config_get, info, keys_of, reported_master

PLAYBOOK = "redis_ha.sentinel.recover"


@pytest.fixture
def deployment() -> Iterator[Deployment]:
    """The Sentinels wait until `allow_sentinel_role_changes`, because on a busy machine they would act before Ansible has started."""
    with deployment_with_passive_sentinels(host=HOSTS) as running:
        master, *replicas = running.nodes()
        write_keys(running, master, "shared", replicas)
        yield running


def asked(deployment: Deployment, **options: Any) -> dict[str, Any]:
    return {"sentinels": ",".join(deployment.sentinel_addresses), "master_name": NAME, **options}


def diverge(deployment: Deployment, node: Process) -> set[str]:
    """Make a replica a second master with writes of its own. Return all its keys."""
    node.command("REPLICAOF", "NO", "ONE")
    write_keys(deployment, node, "own", count=37)
    return keys_of(node)


def is_held(node: Process) -> bool:
    with node.client() as client:
        return bool(client.config_get("masteruser")["masteruser"])


def result_of(run: PlaybookRun) -> dict[str, Any]:
    assert NAME in run.artifacts["redis_ha_recover"]["masters"], run.stdout
    result: dict[str, Any] = run.artifacts["redis_ha_recover"]["masters"][NAME]
    return result


def test_workflow_protects_diverged_node_shows_data_loss_and_recovers_after_approval(
    deployment: Deployment, workspace: Workspace
) -> None:
    master, second, replica = deployment.nodes()
    keys = diverge(deployment, second)
    write_keys(deployment, master, "later", [replica])
    workflow = Workflow(
        "Sentinel recovery", workspace, {}, **asked(deployment, target=second.address, accept_loss="true")
    )
    (planned,) = workflow.run("plan")
    assert planned.succeeded, planned.stdout
    assert (result_of(planned)["outcome"], result_of(planned)["held"]) == ("planned", [second.address])
    assert master.address in planned.artifacts["redis_ha_report"]["headline"], "the node that loses its data"
    assert {reported_master(sentinel) for sentinel in deployment.sentinels} == {master.address}
    allow_sentinel_role_changes(deployment)
    deployment.wait_for(lambda: info(second)["role"] == "slave", 90, "Sentinel to demote the second master")
    (run,) = workflow.run("recover")
    assert run.succeeded, run.stdout
    assert (deployment.master(), keys_of(second), is_held(second)) == (second, keys, False)


@pytest.mark.parametrize(("change", "approver"), [("loss", "prompt"), ("more writes", "workflow")])
def test_recover_refuses_when_data_loss_differs_from_approved_plan(
    approver: str, change: str, deployment: Deployment, workspace: Workspace
) -> None:
    master, newest, stale = deployment.nodes()
    point_at_dead_master(stale)
    write_keys(deployment, master, "later", [newest])
    master.kill()
    options = asked(deployment, accept_loss="true", target=newest.address)
    discarded = [stale.address] * (change == "more writes")
    if discarded:
        diverge(deployment, stale)
    if approver == "workflow":
        workflow = Workflow("Sentinel recovery", workspace, {}, **options)
        (planned,) = workflow.run("plan")
        assert (result_of(planned)["outcome"], result_of(planned)["discarded"]) == ("planned", discarded), (
            planned.stdout
        )
        diverge(deployment, stale)
        (run,) = workflow.run("recover")
        assert (run.status, run.result("Fail if the plan is not")["error"]) == ("failed", "plan_changed")
        headline = run.artifacts["redis_ha_report"]["headline"]
        assert headline.startswith("The run differs from the approved plan: it would"), headline
        assert "may lose writes" not in headline
    else:
        with paused_at_confirmation(workspace, PLAYBOOK, options) as prompted:
            diverge(deployment, stale)
        assert (prompted.status, "plan_changed" in prompted.after) == (2, True), prompted.after
    assert {reported_master(sentinel) for sentinel in deployment.sentinels} == {master.address}
    assert (info(stale)["role"], len(keys_of(stale))) == ("master", 57)


def test_diverged_node_is_protected_before_prompt_and_keeps_data_with_keep_diverged(
    deployment: Deployment, workspace: Workspace
) -> None:
    master, second, _replica = deployment.nodes()
    keys = diverge(deployment, second)
    options = asked(deployment, target=master.address, keep_diverged=True)
    assert result_of(workspace.run("recover.yml", options, check=True))["endangered"] == [second.address]
    assert not is_held(second)
    with paused_at_confirmation(workspace, PLAYBOOK, options, answer="no") as declined:
        assert is_held(second)
    assert (declined.status, is_held(second), "Nothing was changed" in declined.after) == (2, True, False)
    assert result_of(workspace.run("recover.yml", options))["kept"] == [second.address]
    assert (info(second)["role"], keys_of(second)) == ("slave", keys)


def test_a_declined_plan_leaves_no_hold_on_the_replica_that_sentinel_promotes(workspace: Workspace) -> None:
    with deployment_with_default_timers(down_after_ms=600_000) as deployment:
        master, *replicas = deployment.nodes()
        write_keys(deployment, master, "key", replicas)
        master.kill()
        with paused_at_confirmation(workspace, PLAYBOOK, asked(deployment), answer="no") as declined:
            assert list(map(is_held, replicas)) == [False, False]
        assert (declined.status, "Nothing was changed" in declined.after) == (2, True)
        assert [(info(node)["role"], config_get(node, "replica-priority")) for node in replicas] == [
            ("slave", "100")
        ] * 2


def test_recover_playbook_protects_master_given_in_nodes_but_unknown_to_sentinels(
    deployment: Deployment, workspace: Workspace
) -> None:
    master, second, replica = deployment.nodes()
    diverge(deployment, second)
    write_keys(deployment, master, "later", [replica])
    for sentinel in deployment.sentinels:
        sentinel.command("SENTINEL", "RESET", NAME)
    deployment.wait_for(
        lambda: run_module("status_info", **asked(deployment))["masters"][NAME]["status"] == "ok",
        90,
        "a healthy status",
    )
    run = workspace.run("recover.yml", asked(deployment, master_name="", nodes=second.address))
    assert (run.status, result_of(run)["error"], is_held(second)) == ("failed", "target_needed", True)


def test_recover_playbook_compares_and_protects_diverged_data_with_all_sentinels_down(
    deployment: Deployment, workspace: Workspace
) -> None:
    master, second, replica = nodes = deployment.nodes()
    diverge(deployment, second)
    write_keys(deployment, master, "later", [replica])
    options = asked(deployment, nodes=[node.address for node in nodes])
    for sentinel in deployment.sentinels:
        sentinel.kill()
    run = workspace.run("recover.yml", options)
    assert (run.status, is_held(second)) == ("failed", True)
    assert shows_the_comparison(run.stdout), run.stdout


def test_recover_plan_warns_of_growing_data_loss_and_real_run_recounts_keys(deployment: Deployment) -> None:
    master, second, replica = deployment.nodes()
    diverge(deployment, second)
    write_keys(deployment, master, "later", [replica])
    options = asked(deployment, target=master.address, accept_loss=True)
    with RunningModule("recover", **options, _plan_only=True) as running:
        deployment.wait_for(
            lambda: second.command("INCR", "count") and running.process.poll() is not None, 60, "the plan"
        )
        planned = running.result()
    assert (planned["growing"], "may grow" in planned["lossless_reason"]) == ([second.address], True), planned
    write_keys(deployment, second, "more", count=62)
    result = run_module("recover", **options, _approved=[master.address, second.address])
    assert result["discarded"] == [second.address]
    assert any("100 only on" in line for line in result["table"]), result


def test_refused_recovery_workflow_prints_survey_answers_and_working_command(
    deployment: Deployment, workspace: Workspace
) -> None:
    _master, second, _replica = deployment.nodes()
    keys = diverge(deployment, second)
    write_keys(deployment, deployment.nodes()[0], "later", count=1)
    (refused,) = Workflow("Sentinel recovery", workspace, {}, **asked(deployment)).run("plan")
    assert f"Sentinel recovery again with target={second.address} keep_diverged=true" in refused.stdout
    status, output = workspace.type(result_of(refused)["remedy_commands"][0])
    assert (status, deployment.master(), keys_of(second)) == (0, second, keys), output
    (last,) = re.findall(r"^ +(ansible-playbook .*accept_loss=true.*?)\r?$", output, re.MULTILINE)
    status, output = workspace.type(last)
    assert (status, any(map(is_held, deployment.nodes()))) == (0, False), output


def shows_the_comparison(output: str) -> bool:
    """Whether a line that is not JSON has the number of keys that only the second master has."""
    return any(re.search(r"\b37 .*only", line) and '"' not in line for line in output.splitlines())


@pytest.mark.parametrize("way", ["away", "delegate"])
def test_recover_prints_data_comparison_when_run_remotely_or_delegated(
    way: str, deployment: Deployment, workspace: Workspace, tmp_path: Path
) -> None:
    master, second, replica = deployment.nodes()
    diverge(deployment, second)
    write_keys(deployment, master, "later", [replica])
    ssh = tmp_path / "ssh"
    ssh.write_text('#!/bin/sh\nfor command; do :; done\nexec sh -c "$command"\n')
    ssh.chmod(0o755)
    (tmp_path / "hosts").write_text(
        f"away ansible_ssh_executable={ssh} ansible_python_interpreter={workspace.python}\n"
    )
    line = f"ansible {way} -m {PLAYBOOK} -a '{json.dumps(asked(deployment, brief=True))}'"
    if way == "delegate":
        line = f"ansible-playbook {PLAYBOOK} -e '{json.dumps(asked(deployment, redis_ha_delegate_to='away'))}'"
    status, output = workspace.type(f"{line} -i {tmp_path}/hosts")
    assert (status, is_held(second), shows_the_comparison(output)) == (2, True, True), output


def test_playbook_without_approval_waits_for_master_after_refused_plan(workspace: Workspace) -> None:
    with deployment_with_default_timers(quorum=3, node_config=APPEND_ONLY) as deployment, ThreadPoolExecutor() as pool:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "replicated", [b, c])
        cut_replication_link(deployment, b, 0)
        cut_replication_link(deployment, c, 7)
        keys |= write_keys(deployment, a, "missed")
        deployment.sentinels[0].kill()
        a.kill()
        for replica in (b, c):
            replica.command("CONFIG", "SET", "masterauth", "")
        has_planned = threading.Event()

        def notice(event: dict[str, Any]) -> None:
            if event.get("event_data", {}).get("task") == "Show the plan":
                has_planned.set()

        def polls() -> int:
            return int(b.command("INFO", "commandstats")["cmdstat_role"]["calls"])

        running = pool.submit(workspace.run, "recover.yml", asked(deployment), on_event=notice)
        deployment.wait_for(has_planned.is_set, 120, "the plan")
        enough = polls() + 6
        deployment.wait_for(lambda: running.done() or polls() >= enough, 120, "the run to wait")
        a.start()
        run = running.result()
        assert (run.succeeded, result_of(run)["outcome"]) == (True, "unchanged"), run.stdout
        assert_fully_recovered(deployment, a, keys)
