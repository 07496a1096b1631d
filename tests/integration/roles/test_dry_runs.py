# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The plan refuses a maintenance that is sure to fail, warns of one that may, and lets the others run."""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import pytest

from lab import Deployment
from lab.runners.playbooks import PlaybookRun, Workspace
from lab.servers.deployment import ServerPlacement
from lab.sites.host_maintenance import (
    DowntimeTracker,
    Restarter,
    managed_inventory,
    shell_with_services,
    shorten_sentinel_info_period,
)

PLAYBOOK = "- hosts: all\n  tasks:\n    - ansible.builtin.debug:\n"
NO_SSH = "ansible_connection=ssh ansible_ssh_executable={folder}/ssh"
pytestmark = pytest.mark.timeout(900)


@dataclass
class Site:
    """redis-1 has the master, redis-2 and redis-3 a replica, and redis-4 to redis-6 a Sentinel."""

    deployment: Deployment
    restarter: Restarter
    workspace: Workspace
    folder: Path

    def file(self, name: str, text: str) -> str:
        (self.folder / name).write_text(text)
        return str(self.folder / name)

    def having(self, *services: str) -> str:
        return f"ansible_shell_executable={shell_with_services(self.folder, *services)}"

    def run(self, playbook: str, hosts: dict[str, str], check: bool = False, **given: Any) -> PlaybookRun:
        Path(self.file("ssh", "#!/bin/sh\necho Connection refused >&2\nexit 255\n")).chmod(0o755)
        inventory, environment = managed_inventory(self.folder, self.deployment, self.restarter.url)
        inventory += "[odd]\n" + "".join(f"{host} {own}\n" for host, own in hosts.items())
        inventory = inventory.replace("{folder}", str(self.folder))
        options = {"project": self.folder, "inventory": inventory, "environment": environment, "check": check}
        name = playbook if playbook.endswith(".yml") else f"redis_ha.sentinel.{playbook}"
        return self.workspace.run(name, {"sentinels": self.deployment.sentinel_addresses, **given}, **options)

    def roll(self, tasks: str, hosts: dict[str, str], check: bool = False, **given: Any) -> PlaybookRun:
        return self.run("rolling_maintenance", hosts, check, rolling_maintenance_tasks=tasks, **given)


class SentinelsApart(Deployment):
    def _new_place(self, name: str | None, index: int, offset: int) -> ServerPlacement:
        place = super()._new_place(name, index, offset)
        return place if name else replace(place, host=self._hosts[index + 3])


@pytest.fixture(scope="module")
def apart() -> Iterator[Deployment]:
    with SentinelsApart(host=[f"127.0.0.{number}" for number in range(1, 7)], down_after_ms=20_000) as started:
        shorten_sentinel_info_period(started.sentinels)
        yield started


@pytest.fixture
def site(apart: Deployment, workspace: Workspace, tmp_path: Path) -> Iterator[Site]:
    master = apart.master()
    with DowntimeTracker(apart) as away, Restarter(apart, away) as restarter:
        yield Site(apart, restarter, workspace, tmp_path)
    assert apart.master() is master


def report(run: PlaybookRun) -> str:
    return str(run.artifacts["redis_ha_report"]["markdown"])


def test_tasks_that_need_no_login_run_with_warnings_despite_broken_files_that_are_never_included(site: Site) -> None:
    site.file("redis-2.yml", "- name: Ask the cloud for a restart\n  ansible.builtin.debug:\n")
    broken = site.file("broken.yml", PLAYBOOK)
    tasks = [{"include_tasks": "{{ inventory_hostname }}.yml"}, {"include_tasks": "broken.yml", "when": False}]
    work = site.file("work.yml", json.dumps(tasks))
    run = site.roll(work, {"redis-2": NO_SSH}, rolling_hosts="redis-2", rolling_failure_tasks=broken)
    assert (run.succeeded, len(run.results("Ask the cloud for a restart"))) == (True, 1), run.stdout
    plan = "\n".join(run.result("Show the order of the hosts")["msg"])
    for said in ("tasks may fail: ", "broken.yml is a playbook", "your tasks may need the host, but Ansible cannot"):
        assert (said in plan, said in report(run)) == (True, True), said


@pytest.mark.ci
def test_dry_run_reads_variables_of_the_play_and_only_warns_of_what_may_go_well(site: Site) -> None:
    given = {"rolling_services": "{{ units | default(['redis-server']) }}", "rolling_packages": ["no-such-package"]}
    site.file("site.yml", json.dumps([{"import_playbook": "redis_ha.sentinel.rolling_maintenance", "vars": given}]))
    hosts = {
        "redis-1": "rolling_services=overridden-by-the-play",
        "redis-2": "units=no-such-package rolling_maintenance_tasks=upgrade",
        "redis-3": f"units=later rolling_before_tasks={site.file('install.yml', '- debug:')}",
        "redis-4": f"{NO_SSH} rolling_before_tasks={site.folder}/install.yml",
        "redis-5": "ansible_python_interpreter=/no/python",
        "redis-6": "ansible_become=true ansible_become_user=nobody ansible_become_exe=/bin/false "
        f"rolling_before_tasks={site.folder}/install.yml",
    }
    hosts = {host: f"rolling_maintenance_tasks=restart {own}" for host, own in hosts.items()}
    hosts["localhost"] = "ansible_connection=local rolling_maintenance_tasks=restart"
    run = site.run("site.yml", hosts, check=True, rolling_state_file=str(site.folder / "no/state.json"))
    assert run.succeeded, run.stdout
    warnings = [line for line in run.result("Show the order of the hosts")["msg"] if line.startswith("Warning: ")]
    expected = [
        "On redis-2, upgrade may fail, because apt's current lists have no package no-such-package.",
        "On redis-3, there is no service later to restart.",
        "On redis-4, restart needs the host, but Ansible cannot log in",
        "On redis-5, restart needs the host, but a module has failed there",
        "On redis-6, restart needs the host, but a command with become has failed",
        f"A real run cannot write the state file {site.folder}/no/state.json.",
    ]
    assert [line.removeprefix("Warning: ")[: len(it)] for line, it in zip(warnings, expected, strict=True)] == expected


def test_dry_run_of_a_switchover_refuses_a_broken_first_hook_only_if_it_would_run(site: Site) -> None:
    given = {"master_name": "mymaster", "failover_before_tasks": site.file("site.yml", PLAYBOOK), "confirm": True}
    refused = site.run("failover", {}, check=True, **given)
    assert refused.message.startswith(f"failover_before_tasks: {site.folder}/site.yml is a playbook."), refused.stdout
    after = site.file("after.yml", "- {include_tasks: site.yml, when: false}")
    run = site.run("failover", {}, avoid="redis-2", failover_after_tasks=after, **given)
    assert run.succeeded, run.stdout
    assert "may fail" in report(run)


def test_dry_run_of_a_replacement_refuses_a_broken_task_file(site: Site) -> None:
    given = {"replace_host_old": "127.0.0.4", "replace_host_new": "127.0.0.5"}
    hook = site.file("stop.yml", "- ansible.builtin.servce: {name: redis-sentinel}\n")
    refused = site.run("replace_host", {}, check=True, replace_host_stop_sentinel_tasks=hook, **given)
    assert refused.message.startswith(f"replace_host_stop_sentinel_tasks: Ansible rejects a task in {hook}"), (
        refused.stdout
    )


def test_dry_run_of_a_drill_refuses_an_unreachable_host_and_warns_of_a_missing_service(site: Site) -> None:
    given = {"master_name": "mymaster", "expected_master": site.deployment.master().address, "drill": True}
    refused = site.run("drill", {"redis-1": NO_SSH}, check=True, **given)
    assert refused.message.startswith("The drill needs redis-1, but Ansible cannot log in ("), refused.stdout
    run = site.run("drill", {"redis-1": site.having("valkey-server")}, check=True, **given)
    assert run.succeeded, run.stdout
    assert "On redis-1, the unit redis-server is not running." in run.result("Show the plan")["msg"][-1]
