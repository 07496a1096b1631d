# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the linters look at, which versions they use, and what the output says if a linter cannot run."""

from __future__ import annotations

import subprocess
from pathlib import Path
from unittest.mock import Mock

import pytest
import yaml
from tools import sanity, suites
from tools.matrix import CASES, Case
from tools.sanity import Core, ends

from lab.errors import SKIPPED_FILE, NotAvailableError
from lab.runners.interpreters import FLOOR

pytestmark = pytest.mark.tooling

ROOT = Path(__file__).resolve().parents[2]
MISSING = NotAvailableError("there is no such Python")


def test_sanity_takes_the_oldest_core_that_is_promised_and_the_newest_that_is_supported() -> None:
    oldest, newest = ends(CASES)
    promised = yaml.safe_load((ROOT / "meta/runtime.yml").read_text())["requires_ansible"]
    assert promised == f">={oldest.version}.0"
    assert newest.version == CASES[-1].core


def test_ansible_core_versions_are_sorted_numerically() -> None:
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
def test_sanity_prefers_current_python_if_ansible_core_supports_that_version(in_use: str, taken: str) -> None:
    assert Core("2.21", ("3.12", "3.13", "3.14", "3.15")).python(in_use) == taken


def test_oldest_python_for_sanity_matches_declared_python_requires() -> None:
    promised = yaml.safe_load((ROOT / "tests/config.yml").read_text())["modules"]["python_requires"]
    assert promised == f">={FLOOR}"


@pytest.mark.parametrize("ci", [False, True], ids=["elsewhere", "in CI"])
def test_unavailable_ansible_core_is_skipped_with_reason_locally_and_fails_in_ci(
    ci: bool, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("CI", "true" if ci else "")
    noted = tmp_path / "skipped"
    noted.touch()
    monkeypatch.setenv(SKIPPED_FILE, str(noted))
    monkeypatch.setattr(sanity, "judge", Mock(side_effect=MISSING))
    assert sanity.passes(Core("2.21", ("3.13",)), Path("archive"), ()) is not ci
    assert noted.read_text() == ("" if ci else f"ansible-core 2.21: {MISSING}\n")


@pytest.mark.ci
def test_every_shell_script_is_linted() -> None:
    listed = subprocess.run(["git", "ls-files", "-z"], cwd=ROOT, check=True, capture_output=True, text=True).stdout
    scripts = {
        name
        for name in filter(None, listed.split("\0"))
        # A template is no script before Ansible has filled it in.
        if "/templates/" not in name and (ROOT / name).is_file() and _runs_in_a_shell(ROOT / name)
    }
    assert scripts == set(suites.SCRIPTS)


def _runs_in_a_shell(path: Path) -> bool:
    with path.open("rb") as file:
        first = file.readline()
    return first.startswith(b"#!") and first.rstrip().endswith(b"sh")


def test_sanity_wrapper_forwards_extra_arguments_to_ansible_test(monkeypatch: pytest.MonkeyPatch) -> None:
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
