# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A restart that would do harm is refused with every server untouched, and a harmless value stops nothing."""

import re

import pytest
import redis
from integration.hosts.test_own_play_files import FILE, setting
from integration.hosts.test_site_yml import if_needed, run_ids, sentinel_fails_over, values
from integration.hosts.test_units import ONLY_B, plan_of, roll
from integration.hosts.test_unsaved import everywhere, logs_in

from lab.hosts.layouts import VALKEY
from lab.hosts.site import Site

pytestmark = pytest.mark.timeout(1200)
SECRET = "Zq8vK2mPx7wY"


def refusal(site, kind="restart", check=True, **given):
    """Return the message of a run that has been refused, and has left every server and its priority alone."""
    before = run_ids(site), values(site, "replica-priority"), site.master()
    run = roll(site, kind, check=check, **given)
    assert (run.succeeded, (run_ids(site), values(site, "replica-priority"), site.master())) == (False, before), (
        run.stdout
    )
    assert run.message.endswith("Nothing was done."), run.stdout
    assert SECRET[3:9] not in run.stdout
    return run.message


def append(hosts, *lines, file=FILE):
    for host in hosts:
        host.write(file, "\n".join([host.read(file), *lines, ""]))


def drop_last_line(hosts):
    for host in hosts:
        host.run(f"sed -i '$d' {FILE}")


@pytest.mark.ci
def test_memory_limit_that_only_the_master_has_is_refused_until_the_files_have_the_printed_line(workspace):
    with Site(workspace, node_config=["maxmemory 20mb", "maxmemory-policy allkeys-lru"]) as site:
        site.command(site.a, 6379, "CONFIG", "SET", "maxmemory", "100mb")
        for host in (site.a, site.b):
            host.run("sed -i 's/milliseconds mymaster 10000/milliseconds mymaster 17000/' /etc/redis/sentinel.conf")
        hosts = {"rolling_hosts": "redis-a,redis-b"}

        said = refusal(site, check=False, **hosts)

        assert said.startswith("On redis-a, a restart would change maxmemory 100mb -> 20mb (unsaved): keys would be")
        append(site.hosts, *re.findall(r"'(max.*?)'", said))
        done = roll(site, "restart", **hosts)
        assert done.succeeded, done.stdout
        assert values(site, "maxmemory")[:2] == [str(100 * 2**20)] * 2
        assert f"Changed, on {site.b.address}:6379" in done.stdout
        views = [site.command(host, 26379, "SENTINEL", "MASTER", "mymaster") for host in (site.a, site.b)]
        assert [view[view.index("down-after-milliseconds") + 1] for view in views] == ["17000"] * 2


def test_limit_or_policy_of_a_cache_is_not_dropped_without_consent_even_if_that_may_be_an_edit(workspace):
    with Site(workspace, node_config=["maxmemory-policy allkeys-lru"]) as site:
        everywhere(site, "CONFIG", "SET", "maxmemory", "50mb")
        assert "redis-c, a restart would change maxmemory 50mb -> 0 (unsaved): the cache would grow" in refusal(site)

        sentinel_fails_over(site)
        everywhere(site, "CONFIG", "SET", "maxmemory", "200mb", "maxmemory-policy", "noeviction")
        said = refusal(site, check=False)
        assert "'maxmemory 200mb', 'maxmemory-policy noeviction'" in said
        assert ("cannot tell your edit" in said, "add takeover_settings to waivers" in said) == (True, True)
        replica = next(host for host in site.hosts if host is not site.master())
        assert roll(site, "restart", waivers="takeover_settings", rolling_hosts=replica.name).succeeded
        assert setting(site, replica, "maxmemory-policy") == "allkeys-lru"


def test_harmless_values_are_named_and_stop_nothing(workspace):
    with Site(workspace, node_config=["protected-mode yes"], password=SECRET) as site:
        logins = {"redis_ha_redis_password": SECRET, "redis_ha_sentinel_password": SECRET}
        site.command(site.a, 6379, "CONFIG", "SET", "notify-keyspace-events", "Egx")
        site.command(site.b, 6379, "CONFIG", "SET", "timeout", "600")
        everywhere(site, "CONFIG", "SET", "protected-mode", "no", "stop-writes-on-bgsave-error", "no")
        everywhere(site, "CONFIG", "SET", "repl-backlog-size", "16mb", "slowlog-max-len", "500")
        with redis.Redis(site.a.address, password=SECRET).pubsub() as subscriber:
            subscriber.subscribe("__keyevent@0__:expired")
            assert subscriber.get_message(timeout=10)
            assert "'notify-keyspace-events Egx'" in refusal(site, **logins)
        append([site.b], "replica-priority 0")

        done = roll(site, "restart", rolling_give_back=True, rolling_hosts="redis-a,redis-b", **logins)

        assert (done.succeeded, site.master()) == (True, site.a), done.stdout
        for name in ("notify-keyspace-events", "timeout", "protected-mode", "repl-backlog-size"):
            assert f"{name} " in plan_of(done)
        assert "now has replica-priority 0" in done.stdout


def test_file_with_which_a_node_would_not_start_or_not_follow_is_refused(workspace):
    with Site(workspace, password=SECRET) as site:
        logins = {"redis_ha_redis_password": SECRET, "redis_ha_sentinel_password": SECRET}
        append(site.hosts, "maxmemory-polcy allkeys-lru")
        said = refusal(site, "restart_if_needed", check=False, **ONLY_B, **logins)
        assert re.search(
            rf"On redis-b.*, the node would not start: {FILE}, line \d+ \(maxmemory-polcy\): the server says .Bad directive",
            said,
        )
        said = refusal(site, "restart_if_needed", **logins)
        assert ("redis-a" in said, "redis-c" in said, "restart none" in said, "broken_config" in said) == (True,) * 4
        assert roll(site, "restart", check=True, waivers="broken_config", **logins).succeeded
        drop_last_line(site.hosts)

        append([site.a], "logfile /var/log/redis.log")
        append([site.b], f"requirepas {SECRET}")
        site.c.run(f"chown root: {FILE}")
        said = refusal(site, **logins)
        assert ("may not write to it" in said, "Bad directive" in said, "may not read it" in said) == (True,) * 3
        drop_last_line([site.a, site.b])
        site.c.run(f"chown redis: {FILE}")

        append(site.hosts, f"replica-announce-ip {site.a.address}")
        assert f"would announce the same address and port as {site.a.address}:6379" in refusal(site, **logins)
        drop_last_line(site.hosts)

        append(site.hosts, f"requirepass new-{SECRET}", f"masterauth new-{SECRET}")
        said = refusal(site, **logins)
        assert "On redis-b, redis-c, a restart would cut the node off" in said
        assert "configuration.md#change-the-password" in said
        said = refusal(site, **{**logins, "redis_ha_redis_password": f"new-{SECRET}"})
        assert "no unit of systemd" not in said


def test_summary_says_that_a_new_requirepass_has_no_effect(workspace):
    with Site(workspace) as site:
        site.command(site.b, 6379, "CONFIG", "REWRITE")
        append([site.b], f"requirepass {SECRET}")
        append([site.b], f"requirepass {SECRET}", file="/etc/redis/sentinel.conf")
        done = roll(site, "restart", **ONLY_B)
        assert done.succeeded, done.stdout
        for name in ("redis.conf", "sentinel.conf"):
            assert (
                f"Note: On redis-b, requirepass in {name} has no effect, because the line 'user default'" in done.stdout
            )


def test_revoked_user_does_not_return_and_a_new_line_is_an_edit(workspace):
    with Site(workspace) as site:
        for host in site.hosts:
            host.write("/etc/redis/users.acl", "user old on >gone ~* +@all\n", owner="redis")
        append(site.hosts, "aclfile /etc/redis/users.acl")
        assert roll(site, "restart").succeeded
        everywhere(site, "ACL", "DELUSER", "old")

        said = refusal(site, check=False)

        assert "a login that was revoked would work again" in said
        assert ("send each node ACL SAVE" in said, "add takeover_users to waivers" in said) == (True, True)
        everywhere(site, "ACL", "SAVE")
        append([site.b], "user new on >fresh ~* +@all", file="/etc/redis/users.acl")
        assert roll(site, "restart", **ONLY_B).succeeded
        assert (logs_in(site.b, "old", "gone"), logs_in(site.b, "new", "fresh")) == (False, True)


def test_resumed_run_starts_its_stopped_node_before_it_judges_the_others(workspace):
    with Site(workspace) as site:
        append(site.hosts, "maxmemory-polcy allkeys-lru")
        stopped = roll(site, "restart", waivers="broken_config")
        assert stopped.message.startswith("Stopped at redis-b"), stopped.stdout
        site.b.run(f"sed -i /polcy/d {FILE}")

        resumed = roll(site, "restart")

        assert resumed.message.startswith("Stopped at redis-c, in the checks before its maintenance"), resumed.stdout
        assert re.findall(r"On (\S+), the node would not start", resumed.message) == ["redis-a", "redis-c"]
        site.wait_until_healthy()


def test_save_lines_after_an_include_make_no_host_due_and_survive_the_restart(workspace):
    with Site(workspace, node_config=["include /dev/null"]) as site:
        points = values(site, "save")
        assert if_needed(site)[0] == []
        sentinel_fails_over(site)
        assert if_needed(site)[0] == []
        master = site.master()
        done = roll(site, "restart", rolling_hosts=master.name)
        assert (done.succeeded, values(site, "save")) == (True, points), done.stdout
        assert master.run(f"stat -c %U {FILE}") == "redis"


def test_other_unit_that_is_enabled_without_a_reload_makes_no_host_due_but_an_own_drop_in_does(workspace):
    with Site(workspace, VALKEY) as site:
        for host in site.hosts:
            host.write(
                "/etc/systemd/system/other.service",
                "[Service]\nExecStart=true\n[Install]\nWantedBy=multi-user.target\n",
            )
            host.run("systemctl enable --no-reload other")
        assert "yes" in site.a.run("systemctl show -p NeedDaemonReload valkey-server")
        site.b.write("/run/systemd/system/valkey-server.service.d/own.conf", "[Service]\nLimitNOFILE=20000\n")
        assert if_needed(site)[0] == ["redis-b"]


def test_nightly_run_repeats_no_finished_host_while_the_master_cannot_move(workspace):
    with Site(workspace) as site:
        append(site.hosts, "tcp-backlog 600")
        for host in (site.b, site.c):
            append([host], "databases 2")
        with redis.Redis(site.a.address, db=5) as application:
            application.ping()
            assert not roll(site, "restart_if_needed", waivers="fit_replicas").succeeded
            before = run_ids(site)
            assert not roll(site, "restart_if_needed").succeeded
        assert run_ids(site) == before
