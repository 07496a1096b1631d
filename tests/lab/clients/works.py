# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The kinds of work that an application does, and the lanes that each consists of. Pure."""

from __future__ import annotations

from dataclasses import dataclass

from lab.clients.libraries import Library

POOL_SIZE = 8
_POOL_MS, _MESSAGE_MS, _TURN_MS = 250, 200, 10
_STREAM_MS, _LOCK_MS = 50, 20
_WRITES_OF_A_TRANSACTION = 3


@dataclass(frozen=True)
class WorkloadIntensity:
    """How hard applications work.

    Attributes:
        pause_ms: The time between two single writes, pipelines or transactions.
        pipeline_writes: The length of a pipeline.
    """

    pause_ms: int = 5
    pipeline_writes: int = 10


@dataclass(frozen=True)
class CallLoop:
    """A loop that repeats one call. The package's documentation describes the attributes."""

    call: str
    pause_ms: int
    writes: int
    client: str
    key: str

    def __str__(self) -> str:
        return f"{self.call}:{self.pause_ms}:{self.writes}:{self.client}:{self.key}"


@dataclass(frozen=True)
class Workload:
    """One kind of work of one application.

    Attributes:
        writers: The lanes that write.
        reader: The lane that pops what they write, if there is one.
        queue: The queue from which a worker takes what they write, if there is one.
    """

    name: str
    writers: tuple[CallLoop, ...]
    reader: CallLoop | None = None
    queue: str | None = None

    @property
    def lanes(self) -> tuple[CallLoop, ...]:
        return (*self.writers, self.reader) if self.reader else self.writers

    @property
    def is_idle(self) -> bool:
        """Whether it makes no call while the master moves, but only afterwards."""
        return self.name == "idle"

    @property
    def is_consumed(self) -> bool:
        return bool(self.reader or self.queue)


def workload_by_name(library: Library, name: str, pace: WorkloadIntensity, key_prefix: str = "") -> Workload:
    """Return the work of this name, one of `library.works`. Its keys are those of no other library."""
    key = key_prefix + f"{library.name}-{name}".replace("/", "-").replace(".", "-")
    if name == "pool":
        clients = [name if library.pooled else f"{name}{number}" for number in range(POOL_SIZE)]
        return Workload(name, tuple(CallLoop("single", _POOL_MS, 1, it, f"{key}{n}") for n, it in enumerate(clients)))
    fixed = (
        Workload("blocking", (CallLoop("single", _MESSAGE_MS, 1, "sender", key),), CallLoop("pop", 10, 0, name, key)),
        Workload("stream", (CallLoop("append", _STREAM_MS, 1, "sender", key),), CallLoop("listen", 10, 0, name, key)),
        Workload("lock", tuple(CallLoop("lock", _LOCK_MS, 0, name, f"{key}{number}") for number in range(2))),
        Workload("unawaited", (CallLoop("unawaited", _TURN_MS, 1, name, key),)),
    )
    for work in fixed:
        if work.name == name:
            return work
    if name in ("idle", "light"):
        return Workload(name, (CallLoop("enqueue", _MESSAGE_MS, 0, name, key),), queue=key)
    if name == "busy":
        # A job takes as long as the pause between two, so the worker falls behind.
        return Workload(name, (CallLoop("enqueue", library.job_ms, library.job_ms, name, key),), queue=key)
    writes = {"single": 1, "pipeline": pace.pipeline_writes, "transaction": _WRITES_OF_A_TRANSACTION}[name]
    return Workload(name, (CallLoop(name, pace.pause_ms, writes, name, key),))
