# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a name of the inventory means in the options of a module."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.connection_options import CONNECTION
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.read_names import with_addresses
from ansible_collections.redis_ha.sentinel.plugins.module_utils._input.inventory_names import Evidence, InventoryNames
from unit.builders import L0, L1, NAME, OM, R, S
from unit.fake_connection import FakePool
from unit.world import World

NAMES = InventoryNames(
    {"a": ["10.0.0.1"], "b": ["10.9.0.2", "10.0.0.2"], "six": ["2001:db8::1"], "in-dns": ["10.0.0.2"]},
    {"both": ["a", "b", "10.0.0.3"], "service": ["a"]},
    {"b": ["10.9.0.2"]},
)


def replaced(value, servers=("10.0.0.1", "10.0.0.2"), dns=()):
    return NAMES.replaced(value, Evidence(lambda entry: entry.host in servers, dns.__contains__))


@pytest.mark.parametrize(
    ("value", "meant"),
    [
        ("a", "10.0.0.1"),
        ("a 6379", "10.0.0.1:6379"),
        (["b:7", "other"], ["10.0.0.2:7", "other"]),
        (["both:26380", "a:26380"], ["10.0.0.1:26380", "10.0.0.2:26380", "10.0.0.3:26380"]),
        (["six", "six:7"], ["[2001:db8::1]", "[2001:db8::1]:7"]),
        ({"a": "b"}, {"a": "10.0.0.2"}),
        ([{"host": "a", "port": 7}], ["10.0.0.1:7"]),
        (["rediss+sentinel://a:7/shop"], ["rediss+sentinel://10.0.0.1:7/shop"]),
    ],
)
def test_inventory_name_resolves_to_address_with_known_server(value, meant):
    assert replaced(value) == meant


@pytest.mark.parametrize("value", [None, "", [], "other 7", "a/24", "redis://:secret@a:7", ","])
def test_value_that_is_not_inventory_name_is_unchanged(value):
    assert replaced(value) is value


def test_inventory_name_already_valid_as_server_host_is_not_replaced():
    assert replaced("in-dns", servers=("in-dns", "10.0.0.2")) == "in-dns"
    assert replaced("service", servers=("service", "10.0.0.1")) == "service"
    assert replaced("in-dns:7", servers=(), dns=("in-dns",)) == "in-dns:7", "a server that is yet to be attached"
    assert replaced("in-dns", dns=("in-dns",)) == "10.0.0.2", "DNS leads to another network"


def test_inventory_names_round_trip_through_text_serialization():
    assert InventoryNames.from_text(NAMES.as_text()) == NAMES


def options(names, dns, announced=(), **given):
    class Pool(FakePool):
        def ip_addresses(self, host):
            return tuple(dns.get(host, host).split())

    world = World()
    params = {**{name: rules.get("default") for name, rules in CONNECTION.items()}, **given}
    return with_addresses(params, InventoryNames(names, {}, dict(announced)), lambda it: Pool(world, it.sentinels))


@pytest.mark.parametrize("master_name", [NAME, None])
def test_host_with_several_addresses_resolves_to_address_known_to_sentinels(master_name):
    names = {"watch": [L0.host], "old": ["203.0.113.9", OM.host], "next": [OM.host]}
    given = {"sentinels": [f"watch:{L0.port}"], "avoid": ["old"], "target": "next", "master_name": master_name}
    found = options(names, {"next": S.host, "old": "203.0.113.9"}, **given)
    assert (found["sentinels"], found["avoid"], found["target"]) == ([str(L0)], [OM.host], "next")


@pytest.mark.parametrize("option", ["hosts", "avoid", "prefer"])
@pytest.mark.parametrize(
    ("announced", "dns", "meant"),
    [
        ([OM.host, "203.0.113.9", R.host], {}, [OM.host, R.host]),
        ([OM.host, R.host], {"two": R.host}, ["two", OM.host]),
        ([OM.host, R.host], {"two": f"2001:db8::1 {OM.host} {R.host}"}, ["two"]),
        ([OM.host], {}, [OM.host]),
    ],
    ids=["a list", "DNS has one", "DNS has all", "ansible_host is another host's"],
)
def test_host_option_expands_inventory_name_to_all_addresses_with_servers(option, announced, dns, meant):
    given = {"sentinels": [str(L0)], option: ["two"]}
    assert options({"two": [*announced, S.host]}, dns, {"two": announced}, **given)[option] == meant


def test_target_on_multi_address_host_resolves_to_single_address():
    names = {"two": [OM.host, R.host]}
    assert (
        options(names, {"two": f"2001:db8::1 {OM.host}"}, names, sentinels=[str(L0)], target="two")["target"] == OM.host
    )


def test_sentinel_name_resolves_to_address_listed_by_peers_when_dns_differs():
    class Pool(FakePool):
        def ip_addresses(self, host):
            return ("127.0.1.1" if host == "own" else host,)

        def sentinel(self, address):
            return super().sentinel(L0 if address.host == "own" else address)

    world = World()
    params = {
        **{name: rules.get("default") for name, rules in CONNECTION.items()},
        "sentinels": [f"own:{L0.port}", str(L1)],
    }
    found = with_addresses(params, InventoryNames({"own": [L0.host]}), lambda given: Pool(world, given.sentinels))
    assert found["sentinels"] == [str(L0), str(L1)]
