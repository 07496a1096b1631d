# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Each condition by which one node counts as newer than another, with a case in which it alone decides."""

from __future__ import annotations

import pytest
from unit.plugins.module_utils._recover.scenes import (
    GONE,
    JUST_CUT_OFF,
    JUST_STARTED,
    LOADED,
    RESUMED,
    scene,
    without_uptime,
)
from unit.plugins.module_utils._recover.test_choice import HELD, LINKED, PROMOTED, UNRELATED, A, B, C, node

AGREED = {
    "reported": (scene(node(A)), A),
    "a replica is reported": (scene(node(A, B), node(B)), None),
    "no Sentinel answers": (scene(node(A), reports=None), None),
}


@pytest.mark.parametrize(("known", "expected"), AGREED.values(), ids=AGREED)
def test_agreed_master_must_be_reported_by_sentinel_and_have_master_role(known, expected):
    assert getattr(known.agreed_master, "address", None) == expected


@pytest.mark.parametrize(("config", "own_holds", "expected"), [(HELD, [], True), (HELD, [B], False), ({}, [], False)])
def test_was_held_before_counts_only_holds_of_earlier_runs(config, own_holds, expected):
    replica = node(B, A, config=config)
    assert scene(replica, own_holds=own_holds).was_held_before(replica) is expected


@pytest.mark.parametrize(("first", "expected"), [(node(A), A), (node(A, GONE), None), (node(C), None)])
def test_master_of_replica_is_none_if_upstream_is_missing_or_not_master(first, expected):
    replica = node(B, A)
    assert getattr(scene(first, replica).master_of(replica), "address", None) == expected


def test_loading_node_counts_as_having_all_its_own_writes():
    loading = node(A, loading=1)
    assert scene(loading).covers(loading, loading)


SERVED = node(A, sync_full=1)
CUT_OFF = node(B, A, **UNRELATED, **JUST_CUT_OFF)
RESYNCING = {
    "cut off from a running master": (scene(SERVED, CUT_OFF), True),
    "its master is gone": (scene(SERVED, node(B, GONE)), False),
    "its master loads": (scene(node(A, loading=1), node(B, A)), False),
    "linked": (scene(SERVED, node(B, A, **LINKED)), False),
    "held": (scene(node(A, sync_full=9), node(B, A, config=HELD, **UNRELATED, **JUST_CUT_OFF)), False),
    "repointed": (scene(SERVED, node(B, A, commands=["slaveof"], **UNRELATED, **JUST_CUT_OFF)), False),
    "related": (scene(node(A, sync_full=1, **PROMOTED), node(B, A, **JUST_CUT_OFF)), False),
    "waits since before its master started": (
        scene(SERVED, node(B, A, uptime_in_seconds=60, **UNRELATED, **JUST_STARTED)),
        False,
    ),
    "cut off when its master started": (
        scene(SERVED, node(B, A, master_link_down_since_seconds=49, **UNRELATED)),
        False,
    ),
    "its master's uptime is unknown": (scene(without_uptime(SERVED), CUT_OFF), False),
    "a hold explains the lost link": (scene(SERVED, CUT_OFF, node(C, A, config=HELD)), False),
    "a hold on another master's replica does not": (scene(SERVED, CUT_OFF, node(C, GONE, config=HELD)), True),
}


@pytest.mark.parametrize(("known", "expected"), RESYNCING.values(), ids=RESYNCING)
def test_replica_counts_as_resyncing_only_after_losing_link_to_running_master(known, expected):
    assert known.is_resyncing(known.nodes[1]) is expected


SPARES = {
    "another replica remains": (node(A), [node(C, A)], True),
    "none remains": (node(A), [], False),
    "it has priority 0": (node(A), [node(C, A, config={"replica-priority": "0"})], False),
    "writes need two": (
        node(A, config={"min-replicas-to-write": "2", "min-replicas-max-lag": "10"}),
        [node(C, A)],
        False,
    ),
}


@pytest.mark.parametrize(("master", "others", "expected"), SPARES.values(), ids=SPARES)
def test_master_can_spare_replica_only_if_failover_and_writes_remain_possible(master, others, expected):
    assert scene(master, node(B, A), *others).can_spare(master, [B]) is expected


AHEAD = {
    "ahead": (node(A, C), node(B, C, offset=200), True),
    "level": (node(A, C), node(B, C), False),
    "unrelated": (node(A, C), node(B, C, offset=200, **UNRELATED), False),
    "it loads": (node(A, C), node(B, C, offset=200, loading=1), False),
    "the other loads": (node(A, C, loading=1), node(B, C, offset=200), False),
}


@pytest.mark.parametrize(("first", "second", "expected"), AHEAD.values(), ids=AHEAD)
def test_node_is_ahead_only_with_same_history_higher_offset_and_finished_loading(first, second, expected):
    assert scene(first, second).is_ahead(second, first) is expected


OLDER_PROMOTED = node(B, commands=["slaveof"], uptime_in_seconds=60)
OUTLIVED = {
    "its replica": (node(A), node(B, A), True),
    "the master was promoted": (node(A, commands=["slaveof"]), node(B, A), False),
    "another master's replica": (node(A), node(B, GONE), False),
    "promoted since": (node(A), OLDER_PROMOTED, True),
    "promoted, and its uptime is unknown": (node(A), without_uptime(OLDER_PROMOTED), False),
    "promoted, and the master's uptime is unknown": (without_uptime(node(A)), OLDER_PROMOTED, True),
}


@pytest.mark.parametrize(("master", "replica", "expected"), OUTLIVED.values(), ids=OUTLIVED)
def test_replica_that_ran_through_master_restart_counts_as_newer_than_snapshot(master, replica, expected):
    assert scene(master, replica).has_outlived_snapshot(replica, master) is expected


RESTARTED, SMALLER = node(A, **RESUMED), node(B, A, keys=3, offset=200)
DELETIONS = {
    "deleted keys are back": (RESTARTED, SMALLER, [{"only_here": 2}], True),
    "the replica has restarted too": (
        RESTARTED,
        node(B, A, keys=3, offset=200, **JUST_STARTED),
        [{"only_here": 2}],
        False,
    ),
    "the replica is not ahead": (RESTARTED, node(B, A, keys=3), [{"only_here": 2}], False),
    "the master has loaded no more keys": (RESTARTED, node(B, A, offset=200), [{"only_here": 2}], False),
    "the master has no further key": (RESTARTED, SMALLER, [{"same": 3}], False),
    "not compared": (RESTARTED, SMALLER, [], False),
}


@pytest.mark.parametrize(("master", "replica", "keys", "expected"), DELETIONS.values(), ids=DELETIONS)
def test_deletions_missing_from_snapshot_of_restarted_master_are_detected(master, replica, keys, expected):
    assert scene(master, replica, keys=keys).has_unsaved_deletions(replica, master) is expected


MORE, DIFFERENT, SAME = {"only_here": 30}, {"different": 10}, {"same": 5}
FULL = node(B, A, keys=50, **UNRELATED)
STRAY = node(B, GONE, **UNRELATED)
OLDER = node(C, GONE, master_replid="third")
OLD_MASTER, NEW_MASTER = node(B, offset=200), node(A, commands=["slaveof"], **PROMOTED)
FROM_A_FILE = node(B, GONE, **UNRELATED, **JUST_STARTED)
LIKELY = {
    "the master is almost empty": (scene(FULL, node(A, keys=1)), True),
    "a replica is almost empty": (scene(FULL, node(A, GONE, keys=1)), False),
    "the master has most keys": (scene(FULL, node(A, keys=40)), False),
    "it has saved": (scene(FULL, node(A, keys=1, rdb_saves=1)), True),
    "it has deleted": (scene(FULL, node(A, keys=1, commands=["del"])), True),
    "it has deleted and saved": (scene(FULL, node(A, keys=1, commands=["del"], rdb_saves=1)), False),
    "the same before Redis 7.0": (scene(FULL, node(A, keys=1, commands=["del"], rdb_last_bgsave_time_sec=0)), False),
    "a failover has replaced it": (scene(OLD_MASTER, NEW_MASTER, keys=[MORE]), False),
    "it was a replica in that failover": (scene(node(B, GONE, offset=200), NEW_MASTER, keys=[MORE]), True),
    "Sentinel does not report the new master": (scene(OLD_MASTER, NEW_MASTER, keys=[MORE], reports=GONE), True),
    "the new master has replaced another": (scene(node(B, **UNRELATED), NEW_MASTER, keys=[MORE]), True),
    "the other was not promoted": (scene(OLD_MASTER, node(A, **PROMOTED), keys=[MORE]), True),
    "its further keys were deleted": (scene(node(A, offset=150, **RESUMED), SMALLER, keys=[MORE]), False),
    "the working master": (scene(node(A, commands=["set"]), STRAY, keys=[DIFFERENT]), True),
    "against another master": (scene(node(A, commands=["set"]), node(B, **UNRELATED), keys=[DIFFERENT]), False),
    "a master that is not reported": (scene(node(A, commands=["set"]), STRAY, keys=[DIFFERENT], reports=GONE), False),
    "an old file against the reported master": (scene(FROM_A_FILE, node(A, **LOADED), keys=[MORE]), False),
    "an old file against another master": (scene(FROM_A_FILE, node(A, **LOADED), keys=[MORE], reports=GONE), True),
    "a running replica against the reported master": (scene(STRAY, node(A, **LOADED), keys=[MORE]), True),
    "against a node that has deleted": (scene(STRAY, node(A, commands=["del"], **LOADED), keys=[MORE]), False),
    "a node that is alike does not count": (scene(node(A), STRAY, OLDER, keys=[SAME, MORE], complete=False), True),
    "unless it differs": (scene(node(A), STRAY, OLDER, keys=[DIFFERENT, MORE], complete=False), False),
    "unless it has more keys": (scene(node(A, keys=4), STRAY, OLDER, keys=[SAME, MORE], complete=False), False),
    "unless it has every write": (scene(node(A), node(B, GONE), OLDER, keys=[SAME, MORE], complete=False), False),
}


@pytest.mark.parametrize(("known", "expected"), LIKELY.values(), ids=LIKELY)
def test_likely_newest_node_is_inferred_from_keys_commands_and_failover_history(known, expected):
    assert bool(known.why_likely(known.nodes[0], known.nodes[1:])) is expected
