# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""`replica` attaches a real server and removes it again, and loses nobody's data by that."""

import re

import pytest
import redis

from lab import Deployment
from lab.checkout import CHECKOUT
from lab.faults.unwritable_config import unwritable_files
from lab.runners.modules import RunningModule, run_module
from lab.runners.remedies import follow_remedy
from lab.servers.binaries import known_specs, specs_to_test
from lab.servers.certificates import make_certificates
from lab.servers.spares import SpareServers, listed_by_sentinel

PATIENT = {"down_after_ms": 20000}


def replica(deployment, server, **options):
    given = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", "address": server.address}
    return run_module("replica", timeout_s=280, **{**given, **options})


def priority(node):
    return int(node.command("INFO", "replication")["slave_priority"])


def refused(result, code):
    assert (result["error"], result["changed"]) == (code, False), result
    assert result["remedy"]
    return result["msg"]


@pytest.mark.parametrize("server", specs_to_test(*known_specs()))
def test_replica_can_be_attached_removed_and_reattached_idempotently(server):
    with Deployment(server, replicas=1, **PATIENT) as deployment, SpareServers(deployment) as spares:
        deployment.ask_every_second()
        master, new = deployment.master(), spares.node(lines=["replica-priority 7"])
        master.command("SET", "key", "value")
        planned = replica(deployment, new, check_mode=True, diff=True)
        assert planned["diff"] == {
            "before": f"{new.address} follows: nobody\n",
            "after": f"{new.address} follows: {master.address}\n",
        }
        assert new.command("ROLE")[0] == "master"

        attached = replica(deployment, new)
        assert (attached["changed"], attached["error"]) == (True, None), attached
        assert new.command("GET", "key") == "value"
        assert priority(new) == 7
        assert all(new.address in listed_by_sentinel(it) for it in deployment.sentinels)
        assert f"replicaof {master.host} {master.port}" in new.config_path.read_text().replace('"', "")
        assert "replica-priority 7\n" in new.config_path.read_text()
        assert replica(deployment, new)["changed"] is False
        assert replica(deployment, master)["changed"] is False

        assert replica(deployment, new, state="absent", check_mode=True)["changed"]
        assert priority(new) == 7
        removed = replica(deployment, new, state="absent")
        assert removed["forgotten"] == [{"master_name": "mymaster", "kind": "replica", "address": new.address}], removed
        assert not any(new.address in listed_by_sentinel(it) for it in deployment.sentinels)
        assert (new.command("GET", "key"), priority(new)) == ("value", 0)
        with pytest.raises(redis.ReadOnlyError):
            new.command("SET", "key", "other")
        assert f"replicaof {new.host} {new.port}" in new.config_path.read_text().replace('"', "")
        assert replica(deployment, new, state="absent")["changed"] is False

        back = replica(deployment, new)
        (note,) = back["notes"]
        assert note.startswith(f"warning: {new.address} has replica-priority 0 since it was removed"), back
        follow_remedy(note, new)
        assert priority(new) == 100
        assert replica(deployment, new)["notes"] == []


def test_replica_module_refuses_unwritable_config_before_any_change():
    with Deployment("redis-7.0", **PATIENT) as deployment:
        deployment.ask_every_second()
        node = deployment.replicas()[0]
        with unwritable_files(deployment):
            assert "rewrite_config: false" in refused(replica(deployment, node, state="absent"), "config_not_writable")
            assert (node.command("ROLE")[3], priority(node)) == ("connected", 100)
            assert replica(deployment, node, state="absent", rewrite_config=False)["error"] is None

            assert "rewrite_config: false" in " ".join(replica(deployment, node, check_mode=True)["notes"])
            refused(replica(deployment, node), "config_not_writable")
            assert node.command("ROLE")[2] == node.port
            assert replica(deployment, node, rewrite_config=False)["error"] is None
            assert replica(deployment, node)["error"] is None, "a run that changes nothing needs no file"


def test_attach_refuses_server_with_too_few_databases():
    with (
        Deployment("redis-7.0", replicas=1, node_config=["databases 32"], **PATIENT) as deployment,
        SpareServers(deployment) as spares,
    ):
        deployment.ask_every_second()
        master = deployment.master()
        master.command("SET", "key", "value")
        master.command("MOVE", "key", 20)
        new = spares.node("127.0.0.9")
        result = replica(deployment, new)
        assert "database 20" in refused(result, "replica_incompatible")
        assert new.command("ROLE")[0] == "master"

        new.stop()
        new.config_path.write_text(new.config_path.read_text() + re.findall(r"databases \d+", result["remedy"])[0])
        new.start()
        attached = replica(deployment, new)
        assert (attached["error"], attached["notes"]) == (None, []), attached
        assert new.command("INFO", "keyspace")["db20"]["keys"] == 1


@pytest.mark.ci
def test_unsafe_or_impossible_replica_attach_and_removal_are_refused():
    with (
        Deployment("redis-7.0", masters=("mymaster", "other"), replicas=1, **PATIENT) as deployment,
        SpareServers(deployment) as spares,
    ):
        deployment.ask_every_second()
        full, closed = spares.node(), spares.node()
        full.command("SET", "own", "data")
        assert "it holds data" in refused(replica(deployment, full), "replica_not_empty")
        assert "it has replicas" in refused(replica(deployment, deployment.master("other")), "replica_not_empty")
        assert "it follows" in refused(replica(deployment, deployment.replicas("other")[0]), "replica_not_empty")
        assert "6.0" in refused(replica(deployment, spares.node(server="redis-6.0")), "replica_incompatible")
        assert "Sentinel" in refused(replica(deployment, deployment.sentinels[0]), "node_unreachable")
        refused(replica(deployment, spares.node(lines=["masterauth wrong", "masteruser nobody"])), "replication_login")
        closed.command("ACL", "SETUSER", "default", "-config|rewrite")
        refused(replica(deployment, closed), "node_not_permitted")
        closed.kill()
        refused(replica(deployment, closed), "node_unreachable")
        for wrong in ({"address": full.host}, {"address": ""}, {"address": "a:1,b:2"}, {"master_name": None}):
            refused(replica(deployment, full, **wrong), "option_invalid")
        assert (full.command("ROLE")[0], full.command("GET", "own")) == ("master", "data")

        refused(replica(deployment, deployment.master(), state="absent"), "server_in_use")
        (only,) = deployment.replicas()
        assert "min_replicas" in refused(replica(deployment, only, state="absent"), "too_few_replicas")
        deployment.master().command("CONFIG", "SET", "min-replicas-to-write", "1")
        last = replica(deployment, only, state="absent", min_replicas=0)
        assert "min-replicas-to-write" in refused(last, "too_few_replicas")
        assert priority(only) == 100

        overwritten = replica(deployment, full, accept_loss=True)
        assert "it holds data" in overwritten["notes"][0], overwritten
        assert full.command("GET", "own") is None


def test_syncing_replica_is_deprioritized_until_rerun_finishes_killed_attach():
    with Deployment("redis-7.0", replicas=1, **PATIENT) as deployment, SpareServers(deployment) as spares:
        deployment.ask_every_second()
        master, new = deployment.master(), spares.node(lines=["replica-priority 1"])
        master.command("DEBUG", "POPULATE", "1000")
        master.command("CONFIG", "SET", "rdb-key-save-delay", "10000000")
        options = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", "address": new.address}
        with RunningModule("replica", **options):
            deployment.wait_for(lambda: len(master.command("INFO", "replication").get("slave1", "")), 60, "the copy")
        assert priority(new) > 100

        stalled = replica(deployment, new, timeout=5)
        assert stalled["error"] == "replicas_timeout", stalled
        assert any("waiting_for_snapshot" in line for line in stalled["progress"])

        master.command("CONFIG", "SET", "rdb-key-save-delay", "0")
        master.command("FLUSHALL")
        finished = replica(deployment, new)
        assert (finished["changed"], finished["error"]) == (True, None), finished
        assert priority(new) == 1


def test_rerun_finishes_killed_replica_removal_after_sentinel_reattached_node():
    with Deployment("redis-7.0", failover_timeout_ms=3000, **PATIENT) as deployment:
        deployment.ask_every_second()
        old = deployment.replicas()[0]
        options = {"sentinels": deployment.sentinel_addresses, "address": old.address, "state": "absent"}
        with RunningModule("replica", **options):
            deployment.wait_for(lambda: old.command("ROLE")[2] == old.port, 60, "the node to follow itself")
        deployment.wait_for(lambda: old.command("ROLE")[3] == "connected", 60, "Sentinel to attach it again")
        assert priority(old) == 0
        result = run_module("replica", **options)
        assert not result.get("failed"), result
        assert not any(old.address in listed_by_sentinel(it) for it in deployment.sentinels)
        assert old.command("ROLE")[2] == old.port


@pytest.mark.smoke
def test_replica_removal_and_attach_work_with_documented_acl_over_tls(tmp_path):
    page, certificates = (CHECKOUT / "docs/reference/permissions.md").read_text(), make_certificates(tmp_path)
    on_nodes, on_sentinels = re.findall(r"^user failover .+$", page, re.MULTILINE)[-2:]
    options = {
        **dict.fromkeys(("redis_username", "sentinel_username"), "failover"),
        **dict.fromkeys(("redis_password", "sentinel_password"), "PASSWORD"),
        "tls": True,
        "ca_certs": str(certificates.ca),
        "client_cert_file": str(certificates.client.cert),
        "client_key_file": str(certificates.client.key),
    }
    users = {"node_config": [on_nodes], "sentinel_config": [on_sentinels]}
    with Deployment("redis-7.0", tls=certificates, **users, **PATIENT) as deployment:
        deployment.ask_every_second()
        node = deployment.replicas()[0]
        refused(replica(deployment, node, state="absent", **options), "sentinel_not_permitted")
        assert priority(node) == 100
        for sentinel in deployment.sentinels:
            sentinel.command("ACL", "SETUSER", "failover", "+sentinel|reset")
        assert replica(deployment, node, state="absent", **options)["error"] is None
        assert node.command("ROLE")[1:3] == [node.host, 1], "at its own port it would block on its own answer"

        node.command("CONFIG", "SET", "tls-replication", "no")
        assert "TLS" in refused(replica(deployment, node, **options), "replica_incompatible")
        node.command("CONFIG", "SET", "tls-replication", "yes")
        attached = replica(deployment, node, **options)
        assert (attached["changed"], attached["error"]) == (True, None), attached
