# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks many masters in one run, each as ``health_check`` does.

The Sentinels are asked once for all of them.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import replace
from typing import Any, Callable, TypeVar

from .._checks.announced_name import ANNOUNCED_NAME
from .._checks.config_files import FAILING_STARTS
from .._checks.context import BEFORE, CheckContext, Thresholds
from .._checks.diagnosis import diagnose
from .._checks.refused_clients import refused_write_warnings, replicas_that_have_refused
from .._client.clock import Clock
from .._client.polling import polling_loop
from .._client.pool import ConnectionPool
from .._client.snapshots import Probe, take_snapshot, take_snapshots, watched_masters, with_hellos, with_settings
from .._health.blockers import (
    list_blocking_settings,
    list_nodes_without_config_set,
    list_promotion_blockers,
    list_skipped_writes,
    masters_usage,
)
from .._health.main import examine, may_recover, planned
from .._health.probes import count_refusals, probed_context
from .._info.output import deployment_view, require_master
from .._model.deliberate import MAY_BE_DELIBERATE
from .._model.errors import FailoverError
from .._model.finding import OK, WARNING, Check
from .._model.request import Request
from .._model.snapshot import Snapshot
from .._plan.reconnection import RECONNECT_POLL_S, RECONNECT_WAIT_S, awaits_reconnection
from .._state.commands import PROBED_COMMANDS
from .rows import Examined, with_outage, with_restart

MASTERS_IN_PARALLEL = 24
"""How many masters are checked at a time.

Each check waits a quarter of a second to measure the write rate, and holds up to two connections per node.
"""
REFUSALS_COUNTED_S = 1.5
"""How long a replica that has ever refused a write is watched. That finds a client which writes once a second."""
RETRY_AFTER_S = 0.25
_T = TypeVar("_T")

_ONLY_WARN = (*FAILING_STARTS, ANNOUNCED_NAME)
"""Checks that refuse a switchover, but that users may waive for good. The status takes no waivers."""


def examine_one(pool: ConnectionPool, master_name: str, thresholds: Thresholds) -> Examined:
    """Query the servers of one master, run the health checks, and return the findings.

    Raises:
        RefusedError: No Sentinel can be asked, or none knows this master.
    """
    snapshot = take_snapshot(pool, master_name, PROBED_COMMANDS)
    require_master(snapshot)
    return _examine_snapshot(pool, snapshot, thresholds, Clock().now_s() + REFUSALS_COUNTED_S)


def examine_all(pool: ConnectionPool, thresholds: Thresholds) -> dict[str, Examined]:
    """Run the health checks for every master that the Sentinels monitor, and return the findings by master name.

    Raises:
        RefusedError: No Sentinel can be asked.
    """
    snapshots = take_snapshots(pool, watched_masters(pool), settings=False, probe=True)
    for snapshot in snapshots.values():
        require_master(snapshot)
    # All masters share one wait. In an outage there is none, because ``recover`` begins with the status.
    counted_until_s = Clock().now_s() + (0 if any(map(diagnose, snapshots.values())) else REFUSALS_COUNTED_S)
    return _for_each(
        pool,
        snapshots,
        PROBED_COMMANDS,
        lambda own, snapshot: _examine_snapshot(own, snapshot, thresholds, counted_until_s),
    )


def check_many(
    pool: ConnectionPool,
    thresholds: Thresholds,
    master_names: Sequence[str],
    phase: str,
    patience_s: float,
    with_probes: bool = True,
) -> list[dict[str, Any]]:
    """Return for each master what a rolling maintenance reads from the result of ``health_check``.

    The comparison of a replica with its master needs no live tests, which take a quarter of a second at least.
    """
    probe = PROBED_COMMANDS if phase == BEFORE else {}

    def check(own: ConnectionPool, snapshot: Snapshot) -> dict[str, Any]:
        try:
            for attempt, _waited_s in enumerate(polling_loop(Clock(), RETRY_AFTER_S, patience_s)):
                snapshot = take_snapshot(own, snapshot.master_name, probe) if attempt else snapshot
                require_master(snapshot)
                context = CheckContext(snapshot, thresholds=thresholds)
                context = probed_context(own, snapshot, Clock(), phase, thresholds) if with_probes else context
                checks = examine(context, phase)
                if not may_recover(checks):
                    break
        except FailoverError as error:
            return {"msg": error.sentence}
        return {
            "checks": [check.as_row() for check in checks],
            "promotion_blockers": list_promotion_blockers(context),
            "blocking_settings": list_blocking_settings(context),
            "without_config_set": list_nodes_without_config_set(context),
            "usage": masters_usage(context),
            "skipped_writes": list_skipped_writes(context),
            "snapshot": deployment_view(snapshot),
        }

    return list(_for_each(pool, take_snapshots(pool, master_names, settings=False, probe=True), probe, check).values())


def _for_each(
    pool: ConnectionPool,
    snapshots: Mapping[str, Snapshot],
    probe: Probe,
    work: Callable[[ConnectionPool, Snapshot], _T],
) -> dict[str, _T]:
    """Complete each snapshot with the nodes' settings, and call ``work`` on it with connections of its own."""

    def work_on(name: str) -> _T:
        with closing(pool.another()) as own:
            whole = with_settings(own, {name: snapshots[name]}, probe, keep_open=True)[name]
            return work(own, with_hellos(own, whole))

    with ThreadPoolExecutor(MASTERS_IN_PARALLEL) as executor:
        return dict(zip(snapshots, executor.map(work_on, snapshots)))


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


def _refused_writes(pool: ConnectionPool, context: CheckContext, counted_until_s: float) -> list[Check]:
    """Return a warning for each replica that refuses writes now. Only a counter that is not 0 causes a wait."""
    if diagnose(context.snapshot):
        return []  # The clients may have no master to go to.
    if replicas := replicas_that_have_refused(context):
        clock = Clock()
        clock.sleep(max(0.0, counted_until_s - clock.now_s()))
        context = replace(context, probes=replace(context.probes, refusals=count_refusals(pool, replicas)))
    return refused_write_warnings(context)


def _examine_snapshot(
    pool: ConnectionPool, first: Snapshot, thresholds: Thresholds, counted_until_s: float
) -> Examined:
    clock = Clock()
    began_s = clock.now_s()
    snapshot = _wait_for_reconnection(pool, first)
    if snapshot is not first:
        # The count begins with the snapshot.
        counted_until_s += clock.now_s() - began_s
    context = probed_context(pool, snapshot, clock, BEFORE, thresholds)
    checks = [check for check in examine(context, BEFORE) if check.name not in MAY_BE_DELIBERATE]
    checks = [
        replace(check, status=WARNING) if check.name in _ONLY_WARN and check.status != OK else check for check in checks
    ]
    checks += _refused_writes(pool, context, counted_until_s)
    return Examined(context, with_restart(snapshot, with_outage(snapshot, checks)), planned(context))
