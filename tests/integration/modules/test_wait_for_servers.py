# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""`wait_for_servers` recognizes a Sentinel that does not tell its run id."""

from __future__ import annotations

from lab import Deployment
from lab.runners.modules import run_module


def test_redis_6_0_sentinel_is_recognized_by_unannounced_address() -> None:
    with Deployment("redis-6.0", sentinel_config=["bind 127.0.0.1 127.0.0.2"]) as deployment:
        announced = deployment.sentinel_addresses
        named = [f"127.0.0.2:{deployment.sentinels[0].port}", *announced[1:]]
        # Each Sentinel must have been heard since the whole second in which it started.
        deployment.wait_for(
            lambda: all(it.command("INFO")["uptime_in_seconds"] > 3 for it in deployment.sentinels), 30, "hellos"
        )
        for expected in ({}, {"mymaster": {"sentinels": named}}, {"mymaster": {"sentinels": announced}}):
            result = run_module("wait_for_servers", sentinels=named, expected=expected)
            assert result["settled"], result["missing"]
