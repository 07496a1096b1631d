# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The loop of everything that polls: try, sleep, try again, until the time is up.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import math
from collections.abc import Iterator
from typing import Callable

from .clock import Clock


def polling_loop(
    clock: Clock,
    interval_s: float | Callable[[float], float],
    timeout_s: float = math.inf,
    *,
    deadline_s: float = math.inf,
    strict: bool = False,
    before_sleep: Callable[[], None] = lambda: None,
) -> Iterator[float]:
    """Yield once for each attempt, and sleep between two.

    The caller leaves the loop on success; if the loop ends by itself, the time is up.

    The first attempt is always made, and the last one ends after the time is up. So a host that stalls never gives up
    without a recent answer.

    Args:
        clock: The clock.
        interval_s: How long to sleep. A function gets the seconds since the loop began, and returns that time.
        timeout_s: When to give up, in seconds from the first attempt.
        deadline_s: When to give up, in monotonic seconds. The earlier of the two limits counts.
        strict: Begin no attempt once the time is up, not even the first. This is for attempts that change something or
            take long.
        before_sleep: Called after each attempt that is followed by a sleep.

    Yields:
        The seconds since the loop began.
    """
    began_s = clock.now_s()
    deadline_s = min(deadline_s, began_s + timeout_s)
    while not (strict and clock.now_s() >= deadline_s):
        yield clock.now_s() - began_s
        if not strict and clock.now_s() >= deadline_s:
            return
        before_sleep()
        clock.sleep(interval_s(clock.now_s() - began_s) if callable(interval_s) else interval_s)
