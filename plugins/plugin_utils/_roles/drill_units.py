# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a drill's systemctl commands reach the master's process, judging by what the module ask_host has shown.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping

from .rolling.look import Facts


def unit_of(command: str) -> str:
    """Return the unit on which a plain systemctl command acts; empty for any other command."""
    found = re.fullmatch(r"systemctl (?:stop|kill|start|restart)(?: --signal=\w+)? (\w[\w@.:-]*)", command)
    return found[1] if found else ""


def wrong_units(commands: Mapping[str, str], pid: int, host: str, facts: Facts) -> str:
    """Return which of the commands, given by their variables, miss the master, and what to set; empty if none does."""
    judged = {
        name: command
        for name, command in commands.items()
        if not _may_start_a_helper(command, commands.values(), facts)
    }
    causes = {name: why for name, command in judged.items() if (why := _why_it_misses(command, pid, facts))}
    if not causes:
        return ""
    finding = f"On {host}, {' and '.join(dict.fromkeys(causes.values()))}."
    own = facts.of(pid).own_unit
    if not own:
        return f"{finding} Set {' and '.join(causes)} to act on the master alone, which reports the PID {pid or '?'}."
    values = (f"-e \"{name}='{commands[name].rpartition(' ')[0]} {own}'\"" for name in causes)
    return f"{finding} The master runs in the unit {own}, so set: {' '.join(values)}"


def _may_start_a_helper(command: str, commands: Iterable[str], facts: Facts) -> bool:
    """Return whether the command starts a stopped unit that no other command names. That unit may wake the master."""
    unit = unit_of(command)
    is_alone = [*map(unit_of, commands)].count(unit) == 1
    return command.startswith("systemctl start") and is_alone and unit in facts.stopped


def _why_it_misses(command: str, pid: int, facts: Facts) -> str:
    unit, within = unit_of(command), facts.of(pid).unit
    if not unit or (within and within == facts.unit.get(unit, "")):
        return ""
    if not facts.systemd:
        return "systemctl does not work"
    if unit not in facts.service or unit in facts.stopped:
        return f"the unit {unit} is not running"
    if pid and (unit in facts.other or facts.main.get(unit, "") not in ("", str(pid))):
        return f"the unit {unit} runs another server than the master"
    # A stop or start may spread to other units, as that of a target does. A signal never does.
    return f"the unit {unit} does not run the master" if within and command.startswith("systemctl kill") else ""


def hits_another_server(commands: Iterable[str], pid: int, facts: Facts) -> bool:
    """Return whether a command would stop or signal a unit that runs another server, and not the master."""
    units = (unit_of(command) for command in commands if not command.startswith("systemctl start"))
    return bool(pid) and any(unit in facts.other and facts.unit.get(unit) != facts.of(pid).unit for unit in units)
