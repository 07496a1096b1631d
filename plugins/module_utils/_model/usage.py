# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a master's clients use, and when that proves that another value of a setting would harm them.

The pre-check applies these rules to a replica, and a rolling maintenance to a node that restarts.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

from .settings_table import misses_events


@dataclass(frozen=True)
class Usage:
    """What a master carries now.

    Attributes:
        connections: Those of its clients and replicas.
        databases: How many databases its clients need.
        ports: The ports on which it has clients that would follow it to another host.
        keyspace_channels: The channels of keyspace events that have a subscriber, without the names of keys.
        has_pattern_subscriber: Whether a client has sent ``PSUBSCRIBE``. No command shows the pattern.
        connected_users: The users with which applications or Sentinels are logged in.
        agents: The users that can reach no data, and with which nobody logs in from another host.
    """

    used_memory_bytes: int = 0
    connections: int = 0
    largest_request_bytes: int = 0
    databases: int = 0
    ports: tuple[str, ...] = ()
    keyspace_channels: tuple[str, ...] = ()
    has_pattern_subscriber: bool = False
    has_failed_save: bool = False
    connected_users: tuple[str, ...] = ()
    agents: tuple[str, ...] = ()


def has_no_effect(name: str, master: Mapping[str, str], other: Mapping[str, str]) -> bool:
    """Return whether another setting makes this one harmless, as ``appendonly no`` does for ``appendfsync``."""
    if name == "appendfsync":
        return (master.get("appendonly"), other.get("appendonly")) != ("yes", "yes")
    if name == "save":
        return other.get("appendonly") == "yes"
    return name in ("maxmemory-policy", "replica-ignore-maxmemory") and other.get("maxmemory") == "0"


def proof_of_harm(name: str, on_master: str, other: str, usage: Usage) -> str:
    """Say why clients are sure to suffer if a setting changes from ``on_master`` to ``other``; empty without proof."""
    if name in ("port", "tls-port"):
        return "clients are connected to that port of the master now" if on_master in usage.ports else ""
    if name == "notify-keyspace-events":
        is_missed = any(misses_events(on_master, other, channel) for channel in usage.keyspace_channels)
        return "a client has subscribed to such events on the master now" if is_missed else ""
    carried, text = {
        "maxclients": (usage.connections, "has {} connections"),
        "client-query-buffer-limit": (usage.largest_request_bytes, "gets requests of {} bytes"),
        "databases": (usage.databases, "has a client that needs {} databases"),
    }.get(name, (0, ""))
    return f"the master {text.format(carried)}" if other.isdecimal() and carried > int(other) else ""
