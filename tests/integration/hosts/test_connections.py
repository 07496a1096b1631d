# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A run keeps and compares the nodes' files however Ansible reaches their hosts, and whichever Python it uses there."""

from __future__ import annotations

import importlib.util
import json
import os
from pathlib import Path

import pytest
from integration.hosts.test_own_play_files import FILE, left_behind, only_on, role, saved_master, setting
from integration.hosts.test_units import ROLLING, plan_of

from lab.checkout import CHECKOUT
from lab.hosts.container_site import DOCKER, NODE, ContainerSite
from lab.hosts.image import USER
from lab.hosts.site import GROUP, Site
from lab.runners.interpreters import interpreter, make_environment

pytestmark = pytest.mark.timeout(1200)
PYTHON_OF_THE_INVENTORY = "ansible_python_interpreter=/usr/bin/python3"
PASSWORD = "kept-out-of-sight"


@pytest.fixture(scope="module")
def paramiko():
    """The environment variables of a run over paramiko. ansible-core 2.21 has removed that connection."""
    cache = CHECKOUT / ".cache" / "paramiko"
    requirements = ["ansible-core==2.18.*", "paramiko", "redis", "cryptography<51"]
    make_environment(requirements, cache / "environment", interpreter("3.11", cache / "log"), cache / "log")
    return {
        "PATH": f"{cache / 'environment/bin'}{os.pathsep}{os.environ['PATH']}",
        "ANSIBLE_TRANSPORT": "paramiko",
        "ANSIBLE_HOST_KEY_CHECKING": "false",
    }


def replace_in_inventory(site, old, new):
    site.inventory.write_text(site.inventory.read_text().replace(old, new))


def edit_files(site):
    for host in site.hosts:
        host.run(f"echo 'maxclients 777' >>{FILE}")


def switch_over_in_own_play(site, environment=None, verbosity=0, **keywords):
    """Move the master away from host `a`, and return the output on one line."""
    variables = {"redis_ha_master_name": "mymaster", "failover_report": False}
    tasks = [only_on(site.a, role("failover", failover_avoid=[site.a.name]))]
    play = {"hosts": GROUP, "gather_facts": False, "serial": 1, "vars": variables, "tasks": tasks, **keywords}
    (site.project / "site.yml").write_text(json.dumps([play]))
    run = site.run("site.yml", environment=environment, verbosity=verbosity)
    assert (run.succeeded, site.master() is site.a) == (True, False), run.stdout
    return " ".join(run.stdout.split())


def assert_edits_are_kept(site):
    for host in site.hosts:
        assert "\nmaxclients 777" in host.read(FILE), host
        assert (saved_master(host), left_behind(host, "/etc/redis")) == (site.master().address, ""), host


def files_with_our_program(host):
    return host.run("grep -rl 'def run_command(words' /home /root /tmp /var/tmp", check=False)


def test_restart_over_paramiko_applies_every_edit_and_leaves_its_program_in_no_file_or_output(workspace, paramiko):
    with Site(workspace) as site:
        edit_files(site)
        environment = {**paramiko, "ANSIBLE_KEEP_REMOTE_FILES": "true"}

        run = site.run(ROLLING, {"rolling_maintenance_tasks": "restart"}, environment=environment, verbosity=3)

        assert (run.succeeded, "ESTABLISH PARAMIKO" in run.stdout) == (True, True), run.stdout
        assert [setting(site, host, "maxclients") for host in site.hosts] == ["777"] * 3
        assert_edits_are_kept(site)
        assert "maxclients 10000 -> 777" in plan_of(run)
        assert 'main("""' not in run.stdout
        assert [files_with_our_program(host) for host in site.hosts] == [""] * 3


def test_own_play_over_paramiko_keeps_edits_with_a_password_for_sudo_or_as_the_nodes_user(workspace, paramiko):
    with Site(workspace) as site:
        edit_files(site)
        site.b.run(f"echo {USER}:{PASSWORD} | chpasswd")
        site.b.write("/etc/sudoers.d/zz", f"{USER} ALL=(ALL) ALL\n", mode=0o440)
        replace_in_inventory(site, "redis-b ", f"redis-b ansible_become_password={PASSWORD} ")
        # The host has no setfacl, so a common group lets that user read the files which Ansible sends.
        site.c.run(f"usermod -aG redis {USER}")
        replace_in_inventory(site, "redis-c ", "redis-c ansible_become_user=redis ansible_common_remote_group=redis ")

        said = switch_over_in_own_play(site, paramiko)

        assert_edits_are_kept(site)
        assert ("pending edits" in said, "python3 is missing" in said) == (False, False), said
        assert [files_with_our_program(host) for host in site.hosts] == [""] * 3


def test_plan_over_paramiko_blames_a_missing_python_and_not_become(workspace, paramiko):
    with Site(workspace) as site:
        replace_in_inventory(site, "redis-b ", "redis-b ansible_python_interpreter=/nowhere/python ")
        run = site.run(ROLLING, {"rolling_maintenance_tasks": "restart"}, environment=paramiko, check=True)
        assert "correct ansible_python_interpreter" in plan_of(run)


def mitogen(multiplexers):
    """The environment variables for Mitogen. With this seed, two multiplexers each get some of the hosts."""
    plugins = Path(importlib.util.find_spec("ansible_mitogen").origin).parent / "plugins/strategy"
    return {"ANSIBLE_STRATEGY_PLUGINS": str(plugins), "MITOGEN_CPU_COUNT": str(multiplexers), "PYTHONHASHSEED": "1"}


@pytest.mark.parametrize("multiplexers", [1, 2])
def test_own_play_under_mitogen_keeps_edits(workspace, multiplexers):
    with Site(workspace) as site:
        edit_files(site)
        # Mitogen must discover the Python of host a, and evaluate the variable of host b.
        replace_in_inventory(site, PYTHON_OF_THE_INVENTORY, "")
        replace_in_inventory(site, "redis-b ", "redis-b own=/usr/bin/python3 ansible_python_interpreter='{{ own }}' ")

        said = switch_over_in_own_play(site, mitogen(multiplexers), verbosity=3, strategy="mitogen_linear")

        assert_edits_are_kept(site)
        assert ("pending edits" in said, "python3 is missing" in said, 'main("""' in said) == (False, False, False)
        assert [files_with_our_program(host) for host in site.hosts] == [""] * 3


def test_own_play_under_mitogen_keeps_edits_in_the_mounts_of_containers(workspace):
    with ContainerSite(workspace, DOCKER) as site:
        for host in site.hosts:
            host.run(f"echo 'maxclients 777' >>{NODE.config_file}")

        said = switch_over_in_own_play(site, mitogen(1), strategy="mitogen_linear")

        assert ["\nmaxclients 777" in host.read(NODE.config_file) for host in site.hosts] == [True] * 3, said


def test_host_that_does_not_answer_under_mitogen_costs_no_other_host_its_edits(workspace):
    with Site(workspace) as site:
        edit_files(site)
        site.b.run("systemctl kill -s STOP ssh")

        said = switch_over_in_own_play(site, mitogen(1), strategy="mitogen_linear")

        assert ["\nmaxclients 777" in host.read(FILE) for host in site.hosts] == [True, False, True]
        assert [said.count(f"On {host.name}, ") for host in site.hosts] == [0, 1, 0], said


def test_restart_if_needed_uses_ansibles_python_if_the_path_has_no_python3(workspace):
    with Site(workspace) as site:
        site.c.run(f"echo 'maxclients 777' >>{FILE}")
        # On host a, Ansible discovers /usr/bin/python3.11. The others have a Python only where the inventory says.
        site.a.run("rm /usr/bin/python3")
        for host in (site.b, site.c):
            host.run("mkdir /opt/bin; mv /usr/bin/python3.11 /opt/bin/python; rm /usr/bin/python3")
        replace_in_inventory(site, PYTHON_OF_THE_INVENTORY, "folder=/opt/bin")
        replace_in_inventory(site, "redis-b ", "redis-b ansible_python_interpreter=/opt/bin/python ")
        replace_in_inventory(site, "redis-c ", "redis-c ansible_python_interpreter='{{ folder }}/python' ")

        run = site.run(ROLLING, {"rolling_maintenance_tasks": "restart_if_needed"})

        assert (run.succeeded, "python3 is missing" in run.stdout) == (True, False), run.stdout
        assert setting(site, site.c, "maxclients") == "777"
