# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""On hosts with a past, a run changes no setting or user that the operator has not changed."""

from __future__ import annotations

import json
import random
import re
import string

import pytest
import redis
from integration.hosts.test_own_play_files import FILE, left_behind, only_on, role, run, setting
from integration.hosts.test_units import ONLY_B, ROLLING, roll

from lab.hosts.site import Site

pytestmark = pytest.mark.timeout(900)
LEAVE = role("failover", failover_avoid=["{{ inventory_hostname }}"])
RESTART = {"ansible.builtin.raw": "systemctl restart redis-server", "become": True}


def everywhere(site, *words):
    return [site.command(host, 6379, *words) for host in site.hosts]


def switch_over(site, *more, **keywords):
    return run(site, *more, only_on(site.master(), LEAVE), **keywords)


def logs_in(host, user, password):
    try:
        with redis.Redis(host.address, username=user, password=password) as client:
            return client.ping()
    except redis.AuthenticationError:
        return False


@pytest.mark.ci
def test_own_play_saves_each_rotated_password_after_an_earlier_switchover_and_shows_none(workspace):
    generator = random.Random(148)
    passwords = ["".join(generator.choices(string.ascii_letters, k=20)) for _password in range(3)]
    with Site(workspace, node_config=[f"user app on >{passwords[0]} ~* +@all"]) as site:
        # This host echoes all that it is sent.
        site.inventory.write_text(site.inventory.read_text().replace("redis-c ", "redis-c ansible_ssh_extra_args=-tt "))
        # As after Sentinel's own failover.
        everywhere(site, "CONFIG", "REWRITE")
        said = switch_over(site)
        for password in passwords[1:]:
            everywhere(site, "ACL", "SETUSER", "app", "resetpass", f">{password}")
            said += switch_over(site, environment={"ANSIBLE_VERBOSITY": "3"})
        replica = next(host for host in site.hosts if host is not site.master())
        replica.run("systemctl restart redis-server")

        assert [logs_in(replica, "app", it) for it in passwords] == [False, False, True]
        assert ("a restart will change" in said, 'main("""' in said) == (False, False), "that would show the salt"
        for host in site.hosts:
            site.command(host, 6379, "ACL", "SETUSER", "revoked", "on", "nopass")
            site.command(host, 6379, "CONFIG", "REWRITE")
            host.run(f"sed -i '/^user revoked/d' {FILE}")
        site.wait_until_healthy()
        assert "a restart will change user revoked" in " ".join(switch_over(site).split())
        assert not [host for host in site.hosts if "revoked" in host.read(FILE)]
        shown = said + "".join(host.read(f"{FILE}.redis_ha_note") for host in site.hosts)
        assert not [it for password in passwords for at in range(15) if (it := password[at : at + 6]) in shown]


def test_own_tasks_that_drop_a_memory_limit_are_warned_of_and_stop_at_the_first_host(workspace):
    with Site(workspace, node_config=["maxmemory 20mb", "maxmemory-policy allkeys-lru"]) as site:
        everywhere(site, "CONFIG", "SET", "maxmemory", "200mb", "maxmemory-policy", "noeviction")
        (site.project / "restart.yml").write_text(json.dumps([RESTART]))
        tasks = str(site.project / "restart.yml")

        stopped = roll(site, tasks, **ONLY_B)

        assert "Warning: This is not certain, so the run goes on. On redis-b, a restart would change" in stopped.stdout
        assert stopped.message.startswith("Stopped at redis-b, after its maintenance"), stopped.stdout
        site.b.write(FILE, "\n".join([site.b.read(FILE), *re.findall(r"'(max.*?)'", stopped.message)]))
        resumed = roll(site, tasks, **ONLY_B)
        assert resumed.succeeded, resumed.stdout
        assert setting(site, site.b, "maxmemory") == str(200 * 2**20)


def test_dry_run_writes_no_note_and_options_of_the_unit_are_no_difference(workspace):
    with Site(workspace, node_config=["maxmemory 20mb"]) as site:
        unit = "[Service]\nExecStart=\nExecStart=/usr/bin/redis-server /etc/redis/redis.conf --supervised systemd --daemonize no"
        site.b.write("/etc/systemd/system/redis-server.service.d/own.conf", f"{unit} --maxmemory 200mb\n")
        site.b.run("systemctl daemon-reload; systemctl restart redis-server")
        site.wait_until_healthy()
        everywhere(site, "CONFIG", "SET", "timeout", "0")
        plan = roll(site, "restart", check=True)
        assert ("a restart will" in plan.stdout, "redis_ha" in site.b.run("ls /etc/redis")) == (False, False)


def test_own_play_with_a_limit_or_a_local_connection_names_the_hosts_to_which_it_does_not_log_in(workspace):
    with Site(workspace) as site:
        said = switch_over(site, hosts="redis-a")
        assert said.count("On redis-b, redis-c, the play does not log in") == 1, said

        logins = [host.run("journalctl -u ssh | grep -c Accepted", check=False) for host in site.hosts]
        said = switch_over(site, connection="local", environment={"ANSIBLE_BECOME_EXE": "/no/sudo"})
        assert said.count("On redis-a, redis-b, redis-c, the play does not log in") == 1, said
        assert logins == [host.run("journalctl -u ssh | grep -c Accepted", check=False) for host in site.hosts]
        assert ("/no/sudo" in said, site.a.run(f"stat -c %U {FILE}.redis_ha_note").strip()) == (False, "root")


def test_restart_that_drops_appendonly_is_refused_and_an_edit_that_drops_a_used_address_stops_at_the_first_host(
    workspace,
):
    with Site(workspace) as site:
        for host in site.hosts:
            host.run(f"ip address add 203.0.113.{host.address.rpartition('.')[2]}/24 dev lo")
        everywhere(site, "CONFIG", "SET", "appendonly", "yes")
        assert "'appendonly yes'" in roll(site, "restart", **ONLY_B).message
        site.b.run(f"echo 'appendonly yes' >>{FILE}")
        second = f"203.0.113.{site.a.address.rpartition('.')[2]}"
        site.a.run(f"systemd-run --quiet redis-cli -h {second} -r -1 -i 0.5 ping")
        site.b.run(f"echo 'bind {site.b.address}' >>{FILE}")
        stopped = roll(site, "restart", **ONLY_B)
        assert "Restore the setting bind" in stopped.message, stopped.stdout
        site.b.run(f"echo 'bind {site.b.address} 203.0.113.{site.b.address.rpartition('.')[2]}' >>{FILE}")
        assert roll(site, "restart", **ONLY_B).succeeded


def test_waiver_for_a_deleted_user_does_not_cover_an_unsaved_user_who_is_logged_in(workspace):
    with Site(workspace, node_config=["user old on >gone ~* +@all"]) as site:
        assert roll(site, "restart", **ONLY_B).succeeded
        site.b.run(f"sed -i '/^user old/d' {FILE}")
        everywhere(site, "ACL", "SETUSER", "app", "on", ">secret", "~*", "+@all")
        with redis.Redis(site.a.address, username="app", password="secret") as application:
            application.ping()
            stopped = roll(site, "restart", waivers="takeover_users", **ONLY_B)
            assert "user old 1 password -> absent" in stopped.stdout
            assert "logged in as app could not log in again" in stopped.message, stopped.stdout
            (line,) = (it for it in site.command(site.a, 6379, "ACL", "LIST") if it.startswith("user app"))
            site.b.run(f"echo '{line}' >>{FILE}")
            assert roll(site, "restart", waivers="takeover_users", **ONLY_B).succeeded
        assert (logs_in(site.b, "app", "secret"), logs_in(site.b, "old", "gone")) == (True, False)


def test_rollout_in_an_own_play_gets_no_advice_that_undoes_it(workspace):
    with Site(workspace) as site:
        edit = {"ansible.builtin.raw": f"echo 'timeout 555' >>{FILE}", "become": True}
        said = run(site, LEAVE, edit, RESTART, role("postcheck"))
        advice = re.findall(r"(.{12})On \S+(?: \(\S+\))?: CONFIG SET timeout 0", said)
        assert set(advice) == {" Otherwise: "}, said
        assert set(re.findall(r"(\w+), \S+(?: \(\S+\))? differs from the master in timeout", said)) >= {"switchover"}
        assert {setting(site, host, "timeout") for host in site.hosts} == {"555"}


def test_full_disk_is_named_and_leaves_no_file(workspace):
    with Site(workspace) as site:
        site.b.run("""
            cp -a /etc/redis /root/redis; mount -t tmpfs -o size=256k,mode=2770 none /etc/redis; cp -a /root/redis/. /etc/redis
            systemctl restart redis-server; head -c 100k /dev/zero >/etc/redis/filler
        """)
        site.wait_until_healthy()
        stopped = roll(site, "restart", **ONLY_B)
        assert ("No space left on device. Free some space" in stopped.message, left_behind(site.b, "/etc/redis")) == (
            True,
            "",
        )
        given = {"master_name": "mymaster", "target": f"{site.b.address}:6379", "failover_report": False}
        moved = site.run("redis_ha.sentinel.failover", given)
        assert ("Free some space on the disk" in moved.stdout, "Let the server's user write" in moved.stdout) == (
            True,
            False,
        )


def test_files_are_kept_with_a_sudo_that_needs_a_terminal_with_su_and_with_a_remote_tmp_that_is_noexec(workspace):
    with Site(workspace) as site:
        site.a.write("/etc/sudoers.d/tty", "Defaults requiretty\n", mode=0o440)
        site.b.run("echo root:hunter22 | chpasswd")
        with_su = "redis-b ansible_become_method=su ansible_become_password=hunter22 "
        inventory = site.inventory.read_text().replace("redis-b ", with_su)
        site.inventory.write_text(inventory.replace("redis-a ", "redis-a ansible_remote_tmp=/dev/shm/ansible "))
        site.a.run("mount -o remount,bind,noexec /dev/shm")
        assert "noexec" in site.a.run("grep ' /dev/shm ' /proc/mounts")
        for host in site.hosts:
            host.run(f"echo 'timeout 555' >>{FILE}")
        given = {"rolling_maintenance_tasks": "restart", "rolling_hosts": "redis-a"}
        with site.write_load() as load:
            done = site.run(ROLLING, given, environment={"ANSIBLE_PIPELINING": "false"})
        assert (done.succeeded, "cannot" in done.stdout) == (True, False), done.stdout
        assert (load.lost, setting(site, site.a, "timeout")) == (0, "555")
        assert "redis-a: a restart will change timeout 0 -> 555\n" in done.stdout.replace("\r", "")
        assert ["\ntimeout 555" in host.read(FILE) for host in site.hosts] == [True] * 3
