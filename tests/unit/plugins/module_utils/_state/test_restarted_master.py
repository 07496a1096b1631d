# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The rules for a master that has restarted without all of its data. In each row one condition alone decides."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.hold import HOLD_PREFIX
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.profile import Profile
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import AttachedReplica, Role
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.restarted_master import (
    can_key_counts_show_loss,
    has_data_from_before_restart,
    is_emptied,
    may_have_restarted_cleanly,
    replicas_to_be_overwritten,
    restart_age_s,
    why_restart_lost_writes,
)
from unit.builders import L0, OM, R, S, master_entry, master_node, replica_node, sentinel_view, snapshot


def restarted(syncs=1, waiting=0, link=(), **info):
    """A master that started empty 10 s ago."""
    attached = (AttachedReplica(R, "wait_bgsave", 0, 0),) * waiting
    info = {"uptime_in_seconds": "10", "sync_full": str(syncs), **info}
    return master_node(link={"replid": "b" * 40, "attached": attached, **dict(link)}, info=info)


def long_running(**link):
    return restarted(0, link=link, uptime_in_seconds="300")


def orphan(link_down_s=10, role="replica", **link):
    info = {"uptime_in_seconds": "600", "db0": "keys=200"}
    return replica_node(R, link={"link_up": False, "link_down_s": link_down_s, **link}, info=info, role=Role(role, 0))


ROWS = {
    "link lost at the start": (orphan(10), restarted(), True),
    "noticed within the slack": (orphan(8), restarted(), True),
    "link lost later": (orphan(7), restarted(), False),
    "noticed late, no sync served": (orphan(1), restarted(syncs=0), True),
    "noticed late, sync still pending": (orphan(1), restarted(syncs=1, waiting=1), True),
    "noticed late, loaded a snapshot": (
        orphan(1),
        restarted(0, link={"second_offset": 9, "backlog_first_offset": 9}),
        True,
    ),
    "backlog expired, statistics reset": (orphan(offset=500), long_running(offset=500), False),
    "noticed very late": (orphan(offset=500), long_running(offset=499), True),
    "noticed very late, loaded a snapshot": (
        orphan(offset=500),
        long_running(offset=500, second_offset=9, backlog_first_offset=9),
        True,
    ),
    "noticed late, written to since": (orphan(1, offset=500), restarted(0, link={"offset": 500}), True),
    "master was promoted": (orphan(1), restarted(0, link={"second_offset": 9}), False),
    "uptime unknown": (orphan(10), restarted(uptime_in_seconds=""), False),
    "uptime unknown, no sync served": (orphan(10), restarted(0, uptime_in_seconds=""), True),
    "same replication id": (orphan(replid="b" * 40), restarted(), False),
    "link is up": (orphan(link_up=True), restarted(), False),
    "replica has restarted too": (orphan(-1, backlog_active=False), restarted(), False),
    "node is a master": (orphan(role="master"), restarted(), False),
}


@pytest.mark.parametrize("name", ROWS)
def test_replica_still_holding_data_from_before_master_restart_is_detected(name):
    replica, master, expected = ROWS[name]
    assert has_data_from_before_restart(replica, master) is expected


@pytest.mark.parametrize(("link_down_s", "syncs", "expected"), [(9, 1, True), (1, 0, True), (1, 1, False)])
def test_expired_keys_explain_empty_master_only_if_replica_synced_since_restart(link_down_s, syncs, expected):
    master = restarted(syncs, db0="keys=1", expired_keys="500", rdb_last_load_keys_loaded="0")
    assert is_emptied(master, orphan(link_down_s)) is expected


def loaded(keys=1, **changes):
    """A master that started 10 s ago from a file with this many keys."""
    return restarted(db0=f"keys={keys}", rdb_last_load_keys_loaded=str(keys), **changes)


def after(node, *commands):
    return replace(node, profile=Profile(commands=frozenset(commands)))


def with_info(node, **info):
    return replace(node, info={**node.info, **info})


def table(names, rows):
    return pytest.mark.parametrize(names, rows.values(), ids=rows)


FROM_ITS_FILE = orphan(-1, backlog_active=False)
"""A replica that has restarted too, and has had no link since."""
SAME_ID = {"replid": "a" * 40}
ONLINE = {"attached": (AttachedReplica(R, "online", 0, 0),)}


@table(
    ("master", "node", "expected"),
    {
        "both loaded a file": (loaded(), FROM_ITS_FILE, False),
        "both loaded a file, and neither had a link": (
            loaded(syncs=0, link={"backlog_active": False}),
            FROM_ITS_FILE,
            False,
        ),
        "master started empty": (restarted(), FROM_ITS_FILE, True),
        "replica kept running": (loaded(), orphan(), True),
        "promoted straight from its file": (after(loaded(), "replicaof"), FROM_ITS_FILE, True),
        "promoted after a sync": (after(loaded(link={"second_offset": 9}), "replicaof"), FROM_ITS_FILE, False),
        "promoted and written to": (after(loaded(), "replicaof", "set"), FROM_ITS_FILE, False),
    },
)
def test_key_counts_do_not_indicate_loss_if_replica_may_have_loaded_older_file(master, node, expected):
    assert can_key_counts_show_loss(master, node) is expected


@table(
    ("master", "node", "expected"),
    {
        "under half of the keys": (loaded(99), orphan(), True),
        "half of the keys": (loaded(100), orphan(), False),
        "still loading": (loaded(loading="1"), orphan(), False),
        "flushed on purpose": (after(loaded(), "flushall"), orphan(), False),
        "loaded keys have expired": (loaded(expired_keys="199"), orphan(), False),
        "kept running": (loaded(link=SAME_ID), orphan(), False),
        "kept running beside a promoted node": (
            loaded(link=SAME_ID),
            orphan(replid="c" * 40, replid2=SAME_ID["replid"]),
            False,
        ),
        "same id, but no key": (restarted(link=SAME_ID), orphan(), True),
        "same id after a promotion": (loaded(link={**SAME_ID, "second_offset": 9}), orphan(), True),
        "replica's file may be older": (loaded(), FROM_ITS_FILE, False),
    },
)
def test_restarted_master_counts_as_emptied_below_half_of_replica_key_count(master, node, expected):
    assert is_emptied(master, node) is expected


def watching(seconds, address=OM):
    """A Sentinel that has seen a node as a master for this long."""
    return sentinel_view(L0, master=master_entry(address=address, role_reported_ms=1000 * seconds))


@table(
    ("master", "replica", "sentinel", "expected"),
    {
        "first start": (restarted(), orphan(link_up=True), watching(10), None),
        "Sentinel knew it before": (restarted(), orphan(link_up=True), watching(600), 10),
        "Sentinel knew another master": (restarted(), orphan(link_up=True), watching(600, S), None),
        "replica followed it before": (restarted(), orphan(), watching(10), 10),
        "uptime unknown": (restarted(uptime_in_seconds=""), orphan(), watching(600), None),
        "long ago": (
            restarted(uptime_in_seconds="901"),
            with_info(orphan(), uptime_in_seconds="999"),
            watching(999),
            None,
        ),
        "promoted": (after(restarted(), "replicaof"), orphan(), watching(600), None),
        "replica is no older": (restarted(), with_info(orphan(), uptime_in_seconds="10"), watching(600), None),
        "replica's uptime unknown": (restarted(), with_info(orphan(), uptime_in_seconds=""), watching(600), None),
        "replica does not answer": (restarted(), replace(orphan(), replication=None), watching(600), None),
    },
)
def test_restart_age_is_reported_only_for_recent_restart_of_known_master(master, replica, sentinel, expected):
    assert restart_age_s(snapshot([sentinel], [master, replica]), master) == expected


EMPTY_BASE = loaded(link=ONLINE, aof_enabled="1", aof_base_size="0")


@table(
    ("master", "expected"),
    {
        "a replica has resynced": (loaded(link=ONLINE), True),
        "no restart": (loaded(link=ONLINE, uptime_in_seconds="600"), False),
        "no full resync": (loaded(link=ONLINE, syncs=0), False),
        "resync still pending": (loaded(waiting=1), False),
        "append-only file, without keys": (restarted(link=ONLINE, aof_enabled="1", aof_base_size="88"), False),
        "empty append-only file": (EMPTY_BASE, True),
        "empty base without a preamble": (replace(EMPTY_BASE, config={"aof-use-rdb-preamble": "no"}), False),
    },
)
def test_lost_writes_warning_follows_full_resync_from_master_restarted_without_aof_data(master, expected):
    warning = why_restart_lost_writes(snapshot([watching(600)], [master, orphan(link_up=True)]), master)
    assert warning.partition(",")[0] == (f"{OM} restarted 10 s ago" if expected else "")


@table(
    ("master", "version", "expected"),
    {
        "Redis 6 with its snapshot": (loaded(), (6, 2, 0), True),
        "Redis 6 without it": (restarted(), (6, 2, 0), False),
        "Redis 7": (loaded(), (7, 0, 0), False),
    },
)
def test_restart_from_snapshot_counts_as_possibly_clean_only_before_redis_7(master, version, expected):
    assert may_have_restarted_cleanly(replace(master, compatible_version=version)) is expected


@table(
    ("master", "replica", "expected"),
    {
        "master loaded a snapshot": (loaded(200), orphan(), True),
        "master loaded an append-only file": (loaded(200, aof_enabled="1"), orphan(), False),
        "that file lacks most keys": (loaded(1, aof_enabled="1"), orphan(), True),
        "snapshot has every write": (loaded(200, link={"replid2": "a" * 40, "second_offset": 1001}), orphan(), False),
        "link lost after the restart": (loaded(200), orphan(1), False),
        "replica does not answer": (restarted(), replace(orphan(), replication=None), False),
        "replica follows itself": (restarted(), orphan(master=R), False),
        "replica has no data": (restarted(), replace(orphan(), info={"uptime_in_seconds": "600"}), False),
        "replica is held": (restarted(), replace(orphan(), config={"masteruser": f"{HOLD_PREFIX}1:100:"}), False),
        "replica is loading": (restarted(), with_info(orphan(), loading="1"), False),
        "both restarted, master empty": (restarted(0), FROM_ITS_FILE, True),
        "both restarted, master has its keys": (loaded(200, syncs=0), FROM_ITS_FILE, False),
        "both restarted, master has served a sync": (restarted(1), FROM_ITS_FILE, False),
        "both restarted, master has an earlier id": (restarted(0, link={"second_offset": 9}), FROM_ITS_FILE, False),
        "both restarted, same id": (restarted(0, link=SAME_ID), FROM_ITS_FILE, False),
    },
)
def test_replicas_about_to_lose_data_to_restarted_master_are_identified(master, replica, expected):
    assert replicas_to_be_overwritten(snapshot(nodes=[master, replica]), master) == [replica] * expected
