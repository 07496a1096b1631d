# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The timeline of a run: what happened, when, and who reported it.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import threading
from dataclasses import dataclass
from typing import Any, Callable

from .._model.address import Address
from .._model.entry_kinds import ENTRY_KINDS, WHO_MODULE, EntryKind
from .._model.replies import Event
from .clock import Clock, utc


@dataclass(frozen=True)
class TimelineEntry:
    """One entry of the timeline.

    Attributes:
        at_ms: Milliseconds since the run began.
        who: ``program``, or ``sentinel host:port``.
        kind: One of ``ENTRY_KINDS``. For an event of a Sentinel, its channel, for example ``+switch-master``.
        step: The step that the run was in when the entry was added.
        subject: The server that the entry is about, as ``host:port``. Empty if it is about no server.
        detail: Further text for a person. No program reads it.
    """

    at_ms: float
    who: str
    kind: str
    step: str
    subject: str
    detail: str

    def as_result(self) -> dict[str, Any]:
        return {
            "at_ms": self.at_ms,
            "who": self.who,
            "kind": self.kind,
            "step": self.step,
            "subject": self.subject,
            "detail": self.detail,
        }


class Timeline:
    """The entries of one run, from the module and from the Sentinels.

    The threads that listen to the Sentinels add theirs.

    Args:
        clock: The clock of the run.
        on_entry: Called with each entry, in the thread that adds it.
    """

    def __init__(self, clock: Clock, on_entry: Callable[[TimelineEntry], None] | None = None) -> None:
        self._clock = clock
        self._on_entry = on_entry
        self._started_s = clock.now_s()
        self._started_wall_s = clock.wall_s()
        self._step = ""
        self._entries: list[TimelineEntry] = []
        self._events: list[tuple[Address, float, Event]] = []
        self._lock = threading.Lock()
        self._event_came = threading.Event()

    def begin(self, step: str, at_s: float | None = None) -> None:
        """Record in the timeline that ``step`` begins at the monotonic time ``at_s``, which defaults to now."""
        self._step = step
        self.add(EntryKind.STEP_BEGINS, at_s=at_s)

    def add(
        self,
        kind: EntryKind,
        subject: Address | None = None,
        detail: str = "",
        at_s: float | None = None,
        kept: bool = True,
    ) -> None:
        """Record one of the module's own actions or observations in the timeline.

        Args:
            kind: One of ``ENTRY_KINDS``.
            subject: The server that the entry is about.
            detail: Further text for a person.
            at_s: When it happened, in monotonic seconds. ``None`` means now.
            kept: Whether the entry is part of the result. If not, only ``on_entry`` receives it.

        Raises:
            ValueError: ``kind`` is not one of ``ENTRY_KINDS``.
        """
        if kind not in ENTRY_KINDS:
            raise ValueError(f"{kind!r} is no kind of entry")
        self._put(WHO_MODULE, str(kind), str(subject) if subject else "", detail, at_s, kept)

    def add_event(self, sentinel: Address, at_s: float, event: Event) -> None:
        """Add an event that a Sentinel published.

        A Sentinel may repeat an event at each of its ticks; the timeline shows it once.
        """
        with self._lock:
            last = next((earlier for who, _at_s, earlier in reversed(self._events) if who == sentinel), None)
            self._events.append((sentinel, at_s, event))
        if event == last:
            return
        subject = str(event.instance) if event.instance else ""
        self._put(f"sentinel {sentinel}", event.channel, subject, event.payload, at_s)
        self._event_came.set()

    def _put(self, who: str, kind: str, subject: str, detail: str, at_s: float | None, kept: bool = True) -> None:
        entry = TimelineEntry(self.since_start_ms(at_s), who, kind, self._step, subject, detail)
        if kept:
            with self._lock:
                self._entries.append(entry)
        if self._on_entry is not None:
            self._on_entry(entry)

    def since_start_ms(self, at_s: float | None = None) -> float:
        """Return the milliseconds from the start of the run to the monotonic time ``at_s``, which defaults to now."""
        return round(((self._clock.now_s() if at_s is None else at_s) - self._started_s) * 1000, 1)

    def utc_at(self, at_s: float | None = None) -> str:
        """Format the monotonic time ``at_s`` as a UTC timestamp. ``None`` means the start of the run."""
        return utc(self._started_wall_s + (0.0 if at_s is None else at_s - self._started_s))

    def events(self, since_s: float, prefix: str, master_name: str) -> list[tuple[Address, Event]]:
        """Return (Sentinel, event) pairs about one master since ``since_s``, on channels that begin with ``prefix``."""
        with self._lock:
            return [
                (sentinel, event)
                for sentinel, at_s, event in self._events
                if at_s >= since_s and event.channel.startswith(prefix) and event.master_name == master_name
            ]

    def events_of(self, sentinel: Address, since_s: float) -> list[Event]:
        """Return all events that one Sentinel published since ``since_s``, in the order in which they arrived."""
        with self._lock:
            return [event for who, at_s, event in self._events if who == sentinel and at_s >= since_s]

    def wait_for_event(self, seconds: float) -> None:
        """Wait for the next event of any Sentinel, at most ``seconds``."""
        self._clock.wait_for(self._event_came, seconds)
        self._event_came.clear()

    def as_result(self) -> list[dict[str, Any]]:
        """Return all entries as plain data, sorted by time."""
        with self._lock:
            return [entry.as_result() for entry in sorted(self._entries, key=lambda entry: entry.at_ms)]
