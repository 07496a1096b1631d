# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A node that Sentinel knows by two addresses, or as 127.0.0.1. On one loopback, these faults cannot show."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

import pytest

from lab.faults.addresses import (
    LOOPBACK,
    NODE,
    SENTINEL,
    announce_second_address,
    assert_stays_master,
    followed_host,
    kill_master_without_quorum,
    monitor_loopback,
    python_on,
    run_on,
    wait_for,
)
from lab.hosts.host import Host
from lab.hosts.network import Network
from lab.hosts.site import Site
from lab.runners.modules import run_module
from lab.runners.remedies import printed_commands


@pytest.fixture
def site(workspace) -> Iterator[Site]:
    with Site(workspace) as made:
        yield made


def boot_controller(site: Site) -> Host:
    """A further host, with Debian's own Redis and Sentinel on its loopback. That master is also called mymaster."""
    (controller,) = site.network.boot("controller")
    controller.run("systemctl start redis-server redis-sentinel; redis-cli SET own data; redis-cli CONFIG RESETSTAT")
    return controller


def node_of(host: Host) -> str:
    return f"{host.address}:{NODE}"


def assert_all_follow(site: Site, master: Host, replicas: list[Host]) -> None:
    for host in replicas:
        assert followed_host(site, host) == master.address
        assert f"replicaof {master.address} {NODE}" in host.read("/etc/redis/redis.conf")
        wait_for(lambda host=host: site.command(host, NODE, "ROLE")[3] == "connected", "the link")


def recover_at_once(site: Site, host: Host, **options):
    """Recover without the wait for a master that may be restarting."""
    return run_on(site, host, "recover", accept_loss=True, **options)


# ---- a recovered master stays


@pytest.mark.ci
def test_only_current_replica_stays_master_although_it_is_listed_twice(site):
    second = announce_second_address(site, site.b)
    kill_master_without_quorum(site, site.a, lagging=site.c)
    result = recover_at_once(site, site.c)
    assert (result["outcome"], result["discarded"]) == ("switched", []), result
    assert_stays_master(site, site.b)
    assert f"also as {second}:{NODE}" in str(result["notes"])
    assert_all_follow(site, site.b, [site.c])
    site.a.run("systemctl start redis-server")
    wait_for(lambda: followed_host(site, site.a) == site.b.address, "Sentinel to demote the old master")


def test_recovery_is_not_green_if_the_second_row_stays_and_its_remedy_keeps_the_master(site):
    announce_second_address(site, site.b)
    kill_master_without_quorum(site, site.a, lagging=site.c)
    site.command(site.c, SENTINEL, "ACL", "SETUSER", "default", "-sentinel|reset")
    result = recover_at_once(site, site.c)
    assert (result["outcome"], result["error"]) == ("incomplete", "recovery_unfinished"), result
    assert f"Sentinel {site.c.address}:{SENTINEL} refused a reset" in result["msg"]
    assert "Send it SENTINEL RESET mymaster at once" in result["msg"]
    site.command(site.c, SENTINEL, "ACL", "SETUSER", "default", "+@all")
    site.command(site.c, SENTINEL, "SENTINEL", "RESET", "mymaster")
    assert not recover_at_once(site, site.c).get("failed")
    assert_stays_master(site, site.b)


# ---- another host's loopback is not ours


def test_unrelated_redis_on_the_controller_is_neither_touched_nor_named(site):
    controller = boot_controller(site)
    monitor_loopback(site)
    site.command(site.a, NODE, "SET", "last", "write")
    files = "cat /etc/redis/redis.conf /etc/redis/sentinel.conf"
    before = controller.run(files)
    results = [run_on(site, controller, module) for module in ("status_info", "recover", "failover")]
    assert [it.get("outcome") for it in results] == [None, "unchanged", "refused"], results
    kill_master_without_quorum(site, site.a)
    results += [run_on(site, controller, "recover", check_mode=True), recover_at_once(site, controller)]
    assert results[-1]["outcome"] == "switched", results[-1]
    assert LOOPBACK not in str([printed_commands(it["msg"]) for it in results])
    assert f"-h {LOOPBACK}" not in str(results)
    # Its own Sentinel sends no ROLE, and every module does.
    assert ("cmdstat_role" in controller.run("redis-cli INFO commandstats"), controller.run(files)) == (False, before)


# ---- other hosts are told the real address


def test_repair_recover_and_replica_send_the_real_address(site):
    monitor_loopback(site)
    run = partial(run_on, site, site.a)
    site.command(site.c, NODE, "REPLICAOF", site.b.address, str(NODE))
    wait_for(lambda: site.command(site.c, NODE, "ROLE")[3] == "connected", "the chain")
    assert not run("failover", target=node_of(site.a), timeout=20).get("failed")
    assert_all_follow(site, site.a, [site.c])

    for wanted in ({"state": "absent"}, {"accept_loss": True}):
        result = run("replica", address=node_of(site.c), **wanted)
        assert not result.get("failed"), result["msg"]
    assert_all_follow(site, site.a, [site.c])

    site.command(site.a, NODE, "SET", "last", "write")
    site.command(site.c, NODE, "REPLICAOF", LOOPBACK, str(NODE))
    assert run("recover", timeout=20)["outcome"] == "switched"
    assert_all_follow(site, site.a, [site.c])
    # It checks that no Sentinel is left on 127.0.0.1, to which it would send the replicas.
    assert_stays_master(site, site.a)


def test_switchover_from_another_host_needs_a_map_and_its_failback_sends_the_real_address(site):
    monitor_loopback(site)
    refused = run_on(site, site.b, "failover")
    assert (refused["error"], refused["changed"]) == ("sentinels_disagree", False), refused
    assert refused["remedy"].endswith(f"map its own to {node_of(site.a)} in address_map instead.")

    run = partial(run_on, site, site.b, address_map={f"{LOOPBACK}:{NODE}": node_of(site.a)})

    site.command(site.a, NODE, "SET", "last", "write")
    # Until its next INFO of the new master, the Sentinel usually lists the old one only as loopback.
    site.command(site.a, SENTINEL, "SENTINEL", "DEBUG", "info-period", "25000")
    moved = run("failover", target=node_of(site.b))
    assert (moved["outcome"], moved["old_master"]["host"]) == ("switched", site.a.address), moved
    back = run("failover", target=node_of(site.a), timeout=40)
    if back.get("error") == "one_address":
        assert not run("forget").get("failed")
        back = run("failover", target=node_of(site.a), timeout=40)
    assert (back["outcome"], back["lossless"]) == ("switched", True), back
    assert_all_follow(site, site.a, [site.b, site.c])
    assert_stays_master(site, site.a)


def test_status_warns_of_the_sentinel_in_any_order_until_its_remedy_is_followed(site):
    monitor_loopback(site)

    def findings(sentinels):
        row = run_on(site, site.a, "status_info", sentinels=sentinels)["masters"]["mymaster"]
        return [it for it in row["findings"] if LOOPBACK in it["detail"]]

    for sentinels in (site.sentinel_addresses, site.sentinel_addresses[::-1]):
        (found,) = findings(sentinels)
        assert (found["status"], site.sentinel_addresses[0] in found["detail"]) == ("warning", True)
    assert f"put {site.a.address} {NODE} into the `sentinel monitor` line" in found["remedy"]
    site.a.run(
        f"systemctl stop redis-sentinel; sed -i -e '/^sentinel monitor/s/{LOOPBACK}/{site.a.address}/'"
        " -e '/^sentinel known-replica/d' /etc/redis/sentinel.conf; systemctl start redis-sentinel"
    )
    site.wait_until_healthy()
    assert findings(site.sentinel_addresses) == []


@pytest.mark.timeout(400)
def test_rolling_maintenance_prints_a_failback_to_the_real_address_although_it_sorts_the_sentinels(site):
    monitor_loopback(site)
    given = {
        "rolling_maintenance_tasks": "restart",
        "rolling_hosts": "redis-a",
        "redis_ha_sentinels": site.sentinel_addresses[::-1],
        "redis_ha_address_map": {f"{LOOPBACK}:{NODE}": node_of(site.a)},
    }
    run = site.run("redis_ha.sentinel.rolling_maintenance", given)
    assert f'"move_back_targets": {{"mymaster": "{node_of(site.a)}"}}' in run.stdout, run.stdout
    master = site.master()
    assert_all_follow(site, master, [host for host in site.hosts if host is not master])


def test_replica_is_not_attached_to_a_master_that_is_known_only_as_loopback(workspace):
    with Network() as network:
        master, new = network.boot("master", "new")
        master.run("systemctl start redis-server redis-sentinel")
        new.run("systemctl stop redis-sentinel; redis-cli CONFIG SET bind 0.0.0.0 protected-mode no")
        given = {"sentinels": [f"{LOOPBACK}:{SENTINEL}"], "master_name": "mymaster", "address": node_of(new)}
        python = python_on(master, workspace.folder)
        refused = run_module("replica", python=python, **given)
        assert (refused["error"], refused["changed"]) == ("option_invalid", False), refused
        assert "real address into the `sentinel monitor` line" in refused["remedy"]
        master.run(
            "redis-cli CONFIG SET bind 0.0.0.0 protected-mode no; systemctl stop redis-sentinel; "
            f"sed -i '/^sentinel monitor/s/{LOOPBACK}/{master.address}/' /etc/redis/sentinel.conf; "
            "systemctl start redis-sentinel"
        )
        wait_for(lambda: "runid\n\n" not in master.run("redis-cli -p 26379 SENTINEL MASTER mymaster"), "the run id")
        attached = run_module("replica", python=python, **given)
        assert not attached.get("failed"), attached["msg"]
        assert new.run("redis-cli ROLE").split()[:4] == ["slave", master.address, str(NODE), "connected"]
