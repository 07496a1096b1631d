# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Keeps a replica busy with routine rewrites of its append-only file."""

from __future__ import annotations

import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress

import redis

from lab.faults.outages import wait_for_aof_rewrites
from lab.servers.deployment import Deployment
from lab.servers.process import Process

KEYS = 1000
LINK_AGE_S = 6
"""From this age of the replica's link on, a new rewrite is clearly not that of its full resync."""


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
