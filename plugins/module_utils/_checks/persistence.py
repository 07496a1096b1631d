# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks whether the master would have its data after a restart.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.finding import WARNING, Check, finding, not_known, ok
from .._model.snapshot import NodeView
from .._state.saving import how_to_save
from .context import CheckContext
from .spec import CheckSpec

PERSISTENCE = "persistence"


def saves_data(node: NodeView) -> bool | None:
    """Return whether a node has an append-only file or saves snapshots; ``None`` if its settings are not known."""
    if node.info.get("aof_enabled") == "1" or node.config.get("save"):
        return True
    return False if "save" in node.config else None


@CheckSpec(
    PERSISTENCE,
    "The master [saves its data](../guides/redis-conf.md#a-master-that-saves-nothing).",
    before=910,
    statuses=(WARNING,),
)
def check_persistence(context: CheckContext) -> list[Check]:
    master = context.master
    if master is None or not master.is_master:
        return []
    if saves_data(master):
        return [ok("the master is configured to save its data")]
    if saves_data(master) is None:
        return [not_known("whether the master saves snapshots (CONFIG GET save)")]
    return [
        finding(
            WARNING,
            f"the master {master.address} saves nothing: if it is restarted before Sentinel has replaced it, it loses "
            "its data, and so does every replica",
            f"On every node, send CONFIG SET appendonly yes and {how_to_save(*context.nodes)}. Or turn off automatic"
            " restarts of crashed nodes. If they are off, or you can afford to lose the data, add persistence to"
            " waivers.",
        )
    ]
