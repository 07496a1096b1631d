# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin of topology_info: lets its options name hosts of the inventory."""

from __future__ import annotations

from dataclasses import asdict
from typing import Any

from ..module_utils._client.rolling_lock import Claim
from ..plugin_utils._action import rolling_lock
from ..plugin_utils._action.installed import PlainAction
from ..plugin_utils._action.terminal import Terminal


class ActionModule(PlainAction):
    """Runs the module topology_info, which returns what each Sentinel and node reports."""

    def run_module(self, name: str, task_vars: dict[str, Any] | None) -> dict[str, Any]:
        """Run the module. For the role rolling it also takes the lock, which saves a run of a module for each host."""
        run_module, wanted = super().run_module, self._task.args.pop("_lock", None)
        if not wanted:
            return run_module(name, task_vars)

        def ask(claim: Claim) -> dict[str, Any]:
            self._task.args["_lock"] = asdict(claim)
            return run_module(name, task_vars)

        def renew(claim: Claim) -> None:
            # This runs in the background. It must not print between the tasks, nor use the remote folder of this task.
            self._display.verbosity, self._connection._shell.tmpdir = 0, None
            try:
                ask(claim)
            finally:
                self.cleanup(force=True)

        terminal = Terminal(self._display, self._task, self._templar, task_vars or {})
        return rolling_lock.take(ask, renew, wanted["maintained"], terminal.show)
