# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin record_moves: stores planned switchovers and their results, in case the run is interrupted."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action.window import WindowAction


class ActionModule(WindowAction):
    """Saves a run's progress on the controller, so that a later run can pick up after an interruption."""

    _VALID_ARGS = frozenset({"window", "planned", "results", "state"})

    def work(self) -> dict[str, Any]:
        """Write the task argument ``state``, if given, to the state file of a rolling maintenance.

        Otherwise note the ``planned`` switchovers, or their ``results``. Do nothing in check mode.
        """
        if self.guard.get("check_mode"):
            return {}
        if "state" in self._task.args:
            failure = self.store_state(self._task.args["state"])
            return {"failed": True, "msg": failure} if failure else {"changed": True}
        self.note_moves(self._task.args.get("planned") or (), self._task.args.get("results") or ())
        return {}
