# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs examples/compose with Docker Compose, and types commands on its host.

The engine and the commands share a network namespace with no way out. So the example's fixed addresses and ports lead
only to its own containers.
"""

from __future__ import annotations

import contextlib
import json
import os
import shlex
import shutil
import subprocess
import sys
import time
from collections.abc import Iterator, Sequence

from lab.checkout import CHECKOUT
from lab.containers.docker_cli import BUILD_TIMEOUT_S
from lab.containers.engine import missing_docker_requirement, private_engine
from lab.containers.images import REPOSITORY
from lab.errors import LabError, NotAvailableError
from lab.machine_load import slowdown_factor
from lab.runners.playbooks import Workspace
from lab.servers.binaries import find_server

NODES = [f"192.0.2.{20 + number}:6379" for number in (1, 2, 3)]
SENTINELS = [f"192.0.2.{10 + number}:26379" for number in (1, 2, 3)]
_IMAGE = f"{REPOSITORY}:compose"
# Like the image on Docker Hub, it has a /data that belongs to the user redis.
_DOCKERFILE = f"FROM {REPOSITORY}:redis-8.0\nRUN install -d -o redis -g redis /data\nWORKDIR /data\n"
_READY_S = 90


class ComposeHost:
    """A shell in a copy of the example's folder."""

    def __init__(self, workspace: Workspace, docker_host: str, inside: Sequence[str]) -> None:
        self.folder = workspace.folder / "compose"
        shutil.copytree(CHECKOUT / "examples" / "compose", self.folder)
        self._workspace = workspace
        self._inside = inside
        self._environment = {"DOCKER_HOST": docker_host, "REDIS_IMAGE": _IMAGE, "COMPOSE_HTTP_TIMEOUT": "300"}

    def type(self, command: str, **environment: str) -> str:
        """Run a command that must succeed, and return its output."""
        if shutil.which("docker-compose"):
            command = command.replace("docker compose ", "docker-compose ")
        line = shlex.join([*self._inside, "env", f"--chdir={self.folder}", "bash", "-c", command])
        status, output = self._workspace.type(line, **self._environment, **environment)
        if status:
            raise LabError(f"`{command}` ended with status {status}:\n{output[-6000:]}")
        return output

    def ask(self, address: str, command: str) -> str:
        """Send a server a command, and return the words of its reply."""
        host, port = address.split(":")
        return " ".join(
            self.type(f"{shlex.join(find_server('redis-8.0').cli_argv or ())} -h {host} -p {port} {command}").split()
        )

    def master(self) -> str:
        """Return the address of the only node that says it is a master."""
        (address,) = (node for node in NODES if self.ask(node, "ROLE").startswith("master"))
        return address

    def wait_ready(self) -> None:
        """Wait until every Sentinel sees two replicas in sync and two other Sentinels."""
        deadline_s = time.monotonic() + _READY_S * slowdown_factor()
        while not all(map(self._sees_everything, SENTINELS)):
            if time.monotonic() > deadline_s:
                raise LabError(f"the example is not ready:\n{self.type('docker compose logs --tail 20')}")
            time.sleep(1)

    def _sees_everything(self, sentinel: str) -> bool:
        try:
            seen = " ".join(self.ask(sentinel, f"SENTINEL {it} mymaster") for it in ("REPLICAS", "SENTINELS"))
            is_active = "sentinel_tilt:0" in self.ask(sentinel, "INFO sentinel")
        except LabError:
            # It does not listen yet.
            return False
        return is_active and all(seen.count(it) == 2 for it in ("link-status ok", "flags slave ", "flags sentinel "))

    @contextlib.contextmanager
    def losing_no_write(self) -> Iterator[None]:
        """Write through Sentinel during the block. Afterwards, the master must have every acknowledged write."""
        options = {"sentinels": SENTINELS, "nodes": NODES, "master_name": "mymaster"}
        options |= {"writers": 1, "pause_ms": 10, "max_s": 1500}
        load = shlex.join([sys.executable, "-m", "lab.clients.write_load"])
        environment = {"PYTHONPATH": str(CHECKOUT / "tests"), "LAB_RESULTS": str(self._workspace.folder)}
        folder = self.type(f"{load} begin <<<{shlex.quote(json.dumps(options))}", **environment).strip()
        try:
            yield
        finally:
            recording = json.loads(self.type(f"{load} end {folder} {self.master()} compose", **environment))
        print(f"{recording['writes_acknowledged']} writes acknowledged, {recording['writes_lost']} lost")
        assert recording["writes_acknowledged"] > 0, recording
        assert recording["writes_lost"] == 0, recording


@contextlib.contextmanager
def compose_host(workspace: Workspace) -> Iterator[ComposeHost]:
    """Build the image, and start a private engine."""
    if missing := missing_docker_requirement():
        raise NotAvailableError(missing)
    if os.geteuid() != 0 or not shutil.which("dockerd"):
        raise NotAvailableError("the Compose example runs on a private Docker engine, which needs root and dockerd")
    has_plugin = subprocess.run(["docker", "compose", "version"], capture_output=True, check=False).returncode == 0
    if not has_plugin and not shutil.which("docker-compose"):
        raise NotAvailableError("Docker Compose is missing: sudo apt-get install docker-compose")
    with private_engine(isolated=False) as (docker_host, inside):
        environment = {**os.environ, "DOCKER_HOST": docker_host, "PYTHONPATH": str(CHECKOUT / "tests")}
        subprocess.run(
            [*inside, sys.executable, "-m", "lab.containers.images", "redis-8.0"], env=environment, check=True
        )
        build = ["docker", "build", "--quiet", "--force-rm", "--network", "none", "--tag", _IMAGE, "-"]
        subprocess.run(build, input=_DOCKERFILE, text=True, env=environment, check=True, timeout=BUILD_TIMEOUT_S)
    with private_engine(isolated=True) as (docker_host, inside):
        yield ComposeHost(workspace, docker_host, inside)
