# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The probe of a node's commands runs none of them."""

from __future__ import annotations

import pytest

from lab import Deployment
from lab.runners.modules import run_module
from lab.servers.binaries import specs_to_test
from lab.servers.replica_priority import priority


@pytest.mark.parametrize("server", specs_to_test("redis-6.0", "redis-7.0", "valkey-9.1"))
def test_permission_probe_changes_no_role_or_priority_even_when_multi_is_denied(server):
    with Deployment(server, replicas=1, sentinels=1, node_config=["replica-priority 42"]) as deployment:
        roles = deployment.roles()
        for permission, is_refused in (("+multi", False), ("-multi", True)):
            for node in deployment.nodes():
                node.command("ACL", "SETUSER", "prober", "on", ">hunter2", "~*", "+@all", permission)
            result = run_module(
                "failover",
                sentinels=deployment.sentinel_addresses,
                master_name="mymaster",
                redis_username="prober",
                redis_password="hunter2",
                strategy="fenced",
                check_mode=True,
            )
            assert ("MULTI" in result["msg"]) == is_refused, result
            assert deployment.roles() == roles
            assert {priority(node) for node in deployment.nodes()} == {42}
