# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The plan of a rolling maintenance logs in as the real run will. It refuses what is sure to fail, and nothing else."""

from __future__ import annotations

import json
import re

import pytest

from lab.hosts.image import USER
from lab.hosts.site import Site
from lab.runners.playbooks import Workspace

pytestmark = pytest.mark.timeout(900)

ROLLING = "redis_ha.sentinel.rolling_maintenance"
RESTART_OF_B = {"rolling_maintenance_tasks": "restart", "rolling_hosts": "redis-b"}
KEYS = f"/home/{USER}/.ssh/authorized_keys"


@pytest.fixture(scope="module")
def running():
    with Workspace() as workspace, Site(workspace) as site:
        yield site


@pytest.fixture
def site(running):
    (running.project / "rolling.json").unlink(missing_ok=True)
    running.wait_until_healthy()
    return running


@pytest.fixture
def without_sudo(site):
    """sudo wants a password on the master's host."""
    site.a.write("/etc/sudoers.d/zz", f"{USER} ALL=(ALL) ALL\n", mode=0o440)
    yield
    site.a.run("rm -f /etc/sudoers.d/zz")


def restarted_hosts(site, before):
    return sorted({host for (host, port), now in site.processes().items() if now.pid != before[host, port].pid})


def task_file(site, name, *tasks):
    (site.project / name).write_text(json.dumps(tasks))
    return str(site.project / name)


def plan_of(run):
    return "\n".join(run.result("Show the order of the hosts")["msg"])


def test_address_from_the_variables_of_import_playbook_serves_the_plan_and_the_pending_edits_of_every_host(site):
    places = {host.name: host.address for host in site.hosts}
    given = {"ansible_host": "{{ places[inventory_hostname] | default('localhost') }}", "places": places}
    task_file(site, "site.yml", {"import_playbook": ROLLING, "vars": given})
    inventory = site.inventory.read_text().replace(" ansible_host=", " redis_ha_address=")
    for host in site.hosts:
        host.run("echo 'timeout 4711' >>/etc/redis/redis.conf")
    before = site.processes()
    only_a = {"rolling_maintenance_tasks": "restart", "rolling_hosts": "redis-a", "rolling_give_back": True}
    run = site.run("site.yml", only_a, inventory=inventory)
    assert run.succeeded, run.stdout
    assert (restarted_hosts(site, before), "__rolling" in run.stdout) == (["redis-a"], False)
    assert (site.master(), site.command(site.a, 6379, "CONFIG", "GET", "timeout")[1]) == (site.a, "4711")
    assert ["timeout 4711" in host.read("/etc/redis/redis.conf") for host in site.hosts] == [True] * 3
    # The other tests share these hosts, and expect equal settings.
    for host in site.hosts:
        site.command(host, 6379, "CONFIG", "SET", "timeout", "4711")


def test_restricted_key_in_the_variables_of_ungrouped_hosts_runs(site):
    keys = site.b.read(KEYS)
    inventory = site.inventory.read_text().replace("[redis]\n", "").replace("[redis:vars]", "[ungrouped:vars]")
    inventory = inventory.replace("-F ", "-o ControlPath=none -F ")
    before = site.processes()
    site.b.write(KEYS, f"restrict {keys}")
    try:
        run = site.run(ROLLING, RESTART_OF_B, inventory=inventory)
    finally:
        site.b.write(KEYS, keys)
    assert run.succeeded, run.stdout
    assert restarted_hosts(site, before) == ["redis-b"]
    assert "cannot keep pending edits" not in plan_of(run)


@pytest.mark.usefixtures("without_sudo")
def test_dry_run_refuses_a_sudo_that_wants_a_password_and_an_invalid_variable_of_a_host(site):
    inventory = site.inventory.read_text().replace("redis-c ", "redis-c rolling_timeout=soon ")
    run = site.run(ROLLING, {"rolling_maintenance_tasks": "restart"}, inventory=inventory, check=True)
    assert "On redis-a, restart needs the host, but a command with become has failed (" in run.message
    assert re.search(r"On redis-c, rolling_timeout.*soon", run.message)
    assert not (site.project / "rolling.json").exists()


def test_restart_lists_all_that_is_sure_to_fail_and_runs_once_that_is_corrected(site):
    playbook = task_file(site, "play.yml", {"hosts": "all", "tasks": []})
    faults = {"a": "ansible_port=1", "b": "rolling_services=valkey-server", "c": f"rolling_after_tasks={playbook}"}
    inventory = site.inventory.read_text() + "[odd]\n" + "".join(f"redis-{it} {faults[it]}\n" for it in faults)
    before = site.processes()
    refused = site.run(ROLLING, {"rolling_maintenance_tasks": "restart"}, inventory=inventory)
    login, service, tasks = refused.message.replace("Task failed: ", "").splitlines()
    assert login.startswith("On redis-a, restart needs the host, but Ansible cannot log in (")
    assert login.endswith("Connection refused). Restore the access, or leave the host out of rolling_hosts.")
    assert service == (
        "On redis-b, there is no service valkey-server to restart. "
        "Set rolling_services to the services of that host, which runs redis-server and redis-sentinel."
    )
    assert tasks.startswith(f"On redis-c, rolling_after_tasks: {playbook} is a playbook. Name a file that has only")
    assert (restarted_hosts(site, before), (site.project / "rolling.json").exists()) == ([], False)
    run = site.run(ROLLING, RESTART_OF_B, inventory=inventory.replace("=valkey-server", "=redis-server,redis-sentinel"))
    assert (run.succeeded, restarted_hosts(site, before), "Warning" in run.stdout) == (True, ["redis-b"], False)


def test_restart_runs_if_the_users_first_tasks_open_the_host(site):
    inventory = site.inventory.read_text().replace("redis-b ", "redis-b ansible_port=1 ")
    opens = task_file(site, "open.yml", {"set_fact": {"ansible_port": 22}})
    before = site.processes()
    run = site.run(ROLLING, {**RESTART_OF_B, "rolling_before_tasks": opens}, inventory=inventory)
    assert (run.succeeded, restarted_hosts(site, before)) == (True, ["redis-b"]), run.stdout
    assert "Warning: On redis-b, restart needs the host, but Ansible cannot log in" in plan_of(run)


def test_login_that_ends_on_the_masters_machine_is_refused_unless_the_users_tasks_do_without_it(site):
    # The inventory cannot show it, because SSH's own configuration leads elsewhere.
    wrong = f"redis-b ansible_ssh_extra_args='-o HostName={site.a.address} -o ControlPath=none' "
    inventory = site.inventory.read_text().replace("redis-b ", wrong)
    before = site.processes()
    refused = site.run(ROLLING, RESTART_OF_B, inventory=inventory)
    said = f"On redis-b, Ansible's login ends on the machine of the master {site.a.address}:6379"
    assert (refused.message.startswith(said), restarted_hosts(site, before)) == (True, [])
    own = {**RESTART_OF_B, "rolling_maintenance_tasks": task_file(site, "cloud.yml", {"debug": {}})}
    refused = site.run(ROLLING, own, inventory=inventory)
    assert (refused.succeeded, refused.message.startswith(said)) == (False, True), refused.stdout
    (waiver,) = re.findall(r"add (\w+) to rolling_waivers", refused.message)
    run = site.run(ROLLING, {**own, "rolling_waivers": waiver}, inventory=inventory)
    assert (run.succeeded, "login ends on the machine of the master" in plan_of(run)) == (True, True), run.stdout


def test_restart_runs_if_the_users_first_tasks_install_a_service_and_replace_the_python_that_the_plan_has_found(site):
    inventory = site.inventory.read_text().replace("ansible_python_interpreter=/usr/bin/python3", "")
    unit = {"dest": "/etc/systemd/system/exporter.service", "content": "[Service]\nExecStart=/bin/sleep 900\n"}
    install = {"copy": unit, "become": True, "vars": {"ansible_python_interpreter": "/usr/bin/python3"}}
    replace = {"raw": "mv /usr/bin/python3.11 /usr/bin/python3", "become": True}
    given = {**RESTART_OF_B, "rolling_services": "redis-server,redis-sentinel,exporter"}
    given["rolling_before_tasks"] = task_file(site, "first.yml", install, replace)
    before = site.processes()
    try:
        run = site.run(ROLLING, given, inventory=inventory)
    finally:
        site.b.run("cp -n /usr/bin/python3 /usr/bin/python3.11", check=False)
    assert (run.succeeded, restarted_hosts(site, before)) == (True, ["redis-b"]), run.stdout
    assert "there is no service exporter to restart" in plan_of(run)
    assert site.b.run("systemctl is-active exporter").strip() == "active"
