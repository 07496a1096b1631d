# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""How a master is moved, and who promotes the replica.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import dataclass

from .address import Address
from .text_enum import TextEnum


class Strategy(TextEnum):
    """The strategies that a plan can have. A request may also say ``auto``."""

    FENCED = "fenced"
    COORDINATED = "coordinated"
    PLAIN = "plain"


class PromotedBy(TextEnum):
    """Who promotes the replica. A request may also say ``auto``."""

    MODULE = "program"
    SENTINEL = "sentinel"


@dataclass(frozen=True)
class Promoter:
    """Whether the module or Sentinel promotes the replica, why, and the Sentinels that may lead, best first."""

    by: PromotedBy
    reason: str
    leaders: tuple[Address, ...]
