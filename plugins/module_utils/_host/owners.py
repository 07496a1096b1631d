# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which unit of systemd runs a container.

That matters because a unit notices when its container stops, and its ``ExecStop`` often deletes the container.

Pure. This module is private to the collection redis_ha.sentinel.
"""

import os
import re
from datetime import datetime
from typing import Any, Dict, List, Mapping, NamedTuple, Optional, Sequence, Set

from .containers import Inspected
from .processes import Process, Processes
from .units import Properties

_ENGINE = re.compile(r"(docker|podman)(-compose)?")
_RUNS, _WATCHES = ("run", "start", "up"), ("attach", "wait", "logs")
_OTHER_VERBS = ("exec", "events", "stats", "build", "pull", "cp", "stop", "restart", "inspect", "system")
_SHELLS = ("sh", "bash", "dash", "ash", "ksh", "zsh")
_SCRIPT_PARTS = (*_SHELLS, "sudo", "flock", "sleep", "tee", "cat", "logger")
_REMOVAL = re.compile(r"\b(docker|podman)\b.* rm\b")
_ONE_UP_S = 10
"""Compose creates the containers of one ``up`` within this time."""
_PROJECT, _FOLDER = "com.docker.compose.project", "com.docker.compose.project.working_dir"


class Client(NamedTuple):
    """A command of an engine or of Compose that stays attached to containers, and the folder in which it runs."""

    unit: str
    folder: str
    is_compose: bool
    options: List[str]
    verb: str
    arguments: List[str]


def _program(process: Process) -> str:
    """Return the name of a process's program. The first version of Compose is a script of Python."""
    names = [os.path.basename(word) for word in process.words[:2]]
    return names[-1] if names[0].startswith("python") else names[0]


def is_engine(process: Process) -> bool:
    return bool(_ENGINE.fullmatch(_program(process)))


def is_shell(process: Process) -> bool:
    return _program(process) in _SHELLS


def read_client(process: Process, folder: str) -> Optional[Client]:
    """Read the command line of an engine. Return ``None`` unless it is attached to containers, and runs in a unit."""
    words = [part for word in process.words[1:] for part in (word.split("=", 1) if word[:2] == "--" else [word])]
    at = next((n for n, word in enumerate(words) if word in (*_RUNS, *_WATCHES, *_OTHER_VERBS)), None)
    if at is None or words[at] in _OTHER_VERBS or not process.unit or process.is_in_session:
        return None
    is_compose = _program(process).endswith("compose") or "compose" in words[:at]
    # "compose run" starts a container of its own.
    if is_compose and words[at] == "run":
        return None
    return Client(process.unit, folder, is_compose, words[:at], words[at], words[at + 1 :])


def _values(words: Sequence[str], *options: str) -> List[str]:
    return [value for option, value in zip(words, words[1:]) if option in options]


def _label(container: Inspected, name: str) -> str:
    return str((container["Config"].get("Labels") or {}).get(name, ""))


def _are_of_one_up(*containers: Inspected) -> bool:
    first, second = (datetime.strptime(container["Created"][:19], "%Y-%m-%dT%H:%M:%S") for container in containers)
    return abs((first - second).total_seconds()) <= _ONE_UP_S


def _names(client: Client, container: Inspected) -> bool:
    """Return whether a client's command line is about this container."""
    if client.is_compose:
        return bool(_label(container, _PROJECT)) and _names_project(client, container)
    named = _values(client.arguments, "--name")[:1] if client.verb == "run" else client.arguments
    return any(
        word == container["Name"].lstrip("/") or (len(word) >= 12 and container["Id"].startswith(word))
        for word in named
    )


def _names_project(client: Client, container: Inspected) -> bool:
    project = _values(client.options, "-p", "--project-name")
    if project:
        return project[-1] == _label(container, _PROJECT)
    files = _values(client.options, "-f", "--file")
    folders = [*_values(client.options, "--project-directory"), *map(os.path.dirname, files), ""]
    return os.path.normpath(os.path.join(client.folder, folders[0])) == _label(container, _FOLDER)


class Owners:
    """Tells which units run the containers of a host.

    Args:
        containers: All containers that run.
        processes: The processes of the host.
        clients: The commands of engines that are attached to containers.
        units: All services of systemd, by name.
        scripts: The commands of each service whose main process is a shell.
    """

    def __init__(
        self,
        containers: Sequence[Inspected],
        processes: Processes,
        clients: Sequence[Client],
        units: Mapping[str, Properties],
        scripts: Mapping[str, str],
    ) -> None:
        self._processes, self._units = processes, units
        # A script that is attached to a container of its own only mentions the others.
        attached = {client.unit for client in clients if client.verb in _RUNS}
        removing = (unit for unit, text in scripts.items() if unit not in attached and _REMOVAL.search(text))
        self._removing = {unit: re.findall(r"[\w./:-]+", scripts[unit]) for unit in removing}
        self._clients = [client for client in clients if client.unit in units]
        self._strays = [
            client for client in self._clients if not any(_names(client, container) for container in containers)
        ]
        self._containers = containers

    def of(self, container: Inspected) -> Dict[str, Any]:
        """Return the fields ``owner``, ``outlives_it`` and ``suspect`` of the controller's ``Container``."""
        first = self._processes.by_pid.get(str(container["State"]["Pid"]))
        conmon = self._processes.by_pid.get(first.parent) if first else None
        for name, unit in self._units.items():
            # A conmon's control group does not tell: the group is older than a unit that has adopted the container.
            if conmon and conmon.name == "conmon" and unit.get("MainPID") == conmon.pid:
                return {"owner": name}
        clients = [client for client in self._clients if _names(client, container)]
        running = {client.unit for client in clients if client.verb in _RUNS}
        if len(running) == 1 and self._runs_only_containers(*running):
            outlives_it = all(self._outlives(client, container) for client in clients if client.verb in _RUNS)
            return {"owner": running.pop(), "outlives_it": outlives_it}
        return {"suspect": sorted(running or self._suspects(container, clients))}

    def _runs_only_containers(self, name: str) -> bool:
        """Return whether a unit has nothing but engines, and scripts around them. A supervisor has more."""

        def is_of_engine(process: Process) -> bool:
            return any(
                is_engine(ancestor) or ancestor.name == "conmon" for ancestor in self._processes.lineage(process.pid)
            )

        main = self._processes.by_pid.get(self._units[name].get("MainPID", ""))
        programs = {_program(process) for process in self._processes.in_unit(name) if not is_of_engine(process)}
        # A process that has just ended has no program.
        return bool(main and is_engine(main)) or programs <= {"", *_SCRIPT_PARTS}

    def _outlives(self, client: Client, container: Inspected) -> bool:
        """Return whether a client goes on when a container stops. Compose ends only with the last one of its project."""
        others = [
            other
            for other in self._containers
            if other is not container and other["State"]["Pid"] and _names(client, other)
        ]
        services = {_label(member, "com.docker.compose.service") for member in (container, *others)}
        is_strict = any(
            argument.startswith(("--abort-on", "--exit-code-from")) or argument in services
            for argument in client.arguments
        )
        if self._acts_on_stop(client.unit):
            # Compose does not wait for a container that another command has added to the project.
            others = [other for other in others if _are_of_one_up(other, container)]
        return client.is_compose and bool(others) and not is_strict

    def _acts_on_stop(self, unit: str) -> bool:
        return any(map(self._units[unit].get, ("ExecStop", "ExecStopPost")))

    def _suspects(self, container: Inspected, clients: Sequence[Client]) -> Set[str]:
        """Return the units that may act when a container stops, although none is seen to run it."""
        # A unit that only passes on the log has no command for its stop.
        found = {client.unit for client in clients if self._acts_on_stop(client.unit)}
        # A script may start the container in the background, poll it, and delete it when it has stopped.
        found |= {unit for unit, words in self._removing.items() if container["Name"].lstrip("/") in words}
        for stray in self._strays:
            is_unnamed = stray.verb == "run" and "--name" not in stray.arguments
            if (
                is_unnamed
                and container["Config"].get("AttachStdout")
                and container["Config"]["Image"] in stray.arguments
            ):
                found.add(stray.unit)
            # The client's environment may name the container's project.
            if stray.is_compose and stray.verb in _RUNS and _label(container, _PROJECT):
                found.add(stray.unit)
        # Podman notes the unit that has created a container, such as the unit of a Quadlet with a pod.
        creator = _label(container, "PODMAN_SYSTEMD_UNIT").rpartition(".")[0]
        return found | ({creator} if self._units.get(creator, {}).get("MainPID", "0") != "0" else set())
