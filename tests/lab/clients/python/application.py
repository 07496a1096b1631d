# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The application for the libraries of Python. `lab.clients` describes its arguments and its output."""

from __future__ import annotations

import asyncio
import importlib
import itertools
import json
import os
import sys
import threading
import time
from collections.abc import Callable
from contextlib import AsyncExitStack
from functools import partial
from typing import Any

DRIVER, SERVERS, MASTER_NAME, GO_FILE, FIRST, *LANES = sys.argv[1:]
ADDRESSES = [(host, int(port)) for host, port in (it.split(":") for it in SERVERS.split(","))]
SETTINGS = json.loads(os.environ["LAB_SETTINGS"])
_POP_S, _REST_S = 2, 0.05
_BASE_ERRORS = {"redis": "RedisError", "valkey": "ValkeyError", "coredis": "RedisError", "kombu": "KombuError"}
_USED = {"valkey": ["valkey"], "coredis": ["coredis"], "celery": ["redis", "kombu"]}.get(
    DRIVER.partition(".")[0], ["redis"]
)
ERRORS = (
    OSError,
    ExceptionGroup,
    *(getattr(importlib.import_module(f"{it}.exceptions"), _BASE_ERRORS[it]) for it in _USED),
)
"""What is counted. Any other exception ends the lane, which the benchmark reports as a hang."""


class Lane:
    """What the loops of threads and of coroutines have in common."""

    def __init__(self, text: str) -> None:
        self.call, pause_ms, writes, self.client, self.key = text.split(":")
        self.pause_s, self.writes = int(pause_ms) / 1000, int(writes)
        self._failed = False

    def wait_s(self) -> float:
        return 0 if self.call == "pop" and not self._failed else self.pause_s - time.time() % self.pause_s

    def rests(self) -> bool:
        return self.call != "pop" and not os.path.exists(GO_FILE)

    def elements(self, number: int) -> list[str]:
        return [f"{number}.{part}" for part in range(self.writes)]

    def record(self, number: int, began_s: float, result: Any) -> None:
        self._failed = isinstance(result, Exception)
        key, said = self.key, "ok"
        if self._failed:
            key += "!" * (self.call == "pop")
            said = "error\t" + " ".join(f"{type(result).__name__}: {result}".split())
        elif self.call == "pop":
            if not result:
                return
            said = f"got\t{result[1].decode()}"
        os.write(1, f"{key}\t{number}\t{1000 * began_s}\t{1000 * time.time()}\t{said}\n".encode())


def connect() -> Any:
    if DRIVER == "celery":
        return importlib.import_module("celery_app").run
    if DRIVER == "proxied":
        return importlib.import_module("redis").Redis(*ADDRESSES[0])
    module = importlib.import_module("redis.sentinel" if DRIVER == "rq" else f"{DRIVER}.sentinel")
    return module.Sentinel(ADDRESSES).master_for(MASTER_NAME)


def call(client: Any, lane: Lane, number: int) -> Any:
    """Make one call. With an asynchronous client the result is to be awaited."""
    if lane.call == "single":
        return client.rpush(lane.key, f"{number}.0")
    if lane.call == "pop":
        return client.blpop([lane.key], _POP_S)
    if lane.call == "enqueue":
        arguments = (lane.key, f"{number}.0", lane.writes)
        if DRIVER == "arq":
            return importlib.import_module("arq_app").enqueue(client, *arguments)
        if DRIVER == "celery":
            return client.apply_async(arguments, queue=lane.key)
        return importlib.import_module("rq").Queue(lane.key, connection=client).enqueue("jobs.run", *arguments)
    pipeline = client.pipeline(transaction=lane.call == "transaction")
    for element in lane.elements(number):
        pipeline.rpush(lane.key, element)
    return pipeline.execute()


async def call_coredis(client: Any, lane: Lane, number: int) -> Any:
    if lane.call == "single":
        return await client.rpush(lane.key, lane.elements(number))
    if lane.call == "pop":
        return await client.blpop([lane.key], _POP_S)
    async with client.pipeline(transaction=lane.call == "transaction") as pipeline:
        replies = [pipeline.rpush(lane.key, [element]) for element in lane.elements(number)]
    return [await reply for reply in replies]


def retry(write: Callable[[], Any]) -> Any:
    """Repeat a call that was refused, as docs/reference/clients.md advises."""
    refusals = ("ReadOnlyError", "MasterNotFoundError", "is now a slave", "NOREPLICAS")
    for _attempt in range(300):
        try:
            return write()
        except Exception as error:
            if not any(words in f"{type(error).__name__}: {error}" for words in refusals):
                raise
            time.sleep(0.01)
    return write()


def in_a_thread(client: Any, lane: Lane) -> None:
    for number in itertools.count(int(FIRST)):
        time.sleep(lane.wait_s())
        while lane.rests():
            time.sleep(max(_REST_S, lane.wait_s()))
        began_s, once = time.time(), partial(call, client, lane, number)
        try:
            result = retry(once) if SETTINGS.get("retry_refused") else once()
        except ERRORS as error:
            result = error
        lane.record(number, began_s, result)


async def in_a_task(client: Any, lane: Lane) -> None:
    for number in itertools.count(int(FIRST)):
        await asyncio.sleep(lane.wait_s())
        while lane.rests():
            await asyncio.sleep(max(_REST_S, lane.wait_s()))
        began_s = time.time()
        try:
            result = await (call_coredis if DRIVER == "coredis" else call)(client, lane, number)
        except ERRORS as error:
            result = error
        lane.record(number, began_s, result)


async def connect_in(stack: AsyncExitStack) -> Any:
    if DRIVER == "arq":
        return await importlib.import_module("arq_app").connect()
    if DRIVER != "coredis":
        return connect()
    coredis = importlib.import_module("coredis")
    locations = [coredis.connection.TCPLocation(host, port) for host, port in ADDRESSES]
    sentinel = await stack.enter_async_context(coredis.Sentinel(locations))
    return await stack.enter_async_context(sentinel.primary_for(MASTER_NAME))


async def run_tasks(lanes: list[Lane]) -> None:
    async with AsyncExitStack() as stack:
        clients = {name: await connect_in(stack) for name in {lane.client for lane in lanes}}
        await asyncio.gather(*(in_a_task(clients[lane.client], lane) for lane in lanes))


def run_threads(lanes: list[Lane]) -> None:
    clients = {name: connect() for name in {lane.client for lane in lanes}}
    threads = [threading.Thread(target=in_a_thread, args=(clients[lane.client], lane)) for lane in lanes]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()


if __name__ == "__main__":
    if DRIVER.endswith(("asyncio", "coredis", "arq")):
        asyncio.run(run_tasks(list(map(Lane, LANES))))
    else:
        run_threads(list(map(Lane, LANES)))
