# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Measures when each stage of Sentinel's automatic failover was reached, after a master stopped responding.

Pure: what was seen goes in, figures come out. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from .._model.address import Address
from .._model.replies import Event
from .._model.text_enum import TextEnum

SILENT_S = 1.0
"""How long a master must be silent before it counts as stopped, in seconds. A machine under load pauses for less."""

RETURN_WITHIN_S = 20.0
"""How long to wait for the old master if the new one refuses writes without it, in seconds.

The caller may not mean to start it yet.
"""

STAGES: dict[str, str] = {
    "detected": "the first Sentinel marks it as down (+sdown)",
    "agreed": "the Sentinels agree that it is down (+odown)",
    "elected": "a Sentinel is elected to lead (+elected-leader)",
    "promoted": "a replica is promoted",
    "named": "every Sentinel reports the new master",
    "followed": "every other replica follows the new master",
}
"""The stages of an automatic failover, in their order, and what each means."""

_FIRST_EVENTS = {"detected": "+sdown", "agreed": "+odown", "elected": "+elected-leader"}

SHOWN_EVENTS = frozenset(
    {
        *("+sdown", "-sdown", "+odown", "-odown", "+try-failover", "+new-epoch", "+vote-for-leader", "+elected-leader"),
        *("+selected-slave", "+promoted-slave", "+slave-reconf-sent", "+slave-reconf-done", "+failover-end"),
        *("+config-update-from", "+switch-master", "-failover-abort-not-elected", "-failover-abort-no-good-slave"),
    }
)
"""Events that the timeline of a failover shows."""


class WatchState(TextEnum):
    """Whether the module is still observing a Sentinel failover and, if not, how the observation ended."""

    WAIT = "wait"
    DONE = "done"
    NOT_STOPPED = "not_stopped"
    CAME_BACK = "came_back"
    TIMED_OUT = "timed_out"


@dataclass(frozen=True)
class NodeSample:
    """A node's state as polled at the monotonic time ``at_s``, while a failover is being observed.

    If ``answers`` is false, the node was silent from then on, for at least ``SILENT_S``.

    ``lacks_replicas`` is true for a master that refuses writes because its ``min-replicas-to-write`` is not met.
    """

    at_s: float
    answers: bool
    is_master: bool = False
    follows: Address | None = None
    link_up: bool = False
    lacks_replicas: bool = False


@dataclass(frozen=True)
class LastAnswer:
    """The time of a node's last reply before it became unreachable, and the replication offset in that reply."""

    at_s: float
    offset: int


@dataclass(frozen=True)
class Watched:
    """The node states, Sentinel replies and events that were recorded while observing one failover.

    Attributes:
        master_name: The name of the master.
        old_master: The master that falls silent.
        began_s: When the watch began, in monotonic seconds.
        states: What each node said: one entry for each change, in the order of time.
        last_answers: The last answer of each node before it fell silent for the first time.
        named: The master that each Sentinel named: one entry for each change, in the order of time.
        events: What the Sentinels published, with the time of arrival in monotonic seconds.
        replid_ended_at: The offset at which the replid of the old master ends on the new one; ``None`` if it is not
            known.
        waited_for: The nodes that are to follow the new master.
        asked: The Sentinels that are to report the new master.
    """

    master_name: str
    old_master: Address
    began_s: float
    states: Mapping[Address, tuple[NodeSample, ...]] = field(default_factory=dict)
    last_answers: Mapping[Address, LastAnswer] = field(default_factory=dict)
    named: Mapping[Address, tuple[tuple[float, Address | None], ...]] = field(default_factory=dict)
    events: tuple[tuple[Address, float, Event], ...] = ()
    replid_ended_at: int | None = None
    waited_for: frozenset[Address] = frozenset()
    asked: frozenset[Address] = frozenset()


def stopped_s(watched: Watched) -> float | None:
    """Return the monotonic time of the old master's last reply before it went down; ``None`` if it has not.

    Only the first outage counts, because the node may come back as a replica and go down again.
    """
    return next((state.at_s for state in watched.states.get(watched.old_master, ()) if not state.answers), None)


def new_master(watched: Watched) -> Address | None:
    """Return the new master that all reachable Sentinels report; ``None`` if they disagree or report the old one."""
    names = {rows[-1][1] for address, rows in watched.named.items() if address in watched.asked and rows}
    names.discard(None)
    return names.pop() if len(names) == 1 and watched.old_master not in names else None


def verdict(watched: Watched, now_s: float, stop_timeout_s: float, timeout_s: float) -> WatchState:
    """Decide whether to keep watching the failover and, if not, how it ended.

    Args:
        watched: The recorded states and events.
        now_s: The present time, in monotonic seconds.
        stop_timeout_s: How long it may take until the master falls silent.
        timeout_s: How long it may take from then until every replica follows.
    """
    at_s = stopped_s(watched)
    if at_s is None:
        return WatchState.NOT_STOPPED if now_s - watched.began_s > stop_timeout_s else WatchState.WAIT
    if "followed" in figures_ms(watched, at_s):
        return WatchState.DONE
    if watched.states[watched.old_master][-1].answers and new_master(watched) is None:
        return WatchState.CAME_BACK
    return WatchState.TIMED_OUT if now_s - at_s > timeout_s else WatchState.WAIT


def figures_ms(watched: Watched, since_s: float) -> dict[str, float]:
    """Return the milliseconds from the old master's last reply to each failover stage reached so far.

    Args:
        watched: The recorded states and events.
        since_s: When the old master gave its last answer, in monotonic seconds.
    """
    at_s: dict[str, float] = {}
    for stage, channel in _FIRST_EVENTS.items():
        found = [
            when
            for _who, when, event in watched.events
            if event.channel == channel and _is_about_master(watched, event)
        ]
        if any(when >= since_s for when in found):
            at_s[stage] = min(when for when in found if when >= since_s)
    at_s.update(_promotion_stage_times_s(watched))
    return {stage: round((at_s[stage] - since_s) * 1000, 1) for stage in STAGES if stage in at_s}


def _promotion_stage_times_s(watched: Watched) -> dict[str, float]:
    new = new_master(watched)
    if new is None:
        return {}
    found = {}
    promoted = next((state.at_s for state in watched.states.get(new, ()) if state.is_master), None)
    if promoted is not None:
        found["promoted"] = promoted
    named = [
        _since_s(rows, lambda row: row[1] == new) for address, rows in watched.named.items() if address in watched.asked
    ]
    known = [row_s for row_s in named if row_s is not None]
    if known and len(known) == len(named):
        found["named"] = max(known)
    if len(found) == 2:
        followed = [_follows_since_s(watched, node, new) for node in watched.waited_for - {new}]
        if None not in followed:
            found["followed"] = max([when for when in followed if when is not None] + list(found.values()))
    return found


def _since_s(rows: tuple[Any, ...], holds: Any) -> float | None:
    """Return the time since which the predicate ``holds`` has been true for all ``(time, value)`` rows.

    Return ``None`` if it is false for the latest row.
    """
    since = None
    for row in rows:
        if not holds(row):
            since = None
        elif since is None:
            since = row[0]
    return since


def _follows_since_s(watched: Watched, node: Address, new: Address) -> float | None:
    rows = tuple((state.at_s, state) for state in watched.states.get(node, ()))
    return _since_s(rows, lambda row: row[1].answers and row[1].follows == new and row[1].link_up)


def _is_about_master(watched: Watched, event: Event) -> bool:
    """Return whether a Sentinel event is about the watched master itself.

    Events such as ``+sdown`` are also published for its replicas and Sentinels, but their payload starts differently.
    """
    return event.master_name == watched.master_name and (
        event.payload.startswith("master ") or event.channel == "+switch-master"
    )


def writable_s(watched: Watched, new: Address | None) -> float | None:
    """Return when the new master first accepted writes, in monotonic seconds; ``None`` if it has not."""
    states = watched.states.get(new, ()) if new else ()
    return next((state.at_s for state in states if state.is_master and not state.lacks_replicas), None)


def is_write_pause_worth_watching(watched: Watched, new: Address | None, waited_s: float) -> bool:
    """Return whether to keep waiting for the new master to accept writes, ``waited_s`` after the failover.

    It may need the old master as a replica to satisfy ``min-replicas-to-write``. So the wait continues if the old
    master is back, and otherwise for up to ``RETURN_WITHIN_S``.
    """
    has_returned = any(state.answers for state in watched.states[watched.old_master][1:])
    return writable_s(watched, new) is None and (has_returned or waited_s < RETURN_WITHIN_S)


def write_gap_ms(figures: Mapping[str, float], since_s: float, accepted_s: float | None) -> float | None:
    """Return how long clients could not write, or ``None`` if they still cannot.

    The pause ends when every Sentinel reports the new master, and that master accepts writes.

    Args:
        figures: The result of :func:`figures_ms`.
        since_s: When the old master gave its last answer, in monotonic seconds.
        accepted_s: The result of :func:`writable_s`.
    """
    if accepted_s is None or "named" not in figures:
        return None
    return max(figures["named"], round((accepted_s - since_s) * 1000, 1))


def missing_bytes(watched: Watched) -> int | None:
    """Return a lower bound on the bytes of replication stream lost in the failover; ``None`` if unknown.

    The last offset that was seen is some milliseconds old when the master stops, so more may be missing.
    """
    last = watched.last_answers.get(watched.old_master)
    if last is None or watched.replid_ended_at is None:
        return None
    return max(0, last.offset - watched.replid_ended_at)


def timeline_of(watched: Watched, since_s: float) -> list[dict[str, Any]]:
    """Return the Sentinel events and node state changes since ``since_s``, in chronological order.

    Each row has ``at_ms`` (relative to ``since_s``, the old master's last reply), ``who`` and ``what``.
    """
    rows = [
        (at_s, f"sentinel {who}", f"{event.channel} {event.payload}".strip())
        for who, at_s, event in watched.events
        if event.channel in SHOWN_EVENTS and (event.master_name in ("", watched.master_name))
    ]
    for node, states in watched.states.items():
        # The first state is no change: the node was in it when the watch began.
        rows += [(state.at_s, f"node {node}", _state_text(state)) for state in states[1:]]
    return [
        {"at_ms": round((at_s - since_s) * 1000, 1), "who": who, "what": what}
        for at_s, who, what in sorted(rows)
        if at_s >= since_s
    ]


def _state_text(state: NodeSample) -> str:
    if not state.answers:
        return "does not answer"
    if state.is_master:
        return (
            "is master, and refuses writes: min-replicas-to-write is not met" if state.lacks_replicas else "is master"
        )
    return f"follows {state.follows}, its link is {'up' if state.link_up else 'down'}"


def replicas_to_wait_for(nodes: Iterable[tuple[Address, bool]], old_master: Address) -> frozenset[Address]:
    """Return the nodes expected to replicate after the failover: all reachable ones except the old master.

    ``nodes`` pairs each address with whether it was reachable before the failover.
    """
    return frozenset(address for address, answered in nodes if answered and address != old_master)
