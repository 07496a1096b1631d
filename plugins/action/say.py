# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin say: shows lines as they are, and fails with a message if there is one."""

from __future__ import annotations

from typing import Any

from ansible.plugins.action import ActionBase

from ..module_utils._input.secrets import printable
from ..plugin_utils._common.display import quiet, show


class ActionModule(ActionBase):
    """Unlike debug and assert, it prints no JSON: a command in a line can be pasted, and a failure is its message alone."""

    TRANSFERS_FILES = False
    _requires_connection = False
    _VALID_ARGS = frozenset({"lines", "warning", "failure"})

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Show the lines, and end."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        del tmp
        variables = task_vars or {}
        lines = [printable(str(line)) for line in self._task.args.get("lines") or ()]
        if lines and not self._task.no_log:
            is_one_of_many = len(variables.get("ansible_play_hosts_all", ())) > 1 and not self._task.run_once
            heading = [f"{variables['inventory_hostname']}:"] if is_one_of_many else []
            # In one piece, so that the lines of two hosts do not mix.
            show(self._display, "\n".join([*heading, *lines]))
        if warning := printable(str(self._task.args.get("warning") or "")):
            self._display.warning(warning)
        if failure := printable(str(self._task.args.get("failure") or "")):
            return {**result, "changed": False, "failed": True, "msg": failure}
        return quiet({**result, "changed": False, "msg": lines}, self._display.verbosity)
