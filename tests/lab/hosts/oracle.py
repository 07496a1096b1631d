# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Judges a host's servers from outside: by this machine's /proc and by their logs, never by what the collection says."""

from __future__ import annotations

import contextlib
import os
import re
from dataclasses import dataclass
from pathlib import Path

from lab.hosts.cgroups import processes_in
from lab.hosts.host import Host

_TITLE = re.compile(r"\S*(?:redis|valkey)-(?:server|sentinel) \S+:(\d+)\b")
"""A child that saves the data has another title."""
_START_TIME_FIELD = 19
"""Counted from the first field after the program's name in /proc/PID/stat."""
_DELETED = " (deleted)"


@dataclass(frozen=True)
class ServerProcess:
    """A running node or Sentinel.

    Attributes:
        pid: Its PID as the host sees it. After a reboot, it may well be the same as before.
        started_s: When it started, in seconds since this machine booted. So a reboot of the host does not reset it.
        exe: What /proc/PID/exe says. It ends with ` (deleted)` if the program has been replaced since the start.
        unit: The last part of its cgroup, such as `redis-server.service` or `supervisor.service`.
        starts: How often a server has started with the log file of this port. It is 0 for one that the site does not know.
        full_resyncs: How often that log file tells of a full resync from a master.
    """

    port: int
    pid: int
    started_s: float
    exe: str
    unit: str
    starts: int
    full_resyncs: int

    @property
    def runs_deleted_program(self) -> bool:
        return self.exe.endswith(_DELETED)


def server_processes(host: Host, log_files: dict[int, str]) -> dict[int, ServerProcess]:
    """Return all servers that run on a host, by their ports. `log_files` has the logs of those that are expected."""
    found = {}
    for pid, cgroup in processes_in(host.cgroup).items():
        # Any process may end meanwhile.
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            process = Path(f"/proc/{pid}")
            if title := _TITLE.match((process / "cmdline").read_text(errors="replace")):
                port = int(title[1])
                log = host.run(f"cat {log_files[port]}", check=False) if port in log_files else ""
                found[port] = _describe(process, port, cgroup.name, log)
    return found


def _describe(process: Path, port: int, unit: str, log: str) -> ServerProcess:
    pids = next(line for line in (process / "status").read_text().splitlines() if line.startswith("NSpid:"))
    ticks = int((process / "stat").read_text().rpartition(")")[2].split()[_START_TIME_FIELD])
    return ServerProcess(
        port=port,
        pid=int(pids.split()[-1]),
        started_s=ticks / os.sysconf("SC_CLK_TCK"),
        exe=str((process / "exe").readlink()),
        unit=unit,
        starts=len(re.findall("(?:Redis|Valkey) is starting", log)),
        full_resyncs=log.count("Full resync from "),
    )
