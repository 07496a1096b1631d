# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which hosts restart_if_needed restarts, and which files get their node's role."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.plan import plan
from unit.plugins.plugin_utils._roles.test_rolling import asked, master
from unit.plugins.plugin_utils._roles.test_rolling_readiness import BOTH, NO_SSH, NODE, listed, look_at, units

KIND, FILE, CURRENT = "restart_if_needed", "/etc/redis/redis.conf", "current 11\ncurrent 22\n"
MASTER, REPLICA = "192.0.2.1:6379", "192.0.2.3:6379"


def site():
    shop = master(6379, (1, 2, 3), (3, 4, 5))
    for number, node in enumerate(shop["nodes"]):
        node |= {"config_file": FILE, "process_id": 11}
        node["replication"] = {**node.get("replication", {}), "master": MASTER if number else ""}
    return {"shop": shop}


def planned(*kinds, host=BOTH, facts=CURRENT, own=None, said=f"kept {FILE}", given=None, **seen):
    """The plan for one host, whose node has differences of these kinds."""
    look = look_at(host, {"maintenance": KIND, **(own or {})}, units("a", "b", more=facts))
    look["servers"] = [{**it, "config_file": FILE} for it in look["servers"]]
    comparison = {"knows_every_edit": True, "saved_master": MASTER if host == BOTH else "", **seen}
    comparison["differences"] = [{"name": "hz", "kind": it, "runs": "10", "saved": "11"} for it in kinds]
    compared = {} if "unreachable" in said else {REPLICA if host == BOTH else MASTER: comparison}
    answer = {"item": {"host": host, "action": "look"}, "rc": 0, "stdout": said, "comparisons": compared}
    found = asked(site(), maintenance=KIND, wanted=[host], looks={host: look}, answers=[answer], **(given or {}))
    return plan(found)


def dry_run(rewrite_config=True, **seen):
    return planned(given={"is_dry_run": True, "rewrite_config": rewrite_config}, **seen)


@pytest.mark.parametrize(
    ("found", "why"),
    [
        (planned(), ""),
        (planned("unsaved", "overridden"), ""),
        (planned("pending"), "its configuration has a pending edit"),
        (planned("unknown"), "its configuration differs from what a node runs"),
        (planned(knows_every_edit=False), "its configuration is newer than its node"),
        (planned(facts="current 11\nstale 22\n"), "a server runs a program"),
        (planned(facts="current 11\nstale 22\n", own=listed("a")), ""),
        (planned("pending", own=listed("b")), ""),
        (planned(facts=f"{CURRENT}edited b\n"), "a file of a unit is newer"),
        (planned(facts=f"{CURRENT}edited other\n"), ""),
        (planned(own={"server": {"pid": 0}, **listed("a", "b")}), "the run cannot tell"),
    ],
)
def test_host_is_due_only_for_a_reason(found, why):
    assert (found["refusal"], found["order"]) == ("", [BOTH] if why else [])
    assert found["lines"][0].startswith(f"{BOTH}: is due, because {why}" if why else f"{BOTH}: is left alone")
    assert found["summary"].endswith("not the edits that --check has skipped.")


def test_idle_plan_has_one_line_and_names_an_unsaved_value():
    assert planned()["lines"] == [f"{BOTH}: is left alone, because it is up to date"]
    assert "a restart will change hz 10 -> 11 (unsaved)" in planned("unsaved")["lines"][1]


@pytest.mark.parametrize(
    ("found", "why"),
    [
        (planned(fault="python3 is missing"), "python3 is missing"),
        (planned(said=f"unreachable {FILE}"), "its redis.conf is out of reach"),
        (planned(facts="user deploy\n"), "it runs as deploy, not as root"),
    ],
)
def test_host_of_which_no_run_could_tell_is_refused(found, why):
    assert f"On {BOTH}, the run cannot tell whether a restart is needed, because {why}" in found["refusal"]
    assert "rolling_maintenance_tasks to restart," in found["refusal"]


def test_host_without_a_login_is_refused_for_that_alone():
    found = plan(
        asked(site(), maintenance=KIND, wanted=[BOTH], looks={BOTH: {"maintenance": KIND, **listed("a"), **NO_SSH}})
    )
    assert ("cannot log in" in found["refusal"], "cannot tell" in found["refusal"]) == (True, False)


@pytest.mark.parametrize(("kinds", "order"), [((), []), (("pending",), [BOTH])])
def test_resumed_run_repeats_a_finished_host_only_if_it_is_due_again(kinds, order):
    state = {**planned("pending")["state"], "done": [BOTH]}
    assert planned(*kinds, given={"state": state})["order"] == order


@pytest.mark.parametrize(
    ("found", "written", "told"),
    [
        (dry_run(), [], ""),
        (dry_run(host=NODE), [], ""),
        (dry_run(saved_master="redis-1:6379"), [], ""),
        (dry_run(saved_master=""), [MASTER], "a real run corrects"),
        (dry_run(saved_master="192.0.2.2:6379"), [MASTER], "a real run corrects"),
        (dry_run(saved_master="192.0.2.1:6380"), [MASTER], "a real run corrects"),
        (dry_run(host=NODE, saved_master=REPLICA), ["none"], "a real run corrects"),
        (dry_run(saved_master="", has_included_role=True), [], "Add the line"),
        (dry_run(saved_master="", said=f"kept {FILE}\nread_only {FILE}"), [], "Add the line"),
        (dry_run(saved_master="", rewrite_config=False), [], "Add the line"),
        (dry_run(saved_master="", said=f"kept {FILE}\ncopied {FILE}"), [], ""),
    ],
)
def test_file_with_another_role_than_its_node_is_corrected_or_named(found, written, told):
    assert (found["refusal"], [it["master"] for it in found["to_mend"]]) == ("", written)
    assert [told in it for it in found["notes"]] == [True] * bool(told)


def test_plan_says_that_another_line_overrides_a_new_password():
    (note,) = planned("pending", ignores_requirepass=True)["notes"]
    assert note.startswith(f"On {BOTH}, requirepass in redis.conf has no effect, because the line 'user default'")
