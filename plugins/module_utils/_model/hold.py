# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The hold: how ``recover`` keeps a node from copying any master, and how everybody recognises that.

A held node has a ``masteruser`` that no server knows, so it cannot log in, whomever Sentinel tells it to follow. That name carries what the end of
the hold restores. It is a stored format, since it outlasts the run in the node's configuration file::

    redis_ha.sentinel:hold:FORMAT:PRIORITY:USER

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from dataclasses import dataclass

from .snapshot import NodeView

HOLD_PREFIX = "redis_ha.sentinel:hold:"
HOLD_FORMAT = 1
PLACEHOLDER_AUTH = "redis_ha.sentinel:hold"
"""The ``masterauth`` of a held node that had none. Without one a replica does not log in, and ignores its ``masteruser``."""

_MARKER = re.compile(rf"{re.escape(HOLD_PREFIX)}{HOLD_FORMAT}:(?:([0-9]+)(u?))?:(.*)", re.DOTALL)


@dataclass(frozen=True)
class Hold:
    """What the end of a hold restores.

    Attributes:
        user: The node's own ``masteruser``; empty if it had none.
        priority: Its own ``replica-priority``, if it has priority 0 so that Sentinel never promotes it.
        is_undecided: Whether it has that only because a master works beside it, which nobody has chosen yet. Stored as ``u`` after the priority.
    """

    user: str = ""
    priority: int | None = None
    is_undecided: bool = False

    @property
    def is_kept(self) -> bool:
        """Whether a master was chosen, and this node keeps its own data beside it."""
        return self.priority is not None and not self.is_undecided

    @property
    def marker(self) -> str:
        """The ``masteruser`` of the held node."""
        priority = "" if self.priority is None else f"{self.priority}{'u' if self.is_undecided else ''}"
        return f"{HOLD_PREFIX}{HOLD_FORMAT}:{priority}:{self.user}"


def is_kept(node: NodeView) -> bool:
    """Whether a node is held beside a master that was chosen. Any other hold means that a recovery has not finished."""
    hold = hold_of(node)
    return hold is not None and hold.is_kept


def is_held(node: NodeView | None) -> bool:
    """Whether a node is held, by this release or a later one. False if its settings were not read."""
    return node is not None and node.config.get("masteruser", "").startswith(HOLD_PREFIX)


def hold_of(node: NodeView) -> Hold | None:
    """The hold of a node; ``None`` if it has none, or one in the format of a later release."""
    found = _MARKER.fullmatch(node.config.get("masteruser", ""))
    if found is None:
        return None
    return Hold(found[3], int(found[1]) if found[1] else None, bool(found[2]))
