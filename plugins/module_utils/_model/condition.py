# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The names of a node's states. ``_state/node_state.py`` assigns them, and results carry them to the controller.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .text_enum import TextEnum

DENIES_ACCESS = "cannot be queried: "
"""How a message describes a node with the condition ``no_access``, before its error."""
OUT_OF_REACH = "cannot be reached from here"
"""How a message describes a node with the condition ``unreachable``."""


class Condition(TextEnum):
    """A node's diagnosis, such as ``in_sync`` or ``link_down``. Of several symptoms, only the cause is named."""

    MASTER = "master"
    """The node is a master, and the Sentinels report it as the master."""
    IN_SYNC = "in_sync"
    CANNOT_SAVE = "cannot_save"
    """It would be ``master`` or ``in_sync``, but its disk fails, so that it refuses writes as a master."""
    BEHIND = "behind"
    WAITING_FOR_SNAPSHOT = "waiting_for_snapshot"
    SYNCING = "syncing"
    LOADING = "loading"
    """The node, master or replica, is loading its data. It answers INFO and little else."""
    CONNECTING = "connecting"
    LINK_DOWN = "link_down"
    CANNOT_LOG_IN = "cannot_log_in"
    CANNOT_READ_FORMAT = "cannot_read_format"
    HELD = "held"
    """``recover`` has blocked the node's replication, so that no resync overwrites its data.

    The node that the Sentinels report as the master gets the condition of its role instead, even if it is held.
    """
    FOLLOWS_ANOTHER = "follows_another"
    SECOND_MASTER = "second_master"
    """The node is a master, but not every Sentinel reports it as the master."""
    DEMOTED = "demoted"
    """The Sentinels report the node as the master, but it is a replica."""
    NO_ACCESS = "no_access"
    """The node is running, but rejects this collection's login, TLS handshake or commands."""
    UNREACHABLE = "unreachable"
    """This host cannot reach the node, but a Sentinel or another node can."""
    DEAD = "dead"
    """Neither this host, nor a Sentinel, nor another node can reach the node."""
    FOREIGN = "foreign"
    """It belongs to another deployment."""
