# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Applications that find the master in different ways, and remember each write that was acknowledged."""

from __future__ import annotations

import contextlib
import itertools
import secrets
from collections.abc import Callable, Sequence
from typing import Any

import redis
from redis.backoff import NoBackoff
from redis.retry import Retry

from lab.background import BackgroundThread


def _connect(address: str) -> redis.Redis:
    host, _colon, port = address.rpartition(":")
    return redis.Redis(host, int(port), socket_timeout=5, retry=Retry(NoBackoff(), 0), protocol=2)


class Writer(BackgroundThread):
    """Writes a new key every `every_s`. After an error or 20 writes it connects anew, to the address that `find` returns."""

    def __init__(self, find: Callable[[], str], every_s: float = 0.01) -> None:
        super().__init__()
        self._find, self._every_s = find, every_s
        self.acknowledged: list[str] = []

    @classmethod
    def at(cls, address: str, every_s: float = 0.01) -> Writer:
        """Return a writer with a fixed address, which may be that of a proxy."""
        return cls(lambda: address, every_s)

    @classmethod
    def asking(cls, sentinels: Sequence[str], name: str = "mymaster", every_s: float = 0.01) -> Writer:
        """Return a writer that asks the Sentinels in turn, and believes the answer."""
        turns = itertools.cycle(sentinels)

        def find() -> str:
            with _connect(next(turns)) as sentinel:
                found: Any = sentinel.execute_command("SENTINEL", "GET-MASTER-ADDR-BY-NAME", name)
            return b":".join(found).decode()

        return cls(find, every_s)

    def work(self) -> None:
        keys = map(f"writer:{secrets.token_hex(4)}:{{}}".format, itertools.count())
        while not self.over.wait(self._every_s):
            with contextlib.suppress(redis.RedisError), _connect(self._find()) as client:
                for key in itertools.islice(keys, 20):
                    client.set(key, 1)
                    self.acknowledged.append(key)
                    self.over.wait(self._every_s)

    def missing_on(self, *addresses: str) -> int:
        """Return how many acknowledged writes none of these nodes has."""
        keys = list(self.acknowledged)
        for address in addresses:
            with _connect(address) as client:
                values: Any = client.mget(keys) if keys else []
            keys = [key for key, value in zip(keys, values, strict=True) if value is None]
        return len(keys)
