# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A green maintenance has restarted every server once, whatever runs it, or says which it has not. No restart hangs."""

from __future__ import annotations

import re

import pytest

from lab.hosts.commands import wait_until
from lab.hosts.layouts import INSTANCES, OWN_UNITS
from lab.hosts.site import Site

pytestmark = pytest.mark.timeout(1500)

ROLLING = "redis_ha.sentinel.rolling_maintenance"
ONLY_B = {"rolling_hosts": "redis-b"}
EACH_ONCE = {("redis-b", 6379): 1, ("redis-b", 26379): 1}
# The hosts have no setfacl. This is what `setfacl -m u:redis:rwx` stores for a folder with the mode 755.
GRANT_BY_ACL = """
import os, pwd, struct
entries = (1, 7, -1), (2, 7, pwd.getpwnam('redis').pw_uid), (4, 5, -1), (16, 7, -1), (32, 5, -1)
acl = struct.pack('<i', 2) + b''.join(struct.pack('<HHi', *it) for it in entries)
os.setxattr('/etc/redis', 'system.posix_acl_access', acl)
"""


def roll(site, tasks, check=False, **given):
    return site.run(ROLLING, {"rolling_maintenance_tasks": tasks, **given}, check=check)


def plan_of(run):
    return "\n".join(run.result("Show the order of the hosts")["msg"])


def starts_since(site, before):
    """How often each server that runs now has started since. One that did not run before is an error."""
    return {key: count for key, now in site.processes().items() if (count := now.starts - before[key].starts)}


def test_upgrade_restarts_each_instance_once_and_leaves_the_stopped_default_unit_alone(workspace):
    with Site(workspace, INSTANCES, node_config=["appendonly yes"]) as site:
        site.a.run("systemctl enable redis-server")
        before = site.processes()
        with site.write_load() as load:
            run = roll(site, "upgrade", rolling_hosts="redis-a")
        after = site.processes()
        assert (run.succeeded, load.lost) == (True, 0), run.stdout
        assert starts_since(site, before) == {key: 1 for key in before if key[0] == "redis-a"}
        assert not [key for key, now in after.items() if now.runs_deleted_program]
        assert max(now.full_resyncs - before[key].full_resyncs for key, now in after.items()) <= 1
        assert "; restarts redis-server@cache, redis-server@queue, redis-sentinel" in plan_of(run)
        assert re.search(r"Restarted, on .* build of 7\.0\.\d+: 3 servers on redis-a\.", run.stdout)
        assert [it["restarted"] for it in run.artifacts["redis_ha_rolling"]["servers"]] == [True] * 3


def test_upgrade_restarts_own_units_once_and_leaves_a_foreign_server_in_the_default_unit_alone(workspace):
    with Site(workspace, OWN_UNITS) as site:
        site.b.run("""printf 'port 6390\\nsave ""\\n' >>/etc/redis/redis.conf; systemctl start redis-server""")
        site.b.run("redis-cli -p 6390 SET theirs kept")
        # A restart of the node then restarts the Sentinel, too.
        site.b.write("/etc/systemd/system/store-watch.service.d/node.conf", "[Unit]\nRequires=store.service\n")
        site.b.run("systemctl daemon-reload")
        before = site.processes()
        run = roll(site, "upgrade", **ONLY_B)
        assert (run.succeeded, site.b.run("redis-cli -p 6390 GET theirs")) == (True, "kept"), run.stdout
        assert (starts_since(site, before), plan_of(run).count("; restarts store, store-watch")) == (EACH_ONCE, 1)


def test_node_that_is_part_of_a_oneshot_unit_restarts_once_and_is_awaited(workspace):
    with Site(workspace, OWN_UNITS, node_config=["appendonly yes"]) as site:
        oneshot = "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true\n"
        site.b.write("/etc/systemd/system/redis-server.service", oneshot)
        site.b.write("/etc/systemd/system/store.service.d/part.conf", "[Unit]\nPartOf=redis-server.service\n")
        # The node serves on while its unit is stopping, so only systemd shows that the restart has not ended.
        site.b.write("/etc/systemd/system/store.service.d/slow.conf", "[Service]\nExecStop=/bin/sleep 15\n")
        site.b.run("systemctl daemon-reload; systemctl start redis-server")
        before = site.processes()
        run = roll(site, "restart", rolling_services="redis-server", **ONLY_B)
        assert (run.succeeded, starts_since(site, before)) == (True, {("redis-b", 6379): 1}), run.stdout
        assert "waiting: store has not stopped yet" in run.stdout


def test_reboot_names_the_instance_that_is_not_enabled_and_starts_it(workspace):
    with Site(workspace, INSTANCES) as site:
        site.b.run("systemctl disable redis-server@queue")
        # Debian's own unit has failed, and is not enabled either.
        site.b.run("echo 'no-such-setting 1' >>/etc/redis/redis.conf; systemctl start redis-server", check=False)
        before = site.processes()
        run = roll(site, "reboot", rolling_stall_timeout=20, **ONLY_B)
        assert run.succeeded, run.stdout
        assert starts_since(site, before) == {key: 1 for key in before if key[0] == "redis-b"}
        assert "Warning: On redis-b, redis-server@queue may not start at boot, so the run tries to start it" in plan_of(
            run
        )
        assert site.b.run("systemctl is-enabled redis-server@queue", check=False) == "disabled"


def test_unit_that_also_runs_something_else_is_not_restarted_and_a_server_left_running_stops_the_run(workspace):
    with Site(workspace, OWN_UNITS) as site:
        site.b.run(
            "setsid -f sh -c 'echo $$ >/sys/fs/cgroup/system.slice/store.service/cgroup.procs; exec sleep 900' >/dev/null 2>&1"
        )
        wait_until(lambda: "sleep" in site.b.run("systemctl status store"), "the other process")
        assert "port 6379 (in the unit store) and nothing else" in roll(site, "restart", check=True, **ONLY_B).message

        # The plan cannot know what this service starts.
        site.b.write("/etc/systemd/system/redis-server.service", "[Service]\nExecStart=/bin/sleep 900\n")
        site.b.run("systemctl daemon-reload; systemctl start redis-server")
        before = site.processes()
        stopped = roll(site, "restart", **ONLY_B)
        assert f"{site.b.address}:6379 was not restarted" in stopped.message, stopped.stdout
        assert (stopped.artifacts["redis_ha_rolling"]["done"], starts_since(site, before)) == (
            [],
            {("redis-b", 26379): 1},
        )


@pytest.mark.ci
def test_node_on_a_full_disk_is_named_and_not_killed_and_a_slow_save_is_awaited(workspace):
    with Site(workspace, node_config=["stop-writes-on-bgsave-error no"]) as site:
        site.b.run(
            "systemctl stop redis-server; mount -t tmpfs -o size=1m,uid=redis tmpfs /var/lib/redis; "
            "systemctl start redis-server"
        )
        site.wait_until_healthy()
        site.b.run("cat /dev/zero >/var/lib/redis/filler", check=False)
        for number in range(45):
            site.command(site.a, 6379, "SET", f"key{number}", "value")
        site.command(site.b, 6379, "BGSAVE")
        wait_until(lambda: "rdb_last_bgsave_status:err" in site.command(site.b, 6379, "INFO"), "the failed save")
        before = site.processes()
        stopped = roll(site, "upgrade", **ONLY_B)
        assert f"Warning: The last save of {site.b.address}:6379 has failed" in plan_of(stopped)
        said = "redis-server has not stopped yet, and is not saving its data. /var/lib/redis has 0 MB free."
        assert (f"waiting: {said}" in stopped.stdout, said in stopped.message) == (True, True), stopped.stdout
        assert site.processes()["redis-b", 6379].pid == before["redis-b", 6379].pid

        site.b.run("rm /var/lib/redis/filler")
        # A second for each key, which is longer than a node may stand still.
        site.command(site.b, 6379, "CONFIG", "SET", "rdb-key-save-delay", "1000000")
        resumed = roll(site, "upgrade", **ONLY_B)
        assert (resumed.succeeded, "and is saving its data" in resumed.stdout) == (True, True), resumed.stdout
        assert starts_since(site, before) == EACH_ONCE


def test_former_master_in_a_folder_of_root_restarts_as_a_replica_and_gets_its_file_back(workspace):
    another_group, sticky = "chown root:root . && chmod 775 .", "chown root:redis . redis.conf && chmod 3770 ."
    for_acl = "chown root:root . && chmod 755 . && chmod g-s ."
    with Site(workspace) as site:
        for host, permissions in zip(site.hosts, (another_group, sticky, for_acl), strict=True):
            host.write(
                "/etc/systemd/system/redis-sentinel.service.d/file.conf",
                "[Service]\nExecStart=\n"
                "ExecStart=/usr/bin/redis-sentinel /var/lib/redis/sentinel.conf --supervised systemd --daemonize no\n",
            )
            host.run(
                "systemctl daemon-reload; systemctl stop redis-sentinel; mv /etc/redis/sentinel.conf /var/lib/redis"
            )
            host.run(f"cd /etc/redis; {permissions}; systemctl start redis-sentinel")
        site.c.run("python3", stdin=GRANT_BY_ACL)
        site.wait_until_healthy()
        plan = plan_of(roll(site, "restart", check=True))
        lent = re.findall("(redis-.): the server may not replace .*, so the run writes its role there", plan)
        assert (sorted(lent), plan.count(": the server may not replace"), "cannot keep" in plan) == (
            ["redis-a", "redis-b"],
            2,
            False,
        ), plan

        # A switchover fails if only some nodes can write their files.
        site.c.run("chmod 755 /etc/redis")
        file = site.a.read("/etc/redis/redis.conf")
        run = roll(site, "restart", rolling_hosts="redis-a")
        assert run.succeeded, run.stdout
        since_the_restart = site.a.read("/var/log/redis/redis-server.log").rpartition("Redis is starting")[2]
        assert ("Connecting to MASTER" in since_the_restart, "REPLICAOF" in since_the_restart) == (True, False)
        assert site.a.read("/etc/redis/redis.conf") == file
        assert ("may restart as" in run.stdout, "No acknowledged write was lost" in run.stdout) == (False, True)
