# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Today's code finishes a run of the last release, respects its lock, and runs its example."""

from __future__ import annotations

import shutil
import signal
from concurrent.futures import ThreadPoolExecutor
from functools import partial

import pytest
from integration.roles import test_own_play_killed as own
from tools.surface import unpacked

from lab import Deployment
from lab.checkout import CHECKOUT, COLLECTIONS
from lab.hosts.commands import wait_until
from lab.hosts.image import VALKEY_ON_DEBIAN_13
from lab.hosts.network import Network
from lab.hosts.site import Site
from lab.hosts.slow_run import FAILOVER, SLOW_RUN, waiting_on_b
from lab.releases.records import LAST_COMMIT
from lab.runners.kill import kill_with_descendants
from lab.runners.playbooks import Workspace
from lab.servers.files import left_behind
from lab.sites.example_site import ExampleSite

RESTART = (
    "ansible-playbook redis_ha.sentinel.rolling_maintenance -i inventory -e rolling_maintenance_tasks=restart "
    "-e rolling_hosts=redis-a,redis-b"
)
CONFIG = "/etc/redis/redis.conf"
HOLDING_SYNC = """\
#!/bin/sh
touch /tmp/held
while [ -e /tmp/held ]; do sleep 0.1; done
kill -KILL 0
"""
"""Holds the script that is about to restore redis.conf, and then ends it."""


@pytest.fixture(scope="module")
def released():
    with unpacked(LAST_COMMIT) as tree:
        yield tree.parents[2]


def kill_at_second_task(name, site, released):
    callbacks = str(CHECKOUT / "tests/lab/runners/callbacks")
    kill = {"LAB_KILL_AT": name, "LAB_KILL_COUNT": "2", "ANSIBLE_CALLBACK_PLUGINS": callbacks}
    status, output = site.type(f"exec {RESTART}", collections=released, **kill)
    assert status == -signal.SIGKILL, output


def kill_before_the_file_is_restored(site, released):
    site.a.write("/usr/local/bin/sync", HOLDING_SYNC, mode=0o755)
    with ThreadPoolExecutor(1) as threads:
        run = threads.submit(site.type, f"echo $$ >pid && exec {RESTART}", collections=released)
        wait_until(lambda: run.done() or site.a.run("ls /tmp/held", check=False), "the restore", timeout_s=300)
        assert not run.done(), run.result()[1]
        kill_with_descendants(int((site.project / "pid").read_text()))
    site.a.run("rm /usr/local/bin/sync /tmp/held")
    assert site.a.run(f"grep -c 'maxclients 4711' {CONFIG} {CONFIG}.redis_ha_copy").split() == [
        f"{CONFIG}:0",
        f"{CONFIG}.redis_ha_copy:1",
    ]


KILLS = {
    "before the switchover": partial(kill_at_second_task, "Check that the deployment can do without the host"),
    "with a rewritten redis.conf": kill_before_the_file_is_restored,
    "after the restart": partial(kill_at_second_task, "Wait until every server is back"),
}


@pytest.mark.parametrize("stage", KILLS)
def test_run_that_was_killed_on_the_master_is_resumed_with_its_edits_and_no_write_lost(workspace, released, stage):
    with Site(workspace) as site, site.write_load() as load:
        for host in (site.a, site.b):
            host.run(f"echo 'maxclients 4711' >>{CONFIG}")
        KILLS[stage](site, released)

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


def test_own_play_that_was_killed_in_its_switchover_is_finished_with_its_edits_and_no_mark_left(released):
    with Workspace() as workspace, Deployment(host=own.HOSTS, down_after_ms=120_000) as deployment:
        deployment.ask_every_second()
        nodes, old = deployment.nodes(), deployment.master()
        own.write_site(workspace, deployment)
        for node in nodes:
            node.config_path.write_text(f"{node.config_path.read_text()}\ntimeout 4711\n")
        home = {"ANSIBLE_HOME": str(workspace.folder / "ansible")}
        marks = workspace.folder / "ansible/redis_ha_copies"
        with own.start_play(workspace, old, ANSIBLE_COLLECTIONS_PATH=str(released), PYTHONPATH="", **home) as process:
            own.wait_while(lambda: own.is_unmoved(old), process)
            kill_with_descendants(process.pid)
        assert len(list(marks.iterdir())) == len(nodes)

        with own.start_play(workspace, old, **home) as rerun:
            assert rerun.wait() == 0

        deployment.wait_ready()
        assert [own.saved_master(it) for it in nodes] == [deployment.master().address] * 3
        assert ["\ntimeout 4711\n" in it.config_path.read_text() for it in nodes] == [True] * 3
        assert (left_behind(deployment.folder), list(marks.iterdir())) == ([], [])


@pytest.mark.timeout(1800)
def test_copy_of_the_releases_example_still_works_and_todays_example_then_restarts_nothing(released):
    hosts = ("redis-1", "redis-2", "redis-3")
    with Workspace() as workspace, Network(VALKEY_ON_DEBIAN_13) as network:
        site = ExampleSite(workspace, network, hosts, hosts, is_secure=False)

        def take_plays(tree):
            left_out = shutil.ignore_patterns("inventory")
            shutil.copytree(tree / "examples", site.folder, ignore=left_out, dirs_exist_ok=True)

        take_plays(released / "ansible_collections/redis_ha/sentinel")
        with site.writer():
            site.play("configure.yml")
        assert site.running("maxmemory") == {str(2**30)}
        before = site.processes()
        take_plays(CHECKOUT)
        site.play("configure.yml")
        assert site.processes() == before
