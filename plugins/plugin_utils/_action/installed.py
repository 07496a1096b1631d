# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The base of the action plugins that run their module themselves.

On the controller it runs from the installed files, which saves seconds.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
import sys
import threading
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.plugins.action import ActionBase

from ...module_utils._ansible.connection_options import CONNECTION
from .._guard.variables import evaluate
from .delegation import REDIS_PY_ERROR_CODES
from .fork import run_in_fork
from .inventory_names import NamingAction
from .progress import ProgressPrinter

LAUNCHER = "redis_ha.sentinel.run_installed"
MODULE_FILE = "REDIS_HA_MODULE_FILE"
_MODULES = Path(__file__).resolve().parents[2] / "modules"
_READ_AFTER_THE_START = re.compile(r"REDIS_.*|PATH|(?i:.*_proxy)")
"""The variables of the environment that Python and its libraries do not need at their start."""
_TOPOLOGY_INFO_OPTION_NAMES = {
    "master_name",
    *CONNECTION,
    *(alias for spec in CONNECTION.values() for alias in spec.get("aliases", ())),
}


class ModuleAction(NamingAction):
    """Runs a module of this collection."""

    TRANSFERS_FILES = False
    printer: ProgressPrinter | None = None
    _launched_module = ""
    _forks = False

    def run_module(self, name: str, task_vars: dict[str, Any] | None) -> dict[str, Any]:
        """Run the module of this full name with the options of the task, and return its result."""
        return self.on_delegate(lambda: self._run_once(name, task_vars), task_vars or {})

    @property
    def deployment_options(self) -> dict[str, Any]:
        """The task's ``master_name`` and connection options."""
        return {key: value for key, value in self._task.args.items() if key in _TOPOLOGY_INFO_OPTION_NAMES}

    def run_in_check_mode(self, name: str, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Run a module with the task's options, as a dry run."""
        before, self._task.check_mode = self._task.check_mode, True
        try:
            return ModuleAction.run_module(self, name, task_vars)
        finally:
            self._task.check_mode = before

    def run_with_options(self, options: dict[str, Any], name: str, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Run a module with these options in place of the task's."""
        before, self._task.args = self._task.args, options
        try:
            return ModuleAction.run_module(self, name, task_vars)
        finally:
            self._task.args = before

    def _run_once(self, name: str, task_vars: dict[str, Any] | None) -> dict[str, Any]:
        result = self._run_installed(name, task_vars) if self._can_run_installed() else {"not_installed": True}
        if result.get("not_installed"):
            result = self._execute_module(module_name=name, task_vars=task_vars)
        return result

    def _can_run_installed(self) -> bool:
        """Return whether the module can run straight from its installed files, without Ansible packaging it.

        That needs a local connection, and no strategy such as Mitogen that replaces module execution.
        """
        return self._connection.transport == "local" and type(self)._execute_module is ActionBase._execute_module

    def _run_installed(self, name: str, task_vars: dict[str, Any] | None) -> dict[str, Any]:
        before, self._launched_module = self._task.environment, name
        self._task.environment = [{MODULE_FILE: str(_MODULES / f"{name.rpartition('.')[2]}.py")}, *(before or [])]
        try:
            self._forks = self._can_fork(task_vars or {})
            result: dict[str, Any] = self._execute_module(module_name=LAUNCHER, task_vars=task_vars)
            if self._forks and result.get("error") in REDIS_PY_ERROR_CODES:
                # A fork has the search path and the imports of Ansible's start, and the play may have installed or
                # upgraded redis-py since. The module has not connected to any server yet.
                self._forks = False
                result = self._execute_module(module_name=LAUNCHER, task_vars=task_vars)
        finally:
            self._task.environment, self._forks = before, False
        return result

    def _can_fork(self, task_vars: Mapping[str, Any]) -> bool:
        """Return whether a fork of this process is what Ansible would start: the same Python, user and libraries."""
        own = task_vars.get("ansible_delegated_vars", {}).get(self._task.delegate_to, task_vars)
        return (
            sys.platform == "linux"
            and evaluate(self._templar, own.get("ansible_python_interpreter")) == sys.executable
            and not (self._connection.become or constants.DEFAULT_KEEP_REMOTE_FILES)
            # A fork would inherit the locks of other threads, such as a login that does not end.
            and threading.active_count() == 1 + bool(self.printer)
            and all(map(_READ_AFTER_THE_START.fullmatch, self._environment()))
        )

    def _environment(self) -> dict[str, Any]:
        found: dict[str, Any] = {}
        self._compute_environment_string(found)
        return found

    def _is_pipelining_enabled(self, *args: Any, **kwargs: Any) -> bool:
        """A fork gets the packed module in memory."""
        return self._forks or bool(super()._is_pipelining_enabled(*args, **kwargs))

    def _low_level_execute_command(self, *args: Any, **kwargs: Any) -> Any:
        """Start the module in a fork instead of a new Python, if ``_can_fork`` has allowed that."""
        if not (self._forks and kwargs.get("in_data")):
            return super()._low_level_execute_command(*args, **kwargs)
        if self.printer:
            self.printer.stop()
        on_start = self.printer.start if self.printer else lambda: None
        return run_in_fork(kwargs["in_data"], self._environment(), self._loader.get_basedir(), on_start)

    def _update_module_args(self, module_name: str, *args: Any, **kwargs: Any) -> None:
        """Make errors and the system log name the real module, not the wrapper ``run_installed`` that launches it."""
        super()._update_module_args(self._launched_module if module_name == LAUNCHER else module_name, *args, **kwargs)


class PlainAction(ModuleAction):
    """Runs the module of the task's name, also with ``async``."""

    _supports_async = True

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Run the module. Ansible packs one that runs in the background, as it does without an action plugin."""
        result = super().run(tmp, task_vars)
        name = f"redis_ha.sentinel.{self._task.action.rpartition('.')[2]}"
        if not self._task.async_val:
            return {**result, **self.run_module(name, task_vars)}

        def start() -> Any:
            is_wrapped = not self._connection.has_native_async
            return self._execute_module(module_name=name, task_vars=task_vars, wrap_async=is_wrapped)

        return {**result, **self.on_delegate(start, task_vars or {})}
