# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The plays of examples/, as they are, on real hosts. The tests of a class share a deployment, and run in their order."""

from __future__ import annotations

import re
import shutil
import ssl

import pytest
import redis

from lab.hosts.image import REDIS_ON_DEBIAN_12, VALKEY_ON_DEBIAN_13
from lab.hosts.network import Network
from lab.runners.playbooks import Workspace, files_containing
from lab.sites.example_site import ExampleSite
from lab.sites.ssh_site import SECRET

pytestmark = pytest.mark.timeout(3600)
GIGABYTE = 2**30


@pytest.fixture(scope="class")
def site(request):
    with Workspace() as workspace, Network(request.cls.IMAGE) as network:
        yield ExampleSite(workspace, network, *request.cls.LAYOUT)
        assert files_containing(workspace.folder, [SECRET]) == []


def restarted(site, before):
    return sorted((host, port) for host, port, _run_id in site.processes() - before)


def does_nothing(site, play):
    before = site.processes(), site.masters()
    assert set(re.findall(r" changed=(\d+) ", site.play(play))) == {"0"}
    assert (site.processes(), site.masters()) == before


def restarts_nothing(site, play):
    """The play may take the lines of a rewrite out of the files."""
    before = site.processes(), site.masters()
    site.play(play)
    assert (site.processes(), site.masters()) == before


def servers_of(site, hosts):
    return sorted((host, port) for host, port, _run_id in site.processes() if host in hosts)


def sentinel_fails_over(site):
    site.wait_ready()
    site.start_as_replica(site.kill_master())


def offer(site, cert, key):
    (site.folder / "certificates").mkdir(exist_ok=True)
    for host in site.addresses:
        shutil.copy(cert, site.folder / f"certificates/{host}.crt")
        shutil.copy(key, site.folder / f"certificates/{host}.key")


class Chores:
    def test_configure_play_in_check_mode_restarts_nothing(self, site):
        before = site.processes()
        assert "not the edits that --check has skipped" in site.play("configure.yml --check")
        assert site.processes() == before

    def test_configure_play_applies_settings_and_is_idempotent(self, site):
        before, masters = site.processes(), site.masters()
        with site.writer():
            site.play("configure.yml")
            assert restarted(site, before) == servers_of(site, site.nodes)
            assert (site.running("maxmemory"), site.running("appendonly")) == ({str(GIGABYTE)}, {"yes"})
            for host in site.sentinels:
                with site.client(host, 26379) as client:
                    assert client.sentinel_master("mymaster")["failover-timeout"] == 20_000
            assert site.masters() != masters
            does_nothing(site, "configure.yml")
        sentinel_fails_over(site)
        restarts_nothing(site, "configure.yml")


class TestSecure(Chores):
    """TLS with client certificates, an aclfile and a delegate. One host has only a Sentinel, and one only a node."""

    IMAGE = REDIS_ON_DEBIAN_12
    LAYOUT = (("secure-1", "secure-2", "secure-3"), ("secure-2", "secure-3", "secure-4"), True)

    def test_password_play_rotates_password_without_restarts(self, site):
        old, new, before = site.password, f"{SECRET}$HOME*%s#>", site.processes()
        site.set_passwords(new, old)
        with site.writer():
            site.play("password.yml")
        site.password = new
        site.set_passwords(new)
        with site.writer():
            site.play("password.yml")
            restarts_nothing(site, "configure.yml")
        assert site.processes() == before
        for host in site.sentinels:
            site.on(host, f"systemctl restart {site.flavor}-sentinel")
        sentinel_fails_over(site)
        for host in site.nodes:
            with pytest.raises(redis.AuthenticationError), site.client(host, password=old) as client:
                client.ping()

    def test_password_play_changes_nothing_with_bad_password_or_in_check_mode(self, site):
        new = f"{SECRET}tomorrow"
        for password, old, said in ((f"{new} x", site.password, "without blanks"), (new, "", "Check the passwords")):
            site.set_passwords(password, old)
            assert said in site.play("password.yml", 2)
        site.set_passwords(new, site.password)
        site.play("password.yml --check")
        site.set_passwords(site.password)
        assert site.running("masterauth") == {site.password}

    def test_patch_play_upgrades_all_hosts_and_reboots_only_if_needed(self, site):
        site.publish_package(2)
        site.publish_package(2, site.nodes[1:2], has_kernel=True)
        before = site.processes()
        boots = {name: host.boot_id() for name, host in site.hosts.items()}
        with site.writer():
            upgraded, rebooted = re.findall(r"Every host is done: (.*)\.\n(1 move|No master)", site.play("patch.yml"))
            assert (upgraded[0].count(","), upgraded[1], rebooted[0]) == (len(site.hosts) - 1, "1 move", site.nodes[1])
            assert not site.processes() & before
            assert {site.on(host, "dpkg-query -Wf '${Version}' chore") for host in site.addresses} == {"2"}
            assert [name for name, host in site.hosts.items() if host.boot_id() != boots[name]] == [site.nodes[1]]
            does_nothing(site, "patch.yml")
        sentinel_fails_over(site)

    def test_certificate_play_refuses_invalid_certificate_before_installing_it(self, site):
        made = site.renewed
        for cert, key, said in (
            (made.expired.cert, made.expired.key, "certificate has expired"),
            (made.wrong_name.cert, made.wrong_name.key, "IP address mismatch"),
            (made.server.cert, made.client.key, "is not the key of"),
        ):
            offer(site, cert, key)
            assert said in site.play("certificate.yml", 2)
        assert site.on(site.nodes[0], "cat /etc/redis/tls/server.crt") == site.tls.server.cert.read_text().strip()

    def test_certificate_play_renews_certificate_on_all_servers_and_is_idempotent(self, site):
        def starts():
            return [int(site.on(host, "grep -c 'is starting' /var/log/redis/redis-server.log")) for host in site.nodes]

        made, before, earlier = site.renewed, site.processes(), starts()
        offer(site, made.server.cert, made.server.key)
        with site.writer():
            assert "PRIVATE KEY" not in site.play("certificate.yml")
            served = {ssl.get_server_certificate((site.addresses[host], port)) for host, port, _run_id in before}
            assert served == {made.server.cert.read_text()}
            does_nothing(site, "certificate.yml")
        assert starts() == [count + 1 for count in earlier]
        sentinel_fails_over(site)


class TestPlain(Chores):
    """Valkey on Debian 13. Each host has a node and a Sentinel, and the modules run on the controller."""

    IMAGE = VALKEY_ON_DEBIAN_13
    LAYOUT = (("plain-1", "plain-2", "plain-3"), ("plain-1", "plain-2", "plain-3"), False)

    def test_configure_play_stops_at_node_that_cannot_start_and_corrected_rerun_finishes(self, site):
        with site.writer():
            # No check sees this mistake before the restart.
            site.want(bind="192.0.2.99")
            assert "Cannot assign requested address" in site.play("configure.yml", 2)
            assert sum(not site.info(host) for host in site.nodes) == 1
            before = site.processes()
            site.want()
            site.play("configure.yml")
        assert (len({host for host, _port in restarted(site, before)}), site.running("maxmemory")) == (
            1,
            {str(GIGABYTE)},
        )

    def test_configure_play_resumes_after_failure_and_leaves_the_finished_host_alone(self, site):
        first, second = (host for host in site.nodes if host not in site.masters())
        refusal = "/etc/systemd/system/valkey-server.service.d/refuse.conf"
        site.on(second, f"install -D /dev/stdin {refusal}; systemctl daemon-reload", "[Unit]\nRefuseManualStop=yes\n")
        site.want(hz=11)
        with site.writer():
            assert f"Done: {first}." in site.play("configure.yml", 2)
            site.on(second, f"rm {refusal}; systemctl daemon-reload")
            before = site.processes()
            assert "Every host is done" in site.play("configure.yml")
            does_nothing(site, "configure.yml")
        assert restarted(site, before) == servers_of(site, set(site.nodes) - {first})
        assert site.running("hz") == {"11"}

    def test_configure_play_applies_corrected_value_after_two_interruptions(self, site):
        def hosts_with(gigabytes):
            return sum(site.info(host).get("maxmemory") == gigabytes * GIGABYTE for host in site.nodes)

        (old,) = site.masters()
        with site.writer():
            # A higher maxmemory alone would need no restart.
            site.want(maxmemory="9gb", databases=17)
            site.interrupt("configure.yml", lambda: hosts_with(9) == 2)
            site.want(maxmemory="2gb")
            site.interrupt("configure.yml", lambda: site.masters() not in ([old], []))
            site.play("configure.yml")
        assert hosts_with(2) == 3

    def test_configure_play_refuses_template_lacking_existing_acl_user(self, site):
        before = site.processes()
        site.want(maxmemory="2gb", timeout=0)
        with site.client(site.nodes[0]) as client:
            client.execute_command("ACL", "SETUSER", "report", "on", "nopass", "+ping")
            assert "The template lacks the users report." in site.play("configure.yml", 2)
            site.want(maxmemory="2gb", user=f"report on #{'ab' * 32} +ping")
            shown = site.play("configure.yml --check --diff")
            assert "user report on #(hidden) +ping" in shown
            assert "ab" * 32 not in shown
            client.acl_deluser("report")
        site.want(maxmemory="2gb")
        assert site.processes() == before

    def test_patch_play_stops_at_dead_node_with_bad_config_and_repairs_it_once_fixed(self, site):
        site.wait_ready()
        dead = site.kill_master()
        site.on(dead, f"echo 'a typo' >>{site.conf}")
        site.publish_package(3, [dead, site.masters()[0]])
        before = site.processes()
        with site.writer():
            assert "rejects the line 'a typo': Bad directive" in site.play("patch.yml", 2)
            assert site.processes() == before
            site.on(dead, f"sed -i '/^a typo/d' {site.conf}")
            site.play("patch.yml")
        site.wait_ready()
        assert site.on(dead, "dpkg-query -Wf '${Version}' chore") == "3"
