# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The safeguards of the plays in examples/, on local servers. molecule/examples runs the plays on Debian's packages."""

from __future__ import annotations

import contextlib
import socket
from collections.abc import Iterator

import pytest

from lab import Deployment
from lab.local_example import LocalExample
from lab.playbooks import Workspace

pytestmark = pytest.mark.timeout(900)
HOSTS = ("127.0.0.1", "127.0.0.2", "127.0.0.3")
PASSWORD = "old-secret"
LOGIN = [f"requirepass {PASSWORD}", f"masterauth {PASSWORD}"]


@pytest.fixture
def workspace() -> Iterator[Workspace]:
    """Each test edits its own copy of the project."""
    with Workspace() as own:
        yield own


def test_password_refuses_to_lock_out_a_sentinel_that_has_its_own_user(workspace: Workspace) -> None:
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
        for _ in range(250):
            clients.enter_context(socket.create_connection((node.host, node.port)))
        # Sentinel reconnects, so it comes last in CLIENT LIST.
        node.command("CLIENT", "KILL", "USER", "watcher")
        users = node.command("ACL", "LIST")
        passwords = {"vault_redis_password": "new-secret", "vault_old_redis_password": PASSWORD}
        assert "logs in to the nodes as watcher." in LocalExample(workspace, one).play("password.yml", 2, **passwords)
        assert node.command("ACL", "LIST") == users
        assert "auth-pass mymaster watching" in sentinel.config_path.read_text()
