# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What status_info returns, as a table with the details below it.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from .candidates import candidate_lines
from .checks import check_lines
from .table import NO_VALUE, number, table
from .topology import topology_lines

HEADER = ("NAME", "MASTER", "IN SYNC", "LAG BYTES", "SENTINELS", "WOULD PROMOTE", "STATUS")


def status_lines(masters: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """The table, and the details below it."""
    if not masters:
        return ["The Sentinels monitor no master."]
    lines = table(HEADER, [_row(name, row) for name, row in masters.items()], indent="")
    if cordoned := [address for row in masters.values() for address in row["cordoned"]]:
        lines += ["", f"Cordoned: {', '.join(cordoned)}"]
    for name, row in masters.items():
        if row["details"]:
            lines += ["", *_details(name, row["details"])]
    if more := sum(bool(row["findings"]) and not row["details"] for row in masters.values()):
        lines += ["", f"Unhealthy masters without details here: {more} more. Name one with master_name."]
    return lines


def _row(name: str, row: Mapping[str, Any]) -> tuple[str, ...]:
    names = list(dict.fromkeys(check["name"] for check in row["findings"]))
    worst = f": {names[0]}" if names else ""
    return (
        str(name),
        row["master"] or "not agreed on",
        f"{row['replicas_in_sync']} of {row['replicas']}",
        number(row["largest_lag_bytes"]),
        f"{row['sentinels_agreeing']} of {row['sentinels']}",
        row["would_promote"] or NO_VALUE,
        row["status"] + worst + (f" and {len(names) - 1} more" if names[1:] else ""),
    )


def _details(name: str, details: Mapping[str, Any]) -> list[str]:
    plan, refusal = details["plan"] or {}, details["refusal"] or ""
    # The checks below show their remedies.
    for check in details["checks"]:
        refusal = refusal.removesuffix(f" {check['remedy']}")
    planned = {
        "outcome": "planned" if plan.get("action") == "move" else "",
        "new_master": plan.get("new_master"),
        "plan": plan,
        "notes": plan.get("notes"),
        "msg": refusal or f"a run would {plan.get('action')} first",
    }
    said = [*candidate_lines(planned, details["checks"]), *check_lines(details["checks"])]
    return [*topology_lines({name: details["topology"]}), *(f"  {line}" for line in said)]
