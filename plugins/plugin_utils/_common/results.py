# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Read what tasks and modules have returned.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Mapping
from typing import Any

from ...module_utils._model.deliberate import MAY_BE_DELIBERATE
from .text import listed

Result = Mapping[str, Any]

TAKEOVER = ("takeover_data", "takeover_users", "takeover_replication", "takeover_modules", "takeover_settings")
"""The checks that compare a replica with the master."""
OF_A_SWITCHOVER = (*TAKEOVER, "announced_name")
"""Checks of what the nodes would do in their new roles. They do not matter to a run in which the master stays."""
NOT_KNOWN_WHY = "no message was returned"
DEFERRED = "The run stops here. Its last task says why."
"""The message of a task whose role fails again after its summary, and gives the cause and the remedy then."""


def is_deferred(failed: Result) -> bool:
    """Return whether a failed task has left its cause for the end of the run.

    The result has no key for this, because Ansible prints every key of a failure.
    """
    return bool(failed.get("msg") == DEFERRED)


def without_deprecated(result: Any) -> Any:
    """Return a result without ``skipped_reason``. An empty loop has that key, and ansible-core 2.22 warns if it is read."""
    if isinstance(result, Mapping) and "skipped_reason" in result:
        return {key: result[key] for key in result if key != "skipped_reason"}
    return result


def unless_skipped(result: Any) -> Result:
    """Return a task's registered result, or an empty dictionary if the task was skipped or never ran."""
    return result if isinstance(result, Mapping) and not result.get("skipped") else {}


def server_ids(masters: Result) -> set[tuple[str, str]]:
    """Return ``(master name, run id)`` for each node and Sentinel in the ``masters`` of a topology_info result.

    Run ids are used because an address such as 127.0.0.1:6379 means a different server on each host.
    """
    return {
        (name, server["run_id"])
        for name, master in masters.items()
        # A Sentinel of Redis 6.0 does not report its id.
        for server in (*master["sentinels"], *(node for node in master["nodes"] if not node["foreign"]))
        if server["run_id"]
    }


def is_waived(name: str, status: str, waivers: Collection[str]) -> bool:
    """Return whether the user has chosen to ignore this finding of the health check ``name``.

    The check must be listed in ``waivers``. Its ``status`` must be ``critical``, or ``warning`` for a check whose
    finding may be deliberate.
    """
    return name in waivers and (status == "critical" or (status == "warning" and name in MAY_BE_DELIBERATE))


def effective_waivers(checks: Iterable[Result], waivers: Collection[str]) -> list[str]:
    """Return ``waivers``, with each that stands in for another check (``waived_by``) replaced by that check's name."""
    covered = {check["waived_by"]: check["name"] for check in checks if check.get("waived_by")}
    return list(dict.fromkeys(covered.get(name, name) for name in waivers))


def waive(health: Result, waivers: Any) -> dict[str, Any]:
    """Return a copy of a health_check result in which the waived findings have the status ``waived``.

    ``waivers`` has the names of the checks, as a list or a comma-separated string.
    """
    if "checks" not in health:
        return dict(health)
    names = effective_waivers(health["checks"], listed(waivers))
    checks = [
        {**check, "status": "waived"} if is_waived(check["name"], check["status"], names) else check
        for check in health["checks"]
    ]
    return {**health, "checks": checks}


def options_of_failback(command: Result) -> dict[str, Any]:
    """Return what the controller's own failback must take over from the one that a module has given as ``command``."""
    given = command["options"]
    waivers = [name for name in listed(given.get("waivers")) if name in TAKEOVER]
    return {"waivers": waivers, "rewrite_config": given.get("rewrite_config") != "false"}


def stored_options_of_failback(way_back: object) -> dict[str, Any]:
    """Read those options from the printed failback, which is all that releases up to 3.0.0 have stored."""
    waivers = re.findall(rf"\b(?:{'|'.join(TAKEOVER)})\b", str(way_back))
    return {"waivers": waivers, "rewrite_config": not re.search(r"rewrite_config\W+false", str(way_back))}
