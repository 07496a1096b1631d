# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module recover on real servers: each broken state ends with the right master and all its keys, and stays so."""

from __future__ import annotations

import re
import time
from contextlib import ExitStack
from typing import Any

import pytest
import yaml
from ansible_collections.redis_ha.sentinel.plugins.modules.recover import RETURN

from lab import Deployment, Process
from lab.checkout import CHECKOUT
from lab.faults import broken_deployments
from lab.faults.broken_deployments import STATES, ExpectedRecovery, deployment_with_passive_sentinels, write_keys
from lab.faults.command_proxy import CommandFaultProxy
from lab.faults.node_faults import allow_sentinel_role_changes
from lab.faults.random_outages import inject_random_faults, recover_and_verify
from lab.runners.modules import RunningModule, run_module
from lab.runners.return_docs import return_doc_mismatches
from lab.servers.files import delete_snapshot, edit_config_file, write_append_only_file
from lab.servers.queries import NAME, info, keys_of, reported_master, sentinel_master_entry

MAIN_STATES = (
    "master_loads_an_older_snapshot",
    "all_follow_a_dead_address",
    "two_masters_were_written_to",
    "power_cut_with_snapshots",
)
VERSIONS = ("redis-6.0", "redis-6.2", "redis-7.0", "redis-8.2", "valkey-9.1")
ORDERS = re.compile(r"cmdstat_(replicaof|config\|set|config\|rewrite|client\|kill)")


def arguments(deployment: Deployment, **options: Any) -> dict[str, Any]:
    return {"sentinels": deployment.sentinel_addresses, "master_name": NAME, **options}


def recover(deployment: Deployment, **options: Any) -> dict[str, Any]:
    return run_module("recover", **arguments(deployment, **options))


def living(processes: list[Process]) -> list[Process]:
    return [it for it in processes if it.alive]


def orders(deployment: Deployment) -> list[object]:
    """What changes whenever a server is told something."""
    counts = [
        (name, it["calls"])
        for node in living(deployment.nodes())
        for name, it in node.command("INFO", "commandstats").items()
        if ORDERS.fullmatch(name) and it["calls"]
    ]
    return [*counts, *(sentinel_master_entry(it)["config-epoch"] for it in living(deployment.sentinels))]


def run_to_the_end(deployment: Deployment, state: ExpectedRecovery, **more: Any) -> dict[str, Any]:
    if state.meanwhile is None:
        return recover(deployment, **state.options, **more)
    with RunningModule("recover", **arguments(deployment, **state.options, **more)) as running:
        deployment.wait_for(
            lambda: {reported_master(it) for it in deployment.sentinels} == {state.master.address}, 60, "the promotion"
        )
        assert state.master.command("DEL", "nothing") == 0, "it takes writes while the old master still loads"
        state.meanwhile()
        return running.result()


def assert_recovered(deployment: Deployment, state: ExpectedRecovery) -> None:
    master = state.master
    assert deployment.master() is master
    assert {reported_master(it) for it in living(deployment.sentinels)} == {master.address}
    assert not [
        it for it in living(deployment.sentinels) if "failover_in_progress" in sentinel_master_entry(it)["flags"]
    ]
    for node in living(deployment.nodes()):
        assert keys_of(node) == state.keys, node
        assert node.command("CONFIG", "GET", "min-replicas-to-write")[1] == "0"
        assert node.command("CONFIG", "GET", "min-replicas-max-lag")[1] == "10"
        assert node.command("CONFIG", "GET", "replica-priority")[1] == "100"
        assert not node.command("CONFIG", "GET", "masteruser")[1]
        assert "000000" not in re.sub(r"(?m)^(dir|user) .*", "", node.config_path.read_text()), "no fence is saved"


def save_as_advised(deployment: Deployment, refused: dict[str, Any]) -> None:
    """Send the commands that the table of a refusal has for saving the nodes."""
    commands = re.findall(
        r"redis-cli -h (\S+) -p (\d+) (\w+)", " ".join(row["save_command"] or "" for row in refused["nodes"])
    )
    uncovered = {row["address"] for row in refused["nodes"] if row["covered"] is False}
    assert {f"{host}:{port}" for host, port, _command in commands} >= uncovered
    for host, port, command in commands:
        node = deployment.process(f"{host}:{port}")
        node.command(command)
        deployment.wait_for(lambda it=node: info(it)["rdb_changes_since_last_save"] == 0, 30, "the save")


def break_and_recover(deployment: Deployment, name: str) -> ExpectedRecovery:
    state = STATES[name](deployment)
    if state.refusal:
        refused = recover(deployment)
        assert (refused["error"], refused["outcome"], refused["changed"]) == (
            state.refusal,
            "refused",
            bool(refused["held"]),
        ), refused
        save_as_advised(deployment, refused)
    before = orders(deployment)
    planned = recover(deployment, check_mode=True, **state.options)
    assert (planned["outcome"], planned["changed"], planned["lossless"]) == ("planned", True, None), planned
    assert planned["new_master"]["port"] == state.master.port
    assert orders(deployment) == before

    result = run_to_the_end(deployment, state)
    if state.meanwhile and not broken_deployments.keeps_replid_on_restart(deployment):
        # Nothing proves that the snapshot which the old master has loaded is old.
        assert (result["outcome"], result["held"]) == ("incomplete", [deployment.nodes()[0].address]), result
        state.options |= {"target": state.master.address, "accept_loss": True}
        result = recover(deployment, **state.options)
    assert (result["outcome"], result["changed"], result["lossless"]) == ("switched", True, state.lossless), result
    assert (
        return_doc_mismatches(
            {key: result[key] for key in result.keys() - {"changed", "msg", "diff", "invocation"}},
            yaml.safe_load(RETURN),
        )
        == []
    )
    assert bool(result["discarded"]) == ("target" in state.options)
    assert_recovered(deployment, state)
    assert {sentinel_master_entry(it)["down-after-milliseconds"] for it in living(deployment.sentinels)} == {
        str(broken_deployments.DOWN_AFTER_MS)
    }
    assert "replicaof" not in state.master.config_path.read_text()
    dead = {it.address for it in deployment.nodes() if not it.alive}
    assert dead <= {it["address"] for it in result["silent"]} or "nodes" in state.options
    assert all(f"replicaof {state.master.host} {state.master.port}" in it["advice"] for it in result["silent"])

    before = orders(deployment)
    again = recover(deployment, **state.options)
    assert (again["outcome"], again["changed"]) == ("unchanged", False), again
    assert orders(deployment) == before
    return state


@pytest.mark.parametrize("name", MAIN_STATES)
@pytest.mark.smoke
def test_recover_makes_node_with_newest_data_master(name: str) -> None:
    with deployment_with_passive_sentinels() as deployment:
        break_and_recover(deployment, name)


@pytest.mark.timeout(1800)
@pytest.mark.parametrize("spec", VERSIONS)
def test_recover_repairs_every_broken_state_and_sentinels_do_not_undo_it(spec: str) -> None:
    """Afterwards the Sentinels are impatient, and those that were dead return. Whatever they would undo, they do within 30 s."""
    with ExitStack() as stack:
        recovered = []
        for name in STATES:
            deployment = stack.enter_context(deployment_with_passive_sentinels(spec))
            recovered.append((deployment, break_and_recover(deployment, name)))
        for deployment, _state in recovered:
            allow_sentinel_role_changes(deployment, "down-after-milliseconds", 10_000, "failover-timeout", 10_000)
            for sentinel in set(deployment.sentinels) - set(living(deployment.sentinels)):
                sentinel.start()
        refuses_to_replace_a_master_that_others_hear(stack.enter_context(deployment_with_passive_sentinels(spec)))
        time.sleep(30)
        for deployment, state in recovered:
            assert_recovered(deployment, state)
            assert {sentinel_master_entry(it)["num-other-sentinels"] for it in deployment.sentinels} == {"2"}


def refuses_to_replace_a_master_that_others_hear(deployment: Deployment) -> None:
    master, replica = deployment.master(), deployment.replicas()[0]
    write_keys(deployment, master, "key", deployment.replicas())
    before = orders(deployment)
    away = {master.address: f"{master.host}:{broken_deployments.DEAD_PORT}"}
    result = recover(deployment, address_map=away, target=replica.address, accept_loss=True, min_sentinels=1)
    assert (result["error"], result["outcome"], result["changed"]) == ("master_heard", "refused", False), result
    assert orders(deployment) == before


@pytest.mark.ci
def test_recover_leaves_healthy_master_and_nodes_of_other_masters_unchanged() -> None:
    with deployment_with_passive_sentinels(masters=(NAME, "other"), replicas=1) as deployment:
        ours, theirs = deployment.nodes(), deployment.nodes("other")
        refuses_to_replace_a_master_that_others_hear(deployment)
        write_keys(deployment, theirs[0], "theirs", theirs[1:])
        before = orders(deployment)
        everybody = [it.address for it in (*ours, *theirs)]
        healthy = recover(deployment, nodes=everybody, accept_loss=True, brief=True)
        assert (healthy["outcome"], healthy["changed"], "nodes" in healthy) == ("unchanged", False, False), healthy
        assert recover(deployment, target=ours[1].address)["error"] == "target_unfit"
        assert recover(deployment, nodes=["a:b:c"])["error"] == "option_invalid"
        assert run_module("recover", **{**arguments(deployment), "master_name": "nobody"})["error"] == "master_unknown"
        assert orders(deployment) == before

        ours[0].kill()
        assert (
            recover(deployment, nodes=everybody, target=theirs[0].address, accept_loss=True)["error"] == "target_unfit"
        )
        result = recover(deployment, nodes=everybody, accept_loss=True)
        assert (result["outcome"], result["new_master"]["port"]) == ("switched", ours[1].port), result
        assert sum("monitored under the name other" in note for note in result["notes"]) == 2
        assert not [name for it in theirs for name in it.command("INFO", "commandstats") if ORDERS.fullmatch(name)]


@pytest.mark.parametrize("spec", [pytest.param("redis-7.0", marks=pytest.mark.smoke), "redis-6.0"])
def test_recover_stops_when_second_master_accepts_write_after_planning(spec: str) -> None:
    """The first decision needs no accept_loss: the second master is empty. On Redis 6.0 a script writes even after the fence."""
    with deployment_with_passive_sentinels(spec) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "key", [b, c])
        b.kill()
        delete_snapshot(b)
        broken_deployments.start_as_master_or_replica(b, None)
        at, late = (
            ("REPLICAOF", ("EVAL", "return redis.call('SET', 'late', 1)", 0))
            if spec == "redis-6.0"
            else ("CONFIG SET", ("SET", "late", 1))
        )
        with CommandFaultProxy(deployment.addresses, at, instead=lambda: b.command(*late)) as wire:
            result = recover(deployment, address_map=wire.address_map)
        assert (result["error"], result["lossless"]) == ("target_needed", None), result
        assert (keys_of(a), keys_of(b)) == (keys, {"late"})
        assert [it.command("SET", "writable", 1) for it in (a, b)] == [True, True]


@pytest.mark.timeout(1800)
@pytest.mark.parametrize(
    ("name", "spec"),
    [
        ("master_loads_an_older_snapshot", "redis-7.0"),
        ("sentinels_were_reset", "redis-7.0"),
        ("two_masters_were_written_to", "redis-6.2"),
        ("power_cut_with_snapshots", "valkey-9.1"),
        ("master_came_back_empty_as_a_replica", "redis-8.2"),
    ],
)
def test_rerun_finishes_recovery_killed_at_any_command(name: str, spec: str) -> None:
    number = 1
    while killed_and_finished(name, spec, number):
        number += 1
    assert number > 4


@pytest.mark.ci
def test_rerun_finishes_recovery_killed_after_promotion() -> None:
    assert killed_and_finished("power_cut_with_snapshots", None, "PUBLISH")


def killed_and_finished(name: str, spec: str | None, at: int | str) -> bool:
    """Kill a run at an order, and run again. Return whether there was such an order."""
    with deployment_with_passive_sentinels(spec) as deployment:
        state = STATES[name](deployment)
        with (
            CommandFaultProxy(deployment.addresses, at) as wire,
            RunningModule("recover", **arguments(deployment, address_map=wire.address_map, **state.options)) as running,
        ):
            if state.meanwhile:
                deployment.wait_for(
                    lambda: wire.struck or reported_master(deployment.sentinels[0]) == state.master.address,
                    60,
                    "the kill",
                )
                if info(state.master)["role"] == "master":
                    state.meanwhile()
                    state.meanwhile = None
                    deployment.nodes()[0].wait_up()
            running.process.communicate(timeout=120)
        result = run_to_the_end(deployment, state)
        assert result["outcome"] in ("switched", "unchanged"), (at, result)
        deployment.wait_for(
            lambda: all(info(it).get("master_link_status", "up") == "up" for it in living(deployment.nodes())),
            30,
            "the links",
        )
        assert_recovered(deployment, state)
        return wire.struck


@pytest.mark.ci
def test_recover_works_with_documented_acl_and_checks_permissions_before_changing_roles() -> None:
    page = (CHECKOUT / "docs/reference/permissions.md").read_text()
    on_nodes, on_sentinels = (it.split() for it in re.findall(r"^user (failover .+)$", page, re.MULTILINE)[-2:])
    login = {
        f"{kind}_{part}": value
        for kind in ("redis", "sentinel")
        for part, value in (("username", "failover"), ("password", "PASSWORD"))
    }
    with deployment_with_passive_sentinels() as deployment:
        state = broken_deployments.two_masters_were_written_to(deployment)

        def attempt(missing: str) -> dict[str, Any]:
            for processes, rules in ((deployment.nodes(), on_nodes), (deployment.sentinels, on_sentinels)):
                for process in processes:
                    process.command("ACL", "SETUSER", rules[0], "reset", *(it for it in rules[1:] if it != missing))
            return recover(deployment, **login, **state.options)

        before = deployment.roles()
        for missing in (
            "+replicaof",
            "+config|set",
            "+config|get",
            "+config|rewrite",
            "+client|kill",
            "+client|list",
            "+role",
            "+publish",
        ):
            result = attempt(missing)
            assert result["error"] == ("sentinel" if missing == "+publish" else "node") + "_not_permitted", result
            assert missing.rpartition("|")[2].strip("+") in result["msg"].lower()
        assert "+publish" in attempt("+publish")["remedy"]
        assert deployment.roles() == before
        assert attempt("")["outcome"] == "switched"
        assert_recovered(deployment, state)


@pytest.mark.parametrize("spec", VERSIONS)
def test_recover_repoints_single_sentinel_without_adding_phantom_peer(spec: str) -> None:
    """The replicas serve no stale data, and so refuse most commands."""
    with deployment_with_passive_sentinels(
        spec, sentinels=1, node_config=["replica-serve-stale-data no"]
    ) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "first", [b, c])
        broken_deployments.point_at_dead_master(b)
        keys |= write_keys(deployment, a, "second", [c])
        a.kill()
        result = recover(deployment)
        assert result["outcome"] == "switched", result
        assert_recovered(deployment, ExpectedRecovery(c, keys))
        assert sentinel_master_entry(deployment.sentinels[0])["num-other-sentinels"] == "0"


class Servers:
    """Implements `lab.faults.random_outages.FaultTarget` on real servers."""

    def __init__(self, deployment: Deployment) -> None:
        self._deployment, self._nodes = deployment, deployment.nodes()
        self._last: dict[int, set[str]] = {}

    def address(self, node: int) -> str:
        return self._nodes[node].address

    def keys(self) -> dict[int, set[str]]:
        return {number: keys_of(node) for number, node in enumerate(self._nodes) if node.alive}

    def masters(self) -> list[int]:
        return [number for number, role in enumerate(self._deployment.roles().values()) if role == "master"]

    def reported(self) -> set[str]:
        return {reported_master(it) for it in self._deployment.sentinels}

    def write(self, node: int, key: str) -> None:
        self._nodes[node].command("SET", key, 1)
        self._settle()

    def publish(self, node: int) -> None:
        self._nodes[node].command("PUBLISH", "lab", "no write")

    def save(self, node: int) -> None:
        self._deployment.wait_for(lambda: not info(self._nodes[node])["rdb_bgsave_in_progress"], 30, "the last save")
        self._nodes[node].command("SAVE")

    def promote(self, node: int) -> None:
        self._nodes[node].command("REPLICAOF", "NO", "ONE")
        self._settle()

    def follow(self, node: int, master: int | None) -> None:
        self._release_replicas(node)
        port = broken_deployments.DEAD_PORT if master is None else self._nodes[master].port
        self._nodes[node].command("REPLICAOF", self._nodes[node].host, port)
        self._settle()

    def kill(self, node: int) -> None:
        self._last[node] = keys_of(self._nodes[node])
        self._nodes[node].kill()
        self._release_replicas(node)

    def start(self, node: int, as_master: bool, source: str) -> None:
        process = self._nodes[node]
        if source == "empty":
            delete_snapshot(process)
        if source == "append-only":
            write_append_only_file(process, self._last[node])
        role = [] if as_master else [f"replicaof {process.host} {broken_deployments.DEAD_PORT}"]
        edit_config_file(
            process, ["replicaof", "appendonly"], [*role, f"appendonly {'yes' if source == 'append-only' else 'no'}"]
        )
        process.start()

    def recover(self, **options: Any) -> dict[str, Any]:
        return recover(self._deployment, **options)

    def _release_replicas(self, node: int) -> None:
        for other in living(self._nodes):
            if info(other).get("master_port") == self._nodes[node].port:
                broken_deployments.point_at_dead_master(other)

    def _settle(self) -> None:
        def have_caught_up() -> bool:
            by_port = {node.port: (info(node), keys_of(node)) for node in living(self._nodes)}
            pairs = [
                (it, by_port[it[0]["master_port"]]) for it in by_port.values() if it[0].get("master_port") in by_port
            ]
            return all(own["master_link_status"] == "up" and keys == theirs for (own, keys), (_info, theirs) in pairs)

        self._deployment.wait_for(have_caught_up, 60, "the replicas")


@pytest.mark.parametrize("seed", range(50))
def test_recover_after_random_faults_leaves_one_master_and_discards_only_with_accept_loss(seed: int) -> None:
    with deployment_with_passive_sentinels(VERSIONS[seed % len(VERSIONS)]) as deployment:
        servers = Servers(deployment)
        inject_random_faults(servers, seed)
        recover_and_verify(servers, seed)
