# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""A model of what Sentinels list, with a clock of its own: it shows in no time what takes real Sentinels many INFO periods."""

from dataclasses import dataclass, field

from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.clock import Clock
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.connection import Client
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.job import Job
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.options import ConnectionOptions
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.pool import ConnectionPool
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import (
    ErrorKind,
    LinkError,
    ReplyError,
    ServerError,
)
from unit.answers import row

A, B, C, D = HOSTS = ("10.0.0.1", "10.0.0.2", "10.0.0.3", "10.0.0.4")
INFO_PERIOD_S, HELLO_PERIOD_S = 10.0, 2.0


@dataclass
class Node:
    master: Address | None = None
    version: str = "7.0.15"
    replid: str = "a" * 40
    keys: int = 1
    copies_until_s: float = 0.0
    settings: dict = field(default_factory=lambda: {"replica-priority": "100", "replica-read-only": "yes"})
    saved: tuple = ()
    is_writable: bool = True
    is_announced: bool = True
    database: int = 0
    modules: tuple = ()


@dataclass
class Table:
    """What one Sentinel knows of one master."""

    master: Address
    replicas: set
    peers: set
    info_at_s: float
    reset_at_s: float | None = None
    flags: str = "master"


class Model(Clock):
    """Masters on A with replicas on B and C, and a Sentinel on each. `blind` has each span in which a Sentinel knew no replica."""

    def __init__(self, masters=1):
        self.time_s, self.copy_s, self.blind, self.resets, self.events = 100.0, 3.0, [], [], []
        self.refused, self.holder = set(), ""
        self.sentinels = [Address(host, 26379) for host in (A, B, C)]
        self.nodes, self.tables = {}, {it: {} for it in self.sentinels}
        for number in range(masters):
            master, *replicas = (Address(host, 6379 + number) for host in (A, B, C))
            self.nodes |= {master: Node(), **{it: Node(master) for it in replicas}}
            for index, sentinel in enumerate(self.sentinels):
                phase_s = (3.7 * number + 4.1 * index) % INFO_PERIOD_S
                peers = set(self.sentinels) - {sentinel}
                self.tables[sentinel][f"m{number}"] = Table(master, set(replicas), peers, self.time_s - phase_s)

    def job(self, check_mode=False, timeout_s=300.0, given=None):
        return Job(Pool(self, given or self.sentinels), self, check_mode, timeout_s)

    def kill(self, host):
        self.nodes = {address: node for address, node in self.nodes.items() if address.host != host}
        self.tables = {address: tables for address, tables in self.tables.items() if address.host != host}

    def listed(self):
        return {
            it for tables in self.tables.values() for table in tables.values() for it in table.replicas | table.peers
        }

    def now_s(self):
        return self.time_s

    def sleep(self, seconds):
        self.time_s += seconds
        for event in [it for it in self.events if it[0] <= self.time_s]:
            self.events.remove(event)
            event[1]()
        for sentinel, tables in self.tables.items():
            for table in tables.values():
                self._tick(sentinel, table)

    def _tick(self, sentinel, table):
        if self.time_s % HELLO_PERIOD_S < 0.5:
            table.peers |= set(self.tables) - {sentinel}
        if self.time_s - table.info_at_s >= INFO_PERIOD_S and table.master in self.nodes:
            table.info_at_s = self.time_s
            table.replicas |= set(self._attached(table.master))
            if table.reset_at_s is not None:
                self.blind.append((sentinel, table.reset_at_s, self.time_s))
                table.reset_at_s = None

    def _attached(self, master):
        return [address for address, node in self.nodes.items() if node.master == master != address]

    def _is_linked(self, address):
        node = self.nodes.get(address)
        return bool(
            node and node.master in self.nodes and node.master != address and node.copies_until_s <= self.time_s
        )

    def answer(self, address, words):
        if address not in self.nodes and address not in self.tables:
            raise LinkError(str(address), "Connection refused", kind=ErrorKind.REFUSED)
        if " ".join(words[:2]) in self.refused:
            return ReplyError(str(address), "NOPERM", "no permission")
        return self._sentinel(address, words) if address in self.tables else self._node(address, words)

    def _sentinel(self, address, words):
        tables = self.tables[address]
        if words[0] == "INFO":
            return f"redis_version:7.0.15\nrun_id:{address}\nsentinel_masters:{len(tables)}"
        general = {"MYID": lambda: str(address), "MASTERS": lambda: [self._master_row(*it) for it in tables.items()]}
        if words[1] in general:
            return general[words[1]]()
        table = tables.get(words[2])
        if table is None:
            return 0 if words[1] == "RESET" else ReplyError(str(address), "ERR", "No such master with that name")
        if words[1] == "RESET":
            table.replicas, table.peers, table.reset_at_s = set(), set(), self.time_s
            self.resets.append((address, words[2], self.time_s))
        return {
            "INFO-CACHE": [words[2], [[0, None]]],
            "MASTER": self._master_row(words[2], table),
            "GET-MASTER-ADDR-BY-NAME": [table.master.host, table.master.port],
            "REPLICAS": [self._row(it, "slave", it in self.nodes) for it in table.replicas],
            "SENTINELS": [self._row(it, "sentinel", it in self.tables) for it in table.peers],
        }.get(words[1], "OK")

    def _master_row(self, name, table):
        age = {"info-refresh": max(1, int(1000 * (self.time_s - table.info_at_s)))}
        run_id = table.master if table.reset_at_s is None else ""
        place = {"ip": table.master.host, "port": table.master.port}
        return row(name=name, runid=run_id, flags=table.flags, quorum=2, **place, **age)

    def _row(self, address, kind, is_up):
        ages = dict.fromkeys(("last-ok-ping-reply", "last-hello-message"), 100 if is_up else 60_000)
        link = {"master-link-status": "ok" if self._is_linked(address) else "err"}
        flags = kind if is_up else f"{kind},s_down"
        return row(ip=address.host, port=address.port, runid=address, flags=flags, **ages, **link)

    def _node(self, address, words):
        node = self.nodes[address]
        if words[0] == "REPLICAOF":
            node.master, node.copies_until_s = Address(words[1], int(words[2])), self.time_s + self.copy_s
            node.replid = self.nodes[node.master].replid
        elif words[:2] == ["CONFIG", "SET"]:
            node.settings[words[2]] = words[3]
        elif words[:2] == ["CONFIG", "REWRITE"]:
            return self._rewrite(address, node)
        elif words[:2] == ["CONFIG", "GET"]:
            return row(**{name: value for name, value in node.settings.items() if words[2] in (name, "*")})
        elif words[0] == "ROLE":
            return ["slave", node.master.host, node.master.port, "connected", 9] if node.master else ["master", 9, []]
        texts = {"INFO": lambda: self._info(address, node), "CLIENT": lambda: 5 if words[1] == "ID" else self.holder}
        texts["MODULE"] = lambda: [row(name=name, ver=1) for name in node.modules]
        return "OK" if words[:2] == ["ACL", "DRYRUN"] else texts.get(words[0], list)()

    def _rewrite(self, address, node):
        if not node.is_writable:
            return ReplyError(str(address), "ERR", "Rewriting config file: Permission denied")
        node.saved = (node.master, node.settings["replica-priority"])
        return "OK"

    def _info(self, address, node):
        lines = [f"redis_version:{node.version}", f"run_id:{address}", f"master_replid:{node.replid}"]
        lines += ["master_repl_offset:9", f"role:{'slave' if node.master else 'master'}"]
        lines += [f"db{node.database}:keys={node.keys},expires=0"] if node.keys else []
        if node.master:
            lines += [f"master_host:{node.master.host}", f"master_port:{node.master.port}", "slave_repl_offset:9"]
            lines += ["repl_backlog_active:1", f"master_link_status:{'up' if self._is_linked(address) else 'down'}"]
            lines += [] if self._is_linked(address) else ["master_link_down_since_seconds:0"]
            lines += [f"slave_priority:{node.settings['replica-priority']}"]
            lines += [f"replica_announced:{int(node.is_announced)}"]
        attached = enumerate(self._attached(address))
        return "\n".join([*lines, *(f"slave{n}:ip={it.host},port={it.port},state=online" for n, it in attached)])


class ModelClient(Client):
    def __init__(self, model, address):
        super().__init__(address, lambda: None, 3.0)
        self._model = model

    def _send(self, commands, deadline_s, once):
        replies = [self._model.answer(self.address, list(map(str, command))) for command in commands]
        return lambda: replies

    def refusals(self, commands):
        refused = commands.keys() & self._model.refused
        return {name: ReplyError(str(self.address), "NOPERM", "no permission") for name in refused}

    def close(self):
        pass


class Pool(ConnectionPool):
    def __init__(self, model, given):
        super().__init__(ConnectionOptions(tuple(given)))
        self._model = model

    def _client(self, kind, address, access):
        return ModelClient(self._model, address)

    def with_node_access(self, access):
        return self

    def gather(self, keys, ask):
        answers = {}
        for key in keys:
            try:
                answers[key] = ask(key)
            except ServerError as error:
                answers[key] = error
        return answers
