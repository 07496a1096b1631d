# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Filters that make text for a person: lines for the terminal, and the report. Each has its documentation in the YAML file of its name."""

from __future__ import annotations

from typing import Any, Callable

from ansible.errors import AnsibleFilterError

from ..plugin_utils._common.results import Result
from ..plugin_utils._records.parser import parse
from ..plugin_utils._records.switchover import Drain, Switchover
from ..plugin_utils._report.main import report as make_report
from ..plugin_utils._roles.history import table
from ..plugin_utils._roles.history_file import read_text
from ..plugin_utils._terminal.checks import check_lines
from ..plugin_utils._terminal.moves import drain_lines, failover_lines
from ..plugin_utils._terminal.topology import topology_lines


def result_lines(result: Result, module: str, master_name: str = "") -> list[str]:
    """The result of the module ``drain`` or ``failover`` as lines for the terminal."""
    if module == "drain":
        return drain_lines(parse(Drain, result))
    return failover_lines(parse(Switchover, result), master_name)


def history_lines(path: str, master_name: str = "") -> list[str]:
    """A header and a row for each move in a history file, the newest first."""
    try:
        return table(read_text(str(path or "")), str(master_name or "").strip())
    except ValueError as error:
        raise AnsibleFilterError(f"The history cannot be shown: {error}") from None


def report(result: Any, *args: Any, **more: Any) -> dict[str, str]:
    """Make the report on one failover."""
    if not isinstance(result, dict):
        raise AnsibleFilterError(
            f"redis_ha.sentinel.report: what redis_ha.sentinel.failover returned is a dictionary, not {type(result).__name__}"
        )
    return make_report(result, *args, **more)


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """The filters by their names."""
        return {
            "check_lines": check_lines,
            "history_lines": history_lines,
            "report": report,
            "result_lines": result_lines,
            "topology_lines": topology_lines,
        }
