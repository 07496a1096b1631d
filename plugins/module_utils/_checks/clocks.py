# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks the clock skew between the master and its replicas, which shifts key expiry after a promotion.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

from .._model.finding import WARNING, Check, finding, not_known, ok
from .._model.identity import own_nodes
from .._model.snapshot import NodeView
from .._model.wording import joined
from .context import CheckContext
from .replica_difference import Pair, ReplicaDifference, Weight
from .spec import CheckSpec
from .takeover.data import DATA

CLOCKS_APART_MS = 1_000
"""Clock skew of this size gets a warning. Most applications set TTLs in whole seconds."""
LOSS_AHEAD_MS = 5_000
"""A clock that is further ahead cuts more off each TTL than applications can be expected to bear."""
CLOCKS = "clocks"
_CLOCK_SKEW_REMEDY_TEXT = (
    "Synchronize the clocks of the hosts (NTP) before the switchover. A clock jump can put a Sentinel into TILT mode,"
    " in which it does nothing for 30 s."
)


def clock_ahead_ms(replica: NodeView, master: NodeView) -> int | None:
    """Return how far a replica's clock is ahead of the master's: negative if behind, ``None`` if unknown.

    The round-trip times are subtracted, so a slow reply never looks like clock skew.
    """
    if replica.clock_offset_ms is None or master.clock_offset_ms is None:
        return None
    (least_ms, most_ms), (masters_least_ms, masters_most_ms) = replica.clock_offset_ms, master.clock_offset_ms
    return max(0, least_ms - masters_most_ms) + min(0, most_ms - masters_least_ms)


def compare_clocks(pair: Pair) -> Iterator[ReplicaDifference]:
    """Report clock skew between a replica and its master.

    It counts as harmful only if the master has keys with a TTL, and as a loss if the replica is then far ahead.
    """
    ahead_ms = clock_ahead_ms(pair.replica, pair.master) or 0
    if abs(ahead_ms) >= CLOCKS_APART_MS:
        check, weight = CLOCKS, Weight.SLIGHT
        if _has_ttls(pair.master):
            check, weight = (DATA, Weight.LOSS) if ahead_ms > LOSS_AHEAD_MS else (CLOCKS, Weight.HARMFUL)
        consequence = f"keys would expire that much too {'early' if ahead_ms > 0 else 'late'}"
        yield ReplicaDifference(
            check, weight, "clock", "0 s", f"{ahead_ms / 1000:+.1f} s", consequence, _CLOCK_SKEW_REMEDY_TEXT
        )


def early_expiry(pair: Pair) -> str:
    """Return a warning if the replica's clock is ahead, so that keys would expire early after its promotion.

    Return an empty string otherwise.
    """
    ahead_ms = clock_ahead_ms(pair.replica, pair.master) or 0
    if ahead_ms < CLOCKS_APART_MS or not _has_ttls(pair.master):
        return ""
    return (
        f"the clock of {pair.replica.address} is {ahead_ms / 1000:.1f} s ahead of that of {pair.master.address}:"
        f" with {pair.replica.address} as the master, existing keys with a TTL expire that much too early"
    )


def _has_ttls(node: NodeView) -> bool:
    return any(re.search("(expires|subexpiry|volatile_items)=[1-9]", value) for value in node.info.values())


@CheckSpec(
    CLOCKS,
    "Every replica's clock is within a second of the master's. Otherwise keys expire early or late.",
    before=370,
    statuses=(WARNING,),
)
def check_clocks(context: CheckContext) -> list[Check]:
    master = context.master
    found = {
        node.address: clock_ahead_ms(node, master)
        for node in own_nodes(context.snapshot)
        if master is not None and node.reachable and node.address != master.address
    }
    apart = [
        finding(
            WARNING,
            f"the clock of {address} is {abs(ahead_ms) / 1000:.1f} s {'ahead of' if ahead_ms > 0 else 'behind'} the "
            "master's: if it is promoted, existing keys with a TTL expire that much too"
            f" {'early' if ahead_ms > 0 else 'late'}",
            _CLOCK_SKEW_REMEDY_TEXT,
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
    return [ok("no replica's clock was seen to differ from the master's by a second or more")]
