# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""On real servers the modules see what the tables of Sentinel hide: other names for the master, nodes of other deployments, hidden replicas."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Iterator
from typing import Any

import pytest
import redis

from lab import Deployment, Process
from lab.clients.recorder import Recorder
from lab.runners.modules import run_module
from lab.servers.binaries import specs_to_test

SERVERS = specs_to_test("redis-7.0")
"""The versions to test. The modules tell servers apart alike on all of them, so one is enough."""
HOSTS = ("127.0.0.1", "127.0.0.2", "127.0.0.3")


@pytest.fixture(scope="module", params=SERVERS)
def shared(request: pytest.FixtureRequest) -> Iterator[Deployment]:
    """A deployment whose Sentinels ask every second, so that they soon see what a test does and undoes."""
    with Deployment(request.param, host=HOSTS) as running:
        running.ask_every_second()
        yield running


@pytest.fixture
def deployment(shared: Deployment) -> Iterator[Deployment]:
    """A healthy deployment. What a test does to nodes and names is undone afterwards."""
    yield shared
    for sentinel in shared.sentinels:
        if "other" in sentinel.command("ROLE")[1]:
            sentinel.command("SENTINEL", "REMOVE", "other")
    for node in shared.nodes():
        if node.paused:
            node.resume()
        node.command("CONFIG", "SET", "replica-announced", "yes")
        node.command("CONFIG", "SET", "replica-priority", "100")
    shared.wait_ready()
    # No data may stay: a node with data that is made a master by hand would count as a node of another deployment.
    shared.master().command("FLUSHALL")
    shared.wait_for(
        lambda: all(
            row["slave-priority"] == "100"
            for sentinel in shared.sentinels
            for row in rows(sentinel, "REPLICAS", "mymaster")
        ),
        20,
        "the Sentinels to show the old priorities",
    )


@pytest.fixture(params=SERVERS)
def own(request: pytest.FixtureRequest) -> Iterator[Deployment]:
    """A deployment for one test alone."""
    # After failover-timeout Sentinel would make a replica of another deployment follow its own master. So this timeout is long here.
    with Deployment(request.param, failover_timeout_ms=600_000, host=HOSTS) as running:
        yield running


def module(name: str, deployment: Deployment, **options: Any) -> dict[str, Any]:
    return run_module(name, **{"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", **options})


def refused(deployment: Deployment, **options: Any) -> dict[str, Any]:
    """Check that the move is refused, that check mode says so before, and that every node keeps its role. Returns the result of the move."""
    roles = {node: node.command("ROLE")[:3] for node in deployment.nodes() if node.alive and not node.paused}
    planned = module("failover", deployment, check_mode=True, **options)
    result = module("failover", deployment, **options)
    assert (result.get("failed"), result["changed"], result["outcome"]) == (True, False, "refused"), str(result)
    assert (planned["outcome"], planned["error"]) == ("refused", result["error"]), str(planned)
    now = {node: node.command("ROLE")[:3] for node in roles}
    assert [answer[0] for answer in now.values()] == [answer[0] for answer in roles.values()]
    return result


def check(deployment: Deployment, name: str) -> dict[str, Any]:
    """The check of this name that is critical in the pre-check. There must be one."""
    result = module("health_check", deployment, phase="before", patience=0)
    found = [row for row in result["checks"] if row["name"] == name and row["status"] == "critical"]
    assert found, [row for row in result["checks"] if row["status"] != "ok"]
    assert not result["healthy"]
    return dict(found[0])


def rows(sentinel: Process, *question: str) -> list[dict[str, str]]:
    return [dict(zip(row[::2], row[1::2], strict=True)) for row in sentinel.command("SENTINEL", *question)]


def listed(deployment: Deployment, name: str = "mymaster") -> list[set[str]]:
    """The replicas that each Sentinel lists."""
    return [
        {f"{row['ip']}:{row['port']}" for row in rows(sentinel, "REPLICAS", name)} for sentinel in deployment.sentinels
    ]


# ---- other names and other Sentinels -----------------------------------------------------------------------------------


def monitor(sentinel: Process, name: str, master: Process, quorum: int) -> None:
    sentinel.command("SENTINEL", "MONITOR", name, master.host, str(master.port), str(quorum))
    sentinel.command("SENTINEL", "SET", name, "down-after-milliseconds", "5000")


@pytest.mark.parametrize("sentinels", [3, 1], ids=["every Sentinel", "one Sentinel"])
def test_switchover_refuses_master_monitored_under_second_name(deployment: Deployment, sentinels: int) -> None:
    for sentinel in deployment.sentinels[-sentinels:]:
        monitor(sentinel, "other", deployment.master(), min(2, sentinels))
    result = refused(deployment)
    assert result["error"] == "other_names"
    assert "other" in result["msg"]
    assert "other" in check(deployment, "other_names")["detail"]


def test_failover_under_one_master_name_is_completed_for_second_name_without_loss(deployment: Deployment) -> None:
    """Sentinel fails over under one name. Some 30 s later it would fail over under the other name, too, and lose what was written meanwhile."""
    for sentinel in deployment.sentinels:
        monitor(sentinel, "other", deployment.master(), 2)
    deployment.wait_for(
        lambda: (
            all(len(rows(sentinel, "REPLICAS", "other")) == 2 for sentinel in deployment.sentinels)
            and all(
                [row["flags"] for row in rows(sentinel, "SENTINELS", "other")] == ["sentinel"] * 2
                for sentinel in deployment.sentinels
            )
        ),
        20,
        "every Sentinel to know everybody under the other name",
    )
    old = deployment.master()
    deployment.sentinels[0].command("SENTINEL", "FAILOVER", "mymaster")
    deployment.wait_for(lambda: not [here for here in named(deployment, "mymaster") if here == old.address], 20, "it")
    (address,) = set(named(deployment, "mymaster"))
    new = deployment.process(address)
    old.command("REPLICAOF", new.host, str(new.port))
    deployment.wait_for(lambda: old.command("ROLE")[3] == "connected", 20, "the old master to follow")
    deployment.wait_for(
        lambda: not [row for row in rows(deployment.sentinels[0], "MASTERS") if "failover" in row["flags"]],
        20,
        "its end",
    )
    new.command("SET", "written", "meanwhile")
    behind = refused(deployment)
    assert behind["error"] == "other_names"
    assert "master_name=other" in behind["remedy"]
    result = module("failover", deployment, master_name="other")
    assert result["outcome"] == "switched", str(result)
    assert "perhaps after a failover under another master name" in result["notes"][0]
    assert result["new_master"] == {"host": new.host, "port": new.port}
    assert named(deployment, "other") == named(deployment, "mymaster") == [new.address] * 3
    assert (new.command("ROLE")[0], new.command("GET", "written")) == ("master", "meanwhile")


def named(deployment: Deployment, name: str) -> list[str]:
    """The master that each Sentinel reports."""
    replies = [sentinel.command("SENTINEL", "GET-MASTER-ADDR-BY-NAME", name) for sentinel in deployment.sentinels]
    return [f"{host}:{port}" for host, port in replies]


def test_switchover_refuses_when_replica_is_monitored_as_master_under_another_name(deployment: Deployment) -> None:
    """A Sentinel that was set up with the address of a replica asks that replica only for INFO, and takes it for a master that is down."""
    monitor(deployment.sentinels[0], "other", deployment.replicas()[0], 3)
    result = refused(deployment)
    assert result["error"] == "other_names"
    assert deployment.replicas()[0].address in result["msg"]


@contextlib.contextmanager
def legacy(deployment: Deployment) -> Iterator[Deployment]:
    """Another set of Sentinels, which watches the same master under the name ``legacy``."""
    with Deployment(deployment.server, masters=("legacy",), replicas=0, sentinels=1) as others:
        (watcher,) = others.sentinels
        watcher.command("SENTINEL", "REMOVE", "legacy")
        monitor(watcher, "legacy", deployment.master(), 1)
        deployment.wait_for(
            lambda: len(rows(watcher, "REPLICAS", "legacy")) == 2, 20, "the other Sentinel to see the replicas"
        )
        yield others


def test_switchover_refuses_master_also_monitored_by_separate_sentinel_group(deployment: Deployment) -> None:
    with legacy(deployment) as others:
        result = refused(deployment)
        assert result["error"] == "other_names"
        assert "legacy" in result["msg"]
        assert others.sentinels[0].address in result["msg"]
        assert "legacy" in check(deployment, "other_names")["detail"]


def test_second_master_name_is_detected_on_sentinel_that_denies_queries(deployment: Deployment) -> None:
    """The nodes show it: the id of this Sentinel is in more of their connections than one name explains."""
    silent = deployment.sentinels[2]
    monitor(silent, "other", deployment.master(), 1)
    deployment.wait_for(lambda: len(rows(silent, "REPLICAS", "other")) == 2, 20, "it to see the replicas")
    silent.command("ACL", "SETUSER", "ours", "on", ">ours", "-@all", "+ping", "+publish", "+client", "+hello")
    for sentinel in deployment.sentinels[:2]:
        sentinel.command("ACL", "SETUSER", "ours", "on", ">ours", "+@all", "allchannels")
    result = refused(deployment, min_sentinels=2, sentinel_username="ours", sentinel_password="ours")
    assert result["error"] == "other_names"
    assert "other" in result["msg"]


# ---- nodes of other deployments ----------------------------------------------------------------------------------------


@contextlib.contextmanager
def stranger(deployment: Deployment, role: str, *config: str, replicas: int = 1) -> Iterator[Process]:
    """A node of another deployment, with data, that the Sentinels list as a replica. Nothing may have changed on it afterwards."""
    with Deployment(deployment.server, replicas=replicas, sentinels=0, node_config=config) as foreign:
        foreign.master().command("SET", "theirs", "1")
        node = foreign.master() if role == "master" else foreign.replicas()[0]
        foreign.wait_for(lambda: node.command("GET", "theirs") == "1", 10, "their data")
        for sentinel in deployment.sentinels:
            sentinel.stop()
            with sentinel.config_path.open("a") as file:
                file.write(f"sentinel known-replica mymaster {node.host} {node.port}\n")
        for sentinel in deployment.sentinels:
            sentinel.start()
            # At its second INFO, after 10 s, it would make a listed master a replica. A busy machine needs longer for a test.
            with contextlib.suppress(redis.ResponseError):
                sentinel.command("SENTINEL", "DEBUG", "info-period", "600000")
        deployment.wait_for(
            lambda: (
                all("OK" in sentinel.command("SENTINEL", "CKQUORUM", "mymaster") for sentinel in deployment.sentinels)
                and all(
                    row["flags"] == "slave" and row["role-reported"]
                    for sentinel in deployment.sentinels
                    for row in rows(sentinel, "REPLICAS", "mymaster")
                )
            ),
            20,
            "the Sentinels to see everybody",
        )
        before = node.command("ROLE")[:3]
        node.command("CONFIG", "RESETSTAT")
        yield node
        assert node.command("ROLE")[0] == before[0]
        assert node.command("GET", "theirs") == "1"
        assert node.command("CONFIG", "GET", "replica-priority")[1] == "100"
        asked = set(node.client().info("commandstats"))
        orders = {
            "multi",
            "exec",
            "discard",
            "config|set",
            "config|rewrite",
            "replicaof",
            "client|kill",
            "client|pause",
        }
        assert not asked & {f"cmdstat_{name}" for name in orders}, asked


def test_switchover_refuses_when_sentinels_list_replica_of_another_deployment(own: Deployment) -> None:
    with stranger(own, "replica") as node:
        for options in ({}, {"target": node.address}, {"strategy": "plain"}):
            result = refused(own, **options)
            assert result["error"] == "foreign_node", str(result)
            assert node.address in result["msg"]
            assert "REPLICAOF" not in result["remedy"]
        assert node.address in check(own, "foreign_nodes")["detail"]


def test_switchover_refuses_when_sentinels_list_master_of_another_deployment(own: Deployment) -> None:
    with stranger(own, "master", 'rename-command SLAVEOF ""') as node:
        result = refused(own)
        assert result["error"] == "foreign_node"
        assert node.address in result["msg"]
        assert "demote" not in result["remedy"], "a demotion would empty the node"
        assert node.address in check(own, "foreign_nodes")["detail"]


def test_remedy_removes_standalone_master_of_another_deployment_from_sentinels(own: Deployment) -> None:
    """It looks like an old master that has restarted, so the remedy must serve both."""
    with stranger(own, "master", replicas=0) as node:
        remedy = refused(own)["remedy"]
        assert "If it is a node of mymaster, run at once:" in remedy
        (command,) = re.findall(r"Only if it belongs to another deployment, .* send (.*) to every Sentinel", remedy)
        for sentinel in own.sentinels:
            sentinel.command(*command.split())
        own.ask_every_second()
        own.wait_ready()
        assert all(node.address not in addresses for addresses in listed(own))
        assert module("failover", own)["outcome"] == "switched"


def test_returning_old_master_is_reported_as_split_brain_not_as_foreign_node(deployment: Deployment) -> None:
    old, new = deployment.master(), deployment.replicas()[0]
    assert module("failover", deployment, target=new.address)["outcome"] == "switched"
    deployment.wait_ready()
    old.command("REPLICAOF", "NO", "ONE")
    try:
        result = refused(deployment)
        assert result["error"] == "two_masters"
        assert old.address in result["msg"]
    finally:
        old.command("REPLICAOF", new.host, str(new.port))


def test_restarted_replica_is_not_mistaken_for_foreign_node(deployment: Deployment) -> None:
    replica = deployment.replicas()[1]
    replica.kill()
    replica.start()
    assert module("failover", deployment, check_mode=True)["outcome"] == "planned"


# ---- hidden replicas ---------------------------------------------------------------------------------------------------


def hide(deployment: Deployment, replica: Process, priority: str = "10") -> None:
    replica.command("CONFIG", "SET", "replica-announced", "no")
    replica.command("CONFIG", "SET", "replica-priority", priority)
    deployment.wait_for(
        lambda: all(replica.address not in seen for seen in listed(deployment)), 30, "the Sentinels to hide it"
    )


def test_switchover_plan_includes_unannounced_replica_and_loses_no_writes(deployment: Deployment) -> None:
    hidden, shown = deployment.replicas()
    hide(deployment, hidden)
    planned = module("failover", deployment, check_mode=True)
    assert planned["plan"]["siblings"] == [hidden.address]
    with Recorder(deployment.sentinel_addresses, "mymaster", nodes=[n.address for n in deployment.nodes()]) as recorder:
        recorder.wait_for_writes(500)
        result = module("failover", deployment)
        recorder.wait_for_writes(500)
        deployment.wait_for(lambda: deployment.master() in (hidden, shown), 20, "one master")
        recording = recorder.finish(deployment.master().address)
    assert result["outcome"] == "switched", str(result)
    assert recording.writes_lost == 0


def test_switchover_refuses_when_unannounced_replica_is_frozen(deployment: Deployment) -> None:
    hidden = deployment.replicas()[0]
    hide(deployment, hidden)
    hidden.pause()
    result = refused(deployment, connect_timeout=1)
    assert result["error"] == "hidden_replica"
    assert hidden.address in result["msg"]
    assert "replica-announced" in result["remedy"]


def test_switchover_refuses_if_sentinel_could_promote_unannounced_replica_on_avoided_host(
    deployment: Deployment,
) -> None:
    hidden, shown = deployment.replicas()
    hide(deployment, hidden)
    result = refused(deployment, avoid=[deployment.master().host, hidden.host], promotion="sentinel")
    assert result["error"] == "hidden_replica"
    # Here the module promotes the other replica itself, and the leading Sentinel accepts that.
    planned = module("failover", deployment, check_mode=True, avoid=[deployment.master().host, hidden.host])
    assert (planned["outcome"], planned["new_master"]["host"]) == ("planned", shown.host), str(planned)
    # A hidden replica that Sentinel never promotes is no obstacle.
    hidden.command("CONFIG", "SET", "replica-priority", "0")
    planned = module("failover", deployment, check_mode=True, avoid=[deployment.master().host, hidden.host])
    assert planned["outcome"] == "planned", str(planned)
    assert planned["new_master"]["host"] == shown.host


def test_switchover_refuses_when_all_replicas_are_unannounced(deployment: Deployment) -> None:
    for replica in deployment.replicas():
        hide(deployment, replica)
    result = refused(deployment)
    assert result["error"] == "no_replica"
    assert "replica-announced" in result["remedy"]
