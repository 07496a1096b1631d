# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin of drain: prints each finished switchover, and keeps the long result off the terminal."""

from __future__ import annotations

from typing import Any, Callable

from ..plugin_utils._action.move import MoveAction
from ..plugin_utils._action.progress import DrainFormatter
from ..plugin_utils._common.results import Result


class ActionModule(MoveAction):
    """Runs the module drain, which moves all masters off some hosts, and prints each switchover as it ends."""

    module_name = "redis_ha.sentinel.drain"
    before_move_is_shown: Callable[[Result], None] | None = None

    def masters_to_change(self, task_vars: dict[str, Any]) -> list[str] | None:
        """Return the names of the masters whose nodes the role has planned to change."""
        if task_vars["role_name"] == "move_back":
            return list(self._task.args["master_names"])
        return [row["name"] for row in task_vars["drain_plan"].get("masters", ()) if row["changed"]]

    def formatter(self) -> DrainFormatter:
        """Return the formatter that prints one progress line for each finished switchover."""
        return DrainFormatter(self.before_move_is_shown or self._note_move)

    def _note_move(self, row: Result) -> None:
        if self.window:
            self.window.note_moves(results=[row])
