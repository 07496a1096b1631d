# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The one way to the files on the nodes' hosts, for a rolling maintenance and for a user's own play.

An action logs in itself, with ``become``, to all hosts at once. Delegated tasks would wait for each host in turn, and
would cost every other run a skipped task.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import base64
import contextlib
import json
import os
import re
import shlex
import tempfile
import threading
import time
import zlib
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ansible import constants
from ansible.plugins import loader

from ...module_utils._host.left_copy import RESUME, SET_ASIDE
from ...module_utils._host.node_files import CHECK_START, COMPARE, JOIN_SAVE_LINES
from .._common.play import play_of
from .._common.results import Result
from .._guard.catalog import COLLECTION
from .._guard.inventory import Inventory
from .._guard.variables import evaluate
from .._records.parser import parse
from .._roles.file_answers import Answer, FileComparison, NodeFile, script_arguments
from .transport import connect, is_mitogen

_FILES = COLLECTION / "roles/window/files"
_SOURCES = (
    *("_model.no_log", "_model.settings_table", "_model.defaults", "_host.secrets", "_host.machine", "_host.processes"),
    *("_host.units", "_host.containers", "_host.launch", "_host.directives", "_host.config", "_host.saved_values"),
    *("_host.pending_or_unsaved", "_host.sentinel_file", "_host.left_copy", "_host.note", "_host.save_lines"),
    *("_host.start_check", "_host.node_files"),
)
"""What the comparison needs of module_utils, each file after those that it imports."""
_SEARCHES = (f"command -v {shlex.quote(name)}" for name in ("python3", *constants.INTERPRETER_PYTHON_FALLBACK))
_ANY_PYTHON = f'"$({" || ".join(_SEARCHES)} || echo /usr/libexec/platform-python)"'
"""Finds a Python that Ansible's discovery would find, without a further command. RHEL 8 has only the last."""
_DISCOVERY_MODES = ("auto", "auto_silent", "auto_legacy", "auto_legacy_silent")
_NEEDS_TERMINAL = re.compile(r"must have a tty|must be run from a terminal|tty is required")
"""How sudo with ``requiretty``, su and doas complain. SSH asks for no terminal when a command has input."""


class HostFiles:
    """Copies, restores and compares the servers' files. No method raises an error for a host that fails.

    Attributes:
        salt: The option ``_salt`` with which topology_info must read the ``running`` values.
        timeouts: How many connection timeouts a host may take for a call. With 0, there is no limit.
        has_written: Whether the script has replaced a file.
    """

    def __init__(self, action: Any, task_vars: Mapping[str, Any], timeouts: int = 0) -> None:
        self._action, self._task_vars, self.timeouts = action, task_vars, timeouts
        self.salt, self.has_written = os.urandom(16).hex(), False
        self._logins: dict[str, tuple[Any, dict[str, Any]]] = {}

    def look(self, files: Sequence[NodeFile], running: Result, writes_note: bool = False) -> list[Answer]:
        """Return what each host shows about its files, and how they differ from what the servers run."""
        answers = self.run_script(dict.fromkeys(files, "look"))
        # A new note would forget the moment at which a killed run has made its copy.
        return self._compared(answers, files, running, writes_note and not any(answer.files.left for answer in answers))

    def copy(self, files: Sequence[NodeFile], running: Result, action: str = "copy") -> list[Answer]:
        """Copy the files, and compare them. The copy of a killed run stays if nobody has changed the file since."""
        answers = self._compared(self.run_script(dict.fromkeys(files, action)), files, running, writes_note=True)
        by_host = {answer.item.host: answer for answer in answers}
        left = (file for file in files if file.host in by_host and file.path in by_host[file.host].files.left)
        verdicts = {file: by_host[file.host].comparison(file).verdict or SET_ASIDE for file in left}
        again = self.run_script({file: verdict for file, verdict in verdicts.items() if verdict != RESUME})
        return list({**by_host, **{answer.item.host: answer for answer in again if answer.failure}}.values())

    def run_script(self, actions: Mapping[NodeFile, str]) -> list[Answer]:
        """Run an action of redis_ha_pending_edits.sh for each file of a node, and return each host's answer."""
        script = (_FILES / "redis_ha_pending_edits.sh").read_bytes()
        arguments = script_arguments(actions)
        results = self._run({host: (f"/bin/sh -s -- {shlex.join(words)}", script) for host, words in arguments.items()})
        answers = [
            parse(Answer, {**results[host], "item": {"host": host, "action": words[0]}})
            for host, words in arguments.items()
        ]
        self.has_written |= any(answer.files.written for answer in answers)
        return answers

    def compare(
        self,
        files: Iterable[NodeFile],
        running: Result,
        writes_note: bool,
        with_leftover_copy: Sequence[NodeFile] = (),
        of_copy: bool = False,
    ) -> dict[str, FileComparison]:
        """Compare each file, or its copy, with what its server runs. Write nothing but the note."""
        return self._ask(COMPARE, files, running, with_leftover_copy, of_copy=of_copy, writes_note=writes_note)

    def check_start(self, files: Iterable[NodeFile], running: Result) -> dict[str, FileComparison]:
        """Let each node's program parse its file. Only ``start_fault`` of the answers counts."""
        return self._ask(CHECK_START, files, running)

    def join_save_lines(self, files: Iterable[NodeFile], running: Result) -> dict[str, FileComparison]:
        """Edit each file, so that the ``save`` lines which a rewrite has split are one again."""
        return self._ask(JOIN_SAVE_LINES, files, running)

    def _ask(
        self,
        action: str,
        files: Iterable[NodeFile],
        running: Result,
        with_leftover_copy: Sequence[NodeFile] = (),
        of_copy: bool = False,
        writes_note: bool = False,
    ) -> dict[str, FileComparison]:
        """Run an action of _host/node_files.py on the host of each file. Return the answers by address."""
        found, questions = {}, dict[str, list[dict[str, Any]]]()
        for file in files:
            found[file.address] = FileComparison("the node has not told its settings", file.is_sentinel)
            if values := running.get(file.address):
                asked = {
                    "address": file.address,
                    "file": file.path,
                    "pid": str(file.pid),
                    "is_sentinel": file.is_sentinel,
                    "action": action,
                    "began_at": file.began_at,
                }
                asked |= {"container": file.in_container.partition(" ")[0], "has_left_copy": file in with_leftover_copy}
                asked |= {"running": values if file.is_sentinel else {**values, "salt": self.salt}}
                questions.setdefault(file.host, []).append({**asked, "of_copy": of_copy, "writes_note": writes_note})
        results = self._run_programs({host: _program(asked) for host, asked in questions.items()})
        for host, result in results.items():
            answers = re.search(r"^compared (.*)", result.get("stdout", ""), re.M)
            # An error of Python could quote a line of the file.
            failed = {
                question["address"]: {"fault": "python3 is missing or has failed"} for question in questions[host]
            }
            for server, fields in (json.loads(answers[1]) if answers else failed).items():
                found[server] = parse(FileComparison, fields, is_sentinel=found[server].is_sentinel)
        return found

    def login(self, host: str) -> tuple[Any, dict[str, Any]]:
        """Return an action that runs on a host with ``become``, and the variables of its task."""
        if host not in self._logins:
            self._logins[host] = self._new_login(host)
        return self._logins[host]

    def _new_login(self, host: str) -> tuple[Any, dict[str, Any]]:
        task = self._action._task.copy(exclude_tasks=True)
        task.delegate_to, task.check_mode = host, False
        own = Inventory(self._task_vars).variables(host, play=play_of(self._action._task), task=self._action._task)
        # Mitogen takes the host's Python from these facts, and stores there the one that it discovers.
        facts = dict(own.get("ansible_facts", {}))
        variables = {**self._task_vars, "ansible_delegated_vars": {host: own}, "ansible_facts": facts}
        connection = connect(task, self._action._templar, variables, self._action._play_context, becomes=True)
        if connection.transport == "local":
            # Otherwise a password for become makes the input a terminal, and the script is never sent.
            connection.set_option("pipelining", True)
        # Not a copy of our action: Mitogen fits each action to its connection, and looks for its ``run`` on the stack.
        action = loader.action_loader.get(
            "script",
            task=task,
            connection=connection,
            play_context=self._action._play_context,
            loader=self._action._loader,
            templar=self._action._templar.copy_with_new_env(available_variables=own),
            shared_loader_obj=self._action._shared_loader_obj,
        )
        return action, variables

    def _compared(
        self, answers: Sequence[Answer], files: Sequence[NodeFile], running: Result, writes_note: bool
    ) -> list[Answer]:
        by_host = {host_answer.item.host: host_answer for host_answer in answers}
        readable = [file for file in files if file.host not in by_host or by_host[file.host].has_seen(file)]
        left = [file for file in readable if file.host in by_host and file.path in by_host[file.host].files.left]
        found = self.compare(readable, running, writes_note, left)
        for host in dict.fromkeys(file.host for file in readable):
            answer = by_host.get(host) or parse(Answer, {"item": {"host": host, "action": "compare"}, "rc": 0})
            by_host[host] = replace(
                answer, comparisons={file.address: found[file.address] for file in readable if file.host == host}
            )
        return list(by_host.values())

    def _run_programs(self, programs: Mapping[str, bytes]) -> dict[str, Result]:
        """Run a Python program on each host, and return the results."""

        def run(pythons: Mapping[str, str]) -> dict[str, Result]:
            # With -I, Python imports nothing from the folder of the login.
            commands = {host: (f"{python} -I -", programs[host]) for host, python in pythons.items()}
            return self._run(commands, is_secret=True)

        pythons = {host: self._python_of(host) for host in programs}
        results = run(pythons)
        # Ansible's Python may be too old for the program, or be missing in a play that runs no module on the host.
        failed = [host for host, result in results.items() if result.get("rc") and pythons[host] != _ANY_PYTHON]
        return {**results, **run(dict.fromkeys(failed, _ANY_PYTHON))}

    def _python_of(self, host: str) -> str:
        """Return the command with which Ansible starts Python on a host, or else one that searches for it."""
        try:
            action, variables = self.login(host)
            own = variables["ansible_delegated_vars"][host]
            python = evaluate(action._templar, own.get("ansible_python_interpreter")) or constants.INTERPRETER_PYTHON
        except Exception:  # noqa: BLE001 - a login that fails is reported by the command that needs it
            return _ANY_PYTHON
        if python in _DISCOVERY_MODES:
            python = variables["ansible_facts"].get("discovered_interpreter_python")
        # It is not quoted, because older versions of Ansible allow arguments, as in `/usr/bin/env python3`.
        return str(python or _ANY_PYTHON)

    def _run(self, commands: Mapping[str, tuple[str, bytes]], is_secret: bool = False) -> dict[str, Result]:
        """Run a command with its input on each host, and return the results."""
        results: dict[str, Result] = {}
        waits = []
        for host, (command, data) in commands.items():
            try:
                action, variables = self.login(host)
            except Exception as error:  # noqa: BLE001 - connection plugins raise what they like
                results[host] = _failure(error)
                continue
            # A terminal echoes the input, and SSH shows all output with -vvv.
            action._connection._play_context.no_log = is_secret or action._task.no_log
            arguments = (action, variables, command, data, results, host)
            if is_mitogen(action._connection):
                # Mitogen serves one connection of a worker at a time, and stops when the thread that has opened it
                # ends. So its own timeouts apply here. A closed connection opens again at its next use.
                _close(self._action._connection)
                _execute(*arguments)
                _close(action._connection)
                continue
            is_ssh = action._connection.transport == "ssh"
            timeout_s = float(action._connection.get_option("timeout") if is_ssh else action._play_context.timeout)
            # A login cannot be cancelled, and a ThreadPoolExecutor would wait for it when the process ends.
            thread = threading.Thread(target=_execute, args=arguments, daemon=True)
            thread.start()
            waits.append((thread, time.monotonic() + self.timeouts * timeout_s))
        for thread, deadline_s in waits:
            thread.join(max(0.0, deadline_s - time.monotonic()) if self.timeouts else None)
        return {host: results.get(host, {"msg": "the host did not answer in time"}) for host in commands}


def _close(connection: Any) -> None:
    # A host that fails must not stop a switchover.
    with contextlib.suppress(Exception):
        connection.close()


def _execute(
    action: Any, variables: dict[str, Any], command: str, data: bytes, results: dict[str, Result], host: str
) -> None:
    try:
        if action._connection.has_pipelining:
            results[host] = _run_piped(action, command, data)
        else:
            results[host] = _run_as_script(action, variables, command, data)
    except Exception as error:  # noqa: BLE001 - connection plugins raise what they like, and none may stop a switchover
        results[host] = _failure(error)


def _run_piped(action: Any, command: str, data: bytes) -> Result:
    # With ssh -tt, the input is a terminal. It has no end, and the shell would mix its prompts into the answer.
    connection = action._connection
    try:
        done = action._low_level_execute_command(f"head -c {len(data)} | {command}", in_data=data)
    except Exception as error:  # noqa: BLE001 - the complaint about a missing terminal may come as any error
        done = _failure(error)
    arguments = (connection.get_option("ssh_extra_args") or "") if connection.transport == "ssh" else "-tt"
    if "-tt" not in arguments and _NEEDS_TERMINAL.search(f"{done.get('stderr')} {done.get('msg')}"):
        connection.set_option("ssh_extra_args", f"{arguments} -tt")
        return _run_piped(action, command, data)
    echoed = set(data.decode().splitlines())
    return {**done, "stdout": "\n".join(line for line in done.get("stdout", "").splitlines() if line not in echoed)}


def _run_as_script(action: Any, variables: dict[str, Any], command: str, data: bytes) -> Result:
    """Send a command and its input as a file, for a connection that does not pipe: paramiko, aws_ssm or Mitogen's.

    The input may have a salt and hashes, so it cannot go on the command line. The file deletes itself first, because
    Ansible leaves it behind if the run is killed, or with ``keep_remote_files``.
    """
    task, environment = action._task, action._task.environment
    with tempfile.NamedTemporaryFile(dir=constants.DEFAULT_LOCAL_TMP) as script:
        script.write(f"rm -f \"$0\" 2>/dev/null\n{command} <<'END_OF_INPUT'\n".encode() + data + b"END_OF_INPUT\n")
        script.flush()
        # Ansible's temporary folder may be mounted noexec.
        task.args = {"_raw_params": shlex.quote(script.name), "executable": "/bin/sh"}
        # The play's environment may have the servers' password, which the host's list of processes would show.
        task.environment = []
        try:
            done = action.run(task_vars=variables)
        finally:
            task.environment = environment
    if "rc" not in done:
        return {"msg": done.get("msg")}
    return {key: done[key] for key in ("rc", "stdout", "stderr")}


def _failure(error: Exception) -> dict[str, Any]:
    return {"msg": str(error).strip().rpartition("\n")[2][-300:]}


def _program(questions: Sequence[Result]) -> bytes:
    """Return the program that answers these questions. Its lines are short enough for a terminal."""
    paths = {
        f"redis_ha.{module}": COLLECTION / "plugins/module_utils" / f"{module.replace('.', '/')}.py"
        for module in _SOURCES
    }
    given = {"sources": [(name, path.read_text("utf-8")) for name, path in paths.items()], "questions": questions}
    packed = base64.encodebytes(zlib.compress(json.dumps(given).encode()))
    return (_FILES / "redis_ha_compare.py").read_bytes() + b'main("""\n' + packed + b'""")\n'
