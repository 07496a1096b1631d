# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Deployments that Sentinel cannot repair, made of real servers. Each function of `STATES` breaks a fresh one, and says what a recovery must reach."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import Any

import redis

from lab.faults.node_faults import NO_ROLE_CHANGES
from lab.servers.deployment import Deployment
from lab.servers.files import delete_snapshot, edit_config_file
from lab.servers.process import Process
from lab.servers.queries import NAME, info, keys_of, reported_master, sentinel_master_entry

DOWN_AFTER_MS = 300_000
"""So long that Sentinel does not move a dead master before the test has, and recover does not wait for that."""
DEAD_PORT = 9
GIVES_UP_THE_MASTER = {"accept_loss": True}
"""The consent that a recovery needs if no replica had a link until the master died."""


@dataclass
class ExpectedRecovery:
    """What a recovery must reach.

    Attributes:
        master: The node that must be the master.
        keys: The keys that it must have, and no others.
        options: The options that the recovery needs.
        refusal: The error without these options. Empty if the test does not try that.
        lossless: What the result must say.
        meanwhile: Called once the recovery has begun to wait for the other nodes.
    """

    master: Process
    keys: set[str]
    options: dict[str, Any] = field(default_factory=dict)
    refusal: str = ""
    lossless: bool = False
    meanwhile: Callable[[], None] | None = None


@contextlib.contextmanager
def deployment_with_passive_sentinels(spec: str | None = None, **more: Any) -> Iterator[Deployment]:
    """A deployment whose Sentinels neither fail over nor change a role until `allow_sentinel_role_changes`."""
    settings = {
        "down_after_ms": DOWN_AFTER_MS,
        "failover_timeout_ms": 180_000,
        "sentinel_master_config": NO_ROLE_CHANGES,
    }
    with Deployment(spec, **{**settings, **more}) as deployment:
        yield deployment


def write_keys(
    deployment: Deployment, node: Process, prefix: str, reaching: Iterable[Process] = (), count: int = 20, size: int = 1
) -> set[str]:
    """Write keys, and wait until these replicas have them."""
    keys = {f"{prefix}:{number}" for number in range(count)}
    with node.client(60) as client, client.pipeline(transaction=False) as pipeline:
        for key in sorted(keys):
            pipeline.setrange(key, size - 1, "x")
        pipeline.execute()
    for replica in reaching:
        deployment.wait_for(lambda it=replica: keys <= keys_of(it), 30, f"{replica} to have the keys")
    return keys


def point_at_dead_master(replica: Process) -> None:
    """Let a replica follow an address at which nobody listens."""
    replica.command("REPLICAOF", replica.host, DEAD_PORT)


def start_as_master_or_replica(node: Process, master: Process | None) -> None:
    """Start a node that has ended, as a master or as the replica of another."""
    edit_config_file(node, ["replicaof"], [f"replicaof {master.host} {master.port}"] if master else [])
    node.start()


def reset_sentinels(deployment: Deployment, host: str, port: int) -> None:
    """Start every Sentinel anew from a file as a configuration run writes it: without id, epoch, replicas and peers."""
    for sentinel in deployment.sentinels:
        sentinel.kill()
        kept = [it for it in sentinel.config_path.read_text().splitlines() if not it.startswith("sentinel ")]
        own = [f"sentinel monitor {NAME} {host} {port} 2", f"sentinel down-after-milliseconds {NAME} {DOWN_AFTER_MS}"]
        sentinel.config_path.write_text("\n".join([*kept, *own, ""]))
    for sentinel in deployment.sentinels:
        sentinel.start()


def keeps_replid_on_restart(deployment: Deployment) -> bool:
    """Whether a master that loads a snapshot keeps its replication id."""
    return deployment.server.family == "valkey" or deployment.server.version >= (7, 0, 0)


def master_loads_an_older_snapshot(deployment: Deployment) -> ExpectedRecovery:
    a, b, c = deployment.nodes()
    a.command("CONFIG", "SET", "rdbcompression", "no")
    # A node that loads answers after so many bytes, and sleeps after each key. Before 7.0 the number of bytes is fixed.
    count, size, delay_us = (3000, 1100, 50_000) if keeps_replid_on_restart(deployment) else (90, 2**21, 300_000)
    keys = write_keys(deployment, a, "saved", [b, c], count, size)
    a.command("SAVE", timeout_s=60)
    keys |= write_keys(deployment, a, "replicated", [b, c], count=500)
    point_at_dead_master(c)
    keys |= write_keys(deployment, a, "last", [b])
    a.kill()
    c.command("REPLICAOF", a.host, a.port)
    answering = ["loading-process-events-interval-bytes 1024"] if keeps_replid_on_restart(deployment) else []
    edit_config_file(a, add=[f"key-load-delay {delay_us}", *answering])
    if not keeps_replid_on_restart(deployment):
        b.command("CONFIG", "SET", "repl-diskless-sync", "yes")
        b.command("CONFIG", "SET", "repl-diskless-sync-delay", 5)
    a.launch()
    deployment.wait_for(lambda: info(a)["loading"] == 1, 30, "the master to load")

    def finish_loading() -> None:
        """Before 7.0 a node takes this only when it has loaded. Then it is in time for the copy from the new master, which is delayed."""

        def is_set() -> bool:
            with contextlib.suppress(redis.ResponseError):
                return bool(a.command("CONFIG", "SET", "key-load-delay", 0))
            return False

        deployment.wait_for(is_set, 120, "the old master to take a setting")

    return ExpectedRecovery(b, keys, meanwhile=finish_loading)


def sentinels_were_reset(deployment: Deployment) -> ExpectedRecovery:
    a, b, c = deployment.nodes()
    keys = write_keys(deployment, a, "before", [b, c])
    b.command("REPLICAOF", "NO", "ONE")
    for node in (a, c):
        node.command("REPLICAOF", b.host, b.port)
    keys |= write_keys(deployment, b, "after", [a, c])
    reset_sentinels(deployment, a.host, a.port)
    # A hello that reaches the old master after the promotion costs a full synchronization, and then nothing is proved.
    return ExpectedRecovery(b, keys, lossless=info(b)["sync_full"] == 0)


def all_follow_a_dead_address(deployment: Deployment) -> ExpectedRecovery:
    a, b, c = deployment.nodes()
    keys = write_keys(deployment, a, "first", [b, c])
    point_at_dead_master(b)
    keys |= write_keys(deployment, a, "second", [c])
    a.command("DEL", *sorted(keys)[:30])
    keys = set(sorted(keys)[30:])
    deployment.wait_for(lambda: keys_of(c) == keys, 30, "the deletion")
    for node in (c, a):
        point_at_dead_master(node)
    a.kill()
    reset_sentinels(deployment, a.host, DEAD_PORT)
    # The newest node has the fewest keys. No Sentinel has heard the master, so nothing shows that it is current.
    return ExpectedRecovery(c, keys, {"nodes": [b.address, c.address], "accept_loss": True}, "no_node")


def master_and_two_sentinels_are_dead(deployment: Deployment) -> ExpectedRecovery:
    a, b, c = deployment.nodes()
    keys = write_keys(deployment, a, "first", [b, c])
    point_at_dead_master(b)
    keys |= write_keys(deployment, a, "second", [c])
    for process in (a, *deployment.sentinels[1:]):
        process.kill()
    return ExpectedRecovery(c, keys, {"min_sentinels": 1, "accept_loss": True}, "sentinels_missing")


def two_masters_were_written_to(deployment: Deployment) -> ExpectedRecovery:
    a, b, c = deployment.nodes()
    keys = write_keys(deployment, a, "both", [b, c])
    b.command("REPLICAOF", "NO", "ONE")
    write_keys(deployment, a, "a", [c], count=50)
    keys |= write_keys(deployment, b, "b")
    return ExpectedRecovery(b, keys, {"target": b.address, "accept_loss": True}, "target_needed")


def power_cut_with_snapshots(deployment: Deployment) -> ExpectedRecovery:
    a, b, c = nodes = deployment.nodes()
    keys: set[str] = set()
    for node in (a, c, b):
        keys |= write_keys(deployment, a, node.name, [b, c])
        node.command("SAVE")
    _restart_as_masters(deployment, nodes)
    if keeps_replid_on_restart(deployment):
        return ExpectedRecovery(b, keys)
    return ExpectedRecovery(b, keys, {"target": b.address, "accept_loss": True}, "target_needed")


def power_cut_with_append_only_files(deployment: Deployment) -> ExpectedRecovery:
    a, b, c = nodes = deployment.nodes()
    for node in nodes:
        edit_config_file(node, add=["appendonly yes", "appendfsync always"])
        node.command("CONFIG", "SET", "appendfsync", "always")
        node.command("CONFIG", "SET", "appendonly", "yes")
    states = ("aof_rewrite_in_progress", "aof_rewrite_scheduled")
    deployment.wait_for(lambda: not any(info(it)[state] for it in nodes for state in states), 30, "the files")
    keys = write_keys(deployment, a, "all", [b, c])
    _restart_as_masters(deployment, nodes)
    return ExpectedRecovery(a, keys)


def _restart_as_masters(deployment: Deployment, nodes: Sequence[Process]) -> None:
    for node in nodes:
        node.kill()
    for node in nodes:
        start_as_master_or_replica(node, None)
    for node in nodes:
        # Sentinel's hellos move the offsets, too.
        node.command("PUBLISH", "lab", "no write")


def master_came_back_empty_as_a_replica(deployment: Deployment) -> ExpectedRecovery:
    a, b, c = deployment.nodes()
    keys = write_keys(deployment, a, "first", [b, c])
    point_at_dead_master(b)
    keys |= write_keys(deployment, a, "second", [c])
    a.kill()
    delete_snapshot(a)
    start_as_master_or_replica(a, b)
    return ExpectedRecovery(c, keys)


def _fail_over_halfway(deployment: Deployment) -> set[str]:
    """Let the first Sentinel promote the first replica, and wait in vain for the second one to follow. Return the keys that all nodes have."""
    (a, b, c), leader = deployment.nodes(), deployment.sentinels[0]
    keys = write_keys(deployment, a, "first", [b, c])
    c.command("CONFIG", "SET", "replica-priority", 0)
    c.command("CONFIG", "SET", "masterauth", "wrong")
    leader.command("SENTINEL", "RESET", NAME)

    def has_seen_both() -> bool:
        rows = [dict(zip(it[::2], it[1::2], strict=True)) for it in leader.command("SENTINEL", "REPLICAS", NAME)]
        return (
            sorted(it["slave-priority"] for it in rows if it["runid"]) == ["0", "100"]
            and sentinel_master_entry(leader)["num-other-sentinels"] == "2"
        )

    deployment.wait_for(has_seen_both, 60, "the leader to see the priorities")
    leader.command("SENTINEL", "SET", NAME, "rename-command", "SLAVEOF", "SLAVEOF")
    leader.command("SENTINEL", "FAILOVER", NAME)
    deployment.wait_for(lambda: info(c)["master_port"] == b.port, 60, "the leader to reconfigure the replica")
    deployment.wait_for(lambda: {reported_master(it) for it in deployment.sentinels} == {b.address}, 30, "the hello")
    b.kill()
    c.command("CONFIG", "SET", "replica-priority", 100)
    c.command("CONFIG", "SET", "masterauth", "")
    assert sentinel_master_entry(leader)["failover-state"] == "reconf_slaves"
    return keys


def new_master_died_during_a_failover(deployment: Deployment) -> ExpectedRecovery:
    a, _b, c = deployment.nodes()
    keys = _fail_over_halfway(deployment)
    a.kill()
    deployment.sentinels[2].kill()
    return ExpectedRecovery(c, keys, GIVES_UP_THE_MASTER.copy())


def new_master_died_and_the_old_one_is_newest(deployment: Deployment) -> ExpectedRecovery:
    a = deployment.nodes()[0]
    keys = _fail_over_halfway(deployment)
    return ExpectedRecovery(a, keys | write_keys(deployment, a, "later"), GIVES_UP_THE_MASTER.copy())


def links_were_down_too_long(deployment: Deployment) -> ExpectedRecovery:
    a, b, c = deployment.nodes()
    keys = write_keys(deployment, a, "first", [b, c])
    point_at_dead_master(b)
    keys |= write_keys(deployment, a, "second", [c])
    point_at_dead_master(c)
    deployment.wait_for(lambda: info(c)["master_link_down_since_seconds"] >= 8, 60, "the links to be down for long")
    first = deployment.sentinels[0]

    def have_seen_it() -> bool:
        rows = [
            dict(zip(it[::2], it[1::2], strict=True))
            for one in deployment.sentinels
            for it in one.command("SENTINEL", "REPLICAS", NAME)
        ]
        return all(int(it["master-link-down-time"]) > 8000 for it in rows)

    deployment.wait_for(have_seen_it, 60, "the Sentinels to see that")
    a.kill()
    for sentinel in deployment.sentinels:
        sentinel.command("SENTINEL", "SET", NAME, "down-after-milliseconds", 500)
    deployment.wait_for(
        lambda: any("no-good-slave" in it.log_text() for it in deployment.sentinels),
        60,
        f"{first} or a peer to give up",
    )
    for sentinel in deployment.sentinels:
        sentinel.command("SENTINEL", "SET", NAME, "down-after-milliseconds", DOWN_AFTER_MS)
    # A Sentinel that has lost the vote stays in its election for ten seconds.
    deployment.wait_for(
        lambda: not any("failover_in_progress" in sentinel_master_entry(it)["flags"] for it in deployment.sentinels),
        60,
        "every election to end",
    )
    return ExpectedRecovery(c, keys, GIVES_UP_THE_MASTER.copy())


STATES: dict[str, Callable[[Deployment], ExpectedRecovery]] = {
    it.__name__: it
    for it in (
        master_loads_an_older_snapshot,
        sentinels_were_reset,
        all_follow_a_dead_address,
        master_and_two_sentinels_are_dead,
        two_masters_were_written_to,
        power_cut_with_snapshots,
        power_cut_with_append_only_files,
        master_came_back_empty_as_a_replica,
        new_master_died_during_a_failover,
        new_master_died_and_the_old_one_is_newest,
        links_were_down_too_long,
    )
}
