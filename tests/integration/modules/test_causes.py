# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""On real servers a refusal names the real cause, and the pre-check finds the same cause."""

from __future__ import annotations

import contextlib
import re
import socket
from collections.abc import Iterator
from typing import Any

import pytest

from lab import Deployment, Process
from lab.runners.modules import run_module
from lab.runners.remedies import unexpected_checks
from lab.servers.binaries import specs_to_test

SERVERS = specs_to_test("redis-7.0")
"""The versions to test. All of them report a cause alike, so one is usually enough."""
PASSWORDS: dict[str, Any] = {
    "node_config": ["requirepass of-the-nodes", "masterauth of-the-nodes"],
    "sentinel_master_config": ["sentinel auth-pass {name} of-the-nodes"],
    "node_auth": (None, "of-the-nodes"),
}


@pytest.fixture(params=SERVERS)
def server(request: pytest.FixtureRequest) -> str:
    return str(request.param)


@pytest.fixture(scope="module", params=SERVERS)
def shared(request: pytest.FixtureRequest) -> Iterator[Deployment]:
    """A deployment for tests that undo their changes."""
    with Deployment(request.param) as running:
        yield running


def module(name: str, deployment: Deployment, **options: Any) -> dict[str, Any]:
    return run_module(name, **{"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", **options})


def refused(deployment: Deployment, **options: Any) -> dict[str, Any]:
    """Check that the move is refused, that check mode says so before, and that the pre-check finds something wrong.

    Returns:
        The result of the move. Its field `checks` holds the checks of the pre-check, by name.
    """
    planned = module("failover", deployment, check_mode=True, **options)
    result = module("failover", deployment, **options)
    assert (result.get("failed"), result["changed"], result["outcome"]) == (True, False, "refused"), str(result)
    assert (planned["outcome"], planned["error"]) == ("refused", result["error"]), str(planned)
    asked = {
        key: value for key, value in options.items() if key in ("min_sentinels", "redis_password", "connect_timeout")
    }
    health = module("health_check", deployment, phase="before", patience=0, **asked)
    wrong = unexpected_checks(health["checks"])
    assert wrong
    # Where the strategy `coordinated` can be used, an obstacle to `fenced` alone is only a warning.
    others_go = "strategy" in options and module(
        "failover", deployment, check_mode=True, **{**options, "strategy": "auto"}
    )
    assert health["healthy"] is bool(others_go and others_go["strategy"] == "coordinated"), wrong
    return {**result, "checks": {check["name"]: check for check in health["checks"]}}


def rows(sentinel: Process, *question: str) -> list[dict[str, str]]:
    return [dict(zip(row[::2], row[1::2], strict=True)) for row in sentinel.command("SENTINEL", *question)]


def test_switchover_refuses_replica_listed_under_two_addresses(server: str) -> None:
    """A replica answers at two addresses, and has announced first one and then the other."""
    with Deployment(server, node_config=lambda place: ["bind 127.0.0.1 127.0.0.2"]) as deployment:
        deployment.ask_every_second()
        master, replica = deployment.master(), deployment.replicas()[0]
        replica.command("CONFIG", "SET", "replica-announce-ip", "127.0.0.2")
        replica.command("REPLICAOF", "NO", "ONE")
        replica.command("REPLICAOF", master.host, str(master.port))
        deployment.wait_for(
            lambda: (
                all(len(rows(sentinel, "REPLICAS", "mymaster")) == 3 for sentinel in deployment.sentinels)
                and all(
                    row["runid"] and row["flags"] == "slave"
                    for sentinel in deployment.sentinels
                    for row in rows(sentinel, "REPLICAS", "mymaster")
                )
            ),
            30,
            "the Sentinels to list both addresses",
        )
        result = refused(deployment)
        assert result["error"] == "one_address"
        assert f"127.0.0.1:{replica.port}" in result["msg"]
        assert f"127.0.0.2:{replica.port}" in result["msg"]


def test_switchover_refuses_when_sentinels_monitor_different_masters(server: str) -> None:
    with Deployment(server) as deployment:
        sentinel, replica = deployment.sentinels[2], deployment.replicas()[0]
        replica.command("REPLICAOF", "NO", "ONE")
        sentinel.command("SENTINEL", "REMOVE", "mymaster")
        sentinel.command("SENTINEL", "MONITOR", "mymaster", replica.host, str(replica.port), "2")
        result = refused(deployment)
        assert result["error"] == "sentinels_disagree"
        assert "never converge" in result["remedy"]


def test_switchover_refuses_when_two_sentinels_share_run_id(server: str) -> None:
    with Deployment(server) as deployment:
        first, copied = deployment.sentinels[0], deployment.sentinels[2]
        identity = first.command("SENTINEL", "MYID")
        own = copied.command("SENTINEL", "MYID")
        copied.stop()
        copied.config_path.write_text(copied.config_path.read_text().replace(own, identity))
        copied.start()
        result = refused(deployment)
        assert result["error"] == "sentinel_ids"
        assert result["checks"]["sentinel_ids"]["status"] == "critical"
        assert first.address in result["checks"]["sentinel_ids"]["detail"]


def test_stale_sentinel_run_id_on_redis_6_blocks_switchover_until_min_sentinels_is_set() -> None:
    with Deployment("redis-6.2") as deployment:
        first, _second, anew = deployment.sentinels
        own = anew.command("SENTINEL", "MYID")
        anew.stop()
        anew.config_path.write_text(anew.config_path.read_text().replace(own, "a" * 40))
        anew.start()
        deployment.wait_for(lambda: "+sentinel-invalid-addr" in first.log_text(), 20, "another one to notice that")
        result = refused(deployment)
        assert result["error"] == "sentinels_missing"
        assert "came back with another run id" in result["msg"]
        deployment.wait_for(
            lambda: module("failover", deployment, min_sentinels=3)["outcome"] == "switched", 20, "the remedy to help"
        )


def test_switchover_refuses_when_one_sentinel_has_wrong_auth_pass(server: str) -> None:
    with Deployment(server, down_after_ms=2000, **PASSWORDS) as deployment:
        wrong = deployment.sentinels[2]
        wrong.stop()
        text = wrong.config_path.read_text()
        kept = "\n".join(line for line in text.splitlines() if "known-sentinel" not in line)
        # Some versions write the password in quotes.
        changed, times = re.subn(r"(?m)^(sentinel auth-pass .*)of-the-nodes", r"\1wrong", kept)
        assert times == 1
        wrong.config_path.write_text(changed + "\n")
        wrong.start()
        deployment.wait_for(lambda: "s_down" in rows_of_master(wrong)["flags"], 20, "it to see the master down")
        # The others send their hellos straight to it. Until they have, the cause would be no_quorum.
        deployment.wait_for(lambda: rows_of_master(wrong)["num-other-sentinels"] == "2", 20, "it to meet the others")
        result = refused(deployment, redis_password="of-the-nodes")
        assert result["error"] == "master_seen"
        assert wrong.address in result["msg"]
        assert "auth-pass" in result["remedy"]


def rows_of_master(sentinel: Process) -> dict[str, str]:
    reply = sentinel.command("SENTINEL", "MASTER", "mymaster")
    return dict(zip(reply[::2], reply[1::2], strict=True))


def test_switchover_refuses_when_quorum_exceeds_sentinel_count(shared: Deployment) -> None:
    for sentinel in shared.sentinels:
        sentinel.command("SENTINEL", "SET", "mymaster", "quorum", "5")
    try:
        result = refused(shared)
    finally:
        for sentinel in shared.sentinels:
            sentinel.command("SENTINEL", "SET", "mymaster", "quorum", "2")
    assert result["error"] == "no_quorum"
    assert "the quorum is 5, and there are 3 Sentinels" in result["msg"]
    assert "quorum 2" in result["remedy"]


@contextlib.contextmanager
def crowded(node: Process, left: int) -> Iterator[None]:
    """Leave only `left` free connections on a node, as long as the `with` block lasts."""
    control = node.client()
    used = int(control.info("clients")["connected_clients"])
    control.config_set("maxclients", str(used + left))
    try:
        yield
    finally:
        control.config_set("maxclients", "1000")
        control.close()


@pytest.mark.parametrize("left", [0, 1, 2])
def test_switchover_refuses_when_master_is_near_maxclients(shared: Deployment, left: int) -> None:
    with crowded(shared.master(), left):
        result = refused(shared, strategy="fenced")
    assert result["error"] == "node_clients"
    assert "maxclients" in result["msg"]


def test_switchover_refuses_when_one_replica_has_different_password(server: str) -> None:
    """The move is refused whichever replica it is.

    The test asks for the strategy `fenced`. `auto` could take `coordinated`, where Sentinel may choose the replica that refuses the login.
    """
    with Deployment(server, **PASSWORDS) as deployment:
        for replica in deployment.replicas():
            client = replica.client()
            client.config_set("requirepass", "of-today")
            try:
                result = refused(deployment, redis_password="of-the-nodes", strategy="fenced")
                assert result["error"] == "node_auth"
                assert replica.address in result["msg"]
            finally:
                client.config_set("requirepass", "of-the-nodes")
                client.close()


def test_renamed_commands_block_switchover_until_declared_and_stay_out_of_results(server: str) -> None:
    renamed = {"CONFIG": "ADMINCONFIG", "REPLICAOF": "ADMINREPLICAOF"}
    with Deployment(
        server,
        node_config=[f"rename-command {name} {called}" for name, called in renamed.items()],
        sentinel_master_config=["sentinel rename-command {name} CONFIG ADMINCONFIG"],
    ) as deployment:
        result = refused(deployment, strategy="fenced")
        assert result["error"] == "command_unavailable"
        assert "renamed_commands" in result["remedy"]
        health = module("health_check", deployment, phase="before", renamed_commands=renamed)
        assert health["healthy"], [check for check in health["checks"] if check["status"] != "ok"]
        moved = module("failover", deployment, renamed_commands=renamed, strategy="fenced")
        assert (moved["outcome"], moved["lossless"]) == ("switched", True), str(moved)
        assert "ADMIN" not in str(health) + str(moved), "who renames a command often does so to hide it"


@pytest.mark.parametrize(
    "access", [{}, {"sentinel_password": "s3cret-of-sentinel"}, {"tls": True}], ids=["command", "login", "handshake"]
)
def test_remedy_for_frozen_sentinel_does_not_suggest_starting_it(access: dict[str, object]) -> None:
    with Deployment(replicas=0, sentinels=1) as deployment:
        deployment.sentinels[0].pause()
        options = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", **access}
        for module in ("failover", "topology_info"):
            result = run_module(module, connect_timeout=0.5, **options)
            assert result["error"] == "sentinel_unreachable", result
            assert ("stalled" if "tls" in access else "DNS") in result["remedy"]
            assert "Start" not in result["remedy"]


def test_master_that_runs_a_long_script_is_refused_with_advice_on_that_script(server: str) -> None:
    with Deployment(server, node_config=["lua-time-limit 100"], down_after_ms=60_000) as deployment:
        master = deployment.master()
        with socket.create_connection((master.host, master.port)) as client:
            client.sendall(b'EVAL "while true do end" 0\r\n')
            deployment.wait_for(
                lambda: "BUSY" in str(module("topology_info", deployment)), 30, "the script to run long"
            )
            told = str([module("failover", deployment)["msg"], module("status_info", deployment)["masters"]])
            assert told.count("It is running a long script") >= 2, told
            assert ("firewall" in told, "If it is dead" in told) == (False, False), told
            master.command("SCRIPT", "KILL")
            # Redis 8.12 answers before the script has ended.
            assert client.recv(100).startswith(b"-")
        deployment.wait_ready()
        moved = module("failover", deployment)
        assert moved["outcome"] == "switched", moved["msg"]
