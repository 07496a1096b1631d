# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""``SENTINEL INFO-CACHE``: the last ``INFO`` that a Sentinel got from its master, which outlasts that master.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from .address import Address
from .replies import MasterEntry, Position, parse_info

INFO_PERIOD_MS = 10_000
"""How often a Sentinel asks its master for ``INFO`` (``sentinel_info_period``)."""


@dataclass(frozen=True)
class CachedInfo:
    """One Sentinel's last ``INFO`` of its master.

    Attributes:
        taken_ms: When the Sentinel got it, by this process's monotonic clock.
        position: How far the master's replication stream had got.
        has_aof: Whether it had an append-only file that is known to be complete. ``None`` if ``INFO`` does not show
            that, because it was loading or a replica.
        is_rewriting_aof: Whether it was rewriting that file. If that was the first time, there is no usable file yet.
    """

    master: Address
    taken_ms: int
    position: Position
    has_aof: bool | None = None
    is_rewriting_aof: bool = False
    is_loading: bool = False


@dataclass(frozen=True)
class InfoCache:
    """What the Sentinels remember of an unreachable master.

    Attributes:
        infos: Their usable copies of its ``INFO``.
        malformed: Names a Sentinel whose reply was malformed, and says how; empty if there was none.
        is_denied: Whether a Sentinel denies the command to our user.
    """

    infos: tuple[CachedInfo, ...] = ()
    malformed: str = ""
    is_denied: bool = False

    @property
    def is_unreadable(self) -> bool:
        """Whether a reply was malformed, and no other Sentinel makes up for it."""
        return bool(self.malformed) and not self.infos


def parse_cached_info(reply: Sequence[Any], entry: MasterEntry, answered_ms: int) -> CachedInfo | None:
    """Read a well-formed reply of ``SENTINEL INFO-CACHE name``. Return ``None`` if it has nothing on ``entry``.

    After a failover, a Sentinel keeps the former master's ``INFO`` until the new master answers.
    """
    age_ms, text = reply[1][0] if reply else (0, None)
    info = parse_info(text or "")
    if info.get("run_id") != entry.run_id or "master_repl_offset" not in info:
        return None
    is_enabled, is_loading = info.get("aof_enabled") == "1", info.get("loading") == "1"
    is_rewriting = is_enabled and "1" in (info.get("aof_rewrite_in_progress"), info.get("aof_rewrite_scheduled"))
    shows_aof = info.get("role") == "master" and not is_loading
    return CachedInfo(
        entry.address,
        taken_ms=answered_ms - age_ms,
        position=Position(info.get("master_replid", ""), int(info["master_repl_offset"])),
        has_aof=(is_enabled and not is_rewriting) if shows_aof else None,
        is_rewriting_aof=is_rewriting,
        is_loading=is_loading,
    )
