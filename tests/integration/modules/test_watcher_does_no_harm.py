# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The watcher of a rolling maintenance leaves no node worse off, and accuses none wrongly. Real servers, no Ansible."""

from __future__ import annotations

import os
import time
from pathlib import Path

import pytest
import redis

from lab import Deployment
from lab.runners.modules import run_in_subprocess
from lab.servers.certificates import make_certificates
from lab.servers.queries import info
from lab.servers.sample_data import READS, fill
from lab.sites.watched_restart import Watch, forget_role

SERVERS = pytest.mark.parametrize("server", ["redis-6.0", "redis-6.2.6", "redis-7.0", "valkey-9.1"])
AOF = ["appendonly yes"]


def await_looks(deployment, node, count=3):
    """Wait until the watcher has asked the node again. The statistics would also count the lock's `CLIENT SETNAME`."""

    def sees_look():
        with node.client() as client, client.monitor() as monitor:
            return any(monitor.next_command()["command"].endswith(":watcher") for _command in range(50))

    for _look in range(count):
        deployment.wait_for(sees_look, 30, "the watcher to look")


def with_complete_file(deployment):
    node = deployment.replicas()[0]
    deployment.wait_for(lambda: not info(node)["aof_rewrite_in_progress"], 30, "the first append-only file")
    return node


@SERVERS
@pytest.mark.parametrize("found", ["replica", "demoted"])
def test_node_loads_every_kind_of_data_unharmed(server, found):
    with Deployment(server, node_config=[*AOF, "key-load-delay 20"]) as deployment:
        node = with_complete_file(deployment)
        fill(deployment.master(), 1000)
        with Watch(deployment, node) as watch:
            node.stop()
            if found == "demoted":
                forget_role(node, keeps_data=True)
            node.start()
            assert watch.verify()["returns"] == {node.address: found}
        assert (node.alive, node.command("XLEN", "stream")) == (True, 1000)


@SERVERS
@pytest.mark.parametrize(("more", "found"), [((), "demoted"), (("BITFIELD", "bits", "SET", "u8", 0, 7), "held")])
def test_second_master_with_an_append_only_file_is_held_for_a_write_but_not_for_reads(server, more, found):
    with Deployment(server, node_config=AOF) as deployment:
        node = with_complete_file(deployment)
        fill(deployment.master(), 10)
        with Watch(deployment, node) as watch:
            with watch.frozen():
                node.stop()
                forget_role(node, keeps_data=True)
                node.start()
                for command in filter(None, (*READS, more)):
                    node.command(*command)
            assert watch.verify()["returns"] == {node.address: found}


def test_hold_claims_no_write_if_the_login_may_not_ask_which_commands_write():
    user = "user old on >secret ~* +@all -command"
    with Deployment("redis-7.0", node_config=[*AOF, user]) as deployment:
        node = with_complete_file(deployment)
        fill(deployment.master(), 10)
        with Watch(deployment, node, redis_username="old", redis_password="secret") as watch:
            with watch.frozen():
                node.stop()
                forget_role(node, keeps_data=True)
                node.start()
                node.command("GET", "string:1")
            assert "may have taken writes that the master lacks: it refuses COMMAND INFO" in watch.verify()["msg"]


def test_node_that_refuses_the_login_is_tried_about_once_a_second():
    with Deployment("redis-7.0", node_config=["user ops on >known ~* +@all"]) as deployment:
        node = deployment.replicas()[0]
        with Watch(deployment, node, redis_username="ops", redis_password="known") as watch:
            watch.unlock()
            node.stop()
            node.config_path.write_text(node.config_path.read_text().replace(">known", ">other"))
            # Without a password of its own, the default user would take over after the failed login.
            node.config_path.write_text(f"{node.config_path.read_text()}requirepass lab\n")
            node.launch()

            def refusals():
                with redis.Redis(node.host, node.port, password="lab", decode_responses=True, protocol=2) as client:
                    return sum(it["count"] for it in client.acl_log() if it["username"] == "ops")

            def takes_its_time():
                began_s, wanted = time.monotonic(), refusals() + 8
                deployment.wait_for(lambda: refusals() >= wanted, 30, "further attempts")
                return time.monotonic() - began_s > 3

            deployment.wait_for(lambda: "Ready to accept" in node.log_text().rpartition("is starting")[2], 30, "start")
            # The attempts from before its start come all at once.
            deployment.wait_for(takes_its_time, 30, "eight attempts that take more than three seconds")


@pytest.mark.parametrize(("is_written", "found"), [(False, "replica"), (True, "was_master")])
def test_own_tasks_may_force_a_resync_unless_somebody_writes_to_the_node(is_written, found):
    with Deployment("redis-7.0") as deployment, Watch(deployment, node := deployment.replicas()[0]) as watch:
        deployment.master().command("SET", "key", 1)
        await_looks(deployment, node, 2)
        node.command("REPLICAOF", "NO", "ONE")
        node.command("FLUSHALL")
        node.command(*(("SET", "other", 1) if is_written else ("PING",)))
        await_looks(deployment, node)
        node.restart()
        assert watch.verify()["returns"] == {node.address: found}


@pytest.mark.parametrize("has_lock", [True, False])
def test_finding_outlasts_the_old_master_and_the_lock(has_lock):
    with Deployment("redis-7.0", down_after_ms=2000) as deployment:
        old, (node, other) = deployment.master(), deployment.replicas()
        with Watch(deployment, node) as watch:
            node.command("CONFIG", "SET", "replica-priority", 1)
            other.command("CONFIG", "SET", "replica-priority", 0)
            await_looks(deployment, node, 2)
            old.kill()
            deployment.wait_for(lambda: info(other)["master_port"] == node.port, 90, "Sentinel's failover")
            if has_lock:
                # Without a lock, the watcher takes its run for ended after 15 s. It looks once a second.
                await_looks(deployment, node, 20)
            else:
                watch.unlock()
            node.restart()
            deployment.wait_for(lambda: "was_master" in Path(watch.file).read_text(), 30, "the finding")
            if has_lock:
                await_looks(deployment, node)
                assert watch.is_running
            else:
                deployment.wait_for(lambda: not watch.is_running, 60, "the watcher to end")
            assert watch.verify()["returns"] == {node.address: "was_master"}


def test_guards_work_with_relative_paths_for_tls(tmp_path, monkeypatch):
    tls = make_certificates(tmp_path)
    files = {"ca_certs": tls.ca, "client_cert_file": tls.client.cert, "client_key_file": tls.client.key}
    options = {name: os.path.relpath(path, tmp_path) for name, path in files.items()}
    with Deployment("redis-7.0", tls=tls) as deployment:
        monkeypatch.chdir(tmp_path)
        with Watch(deployment, node := deployment.replicas()[0], tls=True, **options) as watch:
            assert "redis_ha.sentinel:rolling/" in str(node.command("CLIENT", "LIST"))
            node.stop()
            forget_role(node)
            node.start()
            assert watch.verify()["returns"] == {node.address: "demoted"}


def test_lock_that_no_node_accepts_is_an_error_and_no_watcher_starts_without_it():
    with Deployment("redis-7.0", node_config=["user ops on >secret ~* +@all -client|setname"]) as deployment:
        login = {"sentinels": deployment.sentinel_addresses, "redis_username": "ops", "redis_password": "secret"}
        claim = {"run": "a", "turn": 1, "maintained": [], "is_checked": True, "controller": "", "pid": 1, "file": ""}
        refused = run_in_subprocess("topology_info", _lock={**claim, "lease_s": 1}, **login)
        assert (refused.get("error"), "client|setname" in refused["msg"]) == ("lock_failed", True), refused
        with Watch(deployment, deployment.replicas()[0], **login) as watch:
            assert (watch.file, watch.started["is_unlocked"]) == ("", True)
        for node in deployment.nodes():
            node.command("ACL", "SETUSER", "ops", "+client|setname")
        assert not run_in_subprocess("topology_info", _lock={**claim, "lease_s": 1}, **login).get("failed")
