# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The values by which this collection recognises its own settings: raised priorities, cordons, and the fence of old servers.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.address import Address
from .._model.hold import is_held
from .._model.identity import own_nodes
from .._model.snapshot import NodeView, Snapshot

OVERRIDE_PRIORITY = 1_000_000_000
"""Added to the ``replica-priority`` of replicas that Sentinel must not choose. The old value can be read off the sum."""

CORDON_PRIORITY = 2_000_000_000
"""A cordon adds this to ``replica-priority``. The sum is above every raised priority, so Sentinel chooses the replica last, and no move has to raise it."""

HIGHEST_PRIORITY = 2**31 - 1
"""A server takes no higher ``replica-priority`` (``INT_MAX``, ``config.c``)."""

FENCE_MIN_REPLICAS = 2_000_000_000
"""A fence adds this to ``min-replicas-to-write``. No master has so many replicas, so it refuses writes."""

FENCE_MAX_LAG = 1_000_000_000
"""A fence adds this to ``min-replicas-max-lag``, because 0 would switch the fence off."""


def is_cordon(priority: int | None) -> bool:
    """Whether a ``replica-priority`` is that of a cordoned node. 0 is never cordoned, so the sum is above ``CORDON_PRIORITY``."""
    return priority is not None and priority > CORDON_PRIORITY


def without_override(priority: int) -> int:
    """The ``replica-priority`` that a node has between moves. A cordon is a part of it."""
    return priority - OVERRIDE_PRIORITY if priority >= OVERRIDE_PRIORITY and not is_cordon(priority) else priority


def plain_priority(priority: int) -> int:
    """The ``replica-priority`` that the operator has set, without what a move or a cordon has added."""
    return priority - CORDON_PRIORITY if is_cordon(priority) else without_override(priority)


def own_priority(node: NodeView | None) -> int | None:
    """The ``replica-priority`` that a node reports; ``None`` if it does not. A master has it only among its settings."""
    if node is None:
        return None
    if node.replication is not None and node.replication.priority >= 0 and "replica-priority" not in node.config:
        return node.replication.priority
    return node.number("replica-priority")


def is_cordoned(snapshot: Snapshot, address: Address) -> bool | None:
    """Whether a node is cordoned. If it does not report it, the Sentinels' last reading counts; ``None`` if there is none."""
    own = own_priority(snapshot.node(address))
    known = [entry.priority for _view, entry in snapshot.rows(address) if entry.run_id] if own is None else [own]
    return any(map(is_cordon, known)) if known else None


def overridden_nodes(snapshot: Snapshot) -> dict[Address, int]:
    """Nodes on which an interrupted run left a raised ``replica-priority``, with the value to restore."""
    priorities = ((node.address, own_priority(node)) for node in own_nodes(snapshot) if not is_held(node))
    return {address: without_override(it) for address, it in priorities if it and it != without_override(it)}


def fenced_nodes(snapshot: Snapshot) -> dict[Address, tuple[int, int]]:
    """Nodes on which an interrupted run left its fence, with the values of ``min-replicas-to-write`` and ``min-replicas-max-lag`` to restore."""
    found = {}
    for node in own_nodes(snapshot):
        count, lag = node.number("min-replicas-to-write"), node.number("min-replicas-max-lag")
        if count is not None and lag is not None and count >= FENCE_MIN_REPLICAS and not is_held(node):
            found[node.address] = (count - FENCE_MIN_REPLICAS, lag - FENCE_MAX_LAG if lag >= FENCE_MAX_LAG else lag)
    return found


def wanted_replicas(node: NodeView) -> int:
    """``min-replicas-to-write`` without our fence; 0 if it is switched off."""
    count, lag = node.number("min-replicas-to-write") or 0, node.number("min-replicas-max-lag") or 0
    if count >= FENCE_MIN_REPLICAS:
        count, lag = count - FENCE_MIN_REPLICAS, lag - FENCE_MAX_LAG if lag >= FENCE_MAX_LAG else lag
    return count if lag > 0 else 0
