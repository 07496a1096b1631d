# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""The verdict on the replacement of a host says what was done, and never more."""

from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.commands import origins
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.replace_host import outcome
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.window import judge, read_window

PLAN = {
    "nodes": [{"master_name": "m", "old": "a:1", "new": "d:1", "is_master": True}],
    "sentinels": ["a:2"],
    "sentinel_runs": True,
    "avoid": [],
    "notes": [],
}
MOVE = {
    "way_back": "ansible",
    "name": "m",
    "outcome": "switched",
    "changed": True,
    "old_master": "a:1",
    "new_master": "d:1",
    "lossless": True,
}
UNTIL_DRAINED = {
    "attached": {"results": [{"changed": True, "msg": "attached"}]},
    "compared": PLAN,
    "drained": {"changed": True, "masters": [MOVE], "msg": "drained"},
}
UNTIL_DETACHED = {**UNTIL_DRAINED, "detached": {"changed": True, "msg": "detached"}}


def summed(hook="stop.yml", check_mode=False, **results):
    nothing = {name: {} for name in ("finished", "attached", "compared", "drained", "detached", "forgotten", "failure")}
    found = outcome(
        {**nothing, "plan": PLAN, **results}, {"old": "a", "new": "d", "stop_sentinel_tasks": hook}, check_mode
    )
    return found, judge(read_window({**found["window"], "role": "replace_host"}, check_mode=check_mode))


def test_host_is_reported_replaced_when_all_steps_succeed():
    found, end = summed(**UNTIL_DETACHED, forgotten={"changed": True, "msg": "forgotten"})
    assert end.headline == "a is replaced by d. 1 move. No acknowledged write was lost."
    assert (end.outcome, end.window.is_one_way, found["window"]["artifact"]["replaced"]) == ("done", True, True)
    assert list(end.window.steps)[2:] == ["drained", "detached", "forgotten"]


def test_host_is_not_reported_replaced_while_old_sentinel_still_runs():
    found, end = summed(hook="", **UNTIL_DETACHED, forgotten={"skipped": True})
    assert "its Sentinel a:2 still runs" in end.headline
    assert (end.outcome, found["window"]["artifact"]["replaced"]) == ("stopped", False)
    assert found["window"]["artifact"]["sentinels_left"] == ["a:2"]


def test_failback_stays_possible_if_detaching_old_node_fails():
    failed = {"failed": True, "msg": "too few", "error": "too_few_replicas"}
    found, end = summed(**UNTIL_DRAINED, detached=failed, failure=failed)
    assert (end.outcome, end.window.failure, found["window"]["artifact"]["error"]) == (
        "stopped",
        "too few",
        "too_few_replicas",
    )
    assert (origins(end.moves), end.window.is_one_way) == ({"m": ("a:1", "d:1")}, False)
    assert "too few" not in list(end.window.steps)


def test_host_replacement_reports_refused_planned_and_unchanged_outcomes():
    refused = {"failed": True, "msg": "no", "error": "replica_not_empty"}
    assert summed(plan=refused, failure=refused)[1].outcome == "refused"
    found, end = summed(check_mode=True, plan={**PLAN, "avoid": ["d"]})
    assert (end.outcome, found["window"]["artifact"]["replaced"]) == ("planned", False)
    assert list(end.window.steps) == found["plan"]
    assert "but not to d" in found["plan"][1]
    found, end = summed(plan={**PLAN, "nodes": [], "sentinels": [], "sentinel_runs": False})
    assert (end.outcome, found["has_work"], found["window"]["artifact"]["replaced"]) == ("unchanged", False, True)
