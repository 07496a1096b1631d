# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The hold: a setting with which ``recover`` keeps a node from syncing with any master, and so protects its data.

For example, the master restarts empty. Without a hold, its replicas resync from it, and the data is gone.

A held node has a ``masteruser`` that no server knows, so it cannot authenticate to any master. That name encodes the
original settings. It is a stored format, since it outlasts the run in the node's configuration file::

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
"""The ``masterauth`` of a held node that had none.

Without one a replica does not log in, and ignores its ``masteruser``.
"""
PRICE_OF_A_HOLD = "A hold that stays keeps a failover from finishing, which can lose further writes"

_HELD_MASTERUSER_REGEX = re.compile(rf"{re.escape(HOLD_PREFIX)}{HOLD_FORMAT}:(?:([0-9]+)(u?))?:(.*)", re.DOTALL)


@dataclass(frozen=True)
class Hold:
    """The original settings of a node whose replication ``recover`` has blocked to protect its data.

    The block, called a hold, is a ``masteruser`` that no server knows. That name encodes the settings to restore.

    Attributes:
        user: The node's own ``masteruser``; empty if it had none.
        priority: Its original ``replica-priority``, if the hold has set that to 0 to prevent a promotion.
        is_undecided: Whether priority 0 is provisional, because the operator has not chosen a master yet. Stored as
            ``u`` after the priority.
    """

    user: str = ""
    priority: int | None = None
    is_undecided: bool = False

    @property
    def is_held_as_diverged(self) -> bool:
        """Return whether ``recover`` chose another master, and blocks this node's resync to keep its diverged data."""
        return self.priority is not None and not self.is_undecided

    @property
    def marker(self) -> str:
        """Encode the node's original settings as a ``masteruser`` that cannot log in, which blocks replication."""
        priority = ""
        if self.priority is not None:
            priority = f"{self.priority}u" if self.is_undecided else f"{self.priority}"
        return f"{HOLD_PREFIX}{HOLD_FORMAT}:{priority}:{self.user}"


def is_held_as_diverged(node: NodeView) -> bool:
    """Return whether a finished ``recover`` run left the node's replication blocked, to preserve its diverged data.

    ``recover`` blocks replication by setting a ``masteruser`` that cannot log in. A node that is blocked for any other
    reason belongs to an unfinished recovery.
    """
    hold = hold_of(node)
    return hold is not None and hold.is_held_as_diverged


def is_held(node: NodeView | None) -> bool:
    """Return whether the module ``recover`` has blocked the node's replication, so that no resync erases its data.

    The block is a special ``masteruser`` that cannot log in. Values written by later releases count too. False if the
    node's settings were not read.
    """
    return node is not None and node.config.get("masteruser", "").startswith(HOLD_PREFIX)


def hold_of(node: NodeView) -> Hold | None:
    """Return the settings that ``recover`` stored in ``masteruser`` when it blocked the node's replication.

    ``None`` if the node is not blocked, or a later release has written the value.
    """
    found = _HELD_MASTERUSER_REGEX.fullmatch(node.config.get("masteruser", ""))
    if found is None:
        return None
    return Hold(found[3], int(found[1]) if found[1] else None, bool(found[2]))


def current_or_new_hold(node: NodeView) -> Hold:
    """Return the original settings to restore on a node once it is allowed to resync again.

    ``recover`` blocks resyncs with an invalid ``masteruser`` that encodes those settings. If the node is not blocked
    yet, the result has its current ``masteruser``.
    """
    return hold_of(node) or Hold(node.config.get("masteruser", ""))


def hold_config_lines(sibling: NodeView) -> str:
    """Return the redis.conf lines that keep a stopped node from resyncing when it starts, to protect its data.

    The lines set an invalid ``masteruser`` that encodes the real one. The stopped node cannot be queried, so its real
    user is taken from ``sibling``, a reachable node of the same deployment.
    """
    user = f"`masteruser {Hold(current_or_new_hold(sibling).user).marker}`"
    return f"{user} and, if masterauth/primaryauth is unset, `masterauth {PLACEHOLDER_AUTH}`"
