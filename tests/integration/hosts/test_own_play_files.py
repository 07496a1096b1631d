# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""In a play on the nodes' hosts, the roles keep the edits, owner and mode of each redis.conf, and never a stale role."""

from __future__ import annotations

import json
import os
import re

import pytest

from lab import Deployment
from lab.errors import NotAvailableError
from lab.hosts.commands import wait_until
from lab.hosts.container_site import DOCKER, NODE, ContainerSite
from lab.hosts.site import GROUP, Site
from lab.runners.playbooks import Workspace

pytestmark = pytest.mark.timeout(900)
FILE = "/etc/redis/redis.conf"


def role(name, **variables):
    return {"ansible.builtin.import_role": {"name": f"redis_ha.sentinel.{name}"}, "vars": variables}


def run(site, *tasks, environment=None, **keywords):
    variables = {"redis_ha_master_name": "mymaster", "failover_report": False}
    play = {"hosts": GROUP, "gather_facts": False, "serial": 1, "vars": variables, "tasks": tasks, **keywords}
    (site.project / "site.yml").write_text(json.dumps([play]))
    ended = site.run("site.yml", environment=environment)
    assert ended.succeeded, ended.stdout
    return " ".join(ended.stdout.split())


def only_on(host, task):
    return {**task, "when": f"inventory_hostname == '{host.name}'"}


def setting(site, host, name):
    return site.command(host, 6379, "CONFIG", "GET", name)[1]


def left_behind(host, folder):
    return host.run(f"find {folder} -name '*.redis_ha_*' ! -name '*.redis_ha_note'")


def saved_master(host):
    lines = [it.split() for it in host.read(FILE).splitlines() if it.lower().startswith("replicaof ")]
    return lines[-1][1] if lines else host.address


def test_play_that_restarts_each_host_ends_with_the_new_values_and_the_right_roles(workspace):
    with Site(workspace) as site:
        for host in site.hosts:
            host.run(f"echo 'maxclients 777' >>{FILE}; chown root:redis {FILE}; chmod 660 {FILE}")
        # A rewrite would repeat this user in the main file, and the node would not start.
        site.c.write("/etc/redis/users.conf", "user app on >secret ~* +@all\n", owner="redis")
        site.c.run(f"echo 'include /etc/redis/users.conf' >>{FILE}; systemctl restart redis-server")
        site.c.run(f"echo 'timeout 555' >>{FILE}")
        site.wait_until_healthy()
        restart = {"ansible.builtin.raw": "systemctl restart redis-server", "become": True}

        with site.write_load() as load:
            said = run(site, role("failover", failover_avoid=["{{ inventory_hostname }}"]), restart, role("postcheck"))

        assert (load.lost, "pending edits" in said, setting(site, site.c, "timeout")) == (0, False, "555")
        master = site.master()
        for host in site.hosts:
            assert (setting(site, host, "maxclients"), saved_master(host)) == ("777", master.address), host
            assert host.run(f"stat -c %U:%G:%a {FILE}").strip() == "root:redis:660"
            assert left_behind(host, "/etc/redis") == ""
        master.run("systemctl kill -s STOP redis-server")
        wait_until(lambda: site.master() is not master, "Sentinel's failover")


def test_cordon_drain_and_move_back_keep_edits_and_still_save_run_time_values_of_unedited_files(workspace):
    with Site(workspace) as site:
        for host in site.hosts:
            site.command(host, 6379, "CONFIG", "SET", "maxclients", "888")
        site.b.run(f"chmod 600 {FILE}; systemctl restart redis-server")
        site.wait_until_healthy()
        site.command(site.b, 6379, "CONFIG", "SET", "maxclients", "888")
        site.c.run(f"echo 'timeout 555' >>{FILE}; chmod 600 {FILE}")
        # As for sudo's requiretty. The script then arrives through a terminal.
        site.inventory.write_text(site.inventory.read_text().replace("redis-c ", "redis-c ansible_ssh_extra_args=-tt "))

        said = run(
            site,
            only_on(site.a, role("cordon", cordon_hosts=[site.c.name])),
            only_on(site.a, role("drain", drain_hosts=[site.a.name])),
            only_on(site.a, role("move_back", move_back_targets={"mymaster": f"{site.a.address}:6379"})),
        )

        assert [saved_master(host) for host in site.hosts] == [site.master().address] * 3 == [site.a.address] * 3
        assert ["\nmaxclients 888" in host.read(FILE) for host in site.hosts] == [True, True, False]
        assert [it in site.c.read(FILE) for it in ("\ntimeout 555", "replica-priority 2000000100")] == [True] * 2
        assert [host.run(f"stat -c %a {FILE}").strip() for host in (site.b, site.c)] == ["600"] * 2
        assert set(re.findall(r"On (\S+), the node differs.*? maxclients 888", said)) == {"redis-c"}


def test_edits_in_the_mounts_of_containers_are_kept_also_behind_an_address_map(workspace):
    with ContainerSite(workspace, DOCKER) as site:
        for host in site.hosts:
            host.run(f"echo 'maxclients 777' >>{NODE.config_file}")
        # The inventory knows the hosts only by the addresses to which address_map leads.
        mapped = {host.address: f"{host.address.rpartition('.')[0]}.{100 + n}" for n, host in enumerate(site.hosts)}
        inventory = site.inventory.read_text()
        for host in site.hosts:
            host.run(f"ip address add {mapped[host.address]}/24 dev eth0")
            inventory = inventory.replace(f"ansible_host={host.address}", f"ansible_host={mapped[host.address]}")
        site.inventory.write_text(inventory)
        moving = role("failover", failover_avoid=[site.a.address], redis_ha_address_map=mapped)
        said = run(site, moving, serial=3, run_once=True)
        for host in site.hosts:
            if host is not site.master():
                host.run("docker restart node")
        site.wait_until_healthy()
        assert ("pending edits" in said, site.master() is site.a, setting(site, site.a, "maxclients")) == (
            False,
            False,
            "777",
        )
        assert ["\nmaxclients 777" in host.read(NODE.config_file) for host in site.hosts] == [True] * 3
        assert not [host for host in site.hosts if left_behind(host, "/srv/node")]


def test_hosts_that_do_not_answer_or_refuse_become_are_named_once_and_stop_no_switchover(workspace):
    with Site(workspace) as site:
        site.a.run(f"echo 'timeout 555' >>{FILE}")
        site.b.run("systemctl kill -s STOP ssh")
        site.c.run("rm /etc/sudoers.d/*")

        said = run(site, only_on(site.a, role("failover", failover_avoid=[site.a.name])))

        assert (site.master() is site.a, "\ntimeout 555" in site.a.read(FILE)) == (False, True)
        assert [said.count(f"On {host.name}, ") for host in site.hosts] == [0, 1, 1], said
        assert said.count(FILE) == 2, said


def test_edits_are_kept_over_a_local_connection_with_a_password_for_become():
    if os.geteuid():
        raise NotAvailableError("only root may use su without the right password")
    hosts = ("127.0.0.2", "127.0.0.3", "127.0.0.4")
    with Deployment(host=hosts, down_after_ms=10_000) as deployment, Workspace(pipelining=False) as workspace:
        for node in deployment.nodes():
            node.config_path.write_text(f"{node.config_path.read_text()}\ntimeout 555\n")
        variables = {"redis_ha_master_name": "mymaster", "redis_ha_sentinels": deployment.sentinel_addresses}
        variables |= {"ansible_become_method": "su", "ansible_become_password": "unused", "failover_report": False}
        play = {"hosts": "all", "gather_facts": False, "vars": variables, "roles": ["redis_ha.sentinel.failover"]}
        (workspace.folder / "site.yml").write_text(json.dumps([play]))

        status, output = workspace.type(
            f"ansible-playbook -i {','.join(hosts)} -c local -e ansible_python_interpreter={workspace.python} site.yml",
            ANSIBLE_BECOME_ALLOW_SAME_USER="1",
        )

        assert (status, deployment.master() is deployment.nodes()[0]) == (0, False), output
        assert ["\ntimeout 555" in node.config_path.read_text() for node in deployment.nodes()] == [True] * 3, output
