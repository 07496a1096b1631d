# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A script has written and never ends, so Sentinel replaces its master."""

from __future__ import annotations

import os
import re
import socket
from contextlib import suppress
from typing import Any

import pytest
import redis

from lab import Deployment
from lab.runners.modules import run_module
from lab.servers.files import edit_config_file
from lab.servers.queries import reported_master


def settled(options: dict[str, Any]) -> dict[str, Any] | None:
    polled = run_module("wait_for_replicas", **options)
    return polled if polled["settled"] else None


def test_replaced_master_that_is_stuck_in_a_script_is_not_waited_for_and_its_remedy_works() -> None:
    with Deployment("redis-7.0", down_after_ms=3000, node_config=["busy-reply-threshold 100"]) as deployment:
        stuck, options = deployment.master(), {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster"}
        with socket.create_connection((stuck.host, stuck.port)) as writer:
            writer.sendall(b"EVAL \"redis.call('SET', 'a', 1) while true do end\" 0\r\n")
            os.setpriority(os.PRIO_PROCESS, stuck.pid, 10)
            deployment.wait_for(
                lambda: stuck.address not in map(reported_master, deployment.sentinels), 60, "the failover"
            )
            waited = deployment.wait_for(lambda: settled(options), 30, "the other replica")
            (remedy,) = (it["remedy"] for it in waited["replicas"] if it["excused"])
            assert run_module("recover", **options)["remedy"] == remedy
            checks = run_module("health_check", patience=0, **options)["checks"]
            assert [it["remedy"] for it in checks if stuck.address in it["servers"]] == [remedy]

            with pytest.raises(redis.ResponseError, match="UNKILLABLE"):
                stuck.command("SCRIPT", "KILL")
            edit_config_file(
                stuck, add=re.findall(r"add `(.*?)` to its configuration, send it SHUTDOWN NOSAVE", remedy)
            )
            with suppress(redis.ConnectionError):
                stuck.command("SHUTDOWN", "NOSAVE")
        deployment.wait_for(lambda: not stuck.alive, 30, "the shutdown")
        stuck.start()
        assert stuck.command("ROLE")[0] == "slave"
        deployment.wait_ready(60)
