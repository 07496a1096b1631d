# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which server an operator means by a name of the inventory."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._common.host_match import as_listed, host_addresses

HOSTS = {"a": ["10.0.0.1", "a"], "b": ["10.0.0.1", "b"], "six": ["2001:db8::1", "six"]}
SERVERS = ["10.0.0.1:1", "10.0.0.1:2", "b:2", "[2001:db8::1]:1"]


@pytest.mark.parametrize(
    ("named", "meant"),
    [("a:2", "10.0.0.1:2"), ("b:2", "b:2"), ("six:1", "[2001:db8::1]:1"), ("a:3", "a:3"), ("c:1", "c:1"), ("", "")],
)
def test_inventory_name_maps_to_server_address_as_listed_by_sentinel(named, meant):
    assert as_listed(named, SERVERS, HOSTS) == meant


def test_addresses_are_read_only_for_requested_inventory_hosts():
    assert host_addresses({"a": {"ansible_host": "10.0.0.1"}, "b": None}, ["a:1", "c:1"]) == {"a": HOSTS["a"]}


@pytest.mark.parametrize("servers", [None, ["b:1"]])
def test_redis_ha_address_wins_over_a_port_forward_on_another_host(servers) -> None:
    hostvars = {"a": {"ansible_host": "10.0.0.1"}, "b": {"ansible_host": "10.0.0.1", "redis_ha_address": "10.0.0.2"}}
    assert as_listed("b:1", ["10.0.0.1:1", "10.0.0.2:1"], host_addresses(hostvars, servers)) == "10.0.0.2:1"
    assert host_addresses(hostvars) == {"a": ["10.0.0.1", "a"], "b": ["10.0.0.2", "b"]}
