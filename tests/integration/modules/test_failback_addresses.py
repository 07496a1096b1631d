# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The printed failback works where Sentinel knows the old master by another address than it connects from."""

from __future__ import annotations

import shlex
from pathlib import Path
from typing import Any

import pytest

from lab import Deployment
from lab.runners.modules import run_module
from lab.runners.remedies import follow_remedy
from lab.servers.binaries import find_server
from lab.servers.host_names import with_hosts_file

NAME = "redis-master.invalid"


def options_in(text: str, module: str) -> dict[str, Any]:
    """The options of the first ad-hoc command for a module in a text."""
    printed = shlex.split(text.partition(f"redis_ha.sentinel.{module} -a ")[2])[0]
    return dict(word.split("=", 1) for word in printed.split())


def replicas_listed(deployment: Deployment) -> set[int]:
    """How many entries of replicas each Sentinel has reached."""
    tables = [it.command("SENTINEL", "REPLICAS", "mymaster") for it in deployment.sentinels]
    rows = [[dict(zip(row[::2], row[1::2], strict=True)) for row in table] for table in tables]
    return {sum(bool(it["runid"]) and it["flags"] == "slave" for it in table) for table in rows}


@pytest.mark.ci
def test_printed_failback_works_after_remedy_for_old_master_listed_twice() -> None:
    # The master is monitored at 127.0.0.2, and its connections come from 127.0.0.1.
    two_addresses = ["bind 127.0.0.2 127.0.0.1", 'bind-source-addr ""']
    hosts = ("127.0.0.2", "127.0.0.3", "127.0.0.4")
    with Deployment("redis-7.0", host=hosts, node_config=lambda it: () if it.index else two_addresses) as deployment:
        deployment.ask_every_second()
        old = deployment.master()
        moved = run_module("failover", sentinels=deployment.sentinel_addresses, master_name="mymaster")
        failback = options_in(moved["way_back"], "failover")
        deployment.wait_for(lambda: replicas_listed(deployment) == {3}, 40, "both entries")
        refused = run_module("failover", **failback)
        assert refused["error"] == "one_address"
        assert f"replica-announce-ip {old.host}," in refused["remedy"]

        follow_remedy(refused["remedy"], old)
        old.command("CLIENT", "KILL", "TYPE", "master")
        new = deployment.master()
        deployment.wait_for(lambda: old.host in [row[0] for row in new.command("ROLE")[2]], 30, "the new address")
        assert not run_module("forget", **options_in(refused["remedy"], "forget")).get("failed")
        deployment.wait_ready()
        assert run_module("failover", **failback)["outcome"] == "switched"
        assert deployment.master() is old


@pytest.mark.ci
def test_failback_to_node_announcing_hostname_gives_no_announce_ip_warning(tmp_path: Path) -> None:
    # As between real hosts, no setting shows the source address of a connection to ::1.
    hosts = tmp_path / "hosts"
    hosts.write_text(f"::1 {NAME}\n")
    with Deployment(
        with_hosts_file(find_server("redis-7.0"), hosts),
        host="::1",
        node_config=['bind-source-addr ""'],
        sentinel_config=["sentinel resolve-hostnames yes", "sentinel announce-hostnames yes"],
    ) as deployment:
        old = deployment.master()
        old.command("CONFIG", "SET", "replica-announce-ip", NAME)
        for sentinel in deployment.sentinels:
            sentinel.stop()
            text = sentinel.config_path.read_text()
            sentinel.config_path.write_text(text.replace("monitor mymaster ::1", f"monitor mymaster {NAME}"))
            sentinel.start()
        deployment.ask_every_second()
        deployment.wait_ready()
        asked = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", "address_map": {NAME: "::1"}}
        assert run_module("failover", **asked)["outcome"] == "switched"
        deployment.wait_ready()
        checks = run_module("health_check", **asked)["checks"]
        back = run_module("failover", **asked, target=f"{NAME}:{old.port}")
        assert (back["outcome"], deployment.master()) == ("switched", old)
        assert "replica-announce-ip" not in str([back["notes"], checks])
        deployment.wait_ready()
        assert replicas_listed(deployment) == {2}


def test_dry_run_warns_that_failback_would_be_refused_until_remedy_is_applied() -> None:
    two_addresses = ["bind 127.0.0.2 127.0.0.1", "bind-source-addr 127.0.0.1"]
    hosts = ("127.0.0.2", "127.0.0.3", "127.0.0.4")
    with Deployment("redis-7.0", host=hosts, node_config=lambda it: () if it.index else two_addresses) as deployment:
        asked = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", "check_mode": True}
        planned = run_module("failover", **asked)
        assert ("Warning: " in planned["msg"], "a failback would be refused" in planned["msg"]) == (True, True), planned
        (note,) = (it for it in planned["notes"] if it.startswith("warning"))
        follow_remedy(note, deployment.master())
        assert "Warning" not in run_module("failover", **asked)["msg"]


def test_remedy_for_replica_listed_twice_drops_its_loopback_address(tmp_path: Path) -> None:
    # Only a name can stand for an address of another host here.
    name, hosts = "redis-1.invalid", tmp_path / "hosts"
    hosts.write_text(f"127.0.0.2 {name}\n")
    with Deployment(
        with_hosts_file(find_server("redis-7.0"), hosts),
        replicas=1,
        node_config=lambda it: ["bind 127.0.0.1 127.0.0.2", f"replica-announce-ip {name}"] if it.index else [],
        sentinel_config=["sentinel resolve-hostnames yes", "sentinel announce-hostnames yes"],
    ) as deployment:
        deployment.ask_every_second()
        master, replica = deployment.nodes()
        replica.command("CONFIG", "SET", "replica-announce-ip", "127.0.0.1")
        replica.command("CLIENT", "KILL", "TYPE", "master")
        deployment.wait_for(lambda: replicas_listed(deployment) == {2}, 40, "both entries")
        options: dict[str, Any] = {
            "sentinels": deployment.sentinel_addresses,
            "master_name": "mymaster",
            "address_map": {name: "127.0.0.2"},
        }
        refused = run_module("failover", **options)
        assert f"replica-announce-ip {name}," in refused["remedy"]

        follow_remedy(refused["remedy"], replica)
        replica.command("CLIENT", "KILL", "TYPE", "master")
        deployment.wait_for(lambda: [row[0] for row in master.command("ROLE")[2]] == [name], 30, "the name")
        assert not run_module("forget", **options).get("failed")
        deployment.wait_ready()
        assert run_module("failover", **options)["outcome"] == "switched"
