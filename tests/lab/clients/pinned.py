# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A client that does not follow the master."""

from __future__ import annotations

import contextlib

import redis

from lab.background import BackgroundThread
from lab.servers.process import Process


class PinnedWriter(BackgroundThread):
    """Writes to one node, whatever its role."""

    def __init__(self, node: Process) -> None:
        super().__init__()
        self._node = node

    def work(self) -> None:
        with self._node.client() as client:
            while not self.over.wait(0.05):
                with contextlib.suppress(redis.RedisError):
                    client.incr("pinned")
