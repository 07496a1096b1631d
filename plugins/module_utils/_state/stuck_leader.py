# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds a Sentinel whose failover is stuck because the node that it promoted has died.

The failover does not end while that node is down (``sentinelFailoverDetectEnd``). Meanwhile the Sentinel still monitors
the old master, so it does not help the others to declare the new one down.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from .._model.address import Address
from .._model.command_line import Remedy
from .._model.finding import Check, refusal
from .._model.replies import MasterEntry
from .._model.snapshot import Snapshot
from .next_commands import recover_command


def stuck_leader(snapshot: Snapshot, replies: Mapping[Address, tuple[MasterEntry, Address | None]]) -> Check | None:
    """Return a critical finding if a promoted node has died and Sentinel cannot replace it, otherwise ``None``.

    This happens if the Sentinel that runs the failover keeps waiting for that node, and the other Sentinels lack a
    quorum.

    Args:
        snapshot: Tells which addresses are one server.
        replies: For each Sentinel that answers: its entry of the master, and the master that it reports to clients.
    """
    for leader, (entry, master) in replies.items():
        if entry.failover_state != "reconf_slaves":
            continue
        others = {sentinel: row for sentinel, (row, _master) in replies.items() if snapshot.same(row.address, master)}
        if _are_too_few(list(others.values())):
            return refusal(
                "no_failover",
                f"The new master {master} is seen down, and Sentinel {leader} stays in the state reconf_slaves until"
                " that node is back. The other Sentinels that report that master are too few to replace it",
                Remedy(
                    "Do not wait for Sentinel. If the new master is stopped, do not start it yet: the replicas could"
                    " resync from it, and lose any write that it had not saved. To promote the most up-to-date node"
                    " that answers, run:",
                    recover_command(snapshot, list(replies)),
                ),
            )
    return None


def _are_too_few(rows: Sequence[MasterEntry]) -> bool:
    """Return whether these Sentinels all see their master down, but fall short of the quorum or of a majority."""
    # Sentinel also flags a master that answers, if it has long reported the role of a replica. Such a node has not
    # died.
    if not rows or not all("s_down" in row.flags and row.last_ok_ping_ms >= row.down_after_ms for row in rows):
        return False
    if len(rows) < rows[0].quorum:
        # If these Sentinels have a quorum all the same, a further Sentinel is alive, out of this host's reach.
        return not any(row.objectively_down for row in rows)
    return len(rows) <= (rows[0].known_peers + 1) // 2


def stuck_leader_in(snapshot: Snapshot) -> Check | None:
    """Return a critical finding if the snapshot shows a failover stuck on a dead new master, otherwise ``None``."""
    views = snapshot.monitoring_sentinels
    return stuck_leader(snapshot, {view.address: (view.master, view.current) for view in views if view.master})
