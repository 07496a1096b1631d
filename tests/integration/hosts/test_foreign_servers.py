# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The units redis-server and redis-sentinel are restarted only for a server of ours that has no other."""

from __future__ import annotations

import pytest
from integration.hosts.test_units import ONLY_B, plan_of, roll, starts_since

from lab.hosts.commands import wait_until
from lab.hosts.layouts import OWN_UNITS, SUPERVISOR
from lab.hosts.site import Site

pytestmark = pytest.mark.timeout(900)

EACH_ONCE = {("redis-b", 6379): 1, ("redis-b", 26379): 1}


def wrap(host, unit, command):
    """Let a shell be the main process of a unit, and the server its child."""
    host.write(f"/usr/local/bin/{unit}-wrapper", f"#!/bin/sh\n{command} --daemonize no &\nwait\n", mode=0o755)
    text = f"[Service]\nUser=redis\nExecStart=/usr/local/bin/{unit}-wrapper\n"
    host.run(f"systemctl stop {unit}")
    host.write(f"/etc/systemd/system/{unit}.service", text)
    host.run(f"systemctl daemon-reload; systemctl start {unit}")


def test_upgrade_leaves_a_foreign_server_in_the_default_unit_alone(workspace):
    with Site(workspace, OWN_UNITS) as site:
        site.b.run("""printf 'port 6390\\nsave ""\\n' >>/etc/redis/redis.conf; systemctl start redis-server""")
        site.b.run("redis-cli -p 6390 SET theirs kept")
        before = site.processes()
        run = roll(site, "upgrade", **ONLY_B)
        assert (run.succeeded, site.b.run("redis-cli -p 6390 GET theirs")) == (True, "kept"), run.stdout
        assert (starts_since(site, before), plan_of(run).count("; restarts store, store-watch")) == (EACH_ONCE, 1)


def test_node_without_a_unit_is_refused_beside_a_wrapped_sentinel_and_a_wrapped_foreign_server(workspace):
    with Site(workspace, SUPERVISOR) as site:
        wrap(site.b, "redis-sentinel", "redis-sentinel /etc/redis/sentinel.conf")
        wrap(site.c, "redis-server", "redis-server --port 6390")
        site.wait_until_healthy()
        wait_until(lambda: ("redis-c", 6390) in site.processes(), "the foreign server")
        refused = roll(site, "restart", check=True, rolling_hosts="redis-b,redis-c")
        said = "On redis-b, redis-c, no unit of systemd was found that restarts the server on port 6379"
        assert (refused.succeeded, refused.message.startswith(said)) == (False, True), refused.stdout


def test_node_that_is_part_of_a_oneshot_unit_restarts_once_and_is_awaited(workspace):
    with Site(workspace, OWN_UNITS, node_config=["appendonly yes"]) as site:
        oneshot = "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true\n"
        site.b.write("/etc/systemd/system/redis-server.service", oneshot)
        site.b.write("/etc/systemd/system/store.service.d/part.conf", "[Unit]\nPartOf=redis-server.service\n")
        site.b.run("systemctl daemon-reload; systemctl start redis-server")
        before = site.processes()
        run = roll(site, "restart", **ONLY_B)
        assert (run.succeeded, starts_since(site, before)) == (True, EACH_ONCE), run.stdout

        # The node serves on while its unit is stopping, so only systemd shows that the restart has not ended.
        site.b.write("/etc/systemd/system/store.service.d/slow.conf", "[Service]\nExecStop=/bin/sleep 15\n")
        site.b.run("systemctl daemon-reload")
        before = site.processes()
        run = roll(site, "restart", rolling_services="redis-server", **ONLY_B)
        assert (run.succeeded, starts_since(site, before)) == (True, {("redis-b", 6379): 1}), run.stdout
        assert "waiting: store has not stopped yet" in run.stdout
