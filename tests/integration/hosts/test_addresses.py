# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What differs between hosts: each takes a loopback address for its own."""

from __future__ import annotations

from lab.hosts.commands import wait_until
from lab.hosts.site import Site
from lab.runners.modules import run_module


def test_remedy_for_a_sentinel_that_monitors_loopback_lets_a_new_replica_follow_the_real_address(workspace):
    with Site(workspace) as site:
        master = f"{site.a.address}:6379"
        site.a.run(
            "systemctl stop redis-sentinel; cd /etc/redis; "
            "sed -i 's/^sentinel monitor mymaster [^ ]*/sentinel monitor mymaster 127.0.0.1/' sentinel.conf; "
            f"echo 'sentinel announce-ip {site.a.address}' >>sentinel.conf; systemctl start redis-sentinel"
        )
        wait_until(lambda: "runid\n\n" not in site.a.run("redis-cli -p 26379 SENTINEL MASTER mymaster"), "the run id")
        local, *others = site.sentinel_addresses
        remedy = run_module("failover", sentinels=[local, *others], master_name="mymaster")["remedy"]
        assert f"map its own to {master} in address_map instead, and name that Sentinel last" in remedy

        given = {
            "sentinels": [*others, local],
            "address_map": {"127.0.0.1:6379": master},
            "master_name": "mymaster",
            "address": f"{site.c.address}:6379",
        }
        for wanted in ({"state": "absent"}, {"accept_loss": True}):
            result = run_module("replica", **given, **wanted)
            assert not result.get("failed"), result["msg"]
        assert site.command(site.c, 6379, "ROLE")[:4] == ["slave", site.a.address, 6379, "connected"]
