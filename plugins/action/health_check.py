# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin of health_check: runs the module, and keeps its long result off the terminal."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action.installed import PlainAction
from ..plugin_utils._common.display import quiet


class ActionModule(PlainAction):
    """Runs the module health_check, which checks a master, its replicas and its Sentinels."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Run health_check. Within the role precheck, also warn if only one of several delegates is usable."""
        result = super().run(tmp, task_vars)
        if task_vars and task_vars.get("role_name") == "precheck" and "checks" in result and self.is_collection_task():
            self.warn_if_no_fallback_delegate(task_vars)
        return quiet(result, self._display.verbosity)
