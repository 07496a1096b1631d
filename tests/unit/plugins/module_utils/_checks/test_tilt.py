# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a Sentinel is in TILT, or has been."""

from __future__ import annotations

from dataclasses import replace

import pytest
from unit.builders import L0, L1
from unit.situations import (
    BASELINE,
    Case,
    after,
    before,
    case_after,
    views_after,
    with_view,
)

CASES = [
    Case("no TILT", "no_tilt", before(), "ok", ("no reachable Sentinel is in TILT",), ""),
    Case(
        "TILT",
        "no_tilt",
        before(with_view(1, tilt=True)),
        "critical",
        ("Sentinel 10.0.0.2:26379 is in TILT, which follows a clock jump or a stall of two seconds or more",),
        "Wait 30 s: a Sentinel leaves TILT by itself. If TILT comes back, check for an overloaded or suspended host.",
    ),
    case_after(
        id="TILT since the baseline",
        name="no_tilt",
        context=after(views_after(tilt_total=3), baseline=replace(BASELINE, tilt_totals={L0: 3, L1: 2})),
        status="warning",
        details=("Sentinel 10.0.0.2:26379 has been in TILT since the baseline",),
        remedy="Check for an overloaded or suspended host: a Sentinel in TILT does nothing for 30 s.",
    ),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_check_fails_on_current_tilt_and_warns_of_tilt_since_baseline(case: Case) -> None:
    case.verify()
