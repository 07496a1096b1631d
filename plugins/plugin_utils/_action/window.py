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

from ansible import constants
from ansible.plugins.action import ActionBase

from ...module_utils._input import addresses
from ...module_utils._input.secrets import Mask
from ...module_utils._input.times import in_utc
from .._common.display import quiet
from .._common.files import replace_file
from .._common.results import Result
from .._guard.catalog import CHANGING
from .._guard.resolver import resolver_of, secrets_of
from .._guard.variables import Variables, evaluate
from .._records.health import Health
from .._records.move import BEGUN, Move, completed, intent, read_move, read_moves
from .._records.parser import parse, require_keys
from .._roles import history_file, history_journal
from .._roles.commands import Invocation, failback, failback_answers, resume, status
from .._roles.history import Author, record, stop_keys
from .._roles.window import (
    OPTIONAL_KEYS,
    Verdict,
    Window,
    as_unknown,
    is_lossless,
    judge,
    labelled,
    masked,
    read_window,
    run_keys,
    verdict_lines,
)
from . import last_words
from .invocation import InvocationReader, failback_options, render_or_warn
from .terminal import Terminal

Entries = Iterable[tuple[Move, Author, Mapping[str, str]]]
"""For each line of the history: the switchover, its author, and the paths of its report."""
_CUT_SHORT = "Ansible ended the run itself, as it does for an unreachable host, a rejected file, or Ctrl-C."
_ONLY_MOVE_MASTERS = ("failover", "drain", "move_back", "drill", "rolling")
"""The roles that change no server before they have recorded what they are about to do."""
_IN_AWX = {"resume": "Fix the error, and run the same job again.", "check": "In AWX, launch Sentinel status."}
_UNFINISHED = {
    "resume": "Resume now, because a switchover that is half done can leave no master.",
    "check": "If no node takes writes, repeat the run at once. That finishes the switchover, or undoes it.",
    "recover": "Repeat the run now, because nodes may still be held or refuse writes.",
    "drill": "The old master may still be stopped. If so, start it as a replica once Sentinel reports another master.",
}
"""What to do if the run has no result for a master, by the role or else by the label of the next command."""


def _has_changed(window: Window, verdict: Verdict, is_unsure: bool) -> bool | None:
    """Return whether a run that was cut short has changed anything; ``None`` if that is not known."""
    if window.visits or window.in_hand or any(move.changed for move in verdict.own):
        return True
    return None if is_unsure else False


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

    @classmethod
    def beside(cls, action: Any, variables: Mapping[str, Any], window: Result) -> WindowAction:
        """Return a helper with which another ``action`` keeps the record of its role's ``window``."""
        task = action._task.copy(exclude_tasks=True)
        task.args = {"window": window}
        helper = cls(task, action._connection, action._play_context, action._loader, action._templar, None)
        helper.variables = variables
        return helper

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
        user = self.awx_variable("user_name") or os.environ.get("USER") or os.environ.get("LOGNAME") or ""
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

    @functools.cached_property
    def _is_whole_playbook(self) -> bool:
        """Whether the operator has started the playbook of this role, so that the same command runs nothing else."""
        is_own = CHANGING.get(self.value_of("redis_ha_playbook")) == self.author.role
        is_typed = render_or_warn(lambda: self.invocation.has_one_deployment, False, self._display)
        return is_own and is_typed and "__window_hook" not in self.variables

    def note_moves(self, planned: Sequence[Result] = (), results: Sequence[Result] = (), promoted: str = "") -> None:
        """Note the ``planned`` switchovers, or ``results``, for the summary and the history of a run that is cut short.

        ``promoted`` is a node that the run's only switchover was seen to promote. After the first call, this evaluates
        no variable, so the thread that prints the progress may call it.
        """
        name, now = str(self.options.get("master_name") or ""), in_utc(time.time())
        versions = parse(Health, self.description.get("before")).snapshot.server_versions
        intents = [
            intent(move.name, move.old_master, now, move.planned_master, move.server_versions or versions)
            for move in (read_move(row, name) for row in planned)
            if move.old_master and move.outcome not in ("unchanged", "refused")
        ]
        journal = self.history or str(Path(constants.DEFAULT_LOCAL_TMP, "redis_ha_moves"))
        noted = history_journal.Pending(self.run_id, self.author, (), history_journal.this_process(), ())
        noted = (
            history_journal.load(journal).get(self.run_id, noted).with_results([*intents, *read_moves(results, name)])
        )
        moves = tuple(replace(move, new_master=promoted) for move in noted.moves) if promoted else noted.moves
        noted = replace(noted, moves=moves, servers=tuple(sorted({*noted.servers, *self.servers(moves)})))
        # A rolling maintenance tells of its failback itself.
        if "__move_back_is_failback" not in self.variables:
            self.leave_summary(self.description, noted.moves)
        try:
            history_journal.store(journal, noted)
        except OSError as error:
            if self.history:
                self._display.warning(
                    f"Cannot write to the folder of history_file ({error.strerror}). If this run is interrupted, the "
                    "history may lack its switchovers."
                )

    def leave_summary(self, description: Result, noted: Sequence[Move] = ()) -> None:
        """Prepare the last lines and the history of a run, in case it ends before it can write them.

        ``noted`` has its switchovers, unless they are in the ``state`` of a rolling maintenance.
        """
        state, role = description.get("state") or {}, self.author.role
        begun = [move for move in (*noted, *map(read_move, state.get("pending") or ())) if move.outcome == BEGUN]
        known = [move for move in noted if move.outcome != BEGUN]
        window = read_window({**description, "failure": "The run was cut short."})
        is_vague = role not in _ONLY_MOVE_MASTERS
        window = replace(
            window,
            moves=(*known, *map(as_unknown, begun)),
            is_open_ended=bool(begun),
            summary=self._done_so_far(is_vague, has_record=bool(noted or state)),
        )
        verdict = judge(window)
        promoted = filter(None, (completed(move, move.new_master) for move in begun))
        # A recovery has no failback, and a replacement may have detached the old nodes.
        moves = [] if is_vague else [*verdict.moves_to_fail_back, *promoted]
        back = self.failback(moves, has_one_master=role == "failover")
        label, command = self._next_command(noted)
        facts = [
            ("outcome", " at ".join(filter(None, ["stopped", ", ".join(window.in_hand)]))),
            ("failback", self.failback_line(moves, role == "failover", back)),
            (label, command or _IN_AWX[label]),
        ]
        if begun:
            facts.append(("note", _UNFINISHED.get(role, _UNFINISHED[label])))
        if back or command:
            facts.append(("note", self.withheld_note(label == "resume")))
        lines = [*verdict_lines(verdict), *(labelled(name, str(text)) for name, text in facts if text)]
        self.terminal.show_at_exit(self.summary_key, lines)
        if not self.history:
            return
        resume_command = command if label == "resume" else ""
        changed = _has_changed(window, verdict, is_unsure=bool(begun) or is_vague)
        keys = {
            **stop_keys(window.in_hand, "cut_short", _CUT_SHORT, resume_command),
            "changed": changed,
            "lossless": is_lossless(verdict),
        }
        # The next run finds out how the begun switchovers have ended. The ids of the known ones keep that run from adding
        # them again.
        entries: Entries = [(move, self.author, {}) for move in (*known, Move("", "stopped"))]
        records = self._records(entries, {**self.run_keys(window, state), **keys}, now="")
        last_words.leave_records(self.summary_key, history_file.full_path(self.history), records)

    def _done_so_far(self, is_vague: bool, has_record: bool) -> str:
        """Say what a run that was cut short has done; empty if its noted switchovers or its state tell that."""
        if self.author.role == "replace_host":
            return f"{self.options['old']} is not replaced yet."
        if is_vague:
            return "The run may have changed some servers."
        return "" if has_record else "This run has moved no master."

    def _next_command(self, noted: Sequence[Move]) -> tuple[str, str]:
        """Return the label and the command to run after a run that was cut short. In AWX there is no command."""
        role = self.author.role
        if role in ("rolling", "replace_host"):
            return "resume", self.command(resume)
        # A drill would stop another master, and a fleet or the user's own play may repeat what is done.
        if role == "drill" or not self._is_whole_playbook:
            return "check", self.command(status)
        is_idempotent = role != "failover" or self.options.get("target") or self.options.get("avoid")
        avoid = "" if is_idempotent else "".join(move.old_master for move in noted)
        return "resume", self.command(lambda run: resume(run, avoid=avoid))

    def run_keys(self, window: Window, state: Result) -> dict[str, Any]:
        """Return the further keys of the history's entry for the whole run. A rolling maintenance has a ``state``."""
        found = state.get("masters") or (self.description.get("topology") or {}).get("masters") or ()
        names = [self.options.get("master_name") or "", *(self.options.get("master_names") or ()), *found]
        return {**run_keys(window, names), "started_at": in_utc(self.guard.get("began_s") or time.time())}

    def command(self, build: Callable[[Invocation], str]) -> str:
        """Call ``build`` to make a shell command for the operator to paste. If that fails, warn and return ""."""
        return render_or_warn(lambda: build(self.invocation), "", self._display)

    def _records(self, entries: Entries, of_the_run: Result, now: str) -> list[dict[str, Any]]:
        return [
            record(replace(move, way_back=self.failback([move], has_one_master=True)), author, files, now)
            | dict({} if move.name else of_the_run)
            for move, author, files in entries
        ]

    def add_to_history(self, entries: Entries, of_the_run: Result | None = None) -> str:
        """Append switchovers to the history file. Return an error message, or an empty string on success.

        The entry of the whole run, which names no master, also gets the keys in ``of_the_run``.
        """
        records = self._records(entries, of_the_run or {}, in_utc(time.time()))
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
