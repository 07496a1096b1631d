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


def test_unsaved_user_stops_at_the_first_replica_although_the_master_is_not_to_move(workspace, tmp_path):
    with site_of(workspace, tmp_path) as site:
        for node in site.nodes:
            node.command(*APP)
        stopped = site.roll(**REPLICAS)
        assert ("user app" in stopped.message, site.restarter.restarted) == (True, [HOSTS[1]]), stopped.stdout


def test_tasks_that_restart_every_server_stop_the_run_at_the_first_host(workspace, tmp_path):
    with site_of(workspace, tmp_path, node_config=["appendonly yes"]) as site:
        # The master comes last. Its restart causes full resyncs, and a node ignores SIGTERM until its new file is written.
        restarts = ({"uri": {"url": f"{site.restarter.url}/{host}", "use_proxy": False}} for host in reversed(HOSTS))
        stopped = site.roll(rolling_maintenance_tasks=site.tasks("all.yml", *restarts))
        assert stopped.message.startswith("Stopped at redis-2"), stopped.stdout
        assert "restarted as a master, without a switchover" in stopped.message
        told = stopped.stdout.partition("Restarted during the turn of another host: ")[2].partition("\n")[0]
        assert [it.address in told for it in site.deployment.processes] == [
            it.host != HOSTS[1] for it in site.deployment.processes
        ]
