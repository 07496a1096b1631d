# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run linters and suites, and print a table of the results.

    check.py sanity lint              the linters that are named
    check.py linters unit             all linters and one suite
    check.py smoke integration        only the tests of a suite that `make test` runs
    check.py rest integration         only those that `make test-rest` runs
    check.py exhaustive integration   all its tests, also those marked exhaustive
    check.py unit -- -k plan -x       words after -- go to pytest, or to Molecule

A linter prints its output only if it fails. A suite shows pytest's own output. All of them run, even after one has failed. The timed tests come first,
with nothing beside them. Then the suites that wait for servers run one after the other, and beside them the unit tests and then the linters. Further
linters run at the lowest priority, so that no core is idle while the suites wait.

If this machine lacks something and cannot get it, a suite, some of its tests or a part of a linter is skipped. The last lines say what was skipped,
and what would bring it. With CI=true, anything that is missing is a failure.
"""

from __future__ import annotations

import os
import re
import signal
import subprocess
import sys
import tempfile
import threading
import time
from collections import Counter, deque
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from lab.deployment import FOLDER_VARIABLE
from lab.engine import lacking
from lab.errors import SKIPPED_FILE
from lab.servers import SERVERS_VARIABLE, further_specs

ROOT = Path(__file__).resolve().parents[2]

# All shell scripts of the checkout. tests/contract/test_linters.py fails if the list is not complete.
SCRIPTS = (
    ".ci/run",
    "molecule/failover/files/state.sh",
    "molecule/site/files/service.sh",
    "roles/rolling/files/pending_edits.sh",
    "tests/tools/setup.sh",
)

Command = tuple[str, ...]

LOWEST_PRIORITY = ("nice", "-n", "19")

# A linter passes when all of its commands pass. The longest linters stand first.
LINTERS: dict[str, tuple[Command, ...]] = {
    "sanity": (("python", "tests/tools/sanity.py"),),
    "lint": (("ansible-lint", "--offline", "--profile", "production", "--nocolor"),),
    "docs": (
        ("antsibull-docs", "lint-collection-docs", "--plugin-docs", "--validate-collection-refs", "all", "."),
        ("python", "tests/tools/docs_site.py"),
    ),
    "types": (("mypy", "--no-color-output"),),
    "style": (
        ("ruff", "check", "--output-format", "concise"),
        ("ruff", "format", "--check", "--diff", "--quiet"),
        ("shellcheck", "--color=never", "--format=gcc", *SCRIPTS),
    ),
    # Managed hosts may have Python 3.9, so the plugins use nothing newer.
    "floor": (("vermin", "--target=3.9-", "--violations", "--no-tips", "plugins"),),
    "changelog": (("antsibull-changelog", "lint"),),
    "licences": (("python", "tests/tools/licences.py"),),
    "artifact": (("python", "tests/tools/artifact.py"),),
}

# Sentinel writes its file in the middle of a move. On a slow disk that alone can take longer than the module may.
_IN_MEMORY = (f"{FOLDER_VARIABLE}=/dev/shm",) if os.access("/dev/shm", os.W_OK) else ()
_FURTHER_SERVERS = f"{SERVERS_VARIABLE}={','.join(further_specs())}"
_ON_FURTHER_SERVERS = ("pytest", "tests/integration/modules", "-k", " or ".join(further_specs()))

NOT_QUICK = (
    "tests/unit/plugins/module_utils/_membership/test_reset.py",
    "tests/unit/plugins/module_utils/_move/test_bad_states.py",
    "tests/unit/plugins/module_utils/_move/test_move_to_target.py",
    "tests/unit/plugins/module_utils/_move/test_order.py",
    "tests/unit/plugins/module_utils/_move/test_restarted.py",
    "tests/unit/plugins/plugin_utils/_guard/test_names.py",
    "tests/unit/specification/test_interleavings.py",
)
"""The unit tests that `make quick` leaves out. Together they take longer than all others."""
_UNIT_FILES = sorted(str(path.relative_to(ROOT)) for path in ROOT.glob("tests/unit/**/test_*.py"))

# Each suite is a command. Words after -- are added to it.
SUITES: dict[str, Command] = {
    "timed": ("env", *_IN_MEMORY, "pytest", "tests/integration"),
    "unit": ("pytest", "tests/unit", "--numprocesses=2"),
    "quick-unit": ("pytest", *(path for path in _UNIT_FILES if path not in NOT_QUICK), "-q", "--numprocesses=2"),
    # The unit tests with the newest Python. They fail if they reach less of the code than pyproject.toml demands.
    "coverage": ("python", "-m", "tools.newest", "tests/unit", "--numprocesses=2", "--cov", "--cov-report="),
    "contract": ("pytest", "tests/contract", "--numprocesses=2"),
    # Some of its time is waiting for servers. tests/integration/conftest.py says which tests share a process, and which begin first.
    "integration": ("pytest", "tests/integration", "--numprocesses=6"),
    "molecule": ("python", "tests/tools/scenarios.py"),
    "slow": ("pytest", "tests/slow"),
    # The integration tests that can run on any server, on those that only conda-forge has.
    "servers-timed": ("env", *_IN_MEMORY, _FURTHER_SERVERS, *_ON_FURTHER_SERVERS),
    "servers": ("env", _FURTHER_SERVERS, *_ON_FURTHER_SERVERS, "--numprocesses=6"),
}
SCOPES = ("smoke", "rest", "exhaustive")
"""The words that choose among the tests of each suite. Without one, a suite runs those of both `smoke` and `rest`."""
SMOKE = {"timed": "smoke", "integration": "smoke", "contract": "not tooling"}
"""The markers by which `make test` chooses from a suite. `make test-rest` runs the other tests."""
SMOKE_LINTERS = ("types", "style")
NAMES = (*LINTERS, *SUITES, "linters", *SCOPES)
"""The words that may stand before --."""
ALONE = ("timed", "servers-timed")
"""Nothing runs beside these suites: the module promotes a replica itself only if it is not held up for a twentieth of a second."""
WITHOUT_SERVERS = ("unit", "quick-unit", "coverage")
"""These suites never wait, so they keep the processor busy by themselves."""
# What a whole suite needs. Each function says what is missing, or returns an empty text. In the other suites, each test checks for itself.
NEEDS: dict[str, Callable[[], str]] = {"molecule": lacking}


@dataclass(frozen=True)
class Result:
    """How one linter or suite ended, and what was skipped in it, in words."""

    name: str
    passed: bool
    seconds: float
    output: str = ""
    skipped: tuple[str, ...] = ()

    def __str__(self) -> str:
        return f"{'passed' if self.passed else 'FAILED'}  {self.name:<12} {self.seconds:6.1f} s" + "".join(
            f"\n        skipped in {self.name}: {text}" for text in self.skipped
        )


def shorten_paths(text: str) -> str:
    """Return the text with paths as in the checkout. A linter may have seen the files through a symlink or in a copy."""
    return re.sub(r"[^\s:'\"]*ansible_collections/redis_ha/sentinel/", "", text)


_running: set[subprocess.Popen[str]] = set()
_asked_to_end: list[int] = []


def ask_to_end(number: int, _frame: object) -> None:
    """Ask the running processes to end, and let no other begin."""
    _asked_to_end.append(number)
    # Ctrl-C has already reached the processes. Other signals become SIGINT, because only then does pytest undo its fixtures.
    if number != signal.SIGINT:
        for process in list(_running):
            process.send_signal(signal.SIGINT)


def run_command(command: Sequence[str], environment: Mapping[str, str], *, kept: bool) -> tuple[int, str]:
    """Run a command, and return its exit code and its output. Unless `kept`, the output goes to the terminal, and the returned text is empty."""
    if _asked_to_end:
        return 1, "not run"
    output, errors = (subprocess.PIPE, subprocess.STDOUT) if kept else (None, None)
    with subprocess.Popen(command, cwd=ROOT, env=environment, stdout=output, stderr=errors, text=True) as process:
        _running.add(process)
        if _asked_to_end:
            process.send_signal(signal.SIGINT)
        text, _no_errors = process.communicate()
        _running.discard(process)
    return process.returncode, text or ""


def run_linter(name: str, *, yields: bool = False) -> Result:
    """Run the commands of a linter, and keep what they print. The commands write what they skip to a file that the environment names."""
    started = time.monotonic()
    passed, output = True, ""
    prefix = LOWEST_PRIORITY if yields else ()
    with tempfile.NamedTemporaryFile("r", prefix="skipped-") as lines:
        for command in LINTERS[name]:
            code, text = run_command((*prefix, *command), {**os.environ, SKIPPED_FILE: lines.name}, kept=True)
            passed = passed and code == 0
            output += shorten_paths(text)
        skipped = tuple(f"{text}; {elsewhere(name)}" for text in lines.read().splitlines())
    return Result(name, passed, time.monotonic() - started, output, skipped)


def run_linters(queue: deque[str], *, yields: bool = False) -> list[Result]:
    """Take linters from a queue that threads share, and run them until it is empty. Print each result as soon as the linter has ended.

    A thread that `yields` to all other work may make little progress, so it begins at the end of the queue, where the short linters are.
    """
    results: list[Result] = []
    while True:
        try:
            name = queue.pop() if yields else queue.popleft()
        except IndexError:
            return results
        result = run_linter(name, yields=yields)
        print(result if result.passed else f"---- {name} ----\n{result.output.rstrip()}\n{result}", flush=True)
        results.append(result)


def elsewhere(name: str) -> str:
    """The words that say how to run later what was skipped."""
    return f"then run `make {name}`, or run it on another machine"


def markers_of(name: str, scope: str) -> str:
    """The expression by which pytest chooses the tests of a suite."""
    markers = ["timed" if name in ALONE else "not timed"]
    if scope != "exhaustive":
        markers.append("not exhaustive")
    if name in SMOKE and scope in ("smoke", "rest"):
        markers.append(SMOKE[name] if scope == "smoke" else f"not ({SMOKE[name]})")
    return " and ".join(markers)


def selection(name: str, scope: str) -> Command:
    """The words that choose which tests or scenarios of a suite run."""
    if name == "molecule":
        return {"smoke": ("test",), "rest": ("rest",), "exhaustive": ("all",)}.get(scope, ())
    # Each process has to collect all tests first, and that does not pay for a few.
    fewer = ("--numprocesses=3",) if (name, scope) == ("integration", "smoke") else ()
    return (*fewer, "--durations=20", "-m", markers_of(name, scope))


def linters_of(scope: str) -> list[str]:
    """The linters that the word `linters` stands for."""
    if scope in ("smoke", "rest"):
        return [name for name in LINTERS if (name in SMOKE_LINTERS) == (scope == "smoke")]
    return list(LINTERS)


def command_of(name: str, more_words: Sequence[str], scope: str = "") -> Command:
    """The command of a suite with more words. If the words name tests, these run in place of the suite, whatever their markers."""
    paths = [word for word in SUITES[name] if word.startswith("tests/")]
    folder = "/".join(paths[0].split("/")[:2])
    if not any(word.startswith(f"{folder}/") for word in more_words):
        return (*SUITES[name], *selection(name, scope), *more_words)
    # A few tests end sooner in two processes, because each further one has to load the tests, too. The last of these options counts.
    return (*(word for word in SUITES[name] if word not in paths), "--numprocesses=2", *more_words)


def run_suite(name: str, more_words: list[str], *, kept: bool = False, scope: str = "") -> Result:
    """Run one suite, or skip it if this machine lacks what the suite needs. It runs in full view, unless its output is `kept` until its end."""
    heading = f"---- {name} ----"
    if not kept:
        print(heading, flush=True)
    missing = NEEDS[name]() if name in NEEDS else ""
    if missing:
        told = f"all of it: {missing}; {elsewhere(name)}"
        result = Result(name, os.environ.get("CI") != "true", 0.0, skipped=(told,))
        print(result, flush=True)
        return result
    started = time.monotonic()
    with tempfile.NamedTemporaryFile("r", prefix="skipped-") as lines:
        environment = {**os.environ, SKIPPED_FILE: lines.name}
        code, output = run_command(command_of(name, more_words, scope), environment, kept=kept)
        skipped = Counter(lines.read().splitlines())
    if kept:
        print(f"\n{heading}\n{output.rstrip()}\n---- end of {name} ----", flush=True)
    told_of = tuple(f"{number} test{'s' * (number > 1)}: {text}; {elsewhere(name)}" for text, number in skipped.items())
    return Result(name, code == 0, time.monotonic() - started, skipped=told_of)


def run_all(wanted: Sequence[str], more_words: list[str], scope: str = "") -> list[Result]:
    """Run the timed tests alone, and then the suites that wait for servers one after the other. All else uses the processor meanwhile."""
    run = partial(run_suite, more_words=more_words, scope=scope)
    alone = [run(name) for name in ALONE if name in wanted]
    suites = [name for name in SUITES if name in wanted and name not in ALONE]
    waiting = [name for name in suites if name not in WITHOUT_SERVERS]
    linters = deque(name for name in LINTERS if name in wanted)
    cores = os.cpu_count() or 1
    units_ended = threading.Event()

    def run_the_rest() -> list[Result]:
        try:
            units = [run(name, kept=bool(waiting)) for name in suites if name not in waiting]
        finally:
            units_ended.set()
        return units + run_linters(linters)

    def run_waiting(name: str) -> Result:
        if name == "molecule":
            # It would take the temporary folders of other tests for leftovers of its scenarios.
            units_ended.wait()
        return run(name)

    with ThreadPoolExecutor(max_workers=cores) as pool:
        # Only one linter at a time competes with the suites, because tests with real servers depend on time.
        threads = [
            pool.submit(run_the_rest),
            *(pool.submit(run_linters, linters, yields=True) for _turn in range(cores - 1)),
        ]
        waited = [run_waiting(name) for name in waiting]
        rest = [result for thread in threads for result in thread.result()]
    return sorted(rest, key=lambda result: NAMES.index(result.name)) + alone + waited


def main(words: list[str]) -> int:
    """Run the linters and suites that are named. Return 0 if all of them pass."""
    names, more_words = words, []
    if "--" in words:
        names, more_words = words[: words.index("--")], words[words.index("--") + 1 :]
    scope = next((name for name in names if name in SCOPES), "")
    wanted = [known for name in names for known in (linters_of(scope) if name == "linters" else (name,))]
    if not names or not set(names) <= set(NAMES):
        print(f"usage: check.py {'|'.join(NAMES)} ... [-- pytest's words]", file=sys.stderr)
        return 2

    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, ask_to_end)
    results = run_all(wanted, more_words, scope)
    if len(results) > 1 or any(result.skipped for result in results):
        print("\n" + "\n".join(str(result) for result in results))
    if _asked_to_end:
        return 128 + _asked_to_end[0]
    return 0 if all(result.passed for result in results) else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
