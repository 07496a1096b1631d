# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Faults of single nodes that last until the test ends them, however slow the machine is."""

from __future__ import annotations

import contextlib
import socket
from collections.abc import Iterator
from pathlib import Path

from lab.servers.deployment import Deployment
from lab.servers.files import data_folder
from lab.servers.process import Process
from lab.servers.queries import NAME

KEYS = 1500
NO_ROLE_CHANGES = ["sentinel rename-command {name} SLAVEOF NOT-YET"]
"""Until `allow_sentinel_role_changes`. On a busy machine Sentinel would else overwrite a second master before the module has started."""


def fill_with_keys(deployment: Deployment) -> None:
    """Write keys to the master, and wait until every running node has them."""
    with deployment.master().client() as client:
        client.mset({f"old:{number}": "x" * 1100 for number in range(KEYS)})
    last = f"old:{KEYS - 1}"
    deployment.wait_for(lambda: all(it.command("EXISTS", last) for it in deployment.nodes()), 30, "the keys")


def _dump_file(node: Process) -> Path:
    return data_folder(node) / "dump.rdb"


def make_bgsave_fail(deployment: Deployment, node: Process) -> None:
    """Let BGSAVE fail on a node that has save points. A folder in the place of the file stops root, too."""
    _dump_file(node).unlink(missing_ok=True)
    _dump_file(node).mkdir()
    for each in deployment.nodes():
        each.command("CONFIG", "SET", "save", "3600 1")
    node.client().bgsave()
    deployment.wait_for(lambda: node.client().info()["rdb_last_bgsave_status"] == "err", 30, "a failed BGSAVE")


def repair_disk(node: Process) -> None:
    _dump_file(node).rmdir()


def save_snapshot(node: Process) -> None:
    node.command("CONFIG", "SET", "rdbcompression", "no")
    node.command("SAVE")


def restart_and_load_slowly(deployment: Deployment, node: Process) -> None:
    """Kill a node, and let it load what it has saved for five minutes, or until `finish_loading`. That needs Redis 7.0."""
    node.kill()
    with node.config_path.open("a") as file:
        file.write("\nkey-load-delay 200000\nloading-process-events-interval-bytes 1024\n")
    node.launch()
    deployment.wait_for(lambda: node.client().info()["loading"], 30, "the loading to begin")


def finish_loading(node: Process) -> None:
    node.command("CONFIG", "SET", "key-load-delay", "0")


def allow_sentinel_role_changes(deployment: Deployment, *settings: str | int) -> None:
    """Let the Sentinels change roles."""
    for sentinel in deployment.sentinels:
        if sentinel.alive:
            sentinel.command("SENTINEL", "SET", NAME, "rename-command", "SLAVEOF", "SLAVEOF", *settings)


def block_sentinel_role_changes(deployment: Deployment) -> None:
    """Keep the Sentinels from changing the role of a node, until `allow_sentinel_role_changes`."""
    for sentinel in deployment.sentinels:
        sentinel.command("SENTINEL", "SET", NAME, "rename-command", "SLAVEOF", "NOT-YET")


@contextlib.contextmanager
def unreachable_for_module(node: Process) -> Iterator[dict[str, str]]:
    """An `address_map` with which only the module cannot reach a node: it leads to a port of ours on which nobody listens."""
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        yield {node.address: f"127.0.0.1:{closed.getsockname()[1]}"}


@contextlib.contextmanager
def blackhole_address() -> Iterator[str]:
    """An address of ours at which connecting times out, as it does across a partition: its queue of connections is full."""
    with socket.socket() as listener, socket.socket() as waiting:
        listener.bind(("127.0.0.1", 0))
        listener.listen(0)
        waiting.connect(listener.getsockname())
        yield "{}:{}".format(*listener.getsockname())
