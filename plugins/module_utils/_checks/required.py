# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Former names, until their users import them from where they are now."""

from __future__ import annotations

from .registry import unmet
from .replicas import check_replicas_exist
from .spec import OfSnapshot, Required

SENTINEL_CHECKS: tuple[OfSnapshot, ...] = (lambda it: unmet(it, Required.ALWAYS), check_replicas_exist)
MOVE_CHECKS: tuple[OfSnapshot, ...] = (lambda it: unmet(it, Required.TO_MOVE),)
LOSSLESS_CHECKS: tuple[OfSnapshot, ...] = (lambda it: unmet(it, Required.FOR_NO_LOSS),)
