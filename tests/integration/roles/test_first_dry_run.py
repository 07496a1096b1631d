# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A playbook's first dry run lists all that the user must change. After that, the run is green."""

from __future__ import annotations

import re

from lab.runners.playbooks import Workspace
from lab.runners.remedies import follow_remedy
from lab.sites.custom_deployment import CustomDeployment, DeploymentSettings, printed_failback_command

MONITORED_BY_NAME = DeploymentSettings(
    "",
    "valkey-9.1",
    (5000, 10_000),
    nodes="protected-mode no; appendonly yes",
    sentinels="sentinel resolve-hostnames yes; sentinel announce-hostnames yes",
    follows="{master_name}",
    monitors="{master_name}",
)


def test_dry_run_lists_all_that_a_master_with_an_unresolvable_name_needs(workspace: Workspace) -> None:
    with CustomDeployment(MONITORED_BY_NAME) as deployment:
        first = deployment.master()
        command = f"ansible-playbook redis_ha.sentinel.failover -e sentinels={deployment.sentinel_addresses[0]}"
        command += " -e master_name=mymaster"
        status, refused = workspace.type(f"{command} --check")
        assert (status, "set failover_strategy to coordinated" in refused) == (2, True), refused
        said = " ".join(deployment.type(workspace, f"{command} --check -e failover_strategy=coordinated").split())
        assert "does not prevent" not in said
        assert "its post-check and the failback may fail" in said
        assert "(delegate_to)" not in said

        follow_remedy(re.findall(r"CONFIG SET replica-announce-ip .*? CONFIG REWRITE", said)[0], first)
        address_map = re.findall(r"address_map=\S+", said)[0].replace("HOST:PORT", first.address)
        output = deployment.type(workspace, f"{command} -e {address_map}")
        assert deployment.master() is not first
        assert "Sentinel knows the master as" not in output
        deployment.type(workspace, printed_failback_command(output))
        assert deployment.master() is first
