# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""On the controller a module runs from the installed files. Where those cannot be read, it runs as any module does."""

from __future__ import annotations

import importlib.util
import json
import os
import re
import signal
import subprocess
import sys
import sysconfig
from pathlib import Path

import pytest

from lab import Deployment
from lab.checkout import CHECKOUT
from lab.faults.command_proxy import CommandFaultProxy
from lab.runners.ad_hoc import ad_hoc_command

PYTHON = """#!/bin/sh
echo "${{REDIS_HA_MODULE_FILE##*/}}" >>{log}
[ -n "$REDIS_HA_MODULE_FILE" ] && export REDIS_HA_MODULE_FILE=/elsewhere$REDIS_HA_MODULE_FILE
exec {python} "$@"
"""


@pytest.mark.ci
def test_module_falls_back_to_normal_transfer_when_python_cannot_read_collection(workspace, tmp_path):
    python, log = tmp_path / "python", tmp_path / "log"
    python.write_text(PYTHON.format(python=workspace.python, log=log))
    python.chmod(0o755)
    options = "sentinels=127.0.0.1:1 master_name=shop patience=0 redis_password=hunter2"
    _status, output = workspace.type(
        f"ansible localhost -m redis_ha.sentinel.health_check -a '{options}' -e ansible_python_interpreter={python}"
    )
    assert log.read_text().splitlines() == ["health_check.py", ""]
    assert "127.0.0.1:1" in output
    assert "hunter2" not in output


def test_module_runs_without_leaking_password_when_interpreter_clears_environment(workspace, tmp_path):
    python = tmp_path / "python"
    python.write_text(f'#!/bin/sh\nexec env -i {workspace.python} "$@"\n')
    python.chmod(0o755)
    options = "sentinels=127.0.0.1:1 master_name=shop patience=0 redis_password=hunter2"
    _status, output = workspace.type(
        f"ansible localhost -vvv -m redis_ha.sentinel.health_check -a '{options}' -e ansible_python_interpreter={python}"
    )
    assert "sentinel_unreachable" in output
    assert "hunter2" not in output


def test_misspelled_option_error_names_called_module_not_launcher(workspace):
    status, output = workspace.type(
        "ansible localhost -m redis_ha.sentinel.failover -a 'sentinels=127.0.0.1:1 master_name=shop traget=b'"
    )
    assert status != 0
    assert "(redis_ha.sentinel.failover) module: traget" in output
    assert "run_installed" not in output


def test_switchover_playbook_works_under_mitogen(workspace):
    plugins = Path(importlib.util.find_spec("ansible_mitogen").origin).parent / "plugins/strategy"
    with Deployment(down_after_ms=10_000) as deployment:
        old = deployment.master()
        status, output = workspace.type(
            f"ansible-playbook redis_ha.sentinel.failover -e master_name=mymaster -e sentinels={deployment.sentinel_addresses[0]}",
            ANSIBLE_STRATEGY="mitogen_linear",
            ANSIBLE_STRATEGY_PLUGINS=str(plugins),
        )
        assert status == 0, output
        assert deployment.master() != old


def test_module_without_own_action_runs_from_installed_files_unless_it_is_async(workspace, tmp_path):
    python, log = tmp_path / "python", tmp_path / "log"
    python.write_text(f'#!/bin/sh\necho "${{REDIS_HA_MODULE_FILE##*/}}" >>{log}\nexec {workspace.python} "$@"\n')
    python.chmod(0o755)
    command = f"ansible localhost -m redis_ha.sentinel.topology_info -a sentinels=127.0.0.1:1 -e ansible_python_interpreter={python}"
    for options, launched in (("", {"topology_info.py"}), ("--background 300 --poll 1", {""})):
        log.write_text("")
        _status, output = workspace.type(f"{command} {options}", ANSIBLE_ASYNC_DIR=str(tmp_path))
        assert "sentinel_unreachable" in output
        assert set(log.read_text().splitlines()) == launched


def test_modules_import_only_module_utils_basic_from_ansible():
    paths = (path for folder in ("modules", "module_utils") for path in (CHECKOUT / "plugins" / folder).rglob("*.py"))
    imported = {
        name for path in paths for name in re.findall(r"^ *(?:from|import) (ansible\S*)", path.read_text(), re.M)
    }
    assert imported == {"ansible.module_utils.basic"}


def test_module_keeps_its_bytecode_in_ansibles_home(workspace, tmp_path):
    _status, output = workspace.type(
        "ansible localhost -m redis_ha.sentinel.failover -a 'sentinels=127.0.0.1:1 master_name=shop'",
        ANSIBLE_HOME=str(tmp_path),
    )
    assert "sentinel_unreachable" in output
    kept = {entry.name.rpartition(".")[0] for entry in (tmp_path / "redis_ha_bytecode").iterdir()}
    assert "module_utils._move.main" in kept


@pytest.mark.ci
def test_module_runs_in_a_fork_only_if_a_new_python_would_be_the_same_and_returns_the_same(workspace):
    options = {"sentinels": "127.0.0.1:1", "master_name": "shop", "redis_password": "hunter2", "expected_master": ""}
    task = {"redis_ha.sentinel.failover": options, "register": "ended", "ignore_errors": True}
    show = {"debug": {"msg": "ENDED {{ ended.error }} {{ ended.warnings | default([]) | length }}"}}
    environments = ({}, {"https_proxy": "http://127.0.0.1:1"}, {"PYTHONHASHSEED": "0"})
    tasks = [it for environment in environments for it in ({**task, "environment": environment}, show)]
    (workspace.folder / "site.yml").write_text(
        json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])
    )

    _status, output = workspace.type("ansible-playbook site.yml -vvv")

    runs = re.split(r"^TASK \[redis_ha", output, flags=re.M)[1:]
    assert [" EXEC " in it for it in runs] == [False, False, True], output
    assert re.findall(r"ENDED (\w+ \d)", output) == ["sentinel_unreachable 1"] * 3
    assert "hunter2" not in re.sub(r"(?m)^\d+ .*", "", output), "only Ansible's quote of the play may have it"


def test_module_finds_redis_py_that_the_play_has_installed_for_the_user(workspace, tmp_path):
    # Python puts the user's folder on its search path only if that exists at its start.
    subprocess.run([sys.executable, "-m", "venv", "--without-pip", "--system-site-packages", tmp_path], check=True)
    packages = Path(sysconfig.get_path("purelib"))
    for package in packages.iterdir():
        if not package.name.startswith("redis"):
            (tmp_path / packages.relative_to(sys.prefix) / package.name).symlink_to(package)
    of_user = Path(sysconfig.get_path("purelib", "posix_user", {"userbase": tmp_path / "user"}))
    install = {"copy": {"src": str(packages / "redis"), "dest": f"{of_user}/", "remote_src": True}}
    ask = {"redis_ha.sentinel.topology_info": {"sentinels": "127.0.0.1:1"}, "register": "ended", "ignore_errors": True}
    show = {"debug": {"msg": "ENDED {{ ended.error }}"}}
    play = {"hosts": "localhost", "gather_facts": False, "tasks": [ask, show, install, ask, show]}
    (workspace.folder / "site.yml").write_text(json.dumps([play]))

    _status, output = workspace.type(
        f"{tmp_path}/bin/python -m ansible playbook site.yml", PYTHONUSERBASE=str(tmp_path / "user")
    )

    assert re.findall(r"ENDED (\w+)", output) == ["library_missing", "sentinel_unreachable"], output


def press_ctrl_c(pid):
    os.killpg(pid, signal.SIGINT)


def children_of(pid):
    return [int(child) for file in Path(f"/proc/{pid}/task").glob("*/children") for child in file.read_text().split()]


def kill_with_its_worker(pid):
    for each in (pid, *children_of(pid)):
        os.kill(each, signal.SIGKILL)


def descendants_of(pid):
    return [found for child in children_of(pid) for found in (child, *descendants_of(child))]


def kill_all_of_its_name(pid):
    """Do what `killall -9` does, but only to the processes of this run."""
    names = {each: Path(f"/proc/{each}/comm").read_text() for each in (pid, *descendants_of(pid))}
    for each, name in names.items():
        if name == names[pid]:
            os.kill(each, signal.SIGKILL)


@pytest.mark.parametrize(
    "end_ansible", [pytest.param(press_ctrl_c, marks=pytest.mark.ci), kill_with_its_worker, kill_all_of_its_name]
)
def test_fork_finishes_its_switchover_if_ansible_ends_while_there_is_no_master(workspace, tmp_path, end_ansible):
    # Ansible ends at the demotion, after which Sentinel would repair nothing within the time of this test.
    with (
        Deployment(down_after_ms=600_000) as deployment,
        CommandFaultProxy(deployment.addresses, "REPLICAOF", instead=lambda: end_ansible(run.pid)) as wire,
        (tmp_path / "output").open("w") as output,
    ):
        old = deployment.master()
        options = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster"}
        options["address_map"] = [f"{server}={proxy}" for server, proxy in wire.address_map.items()]
        run = subprocess.Popen(
            [*ad_hoc_command("failover", options), "-vvv"],
            env=workspace.environment(),
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=output,
            start_new_session=True,
            # A shell starts background jobs with SIGINT ignored.
            preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),
        )
        try:
            run.wait(120)
            assert wire.struck, (tmp_path / "output").read_text()
            deployment.wait_ready(60)
        finally:
            run.kill()
            run.wait()
        assert (deployment.master() is old, deployment.master().command("SET", "key", 1)) == (False, True)
    assert not re.search(" EXEC |CHANGED", (tmp_path / "output").read_text()), "no new Python, and no result"
