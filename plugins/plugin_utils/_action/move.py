# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The base of the action plugins of the modules that move masters.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import fcntl
import hashlib
import json
from collections.abc import Iterable, Iterator, Mapping
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.module_utils.parsing.convert_bool import boolean

from ...module_utils._input.lists import InputError, words
from ...module_utils._model.move_options import MOVE_OPTIONS
from .._common.play import runs_freely
from .._common.results import server_ids
from .._common.text import address, listed
from .._guard.variables import evaluate
from .live import LiveAction
from .own_files import OwnFiles
from .terminal import runs_once
from .window import WindowAction

MOVE_VARIABLE = "__redis_ha_move_options"
"""The task variable in which a role passes the options of a move, as one dictionary.

Ansible warns about a template in ``args``, and ``module_defaults`` of a role would replace those of the user's play.
"""

FAILBACK_VARIABLE = "__redis_ha_failback_waivers"
"""The task variable in which a role passes the further waivers of a failback."""

_NOTED_ROLES = ("failover", "drain", "move_back", "replace_host")
_OPTIONS_MAKING_MOVE_IDEMPOTENT = ("target", "avoid", "expected_master")
_PER_HOST_RESULT_KEYS = ("ansible_facts", "deprecations", "exception", "invocation", "warnings")
_SERVERS_UNIDENTIFIED = {
    "changed": False,
    "failed": True,
    "outcome": "refused",
    "error": "servers_unidentified",
    "msg": (
        "This host moved nothing: it could not read the run id of any server, "
        "so it cannot tell whether another host of the task moves the same master."
    ),
    "remedy": "Set expected_master, or run the task on one host.",
}
_LOSS_BY_MODULE_DEFAULTS = (
    "module_defaults of the play set accept_loss or the strategy plain. That is ignored: a role takes these settings "
    "only from its own variables."
)


class MoveAction(LiveAction):
    """An action plugin that merges the calling role's switchover options into the task's arguments."""

    moves_masters = True
    window: WindowAction | None = None
    _has_run = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Merge the role's switchover options, if any, into the task's arguments, and run the module."""
        if task_vars and MOVE_VARIABLE in task_vars:
            of_role = self._templar.template(task_vars[MOVE_VARIABLE])
            # The task has these only from module_defaults of the play. They count where the role has nothing but a
            # default.
            of_play = {name: value for name, value in self._task.args.items() if name in MOVE_OPTIONS}
            of_play = {
                name: value
                for name, value in of_play.items()
                if of_role.get(name) in (None, MOVE_OPTIONS[name].default)
            }
            lossy = {
                "accept_loss": boolean(of_play.get("accept_loss"), strict=False),
                "strategy": of_play.get("strategy") == "plain",
            }
            if any(lossy.values()):
                self._display.warning(_LOSS_BY_MODULE_DEFAULTS)
            of_play |= {name: MOVE_OPTIONS[name].default for name in lossy if lossy[name]}
            self._task.args = {**self._task.args, **of_role, **of_play}
            if carried := self._templar.template(task_vars.get(FAILBACK_VARIABLE)):
                self._task.args["waivers"] = [*listed(self._task.args["waivers"]), *carried]
        self.window = self._window_of_role(task_vars or {})
        if self.window:
            self.window.note_moves(self.planned())
        with ExitStack() as self._afterwards:
            result = self.completed(super().run(tmp, task_vars), task_vars or {})
            if self.window:
                self.window.note_moves(results=[result])
            return result

    def _window_of_role(self, task_vars: Mapping[str, Any]) -> WindowAction | None:
        """Return the record of the role's run, unless this task moves nothing or the role keeps that record itself."""
        role = task_vars.get("role_name")
        if role not in _NOTED_ROLES or self._task.check_mode or not self.is_collection_task():
            return None
        return WindowAction.beside(self, task_vars, evaluate(self._templar, task_vars[f"__{role}_run"]))

    def planned(self) -> list[dict[str, Any]]:
        """Return the switchovers that this task begins, if the role has not recorded them."""
        return []

    def completed(self, first: dict[str, Any], _task_vars: dict[str, Any]) -> dict[str, Any]:
        """Return the task's result, given the module's. The nodes' files are put back only after this."""
        return first

    def _run_and_show(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        # A second run finishes an interrupted switchover, and must not wait for anything.
        if not self._has_run and (files := OwnFiles(self, task_vars)).is_in_own_play():
            self._afterwards.enter_context(files.around(self.masters_to_change(task_vars)))
        self._has_run = True
        return super()._run_and_show(task_vars)

    def masters_to_change(self, task_vars: dict[str, Any]) -> list[str] | None:
        """Return the names of the masters whose nodes this task will change; ``None`` in an outage."""
        raise NotImplementedError


class MoveOnceAction(MoveAction):
    """Moves a master only once when the same task runs on several hosts of its deployment.

    An example is ``ansible production -m redis_ha.sentinel.failover``.

    The first host moves the master; the others wait, and verify the new one. Each host has its own process, so they
    coordinate through lock files.
    """

    def run_module(self, name: str, task_vars: dict[str, Any] | None) -> dict[str, Any]:
        """Run the module, unless another host of this task has moved the same master."""
        if not task_vars or not self._could_move_twice(task_vars):
            return super().run_module(name, task_vars)
        # Without a lock, two hosts could each move the master. If no server can be identified, run in check mode to get
        # the module's own error, for example that no Sentinel answers.
        if not (paths := self._lock_file_paths(task_vars)):
            plan = self.run_in_check_mode(name, task_vars)
            if plan.get("failed"):
                return {**plan, "changed": False}
            if not (paths := self._lock_file_paths(task_vars)):
                return dict(_SERVERS_UNIDENTIFIED)
        host = task_vars["inventory_hostname"]
        others = [other for other in task_vars["ansible_play_batch"] if other != host]
        with _lock_all(paths) as claims:
            first = next((json.loads(text) for claim in claims if (text := claim.read_text())), None)
            # The same host comes again in a loop or a retry, and further hosts with ``serial``. The user has asked for
            # those moves.
            if first and host in first["others"]:
                return self._verify_move_made_by_first_host(name, first["host"], first["result"], task_vars)
            result: dict[str, Any] = {
                "failed": True,
                "msg": ("Its result is not known. Run the status playbook to see where the master is."),
            }
            try:
                result = super().run_module(name, task_vars)
            finally:
                public = {
                    key: value for key, value in result.items() if key not in _PER_HOST_RESULT_KEYS and key[0] != "_"
                }
                for claim in claims:
                    claim.write_text(json.dumps({"host": host, "others": others, "result": public}, default=str))
            return result

    def _could_move_twice(self, task_vars: Mapping[str, Any]) -> bool:
        is_guarded = any(_names_a_server(self._task.args.get(option)) for option in _OPTIONS_MAKING_MOVE_IDEMPOTENT)
        return not (is_guarded or self._task.check_mode or runs_once(self._task, self._templar, task_vars))

    def _lock_file_paths(self, task_vars: dict[str, Any]) -> list[Path]:
        """Query the master's topology, and return a lock file path for each Sentinel and node that reports a run id."""
        masters = self.run_with_options(self.deployment_options, "redis_ha.sentinel.topology_info", task_vars).get(
            "masters", {}
        )
        # Hosts that do not wait for each other each get a copy of an included task.
        task = self._task.get_path() if runs_freely(self._task, task_vars) else self._task._uuid
        keys = {json.dumps([task, *server]) for server in server_ids(masters)}
        # Ansible removes this folder when the command ends.
        return [
            Path(constants.DEFAULT_LOCAL_TMP, f"redis_ha_{hashlib.sha256(key.encode()).hexdigest()}") for key in keys
        ]

    def _verify_move_made_by_first_host(
        self, name: str, first_host: str, first: dict[str, Any], task_vars: dict[str, Any]
    ) -> dict[str, Any]:
        """Return the result for a host that waited while ``first_host`` moved the master.

        If that host's result ``first`` is a failure, it is repeated. Otherwise the module verifies the new master, with
        its address as both ``target`` and ``expected_master``, so nothing moves.
        """
        if first.get("failed") or not first.get("new_master"):
            return {
                **first,
                "failed": True,
                "changed": False,
                "msg": f"{first_host} attempted this switchover. {first.get('msg', '')}",
            }
        master = address(first["new_master"])
        result = self.run_with_options(
            {**self._task.args, "target": master, "expected_master": master}, name, task_vars
        )
        return {**result, "msg": f"{first_host} ran this switchover. {result.get('msg', '')}"}


def _names_a_server(value: Any) -> bool:
    """Return whether a ``target``, ``avoid`` or ``expected_master`` value has at least one non-blank entry.

    The module ignores blank entries, such as an unset variable in a list.
    """
    try:
        return bool(words(value))
    except InputError:
        # A server may be given as a mapping.
        return bool(value)


@contextmanager
def _lock_all(paths: Iterable[Path]) -> Iterator[list[Path]]:
    """Create and lock the files, in sorted order to avoid a deadlock between hosts."""
    ordered = sorted(paths)
    with ExitStack() as files:
        for path in ordered:
            fcntl.flock(files.enter_context(path.open("a")), fcntl.LOCK_EX)
        yield ordered
