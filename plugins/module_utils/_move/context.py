# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""One run: the services that its steps use, and the record that they fill.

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
from .._client.promotion import PromotionOrder
from .._client.timeline import Timeline
from .._model.address import Address
from .._model.entry_kinds import EntryKind
from .._model.errors import failure
from .._model.replies import ClientRow, Event
from .._model.request import Request
from .._model.snapshot import Snapshot
from .._model.steps import Step
from .record import Record
from .stranded import Stranded
from .values import FenceSettings

REPORT_EVERY_S = 2.0
"""How often a run that waits reports what it waits for."""


Subscribe = Callable[[Address, Callable[[Address, float, Event], None]], None]


@dataclass(frozen=True)
class Shared:
    """What a run shares with runs that move other masters at the same time. A single run shares nothing.

    Attributes:
        snapshot: A recent snapshot, so that nobody has to be asked again.
        listen: Subscribes to a Sentinel over a connection that all runs share. ``None`` if the run opens its own.
        write_pause: A context for the time in which writes are stopped and the module moves the master. Only one run at a time is
            inside it, so each write pause is as short as that of a single run.
        take_over: Takes over the waiting for clients that come back to the old master. ``None`` if the run waits itself.
    """

    snapshot: Snapshot | None = None
    listen: Subscribe | None = None
    write_pause: Callable[[], AbstractContextManager[object]] = nullcontext
    take_over: Callable[[Stranded], None] | None = None

    @property
    def is_alone(self) -> bool:
        """Whether no other master is moved at the same time."""
        return self.listen is None


@dataclass
class Run:
    """What every step of a run needs.

    Attributes:
        pool: The clients.
        request: What the caller asks for.
        clock: The clock.
        timeline: The timeline, which gets the entries.
        stop_requested: Whether the user wants the run to end. It is asked until the fence goes up.
        snapshot: What everybody said when the run began.
        record: What the result is made from.
        shared: What this run shares with runs that move other masters.
        unsubscribed: The Sentinels that send no events. ``None`` before the run has subscribed.
        clients: The connections of the old master right before the fence.
        checked_replid: Its replication id then. A master draws a new one whenever it starts, or is promoted.
        prepared_orders: The order that promotes a replica, with the connections that it had right before the fence.
        sent_order: The last order to promote, until the connections that it left open are closed.
        end_held_pause: Ends the pause on the old master if it is held beyond the demotion, and returns whether it was. Before that it does nothing.
        stranded: The clients that may come back to the old master. ``None`` before its connections are closed.
        refused_clients: Those that it still refused when the run gave up on them. ``None`` if a drain goes on watching.
        run_ids: The run id of each candidate when it was seen to have caught up. A restart before that has cost it nothing.
        announced_in_vain: A replica that a hello of this move named, and that was not promoted. Sentinel's ``+switch-master`` to it shows no master.
        restart_fences: The replicas that have restarted while Sentinel promoted, each with the settings to restore. Empty ones if it is not fenced.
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
    clients: Sequence[ClientRow] = ()
    checked_replid: str = ""
    prepared_orders: dict[Address, PromotionOrder] = field(default_factory=dict)
    sent_order: PromotionOrder | None = None
    end_held_pause: Callable[[], bool] = lambda: False
    stranded: Stranded | None = None
    refused_clients: tuple[ClientRow, ...] | None = ()
    run_ids: dict[Address, str] = field(default_factory=dict)
    announced_in_vain: Address | None = None
    restart_fences: dict[Address, FenceSettings] = field(default_factory=dict)

    @contextmanager
    def step(self, step: Step) -> Iterator[None]:
        """Run the ``with`` block as part of a step, and add its time to that step."""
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
        """The loop of ``_client/polling.py`` on the clock of this run. It reports what the caller puts into ``Wait.pending``."""
        wait = Wait(self)

        def before_sleep() -> None:
            # A run that has to wait is late, and clients must not wait with it.
            self.end_held_pause()
            wait.report()

        for _waited_s in polling_loop(
            self.clock, interval_s, timeout_s, deadline_s=deadline_s, strict=strict, before_sleep=before_sleep
        ):
            yield wait
            wait.is_retry = True

    def note(self, text: str) -> None:
        """Add a note: something that the caller should know. A note that is there already is not repeated."""
        self.record.note(text)

    def left(self, text: str) -> None:
        """Add something that is left to do."""
        self.record.leave(text)

    def left_or_noted(self, text: str) -> None:
        """Add something that is left to do. If the master was not moved, it is only a note."""
        (self.left if self.record.moved else self.note)(text)

    def stop_if_requested(self) -> None:
        """End the run here if the user wants it to end.

        Raises:
            RefusedError: The user wants it to end.
        """
        if self.stop_requested():
            raise failure("interrupted", "the run was cancelled")

    def same_now(self, one: Address | None, other: Address | None) -> bool:
        """Whether two addresses are one server. A name that is not in the snapshot is resolved now."""
        if one is None or other is None:
            return False
        return self.snapshot.same(one, other) or self.pool.endpoint(one) == self.pool.endpoint(other)

    def run_id_of(self, address: Address) -> str:
        """The run id of a node when it caught up, or else when the run began. Empty if it is not known."""
        known = self.snapshot.node(address)
        caught_up = (run_id for it, run_id in self.run_ids.items() if self.snapshot.same(it, address))
        return next(caught_up, known.run_id if known is not None else "")

    @property
    def sentinels(self) -> list[Address]:
        """The Sentinels that answered when the run began, and know this master."""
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
        """Report what is waited for, if two seconds have passed since the last report."""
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
    """The state of each of several servers, as one text for a person. ``kind`` stands before each address."""
    return "; ".join(f"{kind}{address}: {text}" for address, text in states.items())
