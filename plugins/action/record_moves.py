# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin record_moves: stores planned switchovers and their results, in case the run is interrupted."""

from __future__ import annotations

import time
from typing import Any

from ..module_utils._input.times import in_utc
from ..plugin_utils._action.window import WindowAction
from ..plugin_utils._records.health import Health
from ..plugin_utils._records.move import intent, read_move, read_moves
from ..plugin_utils._records.parser import parse
from ..plugin_utils._roles import pending


class ActionModule(WindowAction):
    """Saves a run's progress on the controller, so that a later run can pick up after an interruption."""

    _VALID_ARGS = frozenset({"window", "planned", "results", "state"})

    def work(self) -> dict[str, Any]:
        """Write the task argument ``state``, if given, to the state file of a rolling maintenance.

        Otherwise note this run's switchovers in a journal beside the history file, if one is configured. If the
        window ``can_resume``, also prepare its summary for a run that is cut short. Do nothing in check mode.
        """
        if self.guard.get("check_mode"):
            return {}
        if "state" in self._task.args:
            failure = self.store_state(self._task.args["state"])
            return {"failed": True, "msg": failure} if failure else {"changed": True}
        if self.description.get("can_resume"):
            self.leave_summary(self.description)
        if self.history:
            self._store_pending()
        return {}

    def _store_pending(self) -> None:
        name, now = str(self.options.get("master_name") or ""), in_utc(time.time())
        planned = [read_move(row, name) for row in self._task.args.get("planned") or ()]
        versions = parse(Health, self.description.get("before")).snapshot.server_versions
        intents = tuple(
            intent(move.name, move.old_master, now, move.planned_master, move.server_versions or versions).with_run_id(
                self.run_id
            )
            for move in planned
            if move.old_master and move.outcome not in ("unchanged", "refused")
        )
        new = pending.Pending(self.run_id, self.author, self.servers(intents), pending.this_process(), intents)
        stored = new if planned else pending.load(self.history).get(self.run_id, new)
        try:
            pending.store(self.history, stored.with_results(read_moves(self._task.args.get("results") or (), name)))
        except OSError as error:
            self._display.warning(
                f"Cannot write to the folder of history_file ({error.strerror}). If this run is interrupted, the "
                "history may lack its switchovers."
            )
