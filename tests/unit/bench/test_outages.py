# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The oracle of the outages finds each kind of fault, and excuses only what it says."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest

from bench.outages.__main__ import extra_losses, green_losses, main, worse_than_nothing
from bench.outages.network import resolve, set_firewall
from bench.outages.oracle import Record, Run, Verdict, beside_control, judge, why_worse
from bench.outages.plans import (
    CRASH_SEEDS,
    DOUBTS,
    HEALING,
    KINDS,
    OPERATORS,
    OPERATORS_OF_RECOVER,
    RESTARTING,
    TRAITS,
    plan_of,
)
from bench.outages.reading import Orders, orders_in, remedies_of
from bench.outages.stage import Stage
from lab import LabError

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
CAMPAIGN = [plan_of(seed) for seed in range(1, 101)]
IN_DOUBT = [plan for plan in CAMPAIGN if plan.is_in_doubt]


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
        (replace(record(), has_fallen=True), {}, ["master fell"]),
        (record((B,), (B,)), {}, ["promotable"]),
        (record((B,)), {"heals": True}, ["needless hold"]),
        (record((B,)), {"operator": "follows"}, ["not whole"]),
        (record(outcome="refused", msg="word " * 71), {}, ["long refusal"]),
        (record(msg=f"To go on: {GIVE_UP}"), {}, ["unsaid loss"]),
        (record(msg=f"To give up writes only on {B}: {GIVE_UP}"), {}, []),
    ],
)
def test_oracle_classifies_faulty_recovery_results(observed: Record, plan: dict[str, Any], kinds: list[str]) -> None:
    assert [kind for kind, _text in judge(observed, replace(PLAN, **plan)).findings] == kinds


@pytest.mark.parametrize(("written_s", "is_bad"), [(1.0, False), (2.9, True)])
def test_oracle_judges_suggested_target_only_by_writes_made_before_suggestion(written_s: float, is_bad: bool) -> None:
    run = Run({}, {**RESULT, "suggested_target": A}, APART, {A: OLD | {3}, B: NEW}, ended_s=3.0)
    assert bool(judge(replace(record(), acknowledged_s={3: written_s}, runs=[run]), PLAN).findings) == is_bad


@pytest.mark.parametrize(("last_write", "is_needless"), [(2, True), (3, False)])
def test_refusal_is_needless_only_if_a_node_has_every_write(last_write: int, is_needless: bool) -> None:
    refused = replace(record(error="loss_not_accepted"), acknowledged_s={1: -2.0, last_write: -1.0})
    assert judge(refused, PLAN).is_refused_needlessly == is_needless


def test_write_present_only_on_held_node_counts_as_lost() -> None:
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
def test_more_loss_or_downtime_than_control_run_is_excused_only_by_preserved_writes(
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
def test_oracle_flags_unannounced_data_loss_or_lasting_outage(figures: dict[str, Any], kinds: list[str]) -> None:
    control = Verdict(lost=10, lost_early=10, is_restored=True)
    assert [kind for kind, _text in beside_control(replace(control, **figures), control)] == kinds


@pytest.mark.parametrize(("label", "gone"), [("To go on", 1), ("To give up writes only on b:1", 0)])
def test_write_lost_by_suggested_command_counts_unless_message_warned_of_loss(label: str, gone: int) -> None:
    (refusal,), both_old = record(msg=f"{label}: {GIVE_UP}").runs, {A: OLD, B: OLD}
    observed = replace(record(), last=both_old, runs=[refusal, Run({}, RESULT, APART, both_old, ended_s=5)])
    assert judge(observed, PLAN).gone_by_paste == gone


def test_restart_trials_bring_master_back_during_recovery() -> None:
    plans = [plan for plan in CAMPAIGN if plan.kind in [kind.__name__ for kind in RESTARTING]]
    assert {plan.down_after_ms for plan in plans} == {30_000}
    assert {plan.kind for plan in plans if not plan.meanwhile} == {"cache_restarts"}


def test_trials_pair_outages_with_all_operator_behaviors_and_deployment_variants() -> None:
    plans = [plan for plan in CAMPAIGN if not plan.is_in_doubt]
    assert len({(plan.kind, plan.operator) for plan in plans}) == len(set(KINDS) - {None}) * len(OPERATORS_OF_RECOVER)
    assert len({(plan.kind, plan.trait) for plan in plans if plan.heals}) == len(HEALING) * len(TRAITS)


@pytest.mark.parametrize(
    ("options", "is_green"), [({}, True), ({"target": B}, False), ({"accept_loss": "true"}, False)]
)
def test_successful_rerun_counts_as_clean_success_unless_given_target_or_accept_loss(
    options: dict[str, Any], is_green: bool
) -> None:
    runs = [*record(failed=True).runs, Run(options, RESULT, APART, APART)]
    assert judge(replace(record(), runs=runs), PLAN).is_green is is_green


def test_summary_lists_successful_runs_that_lost_more_writes_than_control_run() -> None:
    found = [*(Verdict(lost=lost, is_green=True) for lost in (10, 12, 40)), Verdict(lost=99)]
    verdicts = {plan_of(seed): verdict for seed, verdict in enumerate(found, 1)}
    text = green_losses(verdicts, dict.fromkeys(verdicts, Verdict(lost=10)))
    assert "than their control: 1 of 3\n" in text
    assert "seed 2: 2, seed 3: 30\n" in text


def test_trials_cover_each_uncertain_master_scenario_once_and_all_operator_behaviors() -> None:
    assert [(plan.kind, plan.operator) for plan in IN_DOUBT] == [(kind.__name__, it["operator"]) for kind, it in DOUBTS]
    assert len(IN_DOUBT) >= 20
    assert {plan.operator for plan in IN_DOUBT} == set(OPERATORS)
    assert all(hasattr(Stage, step.action) for it in CAMPAIGN for step in (*it.steps, *it.meanwhile, *it.repair))


def test_crash_trials_differ_and_have_a_control_that_does_nothing() -> None:
    plans = [plan_of(seed) for seed in CRASH_SEEDS]
    assert len({(it.kind, it.server, it.persistence, it.loads_slowly) for it in plans}) == 20
    assert {(it.operator, it.quorum, it.repair, it.meanwhile) for it in plans} == {("reads status", 2, (), ())}
    assert all(hasattr(Stage, step.action) for it in plans for step in it.steps)


def test_summary_counts_crashes_with_a_lost_write_or_a_longer_wait() -> None:
    found = [Verdict(lost=1), Verdict(downtime_s=36), Verdict(downtime_s=35), Verdict(findings=[("broken trial", "")])]
    verdicts = {plan_of(1): Verdict(lost=9), **dict(zip(map(plan_of, CRASH_SEEDS), found, strict=False))}
    text = worse_than_nothing(verdicts, dict.fromkeys(verdicts, Verdict(downtime_s=30)))
    assert text.endswith("2 of 3\n    They lose more: 1; they wait longer: 1")


def test_link_loss_trials_cover_short_and_long_outages_with_and_without_aof() -> None:
    found = {
        (1000 * step.value > 10 * plan.down_after_ms, plan.persistence == "append-only")
        for plan in IN_DOUBT
        for step in plan.steps
        if step.action == "idle" and plan.repair
    }
    assert len(found) == 4


def test_network_fault_trials_end_with_repair_and_run_with_and_without_quorum() -> None:
    plans = [plan for plan in IN_DOUBT if not plan.repair]
    assert {plan.meanwhile[-1].action for plan in plans} == {"mend_network"}
    assert len({(plan.kind, plan.quorum) for plan in plans}) == 2 * len({plan.kind for plan in plans}) == 8


def test_firewall_and_dns_changes_are_refused_outside_isolated_trial_network(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("subprocess.run", lambda *words, **_options: pytest.fail(f"ran {words}"))
    for change in (set_firewall, lambda: resolve([])):
        with pytest.raises(LabError, match="needs in_own_network"):
            change()


def test_in_doubt_option_is_rejected_if_no_selected_seed_matches(capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit, match="2"):
        main(["--seeds", "1-5", "--in-doubt"])
    assert "give more seeds" in capsys.readouterr().err


RECOVER = "ansible localhost -m redis_ha.sentinel.recover -a 'master_name=m'"
PLAIN, CONSENT = ("recover", {"master_name": "m"}), ("recover", {"accept_loss": "true"})
HELD = "Start a:1 with `masteruser hold` and, if masterauth/primaryauth is unset, `masterauth x` in the configuration"


@pytest.mark.parametrize(
    ("text", "orders"),
    [
        ("Wait until the master has loaded its data.", Orders()),
        ("Start it. If it is gone for good, let the Sentinels forget it.", Orders(())),
        (f"Start a:1 as it is. To give up its writes: {GIVE_UP}", Orders(())),
        (f"{HELD}, and run: {RECOVER}", Orders(("masteruser hold", "masterauth x"), command=PLAIN)),
        ("Do not start it yet. Add `replicaof b 1` to its configuration.", Orders(("replicaof b 1",))),
        ("Do not start it yet. Later: Start a:1 as it is.", Orders()),
        (f"Do not start it yet, nor its host. To promote a node, run: {RECOVER}", Orders(command=PLAIN)),
        (f"Run: {RECOVER} Start a:1 as it is. Or: {GIVE_UP}", Orders(command=PLAIN)),
        (f"Repair the network. Only if it is down, and its writes may be lost: {GIVE_UP}", Orders(None, True)),
        (HELD.replace("with ", "with `replicaof b 1`, "), Orders(("replicaof b 1", "masteruser hold", "masterauth x"))),
        ("If the master is running, repair the network or run from another host.", Orders(repairs_network=True)),
        (f"To give up its writes: {GIVE_UP}", Orders(command=CONSENT, is_loss_named=True)),
        (f"Only if it stays down, run this. Its writes are lost: {GIVE_UP}", Orders(None, False, CONSENT, True)),
        (f"Only if it stays down: {GIVE_UP}", Orders(command=CONSENT)),
        (f"To see what you would give up: {RECOVER}", Orders(command=PLAIN)),
    ],
)
def test_simulated_operator_follows_first_instruction_in_advice(text: str, orders: Orders) -> None:
    assert orders_in(text) == orders


@pytest.mark.parametrize(("cause", "remedies"), [("Wait.", ["Wait."]), ("", ["Start it."])])
def test_the_remedy_of_the_root_cause_replaces_those_of_the_findings(cause: str, remedies: list[str]) -> None:
    assert remedies_of({"state": {"remedy": cause}, "findings": [{"remedy": ""}, {"remedy": "Start it."}]}) == remedies


@pytest.mark.parametrize(("operator", "kinds"), [("reads status", ["not whole"]), ("walks away", [])])
def test_oracle_flags_unrecovered_deployment_only_if_operator_followed_advice(operator: str, kinds: list[str]) -> None:
    verdict = judge(replace(record(), is_abandoned=True), replace(PLAN, operator=operator))
    assert [kind for kind, _text in verdict.findings] == kinds


@pytest.mark.parametrize(("is_named", "kinds"), [(False, ["extra loss"]), (True, [])])
def test_extra_loss_with_uncertain_master_is_excused_only_if_announced(is_named: bool, kinds: list[str]) -> None:
    run = replace(record().runs[0], options={"target": A}, is_loss_named=is_named)
    verdict = replace(judge(replace(record(), runs=[run]), PLAN), lost=30, downtime_s=0)
    assert [kind for kind, _text in beside_control(verdict, Verdict(lost=10), is_in_doubt=True)] == kinds


def test_extra_loss_count_excludes_broken_trials_and_announced_losses() -> None:
    verdicts = {
        plan_of(1): Verdict(lost=40, on_held=7),
        plan_of(2): Verdict(lost=12),
        plan_of(3): Verdict(lost=99, findings=[("broken trial", "")]),
        IN_DOUBT[0]: Verdict(lost=50),
        IN_DOUBT[1]: Verdict(lost=60, is_loss_named=True),
    }
    assert [
        line.strip() for line in extra_losses(verdicts, dict.fromkeys(verdicts, Verdict(lost=10))).splitlines()
    ] == [
        "Runs that lose more than their control: 2 of 4",
        "With lost links or a living master: 1 of 2",
        f"{plan_of(1)}: 30 more, 7 on held nodes",
        f"{IN_DOUBT[0]}: 40 more, 0 on held nodes",
        "Not counted, because a pasted command had named the loss: 1",
        f"{IN_DOUBT[1]}: 50 more, 0 on held nodes",
    ]
