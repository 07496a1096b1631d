# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The servers and the application of one outage, and what can befall them."""

from __future__ import annotations

import itertools
import os
import re
import shutil
import threading
import time
from collections.abc import Iterable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import contextmanager, suppress
from datetime import UTC, datetime
from pathlib import Path

import redis

from bench.outages.network import ADDRESSES, NAMES, REAL_ADDRESSES, SECOND_ADDRESSES, resolve, set_firewall
from bench.outages.plans import LOADS_S, Plan, Step
from lab import Deployment, Process, find_server
from lab.faults.outages import clog_replication, crashing_before_fsync, slow_down_saving
from lab.servers.deployment import ServerPlacement
from lab.servers.files import edit_config_file
from lab.servers.queries import NAME, info, reported_master

WRITE_INTERVAL_S = 0.2
BALLAST_KEYS = 5000
MANY_KEYS = 500_000
JOBS = 2000
_FILL = "for number = ARGV[2], ARGV[3] - 1 do redis.call('SET', ARGV[1] .. number, 1) end"
_READ_ALL = """
local numbers = {}
for _, key in ipairs(redis.call('KEYS', 'writes:*')) do numbers[#numbers + 1] = table.concat(redis.call('SMEMBERS', key), ' ') end
return table.concat(numbers, ' ')
"""
_DROPS_DATA = re.compile(
    r"^\d+:S (\d+ \w+ \d+ [\d:.]+) . .*sync: (?:Flushing old data|Loading DB in memory)", re.MULTILINE
)


def writes_of(node: Process) -> frozenset[int] | None:
    """The writes that a node has now; `None` if it is down, stalled or loading."""
    # A change of its role closes the connection.
    for _attempt in range(3 if node.alive and not node.paused else 0):
        with suppress(redis.ConnectionError, redis.TimeoutError):
            return frozenset(map(int, node.command("EVAL", _READ_ALL, 0).split()))
    return None


def overwrites_s(node: Process) -> list[float]:
    """When a node has dropped its data for a full sync, by its own log, in seconds since 1970."""
    stamps = _DROPS_DATA.findall(node.log_text())
    zone = None if "TZ" in os.environ else UTC
    return [datetime.strptime(stamp, "%d %b %Y %H:%M:%S.%f").replace(tzinfo=zone).timestamp() for stamp in stamps]


class Application:
    """Writes each number once. Like most clients, it asks the Sentinels again only after an error."""

    def __init__(self, deployment: Deployment, plan: Plan) -> None:
        self._deployment, self._same_keys, self._has_jobs = deployment, plan.same_keys, plan.trait == "job queue"
        self._numbers, self._lock = itertools.count(), threading.Lock()
        self._client: redis.Redis | None = None
        self.acknowledged_s: dict[int, float] = {}
        self.cut_off: Process | None = None
        """The node to which the network allows no new connection."""
        # The Sentinel of host 0 is cut off with that node, and learns of a failover late.
        self._sentinels = deployment.sentinels[1:] if plan.hosts else deployment.sentinels

    def connect(self, node: Process | None) -> None:
        with self._lock:
            self._connect(node)

    def _connect(self, node: Process | None) -> None:
        if self._client:
            self._client.close()
        self._client = node.client(timeout_s=20) if node and node is not self.cut_off else None

    def connection_id(self) -> int | None:
        with self._lock:
            return self._client.client_id() if self._client else None

    def port(self) -> str:
        """The application's end of its connection."""
        with self._lock:
            assert self._client
            return str(self._client.client_info()["addr"]).rpartition(":")[2]

    @contextmanager
    def paused(self) -> Iterator[None]:
        with self._lock:
            yield

    def write(self) -> bool:
        with self._lock:
            number = next(self._numbers)
            with suppress(redis.RedisError):
                if self._client is None:
                    self._connect(self.master())
                if self._client:
                    self._client.sadd(f"writes:{number % 10 if self._same_keys else number}", number)
                    self.acknowledged_s[number] = time.time()
                    if self._has_jobs:
                        self._client.set(f"job:{JOBS + number}", 1)
                        self._client.delete(f"job:{number}")
                    return True
            self._connect(None)
            return False

    def master(self) -> Process | None:
        running = [sentinel for sentinel in self._sentinels if sentinel.alive]
        return self._deployment.process(reported_master(running[0])) if running else None

    @contextmanager
    def writing(self) -> Iterator[None]:
        ended = threading.Event()

        def keep_writing() -> None:
            while not ended.wait(WRITE_INTERVAL_S):
                self.write()

        thread = threading.Thread(target=keep_writing, daemon=True)
        thread.start()
        try:
            yield
        finally:
            ended.set()
            thread.join()
            self.connect(None)


def deployment_of(plan: Plan) -> Deployment:
    """A deployment with the plan's persistence. A full sync begins as late as it does by default."""
    is_since_7 = find_server(plan.server).version >= (7, 0, 0)

    def lines(place: ServerPlacement) -> list[str]:
        found = ["repl-backlog-size 1mb", *["repl-diskless-sync yes", "repl-diskless-sync-delay 5"] * is_since_7]
        found += ["min-replicas-to-write 1"] * (plan.trait == "min-replicas")
        found += [f"replica-announce-ip {place.host}"] * (plan.hosts == "names")
        if plan.hosts == "two addresses":
            found.append(f"bind {place.host} {SECOND_ADDRESSES[place.index]}{' 127.0.0.1' * (place.index == 0)}")
        if plan.persistence == "append-only":
            return [*found, "appendonly yes"]
        return [*found, "save 3600 1"] if _saves(plan, place.index) else found

    def sentinel_lines(place: ServerPlacement) -> list[str]:
        by_name = ("resolve-hostnames yes", "announce-hostnames yes", f"announce-ip {place.host}")
        return [f"sentinel {line}" for line in by_name if plan.hosts == "names"]

    return Deployment(
        plan.server,
        replicas=1 if plan.trait == "one replica" else 2,
        quorum=plan.quorum,
        down_after_ms=plan.down_after_ms,
        node_config=lines,
        sentinel_config=sentinel_lines,
        host={"names": NAMES, "addresses": ADDRESSES, "two addresses": REAL_ADDRESSES}.get(plan.hosts, "127.0.0.1"),
    )


def _saves(plan: Plan, host: int) -> bool:
    return plan.persistence == "snapshots" or (plan.persistence == "snapshots on replicas" and host > 0)


class Stage:
    """Carries out the steps of a plan."""

    def __init__(self, deployment: Deployment, plan: Plan) -> None:
        self.deployment, self._plan = deployment, plan
        self.nodes, self._sentinels = deployment.nodes(), deployment.sentinels
        self.application = Application(deployment, plan)
        self.booted_s: dict[Process, float] = {}
        self._cut: list[Process] = []
        self.isolated: Process | None = None
        # A server dies with the thread that has started it, so that thread lasts as long as the stage.
        self._background = ThreadPoolExecutor(1)

    def fill(self) -> None:
        # After a diskless sync, the stream can start a second late. A short history would then reach no replica.
        self.deployment.wait_for(
            lambda: all(info(node)["master_repl_offset"] for node in self.nodes), 30, "the replication stream"
        )
        if self._plan.loads_slowly:
            # One command each, since a node that loads answers only between commands.
            with self.nodes[0].client(60) as client, client.pipeline(transaction=False) as pipeline:
                for number in range(BALLAST_KEYS):
                    pipeline.set(f"ballast:{number}", number)
                pipeline.execute()
        prefix, count = {"job queue": ("job:", JOBS), "many keys": ("many:", MANY_KEYS)}.get(self._plan.trait, ("", 0))
        for first in range(0, count, JOBS):
            self.nodes[0].command("EVAL", _FILL, 0, prefix, first, first + JOBS, timeout_s=60)

    def play(self, steps: Iterable[Step]) -> None:
        for step in steps:
            getattr(self, step.action)(step.value)

    def begin(self, steps: Iterable[Step]) -> Future[None]:
        """Play steps in the background."""
        return self._background.submit(self.play, steps)

    def within_reach(self) -> list[Process]:
        return [node for node in self.nodes if node.alive and not node.paused and node is not self.application.cut_off]

    def readable(self) -> dict[str, frozenset[int]]:
        """The writes of each node that can be asked now."""
        return {node.address: writes for node in self.within_reach() if (writes := writes_of(node)) is not None}

    def writes_at_boot(self, node: Process) -> frozenset[int]:
        """What was in the files of a node when it last started. Another server loads a copy of them."""
        lines = [f"dir {self._folder(node)}.boot", *["appendonly yes"] * (self._plan.persistence == "append-only")]
        with Deployment(self._plan.server, replicas=0, sentinels=0, node_config=lines) as reader:
            return writes_of(reader.master()) or frozenset()

    def _folder(self, node: Process) -> Path:
        return self.deployment.folder / f"{node.name}.data"

    def wait(self, seconds: float) -> None:
        time.sleep(seconds)

    def idle(self, seconds: float) -> None:
        """Wait, without writes."""
        with self.application.paused():
            time.sleep(seconds)

    def write(self, count: int) -> None:
        for _number in range(count):
            self.deployment.wait_for(self.application.write, 150, "a master that takes writes")

    def save(self, host: int) -> None:
        if _saves(self._plan, host):
            self.nodes[host].command("SAVE", timeout_s=60)

    def cut_link(self, host: int) -> None:
        """Keep a replica from its master until that dies."""
        self.nodes[host].command("CONFIG", "SET", "masterauth", "cut")
        self.nodes[host].command("CLIENT", "KILL", "TYPE", "master")
        self._cut.append(self.nodes[host])

    def kill_node(self, host: int) -> None:
        self.nodes[host].kill()
        while self._cut:
            self._cut.pop().command("CONFIG", "SET", "masterauth", "")

    def kill_sentinel(self, host: int) -> None:
        self._sentinels[host].kill()

    def cut_power(self, host: int) -> None:
        self.kill_sentinel(host)
        self.kill_node(host)

    def crash_host(self, unsynced_writes: int) -> None:
        """The master's host dies after a burst of writes, which `appendfsync everysec` has not yet brought to disk."""
        with crashing_before_fsync(self.deployment, self.nodes[0]):
            self.write(unsynced_writes)
        self.kill_sentinel(0)

    def shut_down(self, host: int) -> None:
        self._sentinels[host].stop()
        self.stop_node(host)

    def stop_node(self, host: int) -> None:
        """A node that writes its first append-only file refuses to stop. A service manager then kills it."""
        with suppress(redis.RedisError):
            self.nodes[host].command("SHUTDOWN", timeout_s=15)
        self.kill_node(host)

    def freeze(self, host: int) -> None:
        self.nodes[host].pause()

    def thaw(self, host: int) -> None:
        self.nodes[host].resume()

    def clog_links(self, host: int) -> None:
        clog_replication(self.nodes[host], [node for node in self.nodes if node is not self.nodes[host]])

    def slow_down_saving(self, seconds: float) -> None:
        slow_down_saving(self.nodes[0], seconds)

    def switch_off(self, host: int) -> None:
        """Connections to a host whose servers have stopped get no answer."""
        self._shield(host, f"-d {ADDRESSES[host]} -j DROP")

    def start_sentinel(self, host: int) -> None:
        if not self._sentinels[host].alive:
            self._sentinels[host].start()

    def stall(self, seconds: float) -> None:
        self.nodes[0].pause()
        threading.Timer(seconds, self.nodes[0].resume).start()

    def isolate(self, seconds: float) -> None:
        """For a while only the application can use the master. To Sentinels and replicas a refused login is silence."""
        master = self.nodes[0]
        client = master.client(20)
        staying = {client.client_id(), self.application.connection_id()}
        client.config_set("requirepass", "isolated")
        for row in client.client_list():
            if int(row["id"]) not in staying:
                client.client_kill_filter(_id=row["id"])
        self.isolated = master

        def reconnect() -> None:
            with client:
                client.config_set("requirepass", "")
            self.isolated = None

        threading.Timer(seconds, reconnect).start()
        # Until then a Sentinel counts as hearing it.
        time.sleep(4)

    def drop_packets(self, host: int) -> None:
        """Nothing reaches a host or leaves it, apart from the application's connection."""
        port = self.application.port()
        passing = (f"-p tcp --{end} {port} -j ACCEPT" for end in ("sport", "dport"))
        self._shield(host, *passing, f"-d {ADDRESSES[host]} -j DROP", f"-s {ADDRESSES[host]} -j DROP")

    def forget_name(self, host: int) -> None:
        resolve(name for name in NAMES if name != NAMES[host])

    def refuse_connections(self, host: int) -> None:
        self._reject(host, "tcp-reset", ("normal", "pubsub", "replica"))

    def prohibit_connections(self, host: int) -> None:
        """Sentinels that cannot replace the master also lose their links to it."""
        self._reject(host, "icmp-admin-prohibited", () if self._can_fail_over else ("normal", "pubsub"))

    def _reject(self, host: int, answer: str, closed_types: Iterable[str]) -> None:
        """Reject new connections from other hosts, and close those of some types. The application keeps its own."""
        with self.nodes[host].client(20) as client:
            staying = {client.client_id(), self.application.connection_id()}
            self._shield(host, f"-d {ADDRESSES[host]} -p tcp --syn -j REJECT --reject-with {answer}")
            for row in (row for kind in closed_types for row in client.client_list(kind)):
                if int(row["id"]) not in staying:
                    client.client_kill_filter(_id=row["id"])

    def _shield(self, host: int, *rules: str) -> None:
        self.application.cut_off = self.nodes[host]
        set_firewall(f"-s {ADDRESSES[host]} -d {ADDRESSES[host]} -j ACCEPT", *rules)

    @property
    def _can_fail_over(self) -> bool:
        return self._plan.quorum < len(self._sentinels)

    def write_apart(self, count: int) -> None:
        """Write to the master that is cut off. If Sentinel will replace it, stop then, so that the loss does not depend on timing."""
        self.write(count)
        if self._can_fail_over:
            self.application.connect(None)

    def mend_network(self, _host: int) -> None:
        """The application and the replicas connect anew. Otherwise TCP's back-off would decide when they notice."""
        set_firewall()
        resolve(NAMES)
        self.application.cut_off = None
        self.application.connect(None)
        for node in self.nodes:
            with suppress(redis.ConnectionError):
                node.command("CLIENT", "KILL", "TYPE", "master")

    def force_failover(self, host: int) -> None:
        self._sentinels[host].command("SENTINEL", "FAILOVER", NAME)
        self.deployment.wait_for(lambda: self.application.master() is not self.nodes[0], 60, "the promotion")

    def _wait_until_listed(self, host: str, node: Process, sentinels: Iterable[Process]) -> None:
        def is_listed(sentinel: Process) -> bool:
            rows = [dict(zip(it[::2], it[1::2], strict=True)) for it in sentinel.command("SENTINEL", "REPLICAS", NAME)]
            return any(row["name"] == f"{host}:{node.port}" and row["runid"] for row in rows)

        self.deployment.wait_for(lambda: all(map(is_listed, sentinels)), 60, f"the Sentinels to list {host}")

    def announce_twice(self, host: int) -> None:
        """A replica announces its second address for a while. Sentinel forgets neither."""
        node = self.nodes[host]
        for address in (SECOND_ADDRESSES[host], node.host):
            node.command("CONFIG", "SET", "replica-announce-ip", address)
            node.command("CLIENT", "KILL", "TYPE", "master")
            self._wait_until_listed(address, node, self._sentinels)
        self.deployment.wait_for(lambda: node.command("ROLE")[3] == "connected", 60, "the link")

    def monitor_loopback(self, host: int) -> None:
        sentinel, master = self._sentinels[host], self.nodes[host]
        sentinel.stop()
        monitor = f"sentinel monitor {NAME} "
        text = sentinel.config_path.read_text().replace(f"{monitor}{master.host}", f"{monitor}127.0.0.1")
        sentinel.config_path.write_text(f"{text}\nsentinel announce-ip {sentinel.host}\n")
        sentinel.start()
        for replica in self.deployment.replicas():
            self._wait_until_listed(replica.host, replica, [sentinel])

    def hand_over(self, host: int) -> None:
        """Move the master without a loss, and tell the Sentinels as one of them would."""
        old, new = self.nodes[0], self.nodes[host]
        with self.application.paused():
            offset = info(old)["master_repl_offset"]
            self.deployment.wait_for(lambda: info(new)["master_repl_offset"] >= offset, 30, "the last write")
            new.command("REPLICAOF", "NO", "ONE")
            for node in self.nodes:
                if node is not new:
                    node.command("REPLICAOF", new.host, new.port)
                node.command("CONFIG", "REWRITE")
            for sentinel in self._sentinels:
                row = sentinel.command("SENTINEL", "SENTINELS", NAME)[0]
                speaker = dict(zip(row[::2], row[1::2], strict=True))
                hello = f"{speaker['ip']},{speaker['port']},{speaker['runid']},1,{NAME},{new.host},{new.port},1"
                sentinel.command("PUBLISH", "__sentinel__:hello", hello)
        for node in self.deployment.replicas():
            self._wait_until_listed(node.host, node, self._sentinels)
            self.deployment.wait_for(lambda node=node: node.command("ROLE")[3] == "connected", 60, "the link")

    def serving(self) -> Process | None:
        """The master to which the Sentinels lead clients, if it runs."""
        master = self.application.master()
        return master if master is not None and self.deployment.roles()[master] == "master" else None

    def kill_master(self) -> None:
        """The next ordinary event. The Sentinels react quickly, so that the trial is short."""
        master = self.serving()
        living = (sentinel for sentinel in self._sentinels if sentinel.alive)
        # If all notice at once, each may vote for itself. That costs eight seconds, which the control would not lose.
        for sentinel, after_ms in zip(living, (2700, 3000, 3300), strict=False):
            sentinel.command("SENTINEL", "SET", NAME, "down-after-milliseconds", after_ms, "failover-timeout", 4000)
        if master is not None:
            master.kill()

    def promote(self, host: int) -> None:
        self.nodes[host].command("REPLICAOF", "NO", "ONE")
        self.application.connect(self.nodes[host])

    def reset_sentinel(self, host: int) -> None:
        first, sentinel = self.nodes[0], self._sentinels[host]
        sentinel.kill()
        own = [
            f"sentinel monitor {NAME} {first.host} {first.port} 2",
            f"sentinel down-after-milliseconds {NAME} {self._plan.down_after_ms}",
        ]
        edit_config_file(sentinel, ["sentinel "], own)

    def reset_node(self, host: int) -> None:
        self.stop_node(host)
        self._configure_master(host, self.nodes[0] if host else None)

    def _configure_master(self, host: int, master: Process | None) -> None:
        edit_config_file(self.nodes[host], ["replicaof"], [f"replicaof {master.host} {master.port}"] if master else [])

    def boot_as_replica(self, host: int) -> None:
        self._configure_master(host, self.application.master())
        self.boot(host)
        self.deployment.wait_for(lambda: self.nodes[host].command("ROLE")[3] == "connected", 60, "the link")

    def boot_with(self, host: int, lines: Iterable[str]) -> None:
        edit_config_file(self.nodes[host], add=list(lines))
        self.boot(host)

    def boot(self, host: int) -> None:
        """Start what does not run on a host. The node may still be loading afterwards."""
        node = self.nodes[host]
        if not node.alive:
            folder = self._folder(node)
            if self._plan.persistence != "append-only" and not _saves(self._plan, host):
                # A full sync leaves a snapshot also where none is wanted.
                (folder / "dump.rdb").unlink(missing_ok=True)
            shutil.rmtree(f"{folder}.boot", ignore_errors=True)
            shutil.copytree(folder, f"{folder}.boot")
            if self._plan.loads_slowly and node.server.version >= (7, 0, 0):
                delay_us = round(10**6 * (LOADS_S if host else self._plan.master_loads_s) / BALLAST_KEYS)
                edit_config_file(node, add=[f"key-load-delay {delay_us}", "loading-process-events-interval-bytes 1024"])
            self.booted_s[node] = time.time()
            node.launch()
            self.deployment.wait_for(lambda: node.command("INFO", "server", timeout_s=60), 30, "the node to answer")
        self.start_sentinel(host)
