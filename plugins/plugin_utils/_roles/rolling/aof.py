# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds the nodes whose append-only file must be complete before rolling maintenance takes the next hosts down.

A node writes that file anew after a full resync. Until then it ignores SIGTERM, and would restart with its old data.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection

from ....module_utils._model.abridged import abridged
from ....module_utils._model.condition import Condition
from ..._common.host_match import host_part
from ..._common.results import Result
from ..._records.health import Topology

_WORKING = (Condition.MASTER, Condition.IN_SYNC, Condition.BEHIND)


def complete_files(topology: Topology, earlier: Collection[str] = ()) -> set[str]:
    """Return the nodes whose append-only file is complete, or was so ``earlier`` and that have not lost their link.

    A further rewrite of such a file is routine. The nodes of a busy host may never all be without one at the same time.
    """
    rows = (row for view in topology.masters.values() for row in view.nodes)
    return {row.address for row in rows if row.state in _WORKING and (row.address in earlier or not row.aof_rewriting)}


def unfinished_files(topology: Topology, step: Result, complete: Collection[str]) -> list[str]:
    """Return the nodes that are rewriting their append-only file, and are about to be stopped or promoted.

    ``step`` is the plan for the hosts that go down. A switchover without a target prefers a replica whose file is
    complete, so one such replica is enough. The rewrites of the nodes in ``complete`` do not count.
    """
    found = []
    for name, view in topology.masters.items():
        nodes = [row for row in view.nodes if not row.foreign]
        writing = [row for row in nodes if row.aof_rewriting and row.address not in complete]
        stopping = [row for row in nodes if host_part(row.address) in step["avoid"]]
        found += [row.address for row in stopping if row in writing]
        if any(row.address == view.master for row in stopping):
            others = [row for row in nodes if row not in stopping and row.in_sync and row.replication.priority != 0]
            heirs = [row for row in others if row.address == step["targets"].get(name)] or others
            found += [row.address for row in heirs if all(it in writing for it in heirs)]
    return found


def waiting_line(nodes: list[str], waited_s: float) -> str:
    """Return the progress line that says why the run waits."""
    return (
        f"{waited_s:7.1f} s  waits for the append-only file of {abridged(nodes)}:"
        " after a full resync, a node cannot stop or take over safely until it has written that file"
    )


def timeout_message(nodes: list[str], waited_s: float) -> str:
    """Return why the run stops before the maintenance of these hosts, and the remedy."""
    return (
        f"the append-only file of {abridged(nodes)} is still being written after {waited_s:.0f} s. After a full resync,"
        " a node cannot stop or take over safely until it has written that file. Wait until its INFO shows"
        " aof_rewrite_in_progress:0 and aof_rewrite_scheduled:0, or raise rolling_timeout. If the rewrite fails, its"
        " log says why"
    )
