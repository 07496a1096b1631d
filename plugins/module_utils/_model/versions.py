# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which version of Redis or Valkey can replicate which.

``tests/integration/modules/test_versions.py`` compares ``can_copy`` with real servers. Pure. This module is private to the collection
redis_ha.sentinel.
"""

from __future__ import annotations

from typing import Protocol

_RDB_VERSIONS = (((8, 8), 14), ((8, 6), 13), ((7, 4), 12), ((7, 2), 11), ((7, 0), 10), ((0, 0), 9))
"""The first Redis that writes each RDB version. A server reads its own RDB version and all earlier ones."""

_SHARED_RDB_VERSION = 11
"""That of Redis 7.2, from which Valkey descends. No Valkey reads a later one of Redis."""

_VALKEY_WITH_OWN_FORMAT = (9, 0)
_VALKEY_THAT_ADAPTS = (9, 1)
"""From this version on, Valkey sends the shared format to a replica that cannot read its own."""


class Server(Protocol):
    """What a node says of its program."""

    @property
    def product(self) -> str:
        """``redis`` or ``valkey``."""

    @property
    def version(self) -> tuple[int, int, int]:
        """Major, minor and patch version."""


def can_copy(replica: Server, master: Server) -> bool:
    """Whether a replica can load the master's full synchronization. True if a version is not known."""
    if not (any(replica.version) and any(master.version)):
        return True
    if _has_own_format(master) and master.version[:2] < _VALKEY_THAT_ADAPTS:
        return _has_own_format(replica)
    return _rdb_version(replica) >= _rdb_version(master)


def is_older(node: Server, other: Server) -> bool:
    """Whether ``other`` may send data or commands that ``node`` does not know. The patch level does not count.

    Redis from 7.4 on and Valkey from 9 on have each gone their own way, so each is older than the other.
    """
    if node.product == other.product:
        return node.version[:2] < other.version[:2]
    return _has_own_format(other) or not can_copy(node, other)


def _has_own_format(server: Server) -> bool:
    return server.product == "valkey" and server.version[:2] >= _VALKEY_WITH_OWN_FORMAT


def _rdb_version(server: Server) -> int:
    if server.product == "valkey":
        return _SHARED_RDB_VERSION
    return next(number for first, number in _RDB_VERSIONS if server.version[:2] >= first)
