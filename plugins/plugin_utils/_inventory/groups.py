# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides which groups of the inventory a host belongs to, and what they are called.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections.abc import Iterable

from .server_rows import MASTER, REPLICA, SENTINEL, ServerRow

FIXED_GROUPS = {MASTER: "redis_masters", REPLICA: "redis_replicas", SENTINEL: "redis_sentinels"}
PARTS = {MASTER: "master_of_", REPLICA: "replicas_of_", SENTINEL: "sentinels_of_"}


class GroupNameTakenError(ValueError):
    """Two different masters, deployments or sets of servers would get the same inventory group name."""


class Groups:
    """Builds inventory group names, and detects when two masters or deployments would get the same one."""

    def __init__(self, prefix: str) -> None:
        self._prefix = prefix
        self._taken = {name: f"every {role}" for role, name in FIXED_GROUPS.items()}
        self.parents: dict[str, str] = {}

    def of(self, row: ServerRow) -> Iterable[str]:
        """Yield the names of the inventory groups of which a server's host is a direct member."""
        if row["role"] is not None:
            yield FIXED_GROUPS[row["role"]]
        if row["deployment"]:
            yield self._of_deployment(row["deployment"])
        for name in row["master_names"]:
            yield self._of_part(row["deployment"], name, PARTS.get(row["role"], ""))

    def _of_part(self, deployment: str | None, name: str, part: str) -> str:
        """Register and return the group for the servers of master ``name`` that have one role, such as its replicas.

        ``part`` is the role's prefix, such as ``replicas_of_``. The group is a child of the master's group, which is
        returned instead if ``part`` is empty.
        """
        called = f"{deployment}_{name}" if deployment else name
        thing = f"master {name} of deployment {deployment}" if deployment else f"master {name}"
        whole = self._reserve_name(called, thing)
        if deployment:
            self.parents[whole] = self._of_deployment(deployment)
        if not part:
            return whole
        group = self._reserve_name(part + called, f"{part.replace('_', ' ')}{thing}")
        self.parents[group] = whole
        return group

    def _of_deployment(self, deployment: str) -> str:
        return self._reserve_name(deployment, f"deployment {deployment}")

    def _reserve_name(self, wanted: str, thing: str) -> str:
        group = re.sub(r"[^A-Za-z0-9_]", "_", self._prefix + wanted)
        if self._taken.setdefault(group, thing) != thing:
            raise GroupNameTakenError(f"The group {group} would stand for both {self._taken[group]} and {thing}")
        return group
