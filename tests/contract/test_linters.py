# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the linters look at, which versions they use, and what the output says if a linter cannot run."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from tools import check, sanity
from tools.matrix import CASES, Case
from tools.sanity import Core, ends

from lab.errors import NotAvailableError
from lab.interpreters import FLOOR

pytestmark = pytest.mark.tooling

ROOT = Path(__file__).resolve().parents[2]
MISSING = NotAvailableError("there is no such Python")


def test_sanity_takes_the_oldest_core_that_is_promised_and_the_newest_that_is_supported() -> None:
    oldest, newest = ends(CASES)
    promised = yaml.safe_load((ROOT / "meta/runtime.yml").read_text())["requires_ansible"]
    assert promised == f">={oldest.version}.0"
    assert newest.version == CASES[-1].core


def test_versions_are_numbers() -> None:
    cases = (Case("3.9", "2.9"), Case("3.12", "2.21"), Case("3.13", "2.21"), Case("3.13", "2.20"))
    assert ends(cases) == (
        Core("2.9", ("3.9",)),
        Core("2.21", ("3.12", "3.13")),
    )


@pytest.mark.parametrize(
    ("in_use", "taken"),
    [
        pytest.param("3.12", "3.12", id="the one in use"),
        pytest.param("3.11", "3.14", id="the newest that Debian has"),
    ],
)
def test_a_core_runs_with_the_python_in_use_if_it_may(in_use: str, taken: str) -> None:
    assert Core("2.21", ("3.12", "3.13", "3.14", "3.15")).python(in_use) == taken


def test_modules_are_also_compiled_and_imported_with_the_oldest_python_that_is_promised() -> None:
    promised = yaml.safe_load((ROOT / "tests/config.yml").read_text())["modules"]["python_requires"]
    assert promised == f">={FLOOR}"


@pytest.mark.parametrize("ci", [False, True], ids=["elsewhere", "in CI"])
def test_a_core_that_cannot_be_had_is_skipped_in_words_and_fails_in_ci(
    ci: bool, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("CI", "true" if ci else "")
    program = tmp_path / "judge.py"
    program.write_text(
        "import sys\nfrom pathlib import Path\nfrom lab.errors import NotAvailableError\nfrom tools import sanity\n"
        f"def judge(*_words):\n    raise NotAvailableError({str(MISSING)!r})\n"
        "sanity.judge = judge\n"
        "sys.exit(not sanity.passes(sanity.Core('2.21', ('3.13',)), Path('archive'), ()))\n"
    )
    monkeypatch.setitem(check.LINTERS, "sanity", ((sys.executable, str(program)),))
    monkeypatch.setenv("PYTHONPATH", str(ROOT / "tests"))
    result = check.run_linter("sanity")
    assert result.passed is not ci
    assert str(MISSING) in result.output
    told = f"ansible-core 2.21: {MISSING}; then run `make sanity`, or run it on another machine"
    assert result.skipped == (() if ci else (told,))
    assert ("skipped in sanity: " in str(result)) is not ci


def test_the_unit_tests_run_beside_a_suite_that_waits_and_their_failure_is_shown(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> None:
    """The two suites write and read a named pipe, so neither can end without the other."""
    pipe = tmp_path / "pipe"
    os.mkfifo(pipe)
    monkeypatch.setitem(check.SUITES, "unit", ("sh", "-c", f"cat {pipe}; exit 1", "tests/unit"))
    monkeypatch.setitem(check.SUITES, "contract", ("sh", "-c", f"echo one has failed >{pipe}", "tests/contract"))
    results = check.run_all(["unit", "contract"], [])
    assert [(result.name, result.passed) for result in results] == [("unit", False), ("contract", True)]
    assert "---- unit ----\none has failed\n" in capfd.readouterr().out


def test_the_linters_that_outlast_the_suites_run_in_parallel(tmp_path, monkeypatch, capfd):
    """The two linters write and read a named pipe, so neither can end without the other."""
    pipe = tmp_path / "pipe"
    os.mkfifo(pipe)
    monkeypatch.setattr(os, "cpu_count", lambda: 2)
    monkeypatch.setitem(check.SUITES, "contract", ("true", "tests/contract"))
    monkeypatch.setitem(check.LINTERS, "lint", (("sh", "-c", f"cat {pipe}; exit 1"),))
    monkeypatch.setitem(check.LINTERS, "docs", (("sh", "-c", f"echo one has failed >{pipe}"),))
    results = check.run_all(["docs", "lint", "contract"], [])
    assert [(result.name, result.passed) for result in results] == [("lint", False), ("docs", True), ("contract", True)]
    assert "---- lint ----\none has failed\n" in capfd.readouterr().out


def test_only_one_linter_competes_with_the_suites(tmp_path, monkeypatch):
    """The suite ends only after a linter has written to the pipe, and the unit tests keep the first thread from the linters until then."""
    first, second = tmp_path / "first", tmp_path / "second"
    os.mkfifo(first)
    os.mkfifo(second)
    monkeypatch.setattr(os, "cpu_count", lambda: 2)
    monkeypatch.setitem(check.SUITES, "contract", ("sh", "-c", f"cat {first} >{second}", "tests/contract"))
    monkeypatch.setitem(check.SUITES, "unit", ("sh", "-c", f"cat {second}", "tests/unit"))
    monkeypatch.setitem(check.LINTERS, "docs", (("sh", "-c", f"nice | tee {first}"),))
    results = {result.name: result for result in check.run_all(["docs", "unit", "contract"], [])}
    assert results["docs"].output == "19\n"


def test_every_script_of_bash_is_linted() -> None:
    listed = subprocess.run(["git", "ls-files", "-z"], cwd=ROOT, check=True, capture_output=True, text=True).stdout
    scripts = {
        name
        for name in filter(None, listed.split("\0"))
        # A template is no script before Ansible has filled it in.
        if "/templates/" not in name and (ROOT / name).is_file() and _runs_in_a_shell(ROOT / name)
    }
    assert scripts == set(check.SCRIPTS)


def _runs_in_a_shell(path: Path) -> bool:
    with path.open("rb") as file:
        first = file.readline()
    return first.startswith(b"#!") and first.rstrip().endswith(b"sh")


def test_the_words_for_ansible_test_reach_it(monkeypatch: pytest.MonkeyPatch) -> None:
    asked: list[tuple[str, list[str]]] = []

    def judge(core: Core, archive: Path, words: list[str]) -> int:
        assert archive.is_file()
        asked.append((core.version, words))
        return 0

    monkeypatch.setattr(sanity, "judge", judge)
    oldest, newest = (core.version for core in ends(CASES))
    assert sanity.main(["--only", newest, "--", "--test", "pylint"]) == 0
    assert sanity.main([]) == 0
    assert asked == [(newest, ["--test", "pylint"]), (oldest, []), (newest, [])]
