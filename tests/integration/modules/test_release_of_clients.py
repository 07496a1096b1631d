# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a connection gets from a master that is demoted. Real servers, and plain sockets, which hide nothing."""

from __future__ import annotations

import resource
import select
import socket
import threading
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.clients import point_to
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.options import Access, ConnectionOptions
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.pool import ConnectionPool
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address

from lab import Deployment
from lab.clients.raw_sockets import connection, read_until_closed, send_blocking_command
from lab.faults.interrupted_run import run_failover_with_hooks
from lab.runners.modules import run_in_subprocess, run_module
from lab.servers.binaries import specs_to_test

POPS = ("BRPOP jobs 0", "BRPOPLPUSH jobs taken 0", "BZPOPMIN marker 0", "XREAD BLOCK 0 STREAMS events $")


@contextmanager
def sending(opened: socket.socket, command: str) -> Iterator[None]:
    ended = threading.Event()

    def send() -> None:
        with suppress(OSError):
            while not ended.wait(0.05):
                opened.sendall(f"{command}\r\n".encode())

    thread = threading.Thread(target=send)
    thread.start()
    try:
        yield
    finally:
        ended.set()
        thread.join()


def move(deployment: Deployment, actions: dict[str, Any] | None = None, **options: Any) -> dict[str, Any]:
    given = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", **options}
    result = run_failover_with_hooks(actions or {}, given)
    assert (result["outcome"], result["lossless"]) == ("switched", True), result
    return result


@pytest.mark.parametrize("server", specs_to_test("redis-6.0", "redis-6.2", "redis-7.0", "redis-8.2", "valkey-9.1"))
@pytest.mark.ci
def test_switchover_disconnects_blocked_clients_without_unblocked_error(server: str) -> None:
    with Deployment(server) as deployment, ExitStack() as stack:
        old = deployment.master()
        *workers, latecomer = (stack.enter_context(connection(old)) for _each in range(len(POPS) + 1))
        for worker, command in zip(workers, POPS, strict=True):
            send_blocking_command(deployment, old, worker, command)
        # This one blocks after the listing that precedes the fence.
        move(deployment, {"fence": lambda _run: send_blocking_command(deployment, old, latecomer, "BLPOP other 0")})
        assert [read_until_closed(worker) for worker in (*workers, latecomer)] == [b""] * (len(POPS) + 1)


@pytest.mark.parametrize(("rules", "told"), [("+@all", b""), ("+@all -client", b"-UNBLOCKED")])
def test_extra_master_is_demoted_with_or_without_client_kill_permission(rules: str, told: bytes) -> None:
    with Deployment("redis-7.0", replicas=0, sentinels=0, node_config=[f"user mover on >secret {rules}"]) as deployment:
        node = deployment.master()
        pool = ConnectionPool(ConnectionOptions((), node_access=Access(username="mover", password="secret")))
        with connection(node) as worker:
            send_blocking_command(deployment, node, worker, POPS[0])
            point_to(pool.node(Address(node.host, node.port)), Address(node.host, 1), is_master=True)
            pool.close()
            assert read_until_closed(worker).partition(b" ")[0] == told
        assert node.command("ROLE")[0] == "slave"


def test_disconnect_clients_late_gives_blocked_client_unblocked_error() -> None:
    with Deployment("redis-7.0") as deployment, connection(deployment.master()) as worker:
        send_blocking_command(deployment, deployment.master(), worker, POPS[0])
        result = move(deployment, disconnect_clients="late")
        assert read_until_closed(worker).startswith(b"-UNBLOCKED")
    assert [(it["blocked"], it["effect"]) for it in result["clients"]] == [(1, "blocking reads fail with UNBLOCKED")]


@pytest.mark.ci
def test_paused_write_is_never_applied_and_gets_readonly_or_disconnect_per_library() -> None:
    libraries = {"ioredis": b"", "Lettuce": b"", "redis-py": b"-READONLY", "<b>{{1+1}}": b"-READONLY"}
    with Deployment("valkey-9.1", down_after_ms=20_000) as deployment, ExitStack() as stack:
        old = deployment.master()
        writers = [stack.enter_context(connection(old, f"CLIENT SETINFO lib-name {name}")) for name in libraries]
        # This one is in use however long the discovery takes.
        in_use = stack.enter_context(connection(old, "CLIENT SETINFO lib-name ioredis"))
        stack.enter_context(sending(in_use, "PING"))

        def write(_run: object) -> None:
            for writer in writers:
                send_blocking_command(deployment, old, writer, "INCR counter")

        result = move(deployment, {"fence_raised": write}, catch_up_timeout=5)
        assert [read_until_closed(writer).partition(b" ")[0] for writer in writers] == list(libraries.values())
        assert deployment.master().command("EXISTS", "counter") == 0
    assert {it["library"] for it in result["clients"]} == set(libraries)


@pytest.mark.parametrize("server", ["redis-7.0", "redis-6.2.6"])
def test_client_libraries_option_identifies_clients_when_server_shows_no_lib_name(server: str) -> None:
    users = ["user web on >secret ~* +@all"]
    with Deployment(server, down_after_ms=20_000, node_config=users) as deployment, ExitStack() as stack:
        old = deployment.master()
        writers = [stack.enter_context(connection(old, command)) for command in ("SELECT 0", "AUTH web secret")]
        stack.enter_context(sending(stack.enter_context(connection(old)), "PING"))

        def write(_run: object) -> None:
            for writer in writers:
                send_blocking_command(deployment, old, writer, "INCR counter")

        named = ["ioredis", "user:web=jedis"]
        result = move(deployment, {"fence_raised": write}, catch_up_timeout=5, client_libraries=named)
        assert [read_until_closed(writer).partition(b" ")[0] for writer in writers] == [b"", b"-READONLY"]
        assert deployment.master().command("EXISTS", "counter") == 0
    assert {group["user"]: group["library"] for group in result["clients"]} == {"default": "ioredis", "web": "jedis"}
    assert "user:web=jedis" in result["way_back"]


def test_an_unknown_library_is_refused_with_the_known_ones() -> None:
    with Deployment("redis-7.0", replicas=0, sentinels=1) as deployment:
        result = run_module(
            "failover", sentinels=deployment.sentinel_addresses, master_name="mymaster", client_libraries="letuce"
        )
    assert (result["error"], result["changed"]) == ("option_invalid", False)
    assert all(name in result["msg"] for name in ("letuce", "lettuce", "ioredis"))


@pytest.mark.timed
@pytest.mark.parametrize(("server", "all_fit"), [("redis-8.2", False), ("valkey-8.1", True)])
def test_thousands_of_blocked_clients_are_disconnected_cleanly_or_plan_warns(server: str, all_fit: bool) -> None:
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    with Deployment(server, down_after_ms=5000) as deployment, ExitStack() as stack:
        old = deployment.master()
        workers = [stack.enter_context(connection(old, "SELECT 0")) for _worker in range(5000)]
        for worker in workers:
            worker.sendall(b"BRPOP jobs 0\r\n")
        result = run_in_subprocess("failover", sentinels=deployment.sentinel_addresses, master_name="mymaster")
        assert (result["outcome"], result["lossless"]) == ("switched", True), result
        told = {read_until_closed(worker).partition(b" ")[0] for worker in workers}
    assert told == ({b""} if all_fit else {b"", b"-UNBLOCKED"})
    assert any("UNBLOCKED" in note for note in result["plan"]["notes"]) is not all_fit


@pytest.mark.timed
def test_paused_write_gets_readonly_error_but_not_immediately_at_demotion() -> None:
    with Deployment("valkey-9.1") as deployment:
        old = deployment.master()
        with connection(old, "CLIENT SETINFO lib-name jedis") as writer:
            answered: list[object] = []
            actions = {
                "fence_raised": lambda _run: send_blocking_command(deployment, old, writer, "INCR counter"),
                "demoted": lambda _run: answered.extend(select.select([writer], [], [], 0.005)[0]),
            }
            move(deployment, actions, promotion="program")
            assert (answered, read_until_closed(writer).partition(b" ")[0]) == ([], b"-READONLY")
