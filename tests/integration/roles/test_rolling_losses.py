# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A rolling maintenance stops at the first host that has lost what the deployment needs, and its remedies work."""

from __future__ import annotations

import hashlib

import pytest
from integration.roles.test_rolling_keeps import HOSTS, site_of

from lab.servers.replica_priority import priority

pytestmark = pytest.mark.timeout(1200)
APP = ("ACL", "SETUSER", "app", "on", ">app-secret", "allkeys", "+@all")
REPLICAS = {"rolling_hosts": "redis-2,redis-3"}


def test_lost_slaveof_and_lost_user_of_a_sentinel_stop_also_the_resumed_run_until_they_are_back(workspace, tmp_path):
    hardening = 'rename-command SLAVEOF ""\nrename-command KEYS ""\n'
    with site_of(workspace, tmp_path) as site:
        site.deployment.master().command("KEYS", "*")
        for node in site.nodes:
            node.config_path.write_text(node.config_path.read_text() + hardening)
        for sentinel in site.deployment.sentinels:
            sentinel.command(*APP)
        stopped = site.roll(**REPLICAS)
        assert stopped.message.startswith("Stopped at redis-2, after its maintenance"), stopped.stdout
        assert ("knows SLAVEOF, which" in stopped.message, "has lost the user app" in stopped.message) == (True, True)
        state = (tmp_path / "state.json").read_text()
        assert ('"app"' in state, hashlib.sha256(b"app-secret").hexdigest()[:8] in state) == (True, False)
        for node in site.nodes:
            node.config_path.write_text(node.config_path.read_text().replace(hardening.splitlines()[0], ""))
        again = site.roll(**REPLICAS)
        assert ("SLAVEOF" in again.message, "has lost the user app" in again.message) == (False, True), again.stdout
        for sentinel in site.deployment.sentinels:
            sentinel.command(*APP)
            sentinel.command("SENTINEL", "FLUSHCONFIG")
        resumed = site.roll(**REPLICAS)
        assert resumed.succeeded, resumed.stdout
        assert (site.restarter.restarted, set(map(priority, site.nodes))) == ([*[HOSTS[1]] * 3, HOSTS[2]], {100})
