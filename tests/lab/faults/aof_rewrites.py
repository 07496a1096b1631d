# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Keeps a replica busy with its first append-only file, or with routine rewrites of it."""

from __future__ import annotations

import os
import re
import signal
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress

import redis

from lab.faults.outages import wait_for_aof_rewrites
from lab.releases.records import HOSTS
from lab.servers.deployment import Deployment
from lab.servers.process import Process
from lab.sites.host_maintenance import shorten_sentinel_info_period

KEYS = 1000
LINK_AGE_S = 6
"""From this age of the replica's link on, a new rewrite is clearly not that of its full resync."""


def with_aof(server: str = "redis-7.0", replicas: int = 2) -> Deployment:
    # Valkey 9.1 would keep a snapshot that it has received on disk as the new file.
    lines = ["appendonly yes", "repl-diskless-load swapdb"]
    return Deployment(server, replicas=replicas, host=HOSTS, down_after_ms=30_000, node_config=lines)


def is_writing(node: Process) -> bool:
    info = node.command("INFO")
    return bool(info["aof_rewrite_in_progress"] or info["aof_rewrite_scheduled"])


@contextmanager
def writing_its_first_file(deployment: Deployment, node: Process) -> Iterator[None]:
    """Give a replica a full resync, after which it needs a second for each key of its file, until the block ends."""
    shorten_sentinel_info_period(deployment.sentinels)
    master = deployment.master()
    master.command("MSET", *(word for number in range(KEYS) for word in (f"key:{number}", 1)))
    deployment.wait_for(lambda: not any(map(is_writing, deployment.nodes())), 60, "the files of the start")
    node.command("CONFIG", "SET", "rdb-key-save-delay", 1_000_000)
    node.command("REPLICAOF", "NO", "ONE")
    node.command("SET", "diverged", 1)
    node.command("REPLICAOF", master.host, master.port)
    deployment.wait_for(lambda: node.command("INFO")["aof_rewrite_in_progress"], 60, "the full resync")
    try:
        deployment.wait_ready()
        yield
    finally:
        # The node then begins again, without the delay.
        node.command("CONFIG", "SET", "rdb-key-save-delay", 0)
        os.kill(int(re.findall(r"rewriting started by pid (\d+)", node.log_text())[-1]), signal.SIGUSR1)


@contextmanager
def routine_rewrites(deployment: Deployment, replica: Process, each_s: int) -> Iterator[None]:
    """Start a rewrite of about `each_s` seconds whenever the last one has ended, until the block ends."""
    deployment.master().command("MSET", *(word for number in range(KEYS) for word in (f"key:{number}", 1)))
    wait_for_aof_rewrites(deployment)
    ended = threading.Event()
    with replica.client() as client, ThreadPoolExecutor() as pool:

        def rewrite() -> None:
            while not ended.wait(0.005):
                # A rewrite is still running, or Sentinel has closed the connection.
                with suppress(redis.ResponseError, redis.ConnectionError):
                    client.bgrewriteaof()

        deployment.wait_for(lambda: int(client.client_list("master")[0]["age"]) >= LINK_AGE_S, 60, "the link to age")
        client.config_set("rdb-key-save-delay", each_s * 1_000_000 // KEYS)
        client.bgrewriteaof()
        rewriting = pool.submit(rewrite)
        try:
            yield
        finally:
            ended.set()
            rewriting.result()
            # This ends the child process.
            replica.command("CONFIG", "SET", "appendonly", "no")
