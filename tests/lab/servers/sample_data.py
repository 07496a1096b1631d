# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Data of every type, written as applications do, so that a node replays each kind of command when it loads."""

from __future__ import annotations

from lab.servers.process import Process

READS = (
    ("GET", "string:1"),
    ("ZREVRANGE", "sorted", 0, 9),
    ("XREVRANGE", "stream", "+", "-", "COUNT", 1),
    ("HVALS", "hash:1"),
    ("SRANDMEMBER", "set"),
    ("GEOPOS", "places", "1"),
    ("EVAL", "return redis.call('LINDEX', KEYS[1], 0)", 1, "list"),
)
"""Commands that only read these data."""


def fill(master: Process, rounds: int) -> None:
    """Write a dozen commands in each round. Some of the keys expire during the next seconds."""
    with master.client(60) as client, client.pipeline(transaction=False) as pipeline:
        pipeline.xgroup_create("stream", "workers", mkstream=True)
        for number in range(rounds):
            pipeline.set(f"string:{number}", number)
            pipeline.set(f"expiring:{number}", number, px=1 + 20_000 * number // rounds)
            pipeline.hset(f"hash:{number}", "field", number)
            pipeline.rpush("list", number)
            pipeline.zadd("sorted", {str(number): number})
            pipeline.sadd("set", number, -number, f"x{number}")
            pipeline.spop("set", 2)
            pipeline.pfadd("visitors", number)
            pipeline.execute_command("GEOADD", "places", number % 180, 0, number)
            pipeline.xadd("stream", {"job": number})
            pipeline.execute_command("XREADGROUP", "GROUP", "workers", "one", "COUNT", 1, "STREAMS", "stream", ">")
            pipeline.eval("redis.call('INCR', KEYS[1]); redis.call('SETBIT', KEYS[2], 7, 1)", 2, "counter", "bits")
        pipeline.execute_command("WAIT", 2, 30_000)
        pipeline.execute()
