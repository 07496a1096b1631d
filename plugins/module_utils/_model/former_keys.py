# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Keys of the result that an earlier release had. Playbooks that read them keep working.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

FORMER_STEPS = {"agree": "agree", "align": None, "await_tick": None, "release": "disconnect", "steer": "steer"}
"""A key that ``phases_ms`` always has -> the step whose time it reports. ``None`` if there is no such step any more."""

_FORMER_WORDS = {
    "disconnect": "release",
    "disconnected": "released",
    "priority_raised": "steered",
    "priority_restored": "unsteered",
    "fence_raised": "fence",
    "fence_lifted": "unfence",
    "rolled_back": "given back",
    "triggered": "trigger",
    "trigger_refused": "refused",
    "trigger_not_reached": "not reached",
}
"""Maps a step or a kind of timeline entry to its old name, which ``timeline[].what`` still shows.

Other kinds are shown with spaces in place of underscores.
"""


def with_former_steps(steps_ms: Mapping[str, float]) -> dict[str, float]:
    """Return the step durations plus the keys that earlier releases had. A step that did not run reports 0."""
    return {**steps_ms, **{key: steps_ms.get(step or "", 0.0) for key, step in FORMER_STEPS.items()}}


def is_only_former(key: str, phases_ms: Mapping[str, Any]) -> bool:
    """Return whether a key of the step durations ``phases_ms`` exists only for compatibility with older releases.

    That is the case if its step did not run, or if the same duration is also reported under the step's new name.
    """
    step = FORMER_STEPS.get(key, key)
    return key in FORMER_STEPS and (not phases_ms[key] or (step != key and step in phases_ms))


def with_what(timeline: Sequence[Mapping[str, Any]]) -> list[dict[str, Any]]:
    """Return the timeline with the key ``what``, which earlier releases had, added to each entry.

    Its value names the step that begins, the module's action, or the Sentinel event.
    """
    return [{**entry, "what": _what(entry)} for entry in timeline]


def _what(entry: Mapping[str, Any]) -> str:
    kind, step = str(entry["kind"]), str(entry["step"])
    if kind == "step_begins":
        return _FORMER_WORDS.get(step, step)
    return _FORMER_WORDS.get(kind, kind.replace("_", " ")) if entry["who"] == "program" else kind


def agree_ms(timeline: Sequence[Mapping[str, Any]]) -> float | None:
    """Return the milliseconds from the promotion until every Sentinel reported the new master.

    ``None`` if the run did not see that.

    If an earlier run had promoted, the time counts from the step in which this run began to tell or ask the Sentinels.
    """
    since_ms: float | None = None
    took_ms = None
    for entry in timeline:
        begins = entry["kind"] == "step_begins" and entry["step"] in ("announce", "agree")
        if entry["kind"] == "promoted" or (begins and since_ms is None):
            since_ms, took_ms = entry["at_ms"], None
        elif entry["kind"] == "agreed" and took_ms is None:
            took_ms = 0.0 if since_ms is None else round(entry["at_ms"] - since_ms, 1)
    return took_ms
