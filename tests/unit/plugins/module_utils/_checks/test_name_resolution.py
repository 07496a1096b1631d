# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""If a Sentinel misses servers that go by host names, the remedy begins with name resolution."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.context import CheckContext
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.quorum import check_quorum
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.replicas import check_known_replicas
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.sentinels import check_known_sentinels
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import Snapshot
from unit.builders import L0, L1, L2, R, S, peer_entry, replica_entry, sentinel_view, snapshot

NAMED = {L0: Address("db1", 26379), L1: Address("db2", 26379), R: Address("db2", 6379)}
PEERS = tuple(replace(peer_entry(it), address=NAMED[it]) for it in (L0, L1))


def by_names(**third: Any) -> Snapshot:
    """Two Sentinels and a replica are listed by name. The third Sentinel is changed."""
    replicas = (replica_entry(NAMED[R]), replica_entry(S))
    views = [
        sentinel_view(L0, replicas=replicas, peers=(PEERS[1], peer_entry(L2))),
        sentinel_view(L1, replicas=replicas, peers=(PEERS[0], peer_entry(L2))),
        sentinel_view(L2, **{"replicas": replicas, "peers": PEERS, **third}),
    ]
    return snapshot(views, identities={name: address for address, name in NAMED.items()})


@pytest.mark.parametrize("version", [(6, 0, 20), (7, 0, 15)])
def test_unknown_peers_with_names_put_resolution_first(version: tuple[int, int, int]) -> None:
    seen = by_names(peers=(), quorum_ok=False, version=version)
    found = [*check_quorum(seen), *check_known_sentinels(seen)]
    assert len(found) == 3
    for check in found:
        assert check.remedy.startswith(f"Sentinel {L2} may be unable to resolve db1, db2.")
        assert ("resolve-hostnames yes" in check.remedy) == (version >= (6, 2, 0))
        assert "network" in check.remedy


def test_only_the_name_of_the_unreachable_peer_is_suspected() -> None:
    seen = by_names(peers=(PEERS[0], replace(PEERS[1], flags=frozenset({"s_down"}))), quorum_ok=False)
    for (check,) in (check_quorum(seen), check_known_sentinels(seen)):
        assert check.remedy.startswith(f"Sentinel {L2} may be unable to resolve db2.")


@pytest.mark.parametrize(("known", "begins"), [(S, f"Sentinel {L2} may be unable to resolve db2."), (R, "Wait ten")])
def test_unknown_replica_puts_resolution_first_only_if_it_has_a_name(known: Address, begins: str) -> None:
    (check,) = check_known_replicas(CheckContext(by_names(replicas=(replica_entry(known),))))
    assert check.remedy.startswith(begins)
