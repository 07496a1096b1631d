# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""Checks that the master is reachable, agreed on and not failing over, before servers are added or removed.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import contextmanager

from .._checks.diagnosis import diagnosed
from .._checks.sentinels import check_master_known, check_sentinels_agree, check_sentinels_reachable
from .._model.address import Address
from .._model.condition import Condition
from .._model.errors import RefusedError, failure
from .._model.finding import Check, critical, refuse
from .._model.snapshot import NodeView, SentinelView, Snapshot
from .._state.access import node_check
from .._state.deployment_state import Situation, deployment_state
from .._state.node_state import SILENT, NodeState, node_state

_ANY_LAG_BYTES = 2**63


def require_known_master(snapshot: Snapshot) -> None:
    """Refuse unless a Sentinel answers and monitors the master.

    Raises:
        RefusedError: None does.
    """
    if not snapshot.monitoring_sentinels:
        raise refuse(critical([*check_sentinels_reachable(snapshot, None), *check_master_known(snapshot)]))


def require_stable_master(snapshot: Snapshot) -> Address:
    """Return the master's address, after checking that the Sentinels agree on it and no failover is in progress.

    Raises:
        RefusedError: The master is unknown, disputed, down, or being moved.
    """
    require_known_master(snapshot)
    if why := instability(snapshot.monitoring_sentinels):
        raise failure("master_unstable", f"{snapshot.master_name}: {why}")
    if disputed := critical(check_sentinels_agree(snapshot)):
        raise refuse(disputed)
    address = snapshot.master_address
    if address is None:
        raise failure("master_unstable", f"the Sentinels report no master for {snapshot.master_name}")
    state = node_state(snapshot, address)
    if state.condition in SILENT:
        raise refuse([unreachable_check(snapshot, state)])
    if state.condition == Condition.DEMOTED or deployment_state(snapshot).situation == Situation.NO_MASTER:
        raise failure("master_unstable", f"{snapshot.master_name}: {address} {state.cause}")
    return address


def unreachable_check(snapshot: Snapshot, state: NodeState) -> Check:
    """Return the failed check for a node that could not be asked."""
    node = snapshot.node(state.address) or NodeView(state.address, error=state.cause, error_code="unreachable")
    return node_check(snapshot, node)


@contextmanager
def diagnosing(snapshot: Snapshot) -> Iterator[None]:
    """Catch a ``RefusedError`` from the ``with`` block, and raise it again with the deployment's state put first.

    That state, such as a split brain, is added only if the deployment does not have exactly one working master.
    """
    try:
        yield
    except RefusedError as error:
        raise diagnosed(snapshot, error) from error


def is_linked(snapshot: Snapshot, address: Address) -> bool:
    """Return whether a replica is in sync, ignoring lag, because a busy replica may briefly be far behind."""
    return node_state(snapshot, address, max_lag_bytes=_ANY_LAG_BYTES).in_sync


def instability(views: Iterable[SentinelView]) -> str:
    """Return a message if a Sentinel sees the master down or is failing it over, or else an empty string."""
    for view in views:
        if view.master is not None and view.master.failover_in_progress:
            return f"Sentinel {view.address} has a failover in progress"
        if view.master is not None and view.master.flags & {"s_down", "o_down"}:
            return f"Sentinel {view.address} reports the master {view.master.address} as down"
    return ""


def shown_replicas(snapshot: Snapshot) -> list[Address]:
    """Return the replicas in the master's ``INFO``, which is Sentinel's only way to discover replicas."""
    master = snapshot.node(snapshot.master_address)
    attached = master.replication.attached if master is not None and master.replication is not None else ()
    # A program that only reads the stream of changes attaches with port 0.
    return [replica.address for replica in attached if replica.address.port]
