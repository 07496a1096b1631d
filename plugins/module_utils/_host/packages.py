# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What dpkg or RPM shows of the packages of a host. No command here refreshes the lists of packages.

This module is private to the collection redis_ha.sentinel.
"""

import re
from typing import Any, Dict, List, Mapping, Sequence

from .machine import Machine


class Rpm:
    """Asks RPM and dnf."""

    def __init__(self, machine: Machine) -> None:
        self._machine = machine

    def owner(self, program: str) -> str:
        answer = self._machine.run("rpm", "-qf", "--qf", r"%{NAME}\n", "--", program)
        return "" if answer.status else answer.out.partition("\n")[0]

    def sources(self) -> Dict[str, str]:
        """Return the source from which each installed package was built."""
        return dict(re.findall(r"(\S+) (\S+)", self._machine.ask("rpm", "-qa", "--qf", r"%{NAME} %{SOURCERPM}\n")))

    def standing(self, name: str) -> str:
        """Return the fact that lists a package, if it is not simply installed."""
        return (
            "no_package" if self._machine.run("rpm", "-q", "--quiet", "--whatprovides", "--", name).status == 1 else ""
        )

    def versions(self, names: Sequence[str]) -> Dict[str, Dict[str, str]]:
        installed = self._machine.run("rpm", "-q", "--qf", r"= %{NAME} %{EVR}\n", "--", *names)
        query = ("-q", "--cacheonly", "repoquery", "--upgrades", "--latest-limit", "1", "--qf", r"= %{name} %{evr}\n")
        answers = {"installed": installed, "available": self._machine.run("dnf", *query, *names)}
        return {fact: dict(re.findall(r"^= (\S+) (\S+)", answer.out, re.M)) for fact, answer in answers.items()}


class Dpkg:
    """Asks dpkg and apt. It has the methods of ``Rpm``."""

    def __init__(self, machine: Machine) -> None:
        self._machine = machine
        table = machine.ask("dpkg-query", "-W", "-f", r"${Package} ${source:Package} ${Status}\n")
        rows = (line.split() for line in table.splitlines())
        self._installed = {row[0]: row for row in rows if row[-1] not in ("not-installed", "config-files")}

    def owner(self, program: str) -> str:
        # dpkg may know a file of /usr/bin as one of /bin.
        out = self._machine.run("dpkg-query", "-S", program, re.sub("^/usr", "", program)).out
        found = re.search(r"^([^ :\n]+)\S*: ", out, re.M)
        return found.group(1) if found else ""

    def sources(self) -> Dict[str, str]:
        return {name: row[1] for name, row in self._installed.items()}

    def standing(self, name: str) -> str:
        if name in self._installed:
            return "held" if self._installed[name][2] == "hold" else ""
        return "unlisted" if self._machine.run("apt-cache", "show", "--", name).status else "no_package"

    def versions(self, names: Sequence[str]) -> Dict[str, Dict[str, str]]:
        out = self._machine.ask("apt-cache", "-o", "APT::Cmd::Pattern-Only=true", "policy", "--", *names)
        rows = re.findall(r"^([^ :\n]+)\S*\n +Installed: (?!\(none\))(\S+)\n +Candidate: (\S+)", out, re.M)
        return {
            "installed": {name: now for name, now, _candidate in rows},
            "available": {name: candidate for name, now, candidate in rows if candidate != now},
        }


def package_facts(
    machine: Machine, programs: Mapping[str, str], owners: Sequence[str], named: Sequence[str]
) -> Dict[str, Any]:
    """Return the facts about the servers' own packages, and about the ``named`` ones.

    The servers' own packages are all installed ones that were built from the same source as the owner of a program.

    Args:
        machine: The host.
        programs: The PID of a server -> the path of its program.
        owners: The packages that owned the programs at an earlier look.
        named: Further packages.
    """
    dpkg = Dpkg(machine)
    # A host with RPM may have the program dpkg too, but no package of it.
    manager = dpkg if dpkg.sources() else Rpm(machine)
    owner_of = {path: manager.owner(path) for path in set(programs.values())}
    owner = {pid: owner_of[path] for pid, path in programs.items() if owner_of[path]}
    sources = manager.sources() if owner or owners else {}
    own_sources = {sources[name] for name in (*owner.values(), *owners) if name in sources}
    own = sorted(name for name, source in sources.items() if source in own_sources)
    names = own + [name for name in named if name not in own]
    listed: Dict[str, List[str]] = {}
    for name in names:
        listed.setdefault(manager.standing(name), []).append(name)
    listed.pop("", None)
    return {"owner": owner, "own_package": own, **listed, **(manager.versions(names) if names else {})}
