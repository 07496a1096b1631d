# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The import behaves like any other play of a site.yml: under `--limit`, and after a host has failed."""

from __future__ import annotations

import json

import pytest
from integration.hosts.test_site_yml import FILE, KIND, run_ids, values

from lab.hosts.site import Site

pytestmark = pytest.mark.timeout(1200)
ROLLING = "redis_ha.sentinel.rolling_maintenance"


def run_site(site, limit="", failing="", **given):
    """Run a play of the user that fails on one host, the import, and a last play."""
    fail = {"ansible.builtin.fail": {}, "when": f"inventory_hostname == '{failing}'"}
    variables = {"rolling_hosts": "redis", "rolling_maintenance_tasks": KIND}
    plays = [
        {"hosts": "all", "gather_facts": False, "tasks": [fail]},
        {"ansible.builtin.import_playbook": ROLLING, "vars": variables},
        {"hosts": "web", "gather_facts": False, "tasks": [{"name": "Go on", "ansible.builtin.debug": {}}]},
    ]
    (site.project / "site.yml").write_text(json.dumps(plays))
    inventory = f"[web]\nweb-1 ansible_connection=local\n{site.inventory.read_text()}"
    return site.run("site.yml", given, inventory=inventory, options=f"--limit {limit}" if limit else "")


def restarted_since(site, before):
    return sorted({host for (host, port), run_id in run_ids(site).items() if run_id != before[host, port]})


def logins(host):
    return host.run("journalctl --no-pager -t sudo").count("COMMAND=")


def test_limit_narrows_the_hosts_unless_a_master_would_move(workspace):
    with Site(workspace) as site:
        # Nothing listens there, so the run would fail if it asked a server.
        web = run_site(site, "web", redis_ha_sentinels=f"{site.a.address}:1")
        assert (web.succeeded, "Go on" in web.tasks()) == (True, True), web.stdout
        assert web.stdout.count("has no host of rolling_hosts: redis-a, redis-b, redis-c.") == 1
        assert "no host redis-d" in run_site(site, "web", rolling_hosts="redis-d").message

        before = run_ids(site)
        idle = run_site(site, "redis-a")
        assert "Up to date, and left alone: redis-a." in idle.stdout, idle.stdout
        site.a.run(f"echo 'timeout 77' >>{FILE}")
        without_restart = run_site(site, "redis-a")
        assert (without_restart.succeeded, values(site, "timeout")) == (True, ["77", "0", "0"]), without_restart.stdout

        for host in site.hosts:
            host.run(f"echo 'tcp-backlog 300' >>{FILE}")
        assert "--limit leaves out redis-b, redis-c, but this run would move" in run_site(site, "redis-a").message
        replica = run_site(site, "web,redis-b")
        assert (replica.succeeded, restarted_since(site, before)) == (True, ["redis-b"]), replica.stdout
        assert "Outside --limit, and left alone: redis-a, redis-c." in replica.stdout


def test_host_that_has_failed_earlier_refuses_the_run_before_any_change(workspace):
    with Site(workspace) as site:
        before, history = run_ids(site), site.project / "history.jsonl"
        for line, failing, limit in (("timeout 77", site.b, ""), ("tcp-backlog 300", site.a, "redis")):
            for host in site.hosts:
                host.run(f"echo '{line}' >>{FILE}")
            earlier_logins = logins(failing)
            run = run_site(site, limit, failing.name, rolling_history_file=str(history))
            assert run.message.startswith(f"{failing.name} has failed or become unreachable earlier"), run.stdout
            assert ("--limit" in run.message, logins(failing)) == (False, earlier_logins)
            assert (restarted_since(site, before), values(site, "timeout")) == ([], ["0"] * 3)
        assert logins(site.c) > 0
        assert [json.loads(line)["stage"] for line in history.read_text().splitlines()] == ["plan", "plan"]
