# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What follows the promotion, on real servers: the roles are saved, a second master is demoted, and an outage is the first thing said."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping
from typing import Any

import pytest
import redis

from lab import Deployment, Process
from lab.faults.interrupted_run import run_failover_with_hooks
from lab.faults.node_faults import fill_with_keys
from lab.faults.unwritable_config import unwritable_files
from lab.runners.modules import run_in_subprocess, run_module
from lab.runners.remedies import first_printed_command

HOSTS = ("127.0.0.2", "127.0.0.3", "127.0.0.4")


class KilledError(BaseException):
    """Ends a run that goes on in this process."""


def ask(deployment: Deployment, **options: Any) -> dict[str, Any]:
    return run_module("failover", sentinels=deployment.sentinel_addresses, master_name="mymaster", **options)


def disturbed(deployment: Deployment, actions: Mapping[str, Callable[[], object]], **options: Any) -> dict[str, Any]:
    asked = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", **options}
    return run_failover_with_hooks({moment: lambda _run, act=act: act() for moment, act in actions.items()}, asked)


def master_in_file(node: Process) -> str | None:
    lines = [
        line.replace('"', "").split()
        for line in node.config_path.read_text().splitlines()
        if line.startswith("replicaof ")
    ]
    return f"{lines[-1][1]}:{lines[-1][2]}" if lines else None


def assert_roles_are_saved(deployment: Deployment) -> None:
    master = deployment.master()
    wanted = {node: None if node is master else master.address for node in deployment.nodes()}
    assert {node: master_in_file(node) for node in deployment.nodes()} == wanted


def rewrites(deployment: Deployment) -> list[Any]:
    return [node.command("INFO", "commandstats").get("cmdstat_config|rewrite") for node in deployment.nodes()]


@pytest.mark.ci
def test_unwritable_config_files_fail_switchover_and_drain_until_fixed() -> None:
    with Deployment("redis-7.0", host=HOSTS) as deployment:
        deployment.ask_every_second()
        with unwritable_files(deployment):
            result = ask(deployment)
            assert (result["outcome"], result["error"], result["lossless"]) == ("incomplete", "left_to_do", True)
            assert result["seen"]["unwritable"] == sorted(node.address for node in deployment.nodes())
            assert result["msg"].count("CONFIG REWRITE failed") == result["msg"].count("Is a directory") == 1
            assert "not_settled" not in {entry["kind"] for entry in result["timeline"]}
            assert all(way in result["remedy"] for way in ("to its folder", "rewrite_config=false"))
            assert "time" not in result["remedy"]
            deployment.wait_ready()
            again = run_in_subprocess(
                "failover", sentinels=deployment.sentinel_addresses, master_name="mymaster", avoid=[HOSTS[0]]
            )
            assert (again["outcome"], again["changed"], again.get("failed")) == ("unchanged", False, None)
            assert ["CONFIG REWRITE failed" in str(it) for it in again["warnings"]] == [True]
            assert again["seen"] == result["seen"]
            drained = run_module("drain", sentinels=deployment.sentinel_addresses, hosts=[deployment.master().host])
            assert drained["failed"]
            assert [(it["error"], it["remedy"]) for it in drained["masters"]] == [("left_to_do", result["remedy"])]
        assert ask(deployment, target=deployment.master().address)["outcome"] == "unchanged"
        assert_roles_are_saved(deployment)


def test_module_sends_no_config_rewrite_when_rewrite_config_is_false() -> None:
    with Deployment("redis-7.0", host=HOSTS) as deployment:
        deployment.ask_every_second()
        result = ask(deployment, rewrite_config=False)
        again = ask(deployment, rewrite_config=False, target=deployment.master().address)
        deployment.wait_ready()
        hosts = [deployment.master().host]
        drained = run_module("drain", sentinels=deployment.sentinel_addresses, hosts=hosts, rewrite_config=False)
        moves = [result, *drained["masters"]]
        if all(move["promotion"] == "program" for move in moves):
            # A Sentinel that promotes sends CONFIG REWRITE itself.
            assert rewrites(deployment) == [None, None, None]
    assert again["outcome"] == "unchanged"
    for move in moves:
        assert move["outcome"] == "switched", move
        assert any("rewrite_config is false" in note for note in move["notes"])


@pytest.mark.parametrize("replicas", [1, 2])
@pytest.mark.ci
def test_rerun_saves_new_roles_to_config_files_after_killed_switchover(replicas: int) -> None:
    def kill() -> None:
        raise KilledError

    with Deployment("redis-7.0", replicas=replicas) as deployment:
        target = deployment.replicas()[0].address
        with pytest.raises(KilledError):
            disturbed(deployment, {"follow": kill}, target=target)
        result = deployment.wait_for(
            lambda: (it := ask(deployment, target=target))["error"] != "another_run" and it, 30, "the lock to end"
        )
        assert not result.get("failed"), result
        assert_roles_are_saved(deployment)


@pytest.mark.parametrize("moment", ["follow", "settle"])
@pytest.mark.ci
def test_old_master_restarting_as_master_during_switchover_is_demoted_again(moment: str) -> None:
    with Deployment("redis-7.0") as deployment:
        old = deployment.master()
        old.command("SET", "kept", "yes")
        as_master = old.config_path.read_text()

        def restart() -> None:
            old.kill()
            old.config_path.write_text(as_master)
            old.start()

        result = disturbed(deployment, {moment: restart})
        assert (result["outcome"], result["lossless"]) == ("switched", False), result
        assert old.address in result["lossless_reason"]
        kinds = [entry["kind"] for entry in result["timeline"]]
        assert "stray_demoted" in kinds
        assert "+convert-to-slave" not in kinds
        assert [node.command("GET", "kept") for node in deployment.nodes()] == ["yes"] * 3
        assert_roles_are_saved(deployment)


@pytest.mark.ci
def test_restarted_old_master_is_not_demoted_when_new_master_lost_its_data() -> None:
    with Deployment("redis-7.0", replicas=1) as deployment:
        old, (new,) = deployment.master(), deployment.replicas()
        old.command("SET", "kept", "yes")
        old.command("SAVE")
        as_master = old.config_path.read_text()

        def restart_both() -> None:
            old.kill()
            new.come_back_empty()
            old.config_path.write_text(as_master)
            old.start()

        result = disturbed(deployment, {"settle": restart_both}, timeout=5)
        assert (result["outcome"], result["lossless"]) == ("incomplete", False), result
        assert "stray_demoted" not in [entry["kind"] for entry in result["timeline"]]
        assert any("was not told to follow" in note and "has restarted" in note for note in result["notes"])


def lock_out_replicas(node: Process, locked: bool = True) -> None:
    node.command("ACL", "SETUSER", "default", *(["-psync", "-sync"] if locked else ["+@all"]))
    node.command("CLIENT", "KILL", "TYPE", "replica")


def test_reported_write_pause_includes_wait_for_min_replicas_to_write() -> None:
    with Deployment("redis-7.0", replicas=1, node_config=["min-replicas-to-write 1"]) as deployment:
        (new,) = deployment.replicas()
        refused_s: list[float] = []

        def see_refusal() -> None:
            with pytest.raises(redis.ResponseError, match="NOREPLICAS"):
                new.command("SET", "key", "1")
            refused_s.append(time.monotonic())

        def let_in() -> None:
            see_refusal()
            lock_out_replicas(new, locked=False)

        actions = {"recheck": lambda: lock_out_replicas(new), "follow": see_refusal, "waiting": let_in}
        result = disturbed(deployment, actions)
        assert result["outcome"] == "switched", result
        assert result["write_gap_ms"] > 1000 * (refused_s[1] - refused_s[0])
        assert new.command("SET", "key", "1")


@pytest.mark.ci
def test_new_master_refusing_writes_is_reported_first_in_message() -> None:
    with Deployment("redis-7.0", replicas=1, node_config=["min-replicas-to-write 1"]) as deployment:
        (new,) = deployment.replicas()
        result = disturbed(deployment, {"recheck": lambda: lock_out_replicas(new)}, timeout=5)
    assert (result["outcome"], result["write_gap_ms"]) == ("incomplete", None)
    assert result["msg"].startswith(f"The new master {new.address} refuses every write: 0 of the 1 replicas")
    assert "CONFIG SET min-replicas-to-write 0" in result["remedy"]


def begin_failover_that_lingers(deployment: Deployment, leader: Process) -> tuple[Process, Process]:
    """Let a Sentinel promote a replica, and wait for the other one, which refuses its order. Return both."""
    new, other = deployment.replicas()
    other.command("CONFIG", "SET", "replica-priority", "200")
    other.command("ACL", "SETUSER", "default", "-slaveof")
    deployment.ask_every_second()
    deployment.wait_for(
        lambda: any(row["slave-priority"] == 200 for row in leader.client().sentinel_slaves("mymaster")), 30, "priority"
    )
    deployment.master().command("REPLICAOF", new.host, new.port)
    leader.command("SENTINEL", "FAILOVER", "mymaster")
    deployment.wait_for(
        lambda: all(named_by(it) == new.address for it in deployment.sentinels), 30, "all Sentinels to name it"
    )
    return new, other


def named_by(sentinel: Process) -> str:
    return "{}:{}".format(*sentinel.client().sentinel_get_master_addr_by_name("mymaster"))


def test_joining_sentinel_failover_reports_announced_addresses_and_rewrites_configs() -> None:
    def config(place: Any) -> list[str]:
        priority = 0 if place.index == 2 else 100
        user = "user watcher on >watching ~* &* +@all"
        return [f"bind {place.host} 127.0.1.{place.index + 1}", user, f"replica-priority {priority}"]

    login = ["sentinel auth-user {name} watcher", "sentinel auth-pass {name} watching"]
    with Deployment("redis-7.0", host=HOSTS, node_config=config, sentinel_master_config=login) as deployment:
        old, new, _other = nodes = deployment.nodes()
        mapped = {node.address: f"127.0.1.{index + 1}:{node.port}" for index, node in enumerate(nodes)}
        old.command("SET", "key", "1")
        # The run begins while the promoted node is a master that no Sentinel has seen yet.
        new.command("ACL", "SETUSER", "watcher", "-info")
        deployment.sentinels[0].command("SENTINEL", "FAILOVER", "mymaster")
        deployment.wait_for(lambda: new.command("ROLE")[0] == "master", 30, "the promotion")

        def go_on() -> None:
            new.command("ACL", "SETUSER", "watcher", "+info")
            old.command("REPLICAOF", new.host, new.port)

        result = disturbed(deployment, {"join": go_on}, address_map=mapped)
        assert (result["outcome"], result["plan"]["action"]) == ("switched", "join"), result
        assert result["new_master"] == {"host": new.host, "port": new.port}
        assert "127.0.1." not in str({**result, "request": None, "way_back": None})
        assert f"target={old.address} expected_master={new.address} address_map=" in result["way_back"]
        assert_roles_are_saved(deployment)


def test_failover_stuck_on_dead_new_master_is_reported_with_working_recover_command() -> None:
    with Deployment("redis-7.0", host=HOSTS) as deployment:
        leader, dying, last = deployment.sentinels
        fill_with_keys(deployment)
        for sentinel in deployment.sentinels:
            sentinel.command("SENTINEL", "SET", "mymaster", "down-after-milliseconds", 2000)
        new, other = begin_failover_that_lingers(deployment, leader)
        # If no Sentinel has heard from the new master, none can date its death, and recover asks for a decision.
        deployment.wait_for(lambda: last.client().sentinel_master("mymaster")["runid"], 30, "an answer of the master")

        def host_dies() -> None:
            new.kill()
            dying.kill()
            other.command("ACL", "SETUSER", "default", "+@all")

        joined = disturbed(deployment, {"join": host_dies})
        later = ask(deployment)
        for result in (joined, later):
            assert result["msg"].startswith(f"The new master {new.address} is seen down"), result
            assert result["remedy"].startswith(
                "Do not wait for Sentinel. If the new master is stopped, do not start it yet"
            )
        module, options = first_printed_command(later["remedy"])
        assert (module, first_printed_command(joined["remedy"])[0]) == ("recover", "recover")
        recovered = run_module(module, **options)
        assert not recovered.get("failed"), recovered["msg"]
        deployment.wait_for(lambda: named_by(leader) == named_by(last) == deployment.master().address, 30, "one master")
