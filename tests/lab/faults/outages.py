# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the tests of recover beside Sentinels that act have in common."""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from typing import Any

import pytest

from lab import Deployment, Process
from lab.faults.broken_deployments import write_keys
from lab.runners.modules import RunningModule, run_module
from lab.runners.remedies import printed_commands
from lab.servers.files import data_folder, edit_config_file
from lab.servers.queries import NAME, config_get, info, keys_of, reported_master, sentinel_master_entry

Result = dict[str, Any]
VERSIONS = ("redis-6.2", "redis-7.0", "redis-8.2", "valkey-9.1")
APPEND_ONLY = ["appendonly yes"]
SLOW_SYNC = ["repl-diskless-sync yes", "repl-diskless-sync-delay 600"]
"""A master with these lines lets its replicas wait for their full synchronization, as one with much data does."""
HOLD = "redis_ha.sentinel:hold"

on_every_version = pytest.mark.parametrize(
    "spec", [spec if spec == "redis-7.0" else pytest.param(spec, marks=pytest.mark.nightly) for spec in VERSIONS]
)


@contextmanager
def deployment_with_default_timers(spec: str | None = None, **more: Any) -> Iterator[Deployment]:
    """A deployment whose Sentinels have their default timers."""
    with Deployment(spec, **{"down_after_ms": 30_000, "failover_timeout_ms": 180_000, **more}) as deployment:
        deployment.ask_every_second()
        wait_for_aof_rewrites(deployment)
        yield deployment


def wait_for_aof_rewrites(deployment: Deployment) -> None:
    busy = ("aof_rewrite_in_progress", "aof_rewrite_scheduled")
    deployment.wait_for(
        lambda: not any(info(node)[name] for node in deployment.nodes() for name in busy), 30, "the files"
    )


def module_arguments(deployment: Deployment, **options: Any) -> dict[str, Any]:
    return {"sentinels": deployment.sentinel_addresses, "master_name": NAME, **options}


def recover(deployment: Deployment, **options: Any) -> Result:
    return run_module("recover", **module_arguments(deployment, **options))


def printed_recover_options(text: str) -> list[dict[str, Any]]:
    """The options of each call of recover in a text."""
    return [options for module, options in printed_commands(text) if module == "recover"]


def run_printed_recover(text: str, number: int = 0) -> Result:
    return run_module("recover", **printed_recover_options(text)[number])


def sorted_addresses(*nodes: Process) -> list[str]:
    return [node.address for node in sorted(nodes, key=lambda node: node.port)]


def config_set_lines(node: Process, lines: list[str]) -> None:
    for line in lines:
        node.command("CONFIG", "SET", *line.split())


def shorten_down_after(deployment: Deployment, down_after_ms: int = 2000) -> None:
    """Let the Sentinels see a dead master down soon."""
    for sentinel in deployment.sentinels:
        if sentinel.alive and not sentinel.paused:
            sentinel.command("SENTINEL", "SET", NAME, "down-after-milliseconds", down_after_ms)


def stop(*processes: Process) -> None:
    for process in processes:
        process.stop()


def wait_until_module_polls(deployment: Deployment, running: RunningModule, polls: int = 6) -> None:
    """Wait until the run has polled a replica so often, or has ended. Sentinels send no ROLE."""

    def count() -> int:
        return int(deployment.nodes()[1].command("INFO", "commandstats").get("cmdstat_role", {}).get("calls", 0))

    enough = count() + polls
    deployment.wait_for(lambda: running.process.poll() is not None or count() >= enough, 90, "the run to wait")


def wait_until_sentinels_cannot_reach_master(deployment: Deployment, sentinels: Sequence[Process] = ()) -> None:
    """Wait until these Sentinels, or all that run, no longer count as reaching the master."""

    def is_unheard(sentinel: Process) -> bool:
        return not sentinel.alive or int(sentinel_master_entry(sentinel)["last-ok-ping-reply"]) > 3500

    deployment.wait_for(lambda: all(map(is_unheard, sentinels or deployment.sentinels)), 60, "the master to be unheard")


def cut_replication_link(deployment: Deployment, replica: Process, seconds: int) -> None:
    replica.command("CONFIG", "SET", "masterauth", "wrong")
    replica.command("CLIENT", "KILL", "TYPE", "master")
    deployment.wait_for(lambda: info(replica)["master_link_down_since_seconds"] >= seconds, 60, "the link to be old")


def clog_replication(master: Process, replicas: Sequence[Process]) -> None:
    """Let later writes queue on the master, as on a slow link, until the replicas are resumed. Their links stay up."""
    for replica in replicas:
        replica.pause()
    # More than the sockets hold. A message is replicated, but is no data.
    master.command("PUBLISH", "ballast", "x" * 12 * 2**20, timeout_s=60)


def wait_for_sentinel_info_cache(deployment: Deployment, is_wanted: Callable[[dict[str, str]], bool]) -> None:
    """Wait until the last Sentinel has an `INFO` of the master with such fields."""

    def remembered() -> dict[str, str]:
        text = deployment.sentinels[-1].command("SENTINEL", "INFO-CACHE", NAME)[1][0][1]
        return dict(re.findall(r"(\w+):(\S*)", text))

    deployment.wait_for(lambda: is_wanted(remembered()), 60, "Sentinel's next INFO")


def wait_until_sentinel_has_offset(deployment: Deployment, master: Process) -> None:
    offset = info(master)["master_repl_offset"]
    wait_for_sentinel_info_cache(deployment, lambda fields: int(fields["master_repl_offset"]) >= offset)


def kill_master_of_equal_replicas(deployment: Deployment) -> None:
    """The master dies when all replicas have its last byte. Sentinel's messages could otherwise put one ahead."""
    master, replicas = deployment.master(), deployment.replicas()
    master.command("CLIENT", "PAUSE", 30_000, "WRITE")
    deployment.wait_for(
        lambda: len({info(it)["master_repl_offset"] for it in (master, *replicas)}) == 1, 20, "equal offsets"
    )
    master.kill()
    wait_until_sentinels_cannot_reach_master(deployment)


def kill_master_of_lagging_replicas(deployment: Deployment) -> set[str]:
    """The master dies with 200 writes that were queued for its replicas. Return its keys."""
    master, *replicas = deployment.nodes()
    keys = write_keys(deployment, master, "replicated", replicas)
    clog_replication(master, replicas)
    keys |= write_keys(deployment, master, "queued", count=200)
    wait_until_sentinel_has_offset(deployment, master)
    master.kill()
    for replica in replicas:
        replica.resume()
    deployment.wait_for(lambda: all(info(it)["master_link_status"] == "down" for it in replicas), 30, "the links")
    wait_until_sentinels_cannot_reach_master(deployment)
    return keys


@contextmanager
def crashing_before_fsync(deployment: Deployment, master: Process) -> Iterator[None]:
    """Kill the master as a crash of its host would: the block's writes have reached its replicas, but not its disk."""
    synced = {path: path.stat().st_size for path in data_folder(master).rglob("*.aof")}
    yield
    offset, replicas = info(master)["master_repl_offset"], deployment.replicas()
    deployment.wait_for(lambda: all(info(it)["slave_repl_offset"] >= offset for it in replicas), 30, "the replicas")
    master.kill()
    for path, size in synced.items():
        os.truncate(path, size)


def slow_down_saving(node: Process, seconds: float) -> None:
    node.command("CONFIG", "SET", "rdb-key-save-delay", int(10**6 * seconds / node.command("DBSIZE")))


def master_status(deployment: Deployment, **options: Any) -> Result:
    return dict(run_module("status_info", **module_arguments(deployment, **options))["masters"][NAME])


def load_slowly(deployment: Deployment, *nodes: Process) -> None:
    """Start nodes whose append-only files take about ten seconds to load. A node answers after every thousand commands."""
    for node in nodes:
        files = sorted(data_folder(node).rglob("*.aof"))
        with files[-1].open("ab") as file:
            file.write(b"*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n" * 100_000)
        edit_config_file(node, add=["key-load-delay 50"])
        node.launch()
    deployment.wait_for(lambda: all(info(node)["loading"] for node in nodes), 30, "the nodes to load")


def wait_for_rejected_sync(deployment: Deployment, node: Process) -> None:
    """Wait until a held node has tried once more to copy a master."""
    before = node.log_text().count("Unable to AUTH")
    deployment.wait_for(lambda: node.log_text().count("Unable to AUTH") > before, 60, f"{node} to be turned away")


def assert_is_writable_master(deployment: Deployment, master: Process, keys: set[str]) -> None:
    assert deployment.master() is master
    assert {reported_master(sentinel) for sentinel in deployment.sentinels if sentinel.alive} == {master.address}
    assert (keys_of(master), master.command("DEL", "nothing")) == (keys, 0)


def assert_fully_recovered(deployment: Deployment, master: Process, keys: set[str]) -> None:
    """All nodes have these keys, and no trace of a run."""
    assert_is_writable_master(deployment, master, keys)
    for node in (node for node in deployment.nodes() if node.alive):
        deployment.wait_for(lambda node=node: info(node).get("master_link_status", "up") == "up", 30, "the link")
        assert keys_of(node) == keys
        assert [config_get(node, name) for name in ("masteruser", "masterauth", "replica-priority")] == ["", "", "100"]
        assert not re.search(rf"{HOLD}| [12]000000\d\d\d\b", node.config_path.read_text())


def make_split_brain(deployment: Deployment) -> tuple[set[str], set[str]]:
    """The second node is promoted by hand, and both masters take writes. Return their keys."""
    a, b, c = deployment.nodes()
    common = write_keys(deployment, a, "common", [b, c])
    b.command("REPLICAOF", "NO", "ONE")
    return common | write_keys(deployment, a, "a", [c], count=2), common | write_keys(deployment, b, "b", count=300)


def kill_master_and_await_failover(deployment: Deployment, master: Process) -> Process:
    """Kill the master, and return the one that the Sentinels promote."""
    master.kill()
    for sentinel in deployment.sentinels:
        sentinel.command("SENTINEL", "SET", NAME, "down-after-milliseconds", 2000, "failover-timeout", 5000)

    def has_ended() -> bool:
        is_idle = not any("failover_in_progress" in sentinel_master_entry(it)["flags"] for it in deployment.sentinels)
        return is_idle and set(map(reported_master, deployment.sentinels)) == {deployment.master().address}

    deployment.wait_for(has_ended, 120, "Sentinel's failover")
    for sentinel in deployment.sentinels:
        sentinel.command("SENTINEL", "SET", NAME, "down-after-milliseconds", 30_000)
    return deployment.master()


def assert_next_failover_loses_nothing(deployment: Deployment, master: Process, replicas: list[Process]) -> None:
    config_set_lines(master, ["repl-diskless-sync-delay 0"])
    deployment.wait_for(lambda: all(info(it).get("master_link_status") == "up" for it in replicas), 90, "the links")
    deployment.wait_for(lambda: info(master).get("min_slaves_good_slaves", 1), 30, "a good replica")
    write_keys(deployment, master, "afterwards", replicas)
    keys = keys_of(master)
    assert keys_of(kill_master_and_await_failover(deployment, master)) == keys
