# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What docs/runbooks/master-down.md says of a dead master is true, and its steps move the master without a loss of what the replicas have."""

from __future__ import annotations

import re
import subprocess
from collections.abc import Iterator

import pytest
import redis

from lab import Deployment, Process, find_server
from lab.runners.manual_pages import documented_command
from lab.runners.modules import run_module

KEYS = 100


@pytest.fixture
def deployment() -> Iterator[Deployment]:
    with Deployment(replicas=2, sentinels=3, down_after_ms=2000, failover_timeout_ms=5000) as running:
        running.ask_every_second()
        yield running


def write_and_die(master: Process) -> None:
    """Save the data, write on until every replica has all, and end at once."""
    master.command("SAVE")
    with master.client() as client:
        for number in range(KEYS):
            client.set(f"key:{number}", number)
        assert client.wait(2, 10_000) == 2
    master.kill()


def named(sentinel: Process) -> str:
    return ":".join(sentinel.command("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster"))


def may_promote_nobody(sentinel: Process) -> bool:
    """Whether this Sentinel has seen that no replica is ever to be promoted."""
    rows = sentinel.command("SENTINEL", "REPLICAS", "mymaster")
    return all(dict(zip(row[::2], row[1::2], strict=True))["slave-priority"] == "0" for row in rows)


def test_restarting_dead_master_from_stale_rdb_erases_newer_writes_on_replicas(deployment: Deployment) -> None:
    master, replicas = deployment.master(), deployment.replicas()
    for sentinel in deployment.sentinels:
        sentinel.kill()
    write_and_die(master)
    assert [replica.command("DBSIZE") for replica in replicas] == [KEYS, KEYS]
    master.start()
    deployment.wait_for(
        lambda: [it.command("DBSIZE") for it in replicas] == [0, 0], 30, "the replicas to copy the master"
    )


def test_runbook_command_fails_over_dead_master_with_only_one_sentinel_left(deployment: Deployment) -> None:
    old, (last, *others) = deployment.master(), deployment.sentinels
    for sentinel in others:
        sentinel.kill()
    write_and_die(old)
    _program, *words = (
        documented_command("redis-cli").replace("192.0.2.11 -p 26379", f"{last.host} -p {last.port}").split()
    )
    client = deployment.server.cli_argv or find_server("redis-6.2").cli_argv
    assert client is not None

    def accepted() -> bool:
        # On a busy machine the Sentinel may take both replicas for down for a moment.
        return subprocess.run([*client, *words], capture_output=True, text=True, check=True).stdout == "OK\n"

    deployment.wait_for(accepted, 5, "the Sentinel to accept the command")
    deployment.wait_for(lambda: named(last) == deployment.master().address, 30, "the Sentinel to name a new master")
    assert deployment.master().command("DBSIZE") == KEYS


def test_runbook_manual_promotion_replaces_dead_master_and_keeps_data(deployment: Deployment) -> None:
    moved = run_module("failover", sentinels=deployment.sentinel_addresses, master_name="mymaster")
    assert moved["outcome"] == "switched", "so the Sentinels have an epoch that they would tell each other"
    deployment.wait_ready()
    old, (new, other) = deployment.master(), deployment.replicas()
    for replica in (new, other):
        replica.command("CONFIG", "SET", "replica-priority", "0")
    deployment.wait_for(lambda: all(map(may_promote_nobody, deployment.sentinels)), 30, "the Sentinels to see that")
    write_and_die(old)
    with pytest.raises(redis.ResponseError, match="NOGOODSLAVE"):
        deployment.sentinels[0].command("SENTINEL", "FAILOVER", "mymaster")

    for sentinel in deployment.sentinels:
        sentinel.stop()
    new.command("REPLICAOF", "NO", "ONE")
    other.command("REPLICAOF", new.host, new.port)
    for sentinel in deployment.sentinels:
        text = sentinel.config_path.read_text()
        text, lines = re.subn(r"(?m)^(sentinel monitor mymaster) \S+ \d+", rf"\1 {new.host} {new.port}", text)
        assert lines == 1
        text, lines = re.subn(r"(?m)^sentinel known-replica mymaster .*\n", "", text)
        assert lines == 2
        sentinel.config_path.write_text(text)
        sentinel.start()
    old.config_path.write_text(f"{old.config_path.read_text()}\nreplicaof {new.host} {new.port}\n")
    old.start()

    deployment.wait_ready()
    assert deployment.master() is new
    assert {named(sentinel) for sentinel in deployment.sentinels} == {new.address}
    assert [node.command("DBSIZE") for node in deployment.nodes()] == [KEYS, KEYS, KEYS]
