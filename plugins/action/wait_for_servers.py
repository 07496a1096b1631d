# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin of wait_for_servers: runs the module again and again, and shows on the controller what it sees."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..module_utils._ansible.argspec import SERVERS
from ..module_utils._wait.servers import ServersWait, gave_up
from ..plugin_utils._action import rolling_lock
from ..plugin_utils._action.polling import PollingAction


class ActionModule(PollingAction):
    """Repeats the module wait_for_servers until the expected nodes and Sentinels are ready, or the wait gives up."""

    module_name = "redis_ha.sentinel.wait_for_servers"
    options = SERVERS
    wait = ServersWait
    gave_up = staticmethod(gave_up)
    gathered = ("second_masters",)

    def run_module(self, name: str, task_vars: dict[str, Any] | None) -> dict[str, Any]:
        """Run the module. A new watcher gets the name of the run's lock, so that it can end with the run."""
        if (watch := self._task.args.get("_watch")) and "file" not in watch:
            self._task.args["_watch"] = {**watch, "run": rolling_lock.run_name()}
        return super().run_module(name, task_vars)

    def pause_s(self, waited_s: float) -> float:
        """Servers that a rolling maintenance has just restarted are usually back within seconds, so it asks sooner."""
        interval_s = super().pause_s(waited_s)
        return min(interval_s, waited_s / 4) if self._task.args.get("_watch") else interval_s

    def is_end(self, seen: Mapping[str, Any], first: bool) -> bool:
        """Starting the watcher of a rolling maintenance takes one run of the module, and so do its other errands."""
        has_errand = not {"_holds", "_sentinel_set", "_sentinel_save", "_config_set"}.isdisjoint(self._task.args)
        return "watcher_file" in seen or has_errand or super().is_end(seen, first)
