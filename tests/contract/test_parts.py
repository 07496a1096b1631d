# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Every linter, test, scenario and case of the matrix belongs to a part. All parts run every night, and before we publish."""

from __future__ import annotations

import re
import subprocess
import sys
from itertools import pairwise
from typing import Any

import pytest
import yaml
from tools import parts, scenarios
from tools.matrix import CASES, ENDS
from tools.parts import PARTS
from tools.suites import LINTERS, SUITES, UNIT, Pytest

from lab.checkout import CHECKOUT, tracked_files

pytestmark = [pytest.mark.tooling, pytest.mark.ci]

STEPS = [step for steps in PARTS.values() for step in steps]


def run_with(markers: str, file: str, prefix: str = "") -> int:
    """How many steps run the tests of a file that have these markers: outside the matrix, or in the parts with this prefix."""
    names = [name for name in PARTS if (name.startswith(prefix) if prefix else not name.startswith("versions-"))]
    chosen = [step for name in names for step in PARTS[name] if isinstance(step, Pytest) and step.markers == markers]
    return sum(any(file == path or file.startswith(f"{path}/") for path in step.paths) for step in chosen)


def workflow(name: str) -> dict[str, Any]:
    return yaml.load((CHECKOUT / ".github/workflows" / name).read_text(), yaml.BaseLoader)


def test_every_test_file_runs_in_exactly_one_nightly_job() -> None:
    files = [str(path.relative_to(CHECKOUT)) for path in tracked_files(CHECKOUT, "tests/*.py")]
    files = [file for file in files if file.rpartition("/")[2].startswith("test_")]
    plays = "".join(path.read_text() for path in tracked_files(CHECKOUT, "molecule/*/converge.yml"))
    by_plays = re.findall(r"-m pytest .* (tests/\S+)", plays)
    timed = [file for file in files if "pytest.mark." + "timed" in (CHECKOUT / file).read_text()]
    assert len(files) > len(timed) > 5
    assert [file for file in files if run_with("not timed", file) + (file in by_plays) != 1] == []
    assert [file for file in timed if run_with("timed", file) != 1] == []


def test_no_part_of_the_integration_tests_is_empty() -> None:
    """Without a file, pytest would run the unit tests in its place."""
    assert [name for name, files in parts.FILES.items() if not files] == []


def test_every_molecule_scenario_runs_in_exactly_one_nightly_job() -> None:
    named = [name for step in STEPS for name in scenarios.scenarios_of(step.words()[2:] or ["none"])]
    by_option = [value for step in STEPS for word, value in pairwise(step.words()) if word == "-s"]
    assert sorted([*named, *by_option]) == sorted(scenarios.scenarios_of(["all"]))


def test_nightly_jobs_cover_whole_version_matrix() -> None:
    assert set(CASES) <= {step.case for step in STEPS}


def test_each_python_runs_all_unit_tests() -> None:
    whole = [step.case for step in STEPS if step.words() == UNIT.words()]
    assert {case.python for case in whole} == {case.python for case in CASES}


def test_the_unit_tests_that_run_once_for_each_python_do_not_import_ansible() -> None:
    code = "import sys, pytest; sys.modules['ansible'] = None; sys.exit(pytest.main())"
    words = [sys.executable, "-c", code, "--collect-only", "-qq", *parts.WITHOUT_ANSIBLE]
    collected = subprocess.run(words, cwd=CHECKOUT, capture_output=True, text=True, check=False)
    assert collected.returncode == 0, collected.stdout + collected.stderr


@pytest.mark.parametrize("end", [case.name for case in ENDS])
def test_oldest_and_newest_matrix_versions_run_role_tests(end: str) -> None:
    files = [str(path.relative_to(CHECKOUT)) for path in CHECKOUT.glob("tests/integration/roles/test_*.py")]
    left_out = [file for file in files if run_with("not timed", file, f"versions-{end}") != 1]
    assert left_out == ["tests/integration/roles/test_floor.py"]


def test_nightly_jobs_include_linters_and_fault_injection_runs() -> None:
    assert [step for steps in (*LINTERS.values(), SUITES["servers"]) for step in steps if step not in STEPS] == []
    assert {"bench.chaos", "--kills", "bench.outages"} <= {word for step in STEPS for word in step.words()}


def test_nightly_workflow_schedules_all_test_jobs() -> None:
    nightly = workflow("nightly.yml")
    job = nightly["jobs"]["part"]
    assert nightly["on"]["schedule"][0]["cron"].endswith(" * * *")
    assert job["strategy"]["matrix"]["part"] == list(PARTS)
    assert job["steps"][-1]["run"] == "make part PART=${{ matrix.part }}"
    assert job["steps"][-1]["env"]["CI"] == "true", "nothing may be skipped"


def test_publishing_waits_for_ci_and_nightly_workflows() -> None:
    jobs = workflow("publish.yml")["jobs"]
    called = [jobs[name]["uses"].rpartition("/")[2] for name in jobs["publish"]["needs"]]
    assert called == ["test.yml", "nightly.yml"]
    assert all("workflow_call" in workflow(name)["on"] for name in called)
    assert workflow("test.yml")["jobs"]["test"]["steps"][-1]["run"] == ".ci/run"


def test_contributing_names_existing_parts_for_every_private_package() -> None:
    table = (CHECKOUT / "CONTRIBUTING.md").read_text().split("### Which part to run")[1].split("\n## ")[0]
    rows = re.findall(r"^\| (`.*) \| (.*) \|$", table, re.MULTILINE)
    folders, named = (set(" ".join(column).split("`")[1::2]) for column in zip(*rows, strict=True))
    assert {path.name for path in CHECKOUT.glob("plugins/*_utils/_[a-z]*")} <= folders
    assert set(parts.FILES) <= named <= set(PARTS)
