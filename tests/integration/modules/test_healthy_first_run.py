# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The advice on host names and wrong addresses stays away from deployments that are set up well."""

from __future__ import annotations

import re

import pytest

from lab.servers.binaries import specs_to_test
from lab.sites.custom_deployment import CustomDeployment, DeploymentSettings

SERVERS = specs_to_test("redis-6.0", "redis-6.2", "redis-7.0", "redis-8.0", "redis-8.2", "valkey-8.1", "valkey-9.1")
ADVICE = "replica-announce-ip|resolve-hostnames|misconfigured"


@pytest.mark.parametrize("server", SERVERS)
def test_healthy_deployment_gets_no_advice_on_names_or_addresses(server: str) -> None:
    has_names = server != "redis-6.0"
    host = "{master_name}" if has_names else "{master_ip}"
    settings = DeploymentSettings(
        "",
        server,
        (5000, 60_000),
        nodes="protected-mode no; appendonly yes" + "; replica-announce-ip {name}" * has_names,
        sentinels="sentinel resolve-hostnames yes; sentinel announce-hostnames yes" * has_names,
        follows=host,
        monitors=host,
    )
    with CustomDeployment(settings) as deployment:
        given = {"sentinels": deployment.sentinel_addresses[0], "master_name": "mymaster"}
        mapped = {**given, "address_map": deployment.names}
        assert deployment.run_module("status_info", **mapped)["masters"]["mymaster"]["findings"] == []
        planned = deployment.run_module("failover", **mapped, check_mode=True)
        assert planned["outcome"] == "planned", planned["msg"]
        assert not re.search(f"{ADVICE}|address_map|warning", " ".join(planned["notes"]))

        # A controller that cannot resolve the names is told only that.
        findings = deployment.run_module("status_info", **given)["masters"]["mymaster"]["findings"]
        planned = deployment.run_module("failover", **given, check_mode=True)
        assert not re.search(ADVICE, str([findings, planned["msg"], planned["notes"]]))
