# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""One command moves one master once, and none if the command has ended."""

from __future__ import annotations

import shlex
import socket

import pytest

from lab import Deployment
from lab.checkout import CHECKOUT
from lab.runners.ad_hoc import read_results
from lab.runners.modules import RunningModule


@pytest.mark.smoke
def test_command_on_hosts_of_two_deployments_switches_each_master_once(workspace):
    with Deployment(down_after_ms=10_000) as one, Deployment(down_after_ms=10_000) as other:
        old = [one.master(), other.master()]
        (workspace.folder / "hosts").write_text(
            "".join(
                f"host{number} own={sentinel} ansible_connection=local ansible_python_interpreter={workspace.python}\n"
                for number, sentinel in enumerate([*one.sentinel_addresses, other.sentinel_addresses[0]])
            )
        )
        status, output = workspace.type(
            "ansible all -i hosts -m redis_ha.sentinel.failover -a 'sentinels={{ own }} master_name=mymaster' 2>errors"
        )
        assert status == 0, output
        assert sorted(result["outcome"] for result in read_results(output)) == 2 * ["switched"] + 2 * ["unchanged"]
        assert one.master() != old[0]
        assert other.master() != old[1]


def move_on_two_hosts(workspace, folder, options, *, failing_queries):
    """Run one command on two hosts. On the second one, so many runs of topology_info die."""
    python = folder / "python"
    python.write_text(
        "#!/bin/sh\n"
        f'case "$REDIS_HA_MODULE_FILE" in *topology_info.py) echo >>"$0.runs"; [ "$(wc -l <"$0.runs")" -gt {failing_queries} ] || exit 1; esac\n'
        f'exec {shlex.quote(workspace.python)} "$@"\n'
    )
    python.chmod(0o700)
    (folder / "hosts").write_text(
        f"one ansible_python_interpreter={workspace.python}\ntwo ansible_python_interpreter={python}\n"
    )
    _status, output = workspace.type(
        f"ansible all -f 1 -c local -i {folder}/hosts -m redis_ha.sentinel.failover -a 'master_name=mymaster {options}' 2>errors"
    )
    return read_results(output)


def test_second_host_does_not_repeat_switchover_when_its_first_query_fails(workspace, tmp_path):
    """The Sentinels of Redis 6.0 tell the least about themselves."""
    with Deployment("redis-6.0", down_after_ms=10_000) as deployment:
        sentinels = f"sentinels={deployment.sentinel_addresses[0]}"
        one, two = move_on_two_hosts(workspace, tmp_path, sentinels, failing_queries=1)
        assert (one["changed"], two["changed"]) == (True, False)
        assert two["outcome"] == "unchanged"
        assert deployment.master().port == one["new_master"]["port"]


def test_host_unable_to_identify_servers_refuses_and_suggested_expected_master_works(workspace, tmp_path):
    with Deployment(down_after_ms=10_000) as deployment:
        sentinels = f"sentinels={deployment.sentinel_addresses[0]}"
        one, two = move_on_two_hosts(workspace, tmp_path, sentinels, failing_queries=100)
        assert (one["changed"], two["changed"]) == (True, False)
        assert (two["outcome"], two["error"]) == ("refused", "servers_unidentified")
        assert "Set expected_master" in two["remedy"]
        guarded = f"{sentinels} expected_master={deployment.master().address}"
        one, two = move_on_two_hosts(workspace, tmp_path, guarded, failing_queries=100)
        assert (one["changed"], two["changed"]) == (True, False)
        assert deployment.master().port == one["new_master"]["port"]


def test_every_host_reports_refusal_when_no_sentinel_is_reachable(workspace, tmp_path):
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        sentinels = f"sentinels=127.0.0.1:{closed.getsockname()[1]}"
        results = move_on_two_hosts(workspace, tmp_path, sentinels, failing_queries=0)
    assert [(result["outcome"], result["error"]) for result in results] == 2 * [("refused", "sentinel_unreachable")]


def test_failover_with_closed_stdout_leaves_master_unchanged():
    with Deployment(down_after_ms=10_000) as deployment:
        old = deployment.master()
        with RunningModule("failover", sentinels=deployment.sentinel_addresses, master_name="mymaster") as running:
            running.process.stdout.close()
            _output, errors = running.process.communicate(timeout=120)
        assert "BrokenPipeError" in errors
        assert deployment.master() == old


def test_advice_of_the_readme_keeps_a_configured_become_from_the_command(workspace):
    advice = "-e ansible_become=false"
    assert f"`{advice}`" in (CHECKOUT / "README.md").read_text()
    failing_become = {"ANSIBLE_BECOME": "true", "ANSIBLE_BECOME_EXE": "false", "ANSIBLE_BECOME_ALLOW_SAME_USER": "true"}
    with Deployment() as deployment:
        options = f"sentinels={deployment.sentinel_addresses[0]} master_name=mymaster"
        command = f"ansible localhost --check -m redis_ha.sentinel.failover -a '{options}'"
        assert workspace.type(command, **failing_become)[0] != 0
        status, output = workspace.type(f"{command} {advice}", **failing_become)
    assert (status, "is ignored" in output) == (0, False), output
