# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A model of nodes that restart, with the replication ids and offsets that real servers show then, and of Sentinels that only read hellos."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field
from itertools import combinations
from typing import Any
from unittest import mock

from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.clock import Clock
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.job import Job
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address, parse_address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import ErrorKind, LinkError, ReplyError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover import triage
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.choice import RecoverRequest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.key_comparison import (
    KeyComparison,
    KeyDifference,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.main import recover
from unit.answers import row
from unit.fake_sentinel import CONVERT_AFTER_S
from unit.faults import Killed
from unit.membership_model import Pool
from unit.runs import assert_plain

from lab.faults.write_commands import mutating_commands

NAME = "mymaster"
NODES = [Address(f"10.0.0.{number}", 6379) for number in (1, 2, 3)]
SENTINELS = [Address(it.host, 26379) for it in NODES]
NOWHERE = Address("10.0.0.9", 6379)
LOOPBACK = Address("127.0.0.1", 6379)
USUAL = {
    "min-replicas-to-write": "0",
    "min-replicas-max-lag": "10",
    "replica-priority": "100",
    "replica-read-only": "yes",
    "masteruser": "",
    "masterauth": "",
    "repl-diskless-sync": "no",
    "repl-diskless-sync-delay": "5",
}


@dataclass
class Node:
    run_id: str
    replid: str
    master: Address | None = None
    keys: set[str] = field(default_factory=set)
    replid2: str = "0" * 40
    offset: int = 0
    second_offset: int = -1
    backlog: bool = False
    linked: bool = False
    alive: bool = True
    started_s: float = 0.0
    killed_s: float = 0.0
    loads_until_s: float = 0.0
    changes: int = 0
    saves: int = 0
    served: int = 0
    loaded: int = 0
    commands: set[str] = field(default_factory=set)
    appendonly: str = "no"
    settings: dict[str, str] = field(default_factory=USUAL.copy)
    dump: tuple[frozenset[str], str, int] = (frozenset(), "", 0)
    file: object = None
    clients: str = ""
    linked_s: float | None = None
    """When it last had a link."""


@dataclass
class Sentinel:
    master: Address = NODES[0]
    replicas: list[Address] = field(default_factory=lambda: NODES[1:])
    peers: list[Address] = field(default_factory=list)
    epoch: int = 0
    alive: bool = True
    tilt: bool = False
    failover_state: str = ""
    promoted: Address | None = None
    other_master: Address | None = None
    doubled_s: float | None = None
    """Since when it has seen its master among its replicas, too."""


class Model(Clock):
    """Implements `lab.faults.random_outages.FaultTarget`. With `modern`, a master that loads a snapshot keeps its history, as from Redis 7.0 on.

    Attributes:
        before_order: Called before each command that changes something, with the server and the command.
        cut_off: Servers that only the module does not reach.
        stalled: Servers that accept connections, and do not answer.
        error_kind: How connections to dead and cut-off servers fail.
        info_cache: The Sentinels' reply to `SENTINEL INFO-CACHE`.
        second_addresses: The node behind each further address. For a Sentinel, 127.0.0.1 is its own host.
        refused: Commands that every server refuses.
        died_s: When the master died, if the Sentinels are to count from then. Otherwise their failover is overdue.
    """

    def __init__(self, modern: bool = True) -> None:
        self.modern, self.time_s, self._ids = modern, 100.0, 0
        self.before_order: Callable[[Address, str], None] = lambda _address, _command: None
        self.orders: list[str] = []
        self.cut_off: set[Address] = set()
        self.is_cancelled = False
        self.died_s: float | None = None
        self.down_after_ms, self.timeout_s = 30_000, 20.0
        self.stalled: set[Address] = set()
        self.refused: set[str] = set()
        self.second_addresses: dict[Address, Address] = {}
        self.info_cache: Any = [NAME, [[0, None]]]
        self.error_kind = ErrorKind.REFUSED
        self.events: list[tuple[float, Callable[[], object]]] = []
        self.nodes = {it: Node(self._id(), self._id(), None if it == NODES[0] else NODES[0]) for it in NODES}
        self.sentinels = {it: Sentinel(peers=[peer for peer in SENTINELS if peer != it]) for it in SENTINELS}
        self._replicate()

    def _id(self) -> str:
        self._ids += 1
        return f"{self._ids:08}" * 5

    def node(self, number: int) -> Node:
        return self.nodes[NODES[number]]

    # -- the stage --

    def address(self, node: int) -> str:
        return str(NODES[node])

    def keys(self) -> dict[int, set[str]]:
        return {number: set(self.node(number).keys) for number in range(len(NODES)) if self.node(number).alive}

    def masters(self) -> list[int]:
        return [number for number in self.keys() if self.node(number).master is None]

    def reported(self) -> set[str]:
        return {str(self._meant(at, it.promoted or it.master)) for at, it in self.sentinels.items() if it.alive}

    def write(self, node: int, key: str) -> None:
        self.node(node).keys.add(key)
        self.node(node).changes += 1
        self.node(node).commands.add("set")
        self.publish(node)

    def publish(self, node: int) -> None:
        self.node(node).offset += 30 * self.node(node).backlog
        self._replicate()

    def save(self, node: int) -> None:
        self._save(self.node(node))

    def promote(self, node: int) -> None:
        self._follow(self.node(node), None)
        self._replicate()

    def follow(self, node: int, master: int | None) -> None:
        for other in self.nodes.values():
            if other.master == NODES[node]:
                self._follow(other, NOWHERE)
        self._follow(self.node(node), NOWHERE if master is None else NODES[master])
        self._replicate()

    def kill(self, node: int, replicas_wait: bool = False) -> None:
        self.node(node).alive, self.node(node).killed_s = False, self.time_s
        for other in self.nodes.values():
            if other.master == NODES[node]:
                other.master, other.linked = other.master if replicas_wait else NOWHERE, False

    def start(self, node: int, as_master: bool, source: str, loading_s: float = 0.0) -> None:
        old = self.node(node)
        new = Node(self._id(), self._id(), None if as_master else NOWHERE, loads_until_s=self.time_s + loading_s)
        new.started_s = self.time_s
        if source == "append-only":
            new.appendonly = "yes"
            new.keys, new.changes, new.dump = set(old.keys), len(old.keys), old.dump
        elif source == "snapshot":
            keys, replid, offset = new.dump = old.dump
            new.keys, new.loaded = set(keys), len(keys)
            if replid and not as_master:
                new.replid, new.offset = replid, offset
            elif replid and self.modern:
                new.replid2, new.second_offset, new.offset, new.backlog = replid, offset + 1, offset, True
        self.nodes[NODES[node]] = new

    def recover(self, check_mode: bool = False, rewrite_config: bool = True, **options: Any) -> dict[str, Any]:
        options["nodes"] = tuple(map(_address, options.get("nodes", ())))
        options["target"] = _address(options["target"]) if "target" in options else None
        job = Job(Pool(self, list(self.sentinels)), self, check_mode, self.timeout_s, rewrite_config)
        with mock.patch.object(triage, "compare", lambda _pool, _clock, addresses: self._compare(addresses)):
            result = recover(job, RecoverRequest(NAME, **options), lambda: self.is_cancelled)
        assert_plain(result)
        return result

    def _compare(self, addresses: list[Address]) -> KeyComparison:
        """The model runs no Lua, and its keys have no values."""
        if "EVAL" in self.refused:
            return KeyComparison(unread=dict.fromkeys(addresses, "no permission"))
        differences = {}
        for pair in combinations(addresses, 2):
            here, there = (self.nodes[address].keys for address in pair)
            differences[pair] = KeyDifference(len(here - there), len(there - here), same=len(here & there))
        return KeyComparison(tuple(addresses), differences, is_complete=True, covered_percent=100)

    def kill_the_module_at(self, number: int) -> None:
        """Let the module end before its order of this number, counted from 0."""
        self.orders.clear()

        def strike(_address: Address, _command: str) -> None:
            if len(self.orders) == number:
                self.before_order = lambda _address, _command: None
                raise Killed

        self.before_order = strike

    # -- what servers do by themselves --

    def now_s(self) -> float:
        return self.time_s

    def sleep(self, seconds: float) -> None:
        self.time_s += max(seconds, 0.25)
        for event in [it for it in self.events if it[0] <= self.time_s]:
            self.events.remove(event)
            event[1]()
        self._convert_second_rows()
        self._replicate()

    def _meant(self, sentinel: Address, address: Address) -> Address:
        return (
            Address(sentinel.host, address.port) if address == LOOPBACK else self.second_addresses.get(address, address)
        )

    def _convert_second_rows(self) -> None:
        """Sentinel tells each replica that reports the role master to follow the master, even if both are one server."""
        for address, sentinel in self.sentinels.items():
            master = self._meant(address, sentinel.master)
            node = self.nodes.get(master)
            is_doubled = master in (self._meant(address, it) for it in sentinel.replicas)
            if not (sentinel.alive and is_doubled and node and node.alive and node.master is None):
                sentinel.doubled_s = None
            elif sentinel.doubled_s is None:
                sentinel.doubled_s = self.time_s
            elif self.time_s - sentinel.doubled_s > CONVERT_AFTER_S:
                self._follow(node, master)

    def _is_loading(self, node: Node) -> bool:
        return self.time_s < node.loads_until_s

    def _save(self, node: Node) -> None:
        is_placed = node.backlog or node.master is not None
        node.dump = (frozenset(node.keys), node.replid if is_placed else "", node.offset)
        node.changes, node.saves = 0, node.saves + 1

    def _follow(self, node: Node, master: Address | None) -> None:
        if master == node.master:
            return
        if master is None:
            self._shift(node, self._id())
        node.commands.add("replicaof")
        node.master, node.linked = master, False
        for other in self.nodes.values():
            other.linked = other.linked and self.nodes.get(other.master or NOWHERE) is not node

    @staticmethod
    def _shift(node: Node, replid: str) -> None:
        node.replid, node.replid2, node.second_offset = replid, node.replid, node.offset + 1

    def _replicate(self) -> None:
        for node in [*self.nodes.values()] * 2:
            master = self.nodes.get(node.master or NOWHERE)
            if master is None or master is node or self._is_loading(master) or self._is_loading(node):
                continue
            cannot_log_in = node.settings["masterauth"] and node.settings["masteruser"] not in ("", "replica")
            is_postponed = (
                master.settings["repl-diskless-sync"] == "yes" and int(master.settings["repl-diskless-sync-delay"]) > 5
            )
            is_served = node.linked or not (cannot_log_in or is_postponed)
            if is_served and node.alive and master.alive and (master.master is None or master.linked):
                if not node.linked:
                    self._synchronize(node, master)
                node.changes += len(master.keys - node.keys)
                node.keys, node.offset, node.linked_s = set(master.keys), master.offset, self.time_s

    def _synchronize(self, node: Node, master: Node) -> None:
        master.served += 1
        node.linked = node.backlog = True
        if master.backlog and node.replid == master.replid2 and node.offset < master.second_offset:
            self._shift(node, master.replid)
        elif not (master.backlog and node.replid == master.replid and node.offset <= master.offset):
            if not master.backlog:
                master.replid, master.replid2, master.second_offset, master.backlog = self._id(), "0" * 40, -1, True
            self._save(master)
            node.keys, node.dump = set(master.keys), master.dump
            node.replid, node.replid2, node.second_offset = master.replid, "0" * 40, -1

    # -- answers --

    def answer(self, address: Address, words: list[str]) -> Any:
        assert address != LOOPBACK, "that is the controller's own Redis"
        server = self.nodes.get(self.second_addresses.get(address, address)) or self.sentinels.get(address)
        if server is None or not server.alive or address in self.cut_off:
            raise LinkError(str(address), "Connection refused", kind=self.error_kind)
        if address in self.stalled:
            raise LinkError(str(address), "the reply timed out", sent=True, kind=ErrorKind.NO_REPLY)
        if self.refused & {words[0], " ".join(words[:2])}:
            return ReplyError(str(address), "NOPERM", "no permission")
        if words[:2] == ["CONFIG", "SET"] and isinstance(server, Node) and self._is_loading(server) and not self.modern:
            return ReplyError(str(address), "ERR", "Only CONFIG GET is allowed during loading")
        if mutating_commands([words]):
            self.before_order(address, " ".join(words))
            self.orders.append(f"{address} {' '.join(words)}")
        return self._of_node(server, words) if isinstance(server, Node) else self._of_sentinel(address, server, words)

    def _of_node(self, node: Node, words: list[str]) -> Any:
        command = " ".join(words[:2])
        if words[0] == "REPLICAOF":
            assert not self._is_loading(node), "a node that loads refuses REPLICAOF"
            self._follow(node, None if words[1] == "NO" else Address(words[1], int(words[2])))
            self._replicate()
        elif command == "CONFIG SET":
            node.settings[words[2]] = words[3]
        elif command == "CONFIG REWRITE":
            node.file = (node.master, dict(node.settings))
        elif command == "CONFIG GET":
            settings = {**node.settings, "appendonly": node.appendonly}
            return row(**{name: value for name, value in settings.items() if words[2] in (name, "*")})
        elif words[0] == "ROLE":
            link = "connected" if node.linked else "connect"
            return ["slave", node.master.host, node.master.port, link, 0] if node.master else ["master", 0, []]
        elif words[0] == "INFO":
            calls = "\n".join(f"cmdstat_{name}:calls=1" for name in node.commands)
            return calls if command == "INFO commandstats" else self._info(node)
        return {"CLIENT ID": 5, "CLIENT LIST": node.clients}.get(command, [])

    def _info(self, node: Node) -> str:
        is_loading = self._is_loading(node)
        fields = {
            "redis_version": "7.0.15" if self.modern else "6.2.5",
            "run_id": node.run_id,
            "loading": int(is_loading),
            "role": "slave" if node.master else "master",
            "master_replid": node.replid,
            "uptime_in_seconds": int(self.time_s - node.started_s),
            "rdb_changes_since_last_save": node.changes,
            "rdb_last_bgsave_time_sec": -1,
            "sync_full": node.served,
            **({"rdb_saves": node.saves} if self.modern else {}),
            **({"rdb_last_load_keys_loaded": node.loaded} if self.modern and node.loaded else {}),
            **({"db0": f"keys={len(node.keys)},expires=0"} if node.keys else {}),
        }
        if not is_loading:
            fields |= {"master_replid2": node.replid2, "second_repl_offset": node.second_offset}
            fields |= {"master_repl_offset": node.offset, "repl_backlog_active": int(node.backlog)}
        if node.master:
            fields |= {
                "master_host": node.master.host,
                "master_port": node.master.port,
                "slave_repl_offset": node.offset,
            }
            fields |= {"master_link_status": "up" if node.linked else "down", "master_last_io_seconds_ago": 0}
            if not node.linked and node.linked_s is not None:
                fields |= {"master_link_down_since_seconds": int(self.time_s - node.linked_s)}
        attached = [
            address
            for address, it in self.nodes.items()
            if it.alive and it.linked and self.nodes[it.master or NOWHERE] is node
        ]
        fields |= {f"slave{n}": f"ip={it.host},port={it.port},state=online,lag=0" for n, it in enumerate(attached)}
        return "\n".join(f"{name}:{value}" for name, value in fields.items())

    def _of_sentinel(self, address: Address, sentinel: Sentinel, words: list[str]) -> Any:
        if words[0] == "INFO":
            return (
                f"redis_version:7.0.15\nrun_id:process-{address}\nsentinel_masters:{2 if sentinel.other_master else 1}"
                f"\nsentinel_tilt:{sentinel.tilt:d}"
            )
        if words[0] == "PUBLISH":
            return self._hear(sentinel, words[2].split(","))
        if words[1] == "RESET":
            if words[2] == NAME:
                sentinel.peers, sentinel.replicas = [], []
            return 1
        if words[2:3] not in ([], [NAME]):
            return ReplyError(str(address), "ERR", "No such master with that name")
        reported = sentinel.promoted or sentinel.master
        flags = "master,failover_in_progress" if sentinel.failover_state else "master"
        state = {"name": NAME, "config-epoch": sentinel.epoch, "failover-state": sentinel.failover_state, "quorum": 2}
        master = self._row(address, sentinel.master, flags) + row(**state) + self._timers(address, flags)
        return {
            "INFO-CACHE": self.info_cache,
            "MYID": sentinel_id(address),
            "MASTER": master,
            "MASTERS": [master, self._row(address, sentinel.other_master or NOWHERE, "master") + row(name="other")],
            "GET-MASTER-ADDR-BY-NAME": [reported.host, reported.port],
            "REPLICAS": [self._row(address, it, "slave") for it in sentinel.replicas],
            "SENTINELS": [self._row(address, it, "sentinel") for it in sentinel.peers],
        }.get(words[1], "OK")

    def _timers(self, address: Address, flags: str) -> list[str]:
        sentinel = self.sentinels[address]
        master = self._meant(address, sentinel.master)
        timers: dict[str, object] = {"down-after-milliseconds": self.down_after_ms}
        if master not in self.nodes or not self.nodes[master].alive:
            silent_ms = 600_000 if self.died_s is None else int(1000 * (self.time_s - self.died_s))
            killed_s = self.nodes[master].killed_s if master in self.nodes else 0.0
            timers |= {"last-ok-ping-reply": max(100, int(1000 * (self.time_s - killed_s)))}
            if silent_ms > self.down_after_ms and not sentinel.tilt:
                timers |= {"flags": f"{flags},s_down,disconnected", "s-down-time": silent_ms - self.down_after_ms}
        return row(**timers)

    def _row(self, sentinel: Address, address: Address, flags: str) -> list[str]:
        server = self.nodes.get(self._meant(sentinel, address)) or self.sentinels.get(address)
        run_id = server.run_id if isinstance(server, Node) else sentinel_id(address)
        flags += "" if server and server.alive else ",disconnected"
        return row(ip=address.host, port=address.port, runid=run_id, flags=flags, **{"last-ok-ping-reply": 100})

    def _hear(self, sentinel: Sentinel, hello: list[str]) -> int:
        if len(hello) == 8:
            speaker, master = Address(hello[0], int(hello[1])), Address(hello[5], int(hello[6]))
            sentinel.peers += [] if speaker in sentinel.peers else [speaker]
            is_new, sentinel.epoch = int(hello[7]) > sentinel.epoch, max(sentinel.epoch, int(hello[7]))
            if is_new and master != sentinel.master:
                sentinel.replicas = [it for it in (*sentinel.replicas, sentinel.master) if it != master]
                sentinel.master, sentinel.failover_state, sentinel.promoted = master, "", None
        return 1


def sentinel_id(address: Address) -> str:
    return address.host[-1] * 40


def _address(text: object) -> Address:
    """An address as the module reads it: a host alone has port 0."""
    return parse_address(str(text)) if ":" in str(text) else Address(str(text), 0)
