# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The cases of the version matrix, and how one is tested. noxfile.py makes a session of each case.

The oldest and the newest case run the unit tests once more, as others do: by ansible-test units, on what git tracks. They also run the tests of all
roles, of the ad-hoc commands and of the jobs of AWX. A short run, which `-t ends` makes, leaves out the tests marked `exhaustive` and ansible-test.

The interpreters are Debian's, unpacked below .cache/interpreters. This needs no root, and changes nothing else on the machine. Debian has
no Python 3.12: that of conda-forge is used, which needs micromamba. Without it these cases are skipped.
"""

from __future__ import annotations

import os
import re
import tempfile
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from lab.errors import NotAvailableError
from lab.interpreters import interpreter, make_environment, run_logged
from lab.tracked import copy_tracked

ROOT = Path(__file__).resolve().parents[2]
CACHE = ROOT / ".cache" / "matrix"
PINS = ROOT / "requirements" / "constraints.txt"

QUIET = "cryptography<51"
"""With a newer one, each command of Ansible prints a warning: ansible-core imports what cryptography 51 deprecates."""
# The tests themselves need these packages. The versions of ansible-core and redis-py come from the case.
TEST_TOOLS = (
    "pytest>=9,<10",
    "pytest-cov>=7,<8",
    "pytest-timeout",
    "pytest-xdist",
    "PyYAML",
    QUIET,
    "ansible-runner",
    "hypothesis>=6.100,<7",
    "jinja2",
    "markdown-it-py",
    "mitogen>=0.3.54,<0.4",
    "nox",
    "pip>=25",  # The tests download servers with it.
)
# These integration tests are enough to see that modules and plugins work with real servers.
CORE = (
    "tests/integration/modules/test_topology_info.py",
    "tests/integration/modules/test_failover.py",
    # The versions of ansible-core differ in what they make of the result of a killed module.
    "tests/integration/roles/test_failover.py::test_a_module_that_was_killed_is_run_once_more_which_finishes_and_does_not_move_it_again",
    # They also differ in what they make of the text of the state file.
    "tests/integration/roles/test_rolling.py::test_a_host_whose_servers_do_not_come_back_stops_it_and_it_goes_on_there",
    "tests/integration/inventory",
    "tests/integration/lookup",
)


def _test_files(folder: str, without: Sequence[str]) -> tuple[str, ...]:
    """The files of tests in a folder of the checkout, except those of these names."""
    paths = sorted((ROOT / folder).glob("test_*.py"))
    return tuple(str(path.relative_to(ROOT)) for path in paths if path.name not in without)


OF_ROLES = (
    # test_floor.py brings its own ansible-core.
    *_test_files("tests/integration/roles", without=("test_floor.py",)),
    "tests/integration/releases/test_plays_of_releases.py",
    "tests/integration/ad_hoc",
    "tests/integration/awx/test_jobs.py",
)
"""The tests that run playbooks and commands as users do. They mostly wait, so five run at once."""
TESTS_OF_TOOLS = (
    "test_artifact.py",
    "test_docs_site.py",
    "test_parts.py",
    "test_promises.py",
    "test_reference_pages.py",
    "test_release.py",
)
"""Contract tests of the tools that check, show and release the collection. They need the ansible-core of the set-up, so no case runs their tests."""
CONTRACT = _test_files("tests/contract", without=TESTS_OF_TOOLS)
NEWEST = ">=6.1,<9"


def suites(also: str) -> tuple[tuple[str, ...], ...]:
    """The suites that a case runs, one after the other, because tests with real servers depend on time. `also` ends their choice of markers."""
    return (
        ("-m", f"not timed{also}", "tests/unit"),
        ("-m", f"not timed{also}", *CONTRACT),
        ("--dist=loadfile", "-m", f"not timed{also}", *CORE),
        ("--numprocesses=0", "-m", f"timed{also}", *CORE),
    )


@dataclass(frozen=True)
class Case:
    """One line of the matrix. Modules and plugins load `redis_py`. The tests themselves always use the newest version.

    redis-py 3.5 cannot be imported by Python 3.12 and later.
    """

    python: str
    core: str
    redis_py: str = NEWEST

    @property
    def label(self) -> str:
        return f"python-{self.python} ansible-core-{self.core} redis-py-{'newest' if self.redis_py == NEWEST else self.redis_py}"

    @property
    def core_requirement(self) -> str:
        return f"ansible-core=={self.core}.*"

    @property
    def redis_requirement(self) -> str:
        return f"redis{self.redis_py}" if self.redis_py == NEWEST else f"redis=={self.redis_py}.*"


CASES = (
    Case("3.11", "2.16", "3.5.3"),
    Case("3.11", "2.17"),
    Case("3.11", "2.18", "4.3.4"),
    Case("3.11", "2.19", "6.1"),
    Case("3.11", "2.19"),
    Case("3.12", "2.20"),
    Case("3.12", "2.21"),
    Case("3.13", "2.20"),
    Case("3.13", "2.21", "4.3.4"),
    Case("3.13", "2.22"),
    Case("3.14", "2.20"),
    Case("3.14", "2.21"),
    Case("3.14", "2.22"),
)
ENDS = (CASES[0], CASES[-1])
"""The oldest and the newest case."""


@dataclass(frozen=True)
class Outcome:
    """How a case ended (`passed`, `failed` or `skipped`), and why."""

    case: Case
    ended: str
    detail: str


def environment_of(case: Case, log: Path) -> tuple[Path, Path]:
    """The environment for the tests, and the environment for the modules.

    Raises:
        NotAvailableError: One of them cannot be had.
    """
    tests = environment_of_tests(case, log)
    modules = CACHE / "environments" / f"modules-{case.python}-{case.core}-{case.redis_requirement}"
    requirements = (case.core_requirement, case.redis_requirement, QUIET)
    make_environment(requirements, modules, interpreter(case.python, log), log)
    return tests, modules


def environment_of_tests(case: Case, log: Path) -> Path:
    """The environment for the tests.

    Raises:
        NotAvailableError: It cannot be had.
    """
    folder = CACHE / "environments" / f"tests-{case.python}-{case.core}"
    requirements = (case.core_requirement, f"redis{NEWEST}", *TEST_TOOLS)
    make_environment(requirements, folder, interpreter(case.python, log), log, PINS)
    return folder


def variables(tests: Path, modules: Path) -> dict[str, str]:
    """The environment variables for the tests. Programs come from `tests`. Ansible and the modules run with the Python of `modules`."""
    return {
        "PATH": os.pathsep.join([str(tests / "bin"), os.environ.get("PATH", os.defpath)]),
        "PYTHONPATH": os.pathsep.join([str(ROOT / "tests"), str(ROOT / ".cache" / "collections")]),
        "REDIS_HA_LAB_PYTHON": str(modules / "bin" / "python"),
        "REDIS_HA_LAB_NO_DEPRECATIONS": "1",
    }


def judge(case: Case, *, is_short: bool = False) -> Outcome:
    """Make the environments of a case, and run the tests in them."""
    log = CACHE / "logs" / f"{case.label.replace(' ', '_')}.log"
    log.parent.mkdir(parents=True, exist_ok=True)
    log.unlink(missing_ok=True)
    try:
        tests, modules = environment_of(case, log)
    except NotAvailableError as error:
        return Outcome(case, "skipped", str(error))
    environment = variables(tests, modules)
    pytest = (tests / "bin" / "python", "-m", "pytest", "-q", "--numprocesses=2")
    also = " and not exhaustive" if is_short else ""
    codes = [run_logged([*pytest, *words], log, environment) for words in suites(also)]
    detail = _counted_in(log)
    if case in ENDS:
        of_roles, by_others = (log.with_name(f"{log.stem}.{part}.log") for part in ("roles", "units"))
        of_roles.unlink(missing_ok=True)
        # Some of these tests import the lab beside Ansible, and the lab needs the newest redis-py.
        words = ("--numprocesses=5", "-m", f"not timed{also}", *OF_ROLES)
        codes.append(run_logged([*pytest, *words], of_roles, variables(tests, tests)))
        detail += f"; of the roles {_counted_in(of_roles)}"
        if not is_short:
            codes.append(run_units(case.python, tests, by_others))
            detail += f"; by ansible-test units {_counted_in(by_others)}"
    return Outcome(case, "failed" if any(codes) else "passed", detail)


def _counted_in(log: Path) -> str:
    return counted(log.read_text()) or f"no test ran, see {log.relative_to(ROOT)}"


def run_units(python: str, tests: Path, log: Path, *words: str) -> int:
    """Run `ansible-test units` on a copy of what git tracks, in such a folder as ansible-test demands. Return its exit code.

    Args:
        python: The version of the Python that the tests run with.
        tests: The environment that holds this Python, ansible-test and what the tests need.
        log: The file for the output.
        words: Further words for ansible-test, for example the names of tests.
    """
    log.unlink(missing_ok=True)
    with tempfile.TemporaryDirectory(prefix="units-") as folder:
        target = Path(folder) / "ansible_collections" / "redis_ha" / "sentinel"
        copy_tracked(target)
        environment = {
            "PATH": os.pathsep.join([str(tests / "bin"), os.environ.get("PATH", os.defpath)]),
            # The environment of this program sets these for the ansible-core of this checkout.
            "ANSIBLE_HOME": str(Path(folder) / "home"),
            "ANSIBLE_COLLECTIONS_PATH": folder,
            "PYTHONPATH": "",
        }
        command: list[str | Path] = [
            tests / "bin" / "ansible-test",
            "units",
            "--local",
            "--python",
            python,
            "--color",
            "no",
            *words,
        ]
        return run_logged(command, log, environment, folder=target)


def counted(text: str) -> str:
    """The sums of pytest's closing lines, for example `812 passed, 3 skipped`. Empty if there is no such line."""
    lines = r"^(?=.*\b(?:passed|failed|errors?)\b)=* ?(.*) in [0-9.]+s.*$"
    closing = re.findall(lines, text, re.MULTILINE)
    counts: Counter[str] = Counter()
    for number, word in re.findall(r"(\d+) (\w+)", "\n".join(closing)):
        counts[word.removesuffix("s") if word.startswith("error") else word] += int(number)
    return ", ".join(f"{number} {word}" for word, number in counts.items())
