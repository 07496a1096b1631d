# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which Sentinels are eligible to lead a failover.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.address import Address
from .._model.hello import lists_at_own_loopback
from .._model.snapshot import SentinelView, Snapshot


def eligible_leaders(snapshot: Snapshot, target: Address) -> list[SentinelView]:
    """Return the Sentinels that can lead a failover to ``target``, in the order in which the user listed them.

    Clients query the Sentinels in that order, and the leader is the first to know the new master.
    """
    eligible = []
    for view in snapshot.monitoring_sentinels:
        entry = view.replica(snapshot.aliases(target))
        if (
            entry is not None
            and not entry.down
            and view.quorum_ok
            and not view.tilt
            and not any(peer.down for peer in view.peers)
        ):
            eligible.append(view)
    if not eligible:
        eligible = [
            view
            for view in snapshot.monitoring_sentinels
            if view.replica(snapshot.aliases(target)) is not None and not view.tilt
        ]
    # A leader tells every server its own address for the new master.
    return [view for view in eligible if not lists_at_own_loopback(snapshot, view, target)] or eligible
