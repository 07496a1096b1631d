# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds nodes that restarted as second masters, and are safe to demote at once.

Their configuration files were reset, or never got the new role. Sentinel would demote them too, but only after 8 s or
more. Until then clients behind a proxy write there, and those writes are lost.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Mapping

from .._model.address import Address
from .._model.hold import is_held
from .._model.profile import parse_commands
from .._model.refusals import is_write
from .._model.replies import parse_info
from .._model.snapshot import NodeView, Snapshot
from .._model.text_enum import TextEnum

CHANGES_OF_ROLE = frozenset({"slaveof", "replicaof", "failover"})
"""A node that has run one of these commands since its start may have been promoted, and is left alone."""
_HOUSEKEEPING = re.compile(
    r"(acl|client|cluster|command|config|latency|memory|module|script|sentinel|slowlog)(\|.*)?"
    r"|auth|hello|select|ping|echo|quit|info|role|time|dbsize|lastsave|replconf|p?sync|multi|exec|discard|watch"
    r"|eval(sha)?(_ro)?|publish|p?(un)?subscribe"
)
"""What Sentinels, proxies, monitors and we send. The commands inside a script have their own statistics."""
FLUSHES = frozenset({"flushall", "flushdb"})


class Return(TextEnum):
    """How a node has come back from a restart, from the best case to the worst."""

    REPLICA = "replica"
    DEMOTED = "demoted"
    """It was a second master, and was demoted before it took a write."""
    UNSEEN = "unseen"
    """It is not known whether it took a write as a second master."""
    WAS_MASTER = "was_master"
    """It was promoted or took writes as a master after the watch had begun, and lost that role with no switchover."""
    HELD = "held"
    """It took a write as a second master, and a hold keeps its data."""
    WRITTEN = "written"
    """It took a write as a second master, and could not be held."""


def data_commands(commands: Iterable[str]) -> list[str]:
    """Return those ``commands`` that may read or write keys."""
    return sorted(command for command in commands if not _HOUSEKEEPING.fullmatch(command))


def commands_between(before: Mapping[str, str], now: Mapping[str, str]) -> set[str]:
    """Return the commands that a node has run between two readings of its ``INFO all``."""
    calls = {key: value.partition(",")[0] for key, value in now.items() if key.startswith("cmdstat_")}
    grown = (key for key, count in calls.items() if count != before.get(key, "calls=0").partition(",")[0])
    return {key.removeprefix("cmdstat_").lower() for key in grown}


def has_taken_writes(everything: str, possible_writes: Collection[str]) -> bool:
    """Return whether a node has taken a write since its start, from its ``INFO all``.

    The count of changes knows every command, but a save resets it, and it includes what the node has loaded from an
    append-only file. With such a file, it counts only if the node has run ``possible_writes``.
    """
    info = parse_info(everything)
    is_changed = info.get("rdb_changes_since_last_save") != "0"
    is_suspect = info.get("aof_enabled") != "1" or bool(possible_writes)
    return any(map(is_write, parse_commands(everything))) or (is_changed and is_suspect)


def second_masters(snapshot: Snapshot, expected: Iterable[Address]) -> dict[Address, Address]:
    """Map each ``expected`` node that restarted as a second master to the master that it should replicate from."""
    named = _master_of_the_majority(snapshot)
    master = snapshot.node(named)
    if named is None or master is None or not master.is_master:
        return {}
    nodes = (snapshot.node(address) for address in expected)
    return {node.address: named for node in nodes if node is not None and _came_back_as_second_master(node, master)}


def _master_of_the_majority(snapshot: Snapshot) -> Address | None:
    """Return the master that a majority of Sentinels report with the highest config epoch.

    Return ``None`` if there is none, or during a failover. Unanimity is not required, because a Sentinel whose file was
    reset still reports the original master.
    """
    entries = [(view.master, view.current) for view in snapshot.monitoring_sentinels if view.master is not None]
    if not entries or any(entry.failover_in_progress for entry, _named in entries):
        return None
    epoch = max(entry.config_epoch for entry, _named in entries)
    named = [address for entry, address in entries if entry.config_epoch == epoch]
    agree = all(snapshot.same(named[0], other) for other in named)
    return (
        snapshot.address_to_send(named[0])
        if named[0] and agree and 2 * len(named) > len(snapshot.present_sentinels)
        else None
    )


def _came_back_as_second_master(node: NodeView, master: NodeView) -> bool:
    """Return whether ``node`` is a second master that never had a replica, and started later than ``master``.

    If the real master restarted more recently, it may be empty, and demoting ``node`` could destroy the last copy.
    """
    if node is master or not node.is_master or not node.was_never_followed or is_held(node):
        return False
    return node.uptime_s is not None and master.uptime_s is not None and node.uptime_s < master.uptime_s
