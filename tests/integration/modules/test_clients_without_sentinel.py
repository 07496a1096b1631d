# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Applications and backups that do not ask Sentinel: behind a DNS name that follows late, or with a fixed address."""

from __future__ import annotations

import os
import re
import subprocess
import threading
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import Any

import pytest
from redis import ReadOnlyError, Redis

from lab import Deployment
from lab.clients.application import Application
from lab.clients.haproxy import PersistentClient
from lab.clients.libraries import find_library
from lab.clients.runtimes import SOURCES, ensure_runtime_installed
from lab.faults.latency import LatencyProxy
from lab.runners.modules import RunningModule, run_module
from lab.servers.binaries import server_environment, specs_to_test
from lab.servers.process import Process

_PATIENCE_S = 60
_DOWN_AFTER_MS = 30_000
"""So long that a busy machine adds no fault of its own."""


def where(deployment: Deployment) -> dict[str, Any]:
    return {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster"}


@contextmanager
def started(argv: Sequence[str], environment: Mapping[str, str]) -> Iterator[subprocess.Popen[bytes]]:
    with subprocess.Popen(argv, env=environment) as process:
        try:
            yield process
        finally:
            process.kill()


def refusals(node: Process) -> int:
    return int(node.command("INFO", "errorstats").get("errorstat_READONLY", {"count": 0})["count"])


def wait_for_visit(deployment: Deployment, master: Process) -> None:
    before = master.command("GET", "visits")
    deployment.wait_for(lambda: master.command("GET", "visits") != before, _PATIENCE_S, "a write")


def test_ioredis_that_is_closed_before_any_refusal_writes_again_when_its_name_has_followed() -> None:
    environment = {**os.environ, **ensure_runtime_installed("node").environment}
    with Deployment("redis-8.0", down_after_ms=_DOWN_AFTER_MS) as deployment, ExitStack() as stack:
        old, new, _other = deployment.nodes()
        name = stack.enter_context(LatencyProxy([old.address], 0))
        argv = ["node", str(SOURCES / "node" / "one_address.js"), name.address_map[old.address], "50"]
        stack.enter_context(started(argv, environment))
        wait_for_visit(deployment, old)
        running = stack.enter_context(RunningModule("failover", target=new.address, **where(deployment)))
        deployment.wait_for(lambda: refusals(old) >= 40, _PATIENCE_S, "two seconds of refused writes")
        name.redirect(old.address, new.address)
        result = running.result()
        assert [group["reached_new_master"] for group in result["clients"]] == [True], result
        wait_for_visit(deployment, new)
    assert "CLIENT KILL" not in str(result["notes"])


@pytest.mark.parametrize("module", ["failover", "drain"])
def test_rare_writer_behind_a_late_name_is_freed_by_the_command_in_the_result(module: str) -> None:
    hosts = ("127.0.0.2", "127.0.0.3")
    with Deployment(replicas=1, host=hosts, down_after_ms=_DOWN_AFTER_MS) as deployment, ExitStack() as stack:
        old, new = deployment.nodes()
        name = stack.enter_context(LatencyProxy([old.address], 0))
        host, port = name.address_map[old.address].split(":")
        writer = stack.enter_context(Redis(host, int(port)))
        writer.incr("visits")
        options = {"hosts": [old.host]} if module == "drain" else {"master_name": "mymaster"}
        result = run_module(module, sentinels=deployment.sentinel_addresses, **options)
        (result,) = result.get("masters", [result])
        writer.connection_pool.disconnect()
        for _write in range(2):
            with pytest.raises(ReadOnlyError):
                writer.incr("visits")
            name.redirect(old.address, new.address)
        assert "CLIENT KILL" in str(result["notes"]), result
        ((command, address),) = re.findall(r"send (CLIENT KILL TYPE \w+) to ([\d.:]+)", str(result["notes"]))
        deployment.process(address).command(*command.split())
        assert writer.incr("visits") == 2


@pytest.mark.parametrize("library", ["ioredis", "redis-py"])
def test_writer_that_asks_sentinel_is_seen_on_the_new_master_and_gets_no_advice(library: str) -> None:
    with (
        Deployment("redis-8.0", down_after_ms=_DOWN_AFTER_MS) as deployment,
        Application(find_library(library), deployment, ["single"]) as application,
    ):
        application.go()
        result = run_module("failover", **where(deployment))
    (group,) = result["clients"]
    assert (group["reached_new_master"], "CLIENT KILL" in str(result["notes"])) == (True, False), result


def test_plan_says_that_glide_stays_at_the_old_master_and_it_does() -> None:
    python = ensure_runtime_installed("python").application[0]
    with Deployment("valkey-9.1", down_after_ms=_DOWN_AFTER_MS) as deployment:
        old, nodes = deployment.master(), [node.address for node in deployment.nodes()]
        with started([python, str(SOURCES / "python" / "glide_app.py"), *nodes], {}):
            wait_for_visit(deployment, old)
            (group,) = run_module("failover", timeout=5, **where(deployment))["clients"]
            before = refusals(old)
            deployment.wait_for(lambda: refusals(old) > before + 10, _PATIENCE_S, "more refused writes")
    assert "does not ask Sentinel" in group["effect"]


@contextmanager
def connecting_for_each_write(node: Process) -> Iterator[None]:
    ended = threading.Event()

    def write() -> None:
        while not ended.wait(0.5):
            with suppress(ReadOnlyError), node.client() as client:
                client.incr("visits")

    thread = threading.Thread(target=write)
    thread.start()
    try:
        yield
    finally:
        ended.set()
        thread.join()


@pytest.mark.parametrize("server", specs_to_test("redis-6.0", "redis-6.2", "redis-7.0", "redis-8.2", "valkey-9.1"))
def test_status_warns_only_while_a_replica_refuses_writes_and_does_not_fail(server: str) -> None:
    with Deployment(server, down_after_ms=_DOWN_AFTER_MS) as deployment:
        replica = deployment.replicas()[0]

        def warnings(**options: Any) -> list[str]:
            result = run_module("status_info", sentinels=deployment.sentinel_addresses, fail_on="warning", **options)
            assert not result.get("failed"), result["msg"]
            return [it["detail"].partition(" refuses writes")[0] for it in result["masters"]["mymaster"]["findings"]]

        with PersistentClient(replica.host, replica.port, ["EXISTS key", "PUBLISH news text"]):
            assert warnings() == []
        # Redis 6.0 counts no refusals, so only a client that stays connected shows there.
        has_counter = deployment.server.version >= (6, 2, 0)
        assert not has_counter or refusals(replica) == 0, "the status itself would make the next one wait"
        with connecting_for_each_write(replica) if has_counter else PersistentClient(replica.host, replica.port):
            deployment.wait_for(lambda: not has_counter or refusals(replica), _PATIENCE_S, "a refused write")
            assert warnings() == warnings(master_name="mymaster") == [f"the replica {replica.address}"]
        assert warnings() == []


@pytest.mark.parametrize("server", specs_to_test("redis-7.0", "redis-8.0", "valkey-9.1"))
def test_plan_warns_of_each_backup_that_the_switchover_aborts_but_not_of_a_resync(server: str, tmp_path: Path) -> None:
    def warned(**options: Any) -> list[str]:
        result = run_module("failover", **options, **where(deployment))
        assert not result.get("failed"), result["msg"]
        return sorted(re.findall(r"warning: a client on \S+ is copying the data of ([\d.:]+),", str(result["notes"])))

    with Deployment(server, down_after_ms=_DOWN_AFTER_MS) as deployment, ExitStack() as stack:
        nodes = old, _new, other = deployment.nodes()
        old.command("MSET", *(word for number in range(600) for word in (f"key:{number}", 1)))
        for node in nodes:
            deployment.wait_for(lambda node=node: node.command("DBSIZE") == 600, _PATIENCE_S, "the keys")
            node.command("CONFIG", "SET", "rdb-key-save-delay", 200_000)
        with Deployment(server, replicas=0, sentinels=0) as spare:
            spare.master().command("REPLICAOF", other.host, other.port)
            deployment.wait_for(lambda: "wait_bgsave" in str(other.command("INFO")), _PATIENCE_S, "the resync")
            assert warned(check_mode=True) == []
        backups = []
        for node in nodes:
            argv = [*(node.server.cli_argv or ()), "-p", str(node.port), "--rdb", str(tmp_path / str(node.port))]
            backups.append(stack.enter_context(started(argv, server_environment())))
            deployment.wait_for(lambda node=node: "'port': 0" in str(node.command("INFO")), _PATIENCE_S, "the backup")
        assert warned(check_mode=True) == warned() == sorted(node.address for node in nodes)
        assert [backup.wait(_PATIENCE_S) for backup in backups] == [1, 1, 1]
