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

VISIT = "__rolling_visit"
"""The variable in which the role registers the result. The later steps of a batch go on from there."""
GUARD = "__rolling_guard"
TASK_FAILURES = "__rolling_task_failures"
_HOOK_AFTER = {"check": "before_tasks", "verify": "after_tasks"}
_SHOWN_BY_ANSIBLE = ("warnings", "deprecations", "diff")
_NOT_KEPT = (*_SHOWN_BY_ANSIBLE, "exception", "ansible_facts")


class ActionModule(WindowAction):
    """Returns a failure as ``stop``. It runs once for all hosts of a batch, and each of them has to fail by itself to be rescued."""

    _VALID_ARGS = frozenset({"window", "batch", "steps"})
    _requires_connection = True
    _reported: dict[str, Any]

    def work(self) -> dict[str, Any]:
        """Run the steps until one fails, or until a hook is due."""
        wanted, self._reported = list(self._task.args["steps"]), {}
        batch, guard = self._task.args["batch"], self.variables[GUARD]
        seen = self._seen(batch, is_first="check" in wanted)
        steps = Steps(
            seen, guard["options"], guard["move"], self._run_module, self._store, self.terminal.show_lines, _now
        )
        stop = ""
        try:
            while wanted:
                step = wanted.pop(0)
                steps.run(step)
                if self._has_hook_after(step):
                    break
        except StopError as error:
            stop = str(error)
        end = steps.stopped_result() if stop else {}
        results = {key: value for key, value in seen.items() if key not in batch}
        return {**self._reported, "stop": stop, "left": wanted, "seen": results, "end": end}

    def _seen(self, batch: Mapping[str, Any], is_first: bool) -> dict[str, Any]:
        """The fields of ``Batch``: the input of this task, the results of the earlier steps, and what has happened to the hosts since."""
        alive, hostvars = list(self.variables["ansible_play_batch"]), self.variables["hostvars"]
        earlier = {"batch": alive, "began_at": batch["now"]} if is_first else self.variables[VISIT]["seen"]
        hosts = earlier["batch"]
        return {
            **earlier,
            **batch,
            "run": f"{batch['began_s']} {','.join(hosts)}",
            "lost": [host for host in hosts if host not in alive],
            "task_failures": {host: hostvars.raw_get(host).get(TASK_FAILURES) for host in hosts},
        }

    def _has_hook_after(self, step: str) -> bool:
        """Whether any host of the batch has a task file to run after this step."""
        guards = (self.variables["hostvars"].raw_get(host)[GUARD] for host in self.variables["ansible_play_batch"])
        return step in _HOOK_AFTER and any(guard["options"][_HOOK_AFTER[step]] for guard in guards)

    def _store(self, state: Mapping[str, Any]) -> str:
        self._reported["changed"] = True
        return self.store_state(state)

    def _run_module(self, name: str, arguments: Mapping[str, Any]) -> dict[str, Any]:
        """Run a module through its own action plugin, which chooses the delegate and shows the progress."""
        task = self._task.copy()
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
        for key in filter(result.get, _SHOWN_BY_ANSIBLE):
            self._reported.setdefault(key, []).extend(
                [result[key]] if isinstance(result[key], Mapping) else result[key]
            )
        self._reported.update({"changed": True} if result.get("changed") else {})
        return {key: value for key, value in result.items() if key not in _NOT_KEPT and not key.startswith("_ansible")}


def _now() -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
