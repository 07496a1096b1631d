# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Drop each operand of `and` and `or` from the safety rules in turn, and list those that no unit test misses.

    mutants.py                                          all of `FILES`
    mutants.py plugins/module_utils/_recover/rules.py   one file, which need not be listed
    mutants.py FILE tests/unit/PATH                     with these tests, in place of those of the file's package

The tests run once to find out which of them reach each operand. Then each mutant gets a fork of this process, and runs only the tests in which its
operand has decided something, the fastest first. No file is changed. The program fails if the tests catch fewer than nine mutants in ten.

mutmut and Cosmic Ray only swap `and` with `or`. A test of the ordinary case notices that, even if no test needs one of the conditions.
"""

from __future__ import annotations

import ast
import importlib
import multiprocessing
import os
import signal
import sys
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from importlib.machinery import SourceFileLoader
from pathlib import Path
from types import ModuleType
from unittest.mock import patch

import pytest
from _pytest.runner import runtestprotocol

FILES = (
    "plugins/module_utils/_move/commands/fence.py",
    "plugins/module_utils/_move/faults/crash.py",
    "plugins/module_utils/_move/queries/lossless.py",
    "plugins/module_utils/_move/steps/announce.py",
    "plugins/module_utils/_move/steps/catch_up.py",
    "plugins/module_utils/_move/steps/demote.py",
    "plugins/module_utils/_move/steps/recheck.py",
    "plugins/module_utils/_move/strategies/trigger_and_promote.py",
    "plugins/module_utils/_recover/choice.py",
    "plugins/module_utils/_recover/evidence.py",
    "plugins/module_utils/_recover/history.py",
    "plugins/module_utils/_recover/rules.py",
    "plugins/module_utils/_state/lost_master.py",
    "plugins/module_utils/_state/outage.py",
    "plugins/module_utils/_state/restarted_master.py",
)
"""The files that decide whether a write can be lost."""
LEAST_CAUGHT = 0.9


@dataclass(frozen=True)
class Mutant:
    """An operand to drop. `neutral` is the value with which it decides nothing: True in `and`, and False in `or`."""

    where: str
    operand: str
    neutral: bool


class Mutants(ast.NodeTransformer):
    """Compiles all mutants into the code, each behind a test of `dropped`. It is also the plugin that makes pytest try them."""

    def __init__(self) -> None:
        self.all: list[Mutant] = []
        self.dropped: int | None = None
        self.deciding: set[int] = set()
        self.tests: list[pytest.Item] = []
        self._file = ""

    def load(self, files: Sequence[str]) -> None:
        """Import the files, with their mutants, before any test does."""
        names = {f"ansible_collections.redis_ha.sentinel.{file[:-3].replace('/', '.')}": file for file in files}
        as_usual = SourceFileLoader.exec_module

        def exec_module(loader: SourceFileLoader, module: ModuleType) -> None:
            if module.__name__ not in names:
                return as_usual(loader, module)
            self._file = names[module.__name__]
            tree = ast.fix_missing_locations(self.visit(ast.parse(Path(loader.path).read_text())))
            vars(module)["_mutants"] = self
            return exec(compile(tree, loader.path, "exec", dont_inherit=True), vars(module))

        with patch.object(SourceFileLoader, "exec_module", exec_module):
            for name in names:
                importlib.import_module(name)

    def visit_BoolOp(self, node: ast.BoolOp) -> ast.expr:
        """Turn `a and b` into `b if dropped == 0 else a if dropped == 1 else seen(0, a) and seen(1, b)`."""
        numbers = range(len(self.all), len(self.all) + len(node.values))
        neutral = isinstance(node.op, ast.And)
        self.all += [Mutant(f"{self._file}:{value.lineno}", ast.unparse(value), neutral) for value in node.values]
        operands = {number: self.visit(value) for number, value in zip(numbers, node.values, strict=True)}
        seen = [ast.Call(_code("_mutants.seen"), [ast.Constant(key), value], []) for key, value in operands.items()]
        result: ast.expr = ast.BoolOp(node.op, seen)
        for number in numbers:
            others = [value for key, value in operands.items() if key != number]
            without = ast.BoolOp(node.op, others) if len(others) > 1 else others[0]
            result = ast.IfExp(_code(f"_mutants.dropped == {number}"), without, result)
        return ast.copy_location(result, node)

    def seen(self, number: int, value: object) -> object:
        """Note whether an operand may have decided something, and return its value."""
        if value is not self.all[number].neutral:
            self.deciding.add(number)
        return value

    def pytest_runtestloop(self, session: pytest.Session) -> bool:
        """Try every mutant, in place of an ordinary run of the tests."""
        if session.testsfailed or not session.items:
            pytest.exit("the tests cannot be collected", 2)
        self.tests = session.items
        cores = os.cpu_count() or 1
        # Each task gets a new fork, so that no cache holds what another mutant has computed.
        with multiprocessing.get_context("fork").Pool(cores, maxtasksperchild=1) as pool:
            shares = [range(first, len(self.tests), cores) for first in range(cores)]
            runs = sorted(run for share in pool.map(_survey, shares, 1) for run in share)
            if failed := [self.tests[run.index].nodeid for run in runs if not run.passed]:
                pytest.exit(f"these tests fail without a mutant: {', '.join(failed)}", 2)
            trials = [(number, [run for run in runs if number in run.deciding]) for number in range(len(self.all))]
            caught = 0
            print()
            for mutant, (_number, tried), is_caught in zip(self.all, trials, pool.imap(_catches, trials), strict=True):
                caught += is_caught
                if not is_caught:
                    print(f"{mutant.where}: survived {len(tried)} tests: {mutant.operand}", flush=True)
        pytest.exit(f"{caught} of {len(self.all)} mutants caught", int(caught < LEAST_CAUGHT * len(self.all)))


MUTANTS = Mutants()


@dataclass(frozen=True, order=True)
class Run:
    """How a test ran without a mutant, and which operands decided something in it."""

    seconds: float
    index: int
    passed: bool
    deciding: frozenset[int]


def _code(text: str) -> ast.expr:
    return ast.parse(text, mode="eval").body


def _results(indexes: Sequence[int]) -> Iterator[bool]:
    """Run these tests one by one, and yield whether each has passed."""
    tests = [MUTANTS.tests[index] for index in indexes]
    for test, following in zip(tests, [*tests[1:], None], strict=False):
        yield not any(report.failed for report in runtestprotocol(test, log=False, nextitem=following))


def _survey(indexes: Sequence[int]) -> list[Run]:
    runs, began_s = [], time.monotonic()
    for index, passed in zip(indexes, _results(indexes), strict=True):
        runs.append(Run(time.monotonic() - began_s, index, passed, frozenset(MUTANTS.deciding)))
        MUTANTS.deciding, began_s = set(), time.monotonic()
    return runs


def _catches(trial: tuple[int, list[Run]]) -> bool:
    MUTANTS.dropped, runs = trial
    # A mutant may loop for ever. The limit counts processor time, so that a busy machine catches none.
    signal.signal(signal.SIGPROF, lambda *_frame: pytest.fail("the test does not end"))
    signal.setitimer(signal.ITIMER_PROF, 20 + 3 * sum(run.seconds for run in runs), 1)
    try:
        return not all(_results([run.index for run in runs]))
    finally:
        signal.setitimer(signal.ITIMER_PROF, 0)


def main(words: Sequence[str]) -> int:
    """Try the mutants of the files that are named, or of `FILES`. The other words go to pytest."""
    files = [word for word in words if word.startswith("plugins/")]
    others = [word for word in words if word not in files]
    if unknown := [file for file in files if not (file.endswith(".py") and Path(file).is_file())]:
        print(f"mutants: no such Python file: {', '.join(unknown)}", file=sys.stderr)
        return 2
    if not any(word.startswith("tests/") for word in others):
        others += sorted({str(Path("tests/unit", *Path(file).parts[:3])) for file in files or FILES})
    MUTANTS.load(files or FILES)
    quietly = ["-q", "--capture=sys", "--tb=line"]
    return pytest.main([*quietly, "-m", "not nightly", *others], plugins=[MUTANTS])


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
