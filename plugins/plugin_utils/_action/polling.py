# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The base of the action plugins that poll a module until the servers are ready, and print the progress.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import time
from collections.abc import Mapping
from typing import Any, Callable

from ansible.module_utils.parsing.convert_bool import boolean

from ...module_utils._ansible.answers import without_steps
from ...module_utils._client.clock import Clock
from ...module_utils._client.logins import UNLINKED_VARIABLE
from ...module_utils._client.polling import polling_loop
from ...module_utils._model.restart_loops import RUN_IDS
from ...module_utils._wait.deadline import ATTEMPTS, Deadline, Verdict
from .installed import ModuleAction
from .terminal import Terminal


class PollingAction(ModuleAction):
    """Repeats a module and prints what it sees. A module itself cannot print while it runs.

    Attributes:
        module_name: The module that polls once.
        options: The specifications of its options. They give the defaults of ``timeout``, ``stall_timeout`` and
            ``poll_interval``.
        wait: Makes the wait from ``timeout`` and ``stall_timeout``, in seconds.
        gave_up: Returns the error keys to add to the result when the wait times out or stalls.
        gathered: The result keys whose lists are accumulated over all polls.
    """

    module_name: str
    options: Mapping[str, Mapping[str, Any]]
    wait: Callable[[float, float], Deadline]
    gave_up: Callable[[str, Mapping[str, Any], float], dict[str, Any]]
    gathered: tuple[str, ...] = ()

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Run the module repeatedly until the servers are ready, a poll fails, or the wait times out or stalls."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        del tmp
        terminal = Terminal(self._display, self._task, self._templar, task_vars or {})
        wait: Deadline | None = None
        shown: list[str] = []
        kept: dict[str, Any] = {}
        environment = self._task.environment or []
        for _waited_s in polling_loop(Clock(), self.pause_s):
            seen = self.run_module(self.module_name, task_vars)
            # A later poll does not undo what an earlier one has changed or seen.
            kept.update({"changed": True} if seen.get("changed") else {})
            kept.update({key: sorted({*kept.get(key, ()), *seen.get(key, ())}) for key in self.gathered})
            seen = {**seen, **kept}
            if self.is_end(seen, first=wait is None):
                return {**result, **seen}
            # The module has already checked the types and the ranges of the options.
            wait = wait or self.wait(self._seconds("timeout"), self._seconds("stall_timeout"))
            now_s = time.monotonic()
            verdict, lines = wait.assess(now_s, seen)
            for line in lines:
                shown.append(line)
                terminal.show(line)
            self._task.environment = [*environment, {UNLINKED_VARIABLE: " ".join(wait.unlinked)}]
            waited_s = wait.waited_s(now_s)
            if verdict != Verdict.WAIT:
                failure = {} if verdict == Verdict.SETTLED else wait.with_advice(self.gave_up(verdict, seen, waited_s))
                break
        ended = {"waited_ms": round(1000 * waited_s, 1), "progress": shown}
        whole = {**result, **seen, **ended, **failure}
        whole.pop(ATTEMPTS, None)
        whole.pop(RUN_IDS, None)
        return without_steps(whole) if boolean(self._task.args.get("brief", False), strict=False) else whole

    def pause_s(self, waited_s: float) -> float:
        """Return how long to sleep before the next poll."""
        del waited_s
        return self._seconds("poll_interval")

    def is_end(self, seen: Mapping[str, Any], first: bool) -> bool:
        """Return whether a poll has failed in a way that a further poll cannot fix.

        ``first`` is true for the first poll.
        """
        del first
        return bool(seen.get("failed"))

    def _seconds(self, option: str) -> float:
        return float(self._task.args.get(option, self.options[option]["default"]))
