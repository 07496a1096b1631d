# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The base of the action plugins of all public modules. It hands the module the names of the inventory that its options use.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import os
import re
from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase, normal

from ...module_utils._ansible.argspec import NAMING_OPTIONS
from ...module_utils._ansible.connection_options import OPTIONS
from ...module_utils._input.addresses import hosts
from ...module_utils._input.inventory_names import INVENTORY_VARIABLE, InventoryNames, entries_in, is_address
from ...module_utils._input.lists import InputError
from .._common.host_match import ADDRESS


class NamingAction(ActionBase):
    """Lets the options of a module name hosts and groups of the inventory."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Put the names into the environment of the module."""
        if text := self._names(task_vars or {}).as_text():
            self._task.environment = [*(self._task.environment or []), {INVENTORY_VARIABLE: text}]
        result: dict[str, Any] = super().run(tmp, task_vars)
        return result

    def _names(self, task_vars: Mapping[str, Any]) -> InventoryNames:
        groups = task_vars.get("groups") or {}
        everyone = set(groups.get("all", ()))
        named = self._named()
        # An empty group stays a name, and is refused as an unknown host. Replaced by nothing, it would lift a guard.
        of_groups = {name: list(groups[name]) for name in named - everyone if groups.get(name)}
        wanted = (named & everyone).union(*of_groups.values())
        found = {name: self._addresses(name, task_vars["hostvars"]) for name in sorted(wanted) if not is_address(name)}
        return InventoryNames({name: addresses for name, addresses in found.items() if addresses}, of_groups)

    def _named(self) -> set[str]:
        """The hosts that the options name."""
        options = {"sentinels": os.environ.get(OPTIONS["sentinels"].environment), **self._task.args}
        values = [options[name] for name in options.keys() & NAMING_OPTIONS]
        if isinstance(targets := options.get("targets"), Mapping):
            values += targets.values()
        elif isinstance(targets, str):
            # An ad-hoc command writes a mapping as name=target or as JSON.
            values += re.findall(r"[\w.-]+", targets)
        return {entry.host for value in values for entry in entries_in(value) if not is_address(entry.host)}

    def _addresses(self, name: str, hostvars: Any) -> list[str]:
        """The addresses of a host of the inventory. Through ``hostvars``, one that is made of ``hostvars`` could not be evaluated."""
        variables = {**hostvars.raw_get(name), "hostvars": hostvars}
        templar = self._templar.copy_with_new_env(available_variables=variables)
        found: list[str] = []
        for variable in (ADDRESS, "ansible_host"):
            try:
                found += hosts(templar.template(variables.get(variable) or ""))
            except (AnsibleError, InputError):
                self._display.warning(
                    f"{variable} of the host {name} is undefined or is not an address, so it is not used."
                )
        return [address for address in dict.fromkeys(found) if address != name]


class PlainAction(NamingAction, normal.ActionModule):
    """Runs a module as Ansible does without an action plugin, also with ``async``."""
