# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads, for the plan of a rolling maintenance, the variables that each host will have when its turn comes.

The plan runs on another host, and ``hostvars`` lacks the variables of the play.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import functools
from collections.abc import Mapping
from typing import Any

from ansible import context
from ansible.errors import AnsibleError

from .._common.play import play_of
from .._common.text import listed
from .._guard.inventory import Inventory
from .._guard.options import Reader
from .._guard.resolver import OptionError, resolver_of
from .._guard.variables import Variables, evaluate
from .._roles import task_files

_HOOKS = ("before_tasks", "maintenance_tasks", "after_tasks", "failure_tasks")


def read_settings(task: Any, templar: Any, task_vars: Mapping[str, Any]) -> dict[str, dict[str, Any]]:
    """Return the fields of a ``HostSettings`` for each host in the task's argument ``hosts``."""

    @functools.cache
    def faults(*names: str) -> dict[str, list[str]]:
        return _task_file_faults(dict(zip(_HOOKS, names)), task_vars["ansible_search_path"])

    found: dict[str, dict[str, Any]] = {}
    for host in task.args["hosts"]:
        theirs = Inventory(task_vars).variables(host, play=play_of(task), task=task)
        variables = Variables(templar.copy_with_new_env(available_variables=theirs), theirs, task)
        own = found[host] = {"warnings": []}
        try:
            options = Reader(resolver_of(variables)).roles("rolling")["options"]
            own |= faults(*(options[hook] for hook in _HOOKS))
            own |= {"maintenance": options["maintenance_tasks"], "has_before_tasks": bool(options["before_tasks"])}
            own["is_delegable"] = _is_delegable(templar, theirs, task_vars["inventory_hostname"])
            own["connection"] = str(variables.value("ansible_connection") or "")
            own["python"] = str(variables.value("ansible_python_interpreter") or "")
            for name in {"restart": ["services"], "upgrade": ["services", "packages"]}.get(own["maintenance"], ()):
                own[name] = list(listed(variables.value(f"rolling_{name}")))
        except OptionError as error:
            # The user's first tasks may gather the facts that a template needs.
            own["warnings"] = [*own["warnings"], *([] if own.get("has_before_tasks") else [f"{error}."])]
    return found


def _task_file_faults(options: Mapping[str, str], search_path: list[str]) -> dict[str, list[str]]:
    """Sort the faults of a host's task files into ``refusals`` and ``warnings``."""
    read = task_files.examine(options, "rolling", search_path, context.CLIARGS.get("args") or ())
    refusals: list[str] = []
    warnings, has_earlier_tasks = list(read["warnings"]), False
    for hook in _HOOKS:
        if fault := read["missing"][hook] or read["rejected"][hook]:
            # A good run does not include the failure tasks, and earlier tasks may write a missing file.
            is_sure = hook != "failure_tasks" and not (read["missing"][hook] and has_earlier_tasks)
            (refusals if is_sure else warnings).append(fault)
        has_earlier_tasks |= options[hook] not in ("", *task_files.READY_MADE)
    return {"refusals": refusals, "warnings": warnings}


def _is_delegable(templar: Any, variables: Mapping[str, Any], planner: str) -> bool:
    """Return whether a task that ``planner`` delegates to a host logs in as the host's own tasks do.

    Such a task keeps its own ``inventory_hostname``, from which a user or a key's path may be made. The role makes up
    for that only in ``ansible_host``.
    """
    names = (name for name in variables if str(name).startswith("ansible_") and name != "ansible_host")
    templates = [variables[name] for name in names if isinstance(variables[name], str) and "{" in variables[name]]
    try:
        own, delegated = (
            evaluate(templar.copy_with_new_env(available_variables=scope), templates)
            for scope in (variables, {**variables, "inventory_hostname": planner})
        )
    except AnsibleError:
        return False
    return bool(own == delegated)
