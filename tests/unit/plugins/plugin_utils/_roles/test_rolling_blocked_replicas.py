# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""When a replica that cannot take over stops a rolling maintenance, and when a run may repair it."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.health import Health
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.parser import parse
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling import blocked_replicas
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.groups import MasterGroup, Node
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.state_file import Record

NODES = tuple(Node(f"{host}:1", host, True, 100, False, "", 0, "") for host in "abc")
GROUPS = [MasterGroup("shop", "a:1", NODES, (), 2)]


def precheck(blocked_hosts, status="ok"):
    rows = [{"address": f"{host}:1", "error": "target_too_small"} for host in blocked_hosts]
    checks = [{"name": "fit_replicas", "status": status}]
    return [parse(Health, {"item": "shop", "checks": checks, "promotion_blockers": rows})]


@pytest.mark.parametrize(
    ("blocked", "later", "tolerated", "stops", "warns"),
    [
        pytest.param("b", "ca", [], True, False, id="the first replica"),
        pytest.param("bc", "a", [], True, False, id="the last good replica"),
        pytest.param("b", "a", [], False, True, id="another replica stays good"),
        pytest.param("b", "c", [], True, False, id="the master need not move"),
        pytest.param("b", "", [], False, True, id="a replica outside the run stays good"),
        pytest.param("bc", "", [], True, False, id="the last good replica, and the master stays"),
        pytest.param("b", "ca", ["b:1"], False, True, id="blocked before"),
        pytest.param("c", "ca", [], False, False, id="another host"),
    ],
)
def test_newly_ineligible_replica_stops_maintenance_only_if_none_would_be_left(blocked, later, tolerated, stops, warns):
    blockers = blocked_replicas.read_blockers(precheck(blocked), [])
    failure, warnings = blocked_replicas.judge_batch(GROUPS, blockers, ["b"], list(later), tolerated)
    assert (bool(failure), bool(warnings)) == (stops, warns)


@pytest.mark.parametrize(("later", "stops"), [("", False), ("a", True)])
def test_former_master_that_cannot_take_over_stops_the_run_only_if_a_switchover_is_left(later, stops):
    blockers = blocked_replicas.read_blockers(precheck("bc"), [])
    assert bool(blocked_replicas.judge_batch(GROUPS, blockers, ["b"], list(later), [], ["b:1"])[0]) == stops


@pytest.mark.parametrize(
    ("status", "hosts", "done", "in_hand"),
    [("critical", "abc", (), ()), ("critical", "a", ("b", "c"), ("a",)), ("ok", "abc", ("b", "c"), ("a",))],
)
def test_finished_hosts_are_repeated_only_if_master_has_no_eligible_replica(status, hosts, done, in_hand):
    repairs = blocked_replicas.plan_repairs(GROUPS, precheck("bc", status), [], list(hosts))
    record = blocked_replicas.reopen_hosts(Record(done=("b", "c"), in_hand=("a",)), repairs)
    assert (record.done, record.in_hand) == (done, in_hand)
