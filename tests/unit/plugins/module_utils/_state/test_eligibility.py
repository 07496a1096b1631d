# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a replica is eligible for promotion, and why not."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import NEVER_MS, parse_master_entry
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.eligibility import assess_replicas
from unit.builders import L0, OM, R, S, master_node, replica_entry, replica_node, sentinel_view, snapshot
from unit.situations import nodes, views

FAILED_SAVE = {"rdb_last_bgsave_status": "err"}

EVICTING = {"used_memory": "950", "maxmemory_policy": "allkeys-lru"}


@pytest.mark.parametrize(
    ("entry", "link", "sentinel_objects", "we_object"),
    [
        ({}, {}, [], []),
        ({"flags": frozenset({"slave", "disconnected"})}, {}, ["target_down"], []),
        ({"last_ok_ping_ms": 5001}, {}, ["target_down"], []),
        ({"priority": 0}, {}, ["target_never_promoted"], []),
        ({"priority": 0}, {"priority": 0}, ["target_never_promoted"], []),
        ({}, {"priority": 0}, [], ["target_never_promoted"]),
        ({"info_age_ms": 30_001}, {}, ["target_stale"], []),
        ({"info_age_ms": NEVER_MS}, {}, ["target_stale"], []),
        ({"link_down_ms": 50_001}, {}, ["target_link_down"], []),
        ({}, {"link_up": False}, [], ["target_link_down"]),
        ({}, {"sync_in_progress": True, "link_up": False}, [], ["target_syncing"]),
        ({}, {"master": S}, [], ["target_chained"]),
        ({}, {"role": "master", "master": None}, [], ["target_is_master"]),
        ({}, {"applied_offset": 899}, [], ["target_lagging"]),
        ({}, {"applied_offset": 900}, [], []),
    ],
)
def test_replica_eligibility_combines_sentinel_view_and_replica_info(
    entry: dict[str, Any], link: dict[str, Any], sentinel_objects: list[str], we_object: list[str]
) -> None:
    seen = snapshot(views(replicas=(replica_entry(R, **entry), replica_entry(S))), nodes(replica_node(R, link=link)))
    found = next(eligibility for eligibility in assess_replicas(seen, max_lag_bytes=100) if eligibility.address == R)
    assert [code for code, _text in found.sentinel_reasons] == sentinel_objects
    assert [code for code, _text in found.own_reasons] == we_object
    assert found.eligible == (not sentinel_objects and not we_object)
    assert found.electable == (not sentinel_objects)


@pytest.mark.parametrize(("down_for_ms", "electable"), [("0", False), ("299999", False), ("300000", True)])
def test_allowed_link_downtime_grows_with_master_sdown_time(down_for_ms: str, electable: bool) -> None:
    """Sentinel adds the time for which it has seen the master as down (``sentinelSelectSlave``)."""
    fields = {"ip": OM.host, "port": str(OM.port), "flags": "master,s_down,o_down", "down-after-milliseconds": "5000"}
    told = parse_master_entry([word for pair in {**fields, "s-down-time": down_for_ms}.items() for word in pair])
    seen = snapshot([sentinel_view(L0, master=told, replicas=(replica_entry(R, link_down_ms=350_000),))])
    (found,) = assess_replicas(seen, max_lag_bytes=0)
    assert found.electable is electable


@pytest.mark.parametrize(("limit", "fits"), [("999", False), ("1000", True), ("0", True)])
def test_replica_with_same_maxmemory_as_full_master_is_not_too_small(limit: str, fits: bool) -> None:
    """The master uses a little more than its limit, because the buffers of its replicas do not count."""
    master = master_node(info={"used_memory": "1010"}, config={"maxmemory": "1000"})
    seen = snapshot(views(replicas=(replica_entry(R),)), [master, replica_node(R, config={"maxmemory": limit})])
    (found,) = assess_replicas(seen, max_lag_bytes=100)
    assert [code for code, _text in found.own_reasons] == ([] if fits else ["target_too_small"])


@pytest.mark.parametrize(
    ("info", "config", "master_info", "why"),
    [
        (FAILED_SAVE, {}, {}, "its last BGSAVE has failed"),
        (FAILED_SAVE, {"save": "3600 1", "stop-writes-on-bgsave-error": "yes"}, {}, "its last BGSAVE has failed"),
        (FAILED_SAVE, {"save": ""}, {}, None),
        (FAILED_SAVE, {"stop-writes-on-bgsave-error": "no"}, {}, None),
        ({"aof_enabled": "1", "aof_last_write_status": "err"}, {}, {}, "it cannot write its append-only file"),
        ({"aof_enabled": "0", "aof_last_write_status": "err"}, {}, {}, None),
        (
            {"maxmemory_policy": "noeviction"},
            {"maxmemory": "1000"},
            EVICTING,
            "the master's data exceed or nearly fill this replica's maxmemory",
        ),
        ({"maxmemory_policy": "noeviction"}, {"maxmemory": "2000"}, EVICTING, None),
        ({"maxmemory_policy": "volatile-ttl"}, {"maxmemory": "1000"}, EVICTING, None),
        ({"maxmemory_policy": "noeviction"}, {"maxmemory": "0"}, EVICTING, None),
        ({"maxmemory_policy": "noeviction"}, {"maxmemory": "1000"}, {"used_memory": "950"}, None),
    ],
)
def test_replica_that_would_refuse_writes_as_master_is_ineligible(
    info: dict[str, str], config: dict[str, str], master_info: dict[str, str], why: str | None
) -> None:
    master = master_node(info=master_info, config={"maxmemory": "1000"})
    seen = snapshot(views(replicas=(replica_entry(R),)), [master, replica_node(R, info=info, config=config)])
    (found,) = assess_replicas(seen, max_lag_bytes=100)
    assert [code for code, _text in found.own_reasons] == ([] if why is None else ["target_refuses_writes"])
    assert why is None or why in found.own_reasons[0][1]


def test_replica_with_failed_bgsave_counts_as_in_sync_but_eligible_only_without_master() -> None:
    """Sentinel may choose it if the target dies. So it has to have every write, too."""
    replica = replica_node(R, info=FAILED_SAVE)
    (found,) = assess_replicas(snapshot(views(replicas=(replica_entry(R),)), [master_node(), replica]), 100)
    assert (found.eligible, found.in_sync) == (False, True)
    (found,) = assess_replicas(snapshot(views(replicas=(replica_entry(R),)), [replica]), 100)
    assert found.eligible


def test_replicas_are_sorted_by_priority_then_run_id_like_sentinel() -> None:
    preferred = snapshot(
        views(replicas=(replica_entry(R, priority=50), replica_entry(S, priority=10))), [master_node()]
    )
    assert [eligibility.address for eligibility in assess_replicas(preferred, 0)] == [S, R]
    tied = snapshot(
        views(replicas=(replica_entry(R, run_id="B" * 40), replica_entry(S, run_id="a" * 40))), [master_node()]
    )
    assert [eligibility.address for eligibility in assess_replicas(tied, 0)] == [S, R]
