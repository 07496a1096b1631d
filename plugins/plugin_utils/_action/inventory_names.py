# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The base of the action plugins of all public modules.

It hands the module the names of the inventory that its options use.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import os
import re
from collections.abc import Collection, Mapping
from typing import Any

from ansible import context

from ...module_utils._ansible import argspec
from ...module_utils._ansible.connection_options import OPTIONS
from ...module_utils._input.inventory_names import INVENTORY_VARIABLE, entries_in, is_address
from ...module_utils._input.secrets import MASK
from .._common.spelling import misspelt_host
from .._guard.inventory import Inventory
from .._guard.warnings import option_meant_by
from .delegation import DelegatingAction

_ERRORS_OF_A_MISSPELT_HOST = frozenset(
    {"option_invalid", "target_unknown", "target_unfit", "hosts_unknown", "avoid_unknown", "expected_master_mismatch"}
)


class NamingAction(DelegatingAction):
    """Lets the options of a module name hosts and groups of the inventory."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Resolve the inventory hosts and groups named in the options, and pass them in the module's environment."""
        # When an ad-hoc task fails, ansible-core 2.19 and later quote it from here, with any password in its options.
        if "args" in (typed := self._task.get_ds() or {}):
            typed["args"] = MASK
        self._export_names(task_vars or {})
        if task_vars and context.CLIARGS.get("module_name", "") == self._task.action:
            self._warn_of_options_outside_args(task_vars)
        result: dict[str, Any] = super().run(tmp, task_vars)
        return result

    def _warn_of_options_outside_args(self, task_vars: Mapping[str, Any]) -> None:
        """Warn if an ad-hoc command has an option in ``-e``, as a playbook takes it, and ``-a`` does not use that."""
        module = self._task.action.rpartition(".")[2]
        # The specs of the modules that change a deployment are named after them.
        unset = getattr(argspec, module.upper(), {}).keys() - self._task.args.keys()
        used = re.findall(r"\w+", context.CLIARGS["module_args"] or "")
        for name in sorted(Inventory(task_vars).extra.keys() - used):
            if option := option_meant_by(re.sub(f"^({module}|redis_ha)_", "", name), unset):
                self._display.warning(f"-e {name} is ignored: a module reads no variables. Put {option}=... inside -a.")

    def _export_names(self, task_vars: Mapping[str, Any]) -> None:
        if "hostvars" not in task_vars:
            return
        names = Inventory(task_vars).names(self._hosts_in_options(), self._templar, self._display.warning)
        if text := names.as_text():
            self._task.environment = [*(self._task.environment or []), {INVENTORY_VARIABLE: text}]

    def _add_hints(self, result: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        """Begin a refusal of an unknown host with the nearest name of the inventory, which the module cannot see."""
        return self._with_nearest_names(super()._add_hints(result, task_vars), task_vars.get("groups") or {})

    def _with_nearest_names(self, result: dict[str, Any], groups: Mapping[str, Any]) -> dict[str, Any]:
        if result.get("error") == "masters_left":
            return {**result, "masters": [self._with_nearest_names(row, groups) for row in result["masters"]]}
        if result.get("error") not in _ERRORS_OF_A_MISSPELT_HOST:
            return result
        typed = sorted(name for name in self._hosts_in_options(without={"sentinels"}) if name in result["msg"])
        hints = filter(None, (misspelt_host(name, [*groups.get("all", ()), *groups]) for name in typed))
        return {**result, "msg": "; ".join([*(hint.removesuffix(".") for hint in hints), result["msg"]])}

    def _hosts_in_options(self, without: Collection[str] = ()) -> set[str]:
        """Return the names of hosts and groups that appear in the module's options. IP addresses are left out."""
        options = {"sentinels": os.environ.get(OPTIONS["sentinels"].environment), **self._task.args}
        values = [options[name] for name in options.keys() & argspec.NAMING_OPTIONS if name not in without]
        if isinstance(targets := options.get("targets"), Mapping):
            values += targets.values()
        elif isinstance(targets, str):
            # An ad-hoc command writes a mapping as name=target or as JSON.
            values += re.findall(r"[\w.-]+", targets)
        return {entry.host for value in values for entry in entries_in(value) if not is_address(entry.host)}
