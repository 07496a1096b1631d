# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The base of the action plugins that run their module themselves. On the controller it runs from the installed files, which saves seconds.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from pathlib import Path
from typing import Any

from .inventory_names import NamingAction

LAUNCHER = "redis_ha.sentinel.run_installed"
MODULE_FILE = "REDIS_HA_MODULE_FILE"
_MODULES = Path(__file__).resolve().parents[2] / "modules"


class ModuleAction(NamingAction):
    """Runs a module of this collection."""

    def run_module(self, name: str, task_vars: dict[str, Any] | None) -> dict[str, Any]:
        """Run the module of this full name with the options of the task, and return its result."""
        result: dict[str, Any] = {"not_installed": True}
        if self._connection.transport == "local":
            before = self._task.environment
            self._task.environment = [{MODULE_FILE: str(_MODULES / f"{name.rpartition('.')[2]}.py")}, *(before or [])]
            try:
                result = self._execute_module(module_name=LAUNCHER, task_vars=task_vars)
            finally:
                self._task.environment = before
        if result.get("not_installed"):
            result = self._execute_module(module_name=name, task_vars=task_vars)
        return result
