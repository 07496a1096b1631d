# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks many masters in one run, each as ``health_check`` does before a move.

The Sentinels are asked once for all of them.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

from .._checks.context import BEFORE, Thresholds
from .._client.clock import Clock
from .._client.polling import polling_loop
from .._client.pool import ConnectionPool
from .._client.snapshots import take_snapshot, take_snapshots, watched_masters, with_hellos, with_settings
from .._health.main import examine, planned
from .._health.probes import probed_context
from .._info.output import require_master
from .._model.deliberate import MAY_BE_DELIBERATE
from .._model.request import Request
from .._model.snapshot import Snapshot
from .._plan.reconnection import RECONNECT_POLL_S, RECONNECT_WAIT_S, awaits_reconnection
from .._state.commands import PROBED_COMMANDS
from .rows import Examined, with_outage, with_restart

MASTERS_IN_PARALLEL = 24
"""How many masters are checked at a time.

Each check waits a quarter of a second to measure the write rate, and holds up to two connections per node.
"""


def examine_one(pool: ConnectionPool, master_name: str, thresholds: Thresholds) -> Examined:
    """Query the servers of one master, run the health checks, and return the findings.

    Raises:
        RefusedError: No Sentinel can be asked, or none knows this master.
    """
    snapshot = take_snapshot(pool, master_name, PROBED_COMMANDS)
    require_master(snapshot)
    return _examine_snapshot(pool, snapshot, thresholds)


def examine_all(pool: ConnectionPool, thresholds: Thresholds) -> dict[str, Examined]:
    """Run the health checks for every master that the Sentinels monitor, and return the findings by master name.

    Raises:
        RefusedError: No Sentinel can be asked.
    """

    def examine_next(snapshot: Snapshot) -> Examined:
        name = snapshot.master_name
        with closing(pool.another()) as own:
            whole = with_hellos(own, with_settings(own, {name: snapshot}, PROBED_COMMANDS, keep_open=True)[name])
            return _examine_snapshot(own, whole, thresholds)

    snapshots = take_snapshots(pool, watched_masters(pool), settings=False, probe=True)
    for snapshot in snapshots.values():
        require_master(snapshot)
    with ThreadPoolExecutor(MASTERS_IN_PARALLEL) as executor:
        return dict(zip(snapshots, executor.map(examine_next, snapshots.values())))


def _wait_for_reconnection(pool: ConnectionPool, snapshot: Snapshot) -> Snapshot:
    """Wait briefly while a Sentinel reconnects to a healthy replica, and return the latest snapshot.

    For up to a second after a switchover, Sentinel has no connection to the old master. That is not a network fault.
    """
    name = snapshot.master_name
    for attempt, _waited_s in enumerate(polling_loop(Clock(), RECONNECT_POLL_S, RECONNECT_WAIT_S)):
        if attempt:
            snapshot = take_snapshot(pool, name, PROBED_COMMANDS)
            require_master(snapshot)
        if not awaits_reconnection(snapshot, Request(name)):
            break
    return snapshot


def _examine_snapshot(pool: ConnectionPool, snapshot: Snapshot, thresholds: Thresholds) -> Examined:
    snapshot = _wait_for_reconnection(pool, snapshot)
    context = probed_context(pool, snapshot, Clock(), BEFORE, thresholds)
    checks = [check for check in examine(context, BEFORE) if check.name not in MAY_BE_DELIBERATE]
    return Examined(context, with_restart(snapshot, with_outage(snapshot, checks)), planned(context))
