# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Keeps the nodes' redis.conf across a switchover or a cordon, in a user's play that runs on the nodes' hosts.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import contextlib
import hashlib
import os
import socket
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

from ansible import constants

from ...module_utils._input.secrets import printable
from ...module_utils._model.abridged import abridged, grouped
from .._common.dns import look_up
from .._common.host_match import host_of, host_part
from .._common.results import Result
from .._guard.inventory import CONTROLLER, Inventory
from .._records.health import MasterView, NodeRow
from .._records.parser import parse
from .._roles.difference_text import only_in_memory
from .._roles.file_answers import Answer, FileComparison, NodeFile
from .._roles.rolling.groups import read_groups
from .._roles.rolling.inventory import hosts_found_indirectly
from .._roles.rolling.look import Look
from .._roles.rolling.reachable_files import find_mounts
from .beyond_limit import addresses_of, hosts_of
from .host_files import HostFiles

_ROLES = ("failover", "drain", "move_back", "cordon")
_PATIENCE_AFTERWARDS = 3
"""How many connection timeouts the restoring may take.

Restoring holds up no switchover, and the play may restart the node next.
"""


class OwnFiles:
    """Copies the files of the nodes on the play's hosts before a task rewrites them, and puts them back afterwards."""

    def __init__(self, action: Any, task_vars: dict[str, Any]) -> None:
        self._action, self._task_vars, self._hosts = action, task_vars, HostFiles(action, task_vars, timeouts=1)
        self._warnings: list[tuple[str, str]] = []

    def is_in_own_play(self) -> bool:
        """Return whether a role is to change nodes in a user's play that has other hosts than the controller."""
        return (
            self._task_vars.get("role_name") in _ROLES
            and "redis_ha_playbook" not in self._task_vars
            and not self._action._task.check_mode
            and self._task_vars["ansible_play_hosts_all"] != [CONTROLLER]
            and self._action.is_collection_task()
        )

    def has_left_copies(self) -> bool:
        """Return whether a run from this controller was killed while it had copies on a host of the play."""
        left = {mark.name.partition("_")[0] for mark in _marks().glob("*")}
        return bool(left) and not left.isdisjoint(map(_digest, self._task_vars["ansible_play_hosts"]))

    @contextlib.contextmanager
    def around(self, changing: Collection[str] | None) -> Iterator[None]:
        """Keep the files across a block that changes some masters or nodes.

        ``changing`` has their names or addresses. It is ``None`` in an outage, which is not prolonged for the files.
        """
        topology = {}
        if changing is not None and (changing or self.has_left_copies()):
            options = {**self._action.deployment_options, "_salt": self._hosts.salt}
            topology = self._action.run_with_options(options, "redis_ha.sentinel.topology_info", self._task_vars)
        with self.keeping(
            self._files_of(topology.get("masters") or {}, changing or ()), topology.get("_running") or {}
        ):
            yield

    def _files_of(self, masters: Mapping[str, Any], changing: Collection[str]) -> list[NodeFile]:
        """Return the files on the play's hosts that will be rewritten, or of which a copy was left."""
        views = {name: view for name, master in masters.items() if not is_down(view := parse(MasterView, master))}
        rows = ((name, node) for name, view in views.items() for node in view.nodes)
        nodes = {
            node.address: (name, node)
            for name, node in rows
            if node.config_file and node.process_id and not node.foreign
        }
        rewritten = [address for address, (name, _node) in nodes.items() if name in changing or address in changing]
        hosts = self._hosts_of(views, [node for _name, node in nodes.values()]) if nodes else {}
        files = [
            NodeFile(hosts[at], node.config_file, node.process_id, address=at) for at, (_name, node) in nodes.items()
        ]
        files = [file for file in files if file.host and (file.address in rewritten or _has_leftover_copy(file))]
        files = [file for file in files if self._is_at_its_node(file)]
        if any(hosts.values()) and (others := set(rewritten) - {file.address for file in files}):
            named = hosts_of(others, self._task_vars["ansible_play_hosts_all"], self._task_vars, self._action._templar)
            where = abridged(sorted({named.get(address, address) for address in others}))
            self._warnings.append((where, "the play does not log in, so any pending edits of redis.conf are erased"))
        return files

    def _hosts_of(self, views: Mapping[str, MasterView], nodes: Sequence[NodeRow]) -> dict[str, str]:
        """Return the host of the play for each node's address; empty if it has none."""
        inventory, variables = Inventory(self._task_vars), self._task_vars
        # Of several names of one machine, one that the play has not lost comes first.
        names = dict.fromkeys([*variables["ansible_play_hosts"], *variables["ansible_play_hosts_all"]])
        hosts: Mapping[str, Sequence[str]] = {
            host: addresses_of(inventory, host, self._action._templar) for host in names
        }
        if not all(host_of(node.address, hosts) for node in nodes):
            groups, address_map = read_groups(views, hosts), self._action._task.args.get("address_map")
            hosts = {**hosts, **hosts_found_indirectly(groups, hosts, (), address_map, look_up)}
        return {node.address: host_of(node.address, hosts) for node in nodes}

    def _is_at_its_node(self, file: NodeFile) -> bool:
        """Return whether a login leads to a node's machine. A local connection does if the controller has the node's address."""
        with contextlib.suppress(Exception):
            if self._hosts.login(file.host)[0]._connection.transport == "local":
                return _is_own_address(host_part(file.address))
        return True

    @contextlib.contextmanager
    def keeping(self, files: Sequence[NodeFile], running: Result) -> Iterator[None]:
        """Keep the edits, owner and mode of these files across the block. A file that cannot be kept gets a warning."""
        for file in files:
            with contextlib.suppress(OSError):
                _marks().mkdir(0o700, exist_ok=True)
                _mark_of(file).touch()
        kept: dict[NodeFile, Answer] = {}
        for file, answer in self._copy(files, running).items():
            if answer.failure or file.path in answer.files.unreachable:
                why = answer.failure or "it may be in a container's image, or another user's"
                self._warnings.append(
                    (file.host, f"a switchover may erase the pending edits, owner and mode of {file.path}: {why}")
                )
            if file.path in answer.files.copied:
                kept[file] = answer
            else:
                _forget(file)
        self._warn()
        try:
            yield
        except Exception:
            # Not after Ctrl-C: the module may still be changing roles, so the copies wait for the next run.
            self._put_back(kept, running)
            raise
        self._put_back(kept, running)

    def _copy(self, files: Sequence[NodeFile], running: Result) -> dict[NodeFile, Answer]:
        """Copy the files, and return each with its host's answer. A file in a container is returned with its mount."""
        lost = parse(Answer, {"msg": "the host has failed earlier in the play"})
        reached = [file for file in files if file.host in self._task_vars["ansible_play_hosts"]]
        answers = {file.host: lost for file in files} | {
            answer.item.host: answer for answer in self._hosts.copy(reached, running, "keep")
        }
        missing = [file for file in files if file.path in answers[file.host].files.unreachable]
        mounted: dict[NodeFile, NodeFile] = {}
        for host in dict.fromkeys(file.host for file in missing):
            with contextlib.suppress(Exception):
                mounted |= self._in_mounts([file for file in missing if file.host == host])
        again = {file.item.host: file for file in self._hosts.copy(list(mounted.values()), running, "keep")}
        return {mounted.get(file, file): (again if file in mounted else answers)[file.host] for file in files}

    def _in_mounts(self, files: Sequence[NodeFile]) -> dict[NodeFile, NodeFile]:
        """Ask a host that has just answered where it has those of its ``files`` that containers have mounted."""
        action, variables = self._hosts.login(files[0].host)
        asked = {"look": {"pids": [str(file.pid) for file in files]}}
        try:
            facts = action._execute_module("redis_ha.sentinel.ask_host", asked, task_vars=variables).get("facts")
        finally:
            action.cleanup(force=True)
            # Mitogen serves one connection at a time.
            action._connection.close()
        servers = [{"address": file.address, "pid": file.pid, "config_file": file.path} for file in files]
        mounts = find_mounts([parse(Look, {"servers": servers, "facts": facts})])
        found = ((file, mounts[file.address]) for file in files if file.address in mounts)
        return {file: replace(file, path=mount.file, in_container=mount.in_container) for file, mount in found}

    def _put_back(self, kept: Mapping[NodeFile, Answer], running: Result) -> None:
        """Leave the rewrite of each file that had no pending edit, restore the others, and name what stays unsaved."""
        self._hosts.timeouts = _PATIENCE_AFTERWARDS
        comparisons = {file.address: answer.comparison(file) for file, answer in kept.items()}
        old = [file for file, answer in kept.items() if file.path in answer.files.unedited]

        def is_unedited(file: NodeFile) -> bool:
            return file in old or comparisons[file.address].is_unedited

        def is_compared(file: NodeFile) -> bool:
            return not comparisons[file.address].fault

        # Only the rewritten file shows which of the node's values are not the defaults.
        doubted = (file for file in kept if not is_unedited(file) and is_compared(file))
        comparisons.update(self._hosts.compare(doubted, running, True, of_copy=True))
        unedited = list(filter(is_unedited, kept))
        answers = self._hosts.run_script({file: "put_back_mode" if file in unedited else "put_back" for file in kept})
        lost = {answer.item.host for answer in answers if answer.rc is None}
        # The note must follow the rewrite, which has saved what was unsaved.
        rewritten = [file for file in unedited if file.host not in lost and is_compared(file)]
        comparisons.update(self._hosts.compare(rewritten, running, True))
        for answer in answers:
            if answer.failure and answer.item.host not in lost:
                self._warnings.append((answer.item.host, answer.failure))
        failures = {answer.item.host: answer.failure for answer in answers}
        for file in kept:
            if file.host in lost:
                warning = f"the next run will restore the pending edits of {file.path}: {failures[file.host]}"
                self._warnings.append((file.host, warning))
            else:
                self._finish(file, failures[file.host], file in unedited, comparisons[file.address])
        self._warn()

    def _finish(self, file: NodeFile, failure: str, is_unedited: bool, comparison: FileComparison) -> None:
        """Forget the copy of a file unless its host has reported a ``failure``, and name what stays unsaved."""
        if not failure:
            _forget(file)
        if is_unedited and comparison.fault:
            return
        self._warnings += [(file.host, warning) for warning in only_in_memory(file.path, comparison)]

    def _warn(self) -> None:
        for text, hosts in grouped(self._warnings).items():
            self._action._display.warning(printable(f"On {abridged(dict.fromkeys(hosts))}, {text}"))
        self._warnings.clear()


def is_down(view: MasterView) -> bool:
    """Return whether the node that the Sentinels report as the master has not answered."""
    return any(node.address == view.master and not node.run_id for node in view.nodes)


def _is_own_address(host: str) -> bool:
    try:
        family, kind, _protocol, _name, address = socket.getaddrinfo(host, 0, type=socket.SOCK_STREAM)[0]
        with socket.socket(family, kind) as probe:
            probe.bind(address)
    except OSError:
        return False
    return True


def _marks() -> Path:
    """Return the folder with an empty file for each copy, so that a rerun which moves nothing knows where to log in."""
    return Path(constants.ANSIBLE_HOME, "redis_ha_copies")


def _has_leftover_copy(file: NodeFile) -> bool:
    return os.access(_mark_of(file), os.F_OK)


def _mark_of(file: NodeFile) -> Path:
    reported = file.in_container.partition(" ")[2] or file.path
    return _marks() / f"{_digest(file.host)}_{_digest(reported)}"


def _forget(file: NodeFile) -> None:
    with contextlib.suppress(OSError):
        _mark_of(file).unlink()


def _digest(text: str) -> str:
    return hashlib.sha256(text.encode(errors="replace")).hexdigest()[:16]
