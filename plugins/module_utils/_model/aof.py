# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tells a routine rewrite of a replica's append-only file from the first one after a full resync.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping

ROUNDING_S = 2
"""By how much two times of one event can differ, because the server counts both in whole seconds."""


def is_routine_rewrite(info: Mapping[str, str], link_age_s: int) -> bool:
    """Return whether a replica's running rewrite began too long after its last full resync to be the first since.

    ``link_age_s`` is the age of its connection to the master, which counts from when it had loaded the data. The first
    rewrite begins then, unless it must wait for a snapshot, or fails and is tried again.
    """

    def number(name: str) -> int:
        return int(info[name]) if info.get(name, "").isdecimal() else 0

    delay_s = number("rdb_last_bgsave_time_sec") + number("latest_fork_usec") / 1e6 + ROUNDING_S
    return (
        info.get("aof_rewrite_in_progress") == "1"
        and info.get("aof_last_bgrewrite_status") == "ok"
        # The base size is 0 if appendonly has just been turned on for the first time. INFO shows no later time.
        and number("aof_base_size") > 0
        and link_age_s > number("aof_current_rewrite_time_sec") + delay_s
    )
