# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Every linter, test, scenario and case of the matrix belongs to a part. All parts run every night, and before we publish."""

from __future__ import annotations

import re
from collections.abc import Iterator
from itertools import pairwise
from typing import Any

import pytest
import yaml
from tools import check, noxfile, parts, scenarios
from tools.matrix import CASES
from tools.parts import PARTS

from lab.modules import CHECKOUT
from lab.tracked import tracked_files

pytestmark = pytest.mark.tooling


def commands() -> Iterator[check.Command]:
    """The commands of all parts, and those of the suites that these run in full."""
    for command in PARTS.values():
        yield command
        if command[1:3] == ("tests/tools/check.py", "exhaustive"):
            yield from (check.command_of(name, [], "exhaustive") for name in command if name in check.SUITES)


def values_of(option: str) -> list[str]:
    return [value for command in PARTS.values() for word, value in pairwise(command) if word == option]


def run_with(markers: str, file: str) -> int:
    """How many commands run the tests of a file that have these markers."""
    chosen = [command for command in commands() if ("-m", markers) in pairwise(command)]
    return sum(any(file == word or file.startswith(f"{word}/") for word in command) for command in chosen)


def workflow(name: str) -> dict[str, Any]:
    return yaml.load((CHECKOUT / ".github/workflows" / name).read_text(), yaml.BaseLoader)


def test_every_test_is_in_one_part() -> None:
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
    assert [name for name in parts.INTEGRATION if not PARTS[name][-1].endswith(".py")] == []


def test_every_scenario_is_in_one_part() -> None:
    named = [name for command in PARTS.values() for name in scenarios.scenarios_of(command[2:] or ["none"])]
    assert sorted([*named, *values_of("-s")]) == sorted(scenarios.scenarios_of(["all"]))


def test_every_case_of_the_matrix_is_in_a_part() -> None:
    assert [case for case in CASES if not set(noxfile.tags_of(case)) & set(values_of("-t"))] == []


def test_the_linters_and_the_campaigns_are_in_parts() -> None:
    words = {word for command in PARTS.values() for word in command}
    assert {"linters", "servers", "servers-timed", "bench.chaos", "--kills", "bench.outages"} <= words


def test_an_unknown_part_is_refused_with_the_known_ones(capsys: pytest.CaptureFixture[str]) -> None:
    assert parts.main(["role"]) == 2
    assert "there is no part 'role'; name one of linters, " in capsys.readouterr().err


def test_all_parts_run_every_night() -> None:
    nightly = workflow("nightly.yml")
    job = nightly["jobs"]["part"]
    assert nightly["on"]["schedule"][0]["cron"].endswith(" * * *")
    assert job["strategy"]["matrix"]["part"] == list(PARTS)
    assert job["steps"][-1]["run"] == "make part PART=${{ matrix.part }}"
    assert job["steps"][-1]["env"]["CI"] == "true", "nothing may be skipped"


def test_publishing_waits_for_ci_and_for_all_parts() -> None:
    jobs = workflow("publish.yml")["jobs"]
    called = [jobs[name]["uses"].rpartition("/")[2] for name in jobs["publish"]["needs"]]
    assert called == ["test.yml", "nightly.yml"]
    assert all("workflow_call" in workflow(name)["on"] for name in called)
    assert workflow("test.yml")["jobs"]["test"]["steps"][-1]["run"] == ".ci/run"
