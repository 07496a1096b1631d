# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Other Pythons than the one in use, and virtual environments for them.

The interpreters come from Debian or conda-forge, and are unpacked below .cache/interpreters. That needs no root, and
changes nothing else on the machine.
"""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
import sysconfig
from collections.abc import Sequence
from pathlib import Path

from lab.checkout import CHECKOUT
from lab.errors import LabError, NotAvailableError
from lab.servers.binaries import download_packages, install_from_conda_forge, install_lock

CACHE = CHECKOUT / ".cache" / "interpreters"

SUITES = {"3.9": "bullseye", "3.11": "bookworm", "3.13": "trixie", "3.14": "forky"}
"""The Debian suite that has each version of Python."""
WITH_DISTUTILS = {"3.9": "python3-distutils"}
"""Debian's package of a part of the standard library that pip needs. It brings the interpreter along."""
FLOOR = "3.9"
"""The oldest Python that modules run on, as tests/config.yml says."""
# The pip of the Python in use may be too old for a newer Python: that of Debian 12 does not run on Python 3.12 and later. pip 26 does not run on 3.9.
TOOLS = ("patchelf", "pip==25.*")


def run_logged(
    command: Sequence[str | Path], log: Path, environment: dict[str, str] | None = None, folder: Path = CHECKOUT
) -> int:
    """Run a command in the checkout or in another folder, with its output in a log. Return its exit code."""
    log.parent.mkdir(parents=True, exist_ok=True)
    with log.open("a") as output:
        print("+", *command, file=output, flush=True)
        return subprocess.run(
            [str(word) for word in command],
            env={**os.environ, **(environment or {})},
            cwd=folder,
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=subprocess.STDOUT,
            check=False,
        ).returncode


def interpreter(version: str, log: Path) -> Path:
    """Return a Python of this version: the one in use, or else Debian's, or else that of conda-forge.

    Raises:
        NotAvailableError: None can be had.
    """
    if version == sysconfig.get_python_version():
        return Path(sys.executable).resolve()
    # Linters and suites run in parallel, and may need it at the same moment.
    with install_lock(f"python-{version}"):
        try:
            return _debian_python(version, log)
        except NotAvailableError as of_debian:
            try:
                return _conda_forge_python(version)
            except NotAvailableError as of_conda_forge:
                raise NotAvailableError(f"{of_debian}; {of_conda_forge}") from of_conda_forge


def _conda_forge_python(version: str) -> Path:
    folder = CACHE / f"conda-forge-python{version}"
    if not (folder / "ready").exists():
        shutil.rmtree(folder, ignore_errors=True)
        install_from_conda_forge(f"python={version}", folder)
        (folder / "ready").touch()
    return folder / "bin" / f"python{version}"


def _debian_python(version: str, log: Path) -> Path:
    if version not in SUITES:
        raise NotAvailableError(f"Debian has no Python {version}")
    suite = SUITES[version]
    folder = CACHE / f"debian-{suite}-python{version}"
    program = folder / "usr" / "bin" / f"python{version}"
    if (folder / "ready").exists():
        return program
    shutil.rmtree(folder, ignore_errors=True)
    work = CACHE / f"download-{suite}"
    shutil.rmtree(work, ignore_errors=True)
    work.mkdir(parents=True)
    try:
        for archive in download_packages(suite, WITH_DISTUTILS.get(version, f"python{version}"), work):
            run_logged(["dpkg", "-x", archive, folder], log)
    except LabError as error:
        raise NotAvailableError(str(error)) from error
    finally:
        shutil.rmtree(work, ignore_errors=True)
    _bind_to_its_libraries(program, folder, log)
    (folder / "ready").touch()
    return program


def _bind_to_its_libraries(program: Path, folder: Path, log: Path) -> None:
    """Make a program of another Debian load the C library of that Debian, not the machine's."""
    # Debian 11 calls the file ld-2.31.so, later ones ld-linux-x86-64.so.2.
    loaders = [path for path in folder.rglob("ld-*.so*") if path.is_file() and not path.is_symlink()]
    if not loaders:
        raise NotAvailableError(f"{program.name} came without its loader")
    libraries = sorted({str(path.parent) for path in folder.rglob("*.so*") if "-linux-gnu" in path.parent.name})
    words = ["--set-interpreter", str(loaders[0]), "--force-rpath", "--set-rpath", ":".join(libraries)]
    if run_logged([_tools(log) / "bin" / "patchelf", *words, program], log):
        raise NotAvailableError(f"{program.name} could not be bound to its libraries, see {log.relative_to(CHECKOUT)}")


def make_environment(
    requirements: Sequence[str], folder: Path, python: Path, log: Path, pins: Path | None = None
) -> None:
    """Make a virtual environment of `python` with these requirements, unless it exists already. `pins` is a file of constraints.

    Raises:
        NotAvailableError: One of the requirements cannot be installed.
    """
    made_from, wanted = (
        folder / "made-from",
        "\n".join((str(python), *requirements, *([pins.read_text()] if pins else []))),
    )
    # The unit tests and an integration test may want the same environment at the same time.
    with install_lock(f"environment-{folder.parent.name}-{folder.name}"):
        if not made_from.exists() or made_from.read_text() != wanted:
            _install(
                (*requirements, *(["-c", str(pins)] if pins else [])), folder, python, pip_for_other_python(log), log
            )
            made_from.write_text(wanted)


def pip_for_other_python(log: Path) -> list[str]:
    """Return a command that runs this checkout's pip for another Python, which may have none. The path of that Python is to follow.

    Raises:
        NotAvailableError: This pip cannot be installed.
    """
    return _pip_of(_tools(log) / "bin" / "python")


def _pip_of(python: Path) -> list[str]:
    return [str(python), "-m", "pip", "--disable-pip-version-check", "--python"]


def _tools(log: Path) -> Path:
    """Return the environment with the tools that make the other ones. It has the Python in use."""
    folder, wanted = CACHE / "tools", "\n".join(TOOLS)
    # The sanity tests and the unit tests run in parallel, and may need it at the same moment.
    with install_lock("tools-of-interpreters"):
        ready = folder / "ready"
        if not ready.exists() or ready.read_text() != wanted:
            in_use = Path(sys.executable)
            _install(TOOLS, folder, in_use, _pip_of(in_use), log)
            ready.write_text(wanted)
    return folder


def _install(requirements: Sequence[str], folder: Path, python: Path, pip: Sequence[str], log: Path) -> None:
    made = run_logged([python, "-m", "venv", "--clear", "--without-pip", folder], log)
    # Python compiles what is loaded when it is loaded first. pip would compile everything.
    words = [*pip, str(folder / "bin" / "python"), "install", "--no-input", "--no-compile", "--progress-bar", "off"]
    words += requirements
    if made or run_logged(words, log):
        raise NotAvailableError(f"{', '.join(requirements[:2])} cannot be installed, see {log.relative_to(CHECKOUT)}")
