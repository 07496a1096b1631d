# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A dry run exports its plan, and the next job of the workflow runs that plan or nothing."""

from __future__ import annotations

from datetime import UTC, datetime

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.approval import PlannedMove, artifacts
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


def test_a_failover_gets_the_master_the_target_and_the_deadline_of_the_plan():
    plan = planned(**ASKED)
    run = guard(began_s=9000.0, **ASKED, **plan)
    assert (run["options"]["expected_master"], run["approval"]["target"]) == ("a:1", "b:1")
    assert run["options"]["not_after"] == "1970-01-01T00:26:40Z"
    assert artifacts(run, [MOVE], has_failed=True) == {}, "a node that tries again is still bound"
    used_up = artifacts(run, [MOVE], has_failed=False)
    assert used_up == {name: {} for name in plan}
    assert guard(**ASKED, target="a:1", **used_up)["options"]["expected_master"] == ""


def test_the_master_that_the_dry_run_has_exported_is_no_change_of_the_request():
    assert guard(**ASKED, **planned(**ASKED), expected_master="a:1")["approval"]["target"] == "b:1"


def test_a_drain_gets_the_targets_and_a_rolling_maintenance_the_deadline():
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
def test_a_plan_is_read_as_awx_passes_it_and_the_earlier_deadline_counts(arrives, asked, deadline):
    ((name, plan),) = planned(master_name="7").items()
    passed = {**plan, "not_after": arrives, "moves": [{"name": 7, "master": "a:1", "target": "b:1"}]}
    run = guard(master_name="7", not_after=asked, **{name: passed})
    assert (run["options"]["not_after"], run["approval"]["masters"]) == (deadline, {"7": "a:1"})


@pytest.mark.parametrize("other", [{"master_name": "n"}, {"sentinels": "t"}, {"check_mode": True}])
def test_a_plan_binds_no_other_master_and_no_other_dry_run(other):
    assert guard(**{**ASKED, **other}, **planned(**ASKED))["options"]["expected_master"] == ""


def test_only_a_dry_run_that_succeeds_exports_a_plan():
    assert artifacts(guard(check_mode=True, **ASKED), [MOVE], has_failed=True) == {}
    assert artifacts(guard(**ASKED), [MOVE], has_failed=False) == {}
    assert artifacts(guard("move_back", check_mode=True), [MOVE], has_failed=False) == {}


def test_a_request_that_has_changed_is_refused():
    with pytest.raises(GuardError, match="options have changed since the approved plan"):
        guard(inventory={"failover_target": "c:1"}, **ASKED, **planned(**ASKED))


@pytest.mark.parametrize("artifact", ["yes", {"moves": []}, {"moves": ["m"], "request": "", "not_after": ""}])
def test_what_is_no_plan_is_refused(artifact):
    with pytest.raises(GuardError, match="is not the plan of a dry run"):
        guard(**ASKED, **dict.fromkeys(planned(**ASKED), artifact))


def test_a_fleet_refuses_a_deployment_that_the_plan_lacks():
    shop, mail = ({"__fleet_guard": {}, "inventory_hostname": name} for name in ("shop", "mail"))
    asked = {**ASKED, "fleet_role": "failover"}
    plan = planned(inventory=shop, **asked)
    assert guard(inventory=shop, **asked, **plan)["options"]["expected_master"] == "a:1"
    with pytest.raises(GuardError, match="mail is not in the approved plan"):
        guard(inventory=mail, **asked, **plan)
    assert guard(inventory=mail, **asked, **{name: {} for name in plan})["options"]["expected_master"] == ""
