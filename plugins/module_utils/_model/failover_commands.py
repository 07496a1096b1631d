# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The commands that a node must know, whatever its applications use, as ``COMMAND INFO`` spells them.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

_OF_SENTINEL = ("ping", "info", "publish", "subscribe", "multi", "slaveof", "config", "client", "exec")
_OF_REPLICAS = ("psync", "replconf")
_OF_A_SWITCHOVER = ("replicaof", "role")
FAILOVER_COMMANDS = (*_OF_SENTINEL, *_OF_REPLICAS, *_OF_A_SWITCHOVER)
