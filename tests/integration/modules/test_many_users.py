# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Before Redis 7.2, ACL LIST blocks a node for one or two milliseconds for each user."""

from __future__ import annotations

import itertools
from contextlib import closing
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.connection_options import CONNECTION
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.read_connection import connection_options
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.pool import ConnectionPool
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.users import read_users
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.views import ask_node
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import parse_address

from lab import Deployment
from lab.clients.recorder import Recorder
from lab.runners.modules import run_module

RULES = ("on >one >two ~a:* ~b:* +@read -get", "off nopass allkeys +@all", "on", "on ~* +@all -@dangerous +config|get")
CHANNELS = ("on allchannels", "on resetchannels", "on resetchannels &a &b* skip-sanitize-payload")
SELECTORS = ("on %R~a %W~b (~c &d +get) (allkeys allchannels +set)",)


@pytest.mark.parametrize(
    ("server", "rules"),
    [("redis-6.0", RULES), ("redis-6.2", RULES + CHANNELS), ("redis-7.0", RULES + CHANNELS + SELECTORS)],
    ids=["redis-6.0", "redis-6.2", "redis-7.0"],
)
def test_users_that_are_read_in_batches_are_spelled_as_in_acl_list(server: str, rules: tuple[str, ...]) -> None:
    users = [f"user u{number} {rules[number % len(rules)]}" for number in range(40)]
    with Deployment(server, replicas=0, sentinels=0, node_config=users) as deployment:
        (node,) = deployment.nodes()
        defaults = {name: option.get("default") for name, option in CONNECTION.items()}
        listed = node.command("ACL", "LIST")
        node.command("ACL", "SETUSER", "default", *(["-acl|list"] if server == "redis-7.0" else []))
        with closing(ConnectionPool(connection_options({**defaults, "sentinels": [node.address]}))) as pool:
            client = pool.node(parse_address(node.address))
            assert read_users(client, ask_node(client))[1:] == listed[1:]


def dry_run(deployment: Deployment, **options: Any) -> dict[str, Any]:
    return run_module(
        "failover", sentinels=deployment.sentinel_addresses, master_name="mymaster", check_mode=True, **options
    )


def many_users(*lines: str) -> Deployment:
    users = [f"user u{number} on >p{number} ~k{number}:* +@read +@write -@dangerous" for number in range(1000)]
    return Deployment("redis-7.0", replicas=1, sentinels=1, down_after_ms=30_000, node_config=[*users, *lines])


def test_dry_run_compares_a_thousand_users_without_acl_list() -> None:
    with many_users() as deployment:
        deployment.replicas()[0].command("ACL", "DELUSER", "u999")
        result = dry_run(deployment)
        assert (result["error"], "user u999" in result["msg"]) == ("takeover_users", True), result["msg"]
        assert not any("cmdstat_acl|list" in it.command("INFO", "commandstats") for it in deployment.nodes())


def test_node_that_is_slow_with_acl_list_is_not_called_unreachable_and_is_asked_alone() -> None:
    with many_users("user default on nopass ~* &* +@all -acl|users") as deployment:
        with deployment.master().client() as one, deployment.replicas()[0].client() as two:
            result = dry_run(deployment, connect_timeout=0.5)
            assert not result.get("failed"), result["msg"]
            logged = itertools.chain(one.slowlog_get(), two.slowlog_get())
        # The log has the second in which a command ended.
        first, second = sorted((it["start_time"], it["duration"]) for it in logged if "LIST" in str(it["command"]))
        assert second[0] + 1 - first[0] >= second[1] / 1e6


def test_switchover_with_a_thousand_users_in_redis_conf_leaves_a_master_and_saves_the_roles() -> None:
    with many_users() as deployment:
        old, new = deployment.nodes()
        result = run_module("failover", sentinels=deployment.sentinel_addresses, master_name="mymaster")
        assert (result["outcome"], result["lossless"]) == ("switched", True), result["msg"]
        assert "saving its role may block writes for seconds" in str(result["notes"])
        assert ["\nreplicaof " in it.config_path.read_text() for it in (old, new)] == [True, False]


@pytest.mark.timed
def test_reported_write_pause_includes_the_wait_for_the_new_masters_rewrite() -> None:
    users = [f"user app{number} on >secret ~app{number}:* +@read +@write" for number in range(2000)]
    with Deployment("redis-7.0", node_config=users, replicas=1, down_after_ms=60_000) as deployment:
        sentinels, nodes = deployment.sentinel_addresses, [node.address for node in deployment.nodes()]
        with Recorder(sentinels, "mymaster", nodes=nodes) as recorder:
            recorder.wait_for_writes(300)
            result = run_module("failover", sentinels=sentinels, master_name="mymaster")
            recorder.wait_for_writes(300)
            recording = recorder.finish(deployment.master().address)
    # Sentinel's own promotion has the rewrite in its transaction, and so within the pause anyway.
    assert (result["outcome"], result["promotion"]) == ("switched", "program"), result["msg"]
    assert recording.longest_gap_s > 0.5
    assert result["write_gap_ms"] / 1000 == pytest.approx(recording.longest_gap_s, rel=0.25)
    assert f"writes paused for {result['write_gap_ms']:g} ms" in result["msg"]
