# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin write_report: renders and writes the report on a failover or a fleet, on the controller."""

from __future__ import annotations

from datetime import datetime, timezone
from pathlib import Path
from typing import Any

from ansible.plugins.action import ActionBase

from ..plugin_utils._action.report import artifact_of, save
from ..plugin_utils._action.terminal import host_names
from ..plugin_utils._common.display import quiet
from ..plugin_utils._report.files import ENDINGS, distinct, file_name
from ..plugin_utils._report.main import fleet_report, report

OPTIONS: dict[str, dict[str, Any]] = {
    "result": {"type": "dict"},
    **{name: {"type": "dict", "default": {}} for name in ("before", "after", "drill")},
    "entries": {"type": "list", "elements": "dict"},
    "expected": {"type": "list", "elements": "str", "default": []},
    "set_stats": {"type": "bool", "default": False},
    **{
        name: {"type": "str", "default": ""}
        for name in ("master_name", "failure", "host", "title", "operator", "job", "name")
    },
    "directory": {"type": "path", "required": True},
    "formats": {"type": "list", "elements": "str", "choices": sorted(ENDINGS), "required": True},
}


class ActionModule(ActionBase):
    """Writes a report.

    The module ``copy`` would start Python four times for two files, and render the pages anew each time.
    """

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Make the report and write its files."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        del tmp
        is_fleet = "entries" in self._task.args
        _checked, given = self.validate_argument_spec({**OPTIONS, "result": {"type": "dict", "required": not is_fleet}})
        now = datetime.now(timezone.utc)
        about = {name: given[name] for name in ("title", "operator", "job")}
        about |= {"made_at": now.strftime("%Y-%m-%d %H:%M:%S UTC"), "names": host_names(self._templar, task_vars or {})}
        made: dict[str, Any]
        if is_fleet:
            made, subject = fleet_report(given["entries"], given["expected"], **about), "fleet"
        else:
            about |= {name: given[name] for name in ("master_name", "failure", "drill")}
            made = report(given["result"], given["before"], given["after"], **about)
            subject = "-".join(distinct(part) for part in (made["master_name"], given["host"]) if part)
        wanted = {name: made[name] for name in given["formats"]}
        files = save(Path(given["directory"]).resolve(), file_name(given["name"], subject, now), wanted)
        if given["set_stats"]:
            result["ansible_stats"] = {"data": artifact_of(made), "per_host": False, "aggregate": False}
        result |= {name: made[name] for name in ("headline", "lines", "done") if name in made}
        # "changed" stands for a change of the deployment, and a report changes none.
        return quiet({**result, "changed": False, "files": files}, self._display.verbosity)
