# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The playbooks go on with a history that an earlier release has written, though it was damaged since."""

from __future__ import annotations

import json
from pathlib import Path

from lab import Deployment
from lab.releases.records import read_recorded_file
from lab.runners.playbooks import Workspace


def test_old_history_file_with_truncated_line_can_be_read_and_appended_to(workspace: Workspace, tmp_path: Path) -> None:
    path = tmp_path / "moves.jsonl"
    path.write_text(read_recorded_file("1d81442", "history.jsonl")[:-40], encoding="utf-8-sig", newline="\r\n")
    quick = {f"failover_{part}": False for part in ("precheck", "postcheck", "report")}
    given = {"history_file": str(path), "master_name": "mymaster"}
    with Deployment(replicas=1, sentinels=1) as deployment:
        stay = {"sentinels": deployment.sentinel_addresses, "target": deployment.master().address}
        run = workspace.run("failover.yml", {**given, **quick, **stay, "awx_user_name": "bob", "awx_job_id": 7})
    assert run.succeeded, run.stdout
    added = json.loads(path.read_text().splitlines()[3])
    assert (added["format"], added["outcome"], added["by"], added["job"]) == (1, "unchanged", "bob", 7)
    header, *rows, warning = workspace.run("history.yml", given).result("Show the history")["msg"]
    assert [(row.split()[2], row[header.index("BY") :].split()[0]) for row in rows] == [
        ("unchanged", "bob"),
        ("unchanged", "ann"),
        ("switched", "ann"),
    ]
    assert warning.startswith("Warning: line 3 is truncated")


def test_history_playbook_reports_missing_history_file_option(workspace: Workspace) -> None:
    assert "no file is named" in workspace.run("history.yml", {}).message
