# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Special deployments for the plays of plays.py. Each has its master on the first host."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from typing import Any

from lab.faults.aof_rewrites import routine_rewrites
from lab.faults.unwritable_config import unwritable_files
from lab.servers.deployment import Deployment, ServerPlacement

HOSTS = ("127.0.0.51", "127.0.0.52", "127.0.0.53")
SECOND_ADDRESS = "127.0.0.54"


class _FirstSentinelApart(Deployment):
    def _new_place(self, name: str | None, index: int, offset: int) -> ServerPlacement:
        place = super()._new_place(name, index, offset)
        return place if name or index else replace(place, host=SECOND_ADDRESS)


@contextmanager
def _started(kind: type[Deployment] = Deployment, server: str = "redis-7.0", **options: Any) -> Iterator[Deployment]:
    with kind(server, down_after_ms=30_000, **{"host": (*HOSTS, SECOND_ADDRESS), **options}) as deployment:
        deployment.ask_every_second()
        yield deployment


@contextmanager
def sentinel_on_a_second_address() -> Iterator[Deployment]:
    """The first host has its node on one address, and its Sentinel on another. A switchover prefers the second."""
    with _started(
        _FirstSentinelApart, node_config=lambda it: ["replica-priority 200"] if it.index == 2 else []
    ) as deployment:
        yield deployment


@contextmanager
def replica_with_small_maxmemory() -> Iterator[Deployment]:
    """The data does not fit into the maxmemory of the second node. A switchover prefers the third."""
    lines = ["maxmemory 2000000", "replica-priority 200"]
    with _started(node_config=lambda place: lines if place.index == 1 else []) as deployment:
        deployment.master().command("SETRANGE", "data", 4_000_000, "x")
        deployment.wait_for(lambda: all(it.command("DBSIZE") for it in deployment.nodes()), 60, "the data to replicate")
        yield deployment


@contextmanager
def nodes_with_unwritable_config() -> Iterator[Deployment]:
    """No node can write its redis.conf."""
    with _started() as deployment, unwritable_files(deployment):
        yield deployment


@contextmanager
def monitored_by_name() -> Iterator[Deployment]:
    """The Sentinels know the master as localhost, a name that it does not announce."""
    with _started(
        host="localhost",
        sentinel_config=["sentinel resolve-hostnames yes", "sentinel announce-hostnames yes"],
    ) as deployment:
        yield deployment


@contextmanager
def replica_that_always_rewrites() -> Iterator[Deployment]:
    """The second node rewrites its append-only file back to back."""
    with _started(node_config=["appendonly yes"]) as deployment, routine_rewrites(deployment, deployment.nodes()[1], 4):
        yield deployment


@contextmanager
def rewrite_in_the_masters_zone() -> Iterator[Deployment]:
    """Only the second node shares the master's zone, and it is in a routine rewrite."""
    with (
        _started(
            server="valkey-8.1", node_config=lambda it: ["appendonly yes", f"availability-zone {'aab'[it.index]}"]
        ) as deployment,
        routine_rewrites(deployment, deployment.nodes()[1], 600),
    ):
        yield deployment


@contextmanager
def third_node_never_promoted() -> Iterator[Deployment]:
    """The third node has the priority 0."""
    with _started(node_config=lambda it: ["replica-priority 0"] if it.index == 2 else []) as deployment:
        yield deployment
