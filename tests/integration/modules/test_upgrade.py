# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Servers that are upgraded host by host under write load lose nothing. The scenario `rolling_maintenance` does the same with the playbooks."""

from __future__ import annotations

import pytest

from bench.light_writers import LightWriters
from lab import Deployment, find_server
from lab.runners.modules import run_module

A, B, C = "127.0.0.2", "127.0.0.3", "127.0.0.4"
NAMES = ("cart", "shop")


@pytest.mark.ci
def test_host_by_host_upgrade_from_redis_to_valkey_loses_no_writes() -> None:
    newer = find_server("valkey-9.1")
    with Deployment("redis-7.0", masters=NAMES, host=(A, B, C), down_after_ms=30_000) as deployment:
        deployment.ask_every_second()

        def upgrade(host: str) -> None:
            for process in deployment.processes:
                if process.host == host:
                    process.restart(newer)
            deployment.ask_every_second()
            deployment.wait_ready(120)

        with LightWriters(deployment.sentinel_addresses, NAMES, pause_ms=20.0) as writers:
            upgrade(B)
            upgrade(C)
            result = run_module("drain", sentinels=deployment.sentinel_addresses, hosts=[A])
            assert result["counts"] == {"switched": len(NAMES)}, result["msg"]
            upgrade(A)
            written = writers.end()
        assert all(master["lossless"] for master in result["masters"])
        for name in NAMES:
            with deployment.master(name).client() as client:
                assert client.info("server")["server_name"] == "valkey"
                assert written[name].acknowledged
                assert written[name].lost(client) == 0
