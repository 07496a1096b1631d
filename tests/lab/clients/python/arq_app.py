# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The producer and the worker of arq: `python -m arq_app QUEUE` runs the worker."""

from __future__ import annotations

import asyncio
import sys

import arq
import jobs
from arq.connections import RedisSettings
from redis import RedisError

SETTINGS = RedisSettings(host=jobs.SENTINELS, sentinel=True, sentinel_master=jobs.MASTER_NAME)


async def connect() -> arq.ArqRedis:
    return await arq.create_pool(SETTINGS)


async def enqueue(pool: arq.ArqRedis, queue: str, element: str, takes_ms: int) -> None:
    if await pool.enqueue_job("run", queue, element, takes_ms, _queue_name=queue) is None:
        raise RedisError("enqueue_job returned None")


async def run(_context: object, queue: str, element: str, takes_ms: int) -> None:
    await asyncio.to_thread(jobs.run, queue, element, takes_ms)


if __name__ == "__main__":
    asyncio.set_event_loop(asyncio.new_event_loop())
    arq.Worker([run], queue_name=sys.argv[1], redis_settings=SETTINGS).run()
