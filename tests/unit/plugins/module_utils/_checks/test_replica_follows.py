# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether every replica follows the new master, directly and without lag."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import AttachedReplica
from unit.builders import OM, R, S, master_node, replication
from unit.situations import (
    GONE,
    Case,
    after,
    case_after,
    follower,
    nodes_after,
    unreachable,
)

SENTINEL_WILL = (
    "Sentinel normally repoints it after failover-timeout, which erases any writes that only it has. If you need none of those, you can "
    "send it REPLICAOF 10.0.0.2 6379 and CONFIG REWRITE."
)


CASES = [
    case_after(
        id="all follow",
        name="replica_follows",
        context=after(),
        status="ok",
        details=(
            "10.0.0.1:6379 follows 10.0.0.2:6379, 0 bytes behind",
            "10.0.0.3:6379 follows 10.0.0.2:6379, 0 bytes behind",
        ),
    ),
    case_after(
        id="a master",
        name="replica_follows",
        context=after(nodes=nodes_after(master_node(OM))),
        status="critical",
        details=("10.0.0.1:6379 is a second master",),
        remedy="Wait: Sentinel normally demotes 10.0.0.1:6379 within about 20 s."
        " That node shows no writes of its own so far; any that it takes until then are lost.",
    ),
    case_after(
        id="chained",
        name="replica_follows",
        context=after(nodes=nodes_after(follower(S, link={"master": OM}))),
        status="critical",
        details=("10.0.0.3:6379 follows 10.0.0.1:6379, not the master",),
        remedy=SENTINEL_WILL,
    ),
    case_after(
        id="follows a stranger",
        name="replica_follows",
        context=after(nodes=nodes_after(follower(S, link={"master": GONE}))),
        status="critical",
        details=("10.0.0.3:6379 follows 10.0.0.9:6379, not the master",),
    ),
    case_after(
        id="no link",
        name="replica_follows",
        context=after(nodes=nodes_after(follower(S, link={"link_up": False, "link_down_s": 12}))),
        status="critical",
        details=("10.0.0.3:6379 has no link to 10.0.0.2:6379 for 12 s",),
        remedy="Read its log and the master's: most often masterauth or masteruser is wrong, or the connection to the master is blocked.",
    ),
    case_after(
        id="a link from before the promotion",
        name="replica_follows",
        context=after(nodes=nodes_after(follower(S, link={"replid": "e" * 40}))),
        status="critical",
        details=(
            "10.0.0.3:6379 reports its link to 10.0.0.2:6379 as up, but its replication id differs from the master's, so the link may be dead",
        ),
        remedy="Read its log and the master's: most often masterauth or masteruser is wrong, or the connection to the master is blocked.",
    ),
    case_after(
        id="synchronizing",
        name="replica_follows",
        context=after(
            nodes=nodes_after(follower(S, link={"link_up": False, "sync_in_progress": True, "sync_left_bytes": 4711}))
        ),
        status="critical",
        details=("10.0.0.3:6379 is in a full synchronization: 4,711 bytes left",),
        remedy="Wait. If the resync keeps restarting, raise client-output-buffer-limit for replicas and repl-backlog-size on the master.",
    ),
    case_after(
        id="loading",
        name="replica_follows",
        context=after(nodes=nodes_after(follower(S, info={"loading": "1"}))),
        status="critical",
        details=("10.0.0.3:6379 is loading its data",),
    ),
    case_after(
        id="standing still",
        name="replica_follows",
        context=after(
            nodes=nodes_after(follower(S, link={"applied_offset": 1250})),
            later={S: replication(applied_offset=1250), R: replication(offset=1400)},
        ),
        status="critical",
        details=("10.0.0.3:6379 is stuck at offset 1250, the master was at 1300",),
        remedy="Wait until it has caught up, or raise max_lag_bytes."
        " If it makes no progress, look for a slow command, or a CLIENT PAUSE (CLIENT UNPAUSE ends it).",
    ),
    case_after(
        id="behind, and moving",
        name="replica_follows",
        context=after(
            nodes=nodes_after(follower(S, link={"applied_offset": 1250})),
            later={S: replication(applied_offset=1260), R: replication(offset=1400)},
        ),
        status="ok",
        details=(
            "10.0.0.1:6379 follows 10.0.0.2:6379, 0 bytes behind",
            "10.0.0.3:6379 follows 10.0.0.2:6379, 50 bytes behind",
        ),
    ),
    case_after(
        id="too far behind",
        name="replica_follows",
        context=after(
            nodes=nodes_after(follower(S, link={"applied_offset": 1250})),
            later={S: replication(applied_offset=1260)},
            thresholds={"max_lag_bytes": 49},
        ),
        status="critical",
        details=("10.0.0.3:6379 is 50 bytes behind the master, 49 are allowed",),
        remedy="Wait until it has caught up, or raise max_lag_bytes."
        " If it makes no progress, look for a slow command, or a CLIENT PAUSE (CLIENT UNPAUSE ends it).",
    ),
    case_after(
        id="nobody",
        name="no_chain",
        context=after(),
        status="ok",
        details=("no replica that Sentinel lists was seen to follow another replica",),
    ),
    case_after(
        id="one that only Sentinel can tell",
        name="no_chain",
        context=after(
            nodes=nodes_after(unreachable(S), follower(OM, link={"attached": (AttachedReplica(S, "online", 1300, 0),)}))
        ),
        status="ok",
        details=(
            "10.0.0.3:6379 is chained behind the replica 10.0.0.1:6379 and cannot be reached from here; if Sentinel"
            " can reach it, Sentinel repoints it about 60 s after the"
            " switchover (failover-timeout)",
        ),
    ),
    case_after(
        id="somebody",
        name="no_chain",
        context=after(nodes=nodes_after(follower(OM, link={"attached": (AttachedReplica(GONE, "online", 1300, 0),)}))),
        status="critical",
        details=("10.0.0.9:6379 is chained behind the replica 10.0.0.1:6379",),
        remedy=SENTINEL_WILL,
    ),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_post_checks_require_replicas_to_follow_new_master_directly_and_in_sync(case: Case) -> None:
    case.verify()
