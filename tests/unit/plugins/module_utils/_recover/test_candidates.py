# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Each condition that decides who may become the master, and what the options allow, with a case in which it alone decides."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.profile import Profile
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover import choice
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.choice import Choice, RecoverRequest
from unit.plugins.module_utils._recover.scenes import (
    GONE,
    UNWRITTEN,
    addresses,
    scene,
    with_silent_servers,
    without_uptime,
)
from unit.plugins.module_utils._recover.test_choice import (
    EMPTY,
    HELD,
    KEPT,
    LINKED,
    LOADING,
    MARKED,
    PROMOTED,
    UNRELATED,
    A,
    B,
    C,
    node,
)

OVERWRITES = {"target": A, "accept_loss": True}
ALLOWED = {
    "a target and accept_loss": (OVERWRITES, True, True),
    "no option": ({}, False, False),
    "only a target": ({"target": A}, True, False),
    "only accept_loss": ({"accept_loss": True}, True, False),
    "keep_diverged": ({**OVERWRITES, "keep_diverged": True}, True, False),
    "the approved plan overwrites it": ({**OVERWRITES, "approved": (str(A), str(B))}, True, True),
    "the approved plan overwrites another": ({**OVERWRITES, "approved": (str(A), str(C))}, True, False),
}


@pytest.mark.parametrize(("options", "has_consent", "may_overwrite"), ALLOWED.values(), ids=ALLOWED)
def test_overwriting_node_needs_target_and_accept_loss_without_keep_diverged(options, has_consent, may_overwrite):
    request = RecoverRequest("mymaster", **options)
    assert (request.has_consent, request.may_overwrite(B)) == (has_consent, may_overwrite)


@pytest.mark.parametrize(
    ("entry", "expected"), [(f"{B}=4", True), (f"{B}=5", False), (f"{C}=4", False), (f"{B}", False)]
)
def test_node_with_more_writes_than_in_approved_plan_is_detected(entry, expected):
    written = replace(node(B), profile=Profile(write_count=5))
    assert RecoverRequest("mymaster", approved=(str(A), entry)).has_outgrown_plan(written) is expected


@pytest.mark.parametrize(
    ("lacking", "unproved", "expected"), [({}, (), "proved"), ({}, (C,), "unknown"), ({B: "differs"}, (C,), "likely")]
)
def test_certainty_of_chosen_master_is_reported_as_proved_likely_or_unknown(lacking, unproved, expected):
    nodes = (node(A), node(B), node(C))
    assert Choice(nodes[0], nodes, lacking, frozenset(), "it has more keys", unproved).reported_certainty == expected


@pytest.mark.parametrize(("config", "expected"), [({}, [B]), (KEPT, [])])
def test_node_kept_as_diverged_does_not_block_candidate(config, expected):
    known = scene(node(A), node(B, config=config, **UNRELATED))
    assert addresses(choice.evaluate_candidate(known, known.nodes[0], ()).contested) == expected


@pytest.mark.parametrize(
    ("master", "link_down_s", "expected"),
    [(LOADING, 60, {A}), (LOADING, 61, set()), (without_uptime(LOADING), 11, set())],
)
def test_loading_master_is_abandoned_only_if_replica_was_connected_until_restart(master, link_down_s, expected):
    replica = node(B, A, master_link_down_since_seconds=link_down_s)
    assert choice.given_up(scene(master, replica, node(C, A, keys=0))) == expected


UNFIT = {
    "linked": (node(A), node(B, A, **LINKED), True),
    "it loads a full sync": (node(A), node(B, A, async_loading=1), True),
    "not linked": (node(A), node(B, A), False),
    "its master loads": (LOADING, node(B, A, **LINKED), False),
    "its master is gone": (node(A), node(B, GONE, **LINKED), False),
}


@pytest.mark.parametrize(("first", "replica", "expected"), UNFIT.values(), ids=UNFIT)
def test_replica_connected_to_running_master_is_ineligible(first, replica, expected):
    assert bool(choice.why_unfit(scene(first, replica), replica)) is expected


@pytest.mark.parametrize(
    ("replica", "expected"), [(node(B, GONE), [A, B]), (node(B, A, **LINKED), [A]), (node(B, A), [A])]
)
def test_a_replica_that_is_linked_or_resyncs_is_no_candidate(replica, expected):
    assert addresses(choice.candidates(scene(node(A), replica))) == expected


def priority(number):
    return {"replica-priority": str(number)}


CHOSEN = {
    "the target": (scene(node(A), node(B, A)), {"target": B}, B),
    "a target that is unfit": (scene(node(A), node(B, A, **LINKED)), {"target": B}, None),
    "the lower priority": (scene(node(B, A), node(C, A, config=priority(10))), {}, C),
    "an unknown priority counts as the lowest": (scene(node(B, A), replace(node(C, A), config={})), {}, C),
    "keys before none": (scene(node(B, keys=0), node(C, A)), {}, C),
    "the approved one": (scene(node(B, A), node(C, A)), {"approved": (str(C),)}, C),
    "the reported master before it": (scene(node(A), node(C, GONE)), {"approved": (str(C),)}, A),
    "but no other master": (scene(node(B), node(C, A)), {"approved": (str(C),)}, C),
    "and no reported replica": (scene(node(A, GONE), node(C, GONE)), {"approved": (str(C),)}, C),
}


@pytest.mark.parametrize(("known", "options", "expected"), CHOSEN.values(), ids=CHOSEN)
def test_new_master_is_chosen_by_target_data_approved_plan_and_priority(known, options, expected):
    chosen = choice.choose(known, RecoverRequest("mymaster", **options), ())
    assert (chosen and chosen.master.address) == expected


JUDGED = node(A, A, config=MARKED, **UNRELATED)


@pytest.mark.parametrize(
    ("first", "ignored", "expected"), [(LOADING, [A], {A}), (LOADING, [], set()), (JUDGED, [A], set())]
)
def test_keep_diverged_gives_up_only_a_loading_master(first, ignored, expected):
    request = RecoverRequest("mymaster", target=B, keep_diverged=True)
    assert choice.choose(scene(first, node(B, A)), request, ignored).given_up == expected


FURTHER = node(A, A, offset=200, config=MARKED)
GIVEN_UP = {
    "its history is unrelated": (scene(node(B, B), JUDGED), [], [A]),
    "its history is longer": (scene(node(B, B), FURTHER), [A], []),
    "but its keys are the same": (scene(node(B, B), FURTHER, keys=[{"same": 5}]), [], []),
    "it loads": (scene(node(B, B), node(A, offset=200, loading=1)), [], []),
}


@pytest.mark.parametrize(("known", "lacking", "unproved"), GIVEN_UP.values(), ids=GIVEN_UP)
def test_abandoned_node_is_reported_if_its_history_is_longer_or_unrelated(known, lacking, unproved):
    found = choice.evaluate_candidate(known, known.nodes[0], [A])
    assert (list(found.lacking), list(found.unproved)) == (lacking, unproved)


BARRED = {
    "an ordinary replica": (node(B, A), False),
    "priority 0": (node(B, A, config=priority(0)), True),
    "set aside": (node(B, A, config=KEPT), True),
    "the reported master": (node(A, config=priority(0)), False),
    "another master": (node(B, config=priority(0)), True),
    "a reported replica": (node(A, B, config=priority(0)), True),
}


@pytest.mark.parametrize(("view", "expected"), BARRED.values(), ids=BARRED)
def test_priority_0_or_kept_node_is_not_promotable_unless_current_master(view, expected):
    assert choice.is_barred_from_promotion(scene(view).snapshot, view) is expected


ENDANGERED = {
    "the reported master": (scene(node(A)), []),
    "and a node is silent": (with_silent_servers(scene(node(A))), []),
    "no Sentinel answers": (scene(node(A), reports=None), []),
    "and a silent node may be the master": (with_silent_servers(scene(node(A), reports=None)), [A]),
    "a master that is not reported": (scene(node(B)), [B]),
    "not linked to its empty master": (scene(node(A, **EMPTY), node(B, A)), [B]),
    "an unknown priority comes last": (scene(replace(node(B, A), config={}), node(C, A)), [C]),
}


@pytest.mark.parametrize(("known", "expected"), ENDANGERED.values(), ids=ENDANGERED)
def test_nodes_at_risk_of_being_overwritten_are_identified(known, expected):
    assert addresses(choice.endangered(known)) == expected


PRECEDENCE = {
    "proved before likely": (node(C, A), node(B, A), {"lacks": {B: [C]}, "likely": B}),
    "lacks the writes of fewer nodes": (node(C, A), node(B, A), {"lacks": {B: [A, C], C: [B]}}),
    "not cordoned": (node(C, A), node(B, A, config={"replica-priority": "0"}), {}),
    "not given up": (node(C, A), node(B, A), {"ignored": [B]}),
    "a master already": (node(C), node(B, A), {}),
    "reported by Sentinel": (node(C, A), node(B, A), {"reports": C}),
    "the older version": (node(C, A, redis_version="6.2.14"), node(B, A), {}),
    "else the lower address": (node(B, A), node(C, A), {}),
}


@pytest.mark.parametrize(("better", "worse", "given"), PRECEDENCE.values(), ids=PRECEDENCE)
def test_candidates_rank_by_certainty_data_priority_role_version_and_address(better, worse, given):
    known = scene(worse, better, node(A, GONE), reports=given.get("reports", GONE))

    def key(candidate):
        lacking = dict.fromkeys(given.get("lacks", {}).get(candidate.address, ()), "has other writes")
        likely = "has more keys" if candidate.address == given.get("likely") else ""
        proposed = Choice(candidate, known.nodes, lacking, frozenset(), likely)
        return choice._candidate_sort_key(
            known.snapshot, proposed, RecoverRequest("mymaster"), given.get("ignored", ())
        )

    assert key(better) < key(worse)


EQUAL = {
    "held by an earlier run": (node(C, A, config=HELD), node(B, A)),
    "a master": (node(C, **PROMOTED), node(B, A)),
    "the higher offset": (node(C, A, offset=114, **UNWRITTEN), node(B, A)),
    "the lower run id": (node(C, A, run_id="0"), node(B, A)),
}


@pytest.mark.parametrize(("kept", "other"), EQUAL.values(), ids=EQUAL)
def test_tie_between_nodes_with_same_writes_is_broken_by_hold_role_offset_and_run_id(kept, other):
    known = scene(other, kept)
    assert known.covers(other, kept)
    assert choice.fewest_nodes_with_all_writes(known, known.nodes) == [kept]
