# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Moves masters of real deployments under load, and records what each move did to the writers.

A failed move is recorded like any other, because it is also measured how often a move fails.
"""

from __future__ import annotations

import compileall
import datetime
import os
import platform
import re
import resource
import socket
import subprocess
import tempfile
import time
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import redis

from bench.cases import Turn
from bench.strategies import DOWN_AFTER_MS, MASTER, SWITCHED, Stage, stage
from lab import LabError
from lab.checkout import CHECKOUT
from lab.clients.application import Application
from lab.clients.libraries import CLUSTER_CLIENTS, find_library
from lab.clients.recorder import Recorder, count_resyncs_between
from lab.clients.recorder_writer import parse_address
from lab.clients.works import WorkloadIntensity

PAUSE_MS, BACKOFF_MS = 1.0, 2.0
"""How long a writer waits after a write, and after an error."""
_READY_TIMEOUT_S = 120.0
_WRITING_S = 360.0
_WRITES_BEFORE = 100
_FAILURES_IN_A_ROW = 3


@dataclass(frozen=True)
class Move:
    """What was measured of one move.

    Attributes:
        server: The name of the server, with its full version.
        failure: Why the move did not end as `switched`, or could not be measured. Empty if all is well.
        pause_s: The pause of the writer who waited longest: the time between two of its writes that the new master has.
        errors: How many writes failed, of all writers.
        full_syncs: How many full synchronizations the move has caused.
        took_s: How long the module's process took.
        peak_mb: Its peak memory.
        library_version: That of the case's library, if it names one.
    """

    turn: Turn
    server: str
    failure: str = ""
    pause_s: float | None = None
    acknowledged: int = 0
    lost: int = 0
    errors: int = 0
    full_syncs: int = 0
    took_s: float | None = None
    peak_mb: float | None = None
    result: Mapping[str, Any] = field(default_factory=dict)
    library_version: str = ""

    @property
    def reported_s(self) -> float | None:
        """The pause that the module has reported."""
        return (self.result.get("write_gap_ms") or 0) / 1000 or None

    @property
    def forecast_s(self) -> float | None:
        """The pause that its plan has expected."""
        return ((self.result.get("plan") or {}).get("expected_write_stop_ms") or 0) / 1000 or None


@contextmanager
def collections_folder(commit: str | None, folders: Sequence[str] = ("plugins",)) -> Iterator[tuple[Path, str]]:
    """Copy these folders of the collection and compile them, so that all runs measure one version. Yield the folder of the copy, and the name of that version.

    Without a commit the working tree is copied.

    Raises:
        LabError: This clone does not have the commit.
    """
    if commit is None:
        command = ["tar", "--create", "--exclude=__pycache__", *folders]
        name = _git("describe", "--always", "--dirty", "--exclude=*") or "unknown"
    elif name := _git("rev-parse", "--short", "--verify", "--end-of-options", f"{commit}^{{commit}}"):
        command = ["git", "archive", name, *folders]
    else:
        raise LabError(f"this clone has no commit {commit}; if it is shallow, run `git fetch --unshallow`")
    with tempfile.TemporaryDirectory(prefix="redis-ha-bench-") as folder:
        collection = Path(folder) / "ansible_collections" / "redis_ha" / "sentinel"
        collection.mkdir(parents=True)
        archive = subprocess.run(command, cwd=CHECKOUT, capture_output=True, check=True).stdout
        subprocess.run(["tar", "--extract", "--directory", str(collection)], input=archive, check=True)
        compileall.compile_dir(collection / "plugins" / "module_utils", quiet=2)
        yield Path(folder), name


def _git(*words: str) -> str:
    done = subprocess.run(["git", *words], cwd=CHECKOUT, capture_output=True, text=True, check=False)
    return done.stdout.strip() if done.returncode == 0 else ""


def session(version: str, command: Sequence[str]) -> dict[str, Any]:
    """Return what all runs of one call have in common."""
    named = re.search(r"^model name\s*: (.+)$", Path("/proc/cpuinfo").read_text(), re.MULTILINE)
    return {
        "kind": "session",
        "at": now(),
        "version": version,
        "command": " ".join(command),
        "processor": named[1] if named else platform.machine(),
        "cores": os.cpu_count(),
        "system": f"{platform.system()} {platform.machine()}",
        "python": platform.python_version(),
        "redis_py": redis.__version__,
        "down_after_ms": DOWN_AFTER_MS,
    }


def moves(turns: Sequence[Turn], collections: Path, baseline: Path) -> Iterator[Move]:
    """Make the moves in their order. A deployment lives from its first move to its last.

    Raises:
        LabError: A deployment does not start, or so many moves in a row have failed that more would tell nothing.
    """
    to_come = Counter(turn.stage for turn in turns)
    standing: dict[tuple[str, ...], tuple[Stage, ExitStack]] = {}
    served: Counter[tuple[str, ...]] = Counter()
    failures = 0
    with ExitStack() as everything:
        for turn in turns:
            if turn.stage not in standing:
                own = everything.enter_context(ExitStack())
                standing[turn.stage] = own.enter_context(stage(turn.case.server, turn.case.strategy)), own
                served[turn.stage] = 0
            staged, own = standing[turn.stage]
            yield (move := _move(turn, staged, baseline if turn.baseline else collections))
            failures = failures + 1 if move.failure else 0
            if failures == _FAILURES_IN_A_ROW:
                raise LabError(f"{failures} moves in a row failed, the last: {move.failure}")
            to_come[turn.stage] -= 1
            served[turn.stage] += 1
            # A failed move may leave the deployment in any state.
            if move.failure or not to_come[turn.stage] or served[turn.stage] == staged.moves:
                del standing[turn.stage]
                own.close()


def _move(turn: Turn, staged: Stage, collections: Path) -> Move:
    try:
        staged.wait_ready(_READY_TIMEOUT_S)
        if turn.case.library:
            return _move_under_application(turn, staged, collections)
        with (
            Recorder(
                staged.sentinels,
                MASTER,
                nodes=staged.nodes,
                client=staged.client,
                writers=turn.case.writers,
                own_processes=True,
                key_prefix=staged.key_prefix,
                pause_ms=PAUSE_MS,
                backoff_ms=BACKOFF_MS,
                max_s=_WRITING_S,
            ) as recorder,
            _waiting_clients(staged.master(), turn.case.idle_clients),
            _idle_readers(staged, turn.case.idle_readers),
            _waiting_clients(staged.master(), turn.case.blocked_clients, b"BLPOP nothing 0\r\n"),
        ):
            recorder.wait_for_every_writer()
            began_s = time.monotonic()
            result = staged.move(turn.case, collections)
            recorder.wait_for_every_writer(_READY_TIMEOUT_S)
            master = staged.master()
            recording = recorder.finish(master)
            recorder.cleanup(master)
    except (LabError, redis.RedisError, subprocess.TimeoutExpired, OSError) as error:
        return Move(turn, staged.server_version, f"not measured: {error}")
    assert recording.resynchronizations is not None
    return Move(
        turn,
        staged.server_version,
        failure=_failure(result),
        pause_s=recorder.longest_wait_s(began_s),
        acknowledged=recording.writes_acknowledged,
        lost=recording.writes_lost,
        errors=recording.refused + recording.not_sent + recording.unknown,
        full_syncs=recording.resynchronizations.full,
        took_s=result.get("took_s"),
        peak_mb=result.get("peak_mb"),
        result=result,
    )


def _move_under_application(turn: Turn, staged: Stage, collections: Path) -> Move:
    library = CLUSTER_CLIENTS[turn.case.library] if turn.case.strategy == "cluster" else find_library(turn.case.library)
    counter = Recorder(staged.sentinels, MASTER, nodes=staged.nodes)
    syncs_before = counter.sync_counters()
    with Application(library, staged.deployment, ["single"], WorkloadIntensity(int(PAUSE_MS))) as application:
        began_s = time.time()
        application.go()
        # A command of the servers acts at once. Its pause could be over before a writer that has rested begins.
        application.wait_for_writes(_WRITES_BEFORE, began_s, _READY_TIMEOUT_S)
        result = staged.move(turn.case, collections)
        if troubles := application.troubles(time.time(), _READY_TIMEOUT_S):
            raise LabError(f"the application did not write again: {troubles}")
        (tally,) = application.tallies([began_s], _READY_TIMEOUT_S)["single"]
    staged.deployment.master().command("DEL", *(lane.key for lane in application.works[0].writers))
    return Move(
        turn,
        staged.server_version,
        failure=f"{tally.doubled} writes were applied twice" if tally.doubled else _failure(result),
        pause_s=application.longest_wait_s(began_s),
        acknowledged=tally.acknowledged,
        lost=tally.lost,
        errors=len(tally.errors),
        full_syncs=count_resyncs_between(syncs_before, counter.sync_counters(), staged.nodes).full,
        result=result,
        library_version=application.version,
    )


def _failure(result: Mapping[str, Any]) -> str:
    return "" if result["outcome"] == SWITCHED else f"{result['outcome']}: {result.get('msg')}"


@contextmanager
def _idle_readers(staged: Stage, count: int) -> Iterator[None]:
    with ExitStack() as readers:
        for replica in staged.deployment.replicas() if count else ():
            readers.enter_context(_waiting_clients(replica.address, count))
        yield


@contextmanager
def _waiting_clients(master: str, count: int, then: bytes = b"") -> Iterator[None]:
    """Connect clients that send one PING, and then at most one command whose reply they never read."""
    _soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
    with ExitStack() as clients:
        for _client in range(count):
            client = clients.enter_context(socket.create_connection(parse_address(master), _READY_TIMEOUT_S))
            client.sendall(b"PING\r\n")
            if (reply := client.recv(100)) != b"+PONG\r\n":
                raise LabError(f"{master} does not take {count} clients: {reply!r}")
            client.sendall(then)
        yield


def now() -> str:
    return datetime.datetime.now(datetime.UTC).isoformat(timespec="seconds")
