# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which fence stops the writes on a master, how long its lease lasts, and how long it may stand.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.snapshot import NodeView
from .._model.text_enum import TextEnum

LONGEST_LEASE_MS = 2_000
SURE_PART_OF_LEASE = 0.9
"""The part of a lease in which a demotion may be sent. The rest is for a message that is slower than the one that paused."""


class FenceKind(TextEnum):
    """How writes are stopped: they wait in a pause, or ``min-replicas-to-write`` refuses them."""

    PAUSE = "pause"
    MIN_REPLICAS = "min_replicas"


def fence_kind(master: NodeView) -> FenceKind:
    """The fence for this master: a pause wherever that is safe."""
    return FenceKind.PAUSE if master.may_be_paused else FenceKind.MIN_REPLICAS


def lease_ms(down_after_ms: int) -> int:
    """How long a pause lasts if it is not renewed."""
    return min(LONGEST_LEASE_MS, down_after_ms // 4)


def longest_pause_ms(down_after_ms: int) -> int:
    """How long a pause may last with all renewals. It also holds up Sentinel's own connection, and Sentinel must not call the master down."""
    return down_after_ms // 2


def fence_budget_ms(catch_up_timeout_s: float, down_after_ms: int) -> int:
    """How long the candidates may take to catch up before the fence is lifted."""
    return min(int(catch_up_timeout_s * 1000), longest_pause_ms(down_after_ms))
