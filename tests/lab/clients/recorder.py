# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Records what applications see while a master is moved: which writes were acknowledged, and which of them exist afterwards.

Use it as::

    with Recorder(deployment.sentinel_addresses, "mymaster", nodes=nodes) as recorder:
        recorder.wait_for_writes(500)
        ...  # move the master
        recorder.wait_for_writes(500)
        recording = recorder.finish(new_master)
    recorder.cleanup(new_master)
"""

from __future__ import annotations

import bisect
import datetime
import fcntl
import hashlib
import itertools
import json
import os
import secrets
import select
import shutil
import subprocess
import sys
import tempfile
import time
from array import array
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from types import TracebackType
from typing import Any, Literal, Self

import redis

from lab.checkout import CHECKOUT
from lab.clients.recorder_writer import (
    ACKNOWLEDGED,
    COUNTERS_BYTES,
    END,
    NOT_SENT,
    REFUSED,
    UNKNOWN,
    Configuration,
    connection_options,
    parse_address,
    reachable_address,
)
from lab.errors import LabError, NotAvailableError

Client = Literal["redis-py", "ioredis", "node-redis"]
"""The clients that find the master through Sentinel. They are observed below the library, so that its own retries are seen, too."""
_PYTHON_CLIENTS = ("redis-py", "redis-py defaults", "redis-py nodes", "redis-py cluster")


_NODE_SOURCES = Path(__file__).resolve().parent / "recorder_node"
_START_TIMEOUT_S = 120
_READ_TIMEOUT_S = 10.0
_WRITES_OF_EACH = 10
_POLL_S = 0.02
_READ_BATCH = 1000
_UNLINK_BATCH = 200


class RecorderError(LabError):
    """The recording cannot be made, or cannot be trusted."""


@dataclass(frozen=True)
class Access:
    """How a client logs in to the Sentinels and the nodes. The names are those of the collection's options."""

    redis_username: str | None = None
    redis_password: str | None = field(default=None, repr=False)
    sentinel_username: str | None = None
    sentinel_password: str | None = field(default=None, repr=False)
    tls: bool = False
    sentinel_tls: bool | None = None
    validate_certs: bool = True
    ca_certs: str | None = None
    client_cert_file: str | None = None
    client_key_file: str | None = None


@dataclass(frozen=True)
class SyncCounters:
    """The resynchronizations that replicas have asked a node for, as the node has counted them since its start."""

    run_id: str
    full: int
    partial: int
    partial_refused: int


@dataclass(frozen=True)
class Resynchronizations:
    """Resynchronizations during a recording, summed over the nodes that served them.

    A node that restarted has lost its earlier counts, and is named in `restarted`. A node that did not answer at
    the beginning or at the end is named in `unread`.
    """

    full: int
    partial: int
    partial_refused: int
    restarted: tuple[str, ...]
    unread: tuple[str, ...]


@dataclass(frozen=True)
class Recording:
    """What became of every write. Times are seconds. Moments are those of this machine's `time.monotonic()`.

    A write is lost if it was acknowledged and the new master lacks it. The longest gap is the longest time between two
    consecutive acknowledgements of writes that exist afterwards, over all writers together. The recording begins with the
    first acknowledgement and ends when the end was asked for. A gap can also begin or end with the recording: otherwise a
    master that never came back would leave no gap. `longest_gap_of_a_writer_s` is the longest time that a single writer
    waited. `refused_of_a_writer` is the highest number of refused writes of a single writer. `denied_but_present` counts
    writes that were refused or not sent, but exist all the same. If it is not 0, the recorder cannot be trusted.
    """

    client: str
    began_s: float
    duration_s: float
    timed_out: bool
    writes_acknowledged: int
    writes_lost: int
    writes_per_s: float
    longest_gap_s: float
    longest_gap_began_s: float
    longest_gap_began_after_s: float
    longest_gap_of_a_writer_s: float
    refused: int
    refused_of_a_writer: int
    refused_by_code: Mapping[str, int]
    not_sent: int
    unknown: int
    unknown_but_present: int
    denied_but_present: int
    writer_cpu_s: float
    resynchronizations: Resynchronizations | None


class Recorder:
    """Writers in a separate process. They behave like ordinary applications that find the master through Sentinel.

    The writers of redis-py send nothing twice by themselves. After a failed write they disconnect, ask the Sentinels again
    and go on with the next write. Those of ioredis and node-redis keep the default behaviour of their libraries, which
    resend. What counts is how the application sees a write end. `lab.clients` has more libraries. The client
    `redis-py nodes` is told the nodes themselves, and `redis-py cluster` the nodes of a cluster. Writing ends after `max_s`
    at the latest, or with this process.

    Only `redis-py defaults` tells the server its library; it has no login and no TLS. The writers of redis-py are threads,
    unless they get `own_processes`.
    """

    recording: Recording
    """What `finish` has returned."""

    def __init__(
        self,
        sentinels: Sequence[str],
        master_name: str,
        *,
        nodes: Sequence[str] = (),
        client: str = "redis-py",
        writers: int = 4,
        own_processes: bool = False,
        pause_ms: float = 4.0,
        backoff_ms: float = 10.0,
        max_s: float = 120.0,
        reply_timeout_s: float = 5.0,
        key_prefix: str = "recorder",
        access: Access | None = None,
        address_map: Mapping[str, str] | None = None,
    ) -> None:
        if address_map and client == "node-redis":
            raise RecorderError("node-redis can use only the addresses that Sentinel announces: leave out address_map")
        access = access or Access()
        self._client = client
        self._nodes = tuple(nodes)
        self._directory = Path()
        self._process: subprocess.Popen[bytes] | None = None
        self._began_ns = 0
        self._summary: dict[str, Any] | None = None
        self._durable_ns: list[int] = []
        self._durable_ns_of: dict[int, array[int]] = {}
        self._resynchronizations_before: dict[str, SyncCounters] = {}
        self._configuration: Configuration = {
            "client": client,
            "sentinels": [parse_address(address) for address in sentinels],
            "nodes": [parse_address(address) for address in nodes],
            "master_name": master_name,
            "writers": writers,
            "own_processes": own_processes,
            "pause_ms": pause_ms,
            "backoff_ms": backoff_ms,
            "max_s": max_s,
            "reply_timeout_s": reply_timeout_s,
            "key_prefix": f"{key_prefix}:{secrets.token_hex(6)}:",
            "directory": "",
            "address_map": dict(address_map or {}),
            "redis_username": access.redis_username,
            "redis_password": access.redis_password,
            "sentinel_username": access.sentinel_username,
            "sentinel_password": access.sentinel_password,
            "tls": access.tls,
            "sentinel_tls": access.tls if access.sentinel_tls is None else access.sentinel_tls,
            "validate_certs": access.validate_certs,
            "ca_certs": access.ca_certs,
            "client_cert_file": access.client_cert_file,
            "client_key_file": access.client_key_file,
        }

    def __enter__(self) -> Self:
        self.start()
        return self

    def __exit__(
        self, error_type: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None
    ) -> None:
        self.close()

    def start(self) -> None:
        """Count the resynchronizations so far, and begin to write."""
        if self._process is not None:
            raise RecorderError("a recorder records once; make another one")
        argv, environment = writer_program(self._client)
        self._directory = Path(tempfile.mkdtemp(prefix="redis-ha-recorder-"))
        self._configuration["directory"] = str(self._directory)
        try:
            self._start(argv, environment)
        except BaseException:
            self.close()
            raise

    @property
    def acknowledged(self) -> int:
        """How many writes were acknowledged so far, as the writers see it."""
        return self._count(0)

    @property
    def failed(self) -> int:
        """How many writes were refused, not sent or left without an answer so far, as the writers see it."""
        return self._count(8)

    def wait_for_writes(self, count: int = 1, timeout_s: float = 60.0) -> None:
        """Wait until `count` further writes are acknowledged."""
        assert self._process is not None
        wanted = self.acknowledged + count
        deadline = time.monotonic() + timeout_s
        while (acknowledged := self.acknowledged) < wanted:
            if self._process.poll() is not None:
                raise self._died()
            if time.monotonic() > deadline:
                raise RecorderError(f"{wanted - acknowledged} of {count} writes were not acknowledged in {timeout_s} s")
            time.sleep(_POLL_S)

    def wait_until_all_write(self) -> None:
        """Wait until each writer has had further writes acknowledged, before or after a move.

        Raises:
            RecorderError: A writer has had none for a minute.
        """
        if not all(self.wait_for_every_writer(60.0) for _write in range(_WRITES_OF_EACH)):
            raise RecorderError("a writer has had no write acknowledged in 60 s")

    def wait_for_every_writer(self, timeout_s: float = 10.0) -> bool:
        """Wait until each writer has had a further write acknowledged. Return whether all had in time."""
        assert self._process is not None
        before = self._counts(0)
        deadline = time.monotonic() + timeout_s
        while not all(now > then for now, then in zip(self._counts(0), before, strict=True)):
            if self._process.poll() is not None:
                raise self._died()
            if time.monotonic() > deadline:
                return False
            time.sleep(_POLL_S)
        return True

    def stop(self) -> None:
        """End the writing. A write under way may take until its time-out."""
        if self._summary is not None:
            return
        if self._process is None:
            raise RecorderError("the recorder was not started")
        try:
            output, _errors = self._process.communicate(END, timeout=3 * self._configuration["reply_timeout_s"] + 10)
        except subprocess.TimeoutExpired:
            self._process.kill()
            raise self._died() from None
        if self._process.returncode != 0:
            raise self._died()
        self._summary = json.loads(output)

    def finish(self, new_master: str, nodes: Sequence[str] | None = None) -> Recording:
        """End the writing, read back from the new master, and count the resynchronizations since the start.

        `nodes` are the nodes whose counts are read now. By default they are those that were given to the recorder.
        """
        self.stop()
        assert self._summary is not None
        with self._connect(new_master) as master:
            role = master.execute_command("ROLE")[0]
            if role != b"master":
                raise RecorderError(f"cannot read back from {new_master}: it is a replica, not a master")
            tally = _Tally()
            for writer in range(self._configuration["writers"]):
                for records in _batches(self._directory / f"writer-{writer}.jsonl"):
                    keys = [self._key(writer, record[0]) for record in records]
                    tally.add(records, master.mget(keys), writer)
        counted = sum(tally.outcomes.values())
        if counted != sum(self._summary["attempts"]):
            raise RecorderError(f"the writers made {sum(self._summary['attempts'])} attempts and recorded {counted}")
        ended_ns = self._summary["ended_ns"]
        self._durable_ns_of = tally.durable_ns_of
        self._durable_ns = sorted(itertools.chain(*tally.durable_ns_of.values()))
        began_ns = min(tally.first_acknowledged_ns or self._began_ns, ended_ns)
        duration_s = (ended_ns - began_ns) / 1e9
        gap_ns, gap_began_ns = longest_gap(self._durable_ns, began_ns, ended_ns)
        gaps_of_writers_ns = [longest_gap(moments, began_ns, ended_ns)[0] for moments in tally.durable_ns_of.values()]
        before, after = self._resynchronizations_before, self.sync_counters(nodes)
        self.recording = Recording(
            client=self._client,
            began_s=began_ns / 1e9,
            duration_s=duration_s,
            timed_out=self._summary["timed_out"],
            writes_acknowledged=tally.outcomes[ACKNOWLEDGED],
            writes_lost=tally.outcomes[ACKNOWLEDGED] - tally.present[ACKNOWLEDGED],
            writes_per_s=tally.outcomes[ACKNOWLEDGED] / duration_s if duration_s else 0.0,
            longest_gap_s=gap_ns / 1e9,
            longest_gap_began_s=gap_began_ns / 1e9,
            longest_gap_began_after_s=(gap_began_ns - began_ns) / 1e9,
            longest_gap_of_a_writer_s=max(gaps_of_writers_ns, default=ended_ns - began_ns) / 1e9,
            refused=tally.outcomes[REFUSED],
            refused_of_a_writer=max(tally.refused_of.values(), default=0),
            refused_by_code=dict(tally.codes),
            not_sent=tally.outcomes[NOT_SENT],
            unknown=tally.outcomes[UNKNOWN],
            unknown_but_present=tally.present[UNKNOWN],
            denied_but_present=tally.present[REFUSED] + tally.present[NOT_SENT],
            writer_cpu_s=self._summary["cpu_s"],
            resynchronizations=count_resyncs_between(before, after, self._nodes) if before or after else None,
        )
        return self.recording

    def gap_within(self, from_s: float, to_s: float) -> tuple[float, float]:
        """Return beginning and end of the longest gap that lies at least partly between two moments. Call `finish` before."""
        first = max(bisect.bisect_right(self._durable_ns, from_s * 1e9) - 1, 0)
        moments = self._durable_ns[first : bisect.bisect_left(self._durable_ns, to_s * 1e9) + 1]
        gap_ns, began_ns = longest_gap(moments, moments[0], moments[-1] + 1)
        return began_ns / 1e9, (began_ns + gap_ns) / 1e9

    def longest_wait_s(self, since_s: float) -> float:
        """Return the pause of the writer who waited longest, from a moment on. Call `finish` before."""
        assert self._summary is not None
        since_ns, ended_ns = int(since_s * 1e9), self._summary["ended_ns"]
        of_each = ([ns for ns in moments if ns > since_ns] for moments in self._durable_ns_of.values())
        return max(longest_gap(moments, since_ns, ended_ns)[0] for moments in of_each) / 1e9

    def stopped_s(self, result: Mapping[str, Any], until: str = "promoted") -> float:
        """Return how long writes stood still because of a run of the module `failover`. Call `finish` before.

        Args:
            result: What the module returned.
            until: The kind of the entry in its timeline with which the fence has ended.
        """
        fence_s, ended_s = (
            time_of_first_timeline_entry(result, "fence_raised"),
            time_of_first_timeline_entry(result, until),
        )
        if fence_s is None or ended_s is None:
            raise RecorderError(f"the run raised no fence, or has no entry {until}")
        gap_began_s, gap_ended_s = self.gap_within(fence_s, ended_s)
        return gap_ended_s - gap_began_s

    def sync_counters(self, nodes: Sequence[str] | None = None) -> dict[str, SyncCounters]:
        """Return what every node has counted so far, without the nodes that do not answer."""
        counters = {}
        for node in self._nodes if nodes is None else nodes:
            with self._connect(node) as connection:
                try:
                    info = connection.info()
                except (redis.ConnectionError, redis.TimeoutError):
                    continue
            counters[node] = SyncCounters(
                run_id=info["run_id"],
                full=info["sync_full"],
                partial=info["sync_partial_ok"],
                partial_refused=info["sync_partial_err"],
            )
        return counters

    def cleanup(self, master: str) -> None:
        """Remove the keys that were written, a few at a time, so that nobody has to wait for that."""
        if self._summary is None:
            raise RecorderError("the recorder must be stopped first")
        with self._connect(master) as connection:
            for writer, attempts in enumerate(self._summary["attempts"]):
                for first in range(0, attempts, _UNLINK_BATCH):
                    last = min(first + _UNLINK_BATCH, attempts)
                    connection.unlink(*(self._key(writer, sequence) for sequence in range(first, last)))

    def close(self) -> None:
        """End the writing process, if it still runs, and remove what it recorded."""
        if self._process is not None:
            self._process.kill()
            self._process.communicate()
        if self._directory != Path():
            shutil.rmtree(self._directory)
            self._directory = Path()

    def _start(self, argv: list[str], environment: dict[str, str]) -> None:
        (self._directory / "counters").write_bytes(bytes(COUNTERS_BYTES * self._configuration["writers"]))
        self._resynchronizations_before = self.sync_counters()
        with (self._directory / "errors").open("wb") as errors:
            # With a session of its own the other process does not get a Ctrl-C. This process does, and then ends the other one.
            self._process = subprocess.Popen(
                argv,
                env=environment,
                bufsize=0,
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=errors,
                start_new_session=True,
            )
        assert self._process.stdin is not None
        assert self._process.stdout is not None
        try:
            self._process.stdin.write(json.dumps(self._configuration).encode() + b"\n")
            self._process.stdin.flush()
        except BrokenPipeError:
            raise self._died() from None
        answered, _writable, _failed = select.select([self._process.stdout], [], [], _START_TIMEOUT_S)
        began = self._process.stdout.readline() if answered else b""
        if not began:
            raise self._died()
        self._began_ns = json.loads(began)["began_ns"]

    def _count(self, offset: int) -> int:
        return sum(self._counts(offset))

    def _counts(self, offset: int) -> list[int]:
        counters = (self._directory / "counters").read_bytes()
        firsts = range(offset, len(counters), COUNTERS_BYTES)
        return [int.from_bytes(counters[first : first + 8], "little") for first in firsts]

    def _key(self, writer: int, sequence: int) -> str:
        return f"{self._configuration['key_prefix']}{writer}:{sequence}"

    def _connect(self, node: str) -> redis.Redis:
        host, port = reachable_address(*parse_address(node), self._configuration["address_map"])
        options = connection_options(self._configuration, to_sentinel=False) | {"socket_timeout": _READ_TIMEOUT_S}
        return redis.Redis(host=host, port=port, **options)

    def _died(self) -> RecorderError:
        assert self._process is not None
        state = "still runs" if self._process.poll() is None else f"ended with {self._process.returncode}"
        errors = (self._directory / "errors").read_text(errors="replace").strip()
        return RecorderError(f"the writing process {state} ({self._client}): {errors or 'it said nothing'}")


@dataclass
class _Tally:
    """Sums up what became of the writes in the records. Only the times of durable writes are kept one by one."""

    outcomes: Counter[str] = field(default_factory=Counter)
    present: Counter[str] = field(default_factory=Counter)
    codes: Counter[str] = field(default_factory=Counter)
    durable_ns_of: dict[int, array[int]] = field(default_factory=dict)
    refused_of: Counter[int] = field(default_factory=Counter)
    first_acknowledged_ns: int | None = None

    def add(self, records: Sequence[list[Any]], values: Sequence[bytes | None], writer: int) -> None:
        durable_ns = self.durable_ns_of.setdefault(writer, array("Q"))
        for (sequence, _began_ns, ended_ns, outcome, *code), value in zip(records, values, strict=True):
            self.outcomes[outcome] += 1
            self.codes.update(code)
            self.refused_of[writer] += outcome == REFUSED
            if outcome == ACKNOWLEDGED:
                self.first_acknowledged_ns = min(ended_ns, self.first_acknowledged_ns or ended_ns)
            if value is None:
                continue
            if value != b"%d" % sequence:
                raise RecorderError(f"write {sequence} reads back as {value!r}: who else writes these keys?")
            self.present[outcome] += 1
            if outcome == ACKNOWLEDGED:
                durable_ns.append(ended_ns)


def longest_gap(acknowledged_ns: Iterable[int], began_ns: int, ended_ns: int) -> tuple[int, int]:
    """Return length and beginning of the longest time without an acknowledgement. The moments must be in order."""
    longest, longest_began = 0, began_ns
    previous = began_ns
    for moment in itertools.chain((ns for ns in acknowledged_ns if ns < ended_ns), (ended_ns,)):
        if moment - previous > longest:
            longest, longest_began = moment - previous, previous
        previous = moment
    return longest, longest_began


def time_of_first_timeline_entry(result: Mapping[str, Any], kind: str) -> float | None:
    """Return when the first entry of a kind was made, in the time of `time.monotonic()`. The module itself reports UTC."""
    at_ms: float | None = next((entry["at_ms"] for entry in result.get("timeline", []) if entry["kind"] == kind), None)
    if at_ms is None:
        return None
    started_at = datetime.datetime.fromisoformat(result["started_at"]).timestamp()
    return time.monotonic() - time.time() + started_at + at_ms / 1000


def count_resyncs_between(
    before: Mapping[str, SyncCounters], after: Mapping[str, SyncCounters], nodes: Iterable[str]
) -> Resynchronizations:
    """Return what the nodes counted between two readings. A node that is new or has restarted began at 0."""
    known = {counters.run_id: counters for counters in before.values()}
    nothing = SyncCounters("", 0, 0, 0)
    pairs = [(known.get(now.run_id, nothing), now) for now in after.values()]
    return Resynchronizations(
        full=sum(now.full - then.full for then, now in pairs),
        partial=sum(now.partial - then.partial for then, now in pairs),
        partial_refused=sum(now.partial_refused - then.partial_refused for then, now in pairs),
        restarted=tuple(node for node in before if node in after and after[node].run_id != before[node].run_id),
        unread=tuple(node for node in nodes if node not in before or node not in after),
    )


def _batches(path: Path) -> Iterator[list[list[Any]]]:
    with path.open("rb") as lines:
        while batch := list(itertools.islice(lines, _READ_BATCH)):
            yield json.loads(b"[" + b",".join(batch) + b"]")


def writer_program(client: str) -> tuple[list[str], dict[str, str]]:
    """Return the command that writes with this client, and its environment.

    Raises:
        NotAvailableError: This machine lacks something that the client needs.
    """
    if client in _PYTHON_CLIENTS:
        # The script's folder is kept out of the path. Otherwise the libraries might import modules of the lab by their names.
        return [sys.executable, str(Path(__file__).with_name("recorder_writer.py"))], os.environ | {
            "PYTHONSAFEPATH": "1"
        }
    node = shutil.which("node")
    if node is None:
        raise NotAvailableError(
            f"the writers of {client} need Node.js 20 or newer, with npm: sudo apt-get install nodejs npm"
        )
    return [node, str(_NODE_SOURCES / "writer.js")], os.environ | {"NODE_PATH": str(_node_modules())}


def _node_modules() -> Path:
    """Return the folder of the Node.js libraries. They are installed on first use, and again when other versions are wanted."""
    configured = os.environ.get("REDIS_HA_LAB_CACHE")
    folder = (Path(configured).resolve() if configured else CHECKOUT / ".cache") / "node"
    folder.mkdir(parents=True, exist_ok=True)
    wanted = hashlib.sha256((_NODE_SOURCES / "package-lock.json").read_bytes()).hexdigest()
    installed = folder / "installed"
    with (folder / ".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not installed.exists() or installed.read_text() != wanted:
            for name in ("package.json", "package-lock.json"):
                shutil.copyfile(_NODE_SOURCES / name, folder / name)
            command = ["npm", "ci", "--no-audit", "--no-fund", "--ignore-scripts"]
            done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
            if done.returncode != 0:
                raise RecorderError(f"npm could not install the libraries into {folder}: {done.stderr.strip()}")
            installed.write_text(wanted)
    return folder / "node_modules"
