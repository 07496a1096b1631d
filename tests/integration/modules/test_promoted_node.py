# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the connections of a replica get when it is promoted, or pointed to the new master. Real servers, on every way to a promotion."""

from __future__ import annotations

import re
import signal
from contextlib import ExitStack
from typing import Any

import pytest
import redis

from lab import Deployment, Process
from lab.clients.raw_sockets import (
    RoleCachingClient,
    connection,
    is_closed,
    read_until_closed,
    send_blocking_command,
    send_command,
)
from lab.faults.broken_deployments import STATES, deployment_with_passive_sentinels
from lab.faults.command_proxy import CommandFaultProxy
from lab.faults.interrupted_run import run_failover_with_hooks
from lab.runners.modules import RunningModule, run_module
from lab.servers.binaries import specs_to_test

VERSIONS = specs_to_test("redis-6.0", "redis-6.2", "redis-7.0", "redis-8.2", "valkey-9.1")
READ_STREAM = "XREAD BLOCK 0 STREAMS events $"
MOVER = {"redis_username": "mover", "redis_password": "secret"}


def options_for(deployment: Deployment, **options: Any) -> dict[str, Any]:
    return {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", **options}


def move(deployment: Deployment, target: Process, actions: Any = None, **options: Any) -> dict[str, Any]:
    result = run_failover_with_hooks(actions or {}, options_for(deployment, target=target.address, **options))
    assert (result["outcome"], result["lossless"]) == ("switched", True), result
    return result


def wait_until_it_writes(deployment: Deployment, client: RoleCachingClient) -> None:
    deployment.wait_for(client.can_write, 10, "a write of the client that keeps the roles")


@pytest.mark.parametrize("server", VERSIONS)
def test_switchover_disconnects_replica_clients_like_sentinel_failover(server: str) -> None:
    with Deployment(server) as deployment, ExitStack() as stack:
        target, other = deployment.replicas()
        keeper = stack.enter_context(RoleCachingClient(deployment.nodes()))
        sentinel = redis.Sentinel([(it.host, it.port) for it in deployment.sentinels], socket_timeout=30)
        readers = [stack.enter_context(sentinel.slave_for("mymaster", protocol=2)) for _each in range(8)]
        for reader in readers:
            reader.ping()
        blocked = [stack.enter_context(connection(node)) for node in (target, other)]
        for node, opened in zip((target, other), blocked, strict=True):
            send_blocking_command(deployment, node, opened, READ_STREAM)
        between_reads = stack.enter_context(connection(other))
        send_command(between_reads, "XREAD BLOCK 1 STREAMS events $")
        had = {row["id"] for row in target.command("CLIENT LIST") if not row["name"] and row["flags"] != "M"}

        move(deployment, target)

        wait_until_it_writes(deployment, keeper)
        assert had.isdisjoint(row["id"] for row in target.command("CLIENT LIST"))
        assert [read_until_closed(opened) for opened in (*blocked, between_reads)] == [b""] * 3


@pytest.mark.timed
def test_promotion_closes_old_connections_but_keeps_those_opened_during_write_pause() -> None:
    with Deployment("redis-7.0") as deployment, ExitStack() as stack:
        target = deployment.replicas()[0]
        old = stack.enter_context(connection(target, "SELECT 0"))
        seen: dict[str, Any] = {}
        actions = {
            "fence_raised": lambda _run: seen.update(early=stack.enter_context(connection(target, "SELECT 0"))),
            "promoted": lambda _run: seen.update(closed=is_closed(old)),
        }
        result = move(deployment, target, actions, promotion="program")
        assert (result["promotion"], seen["closed"]) == ("program", True)
        assert send_command(seen["early"], "INCR counter") == b":1\r\n"
        (promoted,) = (it["detail"] for it in result["timeline"] if it["kind"] == "promoted")
        assert promoted.endswith("connections closed: 1")


@pytest.mark.timed
def test_disconnect_clients_late_closes_idle_but_not_writing_clients_of_new_master() -> None:
    with Deployment("redis-7.0") as deployment, ExitStack() as stack:
        target = deployment.replicas()[0]
        keeper = stack.enter_context(RoleCachingClient(deployment.nodes()))
        writer = stack.enter_context(connection(target, "SELECT 0"))
        result = move(
            deployment, target, {"follow": lambda _run: send_command(writer, "INCR own")}, disconnect_clients="late"
        )
        assert result["promotion"] == "program"
        wait_until_it_writes(deployment, keeper)
        # It has written to the new master, so a close could make it resend.
        assert send_command(writer, "INCR own") == b":2\r\n"


def test_switchover_closes_hundreds_of_connections_on_promoted_replica() -> None:
    with Deployment("redis-7.0") as deployment, ExitStack() as stack:
        target = deployment.replicas()[0]
        many = [stack.enter_context(connection(target, "SELECT 0")) for _each in range(300)]
        move(deployment, target)
        assert [read_until_closed(opened) for opened in many] == [b""] * len(many)


@pytest.mark.timed
def test_switchover_warns_with_working_remedy_when_target_denies_client_kill() -> None:
    with Deployment("redis-7.0", node_config=["user mover on >secret +@all"]) as deployment:
        target = deployment.replicas()[0]
        target.command("ACL", "SETUSER", "mover", "-client|kill")
        with RoleCachingClient(deployment.nodes()) as keeper:
            given = {**MOVER, "waivers": ["takeover_users"]}
            plan = run_module("failover", check_mode=True, **options_for(deployment, target=target.address, **given))
            result = move(deployment, target, **given)
            (warning,) = (note for note in result["notes"] if "stay open" in note)
            assert warning.startswith("warning: ")
            assert "it refuses CLIENT KILL" in warning
            assert warning in plan["notes"]
            assert keeper.masters() == []
            target.command(*re.search(r"send ([A-Z ]+ normal)", warning)[1].split())
            wait_until_it_writes(deployment, keeper)


def test_a_rollback_leaves_no_client_that_takes_the_master_for_a_replica() -> None:
    users = ["user mover on >secret +@all"]
    with Deployment("redis-7.0", replicas=1, sentinel_config=users) as deployment, ExitStack() as stack:
        old = deployment.master()
        keepers: list[RoleCachingClient] = []

        def connect_and_refuse_the_trigger(_run: object) -> None:
            keepers.append(stack.enter_context(RoleCachingClient([old])))
            assert keepers[0].masters() == []
            for sentinel in deployment.sentinels:
                sentinel.command("ACL", "SETUSER", "mover", "-sentinel|failover")

        login = {"sentinel_username": "mover", "sentinel_password": "secret"}
        result = run_failover_with_hooks({"demoted": connect_and_refuse_the_trigger}, options_for(deployment, **login))
        assert (result["outcome"], deployment.master()) == ("aborted", old), result
        wait_until_it_writes(deployment, keepers[0])


@pytest.mark.timed
@pytest.mark.parametrize("order", ["SENTINEL FAILOVER mymaster", "REPLICAOF NO ONE"], ids=["trigger", "promotion"])
def test_rerun_of_killed_switchover_disconnects_clients_with_stale_cached_roles(order: str) -> None:
    with Deployment("redis-7.0") as deployment, RoleCachingClient(deployment.nodes()) as keeper:
        options = options_for(deployment, target=deployment.replicas()[0].address)
        with (
            CommandFaultProxy(deployment.addresses, order) as wire,
            RunningModule("failover", **options, address_map=wire.address_map) as killed,
        ):
            killed.process.communicate(timeout=120)
            assert (killed.process.returncode, wire.struck) == (-signal.SIGKILL, True)
        result = run_module("failover", **options)
        assert (result["outcome"], result["promotion"]) == ("switched", "program"), result
        wait_until_it_writes(deployment, keeper)


def test_drain_disconnects_clients_with_stale_cached_roles() -> None:
    with (
        Deployment("redis-7.0", host=("127.0.0.1", "127.0.0.2", "127.0.0.3"), masters=("a", "b")) as deployment,
        RoleCachingClient(deployment.nodes("a")) as first,
        RoleCachingClient(deployment.nodes("b")) as second,
    ):
        result = run_module("drain", sentinels=deployment.sentinel_addresses, hosts=["127.0.0.1"])
        assert not result.get("failed"), result
        for keeper in (first, second):
            wait_until_it_writes(deployment, keeper)
            assert keeper.masters()[0].host != "127.0.0.1"


@pytest.mark.parametrize("server", VERSIONS)
def test_recover_disconnects_clients_with_stale_cached_roles(server: str) -> None:
    with deployment_with_passive_sentinels(server) as deployment:
        state = STATES["all_follow_a_dead_address"](deployment)
        for node in deployment.nodes()[1:]:
            # Without a link, such a replica refuses most commands.
            node.command("CONFIG", "SET", "replica-serve-stale-data", "no")
        with RoleCachingClient(deployment.nodes()) as keeper:
            result = run_module("recover", **options_for(deployment, target=state.master.address, **state.options))
            assert not result.get("failed"), result
            wait_until_it_writes(deployment, keeper)
