# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compares the commands of a replica and its master, as a part of the ``takeover_settings`` check.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterator

from ..replica_difference import Pair, ReplicaDifference, Weight, shown
from .settings import SETTINGS


def compare_commands(pair: Pair) -> Iterator[ReplicaDifference]:
    """Yield a difference for each command that the master has run, and that the replica has renamed or lacks."""
    address = pair.replica.address
    remedy = (
        f"Give {address} the master's rename-command lines, and restart it."
        if pair.same_series
        else f"Run the master's version on {address}, with the master's rename-command lines."
    )
    for name, is_called in sorted(pair.of_replica.missing_commands.items()):
        # Another version has a warning of its own.
        if is_called or pair.same_series:
            weight, use = (
                (Weight.CRITICAL, "a client is calling it now")
                if is_called
                else (Weight.HARMFUL, "the master has run it")
            )
            consequence = f"every call of it would fail, and {use}"
            yield ReplicaDifference(
                SETTINGS, weight, f"command {shown(name.upper())}", "known", "unknown", consequence, remedy
            )
