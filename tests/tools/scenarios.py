# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run Molecule's scenarios in containers, and check that nothing of them is left.

    scenarios.py                         every scenario, some in parallel, because they mostly wait
    scenarios.py test                    the default scenario, as `make test` runs it
    scenarios.py test -s tls             one scenario; the words go to Molecule
    scenarios.py images                  only make the images, so that a later run finds them
    scenarios.py engine -- docker ps     a command beside the engine

The default scenario needs nothing from this program but an engine, and runs first, as a plain `molecule test`. The
others are the lab scenarios. They share the images and one network, which this program creates.

If no Docker engine answers, this program starts Debian's as root, and stops it at the end (lab.containers.engine). That engine has its own socket and its
own data folder, .cache/docker, which keeps the images. The engine and all programs that speak to its containers are in their own network
namespace: no address, route or filter of the machine is touched, and no packet leaves it.

If an engine is there already, each run has a block of addresses of 198.18.0.0/15 (RFC 2544) to itself, so that two runs do not collide.
"""

from __future__ import annotations

import contextlib
import json
import os
import re
import secrets
import signal
import socket
import statistics
import subprocess
import sys
import time
from collections import deque
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Any

from tools import passed

from lab.containers.docker_cli import DockerCommandError, docker
from lab.containers.engine import EngineUnusableError, end_with_parent, engine_is_running, private_engine
from lab.containers.leftovers import (
    RUN_LABEL,
    CleanupResult,
    clean_up_engine,
    clean_up_run,
    find_leftovers,
    remove_folders_of_dead_runs,
    temporary_run_folder,
)
from lab.signals import install_signal_handlers, interruptible

ROOT = Path(__file__).resolve().parents[2]
IN_PARALLEL = ("--workers=3", "--continue-on-failure")
LONGEST = ("site", "rolling_maintenance", "partition", "failover", "passwords", "precheck_refuses")
"""These scenarios start first because they take longest. They mostly wait, so the others run beside them."""
_END_S = 20
_SHOWN_LINES = 40
"""The number of lines that are shown of each failed step. The cause stands at the end of the step."""
# Molecule colours the line of a failed step even when colours are switched off.
_STEP = re.compile(r"(INFO|ERROR) +\[(?P<name>\w+) > \w+\] (\x1b\[\d+m)?Execut(ing|ed)")
_RECAP = re.compile(r"(?P<name>\w+) +: actions=\d+ .* failed=(?P<failed>\d+)")
_PREFIX_BITS = 19
SCENARIO_NUMBERS = 2 ** (24 - _PREFIX_BITS)
"""How many lab scenarios there can be. Each has one /24 of the run's network."""
_BLOCKS = [(second, third) for second in (18, 19) for third in range(0, 256, SCENARIO_NUMBERS)]
_PLAIN_TEST = ("test",)
_DEFAULT_IMAGES = ("redis-7.0",)
"""All that molecule/default/create.yml needs. It cannot build an image itself on an engine without a network."""
# Ansible, Molecule and the image builder write their temporary files to a folder of this run, not to the home folder of the user.
_FOLDER_VARIABLES = (
    *("ANSIBLE_ASYNC_DIR", "ANSIBLE_LOCAL_TEMP", "ANSIBLE_REMOTE_TMP"),
    *("LAB_RESULTS", "MOLECULE_EPHEMERAL_DIRECTORY", "TMPDIR"),
)
_COLOUR_VARIABLES = ("PY_COLORS", "CLICOLOR", "FORCE_COLOR", "ANSIBLE_FORCE_COLOR")


class TroubleError(Exception):
    """The scenarios cannot be run."""


class Failures:
    """The end of each box in which Molecule shows a failed step. Molecule shows these boxes when scenarios run in parallel."""

    def __init__(self) -> None:
        self.told: list[str] = []
        self._box: deque[str] | None = None

    def see(self, line: str) -> None:
        line = line.rstrip()
        if "─ Failed: " in line:
            self.told.append(line)
            self._box = deque(maxlen=_SHOWN_LINES)
        elif self._box is not None and line.lstrip().startswith("└"):
            self.told += [*self._box, line]
            self._box = None
        elif self._box is not None:
            self._box.append(line)


@dataclass
class Run:
    """One call of this program: its name, how Molecule's scenarios ended, what they measured, and what they left behind."""

    name: str = field(default_factory=lambda: f"rhs-{secrets.token_hex(3)}")
    failed: dict[str, bool] = field(default_factory=dict)
    first_seen_s: dict[str, float] = field(default_factory=dict)
    took_s: dict[str, float] = field(default_factory=dict)
    figures: list[dict[str, Any]] = field(default_factory=list)
    left: list[str] = field(default_factory=list)
    failures: Failures = field(default_factory=Failures)

    def see(self, line: str) -> None:
        """Read from a line of Molecule's output which scenario it is about, how the scenario ended, and why."""
        self.failures.see(line)
        now_s = time.monotonic()
        if step := _STEP.match(line):
            self.took_s[step["name"]] = now_s - self.first_seen_s.setdefault(step["name"], now_s)
        if recap := _RECAP.match(line):
            self.failed[recap["name"]] = self.failed.get(recap["name"], False) or recap["failed"] != "0"

    def swept(self, swept: CleanupResult, *, expected: bool) -> None:
        """Record what was removed after the run. It counts as left behind unless it was `expected`. What could not be removed always counts."""
        if expected:
            for what in swept.removed:
                print(f"removed: {what}")
        else:
            self.left += swept.removed
        self.left += [f"{what} (still there)" for what in swept.remaining]


def main(words: Sequence[str]) -> int:
    """Run Molecule, or another command. Return its exit code, or 1 if something is left behind or a scenario did not run."""
    install_signal_handlers()
    run, wanted = Run(), scenarios_of(words)
    folder = os.environ.get(passed.VARIABLE)
    if words or not folder:
        return _run_and_tell(words, wanted, run)
    record = passed.Record(folder)
    due = still_due(wanted, record)
    code = _run_and_tell(words, due, run) if due else 0
    remember(run, record)
    return code


def _run_and_tell(words: Sequence[str], wanted: set[str], run: Run) -> int:
    before = find_leftovers(used=True)
    try:
        code = _do(_commands_for(wanted) or [words], run)
    except (DockerCommandError, EngineUnusableError, TroubleError) as trouble:
        print(f"scenarios: {trouble}", file=sys.stderr)
        code = 1
    except SystemExit as end:
        print(f"scenarios: ended by {signal.Signals(int(end.code or 0) - 128).name}", file=sys.stderr)
        code = int(end.code or 0)
    # What a process still uses belongs to another run, because all processes of this one have ended.
    run.left += sorted(find_leftovers(used=False) - before)
    _tell(run.figures)
    for name, seconds in run.took_s.items():
        print(f"{'FAILED' if run.failed.get(name, True) else 'passed'}  {name:<24} {seconds:6.1f} s")
    missing = wanted - run.failed.keys()
    for name in sorted(missing - run.took_s.keys()):
        print(f"not run: {name}")
    for what in run.left:
        print(f"left behind: {what}")
    print(f"{len(run.left)} leftovers", flush=True)
    if words[:1] not in (["images"], ["engine"]):
        good = list(run.failed.values()).count(False)
        print(f"{good} passed, {len(run.failed) - good + len(missing)} failed", flush=True)
    # These lines come last, so that a reader who sees only the end of a long output sees the cause.
    for line in run.failures.told:
        print(line, flush=True)
    return code or int(bool(run.left or missing))


def scenarios_of(words: Sequence[str]) -> set[str]:
    """The scenarios that must run. There are none if the words are a command of their own."""
    if not words:
        return {path.parent.name for path in (ROOT / "molecule").glob("*/molecule.yml")}
    return {"default"} if tuple(words) == _PLAIN_TEST else set()


def still_due(scenarios: set[str], record: passed.Record) -> set[str]:
    """Return those scenarios that have not passed on this code, and note them as due."""
    done = record.passed()
    due = {name for name in scenarios if passed.SCENARIO + name not in done}
    record.note("due", *(passed.SCENARIO + name for name in sorted(due)))
    return due


def remember(run: Run, record: passed.Record) -> None:
    """Note how each scenario has ended. Nobody knows whose a leftover is, so then all stay due."""
    for name, has_failed in run.failed.items():
        if has_failed or not run.left:
            record.note("failed" if has_failed else "passed", passed.SCENARIO + name)


def _commands_for(scenarios: set[str]) -> list[Sequence[str]]:
    """The words for each call of Molecule: one for the default scenario, and one for the lab scenarios."""
    in_lab = scenarios - {"default"}
    return [*([_PLAIN_TEST] if "default" in scenarios else []), *([words_for(in_lab)] if in_lab else [])]


def words_for(scenarios: set[str]) -> list[str]:
    names = [*(name for name in LONGEST if name in scenarios), *sorted(scenarios - set(LONGEST))]
    return ["test", *IN_PARALLEL, *(word for name in names for word in ("-s", name))]


def _do(commands: Sequence[Sequence[str]], run: Run) -> int:
    """Build the images, and run all commands on one engine. Return the exit code of the first one that failed, or 0."""
    docker_host = os.environ.get("DOCKER_HOST", "unix:///var/run/docker.sock")
    theirs = engine_is_running(docker_host)
    images = _DEFAULT_IMAGES if list(commands) == [_PLAIN_TEST] else ()
    code = _make_images(docker_host if theirs else None, run, images)
    if code or commands[0][0] == "images":
        return code
    with contextlib.ExitStack() as stack:
        inside: Sequence[str] = ()
        if not theirs:
            docker_host, inside = stack.enter_context(private_engine(isolated=True))
            _clear(docker_host)
        codes = [_beside(words, run, docker_host, inside) for words in commands]
    return next(filter(None, codes), 0)


def _beside(words: Sequence[str], run: Run, docker_host: str, inside: Sequence[str]) -> int:
    """Run what was asked for beside an engine that answers."""
    if words[:1] == ["engine"]:
        command = subprocess.Popen([*inside, *words[2:]], env={**os.environ, "DOCKER_HOST": docker_host})
        try:
            with interruptible():
                return command.wait()
        finally:
            command.terminate()
            command.wait()
    molecule = _run_plain if tuple(words) == _PLAIN_TEST else _run_in_lab
    with _environment(run, docker_host) as environment:
        ended = False
        try:
            code = molecule(words, run, environment, inside)
            ended = True
        finally:
            run.swept(clean_up_run(docker_host, run.name, isolated=bool(inside)), expected=not ended)
        results = sorted(Path(environment["LAB_RESULTS"]).glob("*.json"))
        run.figures += [json.loads(path.read_text()) for path in results]
    return code


def _run_plain(words: Sequence[str], run: Run, environment: Mapping[str, str], inside: Sequence[str]) -> int:
    """Run Molecule as a contributor would, without the search paths that make exports."""
    unset = ("env", "-u", "PYTHONPATH", "-u", "ANSIBLE_COLLECTIONS_PATH")
    return _watch([*_together(inside), *unset, "molecule", *words], environment, run)


def _run_in_lab(words: Sequence[str], run: Run, environment: Mapping[str, str], inside: Sequence[str]) -> int:
    """Create the network of the lab scenarios, run Molecule, and remove the network with the hosts that are left."""
    engine = partial(docker, environment["DOCKER_HOST"])
    label = f"label={RUN_LABEL}={run.name}"
    with _block_of_addresses(inside) as (second, third):
        addresses = (f"--subnet=198.{second}.{third}.0/{_PREFIX_BITS}", f"--gateway=198.{second}.{third}.1")
        engine("network", "create", f"--{label}", *addresses, run.name)
        octets = {"LAB_SECOND_OCTET": str(second), "LAB_THIRD_OCTET": str(third)}
        code = _watch([*_together(inside), "molecule", *words], {**environment, **octets}, run)
        # Docker may refuse (see `clean_up_run`). The caller's sweep reports what is really left.
        with contextlib.suppress(DockerCommandError):
            for container in engine("ps", "--all", "--quiet", "--filter", label).split():
                engine("rm", "--force", "--volumes", container)
            engine("network", "rm", run.name)
    return code


def _make_images(docker_host: str | None, run: Run, names: Sequence[str]) -> int:
    """Make these images, or all, on the engine that answers. If none does, start one that can reach the same network as this machine."""
    if docker_host is None:
        with private_engine(isolated=False) as (own_host, inside):
            _clear(own_host)
            return _build(own_host, inside, run, names, ours=True)
    return _build(docker_host, (), run, names, ours=False)


def _build(docker_host: str, inside: Sequence[str], run: Run, names: Sequence[str], *, ours: bool) -> int:
    with _environment(run, docker_host) as environment:
        code = 1
        ended = False
        try:
            code = _watch(
                [*_together(inside), sys.executable, "-m", "lab.containers.images", *names], environment, None
            )
            ended = True
        finally:
            # A rebuilt image leaves the previous one without a name, so something is removed even after a success.
            mark = f"LAB_RUN={run.name}\0"
            swept = clean_up_engine(docker_host, mark) if ours else clean_up_run(docker_host, run.name)
            run.swept(swept, expected=not ended or code == 0)
    return code


def _clear(docker_host: str) -> None:
    """Remove what killed runs have left: their processes, their folders, and what is theirs on the engine of this checkout."""
    swept = clean_up_engine(docker_host, f"LAB_ROOT={ROOT}\0")
    for what in (*swept.removed, *remove_folders_of_dead_runs()):
        print(f"removed from an earlier run: {what}")
    if swept.remaining:
        raise TroubleError(f"leftovers of an earlier run cannot be removed: {', '.join(swept.remaining)}")


@contextlib.contextmanager
def _environment(run: Run, docker_host: str) -> Iterator[dict[str, str]]:
    """The environment of a program whose leftovers are removed after it. Its temporary folders are removed here."""
    environment = {
        **{name: value for name, value in os.environ.items() if name not in _COLOUR_VARIABLES},
        "DOCKER_HOST": docker_host,
        "LAB_RUN": run.name,
        "LAB_ROOT": str(ROOT),
        # Colours would also change the form of Molecule's lines, which this program reads.
        "NO_COLOR": "1",
        "ANSIBLE_NOCOLOR": "1",
        "TERM": "dumb",
    }
    # Workspaces are made in here, so the prefix ends as theirs does.
    with temporary_run_folder("redis-ha-scenarios_") as folder:
        for name in _FOLDER_VARIABLES:
            environment[name] = str(folder / name.lower())
            Path(environment[name]).mkdir()
        yield environment


def _together(inside: Sequence[str]) -> Sequence[str]:
    """The words that make all processes of a command end when it ends or this program is killed. They need root, and are empty without `inside`."""
    if not inside:
        return ()
    # The first process of a PID namespace has to wait for those that lose their parent, as a shell does.
    first = ("bash", "-c", '"$@"; exit $?', "bash")
    return (*inside, "unshare", "--pid", "--fork", "--kill-child", "--mount-proc", "--", *first)


def _watch(command: Sequence[str], environment: Mapping[str, str], run: Run | None) -> int:
    """Run a program in full view, and return its exit code. If this program is asked to end, all processes of the other one end, too."""
    program = subprocess.Popen(
        command,
        cwd=ROOT,
        env=environment,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        # Ctrl-C must reach only this program, which then ends all of them.
        start_new_session=True,
        preexec_fn=lambda: end_with_parent(signal.SIGKILL),
    )
    assert program.stdout is not None
    try:
        with interruptible():
            for line in program.stdout:
                print(line, end="", flush=True)
                if run:
                    run.see(line)
            return program.wait()
    except BaseException:
        _end_group(program)
        raise


def _end_group(program: subprocess.Popen[str]) -> None:
    """Ask all processes of a program to end, and kill them after `_END_S` seconds."""
    deadline = time.monotonic() + _END_S
    with contextlib.suppress(ProcessLookupError):
        os.killpg(program.pid, signal.SIGTERM)
        while time.monotonic() < deadline:
            program.poll()
            os.killpg(program.pid, 0)
            time.sleep(0.1)
        os.killpg(program.pid, signal.SIGKILL)
    program.wait()


def _tell(figures: list[dict[str, Any]]) -> None:
    """Print a line for each recording of writes that a scenario made, and one for all recordings of the same name."""
    for figure in figures:
        print(
            f"{figure['name']:<32} {figure['writes_acknowledged']:>7} writes acknowledged, {figure['writes_lost']} lost,"
            f" longest gap {figure['longest_gap_s']:.3f} s"
        )
    for name in dict.fromkeys(figure["name"] for figure in figures):
        gaps_s = [figure["longest_gap_s"] for figure in figures if figure["name"] == name]
        if len(gaps_s) > 1:
            print(
                f"{name:<32} {len(gaps_s):>7} runs, median gap {statistics.median(gaps_s):.3f} s, most {max(gaps_s):.3f} s"
            )


# Addresses


@contextlib.contextmanager
def _block_of_addresses(inside: Sequence[str]) -> Iterator[tuple[int, int]]:
    """Reserve a block of 198.18.0.0/15 that nobody on this machine uses, until the context ends. Yield its second and its third octet."""
    listing = subprocess.run([*inside, "ip", "-4", "-json", "route"], capture_output=True, text=True, check=True).stdout
    used = set(re.findall(r'"dst":\s*"198\.(18|19)\.(\d+)\.', listing))
    taken = {(int(second), int(third) // SCENARIO_NUMBERS * SCENARIO_NUMBERS) for second, third in used}
    for block in _BLOCKS:
        # An abstract socket is the reservation. It vanishes with its process, even if that process is killed.
        with socket.socket(socket.AF_UNIX) as reservation:
            try:
                reservation.bind(f"\0redis-ha-sentinel-block-{block[0]}-{block[1]}")
            except OSError:
                continue
            if block not in taken:
                yield block
                return
    raise TroubleError("every block of test addresses in 198.18.0.0/15 is in use on this machine")


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
