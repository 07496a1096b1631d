# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which replica would be promoted, and why none of the others would be."""

from __future__ import annotations

from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.switchover import MovePlan
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._terminal.status import candidate_lines

CANDIDATES = [
    {"address": "192.0.2.22:6379", "eligible": True, "objections": []},
    {"address": "192.0.2.23:6379", "eligible": True, "objections": ["an older version"]},
    {"address": "192.0.2.24:6379", "eligible": False, "objections": ["priority 0"]},
]


def test_chosen_replica_is_listed_first_then_reasons_against_other_replicas() -> None:
    plan = MovePlan(
        "move",
        new_master="192.0.2.22:6379",
        notes=("look here",),
        expected_write_stop_ms=12,
        worst_case_write_stop_ms=1100.0,
    )
    first, fit, unfit, note = candidate_lines(plan, "", CANDIDATES)
    assert first == "would be promoted: 192.0.2.22:6379; the write pause would be about 12 ms, 1100 ms at most"
    assert fit.startswith("192.0.2.23:6379 was passed over: it is eligible, but ranks lower")
    assert fit.endswith("; an older version")
    assert unfit == "192.0.2.24:6379 was passed over: priority 0"
    assert note == "note: look here"


def test_refused_plan_shows_why_no_replica_would_be_promoted() -> None:
    lines = candidate_lines(MovePlan(), "no quorum", CANDIDATES)
    assert lines[0] == "no replica would be promoted: no quorum"
    assert len(lines) == 4
    assert "ranks lower" not in " ".join(lines)
    assert (
        candidate_lines(MovePlan("join"), "", [])[0]
        == "no replica would be promoted: a run would wait for the failover in progress"
    )
