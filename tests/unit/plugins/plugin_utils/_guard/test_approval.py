# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A dry run exports its plan, and the next job of the workflow runs that plan or nothing."""

from __future__ import annotations

from datetime import UTC, datetime

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.approval import PlannedMove, artifacts
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.catalog import CHANGING
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.main import Asked, GuardError, admit
from unit.plugins.plugin_utils._guard.test_main import Plain

MOVE = PlannedMove("m", "a:1", "b:1")
ASKED = {"sentinels": "s", "master_name": "m", "not_after": "10m"}


def guard(role="failover", inventory=None, began_s=1000.0, check_mode=False, **extra):
    """The result of the first task of a role."""
    playbook = "fleet" if "__fleet_guard" in (inventory or {}) else {"rolling": "rolling_maintenance"}.get(role, role)
    admitted = admit(Plain(extra, inventory or {}), Asked(role, playbook, began_s=began_s, check_mode=check_mode))
    assert not admitted.warnings
    return {**admitted.roles, "check_mode": check_mode}


def planned(role="failover", inventory=None, moves=(MOVE,), **extra):
    return artifacts(guard(role, inventory, check_mode=True, **extra), moves, has_failed=False)


def test_failover_takes_expected_master_target_and_deadline_from_approved_plan():
    plan = planned(**ASKED)
    run = guard(began_s=9000.0, **ASKED, **plan)
    assert (run["options"]["expected_master"], run["approval"]["target"]) == ("a:1", "b:1")
    assert run["options"]["not_after"] == "1970-01-01T00:26:40Z"
    assert artifacts(run, [MOVE], has_failed=True) == {}, "a node that tries again is still bound"
    used_up = artifacts(run, [MOVE], has_failed=False)
    assert used_up == {name: {} for name in plan}
    assert guard(**ASKED, target="a:1", **used_up)["options"]["expected_master"] == ""


def test_expected_master_exported_by_dry_run_does_not_invalidate_approved_plan():
    assert guard(**ASKED, **planned(**ASKED), expected_master="a:1")["approval"]["target"] == "b:1"


def test_approved_plan_sets_drain_targets_and_rolling_maintenance_deadline():
    asked = {"drain_hosts": "a"}
    run = guard("drain", **asked, **planned("drain", **asked))
    assert (run["options"]["targets"], run["approval"]["masters"]) == ({"m": "b:1"}, {"m": "a:1"})
    assert guard("drain", **asked, **planned("drain", moves=(), **asked))["approval"]["masters"] == {}
    asked = {"rolling_maintenance_tasks": "restart", "not_after": "10m"}
    run = guard("rolling", began_s=9000.0, **asked, **planned("rolling", moves=(), **asked))
    assert run["options"]["not_after"] == "1970-01-01T00:26:40Z"


@pytest.mark.parametrize(
    ("arrives", "asked", "deadline"),
    [
        (None, "", ""),
        (None, "10m", "1970-01-01T00:26:40Z"),
        (datetime(1970, 1, 1, 0, 1, tzinfo=UTC), "10m", "1970-01-01T00:01:00Z"),
    ],
)
def test_approved_plan_survives_awx_type_conversion_and_earlier_deadline_wins(arrives, asked, deadline):
    ((name, plan),) = planned(master_name="7").items()
    passed = {**plan, "not_after": arrives, "moves": [{"name": 7, "master": "a:1", "target": "b:1"}]}
    run = guard(master_name="7", not_after=asked, **{name: passed})
    assert (run["options"]["not_after"], run["approval"]["masters"]) == (deadline, {"7": "a:1"})


@pytest.mark.parametrize("other", [{"master_name": "n"}, {"sentinels": "t"}, {"check_mode": True}])
def test_approved_plan_is_ignored_for_other_master_other_sentinels_or_dry_run(other):
    assert guard(**{**ASKED, **other}, **planned(**ASKED))["options"]["expected_master"] == ""


def test_only_a_dry_run_that_succeeds_exports_a_plan():
    assert artifacts(guard(check_mode=True, **ASKED), [MOVE], has_failed=True) == {}
    assert artifacts(guard(**ASKED), [MOVE], has_failed=False) == {}
    assert artifacts(guard("precheck", check_mode=True, master_name="m"), [MOVE], has_failed=False) == {}


def test_run_is_refused_if_options_changed_since_approval():
    with pytest.raises(GuardError, match="options have changed since the approved plan"):
        guard(inventory={"failover_target": "c:1"}, **ASKED, **planned(**ASKED))


@pytest.mark.parametrize("artifact", ["yes", {"moves": []}, {"moves": ["m"], "request": "", "not_after": ""}])
def test_malformed_plan_artifact_is_refused(artifact):
    with pytest.raises(GuardError, match="does not contain the plan of a dry run"):
        guard(**ASKED, **dict.fromkeys(planned(**ASKED), artifact))


def test_fleet_run_refuses_deployment_missing_from_approved_plan():
    shop, mail = ({"__fleet_guard": {}, "inventory_hostname": name} for name in ("shop", "mail"))
    asked = {**ASKED, "fleet_role": "failover"}
    plan = planned(inventory=shop, **asked)
    assert guard(inventory=shop, **asked, **plan)["options"]["expected_master"] == "a:1"
    with pytest.raises(GuardError, match="mail is not in the approved plan"):
        guard(inventory=mail, **asked, **plan)
    assert guard(inventory=mail, **asked, **{name: {} for name in plan})["options"]["expected_master"] == ""


STORED_MOVES = [{"name": "m", "master": "a:1", "target": "b:1"}]
DEADLINE = "1970-01-01T00:26:40Z"
OF_4227E575 = {
    "redis_ha_plan_of_failover_88b0d48613eeb08e": {
        "request": "sha256:8ddbd4e1f151cbdd",
        "not_after": DEADLINE,
        "moves": STORED_MOVES,
    },
    "redis_ha_plan_of_drain_5c6e3159487aa9b7": {
        "request": "sha256:3e95513d40be3291",
        "not_after": "",
        "moves": STORED_MOVES,
    },
    "redis_ha_plan_of_rolling_5c6e3159487aa9b7": {
        "request": "sha256:a17291318b46dbd9",
        "not_after": DEADLINE,
        "moves": [],
    },
}


def test_approved_plan_from_older_release_without_format_number_is_enforced():
    failover = guard(began_s=9000.0, **ASKED, **OF_4227E575)
    assert (failover["options"]["expected_master"], failover["approval"]["target"]) == ("a:1", "b:1")
    assert failover["move"]["not_after"] == DEADLINE
    drain = guard("drain", drain_hosts="a", **OF_4227E575)
    assert (drain["options"]["targets"], drain["approval"]["masters"]) == ({"m": "b:1"}, {"m": "a:1"})
    rolling = guard("rolling", began_s=9000.0, rolling_hosts="a", not_after="10m", **OF_4227E575)
    assert (rolling["options"]["not_after"], rolling["approval"]["changes"]) == (DEADLINE, None)


def test_approved_plan_with_newer_format_version_is_refused():
    ((name, plan),) = planned(**ASKED).items()
    with pytest.raises(GuardError, match="format 2"):
        guard(**ASKED, **{name: {**plan, "format": plan["format"] + 1}})


@pytest.mark.parametrize("role", sorted(set(CHANGING.values()) - {"fleet"}))
def test_approved_plan_applies_to_every_mutating_role(role):
    site = {
        "master_name": "m",
        "drain_hosts": "a",
        "cordon_hosts": "a",
        "replace_host_old": "a",
        "replace_host_new": "b",
        "not_after": "10m",
    }
    plan = artifacts(guard(role, site, check_mode=True), [], False, ["forget a:1"])
    run = guard(role, site, began_s=9000.0, **plan)
    assert (run["approval"]["is_needed"], run["approval"]["changes"]) == (True, ["forget a:1"])
    assert role == "recover" or run["options"]["not_after"] == DEADLINE
    assert not guard(role, site)["approval"]["is_needed"]


@pytest.mark.parametrize("variable", ["rolling_hosts", "redis_ha_sentinels"])
def test_approved_plan_still_applies_after_inventory_change(variable):
    plan = planned("rolling", {variable: ["a"]})
    run = guard("rolling", {variable: ["a", "b"]}, **plan)
    assert run["approval"]["is_needed"]
    assert artifacts(run, [], has_failed=False) == {name: {} for name in plan}
    assert not guard("rolling", {variable: ["b"], "ansible_limit": "staging"}, **plan)["approval"]["is_needed"]


def test_expected_master_exported_by_precheck_is_cleared_after_successful_switchover():
    run = guard(**ASKED, expected_master="a:1", redis_ha_precheck={"master": "a:1"})
    assert artifacts(run, [MOVE], has_failed=False) == {"expected_master": ""}
    assert artifacts(run, [MOVE], has_failed=True) == {}
    assert artifacts(guard(**ASKED, expected_master="a:1"), [MOVE], has_failed=False) == {}
