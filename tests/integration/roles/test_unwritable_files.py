# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""If the nodes cannot write their files, the playbook says what the module says."""

from __future__ import annotations

import pytest

from lab import Deployment
from lab.playbooks import Workspace
from lab.unwritable import unwritable_files


@pytest.mark.exhaustive
def test_the_playbook_fails_unless_no_file_is_to_be_rewritten(deployment: Deployment, workspace: Workspace) -> None:
    asked = {"sentinels": deployment.sentinel_addresses[0], "master_name": "mymaster"}
    with unwritable_files(deployment):
        failed = workspace.run("failover.yml", asked)
        deployment.wait_ready()
        green = workspace.run("failover.yml", {**asked, "failover_rewrite_config": False})
    summary = failed.artifacts["redis_ha_failover"]
    assert not failed.succeeded
    assert (summary["outcome"], summary["error"], summary["lossless"]) == ("incomplete", "left_to_do", True)
    assert "rewrite_config" in summary["remedy"]
    assert "found it done" not in failed.stdout
    assert green.succeeded, green.stdout
    assert "rewrite_config is false" in green.stdout
