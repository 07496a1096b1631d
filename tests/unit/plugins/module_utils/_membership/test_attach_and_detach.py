# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""Attaching and removing replicas, and the plan of a replacement, in a model with its own clock."""

from copy import deepcopy

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._membership.attach import AttachRequest, attach
from ansible_collections.redis_ha.sentinel.plugins.module_utils._membership.detach import detach
from ansible_collections.redis_ha.sentinel.plugins.module_utils._membership.inspect_host import inspect_host
from ansible_collections.redis_ha.sentinel.plugins.module_utils._membership.replacement import ReplaceRequest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._membership.stale_entries import Selection
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import FailoverError
from unit.membership_model import HOSTS, A, B, C, D, Model, Node

MASTER, OTHER, OLD, NEW = (Address(host, 6379) for host in HOSTS)


def with_a_new_server(**fields):
    model = Model()
    model.nodes[NEW] = Node(**{"keys": 0, "replid": "b" * 40, **fields})
    return model


def present(model, check_mode=False, **request):
    job = model.job(check_mode)
    return job.result_of(lambda: attach(job, AttachRequest("m0", NEW, **request)))


def absent(model, selection=None, check_mode=False, min_replicas=1):
    job = model.job(check_mode)
    return job.result_of(lambda: detach(job, "", selection or Selection(frozenset({OLD})), min_replicas))


def test_attach_deprioritizes_new_replica_until_synced_and_listed_by_sentinels():
    model, priorities = with_a_new_server(), []
    assert present(model, check_mode=True)["changed"]
    assert model.nodes[NEW].master is None
    model.events.append((model.time_s + 1, lambda: priorities.append(model.nodes[NEW].settings["replica-priority"])))
    assert present(model)["error"] is None
    assert priorities == ["1000000100"]
    assert model.nodes[NEW].saved == (MASTER, "100")
    assert all(NEW in tables["m0"].replicas for tables in model.tables.values())
    assert not present(model)["changed"]


def test_progress_of_attach_begins_with_the_replica_and_not_with_the_time():
    job, said = with_a_new_server().job(), []
    job.say = lambda _step, line: said.append(line)
    attach(job, AttachRequest("m0", NEW))
    assert any(line.startswith(f"{NEW} link_down") for line in said), said


def test_attach_fails_on_stalled_full_resync_and_rerun_restores_priority():
    model = with_a_new_server()
    model.copy_s = 60
    stalled = present(model, stall_timeout_s=20)
    assert (stalled["error"], stalled["changed"]) == ("replicas_stalled", True)
    assert model.nodes[NEW].saved == (MASTER, "1000000100")
    assert present(model)["diff"]["after"] == f"{NEW} replica-priority: 100\n"


@pytest.mark.parametrize("priority", ["0", "2000000100"], ids=["never promoted", "cordoned"])
def test_attach_keeps_priority_0_and_cordon_priority(priority):
    model = with_a_new_server(settings={"replica-priority": priority})
    assert present(model)["error"] is None
    assert model.nodes[NEW].saved == (MASTER, priority)


@pytest.mark.parametrize(
    ("fields", "code", "despite_accept_loss"),
    [
        ({"keys": 1}, "replica_not_empty", False),
        ({"keys": 1, "replid": "a" * 40}, "replica_not_empty", False),
        ({"master": Address("10.9.9.9", 1)}, "replica_not_empty", False),
        ({"version": "6.2.14"}, "replica_incompatible", True),
    ],
    ids=["data", "an old master", "of another master", "too old"],
)
def test_attach_refuses_non_empty_foreign_or_too_old_server(fields, code, despite_accept_loss):
    model = with_a_new_server(**fields)
    assert present(model)["error"] == code
    assert model.nodes[NEW].saved == ()
    assert present(model, accept_loss=True)["error"] == (code if despite_accept_loss else None)


def test_unwritable_config_file_stops_attach_and_detach_before_any_change():
    model = with_a_new_server(is_writable=False)
    model.nodes[OLD].is_writable = False
    for run in (present, absent):
        assert "rewrite_config: false" in run(model, check_mode=True)["notes"][0]
        result = run(model)
        assert (result["error"], result["changed"]) == ("config_not_writable", False)
    assert (model.nodes[NEW].master, model.nodes[OLD].master) == (None, MASTER)
    assert {node.settings["replica-priority"] for node in model.nodes.values()} == {"100"}


def test_a_server_with_fewer_databases_is_refused_only_if_the_master_uses_a_higher_one():
    model = with_a_new_server(settings={"replica-priority": "100", "databases": "16"})
    model.nodes[MASTER].settings["databases"] = "32"
    model.nodes[MASTER].database = 16
    assert "Set databases 32" in present(model)["remedy"]
    with pytest.raises(FailoverError, match="database 16"):
        plan(model)
    model.nodes[MASTER].database = 15
    assert present(model)["notes"] == [
        f"warning: {NEW} has 16 databases and the master has 32: the replica cannot store keys of database 16 or higher"
    ]


@pytest.mark.parametrize("is_announced", [True, False])
def test_attach_says_sentinels_list_replica_only_if_announced(is_announced):
    result = present(with_a_new_server(is_announced=is_announced))
    assert result["msg"].endswith("listed by every reachable Sentinel." if is_announced else "so Sentinel hides it.")


def test_attach_warns_if_new_replica_lacks_module_of_master():
    model = with_a_new_server()
    model.nodes[MASTER].modules = ("ReJSON",)
    assert present(model)["notes"] == [
        f"warning: {NEW} lacks the master's module rejson: it cannot load keys of such a module"
    ]


def test_attach_warns_of_priority_0_only_if_left_by_earlier_detach():
    (removed,) = present(with_a_new_server(master=NEW, replid="a" * 40, settings={"replica-priority": "0"}))["notes"]
    (wanted,) = present(with_a_new_server(settings={"replica-priority": "0"}))["notes"]
    assert removed.startswith(f"warning: {NEW} has replica-priority 0 since it was removed")
    assert wanted.startswith(f"{NEW} has replica-priority 0, so")


def test_a_replica_that_sentinel_attaches_again_is_detached_again():
    model = Model()
    assert absent(model, check_mode=True)["changed"]
    assert model.nodes[OLD].master == MASTER
    model.events.append((model.time_s + 14, lambda: setattr(model.nodes[OLD], "master", MASTER)))
    assert absent(model)["forgotten"] == [{"master_name": "m0", "kind": "replica", "address": str(OLD)}]
    assert model.nodes[OLD].saved == (OLD, "0")
    assert OLD not in model.listed()
    assert not absent(model)["changed"]


def test_detaching_host_resets_each_master_once_per_sentinel_and_keeps_live_sentinel():
    model = Model(masters=3)
    del model.nodes[OLD]
    assert len(absent(model, Selection(hosts=(C,)))["forgotten"]) == 3
    assert len(model.resets) == 9
    assert {it for it in model.listed() if it.host == C} == {model.sentinels[2]}


@pytest.mark.parametrize(
    ("prepare", "code"),
    [
        (lambda model: model.nodes[OTHER].settings.update({"replica-priority": "0"}), "too_few_replicas"),
        (lambda model: setattr(model.nodes[OTHER], "copies_until_s", 999), "too_few_replicas"),
        (lambda model: model.nodes.update({NEW: Node(OLD)}), "server_in_use"),
        (lambda model: model.refused.add("CONFIG REWRITE"), "node_not_permitted"),
    ],
)
def test_unsafe_or_unpermitted_detach_is_refused_without_changes(prepare, code):
    model = Model()
    prepare(model)
    assert absent(model)["error"] == code
    assert (model.nodes[OLD].master, model.nodes[OLD].settings["replica-priority"]) == (MASTER, "100")


def test_detach_refusal_explains_why_remaining_replica_is_ineligible():
    model = Model()
    model.nodes[OTHER].copies_until_s = 999
    assert f"min_replicas is 1; {OTHER} has no link to {MASTER}" in absent(model)["msg"]


def test_attach_and_detach_report_dead_master_first_and_advise_against_starting_it():
    model = with_a_new_server()
    del model.nodes[MASTER]
    for tables in model.tables.values():
        tables["m0"].flags = "master,s_down"
    for result in (present(model), absent(model)):
        assert result["msg"].startswith(f"No node takes writes: the master {MASTER} does not answer"), result
        assert (result["error"], "Do not start it yet" in result["remedy"]) == ("master_unstable", True)


def test_attach_warns_of_split_brain_without_counting_new_server_as_master():
    model = with_a_new_server()
    assert present(model, check_mode=True)["notes"][0].startswith("check mode")
    model.nodes[OTHER].master = None
    result = present(model)
    assert result["notes"][0].startswith(f"warning: m0: Two nodes are masters: {MASTER}, {OTHER}."), result


def test_attach_refuses_already_syncing_replica_too_old_for_master_rdb_format():
    model = with_a_new_server(master=MASTER, version="6.2.14", copies_until_s=999)
    assert present(model)["error"] == "replica_incompatible"


def plan(model, old_host=A, **request):
    return inspect_host(model.job(check_mode=True), ReplaceRequest(old_host, D, {}, **request))


@pytest.mark.parametrize(
    ("others", "prefer", "avoid"),
    [(("7.0.15", "7.0.15"), [], [D]), (("7.0.15", "8.0.2"), [], [C, D]), (("8.0.2", "8.0.2"), [D], [])],
    ids=["first host", "second host", "last host"],
)
def test_replacement_plan_keeps_masters_on_old_version_until_last_host(others, prefer, avoid):
    model = with_a_new_server(version="8.0.2")
    model.nodes[OTHER].version, model.nodes[OLD].version = others
    found = plan(model)
    assert [found["server_versions"][str(it)] for it in (MASTER, NEW)] == ["redis 7.0.15", "redis 8.0.2"]
    assert (found["prefer"], found["avoid"]) == (prefer, avoid)
    assert found["nodes"] == [{"master_name": "m0", "old": str(MASTER), "new": str(NEW), "is_master": True}]


def test_replacement_comparison_requires_new_server_to_be_attached():
    model = with_a_new_server(keys=1)
    with pytest.raises(FailoverError, match="does not replicate"):
        plan(model, compare=True, accept_loss=True)
    present(model, accept_loss=True)
    assert plan(model, compare=True)["sentinel_runs"]


def test_dead_host_can_be_replaced_but_blocks_replacing_other_hosts():
    model = with_a_new_server()
    model.kill(C)
    found = plan(model, C)
    assert (found["sentinels"], found["sentinel_runs"]) == ([f"{C}:26379"], False)
    with pytest.raises(FailoverError, match="1 of the 2 Sentinels"):
        plan(model, B)


@pytest.mark.parametrize(
    ("further", "is_one_dead", "is_refused"), [(1, False, False), (1, True, True), (2, True, False)]
)
def test_a_sentinel_that_is_alone_on_its_host_leaves_only_if_a_majority_stays(further, is_one_dead, is_refused):
    model = Model()
    alone = [Address(f"192.0.2.{100 + number}", 26379) for number in range(further)]
    model.sentinels += alone
    model.tables |= {it: deepcopy(model.tables[model.sentinels[0]]) for it in alone}
    for sentinel, tables in model.tables.items():
        tables["m0"].peers = set(model.sentinels) - {sentinel}
    if is_one_dead:
        del model.tables[Address(B, 26379)]
    if is_refused:
        with pytest.raises(FailoverError, match=f"2 of the 3 Sentinels .* still includes {B}:26379") as refusal:
            plan(model, alone[0].host)
        assert refusal.value.code == "server_away"
    else:
        assert plan(model, alone[0].host)["sentinels"] == [str(alone[0])]


def test_replacement_plan_lists_interrupted_switchover_and_refuses_dead_master():
    model = with_a_new_server()
    present(model)
    assert plan(model)["unfinished"] == []
    model.nodes[MASTER].master = NEW
    assert plan(model)["unfinished"] == ["m0"]
    del model.nodes[MASTER]
    with pytest.raises(FailoverError, match="Connection refused"):
        plan(model)


@pytest.mark.parametrize(("version", "prefer", "avoid"), [("7.0.15", [D], []), ("8.0.2", [], [D])])
def test_replacement_plan_sets_prefer_and_avoid_while_sentinels_disagree_mid_switchover(version, prefer, avoid):
    model = with_a_new_server(version=version)
    present(model)
    model.nodes[MASTER].master = OTHER
    table = model.tables[model.sentinels[1]]["m0"]
    table.master, table.replicas = OTHER, table.replicas - {OTHER} | {MASTER}
    found = plan(model)
    assert (found["unfinished"], found["has_master"]) == (["m0"], False)
    assert (found["prefer"], found["avoid"]) == (prefer, avoid)
