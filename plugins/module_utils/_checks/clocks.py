# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the replicas have the time of the master.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .context import CheckContext
from .result import WARNING, Check, finding, joined, not_known, ok
from .spec import CheckSpec

CLOCKS_APART_MS = 1_000
"""Clocks that differ by this much get a warning. Most applications give the life of a key in whole seconds."""


@CheckSpec(
    "clocks",
    "Every replica's clock is within a second of the master's. Otherwise keys would expire too early or too late.",
    before=370,
    statuses=(WARNING,),
)
def check_clocks(context: CheckContext) -> list[Check]:
    found = context.probes.clocks_ahead_ms
    apart = [
        finding(
            WARNING,
            f"the clock of {address} is {abs(ahead_ms) / 1000:.1f} s {'ahead of' if ahead_ms > 0 else 'behind'} the master's: "
            f"if it is promoted, keys expire that much too {'early' if ahead_ms > 0 else 'late'}",
            "Synchronize the clocks of the hosts (NTP) before the move. A Sentinel whose clock jumps does nothing for 30 s.",
        )
        for address, ahead_ms in found.items()
        if ahead_ms is not None and abs(ahead_ms) >= CLOCKS_APART_MS
    ]
    if apart:
        return apart
    unknown = [address for address, ahead_ms in found.items() if ahead_ms is None]
    if unknown or not found:
        reason = f"the time of {joined(unknown) or 'the replicas'} cannot be compared with the master's"
        return [not_known(reason)]
    return [ok("every reachable replica's clock matches the master's")]
