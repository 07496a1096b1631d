# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The loop that polls: when it tries, when it sleeps, and when it gives up."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.clock import Clock
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.polling import polling_loop

START_S = 100.0


class SteppedClock(Clock):
    """A clock that moves only in a sleep."""

    def __init__(self) -> None:
        self.at_s = START_S

    def now_s(self) -> float:
        return self.at_s

    def sleep(self, seconds: float) -> None:
        self.at_s += seconds


@pytest.mark.parametrize(
    ("limits", "attempts_s"),
    [
        ({"timeout_s": 2}, [0, 1, 2]),
        ({"timeout_s": 1.5}, [0, 1, 2]),
        ({"timeout_s": 0}, [0]),
        ({"timeout_s": 2, "strict": True}, [0, 1]),
        ({"timeout_s": 0, "strict": True}, []),
        ({"timeout_s": 9, "deadline_s": START_S + 1}, [0, 1]),
        ({"timeout_s": 1, "deadline_s": START_S + 9}, [0, 1]),
    ],
)
def test_polling_repeats_until_timeout_or_deadline(limits: dict[str, Any], attempts_s: list[float]) -> None:
    assert list(polling_loop(SteppedClock(), 1.0, **limits)) == attempts_s


def test_polling_does_not_sleep_after_successful_attempt() -> None:
    clock = SteppedClock()
    for waited_s in polling_loop(clock, 1.0):
        if waited_s == 3:
            break
    assert clock.at_s == START_S + 3


def test_attempt_duration_counts_towards_polling_timeout() -> None:
    clock = SteppedClock()
    for _turn in polling_loop(clock, 1.0, timeout_s=5):
        clock.at_s += 10
    assert clock.at_s == START_S + 10


def test_polling_interval_can_grow_with_elapsed_time() -> None:
    assert list(polling_loop(SteppedClock(), lambda waited_s: max(1.0, waited_s), timeout_s=8)) == [0, 1, 2, 4, 8]


def test_before_sleep_callback_runs_only_between_attempts() -> None:
    clock, sleeps_s = SteppedClock(), []
    list(polling_loop(clock, 1.0, timeout_s=2, before_sleep=lambda: sleeps_s.append(clock.at_s - START_S)))
    assert sleeps_s == [0, 1]
