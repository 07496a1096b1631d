# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The state of each node and each Sentinel over time, derived from the events of a run.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Callable

from ...module_utils._model.entry_kinds import EntryKind
from ...module_utils._model.steps import (
    AGREE,
    ANNOUNCE,
    CATCH_UP,
    DEMOTE,
    DISCONNECT,
    DISCOVER,
    FENCE,
    FINISH,
    FOLLOW,
    JOIN,
    LOCK,
    PLAN,
    PROBE,
    PROMOTE,
    RECHECK,
    REPAIR,
    RESERVE_EPOCH,
    SETTLE,
    STEER,
    TRIGGER,
    Step,
)
from .parse import ParsedEntry, ParsedRun

MASTER = "master"
STOPPED = "stopped"
REPLICA = "replica"
PROMOTING = "promoting"
REDIRECTED = "redirected"
STRAY = "stray"
DOWN = "down"
DOUBT = "doubt"
NAMES_OLD = "names_old"
NAMES_NEW = "names_new"

STATES: dict[str, tuple[str, str]] = {
    MASTER: ("master", "has the master role"),
    STOPPED: ("writes stopped", "a master that acknowledges no writes"),
    REPLICA: ("replica", ""),
    PROMOTING: ("promoting", "a replica that is to become the master"),
    REDIRECTED: ("redirected", "a replica that was told to follow the new master, and was not yet seen to do so"),
    STRAY: ("still a master", "a second master: what it acknowledges is lost"),
    DOWN: ("down", "a Sentinel reported it as down, or the run did not wait for it"),
    DOUBT: ("not known", "its demotion was not confirmed"),
    NAMES_OLD: ("names old", "tells clients the address of the old master"),
    NAMES_NEW: ("names new", "tells clients the address of the new master"),
}
"""State -> its short name, and what it means."""


def spoken(step: Step) -> str:
    """Return the display name of a step, such as ``catch up`` for ``catch_up``."""
    return step.name.replace("_", " ")


STAGES: dict[str, str] = {
    **{step.name: "prepare" for step in (DISCOVER, PLAN, LOCK, REPAIR, STEER, PROBE, RECHECK, RESERVE_EPOCH)},
    **{step.name: spoken(step) for step in (FENCE, CATCH_UP, DEMOTE, TRIGGER, PROMOTE, ANNOUNCE, AGREE, JOIN, FINISH)},
    **{step.name: "settle" for step in (FOLLOW, DISCONNECT, SETTLE)},
}
"""Step -> the stage that the SVG shows.

Steps that may lie in the write pause have a stage each; the others share one.
"""


@dataclass(frozen=True)
class Segment:
    """A time span during which a server, or the module, stayed in one state."""

    state: str
    start_ms: float
    end_ms: float


@dataclass(frozen=True)
class Lane:
    """One row of the timeline chart: the states of a server over time, or the stages of the module itself.

    Attributes:
        kind: `program`, `node` or `sentinel`.
        address: `host:port`; empty for the module.
        role: Its part in this run, for example `master before`.
    """

    kind: str
    address: str
    role: str
    segments: tuple[Segment, ...]


@dataclass(frozen=True)
class WriteStop:
    """A write pause. ``end_ms`` is ``None`` if the run did not see writes resume."""

    start_ms: float
    end_ms: float | None


@dataclass(frozen=True)
class Mark:
    """A labelled point in time on the timeline chart."""

    at_ms: float
    label: str


@dataclass(frozen=True)
class Trace:
    """The data of the timeline chart: each server's states, the write pauses and the key moments of a run.

    Attributes:
        zero_ms: The zero of the time axis: when writes stopped, else when Sentinel was told to fail over, else the
            start of the run.
        focus_ms: The start and the end of the time that the SVG enlarges.
    """

    lanes: tuple[Lane, ...]
    stops: tuple[WriteStop, ...]
    marks: tuple[Mark, ...]
    zero_ms: float
    zero_means: str
    focus_ms: tuple[float, float]
    promoted_ms: float | None
    agreed_ms: float | None
    end_ms: float

    @property
    def two_masters_ms(self) -> float:
        """Return how long the old master still accepted writes after the new one was promoted (split brain)."""
        segments = (segment for lane in self.lanes for segment in lane.segments if segment.state == STRAY)
        return sum(segment.end_ms - segment.start_ms for segment in segments)

    def lane(self, address: str) -> Lane | None:
        return next((lane for lane in self.lanes if lane.address == address), None)


@dataclass
class _Track:
    """A row of the timeline chart under construction, which collects the state changes of one server or the module."""

    kind: str
    role: str
    changes: list[tuple[float, str]] = field(default_factory=list)
    before_down: str = ""

    @property
    def state(self) -> str:
        return self.changes[-1][1] if self.changes else ""

    def turn(self, at_ms: float, state: str) -> None:
        if state != self.state:
            self.changes.append((at_ms, state))

    def segments(self, end_ms: float) -> tuple[Segment, ...]:
        ends = [at_ms for at_ms, _state in self.changes[1:]] + [end_ms]
        return tuple(
            Segment(state, start_ms, stop_ms)
            for (start_ms, state), stop_ms in zip(self.changes, ends)
            if stop_ms > start_ms
        )


def trace(run: ParsedRun) -> Trace | None:
    """Derive each server's states over time from the events of a run; ``None`` if no failover was attempted."""
    if not any(_tells_of_a_failover(entry) for entry in run.timeline):
        return None
    return _Walk(run).walk()


_TRIED = (
    EntryKind.FENCE_RAISED,
    EntryKind.TRIGGERED,
    EntryKind.TRIGGER_IN_DOUBT,
    EntryKind.TRIGGER_REFUSED,
    EntryKind.DEMOTED,
    EntryKind.DEMOTION_IN_DOUBT,
    EntryKind.PROMOTED,
    EntryKind.MOVED_ON,
)
_TOLD_OF = ("+try-failover", "+promoted-slave", "+switch-master")


def _tells_of_a_failover(entry: ParsedEntry) -> bool:
    if entry.sentinel:
        return entry.kind in _TOLD_OF
    return entry.kind in _TRIED or (entry.kind == EntryKind.STEP_BEGINS and entry.step == JOIN.name)


class _Walk:
    """Replays the events of a switchover in order, to build the data of the timeline chart (a ``Trace``)."""

    def __init__(self, run: ParsedRun) -> None:
        self._run = run
        self._nodes = _node_tracks(run)
        self._sentinels = _sentinel_tracks(run)
        self._program = _Track("program", "")
        # The module polls every few milliseconds, Sentinel once a second. If both report a change, the module's time
        # counts.
        self._seen_promoted = bool(run.entries(EntryKind.PROMOTED))
        self._seen_triggered = bool(run.entries(EntryKind.TRIGGERED))
        self._stops: list[WriteStop] = []
        self._marks: dict[str, float] = {}
        self._fenced_ms: float | None = None
        self._triggered_ms: float | None = None
        self._promoted_ms: float | None = None
        self._agreed_ms: float | None = None
        self._calm_again_ms: float | None = None

    def walk(self) -> Trace:
        for entry in self._run.timeline:
            if entry.sentinel:
                self._apply_sentinel_event(entry)
            elif entry.kind in DRAWN:
                DRAWN[entry.kind](self, entry)
        end_ms = self._run.timeline[-1].at_ms
        if self._promoted_ms is not None and self._run.write_gap_ms is not None and self._stop_is_open:
            self._end_stop(self._stops[-1].start_ms + self._run.write_gap_ms)
        zero_ms, means = self._zero()
        return Trace(
            lanes=self._lanes(end_ms),
            stops=tuple(self._stops),
            marks=tuple(
                Mark(at_ms, label)
                for label, at_ms in sorted(self._marks.items(), key=lambda timed_label: timed_label[1])
            ),
            zero_ms=zero_ms,
            zero_means=means,
            focus_ms=self._focus(zero_ms, end_ms),
            promoted_ms=self._promoted_ms,
            agreed_ms=self._agreed_ms,
            end_ms=end_ms,
        )

    # Entries of the module

    def enter(self, entry: ParsedEntry) -> None:
        if entry.step in STAGES:
            self._program.turn(entry.at_ms, STAGES[entry.step])
        if entry.step == DEMOTE.name and self._fenced_ms is not None:
            self._mark(entry.at_ms, spoken(CATCH_UP))

    def fence(self, entry: ParsedEntry) -> None:
        self._fenced_ms = entry.at_ms
        self._stops.append(WriteStop(entry.at_ms, None))
        _turn(self._nodes.get(entry.subject), entry.at_ms, STOPPED)
        self._mark(entry.at_ms, spoken(FENCE))

    def lift(self, entry: ParsedEntry) -> None:
        self._write_again(entry, "writes continue")

    def roll_back(self, entry: ParsedEntry) -> None:
        self._write_again(entry, "rolled back")
        self._end_promotion(entry.at_ms)

    def _write_again(self, entry: ParsedEntry, label: str) -> None:
        self._calm_again_ms = entry.at_ms
        self._end_stop(entry.at_ms)
        _turn(self._nodes.get(entry.subject), entry.at_ms, MASTER)
        self._mark(entry.at_ms, label)

    def demote(self, entry: ParsedEntry) -> None:
        _turn(self._nodes.get(entry.subject), entry.at_ms, REPLICA)
        self._mark(entry.at_ms, spoken(DEMOTE))

    def doubt(self, entry: ParsedEntry) -> None:
        _turn(self._nodes.get(entry.subject), entry.at_ms, DOUBT)
        self._mark(entry.at_ms, "in doubt")

    def trigger(self, entry: ParsedEntry) -> None:
        self._triggered_ms = entry.at_ms
        self._mark(entry.at_ms, spoken(TRIGGER))
        candidate = self._nodes.get(self._run.plan.new_master or self._run.new_master)
        if candidate is not None and candidate.state != MASTER:
            candidate.turn(entry.at_ms, PROMOTING)

    def promote(self, entry: ParsedEntry) -> None:
        self._promoted(entry.at_ms, entry.subject)

    def announce(self, entry: ParsedEntry) -> None:
        _turn(self._sentinels.get(entry.subject), entry.at_ms, NAMES_NEW)
        self._mark(entry.at_ms, spoken(ANNOUNCE))

    def agree(self, entry: ParsedEntry) -> None:
        self._agreed_ms = entry.at_ms
        self._end_stop(entry.at_ms)
        self._mark(entry.at_ms, spoken(AGREE))
        for sentinel in self._sentinels.values():
            sentinel.turn(entry.at_ms, NAMES_NEW)

    def redirect(self, entry: ParsedEntry) -> None:
        _turn(self._nodes.get(entry.subject), entry.at_ms, REDIRECTED)

    def stray_demoted(self, entry: ParsedEntry) -> None:
        _turn(self._nodes.get(entry.subject), entry.at_ms, REPLICA)

    def settle(self, entry: ParsedEntry) -> None:
        for replica in self._run.replicas:
            node = self._nodes.get(replica.address)
            if node is not None:
                node.turn(entry.at_ms, REPLICA if replica.following else node.state)

    def _mark(self, at_ms: float, label: str) -> None:
        self._marks.setdefault(label, at_ms)

    def _promoted(self, at_ms: float, address: str) -> None:
        if self._promoted_ms is None:
            self._promoted_ms = at_ms
        self._mark(at_ms, spoken(PROMOTE))
        winner = address if address in self._nodes else self._run.new_master
        for name, node in self._nodes.items():
            if name == winner:
                node.turn(at_ms, MASTER)
            elif node.state == PROMOTING:
                node.turn(at_ms, REPLICA)
        old = self._nodes.get(self._run.old_master)
        if old is not None and old.state == MASTER and self._run.old_master != winner:
            old.turn(at_ms, REPLICA if self._run.strategy == "coordinated" else STRAY)

    def _end_promotion(self, at_ms: float) -> None:
        for node in self._nodes.values():
            if node.state == PROMOTING:
                node.turn(at_ms, REPLICA)

    @property
    def _stop_is_open(self) -> bool:
        return bool(self._stops) and self._stops[-1].end_ms is None

    def _end_stop(self, at_ms: float) -> None:
        if self._stop_is_open:
            self._stops[-1] = WriteStop(self._stops[-1].start_ms, at_ms)

    # Events of the Sentinels

    def _apply_sentinel_event(self, event: ParsedEntry) -> None:
        node = self._nodes.get(event.subject)
        if event.kind == "+try-failover" and not self._seen_triggered and self._triggered_ms is None:
            self._triggered_ms = event.at_ms
            self._mark(event.at_ms, spoken(TRIGGER))
        elif event.kind in ("+promoted-slave", "+switch-master"):
            self._apply_promotion_event(event, node)
        elif event.kind in _NODE_STATES:
            _turn(node, event.at_ms, _NODE_STATES[event.kind])
        elif event.kind.startswith("-failover-abort"):
            self._end_promotion(event.at_ms)
        elif event.kind in ("+sdown", "-sdown"):
            self._down(event, node or self._sentinels.get(event.subject))

    def _apply_promotion_event(self, event: ParsedEntry, node: _Track | None) -> None:
        self._sentinels[event.sentinel].turn(event.at_ms, NAMES_NEW)
        if not self._seen_promoted and self._promoted_ms is None and node is not None:
            self._promoted(event.at_ms, event.subject)

    @staticmethod
    def _down(event: ParsedEntry, track: _Track | None) -> None:
        if track is None:
            return
        if event.kind == "+sdown" and track.state not in (DOWN, STOPPED, MASTER):
            track.before_down = track.state
            track.turn(event.at_ms, DOWN)
        elif event.kind == "-sdown" and track.state == DOWN and track.before_down:
            track.turn(event.at_ms, track.before_down)

    # The trace as a whole

    def _zero(self) -> tuple[float, str]:
        if self._fenced_ms is not None:
            return self._fenced_ms, "writes stop"
        if self._triggered_ms is not None:
            return self._triggered_ms, "the failover is started"
        return self._run.timeline[0].at_ms, "the run begins"

    def _focus(self, zero_ms: float, end_ms: float) -> tuple[float, float]:
        in_doubt_ms = self._marks.get("in doubt")
        moments = [self._promoted_ms, self._agreed_ms, self._calm_again_ms, in_doubt_ms]
        later = [at_ms for at_ms in moments if at_ms is not None and at_ms > zero_ms]
        last_ms = max(later) if later else end_ms
        margin_ms = max(0.4, (last_ms - zero_ms) * 0.08)
        return max(0.0, zero_ms - margin_ms), min(end_ms, last_ms + margin_ms)

    def _lanes(self, end_ms: float) -> tuple[Lane, ...]:
        tracks = {"": self._program, **self._nodes, **self._sentinels}
        lanes = [
            Lane(track.kind, address, track.role, track.segments(end_ms))
            for address, track in tracks.items()
            if track.changes
        ]
        return tuple(lanes)


_NODE_STATES = {
    "+slave-reconf-sent": REDIRECTED,
    "+slave-reconf-sent-be": REDIRECTED,
    "+slave-reconf-done": REPLICA,
    "+convert-to-slave": REPLICA,
    "+fix-slave-config": REPLICA,
}
"""Event of a Sentinel about a node -> the state of the node after it."""

DRAWN: dict[str, Callable[[_Walk, ParsedEntry], None]] = {
    EntryKind.STEP_BEGINS: _Walk.enter,
    EntryKind.FENCE_RAISED: _Walk.fence,
    EntryKind.FENCE_LIFTED: _Walk.lift,
    EntryKind.LATE_WRITES: _Walk.demote,
    EntryKind.DEMOTED: _Walk.demote,
    EntryKind.DEMOTION_IN_DOUBT: _Walk.doubt,
    EntryKind.ROLLED_BACK: _Walk.roll_back,
    EntryKind.TRIGGERED: _Walk.trigger,
    EntryKind.TRIGGER_IN_DOUBT: _Walk.trigger,
    EntryKind.PROMOTED: _Walk.promote,
    EntryKind.MOVED_ON: _Walk.promote,
    EntryKind.ANNOUNCED: _Walk.announce,
    EntryKind.STRAY_DEMOTED: _Walk.stray_demoted,
    EntryKind.AGREED: _Walk.agree,
    EntryKind.FOLLOWING: _Walk.redirect,
    EntryKind.SETTLED: _Walk.settle,
    EntryKind.NOT_SETTLED: _Walk.settle,
}
"""Kind of timeline entry -> the method that updates the chart for it."""


def _turn(track: _Track | None, at_ms: float, state: str) -> None:
    if track is not None:
        track.turn(at_ms, state)


def _node_tracks(run: ParsedRun) -> dict[str, _Track]:
    excused = {replica.address for replica in run.replicas if replica.excused}
    heir = run.plan.new_master or run.new_master
    tracks: dict[str, _Track] = {}
    others = sorted(
        {
            *run.plan.siblings,
            *run.plan.lagging,
            *(replica.address for replica in run.replicas),
            *(
                event.subject
                for event in run.timeline
                if event.sentinel and event.kind in ("+selected-slave", "+promoted-slave")
            ),
        }
    )
    for address in (run.old_master, heir, run.new_master, *others):
        if not address or address in tracks:
            continue
        moved_here = run.moved and address == run.new_master
        if address == run.old_master:
            role = "master before"
            state = REPLICA if run.plan.action == "finish" else MASTER
        elif moved_here:
            role, state = "master after", REPLICA
        elif address == heir:
            role, state = "meant to be master", REPLICA
        else:
            role, state = "replica", REPLICA
        if address in excused and not moved_here:
            state = DOWN
        tracks[address] = _Track("node", role, [(0.0, state)])
    return tracks


def _sentinel_tracks(run: ParsedRun) -> dict[str, _Track]:
    return {
        address: _Track("sentinel", "Sentinel, leads" if address == run.leader else "Sentinel", [(0.0, NAMES_OLD)])
        for address in run.sentinels
    }
