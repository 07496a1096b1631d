# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a rolling maintenance must not lose besides writes: pending edits, users, and its gates."""

from __future__ import annotations

import contextlib
import json
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
import yaml

from bench.light_writers import LightWriters
from lab import Deployment, LabError, Process, find_server
from lab.checkout import CHECKOUT
from lab.runners.kill import kill_with_descendants
from lab.runners.playbooks import PlaybookRun, Workspace
from lab.servers.files import left_behind
from lab.servers.replica_priority import priority
from lab.sites.host_maintenance import DowntimeTracker, Restarter, managed_inventory, shorten_sentinel_info_period

HOSTS = ("127.0.0.1", "127.0.0.2", "127.0.0.3")
PLAYBOOK = "redis_ha.sentinel.rolling_maintenance"
REPLICA_AND_MASTER = {"rolling_hosts": "redis-2,redis-1"}
HOLDING_SYNC = """#!{python}
import pathlib, signal, sys
if sys.argv[1].startswith({file!r}):
    pathlib.Path({held!r}).touch()
    signal.pause()
"""
pytestmark = pytest.mark.timeout(1200)


@dataclass
class Site:
    deployment: Deployment
    restarter: Restarter
    workspace: Workspace
    folder: Path

    @property
    def nodes(self) -> list[Process]:
        return [process for process in self.deployment.processes if process.role == "node"]

    def variables(self, more: dict[str, Any]) -> dict[str, Any]:
        return {"sentinels": self.deployment.sentinel_addresses, "rolling_maintenance_tasks": "restart", **more}

    def roll(self, playbook: str = PLAYBOOK, hosts: str = "", check: bool = False, **more: Any) -> PlaybookRun:
        inventory, environment = managed_inventory(self.folder, self.deployment, self.restarter.url)
        options = {"project": self.folder, "inventory": inventory + hosts, "environment": environment, "check": check}
        return self.workspace.run(playbook, self.variables(more), **options)

    def kill_run_before_put_back(self, node: Process, **more: Any) -> None:
        """Kill a run just before it replaces the node's file. A stand-in for `sync` holds it there."""
        inventory, environment = managed_inventory(self.folder, self.deployment, self.restarter.url)
        sync, held = self.folder / f"for-{node.port}/sync", self.folder / f"held-{node.port}"
        sync.parent.mkdir()
        sync.write_text(HOLDING_SYNC.format(python=sys.executable, file=str(node.config_path), held=str(held)))
        sync.chmod(0o755)
        environment = self.workspace.environment(environment)
        environment["PATH"] = f"{sync.parent}:{environment['PATH']}"
        (self.folder / "hosts").write_text(inventory)
        command = ["ansible-playbook", PLAYBOOK, "-i", "hosts", "-e", json.dumps(self.variables(more))]
        with (self.folder / "log").open("w") as log:
            run = subprocess.Popen(
                command,
                cwd=self.folder,
                env=environment,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
            )
        try:
            self.deployment.wait_for(lambda: held.exists() or run.poll() is not None, 300, "the moment to kill the run")
            assert run.poll() is None, (self.folder / "log").read_text()
        finally:
            kill_with_descendants(run.pid)
            run.wait()
        assert Path(f"{node.config_path}.redis_ha_copy").exists()

    def tasks(self, name: str, *tasks: dict[str, Any]) -> str:
        (self.folder / name).write_text(json.dumps(tasks))
        return str(self.folder / name)

    def template(self) -> None:
        """Write every file anew, with another memory limit and without a role."""
        for node in self.nodes:
            lines = [line for line in node.config_path.read_text().splitlines() if not line.startswith("replicaof")]
            node.config_path.write_text("\n".join([*lines, "maxmemory 200000000\n"]))

    def running(self, setting: str) -> set[str]:
        with contextlib.ExitStack() as stack:
            return {stack.enter_context(node.client()).config_get(setting)[setting] for node in self.nodes}


@contextlib.contextmanager
def site_of(workspace: Workspace, folder: Path, **options: Any) -> Iterator[Site]:
    """Three hosts under a writer for each master. At the end no write is lost, and no copy is left."""
    with (
        Deployment(host=HOSTS, down_after_ms=20_000, **options) as three,
        DowntimeTracker(three) as away,
        Restarter(three, away) as restarter,
        LightWriters(three.sentinel_addresses, three.master_names, pause_ms=20.0) as writers,
    ):
        shorten_sentinel_info_period(three.sentinels)
        yield Site(three, restarter, workspace, folder)
        for name, written in writers.end().items():
            with three.master(name).client() as client:
                assert (written.lost(client), bool(written.acknowledged)) == (0, True)
        assert left_behind(three.folder) == []


def append_on_this_host(site: Site, line: str) -> dict[str, Any]:
    files = f"$(grep -l '^bind {{{{ ansible_host }}}}$' {site.deployment.folder}/*.conf | grep -v sentinel-)"
    return {"raw": f"for file in {files}; do echo '{line}' >>$file; done"}


def test_config_edits_by_templates_and_hooks_survive_cordon_and_failback(workspace: Workspace, tmp_path: Path) -> None:
    with site_of(workspace, tmp_path, masters=("shop", "cart"), mixed=True) as site:
        before = {name: site.deployment.master(name) for name in ("shop", "cart")}
        site.template()
        run = site.roll(
            rolling_cordon=True,
            rolling_give_back=True,
            rolling_before_tasks=site.tasks("before.yml", append_on_this_host(site, "replica-priority 50")),
            rolling_after_tasks=site.tasks("after.yml", append_on_this_host(site, "timeout 777")),
        )
        assert run.succeeded, run.stdout
        assert (site.running("maxmemory"), set(map(priority, site.nodes))) == ({"200000000"}, {50})
        assert [node for node in site.nodes if not site.restarter.started_with[node]] == [], "none started as a master"
        for name, master in before.items():
            assert site.deployment.master(name) is master
            for node in site.deployment.nodes(name):
                lines = node.config_path.read_text().splitlines()
                role = [] if node is master else [f"replicaof {master.host} {master.port}"]
                assert [line for line in lines if line.startswith(("timeout", "replicaof"))] in (
                    ["timeout 777", *role],
                    [*role, "timeout 777"],
                )


def test_pending_config_edit_is_applied_after_run_is_killed_at_each_host(workspace: Workspace, tmp_path: Path) -> None:
    with site_of(workspace, tmp_path) as site:
        master, replica, other = site.nodes
        site.template()
        site.kill_run_before_put_back(replica, **REPLICA_AND_MASTER)
        site.kill_run_before_put_back(master, **REPLICA_AND_MASTER)
        assert "maxmemory 200000000" not in master.config_path.read_text(), "the switchover has erased the edit"
        run = site.roll(**REPLICA_AND_MASTER)
        assert run.succeeded, run.stdout
        assert [node.command("INFO")["maxmemory"] for node in (master, replica)] == [200_000_000] * 2
        assert "maxmemory 200000000" in other.config_path.read_text()
        assert site.restarter.started_with[replica] == master.port
        assert site.restarter.started_with[master] == site.deployment.master().port


def test_run_warns_that_config_edits_are_lost_only_on_inaccessible_hosts(workspace: Workspace, tmp_path: Path) -> None:
    with site_of(workspace, tmp_path) as site:
        site.template()
        hosts = "[odd]\nredis-1 ansible_become=true ansible_become_user=nobody ansible_become_exe=/bin/false\n"
        nothing = {
            "rolling_maintenance_tasks": site.tasks("work.yml", {"debug": {}}),
            "rolling_hosts": "redis-1,redis-2",
        }
        files = [node.config_path.stat().st_mtime_ns for node in site.nodes]
        plan = site.roll(
            hosts=f"{hosts}redis-2 ansible_connection=ssh ansible_ssh_executable=/bin/false\n", check=True, **nothing
        )
        assert plan.succeeded, plan.stdout
        assert plan.stdout.count("cannot keep pending edits") == 2
        assert files == [node.config_path.stat().st_mtime_ns for node in site.nodes]
        run = site.roll(hosts=hosts, **nothing)
        assert run.succeeded, run.stdout
        assert "redis-1: cannot keep pending edits of its configuration, so a switchover may erase them: " in run.stdout
        assert ["200000000" in node.config_path.read_text() for node in site.nodes] == [False, True, True]


def test_refused_drain_restores_config_edits_and_is_not_reported_again_on_resume(
    workspace: Workspace, tmp_path: Path
) -> None:
    with site_of(workspace, tmp_path) as site:
        site.template()
        given = {"rolling_hosts": "redis-1", "rolling_cordon": True, "rolling_move_strategy": "coordinated"}
        stopped = site.roll(**given)
        assert stopped.artifacts["redis_ha_rolling"]["stage"] == "drain"
        assert site.nodes[0].config_path.read_text().endswith("maxmemory 200000000\nreplica-priority 2000000100\n")
        assert "while trying to drain it" in stopped.message
        assert "REFUSED" in stopped.stdout
        resumed = site.roll(rolling_hosts="redis-1", rolling_cordon=True)
        assert resumed.succeeded, resumed.stdout
        changed = f"Changed, on {site.nodes[0].address}: maxmemory 0 -> 200000000."
        headline = resumed.artifacts["redis_ha_report"]["headline"]
        assert headline.startswith(f"Every host is done: redis-1. {changed} 1 move.")
        assert ("REFUSED" in resumed.stdout, "{{" in resumed.stdout) == (False, False)


def test_rolling_restart_stops_at_first_node_that_has_lost_an_unsaved_acl_user(
    workspace: Workspace, tmp_path: Path
) -> None:
    for host in HOSTS:
        (tmp_path / f"{host}.acl").touch()
    with site_of(workspace, tmp_path, node_config=lambda it: [f"aclfile {tmp_path}/{it.host}.acl"]) as site:
        user = ("ACL", "SETUSER", "app", "on", ">secret", "allkeys", "+@all")
        for node in site.nodes:
            node.command(*user)
        stopped = site.roll(rolling_hosts="redis-2,redis-3")
        assert stopped.message.startswith("Stopped at redis-2, after its maintenance"), stopped.stdout
        assert "user app" in stopped.message
        assert (site.deployment.master(), site.restarter.restarted) == (site.nodes[0], [HOSTS[1]])
        for node in site.nodes:
            node.command(*user)
            node.command("ACL", "SAVE")
        run = site.roll(rolling_hosts="redis-2,redis-3")
        assert run.succeeded, run.stdout
        assert {"app" in node.command("ACL", "USERS") for node in site.nodes} == {True}


@pytest.mark.parametrize("gate", ["plan", "confirmation", "hook", "drain", "health"])
def test_ignore_errors_and_ignore_unreachable_do_not_bypass_rolling_safety_checks(
    workspace: Workspace, tmp_path: Path, gate: str
) -> None:
    _limit, *plays = yaml.safe_load((CHECKOUT / "playbooks/rolling_maintenance.yml").read_text())
    for play in plays:
        play.update(ignore_errors=True, ignore_unreachable=True)
    (tmp_path / "lenient.yml").write_text(json.dumps(plays))
    with site_of(workspace, tmp_path) as site:
        given: dict[str, Any] = {
            "plan": {"rolling_min_replicas": 2},
            "confirmation": {"confirm": True},
            "hook": {"rolling_before_tasks": site.tasks("before.yml", {"fail": {}})},
            "drain": {"rolling_hosts": "redis-1", "rolling_move_strategy": "coordinated"},
            "health": {"rolling_stall_timeout": 3},
        }[gate]
        site.restarter.keeps_down.update(HOSTS)
        run = site.roll("lenient.yml", **given)
        assert run.status == "failed", run.stdout
        assert {it.host for it in site.deployment.processes if not it.alive} == (
            {HOSTS[1]} if gate == "health" else set()
        )
        assert len(run.results("Restart the services")) == (gate == "health")


@pytest.mark.parametrize("newer", ["redis-8.2", "valkey-9.1"])
def test_documented_downgrade_steps_restore_upgraded_replica(workspace: Workspace, tmp_path: Path, newer: str) -> None:
    with site_of(workspace, tmp_path, server="redis-7.0", node_config=["appendonly yes", "save 3600 1"]) as site:
        three = site.deployment
        node, sentinel = servers = [it for it in three.processes if it.host == HOSTS[1]]
        files = {it: it.config_path.read_text() for it in servers}
        for server in servers:
            server.restart(find_server(newer))
        three.wait_ready()
        node.command("BGREWRITEAOF")
        three.wait_for(lambda: not node.command("INFO")["aof_rewrite_in_progress"], 30, "the new file")
        with pytest.raises(LabError, match=r"Can't handle RDB format version|Bad file format"):
            node.restart(three.server)

        sentinel.stop()
        for server, text in files.items():
            server.config_path.write_text(text)
        data = three.folder / f"{node.name}.data"
        subprocess.run(["rm", "-r", data / "dump.rdb", data / "appendonlydir"], check=True)
        for server in servers:
            server.start(three.server)
        three.wait_ready()
        assert node.command("DBSIZE") == 1
