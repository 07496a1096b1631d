# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The command in CONTRIBUTING.md that runs some of the integration tests runs these, and nothing else."""

from __future__ import annotations

import re
import subprocess
from pathlib import Path

import pytest
from tools import passed

from lab import find_server
from lab.runners.make import REAL, checkout_for_make, environment_of_make
from lab.runners.manual_pages import documented_command


@pytest.mark.timed
def test_documented_make_command_runs_small_subset_of_integration_tests(tmp_path: Path) -> None:
    find_server("redis-7.0")
    # The pytest that the command starts must not inherit the variables of the pytest that runs this test.
    # With the record of `make test-all`, it would leave out the tests that have passed.
    ours = ("PYTEST_", passed.VARIABLE)
    inherited = {name: value for name, value in environment_of_make().items() if not name.startswith(ours)}
    ran = subprocess.run(
        ["bash", "-c", documented_command("make run")],
        cwd=checkout_for_make(tmp_path, REAL),
        env={**inherited, "NO_COLOR": "1"},
        capture_output=True,
        text=True,
        check=False,
    )
    assert ran.returncode == 0, ran.stdout[-4000:] + ran.stderr[-4000:]
    (line,) = [line for line in ran.stdout.splitlines() if re.search(r" in \d+\.\d+s\b", line)]
    assert re.match(r"[1-9] passed, \d+ deselected\b", line.strip("= ")), line
