# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides how long a module waits for something that it polls.

Pure: no sockets, no clock. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from .._model.text_enum import TextEnum


class Verdict(TextEnum):
    """Whether a wait is over, and why."""

    SETTLED = "settled"
    WAIT = "wait"
    STALLED = "stalled"
    TIMED_OUT = "timed_out"


_WHY: dict[str, str] = {Verdict.STALLED: "no progress within stall_timeout", Verdict.TIMED_OUT: "timed out"}


class Deadline:
    """Decides after each poll whether to keep waiting.

    Args:
        timeout_s: The longest time to wait in total.
        stall_timeout_s: The longest time to wait without any progress.
    """

    def __init__(self, timeout_s: float, stall_timeout_s: float) -> None:
        self._timeout_s = timeout_s
        self._stall_timeout_s = stall_timeout_s
        self._began_s: float | None = None
        self._moved_s = 0.0
        self._progress_token = ""

    def verdict(self, now_s: float, result: Mapping[str, Any]) -> Verdict:
        """Record one poll, and return whether the wait has succeeded, should continue, has stalled or has timed out.

        ``result["settled"]`` means success. ``result["mark"]`` is a string that changes whenever there is progress.
        """
        if self._began_s is None:
            self._began_s = self._moved_s = now_s
        if result["mark"] != self._progress_token:
            self._progress_token, self._moved_s = result["mark"], now_s
        if result["settled"]:
            return Verdict.SETTLED
        if self.waited_s(now_s) >= self._timeout_s:
            return Verdict.TIMED_OUT
        return Verdict.STALLED if now_s - self._moved_s >= self._stall_timeout_s else Verdict.WAIT

    def waited_s(self, now_s: float) -> float:
        """Return the seconds since the first poll."""
        return 0.0 if self._began_s is None else now_s - self._began_s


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
