# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds nodes that restarted as second masters, and are safe to demote at once.

Their configuration files were reset, or never got the new role. Sentinel would demote them too, but only after 8 s or
more. Until then clients behind a proxy write there, and those writes are lost.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable

from .._model.address import Address
from .._model.hold import is_held
from .._model.snapshot import NodeView, Snapshot

CHANGES_OF_ROLE = frozenset({"slaveof", "replicaof", "failover"})
"""A node that has run one of these commands since its start may have been promoted, and is left alone."""


def second_masters(snapshot: Snapshot, expected: Iterable[Address]) -> dict[Address, Address]:
    """Map each ``expected`` node that restarted as a second master to the master that it should replicate from."""
    named = _master_of_the_majority(snapshot)
    master = snapshot.node(named)
    if named is None or master is None or not master.is_master:
        return {}
    nodes = (snapshot.node(address) for address in expected)
    return {node.address: named for node in nodes if node is not None and _came_back_as_second_master(node, master)}


def _master_of_the_majority(snapshot: Snapshot) -> Address | None:
    """Return the master that a majority of Sentinels report with the highest config epoch.

    Return ``None`` if there is none, or during a failover. Unanimity is not required, because a Sentinel whose file was
    reset still reports the original master.
    """
    entries = [(view.master, view.current) for view in snapshot.monitoring_sentinels if view.master is not None]
    if not entries or any(entry.failover_in_progress for entry, _named in entries):
        return None
    epoch = max(entry.config_epoch for entry, _named in entries)
    named = [address for entry, address in entries if entry.config_epoch == epoch]
    agree = all(snapshot.same(named[0], other) for other in named)
    return (
        snapshot.address_to_send(named[0])
        if named[0] and agree and 2 * len(named) > len(snapshot.present_sentinels)
        else None
    )


def _came_back_as_second_master(node: NodeView, master: NodeView) -> bool:
    """Return whether ``node`` is a second master that never had a replica, and started later than ``master``.

    If the real master restarted more recently, it may be empty, and demoting ``node`` could destroy the last copy.
    """
    if node is master or not node.is_master or not node.was_never_followed or is_held(node):
        return False
    return node.uptime_s is not None and master.uptime_s is not None and node.uptime_s < master.uptime_s
