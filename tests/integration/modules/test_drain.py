# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module `drain` moves masters away from a host, on real servers and under write load. Loopback addresses stand for hosts."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.argspec import DRAIN
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.connection_options import CONNECTION
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.read_connection import connection_options
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.clock import Clock
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.pool import ConnectionPool
from ansible_collections.redis_ha.sentinel.plugins.module_utils._drain import main as _drain_run
from ansible_collections.redis_ha.sentinel.plugins.module_utils._drain.result import Ended, drain_result
from ansible_collections.redis_ha.sentinel.plugins.modules.drain import drain_request

from bench.light_writers import LightWriters
from lab import Deployment
from lab.faults.latency import LatencyProxy
from lab.runners.modules import RunningModule, run_module
from lab.servers.queries import config_get

A, B, C = "127.0.0.2", "127.0.0.3", "127.0.0.4"
NAMES = [f"cache-{number}" for number in range(5)]
BLOCKED = NAMES[4]


@pytest.fixture(scope="module")
def three_hosts() -> Iterator[Deployment]:
    """Five masters on the first host, with replicas on the two others, and a Sentinel on each."""
    with Deployment("redis-7.0", masters=NAMES, replicas=2, sentinels=3, host=(A, B, C)) as running:
        # Some tests wait until the Sentinels have looked at a replica again. By default that takes up to ten seconds.
        running.ask_every_second()
        yield running


def drain(deployment: Deployment, *hosts: str, **options: Any) -> dict[str, Any]:
    return run_module("drain", sentinels=deployment.sentinel_addresses, hosts=hosts, **options)


def hosts_of(deployment: Deployment) -> dict[str, str]:
    return {name: deployment.master(name).host for name in NAMES}


def outcomes(result: dict[str, Any]) -> dict[str, str]:
    return {master["name"]: master["outcome"] for master in result["masters"]}


@pytest.mark.ci
def test_drain_of_unknown_host_fails_and_lists_known_hosts(three_hosts: Deployment) -> None:
    before = hosts_of(three_hosts)
    result = drain(three_hosts, "127.0.0.77")
    assert (result["failed"], result["changed"], result["error"]) == (True, False, "hosts_unknown")
    assert all(host in result["msg"] for host in (A, B, C))
    assert hosts_of(three_hosts) == before


@pytest.mark.ci
def test_drain_check_mode_plans_masters_per_host_and_changes_nothing(three_hosts: Deployment) -> None:
    result = drain(three_hosts, A, check_mode=True)
    assert result["counts"] == {"planned": 5}
    assert sorted((host["host"], host["masters"]) for host in result["hosts"]) == [(A, 5), (B, 0), (C, 0)]
    assert sorted(host["masters_planned"] for host in result["hosts"]) == [0, 2, 3]
    assert set(hosts_of(three_hosts).values()) == {A}


@pytest.mark.ci
def test_drain_under_load_continues_past_blocked_master_without_losing_writes(three_hosts: Deployment) -> None:
    """`BLOCKED` has no replica that may be promoted, so only a second run moves it. The run obeys `targets`, and no acknowledged write is lost."""
    for replica in three_hosts.replicas(BLOCKED):
        replica.command("CONFIG", "SET", "replica-priority", 0)
    three_hosts.wait_for(lambda: _shown_priorities(three_hosts) == {"0"}, 30.0, "the Sentinels to show the priorities")
    target = next(node for node in three_hosts.replicas(NAMES[0]) if node.host == C)
    with LightWriters(three_hosts.sentinel_addresses, NAMES, pause_ms=5.0) as writers:
        result = drain(three_hosts, A, targets={NAMES[0]: target.address})
        written = writers.end()
    assert result["counts"] == {"switched": 4, "refused": 1}
    assert outcomes(result)[BLOCKED] == "refused"
    assert (result["failed"], result["error"]) == (True, "masters_left")
    assert BLOCKED in result["msg"]
    blocked = next(master for master in result["masters"] if master["name"] == BLOCKED)
    assert blocked["remedy"]
    assert blocked["error"] == "no_suitable_replica"
    there = hosts_of(three_hosts)
    assert there[NAMES[0]] == C
    assert Counter(there.values()) == {A: 1, B: 2, C: 2}
    assert {name: written[name].lost(three_hosts.master(name).client()) for name in NAMES} == dict.fromkeys(NAMES, 0)
    moved = [master for master in result["masters"] if master["outcome"] == "switched"]
    assert all(master["lossless"] and master["new_master"] == master["planned_master"] for master in moved)
    assert all(master["write_gap_ms"] > 0 and master["fenced_at"] and master["way_back"] for master in moved)

    for replica in three_hosts.replicas(BLOCKED):
        replica.command("CONFIG", "SET", "replica-priority", 100)
    three_hosts.wait_for(
        lambda: _shown_priorities(three_hosts) == {"100"}, 30.0, "the Sentinels to show the priorities"
    )
    again = drain(three_hosts, A)
    assert again["counts"] == {"switched": 1, "unchanged": 4}
    assert outcomes(again)[BLOCKED] == "switched"
    nothing_left = drain(three_hosts, A)
    assert (nothing_left["changed"], nothing_left["counts"]) == (False, {"unchanged": 5})


def _shown_priorities(deployment: Deployment) -> set[str]:
    rows = [row for sentinel in deployment.sentinels for row in sentinel.command("SENTINEL", "REPLICAS", BLOCKED)]
    fields = [row if isinstance(row, dict) else dict(zip(row[::2], row[1::2], strict=True)) for row in rows]
    return {str(row["slave-priority"]) for row in fields}


def test_back_to_back_drains_can_promote_just_demoted_masters() -> None:
    with Deployment("redis-7.0", masters=NAMES[:2], replicas=1, host=(A, B, C), down_after_ms=20_000) as pair:
        for host in (A, B, A):
            result = drain(pair, host)
            assert result["counts"] == {"switched": 2}, str(result)


def test_far_drain_raises_all_priorities_at_once_and_a_rerun_restores_them_after_a_kill() -> None:
    with (
        Deployment("redis-7.0", masters=NAMES, replicas=2, sentinels=3, host=(A, B, C)) as deployment,
        LatencyProxy(deployment.sentinel_addresses[-1:], 40) as proxy,
    ):
        replicas = [node for name in NAMES for node in deployment.replicas(name)]
        options = {"max_parallel": 2, "address_map": proxy.address_map}

        def raised() -> int:
            return sum(config_get(node, "replica-priority") != "100" for node in replicas)

        for sentinel in deployment.sentinels:
            sentinel.command("SENTINEL", "DEBUG", "INFO-PERIOD", 600_000)
        with RunningModule("drain", sentinels=deployment.sentinel_addresses, hosts=[A], **options):
            deployment.wait_for(lambda: raised() == len(NAMES), 30.0, "a raised priority for each master")
        deployment.ask_every_second()
        deployment.wait_ready(60.0)
        with LightWriters(deployment.sentinel_addresses, NAMES, pause_ms=20.0) as writers:
            result = drain(deployment, A, **options)
            written = writers.end()
        assert (result["counts"], raised()) == ({"switched": len(NAMES)}, 0), result["msg"]
        assert not any(written[name].lost(deployment.master(name).client()) for name in NAMES)


def test_draining_all_hosts_is_refused_for_every_master(three_hosts: Deployment) -> None:
    before = hosts_of(three_hosts)
    result = drain(three_hosts, A, B, C)
    assert result["counts"] == {"refused": 5}
    assert {master["error"] for master in result["masters"]} == {"avoid_leaves_nobody"}
    assert hosts_of(three_hosts) == before


def test_concurrent_drains_switch_each_master_once(three_hosts: Deployment) -> None:
    """The drain that comes second to a master is refused, or finds the master moved already."""
    host = Counter(hosts_of(three_hosts).values()).most_common(1)[0][0]
    count = Counter(hosts_of(three_hosts).values())[host]
    options: dict[str, Any] = {"sentinels": three_hosts.sentinel_addresses, "hosts": [host]}
    with RunningModule("drain", **options) as one, RunningModule("drain", **options) as other:
        results = [one.result(), other.result()]
    assert host not in hosts_of(three_hosts).values()
    assert sum(result["counts"].get("switched", 0) for result in results) == count
    left = [
        master
        for result in results
        for master in result["masters"]
        if master["outcome"] not in ("switched", "unchanged")
    ]
    assert {(master["outcome"], master["changed"]) for master in left} <= {("refused", False), ("aborted", False)}


def drain_here(deployment: Deployment, on_ended: Callable[[Ended], None], **options: Any) -> dict[str, Any]:
    """Drain as the module does, but in this process. `on_ended` is called after each move, before the next one begins."""
    defaults = {name: spec.get("default") for name, spec in {**CONNECTION, **DRAIN}.items()}
    params = {**defaults, "sentinels": deployment.sentinel_addresses, "max_parallel": 1, **options}
    request = drain_request(params)
    fleet = ConnectionPool(connection_options(params))
    try:
        plan, results = _drain_run.drain(fleet, request, Clock(), on_ended=on_ended)
    finally:
        fleet.close()
    return drain_result(plan, request, results, check_mode=False)


def test_sentinel_death_during_drain_loses_no_writes_and_rerun_finishes(
    three_hosts: Deployment,
) -> None:
    """The Sentinel dies after the first move. That master stays where it is, and the result says why no other was moved."""
    three_hosts.wait_ready()
    host, count = Counter(hosts_of(three_hosts).values()).most_common(1)[0]
    dying = three_hosts.sentinels[1]
    with LightWriters(three_hosts.sentinel_addresses, NAMES, pause_ms=5.0) as writers:
        result = drain_here(three_hosts, lambda _ended: dying.kill(), hosts=[host])
        dying.start()
        dying.command("SENTINEL", "DEBUG", "info-period", "1000")
        three_hosts.wait_ready(60.0)
        written = writers.end()
    assert {name: written[name].lost(three_hosts.master(name).client()) for name in NAMES} == dict.fromkeys(NAMES, 0)
    (moved,) = (master for master in result["masters"] if master["outcome"] == "switched")
    assert three_hosts.master(moved["name"]).address == moved["new_master"]
    refused = [master for master in result["masters"] if master["outcome"] == "refused"]
    assert {master["error"] for master in refused} == {"sentinels_missing"}
    assert all(dying.address in master["msg"] and master["remedy"] for master in refused)
    assert {master["name"] for master in refused} == {name for name, at in hosts_of(three_hosts).items() if at == host}
    assert len(refused) == count - 1
    again = drain(three_hosts, host)
    assert not again.get("failed"), again["msg"]
    assert host not in hosts_of(three_hosts).values()


def test_drain_with_coordinated_strategy_switches_all_masters() -> None:
    with Deployment("valkey-9.1", masters=NAMES[:3], replicas=1, host=(A, B, C)) as deployment:
        result = drain(deployment, A, strategy="coordinated")
    assert outcomes(result) == dict.fromkeys(NAMES[:3], "switched"), result["msg"]
