# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Filters that make text for a person: lines for the terminal, and the report. Each has its documentation in the YAML file of its name."""

from __future__ import annotations

from typing import Any, Callable

from ansible.errors import AnsibleFilterError

from ..plugin_utils._report.main import report as make_report
from ..plugin_utils._roles.history import table
from ..plugin_utils._roles.history_file import read_text
from ..plugin_utils._terminal.candidates import candidate_lines
from ..plugin_utils._terminal.checks import check_lines
from ..plugin_utils._terminal.drain import drain_lines
from ..plugin_utils._terminal.failover import failover_lines
from ..plugin_utils._terminal.topology import topology_lines


def history_text(path: str) -> str:
    """The text of the file of the history."""
    try:
        return read_text(str(path or ""))
    except ValueError as error:
        raise AnsibleFilterError(f"The history cannot be shown: {error}") from None


def history_lines(text: str, master_name: str = "") -> list[str]:
    """A header and a row for each move, the newest first."""
    try:
        return table(str(text), str(master_name or "").strip())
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
            "candidate_lines": candidate_lines,
            "check_lines": check_lines,
            "drain_lines": drain_lines,
            "failover_lines": failover_lines,
            "history_lines": history_lines,
            "history_text": history_text,
            "report": report,
            "topology_lines": topology_lines,
        }
