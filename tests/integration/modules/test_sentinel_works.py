# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""After a green run Sentinel reaches the master and could fail over. Otherwise every module names the same cause, and its remedy works."""

from __future__ import annotations

import re
import shutil
import socket
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
import redis

from lab import Deployment, LabError, Process
from lab.faults.node_faults import fill_with_keys
from lab.runners.modules import run_module
from lab.runners.remedies import first_printed_command, strip_slow_save_warnings
from lab.servers.binaries import specs_to_test
from lab.servers.certificates import make_certificates

SERVERS = specs_to_test("redis-6.0", "redis-6.2", "redis-7.0", "redis-8.2", "valkey-9.1")
NEW_CHECKS = {"sentinel_links", "sentinel_votes", "certificates", "included_users"}
OLD, NEW = "first-secret", "second-secret"


def ask(deployment: Deployment, module: str, **options: Any) -> dict[str, Any]:
    return run_module(module, **{"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", **options})


def findings(deployment: Deployment, **options: Any) -> dict[str, dict[str, Any]]:
    name = options.get("master_name", "mymaster")
    return {row["name"]: row for row in ask(deployment, "status_info", **options)["masters"][name]["findings"]}


def warnings(result: dict[str, Any]) -> str:
    return "\n".join(note for note in result["notes"] if note.startswith("warning: "))


def said(result: dict[str, Any]) -> str:
    return f"{result['msg']} {result.get('remedy')} {result.get('notes')}"


def send(pattern: str, remedy: str, servers: list[Process], **values: str) -> None:
    """Send the commands of a remedy, with a value in the place of each word in capitals that stands for one."""
    commands = re.findall(pattern, remedy)
    assert commands, remedy
    for command in commands:
        for server in servers:
            server.command(*(values.get(word, word) for word in command.split()))


def assert_sentinel_fails_over(deployment: Deployment) -> None:
    deployment.wait_ready(60)
    old = deployment.master()
    old.kill()
    deployment.wait_for(lambda: deployment.master() is not old, 60, "a failover")


@pytest.mark.parametrize("server", SERVERS)
def test_sentinel_certificate_and_include_checks_pass_on_healthy_servers(server: str, tmp_path: Path) -> None:
    (tmp_path / "site.conf").write_text("# user nobody on\nmaxmemory 100mb\n")
    with Deployment(
        server, node_config=[f"include {tmp_path}/site.conf", "user app on >secret +@all ~*"]
    ) as deployment:
        before = ask(deployment, "health_check")
        moved = ask(deployment, "failover")
        after = ask(deployment, "health_check", phase="after", baseline=before["snapshot"], patience=0)
    assert (moved["outcome"], strip_slow_save_warnings(warnings(moved))) == ("switched", ""), moved["msg"]
    ours = [row for row in (*before["checks"], *after["checks"]) if row["name"] in NEW_CHECKS]
    assert [row["status"] for row in ours] == ["ok"] * 7, ours


@pytest.mark.parametrize("server", SERVERS)
def test_outdated_sentinel_auth_pass_is_reported_and_remedy_restores_failover(server: str) -> None:
    with Deployment(
        server,
        down_after_ms=3000,
        failover_timeout_ms=5000,
        node_config=[f"requirepass {OLD}", f"masterauth {OLD}", f"user lab on >{OLD} ~* {channels(server)} +@all"],
        sentinel_master_config=[f"sentinel auth-pass {{name}} {OLD}"],
        node_auth=("lab", OLD),
    ) as deployment:
        for node in deployment.nodes():
            node.command("CONFIG", "SET", "masterauth", NEW)
            node.command("CONFIG", "SET", "requirepass", NEW)
        moved = ask(deployment, "failover", redis_password=NEW)
        assert (moved["outcome"], moved["error"], moved["lossless"]) == ("incomplete", "new_master_unseen", True), moved
        cause, remedy = f"cannot log in to the master {deployment.master().address}", moved["remedy"]
        after = ask(deployment, "health_check", phase="after", patience=0, redis_password=NEW)
        assert not after["healthy"]
        assert cause in moved["msg"]
        for module in ("failover", "status_info", "recover"):
            # Sentinels that see the master down begin failovers in between, which find no replica.
            deployment.wait_for(
                lambda module=module: all(
                    text in str(ask(deployment, module, redis_password=NEW, check_mode=True))
                    for text in (cause, remedy)
                ),
                30,
                f"{module} to name the cause",
            )
        send(r"SENTINEL SET \S+ auth-pass PASSWORD", remedy, deployment.sentinels, PASSWORD=NEW)
        for sentinel in deployment.sentinels if "restart them" in remedy else ():
            sentinel.restart()
        deployment.wait_for(lambda: not findings(deployment, redis_password=NEW), 60, "a quiet status")
        assert_sentinel_fails_over(deployment)


def channels(server: str) -> str:
    return "" if server == "redis-6.0" else "allchannels"


def without_votes(server: str) -> Deployment:
    peer = "user peer on >secret -@all allchannels +ping +publish +client|setname"
    logins = ["sentinel sentinel-user peer", "sentinel sentinel-pass secret"]
    return Deployment(server, down_after_ms=2000, failover_timeout_ms=5000, sentinel_config=[peer, *logins])


@pytest.mark.parametrize("server", ["redis-7.0", "redis-8.2", "valkey-9.1"])
def test_acl_denying_sentinel_vote_requests_is_reported_and_remedy_restores_failover(server: str) -> None:
    with without_votes(server) as deployment:
        found = findings(deployment)["sentinel_votes"]
        assert "cannot replace a dead master" in found["detail"]
        moved = ask(deployment, "failover")
        assert (moved["outcome"], found["detail"] in warnings(moved)) == ("switched", True), moved
        assert found["detail"] in str(ask(deployment, "health_check", phase="after")["checks"])
        send(r"ACL SETUSER \S+ \S+|SENTINEL FLUSHCONFIG", found["remedy"], deployment.sentinels)
        assert "sentinel_votes" not in findings(deployment)
        assert_sentinel_fails_over(deployment)


@pytest.mark.parametrize(
    ("server", "denied", "why"),
    [
        ("redis-6.2", (), "may not ask"),
        ("redis-7.0", ("-acl",), "overdue"),
    ],
)
def test_status_suggests_recover_when_sentinels_cannot_vote_on_dead_master(
    server: str, denied: tuple[str, ...], why: str
) -> None:
    with without_votes(server) as deployment:
        for sentinel in deployment.sentinels:
            sentinel.command("ACL", "SETUSER", "default", *denied)
        fill_with_keys(deployment)
        old = deployment.master()
        old.kill()

        def remedy() -> str:
            text = ask(deployment, "status_info")["masters"]["mymaster"]["state"]["remedy"]
            return text if why in text else ""

        module, options = first_printed_command(deployment.wait_for(remedy, 40, "the cause"))
        assert why in ask(deployment, "failover")["msg"]
        result = run_module(module, **options)
        assert (module, result.get("failed")) == ("recover", None), result["msg"]
        assert deployment.master() is not old


@pytest.mark.parametrize("server", ["redis-7.0", "redis-8.2", "valkey-9.1"])
def test_switchover_warns_with_working_remedy_when_sentinels_cannot_save_config(server: str) -> None:
    with Deployment(server) as deployment:
        files = {sentinel.config_path: sentinel.config_path.read_text() for sentinel in deployment.sentinels}
        for path in files:
            path.unlink()
            path.mkdir()
        moved = ask(deployment, "failover")
        assert moved["outcome"] == "switched"
        assert all(
            f"Sentinel {address} did not confirm that it can save" in warnings(moved)
            for address in deployment.sentinel_addresses
        )
        for path, text in files.items():
            path.rmdir()
            path.write_text(text)
        send("SENTINEL FLUSHCONFIG", warnings(moved), deployment.sentinels)
        for sentinel in deployment.sentinels:
            sentinel.kill()
        for sentinel in deployment.sentinels:
            sentinel.start()
            assert sentinel.client().sentinel_get_master_addr_by_name("mymaster")[1] == deployment.master().port


@pytest.mark.parametrize("server", ["redis-7.0", "redis-6.0", "valkey-9.1"])
def test_certificate_expiry_warning_clears_only_after_renewed_certificate_is_loaded(
    server: str, tmp_path: Path
) -> None:
    made = make_certificates(tmp_path)
    tls = {"tls": True, "client_cert_file": str(made.client.cert), "client_key_file": str(made.client.key)}
    trusting = {**tls, "ca_certs": str(made.ca)}
    with Deployment(server, tls=replace(made, server=made.ending), replicas=1, sentinels=1) as deployment:
        shutil.copy(made.server.cert, made.ending.cert)
        shutil.copy(made.server.key, made.ending.key)
        found = findings(deployment, **trusting)["certificates"]
        assert all(address in found["detail"] for address in deployment.addresses)
        assert findings(deployment, **tls, validate_certs=False)["certificates"] == found
        assert found["detail"] in warnings(ask(deployment, "failover", **trusting, check_mode=True))
        send("CONFIG SET tls-cert-file PATH", found["remedy"], deployment.nodes(), PATH=str(made.ending.cert))
        assert findings(deployment, **trusting)["certificates"]["detail"].count("127.0.0.1") == 1
        deployment.sentinels[0].restart()
        (valid,) = (it for it in ask(deployment, "health_check", **trusting)["checks"] if it["name"] == "certificates")
        assert (valid["status"], valid["detail"].endswith("those of CAs are not read")) == ("ok", True)


@pytest.mark.parametrize("server", SERVERS)
def test_acl_user_in_included_file_warns_only_where_restart_would_fail(server: str, tmp_path: Path) -> None:
    included = tmp_path / "users.conf"
    included.write_text(f"user app on >{OLD} ~* +@all\n")
    with Deployment(server, node_config=[f"include {included}"], sentinels=1, replicas=1) as deployment:
        old, found = deployment.master(), findings(deployment).get("included_users")
        moved = ask(deployment, "failover")
        old.command("CONFIG", "REWRITE")
        try:
            old.restart()
        except LabError:
            assert found is not None
        else:
            assert found is None, "it warns of what does no harm"
            return
        assert str(included) in found["detail"]
        assert (moved["outcome"], moved["error"]) == ("refused", "included_users")
        assert OLD not in str(moved)
        included.write_text("")
        send("CONFIG REWRITE", found["remedy"], [node for node in deployment.nodes() if node is not old])
        for node in deployment.nodes():
            node.restart()
            assert redis.Redis(node.host, node.port, username="app", password=OLD, protocol=2).ping()
        assert "included_users" not in findings(deployment)


@pytest.mark.parametrize("server", ["redis-7.0", "redis-6.0", "valkey-9.1"])
def test_leftover_example_master_in_sentinel_config_gets_sentinel_remove_remedy(server: str) -> None:
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        example = f"sentinel monitor example 127.0.0.1 {closed.getsockname()[1]} 2"
        with Deployment(server, sentinel_config=[example]) as deployment:
            command = "SENTINEL REMOVE example"
            deployment.wait_for(lambda: command in str(findings(deployment, master_name="example")), 30, "the remedy")
            everything = {"sentinels": deployment.sentinel_addresses, "fail_on": "critical"}
            remedy = run_module("status_info", **everything)["remedy"]
            for module in ("failover", "recover"):
                assert command in said(ask(deployment, module, master_name="example"))
            checks = ask(deployment, "health_check", master_name="example", patience=0)["checks"]
            assert command in next(row["remedy"] for row in checks if row["status"] == "critical")
            send(command, remedy, deployment.sentinels)
            assert not run_module("status_info", **everything).get("failed")
