# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The examples of the last release run today. A key that their results have lost has an upgrade step."""

from __future__ import annotations

import json
import os
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from lab import Deployment
from lab.releases.records import (
    HOSTS,
    documented_examples,
    inventory_for_examples,
    read_public_names,
    result_keys,
    run_examples,
)
from lab.releases.upgrade_steps import upgrade_steps, without_upgrade_step
from lab.runners.manual_pages import code_blocks, replace_example_addresses
from lab.runners.modules import run_module
from lab.runners.playbooks import Workspace

pytestmark = pytest.mark.timeout(1800)
OF_TODAY = {command for block in code_blocks() for command in block.commands}
OF_LAST_RELEASE = sorted(documented_examples()["commands"])
COMMANDS = [command for command in OF_LAST_RELEASE if command not in OF_TODAY] or OF_LAST_RELEASE[:1]
"""The tests of the pages run those that the pages still show. If that is all of them, one keeps this test in use."""


@pytest.fixture(scope="module")
def deployment() -> Iterator[Deployment]:
    with Deployment(host=HOSTS, down_after_ms=10_000, failover_timeout_ms=10_000) as started:
        started.ask_every_second()
        yield started


@pytest.mark.ci
def test_examples_of_last_release_still_run_and_keep_their_result_keys(
    deployment: Deployment, workspace: Workspace
) -> None:
    ran = run_examples(deployment, workspace)
    assert ran.succeeded, ran.stdout[-4000:]
    assert without_upgrade_step(read_public_names("results.txt") - result_keys(ran), upgrade_steps()) == []


def lead_back(deployment: Deployment) -> None:
    """Lift any cordon that an earlier command has set, and make the first node the master, as the pages assume."""
    asked = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster"}
    lifted = run_module("cordon", sentinels=deployment.sentinel_addresses, hosts=list(HOSTS), state="absent")
    assert not lifted.get("failed"), lifted

    def is_back() -> bool:
        return not run_module("failover", **asked, target=deployment.nodes()[0].address).get("failed")

    deployment.wait_for(is_back, 60, "the first node to be the master")
    deployment.wait_ready()


@pytest.mark.parametrize("command", COMMANDS)
def test_commands_documented_only_in_last_release_still_work(
    command: str, deployment: Deployment, workspace: Workspace, tmp_path: Path
) -> None:
    lead_back(deployment)
    inherited = {name: value for name, value in os.environ.items() if not name.startswith("REDIS_")}
    environment = {**inherited, **workspace.environment({"REDIS_SENTINELS": deployment.sentinel_addresses[0]})}
    words = ["bash", "-c", replace_example_addresses(deployment, command)]
    done = subprocess.run(words, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout[-4000:] + done.stderr[-4000:]
    moves = "sentinel.failover" in command and "--check" not in command and "target=192.0.2.21" not in command
    if moves:
        assert deployment.master() is not deployment.nodes()[0]


@pytest.mark.ci
def test_health_check_replaces_health_info_with_async_and_group_defaults(
    deployment: Deployment, workspace: Workspace, tmp_path: Path
) -> None:
    lead_back(deployment)
    play = {
        "hosts": "localhost",
        "gather_facts": False,
        "vars": {"ansible_async_dir": str(tmp_path)},
        "module_defaults": {"group/redis_ha.sentinel.all": {"sentinels": deployment.sentinel_addresses}},
        "tasks": [
            {"name": "Look", "redis_ha.sentinel.health_check": {"master_name": "mymaster"}, "async": 300, "poll": 1}
        ],
    }
    (tmp_path / "look.yml").write_text(json.dumps([play]))
    run = workspace.run("look.yml", {}, project=tmp_path, inventory=inventory_for_examples(workspace))
    assert run.succeeded, run.stdout
    assert run.result("Look")["snapshot"]["master"] == deployment.master().address
