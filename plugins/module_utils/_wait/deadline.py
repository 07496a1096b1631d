# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides how long a module waits for something that it polls.

Pure: no sockets, no clock. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from .._model.text_enum import TextEnum

ATTEMPTS = "_attempts"
"""The key under which a poll hands ``replicas.attempts`` to its wait. The task's result does not have it."""
UNLINKED_S = 10.0
"""A healthy replica reaches its master within a second. After this long, its login is worth a test."""
ADVICE_INTERVAL_S = 30.0
LOGIN_REMEDY = "Send it CONFIG SET masterauth (and masteruser) with a login that may replicate, and correct its file."
REPEATED = (
    "has had to start its full resync over. If the master's log mentions output buffer limits, raise"
    " client-output-buffer-limit for replicas there, with CONFIG SET and in its file. Otherwise read the replica's log,"
    " which may show a full disk."
)


class Verdict(TextEnum):
    """Whether a wait is over, and why."""

    SETTLED = "settled"
    WAIT = "wait"
    STALLED = "stalled"
    TIMED_OUT = "timed_out"


_WHY: dict[str, str] = {Verdict.STALLED: "no progress within stall_timeout", Verdict.TIMED_OUT: "timed out"}


class Deadline:
    """Decides after each poll whether to keep waiting, and which progress lines to show.

    Args:
        timeout_s: The longest time to wait in total.
        stall_timeout_s: The longest time to wait without any progress.
        report_interval_s: How often a line is shown while nothing changes. Each kind of wait has a default.
    """

    report_interval_s: float

    def __init__(self, timeout_s: float, stall_timeout_s: float, report_interval_s: float | None = None) -> None:
        self._timeout_s = timeout_s
        self._stall_timeout_s = stall_timeout_s
        self.report_interval_s = report_interval_s or self.report_interval_s
        self.unlinked: list[str] = []
        self._began_s: float | None = None
        self._marks: dict[str, tuple[object, float]] = {}
        self._shown: dict[str, tuple[str, float]] = {}
        self._resyncs: dict[str, Sequence[int]] = {}
        self._repeating: set[str] = set()
        self._on_last_try: set[str] = set()
        self._advice: list[str] = []

    def assess(self, now_s: float, result: Mapping[str, Any]) -> tuple[Verdict, list[str]]:
        """Record one poll. Return whether the wait has succeeded, goes on, has stalled or has timed out, and its lines.

        ``result["settled"]`` means success. ``result["mark"]`` is a string that changes whenever there is progress.
        """
        if self._began_s is None:
            self._began_s = now_s
        anew = self._follow_attempts(now_s, result.get(ATTEMPTS, {}))
        advice = [line for line in self._advice if self._is_due(line, "advice", now_s, ADVICE_INTERVAL_S)]
        lines = [f"{self.waited_s(now_s):7.1f} s  {line}" for line in (*self._lines(now_s, result), *advice)]
        # A running resync may still succeed. Only the start of the next resync shows that it was no progress.
        others = [
            part.strip() for part in result["mark"].split("|") if self._repeating.isdisjoint(re.split("[ ,]", part))
        ]
        is_overdue = self._still_s("others", others, now_s) >= self._stall_timeout_s
        is_in_vain = is_overdue and bool(anew & self._on_last_try)
        has_stalled = self._still_s("all", result["mark"], now_s) >= self._stall_timeout_s or is_in_vain
        # A remedy cannot save a resync that the master has already dropped, so each replica gets one more resync.
        self._on_last_try = self._on_last_try | anew if is_overdue else set()
        if result["settled"]:
            return Verdict.SETTLED, lines
        if self.waited_s(now_s) >= self._timeout_s:
            return Verdict.TIMED_OUT, lines
        return Verdict.STALLED if has_stalled else Verdict.WAIT, lines

    def with_advice(self, failure: Mapping[str, Any]) -> dict[str, Any]:
        """Begin the message and the remedy of a failed wait with the causes that no single poll shows."""
        return {**failure, **{key: " ".join([*self._advice, failure[key]]) for key in ("msg", "remedy")}}

    def _follow_attempts(self, now_s: float, samples: Mapping[str, Any]) -> set[str]:
        """Note the causes that waiting does not mend, and return the replicas whose resync has just started over."""
        logins = {node: sample for node, sample in samples.items() if isinstance(sample, str)}
        still_s = {node: self._still_s(node, node in logins, now_s) for node in samples}
        self.unlinked = [node for node in logins if still_s[node] >= UNLINKED_S]
        # Ansible replaces a number with a text if a password is among its digits.
        resyncs = {node: sample for node, sample in samples.items() if set(map(type, sample)) == {int}}
        anew = {node for node in resyncs.keys() & self._resyncs if _started_over(self._resyncs[node], resyncs[node])}
        self._resyncs.update(resyncs)
        self._repeating |= anew
        self._advice = [
            f"{node} fails a test of its login ({error}). {LOGIN_REMEDY}" for node, error in logins.items() if error
        ]
        self._advice += [f"{node} {REPEATED}" for node in samples if node in self._repeating]
        return anew

    def _still_s(self, subject: str, mark: object, now_s: float) -> float:
        if subject not in self._marks or self._marks[subject][0] != mark:
            self._marks[subject] = (mark, now_s)
        return now_s - self._marks[subject][1]

    def _lines(self, now_s: float, result: Mapping[str, Any]) -> list[str]:
        raise NotImplementedError

    def _is_due(self, subject: str, state: str, now_s: float, interval_s: float) -> bool:
        """Return whether to show a line now: its subject is in a new state, or was last shown ``interval_s`` ago."""
        shown_state, shown_s = self._shown.get(subject, ("", now_s))
        if is_due := state != shown_state or now_s - shown_s >= interval_s:
            self._shown[subject] = (state, now_s)
        return is_due

    def waited_s(self, now_s: float) -> float:
        """Return the seconds since the first poll."""
        return 0.0 if self._began_s is None else now_s - self._began_s


def _started_over(earlier: Sequence[int], later: Sequence[int]) -> bool:
    (full_before, _served, *position_before), (full, served, *position) = earlier, later
    if position == position_before == [0, 0]:
        # While a replica waits for the save, only the master's counter moves. The other replicas raise that, too.
        return full - full_before >= served
    return full != full_before and position < position_before


def wait_failure_result(
    verdict: str, errors: Mapping[str, str], left: str, remedies: Iterable[str | None], waited_s: float, state: str = ""
) -> dict[str, Any]:
    """Return the result keys ``failed``, ``msg``, ``error`` and ``remedy`` for a wait that stalled or timed out.

    Args:
        verdict: ``stalled`` or ``timed_out``.
        errors: The error code for each of these two verdicts.
        left: A description of the conditions that are still unmet.
        remedies: The advice for each unmet condition.
        waited_s: How long the wait lasted.
        state: The state of the deployment, if it is not one working master. It is shown instead of ``left``.
    """
    remedy = " ".join(dict.fromkeys(filter(None, remedies)))
    gave_up = f"Gave up after {waited_s:.0f} s: {_WHY[verdict]}"
    return {
        "failed": True,
        "msg": (f"{state}. {gave_up}. {remedy}" if state else f"{gave_up}. Not ready: {left}. {remedy}").rstrip(),
        "error": errors[verdict],
        "remedy": remedy,
    }
