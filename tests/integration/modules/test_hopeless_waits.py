# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A wait that cannot succeed names its cause while it runs, and succeeds if the operator follows the remedy."""

from __future__ import annotations

import importlib
from collections import ChainMap
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

import pytest
from unit.actions import Started

from lab import Deployment
from lab.background import BackgroundThread
from lab.faults import node_faults
from lab.runners.ad_hoc import run_ad_hoc
from lab.runners.modules import run_module
from lab.servers.process import Process

WAITS = ("wait_for_servers", "wait_for_replicas")
PASSWORD, OLD_PASSWORD = "new-secret", "old-secret"
LOGIN, REPEATED = "fails a test of its login", "has had to start its full resync over"


def options(module: str, deployment: Deployment, **more: Any) -> dict[str, Any]:
    named = {"master_name": "mymaster"} if module == "wait_for_replicas" else {}
    return {"sentinels": deployment.sentinel_addresses, **named, "poll_interval": 0.5, "timeout": 90, **more}


def wait(module: str, arguments: dict[str, Any], operator: Callable[[list[str]], None]) -> dict[str, Any]:
    """Run the action plugin on real polls. Before each, ``operator`` reads the lines that were shown so far."""

    def poll(task: Any) -> dict[str, Any]:
        operator(started.terminal.lines)
        return run_module(module, **arguments, environment=dict(ChainMap(*reversed(task.environment or []))))

    action = importlib.import_module(f"ansible_collections.redis_ha.sentinel.plugins.action.{module}")
    started = Started(action.ActionModule, arguments, poll)
    return started.run()


def lines_with(words: str, lines: list[str]) -> list[str]:
    return [line for line in lines if words in line]


def restart_with(node: Process, line: str) -> None:
    node.kill()
    with node.config_path.open("a") as file:
        file.write(f"\n{line}\n")
    node.start()


# ---- the login


def with_password(server: str = "redis-7.0") -> Deployment:
    return Deployment(
        server,
        down_after_ms=60_000,
        node_config=[f"requirepass {PASSWORD}", f"masterauth {PASSWORD}", "user reader on >reader-secret +ping"],
        sentinel_master_config=[f"sentinel auth-pass {{name}} {PASSWORD}"],
        node_auth=(None, PASSWORD),
    )


@pytest.mark.parametrize(
    ("module", "line", "error"),
    [
        ("wait_for_servers", f"masterauth {OLD_PASSWORD}", "refuses the login"),
        ("wait_for_replicas", f"masterauth {OLD_PASSWORD}", "refuses the login"),
        ("wait_for_servers", 'masterauth ""', "asks for a password"),
        ("wait_for_servers", "masteruser reader\nmasterauth reader-secret", "may not send PSYNC"),
    ],
    ids=["old password", "old password, one master", "no password", "no permission"],
)
def test_refused_login_is_named_during_wait_and_remedy_lets_wait_succeed(module: str, line: str, error: str) -> None:
    with with_password() as deployment:
        deployment.ask_every_second()
        replica = deployment.replicas()[0]
        restart_with(replica, line)

        def operator(lines: list[str]) -> None:
            if lines_with("CONFIG SET masterauth (and masteruser)", lines):
                replica.command("CONFIG", "SET", "masterauth", PASSWORD, "masteruser", "default")

        result = wait(module, options(module, deployment, redis_password=PASSWORD, stall_timeout=45), operator)
    assert result["settled"], result["msg"]
    (named,) = lines_with(f"{replica.address} {LOGIN}", result["progress"])
    assert error in named
    assert "-secret" not in str(result["progress"])


def test_wait_stalls_with_refused_login_as_its_cause() -> None:
    with with_password() as deployment:
        replica = deployment.replicas()[0]
        restart_with(replica, f"masterauth {OLD_PASSWORD}")
        asked = options("wait_for_servers", deployment, redis_password=PASSWORD, stall_timeout=20, poll_interval=2)
        result = run_ad_hoc("wait_for_servers", asked)
    assert (result["error"], result["waited_ms"] >= 20_000) == ("servers_stalled", True)
    assert lines_with(LOGIN, result["progress"])
    assert result["msg"].startswith(f"{replica.address} {LOGIN}")
    assert "CONFIG SET masterauth" in result["remedy"]
    assert OLD_PASSWORD not in str(result)
    assert [key for key in result if key.startswith("_")] == []


def test_link_that_is_down_for_another_reason_is_not_blamed_on_login() -> None:
    with with_password("redis-6.0") as deployment:
        # The login works, and this version cannot be asked what a user may send.
        deployment.master().command("ACL", "SETUSER", "default", "-psync", "-sync")
        deployment.replicas()[0].restart()
        asked = options("wait_for_servers", deployment, redis_password=PASSWORD, stall_timeout=13)
        result = wait("wait_for_servers", asked, lambda _lines: None)
    assert result["error"] == "servers_stalled"
    assert LOGIN not in str(result)


def test_healthy_restart_with_long_load_gets_no_test_login_and_no_advice() -> None:
    with with_password() as deployment:
        deployment.ask_every_second()
        replica = deployment.replicas()[0]
        node_faults.fill_with_keys(deployment)
        node_faults.save_snapshot(replica)
        node_faults.restart_and_load_slowly(deployment, replica)
        replica.command("CONFIG", "SET", "slowlog-log-slower-than", "0", "slowlog-max-len", "10000")

        def operator(_lines: list[str]) -> None:
            if replica.client().info()["uptime_in_seconds"] > 13:
                node_faults.finish_loading(replica)

        asked = options("wait_for_servers", deployment, redis_password=PASSWORD, poll_interval=0.2)
        result = wait("wait_for_servers", asked, operator)
        commands = str(replica.command("SLOWLOG", "GET", "10000"))
    assert result["settled"], result["msg"]
    assert "ROLE" in commands
    assert "masterauth" not in commands
    assert lines_with(LOGIN, result["progress"]) + lines_with(REPEATED, result["progress"]) == []


# ---- repeated resyncs


class Writer(BackgroundThread):
    """Writes about 3 MB a second, so that the buffers of the sockets are soon full."""

    def __init__(self, master: Process) -> None:
        super().__init__()
        self._master = master

    def work(self) -> None:
        with self._master.client() as client:
            while not self.over.wait(0.03):
                client.set("busy", "x" * 100_000)


SLOW_SAVE = ("rdb-key-save-delay 2000",)
SLOW_STREAM = (*SLOW_SAVE, "repl-diskless-sync yes", "rdbcompression no")
SLOW_LOAD = ("key-load-delay 3000", "loading-process-events-interval-bytes 1024")


@contextmanager
def resyncing(server: str, slowness: tuple[str, ...], buffer: str) -> Iterator[Deployment]:
    """A busy master, whose first replica has restarted empty. A full resync takes three seconds or more."""
    with Deployment(server, down_after_ms=60_000, node_config=[*slowness, "repl-backlog-size 16384"]) as deployment:
        deployment.ask_every_second()
        node_faults.fill_with_keys(deployment)
        master = deployment.master()
        master.command("CONFIG", "SET", "client-output-buffer-limit", f"replica {buffer} 0 0")
        with Writer(master):
            deployment.nodes()[1].come_back_empty()
            yield deployment


@pytest.mark.parametrize(
    ("module", "server", "slowness"),
    [
        ("wait_for_servers", "redis-7.0", SLOW_SAVE),
        ("wait_for_servers", "valkey-9.1", SLOW_STREAM),
        ("wait_for_replicas", "redis-7.0", SLOW_LOAD),
    ],
    ids=["during the save", "during the transfer", "during the load"],
)
def test_overflowing_replica_stalls_wait_with_that_cause(module: str, server: str, slowness: tuple[str, ...]) -> None:
    with resyncing(server, slowness, "2mb") as deployment:
        # Between its load and its next resync, the replica may report its link as up.
        asked = options(module, deployment, stall_timeout=8, timeout=60, max_lag_bytes=100_000)
        result = run_ad_hoc(module, asked)
        replica = deployment.nodes()[1]
        assert "output buffer limits" in deployment.master().log_text()
    assert result["error"] == f"{module.removeprefix('wait_for_')}_stalled", result["progress"]
    assert result["msg"].startswith(f"{replica.address} {REPEATED}")
    assert "client-output-buffer-limit" in result["remedy"]
    assert lines_with(REPEATED, result["progress"])
    assert result["waited_ms"] >= 8000


@pytest.mark.parametrize("module", WAITS)
def test_raised_buffer_limit_lets_wait_succeed(module: str) -> None:
    with resyncing("redis-7.0", SLOW_STREAM, "2mb") as deployment:
        master = deployment.master()

        def operator(lines: list[str]) -> None:
            if lines_with("raise client-output-buffer-limit", lines):
                master.command("CONFIG", "SET", "client-output-buffer-limit", "replica 1gb 0 0")

        result = wait(module, options(module, deployment, stall_timeout=15), operator)
    assert result["settled"], result["msg"]
    assert lines_with(REPEATED, result["progress"])


@pytest.mark.parametrize(
    ("server", "slowness"),
    [
        ("redis-7.0", SLOW_SAVE),
        ("redis-7.0", (*SLOW_STREAM, *SLOW_LOAD)),
        ("valkey-9.1", (*SLOW_STREAM, "dual-channel-replication-enabled yes")),
    ],
    ids=["from disk", "diskless", "dual channel"],
)
def test_replicas_that_each_resync_once_are_no_repetition(server: str, slowness: tuple[str, ...]) -> None:
    with resyncing(server, slowness, "1gb") as deployment:
        later = [deployment.nodes()[2]]

        def operator(lines: list[str]) -> None:
            if lines and later:
                later.pop().come_back_empty()

        result = wait("wait_for_servers", options("wait_for_servers", deployment), operator)
        assert deployment.master().client().info()["sync_full"] == 4, "two at the start, and two in the wait"
    assert result["settled"], result["msg"]
    assert lines_with(REPEATED, result["progress"]) == []
