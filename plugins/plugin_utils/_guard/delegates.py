# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The hosts on which the modules of a role may run, in the order in which they are tried.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import contextlib
from collections.abc import Sequence
from pathlib import Path
from typing import Callable

from ansible import constants

from ...module_utils._input.inventory_names import entries_in
from ...module_utils._input.lists import InputError, names
from ...module_utils._input.secrets import shown
from .inventory import CONTROLLER
from .resolver import Found, OptionError, Resolver

ON_THE_CONTROLLER = "__redis_ha_on_the_controller"
"""The variable that marks a play which uses its host only for that host's variables, and does not maintain it."""
_MAINTENANCE_HOST_VARIABLES = (
    "failover_avoid",
    "drain_hosts",
    "cordon_hosts",
    "replace_host_old",
    "drill_expected_master",
)
"""The variables that name hosts which are about to go down."""


def setting(resolver: Resolver, role: str, option: str) -> Found:
    """Look up a shared option such as ``delegate_to``: in ``ROLE_OPTION`` if set, otherwise in ``redis_ha_OPTION``."""
    own = resolver.find(f"{role}_{option}")
    return resolver.find(f"redis_ha_{option}") if own.value is None else own


def candidates(resolver: Resolver, role: str) -> list[str]:
    """Return the hosts in a role's ``delegate_to`` option, with groups expanded; localhost if it is not set.

    Raises:
        OptionError: The variable names no host.
    """
    variable, value = setting(resolver, role, "delegate_to")
    if value is None:
        return [CONTROLLER]
    groups = resolver.variables.all.get("groups") or {}
    found: list[str] = []
    with contextlib.suppress(InputError):
        for name in () if isinstance(value, bool) else names(value):
            if name in groups.get("all", ()):
                found.append(name)
            else:
                found += groups.get(name, [name])
    if not found:
        raise OptionError(
            f"{variable}={shown(value)} names no host: write a host, a group that has hosts, or a list of them"
        )
    return list(dict.fromkeys(map(str, found)))


def in_order(resolver: Resolver, role: str, addresses: Callable[[str], Sequence[str]]) -> list[str]:
    """Return the hosts that may run a role's modules, in the order in which to try them.

    Hosts under maintenance come after the others, and hosts that have failed in this run come last. ``addresses``
    returns the addresses of an inventory host. Raises :class:`OptionError` if ``delegate_to`` names no host.
    """
    hosts = candidates(resolver, role)
    if len(hosts) == 1:
        return hosts
    maintained, inventory = _hosts_under_maintenance(resolver), resolver.variables.all["groups"]["all"]
    failed = {host: position for position, host in enumerate(failed_delegates(), 1)}

    def rank(host: str) -> tuple[int, bool]:
        return failed.get(host, 0), bool(maintained & {host, *(addresses(host) if host in inventory else ())})

    return sorted(hosts, key=rank)


def _hosts_under_maintenance(resolver: Resolver) -> set[str]:
    variables = resolver.variables.all
    found = set() if variables.get(ON_THE_CONTROLLER) else set(variables.get("ansible_play_batch", ())) - {CONTROLLER}
    for variable in _MAINTENANCE_HOST_VARIABLES:
        # The variable of a role that does not run need not be valid.
        with contextlib.suppress(OptionError):
            for entry in entries_in(resolver.find(variable).value or ""):
                found.update(variables["groups"].get(entry.host, [entry.host]))
    return found


def _failed_delegates_file() -> Path:
    """Return the file that lists failed delegates.

    It is in Ansible's temporary directory, which all tasks of a run share.
    """
    return Path(constants.DEFAULT_LOCAL_TMP) / "redis_ha_failed_delegates"


def failed_delegates() -> list[str]:
    """Return the delegate hosts that failed to run a module during this Ansible run, earliest first."""
    return (
        _failed_delegates_file().read_text(encoding="utf-8").splitlines() if _failed_delegates_file().exists() else []
    )


def note_failure(host: str) -> None:
    """Record that a delegate has failed, so that later tasks of this run try it last."""
    with _failed_delegates_file().open("a", encoding="utf-8") as file:
        file.write(f"{host}\n")
