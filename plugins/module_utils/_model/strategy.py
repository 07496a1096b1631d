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
    """The methods of carrying out a switchover: the values of the option ``strategy``, except for ``auto``."""

    FENCED = "fenced"
    COORDINATED = "coordinated"
    PLAIN = "plain"


class PromotedBy(TextEnum):
    """Whether the module or Sentinel promotes the replica. The user's choice ``auto`` is resolved to one of the two."""

    MODULE = "program"
    SENTINEL = "sentinel"


@dataclass(frozen=True)
class Promoter:
    """The decision whether the module or Sentinel promotes the replica, with its reason.

    ``leaders`` are the Sentinels that may be asked to run the failover, best first.
    """

    by: PromotedBy
    reason: str
    leaders: tuple[Address, ...]
