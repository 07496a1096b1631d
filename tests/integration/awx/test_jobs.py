# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The playbooks of `awx/` work as AWX runs them.

The answers of a survey are extra variables, the secrets of a credential are in the environment, and results are handed to the next job.
"""

from __future__ import annotations

import json
import re
import secrets
import subprocess
import time
from collections.abc import Iterator
from datetime import datetime
from pathlib import Path
from typing import Any

import pytest
from jinja2 import Template

from lab import Deployment, Process
from lab.awx import jobs
from lab.awx.jobs import Workflow, survey_answers
from lab.checkout import CHECKOUT
from lab.releases.records import HOSTS
from lab.runners.playbooks import PlaybookRun, ProcessListScanner, Workspace, files_containing
from lab.servers.replica_priority import priorities_seen_by_sentinels

NODE_PASSWORD = f"node-{secrets.token_hex(12)}"
SENTINEL_PASSWORD = f"sentinel-{secrets.token_hex(12)}"
VAULT_PASSWORD = f"vault-{secrets.token_hex(12)}"
SECRETS = [NODE_PASSWORD, SENTINEL_PASSWORD, VAULT_PASSWORD]


@pytest.fixture(scope="module")
def workspace() -> Iterator[Workspace]:
    """A workspace without pipelining, as in AWX."""
    with Workspace(pipelining=False) as made:
        yield made


@pytest.fixture(scope="module")
def deployment() -> Iterator[Deployment]:
    """A deployment in which every server requires a password."""
    with Deployment(
        host=HOSTS,
        down_after_ms=10_000,
        node_config=(f"requirepass {NODE_PASSWORD}", f"masterauth {NODE_PASSWORD}"),
        sentinel_config=(f"requirepass {SENTINEL_PASSWORD}", f"sentinel sentinel-pass {SENTINEL_PASSWORD}"),
        sentinel_master_config=(f"sentinel auth-pass {{name}} {NODE_PASSWORD}",),
        node_auth=(None, NODE_PASSWORD),
        sentinel_auth=(None, SENTINEL_PASSWORD),
    ) as started:
        started.ask_every_second()
        yield started


def survey(name: str, deployment: Deployment, **answers: Any) -> dict[str, Any]:
    given = {"sentinels": ",".join(deployment.sentinel_addresses), "master_name": "mymaster", **answers}
    return survey_answers(name, **given)


@pytest.fixture(scope="module")
def injected() -> dict[str, str]:
    return jobs.credential_environment(redis_password=NODE_PASSWORD, sentinel_password=SENTINEL_PASSWORD)


def leaks(workspace: Workspace) -> list[str]:
    """The files that contain a secret, among events, output, reports and all that Ansible has left.

    The runner's note of its command is left out, because it has to hold the environment. The words of that command are checked here.
    """
    notes = list(workspace.folder.rglob("command"))
    for note in notes:
        words = json.loads(note.read_text())["command"]
        assert not any(secret in word for secret in SECRETS for word in words)
    assert notes
    return files_containing(workspace.folder, SECRETS, but=lambda path: path.name in ("command", "vault-password"))


def window(deployment: Deployment, workspace: Workspace, injected: dict[str, str], **answers: Any) -> Workflow:
    """Launch the switchover workflow."""
    deployment.wait_ready()
    asked = {"sentinels": ",".join(deployment.sentinel_addresses), "master_name": "mymaster"}
    return Workflow("Sentinel maintenance window", workspace, injected, **asked, **answers)


@pytest.mark.ci
def test_workflow_runs_approved_switchover_once_without_leaking_secrets(
    deployment: Deployment, workspace: Workspace, injected: dict[str, str]
) -> None:
    old, (planned, other) = deployment.master(), deployment.replicas()
    prefer(deployment, planned)
    # From 2.21 on, Ansible shows the arguments of a module only on request.
    shown = {**injected, "ANSIBLE_INJECT_INVOCATION": "true"}
    answers = {"postcheck_marker": "true", "report_title": "CHG0004711", "precheck_waivers": "", "not_after": "2h"}
    workflow = window(deployment, workspace, shown, **answers)
    with ProcessListScanner(SECRETS) as processes:
        (checked,) = workflow.run("precheck", verbosity=4)
        assert checked.succeeded, checked.stdout
        assert deployment.master() is old
        assert checked.artifacts["redis_ha_failover"]["outcome"] == "planned"
        assert checked.artifacts["expected_master"] == checked.artifacts["redis_ha_precheck"]["master"] == old.address
        approved = dict(workflow.artifacts)
        # While the approval waits, another replica becomes the first choice.
        prefer(deployment, other)
        (moved,) = workflow.run("failover", verbosity=4)
        assert moved.succeeded, moved.stdout
    result = moved.artifacts["redis_ha_failover"]
    assert (result["outcome"], result["lossless"]) == ("switched", True)
    assert (result["old_master"], result["new_master"]) == (old.address, planned.address)
    assert deployment.master() is planned
    assert "CHG0004711" in Path(result["report_files"]["html"]).read_text()
    assert [plan for name, plan in workflow.artifacts.items() if name.startswith("redis_ha_plan_of_")] == [{}], (
        "the plan must not bind a later node, such as a failback"
    )
    assert_events_tell_everything(moved)
    assert any("ansible-playbook" in program or "python" in program for program in processes.seen)
    assert not processes.found
    assert not leaks(workspace)
    assert files_containing(workspace.folder, SECRETS), "the search finds what is there: the runner's notes"
    deployment.wait_ready()

    # The job is relaunched, or somebody else has made the move before the approval.
    workflow.artifacts = approved
    (again,) = workflow.run("failover")
    assert again.status == "failed"
    assert again.artifacts["redis_ha_failover"]["error"] == "expected_master_mismatch"
    assert f"launch Sentinel switchover with target={planned.address} failover_save_roles=true to" in again.stdout
    assert deployment.master() is planned
    assert not leaks(workspace)


def test_the_everyday_workflow_finishes_a_cancelled_job_and_fails_back(
    deployment: Deployment, workspace: Workspace, injected: dict[str, str]
) -> None:
    def launch(**answers: str) -> PlaybookRun:
        deployment.wait_ready()
        workflow = Workflow("Sentinel switchover", workspace, injected, **answers)
        for node in ("precheck", "failover"):
            (run,) = workflow.run(node)
            assert run.succeeded, run.stdout
        return run

    old, new = deployment.master(), deployment.replicas()[0]
    asked = {"sentinels": deployment.sentinel_addresses[0], "master_name": "mymaster", "target": new.address}
    moved = launch(**asked)
    assert "the artifact redis_ha_report of this job" in moved.stdout

    # A job that is cancelled just after the promotion leaves the old role in the file.
    new.config_path.write_text(f"{new.config_path.read_text()}\nreplicaof {old.host} {old.port}\n")
    finished = launch(**asked, failover_save_roles="true")
    assert (deployment.master(), "replicaof" in new.config_path.read_text()) == (new, False)
    assert finished.artifacts["redis_ha_report"]["headline"].endswith("The roles were saved with CONFIG REWRITE.")

    (printed,) = re.findall(r"launch Sentinel switchover with ([^\"\r\n]*)", moved.stdout)
    launch(**dict(answer.split("=") for answer in printed.split()))
    assert deployment.master() is old


def prefer(deployment: Deployment, replica: Process) -> None:
    """Make a replica the first choice, and wait until the Sentinels know that."""
    wanted = {node: 50 if node is replica else 100 for node in deployment.replicas()}
    for node, priority in wanted.items():
        node.command("CONFIG", "SET", "replica-priority", priority)
    deployment.wait_for(
        lambda: all(priorities_seen_by_sentinels(deployment, node) == {it} for node, it in wanted.items()),
        30,
        "the priorities",
    )


def test_relative_switchover_deadline_counts_from_planning_job(
    deployment: Deployment, workspace: Workspace, injected: dict[str, str]
) -> None:
    old, launched_s = deployment.master(), time.time()
    workflow = window(deployment, workspace, injected, not_after="1h")
    (checked,) = workflow.run("precheck")
    assert checked.succeeded, checked.stdout
    (plan,) = (it for name, it in workflow.artifacts.items() if name.startswith("redis_ha_plan_of_"))
    assert launched_s - 1 <= datetime.fromisoformat(plan["not_after"]).timestamp() - 3600 <= time.time()
    # The hour passes while the approval waits. The survey's answer is still 1h.
    plan["not_after"] = "2026-01-31T02:00:00Z"
    (late,) = workflow.run("failover")
    assert (late.status, late.artifacts["redis_ha_failover"]["error"]) == ("failed", "too_late")
    assert deployment.master() is old


def test_status_job_with_fail_on_critical_fails_for_unhealthy_master(
    deployment: Deployment, workspace: Workspace, injected: dict[str, str]
) -> None:
    deployment.wait_ready()
    sent = {"sentinels": deployment.sentinel_addresses[0], "min_sentinels": 4, "fail_on": "critical"}
    run = workspace.run("status.yml", jobs.api_launch_variables("status", **sent), environment=injected)
    assert (run.status, run.artifacts["redis_ha_status"]["unhealthy"]) == ("failed", ["mymaster"])
    assert "the worst is mymaster, sentinel" in notification(run)


def notification(run: PlaybookRun) -> str:
    """What the message of the guide says about a job."""
    (message,) = re.findall(r"```jinja\n(.*)\n", (CHECKOUT / "docs/guides/awx.md").read_text())
    return Template(message).render(job={"name": "Job", "status": run.status, "artifacts": run.artifacts})


@pytest.mark.parametrize(
    ("job", "wrong", "field"),
    [
        ("status", "sentinel_password", "Password of the Sentinels"),
        ("failover", "redis_password", "Password of the data nodes"),
    ],
)
def test_job_with_wrong_password_names_the_credential_and_notifies_the_cause(deployment, workspace, job, wrong, field):
    passwords = {"redis_password": NODE_PASSWORD, "sentinel_password": SENTINEL_PASSWORD, wrong: "not-this-one"}
    answers = {**survey(job, deployment), "awx_job_id": 7}
    run = workspace.run(f"{job}.yml", answers, environment=jobs.credential_environment(**passwords))
    assert field in " ".join(run.stdout.split())
    assert wrong not in run.stdout
    assert ("the login" if job == "status" else "mymaster was not moved") in notification(run)


def test_job_without_redis_py_names_the_execution_environment(deployment, workspace, tmp_path):
    (tmp_path / "redis.py").write_text("raise ImportError('No module named redis')")
    answers = {**survey("failover", deployment), "awx_job_id": 7}
    run = workspace.run("failover.yml", answers, environment={"PYTHONPATH": str(tmp_path)})
    assert "redis-py cannot be imported in the execution environment" in run.message
    assert "interpreter" not in run.stdout


def assert_events_tell_everything(run: PlaybookRun) -> None:
    """Check that no result is hidden to keep a secret, and that the result of the move is complete."""
    kinds = {event["event"] for event in run.events}
    assert {"playbook_on_start", "runner_on_ok", "playbook_on_stats"} <= kinds
    invocation = run.result("Move the master")["invocation"]["module_args"]
    # ansible-core 2.22 has a mask of its own.
    assert invocation["redis_password"] in ("VALUE_SPECIFIED_IN_NO_LOG_PARAMETER", "$REDACTED$", None)
    assert run.result("Move the master")["timeline"]
    assert not any("censored" in str(event.get("event_data", {}).get("res")) for event in run.events)


def test_status_job_uses_vault_passwords_without_leaking_them(deployment: Deployment, workspace: Workspace) -> None:
    folder = workspace.folder / "vault"
    folder.mkdir()
    (folder / "vault-password").write_text(VAULT_PASSWORD)
    environment = workspace.environment()
    program = str(Path(environment["PATH"].split(":")[0]) / "ansible-vault")
    encrypted = subprocess.run(
        [
            program,
            "encrypt",
            "--vault-password-file",
            str(folder / "vault-password"),
            "--output",
            str(folder / "secrets.yml"),
        ],
        input=f"redis_password: {NODE_PASSWORD}\nsentinel_password: {SENTINEL_PASSWORD}\n",
        env=environment,
        capture_output=True,
        text=True,
        check=False,
    )
    assert encrypted.returncode == 0, encrypted.stderr
    with ProcessListScanner(SECRETS) as processes:
        run = workspace.run(
            "status.yml",
            survey("status", deployment, master_name=""),
            verbosity=4,
            options=f"-e @{folder}/secrets.yml --vault-password-file {folder}/vault-password",
        )
    assert run.succeeded, run.stdout
    assert f"mymaster  {deployment.master().address}  2 of 2" in run.stdout
    assert run.artifacts["redis_ha_status"] == {
        "headline": "1 master: 1 ok.",
        "masters": {"mymaster": deployment.master().address},
        "healthy": ["mymaster"],
        "unhealthy": [],
    }
    assert not processes.found
    assert not leaks(workspace)
