# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A healthy master is moved under write load, on every server version: nothing is lost, and writes stop for a moment."""

from __future__ import annotations

import itertools
from typing import Any

import pytest
import redis.backoff
import redis.retry
import redis.sentinel

from lab import Deployment, Process
from lab.background import BackgroundThread
from lab.clients.recorder import Recorder
from lab.machine_load import slowdown_factor
from lab.runners.modules import run_in_subprocess, run_module
from lab.servers.binaries import known_specs, specs_to_test
from lab.servers.resyncs import assert_no_needless_full_sync, expected_full_syncs

LONGEST_GAP_S = 0.4
"""A limit far below the 1.2 s that writes stand still where Sentinel promotes. docs/internals/benchmarks.md has the usual figure, which is lower still."""
BY_SENTINEL_S = 4.0


def move(deployment: Deployment) -> dict[str, Any]:
    return run_in_subprocess("failover", sentinels=deployment.sentinel_addresses[:1], master_name="mymaster")


@pytest.mark.timed
def test_switchover_of_a_redis_6_2_that_can_pause_loses_no_acknowledged_write() -> None:
    """Only conda-forge has that version, and `make test` must not need it."""
    test_switchover_under_load_loses_no_acknowledged_write("redis-6.2.6")


@pytest.mark.parametrize("server", specs_to_test(*known_specs()))
@pytest.mark.timed
@pytest.mark.smoke
def test_switchover_under_load_loses_no_acknowledged_write(server: str) -> None:
    with Deployment(server, replicas=2, sentinels=3) as deployment:
        nodes = [node.address for node in deployment.nodes()]
        old_master = deployment.master()
        with Recorder(deployment.sentinel_addresses, "mymaster", nodes=nodes) as recorder:
            recorder.wait_for_writes(300)
            result = move(deployment)
            recorder.wait_for_writes(300)
            recording = recorder.finish(deployment.master().address)
        deployment.ask_every_second()
        deployment.wait_ready()
        assert (result["outcome"], result["lossless"], result["changed"]) == ("switched", True, True), str(result)
        assert (recording.writes_lost, recording.unknown, recording.denied_but_present) == (0, 0, 0)
        assert recorder.stopped_s(result) < LONGEST_GAP_S * slowdown_factor()
        assert recording.resynchronizations is not None
        assert recording.resynchronizations.full == expected_full_syncs(result)
        assert_no_needless_full_sync(result)
        assert result["old_master"] == {"host": old_master.host, "port": old_master.port}
        assert result["new_master"]["port"] == deployment.master().port
        assert (result["promotion"], result["leader"]) == ("program", deployment.sentinel_addresses[0]), (
            "it hears first, and most clients ask it first"
        )
        # The configuration files have the new roles, so that every node keeps its role after a restart.
        assert (
            f"replicaof {deployment.master().host} {deployment.master().port}"
            in old_master.config_path.read_text().replace('"', "")
        )
        for node in deployment.nodes():
            assert node.client().config_get("replica-priority")["replica-priority"] == "100"
            assert "1000000" not in node.config_path.read_text()


@pytest.mark.smoke
def test_switchover_with_promotion_by_sentinel_loses_no_writes() -> None:
    with Deployment(replicas=2, sentinels=3) as deployment:
        nodes = [node.address for node in deployment.nodes()]
        sentinels = deployment.sentinel_addresses
        with Recorder(sentinels, "mymaster", nodes=nodes) as recorder:
            recorder.wait_for_writes(300)
            result = run_module("failover", sentinels=sentinels, master_name="mymaster", promotion="sentinel")
            recorder.wait_for_writes(300)
            recording = recorder.finish(deployment.master().address)
    assert (result["outcome"], result["lossless"], result["promotion"]) == ("switched", True, "sentinel"), str(result)
    assert result["leader"] == sentinels[1], "clients that ask the leader first would wait longer"
    assert (recording.writes_lost, recording.unknown) == (0, 0)
    assert recorder.stopped_s(result) < BY_SENTINEL_S * slowdown_factor()


@pytest.mark.timed
def test_ioredis_client_follows_switchover_quickly_without_lost_writes() -> None:
    """ioredis keeps its connection to the demoted node, and gets -READONLY until that connection is closed."""
    with Deployment(replicas=2, sentinels=3) as deployment:
        nodes = [node.address for node in deployment.nodes()]
        with Recorder(deployment.sentinel_addresses, "mymaster", nodes=nodes, client="ioredis") as recorder:
            recorder.wait_for_writes(300)
            result = move(deployment)
            recorder.wait_for_writes(300)
            recording = recorder.finish(deployment.master().address)
    assert (result["outcome"], result["lossless"]) == ("switched", True), str(result)
    assert (recording.writes_lost, recording.unknown) == (0, 0)
    assert recorder.stopped_s(result) < LONGEST_GAP_S * slowdown_factor()


class ScriptWriter(BackgroundThread):
    """An application that writes by a script, as fast as it can. Once a script has begun, the server does not check whether it may write."""

    SCRIPT = "redis.call('SADD', KEYS[1], ARGV[1]) return 1"
    KEY = "written by scripts"

    def __init__(self, deployment: Deployment, reconnects: bool = False) -> None:
        super().__init__()
        self._sentinels = [(sentinel.host, sentinel.port) for sentinel in deployment.sentinels]
        self._reconnects = reconnects
        self.acknowledged: list[int] = []
        self.refused: set[str] = set()

    def work(self) -> None:
        """Write until the `with` block ends."""
        sentinel = redis.sentinel.Sentinel(self._sentinels, socket_timeout=5.0)
        master = sentinel.master_for("mymaster", retry=redis.retry.Retry(redis.backoff.NoBackoff(), 0))
        for number in itertools.count():
            if self.over.is_set():
                return
            try:
                master.eval(self.SCRIPT, 1, self.KEY, number)
                self.acknowledged.append(number)
            except redis.RedisError as error:
                self.refused.add(str(error).split(" ", 1)[0])
                if self._reconnects and "-READONLY" in str(error):
                    master.connection_pool.disconnect()

    def lost(self, master: Process) -> int:
        with master.client(timeout_s=30) as client:
            return len(set(self.acknowledged) - {int(number) for number in client.smembers(self.KEY)})


@pytest.mark.parametrize("server", specs_to_test("redis-6.0", "redis-7.0"))
@pytest.mark.smoke
@pytest.mark.timed
def test_switchover_loses_no_lua_script_writes(server: str) -> None:
    """Redis 6.0 has no pause of writes. It is fenced by settings, which do not stop a script.

    What the script writes at the moment of the demotion may be missing on the replica. Then the old master, which has it, becomes the master again.
    """
    with Deployment(server, replicas=2, sentinels=3) as deployment, ScriptWriter(deployment) as writer:
        deployment.wait_for(lambda: len(writer.acknowledged) > 500, 20, "the script to write")
        result = run_in_subprocess("failover", sentinels=deployment.sentinel_addresses, master_name="mymaster")
        before = len(writer.acknowledged)
        deployment.wait_for(lambda: len(writer.acknowledged) > before + 200, 20, "the script to write again")
        lost = writer.lost(deployment.master())
    given_back = deployment.server.version < (6, 2, 6) and (result["outcome"], result["error"]) == (
        "aborted",
        "late_writes",
    )
    assert given_back or (result["outcome"], result["lossless"]) == ("switched", True), str(result)
    assert lost == 0


def test_reconnecting_lua_client_loses_no_writes_when_sentinel_promotes_on_redis_6_0() -> None:
    with Deployment("redis-6.0") as deployment, ScriptWriter(deployment, reconnects=True) as writer:
        options = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", "promotion": "sentinel"}
        deployment.wait_for(lambda: len(writer.acknowledged) > 500, 20, "the script to write")
        # A run gives the master back if the script has written at the moment of the demotion.
        deployment.wait_for(lambda: run_in_subprocess("failover", **options)["outcome"] == "switched", 90, "a move")
        before = len(writer.acknowledged)
        deployment.wait_for(lambda: len(writer.acknowledged) > before + 200, 20, "the script to write again")
        assert writer.lost(deployment.master()) == 0
