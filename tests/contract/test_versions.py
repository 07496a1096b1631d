# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The matrix tests the versions that docs/reference/compatibility.md names, and a line fails if its tests do."""

from __future__ import annotations

import sys
from pathlib import Path
from unittest.mock import Mock

import pytest
import yaml
from tools import noxfile
from tools.matrix import CASES, ENDS, NEWEST, Case, Outcome, counted, run_units

from lab.interpreters import SUITES
from lab.modules import CHECKOUT

pytestmark = pytest.mark.tooling

FIRST = CASES[0]


def test_a_line_has_what_all_its_suites_say_together() -> None:
    logs = {
        "1 failed, 2902 passed in 118.93s (0:01:58)\n+ pytest again\n44 passed, 2 errors in 94.66s\n": "1 failed, 2946 passed, 2 error",
        "=== 44 passed in 94.66s (0:01:34) ===\n2 failed in 3.00s\n": "44 passed, 2 failed",
    }
    for text, said in logs.items():
        assert counted(text) == said
    assert counted("Collecting pytest in 3.00s\n") == ""


def test_the_page_names_every_case_and_none_that_is_gone() -> None:
    def row(core: str) -> str:
        cases = [case for case in CASES if case.core == core]
        pythons = dict.fromkeys(case.python for case in cases)
        libraries = dict.fromkeys("newest" if case.redis_py == NEWEST else case.redis_py for case in cases)
        return f"| {core} | {', '.join(pythons)} | {', '.join(libraries)} |"

    shown = [
        line
        for line in (CHECKOUT / "docs/reference/compatibility.md").read_text().splitlines()
        if line.startswith("| 2.")
    ]
    assert shown == [row(core) for core in dict.fromkeys(case.core for case in CASES)]


def test_the_ends_are_the_oldest_and_the_newest_that_are_supported() -> None:
    oldest, newest = ENDS
    promised = yaml.safe_load((CHECKOUT / "meta/runtime.yml").read_text())["requires_ansible"]
    assert promised == f">={oldest.core}.0"
    assert newest.core == max((case.core for case in CASES), key=lambda core: [int(part) for part in core.split(".")])
    assert [case for case in CASES if "ends" in noxfile.tags_of(case)] == [oldest, newest]


@pytest.mark.parametrize(
    ("case", "ended", "ci", "called"),
    [
        (FIRST, "passed", "true", "log"),
        (FIRST, "failed", "", "error"),
        (FIRST, "skipped", "", "skip"),
        (FIRST, "skipped", "true", "error"),
    ],
)
def test_a_case_that_fails_or_is_skipped_in_ci_fails_its_session(
    case: Case, ended: str, ci: str, called: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    outcome = Outcome(case, ended, "why")
    monkeypatch.setenv("CI", ci)
    monkeypatch.setattr(noxfile, "judge", lambda _case, **_options: outcome)
    session = Mock()
    noxfile.versions(session, case)
    assert session.method_calls == [(called, (f"{ended}: why",), {})]


def test_ansible_test_finds_the_unit_tests_and_runs_them(tmp_path: Path) -> None:
    log = tmp_path / "log"
    in_use = f"{sys.version_info.major}.{sys.version_info.minor}"
    assert run_units(in_use, Path(sys.prefix), log, "tests/unit/plugins/filter/test_lines.py") == 0, log.read_text()
    assert counted(log.read_text()).endswith(" passed")
    assert run_units(in_use, Path(sys.prefix), log, "tests/unit/no_such_test.py") != 0


def test_every_supported_ansible_core_is_tested_with_each_change() -> None:
    workflow = yaml.safe_load((CHECKOUT / ".github/workflows/matrix.yml").read_text())
    tested = workflow["jobs"]["versions"]["strategy"]["matrix"]["versions"]
    run = [case for case in CASES if any(versions in noxfile.tags_of(case) for versions in tested)]
    assert {case.core for case in run} == {case.core for case in CASES}
    assert all(any(versions in noxfile.tags_of(case) for case in run) for versions in tested)
    assert {case.python for case in run} <= set(SUITES)


def test_ansible_test_can_load_every_unit_test(tmp_path):
    """It has markers of its own, and lets tests of module_utils import nothing of the controller."""
    in_use, log = f"{sys.version_info.major}.{sys.version_info.minor}", tmp_path / "log"
    assert run_units(in_use, Path(sys.prefix), log, "--collect-only") == 0, log.read_text()[-3000:]
