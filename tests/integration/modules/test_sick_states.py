# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""For each sick state every module names the same cause, and following the remedy cures it without a loss."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import Any

import pytest
import redis

from lab import Deployment, Process
from lab.faults import broken_deployments, node_faults
from lab.runners.modules import RunningModule, run_module
from lab.runners.remedies import first_printed_command
from lab.servers.binaries import find_server
from lab.servers.files import edit_config_file, write_append_only_file
from lab.servers.queries import info, keys_of, sentinel_master_entry

Result = dict[str, Any]
NEVER_DOWN_MS = 180_000
"""Sentinel must not cure anything while the modules are asked."""


@dataclass
class Sickness:
    """A state that was built.

    Attributes:
        state: The name of the deployment's state.
        cause: A pattern for what every module must say.
        cure: Follows the remedy, which it is given.
        node: The replica that is sick in a working deployment.
        options: What every module is given.
    """

    state: str
    cause: str
    cure: Callable[[str], object]
    node: Process | None = None
    options: Result = field(default_factory=dict)


Build = Callable[[Deployment], Iterator[Sickness]]


def run_printed(remedy: str, **more: Any) -> Result:
    module, options = first_printed_command(remedy)
    result = run_module(module, **options, **more)
    assert not result.get("failed"), result["msg"]
    return result


def until(deployment: Deployment, condition: Callable[[], object]) -> None:
    deployment.wait_for(condition, 60, "the state")


def unheard(deployment: Deployment, sentinel: Process, silence_ms: int = 4000) -> None:
    """Wait until a Sentinel has not heard the master for so long."""
    until(deployment, lambda: sentinel.client().sentinel_master("mymaster")["last-ok-ping-reply"] > silence_ms)


def seen_by_sentinels(deployment: Deployment) -> list[Result]:
    return [row for it in deployment.sentinels for row in it.client().sentinel_slaves("mymaster")]


def seen_up(deployment: Deployment) -> None:
    """Wait until the Sentinels have reconnected to a replica that has restarted."""
    until(
        deployment,
        lambda: (
            not any(it["is_disconnected"] or it["last-ok-ping-reply"] > 2000 for it in seen_by_sentinels(deployment))
        ),
    )


def link_is_down(node: Process) -> bool:
    return bool(node.client().info("replication")["master_link_status"] == "down")


# ---- the deployment is not one working master --------------------------------------------------------------------------


def master_cannot_save(deployment: Deployment) -> Iterator[Sickness]:
    old = deployment.master()
    node_faults.make_bgsave_fail(deployment, old)
    with pytest.raises(redis.ResponseError, match="MISCONF"):
        old.command("SET", "refused", "1")

    def cure(remedy: str) -> None:
        notes = " ".join(run_printed(remedy, check_mode=True)["notes"])
        advice = re.search(r"will crash .* send it (CONFIG SET \S+ yes)", notes)
        assert bool(advice) == (old.server.version >= (7, 0, 0)), notes
        if advice:
            old.command(*advice[1].split())
        assert run_printed(remedy)["lossless"]
        deployment.master().command("SET", "accepted", "1")
        until(deployment, lambda: old.command("EXISTS", "accepted"))

    yield Sickness("refusing_writes", f"The master {old.address} refuses writes: its last BGSAVE has failed", cure)


def second_master(deployment: Deployment) -> Iterator[Sickness]:
    master, second, _other = deployment.nodes()
    node_faults.block_sentinel_role_changes(deployment)
    second.command("REPLICAOF", "NO", "ONE")
    second.command("SET", "only there", "1")
    stays = run_module(
        "failover", sentinels=deployment.sentinel_addresses, master_name="mymaster", target=master.address
    )
    assert (stays["outcome"], stays["msg"].partition(":")[0]) == ("unchanged", "Two nodes are masters")

    def cure(remedy: str) -> None:
        assert first_printed_command(remedy)[0] == "recover"
        assert "forget" not in remedy
        run_printed(remedy, target=master.address, accept_loss=True)

    yield Sickness("two_masters", "Two nodes are masters", cure)


def sentinels_are_split(deployment: Deployment) -> Iterator[Sickness]:
    (master, second, _other), sentinel = deployment.nodes(), deployment.sentinels[2]
    node_faults.block_sentinel_role_changes(deployment)
    second.command("REPLICAOF", "NO", "ONE")
    sentinel.command("SENTINEL", "REMOVE", "mymaster")
    sentinel.command("SENTINEL", "MONITOR", "mymaster", second.host, second.port, 2)
    yield Sickness(
        "two_masters", "Two nodes are masters", lambda it: run_printed(it, target=master.address, accept_loss=True)
    )


def host_is_dead(deployment: Deployment) -> Iterator[Sickness]:
    master = deployment.master()
    master.kill()
    deployment.sentinels[0].pause()
    unheard(deployment, deployment.sentinels[1])
    unheard(deployment, deployment.sentinels[2])

    def cure(remedy: str) -> None:
        assert remedy.startswith("Wait")
        assert "Do not start it yet, nor its host" in remedy
        # The first command waits for Sentinel, which takes minutes here.
        assert first_printed_command(remedy)[0] == "recover"
        assert run_printed(remedy.partition("Only if the master will stay down")[2])["outcome"] == "switched"

    yield Sickness("master_dead", f"No node takes writes: the master {master.address} does not answer", cure)


def _recovered(
    deployment: Deployment, state: broken_deployments.ExpectedRecovery, module: str, options: Result
) -> None:
    with RunningModule(module, **options) as running:
        if state.meanwhile is not None:
            until(deployment, lambda: any(it.command("ROLE")[0] == "master" for it in deployment.nodes()[1:]))
            state.meanwhile()
        result = running.result()
    assert not result.get("failed"), result["msg"]
    assert keys_of(deployment.master()) >= state.keys


def for_recover(name: str, state: str, cause: str) -> Build:
    """A state that only `recover` cures. What the remedy cannot know, the operator adds: the nodes, or which writes to discard."""

    def build(deployment: Deployment) -> Iterator[Sickness]:
        if "reset" not in name and "dead_address" not in name:
            node_faults.block_sentinel_role_changes(deployment)
        built = broken_deployments.STATES[name](deployment)
        if state == "master_dead":
            unheard(deployment, deployment.sentinels[0])
            alive = [it for it in deployment.sentinels if it.alive]
            until(
                deployment,
                lambda: not any("failover_in_progress" in sentinel_master_entry(it)["flags"] for it in alive),
            )

        def cure(remedy: str) -> None:
            module, options = first_printed_command(remedy)
            assert (module, "add nodes=" in remedy) == ("recover", "nodes" in built.options)
            assert "accept_loss" not in options
            _recovered(deployment, built, module, {**options, **built.options})

        yield Sickness(state, cause, cure)

    build.__name__ = name
    return build


LOADING = "No node takes writes: the master .* has restarted and is loading"
DEAD = "No node takes writes: the master .* does not answer"
UNREACHED = "No server was seen to reach the master .*: it does not answer"


def master_is_loading_and_plain_is_used(deployment: Deployment) -> Iterator[Sickness]:
    old = deployment.master()
    node_faults.save_snapshot(old)
    keys = broken_deployments.write_keys(deployment, old, "replicated", deployment.replicas(), count=500)
    node_faults.restart_and_load_slowly(deployment, old)

    def cure(remedy: str) -> None:
        assert remedy.startswith("This is urgent")
        state = broken_deployments.ExpectedRecovery(old, keys, meanwhile=lambda: node_faults.finish_loading(old))
        _recovered(deployment, state, "failover", {**first_printed_command(remedy)[1], "strategy": "plain"})

    yield Sickness("master_loading", LOADING, cure)


def plain_is_refused(deployment: Deployment, master: Process) -> str:
    """The error of the command that moves a dead master."""
    asked = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", "expected_master": master.address}
    result = run_module("failover", **asked, strategy="plain")
    assert (result["outcome"], result["changed"]) == ("refused", False), result["msg"]
    return str(result["error"])


def master_stalls(deployment: Deployment) -> Iterator[Sickness]:
    master = deployment.master()
    for node in deployment.nodes():
        node.command("ACL", "SETUSER", "operator", "on", ">opensesame", "+@all")
    master.pause()
    # On a busy machine the Sentinels' pings are late. After ten seconds no replica's traffic counts any more.
    unheard(deployment, deployment.sentinels[1], 13_000)

    def cure(remedy: str) -> None:
        assert (first_printed_command(remedy)[0], plain_is_refused(deployment, master)) == (
            "recover",
            "master_not_down",
        )
        master.resume()

    yield Sickness("master_dead", UNREACHED, cure, None, {"redis_username": "operator", "redis_password": "opensesame"})


def master_loads_an_append_only_file(deployment: Deployment) -> Iterator[Sickness]:
    master = deployment.master()
    keys = keys_of(master) | {f"unreplicated:{number}" for number in range(100_000)}
    master.kill()
    write_append_only_file(master, keys)
    edit_config_file(master, add=["appendonly yes", "key-load-delay 500"])
    master.launch()
    until(deployment, lambda: info(master)["loading"])

    def cure(remedy: str) -> None:
        assert (first_printed_command(remedy)[0], plain_is_refused(deployment, master)) == (
            "recover",
            "loss_not_accepted",
        )
        node_faults.finish_loading(master)

    yield Sickness("master_loading", LOADING, cure, None, {"connect_timeout": 15})


def only_a_stale_replica_is_back(deployment: Deployment) -> Iterator[Sickness]:
    master, other, stale = deployment.nodes()
    node_faults.save_snapshot(stale)
    stale.kill()
    keys = broken_deployments.write_keys(deployment, master, "newer", [other])
    node_faults.save_snapshot(master)
    for node in (other, master):
        node.kill()
    stale.start()
    for sentinel in deployment.sentinels:
        unheard(deployment, sentinel)
    # The advice changes when Sentinel finds the replica again, because it can then promote it.
    until(
        deployment,
        lambda: sum(not row["is_disconnected"] for row in seen_by_sentinels(deployment)) == len(deployment.sentinels),
    )

    def cure(remedy: str) -> None:
        assert plain_is_refused(deployment, master) in ("loss_not_accepted", "no_suitable_replica")
        assert {master.address, other.address} <= set(re.findall(r"[\d.]+:\d+", remedy))
        module, options = first_printed_command(remedy)
        refused = run_module(module, **options)
        # While no master answers, the only candidate stays free for Sentinel.
        assert (refused["error"], refused["held"]) == ("loss_not_accepted", [])
        master.start()
        run_printed(remedy)
        assert keys_of(deployment.master()) >= keys

    yield Sickness("master_dead", DEAD, cure)


def controller_is_cut_off(deployment: Deployment) -> Iterator[Sickness]:
    def cure(remedy: str) -> None:
        assert "set address_map" in remedy
        assert "redis_ha.sentinel.recover" not in remedy

    with node_faults.unreachable_for_module(deployment.master()) as address_map:
        yield Sickness(
            "master_unreachable", "The master .* cannot be reached from here", cure, None, {"address_map": address_map}
        )


# ---- one replica is sick -----------------------------------------------------------------------------------------------


def replica_cannot_save(deployment: Deployment) -> Iterator[Sickness]:
    node = deployment.nodes()[1]
    node_faults.make_bgsave_fail(deployment, node)

    def cure(remedy: str) -> None:
        assert remedy.startswith("Fix the error that its log shows")
        assert "start it" not in remedy.lower()
        node_faults.repair_disk(node)
        node.client().bgsave()

    def is_seen_down() -> bool:
        return any(row["last-ok-ping-reply"] > 5000 for row in seen_by_sentinels(deployment))

    until(deployment, is_seen_down)
    yield Sickness("working", "its last BGSAVE has failed", cure, node)


def replica_is_dead(deployment: Deployment) -> Iterator[Sickness]:
    node = deployment.nodes()[1]
    node.kill()
    until(
        deployment,
        lambda: sum(row["is_disconnected"] for row in seen_by_sentinels(deployment)) == len(deployment.sentinels),
    )

    def cure(remedy: str) -> None:
        assert remedy.startswith("Start it.")
        node.start()

    yield Sickness("working", "does not answer|sees it down", cure, node)


def replica_is_chained(deployment: Deployment) -> Iterator[Sickness]:
    _master, node, other = deployment.nodes()
    node_faults.block_sentinel_role_changes(deployment)
    node.command("REPLICAOF", other.host, other.port)
    until(deployment, lambda: not link_is_down(node))

    def cure(remedy: str) -> None:
        (order,) = re.findall(r"send it (REPLICAOF \S+ \d+)", remedy)
        node.command(*order.split())

    yield Sickness("working", f"follows {other.address}, not the master", cure, node)


def replica_cannot_log_in(deployment: Deployment) -> Iterator[Sickness]:
    master, node, _other = deployment.nodes()
    node.command("CONFIG", "SET", "masterauth", "wrong")
    node.command("CONFIG", "SET", "masteruser", "nobody")
    master.command("CLIENT", "KILL", "TYPE", "replica")
    until(deployment, lambda: link_is_down(node) and master.client().info()["connected_slaves"] == 1)

    def cure(remedy: str) -> None:
        assert "masterauth or masteruser is wrong" in remedy
        node.command("CONFIG", "SET", "masterauth", "")
        node.command("CONFIG", "SET", "masteruser", "")

    yield Sickness("working", f"has no link to {master.address}", cure, node)


def replica_is_too_old(deployment: Deployment) -> Iterator[Sickness]:
    node = deployment.nodes()[1]
    node.kill()
    config = node.config_path.read_text()
    lines = config.splitlines()
    node.config_path.write_text("\n".join(it for it in lines if not it.startswith(("bind-source", "enable-debug"))))
    for path in deployment.folder.glob(f"{node.name}.data/*"):
        path.unlink()
    node.start(find_server("redis-6.2"))
    until(deployment, lambda: "Can't handle RDB format" in node.log_text())
    seen_up(deployment)

    def cure(remedy: str) -> None:
        assert remedy == "Give it the master's product and version."
        node.stop()
        node.config_path.write_text(config)
        node.start(deployment.server)

    yield Sickness("working", "cannot read the data of redis 7.0", cure, node)


def replica_is_loading(deployment: Deployment) -> Iterator[Sickness]:
    node = deployment.nodes()[1]
    node_faults.save_snapshot(node)
    node_faults.restart_and_load_slowly(deployment, node)
    seen_up(deployment)

    def cure(remedy: str) -> None:
        assert remedy.startswith("Wait until it has loaded")
        node_faults.finish_loading(node)

    yield Sickness("working", "is loading its data", cure, node)


def row(build: Build, server: str = "redis-7.0") -> Any:
    return pytest.param(build, server, id=f"{build.__name__}-{server}")


TABLE = [
    row(master_cannot_save),
    row(master_cannot_save, "redis-6.0"),
    row(master_cannot_save, "valkey-9.1"),
    row(second_master),
    row(second_master, "redis-6.0"),
    row(sentinels_are_split),
    row(host_is_dead),
    row(host_is_dead, "valkey-9.1"),
    row(master_is_loading_and_plain_is_used),
    row(master_is_loading_and_plain_is_used, "valkey-9.1"),
    row(for_recover("master_loads_an_older_snapshot", "master_loading", LOADING)),
    row(for_recover("sentinels_were_reset", "sentinels_wrong", r"\S+ is a master, but the Sentinels report")),
    row(for_recover("all_follow_a_dead_address", "master_dead", UNREACHED)),
    row(for_recover("master_and_two_sentinels_are_dead", "master_dead", DEAD)),
    row(for_recover("power_cut_with_snapshots", "two_masters", "3 nodes are masters")),
    row(for_recover("power_cut_with_snapshots", "two_masters", "3 nodes are masters"), "redis-6.2"),
    row(for_recover("power_cut_with_append_only_files", "two_masters", "3 nodes are masters")),
    row(for_recover("master_came_back_empty_as_a_replica", "no_master", "No master was found: the Sentinels report")),
    row(for_recover("links_were_down_too_long", "master_dead", DEAD)),
    row(master_stalls),
    row(master_loads_an_append_only_file),
    row(master_loads_an_append_only_file, "valkey-9.1"),
    row(only_a_stale_replica_is_back),
    row(only_a_stale_replica_is_back, "valkey-9.1"),
    row(controller_is_cut_off),
    row(replica_cannot_save),
    row(replica_is_dead),
    row(replica_is_chained),
    row(replica_cannot_log_in),
    row(replica_is_too_old),
    row(replica_is_loading),
]


def of_the_deployment(asked: Result, state: str) -> dict[str, tuple[str, str]]:
    """The message and the remedy of each module."""
    named = {**asked, "master_name": "mymaster"}
    status = run_module("status_info", **asked, fail_on="critical")
    assert (status["status"], status["masters"]["mymaster"]["state"]["name"]) == ("critical", state), status["msg"]
    said = {"status_info": (status["msg"], status["remedy"])}
    for phase in ("before", "after"):
        health = run_module("health_check", **named, phase=phase, patience=0)
        assert not health["healthy"]
        said[phase] = (health["msg"], next(it for it in health["checks"] if it["status"] == "critical")["remedy"])
    if state == "refusing_writes":
        # The move is the cure, and the replicas have nothing to wait for.
        return said
    for module, result in (
        ("failover", run_module("failover", **named)),
        ("forget", run_module("forget", **named, check_mode=True)),
    ):
        if module == "failover" or result.get("failed"):
            assert (result["failed"], result["changed"]) == (True, False)
            said[module] = (result["msg"], result["remedy"])
    replicas, servers = run_module("wait_for_replicas", **named), run_module("wait_for_servers", **asked)
    said["wait_for_replicas"] = (replicas["msg"], replicas["unsettled"][0]["remedy"])
    said["wait_for_servers"] = (servers["msg"], servers["missing"][0]["remedy"])
    return said


def of_a_replica(asked: Result, node: Process) -> dict[str, tuple[str, str]]:
    """What each module says of a replica, if it has anything against it."""
    named = {**asked, "master_name": "mymaster"}
    status = run_module("status_info", **asked)["masters"]["mymaster"]
    assert status["state"]["name"] == "working"
    rows = run_module("topology_info", **named)["masters"]["mymaster"]["nodes"]
    assert [it["address"] for it in rows if it["state"] not in ("master", "in_sync")] == [node.address]
    moved = run_module("failover", **named, target=node.address)
    assert moved["outcome"] == "refused"
    found = {
        "status_info": [it for it in status["findings"] if it["name"] == "replica"],
        "after": [
            it
            for it in run_module("health_check", **named, phase="after", patience=0)["checks"]
            if it["name"] == "replica_follows"
        ],
        "wait_for_replicas": run_module("wait_for_replicas", **named)["unsettled"],
        "wait_for_servers": [
            it for it in run_module("wait_for_servers", **asked)["missing"] if it["server"] == node.address
        ],
    }
    said = {
        name: (it["detail"], it["remedy"])
        for name, rows in found.items()
        for it in rows
        if it["remedy"] and node.address in str(it.get("server", it["detail"]))
    }
    assert "status_info" in said
    return {**said, "failover": (moved["msg"], moved["remedy"])}


@pytest.mark.timeout(300)
@pytest.mark.parametrize(("build", "server"), TABLE)
def test_modules_report_same_cause_and_working_remedy_for_each_fault(build: Build, server: str) -> None:
    with Deployment(server, down_after_ms=NEVER_DOWN_MS) as deployment:
        deployment.ask_every_second()
        if build.__name__ not in broken_deployments.STATES:
            node_faults.fill_with_keys(deployment)
        with contextmanager(build)(deployment) as sickness:
            asked = {"sentinels": deployment.sentinel_addresses, **sickness.options}
            if sickness.node is None:
                said, find = of_the_deployment(asked, sickness.state), re.match
            else:
                said, find = of_a_replica(asked, sickness.node), re.search
            assert {name: text for name, (text, _remedy) in said.items() if not find(sickness.cause, text)} == {}
            # Each module measures a gap anew, from counters of whole seconds.
            remedies = {name: re.sub(r"last \d+ s of", "last N s of", remedy) for name, (_text, remedy) in said.items()}
            shortest = min(remedies.values(), key=len)
            assert {name: remedy for name, remedy in remedies.items() if not remedy.startswith(shortest)} == {}
            sickness.cure(shortest)

        def takes_writes() -> bool:
            status = run_module("status_info", sentinels=deployment.sentinel_addresses)["masters"]["mymaster"]
            return bool(status["state"]["name"] == "working" and (sickness.node is None or status["status"] == "ok"))

        deployment.wait_for(takes_writes, 60, "the cure")
        deployment.master().command("SET", "cured", "1")
        assert build.__name__ in broken_deployments.STATES or len(keys_of(deployment.master())) > node_faults.KEYS


def test_status_is_critical_after_half_done_switchover_and_prints_command_to_finish() -> None:
    with Deployment(down_after_ms=NEVER_DOWN_MS) as deployment:
        old, new, _other = deployment.nodes()
        old.command("REPLICAOF", new.host, new.port)
        asked = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster"}
        status = run_module("status_info", **asked, fail_on="critical")
        assert (status["failed"], status["masters"]["mymaster"]["status"]) == (True, "critical")
        assert run_module("health_check", **asked, patience=0)["healthy"], "the pre-check lets the repair start"
        run_printed(status["remedy"])
        assert deployment.master().command("SET", "cured", 1)
