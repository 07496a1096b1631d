# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The safeguards of the plays in examples/, on local servers. hosts/test_examples.py runs the plays on Debian's packages."""

from __future__ import annotations

import contextlib
import json
import re
import socket
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from lab import Deployment
from lab.runners.playbooks import Workspace
from lab.servers.certificates import make_certificates
from lab.sites.local_example import LocalExample

pytestmark = pytest.mark.timeout(900)
PASSWORD = "old-secret"
LOGIN = [f"requirepass {PASSWORD}", f"masterauth {PASSWORD}"]


@pytest.fixture
def workspace() -> Iterator[Workspace]:
    """Each test edits its own copy of the project."""
    with Workspace() as own:
        yield own


def test_password_play_refuses_when_sentinel_uses_its_own_acl_user(workspace: Workspace) -> None:
    with (
        Deployment(
            replicas=0,
            sentinels=1,
            node_config=[*LOGIN, "user watcher on >watching &* +@all"],
            sentinel_master_config=["sentinel auth-user {name} watcher", "sentinel auth-pass {name} watching"],
            node_auth=("default", PASSWORD),
        ) as one,
        contextlib.ExitStack() as clients,
    ):
        node, (sentinel,) = one.master(), one.sentinels
        for _number in range(250):
            clients.enter_context(socket.create_connection((node.host, node.port)))
        # Sentinel reconnects, so it comes last in CLIENT LIST.
        node.command("CLIENT", "KILL", "USER", "watcher")
        users = node.command("ACL", "LIST")
        passwords = {"vault_redis_password": "new-secret", "vault_old_redis_password": PASSWORD}
        assert "logs in to the nodes as watcher." in LocalExample(workspace, one).play("password.yml", 2, **passwords)
        assert node.command("ACL", "LIST") == users
        assert "auth-pass mymaster watching" in sentinel.config_path.read_text()


def test_the_first_diff_compares_with_the_live_servers_and_hides_secrets(workspace: Workspace) -> None:
    lines = [*LOGIN, 'rename-command FLUSHALL ""', "rename-command KEYS secret-name", "user app on >app-secret +get"]
    with Deployment(
        replicas=0,
        sentinels=1,
        node_config=lines,
        sentinel_master_config=[f"sentinel auth-pass {{name}} {PASSWORD}"],
        node_auth=("default", PASSWORD),
    ) as one:
        node = one.master()
        node.command("CONFIG", "REWRITE")
        project = LocalExample(workspace, one)
        project.write_template(f'port {node.port}\ndir {workspace.folder}\nuser app on ">a +secret" +get')
        given = {"vault_redis_password": PASSWORD, "sentinel_settings": {"quorum": 1, "failover-timeout": 70_000}}
        output = project.run_tasks("redis-1", "review.yml sentinel.yml", **given)
        assert "failover-timeout mymaster 70000" in one.sentinels[0].config_path.read_text()
    added, removed = (json.loads(re.findall(rf'"{key}": (\[[^]]*\])', output)[0]) for key in ("added", "removed"))
    # None of the sample settings is among them.
    assert added == [f"dir {workspace.folder}", "user app on (hidden)"]
    assert "rename-command FLUSHALL (hidden)" in removed
    assert f"port {node.port}" not in removed
    assert not re.search("secret|[0-9a-f]{64}", output)
    assert re.findall(r'"(\S+ changes from .*)"', output) == ["failover-timeout changes from 60000 to 70000"]
    assert "WARNING: dir changes from" in output


@pytest.mark.parametrize(
    "server",
    ["redis-7.0", "redis-6.0", "redis-8.2", "valkey-9.1"],
)
def test_invalid_setting_value_is_refused_with_server_error_message(server: str, workspace: Workspace) -> None:
    with Deployment(server, replicas=0, sentinels=1) as one:
        project = LocalExample(workspace, one)
        assert "WARNING: dir" not in project.run_tasks("redis-1", "review.yml")
        output = project.run_tasks("redis-1", "review.yml", 2, redis_settings={"maxmemory": "2gigs"})
    assert "rejects the line 'maxmemory 2gigs': argument must be a memory value" in output


@pytest.mark.parametrize("server", ["redis-8.0", "redis-8.2"])
def test_unknown_setting_on_redis_8_is_refused_without_disturbing_running_node(
    server: str, workspace: Workspace
) -> None:
    socket_file, pid_file = workspace.folder / "socket", workspace.folder / "pid"
    lines = [f"unixsocket {socket_file}", f"pidfile {pid_file}"]
    with Deployment(server, replicas=0, sentinels=1, node_config=lines) as one:
        project, before = LocalExample(workspace, one), (socket_file.stat().st_ino, pid_file.read_text())
        project.run_tasks("redis-1", "review.yml", redis_settings={"maxmemory": "1gb", "daemonize": "yes"})
        typos = {"maxmemroy": "1gb", "requirepas": PASSWORD}
        output = project.play("configure.yml --check", 2, redis_settings=typos)
        assert (socket_file.stat().st_ino, pid_file.read_text()) == before
    assert "rejects maxmemroy, requirepas: neither the server nor a module" in output
    assert PASSWORD not in output


@pytest.mark.parametrize("auth_clients", [False, True])
def test_server_only_certificate_is_refused_only_with_tls_auth_clients(
    auth_clients: bool, workspace: Workspace, tmp_path: Path
) -> None:
    request = (
        "openssl req -x509 -newkey ed25519 -nodes -subj /CN=redis -keyout ca.key -out ca.crt"
        " -addext extendedKeyUsage=serverAuth -addext subjectAltName=IP:127.0.0.1"
    )
    subprocess.run(request.split(), cwd=tmp_path, check=True)
    # The new certificate is its own CA.
    given = {"tls_folder": str(tmp_path), "files": str(tmp_path / "ca"), "certified_name": "127.0.0.1"}
    with Deployment(replicas=0, sentinels=1, tls=make_certificates(tmp_path / "old", auth_clients=auth_clients)) as one:
        status = 2 if auth_clients else 0
        output = LocalExample(workspace, one).run_tasks("redis-1", "check_certificate.yml", status, **given)
    assert ("certificate purpose" in output) == auth_clients
