# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a host has shown of itself, and which of its services restart its servers.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import functools
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace

from ....module_utils._host.config import source_of
from ....module_utils._model.text_enum import TextEnum
from ..._common.host_match import host_part
from ..._records.parser import Message, Names
from ..kinds import Kind, kind_of
from .containers import Container, Process, container_of, is_container, with_shared_networks

NODE_SERVICE, SENTINEL_SERVICE = DEFAULT_SERVICES = ("redis-server", "redis-sentinel")
USUAL_SERVICES = ("redis-server", "redis", "valkey-server", "valkey", "redis-sentinel", "valkey-sentinel")


@dataclass(frozen=True)
class Facts:
    """What the module ask_host has shown of a host. It is all empty if the module could not run.

    Attributes:
        user: The user who ran it, unless that is root.
        service: The services that exist. ``unit`` has the real name of each, and ``main`` the PID of its main process.
        dependent: A service -> the active services that systemd stops or restarts together with it.
        oneshot: Those of them that only run a job. A start would repeat it.
        disabled: A service that nothing starts at boot -> the state of its unit file, such as ``static``.
        changed: The services whose unit files may have changed since systemd read them.
        edited: Those whose unit files have changed since they started, if the maintenance has asked for that.
        definition: The unit of a server -> a checksum of its files.
        elsewhere: What runs those servers of the host that no engine shows to root, such as Kubernetes.
        server: The services whose main process is a server. ``replaced`` has those whose program has been deleted,
            and ``outdated`` also those with a deleted library.
        other: A service -> the PID of a server in it that is none of those that were asked for.
        own_package: The packages of the same source as one that has a server's program.
        installed: A package -> its version. ``available`` has the newer one in the host's lists, if there is one.
        no_package: The packages that are not installed. ``unlisted`` has those that apt does not know either.
        process: All servers of the host, also in containers, each with the port in its title.
        container: The containers that run. They are asked for only if a server is no process of the host itself.
        unanswered: The questions that have failed, each with its cause.
    """

    address: tuple[str, ...]
    user: str
    systemd: bool
    service: tuple[str, ...]
    unit: Mapping[str, str]
    main: Mapping[str, str]
    stopped: tuple[str, ...]
    dependent: Mapping[str, tuple[str, ...]]
    oneshot: tuple[str, ...]
    disabled: Mapping[str, str]
    changed: tuple[str, ...]
    edited: tuple[str, ...]
    definition: Mapping[str, str]
    elsewhere: tuple[str, ...]
    server: tuple[str, ...]
    replaced: tuple[str, ...]
    outdated: tuple[str, ...]
    other: Mapping[str, str]
    own_package: tuple[str, ...]
    installed: Mapping[str, str]
    available: Mapping[str, str]
    held: tuple[str, ...]
    no_package: tuple[str, ...]
    unlisted: tuple[str, ...]
    process: tuple[Process, ...]
    container: tuple[Container, ...]
    unanswered: tuple[str, ...]

    def of(self, pid: object) -> Process:
        """Return the server that has this PID on the host; an empty one if there is none."""
        return next((process for process in self.process if process.pid == str(pid)), Process())

    @property
    def units_of_servers(self) -> list[str]:
        return sorted({process.unit for process in self.process if process.unit})


class Fault(TextEnum):
    """What keeps a module from running on a host."""

    LOGIN = "login"
    BECOME = "become"
    PYTHON = "python"


@dataclass(frozen=True)
class Server:
    """A server on the host. ``pid`` is 0 if it does not answer. ``unit`` and ``package`` are as found earlier."""

    address: str
    pid: int
    is_sentinel: bool
    unit: str
    package: str
    config_file: str

    @property
    def port(self) -> str:
        return self.address.rpartition(":")[2]

    @property
    def name(self) -> str:
        """Return how a finding names it: without its address, so that hosts of one kind share the finding."""
        return f"the server on port {self.port}"

    @property
    def default_service(self) -> str:
        return SENTINEL_SERVICE if self.is_sentinel else NODE_SERVICE


@dataclass(frozen=True)
class Look:
    """What a host's own variables say about its maintenance, and what the host has.

    Attributes:
        unmatched_pids: The PIDs of the Sentinels that match no inventory host. One may use a second address of this host.
        checksum: Changes when the user changes what the maintenance does: the packages, or the task file.
        digest: A salt and a slow hash of the variables that the user's maintenance tasks are given.
        has_asked_packages: Whether a real upgrade has refreshed the host's lists, and tried the packages in check mode.
            ``has_updates`` is the answer, if there is one, and ``upgrade_failure`` says why that has failed.
            ``upgrade_doubts`` names the updates that the package manager may have missed.
        has_before_tasks: Whether the user's tasks run first. They may open the way to the host, or install something.
        has_after_tasks: Whether the user's tasks run last. They may set values that the restart has dropped.
        is_job: Whether AWX runs the playbook.
        refusals: Cause and remedy for each variable and task file on which the run is sure to fail.
        doubts: Those for their other faults.
        has_answered: Whether the host has shown its ``facts``.
        has_failed_earlier: Whether Ansible has dropped the host before this run, so that nothing else is known.
        fault: Why it has not answered. ``msg`` has Ansible's message, also if the task has failed in another way.
    """

    maintenance: str
    servers: tuple[Server, ...]
    unmatched_pids: tuple[str, ...]
    services: Names
    has_default_services: bool
    packages: Names
    has_default_packages: bool
    checksum: str
    digest: str
    has_asked_packages: bool
    has_updates: bool | None
    upgrade_failure: str
    upgrade_doubts: tuple[str, ...]
    has_before_tasks: bool
    has_after_tasks: bool
    is_local: bool
    is_job: bool
    refusals: tuple[str, ...]
    doubts: tuple[str, ...]
    has_answered: bool
    has_failed_earlier: bool
    facts: Facts
    fault: str
    msg: Message

    @property
    def kind(self) -> Kind:
        return kind_of(self.maintenance)

    @property
    def restarts(self) -> Names:
        """Return ``rolling_services`` if the maintenance restarts services."""
        return self.services if self.kind.restarts else ()

    @property
    def needs_host(self) -> bool:
        """Return whether the maintenance is known to log in to the host."""
        return self.kind.reboots or self.kind.installs or bool(self.restarts)

    @functools.cached_property
    def containers(self) -> dict[Server, Container]:
        """Return the container of each server that is known to run in one."""
        found, facts = with_shared_networks(self.facts.container), self.facts
        # Behind NAT or a name, the address may be that of a server which no engine has shown.
        matches = {
            server: container_of(
                server.address, server.pid, found, host_part(server.address) in facts.address or not facts.elsewhere
            )
            for server in self.servers
            if not self.unit_around(server)
        }
        # A Sentinel restarts after the nodes, and then joins the new network of the one whose network it shares.
        later = [container.container for server, container in matches.items() if container and server.is_sentinel]
        ours = {container.container for container in matches.values() if container}
        # An earlier run has judged the unit of a server that is down.
        judged = {server.unit for server in self.servers if not server.pid}
        others = [
            container
            for container in found
            if container.owner and container.owner not in judged and container.container not in ours
        ]
        return {
            server: replace(
                container,
                guest=tuple(name for name in container.guest if server.is_sentinel or name not in later),
                fellow=tuple(other.container for other in others if other.owner == container.owner),
            )
            for server, container in matches.items()
            if container
        }

    @property
    def images(self) -> dict[str, str]:
        """Return the image of each server that runs in a container, with the start of its id, because a tag can move."""
        return {
            server.address: f"{container.image} ({container.image_id.rpartition(':')[2][:12]})"
            for server, container in self.containers.items()
        }

    def file_of(self, server: Server) -> str:
        """Return where the host has this server's configuration file; empty if that is not known."""
        return source_of(server.config_file, self.containers[server].mount if server in self.containers else None)

    def unit_around(self, server: Server) -> str:
        """Return the unit in which this server runs; empty if none is known."""
        return self.facts.of(server.pid).unit

    @property
    def running(self) -> list[str]:
        """Return the services that are there, and not known to be stopped."""
        return [name for name in dict.fromkeys(self.facts.service) if name not in self.facts.stopped]

    def own_unit(self, server: Server) -> str:
        """Return the unit or container that runs this server and nothing else; empty if there is none."""
        if server in self.containers:
            return self.containers[server].service
        return self.facts.of(server.pid).own_unit if self.unit_around(server) else server.unit

    def package_of(self, server: Server) -> str:
        """Return the package that owns this server's program; empty if none is known."""
        return "" if server in self.containers else self.facts.of(server.pid).package or server.package

    def unit_of(self, service: str) -> str:
        """Return the real name of a service, which may be given by an alias."""
        return self.facts.unit.get(service) or service

    def runs_foreign_server(self, service: str) -> bool:
        """Return whether a service runs a Redis or a Sentinel of somebody else."""
        return service in self.facts.other and self.facts.other[service] not in self.unmatched_pids

    def service_of(self, server: Server) -> str:
        """Return the unit to restart for a server: its own, or else a default one that may run it; empty if none."""
        if own := self.own_unit(server):
            return own
        around = [name for name in DEFAULT_SERVICES if self.unit_of(name) == self.unit_around(server)]
        name = around[0] if around else server.default_service
        # A unit whose main process is no server may start this one, for example in a container.
        may_start_it = name not in self.facts.server or self.facts.main.get(name) == str(server.pid)
        # Nothing but the default is known of a server that was stopped before any run saw it.
        may_run_it = around or not server.pid or (name in self.running and may_start_it)
        return self.unit_of(name) if may_run_it and not self.runs_foreign_server(name) else ""


def questions(look: Look, planned: Look) -> dict[str, object]:
    """Return the option ``look`` of the module ask_host, which asks a host for what its maintenance needs.

    The servers may have restarted since the look of the plan, so the host is also asked about the units and packages
    that the plan has found.
    """
    units = filter(None, [*(server.unit for server in look.servers), *services_to_restart(planned)])
    upgraded = look.servers if look.kind.installs else ()
    owners = list(map(planned.package_of, upgraded))
    # A release before 2.0 has not noted the package of a server that is now stopped. The package is named like the service.
    if any(not (server.pid or server.package) for server in upgraded):
        owners += look.restarts
    return {
        "pids": [str(server.pid) for server in look.servers if server.pid],
        "services": list(dict.fromkeys([*look.restarts, *units, *USUAL_SERVICES])),
        "programs": [str(server.pid) for server in upgraded if server.pid],
        "owners": list(dict.fromkeys(filter(None, owners))),
        # A package may also be given by a version, a pattern or a file.
        "packages": [package for package in look.packages if re.fullmatch(r"[a-z0-9+-]+", package)],
        "edits": look.kind.compares and not planned.has_answered,
    }


def dependents_of(look: Look, services: Sequence[str]) -> list[str]:
    """Return the running units, other than the servers' own, that a restart of ``services`` may leave stopped."""
    found = (unit for name in services for unit in look.facts.dependent.get(name, ()))
    left_out = {*map(look.unit_of, services), *look.facts.units_of_servers, *look.facts.oneshot}
    return [unit for unit in dict.fromkeys(found) if unit not in left_out]


def services_to_restart(look: Look) -> list[str]:
    """Return the services that the maintenance restarts on the host, in order."""
    if not (look.restarts and look.has_default_services):
        return list(look.restarts)
    if not look.facts.systemd:
        own = {server: name for server in look.servers if is_container(name := look.own_unit(server))}
        needed = {server.default_service for server in look.servers if server not in own}
        if look.unmatched_pids and SENTINEL_SERVICE in look.running:
            needed.add(SENTINEL_SERVICE)
        return [*own.values(), *(name for name in look.restarts if name in needed)]
    # A default unit goes before the own ones. Units that are part of the default unit restart with it, and only once.
    servers = sorted(look.servers, key=lambda server: (server.is_sentinel, bool(look.own_unit(server))))
    found = list(map(look.service_of, servers))
    if look.facts.other.get(SENTINEL_SERVICE) in look.unmatched_pids:
        found.append(look.unit_of(SENTINEL_SERVICE))
    return list(dict.fromkeys(filter(None, found)))


def services_now(planned: Look, look: Look) -> list[str]:
    """Return the services to restart, from the look of the plan and from one just before the restart."""
    # Since the plan, the user's tasks may have stopped a server, and Sentinel may be running a script in its unit.
    shown = services_to_restart(planned) if planned.has_answered and look.has_default_services else []
    services = list(dict.fromkeys([*shown, *services_to_restart(look)]))
    # The packages would have restarted these, if the upgrade had let them.
    replaced = set(look.facts.replaced).intersection(USUAL_SERVICES) - set(planned.facts.replaced)
    replaced = {name for name in replaced if not look.runs_foreign_server(name)}
    more = set(map(look.unit_of, replaced)) - set(map(look.unit_of, services))
    return [*services, *sorted(more if look.kind.installs else ())]


def needs_reload(look: Look, services: Iterable[str]) -> bool:
    """Return whether systemd would restart one of these services with the old content of its unit files."""
    return not set(map(look.unit_of, look.facts.changed)).isdisjoint(map(look.unit_of, services))


def restarted_since(before: Look, look: Look) -> list[str]:
    """Return the services whose server a package or needrestart has restarted between two looks."""
    return [
        name
        for name in look.facts.server
        if before.has_answered and before.facts.main.get(name) != look.facts.main.get(name)
    ]


def missing_services(look: Look, services: Iterable[str]) -> list[str]:
    """List those of the ``services`` that the host is known to lack.

    Without systemd, that is known only if an init script shows that the host runs its servers that way.
    """
    is_known = look.facts.systemd or look.facts.service
    present = {*map(look.unit_of, look.facts.service), *(container.container for container in look.containers.values())}
    return [name for name in services if is_known and look.unit_of(name) not in present]


def servers_left_running(look: Look) -> list[Server]:
    """Return the servers that run in none of the services to restart, as far as systemd shows.

    If the user has named the services, that leaves out the servers whose unit is not known.
    """
    services = services_to_restart(look)
    units = set(map(look.unit_of, services))
    others = [server for server in look.servers if not {look.unit_around(server), look.own_unit(server)} & units]
    if look.has_default_services:
        return [server for server in others if look.facts.systemd and not look.service_of(server)]
    return [server for server in others if services and look.unit_around(server)]


def restarts_nodes(look: Look) -> bool:
    """Return whether the maintenance may restart a node of the host. The user's ``rolling_services`` may have only Sentinels."""
    if look.has_default_services or not look.kind.restarts:
        return True
    nodes = {server for server in look.servers if not server.is_sentinel}
    return bool(look.restarts) and not nodes.issubset(servers_left_running(look))


def disabled_units(look: Look) -> list[str]:
    """Return the units that run servers now, or did in an earlier run, and that do not start at boot."""
    servers = [server for server in look.servers if not look.facts.of(server.pid).is_by_hand]
    units = [look.unit_around(server) or look.own_unit(server) for server in servers]
    units += [container.owner for container in look.containers.values()]
    usual = (
        look.unit_of(service)
        for service in USUAL_SERVICES
        if service in look.running and not look.runs_foreign_server(service)
    )
    disabled = set(map(look.unit_of, look.facts.disabled)) if look.kind.reboots else ()
    return [unit for unit in dict.fromkeys([*units, *usual]) if unit in disabled]


def containers_left_at_boot(look: Look) -> list[str]:
    """Return the containers of servers that nothing is known to start at boot, those of the nodes first."""
    found = []
    for server in sorted(look.servers, key=lambda server: server.is_sentinel):
        if container := look.containers.get(server):
            may_start = container.owner or container.suspect or container.manager or container.starts_at_boot
            if not may_start:
                found.append(container.container)
        elif is_container(server.unit):
            # A stopped container shows nothing.
            found.append(server.unit)
    return list(dict.fromkeys(found))


def servers_started_by_hand(look: Look) -> list[Server]:
    """Return the servers that run in no unit, unless the usual unit starts them at boot."""
    usual = set(look.facts.stopped) - set(look.facts.disabled)
    return [
        server
        for server in look.servers
        if look.facts.of(server.pid).is_by_hand and server.default_service not in usual
    ]


def foreign_servers(look: Look) -> list[Process]:
    """Return the servers of the host that the run knows nothing of."""
    located = {str(server.pid) for server in look.servers if look.unit_around(server)}
    located |= {container.server_pid for container in look.containers.values()}
    # Of the rest, only the PID that they report is known.
    rest = [server for server in look.servers if not (look.unit_around(server) or server in look.containers)]
    reported = {*(str(server.pid) for server in rest), *look.unmatched_pids}
    silent = {server.port for server in rest if not server.pid}
    others = (
        process for process in look.facts.process if process.pid not in located and process.own_pid not in reported
    )
    return [process for process in others if silent.isdisjoint(process.ports)]
