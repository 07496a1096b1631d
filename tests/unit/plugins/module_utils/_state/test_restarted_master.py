# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a replica's data are from before its master's restart. In each row one condition alone decides."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import AttachedReplica, Role
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.restarted_master import (
    has_data_from_before_restart,
    is_emptied,
)
from unit.builders import R, master_node, replica_node


def restarted(syncs=1, waiting=0, link=(), **info):
    """A master that started empty 10 s ago."""
    attached = (AttachedReplica(R, "wait_bgsave", 0, 0),) * waiting
    info = {"uptime_in_seconds": "10", "sync_full": str(syncs), **info}
    return master_node(link={"replid": "b" * 40, "attached": attached, **dict(link)}, info=info)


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
    "master was promoted": (orphan(1), restarted(0, link={"second_offset": 9}), False),
    "uptime unknown": (orphan(10), restarted(uptime_in_seconds=""), False),
    "same replication id": (orphan(replid="b" * 40), restarted(), False),
    "link is up": (orphan(link_up=True), restarted(), False),
    "replica has restarted too": (orphan(-1, backlog_active=False), restarted(), False),
    "node is a master": (orphan(role="master"), restarted(), False),
}


@pytest.mark.parametrize("name", ROWS)
def test_has_data_from_before_restart(name):
    replica, master, expected = ROWS[name]
    assert has_data_from_before_restart(replica, master) is expected


@pytest.mark.parametrize(("link_down_s", "syncs", "expected"), [(9, 1, True), (1, 0, True), (1, 1, False)])
def test_is_emptied_counts_expired_keys_only_if_the_master_may_have_had_them(link_down_s, syncs, expected):
    master = restarted(syncs, db0="keys=1", expired_keys="500", rdb_last_load_keys_loaded="0")
    assert is_emptied(master, orphan(link_down_s)) is expected
