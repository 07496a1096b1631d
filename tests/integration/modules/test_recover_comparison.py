# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The comparison of data on real servers: equal data are proved equal however they are stored, and every difference is counted."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import closing
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.clock import Clock
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.options import Access, ConnectionOptions
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.pool import ConnectionPool
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.compare import compare
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.key_comparison import (
    KeyComparison,
    KeyDifference,
)

from lab import Deployment, Process
from lab.faults.broken_deployments import point_at_dead_master
from lab.servers.binaries import find_server, specs_to_test

Command = tuple[Any, ...]
FAR_MS = 4_000_000_000_000
LARGE = 1500
"""More elements than one call of a script reads."""
READING = ("~*", "+@read", "+select", "+time")
CHANGES: list[Command] = [
    ("SET", b"\xff %41\n", b"\xfd"),
    ("SET", "", "x"),
    ("SETRANGE", "string", 999_999, "y"),
    ("PEXPIREAT", "expiring", FAR_MS + 5000),
    ("PERSIST", "volatile"),
    ("LSET", "list", -1, "x"),
    ("HSET", "hash", 7, "x"),
    ("SREM", "set", 7),
    ("ZADD", "zset", "0.7000000000000001", 7),
    ("XDEL", "entries", "400-0"),
    ("XACK", "pending", "group", "400-0"),
    ("XGROUP", "SETID", "delivered", "group", "0"),
    ("XSETID", "last-id", "999-0"),
    ("ZUNIONSTORE", "small-set", 1, "small-set"),
]


class Meddling(Clock):
    """Does something once, when the comparison has begun."""

    def __init__(self, action: Callable[[], object]) -> None:
        self._action, self._calls = action, 0

    def now_s(self) -> float:
        self._calls += 1
        if self._calls == 4:
            self._action()
        return super().now_s()


@pytest.fixture(scope="module", params=specs_to_test("redis-6.0", "redis-6.2", "redis-7.0", "redis-8.2", "valkey-9.1"))
def servers(request: pytest.FixtureRequest) -> Iterator[list[Process]]:
    with Deployment(request.param, masters=("a", "b", "c"), replicas=0, sentinels=0) as deployment:
        for setting in ("hash-max-ziplist-entries", "zset-max-ziplist-entries", "set-max-intset-entries"):
            deployment.processes[1].command("CONFIG", "SET", setting, 0)
        yield deployment.processes


@pytest.fixture
def nodes(servers: list[Process]) -> list[Process]:
    for node in servers:
        send(node, ("REPLICAOF", "NO", "ONE"), ("FLUSHALL",), ("CONFIG", "SET", "replica-serve-stale-data", "yes"))
        if node.server.version >= (7, 0, 0):
            node.command("FUNCTION", "FLUSH")
    return servers


def send(node: Process, *commands: Command) -> None:
    with node.client(60) as client, client.pipeline(transaction=False) as pipeline:
        for command in commands:
            pipeline.execute_command(*command)
        pipeline.execute()


def at(node: Process) -> Address:
    return Address(node.host, node.port)


def compared(nodes: Sequence[Process], clock: Clock | None = None, user: str | None = None) -> KeyComparison:
    options = ConnectionOptions((), node_access=Access(user, user), connect_timeout_s=60)
    with closing(ConnectionPool(options)) as pool:
        return compare(pool, clock or Clock(), [at(node) for node in nodes], budget_s=120)


def fill(node: Process, order: int = 1) -> None:
    numbers = range(LARGE)[::order]
    send(
        node,
        ("MSET", b"\xff %41\n", b"\xfe", b"\xfe %41\n", 1, "", "", "expiring", 1, "volatile", 1),
        *(("PEXPIREAT", key, FAR_MS) for key in ("expiring", "volatile")),
        ("SETRANGE", "string", 999_999, "x"),
        ("RPUSH", "list", *range(LARGE)),
        ("HSET", "hash", *(word for number in numbers for word in (number, -number))),
        ("SADD", "set", *numbers),
        ("ZADD", "zset", *(word for number in numbers for word in (number / 10, number))),
        ("SADD", "small-set", *(1, 2, 3)[::order]),
        ("HSET", "small-hash", *(1, 1, 2, 2)[::order]),
        ("ZADD", "small-zset", "0.1", "a", "inf", "b", "-inf", "c", "1e22", "d"),
    )
    for stream in ("entries", "pending", "delivered", "last-id"):
        script = "for id = 1, 450 do redis.call('XADD', KEYS[1], id, 'field', id) end"
        send(node, ("EVAL", script, 1, stream), ("XGROUP", "CREATE", stream, "group", 0))
    node.command("XREADGROUP", "GROUP", "group", "worker", "STREAMS", "pending", "delivered", ">", ">")


def test_data_comparison_ignores_encoding_and_counts_every_changed_key(nodes: list[Process]) -> None:
    a, b, _c = nodes
    fill(a)
    fill(b, order=-1)
    count = a.command("DBSIZE")
    point_at_dead_master(a)
    found = compared([a, b])
    assert found.between(at(a), at(b)) == KeyDifference(same=count), found
    assert found.proves_equal(at(a), at(b))
    for number, change in enumerate(CHANGES, 1):
        b.command(*change)
        assert compared([a, b]).between(at(a), at(b)) == KeyDifference(different=number, same=count - number), change


def test_data_comparison_counts_each_key_of_each_database_once(nodes: list[Process]) -> None:
    a, b, c = nodes
    for node, numbers in ((a, range(1000)), (b, range(300, 1500)), (c, range(1400, 1450))):
        node.command("MSET", *(word for number in numbers for word in (number, number)))
    send(b, ("SELECT", 9), ("SET", 0, 0))
    found = compared(nodes)
    assert list(found.differences.values()) == [
        KeyDifference(300, 501, 0, 700),
        KeyDifference(1000, 50),
        KeyDifference(1151, 0, 0, 50),
    ]


def test_data_comparison_reads_large_keys_in_chunks_and_skips_huge_elements(nodes: list[Process]) -> None:
    a, b, _c = nodes
    for node in (a, b):
        send(node, ("SADD", "set", *range(20_000)), ("HSET", "huge", 1, "x" * 5_000_000), ("CONFIG", "RESETSTAT"))
    found = compared([a, b])
    assert found.between(at(a), at(b)) == KeyDifference(same=1, unknown=1)
    assert not found.proves_equal(at(a), at(b))
    calls = {name.removeprefix("cmdstat_"): row["calls"] for name, row in a.command("INFO", "commandstats").items()}
    assert calls.get("eval", 0) + calls.get("eval_ro", 0) > 15
    assert "hscan" not in calls


def test_data_comparison_includes_functions_and_hash_field_ttls(nodes: list[Process]) -> None:
    a, b, _c = nodes
    has_functions, has_field_expiry = a.server.version >= (7, 0, 0), a.server.version >= (8, 2, 0)
    for node in (a, b):
        node.command("HSET", "hash", "field", 1)
    if has_functions:
        a.command("FUNCTION", "LOAD", "#!lua name=one\nredis.register_function('one', function() return 1 end)")
    if has_field_expiry:
        a.command("HPEXPIREAT", "hash", FAR_MS, "FIELDS", 1, "field")
    expected = KeyDifference(only_here=has_functions, different=has_field_expiry, same=not has_field_expiry)
    assert compared([a, b]).between(at(a), at(b)) == expected


@pytest.mark.parametrize(("command", "is_proof"), [(("SET", "key", 1), False), (("SAVE",), True)])
def test_write_during_comparison_prevents_proof_of_equal_data(
    nodes: list[Process], command: Command, is_proof: bool
) -> None:
    a, b, _c = nodes
    for node in (a, b):
        node.command("SET", "key", 1)
    found = compared([a, b], Meddling(lambda: b.command(*command)))
    assert found.between(at(a), at(b)) == KeyDifference(same=1)
    assert found.proves_equal(at(a), at(b)) == is_proof


@pytest.mark.parametrize("rule", ["resetkeys", "-@read", "-@scripting"])
def test_data_comparison_reports_missing_permission_without_leaking_key_names(nodes: list[Process], rule: str) -> None:
    a, b, c = nodes
    scripts = "+eval_ro" if a.server.version >= (7, 0, 0) else "+eval"
    for node in nodes:
        send(node, ("SELECT", 1), ("HSET", "private", 1, 1), ("XADD", "private-stream", 1, 1, 1))
        node.command("ACL", "SETUSER", "reader", "reset", "on", ">reader", "+info", *READING, scripts)
    a.command("ACL", "SETUSER", "reader", rule)
    found = compared(nodes, user="reader")
    assert list(found.unread) == [at(a)]
    assert "docs/reference/permissions.md" in found.unread[at(a)]
    assert "private" not in str(found.as_result())
    assert found.proves_equal(at(b), at(c))


def test_data_comparison_reports_replica_unreadable_with_serve_stale_data_off(nodes: list[Process]) -> None:
    a, b, _c = nodes
    send(a, ("SET", "key", 1), ("CONFIG", "SET", "replica-serve-stale-data", "no"))
    point_at_dead_master(a)
    assert "replica-serve-stale-data" in compared([a, b]).unread[at(a)]


def test_data_comparison_works_across_versions_and_counts_module_types_as_unknown() -> None:
    with Deployment("redis-6.0", masters=("a", "b", "c"), replicas=0, sentinels=0) as deployment:
        a, b, c = nodes = deployment.processes
        for node in (b, c):
            node.restart(find_server("redis-8.2"))
        for node in nodes:
            fill(node)
        assert compared(nodes).proves_equal(at(a), at(b))
        for node in (b, c):
            node.command("VADD", "vectors", "VALUES", 2, 1, 1, node.name)
        assert compared([b, c]).between(at(b), at(c)) == KeyDifference(same=a.command("DBSIZE"), unknown=1)
