# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The procedures of docs/guides/configuration.md, and the first play of docs/guides/own-play.md. hosts/test_examples.py runs all plays of examples/."""

from __future__ import annotations

import json
import shlex
import shutil
from pathlib import Path

import pytest
import redis
import yaml

from lab import Deployment, LabError
from lab.checkout import CHECKOUT
from lab.clients.recorder import Access, Recorder
from lab.runners.manual_pages import code_blocks, replace_example_addresses
from lab.runners.playbooks import PlaybookRun, Workspace
from lab.servers.files import left_behind
from lab.sites.host_maintenance import DowntimeTracker, Restarter, managed_inventory, shorten_sentinel_info_period
from lab.sites.local_example import LocalExample, assert_nothing_is_lost

HOSTS = ("127.0.0.1", "127.0.0.2", "127.0.0.3")
SETTING = """
- hosts: redis_nodes
  become: true
  tasks:
    - lineinfile: {path: "{{ node_file }}", regexp: "^maxmemory ", line: maxmemory 2gb}
- import_playbook: redis_ha.sentinel.rolling_maintenance
  vars: {rolling_hosts: redis_nodes, rolling_maintenance_tasks: restart}
"""
COMMAND = "ansible-playbook setting.yml -i inventory --limit redis_nodes -e sentinels=192.0.2.11:26379"
OLD, NEW = "old-secret", "-new$ecret*%s"


def writer(deployment: Deployment, access: Access | None = None) -> Recorder:
    return Recorder(deployment.sentinel_addresses, "mymaster", writers=1, pause_ms=20, max_s=900, access=access)


def assert_sentinel_fails_over(deployment: Deployment, access: Access | None = None) -> None:
    deployment.wait_ready()
    deployment.master().kill()
    for sentinel in deployment.sentinels:
        sentinel.command("SENTINEL", "SET", "mymaster", "down-after-milliseconds", 2000, "failover-timeout", 5000)
    deployment.wait_for(deployment.master, 90, "a new master")
    with writer(deployment, access) as recorder:
        assert_nothing_is_lost(recorder, deployment)


def run_play(workspace: Workspace, deployment: Deployment, folder: Path, play: str) -> PlaybookRun:
    (folder / "setting.yml").write_text(play)
    shorten_sentinel_info_period(deployment.sentinels)
    with DowntimeTracker(deployment) as away, Restarter(deployment, away) as restarter:
        inventory, environment = managed_inventory(folder, deployment, restarter.url)
        command = replace_example_addresses(deployment, COMMAND)
        run = workspace.run_typed(command, inventory=inventory, folder=folder, environment=environment)
    assert run.succeeded, run.stdout
    assert sorted(restarter.restarted) == list(HOSTS)
    assert "set only with CONFIG SET" not in run.stdout or deployment.server.version < (7,)
    return run


@pytest.mark.timeout(900)
@pytest.mark.parametrize("server", ["redis-7.0", "redis-6.2", "redis-8.2", "valkey-9.1"])
def test_line_that_is_edited_in_place_reaches_all_nodes_without_losing_writes(
    server: str, workspace: Workspace, tmp_path: Path
) -> None:
    lines = ["maxmemory 1gb", "# a-secret-of-the-file"]
    with Deployment(
        server, host=HOSTS, down_after_ms=20_000, node_config=lambda it: [*lines, f"replica-announce-ip {it.host}"]
    ) as three:
        for node in three.nodes():
            node.config_path.chmod(0o640)
        with writer(three) as recorder:
            run = run_play(workspace, three, tmp_path, SETTING)
            assert_nothing_is_lost(recorder, three)
        assert [node.command("INFO", "memory")["maxmemory"] for node in three.nodes()] == [2 * 2**30] * 3
        assert three.nodes()[0].config_path.stat().st_mode & 0o777 == 0o640
        assert left_behind(three.folder) == []
        assert "cannot keep pending edits" not in run.stdout
        assert "a-secret-of-the-file" not in str(run.events)
        assert_sentinel_fails_over(three)


@pytest.mark.parametrize(
    "server",
    ["redis-7.0", "redis-6.0", "redis-8.2", "valkey-9.1"],
)
def test_example_play_rotates_password_without_losing_writes(server: str) -> None:
    with (
        Workspace() as workspace,
        Deployment(
            server,
            host=HOSTS,
            down_after_ms=20_000,
            node_config=[
                f"requirepass {OLD}",
                f"masterauth {OLD}",
                "user lab on >lab allkeys +@all" + " &*" * (server != "redis-6.0"),
            ],
            sentinel_master_config=[f"sentinel auth-pass {{name}} {OLD}"],
            node_auth=("lab", "lab"),
        ) as three,
    ):
        project = LocalExample(workspace, three)
        for password, old in ((OLD, OLD), (NEW, "")):
            with writer(three, Access(redis_password=password)) as recorder:
                output = project.play("password.yml -v", vault_redis_password=NEW, vault_old_redis_password=old)
                assert (OLD in output, NEW in output) == (False, False)
                assert_nothing_is_lost(recorder, three)
        for process in (*three.replicas(), *three.sentinels):
            process.restart()
        for node in three.nodes():
            with pytest.raises((redis.AuthenticationError, redis.ResponseError), match="invalid"):
                node.command("AUTH", OLD)
        assert_sentinel_fails_over(three, Access(redis_password=NEW))


def test_rewritten_config_used_as_template_gets_new_settings_and_drops_old_password() -> None:
    addresses = {"present_master": "127.0.0.1 1", "redis_address": "127.0.0.2"}
    given = json.dumps({"redis_ha_redis_password": NEW, "redis_settings": {"hz": 11}, **addresses})
    # Ansible would include the templates that other tests have left in the shared workspace.
    with Workspace() as own:
        shutil.copytree(CHECKOUT / "examples/templates", own.folder / "templates")
        (own.folder / "templates/redis.conf.j2").write_text(f"user default on >{OLD} ~* &* +@all -flushall\n")
        status, output = own.type(
            f"ansible localhost -m template -a 'src=templates/installed.conf.j2 dest=redis.conf' -e {shlex.quote(given)}"
        )
        assert status == 0, output
        lines = [it for it in (own.folder / "redis.conf").read_text().splitlines() if not it.startswith("replicaof")]
    with Deployment("redis-7.0", replicas=0, sentinels=0, node_config=lines, node_auth=("default", NEW)) as one:
        (node,) = one.nodes()
        with pytest.raises((redis.AuthenticationError, redis.ResponseError), match="invalid"):
            node.command("AUTH", OLD)
        assert "-flushall" in str(node.command("ACL", "LIST"))
        assert node.command("INFO")["configured_hz"] == 11


@pytest.mark.timeout(900)
def test_documented_patch_play_stops_at_dead_replica_and_can_repair_it(workspace: Workspace, tmp_path: Path) -> None:
    variables, text, *_others = (block.text for block in code_blocks() if block.page == "docs/guides/own-play.md")
    (play,) = yaml.safe_load(text)
    edit = {"debug": {"msg": "patches {{ inventory_hostname }}"}, "changed_when": True, "notify": "Restart"}
    play["tasks"] = [edit if task["name"] == "Patch the host" else task for task in play["tasks"]]
    play["handlers"] = [{"name": "Restart", "service": {"name": "redis-server", "state": "restarted"}}]
    (tmp_path / "patch.yml").write_text(json.dumps([{**play, "hosts": "redis_nodes", "gather_facts": False}]))
    with (
        Deployment(host=HOSTS, down_after_ms=20_000) as three,
        DowntimeTracker(three) as away,
        Restarter(three, away) as restarter,
    ):
        master = three.master()
        inventory, environment = managed_inventory(tmp_path, three, restarter.url)
        given = {**yaml.safe_load(replace_example_addresses(three, variables)), "postcheck_stall_timeout": 30}

        def run(options: str) -> PlaybookRun:
            where = {"project": tmp_path, "inventory": inventory, "environment": environment}
            return workspace.run("patch.yml", given, options=options, **where)

        restarter.keeps_down.add(HOSTS[2])
        assert run("--limit redis-3").status == "failed"
        for sentinel in three.sentinels:
            if not sentinel.alive:
                sentinel.start()
        stopped = run("")
        assert (stopped.status, "patches" in stopped.stdout, three.master()) == ("failed", False, master)
        assert "fit_replicas" in stopped.stdout
        restarter.keeps_down.clear()
        repaired = run("--limit redis-3 --skip-tags leave")
        assert repaired.succeeded, repaired.stdout


def test_node_cannot_restart_after_config_rewrite_duplicates_included_acl_user(tmp_path: Path) -> None:
    (tmp_path / "users.conf").write_text("user app on >secret allkeys +@all\n")
    with Deployment(replicas=0, sentinels=0, node_config=[f"include {tmp_path}/users.conf"]) as one:
        node = one.master()
        node.command("CONFIG", "REWRITE")
        with pytest.raises(LabError, match="Duplicate user"):
            node.restart()
        (tmp_path / "users.conf").write_text("")
        node.start()
        assert "app" in node.command("ACL", "USERS")
