# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""If the nodes cannot write their files, the playbook says what the module says."""

from __future__ import annotations

import re

import pytest

from lab import Deployment
from lab.faults.unwritable_config import unwritable_files
from lab.runners.modules import run_module
from lab.runners.playbooks import Workspace


@pytest.mark.exhaustive
def test_playbook_fails_on_unwritable_configs_unless_rewrite_config_is_false(
    deployment: Deployment, workspace: Workspace
) -> None:
    asked = {"sentinels": deployment.sentinel_addresses[0], "master_name": "mymaster"}
    with unwritable_files(deployment):
        failed = workspace.run("failover.yml", asked)
        deployment.wait_ready()
        green = workspace.run("failover.yml", {**asked, "failover_rewrite_config": False})
    summary = failed.artifacts["redis_ha_failover"]
    assert not failed.succeeded
    assert (summary["outcome"], summary["error"], summary["lossless"]) == ("incomplete", "left_to_do", True)
    assert "rewrite_config" in summary["remedy"]
    assert "The post-check passed later" not in failed.stdout
    assert green.succeeded, green.stdout
    assert "rewrite_config is false" in green.stdout


def test_summary_names_unwritable_configs_and_printed_failback_works(
    deployment: Deployment, workspace: Workspace
) -> None:
    deployment.wait_ready()
    old = deployment.master()
    with unwritable_files(deployment):
        status, output = workspace.type(
            f"ansible-playbook redis_ha.sentinel.failover -e sentinels={deployment.sentinel_addresses[0]}"
            " -e master_name=mymaster"
        )
        (headline,) = re.findall(r"^mymaster was moved .*", output, re.MULTILINE)
        assert (status, "outcome   incomplete" in output) == (2, True), output
        assert all(words in headline for words in ("cannot rewrite", "rewrite_config=false", "--loadmodule")), headline
        deployment.wait_ready()
        status, output = workspace.type(re.findall(r"^failback +(.*)", output, re.MULTILINE)[0])
    assert (status, deployment.master()) == (0, old), output


def test_printed_failback_keeps_config_rewrite_when_some_configs_are_writable(deployment: Deployment) -> None:
    deployment.wait_ready()
    with unwritable_files(deployment, deployment.replicas()[:1]):
        result = run_module("failover", sentinels=deployment.sentinel_addresses, master_name="mymaster")
    assert result["outcome"] == "incomplete"
    assert "rewrite_config" not in result["way_back"]
