# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin of status_info: runs the module, and shows its result as one table."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from ..module_utils._model.abridged import abridged
from ..plugin_utils._action.installed import ModuleAction
from ..plugin_utils._action.terminal import Terminal
from ..plugin_utils._common.display import quiet
from ..plugin_utils._guard.selection import selection_in
from ..plugin_utils._roles.commands import workflow_advice
from ..plugin_utils._terminal.status import status_lines


def _workflow_lines(masters: Mapping[str, Any]) -> list[str]:
    """Return a line for each master with an outage, saying what to launch in AWX instead of the shell command."""
    advice = {
        name: workflow_advice([answer for check in row["findings"] for answer in check.get("recovery_answers", ())])
        for name, row in masters.items()
    }
    return [f"{name}: {text}" for name, text in advice.items() if text]


class ActionModule(ModuleAction):
    """Runs the module status_info, and prints the health of each master as a table."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Run the module status_info, print the table of masters and their health, and return the result."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        del tmp
        result.update(self.run_module("redis_ha.sentinel.status_info", task_vars))
        if names := self._task.args.get("_health", {}).get("master_names"):
            # If the module has failed as a whole, that is the result of each master.
            rows = result.get("health") or [{"msg": result.get("msg")}] * len(names)
            result["health"] = [{**row, "item": name} for name, row in zip(names, rows)]
        if "masters" in result and not self._is_brief():
            selection = selection_in(task_vars or {})
            title = [f"The deployment of {abridged(selection.hosts)}:"] if selection and selection.rivals else []
            in_awx = _workflow_lines(result["masters"]) if "awx_job_id" in (task_vars or {}) else []
            is_recovering = (task_vars or {}).get("role_name") == "recover" and self.is_collection_task()
            lines = status_lines(result["masters"], self._display.verbosity > 0, is_recovering)
            Terminal(self._display, self._task, self._templar, task_vars or {}).show(
                "\n".join([*title, *lines, *in_awx])
            )
        return quiet(result, self._display.verbosity)

    def _is_brief(self) -> bool:
        return bool(boolean(self._task.args.get("brief", False), strict=False))
