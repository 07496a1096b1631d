# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""How the units and containers of servers stand, and what they have logged. The controller's ``Seen`` has the fields.

This module is private to the collection redis_ha.sentinel.
"""

import os
import re
from typing import Any, Dict, List, Mapping, Sequence

from . import logs
from .containers import inspect
from .machine import LOG_LINES, Machine
from .processes import listening
from .units import Properties, Units


def why(machine: Machine, age_s: int, servers: Sequence[Mapping[str, Any]]) -> List[Dict[str, Any]]:
    """Return what the host shows about each server. Only the last ``age_s`` seconds of the logs count."""
    since_s = int(machine.now_s()) - age_s
    units, ports = Units(machine), [port for port, _inode in listening(machine)]
    return [{**_seen(machine, units, it, since_s), "listens": it["port"] in ports} for it in servers]


def _seen(machine: Machine, units: Units, server: Mapping[str, Any], since_s: int) -> Dict[str, Any]:
    service, settings = server["service"], _settings(machine, server["file"])
    log = settings.get("logfile") and os.path.join(settings.get("dir", "/"), settings["logfile"])
    engine, _slash, name = service.rpartition("/")
    seen, printed, written = {}, [], []
    if engine:
        seen = _container_standing(inspect(machine, engine, name))
        printed = machine.last_lines(engine, "logs", "--since", str(since_s), "--tail", str(LOG_LINES), name)
        written = machine.last_lines(engine, "cp", f"{name}:{log}", "-") if log else []
    elif service:
        seen = _unit_standing(units[service])
        journal = ("journalctl", "-q", "--no-pager", "-o", "cat", "-n", str(LOG_LINES), "--since", f"@{since_s}")
        printed = machine.last_lines(*journal, "-u", f"{service}.service") if seen else []
    if log and not engine and machine.written_s(log):
        written = machine.last_lines("tail", "-n", str(LOG_LINES), "--", log)
    users = settings.get("aclfile", "")
    if settings.get("requirepass") and machine.may(users, os.R_OK):
        seen["loses_password"] = not re.search("^user default .*[>#]", machine.read(users), re.M)
    return {**seen, "said": logs.to_show([*logs.relevant(printed), *logs.relevant(written, since_s)])}


def _settings(machine: Machine, file: str) -> Dict[str, str]:
    own = machine.read(file)
    parts = [machine.read(it.strip('"')) for it in re.findall(r"^\s*include\s+(\S+)", own, re.M | re.I)]
    rows = re.findall(r"^[ \t]*(\S+)[ \t]+(.*)", "\n".join([*parts, own]), re.M)
    return {name.lower(): re.sub("[\"']", "", value).strip() for name, value in rows}


def _unit_standing(unit: Properties) -> Dict[str, Any]:
    if not unit:
        return {}
    return {
        "state": f"{unit['ActiveState']}/{unit['SubState']}",
        "result": unit.get("Result"),
        "job": bool(unit.get("Job")),
        # A condition that was never checked has no time.
        "skipped": unit["ConditionResult"] == "no" and unit["ConditionTimestampMonotonic"] != "0",
    }


def _container_standing(found: Any) -> Dict[str, Any]:
    """Say in the words of systemd how a container stands."""
    if not found:
        return {}
    state = found[0]["State"]
    ended = "failed" if state["ExitCode"] else "inactive"
    result = f"exit status {state['ExitCode']}" if state["ExitCode"] else ""
    return {
        "state": {"running": "active", "restarting": "active/auto-restart"}.get(state["Status"], ended),
        "result": "out of memory" if state["OOMKilled"] else result,
    }
