# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The process in which the recorder's redis-py writers run. ``recorder.py`` starts it; it is never started by hand.

It reads its configuration from standard input, as one line of JSON, and prints when it began, and its process id. It writes until the recorder
sends ``end``, until standard input closes because the recorder has died, or until its time is up. Then it prints a summary.
Every write is one line of ``writer-N.jsonl``: sequence number, start and end (monotonic nanoseconds), outcome, and the code
of a refusal. The file ``counters`` has live counts: for each writer the acknowledged and the failed writes, eight bytes each.
"""

from __future__ import annotations

import json
import mmap
import multiprocessing
import os
import select
import shutil
import sys
import threading
import time
from collections.abc import Mapping
from dataclasses import dataclass
from importlib.util import find_spec
from pathlib import Path
from typing import Any, Protocol, TypedDict

from redis import ConnectionPool, Redis, RedisCluster
from redis.backoff import NoBackoff
from redis.cluster import ClusterNode
from redis.connection import Connection, SSLConnection
from redis.exceptions import (
    AuthenticationError,
    BusyLoadingError,
    ReadOnlyError,
    RedisError,
    ResponseError,
    TimeoutError,
)
from redis.retry import Retry
from redis.sentinel import Sentinel, SentinelManagedConnection

ACKNOWLEDGED, REFUSED, NOT_SENT, UNKNOWN = "acknowledged", "refused", "not_sent", "unknown"
COUNTERS_BYTES = 16
RECORDS_BUFFER_BYTES = 64 * 1024
END = b"end\n"
NAMELESS: dict[str, Any] = (
    {"driver_info": None} if find_spec("redis.driver_info") else {"lib_name": None, "lib_version": None}
)
"""Without these options redis-py looks up its own version for every connection. The names of the options depend on that version."""


class Configuration(TypedDict):
    """The configuration that the recorder sends to a writing process, in whichever language that is written."""

    client: str
    sentinels: list[tuple[str, int]]
    nodes: list[tuple[str, int]]
    master_name: str
    writers: int
    own_processes: bool
    pause_ms: float
    backoff_ms: float
    max_s: float
    reply_timeout_s: float
    key_prefix: str
    directory: str
    address_map: dict[str, str]
    redis_username: str | None
    redis_password: str | None
    sentinel_username: str | None
    sentinel_password: str | None
    tls: bool
    sentinel_tls: bool
    validate_certs: bool
    ca_certs: str | None
    client_cert_file: str | None
    client_key_file: str | None


def parse_address(address: str) -> tuple[str, int]:
    """Return host and port of ``host:port`` or ``[IPv6]:port``."""
    host, _colon, port = address.rpartition(":")
    return host.removeprefix("[").removesuffix("]"), int(port)


def format_address(host: str, port: int) -> str:
    """``host:port``, an IPv6 address in brackets."""
    return f"[{host}]:{port}" if ":" in host else f"{host}:{port}"


def reachable_address(host: str, port: int, address_map: Mapping[str, str]) -> tuple[str, int]:
    """Return the address at which this machine reaches a node that is announced as host and port."""
    mapped = address_map.get(format_address(host, port))
    return parse_address(mapped) if mapped else (address_map.get(host, host), port)


def connection_options(configuration: Configuration, *, to_sentinel: bool) -> dict[str, Any]:
    """Return redis-py's options for connections to Sentinels or to nodes.

    The library's own retries are off, because they would send a write twice whose reply was lost. RESP2 is the protocol
    that every server version speaks alike.
    """
    options: dict[str, Any] = {
        "username": configuration["sentinel_username" if to_sentinel else "redis_username"],
        "password": configuration["sentinel_password" if to_sentinel else "redis_password"],
        "socket_connect_timeout": 1.0,
        "socket_timeout": 1.0 if to_sentinel else configuration["reply_timeout_s"],
        "retry": Retry(NoBackoff(), 0),
        "protocol": 2,
        **NAMELESS,
    }
    if configuration["sentinel_tls" if to_sentinel else "tls"]:
        options |= {
            "ssl": True,
            "ssl_ca_certs": configuration["ca_certs"],
            "ssl_certfile": configuration["client_cert_file"],
            "ssl_keyfile": configuration["client_key_file"],
            "ssl_cert_reqs": "required" if configuration["validate_certs"] else "none",
            "ssl_check_hostname": configuration["validate_certs"],
        }
    return options


@dataclass
class WriteAttempt:
    """What is known of the write under way: whether it was sent, and the error with which the server answered it."""

    sent: bool = False
    refusal: RedisError | None = None

    def begin(self) -> None:
        self.sent = False
        self.refusal = None

    def outcome(self) -> str:
        """Return the outcome of a write that raised an error."""
        if self.refusal is not None:
            return REFUSED
        return UNKNOWN if self.sent else NOT_SENT

    def refusal_code(self) -> str:
        """Return the server's error code, which stands before the message."""
        if isinstance(self.refusal, ReadOnlyError):
            return "READONLY"
        return str(getattr(self.refusal, "status_code", None) or str(self.refusal).partition(" ")[0])


class _Observing:
    """Observes writes below redis-py's Sentinel-managed connection, which turns -READONLY into a lost connection.

    Only the write itself counts, not what the library sends while it connects.
    """

    def __init__(self, *, exchange: WriteAttempt, **options: Any) -> None:
        self._exchange = exchange
        super().__init__(**options)

    def send_command(self, *args: Any, **options: Any) -> None:
        below: Any = super()
        if args[0] != "SET":
            below.send_command(*args, **options)
            return
        try:
            below.send_command(*args, **options)
        except TimeoutError:
            # A part of the write may have gone out. After any other error nothing has: the one call of send() failed as a whole.
            self._exchange.sent = True
            raise
        self._exchange.sent = True

    def read_response(self, *args: Any, **options: Any) -> Any:
        below: Any = super()
        try:
            return below.read_response(*args, **options)
        except (ResponseError, BusyLoadingError, AuthenticationError) as error:
            if self._exchange.sent:
                self._exchange.refusal = error
            raise


class _ObservedConnection(SentinelManagedConnection, _Observing, Connection):
    pass


class _ObservedPlainConnection(_Observing, Connection):
    pass


class _ObservedTLSConnection(SentinelManagedConnection, _Observing, SSLConnection):
    pass


class _MappedSentinel(Sentinel):
    """redis-py's Sentinel client, for masters that this machine reaches at another address than Sentinel announces."""

    def __init__(self, *args: Any, address_map: Mapping[str, str], **options: Any) -> None:
        self._address_map = address_map
        Sentinel.__init__(self, *args, **options)

    def discover_master(self, service_name: str) -> tuple[str, int]:
        host, port = Sentinel.discover_master(self, service_name)
        return reachable_address(host, port, self._address_map)


class Application(Protocol):
    """A client that writes, and that recovers after a failed write."""

    def set(self, key: str, value: int) -> object:
        """Write a key."""

    def recover(self) -> object:
        """Drop the connections, so that the next write looks for the master again."""


class _OfSentinel:
    """Finds the master through Sentinel."""

    def __init__(self, client: Redis) -> None:
        self.set = client.set
        self.recover = client.connection_pool.disconnect


class _OfNodes:
    """Knows the nodes themselves, and turns to the next one after a failed write."""

    def __init__(self, configuration: Configuration, exchange: WriteAttempt) -> None:
        options = connection_options(configuration, to_sentinel=False)
        self._clients = [
            Redis(
                connection_pool=ConnectionPool(
                    connection_class=_ObservedPlainConnection, exchange=exchange, host=host, port=port, **options
                )
            )
            for host, port in configuration["nodes"]
        ]

    def set(self, key: str, value: int) -> object:
        return self._clients[0].set(key, value)

    def recover(self) -> None:
        self._clients[0].connection_pool.disconnect()
        self._clients.append(self._clients.pop(0))


class _OfCluster:
    """Knows the nodes of a cluster. The library finds the node that has a slot, with its default settings."""

    def __init__(self, configuration: Configuration, exchange: WriteAttempt) -> None:
        self._exchange = exchange
        # redis-py has no types for this class.
        node: Any = ClusterNode
        self._client = RedisCluster(
            startup_nodes=[node(host, port) for host, port in configuration["nodes"]],
            protocol=2,
        )

    def set(self, key: str, value: int) -> object:
        # The library handles errors by itself. If it raises one all the same, the write may have been sent.
        self._exchange.sent = True
        try:
            return self._client.set(key, value)
        except ResponseError as error:
            self._exchange.refusal = error
            raise

    def recover(self) -> None:
        """Do nothing: the library recovers by itself."""


def application(configuration: Configuration, exchange: WriteAttempt) -> Application:
    """Return a new client. Each writer has its own, as separate applications do."""
    if configuration["client"] == "redis-py nodes":
        return _OfNodes(configuration, exchange)
    if configuration["client"] == "redis-py cluster":
        return _OfCluster(configuration, exchange)
    if configuration["client"] == "redis-py defaults":
        # redis-py has no types for this class.
        untyped: Any = Sentinel
        sentinels = untyped([tuple(address) for address in configuration["sentinels"]])
        name = configuration["master_name"]
        return _OfSentinel(sentinels.master_for(name, connection_class=_ObservedConnection, exchange=exchange))
    sentinel: Sentinel = _MappedSentinel(
        [tuple(address) for address in configuration["sentinels"]],
        sentinel_kwargs=connection_options(configuration, to_sentinel=True),
        address_map=configuration["address_map"],
    )
    options = connection_options(configuration, to_sentinel=False)
    connection_class = _ObservedTLSConnection if options.pop("ssl", False) else _ObservedConnection
    client: Redis = sentinel.master_for(
        configuration["master_name"], connection_class=connection_class, exchange=exchange, **options
    )
    return _OfSentinel(client)


class StopSignal:
    """Tells threads and forked processes to stop. It is a pipe, so it is also set when the process that made it is killed."""

    def __init__(self) -> None:
        self._read_end, self._write_end = os.pipe()
        os.register_at_fork(after_in_child=lambda: os.close(self._write_end))

    def set(self) -> None:
        os.close(self._write_end)

    def wait(self, timeout_s: float) -> bool:
        """Return whether it is set, after this time at most."""
        return bool(select.select([self._read_end], [], [], timeout_s)[0])


def write_until(stop: StopSignal, configuration: Configuration, writer: int, attempts: memoryview) -> None:
    """Write unique keys one after another, and record what became of each."""
    exchange = WriteAttempt()
    client = application(configuration, exchange)
    key_prefix = f"{configuration['key_prefix']}{writer}:"
    pause_s, backoff_s = configuration["pause_ms"] / 1000, configuration["backoff_ms"] / 1000
    directory = Path(configuration["directory"])
    counters = os.open(directory / "counters", os.O_WRONLY)
    acknowledged = failed = sequence = 0
    with (directory / f"writer-{writer}.jsonl").open("w", buffering=RECORDS_BUFFER_BYTES) as records:
        wait_s = 0.0
        while not stop.wait(wait_s):
            exchange.begin()
            began_ns = time.monotonic_ns()
            try:
                client.set(f"{key_prefix}{sequence}", sequence)
            except (RedisError, OSError):
                ended_ns = time.monotonic_ns()
                outcome = exchange.outcome()
                code = f',"{exchange.refusal_code()}"' if outcome == REFUSED else ""
                records.write(f'[{sequence},{began_ns},{ended_ns},"{outcome}"{code}]\n')
                failed += 1
                os.pwrite(counters, failed.to_bytes(8, "little"), COUNTERS_BYTES * writer + 8)
                client.recover()
                wait_s = backoff_s
            else:
                records.write(f'[{sequence},{began_ns},{time.monotonic_ns()},"acknowledged"]\n')
                acknowledged += 1
                os.pwrite(counters, acknowledged.to_bytes(8, "little"), COUNTERS_BYTES * writer)
                wait_s = pause_s
            sequence += 1
            attempts[writer] = sequence
    os.close(counters)


def _end_the_process(error: threading.ExceptHookArgs) -> None:
    """End the process when a writer fails. Without that writer the recording would look as if nothing had gone wrong."""
    threading.__excepthook__(error)
    sys.stderr.flush()
    os._exit(1)


def main() -> None:
    """Run the writers until the recorder asks for the end or has died, or until the time is up."""
    configuration: Configuration = json.loads(sys.stdin.buffer.readline())
    stop = StopSignal()
    attempts = memoryview(mmap.mmap(-1, 8 * configuration["writers"])).cast("Q")

    threading.excepthook = _end_the_process
    kind: Any = multiprocessing.get_context("fork").Process if configuration["own_processes"] else threading.Thread
    writers = [
        kind(target=write_until, args=(stop, configuration, writer, attempts))
        for writer in range(configuration["writers"])
    ]
    began_ns = time.monotonic_ns()
    for writer in writers:
        writer.start()
    print(json.dumps({"began_ns": began_ns}), flush=True)
    asked, _writable, _failed = select.select([sys.stdin], [], [], configuration["max_s"])
    stop.set()
    ended_ns = time.monotonic_ns()
    died = bool(asked) and sys.stdin.buffer.readline() != END
    for writer in writers:
        writer.join()
    if configuration["own_processes"] and any(writer.exitcode for writer in writers):
        sys.exit(1)
    summary = {"ended_ns": ended_ns, "timed_out": not asked, "cpu_s": sum(os.times()[:4]), "attempts": list(attempts)}
    if died or not _told(summary):
        # Nobody will read what was recorded.
        shutil.rmtree(configuration["directory"])


def _told(summary: dict[str, Any]) -> bool:
    """Print the summary. Return whether the recorder is there to read it: it may have died after the time was up."""
    try:
        print(json.dumps(summary), flush=True)
    except BrokenPipeError:
        # The interpreter flushes the buffer when it ends. That would fail, too, because nobody reads it.
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
        return False
    return True


if __name__ == "__main__":
    main()
