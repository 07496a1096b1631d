# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The commands that lead a Sentinel to the new master. They are hellos with a higher epoch, so the Sentinel keeps its settings.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.address import Address
from .._model.hello import Route
from .._model.replies import MasterEntry, PeerEntry
from .._model.snapshot import SentinelView, Snapshot

EPOCH_LEAD = 1000
"""How far the new epoch lies at least above the highest one that is seen, in case this host's clock is behind that of an earlier recovery."""
INFO_PERIOD_MS = 10_000
"""How often a Sentinel asks a master for its role (``sentinel_info_period``)."""
LATE_INFO_MS = 3_000
"""How late a busy Sentinel may ask."""


def next_epoch(snapshot: Snapshot, wall_s: float) -> int:
    """An epoch that beats those of Sentinels that are away, also if the others were reset and remember none: the time in milliseconds.

    Each failover of any master adds one to the epoch, so seconds would not stay ahead of a drain.
    """
    seen = max(view.master.config_epoch for view in snapshot.monitoring_sentinels if view.master)
    return max(seen + EPOCH_LEAD, int(1000 * wall_s))


def needs_detour(entry: MasterEntry) -> bool:
    """Whether a Sentinel that already reports the new master would fail it over. Only a change of address clears what it holds against the node.

    It calls a master down that it has seen as a replica for ``down-after-milliseconds`` and two periods (``sentinelCheckSubjectivelyDown``).
    If its next ``INFO`` comes before that, the doubt ends by itself.
    """
    left_ms = entry.down_after_ms + 2 * INFO_PERIOD_MS - entry.role_reported_ms
    is_down_soon = entry.role_reported == "slave" and left_ms < INFO_PERIOD_MS + LATE_INFO_MS
    return entry.failover_in_progress or "s_down" in entry.flags or is_down_soon


def detour_of(snapshot: Snapshot, master: Address) -> Address | None:
    """The node to which Sentinels are led for a moment. All get the same, since they tell each other. ``None`` if they list no other node."""
    rows = [
        row for view in snapshot.monitoring_sentinels for row in view.replicas if not snapshot.same(row.address, master)
    ]
    return min(rows, key=lambda row: (row.down, row.priority == 0, row.address)).address if rows else None


def speaker_for(snapshot: Snapshot, view: SentinelView) -> PeerEntry | None:
    """A real Sentinel in whose name this one can be told: one that it lists, or else another one that answers."""
    listed = [peer for peer in view.peers if peer.run_id and peer.run_id != view.run_id and peer.address.port]
    others = [
        PeerEntry(snapshot.listed(other) or snapshot.identity(other.address), other.run_id, frozenset(), 0)
        for other in snapshot.monitoring_sentinels
        if other.run_id and other.run_id != view.run_id
    ]
    return next(iter([*sorted(listed, key=lambda peer: peer.down), *others]), None)


def hellos(snapshot: Snapshot, view: SentinelView, master: Address, epoch: int) -> list[tuple[object, ...]]:
    """The hellos for one Sentinel. Without a :func:`speaker_for` their sender is made up, and ``SENTINEL RESET`` must follow to remove it."""
    if view.master is None:
        return []
    speaker = speaker_for(snapshot, view) or PeerEntry(snapshot.identity(view.address), view.process_id, frozenset(), 0)
    row = view.replica(snapshot.aliases(master))
    is_monitored = snapshot.same(view.master.address, master)
    spelled = view.master.address if is_monitored else row.address if row else master
    route = Route(view.address, speaker, view.master.address, view.master.config_epoch, spelled)
    return [route.new_master_hello(snapshot.master_name, epoch)]
