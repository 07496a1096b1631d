# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Keeps the nodes' redis.conf across a switchover, in a user's play that runs on the nodes' hosts.

The action of the switchover logs in itself, to all hosts at once and with one time limit. Delegated tasks would wait for
each host in turn, and would cost every other run a skipped task.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import contextlib
import copy
import hashlib
import os
import threading
import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any, Callable

from ansible import constants

from ...module_utils._input.secrets import printable
from .._common.dns import look_up
from .._common.host_match import host_of
from .._common.play import play_of, run_age_s
from .._guard.catalog import COLLECTION
from .._guard.inventory import CONTROLLER, Inventory
from .._records.health import MasterView
from .._records.parser import parse
from .._roles.pending_edits import Answer, NodeFile, script_calls
from .._roles.rolling.edits import find_mounts
from .._roles.rolling.groups import read_groups
from .._roles.rolling.inventory import hosts_found_indirectly
from .._roles.rolling.look import Look
from .beyond_limit import addresses_of
from .live import LiveAction
from .transport import connect

_ROLES = ("failover", "drain", "move_back")
_SCRIPT = COLLECTION / "roles/window/files/redis_ha_pending_edits.sh"
_PATIENCE_AFTERWARDS = 3
"""How many connection timeouts the restoring may take. It holds up no switchover, and the play may restart the node next."""


class OwnFilesAction(LiveAction):
    """Copies the files of the nodes on the play's hosts before a switchover, and puts them back afterwards."""

    def is_in_own_play(self, task_vars: Mapping[str, Any]) -> bool:
        """Return whether a role is to move masters in a user's play that has other hosts than the controller."""
        return (
            task_vars.get("role_name") in _ROLES
            and "redis_ha_playbook" not in task_vars
            and not self._task.check_mode
            and task_vars["ansible_play_hosts_all"] != [CONTROLLER]
            and self._is_collection_task()
        )

    def has_left_copies(self, task_vars: Mapping[str, Any]) -> bool:
        """Return whether a run from this controller was killed while it had copies on a host of the play."""
        left = {note.name.partition("_")[0] for note in _notes().glob("*")}
        return bool(left) and not left.isdisjoint(map(_digest, task_vars["ansible_play_hosts"]))

    def files_of(
        self, masters: Mapping[str, Any], moving: Iterable[str], task_vars: Mapping[str, Any]
    ) -> list[NodeFile]:
        """Return the files on the play's hosts that ``moving`` masters will rewrite, or of which a copy was left.

        ``masters`` is that key of ``topology_info``. An outage is not prolonged for the files.
        """
        views = {name: parse(MasterView, it) for name, it in masters.items()}
        nodes = [
            (name, node)
            for name, view in views.items()
            if not is_down(view)
            for node in view.nodes
            if node.config_file and node.process_id and not node.foreign
        ]
        inventory = Inventory(task_vars)
        # Of several names of one machine, one that the play has not lost comes first.
        names = dict.fromkeys([*task_vars["ansible_play_hosts"], *task_vars["ansible_play_hosts_all"]])
        hosts: Mapping[str, Sequence[str]] = {it: addresses_of(inventory, it, self._templar) for it in names}
        if not all(host_of(node.address, hosts) for _name, node in nodes):
            groups, address_map = read_groups(views, hosts), self._task.args.get("address_map")
            hosts = {**hosts, **hosts_found_indirectly(groups, hosts, (), address_map, look_up)}
        files = (
            (name, NodeFile(host_of(it.address, hosts), it.config_file, it.process_id, address=it.address))
            for name, it in nodes
        )
        return [file for name, file in files if file.host and (name in moving or os.access(_note_of(file), os.F_OK))]

    @contextlib.contextmanager
    def keeping(self, files: Sequence[NodeFile], task_vars: dict[str, Any]) -> Iterator[None]:
        """Keep the edits, owner and mode of these files across the block. A file that cannot be kept gets a warning."""
        for file in files:
            with contextlib.suppress(OSError):
                _notes().mkdir(0o700, exist_ok=True)
                _note_of(file).touch()
        kept: dict[str, list[NodeFile]] = {"put_back_mode": [], "put_back_edits": []}
        for file, answer in self._copy(files, task_vars).items():
            if answer.failure or file.path in answer.files.unreachable:
                why = answer.failure or "it may be in a container's image, or another user's"
                self._warn(file.host, f"a switchover may erase the pending edits, owner and mode of {file.path}: {why}")
            if file.path not in answer.files.copied:
                _forget(file)
            else:
                kept["put_back_mode" if file.path in answer.files.unedited else "put_back_edits"].append(file)
        try:
            yield
        except Exception:
            # Not after Ctrl-C: the module may still be changing roles, so the copies wait for the next run.
            self._put_back(kept, task_vars)
            raise
        self._put_back(kept, task_vars)

    def _copy(self, files: Sequence[NodeFile], task_vars: dict[str, Any]) -> dict[NodeFile, Answer]:
        """Copy the files, and return each with its host's answer. A file in a container is returned with its mount."""
        answers = self._run_script({"keep": files}, task_vars, 1)
        missing = [it for it in files if it.path in answers[it.host].files.unreachable]
        mounted: dict[NodeFile, NodeFile] = {}
        for host in dict.fromkeys(it.host for it in missing):
            with _noting_failure({}, host):
                mounted |= self._in_mounts([it for it in missing if it.host == host], task_vars)
        again = self._run_script({"keep": list(mounted.values())}, task_vars, 1)
        return {mounted.get(it, it): (again if it in mounted else answers)[it.host] for it in files}

    def _in_mounts(self, files: Sequence[NodeFile], task_vars: dict[str, Any]) -> dict[NodeFile, NodeFile]:
        """Ask a host that has just answered where it has those of its ``files`` that containers have mounted."""
        action, variables = self._login(files[0].host, task_vars)
        asked = {"look": {"pids": [str(it.pid) for it in files]}}
        try:
            facts = action._execute_module("redis_ha.sentinel.ask_host", asked, task_vars=variables).get("facts")
        finally:
            action.cleanup(force=True)
        servers = [{"address": it.address, "pid": it.pid, "config_file": it.path} for it in files]
        mounts = find_mounts([parse(Look, {"servers": servers, "facts": facts})])
        found = ((it, mounts[it.address]) for it in files if it.address in mounts)
        return {it: replace(it, path=mount.file, in_container=mount.in_container) for it, mount in found}

    def _put_back(self, kept: Mapping[str, Sequence[NodeFile]], task_vars: dict[str, Any]) -> None:
        for host, answer in self._run_script(kept, task_vars, _PATIENCE_AFTERWARDS).items():
            files = [file for them in kept.values() for file in them if file.host == host]
            if answer.rc is None:
                paths = ", ".join(file.path for file in files)
                self._warn(host, f"the next run will restore the pending edits of {paths}: {answer.failure}")
                continue
            if answer.failure:
                self._warn(host, answer.failure)
            for file in files:
                _forget(file)

    def _warn(self, host: str, text: str) -> None:
        self._display.warning(printable(f"On {host}, {text}"))

    def _run_script(
        self, by_action: Mapping[str, Sequence[NodeFile]], task_vars: dict[str, Any], timeouts: int
    ) -> dict[str, Answer]:
        """Run the script's actions on all their hosts at once, and return each host's answer. Raise nothing."""
        arguments: dict[str, list[str]] = {}
        for call in (call for action, files in by_action.items() for call in script_calls(action, files)):
            arguments.setdefault(call["host"], []).append(call["arguments"])
        results: dict[str, dict[str, Any]] = {}
        waits = []
        for host, calls in arguments.items():
            with _noting_failure(results, host):
                if host not in task_vars["ansible_play_hosts"]:
                    raise ConnectionError("the host has failed earlier in the play")
                action = self._login(host, task_vars)[0]
                is_ssh, execute = action._connection.transport == "ssh", action._low_level_execute_command
                timeout_s = float(action._connection.get_option("timeout") if is_ssh else self._play_context.timeout)
                # A login cannot be cancelled, and a ThreadPoolExecutor would wait for it when the process ends.
                thread = threading.Thread(target=_run_calls, args=(execute, calls, results, host), daemon=True)
                thread.start()
                waits.append((thread, time.monotonic() + timeouts * timeout_s))
        for thread, deadline_s in waits:
            thread.join(max(0.0, deadline_s - time.monotonic()))
        return {
            host: parse(Answer, results.get(host, {"msg": "the host did not answer in time"})) for host in arguments
        }

    def _login(self, host: str, task_vars: dict[str, Any]) -> tuple[Any, dict[str, Any]]:
        """Return a copy of this action that runs on a host with ``become``, and the variables of its task."""
        action = copy.copy(self)
        action._task = task = self._task.copy()
        task.delegate_to = host
        own = Inventory(task_vars).variables(host, play=play_of(self._task), task=self._task)
        variables = {**task_vars, "ansible_delegated_vars": {host: own}}
        action._connection = connect(task, self._templar, variables, self._play_context, becomes=True)
        if action._connection.transport == "local":
            # Otherwise a password for become makes the input a terminal, and the script is never sent.
            action._connection.set_option("pipelining", True)
        return action, variables


def is_down(view: MasterView) -> bool:
    """Return whether the node that the Sentinels report as the master has not answered."""
    return any(node.address == view.master and not node.run_id for node in view.nodes)


def _run_calls(
    execute: Callable[..., Any], calls: Sequence[str], results: dict[str, dict[str, Any]], host: str
) -> None:
    with _noting_failure(results, host):
        script = _SCRIPT.read_bytes()
        # With ssh -tt, the input is a terminal. It has no end, and the shell would mix its prompts into the answer.
        shell = f"head -c {len(script)} | RUN_AGE_S={run_age_s()} /bin/sh -s --"
        done = [execute(f"{shell} {it}", in_data=script) for it in calls]
        said = {stream: "".join(it[stream] for it in done) for stream in ("stdout", "stderr")}
        results[host] = {"rc": max(abs(it["rc"]) for it in done), **said}


@contextlib.contextmanager
def _noting_failure(results: dict[str, dict[str, Any]], host: str) -> Iterator[None]:
    try:
        yield
    except Exception as error:  # noqa: BLE001 - connection plugins raise what they like, and none may stop a switchover
        results[host] = {"msg": str(error).strip().rpartition("\n")[2][-300:]}


def _notes() -> Path:
    """Return the folder with an empty file for each copy, so that a rerun which moves nothing knows where to log in."""
    return Path(constants.ANSIBLE_HOME, "redis_ha_copies")


def _note_of(file: NodeFile) -> Path:
    reported = file.in_container.partition(" ")[2] or file.path
    return _notes() / f"{_digest(file.host)}_{_digest(reported)}"


def _forget(file: NodeFile) -> None:
    with contextlib.suppress(OSError):
        _note_of(file).unlink()


def _digest(text: str) -> str:
    return hashlib.sha256(text.encode(errors="replace")).hexdigest()[:16]
