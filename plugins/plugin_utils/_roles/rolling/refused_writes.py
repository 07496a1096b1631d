# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which masters would refuse writes while a host is maintained.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ....module_utils._model.abridged import abridged
from ..._records.health import MasterView
from .groups import MasterGroup

MIN_REPLICAS = "min_replicas"


def refused_writes(masters: Mapping[str, MasterView], groups: Sequence[MasterGroup], hosts: Sequence[str]) -> str:
    """Say whose ``min-replicas-to-write`` could not be met while one of these hosts is down; empty if all could."""
    names = [
        group.name for group in groups if any(_has_too_few_replicas(masters[group.name], group, host) for host in hosts)
    ]
    return abridged(names) and (
        f"{abridged(names)} would refuse writes while a node is down, because fewer replicas would be in sync than "
        "min-replicas-to-write requires. Lower that setting for the maintenance (docs/guides/deployments.md#one-replica)."
    )


def _has_too_few_replicas(view: MasterView, group: MasterGroup, host: str) -> bool:
    staying = {node.address for node in group.nodes if node.host != host and node.is_eligible}
    may_be_master = {group.master} & staying or staying
    # A lag of 0 switches the setting off.
    demands = (
        row.min_replicas_to_write for row in view.nodes if row.address in may_be_master and row.min_replicas_max_lag_s
    )
    return bool(group.on([host])) and max(demands, default=0) > max(0, len(staying) - 1)
