# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Inventory queries for which Ansible has no public API. Only this file uses private attributes of the variable manager.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import inspect
import traceback
from collections.abc import Collection, Mapping
from typing import Any, Callable

from ansible.errors import AnsibleError
from ansible.executor.playbook_executor import PlaybookExecutor
from ansible.inventory.host import Host
from ansible.vars.hostvars import HostVars
from ansible.vars.plugins import get_vars_from_inventory_sources

from ...module_utils._input.addresses import hosts
from ...module_utils._input.lists import InputError
from .._common.host_match import ADDRESS


def with_hostvars(play_vars: Mapping[str, Any]) -> Mapping[str, Any]:
    """The variables of a play, with ``hostvars``. Ansible adds that only after it has evaluated the hosts of the first play.

    Raises:
        AnsibleError: No caller has the variable manager.
    """
    if "hostvars" in play_vars:
        return play_vars
    for frame, _line in traceback.walk_stack(inspect.currentframe()):
        if isinstance(executor := frame.f_locals.get("self"), PlaybookExecutor):
            return {
                **play_vars,
                "hostvars": HostVars(executor._inventory, executor._variable_manager, executor._loader),
            }
    raise AnsibleError(
        "No server was contacted: the inventory cannot be read. Start the playbook with ansible-playbook."
    )


class Inventory:
    """The inventory of a run, reached through the variables of a task or a play."""

    def __init__(self, task_vars: Mapping[str, Any]) -> None:
        self._hostvars = task_vars["hostvars"]

    @property
    def _variable_manager(self) -> Any:
        return self._hostvars._variable_manager

    @property
    def extra(self) -> Mapping[str, Any]:
        """The extra variables, not evaluated."""
        extra: Mapping[str, Any] = self._variable_manager._extra_vars
        return extra

    def selected(self, pattern: str) -> list[str]:
        """The hosts that match both a pattern and ``--limit``."""
        return [
            str(host.name) for host in self._variable_manager._inventory.get_hosts(pattern, ignore_restrictions=True)
        ]

    def variables(self, host: str, without_extra: Collection[str] = (), **scope: Any) -> dict[str, Any]:
        """The variables of a host, not evaluated.

        Args:
            host: As for ``delegate_to``: a name or address in the inventory, or any other host.
            without_extra: Extra variables to leave out, so that what they hide is seen.
            scope: ``play`` and ``task``, whose variables are then included.
        """
        extra = self.extra
        self._variable_manager._extra_vars = {name: value for name, value in extra.items() if name not in without_extra}
        try:
            found: dict[str, Any] = self._variable_manager.get_vars(host=self._find_or_create_host(host), **scope)
        finally:
            self._variable_manager._extra_vars = extra
        return found

    def inline(self, host: str) -> dict[str, Any]:
        """The host's own, mutable variables from the inventory file. Changes made before a play begins last for the whole run."""
        found: dict[str, Any] = self._find_or_create_host(host).vars
        return found

    def set_on_host(self, host: str) -> set[str]:
        """The names of the variables that a host has by itself, and not from a group."""
        return self._variable_names_of(self._find_or_create_host(host))

    def owners(self, names: Collection[str]) -> list[str]:
        """The groups that set one of these variables."""
        return [
            str(name)
            for name, group in self._variable_manager._inventory.groups.items()
            if self._variable_names_of(group) & set(names)
        ]

    def addresses(self, host: str, templar: Any, on_error: Callable[[str], Any] = str) -> list[str]:
        """The addresses of a host besides its name. ``on_error`` gets a sentence for each that cannot be read."""
        # Through ``hostvars``, an address that is made of ``hostvars`` could not be evaluated.
        variables = {**self._hostvars.raw_get(host), "hostvars": self._hostvars}
        templar = templar.copy_with_new_env(available_variables=variables)
        found: list[str] = []
        for variable in (ADDRESS, "ansible_host"):
            try:
                found += hosts(templar.template(variables.get(variable) or ""))
            except (AnsibleError, InputError):
                on_error(f"{variable} of the host {host} is undefined or is not an address, so it is not used.")
        return [address for address in dict.fromkeys(found) if address != host]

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
