# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Forecasts the write pause: from who promotes, the master's connections, the round trips and the disks' speed.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from .._model.address import Address
from .._model.hello import LATEST_HELLO_MS
from .._model.notes import warning
from .._model.release import Release
from .._model.replies import ClientRow
from .._model.snapshot import Snapshot
from .._model.strategy import PromotedBy
from .fence import FenceKind
from .plan import SENTINEL_WRITE_PAUSE_MS, Plan

MODULE_WRITE_PAUSE_MS = 20
"""The typical write pause if the module promotes the replica itself (docs/internals/benchmarks.md)."""
LOOPBACK_TRIPS_MS = 6
"""The part of that pause that the round trips take even on loopback."""
COORDINATED_WRITE_PAUSE_MS = 2_000
PLAIN_WRITE_PAUSE_MS = 11_000
NO_GOOD_REPLICA_YET_MS = 1_200
"""Before 6.2 a replica may need a second to connect to its new master.

Until then a master with ``min-replicas-to-write`` refuses writes.
"""
CONNECTION_MS = 0.001
"""What each open connection adds to the write pause: pausing and demoting the master both scan all connections."""
SOCKET_CLOSE_MS = 0.025
"""How long the server needs to close a socket.

It closes every blocked connection at the demotion, if the module has not.
"""
SLOW_SAVING_MS = 30
"""A Sentinel's disk counts as slow if saving its configuration takes this long. Less may be just CPU load."""
SAVES_IN_A_PAUSE = 3
"""A slow disk lengthens the write pause by this many configuration saves, as measured with a delayed ``fsync``."""
TOO_SLOW_TO_ANNOUNCE_MS = 150
"""If a configuration save takes this long, the leading Sentinel may process the module's hello message too late.

Sentinel then promotes the replica itself, which is slower.
"""
SETTINGS_FENCE_TRIPS = 5
"""The further round trips of a fence by settings, behind which the offset still moves."""
NOTABLE_PAUSE_MS = 100
"""A shorter pause is not worth running the module elsewhere."""


class RoundTrips(NamedTuple):
    """The round trips from this host to both masters, to the farthest Sentinel, and to the farthest other candidate."""

    old_master_ms: float = 0.0
    new_master_ms: float = 0.0
    sentinels_ms: float = 0.0
    candidates_ms: float = 0.0

    @property
    def trigger_ms(self) -> float:
        """Return the time from ``SENTINEL FAILOVER`` until the hello can be sent."""
        return max(self.new_master_ms, self.sentinels_ms)

    @property
    def is_distant(self) -> bool:
        """Return whether two round trips take half the time in which a Sentinel can promote, or more."""
        return self.trigger_ms >= LATEST_HELLO_MS / 4

    @property
    def in_recheck_ms(self) -> float:
        """Return the sum for the messages of the step ``recheck``."""
        replicas_ms = self.new_master_ms + max(self.new_master_ms, self.candidates_ms)
        return 4 * self.old_master_ms + replicas_ms + 2 * self.sentinels_ms

    @property
    def in_pause_ms(self) -> int:
        """Return the sum for the six messages of the write pause (docs/internals/protocol.md)."""
        demote_ms = max(self.old_master_ms, self.new_master_ms)
        # A replica that is farther away than its master has seldom caught up when it is first asked.
        catch_up_ms = max(self) + max(0.0, self.candidates_ms - self.old_master_ms)
        return int(self.old_master_ms + catch_up_ms + demote_ms + 3 * self.trigger_ms)


def with_distance(plan: Plan, trips: RoundTrips, is_too_far_to_promote: bool = False) -> Plan:
    """Add the round trips to the plan's expected write pause, with a note if they cause most of a notable pause."""
    further_ms = int(SETTINGS_FENCE_TRIPS * trips.old_master_ms) if plan.fence == FenceKind.MIN_REPLICAS else 0
    wait_ms = max(0, trips.in_pause_ms + further_ms - LOOPBACK_TRIPS_MS)
    pause_ms = plan.write_pause_ms + wait_ms
    note = (
        f"a round trip from this host to the servers takes up to {max(trips):.0f} ms, so expect a"
        f" write pause of {pause_ms} ms. For a shorter pause, run the module on an idle host near the servers"
        " (redis_ha_delegate_to, or delegate_to in your own task)"
    )
    is_notable = is_too_far_to_promote or NOTABLE_PAUSE_MS < pause_ms < 2 * wait_ms
    notes = (*plan.notes, note) if is_notable else plan.notes
    return replace(plan, write_pause_ms=pause_ms, network_wait_ms=wait_ms, notes=notes)


def promotion_pause(snapshot: Snapshot, candidate: Address, promotion: PromotedBy) -> tuple[int, str]:
    """Estimate how long writes stay stopped while the replica ``candidate`` is promoted.

    ``promotion`` says whether the module or Sentinel promotes. The time to disconnect clients is not included.
    Return the milliseconds, and the cause if the replica itself makes them many.
    """
    if promotion == PromotedBy.SENTINEL:
        return SENTINEL_WRITE_PAUSE_MS, ""
    node = snapshot.node(candidate)
    demands = node is not None and (node.number("min-replicas-to-write") or 0) > 0
    old = node is not None and node.compatible_version < (6, 2, 0)
    if demands and old:
        return NO_GOOD_REPLICA_YET_MS, (
            f"{candidate} has min-replicas-to-write, and before Redis 6.2 a replica may need a second to connect to it"
        )
    return MODULE_WRITE_PAUSE_MS, ""


def clients_pause_ms(rows: Sequence[ClientRow], release: Release) -> int:
    """Return the milliseconds that disconnecting the master's clients is expected to add to the write pause.

    ``rows`` is the master's ``CLIENT LIST``. ``release`` says which connections are closed, and when.
    """
    chosen = len(release.to_list(rows))
    closed = max(chosen, sum(row.is_blocked for row in rows))
    return release.wait_ms + int(CONNECTION_MS * len(rows) + SOCKET_CLOSE_MS * closed + release.cost.each_ms * chosen)


def with_slow_disk(plan: Plan, saving_ms: int) -> Plan | None:
    """Lengthen the plan's expected write pause for a Sentinel that took ``saving_ms`` to save its configuration.

    Return the new plan with a note, or ``None`` if the save was fast.
    """
    if saving_ms < SLOW_SAVING_MS:
        return None
    disk_wait_ms = SAVES_IN_A_PAUSE * saving_ms + (
        SENTINEL_WRITE_PAUSE_MS if saving_ms >= TOO_SLOW_TO_ANNOUNCE_MS else 0
    )
    pause_ms = plan.write_pause_ms + disk_wait_ms
    note = (
        f"a Sentinel took an extra {saving_ms} ms for a command that saves its configuration file, perhaps because its"
        f" disk is slow or a host is busy: expect a write pause of about {pause_ms} ms"
    )
    if plan.fence == FenceKind.PAUSE and pause_ms > plan.lease_ms:
        note = warning(
            f"{note}, more than the CLIENT PAUSE timeout of {plan.lease_ms} ms, so writes may fail instead of waiting."
            " If the disk is slow, put the configuration files on a faster disk"
        )
    return replace(plan, write_pause_ms=pause_ms, disk_wait_ms=disk_wait_ms, notes=(*plan.notes, note))
