# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The drill stops the right master, and puts everything back, whatever happens."""

from __future__ import annotations

import time
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
import redis

from lab import Deployment, Process
from lab.checkout import CHECKOUT
from lab.runners.playbooks import PlaybookRun, Workspace

PLAYBOOKS = CHECKOUT / "playbooks"


def inventory(workspace: Workspace) -> str:
    return f"redis-1 ansible_host=127.0.0.1 ansible_connection=local ansible_python_interpreter={workspace.python}\n"


def drill(
    workspace: Workspace, deployment: Deployment, master: Process, connection: str = "", others: str = "", **more: Any
) -> PlaybookRun:
    given = {
        "sentinels": deployment.sentinel_addresses[0],
        "master_name": "mymaster",
        "expected_master": master.address,
        "drill": True,
        "drill_become": False,
        "drill_stop_command": f"kill -STOP {master.pid}",
        "drill_start_command": f"kill -CONT {master.pid}",
        "postcheck_poll_interval": 0.5,
        **more,
    }
    host = inventory(workspace).replace("ansible_connection=local", connection or "ansible_connection=local")
    return workspace.run("drill.yml", given, project=PLAYBOOKS, inventory=host + others)


def test_the_write_pause_includes_the_wait_for_min_replicas_to_write(workspace: Workspace) -> None:
    """The only replica is promoted, and takes no write until the old master has returned and follows it."""
    with Deployment("redis-7.0", replicas=1, down_after_ms=2000, node_config=["min-replicas-to-write 1"]) as deployment:
        old, (new,) = deployment.master(), deployment.replicas()
        with ThreadPoolExecutor(1) as pool:
            running = pool.submit(drill, workspace, deployment, old, drill_give_back=False)
            refused_at = accepted_at = None
            while accepted_at is None and not running.done():
                sent_at = datetime.now(UTC)
                try:
                    new.command("SET", "key", "value")
                    accepted_at = datetime.now(UTC)
                except redis.ResponseError:
                    refused_at = sent_at
                    time.sleep(0.05)
            run = running.result()
    assert run.succeeded, run.stdout
    assert refused_at
    assert accepted_at
    assert "and until min-replicas-to-write is met" in run.stdout
    found = run.artifacts["redis_ha_drill"]
    assert found["write_gap_ms"] > found["figures_ms"]["followed"]
    resumed_at = datetime.fromisoformat(found["stopped_at"]) + timedelta(milliseconds=found["write_gap_ms"])
    assert refused_at - timedelta(seconds=0.1) < resumed_at < accepted_at + timedelta(seconds=2)


SSH = """\
#!/bin/sh
# Stands in for ssh. It runs the command here, until the host is lost.
[ -e {lost} ] && exit 255
for command; do :; done
exec sh -c "$command"
"""


def test_drill_gives_restart_and_failback_commands_when_master_host_becomes_unreachable(
    deployment: Deployment, workspace: Workspace, tmp_path: Path
) -> None:
    old, lost, ssh = deployment.master(), tmp_path / "lost", tmp_path / "ssh"
    ssh.write_text(SSH.format(lost=lost))
    ssh.chmod(0o755)
    stop = f"sh -c 'kill -STOP {old.pid}; touch {lost}'"
    briefly = {"postcheck_timeout": 5, "postcheck_patience": 0}
    try:
        run = drill(
            workspace,
            deployment,
            old,
            f"ansible_connection=ssh ansible_ssh_executable={ssh}",
            drill_stop_command=stop,
            **briefly,
        )
    finally:
        old.resume()
    assert run.status == "failed"
    assert "Data could not be sent to remote host" in run.message, "Ansible says why"
    new = run.artifacts["redis_ha_drill"]["new_master"]
    assert f"The master {old.address} may still be stopped: run kill -CONT {old.pid} on redis-1." in run.message
    assert f"The master failed over to {new} and was not moved back." in run.message
    deployment.wait_for(lambda: old.command("ROLE")[0] != "master", 30, "Sentinel to make the old master a replica")
    deployment.wait_ready()
    status, output = workspace.type(run.artifacts["redis_ha_drill"]["way_back"])
    assert status == 0, output
    assert deployment.master() is old


SSH_THAT_BREAKS_ONCE = """\
#!/bin/sh
for command; do :; done
sh -c "$command" || exit
! rm {lost} 2>/dev/null || exit 255
"""


@pytest.mark.parametrize("what", ["delegate", "connection of the stop command"])
def test_drill_restarts_master_and_reports_after_losing_ssh_connection(what, workspace, tmp_path):
    lost, started, ssh = tmp_path / "lost", tmp_path / "started", tmp_path / "ssh"
    ssh.write_text((SSH if what == "delegate" else SSH_THAT_BREAKS_ONCE).format(lost=lost))
    ssh.chmod(0o755)
    connection = f"ansible_connection=ssh ansible_ssh_executable={ssh}"
    delegate = f"jump ansible_host=127.0.0.9 {connection} ansible_python_interpreter={workspace.python}\n"
    site = {"others": delegate, "redis_ha_delegate_to": "jump"} if what == "delegate" else {"connection": connection}
    with Deployment(down_after_ms=2000) as deployment:
        old = deployment.master()
        try:
            run = drill(
                workspace,
                deployment,
                old,
                drill_stop_command=f"sh -c 'kill -STOP {old.pid}; touch {lost}'",
                drill_start_command=f"sh -c 'kill -CONT {old.pid}; touch {started}'",
                drill_stop_timeout=20,
                drill_timeout=20,
                **site,
            )
        finally:
            old.resume()
    assert started.exists(), run.stdout
    assert "Data could not be sent to remote host" in run.message
    assert "may still be stopped" not in run.message
    assert run.artifacts["redis_ha_drill"]["proven"] is False
    assert "DEPRECATION" not in run.stdout


def test_drill_fails_without_stopping_master_when_delegate_is_lost_after_precheck(deployment, workspace, tmp_path):
    history, touched, ssh = tmp_path / "history", tmp_path / "touched", tmp_path / "ssh"
    # The role writes the history's pending file between the pre-check and the drill's first step.
    ssh.write_text(SSH.format(lost=f"{tmp_path}/.*.pending"))
    ssh.chmod(0o755)
    old = deployment.master()
    run = drill(
        workspace,
        deployment,
        old,
        others=f"jump ansible_host=127.0.0.9 ansible_connection=ssh ansible_ssh_executable={ssh} ansible_python_interpreter={workspace.python}\n",
        redis_ha_delegate_to="jump",
        drill_history_file=str(history),
        drill_stop_command=f"touch {touched}",
        drill_start_command=f"touch {touched}",
    )
    assert (run.status, touched.exists(), deployment.master()) == ("failed", False, old), run.stdout
    result = run.artifacts["redis_ha_drill"]
    assert (result["changed"], result["proven"]) == (False, False)
    assert "Data could not be sent to remote host" in run.message
    assert "may still be stopped" not in run.message
    assert not list(tmp_path.glob("*pending*"))
