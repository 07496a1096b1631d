# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which host of a batch acts for which others. tests/integration/roles/test_own_play.py has real plays."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles import batch


def host(role="failover", route="a", task="t", ids=None, names=("m",), address="", **more):
    """The variables of a host after the first task of a role. With `ids`, its Sentinels have answered."""
    fields = {"names_sentinels": True, "delegates": ["localhost"], "run_once": True, "sentinels": []}
    fields |= {name: more.pop(name) for name in [*fields] if name in more}
    settings = {
        f"{role}_{name}": value
        for name, value in {"master_name": "m", "avoid": [], "target": "", "not_after": "", **more}.items()
    }
    member = {"route": route, "addresses": [address], "settings": settings, **fields}
    servers = {"sentinels": [{"run_id": one, "address": f"h{one}:1"} for one in ids or ()], "nodes": []}
    topology = {"masters": dict.fromkeys(names, servers)} if ids else {}
    return {f"__{role}_guard": {"task": task, "member": member}, "__window_topology": topology}


def plan(role="failover", **hosts):
    own = {"role": role, "task": "t"}
    first = batch.plan(hosts, list(hosts), own)
    return batch.plan(hosts, list(hosts), own, has_identified=True) if first["to_identify"] else first


def joined(found):
    return found["joined"]["a"]["options"].get("options", {})


def errors(found):
    return {name: refusal["error"] for name, refusal in found["refusals"].items()}


def test_play_hosts_merge_avoid_lists_and_use_earliest_deadline():
    found = plan(a=host(avoid=["a", "x"], not_after="T2"), b=host(avoid=["b", "x"], not_after="T1"), c=host())
    assert found["joined"] == {
        "a": {
            "role": "failover",
            "is_once": True,
            "options": {"options": {"avoid": ["a", "x", "b"], "not_after": "T1"}},
            "warnings": [],
        }
    }
    assert (found["leaders"], found["stops_others"]) == (dict.fromkeys("abc", "a"), False)


def test_conflicting_targets_of_play_hosts_are_refused_naming_hosts_and_variable():
    found = plan(a=host(target="x"), b=host(target="y"))
    assert (errors(found), found["joined"]) == (dict.fromkeys("ab", "hosts_disagree"), {})
    assert "a and b belong to one deployment, but differ in failover_target" in found["refusals"]["b"]["msg"]


@pytest.mark.parametrize(
    ("first", "second", "options", "warns"),
    [
        ({"timeout": 5}, {"timeout": 9}, {"timeout": 9}, False),
        ({"target": ""}, {"target": "x"}, {"target": "x"}, False),
        ({"confirm": False}, {"confirm": True}, {}, True),
        ({"accept_loss": False}, {"accept_loss": True}, {}, True),
        ({"master_names": []}, {"master_names": ["m"]}, {}, True),
    ],
)
def test_harmless_option_difference_between_play_hosts_is_merged_or_warned_about(first, second, options, warns):
    found = plan(a=host(**first), b=host(**second))
    assert (errors(found), joined(found), bool(found["joined"]["a"]["warnings"])) == ({}, options, warns)


@pytest.mark.parametrize(
    ("name", "first", "second"),
    [
        ("accept_loss", True, False),
        ("strategy", "plain", "auto"),
        ("master_names", ["m"], []),
        ("state", "absent", "present"),
    ],
)
def test_run_is_refused_if_first_play_host_has_riskier_option_than_other_hosts(name, first, second):
    assert errors(plan(a=host(**{name: first}), b=host(**{name: second}))) == dict.fromkeys("ab", "hosts_disagree")


def test_longest_postcheck_timeout_among_play_hosts_is_used():
    hosts = {"a": host(), "b": host()}
    for variables, limit in zip(hosts.values(), (5, 9), strict=True):
        variables["__failover_guard"]["member"]["settings"]["postcheck_timeout"] = limit
    assert plan(**hosts)["joined"]["a"]["options"] == {"postcheck": {"timeout": 9}}


@pytest.mark.parametrize(
    ("ids", "refused"), [("12", {}), ("34", {"web": "option_invalid"})], ids=["same Sentinels", "others"]
)
def test_host_without_master_name_is_grouped_by_shared_sentinels_or_refused(ids, refused):
    web = host(route="w", ids=ids, names="mn", master_name="")
    web["__failover_guard"]["nameless"] = "set a name"
    found = plan(web=web, a=host(ids="12"))
    assert (errors(found), list(found["joined"]), "web" in found["leaders"]) == (refused, ["a"], not refused)


def test_precheck_runs_once_per_deployment_and_option_set():
    hosts = {
        "a": host("precheck", ids="1"),
        "b": host("precheck", target="x"),
        "c": host("precheck", "c", ids="2"),
        "d": host("precheck"),
    }
    found = plan("precheck", **hosts)
    assert (found["leaders"], found["is_once"]) == ({"a": "a", "b": "b", "c": "c", "d": "a"}, False)


@pytest.mark.parametrize(
    ("second", "is_same"),
    [
        ({"ids": "23"}, True),
        ({"ids": "34"}, False),
        ({"ids": "12", "names": "mn"}, False),
        ({"address": "h2"}, True),
        ({"address": "h9"}, False),
    ],
    ids=["shared server", "other servers", "other masters", "silent, on a known host", "silent elsewhere"],
)
def test_hosts_with_different_connections_are_grouped_only_if_servers_overlap(second, is_same):
    found = plan(b=host(route="b", **second), a=host(ids="12"))
    assert errors(found) == ({} if is_same else dict.fromkeys("ab", "several_deployments"))
    each = plan(b=host(route="b", run_once=False, **second), a=host(ids="12", run_once=False))
    assert (errors(each), len(each["joined"])) == ({}, 1 if is_same else 2)


@pytest.mark.parametrize("error", ["sentinel_auth", "sentinel_tls", "sentinel_not_permitted"])
@pytest.mark.parametrize(("named", "leader"), [("h2:1", "a"), ("h2:2", "b"), ("h9:1", "b")])
def test_host_with_failed_sentinel_login_is_grouped_only_by_configured_sentinel_address(error, named, leader):
    rejected = {
        **host(route="b", address="h2", sentinels=[named], run_once=False),
        "__window_topology": {"error": error},
    }
    assert plan(b=rejected, a=host(ids="12", run_once=False))["leaders"] == {"a": "a", "b": leader}


def test_host_without_sentinels_joins_deployment_and_contributes_avoid_list():
    found = plan(web=host(route="w", names_sentinels=False, avoid=["web"]), a=host(target="x", avoid=["a"]))
    assert (found["leaders"], joined(found)) == ({"a": "a", "web": "a"}, {"avoid": ["a", "web"], "target": "x"})


def test_a_host_that_has_skipped_the_role_does_not_count_but_is_stopped_by_its_failure():
    found = plan(earlier=host(task="old", avoid=["earlier"]), skipped={}, a=host(avoid=["a"]))
    assert (found["leaders"], joined(found), found["stops_others"]) == (
        {"a": "a"},
        {"avoid": ["a"]},
        True,
    )


def test_role_results_are_copied_from_executing_host_to_other_play_hosts():
    found = plan(a=host(before_tasks="x"), b=host(before_tasks="x"))
    variables = {"failover_result": 1, "precheck_result": 2, "drain_result": 3, "other": 4}
    assert (batch.result_source_host(found, "b"), found["has_hooks"]) == ("a", True)
    assert batch.results(found, variables) == {"failover_result": 1, "precheck_result": 2}


def test_failure_or_loss_of_executing_host_propagates_to_other_play_hosts():
    hosts = {"a": host(), "b": host(), "c": {"__failover_guard": {"task": "t", "refusal": {"error": "option_invalid"}}}}
    found = plan(**hosts)
    hosts["a"]["__window_failure"] = {"task": "old", "cause": {"msg": "bad", "error": "timeout"}}
    assert batch.failure(hosts, found, "b", "abc") == {}
    assert batch.failure(hosts, found, "c", "abc") == {"error": "option_invalid"}
    assert batch.result_source_host(found, "c") == ""
    assert batch.failure(hosts, found, "b", "bc")["error"] == "leader_lost"
    hosts["a"]["__window_failure"]["task"] = "t"
    assert batch.failure(hosts, found, "b", "abc") == {"msg": "bad", "error": "timeout", "remedy": None}
