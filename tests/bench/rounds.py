# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""`python -m bench.rounds`: runs all tests several times in a row, and says how each round ended and how long it took (with PYTHONPATH=tests).

With `--load`, busy processes run beside the tests. Their number follows the tests, so that this many processes want a processor at any time.
"""

from __future__ import annotations

import argparse
import math
import os
import statistics
import subprocess
import sys
import time
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from bench.busy import busy
from lab.machine import Used
from lab.modules import CHECKOUT

COMMAND = (str(CHECKOUT / ".ci" / "run"),)
_SAMPLES, _SAMPLE_S = 20, 0.25
"""The number of busy processes is set anew after this many looks at the machine, which are this many seconds apart."""


@dataclass(frozen=True)
class Round:
    """How one run of all tests went.

    Attributes:
        passed: Whether all judges and tests passed.
        seconds: How long it took.
        load: The mean number of processes that wanted a processor.
        added: How many of them were busy processes of this program.
        used: How busy the processors were, in words.
    """

    passed: bool
    seconds: float
    load: float
    added: float
    used: str

    def __str__(self) -> str:
        minutes, seconds = divmod(round(self.seconds), 60)
        return (
            f"{'passed' if self.passed else 'FAILED'} in {minutes} min {seconds} s,"
            f" mean load {self.load:.1f}, of it {self.added:.1f} added, {self.used}"
        )


def to_add(wanted_load: int, load: float, added: int) -> int:
    """How many busy processes bring the load to `wanted_load` or more, if it was `load` with `added` of them."""
    return min(wanted_load, max(0, math.ceil(wanted_load - (load - added))))


def _runnable() -> int:
    """How many other processes and threads want a processor now (proc_loadavg(5))."""
    return int(Path("/proc/loadavg").read_text().split()[3].partition("/")[0]) - 1


def _mean_load(tests: subprocess.Popen[bytes]) -> float:
    """Look at the machine for some seconds, or until the tests have ended."""
    samples = [_runnable()]
    while len(samples) < _SAMPLES and tests.poll() is None:
        time.sleep(_SAMPLE_S)
        samples.append(_runnable())
    return statistics.mean(samples)


def run_round(command: Sequence[str], wanted_load: int) -> Round:
    """Run the tests once, in full view, and keep the load at `wanted_load` or more."""
    began_s, before = time.monotonic(), Used.now()
    loads: list[float] = []
    added = [wanted_load]
    # The set-up of the tests finds its own paths.
    environment = {name: value for name, value in os.environ.items() if name != "PYTHONPATH"}
    with subprocess.Popen(command, env=environment) as tests:
        while not loads or tests.poll() is None:
            with busy(added[-1]):
                loads.append(_mean_load(tests))
            added.append(to_add(wanted_load, loads[-1], added[-1]))
    seconds, used = time.monotonic() - began_s, Used.now().since(before)
    return Round(tests.returncode == 0, seconds, statistics.mean(loads), statistics.mean(added[:-1]), used)


def main(words: Sequence[str], command: Sequence[str] = COMMAND) -> int:
    """Run the rounds, and print a line for each. Return 0 if all of them pass. No round follows one that has failed."""
    parser = argparse.ArgumentParser(prog="bench.rounds", description="Runs all tests several times in a row.")
    parser.add_argument("--rounds", type=int, default=1, choices=range(1, 11), metavar="1..10", help="(%(default)s)")
    parser.add_argument(
        "--load", type=int, default=0, choices=range(65), metavar="0..64", help="the least load (%(default)s)"
    )
    options = parser.parse_args(words)
    for number in range(1, options.rounds + 1):
        ended = run_round(command, options.load)
        print(f"round {number} of {options.rounds}: {ended}", flush=True)
        if not ended.passed:
            return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
