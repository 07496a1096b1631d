# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The oracle of the outages finds each kind of fault, and excuses only what it says."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest

from bench.outages.__main__ import green_losses
from bench.outages.oracle import Record, Run, Verdict, beside_control, judge, why_worse
from bench.outages.plans import HEALING, KINDS, OPERATORS, RESTARTING, TRAITS, plan_of

A, B = "a:1", "b:1"
OLD, NEW = frozenset({1}), frozenset({1, 2})
APART = {A: OLD, B: NEW}
RESULT = {
    "outcome": "switched",
    "nodes": [],
    "new_master": {"host": "a", "port": 1},
    "lossless": False,
    "certainty": "proved",
    "msg": "",
}
GIVE_UP = "ansible localhost -m redis_ha.sentinel.recover -a 'accept_loss=true'"
PLAN = replace(plan_of(1), operator="walks away", heals=False)


def record(held: tuple[str, ...] = (), promotable: tuple[str, ...] = (), **result: Any) -> Record:
    run = Run({}, {**RESULT, "held": held, **result}, APART, APART, held, promotable=promotable)
    return Record(APART, (), APART, {1: -2.0, 2: -1.0}, A, [(0, 40)], [run])


@pytest.mark.parametrize(
    ("observed", "plan", "kinds"),
    [
        (record(suggested_target=B), {}, []),
        (record(suggested_target=A), {}, ["bad suggestion"]),
        (record(lossless=True), {}, ["untrue"]),
        (record(nodes=[{"address": B, "covered": True}]), {}, ["untrue"]),
        (record((B,)), {}, []),
        (record((B,), (B,)), {}, ["promotable"]),
        (record((B,)), {"heals": True}, ["needless hold"]),
        (record((B,)), {"operator": "follows"}, ["not whole"]),
        (record(outcome="refused", msg="word " * 71), {}, ["long refusal"]),
        (record(msg=f"To go on: {GIVE_UP}"), {}, ["unsaid loss"]),
        (record(msg=f"To give up writes only on {B}: {GIVE_UP}"), {}, []),
    ],
)
def test_findings(observed: Record, plan: dict[str, Any], kinds: list[str]) -> None:
    assert [kind for kind, _text in judge(observed, replace(PLAN, **plan)).findings] == kinds


@pytest.mark.parametrize(("written_s", "is_bad"), [(1.0, False), (2.9, True)])
def test_a_write_speaks_for_a_suggestion_only_if_it_came_before_it(written_s: float, is_bad: bool) -> None:
    run = Run({}, {**RESULT, "suggested_target": A}, APART, {A: OLD | {3}, B: NEW}, ended_s=3.0)
    assert bool(judge(replace(record(), acknowledged_s={3: written_s}, runs=[run]), PLAN).findings) == is_bad


def test_a_write_on_a_held_node_is_lost_to_the_serving_master() -> None:
    verdict = judge(replace(record((B,)), acknowledged_s={2: -1.0, 3: 39.5}), PLAN)
    assert (verdict.lost, verdict.lost_early, verdict.on_held, verdict.downtime_s) == (2, 1, 1, 39.5)


@pytest.mark.parametrize(
    ("figures", "is_worse"),
    [
        ({}, False),
        ({"lost": 30}, True),
        ({"downtime_s": 6}, True),
        ({"downtime_s": 6, "on_held": 9}, False),
        ({"lost": 30, "lost_early": 0}, False),
    ],
)
def test_a_run_may_be_worse_than_its_control_only_for_writes_that_it_kept(
    figures: dict[str, Any], is_worse: bool
) -> None:
    control = Verdict(lost=10, lost_early=10, is_restored=True)
    assert bool(why_worse(replace(control, **figures), control)) is is_worse


@pytest.mark.parametrize(
    ("figures", "kinds"),
    [
        ({"is_green": True}, []),
        ({"is_green": True, "lost": 30, "lost_early": 0}, ["green loss"]),
        ({"gone_by_paste": 30}, ["unsaid loss"]),
        ({"is_restored": False}, ["unsaid cost"]),
        ({"is_restored": False, "has_named_cost": True}, []),
    ],
)
def test_no_kept_write_excuses_a_loss_or_a_cost_that_was_not_named(figures: dict[str, Any], kinds: list[str]) -> None:
    control = Verdict(lost=10, lost_early=10, is_restored=True)
    assert [kind for kind, _text in beside_control(replace(control, **figures), control)] == kinds


@pytest.mark.parametrize(("label", "gone"), [("To go on", 1), ("To give up writes only on b:1", 0)])
def test_a_write_that_is_gone_after_the_first_command_counts_unless_that_said_so(label: str, gone: int) -> None:
    (refusal,), both_old = record(msg=f"{label}: {GIVE_UP}").runs, {A: OLD, B: OLD}
    observed = replace(record(), last=both_old, runs=[refusal, Run({}, RESULT, APART, both_old, ended_s=5)])
    assert judge(observed, PLAN).gone_by_paste == gone


def test_in_the_campaign_the_master_returns_while_the_operator_is_at_work() -> None:
    plans = [plan for plan in map(plan_of, range(1, 101)) if plan.kind in [kind.__name__ for kind in RESTARTING]]
    assert {plan.down_after_ms for plan in plans} == {30_000}
    assert {plan.kind for plan in plans if not plan.meanwhile} == {"cache_restarts"}


def test_the_campaign_has_each_outage_with_each_operator_and_each_ordinary_one_with_each_trait() -> None:
    plans = [plan_of(seed) for seed in range(1, 101)]
    assert len({(plan.kind, plan.operator) for plan in plans}) == len(set(KINDS)) * len(OPERATORS)
    assert len({(plan.kind, plan.trait) for plan in plans if plan.heals}) == len(HEALING) * len(TRAITS)


@pytest.mark.parametrize(
    ("options", "is_green"), [({}, True), ({"target": B}, False), ({"accept_loss": "true"}, False)]
)
def test_a_second_command_is_green_unless_it_consents_to_a_loss(options: dict[str, Any], is_green: bool) -> None:
    runs = [*record(failed=True).runs, Run(options, RESULT, APART, APART)]
    assert judge(replace(record(), runs=runs), PLAN).is_green is is_green


def test_the_main_figure_counts_green_runs_and_shows_every_extra_loss() -> None:
    found = [*(Verdict(lost=lost, is_green=True) for lost in (10, 12, 40)), Verdict(lost=99)]
    verdicts = {plan_of(seed): verdict for seed, verdict in enumerate(found, 1)}
    text = green_losses(verdicts, dict.fromkeys(verdicts, Verdict(lost=10)))
    assert "than their control: 1 of 3\n" in text
    assert "seed 2: 2, seed 3: 30\n" in text
