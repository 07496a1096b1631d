# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""How the units and containers of servers stand, and what they have logged. The controller's ``Seen`` has the fields.

This module is private to the collection redis_ha.sentinel.
"""

import os
import re
from typing import Any, Dict, Iterable, List, Mapping, Optional, Sequence

from . import logs
from .config import last_value, read_files, source_of
from .containers import Inspected, addresses, ended_starts, inspect, mounts
from .machine import LOG_LINES, Machine
from .processes import listening
from .units import Properties, Units


def why(machine: Machine, age_s: int, servers: Sequence[Mapping[str, Any]]) -> List[Dict[str, Any]]:
    """Return what the host shows about each server. Only the last ``age_s`` seconds of the logs count.

    A server has a ``port``. It may have a ``unit``, a ``container`` with its ``mounts``, and a configuration ``file``.
    """
    since_s, units = int(machine.now_s()) - age_s, Units(machine)
    return [_seen(machine, units, server, since_s) for server in servers]


def _seen(machine: Machine, units: Units, server: Mapping[str, Any], since_s: int) -> Dict[str, Any]:
    unit, container = server["unit"], server["container"]
    found = inspect(machine, *container.split("/", 1)) if container else []
    seen = _standing(machine, units, server, found, since_s)
    places = _mounts_of(machine, server, found)
    files = read_files(machine, source_of(server["file"], places), lambda path: source_of(path, places))
    has_requirepass = last_value(files.lines, "requirepass")
    if has_requirepass and any(machine.may(path, os.R_OK) for path in files.acl_paths):
        users = machine.read(files.acl_paths[0])
        seen["loses_password"] = not re.search("^user default .*[>#]", users, re.M)
    known_unit = unit if "state" in seen else ""
    known_container = container if found else ""
    printed = _output(machine, known_unit, known_container, since_s)
    written: Iterable[str] = ()
    logfile = last_value(files.lines, "logfile")
    if logfile:
        log = os.path.join("/", last_value(files.lines, "dir"), logfile)
        written = _log_file(machine, log, places, known_container, since_s)
    return {**seen, "said": logs.to_show([*printed, *written])}


def _standing(
    machine: Machine, units: Units, server: Mapping[str, Any], found: Optional[List[Inspected]], since_s: int
) -> Dict[str, Any]:
    """Return how a server's unit or container stands, and whether the server listens. ``found`` has the container."""
    unit, container = server["unit"], server["container"]
    pids = ["self", *(str(inspected["State"]["Pid"]) for inspected in found or ())]
    seen: Dict[str, Any] = {}
    if unit:
        seen = _unit_standing(units[unit])
    elif container:
        seen = _container_standing(found)
    seen["listens"] = any(port == server["port"] for pid in pids for port, _inode in listening(machine, pid))
    seen["address"] = addresses(found[0]) if found else []
    if container and not seen["listens"]:
        seen["ended_starts"] = ended_starts(machine, container, since_s)
    return seen


def _mounts_of(
    machine: Machine, server: Mapping[str, Any], found: Optional[List[Inspected]]
) -> Optional[Mapping[str, str]]:
    """Return the mounts of a server's container; ``None`` if the server runs on the host itself."""
    if found:
        return mounts(machine, found[0])
    return server["mounts"] if server["container"] else None


def _output(machine: Machine, unit: str, container: str, since_s: int) -> Iterable[str]:
    engine, _slash, name = container.partition("/")
    if unit:
        journal = ("journalctl", "-q", "--no-pager", "-o", "cat", "-n", str(LOG_LINES), "--since", f"@{since_s}")
        return logs.of_output(machine.last_lines(*journal, "-u", f"{unit}.service"))
    options = ("--since", str(since_s), "--tail", str(LOG_LINES))
    return logs.of_output(machine.last_lines(engine, "logs", *options, name)) if container else ()


def _log_file(
    machine: Machine, log: str, places: Optional[Mapping[str, str]], container: str, since_s: int
) -> Iterable[str]:
    path = source_of(log, places)
    engine, _slash, name = container.partition("/")
    if machine.written_s(path):
        lines = machine.last_lines("tail", "-n", str(LOG_LINES), "--", path)
        return logs.of_file(lines, since_s, machine.written_s(path), machine.zone_s() if places is None else 0)
    lines = machine.last_lines(engine, "cp", f"{name}:{log}", "-") if container and not path else []
    return logs.of_file(lines, since_s, machine.now_s(), 0)


def _unit_standing(unit: Properties) -> Dict[str, Any]:
    if not unit:
        return {}
    return {
        "state": f"{unit.get('ActiveState', '')}/{unit.get('SubState', '')}",
        "result": unit.get("Result"),
        "job": bool(unit.get("Job")),
        # A condition that was never checked has no time.
        "skipped": unit.get("ConditionResult") == "no" and unit.get("ConditionTimestampMonotonic") != "0",
    }


def _container_standing(found: Optional[List[Inspected]]) -> Dict[str, Any]:
    """Say in the words of systemd how a container stands. ``found`` is ``None`` if the engine has not answered."""
    if not found:
        return {} if found is None else {"state": "inactive/removed"}
    state = found[0]["State"]
    ended = "failed" if state["ExitCode"] else "inactive"
    result = f"exit status {state['ExitCode']}" if state["ExitCode"] else ""
    return {
        "state": {"running": "active", "restarting": "active/auto-restart"}.get(state["Status"], ended),
        "result": "out of memory" if state["OOMKilled"] else result,
    }
