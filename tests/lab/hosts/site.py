# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A deployment on three real hosts, and the project of its operator. Use it as::

with Site(workspace, INSTANCES, node_config=["appendonly yes"]) as site:
    before = site.processes()
    with site.write_load() as load:
        run = site.run("redis_ha.sentinel.rolling_maintenance", {"rolling_maintenance_tasks": "restart"})
    assert run.succeeded and load.lost == 0
    assert all(now.started_s > before[key].started_s for key, now in site.processes().items())
"""

from __future__ import annotations

import contextlib
import re
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Self

import redis
from redis.backoff import NoBackoff
from redis.retry import Retry

from lab.checkout import COLLECTIONS
from lab.clients.recorder import Access, Recorder, Recording
from lab.errors import LabError
from lab.hosts.commands import wait_until
from lab.hosts.host import Host
from lab.hosts.image import USER
from lab.hosts.layouts import DEBIAN, Layout, Service
from lab.hosts.network import Network
from lab.hosts.oracle import ServerProcess, server_processes
from lab.runners.playbooks import PlaybookRun, Workspace

NAMES = ("redis-a", "redis-b", "redis-c")
GROUP = "redis"
_LOAD_MAX_S = 1800.0
_DOWN_AFTER_MS = 10000
"""Long enough that a busy machine causes no failover."""


@dataclass
class Load:
    """What became of the writes to each master, by its name. The recordings are there after the `with` block."""

    recordings: dict[str, Recording] = field(default_factory=dict)

    @property
    def lost(self) -> int:
        """How many acknowledged writes the masters lack."""
        if not self.recordings:
            raise LabError("the writes are counted only after the load has ended")
        return sum(recording.writes_lost for recording in self.recordings.values())


class Site:
    """Three hosts, each with a Sentinel and a node of each master. At first, host `a` has all masters.

    Args:
        layout: What starts the servers.
        node_config: Further lines for each node's file. They come last, so they win.
        sentinel_config: The same for each Sentinel.
        password: The password of all nodes and Sentinels. The inventory does not have it.

    Attributes:
        project: The operator's folder, for playbooks and task files. It has the file `inventory`, which a test may rewrite.
    """

    def __init__(
        self,
        workspace: Workspace,
        layout: Layout = DEBIAN,
        *,
        node_config: Sequence[str] = (),
        sentinel_config: Sequence[str] = (),
        password: str | None = None,
    ) -> None:
        self.workspace = workspace
        self.layout = layout
        self.password = password
        self._node_config = node_config
        self._sentinel_config = sentinel_config

    def __enter__(self) -> Self:
        with contextlib.ExitStack() as undo:
            self.network = undo.enter_context(Network(self.layout.image))
            self.hosts = self.network.boot(*NAMES)
            self.a, self.b, self.c = self.hosts
            self._start_servers()
            self.project = Path(tempfile.mkdtemp(prefix="site_", dir=self.workspace.folder))
            self.inventory = self.project / "inventory"
            self.inventory.write_text(self._inventory_text())
            self._undo = undo.pop_all()
        return self

    def __exit__(self, *_error: object) -> None:
        self._undo.close()

    # The operator

    @property
    def sentinel_addresses(self) -> list[str]:
        return [f"{host.address}:{self.layout.sentinel.port}" for host in self.hosts]

    def environment(self, collections: Path = COLLECTIONS) -> dict[str, str]:
        """Return what Ansible needs for these hosts, in addition to the workspace's environment."""
        return {
            "ANSIBLE_COLLECTIONS_PATH": str(collections),
            "ANSIBLE_REMOTE_TMP": "~/.ansible/tmp",
            "ANSIBLE_SSH_CONTROL_PATH_DIR": str(self.network.control_sockets),
        }

    def run(
        self,
        playbook: str,
        variables: Mapping[str, Any] | None = None,
        *,
        collections: Path = COLLECTIONS,
        environment: Mapping[str, str] | None = None,
        **more: Any,
    ) -> PlaybookRun:
        """Run a playbook of the collection or of the project. `more` goes to `Workspace.run`.

        With another path in `collections`, another version of the collection runs.
        """
        more.setdefault("inventory", self.inventory.read_text())
        environment = {**self.environment(collections), **(environment or {})}
        return self.workspace.run(playbook, variables or {}, project=self.project, environment=environment, **more)

    def run_typed(self, command: str) -> PlaybookRun:
        """Run a command `ansible-playbook NAME ...` of the manual, with the site's inventory in place of its own."""
        return self.workspace.run_typed(
            self.with_own_addresses(command),
            inventory=self.inventory.read_text(),
            folder=self.project,
            environment=self.environment(),
        )

    def with_own_addresses(self, text: str) -> str:
        """Replace the manual's addresses in a text: Sentinels from 192.0.2.11 on, nodes from 192.0.2.21 on."""
        for number, host in enumerate(self.hosts, 1):
            text = re.sub(rf"\b192\.0\.2\.[12]{number}\b", host.address, text)
        if "192.0.2." in text:
            raise LabError(f"the site has no host for an address in: {text}")
        return text

    def type(self, line: str, *, collections: Path = COLLECTIONS, **environment: str) -> tuple[int, str]:
        """Type a command in the project's folder. Return its status and all that it printed."""
        return self.workspace.type(f"cd {self.project} && {line}", **{**self.environment(collections), **environment})

    @contextlib.contextmanager
    def write_load(self) -> Iterator[Load]:
        """Write to every master through Sentinel. In the end, look for each acknowledged write on the master of then."""
        load = Load()
        with contextlib.ExitStack() as stack:
            recorders = {str(node.master_name): stack.enter_context(self._recorder(node)) for node in self.layout.nodes}
            for recorder in recorders.values():
                recorder.wait_until_all_write()
            yield load
            for name, recorder in recorders.items():
                recorder.wait_until_all_write()
                load.recordings[name] = recorder.finish(f"{self.master(name).address}:{self._node(name).port}")

    # The truth

    def command(self, host: Host, port: int, *words: str) -> Any:
        """Send a server one command from this machine, and return the reply as the server gave it."""
        with redis.Redis(
            host.address,
            port,
            password=self.password,
            socket_timeout=10,
            retry=Retry(NoBackoff(), 0),
            protocol=2,
            decode_responses=True,
        ) as client:
            client.response_callbacks.clear()
            return client.execute_command(*words)

    def master(self, name: str | None = None) -> Host:
        """Return the host of the master that a majority of the Sentinels reports. By default it is the first master."""
        name = name or str(self.layout.nodes[0].master_name)
        reported = []
        for host in self.hosts:
            with contextlib.suppress(redis.ConnectionError, redis.TimeoutError):
                reported.append(self._ask_sentinel(host, "GET-MASTER-ADDR-BY-NAME", name)[0])
        for host in self.hosts:
            if reported.count(host.address) > len(self.hosts) / 2:
                return host
        raise LabError(f"the Sentinels do not agree on {name}: {reported}")

    def processes(self) -> dict[tuple[str, int], ServerProcess]:
        """Return every server that runs, also one that should not, by the name of its host and its port."""
        logs = {service.port: self.layout.log_file(service) for service in self.layout.services}
        return {
            (host.name, port): process for host in self.hosts for port, process in server_processes(host, logs).items()
        }

    def wait_until_healthy(self) -> None:
        """Wait until each master has two replicas in sync, and each Sentinel sees them and the other Sentinels."""

        def is_healthy() -> bool:
            try:
                return all(self._is_in_sync(node) and self._is_watched(node) for node in self.layout.nodes)
            except (redis.ConnectionError, redis.TimeoutError, LabError):
                return False

        wait_until(is_healthy, "a healthy deployment")

    def _is_in_sync(self, node: Service) -> bool:
        roles = [self.command(host, node.port, "ROLE") for host in self.hosts]
        masters = [role for role in roles if role[0] == "master"]
        replicas = [role for role in roles if role[0] == "slave" and role[3] == "connected"]
        # A master lists only the replicas that are online.
        return len(masters) == 1 and len(masters[0][2]) == len(replicas) == len(self.hosts) - 1

    def _is_watched(self, node: Service) -> bool:
        name, others = str(node.master_name), len(self.hosts) - 1
        for host in self.hosts:
            replicas = [_fields(row) for row in self._ask_sentinel(host, "REPLICAS", name)]
            sentinels = [_fields(row) for row in self._ask_sentinel(host, "SENTINELS", name)]
            if [(row["flags"], row["master-link-status"]) for row in replicas] != [("slave", "ok")] * others:
                return False
            if [row["flags"] for row in sentinels] != ["sentinel"] * others:
                return False
        return self.command(self.master(name), node.port, "ROLE")[0] == "master"

    def _ask_sentinel(self, host: Host, *words: str) -> Any:
        return self.command(host, self.layout.sentinel.port, "SENTINEL", *words)

    def _node(self, name: str) -> Service:
        return next(node for node in self.layout.nodes if node.master_name == name)

    def _recorder(self, node: Service) -> Recorder:
        return Recorder(
            self.sentinel_addresses,
            str(node.master_name),
            nodes=[f"{host.address}:{node.port}" for host in self.hosts],
            writers=2,
            pause_ms=10.0,
            max_s=_LOAD_MAX_S,
            access=Access(redis_password=self.password, sentinel_password=self.password),
        )

    # The set-up

    def _start_servers(self) -> None:
        for host in self.hosts:
            self._configure(host)
            self._start(host, self.layout.nodes)
        # A Sentinel that starts earlier learns of the replicas only ten seconds later.
        wait_until(self._are_nodes_in_sync, "the first sync of the replicas")
        for host in self.hosts:
            self._start(host, [self.layout.sentinel])
        self.wait_until_healthy()

    def _start(self, host: Host, services: Sequence[Service]) -> None:
        units = {"supervisor" if service.is_supervised else service.name for service in services}
        host.run(f"systemctl enable --now {' '.join(sorted(units))}")

    def _are_nodes_in_sync(self) -> bool:
        try:
            return all(map(self._is_in_sync, self.layout.nodes))
        except redis.ConnectionError:
            return False

    def _configure(self, host: Host) -> None:
        flavor = self.layout.image.flavor
        host.run(f"systemctl disable --now {self.layout.shipped_units}; rm -f /var/log/{flavor}/* /var/lib/{flavor}/*")
        shipped = host.read(f"/etc/{flavor}/{flavor}.conf")
        for node in self.layout.nodes:
            host.write(node.config_file, shipped + _text(self._node_lines(host, node)), owner=flavor, mode=0o640)
        host.write(self.layout.sentinel.config_file, _text(self._sentinel_lines()), owner=flavor, mode=0o640)
        for path, text in self.layout.files.items():
            host.write(path, text)

    def _node_lines(self, host: Host, node: Service) -> list[str]:
        lines = ["bind 0.0.0.0", "protected-mode no", f"port {node.port}", f"logfile {self.layout.log_file(node)}"]
        lines.append("repl-diskless-sync-delay 0")
        if node.name not in self.layout.shipped_units.split():
            lines += ['pidfile ""', f"dbfilename {node.port}.rdb", f"appenddirname appendonly-{node.port}"]
        if self.password:
            lines += [f"requirepass {self.password}", f"masterauth {self.password}"]
        if host is not self.a:
            lines.append(f"replicaof {self.a.address} {node.port}")
        return [*lines, *self._node_config]

    def _sentinel_lines(self) -> list[str]:
        sentinel = self.layout.sentinel
        lines = [f"port {sentinel.port}", "protected-mode no", f"logfile {self.layout.log_file(sentinel)}"]
        lines.append(f"dir /var/lib/{self.layout.image.flavor}")
        if self.password:
            lines.append(f"requirepass {self.password}")
        for node in self.layout.nodes:
            lines.append(f"sentinel monitor {node.master_name} {self.a.address} {node.port} 2")
            lines.append(f"sentinel down-after-milliseconds {node.master_name} {_DOWN_AFTER_MS}")
            if self.password:
                lines.append(f"sentinel auth-pass {node.master_name} {self.password}")
        return [*lines, *self._sentinel_config]

    def _inventory_text(self) -> str:
        return _text(
            [
                f"[{GROUP}]",
                *(f"{host.name} ansible_host={host.address}" for host in self.hosts),
                f"[{GROUP}:vars]",
                f"ansible_user={USER}",
                f"ansible_ssh_private_key_file={self.network.key}",
                f"ansible_ssh_common_args='-F {self.network.ssh_config}'",
                "ansible_python_interpreter=/usr/bin/python3",
                "[all:vars]",
                f"redis_ha_sentinels={','.join(self.sentinel_addresses)}",
                f"rolling_state_file={self.project / 'rolling.json'}",
            ]
        )


def _text(lines: Sequence[str]) -> str:
    return "".join(f"{line}\n" for line in lines)


def _fields(row: Sequence[str]) -> dict[str, str]:
    return dict(zip(row[::2], row[1::2], strict=True))
