# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The base of the action plugins of the modules that move masters.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from typing import Any

from .live import LiveAction

MOVE_VARIABLE = "__redis_ha_move_options"
"""The task variable in which a role passes the options of a move, as one dictionary.

Ansible warns about a template in ``args``, and ``module_defaults`` of a role would replace those of the user's play.
"""


class MoveAction(LiveAction):
    """Adds the options that a role passes to the arguments of the task."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Run the module with all options."""
        if task_vars and MOVE_VARIABLE in task_vars:
            self._task.args = {**self._task.args, **self._templar.template(task_vars[MOVE_VARIABLE])}
        return super().run(tmp, task_vars)
