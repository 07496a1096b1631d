# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The step ``discover``: takes the snapshot, and subscribes to the events of the Sentinels.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._client.snapshots import take_snapshot
from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.errors import LinkError
from ..._model.snapshot import Snapshot
from ..._model.steps import DISCOVER
from ..._plan.reconnection import RECONNECT_POLL_S, RECONNECT_WAIT_S, awaits_reconnection
from ..._plan.unfinished import find_partial_announcement
from ..._state.commands import PROBED_COMMANDS
from ..context import Run

SPREAD_WAIT_S = 5.0
"""Sentinels tell each other every two seconds who the master is.

A Sentinel that has just started must connect first.
"""
HELLO_POLL_S = 0.25


def discover(run: Run, listen: bool) -> None:
    """Query all Sentinels and nodes, and store their state in ``run.snapshot``.

    With ``listen``, also subscribe to the events of the Sentinels.
    """
    with run.step(DISCOVER):
        run.snapshot = snapshot_when_reconnected(run, _snapshot_when_all_know(run))
        run.record.discovered(run.snapshot)
        if listen and run.unsubscribed is None:
            run.unsubscribed = _listen(run)


def _snapshot_when_all_know(run: Run) -> Snapshot:
    """Return the state of all Sentinels and nodes, after letting the news of a recent failover spread.

    If only some Sentinels report ``expected_master`` as the master, wait for the rest, which takes up to two seconds.
    """
    snapshot = run.shared.snapshot or take_new_snapshot(run)
    for wait in run.polling_loop(HELLO_POLL_S, SPREAD_WAIT_S):
        snapshot = take_new_snapshot(run) if wait.is_retry else snapshot
        announced = find_partial_announcement(snapshot)
        if not announced or not snapshot.same(run.request.expected_master, announced.promoted):
            break
        run.stop_if_requested()
        wait.pending = "not every Sentinel has heard of the master yet"
    return snapshot


def snapshot_when_reconnected(run: Run, snapshot: Snapshot) -> Snapshot:
    """Wait briefly while a Sentinel is reconnecting to a replica, and return an up-to-date snapshot.

    Return ``snapshot`` itself if none is reconnecting, or if it comes from a drain, which has already waited.
    """
    for wait in run.polling_loop(RECONNECT_POLL_S, RECONNECT_WAIT_S):
        snapshot = take_new_snapshot(run) if wait.is_retry else snapshot
        if snapshot is run.shared.snapshot or not awaits_reconnection(snapshot, run.request):
            break
        run.stop_if_requested()
        wait.pending = "a Sentinel is reconnecting to a replica, or has not yet seen its replication link come up"
    return snapshot


def take_new_snapshot(run: Run) -> Snapshot:
    """Take a new snapshot of all servers."""
    request = run.request
    also = [address for address in (request.target, request.expected_master) if address is not None]
    return take_snapshot(run.pool, request.master_name, PROBED_COMMANDS, also, (*request.avoid, *request.prefer))


def _listen(run: Run) -> tuple[Address, ...]:
    """Subscribe to the events of every Sentinel. Return the Sentinels for which that failed."""
    unsubscribed = []
    listen = run.shared.listen or run.pool.listen
    for address in run.sentinels:
        try:
            listen(address, run.timeline.add_event)
        except LinkError as error:
            unsubscribed.append(address)
            run.timeline.add(EntryKind.EVENTS_LOST, address, error.message)
            run.note(f"{error}; the run continues without that Sentinel's events")
    return tuple(unsubscribed)
