# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The search for the hosts that a limit leaves out asks DNS only as far as that can help."""

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._action import beyond_limit
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.inventory import Inventory

MOVED = {"outcome": "switched", "old_master": "192.0.2.1:6379", "new_master": "192.0.2.2:6379"}
VARIABLES = {
    beyond_limit.ON_THE_CONTROLLER: True,
    beyond_limit.SELECTION: {"limit": ["db1"]},
    "groups": {"all": ["db1", "db2", "web"], "redis": ["db1", "db2"]},
    "hostvars": {},
}


@pytest.mark.parametrize(
    ("known", "wanted"), [({}, {"db1"}), ({"db1": ["192.0.2.1"], "db2": ["192.0.2.2"]}, {"db1", "db2"})]
)
def test_hosts_outside_the_limit_are_looked_up_only_if_dns_knows_the_selected_one(known, wanted, monkeypatch):
    asked = set()

    def look_up(names):
        asked.update(names)
        return {name: known[name] for name in names if name in known}

    monkeypatch.setattr(beyond_limit, "look_up", look_up)
    monkeypatch.setattr(Inventory, "addresses", lambda *_: [])
    _result, warning = beyond_limit.with_limit_warning(MOVED, VARIABLES, None)
    assert (asked, "db2" in warning) == (wanted, bool(known))
