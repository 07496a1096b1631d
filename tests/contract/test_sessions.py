# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The list with which nox ends calls a session a success only if all its steps ran and passed."""

from __future__ import annotations

import os
import subprocess
import sys

import pytest

from lab.containers.engine import missing_docker_requirement
from lab.errors import SKIPPED_FILE

pytestmark = pytest.mark.tooling

NOXFILE = """
from tools import noxfile
from tools.suites import SCENARIOS, Program

noxfile.missing_docker_requirement = lambda: "no engine"
noxfile.add_session("first", [Program({line}), Program("echo second step")])
noxfile.add_session("next", [Program("true")])
"""
SKIPS = "from lab.errors import NotAvailableError, may_skip\nexit(not may_skip(NotAvailableError('no browser')))"


@pytest.mark.parametrize(
    ("line", "ci", "result", "reason"),
    [
        ("'true'", "true", "success", ""),
        ("'false'", "", "failed", ""),
        ("'no-such-program'", "", "failed", ""),
        ("SCENARIOS", "", "skipped", "because no engine; then run `make molecule`"),
        ("SCENARIOS", "true", "failed", ""),
        ("'python SKIPS'", "", "skipped", "in part: no browser"),
        ("'python SKIPS'", "true", "failed", ""),
    ],
)
def test_nox_session_reports_success_failure_or_skip_of_its_steps(line, ci, result, reason, tmp_path):
    (tmp_path / "skips.py").write_text(SKIPS)
    (tmp_path / "noxfile.py").write_text(NOXFILE.format(line=line.replace("SKIPS", str(tmp_path / "skips.py"))))
    command = [sys.executable, "-m", "nox", "-s", "first", "next"]
    environment = {**os.environ, "CI": ci, SKIPPED_FILE: ""}
    ran = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False)
    why = f"nox > first was skipped {reason}\n" if reason else ""
    assert ran.stderr.endswith(f"nox > * first: {result}\nnox > * next: success\n{why}")
    assert (ran.returncode, ran.stdout) == (int(result == "failed"), "second step\n")


def test_non_root_user_without_docker_is_advised_to_join_docker_group(monkeypatch):
    """Debian has it in /usr/sbin, which is only in the PATH of root."""
    monkeypatch.setenv("DOCKER_HOST", "unix://missing.sock")
    monkeypatch.setenv("PATH", "/usr/bin:/bin")
    monkeypatch.setattr(os, "geteuid", lambda: 1000)
    assert missing_docker_requirement().endswith("install and start Docker, and join the group docker")
