# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The target dies just before the trigger. The old master keeps its data and goes on answering, also with TLS."""

from __future__ import annotations

import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

import pytest
import redis

from lab import Deployment, Process
from lab.faults.broken_deployments import write_keys
from lab.faults.interrupted_run import run_failover_with_hooks
from lab.faults.latency import LatencyProxy
from lab.servers.certificates import make_certificates
from lab.servers.queries import NAME, keys_of

FROZEN_S = 4.0
"""A node that shakes hands with itself answers nobody for five seconds."""


@contextmanager
def answer_times(node: Process) -> Iterator[list[float]]:
    """Ask a node again and again, and collect how long each answer took."""
    times_s: list[float] = []
    ended = threading.Event()

    def ask() -> None:
        with node.client(30) as client:
            is_last = False
            while not is_last:
                is_last = ended.wait(0.1)
                began_s = time.monotonic()
                # The switchover closes the connections of clients.
                with suppress(redis.ConnectionError):
                    client.execute_command("ROLE")
                times_s.append(time.monotonic() - began_s)

    with ThreadPoolExecutor(1) as thread:
        asking = thread.submit(ask)
        try:
            yield times_s
        finally:
            ended.set()
        asking.result()


def crash_at_the_trigger(
    folder: Path, spec: str | None, replicas: int, round_trip_ms: int, *, tls: bool, comes_back: bool
) -> dict[str, Any]:
    """Kill the target at the trigger, check the data and the old master's answers, and return the result."""
    certificates = make_certificates(folder) if tls else None
    options: dict[str, Any] = {"master_name": NAME, "timeout": 30}
    if certificates:
        options.update(tls=True, ca_certs=str(certificates.ca))
        options.update(client_cert_file=str(certificates.client.cert), client_key_file=str(certificates.client.key))
    with (
        Deployment(spec, replicas=replicas, tls=certificates, down_after_ms=5000) as deployment,
        LatencyProxy(deployment.addresses, round_trip_ms) as proxy,
        ThreadPoolExecutor(1) as restarting,
    ):
        old, target = deployment.master(), deployment.replicas()[0]
        keys = write_keys(deployment, old, "before", deployment.replicas())
        options.update(sentinels=deployment.sentinel_addresses, target=target.address)
        if round_trip_ms:
            options["address_map"] = proxy.address_map

        def crash(_run: object) -> None:
            target.kill()
            if comes_back:
                restarting.submit(target.come_back_empty)
            else:
                proxy.refuse(target.address)

        with answer_times(old) as times_s:
            result = run_failover_with_hooks({"trigger": crash}, options)
        assert max(times_s) < FROZEN_S, result["msg"]
        assert f"REPLICAOF {old.host}:{1 if tls else old.port} enabled" in old.log_text()
        assert result["error"] != "roll_back_failed", result["msg"]
        holder = old if result["error"] == "new_master_restarted" else deployment.master()
        assert keys <= keys_of(holder), result["msg"]
        return result


@pytest.mark.timeout(240)
@pytest.mark.parametrize("round_trip_ms", [0, 20], ids=["near", "far"])
def test_old_master_with_tls_keeps_answering_if_its_only_replica_dies_at_the_trigger(
    tmp_path: Path, round_trip_ms: int
) -> None:
    result = crash_at_the_trigger(tmp_path, None, 1, round_trip_ms, tls=True, comes_back=False)
    assert (result["outcome"], result["new_master"]) == ("aborted", result["old_master"]), result["msg"]


@pytest.mark.nightly
@pytest.mark.timeout(240)
@pytest.mark.parametrize("tls", [True, False], ids=["TLS", "plain"])
@pytest.mark.parametrize("round_trip_ms", [0, 20], ids=["near", "far"])
@pytest.mark.parametrize(
    ("spec", "replicas", "comes_back"),
    [
        ("redis-7.0", 1, True),
        ("redis-7.0", 2, False),
        ("redis-7.0", 2, True),
        ("valkey-9.1", 1, False),
        ("valkey-9.1", 2, True),
    ],
)
def test_crash_of_the_target_at_the_trigger_loses_no_earlier_data(
    tmp_path: Path, spec: str, replicas: int, round_trip_ms: int, *, tls: bool, comes_back: bool
) -> None:
    result = crash_at_the_trigger(tmp_path, spec, replicas, round_trip_ms, tls=tls, comes_back=comes_back)
    assert result["outcome"] != "unknown", result["msg"]
