# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Asks every node and every Sentinel of one master many times a second, and records what changes.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import threading
import time
from dataclasses import replace
from typing import Any, Callable

from .._client.pool import ConnectionPool
from .._model.address import Address
from .._model.errors import LinkError, ServerError
from .._model.replies import Event, Replication, parse_info, parse_replication
from .._model.snapshot import Snapshot
from .._state.markers import wanted_replicas
from .timing import SILENT_S, LastAnswer, NodeSample, Watched, replicas_to_wait_for

POLL_EVERY_S = 0.02
ANSWER_WITHIN_S = 0.5
"""The timeout of one poll. A frozen master accepts a command and never replies."""


class Poller:
    """Polls every node and Sentinel, each in its own thread, while the ``with`` block runs.

    Args:
        pool: The clients.
        snapshot: The servers and their roles when the watch begins.
        old_master: The master that is expected to fall silent.
    """

    def __init__(self, pool: ConnectionPool, snapshot: Snapshot, old_master: Address) -> None:
        self._pool = pool
        self._snapshot = snapshot
        self._old = old_master
        self._began_s = time.monotonic()
        self._over = threading.Event()
        self._lock = threading.Lock()
        self._states: dict[Address, list[NodeSample]] = {}
        self._last: dict[Address, LastAnswer] = {}
        self._ended_at: dict[Address, int] = {}
        self._named: dict[Address, list[tuple[float, Address | None]]] = {}
        self._heard_s: dict[Address, float] = {}
        self._spelled = {pool.endpoint(node.address): node.address for node in snapshot.nodes}
        self._events: list[tuple[Address, float, Event]] = []
        self.unsubscribed: dict[Address, str] = {}
        nodes = [node.address for node in snapshot.nodes if node.reachable]
        self._sentinels = [view.address for view in snapshot.monitoring_sentinels]
        polls: list[tuple[Callable[[Address], None], Address]] = [(self._poll_node, address) for address in nodes]
        polls += [(self._poll_sentinel, address) for address in self._sentinels]
        self._threads = [
            threading.Thread(target=self._poll_until_over, args=(poll, address), daemon=True) for poll, address in polls
        ]

    def __enter__(self) -> Poller:
        for address in self._sentinels:
            try:
                self._pool.listen(address, self._on_event)
            except LinkError as error:
                self.unsubscribed[address] = str(error)
        for thread in self._threads:
            thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._over.set()
        for thread in self._threads:
            thread.join()

    def watched(self) -> Watched:
        """Return a copy of the node states, Sentinel replies and events recorded so far."""
        with self._lock:
            current = {address: rows[-1] for address, rows in self._states.items()}
            masters = [address for address, state in current.items() if state.is_master and address != self._old]
            return Watched(
                master_name=self._snapshot.master_name,
                old_master=self._old,
                began_s=self._began_s,
                states={address: tuple(rows) for address, rows in self._states.items()},
                last_answers=dict(self._last),
                named={address: tuple(rows) for address, rows in self._named.items()},
                events=tuple(self._events),
                replid_ended_at=self._ended_at.get(masters[0]) if len(masters) == 1 else None,
                waited_for=replicas_to_wait_for(
                    ((node.address, node.reachable) for node in self._snapshot.nodes), self._old
                ),
                # A Sentinel on the stopped host is as silent as the master, and is not waited for.
                asked=frozenset(address for address, rows in self._named.items() if rows[-1][1] is not None),
            )

    def has_old_master_restarted(self) -> bool:
        """Return whether the old master's run id has changed; false if it cannot be read.

        This detects a restart faster than ``SILENT_S``, which polling does not record as an outage.
        """
        before = self._snapshot.node(self._old)
        if before is None or not before.run_id:
            return False
        try:
            reply: Any = self._pool.node(self._old).query("INFO", "server", timeout_s=ANSWER_WITHIN_S)
        except ServerError:
            return False
        return parse_info(reply).get("run_id", before.run_id) != before.run_id

    def _on_event(self, sentinel: Address, at_s: float, event: Event) -> None:
        with self._lock:
            self._events.append((sentinel, at_s, event))

    def _poll_until_over(self, poll: Callable[[Address], None], address: Address) -> None:
        while not self._over.wait(POLL_EVERY_S):
            poll(address)

    def _poll_node(self, address: Address) -> None:
        try:
            reply: Any = self._pool.node(address).query("INFO", "replication", timeout_s=ANSWER_WITHIN_S)
        except ServerError:
            silent_s = self._silent_since_s(address)
            if silent_s is not None:
                self._note_node(address, NodeSample(silent_s, answers=False))
            return
        answered_s = time.monotonic()
        found = parse_replication(parse_info(reply))
        with self._lock:
            self._heard_s[address] = answered_s
            if all(state.answers for state in self._states.get(address, ())):
                self._last[address] = LastAnswer(answered_s, found.offset)
            if found.is_master and found.second_offset >= 0:
                # ``second_offset`` is the first offset of the new replid.
                self._ended_at[address] = found.second_offset - 1
        follows, lacks_replicas = self._snapshot_address(found.master), self._lacks_replicas(address, found)
        self._note_node(address, NodeSample(answered_s, True, found.is_master, follows, found.link_up, lacks_replicas))

    def _lacks_replicas(self, address: Address, found: Replication) -> bool:
        if not found.is_master or found.good_replicas is None:
            return False
        node = self._snapshot.node(address)
        # INFO reports good replicas only if min-replicas-to-write is set, so it is at least 1 even if we could not read
        # it.
        return found.good_replicas < max(1, wanted_replicas(node) if node else 0)

    def _silent_since_s(self, address: Address) -> float | None:
        """Return since when a server has not replied, in monotonic seconds.

        Return ``None`` if its last reply is less than ``SILENT_S`` old, which does not count as an outage yet.
        """
        heard_s = self._heard_s.get(address, self._began_s)
        return heard_s if time.monotonic() - heard_s >= SILENT_S else None

    def _snapshot_address(self, master: Address | None) -> Address | None:
        """Translate a master's address to the form used in the snapshot, since a server may know it by another name."""
        return None if master is None else self._spelled.get(self._pool.endpoint(master), master)

    def _note_node(self, address: Address, state: NodeSample) -> None:
        with self._lock:
            rows = self._states.setdefault(address, [])
            if not rows or _differ(rows[-1], state):
                rows.append(state)

    def _poll_sentinel(self, address: Address) -> None:
        try:
            reply: Any = self._pool.sentinel(address).query(
                "SENTINEL", "GET-MASTER-ADDR-BY-NAME", self._snapshot.master_name, timeout_s=ANSWER_WITHIN_S
            )
        except ServerError:
            silent_s = self._silent_since_s(address)
            if silent_s is not None:
                self._note_name(address, silent_s, None)
            return
        self._heard_s[address] = time.monotonic()
        named = self._snapshot_address(Address(str(reply[0]), int(reply[1]))) if reply else None
        self._note_name(address, self._heard_s[address], named)

    def _note_name(self, address: Address, at_s: float, named: Address | None) -> None:
        with self._lock:
            rows = self._named.setdefault(address, [])
            if not rows or rows[-1][1] != named:
                rows.append((at_s, named))


def _differ(one: NodeSample, other: NodeSample) -> bool:
    return replace(one, at_s=other.at_s) != other
