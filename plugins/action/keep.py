# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin keep: keeps a value without showing it on the terminal."""

from __future__ import annotations

from typing import Any

from ansible.plugins.action import ActionBase

from ..plugin_utils._common.display import kept, quiet


class ActionModule(ActionBase):
    """Returns a value for register. Unlike set_fact, it does not print the value."""

    TRANSFERS_FILES = False
    _requires_connection = False
    _VALID_ARGS = frozenset({"value"})

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Return the task argument ``value`` for ``register``. Never fail, even if it is a failed task's result."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        del tmp
        return quiet({**result, **kept(self._task.args["value"])}, self._display.verbosity)
