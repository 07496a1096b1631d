# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Defines ``Run``, the context that every step of a switchover receives.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping, Sequence
from contextlib import AbstractContextManager, contextmanager, nullcontext
from dataclasses import dataclass, field
from typing import Callable

from .._client.clock import Clock
from .._client.polling import polling_loop
from .._client.pool import ConnectionPool
from .._client.promotion_order import PromotionOrder
from .._client.timeline import Timeline
from .._model.address import Address
from .._model.entry_kinds import EntryKind
from .._model.errors import failure
from .._model.hello import LATEST_HELLO_MS
from .._model.replies import ClientRow, Event
from .._model.request import Request
from .._model.snapshot import Snapshot
from .._model.steps import Step
from .._plan.write_pause import RoundTrips
from .record import Record
from .stranded import Stranded
from .values import FenceSettings

REPORT_EVERY_S = 2.0
"""How often a run that waits reports what it waits for."""


Subscribe = Callable[[Address, Callable[[Address, float, Event], None]], None]
StepAside = Callable[[], AbstractContextManager[None]]


@dataclass(frozen=True)
class Shared:
    """Resources shared by switchovers that run in parallel, as in a drain. A standalone run uses the defaults.

    Attributes:
        snapshot: A recent snapshot, so that no server has to be queried again.
        listen: Subscribes to a Sentinel over a connection that all runs share. ``None`` if the run opens its own.
        write_pause: A context for the time in which writes are stopped and the module moves the master. Only one run at
            a time is inside it, so each write pause is as short as that of a single run.
        take_over: Hands the drain the job of disconnecting clients that reconnect to the old master. ``None`` if the
            run does that itself.
        masters_left: How many other masters the drain has yet to move.
        step_aside: A context for a long wait before writes are first stopped. Other masters are moved meanwhile.
    """

    snapshot: Snapshot | None = None
    listen: Subscribe | None = None
    write_pause: Callable[[], AbstractContextManager[object]] = nullcontext
    take_over: Callable[[Stranded], None] | None = None
    masters_left: int = 0
    step_aside: StepAside | None = None

    @property
    def is_alone(self) -> bool:
        """Return whether no other master is moved at the same time."""
        return self.listen is None


@dataclass
class Run:
    """The connections, options and mutable state of one switchover.

    Attributes:
        pool: The connections to nodes and Sentinels.
        request: The user's options.
        clock: The clock.
        timeline: The log of events that is shown to the user.
        stop_requested: Returns whether the user has cancelled the run. It is checked until writes are stopped.
        snapshot: The state of all Sentinels and nodes when the run began.
        record: What the result is made from.
        shared: What this run shares with runs that move other masters.
        unsubscribed: The Sentinels that send no events. ``None`` before the run has subscribed.
        round_trips: How far this host is from the servers. Zero where that was not measured.
        spare_epoch: The epoch to reserve together with the trigger. ``None`` if this host is near the servers.
        clients: The connections of the old master right before writes were stopped.
        checked_replid: The old master's replication id at that time. A restart or a promotion changes this id.
        prepared_orders: The ``REPLICAOF NO ONE`` and ``CLIENT KILL`` for each replica. ``steps/recheck.py`` builds
            them, so that ``steps/promote_by_module.py`` need not list connections while writes are stopped.
        sent_order: The last promotion that was sent. It is kept until the node's remaining old connections are closed.
        end_held_pause: Ends a ``CLIENT PAUSE`` that was kept on after the old master's demotion, and returns whether
            there was such a pause. Does nothing before the demotion.
        stranded: The clients that may come back to the old master. ``None`` before its connections are closed.
        refused_clients: The clients whose writes the old master still rejected when the run stopped waiting. ``None``
            if a drain keeps watching them.
        run_ids: The ``run_id`` of each replica when it caught up with the master. Only a later restart can lose data.
        announced_not_promoted: A replica that this run announced to the Sentinels, but that was never promoted. A
            ``+switch-master`` event for it does not mean that it was a master.
        restart_fences: The replicas that restarted during Sentinel's failover, each with the ``min-replicas-*`` values
            to restore. The values are empty if writes to that replica could not be blocked.
        demoted_after_restart: The replicas that this run demoted because they were masters after a restart.
    """

    pool: ConnectionPool
    request: Request
    clock: Clock
    timeline: Timeline
    stop_requested: Callable[[], bool] = lambda: False
    snapshot: Snapshot = field(default_factory=lambda: Snapshot("", (), ()))
    record: Record = field(default_factory=Record)
    shared: Shared = field(default_factory=Shared)
    unsubscribed: tuple[Address, ...] | None = None
    round_trips: RoundTrips = field(default_factory=RoundTrips)
    spare_epoch: int | None = None
    clients: Sequence[ClientRow] = ()
    checked_replid: str = ""
    prepared_orders: dict[Address, PromotionOrder] = field(default_factory=dict)
    sent_order: PromotionOrder | None = None
    end_held_pause: Callable[[], bool] = lambda: False
    stranded: Stranded | None = None
    refused_clients: tuple[ClientRow, ...] | None = ()
    run_ids: dict[Address, str] = field(default_factory=dict)
    announced_not_promoted: Address | None = None
    restart_fences: dict[Address, FenceSettings] = field(default_factory=dict)
    demoted_after_restart: tuple[Address, ...] = ()

    @contextmanager
    def step(self, step: Step) -> Iterator[None]:
        """Run the ``with`` block as part of the switchover phase ``step``, and add its duration to that phase."""
        began_s = self.clock.now_s()
        self.record.enter_step(step.name)
        self.timeline.begin(step.name, at_s=began_s)
        try:
            yield
        finally:
            self.record.add_step_time(step.name, (self.clock.now_s() - began_s) * 1000)

    def polling_loop(
        self,
        interval_s: float | Callable[[float], float],
        timeout_s: float = math.inf,
        *,
        deadline_s: float = math.inf,
        strict: bool = False,
    ) -> Iterator[Wait]:
        """Yield once per attempt, sleeping ``interval_s`` in between, until the timeout or deadline.

        This can send ``CLIENT UNPAUSE``: before it sleeps, it ends a pause that is still held on the demoted master.

        Set ``pending`` on the yielded ``Wait`` to show the user what the run is waiting for. With ``strict``, no
        attempt begins once the time is up. See ``_client/polling.py`` for details.
        """
        wait = Wait(self)

        def before_sleep() -> None:
            # The switchover is delayed, so end the write pause instead of keeping clients blocked.
            self.end_held_pause()
            wait.report()

        for _waited_s in polling_loop(
            self.clock, interval_s, timeout_s, deadline_s=deadline_s, strict=strict, before_sleep=before_sleep
        ):
            yield wait
            wait.is_retry = True

    def note(self, text: str) -> None:
        """Add a note for the user to the result, unless the same note is already there."""
        self.record.note(text)

    def left(self, text: str) -> None:
        """Record unfinished work that the operator has to complete. This makes the run fail at its end."""
        self.record.leave(text)

    def left_or_noted(self, text: str) -> None:
        """Report ``text`` as unfinished work that fails the run, or as a note if the master did not move."""
        (self.left if self.record.moved else self.note)(text)

    def stop_if_requested(self) -> None:
        """Abort the run if the user has cancelled it.

        Raises:
            RefusedError: The run was cancelled.
        """
        if self.stop_requested():
            raise failure("interrupted", "the run was cancelled")

    def same_now(self, one: Address | None, other: Address | None) -> bool:
        """Return whether two addresses refer to the same server; ``False`` if either is ``None``.

        A host name that is not in the snapshot is resolved now.
        """
        if one is None or other is None:
            return False
        return self.snapshot.same(one, other) or self.pool.endpoint(one) == self.pool.endpoint(other)

    def run_id_of(self, address: Address) -> str:
        """Return the ``run_id`` that a node had when it caught up with the master, or else when this run began.

        Return an empty string if it is unknown.
        """
        known = self.snapshot.node(address)
        caught_up = (run_id for node, run_id in self.run_ids.items() if self.snapshot.same(node, address))
        return next(caught_up, known.run_id if known is not None else "")

    def allowance_ms(self, round_trips: int) -> float:
        """Return what to add to a limit against stalls for so many round trips.

        There is a cap, because the measurement may itself have stalled.
        """
        return round_trips * min(max(self.round_trips), LATEST_HELLO_MS)

    @property
    def sentinels(self) -> list[Address]:
        """Return the Sentinels that answered when the run began, and know this master."""
        return [view.address for view in self.snapshot.monitoring_sentinels]


class Wait:
    """Reports every two seconds what a run still waits for. The wait begins when the object is made.

    Every report is shown live. The result keeps fewer and fewer of them, so that a wait of a day does not fill it.

    Attributes:
        pending: What is waited for, or why it has not come. Nothing is reported while this is empty.
        is_retry: Whether the first attempt is over.
    """

    def __init__(self, run: Run, pending: str = "") -> None:
        self.pending = pending
        self.is_retry = False
        self._run = run
        self._began_s = run.clock.now_s()
        self._report_at_s = self._began_s + REPORT_EVERY_S
        self._keep_after_s = REPORT_EVERY_S

    @property
    def waited_s(self) -> float:
        return self._run.clock.now_s() - self._began_s

    def report(self) -> None:
        """Show the user ``pending``, the reason for the wait, if two seconds have passed since the last report."""
        now_s = self._run.clock.now_s()
        if not self.pending or now_s < self._report_at_s:
            return
        self._report_at_s = now_s + REPORT_EVERY_S
        waited_s = now_s - self._began_s
        kept = waited_s >= self._keep_after_s
        if kept:
            self._keep_after_s = 2 * waited_s
        self._run.timeline.add(EntryKind.WAITING, detail=self.pending, kept=kept)


def each(states: Mapping[Address, object], kind: str = "") -> str:
    """Format ``states`` as "address: state; address: state", with ``kind`` as a prefix of each address."""
    return "; ".join(f"{kind}{address}: {text}" for address, text in states.items())
