# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The checks that a move cannot do without, in the order in which they refuse it.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from typing import Callable

from .._model.snapshot import Snapshot
from .membership import check_duplicate_addresses, check_foreign_nodes, check_other_names
from .replicas import check_replicas_exist
from .result import Check
from .sentinels import (
    check_master_known,
    check_master_seen,
    check_quorum,
    check_sentinel_ids,
    check_sentinels_agree,
    check_sentinels_meet,
    check_tilt,
)

HardCheck = Callable[[Snapshot], list[Check]]

SENTINEL_CHECKS: tuple[HardCheck, ...] = (
    check_master_known,
    check_sentinels_agree,
    check_tilt,
    check_quorum,
    check_replicas_exist,
)
"""What every strategy requires of the Sentinels."""

MOVE_CHECKS: tuple[HardCheck, ...] = (
    check_sentinel_ids,
    check_other_names,
    check_foreign_nodes,
    check_duplicate_addresses,
)
"""What every strategy requires before it moves anything."""

LOSSLESS_CHECKS: tuple[HardCheck, ...] = (check_master_seen, check_sentinels_meet)
"""What is also required, unless the master is down or the strategy is ``plain``."""
