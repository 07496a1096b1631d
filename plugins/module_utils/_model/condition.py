# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The names of a node's states. ``_state/node_state.py`` assigns them, and results carry them to the controller.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .text_enum import TextEnum


class Condition(TextEnum):
    """What a node does. A node has one condition: the cause, if it has several symptoms."""

    MASTER = "master"
    """The Sentinels report it, and it is a master."""
    IN_SYNC = "in_sync"
    CANNOT_SAVE = "cannot_save"
    """It would be ``master`` or ``in_sync``, but its disk fails, so that it refuses writes as a master."""
    BEHIND = "behind"
    WAITING_FOR_SNAPSHOT = "waiting_for_snapshot"
    SYNCING = "syncing"
    LOADING = "loading"
    """It answers INFO and little else, in whatever role."""
    CONNECTING = "connecting"
    LINK_DOWN = "link_down"
    CANNOT_LOG_IN = "cannot_log_in"
    CANNOT_READ_FORMAT = "cannot_read_format"
    HELD = "held"
    """``recover`` keeps it from copying a master. The node that the Sentinels report keeps the condition of its role."""
    FOLLOWS_ANOTHER = "follows_another"
    SECOND_MASTER = "second_master"
    """It is a master, and the Sentinels do not all report it."""
    DEMOTED = "demoted"
    """The Sentinels report it, and it is a replica."""
    NO_ACCESS = "no_access"
    """It runs, and refuses the login, the TLS handshake or the questions of this collection."""
    UNREACHABLE = "unreachable"
    """It does not answer here, but a Sentinel or another node hears it."""
    DEAD = "dead"
    """Nobody hears it."""
    FOREIGN = "foreign"
    """It belongs to another deployment."""
