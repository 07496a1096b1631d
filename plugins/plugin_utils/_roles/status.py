# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Builds the artifact that the playbook status exports with ``set_stats``.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from .._common.results import Result
from .._common.text import inert


def artifact(results: Mapping[str, Result]) -> dict[str, Any]:
    """Return the masters and their health, from the result of ``status_info`` on each host of the play.

    With several deployments, masters are keyed as ``host/name``. An unreachable deployment is listed as unhealthy under
    its host's name. ``headline`` names the worst master of each deployment and the cause, for a notification.
    """
    rows = {
        f"{host}/{name}" if len(results) > 1 else name: row
        for host, result in results.items()
        for name, row in result.get("masters", {}).items()
    }
    silent = [host for host, result in results.items() if "masters" not in result]
    said = {host: result.get("msg") or "It was not checked." for host, result in results.items()}
    return {
        "headline": inert(" ".join(f"{host}: {text}" if len(said) > 1 else text for host, text in said.items())),
        "masters": {name: row["master"] for name, row in rows.items()},
        "healthy": [name for name, row in rows.items() if row["status"] != "critical"],
        "unhealthy": [*(name for name, row in rows.items() if row["status"] == "critical"), *silent],
    }
