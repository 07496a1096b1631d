# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The commands that a run prints hold no foreign value, and run as that run did when they are pasted."""

from __future__ import annotations

import json
import re

import pytest

from lab import Deployment
from lab.faults import broken_deployments, node_faults
from lab.runners.modules import run_module
from lab.runners.playbooks import Workspace

pytestmark = pytest.mark.timeout(1800)
HOSTS = {"stg1": "127.0.0.2", "stg2": "127.0.0.3", "stg3": "127.0.0.4"}
PASSWORD = "correct-horse"
SITE = "-i inventory --vault-password-file vault-password"


@pytest.fixture
def workspace():
    with Workspace() as made:
        yield made


def succeed(workspace, command, **environment):
    status, output = workspace.type(command, **environment)
    assert status == 0, output
    return output


def failback_in(output):
    return re.findall(r"^failback +(.*?)\r?$", output, re.MULTILINE)[-1]


def test_output_report_and_history_omit_values_of_unrelated_extra_vars(deployment, workspace):
    names = {
        "report_name": "CHG1-{{ report_master_name }}-{{ report_result.outcome }}{{ report_failure }}",
        "report_title": "{{ nowhere_defined }}",
    }
    (workspace.folder / "names.json").write_text(json.dumps(names))
    sentinel = deployment.sentinel_addresses[0]
    output = succeed(
        workspace,
        "ansible-playbook redis_ha.sentinel.failover -e master_name=mymaster -e history_file=moves.jsonl -e @names.json "
        "-e gitlab_pat=MARKER -e \"dsn='host=db password=MARKER'\" -e '{steps: {2026-01-01: MARKER}}' --ssh-common-args=-oUser=MARKER",
        REDIS_SENTINELS=sentinel,
    )
    files = ("moves.jsonl", "reports/CHG1-mymaster-switched.md", "reports/CHG1-mymaster-switched.html")
    assert "MARKER" not in output + "".join((workspace.folder / name).read_text() for name in files)
    assert all(name in output for name in ("gitlab_pat", "dsn", "--ssh-common-args", "report_title"))
    assert f" sentinels={sentinel} " in failback_in(output)
    deployment.wait_ready()


@pytest.fixture
def staging(workspace):
    """A deployment whose variables are in a group, the password in a vault. Each of its hosts notes in the file `ran` that it has run a module."""
    with Deployment(
        "redis-7.0",
        host=tuple(HOSTS.values()),
        node_config=[f"requirepass {PASSWORD}", f"masterauth {PASSWORD}"],
        sentinel_master_config=[f"sentinel auth-pass {{name}} {PASSWORD}"],
        node_auth=(None, PASSWORD),
    ) as deployment:
        deployment.ask_every_second()
        folder = workspace.folder
        variables = {
            "redis_ha_sentinels": f"stg3:{deployment.sentinels[2].port}",
            "redis_ha_master_name": "mymaster",
            "ansible_connection": "local",
            "ansible_python_interpreter": str(folder / "python"),
        }
        files = {
            "inventory/hosts": "[staging]\n" + "".join(f"{name} ansible_host={host}\n" for name, host in HOSTS.items()),
            "inventory/group_vars/staging/plain.json": json.dumps(variables),
            "inventory/group_vars/staging/vault.yml": f"redis_ha_redis_password: {PASSWORD}\n",
            "vault-password": "open sesame\n",
            "python": f'#!/bin/sh\ntouch {folder}/ran\nexec {workspace.python} "$@"\n',
            "hook.yml": "- assert:\n    that: ticket is defined\n",
        }
        (folder / "inventory/group_vars/staging").mkdir(parents=True)
        for name, text in files.items():
            (folder / name).write_text(text)
        (folder / "python").chmod(0o700)
        succeed(
            workspace,
            "ansible-vault encrypt --vault-password-file vault-password inventory/group_vars/staging/vault.yml",
        )
        yield deployment


def playbook(name):
    return f"""ansible-playbook redis_ha.sentinel.{name} {SITE} --limit staging -e '{{"redis_ha_delegate_to": ["stg2", "stg3"]}}'"""


def paste(workspace, command):
    """Run a command in another folder, and check that its modules have run on a host of the deployment."""
    assert PASSWORD not in command
    (workspace.folder / "ran").unlink()
    output = succeed(workspace, f"cd home && {command}")
    assert (workspace.folder / "ran").exists()
    return output


def offers(output, name):
    found = re.findall(rf"^ +(ansible-playbook redis_ha\.sentinel\.{name} .*)$", output, re.MULTILINE)
    assert found, output
    return found


def kill_master(deployment):
    """Kill the master, and wait until no server has heard of it for longer than a healthy master is ever silent."""
    for sentinel in deployment.sentinels:
        sentinel.command("SENTINEL", "SET", "mymaster", "down-after-milliseconds", "600000")
    broken_deployments.write_keys(deployment, deployment.master(), "key", deployment.replicas())
    deployment.master().kill()
    options = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", "redis_password": PASSWORD}
    deployment.wait_for(
        lambda: run_module("health_check", **options)["state"]["name"] == "master_dead", 90, "a dead master"
    )


def test_failback_printed_by_ad_hoc_call_works_and_runs_on_inventory_host(staging, workspace):
    old = staging.master()
    options = "sentinels={{ redis_ha_sentinels }} master_name=mymaster redis_password={{ redis_ha_redis_password }}"
    output = succeed(workspace, f"ansible stg2 {SITE} -m redis_ha.sentinel.failover -a '{options}'")
    assert staging.master() is not old
    staging.wait_ready()
    paste(workspace, re.findall(r'"way_back": "(.*)"', output)[0])
    assert staging.master() is old


def test_recover_command_printed_by_precheck_works_when_pasted(staging, workspace):
    replicas = staging.replicas()
    for sentinel in staging.sentinels:
        sentinel.command("SENTINEL", "SET", "mymaster", "quorum", "4")
    kill_master(staging)
    _status, output = workspace.type(playbook("precheck"))
    paste(workspace, offers(output, "recover")[0])
    assert staging.master() in replicas


def test_failover_command_printed_by_status_replaces_dead_master_when_pasted(staging, workspace):
    replicas = staging.replicas()
    kill_master(staging)
    output = paste(workspace, offers(succeed(workspace, playbook("status")), "failover")[0])
    assert staging.master() in replicas
    assert "check=false" not in failback_in(output)


def test_printed_failback_with_hook_requires_redacted_extra_var_again(staging, workspace):
    old = staging.master()
    failback = failback_in(
        succeed(workspace, f"{playbook('failover')} -e failover_after_tasks=hook.yml -e ticket=MARKER")
    )
    assert (f" sentinels={staging.sentinels[2].address} " in failback, "MARKER" in failback) == (True, False)
    status, refused = workspace.type(failback)
    assert (status, "-e ticket=" in refused, staging.master() is old) == (2, True, False), refused
    staging.wait_ready()
    paste(workspace, f"{failback} -e ticket=2")
    assert staging.master() is old


def test_ad_hoc_refusal_prints_commands_for_original_host_not_localhost(staging, workspace):
    """Ansible prints the message twice. Neither may hold a command for localhost, which lacks the inventory and the password."""
    node_faults.block_sentinel_role_changes(staging)
    broken_deployments.two_masters_were_written_to(staging)
    options = "sentinels={{ redis_ha_sentinels }} master_name=mymaster redis_password={{ redis_ha_redis_password }}"
    status, output = workspace.type(f"ansible stg2 {SITE} -m redis_ha.sentinel.recover -a '{options} brief=true'")
    assert status == 2, output
    assert set(re.findall(r"\bansible (\S+) [^']*-m redis_ha", output)) == {"stg2"}, output
