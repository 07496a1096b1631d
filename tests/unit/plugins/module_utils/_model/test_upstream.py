# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which node a replica follows, if this host cannot resolve the name that it uses."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.membership import check_foreign_nodes
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.identity import foreign_nodes
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import AttachedReplica, Role
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import NodeView, Snapshot
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.upstream import with_upstreams
from unit.builders import OM, R, S, master_entry, master_node, replica_entry, replica_node, snapshot
from unit.situations import views

NAME = Address("redis-master", 6379)
OTHER_HISTORY = "f" * 40


def lines(*replicas: Address) -> tuple[AttachedReplica, ...]:
    return tuple(AttachedReplica(it, "online", 1000, 0) for it in replicas)


def master(*replicas: Address) -> NodeView:
    return master_node(link={"attached": lines(*replicas)}, info={"sync_full": "2"})


def replica(address: Address, name: Address = NAME, **link: Any) -> NodeView:
    return replica_node(
        address, link={"master": name, **link}, role=Role("replica", 1000, name), info={"db0": "keys=1"}
    )


def silent(address: Address) -> NodeView:
    return NodeView(address, "the connection was refused", "unreachable")


def upstreams(*nodes: NodeView, **changes: Any) -> list[Address | None]:
    seen = with_upstreams(snapshot(nodes=nodes, **changes))
    followed = [seen.node(it.replication.master) for it in seen.nodes if it.replication and not it.is_master]
    return [it.address if it else None for it in followed]


@pytest.mark.parametrize("name", [NAME, Address("10.96.0.7", 6379)], ids=["name", "service address"])
def test_unknown_master_host_resolves_to_node_that_lists_replica(name: Address) -> None:
    assert upstreams(master(R, S), replica(R, name), replica(S, name)) == [OM, OM]
    assert upstreams(master(R), replica(R, name, attached=lines(S)), replica(S, name)) == [OM, R]


def test_replication_info_overrides_local_dns_when_identifying_master() -> None:
    assert upstreams(master(R, S), replica(R), replica(S), identities={NAME: S}) == [OM, OM]


def test_master_alias_in_role_of_demoted_node_is_replaced_by_real_address() -> None:
    seen = with_upstreams(snapshot(nodes=(replica(OM), master_node(R, link={"attached": lines(OM)}))))
    assert seen.nodes[0].role == Role("replica", 1000, R)


def test_master_of_replica_stays_unknown_if_replid_differs_or_two_nodes_list_replica() -> None:
    assert upstreams(master(R, S), replica(R), replica(S, replid=OTHER_HISTORY)) == [OM, None]
    assert upstreams(master(R, S), replica(R, attached=lines(S)), replica(S)) == [OM, None]


def test_replicas_announced_by_name_are_matched_only_if_master_lists_enough_names() -> None:
    names = [Address(f"redis-{number}", 6379) for number in (1, 2)]
    assert upstreams(master(*names), replica(R), replica(S)) == [OM, OM]
    assert upstreams(master(names[0]), replica(R), replica(S)) == [None, None]


def test_chained_and_foreign_replicas_are_recognised_while_the_master_is_down() -> None:
    assert upstreams(silent(OM), replica(R, link_up=False), replica(S, link_up=False)) == [OM, OM]
    assert upstreams(silent(OM), replica(R, link_up=False), replica(S, replid=OTHER_HISTORY)) == [OM, None]
    assert upstreams(silent(OM), replica(R, link_up=False, attached=lines(S)), replica(S)) == [OM, R]


def test_master_alias_of_disconnected_replica_stays_unresolved_after_failover() -> None:
    rows = (replica_entry(R), replica_entry(S, flags=frozenset({"slave", "s_down"})))
    sentinels = views(master=master_entry(config_epoch=1), replicas=rows)
    assert upstreams(master(), replica(R, link_up=False), silent(S), sentinels=sentinels) == [None]


@pytest.mark.parametrize("name", [NAME, replace(NAME, port=7000), Address("10.96.0.7", 6379)], ids=str)
def test_unreachable_replicas_using_master_alias_are_not_flagged_as_foreign(name: Address) -> None:
    sentinels = views(replicas=tuple(replica_entry(it, master=name) for it in (R, S)))
    assert foreign_nodes(with_upstreams(snapshot(sentinels, map(silent, (OM, R, S))))) == ()


def test_unidentifiable_replica_fails_check_with_address_map_advice() -> None:
    def seen(**changes: Any) -> Snapshot:
        nodes = (master(R), replica(R, OM), replica(S, link_up=False, replid=OTHER_HISTORY))
        return with_upstreams(snapshot(nodes=nodes, **changes))

    (check,) = check_foreign_nodes(seen())
    assert (check.status, check.detail.partition(":6379 ")[2][:20]) == ("critical", "cannot be identified")
    assert check.remedy == "Say which server redis-master is, with address_map=redis-master=IP_ADDRESS, and run again."
    assert foreign_nodes(seen(identities={NAME: OM})) == ()
