# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the collection believes of versions is what real servers do."""

from __future__ import annotations

import re
from contextlib import suppress

import pytest
import redis
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import NodeView
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.versions import can_copy, skipped_commands

from lab import Deployment
from lab.runners.modules import run_module
from lab.servers.binaries import MAIN_SPECS, find_server, known_specs, specs_to_test
from lab.servers.process import Process
from lab.servers.spares import SpareServers

SPECS = specs_to_test(*MAIN_SPECS)
VALKEY_9 = [it for it in SPECS if it.startswith("valkey-9")] or ["valkey-9.1"]
HOSTS = A, B, C = "127.0.0.2", "127.0.0.3", "127.0.0.4"
NEW = "127.0.0.5"


def has_copied(deployment: Deployment, replica: Process) -> bool:
    def outcome() -> str:
        if re.search("Can't handle RDB format version|Wrong signature", replica.log_text()):
            return "failed"
        with suppress(redis.ResponseError):
            return "copied" if replica.command("DBSIZE") else ""
        return ""

    return deployment.wait_for(outcome, 60, f"the first synchronization of {replica.server.name}") == "copied"


def view(process: Process) -> NodeView:
    return NodeView(None, product=process.server.family, version=process.server.version)


@pytest.mark.parametrize("server", specs_to_test(*known_specs()))
def test_predicted_full_resync_compatibility_between_versions_matches_real_servers(server: str) -> None:
    others = dict.fromkeys((*MAIN_SPECS, *SPECS, server))
    with Deployment(server, replicas=0, sentinels=0) as deployment, SpareServers(deployment) as spares:
        master = deployment.master()
        master.command("HSET", "key", "field", "value")
        replicas = [spares.node(server=it, lines=[f"replicaof {master.host} {master.port}"]) for it in others]
        seen = {it.server.name: has_copied(deployment, it) for it in replicas}
        assert seen == {it.server.name: can_copy(view(it), view(master)) for it in replicas}


def wait_linked(deployment: Deployment, replicas: list[Process]) -> None:
    deployment.wait_for(lambda: all(node.command("ROLE")[3] == "connected" for node in replicas), 60, "the links")


WRITES = {
    "SET with an expiry": "SET {key} v EX 900",
    "SET": "SET {key} v",
    "INCRBYFLOAT": "INCRBYFLOAT {key} 1.5",
    "HINCRBYFLOAT": "HINCRBYFLOAT {key} f 1.5",
    "XADD": "XADD {key} MAXLEN ~ 10 * f v",
    "BRPOPLPUSH": "BRPOPLPUSH list {key} 1",
    "BLMOVE": "BLMOVE list {key} LEFT LEFT 1",
    "LMOVE": "LMOVE list {key} LEFT LEFT",
    "COPY": "COPY list {key}",
    "GEOSEARCHSTORE": "GEOSEARCHSTORE {key} places FROMLONLAT 1 1 BYRADIUS 1 km",
    "ZDIFFSTORE": "ZDIFFSTORE {key} 1 places",
    "ZRANGESTORE": "ZRANGESTORE {key} places 0 -1",
}
"""Writes that each make the key of their name."""


@pytest.mark.parametrize("server", specs_to_test(*known_specs()))
def test_predicted_commands_skipped_by_older_replicas_match_real_servers(server: str) -> None:
    with (
        Deployment("redis-6.0", replicas=0, sentinels=0, node_config=["repl-ping-replica-period 3600"]) as deployment,
        SpareServers(deployment) as spares,
    ):
        # As in an upgrade, all have copied an old master. So the new one sends them only its commands.
        follow = [f"replicaof {deployment.master().host} {deployment.master().port}"]
        specs = dict.fromkeys((server, *MAIN_SPECS, *SPECS))
        master, *replicas = nodes = [spares.node(server=spec, lines=follow) for spec in specs]
        wait_linked(deployment, nodes)
        deployment.master().kill()
        master.command("REPLICAOF", "NO", "ONE")
        for replica in replicas:
            replica.command("REPLICAOF", master.host, master.port)
        wait_linked(deployment, replicas)
        master.command("RPUSH", "list", *"abcde")
        master.command("GEOADD", "places", 1, 1, "here")
        for name, write in WRITES.items():
            with suppress(redis.ResponseError):
                master.command(*(word.format(key=name) for word in write.split()))
        master.command("SET", "end", 1)
        deployment.wait_for(lambda: all(node.command("EXISTS", "end") for node in replicas), 30, "the last write")
        written = set(master.command("KEYS", "*"))
        for replica in replicas:
            expected = skipped_commands(view(replica), view(master), [name.lower() for name in written])
            assert written - set(replica.command("KEYS", "*")) == set(expected), replica.server.name


def test_failback_to_older_version_that_skipped_writes_is_refused_until_upgraded() -> None:
    newer = find_server("redis-7.0")
    with Deployment("redis-6.0", sentinel_server=newer, replicas=1, sentinels=1, down_after_ms=20000) as deployment:
        deployment.ask_every_second()
        old, upgraded = deployment.nodes()
        options = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster"}
        old.command("SET", "session", "before")
        upgraded.restart(newer)
        deployment.wait_ready(60)
        # A ping between the catch-up and the demotion would force a full sync, which the old version cannot read.
        old.command("CONFIG", "SET", "repl-ping-replica-period", 3600)
        assert run_module("failover", **options)["lossless"]
        deployment.wait_ready(60)
        upgraded.command("SET", "session", "after", "EX", 900)
        refused = run_module("failover", target=old.address, waivers=["takeover_data"], **options)
        assert (refused["error"], refused["changed"], old.command("GET", "session")) == (
            "takeover_data",
            False,
            "before",
        )
        assert view(old).program in run_module("failover", accept_loss=True, check_mode=True, **options)["msg"]
        old.restart(newer)
        old.come_back_empty()
        # The user that Redis 6.0 has written into the file gets no channels from 7.0, and Sentinel needs one.
        old.command("ACL", "SETUSER", "default", "allchannels")
        deployment.wait_ready(60)
        assert run_module("failover", target=old.address, **options)["lossless"]
        assert old.command("GET", "session") == "after"


def test_attaching_redis_replica_to_valkey_with_hash_field_ttls_is_refused() -> None:
    with Deployment("valkey-9.1", replicas=0, sentinels=1) as deployment, SpareServers(deployment) as spares:
        deployment.master().command("HSETEX", "key", "EX", 900, "FIELDS", 1, "field", "value")
        options = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster"}
        result = run_module("replica", address=spares.node(server="redis-8.2").address, **options)
        assert (result["error"], result["changed"]) == ("replica_incompatible", False), result


def test_redis_beside_valkey_at_their_defaults_differ_in_no_setting() -> None:
    with (
        Deployment("redis-7.0", replicas=0, sentinels=1, node_config=["repl-backlog-size 1mb"]) as deployment,
        SpareServers(deployment) as spares,
    ):
        deployment.ask_every_second()
        options = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster"}
        assert run_module("replica", address=spares.node(server="valkey-9.1").address, **options)["notes"] == []
        (check,) = (it for it in run_module("health_check", **options)["checks"] if it["name"] == "takeover_settings")
        assert (check["status"], check["detail"]) == (
            "ok",
            "no relevant difference was found between the settings of the compared replicas and the master",
        )


@pytest.mark.parametrize("new", VALKEY_9)
def test_host_replacement_avoids_promoting_valkey_9_while_redis_replicas_remain(new: str) -> None:
    old = "redis-7.2" if "redis-7.2" in SPECS else "redis-7.0"
    with Deployment(old, host=HOSTS, down_after_ms=20000) as deployment, SpareServers(deployment) as spares:
        spares.sentinel(NEW)
        spares.node(NEW, new, port=deployment.master().port)
        found = run_module("replace_host_info", sentinels=deployment.sentinel_addresses, old_host=A, new_host=NEW)
        assert (found["prefer"], found["avoid"]) == ([], [NEW]), found


@pytest.mark.parametrize("server", VALKEY_9)
def test_attaching_redis_8_replica_is_refused_on_valkey_9_0_and_warns_on_later_versions(server: str) -> None:
    with Deployment(server, replicas=1, down_after_ms=20000) as deployment, SpareServers(deployment) as spares:
        deployment.ask_every_second()
        options = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster"}
        result = run_module("replica", address=spares.node(server="redis-8.2").address, **options)
        if server == "valkey-9.0":
            assert (result["error"], result["changed"]) == ("replica_incompatible", False), result
            assert result["remedy"].startswith("Run Valkey 9.0")
            assert run_module("replica", address=spares.node(server=server).address, **options)["error"] is None
        else:
            assert result["error"] is None, result
            assert "skips any command that it does not know" in result["notes"][0]
