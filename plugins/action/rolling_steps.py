# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin rolling_steps: prepares a batch of hosts for their maintenance, and verifies them afterwards."""

from __future__ import annotations

import functools
import json
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.errors import AnsibleError

from ..module_utils._input.times import in_utc
from ..plugin_utils._action.own_host import OwnHostAction
from ..plugin_utils._common.results import Result
from ..plugin_utils._roles.rolling.steps import Steps, StopError

TASK_FAILURES = "__rolling_task_failures"
_FORWARDED_RESULT_KEYS = ("warnings", "deprecations", "diff")
_DROPPED_RESULT_KEYS = (*_FORWARDED_RESULT_KEYS, "exception", "ansible_facts")


class ActionModule(OwnHostAction):
    """Runs the steps of a rolling maintenance, once for all the hosts that are taken down together.

    These hosts run the task one after the other. The first leaves its result in Ansible's temporary folder, where the
    others find it. So all of them go on, or all of them fail.
    """

    _VALID_ARGS = frozenset({"steps"})
    _requires_connection = True
    _task: Any
    _module_warnings_and_diff: dict[str, Any]

    @functools.cached_property
    def description(self) -> Result:
        """How the role describes its run."""
        return dict(self.value_of("__rolling_run"))

    def work(self) -> dict[str, Any]:
        """Run the requested steps, or return the result that another host of the batch has got."""
        wanted, self._module_warnings_and_diff = list(self._task.args["steps"]), {}
        if wanted == ["look"]:
            return self.look()
        # The output is about the whole batch, so it needs no host's name above it.
        self._task = self._task.copy()
        self._task.run_once = True
        path = Path(constants.DEFAULT_LOCAL_TMP, f"redis_ha_batch_{self.value_of('__rolling_start')['began_s']}")
        batch = json.loads(path.read_text("utf-8")) if path.exists() else {}
        if self.variables["inventory_hostname"] not in batch.get("seen", {}).get("batch", ()):
            batch = {"seen": self._new_batch(), "results": {}}
        if wanted[0] not in batch["results"]:
            batch["results"][wanted[0]] = self._run_steps(wanted, batch["seen"])
            path.write_text(json.dumps(batch), "utf-8")
        return {**self._module_warnings_and_diff, **batch["results"][wanted[0]]}

    def _new_batch(self) -> dict[str, Any]:
        """Return the fields of a ``Batch`` before its first step."""
        hosts, began_s = list(self.variables["ansible_play_batch"]), self.value_of("__rolling_start")["began_s"]
        return {**self.value_of("__rolling_batch"), "batch": hosts, "run": f"{began_s} {','.join(hosts)}"}

    def _run_steps(self, wanted: Sequence[str], seen: dict[str, Any]) -> dict[str, Any]:
        """Run the steps, which add their results to ``seen``. Return the result of the task."""
        hostvars = self.variables["hostvars"]
        seen["lost"] = [host for host in seen["batch"] if host not in self.variables["ansible_play_batch"]]
        seen["task_failures"] = {host: hostvars.raw_get(host).get(TASK_FAILURES) for host in seen["batch"]}
        show, move = self.terminal.show_lines, self.guard["move"]
        steps = Steps(seen, self.options, move, self._run_module, self.store_state, show, lambda: in_utc(time.time()))
        if wanted == ["stop"]:
            return steps.record_stop()
        try:
            if seen.pop("has_called", False):
                steps.receive(self.value_of("__rolling_answers"))
            for step in wanted:
                steps.run(step)
        except StopError as error:
            steps.run("put_back")
            return {"failed": True, "msg": str(error), **({"calls": steps.calls} if steps.calls else {})}
        seen["has_called"] = bool(steps.calls)
        return {"calls": steps.calls, "owns_cordon": steps.owns_cordon()}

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
