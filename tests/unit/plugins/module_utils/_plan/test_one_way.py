# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a plan says about the failback, and about the failover after it."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.profile import Profile
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.request import Request
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.decide import decide
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.saving import is_slow_to_rewrite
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
        ({"profile": Profile(settings={"replica-announced": "no"})}, {}, 100, "has replica-announced no", False),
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


@pytest.mark.parametrize(
    ("target", "other", "priority", "is_warned"),
    [({}, {}, 100, False), (VALKEY, {}, 100, True), (VALKEY, VALKEY, 100, False), (VALKEY, VALKEY, 0, True)],
)
def test_plan_warns_if_only_an_older_version_can_replace_the_new_master(target, other, priority, is_warned):
    nodes = master_node(), replica_node(R, **target), replica_node(S, link={"priority": priority}, **other)
    notes = decide(snapshot_with(*nodes), Request(NAME, target=R)).notes
    assert any(it.startswith(f"warning: each node that can replace {R}") for it in notes) is is_warned


@pytest.mark.parametrize(
    ("count", "aclfile", "version", "is_slow"),
    [
        (201, "", (7, 0, 15), True),
        (200, "", (7, 0, 15), False),
        (201, "/a", (7, 0, 15), False),
        (201, "", (7, 2, 0), False),
    ],
)
def test_rewrite_is_slow_only_with_many_users_in_the_file_of_an_old_server(count, aclfile, version, is_slow):
    profile = Profile(settings={"aclfile": aclfile}, users=dict.fromkeys(map(str, range(count))))
    assert is_slow_to_rewrite(master_node(profile=profile, compatible_version=version)) is is_slow
