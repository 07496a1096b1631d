# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which version can replicate which. The table is what real servers did."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._membership.admission import require_compatible, risks
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import NodeView
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.versions import can_copy
from unit.builders import R

# A row is a master. A column is a replica, in the order of the rows.
COPIED = {
    "redis-6.0": "xxxxxxxxxxx",
    "redis-6.2": "xxxxxxxxxxx",
    "redis-7.0": "..xxxxxxxxx",
    "redis-7.2": "...xxxxxxxx",
    "redis-7.4": "....xxxx...",
    "redis-8.0": "....xxxx...",
    "redis-8.2": "....xxxx...",
    "redis-8.8": ".......x...",
    "valkey-8.1": "...xxxxxxxx",
    "valkey-9.0": ".........xx",
    "valkey-9.1": "...xxxxxxxx",
}


def node(spec: str) -> NodeView:
    product, version = spec.split("-")
    major, minor = map(int, version.split("."))
    return NodeView(R, product=product, version=(major, minor, 3))


@pytest.mark.parametrize("master", COPIED)
def test_full_resync_compatibility_matches_measured_version_table(master: str) -> None:
    assert "".join("x" if can_copy(node(it), node(master)) else "." for it in COPIED) == COPIED[master]
    assert all(node(it).older_than(node(master)) for it in COPIED if not can_copy(node(it), node(master)))
    assert can_copy(NodeView(R, error="Connection refused"), node(master))


@pytest.mark.parametrize("valkey", ["valkey-9.0", "valkey-9.1"])
def test_valkey_9_is_newer_than_every_redis(valkey: str) -> None:
    assert all(node(it).older_than(node(valkey)) for it in COPIED if it.startswith("redis"))
    assert not node(valkey).older_than(node("redis-7.2"))


def test_valkey_8_is_treated_as_equivalent_only_to_redis_7_2() -> None:
    assert [it for it in COPIED if node(it).same_series(node("valkey-8.1"))] == ["redis-7.2", "valkey-8.1"]


@pytest.mark.parametrize(("hashes", "like"), [(0, "valkey-9.1"), (10, "valkey-9.0")])
def test_valkey_9_master_with_hash_field_ttls_can_resync_only_valkey_9_replicas(hashes: int, like: str) -> None:
    info = {"db3": f"keys=10,expires=0,avg_ttl=0,keys_with_volatile_items={hashes}"}
    master = NodeView(R, product="valkey", version=(9, 1, 2), info=info)
    assert "".join("x" if can_copy(node(spec), master) else "." for spec in COPIED) == COPIED[like]


@pytest.mark.parametrize(
    ("replica", "master", "verdict"),
    [
        ("redis-8.8", "redis-8.10", False),
        ("redis-8.10", "redis-8.8", True),
        ("redis-8.8", "redis-9.0", False),
        ("valkey-10.0", "redis-9.0", False),
        ("redis-8.10", "redis-8.12", False),
        ("redis-8.12", "redis-9.0", None),
        ("redis-9.0", "redis-9.2", None),
        ("redis-9.0", "redis-9.0", True),
        ("redis-9.0", "redis-8.10", True),
        ("valkey-8.1", "valkey-10.0", None),
        ("valkey-9.1", "valkey-9.2", True),
        ("valkey-9.2", "valkey-9.3", None),
        ("redis-7.2", "valkey-10.0", None),
        ("redis-7.0", "valkey-10.0", False),
        ("valkey-10.0", "valkey-9.2", True),
    ],
)
def test_resync_compatibility_is_not_guessed_for_unknown_newer_versions(
    replica: str, master: str, verdict: bool | None
) -> None:
    assert can_copy(node(replica), node(master)) is verdict


def test_attaching_replica_to_unknown_newer_master_version_only_warns() -> None:
    replica, master = node("redis-7.2"), node("valkey-10.0")
    require_compatible(master, replica, speaks_tls=False)
    assert risks(master, replica)[0].startswith(f"Valkey 10.0.3 is newer than this collection knows, so {R} may be")
    assert risks(master, master) == []
