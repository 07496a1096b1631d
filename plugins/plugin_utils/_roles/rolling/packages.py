# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which packages an upgrade installs on a host, and what it has installed.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from fnmatch import fnmatchcase
from typing import NamedTuple

from ....module_utils._model.abridged import abridged, grouped
from .look import Look, Server

Versions = Mapping[str, str]
"""Package -> its version."""
OFFERS_NOTHING = "the package manager offers nothing newer"
"""An exclusion or a pin may hide an update, so the run does not call such a host up to date."""


class Installs(NamedTuple):
    """What to hand to the package manager: the servers' ``own`` packages first, and then the ``others``."""

    own: list[str]
    others: list[str]


def installs(look: Look) -> Installs:
    """Return the servers' own packages, or else ``rolling_packages`` split into those and the others."""
    if look.has_default_packages:
        return Installs(list(look.facts.own_package), [])
    own = [wanted for wanted in look.packages if any(_is_named(package, wanted) for package in look.facts.own_package)]
    if any(package.endswith(".rpm") for package in own):
        # Files may need each other, and no repository would supply the missing one.
        own += [package for package in look.packages if package.endswith(".rpm") and package not in own]
    others = [package for package in look.packages if package not in own]
    own += [name for name in look.facts.own_package if any(fnmatchcase(name, pattern) for pattern in others)]
    return Installs(own, others)


def _is_named(package: str, entry: str) -> bool:
    """Return whether an entry of ``rolling_packages`` is this package: by name, with a version, or as a file."""
    return bool(re.search(rf"(^|/){re.escape(package)}($|[=<>:_. ]|-\d)", entry))


def servers_without_package(look: Look) -> list[Server]:
    """Return the servers for which an upgrade would not know what to install."""
    unowned = [server for server in look.servers if not look.package_of(server)]
    # A stopped server most likely has the packages of the one beside it.
    return (
        [server for server in unowned if server.pid or not look.facts.own_package] if look.has_default_packages else []
    )


def planned(look: Look) -> str:
    """Say what the upgrade of a host would install, as far as its present lists show."""
    facts, (own, others) = look.facts, installs(look)
    versions = {name: (facts.installed.get(name), facts.available.get(name)) for name in (*own, *others)}
    parts = []
    for (old, new), names in grouped(versions.items()).items():
        lists = "" if look.has_asked_packages else " in the host's present lists, which the run refreshes"
        unchanged = f" ({old}, nothing newer{lists})" if old else ""
        parts.append(", ".join(names) + (f" from {old} to {new}" if old and new else unchanged))
    return f"upgrades {', and '.join(parts) or 'its packages'}" if parts or look.has_default_packages else ""


def installed_line(host: str, old: Versions, look: Look) -> list[str]:
    """Say what the upgrade of a host has installed. ``old`` has the versions before, and ``look`` those after it."""
    left = [f"{name} {version}" for name, version in look.facts.available.items()]
    parts = _changes(old, look.facts.installed)
    if left:
        parts.append(f"still not installed: {', '.join(left)}")
    return [f"{host}: {'; '.join(parts)}"] if parts else []


def sentences(old: Mapping[str, Versions], new: Mapping[str, Versions], done: Collection[str]) -> list[str]:
    """Say what was installed on the ``done`` hosts. ``old`` and ``new`` have the versions by host."""
    changes = ((host, change) for host in done for change in _changes(old.get(host, {}), new.get(host, {})))
    return [f"On {abridged(hosts)}: {change}." for change, hosts in grouped(changes).items()]


def unlike_versions(new: Mapping[str, Versions], done: Collection[str]) -> str:
    """Return a warning if the ``done`` hosts have different versions of a package; otherwise an empty text."""
    versions = grouped((version, name) for host in done for name, version in new.get(host, {}).items())
    names = abridged(name for name, on_hosts in versions.items() if len(set(on_hosts)) > 1)
    return names and f"Warning: the hosts have different versions of {names}."


def _changes(old: Versions, new: Versions) -> list[str]:
    found = []
    for (before, now), names in grouped((name, (old.get(name), version)) for name, version in new.items()).items():
        if before == now:
            found.append(f"nothing new was installed for {', '.join(names)} ({now})")
        else:
            found.append(f"{', '.join(names)} {now} {'were' if names[1:] else 'was'} installed")
            if before:
                found[-1] += f", instead of {before}"
    return found
