# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run all of ansible-test sanity on the archive that is published, with the oldest and the newest supported ansible-core.

    python tests/tools/sanity.py                        both
    python tests/tools/sanity.py --only 2.16            only this ansible-core
    python tests/tools/sanity.py -- --test pylint -v    words after -- go to ansible-test

The archive is made by `ansible-galaxy collection build`, as for Galaxy. It contains no tests of the collection: ruff, mypy and shellcheck judge
these. The tests `compile` and `import` also run with the oldest Python that a managed host may have.

Environments are kept below .cache/sanity, which is also the home folder of ansible-test. If an ansible-core needs another Python than the one in use,
Debian's is taken (see tests/lab/runners/interpreters.py). If that cannot be had, this ansible-core is skipped, and a message says so. With CI=true, that is
a failure.
"""

from __future__ import annotations

import argparse
import ast
import configparser
import os
import re
import subprocess
import sys
import tarfile
import tempfile
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from tools.matrix import CASES, Case

from lab.errors import NotAvailableError, may_skip
from lab.runners.interpreters import FLOOR, SUITES, interpreter, make_environment, pip_for_other_python

ROOT = Path(__file__).resolve().parents[2]
HOME = ROOT / ".cache" / "sanity"
LOG = HOME / "environments.log"

# A bootstrap script for ansible-test, which would fetch its own from a server unless it finds one. It runs the script in each environment that it
# makes, because that has no pip yet. This script installs each package once and then copies it, which takes a tenth of the time.
GET_PIP = """\
import pathlib, shutil, subprocess, sys, sysconfig

words = [word for word in sys.argv[1:] if word not in ("--no-setuptools", "--no-wheel")]
kept = pathlib.Path({home!r}, "-".join([sysconfig.get_python_version()] + [word for word in words if "==" in word]))
part = kept.with_name(kept.name + ".part")
if not kept.exists():
    shutil.rmtree(str(part), ignore_errors=True)
    subprocess.check_call({pip!r} + [sys.executable, "install", "--target", str(part)] + words)
    part.rename(kept)
shutil.copytree(str(kept), sysconfig.get_path("purelib"), dirs_exist_ok=True)
"""
PIP_VERSIONS = ("23_1_2", "25_2")
"""The versions of pip that ansible-test asks for."""
NOT_HANDED_ON = ("ANSIBLE_HOME", "ANSIBLE_COLLECTIONS_PATH", "PYTHONPATH")
"""Variables that are set for the ansible-core of this checkout, and that ansible-test must not see."""


@dataclass(frozen=True)
class Core:
    """A version of ansible-core, and the versions of Python that the matrix tests it with on the controller."""

    version: str
    pythons: tuple[str, ...]

    @property
    def requirement(self) -> str:
        return f"ansible-core=={self.version}.*"

    def python(self, in_use: str) -> str:
        """The version of Python to take: the one in use if it is among `pythons`, else the newest one that Debian has."""
        if in_use in self.pythons:
            return in_use
        return next(filter(SUITES.__contains__, reversed(self.pythons)), self.pythons[0])


def ends(cases: Sequence[Case]) -> tuple[Core, Core]:
    """The oldest and the newest supported ansible-core of the matrix."""
    versions = sorted({case.core for case in cases}, key=lambda core: [int(part) for part in core.split(".")])
    oldest, *_others, newest = (
        Core(version, tuple(dict.fromkeys(case.python for case in cases if case.core == version)))
        for version in versions
    )
    return oldest, newest


def pip_settings() -> configparser.RawConfigParser:
    """The machine's settings of pip, for a file. ansible-test drops pip's environment variables, so the file holds them, too."""
    listing = subprocess.run(
        [sys.executable, "-m", "pip", "config", "list"], check=True, capture_output=True, text=True
    )
    settings = configparser.RawConfigParser()
    settings["global"] = {}
    # pip lets its environment variables win over its files, so they come last here.
    for line in sorted(listing.stdout.splitlines(), key=lambda line: line.startswith(":env:")):
        name, value = line.split("=", 1)
        section, option = name.rsplit(".", 1)
        section = "global" if section == ":env:" else section
        if not settings.has_section(section):
            settings.add_section(section)
        settings.set(section, option, ast.literal_eval(value))
    settings.set("global", "quiet", "2")  # errors only
    return settings


def prepare_home() -> None:
    """Give ansible-test the replacement for its bootstrap script, and the machine's settings of pip.

    Raises:
        NotAvailableError: There is no pip that works for another Python.
    """
    cache = HOME / ".ansible" / "test" / "cache"
    cache.mkdir(parents=True, exist_ok=True)
    for version in PIP_VERSIONS:
        (cache / f"get_pip_{version}.py").write_text(
            GET_PIP.format(home=str(HOME / "pip"), pip=pip_for_other_python(LOG))
        )
    folder = HOME / ".config" / "pip"
    folder.mkdir(parents=True, exist_ok=True)
    with (folder / "pip.conf").open("w") as config:
        pip_settings().write(config)


def take_from_the_index(environment: Path) -> None:
    """Let ansible-test install a release of each tool that it would download by URL, so that the package index is all that it needs.

    ansible-core 2.22 names an archive of dill, for the sake of Python 3.15. The releases of dill do for the Pythons of the matrix.
    """
    for path in environment.glob("lib/*/site-packages/ansible_test/_data/requirements/sanity.*.txt"):
        path.write_text(re.sub(r"^(\S+) @ https://.*$", r"\1", path.read_text(), flags=re.MULTILINE))


def oldest_python() -> Path | None:
    """The Python of the version `FLOOR`. If it cannot be had, it is skipped, and a message says so.

    Raises:
        NotAvailableError: It cannot be had, and may not be skipped.
    """
    try:
        return interpreter(FLOOR, LOG)
    except NotAvailableError as missing:
        skipped = NotAvailableError(f"the tests compile and import with Python {FLOOR}: {missing}")
        if not may_skip(skipped):
            raise skipped from missing
        print(skipped, flush=True)
        return None


def judge(core: Core, archive: Path, words: Sequence[str]) -> int:
    """Run ansible-test of this ansible-core, and return its exit code. The oldest one also compiles and imports with the Python of `FLOOR`.

    Raises:
        NotAvailableError: The ansible-core, or a Python for it, cannot be had here.
    """
    in_use = f"{sys.version_info.major}.{sys.version_info.minor}"
    version = core.python(in_use)
    python = interpreter(version, LOG)
    oldest = oldest_python() if core == ends(CASES)[0] else None
    environment = HOME / f"core-{core.version}"
    make_environment((core.requirement,), environment, python, LOG)
    take_from_the_index(environment)
    prepare_home()
    # ansible-test finds each Python by this path.
    path = [environment / "bin", *([oldest.parent] if oldest else []), os.environ.get("PATH", os.defpath)]
    variables = {
        **{name: value for name, value in os.environ.items() if name not in NOT_HANDED_ON},
        "HOME": str(HOME),
        "PATH": os.pathsep.join(map(str, path)),
    }
    print(f"ansible-core {core.version}, Python {version}:", flush=True)
    with tempfile.TemporaryDirectory(prefix="sanity-") as folder:
        target = Path(folder) / "ansible_collections" / "redis_ha" / "sentinel"
        with tarfile.open(archive) as content:
            content.extractall(target)
        command = [str(environment / "bin" / "ansible-test"), "sanity", "--requirements", "--color", "no"]
        command += ["--target-python", version, *(["--target-python", FLOOR] if oldest else []), *words]
        return subprocess.run(command, cwd=target, env=variables, check=False).returncode


def passes(core: Core, archive: Path, words: Sequence[str]) -> bool:
    """Whether ansible-test finds nothing with this ansible-core. If the ansible-core cannot be had, whether it may be skipped."""
    try:
        return judge(core, archive, words) == 0
    except NotAvailableError as missing:
        skipped = NotAvailableError(f"ansible-core {core.version}: {missing}")
        print(skipped, flush=True)
        return may_skip(skipped)


def main(words: Sequence[str]) -> int:
    """Run ansible-test with one ansible-core after the other. Return 0 if none finds anything."""
    cores = ends(CASES)
    parser = argparse.ArgumentParser(prog="sanity.py", description="Runs ansible-test sanity on what is published.")
    parser.add_argument("--only", choices=[core.version for core in cores], help="with this ansible-core alone")
    parser.add_argument("words", nargs="*", help="for ansible-test, after --")
    options = parser.parse_args(words)
    # With more than one core, ansible-core 2.16 spreads pylint over processes. Each of them reads all imports again.
    os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})
    with tempfile.TemporaryDirectory(prefix="sanity-") as folder:
        build = ["ansible-galaxy", "collection", "build", str(ROOT), "--output-path", folder]
        subprocess.run(build, check=True, stdout=subprocess.DEVNULL)
        (archive,) = Path(folder).glob("*.tar.gz")
        wanted = [core for core in cores if options.only in (None, core.version)]
        passed = [passes(core, archive, options.words) for core in wanted]
    return int(not all(passed))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
