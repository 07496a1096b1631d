# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Each promise of docs/internals/testing.md has its proofs, and `.ci/run` runs those that the page says it does."""

from __future__ import annotations

import re
import subprocess
import sys
from pathlib import Path

import pytest
from tools import scenarios
from tools.suites import STAGES, SUITES

pytestmark = [pytest.mark.tooling, pytest.mark.ci]

ROOT = Path(__file__).resolve().parents[2]
TABLES = (ROOT / "docs/internals/testing.md").read_text().split("## Which promise is proved where")[1]
CI_ROWS, OTHER_ROWS = (
    [line.split("|")[1:-1] for line in table.splitlines() if line.startswith("| ")][1:]
    for table in TABLES.split("### Other promises")
)
ROWS = [*CI_ROWS, *OTHER_ROWS]
CI_SCOPES = ("smoke", "ci")


def paths(cell: str) -> list[str]:
    """The files and folders that a cell names, as paths in the checkout."""
    names = (re.sub("^_move/", "unit/plugins/module_utils/_move/", name) for name in cell.split("`")[1::2])
    return [name if name.startswith("molecule/") else f"tests/{name}" for name in names if " " not in name]


@pytest.fixture(scope="module")
def selected() -> set[str]:
    """The files of the table that have a test in `.ci/run`."""
    named = {path for _promise, proofs, _further in CI_ROWS for path in paths(proofs)}
    tests = sorted(path for path in named if path.startswith("tests/") and (ROOT / path).exists())
    stages = [SUITES[f"{stage}-{scope}"][0].markers for stage in STAGES for scope in CI_SCOPES]
    return {
        *files_with_tests([it for it in tests if "/integration/" in it], " or ".join(f"({it})" for it in stages)),
        *files_with_tests([it for it in tests if "/integration/" not in it], SUITES["contract-smoke"][0].markers),
    }


def files_with_tests(tests: list[str], markers: str) -> set[str]:
    command = [
        sys.executable,
        "-m",
        "pytest",
        "--collect-only",
        "--verbosity=-2",
        "--assert=plain",
        "-m",
        markers,
        *tests,
    ]
    collected = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert collected.returncode == 0, collected.stdout[-4000:]
    return set(re.findall(r"^(tests/\S+\.py): \d+$", collected.stdout, re.MULTILINE))


def test_tests_cited_for_documented_guarantees_exist() -> None:
    named = [path for row in ROWS for cell in row for path in paths(cell)]
    assert len(named) > len(ROWS) > 30
    assert [path for path in named if not (ROOT / path).exists()] == []


def test_ci_runs_tests_for_every_documented_guarantee(selected: set[str]) -> None:
    folders = {str(Path(file).parent) for file in selected}
    in_ci = scenarios.scenarios_of(SUITES["molecule-smoke"][0].words()[2:])
    run = selected | folders | {f"molecule/{name}" for name in in_ci}
    assert [promise for promise, proofs, *_further in ROWS if not paths(proofs)] == []
    assert [path for _promise, proofs, _further in CI_ROWS for path in paths(proofs) if path not in run] == []


def test_ci_runs_every_test_of_the_rolling_role_and_every_transcript_without_a_marker() -> None:
    tests = [*map(str, ROOT.glob("tests/integration/roles/test_rolling*.py")), "tests/integration/transcripts"]
    marked_elsewhere = "tests/integration/roles/test_fleet.py"
    too_slow = "tests/integration/transcripts/test_endings.py"
    assert files_with_tests([*tests, marked_elsewhere], "not ci") == {marked_elsewhere, too_slow}
