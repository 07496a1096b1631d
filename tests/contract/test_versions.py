# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The matrix tests the versions that docs/reference/compatibility.md names, and ansible-test can run the unit tests."""

from __future__ import annotations

import pytest
import yaml
from tools import units
from tools.matrix import CASES, ENDS, NEWEST

from lab.checkout import CHECKOUT
from lab.runners.interpreters import SUITES

pytestmark = pytest.mark.tooling


def test_compatibility_page_matches_version_matrix() -> None:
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


def test_version_matrix_spans_oldest_to_newest_supported_versions() -> None:
    oldest, newest = ENDS
    promised = yaml.safe_load((CHECKOUT / "meta/runtime.yml").read_text())["requires_ansible"]
    assert promised == f">={oldest.core}.0"
    assert newest.core == max((case.core for case in CASES), key=lambda core: [int(part) for part in core.split(".")])
    assert newest.python == max((case.python for case in CASES), key=lambda python: int(python.split(".")[1]))


def test_ansible_test_finds_the_unit_tests_and_runs_them(capfd: pytest.CaptureFixture[str]) -> None:
    assert units.main(["tests/unit/plugins/filter/test_lines.py"]) == 0
    assert " passed in " in capfd.readouterr().out
    assert units.main(["tests/unit/no_such_test.py"]) != 0


def test_every_supported_ansible_core_is_tested_with_each_change() -> None:
    workflow = yaml.safe_load((CHECKOUT / ".github/workflows/matrix.yml").read_text())
    tested = workflow["jobs"]["versions"]["strategy"]["matrix"]["versions"]
    run = [case for case in CASES if case.name in tested]
    assert {case.core for case in run} == {case.core for case in CASES}
    assert {case.name for case in run} == set(tested)
    # The job has no micromamba, so each Python must come from its image or from Debian.
    of_the_image = workflow["jobs"]["versions"]["container"]["image"].removeprefix("python:").partition("-")[0]
    assert {case.python for case in run} <= {*SUITES, of_the_image}


def test_ansible_test_can_load_every_unit_test():
    """It has markers of its own, and lets tests of module_utils import nothing of the controller."""
    assert units.main(["--collect-only"]) == 0
