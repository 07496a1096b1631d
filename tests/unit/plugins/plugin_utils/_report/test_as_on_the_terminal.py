# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The report agrees with the terminal, and the sentence of a move that ended well does not change it."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.main import report
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.timeline_svg import CHARACTER_PX, _ticks
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._terminal.checks import check_lines

MOVED = {"outcome": "switched", "old_master": {"host": "a", "port": 1}, "new_master": {"host": "b", "port": 2}}
MADE_AT = "2026-10-05T03:12:45Z"


def test_report_and_terminal_show_same_check_count_and_names() -> None:
    checks = [{"name": it, "status": "ok", "detail": "", "remedy": ""} for it in ("replica", "replica", "no_tilt")]
    page = report(MOVED, {"checks": checks}, {}, made_at=MADE_AT)["html"]
    assert "2 checks: replica, no_tilt" in check_lines(checks)[0]
    assert all(text in page for text in ("all 2 passed", "2 checks passed", ">no_tilt<"))


@pytest.mark.parametrize("failure", ["", "the tasks afterwards have failed"])
def test_msg_field_of_successful_switchover_does_not_affect_report(failure: str) -> None:
    without, told = (report(it, {}, {}, made_at=MADE_AT, failure=failure) for it in (MOVED, {**MOVED, "msg": "Moved."}))
    assert told == without


def test_time_axis_labels_do_not_overflow_right_edge() -> None:
    for end_ms in range(100, 130_000, 137):
        ticks = _ticks(0.0, end_ms, 0.0, 336.0, 0.0)
        assert all(tick.label_x + len(tick.label) * CHARACTER_PX / 2 <= 336.001 for tick in ticks)
