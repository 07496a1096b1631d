# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Every test is in `make test-all`, or in the matrix or a campaign. All of these run every night, and before we publish."""

from __future__ import annotations

import re
import subprocess
import sys
from typing import Any

import pytest
import yaml
from _pytest.mark.expression import Expression
from tools.matrix import CASES, ENDS
from tools.matrix_tests import STEPS_BY_CASE, WITHOUT_ANSIBLE
from tools.suites import FURTHER, STAGES, SUITES, UNIT, Pytest

from lab.checkout import CHECKOUT, tracked_files

pytestmark = [pytest.mark.tooling, pytest.mark.ci]

STEPS = [step for steps in STEPS_BY_CASE.values() for step in steps]
OF_TEST_ALL = [step for name in ("coverage", "contract", *STAGES) for step in SUITES[name]]


def runs(steps: list[Any], file: str, *markers: str) -> int:
    """How many of these steps run a test of a file that has these markers."""
    return sum(
        file.startswith(tuple(step.paths)) and Expression.compile(step.markers).evaluate(lambda name: name in markers)
        for step in steps
        if isinstance(step, Pytest) and f"--ignore={file}" not in step.options
    )


def workflow(name: str) -> dict[str, Any]:
    return yaml.load((CHECKOUT / ".github/workflows" / name).read_text(), yaml.BaseLoader)


def test_every_test_file_runs_exactly_once_in_test_all_or_as_a_slow_test() -> None:
    files = [str(path.relative_to(CHECKOUT)) for path in tracked_files(CHECKOUT, "tests/*.py")]
    files = [file for file in files if file.rpartition("/")[2].startswith("test_")]
    plays = "".join(path.read_text() for path in tracked_files(CHECKOUT, "molecule/*/converge.yml"))
    by_plays = re.findall(r"-m pytest .* (tests/\S+)", plays)
    timed = [file for file in files if "pytest.mark." + "timed" in (CHECKOUT / file).read_text()]
    assert len(files) > len(timed) > 5
    assert [file for file in files if runs([*OF_TEST_ALL, *SUITES["slow"]], file) + (file in by_plays) != 1] == []
    assert [file for file in timed if runs(OF_TEST_ALL, file, "timed") != 1] == []


@pytest.mark.parametrize("markers", [(), ("timed",), ("playbook",), ("timed", "playbook"), ("ci",), ("smoke",)])
def test_integration_test_runs_either_in_test_all_or_in_the_matrix(markers: tuple[str, ...]) -> None:
    file = "tests/integration/roles/test_any.py"
    assert [runs(steps, file, *markers) for steps in (OF_TEST_ALL, FURTHER)] == [1, 0]
    assert [runs(steps, file, *markers, "nightly") for steps in (OF_TEST_ALL, FURTHER)] == [0, 1]


def test_matrix_runs_every_case() -> None:
    assert set(CASES) <= {step.case for step in STEPS}


def test_each_python_runs_all_unit_tests() -> None:
    whole = [step.case for step in STEPS if step.words() == UNIT.words()]
    assert {case.python for case in whole} == {case.python for case in CASES}


def test_the_unit_tests_that_run_once_for_each_python_do_not_import_ansible() -> None:
    code = "import sys, pytest; sys.modules['ansible'] = None; sys.exit(pytest.main())"
    words = [sys.executable, "-c", code, "--collect-only", "-qq", *WITHOUT_ANSIBLE]
    collected = subprocess.run(words, cwd=CHECKOUT, capture_output=True, text=True, check=False)
    assert collected.returncode == 0, collected.stdout + collected.stderr


@pytest.mark.parametrize("end", [case.name for case in ENDS])
def test_oldest_and_newest_matrix_versions_run_role_tests(end: str) -> None:
    files = [str(path.relative_to(CHECKOUT)) for path in CHECKOUT.glob("tests/integration/roles/test_*.py")]
    left_out = [file for file in files if runs(STEPS_BY_CASE[end], file) != 1]
    assert left_out == ["tests/integration/roles/test_floor.py"]


def test_nightly_workflow_runs_all_tests_the_campaigns_and_the_whole_matrix() -> None:
    nightly = workflow("nightly.yml")
    job = nightly["jobs"]["test"]
    targets = job["strategy"]["matrix"]["target"]
    tags = [tag for target in targets for found in re.findall(r'"-t (.*)"', target) for tag in found.split()]
    assert nightly["on"]["schedule"][0]["cron"].endswith(" * * *")
    assert {"test-all", "mutants", "slow", "chaos", "chaos CHAOS_ARGS=--kills", "outages"} <= set(targets)
    assert sorted(tags) == sorted({"servers", *(name.split("-")[1] for name in STEPS_BY_CASE)})
    assert job["steps"][-1]["run"] == "make ${{ matrix.target }}"
    assert job["steps"][-1]["env"]["CI"] == "true", "nothing may be skipped"


def test_publishing_waits_for_ci_and_nightly_workflows() -> None:
    jobs = workflow("publish.yml")["jobs"]
    called = [jobs[name]["uses"].rpartition("/")[2] for name in jobs["publish"]["needs"]]
    assert called == ["test.yml", "nightly.yml"]
    assert all("workflow_call" in workflow(name)["on"] for name in called)
    assert workflow("test.yml")["jobs"]["test"]["steps"][-1]["run"] == ".ci/run"
