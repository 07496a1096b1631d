# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a plan says about the failback, and about the failover after it."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.profile import Profile
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.request import Request
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.decide import decide
from unit.builders import NAME, OM, R, S, master_node, replica_node, snapshot_with
from unit.situations import settings

NEVER = {"config": settings(replica_priority="0")}
VALKEY = {"product": "valkey", "version": (9, 1, 2)}
RELAXED = Profile(settings={"rdb-version-check": "relaxed"})


@pytest.mark.parametrize(
    ("master", "target", "priority", "why", "is_last"),
    [
        ({}, {}, 100, "", False),
        ({}, {}, 0, "", False),
        (NEVER, {}, 100, "has replica-priority 0", False),
        (NEVER, {}, 0, "has replica-priority 0", True),
        ({}, VALKEY, 100, "runs Redis 7.0.15, which cannot load the data of Valkey 9.1.2 in a full resync", False),
        ({"version": (8, 0, 2)}, {"version": (8, 2, 3)}, 100, "runs Redis 8.0.2, which skips any command", False),
        ({**VALKEY, "profile": RELAXED}, {"version": (8, 2, 3)}, 100, "runs Valkey 9.1.2, which skips any", False),
    ],
)
def test_plan_says_why_there_is_no_failback_and_whether_a_failover_stays_possible(
    master, target, priority, why, is_last
):
    nodes = master_node(**master), replica_node(R, **target), replica_node(S, link={"priority": priority})
    notes = decide(snapshot_with(*nodes), Request(NAME, target=R)).notes
    assert [f"because {OM} {why}" in it for it in notes if "no failback" in it] == ([True] if why else [])
    assert any(it.startswith(f"warning: no node can replace {R}") for it in notes) is is_last
