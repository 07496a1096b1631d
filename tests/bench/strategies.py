# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The strategies by which a master can be moved. Each has a deployment and applications that suit it."""

from __future__ import annotations

import json
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from bench.cases import Case
from lab import Deployment, LabError
from lab.faults.latency import LatencyProxy
from lab.runners.ad_hoc import run_ad_hoc
from lab.runners.modules import MODULES, PYTHON, environment_of_modules
from lab.servers.cluster import Cluster, role_of
from lab.servers.process import Process

MASTER = "mymaster"
DOWN_AFTER_MS = 5000
STRATEGIES = ("fenced", "plain", "coordinated", "failover_to", "cluster")
"""The first is ours. The others are the servers' own: `SENTINEL FAILOVER`, the same with `COORDINATED`, `FAILOVER TO` and `CLUSTER FAILOVER`."""

SWITCHED = "switched"
MOVES_OF_A_CLUSTER = 2
"""A cluster serves no more moves than this, because it is to be measured while it is fresh."""
_RUN_TIMEOUT_S = 300.0
_MOVE_TIMEOUT_S = 60.0
_POLL_S = 0.01
_INFO_PERIOD_MS = 10_000
"""The default of Sentinel (`sentinel_info_period` in sentinel.c)."""

Result = dict[str, Any]


@dataclass(frozen=True)
class Stage:
    """A deployment whose master can be moved, and what applications need to write to it.

    Attributes:
        server_version: The name of the server, with its full version.
        nodes: ``host:port`` of the data nodes.
        sentinels: ``host:port`` of the Sentinels, if there are any.
        client: The recorder's client.
        key_prefix: The beginning of every key.
        wait_ready: Waits until a move may begin, for this number of seconds at most.
        master: Returns the address of the master now, or raises an error if there is not exactly one.
        move: Moves the master as a case says, with the collection in a folder, and returns the result.
        processes: The servers, for their logs.
        deployment: The deployment, or the cluster.
        moves: How many moves the deployment serves; ``None`` for any number.
    """

    server_version: str
    nodes: Sequence[str]
    sentinels: Sequence[str]
    client: str
    key_prefix: str
    wait_ready: Callable[[float], None]
    master: Callable[[], str]
    move: Callable[[Case, Path], Result]
    processes: Sequence[Process]
    deployment: Deployment | Cluster
    moves: int | None = None


@contextmanager
def stage(server: str, strategy: str) -> Iterator[Stage]:
    """Start what a strategy needs. Everything ends with the ``with`` block."""
    if strategy == "cluster":
        with Cluster(server) as cluster:
            yield _of_cluster(cluster)
        return
    with_sentinels = strategy != "failover_to"
    with Deployment(
        server,
        replicas=2 if with_sentinels else 1,
        sentinels=3 if with_sentinels else 0,
        down_after_ms=DOWN_AFTER_MS,
    ) as deployment:
        moves: dict[str, Callable[[Case, Path], Result]] = {
            "fenced": lambda case, collections: _by_the_module(deployment, case, collections),
            "plain": lambda *_: _by_sentinel(deployment, "FAILOVER", MASTER),
            "coordinated": lambda *_: _by_sentinel(deployment, "FAILOVER", MASTER, "COORDINATED"),
            "failover_to": lambda *_: _by_failover_to(deployment),
        }
        yield Stage(
            server_version=deployment.server.name,
            nodes=[node.address for node in deployment.nodes()],
            sentinels=deployment.sentinel_addresses,
            client="redis-py defaults" if with_sentinels else "redis-py nodes",
            key_prefix="recorder",
            wait_ready=lambda timeout_s: wait_ready(deployment, timeout_s),
            master=lambda: deployment.wait_for(deployment.master, _MOVE_TIMEOUT_S, "one master").address,
            move=moves[strategy],
            processes=deployment.processes,
            deployment=deployment,
        )


def wait_ready(deployment: Deployment, timeout_s: float) -> None:
    """Wait until a move may begin. Meanwhile the Sentinels look at their nodes more often than every ten seconds, since nothing is measured."""
    if deployment.server.version >= (7, 0, 0):
        _look_every(deployment, 500)
    deployment.wait_ready(timeout_s)
    if deployment.server.version >= (7, 0, 0):
        _look_every(deployment, _INFO_PERIOD_MS)


def _look_every(deployment: Deployment, milliseconds: int) -> None:
    for sentinel in deployment.sentinels:
        sentinel.command("SENTINEL", "DEBUG", "INFO-PERIOD", str(milliseconds))


def _by_the_module(deployment: Deployment, case: Case, collections: Path) -> Result:
    options: dict[str, Any] = {"sentinels": deployment.sentinel_addresses, "master_name": MASTER}
    options |= {"strategy": "fenced", "promotion": case.promotion}
    if case.late:
        options["disconnect_clients"] = "late"
    if case.ad_hoc:
        began_s = time.monotonic()
        result = run_ad_hoc("failover", options, collections=collections, timeout_s=_RUN_TIMEOUT_S)
        return result | {"took_s": time.monotonic() - began_s}
    if case.round_trip_ms is None:
        return measured_run("failover", options, collections)
    far = deployment.sentinel_addresses[-1:] if case.one_sentinel_far else None
    with LatencyProxy([process.address for process in deployment.processes], case.round_trip_ms, far) as proxy:
        return measured_run("failover", options | {"address_map": proxy.address_map}, collections)


def measured_run(module: str, options: dict[str, Any], collections: Path, timeout_s: float = _RUN_TIMEOUT_S) -> Result:
    """Run the module as a new process. Return its result, with the time and the peak memory of that process."""
    with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
        json.dump({"ANSIBLE_MODULE_ARGS": options}, file)
        file.flush()
        done = subprocess.run(
            [PYTHON, "-IS", str(Path(__file__).with_name("usage.py")), PYTHON, "-m", f"{MODULES}.{module}", file.name],
            env=environment_of_modules(collections),
            capture_output=True,
            text=True,
            timeout=timeout_s,
            check=False,
        )
    try:
        took_s, peak_mb = map(float, done.stderr.split()[-2:])
        return {**json.loads(done.stdout), "took_s": took_s, "peak_mb": peak_mb}
    except ValueError as error:
        raise LabError(f"the module printed no result: {done.stderr[-2000:]}") from error


def _by_sentinel(deployment: Deployment, *words: str) -> Result:
    old_master = deployment.master().address
    deployment.sentinels[0].command("SENTINEL", *words)

    def moved() -> bool:
        return deployment.master().address != old_master and all(
            _named(sentinel) != old_master for sentinel in deployment.sentinels
        )

    deployment.wait_for(moved, _MOVE_TIMEOUT_S, "Sentinel to move the master")
    return {"outcome": SWITCHED}


def _named(sentinel: Process) -> str:
    host, port = sentinel.command("SENTINEL", "GET-MASTER-ADDR-BY-NAME", MASTER)
    return f"{host}:{port}"


def _by_failover_to(deployment: Deployment) -> Result:
    old_master = deployment.master()
    (target,) = deployment.replicas()
    old_master.command("FAILOVER", "TO", target.host, target.port)
    deployment.wait_for(lambda: deployment.master() is target, _MOVE_TIMEOUT_S, "the master to move")
    return {"outcome": SWITCHED}


def _of_cluster(cluster: Cluster) -> Stage:
    return Stage(
        server_version=cluster.server.name,
        nodes=[node.address for node in cluster.nodes],
        sentinels=(),
        client="redis-py cluster",
        key_prefix=cluster.key_prefix,
        wait_ready=cluster.wait_ready,
        master=lambda: cluster.master().address,
        move=lambda *_: _by_cluster_failover(cluster),
        processes=cluster.processes,
        deployment=cluster,
        moves=MOVES_OF_A_CLUSTER,
    )


def _by_cluster_failover(cluster: Cluster) -> Result:
    old_master, target = cluster.master(), cluster.in_role("slave")
    target.command("CLUSTER", "FAILOVER")
    deadline_s = time.monotonic() + _MOVE_TIMEOUT_S
    while (role_of(old_master), role_of(target)) != ("slave", "master"):
        if time.monotonic() > deadline_s:
            raise LabError(f"the cluster did not move a master within {_MOVE_TIMEOUT_S} s")
        time.sleep(_POLL_S)
    return {"outcome": SWITCHED}
