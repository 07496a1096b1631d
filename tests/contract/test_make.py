# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Every `make` command on the pages reaches a program that understands it.

Each command is typed into a shell, and the real make runs. Stand-ins take the place of the programs and write down their arguments. The tests
check these arguments against the real programs: they must know the options, and the linters, suites and tests that are named must exist.
"""

from __future__ import annotations

import argparse
import functools
import os
import re
import subprocess
import sys
from collections.abc import Callable, Mapping
from pathlib import Path

import pytest
from tools.suites import LINTERS, NOT_QUICK

from bench.__main__ import _parser as bench_parser
from bench.chaos.__main__ import _parser as chaos_parser
from bench.clients import _parser as clients_parser
from lab.__main__ import _parser as lab_parser
from lab.checkout import CHECKOUT
from lab.runners.make import call_recording_scripts, checkout_for_make, environment_of_make, recorded_calls
from lab.runners.manual_pages import PAGES, code_blocks

pytestmark = pytest.mark.tooling

IN_BLOCKS = [command for block in code_blocks() for command in block.commands if command.startswith("make ")]
IN_SENTENCES = [
    command for page in PAGES for command in re.findall(r"`(make [a-z][^`]*)`", (CHECKOUT / page).read_text())
]
COMMANDS = sorted({*IN_BLOCKS, *IN_SENTENCES})
PROGRAMS = ("python", "pytest")
STAGES = ("contract", "timed", "modules", "playbooks")
CI_LINTERS = ("style", "types", "sanity-ci", "lint", "floor", "changelog", "licences")


@pytest.fixture(scope="module")
def typed(tmp_path_factory: pytest.TempPathFactory) -> Mapping[str, list[list[str]]]:
    """The calls that each command made: the name and the arguments of each program."""
    calls = {}
    for number, command in enumerate(COMMANDS):
        folder = tmp_path_factory.mktemp(f"make-{number}-")
        checkout = checkout_for_make(folder, call_recording_scripts(folder / "calls", *PROGRAMS))
        subprocess.run(
            ["bash", "-c", command], cwd=checkout, env=environment_of_make(), check=True, stdout=subprocess.DEVNULL
        )
        calls[command] = recorded_calls(folder / "calls")
    return calls


@functools.cache
def collected(command: tuple[str, ...]) -> None:
    """Check that the command selects tests, and only from the files that it names."""
    words = [word for word in command[1:] if not word.startswith("--numprocesses")]
    ran = subprocess.run(
        [sys.executable, "-m", "pytest", *words, "--collect-only", "--verbosity=-2", "--no-cov", "--assert=plain"],
        cwd=CHECKOUT,
        capture_output=True,
        text=True,
        check=False,
    )
    files = set(re.findall(r"^(tests/\S+?\.py)\b", ran.stdout, re.MULTILINE))
    named = {word for word in words if word.endswith(".py")}
    assert ran.returncode == 0, ran.stdout[-2000:] + ran.stderr[-2000:]
    assert files
    assert not named or files == named


def understood_by_nox(words: list[str]) -> None:
    command = [sys.executable, "-m", "nox", "--list", *words]
    assert "\n* " in subprocess.run(command, cwd=CHECKOUT, capture_output=True, text=True, check=True).stdout
    if "--" not in words[:-1]:
        return
    (name,), handed_on = sessions_in([words]), words[words.index("--") + 1 :]
    assert name == "molecule"
    for scenario in re.findall(r"-s (\S+)", " ".join(handed_on)):
        assert (CHECKOUT / "molecule" / scenario / "molecule.yml").exists()


def understood_by(parser: Callable[[], argparse.ArgumentParser]) -> Callable[[list[str]], object]:
    return lambda words: parser().format_help() if words == ["--help"] else parser().parse_args(words)


UNDERSTOOD_BY: Mapping[tuple[str, ...], Callable[[list[str]], object]] = {
    ("-m", "nox"): understood_by_nox,
    ("-m", "pytest"): lambda words: collected(("pytest", *words)),
    ("-m", "bench"): understood_by(bench_parser),
    ("-m", "bench.chaos"): understood_by(chaos_parser),
    ("-m", "bench.clients"): lambda words: clients_parser().parse_args(words),
    ("-m", "lab"): lambda words: lab_parser().parse_args(words),
}


def program_of(call: list[str]) -> tuple[str, ...]:
    return tuple(call[1:3] if call[1] == "-m" else call[1:2])


@pytest.mark.parametrize("command", COMMANDS)
def test_documented_make_command_calls_existing_program_with_valid_arguments(
    command: str, typed: Mapping[str, list[list[str]]]
) -> None:
    if command == "make help":
        assert typed[command] == []
        return
    setup, *calls = typed[command]
    assert setup[0] == "setup.sh", "set-up comes first"
    assert setup[1:] in (["run"], ["quick"], ["matrix"], ["test"], ["dev"])
    if command == "make setup":
        assert calls == []
        return
    if command == "make pins":
        assert calls[0][:4] == ["python", "-m", "pip", "freeze"]
        return
    assert calls
    for call in calls:
        if call != setup:
            understood(call)


def understood(call: list[str]) -> None:
    program = program_of(call)
    if program in UNDERSTOOD_BY:
        UNDERSTOOD_BY[program](call[1 + len(program) :])
    else:
        path = Path("tests", *program[-1].split("."))
        assert any((CHECKOUT / file).exists() for file in (program[-1], path, path.with_suffix(".py"))), call


def test_make_demo_and_make_lab_install_only_runtime_dependencies(typed: Mapping[str, list[list[str]]]) -> None:
    for command in ("make demo", 'make lab ARGS="--base-port 7000"'):
        assert typed[command][0] == ["setup.sh", "run"]


def test_make_quick_is_set_up_by_pip_alone(typed: Mapping[str, list[list[str]]]) -> None:
    assert typed["make quick"][:-1] == [["setup.sh", "quick"]]


def test_make_test_takes_the_set_up_without_system_packages(typed: Mapping[str, list[list[str]]]) -> None:
    assert typed["make test"][:-1] == [["setup.sh", "test"]]


def test_make_dry_run_starts_no_tests(tmp_path: Path) -> None:
    checkout = checkout_for_make(tmp_path, call_recording_scripts(tmp_path / "calls", *PROGRAMS))
    subprocess.run(
        ["make", "-n", "test-ci", "test-all", "linters", "release"], cwd=checkout, env=environment_of_make(), check=True
    )
    assert recorded_calls(tmp_path / "calls") == []


def run_ci(folder: Path, then: str = "") -> tuple[int, list[list[str]]]:
    """Run `.ci/run` with stand-ins, which end with the shell command `then`. Return its exit code and the calls.

    What it printed is in `folder / "output"`.
    """
    programs = dict(call_recording_scripts(folder / "calls", "python"))
    programs[".cache/venv/bin/python"] += f"\n{then}"
    checkout = checkout_for_make(folder, {**programs, ".ci/run": "", "bin/apt-get": "true"})
    (checkout / ".ci/run").write_text((CHECKOUT / ".ci/run").read_text())
    environment = environment_of_make(PATH=f"{checkout / 'bin'}:{os.environ['PATH']}")
    ran = subprocess.run([checkout / ".ci/run"], env=environment, check=False, capture_output=True)
    (folder / "output").write_bytes(ran.stdout)
    return ran.returncode, recorded_calls(folder / "calls")


def sessions_in(calls: list[list[str]]) -> list[str]:
    """Return the sessions that these calls of nox name."""
    return [name for call in calls for name in " ".join(call).partition(" -s ")[2].partition(" --")[0].split()]


def test_ci_runs_full_setup_all_linters_and_all_test_suites(tmp_path: Path) -> None:
    code, calls = run_ci(tmp_path)
    stages = [f"{stage}-{scope}" for stage in STAGES for scope in ("smoke", "ci")]
    assert (code, calls[0]) == (0, ["setup.sh", "dev"])
    assert sorted(sessions_in(calls)) == sorted([*CI_LINTERS, "coverage", *stages, "molecule-smoke"])


def test_make_test_all_runs_every_linter_stage_and_scenario(typed: Mapping[str, list[list[str]]]) -> None:
    assert sorted(sessions_in(typed["make test-all"])) == sorted([*LINTERS, "coverage", *STAGES, "molecule"])


@pytest.mark.parametrize("failing", ["nothing", "*--check", "*molecule", "*playbooks"])
def test_make_release_releases_only_after_its_arguments_and_all_tests_have_passed(failing, typed, tmp_path):
    programs = dict(call_recording_scripts(tmp_path / "calls", "python"))
    programs[".cache/venv/bin/python"] += f'\ncase "$*" in {failing}) exit 1; esac'
    checkout = checkout_for_make(tmp_path, programs)
    ran = subprocess.run(["make", "release", "VERSION=2.0.0"], cwd=checkout, env=environment_of_make(), check=False)
    release = ["python", "tests/tools/release.py", "2.0.0", "", "--issues=", "--documentation="]
    _setup, *beside, stages = typed["make test-all"]
    after = {
        "nothing": [*beside, stages, release],
        "*--check": [],
        "*molecule": beside,
        "*playbooks": [*beside, stages],
    }
    _setup, check, *calls = recorded_calls(tmp_path / "calls")
    assert (check, sorted(calls)) == ([*release, "--check"], sorted(after[failing]))
    assert (ran.returncode == 0, calls[-1:] == [release]) == (failing == "nothing",) * 2


@pytest.mark.parametrize("failing", ["timed-smoke", "timed-ci", "modules-ci", "sanity"])
def test_ci_fails_if_one_session_fails_and_still_runs_the_others(failing: str, tmp_path: Path) -> None:
    code, calls = run_ci(tmp_path, f'case "$*" in *{failing}*) exit 1; esac')
    assert code == 1
    assert {"timed-smoke", "timed-ci", *CI_LINTERS} <= set(sessions_in(calls))


@pytest.mark.parametrize(
    ("failing", "line"),
    [
        ("modules-ci", "FAILED tests/test_a.py::test_b - assert 1 == 2"),
        ("sanity", "nox > Session sanity failed."),
    ],
)
def test_the_last_lines_of_ci_name_what_failed(failing: str, line: str, tmp_path: Path) -> None:
    run_ci(tmp_path, f'seq 100; case "$*" in *{failing}*) echo "{line}" >&2; exit 1; esac')
    assert line in (tmp_path / "output").read_text().splitlines()[-5:]


def test_green_ci_reports_a_restarted_lab_in_its_last_lines(tmp_path: Path) -> None:
    line = "deployment.py:1: RuntimeWarning: the lab failed to start, and is started once more: port 1 is in use"
    code, _calls = run_ci(tmp_path, f'case "$*" in *modules-smoke*) echo "{line}"; esac; seq 100')
    assert code == 0
    assert line in (tmp_path / "output").read_text().splitlines()[-5:]


def test_paths_excluded_from_quick_tests_exist() -> None:
    assert [path for path in NOT_QUICK if not (CHECKOUT / path).exists()] == []
