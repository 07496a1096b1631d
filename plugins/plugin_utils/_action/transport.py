# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Opens a connection to a further host. Ansible gives a task one connection, and has no public API for a second.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import os
from collections.abc import Mapping
from typing import Any

from ansible import constants
from ansible.errors import AnsibleConnectionFailure
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.playbook.play_context import PlayContext
from ansible.plugins import loader

from .._common.play import play_of
from .._guard.variables import evaluate

KEEPALIVE = "-o ServerAliveInterval=5 -o ServerAliveCountMax=3"


def connect(task: Any, templar: Any, task_vars: dict[str, Any], previous: Any, becomes: bool = False) -> Any:
    """Return a connection to the delegate of a task, set up as Ansible's task executor does. It opens at its first use.

    Args:
        task: The task. The variables of its ``delegate_to`` are in ``ansible_delegated_vars``.
        templar: The templar of the action.
        task_vars: The variables of the task.
        previous: The play context of the task, which has the passwords that were typed.
        becomes: Whether to use ``become`` if the delegate does not set ``ansible_become``.
    """
    host_vars = task_vars["ansible_delegated_vars"][task.delegate_to]
    templar = templar.copy_with_new_env(available_variables=host_vars)
    passwords = {"conn_pass": previous.password, "become_pass": previous.become_pass}
    context = PlayContext(play_of(task), passwords, previous.connection_lockfd)
    context = context.set_task_and_variable_override(task, task_vars, templar)
    context.remote_addr = evaluate(templar, host_vars.get("ansible_host")) or task.delegate_to
    context.connection = evaluate(templar, host_vars.get("ansible_connection")) or evaluate(templar, _inherited(task))
    connection, _found = loader.connection_loader.get_with_context(
        context.connection, context, new_stdin=None, task_uuid=task._uuid, ansible_playbook_pid=str(os.getppid())
    )
    if not connection:
        raise AnsibleConnectionFailure(f"the connection plugin {context.connection} was not found")
    typed = {"password": context.password, "become_pass": context.become_pass}
    keywords = {
        **task.dump_attrs(),
        "timeout": context.timeout,
        **{name: value for name, value in typed.items() if value},
    }
    del keywords["retries"]
    plugins = {"connection": connection, "shell": connection._shell}
    own_choice = evaluate(templar, host_vars.get("ansible_become"))
    if becomes if own_choice in (None, "") else boolean(own_choice):
        method = evaluate(templar, host_vars.get("ansible_become_method")) or task.become_method
        plugins["become"] = loader.become_loader.get(method)
        connection.set_become_plugin(plugins["become"])
    for kind, plugin in plugins.items():
        plugin.set_options(task_keys=keywords, var_options=_plugin_variables(kind, plugin, templar, host_vars))
    if is_mitogen(connection):
        # Mitogen's connections read the variables themselves.
        connection.on_action_run(task_vars, task.delegate_to, task.get_loader().get_basedir())
    return connection


def is_mitogen(connection: Any) -> bool:
    """Return whether Mitogen's strategy has put a connection of its own in place of Ansible's."""
    return hasattr(connection, "on_action_run")


def _inherited(task: Any) -> Any:
    """Return the keyword ``connection`` that a task has from its blocks or its play.

    ansible-core 2.22 overwrites the task's own with the connection in use, and the block of a running task shows "ssh"
    in place of what it inherits.
    """
    parent = task._parent
    while parent is not None and not isinstance(vars(parent).get("_connection"), str):
        parent = parent._parent
    return (parent or play_of(task)).connection


def _plugin_variables(kind: str, plugin: Any, templar: Any, host_vars: Mapping[str, Any]) -> dict[str, Any]:
    names = constants.config.get_plugin_vars(kind, plugin._load_name)
    return {name: value for name in names if (value := evaluate(templar, host_vars.get(name))) is not None}


def detect_dead_peer(connection: Any) -> None:
    """Turn on SSH keepalives, so that a dead host is detected after 20 s instead of hours.

    The user's own SSH arguments take precedence.
    """
    if connection.transport != "ssh" or KEEPALIVE in (given := connection.get_option("ssh_common_args") or ""):
        return
    connection.set_option("ssh_common_args", f"{given} {KEEPALIVE}")
    if not connection.get_option("control_path"):
        # A shared connection that another task has opened would ignore the setting.
        connection.set_option("control_path_dir", os.path.join(connection.get_option("control_path_dir"), "ha"))
