# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Builds the summary that each deployment of a fleet exports for the fleet report.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Any

from .._common.results import Result
from .._common.text import clean, inert
from .._common.variables import DEPLOYMENT_ARTIFACT_PREFIX
from .._records.health import Health, root_causes
from .._records.move import Move
from .._records.parser import Message, Names, parse
from .._records.switchover import Drain

LONGEST_MESSAGE = 1200


@dataclass(frozen=True)
class DeploymentRun:
    """The results that a role has left for one deployment.

    Attributes:
        deployment: Its inventory host.
        role: ``failover``, ``drain`` or ``precheck``.
        failure: The message if the role has failed.
    """

    deployment: str
    role: str
    failure: Message
    master_name: str
    report_files: Mapping[str, str]
    failover: Move
    drain: Drain
    drain_plan: Drain
    precheck: Health
    waivers: Names


def fleet_entry(results: Mapping[str, Any]) -> dict[str, Any]:
    """Return one deployment's summary for the fleet report, and the name of the artifact that exports it."""
    return {"entry": entry(results), "handed_on_as": artifact_name(str(results["deployment"]))}


def unfinished_entry(deployment: str, role: str) -> dict[str, Any]:
    """Return the placeholder for a deployment without a result. It stays if a hook's host becomes unreachable."""
    failure = (
        "The run has begun, but left no result. It may still be running or have been interrupted, or a host that your "
        "own tasks use may have become unreachable. Check where the masters are before you run again."
    )
    return fleet_entry({"deployment": deployment, "role": role, "failure": failure})


def entry(results: Result) -> dict[str, Any]:
    """Return one deployment's summary: its failure, a row for each master, and the path of its report.

    The keys are the same for every role.
    """
    run = parse(DeploymentRun, results)
    return {
        "deployment": run.deployment,
        "role": run.role,
        "failure": _template_safe_line(run.failure),
        "masters": [_fleet_report_row(move) for move in _master_moves_of(run)],
        "report": run.report_files.get("html") or next(iter(run.report_files.values()), ""),
    }


def artifact_name(deployment: str) -> str:
    """Return the name of the variable that exports the entry of a deployment.

    Each deployment needs a name of its own, because AWX keeps only one value for each name.
    """
    plain = re.sub(r"\W", "_", deployment, flags=re.ASCII)
    mark = "" if plain == deployment else f"_{hashlib.sha256(deployment.encode()).hexdigest()[:8]}"
    return f"{DEPLOYMENT_ARTIFACT_PREFIX}{plain}{mark}"


def _master_moves_of(run: DeploymentRun) -> list[Move]:
    """Return the outcome for each master of a deployment. A pre-check gives ``fit`` or ``not_fit``."""
    if run.role == "failover":
        return [replace(run.failover, name=run.master_name)] if run.failover.outcome else []
    if run.role == "drain":
        return [move for move in (run.drain or run.drain_plan).masters if move.outcome != "unchanged"]
    failed = root_causes(run.precheck.unwaived(run.waivers))
    checked = Move(
        run.master_name,
        "not_fit" if run.failure else "fit",
        old_master=run.precheck.snapshot.master,
        msg="; ".join(f"{check.name}: {check.detail}" for check in failed),
        remedy=failed[0].remedy if failed else "",
    )
    return [checked] if "checks" in run.precheck.raw else []


def _fleet_report_row(move: Move) -> dict[str, Any]:
    return {
        "name": move.name,
        "outcome": move.outcome,
        "old_master": move.old_master,
        "new_master": move.destination,
        "write_gap_ms": move.write_gap_ms,
        "lossless": move.lossless,
        "msg": _template_safe_line(move.msg) if move.needs_attention else "",
        "remedy": _template_safe_line(move.remedy) if move.needs_attention else "",
    }


def _template_safe_line(text: Any) -> str:
    """Return the text as one line with Jinja delimiters broken up, so that a later AWX job cannot evaluate it."""
    return inert(clean(text, LONGEST_MESSAGE))
