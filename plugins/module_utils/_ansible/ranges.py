# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The range of each option that is a number.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from .._model.move_options import MOVE_OPTIONS
from .connection_options import CONNECTION_RANGES
from .read_options import invalid

RANGES: dict[str, tuple[float, float]] = {
    **CONNECTION_RANGES,
    **{name: option.limits for name, option in MOVE_OPTIONS.items() if option.limits},
    "max_parallel": (1, 32),
    "stall_timeout": (1, 86400),
    "stop_timeout": (1, 3600),
    "poll_interval": (0.2, 60),
    "dead_for": (1, 2**53),
    "min_replicas": (0, 2**53),
    "ttl": (1, 3600),
    "min_fit_replicas": (0, 1000),
    "max_info_age": (1, 3600),
    "max_link_silence": (1, 86400),
    "patience": (0, 600),
}
"""The smallest and the largest value of each option that has a range."""


def check_ranges(params: Mapping[str, Any]) -> None:
    """Check that each numeric module option is within its allowed range.

    Raises:
        RefusedError: A number is out of its range.
    """
    for name, (least, most) in RANGES.items():
        value = params.get(name)
        if value is not None and not least <= value <= most:
            raise invalid(f"{name}={value} is out of range: it must be from {least:g} to {most}")
