# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The watcher, the gate and the hold of a rolling maintenance, on real servers and without Ansible."""

from __future__ import annotations

import re

import pytest

from lab import Deployment, Process
from lab.checkout import CHECKOUT
from lab.clients.haproxy import PersistentClient
from lab.hosts.commands import wait_until
from lab.runners.modules import run_module
from lab.runners.remedies import first_printed_command
from lab.servers.certificates import make_certificates
from lab.servers.queries import config_get, info
from lab.sites.watched_restart import Watch, forget_role, watcher_pids

BOTH_FENCES = pytest.mark.parametrize("server", ["redis-6.0", "redis-6.2.6", "redis-7.0"])


def restart_as_master(node: Process) -> None:
    node.stop()
    forget_role(node)
    node.start()


def wait_for_end(deployment: Deployment, watch: Watch) -> None:
    deployment.wait_for(lambda: not watcher_pids(watch.file), 30, "the watcher to end")


def takes_writes_once_promoted(node: Process) -> bool:
    node.command("REPLICAOF", "NO", "ONE")
    return bool(node.command("SET", "free", 1, timeout_s=2))


@BOTH_FENCES
def test_nodes_of_two_masters_are_demoted_or_left_as_replicas_and_keep_their_settings(server):
    with Deployment(server, masters=("one", "two")) as deployment:
        reset, intact = deployment.replicas("one")[0], deployment.replicas("two")[0]
        with Watch(deployment, reset, intact) as watch:
            reset.config_path.write_text(f"{reset.config_path.read_text()}min-replicas-max-lag 7\n")
            restart_as_master(reset)
            intact.restart()
            assert watch.verify()["returns"] == {reset.address: "demoted", intact.address: "replica"}
            wait_for_end(deployment, watch)
        assert config_get(reset, "min-replicas-max-lag") == "7"
        assert "replicaof" in reset.config_path.read_text()
        assert "2000000000" not in reset.config_path.read_text()
        assert takes_writes_once_promoted(reset)
        assert takes_writes_once_promoted(intact)


def test_watches_with_tls_and_the_user_of_the_manual_through_an_address_map(tmp_path):
    user = re.findall(r"(?m)^user failover .*$", (CHECKOUT / "docs/reference/permissions.md").read_text())[0]
    tls = make_certificates(tmp_path)
    with Deployment("redis-7.0", tls=tls, node_config=[user]) as deployment:
        node = deployment.replicas()[0]
        options = {"tls": True, "ca_certs": str(tls.ca), "tls_check_hostname": False}
        options |= {"client_cert_file": str(tls.client.cert), "client_key_file": str(tls.client.key)}
        options |= {"redis_username": "failover", "redis_password": "PASSWORD"}
        with Watch(deployment, node, address_map={node.address: f"127.0.0.9:{node.port}"}, **options) as watch:
            # The node listens at the mapped address only after its restart.
            node.config_path.write_text(f"{node.config_path.read_text()}bind {node.host} 127.0.0.9\n")
            restart_as_master(node)
            assert watch.verify()["returns"] == {node.address: "demoted"}
        assert node.command("ACL", "LOG") == []


def test_second_restart_is_watched_too():
    with Deployment() as deployment, Watch(deployment, node := deployment.replicas()[0]) as watch:
        for _restart in range(2):
            restart_as_master(node)
            deployment.wait_for(lambda: info(node).get("master_link_status") == "up", 30, "the resync")
        assert watch.verify()["returns"] == {node.address: "demoted"}


@BOTH_FENCES
def test_node_that_has_become_the_master_while_it_was_watched_stays_the_master(server):
    with Deployment(server) as deployment, Watch(deployment, node := deployment.replicas()[0]) as watch:
        moved = run_module(
            "failover", sentinels=deployment.sentinel_addresses, master_name="mymaster", target=node.address
        )
        assert moved["outcome"] == "switched"
        node.restart()
        assert watch.verify()["returns"] == {node.address: "was_master"}
        wait_for_end(deployment, watch)
        assert node.command("SET", "free", 1, timeout_s=2)


@BOTH_FENCES
def test_node_is_not_demoted_or_left_fenced_if_the_master_has_died_meanwhile(server):
    with (
        Deployment(server, down_after_ms=60_000) as deployment,
        Watch(deployment, node := deployment.replicas()[0], timeout=8) as watch,
    ):
        watch.unlock()
        deployment.master().kill()
        restart_as_master(node)
        wait_for_end(deployment, watch)
        assert node.command("SET", "free", 1, timeout_s=2)


@BOTH_FENCES
def test_write_that_came_first_is_held_until_the_printed_command_gives_it_up(server):
    with Deployment(server) as deployment, Watch(deployment, node := deployment.replicas()[0]) as watch:
        with watch.frozen():
            restart_as_master(node)
            node.command("SET", "first", 1)
        result = watch.verify()
        assert (result["failed"], result["error"], result["returns"]) == (True, "node_held", {node.address: "held"})
        assert (info(node)["role"], config_get(node, "min-replicas-to-write")) == ("slave", "0")
        deployment.wait_for(lambda: "Unable to AUTH" in node.log_text(), 30, "the node's attempt to resync")
        assert node.command("EXISTS", "first")

        module, arguments = first_printed_command(result["remedy"])
        assert not run_module(module, **arguments).get("failed")
        deployment.wait_ready()
        assert (node.command("EXISTS", "first"), config_get(node, "replica-priority")) == (0, "100")


@pytest.mark.parametrize(("has_written", "found"), [(False, "unseen"), (True, "held")])
def test_without_its_watcher_the_wait_claims_nothing_and_still_keeps_a_write(has_written, found):
    with Deployment() as deployment, Watch(deployment, node := deployment.replicas()[0]) as watch:
        for sentinel in deployment.sentinels:
            # A Sentinel demotes a second master after four of these periods.
            sentinel.command("SENTINEL", "DEBUG", "publish-period", 10_000)
        watch.kill()
        restart_as_master(node)
        node.command(*(("SET", "first", 1) if has_written else ("PING",)))
        assert watch.verify()["returns"] == {node.address: found}


def test_next_watcher_lifts_the_fence_of_one_that_was_killed():
    with Deployment("redis-6.0") as deployment:
        node = deployment.replicas()[0]
        node.command("CONFIG", "SET", "min-replicas-to-write", 2_000_000_000)
        with Watch(deployment, node):
            deployment.wait_for(lambda: config_get(node, "min-replicas-to-write") == "0", 30, "the fence to be lifted")


def test_watcher_ends_after_its_timeout_or_without_sentinels():
    with Deployment() as deployment:
        node = deployment.replicas()[0]
        with Watch(deployment, node, timeout=5) as watch:
            watch.unlock()
            wait_for_end(deployment, watch)
        with Watch(deployment, node) as watch:
            for process in (node, *deployment.sentinels):
                process.kill()
            wait_until(lambda: not watcher_pids(watch.file), "the watcher to end")


@pytest.mark.parametrize(
    ("server", "commands", "said"),
    [
        ("redis-6.0", (), "keeps refusing the writes of 1 connection from 127.0.0.1"),
        ("redis-7.0", (), "keeps refusing the writes of 1 connection from 127.0.0.1"),
        ("redis-7.0", ("ROLE",), "keeps being asked for its ROLE by 1 connection from 127.0.0.1"),
        ("redis-7.0", ("ROLE", "EXISTS key"), None),
        ("redis-7.0", ("INFO", "ROLE"), None),
    ],
)
def test_gate_stops_only_for_clients_that_look_for_a_master_at_the_node(server, commands, said):
    with Deployment(server) as deployment:
        master, node = deployment.master(), deployment.replicas()[0]
        node.command("REPLICAOF", master.host, master.port)
        with PersistentClient(node.host, node.port, commands), Watch(deployment, node, is_gated=True) as watch:
            assert (watch.started.get("endangered", {}).get(node.address), bool(watch.file)) == (said, not said)
