# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Recognizes the large numbers that this collection adds to a node's settings, and recovers the original values.

A priority override steers Sentinel away from a replica during one switchover, and a cordon does so until it is lifted.
A fence makes a master refuse writes on servers that cannot pause them.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.address import Address
from .._model.hold import is_held
from .._model.identity import own_nodes
from .._model.snapshot import NodeView, Snapshot

OVERRIDE_PRIORITY = 1_000_000_000
"""Added to the ``replica-priority`` of replicas that Sentinel must not choose. Subtract it to get the old value."""

CORDON_PRIORITY = 2_000_000_000
"""Added to the ``replica-priority`` of a cordoned node.

The sum exceeds every override, so Sentinel chooses this replica last, and a switchover need not raise it further.
"""

HIGHEST_PRIORITY = 2**31 - 1
"""A server takes no higher ``replica-priority`` (``INT_MAX``, ``config.c``)."""

FENCE_MIN_REPLICAS = 2_000_000_000
"""A fence adds this to ``min-replicas-to-write``. No master has so many replicas, so it refuses writes."""

FENCE_MAX_LAG = 1_000_000_000
"""A fence adds this to ``min-replicas-max-lag``, because 0 would switch the fence off."""


def is_cordon(priority: int | None) -> bool:
    """Return whether the ``cordon`` module has raised this ``replica-priority``, so that the node is promoted last.

    That module adds ``CORDON_PRIORITY`` to any priority but 0, so a raised value is strictly above that constant.
    """
    return priority is not None and priority > CORDON_PRIORITY


def without_override(priority: int) -> int:
    """Return a ``replica-priority`` without the amount that a switchover adds to make Sentinel prefer another replica.

    An increase made by the ``cordon`` module, for maintenance, is kept.
    """
    return priority - OVERRIDE_PRIORITY if priority >= OVERRIDE_PRIORITY and not is_cordon(priority) else priority


def plain_priority(priority: int) -> int:
    """Return the ``replica-priority`` that the operator set, given a node's current value.

    A switchover and the ``cordon`` module each add a large constant, to make Sentinel prefer other replicas.
    """
    return priority - CORDON_PRIORITY if is_cordon(priority) else without_override(priority)


def own_priority(node: NodeView | None) -> int | None:
    """Return the ``replica-priority`` that a node itself reports, or ``None`` if it is unknown.

    A master reports it only in ``CONFIG GET``, not in ``INFO``.
    """
    if node is None:
        return None
    if node.replication is not None and node.replication.priority >= 0 and "replica-priority" not in node.config:
        return node.replication.priority
    return node.number("replica-priority")


def is_cordoned(snapshot: Snapshot, address: Address) -> bool | None:
    """Return whether the ``cordon`` module has raised a node's ``replica-priority``, so that it is promoted last.

    If the node does not report its priority, the value that the Sentinels last read is used. Return ``None`` if the
    priority is unknown.
    """
    own = own_priority(snapshot.node(address))
    known = [entry.priority for _view, entry in snapshot.rows(address) if entry.run_id] if own is None else [own]
    return any(map(is_cordon, known)) if known else None


def overridden_nodes(snapshot: Snapshot) -> dict[Address, int]:
    """Return the original ``replica-priority`` of each node on which an interrupted run left it raised."""
    priorities = ((node.address, own_priority(node)) for node in own_nodes(snapshot) if not is_held(node))
    return {
        address: without_override(priority)
        for address, priority in priorities
        if priority and priority != without_override(priority)
    }


def fenced_nodes(snapshot: Snapshot) -> dict[Address, tuple[int, int]]:
    """Return the nodes on which an interrupted run left writes blocked.

    Each maps to its original ``min-replicas-to-write`` and ``min-replicas-max-lag``.
    """
    found = {}
    for node in own_nodes(snapshot):
        count, lag = node.number("min-replicas-to-write"), node.number("min-replicas-max-lag")
        if count is not None and lag is not None and count >= FENCE_MIN_REPLICAS and not is_held(node):
            found[node.address] = (count - FENCE_MIN_REPLICAS, lag - FENCE_MAX_LAG if lag >= FENCE_MAX_LAG else lag)
    return found


def wanted_replicas(node: NodeView) -> int:
    """Return the ``min-replicas-to-write`` that the operator set, or 0 if ``min-replicas-max-lag`` disables it.

    If a run has temporarily raised the setting to block writes, that increase is subtracted.
    """
    count, lag = node.number("min-replicas-to-write") or 0, node.number("min-replicas-max-lag") or 0
    if count >= FENCE_MIN_REPLICAS:
        count, lag = count - FENCE_MIN_REPLICAS, lag - FENCE_MAX_LAG if lag >= FENCE_MAX_LAG else lag
    return count if lag > 0 else 0
