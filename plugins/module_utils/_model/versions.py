# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which version of Redis or Valkey can replicate which.

``tests/integration/modules/test_versions.py`` compares ``can_copy`` and ``skipped_commands`` with real servers.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from typing import Protocol

_RDB_VERSIONS = (
    ((8, 12), 17),
    ((8, 10), 15),
    ((8, 8), 14),
    ((8, 6), 13),
    ((7, 4), 12),
    ((7, 2), 11),
    ((7, 0), 10),
    ((0, 0), 9),
)
"""The first Redis that writes each RDB version. A server reads its own RDB version and all earlier ones."""

_NEWEST_KNOWN = {"redis": (8, 12), "valkey": (9, 2)}
"""The last versions whose formats are described here. A later one writes the same RDB version, or a higher one."""

_SHARED_RDB_VERSION = 11
"""The RDB version of Redis 7.2, from which Valkey descends. No Valkey reads a later RDB version of Redis."""

_VALKEY_WITH_OWN_FORMAT = (9, 0)
_VALKEY_THAT_ADAPTS = (9, 1)
"""The first Valkey that falls back to the shared RDB format for older replicas, unless a hash field has a TTL."""

_NEW_IN_6_2 = ("blmove", "copy", "geosearchstore", "lmove", "zdiffstore", "zrangestore")
"""Writes that Redis 6.0 does not know, and that a master does not translate for its replicas."""
_NEW_IN_VALKEY_9_2 = ("phmset", "phset")
"""The writes that make a path hash, which no older RDB format can store either."""

_FIXED_PATCH = {(7, 2): 17, (8, 0): 14, (8, 1): 13, (9, 0): 9, (9, 1): 5, (9, 2): 2}
"""The first release of each Valkey with the fix for CVE-2026-125944."""


class Server(Protocol):
    """The fields of a node that are needed to compare versions."""

    @property
    def product(self) -> str:
        """``redis`` or ``valkey``."""

    @property
    def version(self) -> tuple[int, int, int]:
        """Major, minor and patch version."""

    @property
    def info(self) -> Mapping[str, str]:
        """Return the node's parsed ``INFO``."""


def version_text(product: str, dotted_version: str) -> str:
    """Format a value of the result key ``server_versions``, for example ``redis 7.0.15``."""
    return f"{product} {dotted_version}"


def can_copy(replica: Server, master: Server) -> bool | None:
    """Return whether a replica can load the RDB file of a full resync from the master.

    Return ``None`` if that depends on a format that is newer than our tables, and true if a version could not be read.
    """
    if not (any(replica.version) and any(master.version)):
        return True
    if _has_own_format(master) and (master.version[:2] < _VALKEY_THAT_ADAPTS or has_expiring_fields(master)):
        reads_known_format = _has_own_format(replica)
    else:
        reads_known_format = _rdb_version(replica) >= _rdb_version(master)
    is_as_new = replica.product == master.product and replica.version[:2] >= master.version[:2]
    if reads_known_format and not is_as_new and master.version[:2] > _NEWEST_KNOWN.get(master.product, (0, 0)):
        return None
    return reads_known_format


def unknown_format(program: str, replicas: str) -> str:
    """Return the warning for replicas of which ``can_copy`` cannot tell, for a master that runs ``program``."""
    return (
        f"{program} is newer than this collection knows, so {replicas} may be unable to load its data in a full resync."
        f" Check the release notes of {program}, or run the same version on every node"
    )


def rewrites_without_escaping(server: Server) -> bool:
    """Return whether ``CONFIG REWRITE`` puts a value between double quotes without escaping those and backslashes."""
    return server.product == "valkey" and (8, 1, 0) <= server.version < (8, 1, 2)


def has_expiring_fields(server: Server) -> bool:
    """Return whether a Valkey server has hash fields with a TTL, which only Valkey's own RDB format can store."""
    return any(re.search("keys_with_volatile_items=[1-9]", value) for value in server.info.values())


def skipped_commands(replica: Server, master: Server, in_use: Collection[str]) -> list[str]:
    """Return the common write commands that an older replica would silently drop, because it cannot parse them.

    Its offset advances all the same. For example, a 6.0 replica of a 7.0 master looks in sync, but lacks every key that
    was written with ``SET ... EX``.

    Args:
        replica: The replica.
        master: The master.
        in_use: The commands that the master has run, in lower case. They do not show whether a ``SET`` had an expiry,
            so that always counts.
    """
    if not (any(replica.version) and is_older(replica, master)):
        return []
    found = []
    if replica.version < (6, 2, 0):
        if master.version >= (7, 0, 0):
            found.append("SET with an expiry")
        found += [name.upper() for name in _NEW_IN_6_2 if name in in_use]
    sends_hsetex = master.product == "redis" and master.version >= (8, 0, 4)
    knows_hsetex = replica.version >= ((8, 0, 0) if replica.product == "redis" else (9, 0, 0))
    if sends_hsetex and not knows_hsetex and "hincrbyfloat" in in_use:
        found.append("HINCRBYFLOAT")
    if master.product == "valkey" and (replica.product != "valkey" or replica.version < (9, 2, 0)):
        found += [name.upper() for name in _NEW_IN_VALKEY_9_2 if name in in_use]
    return found


def is_older(node: Server, other: Server) -> bool:
    """Return whether ``node`` may not understand the data or commands that it would get as a replica of ``other``.

    The patch level does not count. Redis 7.4+ and Valkey 9+ have incompatible formats, so each counts as older than the
    other.
    """
    if node.product == other.product:
        return node.version[:2] < other.version[:2]
    return _has_own_format(other) or can_copy(node, other) is False


def needs_direct_hellos(product: str, version: tuple[int, int, int]) -> bool:
    """Return whether a Sentinel distrusts a hello about a new master that comes through a node instead of from a peer."""
    return product == "valkey" and version[2] >= _FIXED_PATCH.get(version[:2], 0)


def match_master(name: object, replica: Server, master: Server) -> str:
    """Tell the user to give an older replica the master's version. A change of product is no upgrade."""
    if replica.product == master.product:
        return f"Upgrade {name} to the master's version"
    return f"Give {name} the master's product and version"


def _has_own_format(server: Server) -> bool:
    return server.product == "valkey" and server.version[:2] >= _VALKEY_WITH_OWN_FORMAT


def _rdb_version(server: Server) -> int:
    if server.product == "valkey":
        return _SHARED_RDB_VERSION
    return next(number for first, number in _RDB_VERSIONS if server.version[:2] >= first)
