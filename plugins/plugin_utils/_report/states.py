# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The state diagram of a run, derived from its events.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import dataclass

from ...module_utils._model.entry_kinds import EntryKind
from ...module_utils._model.outcome import Outcome
from .lanes import Trace
from .parse import ParsedRun
from .wording import duration


@dataclass(frozen=True)
class State:
    """A box in the report's state diagram: one state of the whole deployment during a switchover.

    Attributes:
        key: Its name in diagrams.
        title: What it is called.
        detail: What it meant in this run.
        inner: Whether it is a part of the state Promoting.
    """

    key: str
    title: str
    detail: str
    inner: bool = False


@dataclass(frozen=True)
class Transition:
    """An arrow between two states in the report's state diagram."""

    source: str
    target: str
    text: str


@dataclass(frozen=True)
class StateDiagram:
    """The report's diagram of the deployment's states: Ready -> Promoting -> Ready if the switchover succeeds."""

    states: tuple[State, ...]
    steps: tuple[Transition, ...]
    promoting_ms: float | None

    @property
    def inner_states(self) -> tuple[State, ...]:
        return tuple(state for state in self.states if state.inner)

    @property
    def outer_states(self) -> tuple[State, ...]:
        return tuple(state for state in self.states if not state.inner)

    @property
    def inner_steps(self) -> tuple[Transition, ...]:
        """Return the transitions between the substates that the diagram nests inside the state "Promoting"."""
        inside = {state.key for state in self.inner_states}
        return tuple(step for step in self.steps if step.source in inside and step.target in inside)


_INNER: dict[str, tuple[str, str, str]] = {
    EntryKind.FENCE_RAISED: ("WritesWait", "Writes wait", "the old master acknowledges none"),
    EntryKind.DEMOTED: ("Demoted", "No master", "the old master is a replica"),
    EntryKind.TRIGGERED: ("Triggered", "Sentinel at work", "it has begun the failover"),
    EntryKind.PROMOTED: ("Promoted", "Promoted", "the Sentinels have yet to confirm it"),
}


def state_diagram(run: ParsedRun, traced: Trace) -> StateDiagram:
    """Build the diagram of the states that the deployment went through during the switchover."""
    states = [State("Ready", "Ready", f"{run.old_master or 'the old master'} is the master")]
    entered: list[tuple[str, float]] = []
    for entry in run.entries(*_INNER):
        key, title, detail = _INNER[entry.kind]
        if all(state.key != key for state in states):
            states.append(State(key, title, detail, inner=True))
            entered.append((key, entry.at_ms))
    if not entered and (told := run.entries(EntryKind.ANNOUNCED)):
        states.append(State("Promoted", "Promoted before", "the Sentinels are told", inner=True))
        entered.append(("Promoted", told[0].at_ms))
    if not entered:
        states.append(State("Failover", "Sentinel at work", "as its events tell", inner=True))
        entered.append(("Failover", traced.zero_ms))
    end_ms = _end_ms(traced)
    states.append(_end(run))
    steps = [Transition("Ready", "Promoting", "")]
    steps += [
        Transition(source, target, _after(until_ms - from_ms))
        for (source, from_ms), (target, until_ms) in zip(entered, entered[1:])
    ]
    promoting_ms = end_ms - entered[0][1] if end_ms is not None else None
    steps.append(Transition("Promoting", states[-1].key, _after(promoting_ms)))
    return StateDiagram(tuple(states), tuple(steps), promoting_ms)


def _end_ms(traced: Trace) -> float | None:
    closed = [stop.end_ms for stop in traced.stops if stop.end_ms is not None]
    return traced.agreed_ms or traced.promoted_ms or (max(closed) if closed else None)


def _end(run: ParsedRun) -> State:
    if run.moved:
        ready = f"{run.new_master} is the master"
        if run.outcome == Outcome.INCOMPLETE:
            return State("ReadyAgain", "Ready, work left", ready)
        return State("ReadyAgain", "Ready", ready)
    if run.outcome in (Outcome.ABORTED, Outcome.REFUSED):
        return State("NotMoved", "Not moved", f"{run.error or run.outcome}".replace("_", " "))
    if run.outcome == Outcome.UNKNOWN:
        return State("NotKnown", "Not known", "the switchover may still finish")
    return State("Ended", run.outcome.capitalize(), run.error.replace("_", " "))


def _after(ms: float | None) -> str:
    if ms is None:
        return ""
    return f"after {duration(ms)}" if ms >= 0.05 else "at once"
