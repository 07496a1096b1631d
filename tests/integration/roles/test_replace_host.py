# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""The playbook `replace_host` replaces a host under load, also if it is killed in each step, and says what is left."""

import json
import re
import subprocess
from contextlib import contextmanager

import pytest
import redis

from bench.light_writers import LightWriters
from lab import Deployment
from lab.faults.command_proxy import CommandFaultProxy
from lab.faults.unwritable_config import LAYOUTS, read_only_files
from lab.runners.kill import kill_with_descendants
from lab.runners.manual_pages import documented_command, replace_example_addresses
from lab.runners.modules import RunningModule, run_module
from lab.runners.prompt import paused_at_confirmation
from lab.servers.spares import SpareServers, listed_by_sentinel

OLD, B, C, NEW = "127.0.0.2", "127.0.0.3", "127.0.0.4", "127.0.0.5"
NAMES = ("cache", "jobs")


@pytest.fixture
def deployment():
    with Deployment("redis-7.0", masters=NAMES, host=(OLD, B, C), down_after_ms=20000) as running:
        running.ask_every_second()
        yield running


@pytest.fixture
def spares(deployment):
    with SpareServers(deployment) as started:
        yield started


def words(deployment, new):
    ports = {name: node.port for name, node in new.items()}
    sentinels = ",".join(deployment.sentinel_addresses)
    return {"sentinels": sentinels, "replace_host_old": OLD, "replace_host_new": NEW, "replace_host_ports": ports}


def info(deployment, new, **more):
    given = {"old_host": OLD, "new_host": NEW, "ports": {name: node.port for name, node in new.items()}}
    return run_module("replace_host_info", **{"sentinels": deployment.sentinel_addresses, **given, **more})


def moved_master(deployment, new, name):
    """The one master. It is on the new host, unless a kill right after the trigger has left the choice to Sentinel."""
    (master,) = (it for it in (*deployment.nodes(name), new[name]) if it.command("ROLE")[0] == "master")
    assert master.host != OLD
    assert master is new[name] or re.search(r"MASTER MODE enabled.* name=sentinel-", master.log_text())
    return master


@contextmanager
def killed_afterwards(workspace, variables):
    """Run the playbook, and kill it when the block ends. It prints to the output of the test."""
    command = ["ansible-playbook", "redis_ha.sentinel.replace_host", "-v", "-e", json.dumps(variables)]
    with subprocess.Popen(
        command, env=workspace.environment(), cwd=workspace.folder, stdin=subprocess.DEVNULL
    ) as process:
        try:
            yield
        finally:
            kill_with_descendants(process.pid)


@pytest.mark.timeout(1200)
@pytest.mark.parametrize("kills", [pytest.param(False, marks=pytest.mark.ci), True], ids=["at once", "killed"])
def test_host_is_replaced_under_load_without_losing_writes(kills, deployment, spares, workspace, tmp_path):
    old, (old_sentinel, *staying) = {name: deployment.master(name) for name in NAMES}, deployment.sentinels
    new = {name: spares.node(NEW) for name in NAMES}
    staying.append(spares.sentinel(NEW))
    hook = tmp_path / "stop.yml"
    hook.write_text(f"- ansible.builtin.command: kill {old_sentinel.pid}\n")
    answers = {**words(deployment, new), "replace_host_stop_sentinel_tasks": str(hook)}

    def resets():
        return sum(it.log_text().count("+reset-master") for it in staying)

    steps = {
        "attach": lambda: new["cache"].command("ROLE")[0] == "slave",
        "compare": lambda: all(it.command("INFO", "replication").get("slave_priority") == 100 for it in new.values()),
        "drain": lambda: any(it.command("ROLE")[0] == "slave" for it in old.values()),
        "detach": lambda: any(it.command("ROLE")[2] == it.port for it in old.values()),
        "detach, between two Sentinels": lambda: resets() > 0,
        "stop": lambda: not old_sentinel.alive,
        "forget": lambda: any(old_sentinel.address not in listed_by_sentinel(it, "cache") for it in staying),
    }
    with LightWriters([it.address for it in staying], NAMES, pause_ms=20.0) as writers:
        for step, is_reached in steps.items() if kills else ():
            with killed_afterwards(workspace, answers):
                deployment.wait_for(is_reached, 180, f"the step {step}")
        run = workspace.run("replace_host.yml", answers)
        written = writers.end()
    assert run.succeeded, run.stdout
    assert run.artifacts["redis_ha_replace_host"]["replaced"] is True
    for name in NAMES:
        master = moved_master(deployment, new, name)
        assert kills or master is new[name], run.stdout
        with master.client() as client:
            assert written[name].lost(client) == 0
        assert not any(it.startswith(OLD) for sentinel in staying for it in listed_by_sentinel(sentinel, name))
        checked = run_module("health_check", sentinels=staying[0].address, master_name=name, patience=30)
        assert [it for it in checked["checks"] if it["status"] == "critical"] == []
    if not kills:
        verdict = rf"{OLD} is replaced by {NEW}\. 2 moves\. No acknowledged write was lost\."
        assert re.search(verdict, run.stdout)
        assert "failback" not in run.stdout
        page = max(workspace.reports.glob("replace*.md")).read_text().replace("\\", "")
        assert re.search(verdict, page)
        assert f"have forgotten {old_sentinel.address}" in page

    again = workspace.run("replace_host.yml", answers)
    assert again.artifacts["redis_ha_replace_host"]["changed"] is False, again.stdout
    assert f"No reachable Sentinel lists a server on {OLD}." in again.stdout


@pytest.mark.timeout(900)
def test_replace_host_plans_in_check_mode_and_stops_when_new_node_lacks_acl_user(deployment, spares, workspace):
    new = {name: spares.node(NEW) for name in NAMES}
    master = deployment.master("jobs")
    master.command("ACL", "SETUSER", "shop", "on", ">secret", "+@all", "~*")
    application = spares.enter_context(redis.Redis(master.host, master.port, username="shop", password="secret"))
    application.ping()
    answers = words(deployment, new)
    planned = workspace.run("replace_host.yml", answers, check=True)
    assert planned.succeeded, planned.stdout
    assert f"cache: attach {new['cache'].address}" in planned.stdout
    assert f"Move cache, jobs off {OLD}." in planned.stdout
    assert "still runs and counts" in planned.stdout
    assert {it.command("ROLE")[0] for it in new.values()} == {"master"}

    run = workspace.run("replace_host.yml", answers)
    assert "shop" in run.message, run.stdout
    ended = run.artifacts["redis_ha_replace_host"]
    assert (ended["replaced"], ended["changed"], ended["error"]) == (False, True, "takeover_users")
    assert f"{OLD} is not replaced yet" in run.stdout
    assert {deployment.master(name).host for name in NAMES} == {OLD}


@pytest.mark.timeout(900)
def test_a_dead_host_is_replaced_by_the_command_of_the_page(deployment, spares, workspace):
    for name in NAMES:
        spares.node(NEW, port=deployment.nodes(name)[2].port)
    staying = [*deployment.sentinels[:2], spares.sentinel(NEW)]
    for process in deployment.processes:
        if process.host == C:
            process.kill()
    command = documented_command("ansible-playbook redis_ha.sentinel.replace_host")
    status, output = workspace.type(
        replace_example_addresses(deployment, command.replace("192.0.2.21", C).replace("192.0.2.24", NEW))
    )
    assert status == 0, output
    assert f"{C} is replaced by {NEW}. No master was moved." in output
    assert not any(
        it.startswith(C) for name in NAMES for sentinel in staying for it in listed_by_sentinel(sentinel, name)
    )


@pytest.mark.timeout(900)
def test_host_with_read_only_files_is_replaced_with_the_option_of_the_page(deployment, spares, workspace, tmp_path):
    hook = tmp_path / "stop.yml"
    hook.write_text(f"- ansible.builtin.command: kill {deployment.sentinels[0].pid}\n")
    with read_only_files(deployment, LAYOUTS[0], [node for name in NAMES for node in deployment.nodes(name)]):
        new = {name: spares.node(NEW) for name in NAMES}
        spares.sentinel(NEW)
        answers = {**words(deployment, new), "replace_host_stop_sentinel_tasks": str(hook)}
        stopped = workspace.run("replace_host.yml", answers)
        assert (stopped.succeeded, "rewrite_config=false" in stopped.stdout) == (False, True), stopped.stdout
        run = workspace.run("replace_host.yml", {**answers, "rewrite_config": "false"})
        assert run.artifacts["redis_ha_replace_host"]["replaced"] is True, run.stdout
        assert all(moved_master(deployment, new, name) is new[name] for name in NAMES)


def test_replace_host_plan_refuses_bad_input_and_unusable_servers_up_front(deployment, spares):
    new = {"cache": spares.node(NEW), "jobs": spares.node(NEW, server="valkey-9.1")}
    found = info(deployment, new)
    assert found["nodes"] == [
        {"master_name": name, "old": deployment.master(name).address, "new": new[name].address, "is_master": True}
        for name in NAMES
    ]
    assert (found["avoid"], found["prefer"]) == ([NEW], []), "Redis could not copy from Valkey"
    assert (found["sentinels"], found["sentinel_runs"]) == (deployment.sentinel_addresses[:1], True)

    for more, code in (
        ({"new_host": OLD}, "option_invalid"),
        ({"old_host": f"{OLD},{B}"}, "option_invalid"),
        ({"ports": {"cache": "none"}}, "option_invalid"),
        ({"sentinels": deployment.sentinel_addresses[:1]}, "option_invalid"),
        ({"ports": {"cash": 1}}, "master_unknown"),
        ({"old_host": "127.0.0.77"}, "hosts_unknown"),
        ({"new_host": "127.0.0.77"}, "node_unreachable"),
        ({"not_after": "2020-01-01T00:00:00Z"}, "too_late"),
        ({"compare": True}, "target_link_down"),
    ):
        assert info(deployment, new, **more).get("error") == code, more
    new["cache"].command("SET", "own", "data")
    assert info(deployment, new)["error"] == "replica_not_empty"
    deployment.sentinels[1].command("SENTINEL", "SET", "cache", "quorum", "3")
    assert info(deployment, new)["error"] == "too_few_sentinels"


@pytest.mark.timeout(900)
@pytest.mark.parametrize(
    ("command", "delivered"),
    [("SENTINEL FAILOVER", False), ("SENTINEL FAILOVER", True), ("REPLICAOF NO ONE", True)],
    ids=["before the trigger", "after the trigger", "after the promotion"],
)
def test_replace_host_finishes_killed_switchover_without_losing_writes(
    command, delivered, deployment, spares, workspace
):
    new, sentinels = {name: spares.node(NEW) for name in NAMES}, deployment.sentinel_addresses
    for name in NAMES:
        assert run_module("replica", sentinels=sentinels, master_name=name, address=new[name].address)["changed"]
    with LightWriters(sentinels, NAMES, pause_ms=20.0) as writers:
        servers = [*deployment.addresses, *(it.address for it in new.values())]
        with CommandFaultProxy(servers, command, delivered=delivered) as wire:
            options = {"hosts": OLD, "prefer": NEW, "max_parallel": 1, "address_map": wire.address_map}
            with RunningModule("drain", sentinels=sentinels, **options) as running:
                running.process.communicate(timeout=120)
        assert wire.struck
        assert delivered or info(deployment, new)["unfinished"]
        run = workspace.run("replace_host.yml", words(deployment, new))
        written = writers.end()
    assert run.succeeded, run.stdout
    for name in NAMES:
        with moved_master(deployment, new, name).client() as client:
            assert written[name].lost(client) == 0


def test_a_master_that_comes_to_the_old_host_during_the_prompt_is_not_moved(deployment, spares, workspace):
    new = {name: spares.node(NEW) for name in NAMES}
    spares.sentinel(NEW)

    def move_to(host):
        asked = {"sentinels": deployment.sentinel_addresses, "master_name": "jobs", "target": host}
        deployment.wait_for(lambda: not run_module("failover", **asked)["error"], 60, f"the move to {host}")

    move_to(B)
    with paused_at_confirmation(workspace, "redis_ha.sentinel.replace_host", words(deployment, new)) as run:
        move_to(OLD)
    assert (run.status, f"move jobs from {OLD}" in run.after) == (2, True), run.after
    assert {node.command("ROLE")[0] for node in new.values()} == {"master"}, "no new server was attached"


@pytest.mark.timeout(900)
def test_summary_is_shown_if_the_old_host_is_lost_while_its_sentinel_is_stopped(
    deployment, spares, workspace, tmp_path
):
    new = {name: spares.node(NEW) for name in NAMES}
    spares.sentinel(NEW)
    ssh, hook = tmp_path / "ssh", tmp_path / "stop.yml"
    ssh.write_text("#!/bin/sh\nexit 255\n")
    ssh.chmod(0o700)
    hook.write_text(f"- raw: 'true'\n  vars: {{ansible_connection: ssh, ansible_ssh_executable: {ssh}}}\n")
    run = workspace.run("replace_host.yml", {**words(deployment, new), "replace_host_stop_sentinel_tasks": str(hook)})
    summary = run.stdout.partition("Ansible has ended the run before its last task.")[2]
    assert f"{OLD} is not replaced yet. 2 moves." in summary, run.stdout
    assert ("resume " in summary, "failback " in summary) == (True, False), "the old nodes are detached"
