# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The steps of a rolling maintenance that run on the host itself, with its own variables and login.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import functools
import os
import time
import zlib
from collections.abc import Mapping, Sequence
from dataclasses import asdict, replace
from pathlib import Path
from typing import Any

from ansible import context
from ansible.errors import AnsibleConnectionFailure, AnsibleError

from ...module_utils._client.clock import Clock
from ...module_utils._client.polling import polling_loop
from .._common.results import Result
from .._common.text import listed
from .._guard.catalog import COLLECTION
from .._guard.main import Asked, GuardError, admit
from .._guard.names import NO_CONTACT
from .._guard.resolver import OptionError
from .._guard.variables import Variables
from .._records.parser import parse
from .._roles import task_files
from .._roles.kinds import READY_MADE, kind_of
from .._roles.rolling import held, packages, why
from .._roles.rolling.containers import in_words, is_container
from .._roles.rolling.look import (
    DEFAULT_SERVICES,
    Fault,
    Look,
    containers_left_at_boot,
    dependents_of,
    disabled_units,
    needs_reload,
    questions,
    restarted_since,
    services_now,
)
from .._roles.rolling.restart import Restart, reload_failure, restart_unit
from .._roles.window import failure_of
from .task_variables import digest, given_to_tasks
from .window import WindowAction

_ASK_HOST = "redis_ha.sentinel.ask_host"
_LOOK_AGAIN_S = 5.0
_HOOKS = ("before_tasks", "maintenance_tasks", "after_tasks", "failure_tasks")


class OwnHostAction(WindowAction):
    """Asks the host of the task, and restarts its servers."""

    @functools.cached_property
    def _own(self) -> Variables:
        return Variables(self._templar, self.variables, self._task)

    @functools.cached_property
    def start(self) -> Result:
        """The options of the whole run, and the moment at which it began."""
        return dict(self.value_of("__rolling_start"))

    def look(self) -> dict[str, Any]:
        """Return the fields of a ``Look``: what the host's variables say, and what the host has."""
        settings = self._settings()
        answer = self._ask_host(settings, parse(Look, {}))
        if self.start["is_maintained"]:
            answer |= self._look_first(settings, parse(Look, {**settings, **answer}))
        return {
            **settings,
            **answer,
            "is_local": self._connection.transport == "local",
            "is_job": bool(self.awx_variable("job_id")),
        }

    def _look_first(self, settings: Mapping[str, Any], look: Look) -> dict[str, Any]:
        """Return the fields of a ``Look`` that tell whether the host is as the run is to leave it."""
        if look.maintenance in ("", *READY_MADE):
            return {}
        return {"digest": digest(given_to_tasks(self._own, self._templar, settings["task_file"]), self.start["digest"])}

    def restart(self) -> dict[str, Any]:
        """Restart the host's services, apart from those that have restarted on the new programs during the upgrade."""
        look, host = parse(Look, self._look_again()), self.variables["inventory_hostname"]
        if failure := failure_to_ask(look) or _lost_sight(self._planned, look):
            return failure
        before = parse(Look, self.variables.get("__rolling_upgrade") if look.kind.installs else {})
        old_versions = {**before.facts.installed, **self.value_of("__rolling_old_versions")}
        self.terminal.show_lines(packages.installed_line(host, old_versions, look))
        new = restarted_since(before, look)
        services = [
            service
            for service in services_now(self._planned, look)
            if service not in new or service in look.facts.outdated
        ]
        # The run stops a server in a container itself, so it must know beforehand that the unit can start it again.
        owners = [container.unit for container in look.containers.values() if container.unit in services]
        if needs_reload(look, services) and (cause := self._reload(*owners)):
            return {"failed": True, "msg": f"{cause} No server was stopped."}
        units = look.facts.units_of_servers
        # Those that run now were not stopped by the user's tasks.
        dependents = (*self.value_of("__rolling_old_dependents"), *dependents_of(look, services))
        told = Restart(str(self.start["began_s"]), False, {}, {}, tuple(dict.fromkeys(dependents)))
        # Ansible prints every key of a failed result.
        for_resuming = {"run_began_s": told.run_began_s, "dependents": told.dependents} if dependents else {}
        for name in services:
            self.terminal.show(f"{host}: restarts {in_words(name)}")
            # A restart spreads to the units that are part of the service, but systemctl does not wait for those.
            awaited = units if name == services[-1] else []
            if cause := self._restart(name, look, awaited, name in new):
                return {"failed": True, "msg": cause, **for_resuming}
        if cause := next(filter(None, map(self._start, told.dependents)), ""):
            return {"failed": True, "msg": f"{cause}. That unit depends on a restarted one", **for_resuming}
        told = Restart(told.run_began_s, look.has_default_services, old_versions, look.facts.installed, told.dependents)
        return {"changed": bool(services), **asdict(told)}

    def start_servers(self) -> dict[str, Any]:
        """After a reboot, start the servers that the boot has left out. The wait for them judges the result."""
        host, look = self.variables["inventory_hostname"], self._planned
        services = [*disabled_units(look), *containers_left_at_boot(look)]
        for name in services:
            self.terminal.show(f"{host}: starts {in_words(name)}")
            # Something that the plan cannot see, such as a job of cron, may still start the server.
            if cause := self._start(name):
                self.terminal.show(f"Warning: On {host}, {cause}.")
        return {"changed": bool(services)}

    def images(self) -> dict[str, Any]:
        """Return the image of each server in a container, under the run's start, because the result outlives the run."""
        return {str(self.start["began_s"]): parse(Look, self._ask_host({}, self._planned)).images}

    def await_start(self, down_since_s: float) -> dict[str, Any]:
        """Wait while systemd is starting a server of the host, and return the fields of a ``Why``."""
        is_told = False
        for _waited_s in polling_loop(Clock(), _LOOK_AGAIN_S, self.options["stall_timeout"]):
            found = self._why(down_since_s)
            # If the run stops now, its last message has the causes.
            if found.causes and not (is_told or found.given_up):
                self.terminal.show("\n".join(found.causes))
                is_told = True
            if found.given_up or not found.is_starting:
                break
        return asdict(found)

    def explain(self, down_since_s: float, nodes: Sequence[held.Held]) -> dict[str, Any]:
        """Copy the data of the host's held ``nodes``, and return the fields of a ``Why``.

        It has no cause unless the run has stopped while its servers were away.
        """
        # systemd tries a few times within a second or two before it gives up.
        for _waited_s in polling_loop(Clock(), 1.0, _LOOK_AGAIN_S):
            if not (found := self._why(down_since_s)).is_starting:
                break
        return asdict(replace(found, held=tuple(filter(None, map(self._keep_dump, nodes)))))

    def _keep_dump(self, node: held.Held) -> held.Held | None:
        if not (self._planned.has_answered and (asked := held.question(self._planned, node))):
            return None
        kept = self._run_on_host(_ASK_HOST, {"keep": asked}, "kept").get("kept", {})
        copy = f"{self.variables['inventory_hostname']}:{kept['copy']}" if "copy" in kept else ""
        return replace(node, copy=copy, fault=kept.get("fault", "")) if kept else None

    def _why(self, down_since_s: float) -> why.Why:
        look, answer = self._planned, {}
        # A host that the plan could not log in to is left alone.
        if down_since_s and look.has_answered:
            answer = self._run_on_host(_ASK_HOST, {"why": why.question(look, time.time() - down_since_s)}, "seen")
        found = why.read_why(look, answer.get("seen", ()), str(self.start["began_s"]))
        return replace(found, causes=tuple(self.mask(list(found.causes))))

    @property
    def _planned(self) -> Look:
        return parse(Look, self.variables.get("__rolling_host"))

    def _look_again(self) -> dict[str, Any]:
        """Return the fields of a ``Look``. The user's tasks may have changed the host since the plan."""
        settings = {"maintenance": self.options["maintenance_tasks"], **self._lists(self.options["maintenance_tasks"])}
        return {**settings, **(self._ask_host(settings, self._planned) if parse(Look, settings).needs_host else {})}

    def _restart(self, name: str, look: Look, awaited: Sequence[str], is_new: bool) -> str:
        """Restart a unit, a container or another service, and return why that has failed; empty if it has not."""
        if not (look.facts.systemd or is_container(name)):
            return self._restart_service(name)

        def run(target: str, pid: str, *actions: str) -> str:
            def call(action: str) -> str:
                return self._run_script(action, target, pid, *awaited)

            limit_s = self.options["timeout"]
            return restart_unit(in_words(name), limit_s, call, self.terminal.show, time.monotonic, is_new, actions)

        main = look.facts.main.get(name, "")
        # A unit may run the containers of several servers, as with Compose. The nodes come first.
        if containers := [
            container for container in look.containers.values() if container.service == look.unit_of(name)
        ]:
            stops = (run(container.container, container.server_pid, "stop", "stopping") for container in containers)
            cause = next(filter(None, stops), "")
            return cause or run(name, main if containers[0].unit else containers[0].pid, "start", "wait")
        return run(name, main, "start" if is_container(name) else "restart", "wait")

    def _start(self, unit: str) -> str:
        """Start a unit or container, unless it runs. Return why that has failed; empty if it has not."""

        def call(action: str) -> str:
            # The script only starts a unit whose main process is not the given one.
            return self._run_script("start" if is_container(unit) else action, unit, "none")

        return restart_unit(in_words(unit), self.options["timeout"], call, self.terminal.show, time.monotonic).rstrip(
            ". "
        )

    def _restart_service(self, name: str) -> str:
        result = self.run_action("ansible.legacy.service", {"name": name, "state": "restarted"})
        return failure_of(result) if result.get("failed") else ""

    def run_action(
        self, name: str, arguments: Result, environment: Result | None = None, is_trial: bool = False, **attributes: Any
    ) -> dict[str, Any]:
        """Run another action plugin in place of this task, and return its result even if it fails."""
        task = self._task.copy(exclude_tasks=True)
        task.action, task.args = name, dict(arguments)
        task.check_mode = task.check_mode or is_trial
        task.environment = [*(task.environment or ()), dict(environment)] if environment else task.environment
        action = self._shared_loader_obj.action_loader.get(
            name,
            task=task,
            connection=self._connection,
            play_context=self._play_context,
            loader=self._loader,
            templar=self._templar,
            shared_loader_obj=self._shared_loader_obj,
        )
        vars(action).update(attributes)
        try:
            return dict(action.run(task_vars=self.variables))
        except AnsibleError as error:
            return {"failed": True, "msg": str(error)}
        finally:
            action.cleanup()

    def _ask_host(self, settings: Mapping[str, Any], planned: Look) -> dict[str, Any]:
        servers = dict(self.value_of("__rolling_servers"))
        asked = questions(parse(Look, {**settings, **servers}), planned)
        answer = self._run_on_host(_ASK_HOST, {"look": asked}, "facts")
        return {**servers, **answer, "has_answered": "facts" in answer}

    def _lists(self, maintenance: str) -> dict[str, Any]:
        """Return the services and packages of a maintenance. Raise :class:`OptionError` if a template fails."""
        needed = {"services": kind_of(maintenance).restarts, "packages": kind_of(maintenance).installs}
        given = {name: self._own.value(f"rolling_{name}") for name, is_needed in needed.items() if is_needed}
        found: dict[str, Any] = {name: listed(value) for name, value in given.items()}
        if given.get("services") is None:
            found |= {"services": DEFAULT_SERVICES, "has_default_services": True}
        if "packages" in given:
            found["has_default_packages"] = given["packages"] is None
            found["checksum"] = str(zlib.crc32(repr(sorted(map(str, found["packages"]))).encode()))
        return found

    def _settings(self) -> dict[str, Any]:
        try:
            options = admit(self._own, Asked("rolling", "rolling_maintenance")).roles["options"]
        except GuardError as error:
            return {"refusals": [str(error).removeprefix(f"{NO_CONTACT}: ")]}
        maintenance, has_before_tasks = options["maintenance_tasks"], bool(options["before_tasks"])
        found: dict[str, Any] = _read_task_files(options, self.variables["ansible_search_path"])
        try:
            found |= self._lists(maintenance)
        except OptionError as error:
            # The user's first tasks may gather the facts that a template needs, and an upgrade gathers one.
            if not has_before_tasks:
                found["refusals" if kind_of(maintenance).only_restarts else "doubts"].append(f"{error}.")
        hooks = {"has_before_tasks": has_before_tasks, "has_after_tasks": bool(options["after_tasks"])}
        return {**found, "maintenance": maintenance, **hooks}

    def _reload(self, *units: str) -> str:
        """Reload systemd, which must then be able to load the ``units``. Return why that has failed, or an empty text."""
        return reload_failure(self._run_script("reload", *units))

    def _run_script(self, *arguments: str) -> str:
        """Run redis_ha_restart.sh, and return its output. If it could not run, tell that in its words."""
        script = (COLLECTION / "roles/rolling/files/redis_ha_restart.sh").read_text("utf-8")
        options = {"argv": ["/bin/sh", "-s", "--", *arguments], "stdin": script}
        answer = self._run_on_host("ansible.legacy.command", options, "stdout")
        return str(answer.get("stdout", f"failed {' '.join(str(answer.get('msg')).split())}"))

    def _run_on_host(self, module: str, options: Result, key: str) -> dict[str, Any]:
        """Run a module, which needs the same login and Python as the maintenance does.

        Return the ``key`` of its result. Or return the kind of ``fault``, and Ansible's message as ``msg``.
        """
        try:
            result = self._execute_module(module, options, task_vars=self.variables)
            if key in result:
                # Not ansible_facts: they name the Python that was discovered, which the user's tasks may replace.
                return {name: result[name] for name in (key, "warnings") if name in result}
            if self._connection.has_pipelining:
                # Input keeps SSH from asking for a terminal.
                plain = self._low_level_execute_command("/bin/sh", in_data=b"exit 0\n")
            else:
                plain = self._low_level_execute_command("true")
        except AnsibleError as error:
            is_login = isinstance(error, AnsibleConnectionFailure)
            return {"fault": (Fault.LOGIN if is_login else Fault.BECOME).value, "msg": str(error)}
        said = result.get("module_stdout") or result.get("module_stderr") or result.get("msg")
        return {"fault": (Fault.BECOME if plain["rc"] else Fault.PYTHON).value, "msg": said}


def failure_to_ask(look: Look) -> dict[str, Any]:
    """Return the result of a task that has failed because its host could not be asked; otherwise nothing."""
    if not look.msg:
        return {}
    outcome = "unreachable" if look.fault == Fault.LOGIN else "failed"
    return {outcome: True, "msg": look.msg}


def _lost_sight(planned: Look, look: Look) -> dict[str, Any]:
    """Return the result of a failed task if the host has not shown the containers that the plan has seen."""
    if not (look.facts.unanswered and len(look.containers) < len(planned.containers)):
        return {}
    return {"failed": True, "msg": f"No container was restarted, because {look.facts.unanswered[0]}."}


def _read_task_files(options: Mapping[str, str], search_path: list[str]) -> dict[str, Any]:
    """Sort the faults of a host's task files into ``refusals`` and ``doubts``, and add the maintenance's ``checksum``."""
    read = task_files.examine(options, "rolling", search_path, context.CLIARGS.get("args") or ())
    refusals: list[str] = []
    warnings, has_earlier_tasks = list(read["warnings"]), False
    for hook in _HOOKS:
        if fault := read["missing"][hook] or read["rejected"][hook]:
            # A good run does not include the failure tasks, and earlier tasks may write a missing file.
            is_sure = hook != "failure_tasks" and not (read["missing"][hook] and has_earlier_tasks)
            (refusals if is_sure else warnings).append(fault)
        has_earlier_tasks |= options[hook] not in ("", *READY_MADE)
    file = Path(read["files"]["maintenance_tasks"])
    is_own = file.is_absolute() and os.access(file, os.R_OK) and file.is_file()
    checksum = str(zlib.crc32(file.read_bytes())) if is_own else ""
    return {"refusals": refusals, "doubts": warnings, "checksum": checksum, "task_file": str(file)}
