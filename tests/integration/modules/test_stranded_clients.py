# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Clients that come back to the old master and stay there are sent away again. Real servers, and Debian's HAProxy."""

from __future__ import annotations

import contextlib
import socket
import threading
import time
from collections.abc import Iterator
from typing import Any

import pytest
import redis
from ansible_collections.redis_ha.sentinel.plugins.filter.main import result_lines

from lab import Deployment
from lab.clients.haproxy import Haproxy, PersistentClient
from lab.faults.interrupted_run import run_failover_with_hooks
from lab.runners.modules import run_module
from lab.servers.binaries import specs_to_test


@pytest.fixture(scope="module")
def running() -> Iterator[Deployment]:
    with Deployment("redis-7.0") as started:
        started.ask_every_second()
        yield started


@pytest.fixture
def deployment(running: Deployment) -> Deployment:
    running.wait_ready()
    return running


def ask(deployment: Deployment, module: str = "failover", **options: Any) -> dict[str, Any]:
    return run_module(module, sentinels=deployment.sentinel_addresses, master_name="mymaster", **options)


def wait_for_success(deployment: Deployment, *clients: PersistentClient) -> None:
    now_s = time.monotonic()
    deployment.wait_for(lambda: all(it.succeeded_since(now_s) for it in clients), 20, "every client to succeed")


@pytest.mark.parametrize("server", specs_to_test("redis-6.0", "redis-7.0", "valkey-9.1"))
def test_writer_behind_haproxy_resumes_after_switchover_and_reader_reconnects_only_once(server: str) -> None:
    with Deployment(server) as deployment, Haproxy(deployment) as proxy:
        old = deployment.master()
        with (
            PersistentClient(proxy.host, proxy.port) as writer,
            PersistentClient(old.host, old.port, ["EXISTS nothing"]) as reader,
        ):
            wait_for_success(deployment, writer, reader)
            result = ask(deployment)
            wait_for_success(deployment, writer, reader)
        assert (result["outcome"], result["lossless"]) == ("switched", True), result
        assert int(deployment.master().command("GET", writer.key)) >= len(writer.succeeded_s)
    assert reader.connections == 2


@pytest.mark.parametrize(
    "commands",
    [["SET key 1", "EXISTS key"], ["EVAL \"return redis.call('incr', KEYS[1])\" 1 key"], ["BITOP NOT other key"]],
    ids=["a read after the write", "a script", "a rare command"],
)
def test_lua_bitop_and_read_write_clients_behind_haproxy_resume_after_switchover(
    deployment: Deployment, commands: list[str]
) -> None:
    with Haproxy(deployment) as proxy, PersistentClient(proxy.host, proxy.port, commands, every_s=0.002) as writer:
        wait_for_success(deployment, writer)
        assert ask(deployment)["outcome"] == "switched"
        wait_for_success(deployment, writer)


@pytest.mark.ci
def test_infrequent_writer_behind_haproxy_resumes_after_switchover(deployment: Deployment) -> None:
    with Haproxy(deployment) as proxy, PersistentClient(proxy.host, proxy.port, every_s=0.3) as writer:
        wait_for_success(deployment, writer)
        assert ask(deployment)["outcome"] == "switched"
        wait_for_success(deployment, writer)


def test_rerun_disconnects_writers_left_on_old_master_by_killed_switchover(deployment: Deployment) -> None:
    def kill(_run: object) -> None:
        raise SystemExit

    old = deployment.master()
    with Haproxy(deployment) as proxy, PersistentClient(proxy.host, proxy.port) as writer:
        wait_for_success(deployment, writer)
        with pytest.raises(SystemExit):
            run_failover_with_hooks(
                {"disconnect": kill}, {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster"}
            )
        deployment.wait_ready()
        assert deployment.master() is not old
        # On a busy machine Sentinel is faster than the run, and may promote either replica.
        options = {"target": deployment.master().address}
        result = ask(deployment, **options)
        wait_for_success(deployment, writer)
        again = ask(deployment, **options)
    assert [(it["outcome"], it["changed"]) for it in (result, again)] == [("unchanged", True), ("unchanged", False)]


def test_switchover_does_not_repeat_disconnects_when_old_master_has_only_readers(deployment: Deployment) -> None:
    old = deployment.master()
    with Haproxy(deployment) as proxy, PersistentClient(proxy.host, proxy.port, ["EXISTS nothing"]) as reader:
        wait_for_success(deployment, reader)
        old.command("CONFIG", "RESETSTAT")
        result = ask(deployment)
    assert result["outcome"] == "switched"
    assert not [entry for entry in result["timeline"] if "clients that come back" in entry["detail"]]
    assert old.command("INFO", "commandstats")["cmdstat_client|kill"]["calls"] == 2, "normal clients and subscribers"


def test_client_hardcoded_to_old_master_is_reported_without_failing_switchover(deployment: Deployment) -> None:
    old = deployment.master()
    baseline = ask(deployment, "health_check")["snapshot"]
    with PersistentClient(old.host, old.port, ["CLIENT SETNAME shop", "INCR visits"], every_s=0.002) as writer:
        wait_for_success(deployment, writer)
        result = ask(deployment, timeout=5)
        checks = ask(deployment, "health_check", phase="after", baseline=baseline)["checks"]
    assert result["outcome"] == "switched", result
    assert {group["reached_new_master"] for group in result["clients"]} == {False}
    (note,) = (note for note in result["notes"] if "still refused writes" in note)
    (check,) = (check for check in checks if check["name"] == "refused_clients")
    assert check["status"] == "warning"
    for text in (note, check["detail"]):
        assert old.address in text
        assert "1 connection from 127.0.0.1 (shop)" in text
    checks = ask(deployment, "health_check", phase="after", baseline=baseline)["checks"]
    assert [check["status"] for check in checks if check["name"] == "refused_clients"] == ["ok"]


def test_client_that_connects_for_each_write_to_an_address_that_never_moves_draws_a_warning() -> None:
    over = threading.Event()
    with Deployment(
        "redis-7.0", sentinel_master_config=["sentinel client-reconfig-script {name} /bin/false"]
    ) as deployment:
        old = deployment.master()

        def write() -> None:
            while not over.wait(0.02):
                with contextlib.suppress(redis.RedisError):
                    old.command("INCR", "visits")

        writer = threading.Thread(target=write)
        writer.start()
        try:
            result = ask(deployment, timeout=5)
        finally:
            over.set()
            writer.join()
    assert result["outcome"] == "switched", result
    (note,) = (note for note in result["notes"] if old.address in note and " after " in note)
    assert (note.startswith(f"warning: {old.address} still refused writes"), "failback" in note) == (True, True)
    assert "could not write for" not in str(result["notes"])


def test_drain_disconnects_clients_of_all_old_masters_concurrently() -> None:
    names = ("first", "second")
    with contextlib.ExitStack() as stack:
        deployment = stack.enter_context(
            Deployment("redis-7.0", masters=names, replicas=1, host=("127.0.0.2", "127.0.0.3"))
        )
        # Each client knows only its old master, and keeps it busy for the whole time that is allowed.
        old = [deployment.master(name) for name in names]
        clients = [stack.enter_context(PersistentClient(it.host, it.port, every_s=0.002)) for it in old]
        wait_for_success(deployment, *clients)
        result = run_module("drain", sentinels=deployment.sentinel_addresses, hosts=["127.0.0.2"], max_parallel=1)
    for master in result["masters"]:
        assert master["outcome"] == "switched", result
        assert any("still refused writes" in note for note in master["notes"])
    last_move_s = max(client.succeeded_s[-1] for client in clients)
    assert all(client.closed_at_s > last_move_s for client in clients), "one master had to wait for the other"


def test_plan_mentions_proxy_delay_and_summary_lists_clients_not_yet_reconnected() -> None:
    with Deployment("redis-7.0") as deployment:
        old = deployment.master()
        with PersistentClient(old.host, old.port) as writer:
            wait_for_success(deployment, writer)
            assert "proxy" not in str(ask(deployment, check_mode=True)["clients"])
        with Haproxy(deployment) as proxy:
            with PersistentClient(proxy.host, proxy.port) as writer:
                wait_for_success(deployment, writer)
                (group,) = ask(deployment, check_mode=True)["clients"]
            assert "if clients connect through a proxy" in group["effect"]
            # This client has not connected again when the run ends.
            with socket.create_connection((proxy.host, proxy.port)) as connection:
                connection.sendall(b"GET key\r\n")
                assert connection.recv(100)
                result = ask(deployment)
    (line,) = (line for line in result_lines(result, "failover", "mymaster") if line.startswith("clients"))
    assert line.endswith("not seen on the new master yet: 127.0.0.1")


def wait_until_heard_on_the_master(deployment: Deployment, channel: str) -> None:
    with deployment.master().client() as client, client.pubsub(ignore_subscribe_messages=True) as subscriber:
        subscriber.subscribe(channel)
        deployment.wait_for(subscriber.get_message, 10, f"a message on {channel}")


@pytest.mark.parametrize("server", specs_to_test("redis-6.0", "redis-7.0", "valkey-9.1"))
def test_publisher_behind_haproxy_reaches_the_subscribers_of_the_new_master(server: str) -> None:
    with (
        Deployment(server) as deployment,
        Haproxy(deployment) as proxy,
        PersistentClient(proxy.host, proxy.port, ["PUBLISH news text"]),
    ):
        wait_until_heard_on_the_master(deployment, "news")
        result = ask(deployment)
        assert result["outcome"] == "switched", result
        wait_until_heard_on_the_master(deployment, "news")


@pytest.mark.parametrize(
    ("commands", "every_s"),
    [
        (["PUBLISH news text", "EXISTS key"], 0.01),
        (["EVAL \"return redis.call('publish', 'news', 'text')\" 0"], 0.01),
        (["PUBLISH news text"], 1.8),
    ],
    ids=["a read after the message", "a script", "rare messages"],
)
def test_hidden_or_rare_publisher_behind_haproxy_reaches_the_new_master(
    deployment: Deployment, commands: list[str], every_s: float
) -> None:
    with (
        Haproxy(deployment, "check inter 2s") as proxy,
        PersistentClient(proxy.host, proxy.port, commands, every_s),
        deployment.master().client() as client,
        client.pubsub() as subscriber,
    ):
        subscriber.subscribe("news")
        wait_until_heard_on_the_master(deployment, "news")
        assert ask(deployment)["outcome"] == "switched"
        wait_until_heard_on_the_master(deployment, "news")


@pytest.mark.parametrize("server", specs_to_test("redis-6.0", "redis-7.0", "valkey-9.1"))
def test_replicated_messages_do_not_disconnect_a_reader_of_the_old_master(server: str) -> None:
    with Deployment(server) as deployment:
        old, new, _other = deployment.nodes()
        with (
            PersistentClient(new.host, new.port, ["PUBLISH news text"], every_s=0.001),
            PersistentClient(old.host, old.port, ["EXISTS nothing"]) as reader,
            old.client() as client,
        ):
            wait_for_success(deployment, reader)
            client.publish("news", "this makes the run look for publishers")
            result = ask(deployment, target=new.address)
            wait_for_success(deployment, reader)
    assert (result["outcome"], reader.connections, "PUBLISH" in str(result["notes"])) == ("switched", 2, False), result


@pytest.mark.ci
def test_publisher_that_stays_is_named_and_a_repeated_run_leaves_it_alone(deployment: Deployment) -> None:
    old = deployment.master()
    with PersistentClient(old.host, old.port, ["CLIENT SETNAME chat", "PUBLISH news text"]) as publisher:
        wait_for_success(deployment, publisher)
        result = ask(deployment, timeout=8)
        wait_for_success(deployment, publisher)
        checks = ask(deployment, "health_check", phase="after")["checks"]
        connections = publisher.connections
        again = ask(deployment, target=deployment.master().address, rewrite_config=False)
        assert (again["changed"], publisher.connections) == (False, connections), again
    assert result["outcome"] == "switched", result
    assert {group["reached_new_master"] for group in result["clients"]} == {False}
    (note,) = (note for note in result["notes"] if note.startswith("warning: clients still sent PUBLISH"))
    (check,) = (check for check in checks if check["name"] == "refused_clients")
    for text in (note, check["detail"]):
        assert "1 connection from 127.0.0.1 (chat)" in text


def test_rerun_with_save_roles_closes_the_publishers_of_a_killed_run(deployment: Deployment) -> None:
    def kill(_run: object) -> None:
        raise SystemExit

    with Haproxy(deployment) as proxy, PersistentClient(proxy.host, proxy.port, ["PUBLISH news text"]):
        wait_until_heard_on_the_master(deployment, "news")
        with pytest.raises(SystemExit):
            run_failover_with_hooks(
                {"disconnect": kill}, {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster"}
            )
        deployment.wait_ready()
        assert ask(deployment, target=deployment.master().address, save_roles=True)["outcome"] == "unchanged"
        wait_until_heard_on_the_master(deployment, "news")


@pytest.mark.parametrize("rule", ["", "-client|setname"], ids=["named", "unnamed"])
def test_sentinels_are_not_taken_for_publishers(rule: str) -> None:
    user = [f"user sentinel on >secret &* +@all {rule}"]
    login = ["sentinel auth-user {name} sentinel", "sentinel auth-pass {name} secret"]
    with Deployment("redis-7.0", node_config=user, sentinel_master_config=login) as deployment:
        for sentinel in deployment.sentinels:
            sentinel.command("SENTINEL", "DEBUG", "publish-period", "100")
        old = deployment.master()
        # This publisher makes the run look for others, and does not come back.
        with old.client() as client:
            hooks = {"recheck": lambda _run: client.publish("news", "text")}
            result = run_failover_with_hooks(
                hooks, {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster"}
            )
        checks = ask(deployment, "health_check", phase="after")["checks"]
    assert result["outcome"] == "switched", result
    assert not [note for note in result["notes"] if "PUBLISH" in note]
    assert [check["status"] for check in checks if check["name"] == "refused_clients"] == ["ok"]
