# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Makes a folder look like a checkout, in which a test can type `make` as a reader does. No set-up takes place there."""

from __future__ import annotations

import os
import shlex
import shutil
import sys
from collections.abc import Mapping
from pathlib import Path

from lab.checkout import CHECKOUT, COLLECTIONS

_SETUP = "tests/tools/setup.sh"
REAL: Mapping[str, str] = {".cache/venv/bin/python": f'exec {shlex.quote(sys.executable)} "$@"', _SETUP: "true"}
"""Scripts for `checkout_for_make`: Python is the one that runs the tests, and the set-up does nothing."""


def call_recording_scripts(file: Path, *programs: str) -> Mapping[str, str]:
    """Return scripts for these programs and for the set-up. They only write to a file how they are called; `recorded_calls` reads it."""
    # make may run two programs at once, so each writes its line in one piece.
    line = f"""printf '%s\\n' "$(printf '%s\\t' "${{0##*/}}" "$@")" >> {shlex.quote(str(file))}"""
    return dict.fromkeys((*(f".cache/venv/bin/{program}" for program in programs), _SETUP), line)


def recorded_calls(file: Path) -> list[list[str]]:
    """Return the calls in their order. Each is a list: the program's name, then its arguments."""
    lines = file.read_text().splitlines() if file.exists() else []
    return [line.split("\t")[:-1] for line in lines]


def checkout_for_make(folder: Path, programs: Mapping[str, str]) -> Path:
    """Make a folder look like a checkout, with the given scripts in place of the checkout's own programs.

    Args:
        folder: An empty folder.
        programs: The lines of each script, in the language of the shell, by its path in the checkout.

    Returns:
        The folder.
    """
    (folder / "Makefile").symlink_to(CHECKOUT / "Makefile")
    (folder / "docs/internals").mkdir(parents=True)
    shutil.copytree(CHECKOUT / "requirements", folder / "requirements")
    (folder / ".cache").mkdir()
    (folder / ".cache" / "collections").symlink_to(COLLECTIONS)
    for path in (*(CHECKOUT / "tests").iterdir(), *(CHECKOUT / "tests" / "tools").iterdir()):
        link = folder / path.relative_to(CHECKOUT)
        if path.name == "tools":
            link.mkdir(parents=True)
        elif str(link.relative_to(folder)) not in programs:
            link.parent.mkdir(exist_ok=True)
            link.symlink_to(path)
    for name, lines in programs.items():
        program = folder / name
        program.parent.mkdir(parents=True, exist_ok=True)
        program.write_text(f"#!/bin/sh\n{lines}\n")
        program.chmod(0o755)
    return folder


def environment_of_make(**more: str) -> dict[str, str]:
    """Return the environment of this process, without the variables that one `make` passes on to another."""
    inherited = {name: value for name, value in os.environ.items() if not name.startswith(("ARGS", "MAKE", "MFLAGS"))}
    return {**inherited, **more}
