# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""An inventory source takes one credential. That is enough for servers with a password and TLS."""

from __future__ import annotations

from pathlib import Path

import pytest

from lab import Deployment
from lab.awx.jobs import credential_environment
from lab.runners.inventories import list_inventory, write_inventory_source
from lab.runners.playbooks import Workspace
from lab.servers.certificates import make_certificates

PASSWORD = "of-the-nodes"


@pytest.mark.parametrize("auth_clients", [False, True])
def test_inventory_source_gets_password_and_tls_certificates_from_one_credential(
    auth_clients: bool, workspace: Workspace, tmp_path: Path
) -> None:
    made = make_certificates(tmp_path, auth_clients=auth_clients)
    own = {"client_cert": made.client.cert.read_text(), "client_key": made.client.key.read_text()}
    environment = credential_environment(
        "Inventory source for Redis and Valkey",
        tmp_path,
        redis_password=PASSWORD,
        tls=True,
        ca_certs=made.ca.read_text(),
        **(own if auth_clients else {}),
    )
    with Deployment(
        replicas=1,
        sentinels=1,
        tls=made,
        node_config=[f"requirepass {PASSWORD}", f"masterauth {PASSWORD}"],
        sentinel_master_config=[f"sentinel auth-pass {{name}} {PASSWORD}"],
        node_auth=(None, PASSWORD),
    ) as deployment:
        found = list_inventory(
            workspace, write_inventory_source(tmp_path, {"sentinels": deployment.sentinel_addresses}), environment
        )
    (host,) = found.variables.values()
    assert sorted((server["role"], server["error"]) for server in host["redis_ha_servers"]) == [
        ("master", None),
        ("replica", None),
        ("sentinel", None),
    ]
