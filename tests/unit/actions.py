# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run action plugins as Ansible does, except for the module that they would start. A function of the test takes its place."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from types import SimpleNamespace
from typing import Any

from ansible.playbook.task import Task
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._action.installed import LAUNCHER, MODULE_FILE

Module = Callable[[Any], dict[str, Any]]
"""A function in the place of a module. It gets the task, and returns the result of the module."""


class Terminal:
    """A stand-in for Ansible's display. It keeps the lines of the standard output and of the standard error."""

    def __init__(self, verbosity: int = 0) -> None:
        self.verbosity = verbosity
        self.lines: list[str] = []
        self.errors: list[str] = []

    def warning(self, line: str) -> None:
        self.errors.append(line)

    def display(self, line: str, *, stderr: bool = False) -> None:
        (self.errors if stderr else self.lines).append(line)


class Started:
    """One task with an action plugin.

    Args:
        kind: The class of the plugin.
        args: The arguments of the task.
        module: The function in the place of the module; ``None`` if the plugin must start no module.
        transport: The kind of connection.
        verbosity: The number of -v.
        task: Further attributes of the task.
    """

    def __init__(
        self,
        kind: Any,
        args: dict[str, Any],
        module: Module | None = None,
        transport: str = "local",
        verbosity: int = 0,
        **task: Any,
    ) -> None:
        self.task = Task()
        self.task.args = args
        for name, value in task.items():
            setattr(self.task, name, value)
        self.terminal = Terminal(verbosity)
        self.modules: list[str] = []
        shell = SimpleNamespace(tmpdir=None)
        self.plugin = kind(
            task=self.task,
            connection=SimpleNamespace(transport=transport, _shell=shell),
            play_context=None,
            loader=None,
            templar=None,
            shared_loader_obj=None,
        )
        # Ansible's loader sets the name under which it found the plugin. Up to ansible-core 2.18, a refusal of options contains this name.
        self.plugin._load_name = kind.__module__
        self._module = module
        self.plugin._display = self.terminal
        self.plugin._execute_module = self._execute
        self.plugin._can_fork = lambda _task_vars: False

    def run(self, **variables: Any) -> dict[str, Any]:
        """Run the task, and return its result."""
        result: dict[str, Any] = self.plugin.run(task_vars=variables)
        return result

    def _execute(self, module_name: str, task_vars: Any) -> dict[str, Any]:
        assert self._module is not None, f"it starts {module_name}"
        if module_name == LAUNCHER:
            module_name = f"redis_ha.sentinel.{Path(self.task.environment.pop(0)[MODULE_FILE]).stem}"
        self.modules.append(module_name)
        return self._module(self.task)
