# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The settings that popular packages, charts and roles ship: each is moved under load, with the options that docs/guides/deployments.md names."""

from __future__ import annotations

import re
import shlex
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from lab import Deployment, Process
from lab.checkout import CHECKOUT
from lab.clients.recorder import Access, Recorder
from lab.clients.remote_view import RemoteClientProxy
from lab.runners.modules import run_module
from lab.runners.remedies import first_printed_command, unexpected_checks
from lab.servers.deployment import ServerPlacement

Result = dict[str, Any]
PASSWORD = "not-a-secret"
NODE_PASSWORD = [f"requirepass {PASSWORD}", f"masterauth {PASSWORD}"]
AUTH_PASS = f"sentinel auth-pass {{name}} {PASSWORD}"
HOST_NAMES = ["sentinel resolve-hostnames yes", "sentinel announce-hostnames yes"]


def started(server: str, down_after_s: int, failover_timeout_s: int, **more: Any) -> Deployment:
    return Deployment(server, down_after_ms=1000 * down_after_s, failover_timeout_ms=1000 * failover_timeout_s, **more)


def with_password(lines: Sequence[str] = ()) -> Result:
    """The arguments of a deployment whose nodes have one password."""
    return {
        "node_config": [*NODE_PASSWORD, *lines],
        "node_auth": (None, PASSWORD),
        "sentinel_master_config": [AUTH_PASS],
    }


def run(module: str, deployment: Deployment, **options: Any) -> Result:
    return run_module(module, **{"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", **options})


def moves_under_load(deployment: Deployment, warnings: Sequence[str] = (), back: bool = True, **options: Any) -> Result:
    """The pre-check has these warnings alone, the master is moved without a lost write, and the failback works."""
    connection = {name: value for name, value in options.items() if name != "rewrite_config"}
    checks = run("health_check", deployment, **connection)["checks"]
    assert [(it["name"], it["status"]) for it in unexpected_checks(checks)] == [
        (name, "warning") for name in warnings
    ], str(checks)
    access = Access(**{name: value for name, value in options.items() if name.endswith(("_username", "_password"))})
    old_master = deployment.master()
    with Recorder(deployment.sentinel_addresses, "mymaster", writers=2, access=access) as recorder:
        recorder.wait_for_writes(50)
        result = run("failover", deployment, **options)
        assert (result["outcome"], result["error"], result["lossless"]) == ("switched", None, True), str(result)
        recorder.wait_for_writes(50)
        assert recorder.finish(deployment.master().address).writes_lost == 0
    assert deployment.master() is not old_master
    if back:
        module, printed = first_printed_command(result["way_back"])
        passwords = {name: value for name, value in options.items() if name.endswith(("_password", "_commands"))}
        assert "waivers" not in printed
        failback = run_module(module, **printed | passwords)
        assert (failback["lossless"], deployment.master()) == (True, old_master), failback["msg"]
    return result


def test_debian_package_config_switches_over_without_loss() -> None:
    with started("redis-7.0", 30, 180, node_config=["protected-mode yes"]) as deployment:
        moves_under_load(deployment)


def test_gitlab_config_switches_over_without_loss() -> None:
    lines = with_password(['rename-command KEYS ""', "timeout 60"])
    with started("valkey-8.1", 10, 60, quorum=1, **lines) as deployment:
        assert "redis_password" in run("failover", deployment)["remedy"]
        moves_under_load(deployment, redis_password=PASSWORD)


def test_kolla_config_switches_over_and_old_master_is_demoted_after_config_reset() -> None:
    """Both files are restored at every start, so the first host comes back as a master, with a Sentinel that reports it."""
    with started("redis-7.0", 5, 60, **with_password(["appendonly yes"])) as deployment:
        first_host = (deployment.master(), deployment.sentinels[0])
        templates = [process.config_path.read_text() for process in first_host]
        moves_under_load(deployment, back=False, redis_password=PASSWORD)
        master = deployment.master()
        for sentinel in deployment.sentinels[1:]:
            # Sentinel waits four of these periods before it demotes a node, so only the module can be in time.
            sentinel.command("SENTINEL", "DEBUG", "publish-period", "600000")
        for process, template in zip(first_host, templates, strict=True):
            process.stop()
            process.config_path.write_text(template)
            process.start()
        nodes = [node.address for node in deployment.nodes()]
        options = {"expected": {"mymaster": {"nodes": nodes}}, "redis_password": PASSWORD}

        def look(**more: Any) -> Result:
            return run_module("wait_for_servers", sentinels=deployment.sentinel_addresses, **options, **more)

        assert (look()["changed"], look(demote=True, check_mode=True)["changed"]) == (False, False)
        assert first_host[0].command("ROLE")[0] == "master"
        result = look(demote=True)
        assert (result["changed"], "came back as a master" in result["missing"][0]["detail"]) == (True, True)
        assert deployment.master() is master


def start_without_a_file(node: Process) -> None:
    """Start a node again, with the lines of its file as its input."""
    node.stop()
    node.start(replace(node.server, argv=("sh", "-c", f'exec {shlex.join(node.server.argv)} - < "$0"')))


def test_bitnami_chart_config_switches_over_without_loss(tmp_path: Path) -> None:
    script = tmp_path / "push-master-label.sh"
    script.write_text(f'#!/bin/sh\necho "$6:$7" >> {tmp_path}/labelled\n')
    script.chmod(0o755)
    nodes = with_password(['rename-command FLUSHDB ""', 'rename-command FLUSHALL ""', "replica-announce-ip localhost"])
    nodes["sentinel_master_config"].append(f"sentinel client-reconfig-script {{name}} {script}")
    sentinels = {"sentinel_config": [f"requirepass {PASSWORD}", *HOST_NAMES], "sentinel_auth": (None, PASSWORD)}
    with started("redis-8.2", 60, 180, **nodes, **sentinels) as deployment:
        for sentinel in deployment.sentinels:
            sentinel.stop()
            sentinel.config_path.write_text(
                sentinel.config_path.read_text().replace("monitor mymaster 127.0.0.1", "monitor mymaster localhost")
            )
        for sentinel in deployment.sentinels:
            sentinel.start()
        deployment.ask_every_second()
        for node in deployment.nodes():
            start_without_a_file(node)
        deployment.wait_ready()
        moved = moves_under_load(deployment, ["config_file"], redis_password=PASSWORD, sentinel_password=PASSWORD)
        labelled = tmp_path / "labelled"
        deployment.wait_for(labelled.exists, 10, "the script")
        assert set(labelled.read_text().split()) <= {
            f"localhost:{moved[it]['port']}" for it in ("old_master", "new_master")
        }


def test_dandydeveloper_chart_config_switches_over_without_loss() -> None:
    def lines(place: ServerPlacement) -> list[str]:
        service = f"127.0.1.{place.index + 1}"
        announced = [f"bind {place.host} {service}", f"replica-announce-ip {service}"]
        return [*announced, "min-replicas-to-write 1", "min-replicas-max-lag 5"]

    with started("redis-8.2", 10, 180, parallel_syncs=5, node_config=lines) as deployment:
        # The lab monitors the first master at its own address, not at that of its service. So it will be listed at both.
        # Here only the replicas have service addresses, so all Sentinels seem to share the master's host.
        moved = moves_under_load(deployment, warnings=[*["takeover_replication"] * 2, "sentinel_placement"], back=False)
        assert moved["new_master"]["host"].startswith("127.0.1.")


def test_spotahome_operator_config_switches_over_without_config_rewrite() -> None:
    with started("redis-6.2", 5, 10, parallel_syncs=2) as deployment:
        for node in deployment.nodes():
            # Not even root can write a file where a folder is.
            node.config_path.unlink()
            node.config_path.mkdir()
        assert "rewrite_config" in " ".join(moves_under_load(deployment, rewrite_config=False)["notes"])


def test_toolforge_config_switches_over_with_renamed_commands_option() -> None:
    commands = ("CLIENT", "CONFIG", "REPLICAOF", "SLAVEOF", "DEBUG", "FLUSHALL", "FLUSHDB", "KEYS", "MONITOR")
    renamed = {name: f"hidden-{name.lower()}" for name in (*commands, "RANDOMKEY", "SCAN", "SHUTDOWN")}

    def lines(place: ServerPlacement) -> list[str]:
        own = [f"replica-priority {1 + 49 * place.index}", "maxmemory 200mb", "maxmemory-policy allkeys-lru"]
        return [*own, *(f"rename-command {name} {new}" for name, new in renamed.items())]

    told = [f"sentinel rename-command {{name}} {name} {renamed[name]}" for name in ("CLIENT", "CONFIG", "SLAVEOF")]
    with started("redis-7.0", 5, 60, node_config=lines, sentinel_master_config=told) as deployment:
        refused = run("failover", deployment)
        assert (refused["error"], "renamed_commands" in refused["remedy"]) == ("command_unavailable", True)
        moves_under_load(deployment, renamed_commands=renamed)


def test_itential_config_with_acl_users_switches_over_without_loss() -> None:
    administrator = ["user default off", f"user admin on >{PASSWORD} ~* &* +@all"]
    nodes = [
        *administrator,
        f"user repluser on >{PASSWORD} &* -@all +psync +replconf +ping",
        f"user sentineluser on >{PASSWORD} &* -@all +multi +exec +slaveof +ping +subscribe +publish +info +role +config|rewrite +client|setname"
        " +client|kill +script|kill",
        *("masteruser repluser", f"masterauth {PASSWORD}", "replica-announce-ip localhost"),
        *("min-replicas-to-write 1", "min-replicas-max-lag 10"),
    ]
    sentinels = [
        *administrator,
        *HOST_NAMES,
        f"user peer on >{PASSWORD} &* -@all +auth +client +ping +sentinel",
        *("sentinel sentinel-user peer", f"sentinel sentinel-pass {PASSWORD}"),
    ]
    with started(
        "redis-7.0",
        5,
        60,
        node_config=nodes,
        sentinel_config=sentinels,
        sentinel_master_config=["sentinel auth-user {name} sentineluser", AUTH_PASS],
        node_auth=("admin", PASSWORD),
        sentinel_auth=("admin", PASSWORD),
    ) as deployment:
        moves_under_load(
            deployment,
            redis_username="admin",
            redis_password=PASSWORD,
            sentinel_username="admin",
            sentinel_password=PASSWORD,
        )


def test_davidwittman_role_config_with_protected_sentinels_switches_over_only_locally() -> None:
    lines = {"node_config": ["tcp-keepalive 0"], "sentinel_config": ["protected-mode yes"]}
    with started("redis-7.0", 30, 180, **lines) as deployment:
        with RemoteClientProxy(deployment.sentinels[0]) as elsewhere:
            refused = run("failover", deployment, sentinels=[elsewhere.address])
        assert (refused["outcome"], "protected mode" in refused["msg"]) == ("refused", True), str(refused)
        assert "protected-mode no" in refused["remedy"]
        moves_under_load(deployment)


def test_puppet_config_switches_over_once_masterauth_is_set() -> None:
    def lines(place: ServerPlacement) -> list[str]:
        own = [f"requirepass {PASSWORD}", "protected-mode yes", "repl-backlog-size 1mb"]
        return [*own, f"masterauth {PASSWORD}"] if place.index else own

    arguments = {**with_password(), "node_config": lines, "sentinel_config": ["protected-mode yes"]}
    with started("redis-7.0", 30, 180, **arguments) as deployment:
        refused = run("failover", deployment, redis_password=PASSWORD)
        assert (refused["error"], "CONFIG SET masterauth" in refused["remedy"]) == ("masterauth_missing", True)
        deployment.master().command("CONFIG", "SET", "masterauth", PASSWORD)
        moves_under_load(deployment, redis_password=PASSWORD)


def test_redisio_cookbook_config_switches_over_without_loss() -> None:
    with started("redis-7.0", 30, 900, node_config=["tcp-keepalive 0"]) as deployment:
        moves_under_load(deployment)


@pytest.mark.parametrize(
    "row", re.findall(r"^\| \*\*(\w+)", (CHECKOUT / "docs/guides/deployments.md").read_text(), re.MULTILINE)
)
def test_every_setup_in_deployments_guide_has_a_test(row: str) -> None:
    assert any(name.startswith(f"test_{row.lower()}_") for name in globals())
