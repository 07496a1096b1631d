# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Imitates the maintenance of hosts, which are loopback addresses. Tasks restart the servers of a host, and the lab watches which nodes are away."""

from __future__ import annotations

import contextlib
import shlex
import threading
from collections import Counter
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import redis

from lab.background import BackgroundThread
from lab.runners.modules import PYTHON
from lab.servers.deployment import Deployment
from lab.servers.process import Process
from lab.servers.web_server import Answer, HttpRequest, WebServer

RESTART = Path(__file__).parent / "restart.yml"
"""A file for rolling_maintenance_tasks. Its task asks the `Restarter`, whose address is in the variable `restarter`, to restart a host."""

# Replaces the module that ansible.builtin.service calls on this machine. The restart of a host's first service restarts all its servers.
_MANAGER = """#!/usr/bin/python
import http.client, os
from ansible.module_utils.basic import AnsibleModule

module = AnsibleModule(argument_spec={"name": {"required": True}, "state": {"choices": ["restarted"]}})
services = os.environ.get("LAB_SERVICES", "redis-server " + module.params["name"]).split()
if module.params["name"] not in services:
    module.fail_json(msg="Could not find the requested service " + module.params["name"])
if module.params["name"] == services[0]:
    connection = http.client.HTTPConnection(os.environ["LAB_RESTARTER"])
    connection.request("GET", "/" + os.environ["LAB_HOST"])
    answer = connection.getresponse()
    if answer.status != 200:
        module.fail_json(msg="redis-server does not start: %d" % answer.status)
module.exit_json(changed=True)
"""
# Keeps the role away from this machine's own systemd. What depends on real units is tested on real hosts.
_SYSTEMCTL = """#!/bin/sh
if [ "$1" = show ] && [ $# -gt 5 ]; then
    shift 4
    for name; do "$0" show -p all -- "$name" && echo; done
    exit
fi
for name; do :; done
services=${{LAB_SERVICES:-redis-server redis-sentinel}}
case " $services " in
    *" $name "*) [ "$1" != show ] || printf 'LoadState=loaded\\nActiveState=active\\nUnitFileState=enabled\\n' ;;
    *) printf 'LoadState=not-found\\nActiveState=inactive\\nUnitFileState=\\n' && [ "$1" = show ] || exit ;;
esac
if [ "$1 $name" = "restart ${{services%% *}}" ]; then
    {python} -c 'import http.client, sys
connection = http.client.HTTPConnection(sys.argv[1])
connection.request("GET", "/" + sys.argv[2])
sys.exit(None if connection.getresponse().status == 200 else "it does not start")' "$LAB_RESTARTER" "$LAB_HOST"
fi
"""


def _path_with_systemctl(folder: Path) -> str:
    """Write the stand-in for `systemctl` below a folder, and return the assignment that puts it first in `PATH`."""
    systemctl = folder / "programs/systemctl"
    systemctl.parent.mkdir(exist_ok=True)
    systemctl.write_text(_SYSTEMCTL.format(python=shlex.quote(PYTHON)))
    systemctl.chmod(0o755)
    return f'PATH={shlex.quote(str(systemctl.parent))}:"$PATH"'


def shell_with_services(folder: Path, *services: str) -> Path:
    """Return an `ansible_shell_executable` for a host that has these services. A stand-in for `systemctl` tells of them."""
    variables = f'{_path_with_systemctl(folder)} LAB_SERVICES="{" ".join(services)}"'
    shell = folder / "programs" / "-".join(("sh", *services))
    shell.write_text(f'#!/bin/sh\n{variables} exec /bin/sh "$@"\n')
    shell.chmod(0o755)
    return shell


def fake_service_managers(folder: Path, restarter: str, hosts: Sequence[str]) -> dict[str, Path]:
    """Make hosts on which the `Restarter` restarts the services redis-server and redis-sentinel.

    Args:
        folder: An empty folder; it becomes a library of modules.
        restarter: The address of the `Restarter`.
        hosts: The addresses of the hosts.

    Returns:
        The Python interpreter for each host, by its address. It tells the modules on which host they run.
    """
    for name in ("service", "systemd", "sysvinit"):
        (folder / f"{name}.py").write_text(_MANAGER)
    pythons = {host: folder / f"python-on-{host}" for host in hosts}
    for host, python in pythons.items():
        where = f"{_path_with_systemctl(folder)} LAB_HOST={host} LAB_RESTARTER={restarter.removeprefix('http://')}"
        python.write_text(f'#!/bin/sh\n{where} exec {shlex.quote(PYTHON)} "$@"\n')
        python.chmod(0o755)
    return pythons


def managed_inventory(folder: Path, deployment: Deployment, restarter: str) -> tuple[str, dict[str, str]]:
    """An inventory with the group redis_nodes, on whose hosts `restart` works, and the environment that it needs.

    `node_file` is the file of a host's first node. The state file is in the folder.
    """
    (folder / "managers").mkdir(exist_ok=True)
    pythons = fake_service_managers(folder / "managers", restarter, sorted({it.host for it in deployment.processes}))
    files = {node.host: node.config_path for node in deployment.nodes()}
    rows = (
        f"redis-{number} ansible_host={host} ansible_python_interpreter={python} node_file={files.get(host, '')}\n"
        for number, (host, python) in enumerate(pythons.items(), 1)
    )
    variables = f"ansible_become=false\nrolling_state_file={folder}/state.json\nrolling_poll_interval=0.5\n"
    login = f"ansible_connection=local\nansible_shell_executable={shell_with_services(folder, 'redis-server', 'redis-sentinel')}"
    inventory = f"[redis_nodes]\n{''.join(rows)}[redis_nodes:vars]\n{login}\n[all:vars]\n{variables}"
    return inventory, {"ANSIBLE_LIBRARY": str(folder / "managers")}


class DowntimeTracker(BackgroundThread):
    """Watches which nodes of each master are away. A node is away from the moment before it is stopped until it is in sync again."""

    def __init__(self, deployment: Deployment) -> None:
        super().__init__()
        self._deployment = deployment
        self._lock = threading.Lock()
        self._names = {node.address: name for name in deployment.master_names for node in deployment.nodes(name)}
        # The nodes that are away, and whether each runs again. Only then can it be in sync.
        self._away: dict[Process, bool] = {}
        self.most: Counter[str] = Counter()
        self.seen: set[str] = set()

    def stops(self, nodes: list[Process]) -> None:
        """Note that these nodes are about to be stopped."""
        with self._lock:
            self._away.update(dict.fromkeys(nodes, False))
            self.seen |= {node.address for node in nodes}
            for name, count in Counter(self._names[node.address] for node in self._away).items():
                self.most[name] = max(self.most[name], count)

    def runs(self, nodes: list[Process]) -> None:
        """Note that these nodes run again."""
        with self._lock:
            self._away.update(dict.fromkeys(nodes, True))

    def work(self) -> None:
        """Look again and again which nodes are back in sync."""
        while not self.over.wait(0.02):
            for node in [node for node, runs in list(self._away.items()) if runs]:
                with contextlib.suppress(redis.ConnectionError, redis.TimeoutError):
                    role = node.command("ROLE", timeout_s=1.0)
                    if role[0] == "master" or role[3] == "connected":
                        with self._lock:
                            del self._away[node]


class Restarter(WebServer):
    """Restarts every server of a host when a maintenance task asks for it, as the machine's own service manager would."""

    def __init__(self, deployment: Deployment, away: DowntimeTracker) -> None:
        self._deployment = deployment
        self._away = away
        self.restarted: list[str] = []
        self.started_with: dict[Process, int | None] = {}
        """The port of the master that each node followed when it started."""
        self.refuses: set[str] = set()
        self.keeps_down: set[str] = set()
        super().__init__(self._answer)

    def _answer(self, asked: HttpRequest) -> Answer:
        host = asked.path.strip("/")
        if host in self.refuses:
            return 500, b""
        self.restart(host)
        return 200, b""

    def restart(self, host: str) -> None:
        there = [process for process in self._deployment.processes if process.host == host]
        nodes = [process for process in there if process.role == "node"]
        self._away.stops(nodes)
        with ThreadPoolExecutor() as pool:
            list(pool.map(Process.stop if host in self.keeps_down else Process.restart, there))
        if host in self.keeps_down:
            return
        for node in nodes:
            info = node.command("INFO", "all")
            # The run's watcher may have been faster than this question.
            was_told = "cmdstat_replicaof" in info or "cmdstat_slaveof" in info
            self.started_with[node] = None if was_told else info.get("master_port")
        self._away.runs(nodes)
        shorten_sentinel_info_period([process for process in there if process.role == "sentinel"])
        self.restarted.append(host)


def shorten_sentinel_info_period(sentinels: list[Process]) -> None:
    """Make Sentinels look at the replicas every 500 ms instead of every ten seconds, so that tests need not wait."""
    for sentinel in sentinels:
        # Redis before 7.0 cannot do that.
        with contextlib.suppress(redis.ResponseError):
            sentinel.command("SENTINEL", "DEBUG", "info-period", "500")
