# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""No secret is printed or written, with the oldest ansible-core, the one in use, and the newest, which masks no result by itself."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from tools.matrix import ENDS, environment_of_tests

from lab import Deployment
from lab.runners.modules import PYTHON
from lab.runners.playbooks import Workspace, files_containing

pytestmark = pytest.mark.timeout(900)
RENAMED = "Hush-4711"


@pytest.fixture(
    params=[None, *(pytest.param(case, marks=pytest.mark.nightly) for case in ENDS)],
    ids=lambda case: case.core if case else "in use",
)
def programs(request, tmp_path):
    if request.param is None:
        return Path(PYTHON).parent
    return environment_of_tests(request.param, tmp_path / "log") / "bin"


@pytest.mark.ci
def test_runs_leak_no_secrets_and_print_no_terminal_escape_codes(programs):
    node_config = [f"rename-command REPLICAOF {RENAMED}"]
    with (
        Deployment("redis-7.0", replicas=1, sentinels=1, node_config=node_config) as deployment,
        Workspace(pipelining=False) as workspace,
    ):
        sentinel, old = deployment.sentinel_addresses[0], deployment.master()
        start = f"{programs}/ansible-playbook redis_ha.sentinel.failover -e failover_precheck=no -e failover_postcheck=no -vvv"
        options = {
            "sentinels": sentinel,
            "master_name": "mymaster",
            "renamed_commands": {"REPLICAOF": RENAMED},
            "history_file": "moves",
        }
        (workspace.temporary / "options.json").write_text(json.dumps(options))
        status, moved = workspace.type(f"{start} -e @{workspace.temporary}/options.json")
        assert status == 0, moved
        assert deployment.master() is not old
        (workspace.temporary / "options.json").unlink()

        url = f"redis://:{RENAMED}@{sentinel}"
        _status, refused = workspace.type(f"{start} -e master_name=mymaster -e sentinels={url}")
        _status, ad_hoc = workspace.type(
            f"{programs}/ansible localhost -vvv -m redis_ha.sentinel.failover -a 'master_name=m sentinels={url}'"
        )
        _status, named = workspace.type(
            f"{start} -e sentinels={sentinel} -e master_name=$'x\\e[2J'", ANSIBLE_CALLBACK_RESULT_FORMAT="yaml"
        )
        assert "sentinel_password" in refused
        assert "sentinel_password" in ad_hoc
        assert "x?[2J" in named
        printed = "\n".join((moved, refused, ad_hoc, named))
        assert [line for line in printed.splitlines() if RENAMED.lower() in line.lower() or "\x1b" in line] == []
        assert list(workspace.reports.glob("*.html"))
        assert files_containing(workspace.folder, [RENAMED, RENAMED.lower(), RENAMED.upper()]) == []
