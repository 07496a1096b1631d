# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds, lists and ends cgroups. Whatever a set of hosts runs is in one of them, so nothing is ended by its name."""

from __future__ import annotations

import contextlib
import os
from pathlib import Path

from lab.errors import NotAvailableError
from lab.hosts.commands import wait_until


def lab_cgroup() -> Path:
    """Return the cgroup below which all hosts of this machine run.

    Raises:
        NotAvailableError: This machine has no cgroup2 that can be written, or none that can be killed.
    """
    mounts = (line.split() for line in Path("/proc/self/mounts").read_text().splitlines())
    top = next((Path(path) for _source, path, kind, *_rest in mounts if kind == "cgroup2"), None)
    if top is None or not os.access(top, os.W_OK):
        raise NotAvailableError("the tests on real hosts need a writable cgroup2, which most containers lack")
    cgroup = top / "redis-ha-lab-hosts"
    cgroup.mkdir(exist_ok=True)
    if not (cgroup / "cgroup.kill").exists():
        raise NotAvailableError("the tests on real hosts need cgroup.kill, which came with Linux 5.14")
    return cgroup


def processes_in(cgroup: Path) -> dict[int, Path]:
    """Return the cgroup of each process in a cgroup or below it, by its PID on this machine."""
    found = {}
    for folder, _folders, _files in os.walk(cgroup):
        # systemd removes the cgroup of a unit that has stopped.
        with contextlib.suppress(OSError):
            found |= {int(pid): Path(folder) for pid in Path(folder, "cgroup.procs").read_text().split()}
    return found


def kill_cgroup(cgroup: Path) -> None:
    """Kill all processes in a cgroup and below it, and remove it. It need not exist."""
    if not cgroup.exists():
        return
    (cgroup / "cgroup.kill").write_text("1")
    wait_until(lambda: "populated 0" in (cgroup / "cgroup.events").read_text(), f"the processes of {cgroup} to end")
    for folder, _folders, _files in os.walk(cgroup, topdown=False):
        Path(folder).rmdir()
