# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The commands that lead a Sentinel to the new master. They are hellos with a higher epoch, so the Sentinel keeps its settings.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import replace

from .._model.address import Address
from .._model.hello import Route
from .._model.replies import PeerEntry
from .._model.snapshot import SentinelView, Snapshot

EPOCH_LEAD = 1000
"""How far the new epoch lies above the highest one that is seen. Sentinels that return may have a higher one than those that answer, above all if
these were reset. With the same epoch and another master they would never agree."""


def next_epoch(snapshot: Snapshot) -> int:
    return EPOCH_LEAD + max(view.master.config_epoch for view in snapshot.monitoring_sentinels if view.master)


def speaker_for(snapshot: Snapshot, view: SentinelView) -> PeerEntry | None:
    """A real Sentinel in whose name this one can be told: one that it lists, or else another one that answers."""
    listed = [peer for peer in view.peers if peer.run_id and peer.run_id != view.run_id and peer.address.port]
    others = [
        PeerEntry(snapshot.listed(it) or snapshot.identity(it.address), it.run_id, frozenset(), 0)
        for it in snapshot.monitoring_sentinels
        if it.run_id and it.run_id != view.run_id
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
    commands: list[tuple[object, ...]] = [route.new_master_hello(snapshot.master_name, epoch)]
    is_doubted = (
        view.master.failover_in_progress or "s_down" in view.master.flags or view.master.role_reported == "slave"
    )
    if is_monitored and is_doubted and view.replicas:
        # Only a change of address ends a failover, and clears what the Sentinel holds against this node. So it is led away and back in one write.
        commands.insert(
            0, replace(route, candidate=view.replicas[0].address).new_master_hello(snapshot.master_name, epoch - 1)
        )
    return commands
