# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Read what tasks and modules have returned.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from ...module_utils._model.deliberate import MAY_BE_DELIBERATE
from .text import listed

Result = Mapping[str, Any]

NOT_KNOWN_WHY = "no message was returned"


def unless_skipped(result: Any) -> Result:
    """What a task has returned; empty if it did not run."""
    return result if isinstance(result, Mapping) and not result.get("skipped") else {}


def without_remedy(message: str, remedy: str | None) -> str:
    """The part of an error message that comes before its remedy; all of it if it does not contain the remedy."""
    return (message.partition(remedy)[0].strip() if remedy else "") or message


def server_ids(masters: Result) -> set[tuple[str, str]]:
    """Each master's name with the run id of each of its servers, from a result of topology_info. Addresses mean other servers on other hosts."""
    return {
        (name, server["run_id"])
        for name, master in masters.items()
        # A Sentinel of Redis 6.0 does not report its id.
        for server in (*master["sentinels"], *(node for node in master["nodes"] if not node["foreign"]))
        if server["run_id"]
    }


def is_waived(name: str, status: str, waivers: Collection[str]) -> bool:
    """Whether a waiver applies to a finding: to a failed check, or to the warning of something that may be deliberate."""
    return name in waivers and (status == "critical" or (status == "warning" and name in MAY_BE_DELIBERATE))


def waive(health: Result, waivers: Any) -> dict[str, Any]:
    """The result of health_check in which each finding that somebody has waived has the status ``waived``.

    Args:
        health: What health_check returned.
        waivers: The names of the waived checks, as ``listed`` takes them.
    """
    if "checks" not in health:
        return dict(health)
    names = listed(waivers)
    checks = [
        {**check, "status": "waived"} if is_waived(check["name"], check["status"], names) else check
        for check in health["checks"]
    ]
    return {**health, "checks": checks}
