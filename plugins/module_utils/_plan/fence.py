# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Chooses how writes are stopped on the master (the "fence"), and for how long.

The "lease" is the timeout of one ``CLIENT PAUSE``. If the run dies, writes resume when the lease expires.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.snapshot import NodeView
from .._model.text_enum import TextEnum

LONGEST_LEASE_MS = 2_000
SURE_PART_OF_LEASE = 0.9
"""The fraction of the pause's timeout during which the demotion may be sent.

The rest is a margin, in case the demotion takes longer to arrive than ``CLIENT PAUSE`` did.
"""


class FenceKind(TextEnum):
    """How writes on the master are stopped: ``CLIENT PAUSE`` delays them, or ``min-replicas-to-write`` rejects them."""

    PAUSE = "pause"
    MIN_REPLICAS = "min_replicas"


def fence_kind(master: NodeView) -> FenceKind:
    """Choose how to stop writes on this master: ``CLIENT PAUSE`` if that is safe, else ``min-replicas-to-write``."""
    return FenceKind.PAUSE if master.may_be_paused else FenceKind.MIN_REPLICAS


def lease_ms(down_after_ms: int) -> int:
    """Return the timeout for one ``CLIENT PAUSE``, after which writes resume unless the pause is renewed."""
    return min(LONGEST_LEASE_MS, down_after_ms // 4)


def longest_pause_ms(down_after_ms: int) -> int:
    """Return the maximum length of a write pause, including all renewals.

    The pause also blocks Sentinel's connection, so it must end well before Sentinel would mark the master as down.
    """
    return down_after_ms // 2


def fence_budget_ms(catch_up_timeout_s: float, down_after_ms: int) -> int:
    """Return how long writes may stay stopped while the replicas catch up, before the switchover is aborted."""
    return min(int(catch_up_timeout_s * 1000), longest_pause_ms(down_after_ms))
