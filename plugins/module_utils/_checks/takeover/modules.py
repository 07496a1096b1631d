# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The ``takeover_modules`` check, which compares the modules of a replica and its master.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterator

from ..replica_difference import Pair, ReplicaDifference, Weight, shown

MODULES = "takeover_modules"

BUILT_IN_MODULES = frozenset({"vectorset", "lua"})
"""Modules that come with some versions of the server."""

COMMANDS_OF_MODULES = {
    "rejson": ("json.",),
    "bf": ("bf.", "cf.", "cms.", "topk.", "tdigest."),
    "search": ("ft.",),
    "searchlight": ("ft.",),
    "timeseries": ("ts.",),
    "vectorset": ("vadd", "vsim"),
}
"""The command prefixes of modules whose commands do not all begin with the module's name and a dot."""

SAME_COMMANDS = {"rejson": "json", "json": "rejson", "search": "searchlight", "searchlight": "search"}


def compare_modules(pair: Pair) -> Iterator[ReplicaDifference]:
    """Yield a difference for each module that only one node has, or whose versions differ."""
    ours, theirs = pair.of_master.modules, pair.of_replica.modules
    if ours is None or theirs is None:
        return
    for name in sorted({*ours, *theirs}):
        weight, consequence = _assess_module(pair, name, ours.get(name), theirs.get(name), {*ours} ^ {*theirs})
        if weight is not None:
            on_master, on_replica = (
                f"version {shown(modules[name])}" if name in modules else "missing" for modules in (ours, theirs)
            )
            remedy = f"Load the same modules on {pair.replica.address} as on the master (loadmodule)."
            yield ReplicaDifference(
                MODULES, weight, f"module {shown(name)}", on_master, on_replica, consequence, remedy
            )


def _assess_module(
    pair: Pair, name: str, master: str | None, replica: str | None, on_one_node: set[str]
) -> tuple[Weight | None, str]:
    if master == replica or SAME_COMMANDS.get(name) in on_one_node:
        return None, ""
    beginnings = COMMANDS_OF_MODULES.get(name, (f"{name}.",))
    if replica is None and any(command.startswith(beginnings) for command in pair.of_master.commands):
        return Weight.CRITICAL, "the module's commands would be unknown, and the master has run some"
    if not pair.same_series and (name in BUILT_IN_MODULES or name not in on_one_node):
        return None, ""
    if replica is None:
        return Weight.HARMFUL, "the module's commands would be unknown"
    return Weight.SLIGHT, "the old master might not understand what the new one replicates"
