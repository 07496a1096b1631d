# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the pre-check and the post-check have passed, and their lines for the terminal.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ...module_utils._model.command_line import steps_of
from ...module_utils._model.condition import DENIES_ACCESS
from .._common.results import (
    NOT_KNOWN_WHY,
    OF_A_SWITCHOVER,
    Result,
    effective_waivers,
    is_waived,
    unless_skipped,
    waive,
)
from .._records.health import Check, Health, root_causes
from .._records.parser import parse
from .._terminal.checks import check_lines
from .._terminal.clients import client_lines

CURED_BY_A_MOVE = ("master_writable",)
"""Checks that fail because of the master's host. A switchover fixes them, so they do not block it."""
REPEATED_BY_A_MOVE = (*OF_A_SWITCHOVER, "included_users", "module_arguments")
"""Checks of harm that only a switchover does. The module failover refuses for them too, if the master has to move."""


def waivers_for_a_move(health: Health, waivers: Sequence[str]) -> list[str]:
    """Return the health checks to ignore: the user's ``waivers``, plus failures that a switchover fixes."""
    failed = {check.name for check in health.problems}
    return [*waivers, *(name for name in CURED_BY_A_MOVE if name in failed and name not in waivers)]


def waived_for_a_move(health: Health, waivers: Sequence[str]) -> dict[str, Any]:
    """Return the pre-check result, marking as ``waived`` the failures that are waived or that a switchover fixes."""
    return waive(health.raw, waivers_for_a_move(health, waivers))


def precheck(result: Result, options: Result, before_a_move: bool = False, is_verbose: bool = False) -> dict[str, Any]:
    """Judge from a health_check result whether the master is ready for a switchover.

    Return terminal ``lines`` and a ``failure`` message, which is empty on a pass. With ``before_a_move``, failures that
    the switchover itself will fix are ignored. With ``may_stay`` in ``options``, the master may already be where it
    should be. Only the module can tell, so the failures that it finds again are left to it.
    """
    if "checks" not in result:
        return {"lines": [], "failure": result.get("msg") or NOT_KNOWN_WHY}
    health = parse(Health, result)
    options = {**options, "waivers": effective_waivers(result["checks"], options["waivers"])}
    waivers = waivers_for_a_move(health, options["waivers"]) if before_a_move else options["waivers"]
    failed = {check.name for check in health.unwaived(waivers)}
    left = failed if options.get("may_stay") and failed.issubset(REPEATED_BY_A_MOVE) else ()
    checks = [check for check in result["checks"] if check["name"] not in left]
    verdict = _verdict(checks, waivers, f"{options['master_name']} is not ready for a switchover", is_verbose)
    # A plan lists the clients itself, with a forecast that knows the options of the switchover.
    clients = [] if verdict["failure"] or (before_a_move and not is_verbose) else client_lines(health.clients)
    artifacts = precheck_artifacts(health, options)
    ready = [] if verdict["failure"] or before_a_move else [_ready_line(artifacts["redis_ha_precheck"])]
    return {**verdict, "lines": [*verdict["lines"], *clients, *ready], "artifacts": artifacts}


def _ready_line(found: Result) -> str:
    return f"{found['master_name']} is ready for a switchover{_apart_from(found['waived'])}."


def _apart_from(waived: Sequence[str]) -> str:
    if not waived:
        return ""
    noun = "checks" if len(waived) > 1 else "check"
    return f", apart from the waived {noun} {', '.join(waived)}"


def precheck_artifacts(health: Health, options: Result) -> dict[str, Any]:
    """Build the artifacts that the pre-check exports to the next job of an AWX workflow."""

    def names(status: str) -> list[str]:
        return list(dict.fromkeys(check.name for check in health.of_status(status)))

    failed = [name for name in names("critical") if name not in options["waivers"]]
    waived = [
        name
        for status in ("critical", "warning")
        for name in names(status)
        if is_waived(name, status, options["waivers"])
    ]
    found = {
        "master_name": options["master_name"],
        "healthy": not failed,
        "master": health.snapshot.master or None,
        "failed": failed,
        "waived": waived,
        "warnings": [name for name in names("warning") if not is_waived(name, "warning", options["waivers"])],
    }
    return {"redis_ha_precheck": found, "expected_master": health.snapshot.master}


def postcheck(
    health: Result, options: Result, wait: Result, marker: Result, is_verbose: bool = False, is_last: bool = False
) -> dict[str, Any]:
    """Evaluate the post-check. Return terminal ``lines`` and a ``failure`` message, which is empty on a pass.

    The wait for replicas (``wait``) and the test write (``marker``) count as checks, and can be waived. If the
    post-check ``is_last`` in its run, the lines end with its verdict.
    """
    if "checks" not in health:
        return {"lines": [], "failure": f"The post-check gave no result: {health.get('msg') or NOT_KNOWN_WHY}"}
    waited = (
        {**check, "caused_by": "nodes_reachable" if DENIES_ACCESS in check["detail"] else ""}
        for check in wait.get("unsettled") or ()
    )
    checks = [*waited, *_marker_checks(unless_skipped(marker)), *health["checks"]]
    # The waivers are shared with the pre-check, so one for a check that does not run here may well have been needed.
    waivers = [name for name in options["waivers"] if any(check["name"] == name for check in checks)]
    verdict = _verdict(checks, waivers, f"{options['master_name']} failed the post-check", is_verbose)
    waived = [check["name"] for check in checks if is_waived(check["name"], check["status"], waivers)]
    passed = f"{options['master_name']} has passed the post-check{_apart_from(list(dict.fromkeys(waived)))}."
    return {**verdict, "lines": [*verdict["lines"], passed]} if is_last and not verdict["failure"] else verdict


def _marker_checks(marker: Result) -> list[dict[str, str]]:
    if not marker:
        return []
    # A module that was killed returns no error at all.
    has_failed = marker.get("error", "module_failed")
    detail = (
        marker.get("msg") or NOT_KNOWN_WHY
        if has_failed
        else "a write on the master has arrived on every replica that was checked"
    )
    return [{"name": "marker", "status": "critical" if has_failed else "ok", "detail": detail, "remedy": ""}]


def _verdict(checks: Sequence[Result], waivers: Sequence[str], verdict: str, is_verbose: bool) -> dict[str, Any]:
    failed = [check for check in checks if check["status"] == "critical" and check["name"] not in waivers]
    if not failed:
        return {"lines": check_lines(checks, waivers, not is_verbose), "failure": ""}
    first, *others = root_causes([parse(Check, check) for check in failed])
    if others or first.differences or is_verbose:
        lines = [f"{verdict}: {len(failed)} of {len(checks)} checks failed.", *check_lines(failed, (), not is_verbose)]
    else:
        steps = steps_of(first.remedy, first.remedy_commands)
        lines = [f"{verdict}: {first.detail.rstrip('.')} (check {first.name})."]
        lines += [f"  {part}" if is_command else part for part, is_command in steps]
    return {"lines": [], "failure": "\n".join(lines)}
