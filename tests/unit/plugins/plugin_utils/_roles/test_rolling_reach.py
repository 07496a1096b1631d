# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which hosts a rolling maintenance takes under `--limit`, and after a host has failed in an earlier play."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.selection import SelectedHost, select
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.groups import RefusalError
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.plan import plan
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.reach import hosts_to_skip
from unit.plugins.plugin_utils._roles.test_rolling import asked, with_files

KIND = "restart_if_needed"
THREE = ["redis-1", "redis-2", "redis-3"]
GROUPS = {"all": [*THREE, "web"], "redis": THREE}
FAILED = {"has_failed_earlier": True}


def planned(limit, wanted=THREE, maintenance=KIND, looks=None, **more):
    """The plan if every host is due. The master is on redis-1, and redis-4 and redis-5 have no server of it."""
    looks = {**{host: {} for host in limit}, **(looks or {})}
    return plan(asked(with_files(), maintenance=maintenance, wanted=wanted, selected=limit, looks=looks, **more))


@pytest.mark.parametrize(
    ("maintenance", "wanted", "limit", "skipped"),
    [
        (KIND, "redis", ["web"], THREE),
        (KIND, "redis-1", ["redis-2"], ["redis-1"]),
        (KIND, "redis", ["web", "redis-2"], []),
        (KIND, "", ["web"], []),
        ("restart", "redis", ["web"], []),
    ],
)
def test_run_is_skipped_if_the_limit_has_none_of_its_hosts(maintenance, wanted, limit, skipped):
    assert hosts_to_skip(maintenance, wanted, GROUPS, limit) == skipped


def test_unknown_name_is_refused_whatever_the_limit():
    with pytest.raises(RefusalError, match="no host and no group cache"):
        hosts_to_skip(KIND, "cache", GROUPS, ["web"])


@pytest.mark.parametrize(
    ("limit", "wanted", "order", "left_out"),
    [
        (["redis-2"], THREE, ["redis-2"], ["redis-1", "redis-3"]),
        pytest.param(THREE, "redis", ["redis-2", "redis-3", "redis-1"], None, id="one of several deployments"),
        pytest.param(["redis-2"], "redis", ["redis-2"], ["redis-1", "redis-3"], id="a host of one of them"),
        pytest.param(["redis-1"], "redis-1", ["redis-1"], None, id="the master's host, named in both"),
    ],
)
def test_limit_narrows_the_named_hosts(limit, wanted, order, left_out):
    found = planned(limit, wanted)
    assert (found["refusal"], found["order"], found["state"].get("left_out")) == ("", order, left_out)


@pytest.mark.parametrize(
    ("found", "refusal"),
    [
        (planned(["redis-1", "redis-2"]), "--limit leaves out redis-3, but this run would move shop"),
        (planned(["redis-2"], maintenance="restart"), "--limit leaves out redis-1, redis-3, which this run would"),
        (planned(["redis-2"], wanted=""), "--limit leaves out redis-1, redis-3, which this run would"),
        (planned(["redis-2", "redis-4"], wanted="redis"), "redis-4 matches no server"),
    ],
)
def test_refusal_for_the_limit_stays(found, refusal):
    assert found["refusal"].startswith(refusal)


def test_unfinished_run_keeps_its_hosts():
    state = {**planned([])["state"], "done": ["redis-2"]}
    assert planned(["redis-3"], state=state)["refusal"].startswith("--limit leaves out redis-1, which")
    assert planned(["redis-1", "redis-3"], state=state)["order"] == ["redis-3", "redis-1"]


@pytest.mark.parametrize(("limit", "order"), [(["redis-2"], ["redis-2"]), ([], ["redis-2", "redis-3", "redis-1"])])
def test_run_that_has_stopped_under_a_limit_resumes_with_it_and_without(limit, order):
    found = planned(limit, state={**planned(["redis-2"])["state"], "in_hand": ["redis-2"]})
    assert (found["order"], found["lines"][0].startswith("resumes")) == (order, True)


@pytest.mark.parametrize(
    ("wanted", "done", "is_refused"),
    [
        (THREE, [], True),
        pytest.param(["redis-1"], [], True, id="a switchover rewrites its file"),
        pytest.param(["redis-2", "redis-3"], ["redis-2"], False, id="it is done, and no master moves"),
    ],
)
def test_host_that_has_failed_refuses_the_run_that_needs_it_and_gets_no_login(wanted, done, is_refused):
    state = {**planned([], wanted, "restart")["state"], "done": done}
    found = planned([], wanted, "restart", looks={"redis-2": FAILED}, state=state)
    assert found["refusal"].startswith("redis-2 has failed or become unreachable earlier") == is_refused
    assert (bool(found["refusal"]), "redis-2" in [file["host"] for file in found["files"]]) == (is_refused, False)


def test_playbook_runs_on_a_host_that_has_not_failed():
    hosts = [SelectedHost("redis-1", ("a",), is_sentinel=True), SelectedHost("redis-2", ("a",))]
    (selection,) = select(hosts, failed=["redis-1"])
    assert (selection.hosts, selection.is_proven) == (["redis-2", "redis-1"], True)
