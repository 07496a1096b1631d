# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tells the operator why a run waits and for how long, at growing intervals.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import math
import re

from .._client.job import Job
from .._model.steps import REPORTED_WAIT
from .turn import Wait

FIRST_INTERVAL_S = 2.0
MAX_INTERVAL_S = 30.0


class WaitReporter:
    """Reports one wait. The interval doubles while the reason stays the same, so that the reason stays on screen."""

    def __init__(self, job: Job) -> None:
        self._job, self._reason = job, ""
        self._said_at_s, self._interval_s = -math.inf, FIRST_INTERVAL_S

    def report(self, wait: Wait, hint: str = "") -> None:
        """Print ``wait`` if a line is due. ``hint`` is added only when the reason is new."""
        # A reason that differs only in its counters, such as the share of data loaded, is not new.
        reason, now_s = re.sub(r"\d+", "", wait.why), self._job.clock.now_s()
        is_new = reason != self._reason
        if now_s - self._said_at_s < (FIRST_INTERVAL_S if is_new else self._interval_s):
            return
        self._interval_s = 2 * FIRST_INTERVAL_S if is_new else min(2 * self._interval_s, MAX_INTERVAL_S)
        self._reason, self._said_at_s = reason, now_s
        text = f"{wait.why} (waiting for up to {math.ceil(max(0.0, wait.left_s))} s)"
        self._job.say(REPORTED_WAIT, f"{text}. {hint}" if hint and is_new else text)
