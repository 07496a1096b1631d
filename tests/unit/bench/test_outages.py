# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The oracle of the outages finds each kind of fault, and excuses only what it says."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest

from bench.outages.oracle import Record, Run, judge
from bench.outages.plans import KINDS, PERSISTENCE, plan_of

A, B = "a:1", "b:1"
OLD, NEW = frozenset({1}), frozenset({1, 2})
APART, OVERWRITTEN = {A: OLD, B: NEW}, {A: OLD, B: OLD}
RESULT = {
    "outcome": "switched",
    "nodes": [],
    "new_master": {"host": "a", "port": 1},
    "lossless": False,
    "discarded": [],
}


def record(options: dict[str, Any] | None = None, **result: Any) -> Record:
    return Record(APART, (), APART, {1: -2.0, 2: -1.0}, True, [Run(options or {}, {**RESULT, **result}, APART, APART)])


@pytest.mark.parametrize(
    ("observed", "kinds"),
    [
        (record(suggested_target=B), []),
        (record(suggested_target=A), ["bad suggestion"]),
        (record(lossless=True), ["untrue"]),
        (record(held=[B]), ["untrue"]),
        (record(nodes=[{"address": B, "covered": True}]), ["untrue"]),
        (replace(record(), is_restored=False), ["not restored"]),
        (replace(record(discarded=[B]), last=OVERWRITTEN), ["lost"]),
        (replace(record({"accept_loss": "true"}), last=OVERWRITTEN), ["lost"]),
        (replace(record({"accept_loss": "true"}, discarded=[B]), last=OVERWRITTEN), []),
    ],
)
def test_findings(observed: Record, kinds: list[str]) -> None:
    assert [kind for kind, _text in judge(observed, 40).findings] == kinds


@pytest.mark.parametrize(("written_s", "is_bad"), [(1.0, False), (2.9, True)])
def test_a_write_speaks_for_a_suggestion_only_if_it_came_before_it(written_s: float, is_bad: bool) -> None:
    run = Run({}, {**RESULT, "suggested_target": A}, APART, {A: OLD | {3}, B: NEW}, ended_s=3.0)
    assert bool(judge(replace(record(), acknowledged_s={3: written_s}, runs=[run]), 40).findings) == is_bad


def test_what_could_not_be_stopped_is_counted_apart() -> None:
    verdict = judge(replace(record(), last=OVERWRITTEN, doomed=[B], acknowledged_s={3: 39.5}), 40)
    assert (verdict.lost, verdict.unstoppable, verdict.lost_later, verdict.downtime_s) == (0, 1, 1, 39.5)


def test_the_campaign_has_each_outage_with_each_persistence() -> None:
    plans = [plan_of(seed) for seed in range(1, 101)]
    assert len({(plan.kind, plan.persistence) for plan in plans}) == len(set(KINDS)) * len(set(PERSISTENCE))
