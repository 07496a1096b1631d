# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Hosts, groups and variables of the inventory, from what Sentinels and nodes say."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.inventory.sentinel import _digest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.options import ConnectionOptions
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import NodeView, SentinelView, Snapshot
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._common.variables import INVENTORY_VARIABLES
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._inventory.groups import GroupNameTakenError
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._inventory.hosts import (
    MACHINE,
    SERVER,
    InventoryHost,
    inventory_of,
)
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._inventory.server_rows import ServerRow, server_rows
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._inventory.warnings import warnings
from unit.builders import (
    L0,
    L1,
    L2,
    NAME,
    OM,
    R,
    S,
    master_entry,
    master_node,
    peer_entry,
    replica_node,
    sentinel_view,
    snapshot,
)

REACHED = ConnectionOptions((L0,))


def views(**changes: Any) -> list[SentinelView]:
    return [sentinel_view(address, process_id=f"process-{address}", **changes) for address in (L0, L1, L2)]


def healthy(**changes: Any) -> Snapshot:
    return snapshot(**{"sentinels": views(), **changes})


def moved_by(ports: int, name: str) -> Snapshot:
    """Another master on the same three machines, with nodes on other ports. It is on the machine of R."""

    def there(address: Address) -> Address:
        return Address(address.host, address.port + ports)

    own = [
        replace(view, current=there(R), master=master_entry(name=name, address=there(R)), replicas=())
        for view in views()
    ]
    return replace(
        healthy(sentinels=own, nodes=[master_node(there(R)), replica_node(there(OM), link={"master": there(R)})]),
        master_name=name,
    )


def rows(
    snapshots: Mapping[str, Snapshot], deployment: str = "", options: ConnectionOptions = REACHED
) -> list[ServerRow]:
    found = server_rows(deployment, snapshots, options)
    assert json.loads(json.dumps(found)) == found, "a cache could not keep it"
    return found


def hosts(found: list[ServerRow], host_for: str = MACHINE, prefix: str = "redis_") -> dict[str, InventoryHost]:
    inventory = inventory_of(found, host_for, prefix)
    named = {host.name: host for host in inventory.hosts}
    assert len(named) == len(inventory.hosts), "two hosts have one name"
    return named


def test_one_host_for_each_machine_with_groups_by_role() -> None:
    found = hosts(rows({NAME: healthy()}))
    sentinel = ("redis_sentinels", f"redis_sentinels_of_{NAME}")
    assert {name: set(host.groups) for name, host in found.items()} == {
        OM.host: {"redis_masters", f"redis_master_of_{NAME}", *sentinel},
        R.host: {"redis_replicas", f"redis_replicas_of_{NAME}", *sentinel},
        S.host: {"redis_replicas", f"redis_replicas_of_{NAME}", *sentinel},
    }
    assert inventory_of(rows({NAME: healthy()}), MACHINE, "redis_").parents == dict.fromkeys(
        (f"redis_master_of_{NAME}", f"redis_replicas_of_{NAME}", f"redis_sentinels_of_{NAME}"), f"redis_{NAME}"
    )


def test_single_node_host_gets_role_port_version_and_lag_variables() -> None:
    behind = replica_node(R, link={"applied_offset": 900})
    variables = dict(hosts(rows({NAME: healthy(nodes=[master_node(), behind, replica_node(S)])}))[R.host].variables)
    assert variables.keys() - {"ansible_host"} == INVENTORY_VARIABLES
    servers = variables.pop("redis_ha_servers")
    assert variables == {
        "ansible_host": R.host,
        "redis_ha_endpoint": str(R),
        "redis_ha_port": R.port,
        "redis_ha_role": "replica",
        "redis_ha_product": "redis",
        "redis_ha_version": "7.0.15",
        "redis_ha_lag_bytes": 100,
        "redis_ha_master_of": [],
        "redis_ha_replica_of": [NAME],
        "redis_ha_sentinel_of": [NAME],
        "redis_ha_deployments": [],
    }
    assert {(server["address"], server["role"]) for server in servers} == {(str(R), "replica"), (str(L1), "sentinel")}
    (node,) = (server for server in servers if server["role"] == "replica")
    assert node == {
        "address": str(R),
        "host": R.host,
        "port": R.port,
        "role": "replica",
        "role_reported": "replica",
        "master_names": [NAME],
        "deployment": None,
        "product": "redis",
        "version": "7.0.15",
        "lag_bytes": 100,
        "link_up": True,
        "error": None,
    }


def test_host_with_nodes_of_several_masters_lists_roles_per_master() -> None:
    found = hosts(rows({"alpha": healthy(), "beta": moved_by(1, "beta")}))
    variables = found[OM.host].variables
    assert (variables["redis_ha_master_of"], variables["redis_ha_replica_of"]) == (["alpha"], ["beta"])
    assert variables["redis_ha_sentinel_of"] == ["alpha", "beta"]
    assert {name: variables[name] for name in ("redis_ha_role", "redis_ha_port", "redis_ha_endpoint")} == dict.fromkeys(
        ("redis_ha_role", "redis_ha_port", "redis_ha_endpoint")
    )
    assert variables["redis_ha_version"] == "7.0.15"
    assert {"redis_master_of_alpha", "redis_replicas_of_beta", "redis_masters", "redis_replicas"} <= set(
        found[OM.host].groups
    )
    assert [server["role"] for server in variables["redis_ha_servers"]].count("sentinel") == 1


def test_host_for_server_creates_one_inventory_host_per_server_process() -> None:
    found = hosts(rows({"alpha": healthy(), "beta": moved_by(1, "beta")}), SERVER)
    assert found.keys() == {
        f"{address.host}_{address.port}"
        for address in (OM, R, S, L0, L1, L2, Address(OM.host, OM.port + 1), Address(R.host, R.port + 1))
    }
    assert found[f"{R.host}_{R.port + 1}"].variables["redis_ha_role"] == "master"
    assert found[f"{L0.host}_{L0.port}"].variables["redis_ha_role"] == "sentinel"
    assert found[f"{L0.host}_{L0.port}"].groups == (
        "redis_sentinels",
        "redis_sentinels_of_alpha",
        "redis_sentinels_of_beta",
    )


def test_inventory_role_follows_sentinels_when_node_reports_different_role() -> None:
    returned = master_node(R)
    (node,) = (row for row in rows({NAME: healthy(nodes=[master_node(), returned])}) if row["address"] == str(R))
    assert (node["role"], node["role_reported"]) == ("replica", "master")


def test_majority_of_reachable_sentinels_determines_master() -> None:
    dead = SentinelView(L2, error="Connection refused", error_code="unreachable")
    found = rows({NAME: healthy(sentinels=[views()[0], dead])})
    assert [row["address"] for row in found if row["role"] == "master"] == [str(OM)]
    (gone,) = (row for row in found if row["address"] == str(L2))
    assert (gone["role"], gone["error"], gone["master_names"]) == ("sentinel", "Connection refused", [NAME])


def test_sentinel_disagreement_leaves_master_and_replica_groups_empty_and_warns() -> None:
    split = healthy(sentinels=[views()[0], replace(views()[1], current=R)])
    found = hosts(rows({NAME: split}))
    assert all(not {"redis_masters", "redis_replicas"} & set(host.groups) for host in found.values())
    assert f"redis_{NAME}" in found[OM.host].groups
    (warning,) = warnings({NAME: split})
    assert warning.startswith("No majority of the Sentinels reports one master of mymaster")
    assert f"Sentinel {L0}: {OM}" in warning
    assert warning.endswith("No node of mymaster is in redis_masters.")


def test_unreachable_nodes_stay_in_inventory_with_single_warning() -> None:
    gone = [NodeView(address, error="Connection refused", error_code="unreachable") for address in (R, S)]
    shown = healthy(nodes=[master_node(), *gone])
    variables = hosts(rows({NAME: shown}))[R.host].variables
    assert (variables["redis_ha_role"], variables["redis_ha_version"], variables["redis_ha_lag_bytes"]) == (
        "replica",
        None,
        None,
    )
    assert warnings({NAME: shown}) == [f"2 of 3 nodes cannot be queried. {R}: Connection refused."]


def test_unreachable_sentinel_is_warned_of_and_leaves_the_master_in_its_group() -> None:
    shown = healthy(sentinels=[*views()[:2], SentinelView(L2, error="Connection refused", error_code="unreachable")])
    assert ["1 of 3 Sentinels cannot be queried" in it for it in warnings({NAME: shown})] == [True]
    assert f"redis_master_of_{NAME}" in hosts(rows({NAME: shown}))[OM.host].groups


def test_cache_key_changes_with_the_addresses_and_the_deployments() -> None:
    given = {"sentinels": ["a"], "address_map": None}
    sources = [{"": given}, {"": {**given, "address_map": {"a": "b"}}}, {"shop": given}]
    assert len({_digest(source, []) for source in sources}) == len(sources)


def test_healthy_deployment_produces_no_warning() -> None:
    assert warnings({NAME: healthy()}) == []


def test_sentinel_is_not_assigned_to_unmonitored_master() -> None:
    stranger = replace(views()[2], master=None, current=None)
    (row,) = (row for row in rows({NAME: healthy(sentinels=[*views()[:2], stranger])}) if row["address"] == str(L2))
    assert row["master_names"] == []


def test_inventory_hostname_prefers_dns_name_over_ip_address() -> None:
    named = Address("db-1", L0.port)
    found = hosts(
        rows(
            {
                NAME: healthy(
                    sentinels=[replace(view, address=named) if view.address == L0 else view for view in views()],
                    identities={named: L0},
                )
            }
        )
    )
    assert "db-1" in found
    assert OM.host not in found
    assert {server["address"] for server in found["db-1"].variables["redis_ha_servers"]} == {str(OM), str(named)}


def test_address_map_determines_ansible_host() -> None:
    options = ConnectionOptions(
        (L0,), address_map={OM.host: "192.0.2.1", str(R): "192.0.2.2:16379", str(L1): "192.0.2.2:36379"}
    )
    identities = {
        OM: Address("192.0.2.1", OM.port),
        L0: Address("192.0.2.1", L0.port),
        R: Address("192.0.2.2", 16379),
        L1: Address("192.0.2.2", 36379),
    }
    found = hosts(rows({NAME: healthy(identities=identities)}, options=options))
    assert {name: host.variables["ansible_host"] for name, host in found.items()} == {
        OM.host: "192.0.2.1",
        R.host: "192.0.2.2",
        S.host: S.host,
    }


def test_containers_mapped_to_one_address_stay_separate_hosts() -> None:
    options = ConnectionOptions((L0,), address_map=dict.fromkeys((OM.host, R.host, S.host), "127.0.0.1"))
    everything = {address: Address("127.0.0.1", address.port) for address in (OM, R, S, L0, L1, L2)}
    assert hosts(rows({NAME: healthy(identities=everything)}, options=options)).keys() == {OM.host, R.host, S.host}


def test_several_deployments_have_groups_of_their_own() -> None:
    both = rows({NAME: healthy()}, "shop") + rows({NAME: moved_by(1, NAME)}, "search")
    inventory = inventory_of(both, MACHINE, "redis_")
    (host,) = (host for host in inventory.hosts if host.name == OM.host)
    assert {"redis_shop", "redis_search", f"redis_master_of_shop_{NAME}", f"redis_replicas_of_search_{NAME}"} <= set(
        host.groups
    )
    assert inventory.parents[f"redis_shop_{NAME}"] == "redis_shop"
    assert inventory.parents[f"redis_master_of_shop_{NAME}"] == f"redis_shop_{NAME}"
    assert host.variables["redis_ha_deployments"] == ["search", "shop"]


def test_same_private_ip_in_two_deployments_gives_separate_hosts() -> None:
    found: list[ServerRow] = []
    for deployment, outer in (("one", "192.0.2.1"), ("two", "198.51.100.1")):
        options = ConnectionOptions((L0,), address_map={OM.host: outer})
        shown = healthy(
            sentinels=views()[:1],
            nodes=[master_node()],
            identities={OM: Address(outer, OM.port), L0: Address(outer, L0.port)},
        )
        found += rows({NAME: shown}, deployment, options)
    assert {name: host.variables["ansible_host"] for name, host in hosts(found).items()} == {
        f"{OM.host}_192.0.2.1": "192.0.2.1",
        f"{OM.host}_198.51.100.1": "198.51.100.1",
    }


@pytest.mark.parametrize("names", [("a-b", "a_b"), ("x", "master_of_x"), ("masters", "x")])
def test_colliding_group_names_raise_error(names: tuple[str, str]) -> None:
    with pytest.raises(GroupNameTakenError, match="The group redis_"):
        hosts(rows({name: moved_by(offset, name) for offset, name in enumerate(names)}))


def test_custom_group_prefix_applies_only_to_per_master_groups() -> None:
    groups = {group for host in hosts(rows({"masters": healthy()}), prefix="ha-").values() for group in host.groups}
    assert groups == {
        "redis_masters", "redis_replicas", "redis_sentinels",
        "ha_master_of_masters", "ha_replicas_of_masters", "ha_sentinels_of_masters",
    }  # fmt: skip


def test_node_of_another_deployment_is_omitted_with_warning() -> None:
    stranger = Address("10.0.0.66", 6379)
    apart = master_node(stranger, link={"replid": "f" * 40}, run_id="f" * 40, info={"loading": "0", "db0": "keys=1"})
    shown = healthy(nodes=[master_node(), replica_node(R), replica_node(S), apart])
    assert str(stranger) not in {row["address"] for row in rows({NAME: shown})}
    assert warnings({NAME: shown}) == [
        f"The Sentinels of {NAME} list {stranger}, but it seems to belong to another deployment. It is left out of the inventory."
    ]


def test_sentinel_given_as_localhost_is_listed_under_the_address_its_peers_report() -> None:
    here = Address("127.0.0.1", L0.port)
    peers = (peer_entry(L0, run_id="a" * 40),)
    asked = [sentinel_view(here, run_id="a" * 40), sentinel_view(L1, peers=peers), sentinel_view(L2, peers=peers)]
    found = hosts(rows({NAME: healthy(sentinels=asked)}))
    assert set(found) == {OM.host, R.host, S.host}
    assert found[OM.host].variables["redis_ha_sentinel_of"] == [NAME]
    assert found[OM.host].variables["ansible_host"] == OM.host


@pytest.mark.parametrize("host_for", [MACHINE, SERVER])
def test_jinja_syntax_in_announced_host_name_is_sanitized(host_for: str) -> None:
    announced = dict.fromkeys(("host", "reached_host"), "x{{7*7}}")
    rows = [{**row, **announced} for row in server_rows("", {NAME: healthy()}, REACHED)]
    names = [host.name for host in inventory_of(rows, host_for, "redis_").hosts]
    assert names
    assert all(name.startswith("x__7*7__") and "{" not in name for name in names)
