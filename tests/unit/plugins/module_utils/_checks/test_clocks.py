# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the replicas have the time of the master."""

from __future__ import annotations

import pytest
from unit.builders import R, S
from unit.situations import Case, before

CASES = [
    Case(
        "clocks nearly agree",
        "clocks",
        before(clocks_ahead_ms={R: 999, S: -999}),
        "ok",
        ("every reachable replica's clock matches the master's",),
    ),
    Case(
        "clocks differ",
        "clocks",
        before(clocks_ahead_ms={R: 90_000, S: -1000}),
        "warning",
        (
            "the clock of 10.0.0.2:6379 is 90.0 s ahead of the master's: if it is promoted, keys expire that much too early",
            "the clock of 10.0.0.3:6379 is 1.0 s behind the master's: if it is promoted, keys expire that much too late",
        ),
    ),
    Case(
        "a clock cannot be read",
        "clocks",
        before(clocks_ahead_ms={R: 0, S: None}),
        "ok",
        ("not known: the time of 10.0.0.3:6379 cannot be compared with the master's",),
    ),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_finding(case: Case) -> None:
    case.verify()
