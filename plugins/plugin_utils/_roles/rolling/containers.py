# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The containers of a host, and which of them runs a server. A server's own container is like its own unit.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from ....module_utils._model.snapshot import is_loopback
from ..._common.host_match import host_part

_WRAPPER = re.compile(r"(ba|da|a)?sh|.*\.sh|docker-entrypoi.*|tini|(docker|podman|dumb)-init|catatonit")
"""The programs that only start a server. The kernel cuts a name to 15 characters."""


@dataclass(frozen=True)
class Process:
    """A server's process. ``pid`` is its PID on the host, and ``own_pid`` the one that it reports.

    Attributes:
        is_stale: Whether it uses a deleted program or library; ``None`` if the login may not see that.
        is_by_hand: Whether it runs in no unit or in that of a login, although the host has systemd.
        unit: The unit in which it runs, if the host was asked for this server. ``has_own_unit`` if that runs nothing else.
        package: The package of its program, if the host was asked for that.
    """

    pid: str = ""
    own_pid: str = ""
    ports: tuple[str, ...] = ()
    is_stale: bool | None = None
    is_by_hand: bool = False
    unit: str = ""
    has_own_unit: bool = False
    package: str = ""

    @property
    def own_unit(self) -> str:
        return self.unit if self.has_own_unit else ""


@dataclass(frozen=True)
class Published:
    """A published port: ``inner`` as in ``6379/tcp``, and the host's port and address."""

    inner: str
    outer: str
    address: str


@dataclass(frozen=True)
class Container:
    """What the module ask_host has shown of one container.

    Attributes:
        container: ``ENGINE/NAME``. That is also its name among the services, because no unit's name has a slash.
        pid: The PID on the host of its first process.
        network: ``host``, ``container:ID`` if it shares that one's network, or anything else for its own.
        alias: Its addresses and names in its networks.
        mount: A path in the container -> its source on the host.
        server: The servers in it. ``other`` has the names of its other programs.
        owner: The unit of systemd that runs it, and nothing but containers. ``outlives_it`` says whether that unit goes
            on if this container alone stops. ``fellow`` has the unit's containers that are no servers of the host.
        suspect: The units that may act when it stops, if it has no certain owner.
        starts_at_boot: Whether its restart policy starts it then.
        guest: The other containers that share its network, and would lose it at its restart.
        manager: The orchestrator that runs it.
        removes: Whether the engine removes it when it stops.
    """

    container: str
    id: str
    image: str
    image_id: str
    pid: str
    network: str
    starts_at_boot: bool
    alias: tuple[str, ...]
    published: tuple[Published, ...]
    mount: Mapping[str, str]
    server: tuple[Process, ...]
    other: tuple[str, ...]
    owner: str
    outlives_it: bool
    fellow: tuple[str, ...]
    suspect: tuple[str, ...]
    guest: tuple[str, ...]
    manager: str
    removes: bool

    @property
    def server_pid(self) -> str:
        """Return the PID on the host of its server."""
        return self.server[0].pid

    @property
    def unit(self) -> str:
        """Return its owner, unless a restart of that unit would stop somebody else's container."""
        return "" if self.fellow else self.owner

    @property
    def obstacle(self) -> str:
        """Say why the run does not restart it, as the rest of a sentence; empty if it does."""
        others = [name for name in self.other if not _WRAPPER.fullmatch(name)]
        if len(self.server) > 1:
            others.append("another server")
        if self.manager:
            return f"which {self.manager} manages"
        if others:
            return f"which also runs {', '.join(dict.fromkeys(others))}"
        if self.suspect:
            return f"which the unit {' or '.join(self.suspect)} may delete or replace when it stops"
        if self.fellow and not self.outlives_it:
            return f"whose unit {self.owner} also runs {' and '.join(map(in_words, self.fellow))}"
        if self.guest and not self.unit:
            return f"whose restart would cut off {' and '.join(map(in_words, self.guest))} from the network"
        return "which is removed when it stops (--rm)" if self.removes and not self.unit else ""

    @property
    def service(self) -> str:
        """Return what to restart: the unit that owns it, or else the container; empty if neither may be."""
        return "" if self.obstacle else self.unit or self.container


def is_container(service: str) -> bool:
    return "/" in service


def in_words(service: str) -> str:
    """Return how a message names a unit or a container."""
    return f"the container {service.partition('/')[2]}" if is_container(service) else service


def with_shared_networks(containers: Sequence[Container]) -> list[Container]:
    """Return the containers with their guests, and each guest with the addresses and ports of the network that it uses."""
    found = {container.id: container for container in containers}
    for key, container in found.items():
        guests = (other.container for other in found.values() if other.network == f"container:{key}")
        found[key] = replace(container, guest=() if container.network == "host" else tuple(guests))
    shared = (
        (container, found.get(container.network.removeprefix("container:"), container)) for container in found.values()
    )
    return [
        replace(container, network=net.network, alias=net.alias, published=net.published) for container, net in shared
    ]


def container_of(address: str, pid: int, containers: Sequence[Container], is_hosts_address: bool) -> Container | None:
    """Return the one container that runs the server with this address and PID; ``None`` unless that is certain.

    Most servers in containers report PID 1, so the address decides. It must be one of the container's own addresses,
    unless ``is_hosts_address`` says that it may be the host's.
    """
    host, port = host_part(address), address.rpartition(":")[2]
    servers = [
        (container, server.ports)
        for container in containers
        for server in container.server
        if server.own_pid == str(pid)
    ]
    direct = [
        container
        for container, ports in servers
        if port in ports and host in (*container.alias, container.container.partition("/")[2])
    ]
    on_host = [(container, "") for container, ports in servers if port in ports and container.network == "host"]
    on_host += [
        (container, published.address)
        for container, ports in servers
        for published in container.published
        if published.outer == port and published.inner.removesuffix("/tcp") in ports
    ]
    exact = [container for container, bound in on_host if bound == host]
    reachable = [container for container, bound in on_host if not (bound and is_loopback(bound))]
    candidates = direct
    if not direct and is_hosts_address:
        candidates = exact or reachable
    found = {container.id: container for container in candidates}
    return found.popitem()[1] if len(found) == 1 else None
