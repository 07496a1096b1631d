# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The values by which the settings of a run are known: raised priorities, and the fence of old servers.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.address import Address
from .._model.identity import (
    own_nodes,
)
from .._model.snapshot import Snapshot

OVERRIDE_PRIORITY = 1_000_000_000
"""Added to the ``replica-priority`` of replicas that Sentinel must not choose. The old value can be read off the sum."""

FENCE_MIN_REPLICAS = 2_000_000_000
"""A fence adds this to ``min-replicas-to-write``. No master has so many replicas, so it refuses writes."""

FENCE_MAX_LAG = 1_000_000_000
"""A fence adds this to ``min-replicas-max-lag``, because 0 would switch the fence off."""


def plain_priority(priority: int) -> int:
    """A ``replica-priority`` without the ``OVERRIDE_PRIORITY`` that a run may have added."""
    return priority - OVERRIDE_PRIORITY if priority >= OVERRIDE_PRIORITY else priority


def overridden_nodes(snapshot: Snapshot) -> dict[Address, int]:
    """Nodes on which an interrupted run left a raised ``replica-priority``, with the value to put back."""
    found = {}
    for node in own_nodes(snapshot):
        value = node.number("replica-priority")
        if value is None and node.replication is not None:
            value = node.replication.priority
        if value is not None and value >= OVERRIDE_PRIORITY:
            found[node.address] = value - OVERRIDE_PRIORITY
    return found


def fenced_nodes(snapshot: Snapshot) -> dict[Address, tuple[int, int]]:
    """Nodes on which an interrupted run left its fence, with the values of ``min-replicas-to-write`` and ``min-replicas-max-lag`` to put back."""
    found = {}
    for node in own_nodes(snapshot):
        count, lag = node.number("min-replicas-to-write"), node.number("min-replicas-max-lag")
        if count is not None and lag is not None and count >= FENCE_MIN_REPLICAS:
            found[node.address] = (count - FENCE_MIN_REPLICAS, lag - FENCE_MAX_LAG if lag >= FENCE_MAX_LAG else lag)
    return found
