# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A run that is killed leaves its moves on record, a rolling maintenance resumes, and the commands that a run prints can be pasted."""

from __future__ import annotations

import contextlib
import json
import re
import signal
from pathlib import Path

import pytest

from lab import Deployment
from lab.checkout import CHECKOUT
from lab.faults.command_proxy import CommandFaultProxy
from lab.runners.playbooks import Workspace
from lab.sites.host_maintenance import shorten_sentinel_info_period

pytestmark = pytest.mark.timeout(1800)
HOSTS = A, B, C = "127.0.0.2", "127.0.0.3", "127.0.0.4"
NAMES = ("shop", "cart")
PASSWORD = "correct-horse"


@pytest.fixture
def workspace():
    with Workspace() as made:
        yield made


def write(workspace, files):
    for name, text in files.items():
        (workspace.folder / name).parent.mkdir(parents=True, exist_ok=True)
        (workspace.folder / name).write_text(text)


KILLER = """\
#!/bin/bash
# Runs modules with Python. Before or after one of them, it kills the worker and Ansible itself.
strike() {{
  [[ $LAB_KILL_AT = "$1 "* && "$REDIS_HA_MODULE_FILE $2" = *"${{LAB_KILL_AT#* }}.py"* ]] || return
  echo >> "$0.$LAB_PID"
  (( $(wc -l < "$0.$LAB_PID") == LAB_KILL_COUNT )) || return
  for (( pid = $$; pid > 1; pid = parent )); do
    parent=$(awk '/^PPid/ {{print $2}}' /proc/$pid/status)
    (( parent == LAB_PID )) && kill -9 $parent $pid $$
  done
}}
strike before "$1"
{python} "$@"
status=$?
strike after "$1"
exit $status
"""


def kill(workspace, command, task, count=1):
    """Run a command until a task begins, or until `before MODULE` or `after MODULE` of a rolling maintenance, and kill Ansible there."""
    killer = {"ANSIBLE_CALLBACK_PLUGINS": str(CHECKOUT / "tests/lab/runners/callbacks"), "LAB_KILL_COUNT": str(count)}
    killer["ANSIBLE_PIPELINING"] = "false"  # KILLER knows a module by the name of its file.
    status, output = workspace.type(f"LAB_PID=$$ exec {command} >killed.log 2>&1", LAB_KILL_AT=task, **killer)
    assert status == -signal.SIGKILL, output + (workspace.folder / "killed.log").read_text()


def succeed(workspace, command):
    status, output = workspace.type(command)
    assert status == 0, output
    return output


def printed(label, output):
    (text,) = re.findall(rf"^{label} +(.*?)\r?$", output, re.MULTILINE)
    return text


def markdown(output):
    return Path(re.findall(r"^report +(.*\.md)$", output, re.MULTILINE)[-1]).read_text()


def switchovers(workspace):
    lines = map(json.loads, (workspace.folder / "moves.jsonl").read_text().splitlines())
    return [(it["master_name"], it["old_master"], it["new_master"]) for it in lines if it["outcome"] == "switched"]


def places(deployment):
    return {name: deployment.master(name).address for name in deployment.master_names}


@contextlib.contextmanager
def protected(name):
    """A deployment whose nodes have a password."""
    with Deployment(
        masters=(name,),
        replicas=1,
        host=HOSTS,
        node_config=[f"requirepass {PASSWORD}", f"masterauth {PASSWORD}"],
        sentinel_master_config=[f"sentinel auth-pass {{name}} {PASSWORD}"],
        node_auth=(None, PASSWORD),
    ) as deployment:
        deployment.ask_every_second()
        yield deployment


def test_rerun_records_killed_switchover_in_history_and_prints_working_failback(workspace):
    """The password is in a vault, the name of the master has a vertical bar, and the file of the run names a host to leave and a hook."""
    name = "shop|eu"
    with protected(name) as deployment:
        old = deployment.master(name)
        window = {"master_name": name, "avoid": old.host, "not_after": "2h", "failover_after_tasks": "after.yml"}
        files = {
            "inventory/hosts": "localhost ansible_connection=local\n",
            "inventory/group_vars/all.yml": f"redis_ha_redis_password: {PASSWORD}\n",
            "vault-password": "open sesame\n",
            "window.yml": json.dumps({**window, "sentinels": deployment.sentinel_addresses}),
            "after.yml": "- debug:\n    msg: hook with {{ failover_result.outcome }}\n",
        }
        write(workspace, files)
        succeed(workspace, "ansible-vault encrypt --vault-password-file vault-password inventory/group_vars/all.yml")
        command = "ansible-playbook redis_ha.sentinel.failover -i inventory --vault-password-file vault-password -e @window.yml -e history_file=moves.jsonl"
        kill(workspace, command, "Wait for late replicas")
        new = deployment.master(name)
        assert new is not old

        output = succeed(workspace, command)
        assert switchovers(workspace) == [(name, old.address, new.address)]
        failback = printed("failback", output)
        assert f"\n{failback}\n" in markdown(output)
        deployment.wait_ready()
        back = succeed(workspace, f"cd home && {failback}")
        assert deployment.master(name) is old
    assert "hook with switched" in back
    assert "No acknowledged write was lost" in markdown(back)
    assert switchovers(workspace)[1:] == [(name, new.address, old.address)]
    assert PASSWORD not in output + back + (workspace.folder / "moves.jsonl").read_text()
    assert not list(workspace.folder.glob(".*.pending"))


def test_missing_hook_file_is_reported_and_report_is_exported_as_artifact(workspace):
    given = {"sentinels": "127.0.0.1:1", "master_name": "shop", "failover_precheck": False}
    run = workspace.run("failover.yml", {**given, "failover_after_tasks": "after.yml"})
    assert run.message.startswith("failover_after_tasks: the file after.yml was not found. Searched: ")
    assert str(CHECKOUT / "awx/after.yml") in run.message
    exported = run.artifacts["redis_ha_failover"]
    assert (exported["outcome"], exported["error"]) == ("refused", "option_invalid")
    assert run.artifacts["redis_ha_report"]["markdown"] == Path(exported["report_files"]["markdown"]).read_text()


@pytest.fixture
def two_masters():
    """The hosts A and B have a master each."""
    with Deployment("redis-7.0", masters=NAMES, host=HOSTS, mixed=True, failover_timeout_ms=20_000) as running:
        shorten_sentinel_info_period(running.sentinels)
        assert [running.master(name).host for name in NAMES] == [A, B]
        yield running


def rolling(workspace, deployment, **more):
    """The command that maintains A and then B. It names only the Sentinel on B."""
    hosts = "".join(f"{it} ansible_connection=local ansible_python_interpreter={workspace.python}\n" for it in HOSTS)
    (sentinel,) = (it.address for it in deployment.sentinels if it.host == B)
    given = {"sentinels": sentinel, "rolling_hosts": [A, B], "rolling_poll_interval": 0.5, **more}
    given["rolling_python_interpreter"] = str(workspace.folder / "killer")
    write(workspace, {"hosts": hosts, "run.json": json.dumps(given), "killer": KILLER.format(python=workspace.python)})
    (workspace.folder / "killer").chmod(0o700)
    return "ansible-playbook redis_ha.sentinel.rolling_maintenance -i hosts -e @run.json -e history_file=moves.jsonl"


def assert_every_move_is_on_record(workspace, deployment, before, output):
    """The history leads without a gap from where each master was to where it is, and the report has as many moves."""
    moves, where = switchovers(workspace), dict(before)
    for name, old, new in moves:
        assert where[name] == old, moves
        where[name] = new
    assert where == places(deployment)
    assert {name for name, _old, _new in moves} == set(NAMES)
    assert f"Every host is done: {A}, {B}.\n{len(moves)} moves." in output
    assert markdown(output).count("| switched |") == len(moves)
    away = {name: place for name, place in before.items() if where[name] != place}
    targets = re.findall(r"^failback .*'(\{\"move_back_targets.*)'$", output, re.MULTILINE)
    assert not away or json.loads(targets[-1]) == {"move_back_targets": away}


@pytest.mark.parametrize(
    ("kills", "repeated"),
    [
        (
            [
                ("Read the options for this host", 1),
                ("Check that the deployment can do without", 2),
                ("before cordon", 1),
            ],
            0,
        ),
        (
            [
                *(("after drain", 2), ("Run rolling_maintenance_tasks", 1), ("after wait_for_servers", 2)),
                *(("before cordon", 2), ("after cordon", 2)),
            ],
            3,
        ),
        (
            [
                ("Fail if some hosts were not maintained", 1),
                ("Move the masters", 3),
                ("Record the moves", 1),
                ("Write the report", 2),
            ],
            0,
        ),
    ],
    ids=["before the drain", "after the drain", "at the end"],
)
def test_rolling_maintenance_resumes_after_kill_at_every_stage(two_masters, workspace, kills, repeated):
    """Each run resumes, and is killed one stage later. A kill is a task, and how often it begins in that run."""
    before = places(two_masters)
    write(workspace, {"work.yml": f"- shell: echo {{{{ inventory_hostname }}}} >> {workspace.folder}/log\n"})
    more = {"rolling_maintenance_tasks": "work.yml", "rolling_cordon": True, "rolling_give_back": True}
    command = rolling(workspace, two_masters, **more)
    for task, count in kills:
        kill(workspace, command, task, count)
    output = succeed(workspace, command)
    assert (workspace.folder / "log").read_text().split() == [A, B, *[B] * repeated]
    assert places(two_masters) == before
    assert_every_move_is_on_record(workspace, two_masters, before, output)


def test_rolling_rerun_finishes_killed_switchover_and_prints_working_resume_and_failback(two_masters, workspace):
    before = places(two_masters)
    for sentinel in two_masters.sentinels:
        sentinel.command("SENTINEL", "SET", "shop", "down-after-milliseconds", "600000")
    write(
        workspace, {"work.yml": f"- command: test {{{{ inventory_hostname }}}} = {A} -o -e {workspace.folder}/fixed\n"}
    )
    with CommandFaultProxy(two_masters.addresses, "SENTINEL FAILOVER shop") as wire:
        command = rolling(workspace, two_masters, rolling_maintenance_tasks="work.yml", address_map=wire.address_map)
        kill(workspace, command, "after drain")
    assert wire.struck
    status, stopped = workspace.type(rolling(workspace, two_masters, rolling_maintenance_tasks="work.yml"))
    assert (status, f"Stopped at {B}, during the maintenance itself" in stopped) == (2, True), stopped
    write(workspace, {"fixed": ""})
    output = succeed(workspace, printed("resume", stopped))
    assert_every_move_is_on_record(workspace, two_masters, before, output)
    succeed(workspace, printed("failback", output))
    assert places(two_masters) == before


def test_the_failback_of_a_drill_has_the_options_that_the_drill_needed(deployment, workspace):
    """One Sentinel is down, and the post-check cannot pass, so that the drill does not move the master back itself."""
    old, down = deployment.master(), deployment.sentinels[2]
    given = {
        "sentinels": deployment.sentinel_addresses[0],
        "master_name": "mymaster",
        "expected_master": old.address,
        "drill": True,
        "drill_become": False,
        "drill_stop_command": f"kill -STOP {old.pid}",
        "drill_start_command": f"kill -CONT {old.pid}",
        "drill_min_sentinels": 2,
        "rewrite_config": False,
        "drill_waivers": "clocks",
        "postcheck_min_sentinels": 3,
    }
    host = f"db ansible_host=127.0.0.1 ansible_connection=local ansible_python_interpreter={workspace.python}\n"
    write(workspace, {"hosts": host, "drill.json": json.dumps({**given, "postcheck_patience": 0})})
    down.kill()
    try:
        status, output = workspace.type("ansible-playbook redis_ha.sentinel.drill -i hosts -e @drill.json")
        assert (status, deployment.master() is old) == (2, False), output
        failback = printed("failback", output)
        assert failback in markdown(output)
        back = succeed(workspace, f"{failback} -e postcheck_min_sentinels=2")
    finally:
        down.start()
    assert deployment.master() is old
    assert all(said in back for said in ("waivers clocks", "rewrite_config no", "min_sentinels 2"))
    deployment.wait_ready()


def test_failback_printed_by_fleet_uses_deployment_password_from_inventory(workspace):
    with protected("mymaster") as deployment:
        old = deployment.master()
        own = f"redis_ha_sentinels={deployment.sentinel_addresses[0]} redis_ha_master_name=mymaster redis_ha_redis_password={PASSWORD}"
        write(workspace, {"hosts": f"[deployments]\nshop {own}\n"})
        output = succeed(workspace, "ansible-playbook redis_ha.sentinel.fleet -i hosts -e fleet_role=failover")
        assert (deployment.master() is old, PASSWORD in output) == (False, False)
        deployment.wait_ready()
        succeed(workspace, printed("failback", output))
        assert deployment.master() is old
