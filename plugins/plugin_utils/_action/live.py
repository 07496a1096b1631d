# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The base of the action plugins that show on the controller what their module does while it runs.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import shutil
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from ansible import constants

from ...module_utils._client.progress_file import ENTRIES_FILE
from .._common.display import quiet
from .beyond_limit import with_limit_warning
from .installed import ModuleAction
from .progress import LineFormatter, ProgressFormatter, ProgressPrinter
from .terminal import Terminal

ONLY_EVENTS = "__redis_ha_only_events"
"""The variable by which a role hides the line that announces each step, leaving only events. -v overrides it."""


class LiveAction(ModuleAction):
    """Runs a module and prints its steps. A module itself cannot print while it runs."""

    module_name: str
    moves_masters = False
    shows_every_step = True
    _terminal: Terminal

    def formatter(self) -> ProgressFormatter:
        """Return the formatter that turns the module's progress events into terminal lines."""
        return LineFormatter()

    def ended(self, result: dict[str, Any]) -> str:
        """Summarize the module's result for the line that is printed when a run on a remote host ends."""
        return str(result.get("msg") or "unknown")

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Run the module, print its progress while it runs, and return its result."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        del tmp
        self._terminal = Terminal(self._display, self._task, self._templar, task_vars or {})
        self.shows_every_step = bool(self._display.verbosity) or not (task_vars or {}).get(ONLY_EVENTS)
        result.update(self.on_delegate(lambda: self._run_and_show(task_vars or {}), task_vars or {}))
        return quiet(result, self._display.verbosity)

    def _add_hints(self, result: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        """Warn if a playbook moves a master from or to a host that ``--limit`` leaves out."""
        if self.moves_masters and self.is_collection_task():
            result, warning = with_limit_warning(result, task_vars, self._templar)
            if warning:
                self._display.warning(warning)
        return super()._add_hints(result, task_vars)

    def _run_and_show(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        return self._run_locally(task_vars) if self._connection.transport == "local" else self._run_remotely(task_vars)

    def _run_locally(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        with (
            self._entries_file() as path,
            ProgressPrinter(self._terminal.show, self._module_host(task_vars), path, self.formatter()) as self.printer,
        ):
            try:
                return self.run_module(self.module_name, task_vars)
            finally:
                self.printer = None

    def _run_remotely(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Run the module on a remote host, and print its steps afterwards.

        Live progress is not possible, because the controller cannot read the progress file there.
        """
        where = self._module_host(task_vars)
        self._terminal.show(f"The run is on {where}. Its result is shown when it has finished.")
        with ProgressPrinter(self._terminal.show, where, None, self.formatter()):
            result = self.run_module(self.module_name, task_vars)
        # A brief result of recover has only its table of nodes.
        steps = result.get("progress") or result.get("table") or ()
        self._terminal.show("\n".join([*steps, f"The run on {where} has ended. Result: {self.ended(result)}"]))
        return result

    @contextmanager
    def _entries_file(self) -> Iterator[Path]:
        """Create a temporary file for the module's progress events, yield its path, and remove it afterwards.

        Only this user can read it. The module gets the path through an environment variable.
        """
        before = self._task.environment
        # Ansible removes DEFAULT_LOCAL_TMP when it ends, even if it ends this process before the cleanup below.
        folder = Path(tempfile.mkdtemp(prefix="redis_ha_", dir=constants.DEFAULT_LOCAL_TMP))
        try:
            path = folder / "entries"
            path.touch(mode=0o600)
            self._task.environment = [*(before or []), {ENTRIES_FILE: str(path)}]
            yield path
        finally:
            self._task.environment = before
            shutil.rmtree(folder, ignore_errors=True)

    def _module_host(self, task_vars: dict[str, Any]) -> str:
        return str(self._task.delegate_to or task_vars.get("inventory_hostname", "this host"))
