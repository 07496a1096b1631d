# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin write_report: the report on one failover, made and written on the controller in one step."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action.report import ReportAction, options
from ..plugin_utils._report.files import distinct
from ..plugin_utils._report.main import report
from ..plugin_utils._terminal.host_names import HostNames

OPTIONS = options(
    {
        "result": {"type": "dict", "required": True},
        **{name: {"type": "dict", "default": {}} for name in ("before", "after", "drill")},
    },
    texts=("master_name", "failure", "host"),
)


class ActionModule(ReportAction):
    """Writes the report on one failover."""

    argument_spec = OPTIONS

    def make(self, given: dict[str, Any], made_at: str, names: HostNames) -> dict[str, Any]:
        """The report, made from the results of the modules."""
        about = {name: given[name] for name in ("master_name", "failure", "title", "operator", "job", "drill")}
        return report(given["result"], given["before"], given["after"], made_at=made_at, names=names, **about)

    def about(self, given: dict[str, Any], made: dict[str, Any]) -> str:
        """The name of the master, and the host if there is one, as the first part of the file names."""
        return "-".join(distinct(part) for part in (str(made["master_name"]), given["host"]) if part)
