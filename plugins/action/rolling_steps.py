# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin rolling_steps: prepares a batch of hosts for their maintenance, and verifies them afterwards."""

from __future__ import annotations

import time
from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleError

from ..plugin_utils._action.window import WindowAction
from ..plugin_utils._roles.rolling.steps import Steps, StopError

PREVIOUS_RESULT = "__rolling_visit"
"""The variable in which the role registers this action's result. The next call for the same batch continues from it."""
GUARD = "__rolling_guard"
TASK_FAILURES = "__rolling_task_failures"
ANSWERS = "__rolling_answers"
_HOOK_OPTION_BY_PRECEDING_STEP = {"check": "before_tasks", "verify": "after_tasks"}
_KEPT_RESULT_KEYS = ("stop", "left", "is_hook_due", "goes_on", "seen", "end")
_FORWARDED_RESULT_KEYS = ("warnings", "deprecations", "diff")
_DROPPED_RESULT_KEYS = (*_FORWARDED_RESULT_KEYS, "exception", "ansible_facts")


class ActionModule(WindowAction):
    """Runs the steps of a rolling maintenance, once for all the hosts that are taken down together.

    An error is returned in ``stop`` instead of failing the task, because each host must fail by itself to enter the
    ``rescue`` block.
    """

    _VALID_ARGS = frozenset({"window", "batch", "steps"})
    _requires_connection = True
    _module_warnings_and_diff: dict[str, Any]
    _has_run_a_module = False

    def work(self) -> dict[str, Any]:
        """Run the requested maintenance steps until one fails, or until the role has to run tasks on the hosts.

        Those tasks are the user's own, or the backups and restores of redis.conf listed in the result's ``calls``.
        ``left`` in the result lists the remaining steps. Without any steps, the task is skipped and keeps the last result.
        """
        if not self._task.args["steps"]:
            earlier = self.variables[PREVIOUS_RESULT]
            return {**{key: earlier[key] for key in _KEPT_RESULT_KEYS}, "calls": [], "skipped": True}
        wanted, self._module_warnings_and_diff = list(self._task.args["steps"]), {}
        batch, guard = self._task.args["batch"], self.variables[GUARD]
        seen = self._batch_fields(batch, is_first="copy_to_finish" in wanted)
        steps = Steps(
            seen,
            guard["options"],
            guard["move"],
            self._run_module,
            self.store_state,
            self.terminal.show_lines,
            _utc_timestamp,
        )
        stop, is_hook_due = "", False
        try:
            if seen.pop("has_called", False):
                steps.receive(self.value_of(ANSWERS))
            while wanted and not (is_hook_due or steps.calls):
                step = wanted.pop(0)
                steps.run(step)
                is_hook_due = self._has_hook_after(step)
                if wanted and steps.may_change_servers(wanted[0]):
                    break
        except StopError as error:
            stop = str(error)
            steps.run("put_back")
        # This task must not fail, but its "ok" would say that the steps have succeeded.
        if stop and self._has_run_a_module:
            self.terminal.show_lines(["The run cannot go on. The reason follows below."])
        end = steps.stopped_result() if stop else {}
        results = {key: value for key, value in seen.items() if key not in batch}
        results["has_called"] = bool(steps.calls)
        due = {"stop": stop, "left": wanted, "calls": steps.calls, "is_hook_due": is_hook_due}
        status = {"skipped": True} if stop and not self._has_run_a_module else self._module_warnings_and_diff
        return {**status, **due, "goes_on": any(due.values()), "seen": results, "end": end}

    def _batch_fields(self, batch: Mapping[str, Any], is_first: bool) -> dict[str, Any]:
        """Collect what is known about the hosts under maintenance, as the fields of a ``Batch``.

        This merges the task argument ``batch``, the hosts' failures, and the results of earlier steps unless this is
        the first task for these hosts (``is_first``).
        """
        alive, hostvars = list(self.variables["ansible_play_batch"]), self.variables["hostvars"]
        earlier = {"batch": alive, "began_at": batch["now"]} if is_first else self.variables[PREVIOUS_RESULT]["seen"]
        hosts = earlier["batch"]
        return {
            **earlier,
            **batch,
            "run": f"{batch['began_s']} {','.join(hosts)}",
            "lost": [host for host in hosts if host not in alive],
            "task_failures": {host: hostvars.raw_get(host).get(TASK_FAILURES) for host in hosts},
        }

    def _has_hook_after(self, step: str) -> bool:
        """Return whether the user has given a task file to run after ``step`` on any host now under maintenance."""
        guards = (self.variables["hostvars"].raw_get(host)[GUARD] for host in self.variables["ansible_play_batch"])
        return step in _HOOK_OPTION_BY_PRECEDING_STEP and any(
            guard["options"][_HOOK_OPTION_BY_PRECEDING_STEP[step]] for guard in guards
        )

    def _run_module(self, name: str, arguments: Mapping[str, Any]) -> dict[str, Any]:
        """Run a module through its own action plugin, which chooses the delegate and shows the progress."""
        self._has_run_a_module, task = True, self._task.copy()
        task.action, task.args = f"redis_ha.sentinel.{name}", {**self.connection_options, **arguments}
        action = self._shared_loader_obj.action_loader.get(
            task.action,
            task=task,
            connection=self._connection,
            play_context=self._play_context,
            loader=self._loader,
            templar=self._templar,
            shared_loader_obj=self._shared_loader_obj,
        )
        try:
            result = action.run(task_vars=self.variables)
        except AnsibleError as error:
            result = {"failed": True, "msg": str(error)}
        finally:
            action.cleanup()
        for key in filter(result.get, _FORWARDED_RESULT_KEYS):
            self._module_warnings_and_diff.setdefault(key, []).extend(
                [result[key]] if isinstance(result[key], Mapping) else result[key]
            )
        self._module_warnings_and_diff.update({"changed": True} if result.get("changed") else {})
        return {
            key: value
            for key, value in result.items()
            if key not in _DROPPED_RESULT_KEYS and not key.startswith("_ansible")
        }


def _utc_timestamp() -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
