# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""When a move waits for Sentinels that are reconnecting to a replica."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import NEVER_MS
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.request import Request
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.reconnection import awaits_reconnection
from unit.builders import NAME, OM, R, S, master_entry, replica_entry, replica_node, snapshot
from unit.situations import nodes, unreachable, with_view

DISCONNECTED = frozenset({"slave", "disconnected"})


def seen(**of_r):
    return snapshot(with_view(1, replicas=(replica_entry(R, **of_r), replica_entry(S))))


@pytest.mark.parametrize(
    ("of_r", "waits"),
    [
        ({}, False),
        ({"flags": DISCONNECTED}, True),
        ({"info_age_ms": NEVER_MS}, True),
        ({"flags": DISCONNECTED | {"s_down"}}, False),
        ({"flags": DISCONNECTED, "last_ok_ping_ms": 3000}, False),
        ({"link_up": False, "link_down_ms": 1_798_413_214_000}, True),
    ],
    ids=["connected", "disconnected", "no INFO yet", "down", "long silent", "first link not seen yet"],
)
def test_switchover_waits_only_for_transient_sentinel_disconnect_from_replica(of_r, waits):
    assert awaits_reconnection(seen(**of_r), Request(NAME)) is waits


@pytest.mark.parametrize(
    ("options", "waits"),
    [
        ({"target": R}, True),
        ({"target": S}, True),
        ({"target": OM}, False),
        ({"expected_master": OM}, True),
        ({"expected_master": S}, False),
        ({"avoid": (OM.host,)}, True),
        ({"avoid": (S.host,)}, False),
    ],
)
def test_sentinel_reconnection_is_awaited_only_if_switchover_is_needed(options, waits):
    assert awaits_reconnection(seen(flags=DISCONNECTED), Request(NAME, **options)) is waits


@pytest.mark.parametrize(
    "node", [unreachable(R), unreachable(OM), replica_node(OM)], ids=["replica", "master", "demoted"]
)
def test_sentinel_reconnection_is_not_awaited_if_node_is_unreachable_or_demoted(node):
    assert not awaits_reconnection(replace(seen(flags=DISCONNECTED), nodes=tuple(nodes(node))), Request(NAME))


def test_sentinel_reconnection_is_not_awaited_during_failover():
    leading = master_entry(flags=frozenset({"master", "failover_in_progress"}))
    views = with_view(1, master=leading, replicas=(replica_entry(R, flags=DISCONNECTED),))
    assert not awaits_reconnection(snapshot(views), Request(NAME))
