# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The plan of a rolling maintenance says which masters will refuse writes meanwhile."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.plan import plan
from unit.plugins.plugin_utils._roles.test_rolling import asked, master


@pytest.mark.parametrize(
    ("hosts", "demanded", "max_lag_s", "wanted", "is_said"),
    [
        ((1, 2), 1, 10, "redis-1", True),
        ((1, 2), 1, 10, "redis-2", True),
        ((1, 2), 1, 10, "redis-3", False),
        ((1, 2), 1, 0, "redis-2", False),
        ((1, 2), 0, 10, "redis-2", False),
        ((1, 2, 3), 1, 10, "redis-2", False),
        ((1, 2, 3), 2, 10, "redis-2", True),
    ],
)
def test_plan_refuses_if_min_replicas_to_write_will_block_writes_during_maintenance(
    hosts: tuple[int, ...], demanded: int, max_lag_s: int, wanted: str, is_said: bool
) -> None:
    shop = master(6379, hosts)
    for node in shop["nodes"]:
        node |= {"min_replicas_to_write": demanded, "min_replicas_max_lag_s": max_lag_s}
    said = "shop would refuse writes while a node is down, because fewer replicas"
    refusal = plan(asked({"shop": shop}, min_replicas=0, wanted=wanted))["refusal"]
    assert (refusal.startswith(said), "add min_replicas to waivers" in refusal) == (is_said, is_said)
    found = plan(asked({"shop": shop}, min_replicas=0, wanted=wanted, waivers="min_replicas"))
    assert found["order"] == [wanted]
    assert (said in found["summary"], said in " ".join(found["lines"])) == (is_said, is_said)


def test_resumed_run_counts_the_nodes_of_the_unfinished_host_as_back() -> None:
    begun = {**plan(asked({"shop": master(6379, (1, 2, 3))}))["state"], "in_hand": ["redis-3"], "is_drained": True}
    shop = master(6379, (1, 2, 3), state="unreachable")
    for node in shop["nodes"]:
        node |= {"min_replicas_to_write": 1, "min_replicas_max_lag_s": 10}
    found = plan(asked({"shop": shop}, state=begun))
    assert (found["order"], "refuse writes" in found["summary"]) == (["redis-3", "redis-2", "redis-1"], False)
