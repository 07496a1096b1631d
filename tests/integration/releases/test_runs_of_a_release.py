# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A rolling maintenance of the last release is resumed by today's code, and each respects the other's lock."""

from __future__ import annotations

import signal

import pytest
from tools.surface import unpacked

from lab.checkout import CHECKOUT, COLLECTIONS
from lab.hosts.site import Site
from lab.hosts.slow_run import FAILOVER, SLOW_RUN, waiting_on_b
from lab.releases.records import LAST_COMMIT

RESTART = (
    "ansible-playbook redis_ha.sentinel.rolling_maintenance -i inventory -e rolling_maintenance_tasks=restart "
    "-e rolling_hosts=redis-a,redis-b"
)
CONFIG = "/etc/redis/redis.conf"
STAGES = {
    "before the switchover": "Move any master off",
    "with a rewritten redis.conf": "Restore redis.conf from its copy, with",
    "after the restart": "Wait until every server is back",
}


@pytest.fixture(scope="module")
def released():
    with unpacked(LAST_COMMIT) as tree:
        yield tree.parents[2]


@pytest.mark.parametrize("stage", STAGES)
def test_run_that_was_killed_on_the_master_is_resumed_with_its_edits_and_no_write_lost(workspace, released, stage):
    kill = {"LAB_KILL_AT": STAGES[stage], "LAB_KILL_COUNT": "2"}
    with Site(workspace) as site, site.write_load() as load:
        for host in (site.a, site.b):
            host.run(f"echo 'maxclients 4711' >>{CONFIG}")
        callbacks = str(CHECKOUT / "tests/lab/runners/callbacks")
        status, output = site.type(f"exec {RESTART}", collections=released, ANSIBLE_CALLBACK_PLUGINS=callbacks, **kill)
        assert status == -signal.SIGKILL, output

        status, output = site.type(RESTART)

        assert (status, "resumes the maintenance" in output) == (0, True), output
        site.wait_until_healthy()
        assert {process.starts for (host, _port), process in site.processes().items() if host == "redis-b"} == {2}
        for host in (site.a, site.b):
            assert site.command(host, 6379, "CONFIG", "GET", "maxclients")[1] == "4711"
        assert [host.run(f"ls {CONFIG}* | grep -v redis_ha_note") for host in site.hosts] == [CONFIG] * 3
    assert load.lost == 0


@pytest.mark.parametrize("holder", ["released", "today"])
def test_lock_of_either_version_refuses_the_other(workspace, released, holder):
    first, second = (released, COLLECTIONS) if holder == "released" else (COLLECTIONS, released)
    with Site(workspace) as site:
        with waiting_on_b(site, collections=first) as run:
            status, output = site.type(f"{SLOW_RUN} -e rolling_state_file=of-a-colleague.json", collections=second)
            assert (status, "another rolling maintenance is running" in output) == (2, True), output
            status, output = site.type(f"{FAILOVER} -e target=redis-b", collections=second)
            assert (status, "a rolling maintenance is working on its host" in output) == (2, True), output
        assert run.result()[0] == 0, run.result()[1]
