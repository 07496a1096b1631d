# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Faults of a set-up get their true cause, and following the remedy cures them."""

from __future__ import annotations

import os
import re
import subprocess
import sysconfig
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from lab import Deployment
from lab.checkout import CHECKOUT, COLLECTIONS
from lab.runners.interpreters import interpreter
from lab.runners.modules import run_module
from lab.runners.remedies import follow_remedy
from lab.servers.binaries import MAIN_SPECS, specs_to_test
from lab.servers.certificates import KeyPair, make_certificates
from lab.servers.deployment import ServerPlacement
from lab.servers.spares import SpareServers, listed_by_sentinel

HOSTS = A, B, C = "127.0.0.2", "127.0.0.3", "127.0.0.4"
PATIENT: dict[str, Any] = {"down_after_ms": 20000}


def run(module: str, deployment: Deployment, **options: Any) -> dict[str, Any]:
    return run_module(module, **{"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", **options})


def findings(deployment: Deployment, name: str, **options: Any) -> list[dict[str, Any]]:
    """What one check of the pre-check finds wrong."""
    checks = [it for it in run("health_check", deployment, **options)["checks"] if it["name"] == name]
    assert checks
    return [it for it in checks if it["status"] != "ok"]


def test_health_check_warns_when_quorum_tolerates_no_sentinel_failure() -> None:
    with Deployment("redis-7.0", replicas=1, sentinels=2, **PATIENT) as deployment, SpareServers(deployment) as spares:
        (two,) = findings(deployment, "quorum")
        assert (two["status"], two["remedy"]) == ("warning", "Add a third Sentinel, on another host.")
        everyone = [*deployment.sentinels, spares.sentinel("127.0.0.1")]
        assert findings(deployment, "quorum") == []

        follow_remedy("SENTINEL SET mymaster quorum 3", *everyone)
        (three,) = findings(deployment, "quorum")
        follow_remedy(three["remedy"], *everyone)
        assert findings(deployment, "quorum") == []


def test_stale_address_in_sentinels_option_warns_without_blocking_switchover() -> None:
    with Deployment("redis-7.0", **PATIENT) as deployment, SpareServers(deployment) as spares:
        gone = spares.node()
        gone.kill()
        given = [gone.address, *deployment.sentinel_addresses[:2]]
        (found,) = findings(deployment, "sentinels_reachable", sentinels=given)
        assert (found["status"], found["remedy"]) == ("warning", "If it is gone for good, remove it from sentinels.")
        assert findings(deployment, "sentinels_reachable", sentinels=given[1:]) == []
        said = f"warning: the option sentinels names {gone.address}"
        assert run("forget", deployment, sentinels=given)["notes"][0].startswith(said)
        moved = run("failover", deployment, sentinels=given)
        assert (moved["outcome"], moved["lossless"]) == ("switched", True), moved["msg"]
        assert any(note.startswith(said) for note in moved["notes"])


@pytest.mark.parametrize("server", specs_to_test(*MAIN_SPECS))
def test_master_with_different_source_address_gets_replica_announce_ip_warning(server: str) -> None:
    def config(place: ServerPlacement) -> list[str]:
        if place.index:
            return [f"replica-announce-ip {place.host}"]
        return [f"bind 127.0.0.1 {A}"] if server.startswith("redis-6") else ["bind-source-addr 127.0.0.1"]

    with Deployment(server, host=HOSTS, node_config=config, **PATIENT) as deployment:
        old = deployment.master()
        found = findings(deployment, "takeover_replication")
        assert [it["status"] for it in found] == ["warning", "warning"]
        assert "replica-announce-ip" in " ".join(run("failover", deployment, check_mode=True)["notes"])

        follow_remedy(found[0]["remedy"], old)
        assert findings(deployment, "takeover_replication") == []
        assert run("failover", deployment)["outcome"] == "switched"
        attached = deployment.master().command("ROLE")[2]
        assert [A, str(old.port)] in [row[:2] for row in attached]


def test_forget_reports_servers_down_for_less_than_dead_for_option() -> None:
    with Deployment("redis-7.0", **PATIENT) as deployment:
        deployment.ask_every_second()
        dead = deployment.replicas()[0]
        dead.kill()

        def said() -> str:
            return " ".join(run("forget", deployment, dead_for=3600)["notes"])

        note = deployment.wait_for(said, 60, "the Sentinels to miss the replica")
        assert f"down for less than dead_for=3600: {dead.address} (for " in note
        assert run("forget", deployment, servers=note.rpartition("servers=")[2])["changed"]
        assert not any(dead.address in listed_by_sentinel(it) for it in deployment.sentinels)


def test_host_rebuilt_at_same_address_rejoins_by_following_remedy() -> None:
    with Deployment("redis-7.0", host=HOSTS, **PATIENT) as deployment:
        deployment.ask_every_second()
        given, node, sentinel = deployment.sentinel_addresses[1:], deployment.master(), deployment.sentinels[0]
        fresh = node.config_path.read_text()
        node.command("SET", "key", "value")
        remedy = run_module("replace_host_info", sentinels=given, old_host=A, new_host=A)["remedy"]
        assert re.findall(r"module (\w+)", remedy) == ["drain", "replica", "forget"]

        assert run_module("drain", sentinels=given, hosts=[A])["counts"] == {"switched": 1}
        master = deployment.master()
        node.kill()
        sentinel.kill()
        node.config_path.write_text(fresh)
        (deployment.folder / f"{node.name}.data/dump.rdb").unlink(missing_ok=True)
        sentinel.config_path.write_text(
            f"bind {A}\nbind-source-addr {A}\nport {sentinel.port}\nsentinel monitor mymaster {master.host} {master.port} 2\n"
        )
        node.start()
        sentinel.start()
        deployment.ask_every_second()
        deployment.wait_for(
            lambda: len(listed_by_sentinel(sentinel, kinds=["SENTINELS"])) == 2, 60, "the Sentinels to meet"
        )
        attached = run("replica", deployment, address=node.address)
        assert attached["error"] is None, attached
        assert run("forget", deployment)["error"] is None
        deployment.wait_ready(60)
        assert node.command("GET", "key") == "value"


def test_listing_6000_masters_is_refused_but_querying_one_by_name_works() -> None:
    lines = [f"sentinel monitor m{number} 127.0.0.1 1 1" for number in range(6000)]
    with Deployment("redis-7.0", replicas=0, sentinels=0) as deployment, SpareServers(deployment) as spares:
        master = deployment.master()
        sentinel = spares.lone_sentinel([*lines, f"sentinel monitor mymaster {master.host} {master.port} 1"])
        # Or it tries 12,000 connections each second.
        sentinel.command("SENTINEL", "DEBUG", "ping-period", 600_000, timeout_s=120)
        options = {"sentinels": [sentinel.address], "connect_timeout": 60}
        refused = run_module("status_info", **options)
        assert (refused["error"], refused["msg"][:12]) == ("too_many_servers", "6001 masters"), refused
        one = run_module("topology_info", master_name="mymaster", **options)
        assert list(one["masters"]) == ["mymaster"], one


def openssl(folder: Path, command: str) -> None:
    subprocess.run(["openssl", *command.split()], cwd=folder, check=True, capture_output=True)


@pytest.mark.timeout(600)
def test_ca_rejected_by_python_3_13_is_reported_with_working_remedy(tmp_path: Path) -> None:
    python = interpreter("3.13", CHECKOUT / ".cache" / "python-3.13.log")
    new_key = "-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes"
    openssl(tmp_path, f"req -x509 {new_key} -keyout ca.key -subj /CN=ca -out ca.crt")
    leaf = "-addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE"
    openssl(tmp_path, f"req -x509 {new_key} -keyout s.key -subj /CN=s -CA ca.crt -CAkey ca.key {leaf} -out s.crt")
    pair = KeyPair(tmp_path / "s.crt", tmp_path / "s.key")
    # The lab's own Python may be just as strict.
    openssl(tmp_path, "req -x509 -key ca.key -subj /CN=ca -addext keyUsage=keyCertSign -out labs-ca.crt")
    unused = make_certificates(tmp_path / "unused", auth_clients=False)
    certificates = replace(unused, ca=tmp_path / "labs-ca.crt", server=pair, client=pair)
    # ansible-core and redis-py are pure Python, so this Python can borrow them.
    environment = {"PYTHONPATH": os.pathsep.join((str(COLLECTIONS), sysconfig.get_path("purelib")))}
    with Deployment("redis-7.0", replicas=0, sentinels=1, tls=certificates) as deployment:
        options = {"python": str(python), "environment": environment, "tls": True}
        refused = run("topology_info", deployment, ca_certs=str(tmp_path / "ca.crt"), **options)
        assert refused["error"] == "sentinel_tls", refused
        assert "Python 3.13 and later reject" in refused["msg"]
        assert "does not include key usage extension" in refused["msg"]

        extensions = " ".join(f"-addext {it}" for it in re.findall(r"keyUsage=\S+", refused["remedy"]))
        openssl(tmp_path, f"req -x509 -key ca.key -subj /CN=ca {extensions} -out new-ca.crt")
        cured = run("topology_info", deployment, ca_certs=str(tmp_path / "new-ca.crt"), **options)
        assert not cured.get("failed"), cured
