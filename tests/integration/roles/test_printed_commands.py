# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The commands that a run prints hold no foreign value, and run as that run did when they are pasted."""

from __future__ import annotations

import json
import re

import pytest

from lab.playbooks import Workspace

pytestmark = pytest.mark.timeout(1800)


@pytest.fixture
def workspace():
    with Workspace() as made:
        yield made


def succeed(workspace, command, **environment):
    status, output = workspace.type(command, **environment)
    assert status == 0, output
    return output


def failback_in(output):
    return re.findall(r"^failback +(.*?)\r?$", output, re.MULTILINE)[-1]


def test_the_record_is_whole_and_has_no_foreign_value(deployment, workspace):
    names = {
        "report_name": "CHG1-{{ report_master_name }}-{{ report_result.outcome }}{{ report_failure }}",
        "report_title": "{{ nowhere_defined }}",
    }
    (workspace.folder / "names.json").write_text(json.dumps(names))
    sentinel = deployment.sentinel_addresses[0]
    output = succeed(
        workspace,
        "ansible-playbook redis_ha.sentinel.failover -e master_name=mymaster -e history_file=moves.jsonl -e @names.json "
        "-e gitlab_pat=MARKER -e \"dsn='host=db password=MARKER'\" -e '{steps: {2026-01-01: MARKER}}' --ssh-common-args=-oUser=MARKER",
        REDIS_SENTINELS=sentinel,
    )
    files = ("moves.jsonl", "reports/CHG1-mymaster-switched.md", "reports/CHG1-mymaster-switched.html")
    assert "MARKER" not in output + "".join((workspace.folder / name).read_text() for name in files)
    assert all(name in output for name in ("gitlab_pat", "dsn", "--ssh-common-args", "report_title"))
    assert f" sentinels={sentinel} " in failback_in(output)
    deployment.wait_ready()
