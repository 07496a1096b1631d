# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""While a rolling maintenance works on a host, no other command of ours makes that host's node the master."""

from __future__ import annotations

import os
import re
import signal

import pytest

from lab.hosts.commands import wait_until
from lab.hosts.site import Site
from lab.hosts.slow_run import FAILOVER, SLOW_RUN, waiting_on_b
from lab.runners.playbooks import Workspace

pytestmark = pytest.mark.timeout(900)


@pytest.fixture(scope="module")
def workspace():
    """Ansible's default. Each module is then a file in a remote folder, which ends with its task."""
    with Workspace(pipelining=False) as made:
        yield made


def assert_host_is_locked(site):
    status, output = site.type(f"{SLOW_RUN} -e rolling_state_file=of-a-colleague.json")
    assert (status, "another rolling maintenance is running" in output) == (2, True), output
    status, output = site.type(f"{FAILOVER} -e target=redis-b")
    assert (status, "a rolling maintenance is working on its host" in output) == (2, True), output


@pytest.mark.ci
def test_second_run_and_a_switchover_to_the_host_are_refused_while_the_first_lives(workspace):
    with Site(workspace, node_config=['save ""']) as site:
        site.command(site.a, 6379, "SET", "key", "kept")
        site.command(site.b, 6379, "CONFIG", "SET", "replica-priority", "1")
        with waiting_on_b(site) as first:
            assert_host_is_locked(site)
            status, output = site.type(FAILOVER)
            assert (status, site.master()) == (0, site.c), output
        assert first.result()[0] == 0, first.result()[1]
        site.wait_until_healthy()
        status, output = site.type(f"{FAILOVER} -e target=redis-b")
        assert (status, site.command(site.b, 6379, "GET", "key")) == (0, "kept"), output


def lock_connections(site):
    """Return the ids of the connections that mark the node on b as maintained."""
    return set(
        re.findall(rf"(?m)^id=(\d+) .*:rolling/\S*{site.b.address}", site.command(site.a, 6379, "CLIENT", "LIST"))
    )


@pytest.mark.ci
def test_lock_on_a_delegate_holds_while_ssh_is_slow_and_leaves_nothing_after_a_kill(workspace):
    with Site(workspace) as site, waiting_on_b(site, "-e redis_ha_delegate_to=redis-c"):
        samples = []

        def has_seen(count):
            samples.append(lock_connections(site))
            return len(set().union(*samples)) >= count

        wait_until(lambda: has_seen(2), "the first renewal")
        # A module takes four commands until it runs, and each reads this file.
        site.c.write("/home/deploy/.bashrc", "sleep 4\n", owner="deploy")
        wait_until(lambda: has_seen(len(samples[0]) + 2) and min(samples[0], key=int) not in samples[-1], "a slow one")
        assert all(samples)
        site.c.run("rm /home/deploy/.bashrc")
        # A renewal that is killed while it makes its folder cannot remove it. None is under way just after a quick one.
        count = len(set().union(*samples)) + 2
        wait_until(lambda: has_seen(count), "a quick renewal")
        os.kill(int((site.project / "pid").read_text()), signal.SIGKILL)
        wait_until(lambda: not lock_connections(site), "the lock to end", 15)
        wait_until(lambda: not site.c.run("ls /home/deploy/.ansible/tmp"), "the modules to be removed")


def test_lock_on_a_delegate_refuses_others_and_the_same_command_resumes_at_once_after_a_kill(workspace):
    more = "-e redis_ha_delegate_to=redis-c"
    with Site(workspace) as site, waiting_on_b(site, more):
        assert_host_is_locked(site)
        given = {"master_name": "mymaster", "drill": True, "expected_master": f"{site.a.address}:6379"}
        given |= {"drill_stop_command": "true", "drill_start_command": "true"}
        refused = site.run("redis_ha.sentinel.drill", given, check=True)
        assert "a rolling maintenance is working on its host" in refused.message, refused.stdout

        os.kill(int((site.project / "pid").read_text()), signal.SIGKILL)
        status, output = site.type(f"{SLOW_RUN} {more}")
        assert (status, "resumes the maintenance" in output) == (0, True), output
