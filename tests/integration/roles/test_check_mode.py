# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The keyword `check_mode` of a play, a role or a task means to the roles what `--check` means: they only plan."""

from __future__ import annotations

from pathlib import Path

from lab import Deployment
from lab.runners.playbooks import Workspace

PROJECT = Path(__file__).parent / "project"


def test_check_mode_keyword_on_play_role_block_or_import_prevents_switchover(workspace: Workspace) -> None:
    with Deployment(replicas=1, host=("127.0.0.2", "127.0.0.3")) as deployment:
        old = deployment.master()
        given = {
            "redis_ha_sentinels": deployment.sentinel_addresses,
            "redis_ha_master_name": "mymaster",
            **{f"failover_{part}": False for part in ("precheck", "report")},
            "drain_hosts": old.host,
            "drill_allowed": True,
            "drill_expected_master": old.address,
            "drill_host": "localhost",
        }
        run = workspace.run("check_mode.yml", given, project=PROJECT)
        assert run.succeeded, run.stdout
        assert deployment.master() is old
    shown = [result["msg"] for result in run.results("Show what came of it")]
    assert shown == ["play planned", "role planned", "block planned", "import_role planned{}"]
    assert run.results("Write the report and the history")[-1]["msg"] == ["Nothing was stopped."]
