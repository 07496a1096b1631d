# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin rolling_steps: prepares a batch of hosts for their maintenance, and verifies them afterwards."""

from __future__ import annotations

import contextlib
import functools
import json
import time
from collections.abc import Mapping, Sequence
from dataclasses import asdict
from pathlib import Path
from typing import Any

from ansible import constants

from ..module_utils._input.times import in_utc
from ..plugin_utils._action.host_files import HostFiles
from ..plugin_utils._action.upgrade import UpgradeAction
from ..plugin_utils._common.files import replace_file
from ..plugin_utils._common.results import Result
from ..plugin_utils._records.health import Topology
from ..plugin_utils._records.parser import parse, require_keys
from ..plugin_utils._roles.kinds import kind_of
from ..plugin_utils._roles.pending_edits import NO_MASTER, Answer, NodeFile, failures
from ..plugin_utils._roles.rolling.batch import Batch
from ..plugin_utils._roles.rolling.restart import Restart
from ..plugin_utils._roles.rolling.steps import Steps
from ..plugin_utils._roles.rolling.turn import Progress, StopError
from ..plugin_utils._roles.rolling.why import Why

TASK_FAILURES = "__rolling_task_failures"
_STEPS_ON_FILES = ("look_at_files", "copy_files", "put_back_files", "correct_roles")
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
        """Run the requested steps, or return the result that another host of the batch has got."""
        wanted, self._module_warnings_and_diff = list(self._task.args["steps"]), {}
        own_steps = {"look": self.look, "upgrade": self.upgrade, "restart": self.restart, "images": self.images}
        own_steps["start_servers"] = self.start_servers
        own_steps |= {it: functools.partial(self._reach_files, it) for it in _STEPS_ON_FILES}
        if on_own_host := own_steps.get(wanted[0]):
            return on_own_host()
        path = Path(constants.DEFAULT_LOCAL_TMP, f"redis_ha_batch_{self.start['began_s']}")
        kept = json.loads(path.read_text("utf-8")) if path.exists() else {}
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
        results = kept.get("results", {})
        if (key := " ".join(wanted)) not in results:
            results[key] = self._run_steps(wanted, progress)
            try:
                replace_file(path, json.dumps({"progress": asdict(progress), "results": results}), 0o600)
            except OSError as error:
                # By default this folder is on the disk of the state file. The summary must not need room there.
                if wanted not in (["save_held"], ["stop"]):
                    return {"failed": True, "msg": f"{path} cannot be written: {error.strerror}."}
        return {**self._module_warnings_and_diff, **results[key]}

    def _run_steps(self, wanted: Sequence[str], progress: Progress) -> dict[str, Any]:
        """Run the steps, which change ``progress``. Return the result of the task."""
        hosts = {host: self.variables["hostvars"].raw_get(host) for host in progress.batch.hosts}
        restarts = {host: parse(Restart, it.get("__rolling_restart")) for host, it in hosts.items()}
        whys = [parse(Why, it.get("__rolling_why")) for it in hosts.values()]
        seen = [it.get("__rolling_images", {}).get(str(self.start["began_s"]), {}) for it in hosts.values()]
        steps = self._steps = Steps(
            progress,
            self.options,
            self.guard["move"],
            self._run_module,
            self.store_state,
            self.terminal.show_lines,
            now=lambda: in_utc(time.time()),
            files=self._files,
            restarts={host: it for host, it in restarts.items() if it.run_began_s == str(self.start["began_s"])},
            images={server: image for it in seen for server, image in it.items()},
            whys=[it for it in whys if it.run_began_s == str(self.start["began_s"])],
        )
        lost = [host for host in hosts if host not in self.variables["ansible_play_batch"]]
        steps.note_hosts(lost, {host: self.mask(it.get(TASK_FAILURES) or {}) for host, it in hosts.items()})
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
            return {"failed": True, "msg": str(error)}
        return {"is_late": bool(progress.late_s), **({"changed": True} if self._files.has_written else {})}

    @functools.cached_property
    def _files(self) -> HostFiles:
        return HostFiles(self, self.variables)

    def _reach_files(self, step: str) -> dict[str, Any]:
        """Look at, copy, restore or correct the ``files`` in the variable ``__rolling_files``, for the plan or the failback."""
        asked = self.value_of("__rolling_files")
        files = [parse(NodeFile, it) for it in asked["files"]]
        if step == "put_back_files" or not files:
            answers = self._files.run_script(dict.fromkeys(files, "put_back"))
        else:
            options = {"sentinels": asked["sentinels"], "_running": [it.address for it in files]}
            answers = self._compare_files(step, files, parse(Topology, self._run_module("topology_info", options)))
        if step == "look_at_files":
            return {"answers": json.loads(json.dumps(list(map(asdict, answers))))}
        if failure := failures(answers):
            return {"failed": True, "msg": f"Pending edits of configuration files may not have been kept on {failure}"}
        return {"changed": self._files.has_written}

    def _compare_files(self, step: str, files: Sequence[NodeFile], topology: Topology) -> list[Answer]:
        if step == "look_at_files":
            # Without a note, the next rewrite would make a host due that needs no restart.
            writes_note = kind_of(self.options["maintenance_tasks"]).compares and not self.guard["check_mode"]
            return self._files.look(files, topology.running, writes_note)
        if step == "copy_files":
            return self._files.copy(files, topology.running)
        # The roles may have changed while the plan was waiting for its approval.
        rows = (row for view in topology.masters.values() for row in view.nodes if row.run_id)
        roles = {row.address: row.replication.master or NO_MASTER for row in rows}
        files = [it for it in files if roles.get(it.address) == it.master]
        return [*self._files.copy(files, topology.running), *self._files.run_script(dict.fromkeys(files, "put_back"))]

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
