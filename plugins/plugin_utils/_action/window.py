# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The base of the action plugins that keep the record of a maintenance window on the controller.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import functools
import hashlib
import json
import os
import time
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any, Callable

from ansible.plugins.action import ActionBase

from ...module_utils._input import addresses
from ...module_utils._input.secrets import Mask
from ...module_utils._input.times import in_utc
from .._common.display import quiet
from .._common.files import replace_file
from .._common.results import Result
from .._guard.resolver import resolver_of, secrets_of
from .._guard.variables import Variables, evaluate
from .._records.move import Move, read_move
from .._records.parser import require_keys
from .._roles import history_file
from .._roles.commands import Invocation, failback, failback_answers, resume
from .._roles.history import Author, record, stop_keys
from .._roles.window import OPTIONAL_KEYS, TOUCHED, judge, labelled, masked, read_window, verdict_lines
from . import last_words
from .invocation import InvocationReader, failback_options, render_or_warn
from .terminal import Terminal

_CUT_SHORT = "Ansible ended the run itself, as it does for an unreachable host, a rejected file, or Ctrl-C."


class WindowAction(ActionBase):
    """Base class of the action plugins that write a role's history, state file and report on the controller.

    The role describes its run (a maintenance window) in the task argument ``window``. Files are written as the user who
    started Ansible, regardless of ``become``.

    Attributes:
        variables: The variables of the task.
    """

    TRANSFERS_FILES = False
    _requires_connection = False
    variables: Mapping[str, Any]

    def work(self) -> dict[str, Any]:
        """Perform the plugin's action and return the keys for the task's result. Subclasses must implement this."""
        raise NotImplementedError

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Call :meth:`work` for the result."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        del tmp
        self.variables = task_vars or {}
        return quiet({**result, "changed": False, **self.work()}, self._display.verbosity)

    @functools.cached_property
    def description(self) -> Result:
        """The option ``window``, in which the role describes its run."""
        return dict(masked(require_keys(self._task.args["window"], ("role", "guard"), OPTIONAL_KEYS), self.mask))

    @functools.cached_property
    def mask(self) -> Mask:
        """Hides the secrets of the connection to the servers."""
        return Mask(secrets_of(self.connection_options, os.environ))

    @property
    def guard(self) -> Result:
        """The result of the role's first task, which validates the variables and returns the options."""
        found: Result = self.description["guard"]
        return found

    @property
    def options(self) -> Result:
        """The options of the role."""
        found: Result = self.guard["options"]
        return found

    @property
    def history(self) -> str:
        """The path of the history file; empty if none is configured, or in check mode."""
        return "" if self.guard.get("check_mode") else str(self.options.get("history_file") or "")

    @functools.cached_property
    def terminal(self) -> Terminal:
        return Terminal(self._display, self._task, self._templar, self.variables)

    def value_of(self, name: str) -> Any:
        """Return the value of a variable; ``None`` if it is not set."""
        return evaluate(self._templar, self.variables.get(name))

    def awx_variable(self, name: str) -> Any:
        """Return the job variable ``awx_NAME``; ``None`` outside AWX."""
        return self.variables.get(f"awx_{name}")

    @functools.cached_property
    def author(self) -> Author:
        """The role, deployment, user and AWX job to which the history attributes this run's switchovers."""
        deployment = "" if self.guard.get("run_once", True) else str(self.variables["inventory_hostname"])
        user = self.awx_variable("user_name") or os.environ.get("USER") or ""
        return Author(str(self.description["role"]), deployment, str(user), self.awx_variable("job_id"))

    @property
    def run_id(self) -> str:
        """A unique id for this run of the role, which is the same in all of its tasks."""
        key = json.dumps([self.guard.get("began_s"), os.getppid(), self.author.role, self.author.deployment])
        return hashlib.sha256(key.encode()).hexdigest()[:16]

    @functools.cached_property
    def connection_options(self) -> Result:
        """The options of the connection, with their secrets."""
        return resolver_of(Variables(self._templar, self.variables)).connection(os.environ)

    def servers(self, moves: Iterable[Move]) -> tuple[str, ...]:
        """Return the sorted addresses of the configured Sentinels and of the nodes in ``moves`` or the pre-check.

        They identify the deployment when a later run looks for interrupted switchovers.
        """
        given = self.connection_options.get("sentinels") or os.environ.get("REDIS_SENTINELS")
        sentinels = map(str, addresses.sentinels(given, tls=True)) if given else [f"local {self.author.deployment}"]
        nodes = (address for move in moves for address in (move.old_master, move.new_master, move.planned_master))
        seen = (self.description.get("before") or {}).get("snapshot") or {}
        listed = (str(row["address"]) for row in seen.get("nodes") or ())
        return tuple(sorted({*sentinels, *nodes, *listed} - {""}))

    @functools.cached_property
    def invocation(self) -> Invocation:
        """The command line and options of this run, from which the failback and resume commands are built."""
        hooks = {name: path for name, path in self.description.get("task_files", {}).items() if path}
        reader = InvocationReader(self._loader, self._templar, self.variables, self.connection_options)
        return reader.of_role(self.author.role, failback_options(self.author.role, {**self.options, **hooks}))

    def failback(self, moves: Sequence[Move], has_one_master: bool) -> str:
        """Return the shell command that undoes the switchovers in ``moves``; empty if none can be undone.

        ``has_one_master`` is true if the role acts on a single master. The command then runs the playbook ``failover``.
        """
        if not any(move.moved for move in moves):
            return ""
        return self.command(lambda run: failback(moves, run, has_one_master))

    def failback_line(self, moves: Sequence[Move], has_one_master: bool, command: str) -> str:
        """Return the failback ``command``. In AWX, where users have no shell, return the answers for a survey."""
        if not (command and self.awx_variable("job_id")):
            return command
        is_on_hosts = self.author.role in ("rolling", "drill")
        return self.command(lambda run: failback_answers(moves, run, has_one_master, is_on_hosts))

    def withheld_note(self, has_resume: bool) -> str:
        """Return the sentence that names what the printed commands leave out; empty if they are complete."""
        # The failback of a rolling maintenance runs none of the user's tasks.
        unused = self.invocation.of_tasks if self.author.role == "rolling" and not has_resume else ()
        names = ", ".join(name for name in self.invocation.withheld if name not in unused)
        return names and f"Add these to the command, which omits them as possible secrets: {names}"

    @property
    def summary_key(self) -> tuple[str, str]:
        """What identifies the summary of this run, also from one play to the next."""
        return self.author.role, self.author.deployment

    def leave_summary(self, description: Result) -> None:
        """Prepare the summary, the failback and the command to resume, in case the run ends before it can show them."""
        state = description.get("state") or {}
        window = read_window({**description, "failure": "The run was cut short."})
        verdict = judge(replace(window, is_open_ended=window.is_open_ended or bool(state.get("pending"))))
        moves = () if window.is_one_way else verdict.moves_to_fail_back
        back, again = self.failback(moves, has_one_master=False), self.command(resume)
        facts = [
            ("outcome", " at ".join(filter(None, ["stopped", ", ".join(state.get("in_hand") or ())]))),
            ("failback", self.failback_line(moves, False, back)),
            ("resume", again or "Fix the error, and run the same job again."),
            ("note", (back or again) and self.withheld_note(bool(again))),
        ]
        lines = [*verdict_lines(verdict), *(labelled(label, text) for label, text in facts if text)]
        self.terminal.show_at_exit(self.summary_key, lines)
        if self.history and self.author.role == "rolling":
            stop = stop_keys(state.get("in_hand") or (), "cut_short", _CUT_SHORT, again)
            line = record(Move("", "stopped", verdict.outcome in TOUCHED), self.author, {}, "")
            last_words.leave_record(self.summary_key, history_file.full_path(self.history), {**line, **stop})

    def command(self, build: Callable[[Invocation], str]) -> str:
        """Call ``build`` to make a shell command for the operator to paste. If that fails, warn and return ""."""
        return render_or_warn(lambda: build(self.invocation), "", self._display)

    def add_to_history(
        self, entries: Iterable[tuple[Move, Author, Mapping[str, str]]], stop: Result | None = None
    ) -> str:
        """Append switchovers to the history file. Return an error message, or an empty string on success.

        Each entry has the switchover, its author, and the paths of its report. The entry of the whole run, which names
        no master, also gets the keys in ``stop``.
        """
        now = in_utc(time.time())
        records = [
            record(replace(move, way_back=self.failback([move], has_one_master=True)), author, files, now)
            | dict(stop if stop and not move.name else {})
            for move, author, files in entries
        ]
        try:
            history_file.append(self.history, records)
        except OSError as error:
            return f"The history could not be written: {error.filename}: {error.strerror}."
        return ""

    def store_state(self, state: Result) -> str:
        """Write the state file of a rolling maintenance, and add its new switchovers to the history.

        Return an error message if the state file cannot be written, otherwise an empty string. A failure to write the
        history is ignored here, because ``close_window`` tries again and reports it.
        """
        failure = self.write_state(state)
        if not failure:
            self.leave_summary({**self.description, "state": state})
        if self.history and not failure:
            moves = map(read_move, state.get("moves") or ())
            self.add_to_history((move, self.author, {}) for move in moves if move.id)
        return failure

    def write_state(self, state: Result) -> str:
        """Write the state file of a rolling maintenance. Return an error message, or an empty string on success."""
        path = Path(history_file.full_path(str(self.options["state_file"])))
        try:
            replace_file(path, json.dumps(state), 0o600)
        except OSError as error:
            return (
                f"The state file {path} cannot be written: {error.strerror}. Correct rolling_state_file, "
                "or its permissions."
            )
        return ""
