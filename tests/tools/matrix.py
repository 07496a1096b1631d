# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The cases of the version matrix, and their environments. matrix_tests.py says which tests each of them runs.

The older interpreters are Debian's, unpacked below .cache/interpreters. This needs no root, and changes nothing else on the machine. Debian has
no Python 3.12: that of conda-forge is used, which needs micromamba. Without it these cases are skipped.
"""

from __future__ import annotations

import os
from dataclasses import dataclass
from pathlib import Path

from lab.runners.interpreters import interpreter, make_environment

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
NEWEST = ">=6.1,<9"


@dataclass(frozen=True)
class Case:
    """One line of the matrix. Modules and plugins load `redis_py`. The tests themselves always use the newest version.

    redis-py 3.5 cannot be imported by Python 3.12 and later.
    """

    python: str
    core: str
    redis_py: str = NEWEST

    @property
    def name(self) -> str:
        return f"{self.python}-{self.core}"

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
    Case("3.15", "2.22"),
)
ENDS = (CASES[0], CASES[-1])
"""The oldest and the newest case."""
OF_DISTRIBUTIONS = Case("3.11", "2.14", "4.3.4")
"""What Debian 12 ships. It is older than `requires_ansible`, so only the status, the checks and a switchover must run."""


def environments_of(case: Case) -> tuple[Path, Path]:
    """The environment for the tests, and the environment for the modules.

    Raises:
        NotAvailableError: One of them cannot be had.
    """
    log = CACHE / "logs" / f"{case.name}.log"
    tests = environment_of_tests(case, log)
    if case.redis_py == NEWEST:
        return tests, tests
    modules = CACHE / "environments" / f"modules-{case.name}-{case.redis_requirement}"
    requirements = (case.core_requirement, case.redis_requirement, QUIET)
    make_environment(requirements, modules, interpreter(case.python, log), log)
    return tests, modules


def environment_of_tests(case: Case, log: Path) -> Path:
    """The environment for the tests.

    Raises:
        NotAvailableError: It cannot be had.
    """
    folder = CACHE / "environments" / f"tests-{case.name}"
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
