# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin write_moves_report: the report on a drain, a move back or a rolling maintenance."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action.report import OF_A_HOST, ReportAction, options
from ..plugin_utils._report.files import distinct
from ..plugin_utils._report.moves import moves_report

OPTIONS = options({"verdict": {"type": "dict", "required": True}, **OF_A_HOST})


class ActionModule(ReportAction):
    """Writes the report on a run that may move many masters."""

    argument_spec = OPTIONS

    def make(self, given: dict[str, Any], made_at: str) -> dict[str, Any]:
        """The report, made from the verdict."""
        about = {name: given[name] for name in ("title", "operator", "job", "host")}
        return moves_report(given["verdict"], made_at=made_at, **about)

    def about(self, given: dict[str, Any], made: dict[str, Any]) -> str:
        """The role, and the host if there is one, as the first part of the file names."""
        return "-".join(distinct(part) for part in (given["verdict"]["role"], given["host"]) if part)
