# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A newcomer's first run on public deployments: status, a dry run, a switchover and the printed failback.

The newcomer knows one Sentinel and the passwords, and otherwise does only what the messages say.
"""

from __future__ import annotations

import re
import shlex
from dataclasses import dataclass
from typing import Any

import pytest
from ansible.parsing.splitter import parse_kv

from lab.runners.playbooks import Workspace
from lab.sites.custom_deployment import CustomDeployment, printed_failback_command
from lab.sites.public_setups import PASSWORD, SETUPS


@dataclass(frozen=True)
class FirstRun:
    """What the newcomer sees and does. Each field is a text of sorted names, except `outcomes`, which is in order.

    Attributes:
        findings: The checks that `status` reports at first.
        fixes: The settings and options that the messages ask for.
        outcomes: Those of the dry run, the switchover, its repetition if one is needed, and the failback.
        remaining: The checks that `status` reports right after the failback.
    """

    findings: str = ""
    fixes: str = ""
    outcomes: str = "planned switched switched"
    remaining: str = ""


NO_FILE = FirstRun("config_file", remaining="config_file")
SHORT_DOWN_AFTER = FirstRun("pause_budget", remaining="pause_budget")
EXPECTED = {
    "role-announces-names": FirstRun(),
    "role-min-replicas": FirstRun(),
    "role-down-after-1s": SHORT_DOWN_AFTER,
    "compose-two-passwords": FirstRun(),
    "compose-acl-users": FirstRun(),
    "compose-published-ports": FirstRun(
        "config_file replica takeover_settings", "replica-read-only", remaining="config_file"
    ),
    # Only the master can write its file.
    "kubernetes-master-service": FirstRun(fixes="rewrite_config", outcomes="planned incomplete unchanged switched"),
    "kubernetes-pod-names": NO_FILE,
    "kubernetes-pod-addresses": SHORT_DOWN_AFTER,
    "valkey-role-mounted-file": FirstRun(),
    "valkey-chart-no-masterauth": FirstRun(
        "announced_name replication_login takeover_settings",
        "masterauth replica-announce-ip",
    ),
    "valkey-compose-short-timeout": NO_FILE,
}


def names_of(findings: list[dict[str, Any]]) -> str:
    return " ".join(sorted({finding["name"] for finding in findings}))


def follow_remedies(deployment: CustomDeployment, findings: list[dict[str, Any]]) -> set[str]:
    """Run each `CONFIG SET` that a remedy gives for a certain node. Return the names of the settings."""
    remedies = " ".join(finding["remedy"] for finding in findings).replace("<the replica's value>", PASSWORD)
    commands = re.findall(r"[Oo]n (\S+:\d+)\W+CONFIG SET (\S+) ([\w.-]*\w)", remedies)
    for address, setting, value in commands:
        deployment.node_at(address).command("CONFIG", "SET", setting, value)
    return {setting for _address, setting, _value in commands}


def first_run(deployment: CustomDeployment) -> FirstRun:
    given = {"sentinels": deployment.sentinel_addresses[0], "master_name": "mymaster"}
    outcomes = []
    added: dict[str, Any] = {}

    def status() -> Any:
        row = deployment.run_module("status_info", **given)["masters"]["mymaster"]
        for finding in row["findings"]:
            print("{status} {name}: {detail}. {remedy}".format(**finding))
        return row["findings"]

    def failover(**options: Any) -> dict[str, Any]:
        result = deployment.run_module("failover", **{**added, **options})
        print(f"{result['outcome']}: {result['msg']}")
        outcomes.append(result["outcome"])
        return result

    first = deployment.master()
    findings = status()
    fixes = follow_remedies(deployment, findings)
    planned = failover(**given, check_mode=True)
    assert deployment.master() is first
    if planned["outcome"] == "planned":
        target = "{host}:{port}".format(**planned["new_master"])
        moved = failover(**given, target=target)
        assert deployment.master() is deployment.node_at(target)
        if "rewrite_config" in (moved.get("remedy") or ""):
            added["rewrite_config"] = False
            failover(**given, target=target)
        back = failover(**parse_kv(shlex.split(moved["way_back"])[-1]))
        assert (deployment.master() is first) == (back["outcome"] == "switched")
    return FirstRun(names_of(findings), " ".join(sorted({*fixes, *added})), " ".join(outcomes), names_of(status()))


@pytest.mark.parametrize("name", SETUPS)
def test_status_dry_run_switchover_and_failback_work_on_published_configs(name: str) -> None:
    with CustomDeployment(SETUPS[name]) as deployment, deployment.losing_no_write():
        seen = first_run(deployment)
    print(name, seen)
    assert seen == EXPECTED[name]


def test_unannounced_replica_is_reported_even_if_its_hostname_does_not_resolve() -> None:
    with CustomDeployment(SETUPS["role-announces-names"]) as deployment:
        deployment.ask_every_second()
        deployment.nodes()[2].command("CONFIG", "SET", "replica-announced", "no")
        deployment.wait_for(
            lambda: all(len(it.command("SENTINEL", "REPLICAS", "mymaster")) == 1 for it in deployment.sentinels),
            30,
            "the Sentinels to hide the replica",
        )
        row = deployment.run_module("status_info", sentinels=deployment.sentinel_addresses)["masters"]["mymaster"]
    assert any(it["name"] == "known_replicas" and "node-2.test" in it["detail"] for it in row["findings"]), row


def test_replica_is_eligible_right_after_first_connecting_to_master() -> None:
    """An immediate failback sometimes meets this state on Redis 6.0. A wrong password makes it last long enough."""
    with CustomDeployment(SETUPS["role-min-replicas"]) as deployment:
        replica = deployment.nodes()[1]
        given = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", "target": replica.address}

        def is_seen_as_never_linked() -> bool:
            rows = deployment.sentinels[0].command("SENTINEL SLAVES", "mymaster")
            return any(int(row["master-link-down-time"]) > 10**12 for row in rows)

        replica.config_path.write_text(f"{replica.config_path.read_text()}masterauth wrong\n")
        replica.restart()
        deployment.wait_for(is_seen_as_never_linked, 30, "Sentinel to see the link down")
        replica.command("CONFIG", "SET", "masterauth", PASSWORD)
        deployment.wait_for(lambda: replica.command("ROLE")[3] == "connected", 30, "the link")
        result = deployment.run_module("failover", **given, check_mode=True)
    assert result["outcome"] == "planned", result["msg"]


@pytest.mark.parametrize("name", ["role-announces-names", "compose-acl-users", "valkey-compose-short-timeout"])
def test_status_switchover_and_failback_playbooks_work_on_published_configs(name: str, workspace: Workspace) -> None:
    with CustomDeployment(SETUPS[name]) as deployment, deployment.losing_no_write():
        first, second, _third = deployment.nodes()
        given = f"-e sentinels={deployment.sentinel_addresses[0]}"
        switchover = f"ansible-playbook redis_ha.sentinel.failover {given} -e master_name=mymaster"
        deployment.type(workspace, f"ansible-playbook redis_ha.sentinel.status {given}")
        deployment.type(workspace, f"{switchover} -e target={second.address} --check")
        assert deployment.master() is first
        output = deployment.type(workspace, f"{switchover} -e target={second.address}")
        assert deployment.master() is second
        deployment.type(workspace, printed_failback_command(output))
        assert deployment.master() is first
