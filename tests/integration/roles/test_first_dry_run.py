# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A playbook's first dry run lists all that the user must change. After that, the run is green."""

from __future__ import annotations

import re
from dataclasses import replace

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


def test_drill_passes_after_one_refusal_if_the_inventory_has_longer_names_than_sentinel(workspace: Workspace) -> None:
    settings = replace(MONITORED_BY_NAME, nodes=f"{MONITORED_BY_NAME.nodes}; replica-announce-ip {{name}}")
    with CustomDeployment(settings) as deployment:
        host, port = "node-0.test.invalid", deployment.master().port
        (workspace.folder / "hosts.ini").write_text(
            f"{host} ansible_connection=local ansible_python_interpreter={workspace.python}\n"
        )
        address_map = ",".join(f"{name}={ip}" for name, ip in deployment.names.items())
        command = (
            f"ansible-playbook redis_ha.sentinel.drill -i hosts.ini --check -e sentinels={deployment.sentinel_addresses[0]}"
            f" -e master_name=mymaster -e drill=true -e drill_become=false -e address_map={address_map}"
        )

        def refusal(name: str) -> str:
            status, output = workspace.type(f"{command} -e expected_master={name}:{port}")
            assert status == 2, output
            return " ".join(output.split())

        assert f"the nearest name is {host}. Name the master's host in drill_host" in refusal("node-0.test")
        master, named = re.findall(r"set expected_master to (\S+), and drill_host to (\S+)\. ", refusal(host))[0]
        assert (master, named) == (f"node-0.test:{port}", host)
        deployment.type(workspace, f"{command} -e expected_master={master} -e drill_host={named}")
