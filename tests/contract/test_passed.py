# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""`make test-all` can be stopped and continued, and its record says what is left."""

from __future__ import annotations

import shlex
import subprocess
import sys

import pytest
from tools import passed, scenarios
from tools.suites import LINTERS, STAGES

from lab.runners.make import call_recording_scripts, checkout_for_make, environment_of_make, recorded_calls

pytestmark = pytest.mark.tooling

CONFTEST = """
from tools import passed

def pytest_configure(config):
    config.pluginmanager.register(passed.Remember(passed.Record("record"), lambda name: name.partition("::")[0]))
"""
TESTS = """
import pathlib, pytest

@pytest.mark.parametrize("name", {names})
def test_it(name):
    with open("ran", "a") as file:
        print(name, file=file)
    assert name != "flaky" or pathlib.Path("mended").exists()
"""


@pytest.mark.ci
@pytest.mark.parametrize("processes", [0, 2])
def test_second_call_runs_only_the_files_with_a_test_that_has_not_passed(tmp_path, processes):
    (tmp_path / "conftest.py").write_text(CONFTEST)
    (tmp_path / "test_a.py").write_text(TESTS.format(names=["good"]))
    (tmp_path / "test_b.py").write_text(TESTS.format(names=["fellow", "flaky"]))
    record = passed.Record(str(tmp_path / "record"))

    def call():
        (tmp_path / "ran").write_text("")
        status = subprocess.run(
            [sys.executable, "-m", "pytest", f"-n{processes}"], cwd=tmp_path, check=False
        ).returncode
        return status, sorted((tmp_path / "ran").read_text().split())

    assert call() == (1, ["fellow", "flaky", "good"])
    assert record.summary().endswith("Left: 1\n  test_b.py::test_it[flaky]")
    (tmp_path / "mended").touch()
    assert (call(), call()) == ((0, ["fellow", "flaky"]), (0, []))
    assert record.summary().endswith("Failed before it passed: 1\n  test_b.py::test_it[flaky]\nSkipped: 0\nLeft: 0")


@pytest.mark.ci
@pytest.mark.parametrize(
    ("changed", "left"),
    [("plugins", set()), ("tests/a.py", {"molecule"}), ("galaxy.yml", {"molecule", "tests/a.py::test"})],
)
def test_change_voids_only_what_depends_on_it(tmp_path, monkeypatch, changed, left):
    monkeypatch.setattr(passed, "digest", lambda *_paths: "old")
    passed.Record(str(tmp_path)).note("passed", "molecule", "lint", "tests/a.py::test")
    monkeypatch.setattr(passed, "digest", lambda *paths: "new" if {changed, "."} & set(paths) else "old")
    assert passed.Record(str(tmp_path)).passed() == left


@pytest.mark.ci
@pytest.mark.parametrize(
    ("left", "changed", "due"),
    [
        ([], "", {"nat", "site"}),
        (["a container"], "", {"tls", "nat", "site"}),
        ([], "molecule/nat", {"nat", "site"}),
        ([], "molecule/tls", {"tls", "nat", "site"}),
        ([], "molecule/shared", {"tls", "nat", "site"}),
    ],
)
def test_only_the_scenarios_that_have_not_passed_as_they_are_now_stay_due(tmp_path, monkeypatch, left, changed, due):
    monkeypatch.setattr(passed, "digest", lambda *_paths: "old")
    record = passed.Record(str(tmp_path))
    scenarios.remember(scenarios.Run(failed={"tls": False, "nat": True}, left=left), record)
    monkeypatch.setattr(passed, "digest", lambda *paths: "new" if changed in paths else "old")
    assert scenarios.still_due({"tls", "nat", "site"}, record) == due


def test_make_release_runs_only_what_the_record_lacks_and_says_what_is_left(tmp_path):
    programs = dict(call_recording_scripts(tmp_path / "calls", "python", "pytest", "mypy"))
    programs[".cache/venv/bin/mypy"] += "; exit 1"
    only_nox = f'[ "$2" != nox ] || exec {shlex.quote(sys.executable)} "$@"\n'
    programs[".cache/venv/bin/python"] = only_nox + programs[".cache/venv/bin/python"]
    checkout = checkout_for_make(tmp_path, programs)
    record = passed.Record(str(checkout / ".cache/pytest/d/passed"))
    record.note("passed", *LINTERS.keys() - {"types"}, "molecule", "coverage", "contract")

    def release():
        (tmp_path / "calls").write_text("")
        command = ["make", "release", "VERSION=2.0.0"]
        ran = subprocess.run(command, cwd=checkout, env=environment_of_make(), capture_output=True, check=False)
        return ran.returncode, [call[0] for call in recorded_calls(tmp_path / "calls")[2:]], ran.stdout.decode()

    status, calls, output = release()
    assert (status, calls, "\n  ".join(["Left: 4", "types", *STAGES]) in output) == (2, ["mypy"], True), output
    record.note("passed", "types")
    status, calls, output = release()
    assert (status, calls, "Left: 0" in output) == (0, [*["pytest"] * len(STAGES), "python"], True), output
