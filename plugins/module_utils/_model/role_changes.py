# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Infers from a node's command statistics whether it has saved its role. No command shows the file's contents.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection
from typing import NamedTuple

from .address import Address
from .replies import parse_info
from .wording import with_verb

WOULD_SAVE = "would be told to save"
"""The words by which a report recognizes the note of :func:`would_save`."""


class RoleChanges(NamedTuple):
    """Counts of a node's successful role changes and config rewrites, since its start or ``CONFIG RESETSTAT``.

    Attributes:
        by_clients: ``REPLICAOF`` and ``FAILOVER``.
        by_sentinels: ``SLAVEOF``. In the same transaction Sentinel sends ``CONFIG REWRITE`` and closes the connections.
        rewrites: ``CONFIG REWRITE``. ``None`` before Redis 7.0, which counts all subcommands of ``CONFIG`` as one.
    """

    by_clients: int
    by_sentinels: int
    rewrites: int | None

    @property
    def has_changed(self) -> bool:
        return bool(self.by_clients or self.by_sentinels)

    @property
    def is_unsaved(self) -> bool:
        """Return whether the node has changed its role and has certainly never run ``CONFIG REWRITE``.

        False after any rewrite, because the counters do not show whether it came before or after the change.
        """
        return self.has_changed and self.rewrites == 0


def would_save(nodes: Collection[Address]) -> str:
    """Return the check-mode note that a real run would send ``CONFIG REWRITE`` to these nodes."""
    who = with_verb(nodes, f"{WOULD_SAVE} its role", f"{WOULD_SAVE} their roles")
    return f"{who} with CONFIG REWRITE"


def parse_role_changes(text: str) -> RoleChanges:
    """Count a node's successful role changes and configuration rewrites in its ``INFO commandstats``."""
    rows = parse_info(text)

    def succeeded(command: str) -> int:
        fields = (field.partition("=") for field in rows.get(f"cmdstat_{command}", "").split(","))
        counts = {name: int(value) for name, _sign, value in fields if value.isdecimal()}
        return counts.get("calls", 0) - counts.get("failed_calls", 0)

    return RoleChanges(
        by_clients=succeeded("replicaof") + succeeded("failover"),
        by_sentinels=succeeded("slaveof"),
        rewrites=None if "cmdstat_config" in rows else succeeded("config|rewrite"),
    )
