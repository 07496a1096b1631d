# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin of cordon: lets its options name hosts of the inventory, and keeps the nodes' files."""

from __future__ import annotations

from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from ..plugin_utils._action.installed import PlainAction
from ..plugin_utils._action.own_files import OwnFiles


class ActionModule(PlainAction):
    """Runs the module cordon, which marks the nodes on some hosts to avoid their promotion, or removes that mark."""

    def run_module(self, name: str, task_vars: dict[str, Any] | None) -> dict[str, Any]:
        """Run the module. For the role in a user's own play, keep the files of the nodes that a dry run would change."""
        if not (task_vars and (files := OwnFiles(self, task_vars)).is_in_own_play()):
            return super().run_module(name, task_vars)
        nodes = self.run_in_check_mode(name, task_vars).get("nodes") or ()
        rewrites = boolean(self._task.args.get("rewrite_config", True), strict=False)
        with files.around([node["address"] for node in nodes if node["changed"] and rewrites]):
            return super().run_module(name, task_vars)
