# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The applications of a trial: some ask Sentinel for the master, and one for each node writes there whenever it is a master."""

from __future__ import annotations

import contextlib
import itertools
import threading
import time
from collections.abc import Callable, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Self

from bench.chaos.oracle import Write
from bench.chaos.wire import Wire, answer
from bench.strategies import MASTER

KEY = "writes"
"""The set to which every write adds its number."""
_ASKING_SENTINEL = 2
_FAST_S, _SLOW_S = 0.008, 0.08
_HURRY_S = 1.5
_REPLY_TIMEOUT_S = 30.0
_SENTINEL_TIMEOUT_S = 0.5


class Writers:
    """Threads that write until the `with` block ends.

    Attributes:
        writes: Every acknowledged write so far.
    """

    def __init__(self, nodes: Sequence[str], sentinels: Sequence[str]) -> None:
        self.writes: list[Write] = []
        self._nodes, self._sentinels = nodes, sentinels
        self._numbers = itertools.count()
        self._fast_until_s = 0.0
        self._ended = threading.Event()
        self._pool = ThreadPoolExecutor(len(nodes) + _ASKING_SENTINEL)
        self._running: list[Future[None]] = []

    def __enter__(self) -> Self:
        sentinels = itertools.cycle(self._sentinels)
        for node in self._nodes:
            self._running.append(self._pool.submit(self._repeat, lambda node=node: self._direct(node)))
        for _writer in range(_ASKING_SENTINEL):
            self._running.append(self._pool.submit(self._repeat, lambda: self._through(next(sentinels))))
        return self

    def __exit__(self, *_error: object) -> None:
        self._ended.set()
        self._pool.shutdown()
        for writer in self._running:
            writer.result()

    def hurry(self) -> None:
        """Write fast for a moment, because roles are about to change."""
        self._fast_until_s = time.monotonic() + _HURRY_S

    def both_kinds_wrote(self, since_s: float) -> bool:
        """Whether writers of both kinds have had a write acknowledged that they sent after a moment."""
        return {write.direct for write in self.writes[-50:] if write.sent_s > since_s} == {True, False}

    def _goes_on(self) -> bool:
        time.sleep(_FAST_S if time.monotonic() < self._fast_until_s else _SLOW_S)
        return not self._ended.is_set()

    def _repeat(self, session: Callable[[], None]) -> None:
        while self._goes_on():
            with contextlib.suppress(OSError):
                session()

    def _direct(self, node: str) -> None:
        """Do what a proxy with a very quick check for `role:master` lets a client do."""
        with Wire(node, _REPLY_TIMEOUT_S) as wire:
            while wire.ask("ROLE")[0] != "master":
                if not self._goes_on():
                    return
            self._write(wire, direct=True)

    def _through(self, sentinel: str) -> None:
        if named := answer(sentinel, f"SENTINEL GET-MASTER-ADDR-BY-NAME {MASTER}", _SENTINEL_TIMEOUT_S):
            with Wire(":".join(named), _REPLY_TIMEOUT_S) as wire:
                self._write(wire, direct=False)

    def _write(self, wire: Wire, direct: bool) -> None:
        """Write until a write fails."""
        streak = next(self._numbers)
        while True:
            number, sent_s = next(self._numbers), time.monotonic()
            wire.ask(f"SADD {KEY} {number}")
            self.writes.append(Write(number, wire.address, sent_s, time.monotonic(), streak, direct))
            if not self._goes_on():
                return


def held_by(node: str, timeout_s: float = 10.0) -> frozenset[int] | None:
    """Return the numbers of the writes that a node has, or `None` if it does not answer."""
    members = answer(node, f"SMEMBERS {KEY}", timeout_s)
    return None if members is None else frozenset(map(int, members))
