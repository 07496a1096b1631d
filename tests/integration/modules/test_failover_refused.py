# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Bad input and bad states lead to one clear error with its code, and change nothing on any server."""

from __future__ import annotations

import re
import shutil
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from lab import Deployment
from lab.runners.modules import run_module
from lab.servers.deployment import ServerPlacement

NOBODY = "127.0.0.1:1"


@pytest.fixture(scope="module")
def deployment() -> Iterator[Deployment]:
    with Deployment(replicas=2, sentinels=3, down_after_ms=2000) as running:
        yield running


def settings(deployment: Deployment) -> dict[str, Any]:
    """Everything that a run could have changed."""
    found: dict[str, Any] = {}
    for node in deployment.nodes():
        if node.alive:
            configuration = node.client().config_get("*")
            found[node.address] = (node.command("ROLE")[0], configuration)
    for sentinel in deployment.sentinels:
        if sentinel.alive:
            row = dict(zip(*[iter(sentinel.command("SENTINEL", "MASTER", "mymaster"))] * 2, strict=False))
            found[sentinel.address] = (row["config-epoch"], row["failover-timeout"], row["ip"], row["port"])
    return found


def shown_priorities(deployment: Deployment) -> set[str]:
    rows = [row for sentinel in deployment.sentinels for row in sentinel.command("SENTINEL", "REPLICAS", "mymaster")]
    return {dict(zip(row[::2], row[1::2], strict=True))["slave-priority"] for row in rows}


def refused(deployment: Deployment, **options: Any) -> dict[str, Any]:
    """Run the module, and check that it refuses and changes nothing. Returns its result."""
    before = settings(deployment)
    result = run_module(
        "failover", **{"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", **options}
    )
    assert settings(deployment) == before
    assert (result["failed"], result["changed"], result["outcome"]) == (True, False, "refused"), str(result)
    assert result["msg"]
    assert result["remedy"]
    return result


@pytest.mark.parametrize(
    ("options", "text"),
    [
        ({"target": "nonsense:port"}, "target='nonsense:port': 'nonsense:port' is not host:port"),
        ({"target": "127.0.0.1"}, "the target 127.0.0.1 has no port, and 2 replicas of mymaster are on that host"),
        ({"expected_master": "127.0.0.1"}, "'127.0.0.1' has no port"),
        ({"expected_master": "127.0.0.1:99999"}, "the port must be from 1 to 65535"),
        ({"sentinels": ["::1:26379"]}, "an IPv6 address is written [address]:port"),
        ({"sentinels": []}, "sentinels is empty"),
        ({"master_name": " "}, "master_name is empty"),
        ({"timeout": 1}, "timeout=1.0 is out of range: it must be from 5 to 86400"),
        ({"catch_up_timeout": 0}, "catch_up_timeout=0.0 is out of range: it must be from 0.05 to 60"),
        ({"max_lag_bytes": -1}, "max_lag_bytes=-1 is out of range"),
        ({"min_sentinels": 0}, "min_sentinels=0 is out of range"),
        ({"connect_timeout": 0}, "connect_timeout=0.0 is out of range"),
        ({"address_map": {"a b": "c:d"}}, "address_map='a b': it names 2 servers"),
    ],
)
@pytest.mark.ci
def test_invalid_option_value_is_refused_with_explanation(
    deployment: Deployment, options: dict[str, Any], text: str
) -> None:
    result = refused(deployment, **options)
    assert result["error"] == "option_invalid"
    assert text in result["msg"]


@pytest.mark.ci
def test_unknown_master_name_is_refused_and_known_names_are_listed(deployment: Deployment) -> None:
    result = refused(deployment, master_name="nobody")
    assert result["error"] == "master_unknown"
    assert "no master named 'nobody'" in result["msg"]
    assert "'mymaster'" in result["remedy"]


@pytest.mark.ci
def test_switchover_refuses_when_no_sentinel_is_reachable(deployment: Deployment) -> None:
    result = refused(deployment, sentinels=[NOBODY])
    assert result["error"] == "sentinel_unreachable"
    assert NOBODY in result["msg"]


def test_data_node_given_as_sentinel_is_refused(deployment: Deployment) -> None:
    result = refused(deployment, sentinels=[deployment.master().address])
    assert result["error"] == "sentinel_unreachable"
    assert "this is a data node, not a Sentinel" in result["msg"]


def test_password_for_passwordless_sentinel_is_refused_and_not_leaked(deployment: Deployment) -> None:
    result = refused(deployment, sentinel_password="not-wanted-here")
    assert result["error"] == "sentinel_auth"
    assert "not-wanted-here" not in str(result)


def test_password_for_passwordless_node_is_refused(deployment: Deployment) -> None:
    result = refused(deployment, redis_password="not-wanted-here", strategy="fenced")
    assert result["error"] == "node_auth"
    assert "redis_password" in result["remedy"]


@pytest.mark.ci
def test_switchover_refuses_target_that_is_not_a_known_replica(deployment: Deployment) -> None:
    assert refused(deployment, target=NOBODY)["error"] == "target_unknown"


@pytest.mark.ci
def test_switchover_changes_nothing_when_target_is_already_master(deployment: Deployment) -> None:
    before = settings(deployment)
    result = run_module(
        "failover",
        sentinels=deployment.sentinel_addresses,
        master_name="mymaster",
        target=deployment.master().address,
        expected_master=NOBODY,
    )
    assert (result["outcome"], result["changed"]) == ("unchanged", False)
    assert settings(deployment) == before


@pytest.mark.ci
def test_switchover_refuses_when_master_differs_from_expected_master(deployment: Deployment) -> None:
    result = refused(deployment, expected_master=NOBODY)
    assert result["error"] == "expected_master_mismatch"
    assert f"the master is {deployment.master().address}, not {NOBODY} as expected" in result["msg"]


@pytest.mark.ci
def test_switchover_refuses_when_avoid_option_excludes_all_replicas(deployment: Deployment) -> None:
    result = refused(deployment, avoid=["localhost"])
    assert result["error"] == "avoid_leaves_nobody"


def test_unknown_host_in_avoid_option_is_refused_and_known_hosts_are_listed(deployment: Deployment) -> None:
    """The address may be a management address. If the run went on, its caller would take down a host that the master has not left."""
    result = refused(deployment, avoid=["198.18.0.1"])
    assert result["error"] == "avoid_unknown"
    assert "198.18.0.1" in result["msg"]
    assert deployment.master().host in result["msg"]


@pytest.mark.ci
def test_switchover_refuses_target_whose_failed_bgsave_would_block_writes(deployment: Deployment) -> None:
    """A replica whose BGSAVE has failed takes writes from its master. As a master it refuses them with MISCONF."""
    target = deployment.replicas()[0]

    def status_of_save() -> str:
        target.command("BGSAVE")
        deployment.wait_for(lambda: not info()["rdb_bgsave_in_progress"], 10, "BGSAVE to end")
        return str(info()["rdb_last_bgsave_status"])

    def info() -> dict[str, Any]:
        return target.client().info("persistence")

    in_the_way = Path(target.command("CONFIG", "GET", "dir")[1], target.command("CONFIG", "GET", "dbfilename")[1])
    target.command("CONFIG", "SET", "save", "3600 1")
    in_the_way.unlink(missing_ok=True)
    (in_the_way / "folder").mkdir(parents=True)
    try:
        assert status_of_save() == "err"
        assert refused(deployment, target=target.address)["error"] == "target_refuses_writes"
    finally:
        shutil.rmtree(in_the_way)
        target.command("CONFIG", "SET", "save", "")
        assert status_of_save() == "ok"


def test_coordinated_strategy_is_refused_when_sentinels_do_not_support_it(deployment: Deployment) -> None:
    assert refused(deployment, strategy="coordinated")["error"] == "strategy_unavailable"


def test_switchover_refuses_to_promote_replicas_with_priority_zero(deployment: Deployment) -> None:
    replica, other = deployment.replicas()
    replica.command("CONFIG", "SET", "replica-priority", "0")
    other.command("CONFIG", "SET", "replica-priority", "0")
    try:
        result = refused(deployment, target=replica.address)
        assert result["error"] == "target_never_promoted"
        result = refused(deployment)
        assert result["error"] == "no_suitable_replica"
        assert replica.address in result["msg"]
        assert other.address in result["msg"]
    finally:
        for node in (replica, other):
            node.command("CONFIG", "SET", "replica-priority", "100")
        deployment.wait_for(lambda: shown_priorities(deployment) == {"100"}, 30, "the Sentinels to show it")


def test_switchover_refuses_when_old_master_would_become_writable_replica(deployment: Deployment) -> None:
    master = deployment.master()
    master.command("CONFIG", "SET", "replica-read-only", "no")
    try:
        assert refused(deployment, strategy="fenced")["error"] == "replica_writable"
    finally:
        master.command("CONFIG", "SET", "replica-read-only", "yes")


def test_remedy_for_writable_replicas_also_allows_the_failback() -> None:
    with Deployment(node_config=["replica-read-only no"]) as writable:
        old = writable.master()
        assert "On every node: CONFIG SET replica-read-only yes, and CONFIG REWRITE." in refused(writable)["remedy"]
        for node in writable.nodes():
            node.command("CONFIG", "SET", "replica-read-only", "yes")
            node.command("CONFIG", "REWRITE")
        options = {"sentinels": writable.sentinel_addresses, "master_name": "mymaster"}
        assert run_module("failover", **options)["outcome"] == "switched"
        writable.wait_ready()
        assert run_module("failover", target=old.address, **options)["outcome"] == "switched"


def test_switchover_refuses_when_master_lacks_masterauth() -> None:
    def lines(place: ServerPlacement) -> list[str]:
        return ["requirepass of-the-nodes", *(["masterauth of-the-nodes"] if place.index else [])]

    with Deployment(
        replicas=1,
        sentinels=1,
        node_config=lines,
        sentinel_master_config=["sentinel auth-pass {name} of-the-nodes"],
        node_auth=(None, "of-the-nodes"),
    ) as passwords:
        result = refused(passwords, redis_password="of-the-nodes", strategy="fenced")
    assert result["error"] == "masterauth_missing"
    assert "of-the-nodes" not in str(result)


def test_switchover_refuses_when_master_or_other_replica_has_wrong_masterauth() -> None:
    """A node that is connected, or is the master, does not notice that its own masterauth is wrong."""
    with Deployment(
        node_config=["requirepass of-the-nodes", "masterauth of-the-nodes"],
        sentinel_master_config=["sentinel auth-pass {name} of-the-nodes"],
        node_auth=(None, "of-the-nodes"),
    ) as passwords:
        master, (target, sibling) = passwords.master(), passwords.replicas()
        for node, part in ((master, "the master"), (sibling, "a replica")):
            node.command("CONFIG", "SET", "masterauth", "of-yesterday")
            result = refused(passwords, redis_password="of-the-nodes", target=target.address)
            assert result["error"] == "replication_login"
            assert f"{node.address} ({part}) would fail to replicate from a new master" in result["msg"]
            assert f"({target.address}: " in result["msg"]
            assert not re.search("of-the-nodes|of-yesterday", str(result))
            node.command("CONFIG", "SET", "masterauth", "of-the-nodes")
        result = run_module(
            "failover",
            sentinels=passwords.sentinel_addresses,
            master_name="mymaster",
            redis_password="of-the-nodes",
            target=target.address,
        )
        assert result["outcome"] == "switched"


@pytest.mark.ci
def test_switchover_refuses_while_another_run_holds_lock_and_prints_unlock_command(deployment: Deployment) -> None:
    lock = deployment.master().client()
    lock.client_setname("redis_ha.sentinel:failover")
    try:
        result = refused(deployment)
        assert result["error"] == "another_run"
        assert "comes from 127.0.0.1:" in result["msg"]
        # The command of the remedy works: it ends the lock that a lost host has left.
        ended = re.search(r"CLIENT KILL ID (\d+)", result["remedy"])
        assert ended
        deployment.master().command("CLIENT", "KILL", "ID", ended[1])
        assert "redis_ha.sentinel:failover" not in str(deployment.master().command("CLIENT", "LIST"))
    finally:
        lock.close()


def test_switchover_refuses_when_acl_denies_client_pause(deployment: Deployment) -> None:
    master = deployment.master()
    master.command("ACL", "SETUSER", "limited", "on", ">limited", "+@all", "allkeys", "allchannels", "-client|pause")
    for replica in deployment.replicas():
        replica.command("ACL", "SETUSER", "limited", "on", ">limited", "+@all", "allkeys", "allchannels")
    result = refused(deployment, redis_username="limited", redis_password="limited", strategy="fenced")
    assert result["error"] == "node_not_permitted"
    assert f"{master.address} (the old master) refuses CLIENT PAUSE" in result["msg"]


def test_switchover_refuses_when_acl_denies_sentinel_failover(deployment: Deployment) -> None:
    for sentinel in deployment.sentinels:
        sentinel.command("ACL", "SETUSER", "reader", "on", ">reader", "+@all", "allchannels", "-sentinel|failover")
    result = refused(deployment, sentinel_username="reader", sentinel_password="reader")
    assert result["error"] == "sentinel_not_permitted"
