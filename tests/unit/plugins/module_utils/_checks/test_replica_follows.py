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
)

SENTINEL_WILL = (
    "Sentinel makes it follow the master within failover-timeout. By hand, if no write that only it has is needed: REPLICAOF the master, then CONFIG REWRITE "
    "on it."
)


CASES = [
    case_after(
        id="all follow",
        name="replica_follows",
        context=after(),
        status="ok",
        details=(
            "10.0.0.1:6379 follows 10.0.0.2:6379, link up, 0 bytes behind",
            "10.0.0.3:6379 follows 10.0.0.2:6379, link up, 0 bytes behind",
        ),
    ),
    case_after(
        id="a master",
        name="replica_follows",
        context=after(nodes=nodes_after(master_node(OM))),
        status="critical",
        details=("10.0.0.1:6379 says that it is a master",),
        remedy=SENTINEL_WILL,
    ),
    case_after(
        id="chained",
        name="replica_follows",
        context=after(nodes=nodes_after(follower(S, link={"master": OM}))),
        status="critical",
        details=("10.0.0.3:6379 is chained: it follows 10.0.0.1:6379",),
        remedy=SENTINEL_WILL,
    ),
    case_after(
        id="follows a stranger",
        name="replica_follows",
        context=after(nodes=nodes_after(follower(S, link={"master": GONE}))),
        status="critical",
        details=("10.0.0.3:6379 does not follow the master: it follows 10.0.0.9:6379",),
    ),
    case_after(
        id="no link",
        name="replica_follows",
        context=after(nodes=nodes_after(follower(S, link={"link_up": False, "link_down_s": 12}))),
        status="critical",
        details=("10.0.0.3:6379 has no link to the master for 12 s",),
        remedy="Fix its replication: look at masterauth, the network and its log.",
    ),
    case_after(
        id="a link from before the promotion",
        name="replica_follows",
        context=after(nodes=nodes_after(follower(S, link={"replid": "e" * 40}))),
        status="critical",
        details=("10.0.0.3:6379 calls its link up, but it has not connected to the master since the promotion",),
        remedy="Fix its replication: look at masterauth, the network and its log.",
    ),
    case_after(
        id="synchronising",
        name="replica_follows",
        context=after(
            nodes=nodes_after(follower(S, link={"link_up": False, "sync_in_progress": True, "sync_left_bytes": 4711}))
        ),
        status="critical",
        details=("10.0.0.3:6379 is in the middle of a full synchronisation, 4711 bytes left",),
        remedy="Wait until its synchronisation has ended.",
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
        details=("10.0.0.3:6379 stands still at offset 1250, the master was at 1300",),
        remedy="Look for a pause (CLIENT UNPAUSE) or a command that blocks it, and at its log.",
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
            "10.0.0.1:6379 follows 10.0.0.2:6379, link up, 0 bytes behind",
            "10.0.0.3:6379 follows 10.0.0.2:6379, link up, 50 bytes behind",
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
        remedy="Wait until it has caught up, or raise max_lag_bytes.",
    ),
    case_after(
        id="nobody",
        name="no_chain",
        context=after(),
        status="ok",
        details=("every replica follows the master itself, not another replica",),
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
def test_finding(case: Case) -> None:
    case.verify()
