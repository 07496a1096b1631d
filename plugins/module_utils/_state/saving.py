# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""How a remedy tells the operator to make a change survive a restart.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.snapshot import NodeView
from .._model.wording import joined


def lacks_config_file(node: NodeView | None) -> bool:
    """Return whether a node reports that it was started without a configuration file."""
    return node is not None and node.info.get("config_file") == ""


def how_to_save(*nodes: NodeView | None) -> str:
    """Return a phrase that tells the operator how to make a ``CONFIG SET`` on these nodes survive a restart.

    The phrase is worded to follow "and" or "then". It advises ``CONFIG REWRITE`` where possible, but that command fails
    on a node without a configuration file.
    """
    known = [node for node in nodes if node is not None and node.reachable]
    without = [node.address for node in known if lacks_config_file(node)]
    if not without:
        return "CONFIG REWRITE"
    if len(without) == len(known):
        return "make the same change in the server's start-up arguments"
    return f"CONFIG REWRITE (on {joined(without)}, change the start-up arguments instead)"
