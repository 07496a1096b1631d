# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A site.yml with the user's own role, as docs/guides/configuration.md prints it, restarts only the hosts that need it."""

from __future__ import annotations

import json
from contextlib import suppress

import pytest
import redis
from integration.hosts.test_second_master import no_write_is_lost
from integration.hosts.test_units import plan_of, roll

from lab.hosts.commands import wait_until
from lab.hosts.container_site import DOCKER_WITH_PORTS, NODE, QUADLETS, ContainerSite
from lab.hosts.layouts import VALKEY
from lab.hosts.site import Site
from lab.runners.manual_pages import code_blocks

pytestmark = pytest.mark.timeout(1200)
KIND, FILE = "restart_if_needed", "/etc/redis/redis.conf"
GROUP_VARS, SITE_YML, COMMAND = (
    it.text for it in code_blocks() if it.page == "docs/guides/configuration.md" and it.language != "text"
)
TEMPLATE = """
bind 0.0.0.0
protected-mode no
dir /var/lib/redis
logfile /var/log/redis/redis-server.log
repl-diskless-sync-delay 0
user app on >secret allkeys +@read +@write
"""


def write_site(site, *lines):
    """Write the page's files, and a role as people have it, with these further lines in its template."""
    owner = {"owner": "redis", "group": "redis", "mode": "0640"}
    task = {"template": {"src": "redis.conf.j2", "dest": FILE, **owner}, "notify": "restart redis"}
    handler = {"name": "restart redis", "service": {"name": "redis-server", "state": "restarted"}}
    files = {
        "roles/my_redis/tasks/main.yml": json.dumps([task]),
        "roles/my_redis/handlers/main.yml": json.dumps([handler]),
        "roles/my_redis/templates/redis.conf.j2": "\n".join([TEMPLATE, *lines, "{{ replicaof_line }}\n"]),
        "group_vars/redis.yml": site.with_own_addresses(GROUP_VARS),
        "site.yml": SITE_YML.replace("redis_nodes", "redis"),
    }
    for name, text in files.items():
        (site.project / name).parent.mkdir(parents=True, exist_ok=True)
        (site.project / name).write_text(text)


def run_site(site, *lines, more=""):
    """Run the page's command. Return the hosts that have restarted, and the run."""
    write_site(site, *lines)
    return restarted_by(site, lambda: site.run_typed(f"{COMMAND.strip()} {more}"))


def run_ids(site):
    texts = {(it.name, port): site.command(it, port, "INFO", "server") for it in site.hosts for port in (6379, 26379)}
    return {key: text.partition("run_id:")[2][:40] for key, text in texts.items()}


def restarted_by(site, start):
    before = run_ids(site)
    run = start()
    assert run.succeeded, run.stdout
    return sorted({host for (host, port), it in run_ids(site).items() if it != before[host, port]}), run


def if_needed(site, **given):
    return restarted_by(site, lambda: roll(site, KIND, **given))


def values(site, name):
    return [site.command(host, 6379, "CONFIG", "GET", name)[1] for host in site.hosts]


def sentinel_fails_over(site):
    old = site.master()
    site.command(site.b, 26379, "SENTINEL", "FAILOVER", "mymaster")

    def is_demoted():
        # Sentinel closes every connection of the node that it demotes.
        with suppress(redis.ConnectionError):
            return site.command(old, 6379, "ROLE")[0] == "slave"
        return False

    wait_until(is_demoted, "Sentinel's failover")
    site.wait_until_healthy()


@pytest.mark.ci
def test_recipe_applies_a_setting_to_rewritten_files_and_restarts_nothing_later(workspace):
    with Site(workspace) as site:
        for host in site.hosts:
            site.command(host, 6379, "CONFIG", "REWRITE")
        with no_write_is_lost(site):
            restarted, run = run_site(site, "maxmemory 200mb", "appendonly yes")
        assert (len(restarted), values(site, "maxmemory")) == (3, [str(200 * 2**20)] * 3)
        assert run.stdout.count("turns on its append-only file") == 3
        assert all("DB loaded from append only file" in it.read("/var/log/redis/redis-server.log") for it in site.hosts)

        sentinel_fails_over(site)
        master = site.master()
        site.command(master, 6379, "CONFIG", "SET", "timeout", "5000")
        restarted, run = run_site(site, "# a comment", "AppendOnly YES", "maxmemory 209715200")
        assert (restarted, site.master(), "replicaof" in master.read(FILE)) == ([], master, False), run.stdout
        assert f"{master.name}: a restart will change timeout 5000 -> 0 (unsaved)" in plan_of(run)


def test_recipe_installs_only_on_request_follows_tags_and_writes_nothing_without_the_sentinels(workspace):
    with Site(workspace) as site:
        write_site(site, "maxmemory 100mb")
        installed = site.run_typed(f"{COMMAND.strip()} -e first_install=true")
        assert (installed.succeeded, values(site, "maxmemory")) == (True, [str(100 * 2**20)] * 3), installed.stdout
        site.wait_until_healthy()
        assert run_site(site, "maxmemory 100mb")[0] == []
        assert run_site(site, "maxmemory 200mb", more="--tags redis")[0] == []
        assert values(site, "maxmemory") == [str(200 * 2**20)] * 3

        files = [host.read(FILE) for host in site.hosts]
        for host in site.hosts:
            host.run("systemctl stop redis-sentinel")
        write_site(site, "maxmemory 300mb")
        assert not site.run_typed(COMMAND).succeeded
        assert [host.read(FILE) for host in site.hosts] == files


def test_valkey_host_is_due_for_its_unit_or_its_program_and_an_idle_run_corrects_the_roles_in_the_files(workspace):
    file, drop_in = "/etc/valkey/valkey.conf", "/etc/systemd/system/valkey-sentinel.service.d/own.conf"
    with Site(workspace, VALKEY) as site:
        assert if_needed(site)[0] == []
        site.b.write(drop_in, "[Service]\nLimitNOFILE=20000\n")
        site.b.run("systemctl daemon-reload")
        site.c.run("cd /usr/bin; it=$(readlink -f valkey-server); cp $it new; mv new $it")
        dry = plan_of(roll(site, KIND, check=True))
        restarted, run = if_needed(site)
        assert (restarted, dry) == (["redis-b", "redis-c"], plan_of(run))
        assert "redis-b: is due, because a file of a unit is newer" in dry
        assert "redis-c: is due, because a server runs a program" in dry

        site.a.run(f"echo replicaof {site.b.address} 6379 >>{file}")
        site.b.run(f"sed -i /^replicaof/d {file}")
        files = [host.read(file) for host in site.hosts]
        assert f"On redis-a, redis-b, {file} would restart" in plan_of(roll(site, KIND, check=True))
        assert [host.read(file) for host in site.hosts] == files
        assert if_needed(site)[0] == []
        assert ("\nreplicaof" in site.a.read(file), site.c.read(file)) == (False, files[2])
        assert site.b.read(file).endswith(f"\nreplicaof {site.a.address} 6379\n")


@pytest.mark.parametrize("engine", [DOCKER_WITH_PORTS, QUADLETS], ids=["Docker", "Quadlets"])
def test_container_with_a_mounted_folder_restarts_once_for_an_edit(workspace, engine):
    with ContainerSite(workspace, engine) as site:
        site.a.run(f"echo 'maxclients 777' >>{NODE.config_file}")
        with no_write_is_lost(site):
            assert (if_needed(site)[0], values(site, "maxclients")[0]) == (["redis-a"], "777")
        sentinel_fails_over(site)
        assert if_needed(site)[0] == []
