# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Corrects the forecast of the write pause for slow disks. Sentinels and the old master save their files several times while writes wait.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import replace

from .._model.notes import warning
from .fence import FenceKind
from .plan import SENTINEL_WRITE_PAUSE_MS, Plan

SLOW_SAVING_MS = 30
"""Below this, the disk is not told apart from a busy processor."""
SAVES_IN_A_PAUSE = 3
"""How many times as long as one saving the write pause lasts, as measured with a delayed ``fsync``."""
TOO_SLOW_TO_ANNOUNCE_MS = 150
"""From here on the leader may take the hello too late, and then Sentinel promotes."""


def with_slow_disk(plan: Plan, saving_ms: int) -> Plan | None:
    """The plan with a corrected forecast and a note, if a Sentinel needed this long to save its file. ``None`` if that is quick."""
    if saving_ms < SLOW_SAVING_MS:
        return None
    disk_wait_ms = SAVES_IN_A_PAUSE * saving_ms + (
        SENTINEL_WRITE_PAUSE_MS if saving_ms >= TOO_SLOW_TO_ANNOUNCE_MS else 0
    )
    pause_ms = plan.write_pause_ms + disk_wait_ms
    note = f"a Sentinel needed at least {saving_ms} ms to save its file, so its disk is slow or its host is busy: expect a write pause of about {pause_ms} ms"
    if plan.fence == FenceKind.PAUSE and pause_ms > plan.lease_ms:
        note = warning(
            f"{note}, more than the lease of {plan.lease_ms} ms. Put the configuration files on a faster disk"
        )
    return replace(plan, write_pause_ms=pause_ms, disk_wait_ms=disk_wait_ms, notes=(*plan.notes, note))
