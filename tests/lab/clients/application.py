# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A running application: the processes of one library, with its workers, and what they have printed."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import tempfile
import time
from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, suppress
from dataclasses import dataclass
from itertools import pairwise
from pathlib import Path
from typing import Self

from lab.clients.haproxy import Haproxy
from lab.clients.libraries import Library
from lab.clients.runtimes import ensure_runtime_installed
from lab.clients.tally import ERROR, GOT, OK, LoggedCall, SwitchoverImpact, impact_per_switchover, key_for_pop_errors
from lab.clients.works import CallLoop, Workload, WorkloadIntensity, workload_by_name
from lab.errors import LabError
from lab.machine_load import slowdown_factor
from lab.servers.cluster import Cluster
from lab.servers.deployment import Deployment

EXIT, HANG = "exit", "hang"
_START_S = 60.0
_POLL_S = 0.05
_NUMBERS_OF_A_START = 10_000_000
_CALLS_AFTER_A_MOVE = 2
_FAILING_MS = 10_000
_USUAL_PACE = WorkloadIntensity()


@dataclass(frozen=True)
class WorkloadFailure:
    """A work has not come back after a move. `kind` is `EXIT` or `HANG`, and `said` the end of what its processes wrote."""

    kind: str
    said: str


class _Program:
    """A process and its children, which can be started again. It ends with the thread that has started it, at the latest."""

    def __init__(self, command: Callable[[int], Sequence[str]], environment: dict[str, str], log: Path) -> None:
        self._command, self._environment, self._log = command, environment, log
        self._starts = 0
        self._process: subprocess.Popen[bytes] | None = None

    @property
    def alive(self) -> bool:
        return self._process is not None and self._process.poll() is None

    @property
    def said(self) -> str:
        return self._log.read_text(errors="replace")[-3000:]

    def start(self) -> None:
        self.kill()
        with self._log.open("w") as log, open(self._environment["LAB_RECORDS"], "a") as records:
            self._process = subprocess.Popen(
                ["setpriv", "--pdeathsig", "KILL", "--", *self._command(self._starts * _NUMBERS_OF_A_START)],
                env=self._environment,
                cwd=self._log.parent,
                stdin=subprocess.DEVNULL,
                stdout=log if "LAB_QUEUE" in self._environment else records,
                stderr=log,
                start_new_session=True,
            )
        self._starts += 1

    def kill(self) -> None:
        if self._process is not None:
            with suppress(ProcessLookupError):
                os.killpg(self._process.pid, signal.SIGKILL)
            self._process.wait()
            self._process = None


class Application:
    """Does some kinds of work with one library. This context manager starts it, and waits until all of them succeed.

    It calls only between `go` and `rest`. Its connections stay open meanwhile, and its readers and workers keep waiting.
    In a cluster, it writes to the first shard.

    Attributes:
        version: That of the library.
        environment: The variables with which its programs find the deployment.
    """

    def __init__(
        self,
        library: Library,
        deployment: Deployment | Cluster,
        works: Sequence[str],
        pace: WorkloadIntensity = _USUAL_PACE,
    ) -> None:
        self.library = library
        key_prefix = deployment.key_prefix if isinstance(deployment, Cluster) else ""
        self.works = [workload_by_name(library, name, pace, key_prefix) for name in works]
        self._deployment = deployment
        self._runtime = ensure_runtime_installed(library.runtime)
        self.version = self._runtime.versions[library.package]
        self._calls: dict[str, list[LoggedCall]] = defaultdict(list)
        self._programs: dict[str, list[_Program]] = defaultdict(list)
        self._unread = ""
        self._proxy: Haproxy | None = None

    def __enter__(self) -> Self:
        with ExitStack() as stack:
            self._folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="redis-ha-clients-")))
            self._records = stack.enter_context((self._folder / "records").open("w+", errors="replace"))
            if check := self.library.settings.get("proxy"):
                assert isinstance(self._deployment, Deployment)
                self._proxy = stack.enter_context(Haproxy(self._deployment, check))
            self.environment = self._environment()
            self._add_programs()
            for program in self._programs_of(self.works):
                stack.callback(program.kill)
                program.start()
            self._wait_until_it_works()
            self._stack = stack.pop_all()
        return self

    def __exit__(self, *_: object) -> None:
        self._stack.close()

    def go(self) -> None:
        """Let the lanes call, except those of an idle work."""
        if self._proxy:
            self._proxy.wait_ready()
        (self._folder / "go").touch()

    def wait_for_writes(self, count: int, since_s: float, patience_s: float) -> None:
        """Wait until each lane has succeeded with this many calls that began after a moment of the wall clock.

        Raises:
            LabError: One has not.
        """

        def has_written(work: Workload) -> bool:
            return self._has_written(work, 1000 * since_s, count)

        self._wait(has_written, patience_s)
        if not all(map(has_written, self.works)):
            raise LabError(f"{self.library.name} did not write {count} times within {patience_s} s")

    def rest(self) -> None:
        """Let the lanes begin no further call."""
        for name in ("go", "go-idle"):
            (self._folder / name).unlink(missing_ok=True)

    def troubles(self, since_s: float, patience_s: float) -> dict[str, WorkloadFailure]:
        """Wait until each work has succeeded with a call that began after a moment of the wall clock, and rest. Return those that have not, by name."""
        since_ms = 1000 * since_s
        for name in ("go", "go-idle"):
            (self._folder / name).touch()
        self._wait(lambda work: self._has_written(work, since_ms) or self._only_fails(work, since_ms), patience_s)
        self.rest()
        self._wait(lambda work: not self._has_written(work, since_ms) or self._has_read(work, since_ms), patience_s)
        found = {}
        for work in self.works:
            said = "".join(program.said for program in self._programs[work.name])
            if not self._is_alive(work):
                found[work.name] = WorkloadFailure(EXIT, said)
            elif not (self._has_written(work, since_ms) and self._has_read(work, since_ms)):
                errors = [call.text for call in self._calls_of(work) if call.status == ERROR]
                found[work.name] = WorkloadFailure(HANG, said + "".join(errors[-1:]))
        return found

    def restart(self, names: Sequence[str]) -> None:
        """Start the processes of these works again, as a supervisor or an operator would."""
        for program in self._programs_of([work for work in self.works if work.name in names]):
            program.start()
        self._wait_until_it_works()

    def wait_until_all_is_read(self, patience_s: float) -> None:
        """Rest, and wait until readers and workers have got all that was acknowledged, or get nothing more."""
        self.rest()
        self._wait(self._has_read_all, patience_s)

    def tallies(self, moves_s: Sequence[float], patience_s: float) -> dict[str, list[SwitchoverImpact]]:
        """Wait until the workers have caught up. Return for each work what each move did to it; `moves_s` is when they began, on the wall clock."""
        self.wait_until_all_is_read(patience_s)
        # The calls come first: whatever was acknowledged by then must be on the master.
        calls = {work.name: self._calls_of(work) for work in self.works}
        with self._deployment.master().client(30) as master:
            lanes = [lane for work in self.works if not work.queue for lane in work.writers]
            stored = {lane.key: master.lrange(lane.key, 0, -1) for lane in lanes}
        moves_ms = [1000 * moment_s for moment_s in moves_s]
        return {work.name: impact_per_switchover(work, calls[work.name], stored, moves_ms) for work in self.works}

    def longest_wait_s(self, since_s: float) -> float:
        """The longest time between two acknowledged calls of one lane, from a moment of the wall clock on."""
        keys = [lane.key for work in self.works for lane in work.writers]
        ends_ms = (sorted(call.ended_ms for call in self._since(key, 1000 * since_s, OK)) for key in keys)
        return max(later - earlier for of_lane in ends_ms for earlier, later in pairwise(of_lane)) / 1000

    def _environment(self) -> dict[str, str]:
        inherited = {name: value for name, value in os.environ.items() if not name.startswith(("PYTHON", "REDIS_"))}
        if isinstance(self._deployment, Cluster):
            servers, master_name = [node.address for node in self._deployment.nodes], ""
        else:
            servers, master_name = self._deployment.sentinel_addresses, self._deployment.master_names[0]
        return {
            **inherited,
            **self._runtime.environment,
            "LAB_SETTINGS": json.dumps(dict(self.library.settings)),
            "LAB_SENTINELS": ",".join(servers),
            "LAB_MASTER_NAME": master_name,
            "LAB_RECORDS": str(self._folder / "records"),
        }

    def _add_programs(self) -> None:
        servers = self._proxy.address if self._proxy else self.environment["LAB_SENTINELS"]
        words = (self.library.driver, servers, self.environment["LAB_MASTER_NAME"])
        for number, (go_file, group) in enumerate(self._lanes_by_process()):
            before = (*self._runtime.application, *words, str(self._folder / go_file))
            program = _Program(
                lambda first, before=before, group=group: [*before, str(first), *map(str, group)],
                self.environment,
                self._folder / f"application-{number}.log",
            )
            for work in self.works:
                if set(work.lanes) & set(group):
                    self._programs[work.name].append(program)
        for work in self.works:
            if work.queue:
                command = (*self._runtime.workers[self.library.driver], work.queue)
                environment = {**self.environment, "LAB_QUEUE": work.queue}
                log = self._folder / f"{work.queue}.log"
                self._programs[work.name].append(_Program(lambda _first, command=command: command, environment, log))

    def _lanes_by_process(self) -> Iterator[tuple[str, list[CallLoop]]]:
        """Yield the lanes of each process, with the file that lets them call."""
        for go_file, idle in (("go", False), ("go-idle", True)):
            lanes = [lane for work in self.works if work.is_idle is idle for lane in work.lanes]
            groups = [lanes] if self._runtime.concurrent else [[lane] for lane in lanes]
            yield from ((go_file, group) for group in groups if group)

    def _programs_of(self, works: Sequence[Workload]) -> list[_Program]:
        return list(dict.fromkeys(program for work in works for program in self._programs[work.name]))

    def _wait_until_it_works(self) -> None:
        for name, trouble in self.troubles(time.time(), _START_S).items():
            raise LabError(f"{self.library.name} does not start its work {name!r} ({trouble.kind}): {trouble.said}")

    def _wait(self, is_done: Callable[[Workload], bool], patience_s: float) -> None:
        """Wait until every work is done or has ended. While the lanes rest, the patience begins again whenever a worker has run a job."""
        began_s = time.monotonic()
        while True:
            if self._read() and not (self._folder / "go").exists():
                began_s = time.monotonic()
            if all(is_done(work) or not self._is_alive(work) for work in self.works):
                return
            if time.monotonic() - began_s > patience_s * slowdown_factor():
                return
            time.sleep(_POLL_S)

    def _read(self) -> bool:
        """Read the new lines, and return whether one of them says that something was received."""
        *lines, self._unread = (self._unread + self._records.read()).split("\n")
        calls = [call for call in map(LoggedCall.parse, lines) if call]
        for call in calls:
            self._calls[call.key].append(call)
        return any(call.status == GOT for call in calls)

    def _is_alive(self, work: Workload) -> bool:
        return all(program.alive for program in self._programs[work.name])

    def _calls_of(self, work: Workload) -> list[LoggedCall]:
        keys = [*(lane.key for lane in work.writers), *([key_for_pop_errors(work.reader)] if work.reader else [])]
        return [call for key in keys for call in self._calls[key]]

    def _since(self, key: str, since_ms: float, status: str) -> list[LoggedCall]:
        found = []
        for call in reversed(self._calls[key]):
            if call.status == status:
                if call.began_ms < since_ms:
                    break
                found.append(call)
        return found

    def _has_written(self, work: Workload, since_ms: float, count: int = _CALLS_AFTER_A_MOVE) -> bool:
        return all(len(self._since(lane.key, since_ms, OK)) >= count for lane in work.writers)

    def _only_fails(self, work: Workload, since_ms: float) -> bool:
        """Whether a lane has failed so often that a busy machine cannot be the reason."""
        return any(len(self._since(lane.key, since_ms, ERROR)) * lane.pause_ms > _FAILING_MS for lane in work.writers)

    def _has_read(self, work: Workload, since_ms: float) -> bool:
        return not work.is_consumed or bool(self._sent(work, since_ms) & self._got(work))

    def _has_read_all(self, work: Workload) -> bool:
        return not work.is_consumed or self._sent(work, 0) <= self._got(work)

    def _sent(self, work: Workload, since_ms: float) -> set[str]:
        return {f"{call.number}.0" for call in self._since(work.writers[0].key, since_ms, OK)}

    def _got(self, work: Workload) -> set[str]:
        return {call.text for call in self._calls[work.writers[0].key] if call.status == GOT}
