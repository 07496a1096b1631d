# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""What every change of membership requires: one master that answers, that all Sentinels report, and that no failover is moving.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable

from .._checks.access import node_check
from .._checks.result import critical, refuse
from .._checks.sentinels import check_master_known, check_sentinels_agree, check_sentinels_reachable
from .._model.address import Address
from .._model.errors import failure
from .._model.snapshot import SentinelView, Snapshot


def require_known_master(snapshot: Snapshot) -> None:
    """Refuse unless a Sentinel answers and monitors the master.

    Raises:
        RefusedError: None does.
    """
    if not snapshot.monitoring_sentinels:
        raise refuse(critical([*check_sentinels_reachable(snapshot, None), *check_master_known(snapshot)]))


def require_stable_master(snapshot: Snapshot) -> Address:
    """Return the master, as the Sentinels report it.

    Raises:
        RefusedError: The master is unknown, disputed, down, or being moved.
    """
    require_known_master(snapshot)
    if why := instability(snapshot.monitoring_sentinels):
        raise failure("master_unstable", f"{snapshot.master_name}: {why}")
    if disputed := critical(check_sentinels_agree(snapshot)):
        raise refuse(disputed)
    address = snapshot.master_address
    node = snapshot.node(address)
    if address is not None and node is not None and not node.reachable:
        raise refuse([node_check(snapshot, address, node.error, node.error_code)])
    if address is None or node is None or not node.is_master:
        raise failure(
            "master_unstable", f"the Sentinels report {address} for {snapshot.master_name}, which is not a master"
        )
    return address


def instability(views: Iterable[SentinelView]) -> str:
    """Why the Sentinels may be about to move a master; empty if none of them shows a reason."""
    for view in views:
        if view.master is not None and view.master.failover_in_progress:
            return f"Sentinel {view.address} has a failover in progress"
        if view.master is not None and view.master.flags & {"s_down", "o_down"}:
            return f"Sentinel {view.address} reports the master {view.master.address} as down"
    return ""


def shown_replicas(snapshot: Snapshot) -> list[Address]:
    """The replicas in the master's INFO, from which alone a Sentinel learns of replicas."""
    master = snapshot.node(snapshot.master_address)
    attached = master.replication.attached if master is not None and master.replication is not None else ()
    # A program that only reads the stream of changes attaches with port 0.
    return [replica.address for replica in attached if replica.address.port]
