# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run judges (checks by tools that others wrote) and suites (the tests of this checkout), and print a table of the results.

    check.py sanity lint          the judges that are named
    check.py judges               all judges
    check.py judges unit          all judges and one suite
    check.py unit -- -k plan -x   words after -- go to pytest, or to Molecule

A judge prints its output only if it fails. A suite shows pytest's own output. All of them run, even after one has failed. The suites that wait for
servers run one after the other. The unit tests and then the judges run beside them. The output of the unit tests then comes when they have ended.

If this machine lacks something and cannot get it, a suite, some of its tests or a part of a judge is left out. The last lines say what was left
out, and what would bring it. With CI=true, anything that is missing is a failure.
"""

from __future__ import annotations

import os
import re
import signal
import subprocess
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor, as_completed
from dataclasses import dataclass
from pathlib import Path

from lab import compiled
from lab.engine import lacking
from lab.errors import LEFT_OUT_FILE
from lab.servers import SERVERS_VARIABLE, further_specs

ROOT = Path(__file__).resolve().parents[2]
COLLECTION = ".cache/collections/ansible_collections/redis_ha/sentinel"

# All shell scripts of the checkout. tests/contract/test_judges.py fails if the list is not complete.
SCRIPTS = (".ci/run", "molecule/failover/files/state.sh", "tests/tools/setup.sh")

Command = tuple[str, ...]

# A judge passes when all of its commands pass.
JUDGES: dict[str, tuple[Command, ...]] = {
    "sanity": (("python", "tests/tools/sanity.py"),),
    "lint": (("ansible-lint", "--offline", "--profile", "production", "--nocolor"),),
    "docs": (
        ("antsibull-docs", "lint-collection-docs", "--plugin-docs", "--validate-collection-refs", "all", "."),
        ("python", "tests/tools/docs_site.py"),
    ),
    "types": (("mypy", "--no-color-output", f"{COLLECTION}/plugins"),),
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

# Each suite is a command. Words after -- are added to it.
SUITES: dict[str, Command] = {
    "unit": ("pytest", "tests/unit", "--numprocesses=2"),
    # The unit tests with the newest Python. They fail if they reach less of the code than pyproject.toml demands.
    "coverage": ("python", "-m", "tools.newest", "tests/unit", "--numprocesses=2", "--cov", "--cov-report="),
    "contract": ("pytest", "tests/contract", "--numprocesses=2"),
    # Some of its time is waiting for servers. tests/integration/conftest.py says which tests share a process, and which begin first.
    "integration": ("pytest", "tests/integration", "--numprocesses=6"),
    "molecule": ("python", "tests/tools/scenarios.py"),
    "slow": ("pytest", "tests/slow"),
    # The integration tests that can run on any server, on those that `make test` does not use.
    "servers": (
        *("env", f"{SERVERS_VARIABLE}={','.join(further_specs())}"),
        *("pytest", "tests/integration/modules", "--numprocesses=6", "-k", " or ".join(further_specs())),
    ),
}
WITHOUT_SERVERS = ("unit", "coverage")
"""These suites never wait, so they keep the processor busy by themselves."""
# What a whole suite needs. Each function says what is missing, or returns an empty text. In the other suites, each test checks for itself.
NEEDS: dict[str, Callable[[], str]] = {"molecule": lacking}


@dataclass(frozen=True)
class Result:
    """How one judge or suite ended, and what was left out of it, in words."""

    name: str
    passed: bool
    seconds: float
    output: str = ""
    left_out: tuple[str, ...] = ()

    def __str__(self) -> str:
        return f"{'passed' if self.passed else 'FAILED'}  {self.name:<12} {self.seconds:6.1f} s" + "".join(
            f"\n        left out of {self.name}: {text}" for text in self.left_out
        )


def shorten_paths(text: str) -> str:
    """Return the text with paths as in the checkout. A judge may have seen the files through a symlink or in a copy."""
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


def run_judge(name: str, inherited: Mapping[str, str] = os.environ) -> Result:
    """Run the commands of a judge, and keep what they print. The commands write what they leave out to a file that the environment names."""
    started = time.monotonic()
    passed, output = True, ""
    with tempfile.NamedTemporaryFile("r", prefix="left-out-") as lines:
        for command in JUDGES[name]:
            code, text = run_command(command, {**inherited, LEFT_OUT_FILE: lines.name}, kept=True)
            passed = passed and code == 0
            output += shorten_paths(text)
        left_out = tuple(f"{text}; {elsewhere(name)}" for text in lines.read().splitlines())
    return Result(name, passed, time.monotonic() - started, output, left_out)


def run_judges(names: list[str], at_once: int | None = None) -> list[Result]:
    """Run judges, by default one on each core, and print each result as soon as the judge has ended."""
    results = []
    with (
        tempfile.TemporaryDirectory(prefix="compiled-") as folder,
        ThreadPoolExecutor(max_workers=at_once or os.cpu_count()) as pool,
    ):
        # Compiled code is shared, because ansible-lint alone starts Ansible for each playbook.
        environment = compiled.beside(os.environ, Path(folder))
        for future in as_completed([pool.submit(run_judge, name, environment) for name in names]):
            result = future.result()
            if not result.passed:
                print(f"---- {result.name} ----\n{result.output.rstrip()}", flush=True)
            print(result, flush=True)
            results.append(result)
    return sorted(results, key=lambda result: names.index(result.name))


def elsewhere(name: str) -> str:
    """The words that say how to run later what was left out."""
    return f"then run `make {name}`, or run it on another machine"


def command_of(name: str, more_words: Sequence[str]) -> Command:
    """The command of a suite with more words. If the words name tests, these replace the folder of the whole suite."""
    folder = next(word for word in SUITES[name] if word.startswith("tests/"))
    if not any(word.startswith(f"{folder}/") for word in more_words):
        return (*SUITES[name], *more_words)
    # A few tests end sooner in two processes, because each further one has to load the tests, too. The last of these options counts.
    return (*(word for word in SUITES[name] if word != folder), "--numprocesses=2", *more_words)


def run_suite(name: str, more_words: list[str], *, kept: bool = False) -> Result:
    """Run one suite, or leave it out if this machine lacks what the suite needs. It runs in full view, unless its output is `kept` until its end."""
    heading = f"---- {name} ----"
    if not kept:
        print(heading, flush=True)
    missing = NEEDS[name]() if name in NEEDS else ""
    if missing:
        told = f"all of it: {missing}; {elsewhere(name)}"
        result = Result(name, os.environ.get("CI") != "true", 0.0, left_out=(told,))
        print(result, flush=True)
        return result
    started = time.monotonic()
    with tempfile.NamedTemporaryFile("r", prefix="left-out-") as lines:
        environment = {**os.environ, LEFT_OUT_FILE: lines.name}
        code, output = run_command(command_of(name, more_words), environment, kept=kept)
        left_out = Counter(lines.read().splitlines())
    if kept:
        print(f"\n{heading}\n{output.rstrip()}\n---- end of {name} ----", flush=True)
    told_of = tuple(
        f"{number} test{'s' * (number > 1)}: {text}; {elsewhere(name)}" for text, number in left_out.items()
    )
    return Result(name, code == 0, time.monotonic() - started, left_out=told_of)


def run_all(wanted: Sequence[str], more_words: list[str]) -> list[Result]:
    """Run the suites that wait for servers one after the other. All else runs beside them, and uses the processor meanwhile."""
    suites = [name for name in SUITES if name in wanted]
    waiting = [name for name in suites if name not in WITHOUT_SERVERS]

    def run_the_rest() -> list[Result]:
        ran = [run_suite(name, more_words, kept=bool(waiting)) for name in suites if name not in waiting]
        # One at a time, the judges last until the scenarios, and so fill every pause of the suites.
        return run_judges([name for name in JUDGES if name in wanted], 1 if waiting else None) + ran

    with ThreadPoolExecutor(max_workers=1) as pool:
        rest = pool.submit(run_the_rest)
        waited = [run_suite(name, more_words) for name in waiting]
        return rest.result() + waited


def main(words: list[str]) -> int:
    """Run the judges and suites that are named. Return 0 if all of them pass."""
    names, more_words = words, []
    if "--" in words:
        names, more_words = words[: words.index("--")], words[words.index("--") + 1 :]
    wanted = [known for name in names for known in (JUDGES if name == "judges" else (name,))]
    unknown = [name for name in wanted if name not in JUDGES and name not in SUITES]
    if unknown or not wanted:
        print(f"usage: check.py judges|{'|'.join((*JUDGES, *SUITES))} ... [-- pytest's words]", file=sys.stderr)
        return 2

    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, ask_to_end)
    results = run_all(wanted, more_words)
    if len(results) > 1 or any(result.left_out for result in results):
        print("\n" + "\n".join(str(result) for result in results))
    if _asked_to_end:
        return 128 + _asked_to_end[0]
    return 0 if all(result.passed for result in results) else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
