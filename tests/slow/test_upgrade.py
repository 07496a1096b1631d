# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The command of docs/guides/rolling-maintenance.md upgrades Debian's own packages and services, from Redis 7.0 to 8.0, and loses no write."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
import redis

from lab.clients.recorder import Recorder
from lab.containers.docker_cli import BUILD_TIMEOUT_S, docker
from lab.containers.images import Image, build
from lab.containers.leftovers import RUN_LABEL
from lab.runners.manual_pages import documented_command
from lab.runners.modules import run_module
from lab.runners.playbooks import Workspace
from lab.servers.ports import PortReservation

COMMAND = "ansible-playbook redis_ha.sentinel.rolling_maintenance -i inventory -e sentinels=192.0.2.11:26379 -e rolling_maintenance_tasks=upgrade"
IMAGE = Image("packages", "bookworm", "redis-server redis-sentinel python3-apt sudo")
HOSTS = ("127.0.0.1", "127.0.0.2", "127.0.0.3")
LONGEST_S = 1500
# The lists of packages are empty, so apt knows of the new version only if the playbook updates them. As on a real host, a package restarts its service.
SET_UP = """
rm -f /usr/sbin/policy-rc.d
printf '#!/bin/sh\\necho N 2\\n' >/sbin/runlevel && chmod +x /sbin/runlevel
mirror=$(apt-get update --print-uris | grep -om1 'http.*/dists/bookworm/')
echo "deb ${{mirror%/dists/*}} trixie main" >/etc/apt/sources.list.d/trixie.list
put() {{ printf '%s\\n' 'daemonize yes' 'bind {host}' 'bind-source-addr {host}' 'dir /var/lib/redis' 'protected-mode no' "$@"; }}
put 'port {node_port}' 'pidfile /run/redis/redis-server.pid' 'repl-diskless-sync-delay 0' '{follows}' >/etc/redis/redis.conf
put 'port {sentinel_port}' 'pidfile /run/sentinel/redis-sentinel.pid' 'sentinel monitor mymaster {first} {node_port} 2' \\
    'sentinel announce-ip {host}' >/etc/redis/sentinel.conf
chown redis: /etc/redis/*.conf
service redis-server start
service redis-sentinel start
"""


@pytest.fixture
def ports(docker_host: str, run_name: str) -> Iterator[tuple[int, int]]:
    """Start three hosts, and yield the port of their nodes and that of their Sentinels."""
    build([IMAGE])
    with PortReservation(HOSTS) as reserved:
        node_port, sentinel_port = reserved.take(), reserved.take()
        for host in HOSTS:
            name = f"{run_name}-{host}"
            # start-stop-daemon needs SYS_PTRACE to see which program a process of another user runs.
            options = (
                "--detach",
                "--init",
                "--network=host",
                "--cap-add=SYS_PTRACE",
                f"--label={RUN_LABEL}={run_name}",
            )
            docker(docker_host, "run", *options, f"--name={name}", IMAGE.tag, "sleep", str(LONGEST_S))
            script = SET_UP.format(
                host=host,
                first=HOSTS[0],
                node_port=node_port,
                sentinel_port=sentinel_port,
                follows="" if host == HOSTS[0] else f"replicaof {HOSTS[0]} {node_port}",
            )
            docker(docker_host, "exec", name, "sh", "-ec", script, timeout_s=BUILD_TIMEOUT_S)
        yield node_port, sentinel_port


def info(host: str, port: int) -> dict[str, str]:
    with redis.Redis(host, port, protocol=2) as client:
        return dict(client.info())


def versions(ports: tuple[int, int]) -> set[str]:
    return {info(host, port)["redis_version"].rpartition(".")[0] for host in HOSTS for port in ports}


@pytest.mark.timeout(LONGEST_S)
def test_rolling_package_upgrade_from_redis_7_to_8_loses_no_writes(ports: tuple[int, int], run_name: str) -> None:
    nodes, sentinels = ([f"{host}:{port}" for host in HOSTS] for port in ports)
    ready = run_module("health_check", sentinels=sentinels, master_name="mymaster", min_fit_replicas=2, patience=90)
    assert ready["healthy"], ready["checks"]
    assert versions(ports) == {"7.0"}
    reached = "ansible_connection=community.docker.docker ansible_python_interpreter=/usr/bin/python3"
    inventory = "".join(f"{run_name}-{host} redis_ha_address={host} {reached}\n" for host in HOSTS)
    command = documented_command(COMMAND).replace("192.0.2.11:26379", sentinels[0])
    with (
        Workspace(pipelining=False) as workspace,
        Recorder(sentinels, "mymaster", nodes=nodes, pause_ms=25.0, max_s=LONGEST_S) as recorder,
    ):
        recorder.wait_for_writes(300)
        run = workspace.run_typed(command, inventory=inventory)
        assert run.succeeded, run.stdout
        recorder.wait_for_writes(300)
        (master,) = (host for host in HOSTS if info(host, ports[0])["role"] == "master")
        recording = recorder.finish(f"{master}:{ports[0]}")
    print(f"{recording.writes_acknowledged} written, longest gap {recording.longest_gap_s:.3f} s")
    assert versions(ports) == {"8.0"}
    assert run.artifacts["redis_ha_rolling"]["done"][-1] == f"{run_name}-{HOSTS[0]}", "the host of the master is last"
    assert (recording.writes_lost, recording.unknown) == (0, 0)
