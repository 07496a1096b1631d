# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin rolling_steps: prepares a batch of hosts for their maintenance, and verifies them afterwards."""

from __future__ import annotations

import contextlib
import functools
import hashlib
import json
import time
from collections.abc import Mapping, Sequence
from dataclasses import asdict
from pathlib import Path
from typing import Any

from ansible import constants

from ..filter.main import decide
from ..module_utils._input.secrets import printable
from ..module_utils._input.times import in_utc
from ..plugin_utils._action.host_files import HostFiles
from ..plugin_utils._action.upgrade import UpgradeAction
from ..plugin_utils._common.files import replace_file
from ..plugin_utils._common.results import DEFERRED, Result
from ..plugin_utils._guard.selection import SELECTION
from ..plugin_utils._records.health import Topology
from ..plugin_utils._records.parser import parse, require_keys
from ..plugin_utils._roles.file_answers import NodeFile, failures, start_faults
from ..plugin_utils._roles.kinds import kind_of
from ..plugin_utils._roles.rolling.batch import Batch
from ..plugin_utils._roles.rolling.config_set import NodeEdits, apply_edits
from ..plugin_utils._roles.rolling.mending import mend
from ..plugin_utils._roles.rolling.obstacles import too_late
from ..plugin_utils._roles.rolling.restart import Restart
from ..plugin_utils._roles.rolling.steps import Steps
from ..plugin_utils._roles.rolling.turn import Progress, StopError
from ..plugin_utils._roles.rolling.why import Why
from ..plugin_utils._roles.window import failure_of

TASK_FAILURES = "__rolling_task_failures"
_STEPS_ON_FILES = ("copy_files", "put_back_files")
_MAINTENANCE = ("upgrade", "restart", "start_servers")
_KEPT_OF_A_FAILURE = ("failed", "unreachable", "changed", "warnings", "run_began_s", "dependents")
_FORWARDED_RESULT_KEYS = ("warnings", "deprecations", "diff")
_DROPPED_RESULT_KEYS = (*_FORWARDED_RESULT_KEYS, "exception", "ansible_facts")


class ActionModule(UpgradeAction):
    """Runs the steps of a rolling maintenance, once for all the hosts that are taken down together.

    These hosts run the task one after the other. The first leaves its result in Ansible's temporary folder, where the
    others find it. So all of them go on, or all of them fail.
    """

    _VALID_ARGS = frozenset({"steps"})
    _requires_connection = True
    _task: Any
    _steps: Steps
    _module_warnings_and_diff: dict[str, Any]

    @functools.cached_property
    def description(self) -> Result:
        """How the role describes its run."""
        return dict(self.value_of("__rolling_run"))

    def work(self) -> dict[str, Any]:
        """Run the requested steps, or return the result that another host of the batch has got.

        Each list within the steps begins without what the one before has seen, as a task of its own would.
        """
        wanted, self._module_warnings_and_diff = list(self._task.args["steps"]), {}
        own_steps = {"look": self._look, "upgrade": self.upgrade, "restart": self.restart, "images": self.images}
        own_steps["start_servers"] = self.start_servers
        own_steps |= {step: functools.partial(self._reach_files, step) for step in _STEPS_ON_FILES}
        own_steps |= {"plan": self._plan, "mend_files": self._mend_files, "config_set": self._config_set}
        if on_own_host := own_steps.get(str(wanted[0])):
            result = on_own_host()
            return self._deferred(result) if result.get("failed") and wanted[0] in _MAINTENANCE else result
        kept = json.loads(self._batch_file.read_text("utf-8")) if self._batch_file.exists() else {}
        progress = parse(Progress, kept.get("progress"))
        if self.variables["inventory_hostname"] not in progress.batch.hosts:
            batch = parse(Batch, require_keys(self.value_of("__rolling_batch"), Batch.__annotations__))
            progress, kept = Progress(batch, self.value_of("__rolling_state")), {}
        if wanted == ["await_start"]:
            return self.await_start(progress.down_since_s)
        if wanted == ["explain"]:
            return self.explain(progress.down_since_s, progress.held)
        # The output is about the whole batch, so it needs no host's name above it.
        self._task = self._task.copy(exclude_tasks=True)
        self._task.run_once = True
        return self._run_batch([wanted] if isinstance(wanted[0], str) else wanted, progress, kept.get("results", {}))

    @property
    def _batch_file(self) -> Path:
        return Path(constants.DEFAULT_LOCAL_TMP, f"redis_ha_batch_{self.start['began_s']}")

    def _run_batch(self, lists: Sequence[list[str]], progress: Progress, results: dict[str, Any]) -> dict[str, Any]:
        """Run each list of steps that has no entry in ``results`` yet, until one fails or a server is late."""
        path, ran = self._batch_file, []
        result: dict[str, Any] = {}
        for steps in filter(None, lists):
            if (key := " ".join(steps)) not in results:
                results[key] = self._run_steps(steps, progress)
                try:
                    replace_file(path, json.dumps({"progress": asdict(progress), "results": results}), 0o600)
                except OSError as error:
                    # By default this folder is on the disk of the state file. The summary must not need room there.
                    if steps not in (["save_held"], ["stop"]):
                        return {"failed": True, "msg": f"{path} cannot be written: {error.strerror}."}
            result |= results[key]
            ran += steps
            if result.get("failed") or (steps == ["verify"] and result["is_late"]):
                break
        if "is_late" in results[key]:
            result["ran"] = ran
        else:
            # Ansible prints every key of a failure.
            result.pop("is_late", None)
        return {**self._module_warnings_and_diff, **result}

    def _look(self) -> dict[str, Any]:
        return {**self.look(), "run_began_s": str(self.start["began_s"])}

    def _looks(self) -> dict[str, Result]:
        """Return what each host has shown. A host of the play that has not run that task has failed before it."""
        looks = dict(self.value_of("__rolling_looks")["looks"])
        is_limited = self.variables.get("ansible_limit")
        of_the_play = self.variables[SELECTION]["limit"] if is_limited else looks
        began_s = str(self.guard["began_s"])
        for host, look in looks.items():
            # A playbook may import the maintenance twice.
            has_looked = bool(look) and look.get("run_began_s", began_s) == began_s
            if not has_looked:
                looks[host] = {"has_failed_earlier": host in of_the_play}
        return looks

    def _plan(self) -> dict[str, Any]:
        """Look at the nodes' files, and show and return the plan. Record its start if nothing has to come first."""
        plan = json.loads(json.dumps(self._make_plan()))
        lines = [printable(line) for line in plan["lines"]]
        self.terminal.show_lines(lines)
        is_ready = not (plan["refusal"] or self.guard["approval"]["is_needed"] or plan["to_mend"] or plan["to_set"])
        is_stored = is_ready and not (self.guard["check_mode"] or plan["keeps_state_file"])
        if is_stored and (failure := self.store_state(plan["state"])):
            return {"failed": True, "msg": failure}
        return {**plan, "msg": lines, "is_ready": is_ready}

    def _make_plan(self) -> dict[str, Any]:
        """Plan again with each answer of the hosts, because each plan tells what to ask them next."""
        asked = {**self.value_of("__rolling_asked"), "looks": self._looks()}
        asked |= {"answers": [], "running": {}, "start_faults": {}}
        # Only the look at the hosts has shown which files are mounted into containers.
        plan = decide(asked, "rolling_plan")
        files = [parse(NodeFile, file) for file in plan["files"]]
        if not files:
            return plan
        running = self._topology(plan["sentinels"], files).running
        # Without a note, an edit of the user's first tasks would look like an unsaved value, and a rewrite like an edit.
        needs_note = kind_of(self.options["maintenance_tasks"]).compares or bool(self.options["before_tasks"])
        answers = self._files.look(files, running, needs_note and not self.guard["check_mode"])
        asked |= {"answers": list(map(asdict, answers)), "running": running}
        plan = decide(asked, "rolling_plan")
        faults = start_faults(self._files, [file for file in files if file.address in plan["to_parse"]], running)
        return decide({**asked, "start_faults": faults}, "rolling_plan") if faults else plan

    def _mend_files(self) -> dict[str, Any]:
        plan = mend(json.loads(json.dumps(self.value_of("rolling_plan"))), self._run_module, self._files)
        return {**plan, "refusal": self.mask(plan["refusal"]), "msg": []}

    def _config_set(self) -> dict[str, Any]:
        """Apply the edits that need no restart. Return the plan with what has changed, and any failure as its refusal."""
        plan = json.loads(json.dumps(self.value_of("rolling_plan")))
        if why := too_late(self.options["not_after"], in_utc(time.time())):
            return {**plan, "refusal": f"The run changes no setting: {why}. Nothing was done."}
        nodes = [parse(NodeEdits, node) for node in plan["to_set"]]
        settings, failure = apply_edits(nodes, self._run_module, self._files)
        state = {**plan["state"], "settings": settings}
        return {**plan, "state": state, "refusal": self.mask(failure), "changed": bool(settings), "msg": []}

    def _cause_file(self, host: str) -> Path:
        key = hashlib.sha256(f"{self.start['began_s']} {host}".encode()).hexdigest()
        return Path(constants.DEFAULT_LOCAL_TMP, f"redis_ha_cause_{key}")

    def _deferred(self, failed: dict[str, Any]) -> dict[str, Any]:
        """Leave the cause of a failed maintenance to the run's last task, because Ansible prints every key of a failure."""
        try:
            replace_file(self._cause_file(self.variables["inventory_hostname"]), self.mask(failure_of(failed)), 0o600)
        except OSError:
            return failed
        return {**{key: failed[key] for key in _KEPT_OF_A_FAILURE if key in failed}, "msg": DEFERRED}

    def _failures_on(self, host: str, variables: Result) -> Result:
        """Return the messages of the host's failed tasks, by their stage."""
        path = self._cause_file(host)
        of_hooks: Result = self.mask(variables.get(TASK_FAILURES) or {})
        return {**of_hooks, "maintenance": path.read_text("utf-8")} if path.exists() else of_hooks

    def _run_steps(self, wanted: Sequence[str], progress: Progress) -> dict[str, Any]:
        """Run the steps, which change ``progress``. Return the result of the task."""
        hosts = {host: self.variables["hostvars"].raw_get(host) for host in progress.batch.hosts}
        restarts = {host: parse(Restart, host_vars.get("__rolling_restart")) for host, host_vars in hosts.items()}
        whys = [parse(Why, host_vars.get("__rolling_why")) for host_vars in hosts.values()]
        seen = [
            host_vars.get("__rolling_images", {}).get(str(self.start["began_s"]), {}) for host_vars in hosts.values()
        ]
        steps = self._steps = Steps(
            progress,
            self.options,
            self.guard["move"],
            self._run_module,
            self.store_state,
            self.terminal.show_lines,
            now=lambda: in_utc(time.time()),
            files=self._files,
            restarts={
                host: restart for host, restart in restarts.items() if restart.run_began_s == str(self.start["began_s"])
            },
            images={server: image for images in seen for server, image in images.items()},
            whys=[why for why in whys if why.run_began_s == str(self.start["began_s"])],
        )
        lost = [host for host in hosts if host not in self.variables["ansible_play_batch"]]
        steps.note_hosts(lost, {host: self._failures_on(host, host_vars) for host, host_vars in hosts.items()})
        if wanted == ["save_held"]:
            with contextlib.suppress(StopError):
                # After a failure of Ansible's own, a copy may be left.
                steps.run("put_back")
            steps.save_held()
            return {}
        if wanted == ["stop"]:
            return steps.record_stop()
        try:
            for step in wanted:
                steps.run(step)
        except StopError as error:
            with contextlib.suppress(StopError):
                steps.run("put_back")
            # The run's last task tells the first failure.
            return {"failed": True, "msg": DEFERRED if str(error) == progress.failure else str(error)}
        return {"is_late": bool(progress.late_s), **({"changed": True} if self._files.has_written else {})}

    @functools.cached_property
    def _files(self) -> HostFiles:
        return HostFiles(self, self.variables)

    def _topology(self, sentinels: Sequence[str], files: Sequence[NodeFile]) -> Topology:
        options = {"sentinels": sentinels, "_running": [file.address for file in files]}
        return parse(Topology, self._run_module("topology_info", options))

    def _reach_files(self, step: str) -> dict[str, Any]:
        """Copy or restore the ``files`` in the variable ``__rolling_files``, for the failback."""
        asked = self.value_of("__rolling_files")
        files = [parse(NodeFile, file) for file in asked["files"]]
        if step == "put_back_files" or not files:
            answers = self._files.run_script(dict.fromkeys(files, "put_back"))
        else:
            answers = self._files.copy(files, self._topology(asked["sentinels"], files).running)
        if failure := failures(answers):
            return {"failed": True, "msg": f"Pending edits of configuration files may not have been kept on {failure}"}
        return {"changed": self._files.has_written}

    def _record_move(self, row: Result) -> None:
        """Store the result of a switchover at once, because its drain may go on for a while, and be interrupted.

        The history waits for the drain's own result, which may say more.
        """
        state = self._steps.with_shown_move(row)
        if not self.write_state(state):
            self.leave_summary({**self.description, "state": state})

    def _run_module(self, name: str, arguments: Mapping[str, Any]) -> dict[str, Any]:
        """Run a module through its own action plugin, which chooses the delegate and shows the progress."""
        arguments = {
            **self.connection_options,
            **arguments,
            **({"_salt": self._files.salt} if "_running" in arguments else {}),
        }
        result = self.run_action(f"redis_ha.sentinel.{name}", arguments, before_move_is_shown=self._record_move)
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
