# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Real hosts on which a Sentinel knows a node by a second address, or by one that only its own host can use."""

from __future__ import annotations

import contextlib
from collections.abc import Callable
from pathlib import Path
from typing import Any

import redis

from lab.hosts.commands import wait_until
from lab.hosts.host import Host
from lab.hosts.site import Site
from lab.runners.modules import PYTHON, run_module
from lab.servers.queries import NAME

NODE, SENTINEL = 6379, 26379
LOOPBACK = "127.0.0.1"


def python_on(host: Host, folder: Path) -> str:
    """Write a program that starts Python in a host's network namespace, where 127.0.0.1 is that host. Return its path."""
    pid = (host.cgroup / "init.scope/cgroup.procs").read_text().split()[0]
    python = folder / f"python-on-{host.name}"
    python.write_text(f'#!/bin/sh\nexec nsenter --target {pid} --net {PYTHON} "$@"\n')
    python.chmod(0o755)
    return str(python)


def run_on(site: Site, host: Host, module: str, **options: Any) -> dict[str, Any]:
    """Run a module as if on a host. The Sentinel of `a` is named first."""
    known = {"sentinels": site.sentinel_addresses, "master_name": NAME}
    return run_module(module, python=python_on(host, site.project), **{**known, **options})


def wait_for(condition: Callable[[], object], what: str) -> None:
    """Wait for a condition. A server that starts, or whose role changes, closes connections meanwhile."""

    def holds() -> bool:
        with contextlib.suppress(redis.ConnectionError):
            return bool(condition())
        return False

    wait_until(holds, what)


def listed_hosts(site: Site, host: Host) -> set[str]:
    """The hosts of the replicas that a Sentinel lists, and has had an answer from."""
    rows = (
        dict(zip(it[::2], it[1::2], strict=True)) for it in site.command(host, SENTINEL, "SENTINEL", "REPLICAS", NAME)
    )
    return {row["ip"] for row in rows if row["runid"]}


def followed_host(site: Site, host: Host) -> str | None:
    """The host that a node is told to follow; `None` for a master."""
    role = site.command(host, NODE, "ROLE")
    return None if role[0] == "master" else str(role[1])


def hurry_sentinel(site: Site, host: Host) -> None:
    """Let a Sentinel notice changes within a second, and convert a second master after two seconds instead of eight."""
    wait_for(
        lambda: site.command(host, SENTINEL, "SENTINEL", "DEBUG", "info-period", "500", "publish-period", "500"),
        "Sentinel",
    )


def monitor_loopback(site: Site) -> None:
    """Let the Sentinel of `a` monitor the master as 127.0.0.1. It announces its real address to its peers."""
    site.a.run(
        "systemctl stop redis-sentinel; cd /etc/redis; "
        f"sed -i 's/^sentinel monitor {NAME} [^ ]*/sentinel monitor {NAME} {LOOPBACK}/' sentinel.conf; "
        f"echo 'sentinel announce-ip {site.a.address}' >>sentinel.conf; "
        "systemctl start redis-sentinel"
    )
    wait_for(lambda: listed_hosts(site, site.a) == {site.b.address, site.c.address}, "the Sentinel's first answers")


def announce_second_address(site: Site, host: Host) -> str:
    """Let a replica announce another address of its host for a while, so that every Sentinel lists it twice."""
    second = f"{host.address}0"
    host.run(f"ip address add {second}/24 dev eth0")
    for announced in (second, host.address):
        site.command(host, NODE, "CONFIG", "SET", "replica-announce-ip", announced)
        site.command(host, NODE, "CLIENT", "KILL", "TYPE", "master")
        wait_for(lambda: all(second in listed_hosts(site, it) for it in site.hosts), "the second row")
    wait_for(lambda: site.command(host, NODE, "ROLE")[3] == "connected", "the link")
    return second


def kill_master_without_quorum(site: Site, master: Host, lagging: Host | None = None) -> None:
    """The master takes the key `last` and dies. Only the `lagging` replica misses it, and Sentinel cannot fail over."""
    for host in site.hosts:
        site.command(host, SENTINEL, "SENTINEL", "SET", NAME, "quorum", "4")
    if lagging:
        site.command(lagging, NODE, "CONFIG", "SET", "masterauth", "wrong")
        site.command(lagging, NODE, "CLIENT", "KILL", "TYPE", "master")
    site.command(master, NODE, "SET", "last", "write")
    # Sentinel's messages could otherwise put one replica ahead.
    site.command(master, NODE, "CLIENT", "PAUSE", "60000", "WRITE")
    current = [host for host in site.hosts if host not in (master, lagging)]
    wait_for(
        lambda: {site.command(it, NODE, "ROLE")[4] for it in current} == {site.command(master, NODE, "ROLE")[1]},
        "equal offsets",
    )
    master.run("systemctl stop --no-block redis-server; systemctl kill --signal KILL redis-server || true")
    if lagging:
        site.command(lagging, NODE, "CONFIG", "SET", "masterauth", "")


def assert_stays_master(site: Site, master: Host) -> None:
    """The node is still the master when each Sentinel has asked it for three times as long as a conversion takes."""

    def has_watched(host: Host) -> bool:
        assert followed_host(site, master) is None
        row = site.command(host, SENTINEL, "SENTINEL", "MASTER", NAME)
        entry = dict(zip(row[::2], row[1::2], strict=True))
        return entry["ip"] == master.address and int(entry["role-reported-time"]) > 6000

    for host in site.hosts:
        hurry_sentinel(site, host)
    wait_for(lambda: all(map(has_watched, site.hosts)), "the Sentinels to watch the master")
    assert site.command(master, NODE, "GETSET", "last", "write") == "write"
