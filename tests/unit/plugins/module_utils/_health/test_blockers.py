# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What keeps a replica from being promoted until somebody repairs it."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.context import CheckContext
from ansible_collections.redis_ha.sentinel.plugins.module_utils._health.blockers import (
    list_failback_waivers,
    list_promotion_blockers,
    list_skipped_writes,
)
from unit.builders import R, replica_node, snapshot_with
from unit.plugins.module_utils._checks.takeover.test_replica_comparison import WITH_USER, WITHOUT_USER, deployment


def errors(seen, find=list_promotion_blockers):
    return [(row["address"], row["error"]) for row in find(CheckContext(seen))]


@pytest.mark.parametrize(("wanted", "blocks"), [("2", False), ("3", True)])
def test_replica_that_would_lack_its_min_replicas_cannot_take_over(wanted, blocks):
    node = replica_node(R)
    node = replace(node, config={**node.config, "min-replicas-to-write": wanted})
    assert errors(snapshot_with(node)) == [(str(R), "min_replicas")] * blocks


def test_missing_user_blocks_the_replica_or_else_the_failback():
    assert (str(R), "takeover_users") in errors(deployment(WITH_USER, WITHOUT_USER))
    assert errors(deployment(WITH_USER, WITHOUT_USER), list_skipped_writes) == []
    assert list_failback_waivers(CheckContext(deployment(WITHOUT_USER, WITH_USER))) == ["takeover_users"]
