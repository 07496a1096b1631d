# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Starts a deployment with somebody else's settings, and none of the lab's own.

Every server has a loopback address and a host name of its own. Settings can use these placeholders:

    {ip} {name} {port}                        of the server itself
    {master_ip} {master_name} {master_port}   of the first master
    {outer_ip}                                the address of a Docker host or a Kubernetes service, see `Setup.exposed`
"""

from __future__ import annotations

import contextlib
import re
import shlex
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any, Literal

from lab.clients import recorder
from lab.runners.modules import PYTHON, run_module
from lab.runners.playbooks import Workspace
from lab.servers.binaries import Server
from lab.servers.deployment import Deployment
from lab.servers.host_names import with_hosts_file
from lab.servers.process import Process, ServerLogin

ConfigFile = Literal["writable", "read-only", "none"]
OUTER_IP = "127.0.0.30"


@dataclass(frozen=True)
class DeploymentSettings:
    """The settings of one deployment. Whatever is not listed has the server's default.

    Attributes:
        source: The GitHub repository that the settings were read from.
        server: The lab's server that is closest to the version used there.
        times_ms: Sentinel's `down-after-milliseconds` and `failover-timeout`.
        nodes: Settings of all nodes, separated by semicolons. `replicas` and `sentinels` have the same form.
        follows: The host in the replicas' `replicaof`.
        monitors: The host in `sentinel monitor`.
        files: The configuration file of each node, the master's first. This also sets the number of nodes.
        exposed: How many nodes, from the first on, also listen on `OUTER_IP`.
        same_port: Whether all nodes use one port.
        resolves: Whether the controller can resolve the host names, as it can in a Kubernetes pod.
        login: The users and passwords that the owner would give to our modules.
    """

    source: str
    server: str
    times_ms: tuple[int, int]
    nodes: str = ""
    replicas: str = ""
    sentinels: str = ""
    follows: str = "{master_ip}"
    monitors: str = "{master_ip}"
    files: Sequence[ConfigFile] = ("writable",) * 3
    exposed: int = 0
    same_port: bool = True
    resolves: bool = False
    login: Mapping[str, str] = field(default_factory=dict)


class CustomDeployment(Deployment):
    """The servers of a `DeploymentSettings`. The master is called `mymaster`, and three Sentinels watch it with a quorum of 2."""

    def __init__(self, setup: DeploymentSettings) -> None:
        self.setup = setup
        self.names = {f"node-{index}.test": f"127.0.0.{10 + index}" for index in range(len(setup.files))}
        self.names |= {f"sentinel-{index}.test": f"127.0.0.{20 + index}" for index in range(3)}
        self.names["service.test"] = OUTER_IP
        super().__init__(
            setup.server, replicas=len(setup.files) - 1, down_after_ms=setup.times_ms[0], host=[*self.names.values()]
        )

    def node_at(self, address: str) -> Process:
        """Return the node at any of its addresses."""
        host, port = address.split(":")
        ip = self.names.get(host, host)
        return next(node for node in self.nodes() if node.port == int(port) and ip in (node.host, OUTER_IP))

    def run_module(self, name: str, **options: Any) -> dict[str, Any]:
        """Run a module on the controller, with the owner's login."""
        if self.setup.resolves:
            python = self.folder / "python"
            python.write_text(f'#!/bin/sh\nexec {self._on_controller(PYTHON)} "$@"\n')
            python.chmod(0o755)
            options["python"] = str(python)
        return run_module(name, **{**self.setup.login, **options})

    def type(self, workspace: Workspace, command: str) -> str:
        """Run a command on the controller, with the login in the environment. It must succeed. Return its output."""
        login = {f"REDIS_{key.removeprefix('redis_').upper()}": value for key, value in self.setup.login.items()}
        status, output = workspace.type(self._on_controller("bash", "-c", command), **login)
        print(output)
        assert status == 0, command
        return output

    @contextlib.contextmanager
    def losing_no_write(self) -> Iterator[None]:
        """Write through Sentinel during the block. Afterwards, the master must have every acknowledged write."""
        access = recorder.Access(**self.setup.login)
        with recorder.Recorder(
            self.sentinel_addresses, "mymaster", writers=2, max_s=800, access=access, address_map=self.names
        ) as writers:
            writers.wait_until_all_write()
            yield
            writers.wait_until_all_write()
            recording = writers.finish(self.master().address)
        print(f"{recording.writes_acknowledged} writes acknowledged, {recording.writes_lost} lost")
        assert recording.writes_lost == 0, recording

    def _on_controller(self, *words: str) -> str:
        if self.setup.resolves:
            words = with_hosts_file(replace(self.server, argv=words), self._hosts_file()).argv
        return shlex.join(words)

    def _hosts_file(self) -> Path:
        path = self.folder / "hosts"
        if not path.exists():
            path.write_text("127.0.0.1 localhost\n" + "".join(f"{ip} {name}\n" for name, ip in self.names.items()))
        return path

    def _new_node(self, name: str, index: int) -> Process:
        setup = self.setup
        port = self.nodes(name)[0].port if index and setup.same_port else self._ports.take(None)
        settings = ["bind {ip} {outer_ip}" if index < setup.exposed else "bind {ip}", setup.nodes]
        if index:
            settings += [f"replicaof {setup.follows} {{master_port}}", setup.replicas]
        server = _with_config_file(self.server, setup.files[index])
        return self._new_process(server, "node", index, port, settings)

    def _new_sentinels(self) -> list[Process]:
        down_after_ms, failover_timeout_ms = self.setup.times_ms
        settings = [
            "bind {ip}",
            f"sentinel monitor mymaster {self.setup.monitors} {{master_port}} 2",
            f"sentinel down-after-milliseconds mymaster {down_after_ms}",
            f"sentinel failover-timeout mymaster {failover_timeout_ms}",
            self.setup.sentinels,
        ]
        port = self._ports.take(None)
        return [self._new_process(self.server, "sentinel", index, port, settings) for index in range(3)]

    def _new_process(
        self, server: Server, role: Literal["node", "sentinel"], index: int, port: int, settings: Sequence[str]
    ) -> Process:
        name = f"{role}-{index}.test"
        (self.folder / name).mkdir()
        # Older servers connect from the first address in `bind`.
        source = ["bind-source-addr {ip}"] if server.version >= (7, 0, 0) else []
        template = ";".join(["port {port}", f"dir {self.folder / name}", *source, *settings])
        config = "".join(f"{line.strip()}\n" for line in template.split(";")).format(
            ip=self.names[name],
            name=name,
            port=port,
            master_ip=self.names["node-0.test"],
            master_name="node-0.test",
            master_port=self.nodes()[0].port if self.nodes() else port,
            outer_ip=OUTER_IP,
        )
        prefix = "redis" if role == "node" else "sentinel"
        access = ServerLogin(self.setup.login.get(f"{prefix}_username"), self.setup.login.get(f"{prefix}_password"))
        server = with_hosts_file(server, self._hosts_file())
        return Process(server, role, name, self.names[name], port, self.folder, config, access)


def printed_failback_command(output: str) -> str:
    """Return the failback command in the output of the playbook `failover`."""
    commands = re.findall(r"ansible-playbook .*expected_master.*", output.replace("\\\n", " "))
    assert commands, output
    return str(commands[-1])


def _with_config_file(server: Server, file: ConfigFile) -> Server:
    """Wrap a server so that it sees its file in this way. A server that reads standard input has no file to rewrite."""
    program = shlex.join(server.argv)
    scripts = {
        "writable": f'exec {program} "$0"',
        "read-only": f'mount --bind -o ro "$0" "$0" && exec {program} "$0"',
        "none": f'exec {program} - <"$0"',
    }
    return replace(server, argv=("sh", "-c", scripts[file]))
