# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Inventory queries for which Ansible has no public API.

Only this file uses private attributes of the variable manager, and only to read.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import contextlib
import functools
from collections.abc import Collection, Mapping
from typing import Any, Callable

from ansible.errors import AnsibleError
from ansible.inventory.host import Host
from ansible.vars.plugins import get_vars_from_inventory_sources

from ...module_utils._input.addresses import hosts
from ...module_utils._input.inventory_names import InventoryNames, is_address
from ...module_utils._input.lists import InputError
from .._common.host_match import ADDRESS, is_port_forward, ssh_port
from .._common.variables import INVENTORY_VARIABLES, ROLE_RESULTS, with_names

CONTROLLER = "localhost"
_VARIABLES_THAT_LOCALHOST_DOES_NOT_LEND = frozenset({ADDRESS, *INVENTORY_VARIABLES, *ROLE_RESULTS})


class Inventory:
    """The inventory of a run, reached through the variables of a task or a play."""

    def __init__(self, task_vars: Mapping[str, Any]) -> None:
        self._hostvars, self._groups = task_vars["hostvars"], task_vars.get("groups") or {}

    @property
    def _variable_manager(self) -> Any:
        return self._hostvars._variable_manager

    @property
    def extra(self) -> Mapping[str, Any]:
        """The extra variables, not evaluated."""
        return with_names(self._variable_manager._extra_vars)

    def variables(self, host: str | None, without_extra: Collection[str] = (), **scope: Any) -> dict[str, Any]:
        """Return the variables of a host, not evaluated.

        Args:
            host: As for ``delegate_to``: a name or address in the inventory, or any other host. ``None`` for the
                variables of the play alone.
            without_extra: Extra variables to leave out, so that what they hide is seen.
            scope: ``play`` and ``task``, whose variables are then included.
        """
        # copy.copy would lose the loader up to ansible-core 2.18.
        manager = object.__new__(type(self._variable_manager))
        extra = {name: value for name, value in self.extra.items() if name not in without_extra}
        vars(manager).update(vars(self._variable_manager), _extra_vars=extra)
        found: dict[str, Any] = manager.get_vars(host=host and self._find_or_create_host(host), **scope)
        return found

    def borrowed(self, host: str) -> dict[str, Any]:
        """Return the unevaluated variables that localhost has and ``host`` lacks.

        Under ``--limit`` a playbook runs on a selected host instead of localhost, and falls back on these.
        """
        own = self.variables(host, without_extra=self.extra).keys() | _VARIABLES_THAT_LOCALHOST_DOES_NOT_LEND
        return {
            name: value
            for name, value in with_names(self.variables(CONTROLLER, without_extra=self.extra)).items()
            if name not in own and not name.startswith(("ansible_", "discovered_", "__"))
        }

    def set_on_host(self, host: str) -> set[str]:
        """Return the names of the variables that a host has by itself, and not from a group."""
        return self._variable_names_of(self._find_or_create_host(host))

    def set_by_tasks(self, host: str) -> dict[str, Any]:
        """Return the unevaluated variables set on a host by ``include_vars``, ``set_fact`` and ``register``."""
        manager = self._variable_manager
        return {**manager._vars_cache.get(host, {}), **manager._nonpersistent_fact_cache.get(host, {})}

    def owners(self, names: Collection[str]) -> list[str]:
        """Return the inventory groups, except ``all``, that set any of the variables in ``names``."""
        return [
            str(name)
            for name, group in self._variable_manager._inventory.groups.items()
            if name != "all" and self._variable_names_of(group) & set(names)
        ]

    def has_variables(self, group: str) -> bool:
        """Return whether an inventory group sets any variable."""
        return bool(self._variable_names_of(self._variable_manager._inventory.groups[group]))

    def addresses(
        self,
        host: str,
        templar: Any,
        on_error: Callable[[str], Any] = str,
        sources: Collection[str] = (ADDRESS, "ansible_host"),
    ) -> list[str]:
        """Return the addresses in a host's variables named by ``sources``, excluding its inventory name.

        ``on_error`` is called with a warning for each variable that is not a valid address or cannot be evaluated.
        """
        value_of = self._evaluator(host, templar)
        found: list[str] = []
        for variable in sources:
            try:
                found += hosts(value_of(variable))
            except (AnsibleError, InputError):
                on_error(f"{variable} of the host {host} is undefined or is not an address, so it is not used.")
        return [address for address in dict.fromkeys(found) if address != host]

    def names(self, named: set[str], templar: Any, on_error: Callable[[str], Any]) -> InventoryNames:
        """Resolve the inventory names in ``named``: groups to their hosts, and hosts to their addresses.

        Other names are ignored. ``on_error`` is called with a warning for each unusable address variable.
        """
        everyone = set(self._groups.get("all", ()))
        # An empty group is not expanded, and is later refused as an unknown host. Expanding it to nothing would
        # silently turn off an option such as avoid.
        of_groups = {name: list(self._groups[name]) for name in named - everyone if self._groups.get(name)}
        wanted = (named & everyone).union(*of_groups.values())
        found = {name: self.addresses(name, templar, on_error) for name in sorted(wanted) if not is_address(name)}
        found = {name: addresses for name, addresses in found.items() if addresses}
        announced = {
            name: addresses for name in found if (addresses := self.addresses(name, templar, sources=(ADDRESS,)))
        }
        logins = {name: [address for address in found[name] if address not in announced[name]] for name in announced}
        return InventoryNames(found, of_groups, announced, self._port_forwards(logins, templar))

    def _port_forwards(self, logins: Mapping[str, list[str]], templar: Any) -> dict[str, list[str]]:
        """Return the entries of ``logins``, host -> its ``ansible_host``, that are port forwards on other machines."""
        addresses_of = functools.cache(lambda host: {host, *self.addresses(host, templar)})
        port_of = functools.cache(lambda host: ssh_port(self._evaluator(host, templar)))
        found = {}
        for host, login in logins.items():
            others = (
                other for other in self._groups["all"] if other != host and addresses_of(other).intersection(login)
            )
            with contextlib.suppress(AnsibleError):
                if login and is_port_forward(port_of(host), map(port_of, others)):
                    found[host] = login
        return found

    def _evaluator(self, host: str, templar: Any) -> Callable[[str], Any]:
        """Return a function that evaluates a variable of this host, to "" if it is not set."""
        # Through ``hostvars``, an address that is made of ``hostvars`` could not be evaluated.
        variables = {**self._hostvars.raw_get(host), "hostvars": self._hostvars}
        own = templar.copy_with_new_env(available_variables=variables)
        return lambda name: own.template(variables.get(name) or "")

    def _find_or_create_host(self, name: str) -> Any:
        inventory = self._variable_manager._inventory
        by_address = (host for host in inventory.hosts.values() if host.address == name)
        return inventory.get_host(name) or next(by_address, None) or Host(name)

    def _variable_names_of(self, entity: Any) -> set[str]:
        loader, sources = self._variable_manager._loader, self._variable_manager._inventory._sources
        try:
            return {
                *entity.vars,
                *get_vars_from_inventory_sources(loader, [*sources, loader.get_basedir()], [entity], "task"),
            }
        except AnsibleError:
            # Another environment may have a vault whose password this run lacks.
            return set(entity.vars)
