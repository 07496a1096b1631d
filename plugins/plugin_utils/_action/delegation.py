# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs the modules of roles and playbooks on the first delegate host that is reachable and has Python and redis-py.

A task is delegated to the host that the lookup ``delegate`` names. Only if that host fails is a connection to another
one made here. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import functools
import os
from collections.abc import Mapping
from pathlib import Path
from typing import Any, Callable

from ansible.errors import AnsibleConnectionFailure
from ansible.plugins.action import ActionBase

from ...module_utils._ansible.connection_options import OPTIONS
from ...module_utils._input.inventory_names import entries_in
from ...module_utils._input.secrets import printable
from ...module_utils._model.command_line import COMMANDS
from .._common.display import show
from .._common.host_match import LOOPBACK_HOSTS
from .._common.play import play_of
from .._common.variables import GUARD
from .._guard.catalog import COLLECTION
from .._guard.delegates import ON_THE_CONTROLLER, in_order, note_failure, setting
from .._guard.inventory import CONTROLLER, Inventory
from .._guard.resolver import resolver_of
from .._guard.variables import Variables, evaluate
from .._roles.commands import advice_of, rewrite
from .._terminal.checks import remedy_lines
from .connection_hints import ModuleContext, with_fitting_remedies
from .invocation import InvocationReader, render_or_warn
from .transport import connect, detect_dead_peer

PROBE = "redis_ha.sentinel.locate_hosts"
SAFE_TO_RETRY = frozenset(
    {
        "guard",
        "health_check",
        "replace_host_info",
        "status_info",
        "topology_info",
        "wait_for_replicas",
        "wait_for_servers",
    }
)
"""The actions that may be retried on another delegate although the first attempt may still be running."""
INSTALL = (
    "Install the package python3-redis (Debian, Ubuntu, Fedora, SUSE; EPEL on RHEL) or py3-redis (Alpine) on the host."
)
REDIS_PY_ERROR_CODES = ("library_missing", "library_too_old")
_PYTHON_INTERPRETER_VARIABLE = "ansible_python_interpreter"
_RC_COMMAND_NOT_FOUND = 127

Run = Callable[[], "dict[str, Any]"]


class DelegatingAction(ActionBase):
    """An action plugin that tries the hosts of ``redis_ha_delegate_to`` in turn until one can run the module.

    Only the collection's own tasks fall back to another host, never the user's tasks.
    """

    _connection: Any
    _is_delegate_chosen = False

    def on_delegate(self, run: Run, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Execute a module by calling ``run``, and return the module's result.

        The collection's own tasks try the next ``delegate_to`` host if one is unusable. Shell commands that the result
        suggests to the operator are rewritten to use this run's inventory and connection options.
        """
        if "hostvars" not in task_vars:
            return run()
        if self._is_delegate_chosen:
            result = run()
            return _drop_outdated_exception(result.get("msg"), self._rewrite_printed_commands(result, task_vars))
        self._is_delegate_chosen = True
        try:
            is_own = self.is_collection_task()
            result = (
                self._run_on_first_usable_delegate(run, task_vars) if is_own else self._run_for_user(run, task_vars)
            )
        finally:
            self._is_delegate_chosen = False
        said = result.get("msg")
        result = _drop_outdated_exception(
            said, self._add_hints(self._rewrite_printed_commands(result, task_vars), task_vars)
        )
        # The role recover ends with the remedy of each master.
        if _role_name(task_vars) != "recover":
            self._show_remedy(result)
        return result

    def _run_for_user(self, run: Run, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Call ``run`` for a task that the user wrote, without falling back to other delegates.

        In a hook of one of our playbooks, a module on the controller uses the same Python as the playbook's own
        modules.
        """
        if task_vars.get(ON_THE_CONTROLLER) and self._task.delegate_to == CONTROLLER:
            is_given = _PYTHON_INTERPRETER_VARIABLE in {*self._task.vars, *Inventory(task_vars).extra}
            python = {} if is_given else {_PYTHON_INTERPRETER_VARIABLE: task_vars["ansible_playbook_python"]}
            task_vars["ansible_delegated_vars"][CONTROLLER].update(python)
        return run()

    def _rewrite_printed_commands(self, result: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        if not (commands := result.pop(COMMANDS, None)):
            return result
        connection = {name: value for name, value in self._task.args.items() if name in OPTIONS}
        reader = InvocationReader(self._loader, self._templar, task_vars, connection)
        host = str(self._task.delegate_to or task_vars.get("inventory_hostname"))

        def write() -> dict[str, Any]:
            if failback := next((command for command in commands if command.get("is_failback")), None):
                reader.cache_sentinels(failback["options"]["sentinels"])
            becomes = bool(getattr(self._connection, "become", None))
            run = (
                reader.of_role(_role_name(task_vars), {})
                if self.is_collection_task()
                else reader.of_module(host, becomes)
            )
            return rewrite(result, commands, run, "" if self._connection.transport == "local" else host)

        return render_or_warn(write, result, self._display)

    def _show_remedy(self, result: Mapping[str, Any]) -> None:
        """Print a result's remedy as plain lines if it has commands, which cannot be pasted from Ansible's JSON.

        Results with ``checks`` or ``masters`` are skipped: their remedies are printed with each check or master.
        """
        if result.get("remedy_commands") and not result.keys() & {"checks", "masters"} and not self._task.no_log:
            show(self._display, "\n".join(remedy_lines(advice_of(result), result["remedy_commands"])))

    def warn_if_no_fallback_delegate(self, task_vars: dict[str, Any]) -> None:
        """Warn if several delegates are named, and only the one in use can run a module."""
        serving, connection = self._task.delegate_to, self._connection
        probe = functools.partial(self._execute_module, PROBE, module_args={}, task_vars=task_vars)
        faults: dict[str, Mapping[str, Any]] = {}
        try:
            for host in (host for host in self._delegate_hosts(task_vars) if host != serving):
                faults[host] = self._try_delegate(host, probe, task_vars)
                if not _why_delegate_unusable(faults[host]):
                    return
        finally:
            self.cleanup(force=True)
            self._task.delegate_to, self._connection = serving, connection
        if faults:
            self._display.warning(
                f"Only {serving} can run the modules, so the run stops if that host becomes unreachable. "
                f"{_describe_unusable_delegates(faults)}"
            )

    def is_collection_task(self) -> bool:
        """Return whether the task is defined in this collection's roles or playbooks.

        The path decides, because a user's hook inherits the role's name.
        """
        folders = Path(self._task.get_path().rpartition(":")[0]).resolve().parents
        return COLLECTION / "roles" in folders or COLLECTION / "playbooks" in folders

    def _delegate_hosts(self, task_vars: dict[str, Any]) -> list[str]:
        return delegates_of(self._templar, task_vars)

    def _run_on_first_usable_delegate(self, run: Run, task_vars: dict[str, Any]) -> dict[str, Any]:
        faults: dict[str, dict[str, Any]] = {}
        hosts = self._delegate_hosts(task_vars)
        shown = task_vars.get("ansible_delegated_vars", {}).get(self._task.delegate_to, {})
        for host in hosts:
            result = self._try_delegate(host, run, task_vars)
            # Ansible prints the address of the first delegate beside the name of the last.
            shown.update({"ansible_host": host} if faults else {})
            if not _why_delegate_unusable(result) or hosts == [CONTROLLER]:
                return result
            note_failure(host)
            faults[host] = result
            if host != hosts[-1]:
                self._display.warning(
                    f"Trying the next host of redis_ha_delegate_to. {_describe_unusable_delegates({host: result})}"
                )
        return _no_delegate_result(faults)

    def _try_delegate(self, host: str, run: Run, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Run a module on one delegate.

        A lost connection is reported as ``unreachable`` only if a retry on another host is safe.
        """
        name = self._task.action.rpartition(".")[2]
        is_repeatable = name in SAFE_TO_RETRY or bool(self._task.check_mode)
        may_have_begun = False
        try:
            self._switch_delegate(host, task_vars)
            detect_dead_peer(self._connection)
            if not is_repeatable and self._connection.transport != "local":
                self._probe_connection()
            may_have_begun = not is_repeatable
            return run()
        except AnsibleConnectionFailure as error:
            # Ansible would wait for the host once more, to remove its temporary folder.
            self._connection._shell.tmpdir = None
            if may_have_begun:
                note_failure(host)
                return _connection_lost_result(host, _last_line(error))
            return {"unreachable": True, "msg": _last_line(error)}

    def _probe_connection(self) -> None:
        """Test the connection to the delegate host, and turn off SSH retries, before a module changes servers.

        If the test fails, nothing has run yet, so another delegate can safely be tried. An SSH retry could run the
        module twice.
        """
        self._low_level_execute_command("true", sudoable=False)
        if self._connection.transport == "ssh":
            # After a lost connection Ansible would send the module again, and the master would move twice.
            self._connection.set_option("reconnection_retries", 0)

    def _switch_delegate(self, host: str, task_vars: dict[str, Any]) -> None:
        delegated = task_vars.setdefault("ansible_delegated_vars", {})
        is_connected = host == self._task.delegate_to
        if not is_connected:
            self.cleanup(force=True)
            delegated[host] = Inventory(task_vars).variables(host, play=play_of(self._task), task=self._task)
        self._set_interpreter(host, delegated[host], task_vars)
        if not is_connected:
            self._task.delegate_to = host
            self._connection = connect(self._task, self._templar, task_vars, self._play_context)

    def _set_interpreter(self, host: str, host_vars: dict[str, Any], task_vars: dict[str, Any]) -> None:
        given = interpreter_of(host, self._templar, task_vars)
        host_vars.pop(_PYTHON_INTERPRETER_VARIABLE, None)
        host_vars.update({_PYTHON_INTERPRETER_VARIABLE: given} if given else {})

    def _add_hints(self, result: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        """Add to a module's result what only the controller knows."""
        sentinels = {entry.host for entry in entries_in(self._task.args.get("sentinels") or "")}
        context = ModuleContext(
            host=str(self._task.delegate_to or task_vars.get("inventory_hostname")),
            is_remote=self._connection.transport != "local",
            becomes=bool(getattr(self._connection, "become", None)),
            reads_variables=self.is_collection_task(),
            given=frozenset(self._task.args),
            exported=frozenset(os.environ),
            variables=task_vars.keys(),
            owners=Inventory(task_vars).owners,
            has_inventory=any(host != CONTROLLER for host in task_vars.get("groups", {}).get("all", ())),
            is_awx_job="awx_job_id" in task_vars,
            asks_loopback=bool(sentinels) and sentinels <= LOOPBACK_HOSTS,
            role=_entered_role(self._templar, task_vars),
            attaches="address" in self._task.args
            or ("old_host" in self._task.args and "compare" not in self._task.args),
        )
        return with_fitting_remedies(result, context)


def delegates_of(templar: Any, task_vars: Mapping[str, Any]) -> list[str]:
    """Return the delegates of the role that a task belongs to, in the order in which they are tried.

    Raises:
        OptionError: The variable names no host.
    """
    addresses = functools.partial(Inventory(task_vars).addresses, templar=templar)
    return in_order(resolver_of(Variables(templar, task_vars)), _entered_role(templar, task_vars), addresses)


def interpreter_of(host: str, templar: Any, task_vars: Mapping[str, Any]) -> Any:
    """Return the Python interpreter for modules on a delegate; ``None`` for interpreter discovery.

    The play's interpreter is ignored, as it is meant for the play's hosts. localhost uses Ansible's own, since the
    system's may lack redis-py.
    """
    variables = Variables(templar, task_vars)
    if _PYTHON_INTERPRETER_VARIABLE in variables.extra:
        return variables.value(_PYTHON_INTERPRETER_VARIABLE)
    if given := setting(resolver_of(variables), _entered_role(templar, task_vars), "python_interpreter").value:
        return given
    if host == CONTROLLER:
        return task_vars["ansible_playbook_python"]
    return task_vars["hostvars"][host].get(_PYTHON_INTERPRETER_VARIABLE) if host in task_vars["hostvars"] else None


def _drop_outdated_exception(said: object, result: dict[str, Any]) -> dict[str, Any]:
    """Return ``result`` without its ``exception`` if its ``msg`` differs from ``said``, the module's original message.

    ansible-core 2.19 prints ``exception`` as the [ERROR] line, which would show commands not yet adapted to this run.
    """
    return result if result.get("msg") == said else {key: value for key, value in result.items() if key != "exception"}


def _role_name(task_vars: Mapping[str, Any]) -> str:
    return str(task_vars.get("role_name", ""))


def _entered_role(templar: Any, task_vars: Mapping[str, Any]) -> str:
    """Return the name of the role that the play called, even from inside a check role that it imports.

    The imported checks use that role's delegates.
    """
    return str((evaluate(templar, task_vars.get(GUARD)) or {}).get("role") or _role_name(task_vars))


def _last_line(error: Exception) -> str:
    return printable(str(error).strip().rpartition("\n")[2].rstrip(".: "))[-300:]


def _why_delegate_unusable(result: Mapping[str, Any]) -> str:
    """Return why a delegate host could not run a module, such as "is unreachable"; an empty string if it could."""
    if result.get("unreachable"):
        return f"is unreachable ({result['msg']})"
    if result.get("error") in REDIS_PY_ERROR_CODES:
        return "cannot import redis-py" if result["error"] == "library_missing" else "has a redis-py that is too old"
    return "lacks the Python interpreter" if result.get("rc") == _RC_COMMAND_NOT_FOUND else ""


def _describe_unusable_delegates(faults: Mapping[str, Mapping[str, Any]]) -> str:
    lacks_library = any(result.get("error") == "library_missing" for result in faults.values())
    causes = "; ".join(f"{host} {_why_delegate_unusable(result)}" for host, result in faults.items())
    return f"{causes}. {INSTALL}" if lacks_library else f"{causes}."


def _no_delegate_result(faults: Mapping[str, Mapping[str, Any]]) -> dict[str, Any]:
    """Return the failed task result for when no delegate host can run the module.

    ``faults`` maps each host to its failed result. If a host lacks a usable redis-py, that host's error code and remedy
    are used instead of ``delegate_unavailable``.
    """
    unreachable = {
        "changed": False,
        "failed": True,
        "outcome": "refused",
        "error": "delegate_unavailable",
        "remedy": (
            "Make sure that Ansible can reach one of these hosts and run Python there, or name other hosts or a "
            "group of the inventory in redis_ha_delegate_to. Then run it again."
        ),
    }
    result = next((result for result in faults.values() if result.get("error") in REDIS_PY_ERROR_CODES), unreachable)
    return {
        **result,
        "msg": f"No host of redis_ha_delegate_to can run the module: {_describe_unusable_delegates(faults)}",
    }


def _connection_lost_result(host: str, cause: str) -> dict[str, Any]:
    """Return the failed result for a connection to ``host`` that broke while a module may have been changing servers.

    The result has no ``outcome``, because nobody knows how far the module got.
    """
    return {
        "changed": True,
        "failed": True,
        "error": "delegate_lost",
        "msg": (
            f"The connection to {host} was lost during the task ({cause}). The module may have finished or been "
            "interrupted, or may still be running."
        ),
        "remedy": "Run it again if work is left. The status playbook shows where the master is.",
    }
