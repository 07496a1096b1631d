# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A small model of a deployment, with its own time, for tests of the code that decides.

The model knows what matters to a failover: roles and offsets, how much each node has acknowledged, both kinds of fence,
and Sentinel's timer with the steps of its failover. The collection's own ``Client`` talks to the model over connections
that can be told to fail in every way.
"""

from __future__ import annotations

import bisect
import heapq
import itertools
import math
import random
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from functools import partial
from typing import TYPE_CHECKING, NoReturn, TypeVar

from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import Event, parse_event
from unit.builders import L0, L1, L2, OM, R, S
from unit.fake_sentinel import FakeSentinel
from unit.faults import Command, Fault, Killed, text
from unit.untraced import untraced

if TYPE_CHECKING:
    from unit.fake_connection import FakeConnection

Key = TypeVar("Key")
Value = TypeVar("Value")


@dataclass
class Node:
    """A data node."""

    address: Address
    run_id: str
    master: Address | None = None
    shown_master: Address | None = None
    """The address of its master, spelled as the node was told."""
    alive: bool = True
    stuck: bool = False
    data: list[tuple[str, float]] = field(default_factory=list)
    """The replids (replid) that it holds, each with the offset that it reaches. The last replid is the one that grows."""
    delay_s: float = 0.0005
    linked: bool = True
    linked_until_s: float = 0.0
    """When its link to its master was last up."""
    started_at_s: float = 0.0
    pause_until_s: float = 0.0
    longest_pause_s: float = 0.0
    modern: bool = True
    """Whether it has CLIENT PAUSE WRITE, and keeps its replicas when it is demoted (7.0)."""
    feeds: bool = False
    settings: dict[str, str] = field(default_factory=dict)
    rewritten: dict[str, str] = field(default_factory=dict)
    """The settings in its configuration file."""
    rewritten_master: Address | None = None
    """The master that its configuration file names."""
    path: list[tuple[float, float]] = field(default_factory=list)
    connections: list[FakeConnection] = field(default_factory=list)
    has_writers: bool = False
    """Whether clients that write are connected to it. New ones go where a Sentinel sends them."""
    strangers: list[tuple[int, str]] = field(default_factory=list)
    newcomers: list[tuple[int, str]] = field(default_factory=list)
    """Connections that are younger than a second."""
    applications: dict[int, str] = field(default_factory=dict)
    """Further lines of CLIENT LIST, by their ids."""
    held: list[str] = field(default_factory=list)
    """Commands of Sentinels that a pause holds up."""
    wants_copy_since_s: float = math.inf
    backlog_from: float = 0.0
    """The offset of its last full synchronization."""
    copied_replid: str = ""
    """The replid of its last full synchronization. It does not remember the one before that."""
    was_told_to_follow: bool = False
    was_promoted: bool = False
    orders_of_sentinels: int = 0
    rewrites: int = 0
    rewrite_error: str = ""
    """Its reply to a client's CONFIG REWRITE, if that fails."""
    sync_full: int = 0
    sync_partial: int = 0
    changes: float = 0.0
    """How much clients have written since the data were last saved."""
    saved_at_s: int = 1_700_000_000

    @property
    def is_master(self) -> bool:
        return self.master is None

    @property
    def replid(self) -> str:
        return self.data[-1][0]

    @property
    def offset(self) -> float:
        return self.data[-1][1]

    def set_offset(self, offset: float) -> None:
        self.data[-1] = (self.replid, offset)

    @property
    def fenced(self) -> bool:
        return int(self.settings["min-replicas-to-write"]) > 1000

    def rewrite(self) -> None:
        """Write the configuration file, as CONFIG REWRITE does."""
        self.rewrites += 1
        self.rewritten = dict(self.settings)
        self.rewritten_master = None if self.is_master else self.shown_master

    def offset_at(self, moment_s: float) -> float:
        """The offset that it had at a moment."""
        position = bisect.bisect_right(self.path, (moment_s, float("inf")))
        if position == 0:
            return self.path[0][1]
        if position == len(self.path):
            return self.path[-1][1]
        (t0, o0), (t1, o1) = self.path[position - 1], self.path[position]
        return o0 + (o1 - o0) * ((moment_s - t0) / (t1 - t0) if t1 > t0 else 1)


class World:
    """A master with writers, its replicas and their Sentinels."""

    def __init__(
        self,
        seed: int = 1,
        *,
        replicas: Iterable[Address] = (R, S),
        sentinels: Iterable[Address] = (L0, L1, L2),
        modern: bool = True,
        down_after_ms: int = 5000,
        quorum: int = 2,
        proxy: bool = True,
        bytes_per_s: float = 100_000.0,
        priorities: dict[Address, int] | None = None,
    ) -> None:
        self.random = random.Random(seed)
        self.now_s = 1000.0
        self.down_after_ms = down_after_ms
        self.quorum = quorum
        self.proxy = proxy
        """Whether there are direct clients, too. They write to every node that takes the write, as behind a proxy that looks at roles."""
        self.bytes_per_s = bytes_per_s
        self.latency_s = 0.0002
        self.distance_s: dict[Address, float] = {}
        """What distance adds to the module's round trip to a server. It delays answers and events, but nothing between the servers."""
        self.copy_of_replica_s = 5.0
        """How long a full synchronization takes that a replica serves. This is the default of repl-diskless-sync-delay."""
        self._behind_s: float | None = None
        self._events: list[tuple[float, int, Callable[[], None]]] = []
        self._sequence = itertools.count()
        self._ids = itertools.count(10)
        self._histories = itertools.count(1)
        self.acknowledged: dict[str, float] = {}
        self.began: dict[str, float] = {}
        """The offset at which each replid began, except for the first one."""
        self.faults: list[Fault] = []
        self.exchanges: list[tuple[float, Address, list[Command]]] = []
        self.violations: list[str] = []
        self.failovers: list[tuple[float, Address, bool]] = []
        self.demotions: list[tuple[float, float, float]] = []
        self.listeners: list[tuple[Address, Callable[[Address, float, Event], None]]] = []
        self.killed = False
        self.cut_off: set[Address] = set()
        """Servers that the module does not reach. They still reach each other."""
        self.unheard: set[Address] = set()
        """Sentinels whose hellos get lost."""
        self.announced: dict[Address, Address] = {}
        """The addresses by which nodes announce themselves, and the addresses that these lead to."""
        self.writes_refused_s = 0.0
        self.nodes: dict[Address, Node] = {}
        for address in (OM, *replicas):
            node = Node(address, address.host[-1] * 40, None if address == OM else OM, modern=modern)
            node.shown_master = node.master
            node.data = [("history-0", 1_000_000.0)]
            node.path = [(self.now_s, 1_000_000.0)]
            node.settings = {
                "min-replicas-to-write": "1",
                "min-replicas-max-lag": "7",
                "replica-priority": str((priorities or {}).get(address, 100)),
                "replica-read-only": "yes",
                "maxmemory": "0",
                "save": "3600 1",
                "stop-writes-on-bgsave-error": "yes",
                "aof-use-rdb-preamble": "yes",
                "masteruser": "",
                "appendonly": "no",
                "masterauth": "",
                "requirepass": "",
                "cluster-migration-barrier": "1",
            }
            node.rewrite()
            node.rewrites = 0
            self.nodes[address] = node
        self.nodes[OM].has_writers = True
        self.nodes[OM].sync_full = len(self.nodes) - 1
        everyone = tuple(sentinels)
        self.sentinels = {
            address: FakeSentinel(self, address, OM, [other for other in everyone if other != address])
            for address in everyone
        }
        for sentinel in self.sentinels.values():
            sentinel.master_info_at_s = self.now_s - self.random.uniform(0, 9)
            for address in self.nodes:
                if address != OM:
                    sentinel.refresh_info(address)
                    sentinel.seen[address].at_s = self.now_s - self.random.uniform(0, 9.9)
            self.at(self.now_s + self.random.uniform(0, 0.1), sentinel.tick)

    # -- time --

    def at(self, moment_s: float, action: Callable[[], None]) -> None:
        heapq.heappush(self._events, (moment_s, next(self._sequence), action))

    def advance(self, seconds: float) -> None:
        """Let time pass."""
        if self._behind_s is not None:
            self._behind_s += seconds
            return
        untraced(partial(self._advance, self.now_s + max(0.0, seconds)))

    def _advance(self, until_s: float) -> None:
        while self._events and self._events[0][0] <= until_s:
            moment_s, _number, action = heapq.heappop(self._events)
            self._flow(max(moment_s, self.now_s))
            action()
        # An action may itself have let time pass.
        self._flow(max(until_s, self.now_s))

    def clock_s(self) -> float:
        return self.now_s + (self._behind_s or 0.0)

    def in_parallel(self, keys: Iterable[Key], ask: Callable[[Key], Value]) -> dict[Key, Value]:
        """Ask several servers at one moment. It takes as long as the slowest answer."""
        answers, longest_s = {}, 0.0
        for key in keys:
            self._behind_s = 0.0
            try:
                answers[key] = ask(key)
            finally:
                longest_s = max(longest_s, self._behind_s)
                self._behind_s = None
        self.advance(longest_s)
        return answers

    def _flow(self, until_s: float) -> None:
        """Let clients write until a moment, and let replicas apply what they get."""
        masters = [node for node in self.nodes.values() if node.master is None]
        writing = [node for node in masters if self._takes_writes(node) and self._write(node, until_s)]
        if len(writing) > 1:
            self.violations.append(f"{self.now_s:.3f}: {', '.join(str(node.address) for node in writing)} take writes")
        if not writing:
            self.writes_refused_s += until_s - self.now_s
        self.now_s = until_s
        for node in self.nodes.values():
            if node.master is not None:
                self._replicate(node)
        for node in self.nodes.values():
            node.path.append((until_s, node.data[-1][1]))
            if node.linked:
                node.linked_until_s = until_s

    def _write(self, node: Node, until_s: float) -> bool:
        """Let clients write to a node. Return whether it has acknowledged anything."""
        from_s = max(self.now_s, node.pause_until_s)
        if until_s <= from_s:
            return False
        node.has_writers = True
        node.set_offset(node.offset + self.bytes_per_s * (until_s - from_s))
        node.changes += self.bytes_per_s * (until_s - from_s)
        self.acknowledged[node.replid] = node.offset
        if from_s > self.now_s:
            node.path.append((from_s, node.path[-1][1]))
        return True

    def _takes_writes(self, node: Node) -> bool:
        """Whether clients write to this master."""
        if not node.alive or node.fenced:
            return False
        if self.proxy or node.has_writers:
            return True
        return any(sentinel.awake and sentinel.named == node.address for sentinel in self.sentinels.values())

    def _replicate(self, node: Node) -> None:
        master = self.nodes.get(node.master) if node.master else None
        if not node.alive or master is None or not master.alive:
            node.linked = False
            return
        # A replica passes on what it gets. So the other replicas get the replid of a new master through the demoted one.
        serves = master.is_master or master.linked
        if serves and not node.linked and not node.stuck:
            self._synchronize(node, master)
        if node.linked and not node.stuck and (serves or master.feeds):
            offset = min(master.offset, master.offset_at(self.now_s - node.delay_s))
            if offset > node.offset:
                node.data = _up_to(master.data, offset)

    def _synchronize(self, node: Node, master: Node) -> None:
        # A master can continue its own replid and the one before it. Any other replid needs a full synchronization.
        held = dict(master.data[-2:]).get(node.replid, -1.0)
        if node.offset <= held:
            master.sync_partial += 1
        else:
            node.wants_copy_since_s = min(node.wants_copy_since_s, self.now_s)
            if not master.is_master and self.now_s < node.wants_copy_since_s + self.copy_of_replica_s:
                return
            master.sync_full += 1
            node.data, node.backlog_from = list(master.data), master.offset
            node.copied_replid = node.replid
            self._drop_replicas(node)
        node.wants_copy_since_s = math.inf
        node.linked = True
        node.feeds = False

    def _drop_replicas(self, node: Node) -> None:
        for other in self.nodes.values():
            if other.master == node.address:
                other.linked = False

    # -- roles --

    def follow(self, node: Node, shown: Address) -> None:
        """Make a node follow another one, as REPLICAOF does."""
        master = self.real(shown)
        node.was_told_to_follow = True
        if node.master == master:
            return
        if master == node.address and node.settings.get("tls-replication") == "yes":
            self.violations.append(f"{self.now_s:.3f}: {master} freezes in a TLS handshake with itself")
        if node.is_master:
            self.demotions.append((self.now_s, node.offset, self.nodes[master].offset))
            node.feeds = node.modern
            if not node.modern:
                self._drop_replicas(node)
        node.master, node.shown_master = master, shown
        node.wants_copy_since_s = math.inf
        node.linked = False
        node.has_writers = False

    def promote(self, node: Node) -> None:
        """Make a node a master, as REPLICAOF NO ONE does."""
        if node.is_master:
            return
        node.master = None
        node.feeds = False
        self._begin_history(node)

    def _begin_history(self, node: Node) -> None:
        history = f"history-{next(self._histories)}"
        self.began[history] = node.offset
        node.data = [*node.data, (history, node.offset)]

    def restart(self, node: Node, shown: Address | None, saved: list[tuple[str, float]]) -> None:
        """Let a node crash and start again.

        Args:
            node: The node.
            shown: The master that its configuration file names. ``None`` if it starts as a master.
            saved: The data that it had saved.
        """
        self.kill_clients(node)
        node.run_id = f"{next(self._ids)}".rjust(40, "0")
        node.started_at_s = self.now_s
        node.settings = dict(node.rewritten)
        node.pause_until_s = 0.0
        node.sync_full = node.sync_partial = node.rewrites = node.orders_of_sentinels = 0
        node.was_promoted = False
        node.master, node.shown_master = self.real(shown) if shown else None, shown
        node.data, node.path, node.backlog_from = list(saved), [(self.now_s, saved[-1][1])], saved[-1][1]
        if shown is None:
            self._begin_history(node)
        node.alive, node.linked, node.feeds = True, False, False
        node.was_told_to_follow, node.wants_copy_since_s = False, math.inf
        self._drop_replicas(node)

    def lost(self) -> float:
        """How many bytes of acknowledged writes the present master does not have."""
        masters = [node for node in self.nodes.values() if node.alive and node.is_master]
        assert len(masters) == 1, [str(node.address) for node in masters]
        held = dict(masters[0].data)
        return sum(
            max(0.0, upto - held.get(history, self.began.get(history, 0.0)))
            for history, upto in self.acknowledged.items()
        )

    # -- Sentinel --

    def publish(self, sentinel: FakeSentinel, channel: str, payload: str) -> None:
        def deliver() -> None:
            for address, on_event in self.listeners:
                if address == sentinel.address and not self.killed:
                    on_event(address, self.now_s, parse_event(channel, payload))

        if distance_s := self.distance_s.get(sentinel.address):
            self.at(self.now_s + distance_s, deliver)
        else:
            deliver()

    def start_failover(self, sentinel: FakeSentinel) -> None:
        """Begin a failover as an operator does, with SENTINEL FAILOVER."""
        sentinel.begin(forced=True)

    def send(self, receiver: FakeSentinel, action: Callable[[], None]) -> None:
        """Deliver a message of one Sentinel to another."""
        self.at(self.now_s + self.latency_s, lambda: receiver.receive(action))

    def send_hello(self, sender: FakeSentinel, receiver: FakeSentinel, text: str) -> None:
        if not receiver.drops_hellos and sender.address not in self.unheard:
            self.send(receiver, lambda: receiver.hear(text))

    def real(self, address: Address) -> Address:
        """The address of the node or Sentinel that this address leads to. This address may be an announced one."""
        return self.announced.get(address, address)

    def kill_clients(self, node: Node, spare: FakeConnection | None = None) -> None:
        for connection in node.connections:
            if connection is not spare:
                connection.lost = True
        node.applications = {}
        node.connections = [spare] if spare is not None else []
        node.has_writers = False

    def kill_module(self) -> NoReturn:
        """End the module. The kernel closes its connections."""
        self.killed = True
        self.listeners.clear()
        for node in self.nodes.values():
            node.connections.clear()
        for sentinel in self.sentinels.values():
            sentinel.connections.clear()
        raise Killed

    def server(self, address: Address) -> Node | FakeSentinel:
        address = self.real(address)
        return self.nodes[address] if address in self.nodes else self.sentinels[address]

    def sent(self, word: str, server: Address | None = None) -> list[Address]:
        """The servers to which an exchange with this word was sent, oldest first."""
        return [
            address
            for _at_s, address, commands in self.exchanges
            if server in (None, address) and any(word in text(command) for command in commands)
        ]


def _up_to(data: list[tuple[str, float]], offset: float) -> list[tuple[str, float]]:
    held = []
    for history, upto in data:
        held.append((history, min(upto, offset)))
        if offset <= upto:
            break
    return held
