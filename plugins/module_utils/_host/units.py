# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What systemd shows of the services of a host.

This module is private to the collection redis_ha.sentinel.
"""

import re
from typing import Dict, Iterable, List

from .machine import Machine

Properties = Dict[str, str]
"""What ``systemctl show`` has printed about a unit. It is empty without systemd."""
_STOPPED_WITH_IT = ("RequiredBy", "RequisiteOf", "BoundBy", "ConsistsOf")
_UNIT_FOLDERS = ("/etc/systemd/system", "/run/systemd/system", "/usr/lib/systemd/system")
_LAST_RELOAD = "/run/systemd/systemd-units-load"
"""systemd touches this file when it has read its units."""
_PROPERTIES = (
    "Id,Type,LoadState,ActiveState,SubState,UnitFileState,NeedDaemonReload,TriggeredBy,MainPID,SourcePath,ExecStop,"
    "ExecStopPost,ExecStartPre,ExecStart,FragmentPath,DropInPaths,Result,Job,ConditionResult,ConditionTimestampMonotonic,"
    + ",".join(_STOPPED_WITH_IT)
)


def name_of(unit: Properties) -> str:
    """Return the real name of a unit, without ``.service``."""
    name = unit.get("Id", "")
    return name[: -len(".service")] if name.endswith(".service") else name


def is_stopped(unit: Properties) -> bool:
    return unit.get("ActiveState") in ("inactive", "failed") or unit.get("SubState", "").startswith("auto-restart")


def runs_without_file(unit: Properties) -> bool:
    """A generator makes no file for a Quadlet with a typo, but its unit goes on running."""
    return unit.get("LoadState") == "not-found" and unit.get("ActiveState") == "active"


def is_changed(unit: Properties) -> bool:
    """Return whether a unit's files may have changed since systemd read them, or have to.

    systemd does not watch all the files from which a generator makes a unit, such as the drop-ins of a Quadlet.
    """
    is_generated = unit.get("UnitFileState") == "generated" and "/init.d/" not in unit.get("SourcePath", "")
    is_broken = unit.get("LoadState") == "bad-setting" or runs_without_file(unit)
    return is_generated or is_broken or unit.get("NeedDaemonReload") == "yes"


def _files_of(unit: Properties) -> List[str]:
    """Return a unit's own files. A generator writes its unit anew at each reload, so only the source of that counts."""
    files = [unit.get("SourcePath") or unit.get("FragmentPath", ""), *unit.get("DropInPaths", "").split()]
    return [file for file in files if not file.startswith("/run/systemd/generator")]


class Units:
    """Asks systemd about each unit only once."""

    def __init__(self, machine: Machine) -> None:
        self._machine = machine
        self._known: Dict[str, Properties] = {}

    def __getitem__(self, name: str) -> Properties:
        self.load([name])
        return self._known[name]

    def load(self, names: Iterable[str]) -> None:
        """Ask about several units with one command."""
        new = sorted(set(names) - set(self._known))
        # systemctl expands a pattern, and gives up at a template. Its answers would then not match the names.
        odd = [name for name in new if set(name) & set("*?[") or name.endswith(("@", "@.service"))]
        for batch in ([name for name in new if name not in odd], *([name] for name in odd)):
            shown = self.show(*batch) if batch else []
            self._known.update(zip(batch, shown + [{}] * len(batch)))

    def show(self, *patterns: str) -> List[Properties]:
        answer = self._machine.run("systemctl", "show", "-p", _PROPERTIES, "--", *patterns)
        # A host may have the program, but another init system.
        if answer.status and self._machine.may("/run/systemd/system"):
            self._machine.note_failure("systemctl show", answer)
        blocks = filter(None, answer.out.strip().split("\n\n"))
        return [dict(line.partition("=")[::2] for line in block.splitlines()) for block in blocks]

    def is_edited(self, name: str) -> bool:
        """Return whether a file of a unit is newer than its main process, or systemd has not read it yet."""
        machine, unit = self._machine, self[name]
        if not machine.may(f"/proc/{unit['MainPID']}"):
            return False
        files = _files_of(unit)
        variables = [path for file in files for path in re.findall(r"(?m)^EnvironmentFile=-?(\S+)", machine.read(file))]
        # Only its folder shows that a drop-in has been deleted.
        folders = [f"{file}.d" for file in (f"/etc/systemd/system/{unit['Id']}", unit.get("SourcePath")) if file]
        started_s = machine.started_s(unit["MainPID"])
        return self.awaits_reload(name) or self._has_changed_since([*files, *variables, *folders], started_s)

    def awaits_reload(self, name: str) -> bool:
        """Return whether a file of a unit has changed since systemd read it.

        From version 255 on, systemd says that of all units when any one was enabled without a reload.
        """
        machine, unit = self._machine, self[name]
        if unit.get("NeedDaemonReload") != "yes":
            return False
        files = list(filter(None, _files_of(unit)))
        if not all(map(machine.may, [_LAST_RELOAD, *files])):
            return True
        # systemd lists a new file only after a reload.
        names = {unit["Id"], re.sub("@.*", "@.service", unit["Id"]), "service"}
        unlisted = [f"{folder}/{name}{ending}" for folder in _UNIT_FOLDERS for name in names for ending in ("", ".d")]
        return self._has_changed_since([*files, *unlisted], machine.changed_s(_LAST_RELOAD))

    def _has_changed_since(self, paths: Iterable[str], moment_s: float) -> bool:
        return any(self._machine.changed_s(path) > moment_s for path in filter(self._machine.may, paths))

    def starts_at_boot(self, name: str) -> bool:
        """A unit that is not enabled itself may still be wanted by one that is, or be started by a timer or a socket."""
        state = self[name].get("UnitFileState", "")
        if state in ("enabled-runtime", "transient"):
            return False
        if state in ("", "enabled", "alias") or self[name].get("TriggeredBy"):
            return True
        wanting = self._machine.ask("systemctl", "list-dependencies", "--reverse", "--all", "--plain", "--", name)
        targets = {unit for unit in wanting.split() if unit.endswith(".target")}
        # WantedBy=default.target shows under the real name of that target.
        return "multi-user.target" in targets or (bool(targets) and self["default.target"].get("Id") in targets)

    def dependents(self, name: str) -> List[str]:
        """Return the active services that systemd stops or restarts together with a unit, also through other units."""
        found = [self[name].get("Id", name)]
        self._known.setdefault(found[0], self[name])
        for unit in found:
            further = {dependent for key in _STOPPED_WITH_IT for dependent in self[unit].get(key, "").split()} - set(
                found
            )
            self.load(further)
            found += sorted(further)
        services = (self[dependent] for dependent in found[1:] if dependent.endswith(".service"))
        return sorted(name_of(service) for service in services if service.get("ActiveState") in ("active", "reloading"))
