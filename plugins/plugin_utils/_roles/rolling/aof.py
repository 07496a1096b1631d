# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds the nodes whose append-only file must be complete before rolling maintenance takes the next hosts down.

A node writes that file anew after a full resync. Until then it ignores SIGTERM, and would restart with its old data.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field

from ....module_utils._model.abridged import abridged
from ....module_utils._model.aof import ROUNDING_S
from ....module_utils._model.condition import Condition
from ..._common.host_match import host_part
from ..._records.health import Topology
from .batch import Takedown

_WORKING = (Condition.MASTER, Condition.IN_SYNC, Condition.BEHIND)


@dataclass(frozen=True)
class _Rewrite:
    """A rewrite that was seen running.

    Attributes:
        began_s: The node's uptime when it began.
        history: The node's run id, and the full resyncs in its deployment. A resync aborts a rewrite without an error.
    """

    began_s: int
    history: tuple[str, int]

    def follows(self, earlier: _Rewrite) -> bool:
        return self.history == earlier.history and self.began_s > earlier.began_s + ROUNDING_S


@dataclass(frozen=True)
class Files:
    """What the polls so far have shown of the nodes' append-only files.

    Attributes:
        complete: The nodes that were seen without a rewrite, or have finished one, and have not lost their link since.
            Their further rewrites are routine. A busy node may never be without one.
        rewrites: For the other nodes, the first rewrite that was seen.
    """

    complete: frozenset[str] = frozenset()
    rewrites: Mapping[str, _Rewrite] = field(default_factory=dict)

    def after(self, topology: Topology) -> Files:
        """Return what is known after one more poll."""
        complete, rewrites = set(), {}
        for view in topology.masters.values():
            full_resyncs = sum(row.full_resyncs for row in view.nodes)
            for row in (row for row in view.nodes if row.state in _WORKING):
                if row.address in self.complete or not row.aof_rewriting:
                    complete.add(row.address)
                elif row.aof_rewrite_time_s is not None:
                    running = _Rewrite(row.uptime_s - row.aof_rewrite_time_s, (row.run_id, full_resyncs))
                    first = self.rewrites.get(row.address, running)
                    if running.follows(first) and row.aof_last_rewrite_status == "ok":
                        complete.add(row.address)
                    else:
                        rewrites[row.address] = first if first.history == running.history else running
                elif row.address in self.rewrites:
                    rewrites[row.address] = self.rewrites[row.address]
        return Files(frozenset(complete), rewrites)


def unfinished_files(topology: Topology, plan: Takedown, complete: Collection[str]) -> list[str]:
    """Return the nodes that are rewriting their append-only file, and are about to be stopped or promoted.

    A switchover without a target prefers a replica whose file is complete, so one such replica is enough. The
    rewrites of the nodes in ``complete`` do not count.
    """
    found = []
    for name, view in topology.masters.items():
        nodes = [row for row in view.nodes if not row.foreign]
        writing = [row for row in nodes if row.aof_rewriting and row.address not in complete]
        stopping = [row for row in nodes if host_part(row.address) in plan.avoid]
        found += [row.address for row in stopping if row in writing]
        if any(row.address == view.master for row in stopping):
            others = [row for row in nodes if row not in stopping and row.in_sync and row.replication.priority != 0]
            heirs = [row for row in others if row.address == plan.targets.get(name)] or others
            found += [row.address for row in heirs if all(heir in writing for heir in heirs)]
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
        f"the append-only file of {abridged(nodes)} was not seen to be complete within {waited_s:.0f} s. After a full "
        "resync, a node cannot stop or take over safely until it has written that file. Wait until its INFO shows"
        " aof_rewrite_in_progress:0 and aof_rewrite_scheduled:0, or raise rolling_timeout. If the rewrite fails, its"
        " log says why"
    )
