# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A deployment on three real hosts whose servers run in containers, beside a container that is somebody else's."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from lab.hosts.host import Host
from lab.hosts.image import WITH_DOCKER, WITH_PODMAN, Image
from lab.hosts.layouts import SENTINEL_PORT, Layout, Service
from lab.hosts.site import Site
from lab.runners.playbooks import Workspace

IMAGE = "localhost/redis:1"
NODE = Service("node", 6379, "/srv/node/redis.conf", "mymaster")
SENTINEL = Service("sentinel", SENTINEL_PORT, "/srv/sentinel/sentinel.conf")
OTHER = "other"
"""This container runs a Redis that is not part of the deployment, also as PID 1."""
_USER = "999:999"


@dataclass(frozen=True)
class Engine:
    """How a host runs its containers."""

    program: str
    image: Image
    publishes_ports: bool = False


DOCKER = Engine("docker", WITH_DOCKER)
DOCKER_WITH_PORTS = Engine("docker", WITH_DOCKER, publishes_ports=True)
QUADLETS = Engine("podman", WITH_PODMAN)


class ContainerSite(Site):
    """Each server has its folder below /srv as /data. With Podman, a Quadlet of the server's name runs it.

    Args:
        mounts_file: Whether the node gets its redis.conf as a single, read-only mount.
    """

    def __init__(self, workspace: Workspace, engine: Engine, *, mounts_file: bool = False, **more: Any) -> None:
        super().__init__(workspace, Layout(engine.program, (NODE,), SENTINEL, image=engine.image), **more)
        self.engine, self._mounts_file = engine, mounts_file

    def start_times(self) -> dict[tuple[str, str], str]:
        """Return when each running container, and the engine's daemon, has started, by the name of its host and its own."""
        program = self.engine.program
        ask = f"{program} inspect -f '{{{{.Name}}}} {{{{.State.StartedAt}}}}' $({program} ps -q); echo engine $(pidof dockerd)"
        rows = ((host, line.partition(" ")) for host in self.hosts for line in host.run(ask).splitlines())
        return {(host.name, name.lstrip("/")): time for host, (name, _space, time) in rows}

    def _configure(self, host: Host) -> None:
        host.run(f"{self.engine.program} import /srv/server.tar {IMAGE}")
        own = ["protected-mode no", "dir /data"]
        announced = [f"announce-ip {host.address}"] * self.engine.publishes_ports
        node = [*self._node_lines(host, NODE), *own, *(f"replica-{it}" for it in announced)]
        sentinel = [*self._sentinel_lines(), *own, *(f"sentinel {it}" for it in announced)]
        for service, lines in ((NODE, node), (SENTINEL, sentinel)):
            kept = (line for line in lines if not line.startswith(("logfile ", "dir /var")))
            host.write(service.config_file, "".join(f"{line}\n" for line in kept))
        host.run(f"chown -R {_USER} /srv/node /srv/sentinel")
        place = "-p 7000:6379" if self.engine.publishes_ports else "--network host"
        port = 6379 if self.engine.publishes_ports else 7000
        host.run(f"{self.engine.program} run -d --name {OTHER} {place} {IMAGE} redis-server --port {port} --save ''")

    def _start(self, host: Host, services: Sequence[Service]) -> None:
        (service,) = services
        file = service.config_file.rpartition("/")[2]
        mounts, command = [f"/srv/{service.name}:/data"], f"redis-server /data/{file}"
        if service is SENTINEL:
            command += " --sentinel"
        elif self._mounts_file:
            mounts, command = [*mounts, f"{service.config_file}:/etc/{file}:ro"], f"redis-server /etc/{file}"
        if self.engine is QUADLETS:
            lines = [
                "[Container]",
                f"ContainerName={service.name}",
                f"Image={IMAGE}",
                "Network=host",
                "User=999",
                "Group=999",
            ]
            lines += [*(f"Volume={it}" for it in mounts), f"Exec={command}", "[Service]", "Restart=always"]
            text = "\n".join([*lines, "[Install]", "WantedBy=multi-user.target", ""])
            host.write(f"/etc/containers/systemd/{service.name}.container", text)
            host.run(f"systemctl daemon-reload; systemctl start {service.name}")
        else:
            place = f"-p {service.port}:{service.port}" if self.engine.publishes_ports else "--network host"
            volumes = " ".join(f"-v {it}" for it in mounts)
            host.run(
                f"docker run -d --name {service.name} --restart always --user {_USER} {place} {volumes} {IMAGE} {command}"
            )
