# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A run leaves no file that would undo the deployment at the next restart, and drops no edit without a word."""

from __future__ import annotations

import re

import pytest
from integration.hosts.test_site_yml import FILE, KIND, run_ids, sentinel_fails_over
from integration.hosts.test_units import roll

from lab.hosts.commands import wait_until
from lab.hosts.site import Site

pytestmark = pytest.mark.timeout(1200)
CONF, PORT = "/etc/redis/sentinel.conf", 26379


def reported(site, host):
    reply = site.command(host, PORT, "SENTINEL", "MASTER", "mymaster")
    return dict(zip(reply[::2], reply[1::2], strict=True))


def identities(site):
    views = {host: reported(site, host) for host in site.hosts}
    return [
        (site.command(host, PORT, "SENTINEL", "MYID"), view["ip"], view["config-epoch"]) for host, view in views.items()
    ]


def assert_sentinels_survive_a_restart_at_once(site):
    before = identities(site)
    for verb in ("stop", "start"):
        for host in site.hosts:
            host.run(f"systemctl {verb} redis-sentinel")
    assert identities(site) == before
    site.wait_until_healthy()


def edit(host, *lines, without=()):
    """Put these lines into sentinel.conf, and take out those that begin with a text in `without`."""
    kept = [line for line in host.read(CONF).splitlines() if not line.lower().startswith(tuple(without))]
    host.write(CONF, "\n".join([*kept, *lines, ""]), owner="redis", mode=0o640)


def test_files_that_a_role_has_written_for_the_first_master_are_named_and_mended(workspace):
    with Site(workspace) as site:
        # This leaves the notes, without which a rewrite makes every host due.
        assert roll(site, KIND).succeeded
        sentinel_fails_over(site)
        master = site.master()
        (replica,) = {site.b, site.c} - {master}
        wait_until(lambda: {view[1] for view in identities(site)} == {master.address}, "the Sentinels' agreement")
        template = f"port {PORT}\nprotected-mode no\nsentinel monitor mymaster {site.a.address} 6379 2\n"
        site.a.write(CONF, template, owner="redis", mode=0o640)
        master.run(f"sed -i '/^sentinel monitor/s/{master.address}/{site.a.address}/' {CONF}")
        replica.write(CONF, template, owner="redis", mode=0o640)
        master.run(f"echo 'replicaof {site.a.address} 6379' >>{FILE}")
        files, before = [host.run("cat /etc/redis/*") for host in site.hosts], run_ids(site)

        dry = roll(site, KIND, check=True)
        assert [host.run("cat /etc/redis/*") for host in site.hosts] == files
        assert "Not due by the files that are on disk now: redis-a, redis-b, redis-c." in dry.stdout, dry.stdout
        assert f"On redis-a, redis-b, redis-c, something has overwritten {CONF}" in dry.stdout

        refusal = roll(site, "restart", rolling_min_replicas=2).message
        assert f"On {master.name}, {FILE} would restart the node in another role" in refusal
        assert f"Delete the line 'replicaof {site.a.address} 6379'." in refusal
        assert "Send that Sentinel SENTINEL FLUSHCONFIG" in refusal

        # A Sentinel saves through a new file in that folder.
        replica.run("chmod u-w,g-w /etc/redis")
        idle = roll(site, KIND)
        assert idle.succeeded, idle.stdout
        assert (
            idle.stdout.count(f"On redis-a, {master.name}, something has overwritten {CONF}. The Sentinel has saved")
            == 1
        )
        assert (idle.stdout.count("has corrected replicaof"), "a real run" in idle.stdout.lower()) == (1, False)
        assert "SENTINEL FLUSHCONFIG has not mended it" in idle.stdout
        assert "The run restarts no such Sentinel" in roll(site, "restart", rolling_hosts=replica.name).message
        assert run_ids(site) == before

        replica.run("chmod u+w /etc/redis")
        assert roll(site, KIND).stdout.count("something has overwritten") == 1
        assert_sentinels_survive_a_restart_at_once(site)


def test_restart_restores_four_options_names_each_other_erased_edit_and_notes_no_edit_of_the_nodes(workspace):
    with Site(workspace, node_config=["maxmemory 100mb"], sentinel_config=["user app on >first-secret +@all"]) as site:
        for host in site.hosts:
            # Debian's unit lets a Sentinel run no script.
            host.write("/etc/systemd/system/redis-sentinel.service.d/own.conf", "[Service]\nNoExecPaths=\n")
            host.run(f"echo 'maxmemory 200mb' >>{FILE}")
            host.run(f"sed -i -e '/^user app/s/$/ >second-secret/' -e '/^sentinel monitor/s/2$/1/' {CONF}")
            edit(
                host,
                "sentinel failover-timeout mymaster 60000",
                "sentinel parallel-syncs mymaster 2",
                "loglevel verbose",
                "SENTINEL resolve-hostnames yes",
                f"sentinel announce-ip {host.address}",
                "SENTINEL master-reboot-down-after-period mymaster 10000",
                "sentinel notification-script mymaster /bin/true",
                without=["sentinel down-after-milliseconds"],
            )

        run = roll(site, "restart")

        assert "Every host is done" in run.stdout, run.stdout
        assert ("differs from the master" in run.stdout, "secret" in run.stdout) == (False, False)
        options = ("quorum", "down-after-milliseconds", "failover-timeout", "parallel-syncs")
        for host in site.hosts:
            assert [reported(site, host)[option] for option in options] == ["1", "30000", "60000", "2"]
        assert [("loglevel verbose" in host.read(CONF)) for host in site.hosts] == [False, True, True]
        assert re.findall(r"On (\S+), Sentinel \S+ has restarted without the edit of (.*), which", run.message) == [
            (
                "redis-a",
                "loglevel, sentinel announce-ip, sentinel master-reboot-down-after-period, "
                "sentinel notification-script, sentinel resolve-hostnames, user",
            )
        ]
        assert_sentinels_survive_a_restart_at_once(site)

        (command,) = re.findall(r"`(.*)`", run.message)
        site.a.run(f"sed -i '/^user app/s/$/ >second-secret/' {CONF}; {command}")
        assert [site.command(host, PORT, "AUTH", "app", "second-secret") for host in site.hosts] == ["OK"] * 3
        site.wait_until_healthy()

        for host in site.hosts:
            edit(host, "sentinel down-after-milliseconds mymaster 5000")
        green = roll(site, "restart")
        assert green.succeeded, green.stdout
        assert [reported(site, host)["down-after-milliseconds"] for host in site.hosts] == ["5000"] * 3
        assert_sentinels_survive_a_restart_at_once(site)
