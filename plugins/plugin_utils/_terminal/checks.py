# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The checks of health_check, as lines for a person.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import textwrap
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ...module_utils._model.command_line import steps_of
from ...module_utils._model.wording import counted, joined
from .._common.results import is_waived
from .._records.health import DIFFERENCE_COLUMNS, Check, root_causes
from .._records.parser import parse
from .table import table

WIDTH = 110


_LABELS = {"failed": "FAILED", "waived": "waived", "warning": "warning"}


def check_lines(checks: Sequence[Mapping[str, Any]], waivers: Iterable[str] = (), is_brief: bool = False) -> list[str]:
    """List the failed checks, the waived ones, the warnings, and then the checks that passed.

    With ``is_brief``, the checks that passed are only counted, and symptoms are only named below their root cause.
    """
    waived = set(waivers)
    groups: dict[str, list[Check]] = {"failed": [], "waived": [], "warning": [], "fine": []}
    for check in (parse(Check, row) for row in checks):
        groups[_group(check, waived)].append(check)
    found = [*groups["failed"], *groups["warning"]]
    causes = root_causes(found) if is_brief else found
    symptoms = [check for check in found if check not in causes]
    shown = [(label, check) for group, label in _LABELS.items() for check in groups[group] if check not in symptoms]
    lines = _findings(shown, symptoms)
    # Below a failure, the remedy is the last thing to read.
    if not (is_brief and groups["failed"]):
        lines += _passed_lines(groups["fine"], is_brief)
    unused = sorted(waived - {check.name for check in groups["waived"]})
    if unused:
        lines += _wrapped("note", f"unused waivers: {', '.join(unused)}")
    return lines


def _group(check: Check, waived: set[str]) -> str:
    if is_waived(check.name, check.status, waived):
        return "waived"
    return {"critical": "failed", "warning": "warning"}.get(check.status, "fine")


def _passed_lines(checks: Sequence[Check], is_brief: bool) -> list[str]:
    passed = dict.fromkeys(check.name for check in checks if not check.is_unchecked)
    unchecked = dict.fromkeys(check.name for check in checks if check.is_unchecked)
    text = counted(len(passed), "check") + (" passed" if is_brief else f": {joined(passed)}")
    if unchecked:
        text += f", {len(unchecked)} not checked (see -v)" if is_brief else f". Not checked: {joined(unchecked)}"
    return _wrapped("ok", text) if checks else []


def _findings(labelled: Iterable[tuple[str, Check]], symptoms: Sequence[Check]) -> list[str]:
    """Format health check problems, given as (status label, check), as terminal lines with advice on fixing them.

    Problems that differ only in their server are printed once. The checks in ``symptoms`` are only named, below the
    check that caused them.
    """
    alike: dict[tuple[str, str], list[Check]] = {}
    for label, check in labelled:
        alike.setdefault((label, _without_server(check)), []).append(check)
    lines, last = [], ""
    for (label, _text), (check, *others) in alike.items():
        lines += _wrapped(label, f"{check.name}: {check.headline}")
        if check.differences:
            lines += table(DIFFERENCE_COLUMNS, check.difference_rows, " " * 9)
        if remedy := check.remedy:
            lines += remedy_lines("as above." if remedy == last else remedy, check.remedy_commands)
            last = remedy
        if servers := [server for other in others for server in other.servers if server not in check.servers]:
            lines += _wrapped("", f"The same applies to {', '.join(servers)}.")
        if related := dict.fromkeys(symptom.name for symptom in symptoms if symptom.caused_by == check.name):
            lines += _wrapped("", f"Related findings, shown with -v: {', '.join(related)}")
    return lines


def _without_server(check: Check) -> str:
    """Return a check's text without the server's address, as a key for grouping the same problem on several servers.

    The address is kept if the check concerns several servers or suggests a command, since each command must be printed.
    """
    text = repr((check.name, check.detail, check.remedy, check.difference_rows))
    return text.replace(check.servers[0], "") if len(check.servers) == 1 and not check.remedy_commands else text


def remedy_lines(remedy: str, commands: Sequence[str]) -> list[str]:
    """Wrap a remedy for the terminal. Each command gets one unbroken line, so that it can be pasted."""
    parts = steps_of(f"What to do: {remedy}", commands)
    return [line for part, is_command in parts for line in ([" " * 11 + part] if is_command else _wrapped("", part))]


def _wrapped(label: str, text: str) -> list[str]:
    return textwrap.wrap(
        text,
        WIDTH,
        initial_indent=f"{label:<9}",
        subsequent_indent=" " * 9,
        break_long_words=False,
        break_on_hyphens=False,
    )
