# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin of failover: runs the module, and shows each step as it begins."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from ..plugin_utils._action.move import MoveOnceAction
from ..plugin_utils._action.own_files import is_down
from ..plugin_utils._action.progress import MoveFormatter
from ..plugin_utils._common.display import quiet
from ..plugin_utils._common.results import NOT_KNOWN_WHY
from ..plugin_utils._common.text import address
from ..plugin_utils._records.health import Health
from ..plugin_utils._records.parser import parse
from ..plugin_utils._records.switchover import Switchover
from ..plugin_utils._roles.failover.retry import finish

BEFORE = "__redis_ha_before_the_move"
"""The task variable in which the role failover passes what health_check has seen before the move."""


class ActionModule(MoveOnceAction):
    """Runs the module failover, and prints the steps of the switchover as they happen."""

    module_name = "redis_ha.sentinel.failover"

    def completed(self, first: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        """Within the role failover, run the module once more if the outcome of its ``first`` run is unknown.

        A module that was killed halfway through a switchover may have left the deployment without a master.
        """
        if BEFORE not in task_vars or self._task.check_mode or not parse(Switchover, first).has_unknown_outcome:
            return first
        self._terminal.show(
            f"The outcome is not known: {str(first.get('msg') or NOT_KNOWN_WHY).rstrip('.')}. "
            "The module is run once more, to finish the switchover."
        )
        asked = self._task.args

        def look() -> dict[str, Any]:
            options = {**self.deployment_options, "phase": "before", "patience": 0}
            return self.run_with_options(options, "redis_ha.sentinel.health_check", task_vars)

        def move(changes: Mapping[str, Any], only_plans: bool) -> dict[str, Any]:
            self._task.args = {
                name: value for name, value in {**asked, **changes}.items() if value or name not in changes
            }
            if only_plans:
                return self.run_in_check_mode(self.module_name, task_vars)
            return self.on_delegate(lambda: self._run_and_show(task_vars), task_vars)

        before = self._templar.template(task_vars[BEFORE])
        return quiet(finish(first, asked, before, look, move), self._display.verbosity)

    def masters_to_change(self, task_vars: dict[str, Any]) -> list[str] | None:
        """Return the master's name if a dry run would change its nodes; ``None`` if the role has seen the master down."""
        if is_down(parse(Health, self._templar.template(task_vars.get(BEFORE, {}))).snapshot):
            return None
        plan = self.run_in_check_mode(self.module_name, task_vars)
        return [self._task.args["master_name"]] if plan.get("changed") else []

    def formatter(self) -> MoveFormatter:
        """Return the formatter that turns the switchover's progress events into terminal lines."""
        is_brief = boolean(self._task.args.get("brief", False), strict=False)
        return MoveFormatter(is_brief, self.shows_every_step, self._note_promotion)

    def planned(self) -> list[dict[str, Any]]:
        """Return the switchover of the role failover, which begins at the master that its pre-check has seen."""
        before = parse(Health, self.window.description.get("before") if self.window else None)
        return [{"old_master": before.snapshot.master}] if before.snapshot.master else []

    def _note_promotion(self, node: str) -> None:
        if self.window and self.planned() != [{"old_master": node}]:
            self.window.note_moves(promoted=node)

    def ended(self, result: dict[str, Any]) -> str:
        """Summarize the result in one line: the outcome, then the module's message or the new master's address."""
        said = result.get("msg") or f"the master is {address(result.get('new_master'))}"
        return f"{result.get('outcome', 'unknown')}: {said}"
