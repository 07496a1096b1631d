# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which masters the role recover looks at, and how its window ends."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.moves import moves_report
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.recover import flow
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.window import judge, read_window, verdict_lines

PLANNED = {"outcome": "planned", "new_master": {"host": "b", "port": 1}, "discarded": []}
FINDINGS = {"cart": ["master_seen", "refused_clients"], "jobs": [], "mail": ["refused_clients"], "shop": ["replica"]}
STATUS = {"masters": {master: {"findings": [{"name": it} for it in names]} for master, names in FINDINGS.items()}}


def of(master_name="", target="", nodes=(), **seen):
    return flow({"options": {"master_name": master_name, "target": target, "nodes": nodes}, **seen})


def loop(**results):
    return {"results": [{"item": name, **result} for name, result in results.items()]}


def test_recover_without_master_name_selects_all_unhealthy_masters():
    assert of(status=STATUS)["names"] == ["cart", "shop"]
    assert of("jobs", status={"skipped": True})["names"] == ["jobs"]


def test_recover_target_requires_master_name_if_there_are_several_masters():
    assert "needs master_name" in of(target="a:1", status=STATUS)["refusal"]
    alone = of(target="a:1", status={"masters": {"jobs": {"findings": []}}})
    assert (alone["refusal"], alone["names"]) == ("", ["jobs"])


def test_a_refused_master_fails_the_window_and_the_others_are_recovered():
    plans = loop(cart={"outcome": "refused", "error": "target_needed", "msg": "Choose."}, shop=PLANNED)
    assert [row["name"] for row in of(plans=plans)["planned"]] == ["shop"]
    silent = [{"address": "a:1", "advice": "Edit its file."}]
    window = of(plans=plans, runs=loop(shop={"outcome": "switched", "silent": silent}))["window"]
    assert window["failure"] == "cart: Choose."
    assert [(row["outcome"], row["notes"]) for row in window["results"]] == [
        ("refused", []),
        ("switched", ["a:1 does not answer. Edit its file."]),
    ]


def test_module_crash_or_missing_confirmation_fails_recovery():
    assert of(plans=loop(cart={"msg": "MODULE FAILURE"}))["window"]["failure"] == "cart: MODULE FAILURE"
    unconfirmed = of(plans=loop(cart=PLANNED), failure={"msg": "Not confirmed."})
    assert unconfirmed["window"]["failure"] == "Not confirmed."


def healthy(*names):
    return {"masters": {name: {"findings": []} for name in names}}


def test_nodes_option_is_never_ignored_without_note_or_refusal():
    alone = of(nodes=["b:1"], status=healthy("jobs"))
    assert (alone["names"], alone["only_examines"]) == (["jobs"], False)
    assert "cart, shop" in of(nodes=["b:1"], status=STATUS)["window"]["notes"][0]
    quiet = {"outcome": "unchanged", "notes": ["b:1 is ignored"]}
    several = of(nodes=["b:1"], status=healthy("jobs", "mail"), plans=loop(jobs=quiet, mail=quiet))
    assert (several["names"], several["only_examines"], several["refusal"]) == (["jobs", "mail"], True, "")
    assert "b:1 is ignored" in several["lines"][1]
    assert "mail" in of(nodes=["b:1"], status=healthy("jobs", "mail"), plans=loop(jobs=quiet, mail=PLANNED))["refusal"]


def test_recovery_plan_shows_data_loss_and_held_nodes_and_pins_approved_nodes():
    plans = loop(
        cart={**PLANNED, "changed": True, "held": ["b:1"], "discarded": ["c:1"], "lossless_reason": "c:1 goes"}
    )
    found = of(plans=plans)
    assert found["approved"] == {"cart": ["b:1", "c:1"]}
    verdict = judge(read_window({**found["window"], "role": "recover", "only_plans": True}))
    assert (verdict.outcome, "c:1 goes" in verdict.headline, "b:1" in found["holds"]) == ("planned", True, True)
    assert (found["window"]["changed"], of(plans=plans, check_mode=True)["window"]["changed"]) == (True, False)
    done = of(plans=plans, runs=loop(cart={"outcome": "switched"}))
    assert (done["window"]["planned_loss"], done["holds"]) == ("", "")


def test_recover_asks_for_master_name_if_sentinels_are_unreachable():
    status = {"error": "sentinel_unreachable", "msg": "Silence."}
    assert "master_name" in of(nodes=["b:1"], status=status, failure=status)["window"]["failure"]


def test_the_remedy_of_a_refused_master_is_printed_once():
    refused = {"outcome": "refused", "error": "target_needed", "msg": "Diverged. Choose one.", "remedy": "Choose one."}
    found = of(plans=loop(cart=refused))
    verdict = judge(read_window({**found["window"], "role": "recover"}))
    assert "\n".join([*found["lines"], *verdict_lines(verdict), verdict.window.failure]).count("Choose one") == 1
    assert found["result"]["cart"]["msg"] == refused["msg"]
    assert moves_report(verdict)["markdown"].count("Diverged") == 1


@pytest.mark.parametrize(
    ("outcome", "old_master", "count"),
    [
        ("switched", "b:1", "1 recovered in place."),
        ("planned", "b:1", "1 to recover in place."),
        ("switched", "a:1", "1 move."),
        ("switched", None, "1 move."),
    ],
)
def test_recovery_keeping_same_master_is_not_counted_as_switchover(outcome, old_master, count):
    window = of(runs=loop(cart={**PLANNED, "outcome": outcome, "old_master": old_master}))["window"]
    assert count in judge(read_window({**window, "role": "recover"}, check_mode=outcome == "planned")).headline


def test_recovery_plan_shows_hold_notice_if_planning_changed_servers():
    assert [bool(of(plans=loop(cart={**PLANNED, "changed": changed}))["holds"]) for changed in (False, True)] == [
        False,
        True,
    ]


@pytest.mark.parametrize("is_job", [False, True])
def test_recovery_leaving_diverged_node_held_prints_follow_up_command(is_job):
    command = "ansible-playbook redis_ha.sentinel.recover -e target=b:1 -e accept_loss=true"
    msg = f"b:1 is the only master. Held with their own data: a:1. Then this overwrites them: {command}"
    kept = {
        **PLANNED,
        "outcome": "switched",
        "old_master": PLANNED["new_master"],
        "msg": msg,
        "remedy_commands": [command],
        "recovery_answers": [{"target": "b:1", "accept_loss": "true"}],
    }
    found = of(plans=loop(shop=PLANNED), runs=loop(shop=kept), is_job=is_job)
    verdict = judge(read_window({"role": "recover", **found["window"]}))
    lines = verdict_lines(verdict)
    assert (lines[0].startswith("shop  stays on b:1"), lines[2].strip()) == (True, command)
    assert ("  In AWX, launch the workflow Sentinel recovery with target=b:1 accept_loss=true" in lines) is is_job
    assert command in moves_report(verdict)["markdown"].replace("\\", "")
    assert "remedy" not in found["result"]["shop"]


@pytest.mark.parametrize(
    ("answers", "warns"), [({"accept_loss": "true"}, True), ({"target": "b:1"}, True), ({}, False)]
)
def test_refused_awx_recovery_warns_before_suggesting_options_that_lose_writes(answers, warns):
    refused = {"outcome": "refused", "error": "master_heard", "msg": "It may be alive.", "recovery_answers": [answers]}
    before, _advice = of(plans=loop(shop=refused), is_job=True)["window"]["failure"].split("In AWX, launch")
    assert ("can lose writes" in before) is warns


@pytest.mark.parametrize(
    ("may_wait", "plan", "options", "to_run"),
    [
        (True, {}, {}, ["shop", "cart"]),
        (False, {}, {}, ["shop"]),
        (True, {"certainty": None}, {}, ["shop"]),
        (True, {"error": "sentinels_missing"}, {}, ["shop"]),
        (True, {}, {"accept_loss": True}, ["shop"]),
    ],
)
def test_refused_plan_is_run_only_if_waiting_may_help(may_wait, plan, options, to_run):
    refused = {"outcome": "refused", "error": "loss_not_accepted", "certainty": "proved", "msg": "Behind.", **plan}
    options = {"master_name": "", "target": "", "nodes": (), "accept_loss": False, **options}
    course = flow({"options": options, "may_wait": may_wait, "plans": loop(cart=refused, shop=PLANNED)})
    assert course["to_run"] == to_run
