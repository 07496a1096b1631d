# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A template owns the files of Debian's packages, and a rolling restart applies its changes. The inventory plugin finds the hosts."""

from __future__ import annotations

import json

from lab.hosts.image import USER
from lab.hosts.site import Site
from lab.machine_load import slowdown_factor

TEMPLATE = """
logfile /var/log/redis/redis-server.log
dir /var/lib/redis
bind 0.0.0.0
protected-mode no
repl-diskless-sync-delay 0
maxmemory {maxmemory}
io-threads {io_threads}
"""
RESTART = "ansible-playbook redis_ha.sentinel.rolling_maintenance -i sentinel.yml -e @restart.json"


def apply_template(site: Site, maxmemory: int, io_threads: int) -> None:
    """Write files that the nodes cannot write, and that always name the first master."""
    for host in site.hosts:
        follows = "" if host is site.a else f"replicaof {site.a.address} 6379\n"
        text = TEMPLATE.format(maxmemory=maxmemory, io_threads=io_threads) + follows
        host.run("install -o root -g redis -m 640 /dev/stdin /etc/redis/redis.conf", stdin=text)


def write_project(site: Site) -> None:
    login = {
        "ansible_user": USER,
        "ansible_ssh_private_key_file": str(site.network.key),
        "ansible_ssh_common_args": f"-F {site.network.ssh_config}",
        "ansible_python_interpreter": "/usr/bin/python3",
    }
    # The host of this Sentinel is taken away, too.
    sentinels = site.sentinel_addresses[:1]
    source = {
        "plugin": "redis_ha.sentinel.sentinel",
        "sentinels": sentinels,
        "compose": {name: repr(value) for name, value in login.items()},
    }
    variables = {"sentinels": sentinels, "rolling_maintenance_tasks": "restart", "rolling_poll_interval": 0.5}
    (site.project / "sentinel.yml").write_text(json.dumps(source))
    (site.project / "restart.json").write_text(json.dumps(variables))


def test_rolling_restart_applies_a_template_twice_although_it_names_a_former_master(workspace):
    with Site(workspace) as site:
        write_project(site)
        with site.write_load() as load:
            for maxmemory, io_threads in ((200_000_000, 2), (300_000_000, 1)):
                # The first round moves the master off `a`. Then the template is wrong about both hosts.
                hosts = dict.fromkeys((site.a, site.master()))
                apply_template(site, maxmemory, io_threads)

                status, output = site.type(f"{RESTART} -e rolling_hosts={','.join(it.address for it in hosts)}")

                assert status == 0, output
                for host in hosts:
                    running = [site.command(host, 6379, "CONFIG", "GET", it)[1] for it in ("maxmemory", "io-threads")]
                    assert running == [str(maxmemory), str(io_threads)], host
                for host in site.hosts:
                    files = set(host.run("ls /etc/redis").split()) - {"sentinel.conf.redis_ha_note"}
                    assert files == {"redis.conf", "redis.conf.redis_ha_note", "sentinel.conf"}, "no copy is left"

    recording = load.recordings["mymaster"]
    assert (recording.writes_lost, recording.denied_but_present, recording.timed_out) == (0, 0, False)
    assert recording.resynchronizations.unread == ()
    assert recording.longest_gap_s < 4 * slowdown_factor()
