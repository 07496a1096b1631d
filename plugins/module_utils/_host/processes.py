# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The processes of a host, and which of them are servers.

This module is private to the collection redis_ha.sentinel.
"""

import re
from typing import Dict, Iterator, List, NamedTuple, Set, Tuple

from .machine import Machine

_SERVER_NAME = re.compile(r"(redis|valkey)[^/]*-(server|sentinel)[0-9.-]*$")
_TITLE = re.compile(r"\S*(?:redis|valkey)\S* \S*:(\d+)( |$)")
"""A server replaces its command line with one word such as ``/usr/bin/redis-server *:6379``."""


class Process(NamedTuple):
    """A process. ``own_pid`` is the PID that it sees itself, which is another one in a container."""

    pid: str
    parent: str
    own_pid: str
    name: str
    words: List[str]
    cgroup: str

    @property
    def unit(self) -> str:
        """Return the service of systemd in which it runs; empty if there is none."""
        found = re.search(r"^\d*:(?:name=systemd)?:.*/([^/\n]*)\.service(/.*)?$", self.cgroup, re.M)
        return found.group(1) if found else ""

    @property
    def is_in_session(self) -> bool:
        """Return whether it was started in a login session. Without pam_systemd, those stay in the unit of the login."""
        return bool(re.fullmatch(r"sshd?(@.*)?|(serial-|console-)?getty(@.*)?|user@\d+", self.unit))

    @property
    def is_in_container(self) -> bool:
        return bool(re.search(r"(docker|libpod)[-/][0-9a-f]{64}|libpod-payload", self.cgroup))

    @property
    def title_port(self) -> str:
        """Return the port in the title of a server; empty if it has none."""
        found = _TITLE.match(self.words[0])
        return found.group(1) if found else ""


class Processes:
    """All processes of a host.

    Attributes:
        servers: The nodes and Sentinels, without the children with which they save their data.
    """

    def __init__(self, machine: Machine) -> None:
        read = (_read(machine, folder) for folder in machine.find("/proc/[0-9]*"))
        self.by_pid: Dict[str, Process] = {process.pid: process for process in read if process.name}
        alike = {pid: process for pid, process in self.by_pid.items() if _is_server(process)}
        # A script that starts a Sentinel and then becomes the node leaves one server the parent of the other.
        self.servers = {
            pid: process
            for pid, process in alike.items()
            if process.parent not in alike or process.title_port not in ("", alike[process.parent].title_port)
        }

    def in_unit(self, unit: str) -> List[Process]:
        return [process for process in self.by_pid.values() if f"/{unit}.service" in process.cgroup]

    def lineage(self, pid: str) -> Iterator[Process]:
        """Yield a process, its parent, and so on."""
        seen = set()
        # The processes were not read at one moment, so a reused PID could close a circle.
        while pid in self.by_pid and pid not in seen:
            seen.add(pid)
            yield self.by_pid[pid]
            pid = self.by_pid[pid].parent

    def below(self, first: str) -> List[Process]:
        """Return a process and its descendants, without those of servers."""
        found = [self.by_pid[first]] if first in self.by_pid else []
        for parent in found:
            if parent.pid not in self.servers:
                found += [child for child in self.by_pid.values() if child.parent == parent.pid and child.pid != first]
        return found


def _read(machine: Machine, folder: str) -> Process:
    status = dict(re.findall(r"^(Name|PPid|NSpid):\t(.*)", machine.read(f"{folder}/status"), re.M))
    pid = folder.rpartition("/")[2]
    words = machine.read(f"{folder}/cmdline").rstrip("\0").split("\0")
    own_pid = status.get("NSpid", pid).split()[-1]
    return Process(
        pid, status.get("PPid", ""), own_pid, status.get("Name", ""), words, machine.read(f"{folder}/cgroup")
    )


def is_server_program(path: str) -> bool:
    return bool(_SERVER_NAME.search(path))


def _is_server(process: Process) -> bool:
    program = process.words[0].partition(" ")[0]
    # A script has its own name, cut to 15 characters, so that redis-sentinel-wrapper would pass for a Sentinel.
    is_script = any(word.rpartition("/")[2].startswith(process.name) for word in process.words[1:])
    has_name = _SERVER_NAME.match(process.name) and not is_script
    # A process that has ended keeps only its name.
    return bool(program and (is_server_program(program) or has_name or process.title_port))


def listening(machine: Machine, pid: str = "self") -> List[Tuple[str, str]]:
    """Return the port and the inode of each TCP socket that listens in the network of a process."""
    table = machine.read(f"/proc/{pid}/net/tcp") + machine.read(f"/proc/{pid}/net/tcp6")
    rows = (line.split() for line in table.splitlines() if " 0A " in line)
    return [(str(int(row[1].rpartition(":")[2], 16)), row[9]) for row in rows]


def ports_of(machine: Machine, server: Process) -> List[str]:
    """Return the ports on which a server listens. Without root, only its title shows one."""
    files = set(map(machine.link, machine.find(f"/proc/{server.pid}/fd/*")))
    ports: Set[str] = {port for port, inode in listening(machine, server.pid) if f"socket:[{inode}]" in files}
    return sorted(filter(None, {server.title_port, *ports}))
