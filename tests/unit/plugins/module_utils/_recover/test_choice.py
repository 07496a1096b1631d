# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Each condition that decides what a recovery may overwrite, with a case in which it alone decides."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.views import node_of
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.profile import Profile
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import parse_master_entry
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import SentinelView, Snapshot
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.choice import (
    RecoverRequest,
    choose,
    endangered,
    evaluate_candidate,
    given_up,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.evidence import Compared, Evidence
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.key_comparison import (
    KeyComparison,
    KeyDifference,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.node_history import is_unwritten

A, B, C = (Address(f"192.0.2.{number}", 6379) for number in (1, 2, 3))
MARKED = {"min-replicas-to-write": "2000000000", "min-replicas-max-lag": "10", "replica-priority": "1000000100"}
HELD = {"masteruser": "redis_ha.sentinel:hold:1::"}
KEPT = {"masteruser": "redis_ha.sentinel:hold:1:100:"}
UNRELATED = {"master_replid": "other"}


def node(address, follows=None, keys=5, offset=100, config=(), commands=(), **more):
    info = {
        "role": "slave" if follows else "master",
        "run_id": address,
        "redis_version": "7.0.15",
        "uptime_in_seconds": 50,
    }
    info |= {"master_replid": "common", "master_repl_offset": offset, "repl_backlog_active": 1}
    info |= {"master_host": follows.host, "master_port": follows.port} if follows else {}
    info |= {"db0": f"keys={keys}"} if keys else {}
    role = ["slave", follows.host, follows.port, "connect", 0] if follows else ["master", 0]
    view = node_of(address, {name: str(value) for name, value in (info | more).items()}, role)
    settings = {"appendonly": "no", "replica-priority": "100", **dict(config)}
    return replace(view, config=settings, profile=Profile(commands=frozenset(commands)))


def evidence(*nodes):
    """The Sentinel reports A, which is dead unless it is among these nodes."""
    flags = "master" if A in [view.address for view in nodes] else "master,s_down"
    entry = parse_master_entry(["ip", A.host, "port", A.port, "flags", flags])
    sentinel = SentinelView(Address(A.host, 26379), master=entry, current=A)
    return Evidence(Snapshot("mymaster", (sentinel,), nodes), nodes)


def compared(one, other, **counts):
    comparison = KeyComparison((A, B), {(one.address, other.address): KeyDifference(**counts)}, is_complete=True)
    return Compared(comparison, {one.address: one, other.address: other})


LOADING = node(A, loading=1, **UNRELATED)
GIVEN_UP = {
    "outlived": (LOADING, node(B, A), True),
    "outlived by a detached replica": (LOADING, node(B, B), True),
    "outlived by a promoted replica": (LOADING, node(B, commands=["slaveof"], uptime_in_seconds=60), True),
    "the promoted one is younger": (LOADING, node(B, commands=["slaveof"], uptime_in_seconds=40), False),
    "the other started as master": (LOADING, node(B, uptime_in_seconds=60), False),
    "the replica is empty": (LOADING, node(B, A, keys=0), False),
    "the replica has restarted": (LOADING, node(B, A, repl_backlog_active=0), False),
    "the replica was kept": (LOADING, node(B, A, config=KEPT), False),
    "it has loaded": (node(A), node(B, A), False),
    "it is a replica": (node(A, C, loading=1), node(B, B), False),
    "append-only": (node(A, loading=1, config={"appendonly": "yes"}), node(B, A), False),
    "marked": (node(A, A, config=MARKED), node(B), True),
    "detached without a mark": (node(A, A), node(B), False),
    "marked, and a master again": (node(A, config=MARKED), node(B), False),
}


@pytest.mark.parametrize(("first", "second", "expected"), GIVEN_UP.values(), ids=GIVEN_UP)
def test_node_is_abandoned_only_if_loading_stale_snapshot_or_marked_by_earlier_run(first, second, expected):
    spare = node(C, A, keys=0)
    assert given_up(evidence(first, second, spare)) == ({A} if expected else set())


def test_a_loading_master_is_not_given_up_for_its_only_replica_unless_that_is_the_target():
    nodes = evidence(LOADING, node(B, A))
    assert (given_up(nodes), given_up(nodes, has_target=True)) == (set(), {A})


JUDGED = node(A, A, config=MARKED, **UNRELATED)
COUNTS_AGAIN = {
    "judged": (JUDGED, node(B), {A}, False),
    "not given up": (JUDGED, node(B), set(), True),
    "the master is empty": (JUDGED, node(B, keys=0), {A}, True),
    "the master was given up, too": (JUDGED, node(B), {A, B}, True),
    "it loads": (LOADING, node(B), {A}, False),
    "it has loaded meanwhile": (node(A, **UNRELATED), node(B), {A}, True),
    "its history is longer": (node(A, A, offset=200, config=MARKED), node(B, B), {A}, True),
}


@pytest.mark.parametrize(("first", "master", "lost", "expected"), COUNTS_AGAIN.values(), ids=COUNTS_AGAIN)
def test_abandoned_node_is_reconsidered_if_it_may_have_more_data_than_new_master(first, master, lost, expected):
    assert (A in evaluate_candidate(evidence(first, master), master, lost).lacking) is expected


def test_two_kept_nodes_with_unrelated_data_conflict_with_each_other():
    one, other = node(B, A, config=KEPT), node(C, A, config=KEPT, **UNRELATED)
    assert evaluate_candidate(evidence(one, other), one, ()).contested == [other]


HAS_SERVED = node(A, sync_full=1, uptime_in_seconds=55)
PROMOTED = {"master_replid": "new", "master_replid2": "common", "second_repl_offset": 101}
EMPTY = {"keys": 0, **UNRELATED}
COVERS = {
    "resynchronizing": (HAS_SERVED, node(B, A, **UNRELATED), True),
    "resynchronizing and writable": (node(A), node(B, A, config={"replica-read-only": "no"}), True),
    "ahead of a promoted master": (node(A, sync_full=1, **PROMOTED), node(B, A, offset=200), False),
    "held": (node(A, sync_full=9, uptime_in_seconds=55), node(B, A, config=HELD, **UNRELATED), False),
    "repointed": (HAS_SERVED, node(B, A, commands=["slaveof"], **UNRELATED), False),
    "older than its master": (HAS_SERVED, node(B, A, uptime_in_seconds=60, **UNRELATED), False),
    "about as old as its master": (HAS_SERVED, node(B, A, uptime_in_seconds=54, **UNRELATED), False),
    "loads its files": (node(A), node(B, A, loading=1, **UNRELATED), False),
    "receives a transfer": (node(A), node(B, A, master_sync_in_progress=1, **UNRELATED), False),
    "loads a transfer": (node(A), node(B, A, loading=1, master_sync_in_progress=1, **UNRELATED), True),
    "loads a transfer aside": (node(A), node(B, A, async_loading=1, **UNRELATED), True),
    "its master loads": (node(A, loading=1), node(B, A), False),
    "has only functions": (node(A, keys=0), node(B, C, number_of_libraries=1, **EMPTY), False),
    "has neither keys nor functions": (node(A, keys=0), node(B, C, number_of_libraries=0, **EMPTY), True),
    "came back empty": (node(A), node(B, **EMPTY), True),
    "has copied an empty node": (node(A), node(B, C, rdb_changes_since_last_save=5, **EMPTY), True),
    "has unsaved deletions": (node(A), node(B, rdb_changes_since_last_save=5, **EMPTY), False),
    "has saved deletions": (node(A), node(B, commands=["del"], **EMPTY), False),
    "is empty after a promotion": (node(A), node(B, second_repl_offset=50, **EMPTY), False),
    "is empty and ahead": (node(A, C), node(B, C, keys=0, offset=200), False),
    "the master has deleted all": (node(A, keys=0), node(B, C), True),
    "a replica has dropped all": (node(A, C, keys=0), node(B, C), False),
    "promoted after it dropped all": (node(A, keys=0, repl_backlog_active=0, **PROMOTED), node(B, C), False),
    "linked to another master": (node(A), node(B, C, master_link_status="up", **UNRELATED), False),
    "linked and ahead": (node(A, C), node(B, C, offset=200, master_link_status="up"), False),
}


@pytest.mark.parametrize(("holder", "other", "expected"), COVERS.values(), ids=COVERS)
def test_replication_state_decides_whether_node_has_all_writes_of_another(holder, other, expected):
    assert evidence(holder, other).covers(holder, other) is expected


def test_third_node_is_not_assumed_to_have_writes_of_resyncing_replica():
    replica, third = node(B, A, **UNRELATED), node(C)
    assert not evidence(HAS_SERVED, replica, third).covers(third, replica)


@pytest.mark.parametrize(("config", "expected"), [({}, True), (HELD, False), (KEPT, True)])
def test_disconnected_replica_is_not_assumed_resyncing_if_sibling_is_held(config, expected):
    replica = node(B, A, **UNRELATED)
    assert evidence(HAS_SERVED, replica, node(C, A, config=config)).is_resyncing(replica) is expected


@pytest.mark.parametrize(
    ("holder", "other", "expected"),
    [
        (node(A, C), node(B), True),
        (node(A, rdb_changes_since_last_save=1), node(B), True),
        (node(A, C, rdb_changes_since_last_save=1), node(B), False),
        (node(A, run_id="restarted"), node(B), False),
        (node(A), node(B, rdb_changes_since_last_save=1), False),
        (node(A), node(B, rdb_last_save_time=1), False),
        (node(A), node(B, rdb_saves=1), False),
    ],
)
def test_proof_of_equal_data_expires_when_compared_node_restarts_or_changes(holder, other, expected):
    assert compared(node(A), node(B), same=5).proves_covered(holder, other) is expected


@pytest.mark.parametrize(
    ("commands", "counts", "expected"),
    [
        ([], {"only_here": 30, "only_there": 3}, True),
        ([], {"only_here": 29, "only_there": 3}, False),
        ([], {"different": 10}, False),
        ([], {"same": 10}, False),
        (["set"], {"different": 10}, True),
        (["set", "slaveof"], {"different": 10}, False),
        (["set"], {"only_here": 3, "only_there": 500}, False),
    ],
)
def test_master_is_likely_newest_only_with_far_more_keys_or_own_writes(commands, counts, expected):
    master, other = node(A, commands=commands), node(B, C, **UNRELATED)
    known = replace(evidence(master, other), compared=compared(master, other, **counts))
    assert bool(known.why_likely(master, [other])) is expected


@pytest.mark.parametrize(("saved_at_s", "expected"), [(950, True), (990, False)])
def test_no_writes_check_ignores_diskless_sync_but_detects_save_before_resetstat(saved_at_s, expected):
    counts = {"rdb_changes_since_last_save": 0, "rdb_saves": 0, "rdb_last_bgsave_time_sec": 0}
    assert is_unwritten(node(A, server_time_usec=1000 * 10**6, rdb_last_save_time=saved_at_s, **counts)) is expected


LINKED = {"master_link_status": "up"}
ENDANGERED = {
    "equal replicas": ([node(B, A), node(C, A)], [B]),
    "Sentinel prefers the other": ([node(B, A), node(C, A, config={"replica-priority": "10"})], [C]),
    "one is newer": ([node(B, A, config={"replica-priority": "10"}), node(C, A, offset=200)], [C]),
    "unrelated replicas": ([node(B, A), node(C, A, **UNRELATED)], [B, C]),
    "linked to a host that is gone": ([node(B, A, **LINKED)], [B]),
    "empty": ([node(B, A, keys=0)], []),
    "loads a transfer": ([node(B, A, loading=1, master_sync_in_progress=1)], []),
    "has loaded no key yet": ([node(B, A, keys=0, loading=1)], [B]),
    "the master loads": ([LOADING, node(B, A), node(C, A)], [B, C]),
    "in sync with a second master": ([node(A, **UNRELATED), node(B), node(C, B, **LINKED)], [B]),
    "follows an empty second master": ([node(A), node(B, **EMPTY), node(C, B)], [C]),
}


@pytest.mark.parametrize(("nodes", "expected"), ENDANGERED.values(), ids=ENDANGERED)
def test_nodes_whose_data_could_be_overwritten_are_selected_for_protection(nodes, expected):
    assert [view.address for view in endangered(evidence(*nodes))] == expected


@pytest.mark.parametrize("resynced", [B, C])
def test_a_full_sync_voids_the_proof_of_equal_data(resynced):
    nodes = {B: node(B, A), C: node(C, A, **UNRELATED)}
    proof = compared(nodes[B], nodes[C], same=5)
    assert proof.proves_covered(nodes[B], nodes[C])
    nodes[resynced] = node(resynced, A, master_replid="of a third node")
    assert not proof.proves_covered(nodes[B], nodes[C])


SKIPPED = {"unexpected_error_replies": 3}
TOO_LARGE = {"maxmemory": 100, "used_memory": 101}
PREFERRED = {
    "equal": (node(B, A), node(C, A), B),
    "it has skipped commands": (node(B, A, **SKIPPED), node(C, A), C),
    "the older version has skipped commands": (node(B, A, **SKIPPED), node(C, A, redis_version="8.2.0"), C),
    "it would evict keys": (node(B, A, **TOO_LARGE), node(C, A), C),
    "it would evict keys, but is ahead": (node(B, A, offset=101, **TOO_LARGE), node(C, A), B),
    "the other has priority 0": (node(B, A, **SKIPPED), node(C, A, config={"replica-priority": "0"}), B),
    "only the other saves snapshots": (node(B, A), node(C, A, config={"save": "60 1"}), C),
    "only the other has an append-only file": (node(B, A), node(C, A, aof_enabled=1, config={"appendonly": "yes"}), C),
}


@pytest.mark.parametrize(("first", "second", "expected"), PREFERRED.values(), ids=PREFERRED)
def test_among_equally_fresh_replicas_the_one_that_keeps_the_data_is_chosen(first, second, expected):
    assert choose(evidence(first, second), RecoverRequest("mymaster"), ()).master.address == expected
