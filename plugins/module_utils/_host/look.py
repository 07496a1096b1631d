# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a host has of the things that its maintenance needs. The controller's ``Facts`` explains each fact.

This module is private to the collection redis_ha.sentinel.
"""

import os
import re
import zlib
from typing import Any, Dict, List, NamedTuple, Optional, Sequence

from .containers import Inspected, describe, inspect, running_containers, unlisted_runners
from .machine import Machine
from .owners import Owners, is_engine, is_shell, read_client
from .packages import package_facts
from .processes import Processes
from .units import Properties, Units, is_changed, is_stopped, name_of, runs_without_file

_DELETED = " (deleted)"


class Server(NamedTuple):
    """A server of the host. The controller's ``Process`` explains the fields."""

    pid: str
    own_pid: str
    ports: List[str]
    is_stale: Optional[bool]
    is_by_hand: bool = False
    unit: str = ""
    has_own_unit: bool = False
    package: str = ""


class _Survey:
    """Collects the facts about the servers with the given PIDs, and about services."""

    def __init__(self, machine: Machine, pids: Sequence[str]) -> None:
        self.machine, self.pids = machine, pids
        self.processes, self.units = Processes(machine), Units(machine)
        self.facts: Dict[str, Any] = {}
        self.servers = {
            pid: Server(pid, process.own_pid, [process.title_port], self._is_stale(pid))
            for pid, process in self.processes.servers.items()
        }
        self._asked: List[str] = []

    def list(self, fact: str, name: str, is_true: object = True) -> None:
        if is_true:
            self.facts.setdefault(fact, []).append(name)

    def map(self, fact: str, name: str, value: object) -> None:
        self.facts.setdefault(fact, {})[name] = value

    def server(self, pid: str) -> None:
        """Note what runs one of the servers that were asked for."""
        process = self.processes.servers[pid]
        name, has_systemd = process.unit, "/init.scope\n" in self.machine.read("/proc/1/cgroup")
        found = self.servers[pid]._replace(is_by_hand=process.is_in_session or (has_systemd and not name))
        if name and self.units[name].get("LoadState") == "loaded":
            self.service(name)
            self._definition(name)
            is_own = self.units[name].get("MainPID") in self.pids and self._runs_only_servers(name)
            found = found._replace(unit=name, has_own_unit=is_own)
        self.servers[pid] = found

    def _is_stale(self, pid: str) -> Optional[bool]:
        """Return whether a server runs deleted code. Only root may see that."""
        maps = self.machine.read(f"/proc/{pid}/maps")
        return bool(re.search(r" r-xp .* /.* \(deleted\)\n", maps)) if maps else None

    def _definition(self, name: str) -> None:
        """Note a checksum of the host's own files for a unit, whether or not systemd has read them."""
        # systemd itself lists a new drop-in only after a reload.
        names = sorted({name, re.sub("@.*", "@", name)})
        patterns = (f"/etc/systemd/system/{unit}.service{end}" for unit in names for end in ("", ".d/*.conf"))
        text = "".join(self.machine.read(path) for pattern in patterns for path in sorted(self.machine.find(pattern)))
        self.map("definition", name, str(zlib.crc32(text.encode())))

    def _runs_only_servers(self, name: str) -> bool:
        """Return whether a unit runs nothing but the given servers, and the children with which they save their data."""

        def program(pid: str) -> str:
            return self.machine.link(f"/proc/{pid}/exe")

        # A child that has just ended has no program.
        return all(
            process.pid in self.pids
            or (process.parent in self.pids and program(process.pid) in ("", program(process.parent)))
            for process in self.processes.in_unit(name)
        )

    def service(self, name: str) -> None:
        is_new = name not in self._asked
        self._asked.append(name)
        if is_new and "/" in name:
            self.list("service", name, inspect(self.machine, *name.split("/", 1)))
        elif is_new and self._exists(name):
            self.list("service", name)
            self._unit(name)

    def _exists(self, name: str) -> bool:
        """Like Ansible's module service, accept a unit of systemd or an init script.

        A masked unit cannot be restarted, and neither can the init script of a removed package, which is not executable.
        """
        state = self.units[name].get("LoadState")
        if state:
            self.facts["systemd"] = True
            # A reload may bring back the unit of a container.
            may_return = (
                runs_without_file(self.units[name]) and self.units[name]["MainPID"] not in self.processes.servers
            )
            is_missing = state == "not-found" and not may_return
            return self.machine.may(f"/etc/init.d/{name}", os.X_OK) if is_missing else state != "masked"
        has_script = self.machine.may(f"/etc/init.d/{name_of({'Id': name})}", os.X_OK)
        return has_script or self.machine.may(f"/etc/init/{name}.conf") or self.machine.may(f"/etc/service/{name}")

    def _unit(self, name: str) -> None:
        unit = self.units[name]
        self.map("unit", name, name_of(unit))
        for process in self.processes.in_unit(name_of(unit)):
            if process.pid in self.processes.servers and not {process.pid, process.own_pid} & set(self.pids):
                self.map("other", name, process.own_pid)
        self.list("stopped", name, is_stopped(unit))
        self.list("changed", name, is_changed(unit))
        if not self.units.starts_at_boot(name):
            self.map("disabled", name, unit["UnitFileState"])
        dependents = self.units.dependents(name)
        if dependents:
            self.map("dependent", name, dependents)
        for other in dependents:
            self.list("oneshot", other, self.units[other + ".service"].get("Type") == "oneshot")
        main = unit.get("MainPID", "0")
        if main != "0":
            self.map("main", name, main)
        if main in self.processes.servers:
            self.list("server", name)
            self.list("outdated", name, self.servers[main].is_stale)
            # With a policy, the host's owner decides what an upgrade restarts.
            has_policy = self.machine.may("/usr/sbin/policy-rc.d")
            self.list("replaced", name, self.machine.link(f"/proc/{main}/exe").endswith(_DELETED) and not has_policy)

    def containers(self) -> None:
        self.facts["elsewhere"] = unlisted_runners(self.processes)
        running = running_containers(self.machine)
        if not running:
            return
        engines = filter(is_engine, self.processes.by_pid.values())
        clients = [read_client(engine, self.machine.link(f"/proc/{engine.pid}/cwd")) for engine in engines]
        failures = len(self.machine.unanswered)
        services = {name_of(unit): unit for unit in self.units.show("*.service")}
        if len(self.machine.unanswered) > failures:
            # Without the units, each container would seem to have no owner.
            return
        scripts = {name: self._script_of(unit) for name, unit in services.items()}
        owners = Owners(running, self.processes, [client for client in clients if client], services, scripts)
        self.facts["container"] = [self._container(container, owners) for container in running]

    def _script_of(self, unit: Properties) -> str:
        """Return the commands of a unit whose main process is a shell, with the text of its script."""
        main = self.processes.by_pid.get(unit.get("MainPID", ""))
        if not (main and is_shell(main)):
            return ""
        file = next((word for word in main.words[1:] if not word.startswith("-")), "")
        text = self.machine.read(file) if file.startswith("/") and self.machine.written_s(file) else ""
        return "\n".join([" ".join(main.words), text, unit.get("ExecStop", ""), unit.get("ExecStopPost", "")])

    def _container(self, container: Inspected, owners: Owners) -> Dict[str, Any]:
        found = {**describe(self.machine, self.processes, container), **owners.of(container)}
        if found["server"] and found.get("owner"):
            self.service(found["owner"])
        policy = (container["HostConfig"].get("RestartPolicy") or {}).get("Name")
        found["starts_at_boot"] = policy in ("always", "unless-stopped")
        if found["starts_at_boot"] and container["container"].startswith("podman/"):
            # Podman has no daemon. The unit podman-restart starts containers at boot, and is not enabled by default.
            # Before Podman 5.8, that unit starts only the containers with the policy "always".
            command = self.units["podman-restart"].get("ExecStart", "")
            is_covered = policy == "always" or "should-start-on-boot" in command or "unless-stopped" in command
            found["starts_at_boot"] = is_covered and self.units.starts_at_boot("podman-restart")
        return found


def look(
    machine: Machine,
    pids: Sequence[str] = (),
    services: Sequence[str] = (),
    programs: Sequence[str] = (),
    owners: Sequence[str] = (),
    packages: Sequence[str] = (),
    edits: bool = False,
) -> Dict[str, Any]:
    """Return the facts of a host. The module ask_host documents the arguments."""
    survey = _Survey(machine, pids)
    servers = survey.processes.servers
    # If a server runs in a container, the PID that it reports may be another process on the host.
    on_host = [pid for pid in pids if pid in servers and not servers[pid].is_in_container]
    survey.units.load(name for name in (*(servers[pid].unit for pid in on_host), *services) if name and "/" not in name)
    for pid in on_host:
        survey.server(pid)
    for name in services:
        survey.service(name)
    if len(on_host) < len(pids):
        survey.containers()
    if edits:
        survey.facts["edited"] = list(filter(survey.units.is_edited, survey.facts.get("main", ())))
    paths = {pid: machine.link(f"/proc/{pid}/exe").replace(_DELETED, "") for pid in programs if pid in servers}
    if paths or owners or packages:
        survey.facts.update(
            package_facts(machine, {pid: path for pid, path in paths.items() if path}, owners, packages)
        )
    owner = survey.facts.pop("owner", {})
    survey.facts["process"] = [
        server._replace(package=owner.get(pid, ""))._asdict() for pid, server in survey.servers.items()
    ]
    login = {"address": machine.run("hostname", "-I").out.split(), "user": machine.user()}
    return {**survey.facts, **login, "unanswered": machine.unanswered}
