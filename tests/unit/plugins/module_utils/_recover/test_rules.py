# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Each condition of the data-safety rules of `recover`, with a case in which it alone decides."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover import rules
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.choice import evaluate_candidate
from unit.plugins.module_utils._recover.scenes import (
    GONE,
    JUST_CUT_OFF,
    JUST_STARTED,
    LOADED,
    RESUMED,
    addresses,
    scene,
    with_silent_servers,
    without_uptime,
)
from unit.plugins.module_utils._recover.test_choice import EMPTY, HELD, KEPT, LINKED, PROMOTED, UNRELATED, A, B, C, node

MASTER = node(A, **LOADED)
IN_USE = node(A, commands=["set"], **LOADED)
APPEND_ONLY = {"appendonly": "yes"}
WITH_AOF = node(A, config=APPEND_ONLY)
STRAY = node(B, GONE, **UNRELATED)
"""A replica of another master, whose history says nothing."""
SURVIVOR = node(B, A, **UNRELATED)
"""A replica that kept running while its master restarted."""
RESTARTED = node(B, A, **UNRELATED, **JUST_STARTED)
ONLY_HERE, ONLY_THERE, DIFFERENT, SAME = [{"only_here": 1}], [{"only_there": 1}], [{"different": 1}], [{"same": 5}]

RESYNC, AOF, RETURNED = "is resynchronizing", "has an append-only file", "have returned after a failover"
NO_SIGN, NEEDED = "nothing shows that it has writes which", "needs it as a replica"
IN_STEP = node(C, A, **LINKED)
SET_ASIDE = node(C, A, config=KEPT | {"replica-priority": "0"}, master_replid="third")
NEW_MASTER, OLD_MASTER = node(A, commands=["slaveof"], **PROMOTED), node(B, offset=200)
REPOINTED = node(B, A, commands=["slaveof"], **UNRELATED)
FAILED_OVER = {"lists": [B], "epoch": 1}
UNPROVED = {"keys": SAME, "complete": False}
HEALS = {
    "a resync": (scene(node(A), node(B, A)), RESYNC),
    "no agreed master": (scene(node(A), node(B, A), reports=GONE), ""),
    "during a failover": (scene(node(A), node(B, A), failing_over=True), ""),
    "the master is held": (scene(node(A, config=HELD), node(B, A)), ""),
    "beside a node in step": (scene(node(A), node(B, A), IN_STEP), RESYNC),
    "beside a node with other data": (scene(node(A), node(B, A), node(C, A, **UNRELATED)), ""),
    "beside another master's replica": (scene(node(A), node(B, A), node(C, GONE)), ""),
    "beside a node that was set aside": (scene(node(A), node(B, A), SET_ASIDE), RESYNC),
    "beside a kept node that may be promoted": (scene(node(A), node(B, A), node(C, A, config=KEPT)), ""),
    "beside a stray with priority 0": (scene(node(A), node(B, A), node(C, GONE, config={"replica-priority": "0"})), ""),
    "an append-only file": (scene(WITH_AOF, SURVIVOR), AOF),
    "a snapshot": (scene(MASTER, SURVIVOR), ""),
    "an empty append-only file": (scene(node(A, keys=0, config=APPEND_ONLY), SURVIVOR), ""),
    "the file of a promoted master": (scene(node(A, config=APPEND_ONLY, commands=["slaveof"]), SURVIVOR), ""),
    "the replica has taken writes": (scene(WITH_AOF, node(B, A, commands=["set"], **UNRELATED)), ""),
    "the replica follows another": (scene(WITH_AOF, STRAY), ""),
    "the replica noticed late": (scene(WITH_AOF, node(B, A, **UNRELATED, **JUST_CUT_OFF)), AOF),
    "repointed before the restart": (scene(WITH_AOF, REPOINTED), AOF),
    "repointed, and the master's uptime is unknown": (scene(without_uptime(WITH_AOF), REPOINTED), AOF),
    "repointed since": (scene(WITH_AOF, node(B, A, commands=["slaveof"], **UNRELATED, **JUST_CUT_OFF)), ""),
    "related, and linked since": (
        scene(node(A, config=APPEND_ONLY, **PROMOTED), node(B, A, offset=200, **JUST_CUT_OFF)),
        "",
    ),
    "an old master returns": (scene(NEW_MASTER, OLD_MASTER, **FAILED_OVER), RETURNED),
    "Sentinel has seen no failover": (scene(NEW_MASTER, OLD_MASTER, lists=[B]), ""),
    "the master was not promoted": (scene(node(A, **RESUMED), OLD_MASTER, **FAILED_OVER), ""),
    "the master was promoted after a restart": (
        scene(node(A, commands=["slaveof"], repl_backlog_first_byte_offset=101, **PROMOTED), OLD_MASTER, **FAILED_OVER),
        "",
    ),
    "a second master was promoted": (scene(NEW_MASTER, node(B, offset=200, commands=["slaveof"]), **FAILED_OVER), ""),
    "an old master was demoted": (
        scene(NEW_MASTER, node(B, A, offset=200, commands=["slaveof"], **JUST_STARTED), **FAILED_OVER),
        RETURNED,
    ),
    "demoted to another master": (
        scene(NEW_MASTER, node(B, GONE, offset=200, commands=["slaveof"], **JUST_STARTED), **FAILED_OVER),
        "",
    ),
    "it started as a replica": (scene(NEW_MASTER, node(B, A, offset=200, **JUST_STARTED), **FAILED_OVER), ""),
    "it has replicated since": (scene(NEW_MASTER, node(B, A, offset=200, commands=["slaveof"]), **FAILED_OVER), ""),
    "no difference was found": (scene(MASTER, RESTARTED, **UNPROVED), NO_SIGN),
    "not compared": (scene(MASTER, RESTARTED), ""),
    "proved equal": (scene(MASTER, RESTARTED, keys=SAME), ""),
    "Sentinel will demote it": (scene(MASTER, node(B, **UNRELATED), **UNPROVED, **FAILED_OVER), NO_SIGN),
    "nobody will demote it": (scene(MASTER, node(B, **UNRELATED), **UNPROVED), ""),
    "Sentinel lists a stray": (scene(MASTER, STRAY, **UNPROVED, **FAILED_OVER), ""),
    "the last replica differs": (scene(MASTER, RESTARTED, keys=DIFFERENT), NEEDED),
    "the other replica was set aside": (scene(MASTER, RESTARTED, SET_ASIDE, keys=DIFFERENT), NEEDED),
    "another replica remains": (scene(MASTER, RESTARTED, IN_STEP, keys=DIFFERENT), ""),
    "the evidence is strong": (scene(MASTER, SURVIVOR, keys=DIFFERENT), ""),
}


@pytest.mark.parametrize(("known", "why"), HEALS.values(), ids=HEALS)
def test_nodes_safe_to_resync_without_recovery_are_identified_with_reason(known, why):
    found = rules.healing(known)
    assert list(found) == ([B] if why else [])
    assert why in found.get(B, "")


def test_keep_diverged_protects_even_last_replica_from_resync():
    assert rules.healing(scene(MASTER, RESTARTED, keys=DIFFERENT), keeps_all=True) == {}


WORKING, AHEAD = node(A, commands=["set"], **RESUMED), node(B, A, offset=200)
EVIDENCE = {
    "not compared": (scene(MASTER, STRAY), False),
    "no difference": (scene(MASTER, STRAY, **UNPROVED), False),
    "a key only on the master": (scene(MASTER, STRAY, keys=ONLY_HERE), True),
    "a key only on the node": (scene(MASTER, STRAY, keys=ONLY_THERE), True),
    "a key differs": (scene(MASTER, STRAY, keys=DIFFERENT), True),
    "the master has its history": (scene(MASTER, node(B, GONE), keys=DIFFERENT), False),
    "it heals": (scene(WITH_AOF, SURVIVOR, keys=DIFFERENT), False),
    "only an agreed master heals it": (scene(WITH_AOF, SURVIVOR, keys=DIFFERENT, reports=GONE), True),
    "it resyncs from another master": (
        scene(MASTER, node(B, C, **UNRELATED), node(C, **UNRELATED), keys=DIFFERENT),
        True,
    ),
    "the master is empty": (scene(node(A, keys=0), STRAY), True),
    "it has taken writes": (scene(MASTER, node(B, commands=["set"], **UNRELATED)), True),
    "it is ahead": (scene(node(A, **RESUMED), node(B, GONE, offset=200)), True),
    "it has outlived the master": (scene(MASTER, SURVIVOR), True),
    "a working master has all its keys": (scene(WORKING, AHEAD, keys=ONLY_HERE), False),
    "but also those that it has deleted": (scene(WORKING, node(B, A, keys=3, offset=200), keys=ONLY_HERE), True),
    "but one": (scene(WORKING, AHEAD, keys=ONLY_THERE), True),
    "but one differs": (scene(WORKING, AHEAD, keys=DIFFERENT), True),
    "but one cannot be judged": (scene(WORKING, AHEAD, keys=[{"unknown": 1}]), True),
    "but not all were read": (scene(WORKING, AHEAD, keys=ONLY_HERE, complete=False), True),
    "but it has evicted keys": (scene(WORKING, node(B, A, offset=200, evicted_keys=1), keys=ONLY_HERE), True),
    "an idle master has all its keys": (scene(node(A, **RESUMED), AHEAD, keys=ONLY_HERE), True),
    "a working master, not compared": (scene(IN_USE, STRAY), False),
    "a working master has changed a key": (scene(IN_USE, STRAY, keys=DIFFERENT), False),
    "a working master lacks a key": (scene(IN_USE, STRAY, keys=ONLY_THERE), True),
    "it may have deleted that key": (scene(node(A, commands=["del"], **LOADED), STRAY, keys=ONLY_THERE), False),
    "a working master has started empty": (scene(node(A, commands=["set"]), STRAY, keys=DIFFERENT), True),
}


@pytest.mark.parametrize(("known", "expected"), EVIDENCE.values(), ids=EVIDENCE)
def test_evidence_of_divergence_comes_from_keys_offsets_or_own_writes(known, expected):
    assert rules.has_evidence(known, *known.nodes[:2]) is expected


BUSY = {"rdb_changes_since_last_save": 9, **LOADED}
STRONG = {
    "a key differs": (scene(MASTER, STRAY, keys=DIFFERENT), False),
    "it has taken writes": (scene(MASTER, node(B, commands=["set"], **UNRELATED)), True),
    "the master has lost most keys": (scene(MASTER, node(B, GONE, keys=50, **UNRELATED)), True),
    "it is ahead": (scene(node(A, **RESUMED), node(B, GONE, offset=200)), True),
    "the master has started empty": (scene(node(A), node(B, GONE, **UNRELATED, **JUST_CUT_OFF)), True),
    "and was promoted": (scene(node(A, commands=["slaveof"]), STRAY), False),
    "and the node has no history": (scene(node(A), node(B, GONE, offset=0, **UNRELATED, **JUST_CUT_OFF)), False),
    "and the node has synced since": (scene(node(A), node(B, GONE, **JUST_CUT_OFF)), False),
    "and the node has had no link since": (scene(node(A), node(B, GONE)), True),
    "at an unknown time": (scene(without_uptime(node(A)), node(B, GONE, **JUST_CUT_OFF)), True),
    "a survivor, not compared": (scene(MASTER, SURVIVOR), False),
    "a survivor has a further key": (scene(node(A, **BUSY), SURVIVOR, keys=ONLY_THERE), True),
    "which the master may have deleted": (scene(node(A, commands=["del"], **BUSY), SURVIVOR, keys=ONLY_THERE), False),
    "more keys differ than the master has changed": (scene(MASTER, SURVIVOR, keys=DIFFERENT), True),
    "fewer differ": (scene(node(A, **BUSY), SURVIVOR, keys=DIFFERENT), False),
    "promoted straight after a restart": (scene(node(A, commands=["slaveof"], **LOADED), STRAY, keys=DIFFERENT), True),
    "promoted after it had replicated": (scene(node(A, commands=["slaveof"], **RESUMED), STRAY, keys=DIFFERENT), False),
    "restarted as a master": (scene(node(A, **LOADED, **JUST_STARTED), STRAY, keys=DIFFERENT), False),
}


@pytest.mark.parametrize(("known", "expected"), STRONG.values(), ids=STRONG)
def test_strong_evidence_of_divergence_needs_more_than_differing_key(known, expected):
    assert rules.has_strong_evidence(known, *known.nodes[:2]) is expected


EMPTY_MASTER = node(A, **EMPTY)
WRITTEN, CHOSEN = node(B, commands=["set"]), node(B, commands=["set", "slaveof"])
EMPTY_CHOSEN = node(B, commands=["slaveof"], **EMPTY)
ALSO_RESTARTED = node(C, A, master_replid="third", **JUST_STARTED)
LASTING = {
    "equal replicas of an empty master": (scene(EMPTY_MASTER, node(B, A), node(C, A)), [B], [B, C]),
    "the master needs one of two": (scene(MASTER, RESTARTED, ALSO_RESTARTED, keys=DIFFERENT * 2), [B], [B, C]),
    "no evidence": (scene(MASTER, STRAY), [], []),
    "evidence only against a replica": (scene(MASTER, STRAY, node(C, GONE, keys=0, master_replid="third")), [], []),
    "the master has its writes": (scene(WORKING, node(B, A, offset=200, commands=["set"]), keys=ONLY_HERE), [], []),
    "a lone replica": (scene(node(B, A)), [], []),
    "a lone replica that has taken writes": (scene(node(B, A, commands=["set"])), [], [B]),
    "no master, and one replica is empty": (scene(node(B, A), node(C, A, **EMPTY)), [], [B]),
    "a master that Sentinel does not report": (scene(WRITTEN), [B], [B]),
    "it was promoted": (scene(CHOSEN), [B], [B]),
    "a silent node may replace it": (with_silent_servers(scene(WRITTEN, reports=None)), [B], [B]),
    "a failover runs": (scene(WRITTEN, failing_over=True), [B], [B]),
    "it was promoted in that failover": (scene(CHOSEN, failing_over=True), [], []),
    "while a Sentinel is silent": (with_silent_servers(scene(CHOSEN, failing_over=True)), [], []),
    "and the old master is back, empty": (scene(EMPTY_MASTER, CHOSEN, failing_over=True), [B], [B]),
    "Sentinel reports an empty master": (scene(EMPTY_MASTER, node(B, GONE)), [B], [B]),
    "Sentinel reports an empty replica": (scene(node(A, GONE, **EMPTY), node(B, A)), [], [B]),
    "it follows an empty master": (scene(node(B, **EMPTY), node(C, B)), [C], [C]),
    "an empty master that nobody follows": (scene(EMPTY_CHOSEN, node(C, A)), [], [C]),
    "which Sentinel may have promoted": (scene(EMPTY_CHOSEN, node(C, A), failing_over=True), [C], [C]),
    "which Sentinel may report": (scene(EMPTY_CHOSEN, node(C, A), reports=None), [C], [C]),
}


@pytest.mark.parametrize(("known", "usually", "with_keep_diverged"), LASTING.values(), ids=LASTING)
def test_resync_stays_blocked_after_recover_depending_on_data_risk_and_keep_diverged(
    known, usually, with_keep_diverged
):
    assert addresses(rules.lasting_holds(known, None, keeps_all=False)) == usually
    assert addresses(rules.lasting_holds(known, None, keeps_all=True)) == with_keep_diverged


def first_is_proposed(known):
    return evaluate_candidate(known, known.nodes[0], ())


WHILE_WAITING = {
    "the best replica": (scene(node(B, A), node(C, A)), [], [B]),
    "it is newer, and has fewer keys": (scene(node(B, A, offset=200), node(C, A, keys=9)), [], [B]),
    "in doubt, the one with the most keys": (scene(node(B, A), node(C, A, keys=9, **UNRELATED)), [B], []),
    "a master": (scene(node(B)), [B], []),
    "a master that the best replica covers": (scene(node(C, A), node(B)), [], []),
    "its master is empty": (scene(node(B, A), EMPTY_MASTER), [B], []),
    "its master has all its writes": (scene(node(C, B, config=HELD), node(B)), [], []),
}


@pytest.mark.parametrize(("known", "held", "left"), WHILE_WAITING.values(), ids=WHILE_WAITING)
def test_wait_holds_endangered_nodes_but_leaves_best_replica_promotable(known, held, left):
    assert addresses(rules.momentary_holds(known, first_is_proposed(known))) == held
    assert addresses(rules.left_for_sentinel(known, first_is_proposed(known))) == left


@pytest.mark.parametrize(("replica", "held"), [(node(B, A), []), (node(B, A, loading=1), [B])])
def test_without_candidate_lone_replica_is_held_only_while_loading(replica, held):
    assert addresses(rules.momentary_holds(scene(replica), None)) == held


RETURNS_TO = {
    "its dead master": (scene(node(B, B)), A),
    "not to one that answers as a replica": (scene(node(A, B), node(B, B)), None),
    "not during a failover": (scene(node(B, B), failing_over=True), None),
}


@pytest.mark.parametrize(("known", "expected"), RETURNS_TO.values(), ids=RETURNS_TO)
def test_rollback_repoints_to_old_master_unless_demoted_or_failover_is_running(known, expected):
    assert rules.master_to_return_to(known, A) == expected


THIRD = node(C, GONE, master_replid="third")
OFFERED = {
    "nothing speaks against the master": (scene(STRAY, MASTER), [A]),
    "something does": (scene(STRAY, MASTER, keys=DIFFERENT), [A, B]),
    "the master loads": (scene(STRAY, THIRD, node(A, loading=1)), [B, C]),
    "one of two equal replicas": (scene(STRAY, THIRD, node(A, GONE, **UNRELATED)), [B, C]),
    "every master": (scene(STRAY, THIRD, node(A, **UNRELATED), reports=GONE), [A, B, C]),
}


@pytest.mark.parametrize(("known", "expected"), OFFERED.values(), ids=OFFERED)
def test_offered_targets_are_masters_and_replicas_with_distinct_data(known, expected):
    assert addresses(rules.targets_to_offer(known, first_is_proposed(known))) == expected


CONTESTED = {
    "no sign of other writes": (scene(MASTER, STRAY), False),
    "it is not the master yet": (scene(MASTER, STRAY, reports=GONE), True),
    "a key differs": (scene(MASTER, STRAY, keys=DIFFERENT), True),
    "a node loads": (scene(MASTER, node(B, GONE, loading=1)), True),
    "a node is held": (scene(MASTER, node(B, GONE, config=HELD)), True),
}


@pytest.mark.parametrize(("known", "expected"), CONTESTED.values(), ids=CONTESTED)
def test_master_is_contested_if_unreported_or_another_node_differs_loads_or_is_held(known, expected):
    assert rules.is_contested_by_evidence(known, known.nodes[0]) is expected


@pytest.mark.parametrize(("read", "expected"), [([A, B], True), ([A], False), ([B], False)])
def test_a_resync_is_harmless_only_if_the_keys_of_both_nodes_were_read(read, expected):
    master, replica = node(A), node(B, A, **UNRELATED, **JUST_STARTED)
    known = scene(master, replica, keys=[{"same": 3}], complete=False)
    known = replace(known, compared=replace(known.compared, before={it: known.compared.before[it] for it in read}))
    assert bool(rules._why_it_is_harmless(known, master, replica, keeps_all=False)) is expected
