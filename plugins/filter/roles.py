# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Filters that decide for the roles. Each has its documentation in the YAML file of its name."""

from __future__ import annotations

from typing import Any, Callable

from ansible import context

from ..plugin_utils._common.results import Result
from ..plugin_utils._roles import (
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
)
from ..plugin_utils._roles.failover import flow as failover
from ..plugin_utils._roles.rolling import flow as rolling
from ..plugin_utils._roles.rolling import moves, plan

DECISIONS: dict[str, Callable[..., dict[str, Any]]] = {
    "approval": changes.review,
    "drain": drain.flow,
    "drill": drill.flow,
    "failover": failover.flow,
    "fleet": fleet.fleet_entry,
    "move_back": move_back.plan_failback,
    "pinned_moves": changes.pinned_moves,
    "postcheck": checks.postcheck,
    "precheck": checks.precheck,
    "recover": recover.course,
    "replace_host": replace_host.outcome,
    "rolling_connection": plan.connection,
    "rolling_end": rolling.end,
    "rolling_give_back": moves.give_back,
    "rolling_plan": plan.plan,
    "status": status.artifact,
}


def decide(results: Any, role: str, *arguments: Any) -> dict[str, Any]:
    """What a role does next, given the results of its tasks so far."""
    return DECISIONS[role](results, *arguments)


def find_task_files(options: Result, role: str, search_path: list[str]) -> dict[str, Any]:
    """The task files that the options of a role name."""
    return task_files.find(options, role, search_path, context.CLIARGS.get("args") or ())


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """The filters by their names."""
        return {"decide": decide, "task_files": find_task_files}
