# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which addresses an inventory name stands for in an option about whole hosts."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._input.inventory_names import Evidence, InventoryNames
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.inventory import Inventory
from unit.inventory import NoTemplates

NODE, SENTINEL = "192.0.2.1", "192.0.2.11"


@pytest.mark.parametrize(
    ("port", "other", "meant"),
    [
        (2222, {"ansible_host": NODE}, [SENTINEL]),
        (2222, {"ansible_host": NODE, "ansible_port": 2222}, [SENTINEL, NODE]),
        (2222, {"ansible_host": "192.0.2.2"}, [SENTINEL, NODE]),
        (None, {"ansible_host": NODE, "ansible_port": 2222}, [SENTINEL, NODE]),
    ],
)
def test_a_name_does_not_cover_the_node_on_a_host_that_forwards_its_ssh_port(port, other, meant) -> None:
    hosts = {"witness": {"ansible_host": NODE, "ansible_port": port, "redis_ha_address": SENTINEL}, "other": other}
    inventory = Inventory({"hostvars": SimpleNamespace(raw_get=hosts.get), "groups": {"all": list(hosts)}})
    names = InventoryNames.from_text(inventory.names({"witness"}, NoTemplates(), pytest.fail).as_text())
    evidence = Evidence(lambda it: it.host in (NODE, SENTINEL), bool, lambda host: {host}, lambda it: it.host == NODE)
    assert names.replaced(["witness"], evidence) == meant
