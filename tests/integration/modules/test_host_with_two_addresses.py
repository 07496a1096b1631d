# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""An inventory host whose `redis_ha_address` has only its Sentinel, and whose `ansible_host` has its node."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._input.inventory_names import (
    INVENTORY_VARIABLE,
    InventoryNames,
)

from lab.releases.deployments import HOSTS, SECOND_ADDRESS, sentinel_on_a_second_address
from lab.runners.modules import run_module


@pytest.mark.ci
def test_drain_by_inventory_name_works_when_node_and_sentinel_use_different_addresses() -> None:
    names = InventoryNames({"redis1": [SECOND_ADDRESS, HOSTS[0]]}, announced={"redis1": [SECOND_ADDRESS]})
    with sentinel_on_a_second_address() as deployment:
        given = {"sentinels": deployment.sentinel_addresses, "hosts": ["redis1"]}
        result = run_module("drain", environment={INVENTORY_VARIABLE: names.as_text()}, **given)
        assert (result.get("failed", False), deployment.master().host) == (False, HOSTS[1]), result
