# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What real Sentinels, and their scripts, make of the announcement of a recovery."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.notes import warnings_of

from lab import Deployment, Process
from lab.faults.broken_deployments import DOWN_AFTER_MS, point_at_dead_master, start_as_master_or_replica, write_keys
from lab.runners.modules import run_module
from lab.servers.files import edit_config_file
from lab.servers.queries import NAME, keys_of, reported_master, sentinel_master_entry


def recover(deployment: Deployment, master: Process, **options: Any) -> dict[str, Any]:
    sentinels = [sentinel.address for sentinel in deployment.sentinels if sentinel.alive]
    # A node saves its file in the middle of a recovery, and a busy disk can hold it up for seconds.
    options = {"connect_timeout": 10, **options}
    result = run_module(
        "recover", sentinels=sentinels, master_name=NAME, target=master.address, accept_loss=True, **options
    )
    assert result["outcome"] == "switched", result["msg"]
    return result


@pytest.mark.timeout(300)
@pytest.mark.parametrize("server", ["redis-6.0", "redis-6.2", "redis-7.0", "redis-8.2", "valkey-9.1"])
def test_sentinel_returning_with_old_high_epoch_does_not_undo_recovery(server: str) -> None:
    with Deployment(server, down_after_ms=DOWN_AFTER_MS) as deployment:
        deployment.ask_every_second()
        (a, b, c), (*staying, away) = deployment.nodes(), deployment.sentinels
        point_at_dead_master(a)
        recover(deployment, b)
        recovered_epoch = int(sentinel_master_entry(away)["config-epoch"])
        deployment.wait_ready()
        move = {"sentinels": deployment.sentinel_addresses, "master_name": NAME, "target": c.address}
        deployment.wait_for(lambda: not run_module("failover", **move).get("failed"), 90, "the switchover")
        assert int(sentinel_master_entry(away)["config-epoch"]) > recovered_epoch
        for process in (c, *deployment.sentinels):
            process.kill()
        for sentinel in staying:
            own = [
                f"sentinel monitor {NAME} {a.host} {a.port} 2",
                f"sentinel down-after-milliseconds {NAME} {DOWN_AFTER_MS}",
            ]
            edit_config_file(sentinel, ["sentinel "], own)
            sentinel.start()
        recover(deployment, b, nodes=[a.address, b.address])
        keys = write_keys(deployment, b, "later", [a])

        c.start()
        away.start()

        deployment.wait_for(
            lambda: len(set(map(reported_master, deployment.sentinels))) == 1, 60, "the Sentinels to agree"
        )
        assert (reported_master(away), keys_of(b)) == (b.address, keys)


@pytest.mark.timeout(300)
@pytest.mark.parametrize("is_down", [False, True])
def test_recovering_same_master_calls_reconfig_scripts_only_if_sentinel_sees_it_down(
    tmp_path: Path, is_down: bool
) -> None:
    script, calls = tmp_path / "script", tmp_path / "calls"
    script.write_text(f'#!/bin/sh\necho "$7" >> {calls}\nsleep 0.3\necho "$7" >> {calls}\n')
    script.chmod(0o755)
    calls.touch()
    lines = [f"sentinel client-reconfig-script {{name}} {script}"]
    with Deployment("redis-7.0", down_after_ms=DOWN_AFTER_MS, sentinel_master_config=lines) as deployment:
        deployment.ask_every_second()
        (a, b, _c), sentinels = deployment.nodes(), deployment.sentinels
        a.stop()
        start_as_master_or_replica(a, b)
        deployment.wait_for(
            lambda: all(sentinel_master_entry(sentinel)["role-reported"] == "slave" for sentinel in sentinels),
            60,
            "the role",
        )
        if is_down:
            # One Sentinel is no quorum. Once it asks seldom, it keeps its opinion until the announcement.
            sentinels[0].command("SENTINEL", "SET", NAME, "down-after-milliseconds", 3000)
            deployment.wait_for(
                lambda: int(sentinel_master_entry(sentinels[0])["role-reported-time"]) > 11_000, 60, "the doubt"
            )
            sentinels[0].command("SENTINEL", "DEBUG", "info-period", 600_000)

        result = recover(deployment, a)

        deployment.wait_for(
            lambda: not any(sentinel.command("SENTINEL", "PENDING-SCRIPTS") for sentinel in sentinels),
            60,
            "the scripts",
        )
        assert [port == str(a.port) for port in calls.read_text().split()] == ([False] * 6 + [True] * 6) * is_down
        assert any("client-reconfig-script" in text for text in warnings_of(result))
        assert any("+switch-master" in text for text in warnings_of(result)) == is_down
        deployment.wait_for(
            lambda: all(sentinel_master_entry(sentinel)["role-reported"] == "master" for sentinel in sentinels),
            60,
            "the new role",
        )
        assert set(map(reported_master, sentinels)) == {a.address}
