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


def test_login_from_the_variables_of_import_playbook_and_of_ungrouped_hosts_serves_the_plan_and_the_pending_edits(site):
    places = {host.name: host.address for host in site.hosts}
    given = {"ansible_host": "{{ places[inventory_hostname] | default('localhost') }}", "places": places}
    task_file(site, "site.yml", {"import_playbook": ROLLING, "vars": given})
    inventory = site.inventory.read_text().replace(" ansible_host=", " redis_ha_address=")
    inventory = inventory.replace("[redis]\n", "").replace("[redis:vars]", "[ungrouped:vars]")
    # This host's key may not open a terminal.
    inventory = inventory.replace("redis-a ", "redis-a ansible_ssh_extra_args='-o ControlPath=none' ")
    keys = site.a.read(KEYS)
    for host in site.hosts:
        host.run("echo 'timeout 4711' >>/etc/redis/redis.conf")
    before = site.processes()
    only_a = {"rolling_maintenance_tasks": "restart", "rolling_hosts": "redis-a", "rolling_give_back": True}
    site.a.write(KEYS, f"restrict {keys}")
    try:
        run = site.run("site.yml", only_a, inventory=inventory)
    finally:
        site.a.write(KEYS, keys)
    assert (run.succeeded, "cannot keep pending edits" in run.stdout) == (True, False), run.stdout
    assert (restarted_hosts(site, before), "__rolling" in run.stdout) == (["redis-a"], False)
    assert (site.master(), site.command(site.a, 6379, "CONFIG", "GET", "timeout")[1]) == (site.a, "4711")
    assert ["timeout 4711" in host.read("/etc/redis/redis.conf") for host in site.hosts] == [True] * 3
    # The other tests share these hosts, and expect equal settings.
    for host in site.hosts:
        site.command(host, 6379, "CONFIG", "SET", "timeout", "4711")


@pytest.mark.usefixtures("without_sudo")
def test_restart_lists_all_that_is_sure_to_fail(site):
    inventory = site.inventory.read_text().replace("redis-c ", "redis-c rolling_timeout=soon ")
    inventory = inventory.replace("redis-b ", "redis-b ansible_port=1 ")
    before = site.processes()
    said = site.run(ROLLING, {"rolling_maintenance_tasks": "restart"}, inventory=inventory).message
    assert "On redis-a, restart needs the host, but a command with become has failed (" in said
    assert "On redis-b, restart needs the host, but Ansible cannot log in (" in said
    assert "Connection refused). Restore the access, or leave the host out of rolling_hosts." in said
    assert re.search(r"On redis-c, rolling_timeout.*soon", said)
    assert (restarted_hosts(site, before), (site.project / "rolling.json").exists()) == ([], False)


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
    said = f"On redis-b, Ansible's login ends on the machine of the master {site.a.address}:6379"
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
