# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""If the nodes cannot write their files, the playbook says what the module says."""

from __future__ import annotations

import os
import re

import pytest

from bench.light_writers import LightWriters
from lab import Deployment
from lab.faults.unwritable_config import LAYOUTS, allow_rewrite, read_only_files, unwritable_files
from lab.runners.modules import run_module
from lab.runners.playbooks import Workspace
from lab.sites.host_maintenance import DowntimeTracker, Restarter, managed_inventory, shorten_sentinel_info_period


def test_unwritable_configs_fail_the_playbook_with_one_report_and_the_printed_failback_works(
    deployment: Deployment, workspace: Workspace
) -> None:
    old = deployment.master()
    with unwritable_files(deployment):
        failed = workspace.run(
            "redis_ha.sentinel.failover", {"sentinels": deployment.sentinel_addresses[0], "master_name": "mymaster"}
        )
        deployment.wait_ready()
        status, back = workspace.type(re.findall(r"^failback +(.*?)\r?$", failed.stdout, re.MULTILINE)[0])
    summary = failed.artifacts["redis_ha_failover"]
    assert not failed.succeeded
    assert (summary["outcome"], summary["error"], summary["lossless"]) == ("incomplete", "left_to_do", True)
    assert "rewrite_config" in summary["remedy"]
    assert "outcome   incomplete (error code left_to_do)" in failed.stdout
    assert not re.search("The post-check passed later|timed out", failed.stdout)
    assert all(node.address in failed.message for node in deployment.nodes())
    # Ansible itself prints each failure twice.
    assert 1 <= failed.stdout.count("Is a directory") <= 2, failed.stdout
    (headline,) = re.findall(r"^mymaster was moved .*", failed.stdout, re.MULTILINE)
    assert all(words in headline for words in ("cannot rewrite", "rewrite_config=false", "--loadmodule")), headline
    assert (status, deployment.master(), "rewrite_config is false" in back) == (0, old, True), back


def test_printed_failback_keeps_config_rewrite_when_some_configs_are_writable(deployment: Deployment) -> None:
    deployment.wait_ready()
    with unwritable_files(deployment, deployment.replicas()[:1]):
        result = run_module("failover", sentinels=deployment.sentinel_addresses, master_name="mymaster")
    assert result["outcome"] == "incomplete"
    assert "rewrite_config" not in result["way_back"]


@pytest.mark.parametrize("is_remedied", [False, True], ids=["read-only", "made writable, as the warning says"])
def test_rolling_maintenance_on_read_only_files_warns_and_loses_no_write(is_remedied, workspace, tmp_path):
    with (
        Deployment(host=("127.0.0.1", "127.0.0.2", "127.0.0.3"), down_after_ms=20_000) as three,
        read_only_files(three, LAYOUTS[0]),
        DowntimeTracker(three) as away,
        Restarter(three, away) as restarter,
        LightWriters(three.sentinel_addresses, three.master_names, pause_ms=20.0) as writers,
    ):
        shorten_sentinel_info_period(three.sentinels)
        old, files = three.master(), {node: node.config_path.read_text() for node in three.nodes()}
        for node in three.nodes() if is_remedied else ():
            allow_rewrite(node)
        # Root could write the role itself, but does not replace a link.
        for node in () if is_remedied or os.geteuid() else three.nodes():
            node.config_path.symlink_to(node.config_path.rename(node.config_path.with_name("linked.conf")))
        inventory, environment = managed_inventory(tmp_path, three, restarter.url)
        given = {
            "sentinels": three.sentinel_addresses,
            "rolling_maintenance_tasks": "restart",
            "rolling_hosts": "redis-1",
        }
        run = workspace.run(
            "redis_ha.sentinel.rolling_maintenance",
            given,
            project=tmp_path,
            inventory=inventory,
            environment=environment,
        )
        assert run.succeeded, run.stdout
        assert ("may restart as a second master" in run.stdout.partition("hosts are done")[0]) is not is_remedied
        assert ("was demoted before it took a write" in run.stdout) is not is_remedied, run.stdout
        assert "No acknowledged write was lost." in run.stdout
        assert (restarter.started_with[old] is not None) is is_remedied, "it came back as a replica"
        assert [node.command("ROLE")[0] for node in three.nodes()].count("master") == 1
        assert is_remedied or {node: node.config_path.read_text() for node in three.nodes()} == files
        written = writers.end()["mymaster"]
        with three.master().client() as client:
            assert (written.lost(client), bool(written.acknowledged)) == (0, True)
