# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What Docker and Podman show of the containers of a host.

The output of ``inspect`` has the containers' passwords, so only chosen fields of it leave the host.

This module is private to the collection redis_ha.sentinel.
"""

import json
import re
from typing import Any, Dict, List, Optional

from .machine import ENGINE_TIMEOUT_S, Machine
from .processes import Processes, ports_of

Inspected = Dict[str, Any]
"""What an engine's ``inspect`` has printed about a container. The key ``container`` is added, with ``ENGINE/NAME``."""
_MANAGER_BY_LABEL = {"com.docker.swarm.service.id": "Swarm", "io.kubernetes.pod.name": "Kubernetes"}
_UNLISTED_BY_CGROUP = {"kubepods": "Kubernetes", "user.*libpod": "rootless Podman", "user@.*docker": "rootless Docker"}


def inspect(machine: Machine, engine: str, *names: str) -> Optional[List[Inspected]]:
    """Return those of the containers that exist; ``None`` if the engine has not answered."""
    answer = machine.run(engine, "container", "inspect", "--", *names, timeout_s=ENGINE_TIMEOUT_S)
    if answer.status and "no such" not in answer.error.lower().replace("no such file", ""):
        machine.note_failure(f"{engine} inspect", answer)
        return None
    return [
        {**container, "container": f"{engine}/{container['Name'].lstrip('/')}"}
        for container in json.loads(answer.out or "[]")
    ]


def running_containers(machine: Machine) -> List[Inspected]:
    found: List[Inspected] = []
    # The package podman-docker installs Podman under both names.
    is_one_engine = "podman" in machine.run("docker", "--version").out.lower()
    for engine in ("podman",) if is_one_engine else ("podman", "docker"):
        ids = machine.ask(engine, "ps", "-q", timeout_s=ENGINE_TIMEOUT_S).split()
        if ids:
            found += inspect(machine, engine, *ids) or []
    return found


def unlisted_runners(processes: Processes) -> List[str]:
    """Return what runs those servers that no engine shows to root, judging by their control groups."""
    found = (
        next((name for pattern, name in _UNLISTED_BY_CGROUP.items() if re.search(pattern, server.cgroup)), "")
        for server in processes.servers.values()
    )
    return sorted(set(filter(None, found)))


def aliases(container: Inspected) -> List[str]:
    """Return the addresses and names that a container has in its networks."""
    found = [container["Config"].get("Hostname")]
    for network in (container["NetworkSettings"].get("Networks") or {}).values():
        found += [network.get("IPAddress"), network.get("GlobalIPv6Address"), *(network.get("Aliases") or ())]
    return [alias for alias in found if alias]


def mounts(machine: Machine, container: Inspected) -> Dict[str, str]:
    """Return the source of each mount by its path in the container. The source of a tmpfs is empty."""
    found = {mount["Destination"]: mount.get("Source") or "" for mount in container.get("Mounts") or ()}
    return {place: source and machine.real_path(source) for place, source in found.items()}


def addresses(container: Inspected) -> List[str]:
    """Return the IP addresses that a container has, each with the length of its network's prefix."""
    networks = (container["NetworkSettings"].get("Networks") or {}).values()
    keys = (("IPAddress", "IPPrefixLen"), ("GlobalIPv6Address", "GlobalIPv6PrefixLen"))
    return [
        f"{network[address]}/{network[length]}"
        for network in networks
        for address, length in keys
        if network.get(address)
    ]


def ended_starts(machine: Machine, container: str, since_s: int) -> int:
    """Return how often a container has started and ended again since ``since_s``.

    The engine's restart count does not tell, because that count includes earlier starts.
    """
    engine, _slash, name = container.partition("/")
    until = "--stream=false" if engine == "podman" else f"--until={machine.now_s():.3f}"
    options = (f"--since={since_s}", until, f"--filter=container={name}", "--format={{json .}}")
    events = map(json.loads, machine.ask(engine, "events", *options, timeout_s=ENGINE_TIMEOUT_S).splitlines())
    # Docker's filter also passes longer names.
    own = (event for event in events if name == (event.get("Name") or event["Actor"]["Attributes"].get("name")))
    kinds = [
        kind for kind in (event.get("Action") or event["Status"] for event in own) if kind in ("start", "die", "died")
    ]
    return sum(earlier == "start" != later for earlier, later in zip(kinds, kinds[1:]))


def describe(machine: Machine, processes: Processes, container: Inspected) -> Dict[str, Any]:
    """Return the fields of the controller's ``Container``, apart from those about units."""
    host_config, labels = container["HostConfig"], container["Config"].get("Labels") or {}
    # Health checks are left out, because they do not descend from the first process.
    inside = processes.below(str(container["State"]["Pid"]))
    servers = [process for process in inside if process.pid in processes.servers]
    return {
        "container": container["container"],
        "id": container["Id"],
        "image": container["Config"].get("Image"),
        "image_id": container.get("Image"),
        "pid": str(container["State"]["Pid"]),
        "network": host_config.get("NetworkMode"),
        "removes": host_config.get("AutoRemove"),
        "alias": aliases(container),
        "published": [
            {"inner": inner, "outer": binding.get("HostPort"), "address": binding.get("HostIp")}
            for inner, bindings in (container["NetworkSettings"].get("Ports") or {}).items()
            for binding in bindings or ()
        ],
        "mount": mounts(machine, container),
        "manager": next((name for label, name in _MANAGER_BY_LABEL.items() if label in labels), ""),
        "server": [
            {"pid": server.pid, "own_pid": server.own_pid, "ports": ports_of(machine, server)} for server in servers
        ],
        "other": [process.name for process in inside if process not in servers],
    }
