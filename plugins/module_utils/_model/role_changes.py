# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the statistics of a node show of its changes of role, and of the rewrites of its file. No server shows what its file says.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

from .address import Address
from .replies import parse_info


class RoleChanges(NamedTuple):
    """The commands that have succeeded on a node since its start, or since ``CONFIG RESETSTAT``.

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
        """Whether it is shown that no change of role was saved. After one rewrite nothing is shown: the counts have no order."""
        return self.has_changed and self.rewrites == 0


def would_save(nodes: Iterable[Address]) -> str:
    """The note of check mode on nodes whose roles a real run would save."""
    return f"{', '.join(map(str, nodes))} would be told to save its role with CONFIG REWRITE"


def parse_role_changes(text: str) -> RoleChanges:
    """Read the reply of ``INFO commandstats``."""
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
