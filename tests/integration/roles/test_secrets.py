# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""No secret is printed or written, with the oldest ansible-core, the one in use, and the newest, which masks no result by itself."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
import yaml
from tools.matrix import ENDS, environment_of_tests

from lab import Deployment
from lab.checkout import CHECKOUT
from lab.runners.modules import PYTHON
from lab.runners.playbooks import Workspace, files_containing

pytestmark = pytest.mark.timeout(900)
RENAMED = "Hush-4711"
SECRET = "Quiet-0815"
MODULES = yaml.safe_load((CHECKOUT / "meta/runtime.yml").read_text())["action_groups"]["all"]
NEEDED = {
    **{name: {"master_name": "m"} for name in MODULES},
    **{name: {"hosts": "a"} for name in ("cordon", "drain")},
    "forget": {"servers": "a"},
    "wait_for_servers": {},
    "replace_host_info": {"old_host": "a", "new_host": "b"},
    "replica": {"master_name": "m", "address": "a:1"},
}
"""Options with which each module gets as far as an unknown one."""


@pytest.fixture(
    params=[None, *(pytest.param(case, marks=pytest.mark.nightly) for case in ENDS)],
    ids=lambda case: case.core if case else "in use",
)
def programs(request, tmp_path):
    if request.param is None:
        return Path(PYTHON).parent
    return environment_of_tests(request.param, tmp_path / "log") / "bin"


@pytest.mark.ci
def test_runs_leak_no_secrets_and_print_no_terminal_escape_codes(programs):
    node_config = [f"rename-command REPLICAOF {RENAMED}"]
    with (
        Deployment("redis-7.0", replicas=1, sentinels=1, node_config=node_config) as deployment,
        Workspace(pipelining=False) as workspace,
    ):
        sentinel, old = deployment.sentinel_addresses[0], deployment.master()
        start = f"{programs}/ansible-playbook redis_ha.sentinel.failover -e failover_precheck=no -e failover_postcheck=no -vvv"
        options = {
            "sentinels": sentinel,
            "master_name": "mymaster",
            "renamed_commands": {"REPLICAOF": RENAMED},
            "history_file": "moves",
        }
        (workspace.temporary / "options.json").write_text(json.dumps(options))
        status, moved = workspace.type(f"{start} -e @{workspace.temporary}/options.json")
        assert status == 0, moved
        assert deployment.master() is not old
        (workspace.temporary / "options.json").unlink()

        url = f"redis://:{RENAMED}@{sentinel}"
        _status, refused = workspace.type(f"{start} -e master_name=mymaster -e sentinels={url}")
        _status, ad_hoc = workspace.type(
            f"{programs}/ansible localhost -vvv -m redis_ha.sentinel.failover -a 'master_name=m sentinels={url}'"
        )
        _status, named = workspace.type(
            f"{start} -e sentinels={sentinel} -e master_name=$'x\\e[2J'", ANSIBLE_CALLBACK_RESULT_FORMAT="yaml"
        )
        assert "sentinel_password" in refused
        assert "sentinel_password" in ad_hoc
        assert "x?[2J" in named
        printed = "\n".join((moved, refused, ad_hoc, named))
        assert [line for line in printed.splitlines() if RENAMED.lower() in line.lower() or "\x1b" in line] == []
        assert list(workspace.reports.glob("*.html"))
        assert files_containing(workspace.folder, [RENAMED, RENAMED.lower(), RENAMED.upper()]) == []


def lines_with_secret(output):
    return [line for line in output.splitlines() if SECRET in line]


@pytest.mark.ci
def test_unknown_option_in_play_is_refused_by_name_without_its_value(programs):
    def task(name, options=None, **keywords):
        given = {**NEEDED[name], "sentinels": "a:port", "password": "{{ secret }}"} if options is None else options
        return {"name": name, f"redis_ha.sentinel.{name}": given, "ignore_errors": True, **keywords}

    refused_by_name = [
        *(task(name) for name in MODULES),
        task("failover", delegate_to="localhost"),
        task("failover", loop=[1]),
        task("topology_info", poll=1, **{"async": 60}),
    ]
    # Ansible reports only the first fault, here the missing master_name.
    refused_for_more = [task("failover", {"password": "{{ secret }}", "sentinels": "redis://:{{ secret }}@a:1"})]
    with Workspace(pipelining=False) as workspace:
        variables = {"secret": "{{ lookup('env', 'SECRET') }}", "ansible_async_dir": str(workspace.temporary)}
        tasks = [*refused_by_name, *refused_for_more]
        play = {"hosts": "localhost", "gather_facts": False, "vars": variables, "tasks": tasks}
        (workspace.folder / "play.yml").write_text(yaml.safe_dump([play]))
        _status, output = workspace.type(f"{programs}/ansible-playbook play.yml -vvvvv", SECRET=SECRET)
    assert lines_with_secret(output) == []
    *named, last = output.split("\nTASK [")[1:]
    assert [it.split("]")[0] for it in named if "module: password. Supported" not in it] == []
    assert len(named) == len(refused_by_name)
    assert "missing required arguments: master_name" in last


@pytest.mark.parametrize(
    ("words", "cause"),
    [
        pytest.param(
            f"failover -a 'password={SECRET} master_name=m sentinels=a:port' -vvvvv",
            "module: password.",
            marks=pytest.mark.ci,
        ),
        (f"topology_info -a password={SECRET} -B 60 -P 1 -vvv", "module: password."),
        (f"failover -a password={SECRET} -B 60", "async"),
        (f"topology_info -a 'redis_password={SECRET} sentinels=a:port'", "option_invalid"),
    ],
    ids=["unknown option", "in the background", "async is not supported", "known option"],
)
def test_failed_ad_hoc_command_does_not_show_its_password(programs, words, cause):
    with Workspace() as workspace:
        status, output = workspace.type(
            f"{programs}/ansible localhost -m redis_ha.sentinel.{words}", ANSIBLE_ASYNC_DIR=str(workspace.temporary)
        )
    assert (status, lines_with_secret(output)) == (2, [])
    assert cause in output
