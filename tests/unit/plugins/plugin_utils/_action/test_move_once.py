# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which host of a task moves the master."""

from __future__ import annotations

import uuid

import pytest
from ansible_collections.redis_ha.sentinel.plugins.action.failover import ActionModule
from unit.actions import Started

MOVED = {"changed": True, "outcome": "switched", "new_master": {"host": "192.0.2.22", "port": 6379}}


@pytest.fixture
def run():
    """Runs one task on a host, and returns its result and the options of each call of failover outside check mode."""
    task_id = uuid.uuid4().hex

    def on(host, batch="ab", run_ids="12", nodes=(), result=MOVED, **options):  # pylint: disable=dangerous-default-value
        calls = []

        def module(task):
            if started.modules[-1].endswith("topology_info"):
                return {"masters": {"shop": {"sentinels": [{"run_id": run_id} for run_id in run_ids], "nodes": nodes}}}
            if task.check_mode:
                return {"changed": True, "outcome": "planned"}
            calls.append(dict(task.args))
            return dict(result)

        started = Started(ActionModule, options, module, _uuid=task_id)
        return started.run(
            inventory_hostname=host, ansible_play_batch=list(batch), ansible_play_hosts_all=list("abcd")
        ), calls

    return on


def test_second_play_host_of_same_deployment_only_verifies_switchover(run):
    assert run("a")[1] == [{}]
    assert run("b", run_ids="23")[1] == [{"target": "192.0.2.22:6379", "expected_master": "192.0.2.22:6379"}]


@pytest.mark.parametrize("second", [{"host": "a"}, {"host": "c", "batch": "cd"}, {"host": "b", "run_ids": "34"}])
def test_loop_iteration_next_batch_or_other_deployment_switches_over_again(run, second):
    run("a")
    assert run(**second)[1] == [{}]


@pytest.mark.parametrize("blank", [{"avoid": [""]}, {"avoid": "[]"}, {"target": " "}, {"expected_master": " "}])
def test_blank_target_avoid_or_expected_master_does_not_cause_switchover_per_host(run, blank):
    run("a", **blank)
    assert run("b", **blank)[1] == [{**blank, "target": "192.0.2.22:6379", "expected_master": "192.0.2.22:6379"}]


@pytest.mark.parametrize("guard", [{"avoid": ["192.0.2.21"]}, {"target": {"host": "192.0.2.23", "port": 6379}}])
def test_every_play_host_runs_with_unchanged_options_if_target_or_avoid_is_set(run, guard):
    run("a", **guard)
    assert run("b", **guard)[1] == [guard]


def test_failed_switchover_is_not_retried_by_other_play_hosts(run):
    run("a", result={**MOVED, "failed": True, "error": "timeout"})
    result, calls = run("b", batch="b")
    assert (calls, result["failed"], result["changed"], result["error"]) == ([], True, False, "timeout")


@pytest.mark.parametrize("foreign", [False, True])
def test_deployment_is_identified_by_its_own_nodes_if_sentinel_ids_are_missing(run, foreign):
    shared = {"run_id": "5", "foreign": foreign}
    run("a", run_ids=[None], nodes=[shared, {"run_id": "6", "foreign": False}])
    _result, [options] = run("b", run_ids=[None], nodes=[shared, {"run_id": "7", "foreign": False}])
    assert options.get("expected_master") == (None if foreign else "192.0.2.22:6379")


def test_switchover_is_refused_if_no_server_run_id_is_readable(run):
    result, calls = run("a", run_ids=[None])
    assert (calls, result["failed"], result["changed"]) == ([], True, False)
    assert (result["outcome"], result["error"]) == ("refused", "servers_unidentified")
