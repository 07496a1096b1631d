# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs the programs that make the hosts, and waits for their effects."""

from __future__ import annotations

import shlex
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

from lab.errors import LabError

TIMEOUT_S = 120.0


def run(*words: str | Path, stdin: str = "", check: bool = True, timeout_s: float = TIMEOUT_S) -> str:
    """Run a program on this machine, and return its standard output.

    Raises:
        LabError: It did not end in time, or it failed and `check` is set.
    """
    command = [str(word) for word in words]
    try:
        done = subprocess.run(command, input=stdin, capture_output=True, text=True, check=False, timeout=timeout_s)
    except subprocess.TimeoutExpired as error:
        raise LabError(f"`{shlex.join(command)}` has not ended within {timeout_s} s") from error
    if check and done.returncode != 0:
        output = (done.stdout + done.stderr).strip()[-3000:]
        raise LabError(f"`{shlex.join(command)}` ended with {done.returncode}:\n{output}")
    return done.stdout


def wait_until(condition: Callable[[], object], what: str, timeout_s: float = TIMEOUT_S) -> None:
    """Wait for a condition.

    Raises:
        LabError: The time is up.
    """
    deadline_s = time.monotonic() + timeout_s
    while not condition():
        if time.monotonic() > deadline_s:
            raise LabError(f"waited {timeout_s} s in vain for {what}")
        time.sleep(0.1)
