# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin write_fleet_report: one report on many deployments, made and written on the controller."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action.report import ReportAction, options
from ..plugin_utils._report.main import fleet_report
from ..plugin_utils._terminal.host_names import HostNames

OPTIONS = options(
    {
        "entries": {"type": "list", "elements": "dict", "required": True},
        "expected": {"type": "list", "elements": "str", "default": []},
        "set_stats": {"type": "bool", "default": False},
    }
)


class ActionModule(ReportAction):
    """Writes the report on many deployments."""

    argument_spec = OPTIONS
    result_keys = ("headline", "lines", "done")

    def make(self, given: dict[str, Any], made_at: str, names: HostNames) -> dict[str, Any]:
        """The report, made from the entries of the deployments."""
        about = {name: given[name] for name in ("title", "operator", "job")}
        return fleet_report(given["entries"], given["expected"], made_at=made_at, names=names, **about)

    def about(self, given: dict[str, Any], made: dict[str, Any]) -> str:
        """The first part of the file names, the same for every fleet."""
        return "fleet"
