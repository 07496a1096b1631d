# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A change that would break every host stops at the first, and the printed remedy or consent lets the run go on."""

from __future__ import annotations

import pytest
from integration.hosts.test_units import roll, starts_since

from lab.hosts.site import Site

pytestmark = pytest.mark.timeout(900)

ONLY_B_RESTARTED = {("redis-b", 6379): 1, ("redis-b", 26379): 1}
UNIT = "/lib/systemd/system/redis-server.service"


@pytest.mark.ci
def test_upgrade_that_makes_the_dir_read_only_stops_at_the_first_host(workspace):
    with Site(workspace) as site:
        site.b.run(f"""
            install -d -o redis /srv/data; echo 'dir /srv/data' >>/etc/redis/redis.conf; cp -a /var/lib/redis/* /srv/data
            sed -i '/^ReadWritePaths=-.var.lib.redis/a ReadWritePaths=/srv/data' {UNIT}
            systemctl daemon-reload; systemctl restart redis-server
        """)
        site.wait_until_healthy()
        before = site.processes()
        stopped = roll(site, "upgrade", rolling_hosts="redis-b,redis-c")
        assert f"the dir of {site.b.address}:6379 is no longer writable" in stopped.message, stopped.stdout
        assert starts_since(site, before) == ONLY_B_RESTARTED
        site.b.write("/etc/systemd/system/redis-server.service.d/dir.conf", "[Service]\nReadWritePaths=/srv/data\n")
        assert "send the node CONFIG SET save ''" in stopped.message
        site.command(site.b, 6379, "CONFIG", "SET", "save", "")
        resumed = roll(site, "upgrade", rolling_hosts="redis-b,redis-c")
        assert resumed.succeeded, resumed.stdout
        assert site.command(site.b, 6379, "SAVE") == "OK"
