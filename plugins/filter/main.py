# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The filters of the collection. Each is documented in the YAML file of its name."""

from __future__ import annotations

from collections.abc import Collection
from functools import partial
from typing import Any, Callable

from ansible import context
from ansible.errors import AnsibleFilterError
from ansible.module_utils.parsing.convert_bool import boolean

from ..module_utils._input.secrets import printable
from ..plugin_utils._common.dns import look_up
from ..plugin_utils._common.host_match import host_addresses
from ..plugin_utils._common.results import Result, is_deferred
from ..plugin_utils._common.text import listed
from ..plugin_utils._records.parser import parse, require_keys
from ..plugin_utils._records.switchover import Drain, Switchover
from ..plugin_utils._report.main import report as make_report
from ..plugin_utils._roles import (
    batch,
    changes,
    checks,
    drain,
    drill,
    fleet,
    move_back,
    recover,
    replace_host,
    status,
    task_files,
    window,
)
from ..plugin_utils._roles.failover import flow as failover
from ..plugin_utils._roles.failover.results import TaskResults
from ..plugin_utils._roles.history import table
from ..plugin_utils._roles.history_file import read_text
from ..plugin_utils._roles.rolling import moves, plan, state_file, stop
from ..plugin_utils._roles.rolling.plan_input import PlanInput
from ..plugin_utils._terminal.checks import check_lines
from ..plugin_utils._terminal.moves import drain_lines, failover_lines
from ..plugin_utils._terminal.status import topology_lines

DECISIONS: dict[str, Callable[..., dict[str, Any]]] = {
    "after_move": failover.after_move,
    "approval": changes.review,
    "batch": batch.plan,
    "batch_failure": batch.failure,
    "deferral": lambda failed: {"is_deferred": is_deferred(failed)},
    "drain": drain.flow,
    "drill": partial(drill.flow, look_up=look_up),
    "failover": failover.flow,
    "fleet": fleet.fleet_entry,
    "fleet_unfinished": fleet.unfinished_entry,
    "hook_cause": window.hook_cause,
    "move_back": partial(move_back.plan_failback, look_up=look_up),
    "move_back_drained": move_back.with_failures_marked,
    "move_back_result": move_back.with_moves_within_hosts,
    "pinned_moves": changes.pinned_moves,
    "postcheck": checks.postcheck,
    "precheck": checks.precheck,
    "recover": recover.flow,
    "replace_host": replace_host.outcome,
    "rolling_connection": partial(plan.connection, look_up=look_up),
    "rolling_end": state_file.end,
    "rolling_give_back": moves.give_back,
    "rolling_hook": stop.hook_failure,
    "rolling_plan": partial(plan.plan, look_up=look_up),
    "status": status.artifact,
}
INPUT_KEYS: dict[str, Collection[str]] = {
    "drill": drill.DrillRun.__annotations__,
    "failover": TaskResults.__annotations__,
    "fleet": fleet.DeploymentRun.__annotations__,
    "move_back": ("targets", "hosts", "inventory", "state", "state_path", "masters"),
    "recover": ("options", "check_mode", "may_wait", "is_job", "status", "plans", "runs", "failure"),
    "replace_host": (
        "plan",
        "finished",
        "attached",
        "compared",
        "drained",
        "detached",
        "forgotten",
        "failure",
        "task_file",
    ),
    "rolling_give_back": moves.Failback.__annotations__,
    "rolling_plan": PlanInput.__annotations__,
}
"""The decisions whose input is a dictionary in a role's vars/main.yml, and the keys that it must have."""


def decide(results: Any, role: str, *arguments: Any) -> dict[str, Any]:
    """Compute the variables that drive a role's next tasks from the ``results`` of its tasks so far.

    ``role`` selects the function in ``DECISIONS``, which also receives any further ``arguments``.
    """
    return DECISIONS[role](require_keys(results, INPUT_KEYS[role]) if role in INPUT_KEYS else results, *arguments)


def find_task_files(options: Result, role: str, search_path: list[str]) -> dict[str, Any]:
    """Locate and read the user's task files (hooks) that are named in a role's options."""
    return task_files.examine(options, role, search_path, context.CLIARGS.get("args") or ())


def result_lines(result: Result, module: str, master_name: str = "", is_brief: bool = False) -> list[str]:
    """Return the result of the module ``drain`` or ``failover`` as lines for the terminal."""
    if module == "drain":
        return drain_lines(parse(Drain, result), is_brief)
    return failover_lines(parse(Switchover, result), master_name, is_brief=is_brief)


def history_lines(path: str, master_name: str = "", is_whole: bool = True) -> list[str]:
    """Format a history file as a table with one row for each switchover, newest first."""
    try:
        return table(read_text(str(path or "")), str(master_name or "").strip(), is_whole)
    except ValueError as error:
        raise AnsibleFilterError(f"The history cannot be shown: {error}") from None


def report(result: Any, *args: Any, **more: Any) -> dict[str, str]:
    """Render the report for one result of the module ``failover``."""
    if not isinstance(result, dict):
        raise AnsibleFilterError(
            "redis_ha.sentinel.report: the input must be the result of redis_ha.sentinel.failover, a dictionary, "
            f"not {type(result).__name__}"
        )
    return make_report(result, *args, **more)


def switch(value: Any) -> bool:
    """Convert a value to a boolean as argument validation does.

    Ansible's filter ``bool`` takes ``y`` and ``t`` for false.
    """
    return bool(boolean(value, strict=False))


def as_text(value: Any) -> str:
    """Return the value as a string without terminal control characters."""
    return printable(str(value))


def name_list(value: Any) -> list[str]:
    """Convert a list of names, or a string of comma-separated names, to a list."""
    return list(listed(value))


class FilterModule:
    """Registers the filters with Ansible."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filters by their names."""
        return {
            "check_lines": check_lines,
            "decide": decide,
            "history_lines": history_lines,
            "host_addresses": host_addresses,
            "name_list": name_list,
            "printable": as_text,
            "report": report,
            "result_lines": result_lines,
            "switch": switch,
            "task_files": find_task_files,
            "topology_lines": topology_lines,
        }
