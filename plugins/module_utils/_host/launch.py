# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""How a server was started, as its unit or container shows. The server has overwritten its command line in /proc.

This module is private to the collection redis_ha.sentinel.
"""

import re
from typing import List, NamedTuple, Sequence

from .._model.settings_table import canonical_name
from .containers import inspect
from .machine import Machine
from .processes import Processes, is_server_program
from .units import Units


class Launch(NamedTuple):
    """How a server was started. ``pid`` is empty if the host does not have its process.

    Attributes:
        root: Where the host has the server's root folder; empty if that is its own.
        command: Its command line, from its unit or container.
        unit: The unit whose main process it is. ``unit_files`` has those of its files that have a command line.
        awaits_reload: Whether systemd has yet to read a change of that unit, so that ``command`` may be outdated.
    """

    pid: str
    root: str = ""
    command: str = ""
    unit: str = ""
    unit_files: Sequence[str] = ()
    awaits_reload: bool = False

    @property
    def options(self) -> List[str]:
        return [canonical_name(option.lower()) for option in re.findall(r"(?<!\S)--([\w-]+)", self.command)]

    @property
    def has_command_line(self) -> bool:
        """Whether ``command`` shows every option of the next start. A wrapper or a variable may add some."""
        return ".conf" in self.command and "$" not in self.command and not self.awaits_reload

    @property
    def program(self) -> str:
        """The server's program, if the unit starts that itself; otherwise empty."""
        path = re.match(r"\{ path=(\S+)", self.command)
        return path[1] if path and is_server_program(path[1]) else ""


def find_launch(machine: Machine, processes: Processes, units: Units, pid: str, container: str) -> Launch:
    """Return how the server was started that reports this ``pid``, in ``ENGINE/NAME`` or on the host itself."""
    if container:
        return _in_container(machine, processes, pid, container)
    process = processes.by_pid.get(pid)
    # If a server runs in a container, the PID that it reports may be another process on the host.
    if not (process and re.search("redis|valkey", " ".join(process.words))):
        return Launch("")
    unit = units[process.unit] if process.unit else {}
    if unit.get("MainPID") != pid:
        return Launch(pid)
    paths = f"{unit.get('FragmentPath', '')} {unit.get('DropInPaths', '')}".split()
    with_command = [path for path in paths if "ExecStart=" in machine.read(path)]
    return Launch(pid, "", unit.get("ExecStart", ""), process.unit, with_command, units.awaits_reload(process.unit))


def _in_container(machine: Machine, processes: Processes, own_pid: str, container: str) -> Launch:
    for inspected in inspect(machine, *container.split("/", 1)) or ():
        for process in processes.below(str(inspected["State"]["Pid"])):
            if process.pid in processes.servers and process.own_pid == own_pid:
                return Launch(process.pid, f"/proc/{process.pid}/root", " ".join(inspected["Args"]))
    return Launch("")
