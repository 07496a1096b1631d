# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What release 4.0.0 has left on the hosts and in its state file still counts."""

import pytest
from integration.hosts.test_harmful_restart import append
from integration.hosts.test_site_yml import KIND, if_needed, values
from integration.hosts.test_units import ROLLING, plan_of
from integration.hosts.test_unsaved import everywhere

from bench.measure import collections_folder
from bench.rolling import FOLDERS
from lab.hosts.site import Site

pytestmark = pytest.mark.timeout(900)


def test_note_makes_no_unedited_host_due_and_a_stopped_run_is_finished(workspace):
    config = ["aof_rewrite_cpulist 0-1", "hz 1000", "user app on >pw ~* +@all -@dangerous +info"]
    with Site(workspace, node_config=config) as site, collections_folder("4af7c62b", FOLDERS) as (release, _name):
        assert site.run(ROLLING, {"rolling_maintenance_tasks": KIND}, collections=release).succeeded
        append(site.hosts, "# The note must now tell what has changed.")
        # That release has noted no default for this setting.
        everywhere(site, "CONFIG", "SET", "repl-backlog-size", "16mb")
        restarted, idle = if_needed(site, check=True)
        assert (restarted, "is due" in plan_of(idle)) == ([], False)
        assert "repl-backlog-size 16mb -> 1mb (unsaved)" in plan_of(idle)

        append(site.hosts, "tcp-backlog 600")
        append([site.c], "maxmemory-polcy allkeys-lru")
        stopped = site.run(ROLLING, {"rolling_maintenance_tasks": KIND}, collections=release)
        assert stopped.message.startswith("Stopped at redis-c"), stopped.stdout
        site.c.run("sed -i /polcy/d /etc/redis/redis.conf")
        resumed = site.run(ROLLING, {"rolling_maintenance_tasks": KIND})
        assert (resumed.succeeded, "done before: redis-b" in plan_of(resumed)) == (True, True), resumed.stdout
        assert values(site, "tcp-backlog") == ["600"] * 3
