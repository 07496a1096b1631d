# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Each playbook names its own variable for a consent, that variable works, and so does each failback."""

from __future__ import annotations

import json
import re

import pytest

from lab import Deployment
from lab.releases.records import HOSTS, inventory_for_examples
from lab.servers.loadable_modules import build_module

pytestmark = pytest.mark.timeout(900)
PASSWORD = {
    "node_config": ["requirepass secret", "masterauth secret"],
    "node_auth": (None, "secret"),
    "sentinel_master_config": ["sentinel auth-pass {name} secret"],
}


@pytest.fixture
def play(workspace, tmp_path):
    """A function that runs a playbook with the least that it needs."""
    (tmp_path / "nothing.yml").write_text(json.dumps([{"ansible.builtin.debug": {"msg": "maintained"}}]))

    def run(playbook, deployment, check=False, **more):
        master = deployment.master()
        own = {
            "failover": {"master_name": "mymaster"},
            "drill": {
                "master_name": "mymaster",
                "drill": True,
                "expected_master": master.address,
                "drill_become": False,
                "drill_stop_command": f"kill -STOP {master.pid}",
                "drill_start_command": f"kill -CONT {master.pid}",
            },
            "rolling_maintenance": {
                "rolling_maintenance_tasks": str(tmp_path / "nothing.yml"),
                "rolling_state_file": str(tmp_path / "state.json"),
                "ansible_become": False,
            },
        }[playbook]
        given = {"sentinels": deployment.sentinel_addresses, **own, **more}
        return workspace.run(f"{playbook}.yml", given, inventory=inventory_for_examples(workspace), check=check)

    return run


@pytest.fixture(scope="module")
def skipped(tmp_path_factory):
    """A deployment whose replicas have skipped a write."""
    module = str(build_module(tmp_path_factory.mktemp("module"), "count", {"count.add": "write"}))
    with Deployment(
        "redis-7.0", host=HOSTS, down_after_ms=30_000, node_config=["enable-module-command yes"]
    ) as started:
        started.master().command("MODULE", "LOAD", module)
        started.master().command("count.add", "word")
        for replica in started.replicas():
            started.wait_for(lambda it=replica: it.command("INFO")["unexpected_error_replies"], 30, "the error")
            replica.command("MODULE", "LOAD", module)
        yield started


@pytest.mark.parametrize(
    ("playbook", "variable"),
    [
        ("drill", "drill_move_accept_loss"),
        pytest.param("rolling_maintenance", "rolling_move_accept_loss", marks=pytest.mark.ci),
    ],
)
def test_refusal_of_a_loss_names_the_variable_that_accepts_it(skipped, play, playbook, variable):
    refused = play(playbook, skipped)
    assert (refused.succeeded, f"set {variable} to true" in refused.message) == (False, True), refused.stdout
    accepted = play(playbook, skipped, check=True, **{variable: True})
    assert accepted.succeeded, accepted.stdout


def test_replicas_that_cannot_take_over_refuse_no_run_in_which_the_master_stays(play):
    with Deployment(host=HOSTS, down_after_ms=30_000) as deployment:
        master, replica, _other = deployment.nodes()
        master.command("ACL", "SETUSER", "cron", "on", ">secret", "~*", "+@all")
        for given in ({"target": master.address}, {"avoid": replica.host}):
            stayed = play("failover", deployment, **given)
            assert (stayed.succeeded, "a switchover would be refused" in stayed.stdout) == (True, True), stayed.stdout
        for given in ({"target": replica.address}, {"avoid": master.host}):
            refused = play("failover", deployment, **given)
            assert "add takeover_users to waivers" in refused.message, refused.stdout
        assert deployment.master() is master


@pytest.mark.ci
def test_refusal_without_a_login_names_the_variable_for_the_strategy(play):
    with Deployment("valkey-9.1", host=HOSTS, replicas=1, down_after_ms=30_000, **PASSWORD) as deployment:
        master = deployment.master()
        refused = play("failover", deployment)
        assert "set failover_strategy to coordinated" in refused.message, refused.stdout
        accepted = play("failover", deployment, failover_strategy="coordinated")
        assert (accepted.succeeded, deployment.master() is master) == (True, False), accepted.stdout


@pytest.mark.parametrize("playbook", ["drill", "rolling_maintenance"])
def test_modules_on_the_command_line_refuse_a_drill_and_a_rolling_maintenance(play, playbook, tmp_path):
    build_module(tmp_path / "modules", "ReJSON")
    with Deployment("redis-8.2", host=HOSTS, down_after_ms=30_000) as deployment:
        for node in deployment.nodes():
            node.arguments = ["--loadmodule", f"{tmp_path}/modules//idle.so"]
            node.restart()
        deployment.wait_ready(60)
        refused = play(playbook, deployment)
        assert "add module_arguments to waivers" in refused.message, refused.stdout
        assert not any("loadmodule" in node.config_path.read_text() for node in deployment.nodes())
        waived = play(playbook, deployment, check=True, waivers="module_arguments")
        assert waived.succeeded, waived.stdout


def only_replicas_save():
    return Deployment(host=HOSTS, down_after_ms=3000, node_config=lambda place: ["save 3600 1"] * (place.index > 0))


@pytest.mark.parametrize(
    ("playbook", "option"), [("drill", "drill_give_back"), ("rolling_maintenance", "rolling_give_back")]
)
def test_run_fails_back_to_a_master_that_never_saved(play, playbook, option):
    with only_replicas_save() as deployment:
        deployment.ask_every_second()
        master = deployment.master()
        only = {"rolling_hosts": master.host} if playbook == "rolling_maintenance" else {}
        run = play(playbook, deployment, **only, **{option: True})
        assert (run.succeeded, deployment.master()) == (True, master), run.stdout
        assert master.command("INFO")["sync_partial_ok"] + master.command("INFO")["sync_full"] > 2


@pytest.mark.ci
def test_printed_failback_to_a_master_that_never_saved_works(workspace):
    with only_replicas_save() as deployment:
        master = deployment.master()
        status, output = workspace.type(
            f"ansible-playbook redis_ha.sentinel.failover -e master_name=mymaster -e sentinels={deployment.sentinel_addresses[0]}"
        )
        assert (status, deployment.master() is master) == (0, False), output
        (failback,) = re.findall(r"failback +(ansible-playbook .*)", output)
        status, output = workspace.type(failback)
        assert (status, deployment.master()) == (0, master), output


def test_drill_is_refused_if_the_priorities_make_sentinel_promote_a_replica_that_cannot_take_over(play):
    with Deployment(host=HOSTS, down_after_ms=30_000) as deployment:
        master, preferred, other = deployment.nodes()
        for node in (master, other):
            node.command("ACL", "SETUSER", "cron", "on", ">secret", "~*", "+@all")
        assert play("drill", deployment, check=True).succeeded
        preferred.command("CONFIG", "SET", "replica-priority", 1)
        assert "Sentinel would promote a replica that cannot take over" in play("drill", deployment).message
        assert play("drill", deployment, check=True, waivers="takeover_users").succeeded
