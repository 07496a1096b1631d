# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin of status_info: runs the module, and shows its result as one table."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.action import ActionBase

from ..filter.candidate_lines import candidate_lines
from ..filter.check_lines import check_lines
from ..filter.topology_lines import NOTHING, number, table, topology_lines
from ..plugin_utils._common.display import quiet, show

HEADER = ("NAME", "MASTER", "IN SYNC", "LAG BYTES", "SENTINELS", "WOULD PROMOTE", "STATUS")


def status_lines(masters: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """The table, and the details below it."""
    if not masters:
        return ["The Sentinels watch no master."]
    lines = table(HEADER, [_row(name, row) for name, row in masters.items()], indent="")
    for name, row in masters.items():
        if row["details"]:
            lines += ["", *_details(name, row["details"])]
    if more := sum(bool(row["findings"]) and not row["details"] for row in masters.values()):
        lines += ["", f"Not well, and without details here: {more} more. Name one with master_name."]
    return lines


def _row(name: str, row: Mapping[str, Any]) -> tuple[str, ...]:
    names = list(dict.fromkeys(check["name"] for check in row["findings"]))
    worst = f": {names[0]}" if names else ""
    return (
        str(name),
        row["master"] or "not agreed on",
        f"{row['replicas_in_sync']} of {row['replicas']}",
        number(row["largest_lag_bytes"]),
        f"{row['sentinels_agreeing']} of {row['sentinels']}",
        row["would_promote"] or NOTHING,
        row["status"] + worst + (f" and {len(names) - 1} more" if names[1:] else ""),
    )


def _details(name: str, details: Mapping[str, Any]) -> list[str]:
    plan = details["plan"] or {}
    planned = {
        "outcome": "planned" if plan.get("action") == "move" else "",
        "new_master": plan.get("new_master"),
        "plan": plan,
        "notes": plan.get("notes"),
        "msg": details["refusal"] or f"a run would {plan.get('action')} first",
    }
    said = [*candidate_lines(planned, details["checks"]), *check_lines(details["checks"])]
    return [*topology_lines({name: details["topology"]}), *(f"  {line}" for line in said)]


class ActionModule(ActionBase):
    """Runs the module, which does the work."""

    TRANSFERS_FILES = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Run the module, and show the table."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        del tmp
        result.update(self._execute_module(module_name="redis_ha.sentinel.status_info", task_vars=task_vars))
        if "masters" in result and not self._task.no_log and not self._is_brief():
            show(self._display, "\n".join(status_lines(result["masters"])))
        return quiet(result, self._display.verbosity)

    def _is_brief(self) -> bool:
        return bool(boolean(self._task.args.get("brief", False), strict=False))
