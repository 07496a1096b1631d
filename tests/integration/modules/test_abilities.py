# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a rolling maintenance reads from real servers before and after a host's turn, and what its table makes of it."""

from __future__ import annotations

import hashlib
import json

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.parser import parse
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.losses import (
    Stock,
    changes_between,
    losses,
    refused_questions,
)

from lab import Deployment, find_server
from lab.runners.modules import run_module
from lab.servers.binaries import specs_to_test

APP = ("ACL", "SETUSER", "app", "on", ">app-secret", "allkeys", "+@all")
VERSIONS = specs_to_test("redis-6.0", "redis-6.2", "redis-7.0", "redis-8.2", "valkey-9.1")


def stock(deployment, *servers):
    addresses = [it.address for it in servers]
    return parse(
        Stock, run_module("topology_info", sentinels=deployment.sentinel_addresses, _abilities=addresses)["_stock"]
    )


def lost_since(before, deployment, *servers):
    changes = changes_between(before, stock(deployment, *servers), {it.address: "mymaster" for it in servers})
    assert len(changes) == len(servers)
    return " ".join(losses(changes, ()))


def restart_with(deployment, process, *lines):
    process.stop()
    process.config_path.write_text("\n".join([process.config_path.read_text(), *lines, ""]))
    process.start()
    deployment.wait_ready()


def commands_check(deployment, **options):
    checks = run_module("health_check", sentinels=deployment.sentinel_addresses, master_name="mymaster", **options)[
        "checks"
    ]
    return [(it["status"], it["detail"]) for it in checks if it["name"] == "sentinel_commands"]


@pytest.mark.parametrize("server", VERSIONS)
def test_node_may_lose_only_the_commands_and_users_that_are_not_in_use(server):
    with Deployment(server, replicas=1, down_after_ms=30_000) as deployment:
        master, (node,) = deployment.master(), deployment.replicas()
        assert commands_check(deployment) == [
            ("ok", "every reachable node has SLAVEOF, with which Sentinel changes its role")
        ]
        for name in ("app", "unused"):
            for it in (master, node):
                it.command(*APP[:2], name, *APP[3:])
        master.command("KEYS", "*")
        with master.client() as app:
            app.execute_command("AUTH", "app", "app-secret")
            app.get("key")
            before = stock(deployment, node, deployment.sentinels[0])
            assert refused_questions(before) == []
            assert lost_since(before, deployment, node, deployment.sentinels[0]) == ""
            restart_with(deployment, node, *(f'rename-command {it} ""' for it in ("KEYS", "GET", "SLAVEOF", "MODULE")))
            app.get("key")
            said = lost_since(before, deployment, node)
        assert [it in said for it in ("knows SLAVEOF, which", "knows GET, which", "the user app, with")] == [
            True
        ] * 3, said
        status = run_module("status_info", sentinels=deployment.sentinel_addresses)["masters"]["mymaster"]
        (found,) = (it for it in status["findings"] if it["name"] == "sentinel_commands")
        assert f"{node.address}: it has disabled SLAVEOF" in found["detail"]


def test_node_may_ask_only_for_the_replicas_that_a_failover_leaves():
    with Deployment(down_after_ms=30_000) as deployment:
        node = deployment.replicas()[0]
        before = stock(deployment, node)
        for wanted, lag_s, is_lost in ((1, 10, False), (2, 0, False), (2, 10, True)):
            node.command("CONFIG", "SET", "min-replicas-to-write", wanted, "min-replicas-max-lag", lag_s)
            assert ("min-replicas-to-write" in lost_since(before, deployment, node)) == is_lost


def test_slaveof_that_sentinel_knows_by_another_name_draws_no_warning():
    renamed = {"node_config": ["rename-command SLAVEOF FOLLOW"], "replicas": 1}
    with Deployment(sentinel_master_config=["sentinel rename-command {name} SLAVEOF FOLLOW"], **renamed) as deployment:
        ((status, detail),) = commands_check(deployment)
        assert (status, detail.startswith("not known")) == ("ok", True)
        assert "every reachable node" in commands_check(deployment, renamed_commands={"SLAVEOF": "FOLLOW"})[0][1]
        (node,) = deployment.replicas()
        assert lost_since(stock(deployment, node), deployment, node) == ""


@pytest.mark.parametrize("server", specs_to_test("redis-7.0", "valkey-9.1"))
def test_sentinel_may_be_tuned_but_must_keep_its_users_and_be_able_to_fail_over(server):
    finding = "+sentinel|get-master-addr-by-name"
    changes = [
        ((*APP[:3], ">second"), ""),
        ((*APP[:3], "-@all", finding), ""),
        (("ACL", "SETUSER", "new", "on", ">other", "+@all"), ""),
        (("SENTINEL", "SET", "mymaster", "down-after-milliseconds", 60_000, "parallel-syncs", 2, "quorum", 1), ""),
        ((*APP[:3], "-@all"), "no longer lets the user app ask for a master"),
        ((*APP[:3], "resetpass", ">other"), "password for the user app"),
        ((*APP[:3], "off"), "has lost the user app"),
        (("SENTINEL", "SET", "mymaster", "quorum", 3), "needs every Sentinel"),
        (("SENTINEL", "SET", "mymaster", "down-after-milliseconds", 3_600_000), "has timeouts for mymaster"),
    ]
    with Deployment(server, replicas=1) as deployment:
        for sentinel in deployment.sentinels:
            sentinel.command(*APP)
        before = stock(deployment, sentinel)
        stored = json.dumps(vars(before))
        assert ("app-secret" in stored, hashlib.sha256(b"app-secret").hexdigest()[:8] in stored) == (False, False)
        for command, expected in changes:
            sentinel.command(*command)
            said = lost_since(before, deployment, sentinel)
            assert expected in said if expected else not said, (command, said)


@pytest.mark.parametrize(
    ("old", "new"), [("redis-6.0", "redis-7.0"), ("redis-6.2", "redis-8.2"), ("redis-7.0", "valkey-9.1")]
)
def test_new_major_version_loses_nothing(old, new):
    with Deployment(old, replicas=1, down_after_ms=30_000) as deployment:
        servers = (*deployment.replicas(), deployment.sentinels[0])
        deployment.master().command("SET", "key", "1")
        if old != "redis-6.0":
            servers[1].command("ACL", "SETUSER", "monitor", "on", ">secret", "+info")
            servers[1].command("SENTINEL", "FLUSHCONFIG")
        before = stock(deployment, *servers)
        for it in servers:
            it.restart(find_server(new))
        deployment.wait_ready()
        deployment.master().command("SET", "key", "2")
        assert lost_since(before, deployment, *servers) == ""
