# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The entry that each deployment of a fleet exports for the report on all of them.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Mapping
from typing import Any

from .._common.results import Result, waive
from .._common.text import clean, inert
from .._common.variables import DEPLOYMENT_ARTIFACT_PREFIX
from .._records.move import read_move

LONGEST_MESSAGE = 1200


def fleet_entry(seen: Mapping[str, Any]) -> dict[str, Any]:
    """The entry, and the name of the variable that exports it."""
    return {"entry": entry(seen), "handed_on_as": artifact_name(str(seen["deployment"]))}


def entry(seen: Result) -> dict[str, Any]:
    """The entry that one deployment exports. It is small, and has the same keys for every role.

    Args:
        seen: ``deployment`` (its inventory host), ``role`` (``failover``, ``drain`` or ``precheck``), ``failure`` (the message if the role failed),
            ``master_name``, ``report_files``, and the results of the role: ``failover``; ``drain`` and ``drain_plan``; ``precheck``, with its ``waivers``.
    """
    rows = {"failover": _of_failover, "drain": _of_drain, "precheck": _of_precheck}[str(seen["role"])](seen)
    files = seen.get("report_files") or {}
    return {
        "deployment": str(seen["deployment"]),
        "role": str(seen["role"]),
        "failure": _inert(seen.get("failure")),
        "masters": rows,
        "report": str(files.get("html") or next(iter(files.values()), "")),
    }


def artifact_name(deployment: str) -> str:
    """The name of the variable that exports the entry of a deployment.

    Each deployment needs a name of its own, because AWX keeps only one value for each name.
    """
    plain = re.sub(r"\W", "_", deployment, flags=re.ASCII)
    mark = "" if plain == deployment else f"_{hashlib.sha256(deployment.encode()).hexdigest()[:8]}"
    return f"{DEPLOYMENT_ARTIFACT_PREFIX}{plain}{mark}"


def _of_failover(seen: Result) -> list[dict[str, Any]]:
    move = seen.get("failover") or {}
    return [_row(str(seen.get("master_name") or ""), move)] if move.get("outcome") else []


def _of_drain(seen: Result) -> list[dict[str, Any]]:
    told = seen.get("drain") or seen.get("drain_plan") or {}
    return [_row(str(row["name"]), row) for row in told.get("masters") or () if row.get("outcome") != "unchanged"]


def _of_precheck(seen: Result) -> list[dict[str, Any]]:
    health = waive(seen.get("precheck") or {}, seen.get("waivers"))
    if "checks" not in health:
        return []
    failed = [check for check in health["checks"] if check["status"] == "critical"]
    found = {
        "outcome": "not_fit" if seen.get("failure") else "fit",
        "old_master": (health.get("snapshot") or {}).get("master"),
        "msg": "; ".join(f"{check['name']}: {check['detail']}" for check in failed),
        "remedy": next((check["remedy"] for check in failed), ""),
    }
    return [_row(str(seen.get("master_name") or ""), found)]


def _row(name: str, result: Result) -> dict[str, Any]:
    move = read_move(result, name)
    return {
        "name": move.name,
        "outcome": move.outcome,
        "old_master": move.old_master,
        "new_master": move.destination,
        "write_gap_ms": move.write_gap_ms,
        "lossless": move.lossless,
        "msg": _inert(move.msg) if move.is_left else "",
        "remedy": _inert(move.remedy) if move.is_left else "",
    }


def _inert(text: Any) -> str:
    """The text as one line for a later job."""
    return inert(clean(text, LONGEST_MESSAGE))
