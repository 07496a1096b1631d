# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Moves many masters away from some hosts. Each master is moved by a run of its own.

All servers are asked once for all masters, and all runs share one connection to each Sentinel for its events. This
module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import queue
import threading
from collections.abc import Iterator, Mapping, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import closing, contextmanager
from dataclasses import dataclass, field, replace
from typing import Any, Callable

from .._client.clock import Clock
from .._client.config_file import read_role_changes
from .._client.polling import polling_loop
from .._client.pool import ConnectionPool
from .._client.snapshots import take_snapshots, watched_masters, with_hellos, with_settings
from .._client.timeline import Timeline
from .._model.address import Address
from .._model.errors import LinkError, failure
from .._model.identity import own_nodes, unexplained_watchers
from .._model.outcome import Outcome
from .._model.replies import Event
from .._model.snapshot import Snapshot
from .._model.strategy import Strategy
from .._move.context import Run, Shared, StepAside
from .._move.main import fail_over
from .._move.record import Record
from .._move.result import tried_again
from .._move.stranded import Stranded
from .._plan.reconnection import RECONNECT_POLL_S, RECONNECT_WAIT_S, awaits_reconnection
from .._state.commands import PROBED_COMMANDS, may_rewrite
from .._state.hosts import servers_on
from .placement import DrainPlan, DrainRequest, Row, pace, plan_drain
from .result import Ended

MAX_SNAPSHOT_AGE_S = 20.0
"""The maximum age of a snapshot when a switchover begins. Vital checks are repeated just before writes pause."""

MAX_PREPARED = 16
"""How many masters may have raised priorities at once, unless ``max_parallel`` is 1 or more than this.

Each costs about ten connections, and a killed drain leaves their priorities for the next run to restore.
"""

STALE_SNAPSHOT_ERRORS = ("master_changed", "failover_started", "target_cordoned", "target_in_maintenance")
"""Errors that show that the shared snapshot is out of date: the master was moved, or a replica cordoned.

The move is tried again with a new one.
"""

EVENTS_LOST_CHANNEL = "events-lost"
"""The channel of the event that says that a Sentinel has closed the connection."""

OnEvent = Callable[[Address, float, Event], None]
OnEnded = Callable[[Ended], None]


def drain(
    pool: ConnectionPool,
    request: DrainRequest,
    clock: Clock,
    check_mode: bool = False,
    stop_requested: Callable[[], bool] = lambda: False,
    on_ended: OnEnded = lambda _ended: None,
) -> tuple[DrainPlan, dict[str, dict[str, Any]]]:
    """Switch over every master that runs on the hosts being drained. In check mode, only plan the switchovers.

    Args:
        pool: The connections to nodes and Sentinels.
        request: The options of the drain.
        clock: The clock.
        check_mode: Whether to change nothing.
        stop_requested: Whether the user wants the drain to end. Then no further move begins.
        on_ended: Called with each move that has ended, in the thread that made the move.

    Returns:
        The plan, and the result of each move that was made, by the name of the master.

    Raises:
        RefusedError: No Sentinel can be asked, or no server is on these hosts.
    """
    began_s = clock.now_s()
    snapshots = _snapshots_when_reconnected(pool, request, clock)
    asked_at_s = clock.now_s()
    plan = _with_unsaved_roles(pool, plan_drain(snapshots, request), snapshots)
    refused = any(row.refused for row in plan.rows)
    if check_mode or (refused and request.stop_on_failure):
        return plan, {}
    if any(row.plan and row.plan.strategy == Strategy.COORDINATED for row in plan.rows):
        # A coordinated failover needs a leader election. All masters share the Sentinels' epoch, so most concurrent
        # elections would fail.
        request = replace(request, max_parallel=1)
    moves = Moves(pool, request, clock, stop_requested, snapshots, asked_at_s, began_s, on_ended)
    # Interrupted moves come first: they may have left no master, and then writes are refused until they are finished.
    to_do = sorted((row for row in plan.rows if row.is_to_do or row.unsaved), key=lambda row: row.moves)
    return plan, moves.make(to_do)


def _with_unsaved_roles(pool: ConnectionPool, plan: DrainPlan, snapshots: Mapping[str, Snapshot]) -> DrainPlan:
    """Return the plan with ``unsaved`` filled in: the nodes whose role changed without a ``CONFIG REWRITE``.

    Only masters that need no other work are checked. If an earlier drain was killed right after a promotion, this may
    be the only trace.
    """

    def is_unsaved(address: Address) -> bool:
        with closing(pool.node(address)) as client:
            return read_role_changes(client).is_unsaved

    nodes = {
        row.name: [node.address for node in own_nodes(snapshots[row.name]) if may_rewrite(node)]
        for row in plan.rows
        if row.plan and not row.is_to_do and row.request.rewrite_config
        if servers_on(snapshots[row.name], row.request.avoid)
    }
    answers = pool.gather({address for addresses in nodes.values() for address in addresses}, is_unsaved)
    rows = (
        replace(row, unsaved=tuple(address for address in nodes.get(row.name, ()) if answers[address] is True))
        for row in plan.rows
    )
    return replace(plan, rows=tuple(rows))


def _snapshots_when_reconnected(pool: ConnectionPool, request: DrainRequest, clock: Clock) -> dict[str, Snapshot]:
    snapshots: dict[str, Snapshot] = {}
    for _waited_s in polling_loop(clock, RECONNECT_POLL_S, RECONNECT_WAIT_S):
        snapshots = take_drain_snapshots(pool, request)
        if not any(awaits_reconnection(snapshot, request.of(name)) for name, snapshot in snapshots.items()):
            break
    return snapshots


def take_drain_snapshots(pool: ConnectionPool, request: DrainRequest) -> dict[str, Snapshot]:
    """Query the Sentinels and nodes of every master that the drain considers, and return their state by master name.

    For masters with a server on a drained host, also read the settings and permissions that a switchover needs.
    """
    names = request.master_names or watched_masters(pool)
    hosts = [host for named in request.named_hosts.values() for host in named]
    snapshots = take_snapshots(pool, names, settings=False, probe=True, hosts=hosts, targets=request.targets)
    concerned = {name: snapshot for name, snapshot in snapshots.items() if servers_on(snapshot, request.hosts)}
    concerned = with_settings(pool, concerned, PROBED_COMMANDS)
    strange = {name: snapshot for name, snapshot in concerned.items() if unexplained_watchers(snapshot)}
    with ThreadPoolExecutor(max_workers=max(1, len(strange)), thread_name_prefix="hears") as executor:
        heard = dict(zip(strange, executor.map(lambda snapshot: with_hellos(pool, snapshot), strange.values())))
    return {**snapshots, **concerned, **heard}


def _was_called_off(result: Mapping[str, Any]) -> bool:
    return (result["outcome"], result["error"]) == (Outcome.REFUSED, "interrupted")


class Events:
    """Shares one event subscription per Sentinel among all switchovers, and routes each event by master name."""

    def __init__(self, pool: ConnectionPool) -> None:
        self._pool = pool
        self._lock = threading.Lock()
        self._heard: dict[Address, str] = {}
        self._runs: dict[str, dict[Address, OnEvent]] = {}

    def subscribe(self, master_name: str, sentinel: Address, on_event: OnEvent) -> None:
        """Call ``on_event`` for this Sentinel's events about ``master_name``, and for those that name no master.

        Raises:
            LinkError: The Sentinel sends no events to the module.
        """
        with self._lock:
            if sentinel not in self._heard:
                self._heard[sentinel] = self._open_subscription(sentinel)
            if self._heard[sentinel]:
                raise LinkError(str(sentinel), self._heard[sentinel])
            self._runs = {**self._runs, master_name: {**self._runs.get(master_name, {}), sentinel: on_event}}

    def _open_subscription(self, sentinel: Address) -> str:
        """Open the shared subscription to a Sentinel's events. Return the error message, or empty on success."""
        try:
            self._pool.listen(sentinel, self._dispatch_event)
        except LinkError as error:
            return error.message
        return ""

    def leave(self, master_name: str) -> None:
        """Unsubscribe from the events about this master."""
        with self._lock:
            self._runs = {name: listeners for name, listeners in self._runs.items() if name != master_name}

    def _dispatch_event(self, sentinel: Address, at_s: float, event: Event) -> None:
        if event.channel == EVENTS_LOST_CHANNEL:
            with self._lock:
                self._heard.pop(sentinel, None)
        runs = self._runs
        for name in [event.master_name] if event.master_name else list(runs):
            on_event = runs.get(name, {}).get(sentinel)
            if on_event is not None:
                on_event(sentinel, at_s, event)


@dataclass
class Moves:
    """Runs the switchovers of a drain, several at a time in worker threads.

    The workers stand in a line, and the first few have their turn. One that waits for Sentinel leaves the line.

    Attributes:
        pool: The shared connections for Sentinel events. Each thread also opens its own connections.
        request: The options of the drain.
        clock: The clock.
        stop_requested: Whether the user wants the drain to end.
        snapshots: The snapshot of each master, by name.
        asked_at_s: When the snapshots were complete, in monotonic seconds.
        began_s: When the drain began, in monotonic seconds.
        on_ended: Called with each move that has ended.
        results: The result of each move that has ended, by the name of the master.
    """

    pool: ConnectionPool
    request: DrainRequest
    clock: Clock
    stop_requested: Callable[[], bool]
    snapshots: Mapping[str, Snapshot]
    asked_at_s: float
    began_s: float
    on_ended: OnEnded
    results: dict[str, dict[str, Any]] = field(default_factory=dict)

    def make(self, rows: Sequence[Row]) -> dict[str, dict[str, Any]]:
        """Run the planned switchovers, and return their results by master name. Those never started are omitted."""
        self._events = Events(self.pool)
        self._write_pause = threading.Lock()
        self._failed = threading.Event()
        self._turn = threading.Condition()
        self._line: list[int] = []
        self._at_once = most = self.request.max_parallel
        self._network_ms = 0.0
        self._count = len(rows)
        self._waiting: queue.SimpleQueue[Row] = queue.SimpleQueue()
        for row in rows:
            self._waiting.put(row)
        self._sending_away: list[tuple[str, Future[str]]] = []
        self._senders = ThreadPoolExecutor(max_workers=max(1, len(rows)), thread_name_prefix="sends away")
        self._movers = ThreadPoolExecutor(max(most, MAX_PREPARED) if most > 1 else 1, thread_name_prefix="moves")
        self._workers: list[Future[None]] = []
        with self._senders, self._movers:
            self._workers += [self._movers.submit(self._work) for _row in rows[:most]]
            for worker in self._workers:  # The list grows whenever a worker steps aside.
                worker.result()
        for name, sending in self._sending_away:
            self.results[name]["notes"] += filter(None, [sending.result()])
        return self.results

    def _disconnect_clients_in_background(self, name: str, stranded: Stranded) -> None:
        """Disconnect the clients left on an old master in the background, so that the next switchover need not wait."""
        self._sending_away.append((name, self._senders.submit(self._disconnect_clients, stranded)))

    def _disconnect_clients(self, stranded: Stranded) -> str:
        with closing(self.pool.another()) as pool:
            return stranded.wait(pool.node, self.stop_requested, lambda: None)

    def _work(self) -> None:
        with closing(self.pool.another()) as pool:
            while self._work_on_next(pool):
                pass

    def _work_on_next(self, pool: ConnectionPool) -> bool:
        """Wait for a turn, and switch over the next queued master. Return whether the worker should continue."""
        self._take_turn()
        busy_ms: float | None = None
        try:
            if self._is_ending():
                return False
            row = self._waiting.get_nowait()
            result = self._move(pool, row)
            if row.moves and _was_called_off(result) and not result["changed"]:
                return False  # It is reported as not begun.
            self._record(row, result)
            if "recheck" in result["phases_ms"]:
                busy_ms = result["phases_ms"]["recheck"] - self._network_ms
            if result.get("failed"):
                self._failed.set()
            return True
        except queue.Empty:
            return False
        finally:
            self._end_turn(busy_ms)

    def _is_ending(self) -> bool:
        return self.stop_requested() or (self.request.stop_on_failure and self._failed.is_set())

    def _take_turn(self) -> None:
        with self._turn:
            if (worker := threading.get_ident()) not in self._line:
                self._line.append(worker)
                self._turn.wait_for(lambda: worker in self._line[: self._at_once])

    def _end_turn(self, busy_ms: float | None = None) -> None:
        with self._turn:
            self._line = [worker for worker in self._line if worker != threading.get_ident()]
            self._at_once = pace(self._at_once, self.request.max_parallel, busy_ms)
            self._turn.notify_all()

    @contextmanager
    def _step_aside(self) -> Iterator[None]:
        """Give the turn to another master for the ``with`` block. Call the move off if its next turn comes too late."""
        self._workers.append(self._movers.submit(self._work))
        self._end_turn()
        yield
        ready_s = self.clock.now_s()
        self._take_turn()
        if self._is_ending() or self.clock.now_s() - ready_s > MAX_SNAPSHOT_AGE_S:
            raise failure("interrupted", "the drain called this switchover off before it paused writes")

    def _record(self, row: Row, result: dict[str, Any]) -> None:
        with self._turn:
            self.results[row.name] = result
            at_ms = 1000 * (self.clock.now_s() - self.began_s)
            self.on_ended(Ended(at_ms, len(self.results), self._count, row, result))

    def _move(self, pool: ConnectionPool, row: Row) -> dict[str, Any]:
        is_good = row.moves and self.clock.now_s() - self.asked_at_s <= MAX_SNAPSHOT_AGE_S
        result = self._fail_over(pool, row, self.snapshots[row.name] if is_good else None, self._step_aside)
        is_stale = _was_called_off(result) and not self._is_ending()
        if is_stale or (is_good and result["error"] in STALE_SNAPSHOT_ERRORS):
            self._take_turn()
            result = tried_again(result, self._fail_over(pool, row))
        return result

    def _fail_over(
        self, pool: ConnectionPool, row: Row, snapshot: Snapshot | None = None, step_aside: StepAside | None = None
    ) -> dict[str, Any]:
        timeline = Timeline(self.clock)
        shared = Shared(
            snapshot=snapshot,
            listen=lambda sentinel, on_event: self._events.subscribe(row.name, sentinel, on_event),
            write_pause=lambda: self._write_pause,
            take_over=lambda stranded: self._disconnect_clients_in_background(row.name, stranded),
            masters_left=self._count - len(self.results) - 1,
            step_aside=step_aside,
        )
        run = Run(pool, row.request, self.clock, timeline, self.stop_requested, record=Record(), shared=shared)
        try:
            return fail_over(run)
        finally:
            # This also releases the lock on the old master, which ends with its connection.
            pool.close_nodes()
            self._events.leave(row.name)
            # Load slows the measurement too, so the lowest of the whole drain counts as the distance.
            self._network_ms = min(filter(None, (self._network_ms, run.round_trips.in_recheck_ms)), default=0.0)
