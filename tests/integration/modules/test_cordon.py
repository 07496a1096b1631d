# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module `cordon` on real servers, and what moves, checks and Sentinel make of a cordon. Loopback addresses stand for hosts."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest

from lab import Deployment, Process
from lab.faults.unwritable_config import unwritable_files
from lab.runners.modules import RunningModule, run_module
from lab.servers.replica_priority import priorities_seen_by_sentinels, priority, reset_priorities

HOSTS = ("127.0.0.2", "127.0.0.3", "127.0.0.4")
NAME, OTHER = "mymaster", "other"
CORDON = 2_000_000_000
USER = {"redis_username": "cordon", "redis_password": "PASSWORD"}
TO_LOOK = ("+info", "+role", "+multi", "+exec", "+discard")
NEEDED = ("+config|get", "+config|set", "+config|rewrite", "+client|setname", "+client|id", "+client|list")


@pytest.fixture(scope="module")
def servers() -> Iterator[Deployment]:
    with Deployment("redis-7.0", masters=(NAME, OTHER), host=HOSTS, mixed=True) as running:
        running.ask_every_second()
        yield running


@pytest.fixture
def deployment(servers: Deployment) -> Deployment:
    reset_priorities(servers)
    return servers


def ask(deployment: Deployment, module: str, **options: Any) -> dict[str, Any]:
    return run_module(module, sentinels=deployment.sentinel_addresses, **options)


def cordon(deployment: Deployment, *nodes: Process, **options: Any) -> dict[str, Any]:
    return ask(deployment, "cordon", **{"hosts": [node.host for node in nodes], "master_name": NAME, **options})


def priorities(deployment: Deployment) -> dict[str, int]:
    return {node.address: priority(node) for name in deployment.master_names for node in deployment.nodes(name)}


@pytest.mark.ci
def test_cordon_covers_all_nodes_of_host_shows_in_status_and_is_reversible(deployment: Deployment) -> None:
    host = deployment.master().host
    master, replica = deployment.master(), next(it for it in deployment.nodes(OTHER) if it.host == host)
    replica.command("CONFIG", "SET", "replica-priority", 42)
    before = priorities(deployment)

    planned = ask(deployment, "cordon", hosts=host, check_mode=True, diff=True)
    assert (planned["changed"], priorities(deployment)) == (True, before)
    result = ask(deployment, "cordon", hosts=host, diff=True)
    assert (result["changed"], result["diff"]) == (True, planned["diff"]), result
    assert priorities(deployment) == {**before, master.address: CORDON + 100, replica.address: CORDON + 42}
    assert priorities_seen_by_sentinels(deployment, replica) == {CORDON + 42}
    assert ask(deployment, "cordon", hosts=host)["changed"] is False

    status = ask(deployment, "status_info")
    assert [row["cordoned"] for row in status["masters"].values()] == [[master.address], [replica.address]]
    assert "2 nodes cordoned" in status["msg"]
    nodes = [node for view in ask(deployment, "topology_info")["masters"].values() for node in view["nodes"]]
    assert [node["address"] for node in nodes if node["cordoned"]] == [master.address, replica.address]

    assert ask(deployment, "cordon", hosts=host, state="absent")["changed"] is True
    assert (priorities(deployment), priorities_seen_by_sentinels(deployment, replica)) == (before, {42})
    assert ask(deployment, "cordon", hosts=host, state="absent")["changed"] is False


def test_switchover_and_drain_skip_cordoned_nodes_including_old_master(deployment: Deployment) -> None:
    old, (first, second) = deployment.master(), deployment.replicas()
    first.command("CONFIG", "SET", "replica-priority", 1)
    baseline = ask(deployment, "health_check", master_name=NAME)["snapshot"]
    assert any("stays the master" in note for note in cordon(deployment, old, first)["notes"])
    assert ask(deployment, "failover", master_name=NAME, target=first.address)["error"] == "target_cordoned"

    (moved,) = ask(deployment, "drain", hosts=old.host, master_names=NAME, promotion="sentinel")["masters"]
    assert (moved["outcome"], moved["new_master"], moved["repaired"]) == ("switched", second.address, []), moved
    assert (priority(old), priority(first)) == (CORDON + 100, CORDON + 1)
    deployment.wait_ready()
    checks = ask(deployment, "health_check", master_name=NAME, phase="after", baseline=baseline)["checks"]
    assert {it["status"] for it in checks if it["name"] in ("no_steering", "priorities_restored")} == {"ok"}, checks

    refused = ask(deployment, "failover", master_name=NAME)
    assert (refused["error"], refused["changed"]) == ("no_suitable_replica", False), refused
    assert f"{old.address} cannot be promoted: it is cordoned" in refused["msg"]


@pytest.mark.ci
def test_cordon_survives_restart_or_warns_when_config_is_unwritable(deployment: Deployment) -> None:
    saved, unsaved = deployment.replicas()
    assert cordon(deployment, saved)["notes"] == []
    with unwritable_files(deployment):
        result = cordon(deployment, unsaved)
    assert (result["changed"], result["error"]) == (True, None), result
    assert any(note.startswith(f"the replica-priority of {unsaved.address} is not saved") for note in result["notes"])
    for node in (saved, unsaved):
        node.restart()
    assert (priority(saved), priority(unsaved)) == (CORDON + 100, 100)


@pytest.mark.parametrize("server", ["redis-6.0", "redis-7.0", "valkey-9.1"])
def test_unsaved_cordon_survives_restart_after_rerun_with_rewrite_config(server: str) -> None:
    with Deployment(server, host=HOSTS) as deployment:
        deployment.ask_every_second()
        node = deployment.replicas()[0]
        runs = [ask(deployment, "cordon", hosts=node.host, rewrite_config=saves) for saves in (False, True, True)]
        node.restart()
        assert ([result["changed"] for result in runs], priority(node)) == ([True, True, False], CORDON + 100)


def test_cordon_and_uncordon_leave_replica_priority_0_unchanged(deployment: Deployment) -> None:
    node = deployment.replicas()[0]
    node.command("CONFIG", "SET", "replica-priority", 0)
    for state in ("present", "absent"):
        result = cordon(deployment, node, state=state)
        assert (result["changed"], result["error"], priority(node)) == (False, None, 0)


def test_rerun_finishes_killed_cordon(deployment: Deployment) -> None:
    first, second = deployment.replicas()
    options = {"sentinels": deployment.sentinel_addresses, "hosts": [first.host, second.host]}
    with RunningModule("cordon", **options):
        deployment.wait_for(lambda: priority(first) > CORDON, 60, "the first cordon")
    assert run_module("cordon", **options)["error"] is None
    for node in (first, second):
        assert priorities_seen_by_sentinels(deployment, node) == {CORDON + 100}
        assert f"replica-priority {CORDON + 100}" in node.config_path.read_text()


@pytest.mark.parametrize("missing", [None, *NEEDED])
def test_cordon_works_with_documented_acl_and_checks_permissions_before_any_change(
    deployment: Deployment, missing: str | None
) -> None:
    for node in deployment.nodes():
        # The first replica would be changed first, and has all that it needs.
        rules = (it for it in NEEDED if it != missing or node is deployment.replicas()[0])
        node.command("ACL", "SETUSER", "cordon", "reset", "on", ">PASSWORD", *TO_LOOK, *rules)
    before = priorities(deployment)
    result = cordon(deployment, *deployment.replicas(), **USER)
    for node in deployment.nodes():
        node.command("ACL", "DELUSER", "cordon")
    if missing is None:
        assert (result["changed"], result["error"]) == (True, None), result
    else:
        assert (result["changed"], result["error"], priorities(deployment)) == (False, "node_not_permitted", before)
        assert missing[1:].replace("|", " ").upper() in result["msg"]


@pytest.mark.parametrize(
    ("options", "error"),
    [
        ({"hosts": "127.0.0.77"}, "hosts_unknown"),
        ({"hosts": " "}, "option_invalid"),
        ({"hosts": "127.0.0.0/8"}, "option_invalid"),
        ({"master_name": ""}, "option_invalid"),
        ({"master_name": "typo"}, "master_unknown"),
        ({"timeout": 0}, "option_invalid"),
        ({"redis_username": "nobody", "redis_password": "wrong-password"}, "node_auth"),
    ],
)
def test_cordon_with_bad_input_fails_without_changes(
    deployment: Deployment, options: dict[str, Any], error: str
) -> None:
    before = priorities(deployment)
    result = cordon(deployment, deployment.replicas()[0], **options)
    assert (result["failed"], result["changed"], result["error"]) == (True, False, error), result
    assert result["remedy"]
    assert priorities(deployment) == before


@pytest.mark.parametrize("server", ["valkey-9.1", "redis-6.0"])
def test_sentinel_promotes_a_cordoned_replica_only_if_no_other_is_left(server: str) -> None:
    # After a split vote the Sentinels try again when twice the failover-timeout has passed.
    with Deployment(server, host=HOSTS, down_after_ms=2000, failover_timeout_ms=5000) as deployment:
        deployment.ask_every_second()
        old, (cordoned, other) = deployment.master(), deployment.replicas()
        cordoned.command("CONFIG", "SET", "replica-priority", 1)
        assert cordon(deployment, cordoned)["error"] is None
        old.kill()
        assert deployment.wait_for(deployment.master, 90, "a new master") is other

        def follows() -> bool:
            link = cordoned.command("INFO", "replication")
            rows = ask(deployment, "topology_info")["masters"][NAME]["sentinels"]
            has_ended = all((row["master"], row["flags"]) == (other.address, ["master"]) for row in rows)
            return has_ended and (link["master_port"], link["master_link_status"]) == (other.port, "up")

        deployment.wait_for(follows, 60, "the end of the failover")
        other.kill()
        assert deployment.wait_for(deployment.master, 90, "the last replica as the master") is cordoned
