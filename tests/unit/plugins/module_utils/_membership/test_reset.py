# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""When each Sentinel is reset, and what a fault between two resets comes to."""

from itertools import combinations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.connection import as_pattern
from ansible_collections.redis_ha.sentinel.plugins.module_utils._membership.forget import forget
from ansible_collections.redis_ha.sentinel.plugins.module_utils._membership.stale_entries import Selection
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from unit.membership_model import INFO_PERIOD_S, A, B, C, Model, Node

DEAD = Address(C, 6379)


def run(model, selection=None, **options):
    job = model.job(**options)
    return job.result_of(lambda: forget(job, "", selection or Selection(frozenset({DEAD}))))


def with_a_dead_replica():
    model = Model()
    del model.nodes[DEAD]
    return model


def assert_one_at_a_time(model):
    for (one, began_s, ended_s), (other, other_began_s, other_ended_s) in combinations(model.blind, 2):
        assert one == other or ended_s <= other_began_s or other_ended_s <= began_s


@pytest.mark.parametrize("masters", [1, 12])
def test_sentinels_are_reset_serially_and_rediscover_replicas_in_about_one_second(masters):
    model = Model(masters)
    model.kill(C)
    began_s = model.time_s
    result = run(model, Selection(dead_for_s=30))
    assert len(result["forgotten"]) == len(model.resets) == 2 * masters
    assert {it.host for it in model.listed()} == {A, B}
    assert model.time_s - began_s <= 2 * (INFO_PERIOD_S + 3)
    assert max(ended_s - from_s for _sentinel, from_s, ended_s in model.blind) <= 1.3
    assert_one_at_a_time(model)


def test_servers_down_for_less_than_dead_for_are_reported_but_not_forgotten():
    model = Model()
    assert run(model, Selection(dead_for_s=61))["notes"] == []
    model.kill(C)
    result = run(model, Selection(dead_for_s=61))
    assert not result["changed"]
    assert f"dead_for=61: {C}:6379 (for 60 s), {C}:26379 (for 60 s)" in result["msg"]
    assert result["notes"][0].endswith(f"servers={C}:6379,{C}:26379")


def test_forget_warns_of_given_sentinel_address_unknown_to_other_sentinels():
    model = Model()
    (note,) = run(model, Selection(), given=[Address("10.0.0.9", 26379), *model.sentinels])["notes"]
    assert note.startswith("warning: the option sentinels names 10.0.0.9:26379")


def test_only_sentinels_that_list_the_entry_are_reset():
    model = with_a_dead_replica()
    model.tables[model.sentinels[1]]["m0"].replicas.remove(DEAD)
    assert run(model, check_mode=True)["diff"]["after"].count("gone") == 2
    assert model.resets == []
    assert run(model)["changed"]
    assert [it[0].host for it in model.resets] == [A, C]
    assert not run(model)["changed"]


def test_forget_waits_for_sentinel_reset_by_killed_run_and_still_finds_its_peers():
    model = with_a_dead_replica()
    model.time_s = 100.6
    model.answer(model.sentinels[0], ["SENTINEL", "RESET", "m0"])
    assert run(model, given=model.sentinels[:1])["error"] is None
    assert DEAD not in model.listed()
    assert len(model.blind) == 3
    assert_one_at_a_time(model)


def master_dies(model):
    del model.nodes[Address(A, 6379)]
    model.events.append((model.time_s + 5, lambda: setattr(model.tables[model.sentinels[1]]["m0"], "flags", "s_down")))


FAULTS = {
    "the master dies": master_dies,
    "a failover begins": lambda model: setattr(model.tables[model.sentinels[2]]["m0"], "flags", "failover_in_progress"),
    "the other replica dies": lambda model: model.nodes.pop(Address(B, 6379)),
    "a Sentinel dies": lambda model: model.tables.pop(model.sentinels[2]),
}


@pytest.mark.parametrize("fault", FAULTS)
@pytest.mark.parametrize("after_s", [0.1, 4, 9.1, 9.7, 12, 15.3])
def test_forget_stops_resetting_sentinels_after_fault_and_reports_failure(fault, after_s):
    model = with_a_dead_replica()
    struck_s = model.time_s + after_s
    model.events.append((struck_s, lambda: FAULTS[fault](model)))
    result = run(model)
    assert result["failed"]
    assert result["remedy"]
    assert result["forgotten"] == []
    assert result["changed"] is bool(model.resets)
    assert all(reset_s <= struck_s for _sentinel, _name, reset_s in model.resets)
    assert sum(not tables["m0"].replicas for tables in model.tables.values()) <= 1


def test_forget_fails_with_reset_timeout_at_time_limit():
    model = with_a_dead_replica()
    assert run(model, timeout_s=5)["error"] == "reset_timeout"
    assert model.time_s < 106


@pytest.mark.parametrize(
    ("prepare", "code"),
    [
        (lambda model: model.nodes.update({DEAD: Node(Address(A, 6379))}), "server_in_use"),
        (lambda model: model.nodes.pop(Address(B, 6379)), "server_away"),
        (lambda model: model.tables.pop(model.sentinels[1]), "server_away"),
        (lambda model: model.nodes.pop(Address(A, 6379)), "node_unreachable"),
        (lambda model: setattr(model.nodes[Address(A, 6379)], "master", Address(B, 6379)), "master_unstable"),
        (FAULTS["a failover begins"], "master_unstable"),
        (lambda model: setattr(model.tables[model.sentinels[1]]["m0"], "master", DEAD), "sentinels_disagree"),
        (lambda model: model.refused.add("SENTINEL RESET"), "sentinel_not_permitted"),
        (lambda model: model.refused.add("CLIENT SETNAME"), "node_not_permitted"),
        (lambda model: setattr(model, "holder", "id=1 addr=h:1 name=redis_ha.sentinel:failover"), "another_run"),
    ],
)
def test_forget_refuses_unsafe_or_unpermitted_reset_without_changes(prepare, code):
    model = with_a_dead_replica()
    prepare(model)
    result = run(model)
    assert (result["error"], result["changed"], model.resets) == (code, False, [])


def test_glob_characters_in_master_name_are_escaped():
    assert as_pattern(r"a*b?[c]\d") == r"a\*b\?\[c\]\\d"
